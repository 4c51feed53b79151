/* `cluster.minority: stop`: a node that loses the majority of the nodes stops, and boots when it reaches them again. */
#ifndef CRASHQ_MINORITY_H
#define CRASHQ_MINORITY_H

#include "sim/run/simulator_state.h"

void minority_watch(struct simulator *sim, uint32_t node); /* after a step that can open or close a connection */
void minority_due(struct simulator *sim, const struct due *due);
/* A node that has stopped for this reason starts now, so that a fault can end its process. */
void minority_end(struct simulator *sim, uint32_t node);

#endif
