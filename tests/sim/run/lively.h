/* A scenario with nearly all features of a run: random latencies and losses, two producers, two consumers that requeue
 * some messages, repeated crashes, power losses, pauses, stalls, resets and cut links, and a fault that waits for an
 * event. */
#ifndef CRASHQ_TESTS_LIVELY_H
#define CRASHQ_TESTS_LIVELY_H

#include "sim/world/event.h"
#include "tests/sim/run/runs.h"

static inline struct variate exponential(int64_t mean_ns)
{
    return (struct variate){.kind = VARIATE_EXPONENTIAL, .a = mean_ns};
}

static inline struct scenario_fault *lively_fault(struct run *run, const struct fault_kind *kind, int64_t every_ns,
                                              int64_t for_ns)
{
    struct scenario_fault *fault = small_scenario_fault(&run->small, kind, 0, for_ns);
    fault->at = exponential(every_ns);
    fault->length = exponential(for_ns);
    fault->recurring = true;
    return fault;
}

static inline void lively_faults(struct run *run)
{
    struct scenario_selector web = {.kind = SELECT_PRODUCER}, worker = {.kind = SELECT_CONSUMER};
    lively_fault(run, &fault_kill, 400 * MS, 50 * MS)->in_flight = IN_FLIGHT_DRAWN;
    lively_fault(run, &fault_power_off, 700 * MS, 80 * MS);
    lively_fault(run, &fault_pause, 300 * MS, 40 * MS);
    lively_fault(run, &fault_pause, 300 * MS, 40 * MS)->target = worker;
    lively_fault(run, &fault_stall, 300 * MS, 40 * MS)->target = worker;
    lively_fault(run, &fault_disconnect, 200 * MS, 0)->target = web;
    lively_fault(run, &fault_cut, 500 * MS, 60 * MS)->target = web;
    small_scenario_fault(&run->small, &fault_pause, MS, 40 * MS)->when = (struct scenario_trigger){
        .given = true, .event = EVENT_FSYNC_STARTED, .anywhere = true, .queue = UINT32_MAX, .nth = 200};
}

static inline struct run *lively_new(uint64_t seed)
{
    struct run *run = run_new();
    struct scenario *scenario = &run->small.scenario;
    run->seed = seed;
    scenario->duration_ns = scenario->drain_ns = 2 * S;
    scenario->latency = (struct variate){.kind = VARIATE_UNIFORM, .a = 50 * US, .b = 5 * MS};
    scenario->loss_ppm = 10000;
    scenario->cpu = exponential(2 * MS);
    scenario->disk_fsync = exponential(MS);
    scenario->consumer_count = 1;
    run->small.producers[0].count = run->small.consumers[0].count = 2;
    run->small.producers[0].backoff_min_ns = run->small.consumers[0].backoff_min_ns = 20 * MS;
    run->small.consumers[0].reject_ppm = 100000;
    run->small.consumers[0].service = exponential(2 * MS);
    run->small.queues[0].dispatch = DISPATCH_RANDOM;
    lively_faults(run);
    return run;
}

#endif
