/* Writes the gnuplot data for the default figure of a comparison. Each main measure (main_measures.c) has a panel, with
 * a row for each compared configuration (variant). If the user asks for a cost (price) on the horizontal axis, such as
 * the confirm latency, or if there are too many rows, each variant is a point instead. */
#include <math.h>

#include "analysis/figure/kinds/tradeoff_table.h"
#include "analysis/figure/main_measures.h"
#include "analysis/figure/run_dots.h"
#include "analysis/result/scorecard/score_ranking.h"
#include "analysis/text/measure_traits.h"

#define STYLES 8     /* colours and marks that a reader can tell apart */
#define PANELS_MAX 4 /* above a price */
#define ROWS_MAX 16

struct choice {
    const char *paths[1 + PANELS_MAX]; /* the price, and the measure of each panel */
    guint panels;
};

/* ---- points ---- */

struct trade {
    struct interval values[1 + PANELS_MAX]; /* as the paths of the choice */
    guint style;                            /* from 1; 0: grey, because another variant is as good in everything */
};

static bool trade_is_worse(const struct trade *trade, const struct trade *other, const struct choice *choice)
{
    bool worse = false;
    for (guint i = 0; i <= choice->panels; i++) {
        const struct score_row *row = score_row_at(choice->paths[i]);
        double behind =
            (trade->values[i].centre - other->values[i].centre) * (row != NULL && row->more_is_better ? -1 : 1);
        if (!(behind >= 0))
            return false;
        worse = worse || behind > 0;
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
        struct spot spot = {trades[i].style > 0 ? axis_place(axes, trades[i].values[0].centre) : NAN,
                            0.5 * axis_place(&axes[panel], trades[i].values[panel].centre), trades[i].style};
        g_array_append_val(spots, spot);
    }
    return spot_size(drawing, spots, index);
}

static void trades_write(struct drawing *drawing, const struct trade *trades, guint count, guint panels,
                         const struct axis *axes)
{
    GString *script = drawing->script;
    g_string_append(script, "$points << END_OF_DATA\n");
    for (guint variant = 0; variant < count; variant++) {
        table_position(drawing, trades[variant].style);
        for (guint i = 0; i <= panels; i++) {
            script_number(script, trades[variant].values[i].centre);
            script_number(script, trades[variant].values[i].low);
            script_number(script, trades[variant].values[i].high);
        }
        for (guint i = 1; i <= panels; i++)
            script_number(script, mark_size(drawing, trades, count, axes, i, variant));
        g_string_append_c(script, '\n');
    }
    table_end(drawing);
}

