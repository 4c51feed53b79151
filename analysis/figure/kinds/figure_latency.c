/* The numbers for two figures of latencies: by percentile, on the axis of HdrHistogram, and as a distribution
 * function. Curves come only from the stored histograms. A line between two percentiles would invent latencies: after a
 * failover, there may be none between 5 ms and 2 s. A latency that was cut short counts with its lower bound, and the
 * curve is dotted from the point at which such bounds change it. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/figure/main_measures.h"
#include "analysis/measures/messages/latency_bins.h"
#include "analysis/text/say.h"
#include "sim/scenario/version.h"

enum {
    HISTOGRAM_LATENCY,
    HISTOGRAM_RUNS,
    HISTOGRAM_FROM,
    HISTOGRAM_TO,
    HISTOGRAM_COUNT,
    HISTOGRAM_BOUNDS,
    HISTOGRAM_WAITING
};
static const struct csv_layout histograms_layout = {
    .file = HISTOGRAMS_FILE,
    .columns = {{"latency", CSV_TEXT},
                {"runs", CSV_NUMBER},
                {"from", CSV_NUMBER},
                {"to", CSV_NUMBER_OR_EMPTY},
                {"count", CSV_NUMBER},
                {"bounds", CSV_NUMBER},
                {"waiting", CSV_NUMBER}},
    .unquoted = "latency",
};

#define CURVE_MARKS 2    /* they only tell the curves apart; a further one ends the curve */
#define CURVE_SAMPLES 20 /* curves are compared at so many shares */
#define SHARE_MAX 0.9999
#define CDF_SHARE_MAX 0.99 /* a linear axis cannot tell higher percentiles apart */
#define COVER_UNSEEN 0.35  /* of spot_size(): another curve covers half of this one */
#define BOUNDS_UNSEEN 0.01 /* so few bounds, relative to the slower messages, move a curve by less than its width */

static const struct {
    const char *name;
    double share;
} percentiles[] = {{"p10", 0.1}, {"p25", 0.25}, {"p50", 0.5},    {"p75", 0.75},
                   {"p90", 0.9}, {"p99", 0.99}, {"p999", 0.999}, {"p9999", 0.9999}};

struct bin {
    double from, to, count, bounds;
};

struct quantile {
    guint row;
    double share;
    struct interval latency;
    bool names; /* the mark only names its curve */
};

struct latencies {
    struct drawing *drawing;
    const char *kind;    /* such as latency.confirm */
    guint panel, panels; /* from 0; their number */
    struct axis axis;
    GString *curves;
    double share_max, runs;
    GArray *bins;                /* of the present variant */
    double point;                /* ... and its place in a sweep, from 1; NAN: it has a file of its own */
    double total, gone, waiting; /* its messages; those that will never arrive; those that were open at the end */
    GArray *marks;               /* struct quantile: some points of each curve, or the percentiles without one */
    GArray *samples;             /* struct spot: latencies of the curves at equal distances of shares */
    bool cdf, dotted;            /* the kind of figure; a curve has bounds */
};

/* The latency of each panel has its own three columns in the CSV file. */
static void columns_skip(GString *table, guint panels)
{
    for (guint i = 0; i < panels; i++)
        g_string_append(table, ",,,");
}

static void percentiles_write(struct latencies *latencies, const struct result_variant *variant, guint row)
{
    g_autofree char *counted = g_strdup_printf("%s.count", latencies->kind);
    double count = result_interval(variant, counted).centre;
    for (size_t i = 0; i < G_N_ELEMENTS(percentiles); i++) {
        g_autofree char *path = g_strdup_printf("%s.%s", latencies->kind, percentiles[i].name);
        struct interval interval = result_mark(variant, path);
        if (isnan(interval.centre) || (1 - percentiles[i].share) * count < 1) /* too few */
            continue;
        table_text(latencies->drawing, variant->name);
        table_position(latencies->drawing, row);
        table_number(latencies->drawing, percentiles[i].share);
        columns_skip(latencies->drawing->table, latencies->panel);
        table_interval(latencies->drawing, &interval);
        columns_skip(latencies->drawing->table, latencies->panels - latencies->panel - 1);
        table_row_end(latencies->drawing);
        if (!latencies->cdf || percentiles[i].share <= CDF_SHARE_MAX)
            g_array_append_vals(latencies->marks, &(struct quantile){row, percentiles[i].share, interval, false}, 1);
        latencies->share_max = fmax(latencies->share_max, percentiles[i].share);
    }
}

