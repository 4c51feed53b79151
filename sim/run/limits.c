/* The table of limits, and the samples of them. A limit holds work back if the work waits at it while the next stage
 * could take more. So a busy consumer is not held back by its prefetch. */
#include "sim/run/limits.h"

#include "sim/run/simulator_state.h"
#include "sim/world/large_world.h"

/* ---- where work waits ---- */

/* A scan reports these bits in addition to enum queue_limit. */
enum { AT_MAX_IN_FLIGHT = 1 << 8, TOLD_TO_WAIT = 1 << 9, AT_WINDOW = 1 << 10 };

static unsigned producers_scan(const struct simulator *sim)
{
    static const unsigned bits[] = {[PRODUCER_AT_MAX_IN_FLIGHT] = AT_MAX_IN_FLIGHT,
                                    [PRODUCER_TOLD_TO_WAIT] = TOLD_TO_WAIT};
    unsigned found = 0;
    for (uint32_t actor = sim->shape->node_count; actor < sim->shape->actor_count; actor++)
        if (sim->shape->actors[actor].kind == CLIENT_PRODUCER && sim->shape->actors[actor].lane < PARTITIONS_SCANNED &&
            world_actor_up(sim->world, actor))
            found |= bits[producer_wait(world_client(sim->world, actor))];
    return found;
}

/* In the broker, a node without a replica has only a session with the leader. */
static unsigned queue_scan(const struct simulator *sim, uint32_t queue)
{
    node_set all = nodes_below(sim->shape->node_count);
    node_set replicas = sim->scenario->model == MODEL_BROKER ? sim->scenario->queues[queue].replicas : all;
    unsigned found = 0;
    for (node_set left = sim->scenario->forwards ? all : replicas; left != 0; left &= left - 1) {
        unsigned limits = world_queue_limits(sim->world, nodes_first(left), (uint16_t)queue);
        found |= (replicas >> nodes_first(left) & 1) != 0 ? limits : limits & QUEUE_AT_SESSION;
    }
    return found;
}

static unsigned partitions_scan(const struct simulator *sim, uint32_t queue)
{
    unsigned found = 0;
    for (uint32_t i = 0; i < queue_partitions(&sim->scenario->queues[queue]) && i < PARTITIONS_SCANNED; i++)
        found |= queue_scan(sim, scenario_partition(sim->scenario, queue, i));
    return found;
}

/* The blocks of connections that never sent anything stay untouched, so they need no memory. */
static unsigned windows_scan(const struct simulator *sim)
{
    uint32_t lanes = world_had_full_window(sim->world) ? 2 * sim->shape->connection_count : 0;
    for (uint32_t lane = 0; lane < lanes; lane++)
        if (sim->lanes[lane].sent_ns != 0 && world_window_is_full(sim->world, lane / 2, 1 - lane % 2))
            return AT_WINDOW;
    return 0;
}

/* Visits each producer and queue once for all limits, because there can be thousands of them. */
static unsigned world_scan(const struct simulator *sim)
{
    unsigned found = producers_scan(sim) | windows_scan(sim);
    for (uint32_t queue = 0; queue < sim->scenario->queue_count; queue++) {
        const struct topic_config *topic = &sim->scenario->queues[queue].topic;
        found |= partitions_scan(sim, queue);
        for (uint32_t group = 0; group < topic->groups; group++)
            found |= queue_scan(sim, topic_group_queue(topic, group));
    }
    return found;
}

/* ---- whether the work could go on without the limit ---- */

static bool reaches_a_node(const struct simulator *sim, uint32_t client)
{
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        if (network_joins(sim, client, node))
            return true;
    return false;
}

static bool consumer_is_idle(const struct simulator *sim, uint32_t actor)
{
    const struct host_slot *host = &sim->host_slots[actor];
    return sim->shape->actors[actor].kind == CLIENT_CONSUMER && !host->work.under_way && host->stalls == 0 &&
           reaches_a_node(sim, actor);
}

