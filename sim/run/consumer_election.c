#include "sim/run/consumer_election.h"

#include "models/base/bits.h"

/* NULL: the actor is no simulated consumer. */
static const struct scenario_consumer *consumer_of(const struct simulator *sim, uint32_t actor)
{
    const struct shape_actor *it = &sim->shape->actors[actor];
    bool consumes = !it->is_node && it->kind == CLIENT_CONSUMER && actor != sim->shape->guest;
    return consumes ? &sim->scenario->consumers[it->group] : NULL;
}

/* An election begins with the first timeout of a follower. */
static int64_t first_timeout_ns(struct simulator *sim, uint32_t node, const struct scenario_queue *queue)
{
    int64_t first_ns = NS_NEVER;
    for (uint32_t follower = 1; follower < (uint32_t)bits_count(queue->replicas); follower++) {
        int64_t ns = host_slot_value(sim, node, DRAW_TIMER, &queue->on_disconnect);
        first_ns = ns < first_ns ? ns : first_ns;
    }
    return first_ns;
}

/* A node that stops hands over both groups. */
static bool is_hand_over(const struct simulator *sim, const struct scenario_queue *queue)
{
    for (uint32_t left = queue->replicas; left != 0; left &= left - 1)
        if (sim->host_slots[__builtin_ctz(left)].stop != 0)
            return true;
    return false;
}

/* How much later than the queue the other group elects; negative: earlier. */
static int64_t lag_draw(struct simulator *sim, uint32_t leader, const struct scenario_queue *queue)
{
    if (is_hand_over(sim, queue))
        return 0;
    int64_t of_queue_ns = first_timeout_ns(sim, leader, queue);
    return first_timeout_ns(sim, leader, queue) - of_queue_ns;
}

void consumer_election_begin(struct simulator *sim, const struct observation *role)
{
    if (role->value != ROLE_PRIMARY || role->tag <= 1 || role->queue >= sim->scenario->queue_count ||
        !sim->scenario->queues[role->queue].consumers_elect)
        return;
    int64_t lag_ns = lag_draw(sim, role->actor, &sim->scenario->queues[role->queue]);
    for (uint32_t actor = sim->shape->node_count; actor < sim->shape->actor_count; actor++) {
        const struct scenario_consumer *consumer = consumer_of(sim, actor);
        struct host_slot *host = &sim->host_slots[actor];
        if (consumer == NULL || consumer->queue != role->queue || host->elected_term >= role->tag)
            continue;
        host->elected_term = (uint32_t)role->tag;
        if (lag_ns > 0 && ns_later(sim->now_ns, lag_ns) > host->elected_ns)
            host->elected_ns = ns_later(sim->now_ns, lag_ns);
    }
}

bool consumer_election_loses_ack(const struct simulator *sim, uint32_t actor)
{
    const struct scenario_consumer *consumer = consumer_of(sim, actor);
    if (consumer == NULL || !sim->shape->client[actor - sim->shape->node_count].loses_acks)
        return false;
    return sim->now_ns < sim->host_slots[actor].elected_ns ||
           (world_primary(sim->world, (uint16_t)consumer->queue) == UINT32_MAX &&
            !is_hand_over(sim, &sim->scenario->queues[consumer->queue]));
}
