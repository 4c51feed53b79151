/* Workloads on a mock: a correct broker passes under all its faults, and each planted mistake breaks its rule. */
#include "tests/sim/scenario/loaded.h"

#include "sim/scenario/yaml/yaml_tree.h"
#include "tests/real/brokers/workload/mock.h"

enum { SEEDS = 12 };

static struct workload_plan plan_of(enum workload_kind kind, uint32_t replicas, uint64_t seed)
{
    return (struct workload_plan){.kind = kind, .seed = seed, .duration_ns = 30 * NS_PER_S, .replicas = replicas};
}

static char *problem_of(const char *yaml, struct workload_plan *plan)
{
    struct problems problems;
    const struct tree_node *at = NULL;
    problems_init(&problems, "");
    struct tree_node *tree = tree_read(yaml, strlen(yaml), (struct place){0}, &problems);
    char *problem = workload_plan_read(plan, tree, &at);
    problems_clear(&problems);
    tree_free(tree);
    return problem;
}

static void assert_list_is_valid(const struct workload_history *history, struct workload_plan plan)
{
    struct tree_node *list = workload_listed(history);
    const struct tree_node *at = NULL;
    g_autofree char *problem = workload_plan_read(&plan, list, &at);
    assert_string_equal(problem != NULL ? problem : "", "");
    workload_plan_clear(&plan);
    tree_free(list);
}

static void a_correct_broker_passes_although_requests_are_lost_or_late(G_GNUC_UNUSED void **state)
{
    uint32_t verbs = 0, unanswered = 0;
    for (uint64_t seed = 1; seed <= 4 * (uint64_t)SEEDS; seed++) {
        struct workload_plan plan = plan_of(WORKLOAD_ANY, seed % 2 == 0 ? 3 : 1, seed);
        struct mock mock = {0};
        g_autofree struct workload_history *history = mock_run(&mock, &plan);
        assert_string_equal(history->finding.expected, "");
        assert_string_equal(history->inconclusive, "");
        for (uint32_t i = 0; i < history->count; i++)
            verbs |= 1U << history->records[i].operation.kind;
        unanswered += mock.unanswered;
        assert_list_is_valid(history, plan);
    }
    assert_int_equal(verbs, (1U << VERBS) - 1);
    assert_true(unanswered > 300);
}

static const struct plant {
    enum planted mistake;
    enum workload_kind kind;
    enum property property;
    const char *detail;
    bool only_alone; /* an outdated server of a cluster may do that */
} plants[] = {
    {PLANTED_LOSES_LAST, WORKLOAD_STREAM, PROPERTY_DURABILITY, "", false},
    {PLANTED_LOSES_LAST, WORKLOAD_KEYS, PROPERTY_DURABILITY, "", false},
    {PLANTED_LOSES_LAST, WORKLOAD_QUEUE, PROPERTY_DURABILITY, "", false},
    {PLANTED_UNDOES_PURGE, WORKLOAD_STREAM, PROPERTY_SETTLED_STAYS_SETTLED, "purge", false},
    {PLANTED_UNDOES_DELETE, WORKLOAD_STREAM, PROPERTY_SETTLED_STAYS_SETTLED, "delete", false},
    {PLANTED_UNDOES_EVICTION, WORKLOAD_KEYS, PROPERTY_SETTLED_STAYS_SETTLED, "eviction", true},
    {PLANTED_UNDOES_ACK, WORKLOAD_QUEUE, PROPERTY_SETTLED_STAYS_SETTLED, "ack", true},
    {PLANTED_DAMAGES_BODY, WORKLOAD_STREAM, PROPERTY_NO_PHANTOM, "", false},
    {PLANTED_DAMAGES_BODY, WORKLOAD_QUEUE, PROPERTY_NO_PHANTOM, "", false},
    {PLANTED_FORGETS_SEQUENCE, WORKLOAD_STREAM, PROPERTY_STATE_MACHINE, "read", true},
    {PLANTED_STAYS_DOWN, WORKLOAD_STREAM, PROPERTY_SERVES, "", false},
    {PLANTED_STORES_TWICE, WORKLOAD_STREAM, PROPERTY_STATE_MACHINE, "publish", false},
    {PLANTED_IGNORES_LIMIT, WORKLOAD_STREAM, PROPERTY_SETTLED_STAYS_SETTLED, "eviction", false},
    {PLANTED_EVICTS_EARLY, WORKLOAD_STREAM, PROPERTY_DURABILITY, "", false},
    {PLANTED_PURGES_TOO_MUCH, WORKLOAD_STREAM, PROPERTY_DURABILITY, "", false},
    {PLANTED_MISCOUNTS_PURGE, WORKLOAD_STREAM, PROPERTY_STATE_MACHINE, "purge", false},
    {PLANTED_ACCEPTS_STALE_SET, WORKLOAD_KEYS, PROPERTY_STATE_MACHINE, "set", false},
    {PLANTED_REFUSES_GOOD_SET, WORKLOAD_KEYS, PROPERTY_STATE_MACHINE, "set", true},
    {PLANTED_GETS_OLD_VALUE, WORKLOAD_KEYS, PROPERTY_STATE_MACHINE, "get", true},
    {PLANTED_NEVER_REDELIVERS, WORKLOAD_QUEUE, PROPERTY_DELIVERED, "", false},
};

