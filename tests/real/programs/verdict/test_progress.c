/* The verdict on the progress of programs. Each test has a faulty program, and a correct one that looks like it. */
#include "tests/real/programs/serve/fake_program.h"

#define CLUSTER "cluster: {nodes: 3}, queues: {q: {replication: quorum}, r: {replication: quorum}}"
#define PLAIN "{" CLUSTER "}"
#define FED "{" CLUSTER ", producers: {web: {queue: q, every: 100ms}}}"
#define KILL "kill: n1, restart: 1s"
#define STEP_MS 100
#define LONG_MS 13000 /* beyond the patience */

/* Expects this status, and for a failure this symptom. */
static void verdict_is(struct play *play, enum guest_ending how, int status, enum symptom symptom)
{
    int actual = play_end(play, how);
    const struct program_verdict *verdict = play->result->program_verdict;
    for (guint i = 0; actual != status && i < verdict->remarks->len; i++)
        print_error("%s\n", g_array_index(verdict->remarks, struct judgement, i).text);
    assert_int_equal(actual, status);
    if (status != EXIT_HELD) {
        assert_int_not_equal(symptoms(play, symptom), 0);
        assert_int_equal(verdict->symptoms[symptom].first.weight,
                         status == EXIT_VIOLATED ? OUTCOME_FAILED : OUTCOME_UNTESTED);
    }
    play_free(play);
}

static int failing(bool faulty)
{
    return faulty ? EXIT_VIOLATED : EXIT_HELD;
}

static void send_one(struct play *play, uint32_t wire, uint32_t exchange)
{
    g_autofree char *text = g_strdup_printf("%" G_GUINT64_FORMAT, play->stage->messages);
    publish(play, wire, exchange, text, CONFIRMED | NAMED);
}

static void send_for(struct play *play, uint32_t wire, uint32_t exchange, int ms)
{
    for (; ms > 0; ms -= STEP_MS) {
        send_one(play, wire, exchange);
        pass_ms(play, STEP_MS);
    }
}

/* Answers whenever the connection holds `batch` deliveries. */
static void work_for(struct play *play, uint32_t wire, uint64_t batch, uint8_t flags, int ms)
{
    for (; ms > 0; ms -= STEP_MS) {
        pass_ms(play, STEP_MS);
        if (play->clients[wire].delivered >= play->clients[wire].answered + batch)
            answer_all(play, wire, flags);
    }
}

/* A worker of the queue q at n1, which has worked for two seconds. */
static uint32_t worker_start(struct play *play, uint32_t heartbeat_s, uint64_t batch)
{
    uint32_t wire = log_in_as(play, 0, 1, heartbeat_s);
    consume(play, wire, 0, 0);
    work_for(play, wire, batch, 0, 2000);
    return wire;
}

static uint32_t reconnect(struct play *play, uint32_t wire, const char *fault)
{
    inject(play, fault);
    notice_loss(play, wire);
    return log_in_as(play, 1, 1, 0);
}

/* ---- consumers ---- */

static void a_consumer_that_returns_must_acknowledge_again(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new(FED);
        uint32_t wire = reconnect(play, worker_start(play, 0, 1), KILL);
        consume(play, wire, 0, 0);
        work_for(play, wire, faulty ? UINT32_MAX : 1, 0, 8000);
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_CONSUMER_STALLED);
    }
}

static void a_consumer_that_has_just_returned_has_not_shown_that_it_works(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    consume(play, reconnect(play, worker_start(play, 0, 1), KILL), 0, 0);
    pass_ms(play, 2000);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VACUOUS, SYMPTOM_CONSUMER_STALLED);
}

static void a_consumer_may_keep_an_incomplete_batch(void **state)
{
    (void)state;
    struct play *play = play_new("{" CLUSTER ", producers: {web: {queue: q, every: 100ms, messages: 55}}}");
    uint32_t wire = reconnect(play, worker_start(play, 0, 10), KILL);
    consume(play, wire, 0, 0);
    work_for(play, wire, 10, 0, 20000);
    assert_true(play->clients[wire].delivered > play->clients[wire].answered);
    verdict_is(play, GUEST_OUTLASTED, EXIT_HELD, SYMPTOMS);
}

static void a_consumer_may_be_as_slow_as_it_was(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    uint32_t wire = log_in_as(play, 0, 1, 0);
    consume(play, wire, 0, 0);
    work_for(play, wire, 80, 0, 9000);
    wire = reconnect(play, wire, KILL);
    consume(play, wire, 0, 0);
    work_for(play, wire, 80, 0, 14000);
    verdict_is(play, GUEST_OUTLASTED, EXIT_HELD, SYMPTOMS);
}

