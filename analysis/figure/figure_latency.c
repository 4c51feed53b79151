/* The numbers for two figures of latencies: by percentile, on the axis of HdrHistogram, and as a distribution
 * function. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "analysis/figure/figure.h"
#include "analysis/text/say.h"

static const struct {
    const char *name;
    double share;
} percentiles[] = {{"p10", 0.1}, {"p25", 0.25}, {"p50", 0.5},    {"p75", 0.75},
                   {"p90", 0.9}, {"p99", 0.99}, {"p999", 0.999}, {"p9999", 0.9999}};

static void latency_write(struct drawing *drawing, const struct result_variant *variant, guint index, const char *kind,
                          struct axis *axis)
{
    g_autofree char *counted = g_strdup_printf("%s.count", kind);
    double count = result_interval(variant, counted).centre;
    for (size_t i = 0; i < G_N_ELEMENTS(percentiles); i++) {
        g_autofree char *path = g_strdup_printf("%s.%s", kind, percentiles[i].name);
        struct interval interval = result_interval(variant, path);
        if (isnan(interval.centre) || (1 - percentiles[i].share) * count < 1) /* too few */
            continue;
        table_text(drawing, variant->name);
        table_position(drawing, index + 1);
        table_number(drawing, percentiles[i].share);
        table_interval(drawing, &interval);
        table_row_end(drawing);
        axis_interval(axis, &interval);
    }
}

int figure_latency(struct drawing *drawing, const struct results *results)
{
    enum { VARIANTS_MAX = 8 };
    const char *measure = drawing->measures != NULL ? drawing->measures[0] : "latency.confirm.p99";
    const char *dot = strrchr(measure, '.');
    g_autofree char *kind = g_strndup(measure, dot != NULL ? (gsize)(dot - measure) : strlen(measure));
    struct axis axis = {.unit = MEASURE_SECONDS};
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    if (results->variants->len > VARIANTS_MAX) {
        figure_refuse(drawing,
                      "the results have %u variants, but a figure of latencies shows 1 to %d: choose them with "
                      "--only a,b",
                      results->variants->len, VARIANTS_MAX);
        return EXIT_USAGE;
    }
    table_begin(drawing, "percentiles", "variant,share,latency,low,high");
    for (guint i = 0; i < results->variants->len; i++) {
        latency_write(drawing, results->variants->pdata[i], i, kind, &axis);
        g_ptr_array_add(names, ((struct result_variant *)results->variants->pdata[i])->label);
    }
    table_end(drawing);
    if (!axis.values) {
        figure_refuse(drawing, "the results have no percentiles of %s. Latencies are, for example, --measure %s",
                      kind, "confirm.p99 or --measure delivery.p99");
        return EXIT_USAGE;
    }
    script_strings(drawing->script, "entry", names);
    g_autofree char *title = measure_title(kind, &axis);
    g_string_append(drawing->script, "caption = ");
    script_string(drawing->script, title);
    g_string_append(drawing->script, "array axis[2]\naxis[1] = ");
    script_axis(drawing->script, 'x', &axis);
    g_string_append(drawing->script, "axis[2] = ");
    script_axis(drawing->script, 'y', &axis);
    g_string_append(drawing->caption, "Median over the seeds, with its 95 % interval.");
    return EXIT_HELD;
}
