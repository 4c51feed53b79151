/* Elections, votes, and the hand-over of the leadership. Nodes n1 to n5 have the numbers 0 to 4. */
#include "group.h"

enum { N1, N2, N3, N4, N5 };

static void a_node_with_the_votes_of_a_majority_leads(void **state)
{
    (void)state;
    struct group *group = group_new(5, 0x1f);
    group_separate(group, 0x18); /* n4 and n5 */
    group_elect(group, N1);
    assert_int_equal(group_view(group, N2).leader, 1 + N1);
    group_timeout(group, N4);
    group_settle(group);
    assert_false(group_leads(group, N4));
    group_free(group);
}

static void a_node_without_a_committed_entry_is_not_elected(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x4); /* n3 */
    group_commit(group, N1);
    group_crash(group, N1);
    group_heal(group);
    group_timeout(group, N3);
    group_settle(group);
    assert_false(group_leads(group, N3));
    group_elect(group, N2);
    group_free(group);
}

static void a_newer_log_wins_against_a_longer_one(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x1);
    for (int i = 0; i < 5; i++)
        group_propose(group, N1); /* not committed */
    group_elect(group, N2);
    group_commit(group, N2);
    group_crash(group, N1);
    group_crash(group, N2);
    group_heal(group);
    group_start(group, N1);
    group_settle(group);
    group_timeout(group, N1);
    group_settle(group);
    group_timeout(group, N1); /* in the present term now */
    group_settle(group);
    assert_false(group_leads(group, N1));
    group_elect(group, N3);
    group_free(group);
}

/* ---- votes on the disk ---- */

static void a_vote_leaves_only_when_it_is_on_the_disk(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_cut(group, N1, N3);
    group_settle(group);
    group->slow[N2] = true;
    group_timeout(group, N1);
    group_settle(group);
    assert_int_equal(group->member[N2].raft->voted, 1 + N1);
    assert_false(group_leads(group, N1));

    group_power_loss(group, N2, 0); /* the vote is gone, so n2 can vote again in this term */
    group->slow[N2] = false;
    group_cut(group, N1, N2);
    group_start(group, N2);
    group_settle(group);
    group_elect(group, N3);
    assert_int_equal(group_view(group, N3).term, group_view(group, N1).term);
    assert_false(group_leads(group, N1));
    group_free(group);
}

static void a_node_remembers_its_vote_after_a_crash(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group->config.pre_vote = 0;
    for (uint16_t node = N1; node <= N3; node++) {
        group_crash(group, node);
        group_start(group, node);
    }
    group_separate(group, 0x4); /* n3 */
    group_elect(group, N1);
    group_crash(group, N2);
    group_separate(group, 0x1); /* n1 */
    group->cut[N2][N3] = group->cut[N3][N2] = false;
    group_start(group, N2);
    group_timeout(group, N3); /* in the same term as n1 */
    group_settle(group);
    assert_int_equal(group_view(group, N3).term, group_view(group, N1).term);
    assert_false(group_leads(group, N3));
    group_free(group);
}

static void records_of_a_crashed_process_count_only_after_an_fsync(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group->slow[N2] = true;
    group_separate(group, 0x4); /* n3 */
    group_timeout(group, N1);
    group_settle(group);
    group_crash(group, N2); /* the vote for n1 is written, but not synced */
    group_start(group, N2);
    group_settle(group);
    assert_false(group_leads(group, N1));
    group->slow[N2] = false;
    group_settle(group);
    assert_true(group_leads(group, N1));
    group_free(group);
}

/* ---- nodes that must not disturb ---- */

static void a_node_that_was_alone_does_not_disturb_the_leader(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x4); /* n3 */
    for (int i = 0; i < 5; i++)
        group_timeout(group, N3);
    group_heal(group);
    assert_true(group_leads(group, N1));
    assert_int_equal(group_view(group, N1).term, 1);
    assert_int_equal(group_view(group, N3).leader, 1 + N1);
    group_free(group);
}

static void a_node_that_has_a_leader_does_not_vote(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group->member[N3].raft->pre_vote = 0;
    group_cut(group, N1, N3); /* n3 reaches only n2 */
    group_settle(group);
    group_timeout(group, N3);
    group_settle(group);
    assert_int_equal(group_view(group, N3).term, 2);
    assert_int_equal(group_view(group, N2).term, 1);
    assert_true(group_leads(group, N1));
    group_free(group);
}

/* n1 leads, and n3 reaches only n2. */
static struct group *group_that_votes_by_log(void)
{
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    for (uint16_t node = N1; node <= N3; node++)
        group->member[node].raft->votes_by_log = 1;
    group_cut(group, N1, N3);
    group_settle(group);
    return group;
}

