/* Promises: the properties that a queue's configuration keeps under the faults that can happen. */
#include "oracle_host.h"

#define KEPT PROPERTY_DURABILITY, PROPERTY_DELIVERED
#define ANSWERS PROPERTY_ONE_ANSWER, PROPERTY_ANSWERED, PROPERTY_SERVES
#define DELIVERIES PROPERTY_NO_PHANTOM, PROPERTY_REDELIVERED, PROPERTY_PREFETCH, PROPERTY_FIFO, PROPERTY_NO_DUPLICATE
#define ELECTIONS PROPERTY_SINGLE_LEADER, PROPERTY_LEADER_RETURNS
#define REPLICAS PROPERTY_LOG_MATCHING, ELECTIONS, PROPERTY_REPLICAS_AGREE, PROPERTY_REDUNDANCY_RETURNS

/* A queue on one node, with one producer and one consumer, and without faults. */
static struct promise_question best_question(void)
{
    return (struct promise_question){.catch_up = 1,
                                     .durable = 1,
                                     .persistent = 1,
                                     .fsync = FSYNC_EACH,
                                     .producers = 1,
                                     .confirms = 1,
                                     .consumers = 1,
                                     .prefetch = 1,
                                     .dedupe = 1};
}

static struct promise_question replicated_question(void)
{
    struct promise_question question = best_question();
    question.replication = REPLICATION_PASSIVE;
    question.confirm_after = CONFIRM_AFTER_ALL;
    return question;
}

static void expect_promised(const struct promise_question *question, struct property_set properties)
{
    assert_no_properties(properties_without(properties, oracle_promises(question)));
}

static void expect_not_promised(const struct promise_question *question, struct property_set properties)
{
    assert_no_properties(properties_and(properties, oracle_promises(question)));
}

/* ---- faults ---- */

static void a_durable_queue_keeps_all_its_promises_under_crashes(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    assert_properties(oracle_promises(&question), PROPERTIES(KEPT, ANSWERS, DELIVERIES));
    question.crash = question.power_loss = 1;
    for (uint8_t fsync = FSYNC_EACH; fsync <= FSYNC_GROUP; fsync++) {
        question.fsync = fsync;
        assert_properties(oracle_promises(&question),
                          PROPERTIES(KEPT, ANSWERS, DELIVERIES, PROPERTY_SETTLED_STAYS_SETTLED));
    }
}

static void a_replicated_queue_promises_everything_but_order_under_crashes(void **state)
{
    (void)state;
    struct promise_question question = replicated_question();
    assert_properties(oracle_promises(&question), PROPERTIES(KEPT, ANSWERS, DELIVERIES, REPLICAS));
    question.crash = question.power_loss = question.suspicion = 1;
    assert_properties(oracle_promises(&question), properties_without(PROPERTIES(KEPT, ANSWERS, DELIVERIES, REPLICAS,
                                                                                PROPERTY_SETTLED_STAYS_SETTLED),
                                                                     PROPERTIES(PROPERTY_FIFO)));
}

static void a_raft_group_promises_the_properties_of_its_logs(void **state)
{
    (void)state;
    const struct property_set logs = PROPERTIES(PROPERTY_LEADER_COMPLETENESS, PROPERTY_STATE_MACHINE);
    struct promise_question question = replicated_question();
    question.crash = question.power_loss = question.suspicion = 1;
    expect_not_promised(&question, logs);
    question.confirm_after = CONFIRM_AFTER_MAJORITY;
    question.logs = 1;
    expect_promised(&question, properties_or(logs, PROPERTIES(PROPERTY_LOG_MATCHING, ELECTIONS, PROPERTY_REPLICAS_AGREE,
                                                              KEPT, ANSWERS)));
    expect_not_promised(&question,
                        PROPERTIES(PROPERTY_REDUNDANCY_RETURNS)); /* the judge does not know which nodes lag */
}

static void a_crash_ends_the_promises_for_messages_in_memory(void **state)
{
    (void)state;
    const struct property_set promises = PROPERTIES(KEPT, PROPERTY_REPLICAS_AGREE);
    for (unsigned i = 0; i < 4; i++) {
        struct promise_question question = replicated_question();
        *(i % 2 == 0 ? &question.durable : &question.persistent) = 0;
        expect_promised(&question, promises);
        *(i / 2 == 0 ? &question.crash : &question.power_loss) = 1;
        expect_not_promised(&question, properties_or(promises, PROPERTIES(PROPERTY_SETTLED_STAYS_SETTLED)));
    }
}

static void without_fsync_before_the_confirm_a_power_loss_loses_messages(void **state)
{
    (void)state;
    const struct property_set promises = PROPERTIES(KEPT, PROPERTY_REPLICAS_AGREE);
    for (uint8_t fsync = FSYNC_BACKGROUND; fsync <= FSYNC_NEVER; fsync++) {
        struct promise_question question = replicated_question();
        question.fsync = fsync;
        question.crash = 1;
        expect_promised(&question, promises);
        question.power_loss = 1;
        expect_not_promised(&question, promises);
        expect_promised(&question, PROPERTIES(PROPERTY_SETTLED_STAYS_SETTLED));
    }
}

