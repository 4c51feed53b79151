/* Histories of clients in which a broker keeps or breaks each property. */
#include "tests/sim/scenario/loaded.h"

#include <math.h>

#include "analysis/measures/expect/expect.h"
#include "analysis/measures/prediction_agreement.h"
#include "real/brokers/adapters/adapters.h"
#include "real/brokers/cluster/internal.h"
#include "real/brokers/live/live.h"
#include "tests/support/assert_properties.h"

enum { NODE, PRODUCER, CONSUMER };

static struct scenario *scenario;
static struct world_shape *shape;
static struct live_log *history;
static struct live_judgement judged;

static int begin(G_GNUC_UNUSED void **state)
{
    scenario = loaded_with("queues: {q: {delivery-limit: 1}, other: {}}\nproducers: {p: {queue: q, rate: 1/s}}\n"
                           "consumers: {c: {queue: q, prefetch: 2, dedupe: {window: 1000}}}\n",
                           NULL);
    shape = shape_new(scenario, SHAPE_RUN);
    history = live_log_new();
    return 0;
}

static int end(G_GNUC_UNUSED void **state)
{
    measures_free(judged.measures);
    g_array_unref(judged.events);
    live_log_free(history);
    shape_free(shape);
    scenario_free(scenario);
    return 0;
}

static void sees(uint16_t actor, uint8_t kind, uint64_t sequence, uint64_t tag, uint8_t flags)
{
    struct observation seen = {.kind = kind,
                               .actor = actor,
                               .tag = tag,
                               .flags = flags,
                               .message = {.producer = PRODUCER, .sequence = sequence}};
    live_log_add(history,
                 &(struct history_event){.time_ns = (int64_t)history->count * NS_PER_MS, .observation = &seen});
}

static void confirmed(uint64_t count)
{
    static const uint8_t kinds[] = {OBSERVE_ATTEMPTED, OBSERVE_SENT, OBSERVE_ANSWER, OBSERVE_ANSWERED};
    for (uint64_t sequence = 1; sequence <= count; sequence++)
        for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++)
            sees(PRODUCER, kinds[i], sequence, sequence, 0);
}

static void consumed(uint64_t sequence, uint64_t tag, uint8_t flags)
{
    sees(CONSUMER, OBSERVE_DELIVERED, sequence, tag, flags);
    sees(CONSUMER, OBSERVE_COMPLETED, sequence, tag, 0);
    sees(CONSUMER, OBSERVE_ACKED, sequence, tag, 0);
}

/* Ends the run with the first `kept` messages in the queue. */
static struct property_set violated(uint64_t kept)
{
    live_log_add(history, &(struct history_event){.time_ns = NS_PER_S, .kind = HISTORY_PHASE, .value = PHASE_END});
    for (uint64_t sequence = 1; sequence <= kept; sequence++)
        sees(NODE, OBSERVE_RECOVERED, sequence, 0, 0);
    judged = live_judge(shape, history, (bool[PROPERTY_COUNT]){0});
    return judged.totals.violated;
}

static double measure(const char *path)
{
    return measures_get(judged.measures, path).value;
}

static void a_correct_broker_is_judged_only_from_outside(G_GNUC_UNUSED void **state)
{
    confirmed(3);
    history->count++; /* a killed writer */
    for (uint64_t i = 1; i <= 3; i++)
        consumed(i, i, 0);
    assert_no_properties(violated(0));
    assert_int_equal(judged.totals.exercised[PROPERTY_DURABILITY], 3);
    assert_int_equal(judged.totals.exercised[PROPERTY_DELIVERED], 1);
    assert_int_equal(judged.totals.exercised[PROPERTY_RECOVERY], 0);
    assert_true(measure("availability.publish.max_gap") == 0.004 && measure("availability.delivery.max_gap") == 0.013);
    assert_true(isnan(measure("cost.fsyncs")) && isnan(measure("availability.service.up")));
}

static void a_message_is_lost_only_if_the_queue_has_not_kept_it(G_GNUC_UNUSED void **state)
{
    confirmed(3);
    assert_properties(violated(2), PROPERTIES(PROPERTY_DURABILITY));
    assert_true(measure("messages.lost") == 1 && measure("messages.kept") == 2);
    assert_int_equal(judged.totals.exercised[PROPERTY_DELIVERED], 0);
}

