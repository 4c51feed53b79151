/* Producers with GUIDE_METADATA, which learn the leader from any node that they reach. Private to this folder. */
#ifndef CRASHQ_RUN_METADATA_H
#define CRASHQ_RUN_METADATA_H

#include "sim/run/simulator_state.h"

static inline bool metadata_guides(const struct world_shape *shape, uint32_t actor)
{
    return !shape_is_node(shape, actor) && shape->client[actor - shape->node_count].balanced == GUIDE_METADATA;
}

static inline struct lookup *lookup_of(const struct simulator *sim, uint32_t actor)
{
    return &sim->lookups[actor - sim->shape->node_count];
}

/* The others need such a producer. */
uint64_t metadata_choose(struct simulator *sim, uint32_t actor); /* the value of its TIMER_RECONNECT */
void metadata_stepped(struct simulator *sim, uint32_t actor, const struct action *action,
                      const struct world_effects *effects);
void metadata_due(struct simulator *sim, const struct due *due);                               /* DUE_METADATA */
void metadata_reconnect(struct simulator *sim, const struct due *due);                         /* DUE_RECONNECT */
int64_t metadata_next_check_ns(const struct simulator *sim, uint32_t actor, int64_t after_ns); /* see `retry.check` */
int64_t metadata_slowest_ns(const struct simulator *sim, uint32_t actor); /* by which it can put off an attempt */

#endif
