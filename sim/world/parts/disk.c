/* A disk: one append-only log, with the part that reached the disk and the part that is still in the operating system's
 * memory.
 *
 * A write reaches the disk when an fsync completes; at most one fsync is in flight. A process crash loses nothing that
 * was written. A power loss keeps the synced part, some whole records after it, and perhaps a torn piece of the next
 * one. Records are written in order, so a prefix of the log survives. The torn record may have its full length but not
 * its data (TORN_ZEROED), because file systems may store a file's new length before its contents (Pillai et al., "All
 * File Systems Are Not Created Equal", OSDI 2014). A crash never reorders records or loses synced data. Only
 * disk_damage.c changes synced data.
 *
 * An fsync with OUTPUT_VIEWS saves only views. If a power loss takes a record before such views, they move up behind
 * the surviving prefix, with new sequence numbers.
 *
 * Whole records end at `whole`. A node that mistakes torn bytes for records and writes behind them is faulty, and the
 * monitor reports it. The disk then no longer counts the records behind the gap as whole.
 *
 * After a power loss, the surviving bytes are on the disk. After a crash of the process, they can still be in the
 * memory of the operating system, so a later power loss can take them. The fsync in flight is forgotten. A crash may
 * also destroy the disk; an empty one replaces it.
 *
 * Nodes trim the beginning of the log. The remaining bytes are moved only when they are fewer than the trimmed ones, so
 * trimming costs amortised constant time per byte written. */
#include <stddef.h>
#include <string.h>

#include "models/base/block_size_cap.h"
#include "models/base/check.h"
#include "models/base/digest.h"
#include "models/base/host_reuse.h"
#include "sim/world/blocks.h"

static uint8_t *disk_at(struct disk *disk, uint64_t position)
{
    CHECK(position >= disk->start && position <= disk->end);
    return disk->bytes + disk->offset + (position - disk->start);
}

void part_disk_view(const void *disk_block, struct disk_view *ret_view)
{
    const struct disk *disk = disk_block;
    *ret_view = (struct disk_view){
        .bytes = disk->bytes + disk->offset,
        .start = disk->start,
        .end = disk->end,
        .synced = disk->damage.exposed || disk->synced < disk->whole ? disk->synced : disk->whole,
        .discarded = disk->damage.discarded,
    };
}

uint64_t disk_used_bytes(const struct disk *disk)
{
    if (disk->end == 0 && !disk->damage.exposed && !disk->damage.discarded)
        return 0;
    return sizeof *disk + disk->offset + (disk->end - disk->start);
}

uint64_t disk_record(const struct disk *disk, uint64_t position, struct record *ret_record)
{
    CHECK(position >= disk->start && position < disk->end);
    uint64_t length = disk->end - position;
    const uint8_t *bytes = disk->bytes + disk->offset + (position - disk->start);
    if (position < disk->whole) {
        uint32_t stored;
        memcpy(&stored, bytes, sizeof stored);
        CHECK(stored <= length);
        length = stored;
    } else if (length > sizeof *ret_record) {
        length = sizeof *ret_record;
    }
    CHECK(length > 0 && length <= sizeof *ret_record);
    memset(ret_record, 0, sizeof *ret_record);
    memcpy(ret_record, bytes, length);
    return length;
}

/* The end of the record at `position`; all records before disk->whole are whole. */
static uint64_t disk_after(const struct disk *disk, uint64_t position)
{
    struct record record;
    return position + disk_record(disk, position, &record);
}

uint32_t disk_unsynced_records(const struct disk *disk)
{
    uint32_t count = 0;
    for (uint64_t at = disk->synced; at < disk->whole; at = disk_after(disk, at))
        count++;
    return count;
}

bool disk_append(const struct world_shape *shape, struct disk *disk, uint32_t node, const struct record *record,
                 struct part_effects *effects)
{
    CHECK(record->length == RECORD_SETTLE_BYTES || record->length == RECORD_MESSAGE_BYTES);
    uint64_t used = sizeof *disk + disk->offset + (disk->end - disk->start);
    if (used + record->length > shape->disk_bytes)
        return false;
    block_will_use(used + record->length);
    uint8_t *end = disk->bytes + disk->offset + (disk->end - disk->start);
    if (record->length == RECORD_SETTLE_BYTES) /* constant lengths need neither a call nor a loop */
        memcpy(end, record, RECORD_SETTLE_BYTES);
    else
        memcpy(end, record, RECORD_MESSAGE_BYTES);
    if (disk->whole == disk->end)
        disk->whole += record->length;
    disk->end += record->length;

