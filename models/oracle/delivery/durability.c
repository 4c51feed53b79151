/* Durability: every confirmed message is settled by a consumer, removed by a declared rule, or held by a node that may
 * serve it. A crash is not a declared rule: it loses the messages that exist only in a node's memory. If the queue does
 * not promise durability, the loss is reported as a finding, not as a violation.
 *
 * The judge counts only facts that are visible outside the nodes. A message is confirmed when its producer receives the
 * confirm. It is settled when a consumer acknowledges it; with automatic acknowledgements, when it is delivered, so a
 * message that never arrives is lost. A node holds the copies that it reported, except those that a crash has
 * destroyed. So the judge detects a node that confirms too early, settles without an acknowledgement, or does not
 * recover all copies from its log.
 *
 * The same counts reveal settlements that are undone: after a restart, a node must not have more copies than its log
 * contains. */
#include "models/oracle/oracle_block.h"

static bool routable(const struct oracle *oracle, const struct message *message)
{
    return queue_is_there(oracle, message->route);
}

static bool settled(const struct oracle *oracle, const struct message *message)
{
    const struct client_view *producer = message_producer(oracle, message);
    return producer == NULL || seqset_has(&oracle->arena, &producer->settled, message->sequence);
}

struct live *live_make(struct oracle *oracle, const struct message *message)
{
    struct client_view *producer = message_producer(oracle, message);
    struct live *live = producer == NULL ? NULL : producer_live(oracle, producer, message->sequence);
    if (live != NULL || producer == NULL)
        return live;
    uint32_t at = live_take(oracle);
    if (at == 0 || !omap_put(&oracle->arena, &producer->live, message->sequence, at)) {
        oracle->full = 1;
        return NULL;
    }
    live = live_at(oracle, (struct live_ref){at});
    live->flags = seqset_has(&oracle->arena, &producer->settled, message->sequence) ? LIVE_DONE : 0;
    return live;
}

bool live_held_by_nodes(const struct oracle *oracle, const struct live *live, uint16_t queue)
{
    node_set serving = UINT64_MAX;
    bool votes = false;
    if (queue < oracle->config.queues && queue_state(oracle, queue)->epoch != 0) {
        serving = queue_state(oracle, queue)->in_sync | queue_state(oracle, queue)->eligible;
        votes = queue_state(oracle, queue)->config.confirm_after == CONFIRM_AFTER_MAJORITY;
    }
    node_set holders = live_holders(oracle, live) & serving;
    uint32_t lacking = 0;
    for (node_set left = votes ? serving & ~holders : 0; left != 0; left &= left - 1)
        lacking += !live->at[nodes_first(left)].wiped;
    bool elects_without = 2 * lacking > bits_count(serving);
    return holders != 0 && !elects_without;
}

static bool live_is_over(const struct oracle *oracle, const struct live *live)
{
    bool held = live->in_flight > 0;
    for (uint32_t node = 0; node < oracle->config.nodes && !held; node++)
        held = live_held_by(live, node);
    return !held;
}

static struct mismatch loss_mismatch(const struct oracle *oracle, const struct live *live, uint16_t queue)
{
    node_set holders = live_holders(oracle, live);
    if (holders == 0 || queue >= oracle->config.queues)
        return *MISMATCH(NO_COPY, 0);
    if (live_held_by_nodes(oracle, live, queue))
        return *MISMATCH(FEW_COPIES, queue_state(oracle, queue)->config.min_in_sync, holders);
    return *MISMATCH(NO_ELECTABLE_COPY, holders, queue_state(oracle, queue)->in_sync & ~holders);
}

static void live_lost(struct judgement *judgement, struct live *live, const struct message *message)
{
    if ((live->flags & LIVE_LOST) != 0)
        return;
    live->flags |= LIVE_LOST;
    struct mismatch mismatch = loss_mismatch(judgement->oracle, live, message->route);
    if (routable(judgement->oracle, message) && queue_state(judgement->oracle, message->route)->config.risks_early &&
        message_producer(judgement->oracle, message)->config.early) {
        judge_finding(judgement, PROPERTY_DURABILITY, message, &mismatch);
        return;
    }
    damage_lost(judgement, live, message->route);
    judge_breach(judgement, PROPERTY_DURABILITY, message, &mismatch);
}

