/* A quorum queue forgets a confirmed message and restores it. If a later recovery omits the message, it counts as
 * forgotten again. The built-in broker recovers all that is on its disks, so these histories are written out. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "analysis/measures/measures.h"
#include "models/base/units.h"

enum { NODES = 3, PRODUCER = 3, CONSUMER = 4, RECORD_END = 100 };

static struct scenario_queue queues[] = {
    {.name = (char[]){"orders"}, .durable = true, .replication = REPLICATION_PASSIVE, .quorum = true}};
static struct scenario_producer producers[] = {{.name = (char[]){"web"}, .count = 1, .confirms = true}};
static struct scenario_consumer consumers[] = {{.name = (char[]){"worker"}, .count = 1}};
static const struct scenario scenario = {.duration_ns = 10 * NS_PER_S,
                                         .window_ns = NS_PER_S,
                                         .deadline_ns = NS_PER_S,
                                         .threshold_ppm = 990000,
                                         .queues = queues,
                                         .queue_count = 1,
                                         .producers = producers,
                                         .producer_count = 1,
                                         .consumers = consumers,
                                         .consumer_count = 1};
static const struct message order = {.producer = PRODUCER, .sequence = 1};

static void observe(struct recorder *recorder, enum observation_kind kind, unsigned actor, uint64_t position)
{
    struct observation seen = {.kind = (uint8_t)kind, .actor = (uint16_t)actor, .position = position, .message = order};
    recorder_sink(recorder, &(struct history_event){.kind = HISTORY_OBSERVED, .observation = &seen});
}

static void all_nodes(struct recorder *recorder, enum observation_kind kind, uint64_t position)
{
    for (unsigned node = 0; node < NODES; node++)
        observe(recorder, kind, node, position);
}

static void breach_durability(struct recorder *recorder)
{
    struct observation seen = {.kind = OBSERVE_CRASHED};
    struct verdict verdict = {.breached = PROPERTIES(PROPERTY_DURABILITY), .breaches = 1, .message = order};
    recorder_sink(recorder, &(struct history_event){.kind = HISTORY_BREACH, .observation = &seen, .verdict = &verdict});
}

/* The worker has the message the whole time, and finishes it after the last recovery. */
static uint64_t forgotten_after_last_recovery(bool recovers_message)
{
    struct recorder *recorder = recorder_new(&scenario, NODES, 2);
    observe(recorder, OBSERVE_ATTEMPTED, PRODUCER, 0);
    all_nodes(recorder, OBSERVE_APPENDED, RECORD_END);
    observe(recorder, OBSERVE_ANSWERED, PRODUCER, 0);
    observe(recorder, OBSERVE_DELIVERED, CONSUMER, 0);

    /* Two nodes lose the record in a power outage, and get it back from the third one. */
    observe(recorder, OBSERVE_CRASHED, 0, 0);
    observe(recorder, OBSERVE_CRASHED, 1, 0);
    breach_durability(recorder);
    observe(recorder, OBSERVE_APPENDED, 0, RECORD_END);
    observe(recorder, OBSERVE_APPENDED, 1, RECORD_END);

    /* This time, the record stays on every disk. */
    all_nodes(recorder, OBSERVE_CRASHED, RECORD_END);
    if (recovers_message)
        all_nodes(recorder, OBSERVE_RECOVERED, RECORD_END);
    all_nodes(recorder, OBSERVE_RECOVERY_DONE, RECORD_END);
    observe(recorder, OBSERVE_COMPLETED, CONSUMER, 0);

    recorder_sink(recorder,
                  &(struct history_event){.time_ns = scenario.duration_ns, .kind = HISTORY_PHASE, .value = PHASE_END});
    struct history_totals totals = {.simulated_ns = scenario.duration_ns};
    struct measures *measures = recorder_measures(recorder, &totals);
    uint64_t forgotten = (uint64_t)measures_find(measures, "messages.forgotten")->value;
    measures_free(measures);
    recorder_free(recorder);
    return forgotten;
}

static void a_restored_message_that_the_nodes_recover_is_not_forgotten(void **state)
{
    (void)state;
    assert_int_equal(forgotten_after_last_recovery(true), 0);
}

static void a_restored_message_that_a_recovery_omits_is_forgotten(void **state)
{
    (void)state;
    assert_int_equal(forgotten_after_last_recovery(false), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_restored_message_that_the_nodes_recover_is_not_forgotten),
        cmocka_unit_test(a_restored_message_that_a_recovery_omits_is_forgotten),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
