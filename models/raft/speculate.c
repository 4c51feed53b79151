/* Extends Raft for state machines (hosts) that apply an entry as soon as it is in their log, and only show its effects
 * when it is committed. Such speculative hosts must undo the entries that a new leader replaces. They also receive a
 * snapshot (copy) directly into their present state.
 *
 * While such a copy arrives, the state matches no entry, and the log is void: the node cannot stand for election, and
 * votes as if its log were empty. This is safe because the node lacks the entry at which the leader's log starts. That
 * entry is committed, so a majority without this node has it, and with it every committed entry that this node had.
 *
 * A host that reports entries before their fsync can lose committed ones. A follower that finds its committed entries
 * replaced also makes its log void. */
#include "models/raft/raft_block.h"

void raft_void(struct raft *raft)
{
    if (raft->voided)
        return;
    raft->voided = 1;
    raft->log.start_recorded = 0;
}

void raft_clear_log(struct raft *raft, struct arena *block)
{
    struct raft_log *log = &raft->log;
    ring_clear(block, &log->entries);
    log->start = log->stored = (struct raft_start){.members = log->members};
    log->recorded = log->syncing = log->written = log->members_at = 0;
    raft->committed = raft->applied = raft->matched = raft->reported = raft->possible = 0;
}

bool raft_contradicts(const struct raft *raft, const struct arena *block, uint64_t index, uint64_t term)
{
    const struct raft_log *log = &raft->log;
    if (index < log->start.index)
        return term > log->start.term;
    return index <= raft->committed ? raft_log_term(log, block, index) != term : term < log->start.term;
}

bool raft_must_undo(const struct raft *raft)
{
    return raft->voided ? raft_log_last(&raft->log) > 0 : raft->phase == RAFT_PHASE_UNDOES;
}

bool raft_next_undone(struct raft *raft, struct arena *block, uint64_t *ret_index, struct raft_entry *ret_entry)
{
    uint64_t last = raft_log_last(&raft->log);
    CHECK(raft_must_undo(raft));
    if (last > (raft->voided ? raft->applied : raft->possible)) {
        *ret_index = last;
        *ret_entry = *raft_log_entry(&raft->log, block, last);
        raft_log_truncate(&raft->log, block, last);
        return true;
    }
    if (raft->voided)
        raft_clear_log(raft, block);
    else
        raft->phase = RAFT_PHASE_MISSES;
    return false;
}

void raft_recover_undone(struct raft *raft, struct arena *block, uint64_t index)
{
    if (index > raft->log.stored.index && index <= raft_log_last(&raft->log))
        raft_log_truncate(&raft->log, block, index);
}

void raft_recover_nothing(struct raft *raft, struct arena *block)
{
    raft_clear_log(raft, block);
    raft->term = raft->voted = raft->lost = raft->voided = 0;
    raft->vote = RAFT_SAFE;
}

void raft_recover_committed(struct raft *raft, uint64_t index)
{
    CHECK(index >= raft->committed && index <= raft_log_last(&raft->log));
    raft->committed = index;
}

/* ---- copies ---- */

void raft_offer_copy(struct raft *raft, uint16_t peer, uint64_t *ret_index, uint64_t *ret_term)
{
    CHECK(raft->peers[peer].stream == RAFT_STREAM_COPY);
    raft->peers[peer].stream = RAFT_STREAM_OFFERED;
    *ret_index = raft->log.start.index;
    *ret_term = raft->log.start.term;
}

bool raft_is_offered(const struct raft *raft, uint16_t peer)
{
    return raft->peers[peer].stream == RAFT_STREAM_OFFERED;
}

bool raft_accept_copy(struct raft *raft, const struct arena *block, uint64_t index, uint64_t term)
{
    if (!raft->voided && raft_log_has(&raft->log, block, index, term)) { /* the offer answers an old mismatch */
        raft->phase = RAFT_PHASE_MISSES;
        raft->possible = raft_log_last(&raft->log);
        if (!raft_contradicts(raft, block, index, term) && raft->log.start.index <= index)
            raft->possible = index;
        return false;
    }
    raft_void(raft);
    raft->phase = RAFT_PHASE_COPIES;
    return true;
}

bool raft_awaits_copy(const struct raft *raft)
{
    return raft->phase == RAFT_PHASE_COPIES;
}

void raft_finish_copy(struct raft *raft, struct arena *block, uint64_t index, uint64_t term)
{
    CHECK(raft_awaits_copy(raft) && !raft_must_undo(raft));
    raft_log_begin(&raft->log, block, &(struct raft_start){.index = index, .term = term, .members = raft->log.members});
    raft->committed = raft->applied = raft->matched = raft->possible = index;
    raft->voided = 0;
    raft->phase = RAFT_PHASE_MISSES; /* this answer tells the leader where to continue */
}