static bool plant_is_found(const struct plant *plant, uint32_t replicas)
{
    for (uint64_t seed = 1; seed <= 5 * (uint64_t)SEEDS; seed++) {
        struct workload_plan plan = plan_of(plant->kind, replicas, seed);
        g_autofree struct workload_history *history = mock_run(&(struct mock){.planted = plant->mistake}, &plan);
        const struct real_finding *found = &history->finding;
        if (found->seen[0] != '\0' && found->property == plant->property && g_str_equal(found->detail, plant->detail))
            return true;
    }
    return false;
}

static void each_planted_mistake_breaks_its_rule(G_GNUC_UNUSED void **state)
{
    for (size_t i = 0; i < G_N_ELEMENTS(plants); i++)
        for (uint32_t replicas = 1; replicas <= (plants[i].only_alone ? 1U : 3U); replicas += 2)
            if (!plant_is_found(&plants[i], replicas))
                fail_msg("the mistake in row %zu was not found with %u replicas", i, replicas);
}

/* ---- the checker alone ---- */

static const struct stream_operation a_read = {.kind = VERB_READ, .stream = 1};

static struct checker *checker_with(uint32_t messages)
{
    struct checker *checker = checker_new(&(struct stream_operation){.stream = 1}, false);
    for (uint32_t id = 1; id <= messages; id++)
        assert_int_equal(checker_judge(checker,
                                       &(struct stream_operation){.kind = VERB_PUBLISH, .id = id, .subject = 1},
                                       &(struct workload_answer){.kind = ANSWER_DONE, .number = id}),
                         ANSWER_FITS);
    return checker;
}

/* Each digit is a sequence. */
static bool read_fits(struct checker *checker, uint64_t last, const char *sequences)
{
    struct workload_answer answer = {.kind = ANSWER_DONE, .number = last};
    for (; *sequences != '\0'; sequences++)
        answer.messages[answer.count++].sequence = (uint64_t)(*sequences - '0');
    return checker_judge(checker, &a_read, &answer) == ANSWER_FITS;
}

static enum verdict_of_answer stays_open(struct checker *checker, struct stream_operation operation)
{
    return checker_judge(checker, &operation, &(struct workload_answer){.kind = ANSWER_UNKNOWN});
}

static void a_purge_without_an_answer_may_happen_late_or_in_part_but_only_once(G_GNUC_UNUSED void **state)
{
    struct checker *checker = checker_with(4);
    stays_open(checker, (struct stream_operation){.kind = VERB_PURGE, .sequence = 3});
    assert_true(read_fits(checker, 4, "1234"));
    assert_false(read_fits(checker, 4, ""));
    assert_true(read_fits(checker, 4, "34"));
    assert_false(read_fits(checker, 4, "4"));
    assert_false(read_fits(checker, 4, "234"));
    checker_free(checker);
}

static void a_purged_message_that_returns_is_no_phantom_although_it_had_no_confirm(G_GNUC_UNUSED void **state)
{
    struct checker *checker = checker_with(0);
    struct workload_answer answer = {.kind = ANSWER_DONE, .number = 1, .count = 1, .messages = {{1, 7}}}, right;
    struct real_finding finding = {0};
    stays_open(checker, (struct stream_operation){.kind = VERB_PUBLISH, .id = 7, .subject = 1});
    assert_int_equal(checker_sequence(checker, 7), 0);
    assert_int_equal(checker_judge(checker, &(struct stream_operation){.kind = VERB_PURGE},
                                   &(struct workload_answer){.kind = ANSWER_DONE, .number = 1}),
                     ANSWER_FITS);
    checker_explain(checker, &a_read, &answer, &finding, &right);
    assert_int_equal(finding.property, PROPERTY_SETTLED_STAYS_SETTLED);
    answer.messages[0].id = 8;
    checker_explain(checker, &a_read, &answer, &finding, &right);
    assert_int_equal(finding.property, PROPERTY_NO_PHANTOM);
    checker_free(checker);
}

static void a_request_cannot_happen_after_its_server_has_ended(G_GNUC_UNUSED void **state)
{
    struct checker *checker = checker_with(2);
    stays_open(checker, (struct stream_operation){.kind = VERB_DELETE, .sequence = 1});
    checker_settle(checker);
    assert_true(read_fits(checker, 2, "12"));
    assert_false(read_fits(checker, 2, "2"));
    checker_free(checker);
}

