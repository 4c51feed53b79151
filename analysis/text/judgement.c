/* Combines the outcomes of single checks (judgements) into the verdict and exit status of a command. The worst outcome
 * decides. "Held" means passed, and "vacuous" means that the runs did not test the claim. */
#include "analysis/text/judgement.h"

#include "models/base/check.h"

const struct outcome_row outcome_rows[OUTCOME_KINDS] = {
    {OUTCOME_SKIPPED, EXIT_VACUOUS, "vacuous", "UNSURE", "open", 33, "skipped"},
    {OUTCOME_HELD, EXIT_HELD, "held", "PASS", "good", 32, NULL},
    {OUTCOME_UNTESTED, EXIT_VACUOUS, "vacuous", "UNSURE", "open", 33, "error"},
    {OUTCOME_FAILED, EXIT_VIOLATED, "violated", "FAIL", "bad", 31, "failure"},
    {OUTCOME_BUG, EXIT_INTERNAL, "bug", "FAIL", "bad", 31, "error"},
};

const struct test_run_row test_run_rows[TEST_RUN_ROWS] = {
    {OUTCOME_HELD, "held", "PASS", NULL},
    {OUTCOME_SKIPPED, TEST_RUN_UNTOUCHED, "not reached", "the fault did not reach the program"},
    {OUTCOME_SKIPPED, TEST_RUN_ENDED_FIRST, "ended first", "the command ended before the fault did"},
    {OUTCOME_UNTESTED, "undecided", "UNSURE", NULL},
    {OUTCOME_FAILED, "failed", "FAIL", NULL},
};

static void judgement_clear(gpointer judgement)
{
    g_free(((struct judgement *)judgement)->key);
    g_free(((struct judgement *)judgement)->text);
}

GArray *judgements_new(void)
{
    GArray *list = g_array_new(FALSE, TRUE, sizeof(struct judgement));
    g_array_set_clear_func(list, judgement_clear);
    return list;
}

GArray *judgements_begin(char *untested)
{
    GArray *list = judgements_new();
    judgement_add(list, untested != NULL ? OUTCOME_UNTESTED : OUTCOME_HELD, NULL, untested);
    return list;
}

struct judgement *judgement_add(GArray *list, enum outcome_kind outcome, const char *key, char *text)
{
    CHECK(outcome < OUTCOME_KINDS);
    g_array_set_size(list, list->len + 1);
    struct judgement *added = &g_array_index(list, struct judgement, list->len - 1);
    added->outcome = outcome;
    added->key = g_strdup(key);
    added->text = text;
    return added;
}

const struct judgement *judgements_first(const GArray *list, enum outcome_kind outcome)
{
    for (guint i = 0; list != NULL && i < list->len; i++)
        if (g_array_index(list, struct judgement, i).outcome == outcome)
            return &g_array_index(list, struct judgement, i);
    return NULL;
}

const struct judgement *judgements_find(const GArray *list, const char *key)
{
    for (guint i = 0; list != NULL && i < list->len; i++)
        if (g_strcmp0(g_array_index(list, struct judgement, i).key, key) == 0)
            return &g_array_index(list, struct judgement, i);
    return NULL;
}

const char *judgements_untested(const GArray *list)
{
    const struct judgement *first = judgements_first(list, OUTCOME_UNTESTED);
    return first != NULL ? first->text : NULL;
}

enum outcome_kind outcome_worst(enum outcome_kind a, enum outcome_kind b)
{
    return MAX(a, b);
}

const struct outcome_row *judgements_rank(const GArray *list)
{
    enum outcome_kind worst = OUTCOME_SKIPPED;
    for (guint i = 0; i < list->len; i++)
        worst = outcome_worst(worst, g_array_index(list, struct judgement, i).outcome);
    return &outcome_rows[worst];
}

enum outcome_kind verdict_outcome(const char *verdict)
{
    for (enum outcome_kind outcome = OUTCOME_HELD; outcome < OUTCOME_KINDS; outcome++)
        if (g_strcmp0(outcome_rows[outcome].verdict, verdict) == 0)
            return outcome;
    return OUTCOME_UNTESTED;
}

const char *status_verdict(int status)
{
    for (enum outcome_kind outcome = OUTCOME_HELD; outcome < OUTCOME_KINDS; outcome++)
        if (outcome_rows[outcome].status == status)
            return outcome_rows[outcome].verdict;
    return outcome_rows[OUTCOME_FAILED].verdict;
}

const struct test_run_row *test_run_row_named(const char *word)
{
    const struct test_run_row *row = test_run_rows;
    while (row->outcome != OUTCOME_FAILED && !g_str_equal(row->word, word))
        row++;
    return row;
}

const char *test_run_word(enum outcome_kind outcome)
{
    const struct test_run_row *row = test_run_rows;
    while (row->outcome != outcome || row->skipped != NULL) {
        row++;
        CHECK(row < test_run_rows + TEST_RUN_ROWS);
    }
    return row->word;
}
