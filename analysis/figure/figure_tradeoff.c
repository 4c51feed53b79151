/* Writes the gnuplot data for the trade-off figure of `crashq plot` and of comparison reports. It plots harms, such as
 * lost messages, against a price, such as the confirm latency. Each compared configuration (variant) is a point, and
 * each measure in which they differ has a panel. If points would cover each other, each variant gets a row instead. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/result/result.h"
#include "analysis/text/say.h"
#include "analysis/text/severity.h"

#define STYLES 8 /* colours and marks that a reader can tell apart */
#define PANELS_MAX 4

static const char *const prices[] = {"latency.confirm.p50",    "latency.confirm.p99",     "latency.delivery.p99",
                                     "latency.completion.p99", "cost.frames_per_message", "cost.fsyncs"};

/* The path of a harm, or its noun if no single measure counts it. */
static const char *harm_path(const struct harm_kind *kind)
{
    return kind->parts[0] != NULL || g_str_equal(kind->key, "unanswered") ? kind->noun : kind->path;
}

/* NULL: the path is that of a measure. */
static const struct harm_kind *harm_of_noun(const char *path)
{
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        if (g_str_equal(kind->noun, path))
            return kind;
    return NULL;
}

struct stored_run {
    const struct result_variant *variant;
    guint index;
};

static double stored_value(const void *source, const char *path)
{
    const struct stored_run *run = source;
    const GArray *values = g_hash_table_lookup(run->variant->measures, path);
    return values != NULL && run->index < values->len ? g_array_index(values, struct run_value, run->index).value : NAN;
}

static struct interval trade_interval(const struct result_variant *variant, const char *path)
{
    const struct harm_kind *kind = harm_of_noun(path);
    GArray *whole = kind != NULL ? g_hash_table_lookup(variant->measures, kind->path) : NULL;
    if (whole == NULL)
        return result_interval(variant, path);
    g_autoptr(GArray) amounts = g_array_copy(whole);
    for (struct stored_run run = {variant, 0}; run.index < amounts->len; run.index++)
        g_array_index(amounts, struct run_value, run.index).value = harm_amount(kind, stored_value, &run);
    g_autoptr(GHashTable) measures = g_hash_table_new(g_str_hash, g_str_equal);
    g_hash_table_insert(measures, (char *)(guintptr)kind->path, amounts);
    return result_interval(&(struct result_variant){.measures = measures}, kind->path);
}

static enum measure_unit trade_unit(const char *path)
{
    return harm_of_noun(path) != NULL ? MEASURE_COUNT : measure_unit_at(path);
}

/* The range of the means or medians of the variants. */
static struct axis centres_axis(const struct results *results, const char *path)
{
    struct axis axis = {.unit = trade_unit(path)};
    for (guint i = 0; i < results->variants->len; i++)
        axis_value(&axis, trade_interval(variant_at(results, i), path).centre);
    return axis;
}

/* ---- the choice of measures ---- */

struct choice {
    const char *paths[1 + PANELS_MAX]; /* the price, NULL if there is none, and the measure of each panel */
    guint panels;
};

/* The paths of the harms that differ. The caller frees the array. */
static GPtrArray *harms_differing(const struct results *results)
{
    GPtrArray *paths = g_ptr_array_new();
    for (size_t i = 0; i < HARM_KINDS; i++) {
        const char *path = figure_measure(results, harm_path(&harm_kinds[i]));
        struct axis axis = centres_axis(results, path);
        if (axis.most > axis.least)
            g_ptr_array_add(paths, (char *)(guintptr)path);
    }
    return paths;
}

bool tradeoff_has_harm(const struct results *results)
{
    g_autoptr(GPtrArray) paths = harms_differing(results);
    return paths->len > 0;
}

/* Whether the durations of a measure differ so little that a panel would show the spread of the seeds. */
static bool differs_slightly(const struct results *results, const char *path)
{
    struct axis axis = centres_axis(results, path);
    return axis.unit == MEASURE_SECONDS && axis.least > 0.95 * axis.most;
}

