/* Connections: the life of a slot from OPENED to LOST or to a close by this node, and the effect of a full send window.
 *
 * While the window of a connection is full, its consumers take no messages, and answers to its publishes wait in their
 * order. When a connection is gone, its slot is free at once. Everything that takes longer than a step is moved out of
 * it: unacknowledged messages (channel.c), unconfirmed publishes (confirm.c) and unsent frames, whose memory is freed
 * in steps. */
#include "models/broker/broker_core.h"

static uint64_t *flush_set(const struct node *node)
{
    return arena_at(&node->arena, node->flush_table);
}

static void connection_flushes(struct node *node, uint16_t slot, bool flushes)
{
    bitset_change(flush_set(node), node->connections, slot, flushes);
}

bool connections_flush(const struct node *node)
{
    return bitset_next(flush_set(node), node->connections, 0) != BITSET_NONE;
}

void connection_opened(struct step *step, uint16_t slot)
{
    struct connection *connection = connection_at(step->node, slot);
    CHECK(!connection->open);
    if (step->node->phase != PHASE_SERVING) {
        step_output(step, OUTPUT_CLOSE)->connection = slot;
        return;
    }
    connection->open = 1;
    if (peer_is_slot(step->node, slot))
        peer_opened(step, slot);
}

static void connection_forget(struct node *node, uint16_t slot)
{
    struct connection *connection = connection_at(node, slot);
    CHECK(connection->open);
    connection_flushes(node, slot, false);
    channels_close(node, slot);
    if (connection->unconfirmed > 0)
        confirm_forget(node);
    if (connection->unsent > 0) {
        if (node->first_discarded.at == 0)
            node->first_discarded = connection->first_unsent;
        else
            unsent_at(node, node->last_discarded)->next = connection->first_unsent;
        mark_hit(&node->marks, MARK_WAITING_FRAMES_LOST);
        node->last_discarded = connection->last_unsent;
    }
    *connection = (struct connection){.relay = connection->relay, .relayed = connection->relayed};
    if (peer_is_slot(node, slot))
        peer_forget(node, slot);
}

void connection_lost(struct step *step, uint16_t slot)
{
    if ((step->in->flags & INPUT_SILENT) && peer_is_slot(step->node, slot))
        peer_suspected(step->node, slot);
    if (connection_at(step->node, slot)->open || !peer_is_slot(step->node, slot)) {
        relay_end(step, slot);
        connection_forget(step->node, slot);
    } else {
        peers_lost(peers_at(step->node), slot); /* an attempt to connect has failed */
    }
}

void connection_close(struct step *step, uint16_t slot)
{
    relay_end(step, slot);
    connection_forget(step->node, slot);
    step_output(step, OUTPUT_CLOSE)->connection = slot;
}

void connection_refuse(struct step *step, uint16_t slot, uint16_t queue, uint64_t tag)
{
    step_send(
        step, slot,
        &(struct frame){.kind = FRAME_NOT_LEADER, .queue = queue, .tag = tag, .hint = queue_hint(step->node, queue)});
    connection_close(step, slot);
}

void connection_blocked(struct step *step, uint16_t slot)
{
    struct connection *connection = connection_at(step->node, slot);
    if (!connection->open) /* closed by the step that filled the window */
        return;
    connection->blocked = 1;
    connection_flushes(step->node, slot, false);
    channels_refresh(step->node, slot);
}

void connection_writable(struct step *step, uint16_t slot)
{
    struct connection *connection = connection_at(step->node, slot);
    if (!connection->open)
        return;
    connection->blocked = 0;
    if (connection->unsent > 0)
        connection_flushes(step->node, slot, true);
    else
        channels_refresh(step->node, slot);
}

void connection_send(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct connection *connection = connection_at(node, slot);
    CHECK(connection->open);
    if (!connection->blocked && connection->unsent == 0) {
        step_send(step, slot, frame);
        return;
    }
    struct unsent_ref ref = {node_take(node, UNITS_OF(struct unsent))};
    mark_hit(&node->marks, MARK_FRAME_WAITS);
    unsent_at(node, ref)->frame = *frame;
    if (connection->unsent++ == 0)
        connection->first_unsent = ref;
    else
        unsent_at(node, connection->last_unsent)->next = ref;
    connection->last_unsent = ref;
    node->answers++;
    channels_refresh(node, slot);
}

static void unsent_free(struct node *node, struct unsent_ref *first, struct unsent_ref *last)
{
    struct unsent_ref ref = *first;
    *first = unsent_at(node, ref)->next;
    if (first->at == 0)
        last->at = 0;
    arena_give(&node->arena, ref.at, UNITS_OF(struct unsent));
    CHECK(node->answers > 0);
    node->answers--;
}

void connection_flush(struct step *step)
{
    struct node *node = step->node;
    for (uint32_t slot; (slot = bitset_next(flush_set(node), node->connections, 0)) != BITSET_NONE;) {
        if (!step_afford(step, 1))
            return;
        struct connection *connection = connection_at(node, (uint16_t)slot);
        CHECK(connection->open && !connection->blocked && connection->unsent > 0);
        step_send(step, (uint16_t)slot, &unsent_at(node, connection->first_unsent)->frame);
        unsent_free(node, &connection->first_unsent, &connection->last_unsent);
        if (--connection->unsent > 0)
            continue;
        connection_flushes(node, (uint16_t)slot, false);
        channels_refresh(node, (uint16_t)slot);
    }
}

void connection_discard(struct step *step)
{
    struct node *node = step->node;
    while (node->first_discarded.at != 0 && step_afford(step, 0))
        unsent_free(node, &node->first_discarded, &node->last_discarded);
}
