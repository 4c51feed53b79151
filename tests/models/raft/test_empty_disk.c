/* Nodes that start with an empty disk before their group has had its first election. */
#include "group.h"

static void disks_are_lost(struct group *group, uint16_t nodes)
{
    for (uint16_t node = 0; node < group->nodes; node++)
        if (nodes >> node & 1)
            group_lose_disk(group, node);
    for (uint16_t node = 0; node < group->nodes; node++)
        if (nodes >> node & 1)
            group_start(group, node);
    group_settle(group);
}

static void any_nodes_can_lose_their_disks_before_the_first_election(void **state)
{
    (void)state;
    for (uint16_t nodes = 2; nodes <= 4; nodes++)
        for (uint32_t lost = 1; lost < 1u << nodes; lost++) {
            struct group *group = group_new(nodes, (uint16_t)((1u << nodes) - 1));
            disks_are_lost(group, (uint16_t)lost);
            group_elect(group, 0);
            uint64_t index = group_commit(group, 0);
            assert_int_equal(group_view(group, 1).applied, index);
            group_free(group);
        }
}

static void empty_nodes_never_begin_anew_while_a_node_has_entries(void **state)
{
    (void)state;
    struct group *group = group_new(3, 0x7);
    group_elect(group, 0);
    group_commit(group, 0);
    group_crash(group, 0);
    disks_are_lost(group, 0x6);
    assert_true(group_view(group, 1).lost);
    group_start(group, 0);
    group_settle(group);
    assert_true(group_view(group, 1).lost);
    assert_true(group_view(group, 2).lost);
    group_free(group);
}

/* n2 reports term 0 to n3, and receives the log of n1 afterwards. Then n1 reports term 0, too. */
static void an_old_report_of_an_empty_node_does_not_count(void **state)
{
    (void)state;
    for (int late = 0; late <= 1; late++) {
        struct group *group = group_new(3, 0x7);
        group_elect(group, 0);
        uint64_t index = group_commit(group, 0);
        group_separate(group, 0x1);
        group->held[1][2] = late;
        disks_are_lost(group, 0x6);
        group->cut[0][1] = group->cut[1][0] = false;
        group_settle(group);
        assert_int_equal(group_view(group, 1).applied, index);
        group->cut[0][2] = group->cut[2][0] = false;
        disks_are_lost(group, 0x1);
        group_heal(group);
        assert_true(group_view(group, 2).lost);
        group_free(group);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(any_nodes_can_lose_their_disks_before_the_first_election),
        cmocka_unit_test(empty_nodes_never_begin_anew_while_a_node_has_entries),
        cmocka_unit_test(an_old_report_of_an_empty_node_does_not_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
