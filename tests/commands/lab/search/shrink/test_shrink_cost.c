/* The number of events that a reduction simulates. Unlike its time, this number is the same on every machine. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>
#include <string.h>

#include "commands/lab/search/internal.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"

/* The first job is dropped soon after the fault begins, but only the time after its end shows the storm. */
static const char storm[] = "duration: 6m\n"
                            "drain: {for: 0s}\n"
                            "dependencies: {db: {concurrency: 1, service: 200ms}}\n"
                            "queues: {jobs: {}}\n"
                            "producers: {web: {queue: jobs, every: 300ms}}\n"
                            "consumers:\n"
                            "  worker: {queue: jobs, count: 10, prefetch: 1, calls: db, job-timeout: 1s,\n"
                            "           job-retry: {attempts: 4, backoff: 100ms..100ms}}\n"
                            "faults: [{at: 1m, slow-cpu: dependency db, factor: 8, for: 30s}]\n"
                            "expect: {messages.dropped: 0}\n";

static void a_failure_that_shows_late_is_reduced_with_few_events(G_GNUC_UNUSED void **state)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("storm.yaml", storm, strlen(storm), NULL, &problems);
    struct shrunk *shrunk = shrink_run(scenario, 1, SHRINK_KEEP_DESIGN, 1, TRUE);
    struct scenario *small = tree_load(scenario->file, shrunk->tree);
    assert_true(shrunk->failure.in_storm);
    assert_in_range(shrunk->events, 1, 1000000);
    assert_in_range(small->duration_ns, 1, 30 * NS_PER_S);
    scenario_free(small);
    shrunk_free(shrunk);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_failure_that_shows_late_is_reduced_with_few_events),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
