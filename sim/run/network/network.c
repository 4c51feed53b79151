/* The network. Every frame has its own latency. Each direction of a connection sends one frame at a time and keeps
 * their order, as TCP does.
 *
 * Packet loss and cuts only delay frames, because TCP sends them again. A machine that has lost its power cannot do
 * that, so its delayed frames are lost. A connection that loses packets has a congestion window, and is simulated
 * packet by packet (lossy_links.h).
 *
 * A frame that reaches a cut direction, or a machine without power, waits there with all frames behind it. TCP tries
 * again after 200 ms, 400 ms, ... up to 120 s, so traffic resumes at the first retransmission after the cut has healed,
 * not at the moment of healing (RFC 6298).
 *
 * The sender gives up 924.6 s after the first lost packet, when the time-out after the fifteenth retransmission ends
 * (Linux's tcp_retries2). The connection breaks, and frames on their way are lost. The sender notices at once; the
 * other end receives a notice over the network, or, if the cut holds up the notice too, gives up by itself after the
 * same time. Only an opening is retried without end, because clients have a time-out for it. A refusal arrives as soon
 * as the opening has reached a machine whose process is down: its way back takes no time.
 *
 * `cluster.tcp: linux` adds these things, which were measured on Linux 7.3:
 *
 * - Its timers are later, see tcp_linux_due_ns(). A single lost packet first has a probe, and an opening is repeated
 *   each second at first.
 * - A node delays an acknowledgement only if its last packet has followed one of the client within that delay.
 *   Otherwise it acknowledges as soon as it reads.
 * - The peers of a machine that has lost its power get the reset only for a retransmission, unless the node has booted
 *   before. A node connects to its peers as soon as it has booted.
 * - A client that closes its socket behind a cut leaves its data to the kernel. A retransmission has one segment, and
 *   the rest follows the delayed acknowledgement. If the node sends anything before, such as a confirm, the closed
 *   socket answers with a reset, and the rest is lost. */
#include <string.h>

#include "models/base/check.h"
#include "models/base/digest.h"
#include "models/base/inlining.h"
#include "models/base/units.h"
#include "sim/run/clocks.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/shape/shape_zones.h"

#define PPM 1000000u

void network_init(struct simulator *sim)
{
    for (uint32_t connection = 0; connection < sim->shape->connection_count; connection++)
        for (unsigned end = 0; end < 2; end++) {
            uint32_t from = shape_actor_at(sim->shape, connection, 1 - end);
            uint32_t to = shape_actor_at(sim->shape, connection, end);
            lane_of(sim, connection, end)->identity =
                digest_u64(sim->host_slots[from].identity, sim->host_slots[to].identity);
            if (sim->scenario->zones != NULL && shape_zone_of(sim->shape, from) != shape_zone_of(sim->shape, to))
                lane_of(sim, connection, end)->crossing =
                    (uint8_t)(shape_zone_of(sim->shape, from) * ZONES_MAX + shape_zone_of(sim->shape, to));
        }
}

/* Whether a message identifies the frame. Other frames between nodes use the same bytes for other data. */
static bool frame_names_message(const struct frame *frame)
{
    return (frame->kind < FRAME_JOIN || frame->kind == FRAME_SHIP ||
            frame_has_message(frame)) &&
           frame->message.sequence != 0 && !message_is_note(&frame->message);
}

/* Selects the key for the latency and losses of a frame. Frames with a message use the message and the number of
 * earlier connections of this pair. So variants with the same seed see the same latencies, and another attempt sees
 * other ones. All other frames are numbered in the order of sending. */
static uint64_t network_identity(const struct simulator *sim, uint32_t connection, unsigned end,
                                 const struct frame *frame, uint64_t *ret_index)
{
    const struct lane *lane = lane_of(sim, connection, end);
    if (frame != NULL && frame_names_message(frame) && (frame->flags & FRAME_REDELIVERED) == 0) {
        uint64_t closed = (uint64_t)sim->generations[connection] + sim->generations[connection ^ 1];
        *ret_index = digest_u64(frame->message.sequence, closed << 8 | frame->kind);
        return digest_u64(lane->identity, sim->host_slots[frame->message.producer].identity);
    }
    *ret_index = lane_of(sim, connection & ~UINT32_C(1), end)->numbered++;
    return lane->identity;
}