static const char *bin_read(void *context, const struct csv_row *row)
{
    struct latencies *latencies = context;
    struct bin bin = {row->numbers[HISTOGRAM_FROM], row->numbers[HISTOGRAM_TO], row->numbers[HISTOGRAM_COUNT],
                      row->numbers[HISTOGRAM_BOUNDS]};
    guint count = latencies->bins->len;
    if (!g_str_equal(row->texts[HISTOGRAM_LATENCY], latencies->kind) ||
        (!isnan(latencies->point) && row_added_number(row, "point") != latencies->point))
        return NULL;
    if (bin.from < 0 || bin.to < bin.from || bin.count <= 0)
        return "is not a latency range with a count above 0";
    if (!isnan(bin.to) && count > 0 && bin.from < g_array_index(latencies->bins, struct bin, count - 1).to)
        return "is not in the order of the latencies";
    if (isnan(bin.to))
        latencies->gone += bin.count;
    else
        g_array_append_val(latencies->bins, bin);
    latencies->total += bin.count;
    latencies->waiting += row->numbers[HISTOGRAM_WAITING];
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

static void mark_add(struct latencies *latencies, guint row, double share, double value, bool exact, bool names)
{
    struct interval latency = {.centre = value, .low = NAN, .high = exact ? NAN : INFINITY};
    if (!latencies->cdf) /* its curves meet at the top, where marks would cover them */
        g_array_append_vals(latencies->marks, &(struct quantile){row, share, latency, names}, 1);
}

/* The share at which a curve has one of the marks that name it. Each variant has them at other shares. */
static double mark_share(const struct latencies *latencies, guint mark, guint row, guint rows)
{
    double place = (mark + (row - 0.5) / rows) / CURVE_MARKS;
    return 1 - pow(1 - latencies->share_max, 0.05 + 0.87 * place);
}

static void curve_row_write(const struct latencies *latencies, const char *variant, double share, double latency,
                            bool exact)
{
    GString *table = latencies->drawing->table;
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    csv_append(table, variant);
    g_string_append_printf(table, ",%s", number_text(share, digits));
    columns_skip(table, latencies->panel);
    g_string_append_printf(table, ",%s,,%s", number_text(latency, digits), exact ? "" : "inf");
    columns_skip(table, latencies->panels - latencies->panel - 1);
    g_string_append_c(table, '\n');
}

/* The end of the names of the data blocks of the panel. */
static const char *block_suffix(const struct latencies *latencies)
{
    return latencies->panel > 0 ? "2" : "";
}

/* The curve replaces the percentiles of its variant. Its last mark is the maximum, if the axis of shares reaches it. */
static void curve_write(struct latencies *latencies, const struct result_variant *variant, guint row, guint rows)
{
    double seen = 0, bounds = 0, total = latencies->total, end = NAN;
    bool exact = true;
    guint mark = 0, sample = 0;
    latencies->share_max = CLAMP(1 - 1 / total, latencies->share_max, SHARE_MAX);
    for (guint i = latencies->marks->len; i-- > 0;)
        if (g_array_index(latencies->marks, struct quantile, i).row == row)
            g_array_remove_index(latencies->marks, i);
    for (guint i = 0; i < latencies->bins->len; i++) {
        struct bin bin = g_array_index(latencies->bins, struct bin, i);
        bounds += bin.bounds;
        bool leaps = bin.bounds > 0 && bin.from > 2 * end;
        if (exact && (leaps || bounds > BOUNDS_UNSEEN * (total - seen))) {
            exact = false;
            corner_write(latencies, row, seen / total, i > 0 ? end : bin.from, exact);
        }
        corner_write(latencies, row, seen / total, bin.from, exact);
        seen += bin.count;
        end = bin.to;
        corner_write(latencies, row, seen / total, end, exact);
        curve_row_write(latencies, variant->name, seen / total, end, exact);
        for (; (sample + 0.5) / CURVE_SAMPLES * total <= seen; sample++)
            g_array_append_vals(latencies->samples, &(struct spot){end, (sample + 0.5) / CURVE_SAMPLES, row}, 1);
        for (; mark < CURVE_MARKS && mark_share(latencies, mark, row, rows) * total <= seen; mark++)
            mark_add(latencies, row, mark_share(latencies, mark, row, rows), (bin.from + end) / 2, exact, true);
    }
    if (seen / total <= latencies->share_max)
        mark_add(latencies, row, seen / total, end, exact, false);
    latencies->dotted = latencies->dotted || !exact;
}

/* Adds "20 % with async" to the list, unless there are no such messages. */
static void share_tell(GPtrArray *list, const struct latencies *latencies, double count, const char *variant)
{
    g_autofree char *share = rounded_words(MEASURE_SHARE, count / fmax(latencies->total, 1));
    if (count > 0)
        g_ptr_array_add(list, g_strdup_printf("%s with %s", share, figure_label(latencies->drawing, variant)));
}

static void list_note(struct drawing *drawing, const char *lead, const GPtrArray *list)
{
    g_autofree char *words = list_words(list);
    if (list->len > 0)
        figure_note(drawing, "%s: %s.", lead, words);
}

static void caption_write(const struct latencies *latencies, guint without)
{
    struct drawing *drawing = latencies->drawing;
    if (latencies->runs == 0)
        figure_method(drawing, "The result has no histogram of this latency, so there are no curves.");
    else if (latencies->runs == 1)
        figure_method(drawing, "Curves: all messages of 1 run.");
    else /* their percentiles differ from the medians of the scorecard */
        figure_method(drawing, "Curves: all messages of %.0f runs, so the tail comes from the worst runs.",
                      latencies->runs);
    if (without > 0)
        figure_method(drawing,
                      "Marks without a curve: the median of each percentile across runs, with a 95 %% interval "
                      "if there are at least 6.");
}

static bool row_has_marks(const struct latencies *latencies, guint row)
{
    for (guint i = 0; i < latencies->marks->len; i++)
        if (g_array_index(latencies->marks, struct quantile, i).row == row)
            return true;
    return false;
}

/* The points of a sweep share one file. Returns the exit status. */
static int bins_read(struct latencies *latencies, const struct result_variant *variant)
{
    const char *directory = variant->sweep != NULL ? variant->sweep : variant->directory;
    struct json_object *point;
    g_array_set_size(latencies->bins, 0);
    latencies->total = latencies->gone = latencies->waiting = 0;
    latencies->point = NAN;
    for (guint i = 0; (point = field_item(variant->result, "points", i)) != NULL; i++)
        if (point == variant->point)
            latencies->point = i + 1;
    if (directory == NULL || !directory_has(directory, HISTOGRAMS_FILE))
        return EXIT_HELD;
    return stored_csv_read(directory, CRASHQ_FORMAT, &histograms_layout, bin_read, latencies);
}

/* Returns the exit status. */
static int curves_write(struct latencies *latencies, const struct results *results)
{
    struct drawing *drawing = latencies->drawing;
    g_autoptr(GPtrArray) without = g_ptr_array_new(), gone = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) waiting = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = variant_at(results, i);
        int status = bins_read(latencies, variant);
        if (status != EXIT_HELD)
            return status;
        if (latencies->bins->len > 0)
            curve_write(latencies, variant, i + 1, results->variants->len);
        share_tell(gone, latencies, latencies->gone, variant->label);
        share_tell(waiting, latencies, latencies->waiting, variant->label);
        if (latencies->total == 0 && row_has_marks(latencies, i + 1))
            g_ptr_array_add(without, variant->label);
    }
    static const char *const leads[][2] = {{"Never arrived", "Still waiting at the end"},
                                           {"Never confirmed", "Not yet confirmed at the end"},
                                           {"Never processed", "Not yet processed at the end"}};
    const char *const *lead = leads[latencies->panels > 1 ? 1 + latencies->panel : 0];
    list_note(drawing, lead[0], gone);
    list_note(drawing, lead[1], waiting);
    g_autofree char *lacking = figure_list(drawing, without);
    if (without->len > 0 && latencies->runs > 0)
        figure_note(drawing, "There is no histogram for %s.", lacking);
    if (latencies->panel == 0)
        caption_write(latencies, without->len);
    g_string_append_printf(drawing->script, "curved = %d\n$curves%s << END_OF_DATA\n0 0 1 0\n%sEND_OF_DATA\n",
                           latencies->curves->len > 0, block_suffix(latencies), latencies->curves->str);
    return EXIT_HELD;
}

