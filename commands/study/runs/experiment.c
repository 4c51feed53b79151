/* Judges the runs of an experiment: violated, vacuous or held. */
#include "commands/study/runs/runs.h"

#include <math.h>
#include <string.h>

#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/expect_harm.h"
#include "analysis/text/assertion.h"
#include "commands/study/runs/unlinked_nodes.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"
#include "sim/scenario/sites.h"
#include "sim/world/suspicion.h"

double result_value(const struct run_result *result, const char *path)
{
    return measures_get(result->measures, path).value;
}

double run_harm(const struct scenario *scenario, const struct run_result *run, size_t kind)
{
    return measures_harm(scenario, run->measures, &harm_kinds[kind]);
}

char *queue_measure_path(const struct scenario *scenario, uint32_t queue, const char *measure)
{
    g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
    return g_strconcat(subject, ".", measure, NULL);
}

/* The recorder counts lost messages independently of the monitor. If a queue promises durability, a loss that either of
 * them finds is a violation. */
gboolean run_lost_promised(const struct experiment *experiment, const struct run_result *result)
{
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count; queue++)
        if (properties_has(experiment->shape->oracle_queue[queue].promised, PROPERTY_DURABILITY) &&
            result->measures->lost_from[queue] > 0)
            return TRUE;
    return FALSE;
}

struct property_set run_violated(const struct experiment *experiment, const struct run_result *result)
{
    struct property_set violated = result->totals.violated;
    if (run_lost_promised(experiment, result))
        properties_add(&violated, PROPERTY_DURABILITY);
    return violated;
}

struct property_set run_findings(const struct experiment *experiment, const struct run_result *result)
{
    struct property_set broken = {0};
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (result->totals.breaches[property] > 0)
            properties_add(&broken, property);
    return properties_without(broken, run_violated(experiment, result));
}

const char *run_broken_property(const struct experiment *experiment, const struct run_result *result)
{
    struct property_set violated = run_violated(experiment, result);
    struct property_set broken = properties_any(violated) ? violated : run_findings(experiment, result);
    return properties_any(broken) ? property_name(properties_first(broken)) : NULL;
}

const char *run_failed_expectation(const struct experiment *experiment, const struct run_result *result)
{
    const struct measures *runs[] = {result->measures};
    g_autoptr(GArray) judged = expect_judge(experiment->scenario, runs, &result->seed, 1);
    for (guint i = 0; i < judged->len; i++) {
        const struct expectation_result *one = &g_array_index(judged, struct expectation_result, i);
        if (one->verdict == OUTCOME_FAILED)
            return one->expectation->text;
    }
    return judgements_first(result->guest_remarks, OUTCOME_FAILED) != NULL ? PROGRAM_EXPECTATION : NULL;
}

bool run_decides_expectations(const struct scenario *scenario, const struct run_result *result)
{
    const struct measures *runs[] = {result->measures};
    g_autoptr(GArray) judged = expect_judge(scenario, runs, &result->seed, 1);
    for (guint i = 0; i < judged->len; i++) {
        const struct expectation_result *one = &g_array_index(judged, struct expectation_result, i);
        if (one->verdict == OUTCOME_UNTESTED && one->expectation->over == EXPECT_EVERY_RUN)
            return false;
    }
    return true;
}

/* The first expectation that single runs have failed; NULL: none, or the experiment is not judged yet. */
static const struct expectation_result *first_run_failure(const struct experiment *experiment)
{
    for (guint i = 0; experiment->expectations != NULL && i < experiment->expectations->len; i++)
        if (g_array_index(experiment->expectations, struct expectation_result, i).failed_runs > 0)
            return &g_array_index(experiment->expectations, struct expectation_result, i);
    return NULL;
}