static void with_votes_by_log_one_cut_link_moves_the_leadership(void **state)
{
    (void)state;
    struct group *group = group_that_votes_by_log();
    group_timeout(group, N3);
    group_settle(group);
    assert_true(group_leads(group, N3));
    assert_false(group_leads(group, N1));
    group_free(group);
}

static void a_follower_that_refuses_a_pre_vote_stands_unless_its_leader_sends_something(void **state)
{
    (void)state;
    struct group *group = group_that_votes_by_log();
    for (int round = 0; round < 2; round++) {
        group_propose(group, N1);
        group_settle(group);
        assert_false(group->member[N2].timer);
        group_timeout(group, N3);
        group_settle(group);
        assert_true(group->member[N2].timer);
    }
    group_timeout(group, N2);
    group_settle(group);
    assert_true(group_leads(group, N2));
    group_free(group);
}

static void a_leader_steps_down_if_it_reaches_no_majority(void **state)
{
    (void)state;
    struct group *group = group_new(4, 0xf);
    group_elect(group, N1);
    group_cut(group, N1, N2);
    group_cut(group, N1, N3);
    group_settle(group);
    group_timeout(group, N2); /* it needs the vote of n4, which still has a leader */
    group_settle(group);
    assert_false(group_leads(group, N2));
    group_timeout(group, N1);
    group_settle(group);
    group_elect(group, N2);
    group_free(group);
}

/* ---- hand-over ---- */

static void a_leader_hands_over_to_a_node_with_a_complete_log(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group->slow[N2] = true;
    uint64_t index = group_propose(group, N1);
    assert_true(group_transfer(group, N1, N2));
    group_settle(group);
    assert_true(group_leads(group, N1));
    assert_int_equal(group_propose(group, N1), 0); /* no commands during the hand-over */
    group->slow[N2] = false;
    group_settle(group);
    assert_true(group_leads(group, N2));
    assert_true(group_view(group, N2).committed > index);
    assert_int_equal(group_view(group, N1).leader, 1 + N2);
    group_free(group);
}

static void the_voter_with_the_most_entries_succeeds_a_leader_that_stops(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group->slow[N2] = true; /* n2 lacks the entry on its disk */
    group_commit(group, N1);
    assert_true(raft_hand_over(group->member[N1].raft));
    group_work(group, N1);
    group_settle(group);
    assert_true(group_leads(group, N3));
    group_free(group);
}

static void a_hand_over_that_takes_too_long_is_given_up(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group->slow[N2] = true;
    group_propose(group, N1);
    group_transfer(group, N1, N2);
    group_settle(group);
    assert_true(group->member[N1].timer);
    group_timeout(group, N1);
    assert_false(group->member[N1].timer);
    group_commit(group, N1);
    group_free(group);
}

/* n2 takes over, but crashes when only n3 has heard of the new term. n1 must not wait for n3, nor n3 for n1. */
static void a_follower_tells_its_leader_about_a_newer_term(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group->held[N2][N1] = group->held[N3][N2] = true;
    group_transfer(group, N1, N2);
    group_settle(group);
    group_crash(group, N2);
    group_settle(group);
    assert_false(group_leads(group, N1));
    group_elect(group, N1);
    group_commit(group, N1);
    group_free(group);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_node_with_the_votes_of_a_majority_leads),
        cmocka_unit_test(a_node_without_a_committed_entry_is_not_elected),
        cmocka_unit_test(a_newer_log_wins_against_a_longer_one),
        cmocka_unit_test(a_vote_leaves_only_when_it_is_on_the_disk),
        cmocka_unit_test(a_node_remembers_its_vote_after_a_crash),
        cmocka_unit_test(records_of_a_crashed_process_count_only_after_an_fsync),
        cmocka_unit_test(a_node_that_was_alone_does_not_disturb_the_leader),
        cmocka_unit_test(a_node_that_has_a_leader_does_not_vote),
        cmocka_unit_test(with_votes_by_log_one_cut_link_moves_the_leadership),
        cmocka_unit_test(a_follower_that_refuses_a_pre_vote_stands_unless_its_leader_sends_something),
        cmocka_unit_test(a_leader_steps_down_if_it_reaches_no_majority),
        cmocka_unit_test(a_leader_hands_over_to_a_node_with_a_complete_log),
        cmocka_unit_test(the_voter_with_the_most_entries_succeeds_a_leader_that_stops),
        cmocka_unit_test(a_hand_over_that_takes_too_long_is_given_up),
        cmocka_unit_test(a_follower_tells_its_leader_about_a_newer_term),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
