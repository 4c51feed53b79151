/* The outages of a real program. */
#include "tests/real/programs/serve/fake_program.h"

#define ONE "queues: {q: {}}"

static double longest_s(const struct play *play, const char *side)
{
    g_autofree char *path = g_strdup_printf("outage.%s.longest", side);
    return measures_get(play->result->measures, path).value;
}

static void assert_reports(const struct play *play, const char *text)
{
    g_autofree char *json = report_json(play->experiment, play->result, FALSE);
    assert_non_null(strstr(json, text));
}

static void a_publisher_that_waits_for_one_confirm_has_an_outage(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new("{duration: 10m, queues: {q: {}}, cluster: {disk: {fsync: 128ms}}}");
    uint32_t wire = log_in(play, 0);
    pass_ms(play, 1000);
    inject(play, "{slow-disk: n1, factor: 1000}");
    publish(play, wire, 0, "a", CONFIRMED);
    pass_ms(play, 130000);
    assert_int_equal(play->clients[wire].confirmed, 1);
    play_end(play, GUEST_EXITED);
    assert_float_equal(longest_s(play, "publish"), 128, 0.5);
    play_free(play);
}

static void a_publisher_at_the_limit_of_memory_has_an_outage_with_this_cause(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new(ONE);
    uint32_t wire = log_in(play, 0);
    publish(play, wire, 0, "a", 0);
    stage_input(play->stage, GUEST_BLOCK, wire, GUEST_BLOCKED_BY_LIMIT);
    pass_ms(play, 30000);
    stage_input(play->stage, GUEST_BLOCK, wire, GUEST_NOT_BLOCKED);
    pass_ms(play, 5000);
    play_end(play, GUEST_EXITED);
    assert_float_equal(longest_s(play, "publish"), 30, 0.001);
    assert_reports(play, "the memory limit of crashq serve");
    play_free(play);
}

static void a_publisher_is_not_served_until_it_has_a_connection_again(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new(ONE);
    uint32_t wire = log_in(play, 0);
    publish(play, wire, 0, "a", CONFIRMED);
    pass_ms(play, 100);
    inject(play, "{kill: n1, restart: 3s}");
    pass_ms(play, 10);
    hang_up(play, wire, WIRE_END_ABRUPT);
    pass_ms(play, 3090);
    log_in(play, 0);
    play_end(play, GUEST_EXITED);
    assert_float_equal(longest_s(play, "publish"), 3.1, 0.001);
    play_free(play);
}

static void a_program_that_leaves_early_or_subscribes_late_has_no_outage(void **state G_GNUC_UNUSED)
{
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED);
    hang_up(play, first, WIRE_END_ORDERLY);
    pass_ms(play, 20000);
    uint32_t second = log_in(play, 0);
    consume(play, second, 0, 0);
    assert_int_equal(play->clients[second].delivered, 1);
    play_end(play, GUEST_EXITED);
    assert_true(longest_s(play, "publish") == 0 && longest_s(play, "delivery") == 0);
    play_free(play);
}

static void the_time_after_the_end_of_the_program_is_no_outage(void **state G_GNUC_UNUSED)
{
    for (int64_t waits_s = 0; waits_s <= 2; waits_s += 2) {
        struct play *play = play_new("{cluster: {nodes: 3}, queues: {q: {replication: quorum}}}");
        uint32_t wire = log_in(play, 0);
        consume(play, wire, 0, 0);
        if (waits_s > 0)
            inject(play, "{pause: n1}");
        publish(play, wire, 0, "a", CONFIRMED);
        pass_ms(play, 1000 * waits_s);
        play_end(play, GUEST_OUTLASTED);
        assert_float_equal(longest_s(play, "publish"), (double)waits_s, 0.001);
        assert_float_equal(longest_s(play, "delivery"), (double)waits_s, 0.001);
        g_autofree char *json = report_json(play->experiment, play->result, FALSE);
        struct report *report = report_of_json(json, (struct page_wishes){0});
        bool lasts = false;
        for (guint i = 0; i < report->blocks->len; i++) {
            const struct page_block *block = report->blocks->pdata[i];
            lasts |= block->text != NULL && strstr(block->text, "had an outage of at least") != NULL;
        }
        assert_int_equal(lasts, waits_s > 0);
        report_free(report);
        play_free(play);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_publisher_that_waits_for_one_confirm_has_an_outage),
        cmocka_unit_test(a_publisher_at_the_limit_of_memory_has_an_outage_with_this_cause),
        cmocka_unit_test(a_publisher_is_not_served_until_it_has_a_connection_again),
        cmocka_unit_test(a_program_that_leaves_early_or_subscribes_late_has_no_outage),
        cmocka_unit_test(the_time_after_the_end_of_the_program_is_no_outage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
