/* Follows one record of a Kafka-style log through a traced run, to detect its loss after delivery. Either a consumer
 * group passed it without processing it, or the log erased it after it was processed. */
#include "commands/study/trace/record_fate.h"

#include "analysis/measures/messages/erased_records.h"
#include "analysis/story/story.h"
#include "models/contract/observed_topics.h"

struct copy {
    uint64_t offset;
    uint32_t branch;
};

struct reader {
    uint64_t offset; /* at which `holder` has polled it */
    uint32_t holder; /* an actor; 0: none */
    bool died, passed, processed;
};

struct fate {
    const struct world_shape *shape;
    struct message message;
    struct erasures erasures;
    uint64_t term;
    GArray *copies;
    bool expired;
    struct reader groups[GROUPS_MAX];
};

struct fate *fate_new(const struct world_shape *shape, const struct message *message)
{
    if (message->sequence == 0 || !shape->scenario->has_logs)
        return NULL;
    uint16_t queue = shape->client[message->producer - shape->node_count].queue;
    if (scenario_role(shape->scenario, queue) != TOPIC_PARTITION)
        return NULL;
    struct fate *fate = g_new(struct fate, 1);
    *fate =
        (struct fate){.shape = shape, .message = *message, .copies = g_array_new(FALSE, FALSE, sizeof(struct copy))};
    fate->message.route = queue;
    return fate;
}

static bool log_has_it_below(const struct fate *fate, uint64_t offset)
{
    for (guint i = 0; i < fate->copies->len; i++) {
        const struct copy *copy = &g_array_index(fate->copies, struct copy, i);
        if (copy->offset < offset && erasures_owner(&fate->erasures, copy->offset) == copy->branch)
            return true;
    }
    return false;
}

static void leader_observed(struct fate *fate, const struct observation *seen)
{
    struct observed_partition partition = partition_decode(seen);
    if (seen->queue != fate->message.route || partition.term < fate->term)
        return;
    bool replicated = fate->shape->scenario->queues[seen->queue].replication == REPLICATION_PASSIVE;
    fate->term = partition.term;
    if (seen->kind == OBSERVE_SPANS)
        erasures_branch(&fate->erasures, partition.term, replicated ? partition.previous_term : 0,
                        partition.end_offset);
    else if (seen->kind == OBSERVE_TRIMMED)
        fate->expired |= log_has_it_below(fate, partition.start_offset);
    else if (message_same(&seen->message, &fate->message))
        g_array_append_vals(fate->copies, &(struct copy){partition.record_offset, erasures_newest(&fate->erasures)}, 1);
}

static void member_observed(const struct fate *fate, struct reader *reader, const struct observation *seen)
{
    bool own = message_same(&seen->message, &fate->message);
    if (own && seen->kind == OBSERVE_DELIVERED)
        *reader = (struct reader){
            .offset = record_offset_decode(seen), .holder = seen->actor, .processed = reader->processed};
    reader->processed |= own && seen->kind == OBSERVE_COMPLETED;
    reader->died |= seen->kind == OBSERVE_CRASHED && seen->actor == reader->holder;
    if (seen->kind == OBSERVE_SOUGHT && seen->queue == fate->message.route)
        reader->passed = seek_decode(seen).offset > reader->offset;
    if (seen->kind == OBSERVE_COMMITTED && seen->queue == fate->message.route)
        reader->passed = committed_offset_decode(seen) > reader->offset;
}

void fate_observed(struct fate *fate, const struct observation *seen)
{
    const struct world_shape *shape = fate->shape;
    if (seen->kind == OBSERVE_NUMBERED || seen->kind == OBSERVE_SPANS || seen->kind == OBSERVE_TRIMMED)
        leader_observed(fate, seen);
    else if (!shape_is_node(shape, seen->actor) && client_is_member(&shape->client[seen->actor - shape->node_count]))
        member_observed(fate, &fate->groups[shape->client[seen->actor - shape->node_count].member.group], seen);
}

uint64_t fate_loss(const struct fate *fate, struct message *ret_message)
{
    bool processed = false;
    *ret_message = fate->message;
    for (const struct reader *reader = fate->groups; reader < fate->groups + GROUPS_MAX; reader++) {
        if (reader->died && reader->passed && !reader->processed)
            return LOST_UNPROCESSED;
        processed |= reader->processed;
    }
    return processed && !fate->expired && !log_has_it_below(fate, UINT64_MAX) ? LOST_ERASED : 0;
}

void fate_free(struct fate *fate)
{
    if (fate == NULL)
        return;
    erasures_clear(&fate->erasures);
    g_array_unref(fate->copies);
    g_free(fate);
}
