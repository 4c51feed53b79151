/* The sweeps of the commands run and compare. */
#ifndef CRASHQ_RUN_SWEEP_RUN_H
#define CRASHQ_RUN_SWEEP_RUN_H

#include "commands/terminal/door.h"

/* Runs the sweep, and prints and writes its result. The caller sets the members before `experiments`. Returns the exit
 * status. */
int sweep_run(struct sweep *sweep, const char *directory);

#endif