static void losses_are_unknown_if_the_queue_could_not_be_read(G_GNUC_UNUSED void **state)
{
    confirmed(3);
    history->uncounted = true;
    assert_no_properties(violated(0));
    assert_true(isnan(measure("messages.lost")) && judged.measures->lost_from[0] == 0);
}

/* Of two confirmed messages, the witness has seen the first expire. */
static void one_expires(const char *rules)
{
    g_autofree char *text =
        g_strdup_printf("queues: {q: {%s}, other: {}}\nproducers: {p: {queue: q, rate: 1/s}}\n", rules);
    shape_free(shape);
    scenario_free(scenario);
    scenario = loaded_with(text, NULL);
    shape = shape_new(scenario, SHAPE_RUN);
    confirmed(2);
    sees(NODE, OBSERVE_DIED, 1, 0, REMOVAL_EXPIRED);
}

static bool doubtful(bool shaken)
{
    struct tally *tally = tally_new(shape);
    for (uint64_t i = 0; i < history->count; i++)
        tally_add(tally, &history->records[i].seen);
    bool result = tally_is_doubtful(tally, shaken);
    tally_free(tally);
    return result;
}

static void a_message_that_the_witness_lacks_is_lost_or_after_a_fault_unknown(G_GNUC_UNUSED void **state)
{
    one_expires("ttl: 1ms");
    assert_properties(violated(0), PROPERTIES(PROPERTY_DURABILITY));
    assert_true(measure("messages.expired") == 1 && measure("messages.lost") == 1);
    assert_true(doubtful(true) && !doubtful(false));
}

static void a_removed_message_waits_only_until_a_later_one_is_delivered(G_GNUC_UNUSED void **state)
{
    shape_free(shape);
    scenario_free(scenario);
    scenario = loaded_with(
        "queues: {q: {max-length: 1}}\nproducers: {p: {queue: q, rate: 1/s}}\nconsumers: {c: {queue: q}}\n", NULL);
    shape = shape_new(scenario, SHAPE_RUN);
    confirmed(3);
    consumed(3, 1, 0);
    live_log_add(history, &(struct history_event){.time_ns = 20 * NS_PER_S, .kind = HISTORY_PHASE, .value = PHASE_END});
    sees(NODE, OBSERVE_DIED, 2, 0, REMOVAL_OVERFLOW);
    sees(NODE, OBSERVE_DIED, 1, 0, REMOVAL_OVERFLOW);
    judged = live_judge(shape, history, (bool[PROPERTY_COUNT]){0});
    assert_no_properties(judged.totals.violated);
    assert_true(measure("messages.expired") == 2 && measure("outage.delivery.total") == 0);
}

static void a_dead_letter_that_its_target_lacks_is_lost(G_GNUC_UNUSED void **state)
{
    one_expires("ttl: 1ms, dead-letter: {queue: other, strategy: at-least-once}");
    sees(NODE, OBSERVE_RECOVERED, 2, 0, 0);
    assert_properties(violated(0), PROPERTIES(PROPERTY_DURABILITY));
    assert_true(measure("messages.dead_letters_lost") == 1 && !doubtful(true));
}

static void a_requeued_message_must_return(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    sees(CONSUMER, OBSERVE_DELIVERED, 1, 1, 0);
    sees(CONSUMER, OBSERVE_ACKED, 1, 1, FRAME_NEGATIVE | FRAME_REQUEUE);
    assert_properties(violated(0), PROPERTIES(PROPERTY_DURABILITY));
}

static void refused_and_exhausted_messages_are_not_lost(G_GNUC_UNUSED void **state)
{
    confirmed(2);
    sees(CONSUMER, OBSERVE_DELIVERED, 1, 1, 0);
    sees(CONSUMER, OBSERVE_ACKED, 1, 1, FRAME_NEGATIVE);
    sees(CONSUMER, OBSERVE_DELIVERED, 2, 2, 0);
    sees(CONSUMER, OBSERVE_DELIVERED, 2, 3, FRAME_REDELIVERED);
    assert_no_properties(violated(0));
    assert_true(measure("messages.exhausted") == 1 && judged.measures->lost_from[0] == 0);
}

static void a_first_delivery_with_the_flag_proves_an_unseen_one(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    sees(CONSUMER, OBSERVE_DELIVERED, 1, 1, FRAME_REDELIVERED);
    assert_no_properties(violated(0));
    assert_true(measure("messages.exhausted") == 1 && judged.undecided == 0);
}

