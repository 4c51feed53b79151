/* With WAIT_OVERLAP, a silent node delays no other connection attempt. */
#include "client_host.h"

enum { NODES = 3, BACKOFF_NS = 100, BACKOFF_MAX_NS = 100000, TIMEOUT_NS = 5000, NO_SLOT = -1 };

/* A client can have an attempt or a connection to each node, which struct host cannot represent. */
struct dialler {
    struct client *client;
    uint64_t bytes;
    int slot[NODES];
    int64_t timer_ns[TIMERS_MAX]; /* -1: not armed */
};

static void output_perform(struct dialler *dialler, const struct broker_output *output)
{
    if (output->kind == OUTPUT_OPEN) {
        assert_int_equal(dialler->slot[output->connection / 2], NO_SLOT);
        dialler->slot[output->connection / 2] = output->connection;
    } else if (output->kind == OUTPUT_CLOSE) {
        assert_int_equal(dialler->slot[output->connection / 2], output->connection);
        dialler->slot[output->connection / 2] = NO_SLOT;
    } else if (output->kind == OUTPUT_ARM) {
        dialler->timer_ns[output->timer] = output->u.arm.min_ns;
    } else if (output->kind == OUTPUT_CANCEL) {
        dialler->timer_ns[output->timer] = -1;
    }
}

static void input_give(struct dialler *dialler, struct broker_input in)
{
    struct broker_output outputs[OUTPUTS_MAX];
    struct tape tape;
    tape_draw(&tape, 7);
    in.tape = &tape;
    int count = client_step(dialler->client, &in, outputs);
    assert_in_range(count, 0, OUTPUTS_MAX);
    for (int i = 0; i < count; i++)
        output_perform(dialler, &outputs[i]);
}

static struct dialler dialler_boot(enum client_wait wait)
{
    struct client_config config = producer_config();
    config.nodes = NODES;
    config.wait = (uint8_t)wait;
    config.connect_timeout_ns = TIMEOUT_NS;
    config.backoff_max_ns = BACKOFF_MAX_NS;
    struct dialler dialler = {.bytes = client_block_bytes(&config, 10), .slot = {NO_SLOT, NO_SLOT, NO_SLOT}};
    for (unsigned timer = 0; timer < TIMERS_MAX; timer++)
        dialler.timer_ns[timer] = -1;
    dialler.client = host_reserve(dialler.bytes);
    client_init(dialler.client, &config, dialler.bytes);
    input_give(&dialler, (struct broker_input){.kind = INPUT_BOOT});
    return dialler;
}

/* Returns how long the timer ran. */
static int64_t fire(struct dialler *dialler, enum client_timer timer)
{
    int64_t ns = dialler->timer_ns[timer];
    assert_true(ns >= 0);
    dialler->timer_ns[timer] = -1;
    input_give(dialler, (struct broker_input){.kind = INPUT_TIMER, .timer = (uint16_t)timer});
    return ns;
}

static void answer(struct dialler *dialler, unsigned node, enum input_kind kind)
{
    int slot = dialler->slot[node];
    assert_int_not_equal(slot, NO_SLOT);
    if (kind == INPUT_LOST)
        dialler->slot[node] = NO_SLOT;
    input_give(dialler, (struct broker_input){.kind = (uint8_t)kind, .connection = (uint16_t)slot});
}

static void redirect(struct dialler *dialler, unsigned node, unsigned leader)
{
    answer(dialler, node, INPUT_OPENED);
    input_give(dialler, (struct broker_input){.kind = INPUT_FRAME,
                                              .connection = (uint16_t)dialler->slot[node],
                                              .frame = {.kind = FRAME_NOT_LEADER, .hint = 1 + leader}});
}

/* A bit for each node with an attempt or a connection. */
static unsigned nodes_in_use(const struct dialler *dialler)
{
    unsigned nodes = 0;
    for (unsigned node = 0; node < NODES; node++)
        nodes |= (unsigned)(dialler->slot[node] != NO_SLOT) << node;
    return nodes;
}

