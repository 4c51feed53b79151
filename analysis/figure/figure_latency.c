/* The numbers for two figures of latencies: by percentile, on the axis of HdrHistogram, and as a distribution
 * function. Curves come only from the stored histograms. A line between two percentiles would invent latencies: after a
 * failover, there may be none between 5 ms and 2 s. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/measures/latency_bins.h"
#include "analysis/text/say.h"
#include "sim/scenario/version.h"

enum { HISTOGRAM_LATENCY, HISTOGRAM_RUNS, HISTOGRAM_FROM, HISTOGRAM_TO, HISTOGRAM_COUNT };
static const struct csv_layout histograms_layout = {
    .file = HISTOGRAMS_FILE,
    .columns = {{"latency", CSV_TEXT},
                {"runs", CSV_NUMBER},
                {"from", CSV_NUMBER},
                {"to", CSV_NUMBER_OR_EMPTY},
                {"count", CSV_NUMBER}},
    .unquoted = "latency",
};

#define CURVE_MARKS 3 /* they only tell the curves apart */
#define GAP 2 /* a range without latencies is dotted if its ends differ by this factor */

static const struct {
    const char *name;
    double share;
} percentiles[] = {{"p10", 0.1}, {"p25", 0.25}, {"p50", 0.5},    {"p75", 0.75},
                   {"p90", 0.9}, {"p99", 0.99}, {"p999", 0.999}, {"p9999", 0.9999}};

struct bin {
    double from, to, count;
};

struct quantile {
    guint row;
    double share;
    struct interval latency;
};

struct latencies {
    struct drawing *drawing;
    const char *kind; /* such as latency.confirm */
    struct axis axis;
    GString *curves, *ranges;
    double share_max, runs;
    GArray *bins;          /* of the present variant */
    double total, endless; /* its requests; those without an end */
    GArray *marks;         /* struct quantile: the percentiles that no curve shows, and some points of each curve */
    bool cdf, shortened;   /* the kind of figure; a curve ends before its bounds */
};

static void percentiles_write(struct latencies *latencies, const struct result_variant *variant, guint row)
{
    g_autofree char *counted = g_strdup_printf("%s.count", latencies->kind);
    double count = result_interval(variant, counted).centre;
    for (size_t i = 0; i < G_N_ELEMENTS(percentiles); i++) {
        g_autofree char *path = g_strdup_printf("%s.%s", latencies->kind, percentiles[i].name);
        struct interval interval = result_interval(variant, path);
        if (isnan(interval.centre) || (1 - percentiles[i].share) * count < 1) /* too few */
            continue;
        table_text(latencies->drawing, variant->name);
        table_position(latencies->drawing, row);
        table_number(latencies->drawing, percentiles[i].share);
        table_interval(latencies->drawing, &interval);
        table_row_end(latencies->drawing);
        g_array_append_vals(latencies->marks, &(struct quantile){row, percentiles[i].share, interval}, 1);
        latencies->share_max = fmax(latencies->share_max, percentiles[i].share);
    }
}

static const char *bin_read(void *context, const struct csv_row *row)
{
    struct latencies *latencies = context;
    struct bin bin = {row->numbers[HISTOGRAM_FROM], row->numbers[HISTOGRAM_TO], row->numbers[HISTOGRAM_COUNT]};
    guint count = latencies->bins->len;
    if (!g_str_equal(row->texts[HISTOGRAM_LATENCY], latencies->kind))
        return NULL;
    if (bin.from < 0 || bin.to < bin.from || bin.count <= 0)
        return "is no range of latencies with a count above 0";
    if (!isnan(bin.to) && count > 0 && bin.from < g_array_index(latencies->bins, struct bin, count - 1).to)
        return "is not in the order of the latencies";
    if (isnan(bin.to))
        latencies->endless += bin.count;
    else
        g_array_append_val(latencies->bins, bin);
    latencies->total += bin.count;
    latencies->runs = fmax(latencies->runs, row->numbers[HISTOGRAM_RUNS]);
    return NULL;
}

