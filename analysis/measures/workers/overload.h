/* Decides whether a steady load exceeds what a queue's workers finish, and computes `jobs.load` and `jobs.overload`.
 * The scenario gives a lower bound and an estimate (steady_load.h). The run can confirm or refute the estimate, and
 * reveals the bottlenecks that it lacks.
 *
 * It counts the jobs that come due and the jobs that a worker starts for the first time. Starts are compared, because
 * long jobs also pile up in a healthy system until the first ones end. A queue is overloaded if its waiting jobs grow
 * in each quarter of a time without faults, and in all by more than chance explains. An attempt that a saturated
 * dependency turns away is no start. */
#ifndef CRASHQ_MEASURES_OVERLOAD_H
#define CRASHQ_MEASURES_OVERLOAD_H

#include "analysis/measures/recorder.h"

#define OVERLOAD_RECOVERY_NS (60 * NS_PER_S) /* clients can take this long to return after a fault */
#define FULL_LOAD (1 + 1e-6)                 /* times are whole nanoseconds, so a load of exactly 1 can be rounded up */

/* False if the load or the number of workers changes by design, or if the broker or the program is real. */
bool overload_is_observable(const struct scenario *scenario);
/* The first two return NULL if it is not observable. */
struct overload *overload_new(const struct scenario *scenario);
struct overload *overload_copy(const struct overload *overload);                   /* free both with g_free() */
void overload_fault(struct overload *overload, const struct history_event *event); /* begins or ends */
void overload_job(struct overload *overload, const struct job_record *record, const struct job_summary *job);

double measured_load(const struct measured_run *run);
double measured_queue_load(const struct measured_run *run);
double measured_overload(const struct measured_run *run);
double measured_queue_overload(const struct measured_run *run);

#endif
