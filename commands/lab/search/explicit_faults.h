/* The faults of a run as a list for `faults:`, each with a fixed time, fixed targets and a fixed duration. A fault that
 * waited for an event (`when`) still does, and then strikes after a fixed time. */
#ifndef CRASHQ_EXPLICIT_FAULTS_H
#define CRASHQ_EXPLICIT_FAULTS_H

#include <glib.h>

#include "sim/world/shape.h"

/* Runs this seed again, and returns the faults that began until `until_ns` (struct tree_node), in their order. Targets
 * such as the leader of a queue stay as written. */
GPtrArray *explicit_faults(struct world_shape *shape, guint64 seed, int64_t until_ns);
/* The kind of fault that this list has for a fault of the scenario, which can be a random one. */
const struct fault_kind *explicit_kind(const struct scenario_fault *fault);

#endif