    struct pending *pending = effect_pending(effects, PENDING_APPEND);
    pending->actor = (uint16_t)node;
    pending->value = record->length + (record_has_message(record) ? record->message.size_bytes : 0u);
    return true;
}

void disk_fsync(struct disk *disk, uint32_t node, uint8_t flags, struct part_effects *effects)
{
    CHECK(disk->fsync == 0 && disk->end > 0);
    disk->fsync = disk->end;
    disk->views_only = (flags & OUTPUT_VIEWS) != 0;
    effect_pending(effects, PENDING_SYNCED)->actor = (uint16_t)node;
}

/* Reports the synced position to the monitor, if the scenario has power losses. */
void disk_report_synced(const struct world_shape *shape, uint32_t node, uint64_t position, struct part_effects *effects)
{
    if (!shape->oracle.tracks_log)
        return;
    struct observation *seen = &effect_input(effects, shape_part_monitor(shape), PART_MONITOR_OBSERVE)->u.observation;
    seen->kind = OBSERVE_SYNCED;
    seen->actor = (uint16_t)node;
    seen->position = position;
}

static void disk_keep_views(struct disk *disk, uint64_t position)
{
    position = position < disk->whole ? position : disk->whole;
    disk->views = (position > disk->synced ? position : 0) & (UINT64_MAX >> 8);
}

uint64_t disk_complete(struct disk *disk)
{
    uint64_t position = disk->fsync;
    CHECK(position > 0 && position <= disk->end);
    disk->fsync = 0;
    if (position > disk->synced && !disk->views_only)
        disk->synced = position;
    disk_keep_views(disk, position);
    disk->views_only = 0;
    return position;
}

/* Cuts the log off at `position`, for good and without an fsync. */
static void disk_end_at(struct disk *disk, uint64_t position)
{
    memset(disk_at(disk, position), 0, disk->end - position);
    disk->end = position;
    if (disk->whole > position)
        disk->whole = position;
    if (disk->synced > position)
        disk->synced = position;
    disk_keep_views(disk, disk->views);
    if (disk->start == disk->end)
        disk->offset = 0;
}

/* Extends a range of zeros by `more` bytes. Now and then it clears the whole range, which returns its memory. */
static void zeros_extend(uint8_t *zeros, uint64_t bytes, uint64_t more)
{
    uint64_t from = (bytes + more) / HOST_RELEASE_BYTES > bytes / HOST_RELEASE_BYTES ? 0 : bytes;
    host_clear(zeros + from, bytes + more - from);
}

/* In pieces, so that a long log is never in memory twice. */
static void disk_move_to_front(struct disk *disk, uint64_t bytes)
{
    for (uint64_t moved = 0, piece; moved < bytes; moved += piece) {
        piece = bytes - moved < HOST_RELEASE_BYTES ? bytes - moved : HOST_RELEASE_BYTES;
        memcpy(disk->bytes + moved, disk->bytes + disk->offset + moved, piece);
        zeros_extend(disk->bytes + disk->offset, moved, piece);
    }
    disk->offset = 0;
}

static void disk_trim(struct disk *disk, uint64_t position)
{
    uint64_t gone = position - disk->start, stay = disk->end - position;
    zeros_extend(disk->bytes, disk->offset, gone);
    disk->start = position;
    disk->offset += gone;
    disk_trim_damage(disk);
    if (disk->synced < position)
        disk->synced = position;
    if (disk->whole < position)
        disk->whole = position;
    disk_keep_views(disk, disk->views);
    if (disk->offset >= stay)
        disk_move_to_front(disk, stay);
}

/* Leaves a torn piece of the record at `position`. Returns the new end of the log. */
static uint64_t disk_tear(struct disk *disk, uint64_t position, enum torn_kind torn)
{
    uint64_t after = disk_after(disk, position), half = (after - position) / 2;
    if (torn == TORN_NOTHING)
        return position;
    static const uint8_t zeros[RECORD_MESSAGE_BYTES]; /* a record that ends with them would stay whole */
    if (torn == TORN_SHORT || memcmp(disk_at(disk, position + half), zeros, half) == 0)
        return position + half;
    memset(disk_at(disk, position + half), 0, after - position - half);
    return after;
}

