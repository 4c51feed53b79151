/* Finds the settings of a scenario that a Kafka topic (a queue of `kind: log`) cannot have, such as a consumer that
 * rejects messages. Each one is refused by name.
 *
 * Scenarios of `profile: kafka` were written when a topic was a queue, and may use these settings. There the queue
 * stays a queue, with a note, unless it says `kind: log` itself. So it does for the default of a `client`. */
#include "sim/scenario/job_settings.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/sections/load_pipeline.h"

#define NO_REJECTIONS "a member of a group can only go on, so it cannot reject a message without 'job-retry'"
#define NO_ALARMS "Kafka has no alarms that block publishers"

struct conflict {
    bool found;
    const char *key, *why;
};

struct search {
    struct loading *loading;
    const struct tree_node *root;
};

/* `map` has the keys of the conflicts. */
static void conflicts_report(const struct search *search, uint32_t number, const struct tree_node *map,
                             const struct conflict *conflicts)
{
    struct loading *loading = search->loading;
    struct scenario_queue *queue = &loading->scenario->queues[number];
    struct tree_node *kind = tree_get(tree_entry(search->root, "queues", number), "kind");
    for (; conflicts->key != NULL && queue->is_log; conflicts++) {
        if (!conflicts->found)
            continue;
        const struct tree_node *key = map != NULL ? tree_key(map, conflicts->key) : NULL;
        struct place at = key != NULL ? key->at : kind->at;
        g_autofree char *name = problem_shown(queue->name);
        bool of_client = key != NULL && tree_get(map, conflicts->key)->supplied;
        if (!kind->supplied || (loading->scenario->profile != &profile_kafka && !of_client)) {
            problem_add(&loading->problems, at,
                        "the log '%s' cannot have this '%s': %s. Remove it, or write 'kind: queue'", name,
                        conflicts->key, conflicts->why);
            continue;
        }
        problem_note(&loading->problems, at, true,
                     "'%s' is simulated as a queue, without offsets and groups, because of '%s': %s", name,
                     conflicts->key, conflicts->why);
        queue->is_log = false;
        g_free(kind->text);
        kind->text = g_strdup("queue");
        kind->supplied = false;
    }
}

static bool is_written(const struct tree_node *map, const char *key)
{
    return tree_get(map, key) != NULL && !tree_get(map, key)->supplied;
}

/* For keys whose fields load_rules() sets later. */
static bool differs(const struct tree_node *map, enum key_place place, const char *key)
{
    return tree_get(map, key) != NULL && g_strcmp0(tree_get(map, key)->text, key_find(place, key)->fallback) != 0;
}

static void letters_search(const struct search *search, uint32_t number)
{
    const struct scenario *scenario = search->loading->scenario;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct tree_node *map = tree_entry(search->root, "queues", i), *letters = tree_get(map, "dead-letter");
        const struct tree_node *target = letters != NULL ? tree_get(letters, "queue") : NULL;
        bool named = target != NULL && g_strcmp0(target->text, scenario->queues[number].name) == 0;
        const struct conflict conflicts[] = {
            {letters != NULL && (i == number || target == NULL || named), "dead-letter",
             "dead letters neither leave nor enter a log"},
            {0},
        };
        conflicts_report(search, number, map, conflicts);
    }
}

static void cluster_search(const struct search *search, uint32_t number)
{
    const struct scenario *scenario = search->loading->scenario;
    const struct conflict of_cluster[] = {
        {scenario->queues[number].forwards && !scenario->queues[number].quorum, "routing",
         "its clients connect to its leaders"},
        {scenario->alarms.memory_bytes != 0, "memory", NO_ALARMS},
        {scenario->disk_capacity_bytes != 0, "disk", NO_ALARMS},
        {0},
    };
    const struct conflict of_scenario[] = {
        {scenario->model != MODEL_BROKER, "model", "only the broker has logs"},
        {search->loading->served, "kind", "'crashq serve' speaks AMQP, and has no port for Kafka's protocol"},
        {0},
    };
    conflicts_report(search, number, tree_get(search->root, "cluster"), of_cluster);
    conflicts_report(search, number, search->root, of_scenario);
}

