/* Runs the model checker on a small random scenario of `crashq hunt --swarm`, up to a number of states. If it finds a
 * counterexample (trace), small_check_reduce() shrinks the scenario and stores the result. */
#include "commands/lab/search/internal.h"

#include "analysis/result/result.h"
#include "commands/lab/replay/replay.h"
#include "sim/scenario/load.h"

/* Some worlds never rest, for example with a dead letter that circles. The search then follows one endless schedule,
 * whose states grow, and never reaches a fault. */
#define DEPTH_MAX 1000

struct search {
    struct small_check *check;
    guint64 states, states_max;
};

static void state_count(void *context, G_GNUC_UNUSED struct digest fingerprint)
{
    ((struct search *)context)->states++;
}

static const char *search_stop(void *context)
{
    const struct search *search = context;
    search->check->interrupted = cli_interrupted();
    if (search->check->interrupted)
        return "interruption";
    bool enough = search->states > search->states_max || search->check->checked.result.depth > DEPTH_MAX;
    return enough ? "the limit of the hunt" : NULL;
}

static void search_run(struct search *search)
{
    struct checked *checked = &search->check->checked;
    const struct check_options options = {
        .start = checked->start,
        .expected = checked->expected,
        .expected_without_faults = properties_without_faults(checked->scenario),
        .visited = checked->scenario->check.states_max > search->states_max ? state_count : NULL,
        .stop = search_stop,
        .context = search,
    };
    check_run(checked->shape, &options, &checked->result);
}

const struct check_trace *small_check_trace(const struct small_check *check)
{
    const struct check_result *result = &check->checked.result;
    return result->verdict == CHECK_VIOLATION ? &result->traces[result->trace_count - 1] : NULL;
}

static char *cause_of_trace(const struct check_trace *trace)
{
    if (trace == NULL)
        return NULL;
    if (trace->property == PROPERTY_COUNT)
        return g_strdup_printf("the check '%s' failed (%s:%d)" HUNT_IN_CHECKER, trace->fact, trace->file, trace->line);
    return g_strconcat(trace_name(trace), " broken" HUNT_IN_CHECKER, NULL);
}

struct small_check *small_check_run(const struct scenario *scenario, guint64 states_max)
{
    struct small_check *check = g_new0(struct small_check, 1);
    struct checked *checked = &check->checked;
    checked->scenario = scenario;
    checked->shape = shape_new(scenario, SHAPE_CHECK);
    checked->expected = properties_expected(scenario);
    if (!shape_can_be_checked(checked->shape) || check_unsupported(checked->shape) != NULL ||
        !check_start(scenario, &checked->start, &checked->broken_before)) {
        small_check_free(check);
        return NULL;
    }
    search_run(&(struct search){.check = check, .states_max = states_max});
    check->cause = cause_of_trace(small_check_trace(check));
    return check;
}

void small_check_free(struct small_check *check)
{
    if (check == NULL)
        return;
    check_result_clear(&check->checked.result);
    if (check->checked.start != NULL)
        world_snapshot_free(check->checked.start);
    shape_free((struct world_shape *)(guintptr)check->checked.shape);
    g_free(check->cause);
    g_free(check);
}

gboolean small_check_reduce(const struct scenario *scenario, const struct tree_node *fixed, guint jobs,
                            const struct output_options *output)
{
    struct tree_node *tree = shrink_checked(scenario, fixed, jobs, output->quiet);
    struct scenario *shorter = tree != NULL ? tree_load(scenario->file, tree) : NULL;
    struct small_check *check = shorter != NULL ? small_check_run(shorter, SMALL_CHECK_STATES_MAX) : NULL;
    gboolean good = check == NULL || check->interrupted || checked_write(&check->checked, output, output->out);
    small_check_free(check);
    scenario_free(shorter);
    tree_free(tree);
    return good;
}
