/* The summary of one job, as reports and commands see it. A job is an original message, from when it is due until it
 * has succeeded in every branch, or ends in another way. README.md has the rules, and recorder_watch_jobs() passes on
 * the jobs of a run. */
#ifndef CRASHQ_JOBS_H
#define CRASHQ_JOBS_H

#include "models/base/units.h"
#include "models/contract/broker_io.h"

enum job_state {
    JOB_PUBLISHING, /* until the confirm, or the send without one, or an earlier delivery. Also a stage's result */
    JOB_DELAYED,    /* in a delay queue on the way to its branch */
    JOB_QUEUED,
    JOB_BUFFERED, /* at a consumer, or in the socket of a paused one */
    JOB_CLAIMING, /* its consumer asks the deduplication store, or waits for the claim of another worker */
    JOB_WORKING,
    JOB_CALLING,  /* its worker waits for a dependency */
    JOB_RETRYING, /* after a failed or interrupted attempt, or a dead-lettering, until it is queued or started again */
    JOB_STATES,
};
#define JOB_STATE_NAMES "publishing|delayed|queued|buffered|claiming|working|calling|retrying"

enum job_fate {
    JOB_OPEN, /* it could still succeed when the run ended */
    JOB_SUCCEEDED,
    JOB_LOST,
    JOB_EXPIRED,       /* removed by a TTL, a length limit or a purge */
    JOB_DROPPED,       /* rejected by a consumer, or removed at the delivery limit */
    JOB_DEAD_LETTERED, /* and it cannot return to its branch */
    JOB_REJECTED,      /* by the broker */
    JOB_ABANDONED,     /* by its producer */
    JOB_UNROUTABLE,    /* it reaches no consumer */
};

struct job_summary {
    struct message message; /* only `producer` and `sequence` of the original */
    uint32_t source;        /* its producer group */
    enum job_fate fate;
    uint32_t attempts;        /* the most starts of the work in one branch */
    uint32_t failed_attempts; /* in all branches */
    int64_t due_ns;
    int64_t confirmed_ns, started_ns, done_ns; /* NS_NEVER: did not happen */
    int64_t ended_ns;                          /* `done_ns`; the end of the run if it is open; else its last event */
    int64_t spent_ns[JOB_STATES];              /* along the slowest branch; the sum is ended_ns - due_ns */
};

/* Its life without its own work and its planned delay, or the wait for its confirm if that was longer. */
static inline int64_t job_wait_ns(const struct job_summary *job)
{
    int64_t own_ns = job->spent_ns[JOB_WORKING] + job->spent_ns[JOB_CALLING] + job->spent_ns[JOB_DELAYED];
    int64_t wait_ns = job->ended_ns - job->due_ns - own_ns;
    int64_t confirm_ns = job->confirmed_ns != NS_NEVER ? job->confirmed_ns - job->due_ns : 0;
    return wait_ns > confirm_ns ? wait_ns : confirm_ns;
}

typedef void job_visitor(void *context, const struct job_summary *job);

#endif