int64_t network_gives_up_ns(void)
{
    int64_t ns = 0;
    for (unsigned retries = 0; retries <= TCP_RETRIES_MAX; retries++)
        ns += tcp_timeout_ns(0, retries);
    return ns;
}

/* The fault that slows this direction or makes it lose packets; NULL: none. */
static const struct scenario_fault *lane_degraded(const struct simulator *sim, const struct lane *lane)
{
    return lane->degraded == 0 ? NULL : &sim->scenario->faults[lane->degraded - 1];
}

/* Iterates over the `delay` and `packet-loss` faults of this direction. *cursor starts at 0. NULL: no more. */
static const struct scenario_fault *lane_next_impairment(const struct simulator *sim, const struct lane *lane,
                                                         uint64_t *cursor)
{
    if (lane->impairments == 0)
        return NULL;
    uint32_t number = (uint32_t)(lane - sim->lanes), connection = number / 2, end = number % 2;
    uint32_t from = shape_actor_at(sim->shape, connection, 1 - end), to = shape_actor_at(sim->shape, connection, end);
    const struct vector *links = &sim->host_slots[from > to ? from : to].impaired;
    while (*cursor < links->count) {
        const struct fault_target *link = vector_at(links, (*cursor)++);
        const struct scenario_fault *fault = &sim->scenario->faults[link->fault];
        if ((link->actor == from && link->other == to) || (link->actor == to && link->other == from && !fault->one_way))
            return fault;
    }
    return NULL;
}

static uint32_t independent_losses_ppm(uint64_t one, uint64_t other)
{
    return (uint32_t)(one + other - one * other / PPM);
}

uint32_t network_loss_ppm(const struct simulator *sim, uint32_t connection, unsigned end)
{
    const struct lane *lane = lane_of(sim, connection, end);
    const struct scenario_fault *fault = lane_degraded(sim, lane);
    uint32_t loss_ppm = independent_losses_ppm(sim->scenario->loss_ppm, fault == NULL ? 0 : fault->loss_ppm);
    for (uint64_t cursor = 0; (fault = lane_next_impairment(sim, lane, &cursor)) != NULL;)
        loss_ppm = independent_losses_ppm(loss_ppm, fault->loss_ppm);
    return loss_ppm;
}

static const struct variate *lane_distance(const struct simulator *sim, const struct lane *lane)
{
    if (lane->crossing == 0)
        return &sim->scenario->latency;
    return &sim->scenario->zones->latency[lane->crossing / ZONES_MAX][lane->crossing % ZONES_MAX];
}

static int64_t latency_changed_ns(int64_t latency_ns, const struct scenario_change *change, uint64_t bits)
{
    return change->given ? ns_later(variate_at(&change->by, bits), change->adds ? latency_ns : 0) : latency_ns;
}

static int64_t steadily_changed_ns(int64_t latency_ns, const struct scenario_fault *fault)
{
    if (fault->loss_ppm > 0 || (fault->latency.given && fault->latency.by.kind != VARIATE_CONSTANT))
        return NS_NEVER;
    return latency_changed_ns(latency_ns, &fault->latency, 0);
}

int64_t network_steady_latency_ns(const struct simulator *sim, const struct lane *lane)
{
    int64_t latency_ns = variate_at(lane_distance(sim, lane), UINT64_MAX);
    const struct scenario_fault *fault = lane_degraded(sim, lane);
    if (fault != NULL)
        latency_ns = steadily_changed_ns(latency_ns, fault);
    for (uint64_t cursor = 0; latency_ns != NS_NEVER && (fault = lane_next_impairment(sim, lane, &cursor)) != NULL;)
        latency_ns = steadily_changed_ns(latency_ns, fault);
    return latency_ns;
}

