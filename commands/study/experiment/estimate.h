/* Estimates of measures over the runs of an experiment, with their 95 % intervals. */
#ifndef CRASHQ_ESTIMATE_H
#define CRASHQ_ESTIMATE_H

#include "analysis/statistics/statistics.h"
#include "commands/study/experiment/experiment.h"

struct json; /* analysis/result/json.h, whose names collide with those of json-c */

/* The measures that reports show (char*, ends with NULL): first those in `expect`, which are *ret_expected, then the
 * usual ones. Lists such as failover.recovery are omitted. Free it with g_strfreev(). */
char **estimate_paths(const GPtrArray *experiments, guint *ret_expected);
struct interval estimate_interval(const struct experiment *experiment, const char *path);
void estimate_json(struct json *json, const char *key, const struct interval *interval);
/* The intervals of one experiment with several runs. Nothing for a single run. */
void estimate_json_all(struct json *json, const struct experiment *experiment);

/* harm_json.c: the amount of harm_kinds[kind] in a run, or NAN; the member `harm`, with each harm that occurred or was
 * not measured. */
double run_harm(const struct scenario *scenario, const struct run_result *run, size_t kind);
void harm_json(struct json *json, const struct experiment *experiment);

/* Whether --precision applies to one of the scenarios. False: an error was printed. */
gboolean estimate_possible(const GPtrArray *scenarios);
struct estimate_widest {
    char *path; /* NULL: `expect` has no measure with a value. Free it with g_free() */
    const struct experiment *experiment;
    double share; /* the half-width relative to the mean or median; INFINITY: there is none */
};
/* The widest interval of the measures in `expect`. */
struct estimate_widest estimate_widest(const GPtrArray *experiments);
/* Writes the member `precision`, unless `wanted` is 0. */
void precision_json(struct json *json, const GPtrArray *experiments, double wanted);

#endif
