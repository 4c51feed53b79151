/* Every event that a fault can wait for triggers it, at the time at which a trace tells the event. */
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "tests/support/recorded_trace.h"

/* Together, these scenarios have all events. The last fault waits for the event. */
#define WAITS "  - {when: {event: %s}, after: 1us, disconnect: producer web}\n"
static const char replicated[] =
    "duration: 10s\n"
    "cluster: {nodes: 3, detector: {timeout: 200ms}}\n"
    "queues: {orders: {replication: passive, confirm-after: primary, ship: {every: 20ms}}}\n"
    "producers: {web: {queue: orders, rate: 100/s, deadline: 300ms}}\n"
    "consumers: {worker: {queue: orders, reject: {probability: 5%%}}}\n"
    "faults:\n"
    "  - {at: 2s, power-off: leader of orders, restart: 1s}\n"
    "  - {at: 5s, kill: leader of orders, restart: 1s}\n"
    "  - {at: 7s, kill: consumer worker, restart: 1s}\n" WAITS;
static const char unrouted[] = "duration: 1s\n"
                               "queues: {orders: {}}\n"
                               "producers: {web: {routing-key: nowhere, mandatory: true, rate: 100/s}}\n"
                               "faults:\n" WAITS;
static const char suspected[] = "duration: 3s\n"
                                "cluster: {nodes: 3, detector: [{kind: phi, action: suspect}, {timeout: 2s}]}\n"
                                "queues: {orders: {replication: quorum}}\n"
                                "producers: {web: {queue: orders, rate: 10/s}}\n"
                                "faults:\n"
                                "  - {at: 1s, pause: n2, for: 1s}\n" WAITS;
static const char piped[] = "duration: 1s\n"
                            "cluster: {nodes: 3}\n"
                            "queues: {orders: {replication: active, dispatch: random}, mails: {}}\n"
                            "producers: {web: {queue: orders, rate: 20/s}}\n"
                            "consumers:\n"
                            "  w: {queue: orders, count: 3, service: 20ms, publish-to: mails, dedupe: {shared: true}}\n"
                            "faults:\n" WAITS;
static const char ruled[] =
    "duration: 6s\n"
    "cluster: {nodes: 3, routing: forward}\n"
    "queues:\n"
    "  orders: {max-length: 2, consumer-timeout: 200ms, single-active-consumer: true, dead-letter: {queue: late}}\n"
    "  late: {ttl: 100ms, dead-letter: {queue: orders}, replication: passive, fall-back-after: 100ms}\n"
    "  full: {max-length: 1, overflow: reject}\n"
    "producers: {web: {queue: orders, rate: 50/s}, other: {queue: full, rate: 5/s}}\n"
    "consumers: {worker: {queue: orders, prefetch: 1, service: 1s, connect: n2, retry: {wait: before-attempt}}}\n"
    "faults:\n"
    "  - {at: 1s, pause: n3, for: 500ms}\n"
    "  - {at: 2s, alarm: n2, for: 100ms}\n"
    "  - {at: 4s, kill: n1, restart: 1s}\n" WAITS;
static const char damaged[] = "duration: 4s\n"
                              "cluster: {nodes: 3}\n"
                              "queues: {alone: {}, orders: {replication: quorum}}\n"
                              "producers: {web: {queue: orders, rate: 10/s}, other: {queue: alone, rate: 10/s}}\n"
                              "faults:\n"
                              "  - {at: 1s, corrupt: n1}\n"
                              "  - {at: 2s, kill: n1, restart: 500ms}\n" WAITS;

static const char fenced[] = "profile: kafka-4\n"
                             "duration: 30s\n"
                             "cluster: {nodes: 3}\n"
                             "queues: {orders: {replication: passive, replicas: 2, min-in-sync: 2, lag-timeout: 2s}}\n"
                             "producers: {web: {queue: orders, rate: 10/s, retry: {timeout: 500ms}}}\n"
                             "faults:\n"
                             "  - {at: 1s, cut: n1 <-> n2, for: 5s}\n"
                             "  - {at: 10s, kill: n2, restart: 1s}\n" WAITS;
static const char grouped[] =
    "duration: 20s\n"
    "queues: {orders: {kind: log, partitions: 2, retention: {time: 2s}}}\n"
    "producers: {web: {queue: orders, rate: 10/s}}\n"
    "consumers: {worker: {queue: orders, count: 2, commit-interval: 500ms, heartbeat-interval: 200ms,\n"
    "                     session-timeout: 5s, poll-timeout: 5s}}\n"
    "faults:\n"
    "  - {at: 1s, kill: consumer worker 1}\n"
    "  - {at: 10s, stall: consumer worker 2, for: 6s}\n" WAITS;
