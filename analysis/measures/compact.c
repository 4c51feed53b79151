/* A compact form of measures, for a hundred thousand runs. It has only the values, outages and faults, and the runs of
 * a scenario share the paths. */
#include <math.h>

#include "analysis/measures/measures.h"
#include "analysis/measures/recorder_copy.h"
#include "analysis/measures/series/periods.h"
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

bool scenario_expects_lists(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (scenario->expectations[i].list != EXPECT_VALUE)
            return true;
    return false;
}

static GArray *outages_of_queues(const struct measures *measures, const struct scenario *scenario)
{
    GArray *lists = outage_lists_new();
    for (guint i = 0; i < measures->outages->len; i++) {
        struct outages outages = g_array_index(measures->outages, struct outages, i);
        if (outages.queue > scenario->queue_count)
            continue;
        outages.list = g_array_copy(outages.list);
        if (!scenario_expects_lists(scenario))
            periods_keep_longest(&outages.list, OUTAGES_LISTED_OF_MANY_RUNS);
        g_array_append_val(lists, outages);
    }
    return lists;
}

static GArray *array_share(GArray *array)
{
    return array != NULL ? g_array_ref(array) : NULL;
}

struct measures *measures_compact_copy(const struct measures *measures, const struct measure_names *names,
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
    compact->lost_from = g_memdup2(measures->lost_from, (scenario->queue_count + 1) * sizeof *measures->lost_from);
    compact->outages = outages_of_queues(measures, scenario);
    compact->downtimes = array_share(measures->downtimes);
    compact->censoring = array_share(measures->censoring);
    compact->fault_spans = array_share(measures->fault_spans);
    if (measures->failovers != NULL && measures->failovers->len > 0)
        compact->failovers = g_array_ref(measures->failovers);
    return compact;
}

struct measures *measures_compact(struct measures *measures, const struct measure_names *names,
                                  const struct scenario *scenario)
{
    struct measures *compact = measures_compact_copy(measures, names, scenario);
    measures_free(measures);
    return compact;
}

size_t measures_bytes(const struct measures *measures)
{
    enum { PATH_BYTES = 64 }; /* with its place in the index */
    size_t bytes = array_bytes(measures->list) + (size_t)measures->list->len * PATH_BYTES;
    GArray *const periods[] = {measures->outages, measures->stops, measures->failed_windows};
    for (size_t kind = 0; kind < G_N_ELEMENTS(periods); kind++)
        for (guint i = 0; i < periods[kind]->len; i++)
            bytes += array_bytes(g_array_index(periods[kind], struct outages, i).list);
    return bytes + array_bytes(measures->timeline) + array_bytes(measures->lost);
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

void measures_replace(struct measures *measures, const char *path, double value)
{
    if (measures->values != NULL) {
        guint index = GPOINTER_TO_UINT(g_hash_table_lookup(measures->names->by_path, path));
        if (index > 0)
            measures->values[index - 1] = value;
        return;
    }
    const struct measure *found = measures_find(measures, path);
    if (found == NULL)
        return;
    struct measure *first = &g_array_index(measures->list, struct measure, 0), *own = first + (found - first);
    own->value = value;
    own->unit = own->unit_of_row;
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
