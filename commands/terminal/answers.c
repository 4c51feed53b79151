#include "commands/terminal/answers.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/measures/comparison.h"
#include "analysis/measures/timeline.h"
#include "analysis/text/text_value.h"
#include "commands/terminal/at_risk.h"
#include "commands/terminal/over_runs.h"
#include "commands/terminal/side_effects.h"
#include "commands/trace/door.h"
#include "models/base/units.h"
#include "sim/scenario/keys.h"

static const struct run_result *result_at(const struct experiment *experiment, guint run)
{
    return experiment->results->pdata[run];
}

static double seconds(int64_t ns)
{
    return (double)ns / (double)NS_PER_S;
}

/* ---- is anything lost? ---- */

static bool has_headers(const struct experiment *experiment)
{
    for (uint32_t i = 0; i < experiment->scenario->exchange_count; i++)
        if (experiment->scenario->exchanges[i].type == EXCHANGE_HEADERS)
            return true;
    return false;
}

/* Why or where the messages were lost, such as ", all in orders"; empty if there is nothing to add. */
static char *lost_place(const struct experiment *experiment, const struct run_result *run)
{
    double lost = result_value(run, "messages.lost"), unrouted = lost;
    const char *only = NULL;
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count; queue++) {
        g_autofree char *path = queue_path(experiment, queue, "messages.lost");
        double here = result_value(run, path);
        unrouted -= here;
        only = here == lost ? experiment->scenario->queues[queue].name : only;
    }
    const char *reason = has_headers(experiment) ? "no binding matches them" : "no queue has their routing key";
    if (unrouted == lost)
        return g_strdup_printf(", because %s", reason);
    if (unrouted > 0)
        return g_strdup_printf(", %.0f of them because %s", unrouted, reason);
    return experiment->scenario->queue_count > 1 && only != NULL ? g_strdup_printf(", all in %s", only) : g_strdup("");
}

/* A journal keeps all messages, and delivers none. */
static bool is_journal(const struct experiment *experiment)
{
    return models[experiment->scenario->model].facts.keeps_messages;
}

/* A rejected message can be lost as a dead letter. */
static const char *lost_late(const struct experiment *experiment)
{
    return experiment->scenario->has_dead_letters ? "lost after a delivery" : "lost during processing";
}

/* Such as " 3 messages were lost during processing."; nothing for 0. */
static void put_count(double count, const char *one, const char *several, const char *what)
{
    if (count > 0)
        printf(" %.0f message%s %s %s.", count, count == 1 ? "" : "s", count == 1 ? one : several, what);
}

static void answer_lost_once(const struct experiment *experiment)
{
    const struct run_result *run = result_at(experiment, 0);
    double attempted = result_value(run, "messages.attempted"), confirmed = result_value(run, "messages.acknowledged");
    double lost = result_value(run, "messages.lost"), kept = result_value(run, "messages.kept");
    double missing = result_value(run, "messages.missing"), unprocessed = result_value(run, "messages.unprocessed");
    double exhausted = result_value(run, "messages.exhausted"), expired = result_value(run, "messages.expired");
    if (attempted == 0) {
        printf("No message was published.\n");
        return;
    }
    if (isnan(result_value(run, "error_rate.publish"))) {
        printf("%.0f of %.0f messages were not delivered. They were published without confirms.\n", missing, attempted);
        return;
    }
    if (lost > 0) {
        g_autofree char *place = lost_place(experiment, run);
        printf("%.0f of %.0f confirmed messages %s lost%s.", lost, confirmed, lost == 1 ? "was" : "were", place);
    } else if (confirmed > 0) {
        printf("No confirmed message was lost%s (%.0f confirmed).", unprocessed > 0 ? " before its delivery" : "",
               confirmed);
    } else {
        printf("No message was confirmed.");
    }
    put_count(unprocessed - result_value(run, "messages.discarded"), "was", "were", lost_late(experiment));
    put_count(expired, "was", "were", "expired, dropped or purged");
    put_count(exhausted, "was", "were", "removed by the delivery limit");
    put_count(kept, "is", "are", is_journal(experiment) ? "in the journal" : "still in a queue");
    put_count(missing - lost - kept - expired, "was", "were", "neither confirmed nor delivered");
    printf("\n");
}

