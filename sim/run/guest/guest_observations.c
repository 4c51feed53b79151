/* Turns the traffic of a real client program (the guest) into observations: events such as "published" or
 * "acknowledged", which the correctness checks and the measures read. A simulated client reports these itself. Those of
 * a guest differ in this:
 *
 *   ATTEMPTED, ANSWERED   one for each queue of the message, which is its route; UINT16_MAX: it has none
 *   ATTEMPTED             has the fields of struct observed_attempt
 *   ABANDONED             the connection or channel was lost before the answer
 *   ACKED                 one for each message. An acknowledgement is the only sign that it is COMPLETED
 *   OPENED, LOST          of a connection, or of a consumer of `queue` (struct observed_link). A GET opens one, too.
 *                         LOST only against the will of the client
 *   DELETED               `queue`, before the nodes report it */
#include "models/contract/observed_clients.h"
#include "sim/run/guest/guest_state.h"

#define CHANNEL_SHIFT 48
#define NUMBER_MAX ((UINT64_C(1) << CHANNEL_SHIFT) - 1)
#define GETTER NUMBER_MAX /* in place of the number of a consumer */

struct range {
    uint64_t first, last;
};

static uint64_t key_of(const struct frame *frame, uint64_t number)
{
    return (uint64_t)frame->channel << CHANNEL_SHIFT | (number < NUMBER_MAX ? number : NUMBER_MAX);
}

static struct range range_of(const struct frame *frame, uint64_t first, uint64_t last)
{
    return (struct range){key_of(frame, first), key_of(frame, last)};
}

/* The tags that a CONFIRM or ACK covers. */
static struct range range_answered(const struct frame *frame)
{
    if ((frame->flags & FRAME_MULTIPLE) == 0)
        return range_of(frame, frame->tag, frame->tag);
    return range_of(frame, 0, frame->tag == 0 ? NUMBER_MAX : frame->tag);
}

/* Removes the first entry of a range, and returns its value; 0: there is none. */
static uint32_t range_pop(struct wires *wires, struct omap *map, struct range range)
{
    uint64_t key = 0;
    uint32_t value = 0;
    if (!omap_ceiling(&wires->arena, map, range.first, &key, &value) || key > range.last)
        return 0;
    return omap_remove(&wires->arena, map, key);
}

static void frame_keep(struct wires *wires, struct omap *map, uint64_t number, const struct frame *frame)
{
    uint32_t earlier = omap_get(&wires->arena, map, key_of(frame, number));
    if (earlier != 0)
        wire_packet_take(wires, earlier);
    uint32_t at = wire_packet_new(wires, &(struct wire_packet){.frame = *frame});
    CHECK(omap_put(&wires->arena, map, key_of(frame, number), at));
}

/* ---- observations, collected into steps ---- */

static void observations_end(struct simulator *sim)
{
    wires_step(sim, sim->shape->guest);
}

/* `frame` can be NULL. */
static struct observation *observe(struct simulator *sim, uint8_t kind, uint32_t node, const struct frame *frame)
{
    struct guest_step *step = &sim->wires->step;
    if (step->count == GUEST_STEP_INPUTS)
        observations_end(sim);
    struct part_input *input = &step->input[step->count++];
    *input = (struct part_input){.part = shape_part_monitor(sim->shape), .kind = PART_MONITOR_OBSERVE};
    struct observation *seen = &input->u.observation;
    seen->kind = kind;
    seen->actor = (uint16_t)sim->shape->guest;
    seen->connection = (uint16_t)(2 * node);
    if (frame != NULL) {
        seen->message = frame->message;
        seen->queue = frame_has_message(frame) ? frame->message.route : frame->queue;
        frame_tag_encode(seen, frame->tag);
    }
    return seen;
}

/* Repeats the last observation for each further queue of a message. */
static void observe_in_queues(struct simulator *sim, struct observation *seen, const struct guest_input *input)
{
    struct observation first = *seen;
    for (uint32_t i = 0; i < input->queue_count; i++) {
        if (i > 0) {
            seen = observe(sim, first.kind, 0, NULL);
            *seen = first;
        }
        seen->queue = seen->message.route = (uint16_t)input->queues[i];
    }
}

/* ---- publishes ---- */