static void live_forget(struct oracle *oracle, struct client_view *producer, const struct live *live, uint64_t sequence)
{
    uint16_t queue = producer->config.queue;
    /* In a quorum queue, a delivery counts as a confirm, although the producer may send the message again. */
    bool quorum = queue < oracle->config.queues &&
                  queue_state(oracle, queue)->config.confirm_after == CONFIRM_AFTER_MAJORITY;
    bool confirmed =
        (live->flags & LIVE_CONFIRMED) != 0 && !(quorum && seqset_has(&oracle->arena, &producer->delivered, sequence));
    /* A copy of a lost message can still be on its way to a follower, with its count of failed deliveries. */
    bool may_return = !confirmed || sequence >= ONE_DEATH || live->failures > 0;
    if (may_return && (live->flags & LIVE_DONE) == 0 && sequence > producer->forgotten)
        producer->forgotten = sequence;
    live_end(oracle, producer, sequence);
}

/* A quorum queue replicates deaths, but only its leader reports them. If the leader loses its copy, the entries of the
 * message and of its death can still be on their way to a follower. */
static void death_remember(const struct judgement *judgement, struct client_view *producer, const struct live *live,
                           uint64_t sequence)
{
    struct oracle *oracle = judgement->oracle;
    bool lost = judgement->seen->kind == OBSERVE_CRASHED || judgement->seen->kind == OBSERVE_DISCARDED;
    if (!live_is_dying(live) || !lost || !queue_is_quorum(queue_state(oracle, producer->config.queue)))
        return;
    uint64_t range = live->died ? SENT_AND_DIED : SENT_AND_REJECTED;
    oracle->full |= !seqset_add(&oracle->arena, &producer->sent, range + sequence, NULL);
}

/* Judges a message when it is confirmed or loses a copy. May end the life of `live`. */
static void live_judge(struct judgement *judgement, struct live *live, const struct message *message)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *producer = message_producer(oracle, message);
    bool confirmed = (live->flags & (LIVE_CONFIRMED | LIVE_DONE)) == LIVE_CONFIRMED;
    if (confirmed)
        judge_exercise(judgement, PROPERTY_DURABILITY);
    if (confirmed && live->in_flight == 0 && !live_held_by_nodes(oracle, live, producer->config.queue))
        live_lost(judgement, live, message);
    if (live->unsettled && !live_held_by_nodes(oracle, live, producer->config.queue)) {
        struct mismatch mismatch = loss_mismatch(oracle, live, message->route);
        judge_finding(judgement, PROPERTY_DURABILITY, message, &mismatch);
        live->unsettled = 0;
    }
    if ((!confirmed || (live->flags & LIVE_LOST) != 0) && live_is_over(oracle, live)) {
        death_remember(judgement, producer, live, message->sequence);
        live_forget(oracle, producer, live, message->sequence);
    }
}

/* ---- copies in logs ---- */

static void log_event_add(struct judgement *judgement, bool went)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct node_view *node = node_view(oracle, seen->actor);
    if (!oracle->config.tracks_log)
        return;
    struct log_event_ref ref = {arena_take(&oracle->arena, sizeof(struct log_event) / UNIT_BYTES)};
    if (ref.at == 0) {
        oracle->full = 1;
        return;
    }
    *log_event_at(oracle, ref) = (struct log_event){
        .position = seen->position,
        .sequence = seen->message.sequence,
        .producer = view_number(oracle, message_producer(oracle, &seen->message)),
        .went = went,
    };
    if (node->first_event.at == 0)
        node->first_event = ref;
    else
        log_event_at(oracle, node->last_event)->next = ref;
    node->last_event = ref;
}

static struct log_event log_event_take(struct oracle *oracle, struct node_view *node)
{
    struct log_event_ref ref = node->first_event;
    struct log_event event = *log_event_at(oracle, ref);
    node->first_event = event.next;
    if (event.next.at == 0)
        node->last_event.at = 0;
    arena_give(&oracle->arena, ref.at, sizeof event / UNIT_BYTES);
    return event;
}

