/* Writes the Raft records and checkpoints of a quorum queue to the write-ahead log of its simulated node, and rebuilds
 * the queue from them after a restart. quorum.h describes the records. */
#include "models/replication/quorum_consumer_list.h"

#define HEAD_RECORDS 2 /* VOTE and START, in addition to SENDERS */

/* Records have inverted numbers, because a torn record ends in zeros. */
static struct senders senders_inverted(struct senders senders)
{
    for (uint32_t i = 0; i < PAGE_NODES; i++)
        senders.publishes[i] ^= UINT16_MAX;
    return senders;
}

/* Raft's log always starts at the last applied entry when this is written. */
static void senders_append(struct step *step, uint16_t queue)
{
    for (uint32_t page = 0; page < sender_pages(step->node->nodes); page++) {
        struct record record = {.kind = RECORD_SENDERS, .queue = queue, .place = 1 + page};
        struct senders senders = senders_inverted(sender_page_at(step->node, queue, page)->committed);
        memcpy(&record.message, &senders, sizeof senders);
        log_append(step, &record);
    }
}

/* Called for each new entry. If commands had to wait for room, the run would measure the size of the log. */
static void log_make_room(struct node *node, uint16_t queue)
{
    struct raft *raft = quorum_raft(node, quorum_at(node, queue));
    if (!node->operations_grow)
        return;
    enum raft_need need = raft_review_room(raft, operations_at_risk(&node->log));
    bool urgent = need == RAFT_NEEDS_ROOM_FOR_COMMANDS;
    if (need == RAFT_NEEDS_NOTHING || (!urgent && raft_capacity(raft) >= LACKED_OPERATIONS_MAX))
        return;
    if (node_takes_room(node, UINT64_C(2) * raft_capacity(raft) * UNITS_OF(struct raft_entry)))
        raft_enlarge(raft, &node->pool.arena);
    else
        node->full |= urgent;
}

void quorum_append(struct step *step, uint16_t queue, const struct raft_record *record, uint8_t flags)
{
    struct record stored;
    if (record->kind == RAFT_RECORD_START)
        senders_append(step, queue);
    if (record->kind == RAFT_RECORD_ENTRY)
        log_make_room(step->node, queue);
    raft_record_write(record, queue, &stored);
    stored.flags |= flags;
    log_append(step, &stored);
}

void quorum_want_sync(struct node *node, uint16_t queue)
{
    fsync_want_data(&node->log);
    if (fsync_before_confirm(node->log.policy))
        work_add(node, WORK_SYNC, queue);
    else
        raft_assume_written(quorum_raft(node, quorum_at(node, queue)), &node->pool.arena);
}

/* ---- checkpoints ---- */

uint32_t quorum_pinned(const struct node *node, uint16_t queue)
{
    const struct quorum *quorum = quorum_at(node, queue);
    const struct raft *raft = quorum_raft(node, quorum);
    uint32_t consumer_list = quorum->has_consumer_list ? consumer_list_at(node, queue)->members.count + 2 : 0;
    return HEAD_RECORDS + sender_pages(node->nodes) + (uint32_t)(raft_last(raft) - raft_applied(raft)) + consumer_list;
}

/* Returns whether the repetition has caught up with the newest entry. */
static bool entries_repeat(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct arena *block = &node->pool.arena;
    struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    if (quorum->repeat <= raft_applied(raft)) { /* none is in progress, or a new one is shorter */
        quorum->checkpoint_at = 1 + node->log.end;
        quorum->repeat = raft_applied(raft) + 1;
        raft_forget(raft, block, raft_applied(raft));
        struct raft_record vote = raft_record_head(raft);
        quorum_append(step, queue, &vote, 0);
        quorum_write(step, queue);
    }
    for (; quorum->repeat <= raft_last(raft); quorum->repeat++) {
        if (!step_has_room(step, 2))
            return false;
        struct raft_record record = {
            .kind = RAFT_RECORD_ENTRY, .index = quorum->repeat, .entry = *raft_entry_at(raft, block, quorum->repeat)};
        quorum_append(step, queue, &record, RECORD_REPEATED);
    }
    return true;
}

void quorum_checkpoint(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    bool repeated =
        (quorum->has_consumer_list && consumer_list_at(node, queue)->saving != 0) || entries_repeat(step, queue);
    if (!repeated || (quorum->has_consumer_list && !consumer_list_save(step, queue)))
        return;
    log_pin(node, queue, quorum->checkpoint_at - 1);
    quorum->repeat = quorum->checkpoint_at = 0;
}

/* ---- recovery ---- */

/* The index near the last entry that has this low half. */
static uint64_t index_widen(const struct raft *raft, uint32_t low)
{
    return raft_last(raft) + (uint64_t)(int64_t)(int32_t)(low - (uint32_t)raft_last(raft));
}