/* A `degrade` comes first, because it can replace the latency. Each `delay` has its own random numbers. */
NOT_INLINED
static int64_t lane_slowed_ns(const struct simulator *sim, const struct lane *lane, int64_t latency_ns,
                              uint64_t identity, uint64_t index)
{
    const struct scenario_fault *fault = lane_degraded(sim, lane);
    if (fault != NULL) {
        uint64_t bits = draw_keyed(sim->options.seed, DRAW_LATENCY, digest_u64(identity, lane->degraded), index);
        latency_ns = latency_changed_ns(latency_ns, &fault->latency, bits);
    }
    for (uint64_t cursor = 0; (fault = lane_next_impairment(sim, lane, &cursor)) != NULL;) {
        uint64_t key = digest_u64(identity, sim->faults[fault - sim->scenario->faults].identity);
        uint64_t bits = draw_with_key(sim->keys[DRAW_LATENCY], key, index);
        latency_ns = latency_changed_ns(latency_ns, &fault->latency, bits);
    }
    return latency_ns;
}

static int64_t lane_latency_ns(const struct simulator *sim, const struct lane *lane, uint64_t identity, uint64_t index)
{
    uint64_t bits = draw_with_key(sim->keys[DRAW_LATENCY], identity, index);
    int64_t latency_ns = lane->crossing == 0 ? quantiles_at(&sim->tables->latencies, &sim->scenario->latency, bits)
                                             : variate_at(lane_distance(sim, lane), bits);
    return lane_is_slowed(lane) ? lane_slowed_ns(sim, lane, latency_ns, identity, index) : latency_ns;
}

int64_t network_median_ns(const struct simulator *sim, uint32_t connection, unsigned end)
{
    const struct lane *lane = lane_of(sim, connection, end);
    const struct scenario_fault *fault = lane_degraded(sim, lane);
    int64_t latency_ns = variate_at(lane_distance(sim, lane), UINT64_MAX / 2);
    if (fault != NULL)
        latency_ns = latency_changed_ns(latency_ns, &fault->latency, UINT64_MAX / 2);
    for (uint64_t cursor = 0; (fault = lane_next_impairment(sim, lane, &cursor)) != NULL;)
        latency_ns = latency_changed_ns(latency_ns, &fault->latency, UINT64_MAX / 2);
    return latency_ns;
}

void network_schedule_arrival(struct simulator *sim, const struct due *token, int64_t due_ns)
{
    struct lane *lane = lane_of(sim, token->connection, token->end);
    if (due_ns > lane->last_due_ns)
        lane->last_due_ns = due_ns;
    event_queue_push(&sim->queue, lane->last_due_ns, token);
}

/* A SYN and its answer have no window, and only a timeout repairs their loss. */
NOT_INLINED
static void network_transmit_lossy(struct simulator *sim, const struct due *token, uint64_t bytes, int64_t latency_ns,
                                   int64_t due_ns, uint64_t key)
{
    if (token->kind != DUE_ARRIVE || (token->argument != ACTION_ACCEPT && token->argument != ACTION_ESTABLISHED)) {
        lossy_link_send(sim, token, bytes, latency_ns, due_ns, key);
        return;
    }
    uint32_t loss_ppm = network_loss_ppm(sim, token->connection, token->end);
    for (unsigned retries = 0; retries < TCP_RETRIES_MAX; retries++) {
        if (draw_below(draw_keyed(sim->options.seed, DRAW_LOSS, key, retries), PPM) >= loss_ppm)
            break;
        due_ns = ns_later(due_ns, tcp_opening_timeout_ns(retries));
    }
    network_schedule_arrival(sim, token, due_ns);
}

