/* Steers `crashq hunt --swarm` towards marks (coverage points, models/base/marks.h) that it has rarely reached. Half of
 * the seeds draw a new scenario. The others choose a mark, a rare one more often, and draw a relative of the last
 * scenario that hit it.
 *
 * A seed knows only the results of earlier rounds, so the seeds of one round can run in any order and on any number of
 * cores. A guide is plain data, and starts as zeros. */
#ifndef CRASHQ_SEARCH_COVERAGE_GUIDE_H
#define CRASHQ_SEARCH_COVERAGE_GUIDE_H

#include "commands/lab/search/swarm/seed_recipe.h"
#include "models/base/marks.h"

#define GUIDE_ROUND_SEEDS 256

struct guide_mark {
    uint64_t seeds;       /* that hit it */
    struct recipe recipe; /* the last of them that can have relatives */
};

struct guide {
    uint64_t runs;
    struct guide_mark now[MARK_COUNT];
    struct guide_mark before[MARK_COUNT]; /* when the current round began */
};

/* The recipe for a seed of the current round. */
struct recipe guide_recipe(const struct guide *guide, uint64_t seed);
/* Whether a seed whose run has reached these marks tries futures. It is not asked in the first round, which does not
 * know yet what is rare. */
bool guide_branches(const struct guide *guide, uint64_t seed, struct mark_set marks);
/* Adds the result of the next seed: its set of marks, and the number of its events. */
void guide_learn(struct guide *guide, const struct recipe *recipe, struct mark_set marks, uint64_t events);

#endif
