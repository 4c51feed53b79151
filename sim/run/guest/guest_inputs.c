/* Applies the actions (inputs) of the real client program of `crashq serve`, such as a connect or a publish, to its
 * simulated connections (wires). Another release of crashq may replay recorded inputs differently, so each input is
 * harmless in any state of its wire. */
#include <string.h>

#include "models/contract/declaration.h"
#include "sim/run/guest/guest_state.h"

#define WIRES_BYTES (UINT64_C(1) << 34) /* committed when it is first used */

static void *table_new(struct wires *wires, uint64_t count, uint64_t each)
{
    return arena_at(&wires->arena, arena_reserve(&wires->arena, (uint32_t)(count * each / UNIT_BYTES + 1)));
}

/* The simulator has sized its tables for the scenario as it is now. These ones have room for later queues and faults,
 * and are the same whether or not the scenario already lists them. */
void wires_init(struct simulator *sim)
{
    const struct scenario *scenario = sim->scenario;
    struct wires *wires = sim->wires = host_reserve(WIRES_BYTES);
    arena_init(&wires->arena, sizeof *wires, WIRES_BYTES);
    sim->faults = table_new(wires, scenario->guest->own_faults + GUEST_FAULTS, sizeof *sim->faults);
    sim->roles = table_new(wires, (uint64_t)scenario->node_count * scenario_queue_room(scenario), sizeof *sim->roles);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        sim->shape->queue[queue].undeclared = queue >= scenario->guest->own_queues;
    world_offer(sim->world, &wires->step);
}

void wires_free(struct simulator *sim)
{
    host_release(sim->wires, WIRES_BYTES);
}

/* ---- messages ---- */

/* Only a message for exactly one queue has a route. */
static uint32_t input_read(const struct simulator *sim, uint32_t at, struct guest_input *ret_input)
{
    const struct guest *guest = sim->scenario->guest;
    uint32_t bytes = guest_input_read(guest->inputs + at, guest->input_bytes - at, ret_input);
    struct message *message = &ret_input->frame.message;
    CHECK(bytes > 0);
    if (message->sequence != 0) {
        message->body = message_body(message->producer, 0, message->sequence, message->size_bytes);
        message->route = ret_input->queue_count == 1 ? (uint16_t)ret_input->queues[0] : UINT16_MAX;
    }
    return bytes;
}

const struct guest_input *wires_recall(struct simulator *sim, uint32_t at)
{
    input_read(sim, at, &sim->wires->recalled);
    return &sim->wires->recalled;
}

void wires_step_routed(struct simulator *sim, const struct guest_input *input)
{
    struct guest_step *step = &sim->wires->step;
    struct address address = {.exchange = ADDRESS_QUEUES, .count = input->queue_count, .words = input->queues};
    step->input[0].flags = INPUT_ADDRESSED;
    step->address = &address;
    // NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): wires_step() clears the pointer
    wires_step(sim, step->input[0].part);
}

/* ---- news: declarations and dead letters ----
 *
 * A node boots with the queues that exist then. Later changes wait until it has recovered and is not paused. */

struct due wires_news_token(const struct simulator *sim, uint32_t node)
{
    struct due due = token_of_actor(sim, node, ACTION_GUEST);
    due.end = TASK_NEWS;
    return due;
}

static void news_send(struct simulator *sim, uint32_t node, const struct guest_input *input)
{
    if (input->kind == GUEST_DEAD_LETTER) {
        wires_step_begin(sim->wires, node, PART_ACTOR_DEAD_LETTER)->u.frame = input->frame;
        wires_step_routed(sim, input);
        return;
    }
    struct declaration declaration = {.kind = DECLARE_QUEUE,
                                      .deletes = sim->shape->queue[input->value].undeclared,
                                      .queue = (uint16_t)input->value,
                                      .config = &sim->shape->broker[node]};
    wires_step_begin(sim->wires, node, PART_ACTOR_DECLARE);
    sim->wires->step.declaration = &declaration;
    // NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): wires_step() clears the pointer
    wires_step(sim, node);
}

void wires_send_news(struct simulator *sim, uint32_t node)
{
    struct wires *wires = sim->wires;
    while (wires->news[node].first != 0 && (wires->recovered >> node & 1) != 0) {
        struct wire_packet packet = wire_packet_take(wires, list_pop(&wires->arena, &wires->news[node]));
        news_send(sim, node, wires_recall(sim, packet.input));
    }
}

static void news_add(struct simulator *sim, uint32_t node)
{
    struct wires *wires = sim->wires;
    struct wire_packet packet = {.kind = PACKET_INPUT, .input = wires->next_at};
    struct due token = wires_news_token(sim, node);
    if (!world_actor_up(sim->world, node))
        return;
    list_push(&wires->arena, &wires->news[node], wire_packet_new(wires, &packet));
    station_apply(sim, &token);
}

static void queue_change(struct simulator *sim, const struct guest_input *input)
{
    if (input->kind == GUEST_DECLARE) {
        sim->shape->queue[input->value] = shape_queue_config(sim->shape, &sim->scenario->queues[input->value]);
    } else {
        guest_deleted(sim, (uint16_t)input->value);
        sim->shape->queue[input->value].undeclared = 1;
    }
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        news_add(sim, node);
}

/* ---- faults ---- */

