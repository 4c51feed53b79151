/* Computes bounds for failover and failure detection times that a run could not measure to their end (censored values).
 * Either the run ended first, or its last phase, the drain, repaired the fault.
 *
 * A repair changes the course of a failover, so a later step is known only to take until the repair. A failover without
 * an election, and a silence that a node has not detected, are unfinished. A longer run may count them, or the fault
 * may end first. */
#include "analysis/measures/censoring.h"
#include "analysis/measures/measures_parts.h"
#include "models/base/bits.h"

static bool cause_has_effect(const struct recorder *recorder, const struct cause *cause, unsigned effects)
{
    for (uint32_t i = 0; cause != NULL && i < recorder->scenario->fault_count; i++)
        if (recorder->scenario->faults[i].name == cause->fault)
            return (fault_effects(&recorder->scenario->faults[i]) & effects) != 0;
    return false;
}

static void unfinished_add(struct unfinished *unfinished, unsigned censored, int64_t waited_ns)
{
    unfinished->waited_ns = unfinished->censored != 0 ? MIN(unfinished->waited_ns, waited_ns) : waited_ns;
    unfinished->censored |= censored;
}

/* ---- detections ---- */

/* The peers of a process that is killed notice it without a detector. */
static void detections_note(const struct recorder *recorder, struct censoring *censoring, int64_t now_ns,
                            unsigned censored, bool repeats)
{
    if (censoring->detection.censored == 0 && recorder->detections > 0) {
        censoring->detected_s[0] = seconds(recorder->detection_sum_ns) / (double)recorder->detections;
        censoring->detected_s[1] = seconds(recorder->detection_max_ns);
    }
    for (uint32_t watcher = 0; watcher < recorder->nodes; watcher++)
        for (uint32_t peer = 0; peer < recorder->nodes; peer++) {
            const struct cause *cause = silence_cause(recorder, peer, watcher);
            if ((recorder->trusted[watcher] >> peer & 1) != 0 &&
                cause_has_effect(recorder, cause, FAULT_SILENCES | FAULT_LOSES_POWER) &&
                (!repeats || now_ns - cause->since_ns > recorder->detection_max_ns))
                unfinished_add(&censoring->detection, censored, now_ns - cause->since_ns);
        }
}

struct value_range detection_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    const struct censoring *censoring = run->traffic->censoring;
    double waited_s = seconds(censoring->detection.waited_ns), earlier_s = censoring->detected_s[run->name];
    double least_s = earlier_s == 0 ? waited_s : run->name == 0 ? fmin(earlier_s, waited_s) : earlier_s;
    return (struct value_range){censoring->detection.censored, least_s, INFINITY};
}

/* ---- failovers ---- */

/* Why a node has lost the primary; NULL: it has not. A follower that is down begins no election. */
static const struct cause *primary_loss(const struct recorder *recorder, const struct queue_watch *watch, uint32_t node)
{
    const struct cause *cause = silence_cause(recorder, watch->primary, node);
    if (cause == NULL && !silence_is_total(recorder, node, node))
        cause = silence_cause(recorder, node, watch->primary);
    if (cause == NULL && watch->role[watch->primary] != ROLE_PRIMARY)
        cause = &watch->primary_losses[node].cause;
    return cause_has_effect(recorder, cause, FAULT_SILENCES | FAULT_CRASHES | FAULT_DISCONNECTS) ? cause : NULL;
}

/* The time for which a queue or a partition has waited for a new leader; negative: it needs none. */
static int64_t leaderless_ns(const struct recorder *recorder, uint32_t index, int64_t now_ns)
{
    const struct scenario_queue *queue = &recorder->scenario->queues[index];
    const struct queue_watch *watch = &recorder->watches[index];
    if (queue->replication != REPLICATION_PASSIVE || watch->epoch == 0 || bits_count(queue_all_replicas(queue)) < 2)
        return -1;
    node_set site = recorder_site_nodes(recorder, recorder_site(recorder, index));
    node_set voters = queue->quorum ? queue->replicas : site;
    uint32_t deserted = 0;
    int64_t since_ns = 0;
    for (uint32_t node = 0; node < recorder->nodes; node++) {
        const struct cause *cause = primary_loss(recorder, watch, node);
        if (node == watch->primary || (voters >> node & 1) == 0 || cause == NULL)
            continue;
        deserted++;
        since_ns = MAX(since_ns, cause->since_ns);
    }
    bool one_suffices = watch->role[watch->primary] != ROLE_PRIMARY ||
                        (!queue->quorum && recorder->scenario->partition_handling == PARTITION_IGNORE);
    return deserted > 0 && (one_suffices || 2 * deserted >= bits_count(voters)) ? now_ns - since_ns : -1;
}

/* Whether the drain ended a fault that repeats, and an earlier failover has taken longer for this step. */
static bool repetition_was_whole(const struct recorder *recorder, uint32_t index, enum failover_step step,
                                 int64_t length_ns)
{
    const struct censoring *censoring = recorder->traffic[scenario_topic(recorder->scenario, index)].censoring;
    for (guint i = 0; censoring->repair[SIDE_PUBLISH] == REPAIR_OF_REPEATING && i < recorder->failovers->len; i++) {
        const struct failover *failover = &g_array_index(recorder->failovers, struct failover, i);
        if (step_ns(failover, step) < recorder->repair_ns && step_ns(failover, step) - failover->at_ns >= length_ns)
            return true;
    }
    return false;
}

