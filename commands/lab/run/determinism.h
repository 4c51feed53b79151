/* --verify-determinism: runs the same scenario in two processes and compares all events. The processes have different
 * memory addresses, so dependences on addresses are found. */
#ifndef CRASHQ_DETERMINISM_H
#define CRASHQ_DETERMINISM_H

#include "commands/cli/door.h"

/* Prints the result. A difference is an internal error (exit status 70). */
int determinism_verify(const struct scenario *scenario, const char *file, const struct input_options *input,
                       guint64 seed);

#endif