/* The sizes of the marks need the finished axis. */
static void marks_write(struct latencies *latencies)
{
    struct drawing *drawing = latencies->drawing;
    const struct quantile *marks = (const struct quantile *)(void *)latencies->marks->data;
    g_autoptr(GArray) spots = g_array_new(FALSE, FALSE, sizeof(struct spot));
    for (guint i = 0; i < latencies->marks->len; i++)
        axis_interval(&latencies->axis, &marks[i].latency);
    for (guint i = 0; i < latencies->marks->len; i++) {
        bool nests = !marks[i].names && !latencies->cdf;
        struct spot spot = {nests ? axis_place(&latencies->axis, marks[i].latency.centre) : NAN,
                            log10(1 - marks[i].share), marks[i].row};
        g_array_append_val(spots, spot);
    }
    drawing->bounded = latencies->axis.arrows[1];
    drawing->dotted = drawing->dotted || latencies->dotted;
    drawing->bare = drawing->bare && latencies->curves->len == 0;
    g_string_append_printf(drawing->script, "$marks%s << END_OF_DATA\n0 0 1 1 1 1\n", block_suffix(latencies));
    for (guint i = 0; i < latencies->marks->len; i++) {
        table_position(drawing, marks[i].row);
        script_number(drawing->script, marks[i].share);
        script_number(drawing->script, marks[i].latency.centre);
        script_number(drawing->script, marks[i].latency.low);
        script_number(drawing->script, marks[i].latency.high);
        script_number(drawing->script, spot_size(drawing, spots, i));
        g_string_append_c(drawing->script, '\n');
    }
    table_end(drawing);
}

