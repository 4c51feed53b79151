/* The ways that the messages of a scenario can take as dead letters. */
#ifndef CRASHQ_SCENARIO_DEAD_LETTERS_H
#define CRASHQ_SCENARIO_DEAD_LETTERS_H

#include "sim/scenario/loading.h"

/* Sets the turns of a valid scenario, the trails of its producers, and `receives_letters` of its queues. */
void dead_letters_trace(struct loading *loading, const struct tree_node *root);

#endif
