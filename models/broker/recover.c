/* Recovery: rebuilds the queues from the log, a limited number of records in each step.
 *
 *   SCAN     reads the records from the start of the log. A message enters the map of its queue by place. A second
 *            record with the same place was moved, and the later one counts. A settlement removes its message
 *   SEARCH   a record is damaged: too short, with a wrong checksum, or out of sequence. If a valid record with a later
 *            sequence number follows, the damage is inside the log, and serving would lose messages silently, so the
 *            node refuses to start. Otherwise the last write was torn, and the log is cut there. (Records are written
 *            in order, so only the last one can be torn; cf. SQLite's wal.c, where frames behind a bad checksum never
 *            count.)
 *   REBUILD  the messages of each queue become its list, in the order of their places. Those of a replicated queue stay
 *            in the map of the replica until this node leads the queue
 *
 * All lengths are multiples of 32 bytes, so SEARCH tries every 32nd byte. Sequence numbers and places continue from the
 * highest ones in the log, including those of settled messages, so they are unique within a log.
 *
 * The newest VIEW of a replicated queue contains the promise, the view and the position of this node at that time. The
 * numbered records behind it continue the position. */
#include "models/broker/broker_core.h"

#define RECORD_STEP_BYTES RECORD_SETTLE_BYTES

static void recover_end(struct step *step, enum node_phase phase, enum refuse_reason reason)
{
    step->node->phase = (uint8_t)phase;
    step->node->search = 0;
    struct broker_output *output = step_output(step, OUTPUT_OBSERVE);
    output->u.observation.kind = OBSERVE_RECOVERY_DONE;
    output->u.observation.position = step->node->log.end;
    output->u.observation.value = reason;
}

/* ---- scan ---- */

static void recover_settle(struct node *node, uint16_t index, uint64_t place)
{
    struct entry_ref ref = {omap_remove(&node->arena, &queue_at(node, index)->returned, place)};
    if (ref.at == 0)
        return; /* the record of its message was trimmed before */
    if (queue_is_passive(node, index))
        omap_remove(&node->arena, &replica_at(node, index)->index, place);
    log_unlink(node, ref);
    entry_free(node, ref);
}

static void recover_view(struct node *node, const struct record *record)
{
    struct replica *replica = replica_at(node, record->queue);
    replica->view = record->view;
    replica->promised = record->place;
    replica->voted = (uint16_t)record->index;
    replica->unplaced = (record->flags & RECORD_COPYING) != 0;
    replica->lost = (record->flags & RECORD_LOST) != 0;
    log_view_written(node, record->queue);
}

static void recover_failure(struct node *node, const struct record *record)
{
    struct entry_ref ref = {omap_get(&node->arena, &queue_at(node, record->queue)->returned, record->place)};
    mark_if(&node->marks, MARK_FAILURE_RECOVERED, ref.at != 0);
    if (ref.at != 0) /* otherwise, the record of its message was trimmed before */
        failures_set(node, entry_at(node, ref), record->message.failures);
}

/* Continues the position of the replica. The record has the low half of the number. */
static void recover_operation(struct node *node, const struct record *record)
{
    uint64_t *index = &replica_at(node, record->queue)->view.data_index;
    *index += (uint32_t)(record->index - *index);
}

/* Whether this configuration can have written the record. */
static bool recover_believes(const struct node *node, const struct record *record)
{
    if (record->queue >= node->queues)
        return false;
    if (record->kind == RECORD_VIEW)
        return queue_is_passive(node, record->queue) && record->index <= node->nodes;
    return queue_at(node, record->queue)->durable &&
           (!(record->flags & RECORD_OPERATION) || queue_is_passive(node, record->queue));
}

/* False: the memory is full. */
static bool recover_message(struct node *node, const struct record *record)
{
    struct queue *queue = queue_at(node, record->queue);
    struct entry_ref ref = {omap_get(&node->arena, &queue->returned, record->place)};
    if (ref.at != 0) {
        log_unlink(node, ref);
        mark_hit(&node->marks, MARK_MOVED_RECORD_RECOVERED);
        node->log.moved = node->log.end;
    } else {
        if (!node_has_room(node)) {
            node->full = 1;
            return false;
        }
        ref = queue_enter(node, record->queue, content_new(node, &record->message), record->place);
        bool put = omap_put(&node->arena, &queue->returned, record->place, ref.at);
        CHECK(put);
    }
    struct entry *entry = entry_at(node, ref);
    entry->state = ENTRY_RETURNED;
    entry->record = node->log.end & COUNTER_MASK;
    entry->redelivered = 1;
    failures_set(node, entry, record->message.failures);
    log_link(node, ref);
    return true;
}

