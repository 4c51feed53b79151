/* `crashq tune` without --vary: chooses the aim of the survey (explain/fixes/survey.h), and adds the cause of
 * today's value. With neither a goal nor expectations, there is a survey each for availability, loss and latency. With
 * --faults, a survey uses the failure that is worst for its aim. */
#ifndef CRASHQ_TUNE_SURVEYS_H
#define CRASHQ_TUNE_SURVEYS_H

#include "commands/study/experiment/experiment.h"

/* With --faults, the points of the scenario are its failures. Returns the text of result.json; NULL: interrupted. */
char *surveys_run(const struct scenario *scenario, const struct request *request, struct survey_goal goal,
                  int *ret_status);

#endif
