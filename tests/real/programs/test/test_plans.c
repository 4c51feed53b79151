/* The plans of `crashq test`, from surveys that no program has made. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "models/base/units.h"
#include "real/programs/serve/serve.h"
#include "real/programs/test/internal.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define SEEDS 300
#define WORKER                                                                                                         \
    "{\"ended\": 123, \"exited\": false, \"survey\": {\"node\": 0, \"heartbeat\": 60, \"events\": 14, \"worked\": "    \
    "120,"                                                                                                             \
    "\"missing_queues\": [\"a: b.c\"], \"times\": {\"connected\": [0.1, 0.8], \"subscribed\": [0.2, 0.9],"             \
    "\"delivered\": [0.5, 1, 1.5, 2, 3, 4, 5, 60], \"acknowledged\": [0.6, 1.1, 1.6, 2.1, 3.1]}}}"

struct setting {
    struct request request;
    struct test_setup setup;
    struct traits traits;
};

static struct setting *setting_new(const char *set, const char *answer)
{
    static char *command[] = {"true", NULL};
    static const char *sets[2];
    struct setting *setting = g_new0(struct setting, 1);
    g_autofree char *problem = NULL;
    sets[0] = set;
    setting->request.input = (struct input_options){.files = g_ptr_array_new(), .sets = sets};
    setting->setup = (struct test_setup){
        .request = &setting->request, .command = command, .serving = g_ptr_array_new_with_free_func(g_free)};
    assert_int_equal(test_setup_load(&setting->setup), EXIT_HELD);
    traits_init(&setting->traits);
    setting->traits.answer = stored_json_parse(answer, &problem);
    assert_non_null(setting->traits.answer);
    needs_meet(&setting->traits, &setting->setup);
    traits_measure(&setting->traits);
    return setting;
}

static void setting_free(struct setting *setting)
{
    traits_clear(&setting->traits);
    test_setup_clear(&setting->setup);
    g_ptr_array_unref(setting->request.input.files);
    g_free(setting);
}

/* As a run does, from the text. */
static struct scenario *plan_loaded(const struct setting *setting, const struct plan *plan)
{
    struct tree_node *tree = plan_scenario(&setting->setup, &setting->traits, plan);
    g_autofree char *yaml = tree_yaml(tree);
    struct problems problems;
    const char *none[] = {NULL};
    int status;
    problems_init(&problems, "plan");
    tree_free(tree);
    tree = tree_read(yaml, strlen(yaml), (struct place){0, 1, 1}, &problems);
    problems_clear(&problems);
    struct scenario *scenario =
        serve_inspect(&(struct serve_options){.request.input.files = setting->request.input.files,
                                              .logins = {.users = none, .hosts = none},
                                              .tree = tree},
                      &status);
    tree_free(tree);
    if (scenario == NULL)
        fail_msg("this scenario does not load:\n%s", yaml);
    return scenario;
}

static void each_plan_is_a_scenario_that_outlasts_its_faults(void **state)
{
    (void)state;
    static const char *const sets[] = {NULL, "cluster.nodes=1", "cluster.nodes=[x, y]", "profile=none"};
    for (size_t i = 0; i < G_N_ELEMENTS(sets); i++) {
        struct setting *setting = setting_new(sets[i], WORKER);
        g_autoptr(GArray) plans = plans_standard(&setting->setup, &setting->traits);
        for (uint64_t seed = 0; seed < SEEDS / 5; seed++)
            g_array_append_vals(plans, (struct plan[]){plan_generate(&setting->setup, &setting->traits, seed)}, 1);
        for (guint at = 0; at < plans->len; at++) {
            const struct plan *plan = &g_array_index(plans, struct plan, at);
            struct scenario *scenario = plan_loaded(setting, plan);
            int64_t end_ns = plan->faults[0].moment.time_ns;
            for (uint32_t fault = 0; fault < plan->count; fault++)
                end_ns += plan->faults[fault].moment.after_ns + plan->faults[fault].length_ns;
            assert_int_equal(scenario->fault_count > 0, plan->count > 0);
            assert_true(scenario->duration_ns > end_ns + 10 * NS_PER_S);
            assert_string_equal(scenario->queues[0].name, "a: b.c");
            assert_int_equal(scenario->queues[0].quorum, plan->quorum);
            assert_int_equal(scenario->queues[0].first, plan->apart);
            scenario_free(scenario);
        }
        setting_free(setting);
    }
}

