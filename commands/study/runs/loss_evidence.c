/* See loss_evidence.h. */
#include "commands/study/runs/loss_evidence.h"

#include <math.h>

#include "analysis/measures/expect_harm.h"
#include "analysis/measures/expect_value.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/measures/thresholds.h"
#include "analysis/text/measure_traits.h"
#include "commands/study/runs/runs.h"
#include "models/base/units.h"
#include "sim/scenario/consumer_type.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/sites.h"
#include "sim/scenario/zones.h"

enum {
    STALLED_GROUPS_MAX = 2, /* more options would not fit a line */
    BACKLOG_MESSAGES = 10,  /* the advice stalls the workers for so many arrivals, so that a run rarely has none */
};

/* ---- which faults can lose messages ---- */

static bool never_resends(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return !producer->confirms || publisher_drops_results(scenario, producer);
}

static bool has_producer(const struct scenario *scenario, uint32_t queue, bool that_never_resends)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario_producer_enters(&scenario->producers[i], queue) &&
            (!that_never_resends || never_resends(scenario, &scenario->producers[i])))
            return true;
    return false;
}

static node_set nodes_within_reach(const struct scenario *scenario, const struct scenario_fault *fault)
{
    const struct scenario_selector *target = &fault->target;
    if (fault->kind->scope == FAULT_OF_GROUPS || fault->kind->scope == FAULT_OF_LINK)
        return nodes_below(scenario->node_count);
    if (!fault_hits_any_node(fault))
        return 0;
    if (target->kind == SELECT_NODES || target->zone != 0)
        return target->nodes;
    bool is_role = target->kind == SELECT_PRIMARY || target->kind == SELECT_BACKUPS || target->kind == SELECT_REPLICAS;
    return is_role ? queue_all_replicas(&scenario->queues[target->queue]) : nodes_below(scenario->node_count);
}

static bool breaks_connection(const struct scenario_fault *fault)
{
    return (fault_effects(fault) & (FAULT_CRASHES | FAULT_DISCONNECTS | FAULT_SILENCES)) != 0;
}

/* The broker's guarantee ends with the acknowledgement. With `ack: first`, the job then depends on its worker. With
 * `ack: auto`, it also depends on the connection, which the oracle's guarantee includes. */
static bool endangers_workers(const struct scenario *scenario, const struct scenario_fault *fault, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        bool is_hit = fault->target.zone != 0 || (fault->target.kind == SELECT_CONSUMER && fault->target.client == i);
        bool is_fatal = consumer->auto_ack ? breaks_connection(fault) : (fault_effects(fault) & FAULT_CRASHES) != 0;
        if (consumer->queue == queue && consumer_acks_early(consumer) && is_hit && is_fatal)
            return true;
    }
    return false;
}

static bool endangers(const struct world_shape *shape, const struct scenario_fault *fault, uint32_t queue)
{
    const struct scenario *scenario = shape->scenario;
    const struct scenario_selector *target = &fault->target;
    if (fault_is_distance(scenario, fault))
        return false;
    if (endangers_workers(scenario, fault, queue) && !expectations_permit_harm(scenario, queue, "lost_after_delivery"))
        return true;
    if (target->kind == SELECT_PRODUCER && target->client < scenario->producer_count) {
        const struct scenario_producer *producer = &scenario->producers[target->client];
        return !producer->confirms && scenario_producer_enters(producer, queue) && breaks_connection(fault);
    }
    return (nodes_within_reach(scenario, fault) & queue_all_replicas(&scenario->queues[queue])) != 0 &&
           (queue_may_forget(shape, queue) || has_producer(scenario, queue, true));
}

/* A real program is tested in one session, and acknowledges in its own way. */
bool queue_is_exposed(const struct world_shape *shape, uint32_t queue)
{
    const struct scenario *scenario = shape->scenario;
    if (scenario->guest != NULL || !has_producer(scenario, queue, false))
        return false;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (endangers(shape, &scenario->faults[i], queue))
            return true;
    return false;
}

/* ---- which runs are evidence ---- */

static bool crashes(const struct scenario_fault *fault)
{
    return (fault_effects(fault) & FAULT_CRASHES) != 0;
}

static bool acks_automatically(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue && scenario->consumers[i].auto_ack)
            return true;
    return false;
}

/* A crash endangers only what the queue holds at that moment. Any other fault also endangers what arrives while it
 * lasts, so it would be cheap evidence for a crash of the same scenario, and counts only if there is none. Without
 * confirms or acknowledgements, the messages at risk are those on the network. */
static bool needs_backlog(const struct world_shape *shape, uint32_t queue)
{
    const struct scenario *scenario = shape->scenario;
    bool broker_holds = !has_producer(scenario, queue, true) && !acks_automatically(scenario, queue);
    for (const struct scenario_fault *fault = scenario->faults; fault < scenario->faults + scenario->fault_count;
         fault++)
        if (crashes(fault) &&
            (broker_holds ? endangers(shape, fault, queue) : endangers_workers(scenario, fault, queue)))
            return true;
    return false;
}

