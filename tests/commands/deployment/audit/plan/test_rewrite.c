/* The changed definitions of a plan. Each test imports their text again, as a broker would. */
#include "commands/deployment/audit/internal.h"
#include "tests/commands/deployment/audit/audited.h"

typedef struct changed {
    audited_t before, after;
    struct rewrite *rewrite;
    char *text;
    guint masked;
} changed_t;

/* Gives the remedies to the first `count` queues. */
static changed_t changed_new(const char *sections, const char *names, uint32_t count)
{
    changed_t changed = {.before = audited_new(sections)};
    g_autofree remedy_set *wanted = g_new0(remedy_set, changed.before.scenario->queue_count);
    for (uint32_t queue = 0; queue < count; queue++)
        wanted[queue] = remedies_named(names);
    changed.rewrite = rewrite_new(changed.before.scenario, changed.before.imported, wanted);
    changed.text = export_text(changed.rewrite->after, &changed.masked);
    changed.after = audited_text(changed.text);
    return changed;
}

static void changed_clear(changed_t *changed)
{
    rewrite_free(changed->rewrite);
    g_free(changed->text);
    audited_clear(&changed->before);
    audited_clear(&changed->after);
}
G_DEFINE_AUTO_CLEANUP_CLEAR_FUNC(changed_t, changed_clear)

#define AFTER(queue) (changed.after.scenario->queues[queue])
#define TWO(a, b, policies) "'queues': [" QUEUE("a.1", a) "," QUEUE("aX1", b) "], 'policies': [" policies "]"
#define LAZY POLICY("lazy", "^a", "'queue-mode': 'lazy', 'message-ttl': 7000")

static void a_policy_loses_the_key_that_quorum_queues_would_skip(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed = changed_new(V4 TWO("'x-max-priority': 5", "", LAZY), "quorum", 2);
    assert_true(AFTER(0).quorum && AFTER(0).rules.has_ttl && AFTER(1).rules.has_ttl);
    assert_null(strstr(changed.text, "queue-mode"));
    assert_null(strstr(changed.text, "x-max-priority"));
    assert_null(strstr(changed.text, "lazy-quorum"));
}

static void a_policy_that_another_queue_needs_stays_and_gets_a_copy(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed = changed_new(V4 TWO("", "", LAZY), "quorum no-ttl", 1);
    assert_true(AFTER(0).quorum && !AFTER(0).rules.has_ttl);
    assert_true(!AFTER(1).quorum && AFTER(1).rules.has_ttl);
    g_auto(changed_t) kept = changed_new(V4 TWO("", "", LAZY), "quorum", 1);
    assert_true(kept.after.scenario->queues[0].rules.has_ttl);
    assert_non_null(strstr(kept.text, "\"name\": \"lazy-quorum\", \"pattern\": \"^(a\\\\.1)$\""));
}

static void queues_that_the_file_lacks_keep_their_mirrors(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed =
        changed_new(V3 TWO("", "", POLICY("ha", ".*", "'ha-mode': 'all', 'max-length': 9")), "quorum", 2);
    assert_true(AFTER(0).quorum && AFTER(0).rules.has_max_length);
    assert_non_null(strstr(changed.text, "\"ha-mode\": \"all\""));
}

static void a_limit_goes_from_the_argument_and_from_the_policy(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed =
        changed_new(V4 TWO("'x-max-length': 5", "", POLICY("cap", "^a", "'max-length': 9")), "no-limit", 1);
    assert_false(AFTER(0).rules.has_max_length);
    assert_true(AFTER(1).rules.has_max_length);
    assert_true(changed.rewrite->queues[0].anew && !changed.rewrite->queues[1].anew);
}

