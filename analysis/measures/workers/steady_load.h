/* Computes from the scenario alone how heavily its steady load uses a queue's workers and their dependencies: the rate
 * times the mean time of a job, divided by the number of workers. Above 1, they cannot keep up.
 *
 * The steady load is what the producers send for as long as a run lasts. That excludes a number of `messages` and a
 * trace, and a rate curve counts with the rate that it keeps. The rate of a closed loop is not known before the run. */
#ifndef CRASHQ_MEASURES_STEADY_LOAD_H
#define CRASHQ_MEASURES_STEADY_LOAD_H

#include "sim/scenario/scenario.h"

struct steady_load {
    double least;    /* a lower bound: only the jobs' own time, and only messages that come straight from a producer */
    double estimate; /* also counts results, dead letters, retries, partitions and the time between two jobs */
    double workers;  /* in all consumer groups of the queue */
};

struct steady_load steady_load_of(const struct scenario *scenario, uint32_t queue);

#endif
