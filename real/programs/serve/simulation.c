/* Runs the simulated cluster of `crashq serve`, and converts the commands of real clients into inputs of the simulator
 * (sim/world/guest_input.h). The stage is the struct that holds this simulator. An input gets the time of the last
 * stage_advance(), and takes effect in the next one.
 *
 * The cluster has one table of exchanges and bindings. A message is routed when its client publishes it, so that the
 * measures know its queues even if it never reaches a node. The broker's guarantees are not checked here, but when the
 * recorded run is replayed. */
#include "real/programs/serve/serve.h"

#include "analysis/result/result.h"
#include "models/base/units.h"
#include "models/broker/routing/exchange.h"

#define TOPOLOGY_BYTES (64U << 20) /* committed when it is first used */

struct topology {
    struct arena arena;
    struct exchanges exchanges;
};

struct stage *stage_new(struct scenario *scenario)
{
    struct stage *stage = g_new0(struct stage, 1);
    stage->scenario = scenario;
    stage->shape = shape_new(scenario, SHAPE_RUN);
    stage->shape->oracle.actors = 0;
    stage->topology = host_reserve(TOPOLOGY_BYTES);
    arena_init(&stage->topology->arena, sizeof *stage->topology, TOPOLOGY_BYTES);
    stage->ids = message_ids_new(scenario->program.message_id);
    stage->process_table = process_table_new(served_of(scenario)->processes);
    stage->routed_at = g_new0(uint64_t, stage->shape->actor_count);
    return stage;
}

void stage_free(struct stage *stage)
{
    simulator_free(stage->sim);
    shape_free(stage->shape);
    host_release(stage->topology, TOPOLOGY_BYTES);
    message_ids_free(stage->ids);
    process_table_free(stage->process_table);
    g_free(stage->routed_at);
    g_free(stage);
}

void stage_advance(struct stage *stage, int64_t now_ns)
{
    CHECK(now_ns >= stage->now_ns);
    stage->now_ns = now_ns;
    stage->status = simulator_run(stage->sim, now_ns, 0);
}

void stage_say(const struct stage *stage, int64_t time_ns, const char *text, bool of_fault)
{
    if (stage->watcher != NULL)
        stage->watcher->noted(stage->watcher->context, time_ns, text, of_fault);
    else
        cli_say(stderr, "crashq: %.3f s: %s\n", (double)time_ns / NS_PER_S, text);
}

static void input_add(struct stage *stage, uint32_t wire)
{
    stage->input.wire = (uint16_t)wire;
    stage->input.after_ns = stage->now_ns - stage->input_ns;
    stage->input_ns = stage->now_ns;
    served_add_input(stage->scenario, &stage->input);
}

void stage_input(struct stage *stage, enum guest_input_kind kind, uint32_t wire, uint32_t value)
{
    struct guest_input *input = guest_input_begin(&stage->input, kind);
    if (kind == GUEST_OPEN)
        input->node = (uint16_t)value;
    else
        input->value = value;
    input_add(stage, wire);
}

void stage_sign(struct stage *stage, enum guest_sign sign, uint32_t wire, uint64_t number, struct frame frame)
{
    struct guest_input *input = guest_input_begin(&stage->input, GUEST_SIGN);
    input->value = sign;
    input->alike = number;
    input->frame = frame;
    input_add(stage, wire);
}

void stage_log_in_management(struct stage *stage, uint32_t wire, uint32_t node)
{
    stage_sign(stage, SIGN_LOGIN, wire, 0, (struct frame){.tag = 1});
    stage_input(stage, GUEST_OPEN, wire, node);
}

void stage_log_in(struct stage *stage, uint32_t wire, uint32_t node, uint32_t process, uint32_t heartbeat_s)
{
    stage_sign(stage, SIGN_LOGIN, wire, process, (struct frame){.count = heartbeat_s});
    struct scenario_selector owner =
        role_part_target(&stage->scenario->program, process_table_part(stage->process_table, process));
    struct guest_input *input = guest_input_begin(&stage->input, GUEST_OPEN);
    input->node = (uint16_t)node;
    input->value = owner.role | (uint32_t)owner.copy << 8;
    input_add(stage, wire);
}

void stage_send(struct stage *stage, uint32_t wire, const struct frame *frame)
{
    guest_input_begin(&stage->input, guest_input_kind_of(frame))->frame = *frame;
    input_add(stage, wire);
}

/* ---- messages ---- */

uint32_t stage_route(const struct stage *stage, const struct address *address, uint16_t *ret_queues)
{
    return exchanges_route(&stage->topology->arena, &stage->topology->exchanges, address->exchange, address->words,
                           address->count, ret_queues);
}

bool stage_reroutes(struct stage *stage, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    if (event->kind != HISTORY_OBSERVED || seen->kind != OBSERVE_ATTEMPTED || seen->actor == stage->shape->guest ||
        stage->routed_at[seen->actor] == stage->changes)
        return false;
    stage->routed_at[seen->actor] = stage->changes;
    return true;
}

