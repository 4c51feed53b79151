/* Writes the outages and the injected faults of an experiment into result.json, with the cause of each outage. An
 * experiment is all runs of one scenario, and a span is a period in which a fault was active. */
#include <math.h>
#include <string.h>

#include "analysis/measures/series/timeline.h"
#include "analysis/measures/thresholds.h"
#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "analysis/text/measure_names.h"
#include "commands/study/explain/explain.h"
#include "commands/study/explain/reasons/reasons_json.h"
#include "sim/scenario/keys/keys.h"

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

char *span_text(const struct experiment *experiment, uint32_t fault, const struct fault_span *span)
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

void fault_members_json(struct json *json, const struct experiment *experiment, uint32_t fault,
                        const struct fault_span *span)
{
    g_autofree char *text = span_text(experiment, fault, span);
    g_autoptr(GString) targets = g_string_new(NULL);
    json_string(json, "fault", text);
    json_string(json, "action", experiment->scenario->faults[fault].kind->keys[0].name);
    if (span == NULL)
        return;
    fault_targets_text(targets, experiment->scenario, span, ", ");
    json_string(json, "targets", targets->str);
}

bool queue_has_consumers(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue)
            return true;
    return false;
}

/* Rules can stop a queue without a fault. Their counts are those of the whole run. */
static const char *faultless_text(const struct experiment *experiment, const struct found_outage *found)
{
    if (!found->delivery && result_value(found->run, "alarms.serve_limit") >= in_seconds(found_length(found)) / 2)
        return "no fault, but the queues reached the memory limit of crashq serve, which blocks publishers";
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
        g_autofree char *path = queue_measure_path(experiment->scenario, found->queue, hints[i][0]);
        if (result_value(found->run, path) > 0)
            return hints[i][1];
    }
    return "no fault";
}

/* No repetition of a real run chooses among the faults, so this names all that the outage overlaps. A fault that has
 * just ended can still act, as a reset does until the client reconnects. NULL: the outage overlaps none. */
static char *overlaps_text(const struct experiment *experiment, const struct found_outage *found)
{
    const GArray *spans = found->run->measures->fault_spans;
    const struct fault_span *before = NULL;
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (!found->delivery && experiment->scenario->faults[span->fault].target.kind == SELECT_CONSUMER)
            continue;
        if (span->end_ns >= found->outage.start_ns && span->begin_ns < found->outage.end_ns)
            g_ptr_array_add(names, span_text(experiment, span->fault, span));
        else if (span->end_ns < found->outage.start_ns && span->end_ns >= found->outage.start_ns - NS_PER_S)
            before = span;
    }
    if (names->len == 0)
        return NULL;
    g_autofree char *list = list_words(names);
    g_autofree char *earlier = before != NULL ? span_text(experiment, before->fault, before) : NULL;
    return g_strconcat(list, earlier != NULL ? ", right after " : NULL, earlier, NULL);
}

/* NULL: no fault was active. */
static char *cause_text(const struct experiment *experiment, const struct found_outage *found)
{
    const GArray *spans = found->run->measures->fault_spans;
    int64_t since_ns = found->outage.cause_since_ns;
    char *overlaps = scenario_is_real(experiment->scenario) ? overlaps_text(experiment, found) : NULL;
    if (overlaps != NULL)
        return overlaps;
    uint32_t fault = 0;
    while (fault < experiment->scenario->fault_count &&
           strcmp(experiment->scenario->faults[fault].name, found->outage.cause) != 0)
        fault++;
    if (fault == experiment->scenario->fault_count)
        return NULL;
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (span->fault == fault && span->begin_ns <= since_ns && since_ns <= span->end_ns)
            return span_text(experiment, fault, span);
    }
    return span_text(experiment, fault, NULL);
}

static const char *queue_label(const struct experiment *experiment, uint32_t queue)
{
    return queue < experiment->scenario->queue_count ? experiment->scenario->queues[queue].name : OUTAGE_NO_QUEUE;
}

/* Keeps the first `each` outages of each side of each queue. */
static void outages_limit(const struct experiment *experiment, GArray *found, guint each)
{
    g_autofree guint *counts = g_new0(guint, 2 * (experiment->scenario->queue_count + 1));
    guint kept = 0, all = found->len;
    for (guint i = 0; i < all; i++) {
        struct found_outage one = g_array_index(found, struct found_outage, i);
        if (counts[2 * one.queue + one.delivery]++ < each)
            g_array_index(found, struct found_outage, kept++) = one;
    }
    g_array_set_size(found, kept);
}

/* The number of outages of one side, and the longest one of each run. */
static void side_json(struct json *json, const struct experiment *experiment, bool delivery, GArray *found)
{
    struct over_runs longest = {0};
    guint before = found->len;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        int64_t most_ns = 0;
        guint first = found->len;
        outages_find_side(found, experiment, run, delivery);
        for (guint at = first; at < found->len; at++)
            most_ns = MAX(most_ns, found_length(&g_array_index(found, struct found_outage, at)));
        const char *path = delivery ? "outage.delivery.longest" : "outage.publish.longest";
        over_runs_add_within(&longest, run->seed, in_seconds(most_ns), measures_get(run->measures, path).range);
    }
    json_open(json, delivery ? "delivery" : "publish", '{');
    json_unsigned(json, "outages", found->len - before);
    over_runs_json(json, "longest", &longest);
    json_close(json, '}');
}

