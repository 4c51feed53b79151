/* Defines the exit statuses of all commands, and prints their error messages with control characters escaped. */
#ifndef CRASHQ_SAY_H
#define CRASHQ_SAY_H

#include <stdbool.h>
#include <stdio.h>

#include <glib.h>

#include "sim/scenario/version.h"

/* Exit statuses. If several apply, the first in this list is returned. */
enum exit_status {
    EXIT_INTERRUPTED = 130,
    EXIT_INTERNAL = 70,
    EXIT_IO = 4,
    EXIT_USAGE = 2,
    EXIT_VIOLATED = 1,
    EXIT_VACUOUS = 3,
    EXIT_HELD = 0,
};
/* The status for two results together. */
int exit_worst(int a, int b);

/* fprintf() for one line with a path or another text of the user. Escapes all control characters but the last
 * newline. */
void cli_say(FILE *to, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* Prints one problem per line, with file, line and column if they are known. */
void cli_problems_print(const GPtrArray *problems);

#endif
