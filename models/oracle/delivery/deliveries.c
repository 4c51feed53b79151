/* The properties of deliveries:
 *
 *   no-phantom      a delivered message was published to this queue, with the same bytes
 *   redelivered     repeated deliveries of a message carry the redelivered flag
 *   fifo            messages of one producer are first delivered in order, and requeued messages come before later ones
 *   delivery-limit  a message is removed when its delivery has failed too often, and not before
 *   prefetch        a consumer never holds more unacknowledged messages than its prefetch
 *   no-duplicate    a consumer that removes duplicates processes each message exactly once */
#include "models/contract/observed_clients.h"
#include "models/contract/retries.h"
#include "models/oracle/audit.h"

void no_phantom_delivered(struct judgement *judgement)
{
    const struct message *message = &judgement->seen->message;
    const struct client_view *producer = message_producer(judgement->oracle, message);
    judge_exercise(judgement, PROPERTY_NO_PHANTOM);
    bool attempted = producer != NULL && message->sequence >= 1 &&
                     message->sequence <= message_sender(judgement->oracle, message)->attempted;
    uint32_t body =
        message_body(message->producer, message_epoch(message), message->sequence % ONE_DEATH, message->size_bytes);
    bool same = message->body == body;
    struct message received = *message; /* the promise of the consumer's queue counts */
    const struct oracle_client *consumer = &observer_view(judgement)->config;
    received.route = consumer->kind == ORACLE_MEMBER ? judgement->seen->queue : consumer->queue;
    if (!attempted || !same || message->route != producer->config.queue || message->route != received.route)
        judge_breach(judgement, PROPERTY_NO_PHANTOM, &received,
                     !attempted ? MISMATCH(NOT_PUBLISHED, 0)
                     : !same    ? MISMATCH(OTHER_BODY, body, message->body)
                                : MISMATCH(OTHER_QUEUE, message->route));
}

/* ---- redelivered ----
 *
 * If a queue has one copy of a message, only its first delivery may lack the flag. Messages that may have several
 * copies are not judged: those that their producer has sent again, or may send again because they were lost. Settled
 * messages are not judged either, because an old delivery may still be on its way.
 *
 * A single consumer receives the deliveries of a message in their order, so every delivery after the first one is a
 * repetition. With several consumers, an older delivery without the flag may arrive after a newer one. */

static bool consumer_is_alone(const struct oracle *oracle, const struct oracle_client *consumer)
{
    return queue_state(oracle, consumer->queue)->config.consumers == 1 && consumer->links == 1;
}

static bool is_repetition(const struct judgement *judgement, const struct client_view *producer, struct live *live)
{
    if (consumer_is_alone(judgement->oracle, &observer_view(judgement)->config))
        return seqset_has(&judgement->oracle->arena, &producer->delivered, judgement->seen->message.sequence);
    bool repeats = (live->flags & LIVE_PLAIN) != 0;
    live->flags |= LIVE_PLAIN;
    return repeats;
}

/* A deposed leader cannot know what its successor has delivered. Followers of a quorum queue deliver for either. */
static bool is_of_deposed_leader(const struct judgement *judgement, struct live *live)
{
    const struct oracle *oracle = judgement->oracle;
    const struct queue_state *queue = queue_state(oracle, observer_view(judgement)->config.queue);
    uint32_t node = judgement->seen->connection / 2u;
    return queue->epoch > 1 && node != queue->primary &&
           (queue->config.confirm_after != CONFIRM_AFTER_MAJORITY || (queue->leading >> node & 1) != 0 ||
            (oracle->config.audits && live_claim(oracle, live)->shared));
}

void redelivered_delivered(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const struct client_view *producer = message_producer(judgement->oracle, &seen->message);
    judge_exercise(judgement, PROPERTY_REDELIVERED);
    if ((seen->flags & FRAME_REDELIVERED) != 0 || producer == NULL || producer->config.links > 1 ||
        seen->message.sequence <= producer->forgotten)
        return;
    struct live *live = producer_live(judgement->oracle, producer, seen->message.sequence);
    if (live == NULL || (live->flags & (LIVE_DONE | LIVE_RESENT)) != 0)
        return;
    if (is_repetition(judgement, producer, live) && !is_of_deposed_leader(judgement, live))
        judge_breach(judgement, PROPERTY_REDELIVERED, &seen->message, MISMATCH(NO_FLAG, seen->connection / 2U));
}

