/* Writes a trade-off as CSV, with a row for each variant and three columns for each measure: value, low and high.
 *
 * Without --measure, crashq chooses what to plot, and releases choose differently. Programs read the columns by name,
 * so the measures of the summary are followed by a fixed set of harms and costs, and then by any other plotted one. */
#include "analysis/figure/kinds/tradeoff_table.h"

#include <math.h>

#include "analysis/figure/main_measures.h"
#include "analysis/text/severity.h"

static const char *const cost_paths[] = {"latency.confirm.p50",    "latency.confirm.p99",     "latency.delivery.p99",
                                         "latency.completion.p99", "cost.frames_per_message", "cost.fsyncs"};

/* Harms that are computed from several measures. Their column names are released, and must not change. */
static const struct derived_column {
    const char *harm, *name;
} derived_columns[] = {
    {"lost_after_delivery", "messages lost after a delivery"},
    {"undelivered", "undelivered messages"},
    {"unfinished", "unfinished messages"},
    {"unanswered", "unanswered publishes"},
};

static const char *harm_column(const struct results *results, const struct harm_kind *kind)
{
    for (size_t i = 0; i < G_N_ELEMENTS(derived_columns); i++)
        if (g_str_equal(derived_columns[i].harm, kind->key))
            return derived_columns[i].name;
    return figure_measure(results, kind->path);
}

struct variant_run {
    const struct result_variant *variant;
    guint index;
};

static double variant_run_value(const void *source, const char *path)
{
    const struct variant_run *run = source;
    const GArray *values = g_hash_table_lookup(run->variant->measures, path);
    return values != NULL && run->index < values->len ? g_array_index(values, struct run_value, run->index).value : NAN;
}

static struct interval derived_interval(const struct result_variant *variant, const struct harm_kind *kind)
{
    GArray *totals = g_hash_table_lookup(variant->measures, kind->path);
    if (totals == NULL)
        return result_interval(variant, kind->path);
    g_autoptr(GArray) amounts = g_array_copy(totals);
    for (struct variant_run run = {variant, 0}; run.index < amounts->len; run.index++)
        g_array_index(amounts, struct run_value, run.index).value = harm_amount(kind, variant_run_value, &run);
    g_autoptr(GHashTable) measures = g_hash_table_new(g_str_hash, g_str_equal);
    g_hash_table_insert(measures, (char *)(guintptr)kind->path, amounts);
    return result_interval(&(struct result_variant){.measures = measures}, kind->path);
}

static struct interval column_interval(const struct result_variant *variant, const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(derived_columns); i++)
        if (g_str_equal(derived_columns[i].name, name))
            return derived_interval(variant, harm_kind_named(derived_columns[i].harm));
    return result_mark(variant, name);
}

static GPtrArray *columns_choose(const struct drawing *drawing, const struct results *results, const GPtrArray *named,
                                 const GPtrArray *plotted)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < named->len; i++)
        g_ptr_array_add(names, g_strdup(named->pdata[i]));
    if (drawing->measures != NULL)
        return names;
    for (size_t i = 0; i < G_N_ELEMENTS(cost_paths); i++)
        text_index(names, cost_paths[i]);
    for (size_t i = 0; i < HARM_KINDS; i++)
        text_index(names, harm_column(results, &harm_kinds[i]));
    for (guint i = 0; i < plotted->len; i++)
        text_index(names, plotted->pdata[i]);
    return names;
}

void tradeoff_table_write(struct drawing *drawing, const struct results *results, const GPtrArray *named,
                          GPtrArray *plotted)
{
    static const char *const ends[] = {"", ".low", ".high"};
    g_autoptr(GPtrArray) names = columns_choose(drawing, results, named, plotted);
    g_autoptr(GString) head = g_string_new("variant"), unused_script = g_string_new(NULL);
    for (guint i = 0; i < names->len; i++)
        for (size_t end = 0; end < G_N_ELEMENTS(ends); end++) {
            g_autofree char *name = g_strconcat(names->pdata[i], ends[end], NULL);
            csv_append(g_string_append_c(head, ','), name);
        }
    /* A column that is not plotted must not change the script, or add a note about bounds to the figure. */
    struct drawing table_only = {.script = unused_script, .table = drawing->table};
    table_begin(drawing, "values", head->str);
    for (guint variant = 0; variant < results->variants->len; variant++) {
        table_text(drawing, variant_at(results, variant)->name);
        for (guint i = 0; i < names->len; i++) {
            struct interval value = column_interval(variant_at(results, variant), names->pdata[i]);
            bool is_plotted = g_ptr_array_find_with_equal_func(plotted, names->pdata[i], g_str_equal, NULL);
            table_estimate(is_plotted ? drawing : &table_only, &value);
        }
        table_row_end(drawing);
    }
    table_end(drawing);
}
