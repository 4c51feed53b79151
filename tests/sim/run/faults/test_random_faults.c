/* The random faults `failures` and `chaos`: their times, actions and targets over several days. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>
#include <string.h>

#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"

#define TARGETS_MAX 100000

struct struck { /* one target of a fault */
    int64_t begin_ns, end_ns;
    char action[16];
    uint32_t actor, other;
};

struct days {
    const struct scenario *scenario;
    struct struck struck[TARGETS_MAX];
    uint32_t count;
};

static void days_event(void *context, const struct history_event *event)
{
    struct days *record = context;
    if (event->kind == HISTORY_FAULT_BEGINS) {
        assert_true(record->count < TARGETS_MAX);
        struct struck *struck = &record->struck[record->count++];
        *struck = (struct struck){.begin_ns = event->time_ns, .end_ns = NS_NEVER, .actor = event->actor};
        struck->other = event->value;
        const char *name = record->scenario->faults[event->fault].name;
        g_strlcpy(struck->action, strrchr(name, ' ') + 1, sizeof struck->action);
    }
    for (uint32_t i = record->count; event->kind == HISTORY_FAULT_ENDS && i-- > 0;)
        if (record->struck[i].actor == event->actor) {
            record->struck[i].end_ns = event->time_ns;
            return;
        }
}

static struct days *days_of(const char *text, uint64_t seed)
{
    struct days *record = g_new0(struct days, 1);
    GPtrArray *problems;
    struct scenario *scenario = scenario_load_bytes("days.yaml", text, strlen(text), NULL, &problems);
    if (scenario == NULL)
        print_error("%s\n", ((struct scenario_problem *)problems->pdata[0])->message);
    assert_non_null(scenario);
    record->scenario = scenario;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct simulator *sim =
        simulator_new(shape, &(struct simulator_options){.seed = seed, .sink = days_event, .sink_context = record});
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    simulator_free(sim);
    shape_free(shape);
    scenario_free(scenario);
    g_ptr_array_unref(problems);
    return record;
}

/* Runs some days with one message on `nodes` nodes. */
static struct days *days_run(uint32_t days, const char *fault, uint32_t nodes, uint64_t seed)
{
    g_autofree char *text = g_strdup_printf("duration: %ud\ncluster: {nodes: %u, client-detector: {timeout: never}}\n"
                                            "measures: {window: 1m}\nqueues: {q: {}}\n"
                                            "producers: {p: {queue: q, every: 1s, messages: 1}}\n"
                                            "faults: [%s]\n",
                                            days, nodes, fault);
    return days_of(text, seed);
}

static struct days *run_long(const char *fault, uint32_t nodes)
{
    return days_run(3, fault, nodes, 1);
}

static uint32_t times(const struct days *record, const char *action)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < record->count; i++)
        count += strcmp(record->struck[i].action, action) == 0;
    return count;
}

/* ---- failures ---- */

static void failures_have_the_given_mean_times(void **state)
{
    (void)state;
    struct days *record = run_long("{failures: {of: n1, mtbf: 18m, mttr: 6m}}", 1);
    int64_t down_ns = 0;
    uint32_t soon = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        down_ns += record->struck[i].end_ns - record->struck[i].begin_ns;
        soon += i > 0 && record->struck[i].begin_ns - record->struck[i - 1].end_ns < 9 * 60 * NS_PER_S;
    }
    assert_in_range(soon * 100 / record->count, 28, 50); /* 39 % of exponential times are below half of the mean */
    assert_in_range(record->count, 150, 210);            /* 180 expected, standard deviation 11 */
    assert_in_range(down_ns / (360 * NS_PER_S), 140, 220);
    g_free(record);
}

static void another_node_does_not_change_the_failures_of_the_first(void **state)
{
    (void)state;
    struct days *alone = run_long("{failures: {mtbf: 2h, mttr: 6m}}", 1),
                *both = run_long("{failures: {mtbf: 2h, mttr: 6m}}", 2);
    uint32_t first = 0;
    for (uint32_t i = 0; i < both->count; i++)
        if (both->struck[i].actor == 0) {
            assert_int_equal(both->struck[i].begin_ns, alone->struck[first].begin_ns);
            assert_int_equal(both->struck[i].end_ns, alone->struck[first].end_ns);
            first++;
        }
    assert_int_equal(first, alone->count);
    assert_true(first > 10 && both->count > first + 10);
    g_free(alone);
    g_free(both);
}

static void a_repaired_target_works_for_the_whole_time_until_its_next_failure(void **state)
{
    (void)state;
    struct days *record = run_long("{failures: {of: n1, mtbf: uniform(30m..36m), mttr: uniform(42m..48m)}}", 1);
    for (uint32_t i = 1; i < record->count; i++)
        assert_in_range(record->struck[i].begin_ns - record->struck[i - 1].end_ns, 1800 * NS_PER_S, 2160 * NS_PER_S);
    assert_in_range(record->count, 54, 57);
    g_free(record);
}

static void a_rack_fails_and_returns_as_one_at_its_own_rate(void **state)
{
    (void)state;
    struct days *record = run_long("{failures: {of: [n1, n3], together: true, mtbf: 18m, mttr: 6m}}", 3);
    assert_in_range(record->count / 2, 150, 210);
    for (const struct struck *pair = record->struck; pair < record->struck + record->count; pair += 2) {
        assert_int_equal(pair[0].actor, 0);
        assert_int_equal(pair[1].actor, 2);
        assert_int_equal(pair[0].begin_ns, pair[1].begin_ns);
        assert_int_equal(pair[0].end_ns, pair[1].end_ns);
    }
    g_free(record);
}

