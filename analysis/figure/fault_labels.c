/* Labels faults in figures with plain words if the scenario has not named them: "n1 lost power", not "power-off1". */
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/text/fault_clause.h"
#include "sim/scenario/keys/keys.h"

static const struct {
    const char *action, *noun;
    bool as_clause; /* with a single target */
} wordings[] = {
    {"kill", "crash", true},        {"power-off", "power loss", true},
    {"stop", "shutdown", true},     {"pause", "freeze", true},
    {"stall", "stall", true},       {"disconnect", "lost connection", true},
    {"cut", "cut link", false},     {"degrade", "poor network", false},
    {"isolate", "isolation", true}, {"corrupt", "damaged data", false},
    {"promote", "promotion", true},
};

/* `targets` can be empty. The caller frees the text. */
static char *action_words(const char *action, const char *targets)
{
    size_t row = 0;
    while (row < G_N_ELEMENTS(wordings) && !g_str_equal(wordings[row].action, action))
        row++;
    bool known = row < G_N_ELEMENTS(wordings);
    bool single = strchr(targets, ' ') == NULL || g_str_has_prefix(targets, "zone ");
    if (known && wordings[row].as_clause && *targets != '\0' && single)
        return fault_clause(action, targets);
    g_autofree char *noun = g_strdelimit(g_strdup(known ? wordings[row].noun : action), "-", ' ');
    return g_strconcat(noun, *targets != '\0' ? ": " : "", targets, NULL);
}

/* A fault without a name gets its action and its position. NULL: this is another name. */
static const char *action_in_name(const char *name)
{
    for (const struct fault_kind *const *kind = fault_kinds; *kind != NULL; kind++) {
        const char *action = (*kind)->keys[0].name;
        if (g_str_has_prefix(name, action) &&
            g_ascii_string_to_unsigned(name + strlen(action), 10, 1, G_MAXUINT, NULL, NULL))
            return action;
    }
    return NULL;
}

void fault_label_learn(const struct drawing *drawing, const struct csv_row *row)
{
    const char *name = row->texts[FAULTS_FAULT], *action = action_in_name(name);
    const char *targets = row_added_text(row, "targets");
    if (action == NULL || drawing->texts == NULL || drawing->texts->faults == NULL)
        return;
    g_autofree char *words = action_words(action, targets != NULL ? targets : "");
    const char *earlier = g_hash_table_lookup(drawing->texts->faults, name);
    bool same_targets = earlier == NULL || g_str_equal(earlier, words);
    g_hash_table_insert(drawing->texts->faults, g_strdup(name),
                        same_targets ? g_steal_pointer(&words) : action_words(action, ""));
}
