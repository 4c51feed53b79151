/* Produces the contents of the files in a result directory, such as runs.csv (the measures of each seed) and repro.yaml
 * (the input of `crashq replay`). */
#include <math.h>

#include "analysis/measures/messages/latency_bins.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/result/result.h"
#include "analysis/text/csv.h"
#include "analysis/text/digits.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/folder/folder.h"
#include "models/base/check.h"
#include "models/base/digest.h"
#include "sim/scenario/load.h"
#include "sim/scenario/variants/scale.h"

char *result_repro(const struct experiment *experiment, const struct run_result *result)
{
    char fingerprint[33];
    digest_text(result->totals.fingerprint, fingerprint);
    struct repro repro = {
        .scheduler = REPRO_TIMED, .seed = result->seed, .fingerprint = fingerprint, .step = result->totals.events};
    repro.served = experiment->scenario->guest != NULL;
    repro.scenario = scenario_explain(experiment->scenario, result->seed);
    repro.property = (char *)(guintptr)run_broken_property(experiment, result);
    repro.expectation = (char *)(guintptr)run_failed_expectation(experiment, result);
    repro.broker = real_build_identity(experiment->scenario);
    char *text = repro_text(&repro);
    g_free(repro.broker);
    g_free(repro.scenario);
    return text;
}

/* All runs of an experiment have the same measures. */
static GPtrArray *runs_csv_paths(const struct measures *measures)
{
    GPtrArray *paths = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < measures_count(measures); i++) {
        GString *path = g_string_new(NULL);
        csv_append(path, measures_at(measures, i).path);
        g_ptr_array_add(paths, g_string_free(g_string_append_c(path, ','), FALSE));
    }
    return paths;
}

/* The bounds of a measure are rows with their paths in result.json, so that all rows keep their columns. */
static void bound_row_append(GString *rows, const char *start, const char *path, const char *end, double bound)
{
    g_autofree char *name = g_strconcat("bounded.", path, ".", end, NULL);
    csv_append(g_string_append(rows, start), name);
    g_string_append_c(rows, ',');
    if (isfinite(bound))
        digits_append(rows, bound);
    g_string_append_c(rows, '\n');
}

static void runs_csv_rows(FILE *to, const char *begin, const GPtrArray *results)
{
    g_autoptr(GPtrArray) paths = runs_csv_paths(((const struct run_result *)results->pdata[0])->measures);
    g_autoptr(GString) start = g_string_new(NULL), rows = g_string_new(NULL);
    for (guint run = 0; run < results->len; run++) {
        const struct run_result *result = results->pdata[run];
        CHECK(measures_count(result->measures) == paths->len);
        g_string_printf(start, "%s,%" G_GUINT64_FORMAT ",", begin, result->seed);
        g_string_truncate(rows, 0);
        for (guint i = 0; i < paths->len; i++) {
            struct measure measure = measures_at(result->measures, i);
            g_string_append(g_string_append_len(rows, start->str, (gssize)start->len), paths->pdata[i]);
            if (measure.unit != MEASURE_NULL)
                digits_append(rows, measure.value);
            g_string_append_c(rows, '\n');
            if (measure.range.censored == 0)
                continue;
            bound_row_append(rows, start->str, measure.path, "at_least", measure.range.at_least);
            bound_row_append(rows, start->str, measure.path, "at_most", measure.range.at_most);
        }
        fwrite(rows->str, 1, rows->len, to);
    }
}

void result_runs_csv(FILE *to, const void *experiments)
{
    const GPtrArray *all = experiments;
    const struct scenario *first = ((const struct experiment *)all->pdata[0])->scenario;
    g_autoptr(GString) head = g_string_new("variant");
    for (uint32_t i = 0; i < first->varied_count; i++)
        csv_append(g_string_append_c(head, ','), first->varied[i].path);
    fprintf(to, "%s,seed,measure,value\n", head->str);
    for (guint i = 0; i < all->len; i++) {
        const struct experiment *experiment = all->pdata[i];
        g_autoptr(GString) begin = g_string_new(NULL);
        csv_append(begin, experiment_variant(experiment));
        for (uint32_t path = 0; path < experiment->scenario->varied_count; path++)
            csv_append(g_string_append_c(begin, ','), experiment->scenario->varied[path].number);
        runs_csv_rows(to, begin->str, experiment->results);
    }
}

void result_timeline_csv(GString *text, const struct experiment *experiment, const struct run_result *result)
{
    const GArray *outages[] = {measures_outages(result->measures, OUTAGES_OF_ALL, false),
                               measures_outages(result->measures, OUTAGES_OF_ALL, true),
                               measures_outages(result->measures, OUTAGES_OF_WORK, true)};
    const GArray *stops[] = {measures_stops(result->measures, OUTAGES_OF_ALL, false),
                             measures_stops(result->measures, OUTAGES_OF_ALL, true),
                             measures_stops(result->measures, OUTAGES_OF_WORK, true)};
    timeline_csv(text, experiment_variant(experiment), experiment->scenario, result->measures->timeline, outages,
                 stops);
}

void result_faults_csv(GString *text, const struct experiment *experiment, const struct run_result *result)
{
    faults_csv(text, experiment_variant(experiment), experiment->scenario, result->measures->fault_spans);
}

static void result_add(GArray *files, const char *name, char *text)
{
    result_files_add(files, g_strdup(name), text);
}

static void history_add(GArray *files, const struct world_shape *shape, const struct real_history *history)
{
    result_add(files, LIVE_HISTORY_FILE, live_history_text(shape, history->events));
    if (history->report != NULL)
        result_add(files, REAL_REPORT_FILE, g_strdup(history->report));
    if (history->script != NULL)
        result_add(files, REAL_SCRIPT_FILE, g_strdup(history->script));
    for (guint actor = 0; actor < history->logs->len; actor++)
        if (history->logs->pdata[actor] != NULL)
            result_files_add(files, real_log_name(shape, actor), g_strdup(history->logs->pdata[actor]));
}

static char *result_histograms(const struct experiment *experiment)
{
    g_autoptr(GPtrArray) runs = g_ptr_array_new();
    for (guint i = 0; i < MIN(experiment->results->len, HISTOGRAM_RUNS_MAX); i++)
        g_ptr_array_add(runs, ((const struct run_result *)experiment->results->pdata[i])->latencies);
    return latency_bins_csv(runs);
}

GArray *result_files_of_run(const struct experiment *experiment, const struct run_result *result)
{
    GArray *files = result_files_new();
    GString *timeline = g_string_new(TIMELINE_CSV_HEAD), *faults = g_string_new(FAULTS_CSV_HEAD);
    result_timeline_csv(timeline, experiment, result);
    result_faults_csv(faults, experiment, result);
    result_add(files, "result.json", report_json(experiment, result, FALSE));
    result_add(files, "repro.yaml", result_repro(experiment, result));
    if (scale_factor(experiment->scenario->tree) > 1)
        result_add(files, "scaled.yaml", scenario_explain(experiment->scenario, result->seed));
    result_add(files, "timeline.csv", g_string_free(timeline, FALSE));
    result_add(files, "faults.csv", g_string_free(faults, FALSE));
    result_add(files, HISTOGRAMS_FILE, result_histograms(experiment));
    if (result->history != NULL)
        history_add(files, experiment->shape, result->history);
    return files;
}
