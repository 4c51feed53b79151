/* The dispatch policies. A story has a letter for each event at the queue's node:
 *
 *   w h   a message leaves for the worker or the helper     W H   its oldest open delivery is answered
 *   .     the node reports as many open deliveries as that  +     it reports one more, which has not left yet
 *   b     the window to the helper is full */
#include "tests/models/oracle/audit_host.h"

struct tale {
    struct oracle_host *host;
    uint64_t sequence, delivered[2], answered[2];
};

static void tale_deliver(struct tale *tale, unsigned who)
{
    see_published(tale->host, WEB, ++tale->sequence);
    see_appended(tale->host, tale->sequence, 0);
    host_observe(tale->host, (struct observation){.kind = OBSERVE_WIRE,
                                                  .connection = slot_of(WORKER + who),
                                                  .value = WIRE_DELIVERY,
                                                  .tag = ++tale->delivered[who],
                                                  .message = host_message(WEB, tale->sequence)});
}

static void tale_tell(struct tale *tale, char letter)
{
    unsigned who = letter == 'h' || letter == 'H';
    uint64_t open = tale->sequence - tale->answered[0] - tale->answered[1];
    if (letter == 'w' || letter == 'h')
        tale_deliver(tale, who);
    else if (letter == 'W' || letter == 'H')
        see_wire(tale->host, N1, WORKER + who, WIRE_ANSWER, ++tale->answered[who]);
    else if (letter == 'b')
        see_wire(tale->host, N1, HELPER, WIRE_BLOCKED, 0);
    else
        host_observe(tale->host, (struct observation){.kind = OBSERVE_QUEUE, .tag = open + (letter == '+')});
}

/* The worker has the weight 3 and no prefetch. Both consumers have had a first message, which the helper still holds.
 * Returns the first mismatch. */
static uint64_t mismatch_of(enum dispatch_policy policy, uint32_t helper_prefetch, const char *story)
{
    struct tale tale = {.host = host_prepare(PROPERTIES_NONE)};
    tale.host->config.audits = 1;
    tale.host->queues[ORDERS].promised = PROPERTIES(PROPERTY_DELIVERED);
    tale.host->queues[ORDERS].dispatch = policy & 7U;
    *host_client(tale.host, WORKER) = (struct oracle_client){.kind = KIND_CONSUMER, .links = 1, .weight = 3};
    *host_client(tale.host, HELPER) =
        (struct oracle_client){.kind = KIND_CONSUMER, .links = 1, .weight = 1, .prefetch = helper_prefetch};
    host_open_session(tale.host, 1000);
    see_connected(tale.host, WORKER, N1);
    see_connected(tale.host, HELPER, N1);
    for (const char *at = "whW."; *at != '\0'; at++)
        tale_tell(&tale, *at);
    for (; *story != '\0' && !properties_any(tale.host->verdict.breached); story++)
        tale_tell(&tale, *story);
    uint64_t kind = verdict_mismatch(&tale.host->verdict, PROPERTY_DELIVERED, true).kind;
    host_free(tale.host);
    return kind;
}

static void round_robin_passes_over_only_consumers_that_may_have_no_room(void **state)
{
    (void)state;
    assert_int_equal(mismatch_of(DISPATCH_ROUND_ROBIN, 0, "whwhwhwh"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_ROUND_ROBIN, 0, "whhh"), MISMATCH_OUT_OF_TURN);
    assert_int_equal(mismatch_of(DISPATCH_ROUND_ROBIN, 1, "wwwwww"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_ROUND_ROBIN, 0, "bwwwwww"), MISMATCH_NONE);
}

static void each_consumer_becomes_the_rival(void **state)
{
    (void)state;
    char story[101] = {0};
    memset(story, 'w', sizeof story - 1);
    assert_int_equal(mismatch_of(DISPATCH_ROUND_ROBIN, 0, story), MISMATCH_OUT_OF_TURN);
}

static void weighted_shares_follow_the_weights(void **state)
{
    (void)state;
    assert_int_equal(mismatch_of(DISPATCH_WEIGHTED, 0, "hwwwhwwwhwwwh"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_WEIGHTED, 0, "hwhwhwh"), MISMATCH_OUT_OF_TURN);
}

static void a_random_choice_misses_a_consumer_at_most_63_times(void **state)
{
    (void)state;
    char story[65] = {0};
    memset(story, 'h', 63);
    assert_int_equal(mismatch_of(DISPATCH_RANDOM, 0, story), MISMATCH_NONE);
    story[63] = 'h';
    assert_int_equal(mismatch_of(DISPATCH_RANDOM, 0, story), MISMATCH_OUT_OF_TURN);
}

static void the_busier_of_two_consumers_is_not_chosen(void **state)
{
    (void)state;
    assert_int_equal(mismatch_of(DISPATCH_LEAST_LOADED, 0, "wwh"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_LEAST_LOADED, 0, "h"), MISMATCH_NOT_LEAST_LOADED);
    assert_int_equal(mismatch_of(DISPATCH_TWO_CHOICES, 0, "wwh"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_TWO_CHOICES, 0, "h"), MISMATCH_MOST_LOADED);
    assert_int_equal(mismatch_of(DISPATCH_TWO_CHOICES, 1, "wwww"), MISMATCH_NONE);
}

static void an_answer_counts_only_when_nothing_waits_in_the_node(void **state)
{
    (void)state;
    assert_int_equal(mismatch_of(DISPATCH_LEAST_LOADED, 0, "wHw"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_LEAST_LOADED, 0, "wH+w"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_LEAST_LOADED, 0, "wH.w"), MISMATCH_NOT_LEAST_LOADED);
}

static void a_producer_returns_to_a_consumer_only_if_the_better_one_may_have_no_room(void **state)
{
    (void)state;
    assert_int_equal(mismatch_of(DISPATCH_CONSISTENT_HASH, 0, "wwhhh"), MISMATCH_NONE);
    assert_int_equal(mismatch_of(DISPATCH_CONSISTENT_HASH, 0, "wwhw"), MISMATCH_OTHER_HASH);
    assert_int_equal(mismatch_of(DISPATCH_CONSISTENT_HASH, 1, "wH.hw"), MISMATCH_NONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(round_robin_passes_over_only_consumers_that_may_have_no_room),
        cmocka_unit_test(each_consumer_becomes_the_rival),
        cmocka_unit_test(weighted_shares_follow_the_weights),
        cmocka_unit_test(a_random_choice_misses_a_consumer_at_most_63_times),
        cmocka_unit_test(the_busier_of_two_consumers_is_not_chosen),
        cmocka_unit_test(an_answer_counts_only_when_nothing_waits_in_the_node),
        cmocka_unit_test(a_producer_returns_to_a_consumer_only_if_the_better_one_may_have_no_room),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
