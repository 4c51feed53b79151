/* Helps to read the result of `crashq live`, which runs a scenario on a real broker. The table lists the measures for
 * which that command compares the broker with the simulator's prediction. */
#include "analysis/result/result.h"

#include "analysis/text/say.h"
#include "sim/scenario/load.h"

const struct compared_measure compared_measures[COMPARED_MEASURES] = {
    {"confirm_gap", "longest gap between confirms", "availability.publish.max_gap", .unit = MEASURE_SECONDS},
    {"delivery_gap", "longest gap between deliveries", "availability.delivery.max_gap", .unit = MEASURE_SECONDS},
    {"lost", "lost between confirm and delivery", "messages.lost", .unit = MEASURE_COUNT},
    {"rejected", "rejected", "messages.rejected", .unit = MEASURE_COUNT},
    {"duplicated", "processed again", "messages.duplicated", .unit = MEASURE_COUNT},
    {"producer_connections", "connections lost by producers", "availability.publish.connections_lost",
     .unit = MEASURE_COUNT},
    {"consumer_connections", "connections lost by consumers", "availability.delivery.connections_lost",
     .unit = MEASURE_COUNT},
    {"unanswered", "without an answer", "messages.unanswered", .unit = MEASURE_COUNT},
    {"publish_outages", "time with waiting publishes", "outage.publish.total", MEASURE_SECONDS,
     "outage.publish.waiting"},
    {"delivery_outages", "time with waiting deliveries", "outage.delivery.total", MEASURE_SECONDS,
     "outage.delivery.waiting"},
    {"missing", "never delivered", "messages.missing", .unit = MEASURE_COUNT},
    {"consumed", "processed", "messages.consumed", .unit = MEASURE_COUNT},
    {"expired", "expired or dropped", "messages.expired", .unit = MEASURE_COUNT},
    {"dead_lettered", "dead-lettered", "messages.dead_lettered", .unit = MEASURE_COUNT},
    {"removed_ttl", "removals by a TTL", "messages.removed.ttl", .unit = MEASURE_COUNT},
    {"wait_high", "wait of the high priority", "wait_high_priority", .unit = MEASURE_SECONDS},
    {"wait_low", "wait of the low priority", "wait_low_priority", .unit = MEASURE_SECONDS},
};

const char *live_entry_name(struct json_object *result)
{
    return *field_text(result, "live.variant") != '\0' ? field_text(result, "live.variant") : SCENARIO_BASE;
}

bool result_is_real(struct json_object *result)
{
    const char *list = result_entries_key(result);
    for (guint i = 0; i < field_count(result, list); i++)
        if (field(field_item(result, list, i), "real.version") != NULL)
            return true;
    return field(result, "real.version") != NULL;
}

bool live_result_is(const char *directory)
{
    return !directory_has(directory, "repro.yaml") &&
           (directory_has(directory, MEASURED_FILE) || directory_has(directory, LIVE_HISTORY_FILE));
}

bool real_finding_is(const char *directory)
{
    return directory_has(directory, "output.txt") && directory_has(directory, "scenario.yaml") &&
           !directory_has(directory, "repro.yaml") && !directory_has(directory, "result.json");
}

struct scenario *live_result_open(const char *directory, char **ret_run, int *ret_status)
{
    bool of_run = directory_has(directory, LIVE_HISTORY_FILE), io_error = false;
    g_autofree char *result = g_build_filename(directory, of_run ? ".." : NULL, NULL);
    g_autofree char *file = g_build_filename(result, "scenario.yaml", NULL);
    g_autoptr(json_object) tree = stored_json_tree(result, ret_status);
    g_autoptr(GPtrArray) problems = NULL;
    if (tree == NULL)
        return NULL;
    struct scenario *scenario =
        scenario_load_variant(file, field_text_or_null(tree, "live.variant"), NULL, &problems, &io_error);
    if (scenario == NULL) {
        cli_problems_print(problems);
        *ret_status = io_error ? EXIT_IO : EXIT_USAGE;
        return NULL;
    }
    guint64 seed = 0;
    field_whole(tree, "seed", 0, G_MAXUINT64, &seed);
    *ret_run = of_run ? g_strdup(directory) : g_strdup_printf("%s/" LIVE_RUN_DIRECTORY, directory, seed);
    return scenario;
}

bool live_row_is_zero(struct json_object *row)
{
    return field_number(row, "predicted.high") == 0 && field_number(row, "measured.high") == 0;
}
