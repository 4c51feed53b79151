/* See limiting.h. */
#include "commands/study/explain/causes/limiting.h"

#include <math.h>

#include "analysis/result/json.h"
#include "analysis/text/score_rows.h"
#include "commands/study/explain/explain.h"
#include "sim/run/limits.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/yaml/path_patterns.h"

enum {
    RERUNS_MAX = 2,      /* of one experiment */
    EXPERIMENTS_MAX = 3, /* of one command */
};

/* How long a limit held work back, as shares of the load phase. */
#define SELDOM 0.02   /* anything less is not worth a rerun */
#define SOMETIMES 0.1 /* ... in a comparison or a sweep, which explains less than a single run */
#define OFTEN 0.25

/* A limit explains a measure if it held work back long enough, and less than this share remains without it. A median
 * varies less than the other measures, but a rare delay seldom decides it. */
static const struct {
    enum score_id row;
    double held_least, remaining;
} explained[] = {
    {SCORE_CONFIRM_MEDIAN, OFTEN, 0.75},  {SCORE_END_TO_END_MEDIAN, OFTEN, 0.75}, {SCORE_PUBLISH_OUTAGE, SELDOM, 0.5},
    {SCORE_DELIVERY_OUTAGE, SELDOM, 0.5}, {SCORE_CONFIRM_P99, SELDOM, 0.5},       {SCORE_END_TO_END_P99, SELDOM, 0.5},
};

/* ---- how long ---- */

static double held_share(const struct scenario *scenario, const struct run_result *run, guint limit)
{
    return (double)run->totals.held_ns[limit] / (double)(scenario->duration_ns - scenario->warm_up_ns);
}

/* Of the real limits that are not in the bits of `tried`, the one that held work back longest. LIMITS: none did for
 * long enough. */
static guint busiest_limit(const struct scenario *scenario, const struct run_result *run, guint tried)
{
    guint found = LIMITS;
    for (guint limit = 0; limit < LIMITS; limit++)
        if (limit_rows[limit].lifted != NULL && !(tried >> limit & 1) && held_share(scenario, run, limit) >= SELDOM &&
            (found == LIMITS || run->totals.held_ns[limit] > run->totals.held_ns[found]))
            found = limit;
    return found;
}

static double busiest_share(const struct experiment *experiment)
{
    const struct run_result *run = experiment_telling_run(experiment);
    guint limit = busiest_limit(experiment->scenario, run, 0);
    return limit < LIMITS ? held_share(experiment->scenario, run, limit) : 0;
}

/* ---- real limits ---- */

/* The arguments of --set that lift a limit. The producers of a closed loop have no `max-in-flight`. */
static char **lifting_sets(struct trials *trials, const struct limit_row *row)
{
    g_autoptr(GArray) settings = settings_of(trials_tree(trials));
    GPtrArray *sets = g_ptr_array_new();
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        if (g_str_equal(one->key->name, row->name) && tree_get(one->map, "closed-loop") == NULL)
            g_ptr_array_add(sets, g_strconcat(one->path, "=", row->lifted, NULL));
    }
    guint64 room = OPERATIONS_OF_NODE_MAX / scenario_queue_total(trials->scenario); /* the queues share it */
    if (g_str_equal(row->name, "cluster.sizes.operations") && room < g_ascii_strtoull(row->lifted, NULL, 10))
        g_ptr_array_add(sets, g_strdup_printf("%s=%" G_GUINT64_FORMAT, row->name, room));
    else if (path_matches(row->name, "cluster.**"))
        g_ptr_array_add(sets, g_strconcat(row->name, "=", row->lifted, NULL));
    g_ptr_array_add(sets, NULL);
    return (char **)g_ptr_array_free(sets, FALSE);
}

/* The first row of the scorecard that is clearly better in the second run; NULL: none is. If the limit seldom held work
 * back, a gain that far exceeds that time is a side effect, such as an election with another outcome. */
static const char *improved_measure(const struct scenario *scenario, const struct run_result *run,
                                    const struct run_result *lifted, guint limit)
{
    double held = held_share(scenario, run, limit);
    double gain_most_s = held >= OFTEN ? INFINITY : 2 * in_seconds(run->totals.held_ns[limit]);
    for (size_t i = 0; i < G_N_ELEMENTS(explained); i++) {
        const char *path = score_rows[explained[i].row].path;
        double with = result_value(run, path), without = result_value(lifted, path);
        if (held >= explained[i].held_least && without < explained[i].remaining * with && with - without <= gain_most_s)
            return path;
    }
    return NULL;
}

