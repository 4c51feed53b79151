/* Names a set of compared configurations (entries) in few words, such as "sync at cluster.nodes = 3 or 5". The entries
 * of a parameter sweep form a grid: the first axis is the variant, and each varied parameter is another one. The last
 * axis changes fastest. */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/report.h"
#include "analysis/report/sentences/claim_text.h"
#include "sim/scenario/yaml/path_patterns.h"

enum { VALUES_NAMED_MAX = 8, SPAN_MIN = 4 };

GPtrArray *entries_of(struct json_object *list)
{
    GPtrArray *entries = g_ptr_array_new();
    for (guint i = 0; i < field_count(list, ""); i++)
        g_ptr_array_add(entries, field_item(list, "", i));
    return entries;
}

GPtrArray *entries_with_outcome(const GPtrArray *entries, enum outcome_kind outcome)
{
    GPtrArray *found = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++)
        if (result_outcome(entries->pdata[i]) == outcome)
            g_ptr_array_add(found, entries->pdata[i]);
    return found;
}

struct scorecard *entries_cards(const GPtrArray *entries)
{
    struct scorecard *cards = g_new(struct scorecard, entries->len);
    for (guint i = 0; i < entries->len; i++)
        cards[i] = scorecard_read(entries->pdata[i]);
    return cards;
}

struct json_object *entries_extreme(const GPtrArray *entries, const char *path, int sign)
{
    struct json_object *extreme = NULL;
    double most = -INFINITY;
    for (guint i = 0; i < entries->len; i++) {
        double value = sign * entry_interval(entries->pdata[i], path).centre;
        extreme = value > most ? entries->pdata[i] : extreme;
        most = fmax(most, value);
    }
    return extreme;
}

GPtrArray *entries_parameters(const GPtrArray *entries)
{
    return field_keys(entries->len > 0 ? entries->pdata[0] : NULL, "values");
}

const char *entry_value(struct json_object *entry, const char *parameter)
{
    return parameter != NULL ? point_label(entry, parameter) : entry_name(entry);
}

GPtrArray *entries_values(const GPtrArray *entries, const char *parameter)
{
    GPtrArray *values = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < entries->len; i++)
        if (g_hash_table_add(seen, (char *)entry_value(entries->pdata[i], parameter)))
            g_ptr_array_add(values, (char *)entry_value(entries->pdata[i], parameter));
    return values;
}

const char *entries_noun(const GPtrArray *entries)
{
    return entries->len > 0 && field(entries->pdata[0], "values") != NULL ? "combination" : "variant";
}

char *sweep_setting(struct json_object *point, const char *except)
{
    GString *text = g_string_new(NULL);
    g_autoptr(GPtrArray) paths = field_keys(point, "values");
    for (guint i = 0; i < paths->len; i++)
        if (g_strcmp0(paths->pdata[i], except) != 0)
            g_string_append_printf(text, "%s%s = %s", text->len > 0 ? ", " : "", (const char *)paths->pdata[i],
                                   entry_value(point, paths->pdata[i]));
    return g_string_free(text, FALSE);
}

bool entries_form_grid(const GPtrArray *entries)
{
    g_autoptr(GPtrArray) axes = entries_parameters(entries);
    double combinations = 1;
    g_ptr_array_add(axes, NULL);
    for (guint i = 0; i < axes->len; i++) {
        g_autoptr(GPtrArray) values = entries_values(entries, axes->pdata[i]);
        combinations *= values->len;
    }
    return combinations <= entries->len;
}

static bool values_are_span(GPtrArray *every, const GPtrArray *own)
{
    guint first = 0, last = 0;
    g_ptr_array_find_with_equal_func(every, own->pdata[0], g_str_equal, &first);
    g_ptr_array_find_with_equal_func(every, own->pdata[own->len - 1], g_str_equal, &last);
    return own->len >= SPAN_MIN && last + 1 == first + own->len;
}

static void values_append(GString *text, const GPtrArray *values, const char *conjunction)
{
    guint named = values->len > VALUES_NAMED_MAX ? VALUES_NAMED_MAX - 1 : values->len;
    for (guint i = 0; i < named; i++) {
        if (i > 0)
            g_string_append_printf(text, i + 1 < values->len ? ", " : " %s ", conjunction);
        g_string_append(text, values->pdata[i]);
    }
    if (named < values->len)
        g_string_append_printf(text, " %s %u more", conjunction, values->len - named);
}

char *entries_words(const GPtrArray *all, const GPtrArray *some, const char *conjunction)
{
    if (some->len == all->len && all->len > 2)
        return g_strconcat("every ", entries_noun(all), NULL);
    if (!entries_form_grid(some)) {
        g_autofree char *first = entry_words(all, some->pdata[0]);
        return g_strdup_printf("%s %s %u other combination%s", first, conjunction, some->len - 1,
                               plural_ending(some->len - 1));
    }
    g_autoptr(GPtrArray) parameters = entries_parameters(all);
    g_autoptr(GPtrArray) variants = entries_values(all, NULL), own_variants = entries_values(some, NULL);
    GString *text = g_string_new(NULL);
    if (own_variants->len < variants->len || parameters->len == 0 || (some->len == all->len && variants->len > 1))
        values_append(text, own_variants, conjunction);
    const char *before = text->len > 0 ? " at " : "";
    for (guint i = 0; i < parameters->len && some->len > 0; i++) {
        const char *parameter = parameters->pdata[i];
        g_autoptr(GPtrArray) every = entries_values(all, parameter), own = entries_values(some, parameter);
        if (own->len == every->len && some->len < all->len)
            continue;
        g_autofree char *name = path_is_list(parameter) ? setting_name(NULL, all->pdata[0], parameter) : NULL;
        bool of_faults = g_str_equal(parameter, "faults"); /* its values are the names of fault sets */
        if (of_faults && text->len > 0 && own->len == 1 && g_str_equal(own->pdata[0], "none")) {
            g_string_append(text, " without faults");
            continue;
        }
        if (of_faults)
            g_string_append(text, text->len > 0 ? " under fault set " : "fault set ");
        else
            g_string_append_printf(text, "%s%s = ", before, name != NULL ? name : parameter);
        if (values_are_span(every, own))
            g_string_append_printf(text, "%s to %s", (char *)own->pdata[0], (char *)own->pdata[own->len - 1]);
        else
            values_append(text, own, "or");
        before = ", ";
    }
    return g_string_free(text, FALSE);
}

char *entry_words(const GPtrArray *all, struct json_object *entry)
{
    g_autoptr(GPtrArray) one = g_ptr_array_new();
    g_ptr_array_add(one, entry);
    return entries_words(all, one, "and");
}
