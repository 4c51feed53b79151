/* Followers that suspect their leader n1, and stay connected to it. */
#include "group.h"

enum { N1, N2, N3 };

static struct group *led_by_n1(void)
{
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    return group;
}

static void suspects(struct group *group, uint16_t node, uint16_t peer, bool suspected)
{
    raft_suspect(group->member[node].raft, peer, suspected);
    group_work(group, node);
}

static void the_timer_runs_only_while_the_leader_is_suspected(void **state)
{
    (void)state;
    struct group *group = led_by_n1();
    suspects(group, N2, N3, true);
    assert_false(group->member[N2].timer);
    suspects(group, N2, N1, true);
    assert_true(group->member[N2].timer);
    suspects(group, N2, N1, false);
    assert_false(group->member[N2].timer);
    group_free(group);
}

static void one_suspicious_follower_still_follows_and_a_majority_elects(void **state)
{
    (void)state;
    struct group *group = led_by_n1();
    suspects(group, N2, N1, true);
    group_timeout(group, N2);
    group_settle(group);
    uint64_t index = group_commit(group, N1);
    assert_int_equal(group_view(group, N2).applied, index);
    suspects(group, N3, N1, true);
    group_elect(group, N2);
    assert_int_equal(group_view(group, N1).leader, 1 + N2);
    group_free(group);
}

static void trust_ends_a_pre_vote(void **state)
{
    (void)state;
    struct group *group = led_by_n1();
    suspects(group, N2, N1, true);
    suspects(group, N3, N1, true);
    group->held[N1][N2] = true;
    group_timeout(group, N2);
    suspects(group, N2, N1, false);
    group_settle(group);
    assert_true(group_leads(group, N1));
    group_free(group);
}

static void a_new_connection_begins_with_trust(void **state)
{
    (void)state;
    struct group *group = led_by_n1();
    suspects(group, N2, N1, true);
    group_break(group, N1, N2);
    group_settle(group);
    assert_false(group->member[N2].timer);
    group_free(group);
}

static void a_leader_hands_over_to_a_node_that_it_trusts(void **state)
{
    (void)state;
    struct group *group = led_by_n1();
    suspects(group, N1, N2, true);
    assert_true(raft_hand_over(group->member[N1].raft));
    group_work(group, N1);
    group_settle(group);
    assert_true(group_leads(group, N3));
    group_free(group);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_timer_runs_only_while_the_leader_is_suspected),
        cmocka_unit_test(one_suspicious_follower_still_follows_and_a_majority_elects),
        cmocka_unit_test(trust_ends_a_pre_vote),
        cmocka_unit_test(a_new_connection_begins_with_trust),
        cmocka_unit_test(a_leader_hands_over_to_a_node_that_it_trusts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
