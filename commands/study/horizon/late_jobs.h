/* Measures the jobs that miss the deadline of `on-time` in an episode. They are counted for each producer group, in
 * seconds of its load, so their share of a period follows as for a downtime. */
#ifndef CRASHQ_HORIZON_LATE_JOBS_H
#define CRASHQ_HORIZON_LATE_JOBS_H

#include "commands/study/horizon/internal.h"

struct late_jobs { /* of one run */
    const struct script *script;
    int64_t warm_up_ns;
    double late_s[LATE_GROUPS_MAX], undecided_s[LATE_GROUPS_MAX];
    double tail_s[GAPS_MAX][LATE_GROUPS_MAX]; /* the late jobs that ended in the tail of each gap */
};

void late_jobs_visit(void *late_jobs, const struct job_summary *job); /* a job_visitor */
/* Adds the jobs of the run. */
void late_jobs_add(struct episode_cost *cost, const struct late_jobs *jobs);
/* Adds the late jobs of the omitted part of a gap in which the service runs. */
void late_jobs_add_cut(struct episode_cost *cost, const struct late_jobs *jobs, guint gap);
/* Adds the late jobs of `cut_s` of omitted stalls, from two runs whose stalls differ by `step_s`. */
void late_jobs_extrapolate(struct episode_cost *cost, const struct late_jobs *before, const struct late_jobs *after,
                           double step_s, double cut_s);

#endif
