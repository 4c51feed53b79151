/* The verdict on recoveries that look complete and are not, and the words that name their causes. */
#include "real/programs/serve/serve.h"
#include "sim/scenario/profiles/evidence.h"
#include "tests/real/programs/serve/fake_program.h"

#define CLUSTER "cluster: {nodes: 3}, queues: {q: {replication: quorum}, r: {replication: quorum}}"
#define PLAIN "{" CLUSTER "}"
#define KILL "kill: n1, restart: 1s"
#define LONG_MS 13000 /* beyond the patience */
#define QUEUE_DECLARE 0x0032000A
#define BASIC_CONSUME 0x003C0014

static bool says(const struct play *play, const char *text)
{
    g_autofree char *json = report_json(play->experiment, play->result, FALSE);
    return strstr(json, text) != NULL;
}

/* `text` can be NULL. */
static void verdict_is(struct play *play, enum guest_ending how, int status, const char *text)
{
    assert_int_equal(play_end(play, how), status);
    if (text != NULL && !says(play, text))
        fail_msg("the result does not say: %s", text);
    play_free(play);
}

/* Sends a message every 100 ms. `id` NULL: a new one each time. */
static void send_for(struct play *play, uint32_t wire, const char *id, int ms)
{
    for (; ms > 0; ms -= 100) {
        g_autofree char *text = g_strdup_printf("%" G_GUINT64_FORMAT, play->stage->messages);
        publish(play, wire, 0, id != NULL ? id : text, CONFIRMED | NAMED);
        pass_ms(play, 100);
    }
}

static uint32_t reconnect(struct play *play, uint32_t wire, const char *fault)
{
    inject(play, fault);
    notice_loss(play, wire);
    return log_in_as(play, 1, 1, 0);
}

static void refuse(const struct play *play, uint32_t wire, uint16_t channel, uint32_t code, uint32_t method)
{
    stage_sign(play->stage, SIGN_ERROR, wire, 0, (struct frame){.channel = channel, .count = code, .tag = method});
}

/* ---- messages ---- */

static void only_a_caller_repeats_a_confirmed_message_into_a_silence(void **state G_GNUC_UNUSED)
{
    for (int calls = 0; calls <= 1; calls++) {
        struct play *play = play_new(PLAIN);
        uint32_t wire = log_in_as(play, 0, 1, 0);
        if (calls)
            consume(play, wire, 1, 0);
        publish(play, wire, 0, "request", CONFIRMED);
        pass_ms(play, 50);
        assert_int_equal(play->clients[wire].confirmed, 1);
        inject(play, "power-off: n1");
        for (int i = 0; i < 3; i++) {
            pass_ms(play, 700);
            publish(play, wire, 0, "request", CONFIRMED);
        }
        hang_up(play, wire, WIRE_END_ABRUPT);
        wire = log_in_as(play, 1, 1, 0);
        if (calls)
            consume(play, wire, 1, 0);
        publish(play, wire, 0, "request", CONFIRMED);
        pass_ms(play, 5000);
        verdict_is(play, GUEST_EXITED, calls ? EXIT_HELD : EXIT_VIOLATED, NULL);
    }
}

static void an_idle_publisher_may_still_wait_for_the_confirm_of_a_lost_connection(void **state G_GNUC_UNUSED)
{
    const struct {
        const char *yaml;
        bool repeats, idles;
        enum guest_ending how;
        int status;
        const char *text;
    } cases[] = {
        {PLAIN, false, true, GUEST_OUTLASTED, EXIT_VACUOUS, "may still wait"},
        {PLAIN, false, true, GUEST_EXITED, EXIT_HELD, "arrived without a confirm"},
        {PLAIN, false, false, GUEST_OUTLASTED, EXIT_HELD, "arrived without a confirm"},
        {PLAIN, true, true, GUEST_OUTLASTED, EXIT_HELD, NULL},
        {"{" CLUSTER ", program: {may-lose: q}}", false, true, GUEST_OUTLASTED, EXIT_HELD, NULL},
        {"{" CLUSTER ", expect: {program.unconfirmed_but_arrived: any}}", false, true, GUEST_OUTLASTED, EXIT_HELD,
         NULL},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct play *play = play_new(cases[i].yaml);
        uint32_t wire = log_in_as(play, 0, 1, 0);
        send_for(play, wire, NULL, 2000);
        stage_input(play->stage, GUEST_HOLD, wire, 1);
        send_for(play, wire, "last", 100);
        inject(play, "disconnect: program");
        pass_ms(play, 50);
        hang_up(play, wire, WIRE_END_ABRUPT);
        wire = log_in_as(play, 1, 1, 0);
        send_for(play, wire, "last", cases[i].repeats ? 100 : 0);
        send_for(play, wire, NULL, cases[i].idles ? 2000 : LONG_MS);
        pass_ms(play, cases[i].idles ? LONG_MS : 0);
        verdict_is(play, cases[i].how, cases[i].status, cases[i].text);
    }
}

