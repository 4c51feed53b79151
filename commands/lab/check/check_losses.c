/* Decides whether `crashq check`, the model checker, may pass the expectation `lost: 0` after it found no loss. The
 * expectation stays untested if a simulation could have a loss that the search does not count, or that lies beyond the
 * limits of the search. */
#include "analysis/measures/measures.h"
#include "commands/lab/check/losses.h"
#include "commands/lab/replay/replay.h"
#include "models/base/bits.h"
#include "models/base/units.h"
#include "sim/world/shape_risks.h"

static bool is_about(const struct scenario *scenario, const struct scenario_expectation *expectation, uint32_t queue)
{
    g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
    g_autofree char *own = g_strconcat(subject, ".messages.lost", NULL);
    return g_str_equal(expectation->path, "messages.lost") || g_str_equal(expectation->path, own);
}

bool expectation_is_checked(const struct scenario *scenario, const struct scenario_expectation *expectation)
{
    for (uint32_t queue = 0; expectation_forbids_loss(expectation) && queue < scenario->queue_count; queue++)
        if (is_about(scenario, expectation, queue))
            return true;
    return false;
}

/* Whether a rule or a consumer can turn a message of this queue into a dead letter. */
static bool makes_dead_letters(const struct scenario *scenario, uint32_t number)
{
    const struct scenario_queue *queue = &scenario->queues[number];
    bool dies = scenario_queue_expires(queue);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        dies |= consumer->queue == number &&
                (consumer->reject_ppm > 0 || consumer->poison_every > 0 || queue->delivery_limit > 0);
    }
    return dies && queue->rules.dead_letters != DEAD_LETTERS_NONE;
}

/* Whether a loss in this queue can fail the expectation. A dead letter counts for the queue that it came from. */
static bool forbids_loss_in(const struct scenario *scenario, const struct scenario_expectation *expectation,
                            uint32_t queue)
{
    bool counts = is_about(scenario, expectation, queue);
    for (uint32_t source = 0; scenario->queues[queue].receives_letters && source < scenario->queue_count; source++)
        counts |= is_about(scenario, expectation, source) && makes_dead_letters(scenario, source);
    return counts && expectation_forbids_loss(expectation);
}

/* ---- the faults of the scenario that the search leaves out ---- */

/* The number of faults of a search that stand for this one; at most CHECK_IN_ROUNDS, which is any number. Nodes that do
 * not hear each other all suspect each other. */
static uint32_t fault_cost(const struct scenario *scenario, const struct scenario_fault *fault)
{
    const struct scenario_selector *target = &fault->target;
    if (fault->recurring)
        return CHECK_IN_ROUNDS;
    if ((fault_effects(fault) & (FAULT_SILENCES | FAULT_DELAYS)) != 0)
        return MAX(2 * (scenario->node_count - 1), 1);
    if (target->kind == SELECT_NODES)
        return bits_count((uint16_t)target->nodes);
    return target->kind == SELECT_PRIMARY ? 1 : target->count > 0 ? target->count : scenario->node_count;
}

/* How many such faults the bounds allow. */
static uint32_t fault_bound(const struct scenario *scenario, const struct scenario_fault *fault)
{
    const struct scenario_check *bounds = &scenario->check;
    uint8_t effects = fault_effects(fault);
    if (fault->kind->disk != FAULT_SPARES_DISK)
        return fault->kind->disk == FAULT_DAMAGES_DISK ? bounds->corruptions : bounds->disk_errors;
    if ((effects & FAULT_CRASHES) != 0)
        return fault->wipe ? 0 : (effects & FAULT_LOSES_POWER) != 0 ? bounds->power_offs : bounds->kills;
    return effects == FAULT_DISCONNECTS || scenario->node_count == 1 ? bounds->disconnects : bounds->suspicions;
}

uint32_t faults_covered(const struct checked *checked)
{
    uint32_t most = checked->result.verdict == CHECK_COMPLETE ? checked->scenario->check.faults : 0;
    for (uint32_t i = 0; i < checked->result.round_count; i++)
        most = MAX(most, checked->result.rounds[i].faults);
    return most;
}

/* Whether the covered schedules have an early timeout, which is an action out of order, together with a fault. */
static bool covers_early_timeout(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    const struct scenario_check *bounds = &checked->scenario->check;
    bool covers = result->verdict == CHECK_COMPLETE && bounds->faults > 0 && bounds->reorderings > 0;
    for (uint32_t i = 0; i < result->round_count; i++)
        covers |= result->rounds[i].faults > 0 && result->rounds[i].reorderings > 0;
    return covers && bounds->timeouts > 0;
}