void network_transmit(struct simulator *sim, const struct due *token, uint64_t identity, uint64_t index, uint64_t bytes)
{
    struct lane *lane = lane_of(sim, token->connection, token->end);
    int64_t leaves = lane->sent_ns = sim->now_ns;
    if (sim->scenario->bandwidth > 0) {
        leaves = ns_later(lane->free_ns > leaves ? lane->free_ns : leaves,
                          (int64_t)(bytes * (uint64_t)NS_PER_S / sim->scenario->bandwidth));
        lane->free_ns = leaves;
    }
    int64_t latency_ns = lane_latency_ns(sim, lane, identity, index), due_ns = ns_later(leaves, latency_ns);
    if (lane->crossing != 0 && (token->kind == DUE_HEARTBEAT_ARRIVES || token->argument == ACTION_DELIVER))
        sim->totals.cross_zone_bytes += bytes;
    if (sim->lossy_links != NULL && lossy_link_is_needed(sim, token->connection, token->end))
        network_transmit_lossy(sim, token, bytes, latency_ns, due_ns, digest_u64(identity, index));
    else
        network_schedule_arrival(sim, token, due_ns);
}

static void network_token(struct simulator *sim, uint32_t connection, unsigned end, enum due_kind station,
                          enum action_kind kind, int64_t due_ns)
{
    struct due token = token_of(sim, connection, end, station, kind);
    event_queue_push(&sim->queue, due_ns, &token);
}

FLATTENED
void network_send(struct simulator *sim, uint32_t connection, unsigned end, enum action_kind kind,
                  const struct frame *frame)
{
    uint64_t index, identity = network_identity(sim, connection, end, frame, &index);
    uint64_t bytes = frame != NULL ? network_frame_bytes(frame) : 40;
    struct due token = token_of(sim, connection, end, DUE_ARRIVE, kind);
    struct lane *back = lane_of(sim, connection, 1 - end);
    watch_sent(&back->watch);
    back->answered = sim->now_ns - back->sent_ns < sim->scenario->ack_delay_ns;
    network_transmit(sim, &token, identity, index, bytes);
}

void network_notice_at(struct simulator *sim, uint32_t connection, unsigned end, int64_t time_ns, bool local)
{
    network_token(sim, connection, end, local ? DUE_APPLY : DUE_ARRIVE, ACTION_NOTICE, time_ns);
}

/* ---- cuts ---- */

static unsigned stall_class(const struct due *due)
{
    if (due->kind == DUE_HEARTBEAT_ARRIVES)
        return 3;
    return due->argument == ACTION_DELIVER ? 1 : due->argument == ACTION_NOTICE ? 2 : 0;
}

/* Whether nothing can reach this end now. */
static bool lane_is_cut(const struct simulator *sim, const struct due *due)
{
    return lane_of(sim, due->connection, due->end)->cuts > 0 || sim->host_slots[due->actor].silent;
}

static void lane_forget_stalls(struct lane *lane)
{
    memset(lane->stalled, 0, sizeof lane->stalled);
    lane->retransmitting = lane->retries = lane->probes = lane->orphan = 0;
}

/* The rest of a client's `tcp-timeout`, which counts from its first retransmission (retransmits_timed_out() in
 * net/ipv4/tcp_timer.c). NS_NEVER: it has none. */
static int64_t lane_patience_ns(const struct simulator *sim, const struct due *due)
{
    if (due->end != 1 || shape_joins_nodes(sim->shape, due->connection) ||
        !world_end_is_open(sim->world, due->connection, 0))
        return NS_NEVER;
    int64_t ns = client_access(sim->shape, shape_actor_at(sim->shape, due->connection, 0))->tcp_timeout_ns;
    if (ns == 0)
        return NS_NEVER;
    ns += tcp_timeout_ns(0, 0);
    for (unsigned retries = 0; retries < lane_of(sim, due->connection, 1)->retries; retries++)
        ns -= tcp_timeout_ns(0, retries);
    return ns;
}

static bool lane_is_opening(const struct lane *lane, const struct due *due)
{
    return due->end == 1 && lane->stalled[0] > 0;
}

