/* Estimates of measures over the runs of an experiment, with their 95 % intervals. */
#include "analysis/result/scorecard/breakdown.h"
#include "commands/study/runs/runs.h"
#include "commands/study/runs/scale_json.h"

#include <math.h>
#include <stdio.h>

#include "analysis/jobs/totals.h"
#include "analysis/measures/comparison.h"
#include "analysis/result/json.h"
#include "analysis/result/scorecard/scorecard.h"
#include "sim/scenario/yaml/path_patterns.h"

static const char *const usual_paths[] = {"messages.lost",
                                          "messages.missing",
                                          "messages.duplicated",
                                          "outage.publish.longest",
                                          "outage.delivery.longest",
                                          "availability.publish.requests",
                                          "availability.delivery.requests",
                                          "availability.publish.max_outage",
                                          "availability.delivery.max_outage",
                                          "latency.confirm.p50",
                                          "latency.confirm.p99",
                                          "latency.completion.mean",
                                          "latency.completion.p99",
                                          "cost.frames_per_message"};

/* Only if a run has a value above 0. */
static const char *const rule_paths[] = {"messages.unprocessed",
                                         "messages.stuck",
                                         "messages.expired",
                                         "messages.dead_lettered",
                                         "messages.dead_letters_lost",
                                         "messages.erased",
                                         "messages.unmirrored",
                                         "rpo",
                                         "messages.overflowed",
                                         "messages.timed_out",
                                         "storm.count",
                                         "alarms.blocked",
                                         "availability.fall_back.count",
                                         "availability.fall_back.at_risk"};

static void path_add(GPtrArray *paths, const char *path)
{
    if (!g_ptr_array_find_with_equal_func(paths, path, g_str_equal, NULL))
        g_ptr_array_add(paths, g_strdup(path));
}

/* The measure that decided a short name comes before its narrow one. */
static void paths_add_expected(GPtrArray *paths, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        if (scenario->expectations[i].list != EXPECT_VALUE)
            continue;
        if (experiment->expectations != NULL && i < experiment->expectations->len)
            path_add(paths, g_array_index(experiment->expectations, struct expectation_result, i).measure);
        path_add(paths, scenario->expectations[i].path);
    }
}

char **estimate_paths(const GPtrArray *experiments, guint *ret_expected)
{
    GPtrArray *paths = g_ptr_array_new();
    for (guint i = 0; i < experiments->len; i++)
        paths_add_expected(paths, experiments->pdata[i]);
    *ret_expected = paths->len;
    for (size_t i = 0; i < G_N_ELEMENTS(usual_paths); i++)
        path_add(paths, usual_paths[i]);
    for (size_t i = 0; i < G_N_ELEMENTS(rule_paths); i++)
        for (guint variant = 0; variant < experiments->len; variant++)
            if (estimate_interval(experiments->pdata[variant], rule_paths[i]).centre > 0)
                path_add(paths, rule_paths[i]);
    g_ptr_array_add(paths, NULL);
    return (char **)g_ptr_array_free(paths, FALSE);
}

static const struct measures *measures_of(const struct experiment *experiment, guint run)
{
    return ((const struct run_result *)experiment->results->pdata[run])->measures;
}

struct interval estimate_interval(const struct experiment *experiment, const char *path)
{
    guint count = experiment->results->len;
    g_autofree const struct measures **runs = g_new(const struct measures *, count + 1);
    for (guint i = 0; i < count; i++)
        runs[i] = measures_of(experiment, i);
    return comparison_interval(path, runs, count);
}

void estimate_json(struct json *json, const char *key, const struct interval *interval)
{
    json_open(json, key, '{');
    json_string(json, "statistic", interval->of_median ? "median" : "mean");
    bool censored = interval->range.censored != 0;
    json_number(json, "value", censored ? interval->measured.centre : interval->centre);
    json_number(json, "low", censored ? interval->measured.low : interval->low);
    json_number(json, "high", censored ? interval->measured.high : interval->high);
    json_unsigned(json, "count", interval->count);
    json_number(json, "mean", interval->mean);
    json_number(json, "half_width", interval->half_width);
    json_string(json, "method", "student"); /* of half_width */
    json_interval_range(json, interval);
    json_close(json, '}');
}

