/* The log: a record for each message that enters a durable queue, a record when it has left, one for each delivery that
 * failed and counts, and a start that follows the waiting messages.
 *
 * Records before the oldest waiting message are not needed any more: neither those of messages that are gone, nor their
 * settlements, because a settlement always follows the record of its message. The start moves in batches (slack_bytes),
 * so a trim costs almost nothing per message.
 *
 * One old message must not keep the log from shrinking. When the dead records behind it take four times the space of
 * the live ones, the oldest live records are written again at the end, with the same place; recovery uses the later
 * copy. The old copies are trimmed only after an fsync of the new ones, whatever the policy, because a power loss could
 * otherwise take a confirmed message between its two records. The newest view of each replicated queue is live, too,
 * and is written again in the same way. */
#include "models/broker/broker_core.h"

#define LOG_DEAD_PER_LIVE 4

static void log_append(struct step *step, struct record *record)
{
    struct log *log = &step->node->log;
    record->sequence = log->next_sequence++;
    record_seal(record);
    log->end += record->length;
    step_output(step, OUTPUT_APPEND)->u.record = *record;
}

void log_link(struct node *node, struct entry_ref ref)
{
    struct log *log = &node->log;
    struct entry *entry = entry_at(node, ref);
    CHECK(entry->log_before.at == 0 && entry->log_after.at == 0);
    entry->log_before = log->last;
    if (log->live++ == 0) {
        log->first = ref;
    } else {
        struct entry *last = entry_at(node, log->last);
        CHECK(last->record < entry->record);
        last->log_after = ref;
    }
    log->last = ref;
}

void log_unlink(struct node *node, struct entry_ref ref)
{
    struct log *log = &node->log;
    struct entry *entry = entry_at(node, ref);
    CHECK(log->live > 0);
    log->live--;
    if (entry->log_before.at != 0)
        entry_at(node, entry->log_before)->log_after = entry->log_after;
    else
        log->first = entry->log_after;
    if (entry->log_after.at != 0)
        entry_at(node, entry->log_after)->log_before = entry->log_before;
    else
        log->last = entry->log_before;
    entry->log_before.at = entry->log_after.at = 0;
}

static void log_write_message(struct step *step, struct entry_ref ref, uint64_t index)
{
    struct entry *entry = entry_at(step->node, ref);
    struct record record = {
        .kind = RECORD_MESSAGE,
        .queue = entry->queue,
        .flags = index != 0 ? RECORD_OPERATION : 0,
        .index = (uint32_t)index,
        .place = entry->place,
        .message = entry_copy(step->node, entry),
    };
    log_append(step, &record);
    CHECK(step->node->log.end >> COUNTER_BITS == 0);
    entry->record = step->node->log.end & COUNTER_MASK;
    log_link(step->node, ref);
}

void log_append_message(struct step *step, struct entry_ref ref, uint64_t index)
{
    CHECK(entry_at(step->node, ref)->record == 0);
    log_write_message(step, ref, index);
    if (step->node->log.policy != FSYNC_NEVER)
        fsync_want(&step->node->log);
}

void log_append_settle(struct step *step, struct entry_ref ref, uint64_t index)
{
    const struct entry *entry = entry_at(step->node, ref);
    struct record record = {.kind = RECORD_SETTLE,
                            .flags = index != 0 ? RECORD_OPERATION : 0,
                            .queue = entry->queue,
                            .index = (uint32_t)index,
                            .place = entry->place};
    CHECK(entry->record != 0);
    log_append(step, &record);
    log_unlink(step->node, ref);
}

/* In a replicated queue, the next delivery waits for this record. */
void log_append_failure(struct step *step, const struct entry *entry, uint64_t index)
{
    struct record record = {.kind = RECORD_FAILURE,
                            .flags = index != 0 ? RECORD_OPERATION : 0,
                            .queue = entry->queue,
                            .index = (uint32_t)index,
                            .place = entry->place,
                            .message = entry_copy(step->node, entry)};
    if (entry->record == 0)
        return;
    log_append(step, &record);
    if (index != 0 && step->node->log.policy != FSYNC_NEVER)
        fsync_want(&step->node->log);
}

/* The queues with a view record form a list in the order of these records. */
static void log_unlink_view(struct node *node, const struct replica *replica)
{
    struct log *log = &node->log;
    log->views--;
    if (replica->older_view != 0)
        replica_at(node, replica->older_view - 1u)->newer_view = replica->newer_view;
    else
        log->first_view = replica->newer_view;
    if (replica->newer_view != 0)
        replica_at(node, replica->newer_view - 1u)->older_view = replica->older_view;
    else
        log->last_view = replica->older_view;
}

