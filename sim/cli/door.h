/* The surroundings of a command: its options, exit status, messages, progress, signals and threads. */
#ifndef CRASHQ_CLI_DOOR_H
#define CRASHQ_CLI_DOOR_H

#include "sim/cli/build_id.h"
#include "sim/cli/cli.h"
#include "sim/cli/parallel.h"
#include "sim/cli/process.h"
#include "sim/cli/shipped.h"

#endif
