/* A recipe is the list of seeds from which `crashq hunt --swarm` generates a scenario. The first seed makes all random
 * decisions. Each later one remakes about an eighth of them, and so mutates the scenario. The last seed is also that of
 * the run. */
#ifndef CRASHQ_SEARCH_SEED_RECIPE_H
#define CRASHQ_SEARCH_SEED_RECIPE_H

#include <stdbool.h>
#include <stdint.h>

#define RECIPE_SEEDS_MAX 8

struct recipe {
    uint64_t seeds[RECIPE_SEEDS_MAX];
    uint32_t count; /* 0: no recipe */
};

static inline struct recipe recipe_of_seed(uint64_t seed)
{
    return (struct recipe){.seeds = {seed}, .count = 1};
}

/* The seed that makes a decision, which any digest can identify. */
uint64_t recipe_decider(const struct recipe *recipe, uint64_t decision);
/* "17 402 911". The caller frees it. */
char *recipe_text(const struct recipe *recipe);
bool recipe_read(const char *text, struct recipe *ret);

#endif
