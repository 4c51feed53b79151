/* The cause of a failure: the broken property or expectation, and the decisive fault. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>
#include <string.h>

#include "commands/lab/search/search.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

struct tried {
    struct scenario *scenario;
    struct world_shape *shape;
    struct run_result *result;
};

#define ONE_NODE "queues: {q: {fsync: never}}"
#define THREE_NODES "cluster: {nodes: 3}\nqueues: {q: {replication: passive}}"

static struct tried try_on(const char *cluster, const char *producers, const char *faults, const char *expect)
{
    g_autofree char *text = g_strdup_printf("duration: 2s\n%s\nproducers: {%s}\n"
                                            "consumers: {c: {queue: q, service: 300ms, prefetch: 1}}\n"
                                            "faults: [%s]\nexpect: {%s}\n",
                                            cluster, producers, faults, expect);
    g_autoptr(GPtrArray) problems = NULL;
    struct tried tried = {.scenario = scenario_load_bytes("failure.yaml", text, strlen(text), NULL, &problems)};
    if (tried.scenario == NULL)
        print_error("%s\n", ((struct scenario_problem *)problems->pdata[0])->message);
    assert_non_null(tried.scenario);
    int64_t cut_ns;
    tried.shape = shape_new(tried.scenario, SHAPE_RUN);
    tried.result = run_one(tried.shape, 1, FALSE, &cut_ns);
    return tried;
}

/* Runs one node without fsync and with a slow consumer, so that a power loss loses messages. */
static struct tried try(const char *producers, const char *faults, const char *expect)
{
    return try_on(ONE_NODE, producers, faults, expect);
}

static void tried_free(struct tried *tried)
{
    run_result_free(tried->result);
    shape_free(tried->shape);
    scenario_free(tried->scenario);
}

/* Frees the run. */
static void assert_cause_of(struct tried tried, const char *cause)
{
    struct failure failure;
    assert_true(failure_find(tried.shape, tried.result, TRUE, &failure));
    g_autofree char *text = failure_text(&failure);
    assert_string_equal(text, cause);
    failure_clear(&failure);
    tried_free(&tried);
}

static void assert_cause(const char *producers, const char *faults, const char *expect, const char *cause)
{
    assert_cause_of(try(producers, faults, expect), cause);
}

#define PRODUCER "p: {queue: q, rate: 100/s}"
#define OUTAGE "{at: 1s, power-off: n1, restart: 100ms}"

static void the_last_fault_before_the_loss_is_decisive(void **state)
{
    (void)state;
    assert_cause(PRODUCER, "{at: 500ms, kill: n1, restart: 100ms}, " OUTAGE ", {at: 1500ms, pause: n1, for: 1ms}",
                 "lost: 0", "lost = 0 failed after power-off");
}

static void a_fault_of_a_node_counts_more_than_one_of_a_client(void **state)
{
    (void)state;
    assert_cause(PRODUCER, "{at: 400ms, stall: consumer c}, {at: 500ms, pause: n1, for: 10ms}",
                 "messages.consumed: 1000", "messages.consumed = 1000 failed after pause");
    assert_cause(PRODUCER, "{at: 500ms, pause: n1, for: 10ms}, {at: 600ms, stall: consumer c}",
                 "messages.consumed: 1000", "messages.consumed = 1000 failed after pause");
    assert_cause(PRODUCER, "{at: 600ms, stall: consumer c}", "messages.consumed: 1000",
                 "messages.consumed = 1000 failed after stall");
}

static void a_failure_needs_no_fault(void **state)
{
    (void)state;
    assert_cause("p: {routing-key: nowhere, rate: 100/s}", "", "lost: 0", "lost = 0 failed without a fault");
}

static void a_random_cut_is_called_the_partition_that_a_short_scenario_has(void **state)
{
    (void)state;
    assert_cause_of(try_on(THREE_NODES, PRODUCER,
                           "{chaos: {weights: {cut: 1}, rate: 20/s, duration: 50ms, quiet: 1ms}}",
                           "messages.consumed: 1000"),
                    "messages.consumed = 1000 failed after partition");
}

static void a_finding_is_a_cause_if_nothing_else_broke(void **state)
{
    (void)state;
    assert_cause(PRODUCER, OUTAGE, "", "durability broken after power-off");
    struct tried tried = try(PRODUCER, OUTAGE, "");
    struct failure failure;
    assert_false(failure_find(tried.shape, tried.result, FALSE, &failure));
    tried_free(&tried);
}

static void messages_that_are_lost_in_another_way_have_another_cause(void **state)
{
    (void)state;
    struct tried outage = try(PRODUCER, OUTAGE, "lost: 0"),
                 nowhere = try("p: {routing-key: nowhere, rate: 100/s}", "", "lost: 0");
    struct failure failure;
    int64_t broke_ns;
    assert_true(failure_find(outage.shape, outage.result, FALSE, &failure));
    assert_true(failure_repeats(&failure, outage.shape, outage.result, &broke_ns));
    assert_in_range(broke_ns, NS_PER_S, NS_PER_S + 200 * NS_PER_MS);
    assert_false(failure_repeats(&failure, nowhere.shape, nowhere.result, &broke_ns));
    failure_clear(&failure);
    tried_free(&outage);
    tried_free(&nowhere);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_last_fault_before_the_loss_is_decisive),
        cmocka_unit_test(a_fault_of_a_node_counts_more_than_one_of_a_client),
        cmocka_unit_test(a_failure_needs_no_fault),
        cmocka_unit_test(a_random_cut_is_called_the_partition_that_a_short_scenario_has),
        cmocka_unit_test(a_finding_is_a_cause_if_nothing_else_broke),
        cmocka_unit_test(messages_that_are_lost_in_another_way_have_another_cause),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