static void wait_record(struct simulator *sim, uint32_t queue, int64_t since_ns, bool by_limit)
{
    struct history_event event = {
        .kind = HISTORY_GUEST_WAITED, .late_ns = sim->now_ns - since_ns, .value = queue, .fault = by_limit};
    simulator_record(sim, &event);
}

void guest_blocked(struct simulator *sim, struct wire *wire, uint32_t block)
{
    if (wire->block != GUEST_NOT_BLOCKED)
        wait_record(sim, wire->queue - (wire->queue > 0), wire->block_ns, wire->block == GUEST_BLOCKED_BY_LIMIT);
    wire->block = block;
    wire->block_ns = sim->now_ns;
}

void guest_published(struct simulator *sim, struct wire *wire, const struct guest_input *input, uint32_t at)
{
    bool confirms = (input->value & PUBLISH_CONFIRMS) != 0;
    struct observation *seen = observe(sim, OBSERVE_ATTEMPTED, wire->node, &input->frame);
    wire->queue = input->queue_count > 0 ? 1 + input->queues[0] : wire->queue;
    attempt_encode(seen,
                   (struct observed_attempt){.wants_confirm = confirms, .traits = input->value, .alike = input->alike});
    observe_in_queues(sim, seen, input);
    publish_encode(observe(sim, OBSERVE_SENT, wire->node, &input->frame),
                   (struct observed_publish){.confirm_tag = input->frame.tag, .attempt = 1});
    if (confirms && wire->lost)
        observe(sim, OBSERVE_ABANDONED, wire->node, &input->frame);
    else if (confirms && wire->client)
        CHECK(omap_put(&sim->wires->arena, &wire->publishes, key_of(&input->frame, input->frame.tag), 1 + at));
    observations_end(sim);
}

/* A message that was returned counts as rejected, although its confirm is positive. */
static void publishes_answered(struct simulator *sim, struct wire *wire, const struct frame *confirm)
{
    observe(sim, OBSERVE_ANSWER, wire->node, confirm)->flags = confirm->flags;
    for (uint32_t at; (at = range_pop(sim->wires, &wire->publishes, range_answered(confirm))) != 0;) {
        const struct guest_input *input = wires_recall(sim, at - 1);
        bool returned = input->queue_count == 0 && (input->frame.message.flags & MESSAGE_MANDATORY) != 0;
        struct observation *seen = observe(sim, OBSERVE_ANSWERED, wire->node, &input->frame);
        seen->flags = returned ? FRAME_NEGATIVE : confirm->flags & FRAME_NEGATIVE;
        observe_in_queues(sim, seen, input);
    }
}

/* ---- deliveries ---- */

static void delivery_answered(struct simulator *sim, const struct wire *wire, const struct frame *delivery,
                              uint8_t flags)
{
    if ((flags & FRAME_NEGATIVE) == 0)
        observe(sim, OBSERVE_COMPLETED, wire->node, delivery);
    observe(sim, OBSERVE_ACKED, wire->node, delivery)->flags = flags & (FRAME_NEGATIVE | FRAME_REQUEUE);
}

static void delivery_received(struct simulator *sim, struct wire *wire, const struct frame *delivery)
{
    struct arena *arena = &sim->wires->arena;
    uint64_t consumer = (delivery->flags & FRAME_FIRST) != 0 ? GETTER : delivery->consumer;
    uint32_t request = omap_get(arena, &wire->consumers, key_of(delivery, consumer));
    observe(sim, OBSERVE_DELIVERED, wire->node, delivery)->flags = delivery->flags & FRAME_REDELIVERED;
    if (request != 0 && (((const struct wire_packet *)arena_at(arena, request))->frame.flags & FRAME_AUTO_ACK) != 0)
        observe(sim, OBSERVE_COMPLETED, wire->node, delivery);
    else
        frame_keep(sim->wires, &wire->deliveries, delivery->tag, delivery);
}

/* ---- ends ---- */

static void consumers_end(struct simulator *sim, struct wire *wire, struct range range, int64_t forced_ns)
{
    for (uint32_t at; (at = range_pop(sim->wires, &wire->consumers, range)) != 0;) {
        struct frame request = wire_packet_take(sim->wires, at).frame;
        if (forced_ns == NS_NEVER || request.kind != FRAME_CONSUME)
            continue;
        link_encode(observe(sim, OBSERVE_LOST, wire->node, &request),
                    (struct observed_link){.is_of_subscription = true, .broken_ns = forced_ns});
    }
}