static void a_publisher_that_repeats_a_confirmed_message_since_the_fault_is_undecided(void **state G_GNUC_UNUSED)
{
    for (int always = 0; always <= 1; always++) {
        struct play *play = play_new(PLAIN);
        uint32_t wire = log_in_as(play, 0, 1, 0);
        send_for(play, wire, always ? "row" : NULL, 2000);
        send_for(play, reconnect(play, wire, KILL), "row", LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, always ? EXIT_HELD : EXIT_VACUOUS, always ? NULL : "again and again");
    }
}

static void the_remedy_for_work_behind_a_repeated_message_is_not_to_repeat_it(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new(PLAIN);
    struct work_ledger *ledger = work_ledger_new(play->stage);
    uint32_t wire = log_in_as(play, 0, 1, 0);
    work_ledger_take(ledger, "want a\nwant b\n", strlen("want a\nwant b\n"));
    send_for(play, reconnect(play, wire, KILL), "a", LONG_MS);
    work_ledger_end(ledger, false);
    work_ledger_free(ledger);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_VIOLATED);
    const struct judgement *failure = judgements_first(play->result->program_verdict->remarks, OUTCOME_FAILED);
    assert_non_null(strstr(failure->text, "repeats a confirmed message"));
    assert_non_null(strstr(failure->remedy, "start at 1"));
    play_free(play);
}

/* ---- queues ---- */

static void a_queue_that_dies_before_its_first_use_must_be_declared_again(void **state G_GNUC_UNUSED)
{
    const struct {
        int refusals; /* 500 ms apart */
        bool probes, declares;
        int idle_ms, status;
    } cases[] = {
        {26, false, false, 0, EXIT_VIOLATED},     {6, false, false, 0, EXIT_VACUOUS},
        {1, false, false, LONG_MS, EXIT_VACUOUS}, {3, false, true, LONG_MS, EXIT_HELD},
        {0, false, false, LONG_MS, EXIT_HELD},    {26, true, false, 0, EXIT_HELD},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct play *play = play_new(PLAIN);
        uint32_t wire = log_in_as(play, 0, 1, 0);
        send_for(play, wire, NULL, 100);
        pass_ms(play, 5000);
        uint16_t queue = declare(play, (struct queue_wish){.name = "settings"});
        if (cases[i].probes)
            refuse(play, wire, 2, 404, QUEUE_DECLARE);
        pass_ms(play, 100);
        inject(play, KILL);
        queue_delete(play, queue);
        notice_loss(play, wire);
        wire = log_in_as(play, 1, 1, 0);
        for (int n = 0; n < cases[i].refusals; n++) {
            refuse(play, wire, 2, 404, QUEUE_DECLARE);
            pass_ms(play, 500);
        }
        if (cases[i].declares)
            declare(play, (struct queue_wish){.name = "other", .node = 1});
        pass_ms(play, cases[i].idle_ms);
        verdict_is(play, GUEST_OUTLASTED, cases[i].status, cases[i].status != EXIT_HELD ? "error 404" : NULL);
    }
}

