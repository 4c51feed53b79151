/* The scorecard for each part of a system, such as a producer group. It is the member `breakdown` next to `scorecard`,
 * with a list of parts for each kind. Each value estimates the measure SOURCE.NAME.PATH over all runs. */
#ifndef CRASHQ_BREAKDOWN_H
#define CRASHQ_BREAKDOWN_H

#include "sim/scenario/measure.h"

enum {
    BREAKDOWN_STAGES = 1, /* the queues of a pipeline. Their latency is the time in that stage */
    BREAKDOWN_AUTOSCALED = 3,
    BREAKDOWN_GROUPS,  /* if some compete for a queue, and there are no job settings */
    BREAKDOWN_WORKERS, /* this list and the next one exist only with job settings */
};

static const struct breakdown_kind {
    const char *key, *head;
    const char *source, *marker; /* a part is listed if the measure SOURCE.NAME.MARKER has a value */
    bool always_shown;           /* otherwise only if its parts differ */
} breakdown_kinds[] = {
    {"producers", "producer", "producers", "messages.attempted", false},
    {"stages", "stage", "queues", "messages.attempted", true},
    {"partitions", "partition", "partitions", "messages.attempted", false},
    {"consumers", "autoscaled", "consumers", "peak_workers", true},
    {"groups", "consumer", "consumers", "busy_share", true},
    {"workers", "consumer", "consumers", "utilisation", true},
    {"dependencies", "dependency", "dependencies", "wasted_calls", true},
};

/* The first column is the total that the other counts are shares of. */
static const struct breakdown_column {
    const char *key, *head, *path;
    enum measure_unit unit;
} breakdown_columns[] = {
    {"messages", "messages", "messages.attempted", MEASURE_COUNT},
    {"lost", "lost", "messages.lost_total", MEASURE_COUNT},
    {"duplicated", "duplicated", "messages.duplicated", MEASURE_COUNT},
    {"failed_publishes", "failed", "messages.failed", MEASURE_COUNT},
    {"unfinished", "unfinished", "messages.pending", MEASURE_COUNT},
    {"wait_mean", "mean time to delivery", "latency.delivery.mean", MEASURE_SECONDS},
    {"completion_median", "median latency", "latency.completion.p50", MEASURE_SECONDS},
    {"completion_p99", "p99", "latency.completion.p99", MEASURE_SECONDS},
    {"peak_workers", "peak workers", "peak_workers", MEASURE_COUNT},
    {"worker_time", "worker time", "worker_time", MEASURE_SECONDS},
    {"interrupted_jobs", "interrupted jobs", "interrupted_jobs", MEASURE_COUNT},
    {"on_time", "on time", ON_TIME_PATH, MEASURE_SHARE},
    {"work_share", "share of jobs", "work_share", MEASURE_SHARE},
    {"busy_share", "utilisation", "busy_share", MEASURE_SHARE},
    {"utilisation", "utilisation", "utilisation", MEASURE_SHARE},
    {"timeouts", "timeouts", "failed_attempts.timeout", MEASURE_COUNT},
    {"call_failures", "failed calls", "failed_attempts.call", MEASURE_COUNT},
    {"rejections", "rejections", "failed_attempts.rejection", MEASURE_COUNT},
    {"calls", "calls", "calls", MEASURE_COUNT},
    {"failed_calls", "failed", "failed_calls", MEASURE_COUNT},
    {"wasted_calls", "wasted", "wasted_calls", MEASURE_COUNT},
    {"length_max", "peak line", "length_max", MEASURE_COUNT},
};

/* Further fields of a stage, which are printed in place of the column at the same position. They count each job once,
 * and their times do not overlap. */
static const struct breakdown_column stage_columns[sizeof breakdown_columns / sizeof *breakdown_columns] = {
    [0] = {"jobs", "jobs", "jobs.count", MEASURE_COUNT},
    [5] = {"stage_time_mean", "mean time", "jobs.stage_time.mean", MEASURE_SECONDS},
    [6] = {"stage_time_median", "median", "jobs.stage_time.p50", MEASURE_SECONDS},
    [7] = {"stage_time_p99", "p99", "jobs.stage_time.p99", MEASURE_SECONDS},
};

#endif