const struct run_result *experiment_telling_run(const struct experiment *experiment)
{
    const struct run_result *finding = NULL, *doubtful = NULL;
    for (guint i = 0; i < experiment->results->len; i++) /* a broken promise precedes a failed expectation */
        if (properties_any(run_violated(experiment, experiment->results->pdata[i])))
            return experiment->results->pdata[i];
    const struct expectation_result *failure = first_run_failure(experiment);
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (failure != NULL ? result->seed == failure->seed : run_failed_expectation(experiment, result) != NULL)
            return result;
        if (finding == NULL && properties_any(run_findings(experiment, result)))
            finding = result;
        if (doubtful == NULL && result->failure != NULL && scenario_is_real(experiment->scenario))
            doubtful = result;
    }
    return doubtful != NULL ? doubtful : finding != NULL ? finding : experiment->results->pdata[0];
}

/* ---- vacuous: something was not tested. Each function returns the reason, or NULL; the caller frees it. ---- */

static const struct run_result *result_at(const struct experiment *experiment, guint run)
{
    return experiment->results->pdata[run];
}

static guint64 messages_counted(const struct experiment *experiment, const char *path)
{
    guint64 count = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        count += (guint64)measures_get(result_at(experiment, i)->measures, path).value;
    return count;
}

/* A run reached a capacity of the simulated world, or a CHECK failed. */
static char *vacuous_stop(const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = result_at(experiment, i);
        if (result->failure != NULL && scenario_is_real(experiment->scenario))
            return g_strdup_printf("in seed %" G_GUINT64_FORMAT ", %s", result->seed, result->failure);
        if (result->failure != NULL)
            return g_strdup_printf("seed %" G_GUINT64_FORMAT " stopped at %.3f s: %s", result->seed,
                                   (double)result->totals.simulated_ns / (double)NS_PER_S, result->failure);
    }
    return NULL;
}

/* Why a fault had no effect in any run. */
static char *skipped_text(const struct experiment *experiment, guint fault)
{
    const struct scenario_fault *given = &experiment->scenario->faults[fault];
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = result_at(experiment, i);
        const struct fault_outcome *skipped = &result->faults[fault];
        if (skipped->reason == SKIP_NO_LINK && fault_needs_node_links(experiment->shape, given))
            return unlinked_nodes_reason(experiment->scenario, given);
        const char *actor = experiment->shape->actors[skipped->actor].name;
        const char *const reasons[] = {[SKIP_ACTIVE] = "it was still active",
                                       [SKIP_DOWN] = "was already down",
                                       [SKIP_DISCONNECTED] = "was already disconnected",
                                       [SKIP_NO_LEADER] = "its queue had no leader",
                                       [SKIP_NO_LINK] = "its targets had no connections to each other",
                                       [SKIP_ONE_SITE] = "there was no standby to promote",
                                       [SKIP_SERVES] = "its site was the serving one already",
                                       [SKIP_NO_DATA] = "had no intact, fsynced data on its disk",
                                       [SKIP_UNREAD] = "got damage that it never read: a node reads its log only when "
                                                       "it starts, so restart it soon afterwards",
                                       [SKIP_UNUSED] = "got a failing disk, and made no write or fsync of the kind "
                                                       "that 'fails' names"};
        gboolean of_actor =
            skipped->reason == SKIP_DOWN || skipped->reason == SKIP_DISCONNECTED || skipped->reason >= SKIP_NO_DATA;
        if (skipped->reason != 0)
            return g_strdup_printf("at %.3f s of seed %" G_GUINT64_FORMAT ", %s%s%s",
                                   (double)skipped->time_ns / (double)NS_PER_S, result->seed, of_actor ? actor : "",
                                   of_actor ? " " : "", reasons[skipped->reason]);
    }
    const struct scenario_trigger *when = &given->when;
    return g_strdup_printf("its %s%s%s did not come before the end of the %s", when->given ? "event (" : "time",
                           when->given ? when->text : "", when->given ? ")" : "",
                           experiment->scenario->heal ? "load phase" : "run");
}

/* A real broker has so few runs that each must have all faults of a named set. */
static char *vacuous_real_run(const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    for (guint i = 0; scenario_is_real(scenario) && scenario->has_fault_set && i < experiment->results->len; i++)
        if (!run_counts(scenario, result_at(experiment, i)))
            return g_strdup_printf("a fault did not occur in seed %" G_GUINT64_FORMAT, result_at(experiment, i)->seed);
    return NULL;
}