static void each_subscriber_without_a_binding_counts(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new(PLAIN);
    uint32_t wire = log_in_as(play, 0, 1, 0), sender = log_in_as(play, 2, 2, 0);
    uint16_t old[] = {declare(play, (struct queue_wish){.name = "a"}), declare(play, (struct queue_wish){.name = "b"})};
    for (int i = 0; i < 2; i++) {
        assert_true(stage_declare(play->stage, &(struct declaration){.kind = DECLARE_BINDING, .queue = old[i]}));
        consume(play, wire, old[i], FRAME_AUTO_ACK);
    }
    send_for(play, sender, NULL, 2000);
    wire = reconnect(play, wire, "disconnect: n1");
    for (int i = 0; i < 2; i++) {
        queue_delete(play, old[i]);
        consume(play, wire, declare(play, (struct queue_wish){.name = i ? "c" : "d", .node = 1}), FRAME_AUTO_ACK);
    }
    send_for(play, sender, NULL, 3000);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(symptoms(play, SYMPTOM_NOT_ROUTED), 2);
    play_free(play);
}

static void a_finding_names_the_error_that_ended_the_recovery(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new(PLAIN);
    uint32_t wire = log_in_as(play, 0, 1, 0);
    consume(play, wire, 0, 0);
    refuse(play, reconnect(play, wire, KILL), 1, 404, BASIC_CONSUME);
    pass_ms(play, LONG_MS);
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, "queue q, last error 404). Error 404 means");
}

/* ---- patience ---- */

static void the_shutdown_of_a_node_gives_no_more_time_than_its_crash(void **state G_GNUC_UNUSED)
{
    for (int needs_node = 0; needs_node <= 1; needs_node++) {
        struct play *play = play_new(PLAIN);
        uint32_t wire = log_in_as(play, 0, 1, 0);
        consume(play, wire, 0, 0);
        inject(play, "stop: n1, restart: 2s");
        refuse(play, wire, 0, 320, 0);
        pass_ms(play, 200);
        notice_loss(play, wire);
        wire = log_in_as(play, 1, 1, 0);
        if (needs_node)
            refuse(play, wire, 1, 404, BASIC_CONSUME);
        pass_ms(play, 7000);
        verdict_is(play, GUEST_OUTLASTED, needs_node ? EXIT_VACUOUS : EXIT_VIOLATED, NULL);
    }
}

static void a_program_that_is_never_restarted_has_shown_no_recovery(void **state G_GNUC_UNUSED)
{
    for (int stops = 0; stops <= 1; stops++) {
        struct play *play = play_new("{" CLUSTER ", drain: {heal: none}}");
        uint32_t wire = log_in_as(play, 0, 1, 0);
        consume(play, wire, 0, 0);
        inject(play, stops ? "stop: program" : "kill: program");
        hang_up(play, wire, stops ? WIRE_END_ORDERLY : WIRE_END_ABRUPT);
        stage_input(play->stage, GUEST_DOWN, 0, !stops);
        pass_ms(play, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, EXIT_VACUOUS, "was not started again");
    }
}

/* Opens connections of process 1 up to `count`, each with a consumer or a publish. */
static void pool_fill(struct play *play, uint32_t *wires, uint32_t from, uint32_t count, bool publishes)
{
    for (uint32_t i = from; i < count; i++) {
        wires[i] = log_in_as(play, 0, 1, 0);
        if (publishes)
            send_for(play, wires[i], NULL, 100);
        else
            consume(play, wires[i], 0, 0);
    }
}

static void only_connections_that_grow_with_each_recovery_are_a_leak(void **state)
{
    (void)state;
    static const struct {
        uint32_t counts[4]; /* at first, and after each reset */
        int late_ms;        /* between the first connection of a recovery and the others */
        bool publishes, leaks;
    } cases[] = {{{1, 2, 4}, .leaks = true},     {{1, 2}, .leaks = false},     {{1, 3, 3}, .leaks = false},
                 {{1, 2, 3, 3}, .leaks = false}, {{1, 2, 3}, .late_ms = 2000}, {{1, 2, 3}, .publishes = true}};
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct play *play = play_new(PLAIN);
        uint32_t wires[4];
        const uint32_t *counts = cases[i].counts;
        for (uint32_t turn = 0; turn < 4 && counts[turn] > 0; turn++) {
            if (turn > 0)
                inject(play, "disconnect: program");
            for (uint32_t old = 0; turn > 0 && old < counts[turn - 1]; old++)
                notice_loss(play, wires[old]);
            pool_fill(play, wires, 0, 1, cases[i].publishes);
            pass_ms(play, cases[i].late_ms);
            pool_fill(play, wires, 1, counts[turn], cases[i].publishes);
            pass_ms(play, 3000);
        }
        pass_ms(play, LONG_MS);
        play_end(play, GUEST_OUTLASTED);
        assert_int_equal(symptoms(play, SYMPTOM_LEAKS), cases[i].leaks);
        assert_int_equal(says(play, "its connections grew from 1 to 4 in 2 recoveries"), cases[i].leaks);
        play_free(play);
    }
}

