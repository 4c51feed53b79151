/* Performs the runs of a command: its threads, journal, shards, deadline and interrupts, and the engine of a run. */
#ifndef CRASHQ_RUNNER_DOOR_H
#define CRASHQ_RUNNER_DOOR_H

#include <glib.h>

#include "commands/study/runner/runner.h"
#include "sim/run/simulator.h"

/* ---- engine.c ---- */

struct engine_limits {
    guint64 events; /* a run stops after about so many */
    int64_t last_ns;
    bool may_cut;   /* an interrupt stops it */
    bool idle_ends; /* see simulator_end_if_idle(). Only a run without a violation ends so */
};

struct engine_end {
    struct history_totals totals;
    int64_t now_ns;
    bool limited;  /* one of the engine_limits has stopped the run */
    char *failure; /* why the engine could not go on; NULL: it could. The caller frees it */
    bool broken;   /* ... because a CHECK failed */
};

/* Sends the history of `options->seed` to `options->sink`. After a limit or a failure, the history lacks the event of
 * its end. Several threads call it at the same time. The scenario names no real broker. */
struct engine_end engine_simulate(const struct world_shape *shape, const struct simulator_options *options,
                                  struct engine_limits limits);
/* The same in steps, for a caller that saves the run. It frees the simulator. */
struct simulator *engine_begin(const struct world_shape *shape, const struct simulator_options *options);
struct engine_end engine_continue(struct simulator *sim, struct engine_limits limits);
void engine_restore(struct simulator *sim, const struct saved_run *saved, const struct simulator_options *options);

/* The capacity that a run reached, or the CHECK that failed; NULL: neither. Free it with g_free(). */
char *run_stopped(const struct simulator *sim);

#endif
