/* The connections of a real program under faults, and the repetition of its run. */
#include "tests/real/programs/serve/fake_program.h"

#define ONE "queues: {q: {}}"

static uint32_t below(GRand *random, size_t count)
{
    return (uint32_t)g_rand_int_range(random, 0, (gint32)count);
}

static void random_fault(const struct play *play, GRand *random)
{
    static const char *const faults[] = {"restart: 300ms, kill: ",     "restart: 300ms, power-off: ",
                                         "restart: 1s, stop: ",        "for: 500ms, pause: ",
                                         "for: 500ms, isolate: ",      "disconnect: ",
                                         "for: 1s, cut: program -> ",  "for: 1s, loss: 10%, degrade: program <-> ",
                                         "for: 1s, delay: 30ms, of: ", "for: 1s, packet-loss: 10%, of: "};
    const char *kind = faults[below(random, G_N_ELEMENTS(faults))];
    g_autofree char *fault = g_strdup_printf("%sn%u", kind, 1 + below(random, 3));
    inject(play, fault);
}

/* Uses the last four connections, and the last four queues. */
static void random_step(struct play *play, GRand *random)
{
    uint32_t action = below(random, 40), wire = play->client_count - 1 - below(random, 4),
             queues = play->scenario->queue_count;
    uint16_t node = (uint16_t)below(random, 3), queue = (uint16_t)(queues - 1 - below(random, MIN(queues, 4)));
    pass_ns(play, (int64_t)1 << below(random, 29));
    bool exists = !play->stage->shape->queue[queue].undeclared;
    if (wire >= play->client_count || !play->clients[wire].open)
        log_in(play, node);
    else if (action == 0 || play->clients[wire].lost)
        hang_up(play, wire, WIRE_END_ABRUPT);
    else if (action < 3)
        random_fault(play, random);
    else if (action < 5 && paced_reach(play->stage->sim, node) == REACH_SERVES)
        queue_bind(play, queue,
                   declare(play, (struct queue_wish){
                                     .name = "more", .node = node, .quorum = action == 3, .config.durable = 1}));
    else if (action == 5 && queue > 0 && exists)
        queue_delete(play, queue);
    else if (action < 9 && exists)
        consume(play, log_in(play, node), queue, action == 8 ? FRAME_AUTO_ACK : 0);
    else if (action < 14)
        answer_all(play, wire, 0);
    else
        publish(play, wire, queue, "a", wire % 3 == 0 ? 0 : CONFIRMED);
}

static void a_confirm_takes_the_time_of_the_network_and_the_node(void **state)
{
    (void)state;
    struct play *play = play_new("{queues: {q: {}}, network: {latency: 5ms}, cluster: {cpu: 3ms}}");
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED | TRANSIENT);
    pass_ns(play, 13 * NS_PER_MS - 1);
    assert_int_equal(play->clients[first].confirmed, 0);
    pass_ns(play, 10 * NS_PER_US); /* for its bytes */
    assert_int_equal(play->clients[first].confirmed, 1);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    play_free(play);
}

static void a_dead_machine_resets_a_connection_at_its_first_packet_after_the_restart(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    inject(play, "power-off: n1, restart: 1s");
    assert_int_equal(paced_reach(play->stage->sim, 0), REACH_SILENT);
    pass_ms(play, 5000);
    assert_false(play->clients[first].lost);
    stage_input(play->stage, GUEST_TOUCH, first, 0);
    pass_ms(play, 10);
    assert_true(play->clients[first].lost);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    play_free(play);
}

static void a_cut_delays_a_publish_until_the_next_retransmission(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    inject(play, "isolate: n1, for: 1s");
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 1399);
    assert_int_equal(play->clients[first].confirmed, 0);
    pass_ms(play, 11);
    assert_int_equal(play->clients[first].confirmed, 1);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    play_free(play);
}

static uint64_t confirms_after_a_cut(const char *crash)
{
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    inject(play, "cut: n1 -> program, for: 1s");
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 100);
    inject(play, crash);
    pass_ms(play, 3000);
    uint64_t confirmed = play->clients[first].confirmed;
    play_end(play, GUEST_EXITED);
    play_free(play);
    return confirmed;
}