/* ---- fifo ----
 *
 * A requeued message returns to its original place, or in a quorum queue before all new ones. So if the queue has a
 * single consumer, later messages of the same producer must not be delivered for the first time before the requeued
 * one.
 *
 * Deliveries that were already on their way are no breach. A consumer answers in the order of arrival and never holds
 * more than its prefetch. So deliveries after tag t + prefetch - 1 were sent after the node had received the answer to
 * t. The judge counts the deliveries up to that tag instead of storing t: a requeued message can wait for any number of
 * deliveries, and t would make equivalent states different. */

static struct unacked_delivery *unacked_at(const struct oracle *oracle, uint32_t at)
{
    return arena_at(&oracle->arena, at);
}

static bool fifo_gives_back(const struct judgement *judgement)
{
    const uint8_t back = FRAME_NEGATIVE | FRAME_REQUEUE;
    const struct oracle_client *consumer = &observer_view(judgement)->config;
    bool alone = consumer_is_alone(judgement->oracle, consumer);
    return alone && (judgement->seen->flags & (back | FRAME_DELAYED)) == back && consumer->prefetch != 0;
}

static uint64_t returned_key(uint32_t producer, uint64_t sequence)
{
    return (uint64_t)producer << 48 | sequence;
}

/* The consumer has answered the delivery `at` with a requeue. */
static void fifo_give_back(struct judgement *judgement, uint32_t at)
{
    struct link_view *link = observer_link(judgement);
    struct arena *arena = &judgement->oracle->arena;
    struct unacked_delivery *returned = unacked_at(judgement->oracle, at);
    uint64_t key = returned_key(returned->producer, returned->sequence), last;
    uint32_t prefetch = observer_view(judgement)->config.prefetch, value;
    if (!omap_floor(arena, &link->unacked, UINT64_MAX, &last, &value) || last < judgement->seen->tag)
        last = judgement->seen->tag;
    uint64_t arrived = last - judgement->seen->tag + 1;
    returned->on_their_way = arrived < prefetch ? prefetch - (uint32_t)arrived : 0;
    if (omap_get(arena, &link->returned, key) != 0) /* another copy of the message */
        arena_give(arena, at, 1);
    else if (!omap_put(arena, &link->returned, key, at))
        judgement->oracle->full = 1;
}

/* Counts this delivery. Returns the requeued message of the same producer that it overtakes; 0: none. */
static uint64_t fifo_count(const struct judgement *judgement, uint32_t producer)
{
    const struct link_view *link = observer_link(judgement);
    uint64_t key = 0;
    uint32_t at;
    uint64_t overtaken = 0;
    for (; omap_ceiling(&judgement->oracle->arena, &link->returned, key, &key, &at); key++) {
        struct unacked_delivery *returned = unacked_at(judgement->oracle, at);
        if (returned->on_their_way > 0)
            returned->on_their_way--;
        else if (overtaken == 0 && returned->producer == producer)
            overtaken = returned->sequence;
    }
    return overtaken;
}

/* The requeued message was delivered again. */
static void fifo_take_back(struct judgement *judgement, uint32_t producer)
{
    struct arena *arena = &judgement->oracle->arena;
    uint32_t at = omap_remove(arena, &observer_link(judgement)->returned,
                              returned_key(producer, judgement->seen->message.sequence));
    if (at != 0)
        arena_give(arena, at, 1);
}

/* The requeued message will not be delivered again, so no later one overtakes it. */
void fifo_exhausted(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct client_view *producer = message_producer(oracle, &judgement->seen->message);
    if (producer == NULL)
        return;
    uint64_t key = returned_key(view_number(oracle, producer), judgement->seen->message.sequence);
    for (uint32_t client = 0; client < oracle->clients; client++) {
        const struct client_view *consumer = client_view(oracle, client);
        if (consumer->config.kind != ORACLE_CONSUMER || consumer->config.queue != judgement->seen->queue)
            continue;
        uint32_t at = omap_remove(&oracle->arena, &link_view(oracle, consumer, 0)->returned, key);
        if (at != 0)
            arena_give(&oracle->arena, at, 1);
    }
}

/* Whether a rule has removed or refused an earlier copy, so that this one was sent again behind later messages. */
static bool fifo_excuses(const struct oracle *oracle, const struct client_view *producer, uint64_t sequence)
{
    const struct live *live = producer_live(oracle, producer, sequence);
    return oracle->config.rules && (seqset_has(&oracle->arena, &producer->settled, sequence) ||
                                    seqset_has(&oracle->arena, &producer->sent, SENT_IN_VAIN + sequence) ||
                                    (live != NULL && live_is_dying(live)));
}

