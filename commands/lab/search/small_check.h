/* The checks of a swarm: the model checker on a small drawn scenario, up to a number of states. They find bugs that
 * need one fault at one exact moment, which random times seldom hit.
 *
 * A check uses one thread and no clock, so its result depends only on its scenario. It searches as `crashq check` does,
 * and that command repeats it. */
#ifndef CRASHQ_SEARCH_SMALL_CHECK_H
#define CRASHQ_SEARCH_SMALL_CHECK_H

#include "commands/cli/door.h"
#include "commands/lab/check/door.h"

/* A scenario can permit more, but a seed must end. */
#define SMALL_CHECK_STATES_MAX 1000000

struct small_check {
    struct checked checked;
    char *cause; /* "durability broken in the model checker"; NULL: nothing failed */
    bool interrupted;
};

/* Ends after about `states_max` states, or at the scenario's own limit. The scenario is borrowed. NULL: it is too large
 * to check, or the run before the check has stopped. */
struct small_check *small_check_run(const struct scenario *scenario, guint64 states_max);
/* The way to its failure; NULL: there is none. */
const struct check_trace *small_check_trace(const struct small_check *check);
void small_check_free(struct small_check *check);

/* Reduces the scenario of a check that has failed, and writes the result of its check to a folder. The `fixed` keys
 * stay. False: an error was printed. */
gboolean small_check_reduce(const struct scenario *scenario, const struct tree_node *fixed, guint jobs,
                            const struct output_options *output);

#endif