void durability_synced(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct node_view *node = node_view(oracle, judgement->seen->actor);
    uint64_t synced = judgement->seen->position;
    while (node->first_event.at != 0 && log_event_at(oracle, node->first_event)->position <= synced) {
        struct log_event event = log_event_take(oracle, node);
        if (!node->blank || event.went)
            continue;
        struct live *live = producer_live(oracle, client_view(oracle, event.producer), event.sequence);
        if (live != NULL && live_held_by(live, judgement->seen->actor))
            live->at[judgement->seen->actor].wiped = 0;
    }
}

/* The crash has cut off the record of this event, so the event is undone. The count may wrap around in between, because
 * events are undone in their original order. */
static void log_event_undo(struct judgement *judgement, const struct log_event *event)
{
    struct oracle *oracle = judgement->oracle;
    struct message message = view_message(oracle, event->producer, event->sequence);
    struct live *live = live_make(oracle, &message);
    if (live == NULL)
        return;
    uint16_t *written = &live->at[judgement->seen->actor].written;
    *written = (uint16_t)(*written + (event->went ? 1 : -1));
}

/* ---- copies come and go ---- */

/* Whether a publish created this copy. Otherwise a replica received it from its primary. */
static bool copy_is_published(const struct judgement *judgement)
{
    uint16_t queue = judgement->seen->message.route;
    if (queue >= judgement->oracle->config.queues)
        return false;
    const struct queue_state *state = queue_state(judgement->oracle, queue);
    return state->config.replication != REPLICATION_PASSIVE || (state->leading >> judgement->seen->actor & 1) != 0;
}

/* Only a replicated copy inherits the death. A message that is published again must be delivered, or die again. */
static bool death_recall(const struct judgement *judgement, uint64_t range)
{
    struct oracle *oracle = judgement->oracle;
    struct seqset *sent = &message_producer(oracle, &judgement->seen->message)->sent;
    uint64_t key = range + judgement->seen->message.sequence;
    if (!seqset_has(&oracle->arena, sent, key))
        return false;
    oracle->full |= !seqset_remove(&oracle->arena, sent, key);
    return !copy_is_published(judgement);
}

void durability_appended(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct oracle *oracle = judgement->oracle;
    bool again = copy_is_published(judgement) && message_live(oracle, &seen->message) != NULL;
    struct live *live = live_make(oracle, &seen->message);
    if (live == NULL)
        return;
    if (!oracle->config.tracks_log || seen->position == 0 || !node_view(oracle, seen->actor)->blank)
        live->at[seen->actor].wiped = 0; /* otherwise at the fsync of this copy */
    if (again && (live->flags & LIVE_DONE) == 0)
        live->flags |= LIVE_RESENT;
    if (oracle->config.rules && death_recall(judgement, SENT_AND_DIED))
        live->died = 1;
    if (oracle->config.rules && death_recall(judgement, SENT_AND_REJECTED))
        live->rejected = 1;
    if (seen->position == 0) {
        live->at[seen->actor].memory++;
        return;
    }
    live->at[seen->actor].written++;
    node_view(oracle, seen->actor)->written++;
    log_event_add(judgement, false);
}

/* A replica that lost its disk votes as if it had the newest log of its group, until it has caught up
 * (models/raft/rejoin.c). A copy can take a confirmed message from it before then: it undoes its entries first, and
 * a new leader may copy an older state than the last one did. It still elects no leader that lacks the message. */
static bool repair_begins_again(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    return seen->kind == OBSERVE_DISCARDED && (seen->flags & FRAME_MORE) != 0 &&
           node_view(judgement->oracle, seen->actor)->blank;
}