static void a_consumer_that_rejects_everything_since_the_fault_has_stalled(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    uint32_t wire = reconnect(play, worker_start(play, 0, 1), KILL);
    consume(play, wire, 0, 0);
    work_for(play, wire, 1, FRAME_NEGATIVE, 8000);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, SYMPTOM_CONSUMER_STALLED);
}

static void a_consumer_that_requeues_everything_has_stalled_whatever_it_holds_at_the_end(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    uint32_t wire = reconnect(play, worker_start(play, 0, 1), KILL);
    consume(play, wire, 0, 0);
    work_for(play, wire, 1, FRAME_NEGATIVE | FRAME_REQUEUE, 8000);
    pass_ms(play, STEP_MS);
    assert_true(play->clients[wire].delivered > play->clients[wire].answered);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, SYMPTOM_CONSUMER_STALLED);
}

static void a_program_whose_every_message_is_refused_is_not_tested(void **state)
{
    (void)state;
    for (int sent = 0; sent <= 1; sent++) {
        struct play *play = play_new(PLAIN);
        uint32_t wire = reconnect(play, log_in_as(play, 0, 1, 0), KILL);
        pass_ms(play, 2000);
        send_for(play, wire, 0, sent * STEP_MS);
        stage_sign(play->stage, SIGN_ERROR, wire, 0, (struct frame){.channel = 2, .count = 403});
        hang_up(play, wire, WIRE_END_ORDERLY);
        assert_int_equal(play_end(play, GUEST_EXITED), sent ? EXIT_HELD : EXIT_VACUOUS);
        assert_int_equal(play->result->program_verdict->refusal, 403);
        play_free(play);
    }
}

static void a_working_consumer_does_not_hide_a_stalled_one(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    uint32_t other = log_in_as(play, 2, 1, 0);
    consume(play, reconnect(play, worker_start(play, 0, 1), KILL), 0, 0);
    consume(play, other, 0, 0);
    work_for(play, other, 1, 0, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, SYMPTOM_CONSUMER_STALLED);
}

static void a_consumer_whose_channel_was_closed_must_return(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    uint32_t wire = worker_start(play, 0, 1);
    inject(play, "pause: n1, for: 10ms");
    pass_ms(play, 100);
    stage_sign(play->stage, SIGN_ERROR, wire, 0, (struct frame){.channel = 1, .count = 404});
    stage_send(play->stage, wire, &(struct frame){.kind = FRAME_CLOSE, .channel = 1});
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, SYMPTOM_CONSUMER_AWAY);
}

static void a_consumer_that_has_never_acknowledged_is_undecided(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    consume(play, reconnect(play, worker_start(play, 0, UINT32_MAX), KILL), 0, 0);
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VACUOUS, SYMPTOM_CONSUMER_STALLED);
}

static void a_worker_that_empties_the_queue_does_not_hide_a_dead_one(void **state)
{
    (void)state;
    struct play *play = play_new("{" CLUSTER ", producers: {web: {queue: q, every: 100ms, messages: 120}}}");
    uint32_t wire = worker_start(play, 0, 1), other = log_in_as(play, 2, 2, 0);
    consume(play, other, 0, 0);
    inject(play, KILL);
    notice_loss(play, wire);
    work_for(play, other, 1, 0, LONG_MS);
    verdict_is(play, GUEST_EXITED, EXIT_VIOLATED, SYMPTOM_CONSUMER_AWAY);
}

/* ---- patience ---- */

static void silent_verdict_is(const char *yaml, uint32_t heartbeat_s, const char *fault, int ms, int status)
{
    struct play *play = play_new(yaml);
    worker_start(play, heartbeat_s, 1);
    pass_ms(play, 10);
    inject(play, fault);
    pass_ms(play, ms);
    verdict_is(play, GUEST_OUTLASTED, status, SYMPTOM_CONSUMER_AWAY);
}

static void a_client_gets_the_time_of_its_heartbeats_to_notice_a_silent_node(void **state)
{
    (void)state;
    silent_verdict_is(FED, 0, "power-off: n1, restart: 1s", LONG_MS, EXIT_VIOLATED);
    silent_verdict_is(FED, 60, "power-off: n1, restart: 1s", 40000, EXIT_VACUOUS);
    silent_verdict_is(FED, 5, "power-off: n1, restart: 1s", 29000, EXIT_VACUOUS);
    silent_verdict_is(FED, 5, "power-off: n1, restart: 1s", 31000, EXIT_VIOLATED);
}

