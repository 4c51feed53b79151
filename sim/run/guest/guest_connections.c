/* Carries frames between a real client program (the guest of `crashq serve`) and the simulated nodes. A wire is one
 * connection of this program, and a lane is one direction of a simulated network link.
 *
 * The wires to a node share the lanes between it and the guest's actor, so they have their latency, bandwidth, losses
 * and cuts. As in network.c, a packet waits at a cut until a retransmission gets through, and a node that has lost its
 * end answers the next packet with a reset. At the node, a packet passes the same stations as any other frame. */
#include "models/contract/observed_nodes.h"
#include "sim/run/faults/kinds.h"
#include "sim/run/guest/guest_state.h"
#include "sim/world/parts/silent_reset.h"

#define WIRES_IDENTITY UINT64_C(0x7769726573) /* separates these random numbers from others of the lane */

/* ---- packets ---- */

uint32_t wire_packet_new(struct wires *wires, const struct wire_packet *content)
{
    uint32_t at = arena_take(&wires->arena, PACKET_UNITS);
    *(struct wire_packet *)arena_at(&wires->arena, at) = *content;
    return at;
}

struct wire_packet wire_packet_take(struct wires *wires, uint32_t at)
{
    struct wire_packet packet = *(struct wire_packet *)arena_at(&wires->arena, at);
    arena_give(&wires->arena, at, PACKET_UNITS);
    return packet;
}

static void packets_drop(struct wires *wires, struct list *packets)
{
    while (packets->first != 0)
        wire_packet_take(wires, list_pop(&wires->arena, packets));
}

static void way_drop(struct wires *wires, struct wire_way *way)
{
    packets_drop(wires, &way->packets);
    way->count = way->arrived = 0;
}

/* ---- the network ---- */

static uint32_t wire_number(const struct simulator *sim, const struct wire *wire)
{
    return (uint32_t)(wire - sim->wires->wire);
}

static uint32_t guest_connection(const struct simulator *sim, uint32_t node)
{
    return shape_connection_between(sim->shape, sim->shape->guest, node, 0);
}

static bool way_is_cut(const struct simulator *sim, uint32_t node, unsigned way)
{
    return lane_of(sim, guest_connection(sim, node), way)->cuts > 0 || (way == TO_NODE && sim->host_slots[node].silent);
}

static struct due way_token(const struct simulator *sim, const struct wire *wire, unsigned way, bool retransmits)
{
    return (struct due){.kind = DUE_WIRE,
                        .end = (uint8_t)way,
                        .connection = guest_connection(sim, wire->node),
                        .argument = retransmits,
                        .generation = wire->generation,
                        .value = wire_number(sim, wire)};
}

void wire_send(struct simulator *sim, struct wire *wire, unsigned way, const struct wire_packet *content)
{
    struct due token = way_token(sim, wire, way, false);
    struct lane *lane = lane_of(sim, token.connection, way);
    uint64_t bytes = network_frame_bytes(&content->frame);
    list_push(&sim->wires->arena, &wire->way[way].packets, wire_packet_new(sim->wires, content));
    wire->way[way].count++;
    sim->totals.frames++;
    sim->totals.frame_bytes += bytes;
    network_transmit(sim, &token, lane->identity ^ WIRES_IDENTITY, lane->numbered++, bytes);
}

static struct due task_token(const struct simulator *sim, const struct wire *wire, enum wire_task task)
{
    return (struct due){.kind = DUE_SERVE,
                        .argument = ACTION_GUEST,
                        .end = (uint8_t)task,
                        .actor = wire->node,
                        .generation = sim->host_slots[wire->node].generation,
                        .connection = wire_number(sim, wire),
                        .value = wire->generation};
}

void wire_task(struct simulator *sim, const struct wire *wire, enum wire_task task)
{
    struct due token = task_token(sim, wire, task);
    token.kind = DUE_APPLY;
    event_queue_push(&sim->queue, sim->now_ns, &token);
}

/* ---- the ends ---- */

void wire_release(struct wires *wires, struct wire *wire)
{
    if (wire->client || wire->node_end != NODE_END_GONE)
        return;
    way_drop(wires, &wire->way[TO_CLIENT]);
    way_drop(wires, &wire->way[TO_NODE]);
    *wire = (struct wire){.generation = wire->generation + 1};
}

static void node_end_goes(struct simulator *sim, struct wire *wire)
{
    if (wire->node_end != NODE_END_GONE)
        wire->gone_ns = sim->now_ns;
    wire->node_end = NODE_END_GONE;
    packets_drop(sim->wires, &wire->serving);
    wire->serving_count = 0;
    wire_release(sim->wires, wire);
}

