/* Finds the settings, such as a TTL, that the model checker must see in action before an expectation can pass
 * (coverage_goals.h), and notices when the search does. A setting is such a goal if it can act in a simulation of the
 * scenario, and can cause an outcome of a message (fate) that an expectation counts, such as its loss. */
#include "sim/world/shape/coverage_goals.h"

#include "models/base/bits.h"
#include "models/base/units.h"
#include "models/contract/observed_nodes.h"
#include "sim/scenario/active_rejections.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/zones.h"
#include "sim/world/shape/shape_risks.h"

enum subject { OF_QUEUE, OF_PRODUCER, OF_CONSUMER, OF_CLUSTER };

#define MORE_MESSAGES "Lower it, or raise check.messages"
#define MORE_ORDERS "Raise check.timeouts and check.reorderings"

static const struct rule_row {
    const char *remedy;
    enum subject subject;
    bool needs_backlog;
    uint16_t timers;
} rule_rows[KEY_TREATMENTS] = {
    [GOAL_TTL] = {MORE_ORDERS, OF_QUEUE, true, 0},
    [GOAL_MAX_LENGTH] = {MORE_MESSAGES, OF_QUEUE, true, 0},
    [GOAL_MAX_BYTES] = {MORE_MESSAGES, OF_QUEUE, true, 0},
    [GOAL_RETENTION] = {MORE_MESSAGES, OF_QUEUE, true, 0},
    [GOAL_DELIVERY_LIMIT] = {"Set it to 1 or to 'unlimited'", OF_QUEUE, false, 0},
    [GOAL_CONSUMER_TIMEOUT] = {MORE_ORDERS, OF_QUEUE, false, 1 << BROKER_TIMER_CONSUMER},
    [GOAL_FALL_BACK] = {MORE_ORDERS, OF_QUEUE, false, 1 << BROKER_TIMER_FALL_BACK},
    [GOAL_LAG] = {MORE_ORDERS, OF_QUEUE, false, 1 << BROKER_TIMER_LAG},
    [GOAL_MEMORY] = {MORE_MESSAGES, OF_CLUSTER, true, 0},
    [GOAL_DISK_CAPACITY] = {MORE_MESSAGES, OF_CLUSTER, true, 0},
    [GOAL_NO_HEALING] = {"Set it to 'all'", OF_CLUSTER, false, 0},
    [GOAL_DEADLINE] = {MORE_ORDERS, OF_PRODUCER, false, 0},
    [GOAL_ATTEMPTS] = {"Lower it, or raise check.faults", OF_PRODUCER, false, 0},
    [GOAL_POISON] = {MORE_MESSAGES, OF_CONSUMER, false, 0},
    [GOAL_DEDUPE_WINDOW] = {"Only a window for all messages of a run can pass", OF_CONSUMER, false, 0},
    [GOAL_POLL_TIMEOUT] = {MORE_ORDERS, OF_CONSUMER, false, 0},
    [GOAL_CONSUMER_COUNT] = {"Set check.clients to 2", OF_CONSUMER, false, 0},
};

/* ---- what can act in a run ---- */

static bool has_fault(const struct scenario *scenario, enum fault_treatment treatment)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (fault_treatment(&scenario->faults[i]) == treatment)
            return true;
    return false;
}

static bool fits_run(const struct scenario *scenario, int64_t ns)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (scenario->faults[i].kind->clock != FAULT_CLOCK_RIGHT)
            return true;
    return ns <= ns_later(scenario->duration_ns, scenario->drain_ns);
}

/* 0 means never. */
static bool ends_in_run(const struct scenario *scenario, int64_t ns)
{
    return ns != 0 && fits_run(scenario, ns);
}

static bool messages_expire(const struct scenario *scenario, uint32_t queue)
{
    const struct queue_rules *rules = &scenario->queues[queue].rules;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->has_ttl && fits_run(scenario, producer->ttl_ns) && scenario_producer_enters(producer, queue))
            return true;
    }
    return rules->has_ttl && fits_run(scenario, rules->ttl_ns);
}

bool consumers_requeue(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *it = &scenario->consumers[i];
        bool requeues = it->requeue || it->reject_method == REJECT_BY_CRASH || consumer_postpones_jobs(it);
        if (it->queue == queue && (it->ack_again_ppm > 0 || (consumer_may_fail(it) && requeues)))
            return true;
    }
    return false;
}

/* Of all its consumers that a check has. */
static uint32_t consumer_links(const struct scenario *scenario, uint32_t number)
{
    const struct scenario_queue *queue = &scenario->queues[number];
    uint32_t clients = 0, most = scenario->check.clients;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == number)
            clients += scenario->consumers[i].count < most ? scenario->consumers[i].count : most;
    return clients * (queue->replication == REPLICATION_ACTIVE ? bits_count(queue->replicas) : 1);
}