static bool keeps_messages(const struct world_shape *shape, uint32_t queue)
{
    const struct oracle_queue *judged = &shape->oracle_queue[queue];
    return properties_has(judged->promised, PROPERTY_DURABILITY) && !judged->risks_early;
}

static bool hits_clients(const struct scenario_fault *fault)
{
    return fault->kind->scope == FAULT_OF_ACTORS && fault->target.kind >= SELECT_PRODUCER;
}

/* The first fault of nodes that no covered schedule has, together with those before it; NULL: there is none. */
static const struct scenario_fault *fault_uncovered(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    uint64_t sum = 0;
    for (const struct scenario_fault *fault = scenario->faults; fault < scenario->faults + scenario->fault_count;
         fault++) {
        if (hits_clients(fault) || ((fault_effects(fault) & ~FAULT_BLOCKS) == 0 && fault->kind->disk == 0))
            continue;
        uint32_t cost = fault_cost(scenario, fault);
        sum = MIN(sum + (fault->kind->disk == FAULT_DAMAGES_DISK ? 0 : cost), CHECK_IN_ROUNDS);
        if (cost > fault_bound(scenario, fault) || sum > faults_covered(checked))
            return fault;
    }
    return NULL;
}

/* The fault that could lose a message of the queue, although the search lost none; NULL: there is none. The member of a
 * group can also commit what it has not processed. For a consumer without acknowledgements, a disconnect of the search
 * stands for each fault. */
static const struct scenario_fault *fault_deciding(const struct checked *checked, const struct world_shape *of_run,
                                                   uint32_t queue)
{
    const struct scenario *scenario = checked->scenario;
    bool commits = scenario->queues[queue].is_log && scenario->counts_all_losses;
    bool unacknowledged = of_run->oracle_queue[queue].auto_ack && !keeps_messages(of_run, queue) &&
                          (scenario->check.disconnects == 0 || faults_covered(checked) == 0);
    for (const struct scenario_fault *fault = scenario->faults; fault < scenario->faults + scenario->fault_count;
         fault++)
        if (hits_clients(fault) && fault->target.kind == SELECT_CONSUMER &&
            (unacknowledged || (commits && (fault_effects(fault) & FAULT_CRASHES) != 0)))
            return fault;
    return keeps_messages(of_run, queue) ? NULL : fault_uncovered(checked);
}

/* ---- losses ---- */

static bool group_may_skip(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; scenario->queues[queue].is_log && i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == queue && scenario->consumers[i].member.resets_to_latest)
            return true;
    return false;
}

/* Whether a loss in the queue would be a violation. */
static bool is_promised(const struct checked *checked, uint32_t queue)
{
    return keeps_messages(checked->shape, queue) && !group_may_skip(checked->scenario, queue);
}

/* The search keeps only its first loss, so it does not know which queues can have one. And a node has one file for all
 * its queues, unlike Kafka. */
static const char *queues_mix(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    bool differ = false;
    for (uint32_t i = 0; i < checked->result.trace_count; i++)
        if (checked->result.traces[i].property == PROPERTY_DURABILITY)
            return "a message can be lost";
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        differ |= scenario->queues[queue].fsync != scenario->queues[0].fsync;
    return differ && scenario->has_logs && scenario->check.power_offs > 0 ? "the fsyncs of one queue also save another"
                                                                          : NULL;
}

/* Why the search cannot have seen each loss of this queue; NULL: it can. */
static const char *loss_unseen(const struct scenario *scenario, uint32_t number)
{
    const struct scenario_queue *queue = &scenario->queues[number];
    int64_t run_ns = ns_later(scenario->duration_ns, scenario->drain_ns);
    if (scenario->check.messages == 0 || !properties_has(scenario->check.properties, PROPERTY_DURABILITY))
        return "'check.messages' or 'check.properties' excludes losses";
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario_producer_enters(&scenario->producers[i], number) && !scenario->producers[i].confirms)
            return "only a confirmed message can be lost, and a producer has no confirms";
    for (uint32_t i = 0; i < scenario->fault_count; i++) /* a wrong clock can end any retention */
        run_ns = scenario->faults[i].kind->clock != FAULT_CLOCK_RIGHT ? NS_NEVER : run_ns;
    bool expires = queue->retention_bytes > 0 || (queue->retention_ns > 0 && queue->retention_ns < run_ns);
    if (queue->is_log && expires && scenario->counts_all_losses)
        return "a check counts no records that retention removes";
    return expires && group_may_skip(scenario, number)
               ? "a group with 'offset-reset: latest' skips records if retention overtakes it, which needs a clock"
               : NULL;
}

