/* The first lines of a report beyond losses and outages: rejected publishes, duplicates, lost connections, stuck
 * messages and backlogs. Each has a line only if it happened. */
#ifndef CRASHQ_REPORT_SIDE_EFFECTS_H
#define CRASHQ_REPORT_SIDE_EFFECTS_H

#include "commands/experiment/door.h"

void side_effects_print(const struct experiment *experiment);

#endif
