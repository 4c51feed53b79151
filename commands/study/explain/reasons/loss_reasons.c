/* See loss_reasons.h. A gap is a way in which a configuration can lose a message, given the injected faults. It is the
 * reason of a loss only if it is the sole gap that fits each lost message of each run. Remedies close all gaps, because
 * a message that passes one can still fall into the next. */
#include "commands/study/explain/reasons/loss_reasons.h"

#include <math.h>

#include "analysis/result/json.h"
#include "analysis/text/loss_gaps.h"
#include "commands/study/explain/reasons/queue_run.h"
#include "sim/scenario/sites.h"
#include "sim/world/models.h"
#include "sim/world/shape/shape_risks.h"

/* ---- gaps: sets have a bit for each enum loss_gap ---- */

static unsigned gap_if(enum loss_gap gap, bool open)
{
    return (unsigned)open << gap;
}

/* Those through which the nodes lose a message that they have accepted. */
static unsigned node_gaps(const struct queue_run *of)
{
    if (scenario_model(of->scenario)->facts.fixed_queues) /* the settings of the queue do not describe this model */
        return gap_if(GAP_UNKNOWN, true);
    const struct scenario_queue *queue = &of->scenario->queues[of->queue];
    struct injections injections = queue_run_injections(of);
    if (result_value(of->run, "sites.failovers") > 0) { /* what the old site has lost since then is of no account */
        double gone = queue_run_value(of, "messages.lost_total") + fmax(0, queue_run_value(of, "messages.erased"));
        return gap_if(gone <= queue_run_value(of, "messages.unmirrored") ? GAP_UNMIRRORED : GAP_UNKNOWN, true);
    }
    const node_set erased_by[] = {
        [GAP_TRANSIENT_QUEUE] = !queue->durable || queue->in_memory ? injections.crashed : 0,
        [GAP_TRANSIENT_MESSAGES] = queue_run_clients(of).transient > 0 ? injections.crashed : 0,
        [GAP_NO_FSYNC] = queue->fsync == FSYNC_NEVER || queue->fsync == FSYNC_BACKGROUND ? injections.powerless : 0,
        [GAP_WIPED] = injections.wiped};
    unsigned gaps = 0;
    node_set erased = 0;
    for (enum loss_gap gap = 0; gap < G_N_ELEMENTS(erased_by); gap++) {
        if (queue->writes_one)
            gaps |= gap_if(gap == GAP_WIPED ? GAP_ONE_COPY : gap, erased_by[gap] != 0);
        else
            gaps |= gap_if(gap, erased_by[gap] == queue->replicas);
        erased |= erased_by[gap];
    }
    bool elected = queue->replication == REPLICATION_PASSIVE && queue_run_value(of, "leader_changes") > 0;
    bool split = elected && !queue->quorum && of->scenario->partition_handling == PARTITION_IGNORE &&
                 result_value(of->run, "two_primaries") > 0; /* then no kind of confirm helps */
    bool early = elected && !split && (queue->confirm_after == CONFIRM_AFTER_PRIMARY || queue->confirms_early);
    bool partly_erased = gaps == 0 && erased != 0 && !(early && injections.count == 1);
    bool other = partly_erased || injections.damaged != 0 || queue->fall_back_ns > 0 || !queue_run_is_simulated(of) ||
                 queue_run_value(of, "messages.skipped") > 0 || queue->rules.dead_letters ||
                 result_value(of->run, "sites.switchovers") > 0;
    return gaps | gap_if(GAP_EARLY_CONFIRM, early) | gap_if(GAP_TWO_LEADERS, split) |
           gap_if(GAP_UNCLEAN, elected && queue->unclean) | gap_if(GAP_UNKNOWN, other) |
           gap_if(GAP_DROPS, queue->unavailable == UNAVAILABLE_DROP && injections.count > 0);
}