/* Whether the variants differ in a harm only because some had other faults, and less of it. */
static bool differs_by_faults(const struct results *results, const char *path)
{
    g_autoptr(GPtrArray) entries = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        g_ptr_array_add(entries, variant_at(results, i)->result);
    struct json_object *common = faults_most_common(entries);
    double most = centres_axis(results, path).most;
    for (guint i = 0; i < entries->len; i++)
        if (faults_are_alike(common, entries->pdata[i]) && trade_interval(variant_at(results, i), path).centre != most)
            return false;
    return true;
}

/* Gives the panels to the first measures. A note names the others, lest a variant seem free of these harms. */
static void panels_assign(struct drawing *drawing, struct choice *choice, const struct results *results,
                          const GPtrArray *paths)
{
    g_autoptr(GString) omitted = g_string_new(NULL);
    guint clear = 0;
    for (guint i = 0; i < paths->len; i++)
        clear += !differs_slightly(results, paths->pdata[i]);
    for (guint i = 0; i < paths->len; i++) {
        bool slight = clear > 0 && differs_slightly(results, paths->pdata[i]);
        bool yields = !slight && clear > PANELS_MAX && differs_by_faults(results, paths->pdata[i]);
        clear -= yields;
        if (choice->panels < PANELS_MAX && !slight && !yields) {
            choice->paths[++choice->panels] = paths->pdata[i];
            continue;
        }
        g_autofree char *name = measure_words(drawing, paths->pdata[i]);
        struct axis centres = centres_axis(results, paths->pdata[i]);
        g_autofree char *least = value_words(MEASURE_SECONDS, centres.least);
        g_autofree char *most = value_words(MEASURE_SECONDS, centres.most);
        bool bounds = false;
        for (guint at = 0; at < results->variants->len; at++)
            bounds = bounds || result_interval(variant_at(results, at), paths->pdata[i]).range.censored != 0;
        g_string_append_printf(omitted, "%s%s", omitted->len > 0 ? "; " : "", name);
        if (slight && bounds)
            g_string_append_printf(omitted, " (at least %s in each variant)", least);
        else if (slight && g_str_equal(least, most))
            g_string_append_printf(omitted, " (a mean of %s in each variant)", least);
        else if (slight)
            g_string_append_printf(omitted, " (means from %s to %s)", least, most);
    }
    if (omitted->len > 0)
        figure_note(drawing, "Not shown: %s.", omitted->str);
}

/* A variant without the price would have no point, so all variants must have it. */
static struct choice choice_make(struct drawing *drawing, const struct results *results)
{
    struct choice choice = {0};
    g_autoptr(GPtrArray) paths = harms_differing(results);
    bool harmful = paths->len > 0;
    for (size_t i = 0; i < G_N_ELEMENTS(prices); i++) {
        if (!results_differ(results, prices[i]))
            continue;
        if (choice.paths[0] == NULL && variants_all_have(results, prices[i]))
            choice.paths[0] = prices[i];
        else if (!harmful && paths->len < 2)
            g_ptr_array_add(paths, (char *)(guintptr)prices[i]);
    }
    if (paths->len == 0 && choice.paths[0] != NULL)
        g_ptr_array_add(paths, (char *)(guintptr)g_steal_pointer(&choice.paths[0]));
    if (!harmful && paths->len > 0)
        g_string_append(drawing->caption, " The variants do not differ in harm.");
    panels_assign(drawing, &choice, results, paths);
    return choice;
}

/* ---- points ---- */

struct trade {
    struct interval values[1 + PANELS_MAX]; /* as the paths of the choice */
    guint style;                            /* from 1; 0: grey, because another variant is as good in everything */
};

static bool trade_is_worse(const struct trade *trade, const struct trade *other, const struct choice *choice)
{
    bool worse = false;
    for (guint i = choice->paths[0] == NULL; i <= choice->panels; i++) {
        if (!(other->values[i].centre <= trade->values[i].centre))
            return false;
        worse = worse || other->values[i].centre < trade->values[i].centre;
    }
    return worse;
}

/* Gives each variant a mark. If there are too many, only those get one that no other variant beats. Returns the number
 * of marks. */
