/* The snapshot of a quorum queue travels to a follower that needs entries which the leader has forgotten. It contains
 * the committed state, as a difference to that of the follower:
 *
 *   COPY_OFFERED      the leader's log starts behind entry `tag` of term `hint`
 *   COPY_WANTED       the follower has undone its uncommitted entries, and knows the places up to `tag`
 *   COPY with FIRST   the copy begins, or begins again
 *   KEEP              the known messages from place `hint` to place `tag` still exist and were never delivered
 *   COPY              the message at place `hint`, with the status `count`
 *   SHIP              the copied message at place `hint` has the status `count` now, or has left (SETTLE)
 *   COPY_CONSUMER     the consumer `hint` has the rank `tag` now; 0: it is gone
 *   COPY with LAST    the copy corresponds to entry `tag` of term `count`. message: struct senders
 *
 * The queue goes on meanwhile. If the leader forgets a change before it could send it, the copy begins again, with KEEP
 * for the places that were copied. At the end, the follower removes the messages at all other places. */
#include "models/replication/quorum_roster.h"

/* ---- the leader ---- */

static bool copy_needs(const struct outgoing_copy *copy, const union quorum_entry *entry)
{
    bool changes = entry->change.kind == QUORUM_STATUS || entry->change.kind == QUORUM_LEAVE;
    return (changes && entry->change.place <= copy->copied) || entry_is_of_consumer(entry);
}

void quorum_copies_pass(struct quorum *quorum, uint64_t index, const union quorum_entry *entry)
{
    for (uint32_t left = quorum->copies; left != 0; left &= left - 1) {
        struct outgoing_copy *copy = &quorum->outgoing[__builtin_ctz(left)];
        copy->next += copy->next == index && !copy_needs(copy, entry);
    }
}

/* The status of a message without the uncommitted entries. */
static uint32_t committed_status(const struct node *node, const struct raft *raft, const struct entry *message)
{
    uint32_t status = queue_status(queue_at(node, message->queue), message);
    for (uint64_t index = raft_applied(raft) + 1; status != 0 && index <= raft_last(raft); index++) {
        union quorum_entry entry = quorum_entry_of(raft_entry_at(raft, &node->pool.arena, index));
        if (entry.change.kind != QUORUM_ENTER && entry.change.place == message->place)
            return entry.change.before;
    }
    return status;
}

/* The last of the consecutive places behind an undelivered message whose messages are undelivered, too. Without
 * priorities all of them are, because messages are first delivered in their order. */
static uint64_t undelivered_end(const struct pool *pool, const struct queue *queue, uint64_t place, uint64_t most)
{
    if (!queue->ranked)
        return omap_run_end(&pool->arena, &queue->index, place, most);
    for (; place < most; place++) {
        struct entry_ref next = queue_find(pool, queue, place + 1);
        if (next.at == 0 || queue_status(queue, entry_at(pool, next)) != 0)
            break;
    }
    return place;
}

static bool next_message(const struct node *node, const struct raft *raft, struct outgoing_copy *copy,
                         struct frame *frame)
{
    const struct omap *index = &queue_at(node, frame->queue)->index;
    struct entry_ref ref;
    uint64_t place;
    if (!omap_ceiling(&node->pool.arena, index, copy->copied + 1, &place, &ref.at) || place > raft_applied(raft))
        return false;
    frame->hint = copy->copied = place;
    frame->count = committed_status(node, raft, entry_at(&node->pool, ref));
    if (place <= copy->known && frame->count == 0) {
        frame->kind = FRAME_KEEP;
        frame->tag = copy->copied = undelivered_end(&node->pool, queue_at(node, frame->queue), place, copy->known);
    } else {
        frame->message = entry_copy(&node->pool, entry_at(&node->pool, ref));
    }
    return true;
}

static bool consumer_frame(const struct node *node, uint64_t name, struct frame *frame)
{
    frame->kind = FRAME_COPY_CONSUMER;
    frame->hint = name;
    frame->tag = roster_rank(node, frame->queue, name);
    return true;
}

static bool next_consumer(const struct node *node, uint16_t peer, struct frame *frame)
{
    if (!quorum_at(node, frame->queue)->has_roster)
        return false;
    uint64_t *name = &roster_at(node, frame->queue)->copied[peer];
    return roster_next(node, frame->queue, name) != 0 && consumer_frame(node, (*name)++, frame);
}

static bool next_change(const struct node *node, const struct raft *raft, struct outgoing_copy *copy,
                        struct frame *frame)
{
    while (copy->next <= raft_applied(raft)) {
        union quorum_entry entry = quorum_entry_of(raft_entry_at(raft, &node->pool.arena, copy->next++));
        if (!copy_needs(copy, &entry))
            continue;
        if (entry_is_of_consumer(&entry))
            return consumer_frame(node, entry.change.place - QUORUM_CONSUMER, frame);
        frame->kind = FRAME_SHIP;
        frame->flags = entry.change.kind == QUORUM_LEAVE ? FRAME_SETTLE : FRAME_REQUEUE;
        frame->hint = entry.change.place;
        frame->count = entry.change.status;
        return true;
    }
    return false;
}

