/* The measures of each queue, and those of all queues together. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "analysis/measures/measures.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"

enum { NODE, WEB, POST, LOGS, WORKER, POSTMAN };
enum { ORDERS, MAIL, QUEUES };
enum { HOLD, KILL, FAULTS };

static struct scenario_queue queues[QUEUES] = {{.name = (char[]){"orders"}}, {.name = (char[]){"mail.eu"}}};
static struct scenario_producer producers[] = {
    {.name = (char[]){"web"}, .count = 1, .queue = ORDERS, .confirms = true},
    {.name = (char[]){"post"}, .count = 1, .queue = MAIL, .confirms = true},
    {.name = (char[]){"logs"}, .count = 1, .queue = SCENARIO_UNROUTABLE, .confirms = true},
};
static struct scenario_consumer consumers[] = {{.name = (char[]){"worker"}, .count = 1, .queue = ORDERS},
                                               {.name = (char[]){"postman"}, .count = 1, .queue = MAIL}};
static struct scenario_fault faults[FAULTS] = {{.name = (char[]){"hold"}, .kind = &fault_stall},
                                               {.name = (char[]){"kill"}, .kind = &fault_kill}};
static const struct scenario scenario = {.duration_ns = 10 * NS_PER_S,
                                         .window_ns = NS_PER_S,
                                         .deadline_ns = NS_PER_S,
                                         .threshold_ppm = 990000,
                                         .queues = queues,
                                         .queue_count = QUEUES,
                                         .producers = producers,
                                         .producer_count = 3,
                                         .consumers = consumers,
                                         .consumer_count = 2,
                                         .faults = faults,
                                         .fault_count = FAULTS};

struct tale {
    struct recorder *recorder;
    struct measures *measures;
};

static int begin(void **state)
{
    static struct tale tale;
    tale = (struct tale){.recorder = recorder_new(&scenario, 1, 5)};
    *state = &tale;
    return 0;
}

/* The messages of web enter both queues. */
static int begin_with_two_queues(void **state)
{
    static uint32_t further[] = {MAIL};
    producers[0].further = further;
    producers[0].further_count = 1;
    return begin(state);
}

static int finish(void **state)
{
    struct tale *tale = *state;
    producers[0].further_count = 0;
    measures_free(tale->measures);
    recorder_free(tale->recorder);
    return 0;
}

static void at(struct tale *tale, int64_t time_ms, enum observation_kind kind, uint16_t producer, uint64_t sequence)
{
    struct observation seen = {.kind = (uint8_t)kind, .message = {.producer = producer, .sequence = sequence}};
    struct history_event event = {.time_ns = time_ms * NS_PER_MS, .kind = HISTORY_OBSERVED, .observation = &seen};
    recorder_sink(tale->recorder, &event);
}

/* Published and processed within `latency_ms`. */
static void pass(struct tale *tale, int64_t time_ms, uint16_t producer, uint64_t sequence, int64_t latency_ms)
{
    at(tale, time_ms, OBSERVE_ATTEMPTED, producer, sequence);
    at(tale, time_ms + latency_ms, OBSERVE_ANSWERED, producer, sequence);
    at(tale, time_ms + latency_ms, OBSERVE_DELIVERED, producer, sequence);
    at(tale, time_ms + latency_ms, OBSERVE_COMPLETED, producer, sequence);
}

static const struct measures *measures(struct tale *tale)
{
    struct history_totals totals = {.simulated_ns = 10 * NS_PER_S};
    struct history_event event = {.time_ns = 10 * NS_PER_S, .kind = HISTORY_PHASE, .value = PHASE_END};
    if (tale->measures == NULL) {
        recorder_sink(tale->recorder, &event);
        tale->measures = recorder_measures(tale->recorder, &totals);
    }
    return tale->measures;
}

static void assert_value(struct tale *tale, const char *path, double wanted)
{
    const struct measure *measure = measures_find(measures(tale), path);
    assert_non_null(measure);
    if (!(fabs(measure->value - wanted) < 1e-9))
        fail_msg("%s is %.9g, not %.9g", path, measure->value, wanted);
}

