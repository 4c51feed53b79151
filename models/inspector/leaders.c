/* A leader relies only on the acknowledgements that have arrived, and on its own disk.
 *
 * The inspector follows a publish from its frame to its confirm, if the node keeps its roles meanwhile. A message can
 * enter more than once, and its first copy is the first to be safe. So a confirm is compared with that one. */
#include "models/inspector/inside.h"

#define ENTERED_MAX 512
#define SLOT_SHIFT 48
#define QUEUE_BITS 16
#define EARLY (UINT32_C(1) << 31) /* beside the sequence number of an open publish */

uint32_t followers_with(const struct inspection *inspection, uint64_t position)
{
    uint32_t nodes = 0;
    for (uint32_t peer = 0; peer < inspection->inspector->config.nodes; peer++)
        nodes |= (uint32_t)(peer_of(inspection, peer)->acked >= position) << peer;
    return nodes;
}

void leaders_received(const struct inspection *inspection, uint16_t peer, const struct frame *frame)
{
    uint64_t *acked = &peer_of(inspection, peer)->acked, position = position_of(frame->term, frame->tag);
    if ((frame->kind == FRAME_SHIPPED || frame->kind == FRAME_RAFT_APPENDED) && position > *acked)
        *acked = position;
}

/* ---- answers to clients ---- */

static uint32_t raft_holders(const struct inspection *inspection, uint64_t position)
{
    return followers_with(inspection, position) | (uint32_t)index_is_safe(inspection, position) << inspection->actor;
}

static void own_record_judge(const struct inspection *inspection, const struct made *made)
{
    if (answers_after_fsync(inspection) && !is_raft(inspection))
        JUDGE(inspection, ANSWER_ON_DISK, spot_is_safe(inspection, made->spot),
              (uint64_t)made->spot * RECORD_SETTLE_BYTES);
}

/* While a set is being recorded, confirms wait for the members of both. */
static void passive_answer_judge(const struct inspection *inspection, uint64_t position)
{
    struct inspected_replica *replica = inspection->replica;
    uint32_t holders = followers_with(inspection, position) | 1U << inspection->actor;
    uint32_t members = replica->in_sync | replica->ballot.view.in_sync;
    bool enough = inspection->config->confirm_after == CONFIRM_AFTER_ONE
                      ? bits_count(holders) > 1
                      : (members & ~holders) == 0 && bits_count(holders) >= inspection->config->min_in_sync;
    JUDGE(inspection, ANSWER_REPLICATED, enough, position, members, holders);
    replica->confirmed = position > replica->confirmed ? position : replica->confirmed;
}

void answer_judge(const struct inspection *inspection, const struct made *made)
{
    own_record_judge(inspection, made);
    if (is_raft(inspection)) {
        uint32_t holders = raft_holders(inspection, made->position);
        JUDGE(inspection, ANSWER_REPLICATED, is_raft_majority(inspection, holders), made->position,
              replicas_of(inspection), holders);
    } else if (is_replicated(inspection) && inspection->config->confirm_after != CONFIRM_AFTER_PRIMARY &&
               inspection->config->fall_back_ns == 0) {
        passive_answer_judge(inspection, made->position);
    }
}

/* ---- publishes ---- */

static uint64_t entered_key(uint32_t actor, uint64_t sequence, uint16_t queue)
{
    return (uint64_t)actor << SLOT_SHIFT | sequence % EARLY << QUEUE_BITS | queue;
}

void leaders_forget(const struct inspection *inspection)
{
    omap_clear(&inspection->inspector->arena, &inspection->node->publishes);
    objects_clear(inspection, &inspection->node->entered);
}

