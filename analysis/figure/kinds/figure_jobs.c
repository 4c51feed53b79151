/* Plots where the time of jobs went: a stacked bar for each variant, for typical jobs and for the slowest ones. */
#include <math.h>

#include "analysis/figure/figure.h"
#include "analysis/figure/kinds/lanes.h"
#include "analysis/result/scorecard/job_times.h"
#include "analysis/result/scorecard/scorecard.h"

enum { BARS_MAX = 24 };

static const struct {
    const char *key, *caption;
} panels[JOB_SAMPLES] = {{"typical", "time of typical jobs"}, {"slowest", "time of the slowest 1 %"}};

struct stacks {
    struct drawing *drawing;
    GPtrArray *states, *totals;
    struct axis axes[JOB_SAMPLES];
    guint used_states; /* bit per state */
};

static double variant_mean(void *variant, const char *path)
{
    return result_interval(variant, path).mean;
}

static void bar_write(struct stacks *stacks, const char *variant, guint row, enum job_sample sample,
                      const double spent_s[JOB_STATES])
{
    struct drawing *drawing = stacks->drawing;
    double end_s = 0;
    for (enum job_state state = 0; state < JOB_STATES; state++) {
        table_text(drawing, variant);
        table_text(drawing, panels[sample].key);
        table_text(drawing, stacks->states->pdata[state]);
        table_position(drawing, sample + 1);
        table_position(drawing, row + 1);
        table_position(drawing, state + 1);
        script_number(drawing->script, end_s);
        table_number(drawing, spent_s[state]);
        table_row_end(drawing);
        end_s += spent_s[state];
        stacks->used_states |= (guint)(spent_s[state] > 0) << state;
    }
    axis_value(&stacks->axes[sample], end_s);
    g_ptr_array_add(stacks->totals, rounded_words(MEASURE_SECONDS, end_s));
}

static void stacks_script(struct stacks *stacks, const GPtrArray *rows)
{
    struct drawing *drawing = stacks->drawing;
    script_names(drawing, "row", rows);
    script_names(drawing, "entry", stacks->states);
    script_names(&(struct drawing){.script = drawing->script}, "total", stacks->totals); /* without labels */
    g_string_append_printf(drawing->script,
                           "entry_hidden(i) = (%u >> (i - 1) & 1) == 0\narray axis[2]\narray caption[2]\n",
                           stacks->used_states);
    for (enum job_sample sample = 0; sample < JOB_SAMPLES; sample++) {
        g_autofree char *variable = g_strdup_printf("caption[%u]", sample + 1);
        const char *words = figure_label(drawing, panels[sample].caption);
        script_take(drawing->script, variable, axis_title(drawing, 0, words, &stacks->axes[sample]));
        g_string_append_printf(drawing->script, "axis[%u] = ", sample + 1);
        script_axis(drawing->script, 'x', &stacks->axes[sample]);
    }
}

int figure_jobs(struct drawing *drawing, const struct results *results)
{
    g_auto(GStrv) names = g_strsplit(JOB_STATE_NAMES, "|", -1);
    g_autoptr(GPtrArray) rows = g_ptr_array_new(), totals = g_ptr_array_new_with_free_func(g_free);
    const struct axis axis = {.unit = MEASURE_SECONDS, .ticks = 5, .linear = true};
    struct stacks stacks = {drawing, &(GPtrArray){(gpointer *)names, JOB_STATES}, totals, {axis, axis}, 0};
    g_autofree char *sentence = NULL;
    table_begin(drawing, "parts", "variant,jobs,state,seconds");
    for (guint i = 0; i < results->variants->len; i++) {
        struct result_variant *variant = results->variants->pdata[i];
        struct job_times times = job_times_read(variant_mean, variant);
        g_ptr_array_add(rows, results->variants->len > 1 ? variant->label : (char *)"");
        for (enum job_sample sample = 0; sample < JOB_SAMPLES; sample++)
            bar_write(&stacks, variant->name, i, sample, times.spent_s[sample]);
        if (results->variants->len == 1)
            sentence = job_times_sentence(&times);
    }
    table_end(drawing);
    if (stacks.used_states == 0 || drawing->measures != NULL) {
        figure_refuse(drawing, drawing->measures != NULL
                                   ? "the 'jobs' plot takes no --measure"
                                   : "the results have no times of jobs, which only a new simulation records");
        return EXIT_USAGE;
    }
    stacks_script(&stacks, rows);
    if (sentence != NULL)
        g_string_append(drawing->caption, sentence);
    figure_method(drawing, "Mean time in each state, for the middle half of the jobs and for the slowest 1 %%.");
    figure_method(drawing, "Open jobs count with their age, and failed jobs are left out.");
    return rows_check(drawing, rows->len, BARS_MAX);
}
