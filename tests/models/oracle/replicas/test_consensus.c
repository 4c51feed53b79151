/* The logs of a Raft group. Tests write a log as text: "a1 b1 c2" has the commands a and b in term 1, and c in
 * term 2. */
#include "models/base/digest.h"
#include "tests/models/oracle/cluster.h"

static struct observation of_log(uint16_t node, enum observation_kind kind, uint64_t term, const char *log)
{
    size_t length = strlen(log);
    return (struct observation){
        .kind = (uint8_t)kind,
        .actor = node,
        .value = (length + 1) / 3,
        .tag = term,
        .position = length == 0 ? 0 : digest_checksum(log, length),
    };
}

/* The node has this log now, and reports the last entry. */
static void see_log(struct oracle_host *host, uint16_t node, const char *log)
{
    size_t length = strlen(log);
    host_observe(host, of_log(node, OBSERVE_LOGGED, length == 0 ? 0 : (uint64_t)(log[length - 1] - '0'), log));
}

/* The node applies the entries of its log up to here, in this term. */
static void see_applied(struct oracle_host *host, uint16_t node, uint64_t term, const char *log)
{
    host_observe(host, of_log(node, OBSERVE_APPLIED, term, log));
}

static void see_leader(struct oracle_host *host, uint16_t node, uint64_t term)
{
    see_primary(host, node, term, SET(N1, N2, N3));
}

/* ---- log-matching ---- */

static void equal_logs_match(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N1, "a1 b1");
    expect_untested(host, PROPERTY_LOG_MATCHING);
    see_log(host, N2, "a1");
    see_log(host, N2, "a1 b1");
    expect_held(host, PROPERTY_LOG_MATCHING);
    host_free(host);
}

static void different_entries_of_one_term_at_one_index_are_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N2, "b1");
    expect_breach(host, PROPERTY_LOG_MATCHING, 1, 0);
    host_free(host);
}

static void logs_that_differ_before_an_equal_entry_are_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N2, "b2");
    see_log(host, N1, "a1 c3");
    expect_no_breach(host);
    see_log(host, N2, "b2 c3");
    expect_breach(host, PROPERTY_LOG_MATCHING, 1, 0);
    host_free(host);
}

static void logs_may_differ_in_entries_of_different_terms(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N1, "a1 b1");
    see_log(host, N2, "a1");
    see_log(host, N2, "a1 c2");
    expect_held(host, PROPERTY_LOG_MATCHING);
    host_free(host);
}

static void a_replaced_entry_is_compared_no_more(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N1, "a1 b1");
    see_log(host, N1, "c2");
    see_log(host, N2, "a1");
    see_log(host, N2, "a1 d1");
    expect_no_breach(host);
    host_free(host);
}

static void a_node_far_behind_needs_no_more_memory_of_the_judge(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    uint64_t used = 0;
    for (uint64_t index = 1; index <= 5000; index++) {
        for (uint16_t node = N1; node <= N2; node++)
            host_observe(host, (struct observation){
                                   .kind = OBSERVE_LOGGED, .actor = node, .value = index, .tag = 1, .position = index});
        if (index == 2000)
            used = arena_used_bytes((struct arena *)host->oracle);
    }
    assert_int_equal(arena_used_bytes((struct arena *)host->oracle), used);
    assert_false(host->full);
    host_free(host);
}

/* ---- leader-completeness ---- */

static void a_leader_with_all_committed_entries_is_complete(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N2, "a1");
    see_applied(host, N1, 1, "a1");
    see_log(host, N2, "a1 b2");
    see_leader(host, N2, 2);
    expect_held(host, PROPERTY_LEADER_COMPLETENESS);
    host_free(host);
}

static void a_leader_without_a_committed_entry_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_applied(host, N1, 1, "a1");
    see_leader(host, N3, 2);
    expect_breach(host, PROPERTY_LEADER_COMPLETENESS, 1, 0);
    host_free(host);
}

static void a_leader_with_another_entry_in_its_place_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_applied(host, N1, 1, "a1");
    see_log(host, N3, "b2");
    see_leader(host, N3, 2);
    expect_breach(host, PROPERTY_LEADER_COMPLETENESS, 1, 0);
    host_free(host);
}

static void an_entry_committed_behind_the_back_of_a_newer_leader_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_leader(host, N3, 2);
    expect_untested(host, PROPERTY_LEADER_COMPLETENESS);
    see_applied(host, N1, 1, "a1");
    expect_breach(host, PROPERTY_LEADER_COMPLETENESS, 1, 0);
    host_free(host);
}