/* Whether the first timer has found a single packet in flight. Nodes have more traffic than the world shows. */
static bool lane_needs_probe(const struct simulator *sim, const struct lane *lane, const struct due *due)
{
    return lane->retries == 1 && !lane->probes && !shape_joins_nodes(sim->shape, due->connection) &&
           lane->stalled[0] == 0 && lane->stalled[1] + lane->stalled[2] + lane->stalled[3] == 1;
}

static int64_t lane_linux_due_ns(const struct simulator *sim, struct lane *lane, const struct due *due)
{
    uint64_t sender = sim->host_slots[shape_actor_at(sim->shape, due->connection, 1U - due->end)].identity;
    int64_t uptime_ns = (int64_t)draw_below(draw_with_key(sim->keys[DRAW_LOSS], sender, UINT64_MAX), 3600 * NS_PER_S);
    if (lane_needs_probe(sim, lane, due)) {
        lane->probes = 1;
        lane->retries = 0;
    }
    return tcp_linux_due_ns(sim->now_ns + uptime_ns, lane->retries, lane_is_opening(lane, due)) - uptime_ns;
}

NOT_INLINED
static void network_try_again(struct simulator *sim, const struct due *due)
{
    struct lane *lane = lane_of(sim, due->connection, due->end);
    struct due again = *due;
    again.kind = DUE_RETRANSMIT;
    lane->retransmitting = 1;
    int64_t wait_ns = tcp_timeout_ns(0, lane->retries), left_ns = lane_patience_ns(sim, due);
    if (sim->scenario->linux_tcp && left_ns == NS_NEVER)
        wait_ns = lane_linux_due_ns(sim, lane, due) - sim->now_ns;
    event_queue_push(&sim->queue, sim->now_ns + (left_ns > 0 && left_ns < wait_ns ? left_ns : wait_ns), &again);
    if (lane->retries <= TCP_RETRIES_MAX)
        lane->retries++;
}

/* Whether the client has closed the connection, and a cut has held up data that it sent before. */
static bool is_orphan(const struct simulator *sim, uint32_t connection)
{
    const struct lane *to_node = lane_of(sim, connection, 1);
    return to_node->stalled[1] > 0 && sim->scenario->linux_tcp && !shape_joins_nodes(sim->shape, connection) &&
           !world_end_is_open(sim->world, connection, 0) && world_frames_under_way(sim->world, connection, 1) > 0;
}

/* A machine that has lost its power answers the first packet of an old connection with a reset. So does an orphan. */
static void network_reset_forgotten(struct simulator *sim, const struct due *due)
{
    struct lane *lane = lane_of(sim, due->connection, due->end);
    if (due->end == 0 && is_orphan(sim, due->connection))
        lane_of(sim, due->connection, 1)->orphan = ORPHAN_RESET;
    if (!lane->forgotten || lane_is_cut(sim, due))
        return;
    lane->forgotten = 0;
    network_send(sim, due->connection, 1U - due->end, ACTION_NOTICE, NULL);
}

void network_send_stray(struct simulator *sim, uint32_t connection)
{
    if (is_orphan(sim, connection))
        network_send(sim, connection, 0, ACTION_DELIVER, NULL);
}

/* The world drops the frames for a dead node, so a packet stands for them. */
void network_peer_forgets(struct simulator *sim, uint32_t connection, unsigned end)
{
    if (!sim->scenario->linux_tcp || scenario_fences(sim->scenario) || !shape_joins_nodes(sim->shape, connection))
        return;
    lane_of(sim, connection, end)->forgotten = 1;
    network_send(sim, connection, end, ACTION_DELIVER, NULL);
}

