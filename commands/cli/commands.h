/* The list of all commands. */
#ifndef CRASHQ_PROGRAM_COMMANDS_H
#define CRASHQ_PROGRAM_COMMANDS_H

#include <stdio.h>

#include "commands/cli/command.h"

/* Counts from 0, without hidden commands. NULL: there are no more. */
const struct command *command_at(size_t index);
/* The heading of the group that begins with this command; NULL: none begins there. */
const char *command_heading(const struct command *command);
const struct command *command_find(const char *name); /* NULL: no such command */
/* Prints an error with the nearest known command. */
void command_unknown(const char *name);
void commands_usage(FILE *to);

#endif