/* Dead letters and the messages of the guest have no order. */
void fifo_delivered(struct judgement *judgement)
{
    const struct message *message = &judgement->seen->message;
    struct oracle *oracle = judgement->oracle;
    struct client_view *producer = message_producer(oracle, message);
    bool first = false;
    if (producer == NULL)
        return;
    uint32_t view = view_number(oracle, producer);
    fifo_take_back(judgement, view);
    uint64_t overtaken = fifo_count(judgement, view);
    if (!seqset_add(&oracle->arena, &producer->delivered, message->sequence, &first))
        oracle->full = 1;
    if (!first || view >= oracle->clients + oracle->config.further)
        return;
    judge_exercise(judgement, PROPERTY_FIFO);
    bool late = message->sequence < producer->delivered_max;
    if (late && !producer->config.idempotent && queue_is_there(oracle, message->route) &&
        queue_state(oracle, message->route)->config.risks_repeated)
        judge_finding(judgement, PROPERTY_FIFO, message,
                      MISMATCH(LATE, view_message_key(oracle, view, producer->delivered_max)));
    else if ((late && !fifo_excuses(oracle, producer, message->sequence)) || overtaken != 0)
        judge_breach(judgement, PROPERTY_FIFO, message,
                     overtaken != 0 ? MISMATCH(OVERTAKES, view_message_key(oracle, view, overtaken))
                                    : MISMATCH(LATE, view_message_key(oracle, view, producer->delivered_max)));
    if (!late)
        producer->delivered_max = message->sequence;
}

/* ---- delivery-limit ----
 *
 * The leader reports each failed delivery that counts, with the number that it has counted. The judge counts them as
 * well. A new leader of a quorum queue may lack the last failure, because the message was not delivered again yet. In
 * queues without durability, it may lack more, and so may a node after a power loss. A killed process keeps
 * its records, and so the number. If lost nodes count, deliveries can fail again and again without a commit. */

/* The least number that the leader may have counted, including this failure. */
static uint32_t failures_least(const struct queue_state *queue, const struct live *live)
{
    bool durable = queue->config.confirm_after == CONFIRM_AFTER_MAJORITY &&
                   properties_has(queue->config.promised, PROPERTY_DURABILITY);
    if ((live->flags & LIVE_UNSURE) == 0)
        return live->failures + 1u;
    return durable && !queue->config.counts_lost_nodes ? live->failures : 1;
}

/* Whether the judge can count the failures of this message: its queue has a limit and this leader, and no other copy of
 * the message. */
static bool failure_is_judged(const struct judgement *judgement, const struct queue_state *queue,
                              const struct live *live)
{
    const struct message *message = &judgement->seen->message;
    bool leads = queue->config.replication != REPLICATION_PASSIVE || queue->primary == judgement->seen->actor;
    return queue->config.delivery_limit > 0 && leads && live != NULL && !live_is_dying(live) &&
           (live->flags & (LIVE_DONE | LIVE_RESENT)) == 0 &&
           message->sequence > message_producer(judgement->oracle, message)->forgotten;
}

void delivery_limit_failed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const struct queue_state *queue = queue_state(judgement->oracle, seen->queue);
    struct live *live = message_live(judgement->oracle, &seen->message);
    bool removed = seen->kind != OBSERVE_REQUEUED;
    uint32_t counted = seen->message.failures + removed;
    bool deposed = queue->config.replication == REPLICATION_PASSIVE && queue->primary != seen->actor;
    if (deposed && live != NULL && seen->message.failures > live->failures)
        live->flags |= LIVE_DEPOSED;
    if (!failure_is_judged(judgement, queue, live))
        return;
    judge_exercise(judgement, PROPERTY_DELIVERY_LIMIT);
    bool too_many = counted > live->failures + 1u && (live->flags & LIVE_DEPOSED) == 0;
    uint32_t least = failures_least(queue, live), limit = queue->config.delivery_limit;
    if (counted < least || too_many || removed != (counted > limit))
        judge_breach(judgement, PROPERTY_DELIVERY_LIMIT, &seen->message,
                     counted < least || too_many ? MISMATCH(FAILURES, too_many ? live->failures + 1U : least, counted)
                     : removed                   ? MISMATCH(REMOVED_EARLY, limit, counted)
                                                 : MISMATCH(KEPT_BEYOND_LIMIT, limit, counted));
    /* If the histories of the replicas may differ, as after an unclean election, the one with more can return. */
    if (counted < live->failures && queue->config.replication == REPLICATION_PASSIVE &&
        !properties_has(queue->config.promised, PROPERTY_REPLICAS_AGREE))
        live->flags |= LIVE_DEPOSED;
    live->failures = (uint8_t)counted;
    live->flags &= (uint8_t)~LIVE_UNSURE;
}