/* A switchover waits for the other site, so it can be ordered and never take place. */
static bool switchover_is_stuck(const struct experiment *experiment, guint index)
{
    const struct scenario *scenario = experiment->scenario;
    const struct scenario_fault *fault = &scenario->faults[index];
    if (!fault_promotes(fault) || fault->forced || !scenario_has_standby(scenario))
        return false;
    const char *path = (fault->target.nodes & scenario->standby.nodes) != 0 ? "sites.takeover" : "sites.failback";
    for (guint i = 0; i < experiment->results->len; i++)
        if (result_value(result_at(experiment, i), path) < (double)scenario->duration_ns / (double)NS_PER_S)
            return false;
    return true;
}

static char *vacuous_fault(const struct experiment *experiment)
{
    int fault = experiment_missed_fault(experiment);
    for (guint i = 0; fault < 0 && i < experiment->scenario->fault_count; i++)
        if (switchover_is_stuck(experiment, i))
            return g_strdup_printf("the switchover '%s' did not finish during the load. It waits until every replica "
                                   "of the other site follows, unless it has 'force: true'",
                                   experiment->scenario->faults[i].name);
    if (fault < 0)
        return experiment_met_no_job(experiment) ? g_strdup("the faults met no job") : vacuous_real_run(experiment);
    g_autofree char *reason = skipped_text(experiment, (guint)fault);
    return g_strdup_printf("the fault '%s' never occurred: %s", experiment->scenario->faults[fault].name, reason);
}

static guint64 property_judged(const struct experiment *experiment, enum property property)
{
    guint64 judged = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        judged += result_at(experiment, i)->totals.exercised[property];
    return judged;
}

#define NOTHING_PUBLISHED "nothing was published. It needs a producer that sends within 'duration'"

/* When a run ended, a liveness property was neither met nor overdue. */
static char *vacuous_pending(const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = result_at(experiment, i);
        struct property_set pending = properties_and(result->totals.pending, experiment->shape->promised);
        if (!properties_any(pending))
            continue;
        double calm_s = (double)(result->totals.simulated_ns - result->totals.disturbed_ns) / (double)NS_PER_S;
        const char *name = property_name(properties_first(pending));
        int64_t recovery_ns = experiment->shape->recovery_ns;
        if (recovery_ns != NS_NEVER && scenario_is_real(experiment->scenario))
            recovery_ns = MAX(recovery_ns, REAL_PATIENCE_NS);
        if (recovery_ns == NS_NEVER)
            return g_strdup_printf("seed %" G_GUINT64_FORMAT " ended before '%s' was decided. Without failure "
                                   "detectors, recovery can take forever: set the timeout of the detectors",
                                   result->seed, name);
        if (scenario_is_real(experiment->scenario))
            return g_strdup_printf("seed %" G_GUINT64_FORMAT " ended %.3g s after the last fault, before '%s' was "
                                   "decided. Increase drain.for. A queue that recovers needs only the time to finish "
                                   "its messages, but it counts as stuck only after %.3g s without progress",
                                   result->seed, calm_s, name, (double)recovery_ns / (double)NS_PER_S);
        if (calm_s * (double)NS_PER_S >= (double)recovery_ns)
            return g_strdup_printf("seed %" G_GUINT64_FORMAT " had not settled %.3g s after the last fault, so '%s' is "
                                   "unchecked. Increase drain.for, or any timeout that keeps expiring",
                                   result->seed, calm_s, name);
        return g_strdup_printf("seed %" G_GUINT64_FORMAT " ended %.3g s after the last fault, before '%s' was decided. "
                               "Recovery can take %.0f s: increase drain.for",
                               result->seed, calm_s, name, ceil((double)recovery_ns / (double)NS_PER_S));
    }
    return NULL;
}