struct scorecard experiment_scorecard(const struct experiment *experiment)
{
    guint runs = experiment->results->len;
    struct scorecard card = {.runs = runs};
    g_autofree double *values = g_new(double, runs + 1);
    g_autofree struct value_range *ranges = g_new(struct value_range, runs + 1);
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        size_t count = 0;
        for (guint i = 0; i < runs; i++) {
            struct measure measure = measures_get(measures_of(experiment, i), score_rows[row].path);
            values[count] = measure.value;
            ranges[count] = measure.range;
            count += isnan(measure.value) ? 0 : 1;
        }
        card.scores[row] = score_of_runs(row, values, ranges, count);
    }
    return card;
}

static void column_json(struct json *json, const struct experiment *experiment, const char *subject,
                        const struct breakdown_column *column)
{
    g_autofree char *path = g_strconcat(subject, ".", column->path, NULL);
    struct interval interval = estimate_interval(experiment, path);
    if (interval.count > 0)
        estimate_json(json, column->key, &interval);
}

/* `subject` is a path such as producers.web. */
static void part_json(struct json *json, const struct experiment *experiment, const char *subject, bool is_stage)
{
    const char *written = strchr(subject, '.') + 1;
    g_autofree char *name = *written == '"' ? g_strndup(written + 1, strlen(written) - 2) : g_strdup(written);
    json_open(json, NULL, '{');
    json_string(json, "name", name);
    for (size_t i = 0; i < G_N_ELEMENTS(breakdown_columns); i++)
        if (!(is_stage &&
              path_matches(breakdown_columns[i].path, "messages.failed jobs.on_time length_max")))
            column_json(json, experiment, subject, &breakdown_columns[i]);
    for (size_t i = 0; is_stage && i < G_N_ELEMENTS(stage_columns); i++)
        if (stage_columns[i].key != NULL)
            column_json(json, experiment, subject, &stage_columns[i]);
    json_close(json, '}');
}

/* The producer group whose share is the run's `jobs.on_time`. ALL_GROUPS: each has this share, or it has no value. */
static uint32_t deciding_group(const struct scenario *scenario, const struct measures *run)
{
    double share = measures_get(run, ON_TIME_PATH).value, deadline_s = measures_get(run, "jobs.deadline").value;
    uint32_t deciding = ALL_GROUPS;
    bool differ = false;
    for (uint32_t group = 0; group < scenario->producer_count && !isnan(share); group++) {
        const struct scenario_producer *producer = &scenario->producers[group];
        g_autofree char *subject = measures_subject("producers", producer->name);
        g_autofree char *path = g_strconcat(subject, "." ON_TIME_PATH, NULL);
        bool same = measures_get(run, path).value == share &&
                    fabs(in_seconds(job_deadline_ns(scenario, producer->on_time_ns)) - deadline_s) < 1e-9;
        differ |= !same && producer->stage == 0;
        if (same && deciding == ALL_GROUPS && job_group_is_covered(scenario, group))
            deciding = group;
    }
    return differ ? deciding : ALL_GROUPS;
}

static void deciding_groups_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    g_autofree bool *decides = g_new0(bool, scenario->producer_count + 1);
    bool any = false;
    for (guint run = 0; run < experiment->results->len; run++) {
        uint32_t group = deciding_group(scenario, measures_of(experiment, run));
        if (group != ALL_GROUPS)
            any = decides[group] = true;
    }
    if (!any)
        return;
    json_open(json, "on_time_of", '[');
    for (uint32_t group = 0; group < scenario->producer_count; group++)
        if (decides[group])
            json_string(json, NULL, scenario->producers[group].name);
    json_close(json, ']');
}

