#include "analysis/report/at_risk.h"

#include <math.h>
#include <stdio.h>

#include "analysis/report/answers.h"

struct idle_queue {
    uint32_t queue;
    guint struck; /* runs in which it confirmed messages and a fault hit one of its nodes */
    guint empty;  /* those of them in which no confirmed message was waiting then */
};

static bool some_run_lost(const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->results->len; i++)
        if (result_value(experiment->results->pdata[i], "messages.lost") > 0)
            return true;
    return false;
}

static struct idle_queue runs_count(const struct experiment *experiment, uint32_t queue)
{
    struct idle_queue idle = {.queue = queue};
    g_autofree char *subject = measures_subject("queues", experiment->scenario->queues[queue].name);
    g_autofree char *at_risk = g_strconcat(subject, ".messages.at_risk", NULL);
    g_autofree char *confirmed = g_strconcat(subject, ".messages.acknowledged", NULL);
    for (guint i = 0; i < experiment->results->len; i++) {
        double waiting = result_value(experiment->results->pdata[i], at_risk);
        if (isnan(waiting) || result_value(experiment->results->pdata[i], confirmed) == 0)
            continue;
        idle.struck++;
        idle.empty += waiting == 0;
    }
    return idle;
}

/* Returns the number of queues that were empty in most runs. */
static guint idle_queues_find(const struct experiment *experiment, struct idle_queue *ret_first)
{
    guint count = 0;
    if (some_run_lost(experiment))
        return 0;
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count; queue++) {
        struct idle_queue idle = runs_count(experiment, queue);
        if (2 * idle.empty > idle.struck && count++ == 0)
            *ret_first = idle;
    }
    return count;
}

static void remedy_print(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        if (scenario->consumers[i].queue != queue)
            continue;
        printf("  To test with a backlog, give the consumers a prefetch and stall them from before the fault until "
               "after it:\n  {at: TIME, stall: consumer %s, for: DURATION}\n",
               scenario->consumers[i].name);
        return;
    }
    printf("  To test with a backlog, let the fault strike after the first confirms.\n");
}

void at_risk_print(const struct experiment *experiment)
{
    struct idle_queue idle = {0};
    guint queues = idle_queues_find(experiment, &idle);
    if (queues == 0)
        return;
    printf("Note: no confirmed message was waiting in %s when a fault struck",
           experiment->scenario->queues[idle.queue].name);
    if (experiment->results->len > 1)
        printf(", in %u of %u runs", idle.empty, experiment->results->len);
    if (queues > 1)
        printf(" (likewise in %u more queue%s)", queues - 1, queues == 2 ? "" : "s");
    printf(".\n");
    remedy_print(experiment->scenario, idle.queue);
}

void at_risk_print_all(const GPtrArray *experiments)
{
    g_autoptr(GString) names = g_string_new(NULL);
    const struct scenario *last = NULL;
    struct idle_queue idle = {0};
    guint count = 0;
    for (guint i = 0; i < experiments->len; i++) {
        const struct experiment *experiment = experiments->pdata[i];
        if (idle_queues_find(experiment, &idle) == 0)
            continue;
        g_string_append_printf(names, "%s%s", count++ > 0 ? ", " : "", experiment_variant(experiment));
        last = experiment->scenario;
    }
    if (last == NULL)
        return;
    if (last->varied_count > 0)
        g_string_printf(names, "%u of %u combinations", count, experiments->len);
    printf("\nNote: no confirmed message was waiting in %s when a fault struck, in most runs of %s.\n",
           last->queue_count == 1 ? last->queues[0].name : "some queue", names->str);
    remedy_print(last, idle.queue);
}