static void a_message_counts_for_the_queue_of_its_producer(void **state)
{
    struct tale *tale = *state;
    pass(tale, 100, WEB, 1, 10);
    pass(tale, 200, POST, 1, 30);
    at(tale, 300, OBSERVE_ATTEMPTED, POST, 2);
    at(tale, 310, OBSERVE_ANSWERED, POST, 2);
    at(tale, 400, OBSERVE_COMPLETED, WEB, 1);
    assert_value(tale, "messages.lost", 1);
    assert_value(tale, "queues.orders.messages.lost", 0);
    assert_value(tale, "queues.\"mail.eu\".messages.lost", 1);
    assert_value(tale, "queues.orders.messages.duplicated", 1);
    assert_value(tale, "messages.attempted", 3);
    assert_value(tale, "queues.\"mail.eu\".messages.attempted", 2);
}

static void at_queue(struct tale *tale, int64_t time_ms, enum observation_kind kind, uint16_t queue, uint64_t sequence)
{
    struct observation seen = {.kind = (uint8_t)kind,
                               .actor = queue == ORDERS ? WORKER : POSTMAN,
                               .message = {.producer = WEB, .sequence = sequence, .route = queue}};
    struct history_event event = {.time_ns = time_ms * NS_PER_MS, .kind = HISTORY_OBSERVED, .observation = &seen};
    recorder_sink(tale->recorder, &event);
}

static void a_message_for_two_queues_counts_once_for_each(void **state)
{
    struct tale *tale = *state;
    for (uint64_t sequence = 1; sequence <= 2; sequence++) {
        at(tale, 100, OBSERVE_ATTEMPTED, WEB, sequence);
        at(tale, 110, OBSERVE_ANSWERED, WEB, sequence);
        at_queue(tale, 120, OBSERVE_DELIVERED, ORDERS, sequence);
        at_queue(tale, 130, OBSERVE_COMPLETED, ORDERS, sequence);
    }
    at_queue(tale, 120, OBSERVE_DELIVERED, MAIL, 1);
    at_queue(tale, 130, OBSERVE_COMPLETED, MAIL, 1);
    at_queue(tale, 140, OBSERVE_COMPLETED, MAIL, 1);
    assert_value(tale, "messages.attempted", 4);
    assert_value(tale, "messages.acknowledged", 4);
    assert_value(tale, "messages.delivered", 3);
    assert_value(tale, "messages.lost", 1);
    assert_value(tale, "queues.orders.messages.lost", 0);
    assert_value(tale, "queues.orders.messages.duplicated", 0);
    assert_value(tale, "queues.\"mail.eu\".messages.lost", 1);
    assert_value(tale, "queues.\"mail.eu\".messages.duplicated", 1);
}

static void latencies_of_all_queues_are_those_of_each_together(void **state)
{
    struct tale *tale = *state;
    for (uint64_t i = 1; i <= 3; i++)
        pass(tale, 100 * (int64_t)i, WEB, i, 10);
    pass(tale, 500, POST, 1, 50);
    assert_value(tale, "latency.confirm.count", 4);
    assert_value(tale, "latency.confirm.mean", 0.02);
    assert_value(tale, "latency.confirm.max", 0.05);
    assert_value(tale, "queues.orders.latency.confirm.max", 0.01);
    assert_value(tale, "queues.\"mail.eu\".latency.confirm.mean", 0.05);
    assert_int_equal(measures_witness(measures(tale), "latency.confirm.max")->message.producer, POST);
    assert_int_equal(measures_witness(measures(tale), "queues.orders.latency.confirm.max")->message.producer, WEB);
}

