/* Invariants of all runs, tested with random scenarios. They have one to five nodes, up to three queues
 * with any replication, and clients and faults of every kind. No run ends in an internal error or at a capacity, none
 * breaks a promise of its configuration, and the message counts are consistent. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <stdio.h>

#include <cmocka.h>
#include <string.h>

#include "analysis/measures/measures.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"

#define SCENARIOS (g_getenv("FULL_SIZE") != NULL ? 200 : 15)

/* ---- drawing ---- */

struct drawing {
    GRand *rand;
    GString *text;
    bool cluster;  /* more than one node */
    bool answered; /* every producer uses confirms */
};

static bool perhaps(struct drawing *drawing, double share)
{
    return g_rand_double(drawing->rand) < share;
}

/* Writes one of the alternatives, which '|' separates. */
static void put_one(struct drawing *drawing, const char *alternatives)
{
    g_auto(GStrv) all = g_strsplit(alternatives, "|", -1);
    g_string_append(drawing->text, all[g_rand_int_range(drawing->rand, 0, (gint32)g_strv_length(all))]);
}

static void put_one_perhaps(struct drawing *drawing, double share, const char *alternatives)
{
    if (perhaps(drawing, share))
        put_one(drawing, alternatives);
}

static void draw_cluster(struct drawing *drawing)
{
    put_one(drawing, "duration: 8s\nwarm-up: 1s\n|duration: 8s\n");
    g_string_append(drawing->text, "drain: {for: 60s}\nmeasures: {deadline: 500ms, window: 100ms}\ncluster: ");
    drawing->cluster = perhaps(drawing, 0.7);
    put_one(drawing, drawing->cluster ? "{nodes: 2|{nodes: 3|{nodes: 3|{nodes: 5" : "{nodes: 1");
    put_one(drawing, ", detector: {timeout: 100ms}|, detector: {timeout: 1s}|, detector: {kind: phi}|"
                     ", detector: {kind: freshness, window: 10}|, detector: {kind: monitor, poll: 1s}|");
    put_one(drawing, ", client-detector: {timeout: 500ms}|, client-detector: {timeout: never}|"
                     ", client-detector: {kind: phi, window: 3}|, client-detector: {kind: freshness, alpha: 30ms}|");
    put_one_perhaps(drawing, 0.2, ", boot-time: uniform(100ms..2s)");
    put_one_perhaps(drawing, 0.2, ", connect: 1ms|, connect: 50ms");
    put_one_perhaps(drawing, 0.5, ", routing: forward");
    put_one(drawing, ", disk: {fsync: exponential(5ms)}}\n|}\n");
    put_one(drawing, "network: {latency: uniform(1ms..5ms)}\n|network: {latency: exponential(2ms), loss: 0.1%}\n|");
}

static void draw_queue(struct drawing *drawing)
{
    bool quorum = drawing->cluster && perhaps(drawing, 0.2);
    put_one(drawing, quorum ? "{fsync: each|{fsync: never|{fsync: {background: 1s}|{fsync: {group: 2ms}"
                            : "{fsync: each|{fsync: never|{fsync: {background: 1s}|{fsync: {group: 2ms}|"
                              "{durable: false");
    if (quorum) {
        put_one(drawing,
                ", replication: quorum|, replication: quorum, replicas: 2|"
                ", replication: quorum, election: {on-suspect: uniform(1s..2s), on-disconnect: uniform(20ms..80ms)}");
    } else if (drawing->cluster && perhaps(drawing, 0.8)) {
        put_one(drawing, ", replication: passive, confirm-after: primary|, replication: passive, confirm-after: one|"
                         ", replication: passive|, replication: passive, min-in-sync: 2|"
                         ", replication: passive, election: {on-disconnect: uniform(1s..2s)}|"
                         ", replication: passive, election: {on-suspect: uniform(1s..2s)}|"
                         ", replication: active, confirm-after: one|"
                         ", replication: active, confirm-after: majority|, replication: active");
        put_one_perhaps(drawing, 0.3, ", catch-up: true|, catch-up: false");
        put_one_perhaps(drawing, 0.3, ", replicas: 2");
    }
    put_one_perhaps(drawing, 0.3, ", unavailable: reject|, unavailable: drop");
    put_one_perhaps(drawing, 0.5,
                    ", dispatch: random|, dispatch: least-loaded|, dispatch: two-choices|"
                    ", dispatch: weighted|, dispatch: consistent-hash");
    put_one_perhaps(drawing, 0.3, ", delivery-limit: 1|, delivery-limit: 3");
    g_string_append(drawing->text, "}\n");
}

static void draw_producer(struct drawing *drawing)
{
    put_one(drawing, ", rate: 100/s|, every: 7ms|, rate: 300/s, count: 2|, closed-loop: {in-flight: 5}, messages: 500");
    if (perhaps(drawing, 0.4)) {
        put_one(drawing, ", retry: {timeout: 300ms}|, retry: {timeout: never}|, retry: {timeout: 2s, attempts: 3}");
    } else if (!g_str_has_suffix(drawing->text->str, "messages: 500") && perhaps(drawing, 0.2)) {
        g_string_append(drawing->text, ", confirms: false");
        drawing->answered = false;
    }
    put_one_perhaps(drawing, 0.2, ", persistent: false|, deadline: 1s");
    g_string_append(drawing->text, "}\n");
}