static void breakdown_json(struct json *json, const struct experiment *experiment)
{
    guint count = experiment->results->len > 0 ? measures_count(measures_of(experiment, 0)) : 0;
    json_open(json, "breakdown", '{');
    size_t kinds = experiment->scenario->has_job_settings ? G_N_ELEMENTS(breakdown_kinds) : BREAKDOWN_WORKERS;
    for (size_t kind = 0; kind < kinds; kind++) {
        const char *marker = breakdown_kinds[kind].marker;
        g_autofree char *pattern = g_strconcat(breakdown_kinds[kind].source, ".*.", marker, NULL);
        json_open(json, breakdown_kinds[kind].key, '[');
        for (guint i = 0; i < count && (kind != BREAKDOWN_STAGES || experiment->scenario->has_pipelines); i++) {
            struct measure measure = measures_at(measures_of(experiment, 0), i);
            if (!(measure.value >= 0 && *measure.path == *pattern && path_matches(measure.path, pattern)))
                continue;
            g_autofree char *subject = g_strndup(measure.path, strlen(measure.path) - strlen(marker) - 1);
            part_json(json, experiment, subject, kind == BREAKDOWN_STAGES);
        }
        json_close(json, ']');
    }
    deciding_groups_json(json, experiment);
    json_close(json, '}');
}

void experiment_scorecard_json(struct json *json, const struct experiment *experiment)
{
    struct scorecard card = experiment_scorecard(experiment);
    scorecard_json(json, &card);
    scale_json(json, experiment->scenario, &card);
    breakdown_json(json, experiment);
}

/* ---- --precision ---- */

gboolean estimate_possible(const GPtrArray *scenarios)
{
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < scenarios->len; i++)
        paths_add_expected(paths, &(struct experiment){.scenario = scenarios->pdata[i]});
    if (paths->len > 0)
        return TRUE;
    cli_say(stderr, "crashq: --precision is about the measures in 'expect', but there is none with a single value: add "
                    "for example --set 'expect.confirm.p99=< 1s'\n");
    return FALSE;
}

/* The half-width relative to the mean or median. INFINITY: too few runs for an interval, or the value is 0.
 * More runs do not narrow the range of a value that was cut short. */
static double estimate_share(const struct interval *interval)
{
    bool censored = interval->range.censored != 0;
    double half_width =
        (censored ? interval->measured.high - interval->measured.low : interval->high - interval->low) / 2;
    if (isnan(half_width))
        return INFINITY;
    return half_width <= 0 ? 0 : half_width / fabs(censored ? interval->measured.centre : interval->centre);
}

struct estimate_widest estimate_widest(const GPtrArray *experiments)
{
    struct estimate_widest widest = {.share = 0};
    for (guint i = 0; i < experiments->len; i++) {
        const struct experiment *experiment = experiments->pdata[i];
        g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);
        paths_add_expected(paths, experiment);
        for (guint path = 0; path < paths->len; path++) {
            struct interval interval = estimate_interval(experiment, paths->pdata[path]);
            double share = estimate_share(&interval);
            if (interval.count == 0 || (widest.path != NULL && share <= widest.share))
                continue;
            g_free(widest.path);
            widest = (struct estimate_widest){g_strdup(paths->pdata[path]), experiment, share};
        }
    }
    return widest;
}

void precision_json(struct json *json, const GPtrArray *experiments, double wanted)
{
    if (wanted <= 0)
        return;
    struct estimate_widest widest = estimate_widest(experiments);
    json_open(json, "precision", '{');
    json_number(json, "wanted", wanted);
    json_number(json, "reached", widest.share);
    json_string(json, "measure", widest.path);
    json_close(json, '}');
    g_free(widest.path);
}

/* ---- one experiment ---- */

static GPtrArray *only(const struct experiment *experiment)
{
    GPtrArray *experiments = g_ptr_array_new();
    g_ptr_array_add(experiments, (gpointer)(guintptr)experiment);
    return experiments;
}

void estimate_json_all(struct json *json, const struct experiment *experiment)
{
    guint expected;
    if (experiment->results->len < 2)
        return;
    g_autoptr(GPtrArray) experiments = only(experiment);
    g_auto(GStrv) paths = estimate_paths(experiments, &expected);
    json_open(json, "intervals", '{');
    for (char **path = paths; *path != NULL; path++) {
        struct interval interval = estimate_interval(experiment, *path);
        estimate_json(json, *path, &interval);
    }
    json_close(json, '}');
    precision_json(json, experiments, experiment->precision);
}
