/* Applies the listed actions of a counterexample, in the same way for `check` and `trace`. */
#ifndef CRASHQ_LISTED_H
#define CRASHQ_LISTED_H

#include "sim/world/world.h"

/* Applies the action with this number; NULL: judges the quiet state after it. Returns NULL, or why the world cannot
 * continue, such as a failed CHECK. Free it with g_free(). */
char *listed_apply(struct world *world, const struct action *action, uint32_t number,
                   const struct world_effects **ret_effects);
/* Whether these effects break the property with this name; NULL: any that the check looks for. */
bool listed_breaks(const struct world_shape *shape, const struct world_effects *effects, const char *property);

#endif
