/* Figures of measures over several variants and seeds: trade-offs, paired differences and distributions. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/result/door.h"
#include "analysis/text/say.h"

#define STYLES 8 /* colours and marks that a reader can tell apart */
#define PANELS_MAX 4
#define ROWS_MAX 50 /* of all panels together: a page */

static const struct result_variant *variant_at(const struct results *results, guint index)
{
    return results->variants->pdata[index];
}

static int not_measured(const struct drawing *drawing, const char *path)
{
    figure_refuse(drawing, "the results have no values of %s", path);
    return EXIT_USAGE;
}

/* ---- tradeoff ---- */

enum { TRADE_PRICE, TRADE_LOSS, TRADE_OUTAGE, TRADES };
static const char *const trade_paths[] = {"latency.confirm.p50", "messages.lost", "availability.publish.max_outage",
                                          NULL};

struct trade {
    struct interval values[TRADES];
    guint style; /* from 1; 0: grey, because another variant is at least as good in everything */
};

static bool trade_is_worse(const struct trade *trade, const struct trade *other)
{
    bool worse = false;
    for (size_t i = 0; i < TRADES; i++) {
        if (!(other->values[i].centre <= trade->values[i].centre))
            return false;
        worse = worse || other->values[i].centre < trade->values[i].centre;
    }
    return worse;
}

/* Gives each variant a mark. If there are too many, only those get one that no other variant beats. Returns the number
 * of marks. */
static guint trades_style(struct trade *trades, guint count)
{
    guint styles = 0;
    for (guint i = 0; i < count; i++) {
        bool beaten = isnan(trades[i].values[TRADE_PRICE].centre);
        for (guint other = 0; other < count && count > STYLES; other++)
            beaten = beaten || trade_is_worse(&trades[i], &trades[other]);
        trades[i].style = beaten || styles == STYLES ? 0 : ++styles;
    }
    return styles;
}

static void trades_legend(struct drawing *drawing, const struct results *results, const struct trade *trades,
                          guint styles)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < results->variants->len; i++)
        if (trades[i].style > 0)
            g_ptr_array_add(names, g_strdup(variant_at(results, i)->label));
    if (styles < results->variants->len)
        g_ptr_array_add(names, g_strdup_printf("%u others", results->variants->len - styles));
    script_strings(drawing->script, "entry", names);
    g_string_append_printf(drawing->script, "styles = %u\n", styles);
}

int figure_tradeoff(struct drawing *drawing, const struct results *results)
{
    const char *const *paths = drawing->measures != NULL ? (const char *const *)drawing->measures : trade_paths;
    guint count = results->variants->len;
    if (g_strv_length((char **)(guintptr)paths) != TRADES) {
        figure_refuse(drawing, "a figure of the kind tradeoff shows three measures: --measure %s,%s,%s",
                      trade_paths[0], trade_paths[1], trade_paths[2]);
        return EXIT_USAGE;
    }
    g_autofree struct trade *trades = g_new0(struct trade, count + 1);
    struct axis axes[TRADES] = {{0}};
    for (size_t i = 0; i < TRADES; i++) {
        axes[i].unit = measure_unit_at(paths[i]);
        axes[i].floating = i == TRADE_PRICE;
        for (guint variant = 0; variant < count; variant++) {
            trades[variant].values[i] = result_interval(variant_at(results, variant), paths[i]);
            axis_interval(&axes[i], &trades[variant].values[i]);
        }
        if (!axes[i].values)
            return not_measured(drawing, paths[i]);
    }
    trades_legend(drawing, results, trades, trades_style(trades, count));
    g_autoptr(GString) head = g_string_new("variant");
    static const char *const ends[] = {"", ".low", ".high"};
    for (size_t i = 0; i < TRADES; i++)
        for (size_t end = 0; end < G_N_ELEMENTS(ends); end++) {
            g_autofree char *name = g_strconcat(paths[i], ends[end], NULL);
            csv_append(g_string_append_c(head, ','), name);
        }
    table_begin(drawing, "points", head->str);
    for (guint variant = 0; variant < count; variant++) {
        table_text(drawing, variant_at(results, variant)->name);
        table_position(drawing, trades[variant].style);
        for (size_t i = 0; i < TRADES; i++)
            table_interval(drawing, &trades[variant].values[i]);
        table_row_end(drawing);
    }
    table_end(drawing);
    g_string_append(drawing->script, "array axis[3]\narray caption[3]\n");
    for (guint i = 0; i < TRADES; i++) {
        g_autofree char *title = measure_title(paths[i], &axes[i]);
        g_string_append_printf(drawing->script, "caption[%u] = ", i + 1);
        script_string(drawing->script, title);
        g_string_append_printf(drawing->script, "axis[%u] = ", i + 1);
        script_axis(drawing->script, i == TRADE_PRICE ? 'x' : 'y', &axes[i]);
    }
    g_string_append(drawing->caption, "Means over the seeds (median for percentiles), with 95 % intervals.");
    return EXIT_HELD;
}