static void a_backoff_may_be_as_long_as_the_patience_or_the_outage(void **state)
{
    (void)state;
    const char *patient = "{" CLUSTER ", producers: {web: {queue: q, every: 100ms}}, program: {patience: 20s}}";
    silent_verdict_is(FED, 0, KILL, 10500, EXIT_VACUOUS);
    silent_verdict_is(FED, 0, KILL, 11500, EXIT_VIOLATED);
    silent_verdict_is(patient, 0, KILL, 20500, EXIT_VACUOUS);
    silent_verdict_is(FED, 0, "kill: n1, restart: 20s", 39000, EXIT_VACUOUS);
    silent_verdict_is(FED, 0, "kill: n1, restart: 20s", 41000, EXIT_VIOLATED);
    silent_verdict_is(FED, 0, "kill: n1", 41000, EXIT_VACUOUS);
}

static void a_connection_that_waits_for_a_retransmission_is_undecided(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    uint32_t wire = worker_start(play, 0, 1);
    inject(play, "cut: program <-> n1, for: 53s");
    stage_input(play->stage, GUEST_SILENCE, wire, 1);
    pass_ms(play, 85000);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VACUOUS, SYMPTOM_CONSUMER_AWAY);
}

static void a_slow_network_gives_no_more_time(void **state)
{
    (void)state;
    silent_verdict_is("{" CLUSTER ", faults: [{at: 1s, degrade: program <-> n1, latency: 1ms}]}", 0, KILL, LONG_MS,
                      EXIT_VIOLATED);
}

static void a_process_that_has_logged_in_again_needs_no_other_node(void **state)
{
    (void)state;
    struct play *play = play_new(FED);
    reconnect(play, worker_start(play, 0, 1), "kill: n1");
    pass_ms(play, 7000);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, SYMPTOM_CONSUMER_AWAY);
}

static void a_program_that_ends_with_its_connection_fails_even_with_status_0(void **state)
{
    (void)state;
    for (int at_once = 0; at_once <= 1; at_once++) {
        struct play *play = play_new(FED);
        uint32_t wire = worker_start(play, 0, 1);
        inject(play, KILL);
        notice_loss(play, wire);
        pass_ms(play, at_once ? 0 : 3000);
        verdict_is(play, GUEST_EXITED, at_once ? EXIT_VIOLATED : EXIT_VACUOUS, SYMPTOM_CONSUMER_AWAY);
    }
}

static void a_restarted_program_must_subscribe_again(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new(FED);
        uint32_t wire = worker_start(play, 0, 1);
        inject(play, "stop: program, restart: 1s");
        hang_up(play, wire, WIRE_END_ORDERLY);
        stage_input(play->stage, GUEST_DOWN, 0, 0);
        pass_ms(play, 1500);
        wire = log_in_as(play, 0, 2, 0);
        if (!faulty)
            consume(play, wire, 0, 0);
        work_for(play, wire, 1, 0, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_CONSUMER_AWAY);
    }
}

/* ---- publishers ---- */

static uint32_t sender_start(struct play *play)
{
    uint32_t wire = log_in_as(play, 0, 1, 0);
    send_for(play, wire, 0, 2000);
    return wire;
}

static void a_publisher_that_returns_must_send_more_than_one_message(void **state)
{
    (void)state;
    for (int count = 0; count <= 2; count++) {
        struct play *play = play_new(PLAIN);
        send_for(play, reconnect(play, sender_start(play), KILL), 0, count * STEP_MS);
        pass_ms(play, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(count < 2), SYMPTOM_PUBLISHER_STALLED);
    }
}

static void a_publisher_that_had_finished_need_not_publish_again(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    uint32_t wire = sender_start(play);
    pass_ms(play, 1000);
    reconnect(play, wire, KILL);
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_HELD, SYMPTOMS);
}

static void a_publisher_without_confirms_can_finish_during_a_silence(void **state)
{
    (void)state;
    struct play *play = play_new("{" CLUSTER ", program: {may-lose: q}}");
    uint32_t wire = sender_start(play);
    inject(play, "power-off: n1, restart: 3s");
    for (int i = 0; i < 10; i++) {
        publish(play, wire, 0, "statistics", 0);
        pass_ms(play, STEP_MS);
    }
    pass_ms(play, 1000);
    hang_up(play, wire, WIRE_END_ABRUPT);
    log_in_as(play, 1, 1, 0);
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_HELD, SYMPTOMS);
}