void network_power_lost(struct simulator *sim, uint32_t actor)
{
    for (uint32_t slot = 0; slot < shape_slots(sim->shape, actor); slot++) {
        uint32_t connection = shape_connection_of(sim->shape, actor, slot);
        if (connection == SHAPE_NO_CONNECTION)
            continue;
        unsigned peer = 1U - shape_end_of(sim->shape, connection, actor);
        /* A connection that is still being opened can reach the restarted machine. */
        lane_of(sim, connection, peer)->sender_lost_power = world_end_is_disconnected(sim->world, connection, peer);
    }
}

/* The count can include packets that stand for no frame, and frames that a reset has already taken. */
void network_drop_frames(struct simulator *sim, uint32_t connection, unsigned end, uint32_t count)
{
    uint32_t under_way = world_frames_under_way(sim->world, connection, end);
    struct action drop = {.kind = ACTION_DROP, .connection = connection};
    drop.keep[end] = under_way > count ? under_way - count : 0;
    if (world_is_enabled(sim->world, &drop))
        simulator_apply(sim, &drop);
}

/* In the world, the node with the higher number opens a connection, and repeats its attempts at intervals. */
static void peer_connect_now(struct simulator *sim, uint32_t peer)
{
    struct host_slot *host = &sim->host_slots[peer];
    if (!event_queue_cancel(&sim->queue, host->timer[BROKER_TIMER_CONNECT]))
        return;
    struct due due = token_of_timer(sim, peer, BROKER_TIMER_CONNECT);
    host->timer_ns[BROKER_TIMER_CONNECT] = clocks_now_ns(sim, peer);
    host->timer[BROKER_TIMER_CONNECT] = event_queue_push(&sim->queue, sim->now_ns, &due);
}

void network_booted(struct simulator *sim, uint32_t node)
{
    if (!sim->scenario->linux_tcp || !shape_is_node(sim->shape, node))
        return;
    for (uint32_t peer = node + 1; peer < sim->shape->node_count; peer++)
        peer_connect_now(sim, peer);
    for (uint32_t slot = 0; slot < shape_slots(sim->shape, node); slot++) {
        uint32_t connection = shape_connection_of(sim->shape, node, slot);
        if (connection == SHAPE_NO_CONNECTION || !shape_joins_nodes(sim->shape, connection))
            continue;
        unsigned end = shape_end_of(sim->shape, connection, node);
        struct due own = token_of(sim, connection, end, DUE_ARRIVE, ACTION_NOTICE);
        network_reset_forgotten(sim, &own);
    }
}

/* Whether a client has sent a publish, a subscription, an acknowledgement or a request to a log. */
static bool observation_sends(const struct world_shape *shape, const struct observation *seen)
{
    if (seen->kind != OBSERVE_OPENED && seen->kind != OBSERVE_ACKED)
        return seen->kind == OBSERVE_SENT || seen->kind == OBSERVE_REQUESTED;
    const struct client_config *config = &shape->client[seen->actor - shape->node_count];
    return seen->kind == OBSERVE_OPENED ? config->kind == CLIENT_CONSUMER : !config->auto_ack;
}

void network_send_dropped(struct simulator *sim, const struct world_effects *effects)
{
    for (uint32_t i = 0; i < effects->observation_count; i++) {
        const struct observation *seen = &effects->observations[i];
        if (!observation_sends(sim->shape, seen))
            continue;
        uint32_t connection = shape_connection_of(sim->shape, seen->actor, seen->connection);
        const struct lane *lane = lane_of(sim, connection, 1);
        if (lane->forgotten && (!lane->retransmitting || (sim->scenario->linux_tcp && lane->stalled[1] == 1)))
            network_send(sim, connection, 1, ACTION_DELIVER, NULL);
    }
}

void network_send_unacknowledged(struct simulator *sim, uint32_t connection)
{
    const struct lane *to_node = lane_of(sim, connection, 1);
    if (sim->scenario->linux_tcp && !to_node->answered)
        return;
    if (!to_node->retransmitting && to_node->sent_ns > lane_of(sim, connection, 0)->sent_ns &&
        sim->now_ns - to_node->sent_ns < sim->scenario->ack_delay_ns)
        network_send(sim, connection, 1, ACTION_DELIVER, NULL);
}