static enum refuse_reason recover_record(struct node *node, const struct record *record)
{
    if (!recover_believes(node, record))
        return REFUSE_CORRUPT;
    struct queue *queue = queue_at(node, record->queue);
    node->log.end += record->length;
    node->log.next_sequence = record->sequence + 1;
    if (record->kind == RECORD_VIEW) {
        recover_view(node, record);
        return REFUSE_NOTHING;
    }
    if (record->flags & RECORD_OPERATION)
        recover_operation(node, record);
    if (queue->next_place <= record->place && !queue_is_passive(node, record->queue))
        queue->next_place = record->place + 1;
    if (record->kind == RECORD_SETTLE)
        recover_settle(node, record->queue, record->place);
    else if (record->kind == RECORD_FAILURE)
        recover_failure(node, record);
    else if (!recover_message(node, record))
        return REFUSE_FULL;
    return REFUSE_NOTHING;
}

static void recover_scan(struct step *step)
{
    struct node *node = step->node;
    const struct disk_view *disk = step->in->disk;
    while (node->log.end < disk->end && step_afford(step, 0)) {
        struct record record;
        uint64_t expected = node->log.next_sequence; /* 0: any, because this is the first record */
        if (!record_read(disk, node->log.end, &record) || (expected != 0 && record.sequence != expected)) {
            node->phase = PHASE_SEARCH;
            node->search = node->log.end;
            return;
        }
        enum refuse_reason reason = recover_record(node, &record);
        if (reason != REFUSE_NOTHING) {
            recover_end(step, PHASE_REFUSED, reason);
            return;
        }
    }
    if (node->log.end == disk->end)
        node->phase = PHASE_REBUILD;
}

/* ---- search ---- */

static void recover_search(struct step *step)
{
    struct node *node = step->node;
    const struct disk_view *disk = step->in->disk;
    while (node->search < disk->end && step_afford(step, 0)) {
        struct record record;
        if (record_read(disk, node->search, &record) && record.sequence >= node->log.next_sequence) {
            recover_end(step, PHASE_REFUSED, REFUSE_CORRUPT);
            return;
        }
        uint64_t left = disk->end - node->search;
        node->search += left < RECORD_STEP_BYTES ? left : RECORD_STEP_BYTES;
    }
    if (node->search < disk->end)
        return;
    mark_hit(&node->marks, MARK_TORN_RECORD_CUT);
    step_output(step, OUTPUT_TRUNCATE)->position = node->log.end;
    node->search = 0;
    node->phase = PHASE_REBUILD;
}

/* ---- rebuild ---- */

/* False: this step can do no more. */
static bool recover_rebuild_queue(struct step *step, uint16_t index)
{
    struct node *node = step->node;
    struct queue *queue = queue_at(node, index);
    uint64_t place;
    struct entry_ref ref;
    while (omap_ceiling(&node->arena, &queue->returned, 0, &place, &ref.at)) {
        if (!step_afford(step, 1))
            return false;
        omap_remove(&node->arena, &queue->returned, place);
        if (queue_is_passive(node, index))
            entry_at(node, ref)->state = ENTRY_FOLLOWED;
        else
            queue_append(step, ref);
        step_observe(step, OBSERVE_RECOVERED, entry_at(node, ref));
    }
    return true;
}

static void recover_rebuild(struct step *step)
{
    struct node *node = step->node;
    struct log *log = &node->log;
    for (; node->search < node->queues; node->search++)
        if (!recover_rebuild_queue(step, (uint16_t)node->search))
            return;
    if (log->next_sequence == 0)
        log->next_sequence = 1;
    if (log->moved != 0)
        fsync_want_trim(step); /* the later copies may not be safe yet, and the earlier ones will be trimmed */
    recover_end(step, PHASE_SERVING, REFUSE_NOTHING);
    if (step->node->clustered)
        peers_open(peers_at(step->node), &step->out);
}

void recover_continue(struct step *step)
{
    struct node *node = step->node;
    CHECK(step->in->disk != NULL);
    if (node->phase == PHASE_SCAN)
        recover_scan(step);
    if (node->phase == PHASE_SEARCH)
        recover_search(step);
    if (node->phase == PHASE_REBUILD)
        recover_rebuild(step);
}

void recv_boot(struct step *step)
{
    struct node *node = step->node;
    struct log *log = &node->log;
    CHECK(node->phase == PHASE_DOWN && step->in->disk != NULL);
    CHECK(step->in->disk->end >= step->in->disk->start);
    node->phase = PHASE_SCAN;
    node->first_boot = (step->in->flags & INPUT_FIRST_BOOT) != 0;
    log->start = log->end = log->asked = log->synced = step->in->disk->start;
    recover_continue(step);
}
