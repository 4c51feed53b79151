/* Faults that aim at a real program, in simulated time: its nodes, its events, and the schedule of its processes. */
#include "tests/real/programs/serve/fake_program.h"

#include "sim/world/event.h"

#define CLUSTER "cluster: {nodes: 3}\nqueues: {orders: {replication: quorum}}\n"
#define FED CLUSTER "producers: {web: {queue: orders, every: 100ms}}\n"

static void note_add(void *context, const struct history_event *event)
{
    GString *notes = context;
    const char *words[] = {[HISTORY_FAULT_BEGINS] = "begins", [HISTORY_FAULT_ENDS] = "ends"};
    if (event->kind == HISTORY_FAULT_BEGINS || event->kind == HISTORY_FAULT_ENDS)
        g_string_append_printf(notes, "%u %s at %u; ", event->fault, words[event->kind], event->actor);
    else if (event->kind == HISTORY_FAULT_SKIPPED)
        g_string_append_printf(notes, "%u skipped; ", event->fault);
    else if (event->kind == HISTORY_GUEST_EVENT)
        g_string_append_printf(notes, "%s; ", event_rows[event->told->kind].name);
}

/* Compares the faults and events since the last call. They come from a repetition, so the inputs must contain them. */
static void history_is(const struct play *play, size_t *known, const char *expected)
{
    g_autoptr(GString) notes = g_string_new(NULL);
    struct world_shape *shape = shape_new(play->scenario, SHAPE_RUN);
    struct simulator *sim = simulator_new(
        shape, &(struct simulator_options){.seed = play->scenario->seed, .sink = note_add, .sink_context = notes});
    assert_int_equal(simulator_run(sim, play->stage->now_ns, 0), SIMULATOR_RUNNING);
    simulator_free(sim);
    shape_free(shape);
    assert_string_equal(notes->str + *known, expected);
    *known = notes->len;
}

static void play_over(struct play *play)
{
    play_end(play, GUEST_EXITED);
    play_free(play);
}

static void processes_end(const struct play *play, bool killed)
{
    stage_input(play->stage, GUEST_DOWN, 0, killed);
    pass_ms(play, 0);
}

static void the_node_of_the_program_is_the_one_that_it_used_last(void **state)
{
    (void)state;
    size_t known = 0;
    struct play *play = play_new(CLUSTER);
    inject(play, "kill: node of program");
    history_is(play, &known, "0 skipped; ");
    uint32_t first = log_in(play, 1);
    log_in(play, 2);
    inject(play, "pause: node of program, for: 1ms");
    pass_ms(play, 10);
    publish(play, first, 0, "a", CONFIRMED);
    inject(play, "pause: node of program, for: 1ms");
    pass_ms(play, 10);
    history_is(play, &known, "1 begins at 2; 1 ends at 2; 2 begins at 1; 2 ends at 1; ");
    inject(play, "kill: nodes of program");
    inject(play, "kill: node of program");
    history_is(play, &known, "3 begins at 1; 3 begins at 2; 4 skipped; ");
    play_over(play);
}

static void after_an_event_the_node_is_that_of_the_event(void **state)
{
    (void)state;
    size_t known = 0;
    struct play *play = play_new(CLUSTER "faults: [{when: {event: subscribed}, after: 1s, kill: node of program}]");
    consume(play, log_in(play, 1), 0, 0);
    log_in(play, 2);
    pass_ms(play, 900);
    history_is(play, &known, "subscribed; ");
    pass_ms(play, 100);
    history_is(play, &known, "0 begins at 1; ");
    play_over(play);
}