bool run_meets_messages(const struct world_shape *shape, const struct measures *run, uint32_t queue)
{
    bool only_crashes = needs_backlog(shape, queue);
    for (guint i = 0; run->fault_spans != NULL && i < run->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(run->fault_spans, struct fault_span, i);
        const struct scenario_fault *fault = &shape->scenario->faults[span->fault];
        bool met = only_crashes ? crashes(fault) && (span->holding >> queue % 32 & 1) != 0 : span->met_job != 0;
        if (met && endangers(shape, fault, queue))
            return true;
    }
    return false;
}

/* ---- the expectations ---- */

/* A full path such as `messages.lost_total` only describes the runs. */
static bool forbids_losses(const struct scenario_expectation *expectation)
{
    if (!expectation->plain)
        return false;
    if (expectation->list == EXPECT_HARM)
        return harm_permitted(expectation, harm_kind_named("lost")) == 0;
    return path_matches(expectation->path, "messages.lost queues.*.messages.lost producers.*.messages.lost_total") &&
           expectation->over == EXPECT_EVERY_RUN && expectation_accepts(expectation, 0) &&
           !expectation_accepts(expectation, expectation->percentages != 0 ? DBL_MIN : 1);
}

static bool begins_with_subject(const char *path, const char *kind, const char *name)
{
    g_autofree char *subject = measures_subject(kind, name);
    return path_owner_length(path) == strlen(subject) + 1 && strncmp(path, subject, strlen(subject)) == 0;
}

static bool covers(const struct scenario *scenario, const struct scenario_expectation *expectation, uint32_t queue)
{
    if (measures_path_is_of_a_queue(expectation->path))
        return begins_with_subject(expectation->path, "queues", scenario->queues[queue].name);
    for (uint32_t i = 0; i < scenario->producer_count && !scenario->has_pipelines; i++)
        if (begins_with_subject(expectation->path, "producers", scenario->producers[i].name))
            return scenario_producer_enters(&scenario->producers[i], queue);
    return true;
}

/* The exposed queue of the expectation that the fewest runs have met. UINT32_MAX: the settings guarantee it. */
static uint32_t least_tested_queue(const struct world_shape *shape, const struct scenario_expectation *expectation,
                                   const guint64 *met)
{
    uint32_t least = UINT32_MAX;
    for (uint32_t queue = 0; queue < shape->scenario->queue_count && forbids_losses(expectation); queue++)
        if (covers(shape->scenario, expectation, queue) && queue_is_exposed(shape, queue) &&
            (least == UINT32_MAX || met[queue] < met[least]))
            least = queue;
    return least;
}

static char *gap_words(const struct scenario *scenario, uint32_t queue, guint64 met, guint64 runs)
{
    g_autofree char *evidence = met == 0    ? g_strdup("no fault met any of its messages")
                                : runs == 1 ? g_strdup("one run proves little")
                                            : g_strdup_printf("faults met its messages in only %" G_GUINT64_FORMAT
                                                              " of %" G_GUINT64_FORMAT " runs",
                                                              met, runs);
    return g_strdup_printf("the settings of queue %s allow a loss, and %s", scenario->queues[queue].name, evidence);
}

/* ---- the line that settles it ---- */

/* The time at which the first dangerous crash can begin, and by which it has; false: a trigger or a rate decides. */
static bool crash_times(const struct world_shape *shape, uint32_t queue, int64_t *ret_first_ns, int64_t *ret_last_ns)
{
    const struct scenario *scenario = shape->scenario;
    for (const struct scenario_fault *fault = scenario->faults; fault < scenario->faults + scenario->fault_count;
         fault++) {
        if (!crashes(fault) || !endangers(shape, fault, queue) || fault->recurring || fault->when.given)
            continue;
        *ret_first_ns = variate_at(&fault->at, 0);
        *ret_last_ns = MIN(variate_at(&fault->at, UINT64_MAX), scenario->duration_ns);
        return true;
    }
    return false;
}

static uint32_t fault_entries(const struct scenario *scenario)
{
    uint32_t entries = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        entries = MAX(entries, scenario->faults[i].entry + 1);
    return entries;
}

/* Appends the options that stall the workers of the queue until just after the crash. Returns whether it could. */
static bool backlog_options_append(GString *options, const struct world_shape *shape, uint32_t queue, uint32_t *entry)
{
    const struct scenario *scenario = shape->scenario;
    int64_t first_ns = 0, last_ns = 0;
    if (!crash_times(shape, queue, &first_ns, &last_ns))
        return false;
    double rate_per_s = queue_steady_rate(scenario, queue) * NS_PER_S;
    double lead_s = ceil(rate_per_s > 0 && isfinite(rate_per_s) ? BACKLOG_MESSAGES / rate_per_s : 1);
    double from_s = fmax(0, floor(in_seconds(first_ns)) - lead_s);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        if (scenario->consumers[i].queue != queue)
            continue;
        g_autofree char *fault =
            g_strdup_printf("faults.stall%u={at: %.0fs, stall: consumer %s, for: %.1fs}", ++*entry, from_s,
                            scenario->consumers[i].name, ceil(10 * in_seconds(last_ns)) / 10 + 0.1 - from_s);
        g_autofree char *quoted = g_shell_quote(fault);
        g_string_append_printf(options, " --set %s", quoted);
    }
    return true;
}