static unsigned rule_gaps(const struct queue_run *of)
{
    const struct scenario_queue *queue = &of->scenario->queues[of->queue];
    if (queue->rules.dead_letters) /* its own rules pass messages on */
        return gap_if(queue_run_value(of, "messages.removed.purged") > 0 ? GAP_UNKNOWN : GAP_DEAD_LETTER, true);
    return gap_if(queue->is_log ? GAP_RETENTION : GAP_TTL, queue_run_value(of, "messages.removed.ttl") > 0) |
           gap_if(queue->is_log ? GAP_RETENTION : GAP_LENGTH, queue_run_value(of, "messages.removed.max_length") > 0) |
           gap_if(GAP_DELIVERY_LIMIT, queue_run_value(of, "messages.exhausted") > 0);
}

static unsigned or_unknown(unsigned gaps)
{
    return gaps | gap_if(GAP_UNKNOWN, gaps == 0);
}

/* Those that fit the lost messages of the queue. */
static unsigned fitting_gaps(const struct queue_run *of)
{
    double lost = queue_run_value(of, "messages.lost_total"), by_rule = queue_run_value(of, "messages.lost_by_rule");
    if (by_rule > 0)
        return or_unknown(rule_gaps(of)) | gap_if(GAP_UNKNOWN, by_rule < lost);
    if (queue_run_harm(of, "dead_letters_lost") >= lost)
        return gap_if(GAP_DEAD_LETTER, true);
    struct client_counts clients = queue_run_clients(of);
    bool is_log = of->scenario->queues[of->queue].is_log, late = queue_run_harm(of, "lost_after_delivery") > 0;
    bool only_auto =
        clients.auto_acking > 0 && ((clients.acking == 0 && !is_log) || queue_run_injections(of).count == 0);
    bool only_first = clients.acking_first > 0 && (queue_run_injections(of).count == 0 || node_gaps(of) == 0);
    unsigned gaps = gap_if(GAP_ACK_FIRST, late && clients.acking_first > 0) |
                    gap_if(is_log ? GAP_EARLY_COMMIT : GAP_AUTO_ACK, late && clients.auto_acking > 0) |
                    gap_if(GAP_NO_CONFIRMS, clients.unconfirmed > 0 && queue_run_harm(of, "undelivered") > 0);
    if (queue_run_harm(of, "lost") > 0 || (late && !only_auto && !only_first))
        gaps |= or_unknown(node_gaps(of));
    return or_unknown(gaps);
}

/* Those that remedies must close. They are known to suffice only in crashq's own broker, for a queue without rules
 * that has one node, or of whose nodes one has crashed. */
static unsigned open_gaps(const struct queue_run *of)
{
    const struct scenario_queue *queue = &of->scenario->queues[of->queue];
    struct client_counts clients = queue_run_clients(of);
    struct injections injections = queue_run_injections(of);
    bool one_crash = injections.count == 1 && injections.crashed != 0 && queue->replication == REPLICATION_PASSIVE;
    bool simple = queue->replication == REPLICATION_NONE || injections.count == 0 || one_crash;
    bool special = of->scenario->profile != NULL || queue->is_log || scenario_queue_expires(queue) ||
                   queue->delivery_limit > 0 || queue->syncs_for_confirms || queue->fsync_below_bytes > 0 ||
                   clients.with_acks > 0;
    return node_gaps(of) | gap_if(GAP_AUTO_ACK, clients.auto_acking > 0) |
           gap_if(GAP_ACK_FIRST, clients.acking_first > 0) |
           gap_if(GAP_NO_CONFIRMS, clients.unconfirmed > 0 && injections.count > 0) |
           gap_if(GAP_UNKNOWN, !simple || special);
}

/* ---- all runs ---- */

static bool has_unroutable_producer(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].queue == SCENARIO_UNROUTABLE)
            return true;
    return false;
}

