/* Tells the reader that a result covers only a part of the system (sim/scenario/variants/scale.h). */
#include "analysis/report/notes/scale_note.h"

#include <math.h>

#include "analysis/report/scorecard_table.h"
#include "sim/scenario/yaml/path_patterns.h"

static void text_add_once(GPtrArray *texts, char *text)
{
    if (g_ptr_array_find_with_equal_func(texts, text, g_str_equal, NULL))
        g_free(text);
    else
        g_ptr_array_add(texts, text);
}

static void scale_collect(struct json_object *scale, GPtrArray *factors, GPtrArray *changes)
{
    struct json_object *change;
    if (scale != NULL)
        text_add_once(factors, g_strconcat("1/", field_text(scale, "factor"), NULL));
    for (guint i = 0; (change = field_item(scale, "changes", i)) != NULL; i++)
        text_add_once(changes, g_strdup_printf("%s from %s to %s", field_text(change, "key"),
                                               field_text(change, "from"), field_text(change, "to")));
}

/* The list can be cut short, and the load says more than the slower nodes. The sort is stable. */
static gint nodes_last(gconstpointer a, gconstpointer b)
{
    return path_matches(*(char *const *)a, "cluster.**") - path_matches(*(char *const *)b, "cluster.**");
}

/* A comparison or a sweep lists each change once. */
void scale_note_add(const struct subject *subject)
{
    g_autoptr(GPtrArray) factors = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) changes = g_ptr_array_new_with_free_func(g_free);
    struct json_object *entry;
    scale_collect(field(subject->result, "scale"), factors, changes);
    for (guint i = 0; (entry = field_item(subject->result, result_entries_key(subject->result), i)) != NULL; i++)
        scale_collect(field(entry, "scale"), factors, changes);
    if (factors->len == 0)
        return;
    g_ptr_array_sort(changes, nodes_last);
    g_autofree char *parts = list_words(factors), *list = list_words(changes);
    origin_add(subject, "%s of the system", parts);
    report_labelled(subject->report, BLOCK_ANSWER, "scale",
                    "Counts are for the simulated part, unless they say 'full size'. crashq changed %s.", list);
}

static void count_cell_add(struct page_table *table, enum score_id row, double value)
{
    if (!(value > 0)) {
        cell_add(table, isnan(value) ? "-" : "none seen");
        return;
    }
    double digit = pow(10, floor(log10(value)) - 1);
    g_autofree char *words = rounded_words(score_rows[row].unit, round(value / digit) * digit);
    cell_take(table, g_strconcat("about ", words, NULL));
}

void full_size_rows_add(struct page_table *table, const GArray *columns)
{
    g_autofree double *values = g_new(double, columns->len + 1);
    for (size_t position = 0; position < SCORE_ROWS; position++) {
        enum score_id row = score_printed_at(position);
        double lowest = NAN, highest = NAN;
        for (guint i = 0; i < columns->len; i++) {
            struct json_object *entry = g_array_index(columns, struct scorecard_column, i).entry;
            values[i] = field_number(field(entry, "scale.full_size"), score_rows[row].key);
            lowest = fmin(lowest, values[i]);
            highest = fmax(highest, values[i]);
        }
        if (!(highest > 0) || (!scorecard_shows(columns, row) && row != SCORE_MESSAGES))
            continue;
        cell_take(table, g_strconcat(score_rows[row].name, ", full size", NULL));
        for (guint i = 0; i < (table->extremes ? 2 : columns->len); i++)
            count_cell_add(table, row, !table->extremes ? values[i] : i == 0 ? lowest : highest);
    }
}
