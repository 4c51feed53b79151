/* Recovery: rebuilds the queues from the log, a limited number of records in each step.
 *
 *   SCAN     reads the records from the start of the log. Each one goes to the replication of its queue
 *   SEARCH   a record behind the synced part is unreadable: too short, with a wrong checksum, or out of sequence. If
 *            no valid record with a later sequence number follows, the last write was torn, and the log is cut there.
 *            (Records are written in order, so only the last one can be torn; cf. SQLite's wal.c, where frames behind a
 *            bad checksum never count.)
 *   REBUILD  the messages of each queue are reported, and its replication starts
 *
 * The log is damaged if its readable records end before disk_view.synced, or if SEARCH finds a later one. All queues
 * share the log, so an unreadable record can have been a vote or a message of any of them. The earlier records are no
 * valid state either, because a trim relies on later ones. So REBUILD drops all that SCAN has read, and the node starts
 * as after the loss of its disk (disk_faults.h). It discards the log last: after a crash in between, it finds the
 * damage again, and no report is missing.
 *
 * All lengths are multiples of 32 bytes, so SEARCH tries every 32nd byte. */
#include "models/broker/kafka/topics.h"
#include "models/broker/session.h"

#define RECORD_STEP_BYTES RECORD_SETTLE_BYTES

static void recover_end(struct step *step, enum node_phase phase, enum refuse_reason reason)
{
    broker_of(step->node)->phase = (uint8_t)phase;
    broker_of(step->node)->search = 0;
    struct broker_output *output = step_output(step, OUTPUT_OBSERVE);
    output->u.observation.kind = OBSERVE_RECOVERY_DONE;
    output->u.observation.position = step->node->log.end;
    output->u.observation.value = reason;
}

static void recover_damaged(struct node *node)
{
    struct log *log = &node->log;
    mark_hit(&node->marks, MARK_DAMAGE_FOUND);
    broker_of(node)->damaged = 1;
    broker_of(node)->search = 0;
    broker_of(node)->phase = PHASE_REBUILD;
    log->start = log->end = log->asked = log->synced = log->moved = log->next_sequence = 0;
    log->origin = ORIGIN_REPLACED;
}

/* ---- scan ---- */

static enum refuse_reason recover_record(struct node *node, struct record *record)
{
    origin_read(&node->log.origin, node->log.end, record);
    node->log.end += record->length;
    node->log.next_sequence = record->sequence + 1;
    if (record->queue < node->queues && record->place >> COUNTER_BITS != generation_of(&node->pool, record->queue))
        return REFUSE_NOTHING;
    record->place &= COUNTER_MASK;
    return replication_recover(node, record);
}

static void recover_scan(struct step *step)
{
    struct node *node = step->node;
    const struct disk_view *disk = step->in->disk;
    while (node->log.end < disk->end && step_afford(step, 0)) {
        struct record record;
        uint64_t expected = node->log.next_sequence; /* 0: any, because this is the first record */
        if (!record_read(disk, node->log.end, &record) || (expected != 0 && record.sequence != expected)) {
            broker_of(node)->phase = PHASE_SEARCH;
            broker_of(node)->search = node->log.end;
            break;
        }
        enum refuse_reason reason = recover_record(node, &record);
        if (reason != REFUSE_NOTHING) {
            recover_end(step, PHASE_REFUSED, reason);
            return;
        }
    }
    if (node->log.end == disk->end)
        broker_of(node)->phase = PHASE_REBUILD;
    if (broker_of(node)->phase != PHASE_SCAN && node->log.end < disk->synced)
        recover_damaged(node);
}

/* ---- search ---- */

