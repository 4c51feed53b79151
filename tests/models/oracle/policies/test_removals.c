/* The properties ttl and max-length, and their effect on durability. */
#include "tests/models/oracle/rules_host.h"

static struct oracle_host *two_messages(struct queue_rules rules)
{
    struct oracle_host *host = rules_new(rules);
    see_entered(host, 1, 0);
    see_entered(host, 2, 0);
    return host;
}

static const struct queue_rules one_second = {.has_ttl = 1, .ttl_ns = NS_PER_S};
static const struct queue_rules drops_third = {.has_max_length = 1, .max_length = 2};
static const struct queue_rules refuses_third = {.has_max_bytes = 1, .max_bytes = 29, .overflow = OVERFLOW_REJECT};

static void a_message_that_expires_in_time_is_not_lost(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(one_second);
    time_passes(host, 1000);
    see_dropped(host, 1, REMOVAL_EXPIRED);
    end_held(host, PROPERTY_TTL);
}

static void a_message_that_expires_without_a_ttl_is_lost(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages((struct queue_rules){0});
    see_dropped(host, 1, REMOVAL_EXPIRED);
    end_broken(host, PROPERTY_DURABILITY, 1);
}

static void a_message_must_not_expire_early(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(one_second);
    time_passes(host, 999);
    see_dropped(host, 1, REMOVAL_EXPIRED);
    end_broken(host, PROPERTY_TTL, 1);
}

static void a_message_must_not_expire_at_a_consumer(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(one_second);
    see_assigned(host, 1, WORKER);
    time_passes(host, 1000);
    see_dropped(host, 1, REMOVAL_EXPIRED);
    end_broken(host, PROPERTY_TTL, 1);
}

static void the_shorter_ttl_of_a_message_counts(void **state)
{
    (void)state;
    struct oracle_host *host = rules_new(one_second);
    host->circumstances.ttl_ns = 10 * NS_PER_MS;
    see_entered(host, 1, 0);
    time_passes(host, 20);
    see_assigned(host, 1, WORKER);
    end_broken(host, PROPERTY_TTL, 1);
}

static void a_message_keeps_its_age_over_a_restart(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(one_second);
    see_crashed(host, 128);
    time_passes(host, 1010);
    see_started(host);
    host_observe(host, about(OBSERVE_RECOVERED, 1, 0));
    see_assigned(host, 1, WORKER);
    end_broken(host, PROPERTY_TTL, 1);
}

static void an_expired_message_must_not_stay(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(one_second);
    see_seconds(host, 10);
    end_broken(host, PROPERTY_TTL, 1);
}

static void a_full_queue_drops_its_head_and_no_more(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(drops_third);
    see_entered(host, 3, 0);
    see_dropped(host, 1, REMOVAL_OVERFLOW);
    see_dropped(host, 2, REMOVAL_OVERFLOW);
    end_broken(host, PROPERTY_MAX_LENGTH, 2);
}

static void a_full_queue_must_not_drop_its_tail(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(drops_third);
    see_entered(host, 3, 0);
    see_dropped(host, 3, REMOVAL_OVERFLOW);
    end_broken(host, PROPERTY_MAX_LENGTH, 3);
}

static void a_queue_must_not_stay_too_long(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(drops_third);
    see_entered(host, 3, 0);
    see_seconds(host, 10);
    end_broken(host, PROPERTY_MAX_LENGTH, 1);
}

static void a_full_queue_must_refuse(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(refuses_third);
    host_observe(host, about(OBSERVE_REFUSED, 3, 0));
    host_observe(host, about(OBSERVE_APPENDED, 4, 0));
    end_broken(host, PROPERTY_MAX_LENGTH, 4);
}

static void held_messages_do_not_fill_a_queue(void **state)
{
    (void)state;
    struct oracle_host *host = two_messages(refuses_third);
    see_assigned(host, 1, WORKER);
    host_observe(host, about(OBSERVE_REFUSED, 3, 0));
    end_broken(host, PROPERTY_MAX_LENGTH, 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_that_expires_in_time_is_not_lost),
        cmocka_unit_test(a_message_that_expires_without_a_ttl_is_lost),
        cmocka_unit_test(a_message_must_not_expire_early),
        cmocka_unit_test(a_message_must_not_expire_at_a_consumer),
        cmocka_unit_test(the_shorter_ttl_of_a_message_counts),
        cmocka_unit_test(a_message_keeps_its_age_over_a_restart),
        cmocka_unit_test(an_expired_message_must_not_stay),
        cmocka_unit_test(a_full_queue_drops_its_head_and_no_more),
        cmocka_unit_test(a_full_queue_must_not_drop_its_tail),
        cmocka_unit_test(a_queue_must_not_stay_too_long),
        cmocka_unit_test(a_full_queue_must_refuse),
        cmocka_unit_test(held_messages_do_not_fill_a_queue),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
