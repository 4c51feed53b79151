/* The verdict on programs with known mistakes. */
#include "tests/real/programs/serve/fake_program.h"

#define ONE "queues: {q: {}}"
#define THREE "{cluster: {nodes: 3}, queues: {q: {replication: quorum}}}"

static uint32_t fail_over(struct play *play, uint32_t wire, const char *fault, uint32_t node)
{
    inject(play, fault);
    pass_ms(play, 2000);
    assert_true(play->clients[wire].lost);
    hang_up(play, wire, WIRE_END_ABRUPT);
    return log_in(play, node);
}

static void publishes_without_confirms_die_with_their_node(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "safe", 0);
    pass_ms(play, 10);
    inject(play, "power-off: n1");
    publish(play, first, 0, "a", 0);
    publish(play, first, 0, "b", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_NO_CONFIRM), 2);
    assert_int_equal(play->result->program_verdict->symptoms[SYMPTOM_NO_CONFIRM].first.message.sequence, 2);
    play_free(play);
}

static void only_the_unconfirmed_message_that_is_not_sent_again_is_lost(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "by body", CONFIRMED);
    publish(play, first, 0, "by id", CONFIRMED | NAMED);
    publish(play, first, 0, "forgotten", CONFIRMED);
    uint32_t second = fail_over(play, first, "kill: n1", 1);
    publish(play, second, 0, "by id", CONFIRMED | NAMED);
    publish(play, second, 0, "by body", CONFIRMED);
    pass_ms(play, 100);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_UNANSWERED), 1);
    assert_int_equal(play->result->program_verdict->sent_again, 2);
    assert_int_equal(play->result->program_verdict->connection.longest_ns, 2 * NS_PER_S);
    play_free(play);
}

static void equal_bodies_on_a_healthy_connection_are_different_messages(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    publish(play, first, 0, "ping", 0);
    publish(play, first, 0, "ping", 0);
    pass_ms(play, 10);
    answer_all(play, first, 0);
    pass_ms(play, 10);
    publish(play, first, 0, "ping", 0);
    publish(play, fail_over(play, first, "kill: n1", 1), 0, "ping", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_TWICE), 0);
    assert_int_equal(symptoms(play, SYMPTOM_NO_CONFIRM), 1);
    assert_int_equal(play->result->program_verdict->messages, 4);
    play_free(play);
}

static void a_nacked_message_must_be_sent_again(void **state)
{
    (void)state;
    struct play *play = play_new("{cluster: {nodes: 2}, queues: {q: {unavailable: reject}}}");
    uint32_t wire = log_in(play, 1);
    inject(play, "kill: n1, restart: 1s");
    pass_ms(play, 100);
    publish(play, wire, 0, "a", CONFIRMED);
    publish(play, wire, 0, "b", CONFIRMED);
    pass_ms(play, 5000);
    publish(play, wire, 0, "a", CONFIRMED);
    pass_ms(play, 100);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_NACKED), 1);
    assert_int_equal(measured(play, "messages.attempted"), 2);
    assert_int_equal(play->result->program_verdict->nacks, 2);
    play_free(play);
}

static void a_transient_message_is_the_fault_of_its_publisher(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED | TRANSIENT);
    publish(play, first, 0, "b", CONFIRMED);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_TRANSIENT), 1);
    assert_int_equal(measured(play, "messages.lost"), 1);
    assert_int_equal(measured(play, "messages.kept"), 1);
    play_free(play);
}

static void a_lost_disk_is_not_the_fault_of_the_program(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s, disk: wipe", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(symptoms(play, SYMPTOM_BROKER), 1);
    play_free(play);
}

static void automatic_acknowledgements_lose_the_messages_on_their_way(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, FRAME_AUTO_ACK);
    inject(play, "cut: program <-> n1");
    publish(play, log_in(play, 1), 0, "a", CONFIRMED);
    pass_ms(play, 100);
    hang_up(play, first, WIRE_END_ABRUPT);
    consume(play, log_in(play, 1), 0, FRAME_AUTO_ACK);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_AUTO_ACK), 1);
    assert_int_equal(symptoms(play, SYMPTOM_CONSUMER_AWAY), 0);
    play_free(play);
}