/* The number of runs with messages that were neither confirmed nor delivered. */
static guint runs_with_unanswered(const struct experiment *experiment)
{
    guint runs = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = result_at(experiment, i);
        runs += result_value(run, "messages.missing") - result_value(run, "messages.expired") >
                result_value(run, "messages.lost") + result_value(run, "messages.kept");
    }
    return runs;
}

static guint runs_with_late_loss(const struct experiment *experiment)
{
    guint runs = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        runs += result_value(result_at(experiment, i), "messages.unprocessed") >
                result_value(result_at(experiment, i), "messages.discarded");
    return runs;
}

static void answer_lost_over_runs(const struct experiment *experiment)
{
    guint runs = experiment->results->len;
    struct old_over lost = measure_over_runs(experiment, "messages.lost");
    struct old_over exhausted = measure_over_runs(experiment, "messages.exhausted");
    struct old_over unprocessed = measure_over_runs(experiment, "messages.unprocessed");
    if (measure_over_runs(experiment, "messages.attempted").hits == 0) {
        printf("No message was published.\n");
        return;
    }
    if (isnan(result_value(result_at(experiment, 0), "error_rate.publish"))) {
        struct old_over missing = measure_over_runs(experiment, "messages.missing");
        g_autofree char *text = over_runs_text(experiment, &missing, MEASURE_NUMBER);
        printf("%u of %u runs did not deliver all messages%s%s. They were published without confirms.\n", missing.hits,
               runs, missing.hits > 0 ? ": missing " : "", missing.hits > 0 ? text : "");
        return;
    }
    if (lost.hits > 0) {
        g_autofree char *text = over_runs_text(experiment, &lost, MEASURE_NUMBER);
        g_autofree char *queues = queues_with(experiment, "messages.lost");
        printf("%u of %u runs lost confirmed messages%s: %s.", lost.hits, runs, queues, text);
    } else if (measure_over_runs(experiment, "messages.acknowledged").hits > 0) {
        struct rarity rarity = {.runs = runs, .bounds = statistics_clopper_pearson(0, runs, COMPARISON_CONFIDENCE)};
        g_autofree char *text = rarity_text(&rarity);
        printf("No run of %u lost a confirmed message%s, so the probability of a loss is %s.", runs,
               unprocessed.hits > 0 ? " before its delivery" : "", text);
    } else {
        printf("No message was confirmed.");
    }
    g_autofree char *late = g_strconcat("were ", lost_late(experiment), NULL);
    const struct {
        guint runs;
        const char *text;
    } others[] = {{runs_with_late_loss(experiment), late},
                  {measure_over_runs(experiment, "messages.expired").hits, "were expired, dropped or purged"},
                  {exhausted.hits, "were removed by the delivery limit"},
                  {measure_over_runs(experiment, "messages.kept").hits,
                   is_journal(experiment) ? "are in the journal" : "are still in a queue"},
                  {runs_with_unanswered(experiment), "were neither confirmed nor delivered"}};
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++)
        if (others[i].runs > 0)
            printf(" In %u run%s, messages %s.", others[i].runs, others[i].runs == 1 ? "" : "s", others[i].text);
    printf("\n");
}

/* ---- for how long is the queue away? ---- */

struct found_outage {
    const struct run_result *run;
    uint32_t queue; /* the number of queues: messages to no queue */
    bool delivery;
    struct outage outage;
};

static int64_t found_length(const struct found_outage *found)
{
    return found->outage.end_ns - found->outage.start_ns;
}

static gint longer_first(gconstpointer a, gconstpointer b)
{
    int64_t one = found_length(a), other = found_length(b);
    return one > other ? -1 : one < other;
}

static gint earlier_first(gconstpointer a, gconstpointer b)
{
    int64_t one = ((const struct found_outage *)a)->outage.start_ns;
    int64_t other = ((const struct found_outage *)b)->outage.start_ns;
    return one < other ? -1 : one > other;
}

static void outages_find_side(GArray *found, const struct experiment *experiment, const struct run_result *run,
                              bool delivery)
{
    for (uint32_t queue = 0; queue <= experiment->scenario->queue_count; queue++) {
        const GArray *list = measures_outages(run->measures, queue, delivery);
        for (guint i = 0; i < list->len; i++) {
            struct found_outage one = {
                .run = run, .queue = queue, .delivery = delivery, .outage = g_array_index(list, struct outage, i)};
            g_array_append_val(found, one);
        }
    }
}