static void trades_axes(struct drawing *drawing, const struct choice *choice, struct axis *axes, GArray *limits)
{
    GString *script = drawing->script;
    g_string_append_printf(script, "panels = %u\narray axis[panels + 1]\narray caption[panels + 1]\n", choice->panels);
    for (guint i = 0; i <= choice->panels; i++) {
        const char *letter = i == 0 ? "x" : choice->panels == 1 ? "y" : "";
        g_autofree char *caption = g_strdup_printf("caption[%u]", i + 1);
        if (i > 0)
            limits_draw(drawing, limits, i + 1, choice->paths[i], &axes[i]);
        script_take(script, caption, measure_title(drawing, *letter, choice->paths[i], &axes[i]));
        g_string_append_printf(script, "axis[%u] = ", i + 1);
        script_axis(script, i == 0 ? 'x' : 'y', &axes[i]);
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

static void trades_dots(struct drawing *drawing, const struct results *results, const struct trade *trades,
                        const struct choice *choice, struct axis *axes)
{
    struct run_dots dots = run_dots_begin(STYLES * choice->panels);
    dots.across = choice->paths[0];
    dots.across_axis = &axes[0];
    for (guint panel = 1; panel <= choice->panels; panel++)
        for (guint i = 0; i < results->variants->len; i++) {
            g_autofree char *position = g_strdup_printf("%u %u", panel, trades[i].style);
            if (trades[i].style > 0)
                run_dots_add(&dots, position, variant_at(results, i), choice->paths[panel], &axes[panel]);
        }
    run_dots_end(&dots, drawing);
}

/* The first path is the price. False: nothing was drawn, because marks would touch. */
static bool points_draw(struct drawing *drawing, const struct results *results, const GPtrArray *paths, GArray *limits)
{
    guint count = results->variants->len;
    struct choice choice = {.panels = MIN(paths->len - 1, PANELS_MAX)};
    g_autofree struct trade *trades = g_new0(struct trade, count + 1);
    struct axis axes[1 + PANELS_MAX] = {{0}};
    for (guint i = 0; i <= choice.panels; i++) {
        choice.paths[i] = paths->pdata[i];
        axes[i] = (struct axis){.unit = measure_unit_at(choice.paths[i]), .ticks = i > 0 && choice.panels > 2 ? 3 : 0};
        for (guint variant = 0; variant < count; variant++) {
            trades[variant].values[i] = result_mark(variant_at(results, variant), choice.paths[i]);
            axis_estimate(&axes[i], &trades[variant].values[i]);
        }
    }
    if (drawing->measures != NULL && count <= STYLES && trades_collide(trades, count, axes, choice.panels))
        return false;
    trades_legend(drawing, results, trades, trades_style(trades, count, &choice));
    trades_dots(drawing, results, trades, &choice, axes);
    trades_axes(drawing, &choice, axes, limits);
    trades_write(drawing, trades, count, choice.panels, axes);
    for (guint i = 0; i <= choice.panels; i++)
        missing_note(drawing, results, choice.paths[i]);
    return true;
}

/* ---- the whole figure ---- */

static void rows_draw(struct drawing *drawing, const struct results *results, const GPtrArray *paths, GArray *limits)
{
    guint count = results->variants->len;
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    g_autofree struct score *scores = g_new(struct score, paths->len * count);
    for (guint i = 0; i < count; i++)
        g_ptr_array_add(names, variant_at(results, i)->label);
    for (guint i = 0; i < paths->len * count; i++)
        scores[i] = variant_score(variant_at(results, i % count), paths->pdata[i / count]);
    drawing->layout = "scores";
    script_styles(drawing, results, names);
    score_panels_write(drawing, names, paths, scores, limits, results);
}

/* Whether the first path is a price. Without --measure, the median confirm latency is put there if rows do not fit, or
 * if the user has labelled an axis, which rows of several measures do not share. */
static bool price_lead(const struct drawing *drawing, const struct results *results, GPtrArray *paths)
{
    const struct figure_texts *texts = drawing->texts;
    const char *price = score_rows[SCORE_CONFIRM_MEDIAN].path;
    guint count = results->variants->len;
    if (drawing->measures != NULL)
        return paths->len <= 1 + PANELS_MAX && (count > STYLES || measure_has(paths->pdata[0], TRAIT_PRICE));
    bool labelled = texts != NULL && (texts->axes[0] != NULL || texts->axes[1] != NULL);
    if ((count <= ROWS_MAX && !labelled) || !variants_all_have(results, price))
        return false;
    path_lead(paths, price);
    return true;
}

int figure_tradeoff(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) named = question_paths(drawing, results), paths = question_paths(drawing, results);
    if (drawing->measures == NULL)
        overview_paths_lead(results, paths);
    for (guint i = 0; i < paths->len; i++)
        if (!any_variant_has(results, paths->pdata[i])) {
            figure_refuse(drawing, "the results have no values of %s", (const char *)paths->pdata[i]);
            return EXIT_USAGE;
        }
    g_autoptr(GArray) limits = limits_read(results);
    means_caption(drawing, results, (const char **)paths->pdata, paths->len);
    if (g_ptr_array_find_with_equal_func(paths, score_rows[SCORE_FRAMES].path, g_str_equal, NULL))
        figure_note(drawing, FRAMES_DEFINITION);
    if (!price_lead(drawing, results, paths) || paths->len < 2 || !points_draw(drawing, results, paths, limits))
        rows_draw(drawing, results, paths, limits);
    price_lead(drawing, results, named);
    tradeoff_table_write(drawing, results, named, paths);
    drawing->bare = drawing->bare && results_seeds(results) > 1;
    limits_note(drawing, limits);
    return EXIT_HELD;
}
