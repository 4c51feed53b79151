/* Measures attempts and calls: how they end, how busy they keep workers and dependencies, and whether repeated attempts
 * sustain a storm. Only a scenario with job settings has these measures, but one in which several groups compete for a
 * queue also has their shares of the work. */
#ifndef CRASHQ_MEASURES_ATTEMPT_USAGE_H
#define CRASHQ_MEASURES_ATTEMPT_USAGE_H

#include "analysis/measures/recorder.h"

/* The load phase after the warm-up has equal windows, numbered from 1. The warm-up is window 0, and the drain is the
 * last one. */
enum { USAGE_WINDOWS = 64, USAGE_SLOTS = USAGE_WINDOWS + 2 };

enum usage_counter {
    /* Levels, summed over time in ns: */
    USAGE_BUSY,      /* workers that have a job, or calls in service */
    USAGE_REPEATING, /* workers whose job was started before */
    USAGE_DOWN,      /* workers that do not run */
    USAGE_WAITING,   /* calls in line */
    USAGE_LEVELS,
    /* Counts: */
    USAGE_BEGUN = USAGE_LEVELS, /* attempts, or calls */
    USAGE_TIMED_OUT,
    USAGE_CALL_FAILED,
    USAGE_REJECTED,
    USAGE_REFUSED, /* jobs whose last attempt was rejected */
    USAGE_ANSWERED,
    USAGE_WASTED,
    USAGE_DUE, /* jobs. Only the first consumer group of a queue has this and the next one */
    USAGE_WORKED,
    USAGE_COUNTERS,
};

struct usage { /* of a consumer group or a dependency */
    int64_t since_ns;
    int64_t levels[USAGE_LEVELS];
    int64_t open, waiting_max; /* calls */
    double sums[USAGE_SLOTS][USAGE_COUNTERS];
};

struct attempt_usage {
    const struct scenario *scenario;
    int64_t window_ns;
    uint32_t window;      /* the present one */
    uint32_t calm;        /* the first one after the last fault of the load phase */
    int32_t faults;       /* active ones */
    struct usage *groups; /* by consumer group, followed by the dependencies */
    struct usage *dependencies;
    uint8_t *workers; /* by actor: a bit for each level that it counts in */
    uint32_t actors;
};

/* The first two return NULL for any other scenario. */
struct attempt_usage *attempt_usage_new(const struct scenario *scenario, uint32_t actors);
struct attempt_usage *attempt_usage_copy(const struct attempt_usage *usage);
void attempt_usage_free(struct attempt_usage *usage);
/* Takes any event, before the rest of the recorder. */
void attempt_usage_event(const struct recorder *recorder, const struct history_event *event);
void attempt_usage_job(struct attempt_usage *usage, const struct job_record *job); /* once for each job */
/* Over the windows from `first` to `last`. */
double usage_sum(const struct usage *usage, enum usage_counter counter, uint32_t first, uint32_t last);

double measured_worker_utilisation(const struct measured_run *run);
double measured_busy_share(const struct measured_run *run);
double measured_work_share(const struct measured_run *run);
double measured_repeat_share(const struct measured_run *run);
double measured_failed_attempts(const struct measured_run *run);
double measured_dependency_utilisation(const struct measured_run *run);
double measured_calls(const struct measured_run *run);
double measured_saturation(const struct measured_run *run);
double measured_storm_count(const struct measured_run *run); /* storm.c */
double measured_storm_share(const struct measured_run *run);
double measured_storm_work(const struct measured_run *run);

#endif