static void a_machine_without_power_retransmits_no_confirm(void **state)
{
    (void)state;
    assert_int_equal(confirms_after_a_cut("kill: n1, restart: 5s"), 1);
    assert_int_equal(confirms_after_a_cut("power-off: n1, restart: 5s"), 0);
}

static void a_slow_client_leaves_the_messages_to_others(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    uint32_t second = log_in(play, 0);
    consume(play, first, 0, 0);
    stage_input(play->stage, GUEST_HOLD, first, 1);
    for (int i = 0; i < 1000; i++)
        publish(play, second, 0, "a", 0);
    pass_ms(play, 100);
    consume(play, second, 0, 0);
    assert_in_range(play->clients[second].delivered, 700, 743);
    stage_input(play->stage, GUEST_HOLD, first, 0);
    publish(play, second, 0, "a", 0);
    publish(play, second, 0, "a", 0);
    pass_ms(play, 10);
    assert_int_equal(play->clients[first].delivered + play->clients[second].delivered, 1002);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    play_free(play);
}

static void a_dead_and_a_paused_node_learn_of_a_new_queue(void **state)
{
    (void)state;
    struct play *play = play_new("cluster: {nodes: 3}");
    uint32_t first = log_in(play, 0);
    inject(play, "kill: n2, restart: 1s");
    inject(play, "pause: n3, for: 1s");
    uint16_t queue = declare(play, (struct queue_wish){.name = "new", .quorum = true});
    pass_ms(play, 5000);
    publish(play, first, queue, "a", CONFIRMED);
    pass_ms(play, 100);
    inject(play, "kill: leader of new, restart: 1s");
    pass_ms(play, 5000);
    uint32_t second = log_in(play, 1);
    consume(play, second, queue, 0);
    assert_int_equal(play->clients[second].delivered, 1);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    play_free(play);
}

static void real_and_simulated_clients_share_queues(void **state)
{
    (void)state;
    struct play *play = play_new("{queues: {in: {}, out: {}}, producers: {p: {queue: in, every: 10ms, messages: 5}},"
                                 " consumers: {c: {queue: out}}}");
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, FRAME_AUTO_ACK);
    publish(play, first, 1, "a", CONFIRMED);
    pass_ms(play, 100);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(measured(play, "queues.in.messages.consumed"), 5);
    assert_int_equal(measured(play, "queues.out.messages.consumed"), 1);
    play_free(play);
}

static void any_run_repeats_and_keeps_its_confirmed_messages(void **state)
{
    (void)state;
    const char *wanted = g_getenv("SEEDS");
    guint64 seeds = wanted != NULL ? g_ascii_strtoull(wanted, NULL, 10) : 12;
    for (guint32 seed = 1; seed <= seeds; seed++) {
        g_autofree char *yaml =
            g_strdup_printf("{seed: %u, duration: 1h, cluster: {nodes: 3}, queues: {q: {replication: quorum}},"
                            " producers: {p: {queue: q, rate: 5/s}}}",
                            seed);
        g_autoptr(GRand) random = g_rand_new_with_seed(seed);
        struct play *play = play_new(yaml);
        for (int step = 0; step < 400; step++)
            random_step(play, random);
        play_end(play, GUEST_EXITED);
        if (measured(play, "messages.acknowledged") == 0 || symptoms(play, SYMPTOM_BROKER) != 0)
            fail_msg("seed %u", seed);
        play_free(play);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_confirm_takes_the_time_of_the_network_and_the_node),
        cmocka_unit_test(a_dead_machine_resets_a_connection_at_its_first_packet_after_the_restart),
        cmocka_unit_test(a_cut_delays_a_publish_until_the_next_retransmission),
        cmocka_unit_test(a_machine_without_power_retransmits_no_confirm),
        cmocka_unit_test(a_slow_client_leaves_the_messages_to_others),
        cmocka_unit_test(a_dead_and_a_paused_node_learn_of_a_new_queue),
        cmocka_unit_test(real_and_simulated_clients_share_queues),
        cmocka_unit_test(any_run_repeats_and_keeps_its_confirmed_messages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
