/* Prepares the figure for a result of `crashq live`, which runs a scenario on a real broker. It shows the simulator's
 * prediction next to the measured value, with a panel for each measure and a row for each queue and variant. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/result/result.h"

#define ROWS_MAX 60

static struct interval side_read(struct json_object *side)
{
    return (struct interval){
        .centre = field_number(side, "median"), .low = field_number(side, "low"), .high = field_number(side, "high")};
}

/* Whether any variant has a value of this measure and queue above 0. */
static bool variants_show(const struct results *results, const char *path, const char *queue)
{
    struct json_object *entry;
    for (guint variant = 0; variant < results->variants->len; variant++)
        for (guint i = 0; (entry = field_item(variant_at(results, variant)->result, "live.comparison", i)) != NULL; i++)
            if (field_is(entry, "measure", path) && field_is(entry, "queue", queue) && !live_row_is_zero(entry))
                return true;
    return false;
}

/* The queue, the variant, or both if there are several of each. The caller frees it. */
static char *row_name(const struct results *results, const struct result_variant *variant, const char *queue)
{
    guint count = field_count(variant->result, "live.comparison");
    bool several = !field_is(field_item(variant->result, "live.comparison", 0), "queue",
                             field_text(field_item(variant->result, "live.comparison", count - 1), "queue"));
    if (results->variants->len == 1)
        return g_strdup(queue);
    return several ? g_strdup_printf("%s, %s", variant->name, queue) : g_strdup(variant->name);
}

/* Adds the name of each row that it writes. Returns the number of rows that agree. */
static guint variant_write(struct drawing *drawing, const struct results *results, const struct result_variant *variant,
                           const char *path, guint panel, GPtrArray *rows, struct axis *axis)
{
    guint agreeing = 0;
    struct json_object *entry;
    for (guint i = 0; (entry = field_item(variant->result, "live.comparison", i)) != NULL; i++) {
        const char *queue = field_text(entry, "queue");
        struct interval predicted = side_read(field(entry, "predicted")),
                        measured = side_read(field(entry, "measured"));
        if (!field_is(entry, "measure", path) || isnan(predicted.centre + measured.centre) ||
            !variants_show(results, path, queue))
            continue;
        g_ptr_array_add(rows, row_name(results, variant, queue));
        table_text(drawing, path);
        table_text(drawing, rows->pdata[rows->len - 1]);
        table_position(drawing, panel);
        table_position(drawing, rows->len);
        table_interval(drawing, &predicted);
        table_interval(drawing, &measured);
        table_number(drawing, field_is(entry, "verdict", "agrees"));
        table_row_end(drawing);
        axis_interval(axis, &predicted);
        axis_interval(axis, &measured);
        agreeing += field_is(entry, "verdict", "agrees");
    }
    return agreeing;
}

/* "measured on RabbitMQ 3.10.8", or "measured" if the brokers differ. NULL: one is no live result. */
static char *measured_title(const struct results *results)
{
    struct json_object *first = results->variants->len > 0 ? variant_at(results, 0)->result : NULL;
    const char *broker = field_text(first, "live.broker"), *version = field_text(first, "live.version");
    bool same = true;
    for (guint i = 0; i < results->variants->len; i++) {
        struct json_object *result = variant_at(results, i)->result;
        if (field_text_or_null(result, "live.broker") == NULL || field_text_or_null(result, "live.version") == NULL)
            return NULL;
        same = same && field_is(result, "live.broker", broker) && field_is(result, "live.version", version);
    }
    return same ? g_strdup_printf("measured on %s %s", broker, version) : g_strdup("measured");
}

int figure_live(struct drawing *drawing, const struct results *results)
{
    g_autofree char *measured = measured_title(results);
    if (measured == NULL) {
        figure_refuse(drawing, "the 'live' plot shows only results of 'crashq live'");
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) rows = g_ptr_array_new_with_free_func(g_free),
                         captions = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) panels = g_string_new("array axis[caption_count]\narray last[caption_count]\n");
    guint agreeing = 0;
    table_begin(drawing, "pairs",
                "measure,queue,predicted,predicted_low,predicted_high,measured,measured_low,measured_high,agrees");
    for (size_t i = 0; i < COMPARED_MEASURES; i++) {
        const char *path = compared_measures[i].path;
        struct axis axis = {.unit = compared_measures[i].unit};
        bool wanted = drawing->measures == NULL || g_strv_contains((const char *const *)drawing->measures, path);
        for (guint at = 0; wanted && at < results->variants->len; at++)
            agreeing += variant_write(drawing, results, variant_at(results, at), path, captions->len + 1, rows, &axis);
        if (!axis.values)
            continue;
        g_ptr_array_add(captions, measure_title(drawing, 0, path, &axis));
        g_string_append_printf(panels, "last[%u] = %u\naxis[%u] = ", captions->len, rows->len, captions->len);
        script_axis(panels, 'x', &axis);
    }
    table_end(drawing);
    if (captions->len == 0 || rows->len > ROWS_MAX) {
        figure_refuse(drawing,
                      "the result has %u compared values above 0, and a plot shows 1 to %d. Choose with --measure, "
                      "or try --kind timeline",
                      rows->len, ROWS_MAX);
        return EXIT_USAGE;
    }
    script_names(drawing, "row", rows);
    script_names(drawing, "caption", captions);
    g_string_append_printf(drawing->script, "%sentry_count = 2\narray entry[2]\n", panels->str);
    script_take(drawing->script, "entry[1]", figure_phrase(drawing, "predicted"));
    script_take(drawing->script, "entry[2]", figure_phrase(drawing, measured));
    g_string_append_printf(drawing->caption, "The simulation matched the real broker on %u of %u values.", agreeing,
                           rows->len);
    figure_method(drawing, "Medians, with lines that span 5 to 95 %% of the simulated seeds, and all real runs.");
    figure_method(drawing, "Counts that are 0 everywhere are left out.");
    return EXIT_HELD;
}
