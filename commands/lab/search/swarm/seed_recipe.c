/* A recipe is the list of seeds from which `crashq hunt --swarm` generates a scenario, such as "17 402 911". The first
 * seed makes all random decisions, and each later one remakes about an eighth of them. This file finds the seed for a
 * decision, and prints and parses recipes. */
#include "commands/lab/search/swarm/seed_recipe.h"

#include <glib.h>

#include "models/base/draw.h"

#define ANEW_ONE_IN 8

uint64_t recipe_decider(const struct recipe *recipe, uint64_t decision)
{
    uint32_t i = recipe->count - 1;
    while (i > 0 && draw_below(draw_keyed(recipe->seeds[i], DRAW_PICK, decision, 1), ANEW_ONE_IN) != 0)
        i--;
    return recipe->seeds[i];
}

char *recipe_text(const struct recipe *recipe)
{
    GString *text = g_string_new(NULL);
    for (uint32_t i = 0; i < recipe->count; i++)
        g_string_append_printf(text, "%s%" G_GUINT64_FORMAT, i > 0 ? " " : "", recipe->seeds[i]);
    return g_string_free(text, FALSE);
}

bool recipe_read(const char *text, struct recipe *ret)
{
    g_auto(GStrv) words = g_strsplit(text, " ", RECIPE_SEEDS_MAX);
    struct recipe recipe = {0};
    for (; words[recipe.count] != NULL; recipe.count++)
        if (!g_ascii_string_to_unsigned(words[recipe.count], 10, 0, G_MAXUINT64, &recipe.seeds[recipe.count], NULL))
            return false;
    *ret = recipe;
    return true;
}
