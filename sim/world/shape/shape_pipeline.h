/* Pairs each pipeline worker with its publishers, and configures the steps of its tasks (models/client/task.c). */
#ifndef CRASHQ_SHAPE_PIPELINE_H
#define CRASHQ_SHAPE_PIPELINE_H

#include "sim/world/shape/shape.h"

/* Call it after all clients were added. */
void shape_configure_tasks(struct world_shape *shape);

static inline const struct client_config *shape_pipeline_client(const struct world_shape *shape, uint32_t actor,
                                                                enum client_kind kind)
{
    const struct client_config *config = shape_is_node(shape, actor) ? NULL : &shape->client[actor - shape->node_count];
    return config != NULL && config->in_pipeline && config->kind == kind ? config : NULL;
}

/* A publisher's worker. Any other actor is its own process. */
static inline uint32_t shape_process_of(const struct world_shape *shape, uint32_t actor)
{
    const struct client_config *publisher = shape_pipeline_client(shape, actor, CLIENT_PRODUCER);
    return publisher != NULL ? publisher->worker : actor;
}

/* Whether the actor is a producer with a process of its own. */
static inline bool shape_is_source(const struct world_shape *shape, uint32_t actor)
{
    return !shape_is_node(shape, actor) && shape->actors[actor].kind == CLIENT_PRODUCER &&
           shape_process_of(shape, actor) == actor;
}

/* Whether this timer stays armed in a crash. Only the arrivals of an open loop do. */
static inline bool shape_timer_outlives(const struct world_shape *shape, uint32_t actor, uint32_t timer)
{
    return timer == TIMER_ARRIVAL && shape_is_source(shape, actor) &&
           !shape->client[actor - shape->node_count].closed_loop;
}

struct actor_range {
    uint32_t first, end;
};

/* Empty unless the actor is a pipeline worker. */
static inline struct actor_range shape_publishers_of(const struct world_shape *shape, uint32_t actor)
{
    const struct client_config *worker = shape_pipeline_client(shape, actor, CLIENT_CONSUMER);
    if (worker == NULL)
        return (struct actor_range){0};
    return (struct actor_range){worker->publisher, (uint32_t)worker->publisher + worker->publisher_count};
}

#endif