/* Such as "stall1 (stall worker.1, worker.2)". Free it with g_free(). */
static char *span_text(const struct experiment *experiment, uint32_t fault, const struct fault_span *span)
{
    const struct scenario_fault *scenario = &experiment->scenario->faults[fault];
    GString *text = g_string_new(scenario->name);
    g_string_append_printf(text, " (%s", scenario->kind->keys[0].name);
    if (span != NULL) {
        g_string_append_c(text, ' ');
        fault_targets_text(text, experiment->scenario, span, ", ");
    }
    if (scenario->when.given)
        g_string_append_printf(text, " %s", scenario->when.text);
    return g_string_free(g_string_append_c(text, ')'), FALSE);
}

static bool queue_has_consumers(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue)
            return true;
    return false;
}

/* Rules can stop a queue without a fault. Their counts are those of the whole run. */
static const char *faultless_text(const struct experiment *experiment, const struct found_outage *found)
{
    if (!found->delivery && result_value(found->run, "alarms.blocked") > 0)
        return "no fault, but the run had an alarm";
    if (found->queue == experiment->scenario->queue_count)
        return result_value(found->run, "messages.returned") > 0 ? "no fault, but messages were returned" : "no fault";
    const struct queue_rules *rules = &experiment->scenario->queues[found->queue].rules;
    bool rejects = rules->overflow != OVERFLOW_DROP_HEAD && (rules->has_max_length || rules->has_max_bytes);
    bool unseen = isnan(result_value(found->run, "messages.overflowed")); /* on a real broker */
    const char *const hints[][2] = {
        {rejects && unseen ? "messages.rejected" : "messages.overflowed", "no fault, but the queue got full"},
        {"messages.removed.max_length", "no fault, but the queue got full"},
        {"messages.removed.ttl", "no fault, but messages reached their TTL"}};
    for (size_t i = 0; i < (found->delivery ? G_N_ELEMENTS(hints) : 1); i++) {
        g_autofree char *path = queue_path(experiment, found->queue, hints[i][0]);
        if (result_value(found->run, path) > 0)
            return hints[i][1];
    }
    return "no fault";
}

static char *cause_text(const struct experiment *experiment, const struct found_outage *found)
{
    const GArray *spans = found->run->measures->fault_spans;
    int64_t since_ns = found->outage.cause_since_ns;
    uint32_t fault = 0;
    if (found->queue == experiment->scenario->queue_count && found->delivery)
        return g_strdup(has_headers(experiment) ? "no binding matches" : "no queue has the routing key");
    if (found->delivery && !queue_has_consumers(experiment->scenario, found->queue))
        return g_strdup("the queue has no consumers");
    while (fault < experiment->scenario->fault_count &&
           strcmp(experiment->scenario->faults[fault].name, found->outage.cause) != 0)
        fault++;
    if (fault == experiment->scenario->fault_count)
        return g_strdup(faultless_text(experiment, found));
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (span->fault == fault && span->begin_ns <= since_ns && since_ns <= span->end_ns)
            return span_text(experiment, fault, span);
    }
    return span_text(experiment, fault, NULL);
}

static const char *queue_label(const struct experiment *experiment, uint32_t queue)
{
    return queue < experiment->scenario->queue_count ? experiment->scenario->queues[queue].name : "no queue";
}

static bool side_is_measured(const struct experiment *experiment, bool delivery)
{
    const char *path = delivery ? "availability.delivery.requests" : "availability.publish.requests";
    for (guint i = 0; i < experiment->results->len; i++)
        if (!isnan(result_value(result_at(experiment, i), path)))
            return true;
    return false;
}

