/* The oracle and the measures decide the fates of messages independently, and must agree. So must a check and the runs
 * of its scenario. SEED and SEEDS in the environment choose other and more drawn scenarios. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "analysis/text/judgement.h"
#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/swarm.h"
#include "commands/study/trace/trace.h"
#include "models/base/host.h"
#include "models/base/units.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/yaml_tree.h"
#include "sim/world/blocks.h"

enum { EVENTS_MAX = 30000, STATES_MAX = 30000, RUNS = 20, UNSAMPLED = 1000 };

static const char *const paths[FATES] = {"messages.lost_total", "messages.lost_by_rule", "messages.lost",
                                         "messages.dropped",    "messages.duplicated",   "messages.failed"};

static uint64_t given(const char *name, uint64_t otherwise)
{
    return g_getenv(name) != NULL ? g_ascii_strtoull(g_getenv(name), NULL, 10) : otherwise;
}

static struct tree_node *tree_of(const char *text)
{
    struct problems problems;
    problems_init(&problems, "drawn");
    struct tree_node *tree = tree_read(text, strlen(text), (struct place){0}, &problems);
    problems_clear(&problems);
    return tree;
}

/* Replaces the drawn scenario by one with these sections. NULL: it cannot be checked then. */
static struct scenario *scenario_with(struct scenario *drawn, const char *check, const char *expect, const char *faults)
{
    struct tree_node *tree = tree_copy(drawn->source);
    tree_put(tree, "check", tree_of(check));
    tree_put(tree, "expect", tree_of(expect));
    if (faults != NULL)
        tree_put(tree, "faults", tree_of(faults));
    struct scenario *scenario = scenario_is_in_memory(drawn) ? NULL : tree_load("drawn", tree);
    tree_free(tree);
    scenario_free(drawn);
    return scenario;
}

static void scenario_print(const struct scenario *scenario)
{
    g_autofree char *source = scenario_source(scenario, scenario->seed);
    g_printerr("%s\n", source);
}

/* ---- one run, counted twice ---- */

struct onlooker { /* the oracle of a check, which watches a run */
    struct part_context context;
    struct oracle *oracle;
    uint64_t counts[FATES];
    int64_t busy_ns; /* a message has last moved */
    bool spoilt;
};

static struct verdict onlooker_observe(struct onlooker *onlooker, const struct observation *seen)
{
    struct verdict verdict;
    onlooker->spoilt |= !monitor_observe(&onlooker->context, onlooker->oracle, seen, &verdict);
    onlooker->spoilt |= properties_any(verdict.violated) || verdict.mismatch_count == VERDICT_MISMATCHES;
    for (uint32_t i = 0; i < FATES; i++)
        onlooker->counts[i] += verdict_mismatch(&verdict, PROPERTY_NONE_LOST + i, false).values[0];
    return verdict;
}

static void action_applied(void *context, int64_t time_ns, G_GNUC_UNUSED const struct action *action,
                           G_GNUC_UNUSED const struct world *world, const struct world_effects *effects)
{
    struct onlooker *onlooker = context;
    for (uint32_t i = 0; i < effects->observation_count && !onlooker->spoilt; i++) {
        onlooker_observe(onlooker, &effects->observations[i]);
        onlooker->busy_ns = effects->observations[i].message.sequence != 0 ? time_ns : onlooker->busy_ns;
    }
}

static bool run_ends(G_GNUC_UNUSED void *context, G_GNUC_UNUSED struct repetition *repetition)
{
    return false;
}

/* The oracle knows no offsets, so it can give the loss of a record another cause. Both can count a message again
 * that is rejected again, but not in the same cases. */
static bool counts_agree(const struct scenario *scenario, enum property fate, uint64_t measured, uint64_t announced)
{
    if (scenario->has_logs && (fate == PROPERTY_NONE_LOST_BY_RULE || fate == PROPERTY_NONE_VANISHED))
        return true;
    return fate == PROPERTY_NONE_DROPPED ? (measured > 0) == (announced > 0) : measured == announced;
}

