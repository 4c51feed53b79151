/* Connections: the life of a slot from OPENED to LOST or to a close by this node, and the effect of a full send window.
 *
 * While the window of a connection is full, its frames wait in their order, and the consumers behind it take no
 * messages. */
#include "models/broker/kafka/topics.h"
#include "models/broker/policy_state.h"

static void connection_flushes(struct node *node, uint16_t slot, bool flushes)
{
    struct broker *broker = broker_of(node);
    if (bitset_change(node_table(node, broker->flush_table), broker->connections, slot, flushes))
        broker->flushing = (uint16_t)(broker->flushing + (flushes ? 1 : -1));
}

/* ---- other nodes ---- */

static void bit_set(node_set *bits, uint16_t peer, bool set)
{
    *bits = set ? *bits | node_bit(peer) : *bits & ~node_bit(peer);
}

static void peer_opened(struct step *step, uint16_t slot)
{
    struct node *node = step->node;
    uint16_t peer = peers_node_of(peers_at(node), slot);
    if (peer_is_open(node, peer))
        connection_close(step, peer_slot(node, peer));
    peers_opened(peers_at(node), slot);
    bit_set(&node->open, peer, true);
    bit_set(&broker_of(node)->leaving, peer, false);
    missed_connected(node, peer);
    replication_peer(node, peer, PEER_CONNECTED);
    if (broker_of(node)->alarms != 0)
        alarms_broadcast(step, peer);
}

static void peer_forget(struct step *step, uint16_t slot, enum peer_event event)
{
    struct node *node = step->node;
    uint16_t peer = peers_node_of(peers_at(node), slot);
    peers_lost(peers_at(node), slot);
    bit_set(&node->open, peer, false);
    bit_set(&node->blocked, peer, false);
    bit_set(&node->suspected, peer, false);
    replication_peer(node, peer, event);
    for (uint16_t queue = 0; queue < node->queues; queue++) {
        leader_lose_node(node, queue, peer);
        if (session_at(node, queue)->leader == 1 + peer)
            session_end(step, queue);
    }
    alarms_of_peer(step, peer, 0);
}

void connection_suspected(struct step *step, uint16_t slot, bool suspected)
{
    struct node *node = step->node;
    if (connection_at(node, slot)->state != CONNECTION_OPEN)
        return;
    uint16_t peer = peers_node_of(peers_at(node), slot);
    bit_set(&node->suspected, peer, suspected);
    replication_peer(node, peer, suspected ? PEER_SUSPECTED : PEER_TRUSTED);
}

/* ---- the life of a slot ---- */

void connection_opened(struct step *step, uint16_t slot)
{
    struct connection *connection = connection_at(step->node, slot);
    CHECK(connection->state == CONNECTION_FREE);
    if (broker_of(step->node)->phase != PHASE_SERVING) {
        step_output(step, OUTPUT_CLOSE)->connection = slot;
        return;
    }
    connection->state = CONNECTION_OPEN;
    if (slot_is_of_peer(step->node, slot))
        peer_opened(step, slot);
}

static void connection_forget(struct step *step, uint16_t slot, enum peer_event event)
{
    struct node *node = step->node;
    struct connection *connection = connection_at(node, slot);
    bool open = connection->state == CONNECTION_OPEN;
    channels_close(step, slot);
    if (node_has_topics(node))
        topics_disconnect(step, slot);
    mark_if(&node->marks, MARK_WAITING_FRAMES_LOST, connection->unsent.first != 0);
    while (connection->unsent.first != 0)
        buffered_pop(node, &connection->unsent);
    alarms_forget(node, slot);
    connection_flushes(node, slot, false);
    *connection = (struct connection){0};
    if (open && slot_is_of_peer(node, slot))
        peer_forget(step, slot, event);
}

void connection_lost(struct step *step, uint16_t slot)
{
    if (connection_at(step->node, slot)->state != CONNECTION_FREE)
        connection_forget(step, slot, step->in->flags & INPUT_SILENT ? PEER_GIVEN_UP : PEER_CLOSED);
    else
        peers_lost(peers_at(step->node), slot); /* an attempt to connect has failed */
}

void connection_close(struct step *step, uint16_t slot)
{
    bool now = step_has_room(step, 1);
    if (now)
        step_output(step, OUTPUT_CLOSE)->connection = slot;
    connection_forget(step, slot, PEER_CLOSED);
    if (now)
        return;
    connection_at(step->node, slot)->state = CONNECTION_CLOSING;
    connection_flushes(step->node, slot, true);
}

void connection_refuse(struct step *step, uint16_t slot, uint16_t queue, uint64_t tag)
{
    uint16_t hint = replication_hint(step->node, queue);
    step_send(step, slot, &(struct frame){.kind = FRAME_NOT_LEADER, .queue = queue, .tag = tag, .hint = hint});
    connection_close(step, slot);
}

/* ---- the send window ---- */

void connection_blocked(struct step *step, uint16_t slot, bool blocked)
{
    struct node *node = step->node;
    struct connection *connection = connection_at(node, slot);
    if (connection->state != CONNECTION_OPEN) /* closed by the step that filled the window */
        return;
    connection->blocked = blocked;
    connection_flushes(node, slot, !blocked && connection->unsent_count > 0);
    if (slot_is_of_peer(node, slot)) {
        bit_set(&node->blocked, peers_node_of(peers_at(node), slot), blocked);
        leaders_pause(node, peers_node_of(peers_at(node), slot));
    } else {
        subscriptions_pause(step, slot, blocked || connection->unsent_count > 0);
    }
}

void connection_send(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct connection *connection = connection_at(node, slot);
    CHECK(connection->state == CONNECTION_OPEN);
    if (!connection->blocked && connection->unsent_count == 0 && step_has_room(step, 1)) {
        step_send(step, slot, frame);
        return;
    }
    mark_if(&node->marks, MARK_FRAME_WAITS, connection->blocked);
    buffered_add(node, &connection->unsent)->frame = *frame;
    connection->unsent_count++;
    connection_flushes(node, slot, !connection->blocked);
}

void connections_forget_queue(struct node *node, uint16_t queue)
{
    for (uint16_t slot = broker_of(node)->peer_slots; slot < broker_of(node)->connections; slot++) {
        struct connection *connection = connection_at(node, slot);
        for (uint32_t left = connection->unsent_count; left > 0; left--) {
            struct buffered item = buffered_pop(node, &connection->unsent);
            if (item.frame.queue != queue || item.frame.kind == FRAME_ALARM || item.frame.kind == FRAME_CLOSE)
                buffered_add(node, &connection->unsent)->frame = item.frame;
            else if (--connection->unsent_count == 0)
                connection_flushes(node, slot, false);
        }
    }
}

void connections_flush(struct step *step)
{
    struct node *node = step->node;
    const struct broker *broker = broker_of(node);
    while (broker->flushing > 0 && step_afford(step, 1)) {
        uint16_t slot = (uint16_t)bitset_next(node_table(node, broker->flush_table), broker->connections, 0);
        struct connection *connection = connection_at(node, slot);
        if (connection->state == CONNECTION_CLOSING) {
            connection_close(step, slot);
            continue;
        }
        struct buffered item = buffered_pop(node, &connection->unsent);
        step_send(step, slot, &item.frame);
        if (--connection->unsent_count > 0)
            continue;
        connection_flushes(node, slot, false);
        subscriptions_pause(step, slot, false);
    }
}