static void each_event_of_the_program_starts_a_fault(void **state)
{
    (void)state;
    static const char *const events[] = {"connected", "subscribed", "published", "delivered", "acknowledged"};
    g_autoptr(GString) yaml = g_string_new(CLUSTER "faults:\n");
    for (size_t i = 0; i < G_N_ELEMENTS(events); i++)
        g_string_append_printf(yaml, "- {when: {event: %s, of: program}, slow-disk: n3, factor: 2}\n", events[i]);
    size_t known = 0;
    struct play *play = play_new(yaml->str);
    uint32_t wire = log_in(play, 0);
    history_is(play, &known, "0 begins at 2; ");
    consume(play, wire, 0, 0);
    history_is(play, &known, "subscribed; 1 begins at 2; ");
    publish(play, wire, 0, "a", CONFIRMED);
    pass_ms(play, 0);
    history_is(play, &known, "2 begins at 2; ");
    pass_ms(play, 500);
    history_is(play, &known, "3 begins at 2; ");
    answer_all(play, wire, 0);
    pass_ms(play, 0);
    history_is(play, &known, "4 begins at 2; ");
    play_over(play);
}

static void an_injected_fault_counts_events_from_then_on_and_repeats(void **state)
{
    (void)state;
    struct play *play = play_new(CLUSTER);
    log_in(play, 0);
    inject(play, "when: {event: connected, of: program, nth: 2, times: 2}, disconnect: program");
    for (uint32_t number = 1; number <= 6; number++) {
        uint32_t wire = log_in(play, 0);
        assert_int_equal(play->clients[wire].lost, number == 2 || number == 4);
    }
    play_over(play);
}

static void an_injected_fault_waits_for_a_new_leader_of_a_declared_queue(void **state)
{
    (void)state;
    size_t known = 0;
    struct play *play = play_new(CLUSTER);
    declare(play, (struct queue_wish){.name = "other", .quorum = true, .node = 1});
    declare(play, (struct queue_wish){.name = "jobs", .quorum = true, .node = 2});
    pass_ms(play, 1000);
    inject(play, "when: {event: elected, of: queue jobs}, slow-disk: n1, factor: 2");
    inject(play, "when: {event: killed, of: leader of other}, slow-disk: n3, factor: 2");
    inject(play, "kill: n2, restart: 10ms");
    pass_ms(play, 10000);
    history_is(play, &known, "2 begins at 1; 1 begins at 2; 2 ends at 1; ");
    inject(play, "kill: n3");
    pass_ms(play, 10000);
    history_is(play, &known, "3 begins at 2; 0 begins at 0; ");
    play_over(play);
}

static void a_disconnect_occurs_directly_after_a_reconnect(void **state)
{
    (void)state;
    struct play *play = play_new(CLUSTER "faults: [{when: {event: reconnected}, disconnect: program}]");
    uint32_t first = log_in(play, 0);
    hang_up(play, log_in(play, 1), WIRE_END_ORDERLY);
    assert_false(play->clients[log_in(play, 1)].lost);
    inject(play, "kill: n1");
    pass_ms(play, 10);
    hang_up(play, first, WIRE_END_ABRUPT);
    uint32_t again = log_in(play, 2);
    assert_true(play->clients[again].lost);
    hang_up(play, again, WIRE_END_ABRUPT);
    assert_false(play->clients[log_in(play, 2)].lost);
    play_over(play);
}

static void a_silent_connection_is_replaced_once(void **state)
{
    (void)state;
    size_t known = 0;
    struct play *play = play_new(CLUSTER);
    uint32_t first = log_in(play, 0);
    inject(play, "power-off: n1");
    stage_input(play->stage, GUEST_SILENCE, first, 1);
    log_in(play, 1);
    hang_up(play, first, WIRE_END_ABRUPT);
    log_in(play, 1);
    history_is(play, &known, "0 begins at 0; reconnected; ");
    play_over(play);
}

static void the_restart_counts_from_the_end_of_the_processes(void **state)
{
    (void)state;
    size_t known = 0;
    struct play *play = play_new(CLUSTER);
    inject(play, "stop: program, restart: 1s");
    pass_ms(play, 5000);
    inject(play, "pause: program");
    processes_end(play, false);
    pass_ms(play, 999);
    history_is(play, &known, "0 begins at 3; 1 skipped; ");
    pass_ms(play, 1);
    history_is(play, &known, "restarted; 0 ends at 3; ");
    play_over(play);
}