static void no_first_fault_occurs_during_the_start_up(void **state)
{
    (void)state;
    struct setting *setting = setting_new(NULL, WORKER);
    assert_string_equal(setting->traits.usual.event, "delivered");
    assert_int_equal(setting->traits.usual.nth, 4);
    assert_int_equal(setting->traits.working.after_ns, 50 * NS_PER_MS);
    assert_int_equal(setting->traits.acknowledged.time_ns, 2100 * NS_PER_MS);
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct plan plan = plan_generate(&setting->setup, &setting->traits, seed);
        assert_in_range(plan.faults[0].moment.time_ns, 900 * NS_PER_MS, 5 * NS_PER_S);
        for (uint32_t i = 0; i < plan.count; i++)
            assert_true(plan.count == 1 || !fault_ends_program(&plan.faults[i]));
    }
    setting_free(setting);
}

static void the_search_has_second_faults_and_silences_around_the_heartbeat(void **state)
{
    (void)state;
    struct setting *setting = setting_new(NULL, WORKER);
    guint in_recovery = 0, by_heartbeats[4] = {0};
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct plan plan = plan_generate(&setting->setup, &setting->traits, seed);
        in_recovery += plan.count > 1 && g_str_equal(plan.faults[1].moment.event, "reconnected");
        by_heartbeats[plan.faults[0].length_ns / (60 * NS_PER_S)]++;
    }
    assert_in_range(in_recovery, SEEDS / 5, SEEDS / 2);
    for (size_t i = 0; i < G_N_ELEMENTS(by_heartbeats); i++)
        assert_int_not_equal(by_heartbeats[i], 0);
    setting_free(setting);
}

static void all_simplifications_leave_one_short_fault(void **state)
{
    (void)state;
    struct setting *setting = setting_new(NULL, WORKER);
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        struct plan plan = plan_generate(&setting->setup, &setting->traits, seed);
        for (guint step = 0; plan_simplify(&setting->traits, &plan, step, &plan);)
            step++;
        assert_int_equal(plan.count, 1);
        assert_int_equal(plan.apart, plan.faults[0].aim == AIM_HOME);
        assert_int_equal(plan.faults[0].moment.after_ns, 0);
        assert_true(plan.faults[0].length_ns <= 2 * NS_PER_S);
    }
    setting_free(setting);
}

static void a_simplification_drops_each_fault_that_the_last_one_does_not_need(void **state)
{
    (void)state;
    struct setting *setting = setting_new(NULL, WORKER);
    struct plan plan = {.count = 3,
                        .faults = {{"disconnect", .moment = {.event = "published", .nth = 3}},
                                   {"disconnect", .moment = {.event = "reconnected", .nth = 1}},
                                   {"power-off", AIM_NODE, NS_PER_S, .moment = {.event = "reconnected", .nth = 2}}}};
    for (uint32_t needed = 2; needed > 0; needed--) {
        struct plan simpler;
        for (guint step = 0; plan_simplify(&setting->traits, &plan, step, &simpler); step++)
            if (simpler.count >= needed && g_str_equal(simpler.faults[simpler.count - 1].action, "power-off"))
                plan = simpler;
        assert_int_equal(plan.count, needed);
        assert_true(needed == 2 ? plan.faults[1].moment.nth == 1
                                : !g_str_equal(plan.faults[0].moment.event, "reconnected"));
    }
    setting_free(setting);
}

static void only_a_program_that_has_ended_by_itself_must_end(void **state)
{
    (void)state;
    static const char *const endings[] = {"\"exited\": false, \"drained\": true", "\"exited\": true, \"drained\": true",
                                          "\"exited\": true, \"drained\": false"};
    for (size_t i = 0; i < G_N_ELEMENTS(endings); i++) {
        g_autofree char *answer = g_strdup_printf("{%s, \"ended\": 100, \"survey\": {\"node\": 0, \"heartbeat\": 0, "
                                                  "\"events\": 1, \"worked\": 1, \"times\": {\"published\": [1]}}}",
                                                  endings[i]);
        struct setting *setting = setting_new(NULL, answer);
        struct plan plan = plan_generate(&setting->setup, &setting->traits, 1);
        struct scenario *scenario = plan_loaded(setting, &plan);
        assert_int_equal(scenario->program.must_end, i == 2);
        assert_true(i != 2 || scenario->duration_ns > 200 * NS_PER_S);
        scenario_free(scenario);
        setting_free(setting);
    }
}

