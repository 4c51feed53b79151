/* A symmetry reduction for checks with a single fault. A node alternates between two connection slots while it retries
 * a crashed peer, which doubles all later states. So the search follows each refusal at once with a second attempt and
 * refusal, and the next attempt reuses the first slot. These are real actions, so counterexamples replay. */
#include "sim/check/symbolic/symbolic.h"

bool slots_are_reused(const struct symbolic *search, uint32_t action)
{
    const struct world_shape *shape = search->explorer->shape;
    const struct action *refusal = &catalogue_at(&search->explorer->catalogue, action)->action;
    return refusal->kind == ACTION_REFUSE && shape_joins_nodes(shape, refusal->connection) &&
           shape->scenario->check.reduced && faults_most(shape) == 1 &&
           shape->scenario->check.from == CHECK_FROM_SETTLED;
}

/* Returns 0 if the attempt involves any other part, such as the oracle or a budget. */
static uint32_t attempt_refused(struct symbolic *search, uint32_t connection, uint32_t content, uint32_t ret_actions[2])
{
    struct explorer *explorer = search->explorer;
    uint32_t node = shape_actor_at(explorer->shape, connection, 0), tuple[SYMBOLIC_PARTS_MAX];
    uint32_t part = shape_part_connection(explorer->shape, connection);
    const struct action actions[] = {{.kind = ACTION_TIMER, .actor = (uint16_t)node, .argument = BROKER_TIMER_CONNECT},
                                     {.kind = ACTION_REFUSE, .connection = connection}};
    memcpy(tuple, states_tuple(&explorer->states, explorer->first), explorer->shape->part_count * sizeof *tuple);
    tuple[node] = content;
    tuple[part] = memo_content(&search->worker->stepper, part, "", 0);
    for (unsigned i = 0; i < 2; i++) {
        struct successor next = {.tuple = tuple};
        ret_actions[i] = catalogue_action(&explorer->catalogue, &actions[i]);
        successor_apply(&next, &search->worker->stepper, ret_actions[i]);
        if (next.kind != SUCCESSOR_DONE || next.stepped != (UINT64_C(1) << node | UINT64_C(1) << part))
            return 0;
    }
    return tuple[node];
}

/* A third refusal must restore the node's state exactly. Otherwise the retries change more than the slot. */
uint32_t slots_refuse_again(struct symbolic *search, uint32_t refusal, uint32_t content, uint32_t ret_actions[2])
{
    uint32_t connection = catalogue_at(&search->explorer->catalogue, refusal)->action.connection;
    uint32_t second = attempt_refused(search, connection ^ 1, content, ret_actions);
    return second != 0 && attempt_refused(search, connection, second, (uint32_t[2]){0}) == content ? second : content;
}