/* One run. `found` has the longest outage first. */
static void answer_outage_once(const struct experiment *experiment, const GArray *found)
{
    const struct found_outage *longest = (const struct found_outage *)(void *)found->data;
    bool several = experiment->scenario->queue_count > 1 || longest->queue == experiment->scenario->queue_count;
    g_autofree char *cause = cause_text(experiment, longest);
    g_autofree char *length = text_value(MEASURE_SECONDS, seconds(found_length(longest)));
    if (found->len == 1)
        printf(" had an outage of %s", length);
    else
        printf(" had %u outages, the longest of %s", found->len, length);
    if (several)
        printf(" (%s)", queue_label(experiment, longest->queue));
    printf(" from %.6g s on%s. Cause: %s.", seconds(longest->outage.start_ns),
           longest->outage.end_ns >= experiment->scenario->duration_ns ? ", to the end of the load phase" : "", cause);
}

static void answer_outage_over_runs(const struct experiment *experiment, const GArray *found)
{
    guint runs = experiment->results->len;
    guint64 first = result_at(experiment, 0)->seed;
    g_autofree double *longest = g_new0(double, runs);
    for (guint i = 0; i < found->len; i++) {
        const struct found_outage *one = &g_array_index(found, struct found_outage, i);
        double *of_run = &longest[one->run->seed - first];
        *of_run = fmax(*of_run, seconds(found_length(one)));
    }
    struct old_over over = over_runs(longest, runs);
    g_autofree char *text = over_runs_text(experiment, &over, MEASURE_SECONDS);
    printf(" had outages in %u of %u runs, the longest %s.", over.hits, runs, text);
}

/* The slowest answer, unless the longest outage tells the same. Because of the deadline, an outage can be shorter than
 * the time for which clients waited. */
static void answer_slowest(const struct experiment *experiment, bool delivery, const GArray *found)
{
    struct old_over slowest = measure_over_runs(experiment, delivery ? "latency.delivery.max" : "latency.confirm.max");
    double outage = found->len == 0 ? 0 : seconds(found_length((const struct found_outage *)(void *)found->data));
    if (slowest.hits == 0 || (outage > 0 && slowest.most <= outage + seconds(experiment->scenario->window_ns)))
        return;
    g_autofree char *seed =
        experiment->results->len == 1
            ? g_strdup("")
            : g_strdup_printf(" (seed %" G_GUINT64_FORMAT ")", result_at(experiment, slowest.most_run)->seed);
    char text[24];
    text_seconds(slowest.most, text);
    printf(" The slowest %s took %s%s.", delivery ? "delivery" : "confirm", text, seed);
}

static void answer_side(const struct experiment *experiment, bool delivery, const GArray *found)
{
    if (!side_is_measured(experiment, delivery)) {
        printf("Outages of publishing are unknown, because the producers do not wait for confirms.\n");
        return;
    }
    printf("%s", delivery ? "Delivery" : "Publishing");
    if (found->len == 0)
        printf(" had no outage.");
    else if (experiment->results->len == 1)
        answer_outage_once(experiment, found);
    else
        answer_outage_over_runs(experiment, found);
    answer_slowest(experiment, delivery, found);
    printf("\n");
}

static void answer_outages(const struct experiment *experiment)
{
    if (measure_over_runs(experiment, "messages.attempted").hits == 0)
        return;
    bool delivers = !is_journal(experiment);
    if (!side_is_measured(experiment, delivers)) {
        printf("Outages are unknown, because no message was due after the warm-up.\n");
        return;
    }
    for (int delivery = 0; delivery <= delivers; delivery++) {
        g_autoptr(GArray) found = g_array_new(FALSE, FALSE, sizeof(struct found_outage));
        for (guint i = 0; i < experiment->results->len; i++)
            outages_find_side(found, experiment, result_at(experiment, i), delivery == 1);
        g_array_sort(found, longer_first);
        answer_side(experiment, delivery == 1, found);
    }
}

/* ---- notes ---- */

/* The first fault that struck only during the warm-up, when outages are not measured. */
static void note_warm_up(const struct experiment *experiment)
{
    const struct run_result *run = result_at(experiment, 0);
    const GArray *spans = run->measures->fault_spans;
    int64_t warm_up_ns = experiment->scenario->warm_up_ns;
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        bool again = false;
        for (guint next = i + 1; next < spans->len; next++)
            again |= g_array_index(spans, struct fault_span, next).fault == span->fault;
        if (span->begin_ns >= warm_up_ns || again)
            continue;
        g_autofree char *text = span_text(experiment, span->fault, span);
        g_autofree char *warm_up = text_value(MEASURE_SECONDS, seconds(warm_up_ns));
        printf("Note: %s struck at %.3f s of seed %" G_GUINT64_FORMAT
               ". Outages in the warm-up of %s are not measured.\n",
               text, seconds(span->begin_ns), run->seed, warm_up);
        return;
    }
}

