/* `cluster.detector` as a list, in files, paths and variants. */
#include "models/base/units.h"
#include "tests/sim/scenario/loaded.h"

#define WITH(detector) "cluster: {detector: " detector "}\n" SMALLEST
#define THREE WITH("[{kind: monitor, action: suspect}, {timeout: 15s, misses: 4}, {kind: learned}]")

static void each_entry_has_its_own_defaults_also_after_explain(void **state)
{
    (void)state;
    struct scenario *first = loaded(THREE);
    g_autofree char *explained = scenario_explain(first, 1);
    struct scenario *again = loaded(explained);
    assert_non_null(strstr(explained, "mistake-rate: 1/h"));
    assert_int_equal(scenario_detector_count(again), 3);
    assert_true(scenario_detector(again, 0)->only_suspects);
    assert_false(scenario_detector(again, 1)->only_suspects);
    assert_true(scenario_detector(again, 2)->only_suspects);
    assert_memory_equal(first->further_detectors, again->further_detectors, sizeof first->further_detectors);
    scenario_free(first);
    scenario_free(again);
}

static void assert_changed(const struct scenario *scenario)
{
    assert_int_equal(scenario_detector_count(scenario), 3);
    assert_int_equal(scenario_detector(scenario, 0)->interval_ns, 100 * NS_PER_MS);
    assert_int_equal(scenario_detector(scenario, 1)->timeout_ns, 3 * NS_PER_S);
    assert_int_equal(scenario_detector(scenario, 1)->misses, 4);
    assert_int_equal(scenario_detector(scenario, 2)->interval_ns, NS_PER_S);
}

static void a_path_finds_its_entry_by_key_or_position(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded_with(THREE, (const char *[]){"cluster.detector.timeout=3s", "cluster.detector.3.interval=1s", NULL});
    assert_changed(scenario);
    scenario_free(scenario);
    assert_problems_with(THREE, (const char *[]){"cluster.detector.4.poll=1s", NULL},
                         "--set:1:18: there is no '4' in cluster.detector\n");
}

static void a_variant_changes_entries_and_a_kind_replaces_the_list(void **state)
{
    (void)state;
    static const char text[] = THREE "variants:\n"
                                     "  a: {cluster.detector.timeout: 3s, cluster.detector.3.interval: 1s}\n"
                                     "  b: {cluster.detector: {kind: phi}}\n";
    g_autoptr(GPtrArray) problems = NULL;
    g_autoptr(GPtrArray) all = scenario_load_all_bytes("a.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(all);
    assert_changed(all->pdata[1]);
    assert_int_equal(scenario_detector_count(all->pdata[2]), 1);
    assert_false(scenario_keeps_suspects(all->pdata[2]));
}

static void mistakes_are_named_with_their_place(void **state)
{
    (void)state;
    assert_problems(WITH("[]"), "1:21: list 1 to 4 detectors, or write {timeout: never} for none\n");
    assert_problems(WITH("[{}, {}, {}, {}, {}]"), "1:21: list 1 to 4 detectors, or write {timeout: never} for none\n");
    assert_problems(WITH("[{}, phi]"), "1:26: 'detector' needs keys and values, such as {key: value}\n");
    assert_problems(WITH("[{}, {poll: 1s}]"),
                    "1:27: 'poll' has no effect with 'kind: heartbeat': remove it, or set 'kind' to monitor\n");
    assert_problems(WITH("{kind: learned, action: close}"),
                    "1:45: 'kind: learned' needs the late heartbeats of an open connection: remove 'action', and list "
                    "a second detector that closes\n");
    assert_problems(WITH("{kind: learned, mistake-rate: 2/s}"),
                    "1:51: 'mistake-rate' allows more than one false suspicion in 10 heartbeats: lower it, or shorten "
                    "'interval'\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_entry_has_its_own_defaults_also_after_explain),
        cmocka_unit_test(a_path_finds_its_entry_by_key_or_position),
        cmocka_unit_test(a_variant_changes_entries_and_a_kind_replaces_the_list),
        cmocka_unit_test(mistakes_are_named_with_their_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
