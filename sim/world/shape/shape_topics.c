/* Derives the configuration of Kafka's partitions, consumer groups and consumers (members) from a scenario, and the
 * guarantees (promises) that the test oracle demands of them. `timed` is false where the model checker ("a check") runs
 * without a clock. */
#include "sim/world/shape/shape_topics.h"

#include "models/base/units.h"
#include "sim/scenario/changing_load.h"
#include "sim/scenario/sites.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/shape/shape_risks.h"
#include "sim/world/shape/shape_sizes.h"

#define NOTES_OF_A_QUEUE 8
#define GROUP_DELAYS_NS (9 * NS_PER_S) /* an empty group waits for further members */
#define HEARTBEAT_STEPS 4              /* two frames, and a step at each end */

/* ---- configurations ---- */

static int64_t run_end_ns(const struct scenario *scenario)
{
    return ns_later(scenario->duration_ns, scenario->drain_ns);
}

static bool clocks_fail(const struct scenario *scenario)
{
    bool fail = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        fail |= scenario->faults[i].kind->clock != FAULT_CLOCK_RIGHT;
    return fail;
}

/* Retention that cannot act needs neither segments nor a timer. A check has no clock, so it has only a short one. */
static struct retention retention_within(const struct world_shape *shape, struct retention retention, bool timed)
{
    const struct scenario *scenario = shape->scenario;
    if (retention.time_ns > run_end_ns(scenario) && (!(timed || shape->goals.asked) || !clocks_fail(scenario)))
        retention.time_ns = 0;
    bool checks =
        timed ? retention.check_ns <= run_end_ns(scenario) : scenario->check.timeouts > 0 || shape->goals.asked;
    return checks && (retention.time_ns != 0 || retention.bytes != 0) ? retention : (struct retention){0};
}

struct topic_config shape_topic_config(const struct world_shape *shape, const struct scenario_queue *queue, bool timed)
{
    struct topic_config config = queue->topic;
    if (config.role == TOPIC_NONE)
        return config;
    config.retention = retention_within(shape, config.retention, timed);
    config.timed = timed;
    return config;
}

struct member_config shape_member_config(const struct world_shape *shape, const struct scenario_consumer *consumer,
                                         bool timed)
{
    const struct scenario *scenario = shape->scenario;
    const struct scenario_queue *queue = &scenario->queues[consumer->queue];
    const struct scenario_member *member = &consumer->member;
    if (queue->topic.role == TOPIC_NONE)
        return (struct member_config){0};
    return (struct member_config){
        .session_ns = member->session_ns,
        .heartbeat_ns = member->heartbeat_ns,
        .commit_ns = member->commit_ns,
        .poll_ns = member->poll_ns,
        .partitions = queue->topic.partitions,
        .further = queue->topic.further,
        .group = member->number,
        .poll_records = (uint16_t)member->poll_records,
        .window = shape_fetch_records(shape, consumer),
        .brokers = (uint8_t)scenario_brokers(scenario),
        .first_leader = (uint8_t)queue->first,
        .first_coordinator = (uint8_t)scenario->queues[topic_group_queue(&queue->topic, member->number)].first,
        .cooperative = member->assignment == ASSIGNMENT_COOPERATIVE,
        .commits_manually = member->commits_manually,
        .commits_by_timer = member->commits_by_timer,
        .resets_to_latest = member->resets_to_latest,
        .is_new = member->new_group,
        .is_mirrored = scenario_has_standby(scenario),
        .begins_at_end = member->resets_to_latest && (member->new_group || scenario->standby.offsets_ns == NS_NEVER),
        .detects_truncation = !member->ignores_truncation,
        .surveys = timed && member->surveys,
        .abandons = !timed && member->surveys && scenario->check.timeouts > 0,
        .timed = timed,
        .watches_polls = timed ? member->poll_ns <= run_end_ns(scenario) : scenario->check.timeouts > 0,
    };
}

struct oracle_client shape_member_expected(const struct client_config *config)
{
    return (struct oracle_client){.kind = ORACLE_MEMBER,
                                  .auto_ack = config->auto_ack,
                                  .links = 1,
                                  .queue = config->queue,
                                  .once = config->dedupe_window > 0,
                                  .poll_ms = (uint32_t)((config->member.poll_ns + NS_PER_MS - 1) / NS_PER_MS),
                                  .group = config->member.group};
}