/* The consumer reads one delivery, and loses its connection twice. */
static void two_incidents(uint64_t missing)
{
    confirmed(missing);
    sees(CONSUMER, OBSERVE_DELIVERED, 1, 1, 0);
    sees(CONSUMER, OBSERVE_LOST, 0, 0, 0);
    sees(CONSUMER, OBSERVE_LOST, 0, 0, 0);
}

static void messages_that_unseen_deliveries_can_exhaust_are_undecided(G_GNUC_UNUSED void **state)
{
    two_incidents(2);
    assert_no_properties(violated(0));
    assert_int_equal(judged.undecided, 2);
    assert_int_equal(judged.totals.exercised[PROPERTY_DURABILITY], 0);
    assert_true(measure("messages.lost") == 0 && judged.measures->lost_from[0] == 0);
}

static void unseen_deliveries_explain_no_more_than_the_prefetch(G_GNUC_UNUSED void **state)
{
    two_incidents(3);
    assert_properties(violated(0), PROPERTIES(PROPERTY_DURABILITY));
    assert_int_equal(judged.undecided, 0);
}

static void one_incident_fails_a_message_only_once(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    sees(CONSUMER, OBSERVE_LOST, 0, 0, 0);
    sees(PRODUCER, OBSERVE_LOST, 0, 0, 0);
    assert_properties(violated(0), PROPERTIES(PROPERTY_DURABILITY));
}

static void the_end_of_the_run_fails_the_deliveries_of_a_busy_consumer(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    sees(CONSUMER, OBSERVE_DELIVERED, 1, 1, 0);
    assert_no_properties(violated(0));
    assert_int_equal(judged.undecided, 1);
}

static void a_poison_message_is_exhausted_although_a_stream_lists_it(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    for (uint64_t tag = 1; tag <= 2; tag++) {
        sees(CONSUMER, OBSERVE_DELIVERED, 1, tag, FRAME_REDELIVERED);
        sees(CONSUMER, OBSERVE_ACKED, 1, tag, FRAME_NEGATIVE | FRAME_REQUEUE);
    }
    assert_no_properties(violated(1));
    assert_true(measure("messages.exhausted") == 1);
}

static void a_message_that_was_never_published_is_a_phantom(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    consumed(2, 1, 0);
    assert_properties(violated(1), PROPERTIES(PROPERTY_NO_PHANTOM));
}

static void overtaking_breaks_the_order(G_GNUC_UNUSED void **state)
{
    confirmed(2);
    consumed(2, 1, 0);
    consumed(1, 2, 0);
    assert_properties(violated(0), PROPERTIES(PROPERTY_FIFO));
}

static void a_second_answer_is_one_too_many(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    sees(PRODUCER, OBSERVE_ANSWER, 0, 1, 0);
    assert_properties(violated(1), PROPERTIES(PROPERTY_ONE_ANSWER));
}

static void the_third_held_message_exceeds_the_prefetch(G_GNUC_UNUSED void **state)
{
    confirmed(3);
    for (uint64_t i = 1; i <= 3; i++)
        sees(CONSUMER, OBSERVE_DELIVERED, i, i, 0);
    assert_properties(violated(3), PROPERTIES(PROPERTY_PREFETCH));
    assert_int_equal(judged.totals.breaches[PROPERTY_PREFETCH], 1);
}

static void each_publish_permits_one_delivery_without_the_flag(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    sees(PRODUCER, OBSERVE_SENT, 1, 2, 0);
    for (uint64_t tag = 1; tag <= 3; tag++)
        consumed(1, tag, 0);
    assert_properties(violated(0), PROPERTIES(PROPERTY_REDELIVERED));
    assert_int_equal(judged.totals.breaches[PROPERTY_NO_DUPLICATE], 2);
    assert_int_equal(judged.totals.breaches[PROPERTY_REDELIVERED], 1);
}

