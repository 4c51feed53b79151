/* Decides whether a system keeps up with its load when its own runs cannot tell, because they are too short or their
 * faults come early. It runs the scenario without faults, twice as long each time, until overload.h has an answer. */
#ifndef CRASHQ_STUDY_CAPACITY_PROBE_H
#define CRASHQ_STUDY_CAPACITY_PROBE_H

#include "commands/study/runs/runs.h"

/* Fills in `jobs.load` and `jobs.overload` of the runs that lack an answer, if an expectation depends on it. The
 * experiment keeps the probe for the next call. */
void capacity_probe_apply(struct experiment *experiment);

#endif
