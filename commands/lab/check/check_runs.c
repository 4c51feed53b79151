/* Cross-checks `crashq check` with a few simulations when the model checker has found no lost message. Unlike the
 * checker, they have a clock and the whole load. They are short and ignore Ctrl-C, because a result without them could
 * be stored as passed. */
#include "analysis/measures/expect.h"
#include "commands/lab/check/losses.h"
#include "commands/study/experiment/experiment.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/value.h"
#include "sim/scenario/yaml_tree.h"

enum { RUNS = 20, STRUCK_RUNS = 40, EVENTS = 1000000 }; /* at most; the events of all runs of one kind together */

/* Whether a run has a loss that the search would count, or fails an expectation that the search tests. A run that a
 * limit has ended still has its messages on their way, so its expectations say nothing. */
static bool result_loses(const struct world_shape *shape, const struct run_result *result)
{
    if (result->totals.breaches[PROPERTY_DURABILITY] > 0 && loss_is_permitted(shape))
        return true;
    if (result->failure != NULL)
        return false;
    const struct measures *runs[] = {result->measures};
    g_autoptr(GArray) judged = expect_judge(shape->scenario, runs, &result->seed, 1);
    for (guint i = 0; i < judged->len; i++) {
        const struct expectation_result *one = &g_array_index(judged, struct expectation_result, i);
        if (one->verdict == OUTCOME_FAILED && expectation_is_checked(shape->scenario, one->expectation))
            return true;
    }
    return false;
}

static bool run_loses(const struct scenario *scenario, guint64 seed, guint64 *events_left)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct run_result *result = run_one_bounded(shape, seed, *events_left);
    bool loses = result_loses(shape, result);
    *events_left -= MIN(*events_left, result->totals.events);
    run_result_free(result);
    shape_free(shape);
    return loses;
}

static void own_faults_try(struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    guint64 left = EVENTS;
    for (guint64 seed = scenario->seed; seed - scenario->seed < RUNS && left > 0; seed++)
        if (run_loses(scenario, seed, &left)) {
            g_snprintf(checked->losing_run, sizeof checked->losing_run, "--seed %" G_GUINT64_FORMAT, seed);
            return;
        }
}

/* The scenario with this fault in place of its own; NULL: it is not valid then. */
static struct scenario *scenario_struck(const struct scenario *scenario, const char *at, const char *action)
{
    struct tree_node *root = tree_copy(scenario->tree);
    struct tree_node *list = tree_collection(TREE_LIST, root->at), *fault = tree_collection(TREE_MAP, root->at);
    tree_put(fault, "at", tree_text(at, root->at));
    tree_put(fault, action, tree_text("random", root->at));
    g_ptr_array_add(list->items, fault);
    tree_put(root, "faults", list);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *struck = scenario_load_bare(scenario->file, root, NULL, &problems);
    tree_free(root);
    return struck;
}

/* Each run has one crash that the bounds allow. Its time halves the gaps between the earlier ones. */
static void single_faults_try(struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    guint64 left = EVENTS;
    for (guint run = 1; run <= STRUCK_RUNS && left > 0 && checked->losing_run[0] == '\0'; run++) {
        guint gaps = 1U << g_bit_storage(run);
        int64_t at_ns = scenario->duration_ns / gaps * (2 * run + 1 - gaps);
        g_autofree char *at = duration_text(at_ns - at_ns % NS_PER_MS);
        bool power = scenario->check.power_offs > 0 && (scenario->check.kills == 0 || run % 2 == 0);
        const char *action = power ? "power-off" : "kill";
        struct scenario *struck = scenario_struck(scenario, at, action);
        if (struck != NULL && run_loses(struck, scenario->seed + run, &left))
            g_snprintf(checked->losing_run, sizeof checked->losing_run,
                       "--seed %" G_GUINT64_FORMAT " --set 'faults=[{at: %s, %s: random}]'", scenario->seed + run, at,
                       action);
        scenario_free(struck);
    }
}

void checked_compare_runs(struct checked *checked)
{
    const struct scenario *scenario = checked->scenario;
    bool asked = false;
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        asked |= expectation_is_checked(scenario, &scenario->expectations[i]);
    if (!asked || checked->result.verdict == CHECK_VIOLATION || scenario->broker.name != NULL)
        return;
    own_faults_try(checked);
    bool crashes = (scenario->check.kills > 0 || scenario->check.power_offs > 0) && faults_covered(checked) > 0;
    if (crashes && scenario->check.from != CHECK_FROM_RUN && loss_is_permitted(checked->shape))
        single_faults_try(checked);
}