static void corner_write(struct latencies *latencies, guint row, double share, double latency, bool solid)
{
    g_string_append_printf(latencies->curves, "%u ", row);
    script_number(latencies->curves, share);
    script_number(latencies->curves, latency);
    g_string_append_printf(latencies->curves, "%d\n", solid);
    axis_value(&latencies->axis, latency);
}

/* The share of the messages whose latencies are exact. A histogram also counts bounds, so each run contributes its last
 * percentile before the first bound. */
static double exact_share(const struct latencies *latencies, const struct result_variant *variant)
{
    g_autofree char *median = g_strconcat(latencies->kind, ".p50", NULL);
    const GArray *runs = g_hash_table_lookup(variant->measures, median);
    double missing = 0;
    for (guint run = 0; runs != NULL && run < runs->len; run++)
        for (size_t i = 0; i < G_N_ELEMENTS(percentiles); i++) {
            g_autofree char *path = g_strdup_printf("%s.%s", latencies->kind, percentiles[i].name);
            if (!run_is_cut(variant, path, g_array_index(runs, struct run_value, run).seed))
                continue;
            missing += (1 - (i > 0 ? percentiles[i - 1].share : 0)) / runs->len;
            break;
        }
    return 1 - missing;
}

/* A curve replaces the percentiles that it reaches by a few marks. Each variant has them at other shares. */
static void curve_mark(struct latencies *latencies, guint row, guint rows, double reached)
{
    for (guint i = latencies->marks->len; i-- > 0;) {
        const struct quantile *mark = &g_array_index(latencies->marks, struct quantile, i);
        if (mark->row == row && !(mark->share > reached && mark->latency.range.cut))
            g_array_remove_index(latencies->marks, i);
    }
    for (guint k = 0; k < CURVE_MARKS; k++) {
        double place = (k + (row - 0.5) / rows) / CURVE_MARKS, seen = 0;
        double share = latencies->cdf ? place : 1 - pow(1 - latencies->share_max, place);
        share = k == 0 && share > reached ? reached / 2 : share;
        for (guint i = 0; share <= reached && i < latencies->bins->len; i++) {
            struct bin bin = g_array_index(latencies->bins, struct bin, i);
            seen += bin.count;
            if (seen < share * latencies->total)
                continue;
            struct interval latency = {.centre = (bin.from + bin.to) / 2, .low = NAN, .high = NAN};
            g_array_append_vals(latencies->marks, &(struct quantile){row, share, latency}, 1);
            break;
        }
    }
}

/* The largest percentile of a variant that is only a bound, or 0. */
static double largest_bound(const struct latencies *latencies, guint row)
{
    double largest = 0;
    for (guint i = 0; i < latencies->marks->len; i++) {
        const struct quantile *mark = &g_array_index(latencies->marks, struct quantile, i);
        if (mark->row == row && mark->latency.range.cut)
            largest = fmax(largest, mark->latency.centre);
    }
    return largest;
}

/* Returns the share at which the curve ends. */
static double curve_write(struct latencies *latencies, const struct result_variant *variant, guint row)
{
    double exact = exact_share(latencies, variant) * latencies->total;
    double seen = 0, end = NAN;
    for (guint i = 0; i < latencies->bins->len; i++) {
        struct bin bin = g_array_index(latencies->bins, struct bin, i);
        if (seen + bin.count > exact + 0.5) {
            latencies->shortened = true;
            break;
        }
        if (bin.from > GAP * end) {
            corner_write(latencies, row, seen / latencies->total, end, false);
            corner_write(latencies, row, seen / latencies->total, bin.from, false);
        }
        corner_write(latencies, row, seen / latencies->total, bin.from, true);
        seen += bin.count;
        end = bin.to;
        corner_write(latencies, row, seen / latencies->total, end, true);
        csv_append(latencies->drawing->table, variant->name);
        char share[G_ASCII_DTOSTR_BUF_SIZE], latency[G_ASCII_DTOSTR_BUF_SIZE];
        g_string_append_printf(latencies->drawing->table, ",%s,%s,,\n", number_text(seen / latencies->total, share),
                               number_text(end, latency));
    }
    if (seen > 0) {
        if (latencies->cdf && seen < latencies->total) /* a short range would make the slowest variant look best */
            end = fmax(end, largest_bound(latencies, row));
        axis_value(&latencies->axis, end);
        g_string_append_printf(latencies->ranges, "%u ", row);
        script_number(latencies->ranges, seen / latencies->total);
        script_number(latencies->ranges, g_array_index(latencies->bins, struct bin, 0).from);
        script_number(latencies->ranges, end);
        latencies->axis.arrows[1] = latencies->axis.arrows[1] || (latencies->cdf && seen < latencies->total);
        g_string_append_printf(latencies->ranges, "%d\n", seen < latencies->total);
    }
    return seen / latencies->total;
}

