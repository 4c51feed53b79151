/* Passes a reported event (observation) to the test oracle, which checks the broker's guarantees. It adds the context
 * that some checks need, such as the time, the TTL of the message, or the deadline of its producer. */
#include "sim/world/parts/monitor.h"

#include "models/base/host.h"
#include "models/base/units.h"
#include "models/contract/observed_host.h"
#include "models/contract/pipelines.h"
#include "models/oracle/delivery/fates.h"
#include "sim/scenario/consumer_type.h"
#include "sim/world/guest.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/shape/shape_pipeline.h"

static int64_t message_ttl_ns(const struct world_shape *shape, const struct message *message)
{
    if (message->producer < shape->node_count || message->producer >= shape->actor_count)
        return NS_NEVER;
    uint8_t kind = shape->oracle_client[message->producer - shape->node_count].kind;
    if (kind != ORACLE_PRODUCER)
        return kind == ORACLE_GUEST ? -1 : NS_NEVER;
    const struct scenario_producer *producer = &shape->scenario->producers[shape->actors[message->producer].group];
    return producer->has_ttl ? producer->ttl_ns : NS_NEVER;
}

/* The member that has observed something, or of which a coordinator reports; NULL: none. */
static const struct member_config *member_concerned(const struct world_shape *shape, const struct observation *seen)
{
    uint32_t actor = seen->kind == OBSERVE_HEARD || seen->kind == OBSERVE_EXPELLED ? seen->connection : seen->actor;
    const struct client_config *config = shape_is_node(shape, actor) ? NULL : &shape->client[actor - shape->node_count];
    return config != NULL && client_is_member(config) ? &config->member : NULL;
}

/* NULL: the observer is no producer that repeats publishes after retriable errors. */
static const struct client_config *retrying_producer(const struct world_shape *shape, const struct observation *seen)
{
    if (!(shape->oracle.timing & TIMING_RETRIES) || shape_is_node(shape, seen->actor))
        return NULL;
    const struct client_config *config = &shape->client[seen->actor - shape->node_count];
    return client_repeats_errors(config) ? config : NULL;
}

static void socket_describe(const struct world_shape *shape, uint32_t actor, int64_t ret_range_ns[2])
{
    const struct scenario_producer *producer = &shape->scenario->producers[shape->actors[actor].group];
    bool expires = producer->deadline_ns != 0 && producer->deadline_ns < producer->retry_timeout_ns;
    ret_range_ns[0] = expires ? producer->deadline_ns : producer->retry_timeout_ns;
    ret_range_ns[1] = ns_later(ret_range_ns[0], producer->retry_check_ns);
}

/* The short name `duplicated` covers every stage of a pipeline, except one with an expectation of its own. */
static bool repeats_are_limited(const struct scenario *scenario, uint32_t queue)
{
    bool covered = false;
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *it = &scenario->expectations[i];
        if (it->fate == PROPERTY_NONE_DUPLICATED && it->fate_queue == queue)
            return it->condition != CONDITION_AT_LEAST;
        covered |= it->fate == PROPERTY_NONE_DUPLICATED && it->fate_queue == ALL_QUEUES && it->plain;
    }
    return covered;
}

/* The run before a check only follows the messages. */
static bool goals_judge(const struct world_shape *shape, struct oracle *oracle,
                        const struct circumstances *circumstances, const struct observation *seen,
                        struct verdict *verdict)
{
    const struct message *message = &seen->message;
    bool letter = message_deaths(message) > 0 && message->trail < shape->scenario->trail_count;
    const struct client_config *stage = shape_pipeline_client(shape, seen->actor, CLIENT_CONSUMER);
    const struct fate_context context = {
        .circumstances = circumstances,
        .origin = letter ? (uint16_t)shape->scenario->trail_origin[message->trail] : message->route,
        .unrouted = shape->goals.unrouted,
        .announces = shape->purpose == SHAPE_CHECK,
        .has_pipelines = shape->scenario->has_pipelines,
        .by_stage = stage != NULL,
        .may_repeat = stage != NULL && !repeats_are_limited(shape->scenario, stage->queue),
    };
    if (context.announces)
        properties_join(&verdict->exercised, goals_reached(shape, seen));
    return shape->oracle.fates == 0 || oracle_step_fates(oracle, &context, seen, verdict);
}

/* With `lost-prefetch: pending` and a total prefetch of 1, the broker sends nothing else until a lost delivery has been
 * repeated. A check lacks that mechanism (sim/run/brokers/ack_wait.c), so a new connection can get the next message
 * first. That does not violate `fifo`. A queue that is really out of order also shows without a redelivery. */
static bool redeliveries_keep_order(const struct scenario *scenario, uint32_t queue)
{
    return queue_prefetch_sum(scenario, queue) == 1 && consumers_pending_ns(scenario, queue) > 0;
}

bool monitor_judge_ruled(const struct part_context *context, struct oracle *oracle, const struct observation *seen,
                         struct verdict *ret_verdict)
{
    const struct world_shape *shape = context->shape;
    if (seen->kind == OBSERVE_NOTED) {
        host_blame_model(true);
        program_monitor_step(&shape->program, oracle_monitor_state(oracle), seen);
        host_blame_model(false);
    }
    const struct reroute *route = shape->oracle.rules ? guest_route(shape->scenario, &seen->message) : NULL;
    const struct client_config *retrying = retrying_producer(shape, seen);
    struct circumstances circumstances = {
        .broker = &shape->broker[0],
        .now_ns = seen->kind == OBSERVE_REVIEW ? review_decode(seen).now_ns : context->now_ns,
        .clocks = context->clocks,
        .ttl_ns = shape->oracle.rules ? message_ttl_ns(shape, &seen->message) : NS_NEVER,
        .member = member_concerned(shape, seen),
        .rerouted = route != NULL,
        .queue_count = route != NULL ? route->count : 0,
        .queues = route != NULL ? route->queues : NULL,
        .retries = retrying != NULL,
        .attempts_max = retrying != NULL ? retrying->attempts_max : 0,
        .deadline_ns = retrying != NULL ? retrying->deadline_ns : 0,
        .keeps_batches = retrying != NULL && retrying->keeps_batches,
    };
    if ((shape->oracle.timing & TIMING_RETRIES) && shape_fills_socket(shape, seen->actor))
        socket_describe(shape, seen->actor, circumstances.socket_ns);
    bool fits = shape->oracle.topics != 0 ? oracle_step_topics(oracle, &circumstances, seen, ret_verdict)
                : shape->oracle.rules     ? oracle_step_ruled(oracle, &circumstances, seen, ret_verdict)
                                          : oracle_step(oracle, seen, ret_verdict);
    if (shape->oracle.timing != 0)
        oracle_step_timing(oracle, &circumstances, seen, ret_verdict);
    if (shape->purpose == SHAPE_CHECK && seen->kind == OBSERVE_DELIVERED && (seen->flags & FRAME_REDELIVERED) &&
        !properties_has(ret_verdict->violated, PROPERTY_FIFO) &&
        redeliveries_keep_order(shape->scenario, seen->message.route))
        properties_remove(&ret_verdict->breached, PROPERTY_FIFO);
    return fits && (!shape->goals.asked || goals_judge(shape, oracle, &circumstances, seen, ret_verdict));
}
