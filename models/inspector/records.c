/* A node and its log: a crash or a power loss at any moment must leave a log that keeps the node's promises.
 *
 * Each record that holds a message or a ballot is needed until a later record replaces it: a moved copy, the next
 * ballot, or in a replicated queue the removal. A trim may take the record only when that later one is safe. */
#include "models/contract/quorum_entry.h"
#include "models/inspector/inside.h"

#define SPOT_NEVER UINT32_MAX
#define QUEUE_BITS 16

/* ---- acknowledgements ---- */

static bool promise_is_safe(const struct inspection *inspection, uint32_t spot)
{
    return answers_after_fsync(inspection) ? spot_is_safe(inspection, spot) : view_spot_is_safe(inspection, spot);
}

static void indexes_forget(const struct inspection *inspection, uint64_t first, uint64_t last)
{
    struct arena *arena = &inspection->inspector->arena;
    uint32_t spot;
    while (omap_ceiling(arena, &inspection->replica->unsafe, first, &first, &spot) && first <= last)
        omap_remove(arena, &inspection->replica->unsafe, first);
}

/* The record replaces those of higher indexes. So spots rise with indexes, and index_is_safe() tests only one spot. */
static void index_written(const struct inspection *inspection, uint64_t index, uint32_t spot)
{
    struct arena *arena = &inspection->inspector->arena;
    struct omap *unsafe = &inspection->replica->unsafe;
    uint64_t oldest;
    uint32_t oldest_spot;
    while (omap_ceiling(arena, unsafe, 0, &oldest, &oldest_spot) && promise_is_safe(inspection, oldest_spot))
        omap_remove(arena, unsafe, oldest);
    indexes_forget(inspection, index, UINT64_MAX);
    if (!promise_is_safe(inspection, spot))
        map_put(inspection, unsafe, index, spot);
}

bool index_is_safe(const struct inspection *inspection, uint64_t index)
{
    uint32_t spot;
    return !omap_floor(&inspection->inspector->arena, &inspection->replica->unsafe, (uint32_t)index, &index, &spot) ||
           promise_is_safe(inspection, spot);
}

/* A former leader may acknowledge its own operations early. The new leader ignores that until its term begins. */
void records_sent(const struct inspection *inspection, uint16_t peer, const struct frame *frame)
{
    if (frame->kind == FRAME_RAFT_APPENDED || (frame->kind == FRAME_SHIPPED && frame->hint == frame->term))
        JUDGE(inspection, ACK_ON_DISK, index_is_safe(inspection, frame->tag), frame->tag, peer);
}

/* ---- trims ---- */

static uint64_t needed_key(const struct inspection *inspection, uint32_t spot)
{
    return (uint64_t)spot << QUEUE_BITS | inspection->queue;
}

static void record_needs(const struct inspection *inspection, uint32_t spot, uint32_t later)
{
    if (spot != 0)
        map_put(inspection, &inspection->node->needed, needed_key(inspection, spot), later);
}

static void message_written(const struct inspection *inspection, uint64_t place, uint32_t spot)
{
    record_needs(inspection, omap_get(&inspection->inspector->arena, &inspection->replica->places, place), spot);
    record_needs(inspection, spot, SPOT_NEVER);
    map_put(inspection, &inspection->replica->places, place, spot);
}

/* Without replication, a power loss may take a removal together with its message. */
static void message_removed(const struct inspection *inspection, uint64_t place, uint32_t spot)
{
    uint32_t earlier = omap_remove(&inspection->inspector->arena, &inspection->replica->places, place);
    if (is_replicated(inspection))
        record_needs(inspection, earlier, spot);
    else
        omap_remove(&inspection->inspector->arena, &inspection->node->needed, needed_key(inspection, earlier));
}

void records_trimmed(struct inspection *inspection, uint32_t spot)
{
    struct arena *arena = &inspection->inspector->arena;
    uint64_t key;
    uint32_t later;
    while (omap_ceiling(arena, &inspection->node->needed, 0, &key, &later) && key >> QUEUE_BITS <= spot) {
        inspection_select(inspection, (uint16_t)key);
        JUDGE(inspection, TRIM_SAFE, spot_is_safe(inspection, later), (key >> QUEUE_BITS) * RECORD_SETTLE_BYTES);
        omap_remove(arena, &inspection->node->needed, key);
    }
}

/* ---- records ---- */

static bool follower_syncs(const struct inspection *inspection)
{
    return answers_after_fsync(inspection) || inspection->replica->flushed;
}

static void index_reached(const struct inspection *inspection, uint64_t index)
{
    if (index > inspection->replica->reached)
        inspection->replica->reached = index;
}

/* The mark of an orderly stop must be gone from the disk before the node acknowledges anything again. */
static void view_written(const struct inspection *inspection, const struct record *record, uint32_t spot)
{
    struct inspected_replica *replica = inspection->replica;
    bool detached = (record->flags & RECORD_DETACHED) != 0, copying = (record->flags & RECORD_COPYING) != 0;
    bool flushed = !detached && (record->flags & RECORD_FLUSHED);
    uint64_t position = position_of(record->view.data_epoch, record->view.data_index);
    if (flushed && !replica->flushed)
        JUDGE(inspection, CRASH_DOUBTED, inspection->node->stops && !replica->doubted, 0);
    if (replica->flushed && !flushed)
        index_written(inspection, 0, spot);
    replica->flushed = flushed;
    if (detached)
        return;
    bool placed = !copying && (replica->copying || (replica->last != 0 && position >> 32 != replica->last >> 32));
    if (placed && follower_syncs(inspection))
        index_written(inspection, (uint32_t)position, spot);
    replica->copying = copying;
    replica->last = position;
    index_reached(inspection, (uint32_t)position);
}