/* `forced_ns`: since when they have not worked; NS_NEVER: the client has closed them. */
static void channels_end(struct simulator *sim, struct wire *wire, struct range range, int64_t forced_ns)
{
    for (uint32_t at; (at = range_pop(sim->wires, &wire->publishes, range)) != 0;) {
        const struct frame *publish = &wires_recall(sim, at - 1)->frame;
        struct observation left = {.message = publish->message};
        if (forced_ns != NS_NEVER)
            observe(sim, OBSERVE_ABANDONED, wire->node, publish);
        else
            simulator_record(sim, &(struct history_event){.kind = HISTORY_GUEST_LEFT, .observation = &left});
    }
    for (uint32_t at; (at = range_pop(sim->wires, &wire->deliveries, range)) != 0;)
        wire_packet_take(sim->wires, at);
    consumers_end(sim, wire, range, forced_ns);
}

void guest_left(struct simulator *sim, struct wire *wire, bool forced)
{
    int64_t since_ns = wire->node_end == NODE_END_GONE ? wire->gone_ns : sim->now_ns;
    since_ns = wire->silent_ns != 0 && wire->silent_ns < since_ns ? wire->silent_ns : since_ns;
    if (forced)
        link_encode(observe(sim, OBSERVE_LOST, wire->node, NULL), (struct observed_link){.broken_ns = since_ns});
    if (forced && wire->queue != 0 && sim->wires->cut_queue == 0) {
        sim->wires->cut_queue = wire->queue;
        sim->wires->cut_ns = since_ns;
    }
    channels_end(sim, wire, (struct range){0, UINT64_MAX}, forced ? since_ns : NS_NEVER);
    observations_end(sim);
}

/* ---- frames ---- */

void guest_opened(struct simulator *sim, const struct wire *wire)
{
    if (sim->wires->cut_queue != 0)
        wait_record(sim, sim->wires->cut_queue - 1, sim->wires->cut_ns, false);
    sim->wires->cut_queue = 0;
    observe(sim, OBSERVE_OPENED, wire->node, NULL);
    observations_end(sim);
}

void guest_deleted(struct simulator *sim, uint16_t queue)
{
    observe(sim, OBSERVE_DELETED, 0, NULL)->queue = queue;
    observations_end(sim);
}

void guest_sent(struct simulator *sim, struct wire *wire, const struct frame *frame)
{
    if (frame->kind == FRAME_CONSUME || frame->kind == FRAME_GET) {
        frame_keep(sim->wires, &wire->consumers, frame->kind == FRAME_GET ? GETTER : frame->consumer, frame);
        link_encode(observe(sim, OBSERVE_OPENED, wire->node, frame),
                    (struct observed_link){.is_of_subscription = true});
    } else if (frame->kind == FRAME_ACK) {
        for (uint32_t at; (at = range_pop(sim->wires, &wire->deliveries, range_answered(frame))) != 0;) {
            struct frame delivery = wire_packet_take(sim->wires, at).frame;
            delivery_answered(sim, wire, &delivery, frame->flags);
        }
    }
    observations_end(sim);
}

void guest_received(struct simulator *sim, struct wire *wire, const struct frame *frame)
{
    struct range channel = range_of(frame, 0, NUMBER_MAX), consumer = range_of(frame, frame->consumer, frame->consumer);
    bool asked = frame->kind == FRAME_DONE;
    uint64_t kind = asked ? frame->hint : frame->kind;
    if (kind == FRAME_CONFIRM)
        publishes_answered(sim, wire, frame);
    else if (kind == FRAME_DELIVER)
        delivery_received(sim, wire, frame);
    else if (kind == FRAME_RETURN)
        observe(sim, OBSERVE_RETURNED, wire->node, frame);
    else if (kind == FRAME_CANCEL)
        consumers_end(sim, wire, consumer,
                      asked || sim->shape->queue[frame->queue].undeclared ? NS_NEVER : sim->now_ns);
    else if (kind == FRAME_CLOSE)
        channels_end(sim, wire, channel, asked ? NS_NEVER : sim->now_ns);
    observations_end(sim);
}