static void client_notify(struct simulator *sim, struct wire *wire, enum wire_loss loss)
{
    if (!wire->client || wire->ending || wire->seen_by == SEEN_BY_BROKER_ONLY)
        return;
    wire->ending = true;
    wire_send(sim, wire, TO_CLIENT, &(struct wire_packet){.kind = PACKET_END, .loss = loss});
}

static bool node_was_stopped(const struct simulator *sim, uint32_t node)
{
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        const struct scenario_fault *fault = &sim->scenario->faults[target->fault];
        if (target->actor == node && (fault->kind->ways ? fault->kind->ways[fault->how] : fault->kind) == &fault_stop)
            return true;
    }
    return false;
}

static void client_take(struct simulator *sim, struct wire *wire, const struct wire_packet *packet)
{
    const struct wire_listener *listener = &sim->wires->listener;
    if (!wire->client || wire->lost)
        return;
    simulator_record(sim, &(struct history_event){.kind = HISTORY_GUEST_HEARD,
                                                  .fault = packet->kind != PACKET_FRAME,
                                                  .actor = packet->frame.channel,
                                                  .value = wire_number(sim, wire)});
    if (packet->kind == PACKET_FRAME) {
        guest_received(sim, wire, &packet->frame);
        if (packet->frame.kind == FRAME_CANCEL)
            wire_notify(sim, wire, EVENT_CANCELLED, packet->frame.queue);
        if (listener->frame != NULL)
            listener->frame(listener->context, wire_number(sim, wire), &packet->frame);
        return;
    }
    wire->lost = true;
    if (listener->lost != NULL)
        listener->lost(listener->context, wire_number(sim, wire),
                       node_was_stopped(sim, wire->node) ? WIRE_SHUTDOWN : (enum wire_loss)packet->loss);
}

static void machine_take(struct simulator *sim, struct wire *wire, uint32_t at)
{
    const struct wire_packet *packet = arena_at(&sim->wires->arena, at);
    list_push(&sim->wires->arena, &wire->serving, at);
    wire->serving_count++;
    if (wire->node_end == NODE_END_GONE || !world_actor_up(sim->world, wire->node)) {
        client_notify(sim, wire, WIRE_RESET);
        node_end_goes(sim, wire);
        return;
    }
    struct due token = task_token(sim, wire, packet->frame.kind == FRAME_PUBLISH ? TASK_PUBLISH : TASK_PACKET);
    station_serve(sim, &token);
}

void wire_flow(struct simulator *sim, struct wire *wire, unsigned way)
{
    struct wire_way *flow = &wire->way[way];
    while (flow->arrived > 0 && flow->retries == 0 && !(way == TO_CLIENT && wire->held)) {
        uint32_t at = list_pop(&sim->wires->arena, &flow->packets);
        flow->arrived--;
        flow->count--;
        if (way == TO_NODE) {
            machine_take(sim, wire, at);
            continue;
        }
        struct wire_packet packet = wire_packet_take(sim->wires, at);
        client_take(sim, wire, &packet);
        if (wire->blocked && flow->count == sim->shape->window_frames / 2)
            wire_task(sim, wire, TASK_WINDOW);
    }
}

/* After the last retransmission, both ends give up. */
static void wire_time_out(struct simulator *sim, struct wire *wire)
{
    client_take(sim, wire, &(struct wire_packet){.kind = PACKET_END, .loss = WIRE_RESET});
    if (wire->node_end == NODE_END_OPEN)
        wire_task(sim, wire, TASK_LOSS);
    else
        node_end_goes(sim, wire);
}

void wires_arrive(struct simulator *sim, const struct due *due)
{
    struct wire *wire = &sim->wires->wire[due->value];
    struct wire_way *way = &wire->way[due->end];
    bool retransmits = due->argument != 0;
    if (due->generation != wire->generation)
        return;
    way->arrived += !retransmits && way->arrived < way->count;
    if (way->retries > 0 && !retransmits)
        return;
    if (!way_is_cut(sim, wire->node, due->end)) {
        way->retries = 0;
        wire_flow(sim, wire, due->end);
    } else if (way->retries > TCP_RETRIES_MAX) {
        wire_time_out(sim, wire);
    } else {
        struct due again = way_token(sim, wire, due->end, true);
        event_queue_push(&sim->queue, sim->now_ns + tcp_timeout_ns(0, way->retries++), &again);
    }
}

/* 0 stands for all roles or copies, or for the only one. */
static bool selectors_differ(uint8_t one, uint8_t other)
{
    return one != 0 && other != 0 && one != other;
}