/* The mean number of messages that a run publishes to a queue; at least UINT32_MAX: unknown. */
static uint64_t messages_published(const struct scenario *scenario, uint32_t queue)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *it = &scenario->producers[i];
        uint64_t each = it->messages != 0 ? it->messages : it->trace_count;
        if (each == 0 && it->arrivals != ARRIVALS_CLOSED_LOOP && variate_mean(&it->interval) > 0)
            each = 1 + (uint64_t)(scenario->duration_ns / variate_mean(&it->interval));
        if (scenario_producer_enters(it, queue) || scenario->queues[queue].receives_letters)
            sum += (each != 0 && each < UINT32_MAX ? each : UINT32_MAX) * it->count;
    }
    return sum;
}

/* ---- the list ---- */

static void goal_add(struct goals *goals, enum key_treatment rule, uint32_t subject, bool applies)
{
    if (!applies)
        return;
    goals->timers |= rule_rows[rule].timers;
    goals->too_many |= goals->count == GOALS_MAX;
    if (!goals->too_many)
        goals->list[goals->count++] = (struct check_goal){rule, subject};
}

static bool watches(const struct goals *goals, enum property fate)
{
    return (goals->fates & fate_bit(fate)) != 0;
}

static void queue_goals_add(struct goals *goals, const struct world_shape *of_run, uint32_t number)
{
    const struct scenario *scenario = of_run->scenario;
    const struct scenario_queue *queue = &scenario->queues[number];
    bool consumed = consumer_links(scenario, number) > 0;
    bool exhausts = consumed && queue->delivery_limit != 0;
    bool followed = queue->replication == REPLICATION_PASSIVE && bits_count(queue->replicas) > 1;
    if (messages_published(scenario, number) == 0)
        return;
    goal_add(goals, GOAL_TTL, number, messages_expire(scenario, number));
    goal_add(goals, GOAL_MAX_LENGTH, number, queue->rules.has_max_length);
    goal_add(goals, GOAL_MAX_BYTES, number, queue->rules.has_max_bytes);
    goal_add(goals, GOAL_RETENTION, number,
             queue->is_log && (queue->retention_bytes != 0 || ends_in_run(scenario, queue->retention_ns)));
    goal_add(goals, GOAL_DELIVERY_LIMIT, number, exhausts);
    goal_add(goals, GOAL_CONSUMER_TIMEOUT, number,
             consumed && ends_in_run(scenario, queue->rules.consumer_timeout_ns) &&
                 (exhausts || watches(goals, PROPERTY_NONE_DUPLICATED)));
    goal_add(goals, GOAL_FALL_BACK, number, followed && ends_in_run(scenario, queue->fall_back_ns));
    goal_add(goals, GOAL_LAG, number, followed && shape_may_lag(of_run, queue)); /* suspicions stand for faults */
}

/* A publish that is held up or given up has failed. Without confirms, it is lost. A stage publishes it again. */
static void publish_goals_add(struct goals *goals, const struct scenario *scenario)
{
    bool any = false, faulty = scenario->fault_count > 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *it = &scenario->producers[i];
        enum property given_up = it->stage != 0 ? PROPERTY_NONE_DUPLICATED : PROPERTY_NONE_FAILED;
        bool counts = watches(goals, it->confirms ? given_up : PROPERTY_NONE_LOST);
        goal_add(goals, GOAL_DEADLINE, i, counts && ends_in_run(scenario, it->deadline_ns));
        goal_add(goals, GOAL_ATTEMPTS, i, counts && it->confirms && it->attempts_max != 0 && faulty);
        any |= counts;
    }
    goal_add(goals, GOAL_MEMORY, 0, any && scenario->alarms.memory_bytes != 0);
    goal_add(goals, GOAL_DISK_CAPACITY, 0, any && scenario->alarms.disk_bytes != 0);
    goal_add(goals, GOAL_NO_HEALING, 0, (any || scenario->has_dead_letters) && faulty && !scenario->heal);
}

static void consumer_goals_add(struct goals *goals, const struct scenario *scenario, uint32_t group)
{
    const struct scenario_consumer *it = &scenario->consumers[group];
    bool repeats = watches(goals, PROPERTY_NONE_DUPLICATED), is_member = scenario->queues[it->queue].is_log;
    bool skips = is_member && (it->auto_ack || it->member.resets_to_latest);
    goal_add(goals, GOAL_POISON, group, it->poison_every > 0);
    goal_add(goals, GOAL_DEDUPE_WINDOW, group,
             repeats && it->dedupe_window > 0 && it->dedupe_window < messages_published(scenario, it->queue));
    goal_add(goals, GOAL_POLL_TIMEOUT, group,
             (repeats || skips) && is_member && ends_in_run(scenario, it->member.poll_ns));
    goal_add(goals, GOAL_CONSUMER_COUNT, group, (repeats || skips) && it->count > 1);
}