static void a_lower_policy_does_not_take_the_place_of_a_removed_one(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed = changed_new(
        V4 TWO("", "",
               POLICY("all", ".*", "'message-ttl': 9") ", {'name': 'cap', 'vhost': '/', 'pattern': '^a[.]', "
                                                       "'priority': 5, 'definition': {'max-length': 9}}"),
        "no-limit", 1);
    assert_true(!AFTER(0).rules.has_max_length && !AFTER(0).rules.has_ttl && AFTER(1).rules.has_ttl);
    assert_int_equal(changed.rewrite->cleared->len, 1);
    assert_false(changed.rewrite->queues[0].anew);
}

static void a_full_queue_still_rejects_as_a_quorum_queue(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed = changed_new(
        V4 TWO("'x-overflow': 'reject-publish-dlx'", "", POLICY("p", "^a", "'max-length': 9, 'overflow': 'drop-head'")),
        "quorum", 2);
    assert_int_equal(AFTER(0).rules.overflow, OVERFLOW_REJECT);
    assert_int_equal(AFTER(1).rules.overflow, OVERFLOW_DROP_HEAD);
}

static void safe_dead_letters_need_no_new_declaration(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed = changed_new(
        V4 TWO(QUORUM ", 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'aX1'", "", ""), "letters", 1);
    assert_int_equal(AFTER(0).rules.dead_letters, DEAD_LETTERS_AT_LEAST_ONCE);
    assert_false(changed.rewrite->queues[0].anew);
}

static void keys_that_the_version_refuses_go_and_change_no_other_queue(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed =
        changed_new(V4 TWO("", QUORUM, POLICY("ha", ".*", "'ha-mode': 'all', 'message-ttl': 9")), "quorum", 1);
    assert_null(strstr(changed.text, "ha-mode"));
    assert_true(AFTER(0).rules.has_ttl && !AFTER(1).rules.has_ttl);
    assert_string_equal(changed.rewrite->corrections->pdata[0], "ha-mode (policy 'ha')");
}

static void temporary_queues_and_the_limits_of_an_operator_stay(G_GNUC_UNUSED void **state)
{
    g_auto(audited_t) audited = audited_new(
        V4 "'queues': [{'name': 't', 'auto_delete': true}, {'name': 'capped'}, {'name': 'free'}], 'parameters': [{"
           "'component': 'operator_policy', 'value': {'pattern': 'capped', 'definition': {'max-length': 1}}}]");
    g_autoptr(GPtrArray) mistakes = mistakes_find(audited.scenario, audited.imported);
    g_autofree remedy_set *bars = rewrite_blocked_remedies(audited.scenario, audited.imported, mistakes);
    assert_int_equal(bars[0], remedies_named("quorum durable"));
    assert_int_equal(bars[1], remedies_named("no-limit"));
    assert_int_equal(bars[2], 0);
}

static void a_new_quorum_queue_inherits_no_limit(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed =
        changed_new(V4 TWO("", QUORUM, POLICY("p", "^a", "'delivery-limit': 50, 'max-length': 99999")), "quorum", 1);
    assert_true(!AFTER(0).rules.has_max_length && AFTER(0).delivery_limit == 50 && AFTER(1).rules.has_max_length);
    g_auto(audited_t) audited = audited_new(V4 "'queues': [{'name': 'q'}], 'operator_policies': [{'pattern': 'q',"
                                               "'apply-to': 'quorum_queues', 'definition': {'expires': 9}}]");
    g_autoptr(GPtrArray) mistakes = g_ptr_array_new();
    g_autofree remedy_set *bars = rewrite_blocked_remedies(audited.scenario, audited.imported, mistakes);
    assert_int_equal(bars[0], remedies_named("quorum"));
}

static void the_text_has_no_secret(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed = changed_new(
        V4 "'users': [{'name': 'u', 'password_hash': 'SECRET'}], 'unknown': ['SECRET'],"
           "'global_parameters': [{'value': 'SECRET'}], 'parameters': [{'component': 'shovel', 'value': 'SECRET'}],"
           "'queues': [" QUEUE("q", "'a': 'amqp://u:SECRET@SECRET@host/v', 'b': 'http://h/?token=SECRET&c', "
                                    "'Password': 'SECRET'") "]",
        "quorum", 1);
    assert_null(strstr(changed.text, "SECRET"));
    assert_non_null(strstr(changed.text, "amqp://u:***@host/v"));
    assert_int_equal(changed.masked, 3);
}