static void input_route(struct stage *stage, const struct address *address)
{
    uint16_t queues[QUEUES_MAX];
    stage->input.queue_count = stage_route(stage, address, queues);
    for (uint32_t i = 0; i < stage->input.queue_count; i++)
        stage->input.queues[i] = queues[i];
}

/* Whether a dead letter would enter more queues without its exceptions, which cut cycles. */
static bool letter_cycles(const struct stage *stage, const struct address *address)
{
    uint16_t queues[QUEUES_MAX];
    uint32_t count = 0;
    while (count < address->count && address->words[count] != WORD_EXCEPT)
        count++;
    return stage_route(stage, &(struct address){address->exchange, count, address->words}, queues) >
           stage->input.queue_count;
}

void stage_publish(struct stage *stage, uint32_t wire, struct frame *frame, const struct publication *publication)
{
    struct message *message = &frame->message;
    struct guest_input *input = guest_input_begin(&stage->input, publication->dead ? GUEST_DEAD_LETTER : GUEST_PUBLISH);
    if (publication->dead) {
        input->node = publication->node;
    } else {
        message->producer = stage->shape->guest;
        message->epoch = 0;
        message->sequence = ++stage->messages;
        message->body = message_body(message->producer, 0, message->sequence, message->size_bytes);
        struct likeness likeness = message_ids_publish(stage->ids, message, publication);
        input->value = (publication->confirms ? PUBLISH_CONFIRMS : 0U) | likeness.traits;
        input->alike = likeness.alike;
        input->address = likeness.address;
    }
    input->frame = *frame;
    if (publication->dead || !publication->guarded || stage->unbinds == 0)
        input_route(stage, &publication->address);
    if (publication->dead && letter_cycles(stage, &publication->address))
        input->frame.flags |= FRAME_NEGATIVE;
    if (stage->watcher != NULL && !publication->dead)
        stage->watcher->published(stage->watcher->context, publication, input->queue_count);
    input_add(stage, wire);
}

/* ---- definitions ---- */

/* A broker places a queue only on a node that runs. */
static uint16_t queue_place(const struct stage *stage, const struct queue_wish *wish)
{
    uint32_t placement = stage->scenario->placement;
    bool placed = placement != 0 && !wish->exclusive && paced_reach(stage->sim, placement - 1) == REACH_SERVES;
    return placed ? (uint16_t)(placement - 1) : wish->node;
}

void stage_queue_defaults(const struct stage *stage, struct queue_wish *wish)
{
    const struct scenario *samples = served_of(stage->scenario)->samples;
    wish->node = queue_place(stage, wish);
    if (samples->profile == NULL || wish->quorum >= samples->queue_count)
        return;
    const struct scenario_queue *sample = &samples->queues[wish->quorum];
    bool fair = sample->priorities == UINT32_MAX;
    wish->config.delivery_limit = (uint16_t)sample->delivery_limit;
    wish->config.rules = sample->rules;
    wish->config.rules.fair_priorities = fair;
    wish->config.rules.max_priority = (uint8_t)(fair || sample->priorities == 0 ? 0 : sample->priorities - 1);
}

bool stage_queue_new(struct stage *stage, const struct queue_wish *wish, uint16_t *ret_queue)
{
    g_autofree char *name = g_strdup(wish->name);
    struct served_queue queue = {.name = name,
                                 .node = wish->node,
                                 .replicas = wish->replicas,
                                 .delivery_limit = wish->config.delivery_limit,
                                 .quorum = wish->quorum,
                                 .durable = wish->config.durable,
                                 .rules = wish->config.rules};
    if (!served_add_queue(stage->scenario, &queue))
        return false;
    *ret_queue = (uint16_t)(stage->scenario->queue_count - 1);
    stage_input(stage, GUEST_DECLARE, 0, *ret_queue);
    return true;
}

bool stage_declare(struct stage *stage, const struct declaration *declaration)
{
    struct arena *arena = &stage->topology->arena;
    struct exchanges *exchanges = &stage->topology->exchanges;
    bool to_exchange = declaration->kind == DECLARE_EXCHANGE_BINDING;
    struct binding_config binding = {.exchange = declaration->address.exchange,
                                     .to = to_exchange ? declaration->other : declaration->queue,
                                     .to_exchange = to_exchange,
                                     .count = declaration->address.count,
                                     .words = declaration->address.words};
    stage->changes++;
    if (declaration->kind == DECLARE_QUEUE) {
        CHECK(declaration->deletes);
        exchanges_forget_queue(arena, exchanges, declaration->queue);
        stage_input(stage, GUEST_DELETE, 0, declaration->queue);
    } else if (declaration->kind == DECLARE_EXCHANGE && declaration->deletes) {
        exchanges_delete(arena, exchanges, binding.exchange);
    } else if (declaration->kind == DECLARE_EXCHANGE) {
        return exchanges_declare(arena, exchanges, binding.exchange, declaration->type, declaration->other) == DECLARED;
    } else if (declaration->deletes) {
        exchanges_unbind(arena, exchanges, &binding);
    } else {
        return exchanges_bind(arena, exchanges, &binding) == DECLARED;
    }
    return true;
}