static guint trades_style(struct trade *trades, guint count, const struct choice *choice)
{
    guint styles = 0;
    for (guint i = 0; i < count; i++) {
        bool beaten = isnan(trades[i].values[0].centre);
        for (guint other = 0; other < count && count > STYLES; other++)
            beaten = beaten || trade_is_worse(&trades[i], &trades[other], choice);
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
    script_names(drawing, "entry", names);
    script_styles(drawing, results, names);
    g_string_append_printf(drawing->script, "styles = %u\n", styles);
}

/* Panels are low, so marks cover each other at twice the usual distance. */
static double mark_size(struct drawing *drawing, const struct trade *trades, guint count, const struct axis *axes,
                        guint panel, guint index)
{
    g_autoptr(GArray) spots = g_array_new(FALSE, FALSE, sizeof(struct spot));
    for (guint i = 0; i < count; i++) {
        struct spot spot = {axes[0].values && trades[i].style > 0 ? axis_place(axes, trades[i].values[0].centre) : NAN,
                            0.5 * axis_place(&axes[panel], trades[i].values[panel].centre), trades[i].style};
        g_array_append_val(spots, spot);
    }
    return spot_size(drawing, spots, index);
}

/* Programs read this column by the noun that its harm had in release 0.4.0. */
static const char *column_name(const char *path)
{
    return harm_of_noun(path) == harm_kind_named("undelivered") ? "undelivered messages" : path;
}

static void trades_table(struct drawing *drawing, const struct results *results, const struct trade *trades,
                         const struct choice *choice, const struct axis *axes)
{
    g_autoptr(GString) head = g_string_new("variant");
    static const char *const ends[] = {"", ".low", ".high"};
    guint first = choice->paths[0] == NULL;
    for (guint i = first; i <= choice->panels; i++)
        for (size_t end = 0; end < G_N_ELEMENTS(ends); end++) {
            g_autofree char *name = g_strconcat(column_name(choice->paths[i]), ends[end], NULL);
            csv_append(g_string_append_c(head, ','), name);
        }
    table_begin(drawing, "points", head->str);
    for (guint variant = 0; variant < results->variants->len; variant++) {
        table_text(drawing, variant_at(results, variant)->name);
        table_position(drawing, trades[variant].style);
        for (size_t end = 0; first > 0 && end < G_N_ELEMENTS(ends); end++)
            table_position(drawing, variant + 1);
        for (guint i = first; i <= choice->panels; i++)
            table_interval(drawing, &trades[variant].values[i]);
        for (guint i = 1; i <= choice->panels; i++)
            script_number(drawing->script, mark_size(drawing, trades, results->variants->len, axes, i, variant));
        table_row_end(drawing);
    }
    table_end(drawing);
}

/* Without a price, the points are side by side in the order of the variants, above `instead`. */
static void trades_axes(struct drawing *drawing, const struct choice *choice, struct axis *axes, guint variants,
                        const char *instead)
{
    GString *script = drawing->script;
    g_string_append_printf(script, "panels = %u\narray axis[panels + 1]\narray caption[panels + 1]\n", choice->panels);
    for (guint i = 0; i <= choice->panels; i++) {
        const char *letter = i == 0 ? "x" : choice->panels == 1 ? "y" : "";
        g_autofree char *title =
            choice->paths[i] != NULL ? measure_title(drawing, *letter, choice->paths[i], &axes[i]) : NULL;
        g_string_append_printf(script, "caption[%u] = ", i + 1);
        script_string(script, title != NULL ? title : instead);
        g_string_append_printf(script, "axis[%u] = ", i + 1);
        if (title != NULL)
            script_axis(script, i == 0 ? 'x' : 'y', &axes[i]);
        else
            g_string_append_printf(script, "'to_x(v) = v; low_x = 0.5; high_x = %u.5; unset xtics; %s'\n", variants,
                                   "set xrange [low_x:high_x]");
    }
}

/* Whether the mark or the intervals of one variant touch the mark of another one in a panel. */
static bool trades_collide(const struct trade *trades, guint count, const struct axis *axes, guint panels)
{
    static const double radius[] = {0.035, 0.1}; /* of a mark, relative to the width and the height of a panel */
    for (guint panel = 1; panel <= panels; panel++)
        for (guint pair = 0; pair < count * count; pair++) {
            const struct trade *one = &trades[pair / count], *other = &trades[pair % count];
            guint near = 0, within = 0;
            for (guint side = 0; side < 2 && one != other; side++) {
                const struct interval *own = &one->values[side * panel];
                double centre = other->values[side * panel].centre;
                const struct axis *axis = &axes[side * panel];
                bool close = fabs(axis_place(axis, own->centre) - axis_place(axis, centre)) < radius[side];
                near += close;
                within += close || (own->low <= centre && centre <= own->high);
            }
            if (near > 0 && within == 2)
                return true;
        }
    return false;
}

/* The layout of the kind compare: a row for each variant, and a panel for each measure in the order of --measure. By
 * default, the price comes last. Each panel has its own axis, so --x-label and --y-label apply to none. */
static void trades_rows(struct drawing *drawing, const struct results *results, const struct trade *trades,
                        const struct choice *choice, struct axis *axes)
{
    GString *script = drawing->script;
    guint panels = choice->panels + 1, first = drawing->measures == NULL;
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        g_ptr_array_add(names, variant_at(results, i)->label);
    drawing->layout = "compare";
    drawing->nested = false;
    script_names(drawing, "row", names);
    g_string_append_printf(script, "heading = \"\"; panels = %u\narray axis[panels]\narray caption[panels]\n", panels);
    for (guint panel = 1; panel <= panels; panel++) {
        guint i = (panel - 1 + first) % panels;
        g_autofree char *variable = g_strdup_printf("caption[%u]", panel);
        axes[i].ticks = 5;
        script_take(script, variable, measure_title(drawing, 0, choice->paths[i], &axes[i]));
        g_string_append_printf(script, "axis[%u] = ", panel);
        script_axis(script, 'x', &axes[i]);
    }
    g_string_append(script, "$differences << END_OF_DATA\n");
    for (guint i = 0; i < panels * names->len; i++) {
        const struct interval *value = &trades[i % names->len].values[(i / names->len + first) % panels];
        script_number(script, value->centre);
        script_number(script, value->low);
        script_number(script, value->high);
        g_string_append(script, "1\n");
    }
    table_end(drawing);
}

int figure_tradeoff(struct drawing *drawing, const struct results *results)
{
    guint count = results->variants->len, given = drawing->measures != NULL ? g_strv_length(drawing->measures) : 0;
    if (drawing->measures != NULL && (given < 2 || given > 1 + PANELS_MAX)) {
        figure_refuse(drawing,
                      "a figure of the kind tradeoff shows 2 to %d measures: --measure confirm.p50,lost,duplicated",
                      1 + PANELS_MAX);
        return EXIT_USAGE;
    }
    means_caption(drawing, results);
    struct choice choice = given == 0 ? choice_make(drawing, results) : (struct choice){.panels = given - 1};
    for (guint i = 0; i < given; i++)
        choice.paths[i] = drawing->measures[i];
    g_autofree struct trade *trades = g_new0(struct trade, count + 1);
    struct axis axes[1 + PANELS_MAX] = {{0}};
    for (guint i = choice.paths[0] == NULL; i <= choice.panels; i++) {
        axes[i] = (struct axis){.unit = trade_unit(choice.paths[i])};
        axes[i].ticks = i > 0 && choice.panels > 2 ? 3 : 0;
        for (guint variant = 0; variant < count; variant++) {
            trades[variant].values[i] = trade_interval(variant_at(results, variant), choice.paths[i]);
            axis_interval(&axes[i], &trades[variant].values[i]);
        }
        if (!axes[i].values) {
            figure_refuse(drawing, "the results have no values of %s", choice.paths[i]);
            return EXIT_USAGE;
        }
        missing_note(drawing, results, choice.paths[i]);
    }
    if (choice.panels == 0)
        g_string_assign(drawing->caption, count > 1 ? "The variants do not differ in harm, latency or cost."
                                                    : "There is no other variant to compare with.");
    trades_legend(drawing, results, trades, trades_style(trades, count, &choice));
    trades_table(drawing, results, trades, &choice, axes);
    if (choice.paths[0] != NULL && count <= STYLES &&
        (!g_regex_match_simple("(^|\\.)(latency|cost|detector)\\.", choice.paths[0], G_REGEX_RAW, 0) ||
         trades_collide(trades, count, axes, choice.panels)))
        trades_rows(drawing, results, trades, &choice, axes);
    else
        trades_axes(drawing, &choice, axes, count, choice.panels > 0 ? "variant" : drawing->caption->str);
    return EXIT_HELD;
}