/* Both replicas confirm and deliver the message, each with its own tags. */
static void each_link_of_an_active_queue_has_its_own_tags(G_GNUC_UNUSED void **state)
{
    enum { NODES = 2, WRITER = NODES, READER };
    static const uint8_t steps[][2] = {{WRITER, OBSERVE_OPENED},
                                       {READER, OBSERVE_OPENED},
                                       {WRITER, OBSERVE_SENT},
                                       {WRITER, OBSERVE_ANSWER},
                                       {READER, OBSERVE_DELIVERED}};
    shape_free(shape);
    scenario_free(scenario);
    scenario = loaded_with("cluster: {nodes: 2}\nqueues: {q: {replication: active, confirm-after: all}}\n"
                           "producers: {p: {queue: q, rate: 1/s}}\nconsumers: {c: {queue: q, dedupe: {}}}\n",
                           NULL);
    shape = shape_new(scenario, SHAPE_RUN);
    struct observation seen = {
        .kind = OBSERVE_ATTEMPTED, .actor = WRITER, .tag = 1, .message = {.producer = WRITER, .sequence = 1}};
    live_log_add(history, &(struct history_event){.observation = &seen});
    for (size_t i = 0; i < NODES * G_N_ELEMENTS(steps); i++) {
        seen.actor = steps[i / NODES][0];
        seen.kind = steps[i / NODES][1];
        seen.connection = (uint16_t)(2 * (i % NODES));
        live_log_add(history, &(struct history_event){.observation = &seen});
    }
    assert_no_properties(violated(0));
    assert_int_equal(judged.totals.exercised[PROPERTY_ONE_ANSWER], NODES);
    assert_int_equal(judged.totals.breaches[PROPERTY_ONE_ANSWER], 0);
}

static void a_changed_payload_names_no_message(G_GNUC_UNUSED void **state)
{
    struct message message = {.producer = 1, .sequence = 7, .size_bytes = 40, .body = message_body(1, 0, 7, 40)};
    size_t bytes;
    g_autofree uint8_t *body = live_body(&message, &bytes);
    for (size_t length = 0; length <= bytes; length++)
        assert_int_equal(live_body_read(body, length, 0).sequence, length == bytes ? 7 : 0);
    body[39] ^= 1;
    assert_int_equal(live_body_read(body, bytes, 0).sequence, 0);
}

static void a_prediction_agrees_within_its_range_or_near_the_measurement(G_GNUC_UNUSED void **state)
{
    const struct spread wide = {5, 1, 9}, ten = {10, 10, 10}, none = {0, 0, 0};
    assert_true(agreement_holds(MEASURE_COUNT, &wide, 9) && !agreement_holds(MEASURE_COUNT, &wide, 10));
    assert_true(agreement_holds(MEASURE_COUNT, &ten, 12) && !agreement_holds(MEASURE_COUNT, &ten, 13));
    assert_true(agreement_holds(MEASURE_SECONDS, &none, 0.19) && !agreement_holds(MEASURE_SECONDS, &none, 0.21));
    assert_false(agreement_holds(MEASURE_COUNT, &none, 0.19));
    assert_true(agreement_factor(MEASURE_COUNT, &ten, 12) == 1 && agreement_factor(MEASURE_COUNT, &ten, 30) == 3);
    assert_true(agreement_factor(MEASURE_COUNT, &ten, 0) == 10 && agreement_factor(MEASURE_SECONDS, &none, 1) == 5);
}

static void a_clear_difference_exceeds_the_range_a_factor_and_a_gap(G_GNUC_UNUSED void **state)
{
    const struct spread wide = {5, 1, 30}, ten = {10, 10, 10}, none = {0, 0, 0};
    assert_false(prediction_clearly_differs(MEASURE_COUNT, &wide, 30));
    assert_true(prediction_clearly_differs(MEASURE_COUNT, &wide, 31));
    for (int measured = 1; measured < 30; measured++)
        assert_int_equal(prediction_clearly_differs(MEASURE_SECONDS, &ten, measured), measured < 5 || measured > 20);
    assert_false(prediction_clearly_differs(MEASURE_COUNT, &none, 3));
    assert_true(prediction_clearly_differs(MEASURE_COUNT, &none, 4));
    assert_false(prediction_clearly_differs(MEASURE_SECONDS, &none, 1));
    assert_true(prediction_clearly_differs(MEASURE_SECONDS, &none, 1.1));
}

/* ---- a queue that does not return ---- */

static void scenario_is(const char *text)
{
    shape_free(shape);
    scenario_free(scenario);
    scenario = loaded_with(text, NULL);
    shape = shape_new(scenario, SHAPE_RUN);
}