static guint feeds_for(const char *supplied, const char *starved)
{
    g_autofree char *answer =
        g_strdup_printf("{\"ended\": 9, \"survey\": {\"node\": 0, \"heartbeat\": 0, \"events\": 1, \"worked\": 1, "
                        "\"supplied\": [%s], \"starved\": [{\"queue\": \"%s\"}]}}",
                        supplied, starved);
    struct setting *setting = setting_new(NULL, answer);
    guint count = setting->traits.feeds->len;
    setting_free(setting);
    return count;
}

static void only_a_queue_for_work_that_nobody_sends_is_fed(void **state)
{
    (void)state;
    assert_int_equal(feeds_for("", "default"), 1);
    assert_int_equal(feeds_for("\"celeryev.7\"", "celery"), 1);
    assert_int_equal(feeds_for("\"maths\"", "maths.one"), 0);
    assert_int_equal(feeds_for("", "default.DQ"), 0);
    assert_int_equal(feeds_for("", "prod:maths_fanout_0123456789abcdef0123456789abcdef"), 0);
    assert_int_equal(feeds_for("", "reply_requests"), 1);
}

static void some_runs_of_the_search_have_slow_links(void **state)
{
    (void)state;
    struct setting *setting = setting_new(NULL, WORKER);
    guint slow = 0;
    for (uint64_t seed = 0; seed < SEEDS / 5; seed++) {
        struct plan plan = plan_generate(&setting->setup, &setting->traits, seed);
        struct scenario *scenario = plan_loaded(setting, &plan);
        slow += variate_mean(&scenario->latency) >= 10 * NS_PER_MS;
        scenario_free(scenario);
    }
    assert_in_range(slow, SEEDS / 25, SEEDS / 8);
    setting_free(setting);
}

static void only_the_long_standard_failures_have_a_thin_feed(void **state)
{
    (void)state;
    struct setting *setting =
        setting_new(NULL, "{\"ended\": 9, \"survey\": {\"node\": 0, \"heartbeat\": 0, \"events\": 1, "
                          "\"worked\": 1, \"missing_queues\": [\"q\"], \"starved\": [{\"queue\": \"q\"}]}}");
    assert_true(needs_meet(&setting->traits, &setting->setup));
    g_autoptr(GArray) plans = plans_standard(&setting->setup, &setting->traits);
    for (guint i = 0; i < plans->len; i++) {
        const struct plan *plan = &g_array_index(plans, struct plan, i);
        struct scenario *scenario = plan_loaded(setting, plan);
        assert_int_equal(variate_mean(&scenario->producers[0].interval) > NS_PER_S,
                         plan->faults[0].length_ns >= 60 * NS_PER_S || plan->soak_ns > 0 ||
                             g_str_equal(plan->name, "silent-connection"));
        assert_true(plan->soak_ns == 0 || scenario->duration_ns >= 600 * NS_PER_S);
        scenario_free(scenario);
    }
    setting_free(setting);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_plan_is_a_scenario_that_outlasts_its_faults),
        cmocka_unit_test(no_first_fault_occurs_during_the_start_up),
        cmocka_unit_test(the_search_has_second_faults_and_silences_around_the_heartbeat),
        cmocka_unit_test(all_simplifications_leave_one_short_fault),
        cmocka_unit_test(a_simplification_drops_each_fault_that_the_last_one_does_not_need),
        cmocka_unit_test(only_a_program_that_has_ended_by_itself_must_end),
        cmocka_unit_test(only_a_queue_for_work_that_nobody_sends_is_fed),
        cmocka_unit_test(some_runs_of_the_search_have_slow_links),
        cmocka_unit_test(only_the_long_standard_failures_have_a_thin_feed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