/* The curves of a distribution function have no marks. A curve is wider if later ones cover it. */
static void widths_write(struct latencies *latencies, const GPtrArray *names)
{
    struct spot *samples = (struct spot *)(void *)latencies->samples->data;
    g_autoptr(GPtrArray) covered = g_ptr_array_new();
    struct drawing unmarked = {0};
    for (guint i = 0; i < latencies->samples->len; i++) /* a line is a third as wide as a mark */
        samples[i].x = 3 * axis_place(&latencies->axis, samples[i].x);
    g_string_append(latencies->drawing->script, "array cover[entry_count]\n");
    for (guint row = 1; row <= names->len; row++) {
        double cover = 0;
        for (guint i = 0; i < latencies->samples->len; i++)
            cover += samples[i].series == row ? (spot_size(&unmarked, latencies->samples, i) - 1) / CURVE_SAMPLES : 0;
        if (cover > COVER_UNSEEN)
            g_ptr_array_add(covered, names->pdata[row - 1]);
        g_string_append_printf(latencies->drawing->script, "cover[%u] = ", row);
        script_number(latencies->drawing->script, cover > COVER_UNSEEN ? cover : 0);
        g_string_append_c(latencies->drawing->script, '\n');
    }
    g_autofree char *list = figure_list(latencies->drawing, covered);
    if (covered->len > 0)
        figure_note(latencies->drawing, "Other curves lie on %s (drawn wider).", list);
}

/* `letter` is the axis of the latencies. */
static void axes_write(struct latencies *latencies, char letter)
{
    struct drawing *drawing = latencies->drawing;
    bool cdf = letter == 'x';
    const char *words = figure_label(drawing, cdf ? "share of messages" : "percentile");
    g_autofree char *caption = g_strdup_printf("caption[%u]", latencies->panel + 1);
    script_take(drawing->script, cdf ? "x_text" : caption,
                measure_title(drawing, letter, latencies->kind, &latencies->axis));
    g_autofree char *tail = g_strconcat(latencies->kind, ".p99", NULL);
    if (drawing->plotted != NULL) /* one point of the curves stands for them in the caption */
        text_index(drawing->plotted, tail);
    script_take(drawing->script, cdf ? "y_text" : "x_text", axis_label(drawing, cdf ? 'y' : 'x', words, "%"));
    g_string_append_printf(drawing->script, "share_max%s = ", block_suffix(latencies));
    script_number(drawing->script, latencies->share_max);
    g_string_append_printf(drawing->script, "\naxis[%u] = ", latencies->panel + 1);
    script_axis(drawing->script, letter, &latencies->axis);
}

