/* The calls of speculative hosts, on node n3 of three. The test plays the two others. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/raft/raft.h"

enum { N1, N2, N3 };

static _Alignas(16) unsigned char bytes[8192];
static struct arena *const block = (struct arena *)bytes;

static void stores(struct raft *raft)
{
    struct raft_record record;
    while (raft_next_record(raft, block, &record))
        continue;
    raft_syncing(raft);
    raft_synced(raft, block);
}

/* Returns the kinds of its answers, as bits. */
static unsigned hears(struct raft *raft, uint16_t peer, struct raft_message message)
{
    unsigned kinds = 0;
    uint64_t index;
    raft_receive(raft, block, peer, &message);
    stores(raft);
    while (raft_next_applied(raft, block, &index, &message.entry))
        continue;
    while (raft_next_message(raft, block, peer, &message))
        kinds |= 1U << message.kind;
    return kinds;
}

static struct raft *started(uint16_t founder, bool lost)
{
    const struct raft_config config = {
        .node = N3, .nodes = 3, .members = 7, .entries_max = 16, .window = 4, .speculative = 1};
    memset(bytes, 0, sizeof bytes);
    arena_init(block, sizeof *block, sizeof bytes);
    struct raft *raft = raft_at(block, raft_init(block, &config));
    if (!lost)
        raft_found(raft, founder);
    raft_recovered(raft, lost);
    raft_connected(raft, N1);
    raft_connected(raft, N2);
    stores(raft);
    return raft;
}

/* Entries 1 to 3 of n1, of which the first is committed. */
static struct raft *with_three_entries(void)
{
    struct raft *raft = started(N1, false);
    for (uint64_t index = 0; index < 3; index++)
        hears(raft, N1,
              (struct raft_message){.kind = RAFT_ENTRY,
                                    .flags = RAFT_QUESTION,
                                    .term = 1,
                                    .index = index,
                                    .entry_term = index > 0,
                                    .commit = 1,
                                    .entry = {.term = 1, .kind = RAFT_ENTRY_COMMAND, .command = {101 + index}}});
    assert_int_equal(raft_last(raft), 3);
    return raft;
}

static void undoes_the_last_two(struct raft *raft)
{
    struct raft_entry entry = {0};
    uint64_t index = 0;
    for (uint64_t expected = 3; expected > 1; expected--) {
        assert_true(raft_must_undo(raft) && raft_next_undone(raft, block, &index, &entry));
        assert_int_equal(index, expected);
        assert_int_equal(entry.command[0], 100 + expected);
    }
    assert_false(raft_next_undone(raft, block, &index, &entry));
    assert_false(raft_must_undo(raft));
}

static bool votes(struct raft *raft, uint64_t term, uint64_t last)
{
    struct raft_message request = {.kind = RAFT_VOTE, .term = term, .index = last, .entry_term = 1};
    return (hears(raft, N2, request) >> RAFT_VOTED & 1) != 0;
}

static bool may_stand(struct raft *raft)
{
    bool anew;
    return raft_wants_timer(raft, &anew);
}

static void the_first_term_belongs_to_the_founder(void **state)
{
    (void)state;
    assert_int_equal(raft_view(started(N3, false), block).role, RAFT_LEADER);
    struct raft *raft = started(N1, false);
    assert_false(votes(raft, 1, 5));
    assert_true(votes(raft, 2, 5));
}

static void replaced_entries_are_undone_from_the_end(void **state)
{
    (void)state;
    struct raft *raft = with_three_entries();
    const struct raft_message first = {.kind = RAFT_ENTRY,
                                       .flags = RAFT_QUESTION,
                                       .term = 2,
                                       .index = 1,
                                       .entry_term = 1,
                                       .entry = {.term = 2, .kind = RAFT_ENTRY_TERM}};
    assert_int_equal(hears(raft, N2, first) >> RAFT_APPENDED & 1, 0);
    undoes_the_last_two(raft);
    assert_int_equal(raft_last(raft), 1);
}

static void a_node_cannot_stand_with_half_a_copy(void **state)
{
    (void)state;
    for (int complete = 0; complete < 2; complete++) {
        struct raft *raft = with_three_entries();
        assert_false(raft_accept_copy(raft, block, 2, 1));
        assert_true(raft_accept_copy(raft, block, 40, 1));
        undoes_the_last_two(raft);
        if (complete)
            raft_finish_copy(raft, block, 45, 1);
        stores(raft);
        raft_disconnected(raft, N1);
        assert_int_equal(may_stand(raft), complete);
        assert_int_equal(raft_applied(raft), complete ? 45 : 0);
    }
}

static void a_node_without_its_disk_votes_after_the_roll_call_for_the_newest_log(void **state)
{
    (void)state;
    struct raft *raft = started(N1, true);
    struct raft_message present = {.kind = RAFT_TERM, .flags = RAFT_PRESENT, .term = 2, .index = 4, .entry_term = 1};
    hears(raft, N2, present);
    assert_false(votes(raft, 3, 9));
    present.term = 5;
    present.index = 9;
    hears(raft, N1, present);
    assert_false(votes(raft, 5, 9));
    assert_false(votes(raft, 6, 8));
    assert_true(votes(raft, 7, 9));
    assert_false(may_stand(raft));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_first_term_belongs_to_the_founder),
        cmocka_unit_test(replaced_entries_are_undone_from_the_end),
        cmocka_unit_test(a_node_cannot_stand_with_half_a_copy),
        cmocka_unit_test(a_node_without_its_disk_votes_after_the_roll_call_for_the_newest_log),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
