/* The ranking of judgements, and the statuses and words that follow from it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* requires the four headers above */
#include <cmocka.h>

#include "analysis/text/judgement.h"

static const struct outcome_row *rank_of(const enum outcome_kind *outcomes, size_t count)
{
    g_autoptr(GArray) list = judgements_new();
    for (size_t i = 0; i < count; i++)
        judgement_add(list, outcomes[i], NULL, NULL);
    return judgements_rank(list);
}

static void ranks_as(enum outcome_kind outcome, int status, const char *verdict)
{
    const struct outcome_row *rank = rank_of(&outcome, 1);
    assert_int_equal(rank->outcome, outcome);
    assert_int_equal(rank->status, status);
    assert_string_equal(rank->verdict, verdict);
    assert_string_equal(status_verdict(status), verdict);
}

static void each_outcome_has_the_status_and_the_word_of_the_releases(void **state)
{
    (void)state;
    ranks_as(OUTCOME_HELD, 0, "held");
    ranks_as(OUTCOME_FAILED, 1, "violated");
    ranks_as(OUTCOME_UNTESTED, 3, "vacuous");
    ranks_as(OUTCOME_SKIPPED, 3, "vacuous");
    ranks_as(OUTCOME_BUG, 70, "bug");
}

static void a_list_holds_only_if_something_held_and_nothing_is_untested_or_failed(void **state)
{
    (void)state;
    for (unsigned all = 0; all < OUTCOME_KINDS * OUTCOME_KINDS * OUTCOME_KINDS; all++) {
        enum outcome_kind outcomes[] = {all % OUTCOME_KINDS, all / OUTCOME_KINDS % OUTCOME_KINDS,
                                        all / OUTCOME_KINDS / OUTCOME_KINDS};
        bool has[OUTCOME_KINDS] = {false};
        for (size_t i = 0; i < G_N_ELEMENTS(outcomes); i++)
            has[outcomes[i]] = true;
        int status = has[OUTCOME_BUG] ? 70 : has[OUTCOME_FAILED] ? 1 : 3;
        if (status == 3 && has[OUTCOME_HELD] && !has[OUTCOME_UNTESTED])
            status = 0;
        assert_int_equal(rank_of(outcomes, G_N_ELEMENTS(outcomes))->status, status);
    }
}

static void an_empty_list_and_a_forgotten_outcome_do_not_hold(void **state)
{
    (void)state;
    struct judgement forgotten = {0};
    assert_int_equal(rank_of(NULL, 0)->status, EXIT_VACUOUS);
    assert_int_equal(rank_of(&forgotten.outcome, 1)->status, EXIT_VACUOUS);
}

static void exit_statuses_have_the_same_ranking(void **state)
{
    (void)state;
    for (enum outcome_kind a = OUTCOME_HELD; a < OUTCOME_KINDS; a++)
        for (enum outcome_kind b = OUTCOME_HELD; b < OUTCOME_KINDS; b++)
            assert_int_equal(outcome_rows[outcome_worst(a, b)].status,
                             exit_worst(outcome_rows[a].status, outcome_rows[b].status));
    assert_string_equal(status_verdict(EXIT_IO), "violated");
}

static void a_failure_keeps_the_first_reason_why_something_was_not_tested(void **state)
{
    (void)state;
    g_autoptr(GArray) list = judgements_begin(g_strdup("nothing was published")), sound = judgements_begin(NULL);
    judgement_add(list, OUTCOME_FAILED, "lost = 0", g_strdup("got 3"));
    judgement_add(list, OUTCOME_UNTESTED, "duplicated = 0", g_strdup("nothing measured"));
    assert_int_equal(judgements_rank(list)->outcome, OUTCOME_FAILED);
    assert_string_equal(judgements_untested(list), "nothing was published");
    assert_string_equal(judgements_find(list, "lost = 0")->text, "got 3");
    assert_int_equal(judgements_rank(sound)->outcome, OUTCOME_HELD);
    assert_null(judgements_untested(sound));
}

static void only_the_word_held_is_read_as_held(void **state)
{
    (void)state;
    const char *const others[] = {"vacuous", "not judged", "HELD", "held ", "passed", ""};
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++) {
        assert_int_equal(verdict_outcome(others[i]), OUTCOME_UNTESTED);
        assert_int_equal(test_run_row_named(others[i])->outcome, OUTCOME_FAILED);
    }
    assert_int_equal(verdict_outcome(NULL), OUTCOME_UNTESTED);
    for (enum outcome_kind outcome = OUTCOME_HELD; outcome < OUTCOME_KINDS; outcome++)
        assert_int_equal(verdict_outcome(outcome_rows[outcome].verdict), outcome);
    for (size_t i = 0; i < TEST_RUN_ROWS; i++)
        assert_ptr_equal(test_run_row_named(test_run_rows[i].word), &test_run_rows[i]);
}

static void junit_shows_only_a_held_case_as_passed(void **state)
{
    (void)state;
    for (enum outcome_kind outcome = 0; outcome < OUTCOME_KINDS; outcome++)
        assert_true((outcome_rows[outcome].junit == NULL) == (outcome == OUTCOME_HELD));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_outcome_has_the_status_and_the_word_of_the_releases),
        cmocka_unit_test(a_list_holds_only_if_something_held_and_nothing_is_untested_or_failed),
        cmocka_unit_test(an_empty_list_and_a_forgotten_outcome_do_not_hold),
        cmocka_unit_test(exit_statuses_have_the_same_ranking),
        cmocka_unit_test(a_failure_keeps_the_first_reason_why_something_was_not_tested),
        cmocka_unit_test(only_the_word_held_is_read_as_held),
        cmocka_unit_test(junit_shows_only_a_held_case_as_passed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
