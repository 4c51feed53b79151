/* The properties of Raft (Ongaro 2014, figure 3.2). Together they mean that all nodes of a group apply the same entries
 * in the same order:
 *
 *   log-matching         two logs that have an entry with the same index and term are equal up to it
 *   leader-completeness  a leader has every entry that was committed in an earlier term
 *   state-machine        no two nodes apply different entries at the same index
 *
 * Nodes report their newest entry, and their newest applied one, each with a digest of all entries up to it. So one
 * comparison of digests compares two whole logs, and a difference that was missed shows again at each later entry.
 * Therefore the judge can forget old entries: those before one that all nodes have and that was applied, because their
 * logs are equal up to there; and the oldest ones if a node is too far behind. */
#include "models/oracle/oracle_block.h"

#define ENTRY_UNITS ((uint32_t)(sizeof(struct log_entry) / UNIT_BYTES))

static node_set observer_bit(const struct judgement *judgement)
{
    return node_bit(judgement->seen->actor);
}

static struct message queue_subject(const struct judgement *judgement)
{
    return (struct message){.route = judgement->seen->queue};
}

/* ---- the entries that were reported ---- */

/* The entry at `index` that a node has; NULL: it has none, or the entry was forgotten. */
static struct log_entry *entry_of(const struct oracle *oracle, const struct log_view *view, uint64_t index,
                                  uint32_t node)
{
    struct log_entry_ref at = {omap_get(&oracle->arena, &view->entries, index)};
    while (at.at != 0 && (log_entry_at(oracle, at)->nodes >> node & 1) == 0)
        at = log_entry_at(oracle, at)->next;
    return at.at == 0 ? NULL : log_entry_at(oracle, at);
}

/* Takes an entry away from a node. An entry without nodes is forgotten. */
static void entry_leave(struct oracle *oracle, struct log_view *view, uint64_t index, node_set node)
{
    struct log_entry_ref first = {omap_get(&oracle->arena, &view->entries, index)}, *link = &first;
    while (link->at != 0) {
        struct log_entry *entry = log_entry_at(oracle, *link);
        entry->nodes &= ~node;
        if (entry->nodes != 0) {
            link = &entry->next;
            continue;
        }
        uint32_t at = link->at;
        *link = entry->next;
        arena_give(&oracle->arena, at, ENTRY_UNITS);
    }
    if (first.at == 0)
        omap_remove(&oracle->arena, &view->entries, index);
    else
        omap_put(&oracle->arena, &view->entries, index, first.at);
}

static void entries_forget(struct oracle *oracle, struct log_view *view, uint64_t below, uint32_t count)
{
    uint64_t index;
    uint32_t at;
    while (omap_ceiling(&oracle->arena, &view->entries, 0, &index, &at) &&
           (index < below || view->entries.count > count))
        entry_leave(oracle, view, index, UINT64_MAX);
}

/* Adds the entry to the observing node. Returns NULL when the block is full. */
static struct log_entry *entry_join(struct judgement *judgement, struct log_view *view)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct log_entry_ref first = {omap_get(&oracle->arena, &view->entries, seen->value)}, *link = &first;
    struct log_entry *entry = NULL;
    for (; link->at != 0; link = &entry->next) { /* in the order of terms and digests */
        entry = log_entry_at(oracle, *link);
        if (entry->term > seen->tag || (entry->term == seen->tag && entry->digest >= seen->position))
            break;
    }
    if (link->at == 0 || entry->term != seen->tag || entry->digest != seen->position) {
        struct log_entry_ref added = {arena_take(&oracle->arena, ENTRY_UNITS)};
        if (added.at == 0)
            return NULL;
        entry = log_entry_at(oracle, added);
        *entry = (struct log_entry){.term = seen->tag, .digest = seen->position, .next = *link};
        *link = added;
        if (!omap_put(&oracle->arena, &view->entries, seen->value, first.at))
            return NULL;
    }
    entry->nodes |= observer_bit(judgement);
    return entry;
}

/* All nodes have this entry for ever, so the earlier ones cannot differ any more. */
static void entry_review(struct judgement *judgement, struct log_view *view, uint64_t index,
                         const struct log_entry *entry)
{
    if (entry->applied && entry->nodes == queue_state(judgement->oracle, judgement->seen->queue)->config.replicas)
        entries_forget(judgement->oracle, view, index, LOG_ENTRIES_MAX);
}

/* ---- log-matching ---- */

static void judge_matching(struct judgement *judgement, const struct log_view *view, const struct log_entry *entry)
{
    const struct oracle *oracle = judgement->oracle;
    struct message subject = queue_subject(judgement);
    if (entry->nodes != observer_bit(judgement))
        judge_exercise(judgement, PROPERTY_LOG_MATCHING);
    struct log_entry_ref at = {omap_get(&oracle->arena, &view->entries, judgement->seen->value)};
    for (; at.at != 0; at = log_entry_at(oracle, at)->next)
        if (log_entry_at(oracle, at) != entry && log_entry_at(oracle, at)->term == entry->term)
            judge_breach(judgement, PROPERTY_LOG_MATCHING, &subject,
                         MISMATCH(LOGS_DIFFER, entry->term << 32 | (uint32_t)judgement->seen->value,
                                  log_entry_at(oracle, at)->nodes));
}

