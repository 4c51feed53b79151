/* Adds up the jobs that were due after the warm-up: their share on time, their time until success, and their time in
 * each state. Its memory does not grow with their number. */
#ifndef CRASHQ_JOBS_TOTALS_H
#define CRASHQ_JOBS_TOTALS_H

#include "analysis/jobs/records.h"
#include "analysis/measures/series/histogram.h"

#define ALL_GROUPS UINT32_MAX

#define NO_OTHER_BRANCH UINT32_MAX

/* The fates of late jobs. An unserved one is routed to no consumer. */
enum lateness { LATE_SLOW, LATE_LOST, LATE_DROPPED, LATE_UNPUBLISHED, LATE_UNSERVED, LATENESSES };

struct late_group { /* all late jobs of a tally */
    uint64_t counts[LATENESSES];
    double spent_ns[JOB_STATES]; /* by the slow ones */
};

struct late_job {
    struct job_summary job;
    int64_t deadline_ns;
    uint32_t slower_queue; /* in the tally of a queue: another branch's queue that held the job up */
    struct late_group all;
    uint32_t longest_source; /* the producer group of the job that kept its workers longest, in the whole run */
    int64_t longest_work_ns;
};

struct job_tally { /* the jobs of one producer group, or only its jobs that entered one queue */
    uint32_t source;
    uint64_t jobs, on_time, undecided;
    uint64_t drained;                     /* on time, and done after the end of the load */
    uint64_t barely_on_time, barely_late; /* in a scaled run: their times are within its error of the deadline */
    struct late_job example;              /* the earliest late one; `due_ns` NS_NEVER: none */
};

struct queue_jobs {
    uint64_t count;
    uint64_t last;                /* the number of the job that was counted last */
    GArray *tallies;              /* struct job_tally; NULL: none */
    struct histogram *stage_time; /* NULL: empty */
};

struct job_totals {
    const struct scenario *scenario;
    uint32_t scale;  /* its factor, or 1 */
    double slack_ns; /* see scale_slack_s() */
    uint64_t count, succeeded, open, lost, failed_attempts;
    struct job_tally *groups; /* by producer group */
    uint64_t *unsent;         /* by producer group: at most so many jobs were due at producers that stayed paused */
    struct queue_jobs *queues;
    /* The last two are complete only after job_totals_end(): */
    struct histogram *in_load;   /* the times until success of the jobs that were done in the load phase */
    struct histogram *successes; /* ... of all jobs */
    struct histogram *lives;     /* the same, with the ages of the open jobs */
    struct job_summary slowest;  /* of those that succeeded */
    uint32_t longest_source;     /* as in struct late_job */
    int64_t longest_work_ns;
    int64_t longest_wait_ns;      /* job_wait_ns() of the succeeded and the open jobs */
    struct life_bin *octaves[64]; /* see totals.c */
};

struct job_totals *job_totals_new(const struct scenario *scenario);
struct job_totals *job_totals_copy(const struct job_totals *totals);
size_t job_totals_bytes(const struct job_totals *totals);
void job_totals_free(struct job_totals *totals);
void job_totals_add(struct job_totals *totals, const struct job_record *record, const struct job_summary *job);
void job_totals_end(struct job_totals *totals);

/* The deadline of a producer group or a queue whose own `on_time_ns` is this. 0: there is none. */
int64_t job_deadline_ns(const struct scenario *scenario, int64_t own_ns);
/* Whether `jobs.on_time` covers a producer group. A group's own target replaces the shared one. */
bool job_group_is_covered(const struct scenario *scenario, uint32_t group);

enum job_timing { JOB_ON_TIME, JOB_LATE, JOB_UNDECIDED };
enum job_timing job_timing(const struct job_summary *job, int64_t deadline_ns);

struct on_time {          /* of the worst producer group; NAN: there is no deadline, or no job */
    double value;         /* with the undecided jobs as late ones */
    double least, most;   /* that any way to go on would give */
    double without_drain; /* `least`, if the jobs that were done after the end of the load had been late */
    int64_t deadline_ns;
    const struct late_job *example; /* NULL: none */
    bool has_open;                  /* some jobs are undecided. In a scaled run, the bounds also include its error */
};
/* Of one group, or of the covered ones together (ALL_GROUPS). */
struct on_time job_totals_on_time(const struct job_totals *totals, uint32_t group);
struct on_time job_totals_on_time_in(const struct job_totals *totals, uint32_t queue);

/* The mean time in a state, of the succeeded and the open jobs between two quantiles of their lives. NAN: none. */
double job_totals_spent_ns(const struct job_totals *totals, enum job_state state, double from, double to);

#endif