static void an_idle_publisher_may_reconnect_only_with_its_next_message(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    uint32_t wire = sender_start(play);
    pass_ms(play, 1000);
    inject(play, KILL);
    notice_loss(play, wire);
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VACUOUS, SYMPTOM_CONNECTION_AWAY);
}

static void only_a_new_process_can_take_over_from_a_dead_publisher(void **state)
{
    (void)state;
    for (int old = 0; old <= 1; old++) {
        struct play *play = play_new(PLAIN);
        uint32_t first = log_in_as(play, 0, 1, 0), other = old ? log_in_as(play, 2, 2, 0) : 0;
        send_for(play, first, 0, 2000);
        inject(play, KILL);
        notice_loss(play, first);
        send_for(play, old ? other : log_in_as(play, 2, 2, 0), 0, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(old), SYMPTOM_PUBLISHER_STALLED);
    }
}

static void publishes_to_another_queue_do_not_hide_a_dead_publisher(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    send_for(play, reconnect(play, sender_start(play), KILL), 1, LONG_MS);
    verdict_is(play, GUEST_EXITED, EXIT_VIOLATED, SYMPTOM_PUBLISHER_STALLED);
}

static void a_pool_may_shrink_if_it_does_the_same_work(void **state)
{
    (void)state;
    for (int slower = 0; slower <= 1; slower++) {
        struct play *play = play_new(PLAIN);
        uint32_t pool[] = {log_in_as(play, 0, 1, 0), log_in_as(play, 0, 1, 0)};
        for (int i = 0; i < 20; i++)
            send_for(play, pool[i % 2], 0, STEP_MS);
        uint32_t wire = reconnect(play, pool[0], KILL);
        notice_loss(play, pool[1]);
        for (int ms = 0; ms < LONG_MS; ms += (1 + slower) * STEP_MS) {
            send_for(play, wire, 0, STEP_MS);
            pass_ms(play, (int64_t)slower * STEP_MS);
        }
        verdict_is(play, GUEST_OUTLASTED, failing(slower), SYMPTOM_PUBLISHER_STALLED);
    }
}

static void send_briefly(struct play *play, uint32_t node, int count)
{
    for (int i = 0; i < count; i++) {
        uint32_t wire = log_in_as(play, node, 1, 0);
        send_for(play, wire, 0, STEP_MS);
        hang_up(play, wire, WIRE_END_ORDERLY);
        pass_ms(play, 10);
    }
}

static void a_publisher_with_a_connection_for_each_message_must_go_on(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new(PLAIN);
        send_briefly(play, 0, 10);
        inject(play, KILL);
        pass_ms(play, 2000);
        send_briefly(play, 0, faulty ? 0 : 10);
        pass_ms(play, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_PUBLISHER_STALLED);
    }
}

static void a_publisher_must_go_on_after_a_nack(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play =
            play_new("{cluster: {nodes: 2}, queues: {q: {unavailable: reject}}, program: {may-lose: q}}");
        uint32_t wire = log_in_as(play, 1, 1, 0);
        send_for(play, wire, 0, 2000);
        inject(play, KILL);
        send_for(play, wire, 0, faulty ? 300 : 4000);
        assert_int_not_equal(play->clients[wire].nacks, 0);
        pass_ms(play, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_PUBLISHER_STALLED);
    }
}

static void a_publisher_must_go_on_after_a_late_confirm(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new(PLAIN);
        uint32_t wire = sender_start(play);
        inject(play, "pause: n1, for: 1s");
        send_for(play, wire, 0, faulty ? STEP_MS : 800);
        pass_ms(play, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_PUBLISHER_STALLED);
    }
}

static void a_worker_must_publish_again_only_if_it_gets_deliveries(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play =
            play_new(faulty ? FED : "{" CLUSTER ", producers: {web: {queue: q, every: 100ms, messages: 20}}}");
        uint32_t wire = log_in_as(play, 0, 1, 0);
        consume(play, wire, 0, 0);
        for (int i = 0; i < 20; i++) {
            work_for(play, wire, 1, 0, STEP_MS);
            send_one(play, wire, 1);
        }
        pass_ms(play, 10);
        wire = reconnect(play, wire, KILL);
        consume(play, wire, 0, 0);
        work_for(play, wire, 1, 0, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_PUBLISHER_STALLED);
    }
}

