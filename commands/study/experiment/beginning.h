/* Simulates a run, and saves a snapshot (its beginning) shortly before the first fault. proof.c resumes from it without
 * some of the faults, to find the cause of a loss or an outage. Private to this folder. */
#ifndef CRASHQ_EXPERIMENT_BEGINNING_H
#define CRASHQ_EXPERIMENT_BEGINNING_H

#include "commands/study/experiment/runs.h"

struct beginning {
    struct simulator *sim; /* a saved run fits only its own simulator */
    struct saved_run *saved;
    struct recorder *recorder;
    struct busy_times *busy;
    int64_t until_ns;
    guint64 events;
};

/* Does the work of engine_simulate() for a run whose sink feeds `recorder`. *ret_beginning is NULL if the beginning is
 * too short to be worth its memory, or cannot be saved. */
struct engine_end beginning_simulate(const struct world_shape *shape, const struct simulator_options *options,
                                     struct engine_limits limits, const struct recorder *recorder,
                                     struct beginning **ret_beginning);
void beginning_free(struct beginning *beginning);

#endif