static enum refuse_reason entry_recover(struct node *node, uint16_t queue, const struct raft_record *record)
{
    union quorum_entry entry = quorum_entry_of(&record->entry);
    if (entry.change.kind != QUORUM_ENTER) {
        quorum_perform(node, queue, record->index, &entry);
        return REFUSE_NOTHING;
    }
    struct record message = {.kind = RECORD_MESSAGE, .queue = queue, .place = record->index, .message = entry.message};
    message.message.failures = entry.change.status;
    return log_replay(node, &message);
}

enum refuse_reason quorum_recover(struct node *node, const struct record *record)
{
    struct quorum *quorum = quorum_at(node, record->queue);
    struct raft *raft = quorum_raft(node, quorum);
    struct raft_record read;
    if (record->kind == RECORD_SENDERS) {
        uint64_t page = (record->place & PLACE_MASK) - 1;
        if (page >= sender_pages(node->nodes))
            return REFUSE_CORRUPT;
        memcpy(&sender_page_at(node, record->queue, (uint32_t)page)->entered, &record->message, sizeof(struct senders));
        return REFUSE_NOTHING;
    }
    if (record->kind == RECORD_CONSUMER && quorum->has_consumer_list) {
        consumer_list_recover(node, record);
        return REFUSE_NOTHING;
    }
    if (!raft_record_is(record)) {
        if (record->flags & RECORD_UNDO)
            raft_recover_undone(raft, &node->pool.arena, index_widen(raft, record->index));
        return log_replay(node, record);
    }
    raft_record_read(record, &read);
    if (read.kind == RAFT_RECORD_START && quorum->has_consumer_list)
        consumer_list_replay(node, record->queue, &read);
    raft_recover(raft, &node->pool.arena, &read);
    log_make_room(node, record->queue);
    quorum->found |= read.kind == RAFT_RECORD_VOTE;
    for (uint32_t i = 0; i < sender_pages(node->nodes) && read.kind == RAFT_RECORD_START; i++) {
        struct sender_page *page = sender_page_at(node, record->queue, i);
        page->committed = senders_inverted(page->entered);
    }
    if (read.kind != RAFT_RECORD_ENTRY || (record->flags & RECORD_REPEATED))
        return REFUSE_NOTHING;
    return entry_recover(node, record->queue, &read);
}

static bool removal_is_open(const struct node *node, const struct raft *raft, const struct entry *message)
{
    uint64_t index = index_widen(raft, message->removal);
    const struct raft_entry *stored = raft_entry_at(raft, &node->pool.arena, index);
    if (stored == NULL || index <= raft_applied(raft))
        return false;
    union quorum_entry entry = quorum_entry_of(stored);
    return entry.change.kind == QUORUM_LEAVE && entry.change.place == message->place;
}

/* The record of a removed message is trimmed only after the commit of its removal, which can be behind the last START.
 * Such an entry cannot be undone, and the state before it cannot be copied. */
static void commit_infer(const struct node *node, uint16_t queue, struct raft *raft)
{
    for (uint64_t index = raft_applied(raft) + 1; index <= raft_last(raft); index++) {
        union quorum_entry entry = quorum_entry_of(raft_entry_at(raft, &node->pool.arena, index));
        if (entry.change.kind == QUORUM_LEAVE &&
            queue_find(&node->pool, queue_at(node, queue), entry.change.place).at == 0)
            raft_recover_committed(raft, index);
    }
}

void quorum_recovered(struct node *node, uint16_t queue, bool first)
{
    struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    bool cut = !quorum->found && !first && node->log.origin == ORIGIN_FIRST_BOOT;
    bool lost = !quorum->found && !first && !cut && (quorum->replicas >> node->node & 1);
    if (!quorum->found && first)
        raft_found(raft, quorum->founder);
    else if (cut)
        raft_join(raft, quorum->founder);
    raft_recovered(raft, lost);
    commit_infer(node, queue, raft);
    mark_if(&node->marks, MARK_DISK_LOST, lost);
    struct entry_ref ref;
    const struct omap *index = &queue_at(node, queue)->index;
    for (uint64_t place = 0; omap_ceiling(&node->pool.arena, index, place, &place, &ref.at); place++) {
        const struct entry *message = entry_at(&node->pool, ref);
        if (message->state == ENTRY_GONE && !removal_is_open(node, raft, message))
            log_forget(node, ref);
    }
    log_pin(node, queue, quorum->found ? node->log.start : node->log.end);
    quorum_forget_entered(node, queue);
    quorum->found = 0;
    work_add(node, WORK_REVIEW, queue);
}