bool network_holds_up(struct simulator *sim, const struct due *due)
{
    struct lane *lane = lane_of(sim, due->connection, due->end);
    if (!lane_is_cut(sim, due) && !lane->retransmitting) {
        network_reset_forgotten(sim, due);
        return false;
    }
    lane->stalled[stall_class(due)]++;
    if (!lane->retransmitting)
        network_try_again(sim, due);
    return true;
}

uint32_t network_connection(const struct simulator *sim, uint32_t actor, uint32_t other)
{
    for (uint32_t turn = 0; turn < 2; turn++) {
        uint32_t connection = shape_connection_between(sim->shape, actor, other, turn);
        if (connection != SHAPE_NO_CONNECTION &&
            world_end_is_open(sim->world, connection, shape_end_of(sim->shape, connection, actor)))
            return connection;
    }
    return SHAPE_NO_CONNECTION;
}

static bool end_hears(const struct simulator *sim, uint32_t connection, unsigned end)
{
    const struct lane *lane = lane_of(sim, connection, end);
    return world_end_is_open(sim->world, connection, end) && lane->cuts == 0 && !lane->retransmitting;
}

bool network_joins(const struct simulator *sim, uint32_t node, uint32_t other)
{
    if (sim->host_slots[node].pauses > 0 || sim->host_slots[other].pauses > 0)
        return false;
    if (node == other)
        return world_actor_up(sim->world, node);
    uint32_t connection = network_connection(sim, node, other);
    return connection != SHAPE_NO_CONNECTION && end_hears(sim, connection, 0) && end_hears(sim, connection, 1);
}

/* A restarted machine sends a notice on all its connections, also on those that are just being opened. */
static bool notice_is_real(const struct simulator *sim, const struct due *due)
{
    return world_end_is_disconnected(sim->world, due->connection, due->end);
}

FLATTENED
void network_arrive(struct simulator *sim, const struct due *due)
{
    struct lane *lane = lane_of(sim, due->connection, due->end);
    bool unknown = lane->forgotten || (due->end == 0 && is_orphan(sim, due->connection));
    bool provokes_reset = unknown && due->generation == sim->generations[due->connection];
    bool passes = !unknown && !lane_is_cut(sim, due) && !lane->retransmitting;
    if ((!provokes_reset && due_is_void(sim, due)) || (!passes && network_holds_up(sim, due)))
        return;
    lane_heard(sim, lane, due->actor);
    lane->ended |= due->argument == ACTION_NOTICE && notice_is_real(sim, due);
    struct due next = *due;
    next.kind = DUE_SERVE;
    (provokes_reset ? station_serve : station_admit)(sim, &next);
}

/* The frames that were held up arrive in their order: first the opening, then the frames, then the notice. */
static void network_release(struct simulator *sim, const struct due *due)
{
    struct lane *lane = lane_of(sim, due->connection, due->end);
    const enum action_kind kinds[3] = {due->end == 1 ? ACTION_ACCEPT : ACTION_ESTABLISHED, ACTION_DELIVER,
                                       ACTION_NOTICE};
    lane->ended |= lane->stalled[2] > 0 && notice_is_real(sim, due);
    if (lane->sender_lost_power && lane->stalled[1] > 0) {
        network_drop_frames(sim, due->connection, due->end, lane->stalled[1]);
        lane->stalled[1] = 0;
    }
    for (unsigned class = 0; class < 3; class ++)
        for (; lane->stalled[class] > 0; lane->stalled[class]--)
            network_token(sim, due->connection, due->end, DUE_SERVE, kinds[class], sim->now_ns);
    if (!lane->sender_lost_power) {
        lane_heard(sim, lane, shape_actor_at(sim->shape, due->connection, due->end));
        heartbeat_released(sim, due->connection, due->end);
    }
    lane_forget_stalls(lane);
    network_reset_forgotten(sim, due);
}