static void a_busy_queue_does_not_hide_the_outage_of_another(void **state)
{
    struct tale *tale = *state;
    for (uint64_t i = 1; i <= 900; i++)
        pass(tale, 10 * (int64_t)i, WEB, i, 1);
    for (uint64_t i = 1; i <= 9; i++) /* 3 of 9 are late: below 1 % of all messages */
        pass(tale, 1000 * (int64_t)i, POST, i, i >= 4 && i <= 6 ? 1500 : 1);
    assert_value(tale, "queues.orders.availability.publish.max_outage", 0);
    assert_value(tale, "queues.\"mail.eu\".availability.publish.max_outage", 3);
    assert_value(tale, "availability.publish.max_outage", 3);
    assert_value(tale, "availability.publish.requests", 906.0 / 909);
    assert_int_equal(measures_failed_windows(measures(tale), ORDERS, false)->len, 0);
    const GArray *outages = measures_failed_windows(measures(tale), MAIL, false);
    assert_int_equal(outages->len, 1);
    assert_int_equal(g_array_index(outages, struct outage, 0).start_ns, 4 * NS_PER_S);
}

static void messages_to_no_queue_have_outages_of_their_own(void **state)
{
    struct tale *tale = *state;
    pass(tale, 100, WEB, 1, 10);
    at(tale, 200, OBSERVE_ATTEMPTED, LOGS, 1);
    at(tale, 210, OBSERVE_ANSWERED, LOGS, 1);
    assert_value(tale, "messages.lost", 1);
    assert_value(tale, "queues.orders.messages.lost", 0);
    assert_int_equal(measures_failed_windows(measures(tale), ORDERS, true)->len, 0);
    assert_int_equal(measures_failed_windows(measures(tale), QUEUES, true)->len, 1);
    assert_int_equal(measures_failed_windows(measures(tale), OUTAGES_OF_ALL, true)->len, 1);
}

static void fault(struct tale *tale, int64_t time_ms, uint32_t fault, uint32_t actor)
{
    struct history_event event = {
        .time_ns = time_ms * NS_PER_MS, .kind = HISTORY_FAULT_BEGINS, .fault = fault, .actor = actor, .value = actor};
    recorder_sink(tale->recorder, &event);
}

static void an_outage_is_not_put_down_to_the_client_of_another_queue(void **state)
{
    struct tale *tale = *state;
    fault(tale, 1000, KILL, NODE);
    fault(tale, 1100, HOLD, WORKER);
    at(tale, 2000, OBSERVE_ATTEMPTED, WEB, 1);
    at(tale, 2000, OBSERVE_ATTEMPTED, POST, 1);
    const GArray *orders = measures_failed_windows(measures(tale), ORDERS, true);
    const GArray *mail = measures_failed_windows(measures(tale), MAIL, true);
    assert_string_equal(g_array_index(orders, struct outage, 0).cause, "hold");
    assert_string_equal(g_array_index(mail, struct outage, 0).cause, "kill");
    assert_int_equal(g_array_index(mail, struct outage, 0).cause_since_ns, NS_PER_S);
}

static void each_measure_is_found_by_its_path_and_by_no_other(void **state)
{
    const struct measures *all = measures(*state);
    for (guint i = 0; i < all->list->len; i++) {
        const struct measure *measure = &g_array_index(all->list, struct measure, i);
        assert_ptr_equal(measures_find(all, measure->path), measure);
    }
    static const char *const unknown[] = {"queues.",      "queues.orders",   "queues.orders.messages",
                                          "queues.\"",    "queues.orders.x", "queues.mail.eu.messages.lost",
                                          "queues..cost", "queues.x.messages.lost"};
    for (size_t i = 0; i < G_N_ELEMENTS(unknown); i++)
        assert_null(measures_find(all, unknown[i]));
}

int main(void)
{
#define TALE(test) cmocka_unit_test_setup_teardown(test, begin, finish)
    const struct CMUnitTest tests[] = {
        TALE(a_message_counts_for_the_queue_of_its_producer),
        cmocka_unit_test_setup_teardown(a_message_for_two_queues_counts_once_for_each, begin_with_two_queues, finish),
        TALE(latencies_of_all_queues_are_those_of_each_together),
        TALE(a_busy_queue_does_not_hide_the_outage_of_another),
        TALE(messages_to_no_queue_have_outages_of_their_own),
        TALE(an_outage_is_not_put_down_to_the_client_of_another_queue),
        TALE(each_measure_is_found_by_its_path_and_by_no_other),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
