/* Gives the expectations of an older result (format 3 or lower) their full names, and their values as text.
 * There, a short name such as `lost` meant one measure. Today it covers several, and can have another value. */
#include "analysis/result/migration/migration.h"

#include <math.h>
#include <string.h>

#include <json-c/json.h>

#include "analysis/text/numbers.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/yaml/stored_tree.h"

/* Whether max-outage counted failed windows in this result, variant or point. */
static bool is_windowed(struct json_object *result, struct json_object *entry, const struct tree_node *scenario)
{
    const char *name = field_text(entry, field(entry, "variant") != NULL ? "variant" : "name");
    const struct tree_node *layers[] = {stored_tree_member(stored_tree_member(scenario, "variants"), name), scenario};
    const char *deadline = field_text(field_member(field(entry, "values"), "measures.deadline"), "");
    for (size_t i = 0; i < G_N_ELEMENTS(layers) && *deadline == '\0'; i++)
        deadline = stored_tree_text(stored_tree_member(layers[i], "measures"), "deadline");
    return !(outages_are_exact(result) || outages_are_exact(entry)) ||
           (*deadline != '\0' && !g_str_equal(deadline, "auto"));
}

/* The name of a queue can contain a space, so each one may end the name of the measure. */
static void name_migrate(struct json_object *expectation, bool windowed)
{
    const char *text = field_text(expectation, "text");
    for (const char *rest = strpbrk(text, " :"); rest != NULL; rest = strpbrk(rest + 1, " :")) {
        g_autofree char *name = g_strndup(text, (size_t)(rest - text));
        g_autofree char *full = measure_spelled_out(name, windowed);
        if (full == NULL)
            continue;
        g_autofree char *renamed = g_strconcat(full, rest, NULL);
        json_object_object_add(expectation, "text", json_object_new_string(renamed));
        return;
    }
}

/* Release 0.3.0 stored only the number. An expectation about a list may count entries, so it gets no unit. */
static void value_migrate(struct json_object *expectation)
{
    const struct measure_row *row = NULL;
    const char *text = field_text(expectation, "text");
    g_autofree char *written = g_strndup(text, strcspn(text, " :")), *problem = NULL;
    g_autofree char *path = measure_find(written, &row, &problem);
    bool single = path != NULL && row != NULL && measure_list(row) == MEASURE_ONE;
    double actual = field_number(expectation, "actual");
    g_autofree char *got = value_words_precise(single ? row->unit : MEASURE_NUMBER, actual);
    member_put(expectation, "got", json_object_new_string(isnan(actual) ? "nothing measured" : got));
}

void expectations_migrate(struct json_object *result, struct json_object *entry, const struct tree_node *scenario)
{
    struct json_object *expectation;
    for (guint i = 0; (expectation = field_item(entry, "expectations", i)) != NULL; i++) {
        name_migrate(expectation, is_windowed(result, entry, scenario));
        if (field(expectation, "text") != NULL && field(expectation, "got") == NULL)
            value_migrate(expectation);
    }
}
