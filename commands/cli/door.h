/* The surroundings of a command: its options, exit status, messages, progress and signals. */
#ifndef CRASHQ_CLI_DOOR_H
#define CRASHQ_CLI_DOOR_H

#include "commands/cli/build_id.h"
#include "commands/cli/cli.h"
#include "commands/cli/command.h"
#include "commands/cli/commands.h"
#include "commands/cli/process.h"
#include "commands/cli/request.h"

#endif