static void queue_search(const struct search *search, uint32_t number)
{
    const struct scenario_queue *queue = &search->loading->scenario->queues[number];
    const struct tree_node *map = tree_entry(search->root, "queues", number);
    bool passive = queue->replication == REPLICATION_PASSIVE && !queue->quorum;
    const struct conflict conflicts[] = {
        {queue->quorum || queue->replication == REPLICATION_ACTIVE, "replication", "it needs passive or none"},
        {!queue->durable, "durable", "it is always on disk"},
        {differs(map, IN_QUEUE, "ttl"), "ttl", "its messages leave by 'retention.time'"},
        {differs(map, IN_QUEUE, "max-length"), "max-length", "its messages leave by 'retention.size'"},
        {differs(map, IN_QUEUE, "max-bytes"), "max-bytes", "its messages leave by 'retention.size'"},
        {queue->priorities > 1, "priorities", "a partition has one order"},
        {queue->rules.single_active, "single-active-consumer", "each partition has one consumer in each group anyway"},
        {queue->rules.consumer_timeout_ns != 0, "consumer-timeout", "its consumers have a 'poll-timeout'"},
        {queue->delivery_limit != 0 && !queue->quorum, "delivery-limit", "it does not count deliveries"},
        {queue->dispatch != DISPATCH_ROUND_ROBIN, "dispatch", "its consumers have an 'assignment'"},
        {queue->consumer_type != CONSUMER_AUTO, "consumer-type", "its consumers fetch from their partitions"},
        {queue->unavailable != UNAVAILABLE_BUFFER, "unavailable", "its clients wait for a leader"},
        {tree_get(map, "ack-buffer") != NULL, "ack-buffer", "its consumers have a 'commit-interval'"},
        {passive && !queue->delivers_committed && is_written(map, "deliver-after"), "deliver-after",
         "its consumers see only messages that all replicas in sync have"},
        {0},
    };
    conflicts_report(search, number, map, conflicts);
}

static void producer_search(const struct search *search, uint32_t group, uint32_t number)
{
    const struct scenario_producer *producer = &search->loading->scenario->producers[group];
    const struct tree_node *map = producer_settings(search->loading->scenario, search->root, group);
    const struct conflict conflicts[] = {
        {producer->exchange != SCENARIO_NO_EXCHANGE, "exchange", "its producers name it by 'queue'"},
        {differs(map, IN_PRODUCER, "ttl"), "ttl", "its messages leave by 'retention.time'"},
        {!producer->persistent && is_written(map, "persistent"), "persistent", "it writes all messages to disk"},
        {0},
    };
    conflicts_report(search, number, map, conflicts);
}

static void consumer_search(const struct search *search, uint32_t group)
{
    const struct scenario_consumer *consumer = &search->loading->scenario->consumers[group];
    const struct tree_node *map = tree_entry(search->root, "consumers", group);
    const struct conflict conflicts[] = {
        {consumer_may_fail(consumer) && !consumer_retries_jobs(consumer), "reject", NO_REJECTIONS},
        {consumer->ack_again_ppm > 0, "double-ack", "its consumers commit offsets"},
        {consumer->ack_every > 1, "ack-every", "its consumers have a 'commit-interval'"},
        {differs(map, IN_CONSUMER, "priority"), "priority", "its consumers have an 'assignment'"},
        {consumer->shares_thread, "heartbeats", "a member of a group has a thread for them"},
        {consumer->after_disconnect == AFTER_DISCONNECT_GIVE_UP, "after-disconnect", "a member of a group goes on"},
        {consumer->access.balanced || consumer->access.address_count > 0, "connect",
         "a member of a group connects to each leader"},
        {0},
    };
    conflicts_report(search, consumer->queue, map, conflicts);
}

void load_log_conflicts(struct loading *loading, const struct tree_node *root)
{
    const struct search search = {loading, root};
    struct scenario *scenario = loading->scenario;
    if (problems_any(&loading->problems))
        return; /* the sections may be incomplete */
    scenario->counts_all_losses = scenario->profile == &profile_kafka_4;
    bool has_letters = false;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        has_letters |= tree_get(tree_entry(root, "queues", i), "dead-letter") != NULL;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        if (scenario->queues[i].is_log)
            cluster_search(&search, i);
        if (scenario->queues[i].is_log)
            queue_search(&search, i);
        if (scenario->queues[i].is_log && has_letters)
            letters_search(&search, i);
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        for (uint32_t nth = 0; producer->queue < scenario->queue_count && nth <= producer->further_count; nth++)
            if (scenario->queues[nth == 0 ? producer->queue : producer->further[nth - 1]].is_log)
                producer_search(&search, i, nth == 0 ? producer->queue : producer->further[nth - 1]);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->queues[scenario->consumers[i].queue].is_log)
            consumer_search(&search, i);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].queue < scenario->queue_count)
            scenario->producers[i].persistent |= scenario->queues[scenario->producers[i].queue].is_log;
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].is_log)
            scenario->queues[i].delivers_committed = scenario->queues[i].replication == REPLICATION_PASSIVE;
}