static void subscriptions_that_grow_on_one_connection_are_a_leak(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    uint32_t wire = log_in_as(play, 0, 1, 0);
    for (uint16_t count = 1; count <= 3; count++) {
        wire = count > 1 ? reconnect(play, wire, "disconnect: program") : wire;
        for (uint16_t number = 0; number < count; number++)
            stage_send(play->stage, wire, &(struct frame){.kind = FRAME_CONSUME, .channel = 1, .consumer = number});
        pass_ms(play, LONG_MS);
    }
    verdict_is(play, GUEST_OUTLASTED, EXIT_VIOLATED, "its subscriptions grew from 1 to 3");
}

static void connections_that_silent_faults_leave_behind_are_no_leak(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    for (uint32_t node = 0; node < 3; node++) {
        consume(play, log_in_as(play, node, 1, 0), 0, 0);
        pass_ms(play, LONG_MS);
        if (node < 2)
            inject(play, node == 0 ? "cut: program <-> n1" : "cut: program <-> n2");
        pass_ms(play, 1000);
    }
    play_end(play, GUEST_OUTLASTED);
    assert_int_equal(play->result->program_verdict->connections, 3);
    assert_int_equal(symptoms(play, SYMPTOM_LEAKS), 0);
    play_free(play);
}

static void send_three(struct play *play, uint32_t wire, unsigned how)
{
    for (int i = 0; i < 3; i++) {
        g_autofree char *id = g_strdup_printf("%" G_GUINT64_FORMAT, play->stage->messages);
        publish(play, wire, 0, id, how | NAMED);
        pass_ms(play, 100);
    }
}

static void a_publisher_must_keep_its_settings_on_a_new_channel(void **state)
{
    (void)state;
    static const struct {
        const char *yaml;
        unsigned before, after, last;
        const char *words; /* NULL: it holds */
    } cases[] = {{PLAIN, CONFIRMED, 0, 0, "only its new channel lacks them"},
                 {PLAIN, 0, 0, 0, NULL},
                 {PLAIN, CONFIRMED, 0, CONFIRMED, NULL},
                 {PLAIN, CONFIRMED, CONFIRMED | TRANSIENT, CONFIRMED | TRANSIENT, NULL},
                 {"{cluster: {nodes: 3}, queues: {q: {}}}", CONFIRMED, CONFIRMED | TRANSIENT, CONFIRMED | TRANSIENT,
                  "were persistent before the fault"}};
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct play *play = play_new(cases[i].yaml);
        uint32_t wire = log_in_as(play, 0, 1, 0);
        send_three(play, wire, cases[i].before);
        wire = reconnect(play, wire, "disconnect: program");
        send_three(play, wire, cases[i].after);
        send_three(play, wire, cases[i].last);
        verdict_is(play, GUEST_EXITED, cases[i].words != NULL ? EXIT_VIOLATED : EXIT_HELD, cases[i].words);
    }
}