static void odd_entries_stay_as_they_are(G_GNUC_UNUSED void **state)
{
    g_auto(changed_t) changed = changed_new(
        V4 "'vhosts': [5], 'parameters': 'none', 'policies': [{'name': 'a', 'definition': 5}, {'pattern': '('}],"
           "'queues': [{'name': '1', 'arguments': []}, {'name': 'true'}, {'name': '1', 'durable': false, 'arguments': "
           "null}]",
        "quorum", 2);
    assert_true(AFTER(0).quorum && AFTER(0).durable && AFTER(1).quorum);
    assert_null(strstr(strstr(changed.text, "\"1\"") + 1, "\"1\""));
    assert_non_null(strstr(changed.text, "\"definition\": 5"));
}

static char *random_lines(GRand *rng)
{
    GString *text = g_string_new(NULL);
    for (gint32 count = g_rand_int_range(rng, 1, 12); count > 0; count--)
        g_string_append_printf(text, "%d\n", g_rand_int_range(rng, 0, 6));
    return g_string_free(text, FALSE);
}

/* As `patch` does it, but it checks each line and each number. */
static char *diff_apply(const char *before, const char *diff)
{
    g_auto(GStrv) old = g_strsplit(before, "\n", -1), lines = g_strsplit(diff, "\n", -1);
    GString *text = g_string_new(NULL);
    guint64 at = 0, left = 0;
    for (char **line = *diff != '\0' ? lines + 2 : lines; *line != NULL && **line != '\0'; line++) {
        if (**line == '@') {
            char *end;
            guint64 first = g_ascii_strtoull(*line + strlen("@@ -"), &end, 10);
            assert_int_equal(left, 0);
            for (left = g_ascii_strtoull(end + 1, NULL, 10); at + (left > 0) < first; at++)
                g_string_append_printf(text, "%s\n", old[at]);
            continue;
        }
        if (**line != '+')
            assert_string_equal(*line + 1, old[at++]);
        left -= **line != '+';
        if (**line != '-')
            g_string_append_printf(text, "%s\n", *line + 1);
    }
    for (; old[at + 1] != NULL; at++)
        g_string_append_printf(text, "%s\n", old[at]);
    return g_string_free(text, FALSE);
}

static void the_diff_turns_any_text_into_any_other(G_GNUC_UNUSED void **state)
{
    g_autoptr(GRand) rng = g_rand_new_with_seed(1);
    for (int i = 0; i < 2000; i++) {
        g_autofree char *before = random_lines(rng), *after = random_lines(rng);
        g_autofree char *diff = export_diff(before, "a", after, "b"), *patched = diff_apply(before, diff);
        assert_string_equal(patched, after);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_policy_loses_the_key_that_quorum_queues_would_skip),
        cmocka_unit_test(a_policy_that_another_queue_needs_stays_and_gets_a_copy),
        cmocka_unit_test(queues_that_the_file_lacks_keep_their_mirrors),
        cmocka_unit_test(a_limit_goes_from_the_argument_and_from_the_policy),
        cmocka_unit_test(a_lower_policy_does_not_take_the_place_of_a_removed_one),
        cmocka_unit_test(a_full_queue_still_rejects_as_a_quorum_queue),
        cmocka_unit_test(safe_dead_letters_need_no_new_declaration),
        cmocka_unit_test(keys_that_the_version_refuses_go_and_change_no_other_queue),
        cmocka_unit_test(temporary_queues_and_the_limits_of_an_operator_stay),
        cmocka_unit_test(a_new_quorum_queue_inherits_no_limit),
        cmocka_unit_test(the_text_has_no_secret),
        cmocka_unit_test(odd_entries_stay_as_they_are),
        cmocka_unit_test(the_diff_turns_any_text_into_any_other),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