void delivery_limit_delivered(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    uint32_t limit = queue_state(judgement->oracle, observer_view(judgement)->config.queue)->config.delivery_limit;
    if (limit == 0)
        return;
    judge_exercise(judgement, PROPERTY_DELIVERY_LIMIT);
    if (seen->message.failures > limit)
        judge_breach(judgement, PROPERTY_DELIVERY_LIMIT, &seen->message,
                     MISMATCH(KEPT_BEYOND_LIMIT, limit, seen->message.failures));
}

/* ---- prefetch ---- */

static struct live *unacked_live(const struct oracle *oracle, const struct unacked_delivery *unacked)
{
    return producer_live(oracle, client_view(oracle, unacked->producer), unacked->sequence);
}

/* Removes a delivery from the unacknowledged ones. Returns its memory, which the caller must free; 0: it was acked
 * twice or never delivered. */
static uint32_t prefetch_release(struct oracle *oracle, struct link_view *link, uint64_t tag)
{
    uint32_t at = omap_remove(&oracle->arena, &link->unacked, tag);
    if (at == 0)
        return 0;
    struct live *live = unacked_live(oracle, unacked_at(oracle, at));
    if (live != NULL && live->held > 0)
        live->held--;
    return at;
}

static void prefetch_drop(struct oracle *oracle, struct link_view *link, uint64_t tag)
{
    uint32_t at = prefetch_release(oracle, link, tag);
    if (at != 0)
        arena_give(&oracle->arena, at, 1);
}

/* With automatic acknowledgements, the map contains the deliveries on their way. When one arrives, all earlier ones
 * that did not are lost, unless it has overtaken them. */
static void deliveries_arrive(struct judgement *judgement, struct link_view *link, uint64_t up_to, bool delivered)
{
    struct oracle *oracle = judgement->oracle;
    uint64_t first = delivered && delivery_overtakes_decode(judgement->seen) ? up_to : 0, tag;
    uint32_t at;
    while (omap_ceiling(&oracle->arena, &link->unacked, first, &tag, &at) && tag <= up_to) {
        struct unacked_delivery unacked = *unacked_at(oracle, at);
        omap_remove(&oracle->arena, &link->unacked, tag);
        arena_give(&oracle->arena, at, 1);
        durability_arrived(judgement, &unacked, delivered && tag == up_to);
    }
}

void prefetch_delivered(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct oracle *oracle = judgement->oracle;
    struct client_view *consumer = observer_view(judgement);
    struct link_view *link = observer_link(judgement);
    if (consumer->config.auto_ack) {
        deliveries_arrive(judgement, link, seen->tag, true);
        return;
    }
    const struct client_view *producer = message_producer(oracle, &seen->message);
    if (producer == NULL)
        return;
    prefetch_drop(oracle, link, seen->tag); /* a reused tag belongs to the newer message */
    uint32_t at = arena_take(&oracle->arena, 1);
    if (at == 0 || !omap_put(&oracle->arena, &link->unacked, seen->tag, at)) {
        oracle->full = 1;
        return;
    }
    struct unacked_delivery *unacked = unacked_at(oracle, at);
    unacked->producer = view_number(oracle, producer);
    unacked->sequence = seen->message.sequence;
    struct live *live = unacked_live(oracle, unacked);
    if (live != NULL && (live->flags & LIVE_DONE) == 0)
        live->held++;
    if (consumer->config.prefetch == 0)
        return;
    judge_exercise(judgement, PROPERTY_PREFETCH);
    if (link->unacked.count > consumer->config.prefetch && !queue_state(oracle, consumer->config.queue)->config.retakes)
        judge_breach(judgement, PROPERTY_PREFETCH, &seen->message,
                     MISMATCH(PREFETCH, consumer->config.prefetch, link->unacked.count));
}

bool prefetch_held(const struct judgement *judgement, uint64_t *ret_tag, struct message *ret_message)
{
    const struct oracle *oracle = judgement->oracle;
    uint64_t tag;
    uint32_t at;
    if (!omap_ceiling(&oracle->arena, &observer_link(judgement)->unacked, 0, &tag, &at) || tag > judgement->seen->tag)
        return false;
    const struct unacked_delivery *unacked = unacked_at(oracle, at);
    *ret_tag = tag;
    *ret_message = view_message(oracle, unacked->producer, unacked->sequence);
    return true;
}