struct limiting limiting_find(struct trials *trials, const struct experiment *experiment)
{
    const struct run_result *run = experiment_telling_run(experiment);
    struct limiting none = {.searched = true};
    for (guint reruns = 0, tried = 0; reruns < RERUNS_MAX; reruns++) {
        guint limit = busiest_limit(experiment->scenario, run, tried);
        if (limit == LIMITS || experiment->scenario->guest != NULL || run->failure != NULL)
            break;
        tried |= 1U << limit;
        g_auto(GStrv) sets = lifting_sets(trials, &limit_rows[limit]);
        const struct run_result *lifted =
            trial_measure(trials, (struct trial_spec){.like = run, .sets = sets, .required = true});
        const char *measure = lifted != NULL ? improved_measure(experiment->scenario, run, lifted, limit) : NULL;
        if (measure != NULL)
            return (struct limiting){&limit_rows[limit],
                                     measure,
                                     run->seed,
                                     result_value(run, measure),
                                     result_value(lifted, measure),
                                     lifted,
                                     .searched = true};
        bool did_not_fit = lifted == NULL && trials->multiple > 0 && trials->cut_short;
        if (did_not_fit && held_share(experiment->scenario, run, limit) >= OFTEN)
            none.untested |= 1U << limit;
    }
    return none;
}

void experiment_find_limit(struct experiment *experiment)
{
    struct explanation *explanation = explanation_open(experiment);
    if (!explanation->limiting.searched)
        explanation->limiting = limiting_find(&explanation->trials, experiment);
}

static gint most_held_first(gconstpointer a, gconstpointer b)
{
    double one = busiest_share(*(struct experiment *const *)a), other = busiest_share(*(struct experiment *const *)b);
    return one > other ? -1 : one < other;
}

void experiments_find_limits(const GPtrArray *experiments)
{
    g_autoptr(GPtrArray) order = g_ptr_array_new();
    for (guint i = 0; i < experiments->len; i++)
        if (((const struct experiment *)experiments->pdata[i])->results->len > 0)
            g_ptr_array_add(order, experiments->pdata[i]);
    g_ptr_array_sort(order, most_held_first);
    for (guint i = 0; i < MIN(order->len, EXPERIMENTS_MAX) && busiest_share(order->pdata[i]) >= SOMETIMES; i++)
        experiment_find_limit(order->pdata[i]);
}

/* ---- result.json ---- */

static void explanation_json(struct json *json, const struct limiting *limiting)
{
    json_open(json, "explains", '{');
    json_unsigned(json, "seed", limiting->seed);
    json_string(json, "measure", limiting->measure);
    json_number(json, "value", limiting->with);
    json_number(json, "without", limiting->without);
    json_close(json, '}');
}

static bool scan_skips_partitions(const struct scenario *scenario)
{
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (queue_partitions(&scenario->queues[queue]) > PARTITIONS_SCANNED)
            return !scenario_is_real(scenario);
    return false;
}

void limits_json(struct json *json, const struct experiment *experiment)
{
    bool any = false;
    for (guint limit = 0; limit < LIMITS; limit++) {
        const struct limit_row *row = &limit_rows[limit];
        double held_s = experiment_held_s(experiment, limit);
        if (held_s == 0)
            continue;
        if (!any)
            json_open(json, "limits", '[');
        any = true;
        json_open(json, NULL, '{');
        json_string(json, row->lifted != NULL ? "key" : "artefact", row->name);
        json_number(json, "held", held_s);
        if (explanation_of(experiment)->limiting.row == row)
            explanation_json(json, &explanation_of(experiment)->limiting);
        if (explanation_of(experiment)->limiting.untested >> limit & 1)
            json_bool(json, "untested", true);
        json_close(json, '}');
    }
    if (any)
        json_close(json, ']');
    if (scan_skips_partitions(experiment->scenario))
        json_unsigned(json, "partitions_scanned", PARTITIONS_SCANNED);
}
