/* The parts of a report that answer an operator: is anything lost, and for how long is a queue away? */
#ifndef CRASHQ_ANSWERS_H
#define CRASHQ_ANSWERS_H

#include "commands/experiment/door.h"
#include "sim/world/models.h"

/* A few lines: losses, outages of publishing and of delivery, and notes about things that they do not cover. */
void answers_print(const struct experiment *experiment);
/* Each outage with its queue and cause. Of several runs, only the longest ones. */
void outages_print(const struct experiment *experiment);
/* Each fault of a single run with the nodes or clients that it hit. */
void faults_print(const struct experiment *experiment);
/* One line for each queue, if there are several. */
void queues_print(const struct experiment *experiment);

#endif
