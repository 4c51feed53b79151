/* Lets `crashq hunt --swarm` branch a run (the trunk) at its rare states into short continuations (futures). Many bugs
 * do harm only if further faults follow within milliseconds, which faults at random times seldom do.
 *
 * A future has a few faults just after its moment, and then the load phase ends, so that all messages are read back.
 * The stem is the trunk with the faults of all futures. It runs to each moment, is saved there, and is restored for
 * each future. A future has no measures, and its promises allow for the faults of all the others. So it decides
 * nothing: if it breaks a property, its ordinary scenario runs from the start, and only that run can fail the seed. */
#ifndef CRASHQ_SEARCH_BRANCHES_H
#define CRASHQ_SEARCH_BRANCHES_H

#include "commands/lab/search/swarm/swarm.h"
#include "sim/run/simulator.h"

struct future {
    int64_t moment_ns;
    struct run_branch branch; /* of the stem */
};

struct branches {
    const struct swarm *swarm;
    const struct scenario *trunk;
    struct scenario *stem;
    GArray *futures; /* struct future, by their moments */
};

/* ---- generate_branches.c ---- */

/* The result depends only on the trunk, which it borrows, and on the `sorts` of its run. NULL: there is no future. */
struct branches *branches_generate(const struct swarm *swarm, const struct world_shape *trunk,
                                   const struct step_sorts *sorts);
void branches_free(struct branches *branches);
/* The ordinary scenario of a future, with its `source`. NULL: the fixed keys forbid it. */
struct scenario *future_scenario(const struct branches *branches, guint number);

/* ---- branches.c ---- */

struct branching {
    guint64 futures, events; /* without the events of the stem, which repeat those of the trunk */
    struct mark_set marks;
    guint failed; /* 1 + the number of the future for which `fails` was true; 0: none */
};

/* Tries the futures until `fails` is true for the scenario of a suspicious one. */
struct branching branches_try(const struct branches *branches, bool (*fails)(void *context, const struct scenario *),
                              void *context);
/* The scenario of a future of this trunk, which is run again for it. NULL: there is no such future. */
struct scenario *future_generate(const struct swarm *swarm, const struct scenario *trunk, guint number);

#endif