/* So many that all consumers of one queue can stall together. */
static uint32_t stalls_needed(const struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    bool backlog = has_fault(scenario, STANDS_STALL);
    for (uint32_t i = 0; i < shape->goals.count; i++)
        backlog |= rule_rows[shape->goals.list[i].rule].needs_backlog;
    uint32_t most = 0;
    for (uint32_t queue = 0; backlog && queue < scenario->queue_count; queue++)
        most = consumer_links(scenario, queue) > most ? consumer_links(scenario, queue) : most;
    return most < UINT8_MAX ? most : UINT8_MAX;
}

/* A fate_bit() for each fate that an expectation limits in this queue. ALL_QUEUES: in all of them together. */
static uint8_t scenario_fates(const struct scenario *scenario, uint32_t queue)
{
    uint8_t fates = 0;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *it = &scenario->expectations[i];
        if (it->fate != 0 && (it->fate_queue == ALL_QUEUES || it->fate_queue == queue))
            fates |= fate_bit(it->fate);
    }
    return fates;
}

void shape_find_goals(struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    struct goals *goals = &shape->goals;
    if (shape->purpose == SHAPE_RUN)
        return;
    goals->fates = goals->unrouted = scenario_fates(scenario, ALL_QUEUES);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        goals->fates |= scenario_fates(scenario, queue);
    goals->asked = goals->fates != 0 || properties_any(scenario_named_properties(scenario));
    if (!goals->asked || shape->client_count == 0)
        return;
    struct world_shape *of_run = shape_new(scenario, SHAPE_RUN);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        queue_goals_add(goals, of_run, queue);
    shape_free(of_run);
    publish_goals_add(goals, scenario);
    for (uint32_t group = 0; group < scenario->consumer_count; group++)
        consumer_goals_add(goals, scenario, group);
    goals->stalls = stalls_needed(shape);
}

void goals_notify_oracle(struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    struct property_set demanded = properties_and(scenario_named_properties(scenario), PROPERTIES_OF_LIVENESS);
    for (uint32_t queue = 0; queue < scenario_queue_total(scenario); queue++)
        shape->oracle_queue[queue].no_excuses = shape->goals.asked && properties_any(demanded);
    shape->oracle.fates = shape->goals.fates;
    if (shape->oracle.fates == 0)
        return;
    for (uint32_t queue = 0; queue < scenario_queue_total(scenario); queue++)
        shape->oracle_queue[queue].fates = scenario_fates(scenario, scenario_topic(scenario, queue));
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        shape->oracle_queue[queue].outlasts_run = !scenario->queues[queue].is_log && !messages_expire(scenario, queue);
        shape->oracle_queue[queue].rejects_once = active_queue_drops(scenario, queue);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        shape->oracle_queue[scenario->consumers[i].queue].rejects_processed |=
            scenario->consumers[i].reject_ppm > 0 && scenario->consumers[i].publisher == 0 &&
            !consumer_retries_jobs(&scenario->consumers[i]);
}

bool goals_have(const struct world_shape *shape, enum key_treatment rule, uint32_t subject)
{
    for (uint32_t i = 0; i < shape->goals.count; i++)
        if (shape->goals.list[i].rule == rule && shape->goals.list[i].subject == subject)
            return true;
    return false;
}

bool goals_kill(const struct world_shape *shape, uint32_t actor)
{
    const struct client_config *client = &shape->client[actor - shape->node_count];
    if (shape->goals.asked && client->kind == CLIENT_CONSUMER && client_has_steps(client))
        return true; /* the order of its steps only matters in a crash */
    for (uint32_t i = 0; shape->goals.asked && i < shape->scenario->fault_count; i++) {
        const struct scenario_fault *fault = &shape->scenario->faults[i];
        if ((fault_treatment(fault) == STANDS_KILL || fault_treatment(fault) == STANDS_POWER_OFF) &&
            shape->actors[actor].kind == CLIENT_CONSUMER &&
            fault_hits_group(shape->scenario, fault, false, shape->actors[actor].group))
            return true;
    }
    return false;
}