static void each_link_fails_at_the_given_rate(void **state)
{
    (void)state;
    struct days *record = run_long("{failures: {kind: cut, of: all <-> producer p, mtbf: 18m, mttr: 6m}}", 2);
    uint32_t first = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        assert_int_equal(record->struck[i].other, 2);
        first += record->struck[i].actor == 0;
    }
    assert_in_range(first, 150, 210);
    assert_in_range(record->count - first, 150, 210);
    g_free(record);
}

/* ---- chaos ---- */

static void chaos_is_quiet_after_each_fault(void **state)
{
    (void)state;
    struct days *record = run_long("{chaos: {rate: 20/h, duration: 2m, quiet: 1m, keep-majority: false}}", 3);
    for (uint32_t i = 1; i < record->count; i++) {
        const struct struck *one = &record->struck[i], *last = one - 1;
        if (one->begin_ns != last->begin_ns)
            assert_true(one->begin_ns >= last->end_ns + 60 * NS_PER_S);
    }
    assert_true(record->count > 500);
    g_free(record);
}

static void chaos_draws_actions_by_their_weights(void **state)
{
    (void)state;
    struct days *record = run_long("{chaos: {weights: {kill: 2, pause: 1}, rate: 20/h, duration: 6s, quiet: 0s}}", 3);
    assert_int_equal(times(record, "kill") + times(record, "pause"), record->count);
    assert_in_range(record->count, 1320, 1530); /* 1,416 expected */
    assert_in_range(times(record, "kill") * 100 / record->count, 62, 71);
    g_free(record);
}

static uint32_t most_together(const struct days *record)
{
    uint32_t most = 0, together = 0;
    for (uint32_t i = 0; i < record->count; i++) {
        together = i > 0 && record->struck[i].begin_ns == record->struck[i - 1].begin_ns ? together + 1 : 1;
        most = MAX(most, together);
    }
    return most;
}

static void chaos_can_keep_a_majority(void **state)
{
    (void)state;
    struct days *keeps = run_long("{chaos: {weights: {kill: 1}, rate: 20/h}}", 5);
    struct days *any = run_long("{chaos: {weights: {kill: 1}, rate: 20/h, keep-majority: false}}", 5);
    assert_int_equal(most_together(keeps), 2);
    assert_int_equal(most_together(any), 5);
    g_free(keeps);
    g_free(any);
}

static void chaos_that_keeps_a_majority_waits_for_the_end_of_other_faults(void **state)
{
    (void)state;
    struct days *record =
        run_long("{name: 'of hand', at: 1h, pause: n1, for: 70h}, {chaos: {weights: {kill: 1}, rate: 20/h}}", 3);
    uint32_t during = 0;
    for (uint32_t i = 0; i < record->count; i++)
        during += record->struck[i].begin_ns / NS_PER_S > 3600 && record->struck[i].begin_ns / NS_PER_S < 71 * 3600;
    assert_int_equal(during, 0);
    assert_in_range(record->count, 20, 60);
    g_free(record);
}

static void chaos_that_keeps_a_majority_waits_for_nodes_that_boot(void **state)
{
    (void)state;
    struct days *record =
        days_of("duration: 3d\ncluster: {nodes: 3, boot-time: 1h, client-detector: {timeout: never}}\n"
                "measures: {window: 1m}\nqueues: {q: {}}\n"
                "producers: {p: {queue: q, every: 1s, messages: 1}}\n"
                "faults: [{chaos: {weights: {kill: 1}, rate: 20/h, duration: 1m}}]\n",
                1);
    for (uint32_t i = 1; i < record->count; i++)
        assert_true(record->struck[i].begin_ns >= record->struck[i - 1].end_ns + 3600 * NS_PER_S);
    assert_in_range(record->count, 50, 72);
    g_free(record);
}

static void each_seed_of_a_swarm_omits_other_actions(void **state)
{
    (void)state;
    uint32_t kills = 0, pauses = 0, both = 0;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct days *record = days_run(1, "{chaos: {weights: {kill: 1, pause: 1}, rate: 20/h, swarm: true}}", 3, seed);
        bool kill = times(record, "kill") > 0, pause = times(record, "pause") > 0;
        kills += kill;
        pauses += pause;
        both += kill && pause;
        g_free(record);
    }
    assert_in_range(kills, 10, 30);
    assert_in_range(pauses, 10, 30);
    assert_in_range(both, 3, 20);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(failures_have_the_given_mean_times),
        cmocka_unit_test(another_node_does_not_change_the_failures_of_the_first),
        cmocka_unit_test(a_repaired_target_works_for_the_whole_time_until_its_next_failure),
        cmocka_unit_test(a_rack_fails_and_returns_as_one_at_its_own_rate),
        cmocka_unit_test(each_link_fails_at_the_given_rate),
        cmocka_unit_test(chaos_is_quiet_after_each_fault),
        cmocka_unit_test(chaos_draws_actions_by_their_weights),
        cmocka_unit_test(chaos_can_keep_a_majority),
        cmocka_unit_test(chaos_that_keeps_a_majority_waits_for_the_end_of_other_faults),
        cmocka_unit_test(chaos_that_keeps_a_majority_waits_for_nodes_that_boot),
        cmocka_unit_test(each_seed_of_a_swarm_omits_other_actions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