static void a_message_whose_confirm_was_lost_is_delivered_twice(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    inject(play, "cut: n1 -> program");
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 100);
    hang_up(play, first, WIRE_END_ABRUPT);
    uint32_t second = log_in(play, 1);
    publish(play, second, 0, "a", CONFIRMED);
    consume(play, second, 0, 0);
    answer_all(play, second, 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(symptoms(play, SYMPTOM_TWICE), 1);
    assert_int_equal(measured(play, "messages.duplicated"), 1);
    play_free(play);
}

static void a_requeued_message_is_not_delivered_twice(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", 0);
    consume(play, first, 0, 0);
    answer_all(play, first, FRAME_NEGATIVE | FRAME_REQUEUE);
    pass_ms(play, 10);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(symptoms(play, SYMPTOM_TWICE), 0);
    assert_int_equal(play->result->program_verdict->deliveries, 2);
    play_free(play);
}

static void a_consumer_that_waits_at_a_dead_machine_has_never_returned(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    inject(play, "power-off: n1");
    pass_ms(play, 11000);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_CONSUMER_AWAY), 1);
    play_free(play);
}

static void a_consumer_needs_some_time_to_return(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    inject(play, "kill: n1");
    pass_ms(play, 500);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_VACUOUS);
    play_free(play);
}

static void a_consumer_can_return_before_it_closes_its_dead_connection(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    inject(play, "power-off: n1");
    pass_ms(play, 990);
    consume(play, log_in(play, 1), 0, 0);
    pass_ms(play, 5000);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_HELD);
    assert_int_equal(play->result->program_verdict->consumer.longest_ns, NS_PER_S);
    play_free(play);
}

static void the_messages_of_a_deleted_queue_are_not_lost(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 10);
    publish(play, first, 0, "on its way", CONFIRMED);
    queue_delete(play, 0);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(symptoms(play, SYMPTOM_BROKER), 0);
    assert_int_equal(measured(play, "messages.lost"), 0);
    play_free(play);
}

static void the_end_of_the_run_loses_no_message(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    inject(play, "degrade: n1 -> program, latency: 1s");
    consume(play, first, 0, FRAME_AUTO_ACK);
    publish(play, first, 0, "on its way back", CONFIRMED);
    pass_ms(play, 100);
    publish(play, first, 0, "on its way there", 0);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_HELD);
    play_free(play);
}

static void a_quorum_queue_on_one_node_stores_transient_messages(void **state)
{
    (void)state;
    struct play *play = play_new("{}");
    uint32_t first = log_in(play, 0);
    publish(play, first, declare(play, (struct queue_wish){.name = "q", .quorum = true}), "a", CONFIRMED | TRANSIENT);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(measured(play, "messages.kept"), 1);
    play_free(play);
}

/* Publishes a message whose confirm never comes, and then `again` on a new connection. */
static int status_after_resending(const char *yaml, struct publication first, struct publication again)
{
    struct play *play = play_new(yaml);
    uint32_t wire = log_in(play, 0);
    publish_content(play, wire, 0, first, CONFIRMED);
    publish_content(play, fail_over(play, wire, "kill: n1", 1), 0, again, CONFIRMED);
    pass_ms(play, 100);
    int status = play_end(play, GUEST_EXITED);
    assert_int_equal(symptoms(play, SYMPTOM_UNANSWERED), status == EXIT_VIOLATED);
    play_free(play);
    return status;
}

static int status_with_bodies(const char *yaml, const char *first, const char *again)
{
    return status_after_resending(yaml, (struct publication){.body = first}, (struct publication){.body = again});
}

static void a_usual_field_of_a_json_body_identifies_a_message(void **state)
{
    (void)state;
    assert_int_equal(status_with_bodies(THREE, "{\"id\": 7, \"at\": 1}", "{\"id\": 7, \"at\": 2}"), EXIT_HELD);
    assert_int_equal(status_with_bodies(THREE, "{\"id\": 7, \"at\": 1}", "{\"id\": 8, \"at\": 1}"), EXIT_VIOLATED);
    assert_int_equal(
        status_with_bodies(THREE, " {\"a\": {\"orderId\": \"x\"}, \"at\": 1}", "{\"a\": {\"orderId\": \"x\"}}"),
        EXIT_HELD);
    assert_int_equal(
        status_with_bodies(THREE, "{\"user_id\": 1, \"uuid\": \"a\"}", "{\"user_id\": 1, \"uuid\": \"b\"}"),
        EXIT_VIOLATED);
    assert_int_equal(status_with_bodies(THREE, "{\"id\": 7", "{\"id\": 7,"), EXIT_VIOLATED);
}