void answers_print(const struct experiment *experiment)
{
    if (experiment->results->len == 1)
        answer_lost_once(experiment);
    else
        answer_lost_over_runs(experiment);
    answer_outages(experiment);
    side_effects_print(experiment);
    note_warm_up(experiment);
    if (measure_over_runs(experiment, "messages.dead_letters_lost").hits == 0)
        at_risk_print(experiment);
}

/* ---- lists ---- */

static void outage_print(const struct experiment *experiment, const struct found_outage *found, int width)
{
    g_autofree char *cause = cause_text(experiment, found);
    g_autofree char *label =
        g_strdup_printf("%s %s", found->delivery ? "delivery" : "publish ", queue_label(experiment, found->queue));
    printf("  %-*s", width, label);
    if (experiment->results->len > 1)
        printf(" %10" G_GUINT64_FORMAT, found->run->seed);
    printf(" %9.3f s %9.3f s  %s\n", seconds(found->outage.start_ns), seconds(found_length(found)), cause);
}

/* Keeps the first `each` outages of each side of each queue. Returns the number of the others. */
static guint outages_limit(const struct experiment *experiment, GArray *found, guint each)
{
    g_autofree guint *counts = g_new0(guint, 2 * (experiment->scenario->queue_count + 1));
    guint kept = 0, all = found->len;
    for (guint i = 0; i < all; i++) {
        struct found_outage one = g_array_index(found, struct found_outage, i);
        if (counts[2 * one.queue + one.delivery]++ < each)
            g_array_index(found, struct found_outage, kept++) = one;
    }
    g_array_set_size(found, kept);
    return all - kept;
}

void outages_print(const struct experiment *experiment)
{
    enum { SHOWN_OF_ONE = 100, SHOWN_OF_SEVERAL = 5 };
    guint runs = experiment->results->len;
    g_autoptr(GArray) found = g_array_new(FALSE, FALSE, sizeof(struct found_outage));
    int width = 0;
    for (guint i = 0; i < runs; i++)
        for (int delivery = 0; delivery < 2; delivery++)
            outages_find_side(found, experiment, result_at(experiment, i), delivery == 1);
    if (found->len == 0)
        return;
    g_array_sort(found, longer_first);
    guint each = runs == 1 ? SHOWN_OF_ONE : MAX(SHOWN_OF_SEVERAL / experiment->scenario->queue_count, 1);
    guint more = outages_limit(experiment, found, each);
    if (runs == 1)
        g_array_sort(found, earlier_first);
    for (guint i = 0; i < found->len; i++)
        width = MAX(width, (int)strlen(queue_label(experiment, g_array_index(found, struct found_outage, i).queue)));
    width += (int)strlen("delivery ");
    printf("\n%-*s%s %11s %11s  cause\n", width + 2, runs == 1 ? "outages" : "longest outages",
           runs == 1 ? "" : "       seed", "start", "length");
    for (guint i = 0; i < found->len; i++)
        outage_print(experiment, &g_array_index(found, struct found_outage, i), width);
    if (more > 0)
        printf("  and %u more\n", more);
}

void faults_print(const struct experiment *experiment)
{
    enum { SHOWN_MAX = 10 };
    const GArray *spans = result_at(experiment, 0)->measures->fault_spans;
    if (experiment->results->len > 1 || spans->len == 0)
        return;
    guint shown = MIN(spans->len, SHOWN_MAX);
    char *texts[SHOWN_MAX];
    int width = 0;
    for (guint i = 0; i < shown; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        texts[i] = span_text(experiment, span->fault, span);
        width = MAX(width, (int)strlen(texts[i]));
    }
    printf("\n%-*s %11s %11s\n", width + 2, "faults", "start", "length");
    for (guint i = 0; i < shown; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        printf("  %-*s %9.3f s %9.3f s\n", width, texts[i], seconds(span->begin_ns),
               seconds(span->end_ns - span->begin_ns));
        g_free(texts[i]);
    }
    if (spans->len > shown)
        printf("  and %u more, listed in faults.csv\n", spans->len - shown);
}

