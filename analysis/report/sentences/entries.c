/* Reads the name, the harms (such as losses) and the confidence intervals of an entry for a report. An entry is one
 * configuration in result.json: a variant of a comparison, a point of a parameter sweep, or the winner of
 * `crashq tune`. */
#include "analysis/report/internal.h"

#include <json-c/json.h>

char *entry_name(struct json_object *entry)
{
    return (char *)field_text(entry, field(entry, "name") != NULL ? "name" : "variant");
}

bool entry_is_decided(struct json_object *entry)
{
    return result_outcome(entry) == OUTCOME_HELD || result_outcome(entry) == OUTCOME_FAILED;
}

/* `harm` omits a harm that did not occur, and has no value for one that was not measured. */
static struct interval entry_harm(struct json_object *entry, const struct harm_kind *kind)
{
    struct json_object *harm = field(entry, "harm");
    if (harm != NULL && field(harm, kind->key) == NULL)
        return (struct interval){0};
    return field_interval(harm, kind->key);
}

struct interval entry_interval(struct json_object *entry, const char *path)
{
    const struct score_row *row = score_row_at(path);
    if (row != NULL)
        return field_interval(field(entry, "scorecard"), row->key);
    if (field(field(entry, "measures"), path) == NULL && harm_kind_at(path) != NULL)
        return entry_harm(entry, harm_kind_at(path));
    return field_interval(field(entry, "measures"), path);
}

bool entry_has_stall(struct json_object *entry)
{
    bool stalls = false;
    for (guint i = 0; i < field_count(entry, "struck.faults"); i++)
        stalls |= field_is(field_item(entry, "struck.faults", i), "action", "stall");
    return stalls;
}

bool entry_is_missed(struct json_object *entry)
{
    bool missed = false;
    for (guint i = 0; i < field_count(entry, "struck.faults"); i++)
        missed |= field_number(field_item(entry, "struck.faults", i), "in_runs") == 0;
    return missed;
}

void entry_append_as(struct json_object *list, struct json_object *entry, const char *name)
{
    struct json_object *copy = json_object_new_object();
    g_autoptr(GPtrArray) keys = field_keys(entry, "");
    for (guint i = 0; i < keys->len; i++)
        if (!g_str_equal(keys->pdata[i], "values"))
            json_object_object_add(copy, keys->pdata[i], json_object_get(field_member(entry, keys->pdata[i])));
    json_object_object_add(copy, "name", json_object_new_string(name));
    json_object_array_add(list, copy);
}
