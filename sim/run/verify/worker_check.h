/* Connects a run to the checks of its workers (models/oracle/workers.h). Private to this folder. */
#ifndef CRASHQ_WORKER_CHECK_H
#define CRASHQ_WORKER_CHECK_H

#include "sim/world/world.h"

struct worker_check;

/* After an action. True: it has broken a guarantee for jobs, and the effects have the verdict. */
bool worker_check_report(struct worker_check *check, struct world *world, const struct world_effects **ret_effects);

#endif
