/* The table of all kinds of figures. */
#include "analysis/figure/figure.h"

#include <math.h>
#include <string.h>

#include "analysis/measures/expect_value.h"
#include "analysis/text/severity.h"
#include "sim/scenario/yaml/path_patterns.h"

#define FAILOVER_PHASES "failover.detected\nfailover.elected\nfailover.first_confirm\nfailover.recovery"

const struct figure_kind figure_kinds[] = {
    {"tradeoff", "loss, availability, latency, the rows that the summary mentions, and the expectations",
     figure_tradeoff, false},
    {"compare", "differences to the first variant, seed by seed, with their intervals", figure_compare, false},
    {"seeds", "distribution of measures over the seeds", figure_seeds, false},
    {"sweep", "measures over the parameters that 'vary' lists", figure_sweep, false},
    {"map", "one measure over two varied keys, as a grid of shaded cells", figure_map, false},
    {"waits", "the wait of each job in one failure, and the longest waits in all, for 'compare --faults'", figure_waits,
     false},
    {"matrix", "the table of 'compare --faults', with shaded cells", figure_matrix, false},
    {"detector", "detection time against false suspicions, while a timeout varies", figure_detector, false},
    {"failover", "the outages after each fault, and the phases of each failover", figure_failover, true},
    {"availability", "faults and outages over time, with the causes that were proved", figure_availability, true},
    {"latency", "confirm and completion latency, by percentile up to 99.99 %", figure_latency, false},
    {"cdf", "share of messages within a latency; for any other measure, the same as seed-cdf", figure_cdf, false},
    {"seed-cdf", "share of runs up to each value of a measure, such as the election time", figure_seed_cdf, false},
    {"timeline", "faults, lost and rejected messages, outages, elections, rates and latency of a run over time",
     figure_timeline, true},
    {"live", "predicted versus measured, for a result of 'crashq live'", figure_live, true},
    {"tune", "the measure of each candidate, for a result of 'crashq tune'", figure_tune, false},
    {"tornado", "the effect of each setting, for a result of 'crashq tune' without --vary", figure_tornado, false},
    {"nines", "the availability and its target, for a scenario with 'horizon'", figure_nines, false},
    {"jobs", "where the time went: the time in each state, for typical and for the slowest jobs", figure_jobs, false},
    {NULL, NULL, NULL, false},
};

const struct figure_kind *figure_kind_find(const char *name)
{
    for (size_t i = 0; figure_kinds[i].name != NULL; i++)
        if (strcmp(figure_kinds[i].name, name) == 0)
            return &figure_kinds[i];
    return NULL;
}

const struct figure_kind *figure_kind_fitting(const struct results *results)
{
    if (result_kind(results->trees->pdata[0]) == RESULT_TUNING)
        return figure_kind_find(field(results->trees->pdata[0], "survey") != NULL ? "tornado" : "tune");
    if (result_kind(results->trees->pdata[0]) == RESULT_HORIZON)
        return figure_kind_find("nines");
    if (field(results->trees->pdata[0], "matrix") != NULL)
        return figure_kind_find("waits");
    if (results->varied != NULL)
        return figure_kind_find("sweep");
    if (results->trees->len == 1 && results->variants->len > 0 &&
        (result_kind(variant_at(results, 0)->result) == RESULT_LIVE ||
         result_kind(variant_at(results, 0)->result) == RESULT_PREDICTION))
        return figure_kind_find("live");
    if (results->variants->len > 1)
        return figure_kind_find("tradeoff");
    return figure_kind_find(results_seeds(results) > 1 ? "seeds" : "timeline");
}

bool results_are_sweeps(const struct results *results)
{
    for (guint i = 0; i < results->trees->len; i++)
        if (result_kind(results->trees->pdata[i]) != RESULT_SWEEP)
            return false;
    return true;
}

