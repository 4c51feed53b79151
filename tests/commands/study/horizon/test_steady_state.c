/* Systems with so many messages that they first get a short pilot run. It must not hide a slow return to the steady
 * state, or an overload. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>
#include <math.h>
#include <string.h>

#include "commands/study/horizon/internal.h"
#include "sim/scenario/load.h"

static const char busy[] = "horizon: 1y\n"
                           "queues: {jobs: {}}\n"
                           "producers: {web: {queue: jobs, rate: 300/s}}\n"
                           "consumers: {worker: {queue: jobs, prefetch: 100, service: exponential(1ms)}}\n"
                           "faults: [{failures: {mtbf: 30d, mttr: 1m, kind: kill}}]\n";

/* INFINITY: it has no steady state. */
static double mixing_s(const char *set)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario =
        scenario_load_bytes("busy.yaml", busy, strlen(busy), (const char *[]){set, NULL}, &problems);
    assert_non_null(scenario);
    struct design design = design_of(scenario);
    steady_state_find(&design, 1);
    double found_s = design.overloaded ? INFINITY : design.mixing_s;
    design_clear(&design);
    scenario_free(scenario);
    return found_s;
}

static void workers_with_spare_time_forget_their_start_at_once(G_GNUC_UNUSED void **state)
{
    double found_s = mixing_s(NULL);
    assert_true(found_s > 0 && found_s < 1);
}

/* An M/M/1 queue at 97 % load has a correlation time of (1 + load) / (service rate * (1 - load)^2), which is 7 s. */
static void busy_workers_need_several_correlation_times(G_GNUC_UNUSED void **state)
{
    double found_s = mixing_s("consumers.worker.service=exponential(3233us)");
    assert_true(found_s > 14 && isfinite(found_s));
}

/* The service times alone do not show it: each job also waits for the network, because the prefetch is 1. */
static void a_hidden_overload_has_no_steady_state(G_GNUC_UNUSED void **state)
{
    assert_true(isinf(mixing_s("consumers.worker={queue: jobs, prefetch: 1, service: 3300us}")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(workers_with_spare_time_forget_their_start_at_once),
        cmocka_unit_test(busy_workers_need_several_correlation_times),
        cmocka_unit_test(a_hidden_overload_has_no_steady_state),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
