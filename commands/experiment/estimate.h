/* Estimates of measures over the runs of an experiment, with their 95 % intervals. */
#ifndef CRASHQ_ESTIMATE_H
#define CRASHQ_ESTIMATE_H

#include "analysis/statistics/statistics.h"
#include "commands/experiment/experiment.h"

struct json; /* analysis/result/json.h, whose names collide with those of json-c */

/* The measures that reports show (char*, ends with NULL): first those in `expect`, which are *ret_expected, then the
 * usual ones. Lists such as failover.recovery are omitted. Free it with g_strfreev(). */
char **estimate_paths(const GPtrArray *experiments, guint *ret_expected);
struct interval estimate_interval(const struct experiment *experiment, const char *path);
/* MEASURE_NULL: no run has a value. */
enum measure_unit estimate_unit(const GPtrArray *experiments, const char *path);
/* Explains the notation of intervals in tables. */
void estimate_legend(gboolean some_are_bare);
void estimate_json(struct json *json, const char *key, const struct interval *interval);
/* The intervals of one experiment with several runs. Nothing for a single run. */
void estimate_table(const struct experiment *experiment, const struct request *request);
void estimate_json_all(struct json *json, const struct experiment *experiment);

/* The half-width relative to the mean or median. INFINITY: too few runs for an interval, or the value is 0. */
double estimate_share(const struct interval *interval);

/* Whether --precision applies to one of the scenarios. False: an error was printed. */
gboolean estimate_possible(const GPtrArray *scenarios);
struct estimate_widest {
    char *path; /* NULL: `expect` has no measure with a value. Free it with g_free() */
    const struct experiment *experiment;
    double share; /* estimate_share() */
};
/* The widest interval of the measures in `expect`. */
struct estimate_widest estimate_widest(const GPtrArray *experiments);
/* Prints whether --precision was reached, if it was given. */
void estimate_precision(const GPtrArray *experiments, const struct request *request);

#endif
