/* Simulates RabbitMQ's resource alarms: a node that is short of memory or disk stops the publishers of all nodes that
 * are connected to it. Consumers go on, so the backlog can shrink.
 *
 * A connection is blocked by its first publish during the alarm. RabbitMQ 4.2 stops reading from the socket before the
 * body of that message (publish_received/1 in rabbit_reader.erl). Here, this publish and those behind it are parked,
 * and end with their connection.
 *
 * With `first_publish_blocks`, publishes are also parked until the first forwarded one of their connection has its
 * answer. A new channel of RabbitMQ waits for the other node there: see delegate/3 in delegate.erl, and enqueue/4 in
 * rabbit_fifo_client.erl. Real programs are exempt, because their other requests would overtake parked publishes.
 *
 * With `serial_requests`, a publish is parked while an earlier request of its connection has no answer. Kafka reads
 * nothing from a connection meanwhile (SocketServer.scala: processCompletedReceives, in 4.1.0), so a leader that waits
 * for a follower has stored one batch only. Its clients collect larger batches during the wait; here all parked
 * publishes become the next request. After an error only one batch does, because the wait goes on. */
#include "models/broker/policy_state.h"

#define ALARM_MASK 3U
#define PUBLISH_OUTPUTS 2 /* of a refusal; all others can wait */

static uint32_t alarms_of(const struct broker *broker, uint16_t node)
{
    return (broker->memory_alarms >> node & 1 ? ALARM_MEMORY : 0U) |
           (broker->disk_alarms >> node & 1 ? ALARM_DISK : 0U);
}

static void connection_alarm(struct step *step, uint16_t slot)
{
    struct connection *connection = connection_at(step->node, slot);
    const struct broker *broker = broker_of(step->node);
    if (connection->alarms == broker->alarms)
        return;
    connection->alarms = broker->alarms;
    flow_send(step, slot, 0);
}

void alarms_of_peer(struct step *step, uint16_t peer, uint32_t alarms)
{
    const struct node *node = step->node;
    struct broker *broker = broker_of(node);
    uint32_t changed = alarms_of(broker, peer) ^ (alarms & ALARM_MASK);
    broker->memory_alarms ^= changed & ALARM_MEMORY ? node_bit(peer) : 0;
    broker->disk_alarms ^= changed & ALARM_DISK ? node_bit(peer) : 0;
    uint32_t all = (broker->memory_alarms != 0 ? ALARM_MEMORY : 0U) | (broker->disk_alarms != 0 ? ALARM_DISK : 0U);
    if (changed == 0 || (all == broker->alarms && peer != node->node))
        return;
    broker->alarms = (uint8_t)all;
    struct observation seen = alarms_encode(alarms_of(broker, node->node), all);
    observe_or_defer(step, &seen);
    for (uint16_t slot = 0; slot < broker->peer_slots; slot++)
        if (connection_at(node, slot)->alarms != 0 || connection_at(node, slot)->parked != 0)
            connection_alarm(step, slot);
}

/* ---- the alarms of this node ---- */

void alarms_broadcast(struct step *step, uint16_t peer)
{
    const struct node *node = step->node;
    connection_send(step, peer_slot(node, peer),
                    &(struct frame){.kind = FRAME_ALARM, .count = alarms_of(broker_of(node), node->node)});
}

static void alarms_review(struct step *step)
{
    const struct node *node = step->node;
    const struct broker *broker = broker_of(node);
    uint32_t own = broker->forced_alarms | broker->measured_alarms;
    if (own == alarms_of(broker, node->node))
        return;
    alarms_of_peer(step, node->node, own);
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        if (peer_is_open(node, peer))
            alarms_broadcast(step, peer);
}

void alarms_force(struct step *step, uint8_t alarms)
{
    CHECK(broker_of(step->node)->phase == PHASE_SERVING && alarms <= ALARM_MASK);
    broker_of(step->node)->forced_alarms = alarms;
    alarms_review(step);
}

static uint8_t backlog_alarms(const struct node *node)
{
    const struct alarm_limits *limits = &policy_state_of(node)->limits;
    bool memory = limits->memory_bytes != 0 && node->pool.memory_bytes > limits->memory_bytes;
    bool disk = limits->disk_bytes != 0 && node->pool.disk_bytes > limits->disk_bytes;
    return (memory ? ALARM_MEMORY : 0) | (disk ? ALARM_DISK : 0);
}

