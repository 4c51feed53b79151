/* Passes each step of a simulation, with the true state of the disks, to the checker of protocol rules
 * (models/invariants), for the setting `cluster.verify`. That checker stays outside the simulated state (the world),
 * because the model checker cannot store its history. */
#ifndef CRASHQ_WORLD_INVARIANT_CHECK_H
#define CRASHQ_WORLD_INVARIANT_CHECK_H

#include "models/invariants/invariants.h"
#include "sim/world/world.h"

/* NULL: the invariant checker does not know the protocol of this model, or a real program changes the queues. */
struct invariants *invariant_check_new(const struct world_shape *shape);
void invariant_check_free(struct invariants *invariants); /* NULL: no effect */

/* For a struct step_watcher, with the step of a node or a member. False: it breaks the rule of *ret_mismatch. */
bool invariant_check_stepped(struct invariants *invariants, const struct world *world, uint32_t actor,
                             const struct broker_input *in, const struct broker_output *outputs, uint32_t count,
                             struct mismatch *ret_mismatch);

/* Between two actions. The effects have the verdict, with an observation of the kind OBSERVE_NONE. */
void invariant_check_report(struct world *world, const struct mismatch *mismatch,
                            const struct world_effects **ret_effects);

#endif