/* Each message can begin a segment, and each note can coexist with the one that it replaces. */
uint64_t shape_notes_max(const struct scenario *scenario, uint64_t messages)
{
    uint64_t notes = scenario->has_logs ? messages : 0;
    for (uint32_t i = 0; i < scenario_queue_total(scenario); i++)
        if (scenario_role(scenario, i) != TOPIC_NONE)
            notes += NOTES_OF_A_QUEUE +
                     (scenario_role(scenario, i) == TOPIC_GROUP ? 2U * scenario->queues[i].partitions : 0);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        notes += scenario->queues[scenario->consumers[i].queue].is_log ? 2 * scenario->consumers[i].count : 0;
    return notes;
}

/* A member with a dedupe window needs the names of the records that it reads again, so its topic folds none. */
void topics_count_members(struct world_shape *shape)
{
    const struct scenario *scenario = shape->scenario;
    bool needs_ids = shape->purpose != SHAPE_RUN; /* a result gets its id from the name of the record */
    for (uint32_t client = 0; client < shape->client_count; client++)
        needs_ids |= shape->client[client].uses_store;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        shape->queue[queue].topic.folds = shape->queue[queue].topic.groups > 0;
    for (uint32_t client = 0; client < shape->client_count; client++) {
        const struct client_config *config = &shape->client[client];
        if (!client_is_member(config))
            continue;
        struct topic_config *topic = &shape->queue[config->queue].topic;
        topic->members++;
        topic->folds &= config->dedupe_window == 0 && !config->uses_store && !(config->in_pipeline && needs_ids);
        const struct shape_actor *actor = &shape->actors[shape->node_count + client];
        const struct autoscale *autoscale = scenario->consumers[actor->group].autoscale;
        if (autoscale == NULL || actor->member < autoscale->initial) /* the first rebalance waits for it */
            shape->queue[topic_group_queue(topic, config->member.group)].topic.members++;
    }
    for (uint32_t queue = scenario->queue_count; queue < scenario_queue_total(scenario); queue++) {
        struct topic_config *topic = &shape->queue[queue].topic;
        if (topic->role != TOPIC_PARTITION)
            continue;
        topic->members = shape->queue[topic->first].topic.members;
        topic->folds = shape->queue[topic->first].topic.folds;
    }
}

/* ---- promises ---- */

/* Whether each later leader has all that a member has read or committed. The oracle follows the one exception in each
 * run (enum exposure). */
static bool history_is_stable(const struct world_shape *shape, uint32_t queue, struct promise_question question)
{
    bool fails_over = question.crash || question.power_loss || question.suspicion;
    bool passive = question.replication == REPLICATION_PASSIVE;
    question.producers = question.confirms = question.persistent = 1;
    question.auto_ack = question.early = question.outvotes = 0;
    return properties_has(oracle_promises(&question), PROPERTY_DURABILITY) &&
           !shape_may_have_disk_fault(shape, FAULT_DAMAGES_DISK) &&
           (passive ? shape->oracle_queue[queue].hides || !fails_over : !question.power_loss);
}

void topic_promise(struct world_shape *shape, uint32_t number, const struct promise_question *question)
{
    const struct topic_config *topic = &shape->queue[number].topic;
    struct oracle_queue *queue = &shape->oracle_queue[number];
    bool faults = question->crash || question->power_loss || question->suspicion || question->disconnect;
    bool timed = shape->purpose == SHAPE_RUN && !clocks_fail(shape->scenario);
    properties_drop(&queue->promised,
                    properties_or(PROPERTIES(PROPERTY_REDELIVERED, PROPERTY_PREFETCH), PROPERTIES_OF_OFFSETS));
    queue->consumers = queue->auto_ack = 0;
    if (history_is_stable(shape, number, *question))
        properties_join(&queue->promised, PROPERTIES_OF_OFFSETS);
    if (topic->role == TOPIC_GROUP) {
        if (timed)
            properties_add(&queue->promised, PROPERTY_CONSUMER_TIMEOUT);
        return;
    }
    if (!question->producers || question->consumers == 0)
        properties_drop(&queue->promised, PROPERTIES_OF_OFFSETS);
    else
        properties_add(&queue->promised, PROPERTY_PREFETCH);
    if (question->replication == REPLICATION_NONE && (question->crash || question->power_loss) &&
        !history_is_stable(shape, number, *question)) {
        shape->counts_crashes = true;
        properties_add(&queue->promised, PROPERTY_LOG_MATCHING);
    }
    queue->risks_repeated = faults && question->reorders;
    if ((queue->risks_repeated && !question->idempotent) || topic->retention.check_ns != 0)
        properties_remove(&queue->promised, PROPERTY_FIFO);
    if (timed && question->producers && topic->retention.time_ns != 0)
        properties_add(&queue->promised, PROPERTY_TTL);
    if (timed && question->producers && topic->retention.bytes != 0)
        properties_add(&queue->promised, PROPERTY_MAX_LENGTH);
}