/* Poison messages that return for ever block a consumer once they fill its prefetch. That shows in the next message. */
static uint64_t poison_messages(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    bool blocks = consumer->prefetch != 0 && (consumer->requeue || consumer->reject_method == REJECT_BY_CRASH) &&
                  scenario->queues[consumer->queue].delivery_limit == 0 &&
                  properties_has(scenario_named_properties(scenario), PROPERTY_DELIVERED);
    uint64_t blocking = (uint64_t)consumer->poison_every * consumer->prefetch + 1;
    return blocks && blocking <= messages_published(scenario, consumer->queue) ? blocking : consumer->poison_every;
}

uint64_t goal_messages(const struct scenario *scenario, struct check_goal goal)
{
    switch (goal.rule) {
    case GOAL_MAX_LENGTH:
        return scenario->queues[goal.subject].rules.max_length + 1;
    case GOAL_POISON:
        return poison_messages(scenario, &scenario->consumers[goal.subject]);
    case GOAL_DEDUPE_WINDOW:
        return scenario->consumers[goal.subject].dedupe_window + UINT64_C(1);
    default:
        return 0;
    }
}

/* ---- the search ---- */

static bool removes(const struct observation *seen, enum removal reason)
{
    return (seen->kind == OBSERVE_DROPPED || seen->kind == OBSERVE_DIED) && seen->reason == reason;
}

static bool rule_acts(const struct world_shape *shape, struct check_goal goal, const struct observation *seen)
{
    switch (goal.rule) {
    case GOAL_TTL:
        return removes(seen, REMOVAL_EXPIRED);
    case GOAL_MAX_LENGTH:
    case GOAL_MAX_BYTES:
        return removes(seen, REMOVAL_OVERFLOW) || seen->kind == OBSERVE_REFUSED;
    case GOAL_RETENTION:
        return seen->kind == OBSERVE_DROPPED && !message_is_note(&seen->message);
    case GOAL_DELIVERY_LIMIT:
        return removes(seen, REMOVAL_EXHAUSTED) || seen->kind == OBSERVE_EXHAUSTED;
    case GOAL_CONSUMER_TIMEOUT:
        return seen->kind == OBSERVE_TIMED_OUT;
    case GOAL_FALL_BACK:
        return seen->kind == OBSERVE_AT_RISK && risk_decode(seen) == RISK_GROWS;
    case GOAL_LAG:
        return seen->kind == OBSERVE_LAGGING;
    case GOAL_MEMORY:
    case GOAL_DISK_CAPACITY:
        return seen->kind == OBSERVE_ALARM &&
               (alarms_decode(seen).own & (goal.rule == GOAL_MEMORY ? ALARM_MEMORY : ALARM_DISK));
    case GOAL_DEADLINE:
    case GOAL_ATTEMPTS:
        return seen->kind == OBSERVE_ABANDONED;
    case GOAL_POISON:
        return seen->kind == OBSERVE_DELIVERED &&
               seen->message.sequence % shape->scenario->consumers[goal.subject].poison_every == 0 &&
               shape->scenario->check.messages >= goal_messages(shape->scenario, goal);
    case GOAL_POLL_TIMEOUT:
        return seen->kind == OBSERVE_OVERDUE;
    case GOAL_CONSUMER_COUNT:
        return shape->actors[seen->actor].member > 0;
    default: /* a search ends with all faults healed, and cannot tell which message has left a window */
        return false;
    }
}

static bool is_about(const struct world_shape *shape, struct check_goal goal, const struct observation *seen)
{
    const struct shape_actor *actor = &shape->actors[seen->actor];
    enum subject subject = rule_rows[goal.rule].subject;
    if (subject == OF_QUEUE)
        return scenario_topic(shape->scenario, seen->queue) == goal.subject;
    return subject == OF_CLUSTER || (!actor->is_node && actor->group == goal.subject &&
                                     actor->kind == (subject == OF_PRODUCER ? CLIENT_PRODUCER : CLIENT_CONSUMER));
}

struct property_set goals_reached(const struct world_shape *shape, const struct observation *seen)
{
    struct property_set reached = {0};
    for (uint32_t i = 0; i < shape->goals.count; i++)
        if (rule_acts(shape, shape->goals.list[i], seen) && is_about(shape, shape->goals.list[i], seen))
            properties_add(&reached, goal_bit(i));
    return reached;
}

const char *goal_subject_name(const struct scenario *scenario, struct check_goal goal)
{
    enum subject subject = rule_rows[goal.rule].subject;
    return subject == OF_QUEUE      ? scenario->queues[goal.subject].name
           : subject == OF_PRODUCER ? scenario->producers[goal.subject].name
           : subject == OF_CONSUMER ? scenario->consumers[goal.subject].name
                                    : "the cluster";
}

const char *goal_remedy(struct check_goal goal)
{
    return rule_rows[goal.rule].remedy;
}