/* ---- panels: a measure each, with a row for each variant ---- */

static void panels_begin(struct drawing *drawing, guint panels, const GPtrArray *rows)
{
    script_strings(drawing->script, "row", rows);
    g_string_append_printf(drawing->script, "panels = %u\narray axis[%u]\narray caption[%u]\n", panels, panels, panels);
}

static void panel_axis(struct drawing *drawing, guint panel, const char *path, const struct axis *axis)
{
    g_autofree char *title = measure_title(path, axis);
    g_string_append_printf(drawing->script, "caption[%u] = ", panel + 1);
    script_string(drawing->script, title);
    g_string_append_printf(drawing->script, "axis[%u] = ", panel + 1);
    script_axis(drawing->script, 'x', axis);
}

/* The number of panels that fit on a page. 0: an error was printed. */
static guint panels_fitting(const struct drawing *drawing, guint rows, guint wanted)
{
    if (rows > ROWS_MAX) {
        figure_refuse(drawing,
                      "the figure would have %u rows, but %d fit on a page: choose variants with --only a,b", rows,
                      ROWS_MAX);
        return 0;
    }
    return MAX(1, MIN(wanted, ROWS_MAX / MAX(rows, 1)));
}

/* ---- compare ---- */

static const char *const compare_paths[] = {"messages.lost",
                                            "messages.missing",
                                            "messages.duplicated",
                                            "availability.publish.max_outage",
                                            "latency.confirm.p50",
                                            "latency.confirm.p99",
                                            "availability.delivery.max_outage",
                                            "latency.completion.p99",
                                            "cost.frames_per_message",
                                            NULL};

struct difference {
    struct interval interval;
    bool significant;
};

static struct difference difference_find(struct json_object *comparison, const char *path, const char *variant)
{
    struct json_object *entry;
    for (guint i = 0; (entry = field_item(comparison, "differences", i)) != NULL; i++)
        if (field_is(entry, "measure", path) && field_is(entry, "variant", variant))
            return (struct difference){field_interval(entry, "difference"), field_is(entry, "real", "true")};
    return (struct difference){.interval = {.centre = NAN, .low = NAN, .high = NAN}};
}

static struct axis differences_axis(struct json_object *comparison, const char *path, const GPtrArray *names)
{
    struct axis axis = {.unit = measure_unit_at(path), .ticks = 5};
    axis_value(&axis, 0);
    axis.values = false;
    for (guint i = 0; i < names->len; i++) {
        struct difference difference = difference_find(comparison, path, names->pdata[i]);
        axis_interval(&axis, &difference.interval);
    }
    axis.least = fmin(axis.least, 0);
    axis.most = fmax(axis.most, 0);
    return axis;
}

