/* Known defects on a mock: a listed defect is counted and the run continues, but it never hides another defect. */
#include "tests/sim/scenario/loaded.h"

#include "sim/scenario/yaml/yaml_tree.h"
#include "tests/real/brokers/workload/mock.h"

#define DELETES_RETURN "undone: [{symptom: returned, message: '(deleted|erased) .*kill'}]"
#define PUBLISH(id, size) "{do: publish, id: " #id ", subject: 1, size: " #size "}, "

/* NULL: it is invalid. */
static struct tree_node *tree_of(const char *yaml, bool is_list)
{
    struct problems problems;
    problems_init(&problems, "");
    struct tree_node *tree = g_str_equal(yaml, KNOWN_SHIPPED)
                                 ? known_load(yaml, &problems)
                                 : tree_read(yaml, strlen(yaml), (struct place){0}, &problems);
    assert_non_null(tree);
    if (is_list)
        known_check(tree, &problems);
    if (problems_any(&problems))
        g_clear_pointer(&tree, tree_free);
    problems_clear(&problems);
    return tree;
}

struct trial {
    const char *list, *workload;
    enum planted planted, also;
    bool only_labels, is_cluster;
    uint64_t seed;
};

/* A listed workload loses no request, and the mock crashes once, at 1 s. */
static struct workload_history *history_of(struct trial trial)
{
    struct tree_node *list = tree_of(trial.list, true), *workload = tree_of(trial.workload, false);
    struct workload_plan plan = {
        .seed = trial.seed, .replicas = trial.is_cluster ? 3 : 1, .known = {list, !trial.only_labels}};
    assert_non_null(list);
    assert_null(workload_plan_read(&plan, workload, &(const struct tree_node *){NULL}));
    plan.duration_ns = plan.kind == WORKLOAD_LISTED ? 0 : 30 * NS_PER_S;
    struct workload_history *history = mock_run(&(struct mock){.planted = trial.planted, .also = trial.also}, &plan);
    workload_plan_clear(&plan);
    tree_free(workload);
    tree_free(list);
    return history;
}

static const char one_delete[] = "[{do: create}, " PUBLISH(1, 20) PUBLISH(2, 20) "{do: delete, id: 1}, "
                                                                                 "{at: 2s, do: purge}]";

static bool is_new(const struct workload_history *history)
{
    return history->finding.seen[0] != '\0' && history->label.defects == 0 && history->label.draft[0] != '\0';
}

static void the_run_continues_from_the_state_that_a_known_defect_left(G_GNUC_UNUSED void **state)
{
    struct trial trial = {DELETES_RETURN, one_delete, .planted = PLANTED_UNDOES_DELETE};
    g_autofree struct workload_history *history = history_of(trial);
    assert_string_equal(history->finding.seen, "");
    assert_int_equal(history->excused, 1);
    const struct workload_record *purge = &history->records[history->count - 2];
    assert_int_equal(purge->operation.kind, VERB_PURGE);
    assert_int_equal(purge->number, 2);
}

static void a_cluster_stops_checking_the_affected_stream(G_GNUC_UNUSED void **state)
{
    struct trial trial = {DELETES_RETURN, one_delete, PLANTED_UNDOES_DELETE, .is_cluster = true};
    g_autofree struct workload_history *history = history_of(trial);
    assert_string_equal(history->finding.seen, "");
    assert_int_equal(history->excused, 1);
    assert_false(history->is_whole[1]);
}

static void a_list_that_was_not_passed_only_labels(G_GNUC_UNUSED void **state)
{
    struct trial trial = {DELETES_RETURN, one_delete, PLANTED_UNDOES_DELETE, .only_labels = true};
    g_autofree struct workload_history *history = history_of(trial);
    assert_string_equal(history->finding.detail, "delete");
    assert_int_equal(history->label.defects, 1);
    assert_int_equal(history->excused, 0);
}

static void a_known_defect_hides_no_other_error_in_the_same_read(G_GNUC_UNUSED void **state)
{
    const enum planted others[] = {PLANTED_LOSES_LAST, PLANTED_DAMAGES_BODY};
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++) {
        g_autofree struct workload_history *history =
            history_of((struct trial){DELETES_RETURN, one_delete, others[i], .also = PLANTED_UNDOES_DELETE});
        assert_true(is_new(history));
        assert_int_equal(history->excused, 0);
    }
}

static void a_draft_matches_its_own_finding(G_GNUC_UNUSED void **state)
{
    const enum planted bugs[] = {PLANTED_UNDOES_DELETE, PLANTED_STAYS_DOWN, PLANTED_MISCOUNTS_PURGE};
    for (size_t i = 0; i < G_N_ELEMENTS(bugs); i++) {
        g_autofree struct workload_history *first = history_of((struct trial){"{}", one_delete, .planted = bugs[i]});
        assert_true(is_new(first));
        g_autofree struct workload_history *second =
            history_of((struct trial){first->label.draft, one_delete, .planted = bugs[i]});
        assert_string_equal(second->finding.seen, "");
        assert_int_equal(second->excused, 1);
    }
}