static void a_long_body_is_searched_to_its_end_only_for_a_named_field(void **state)
{
    (void)state;
    const char *named = "{cluster: {nodes: 3}, queues: {q: {replication: quorum}}, program: {message-id: id}}";
    g_autofree char *filler = g_strnfill(2000, 'x');
    char *early[2], *late[2];
    for (int i = 0; i < 2; i++) {
        early[i] = g_strdup_printf("{\"id\": 7, \"a\": [{\"b\": \"\\\"],\", \"c\": \"%s,%d\"}]}", filler, i);
        late[i] = g_strdup_printf("{\"a\": \"%s%d\", \"id\": 7}", filler, i);
    }
    assert_int_equal(status_with_bodies(THREE, early[0], early[1]), EXIT_HELD);
    assert_int_equal(status_with_bodies(THREE, late[0], late[1]), EXIT_VIOLATED);
    assert_int_equal(status_with_bodies(named, late[0], late[1]), EXIT_HELD);
    for (int i = 0; i < 2; i++) {
        g_free(early[i]);
        g_free(late[i]);
    }
}

static void the_scenario_can_name_the_field_with_the_id(void **state)
{
    (void)state;
    const char *named = "{cluster: {nodes: 3}, queues: {q: {replication: quorum}}, program: {message-id: order.n}}";
    const char *first = "{\"order\": {\"n\": 7}, \"at\": 1}", *again = "{\"order\": {\"n\": 7}, \"at\": 2}";
    assert_int_equal(status_with_bodies(THREE, first, again), EXIT_VIOLATED);
    assert_int_equal(status_with_bodies(named, first, again), EXIT_HELD);
}

static void a_header_or_the_body_identifies_a_message_whose_id_is_new_each_time(void **state)
{
    (void)state;
    const struct label key = {"X-Idempotency-Key", "k", 17, 1}, trace = {"trace-id", "k", 8, 1};
    struct publication first = {.id = "a", .body = "same"}, again = {.id = "b", .body = "same"};
    assert_int_equal(status_after_resending(THREE, first, again), EXIT_HELD);
    again.body = "other";
    first.label_count = again.label_count = 1;
    first.labels = again.labels = &key;
    assert_int_equal(status_after_resending(THREE, first, again), EXIT_HELD);
    first.labels = again.labels = &trace;
    assert_int_equal(status_after_resending(THREE, first, again), EXIT_VIOLATED);
}

static void a_body_that_many_messages_share_hides_no_loss(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    publish_content(play, first, 0, (struct publication){.id = "a", .body = "ping"}, CONFIRMED);
    pass_ms(play, 10);
    publish_content(play, first, 0, (struct publication){.id = "b", .body = "ping"}, CONFIRMED);
    publish_content(play, fail_over(play, first, "kill: n1", 1), 0, (struct publication){.id = "c", .body = "ping"},
                    CONFIRMED);
    pass_ms(play, 100);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_UNANSWERED), 1);
    play_free(play);
}

static void a_request_that_is_repeated_into_a_silence_is_one_message(void **state)
{
    (void)state;
    for (unsigned how = 0; how <= CONFIRMED; how++) {
        struct play *play = play_new(THREE);
        uint32_t first = log_in(play, 0);
        inject(play, "power-off: n1");
        for (const char *const *id = (const char *const[]){"a", "b", "c", NULL}; *id != NULL; id++) {
            publish_content(play, first, 0, (struct publication){.id = *id, .body = "request"}, how);
            pass_ms(play, 1000);
        }
        hang_up(play, first, WIRE_END_ABRUPT);
        publish_content(play, log_in(play, 1), 0, (struct publication){.id = "d", .body = "request"}, how);
        pass_ms(play, 5000);
        assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
        assert_int_equal(play->result->program_verdict->messages, 1);
        play_free(play);
    }
}

