/* The cause of a failure, by which `hunt` groups runs and `shrink` recognises them: the property, the expectation or
 * the CHECK in the code that failed, and the action of the last fault that began before. Faults of clients count only
 * if no node was hit. */
#ifndef CRASHQ_FAILURE_H
#define CRASHQ_FAILURE_H

#include "commands/study/experiment/door.h"

struct failure {
    const char *property; /* the name of the broken property; NULL: an expectation or a CHECK failed */
    char *expectation;    /* as written, such as "lost = 0" */
    char *check;          /* see run_stopped() */
    gboolean promised;    /* the property was promised; otherwise it is a finding */
    const char *action;   /* such as "power-off"; NULL: no fault began before */
    int64_t broke_ns;
};

/* A shape for runs whose failures are wanted. Its oracle judges all properties after a violation, so the time of a loss
 * is known even if another property broke before. */
struct world_shape *failure_shape(const struct scenario *scenario);
/* Finds the first cause of a run: a promised property, otherwise a CHECK that ended it, otherwise an expectation,
 * otherwise, with `findings`, any property. False: there is none. */
gboolean failure_find(const struct world_shape *shape, const struct run_result *result, gboolean findings,
                      struct failure *ret);
/* Whether a run failed for the same cause, perhaps among others. A promise must still be one. *ret_broke_ns is the
 * time. */
gboolean failure_repeats(const struct failure *failure, const struct world_shape *shape,
                         const struct run_result *result, int64_t *ret_broke_ns);
/* "lost = 0 failed after power-off"; free it with g_free(). */
char *failure_text(const struct failure *failure);
void failure_clear(struct failure *failure);

#endif