/* Measures without any difference are omitted, unless --measure names them. */
static GPtrArray *compare_choose(const struct drawing *drawing, struct json_object *comparison, const GPtrArray *names)
{
    GPtrArray *chosen = g_ptr_array_new();
    for (guint i = 0; drawing->measures != NULL && drawing->measures[i] != NULL; i++)
        g_ptr_array_add(chosen, drawing->measures[i]);
    for (guint i = 0; drawing->measures == NULL && compare_paths[i] != NULL && chosen->len < PANELS_MAX; i++) {
        struct axis axis = differences_axis(comparison, compare_paths[i], names);
        bool repeats = i == 1 && chosen->len == 1; /* all missing messages are usually lost ones */
        if (axis.values && axis.smallest > 0 && !repeats)
            g_ptr_array_add(chosen, (char *)(guintptr)compare_paths[i]);
    }
    if (chosen->len == 0)
        g_ptr_array_add(chosen, (char *)(guintptr)compare_paths[0]);
    return chosen;
}

static int compare_panel(struct drawing *drawing, struct json_object *comparison, const char *path,
                         const GPtrArray *names)
{
    struct axis axis = differences_axis(comparison, path, names);
    if (!axis.values)
        return not_measured(drawing, path);
    for (guint i = 0; i < names->len; i++) {
        struct difference difference = difference_find(comparison, path, names->pdata[i]);
        table_text(drawing, path);
        table_text(drawing, names->pdata[i]);
        table_text(drawing, field_text_or_null(field_item(comparison, "differences", 0), "to"));
        table_interval(drawing, &difference.interval);
        table_number(drawing, difference.significant);
        table_row_end(drawing);
    }
    return EXIT_HELD;
}

int figure_compare(struct drawing *drawing, const struct results *results)
{
    if (results->varied != NULL)
        return figure_sweep_differences(drawing, results);
    if (results->comparisons->len != 1) {
        figure_refuse(drawing, "a figure of the kind compare shows one result of 'crashq compare'");
        return EXIT_USAGE;
    }
    struct json_object *comparison = results->comparisons->pdata[0];
    const char *base = field_text_or_null(field_item(comparison, "differences", 0), "to");
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        if (g_strcmp0(variant_at(results, i)->name, base) != 0)
            g_ptr_array_add(names, variant_at(results, i)->name);
    if (base == NULL || names->len == 0) {
        figure_refuse(drawing, "there is no other variant to compare with %s", base != NULL ? base : "the first");
        return EXIT_USAGE;
    }
    g_autoptr(GPtrArray) paths = compare_choose(drawing, comparison, names);
    guint panels = panels_fitting(drawing, names->len, paths->len);
    if (panels == 0)
        return EXIT_USAGE;
    panels_begin(drawing, panels, names);
    g_string_append(drawing->script, "base = ");
    script_string(drawing->script, base);
    for (guint i = 0; i < panels; i++) {
        struct axis axis = differences_axis(comparison, paths->pdata[i], names);
        panel_axis(drawing, i, paths->pdata[i], &axis);
    }
    int status = EXIT_HELD;
    table_begin(drawing, "differences", "measure,variant,to,difference,low,high,significant");
    for (guint i = 0; i < panels && status == EXIT_HELD; i++)
        status = compare_panel(drawing, comparison, paths->pdata[i], names);
    table_end(drawing);
    g_string_append(drawing->caption,
                    "Paired differences with 95 % confidence intervals. Filled marks are significant.");
    return status;
}

/* ---- seeds ---- */

static const char *const seeds_paths[] = {"messages.lost",          "messages.missing",
                                          "messages.duplicated",    "availability.publish.max_outage",
                                          "latency.confirm.p99",    "availability.delivery.max_outage",
                                          "latency.completion.p99", NULL};