void durability_removed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct oracle *oracle = judgement->oracle;
    struct live *live = message_live(oracle, &seen->message);
    if (live == NULL)
        return;
    struct live_copies *copies = &live->at[seen->actor];
    live->at[seen->actor].wiped = 0;
    if (seen->kind != OBSERVE_DISCARDED)
        live->unsettled = 0;
    if (repair_begins_again(judgement))
        live->at[seen->actor].wiped = 1;
    if (seen->position != 0 && copies->written > 0) {
        copies->written--;
        bounded_disk_removing(judgement);
        node_view(oracle, seen->actor)->written--;
        log_event_add(judgement, true);
    } else if (copies->memory > 0) {
        copies->memory--;
    }
    live_judge(judgement, live, &seen->message);
}

/* ---- answers and acknowledgements ---- */

/* With `min-in-sync`, enough replicas have a message before its confirm. With automatic acknowledgements, it may
 * already have left them. */
static bool live_has_replicas(const struct oracle *oracle, const struct live *live, uint16_t queue)
{
    const struct queue_state *state = queue_state(oracle, queue);
    uint32_t holders = 0;
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        holders += live_held_by(live, node) || (state->doubted >> node & 1) ||
                   (live->at[node].wiped && (state->damage.unsound >> node & 1));
    return !queue_confirms_everywhere(state) || (live->flags & LIVE_UNEVEN) != 0 ||
           holders >= state->config.min_in_sync;
}

/* From now on, the message must survive until a consumer settles it. */
static void durability_begins(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct oracle *oracle = judgement->oracle;
    judge_exercise(judgement, PROPERTY_DURABILITY);
    if (settled(oracle, &seen->message))
        return;
    struct live *live = live_make(oracle, &seen->message);
    if (live == NULL)
        return;
    live->flags |= LIVE_CONFIRMED;
    if (!live_has_replicas(oracle, live, seen->message.route) &&
        !message_producer(oracle, &seen->message)->config.early)
        live_lost(judgement, live, &seen->message);
    replicas_agree_answered(judgement, live, &seen->message);
    live_judge(judgement, live, &seen->message);
}

void durability_answered(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    if ((seen->flags & FRAME_NEGATIVE) == 0 && routable(judgement->oracle, &seen->message))
        durability_begins(judgement);
}

/* A quorum queue delivers only messages that a majority has. So a delivered message must survive like a confirmed one,
 * even if its producer has no confirm yet. */
void durability_delivered(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    if (routable(judgement->oracle, &seen->message) && !observer_view(judgement)->config.auto_ack &&
        queue_state(judgement->oracle, seen->message.route)->config.confirm_after == CONFIRM_AFTER_MAJORITY)
        durability_begins(judgement);
}

/* The message need not survive any more. */
static void durability_ends(struct oracle *oracle, const struct message *message)
{
    struct client_view *producer = message_producer(oracle, message);
    if (producer == NULL)
        return;
    if (!seqset_add(&oracle->arena, &producer->settled, message->sequence, NULL))
        oracle->full = 1;
    struct live *live = producer_live(oracle, producer, message->sequence);
    if (live == NULL)
        return;
    live->flags = LIVE_DONE;
    live->held = 0;
    if (live_is_over(oracle, live))
        live_end(oracle, producer, message->sequence);
}

/* A worker can acknowledge a message to a leader that is already dead. If its successor lacks the message, the broker
 * has forgotten it, although nothing is lost. A run reports that for a queue without the guarantee, because it shows
 * that the run was lucky. */
void durability_ack_sent(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct message *message = &judgement->seen->message;
    struct live *live = message_live(oracle, message);
    if (live == NULL || !oracle->config.reviews || (judgement->seen->flags & FRAME_NEGATIVE) != 0 ||
        observer_view(judgement)->config.auto_ack || !routable(oracle, message))
        return;
    bool is_promised = properties_has(queue_state(oracle, message->route)->config.promised, PROPERTY_DURABILITY);
    if (!is_promised && (live->flags & (LIVE_CONFIRMED | LIVE_DONE | LIVE_LOST)) == LIVE_CONFIRMED)
        live->unsettled = live_held_by_nodes(oracle, live, message->route);
}