static void poll_for(struct play *play, uint32_t wire, int ms)
{
    for (; ms > 0; ms -= STEP_MS) {
        stage_send(play->stage, wire, &(struct frame){.kind = FRAME_GET, .channel = 1});
        pass_ms(play, STEP_MS);
    }
}

static void a_poller_must_poll_again(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new(PLAIN);
        uint32_t wire = log_in_as(play, 0, 1, 0);
        poll_for(play, wire, 2000);
        poll_for(play, reconnect(play, wire, KILL), faulty ? 0 : 2000);
        pass_ms(play, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_POLLER_STALLED);
    }
}

/* ---- temporary queues ---- */

static void bind_to(const struct play *play, uint32_t exchange, uint16_t queue)
{
    assert_true(stage_declare(
        play->stage, &(struct declaration){.kind = DECLARE_BINDING, .address.exchange = exchange, .queue = queue}));
}

static void a_subscriber_must_bind_its_new_queue(void **state)
{
    (void)state;
    const struct {
        bool binds;
        int ms, status;
    } cases[] = {{true, 3000, EXIT_HELD}, {false, 3000, EXIT_VIOLATED}, {false, 1200, EXIT_VACUOUS}};
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct play *play = play_new(PLAIN);
        uint32_t subscriber = log_in_as(play, 0, 1, 0), sender = log_in_as(play, 2, 2, 0);
        uint16_t old = declare(play, (struct queue_wish){.name = "old"});
        bind_to(play, 0, old);
        consume(play, subscriber, old, FRAME_AUTO_ACK);
        send_for(play, sender, 0, 2000);
        inject(play, "disconnect: n1");
        notice_loss(play, subscriber);
        queue_delete(play, old);
        subscriber = log_in_as(play, 1, 1, 0);
        uint16_t new = declare(play, (struct queue_wish){.name = "new", .node = 1});
        if (cases[i].binds)
            bind_to(play, 0, new);
        consume(play, subscriber, new, FRAME_AUTO_ACK);
        send_for(play, sender, 0, cases[i].ms);
        verdict_is(play, GUEST_EXITED, cases[i].status, SYMPTOM_NOT_ROUTED);
    }
}

static void a_queue_for_replies_must_return_only_if_replies_go_on(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new(PLAIN);
        uint32_t caller = log_in_as(play, 0, 1, 0), server = log_in_as(play, 2, 2, 0);
        uint16_t replies = declare(play, (struct queue_wish){.name = "replies"});
        consume(play, caller, replies, FRAME_AUTO_ACK);
        publish(play, server, replies, "reply", DIRECT);
        pass_ms(play, 1000);
        inject(play, "disconnect: n1");
        notice_loss(play, caller);
        queue_delete(play, replies);
        for (int ms = 0; ms < LONG_MS; ms += 1000) {
            pass_ms(play, 1000);
            if (faulty)
                publish(play, server, replies, "reply", DIRECT);
        }
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_CONSUMER_AWAY);
    }
}

static void a_caller_may_change_its_queue_for_replies_again(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new(PLAIN);
        uint32_t caller = log_in_as(play, 0, 1, 0), server = log_in_as(play, 2, 2, 0);
        uint16_t first = declare(play, (struct queue_wish){.name = "first"});
        consume(play, caller, first, FRAME_AUTO_ACK);
        publish(play, server, first, "reply", DIRECT);
        pass_ms(play, 1000);
        inject(play, "disconnect: n1");
        notice_loss(play, caller);
        queue_delete(play, first);
        caller = log_in_as(play, 0, 1, 0);
        consume(play, caller, declare(play, (struct queue_wish){.name = "second"}), FRAME_AUTO_ACK);
        pass_ms(play, 5000);
        publish(play, server, first, "late reply", DIRECT);
        uint16_t third = declare(play, (struct queue_wish){.name = "third"});
        consume(play, caller, third, FRAME_AUTO_ACK);
        for (int ms = 0; ms < LONG_MS; ms += 1000) {
            pass_ms(play, 1000);
            publish(play, server, faulty ? first : third, "reply", DIRECT);
        }
        verdict_is(play, GUEST_OUTLASTED, failing(faulty), SYMPTOM_NOT_ROUTED);
    }
}

