/* How far recorded cases cover a scenario. The cases are made up, so new recordings do not change these tests. */
#include "sim/scenario/profiles/recordings.h"
#include "tests/sim/scenario/scenario_equal.h"

#define REAL_RETRY "retry: {wait: before-attempt}" /* as a profile would supply it */
#define SCENARIO                                                                                                       \
    "duration: 10s\ncluster: {nodes: 3}\nqueues: {q: {}}\n"                                                            \
    "producers: {p: {queue: q, connect: n2, every: 100ms, " REAL_RETRY "}}\n"                                          \
    "consumers: {c: {queue: q, connect: n2, " REAL_RETRY "}}\nfaults: [{name: f, at: 1s, kill: n1, restart: 3s}]\n"
#define KILL "kill of the queue's node"
#define COMMON                                                                                                         \
    "\ncluster.detector.kind=heartbeat"                                                                                \
    "\nqueues=2\nmessages per second=100\nbacklog=0\nproducers per queue=1\nproducers.*.every=100ms"                   \
    "\nproducers.*.connect=a node without a fault\nconsumers.*.connect=a node without a fault"
#define PLAIN COMMON "\ncluster.nodes=3\nconsumers per queue=1\nfaults.kill.restart=3s"
#define CASE(words, values) .replication = "none", .faults = (words), .facts = (values)
#define DUPLICATES .differences = {{.figure = "duplicates"}}
#define SETS(...) ((const char *[]){__VA_ARGS__, NULL})

/* `outside`: the texts of the coverage, joined by "; ". */
static void assert_coverage(const struct recorded_case *cases, const char *const *sets, const char *outside,
                            guint caveats)
{
    struct scenario *scenario = loaded_with(SCENARIO, sets);
    g_autoptr(GPtrArray) all = g_ptr_array_new(), texts = g_ptr_array_new();
    for (; cases->facts != NULL; cases++)
        g_ptr_array_add(all, (void *)cases);
    struct facts facts;
    struct coverage coverage;
    facts_init(&facts, scenario, scenario->tree, 0);
    coverage_init(&coverage);
    coverage_add(&coverage, all, &facts, 0);
    g_ptr_array_extend(texts, coverage.outside, NULL, NULL);
    g_ptr_array_extend(texts, coverage.unset, NULL, NULL);
    g_ptr_array_add(texts, NULL);
    g_autofree char *found = g_strjoinv("; ", (char **)texts->pdata);
    assert_string_equal(found, outside);
    assert_int_equal(coverage.caveats->len, caveats);
    coverage_clear(&coverage);
    facts_clear(&facts);
    scenario_free(scenario);
}

static void a_value_needs_a_lower_and_a_higher_recorded_one(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {
        {CASE(KILL, PLAIN)}, {CASE(KILL, PLAIN "\nconsumers.*.prefetch=10\nfaults.kill.restart=9s")}, {0}};
    assert_coverage(cases, SETS("consumers.c.prefetch=50", "faults.f.restart=9000ms"), "", 0);
    assert_coverage(cases, SETS("consumers.c.prefetch=9"), "consumers.*.prefetch: 9", 0);
    assert_coverage(cases, SETS("consumers.c.prefetch=101"), "consumers.*.prefetch: 101", 0);
    assert_coverage(cases, SETS("consumers.c.prefetch=unlimited"), "consumers.*.prefetch: unlimited", 0);
    assert_coverage(cases, SETS("faults.f.restart=uniform(3s..12s)"), "faults.kill.restart: uniform(3s..12s)", 0);
}

static void a_default_that_no_recording_has_is_outside(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {{CASE(KILL, PLAIN "\nconsumers.*.prefetch=10")},
                                                 {CASE(KILL, COMMON "\ncluster.nodes=3\nconsumers per queue=0")},
                                                 {0}};
    assert_coverage(cases, NULL, "consumers.*.prefetch: 100", 0);
}

static void three_and_five_nodes_do_not_cover_four(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {{CASE(KILL, PLAIN "\ncluster.nodes=5")}, {0}};
    assert_coverage(cases, SETS("cluster.nodes=5"), "", 0);
    assert_coverage(cases, SETS("cluster.nodes=4"), "cluster.nodes: 4", 0);
}

static void a_value_counts_only_with_the_faults_of_its_recording(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {
        {CASE(KILL, PLAIN)}, {CASE("pause of the queue's node", PLAIN "\nproducers.*.retry.timeout=3s")}, {0}};
    assert_coverage(cases, SETS("producers.p.retry.timeout=3s"), "producers.*.retry.timeout: 3s", 0);
}