static void entry_written(const struct inspection *inspection, const struct record *record, uint32_t spot)
{
    struct inspected_replica *replica = inspection->replica;
    union quorum_entry entry = {.message = record->message};
    replica->last = position_of(record->index, record->place);
    if (replica->first_entry >> 32 != record->index)
        replica->first_entry = replica->last;
    if (answers_after_fsync(inspection))
        index_written(inspection, (uint32_t)record->place, spot);
    if (inspection->inspector->config.only_raft || !inspection->config->durable || !(record->flags & RECORD_COMMAND))
        return;
    if (entry.change.kind == QUORUM_ENTER)
        message_written(inspection, record->place, spot);
    else if (entry.change.kind == QUORUM_LEAVE)
        message_removed(inspection, entry.change.place, spot);
}

/* The entries up to the start of a Raft log are committed, so no leader needs them on this disk. */
static void start_written(const struct inspection *inspection, const struct record *record)
{
    struct raft_record start;
    raft_record_read(record, &start);
    inspection->replica->copying = start.entry.command[3] != 0;
    indexes_forget(inspection, 0, inspection->replica->copying ? UINT64_MAX : start.index);
    if (inspection->replica->copying)
        inspection->replica->last = 0;
}

static void change_written(const struct inspection *inspection, const struct record *record, uint32_t spot)
{
    if (is_raft(inspection) && (record->flags & RECORD_UNDO)) {
        indexes_forget(inspection, record->index, UINT64_MAX);
        inspection->replica->last = 0;
    } else if (is_raft(inspection) && record->kind != RECORD_MESSAGE) { /* a message can also be moved */
        JUDGE(inspection, COPY_LOGGED, inspection->replica->copying, 0);
    } else if (is_replicated(inspection) && !is_raft(inspection) && (record->flags & RECORD_OPERATION)) {
        index_reached(inspection, record->index);
        if (record->kind != RECORD_SETTLE && follower_syncs(inspection))
            index_written(inspection, record->index, spot);
    }
    /* a settled message keeps its record while the acknowledgement is in a buffer */
    bool needed = !(record->flags & RECORD_GONE) || inspection->config->ack_buffer.size != 0;
    if (record->kind == RECORD_MESSAGE && needed && inspection->config->durable)
        message_written(inspection, record->place, spot);
    else if (record->kind == RECORD_SETTLE)
        message_removed(inspection, record->place, spot);
}

void records_written(const struct inspection *inspection, const struct record *record, uint32_t spot)
{
    struct ballot *ballot = &inspection->replica->ballot;
    if (record->kind == RECORD_VIEW || record->kind == RECORD_RAFT_VOTE) {
        record_needs(inspection, ballot->last_spot, spot);
        record_needs(inspection, spot, SPOT_NEVER);
        ballot->last_spot = spot;
    }
    if (record->kind == RECORD_VIEW)
        view_written(inspection, record, spot);
    else if (record->kind == RECORD_RAFT_ENTRY && !(record->flags & RECORD_REPEATED))
        entry_written(inspection, record, spot);
    else if (record->kind == RECORD_RAFT_START)
        start_written(inspection, record);
    else if (record->kind == RECORD_MESSAGE || record->kind == RECORD_SETTLE || record->kind == RECORD_FAILURE)
        change_written(inspection, record, spot);
}

/* ---- doubts, copies and stops ---- */

void records_received(const struct inspection *inspection, const struct frame *frame)
{
    struct inspected_replica *replica = inspection->replica;
    if (frame->kind == FRAME_SHIP || frame->kind == FRAME_COPY)
        index_reached(inspection, frame->tag);
    else if (frame->kind == FRAME_RECORD && frame->term > replica->complete >> 32)
        replica->complete = position_of(frame->term, frame->view.data_index);
}

static void doubt_observed(const struct inspection *inspection, const struct observation *seen)
{
    struct inspected_replica *replica = inspection->replica;
    bool complete =
        replica->complete >> 32 > replica->ballot.term ||
        (replica->complete >> 32 == replica->ballot.term && replica->reached >= (uint32_t)replica->complete);
    if (seen->tag == 0)
        JUDGE(inspection, CRASH_DOUBTED, seen->value != 0 || replica->was_flushed, 0);
    else
        JUDGE(inspection, DOUBT_ENDS, replica->leads || complete, replica->complete, replica->reached);
    replica->doubted = seen->value != 0;
}

void records_observed(const struct inspection *inspection, const struct observation *seen)
{
    bool changes = seen->kind == OBSERVE_APPENDED || seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_DISCARDED;
    if (changes && seen->tag == 0 && is_replicated(inspection) && !is_raft(inspection))
        JUDGE(inspection, COPY_LOGGED, inspection->replica->copying, 0);
    else if (seen->kind == OBSERVE_DOUBTED)
        doubt_observed(inspection, seen);
    else if (seen->kind == OBSERVE_FLUSHED)
        inspection->node->unwritten--;
    else if (seen->kind == OBSERVE_SETTLED && seen->position == 0 && inspection->config->ack_buffer.size != 0)
        inspection->node->unwritten +=
            omap_get(&inspection->inspector->arena, &inspection->replica->places, seen->value) != 0;
}

/* The process of a node that stops can end after any step that leaves no work. */
void records_stepped(const struct inspection *inspection)
{
    const struct inspected_node *node = inspection->node;
    JUDGE(inspection, STOP_WRITES, !node->stops || node->continues || node->unwritten == 0, node->unwritten);
}