static struct axis seeds_axis(const struct results *results, const char *path)
{
    struct axis axis = {.unit = measure_unit_at(path), .ticks = 5};
    for (guint variant = 0; variant < results->variants->len; variant++) {
        size_t count;
        g_autofree double *values = result_values(variant_at(results, variant), path, &count);
        for (size_t i = 0; i < count; i++)
            axis_value(&axis, values[i]);
        struct interval interval = result_interval(variant_at(results, variant), path);
        if (count > 0)
            axis_interval(&axis, &interval);
    }
    return axis;
}

/* Measures with the same value in all runs are omitted, unless --measure names them. */
static GPtrArray *seeds_choose(const struct drawing *drawing, const struct results *results)
{
    GPtrArray *chosen = g_ptr_array_new();
    for (guint i = 0; drawing->measures != NULL && drawing->measures[i] != NULL; i++)
        g_ptr_array_add(chosen, drawing->measures[i]);
    for (guint i = 0; drawing->measures == NULL && seeds_paths[i] != NULL && chosen->len < 3; i++) {
        struct axis axis = seeds_axis(results, seeds_paths[i]);
        bool repeats = i == 1 && chosen->len == 1;
        if (axis.values && axis.most > axis.least && !repeats)
            g_ptr_array_add(chosen, (char *)(guintptr)seeds_paths[i]);
    }
    if (chosen->len == 0)
        g_ptr_array_add(chosen, (char *)(guintptr) "latency.confirm.p99");
    return chosen;
}

static void seeds_panel(struct drawing *drawing, const struct results *results, guint panel, const char *path)
{
    for (guint at = 0; at < results->variants->len; at++) {
        const struct result_variant *variant = variant_at(results, at);
        const GArray *values = g_hash_table_lookup(variant->measures, path);
        for (guint i = 0; values != NULL && i < values->len; i++) {
            const struct run_value *value = &g_array_index(values, struct run_value, i);
            table_text(drawing, path);
            table_text(drawing, variant->name);
            table_position(drawing, panel + 1);
            table_position(drawing, at + 1);
            table_number(drawing, (double)value->seed);
            table_number(drawing, value->value);
            table_row_end(drawing);
        }
    }
}

/* The mean or median of each row, which the CSV file does not repeat. */
static void seeds_centres(struct drawing *drawing, const struct results *results, const GPtrArray *paths, guint panels)
{
    g_string_append(drawing->script, "$centres << END_OF_DATA\n");
    for (guint panel = 0; panel < panels; panel++)
        for (guint at = 0; at < results->variants->len; at++) {
            struct interval interval = result_interval(variant_at(results, at), paths->pdata[panel]);
            g_string_append_printf(drawing->script, "%u %u ", panel + 1, at + 1);
            script_number(drawing->script, interval.centre);
            script_number(drawing->script, interval.low);
            script_number(drawing->script, interval.high);
            g_string_append_c(drawing->script, '\n');
        }
    g_string_append(drawing->script, "END_OF_DATA\n");
}

int figure_seeds(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) paths = seeds_choose(drawing, results);
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        g_ptr_array_add(names, variant_at(results, i)->label);
    guint panels = panels_fitting(drawing, names->len, paths->len);
    if (panels == 0)
        return EXIT_USAGE;
    panels_begin(drawing, panels, names);
    for (guint i = 0; i < panels; i++) {
        struct axis axis = seeds_axis(results, paths->pdata[i]);
        if (!axis.values)
            return not_measured(drawing, paths->pdata[i]);
        panel_axis(drawing, i, paths->pdata[i], &axis);
    }
    g_string_append_printf(drawing->script, "seeds = %zu\n", results_seeds(results));
    table_begin(drawing, "runs", "measure,variant,seed,value");
    for (guint i = 0; i < panels; i++)
        seeds_panel(drawing, results, i, paths->pdata[i]);
    table_end(drawing);
    seeds_centres(drawing, results, paths, panels);
    g_string_append(drawing->caption, "One dot per seed. Black: mean (median for percentiles) with its 95 % interval.");
    return EXIT_HELD;
}