/* The sender gives up after the last retransmission. If the connection is already broken, only the remaining frames and
 * the notice of that break are left, and they arrive now. */
static void network_give_up(struct simulator *sim, const struct due *due)
{
    struct action reset = {.kind = ACTION_BREAK, .connection = due->connection};
    if (!world_is_enabled(sim->world, &reset)) {
        network_release(sim, due);
        return;
    }
    lane_forget_stalls(lane_of(sim, due->connection, due->end));
    simulator_apply(sim, &reset);
    network_notice_at(sim, due->connection, 1u - due->end, sim->now_ns, true);
}

/* Lets the first segment of an orphan arrive. False: it has all data. */
static bool orphan_resume(struct simulator *sim, const struct due *due)
{
    struct lane *lane = lane_of(sim, due->connection, 1);
    uint64_t frames = TCP_SEGMENT_BYTES / network_frame_bytes(world_next_frame(sim->world, due->connection, 1));
    if (frames >= lane->stalled[1])
        return false;
    for (; frames > 0; frames--, lane->stalled[1]--)
        network_token(sim, due->connection, 1, DUE_SERVE, ACTION_DELIVER, sim->now_ns);
    lane->orphan = ORPHAN_RESUMED;
    event_queue_push(&sim->queue, sim->now_ns + sim->scenario->ack_delay_ns, due);
    return true;
}

/* The node's end closes, and the frames on their way to it are lost. A paused node notices this later. */
static void orphan_end(struct simulator *sim, const struct due *due)
{
    if (sim->host_slots[due->actor].pauses > 0)
        station_wait(sim, due);
    else
        simulator_apply(sim, &(struct action){.kind = ACTION_GIVE_UP, .connection = due->connection, .end = 1});
}

/* False: the retransmission is an ordinary one. */
static bool orphan_retransmit(struct simulator *sim, const struct due *due)
{
    if (due->end == 0 || !is_orphan(sim, due->connection) || lane_is_cut(sim, due))
        return false;
    uint8_t orphan = lane_of(sim, due->connection, 1)->orphan;
    if (orphan == ORPHAN_RESET)
        orphan_end(sim, due);
    return orphan == ORPHAN_RESET || (orphan == ORPHAN_NONE && orphan_resume(sim, due));
}

void network_retransmit(struct simulator *sim, const struct due *due)
{
    const struct lane *lane = lane_of(sim, due->connection, due->end);
    bool opening = lane_is_opening(lane, due);
    if (due->generation != sim->generations[due->connection] || orphan_retransmit(sim, due))
        return;
    bool expired = lane_patience_ns(sim, due) <= 0;
    if (expired && world_end_is_disconnected(sim->world, due->connection, 0)) {
        network_notice_at(sim, due->connection, 0, sim->now_ns, true);
        expired = false;
    }
    if (expired || (lane->retries > TCP_RETRIES_MAX && !opening))
        network_give_up(sim, due);
    else if (lane_is_cut(sim, due))
        network_try_again(sim, due);
    else
        network_release(sim, due);
}

void network_delay(struct simulator *sim, uint32_t connection, unsigned end, int64_t ns)
{
    struct lane *lane = lane_of(sim, connection, end);
    if (lane->last_due_ns < ns_later(sim->now_ns, ns))
        lane->last_due_ns = ns_later(sim->now_ns, ns);
}

void network_closed(struct simulator *sim, uint32_t connection)
{
    sim->generations[connection]++;
    if (sim->lossy_links != NULL)
        lossy_link_close(sim, connection);
    for (unsigned end = 0; end < 2; end++) {
        struct lane *lane = lane_of(sim, connection, end);
        *lane = (struct lane){.identity = lane->identity,
                              .numbered = lane->numbered,
                              .heartbeats = lane->heartbeats,
                              .cuts = lane->cuts,
                              .crossing = lane->crossing,
                              .degraded = lane->degraded,
                              .impairments = lane->impairments};
    }
}