static void percentile_limits_draw(struct latencies *latencies, const struct results *results)
{
    g_autoptr(GArray) limits = limits_read(results);
    for (size_t i = 0; i < G_N_ELEMENTS(percentiles); i++) {
        g_autofree char *path = g_strdup_printf("%s.%s", latencies->kind, percentiles[i].name);
        limits_draw(latencies->drawing, limits, latencies->panel + 1, path, &latencies->axis);
    }
}

static int panel_draw(struct drawing *drawing, const struct results *results, char letter, const char *measure,
                      guint panel, guint panels)
{
    enum { VARIANTS_MAX = 8 };
    const char *dot = strrchr(measure, '.');
    g_autofree char *kind = g_strndup(measure, dot != NULL ? (gsize)(dot - measure) : strlen(measure));
    g_autofree char *median = g_strconcat(kind, ".p50", NULL);
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    g_autoptr(GString) curves = g_string_new(NULL);
    g_autoptr(GArray) bins = g_array_new(FALSE, FALSE, sizeof(struct bin));
    g_autoptr(GArray) marks = g_array_new(FALSE, FALSE, sizeof(struct quantile));
    g_autoptr(GArray) samples = g_array_new(FALSE, FALSE, sizeof(struct spot));
    struct latencies latencies = {.drawing = drawing,
                                  .kind = kind,
                                  .panel = panel,
                                  .panels = panels,
                                  .axis = {.unit = MEASURE_SECONDS, .ticks = 7},
                                  .curves = curves,
                                  .share_max = 0.9,
                                  .bins = bins,
                                  .marks = marks,
                                  .samples = samples,
                                  .cdf = letter == 'x'};
    if (results->variants->len > VARIANTS_MAX) {
        figure_refuse(drawing,
                      "the results have %u variants, but a latency plot shows 1 to %d: choose them with "
                      "--only a,b",
                      results->variants->len, VARIANTS_MAX);
        return EXIT_USAGE;
    }
    g_string_append_printf(drawing->script, "$percentiles%s << END_OF_DATA\n", block_suffix(&latencies));
    for (guint i = 0; i < results->variants->len; i++) {
        percentiles_write(&latencies, variant_at(results, i), i + 1);
        g_ptr_array_add(names, variant_at(results, i)->label);
    }
    table_end(drawing);
    if (marks->len == 0 && panel == 0) {
        figure_refuse(drawing, "the results have no percentiles of %s. Latencies are, for example, --measure %s", kind,
                      "confirm.p99 or --measure delivery.p99");
        return EXIT_USAGE;
    }
    missing_note(drawing, results, median);
    int status = curves_write(&latencies, results);
    if (!latencies.cdf)
        percentile_limits_draw(&latencies, results);
    marks_write(&latencies);
    script_names(drawing, "entry", names);
    script_styles(drawing, results, names);
    axes_write(&latencies, letter);
    if (latencies.cdf)
        widths_write(&latencies, names);
    for (size_t i = 0; i < G_N_ELEMENTS(percentiles) && !latencies.cdf; i++)
        if (dot != NULL && g_str_equal(dot + 1, percentiles[i].name) && percentiles[i].share > latencies.share_max)
            figure_note(drawing, "There are too few messages for higher percentiles.");
    return status;
}

/* A label of the user for the axis of latencies is about one of them, so the figure then shows only the first. */
static int latencies_draw(struct drawing *drawing, const struct results *results, char letter)
{
    const char *measures[] = {score_rows[SCORE_CONFIRM_MEDIAN].path, score_rows[SCORE_END_TO_END_MEDIAN].path};
    bool confirms = any_variant_has(results, measures[0]), bounded = false;
    bool single =
        letter == 'x' || drawing->measures != NULL || (drawing->texts != NULL && drawing->texts->axes[1] != NULL);
    guint panels = !single && confirms && any_variant_has(results, measures[1]) ? 2 : 1;
    int status = EXIT_HELD;
    measures[0] = drawing->measures != NULL ? drawing->measures[0] : measures[!confirms];
    g_string_append_printf(drawing->script, "panels = %u; array axis[panels]; array caption[panels]\n", panels);
    g_string_append_printf(drawing->table, "variant,share,latency,low,high%s\n",
                           panels > 1 ? ",completion,completion.low,completion.high" : "");
    for (guint panel = 0; panel < panels && status == EXIT_HELD; panel++) {
        status = panel_draw(drawing, results, letter, measures[panel], panel, panels);
        drawing->bounded = bounded = bounded || drawing->bounded;
    }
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