/* Removes the first open publish of a slot in a range of tags, and returns its value; 0: there is none. */
static uint32_t publish_take(const struct inspection *inspection, uint16_t slot, uint64_t first, uint64_t last)
{
    struct arena *arena = &inspection->inspector->arena;
    uint64_t base = (uint64_t)slot << SLOT_SHIFT, key;
    uint32_t value;
    bool found = omap_ceiling(arena, &inspection->node->publishes, base + first, &key, &value) && key <= base + last;
    return found ? omap_remove(arena, &inspection->node->publishes, key) : 0;
}

void leaders_slot_opened(const struct inspection *inspection, uint16_t slot)
{
    while (publish_take(inspection, slot, 0, UINT32_MAX) != 0)
        continue;
}

void leaders_published(const struct inspection *inspection, uint16_t slot, const struct frame *frame)
{
    struct inspected_node *node = inspection->node;
    if (frame->tag == 0 || frame->message.sequence >= EARLY)
        return;
    if (node->entered.count >= ENTERED_MAX || node->publishes.count >= ENTERED_MAX)
        leaders_forget(inspection);
    map_put(inspection, &node->publishes, ((uint64_t)slot << SLOT_SHIFT) + frame->tag,
            (uint32_t)frame->message.sequence | (frame->flags & FRAME_EARLY ? EARLY : 0));
}

/* A queue with `unavailable: drop` also confirms messages that it does not take. */
static void message_entered(const struct inspection *inspection, const struct observation *seen)
{
    const struct message *message = &seen->message;
    if (inspection->node->publishes.count == 0 || message->sequence == 0 || (message->flags & MESSAGE_DEAD_LETTER) ||
        inspection->config->unavailable == UNAVAILABLE_DROP)
        return;
    uint64_t key = entered_key(message->producer, message->sequence, inspection->queue);
    struct made *made = object_make(inspection, &inspection->node->entered, key);
    if (made != NULL && made->position == 0 && made->spot == 0)
        *made = (struct made){.position =
                                  position_of(inspection->replica->term, is_raft(inspection) ? seen->value : seen->tag),
                              .spot = spot_of(seen->position)};
}

static void publish_confirmed(struct inspection *inspection, uint32_t producer, uint32_t publish)
{
    uint64_t first = entered_key(producer, publish, 0);
    const struct made *made;
    inspection->subject = (uint64_t)producer << 32 | publish % EARLY;
    for (uint64_t key = first;
         (made = object_next(inspection, &inspection->node->entered, &key)) != NULL && key <= first + UINT16_MAX;
         key++) {
        inspection_select(inspection, (uint16_t)key);
        (publish & EARLY ? own_record_judge : answer_judge)(inspection, made);
    }
}

void leaders_confirmed(struct inspection *inspection, uint16_t slot, const struct frame *frame)
{
    uint64_t first = frame->flags & FRAME_MULTIPLE ? 0 : frame->tag;
    for (uint32_t publish; (publish = publish_take(inspection, slot, first, frame->tag)) != 0;)
        if (!(frame->flags & FRAME_NEGATIVE))
            publish_confirmed(inspection, slot_actor(inspection, slot), publish);
}

/* ---- other nodes ---- */

/* The first commit index that a leader tells may be one that it has inherited. */
static void commit_judge(const struct inspection *inspection, const struct frame *frame)
{
    struct inspected_replica *replica = inspection->replica;
    struct raft_message message;
    raft_frame_read(frame, &message);
    uint64_t commit = position_of(frame->term, message.commit);
    if (commit <= replica->told)
        return;
    if (replica->first_entry >> 32 == frame->term && commit >= replica->first_entry)
        JUDGE(inspection, COMMIT_MAJORITY, is_raft_majority(inspection, raft_holders(inspection, commit)), commit,
              raft_holders(inspection, commit));
    else
        JUDGE(inspection, COMMIT_OWN_TERM, replica->told >> 32 != frame->term, frame->term, message.commit);
    replica->told = commit;
}

