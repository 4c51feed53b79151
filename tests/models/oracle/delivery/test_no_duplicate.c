/* No duplicate: a consumer that removes duplicates processes each message exactly once. */
#include "tests/models/oracle/oracle_host.h"

static struct oracle_host *dedupe_new(void)
{
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WORKER)->once = 1;
    host_open_session(host, 100);
    return host;
}

static void see_completed(struct oracle_host *host, uint64_t sequence)
{
    host_observe(
        host, (struct observation){.kind = OBSERVE_COMPLETED, .actor = WORKER, .message = host_message(WEB, sequence)});
}

static void a_copy_of_a_processed_message_is_acknowledged_without_processing(void **state)
{
    (void)state;
    struct oracle_host *host = dedupe_new();
    see_completed(host, 1);
    see_acked(host, WORKER, 1, 1, 0);
    see_acked(host, WORKER, 2, 1, 0);
    expect_held(host, PROPERTY_NO_DUPLICATE);
    host_free(host);
}

static void processing_a_message_twice_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = dedupe_new();
    see_completed(host, 1);
    see_completed(host, 2);
    see_completed(host, 1);
    expect_breach(host, PROPERTY_NO_DUPLICATE, 1, 1);
    host_free(host);
}

static void acknowledging_a_message_that_was_never_processed_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = dedupe_new();
    see_acked(host, WORKER, 1, 1, 0);
    expect_breach(host, PROPERTY_NO_DUPLICATE, 1, 1);
    host_free(host);
}

static void a_rejected_message_need_not_be_processed(void **state)
{
    (void)state;
    struct oracle_host *host = dedupe_new();
    see_acked(host, WORKER, 1, 1, FRAME_NEGATIVE);
    expect_untested(host, PROPERTY_NO_DUPLICATE);
    host_free(host);
}

static void an_automatic_acknowledgement_comes_before_the_processing(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WORKER)->once = 1;
    host_client(host, WORKER)->auto_ack = 1;
    host_open_session(host, 10);
    see_acked(host, WORKER, 1, 1, 0);
    see_completed(host, 1);
    expect_held(host, PROPERTY_NO_DUPLICATE);
    see_completed(host, 1);
    expect_breach(host, PROPERTY_NO_DUPLICATE, 1, 1);
    host_free(host);
}

static void a_crashed_consumer_has_forgotten_the_messages_that_it_processed(void **state)
{
    (void)state;
    struct oracle_host *host = dedupe_new();
    see_completed(host, 1);
    for (unsigned i = 0; i < 1000; i++) {
        see_client_crashed(host, WORKER);
        host_observe(host, (struct observation){.kind = OBSERVE_STARTED, .actor = WORKER});
        see_completed(host, 1);
        assert_false(host->full);
    }
    expect_held(host, PROPERTY_NO_DUPLICATE);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_copy_of_a_processed_message_is_acknowledged_without_processing),
        cmocka_unit_test(processing_a_message_twice_is_a_breach),
        cmocka_unit_test(acknowledging_a_message_that_was_never_processed_is_a_breach),
        cmocka_unit_test(a_rejected_message_need_not_be_processed),
        cmocka_unit_test(an_automatic_acknowledgement_comes_before_the_processing),
        cmocka_unit_test(a_crashed_consumer_has_forgotten_the_messages_that_it_processed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