/* Returns whether the counts differ. Only a run that comes to rest is like a quiet state. */
static bool counts_differ(const struct scenario *scenario, unsigned met[FATES])
{
    struct world_shape *of_run = shape_new(scenario, SHAPE_START), *of_check = shape_new(scenario, SHAPE_CHECK);
    struct onlooker onlooker = {.context.shape = of_check, .oracle = host_reserve(of_check->oracle_bytes)};
    struct repetition run = {.recorder = recorder_new(scenario, of_run->node_count, of_run->client_count),
                             .applied = action_applied,
                             .paused = run_ends,
                             .context = &onlooker,
                             .until_ns = NS_NEVER,
                             .events_max = EVENTS_MAX};
    g_free(repetition_run(&run, &(struct trace_source){of_run, .seed = scenario->seed}));
    bool differ = false;
    if (run.status == SIMULATOR_DONE && scenario->heal && !onlooker.spoilt &&
        onlooker.busy_ns < scenario->duration_ns + scenario->drain_ns / 2) {
        struct verdict last = onlooker_observe(&onlooker, &(struct observation){.kind = OBSERVE_QUIET});
        struct measures *measures = recorder_measures(run.recorder, &run.totals);
        for (uint32_t i = 0; i < FATES && !onlooker.spoilt && properties_has(last.exercised, PROPERTY_NONE_LOST); i++) {
            uint64_t measured = (uint64_t)measures_get(measures, paths[i]).value;
            met[i] += measured > 0;
            if (counts_agree(scenario, PROPERTY_NONE_LOST + i, measured, onlooker.counts[i]))
                continue;
            g_printerr("seed %lu: %s is %lu, and %lu for the oracle\n", scenario->seed, paths[i], measured,
                       onlooker.counts[i]);
            differ = true;
        }
        measures_free(measures);
    }
    recorder_free(run.recorder);
    host_release(onlooker.oracle, of_check->oracle_bytes);
    shape_free(of_run);
    shape_free(of_check);
    return differ;
}

static void the_oracle_and_the_measures_count_the_same_fates(G_GNUC_UNUSED void **state)
{
    struct tree_node *fixed = tree_of("{}");
    unsigned met[FATES] = {0}, wrong = 0;
    for (uint64_t first = given("SEED", 1), seed = first; seed - first < given("SEEDS", 100); seed++) {
        struct recipe recipe = recipe_of_seed(seed);
        struct scenario *scenario =
            scenario_with(swarm_generate(&(struct swarm){.fixed = fixed, .file = "drawn"}, &recipe), "{from: 1ms}",
                          "{messages.lost_total: 0, messages.lost_by_rule: 0, messages.lost: 0, messages.dropped: 0, "
                          "messages.duplicated: 0, messages.failed: 0}",
                          NULL);
        if (scenario != NULL && counts_differ(scenario, met)) {
            scenario_print(scenario);
            wrong++;
        }
        scenario_free(scenario);
    }
    tree_free(fixed);
    for (uint32_t i = 0; i < FATES; i++)
        print_message("%u runs with %s\n", met[i], paths[i]);
    assert_int_equal(wrong, 0);
    for (uint32_t i = 0; i < FATES; i++)
        assert_true(met[i] > 0);
}

static void a_processed_message_is_not_lost_in_a_dead_letter_cycle(G_GNUC_UNUSED void **state)
{
    g_autofree char *text = NULL;
    assert_true(g_file_get_contents("tests/commands/lab/check/cases/cycled-copy.yaml", &text, NULL, NULL));
    struct tree_node *tree = tree_of(text);
    struct scenario *scenario = tree_load("drawn", tree);
    unsigned met[FATES] = {0};
    assert_false(counts_differ(scenario, met));
    assert_int_equal(met[0], 1);
    scenario_free(scenario);
    tree_free(tree);
}

/* ---- a check and its runs ---- */

