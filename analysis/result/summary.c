/* Reads the `summary` in the result.json of `crashq run` for reports, and reconstructs it for older results. The other
 * measures in that file are those of one run. The summary covers all runs: it has an entry for each measure that
 * differs between them, their longest outages, and the number of tests of each property (a guarantee of the broker). */
#include "analysis/result/result.h"

#include <math.h>

#include <json-c/json.h>

#include "analysis/measures/measures.h"

double summary_runs(struct json_object *result)
{
    return fmax(1, field_number(result, "summary.runs"));
}

struct over_runs summary_entry(struct json_object *result, struct json_object *entry)
{
    return (struct over_runs){.runs = summary_runs(result),
                              .measured = fmax(0, field_number(entry, "measured")),
                              .hits = fmax(0, field_number(entry, "above_zero")),
                              .sum = field_number(entry, "sum"),
                              .least = field_number(entry, "least"),
                              .most = field_number(entry, "most"),
                              .seed = g_ascii_strtoull(field_text(entry, "most_in_seed"), NULL, 10),
                              .range = field_range(field(entry, "bounds")),
                              .sum_range = field_range(field(entry, "sum_bounds"))};
}

/* A measure without an entry has the value of the stored run in all runs. */
static struct over_runs over_find(struct json_object *result, const char *path, double value)
{
    struct json_object *entry = field(field(result, "summary.measures"), path);
    double runs = summary_runs(result);
    if (entry != NULL)
        return summary_entry(result, entry);
    if (isnan(value))
        return (struct over_runs){.runs = runs};
    guint64 seed = g_ascii_strtoull(field_text(result, "seed"), NULL, 10);
    struct value_range range = field_range(field_member(field(result, "bounded"), path));
    return (struct over_runs){runs,         runs,  value > 0 ? runs : 0,
                              runs * value, value, value,
                              seed,         range, {range.censored, runs * range.at_least, runs * range.at_most}};
}

struct over_runs summary_over(struct json_object *result, const char *path)
{
    return over_find(result, path, field_number(result, path));
}

struct over_runs summary_of_queue(struct json_object *result, const char *queue, const char *measure)
{
    g_autofree char *subject = measures_subject("queues", queue), *path = g_strconcat(subject, ".", measure, NULL);
    return over_find(result, path, field_number(field(field(result, "queues"), queue), measure));
}

/* ---- earlier releases ---- */

bool outages_are_exact(struct json_object *result)
{
    struct json_object *entry = field_item(result, result_entries_key(result), 0);
    return field(result, "outage") != NULL ||
           json_object_object_get_ex(field(entry, "measures"), "outage.publish.longest", NULL);
}

const char *outage_path(struct json_object *result, bool delivery)
{
    static const char *const paths[2][2] = {{"availability.publish.max_outage", "availability.delivery.max_outage"},
                                            {"outage.publish.longest", "outage.delivery.longest"}};
    return paths[outages_are_exact(result)][delivery];
}

static struct json_object *put(struct json_object *object, const char *key, struct json_object *value)
{
    if (key != NULL)
        json_object_object_add(object, key, value);
    else
        json_object_array_add(object, value);
    return value;
}

static void put_copy(struct json_object *object, const char *key, struct json_object *from, const char *path)
{
    put(object, key, json_object_get(field(from, path)));
}

static void put_over(struct json_object *object, const char *key, const struct over_runs *over)
{
    struct json_object *entry = put(object, key, json_object_new_object());
    put(entry, "measured", json_object_new_double(over->measured));
    put(entry, "above_zero", json_object_new_double(over->hits));
    put(entry, "sum", json_object_new_double(over->sum));
    put(entry, "least", json_object_new_double(over->least));
    put(entry, "most", json_object_new_double(over->most));
    put(entry, "most_in_seed", json_object_new_uint64(over->seed));
}

