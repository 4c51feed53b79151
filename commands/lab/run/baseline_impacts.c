/* Compares what one failure does to the two versions of a gate, seed by seed. Only the queues that both have are
 * compared, each with itself, so a new queue is no regression, and a large queue hides none in a small one. Counts are
 * compared per message, so that more traffic is not worse by itself. */
#include <math.h>

#include "analysis/report/report.h"
#include "analysis/result/comparison/matrix.h"
#include "analysis/text/amounts.h"
#include "analysis/text/measure_traits.h"
#include "commands/lab/run/baseline.h"

#define CLEAR_RATIO 1.5     /* a smaller change is reported, and passes */
#define LIMIT_SHARE_MIN 0.1 /* so does a time that grows by less than this share of the user's own limit */
#define TIME_MIN_S 1.0      /* a smaller change is not even reported */

/* Reordering is left out because baseline_guarantees.c covers it, and costs because they are the accepted price of a
 * design. */
static const struct impact {
    const char *path, *words;
    bool drops_work; /* the remaining jobs are faster only because there are fewer */
} impacts[] = {
    {"messages.lost_total", "lost", true},
    {"messages.erased", "erased after processing", false},
    {"messages.forgotten", "forgotten", false},
    {"rpo", "recovery point (RPO)", false},
    {"messages.failed", "failed publishes", true},
    {"messages.dropped", "dropped", true},
    {"messages.dead_lettered", "dead-lettered", true},
    {"messages.pending", "unfinished", false},
    {"messages.duplicated", "duplicated", false},
    {"outage.publish.stopped", "publishing stop", false},
    {"outage.work.stopped", "delivery stop", false},
    {"latency.confirm.max", "slowest confirm", false},
    {"latency.completion.max", "slowest job", false},
};

struct scope { /* a queue in one row, or the whole system */
    const struct experiment *const *cells;
    const char *queue; /* NULL: the whole system */
};

static double scope_value(struct scope scope, enum version_id version, guint run, const char *path)
{
    g_autofree char *subject = scope.queue != NULL ? measures_subject("queues", scope.queue) : NULL;
    g_autofree char *own = subject != NULL ? g_strconcat(subject, ".", path, NULL) : g_strdup(path);
    return result_value(scope.cells[version]->results->pdata[run], own);
}

static double scope_mean(struct scope scope, enum version_id version, const char *path)
{
    double sum = 0, count = 0;
    for (guint run = 0; run < scope.cells[version]->results->len; run++) {
        double value = scope_value(scope, version, run, path);
        sum += isfinite(value) ? value : 0;
        count += isfinite(value);
    }
    return sum / count;
}

static const struct scenario_queue *queue_named(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (g_str_equal(scenario->queues[i].name, name))
            return &scenario->queues[i];
    return NULL;
}

static double scope_workers(struct scope scope, enum version_id version)
{
    const struct scenario *scenario = scope.cells[version]->scenario;
    double workers = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scope.queue == NULL || g_str_equal(scenario->queues[scenario->consumers[i].queue].name, scope.queue))
            workers += scenario->consumers[i].count;
    return fmax(workers, 1);
}

/* The tightest limit that the user has put on a time; 0: there is none. */
static double time_limit_s(const struct scenario *scenario)
{
    double limit_s = scenario->on_time_ns > 0 ? in_seconds(scenario->on_time_ns) : INFINITY;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *one = &scenario->expectations[i];
        if (one->list == EXPECT_VALUE && measure_unit_at(one->path) == MEASURE_SECONDS &&
            (one->condition == CONDITION_AT_MOST || one->condition == CONDITION_LESS))
            limit_s = fmin(limit_s, one->low);
    }
    return isfinite(limit_s) ? limit_s : 0;
}

/* ---- one measure ---- */

/* Whether the confidence interval of worse − factor × better lies above 0. */
static bool exceeds_in_seeds(struct scope scope, enum version_id worse, const char *path, double factor)
{
    g_autoptr(GArray) excesses = g_array_new(FALSE, FALSE, sizeof(double));
    for (guint run = 0; run < scope.cells[worse]->results->len; run++) {
        double excess = scope_value(scope, worse, run, path) - factor * scope_value(scope, !worse, run, path);
        if (isfinite(excess))
            g_array_append_val(excesses, excess);
    }
    return statistics_mean((const double *)(void *)excesses->data, excesses->len, REPORT_CONFIDENCE).low > 0;
}

enum change_size { UNCHANGED, SMALL_CHANGE, CLEAR_CHANGE };

