/* Reports the limits that held work back (sim/run/limits.h). A real limit is named as an explanation only if the same
 * seed is clearly faster without it. */
#ifndef CRASHQ_EXPERIMENT_LIMITING_H
#define CRASHQ_EXPERIMENT_LIMITING_H

#include <glib.h>
#include <stdbool.h>

struct experiment;
struct json;
struct limit_row;
struct run_result;
struct trials;

struct limiting {                /* the limit that explains an outage or a latency of an experiment */
    const struct limit_row *row; /* NULL: none does */
    const char *measure;
    guint64 seed;
    double with, without;            /* its values in this seed */
    const struct run_result *lifted; /* the run without the limit, until trials_clear() */
    bool searched;
    guint untested; /* bit per limit that often held work back, but whose rerun did not fit the budget */
};

/* It needs at most two reruns. */
struct limiting limiting_find(struct trials *trials, const struct experiment *experiment);
/* Sets `limiting` in its explanation. A further call does nothing. */
void experiment_find_limit(struct experiment *experiment);
/* The same for the few experiments of a comparison or a sweep in which limits held work back longest. */
void experiments_find_limits(const GPtrArray *experiments);
/* Writes the member `limits`, unless no limit held work back, and `partitions_scanned` if a log has more. */
void limits_json(struct json *json, const struct experiment *experiment);

#endif
