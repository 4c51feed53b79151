/* Faults that overlap on one node or client. The network is slow, so that a shutdown takes about 200 ms. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"

/* Runs until this time, and returns whether n1 is up. No CHECK and no property may fail. */
static bool runs_with(const char *faults, int64_t until_ns)
{
    g_autofree char *yaml = g_strdup_printf("{duration: 2s, drain: {for: 3s}, cluster: {nodes: 3, routing: forward},"
                                            " network: {latency: 50ms}, queues: {q: {replication: quorum}},"
                                            " producers: {p: {queue: q, rate: 5/s}}, consumers: {c: {queue: q}},"
                                            " faults: [%s]}",
                                            faults);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("pair", yaml, strlen(yaml), NULL, &problems);
    if (scenario == NULL)
        fail_msg("%s: %s", faults, ((const struct scenario_problem *)problems->pdata[0])->message);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct simulator *sim = simulator_new(shape, &(struct simulator_options){.seed = 1});
    if (simulator_run(sim, until_ns, 0) > SIMULATOR_DONE || properties_any(simulator_totals(sim)->violated))
        fail_msg("%s: %s", faults, simulator_check(sim) != NULL ? simulator_check(sim)->fact : "violated or full");
    bool up = world_actor_up(simulator_world(sim), 0);
    simulator_free(sim);
    shape_free(shape);
    scenario_free(scenario);
    return up;
}

struct span {
    int at_ms, length_ms; /* length 0: until the end of the load phase */
};

/* False: the kind cannot hit this target. */
static bool fault_append(GString *text, const struct fault_kind *kind, enum fault_targets target, struct span span)
{
    const char *name = target == FAULT_NODES ? "n1" : target == FAULT_PRODUCERS ? "producer p" : "consumer c";
    if (kind->checked == STANDS_PROMOTION) /* it needs a standby; the swarm pairs it with the other faults */
        return false;
    if (kind->part != NULL || (kind->targets != 0 && (kind->targets & target) == 0))
        return false;
    g_string_append_printf(text, "{at: %dms, %s: ", span.at_ms, kind->keys[0].name);
    if (kind->scope == FAULT_OF_GROUPS)
        g_string_append_printf(text, "[[%s], [n2, n3]]", name);
    else if (kind->impairs)
        g_string_append_printf(text, "%s, of: %s", kind->keys[0].shape == KEY_SHARE ? "10%" : "90ms", name);
    else
        g_string_append_printf(text, "%s%s", name, kind->scope == FAULT_OF_LINK ? " <-> n2" : "");
    if (kind->needs_key)
        g_string_append_printf(text, ", %s: %s", kind->keys[1].name, kind->keys[1].shape == KEY_NUMBER ? "5" : "90ms");
    if (kind->ends_with != NULL && span.length_ms > 0)
        g_string_append_printf(text, ", %s: %dms", kind->ends_with, span.length_ms);
    g_string_append(text, "}, ");
    return true;
}

static void all_pairs_run(struct span first, struct span second)
{
    unsigned pairs = 0;
    for (unsigned target = FAULT_NODES; target <= FAULT_CONSUMERS; target *= 2)
        for (size_t one = 0; fault_kinds[one] != NULL; one++)
            for (size_t other = 0; fault_kinds[other] != NULL; other++) {
                g_autoptr(GString) text = g_string_new(NULL);
                if (!fault_append(text, fault_kinds[one], target, first) ||
                    !fault_append(text, fault_kinds[other], target, second))
                    continue;
                if (!runs_with(text->str, NS_NEVER))
                    fail_msg("%s: n1 is still down", text->str);
                pairs++;
            }
    assert_true(pairs >= 12 * 12 + 7 * 7 + 10 * 10);
}

static void every_pair_runs_whichever_fault_ends_first(void **state)
{
    (void)state;
    all_pairs_run((struct span){1000, 30}, (struct span){1010, 500});
    all_pairs_run((struct span){1000, 500}, (struct span){1010, 30});
    all_pairs_run((struct span){1000, 30}, (struct span){1000, 30});
}

static void every_pair_runs_at_the_end_of_the_load_phase(void **state)
{
    (void)state;
    all_pairs_run((struct span){1000, 0}, (struct span){1010, 0});
    all_pairs_run((struct span){1000, 30}, (struct span){1010, 0});
    all_pairs_run((struct span){1980, 20}, (struct span){1990, 500});
}

static void a_node_that_dies_during_its_shutdown_is_down_until_both_faults_end(void **state)
{
    const char *faults = "{at: 1s, stop: n1, restart: 300ms}, {at: 1010ms, power-off: n1, restart: 800ms}";
    (void)state;
    assert_false(runs_with(faults, 1809 * NS_PER_MS));
    assert_true(runs_with(faults, 1811 * NS_PER_MS));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_pair_runs_whichever_fault_ends_first),
        cmocka_unit_test(every_pair_runs_at_the_end_of_the_load_phase),
        cmocka_unit_test(a_node_that_dies_during_its_shutdown_is_down_until_both_faults_end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