/* A member whose heartbeats or polls take too long without a fault can keep its group rebalancing for ever. */
static bool member_is_hasty(const struct world_shape *shape, const struct member_config *member)
{
    const struct scenario *scenario = shape->scenario;
    int64_t step_ns = ns_later(shape_slowest_ns(shape), variate_at(&scenario->cpu, UINT64_MAX / 1000 * 999));
    return shape->purpose == SHAPE_RUN && ((member->session_ns - member->heartbeat_ns) / HEARTBEAT_STEPS <= step_ns ||
                                           member->poll_ns <= member->heartbeat_ns);
}

/* The group must notice a dead member, and each member must hear of the rebalance and find all its leaders. */
static int64_t member_patience_ns(const struct world_shape *shape, const struct client_config *config)
{
    int64_t ns = ns_later(ns_later(shape->recovery_ns, shape->recovery_ns), GROUP_DELAYS_NS);
    ns = ns_later(ns, ns_later(config->member.session_ns, config->member.heartbeat_ns) * 2);
    if (config->member.surveys) /* it may end its session, and then wait for that of its old id */
        ns = ns_later(ns, ns_later(config->member.session_ns, config->member.heartbeat_ns) * 2);
    for (uint32_t node = 0; node < 2U * config->member.brokers; node++)
        ns = ns_later(ns, ns_later(config->backoff_max_ns, config->connect_timeout_ns));
    return ns;
}

static struct property_set member_denies(struct world_shape *shape, uint32_t client, struct property_set of_group)
{
    const struct client_config *config = &shape->client[client];
    bool stable = properties_has(shape->oracle_queue[config->queue].promised, PROPERTY_REDELIVERY_CAUSE) &&
                  properties_has(of_group, PROPERTY_REDELIVERY_CAUSE);
    struct property_set denied = stable ? PROPERTIES_NONE : PROPERTIES_OF_OFFSETS;
    if (member_is_hasty(shape, &config->member) || !properties_has(of_group, PROPERTY_SERVES))
        properties_add(&denied, PROPERTY_DELIVERED);
    if (config->member.begins_at_end && shape->queue[config->queue].topic.groups > 1)
        properties_add(&denied, PROPERTY_FIFO); /* it can skip ahead of the others */
    return denied;
}

void topics_finish_promises(struct world_shape *shape)
{
    const struct property_set of_replicas =
        properties_or(property_covers(PROPERTY_DETECTION),
                      PROPERTIES(PROPERTY_SINGLE_LEADER, PROPERTY_LEADER_RETURNS, PROPERTY_LOG_MATCHING,
                                 PROPERTY_REPLICAS_AGREE, PROPERTY_REDUNDANCY_RETURNS, PROPERTY_CONSUMER_TIMEOUT));
    const struct scenario *scenario = shape->scenario;
    for (uint32_t client = 0; client < shape->client_count; client++) {
        const struct client_config *config = &shape->client[client];
        if (!client_is_member(config))
            continue;
        uint16_t group = topic_group_queue(&shape->queue[config->queue].topic, config->member.group);
        int64_t *patience_ns = &shape->queue[group].topic.patience_ns;
        struct property_set denied = member_denies(shape, client, shape->oracle_queue[group].promised);
        if (member_patience_ns(shape, config) > *patience_ns)
            *patience_ns = member_patience_ns(shape, config);
        for (uint32_t partition = 0; properties_any(denied) && partition < config->member.partitions; partition++)
            properties_drop(&shape->oracle_queue[scenario_partition(scenario, config->queue, partition)].promised,
                            denied);
    }
    for (uint32_t queue = 0; queue < scenario_queue_total(scenario); queue++) {
        struct topic_config *topic = &shape->queue[queue].topic;
        if (topic->role != TOPIC_NONE && topic->groups >= shape->oracle.topics)
            shape->oracle.topics = (uint8_t)(1 + topic->groups);
        if (topic->role != TOPIC_NONE && shape->oracle.audits)
            shape->oracle.timing |= TIMING_TOPICS;
        if (topic->role == TOPIC_PARTITION)
            topic->patience_ns = shape->recovery_ns;
        if (topic->role == TOPIC_GROUP) /* it has neither producers nor messages */
            shape->oracle_queue[queue].promised = properties_and(shape->oracle_queue[queue].promised, of_replicas);
    }
}
