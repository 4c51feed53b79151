/* Looks for settings with which a failing scenario passes, and tests them in trials. */
#ifndef CRASHQ_EXPLAIN_FIX_SEARCH_H
#define CRASHQ_EXPLAIN_FIX_SEARCH_H

#include "commands/study/explain/trials/trials.h"

struct seed_counts { /* of a command */
    guint64 first, runs, failed;
};

/* `counts` is NULL unless the experiment has only some runs of its command. `trials` needs its budget. NULL: the
 * failure is none that settings could fix. */
struct fix *fix_find(struct trials *trials, const struct experiment *experiment, const struct seed_counts *counts);
/* See moves.h. NULL: there is no fix, or no search. */
GPtrArray *fix_plan(const struct fix *fix);
void fix_free(struct fix *fix);
/* Writes the member `fix_search`, and `fix` if a change has passed all trials. Nothing for NULL. */
void fix_json(struct json *json, const struct fix *fix);

#endif
