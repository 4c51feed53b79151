/* See shape_program.h. */
#include "sim/world/shape/shape_program.h"

#include "sim/world/blocks.h"

struct program_setup program_setup_of(const struct world_shape *shape)
{
    struct program_setup setup = {.program = shape->model->program,
                                  .shape = shape,
                                  .settings = shape->scenario->model_settings,
                                  .nodes = (uint16_t)shape->scenario->node_count,
                                  .copies_states = shape->purpose != SHAPE_RUN};
    for (unsigned timer = 0; timer < MODEL_TIMERS_MAX; timer++)
        setup.timeouts |= (uint16_t)(shape->model->timers[timer].is_timeout << timer);
    return setup;
}

bool part_is_program(const struct world_shape *shape, uint32_t part)
{
    return shape->model->program != NULL && shape_is_node(shape, part);
}

bool program_part_leads(const void *actor_block)
{
    return part_actor_up(actor_block) && program_queue_view(actor_core(actor_block), 0).role == ROLE_PRIMARY;
}

uint32_t program_part_timeouts(const void *actor_block)
{
    return part_actor_up(actor_block) ? program_timeouts(actor_core(actor_block)) : 0;
}

static unsigned faults_of(const struct promise_question *question)
{
    bool loses_clients = question->consumer_crash || question->producer_crash;
    return (question->crash ? PROGRAM_KILL : 0u) | (question->power_loss ? PROGRAM_POWER_OFF : 0u) |
           (question->wipe ? PROGRAM_WIPE : 0u) | (question->suspicion || question->disconnect ? PROGRAM_NETWORK : 0u) |
           (loses_clients ? PROGRAM_CLIENT_CRASH : 0u);
}

void program_limit_promises(const struct program *program, const struct promise_question *question,
                            struct property_set *promised)
{
    struct property_set declared = PROPERTIES(PROPERTY_NO_DUPLICATE); /* the consumer's own guarantee */
    for (uint32_t i = 0; i < program->guarantee_count; i++)
        if ((faults_of(question) & ~program->guarantees[i].faults) == 0)
            properties_join(&declared, properties_named(program->guarantees[i].property));
    *promised = properties_and(*promised, declared);
}
