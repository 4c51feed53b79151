/* Commits, truncations and copies of the state. Nodes n1 to n5 have the numbers 0 to 4. */
#include "group.h"

enum { N1, N2, N3, N4, N5 };

static struct raft_view view(struct group *group, uint16_t node)
{
    return group_view(group, node);
}

/* ---- commits ---- */

static void an_entry_is_committed_when_a_majority_has_it_on_disk(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group->slow[N1] = group->slow[N2] = group->slow[N3] = true;
    uint64_t index = group_propose(group, N1);
    group_settle(group);
    assert_int_equal(view(group, N3).last, index);
    group_end_sync(group, N2);
    group_settle(group);
    assert_true(view(group, N1).committed < index);
    group_end_sync(group, N3); /* the leader's own disk is not needed */
    group_settle(group);
    assert_int_equal(view(group, N1).committed, index);
    assert_int_equal(view(group, N3).applied, index);
    group_free(group);
}

/* Lets two nodes exchange messages until the follower has this entry on its disk, and the leader knows it. */
static void ship_until(struct group *group, uint16_t leader, uint16_t follower, uint64_t index)
{
    while (group->member[leader].raft->peers[follower].matched < index) {
        if (group->member[follower].syncing)
            group_end_sync(group, follower);
        else if (group->wire[follower][leader].count > 0)
            group_deliver(group, follower, leader);
        else
            group_deliver(group, leader, follower);
    }
}

/* Figure 8 of the Raft paper (Ongaro 2014, figure 3.7), with its steps (a) to (d). */
static void an_entry_of_an_earlier_term_is_not_committed_by_counting_copies(void **state)
{
    (void)state;
    struct group *group = group_new(5, 0x1f);
    group_elect(group, N1);
    group_separate(group, 0x3);
    uint64_t index = group_propose(group, N1); /* (a) reaches n2 only */
    group_settle(group);
    group_crash(group, N1);
    group->entries_held[N5] = true;
    group_elect(group, N5); /* (b) has another entry at this index, which reaches no other node */
    assert_int_equal(view(group, N5).last, index);
    group_crash(group, N5);

    group_heal(group);
    group_start(group, N1);
    group_settle(group);
    group->entries_held[N1] = true;
    group_elect(group, N1);
    ship_until(group, N1, N2, index);
    ship_until(group, N1, N3, index); /* (c) a majority has the entry now */
    assert_true(view(group, N1).committed < index);
    group_crash(group, N1);
    group_crash(group, N2);

    group_start(group, N5);
    group_settle(group);
    group_elect(group, N5); /* (d) replaces it */
    assert_true(view(group, N3).committed >= index);
    group_start(group, N1);
    group_start(group, N2);
    group_settle(group);
    assert_int_equal(view(group, N1).log_digest, view(group, N5).log_digest);
    group_free(group);
}

/* The leader of the next term commits an entry at an index that the deposed leader has, too. */
static void a_deposed_leader_does_not_commit_its_own_entries(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x1); /* n1 */
    uint64_t index = group_propose(group, N1);
    group_propose(group, N1);
    group_settle(group);
    group_elect(group, N2);
    group_commit(group, N2);
    group_commit(group, N2);
    group->held[N1][N2] = true; /* n1 receives the first message of n2, with its commit index, but n2 no answer */
    memset(group->cut, 0, sizeof group->cut);
    group_settle(group);
    assert_int_equal(view(group, N1).leader, 1 + N2);
    assert_true(view(group, N1).committed < index);
    group_heal(group);
    assert_int_equal(view(group, N1).applied_digest, view(group, N2).applied_digest);
    group_free(group);
}

/* ---- the end of the log ---- */