static void a_command_that_must_end_fails_if_it_outlasts_the_scenario(void **state)
{
    (void)state;
    for (int faulty = 0; faulty <= 1; faulty++) {
        struct play *play = play_new("{" CLUSTER ", program: {must-end: true}}");
        send_one(play, log_in_as(play, 0, 1, 0), 0);
        pass_ms(play, 1000);
        verdict_is(play, faulty ? GUEST_OUTLASTED : GUEST_EXITED, failing(faulty), SYMPTOM_UNFINISHED);
    }
}

static void the_consumer_of_a_queue_that_the_program_has_deleted_need_not_return(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    uint32_t wire = log_in_as(play, 0, 1, 0);
    uint16_t queue = declare(play, (struct queue_wish){.name = "brief"});
    consume(play, wire, queue, 0);
    queue_delete(play, queue);
    pass_ms(play, 1000);
    reconnect(play, wire, KILL);
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_HELD, SYMPTOMS);
}

static void a_consumer_must_return_if_its_queue_dies_with_another_node(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    uint16_t queue = declare(play, (struct queue_wish){.name = "transient"});
    consume(play, log_in_as(play, 1, 1, 0), queue, 0);
    inject(play, KILL);
    queue_delete(play, queue);
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, SYMPTOM_CONSUMER_AWAY);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_consumer_that_returns_must_acknowledge_again),
        cmocka_unit_test(a_consumer_that_has_just_returned_has_not_shown_that_it_works),
        cmocka_unit_test(a_consumer_may_keep_an_incomplete_batch),
        cmocka_unit_test(a_consumer_may_be_as_slow_as_it_was),
        cmocka_unit_test(a_consumer_that_rejects_everything_since_the_fault_has_stalled),
        cmocka_unit_test(a_consumer_that_requeues_everything_has_stalled_whatever_it_holds_at_the_end),
        cmocka_unit_test(a_program_whose_every_message_is_refused_is_not_tested),
        cmocka_unit_test(a_working_consumer_does_not_hide_a_stalled_one),
        cmocka_unit_test(a_consumer_whose_channel_was_closed_must_return),
        cmocka_unit_test(a_consumer_that_has_never_acknowledged_is_undecided),
        cmocka_unit_test(a_worker_that_empties_the_queue_does_not_hide_a_dead_one),
        cmocka_unit_test(a_client_gets_the_time_of_its_heartbeats_to_notice_a_silent_node),
        cmocka_unit_test(a_backoff_may_be_as_long_as_the_patience_or_the_outage),
        cmocka_unit_test(a_connection_that_waits_for_a_retransmission_is_undecided),
        cmocka_unit_test(a_slow_network_gives_no_more_time),
        cmocka_unit_test(a_process_that_has_logged_in_again_needs_no_other_node),
        cmocka_unit_test(a_program_that_ends_with_its_connection_fails_even_with_status_0),
        cmocka_unit_test(a_restarted_program_must_subscribe_again),
        cmocka_unit_test(a_publisher_that_returns_must_send_more_than_one_message),
        cmocka_unit_test(a_publisher_that_had_finished_need_not_publish_again),
        cmocka_unit_test(a_publisher_without_confirms_can_finish_during_a_silence),
        cmocka_unit_test(an_idle_publisher_may_reconnect_only_with_its_next_message),
        cmocka_unit_test(only_a_new_process_can_take_over_from_a_dead_publisher),
        cmocka_unit_test(publishes_to_another_queue_do_not_hide_a_dead_publisher),
        cmocka_unit_test(a_pool_may_shrink_if_it_does_the_same_work),
        cmocka_unit_test(a_publisher_with_a_connection_for_each_message_must_go_on),
        cmocka_unit_test(a_publisher_must_go_on_after_a_nack),
        cmocka_unit_test(a_publisher_must_go_on_after_a_late_confirm),
        cmocka_unit_test(a_worker_must_publish_again_only_if_it_gets_deliveries),
        cmocka_unit_test(a_poller_must_poll_again),
        cmocka_unit_test(a_subscriber_must_bind_its_new_queue),
        cmocka_unit_test(a_queue_for_replies_must_return_only_if_replies_go_on),
        cmocka_unit_test(a_caller_may_change_its_queue_for_replies_again),
        cmocka_unit_test(a_command_that_must_end_fails_if_it_outlasts_the_scenario),
        cmocka_unit_test(the_consumer_of_a_queue_that_the_program_has_deleted_need_not_return),
        cmocka_unit_test(a_consumer_must_return_if_its_queue_dies_with_another_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
