/* Which consumer gets the next message, policy by policy. */
#include "models/base/draw.h"
#include "tests/models/broker/broker_host.h"

#define SLOTS 130 /* three words of a slot set */

/* Slot 0 publishes. */
static struct host *host_that_dispatches(enum dispatch_policy policy)
{
    struct broker_config config = host_config(1, SLOTS, FSYNC_NEVER);
    config.queue[0].dispatch = (uint8_t)policy;
    struct host *host = host_new(config, 40000);
    host_open(host, 0);
    return host;
}

static void consume_with(struct host *host, uint16_t slot, uint32_t prefetch, uint64_t hint)
{
    host_open(host, slot);
    host_send(host, slot, (struct frame){.kind = FRAME_CONSUME, .count = prefetch, .hint = hint});
}

/* Publishes one message of this producer; returns the consumer that it went to. */
static uint16_t consumer_of(struct host *host, uint32_t producer)
{
    struct frame frame = {.kind = FRAME_PUBLISH, .message = host_message(0, 1)};
    frame.message.producer = producer;
    host->frame_count = host->seen_count = 0;
    host_send(host, 0, frame);
    assert_int_equal(host->frame_count, 1);
    assert_int_equal(host->frames[0].frame.kind, FRAME_DELIVER);
    return host->frames[0].slot;
}

static void expect_consumers(struct host *host, const uint16_t *slots, unsigned count)
{
    for (unsigned i = 0; i < count; i++)
        assert_int_equal(consumer_of(host, 3), slots[i]);
}
#define EXPECT_CONSUMERS(host, ...)                                                                                    \
    expect_consumers(host, (const uint16_t[]){__VA_ARGS__}, sizeof((uint16_t[]){__VA_ARGS__}) / sizeof(uint16_t))

static void least_loaded_serves_the_fewest_unacknowledged_messages_and_equals_in_turn(void **state)
{
    (void)state;
    struct host *host = host_that_dispatches(DISPATCH_LEAST_LOADED);
    consume_with(host, 1, 0, 0);
    consume_with(host, 2, 0, 0);
    consume_with(host, 129, 0, 0);
    EXPECT_CONSUMERS(host, 1, 2, 129, 1, 2, 129);
    host_ack(host, 2, 1, 0);
    host_ack(host, 129, 2, FRAME_MULTIPLE);
    EXPECT_CONSUMERS(host, 129, 2, 129, 1, 2, 129);
    host_free(host);
}

static void least_loaded_skips_a_full_consumer_until_it_acknowledges(void **state)
{
    (void)state;
    struct host *host = host_that_dispatches(DISPATCH_LEAST_LOADED);
    consume_with(host, 1, 1, 0);
    consume_with(host, 2, 0, 0);
    EXPECT_CONSUMERS(host, 1, 2, 2, 2);
    host_ack(host, 1, 1, 0);
    EXPECT_CONSUMERS(host, 1, 2);
    host_free(host);
}

/* Reads every choice from the tape, as a check does. */
static void two_choices_compares_each_pair_of_consumers(void **state)
{
    (void)state;
    unsigned got[4] = {0};
    for (uint32_t choice = 0; choice < 6; choice++) {
        struct host *host = host_that_dispatches(DISPATCH_TWO_CHOICES);
        for (uint16_t slot = 3; slot > 0; slot--) { /* slot 1 holds nothing, 2 one message, 3 two */
            consume_with(host, slot, 0, 0);
            host_block(host, slot);
            for (uint16_t i = 1; i < slot; i++) {
                host_unblock(host, slot);
                consumer_of(host, 3);
                host_block(host, slot);
            }
        }
        for (uint16_t slot = 1; slot <= 3; slot++)
            host_unblock(host, slot);
        tape_read(&host->tape, &choice, 1);
        got[consumer_of(host, 3)]++;
        assert_int_equal(host->tape.used, 1);
        assert_false(host->tape.ran_off);
        host_free(host);
    }
    assert_int_equal(got[1], 4);
    assert_int_equal(got[2], 2);
    assert_int_equal(got[3], 0);
}

static void weighted_serves_in_exact_proportion_without_bursts(void **state)
{
    (void)state;
    static const uint64_t weights[] = {5, 1, 1, 3};
    struct host *host = host_that_dispatches(DISPATCH_WEIGHTED);
    for (uint16_t i = 0; i < 4; i++)
        consume_with(host, (uint16_t)(2 + 2 * i), 0, weights[i]);
    for (unsigned round = 0; round < 50; round++) {
        unsigned got[10] = {0}, burst = 0;
        for (unsigned i = 0; i < 10; i++) {
            uint16_t slot = consumer_of(host, 3);
            got[slot]++;
            burst = slot == 2 ? burst + 1 : 0;
            assert_in_range(burst, 0, 3);
        }
        for (uint16_t i = 0; i < 4; i++)
            assert_int_equal(got[2 + 2 * i], weights[i]);
    }
    host_free(host);
}

