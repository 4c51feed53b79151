/* The follower's side of replication (Ongaro 2014, 3.5).
 *
 * `matched` is the last entry that is known to equal the leader's. Two promises depend on it:
 *
 * - An answer reports entries only if they match and are on the disk now.
 * - The commit index of the leader applies only to them. Later entries can still be of a leader that was deposed, even
 *   if the leader's commit index is higher (rabbitmq/ra pull 508).
 *
 * The answer to a question waits until the whole match is on the disk, so the usual answer is a single message. After a
 * mismatch, messages about later entries can still be on their way. They are ignored until the next question. A
 * follower without room for an entry reports a mismatch, too, as soon as it has room. */
#include "models/raft/raft_block.h"

void raft_leave_leader(struct raft *raft)
{
    raft->leader = 0;
    raft->doubts = 0;
    raft->phase = RAFT_PHASE_NONE;
    raft->matched = raft->reported = raft->possible = 0;
}

static void raft_follow(struct raft *raft, uint16_t peer)
{
    raft_take_role(raft, RAFT_FOLLOWER);
    raft->leader = (uint16_t)(1 + peer);
    raft->phase = RAFT_PHASE_IGNORES;
    raft->matched = raft->committed;
    raft->reported = 0;
}

/* ---- entries ---- */

static void raft_miss(struct raft *raft, uint64_t possible)
{
    raft->phase = RAFT_PHASE_MISSES;
    mark_hit(&raft->marks, MARK_RAFT_MISMATCH);
    raft->possible = possible;
}

/* Adds the entry at `index`, unless it is there. False: there is no room, or the host must undo entries first. */
static bool raft_accept(struct raft *raft, struct arena *block, uint64_t index, const struct raft_entry *entry)
{
    if (raft_log_has(&raft->log, block, index, entry->term))
        return true;
    if (index <= raft_log_last(&raft->log)) {
        CHECK(index > raft->committed);
        mark_hit(&raft->marks, MARK_RAFT_ENTRY_REPLACED);
        if (raft->speculative)
            return false;
        raft_log_truncate(&raft->log, block, index);
    }
    return raft_log_push(&raft->log, block, entry) != 0;
}

static bool raft_has_diverged(const struct raft *raft, const struct arena *block, const struct raft_message *message)
{
    if (raft->phase == RAFT_PHASE_FLOWS && message->index == raft->matched && message->index > raft->committed)
        return false;
    return raft_contradicts(raft, block, message->index, message->entry_term) ||
           (message->kind == RAFT_ENTRY && raft_contradicts(raft, block, message->index + 1, message->entry.term));
}

static void raft_match(struct raft *raft, struct arena *block, const struct raft_message *message)
{
    uint64_t match = message->index;
    if (raft->speculative && (raft->voided || raft_has_diverged(raft, block, message))) {
        raft_void(raft);
        raft_miss(raft, 0);
        return;
    }
    if (!raft_log_has(&raft->log, block, match, message->entry_term)) {
        bool found = raft_log_match(&raft->log, block, match, message->entry_term, &match);
        CHECK(found); /* the start was committed, so the leader has it */
        raft_miss(raft, match);
        return;
    }
    if (raft->speculative && raft->matched < match) /* the commit of these entries makes room for the next one */
        raft->matched = match;
    if (message->kind == RAFT_ENTRY) {
        if (!raft_accept(raft, block, match + 1, &message->entry)) {
            raft_miss(raft, match);
            if (raft->speculative && match < raft_log_last(&raft->log))
                raft->phase = RAFT_PHASE_UNDOES;
            return;
        }
        match++;
    }
    if (raft->matched < match)
        raft->matched = match;
    if ((message->flags & RAFT_QUESTION) != 0)
        raft->phase = RAFT_PHASE_MATCHES;
}

void raft_receive_entry(struct raft *raft, struct arena *block, uint16_t peer, const struct raft_message *message)
{
    CHECK(raft->role != RAFT_LEADER);
    if (raft->leader != 1 + peer)
        raft_follow(raft, peer);
    if (raft->doubts) {
        raft->doubts = 0;
        raft_take_role(raft, RAFT_FOLLOWER);
    }
    if ((message->flags & RAFT_RENEWED) != 0)
        raft_renew(raft);
    if ((message->flags & RAFT_QUESTION) != 0 || raft->phase == RAFT_PHASE_MATCHES || raft->phase == RAFT_PHASE_FLOWS)
        raft_match(raft, block, message);
    uint64_t committed = message->commit < raft->matched ? message->commit : raft->matched;
    if (raft->committed < committed && !raft->voided)
        raft->committed = committed;
}

/* ---- answers ---- */

static uint64_t raft_reportable(const struct raft *raft)
{
    return raft->matched < raft->log.written ? raft->matched : raft->log.written;
}

static bool raft_answer_is_due(const struct raft *raft)
{
    switch (raft->phase) {
    case RAFT_PHASE_MISSES: /* there is room for the entry after the possible match, or will be */
        return raft->speculative || raft->possible < raft_log_last(&raft->log) || raft_log_has_room(&raft->log);
    case RAFT_PHASE_MATCHES:
        return raft->log.written >= raft->matched;
    case RAFT_PHASE_FLOWS:
        return raft_reportable(raft) > raft->reported;
    default:
        return false;
    }
}

bool raft_next_answer(struct raft *raft, const struct arena *block, struct raft_message *message)
{
    if (!raft_answer_is_due(raft) || (raft->speculative && raft_is_silenced(raft)))
        return false;
    message->flags = raft->voided ? RAFT_VOID : raft_is_silenced(raft) ? RAFT_LOST : 0;
    if (raft->phase == RAFT_PHASE_MISSES) {
        raft->phase = RAFT_PHASE_IGNORES;
        message->kind = RAFT_MISMATCH;
        message->index = raft->possible < raft->committed ? raft->committed : raft->possible;
        message->entry_term = raft_log_term(&raft->log, block, message->index);
        message->commit = raft->applied;
    } else {
        raft->phase = RAFT_PHASE_FLOWS;
        message->kind = RAFT_APPENDED;
        message->index = raft->reported = raft_reportable(raft);
    }
    return true;
}