/* Moves the safe views from behind `lost` to this position, and returns their number. */
static uint64_t disk_detach_views(struct disk *disk, uint64_t lost)
{
    struct record record;
    uint64_t count = 0, sequence = 0;
    for (uint64_t at = lost; at < disk->views;) {
        at += disk_record(disk, at, &record);
        sequence = sequence != 0 ? sequence : record.sequence;
        if (record.kind != RECORD_VIEW)
            continue;
        record.flags |= RECORD_DETACHED;
        record.sequence = sequence + count;
        record.checksum = digest_checksum(&record.sequence, record.length - offsetof(struct record, sequence));
        memcpy(disk_at(disk, lost + count++ * RECORD_MESSAGE_BYTES), &record, RECORD_MESSAGE_BYTES);
    }
    return count;
}

/* Returns the number of detached views. */
static uint64_t disk_lose_power(struct disk *disk, const struct part_input *in)
{
    uint64_t whole = disk->synced < disk->whole ? disk->synced : disk->whole, end = disk->synced;
    for (uint64_t kept = in->value; kept > 0 && end < disk->whole; kept--)
        whole = end = disk_after(disk, end);
    struct record next;
    while (end < disk->views && disk_record(disk, end, &next) > 0 && next.kind == RECORD_VIEW)
        whole = end += next.length;
    uint64_t detached = disk_detach_views(disk, end);
    if (detached > 0)
        whole = end += detached * RECORD_MESSAGE_BYTES;
    else if (end < disk->whole)
        end = disk_tear(disk, end, (enum torn_kind)in->torn);
    disk->views = 0;
    disk_end_at(disk, end);
    disk->whole = whole;
    disk->synced = end;
    return detached;
}

static void disk_crash(const struct part_context *context, struct disk *disk, const struct part_input *in,
                       struct part_effects *effects)
{
    uint64_t detached = 0;
    if (in->torn == TORN_WIPED)
        memset(disk, 0, disk_used_bytes(disk));
    else if (in->flags && !disk->damage.exposed)
        detached = disk_lose_power(disk, in);
    disk_expose_damage(disk);
    disk->fsync = disk->views_only = 0;
    detached = disk->damage.exposed ? 0 : detached;

    struct observation *seen =
        &effect_input(effects, shape_part_monitor(context->shape), PART_MONITOR_OBSERVE)->u.observation;
    seen->kind = OBSERVE_CRASHED;
    seen->actor = (uint16_t)(in->part - shape_part_disk(context->shape, 0));
    seen->value = in->flags;
    seen->position = disk->damage.exposed ? 0 : disk->whole - detached * RECORD_MESSAGE_BYTES;
    seen->tag = (in->torn == TORN_WIPED ? CRASH_WIPED : 0U) | (disk->damage.exposed ? CRASH_DAMAGED : 0U) |
                (in->end ? CRASH_EXITED : 0U) | detached << CRASH_DETACHED_SHIFT;
}

static void disk_discard(struct disk *disk)
{
    memset(disk, 0, disk_used_bytes(disk));
    disk->damage.discarded = 1;
}

void disk_step(const struct part_context *context, struct disk *disk, const struct part_input *in,
               struct part_effects *effects)
{
    uint32_t node = in->part - shape_part_disk(context->shape, 0);
    switch ((enum part_input_kind)in->kind) {
    case PART_DISK_APPEND:
        if (!disk_append(context->shape, disk, node, &in->u.record, effects))
            effects->truncated = BOUND_DISK;
        return;
    case PART_DISK_FSYNC:
        disk_fsync(disk, node, in->flags, effects);
        return;
    case PART_DISK_TRUNCATE:
        if (in->flags)
            disk_discard(disk);
        else
            disk_end_at(disk, in->value);
        return;
    case PART_DISK_CORRUPT:
        disk_corrupt(context->shape, disk, in, effects);
        return;
    case PART_DISK_TRIM:
        disk_trim(disk, in->value);
        disk_report_synced(context->shape, node, disk->synced, effects);
        return;
    case PART_DISK_COMPLETE:
        effect_input(effects, node, PART_ACTOR_SYNCED)->value = disk_complete(disk);
        disk_report_synced(context->shape, node, disk->synced, effects);
        return;
    case PART_DISK_CRASH:
        disk_crash(context, disk, in, effects);
        return;
    default:
        check_failed(__FILE__, __LINE__, "an input for a disk");
    }
}
