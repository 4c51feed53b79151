/* One measure over the runs of a result. */
#ifndef CRASHQ_RESULT_OVER_RUNS_H
#define CRASHQ_RESULT_OVER_RUNS_H

#include <glib.h>
#include <stdbool.h>

struct json;

struct over_runs {
    double runs, measured, hits; /* all; those with a value; those with a value above 0 */
    double sum, least, most;
    guint64 seed; /* the first one with the value `most` */
};

void over_runs_add(struct over_runs *over, guint64 seed, double value); /* NAN: this run has no value */
bool over_runs_differ(const struct over_runs *over);
double over_runs_mean(const struct over_runs *over); /* over the runs that have a value; NAN: none */
void over_runs_json(struct json *json, const char *key, const struct over_runs *over);

#endif
