/* Reconstructs the `summary`, the list `broken` and the periods of `outage` for a run of release 0.3.0 or earlier, as
 * far as its files allow. These releases measured an outage as a series of failed windows, and `outage.windowed`
 * records that. */
#include "analysis/result/migration/migration.h"

#include <json-c/json.h>

#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"

static void put_over(struct json_object *object, const char *key, const struct over_runs *over)
{
    struct json_object *entry = member_put(object, key, json_object_new_object());
    member_put(entry, "measured", json_object_new_double(over->measured));
    member_put(entry, "above_zero", json_object_new_double(over->hits));
    member_put(entry, "sum", json_object_new_double(over->sum));
    member_put(entry, "least", json_object_new_double(over->least));
    member_put(entry, "most", json_object_new_double(over->most));
    member_put(entry, "most_in_seed", json_object_new_uint64(over->seed));
}

void summary_migrate_runs(struct json_object *result, const struct result_variant *runs)
{
    struct json_object *summary = field(result, "summary");
    const GArray *all = g_hash_table_lookup(runs->measures, "messages.attempted");
    GHashTableIter iter;
    gpointer path, list;
    if (field(summary, "lists_of_one_run") == NULL || all == NULL || all->len < 2)
        return;
    member_put(summary, "runs", json_object_new_int64(all->len));
    struct json_object *measures = member_put(summary, "measures", json_object_new_object());
    g_hash_table_iter_init(&iter, runs->measures);
    while (g_hash_table_iter_next(&iter, &path, &list)) {
        const GArray *values = list;
        struct over_runs over = {0};
        for (guint i = 0; i < values->len; i++)
            over_runs_add(&over, g_array_index(values, struct run_value, i).seed,
                          g_array_index(values, struct run_value, i).value);
        put_over(measures, path, &over);
    }
}

static void queue_outages_migrate(struct json_object *list, struct json_object *result, struct json_object *queue,
                                  const char *name, const char *side)
{
    struct json_object *old;
    for (guint i = 0; (old = field_item(field(field(queue, "availability"), side), "outages", i)) != NULL; i++) {
        struct json_object *outage = member_put(list, NULL, json_object_new_object());
        member_put(outage, "of", json_object_new_string(side));
        member_put(outage, "queue", json_object_new_string(name));
        member_copy(outage, "seed", result, "seed");
        member_copy(outage, "start", old, "start");
        member_copy(outage, "end", old, "end");
        member_put(outage, "faultless", json_object_new_boolean(field_is(old, "cause", "none")));
        member_put(outage, "cause",
                   json_object_new_string(field_is(old, "cause", "none") ? "no fault" : field_text(old, "cause")));
    }
}

/* Format 1 has outages only for all queues together. */
static void outages_migrate(struct json_object *summary, struct json_object *result, const char *side)
{
    struct json_object *list = field(summary, "outages"), *counts = member_put(summary, side, json_object_new_object());
    g_autoptr(GPtrArray) names = field_keys(result, "queues");
    guint before = field_count(list, "");
    bool each = false;
    for (guint i = 0; i < names->len; i++) {
        struct json_object *queue = field(field(result, "queues"), names->pdata[i]);
        each = each || field(queue, "availability") != NULL;
        queue_outages_migrate(list, result, queue, names->pdata[i], side);
    }
    if (!each)
        queue_outages_migrate(list, result, result, "all", side);
    member_put(counts, "outages", json_object_new_int64(field_count(list, "") - before));
}

/* Formats 1 and 2 do not say which broken properties failed the run, so this infers it. */
static void properties_migrate(struct json_object *result, struct json_object *tests)
{
    struct json_object *list = member_put(result, "broken", json_object_new_array()), *old;
    for (guint i = 0; (old = field_item(result, "properties", i)) != NULL; i++) {
        bool breached = field_number(old, "breaches") > 0;
        bool violated = field(old, "violated") != NULL
                            ? field_is(old, "violated", "true")
                            : breached && field_is(old, "promised", "true") && result_outcome(result) == OUTCOME_FAILED;
        member_copy(tests, field_text(old, "name"), old, "steps");
        if (!breached && !violated)
            continue;
        struct json_object *broken = member_put(list, NULL, json_object_new_object());
        member_copy(broken, "property", old, "name");
        member_put(broken, "violation", json_object_new_boolean(violated));
        member_copy(broken, "seed", result, "seed");
        member_copy(broken, "at", old, "first");
        member_copy(broken, "queue", old, "queue");
        member_copy(broken, "breaches", old, "breaches");
    }
}

static void periods_migrate(struct json_object *result)
{
    struct json_object *outage = member_put(result, "outage", json_object_new_object());
    flag_put(outage, "windowed");
    member_copy(member_put(outage, "publish", json_object_new_object()), "periods", result,
                "availability.publish.outages");
    member_copy(member_put(outage, "delivery", json_object_new_object()), "periods", result,
                "availability.delivery.outages");
}

/* Only the reproducer has the values that define an outage. */
static void settings_migrate(struct json_object *settings, const char *directory)
{
    struct tree_node *scenario = stored_tree_load(directory, "repro.yaml");
    const struct tree_node *measures = stored_tree_member(scenario, "measures");
    int64_t window_ns, deadline_ns;
    uint32_t threshold_ppm;
    g_autofree char *bad_window = value_duration(stored_tree_text(measures, "window"), &window_ns);
    g_autofree char *bad_deadline = value_duration(stored_tree_text(measures, "deadline"), &deadline_ns);
    g_autofree char *bad_threshold = value_share(stored_tree_text(measures, "threshold"), &threshold_ppm);
    g_clear_pointer(&scenario, tree_free);
    if (bad_window != NULL || bad_deadline != NULL || bad_threshold != NULL)
        return;
    member_put(settings, "window", json_object_new_double((double)window_ns / NS_PER_S));
    member_put(settings, "deadline", json_object_new_double((double)deadline_ns / NS_PER_S));
    member_put(settings, "threshold", json_object_new_double(threshold_ppm / 1e6));
}

void summary_migrate(struct json_object *result, const char *directory)
{
    if (field(result, "outage") == NULL)
        periods_migrate(result);
    if (field(result, "summary") != NULL)
        return;
    struct json_object *summary = member_put(result, "summary", json_object_new_object());
    member_put(summary, "lists_of_one_run", json_object_new_boolean(field_number(result, "runs") > 1));
    if (directory != NULL)
        settings_migrate(member_put(summary, "settings", json_object_new_object()), directory);
    member_put(summary, "outages", json_object_new_array());
    outages_migrate(summary, result, "publish");
    outages_migrate(summary, result, "delivery");
    properties_migrate(result, member_put(summary, "tests", json_object_new_object()));
}
