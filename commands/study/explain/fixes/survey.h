/* `crashq tune` without candidates: shows which settings matter for a goal, or else for the scenario's expectations. */
#ifndef CRASHQ_EXPLAIN_SURVEY_H
#define CRASHQ_EXPLAIN_SURVEY_H

#include "commands/study/runs/runs.h"

struct survey_goal {
    const char *path; /* NULL: the first expectation that fails, or else the first one */
    bool maximize;
};

/* Returns the text of result.json, or NULL after an interrupt. The caller frees it. */
char *survey_run(const struct scenario *scenario, const struct request *request, struct survey_goal goal,
                 int *ret_status);

#endif
