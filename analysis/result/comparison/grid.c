/* Sorts the configurations of a comparison or a sweep, and splits them into lines that differ in one setting. */
#include "analysis/result/comparison/grid.h"

#include <math.h>

#include "analysis/text/setting_effects.h"

struct grid grid_new(guint count, guint axes)
{
    return (struct grid){.count = count,
                         .axes = axes,
                         .cards = g_new0(struct scorecard, count),
                         .values = g_new0(const char *, (gsize)count *axes),
                         .missed = g_new0(bool, count)};
}

void grid_clear(struct grid *grid)
{
    g_free(grid->cards);
    g_free(grid->values);
    g_free(grid->missed);
}

const char *grid_value(const struct grid *grid, guint entry, guint axis)
{
    return grid->values[entry * grid->axes + axis];
}

bool grid_has_missed(const struct grid *grid)
{
    for (guint i = 0; i < grid->count; i++)
        if (grid->missed[i])
            return true;
    return false;
}

bool grid_axis_varies(const struct grid *grid, guint axis)
{
    for (guint i = 1; i < grid->count; i++)
        if (!g_str_equal(grid_value(grid, i, axis), grid_value(grid, 0, axis)))
            return true;
    return false;
}

bool grid_axis_is_numeric(const struct grid *grid, guint axis)
{
    for (guint i = 0; i < grid->count; i++) {
        const char *value = grid_value(grid, i, axis);
        if (axis == 0 || !g_ascii_isdigit(*value) || isnan(setting_excess(value, grid_value(grid, 0, axis))))
            return false;
    }
    return true;
}

struct order {
    const struct grid *grid;
    const bool *numeric; /* by axis */
};

static gint entries_compare(gconstpointer a, gconstpointer b, gpointer data)
{
    const struct order *order = data;
    for (guint axis = 0; axis < order->grid->axes; axis++) {
        const char *one = grid_value(order->grid, *(const guint *)a, axis);
        const char *other = grid_value(order->grid, *(const guint *)b, axis);
        double excess = order->numeric[axis] ? setting_excess(one, other) : (double)g_strcmp0(one, other);
        if (excess != 0)
            return excess < 0 ? -1 : 1;
    }
    return 0;
}

GArray *grid_entries(const struct grid *grid)
{
    GArray *entries = g_array_new(FALSE, FALSE, sizeof(guint));
    g_autofree bool *numeric = g_new(bool, grid->axes);
    for (guint axis = 0; axis < grid->axes; axis++)
        numeric[axis] = grid_axis_is_numeric(grid, axis);
    for (guint i = 0; i < grid->count; i++)
        if (!grid->missed[i])
            g_array_append_val(entries, i);
    g_array_sort_with_data(entries, entries_compare, &(struct order){grid, numeric});
    return entries;
}

GPtrArray *grid_lines(const struct grid *grid, guint axis)
{
    GPtrArray *lines = g_ptr_array_new_with_free_func((GDestroyNotify)g_array_unref);
    g_autoptr(GHashTable) by_settings = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GArray) entries = grid_entries(grid);
    for (guint i = 0; i < entries->len; i++) {
        guint entry = entry_at(entries, i);
        g_autoptr(GString) settings = g_string_new(NULL);
        for (guint other = 0; other < grid->axes; other++)
            g_string_append_printf(settings, "%s\n", other != axis ? grid_value(grid, entry, other) : "");
        GArray *line = g_hash_table_lookup(by_settings, settings->str);
        if (line == NULL) {
            line = g_array_new(FALSE, FALSE, sizeof(guint));
            g_ptr_array_add(lines, line);
            g_hash_table_insert(by_settings, g_strdup(settings->str), line);
        }
        g_array_append_val(line, entry);
    }
    return lines;
}