static void draw_consumer(struct drawing *drawing)
{
    put_one(drawing, ", service: 0s|, service: 1ms|, service: exponential(3ms)");
    if (perhaps(drawing, 0.4)) {
        g_string_append(drawing->text, ", ack: auto");
    } else {
        put_one(drawing, ", prefetch: 1|, prefetch: 10|, prefetch: unlimited|, prefetch: 10, ack-every: 10|"
                         ", prefetch: 10, ack-every: 3|, prefetch: unlimited, ack-every: 50");
        put_one_perhaps(drawing, 0.2,
                        ", reject: {probability: 5%, requeue: true}|, reject: {probability: 5%, requeue: false}|"
                        ", reject: {poison-every: 7}");
    }
    put_one_perhaps(drawing, 0.4, ", dedupe: {}");
    put_one_perhaps(drawing, 0.4, ", count: 3|, count: 3, weight: 7");
    g_string_append(drawing->text, "}\n");
}

/* An event of any node or client, of n1, of the first queue or of one of its clients. */
static void draw_trigger(struct drawing *drawing)
{
    put_one(drawing, "  - {when: {event: appended|  - {when: {event: fsync-started, of: n1|  - {when: {event: killed|"
                     "  - {when: {event: confirmed, of: queue q0|  - {when: {event: published, of: producer p0|"
                     "  - {when: {event: delivered, of: consumer c0|  - {when: {event: disconnected|"
                     "  - {when: {event: restarted, of: all|  - {when: {event: elected|"
                     "  - {when: {event: catch-up-started|  - {when: {event: appended, of: leader of q0");
    put_one(drawing, "}, |, nth: 2}, |, nth: 50}, ");
    put_one_perhaps(drawing, 0.5, "after: 300us, |after: exponential(100ms), ");
}

/* '@' stands for a node that is chosen when the fault begins, or for a named node. */
static void draw_fault(struct drawing *drawing)
{
    gsize from = drawing->text->len;
    if (perhaps(drawing, 0.3))
        draw_trigger(drawing);
    else
        put_one(drawing, "  - {at: uniform(1s..6s), |  - {every: exponential(3s), ");
    GString *fault = drawing->text;
    gsize begins = fault->len;
    put_one(drawing,
            "kill: @, restart: |power-off: @, restart: |kill: @, disk: wipe, restart: |pause: @, for: |"
            "isolate: @, for: |stall: consumer c0, for: |kill: consumer c0, restart: |"
            "cut: n1 -> producer p0, for: |isolate: consumer c0, for: |"
            "degrade: n1 <-> producer p0, latency: +20ms, for: |pause: producer p0, for: |"
            "slow-cpu: @, factor: 100, for: |slow-cpu: consumer c0, factor: 10, for: |slow-disk: @, factor: 20, for: |"
            "alarm: @, for: |full-disk: @, for: |disk-error: @, for: |disk-error: @, fails: writes, for: |"
            "clock-jump: @, by: -3s, for: |clock-drift: @, factor: 4, for: |clock-drift: @, factor: 0.3, for: |"
            "overload: producer p0, factor: 5, for: |stop: @, restart: |rolling-restart: all, gap: 200ms, restart: |"
            "rolling-restart: all, how: power-off, gap: 0s, wait: in-sync, restart: ");
    if (strstr(fault->str, "p0: {queue: q0, closed-loop")) /* has no rate */
        g_string_replace(fault, "overload: producer p0, factor: 5", "pause: producer p0", 0);
    put_one(drawing, "200ms|1s|uniform(50ms..2s)");
    if (perhaps(drawing, 0.2)) {
        g_string_truncate(fault, begins);
        put_one(drawing, "disconnect: @|disconnect: producer p0|disconnect: consumer c0");
    }
    if (perhaps(drawing, 0.15)) {
        g_string_truncate(fault, from);
        put_one(drawing, "  - {chaos: {rate: 40/m, duration: uniform(50ms..1s), quiet: 300ms, keep-majority: @}|"
                         "  - {chaos: {weights: {power-off: 2, isolate: 1}, rate: 1/s, duration: 200ms, quiet: 0s}|"
                         "  - {failures: {of: @, mtbf: 3s, mttr: 500ms, kind: power-off}|"
                         "  - {failures: {of: consumer c0, mtbf: 3s, mttr: 500ms}|"
                         "  - {failures: {of: producer p0, mtbf: uniform(1s..2s), mttr: 1s, kind: pause}");
        g_string_replace(fault, "keep-majority: @", perhaps(drawing, 0.5) ? "swarm: true" : "keep-majority: false", 0);
    }
    g_string_replace(fault, "@,", perhaps(drawing, 0.5) ? "random," : "n1,", 0);
    g_string_append(fault, "}\n");
    g_string_replace(fault, "disconnect: @", "disconnect: n1", 0);
}

