/* `crashq tune --faults` with --vary chooses the best candidate that passes under every failure: by the goal under its
 * worst failure, and then by the fewest nodes and workers.
 *
 * It gives the answer of the full table with fewer runs. Every candidate begins with one seed of each failure. After
 * that, only the candidate that could still be the best gets more runs, until it fails or has had all of them. */
#ifndef CRASHQ_TUNE_CHOICE_H
#define CRASHQ_TUNE_CHOICE_H

#include "commands/study/experiment/experiment.h"

/* `variants` are the candidates of `base`. Returns the text of result.json; NULL: interrupted. */
char *choice_run(const struct scenario *base, const GPtrArray *variants, const struct request *request,
                 struct survey_goal goal, int *ret_status);
/* The mean or median of the goal in a cell, negated if more is better. INFINITY: it is unknown or only a bound. */
double goal_score(const struct experiment *cell, struct survey_goal goal);

#endif
