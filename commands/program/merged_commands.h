/* The commands that `crashq merge` continues. Each takes parsed options, and returns the exit status. */
#ifndef CRASHQ_PROGRAM_MERGED_COMMANDS_H
#define CRASHQ_PROGRAM_MERGED_COMMANDS_H

#include "commands/cli/door.h"

int command_run_with(const struct options *options);
int command_compare_with(const struct options *options);
int command_hunt_with(const struct options *options);

#endif