static void fault_inject(struct simulator *sim, uint32_t fault)
{
    const struct scenario_fault *injected = &sim->scenario->faults[fault];
    sim->faults[fault].identity = digest_bytes(injected->name, strlen(injected->name), 0).low;
    stream_seed(&sim->faults[fault].schedule, sim->options.seed, DRAW_FAULT, sim->faults[fault].identity);
    sim->armed = fault + 1;
    triggers_update(sim);
    if (!injected->when.given)
        fault_begin(sim, fault);
}

/* As at the end of the load phase. Before it, each of two faults of a node would leave the restart to the other. */
static void faults_end(struct simulator *sim)
{
    bool over = sim->load_over;
    sim->load_over = true;
    faults_heal(sim);
    sim->load_over = over;
}

/* ---- wires ---- */

static void wire_open(struct simulator *sim, struct wire *wire, uint16_t node, uint32_t owner)
{
    if (wire->client || wire->node_end != NODE_END_GONE)
        return;
    *wire = (struct wire){.generation = wire->generation, .node = node, .node_end = NODE_END_AWAITED, .client = true};
    wire->role = (uint8_t)owner;
    wire->copy = (uint8_t)(owner >> 8);
    wire->used_at = sim->wires->next_at;
    if (wire >= sim->wires->wire + sim->wires->wire_count)
        sim->wires->wire_count = (uint32_t)(wire - sim->wires->wire) + 1;
    guest_opened(sim, wire);
    wire_notify_opened(sim, wire);
    wire_send(sim, wire, TO_NODE, &(struct wire_packet){.kind = PACKET_OPEN});
}

/* A client that closes its socket during a silence has given the node up. The end of the run is no deed of the
 * client, so the frames on their way to it still count as received. */
static void wire_end(struct simulator *sim, struct wire *wire, const struct guest_input *input)
{
    bool dead = wire->lost || wire->node_end == NODE_END_GONE || input->value == WIRE_END_TIMED_OUT;
    bool given_up = input->value == WIRE_END_ABRUPT && paced_wire(sim, input->wire).silent;
    sim->wires->unreplaced += !wire->replaced && input->value != WIRE_END_ORDERLY && (dead || given_up);
    wire->client = input->value == WIRE_END_OF_RUN && !dead;
    guest_blocked(sim, wire, GUEST_NOT_BLOCKED);
    if (!wire->client)
        guest_left(sim, wire, input->value != WIRE_END_ORDERLY && (dead || given_up));
    wire->held = false;
    if (wire->client)
        wire_flow(sim, wire, TO_CLIENT);
    if (wire->seen_by != SEEN_BY_PROGRAM)
        wire_send(sim, wire, TO_NODE, &(struct wire_packet){.kind = PACKET_END});
    wire_release(sim->wires, wire);
}

static void wire_input(struct simulator *sim, struct wire *wire, const struct guest_input *input)
{
    struct wire_packet packet = {.kind = PACKET_FRAME, .input = sim->wires->next_at, .frame = input->frame};
    if (input->kind == GUEST_PUBLISH)
        guest_published(sim, wire, input, packet.input);
    if (input->kind == GUEST_GIVE_UP && wire->node_end == NODE_END_OPEN)
        wire_task(sim, wire, TASK_LOSS);
    if (!wire->client)
        return;
    if (input->kind == GUEST_END) {
        wire_end(sim, wire, input);
    } else if (input->kind == GUEST_HOLD) {
        wire->held = input->value != 0;
        wire_flow(sim, wire, TO_CLIENT);
    } else if (input->kind == GUEST_SILENCE) {
        wire->silent_ns = input->value != 0 ? sim->now_ns : 0;
    } else if (input->kind == GUEST_BLOCK) {
        guest_blocked(sim, wire, input->value);
    } else if (input->kind == GUEST_TOUCH) {
        wire_send(sim, wire, TO_NODE, &(struct wire_packet){.kind = PACKET_TOUCH});
    } else if (input->kind >= GUEST_PUBLISH) {
        wire->used_at = packet.input;
        guest_sent(sim, wire, &input->frame);
        if (!wire->lost)
            wire_send(sim, wire, TO_NODE, &packet);
    }
}

int64_t wires_input_ns(struct simulator *sim)
{
    struct wires *wires = sim->wires;
    if (wires->next_at == sim->scenario->guest->input_bytes)
        return NS_NEVER;
    if (wires->next_bytes == 0)
        wires->next_bytes = input_read(sim, wires->next_at, &wires->next);
    return wires->input_ns + wires->next.after_ns;
}

void wires_input(struct simulator *sim)
{
    struct wires *wires = sim->wires;
    const struct guest_input *input = &wires->next;
    sim->now_ns = wires->input_ns = wires_input_ns(sim);
    simulator_record(sim, &(struct history_event){.kind = HISTORY_GUEST_INPUT, .value = wires->next_at});
    switch (input->kind) {
    case GUEST_SIGN:
        break;
    case GUEST_OPEN:
        wire_open(sim, &wires->wire[input->wire], input->node, input->value);
        break;
    case GUEST_DECLARE:
    case GUEST_DELETE:
        queue_change(sim, input);
        break;
    case GUEST_FAULT:
        fault_inject(sim, input->value);
        break;
    case GUEST_HEAL:
        faults_end(sim);
        break;
    case GUEST_DOWN:
        guest_down(sim, input->value != 0);
        break;
    case GUEST_DEAD_LETTER:
        news_add(sim, input->node);
        break;
    default:
        wire_input(sim, &wires->wire[input->wire], input);
        break;
    }
    wires->next_at += wires->next_bytes;
    wires->next_bytes = 0;
    sim->scenario->guest->fingerprint = sim->totals.fingerprint;
}