/* With fencing, the successor need not have all operations. */
void leaders_sent(const struct inspection *inspection, uint16_t peer, const struct frame *frame)
{
    const struct inspected_replica *replica = inspection->replica;
    bool joins_last = frame->kind == FRAME_JOIN && (frame->flags & FRAME_LAST) && inspection->config->session_ns == 0;
    uint64_t last = is_raft(inspection) ? replica->last : replica->made;
    if (frame->kind == FRAME_RAFT_APPEND || frame->kind == FRAME_RAFT_ENTRY) {
        if (replicas_of(inspection) >> peer & 1)
            commit_judge(inspection, frame);
    } else if ((joins_last || frame->kind == FRAME_RAFT_TAKE_OVER) && last >> 32 == frame->term) {
        JUDGE(inspection, SUCCESSOR_COMPLETE, peer_of(inspection, peer)->acked >= last, last, peer);
    }
}

static void role_observed(const struct inspection *inspection, const struct observation *seen)
{
    struct inspected_replica *replica = inspection->replica;
    bool leads = seen->value == ROLE_PRIMARY;
    if (leads != replica->leads || (leads && seen->tag != replica->term))
        leaders_forget(inspection);
    replica->leads = leads;
    if (!leads)
        return;
    if (seen->tag != replica->term)
        replica->confirmed = 0;
    replica->term = seen->tag;
    replica->in_sync = (uint16_t)seen->position;
}

/* The node reports a proposal before it stores the new view. */
static void proposal_judge(const struct inspection *inspection, const struct observation *seen)
{
    const struct inspected_replica *replica = inspection->replica;
    uint64_t added = seen->position & ~(uint64_t)replica->ballot.view.in_sync;
    uint64_t lacking = added & ~(uint64_t)followers_with(inspection, replica->confirmed);
    JUDGE(inspection, JOINS_COMPLETE, lacking == 0, replica->confirmed, lacking);
}

/* The answer to a dead letter ends with its term. A quorum queue has committed the death, so the message stays dead,
 * and each later term begins with the oldest dead messages again. A node that is behind can still publish a letter of
 * an earlier term. */
static void letter_published(struct inspection *inspection, const struct observation *seen)
{
    struct inspected_replica *replica = inspection->replica;
    const struct arena *arena = &inspection->inspector->arena;
    bool judged = replica->leads && !inspection->behind;
    uint32_t term;
    inspection->subject = message_key(&seen->message);
    for (uint64_t place = 0;
         judged && omap_ceiling(arena, &replica->letters, place, &place, &term) && place < seen->value; place++)
        JUDGE(inspection, LETTERS_RESUMED, term == replica->term, replica->term, term);
    map_put(inspection, &replica->letters, seen->value, (uint32_t)replica->term);
}

/* A copy can revive a message if the queue has lost committed entries. */
static void letters_observed(struct inspection *inspection, const struct observation *seen)
{
    struct arena *arena = &inspection->inspector->arena;
    if (seen->kind == OBSERVE_DEAD_LETTERED && seen->value != 0)
        letter_published(inspection, seen);
    else if (seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_DROPPED || seen->kind == OBSERVE_DISCARDED)
        omap_remove(arena, &inspection->replica->letters, seen->value);
    else if (seen->kind == OBSERVE_PLACED && seen->value == PLACED_BY_COPY)
        omap_clear(arena, &inspection->replica->letters);
}

void leaders_observed(struct inspection *inspection, const struct observation *seen)
{
    struct inspected_replica *replica = inspection->replica;
    if (!inspection->inspector->config.only_raft && is_raft(inspection))
        letters_observed(inspection, seen);
    if (seen->kind == OBSERVE_ROLE)
        role_observed(inspection, seen);
    if (!replica->leads)
        return;
    if (seen->kind == OBSERVE_APPENDED)
        message_entered(inspection, seen);
    else if (seen->kind == OBSERVE_PROPOSED)
        proposal_judge(inspection, seen);
    if (seen->kind == OBSERVE_APPENDED || seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_DROPPED)
        replica->made = seen->tag;
}
