/* Draws the estimated long-term availability of a scenario with `horizon`, in nines (99.9 % is 3). Each configuration
 * has a row with its confidence interval, next to the expected availability. figure_tune.c uses the same layout. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/text/numbers.h"

enum { ESTIMATES_MAX = 64, TARGETS_MAX = 8 };

struct nines_drawing {
    struct drawing *drawing;
    GPtrArray *rows, *remarks, *targets;
    guint standings;            /* bit per enum standing that occurs */
    double least, most;         /* on the axis */
    struct json_object *winner; /* of a tuning, or NULL */
};

enum standing { STANDING_MEETS = 1, STANDING_MISSES, STANDING_UNSURE, STANDING_NO_TARGET };

static double nines_of(double share)
{
    return share >= 1 ? INFINITY : -log10(1 - share);
}

static void axis_include(struct nines_drawing *shown, double nines)
{
    if (!isfinite(nines))
        return;
    shown->least = fmin(shown->least, nines);
    shown->most = fmax(shown->most, nines);
}

/* The values of a combination, after its variant if there are several. */
static char *row_name(struct json_object *estimate, bool with_variant)
{
    g_autoptr(GPtrArray) keys = field_keys(estimate, "values");
    GString *name = g_string_new(keys->len == 0 ? field_text(estimate, "name")
                                 : with_variant ? field_text(estimate, "variant")
                                                : "");
    for (guint i = 0; i < keys->len; i++)
        g_string_append_printf(name, "%s%s", name->len > 0 ? ", " : "",
                               field_text(field(estimate, "values"), keys->pdata[i]));
    return g_string_free(name, FALSE);
}

static void target_draw(struct nines_drawing *shown, double target)
{
    guint known = shown->targets->len;
    if (!(target > 0 && target < 1) || known == TARGETS_MAX)
        return;
    g_autofree char *words = value_words_precise(MEASURE_SHARE, target);
    if (text_index(shown->targets, words) < known)
        return;
    GString *script = shown->drawing->script;
    axis_include(shown, nines_of(target));
    g_string_append(script, "limits = limits + 1; limit_panel[limits] = 0; limit_at[limits] = ");
    script_number(script, nines_of(target));
    script_take(g_string_append(script, "; "), "limit_text[limits]", g_strconcat("target: ", words, NULL));
}

/* Without any downtime, the mark stands at the lower end of the interval. */
static void estimate_draw(struct nines_drawing *shown, struct json_object *estimate, bool with_variant)
{
    struct drawing *drawing = shown->drawing;
    struct json_object *share = field(estimate, "period.availability");
    double low = field_number(share, "low"), high = field_number(share, "high");
    double target = field_number(estimate, "target");
    struct interval nines = {
        .centre = nines_of(field_number(share, "value")), .low = nines_of(low), .high = nines_of(high)};
    if (isinf(nines.centre))
        nines.centre = isinf(nines.low) ? NAN : nines.low;
    enum standing standing = isnan(target)   ? STANDING_NO_TARGET
                             : low >= target ? STANDING_MEETS
                             : high < target ? STANDING_MISSES
                                             : STANDING_UNSURE;
    g_autofree char *name = row_name(estimate, with_variant);
    g_ptr_array_add(shown->rows, g_strconcat(estimate == shown->winner ? "winner: " : "", name, NULL));
    g_ptr_array_add(shown->remarks, g_strdup(!isnan(nines.centre) ? "" : low >= 1 ? "no downtime" : "no estimate"));
    shown->standings |= (guint)!isnan(nines.centre) << standing;
    table_text(drawing, name);
    table_position(drawing, shown->rows->len);
    table_position(drawing, standing);
    table_interval(drawing, &nines);
    table_number(drawing, nines_of(target));
    table_row_end(drawing);
    axis_include(shown, nines.low);
    axis_include(shown, nines.centre);
    axis_include(shown, nines.high);
}

