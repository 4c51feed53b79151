/* `delay` and `packet-loss` on generated schedules of overlapping faults. One producer sends to n1 of three nodes, and
 * a model predicts when each publish arrives. test_link_faults.py covers the other targets. */
#include "models/base/draw.h"
#include "tests/sim/run/runs.h"

enum { FAULTS = 6, MESSAGES = 8, SEEDS = 200 };

static const struct scenario_selector all = {.kind = SELECT_ALL_NODES}, web = {.kind = SELECT_PRODUCER},
                                      n1 = {.kind = SELECT_NODES, .nodes = 1}, n2 = {.kind = SELECT_NODES, .nodes = 2};

static const struct {
    const struct scenario_selector *target, *other; /* other NULL: all links of the target */
    bool one_way, slows_publishes;
} links[] = {
    {&all, NULL, false, true}, {&n1, NULL, false, true},  {&web, NULL, false, true}, {&n2, NULL, false, false},
    {&n1, &web, false, true},  {&web, &n1, true, true},   {&n1, &web, true, false},  {&all, &all, false, false},
    {&web, &all, false, true}, {&web, &n2, false, false},
};

struct schedule {
    struct run *run;
    bool slows_publishes[FAULTS];
};

static uint64_t below(struct stream *random, uint64_t limit)
{
    return draw_below(stream_next(random), limit);
}

/* Message `i` leaves at i + 0.5 s, so it is never on its way when a fault begins or ends. */
static int64_t sent_ns(uint32_t message)
{
    return message * S + 500 * MS;
}

static void fault_generate(struct schedule *schedule, struct stream *random, uint32_t index, bool degrades)
{
    int64_t at_ns = (int64_t)below(random, MESSAGES) * S + index * MS, for_ns = (int64_t)(1 + below(random, 4)) * S;
    struct scenario_fault *fault =
        small_scenario_fault(&schedule->run->small, degrades ? &fault_degrade : &fault_delay, at_ns, for_ns);
    size_t link = degrades ? 4 + below(random, 2) : below(random, sizeof links / sizeof *links);
    fault->target = *links[link].target;
    fault->any_peer = links[link].other == NULL;
    fault->other = fault->any_peer ? all : *links[link].other;
    fault->one_way = links[link].one_way;
    fault->latency = (struct scenario_change){.given = true,
                                              .adds = !degrades || below(random, 2) == 0,
                                              .by = variate_constant((int64_t)(1 + below(random, 20)) * MS)};
    schedule->slows_publishes[index] = links[link].slows_publishes;
}

/* One of the faults is a `degrade`, and the others are delays. */
static struct schedule schedule_generate(uint64_t seed)
{
    struct schedule schedule = {.run = run_new()};
    struct stream random;
    stream_seed(&random, seed, DRAW_PICK, 0);
    small_scenario_cluster(&schedule.run->small, 3);
    schedule.run->seed = seed;
    schedule.run->small.scenario.duration_ns = 15 * S;
    schedule.run->small.producers[0].retry_timeout_ns = 0;
    int64_t times_ns[MESSAGES];
    for (uint32_t i = 0; i < MESSAGES; i++)
        times_ns[i] = sent_ns(i);
    sends_at(schedule.run, 0, MESSAGES, times_ns);
    for (uint32_t i = 0; i < FAULTS; i++)
        fault_generate(&schedule, &random, i, i == seed % FAULTS);
    return schedule;
}

static int64_t expected_latency_ns(const struct schedule *schedule, int64_t now_ns)
{
    int64_t network_ns = 200 * US, added_ns = 0;
    for (uint32_t i = 0; i < FAULTS; i++) {
        const struct scenario_fault *fault = &schedule->run->small.faults[i];
        if (!schedule->slows_publishes[i] || now_ns < fault->at.a || now_ns >= fault->at.a + fault->length.a)
            continue;
        added_ns += fault->latency.by.a;
        network_ns = fault->latency.adds ? network_ns : 0;
    }
    return network_ns + added_ns;
}

static void active_delays_add_up_on_top_of_a_degrade(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct schedule schedule = schedule_generate(seed);
        run_until(schedule.run, MESSAGES * S);
        for (uint32_t i = 0; i < MESSAGES; i++)
            assert_int_equal(when(schedule.run, "deliver web.1 -> n1", i + 1),
                             sent_ns(i) + expected_latency_ns(&schedule, sent_ns(i)) + 20 * US);
        run_free(schedule.run);
    }
}

/* Makes each delay random, and turns every third one into a loss. */
static void schedule_randomize(const struct schedule *schedule)
{
    for (uint32_t i = 0; i < FAULTS; i++) {
        struct scenario_fault *fault = &schedule->run->small.faults[i];
        fault->latency.by.kind = VARIATE_EXPONENTIAL;
        if (i % 3 == 0 && fault->kind == &fault_delay) {
            fault->kind = &fault_packet_loss;
            fault->latency.given = false;
            fault->loss_ppm = 200000;
        }
    }
}

static void a_run_restored_among_these_faults_has_the_same_future(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= SEEDS / 4; seed++) {
        struct schedule schedule = schedule_generate(seed);
        struct run *run = schedule.run;
        schedule_randomize(&schedule);
        run_until(run, sent_ns(seed % MESSAGES));
        struct saved_run *saved = simulator_save(run->sim);
        assert_non_null(saved);
        run_to_the_end(run);
        struct digest first = simulator_totals(run->sim)->fingerprint;
        simulator_restore(run->sim, saved,
                          &(struct simulator_options){.seed = seed, .sink = run_note_event, .sink_context = run});
        run_to_the_end(run);
        assert_true(digest_equal(simulator_totals(run->sim)->fingerprint, first));
        saved_run_free(saved);
        run_free(run);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(active_delays_add_up_on_top_of_a_degrade),
        cmocka_unit_test(a_run_restored_among_these_faults_has_the_same_future),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