static void too_many_open_operations_give_no_verdict(G_GNUC_UNUSED void **state)
{
    struct checker *checker = checker_with(0);
    uint32_t id = 1;
    while (stays_open(checker, (struct stream_operation){.kind = VERB_PUBLISH, .id = id}) == ANSWER_FITS && id < 100)
        id++;
    assert_int_equal(id, 7);
    assert_true(checker_is_crowded(checker));
    checker_free(checker);
}

/* ---- lists of operations ---- */

static void the_list_of_a_history_finds_its_mistake_again(G_GNUC_UNUSED void **state)
{
    struct workload_plan plan = plan_of(WORKLOAD_ANY, 1, 1);
    g_autofree struct workload_history *drawn = mock_run(&(struct mock){.planted = PLANTED_UNDOES_PURGE}, &plan);
    struct tree_node *list = workload_listed(drawn);
    g_autofree char *yaml = tree_inline(list);
    g_autofree char *problem = problem_of(yaml, &plan);
    assert_string_equal(problem != NULL ? problem : "", "");
    assert_int_equal(plan.operations->len, list->items->len);
    g_autofree struct workload_history *again = mock_run(&(struct mock){.planted = PLANTED_UNDOES_PURGE}, &plan);
    assert_string_equal(again->finding.detail, "purge");
    tree_free(list);
    workload_plan_clear(&plan);
}

static void a_wrong_list_is_refused_with_a_remedy(G_GNUC_UNUSED void **state)
{
    static const char *const cases[][2] = {
        {"streams", "it takes any, stream"},
        {"{do: create}", "it takes any, stream"},
        {"[create]", "write an operation such as"},
        {"[{do: read}]", "the first operation must be"},
        {"[{do: create, at: soon}]", "soon"},
        {"[{do: create, keep: 1}]", "has no key 'keep'"},
        {"[{do: create, bytes: [1]}]", "takes a whole number"},
        {"[{do: create}, {do: delete}]", "needs the key 'id'"},
        {"[{do: create-queue}, {do: publish, id: 1, subject: 1, size: 20}, {do: ack, id: 1}]", "Add a 'fetch'"},
        {"[{do: create}, {do: fetch}]", "only a work queue"},
        {"[{do: create-queue}, {do: purge}]", "a work queue takes only"},
        {"[{do: create}, {do: purge, id: 1, keep: 1}]", "not both"},
        {"[{do: create}, {do: update, replicas: 5}]", "at most 3"},
        {"[{do: create}, {do: update, replicas: 1}]", "need not survive"},
        {"[{do: create, bytes: 60000}, {do: set, id: 1, subject: 1, size: 20}]", "cannot have both"},
        {"[{do: create}, &a {do: publish, id: 1, subject: 1, size: 20}, *a]", "has this 'id'"},
        {"[{do: create}, {do: publish, id: 3, subject: 1, size: 20}, {do: delete, id: 33}]", "publishes this message"},
        {"[{do: create}, {do: set, id: 3, subject: 1, size: 20, after: 3}]", "publishes this message"},
        {"[{do: create}, {do: publish, id: 3, subject: 1, size: 20}, {do: create}, {do: purge, id: 3}]",
         "since the last 'create'"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct workload_plan plan = {.replicas = 3, .keeps_replicas = true};
        g_autofree char *problem = problem_of(cases[i][0], &plan);
        if (problem == NULL || strstr(problem, cases[i][1]) == NULL)
            fail_msg("%s: %s", cases[i][0], problem != NULL ? problem : "accepted");
        workload_plan_clear(&plan);
    }
}

static void any_changed_byte_or_length_damages_a_body(G_GNUC_UNUSED void **state)
{
    g_autofree char *body = workload_body(7, 40);
    assert_int_equal(workload_body_id(body, 40), 7);
    assert_int_equal(workload_body_id(body, 39), WORKLOAD_DAMAGED);
    for (size_t i = 0; i < 40; i++) {
        body[i] ^= 1;
        assert_int_not_equal(workload_body_id(body, 40), 7);
        body[i] ^= 1;
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_correct_broker_passes_although_requests_are_lost_or_late),
        cmocka_unit_test(each_planted_mistake_breaks_its_rule),
        cmocka_unit_test(a_purge_without_an_answer_may_happen_late_or_in_part_but_only_once),
        cmocka_unit_test(a_purged_message_that_returns_is_no_phantom_although_it_had_no_confirm),
        cmocka_unit_test(a_request_cannot_happen_after_its_server_has_ended),
        cmocka_unit_test(too_many_open_operations_give_no_verdict),
        cmocka_unit_test(the_list_of_a_history_finds_its_mistake_again),
        cmocka_unit_test(a_wrong_list_is_refused_with_a_remedy),
        cmocka_unit_test(any_changed_byte_or_length_damages_a_body),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