static const char uncoordinated[] = "profile: kafka-4\n"
                                    "duration: 25s\n"
                                    "cluster: {nodes: 3, controllers: 1}\n"
                                    "queues: {orders: {}}\n"
                                    "producers: {web: {queue: orders, rate: 5/s}}\n"
                                    "consumers: {worker: {queue: orders, client: librdkafka, session-timeout: 6s}}\n"
                                    "faults:\n"
                                    "  - {at: 6s, kill: n3}\n" WAITS;
static const char mirrored[] = "duration: 3s\n"
                               "cluster: {nodes: 2, zones: {a: [n1], b: [n2]}, standby: {zone: b}}\n"
                               "queues: {orders: {replication: passive}}\n"
                               "producers: {web: {queue: orders, rate: 10/s}}\n"
                               "faults:\n"
                               "  - {at: 1s, promote: zone b}\n"
                               "  - {at: 2s, promote: zone a, force: true}\n" WAITS;

struct seen {
    enum event_kind awaited;
    int64_t told_ns, triggered_ns; /* NS_NEVER: not yet */
    struct story *story;
};

static void story_told(void *context, const struct event *event)
{
    struct seen *seen = context;
    if (event->kind == seen->awaited && event->time_ns > 0 && seen->told_ns == NS_NEVER)
        seen->told_ns = event->time_ns;
}

static void applied(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                    const struct world_effects *effects)
{
    struct seen *seen = context;
    story_applied(seen->story, time_ns, action, world, effects);
}

static void recorded(void *context, const struct history_event *event)
{
    struct seen *seen = context;
    if (event->kind == HISTORY_FAULT_TRIGGERED)
        seen->triggered_ns = event->time_ns;
}

/* Runs the scenario with a fault that waits for this event. */
static struct seen run_awaiting(const char *format, enum event_kind awaited)
{
    struct seen seen = {.awaited = awaited, .told_ns = NS_NEVER, .triggered_ns = NS_NEVER};
    GString *text = g_string_new(format);
    g_string_replace(text, "%s", event_rows[awaited].name, 0);
    g_string_replace(text, "%%", "%", 0);
    struct scenario *scenario = scenario_of(text->str);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    seen.story = story_new(shape, story_told, &seen);
    struct simulator *sim = simulator_new(
        shape, &(struct simulator_options){
                   .seed = 1, .sink = recorded, .sink_context = &seen, .applied = applied, .applied_context = &seen});
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    simulator_free(sim);
    story_free(seen.story);
    shape_free(shape);
    scenario_free(scenario);
    g_string_free(text, TRUE);
    return seen;
}

static void a_fault_is_triggered_when_the_trace_tells_its_event(void **state)
{
    (void)state;
    for (enum event_kind kind = 0; kind < EVENT_KINDS; kind++) {
        if ((event_rows[kind].triggers & ~FAULT_PROGRAM) == 0)
            continue;
        const char *likely = kind >= EVENT_TRIMMED                           ? grouped
                             : kind >= EVENT_RETRIED                         ? fenced
                             : kind > EVENT_BROKEN || kind == EVENT_REJECTED ? ruled
                                                                             : replicated;
        struct seen seen = run_awaiting(likely, kind);
        if (seen.told_ns == NS_NEVER)
            seen = run_awaiting(unrouted, kind);
        if (seen.told_ns == NS_NEVER)
            seen = run_awaiting(suspected, kind);
        if (seen.told_ns == NS_NEVER)
            seen = run_awaiting(damaged, kind);
        if (seen.told_ns == NS_NEVER)
            seen = run_awaiting(uncoordinated, kind);
        if (seen.told_ns == NS_NEVER)
            seen = run_awaiting(piped, kind);
        if (seen.told_ns == NS_NEVER)
            seen = run_awaiting(mirrored, kind);
        print_message("%s: %.6f s\n", event_rows[kind].name, (double)seen.told_ns / (double)NS_PER_S);
        assert_int_not_equal(seen.told_ns, NS_NEVER);
        assert_int_equal(seen.triggered_ns, seen.told_ns);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_fault_is_triggered_when_the_trace_tells_its_event),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