bool variants_all_have(const struct results *results, const char *path)
{
    for (guint i = 0; i < results->variants->len; i++)
        if (isnan(result_interval(results->variants->pdata[i], path).centre))
            return false;
    return true;
}

const char *figure_measure(const struct results *results, const char *path)
{
    const struct harm_kind *harm = harm_kind_at(path);
    if (harm != NULL && harm->windowed_path != NULL && !variants_all_have(results, "outage.min_length"))
        return harm->windowed_path;
    return path;
}

/* Splits at the commas outside of quoted names. `failover` stands for its four phases. */
static GStrv measures_split(const char *written)
{
    g_autoptr(GString) lines = g_string_new(NULL);
    bool quoted = false;
    for (const char *begin = written, *at = written;; at++) {
        quoted ^= *at == '"';
        if (*at != '\0' && (*at != ',' || quoted))
            continue;
        g_autofree char *name = g_strndup(begin, (gsize)(at - begin));
        g_string_append(lines, g_str_equal(name, "failover") ? FAILOVER_PHASES : name);
        if (*at == '\0')
            return g_strsplit(lines->str, "\n", -1);
        g_string_append_c(lines, '\n');
        begin = at + 1;
    }
}

char *figure_measure_find(const char *written, bool windowed, char **ret_problem)
{
    const struct measure_row *row;
    g_autofree char *path = measure_find_as(written, windowed, &row, ret_problem);
    g_autofree char *spelled = measure_spelled_out(written, windowed);
    if (path != NULL && path_matches(path, "failover.*"))
        return g_strconcat("longest_", path, NULL);
    if (path != NULL && measure_list(row) != MEASURE_ONE) {
        *ret_problem = g_strdup_printf("'%s' is a list, so a run has no single value. 'crashq plot --kind "
                                       "availability' shows each outage",
                                       path);
        return NULL;
    }
    bool is_row = path != NULL && spelled != NULL && (!windowed || row->unit == MEASURE_COUNT);
    return is_row ? plain_row_path(written, path) : g_steal_pointer(&path);
}

GStrv figure_measures_parse(const char *written, bool windowed)
{
    g_auto(GStrv) paths = measures_split(written);
    bool valid = true;
    for (guint i = 0; paths[i] != NULL; i++) {
        g_autofree char *problem = NULL;
        char *full = figure_measure_find(paths[i], windowed, &problem);
        if (full == NULL) {
            cli_say(stderr, "crashq: --measure: %s\n", problem);
            valid = false;
            continue;
        }
        g_free(paths[i]);
        paths[i] = full;
    }
    return valid ? g_steal_pointer(&paths) : NULL;
}

GStrv figure_measures_of(const char *written, const struct results *results)
{
    GStrv paths = figure_measures_parse(written, !outages_are_exact(results->trees->pdata[0]));
    bool has_overall = true;
    for (guint i = 0; i < results->variants->len; i++) {
        GHashTable *measures = ((const struct result_variant *)results->variants->pdata[i])->measures;
        has_overall &= g_hash_table_contains(measures, "outage.overall.longest") ||
                       !g_hash_table_contains(measures, "outage.publish.longest");
    }
    for (guint i = 0; paths != NULL && paths[i] != NULL && !has_overall; i++) {
        GString *path = g_string_new(paths[i]);
        g_string_replace(path, ".overall.", ".publish.", 1);
        g_free(paths[i]);
        paths[i] = g_string_free(path, FALSE);
    }
    return paths;
}

guint text_index(GPtrArray *texts, const char *text)
{
    guint index;
    if (g_ptr_array_find_with_equal_func(texts, text, g_str_equal, &index))
        return index;
    g_ptr_array_add(texts, g_strdup(text));
    return texts->len - 1;
}

void figure_refuse(const struct drawing *drawing, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *reason = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (drawing->refusal != NULL)
        g_string_assign(drawing->refusal, reason);
    else
        cli_say(stderr, "crashq: %s\n", reason);
}