/* The queue and the run with the most downtime. */
static void unserved_json(struct json *json, const struct experiment *experiment)
{
    struct downtime worst = {0};
    guint64 seed = 0;
    unsigned censored = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        const GArray *downtimes = run->measures->downtimes;
        for (guint at = 0; downtimes != NULL && at < downtimes->len; at++)
            if (g_array_index(downtimes, struct downtime, at).total_ns > worst.total_ns) {
                worst = g_array_index(downtimes, struct downtime, at);
                seed = run->seed;
                censored = measures_get(run->measures, "system.downtime").range.censored;
            }
    }
    if (worst.total_ns == 0)
        return;
    json_open(json, "unserved", '{');
    json_string(json, "queue", experiment->scenario->queues[worst.queue].name);
    json_unsigned(json, "seed", seed);
    json_number(json, "length", in_seconds(worst.total_ns));
    json_range(json, "bounds", (struct value_range){censored, in_seconds(worst.total_ns), INFINITY});
    json_close(json, '}');
}

void outages_json(struct json *json, const struct experiment *experiment)
{
    enum { KEPT_OF_ONE = 100, KEPT_OF_SEVERAL = 5 };
    g_autoptr(GArray) found = g_array_new(FALSE, FALSE, sizeof(struct found_outage));
    side_json(json, experiment, false, found);
    side_json(json, experiment, true, found);
    g_array_sort(found, longer_first);
    guint queues = MAX(experiment->scenario->queue_count, 1);
    outages_limit(experiment, found, experiment->results->len == 1 ? KEPT_OF_ONE : MAX(KEPT_OF_SEVERAL / queues, 1));
    json_open(json, "outages", '[');
    for (guint i = 0; i < found->len; i++) {
        const struct found_outage *one = &g_array_index(found, struct found_outage, i);
        g_autofree char *cause = cause_text(experiment, one);
        json_open(json, NULL, '{');
        json_string(json, "of", one->delivery ? "delivery" : "publish");
        json_string(json, "queue", queue_label(experiment, one->queue));
        json_unsigned(json, "seed", one->run->seed);
        json_number(json, "start", in_seconds(one->outage.start_ns));
        json_number(json, "end", in_seconds(one->outage.end_ns));
        json_range(json, "bounds",
                   (struct value_range){one->outage.censored != 0, in_seconds(found_length(one)), INFINITY});
        if (cause == NULL)
            json_bool(json, "faultless", true);
        json_string(json, "cause", cause != NULL ? cause : faultless_text(experiment, one));
        json_close(json, '}');
    }
    json_close(json, ']');
    unserved_json(json, experiment);
}

static void span_json(struct json *json, const char *key, const struct experiment *experiment,
                      const struct fault_span *span)
{
    json_open(json, key, '{');
    fault_members_json(json, experiment, span->fault, span);
    json_number(json, "start", in_seconds(span->begin_ns));
    json_number(json, "end", in_seconds(span->end_ns));
    json_close(json, '}');
}

/* With `endless`, only faults without `for` or `restart` count, and otherwise only the others. */
static bool span_is_cut_short(const struct scenario *scenario, const struct fault_span *span, bool endless)
{
    const struct scenario_fault *fault = &scenario->faults[span->fault];
    if (!scenario->heal || span->end_ns != scenario->duration_ns || fault->kind->ends_with == NULL ||
        fault_is_distance(scenario, fault))
        return false;
    return fault->ends ? !endless && variate_at(&fault->length, UINT64_MAX) > span->end_ns - span->begin_ns : endless;
}

/* The first fault that the drain ended early, unless it also occurred with its full length; NULL: there is none. */
static const struct fault_span *span_cut_short(const struct scenario *scenario, const GArray *spans, bool endless)
{
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        bool always = span_is_cut_short(scenario, span, endless);
        for (guint at = 0; at < spans->len && always && !endless; at++) {
            const struct fault_span *other = &g_array_index(spans, struct fault_span, at);
            always = scenario->faults[other->fault].entry != scenario->faults[span->fault].entry ||
                     span_is_cut_short(scenario, other, endless);
        }
        if (always)
            return span;
    }
    return NULL;
}

static void cut_short_json(struct json *json, const struct experiment *experiment, const char *key, bool endless)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        const struct fault_span *span = span_cut_short(experiment->scenario, run->measures->fault_spans, endless);
        if (span == NULL)
            continue;
        json_open(json, key, '{');
        fault_members_json(json, experiment, span->fault, span);
        json_unsigned(json, "seed", run->seed);
        json_number(json, "length", in_seconds(span->end_ns - span->begin_ns));
        json_close(json, '}');
        return;
    }
}

void faults_json(struct json *json, const struct experiment *experiment)
{
    enum { KEPT_MAX = 10 };
    const GArray *spans = ((const struct run_result *)experiment->results->pdata[0])->measures->fault_spans;
    const struct fault_span *early = fault_span_in_warm_up(experiment->scenario, spans);
    json_open(json, "first_run", '{');
    json_unsigned(json, "fault_count", spans->len);
    json_open(json, "faults", '[');
    for (guint i = 0; i < MIN(spans->len, KEPT_MAX); i++)
        span_json(json, NULL, experiment, &g_array_index(spans, struct fault_span, i));
    json_close(json, ']');
    if (early != NULL)
        span_json(json, "fault_in_warm_up", experiment, early);
    json_close(json, '}');
    cut_short_json(json, experiment, "fault_cut_short", false);
    cut_short_json(json, experiment, "fault_without_end", true);
}
