/* Holds the global tables of the faults, measures, events and broker implementations (models) that a scenario can name.
 * The program fills them once, before it loads a scenario (tables.h). */
#include "sim/scenario/tables.h"

#include <glib.h>

#include "sim/scenario/yaml/text_file.h"

struct scenario_tables scenario_tables;

void scenario_tables_set_models(const struct model *models, uint32_t count)
{
    char *words = scenario_tables.model_words;
    CHECK(count <= UINT8_MAX);
    scenario_tables.models = models;
    scenario_tables.model_count = count;
    words[0] = '\0';
    for (uint32_t i = 0; i < count; i++) {
        g_autofree char *word = g_strconcat(i > 0 ? "|" : "", models[i].name, NULL);
        gsize length = g_strlcat(words, word, sizeof scenario_tables.model_words);
        CHECK(length < sizeof scenario_tables.model_words);
    }
}

bool scenario_tables_have_programs(void)
{
    return scenario_tables.model_count > 0 && scenario_tables.models[scenario_tables.model_count - 1].program != NULL;
}

char *scenario_tables_model_options(void)
{
    GString *options = g_string_new(NULL);
    for (uint32_t i = 0; i < scenario_tables.model_count; i++) {
        const struct program *program = scenario_tables.models[i].program;
        g_autofree char *value = program ? g_strconcat(program->name, "=", program->command, NULL) : NULL;
        g_autofree char *quoted = value ? text_shell_quoted(value) : NULL;
        if (quoted)
            g_string_append_printf(options, " --model %s", quoted);
    }
    return g_string_free(options, FALSE);
}