/* The first index at which the earlier reports of a node may no longer hold. A power loss can bring back entries that
 * the node had replaced, at any depth. So its log is known after a restart only if it ends with a reported entry. */
static uint64_t first_outdated(const struct judgement *judgement, const struct log_view *view)
{
    const struct observation *seen = judgement->seen;
    if (!node_view(judgement->oracle, seen->actor)->crashed)
        return seen->value;
    const struct log_entry *entry = entry_of(judgement->oracle, view, seen->value, seen->actor);
    return entry != NULL && entry->digest == seen->position ? seen->value : 0;
}

void consensus_logged(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct log_view *view = log_view(oracle, seen->queue);
    uint64_t *last = &view->last[seen->actor], index = first_outdated(judgement, view);
    uint32_t at;
    for (; index <= *last && omap_ceiling(&oracle->arena, &view->entries, index, &index, &at); index++)
        entry_leave(oracle, view, index, observer_bit(judgement)); /* replaced, or lost in a crash */
    if (seen->value > *last && seen->actor != queue_state(oracle, seen->queue)->primary)
        liveness_progress(judgement, seen->queue, PROGRESS_OPERATIONS);
    *last = seen->value;
    if (seen->value == 0)
        return;
    const struct log_entry *entry = entry_join(judgement, view);
    if (entry == NULL) {
        oracle->full = 1;
        return;
    }
    judge_matching(judgement, view, entry);
    entry_review(judgement, view, seen->value, entry);
    entries_forget(oracle, view, 0, LOG_ENTRIES_MAX);
}

/* ---- leader-completeness ---- */

/* Judged when a leader is elected, and when an entry turns out to be committed that was proposed before. */
void consensus_led(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct queue_state *state = queue_state(oracle, judgement->seen->queue);
    const struct log_view *view = log_view(oracle, judgement->seen->queue);
    struct message subject = queue_subject(judgement);
    if (view->committed == 0 || view->committed_term >= state->epoch || (state->leading >> state->primary & 1) == 0)
        return;
    const struct log_entry *entry = entry_of(oracle, view, view->committed, state->primary);
    judge_exercise(judgement, PROPERTY_LEADER_COMPLETENESS);
    uint64_t last = view->last[state->primary];
    if (last < view->committed || (entry != NULL && entry->digest != view->committed_digest))
        judge_breach(judgement, PROPERTY_LEADER_COMPLETENESS, &subject,
                     entry == NULL ? MISMATCH(LEADER_SHORT, state->primary, state->epoch, view->committed, last)
                                   : MISMATCH(LEADER_DIFFERS, state->primary, state->epoch, view->committed,
                                              entry->term));
}

/* ---- state-machine ---- */

/* The node has applied this entry and all before it. */
static void judge_applied(struct judgement *judgement, const struct log_view *view, uint64_t index)
{
    const struct oracle *oracle = judgement->oracle;
    struct message subject = queue_subject(judgement);
    struct log_entry *entry;
    while ((entry = entry_of(oracle, view, index, judgement->seen->actor)) != NULL) {
        struct log_entry_ref at = {omap_get(&oracle->arena, &view->entries, index)};
        for (; at.at != 0; at = log_entry_at(oracle, at)->next)
            if (log_entry_at(oracle, at)->applied && log_entry_at(oracle, at) != entry)
                judge_breach(judgement, PROPERTY_STATE_MACHINE, &subject,
                             MISMATCH(APPLIED, index, log_entry_at(oracle, at)->nodes, log_entry_at(oracle, at)->term,
                                      entry->term));
        if (entry->applied) {
            judge_exercise(judgement, PROPERTY_STATE_MACHINE);
            return;
        }
        entry->applied = 1;
        index--;
    }
}

void consensus_applied(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct log_view *view = log_view(oracle, seen->queue);
    struct message subject = queue_subject(judgement);
    judge_applied(judgement, view, seen->value);
    const struct log_entry *entry = entry_of(oracle, view, seen->value, seen->actor);
    if (entry != NULL)
        entry_review(judgement, view, seen->value, entry);
    else if (seen->value == view->committed && seen->position != view->committed_digest)
        judge_breach(judgement, PROPERTY_STATE_MACHINE, &subject, MISMATCH(APPLIED_DIGEST, seen->value));
    if (seen->value <= view->committed)
        return;
    view->committed = seen->value;
    view->committed_term = seen->tag;
    view->committed_digest = seen->position;
    consensus_led(judgement);
}
