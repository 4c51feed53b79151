/* The properties priority and single-active-consumer. */
#include "tests/models/oracle/rules_host.h"

/* One digit is the priority of one message. Then these messages are delivered. */
static struct oracle_host *delivered(struct queue_rules rules, const char *priorities, const char *sequences)
{
    struct oracle_host *host = rules_new(rules);
    for (size_t i = 0; priorities[i] != '\0'; i++)
        see_entered(host, i + 1, (uint8_t)(priorities[i] - '0'));
    for (size_t i = 0; sequences[i] != '\0'; i++)
        see_assigned(host, (uint64_t)(sequences[i] - '0'), WORKER);
    return host;
}

static void see_subscription(struct oracle_host *host, uint8_t kind, uint16_t consumer, uint64_t priority)
{
    host_observe(host, (struct observation){.kind = kind, .tag = (uint64_t)slot_of(consumer) << 32, .value = priority});
}

/* The worker is older and has the higher priority. It holds message 1. */
static struct oracle_host *two_consumers(struct queue_rules rules)
{
    struct oracle_host *host = delivered(rules, "000", "");
    see_connected(host, WORKER, N1);
    see_subscription(host, OBSERVE_SUBSCRIBED, WORKER, 1);
    see_subscription(host, OBSERVE_SUBSCRIBED, HELPER, 0);
    see_assigned(host, 1, WORKER);
    return host;
}

static void the_oldest_message_of_the_highest_priority_comes_first(void **state)
{
    (void)state;
    const struct queue_rules rules = {.max_priority = 3};
    end_held(delivered(rules, "0391", "2341"), PROPERTY_PRIORITY);
    end_broken(delivered(rules, "0391", "3"), PROPERTY_PRIORITY, 3);
    end_broken(delivered(rules, "0391", "231"), PROPERTY_PRIORITY, 1);
}

static void fair_priorities_give_a_normal_message_each_third_turn(void **state)
{
    (void)state;
    const struct queue_rules rules = {.fair_priorities = 1};
    end_held(delivered(rules, "0455555", "3415627"), PROPERTY_PRIORITY);
    end_broken(delivered(rules, "0455555", "345"), PROPERTY_PRIORITY, 5);
    end_broken(delivered(rules, "0455555", "34152"), PROPERTY_PRIORITY, 2);
}

static void a_lower_consumer_waits_while_a_higher_one_has_room(void **state)
{
    (void)state;
    struct oracle_host *host = two_consumers((struct queue_rules){.consumer_priorities = 1});
    see_assigned(host, 2, HELPER);
    end_broken(host, PROPERTY_PRIORITY, 2);
}

static void a_lower_consumer_helps_a_full_one(void **state)
{
    (void)state;
    struct oracle_host *host = two_consumers((struct queue_rules){.consumer_priorities = 1});
    see_assigned(host, 2, WORKER);
    see_assigned(host, 3, HELPER);
    end_held(host, PROPERTY_PRIORITY);
}

static void a_waiting_consumer_gets_nothing_while_the_active_one_is_idle(void **state)
{
    (void)state;
    struct oracle_host *host = two_consumers((struct queue_rules){.single_active = 1});
    host_observe(host, about(OBSERVE_REQUEUED, 1, 0));
    see_assigned(host, 1, HELPER);
    end_broken(host, PROPERTY_SINGLE_ACTIVE_CONSUMER, 1);
}

static void a_waiting_consumer_takes_over_and_stays_active(void **state)
{
    (void)state;
    struct oracle_host *host = two_consumers((struct queue_rules){.single_active = 1});
    see_subscription(host, OBSERVE_UNSUBSCRIBED, WORKER, 0);
    see_subscription(host, OBSERVE_SUBSCRIBED, WORKER, 1);
    see_assigned(host, 2, HELPER);
    see_assigned(host, 3, WORKER);
    end_broken(host, PROPERTY_SINGLE_ACTIVE_CONSUMER, 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_oldest_message_of_the_highest_priority_comes_first),
        cmocka_unit_test(fair_priorities_give_a_normal_message_each_third_turn),
        cmocka_unit_test(a_lower_consumer_waits_while_a_higher_one_has_room),
        cmocka_unit_test(a_lower_consumer_helps_a_full_one),
        cmocka_unit_test(a_waiting_consumer_gets_nothing_while_the_active_one_is_idle),
        cmocka_unit_test(a_waiting_consumer_takes_over_and_stays_active),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