/* The consumers of a group are consecutive actors, so each group's queue is looked at once. */
static bool an_idle_consumer_is_at(const struct simulator *sim, enum queue_limit limit)
{
    uint32_t seen = UINT32_MAX;
    for (uint32_t actor = sim->shape->node_count; actor < sim->shape->actor_count; actor++) {
        uint32_t group = sim->shape->actors[actor].group;
        if (group == seen || !consumer_is_idle(sim, actor))
            continue;
        seen = group;
        const struct scenario_consumer *consumer = &sim->scenario->consumers[group];
        const struct scenario_queue *queue = &sim->scenario->queues[consumer->queue];
        bool applies = limit == QUEUE_AT_FETCH ? queue->is_log : !queue->is_log && consumer->prefetch != 0;
        if (applies && (partitions_scan(sim, consumer->queue) & limit) != 0)
            return true;
    }
    return false;
}

static bool prefetch_holds(const struct simulator *sim)
{
    return an_idle_consumer_is_at(sim, QUEUE_AT_PREFETCH);
}

static bool fetch_holds(const struct simulator *sim)
{
    return an_idle_consumer_is_at(sim, QUEUE_AT_FETCH);
}

static bool dead_letters_holds(const struct simulator *sim)
{
    return sim->scenario->has_dead_letters;
}

static bool operations_holds(const struct simulator *sim)
{
    return sim->shape->pair_count > 0;
}

/* During a fault, or behind a busy CPU, the publishes would wait in any case. */
static bool session_holds(const struct simulator *sim)
{
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        if (sim->host_slots[node].cpu_queue.count > OUTPUTS_MAX)
            return false;
    return sim->scenario->forwards && sim->targets.count == 0;
}

const struct limit_row limit_rows[LIMITS] = {
    {"max-in-flight", AT_MAX_IN_FLIGHT, NULL, "unlimited"},
    {"cluster.sizes.forwarded", TOLD_TO_WAIT, NULL, "65535"},
    {"prefetch", QUEUE_AT_PREFETCH, prefetch_holds, "unlimited"},
    {"cluster.sizes.fetch", QUEUE_AT_FETCH, fetch_holds, "1GiB"},
    {"cluster.sizes.window", AT_WINDOW, NULL, "262144"},
    {"cluster.sizes.dead-letters", QUEUE_AT_DEAD_LETTERS, dead_letters_holds, "65535"},
    {"cluster.sizes.operations", QUEUE_AT_OPERATIONS, operations_holds, "8388608"},
    {"the simulator's limit of 32767 unconfirmed publishes per node and quorum queue", QUEUE_AT_SESSION, session_holds,
     NULL},
};

/* ---- samples ---- */

/* The time that a sample stands for. The first half of the samples divide the measured load, the others the drain. */
static int64_t sample_share_ns(const struct scenario *scenario, uint32_t number)
{
    return (number < LIMIT_SAMPLES ? scenario->duration_ns - scenario->warm_up_ns : scenario->drain_ns) / LIMIT_SAMPLES;
}

/* A sample's place in its share follows the golden ratio, so the samples do not keep step with anything periodic. Its
 * event carries the last scan: the bits in `connection`, and in `value` the number of steps before it. */
static void sample_plan(struct simulator *sim, uint32_t number, unsigned found)
{
    const struct scenario *scenario = sim->scenario;
    int64_t share_ns = sample_share_ns(scenario, number);
    int64_t phase_ns = number < LIMIT_SAMPLES ? scenario->warm_up_ns : scenario->duration_ns;
    int64_t time_ns = phase_ns + number % LIMIT_SAMPLES * share_ns + share_ns / 1000 * ((number + 1) * 618 % 1000);
    struct due due = {.kind = DUE_SAMPLE, .argument = number, .connection = found, .value = sim->totals.events};
    if (number < 2 * LIMIT_SAMPLES)
        event_queue_push(&sim->queue, time_ns, &due);
}

void limits_init(struct simulator *sim)
{
    sample_plan(sim, 0, 0);
}

void limits_sample(struct simulator *sim, const struct due *due)
{
    unsigned found = sim->totals.events == due->value ? due->connection : world_scan(sim);
    for (uint32_t limit = 0; limit < LIMITS; limit++) {
        const struct limit_row *row = &limit_rows[limit];
        if ((found & row->bit) != 0 && (row->holds == NULL || row->holds(sim)))
            sim->totals.held_ns[limit] += sample_share_ns(sim->scenario, due->argument);
    }
    sample_plan(sim, due->argument + 1, found);
}
