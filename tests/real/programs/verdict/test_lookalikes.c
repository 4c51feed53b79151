/* Histories that look like a mistake of the program, each paired with one that is a mistake. */
#include "tests/real/programs/serve/fake_program.h"

#define ONE_QUEUE "{queues: {q: {}}, network: {latency: 1ms}}"
#define NOWHERE 7 /* an exchange without a binding */

/* As Watermill does: equal bodies, no message-id, and the id in a header. */
static void tagged_publish(struct play *play, uint32_t wire, const char *id)
{
    static const char name[] = "_watermill_message_uuid";
    struct label label = {name, id, strlen(name), strlen(id)};
    publish_content(play, wire, 0, (struct publication){.body = "hello", .labels = &label, .label_count = 1}, 0);
}

static void a_header_tells_a_repetition_from_an_equal_body(void **state)
{
    (void)state;
    for (int repeats = 0; repeats <= 1; repeats++) {
        struct play *play = play_new(ONE_QUEUE);
        uint32_t wire = log_in(play, 0);
        tagged_publish(play, wire, "1");
        pass_ms(play, 1000);
        tagged_publish(play, wire, "2");
        pass_ms(play, 1000);
        tagged_publish(play, wire, "3");
        inject(play, "disconnect: program");
        notice_loss(play, wire);
        wire = log_in(play, 0);
        tagged_publish(play, wire, repeats ? "3" : "4");
        pass_ms(play, 1000);
        play_end(play, GUEST_EXITED);
        assert_int_equal(symptoms(play, SYMPTOM_NO_CONFIRM), !repeats);
        play_free(play);
    }
}

static void a_transient_event_without_a_listener_is_not_counted_as_lost(void **state)
{
    (void)state;
    for (unsigned how = 0; how <= TRANSIENT; how += TRANSIENT) {
        struct play *play = play_new(ONE_QUEUE);
        uint32_t wire = log_in(play, 0);
        publish(play, wire, 0, "task", CONFIRMED);
        publish(play, wire, NOWHERE, "heartbeat", CONFIRMED | how | NAMED);
        publish(play, wire, NOWHERE, "heartbeat", CONFIRMED | how | NAMED);
        pass_ms(play, 1000);
        play_end(play, GUEST_EXITED);
        assert_int_equal(symptoms(play, SYMPTOM_UNROUTABLE), 1);
        assert_int_equal(measured(play, "messages.lost"), how == TRANSIENT ? 0 : 2);
        play_free(play);
    }
}

/* A worker takes 100 ms for each of the 10 messages of a second. From the reset on, it takes `later_ms`, except during
 * one second in `spurt_s`. */
static uint64_t slowdowns(int later_ms, int spurt_s)
{
    struct play *play = play_new("{queues: {q: {}}, producers: {web: {queue: q, every: 100ms}}}");
    for (uint32_t wire = 0; wire <= 1; wire++) {
        log_in_as(play, 0, 1, 0);
        consume(play, wire, 0, 0);
        for (int ms = 0, step_ms = 0; ms < (wire == 0 ? 3000 : 30000); ms += step_ms) {
            step_ms = wire == 0 || (spurt_s > 0 && ms / 1000 % spurt_s == 0) ? 100 : later_ms;
            pass_ms(play, step_ms);
            struct client *client = &play->clients[wire];
            if (client->answered < client->delivered)
                stage_send(play->stage, wire,
                           &(struct frame){.kind = FRAME_ACK, .channel = 1, .tag = ++client->answered});
        }
        if (wire == 0) {
            inject(play, "disconnect: program");
            notice_loss(play, wire);
        }
    }
    play_end(play, GUEST_OUTLASTED);
    uint64_t count = symptoms(play, SYMPTOM_SLOWED);
    play_free(play);
    return count;
}

static void only_work_that_stays_much_slower_fails(void **state)
{
    (void)state;
    assert_int_equal(slowdowns(500, 0), 1);
    assert_int_equal(slowdowns(150, 0), 0);
    assert_int_equal(slowdowns(500, 10), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_header_tells_a_repetition_from_an_equal_body),
        cmocka_unit_test(a_transient_event_without_a_listener_is_not_counted_as_lost),
        cmocka_unit_test(only_work_that_stays_much_slower_fails),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
