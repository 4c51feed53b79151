/* Two ends of a TCP connection, on a path with a round trip of 20 ms unless a test changes it. */
#include <math.h>

#include "sim/run/network/tcp.h"
#include "tests/sim/run/runs.h"

struct pair {
    struct tcp_end client, server;
    int64_t now_ns;
};

static void pair_open(struct pair *pair, int64_t round_trip_ns, uint64_t seed)
{
    pair->now_ns = 0;
    tcp_init(&pair->client, round_trip_ns);
    tcp_init(&pair->server, round_trip_ns);
    pair->client.path.delay_ns = pair->server.path.delay_ns = round_trip_ns / 2;
    stream_seed(&pair->client.path.losses, seed, DRAW_LOSS, 0);
    stream_seed(&pair->server.path.losses, seed, DRAW_LOSS, 1);
}

static void pair_close(struct pair *pair)
{
    tcp_free(&pair->client);
    tcp_free(&pair->server);
}

static int pair_set_up(void **state)
{
    static struct pair pair;
    pair_open(&pair, 20 * MS, 1);
    *state = &pair;
    return 0;
}

static int pair_tear_down(void **state)
{
    pair_close(*state);
    return 0;
}

static int64_t end_due_ns(const struct tcp_end *end)
{
    return tcp_arrival_ns(end) < tcp_timers_due_ns(end) ? tcp_arrival_ns(end) : tcp_timers_due_ns(end);
}

/* Returns false if nothing happens until then. */
static bool step(struct pair *pair, int64_t until_ns)
{
    bool client_is_next = end_due_ns(&pair->client) <= end_due_ns(&pair->server);
    struct tcp_end *end = client_is_next ? &pair->client : &pair->server;
    struct tcp_end *peer = client_is_next ? &pair->server : &pair->client;
    if (end_due_ns(end) > until_ns)
        return false;
    assert_true(end_due_ns(end) >= pair->now_ns);
    pair->now_ns = end_due_ns(end);
    if (tcp_arrival_ns(end) == pair->now_ns) {
        struct tcp_packet packet = tcp_take_packet(end);
        tcp_receive(peer, end, &packet, pair->now_ns);
    } else {
        tcp_fire_timers(end, pair->now_ns);
    }
    return true;
}

static void wait_until(struct pair *pair, int64_t until_ns)
{
    while (step(pair, until_ns))
        continue;
    pair->now_ns = until_ns;
}

static void write_lost(struct pair *pair, uint64_t bytes)
{
    pair->client.path.loss_ppm = TCP_PATH_CUT_PPM;
    tcp_write(&pair->client, bytes, pair->now_ns);
    pair->client.path.loss_ppm = 0;
}

/* When the server has all bytes of the client. */
static int64_t arrival_ms(struct pair *pair)
{
    while (pair->server.receiver.received < pair->client.written)
        assert_true(step(pair, 3600 * S));
    return pair->now_ns / MS;
}

static void the_next_packet_reveals_a_loss(void **state)
{
    struct pair *pair = *state;
    write_lost(pair, 100);
    wait_until(pair, 50 * MS);
    tcp_write(&pair->client, 100, pair->now_ns);
    assert_int_equal(arrival_ms(pair), 50 + 20 + 10);
}

/* Timers end at the next tick of 4 ms. */
static void a_single_packet_waits_for_a_timeout(void **state)
{
    write_lost(*state, 100);
    assert_int_equal(arrival_ms(*state), 224 + 4 + 10);
}

static void a_probe_repairs_a_tail_of_several_packets_early(void **state)
{
    write_lost(*state, 2 * (uint64_t)TCP_SEGMENT_BYTES);
    assert_int_equal(arrival_ms(*state), 44 + 20 + 10);
}

static void the_window_starts_at_ten_packets_and_doubles_in_each_round_trip(void **state)
{
    struct pair *pair = *state;
    tcp_write(&pair->client, (10 + 20 + 40) * (uint64_t)TCP_SEGMENT_BYTES, 0);
    assert_int_equal(arrival_ms(pair), 20 + 20 + 10);
}

static void a_loss_cuts_the_window_to_seventy_percent(void **state)
{
    struct pair *pair = *state;
    write_lost(pair, 100);
    tcp_write(&pair->client, 100, 0);
    wait_until(pair, S);
    assert_int_equal(pair->client.congestion.window, 7);
}

static void after_a_timeout_one_packet_carries_the_small_writes_and_the_rest_waits(void **state)
{
    struct pair *pair = *state;
    pair->client.path.loss_ppm = TCP_PATH_CUT_PPM;
    for (int i = 0; i < 8; i++)
        tcp_write(&pair->client, 300, 0);
    wait_until(pair, 300 * MS);
    pair->client.path.loss_ppm = 0;
    while (pair->server.receiver.received == 0)
        assert_true(step(pair, S));
    wait_until(pair, pair->now_ns + 19 * MS);
    assert_int_equal(pair->server.receiver.received, 4 * 300);
}