/* Loses one message without a confirm in the queue "statistics", which the program declares. */
static int status_of_a_careless_publisher(const char *settings)
{
    g_autofree char *yaml = g_strdup_printf("{cluster: {nodes: 3}, %s}", settings);
    struct play *play = play_new(yaml);
    uint16_t queue = declare(play, (struct queue_wish){.name = "statistics", .quorum = true});
    uint32_t first = log_in(play, 0);
    pass_ms(play, 100);
    publish(play, first, queue, "a", 0);
    fail_over(play, first, "kill: n1", 1);
    int status = play_end(play, GUEST_EXITED);
    assert_int_equal(symptoms(play, SYMPTOM_NO_CONFIRM) + symptoms(play, SYMPTOM_PERMITTED), 1);
    play_free(play);
    return status;
}

static void a_queue_may_lose_messages_if_the_scenario_says_so(void **state)
{
    (void)state;
    assert_int_equal(status_of_a_careless_publisher("program: {may-lose: [logs, 'stat*']}"), EXIT_HELD);
    assert_int_equal(status_of_a_careless_publisher("program: {may-lose: statistics}"), EXIT_HELD);
    assert_int_equal(status_of_a_careless_publisher("program: {may-lose: [stat]}"), EXIT_VIOLATED);
}

static void an_expectation_waives_or_tests_a_finding(void **state)
{
    (void)state;
    assert_int_equal(status_of_a_careless_publisher("expect: {program.lost_without_confirms: any}"), EXIT_HELD);
    assert_int_equal(status_of_a_careless_publisher("expect: {program.lost-without-confirms: at most 1}"), EXIT_HELD);
    assert_int_equal(status_of_a_careless_publisher("expect: {program.lost_without_confirms: 0}"), EXIT_VIOLATED);
    assert_int_equal(status_of_a_careless_publisher("expect: {program.lost_transient: any}"), EXIT_VIOLATED);
    assert_int_equal(status_of_a_careless_publisher("program: {may-lose: '*'}, expect: {program.reconnect.max: 1s}"),
                     EXIT_VIOLATED);
    assert_int_equal(status_of_a_careless_publisher("program: {may-lose: '*'}, expect: {program.done_twice: 0}"),
                     EXIT_VACUOUS);
}

static void only_the_errors_of_the_program_itself_fail_it(void **state)
{
    (void)state;
    enum { ACK = 0x3C0050, NACK = 0x3C0078, PUBLISH = 0x3C0028, DECLARE = 0x32000A, CLOSE_OK = 0x140029 };
    static const struct {
        uint16_t code;
        uint32_t method;
        enum symptom symptom;
    } errors[] = {{406, ACK, SYMPTOM_UNKNOWN_TAG},
                  {406, NACK, SYMPTOM_UNKNOWN_TAG},
                  {505, PUBLISH, SYMPTOM_FRAME_ORDER},
                  {501, 0, SYMPTOM_FRAME_ORDER},
                  {504, PUBLISH, SYMPTOM_CLOSED_CHANNEL},
                  {504, CLOSE_OK, SYMPTOMS},
                  {406, 0, SYMPTOMS},
                  {404, DECLARE, SYMPTOMS}};
    for (size_t i = 0; i < 2 * G_N_ELEMENTS(errors); i++) {
        struct play *play = play_new(THREE);
        bool injected = i % 2 == 0, blames = errors[i / 2].symptom != SYMPTOMS;
        uint32_t wire = log_in(play, 0);
        publish(play, wire, 0, "a", CONFIRMED);
        pass_ms(play, 5000);
        wire = injected ? fail_over(play, wire, "kill: n1", 1) : wire;
        stage_sign(play->stage, SIGN_ERROR, wire, 0,
                   (struct frame){.channel = 1, .count = errors[i / 2].code, .tag = errors[i / 2].method});
        assert_int_equal(play_end(play, GUEST_EXITED), injected && blames ? EXIT_VIOLATED : EXIT_HELD);
        assert_true(!blames || symptoms(play, errors[i / 2].symptom) == 1);
        play_free(play);
    }
}