/* An acknowledgement settles the message. So does a rejection without requeue, unless its dead letter must arrive. */
void durability_acked(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    bool negative = (seen->flags & FRAME_NEGATIVE) != 0;
    if (negative && (seen->flags & FRAME_REQUEUE) != 0)
        return;
    if (!negative || !routable(oracle, &seen->message) || !queue_state(oracle, seen->message.route)->config.passes_on)
        durability_ends(judgement->oracle, &seen->message);
}

static void live_doom(struct oracle *oracle, struct live *live, const struct message *message)
{
    struct client_view *producer = message_producer(oracle, message);
    live->flags |= LIVE_DOOMED;
    if (producer->config.idempotent)
        oracle->full |= !seqset_add(&oracle->arena, &producer->sent, SENT_AND_DOOMED + message->sequence, NULL);
}

/* An old leader may still remove messages, but the others follow it only if it is elected again. */
void durability_exhausted(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const struct queue_state *queue = queue_state(judgement->oracle, seen->queue);
    struct live *live = message_live(judgement->oracle, &seen->message);
    if (queue->config.replication != REPLICATION_PASSIVE || queue->primary == seen->actor)
        durability_ends(judgement->oracle, &seen->message);
    else if (live != NULL && (queue->leading >> seen->actor & 1) != 0)
        live_doom(judgement->oracle, live, &seen->message);
}

/* A leader that is elected again confirms the repetition of a message that it has removed while it was deposed. */
void durability_repeated(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct message *message = &judgement->seen->message;
    const struct client_view *producer = message_producer(oracle, message);
    const struct live *live = message_live(oracle, message);
    if (producer != NULL && seqset_has(&oracle->arena, &producer->sent, SENT_AND_DOOMED + message->sequence) &&
        (live == NULL || !live_held_by(live, judgement->seen->actor)) &&
        queue_state(oracle, judgement->seen->queue)->primary == judgement->seen->actor)
        durability_ends(oracle, message);
}

/* ---- automatic acknowledgements: messages on their way to a consumer ---- */

/* The consumer's end of the connection that the node has sent on; NULL: the consumer has already closed it. */
static struct link_view *dispatched_link(const struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    uint32_t client = judgement->seen->connection / 2u, node = judgement->seen->actor;
    if (client >= oracle->clients)
        return NULL;
    const struct client_view *consumer = client_view(oracle, client);
    struct link_view *link = link_view(oracle, consumer, consumer->config.links == 1 ? 0 : node);
    return link->open && link->slot == 2 * node + judgement->seen->connection % 2u ? link : NULL;
}

void durability_dispatched(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct oracle *oracle = judgement->oracle;
    struct link_view *link = dispatched_link(judgement);
    struct live *live = message_live(oracle, &seen->message);
    if (link == NULL || live == NULL)
        return;
    uint32_t at = arena_take(&oracle->arena, 1);
    if (at == 0 || !omap_put(&oracle->arena, &link->unacked, seen->tag, at)) {
        oracle->full = 1;
        return;
    }
    *(struct unacked_delivery *)arena_at(&oracle->arena, at) = (struct unacked_delivery){
        .producer = view_number(oracle, message_producer(oracle, &seen->message)), .sequence = seen->message.sequence};
    live->in_flight++;
}

/* The delivery arrived, or it never will, because a later one arrived first or the connection is gone. */
void durability_arrived(struct judgement *judgement, const struct unacked_delivery *unacked, bool delivered)
{
    struct oracle *oracle = judgement->oracle;
    struct message message = view_message(oracle, unacked->producer, unacked->sequence);
    struct live *live = message_live(oracle, &message);
    if (live == NULL)
        return;
    CHECK(live->in_flight > 0);
    live->in_flight--;
    if (!delivered)
        live_judge(judgement, live, &message);
}

/* ---- views ---- */

/* Copies on nodes outside the new in-sync set do not count any more. */
static void live_viewed(struct judgement *judgement, struct live *live, const struct message *message)
{
    bool confirmed = (live->flags & LIVE_CONFIRMED) != 0;
    if (confirmed)
        replicas_agree_answered(judgement, live, message);
    if (confirmed || live->unsettled)
        live_judge(judgement, live, message);
}