void log_view_written(struct node *node, uint16_t queue)
{
    struct log *log = &node->log;
    struct replica *replica = replica_at(node, queue);
    if (replica->view_end != 0)
        log_unlink_view(node, replica);
    replica->view_end = log->end;
    replica->older_view = log->last_view;
    replica->newer_view = 0;
    log->last_view = (uint16_t)(queue + 1);
    if (log->views++ == 0)
        log->first_view = log->last_view;
    else
        replica_at(node, replica->older_view - 1u)->newer_view = log->last_view;
}

void log_append_view(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    bool copying = replica->unplaced || replica->unlogged;
    struct record record = {
        .kind = RECORD_VIEW,
        .flags = (uint8_t)((copying ? RECORD_COPYING : 0) | (replica->lost ? RECORD_LOST : 0)),
        .queue = queue,
        .index = replica->voted,
        .place = replica->promised,
        .view = replica->view,
    };
    log_append(step, &record);
    log_view_written(step->node, queue);
}

/* A message enters a replica, and its log does not hold it. */
void log_omit_message(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    if (replica->unlogged)
        return;
    replica->unlogged = 1;
    log_append_view(step, queue);
}

/* Without another step, an idle node would keep its long log. */
static bool log_afford(struct step *step, uint32_t outputs)
{
    bool affords = step_afford(step, outputs);
    step->compacts |= !affords;
    return affords;
}

/* The start that the oldest waiting message permits. */
static uint64_t log_messages_start(const struct node *node)
{
    if (node->log.live == 0)
        return node->log.end;
    return entry_at(node, node->log.first)->record - RECORD_MESSAGE_BYTES;
}

/* Writes the oldest views again when enough of the log could be trimmed without them. Returns the start that the log
 * could have then. */
static uint64_t log_move_views(struct step *step)
{
    struct node *node = step->node;
    struct log *log = &node->log;
    uint64_t views_bytes = (uint64_t)log->views * RECORD_MESSAGE_BYTES;
    for (;;) {
        uint64_t messages = log_messages_start(node);
        if (log->views == 0)
            return messages;
        uint16_t queue = (uint16_t)(log->first_view - 1);
        uint64_t view = replica_at(node, queue)->view_end - RECORD_MESSAGE_BYTES;
        if (messages < view + views_bytes + log->slack_bytes || !log_afford(step, 1))
            return view < messages ? view : messages;
        log_append_view(step, queue);
        log->moved = log->end;
        fsync_want_trim(step);
    }
}

static bool log_is_pinned(const struct node *node, uint64_t could_start)
{
    uint64_t live = (uint64_t)node->log.live * RECORD_MESSAGE_BYTES, kept = node->log.end - could_start;
    CHECK(kept >= live);
    return kept - live > LOG_DEAD_PER_LIVE * live + node->log.slack_bytes;
}

static void log_move_oldest(struct step *step)
{
    struct log *log = &step->node->log;
    struct entry_ref ref = log->first;
    log_unlink(step->node, ref);
    mark_hit(&step->node->marks, MARK_RECORD_MOVED);
    log_write_message(step, ref, 0);
    step_observe(step, OBSERVE_MOVED, entry_at(step->node, ref));
    log->moved = log->end;
    fsync_want_trim(step);
}

/* The position of a replica must describe its messages also after a power loss. So a message is trimmed from the log
 * only when the record of its settlement is safe. Without replication, a settlement may be lost together with its
 * message. */
static void log_trim_replicated(struct step *step, uint64_t could_start)
{
    struct log *log = &step->node->log;
    if (log->trim_to != 0 && log->trim_after == 0) {
        step_output(step, OUTPUT_TRIM)->position = log->trim_to;
        mark_hit(&step->node->marks, MARK_LOG_TRIMMED);
        log->start = log->trim_to;
        log->trim_to = 0;
    }
    if (log->trim_to != 0 || could_start - log->start < log->slack_bytes)
        return;
    log->trim_to = could_start;
    log->trim_after = log->end;
    fsync_want_trim(step); /* without one, a log would keep its dead records until the next publish */
}

void log_compact(struct step *step)
{
    struct node *node = step->node;
    struct log *log = &node->log;
    if (log->end - log->start < log->slack_bytes && log->trim_to == 0)
        return; /* too small for a trim */
    while (log->live > 0 && log_is_pinned(node, log_messages_start(node)) && log_afford(step, 2))
        log_move_oldest(step);
    uint64_t could_start = log_move_views(step);
    CHECK(could_start >= log->start);
    if (node->clustered) {
        log_trim_replicated(step, could_start);
        return;
    }
    if (log->moved != 0 || could_start - log->start < log->slack_bytes)
        return;
    step_output(step, OUTPUT_TRIM)->position = could_start;
    log->start = could_start;
}