static void legend_write(const struct nines_drawing *shown)
{
    g_autoptr(GPtrArray) entries = g_ptr_array_new_with_free_func(g_free);
    text_index(entries, "meets the target");
    text_index(entries, "misses the target");
    text_index(entries, "unsure");
    text_index(entries, "estimate");
    script_names(shown->drawing, "entry", entries);
    g_string_append_printf(shown->drawing->script, "kept_styles = \"1283\"\nentry_hidden(i) = (%u >> i & 1) == 0\n",
                           shown->standings);
}

/* Nines are logarithms, so the axis need not begin at 0. */
static void axis_write(const struct nines_drawing *shown)
{
    g_string_append_printf(shown->drawing->script,
                           "to_x(v) = v; low_x = %.0f - 0.1; high_x = %.0f + 0.1\n"
                           "tuned_axis = 'set xrange [low_x:high_x]; set xtics 1 format \"%%g\"'\n",
                           floor(shown->least), floor(shown->most) + 1 + shown->drawing->bounded);
}

static GPtrArray *estimates_chosen(const struct results *results)
{
    GPtrArray *chosen = g_ptr_array_new();
    struct json_object *estimate;
    for (guint i = 0; (estimate = field_item(results->trees->pdata[0], "estimates", i)) != NULL; i++)
        if (results->only == NULL ||
            g_strv_contains((const char *const *)results->only, field_text(estimate, "variant")))
            g_ptr_array_add(chosen, estimate);
    return chosen;
}

int figure_nines(struct drawing *drawing, const struct results *results)
{
    g_autoptr(GPtrArray) estimates = estimates_chosen(results);
    if (estimates->len == 0 || results->trees->len > 1 || drawing->measures != NULL) {
        figure_refuse(drawing, "the 'nines' plot shows one result with a 'horizon', and only its availability");
        return EXIT_USAGE;
    }
    struct json_object *first = estimates->pdata[0];
    g_autoptr(GPtrArray) rows = g_ptr_array_new_with_free_func(g_free),
                         remarks = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) targets = g_ptr_array_new_with_free_func(g_free), keys = field_keys(first, "values");
    struct nines_drawing shown = {drawing, rows, remarks, targets, .least = INFINITY};
    guint64 winner;
    if (field_whole(results->trees->pdata[0], "winner", 0, G_MAXUINT, &winner))
        shown.winner = field_item(results->trees->pdata[0], "estimates", (guint)winner);
    guint all = estimates->len, count = MIN(all, ESTIMATES_MAX);
    bool variants = !field_is(estimates->pdata[all - 1], "variant", field_text(first, "variant"));
    table_begin(drawing, "candidates", "estimate,nines,low,high,target");
    for (guint i = 0; i < count; i++)
        estimate_draw(&shown, estimates->pdata[i], variants);
    table_end(drawing);
    if (shown.standings == 0) {
        figure_refuse(drawing, "the result has no estimate of a downtime");
        return EXIT_USAGE;
    }
    for (guint i = 0; i < count; i++)
        target_draw(&shown, field_number(estimates->pdata[i], "target"));
    drawing->layout = "tune";
    script_names(drawing, "row", rows);
    script_names(drawing, "remark", remarks);
    legend_write(&shown);
    if (variants)
        g_ptr_array_insert(keys, 0, (char *)"variant");
    settings_heading_write(drawing, keys);
    script_take(drawing->script, "x_text", axis_label(drawing, 'x', "nines of availability (3 = 99.9 %)", ""));
    g_string_append(drawing->script, "tested = 0\npanels = 0\n$runs << END_OF_DATA\n0 0 1 1 0\nEND_OF_DATA\n");
    axis_write(&shown);
    if (drawing->bounded)
        figure_note(drawing, "An arrow marks an interval that reaches 100 %%.");
    drawing->bounded = false; /* the usual note names other causes */
    if (all > count)
        figure_note(drawing, "The plot shows the first %u of %u estimates.", count, all);
    figure_method(drawing, "The lower availability of publishing and delivery, with 95 %% intervals.");
    figure_method(drawing, "Each further nine is a tenth of the downtime.");
    return EXIT_HELD;
}