static void a_heavy_consumer_alternates_with_many_light_ones(void **state)
{
    (void)state;
    struct host *host = host_that_dispatches(DISPATCH_WEIGHTED);
    consume_with(host, 1, 0, 100);
    for (uint16_t slot = 2; slot < 102; slot++)
        consume_with(host, slot, 0, 0);
    unsigned heavy = 0, burst = 0;
    for (unsigned i = 0; i < 2000; i++) {
        bool is_heavy = consumer_of(host, 3) == 1;
        heavy += is_heavy;
        burst = is_heavy ? burst + 1 : 0;
        assert_in_range(burst, 0, 3);
    }
    assert_in_range(heavy, 999, 1001);
    host_free(host);
}

static void a_weighted_consumer_does_not_catch_up_after_a_pause(void **state)
{
    (void)state;
    struct host *host = host_that_dispatches(DISPATCH_WEIGHTED);
    consume_with(host, 1, 0, 1);
    consume_with(host, 2, 0, 1);
    host_block(host, 2);
    for (unsigned i = 0; i < 100; i++)
        assert_int_equal(consumer_of(host, 3), 1);
    host_unblock(host, 2);
    for (unsigned i = 0; i < 10; i++)
        assert_int_not_equal(consumer_of(host, 3), consumer_of(host, 3));
    host_free(host);
}

#define PRODUCERS 2000

static void map_producers(struct host *host, uint16_t *ret_consumers)
{
    for (uint32_t i = 0; i < PRODUCERS; i++)
        ret_consumers[i] = consumer_of(host, i);
}

static void each_consumer_of_a_consistent_hash_serves_its_share_of_the_producers(void **state)
{
    (void)state;
    struct host *host = host_that_dispatches(DISPATCH_CONSISTENT_HASH);
    uint16_t first[PRODUCERS], again[PRODUCERS];
    unsigned served[SLOTS] = {0};
    for (uint16_t slot = 1; slot <= 10; slot++)
        consume_with(host, slot, 0, 0);
    map_producers(host, first);
    map_producers(host, again);
    assert_memory_equal(first, again, sizeof first);
    for (uint32_t i = 0; i < PRODUCERS; i++)
        served[first[i]]++;
    for (uint16_t slot = 1; slot <= 10; slot++)
        assert_in_range(served[slot], PRODUCERS / 13, PRODUCERS / 8);
    host_free(host);
}

static void a_consumer_that_comes_or_goes_moves_only_its_share_of_the_producers(void **state)
{
    (void)state;
    struct host *host = host_that_dispatches(DISPATCH_CONSISTENT_HASH);
    uint16_t nine[PRODUCERS], ten[PRODUCERS], left[PRODUCERS];
    for (uint16_t slot = 1; slot <= 9; slot++)
        consume_with(host, slot, 0, 0);
    map_producers(host, nine);
    consume_with(host, 10, 0, 0);
    map_producers(host, ten);
    host_block(host, 4);
    map_producers(host, left);
    for (uint32_t i = 0; i < PRODUCERS; i++) {
        assert_true(ten[i] == nine[i] || ten[i] == 10);
        assert_true(left[i] == ten[i] || ten[i] == 4);
        assert_int_not_equal(left[i], 4);
    }
    host_free(host);
}

static void a_consumer_that_connects_again_gets_its_producers_back(void **state)
{
    (void)state;
    struct host *host = host_that_dispatches(DISPATCH_CONSISTENT_HASH);
    uint16_t before[PRODUCERS], after[PRODUCERS];
    for (uint16_t slot = 1; slot <= 5; slot++)
        consume_with(host, slot, 0, 70 + slot);
    map_producers(host, before);
    host_block(host, 5);
    consume_with(host, 6, 0, 75);
    map_producers(host, after);
    for (uint32_t i = 0; i < PRODUCERS; i++)
        assert_int_equal(after[i], before[i] == 5 ? 6 : before[i]);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(least_loaded_serves_the_fewest_unacknowledged_messages_and_equals_in_turn),
        cmocka_unit_test(least_loaded_skips_a_full_consumer_until_it_acknowledges),
        cmocka_unit_test(two_choices_compares_each_pair_of_consumers),
        cmocka_unit_test(weighted_serves_in_exact_proportion_without_bursts),
        cmocka_unit_test(a_heavy_consumer_alternates_with_many_light_ones),
        cmocka_unit_test(a_weighted_consumer_does_not_catch_up_after_a_pause),
        cmocka_unit_test(each_consumer_of_a_consistent_hash_serves_its_share_of_the_producers),
        cmocka_unit_test(a_consumer_that_comes_or_goes_moves_only_its_share_of_the_producers),
        cmocka_unit_test(a_consumer_that_connects_again_gets_its_producers_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
