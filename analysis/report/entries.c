/* Reads the name, the harms (such as losses) and the confidence intervals of an entry for a report. An entry is one
 * configuration in result.json: a variant of a comparison, a point of a parameter sweep, or the winner of
 * `crashq tune`. */
#include "analysis/report/internal.h"

#include <math.h>

#include <json-c/json.h>

char *entry_name(struct json_object *entry)
{
    return (char *)field_text(entry, field(entry, "name") != NULL ? "name" : "variant");
}

bool entry_is_decided(struct json_object *entry)
{
    return result_outcome(entry) == OUTCOME_HELD || result_outcome(entry) == OUTCOME_FAILED;
}

/* `harm` omits a harm that did not occur, and has no value for one that was not measured. Earlier releases have some
 * of the measures. */
struct interval entry_harm(struct json_object *entry, const struct harm_kind *kind)
{
    struct json_object *harm = field(entry, "harm");
    if (harm != NULL && field(harm, kind->key) == NULL)
        return (struct interval){0};
    if (harm != NULL || kind->parts[0] != NULL)
        return field_interval(harm, kind->key);
    return field_interval(field(entry, "measures"), kind->earlier_path != NULL ? kind->earlier_path : kind->path);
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

char *entries_harm_sentence(struct json_object *const *entries, guint count, const struct harm_kind *kind)
{
    g_autoptr(GPtrArray) rules = g_ptr_array_new_with_free_func(g_free);
    guint slow = 0, removed = 0;
    for (guint i = 0; i < count; i++) {
        struct json_object *harm = field(field(entries[i], "harm"), kind->key);
        g_auto(GStrv) own = g_strsplit(field_text(harm, "removed_by"), " or ", -1);
        slow += field(harm, "slow_service") != NULL;
        removed += own[0] != NULL;
        for (char **rule = own; *rule != NULL; rule++)
            if (!g_ptr_array_find_with_equal_func(rules, *rule, g_str_equal, NULL))
                g_ptr_array_add(rules, g_strdup(*rule));
    }
    if (count > 0 && slow == count)
        return g_strdup(kind == harm_kind_named("publish_outage") ? "Publishing was too slow"
                                                                  : "Delivery was too slow");
    g_ptr_array_add(rules, NULL);
    g_autofree char *list = g_strjoinv(" or ", (char **)rules->pdata);
    return count > 0 && removed == count ? g_strconcat("Undelivered messages were removed by ", list, NULL)
                                         : g_strdup(kind->sentence);
}

char *entry_slow_service(struct json_object *entry, const struct harm_kind *kind)
{
    double slowest = kind != NULL ? field_number(field(field(entry, "harm"), kind->key), "slow_service") : NAN;
    g_autofree char *time = value_words(MEASURE_SECONDS, slowest);
    if (kind == NULL || isnan(slowest))
        return NULL;
    return g_strdup_printf("Service was slow, but did not stop: %s %s.",
                           entry_harm(entry, kind).range.censored != 0 ? "the longest wait was at least"
                                                                       : "no message waited for more than",
                           time);
}

/* Runs with little chance in them have intervals so narrow that a trifle would separate them. */
bool is_clearly_above(struct interval upper, struct interval lower)
{
    return upper.low > lower.high && upper.centre > 1.02 * lower.centre;
}
