/* Reports an error if a scenario sets a key of Kafka's replication, such as `fencing`, where it cannot have an effect.
 * The defaults of a real broker (a profile) raise no error: they apply where they can. */
#include "sim/scenario/in_sync.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/sections/load_pipeline.h"

/* NULL: it is missing, or a profile has supplied it. */
static const struct tree_node *written(const struct tree_node *map, const char *key)
{
    const struct tree_node *node = map != NULL ? tree_get(map, key) : NULL;
    bool of_profile = node != NULL && node->row != NULL && g_strcmp0(node->text, node->row->value) == 0;
    return of_profile ? NULL : node;
}

static void refuse(struct loading *loading, const struct tree_node *node, bool wrong, const char *message)
{
    if (node != NULL && wrong)
        problem_add(&loading->problems, node->at, "%s", message);
}

static void cluster_check(struct loading *loading, const struct tree_node *cluster)
{
    const struct scenario *scenario = loading->scenario;
    const struct tree_node *controllers = scenario->controllers > 0 ? written(cluster, "controllers") : NULL;
    bool others = loading->served, broker = scenario->model == MODEL_BROKER;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        others |= scenario->queues[i].quorum || scenario->queues[i].replication == REPLICATION_ACTIVE;
    refuse(loading, written(cluster, "fencing"), scenario->fencing && !broker, "'fencing' needs 'model: broker'");
    refuse(loading, written(cluster, "serial-requests"), scenario->serial_requests && !broker,
           "'serial-requests' needs 'model: broker'");
    refuse(loading, controllers, !scenario_fences(scenario) || scenario->stops_minority,
           "separate controllers need 'fencing: true', as in 'profile: kafka-4', and neither 'partition-handling: "
           "ignore' nor 'minority: stop'");
    refuse(loading, controllers, others,
           "separate controllers elect only the leaders of passive queues: remove 'controllers' for quorum queues, "
           "active queues and 'crashq serve'");
}

static void queues_check(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    int64_t lag_ns = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        const struct tree_node *map = tree_entry(root, "queues", i);
        refuse(loading, written(tree_get(map, "election"), "eligible"),
               queue->elects_eligible && (!scenario_fences_queue(scenario, queue) || queue->fall_back_ns > 0),
               "eligible replicas need 'cluster.fencing: true' and a passive queue, without 'confirm-after: one' and "
               "'fall-back-after'");
        refuse(loading, tree_get(map, "lag-timeout"),
               lag_ns != 0 && queue->lag_timeout_ns != 0 && queue->lag_timeout_ns != lag_ns,
               "a node has one 'lag-timeout': give all queues the same time, or never");
        lag_ns = lag_ns != 0 ? lag_ns : queue->lag_timeout_ns;
    }
}

static void producer_check(struct loading *loading, const struct tree_node *map,
                           const struct scenario_producer *producer)
{
    const struct scenario *scenario = loading->scenario;
    const struct tree_node *acks = written(map, "acks"), *idempotent = written(map, "idempotent");
    bool routed = producer->queue < scenario->queue_count;
    const struct scenario_queue *queue = routed ? &scenario->queues[producer->queue] : NULL;
    bool replicated = producer->further_count > 0 || (routed && queue->replication != REPLICATION_NONE);
    refuse(loading, acks, producer->acks > ACKS_NONE && !producer->confirms,
           "this value of 'acks' needs confirms: write 'confirms: true'");
    refuse(loading, acks, producer->acks == ACKS_LEADER && replicated && !scenario_meets_leader(scenario, producer),
           "'acks: 1' needs one passive queue whose clients are redirected: else use 'confirm-after' of the queue");
    refuse(loading, acks,
           producer->acks == ACKS_ALL && routed && queue_has_in_sync_set(queue) &&
               queue->confirm_after != CONFIRM_AFTER_ALL,
           "'acks: all' needs a queue with 'confirm-after: all': give the other producers 'acks: 1' instead");
    if (producer->idempotence != IDEMPOTENCE_ON)
        return;
    bool repeats = scenario_acks(scenario, producer) == ACKS_ALL && producer->attempts_max != 1;
    refuse(loading, idempotent, !repeats, "an idempotent producer needs 'acks: all' and more than one attempt");
    refuse(loading, idempotent, repeats && (!scenario_deduplicates(scenario, producer) || loading->served),
           "idempotence needs persistent messages in one durable passive queue whose clients are redirected, outside "
           "'crashq serve': write 'idempotent: auto', or give the consumers 'dedupe'");
}

static void producers_count(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (scenario_deduplicates(scenario, producer))
            scenario->queues[producer->queue].remembered = 1;
        if (producer->confirms && scenario_confirms_early(scenario, producer))
            scenario->queues[producer->queue].confirms_early = true;
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (scenario_meets_leader(scenario, producer) && scenario->queues[producer->queue].remembered != 0)
            scenario->queues[producer->queue].remembered += producer->count;
    }
}

void load_in_sync(struct loading *loading, const struct tree_node *root)
{
    if (problems_any(&loading->problems))
        return; /* the sections may be incomplete */
    cluster_check(loading, tree_get(root, "cluster"));
    queues_check(loading, root);
    for (uint32_t i = 0; i < loading->scenario->producer_count; i++)
        producer_check(loading, producer_settings(loading->scenario, root, i), &loading->scenario->producers[i]);
    producers_count(loading->scenario);
}