static bool is_repaired(const struct recorder *recorder, uint32_t index)
{
    const struct censoring *censoring = recorder->traffic[scenario_topic(recorder->scenario, index)].censoring;
    return censoring != NULL && censoring->repair[SIDE_PUBLISH] != REPAIR_NONE;
}

/* A later failover of the queue takes the first confirm for itself. After the load, only a waiting publish gets one. */
static struct value_range step_range(const struct recorder *recorder, guint entry, enum failover_step step)
{
    const struct failover *failover = &g_array_index(recorder->failovers, struct failover, entry);
    int64_t done_ns = step_ns(failover, step), known_ns = recorder->end_ns;
    bool confirms = step == STEP_FIRST_CONFIRM;
    unsigned censored = done_ns == NS_NEVER ? CENSORED_BY_RUN_END : 0;
    if (confirms && censored != 0 && recorder->watches[failover->queue].failover != entry + 1)
        return (struct value_range){0};
    if (done_ns >= recorder->repair_ns && is_repaired(recorder, failover->queue) &&
        !repetition_was_whole(recorder, failover->queue, step, done_ns - failover->at_ns)) {
        censored = CENSORED_BY_REPAIR;
        known_ns = recorder->repair_ns;
    } else if (confirms && censored != 0) {
        censored = CENSORED_BY_LOAD_END;
        known_ns = MAX(failover->elected_ns, MIN(known_ns, recorder->scenario->duration_ns));
    }
    return (struct value_range){censored, seconds(MAX(known_ns - failover->at_ns, 0)), INFINITY};
}

struct value_range failover_range(const struct measured_run *run, enum failover_step step)
{
    const struct unfinished *unfinished = &run->traffic->censoring->failover;
    if (run->entry < run->recorder->failovers->len)
        return step_range(run->recorder, run->entry, step);
    return (struct value_range){unfinished->censored, step == STEP_DETECTED ? 0 : seconds(unfinished->waited_ns),
                                INFINITY};
}

struct value_range longest_failover_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    const struct failover *failovers = (const struct failover *)(void *)run->recorder->failovers->data;
    enum failover_step step = run->name;
    struct value_range longest = {.at_least = NAN, .at_most = INFINITY};
    struct measured_run each = *run;
    for (each.entry = 0; each.entry <= run->recorder->failovers->len; each.entry++) {
        struct value_range range = failover_range(&each, step);
        const struct failover *own = each.entry < run->recorder->failovers->len ? &failovers[each.entry] : NULL;
        if (range.censored == 0 && (own == NULL || step_ns(own, step) == NS_NEVER))
            continue;
        double time_s = range.censored != 0 ? range.at_least : seconds(step_ns(own, step) - own->at_ns);
        /* An earlier failover that never reached this step has waited for the same event. */
        const struct failover *first = own;
        while (step == STEP_FIRST_CONFIRM && first != NULL && first->earlier != 0 &&
               failovers[first->earlier - 1].first_confirm_ns == NS_NEVER)
            first = &failovers[first->earlier - 1];
        longest.at_least = fmax(longest.at_least, time_s + (own != NULL ? seconds(own->at_ns - first->at_ns) : 0));
        longest.censored |= range.censored;
    }
    return longest;
}

/* ---- the repair, and the end of the run ---- */

void censoring_cluster_repair(struct recorder *recorder, struct censoring *all, enum repair most)
{
    detections_note(recorder, all, recorder->repair_ns, CENSORED_BY_REPAIR, most == REPAIR_OF_REPEATING);
    for (uint32_t index = 0; index < scenario_queue_total(recorder->scenario); index++)
        recorder->watches[index].leaderless_ns =
            is_repaired(recorder, index) ? MAX(leaderless_ns(recorder, index, recorder->repair_ns), 0) : 0;
}

void censoring_cluster_close(struct recorder *recorder, struct censoring *all)
{
    detections_note(recorder, all, recorder->end_ns, CENSORED_BY_RUN_END, false);
    for (uint32_t index = 0; index < scenario_queue_total(recorder->scenario); index++) {
        const struct queue_watch *watch = &recorder->watches[index];
        bool averted = watch->leaderless_ns > 0 && watch->led_since_ns < recorder->repair_ns &&
                       !repetition_was_whole(recorder, index, STEP_ELECTED, watch->leaderless_ns);
        int64_t waited_ns = averted ? watch->leaderless_ns : leaderless_ns(recorder, index, recorder->end_ns);
        unsigned censored = averted ? CENSORED_BY_REPAIR : CENSORED_BY_RUN_END;
        if (waited_ns < 0)
            continue;
        unfinished_add(&all->failover, censored, waited_ns);
        recorder->traffic[scenario_topic(recorder->scenario, index)].censoring->lasting[LASTING_ELECTION] |= censored;
    }
}
