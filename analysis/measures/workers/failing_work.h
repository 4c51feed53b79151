/* Finds the stops in which workers were busy but achieved nothing, because their attempts failed or hung. To the
 * broker, such a worker is working, so `outage.processing` misses them. They are measured only with dependencies.
 *
 * The calls from one queue to one dependency can stop on their own. Each group of a log counts as a queue. They stop:
 *
 *   - for as long as the dependency is down or paused, if one of them meets that;
 *   - while they fail or hang at a dependency that is saturated or slowed, and none succeeds. A busy dependency makes
 *     calls wait or fail now and then, so this must last longer than `outage.deadline` and the longest normal job.
 *
 * The second rule also applies to attempts that time out because a fault has frozen or slowed their worker. */
#ifndef CRASHQ_MEASURES_FAILING_WORK_H
#define CRASHQ_MEASURES_FAILING_WORK_H

#include "analysis/measures/censoring.h"

enum trouble { TROUBLE_DOWN, TROUBLE_PAUSED, TROUBLE_BUSY, TROUBLES }; /* as in dependencies.*.longest_stop */

struct dependency_health {
    int32_t halts, slowdowns; /* active faults */
    bool has_line;
    bool repeats;              /* the fault that began `halted` does */
    enum trouble halt;         /* how `halted` began */
    struct time_span halted;   /* the latest period in which it was down or paused */
    struct time_span impaired; /* ... or slowed or saturated */
    int64_t longest_ns[TROUBLES];
};

struct call_flow { /* from the workers that share the jobs of a queue, to one dependency */
    uint32_t open;
    struct time_span calling; /* the latest period with open calls */
    int64_t succeeded_ns;
    struct time_span failing; /* from the first to the last failure since then; NO_SPAN: none */
};

struct worker_call {
    uint32_t team;       /* the first consumer group with which it shares its jobs */
    uint32_t dependency; /* of its open call; `own_work`: none */
    int64_t since_ns;
};

struct queue_work {
    int64_t patience_ns; /* how long calls may fail or hang at a busy dependency */
    GArray *stops;       /* united */
    unsigned censored;   /* the bits of enum censor_reason */
    int64_t censored_ns; /* they apply unless another stop was longer than this */
    uint64_t given_up;
};

struct failing_work {
    const struct scenario *scenario;
    uint32_t own_work; /* the index behind the dependencies. It stands for the work before a call */
    uint32_t clients;
    uint64_t given_up;
    struct dependency_health *dependencies;
    struct call_flow *flows;     /* by team, then by dependency */
    struct worker_call *workers; /* by client */
    struct queue_work *queues;
};

/* The first two return NULL if there are no dependencies. The recorder must have its clients and thresholds. */
struct failing_work *failing_work_new(const struct recorder *recorder);
struct failing_work *failing_work_copy(const struct failing_work *work);
void failing_work_free(struct failing_work *work);

void failing_work_event(const struct recorder *recorder, const struct history_event *event);
void failing_work_job(struct failing_work *work, const struct job_record *record, const struct job_summary *job);
void failing_work_end(const struct recorder *recorder);

/* ---- work_outages.c ---- */

/* After failing_work_end(), for each queue: joins its stops and unserved jobs with its delivery `outages`, and with the
 * standstills that stops_settle() is about to consume. */
void work_outages_join(const struct recorder *recorder, uint32_t queue, const GArray *outages, const GArray *faults);
/* The longest outages of all queues together, or the stops within them. The list is empty if there are neither
 * dependencies nor periods with unserved jobs. The caller frees it. */
struct outages work_periods_listed(const struct recorder *recorder, bool stops);

double measured_work_outage(const struct measured_run *run);
double measured_work_uptime(const struct measured_run *run);
double measured_work_requests(const struct measured_run *run);
double measured_dependency_stop(const struct measured_run *run);
/* Why the end of the run may have cut such a stop short: the bits of enum censor_reason. */
unsigned work_censoring(const struct measured_run *run);

#endif