static void a_link_that_becomes_slow_keeps_its_window(void **state)
{
    struct pair *pair = *state;
    pair->client.path.delay_ns = S;
    tcp_write(&pair->client, 5 * (uint64_t)TCP_SEGMENT_BYTES, 0);
    wait_until(pair, 900 * MS);
    assert_int_equal(pair->client.congestion.window, 1);
    wait_until(pair, 1011 * MS);
    assert_true(pair->client.congestion.window >= 10);
}

static void only_an_end_that_usually_replies_delays_its_acknowledgement(void **state)
{
    struct pair *pair = *state;
    tcp_write(&pair->client, 100, 0);
    wait_until(pair, 20 * MS);
    assert_int_equal(pair->client.acknowledged, 100);
    tcp_write(&pair->server, 100, pair->now_ns);
    wait_until(pair, 100 * MS);
    tcp_write(&pair->client, 100, pair->now_ns);
    wait_until(pair, (100 + 20 + 39) * MS);
    assert_int_equal(pair->client.acknowledged, 100);
    wait_until(pair, (100 + 20 + 44) * MS);
    assert_int_equal(pair->client.acknowledged, 200);
}

/* Mathis et al., 1997: sqrt(3 / 2p) packets per round trip. The formula ignores timeouts, which count at higher
 * loss. */
static void a_bulk_transfer_follows_the_square_root_law(void **state)
{
    struct pair *pair = *state;
    for (int64_t loss_ppm = 300; loss_ppm <= 30000; loss_ppm *= 10) {
        for (int64_t round_trip_ns = 4 * MS; round_trip_ns <= 40 * MS; round_trip_ns *= 10) {
            pair_close(pair);
            pair_open(pair, round_trip_ns, 1);
            pair->client.path.loss_ppm = loss_ppm;
            tcp_write(&pair->client, UINT64_C(1) << 40, 0);
            wait_until(pair, 200 * round_trip_ns); /* slow start */
            uint64_t before = pair->server.receiver.received;
            wait_until(pair, 2200 * round_trip_ns);
            double packets = (double)(pair->server.receiver.received - before) / TCP_SEGMENT_BYTES / 2000;
            double ratio = packets / sqrt(1.5e6 / (double)loss_ppm);
            if (ratio < 0.5 || ratio > 2)
                fail_msg("%d ppm, %d ms: %.2f times the formula", (int)loss_ppm, (int)(round_trip_ns / MS), ratio);
        }
    }
}

static void random_traffic_run(struct pair *pair, struct stream *random)
{
    static const int64_t losses_ppm[] = {0, 1000, 50000, 300000, 900000, TCP_PATH_CUT_PPM};
    for (int i = 0; i < 300; i++) {
        struct tcp_end *end = draw_below(stream_next(random), 2) == 0 ? &pair->client : &pair->server;
        if (draw_below(stream_next(random), 10) == 0) {
            end->path.loss_ppm = losses_ppm[draw_below(stream_next(random), 6)];
            end->path.delay_ns = 2 * S >> draw_below(stream_next(random), 20);
        }
        tcp_write(end, 1 + (UINT64_C(50000) >> draw_below(stream_next(random), 16)), pair->now_ns);
        wait_until(pair, pair->now_ns + (S >> draw_below(stream_next(random), 20)));
        assert_true(pair->client.acknowledged <= pair->server.receiver.received);
        assert_true(pair->server.receiver.received <= pair->client.sent);
    }
}

static void all_bytes_arrive_once_the_loss_has_ended_and_then_the_ends_rest(void **state)
{
    struct pair *pair = *state;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct stream random;
        stream_seed(&random, seed, DRAW_FAULT, 0);
        pair_close(pair);
        pair_open(pair, S >> seed % 20, seed);
        random_traffic_run(pair, &random);
        pair->client.path.loss_ppm = pair->server.path.loss_ppm = 0;
        wait_until(pair, pair->now_ns + 3600 * S);
        assert_int_equal(pair->server.receiver.received, pair->client.written);
        assert_int_equal(pair->client.receiver.received, pair->server.written);
        assert_int_equal(pair->client.in_flight + pair->client.lost, 0);
        assert_false(step(pair, NS_NEVER - 1));
    }
}

#define PAIR_TEST(name) cmocka_unit_test_setup_teardown(name, pair_set_up, pair_tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        PAIR_TEST(the_next_packet_reveals_a_loss),
        PAIR_TEST(a_single_packet_waits_for_a_timeout),
        PAIR_TEST(a_probe_repairs_a_tail_of_several_packets_early),
        PAIR_TEST(the_window_starts_at_ten_packets_and_doubles_in_each_round_trip),
        PAIR_TEST(a_loss_cuts_the_window_to_seventy_percent),
        PAIR_TEST(after_a_timeout_one_packet_carries_the_small_writes_and_the_rest_waits),
        PAIR_TEST(a_link_that_becomes_slow_keeps_its_window),
        PAIR_TEST(only_an_end_that_usually_replies_delays_its_acknowledgement),
        PAIR_TEST(a_bulk_transfer_follows_the_square_root_law),
        PAIR_TEST(all_bytes_arrive_once_the_loss_has_ended_and_then_the_ends_rest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