/* The reason, if it is known, as the beginning of a sentence. */
static const char *nothing_happened(const struct experiment *experiment, enum property property)
{
    if (property == PROPERTY_DURABILITY && messages_counted(experiment, "messages.acknowledged") == 0)
        return scenario_is_real(experiment->scenario) ? "nothing was confirmed, so " : "nothing was acknowledged, so ";
    if (property == PROPERTY_ONE_ANSWER || property == PROPERTY_ROUTING)
        return "no publish was answered, so ";
    if (property == PROPERTY_REPLICAS_AGREE)
        return "the run ended before its queues were idle (increase drain.for), so ";
    if (property == PROPERTY_LOG_MATCHING || property == PROPERTY_STATE_MACHINE)
        return "no two replicas had the same entry, so ";
    if (property == PROPERTY_LEADER_COMPLETENESS)
        return "no leader was elected after a commit, so ";
    bool consumers = experiment->scenario->consumer_count > 0;
    return consumers && messages_counted(experiment, "messages.delivered") == 0 ? "nothing was delivered, so " : "";
}

/* A run need not have a dead letter, so a queue without producers need not exercise its guarantee. */
static bool is_promised_to_a_producer(const struct world_shape *shape, enum property property)
{
    const struct scenario *scenario = shape->scenario;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        for (uint32_t i = 0; i < scenario->producer_count; i++)
            if (properties_has(shape->oracle_queue[queue].promised, property) &&
                scenario_producer_enters(&scenario->producers[i], queue))
                return true;
    return false;
}

/* Scenarios that held before `detection` knew other kinds than `heartbeat` must keep their exit status. Their result
 * lists the property as not tested. The same holds for its parts, which most runs give no occasion to act, and for the
 * guarantees for jobs. Of a real broker, clients can always observe only two properties; its liveness is tested, or
 * else pending. */
static bool property_needs_test(const struct world_shape *shape, enum property property)
{
    if (scenario_is_real(shape->scenario) && property != PROPERTY_DURABILITY && property != PROPERTY_NO_PHANTOM)
        return false;
    if (property == PROPERTY_ENQUEUED_ONCE && shape->scenario->has_dead_letters &&
        !is_promised_to_a_producer(shape, property))
        return false;
    return properties_has(shape->promised, property) &&
           !properties_has(properties_or(PROPERTIES_OF_TIMING, PROPERTIES_OF_JOBS), property) &&
           (property != PROPERTY_DETECTION || detectors_are_judged(shape, false));
}

/* That a queue could not serve at the end of the first run; NULL: all could. */
static char *downtime_reason(const struct experiment *experiment)
{
    const char *path = "outage.publish.longest";
    const struct measures *run = experiment->results->len > 0 ? result_at(experiment, 0)->measures : NULL;
    bool down = run != NULL && (measures_get(run, path).range.censored & CENSORED_BY_DOWNTIME) != 0;
    return down ? cut_reason(experiment->scenario, run, path) : NULL;
}

/* After a violation, the oracle tests no other property. */
static char *vacuous_promise(const struct experiment *experiment, bool pending_too)
{
    for (guint i = 0; i < experiment->results->len; i++)
        if (properties_any(result_at(experiment, i)->totals.violated))
            return NULL;
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        if (!property_needs_test(experiment->shape, property) || property_judged(experiment, property) > 0)
            continue;
        const char *reason = nothing_happened(experiment, (enum property)property);
        if (*reason != '\0')
            return g_strdup_printf("%s'%s' was not tested", reason, property_name(property));
        g_autofree char *down = properties_has(PROPERTIES_OF_LIVENESS, property) ? downtime_reason(experiment) : NULL;
        if (down != NULL)
            return g_strdup_printf("%s, so '%s' was not tested", down, property_name(property));
        return g_strdup_printf("no event could have broken '%s' (%s)", property_name(property),
                               property_description(property));
    }
    return pending_too ? vacuous_pending(experiment) : NULL;
}

