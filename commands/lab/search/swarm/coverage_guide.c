/* Coverage guidance for `crashq hunt --swarm`, as in a fuzzer: half of the seeds mutate an earlier scenario, preferably
 * one that reached rare code. A mark is a coverage point. A recipe is the list of seeds that generates a scenario. */
#include "commands/lab/search/swarm/coverage_guide.h"

#include <string.h>

#include "models/base/draw.h"

/* Long runs hit more marks. Without this bound, their relatives would take most of the time. */
#define PARENT_EVENTS_MAX 40000

#define RARE_ONE_IN 64  /* of the seeds reach a rare mark, at most */
#define BRANCH_ONE_IN 5 /* of the other seeds branch, too, because most rare states have no mark */

/* Marks that fewer than one seed in 200 hits are equally rare, so that one of them cannot take all seeds. */
static uint64_t mark_weight(const struct guide *guide, const struct guide_mark *mark)
{
    uint64_t runs = guide->runs - guide->runs % GUIDE_ROUND_SEEDS;
    return mark->recipe.count == 0 ? 0 : (UINT64_C(1) << 48) / (1 + mark->seeds + runs / 200);
}

struct recipe guide_recipe(const struct guide *guide, uint64_t seed)
{
    struct stream rng;
    stream_seed(&rng, seed, DRAW_PICK, 0);
    if (draw_below(stream_next(&rng), 2) == 0)
        return recipe_of_seed(seed);
    struct recipe recipe = {0};
    uint64_t sum = 0;
    for (unsigned mark = 0; mark < MARK_COUNT; mark++) {
        uint64_t weight = mark_weight(guide, &guide->before[mark]);
        sum += weight;
        if (draw_below(stream_next(&rng), sum) < weight)
            recipe = guide->before[mark].recipe;
    }
    recipe.seeds[recipe.count++] = seed;
    return recipe;
}

bool guide_branches(const struct guide *guide, uint64_t seed, struct mark_set marks)
{
    uint64_t runs = guide->runs - guide->runs % GUIDE_ROUND_SEEDS;
    bool rare = draw_below(draw_keyed(seed, DRAW_PICK, 1, 0), BRANCH_ONE_IN) == 0;
    for (unsigned mark = 0; mark < MARK_COUNT; mark++)
        rare |= mark_set_has(marks, mark) && guide->before[mark].seeds <= runs / RARE_ONE_IN;
    return rare;
}

void guide_learn(struct guide *guide, const struct recipe *recipe, struct mark_set marks, uint64_t events)
{
    for (unsigned number = 0; number < MARK_COUNT; number++) {
        struct guide_mark *mark = &guide->now[number];
        if (!mark_set_has(marks, number))
            continue;
        mark->seeds++;
        if (recipe->count < RECIPE_SEEDS_MAX && (events <= PARENT_EVENTS_MAX || mark->recipe.count == 0))
            mark->recipe = *recipe;
    }
    if (++guide->runs % GUIDE_ROUND_SEEDS == 0)
        memcpy(guide->before, guide->now, sizeof guide->before);
}
