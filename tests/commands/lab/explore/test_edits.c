/* The edits of `crashq explore`, and the comments and the layout that they keep. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "commands/lab/explore/internal.h"

static void assert_edit(const char *before, struct edit edit, const char *after)
{
    const char **texts[] = {&edit.name, &edit.variant, &edit.value, &edit.target, &edit.peer, &edit.at, &edit.length};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++)
        *texts[i] = *texts[i] != NULL ? *texts[i] : "";
    g_autofree char *problem = NULL, *edited = edit_apply(before, &edit, &problem);
    assert_string_equal(edited != NULL ? edited : problem, after);
}

static void a_new_value_keeps_the_comment_behind_it(G_GNUC_UNUSED void **state)
{
    assert_edit("# Größe\nqueues:\n    q:\n        fsync: each   # safe\n",
                (struct edit){"set", "queues.q.fsync", .value = "never"},
                "# Größe\nqueues:\n    q:\n        fsync: never   # safe\n");
}

static void a_new_key_gets_the_indent_of_its_block(G_GNUC_UNUSED void **state)
{
    assert_edit("cluster:\n    nodes: 3 # three\n\n# next\nseed: 2",
                (struct edit){"set", "cluster.detector.timeout", .value = "1s"},
                "cluster:\n    nodes: 3 # three\n    detector: {timeout: 1s}\n\n# next\nseed: 2\n");
}

static void another_replication_drops_the_keys_of_the_old_one(G_GNUC_UNUSED void **state)
{
    assert_edit("queues:\n  q:\n    ship: {every: 1s}\n    replication: passive # mine\n    fsync: never\n",
                (struct edit){"set", "queues.q.replication", .value = "quorum"},
                "queues:\n  q:\n    replication: quorum # mine\n    fsync: never\n");
    assert_edit("queues: {q: {replication: passive}}\nvariants:\n  a: {queues: {q: {confirm-after: one}}} # a\n",
                (struct edit){"set", "queues.q.replication", "a", .value = "none"},
                "queues: {q: {replication: passive}}\nvariants:\n  a: {queues: {q: {replication: none}}} # a\n");
}

static void an_added_fault_enters_each_list_of_faults(G_GNUC_UNUSED void **state)
{
    assert_edit("faults:\n- {at: 1s, kill: n2} # first\nvariants:\n  a: {faults: []}\n  b: {}\n",
                (struct edit){"strike", "kill", .target = "n1", .at = "2s"},
                "faults:\n- {at: 1s, kill: n2} # first\n- {name: kill2, at: 2s, kill: n1, restart: 3s}\nvariants:\n"
                "  a: {faults: [{name: kill2, at: 2s, kill: n1, restart: 3s}]}\n  b: {}\n");
}

static void a_fault_on_one_lane_hits_its_whole_producer(G_GNUC_UNUSED void **state)
{
    assert_edit("seed: 1\n", (struct edit){"strike", "cut", .target = "producer web.12p3", .peer = "n1", .at = "0s"},
                "seed: 1\nfaults:\n  - {name: cut1, at: 0s, cut: producer web.12 <-> n1, for: 3s}\n");
}

static void a_fault_moves_stretches_and_goes_by_its_name(G_GNUC_UNUSED void **state)
{
    const char *text =
        "faults:\n  # one\n  - at: 1s\n    kill: n1\n  # two\n  - {name: b, at: 2s, pause: n2, for: 1s}\n";
    assert_edit(text, (struct edit){"move", "kill1", .at = "4s", .length = "5s"},
                "faults:\n  # one\n  - at: 4s\n    kill: n1\n    restart: 5s\n  # two\n"
                "  - {name: b, at: 2s, pause: n2, for: 1s}\n");
    assert_edit(text, (struct edit){"delete", .name = "kill1"},
                "faults:\n  # one\n  # two\n  - {name: b, at: 2s, pause: n2, for: 1s}\n");
    assert_edit(text, (struct edit){"delete", .name = "c"}, "the scenario has no such fault");
}

static void an_anchor_stays_while_its_aliases_agree(G_GNUC_UNUSED void **state)
{
    assert_edit("faults: &f [{at: 1s, kill: n1}] # c\nvariants: {a: {faults: *f}}\n",
                (struct edit){"move", "kill1", .length = "2s"},
                "faults: &f [{at: 1s, kill: n1, restart: 2s}] # c\nvariants: {a: {faults: *f}}\n");
}

static void a_change_to_an_anchor_leaves_its_aliases_as_they_were(G_GNUC_UNUSED void **state)
{
    assert_edit("queues: {a: &q {fsync: each}, b: *q} # c\n", (struct edit){"set", "queues.a.fsync", .value = "never"},
                "queues: {a: {fsync: never}, b: {fsync: each}}\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_value_keeps_the_comment_behind_it),
        cmocka_unit_test(a_new_key_gets_the_indent_of_its_block),
        cmocka_unit_test(another_replication_drops_the_keys_of_the_old_one),
        cmocka_unit_test(an_added_fault_enters_each_list_of_faults),
        cmocka_unit_test(a_fault_on_one_lane_hits_its_whole_producer),
        cmocka_unit_test(a_fault_moves_stretches_and_goes_by_its_name),
        cmocka_unit_test(an_anchor_stays_while_its_aliases_agree),
        cmocka_unit_test(a_change_to_an_anchor_leaves_its_aliases_as_they_were),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