/* The timer runs only while a check would find a change. */
bool alarms_measure(struct step *step)
{
    struct policy_state *book = policy_state_of(step->node);
    if (backlog_alarms(step->node) == broker_of(step->node)->measured_alarms)
        return false;
    int64_t every_ms = ms_rounded_up(book->limits.check_ns);
    if (every_ms == 0) {
        broker_of(step->node)->measured_alarms = backlog_alarms(step->node);
        alarms_review(step);
    } else if (every_ms <= TIMEOUT_MS_MAX) {
        bell_want(&book->alarm_bell, (step_ms(step) / every_ms + 1) * every_ms);
    }
    return every_ms == 0;
}

void alarms_timer(struct step *step)
{
    bell_rung(step, &policy_state_of(step->node)->alarm_bell);
    broker_of(step->node)->measured_alarms = backlog_alarms(step->node);
    alarms_review(step);
}

/* ---- publishes ---- */

static bool request_waits(const struct broker *broker, const struct connection *connection)
{
    return broker->serial_requests && connection->unconfirmed > 0 && !connection->reading;
}

/* A host with real sockets stops reading by itself. */
bool alarms_hold(struct step *step, uint16_t slot, const struct frame *publish)
{
    struct node *node = step->node;
    struct broker *broker = broker_of(node);
    struct connection *connection = connection_at(node, slot);
    bool waits = connection->first == FIRST_WAITS;
    bool queues = request_waits(broker, connection) && (connection->parked != 0 || !(publish->flags & FRAME_BATCHED));
    bool parks = (broker->alarms != 0 || connection->parked != 0 || waits || queues) &&
                 !(step->in->flags & INPUT_ADDRESSED) && !channel_has_errors(node, publish->channel);
    connection_alarm(step, slot);
    if (parks && connection->parked == UINT16_MAX) {
        connection_close(step, slot);
    } else if (parks) {
        struct buffered *item = buffered_add(node, &broker->parked);
        item->slot = slot;
        item->frame = *publish;
        connection->parked++;
        broker->parked_wait &= waits || queues;
        if (waits)
            flow_review(step, channel_at(node, connection->channels));
    }
    return parks;
}

/* Removes the publish behind `before`, or the first one if that is 0. */
static struct buffered parked_take(struct node *node, uint32_t before)
{
    struct list *parked = &broker_of(node)->parked;
    if (before == 0)
        return buffered_pop(node, parked);
    uint32_t *link = list_link(&node->pool.arena, before);
    struct list rest = {.first = *link, .last = parked->last};
    struct buffered item = buffered_pop(node, &rest);
    *link = rest.first;
    parked->last = rest.first != 0 ? rest.last : before;
    return item;
}

void alarms_release(struct step *step)
{
    struct node *node = step->node;
    uint32_t before = 0, at = broker_of(node)->parked.first;
    for (const struct buffered *item; at != 0; before = at, at = item->next) {
        item = object_at(node, at);
        struct connection *sender = connection_at(node, (uint16_t)item->slot);
        sender->reading &= !sender->erred || (item->frame.flags & FRAME_BATCHED) != 0;
        if (sender->first != FIRST_WAITS && !request_waits(broker_of(node), sender))
            break;
    }
    broker_of(node)->parked_wait = at == 0;
    if (at == 0 || !step_afford(step, PUBLISH_OUTPUTS))
        return;
    struct buffered item = parked_take(node, before);
    struct connection *connection = connection_at(node, (uint16_t)item.slot);
    connection->parked--;
    connection->reading = broker_of(node)->serial_requests && connection->parked > 0;
    step->prepaid = true;
    recv_publish(step, (uint16_t)item.slot, &item.frame);
    if (connection->stopped && connection->first != FIRST_NONE)
        flow_review(step, channel_at(node, connection->channels));
}

void alarms_forget(struct node *node, uint16_t slot)
{
    broker_of(node)->parked_wait = 0;
    if (connection_at(node, slot)->parked != 0)
        buffered_drop(node, &broker_of(node)->parked, slot);
}
