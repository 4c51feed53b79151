/* The commands run and compare. */
#ifndef CRASHQ_RUN_DOOR_H
#define CRASHQ_RUN_DOOR_H

#include "commands/cli/door.h"

/* Each performs its command, and returns the exit status. `crashq merge` calls them with the runs of shards. */
int run_request(const struct request *request);
int compare_request(const struct request *request);

#endif
