/* Configures the clients of pipelines and deduplication stores. */
#include "sim/world/shape/shape_pipeline.h"

#include "models/base/units.h"
#include "sim/scenario/pipeline.h"

/* A claim usually lasts for one job. The lower bounds keep a worker from spending its time on the store. */
static int64_t recheck_ns(const struct scenario_consumer *consumer)
{
    int64_t job_ns = variate_mean(&consumer->service), request_ns = variate_mean(&consumer->store.latency);
    int64_t least_ns = request_ns < NS_PER_MS ? 10 * NS_PER_MS : request_ns < NS_PER_S ? 10 * request_ns : request_ns;
    return job_ns > least_ns ? job_ns : least_ns;
}

static void worker_pair(struct world_shape *shape, uint32_t worker, uint32_t group)
{
    struct client_config *config = &shape->client[worker - shape->node_count];
    uint32_t first = shape->node_count, lanes = producer_lanes(&shape->scenario->producers[group]);
    while (shape->actors[first].group != group)
        first++;
    first += shape->actors[worker].member * lanes;
    config->in_pipeline = 1;
    config->publisher = (uint16_t)first;
    config->publisher_count = (uint16_t)lanes;
    for (uint32_t actor = first; actor < first + lanes; actor++) {
        CHECK(shape->actors[actor].kind == CLIENT_PRODUCER && shape->actors[actor].group == group);
        shape->client[actor - shape->node_count].in_pipeline = 1;
        shape->client[actor - shape->node_count].worker = worker;
        shape->client[actor - shape->node_count].acks_first =
            publisher_drops_results(shape->scenario, &shape->scenario->producers[group]);
    }
}

void shape_configure_tasks(struct world_shape *shape)
{
    for (uint32_t client = 0; client < shape->client_count; client++) {
        struct client_config *config = &shape->client[client];
        if (config->kind != CLIENT_CONSUMER)
            continue;
        const struct scenario_consumer *consumer = &shape->scenario->consumers[shape->actors[config->actor].group];
        config->acks_first = consumer->acks_first;
        config->uses_store = shape->purpose == SHAPE_RUN && consumer_uses_store(shape->scenario, consumer);
        if (config->uses_store) {
            config->dedupe_window = 0;
            config->recheck_ns = recheck_ns(consumer);
            config->skips_acks |= consumer->store.shared;
        }
        if (config->uses_store || config->acks_first)
            shape->oracle_client[client].once = 0;
        if (consumer->publisher != 0)
            worker_pair(shape, config->actor, consumer->publisher - 1);
    }
}
