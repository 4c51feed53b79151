/* The timeline of a run: the window in which each event is counted. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>

#include "analysis/measures/measures.h"
#include "analysis/measures/series/timeline.h"
#include "models/base/units.h"

static const struct fault_kind kind = {.scope = FAULT_OF_ACTORS}, groups = {.scope = FAULT_OF_GROUPS},
                               links = {.scope = FAULT_OF_LINK};
static struct scenario_fault faults[] = {
    {.name = (char[]){"kill"}, .kind = &kind}, {.name = (char[]){"hold"}, .kind = &kind}};
static struct scenario_node nodes[] = {{(char[]){"n1"}}, {(char[]){"n2"}}, {(char[]){"n3"}}};
static struct scenario_producer producers[] = {{.name = (char[]){"web"}, .count = 2}};
static struct scenario_consumer consumers[] = {{.name = (char[]){"worker"}, .count = 6}};
static const struct scenario scenario = {.window_ns = NS_PER_S,
                                         .duration_ns = 3 * NS_PER_S,
                                         .nodes = nodes,
                                         .node_count = 3,
                                         .producers = producers,
                                         .producer_count = 1,
                                         .consumers = consumers,
                                         .consumer_count = 1,
                                         .faults = faults,
                                         .fault_count = 2};

/* Two windows with events, one without, and half a window at the end. */
static char *told(bool spans)
{
    struct timeline *timeline = timeline_new(&scenario);
    GArray *rows, *list;
    for (int64_t i = 1; i <= 100; i++) {
        timeline_offered(timeline, i * NS_PER_MS);
        timeline_confirmed(timeline, i * NS_PER_MS, (101 - i) * NS_PER_MS);
    }
    timeline_waiting(timeline, 900 * NS_PER_MS, 7);
    timeline_fault(timeline, 950 * NS_PER_MS, 1, true);
    timeline_target(timeline, 1, (struct fault_target){5, 5});
    timeline_target(timeline, 1, (struct fault_target){6, 6});
    timeline_target(timeline, 1, (struct fault_target){5, 5});
    timeline_fault(timeline, 1200 * NS_PER_MS, 0, true);
    timeline_target(timeline, 0, (struct fault_target){1, 1});
    timeline_consumed(timeline, 1500 * NS_PER_MS, 1400 * NS_PER_MS);
    timeline_consumed(timeline, 1550 * NS_PER_MS, 20 * NS_PER_MS);
    timeline_fault(timeline, 1600 * NS_PER_MS, 1, false);
    timeline_delivered(timeline, 1700 * NS_PER_MS);
    timeline_mark(timeline, 1750 * NS_PER_MS, MARK_ELECTION);
    timeline_mark(timeline, 3250 * NS_PER_MS, MARK_REJECTED);
    timeline_mark(timeline, 90 * NS_PER_MS, MARK_LOST); /* in a window that is closed */
    timeline_mark(timeline, 80 * NS_PER_MS, MARK_LOST);
    timeline_mark(timeline, 70 * NS_PER_MS, MARK_LOST_TOTAL);
    g_autoptr(GArray) publish = g_array_new(FALSE, FALSE, sizeof(struct outage));
    g_autoptr(GArray) delivery = g_array_new(FALSE, FALSE, sizeof(struct outage));
    struct outage outages[] = {{.start_ns = 1000 * NS_PER_MS, .end_ns = 1250 * NS_PER_MS},
                               {.start_ns = 1500 * NS_PER_MS, .end_ns = 3000 * NS_PER_MS}};
    g_array_append_vals(delivery, outages, 2);
    timeline_end(timeline, 3500 * NS_PER_MS, &rows, &list);
    GString *text = g_string_new(NULL);
    if (spans)
        faults_csv(text, "v", &scenario, list);
    else
        timeline_csv(text, "v", &scenario, rows, (const GArray *[]){publish, delivery, publish},
                     (const GArray *[]){delivery, publish, delivery});
    g_array_unref(rows);
    g_array_unref(list);
    timeline_free(timeline);
    return g_string_free(text, FALSE);
}

static void each_thing_counts_in_the_window_in_which_it_happened(void **state)
{
    (void)state;
    g_autofree char *text = told(false);
    assert_string_equal(text, "v,0,100,100,0,0.05,0.099,7,hold,0,2,0.08,0,,0,,0,,,,1,0.07,,,,,,\n"
                              "v,1,0,0,2,,,7,kill hold,1,0,,0,,0,,1,1.75,,1..1.25 1.5..3,0,,0.02,1.4,1..1.25 1.5..3,,,"
                              "1..1.25 1.5..3\n"
                              "v,2,0,0,0,,,7,kill,0,0,,0,,0,,0,,,,0,,,,,,,\n"
                              "v,3,0,0,0,,,7,kill,0,0,,0,,1,3.25,0,,,,0,,,,,,,\n");
}

static void a_fault_spans_from_its_beginning_to_its_end_or_the_runs(void **state)
{
    (void)state;
    g_autofree char *text = told(true);
    assert_string_equal(text, "v,hold,0.95,1.6,worker.1 worker.2\nv,kill,1.2,3.5,n2\n");
}

static void assert_targets(const struct fault_kind *of, const struct fault_target *targets, uint32_t count,
                           const char *expected)
{
    struct fault_span span = {.target_count = count};
    for (uint32_t i = 0; i < count; i++)
        span.targets[i] = targets[i];
    faults[0].kind = of;
    g_autoptr(GString) text = g_string_new(NULL);
    fault_targets_text(text, &scenario, &span, ", ");
    faults[0].kind = &kind;
    assert_string_equal(text->str, expected);
}

#define ASSERT_TARGETS(of, expected, ...)                                                                              \
    assert_targets(of, (const struct fault_target[]){__VA_ARGS__},                                                     \
                   sizeof((const struct fault_target[]){__VA_ARGS__}) / sizeof(struct fault_target), expected)

static void the_targets_of_a_fault_are_named(void **state)
{
    (void)state;
    ASSERT_TARGETS(&kind, "n3, web.2, worker.1", {2, 2}, {4, 4}, {5, 5});
    ASSERT_TARGETS(&kind, "worker.1, worker.2, worker.3, worker.4 and 2 more", {5, 5}, {6, 6}, {7, 7}, {8, 8}, {9, 9},
                   {10, 10});
    ASSERT_TARGETS(&kind, "worker.1, worker.2, worker.3, worker.4, worker.5", {5, 5}, {6, 6}, {7, 7}, {8, 8}, {9, 9});
    ASSERT_TARGETS(&links, "n1 <-> n3", {0, 2});
    ASSERT_TARGETS(&groups, "n1, n3 | n2", {0, 1}, {1, 2}, {1, 3}); /* web.1 is in the group of n1 and n3 */
    ASSERT_TARGETS(&groups, "n1 <-> web.1", {0, 3});                /* without connections between nodes */
}

static void a_long_run_has_rows_of_several_windows(void **state)
{
    (void)state;
    struct scenario long_scenario = scenario;
    long_scenario.duration_ns = 24999 * NS_PER_S;
    assert_int_equal(timeline_row_ns(&scenario), NS_PER_S);
    assert_int_equal(timeline_row_ns(&long_scenario), 3 * NS_PER_S);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_thing_counts_in_the_window_in_which_it_happened),
        cmocka_unit_test(a_fault_spans_from_its_beginning_to_its_end_or_the_runs),
        cmocka_unit_test(the_targets_of_a_fault_are_named),
        cmocka_unit_test(a_long_run_has_rows_of_several_windows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