static void draw_scenario(struct drawing *drawing)
{
    int queues = g_rand_int_range(drawing->rand, 1, 4), faults = g_rand_int_range(drawing->rand, 1, 5);
    draw_cluster(drawing);
    drawing->answered = true;
    g_string_append(drawing->text, "queues:\n");
    for (int i = 0; i < queues; i++) {
        g_string_append_printf(drawing->text, "  q%d: ", i);
        draw_queue(drawing);
    }
    g_string_append(drawing->text, "producers:\n");
    for (int i = 0; i < queues; i++) {
        g_string_append_printf(drawing->text, "  p%d: {queue: q%d", i, i);
        draw_producer(drawing);
    }
    if (perhaps(drawing, 0.3)) {
        put_one(drawing, "  lost: {routing-key: nowhere|  lost: {routing-key: nowhere, mandatory: true");
        draw_producer(drawing);
    }
    g_string_append(drawing->text, "consumers:\n");
    for (int i = 0; i < queues; i++) {
        g_string_append_printf(drawing->text, "  c%d: {queue: q%d", i, i);
        draw_consumer(drawing);
    }
    g_string_append(drawing->text, "faults:\n");
    for (int i = 0; i < faults; i++)
        draw_fault(drawing);
}

/* ---- running ---- */

static uint64_t counted(const struct measures *measures, const char *what)
{
    g_autofree char *path = g_strconcat("messages.", what, NULL);
    const struct measure *measure = measures_find(measures, path);
    assert_non_null(measure);
    return (uint64_t)measure->value;
}

static void assert_adds_up(const struct measures *measures, bool answered)
{
    uint64_t attempted = counted(measures, "attempted"), delivered = counted(measures, "delivered");
    uint64_t answers = counted(measures, "acknowledged") + counted(measures, "rejected");
    assert_true(attempted > 0);
    if (answered)
        assert_int_equal(attempted, answers + counted(measures, "unanswered"));
    assert_int_equal(attempted, delivered + counted(measures, "missing"));
    assert_int_equal(delivered + counted(measures, "lost") + counted(measures, "kept"),
                     counted(measures, "acknowledged") + counted(measures, "recovered"));
    assert_true(counted(measures, "lost") <= counted(measures, "missing"));
    assert_true(counted(measures, "consumed") <= delivered);
    assert_int_equal(counted(measures, "unexpected"), 0);
}

/* The recorder counts lost messages independently of the monitor. */
static void assert_judges_agree(const struct world_shape *shape, const struct history_totals *totals,
                                const struct measures *measures)
{
    uint64_t lost = 0;
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++) {
        if (properties_has(shape->oracle_queue[queue].promised, PROPERTY_DURABILITY))
            assert_int_equal(measures->lost_from[queue], 0);
        lost += measures->lost_from[queue];
    }
    assert_true(lost == 0 || totals->breaches[PROPERTY_DURABILITY] > 0);
}

static void assert_run_is_right(const struct world_shape *shape, uint64_t seed, bool answered)
{
    struct recorder *recorder = recorder_new(shape->scenario, shape->node_count, shape->client_count);
    struct simulator *sim = simulator_new(
        shape, &(struct simulator_options){.seed = seed, .sink = recorder_sink, .sink_context = recorder});
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        if (properties_has(simulator_totals(sim)->violated, property))
            fail_msg("%s is promised, and broken", property_name((enum property)property));
    struct measures *measures = recorder_measures(recorder, simulator_totals(sim));
    assert_adds_up(measures, answered);
    assert_judges_agree(shape, simulator_totals(sim), measures);
    measures_free(measures);
    simulator_free(sim);
    recorder_free(recorder);
}

static void whatever_is_drawn_keeps_its_promises_and_adds_up(void **state)
{
    (void)state;
    const char *first = g_getenv("FIRST"), *count = g_getenv("COUNT"); /* for longer searches by hand */
    uint32_t from = first != NULL ? (uint32_t)g_ascii_strtoull(first, NULL, 10) : 0;
    uint32_t more = count != NULL ? (uint32_t)g_ascii_strtoull(count, NULL, 10) : SCENARIOS;
    for (uint32_t i = from; i < from + more; i++) {
        struct drawing drawing = {.rand = g_rand_new_with_seed(i), .text = g_string_new(NULL)};
        draw_scenario(&drawing);
        GPtrArray *problems;
        struct scenario *scenario =
            scenario_load_bytes("drawn.yaml", drawing.text->str, drawing.text->len, NULL, &problems);
        if (!scenario)
            print_error("%s\n%s", drawing.text->str, ((struct scenario_problem *)problems->pdata[0])->message);
        assert_non_null(scenario);
        printf("scenario %u\n%s", i, drawing.text->str); /* shown if the test fails */
        struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
        assert_run_is_right(shape, i, drawing.answered);
        shape_free(shape);
        scenario_free(scenario);
        g_ptr_array_unref(problems);
        g_string_free(drawing.text, TRUE);
        g_rand_free(drawing.rand);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(whatever_is_drawn_keeps_its_promises_and_adds_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
