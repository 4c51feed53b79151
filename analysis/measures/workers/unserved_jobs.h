/* Measures service from the job records alone, as a backstop for the outage code, which follows messages at the broker.
 *
 * A job is served if it succeeds, and meets `measures.deadline` if the user has set that. Availability is at most the
 * served share of the worst producer group. An outage lasts while an unserved job waits, or while jobs fail in a row.
 *
 * A job is doubtful if the run cannot tell whether the user would call it served. The doubts change no availability and
 * no outage. They have measures of their own, which keep an expectation from passing (expect_backstop.h).
 *
 * Poison messages are bad requests, so they count as served. So does a fate that another expectation permits. */
#ifndef CRASHQ_MEASURES_UNSERVED_JOBS_H
#define CRASHQ_MEASURES_UNSERVED_JOBS_H

#include "analysis/measures/recorder.h"

enum shortfall {
    /* The doubts, in the order of DOUBT_NAMES: */
    DOUBT_WAITING, /* it waited long, and there is no deadline */
    DOUBT_DEAD_LETTERED,
    DOUBT_UNCONSUMED, /* no consumer reads its queues */
    DOUBTS,
    UNSERVED_PUBLISH = DOUBTS, /* the broker never accepted it */
    UNSERVED_WORK,             /* it failed afterwards, or missed the deadline */
    SHORTFALLS,
};
#define DOUBT_NAMES "waiting|dead_lettered|unconsumed"

/* The recorder must have its thresholds. */
struct unserved_jobs *unserved_jobs_new(const struct recorder *recorder);
struct unserved_jobs *unserved_jobs_copy(const struct unserved_jobs *jobs);
void unserved_jobs_free(struct unserved_jobs *jobs);
void unserved_jobs_add(const struct recorder *recorder, const struct job_record *record, const struct job_summary *job);

/* After the last job: adds the queue's periods with this shortfall to the united list `outages`. The stops among
 * them also go into `*standstills`, which can be NULL at first, unless `standstills` is NULL. */
void unserved_periods_join(const struct recorder *recorder, uint32_t queue, enum shortfall kind, GArray *outages,
                           GArray **standstills);

struct queue_range {
    uint32_t first, end;
};
/* The queue that a measure is about, or all of them, including the one for messages without a queue. */
struct queue_range measured_queue_range(const struct measured_run *run);

/* The share of the jobs with this shortfall: in the measured queue, or else in the worst producer group. */
double unserved_share(const struct measured_run *run, enum shortfall kind);

double measured_doubtful_share(const struct measured_run *run);
double measured_doubtful_outage(const struct measured_run *run);

#endif
