/* Generates whole random scenarios for `crashq hunt --swarm`: cluster, queues, routes, clients and faults. Each
 * scenario uses only some features, and those heavily ("Swarm Testing", Groce et al. 2012).
 *
 * The table of keys gives the ranges (value_range.h). The loader alone decides what is valid: a value that it refuses
 * is drawn again. So a new key takes part without code in this folder. */
#ifndef CRASHQ_SEARCH_SWARM_H
#define CRASHQ_SEARCH_SWARM_H

#include "commands/lab/search/swarm/seed_recipe.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

struct swarm {
    /* A part of a scenario, from scenario_read_tree(). Its values and lists stay as they are. Its queues, exchanges and
     * groups of clients get drawn values for their other keys. */
    const struct tree_node *fixed;
    const char *file;        /* from which it was read */
    const char *const *sets; /* ... and the arguments of --set, or NULL */
};

/* The same recipe always gives the same scenario; its `source` has the drawn and the fixed keys. NULL: nothing that was
 * drawn makes the fixed keys valid. */
struct scenario *swarm_generate(const struct swarm *swarm, const struct recipe *recipe);
/* The same in less time, as scenario_load_bare() gives it. */
struct scenario *swarm_generate_bare(const struct swarm *swarm, const struct recipe *recipe);
/* The same for a small scenario with bounds for the model checker, and without a list of faults. */
struct scenario *swarm_generate_check(const struct swarm *swarm, uint64_t seed);
/* Checks and branches have faults of their own. So a swarm with fixed `faults` has no branches, and by default no
 * checks. */
bool swarm_generates_faults(const struct swarm *swarm);
/* Checks the fixed keys by drawing one scenario, which keeps their seed. NULL: *ret_problems lists their problems, as
 * scenario_load() does. */
struct scenario *swarm_sample(const struct swarm *swarm, GPtrArray **ret_problems);
/* A number of events that a run of this scenario exceeds only if something spins. */
uint64_t swarm_events_max(const struct scenario *scenario);

#endif