static void the_next_attempt_begins_after_the_shortest_back_off(void **)
{
    struct dialler dialler = dialler_boot(WAIT_OVERLAP);
    assert_int_equal(fire(&dialler, TIMER_RECONNECT), BACKOFF_NS);
    assert_int_equal(nodes_in_use(&dialler), 0b011);
    host_release(dialler.client, dialler.bytes);
    dialler = dialler_boot(WAIT_BEFORE_ATTEMPT);
    assert_int_equal(dialler.timer_ns[TIMER_RECONNECT], -1);
    host_release(dialler.client, dialler.bytes);
}

static void a_redirect_to_a_silent_node_is_not_followed(void **)
{
    struct dialler dialler = dialler_boot(WAIT_OVERLAP);
    fire(&dialler, TIMER_RECONNECT);
    redirect(&dialler, 1, 0);
    assert_int_equal(fire(&dialler, TIMER_RECONNECT), BACKOFF_NS);
    assert_int_equal(nodes_in_use(&dialler), 0b101);
    host_release(dialler.client, dialler.bytes);
}

static void the_first_connection_that_opens_wins(void **)
{
    struct dialler dialler = dialler_boot(WAIT_OVERLAP);
    fire(&dialler, TIMER_RECONNECT);
    answer(&dialler, 0, INPUT_OPENED);
    answer(&dialler, 1, INPUT_OPENED);
    assert_int_equal(nodes_in_use(&dialler), 0b001);
    assert_int_equal(dialler.timer_ns[TIMER_CONNECT], -1);
    assert_int_equal(dialler.timer_ns[TIMER_RECONNECT], -1);
    host_release(dialler.client, dialler.bytes);
}

static void the_connect_timeout_ends_only_the_attempts(void **)
{
    struct dialler dialler = dialler_boot(WAIT_OVERLAP);
    fire(&dialler, TIMER_RECONNECT);
    answer(&dialler, 1, INPUT_OPENED);
    assert_int_equal(fire(&dialler, TIMER_CONNECT), TIMEOUT_NS);
    assert_int_equal(nodes_in_use(&dialler), 0b010);
    host_release(dialler.client, dialler.bytes);
}

/* Otherwise a near follower would always answer first, and the client would never reach its leader. */
static void a_client_waits_for_a_distant_leader_the_second_time(void **)
{
    struct dialler dialler = dialler_boot(WAIT_OVERLAP);
    fire(&dialler, TIMER_RECONNECT);
    answer(&dialler, 1, INPUT_OPENED);
    answer(&dialler, 0, INPUT_OPENED);
    input_give(&dialler, (struct broker_input){.kind = INPUT_FRAME,
                                               .connection = (uint16_t)dialler.slot[1],
                                               .frame = {.kind = FRAME_NOT_LEADER, .hint = 1}});
    fire(&dialler, TIMER_RECONNECT);
    assert_int_equal(nodes_in_use(&dialler), 0b001);
    assert_int_equal(dialler.timer_ns[TIMER_RECONNECT], -1);
    host_release(dialler.client, dialler.bytes);
}

static void the_back_off_grows_but_stays_a_small_part_of_the_outage(void **)
{
    struct dialler dialler = dialler_boot(WAIT_OVERLAP);
    int64_t outage_ns = 0, wait_ns = 0;
    for (unsigned attempt = 0; attempt < 400; attempt++) {
        answer(&dialler, (unsigned)__builtin_ctz(nodes_in_use(&dialler)), INPUT_LOST);
        wait_ns = fire(&dialler, TIMER_RECONNECT);
        assert_true(wait_ns == BACKOFF_NS || 16 * wait_ns <= outage_ns);
        outage_ns += wait_ns;
    }
    assert_int_equal(wait_ns, BACKOFF_MAX_NS);
    unsigned node = (unsigned)__builtin_ctz(nodes_in_use(&dialler));
    answer(&dialler, node, INPUT_OPENED);
    answer(&dialler, node, INPUT_LOST);
    assert_int_equal(fire(&dialler, TIMER_RECONNECT), BACKOFF_NS);
    host_release(dialler.client, dialler.bytes);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_next_attempt_begins_after_the_shortest_back_off),
        cmocka_unit_test(a_redirect_to_a_silent_node_is_not_followed),
        cmocka_unit_test(the_first_connection_that_opens_wins),
        cmocka_unit_test(the_connect_timeout_ends_only_the_attempts),
        cmocka_unit_test(a_client_waits_for_a_distant_leader_the_second_time),
        cmocka_unit_test(the_back_off_grows_but_stays_a_small_part_of_the_outage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