/* n2 has two entries on its disk. The leader of the next term replaces them by one, which is not on the disk yet. */
static void a_replaced_entry_no_longer_counts_as_written(void **state)
{
    (void)state;
    struct group *group = group_new(5, 0x1f);
    group_elect(group, N1);
    group_separate(group, 0x3); /* n1 and n2 */
    uint64_t index = group_propose(group, N1);
    group_propose(group, N1);
    group_settle(group);
    assert_int_equal(view(group, N2).written, index + 1);
    group_crash(group, N1);
    group->entries_held[N3] = true;
    group_elect(group, N3);
    group_crash(group, N5);

    memset(group->cut, 0, sizeof group->cut);
    group_settle(group);
    group->entries_held[N3] = false;
    group->slow[N2] = true;
    group_settle(group);
    assert_int_equal(view(group, N2).last, index);
    assert_int_equal(view(group, N2).written, index - 1);
    assert_true(view(group, N3).committed < index); /* only n3 and n4 have it on disk */
    group->slow[N2] = false;
    group_settle(group);
    assert_int_equal(view(group, N3).committed, index);
    group_free(group);
}

static void entries_that_a_power_loss_removed_are_sent_again(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group->slow[N2] = true;
    uint64_t index = group_commit(group, N1);
    group_power_loss(group, N2, 0);
    group_start(group, N2);
    assert_true(view(group, N2).last < index);
    group_heal(group);
    assert_int_equal(view(group, N2).applied, index);
    group_free(group);
}

/* ---- room and copies ---- */

static void a_leader_refuses_commands_while_too_many_are_not_committed(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x1);
    unsigned accepted = 0;
    while (group_propose(group, N1) != 0)
        accepted++;
    assert_int_equal(accepted, group->config.entries_max / 2);
    group_heal(group);
    group_commit(group, N1);
    group_free(group);
}

static void a_follower_without_room_continues_when_it_has_room(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group->stores_nothing[N3] = true;
    group_elect(group, N1);
    for (uint32_t i = 0; i < group->config.entries_max + 4; i++)
        group_commit(group, N1);
    assert_int_equal(view(group, N3).last, group->config.entries_max);
    group->stores_nothing[N3] = false;
    group_work(group, N3);
    group_settle(group);
    assert_int_equal(view(group, N3).applied, view(group, N1).applied);
    group_free(group);
}

static void a_follower_that_needs_forgotten_entries_receives_a_copy(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, N1);
    group_separate(group, 0x4); /* n3 */
    for (uint32_t i = 0; i < 2 * group->config.entries_max; i++)
        group_commit(group, N1);
    group_heal(group);
    assert_true(group->member[N3].raft->log.start.index > group->config.entries_max);
    assert_int_equal(group->member[N3].state, group->member[N1].state);
    group_free(group);
}

/* n3 has reported entries that a late copy does not contain. */
static void a_copy_does_not_remove_later_entries(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group->lazy = 10;
    group_elect(group, N1);
    uint64_t index = group_commit(group, N1);
    group_commit(group, N1);
    group_crash(group, N3);
    group_start(group, N3); /* its log remains, but it does not know the commit index */
    struct raft_start start = raft_log_start_at(&group->member[N1].raft->log, group_block(group, N1), index);
    struct raft_record record = raft_start_record(&start);
    assert_true(raft_install(group->member[N3].raft, group_block(group, N3), &record));
    assert_int_equal(view(group, N3).applied, index);
    assert_int_equal(view(group, N3).log_digest, view(group, N1).log_digest);
    assert_false(raft_install(group->member[N3].raft, group_block(group, N3), &record));
    group_free(group);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_entry_is_committed_when_a_majority_has_it_on_disk),
        cmocka_unit_test(an_entry_of_an_earlier_term_is_not_committed_by_counting_copies),
        cmocka_unit_test(a_deposed_leader_does_not_commit_its_own_entries),
        cmocka_unit_test(entries_that_a_power_loss_removed_are_sent_again),
        cmocka_unit_test(a_replaced_entry_no_longer_counts_as_written),
        cmocka_unit_test(a_leader_refuses_commands_while_too_many_are_not_committed),
        cmocka_unit_test(a_follower_without_room_continues_when_it_has_room),
        cmocka_unit_test(a_follower_that_needs_forgotten_entries_receives_a_copy),
        cmocka_unit_test(a_copy_does_not_remove_later_entries),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
