/* Changes of the members, and nodes that lost their disk. Nodes n1 to n5 have the numbers 0 to 4. */
#include "group.h"

enum { N1, N2, N3, N4, N5 };

static struct raft_view view(struct group *group, uint16_t node)
{
    return group_view(group, node);
}

static void a_new_node_votes_when_it_has_caught_up(void **state)
{
    (void)state;
    struct group *group = group_new(4, 0x7);
    group_elect(group, N1);
    for (uint32_t i = 0; i < 2 * group->config.entries_max; i++)
        group_commit(group, N1);
    group->slow[N4] = true;
    assert_true(group_change_members(group, N1, 0xf) != 0);
    group_settle(group);
    assert_int_equal(view(group, N1).voters, 0x7);
    assert_int_equal(view(group, N1).learners, 0x8);
    group->slow[N4] = false;
    group_settle(group);
    assert_int_equal(view(group, N1).voters, 0xf);
    assert_int_equal(view(group, N4).voters, 0xf);
    assert_int_equal(group->member[N4].state, group->member[N1].state);
    group_free(group);
}

static void only_one_node_changes_at_a_time(void **state)
{
    (void)state;
    struct group *group = group_new(5, 0x7);
    group_elect(group, N1);
    assert_int_equal(group_change_members(group, N1, 0x1f), 0);
    assert_int_equal(group_change_members(group, N1, 0x7), 0);
    group_separate(group, 0x1);
    assert_true(group_change_members(group, N1, 0x3) != 0);
    assert_int_equal(group_change_members(group, N1, 0x1), 0); /* the first change is not committed */
    group_free(group);
}

/* The counterexample of Ongaro's message to raft-dev in 2015, with two removals. n1 removes n4, and only n1 knows it.
 * Then n2 leads, and removes n1. If it could do this at once, n2 and n4 would be a majority of its three voters, and n1
 * and n3 a majority of the three voters that n1 knows. */
static void a_new_leader_changes_no_members_before_it_has_committed_an_entry(void **state)
{
    (void)state;
    struct group *group = group_new(4, 0xf);
    group_elect(group, N1);
    group->entries_held[N1] = true;
    group_change_members(group, N1, 0x7);
    group_settle(group);
    group_crash(group, N1);
    group->entries_held[N2] = true;
    group_elect(group, N2);
    uint64_t at_once = group_change_members(group, N2, 0xe);
    group->entries_held[N2] = false;
    group->held[N2][N3] = true;
    group_propose(group, N2);
    group_settle(group);

    group_crash(group, N2);
    group_crash(group, N4);
    group_heal(group);
    group_start(group, N1);
    group_settle(group);
    group_elect(group, N1); /* with the vote of n3, which n2 did not reach */
    assert_int_equal(at_once, 0);
    group_start(group, N2);
    group_settle(group);
    assert_true(group_change_members(group, N1, 0x3) != 0); /* it has committed an entry now */
    group_free(group);
}

static void a_change_ends_when_its_entry_is_replaced(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x1);
    group_change_members(group, N1, 0x3);
    assert_int_equal(view(group, N1).voters, 0x3);
    group_elect(group, N2);
    group_heal(group);
    assert_int_equal(view(group, N1).voters, 0x7);
    group_free(group);
}

static void a_removed_leader_steps_down(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    uint64_t index = group_change_members(group, N1, 0x6);
    assert_true(group_leads(group, N1)); /* until the change is committed by the others */
    group_settle(group);
    assert_int_equal(view(group, N1).committed, index);
    assert_false(group_leads(group, N1));
    assert_false(group->member[N1].timer);
    group_elect(group, N2);
    group_commit(group, N2);
    group_free(group);
}

/* n1 has removed itself, but n2 does not know it yet. Only n1 can lead, and complete the change. */
static void a_removed_node_can_still_be_needed(void **state)
{
    (void)state;
    struct group *group = group_new(2, 0x3);
    group_elect(group, N1);
    group->entries_held[N1] = true;
    group_change_members(group, N1, 0x2);
    group_settle(group);
    group_crash(group, N1);
    group_heal(group);
    group_start(group, N1);
    group_settle(group);
    group_timeout(group, N2);
    group_settle(group);
    assert_false(group_leads(group, N2));
    group_timeout(group, N1);
    group_settle(group);
    assert_false(group_leads(group, N1)); /* it has led, and stepped down */
    group_elect(group, N2);
    assert_int_equal(view(group, N2).voters, 0x2);
    group_free(group);
}