/* Returns the number of runs in runs.csv; 1 without that file. */
static guint measures_migrate(struct json_object *measures, const struct result_variant *runs)
{
    const GArray *all = runs != NULL ? g_hash_table_lookup(runs->measures, "messages.attempted") : NULL;
    GHashTableIter iter;
    gpointer path, list;
    if (all == NULL || all->len < 2)
        return 1;
    g_hash_table_iter_init(&iter, runs->measures);
    while (g_hash_table_iter_next(&iter, &path, &list)) {
        const GArray *values = list;
        struct over_runs over = {0};
        for (guint i = 0; i < values->len; i++)
            over_runs_add(&over, g_array_index(values, struct run_value, i).seed,
                          g_array_index(values, struct run_value, i).value);
        put_over(measures, path, &over);
    }
    return all->len;
}

static void queue_outages_migrate(struct json_object *list, struct json_object *result, struct json_object *queue,
                                  const char *name, const char *side)
{
    struct json_object *old;
    for (guint i = 0; (old = field_item(field(field(queue, "availability"), side), "outages", i)) != NULL; i++) {
        struct json_object *outage = put(list, NULL, json_object_new_object());
        put(outage, "of", json_object_new_string(side));
        put(outage, "queue", json_object_new_string(name));
        put_copy(outage, "seed", result, "seed");
        put_copy(outage, "start", old, "start");
        put_copy(outage, "end", old, "end");
        put(outage, "faultless", json_object_new_boolean(field_is(old, "cause", "none")));
        put(outage, "cause",
            json_object_new_string(field_is(old, "cause", "none") ? "no fault" : field_text(old, "cause")));
    }
}

/* Format 1 has outages only for all queues together. */
static void outages_migrate(struct json_object *summary, struct json_object *result, const char *side)
{
    struct json_object *list = field(summary, "outages"), *counts = put(summary, side, json_object_new_object());
    g_autoptr(GPtrArray) names = field_keys(result, "queues");
    g_autofree char *path = g_strdup_printf("availability.%s.max_outage", side);
    struct over_runs longest = summary_over(result, path);
    guint before = field_count(list, "");
    bool each = false;
    for (guint i = 0; i < names->len; i++) {
        struct json_object *queue = field(field(result, "queues"), names->pdata[i]);
        each = each || field(queue, "availability") != NULL;
        queue_outages_migrate(list, result, queue, names->pdata[i], side);
    }
    if (!each)
        queue_outages_migrate(list, result, result, "all", side);
    put(counts, "outages", json_object_new_int64(field_count(list, "") - before));
    put_over(counts, "longest", &longest);
}

/* Formats 1 and 2 do not tell which of the broken properties were violated. */
static void properties_migrate(struct json_object *result, struct json_object *tests)
{
    struct json_object *list = put(result, "broken", json_object_new_array()), *old;
    for (guint i = 0; (old = field_item(result, "properties", i)) != NULL; i++) {
        bool breached = field_number(old, "breaches") > 0;
        bool violated = field(old, "violated") != NULL
                            ? field_is(old, "violated", "true")
                            : breached && field_is(old, "promised", "true") && result_outcome(result) == OUTCOME_FAILED;
        put_copy(tests, field_text(old, "name"), old, "steps");
        if (!breached && !violated)
            continue;
        struct json_object *broken = put(list, NULL, json_object_new_object());
        put_copy(broken, "property", old, "name");
        put(broken, "violation", json_object_new_boolean(violated));
        put_copy(broken, "seed", result, "seed");
        put_copy(broken, "at", old, "first");
        put_copy(broken, "queue", old, "queue");
        put_copy(broken, "breaches", old, "breaches");
    }
}

void summary_migrate(struct json_object *result, const struct result_variant *runs)
{
    if (!json_object_is_type(result, json_type_object) || field(result, "summary") != NULL)
        return;
    struct json_object *summary = put(result, "summary", json_object_new_object());
    guint count = measures_migrate(put(summary, "measures", json_object_new_object()), runs);
    put(summary, "runs", json_object_new_int64(count));
    put(summary, "lists_of_one_run", json_object_new_boolean(field_number(result, "runs") > 1));
    put(summary, "outages", json_object_new_array());
    outages_migrate(summary, result, "publish");
    outages_migrate(summary, result, "delivery");
    properties_migrate(result, put(summary, "tests", json_object_new_object()));
}
