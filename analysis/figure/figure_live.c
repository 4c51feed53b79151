/* The numbers for the figure of a live result: predicted beside measured, with a panel for each measure and a row for
 * each queue. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/result/door.h"

#define ROWS_MAX 60

static struct interval side_read(struct json_object *side)
{
    return (struct interval){
        .centre = field_number(side, "median"), .low = field_number(side, "low"), .high = field_number(side, "high")};
}

/* Adds the name of each row that is not 0 on both sides. */
static void panel_write(struct drawing *drawing, struct json_object *result, const char *path, guint panel,
                        GPtrArray *rows, struct axis *axis)
{
    struct json_object *entry;
    for (guint i = 0; (entry = field_item(result, "live.comparison", i)) != NULL; i++) {
        const char *queue = field_text(entry, "queue");
        struct interval predicted = side_read(field(entry, "predicted")),
                        measured = side_read(field(entry, "measured"));
        if (!field_is(entry, "measure", path) || isnan(predicted.centre + measured.centre) ||
            (predicted.high == 0 && measured.high == 0))
            continue;
        g_ptr_array_add(rows, (char *)queue);
        table_text(drawing, path);
        table_text(drawing, queue);
        table_position(drawing, panel);
        table_position(drawing, rows->len);
        table_interval(drawing, &predicted);
        table_interval(drawing, &measured);
        table_number(drawing, field_is(entry, "verdict", "agrees"));
        table_row_end(drawing);
        axis_interval(axis, &predicted);
        axis_interval(axis, &measured);
    }
}

int figure_live(struct drawing *drawing, const struct results *results)
{
    struct json_object *result =
        results->variants->len == 1 ? ((const struct result_variant *)results->variants->pdata[0])->result : NULL;
    const char *broker = field_text_or_null(result, "live.broker");
    const char *version = field_text_or_null(result, "live.version");
    if (broker == NULL || version == NULL) {
        figure_refuse(drawing, "a figure of the kind live shows one result of 'crashq live'");
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) rows = g_ptr_array_new(), captions = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) panels = g_string_new("array axis[caption_count]\narray last[caption_count]\n");
    table_begin(drawing, "pairs",
                "measure,queue,predicted,predicted_low,predicted_high,measured,measured_low,measured_high,agrees");
    for (size_t i = 0; i < COMPARED_MEASURES; i++) {
        const char *path = compared_measures[i].path;
        struct axis axis = {.unit = compared_measures[i].unit};
        if (drawing->measures == NULL || g_strv_contains((const char *const *)drawing->measures, path))
            panel_write(drawing, result, path, captions->len + 1, rows, &axis);
        if (!axis.values)
            continue;
        g_ptr_array_add(captions, measure_title(path, &axis));
        g_string_append_printf(panels, "last[%u] = %u\naxis[%u] = ", captions->len, rows->len, captions->len);
        script_axis(panels, 'x', &axis);
    }
    table_end(drawing);
    if (captions->len == 0 || rows->len > ROWS_MAX) {
        figure_refuse(drawing,
                      "the result has %u compared values above 0, and a figure shows 1 to %d. Choose with --measure, "
                      "or try --kind timeline",
                      rows->len, ROWS_MAX);
        return EXIT_USAGE;
    }
    g_autofree char *measured = g_strdup_printf("measured on %s %s", broker, version);
    script_strings(drawing->script, "row", rows);
    script_strings(drawing->script, "caption", captions);
    g_string_append_printf(drawing->script, "%smeasured = ", panels->str);
    script_string(drawing->script, measured);
    g_string_append(drawing->caption, "Medians. Lines span 5 to 95 % of the simulated seeds, and all real runs. Counts "
                                      "that are 0 on both sides are left out.");
    return EXIT_HELD;
}
