/* The property dead-letter, and dead letters under the other properties. */
#include "tests/models/oracle/rules_host.h"

static void see_lettered(struct oracle_host *host, enum removal reason)
{
    struct observation seen = about(OBSERVE_DEAD_LETTERED, 1, (uint8_t)reason);
    seen.value = host->queues[ORDERS].passes_on;
    host_observe(host, seen);
}

/* Message 1 has expired. */
static struct oracle_host *death_new(enum dead_lettering strategy)
{
    struct oracle_host *host = rules_new(
        (struct queue_rules){.has_ttl = 1, .dead_letters = (uint8_t)strategy, .dead_letter_retry_ns = NS_PER_S});
    see_entered(host, 1, 0);
    host_observe(host,
                 about(strategy == DEAD_LETTERS_AT_MOST_ONCE ? OBSERVE_DROPPED : OBSERVE_DIED, 1, REMOVAL_EXPIRED));
    return host;
}

static struct oracle_host *letter_new(enum dead_lettering strategy)
{
    struct oracle_host *host = death_new(strategy);
    see_lettered(host, REMOVAL_EXPIRED);
    return host;
}

static void a_dead_letter_is_no_phantom_in_its_target(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_MOST_ONCE);
    struct observation letter = about_letter(OBSERVE_APPENDED, 1, LOGS);
    host_observe(host, letter);
    see_message_delivered(host, STRAY, 1, letter.message);
    see_seconds(host, 10);
    end_held(host, PROPERTY_NO_PHANTOM);
}

static void a_death_needs_a_dead_letter(void **state)
{
    (void)state;
    struct oracle_host *host = death_new(DEAD_LETTERS_AT_MOST_ONCE);
    see_seconds(host, 10);
    end_broken(host, PROPERTY_DEAD_LETTER, 0);
}

static void at_most_once_permits_no_second_letter(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_MOST_ONCE);
    see_lettered(host, REMOVAL_EXPIRED);
    end_broken(host, PROPERTY_DEAD_LETTER, 1);
}

static void see_deposed(struct oracle_host *host, uint64_t term)
{
    host_observe(host, (struct observation){.kind = OBSERVE_ROLE, .tag = term, .value = ROLE_SEEKING});
}

static void a_deposed_leader_may_publish_its_letter_once(void **state)
{
    (void)state;
    struct oracle_host *host = death_new(DEAD_LETTERS_AT_MOST_ONCE);
    see_deposed(host, 2);
    see_deposed(host, 3);
    see_lettered(host, REMOVAL_EXPIRED);
    expect_held(host, PROPERTY_DEAD_LETTER);
    see_lettered(host, REMOVAL_EXPIRED);
    end_broken(host, PROPERTY_DEAD_LETTER, 1);
}

static void a_deposed_leader_may_publish_what_its_successor_has_removed(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_LEAST_ONCE);
    see_deposed(host, 2);
    host_observe(host, about_letter(OBSERVE_APPENDED, 1, LOGS));
    see_dropped(host, 1, REMOVAL_PASSED_ON);
    see_lettered(host, REMOVAL_EXPIRED);
    end_held(host, PROPERTY_DEAD_LETTER);
}

static void the_letter_of_a_deposed_leader_ends_with_a_crash_or_a_calm_time(void **state)
{
    (void)state;
    for (int crashes = 0; crashes < 2; crashes++) {
        struct oracle_host *host = death_new(DEAD_LETTERS_AT_MOST_ONCE);
        see_deposed(host, 2);
        if (crashes)
            see_crashed(host, 64);
        else
            see_seconds(host, 10);
        expect_held(host, PROPERTY_DEAD_LETTER);
        see_lettered(host, REMOVAL_EXPIRED);
        end_broken(host, PROPERTY_DEAD_LETTER, 1);
    }
}

static void a_dead_letter_must_keep_to_its_route(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_MOST_ONCE);
    host_observe(host, about_letter(OBSERVE_APPENDED, 1, ORDERS));
    end_broken(host, PROPERTY_DEAD_LETTER, 1);
}

