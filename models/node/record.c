#include "models/node/record.h"

#include <stddef.h>
#include <string.h>

#include "models/base/digest.h"

#define RECORD_COVERED_FROM offsetof(struct record, sequence)
/* No node writes higher numbers, so a record with one is damaged. */
#define RECORD_COUNTER_MAX COUNTER_MASK

static uint32_t record_checksum(const struct record *record)
{
    return digest_checksum((const uint8_t *)record + RECORD_COVERED_FROM, record->length - RECORD_COVERED_FROM);
}

/* A record without a second half is short. Otherwise one whose second half is lost would look complete. */
static uint32_t record_length(const struct record *record)
{
    switch (record->kind) {
    case RECORD_MESSAGE:
    case RECORD_FAILURE:
    case RECORD_VIEW:
    case RECORD_RAFT_START:
    case RECORD_SENDERS:
    case RECORD_CONSUMER:
        return RECORD_MESSAGE_BYTES;
    case RECORD_RAFT_ENTRY:
        return (record->flags & RECORD_TERM) != 0 ? RECORD_SETTLE_BYTES : RECORD_MESSAGE_BYTES;
    case RECORD_SETTLE:
    case RECORD_RAFT_VOTE:
    case RECORD_PRODUCER:
        return RECORD_SETTLE_BYTES;
    default:
        return 0;
    }
}

void record_seal(struct record *record)
{
    record->length = record_length(record);
    CHECK(record->length != 0);
    CHECK(record->sequence != 0 && record->sequence < RECORD_COUNTER_MAX);
    record->checksum = record_checksum(record);
}

bool record_read(const struct disk_view *disk, uint64_t position, struct record *ret_record)
{
    struct record record = {0};
    CHECK(position >= disk->start && position <= disk->end);
    const uint8_t *bytes = disk->bytes + (position - disk->start);
    uint64_t room = disk->end - position;
    if (room < RECORD_SETTLE_BYTES)
        return false;
    memcpy(&record, bytes, RECORD_SETTLE_BYTES);
    if (record.length == 0 || record.length != record_length(&record) || record.length > room)
        return false;
    memcpy(&record, bytes, record.length);
    if (record.checksum != record_checksum(&record))
        return false;
    uint64_t place = record.place & COUNTER_MASK;
    if (record.sequence == 0 || record.sequence >= RECORD_COUNTER_MAX || place == 0 || place >= RECORD_COUNTER_MAX)
        return false;
    *ret_record = record;
    return true;
}