static void the_shipped_list_excuses_a_lost_delete_only_if_it_emptied_a_file(G_GNUC_UNUSED void **state)
{
    const char *const workloads[] = {
        "[{do: create, bytes: 99000}, " PUBLISH(1, 20000) PUBLISH(2, 20000) PUBLISH(3, 20000) "{do: delete, id: 2}]",
        "[{do: create, bytes: 99000}, " PUBLISH(1, 2000) PUBLISH(2, 2000) PUBLISH(3, 2000) "{do: delete, id: 2}]",
        "[{do: create}, " PUBLISH(1, 20000) PUBLISH(2, 20000) PUBLISH(3, 20000) "{do: delete, id: 2}]"};
    for (size_t i = 0; i < G_N_ELEMENTS(workloads); i++) {
        g_autofree struct workload_history *history =
            history_of((struct trial){KNOWN_SHIPPED, workloads[i], .planted = PLANTED_UNDOES_DELETE});
        assert_int_equal(is_new(history), i > 0);
    }
}

static void the_shipped_list_hides_no_planted_bug(G_GNUC_UNUSED void **state)
{
    for (enum planted planted = PLANTED_LOSES_LAST; planted <= PLANTED_NEVER_REDELIVERS; planted++) {
        bool is_found = false;
        for (uint64_t seed = 1; seed <= 60 && !is_found; seed++) {
            g_autofree struct workload_history *history =
                history_of((struct trial){KNOWN_SHIPPED, "any", planted, .seed = seed});
            is_found = is_new(history);
        }
        if (!is_found)
            fail_msg("planted bug %d was not reported as new", planted);
    }
}

static void a_log_pattern_sees_only_the_lines_about_the_stream(G_GNUC_UNUSED void **state)
{
    g_autofree struct workload_history *history = g_new0(struct workload_history, 1);
    struct tree_node *list = tree_of("gone: [{symptom: serves, log: no checksum}]", true);
    const struct real_finding finding = {.property = PROPERTY_SERVES};
    struct known_evidence evidence = {&finding, .stream = 12, .log = "w1: fine\nw12: no checksum\nw2: no checksums\n"};
    assert_true(known_excuses(&(struct known_defects){list, true}, &evidence, history));
    for (evidence.stream = 1; evidence.stream <= 2; evidence.stream++)
        assert_false(known_excuses(&(struct known_defects){list, true}, &evidence, history));
    tree_free(list);
}

static void invalid_and_catch_all_patterns_are_rejected(G_GNUC_UNUSED void **state)
{
    const char *const lists[] = {"[a]",
                                 "a: []",
                                 "a: [lost]",
                                 "a,b: [{symptom: lost, message: trim}]",
                                 "a: [{symptom: lost, servers: single}]",
                                 "a: [{message: kill}]",
                                 "a: [{symptom: gone, message: trim}]",
                                 "a: [{symptom: lost, message: trim, steam: trim}]",
                                 "a: [{symptom: lost, message: [kill]}]",
                                 "a: [{symptom: lost, message: 'kill|'}]",
                                 "a: [{symptom: lost, message: '.+'}]",
                                 "a: [{symptom: lost, message: 'a)(b'}]",
                                 "a: [{symptom: lost, message: '\\Qkill'}]"};
    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++)
        if (tree_of(lists[i], true) != NULL)
            fail_msg("accepted: %s", lists[i]);
}

static void a_pattern_that_matches_an_ordinary_history_is_rejected(G_GNUC_UNUSED void **state)
{
    const char *const lists[] = {"a: [{symptom: lost, message: published}]",
                                 "a: [{symptom: lost, servers: cluster, message: '(kill|power-off)$'}]",
                                 "a: [{symptom: lost, message: 'corrupt|read'}]",
                                 "a: [{symptom: returned, stream: ^create}]",
                                 "a: [{symptom: lost, message: stop, seen: ^at position}]"};
    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++)
        if (tree_of(lists[i], true) != NULL)
            fail_msg("accepted: %s", lists[i]);
    g_autofree struct workload_history *loss =
        history_of((struct trial){"{}", one_delete, .planted = PLANTED_LOSES_LAST});
    assert_true(is_new(loss));
    assert_null(tree_of(loss->label.draft, true));
    struct tree_node *narrow = tree_of("a: [{symptom: lost, message: published, log: bad index}]", true);
    assert_non_null(narrow);
    tree_free(narrow);
}

static void a_stored_result_keeps_its_ordinary_pattern(G_GNUC_UNUSED void **state)
{
    struct tree_node *list = tree_of("a: [{symptom: lost, message: published}]", false);
    struct problems problems;
    problems_init(&problems, "");
    problems.stored = true;
    known_check(list, &problems);
    assert_false(problems_any(&problems));
    problems_clear(&problems);
    tree_free(list);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_run_continues_from_the_state_that_a_known_defect_left),
        cmocka_unit_test(a_cluster_stops_checking_the_affected_stream),
        cmocka_unit_test(a_list_that_was_not_passed_only_labels),
        cmocka_unit_test(a_known_defect_hides_no_other_error_in_the_same_read),
        cmocka_unit_test(a_draft_matches_its_own_finding),
        cmocka_unit_test(the_shipped_list_excuses_a_lost_delete_only_if_it_emptied_a_file),
        cmocka_unit_test(the_shipped_list_hides_no_planted_bug),
        cmocka_unit_test(a_log_pattern_sees_only_the_lines_about_the_stream),
        cmocka_unit_test(invalid_and_catch_all_patterns_are_rejected),
        cmocka_unit_test(a_pattern_that_matches_an_ordinary_history_is_rejected),
        cmocka_unit_test(a_stored_result_keeps_its_ordinary_pattern),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
