/* Runs one seed for a series (experiment_run.c). runs.h has the simpler forms that other callers use. */
#ifndef CRASHQ_RUNS_SINGLE_RUN_H
#define CRASHQ_RUNS_SINGLE_RUN_H

#include "analysis/jobs/jobs.h"
#include "commands/study/runs/runs.h"

struct run_detail {
    const struct measure_names *names; /* with them, the measures are compact */
    bool latencies, beginning, idle_ends, only_measures;
    bool details; /* despite `names`, a run that would be costly to repeat has full measures */
    struct step_sorts *sorts;
    _Atomic gint64 *underway;
    action_watcher *applied;
    job_visitor *job_ended;
    void *context; /* of these two */
};

/* A real run has no bound of events, except that none is made for 0. */
struct run_result *run_within(const struct world_shape *shape, guint64 seed, gboolean may_cut, guint64 events_max,
                              struct run_detail detail, gint64 *ret_cut_ns);

#endif