static void outage_is_limited(void)
{
    scenario_is("queues: {q: {}}\nproducers: {p: {queue: q, rate: 1/s}}\nconsumers: {c: {queue: q}}\n"
                "faults: [{at: 0s, kill: n1}]\nexpect: {max-outage: 1m}\n");
}

static void fault(enum history_kind kind)
{
    live_log_add(history, &(struct history_event){.time_ns = (int64_t)history->count * NS_PER_MS, .kind = kind});
}

static bool limit_is_tested(void)
{
    violated(0);
    const struct measures *run = judged.measures;
    g_autoptr(GArray) results = expect_judge(scenario, &run, (uint64_t[]){1}, 1);
    const char *gap = g_array_index(results, struct expectation_result, 0).gap;
    assert_true(gap == NULL || strstr(gap, "the queue q") != NULL);
    return gap == NULL;
}

static void an_outage_without_an_end_tests_no_limit(G_GNUC_UNUSED void **state)
{
    outage_is_limited();
    confirmed(1);
    fault(HISTORY_FAULT_BEGINS);
    sees(PRODUCER, OBSERVE_ATTEMPTED, 2, 0, 0);
    fault(HISTORY_FAULT_ENDS);
    assert_false(limit_is_tested());
}

static void a_confirm_before_a_lasting_fault_tests_no_limit(G_GNUC_UNUSED void **state)
{
    outage_is_limited();
    confirmed(1);
    fault(HISTORY_FAULT_BEGINS);
    assert_false(limit_is_tested());
}

static void a_confirm_during_a_lasting_fault_shows_the_return(G_GNUC_UNUSED void **state)
{
    outage_is_limited();
    fault(HISTORY_FAULT_BEGINS);
    confirmed(1);
    assert_true(limit_is_tested());
}

/* ---- damaged disks ---- */

/* Of three nodes, the first `count` start with damaged files, `apart_ns` apart. Then a message is missing. */
static struct property_set violated_after_damage(const char *replication, uint16_t count, int64_t apart_ns)
{
    enum { NODES = 3, WRITER = NODES };
    static const uint8_t kinds[] = {OBSERVE_ATTEMPTED, OBSERVE_SENT, OBSERVE_ANSWER, OBSERVE_ANSWERED};
    g_autofree char *text = g_strdup_printf(
        "cluster: {nodes: 3}\nqueues: {q: {replication: %s, fsync: each}}\nproducers: {p: {queue: q, rate: 1/s}}\n"
        "faults: [{at: 0s, corrupt: n1}, {at: 1ms, kill: n1, restart: 1ms}]\n",
        replication);
    scenario_is(text);
    struct observation seen = {.actor = WRITER, .tag = 1, .message = {.producer = WRITER, .sequence = 1}};
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        seen.kind = kinds[i];
        live_log_add(history, &(struct history_event){.observation = &seen});
    }
    for (uint16_t node = 0; node < count; node++) {
        struct history_event event = {.time_ns = node * apart_ns, .actor = node, .value = node};
        for (event.kind = HISTORY_FAULT_BEGINS; event.kind <= HISTORY_FAULT_ENDS; event.kind++)
            live_log_add(history, &event);
        seen = (struct observation){.kind = OBSERVE_STARTED, .actor = node};
        live_log_add(history, &(struct history_event){.time_ns = event.time_ns, .observation = &seen});
    }
    struct property_set result = violated(0);
    assert_true(measure("messages.lost") == 1);
    assert_int_equal(judged.measures->lost_from[0], properties_any(result));
    return result;
}

static void an_unreplicated_queue_promises_no_durability_after_damage(G_GNUC_UNUSED void **state)
{
    assert_no_properties(violated_after_damage("none", 1, 0));
}

static void a_quorum_must_survive_the_damage_of_a_minority(G_GNUC_UNUSED void **state)
{
    assert_properties(violated_after_damage("quorum", 1, 0), PROPERTIES(PROPERTY_DURABILITY));
}

static void a_quorum_need_not_survive_the_damage_of_a_majority(G_GNUC_UNUSED void **state)
{
    assert_no_properties(violated_after_damage("quorum", 2, NS_PER_S));
}