static void automatic_acknowledgements_lose_messages_when_a_connection_can_break(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    question.auto_ack = 1;
    expect_promised(&question, PROPERTIES(KEPT));
    uint8_t *faults[] = {&question.crash, &question.power_loss, &question.disconnect, &question.suspicion,
                         &question.consumer_crash};
    for (unsigned i = 0; i < 5; i++) {
        *faults[i] = 1;
        expect_not_promised(&question, PROPERTIES(KEPT));
        *faults[i] = 0;
    }
}

static void a_queue_that_drops_messages_keeps_them_only_while_its_leader_works(void **state)
{
    (void)state;
    const struct property_set promises = PROPERTIES(KEPT, PROPERTY_REPLICAS_AGREE);
    struct promise_question question = replicated_question();
    question.drops = 1;
    expect_promised(&question, promises);
    uint8_t *faults[] = {&question.crash, &question.power_loss, &question.suspicion};
    for (unsigned i = 0; i < 3; i++) {
        *faults[i] = 1;
        expect_not_promised(&question, promises);
        *faults[i] = 0;
    }
}

static void a_lost_disk_ends_the_promises_for_messages_and_leaders(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    question.wipe = 1;
    assert_properties(oracle_promises(&question), PROPERTIES(ANSWERS, DELIVERIES));
    question = replicated_question();
    question.wipe = 1;
    assert_properties(oracle_promises(&question), PROPERTIES(PROPERTY_ONE_ANSWER, DELIVERIES));
}

static void a_quorum_queue_survives_the_loss_of_a_few_disks(void **state)
{
    (void)state;
    struct promise_question question = replicated_question();
    question.wipe = question.few_wipes = 1;
    expect_not_promised(&question, PROPERTIES(PROPERTY_DURABILITY));
    question.confirm_after = CONFIRM_AFTER_MAJORITY;
    expect_promised(&question, PROPERTIES(PROPERTY_DURABILITY));
    question.few_wipes = 0;
    expect_not_promised(&question, PROPERTIES(PROPERTY_DURABILITY));
}

/* ---- clients ---- */

static void without_confirms_a_queue_promises_only_how_it_delivers(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    question.confirms = 0;
    assert_properties(oracle_promises(&question), PROPERTIES(DELIVERIES));
}

static void without_producers_a_queue_promises_nothing_to_clients(void **state)
{
    (void)state;
    struct promise_question question = replicated_question();
    question.producers = 0;
    question.crash = 1;
    assert_properties(oracle_promises(&question), PROPERTIES(REPLICAS));
}

static void without_consumers_a_queue_promises_no_deliveries(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    question.consumers = 0;
    assert_properties(oracle_promises(&question), PROPERTIES(ANSWERS, PROPERTY_DURABILITY));
}

static void a_prefetch_is_promised_to_consumers_that_ask_for_one(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    question.prefetch = 0;
    expect_not_promised(&question, PROPERTIES(PROPERTY_PREFETCH));
}

static void duplicates_are_removed_within_the_memory_of_a_consumer(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    question.dedupe_short = 1;
    expect_not_promised(&question, PROPERTIES(PROPERTY_NO_DUPLICATE));
    question.dedupe_short = 0;
    question.consumer_crash = 1;
    expect_not_promised(&question, PROPERTIES(PROPERTY_NO_DUPLICATE));
    question.consumer_crash = 0;
    question.dedupe = 0;
    expect_not_promised(&question, PROPERTIES(PROPERTY_NO_DUPLICATE));
}

static void order_needs_one_consumer_with_one_connection_to_one_node(void **state)
{
    (void)state;
    struct promise_question question = best_question();
    question.crash = question.power_loss = question.suspicion = 1;
    expect_promised(&question, PROPERTIES(PROPERTY_FIFO));
    question.consumers = 2;
    expect_not_promised(&question, PROPERTIES(PROPERTY_FIFO));
    question.consumers = 1;
    question.disconnect = 1;
    expect_not_promised(&question, PROPERTIES(PROPERTY_FIFO));
    question.disconnect = 0;
    question.consumer_crash = 1;
    expect_not_promised(&question, PROPERTIES(PROPERTY_FIFO));
    question.consumer_crash = 0;
    question.replication = REPLICATION_ACTIVE;
    expect_not_promised(&question, PROPERTIES(PROPERTY_FIFO));
}

/* ---- replication ---- */