static bool search_passes(const struct scenario *scenario)
{
    struct small_check *check = small_check_run(scenario, STATES_MAX);
    if (check == NULL)
        return false;
    const struct check_trace *trace = small_check_trace(check);
    if (trace != NULL && !properties_has(check->checked.expected, trace->property)) {
        g_printerr("seed %lu: %s\n", scenario->seed, check->cause);
        scenario_print(scenario);
        fail();
    }
    checked_confirm(&check->checked, EVENTS_MAX);
    g_free(check->checked.sample.repro);
    g_autoptr(GArray) judged = checked_judgements(&check->checked);
    small_check_free(check);
    return judgements_rank(judged)->status == EXIT_HELD;
}

static bool some_run_has(const struct scenario *scenario, const char *path)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    bool has = false;
    for (uint64_t seed = 1; seed <= RUNS && !has; seed++) {
        struct run_result *run = run_one_bounded(shape, scenario->seed + UNSAMPLED + seed, EVENTS_MAX);
        has = run->failure == NULL && measures_get(run->measures, path).value > 0;
        run_result_free(run);
    }
    shape_free(shape);
    return has;
}

/* The runs use other seeds than the sample in checked_confirm(). */
static void no_run_has_a_fate_that_a_search_has_excluded(G_GNUC_UNUSED void **state)
{
    static const char *const faults[] = {"kill: random, restart: 300ms", "power-off: random, restart: 300ms",
                                         "disconnect: n1", "kill: consumer c1, restart: 1s",
                                         "stall: consumer c1, for: 3s"};
    struct tree_node *fixed = tree_of("{}");
    unsigned passed = 0, wrong = 0;
    for (uint64_t first = given("SEED", 1), seed = first; seed - first < given("SEEDS", 30); seed++) {
        const char *path = paths[seed % (FATES + 1) % FATES];
        g_autofree char *expect = g_strdup_printf("{%s: 0}", path);
        g_autofree char *fault = g_strdup_printf("[{at: uniform(100ms..1s), %s}]", faults[seed % G_N_ELEMENTS(faults)]);
        struct scenario *scenario =
            scenario_with(swarm_generate_check(&(struct swarm){.fixed = fixed, .file = "drawn"}, seed),
                          "{faults: 1, reorderings: 0, states: 30000}", expect, fault);
        bool passes = scenario != NULL && search_passes(scenario);
        passed += passes;
        if (passes && some_run_has(scenario, path)) {
            g_printerr("seed %lu: only a run has %s\n", seed, path);
            scenario_print(scenario);
            wrong++;
        }
        scenario_free(scenario);
    }
    tree_free(fixed);
    print_message("%u searches passed\n", passed);
    assert_int_equal(wrong, 0);
    assert_true(passed > 0);
}

/* ---- the tables ---- */

/* Whether the key above this place speaks for all keys in it. */
static bool place_is_declared(enum key_place place)
{
    for (const struct key *key = keys; key->name != NULL; key++)
        if (key->place == place && key->checked == CHECKED_AS_RUN)
            return false;
    return true;
}

static void each_key_and_fault_declares_how_a_check_treats_it(G_GNUC_UNUSED void **state)
{
    bool used[KEY_TREATMENTS] = {0};
    for (const struct key *key = keys; key->name != NULL; key++) {
        if (key->checked == CHECKED_AS_ABOVE && !place_is_declared(key->place))
            fail_msg("the key '%s' of %s needs `checked`", key->name, key_place_name(key->place));
        used[key->checked] = true;
    }
    for (enum key_treatment rule = GOAL_TTL; rule < KEY_TREATMENTS; rule++)
        assert_true(used[rule] && goal_remedy((struct check_goal){rule, 0}) != NULL);
    for (const struct fault_kind *const *kind = fault_kinds; *kind != NULL; kind++)
        if ((*kind)->checked == STANDS_UNDECLARED)
            fail_msg("the fault '%s' needs `checked`", (*kind)->keys[0].name);
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_oracle_and_the_measures_count_the_same_fates),
        cmocka_unit_test(a_processed_message_is_not_lost_in_a_dead_letter_cycle),
        cmocka_unit_test(no_run_has_a_fate_that_a_search_has_excluded),
        cmocka_unit_test(each_key_and_fault_declares_how_a_check_treats_it),
    };
    cmocka_set_test_filter(argc > 1 ? argv[1] : NULL);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