static bool link_holds(const struct oracle *oracle, const struct link_view *link, uint32_t producer, uint64_t sequence)
{
    uint32_t at;
    for (uint64_t tag = 0; omap_ceiling(&oracle->arena, &link->unacked, tag, &tag, &at); tag++)
        if (unacked_at(oracle, at)->producer == producer && unacked_at(oracle, at)->sequence == sequence)
            return true;
    return false;
}

/* `live->held` can be too low. If all copies of a message are lost and it is sent again, the count begins at 0, and a
 * holder of the lost copy lowers it when it lets go. */
bool prefetch_has_holder(const struct oracle *oracle, const struct client_view *producer, uint64_t sequence)
{
    for (uint32_t client = 0; client < oracle->clients; client++) {
        const struct client_view *consumer = client_view(oracle, client);
        if (consumer->config.kind != ORACLE_CONSUMER || consumer->config.queue != producer->config.queue)
            continue;
        for (uint32_t link = 0; link < consumer->config.links; link++)
            if (link_holds(oracle, link_view(oracle, consumer, link), view_number(oracle, producer), sequence))
                return true;
    }
    return false;
}

void prefetch_acked(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct link_view *link = observer_link(judgement);
    uint32_t at = prefetch_release(oracle, link, judgement->seen->tag);
    if (at == 0)
        return;
    if (fifo_gives_back(judgement))
        fifo_give_back(judgement, at);
    else
        arena_give(&oracle->arena, at, 1);
}

void prefetch_forget(struct judgement *judgement, struct link_view *link)
{
    struct oracle *oracle = judgement->oracle;
    uint64_t tag, key;
    uint32_t at;
    if (observer_view(judgement)->config.auto_ack)
        deliveries_arrive(judgement, link, UINT64_MAX, false);
    while (omap_ceiling(&oracle->arena, &link->unacked, 0, &tag, &at))
        prefetch_drop(oracle, link, tag);
    while (omap_ceiling(&oracle->arena, &link->returned, 0, &key, &at))
        arena_give(&oracle->arena, omap_remove(&oracle->arena, &link->returned, key), 1);
}

/* ---- no-duplicate ----
 *
 * The consumer must neither process a message twice, nor acknowledge a message as a duplicate that it has never
 * processed. */

/* The messages of this producer that the observing consumer has processed; NULL: not judged, or no memory. */
static struct seqset *completed_of(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *consumer = observer_view(judgement);
    const struct message *message = &judgement->seen->message;
    if (!consumer->config.once || message_producer(oracle, message) == NULL)
        return NULL;
    uint64_t producer = message->producer - oracle->config.nodes + UINT64_C(1);
    uint32_t at = omap_get(&oracle->arena, &consumer->completed, producer);
    if (at == 0) {
        at = arena_take(&oracle->arena, 1);
        if (at == 0 || !omap_put(&oracle->arena, &consumer->completed, producer, at)) {
            oracle->full = 1;
            return NULL;
        }
    }
    return arena_at(&oracle->arena, at);
}

void no_duplicate_completed(struct judgement *judgement)
{
    struct seqset *completed = completed_of(judgement);
    bool first = false;
    if (completed == NULL)
        return;
    judge_exercise(judgement, PROPERTY_NO_DUPLICATE);
    if (!seqset_add(&judgement->oracle->arena, completed, judgement->seen->message.sequence % ONE_DEATH, &first))
        judgement->oracle->full = 1;
    else if (!first)
        judge_breach(judgement, PROPERTY_NO_DUPLICATE, &judgement->seen->message, MISMATCH(PROCESSED_TWICE, 0));
}

void no_duplicate_acked(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    if ((seen->flags & FRAME_NEGATIVE) != 0 || observer_view(judgement)->config.auto_ack)
        return;
    const struct seqset *completed = completed_of(judgement);
    if (completed == NULL)
        return;
    judge_exercise(judgement, PROPERTY_NO_DUPLICATE);
    if (!seqset_has(&judgement->oracle->arena, completed, seen->message.sequence % ONE_DEATH))
        judge_breach(judgement, PROPERTY_NO_DUPLICATE, &seen->message, MISMATCH(NOT_PROCESSED, 0));
}

void no_duplicate_forget(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *consumer = observer_view(judgement);
    uint64_t producer;
    uint32_t at;
    while (omap_ceiling(&oracle->arena, &consumer->completed, 0, &producer, &at)) {
        seqset_clear(&oracle->arena, arena_at(&oracle->arena, at));
        omap_remove(&oracle->arena, &consumer->completed, producer);
        arena_give(&oracle->arena, at, 1);
    }
}