static void recover_search(struct step *step)
{
    struct node *node = step->node;
    const struct disk_view *disk = step->in->disk;
    while (broker_of(node)->search < disk->end && step_afford(step, 0)) {
        struct record record;
        if (record_read(disk, broker_of(node)->search, &record) && record.sequence >= node->log.next_sequence) {
            recover_damaged(node);
            return;
        }
        uint64_t left = disk->end - broker_of(node)->search;
        broker_of(node)->search += left < RECORD_STEP_BYTES ? left : RECORD_STEP_BYTES;
    }
    if (broker_of(node)->search < disk->end)
        return;
    mark_hit(&node->marks, MARK_TORN_RECORD_CUT);
    step_output(step, OUTPUT_TRUNCATE)->position = node->log.end;
    broker_of(node)->search = 0;
    broker_of(node)->phase = PHASE_REBUILD;
}

/* ---- rebuild ---- */

/* False: this step can do no more. */
static bool recover_drop_messages(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct entry_ref ref;
    for (uint64_t place; omap_ceiling(&node->pool.arena, &queue_at(node, queue)->index, 0, &place, &ref.at);) {
        if (!step_afford(step, 0))
            return false;
        queue_remove(&node->pool, queue_at(node, queue), ref);
        log_forget(node, ref);
    }
    return true;
}

/* False: this step can do no more. */
static bool recover_rebuild_queue(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    uint64_t *place = &broker_of(node)->search;
    struct entry_ref ref;
    if (!queue_exists(node, queue))
        return true;
    bool damaged = broker_of(node)->damaged;
    if (damaged && (!recover_drop_messages(step, queue) || !step_afford(step, 3)))
        return false;
    if (damaged)
        replication_discard(step, queue);
    for (; omap_ceiling(&node->pool.arena, &queue_at(node, queue)->index, *place, place, &ref.at); ++*place) {
        if (entry_at(&node->pool, ref)->state == ENTRY_GONE)
            continue;
        if (!step_afford(step, 2))
            return false;
        step_observe(step, OBSERVE_RECOVERED, entry_at(&node->pool, ref));
        step_touch(step, queue);
    }
    *place = 0;
    if (node->first_boot)
        session_at(node, queue)->count = COUNT_KNOWN;
    replication_recovered(node, queue, node->first_boot);
    if (damaged || step->in->disk->discarded)
        replication_repair(node, queue);
    return true;
}

static void recover_rebuild(struct step *step)
{
    struct node *node = step->node;
    struct log *log = &node->log;
    uint16_t *queue = &broker_of(node)->turn;
    for (; *queue < node->queues; ++*queue)
        if (!recover_rebuild_queue(step, *queue))
            return;
    for (uint16_t each = 0; each < node->queues && !node->first_boot; each++)
        leadership_at(node, each)->had_leader |= session_at(node, each)->unavailable == UNAVAILABLE_NO_RESPONDERS;
    *queue = node->first_boot = 0;
    if (broker_of(node)->damaged) {
        broker_of(node)->damaged = 0;
        step_output(step, OUTPUT_TRUNCATE)->flags = OUTPUT_DAMAGED;
        step_output(step, OUTPUT_OBSERVE)->u.observation.kind = OBSERVE_DAMAGE_FOUND;
    }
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
    if (broker_of(node)->phase == PHASE_SCAN)
        recover_scan(step);
    if (broker_of(node)->phase == PHASE_SEARCH)
        recover_search(step);
    if (broker_of(node)->phase == PHASE_REBUILD)
        recover_rebuild(step);
}

void recv_boot(struct step *step)
{
    struct node *node = step->node;
    struct log *log = &node->log;
    CHECK(broker_of(node)->phase == PHASE_DOWN && step->in->disk != NULL);
    CHECK(step->in->disk->end >= step->in->disk->start);
    broker_of(node)->phase = PHASE_SCAN;
    node->first_boot = (step->in->flags & INPUT_FIRST_BOOT) != 0;
    if (!node->first_boot && node->clustered && node->queues > 1)
        log->origin = ORIGIN_REPLACED; /* until it finds a record */
    if (node_has_topics(node))
        topics_of(node)->crashes = (uint32_t)step->in->value;
    log->start = log->end = log->asked = log->synced = step->in->disk->start;
    recover_continue(step);
}