/* Returns the exit status. */
static int curves_write(struct latencies *latencies, const struct results *results)
{
    struct drawing *drawing = latencies->drawing;
    g_autoptr(GPtrArray) without = g_ptr_array_new(), endless = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = variant_at(results, i);
        bool stored = variant->directory != NULL && directory_has(variant->directory, HISTOGRAMS_FILE);
        g_array_set_size(latencies->bins, 0);
        latencies->total = latencies->endless = 0;
        int status = EXIT_HELD;
        if (stored)
            status = stored_csv_read(variant->directory, CRASHQ_FORMAT, &histograms_layout, bin_read, latencies);
        if (status != EXIT_HELD)
            return status;
        if (latencies->total > 0)
            curve_mark(latencies, i + 1, results->variants->len, curve_write(latencies, variant, i + 1));
        g_autofree char *share = value_words(MEASURE_SHARE, latencies->endless / fmax(latencies->total, 1));
        if (latencies->endless > 0)
            g_ptr_array_add(endless, g_strdup_printf("%s with %s", share, figure_label(drawing, variant->label)));
        if (latencies->total == 0)
            g_ptr_array_add(without, variant->label);
    }
    g_autofree char *open = list_words(endless), *lacking = figure_list(drawing, without);
    if (endless->len > 0)
        figure_note(drawing, "Lost, or still waiting at the end: %s.", open);
    if (without->len > 0 && without->len < results->variants->len)
        figure_note(drawing, "There is no histogram for %s.", lacking);
    if (latencies->shortened)
        figure_note(drawing, "A curve ends at its last exact percentile.");
    if (without->len == results->variants->len)
        g_string_append(drawing->caption, "The result has no histogram of this latency, so there are no curves.");
    else
        g_string_append_printf(drawing->caption,
                               "Curves: all messages of %.0f run%s; no latency lies in a dotted range.",
                               latencies->runs, plural_ending(latencies->runs));
    if (without->len > 0 || latencies->shortened)
        g_string_append(drawing->caption, " Marks without a curve: percentiles of a run, as the median over the seeds "
                                          "with its 95 % interval.");
    g_string_append_printf(drawing->script, "$curves << END_OF_DATA\n0 0 1 0\n%sEND_OF_DATA\n", latencies->curves->str);
    g_string_append_printf(drawing->script, "ranged = %d\n$ranges << END_OF_DATA\n0 0 1 1 0\n%sEND_OF_DATA\n",
                           latencies->ranges->len > 0, latencies->ranges->str);
    if (latencies->cdf && latencies->ranges->len > 0)
        figure_note(drawing, "Top: the range of the latencies, marked at %s.",
                    endless->len > 0 || latencies->shortened ? "the largest known value" : "the maximum");
    return EXIT_HELD;
}