static void live_inherited(struct judgement *judgement, struct live *live, const struct message *message)
{
    if (live->failures > 0)
        live->flags |= LIVE_UNSURE;
    if ((live->flags & LIVE_DOOMED) == LIVE_DOOMED && !live_held_by(live, judgement->seen->actor))
        durability_ends(judgement->oracle, message);
    else
        live_viewed(judgement, live, message);
}

void durability_view(struct judgement *judgement, bool inherits)
{
    live_foreach_in(judgement, judgement->seen->queue, inherits ? live_inherited : live_viewed);
}

/* ---- crashes and boots ---- */

static void live_crash(struct judgement *judgement, struct live *live, const struct message *message)
{
    struct node_view *node = node_view(judgement->oracle, judgement->seen->actor);
    struct live_copies *copies = &live->at[judgement->seen->actor];
    bool keeps_records = judgement->seen->value == 0 && node->log_end != 0 && copies->memory == 0;
    if (live->failures > 0 && !keeps_records)
        live->flags |= LIVE_UNSURE;
    if (node->log_end == 0) { /* the disk is lost, or was empty */
        copies->written = 0;
        live->at[judgement->seen->actor].wiped = 1;
    }
    node->written += copies->written;
    copies->absent = copies->written & 0x7fffU;
    copies->memory = 0;
    live_judge(judgement, live, message);
}

/* Undoes the events whose records a crash has cut off. They are the last ones. */
static void log_events_cut(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct node_view *node = node_view(oracle, judgement->seen->actor);
    struct log_event_ref cut = node->first_event, last = {0};
    while (cut.at != 0 && log_event_at(oracle, cut)->position <= judgement->seen->position) {
        last = cut;
        cut = log_event_at(oracle, cut)->next;
    }
    if (last.at == 0)
        node->first_event.at = 0;
    else
        log_event_at(oracle, last)->next.at = 0;
    node->last_event = last;
    while (cut.at != 0) {
        struct log_event event = *log_event_at(oracle, cut);
        arena_give(&oracle->arena, cut.at, sizeof event / UNIT_BYTES);
        log_event_undo(judgement, &event);
        cut = event.next;
    }
}

/* Records that survive a power loss are on the disk. Those that survive the crash of a process can still be lost. */
void durability_crashed(struct judgement *judgement)
{
    log_events_cut(judgement);
    if (judgement->seen->value != 0)
        durability_synced(judgement);
    node_view(judgement->oracle, judgement->seen->actor)->written = 0;
    live_foreach(judgement, live_crash);
}

/* The node must not recover a copy that is not in its log, because the settlement of that copy was on the disk. */
void durability_recovered(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct oracle *oracle = judgement->oracle;
    struct live *live = live_make(oracle, &seen->message);
    if (live == NULL)
        return;
    struct live_copies *copies = &live->at[seen->actor];
    if (copies->absent > 0) {
        copies->absent--;
        return;
    }
    copies->written++;
    node_view(oracle, seen->actor)->written++;
    if (seen->position > node_view(oracle, seen->actor)->log_end)
        return; /* recovery_recovered() reports it */
    bool done = (live->flags & LIVE_DONE) != 0;
    judge_breach(judgement, done ? PROPERTY_SETTLED_STAYS_SETTLED : PROPERTY_RECOVERY, &seen->message,
                 done ? MISMATCH(SETTLED, 0) : MISMATCH(NOT_IN_LOG, 0));
}

/* The copies that were in the log but were not recovered are lost. */
static void live_forgotten(struct judgement *judgement, struct live *live, const struct message *message)
{
    struct live_copies *copies = &live->at[judgement->seen->actor];
    if (copies->absent == 0)
        return;
    copies->written = (uint16_t)(copies->written - copies->absent);
    node_view(judgement->oracle, judgement->seen->actor)->written -= copies->absent;
    copies->absent = 0;
    live_judge(judgement, live, message);
}

void durability_recovery_done(struct judgement *judgement)
{
    if (judgement->seen->value == REFUSE_NOTHING)
        live_foreach(judgement, live_forgotten);
}