static void outgoing_end(struct quorum *quorum, uint16_t peer)
{
    quorum->outgoing[peer] = (struct outgoing_copy){0};
    quorum->copies &= (uint16_t) ~(1U << peer);
}

static void next_frame(const struct node *node, uint16_t peer, struct frame *frame)
{
    struct quorum *quorum = quorum_at(node, frame->queue);
    const struct raft *raft = quorum_raft(node, quorum);
    struct outgoing_copy *copy = &quorum->outgoing[peer];
    uint64_t applied = raft_applied(raft);
    frame->kind = FRAME_COPY;
    if (copy->phase == COPY_WANTED || (copy->next <= applied && !raft_entry_at(raft, &node->pool.arena, copy->next))) {
        uint64_t known = copy->copied > copy->known ? copy->copied : copy->known;
        *copy = (struct outgoing_copy){.phase = COPY_FLOWS, .next = applied + 1, .known = known <= applied ? known : 0};
        frame->flags = FRAME_FIRST;
        if (quorum->has_roster)
            roster_at(node, frame->queue)->copied[peer] = 0;
    } else if (!next_change(node, raft, copy, frame) && !next_message(node, raft, copy, frame) &&
               !next_consumer(node, peer, frame)) {
        frame->flags = FRAME_LAST;
        frame->tag = applied;
        frame->count = (uint32_t)raft_applied_term(raft, &node->pool.arena);
        memcpy(&frame->message, &quorum->committed, sizeof frame->message);
        outgoing_end(quorum, peer);
    }
}

bool quorum_copy_send(struct step *step, uint16_t queue, uint16_t peer)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    uint64_t applied;
    bool offers = raft_needs_copy(raft, peer, &applied);
    if (!offers && quorum->outgoing[peer].phase < COPY_WANTED && quorum->incoming.phase != COPY_OFFERED)
        return false;
    struct raft_view view = raft_view(raft, &node->pool.arena);
    struct frame frame = {.queue = queue, .term = view.term};
    if (offers) {
        frame.kind = FRAME_COPY_OFFERED;
        raft_offer_copy(raft, peer, &frame.tag, &frame.hint);
        quorum->outgoing[peer] = (struct outgoing_copy){.phase = COPY_OFFERED};
        quorum->copies |= (uint16_t)(1U << peer);
    } else if (raft_is_offered(raft, peer)) {
        next_frame(node, peer, &frame);
    } else if (view.leader == 1 + peer && raft_awaits_copy(raft) && !raft_must_undo(raft)) {
        frame.kind = FRAME_COPY_WANTED;
        frame.tag = quorum->incoming.known;
        quorum->incoming.phase = COPY_WANTED;
    } else {
        return false;
    }
    step_send(step, peer_slot(node, peer), &frame);
    return true;
}

/* ---- the follower ---- */

static void incoming_reset(struct node *node, struct quorum *quorum, enum copy_phase phase)
{
    seqset_clear(&node->pool.arena, &quorum->incoming.kept);
    quorum->incoming = (struct incoming_copy){.phase = phase};
}

static void status_receive(struct step *step, struct entry_ref ref, uint32_t status)
{
    struct node *node = step->node;
    const struct entry *entry = entry_at(&node->pool, ref);
    if (queue_status(queue_at(node, entry->queue), entry) == status)
        return;
    queue_set_status(&node->pool, queue_at(node, entry->queue), ref, status);
    log_append_entry(step, RECORD_FAILURE, ref, 0, 0);
}

static void message_receive(struct step *step, struct entry_ref ref, const struct frame *frame)
{
    struct pool *pool = &step->node->pool;
    if (ref.at != 0 && message_same(content_at(pool, entry_at(pool, ref)->content), &frame->message)) {
        status_receive(step, ref, frame->count);
        return;
    }
    if (ref.at != 0)
        quorum_discard(step, ref, 0, 0);
    ref = queue_insert(pool, queue_at(step->node, frame->queue), content_new(pool, &frame->message), frame->hint,
                       frame->count);
    log_append_entry(step, RECORD_MESSAGE, ref, 0, 0);
    step_observe(step, OBSERVE_APPENDED, entry_at(pool, ref));
}

