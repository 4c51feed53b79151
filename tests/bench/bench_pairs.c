/* Which pairs of settings and faults the swarm combines.
 *
 * A feature is a key that a drawn scenario has, with its value if that is a word. Five nodes are a feature too, and so
 * is a partial cut, behind which a third node still reaches both sides.
 *
 * Usage: bench_pairs [SEEDS]. It also lists the pairs that it never saw, some of which the loader refuses. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/engine/engine.h"
#include "commands/lab/search/swarm/swarm.h"
#include "models/base/check.h"
#include "sim/scenario/keys/keys.h"

enum { FEATURES_MAX = 1024, OFTEN = 10 };

struct census {
    GPtrArray *names;
    GHashTable *numbers; /* name -> 1 + its index */
    bool present[FEATURES_MAX];
    uint32_t together[FEATURES_MAX][FEATURES_MAX];
};

static void feature_note(struct census *census, const char *name)
{
    if (!g_hash_table_contains(census->numbers, name)) {
        CHECK(census->names->len < FEATURES_MAX);
        g_ptr_array_add(census->names, g_strdup(name));
        g_hash_table_insert(census->numbers, g_strdup(name), GUINT_TO_POINTER(census->names->len));
    }
    census->present[GPOINTER_TO_UINT(g_hash_table_lookup(census->numbers, name)) - 1] = true;
}

static void keys_note(struct census *census, enum key_place place, const struct tree_node *map);

static void value_note(struct census *census, const struct key *key, const struct tree_node *value)
{
    bool named = key->shape == KEY_NAMED;
    if (value->kind == TREE_MAP && !named && key->inner != IN_SCENARIO)
        keys_note(census, key->inner, value);
    else if (value->kind != TREE_TEXT && key->inner != IN_SCENARIO)
        for (guint i = named; i < value->items->len; i += 1U + named)
            keys_note(census, key->inner, value->items->pdata[i]);
}

static void keys_note(struct census *census, enum key_place place, const struct tree_node *map)
{
    for (guint i = 0; map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct tree_node *name = map->items->pdata[i], *value = map->items->pdata[i + 1];
        const struct key *key = key_find(place, name->text);
        bool word = key != NULL && value->kind == TREE_TEXT && (key->shape == KEY_WORD || key->shape == KEY_BOOL);
        g_autofree char *feature =
            g_strconcat(key_place_name(place), ": ", name->text, word ? "=" : "", word ? value->text : "", NULL);
        feature_note(census, feature);
        if (key != NULL)
            value_note(census, key, value);
    }
}

static bool has_partial_cut(const struct scenario *scenario)
{
    const struct tree_node *faults = tree_get(scenario->source, "faults");
    for (guint i = 0; faults != NULL && scenario->node_count > 2 && i < faults->items->len; i++) {
        const struct tree_node *cut = tree_get(faults->items->pdata[i], "cut");
        if (cut != NULL && strstr(cut->text, "all") == NULL)
            return true;
    }
    return false;
}

static void scenario_note(struct census *census, const struct scenario *scenario)
{
    memset(census->present, 0, sizeof census->present);
    keys_note(census, IN_SCENARIO, scenario->source);
    if (scenario->node_count == 5)
        feature_note(census, "five nodes");
    if (has_partial_cut(scenario))
        feature_note(census, "partial cut");
    for (guint one = 0; one < census->names->len; one++)
        for (guint other = 0; census->present[one] && other < census->names->len; other++)
            census->together[one][other] += census->present[other];
}

static void census_print(const struct census *census, uint64_t seeds)
{
    uint64_t pairs = 0, once = 0, often = 0;
    for (guint one = 0; one < census->names->len; one++)
        for (guint other = 0; other < one; other++) {
            pairs++;
            once += census->together[one][other] > 0;
            often += census->together[one][other] >= OFTEN;
        }
    printf("%6" G_GUINT64_FORMAT " seeds: %u features, %" G_GUINT64_FORMAT " pairs; %" G_GUINT64_FORMAT
           " were drawn, %" G_GUINT64_FORMAT " at least %d times\n",
           seeds, census->names->len, pairs, once, often, OFTEN);
}

static guint partners_missing(const struct census *census, guint one)
{
    guint missing = 0;
    for (guint other = 0; other < census->names->len; other++)
        missing += census->together[one][other] == 0;
    return missing;
}

/* Each pair stands once, with the feature that lacks more partners. */
static void missing_print(struct census *census)
{
    for (;;) {
        guint worst = 0;
        for (guint one = 1; one < census->names->len; one++)
            worst = partners_missing(census, one) > partners_missing(census, worst) ? one : worst;
        if (partners_missing(census, worst) == 0)
            return;
        printf("%s (%u scenarios) never meets", (const char *)census->names->pdata[worst],
               census->together[worst][worst]);
        for (guint other = 0; other < census->names->len; other++)
            if (census->together[worst][other] == 0) {
                printf(" [%s]", (const char *)census->names->pdata[other]);
                census->together[worst][other] = census->together[other][worst] = 1;
            }
        putchar('\n');
    }
}

int main(int argc, char **argv)
{
    static struct census census;
    uint64_t seeds = argc > 1 ? strtoull(argv[1], NULL, 10) : 20000;
    engine_init();
    census.names = g_ptr_array_new_with_free_func(g_free);
    census.numbers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct tree_node *fixed = tree_collection(TREE_MAP, (struct place){0});
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct recipe recipe = recipe_of_seed(seed);
        struct scenario *scenario = swarm_generate_bare(&(struct swarm){.fixed = fixed, .file = "drawn"}, &recipe);
        scenario_note(&census, scenario);
        scenario_free(scenario);
        if (seed == seeds / 10 || seed == seeds)
            census_print(&census, seed);
    }
    missing_print(&census);
    tree_free(fixed);
    return 0;
}