static enum change_size change_size_of(struct scope scope, enum version_id worse, const struct impact *impact)
{
    bool is_time = measure_unit_at(impact->path) == MEASURE_SECONDS;
    double growth = 1, least = is_time ? TIME_MIN_S : 0;
    if (!is_time)
        growth =
            fmax(scope_mean(scope, worse, "messages.attempted") / scope_mean(scope, !worse, "messages.attempted"), 1);
    if (g_str_equal(impact->path, "messages.duplicated")) { /* a failure can repeat the job of each worker */
        growth = fmax(growth, scope_workers(scope, worse) / scope_workers(scope, !worse));
        least = scope_workers(scope, worse);
    }
    double usual = growth * scope_mean(scope, !worse, impact->path), now = scope_mean(scope, worse, impact->path);
    if (!(now - usual > least && now > MATRIX_MATERIAL * usual) ||
        !exceeds_in_seeds(scope, worse, impact->path, growth))
        return UNCHANGED;
    bool is_within_limit = is_time && now - usual < LIMIT_SHARE_MIN * time_limit_s(scope.cells[CURRENT]->scenario);
    return now < CLEAR_RATIO * usual || is_within_limit ? SMALL_CHANGE : CLEAR_CHANGE;
}

static char *change_words(struct scope scope, const struct impact *impact)
{
    enum measure_unit unit = measure_unit_at(impact->path);
    g_autofree char *from = rounded_words(unit, scope_mean(scope, BASELINE, impact->path));
    g_autofree char *to = rounded_words(unit, scope_mean(scope, CURRENT, impact->path));
    bool names_queue = scope.queue != NULL && scope.cells[CURRENT]->scenario->queue_count > 1;
    return g_strdup_printf("%s%s%s %s -> %s", impact->words, names_queue ? " in " : "", names_queue ? scope.queue : "",
                           from, to);
}

/* ---- one row ---- */

/* The whole system comes first, because only its measures follow a job through a pipeline. */
static GArray *scopes_of(const struct experiment *const *cells)
{
    GArray *scopes = g_array_new(FALSE, FALSE, sizeof(struct scope));
    const struct scenario *current = cells[CURRENT]->scenario;
    for (uint32_t i = 0; i < current->queue_count; i++)
        if (queue_named(cells[BASELINE]->scenario, current->queues[i].name) != NULL)
            g_array_append_vals(scopes, &(struct scope){cells, current->queues[i].name}, 1);
    bool has_unroutable = false;
    for (uint32_t i = 0; i < current->producer_count; i++)
        has_unroutable |= current->producers[i].queue >= current->queue_count;
    if (scopes->len == current->queue_count && (current->has_pipelines || has_unroutable))
        g_array_prepend_vals(scopes, &(struct scope){cells, NULL}, 1);
    return scopes;
}

static bool finishes_dead_letters(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->queues[scenario->consumers[i].queue].receives_letters)
            return true;
    return false;
}

/* Moving failed jobs to a new dead-letter queue is an improvement. So is finishing them there, however late. */
static bool is_comparable(struct scope scope, const struct impact *impact)
{
    if (g_str_equal(impact->path, "latency.completion.max"))
        return finishes_dead_letters(scope.cells[BASELINE]->scenario) ==
               finishes_dead_letters(scope.cells[CURRENT]->scenario);
    return !g_str_equal(impact->path, "messages.dead_lettered") ||
           (scope.cells[BASELINE]->scenario->has_dead_letters && scope.cells[CURRENT]->scenario->has_dead_letters);
}

struct row_changes row_changes_find(const struct experiment *const *cells, enum version_id worse)
{
    g_autoptr(GArray) scopes = scopes_of(cells);
    g_autoptr(GPtrArray) small = g_ptr_array_new_with_free_func(g_free), clear = g_ptr_array_new_with_free_func(g_free);
    struct row_changes changes = {0};
    for (const struct impact *impact = impacts; impact < impacts + G_N_ELEMENTS(impacts); impact++) {
        enum change_size largest = UNCHANGED;
        struct scope where = {0};
        for (guint i = 0; i < scopes->len; i++) {
            struct scope scope = g_array_index(scopes, struct scope, i);
            enum change_size size = is_comparable(scope, impact) ? change_size_of(scope, worse, impact) : UNCHANGED;
            where = size > largest ? scope : where;
            largest = MAX(largest, size);
        }
        if (largest != UNCHANGED)
            g_ptr_array_add(largest == CLEAR_CHANGE ? clear : small, change_words(where, impact));
        changes.drops_work |= largest != UNCHANGED && impact->drops_work;
    }
    changes.small = small->len > 0 ? names_words(small, G_N_ELEMENTS(impacts)) : NULL;
    changes.clear = clear->len > 0 ? names_words(clear, G_N_ELEMENTS(impacts)) : NULL;
    return changes;
}

guint runs_with_harm(const struct experiment *const *cells, enum version_id version, const char *path)
{
    g_autoptr(GArray) scopes = scopes_of(cells);
    guint runs = 0;
    for (guint run = 0; run < cells[version]->results->len; run++) {
        bool has_harm = false;
        for (guint i = 0; i < scopes->len; i++)
            has_harm |= scope_value(g_array_index(scopes, struct scope, i), version, run, path) > 0;
        runs += has_harm;
    }
    return runs;
}
