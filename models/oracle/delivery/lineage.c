/* Follows ids through a pipeline (lineage.h). A check has few messages, so ids are cut to 32 bits and never removed. */
#include "models/oracle/delivery/lineage.h"

#include "models/contract/observed_clients.h"
#include "models/contract/pipelines.h"
#include "models/oracle/oracle_block.h"

enum fact {
    CURRENT_RESULT = 1, /* by publisher: the id of its next messages */
    RESULT_ID,          /* by message_own_id() */
    TASK_WORKED,        /* by task */
    TASK_COMPLETE,      /* by task */
    TASK_PUBLISHED,     /* by task */
};

static uint32_t fact_get(const struct oracle *oracle, enum fact fact, uint64_t subject)
{
    return omap_get(&oracle->arena, &oracle_fates(oracle)->open, fact * LINEAGE_KEYS | subject);
}

static void fact_put(struct oracle *oracle, enum fact fact, uint64_t subject, uint32_t value)
{
    oracle->full |= !omap_put(&oracle->arena, &oracle_fates(oracle)->open, fact * LINEAGE_KEYS | subject, value);
}

bool lineage_is_result(const struct oracle *oracle, const struct message *message)
{
    return fact_get(oracle, RESULT_ID, message_own_id(message)) != 0;
}

static uint64_t id_of(const struct oracle *oracle, const struct message *message)
{
    uint32_t id = fact_get(oracle, RESULT_ID, message_own_id(message));
    return id != 0 ? id : message_own_id(message);
}

static uint32_t task_of(const struct oracle *oracle, const struct message *message, uint32_t queue, uint32_t group)
{
    return (uint32_t)task_id(id_of(oracle, message), queue, group) | 1;
}

/* The task that the observed consumer is working on. */
static uint32_t task_seen(const struct oracle *oracle, const struct fate_context *context,
                          const struct observation *seen)
{
    const struct member_config *member = context->circumstances->member;
    uint32_t queue = client_view(oracle, seen->actor - oracle->config.nodes)->config.queue;
    return task_of(oracle, &seen->message, queue, member != NULL ? member->group : 0);
}

bool lineage_lacks_result(const struct oracle *oracle, const struct fate_context *context,
                          const struct observation *seen)
{
    return seen->kind == OBSERVE_COMPLETED && context->by_stage &&
           fact_get(oracle, TASK_PUBLISHED, task_seen(oracle, context, seen)) == 0;
}

bool lineage_observe(struct oracle *oracle, const struct fate_context *context, const struct observation *seen)
{
    const struct message *message = &seen->message;
    uint32_t result = seen->kind == OBSERVE_ATTEMPTED ? fact_get(oracle, CURRENT_RESULT, seen->actor) : 0;
    if (result != 0) {
        fact_put(oracle, RESULT_ID, message_own_id(message), result);
        fact_put(oracle, TASK_PUBLISHED, result, 1);
    }
    if (seen->kind == OBSERVE_DELIVERED && lineage_is_result(oracle, message))
        fact_put(oracle, TASK_COMPLETE, id_of(oracle, message), 1);
    if (seen->kind != OBSERVE_PRODUCED && seen->kind != OBSERVE_COMPLETED)
        return false;
    uint32_t task = task_seen(oracle, context, seen);
    if (seen->kind == OBSERVE_PRODUCED)
        fact_put(oracle, CURRENT_RESULT, result_publisher_decode(seen), task);
    else
        fact_put(oracle, TASK_COMPLETE, task, 1);
    if (seen->kind == OBSERVE_COMPLETED && context->by_stage)
        return false;
    bool repeated = fact_get(oracle, TASK_WORKED, task) != 0;
    fact_put(oracle, TASK_WORKED, task, 1);
    return repeated;
}

bool lineage_is_done(const struct oracle *oracle, const struct message *message, uint32_t queue, uint32_t group)
{
    return fact_get(oracle, TASK_COMPLETE, task_of(oracle, message, queue, group)) != 0;
}

bool lineage_replaces(const struct oracle *oracle, const struct message *other, const struct message *message,
                      uint32_t queue, uint32_t group)
{
    uint64_t id = id_of(oracle, other);
    return (id == id_of(oracle, message) && other->route == message->route) ||
           id == task_of(oracle, message, queue, group);
}
