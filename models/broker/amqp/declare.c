/* Creates and deletes queues, exchanges and bindings while a simulated node runs, as AMQP's queue.declare and
 * queue.bind do. The topology is the node's table of exchanges and bindings, by which it routes publishes. */
#include "models/broker/amqp/declare.h"

#include <string.h>

#include "models/broker/routing/exchange.h"
#include "models/broker/session.h"

struct topology {
    struct arena arena;
    struct exchanges exchanges;
};

static struct topology *topology_at(const struct node *node)
{
    CHECK(broker_of(node)->topology_table != 0); /* broker_config.exchange_bytes */
    return node_table(node, broker_of(node)->topology_table);
}

void topology_init(struct node *node, uint32_t bytes)
{
    arena_init(&topology_at(node)->arena, sizeof(struct topology), bytes);
}

void topology_canonical(const struct node *node, struct node *ret_node)
{
    const struct topology *from = topology_at(node);
    struct topology *to = topology_at(ret_node);
    memset(to, 0, arena_used_bytes(&from->arena));
    topology_init(ret_node, from->arena.limit * UNIT_BYTES);
    exchanges_copy(&from->arena, &from->exchanges, &to->arena, &to->exchanges);
}

static struct binding_config binding_of(const struct declaration *declaration)
{
    bool to_exchange = declaration->kind == DECLARE_EXCHANGE_BINDING;
    return (struct binding_config){
        .exchange = declaration->address.exchange,
        .to = to_exchange ? declaration->other : declaration->queue,
        .to_exchange = to_exchange,
        .count = declaration->address.count,
        .words = declaration->address.words,
    };
}

static enum declared queue_declare(struct step *step, uint16_t queue, const struct broker_config *config)
{
    CHECK(config->node == step->node->node);
    if (queue >= step->node->queues)
        return DECLARED_FULL;
    if (!queue_exists(step->node, queue))
        broker_queue_begin(step, queue, config);
    return DECLARED;
}

static enum declared declaration_add(struct step *step, const struct declaration *declaration)
{
    struct topology *topology = topology_at(step->node);
    struct binding_config binding = binding_of(declaration);
    if (declaration->kind == DECLARE_QUEUE)
        return queue_declare(step, declaration->queue, declaration->config);
    if (declaration->kind == DECLARE_EXCHANGE)
        return exchanges_declare(&topology->arena, &topology->exchanges, declaration->address.exchange,
                                 declaration->type, declaration->other);
    if (!binding.to_exchange && !queue_exists(step->node, binding.to))
        return DECLARED_UNKNOWN;
    return exchanges_bind(&topology->arena, &topology->exchanges, &binding);
}

static void declaration_delete(struct step *step, const struct declaration *declaration)
{
    struct topology *topology = topology_at(step->node);
    struct binding_config binding = binding_of(declaration);
    if (declaration->kind == DECLARE_EXCHANGE) {
        exchanges_delete(&topology->arena, &topology->exchanges, declaration->address.exchange);
    } else if (declaration->kind == DECLARE_QUEUE && queue_exists(step->node, declaration->queue)) {
        exchanges_forget_queue(&topology->arena, &topology->exchanges, declaration->queue);
        broker_queue_end(step, declaration->queue);
    } else if (binding.to_exchange || queue_exists(step->node, binding.to)) {
        exchanges_unbind(&topology->arena, &topology->exchanges, &binding);
    }
}

void recv_declare(struct step *step, const struct declaration *declaration)
{
    CHECK(broker_of(step->node)->phase == PHASE_SERVING);
    struct observation *answer = step_report(step, OBSERVE_DECLARED, declaration->queue);
    declared_encode(answer, DECLARED);
    if (declaration->deletes)
        declaration_delete(step, declaration);
    else
        declared_encode(answer, declaration_add(step, declaration));
}

uint32_t address_queues(const struct node *node, const struct address *address, uint16_t *ret_queues)
{
    struct topology *topology = topology_at(node);
    uint32_t count = 0;
    if (address->exchange != ADDRESS_QUEUES)
        return exchanges_route(&topology->arena, &topology->exchanges, address->exchange, address->words,
                               address->count, ret_queues);
    for (uint32_t i = 0; i < address->count; i++) {
        CHECK(i == 0 || address->words[i - 1] < address->words[i]);
        if (queue_exists(node, address->words[i]))
            ret_queues[count++] = (uint16_t)address->words[i];
    }
    return count;
}

/* Not inlined, so that other publishes do not pay for the list of queues on the stack. */
__attribute__((noinline)) void recv_addressed(struct step *step, uint16_t slot, const struct frame *frame,
                                              const struct address *address)
{
    struct topology *topology = topology_at(step->node);
    if (address->exchange != ADDRESS_QUEUES && !channel_has_errors(step->node, frame->channel) &&
        !exchanges_has(&topology->arena, &topology->exchanges, address->exchange)) {
        connection_close(step, slot);
        return;
    }
    uint16_t queues[QUEUES_MAX];
    uint32_t count = address_queues(step->node, address, queues);
    publish_to(step, slot, frame, queues, count);
}