/* The expectation is about something that was not measured, or that its measure could not have shown. */
static char *vacuous_expectation(const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *result =
            &g_array_index(experiment->expectations, struct expectation_result, i);
        const char *text = result->expectation->text;
        const char *advice = result->advice != NULL ? result->advice : "";
        if (result->gap != NULL)
            return g_strdup_printf("%s, so '%s' was not tested%s", result->gap, text, advice);
        if (result->verdict != OUTCOME_UNTESTED)
            continue;
        bool lacks_traffic =
            isnan(result->value) && result->expectation->plain && !scenario_is_real(experiment->scenario);
        return g_strdup_printf("'%s' was not tested%s", text,
                               lacks_traffic ? ". It needs messages that are routed, confirmed and consumed" : "");
    }
    return NULL;
}

/* A run with a real program tests that program, so it need not publish, or exercise each promise of the broker. */
static char *vacuous_guest(const struct experiment *experiment)
{
    char *reason = vacuous_fault(experiment);
    if (reason == NULL)
        reason = g_strdup(judgements_untested(result_at(experiment, 0)->guest_remarks));
    return reason != NULL ? reason : vacuous_expectation(experiment);
}

static char *experiment_vacuous(const struct experiment *experiment)
{
    char *reason = vacuous_stop(experiment);
    if (reason == NULL && experiment->scenario->guest != NULL)
        return vacuous_guest(experiment);
    if (reason == NULL && messages_counted(experiment, "messages.attempted") == 0)
        reason = g_strdup(NOTHING_PUBLISHED);
    if (reason == NULL)
        reason = vacuous_fault(experiment);
    if (reason == NULL)
        reason = vacuous_promise(experiment, true);
    return reason != NULL ? reason : vacuous_expectation(experiment);
}

char *run_untested(const struct experiment *experiment, const struct run_result *result)
{
    const struct measures *runs[] = {result->measures};
    g_autoptr(GPtrArray) results = g_ptr_array_new();
    g_autoptr(GArray) judged = expect_judge(experiment->scenario, runs, &result->seed, 1);
    g_ptr_array_add(results, (gpointer)(guintptr)result);
    const struct experiment alone = {experiment->scenario, experiment->shape, results, .expectations = judged};
    if (messages_counted(&alone, "messages.attempted") == 0)
        return g_strdup(NOTHING_PUBLISHED);
    char *reason = vacuous_promise(&alone, scenario_is_real(experiment->scenario));
    return reason != NULL ? reason : vacuous_expectation(&alone);
}

GArray *experiment_judgements(const struct experiment *experiment)
{
    GArray *list = judgements_begin(experiment_vacuous(experiment));
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *one = &g_array_index(experiment->expectations, struct expectation_result, i);
        judgement_add(list, one->verdict, one->expectation->text, NULL);
    }
    bool violated = false, broken = false;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = result_at(experiment, i);
        violated |= properties_any(run_violated(experiment, result));
        if (stopped_by_model(result->failure))
            judgement_add(list, OUTCOME_FAILED, NULL, NULL);
        broken |= result->broken && !stopped_by_model(result->failure) &&
                  !properties_any(result->totals.violated); /* otherwise the failed CHECK is a consequence */
        if (judgements_first(result->guest_remarks, OUTCOME_FAILED) != NULL)
            judgement_add(list, OUTCOME_FAILED, PROGRAM_EXPECTATION, NULL);
    }
    if (violated)
        judgement_add(list, OUTCOME_FAILED, JUDGED_PROMISES, NULL);
    if (broken)
        judgement_add(list, OUTCOME_BUG, NULL, NULL);
    return list;
}

int experiment_status(const struct experiment *experiment)
{
    g_autoptr(GArray) judged = experiment_judgements(experiment);
    return judgements_rank(judged)->status;
}

const char *scenario_variant(const struct scenario *scenario)
{
    return scenario->variant != NULL ? scenario->variant : SCENARIO_BASE;
}

const char *experiment_variant(const struct experiment *experiment)
{
    return scenario_variant(experiment->scenario);
}