static void part_receive(struct step *step, struct quorum *quorum, const struct frame *frame)
{
    struct node *node = step->node;
    struct incoming_copy *copy = &quorum->incoming;
    struct entry_ref ref = queue_find(&node->pool, queue_at(node, frame->queue), frame->hint);
    if (frame->kind == FRAME_SHIP) {
        mark_hit(&node->marks, MARK_CHANGE_DURING_COPY);
        if (ref.at != 0 && (frame->flags & FRAME_SETTLE))
            quorum_discard(step, ref, 0, 0);
        else if (ref.at != 0)
            status_receive(step, ref, frame->count);
    } else if (frame->kind == FRAME_COPY_CONSUMER) {
        CHECK(quorum->has_roster);
        roster_copy_receive(step, frame);
    } else if (frame->kind == FRAME_KEEP) {
        mark_hit(&node->marks, MARK_COPY_KEEPS);
        CHECK(seqset_append(&node->pool.arena, &copy->kept, frame->hint, frame->tag));
    } else if (frame->flags & FRAME_LAST) {
        copy->phase = COPY_SWEEPS;
        copy->index = frame->tag;
        copy->term = frame->count;
        memcpy(&quorum->committed, &frame->message, sizeof quorum->committed);
    } else {
        CHECK(seqset_append(&node->pool.arena, &copy->kept, frame->hint, frame->hint));
        message_receive(step, ref, frame);
    }
}

/* The places whose messages are those of the leader, if it still has them. A forgetful queue can have given a committed
 * place to another message, unless the log of the leader starts in the term of the last applied entry. */
static uint64_t places_known(const struct node *node, const struct quorum *quorum, uint64_t start_term)
{
    const struct raft *raft = quorum_raft(node, quorum);
    return quorum->forgetful && raft_applied_term(raft, &node->pool.arena) != start_term ? 0 : raft_applied(raft);
}

/* Frames of an earlier offer, term or leader have no effect. */
bool quorum_copy_receive(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    struct raft_view view = raft_view(raft, &node->pool.arena);
    bool of_leader = frame->term == view.term && view.leader == 1 + peer;
    switch (frame->kind) {
    case FRAME_COPY_WANTED:
        if (frame->term == view.term && quorum->outgoing[peer].phase == COPY_OFFERED)
            quorum->outgoing[peer] = (struct outgoing_copy){.phase = COPY_WANTED, .known = frame->tag};
        return true;
    case FRAME_COPY_OFFERED:
        if (of_leader && raft_accept_copy(raft, &node->pool.arena, frame->tag, frame->hint)) {
            mark_hit(&node->marks, MARK_COPY_BEGINS);
            incoming_reset(node, quorum, COPY_OFFERED);
            quorum->incoming.known = view.voided ? 0 : places_known(node, quorum, frame->hint);
        }
        return true;
    case FRAME_COPY:
    case FRAME_COPY_CONSUMER:
    case FRAME_KEEP:
    case FRAME_SHIP:
        if (!of_leader || !raft_awaits_copy(raft) || raft_must_undo(raft))
            return true;
        mark_if(&node->marks, MARK_COPY_OVERTAKEN,
                (frame->flags & FRAME_FIRST) && quorum->incoming.phase == COPY_FLOWS);
        if ((frame->flags & FRAME_FIRST) && quorum->has_roster)
            roster_copy_begin(step, queue);
        if (frame->flags & FRAME_FIRST)
            incoming_reset(node, quorum, COPY_FLOWS);
        else if (quorum->incoming.phase == COPY_FLOWS)
            part_receive(step, quorum, frame);
        return true;
    default:
        return false;
    }
}

/* Removes the next message that the copy does not contain. False: there is none. */
static bool sweep_next(struct step *step, uint16_t queue, struct incoming_copy *copy)
{
    const struct arena *block = &step->node->pool.arena;
    struct entry_ref ref;
    uint64_t first;
    uint32_t length;
    while (omap_ceiling(block, &queue_at(step->node, queue)->index, copy->sweep, &copy->sweep, &ref.at)) {
        if (!omap_floor(block, &copy->kept.runs, copy->sweep, &first, &length) || first + length <= copy->sweep) {
            quorum_discard(step, ref, 0, 0);
            return true;
        }
        copy->sweep = first + length;
    }
    return false;
}

void quorum_copy_review(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    struct incoming_copy *copy = &quorum->incoming;
    for (uint16_t peer = 0; quorum->copies >> peer != 0; peer++)
        if (!raft_is_offered(raft, peer))
            outgoing_end(quorum, peer);
    if (copy->phase != COPY_NONE && !raft_awaits_copy(raft)) {
        mark_hit(&node->marks, MARK_COPY_INTERRUPTED);
        incoming_reset(node, quorum, COPY_NONE);
    }
    if (copy->phase != COPY_SWEEPS)
        return;
    work_add(node, WORK_REVIEW, queue);
    if (sweep_next(step, queue, copy))
        return;
    raft_finish_copy(raft, &node->pool.arena, copy->index, copy->term);
    quorum_write(step, queue);
    quorum_observe_place(step, queue, PLACED_BY_COPY, copy->term, copy->index);
    quorum->repeat = 0;
    incoming_reset(node, quorum, COPY_NONE);
}