/* Whether further runs could end in forgotten messages, which would leave the verdict open again. */
static bool may_only_forget(const struct experiment *experiment, uint32_t queue)
{
    const struct scenario *scenario = experiment->scenario;
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (measure_is(scenario->expectations[i].path, "messages.forgotten"))
            return false;
    return !scenario_is_real(scenario) && !scenario->queues[queue].is_log && queue_may_forget(experiment->shape, queue);
}

/* A run that has met the messages may have been lucky, too, so only many runs predict how many more it takes. */
static char *advice_new(const struct experiment *experiment, const guint64 *met, uint32_t least)
{
    const struct world_shape *shape = experiment->shape;
    const struct scenario *scenario = shape->scenario;
    guint64 runs = experiment->results->len;
    g_autoptr(GString) stalls = g_string_new(NULL);
    uint32_t entry = fault_entries(scenario);
    bool can_stall = scenario->varied_count == 0 && !scenario->has_fault_set;
    for (uint32_t queue = 0; queue < scenario->queue_count && can_stall; queue++)
        if (met[queue] < EVIDENCE_RUNS && queue_is_exposed(shape, queue) && needs_backlog(shape, queue) &&
            !scenario->queues[queue].is_log)
            can_stall = backlog_options_append(stalls, shape, queue, &entry);
    const char *forgotten = may_only_forget(experiment, least) ? " --set expect.messages.forgotten=0" : "";
    bool runs_predict = runs >= EVIDENCE_RUNS && met[least] > 0;
    if (can_stall && stalls->len > 0 && entry - fault_entries(scenario) <= STALLED_GROUPS_MAX && !runs_predict)
        return g_strdup_printf(". To decide, add --runs %d%s%s", EVIDENCE_RUNS, stalls->str, forgotten);
    if (met[least] == 0 && runs >= EVIDENCE_RUNS)
        return g_strdup(". To decide, let the fault occur while messages wait, for example behind a stalled consumer");
    /* With 25 expected meetings, fewer than ten are rare. */
    double wanted = 2.5 * EVIDENCE_RUNS * (double)(runs + 1) / (double)MAX(met[least], 1);
    return g_strdup_printf(". To decide, add --runs %.0f%s", EVIDENCE_RUNS * ceil(wanted / EVIDENCE_RUNS), forgotten);
}

/* ---- the verdict ---- */

static guint64 *meetings_count(const struct experiment *experiment)
{
    guint64 *met = g_new0(guint64, experiment->scenario->queue_count);
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count; queue++) {
        guint runs = queue_is_exposed(experiment->shape, queue) ? experiment->results->len : 0;
        for (guint i = 0; i < runs; i++) {
            const struct run_result *run = experiment->results->pdata[i];
            met[queue] += run_meets_messages(experiment->shape, run->measures, queue);
        }
    }
    return met;
}

void loss_evidence_judge(struct experiment *experiment)
{
    g_autofree guint64 *met = NULL;
    for (guint i = 0; i < experiment->expectations->len; i++) {
        struct expectation_result *result = &g_array_index(experiment->expectations, struct expectation_result, i);
        if (result->verdict != OUTCOME_HELD || !forbids_losses(result->expectation))
            continue;
        if (met == NULL)
            met = meetings_count(experiment);
        uint32_t queue = least_tested_queue(experiment->shape, result->expectation, met);
        if (queue == UINT32_MAX)
            continue;
        if (met[queue] >= EVIDENCE_RUNS) {
            result->evidence_runs = met[queue];
            continue;
        }
        result->verdict = OUTCOME_UNTESTED;
        result->gap = gap_words(experiment->scenario, queue, met[queue], experiment->results->len);
        result->advice = advice_new(experiment, met, queue);
    }
}

char *loss_evidence_lack(const struct world_shape *shape, const guint64 *met, guint64 runs)
{
    const struct scenario *scenario = shape->scenario;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        uint32_t queue = least_tested_queue(shape, &scenario->expectations[i], met);
        if (queue == UINT32_MAX || met[queue] >= EVIDENCE_RUNS)
            continue;
        g_autofree char *gap = gap_words(scenario, queue, met[queue], runs);
        return g_strdup_printf("%s, so '%s' was not tested. Search more seeds, or stall a consumer before the fault",
                               gap, scenario->expectations[i].text);
    }
    return NULL;
}