/* n2 knows that n1 has removed itself, and does not need n1 to lead. Its answer to n1 is lost. */
static void a_removed_leader_learns_of_its_successor(void **state)
{
    (void)state;
    struct group *group = group_new(2, 0x3);
    group_elect(group, N1);
    group->held[N2][N1] = true;
    uint64_t removal = group_change_members(group, N1, 0x2);
    group_settle(group);
    group->wire[N2][N1].count = 0;
    group_separate(group, 0x1);
    group_elect(group, N2);
    assert_true(group_leads(group, N1));
    group_heal(group);
    assert_false(group_leads(group, N1));
    assert_true(view(group, N1).committed >= removal);
    group_free(group);
}

static void a_removed_node_learns_of_its_removal(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    uint64_t removal = group_change_members(group, N1, 0x3);
    group_settle(group);
    assert_int_equal(view(group, N3).committed, removal);
    group_commit(group, N1);
    assert_int_equal(view(group, N3).last, removal);
    group_separate(group, 0x4);
    assert_false(group->member[N3].timer);
    group_free(group);
}

/* ---- lost disks ---- */

/* An entry is on the disks of n1 and n3. n3 loses its disk, and n2 does not have the entry. */
static void a_node_that_lost_its_disk_does_not_elect_a_leader_without_its_entries(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x2);
    uint64_t index = group_commit(group, N1);
    group_lose_disk(group, N3);
    group_crash(group, N1);
    group_start(group, N3);
    group_heal(group);
    group_timeout(group, N2);
    group_settle(group);
    assert_false(group_leads(group, N2));
    assert_false(group->member[N3].timer);
    group_start(group, N1);
    group_settle(group);
    group_elect(group, N1);
    assert_true(view(group, N2).applied > index);
    group_free(group);
}

static void a_node_that_lost_its_disk_returns_as_a_new_member(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_commit(group, N1);
    group_lose_disk(group, N3);
    group->slow[N2] = true; /* the others cannot commit its removal */
    group_start(group, N3);
    group_settle(group);
    assert_int_equal(view(group, N1).voters, 0x3);
    assert_true(view(group, N3).lost);
    group->slow[N2] = false;
    group_settle(group);
    assert_int_equal(view(group, N1).voters, 0x7);
    assert_false(view(group, N3).lost);
    group_crash(group, N1);
    group_settle(group);
    group_elect(group, N3);
    group_free(group);
}

/* The node receives the messages of n1 only until it is renewed. */
static void lose_disk_and_lag(struct group *group, uint16_t node)
{
    group_lose_disk(group, node);
    group_start(group, node);
    group->held[N1][node] = true;
    for (group_settle(group); view(group, node).lost && group->wire[N1][node].count > 0; group_settle(group))
        group_deliver(group, N1, node);
}

/* The start of the log names n2 and n3 as two of three voters. */
static void renewed_nodes_form_no_majority_of_former_voters(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group->stores_nothing[N1] = true; /* so it sends entries instead of a copy */
    group_elect(group, N1);
    for (int i = 0; i < 8; i++)
        group_commit(group, N1);
    lose_disk_and_lag(group, N3);
    lose_disk_and_lag(group, N2);
    group_crash(group, N1);
    group_heal(group);
    for (uint16_t node = N2; node <= N3; node++) {
        group_timeout(group, node);
        group_settle(group);
        assert_true(view(group, node).written >= 9);
    }
    group_free(group);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_node_votes_when_it_has_caught_up),
        cmocka_unit_test(only_one_node_changes_at_a_time),
        cmocka_unit_test(a_new_leader_changes_no_members_before_it_has_committed_an_entry),
        cmocka_unit_test(a_change_ends_when_its_entry_is_replaced),
        cmocka_unit_test(a_removed_leader_steps_down),
        cmocka_unit_test(a_removed_node_can_still_be_needed),
        cmocka_unit_test(a_removed_leader_learns_of_its_successor),
        cmocka_unit_test(a_removed_node_learns_of_its_removal),
        cmocka_unit_test(a_node_that_lost_its_disk_does_not_elect_a_leader_without_its_entries),
        cmocka_unit_test(a_node_that_lost_its_disk_returns_as_a_new_member),
        cmocka_unit_test(renewed_nodes_form_no_majority_of_former_voters),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
