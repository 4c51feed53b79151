#include "commands/terminal/side_effects.h"

#include <math.h>
#include <stdio.h>

#include "analysis/report/door.h"
#include "analysis/text/text_value.h"
#include "commands/terminal/over_runs.h"
#include "models/base/units.h"

static const struct effect effects[] = {
    {"messages.rejected", "publish was rejected", "publishes were rejected", NULL, NULL},
    {"messages.duplicated", "duplicate was processed", "duplicates were processed", NULL, NULL},
    {"availability.publish.connections_lost", "connection of a producer was lost", "connections of producers were lost",
     NULL, NULL},
    {"availability.delivery.connections_lost", "connection of a consumer was lost",
     "connections of consumers were lost", NULL, NULL},
    {"messages.stuck", "message was stuck at a consumer", "messages were stuck at a consumer", "system.stuck_max",
     ", for up to"},
};

/* A publish, or a connection of its producer, counts for each queue that it feeds. */
static bool counts_repeat(const struct experiment *experiment, const struct effect *effect)
{
    const struct scenario *scenario = experiment->scenario;
    bool of_producers = g_str_equal(effect->count, "messages.rejected") || strstr(effect->count, ".publish.") != NULL;
    for (uint32_t i = 0; of_producers && i < scenario->producer_count; i++)
        if (scenario->producers[i].further_count > 0)
            return true;
    return false;
}

static void effect_print(const struct experiment *experiment, const struct effect *effect)
{
    guint runs = experiment->results->len;
    struct old_over over = measure_over_runs(experiment, effect->count);
    if (over.hits == 0)
        return;
    g_autofree char *queues = queues_with(experiment, effect->count);
    g_autofree char *counts = over_runs_text(experiment, &over, MEASURE_NUMBER);
    if (runs == 1)
        printf("%.0f %s%s", over.sum, over.sum == 1 ? effect->one : effect->several, queues);
    else
        printf("In %u of %u runs, %s%s: %s", over.hits, runs, effect->several, queues, counts);
    if (effect->time != NULL) {
        char text[24];
        text_seconds(measure_over_runs(experiment, effect->time).most, text);
        bool of_several = runs > 1 && !g_str_has_suffix(effect->lead, "up to");
        printf("%s%s %s", effect->lead, of_several ? " up to" : "", text);
    }
    printf("%s.\n", counts_repeat(experiment, effect) ? ", counted once for each queue" : "");
}

struct backlog {
    const struct run_result *run;
    uint32_t queue;
    double messages, since_s, gone_s; /* INFINITY: it stayed */
};

static double queue_value(const struct experiment *experiment, const struct backlog *backlog, const char *measure)
{
    g_autofree char *path = queue_path(experiment, backlog->queue, measure);
    return measures_get(backlog->run->measures, path).value;
}

/* Keeps the backlog that was gone last. One that is gone within a window is ordinary queueing. */
static void backlog_offer(const struct experiment *experiment, struct backlog backlog, struct backlog *last)
{
    backlog.messages = queue_value(experiment, &backlog, "length_max");
    backlog.since_s = queue_value(experiment, &backlog, "backlog_since");
    backlog.gone_s = fmin(queue_value(experiment, &backlog, "backlog_gone"), INFINITY);
    bool lasted = backlog.gone_s - backlog.since_s > (double)experiment->scenario->window_ns / (double)NS_PER_S;
    if (lasted && backlog.messages > 1 && backlog.gone_s > last->gone_s)
        *last = backlog;
}

static void backlog_print(const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    struct backlog last = {0};
    for (guint run = 0; run < experiment->results->len; run++)
        for (uint32_t i = 0; i < scenario->consumer_count; i++)
            backlog_offer(
                experiment,
                (struct backlog){.run = experiment->results->pdata[run], .queue = scenario->consumers[i].queue}, &last);
    if (last.run == NULL)
        return;
    printf("A backlog of up to %.0f messages", last.messages);
    if (scenario->queue_count > 1)
        printf(" in %s", scenario->queues[last.queue].name);
    printf(" began at %.3f s", last.since_s);
    if (isinf(last.gone_s))
        printf(" and was not gone at the end");
    else
        printf(" and was gone at %.3f s%s", last.gone_s,
               last.gone_s * (double)NS_PER_S > (double)scenario->duration_ns ? ", after the load phase" : "");
    if (experiment->results->len > 1)
        printf(" (seed %" G_GUINT64_FORMAT ", the latest)", last.run->seed);
    printf(".\n");
}

static void priorities_print(const struct experiment *experiment, uint32_t queue)
{
    char texts[2][24];
    for (int low = 0; low < 2; low++) {
        g_autofree char *path = queue_path(experiment, queue, low ? "wait_low_priority" : "wait_high_priority");
        double mean = estimate_interval(experiment, path).centre;
        if (isnan(mean))
            return;
        text_seconds(mean, texts[low]);
    }
    printf(PRIORITY_SENTENCE "\n", experiment->scenario->queues[queue].name, texts[0], texts[1]);
}

void side_effects_print(const struct experiment *experiment)
{
    for (size_t i = 0; i < G_N_ELEMENTS(effects); i++)
        effect_print(experiment, &effects[i]);
    for (const struct effect *effect = rule_effects; effect->count != NULL; effect++)
        effect_print(experiment, effect);
    if (estimate_interval(experiment, "availability.fall_back.count").centre == 0)
        puts(NO_FALL_BACK_SENTENCE);
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count; queue++)
        priorities_print(experiment, queue);
    backlog_print(experiment);
}