static void a_loss_without_confirms_is_the_same_mistake_as_dropping_them(void **state)
{
    (void)state;
    struct play *play = play_new(PLAIN);
    uint32_t wire = log_in_as(play, 0, 1, 0);
    send_three(play, wire, CONFIRMED);
    wire = reconnect(play, wire, "disconnect: program");
    inject(play, "power-off: n2");
    send_three(play, wire, 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_string_equal(verdict_mistake(play->result->program_verdict, "lost_without_confirms").name, "drops confirms");
    assert_string_equal(verdict_mistake(play->result->program_verdict, "dropped_settings").name, "drops confirms");
    play_free(play);
}

static void a_consumer_must_keep_its_settings_on_a_new_channel(void **state)
{
    (void)state;
    static const struct {
        uint32_t prefetch;
        uint8_t flags;
        const char *words; /* NULL: it holds */
    } cases[] = {{1, 0, NULL},
                 {0, 0, "Send basic.qos"},
                 {2000, 0, "Send basic.qos"},
                 {0, FRAME_AUTO_ACK, "only its new subscription"}};
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct play *play = play_new(PLAIN);
        struct frame request = {.kind = FRAME_CONSUME, .channel = 1, .count = 5};
        uint32_t wire = log_in_as(play, 0, 1, 0);
        stage_send(play->stage, wire, &request);
        pass_ms(play, 100);
        wire = reconnect(play, wire, "disconnect: program");
        request.count = cases[i].prefetch;
        request.flags = cases[i].flags;
        stage_send(play->stage, wire, &request);
        pass_ms(play, LONG_MS);
        verdict_is(play, GUEST_OUTLASTED, cases[i].words != NULL ? EXIT_VIOLATED : EXIT_HELD, cases[i].words);
    }
}

static void the_evidence_guesses_neither_the_queues_nor_the_node_of_a_program(void **state)
{
    (void)state;
    struct scenario *scenario =
        scenario_served("{profile: rabbitmq-4.2, cluster: {nodes: 3}, faults: [{when: {event: connected, of: program}, "
                        "power-off: node of program, restart: 1s}]}");
    g_autofree char *line = evidence_text(scenario);
    assert_non_null(strstr(line, "outside the recordings: a real program"));
    assert_null(strstr(line, "all nodes"));
    assert_null(strstr(line, "replication: none"));
    scenario_free(scenario);
}

/* The broker ends the old connection only later. A second consumer that the old one has outlived replaces nothing. */
static void a_consumer_can_return_before_its_old_connection_ends(void **state G_GNUC_UNUSED)
{
    for (int old_one_works = 0; old_one_works <= 1; old_one_works++) {
        struct play *play = play_new(PLAIN);
        uint32_t old = log_in_as(play, 0, 1, 0);
        consume(play, old, 0, 0);
        inject(play, "pause: n3, for: 1s");
        pass_ms(play, 2000);
        consume(play, log_in_as(play, 1, 1, 0), 0, 0);
        if (old_one_works)
            publish(play, old, 1, "result", CONFIRMED);
        pass_ms(play, 1000);
        inject(play, KILL);
        notice_loss(play, old);
        pass_ms(play, 4 * LONG_MS);
        play_end(play, GUEST_OUTLASTED);
        assert_int_equal(symptoms(play, SYMPTOM_CONSUMER_AWAY), old_one_works);
        play_free(play);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_caller_repeats_a_confirmed_message_into_a_silence),
        cmocka_unit_test(an_idle_publisher_may_still_wait_for_the_confirm_of_a_lost_connection),
        cmocka_unit_test(a_publisher_that_repeats_a_confirmed_message_since_the_fault_is_undecided),
        cmocka_unit_test(the_remedy_for_work_behind_a_repeated_message_is_not_to_repeat_it),
        cmocka_unit_test(a_queue_that_dies_before_its_first_use_must_be_declared_again),
        cmocka_unit_test(each_subscriber_without_a_binding_counts),
        cmocka_unit_test(a_finding_names_the_error_that_ended_the_recovery),
        cmocka_unit_test(the_shutdown_of_a_node_gives_no_more_time_than_its_crash),
        cmocka_unit_test(a_program_that_is_never_restarted_has_shown_no_recovery),
        cmocka_unit_test(only_connections_that_grow_with_each_recovery_are_a_leak),
        cmocka_unit_test(subscriptions_that_grow_on_one_connection_are_a_leak),
        cmocka_unit_test(connections_that_silent_faults_leave_behind_are_no_leak),
        cmocka_unit_test(a_publisher_must_keep_its_settings_on_a_new_channel),
        cmocka_unit_test(a_loss_without_confirms_is_the_same_mistake_as_dropping_them),
        cmocka_unit_test(a_consumer_must_keep_its_settings_on_a_new_channel),
        cmocka_unit_test(a_consumer_can_return_before_its_old_connection_ends),
        cmocka_unit_test(the_evidence_guesses_neither_the_queues_nor_the_node_of_a_program),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
