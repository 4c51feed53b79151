/* Holds the global tables of the faults, measures, events and broker implementations (models) that a scenario can name.
 * The program fills them once, before it loads a scenario (tables.h). */
#include "sim/scenario/tables.h"

#include <glib.h>

struct scenario_tables scenario_tables;

void scenario_tables_set_models(const struct model *models, uint32_t count)
{
    char *words = scenario_tables.model_words;
    CHECK(count <= UINT8_MAX);
    scenario_tables.models = models;
    words[0] = '\0';
    for (uint32_t i = 0; i < count; i++) {
        g_autofree char *unnamed = g_strdup_printf("unnamed-%u", i + 1);
        g_autofree char *word = g_strconcat(i > 0 ? "|" : "", models[i].name ? models[i].name : unnamed, NULL);
        gsize length = g_strlcat(words, word, sizeof scenario_tables.model_words);
        CHECK(length < sizeof scenario_tables.model_words);
    }
}
