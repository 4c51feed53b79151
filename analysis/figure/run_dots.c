/* A mean hides outliers and separate groups of runs, so plots also show the runs. If there are too many, the dots are
 * the runs at evenly spaced ranks, which keeps both extremes and the shape of the distribution. */
#include "analysis/figure/run_dots.h"

#include <math.h>

#include "analysis/measures/measures.h"

enum { DOTS_PER_MEAN_MAX = 50, DOTS_PER_PLOT_MAX = 2000 };

struct run_dots run_dots_begin(guint means)
{
    return (struct run_dots){.block = "dots",
                             .data = g_string_new(NULL),
                             .per_mean = MIN(DOTS_PER_MEAN_MAX, DOTS_PER_PLOT_MAX / MAX(means, 1))};
}

struct dot {
    double value;
    guint64 seed;
    bool censored;
};

static gint dots_compare(gconstpointer a, gconstpointer b)
{
    const struct dot *one = a, *other = b;
    return (one->value > other->value) - (one->value < other->value);
}

/* Steps of the golden ratio keep neighbouring ranks apart without random numbers. */
static double dot_offset(guint index)
{
    return 2 * fmod(0.5 + 0.618034 * index, 1) - 1;
}

/* A stored latency covers only the messages that arrived, so it can be far below the run's lower bound. */
static double within_bounds(double value, struct value_range range)
{
    return CLAMP(value, range_low(value, range), range_high(value, range));
}

static void dots_write(struct run_dots *dots, const char *position, GArray *runs, const struct result_variant *variant,
                       struct axis *axis)
{
    guint count = MIN(runs->len, dots->per_mean);
    if (count < 2)
        return;
    g_array_sort(runs, dots_compare);
    for (guint i = 0; i < count; i++) {
        struct dot dot = g_array_index(runs, struct dot, (guint64)i * (runs->len - 1) / (count - 1));
        double offset = dot_offset(i);
        if (dots->across != NULL) {
            struct value_range range = result_range(variant, dots->across, dot.seed);
            offset = within_bounds(run_measure(variant, dots->across, dot.seed), range);
            dot.censored |= range.censored != 0;
            axis_widen(dots->across_axis, offset);
        }
        axis_widen(axis, dot.value);
        g_string_append_printf(dots->data, "%s ", position);
        script_number(dots->data, dot.value);
        script_number(dots->data, offset);
        g_string_append_printf(dots->data, "%d\n", dot.censored);
        dots->censored |= dot.censored;
    }
    dots->thinned |= count < runs->len;
}

void run_dots_add(struct run_dots *dots, const char *position, const struct result_variant *variant, const char *path,
                  struct axis *axis)
{
    const GArray *stored = g_hash_table_lookup(variant->measures, path);
    g_autoptr(GArray) runs = g_array_new(FALSE, FALSE, sizeof(struct dot));
    for (guint i = 0; stored != NULL && i < stored->len; i++) {
        struct run_value run = g_array_index(stored, struct run_value, i);
        struct value_range range = result_range(variant, path, run.seed);
        struct dot dot = {within_bounds(run.value, range), run.seed, range.censored != 0};
        g_array_append_val(runs, dot);
    }
    dots_write(dots, position, runs, variant, axis);
}

void run_dots_add_paired(struct run_dots *dots, const char *position, const struct swept_point *pair, const char *path,
                         struct axis *axis)
{
    g_autoptr(GArray) differences = swept_run_differences(pair, path);
    g_autoptr(GArray) runs = g_array_new(FALSE, FALSE, sizeof(struct dot));
    for (guint i = 0; i < differences->len; i++) {
        struct measure difference = g_array_index(differences, struct measure, i);
        if (difference.range.censored != 0)
            return; /* it has no position, and the other runs alone would mislead */
        g_array_append_vals(runs, &(struct dot){.value = difference.value}, 1);
    }
    dots_write(dots, position, runs, pair->variant, axis);
}

void run_dots_end(struct run_dots *dots, struct drawing *drawing)
{
    /* gnuplot warns about an empty block, so the first line belongs to no panel. */
    g_string_append_printf(drawing->script, "$%s << END_OF_DATA\n0 0 1 1 0 0\n%sEND_OF_DATA\n", dots->block,
                           dots->data->str);
    if (dots->thinned)
        figure_note(drawing, "Dots show %u runs, evenly spaced by rank from lowest to highest.", dots->per_mean);
    else if (dots->data->len > 0)
        figure_note(drawing, "Each dot is one run.");
    if (dots->censored)
        figure_note(drawing, "A hollow dot is only a bound.");
    g_string_free(g_steal_pointer(&dots->data), TRUE);
}
