#include "sim/world/client_setup.h"

#include "models/base/units.h"

static const struct scenario_access *group_access(const struct scenario *scenario, uint8_t kind, uint32_t group)
{
    return kind == CLIENT_PRODUCER ? &scenario->producers[group].access : &scenario->consumers[group].access;
}

/* A check has too few messages for buffers to matter, and delays any frame by itself. */
static void producer_setup(const struct scenario_producer *producer, bool timed, struct client_config *config)
{
    config->priority = (int16_t)producer->priority;
    config->ttl_hint = producer->has_ttl ? 1 + (uint64_t)((producer->ttl_ns + NS_PER_MS - 1) / NS_PER_MS) : 0;
    if (!timed)
        return;
    config->socket_bytes = producer->socket_bytes;
    config->batch_bytes = producer->batch_bytes;
    config->linger_ns = producer->linger_ns;
    if (!config->confirms && config->replicas == 0)
        config->attempts_max = 1;
}

/* A check needs no states for a task that runs on: it has the schedule in which the task ends just before the client
 * notices the loss. */
static void consumer_setup(const struct scenario_consumer *consumer, bool timed, struct client_config *config)
{
    bool covered = !timed && consumer->after_disconnect == AFTER_DISCONNECT_ABANDON;
    config->after_disconnect = covered ? AFTER_DISCONNECT_INTERRUPT : consumer->after_disconnect;
    config->priority = consumer->priority;
    config->nacks = consumer->nacks;
    config->crashes = consumer->reject_method == REJECT_BY_CRASH;
    config->closes_on_cancel = consumer->closes_on_cancel;
    config->shares_thread = timed && consumer->shares_thread;
}

void client_setup(const struct scenario *scenario, uint32_t group, bool timed, struct client_config *config)
{
    const struct scenario_access *access = group_access(scenario, config->kind, group);
    for (uint32_t i = 0; i < access->address_count; i++)
        config->addresses |= (uint64_t)access->addresses[i] << CLIENT_ADDRESS_BITS * i;
    config->address_count = access->address_count;
    config->balanced = timed && access->balanced;
    config->wait = timed ? access->wait : WAIT_BEFORE_ATTEMPT;
    if (config->kind == CLIENT_PRODUCER)
        producer_setup(&scenario->producers[group], timed, config);
    else
        consumer_setup(&scenario->consumers[group], timed, config);
}

const struct scenario_access *client_access(const struct world_shape *shape, uint32_t actor)
{
    return group_access(shape->scenario, shape->actors[actor].kind, shape->actors[actor].group);
}

const struct detector_config *client_detector_of(const struct world_shape *shape, uint32_t actor)
{
    const struct scenario_access *access = client_access(shape, actor);
    return access->has_detector ? &access->detector : &shape->scenario->client_detector;
}

static int64_t notices_ns(const struct detector_config *detector, bool at_latest)
{
    if (!detector_watches(detector))
        return NS_NEVER;
    return at_latest ? detector_slowest_ns(detector) : detector_tolerance_ns(detector);
}

static const struct detector_config *extreme_detector(const struct world_shape *shape, bool slowest)
{
    const struct detector_config *found = &shape->scenario->client_detector;
    for (uint32_t actor = shape->node_count; actor < shape->actor_count; actor++) {
        const struct detector_config *own = client_detector_of(shape, actor);
        if (actor == shape->node_count ||
            (own != found && (notices_ns(own, slowest) > notices_ns(found, slowest)) == slowest))
            found = own;
    }
    return found;
}

const struct detector_config *clients_fastest_detector(const struct world_shape *shape)
{
    return extreme_detector(shape, false);
}

const struct detector_config *clients_slowest_detector(const struct world_shape *shape)
{
    return extreme_detector(shape, true);
}

bool clients_may_disconnect(const struct world_shape *shape)
{
    for (uint32_t client = 0; client < shape->client_count; client++)
        if (shape->client[client].shares_thread ||
            (shape->client[client].kind == CLIENT_CONSUMER && shape->client[client].crashes) ||
            (shape->client[client].balanced && shape->scenario->balancer.closes))
            return true;
    return false;
}

void clients_limit_promises(struct world_shape *shape)
{
    for (uint32_t client = 0; client < shape->client_count; client++)
        if (shape->client[client].after_disconnect == AFTER_DISCONNECT_GIVE_UP)
            shape->oracle_queue[shape->client[client].queue].promised &= ~(1u << PROPERTY_DELIVERED);
}