static void a_leader_elected_late_needs_no_entries_of_newer_terms(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a3");
    see_leader(host, N1, 3);
    see_applied(host, N1, 3, "a3");
    see_leader(host, N2, 2);
    expect_untested(host, PROPERTY_LEADER_COMPLETENESS);
    expect_held(host, PROPERTY_SINGLE_LEADER);
    host_free(host);
}

/* ---- state-machine ---- */

static void nodes_that_apply_the_same_entries_agree(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    for (uint16_t node = N1; node <= N2; node++) {
        see_log(host, node, "a1");
        see_log(host, node, "a1 b1");
    }
    see_applied(host, N1, 1, "a1 b1");
    see_applied(host, N2, 1, "a1");
    expect_held(host, PROPERTY_STATE_MACHINE);
    host_free(host);
}

static void applying_different_entries_at_one_index_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N2, "b2");
    see_applied(host, N1, 1, "a1");
    see_applied(host, N2, 2, "b2");
    expect_breach(host, PROPERTY_STATE_MACHINE, 1, 0);
    host_free(host);
}

static void an_entry_applied_together_with_later_ones_is_compared_too(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N1, "a1 b1");
    see_log(host, N2, "c2");
    see_applied(host, N1, 1, "a1 b1");
    see_applied(host, N2, 2, "c2");
    expect_breach(host, PROPERTY_STATE_MACHINE, 1, 0);
    host_free(host);
}

/* N1 replaces b1 by x2, and a power loss takes that back. Then all apply the log that N1 has recovered. */
static void an_entry_that_a_power_loss_has_taken_back_is_not_applied(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1 b1");
    see_log(host, N1, "a1 b1 c1");
    see_log(host, N1, "a1 x2");
    see_node_crashed(host, N1, 64);
    see_log(host, N1, "a1 b1 c1");
    see_applied(host, N1, 3, "a1 b1 c1");
    see_log(host, N2, "a1 b1");
    see_applied(host, N2, 3, "a1 b1");
    expect_no_breach(host);
    host_free(host);
}

static void a_log_that_survives_a_crash_is_still_compared(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_log(host, N1, "a1");
    see_log(host, N1, "a1 b1");
    see_node_crashed(host, N1, 64);
    see_log(host, N1, "a1 b1");
    see_log(host, N2, "c1");
    expect_breach(host, PROPERTY_LOG_MATCHING, 1, 0);
    host_free(host);
}

/* ---- single-leader, durability ---- */

static void two_leaders_of_one_term_are_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_leader(host, N1, 2);
    expect_held(host, PROPERTY_SINGLE_LEADER);
    see_leader(host, N2, 2);
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void a_confirmed_message_needs_a_majority(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_leader(host, N1, 1);
    see_confirmed_on(host, 1, SET(N1, N3));
    expect_held(host, PROPERTY_DURABILITY);
    see_confirmed_on(host, 2, SET(N1));
    expect_breach(host, PROPERTY_DURABILITY, 1, 2);
    host_free(host);
}

#define TEST(name) cmocka_unit_test(name)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(equal_logs_match),
        TEST(different_entries_of_one_term_at_one_index_are_a_breach),
        TEST(logs_that_differ_before_an_equal_entry_are_a_breach),
        TEST(logs_may_differ_in_entries_of_different_terms),
        TEST(a_replaced_entry_is_compared_no_more),
        TEST(a_node_far_behind_needs_no_more_memory_of_the_judge),
        TEST(a_leader_with_all_committed_entries_is_complete),
        TEST(a_leader_without_a_committed_entry_is_a_breach),
        TEST(a_leader_with_another_entry_in_its_place_is_a_breach),
        TEST(an_entry_committed_behind_the_back_of_a_newer_leader_is_a_breach),
        TEST(a_leader_elected_late_needs_no_entries_of_newer_terms),
        TEST(nodes_that_apply_the_same_entries_agree),
        TEST(applying_different_entries_at_one_index_is_a_breach),
        TEST(an_entry_applied_together_with_later_ones_is_compared_too),
        TEST(an_entry_that_a_power_loss_has_taken_back_is_not_applied),
        TEST(a_log_that_survives_a_crash_is_still_compared),
        TEST(two_leaders_of_one_term_are_a_breach),
        TEST(a_confirmed_message_needs_a_majority),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