static void two_recorded_values_can_make_a_backlog_that_is_outside(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {
        {CASE(KILL, PLAIN "\nconsumers.*.service=50ms")}, {CASE(KILL, PLAIN "\nproducers.*.every=10ms")}, {0}};
    assert_coverage(cases, SETS("consumers.c.service=50ms", "producers.p.every=10ms"), "backlog: 800", 0);
}

static void faults_need_the_same_roles_and_order(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {
        {CASE(KILL, PLAIN)}, {CASE(KILL ", then " KILL, PLAIN "\nfaults.distance=4s")}, {0}};
    assert_coverage(cases, SETS("faults.f.kill=leader of q"), "", 0);
    assert_coverage(cases, SETS("faults.f.kill=n3"), "'kill of another node' with replication: none", 0);
    assert_coverage(cases, SETS("faults=[{at: 5s, kill: n1, restart: 3s}, {at: 1s, kill: n1, restart: 3s}]"), "", 0);
    assert_coverage(cases, SETS("faults=[{at: 2s, kill: n3, restart: 3s}, {at: 1s, kill: n1, restart: 3s}]"),
                    "'" KILL ", meanwhile kill of another node' with replication: none; faults.distance: 1s", 0);
}

static void an_active_queue_has_no_leader(G_GNUC_UNUSED void **state)
{
    struct scenario *scenario = loaded_with(SCENARIO, SETS("queues.q.replication=active", "consumers.c.dedupe={}"));
    struct facts facts;
    facts_init(&facts, scenario, scenario->tree, 0);
    assert_string_equal(facts.faults, "kill of 1 of 3 replicas");
    facts_clear(&facts);
    scenario_free(scenario);
}

static void a_difference_is_a_caveat_unless_an_agreeing_case_is_nearer(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {
        {CASE(KILL, PLAIN)}, {CASE(KILL, PLAIN "\nproducers.*.retry.timeout=2s"), DUPLICATES}, {0}};
    assert_coverage(cases, NULL, "", 0);
    assert_coverage(cases, SETS("producers.p.retry.timeout=8s"), "", 0);
    assert_coverage(cases, SETS("producers.p.retry.timeout=3s"), "", 1);
    assert_coverage(cases, SETS("producers.p.retry.timeout=2s", "faults.f.kill=n3"),
                    "'kill of another node' with replication: none", 0);
}

static void an_equal_case_that_agrees_does_not_refute_a_difference(G_GNUC_UNUSED void **state)
{
    static const struct recorded_case cases[] = {{CASE(KILL, PLAIN)}, {CASE(KILL, PLAIN), DUPLICATES}, {0}};
    assert_coverage(cases, NULL, "", 1);
}

static void an_overloaded_recording_is_a_caveat_for_losses_but_not_for_the_delivery_outage(G_GNUC_UNUSED void **state)
{
    struct recorded_case cases[] = {{CASE(KILL, "\nbacklog=800\ncluster.nodes=3")}, {0}};
    struct scenario *scenario = loaded_with(SCENARIO, NULL);
    struct facts facts;
    struct coverage coverage;
    g_autoptr(GPtrArray) all = g_ptr_array_new();
    cases->differences[0] = (struct recorded_difference){.figure = "an outage", .is_delivery_outage = true};
    cases->differences[1] = (struct recorded_difference){.figure = "messages lost between confirm and delivery"};
    g_ptr_array_add(all, cases);
    facts_init(&facts, scenario, scenario->tree, 0);
    coverage_init(&coverage);
    coverage_add(&coverage, all, &facts, 0);
    assert_int_equal(coverage.caveats->len, 1);
    assert_ptr_equal(g_array_index(coverage.caveats, struct recorded_caveat, 0).difference, &cases->differences[1]);
    coverage_clear(&coverage);
    facts_clear(&facts);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_value_needs_a_lower_and_a_higher_recorded_one),
        cmocka_unit_test(a_default_that_no_recording_has_is_outside),
        cmocka_unit_test(three_and_five_nodes_do_not_cover_four),
        cmocka_unit_test(a_value_counts_only_with_the_faults_of_its_recording),
        cmocka_unit_test(two_recorded_values_can_make_a_backlog_that_is_outside),
        cmocka_unit_test(faults_need_the_same_roles_and_order),
        cmocka_unit_test(an_active_queue_has_no_leader),
        cmocka_unit_test(a_difference_is_a_caveat_unless_an_agreeing_case_is_nearer),
        cmocka_unit_test(an_equal_case_that_agrees_does_not_refute_a_difference),
        cmocka_unit_test(an_overloaded_recording_is_a_caveat_for_losses_but_not_for_the_delivery_outage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
