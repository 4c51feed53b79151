/* Measures how many workers an autoscaled consumer group runs, and for how long. */
#ifndef CRASHQ_MEASURES_WORKERS_H
#define CRASHQ_MEASURES_WORKERS_H

#include "analysis/measures/recorder.h"

struct worker_usage {
    uint32_t down, peak, interrupted;
    int64_t changed_ns;
    double total_s; /* within the load phase */
};

/* Takes OBSERVE_STARTED and OBSERVE_CRASHED of any actor. */
void workers_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
double measured_interrupted_jobs(const struct measured_run *run);
double measured_peak_workers(const struct measured_run *run);
double measured_worker_time(const struct measured_run *run);

#endif