static void a_dead_letter_must_arrive_in_a_calm_cluster(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_MOST_ONCE);
    see_seconds(host, 10);
    end_broken(host, PROPERTY_DEAD_LETTER, 1);
}

static void a_crash_may_lose_a_letter_that_is_sent_at_most_once(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_MOST_ONCE);
    see_crashed(host, 64);
    see_seconds(host, 10);
    end_held(host, PROPERTY_DEAD_LETTER);
}

static void a_message_must_stay_until_its_target_has_the_letter(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_LEAST_ONCE);
    see_dropped(host, 1, REMOVAL_PASSED_ON);
    end_broken(host, PROPERTY_DEAD_LETTER, 1);
}

static void a_message_is_durable_until_it_is_passed_on(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_LEAST_ONCE);
    see_crashed(host, 0);
    assert_int_equal(host->verdict.message.route, ORDERS);
    end_broken(host, PROPERTY_DURABILITY, 1);
}

static void a_letter_is_durable_once_it_is_passed_on(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_LEAST_ONCE);
    struct observation letter = about_letter(OBSERVE_APPENDED, 1, LOGS);
    letter.position = 0;
    host_observe(host, letter);
    see_dropped(host, 1, REMOVAL_PASSED_ON);
    see_crashed(host, 64);
    assert_int_equal(host->verdict.message.route, LOGS);
    end_broken(host, PROPERTY_DURABILITY, 1);
}

static void a_refused_letter_must_be_sent_again(void **state)
{
    (void)state;
    struct oracle_host *host = letter_new(DEAD_LETTERS_AT_LEAST_ONCE);
    host_observe(host, about_letter(OBSERVE_REFUSED, 1, LOGS));
    see_seconds(host, 10);
    end_broken(host, PROPERTY_DEAD_LETTER, 0);
}

static void each_round_of_a_retry_is_a_new_message(void **state)
{
    (void)state;
    struct oracle_host *host = rules_new((struct queue_rules){.dead_letters = DEAD_LETTERS_AT_MOST_ONCE});
    struct observation letter = about_letter(OBSERVE_APPENDED, 1, ORDERS);
    see_entered(host, 1, 0);
    see_delivered(host, WORKER, 1, 1);
    see_acked(host, WORKER, 1, 1, FRAME_NEGATIVE);
    see_dropped(host, 1, REMOVAL_REJECTED);
    see_lettered(host, REMOVAL_REJECTED);
    host_observe(host, letter);
    see_message_delivered(host, WORKER, 2, letter.message);
    see_message_delivered(host, HELPER, 1, letter.message);
    end_broken(host, PROPERTY_REDELIVERED, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_dead_letter_is_no_phantom_in_its_target),
        cmocka_unit_test(a_death_needs_a_dead_letter),
        cmocka_unit_test(at_most_once_permits_no_second_letter),
        cmocka_unit_test(a_deposed_leader_may_publish_its_letter_once),
        cmocka_unit_test(a_deposed_leader_may_publish_what_its_successor_has_removed),
        cmocka_unit_test(the_letter_of_a_deposed_leader_ends_with_a_crash_or_a_calm_time),
        cmocka_unit_test(a_dead_letter_must_keep_to_its_route),
        cmocka_unit_test(a_dead_letter_must_arrive_in_a_calm_cluster),
        cmocka_unit_test(a_crash_may_lose_a_letter_that_is_sent_at_most_once),
        cmocka_unit_test(a_message_must_stay_until_its_target_has_the_letter),
        cmocka_unit_test(a_message_is_durable_until_it_is_passed_on),
        cmocka_unit_test(a_letter_is_durable_once_it_is_passed_on),
        cmocka_unit_test(a_refused_letter_must_be_sent_again),
        cmocka_unit_test(each_round_of_a_retry_is_a_new_message),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
