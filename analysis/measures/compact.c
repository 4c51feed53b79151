/* A compact form of measures, for a hundred thousand runs. It has only the values, outages and faults, and the runs of
 * a scenario share the paths. */
#include <math.h>

#include "analysis/measures/measures.h"
#include "models/base/check.h"

struct measure_names {
    GArray *list;        /* struct measure: path and unit */
    GHashTable *by_path; /* path -> index + 1 */
};

static void name_clear(void *measure)
{
    g_free(((struct measure *)measure)->path);
}

struct measure_names *measure_names_new(const struct measures *measures)
{
    struct measure_names *names = g_new(struct measure_names, 1);
    names->list = g_array_new(FALSE, FALSE, sizeof(struct measure));
    g_array_set_clear_func(names->list, name_clear);
    names->by_path = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < measures->list->len; i++) {
        const struct measure *measure = &g_array_index(measures->list, struct measure, i);
        struct measure name = {.path = g_strdup(measure->path), .unit = measure->unit_of_row};
        g_array_append_val(names->list, name);
        g_hash_table_insert(names->by_path, name.path, GUINT_TO_POINTER(names->list->len));
    }
    return names;
}

void measure_names_free(struct measure_names *names)
{
    if (names == NULL)
        return;
    g_hash_table_unref(names->by_path);
    g_array_unref(names->list);
    g_free(names);
}

/* The lists that the scenario's expectations need. */
static GArray *lists_expected(const struct measures *measures, const struct scenario *scenario)
{
    GArray *lists = measure_lists_new();
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const char *path = scenario->expectations[i].path;
        const struct measure_entries *own = measures_list(measures, path);
        if (own == NULL)
            continue;
        struct measure_entries entries = {g_strdup(path), g_array_ref(own->values),
                                          own->censoring != NULL ? g_array_ref(own->censoring) : NULL};
        g_array_append_val(lists, entries);
    }
    return lists;
}

struct measures *measures_compact(struct measures *measures, const struct measure_names *names,
                                  const struct scenario *scenario)
{
    struct measures *compact = g_new0(struct measures, 1);
    guint count = measures->list->len;
    CHECK(names->list->len == count);
    compact->names = names;
    compact->values = g_new(double, count);
    for (guint i = 0; i < count; i++) {
        const struct measure *measure = &g_array_index(measures->list, struct measure, i);
        compact->values[i] = measure->unit == MEASURE_NULL ? NAN : measure->value;
    }
    compact->lists = lists_expected(measures, scenario);
    compact->lost_from = g_steal_pointer(&measures->lost_from);
    compact->outages = g_steal_pointer(&measures->outages);
    while (compact->outages->len > 0 &&
           g_array_index(compact->outages, struct outages, compact->outages->len - 1).queue == OUTAGES_OF_ALL)
        g_array_remove_index(compact->outages, compact->outages->len - 1);
    compact->downtimes = g_steal_pointer(&measures->downtimes);
    compact->censoring = g_steal_pointer(&measures->censoring);
    compact->fault_spans = g_steal_pointer(&measures->fault_spans);
    if (measures->failovers != NULL && measures->failovers->len > 0)
        compact->failovers = g_steal_pointer(&measures->failovers);
    measures_free(measures);
    return compact;
}

static gint lower_index_first(gconstpointer a, gconstpointer b)
{
    const struct censored_measure *one = a, *other = b;
    return one->index < other->index ? -1 : one->index > other->index;
}

struct measure measures_at(const struct measures *measures, guint index)
{
    const GArray *list = measures->values != NULL ? measures->names->list : measures->list;
    struct measure measure = g_array_index(list, struct measure, index);
    if (measures->values != NULL)
        measure.value = measures->values[index];
    guint at;
    if (measures->censoring != NULL &&
        g_array_binary_search(measures->censoring, &(struct censored_measure){.index = index}, lower_index_first, &at))
        measure.range = g_array_index(measures->censoring, struct censored_measure, at).range;
    if (isnan(measure.value) || measure.unit == MEASURE_NULL)
        measure = (struct measure){.path = measure.path, .unit = MEASURE_NULL, .value = NAN};
    return measure;
}

guint measures_count(const struct measures *measures)
{
    return (measures->values != NULL ? measures->names->list : measures->list)->len;
}

struct measure measures_get(const struct measures *measures, const char *path)
{
    for (guint i = 0; measures->program != NULL && i < measures->program->len; i++)
        if (g_str_equal(g_array_index(measures->program, struct measure, i).path, path))
            return g_array_index(measures->program, struct measure, i);
    if (measures->values == NULL) {
        const struct measure *found = measures_find(measures, path);
        guint at = found != NULL ? (guint)(found - &g_array_index(measures->list, struct measure, 0)) : 0;
        return found != NULL ? measures_at(measures, at) : (struct measure){.value = NAN};
    }
    guint index = GPOINTER_TO_UINT(g_hash_table_lookup(measures->names->by_path, path));
    return index == 0 ? (struct measure){.value = NAN} : measures_at(measures, index - 1);
}
