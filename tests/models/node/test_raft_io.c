/* Messages and records of Raft as frames and records of a node, and back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/node/raft_io.h"
#include "models/node/record.h"

static struct raft_entry command(uint64_t term)
{
    struct message message = {.producer = 3, .sequence = 7, .size_bytes = 256, .route = 1};
    struct raft_entry entry = {.term = term, .kind = RAFT_ENTRY_COMMAND};
    memcpy(entry.command, &message, sizeof message);
    return entry;
}

static void expect_same_message(const struct raft_message *message)
{
    struct frame frame;
    struct raft_message again;
    raft_frame_write(message, 5, &frame);
    assert_int_equal(frame.queue, 5);
    raft_frame_read(&frame, &again);
    assert_memory_equal(&again, message, sizeof again);
}

static void a_message_survives_as_a_frame(void **state)
{
    (void)state;
    const struct raft_message messages[] = {
        {.kind = RAFT_TERM, .term = 9},
        {.kind = RAFT_VOTE, .flags = RAFT_TRANSFER, .term = 9, .index = 40, .entry_term = 7},
        {.kind = RAFT_ENTRY, .term = 9, .index = 40, .entry_term = 7, .commit = 38, .entry = command(8)},
        {.kind = RAFT_ENTRY, .term = 9, .index = 2, .entry_term = 1, .commit = 5000, .entry = command(1)},
        {.kind = RAFT_ENTRY, .term = 9, .entry = {.term = 9, .kind = RAFT_ENTRY_MEMBERS, .command = {7, 8}}},
        {.kind = RAFT_MISMATCH, .flags = RAFT_LOST, .term = 9, .index = 40, .entry_term = 7, .commit = 12},
        {.kind = RAFT_TAKE_OVER, .term = 9},
    };
    for (size_t i = 0; i < sizeof messages / sizeof *messages; i++)
        expect_same_message(&messages[i]);
}

static void only_frames_with_a_command_carry_a_message(void **state)
{
    (void)state;
    struct raft_message line = {.kind = RAFT_ENTRY, .term = 1, .entry = command(1)};
    struct raft_message first = {.kind = RAFT_ENTRY, .term = 1, .entry = {.term = 1, .kind = RAFT_ENTRY_TERM}};
    struct frame frame;
    raft_frame_write(&line, 0, &frame);
    assert_true(frame_has_message(&frame));
    assert_int_equal(frame.message.sequence, 7);
    raft_frame_write(&first, 0, &frame);
    assert_false(frame_has_message(&frame));
}

static const struct raft_record records[] = {
    {.kind = RAFT_RECORD_VOTE},
    {.kind = RAFT_RECORD_VOTE, .term = 4, .voted = 3, .lost = 1},
    {.kind = RAFT_RECORD_ENTRY, .index = 1, .entry = {.term = 4, .kind = RAFT_ENTRY_TERM}},
    {.kind = RAFT_RECORD_ENTRY, .index = 2, .entry = {.term = 4, .kind = RAFT_ENTRY_COMMAND, .command = {1, 2, 3, 4}}},
    {.kind = RAFT_RECORD_START, .entry = {.command = {7, 0, 0}}},
    {.kind = RAFT_RECORD_START, .index = 9, .term = 4, .entry = {.command = {7, 0, 99}}},
};
#define RECORDS (sizeof records / sizeof *records)

static void a_record_survives_in_a_log(void **state)
{
    (void)state;
    for (size_t i = 0; i < RECORDS; i++) {
        struct record record, found;
        struct raft_record again;
        raft_record_write(&records[i], 5, &record);
        record.sequence = 1;
        record_seal(&record);
        struct disk_view disk = {.bytes = (const uint8_t *)&record, .end = record.length};
        assert_true(record_read(&disk, 0, &found));
        assert_int_equal(found.queue, 5);
        raft_record_read(&found, &again);
        assert_memory_equal(&again, &records[i], sizeof again);
    }
}

/* A file can have its full length before its data are on the disk. */
static void a_record_without_its_second_half_is_damaged(void **state)
{
    (void)state;
    for (size_t i = 0; i < RECORDS; i++) {
        struct record record, found;
        raft_record_write(&records[i], 0, &record);
        record.sequence = 1;
        record_seal(&record);
        memset((uint8_t *)&record + record.length / 2, 0, record.length / 2);
        struct disk_view disk = {.bytes = (const uint8_t *)&record, .end = record.length};
        assert_false(record_read(&disk, 0, &found));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_survives_as_a_frame),
        cmocka_unit_test(only_frames_with_a_command_carry_a_message),
        cmocka_unit_test(a_record_survives_in_a_log),
        cmocka_unit_test(a_record_without_its_second_half_is_damaged),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