static GPtrArray *remedies_of(unsigned gaps)
{
    GPtrArray *remedies = g_ptr_array_new();
    for (enum loss_gap gap = 0; gap < LOSS_GAPS; gap++) {
        if ((gaps >> gap & 1) == 0)
            continue;
        if (loss_gaps[gap].remedy == NULL) {
            g_ptr_array_set_size(remedies, 0);
            break;
        }
        if (!g_ptr_array_find_with_equal_func(remedies, loss_gaps[gap].remedy, g_str_equal, NULL))
            g_ptr_array_add(remedies, (gpointer)loss_gaps[gap].remedy);
    }
    return remedies;
}

struct gap_sets {
    unsigned fitting, open;
};

/* No gap explains a loss that violates a guarantee. */
static struct gap_sets gap_sets_of(const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    unsigned fitting = 0, open = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        struct queue_run of = {scenario, experiment->results->pdata[i], 0};
        double unexplained = result_value(of.run, "messages.lost_total");
        if (unexplained > 0 && properties_any(run_violated(experiment, of.run)))
            return (struct gap_sets){0};
        for (; of.queue < scenario->queue_count && unexplained > 0; of.queue++) {
            double lost = queue_run_value(&of, "messages.lost_total");
            if (!(lost > 0))
                continue;
            unexplained -= lost;
            fitting |= fitting_gaps(&of);
            open |= open_gaps(&of);
        }
        if (unexplained > 0)
            fitting |= gap_if(has_unroutable_producer(scenario) ? GAP_NO_ROUTE : GAP_UNKNOWN, true);
    }
    return (struct gap_sets){fitting, open};
}

GPtrArray *loss_remedies(const struct experiment *experiment)
{
    struct gap_sets gaps = gap_sets_of(experiment);
    return remedies_of(gaps.fitting | gaps.open);
}

static void loss_json(struct json *json, const struct experiment *experiment)
{
    struct gap_sets gaps = gap_sets_of(experiment);
    g_autoptr(GPtrArray) remedies = remedies_of(gaps.fitting | gaps.open);
    for (enum loss_gap gap = 0; gap < GAP_UNKNOWN; gap++)
        if (gaps.fitting == gap_if(gap, true))
            json_string(json, "loss", loss_gaps[gap].key);
    if (remedies->len > 0)
        json_texts(json, "remedies", remedies);
}

/* A gap that the faults opened in a run, although no message fell into it. */
static void risk_gap_json(struct json *json, const struct experiment *experiment)
{
    unsigned open = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        struct queue_run of = {experiment->scenario, experiment->results->pdata[i], 0};
        if (result_value(of.run, "messages.lost_total") > 0)
            return;
        for (; of.queue < of.scenario->queue_count && of.run->measures->fault_spans->len > 0; of.queue++)
            if (node_gaps(&of) != 0 && (open_gaps(&of) >> GAP_UNKNOWN & 1) == 0)
                open |= node_gaps(&of);
    }
    open &= ~(gap_if(GAP_UNCLEAN, true) | gap_if(GAP_DROPS, true)); /* a backlog does not suffice for these */
    if (open != 0)
        json_string(json, "risk", loss_gaps[g_bit_nth_lsf(open, -1)].key);
}

unsigned run_loss_gaps(const struct scenario *scenario, const struct run_result *run)
{
    unsigned gaps = 0;
    for (struct queue_run of = {scenario, run, 0}; of.queue < scenario->queue_count; of.queue++)
        if (queue_run_value(&of, "messages.lost_total") > 0)
            gaps |= fitting_gaps(&of) | node_gaps(&of);
        else if (queue_run_value(&of, "messages.erased") > 0)
            gaps |= or_unknown(node_gaps(&of));
    return gaps;
}

void loss_reasons_json(struct json *json, const struct experiment *experiment)
{
    loss_json(json, experiment);
    risk_gap_json(json, experiment);
}

/* ---- what the settings guarantee ---- */

