/* Checks that a member stays out of its consumer group once the coordinator has stored a generation without it. If a
 * later coordinator still knows the member, each rebalance waits for a whole session of a process that has left. That
 * shows when the member is removed a second time. */
#include "models/oracle/audit.h"
#include "models/oracle/kafka/topics.h"

/* A deposed coordinator has members and generations of its own. */
static bool coordinator_is_deposed(const struct oracle *oracle, const struct observation *seen)
{
    const struct queue_state *state = queue_state(oracle, seen->queue);
    return state->config.replication == REPLICATION_PASSIVE && state->primary != seen->actor;
}

/* After a restart or an election, even the same node knows only what was stored. */
static bool coordinator_remembers(const struct oracle *oracle, const struct observation *seen, uint32_t moment)
{
    return !coordinator_is_deposed(oracle, seen) && audit_queue(oracle, seen->queue)->changed <= moment &&
           audit_of(oracle)->crashed[seen->actor] <= moment;
}

static void member_removed(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct departure *departure = &member_view(oracle, seen->connection)->departure;
    uint64_t id = membership_decode(seen).member_id;
    uint32_t generation = generation_decode(seen);
    bool gone = departure->id == id && departure->stored && departure->generation <= generation;
    if (coordinator_is_deposed(oracle, seen))
        return;
    uint16_t partition = client_view(oracle, seen->connection - oracle->config.nodes)->config.queue;
    if (topic_promises(judgement, partition, PROPERTY_REDELIVERY_CAUSE)) /* the group and its log lose nothing */
        topic_judge(judgement, seen->queue, seen->connection, PROPERTY_CONSUMER_TIMEOUT, !gone,
                    MISMATCH(MEMBER_RETURNS, seen->connection, departure->generation, generation));
    *departure = (struct departure){.id = id, .generation = generation, .moment = audit_of(oracle)->moment & INT32_MAX};
}

/* The next coordinator rightly has the member, unless this one stores a generation first. */
static void generation_stored(const struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    uint32_t generation = generation_decode(seen);
    for (uint32_t client = 0; client < oracle->clients; client++) {
        const struct oracle_client *config = &client_view(oracle, client)->config;
        struct departure *departure = &member_view(oracle, oracle->config.nodes + client)->departure;
        if (departure->id == 0 || departure->stored || departure->generation >= generation ||
            topic_group_queue(judged_topic(judgement, config->queue), config->group) != seen->queue)
            continue;
        departure->id = coordinator_remembers(oracle, seen, departure->moment) ? departure->id : 0;
        departure->generation = generation;
        departure->stored = 1;
    }
}

void removed_members_observed(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    if (!oracle->config.audits)
        return;
    if (seen->kind == OBSERVE_EXPELLED)
        member_removed(judgement);
    else if (seen->kind == OBSERVE_REBALANCED)
        generation_stored(judgement);
    else if (wire_event_is(seen, WIRE_NEW_MEMBER))
        member_view(oracle, slot_client(oracle, seen->connection))->departure.id = 0;
}