/* The program uses n1, and n2 leads its queue. */
static int status_after_fault(const char *fault, bool early)
{
    struct play *play = play_new("{cluster: {nodes: 3}, queues: {other: {}, q: {replication: quorum}}}");
    if (early) {
        inject(play, fault);
        pass_ms(play, 5000);
    }
    consume(play, log_in(play, 0), 1, 0);
    if (!early)
        inject(play, fault);
    pass_ms(play, 5000);
    int status = play_end(play, GUEST_OUTLASTED);
    assert_int_equal(symptoms(play, SYMPTOM_UNTOUCHED), status == EXIT_VACUOUS);
    play_free(play);
    return status;
}

static void a_program_that_no_fault_touches_is_not_tested(void **state)
{
    (void)state;
    assert_int_equal(status_after_fault("kill: n1, restart: 1s", true), EXIT_VACUOUS);
    assert_int_equal(status_after_fault("kill: n3, restart: 1s", false), EXIT_VACUOUS);
    assert_int_equal(status_after_fault("cut: program <-> n3, for: 1s", false), EXIT_VACUOUS);
    assert_int_equal(status_after_fault("kill: leader of q, restart: 1s", false), EXIT_HELD);
    assert_int_equal(status_after_fault("pause: n1, for: 1s", false), EXIT_HELD);
}

/* A stored result can have connections without a sign of their login. */
static int status_without_signs(int64_t waited_ms)
{
    struct play *play = play_new(THREE);
    play->clients[play->client_count++].open = true;
    stage_input(play->stage, GUEST_OPEN, 0, 0);
    consume(play, 0, 0, 0);
    inject(play, "power-off: n1");
    pass_ms(play, waited_ms);
    int status = play_end(play, GUEST_OUTLASTED);
    play_free(play);
    return status;
}

static void inputs_without_signs_get_the_usual_patience(void **state)
{
    (void)state;
    assert_int_equal(status_without_signs(3000), EXIT_VACUOUS);
    assert_int_equal(status_without_signs(30000), EXIT_VIOLATED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(publishes_without_confirms_die_with_their_node),
        cmocka_unit_test(only_the_unconfirmed_message_that_is_not_sent_again_is_lost),
        cmocka_unit_test(equal_bodies_on_a_healthy_connection_are_different_messages),
        cmocka_unit_test(a_nacked_message_must_be_sent_again),
        cmocka_unit_test(a_transient_message_is_the_fault_of_its_publisher),
        cmocka_unit_test(a_lost_disk_is_not_the_fault_of_the_program),
        cmocka_unit_test(automatic_acknowledgements_lose_the_messages_on_their_way),
        cmocka_unit_test(a_message_whose_confirm_was_lost_is_delivered_twice),
        cmocka_unit_test(a_requeued_message_is_not_delivered_twice),
        cmocka_unit_test(a_consumer_that_waits_at_a_dead_machine_has_never_returned),
        cmocka_unit_test(a_consumer_needs_some_time_to_return),
        cmocka_unit_test(a_consumer_can_return_before_it_closes_its_dead_connection),
        cmocka_unit_test(the_messages_of_a_deleted_queue_are_not_lost),
        cmocka_unit_test(the_end_of_the_run_loses_no_message),
        cmocka_unit_test(a_quorum_queue_on_one_node_stores_transient_messages),
        cmocka_unit_test(a_usual_field_of_a_json_body_identifies_a_message),
        cmocka_unit_test(a_long_body_is_searched_to_its_end_only_for_a_named_field),
        cmocka_unit_test(the_scenario_can_name_the_field_with_the_id),
        cmocka_unit_test(a_header_or_the_body_identifies_a_message_whose_id_is_new_each_time),
        cmocka_unit_test(a_body_that_many_messages_share_hides_no_loss),
        cmocka_unit_test(a_request_that_is_repeated_into_a_silence_is_one_message),
        cmocka_unit_test(a_queue_may_lose_messages_if_the_scenario_says_so),
        cmocka_unit_test(an_expectation_waives_or_tests_a_finding),
        cmocka_unit_test(only_the_errors_of_the_program_itself_fail_it),
        cmocka_unit_test(a_program_that_no_fault_touches_is_not_tested),
        cmocka_unit_test(inputs_without_signs_get_the_usual_patience),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