/* Why the oracle promises no durability. It does not say so itself, so this names the first setting that is enough. */
static enum loss_gap broker_risk(const struct experiment *experiment, const struct queue_run *of)
{
    const struct scenario *scenario = of->scenario;
    const struct scenario_queue *queue = &scenario->queues[of->queue];
    bool is_passive = queue->replication == REPLICATION_PASSIVE && !queue->quorum;
    bool confirms_early = queue->confirm_after == CONFIRM_AFTER_PRIMARY || queue->confirms_early || queue->fall_back_ns;
    if (scenario_model(scenario)->facts.fixed_queues)
        return GAP_UNKNOWN;
    if (!queue->durable || queue->in_memory)
        return GAP_TRANSIENT_QUEUE;
    if (queue_run_clients(of).transient > 0)
        return GAP_TRANSIENT_MESSAGES;
    if (scenario_may_fail_over(scenario))
        return GAP_UNMIRRORED;
    if (is_passive && confirms_early)
        return GAP_EARLY_CONFIRM;
    if (is_passive && scenario->partition_handling == PARTITION_IGNORE)
        return GAP_TWO_LEADERS;
    if (queue->unclean)
        return GAP_UNCLEAN;
    if (queue_run_injections(of).wiped != 0)
        return queue->writes_one ? GAP_ONE_COPY : GAP_WIPED;
    if (!fsync_before_confirm(queue->fsync) && shape_may_crash(experiment->shape, true))
        return GAP_NO_FSYNC;
    if (queue->unavailable == UNAVAILABLE_DROP)
        return GAP_DROPS;
    return queue_run_clients(of).auto_acking > 0 ? GAP_AUTO_ACK : GAP_UNKNOWN;
}

static bool has_message_ttl(const struct queue_run *of)
{
    for (uint32_t i = 0; i < of->scenario->producer_count; i++)
        if (of->scenario->producers[i].has_ttl && scenario_producer_enters(&of->scenario->producers[i], of->queue))
            return true;
    return false;
}

/* The broker's guarantee covers only confirmed messages, and only until a policy removes them or a worker has
 * acknowledged them. A log always has a retention, so that counts only if it is short. */
static unsigned queue_risks(const struct experiment *experiment, const struct queue_run *of)
{
    const struct scenario *scenario = of->scenario;
    const struct scenario_queue *queue = &scenario->queues[of->queue];
    const struct queue_rules *rules = &queue->rules;
    struct client_counts clients = queue_run_clients(of);
    bool has_faults = scenario->fault_count > 0, keeps_letters = rules->dead_letters != DEAD_LETTERS_NONE;
    bool drops_head = (rules->has_max_length || rules->has_max_bytes) && rules->overflow == OVERFLOW_DROP_HEAD;
    bool retains_briefly = queue->retention_ns > 0 && queue->retention_ns < scenario->duration_ns + scenario->drain_ns;
    bool may_forget = has_faults && clients.unconfirmed == 0 && queue_may_forget(experiment->shape, of->queue);
    return gap_if(broker_risk(experiment, of), may_forget) |
           gap_if(GAP_NO_CONFIRMS, has_faults && clients.unconfirmed > 0) |
           gap_if(queue->is_log ? GAP_EARLY_COMMIT : GAP_AUTO_ACK, has_faults && clients.auto_acking > 0) |
           gap_if(GAP_ACK_FIRST, has_faults && clients.acking_first > 0) |
           gap_if(GAP_TTL, (rules->has_ttl || has_message_ttl(of)) && !keeps_letters) |
           gap_if(GAP_LENGTH, drops_head && !keeps_letters) |
           gap_if(GAP_RETENTION, retains_briefly || queue->retention_bytes > 0);
}

/* No setting outlasts the loss of all disks, so any other gap says more. */
void loss_risk_json(struct json *json, const struct experiment *experiment)
{
    unsigned risks = 0;
    for (struct queue_run of = {experiment->scenario, experiment->results->pdata[0], 0};
         of.queue < of.scenario->queue_count; of.queue++)
        risks |= queue_risks(experiment, &of);
    if (risks != gap_if(GAP_WIPED, true))
        risks &= ~gap_if(GAP_WIPED, true);
    if (risks != 0)
        json_string(json, "risk", loss_gaps[g_bit_nth_lsf(risks, -1)].key);
}
