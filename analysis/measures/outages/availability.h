/* Availability of publishing or of delivery, for one queue or several.
 *
 * Time is divided into windows. A request belongs to the window of its intended time and succeeds if it is answered
 * within the deadline. A window is up if the share of successful requests reaches the threshold in each queue, so that
 * a busy queue does not hide the outage of another one. */
#ifndef CRASHQ_AVAILABILITY_H
#define CRASHQ_AVAILABILITY_H

#include <glib.h>

#include "analysis/measures/measures.h"

struct availability;
/* The last window ends with the load phase at `end_ns`, and includes a request of exactly that time. */
struct availability *availability_new(int64_t window_ns, uint32_t threshold_ppm, int64_t deadline_ns, int64_t end_ns);
void availability_free(struct availability *availability);
/* Each request is reported as an attempt, and later as an answer or a failure. Requests that are still unanswered at
 * the end of the run are failures. */
void availability_attempt(struct availability *availability, int64_t intended_ns);
/* Returns whether the answer met the deadline. */
bool availability_answer(struct availability *availability, int64_t intended_ns, int64_t latency_ns);
void availability_failure(struct availability *availability, int64_t intended_ns);
/* Outages that begin from now on have this cause. Times must not decrease. */
void availability_cause(struct availability *availability, int64_t now_ns, struct cause cause);

/* Sets the cause of an outage from the faults that were active when it began. */
void availability_blame(const struct availability *availability, struct outage *outage);

/* A pipeline has one request per stage for each original. The total of several queues counts the original only once, as
 * failed if any stage failed. This marks an attempt as belonging to a later stage. */
void availability_mark_inner(struct availability *availability);
/* Marks a failure whose original has already failed. */
void availability_mark_repeated(struct availability *availability);

struct availability_report {
    uint64_t attempted, succeeded;
    double requests; /* share of successful requests; NAN: there were none */
    double time;     /* share of windows that are up; NAN: no window had requests */
    /* lowest success share in any period of that length (Hauer et al., NSDI 2020); NAN: the run is shorter */
    double worst_second, worst_minute, worst_hour;
    double nines;                        /* -log10(1 - requests); NAN: no request failed */
    double mttf_s, mttr_s, max_outage_s; /* up time per failure, mean and longest outage; NAN: none (max_outage_s: 0) */
    GArray *outages;                     /* struct outage; owned by the caller */
};
/* Of the requests to all of these queues. They must have the same settings. */
void availability_judge(const struct availability *const *queues, size_t count, struct availability_report *ret_report);

#endif
