/* Decides whether a queue keeps up with a steady load, and computes `jobs.load` and `jobs.overload`. The scenario gives
 * a lower bound and an estimate for workers and dependencies (steady_load.h). The run can confirm or refute the
 * estimate, and reveals any other bottleneck, such as a slow group of workers, a disk or a link.
 *
 * It follows the age of the oldest job that still waits for its confirm or its first start. Work does not count,
 * because long jobs also pile up in a healthy system until the first ones end. Whatever the bottleneck is, that age
 * grows in proportion to the time under an overload, and stays bounded otherwise. An attempt that a saturated
 * dependency turns away is no start. */
#ifndef CRASHQ_MEASURES_OVERLOAD_H
#define CRASHQ_MEASURES_OVERLOAD_H

#include "analysis/measures/recorder.h"

#define OVERLOAD_RECOVERY_NS (60 * NS_PER_S) /* clients can take this long to return after a fault */
#define FULL_LOAD (1 + 1e-6)                 /* times are whole nanoseconds, so a load of exactly 1 can be rounded up */
/* An excess of 5 % lets the waits grow to 4.8 % of the time, so a queue with far shorter ones keeps up. */
#define SHORT_WAIT_SHARE 0.01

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
