/* Estimates the downtime and the losses of a long period, such as a year, for `run`, `compare` and `tune` of a scenario
 * with `horizon`. It simulates only a sample of episodes, each from a failure until the system has recovered.
 * analysis/statistics/episodes.h draws and weights them. */
#ifndef CRASHQ_STUDY_HORIZON_H
#define CRASHQ_STUDY_HORIZON_H

#include "analysis/text/period_rows.h"
#include "commands/study/experiment/experiment.h"

struct horizon_goal {    /* of `tune` */
    const char *written; /* a varied path or a measure; NULL: the fewest nodes */
    bool maximize;
    char **refusals; /* by point: why the real broker does not accept it, or NULL */
};

struct horizon_study {
    const char *command;
    const struct request *request;
    struct resume *resume;           /* with its `base` */
    const GPtrArray *variants;       /* struct scenario; each of their points gets an estimate */
    const struct horizon_goal *goal; /* NULL: nothing is chosen */
};

/* Whether the scenario or one of its points has a horizon. */
bool horizon_is_asked(const struct scenario *scenario);
/* A struct scenario_problem for each thing that an estimate cannot handle, in those of the scenarios and their points
 * that have a horizon. `sets` are those of the loader. The caller frees the array. */
GPtrArray *horizon_problems(const GPtrArray *scenarios, const char *const *sets);
/* Estimates, prints the answer, and writes the result. Returns the exit status. */
int horizon_run(const struct horizon_study *study, const char *directory);

#endif
