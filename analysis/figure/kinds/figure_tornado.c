/* Plots the result of `crashq tune` without candidates: for each change, a bar from the goal's current value to its
 * value with the change. The longest bar comes first. */
#include <math.h>

#include "analysis/figure/figure.h"

enum { BARS_MAX = 16, KEYS_NAMED = 2 };
#define FULL_WIDTH_PX (180 / 25.4 * 96)

static gint longest_first(gconstpointer a, gconstpointer b, gpointer current)
{
    double one = fabs(field_number(*(struct json_object *const *)a, "value") - *(double *)current);
    double other = fabs(field_number(*(struct json_object *const *)b, "value") - *(double *)current);
    return (one < other) - (one > other);
}

/* Without its section: "worker.count". */
static const char *key_shortened(const char *key)
{
    return strchr(key, '.') != NULL ? strchr(key, '.') + 1 : key;
}

static char *bar_name(struct json_object *row)
{
    GString *name = g_string_new(NULL);
    guint count = field_count(row, "changes");
    for (guint i = 0; i < MIN(count, KEYS_NAMED); i++)
        g_string_append_printf(name, "%s%s = %s", i > 0 ? ", " : "",
                               key_shortened(field_text(field_item(row, "changes", i), "key")),
                               field_text(field_item(row, "changes", i), "to"));
    if (count > KEYS_NAMED)
        g_string_append_printf(name, " and %u more", count - KEYS_NAMED);
    return g_string_free(name, FALSE);
}

int figure_tornado(struct drawing *drawing, const struct results *results)
{
    struct json_object *survey = field(results->trees->pdata[0], "survey");
    if (field_count(survey, "rows") == 0 || results->trees->len > 1 || drawing->measures != NULL) {
        figure_refuse(drawing, "the 'tornado' plot shows the goal of one result of 'crashq tune' without --vary, in "
                               "which some setting matters");
        return EXIT_USAGE;
    }
    const char *path = field_text(survey, "measure");
    double current = field_number(survey, "value");
    g_autoptr(GPtrArray) bars = g_ptr_array_new(), names = g_ptr_array_new_with_free_func(g_free),
                         effects = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < field_count(survey, "rows"); i++)
        g_ptr_array_add(bars, field_item(survey, "rows", i));
    g_ptr_array_sort_with_data(bars, longest_first, &current);
    struct axis axis = {.unit = measure_unit_at(path), .ticks = 5};
    axis_interval(&axis, &(struct interval){.centre = current, .low = current, .high = current});
    table_begin(drawing, "changes", "change,effect,value,current");
    for (guint i = 0; i < MIN(bars->len, BARS_MAX); i++) {
        double value = field_number(bars->pdata[i], "value");
        bool helps = (value > current) == field_is(survey, "goal", "maximize");
        const char *effect = !helps                                        ? "worse"
                             : field_is(bars->pdata[i], "weakens", "true") ? "better, with a weaker guarantee"
                                                                           : "better";
        g_ptr_array_add(names, bar_name(bars->pdata[i]));
        table_text(drawing, names->pdata[i]);
        table_text(drawing, effect);
        table_position(drawing, i + 1);
        table_position(drawing, text_index(effects, effect) + 1);
        table_number(drawing, value);
        table_number(drawing, current);
        table_row_end(drawing);
        axis_interval(&axis, &(struct interval){.centre = value, .low = value, .high = value});
    }
    table_end(drawing);
    if (drawing->size.width_px == 0)
        drawing->size.width_px = FULL_WIDTH_PX;
    script_names(drawing, "row", names);
    script_names(drawing, "entry", effects);
    script_take(drawing->script, "x_text", measure_title(drawing, 'x', path, &axis));
    g_string_append(drawing->script, "goal_axis = ");
    script_axis(drawing->script, 'x', &axis);
    if (bars->len > BARS_MAX)
        figure_note(drawing, "The plot shows the %d largest of %u effects.", BARS_MAX, bars->len);
    figure_method(drawing, "Each bar begins at the value with the current settings. Means of %s runs.",
                  field_text(results->trees->pdata[0], "runs"));
    return EXIT_HELD;
}