/* A confirmed message without a route is lost, although no queue has broken a promise. */
static char *route_missing(const struct scenario *scenario, const struct scenario_expectation *expectation)
{
    for (uint32_t i = 0; g_str_has_prefix(expectation->path, "messages.") && i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->queue == SCENARIO_UNROUTABLE && !producer->mandatory && expectation_forbids_loss(expectation))
            return g_strdup_printf("the messages of the producer %s reach no queue, so the broker drops each of them. "
                                   "A check does not count that, so '%s' was not tested. Add a binding, or set "
                                   "'mandatory: true'",
                                   producer->name, expectation->text);
    }
    return NULL;
}

/* The number of messages from which one is poison for each consumer of a queue with dead letters; 0: none ever is. */
static uint32_t poison_needs(const struct scenario *scenario)
{
    uint32_t most = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->queues[scenario->consumers[i].queue].rules.dead_letters != DEAD_LETTERS_NONE)
            most = MAX(most, scenario->consumers[i].poison_every);
    return most;
}

/* A loss that the configuration permits, but only after a wait or a message that the bounds exclude; NULL: none. */
static char *loss_out_of_reach(const struct checked *checked, const struct world_shape *of_run, const char *text,
                               uint32_t queue)
{
    const struct scenario *scenario = checked->scenario;
    bool permitted = !is_promised(checked, queue);
    if (shape_may_lag(of_run, &scenario->queues[queue]) && (permitted || scenario->check.suspicions == 0))
        return g_strdup_printf("the followers of %s can exceed 'lag-timeout' without any fault, but a search has no "
                               "clock, so '%s' was not tested. Use 'crashq hunt'",
                               scenario->queues[queue].name, text);
    if (permitted && checked->shape->oracle_queue[queue].falls_back && !covers_early_timeout(checked))
        return g_strdup_printf("a loss after 'fall-back-after' needs an early timeout and a fault, which the search "
                               "has not covered, so '%s' was not tested. Check with --set check.timeouts=1 "
                               "--set check.faults=1 --set check.reorderings=1",
                               text);
    if (permitted && scenario->queues[queue].receives_letters && poison_needs(scenario) > scenario->check.messages)
        return g_strdup_printf("no message of the search is a poison message, and %s can lose its dead letter, so '%s' "
                               "was not tested. Check with --set check.messages=%u, or with 'poison-every: 1'",
                               scenario->queues[queue].name, text, poison_needs(scenario));
    return NULL;
}

static char *loss_undecided(const struct checked *checked, const struct world_shape *of_run,
                            const struct scenario_expectation *expectation, uint32_t queue)
{
    const char *text = expectation->text, *unseen = loss_unseen(checked->scenario, queue);
    if (unseen != NULL)
        return g_strdup_printf("%s, so '%s' was not tested", unseen, text);
    if (makes_dead_letters(checked->scenario, queue) && !checked->shape->oracle_queue[queue].passes_on)
        return g_strdup_printf("the dead letters of %s can be lost on their way, which a check does not count, so '%s' "
                               "was not tested. Use 'crashq hunt'",
                               checked->scenario->queues[queue].name, text);
    if (!is_promised(checked, queue) && queues_mix(checked) != NULL)
        return g_strdup_printf("%s, so '%s' needs a check of each queue alone", queues_mix(checked), text);
    const struct scenario_fault *fault = fault_deciding(checked, of_run, queue);
    if (fault != NULL)
        return g_strdup_printf("the search does not cover the fault '%s'%s, with which this configuration may lose "
                               "messages, so '%s' was not tested. Test that fault with 'crashq hunt', and check "
                               "without it: --set 'faults=[]'",
                               fault->name, fault->recurring ? " as often as it can strike" : "", text);
    return loss_out_of_reach(checked, of_run, text, queue);
}

char *losses_undecided(const struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    struct world_shape *of_run = NULL;
    char *reason = NULL;
    for (uint32_t i = 0; reason == NULL && i < scenario->expectation_count; i++)
        reason = route_missing(scenario, &scenario->expectations[i]);
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        for (uint32_t queue = 0; reason == NULL && queue < scenario->queue_count; queue++) {
            const struct scenario_expectation *expectation = &scenario->expectations[i];
            if (!forbids_loss_in(scenario, expectation, queue))
                continue;
            of_run = of_run != NULL ? of_run : shape_new(scenario, SHAPE_RUN);
            reason = loss_undecided(checked, of_run, expectation, queue);
        }
    g_clear_pointer(&of_run, shape_free);
    if (reason != NULL || checked->losing_run[0] == '\0')
        return reason;
    return g_strdup_printf("the search lost no message, but a run with %s loses one. A search has no clock and few "
                           "messages: raise check.timeouts, check.faults or check.messages, or use 'crashq hunt'",
                           checked->losing_run);
}

bool loss_is_permitted(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
            if (forbids_loss_in(scenario, &scenario->expectations[i], queue) && !keeps_messages(shape, queue))
                return true;
    return false;
}