static void a_failover_keeps_messages_that_a_backup_confirmed(void **state)
{
    (void)state;
    for (uint8_t after = CONFIRM_AFTER_PRIMARY; after <= CONFIRM_AFTER_ALL; after++) {
        struct promise_question question = replicated_question();
        question.confirm_after = after;
        expect_promised(&question, PROPERTIES(KEPT));
        question.suspicion = 1;
        if (after == CONFIRM_AFTER_PRIMARY)
            expect_not_promised(&question, PROPERTIES(KEPT));
        else
            expect_promised(&question, PROPERTIES(KEPT));
    }
}

static void without_elections_two_nodes_may_lead(void **state)
{
    (void)state;
    struct promise_question question = replicated_question();
    question.partition_handling = PARTITION_IGNORE;
    expect_promised(&question, PROPERTIES(KEPT, PROPERTY_REDUNDANCY_RETURNS));
    expect_not_promised(&question, PROPERTIES(ELECTIONS, PROPERTY_REPLICAS_AGREE));
    question.suspicion = 1;
    expect_not_promised(&question, PROPERTIES(KEPT));
}

static void without_catch_up_replicas_stay_away(void **state)
{
    (void)state;
    struct promise_question question = replicated_question();
    question.catch_up = 0;
    question.crash = 1;
    expect_promised(&question, PROPERTIES(ANSWERS, KEPT));
    expect_not_promised(&question, PROPERTIES(PROPERTY_REDUNDANCY_RETURNS));
}

static void producers_that_give_up_during_elections_may_never_be_answered(void **state)
{
    (void)state;
    const struct property_set promises = PROPERTIES(PROPERTY_ANSWERED, PROPERTY_SERVES, PROPERTY_DELIVERED);
    struct promise_question question = replicated_question();
    question.impatient = 1;
    expect_promised(&question, promises);
    question.suspicion = 1;
    expect_not_promised(&question, promises);
}

static void a_confirm_that_needs_one_backup_waits_for_ever_once_all_stay_away(void **state)
{
    (void)state;
    const struct property_set promises = PROPERTIES(PROPERTY_ANSWERED, PROPERTY_SERVES, PROPERTY_DELIVERED);
    for (unsigned i = 0; i < 6; i++) {
        struct promise_question question = replicated_question();
        if (i < 3)
            question.confirm_after = CONFIRM_AFTER_ONE;
        else
            question.min_in_sync = 2;
        question.catch_up = 0;
        expect_promised(&question, promises);
        uint8_t *faults[] = {&question.crash, &question.power_loss, &question.suspicion};
        *faults[i % 3] = 1;
        expect_not_promised(&question, promises);
        expect_promised(&question, PROPERTIES(PROPERTY_ONE_ANSWER, PROPERTY_DURABILITY));
        question.catch_up = 1;
        expect_promised(&question, promises);
    }
}

static void every_property_has_a_name_and_a_description(void **state)
{
    (void)state;
    for (unsigned property = 0; property < PROPERTY_COUNT; property++) {
        assert_true(strlen(property_name((enum property)property)) > 0);
        assert_true(strlen(property_description((enum property)property)) > 0);
        for (unsigned other = 0; other < property; other++)
            assert_string_not_equal(property_name((enum property)property), property_name((enum property)other));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_durable_queue_keeps_all_its_promises_under_crashes),
        cmocka_unit_test(a_replicated_queue_promises_everything_but_order_under_crashes),
        cmocka_unit_test(a_raft_group_promises_the_properties_of_its_logs),
        cmocka_unit_test(a_crash_ends_the_promises_for_messages_in_memory),
        cmocka_unit_test(without_fsync_before_the_confirm_a_power_loss_loses_messages),
        cmocka_unit_test(automatic_acknowledgements_lose_messages_when_a_connection_can_break),
        cmocka_unit_test(a_queue_that_drops_messages_keeps_them_only_while_its_leader_works),
        cmocka_unit_test(a_lost_disk_ends_the_promises_for_messages_and_leaders),
        cmocka_unit_test(a_quorum_queue_survives_the_loss_of_a_few_disks),
        cmocka_unit_test(without_confirms_a_queue_promises_only_how_it_delivers),
        cmocka_unit_test(without_producers_a_queue_promises_nothing_to_clients),
        cmocka_unit_test(without_consumers_a_queue_promises_no_deliveries),
        cmocka_unit_test(a_prefetch_is_promised_to_consumers_that_ask_for_one),
        cmocka_unit_test(duplicates_are_removed_within_the_memory_of_a_consumer),
        cmocka_unit_test(order_needs_one_consumer_with_one_connection_to_one_node),
        cmocka_unit_test(a_failover_keeps_messages_that_a_backup_confirmed),
        cmocka_unit_test(without_elections_two_nodes_may_lead),
        cmocka_unit_test(without_catch_up_replicas_stay_away),
        cmocka_unit_test(producers_that_give_up_during_elections_may_never_be_answered),
        cmocka_unit_test(a_confirm_that_needs_one_backup_waits_for_ever_once_all_stay_away),
        cmocka_unit_test(every_property_has_a_name_and_a_description),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