/* The sizes of the marks need the finished axis. Beside curves, larger marks would hide them. */
static void marks_write(struct latencies *latencies)
{
    struct drawing *drawing = latencies->drawing;
    const struct quantile *marks = (const struct quantile *)(void *)latencies->marks->data;
    g_autoptr(GArray) spots = g_array_new(FALSE, FALSE, sizeof(struct spot));
    for (guint i = 0; i < latencies->marks->len; i++)
        axis_interval(&latencies->axis, &marks[i].latency);
    for (guint i = 0; i < latencies->marks->len; i++) {
        struct spot spot = {axis_place(&latencies->axis, marks[i].latency.centre), log10(1 - marks[i].share),
                            marks[i].row};
        g_array_append_val(spots, spot);
    }
    drawing->bounded = latencies->axis.arrows[1];
    drawing->bare = drawing->bare && latencies->curves->len == 0;
    g_string_append(drawing->script, "$marks << END_OF_DATA\n0 0 1 1 1 1\n");
    for (guint i = 0; i < latencies->marks->len; i++) {
        table_position(drawing, marks[i].row);
        script_number(drawing->script, marks[i].share);
        script_number(drawing->script, marks[i].latency.centre);
        script_number(drawing->script, marks[i].latency.low);
        script_number(drawing->script, marks[i].latency.high);
        script_number(drawing->script, latencies->curves->len > 0 ? 1 : spot_size(drawing, spots, i));
        g_string_append_c(drawing->script, '\n');
    }
    table_end(drawing);
}

/* `letter` is the axis of the latencies. */
static void axes_write(const struct latencies *latencies, char letter)
{
    struct drawing *drawing = latencies->drawing;
    bool cdf = letter == 'x';
    const char *words = figure_label(drawing, cdf ? "share of messages within this latency" : "percentile");
    g_string_append(drawing->script, "array caption[1]\n");
    script_take(drawing->script, cdf ? "x_text" : "caption[1]",
                measure_title(drawing, letter, latencies->kind, &latencies->axis));
    script_take(drawing->script, cdf ? "caption[1]" : "x_text", axis_label(drawing, cdf ? 'y' : 'x', words, "%"));
    script_number(g_string_append(drawing->script, "share_max = "), latencies->share_max);
    script_axis(g_string_append(drawing->script, "\naxis = "), letter, &latencies->axis);
}

static int latencies_draw(struct drawing *drawing, const struct results *results, char letter)
{
    enum { VARIANTS_MAX = 8 };
    const char *measure = drawing->measures != NULL ? drawing->measures[0] : "latency.confirm.p99";
    const char *dot = strrchr(measure, '.');
    g_autofree char *kind = g_strndup(measure, dot != NULL ? (gsize)(dot - measure) : strlen(measure));
    g_autofree char *median = g_strconcat(kind, ".p50", NULL);
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    g_autoptr(GString) curves = g_string_new(NULL), ranges = g_string_new(NULL);
    g_autoptr(GArray) bins = g_array_new(FALSE, FALSE, sizeof(struct bin));
    g_autoptr(GArray) marks = g_array_new(FALSE, FALSE, sizeof(struct quantile));
    struct latencies latencies = {.drawing = drawing,
                                  .kind = kind,
                                  .axis = {.unit = MEASURE_SECONDS, .ticks = 7},
                                  .curves = curves,
                                  .ranges = ranges,
                                  .share_max = 0.9,
                                  .bins = bins,
                                  .marks = marks,
                                  .cdf = letter == 'x'};
    if (results->variants->len > VARIANTS_MAX) {
        figure_refuse(drawing,
                      "the results have %u variants, but a figure of latencies shows 1 to %d: choose them with "
                      "--only a,b",
                      results->variants->len, VARIANTS_MAX);
        return EXIT_USAGE;
    }
    table_begin(drawing, "percentiles", "variant,share,latency,low,high");
    for (guint i = 0; i < results->variants->len; i++) {
        percentiles_write(&latencies, variant_at(results, i), i + 1);
        g_ptr_array_add(names, variant_at(results, i)->label);
    }
    table_end(drawing);
    if (marks->len == 0) {
        figure_refuse(drawing, "the results have no percentiles of %s. Latencies are, for example, --measure %s", kind,
                      "confirm.p99 or --measure delivery.p99");
        return EXIT_USAGE;
    }
    missing_note(drawing, results, median);
    int status = curves_write(&latencies, results);
    marks_write(&latencies);
    script_names(drawing, "entry", names);
    axes_write(&latencies, letter);
    return status;
}

int figure_latency(struct drawing *drawing, const struct results *results)
{
    return latencies_draw(drawing, results, 'y');
}

int figure_cdf(struct drawing *drawing, const struct results *results)
{
    return latencies_draw(drawing, results, 'x');
}