bool wires_break(struct simulator *sim, uint32_t actor, const struct scenario_fault *fault)
{
    const struct scenario_selector *target = &fault->target;
    bool hit = false;
    for (struct wire *wire = sim->wires->wire; wire < sim->wires->wire + GUEST_WIRES; wire++) {
        if (wire->node_end == NODE_END_GONE || wire->ending || (actor != wire->node && actor != sim->shape->guest))
            continue;
        if (selectors_differ(target->role, wire->role) || selectors_differ(target->copy, wire->copy))
            continue;
        way_drop(sim->wires, &wire->way[TO_CLIENT]);
        wire->seen_by = (uint8_t)(wire->node_end == NODE_END_OPEN ? fault->seen_by : SEEN_BY_BOTH);
        wire->reset_ns = sim->now_ns;
        if (wire->seen_by != SEEN_BY_BROKER)
            client_notify(sim, wire, WIRE_RESET);
        if (wire->node_end != NODE_END_OPEN)
            node_end_goes(sim, wire);
        else if (wire->seen_by != SEEN_BY_PROGRAM)
            wire_task(sim, wire, TASK_LOSS);
        hit = true;
    }
    return hit;
}

/* ---- steps of nodes ---- */

struct part_input *wires_step_begin(struct wires *wires, uint32_t node, enum part_input_kind kind)
{
    CHECK(wires->step.count == 0);
    wires->step.count = 1;
    wires->step.input[0] = (struct part_input){.part = node, .kind = (uint8_t)kind};
    return wires->step.input;
}

void wires_step(struct simulator *sim, uint32_t actor)
{
    struct guest_step *step = &sim->wires->step;
    if (step->count > 0 && sim->status == SIMULATOR_RUNNING)
        simulator_apply(sim, &(struct action){.kind = ACTION_GUEST, .actor = (uint16_t)actor});
    step->count = 0;
    step->address = NULL;
    step->declaration = NULL;
}

static struct part_input *wire_step_begin(struct simulator *sim, const struct wire *wire, enum part_input_kind kind)
{
    struct part_input *input = wires_step_begin(sim->wires, wire->node, kind);
    input->connection = shape_wire_slot(sim->shape, wire_number(sim, wire));
    return input;
}

static void node_notify(struct simulator *sim, const struct wire *wire, enum part_input_kind kind)
{
    wire_step_begin(sim, wire, kind);
    wires_step(sim, wire->node);
}

static void node_lose(struct simulator *sim, struct wire *wire)
{
    node_notify(sim, wire, PART_ACTOR_LOST);
    if (wire->seen_by != SEEN_BY_BROKER)
        client_notify(sim, wire, WIRE_RESET);
    node_end_goes(sim, wire);
}

static void node_take(struct simulator *sim, struct wire *wire)
{
    struct wire_packet packet = wire_packet_take(sim->wires, list_pop(&sim->wires->arena, &wire->serving));
    wire->serving_count--;
    if (packet.kind == PACKET_OPEN) {
        wire->node_end = NODE_END_OPEN;
        node_notify(sim, wire, PART_ACTOR_OPENED);
    } else if (packet.kind == PACKET_END) {
        node_lose(sim, wire);
    } else if (packet.kind == PACKET_FRAME) {
        wire_step_begin(sim, wire, PART_ACTOR_FRAME)->u.frame = packet.frame;
        if (packet.frame.kind == FRAME_PUBLISH && packet.frame.message.route == UINT16_MAX)
            wires_step_routed(sim, wires_recall(sim, packet.input));
        else
            wires_step(sim, wire->node);
        if (packet.frame.kind == FRAME_CONSUME && wire->client)
            wire_notify(sim, wire, EVENT_SUBSCRIBED, packet.frame.queue);
    }
}

static void node_review_window(struct simulator *sim, struct wire *wire)
{
    bool full = wire->way[TO_CLIENT].count > sim->shape->window_frames / (wire->blocked ? 2 : 1);
    if (full == wire->blocked)
        return;
    wire->blocked = full;
    node_notify(sim, wire, full ? PART_ACTOR_BLOCKED : PART_ACTOR_WRITABLE);
}

void wires_serve(struct simulator *sim, const struct due *due)
{
    struct wire *wire = &sim->wires->wire[due->connection];
    if (due->end == TASK_NEWS)
        wires_send_news(sim, due->actor);
    else if (due->value != wire->generation || wire->node_end == NODE_END_GONE)
        return;
    else if (due->end == TASK_WINDOW)
        node_review_window(sim, wire);
    else if (due->end == TASK_LOSS)
        node_lose(sim, wire);
    else
        node_take(sim, wire);
}

/* ---- the effects of any action ---- */