/* ---- queues ---- */

/* The mean over the runs; NAN if it is null in one of them. */
static double queue_mean(const struct experiment *experiment, uint32_t queue, const char *measure)
{
    g_autofree char *path = queue_path(experiment, queue, measure);
    double sum = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        sum += result_value(result_at(experiment, i), path);
    return sum / experiment->results->len;
}

static bool queue_is_disturbed(const struct experiment *experiment, uint32_t queue)
{
    return queue_mean(experiment, queue, "messages.lost") > 0 ||
           queue_mean(experiment, queue, "availability.publish.max_outage") > 0 ||
           queue_mean(experiment, queue, "availability.delivery.max_outage") > 0;
}

struct queue_column {
    const char *measure;
    void (*text)(double value, char text[24]);
    bool adds_up; /* several queues have a sum */
};

static const struct queue_column queue_columns[] = {{"messages.attempted", text_count, true},
                                                    {"messages.lost", text_count, true},
                                                    {"messages.kept", text_count, true},
                                                    {"messages.duplicated", text_count, true},
                                                    {"availability.publish.requests", text_share, false},
                                                    {"availability.publish.max_outage", text_seconds, false},
                                                    {"availability.delivery.requests", text_share, false},
                                                    {"availability.delivery.max_outage", text_seconds, false},
                                                    {"latency.confirm.p99", text_seconds, false}};

struct listed_queue {
    uint32_t queue;
    bool disturbed; /* by losses or outages */
    double attempted;
};

/* Queues with losses or outages come first, then the busiest ones. */
static gint listed_first(gconstpointer a, gconstpointer b)
{
    const struct listed_queue *one = a, *other = b;
    if (one->disturbed != other->disturbed)
        return one->disturbed ? -1 : 1;
    if (one->attempted != other->attempted)
        return one->attempted > other->attempted ? -1 : 1;
    return one->queue < other->queue ? -1 : one->queue > other->queue;
}

static GArray *queues_listed(const struct experiment *experiment)
{
    GArray *listed = g_array_new(FALSE, FALSE, sizeof(struct listed_queue));
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count; queue++) {
        struct listed_queue one = {.queue = queue,
                                   .disturbed = queue_is_disturbed(experiment, queue),
                                   .attempted = queue_mean(experiment, queue, "messages.attempted")};
        g_array_append_val(listed, one);
    }
    g_array_sort(listed, listed_first);
    return listed;
}

/* A line for one queue, or the sum of several queues. */
static void queues_print_line(const struct experiment *experiment, const char *label, const struct listed_queue *queues,
                              guint count)
{
    printf("  %-14s", label);
    for (size_t i = 0; i < G_N_ELEMENTS(queue_columns) && (count == 1 || queue_columns[i].adds_up); i++) {
        char text[24];
        double sum = 0;
        for (guint queue = 0; queue < count; queue++)
            sum += queue_mean(experiment, queues[queue].queue, queue_columns[i].measure);
        queue_columns[i].text(sum, text);
        printf(" %*s", i + 1 < G_N_ELEMENTS(queue_columns) ? 10 : 11, text);
    }
    printf("\n");
}

void queues_print(const struct experiment *experiment)
{
    enum { SHOWN_MAX = 20 };
    if (experiment->scenario->queue_count < 2)
        return;
    g_autoptr(GArray) listed = queues_listed(experiment);
    const struct listed_queue *queues = (const struct listed_queue *)(const void *)listed->data;
    guint shown = listed->len <= SHOWN_MAX + 1 ? listed->len : SHOWN_MAX;
    printf("\n%-16s %10s %10s %10s %10s %10s %10s %10s %10s %11s\n", "queues", "attempted", "lost", "kept",
           "duplicated", "publish", "max outage", "delivery", "max outage", "confirm p99");
    for (guint i = 0; i < shown; i++)
        queues_print_line(experiment, experiment->scenario->queues[queues[i].queue].name, &queues[i], 1);
    if (shown == listed->len)
        return;
    g_autofree char *others = g_strdup_printf("%u others", listed->len - shown);
    queues_print_line(experiment, others, &queues[shown], listed->len - shown);
    printf("  result.json has the measures of each queue\n");
}