static void a_quorum_must_survive_damage_that_it_had_time_to_repair(G_GNUC_UNUSED void **state)
{
    assert_properties(violated_after_damage("quorum", 3, 3600 * NS_PER_S), PROPERTIES(PROPERTY_DURABILITY));
}

/* ---- clients of a library ---- */

static void records_confirmed(uint64_t count)
{
    scenario_is("queues: {q: {kind: log}}\nproducers: {p: {queue: q, rate: 1/s}}\nconsumers: {c: {queue: q}}\n");
    history->by_library = true;
    for (uint64_t sequence = 1; sequence <= count; sequence++) {
        sees(PRODUCER, OBSERVE_ATTEMPTED, sequence, 0, 0);
        sees(PRODUCER, OBSERVE_ANSWERED, sequence, 1, 0);
    }
}

static void a_library_shows_the_order_and_hides_the_rest(G_GNUC_UNUSED void **state)
{
    static const uint64_t order[] = {1, 3, 2, 1};
    records_confirmed(3);
    for (size_t i = 0; i < G_N_ELEMENTS(order); i++)
        sees(CONSUMER, OBSERVE_DELIVERED, order[i], i + 1, 0);
    violated(3);
    assert_int_equal(judged.totals.breaches[PROPERTY_FIFO], 1);
    assert_int_equal(judged.totals.breaches[PROPERTY_NO_PHANTOM], 0);
    assert_int_equal(judged.totals.exercised[PROPERTY_ANSWERED], 1);
    assert_int_equal(judged.totals.exercised[PROPERTY_PREFETCH] + judged.totals.exercised[PROPERTY_REDELIVERED], 0);
    assert_true(isnan(measure("availability.publish.connections_lost")));
}

static void a_record_is_skipped_if_its_group_has_passed_all_its_copies(G_GNUC_UNUSED void **state)
{
    records_confirmed(3);
    sees(NODE, OBSERVE_SETTLED, 1, 0, 0);
    sees(NODE, OBSERVE_SETTLED, 2, 0, 0);
    violated(1);
    assert_true(measure("messages.kept") == 1 && measure("messages.skipped") == 1 && measure("messages.lost") == 2);
    assert_int_equal(judged.totals.breaches[PROPERTY_DURABILITY], 1);
}

static void a_processed_record_that_the_log_lacks_is_erased(G_GNUC_UNUSED void **state)
{
    records_confirmed(2);
    history->death.node = 1;
    consumed(1, 1, 0);
    consumed(2, 2, 0);
    sees(NODE, OBSERVE_SETTLED, 1, 0, 0);
    violated(0);
    assert_true(measure("messages.erased") == 1 && measure("queues.q.messages.erased") == 1);
    assert_true(measure("messages.stuck") == 0);
}

static void a_log_that_was_not_read_after_a_crash_may_have_erased_records(G_GNUC_UNUSED void **state)
{
    records_confirmed(1);
    history->death.node = 1;
    consumed(1, 1, 0);
    violated(0);
    assert_true(isnan(measure("messages.erased")) && isnan(measure("system.downtime")));
}

static void a_group_that_repeats_a_record_may_be_stuck(G_GNUC_UNUSED void **state)
{
    records_confirmed(1);
    for (uint64_t tag = 1; tag <= 3; tag++)
        consumed(1, tag, 0);
    violated(1);
    assert_true(isnan(measure("messages.stuck")) && measure("messages.erased") == 0);
}

/* ---- messages that are processed and then rejected ---- */

static void processed_and_rejected(uint64_t sequence, uint64_t tag, uint8_t flags)
{
    sees(CONSUMER, OBSERVE_DELIVERED, sequence, tag, tag > sequence ? FRAME_REDELIVERED : 0);
    sees(CONSUMER, OBSERVE_COMPLETED, sequence, tag, 0);
    sees(CONSUMER, OBSERVE_ACKED, sequence, tag, FRAME_NEGATIVE | flags);
}

static void the_removal_of_a_processed_message_counts(G_GNUC_UNUSED void **state)
{
    confirmed(2);
    processed_and_rejected(1, 1, 0);
    processed_and_rejected(2, 2, FRAME_REQUEUE);
    processed_and_rejected(2, 3, FRAME_REQUEUE);
    violated(0);
    assert_true(measure("messages.removed.rejected") == 1 && measure("messages.exhausted") == 1);
}