static void node_output(struct simulator *sim, const struct pending *pending)
{
    struct wire *wire = &sim->wires->wire[shape_slot_wire(sim->shape, pending->connection)];
    if (wire->node_end != NODE_END_OPEN || wire->node != pending->actor)
        return;
    if (pending->frame == NULL) {
        client_notify(sim, wire, WIRE_SENT_AWAY);
        node_end_goes(sim, wire);
        return;
    }
    if (wire->seen_by == SEEN_BY_PROGRAM) { /* a later retransmission of this frame meets a reset */
        struct due loss = task_token(sim, wire, TASK_LOSS);
        int64_t heard_ns = wire->reset_ns + SEEN_BY_PROGRAM_NS;
        loss.kind = DUE_APPLY;
        event_queue_push(&sim->queue, heard_ns > sim->now_ns ? heard_ns : sim->now_ns, &loss);
        return;
    }
    wire_send(sim, wire, TO_CLIENT, &(struct wire_packet){.kind = PACKET_FRAME, .frame = *pending->frame});
    if (!wire->blocked && wire->way[TO_CLIENT].count == sim->shape->window_frames + 1)
        wire_task(sim, wire, TASK_WINDOW);
}

static void node_crashed(struct simulator *sim, const struct action *crash)
{
    struct wires *wires = sim->wires;
    wires->recovered &= ~node_bit(crash->actor);
    packets_drop(wires, &wires->news[crash->actor]);
    for (struct wire *wire = wires->wire; wire < wires->wire + GUEST_WIRES; wire++) {
        if (wire->node != crash->actor || (wire->node_end != NODE_END_OPEN && wire->serving_count == 0))
            continue;
        bool needs_retransmission = wire->way[TO_CLIENT].retries > 0 || way_is_cut(sim, wire->node, TO_CLIENT);
        if ((crash->argument == ACTION_IN_FLIGHT_LOST || (crash->power && needs_retransmission)) && !wire->ending)
            way_drop(wires, &wire->way[TO_CLIENT]);
        if (!crash->power)
            client_notify(sim, wire, WIRE_RESET);
        node_end_goes(sim, wire);
    }
}

void wires_applied(struct simulator *sim, const struct action *action, const struct world_effects *effects)
{
    for (uint32_t i = 0; i < effects->pending_count; i++)
        if (effects->pending[i].kind == PENDING_GUEST)
            node_output(sim, &effects->pending[i]);
    for (uint32_t i = 0; i < effects->observation_count; i++) {
        const struct observation *seen = &effects->observations[i];
        struct event unused[EVENTS_OF_OBSERVATION];
        /* An injected fault can begin to wait at any time, and then needs the earlier roles and alarms. */
        if (sim->awaited == 0 &&
            (seen->kind == OBSERVE_ROLE || seen->kind == OBSERVE_ALARM || seen->kind == OBSERVE_CRASHED))
            events_of_observation(sim->world, sim->roles, seen, unused);
        if (seen->kind != OBSERVE_RECOVERY_DONE || recovery_decode(seen).refusal != REFUSE_NOTHING)
            continue;
        struct due news = wires_news_token(sim, seen->actor);
        sim->wires->recovered |= node_bit(seen->actor);
        event_queue_push(&sim->queue, sim->now_ns, &news);
    }
    if (action->kind == ACTION_CRASH && shape_is_node(sim->shape, action->actor))
        node_crashed(sim, action);
}

/* ---- questions of the host ---- */

void paced_listen(struct simulator *sim, const struct wire_listener *listener)
{
    sim->wires->listener = *listener;
}

int64_t paced_next_ns(const struct simulator *sim)
{
    return event_queue_next_ns(&sim->queue);
}

enum reach paced_reach(const struct simulator *sim, uint32_t node)
{
    if (way_is_cut(sim, node, TO_NODE) || way_is_cut(sim, node, TO_CLIENT))
        return REACH_SILENT;
    if ((sim->wires->recovered >> node & 1) == 0)
        return REACH_REFUSES;
    return sim->host_slots[node].pauses > 0 ? REACH_PAUSED : REACH_SERVES;
}

struct wire_view paced_wire(const struct simulator *sim, uint32_t wire)
{
    const struct wire *it = &sim->wires->wire[wire];
    bool gone = it->node_end == NODE_END_GONE;
    bool vanishes = it->client && it->seen_by == SEEN_BY_BROKER_ONLY;
    return (struct wire_view){
        .used = it->client || !gone,
        .silent = gone || it->way[TO_CLIENT].retries > 0 || paced_reach(sim, it->node) != REACH_SERVES,
        .unheard = vanishes ||
                   (it->node_end == NODE_END_OPEN && (it->way[TO_NODE].retries > 0 || it->seen_by == SEEN_BY_PROGRAM ||
                                                      way_is_cut(sim, it->node, TO_NODE))),
        .forgotten = gone && !it->ending,
        .sending = it->way[TO_NODE].count + it->serving_count,
    };
}
