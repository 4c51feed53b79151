/* Finds the settings that make the longest wait in a cell of a table of failures as long as it is. */
#ifndef CRASHQ_EXPLAIN_WAIT_CAUSE_H
#define CRASHQ_EXPLAIN_WAIT_CAUSE_H

#include "commands/study/explain/trials/trials.h"

struct wait_cause;

struct wait_question {
    const char *measure;              /* system.longest_wait or system.longest_stop */
    const struct run_result *typical; /* of the experiment */
    double usual_s;                   /* the value without faults */
};

/* Sets `wait_cause` of the explanation, if reruns with other values shorten the wait. */
void experiment_find_wait_cause(struct experiment *experiment, struct wait_question question);
void wait_cause_free(struct wait_cause *cause);
/* Writes the member `cause` if there is one, `until_repair` if most runs were served only after a fault's end, and
 * `waits_in`, the state in which the slowest jobs waited longest. */
void wait_cause_json(struct json *json, const struct experiment *experiment);

#endif