static void a_last_ack_may_be_lost_with_its_connection(G_GNUC_UNUSED void **state)
{
    confirmed(1);
    processed_and_rejected(1, 1, FRAME_REQUEUE);
    consumed(1, 2, FRAME_REDELIVERED);
    sees(CONSUMER, OBSERVE_LOST, 0, 0, 0);
    violated(0);
    assert_true(isnan(measure("messages.exhausted")) && measure("queues.other.messages.exhausted") == 0);
}

static void no_witness_counts_the_rejection_of_a_dead_letter(G_GNUC_UNUSED void **state)
{
    scenario_is("queues: {q: {ttl: 1ms, dead-letter: {queue: other}}, other: {}}\n"
                "producers: {p: {queue: q, rate: 1/s}}\nconsumers: {c: {queue: other}}\n");
    confirmed(1);
    struct observation seen = {
        .kind = OBSERVE_ACKED,
        .actor = CONSUMER,
        .flags = FRAME_NEGATIVE,
        .message = live_letter((struct message){.producer = PRODUCER, .sequence = 1, .route = 1}, 1, 0)};
    live_log_add(history, &(struct history_event){.observation = &seen});
    sees(NODE, OBSERVE_DIED, 1, 0, REMOVAL_EXPIRED);
    violated(0);
    assert_true(isnan(measure("messages.removed.rejected")) && measure("messages.removed.ttl") == 1);
}

#define JUDGED(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        JUDGED(a_correct_broker_is_judged_only_from_outside),
        JUDGED(a_message_is_lost_only_if_the_queue_has_not_kept_it),
        JUDGED(losses_are_unknown_if_the_queue_could_not_be_read),
        JUDGED(a_message_that_the_witness_lacks_is_lost_or_after_a_fault_unknown),
        JUDGED(a_removed_message_waits_only_until_a_later_one_is_delivered),
        JUDGED(a_dead_letter_that_its_target_lacks_is_lost),
        JUDGED(a_requeued_message_must_return),
        JUDGED(refused_and_exhausted_messages_are_not_lost),
        JUDGED(a_first_delivery_with_the_flag_proves_an_unseen_one),
        JUDGED(messages_that_unseen_deliveries_can_exhaust_are_undecided),
        JUDGED(unseen_deliveries_explain_no_more_than_the_prefetch),
        JUDGED(one_incident_fails_a_message_only_once),
        JUDGED(the_end_of_the_run_fails_the_deliveries_of_a_busy_consumer),
        JUDGED(a_poison_message_is_exhausted_although_a_stream_lists_it),
        JUDGED(a_message_that_was_never_published_is_a_phantom),
        JUDGED(overtaking_breaks_the_order),
        JUDGED(a_second_answer_is_one_too_many),
        JUDGED(the_third_held_message_exceeds_the_prefetch),
        JUDGED(each_publish_permits_one_delivery_without_the_flag),
        JUDGED(each_link_of_an_active_queue_has_its_own_tags),
        JUDGED(an_outage_without_an_end_tests_no_limit),
        JUDGED(a_confirm_before_a_lasting_fault_tests_no_limit),
        JUDGED(a_confirm_during_a_lasting_fault_shows_the_return),
        JUDGED(an_unreplicated_queue_promises_no_durability_after_damage),
        JUDGED(a_quorum_must_survive_the_damage_of_a_minority),
        JUDGED(a_quorum_need_not_survive_the_damage_of_a_majority),
        JUDGED(a_quorum_must_survive_damage_that_it_had_time_to_repair),
        JUDGED(a_library_shows_the_order_and_hides_the_rest),
        JUDGED(a_record_is_skipped_if_its_group_has_passed_all_its_copies),
        JUDGED(a_processed_record_that_the_log_lacks_is_erased),
        JUDGED(a_log_that_was_not_read_after_a_crash_may_have_erased_records),
        JUDGED(a_group_that_repeats_a_record_may_be_stuck),
        JUDGED(the_removal_of_a_processed_message_counts),
        JUDGED(a_last_ack_may_be_lost_with_its_connection),
        JUDGED(no_witness_counts_the_rejection_of_a_dead_letter),
        cmocka_unit_test(a_changed_payload_names_no_message),
        cmocka_unit_test(a_prediction_agrees_within_its_range_or_near_the_measurement),
        cmocka_unit_test(a_clear_difference_exceeds_the_range_a_factor_and_a_gap),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
