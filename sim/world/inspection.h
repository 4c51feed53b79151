/* Shows the steps of a run to the inspector (models/inspector), with the true state of the disks. The inspector is no
 * part of the world, because a check cannot store its history. */
#ifndef CRASHQ_WORLD_INSPECTION_H
#define CRASHQ_WORLD_INSPECTION_H

#include "models/inspector/inspector.h"
#include "sim/world/world.h"

/* NULL: the inspector does not know the protocol of this model, or a real program changes the queues. */
struct inspector *inspection_new(const struct world_shape *shape);
void inspection_free(struct inspector *inspector); /* NULL: no effect */

/* For a struct step_watcher, with the step of a node or a member. False: it breaks the rule of *ret_mismatch. */
bool inspection_stepped(struct inspector *inspector, const struct world *world, uint32_t actor,
                        const struct broker_input *in, const struct broker_output *outputs, uint32_t count,
                        struct mismatch *ret_mismatch);

/* Between two actions. The effects have the verdict, with an observation of the kind OBSERVE_NONE. */
void inspection_report(struct world *world, const struct mismatch *mismatch, const struct world_effects **ret_effects);

#endif