static void a_heal_restarts_the_program_only_when_it_is_gone(void **state)
{
    (void)state;
    size_t known = 0;
    struct play *play = play_new(CLUSTER);
    inject(play, "stop: program");
    stage_input(play->stage, GUEST_HEAL, 0, 0);
    inject(play, "kill: program");
    history_is(play, &known, "0 begins at 3; 0 ends at 3; 1 skipped; ");
    processes_end(play, true);
    processes_end(play, true);
    history_is(play, &known, "killed; restarted; ");
    play_over(play);
}

static void a_pause_ends_with_its_process(void **state)
{
    (void)state;
    size_t known = 0;
    struct play *play = play_new(FED "faults: [{every: 2s, pause: program, for: 3s}, {at: 3s, kill: program, "
                                     "restart: 1ms}]");
    pass_ms(play, 3000);
    processes_end(play, true);
    pass_ms(play, 2500);
    history_is(play, &known,
               "0 begins at 4; 1 begins at 4; 0 ends at 4; killed; restarted; 1 ends at 4; 0 begins at 4; ");
    play_over(play);
}

static void only_serve_takes_faults_of_the_program(void **state)
{
    (void)state;
    static const char *const faults[] = {
        "at: 1s, kill: program",
        "at: 1s, stop: producer program",
        "at: 1s, kill: node of program",
        "when: {event: subscribed}, kill: n1",
        "when: {event: published, times: 2}, kill: n1",
    };
    for (size_t i = 0; i < G_N_ELEMENTS(faults); i++) {
        g_autoptr(GPtrArray) problems = NULL, notes = NULL;
        g_autofree char *yaml =
            g_strdup_printf(CLUSTER "producers: {program: {queue: orders, rate: 1/s}}\nfaults: [{%s}]", faults[i]);
        assert_null(scenario_load_bytes("test", yaml, strlen(yaml), NULL, &problems));
        assert_non_null(strstr(((struct scenario_problem *)problems->pdata[0])->message, "'crashq serve"));
        struct scenario *served = scenario_load_served_bytes("test", yaml, &notes);
        assert_non_null(served);
        scenario_free(served);
    }
}

static void an_injected_clock_jump_expires_the_messages_of_the_program(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new("queues: {q: {ttl: 1h}}");
    uint32_t wire = log_in(play, 0);
    publish(play, wire, 0, "a", CONFIRMED);
    pass_ms(play, 100);
    inject(play, "clock-jump: n1, by: +2h");
    inject(play, "clock-drift: n1, factor: 3");
    publish(play, wire, 0, "b", CONFIRMED);
    pass_ms(play, 100);
    consume(play, wire, 0, 0);
    assert_int_equal(play->clients[wire].delivered, 1);
    answer_all(play, wire, 0);
    pass_ms(play, 100);
    play_end(play, GUEST_EXITED);
    assert_float_equal(measures_get(play->result->measures, "messages.expired").value, 1, 0);
    play_free(play);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_node_of_the_program_is_the_one_that_it_used_last),
        cmocka_unit_test(after_an_event_the_node_is_that_of_the_event),
        cmocka_unit_test(each_event_of_the_program_starts_a_fault),
        cmocka_unit_test(an_injected_fault_counts_events_from_then_on_and_repeats),
        cmocka_unit_test(an_injected_fault_waits_for_a_new_leader_of_a_declared_queue),
        cmocka_unit_test(a_disconnect_occurs_directly_after_a_reconnect),
        cmocka_unit_test(a_silent_connection_is_replaced_once),
        cmocka_unit_test(the_restart_counts_from_the_end_of_the_processes),
        cmocka_unit_test(a_heal_restarts_the_program_only_when_it_is_gone),
        cmocka_unit_test(a_pause_ends_with_its_process),
        cmocka_unit_test(an_injected_clock_jump_expires_the_messages_of_the_program),
        cmocka_unit_test(only_serve_takes_faults_of_the_program),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
