/* Validates and completes the optional features (rules) of a scenario's queues, such as dead letters and length limits,
 * and the limits for memory and disk alarms. */
#include <string.h>

#include "sim/scenario/keys/ignored.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/sections/load_pipeline.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/value.h"

#define PRIORITIES_FAIR UINT32_MAX

/* For keys whose value can be 0. */
static bool is_limited(const struct tree_node *map, enum key_place place, const char *key)
{
    const struct tree_node *node = tree_get(map, key);
    return node && g_strcmp0(node->text, key_find(place, key)->zero) != 0;
}

/* ---- dead letters ---- */

static void target_read(struct loading *loading, const struct tree_node *map, struct scenario_queue *queue)
{
    const struct tree_node *to_queue = tree_get(map, "queue"), *exchange = tree_get(map, "exchange");
    const struct tree_node *key = tree_get(map, "routing-key");
    const char *name = NULL;
    if (to_queue && (exchange || key)) {
        problem_add(&loading->problems, (exchange ? exchange : key)->at,
                    "'queue' and '%s' both say where the dead letters go: remove one of them",
                    exchange ? "exchange" : "routing-key");
    } else if (to_queue) {
        name = bind_text(loading, to_queue, "queue");
        if (name && scenario_queue_named(loading, name, to_queue->at) != UINT32_MAX)
            queue->dead_letter_key = g_strdup(name);
    } else if (exchange) {
        name = bind_text(loading, exchange, "exchange");
        if (name && *name != '\0')
            queue->dead_letter_exchange = scenario_exchange_named(loading, name, exchange->at);
    } else if (!key && !bind_has_unknown(IN_DEAD_LETTER, map)) {
        problem_add(&loading->problems, map->at, "the dead letters go nowhere: add 'queue: NAME' or 'exchange: NAME'");
    }
    if (key && queue->dead_letter_key && strlen(queue->dead_letter_key) > BROKER_NAME_MAX_BYTES)
        problem_add(&loading->problems, key->at, "a routing key can have at most %d bytes", BROKER_NAME_MAX_BYTES);
}

static void strategy_read(struct loading *loading, const struct tree_node *node, struct queue_rules *rules)
{
    const char *text = bind_text(loading, node, "strategy");
    uint8_t at_least_once = 0;
    char *problem = text ? value_word(text, key_find(IN_DEAD_LETTER, "strategy")->words, &at_least_once) : NULL;
    if (problem)
        problem_take(&loading->problems, node->at, problem);
    if (!at_least_once)
        return;
    rules->dead_letters = DEAD_LETTERS_AT_LEAST_ONCE;
    if ((rules->has_max_length || rules->has_max_bytes) && rules->overflow != OVERFLOW_REJECT)
        problem_add(&loading->problems, node->at,
                    "with 'at-least-once', a full queue must keep its dead letters: write 'overflow: reject'");
}

static void dead_letter_read(struct loading *loading, const struct tree_node *map, struct scenario_queue *queue)
{
    queue->dead_letter_exchange = SCENARIO_NO_EXCHANGE;
    if (!map || map->kind != TREE_MAP) {
        queue->rules.dead_letter_retry_ns = 0;
        return;
    }
    queue->rules.dead_letters = DEAD_LETTERS_AT_MOST_ONCE;
    if (queue->replication == REPLICATION_ACTIVE)
        problem_add(
            &loading->problems, map->at,
            "each replica of an active queue would send its own dead letters: use replication: passive or quorum");
    target_read(loading, map, queue);
    if (tree_get(map, "strategy"))
        strategy_read(loading, tree_get(map, "strategy"), &queue->rules);
}

/* ---- queues ---- */

/* The priorities of a profile cost time, so they apply only if a message has one. */
static void priorities_read(const struct tree_node *node, bool used, struct scenario_queue *queue)
{
    if (!used && node && node->row && g_strcmp0(node->text, node->row->value) == 0)
        return;
    if (queue->priorities == PRIORITIES_FAIR)
        queue->rules.fair_priorities = true;
    else
        queue->rules.max_priority = (uint8_t)(queue->priorities - 1);
}

static void queue_read(struct loading *loading, const struct tree_node *map, struct scenario_queue *queue)
{
    struct queue_rules *rules = &queue->rules;
    rules->has_ttl = is_limited(map, IN_QUEUE, "ttl");
    rules->has_max_length = is_limited(map, IN_QUEUE, "max-length");
    rules->has_max_bytes = is_limited(map, IN_QUEUE, "max-bytes");
    dead_letter_read(loading, tree_get(map, "dead-letter"), queue);
    if (rules->overflow == OVERFLOW_REJECT_DEAD_LETTER && (queue->quorum || !tree_get(map, "dead-letter")))
        problem_add(&loading->problems, tree_get(map, "overflow")->at, "%s: write 'overflow: reject'",
                    queue->quorum ? "a quorum queue makes no dead letters of rejected publishes"
                                  : "the queue has no 'dead-letter'");
    /* RabbitMQ does not look for an idle consumer first (rabbit_amqqueue_process.erl: will_overflow). */
    bool rejects_all = rules->has_max_length && rules->max_length == 0 && rules->overflow == OVERFLOW_REJECT;
    if (rejects_all && !queue->quorum &&
        ignored_report(loading, tree_get(map, "max-length")->at, true,
                       "with 'overflow: reject', a 'max-length' of 0 rejects every publish, even if a worker is idle. "
                       "To drop only the jobs that find all workers busy, write 'overflow: drop-head'"))
        ignored_correct(loading, map, "overflow", "drop-head");
    if (queue->fall_back_ns > 0 && queue->replication == REPLICATION_PASSIVE &&
        queue->confirm_after == CONFIRM_AFTER_PRIMARY)
        problem_add(
            &loading->problems, tree_get(map, "fall-back-after")->at,
            "no confirm waits for a follower: write 'confirm-after: one' or 'all', or remove 'fall-back-after'");
}

/* ---- storage ---- */

static bool producer_reaches(const struct scenario_producer *producer, uint32_t size_bytes)
{
    bool reaches = producer->trace_size == NULL && producer->size_bytes >= size_bytes;
    for (uint64_t i = 0; producer->trace_size != NULL && i < producer->trace_count && !reaches; i++)
        reaches = producer->trace_size[i] >= size_bytes;
    return reaches;
}

/* All records of a node share one log, in which an fsync for a small message would also save a large one. So the whole
 * queue loses its fsync. Dead letters can come from any producer, and a real program may ask for confirms. */
static bool queue_skips_fsync(const struct loading *loading, uint32_t number)
{
    const struct scenario *scenario = loading->scenario;
    const struct scenario_queue *queue = &scenario->queues[number];
    bool fed = queue->receives_letters, confirmed = loading->served, large = false;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        bool enters = scenario_producer_enters(producer, number);
        fed |= enters;
        confirmed |= enters && producer->confirms;
        large |= (enters || queue->receives_letters) && queue->fsync_below_bytes > 0 &&
                 producer_reaches(producer, queue->fsync_below_bytes);
    }
    return large || (queue->syncs_for_confirms && fed && !confirmed);
}

/* A message that is lost on its way to such a consumer would count as kept while its acknowledgement is buffered. */
static bool queue_acknowledges_itself(const struct scenario *scenario, uint32_t number)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].queue == number && scenario->consumers[i].auto_ack)
            return true;
    return false;
}

static void storage_read(const struct loading *loading, const struct tree_node *map, uint32_t number)
{
    struct scenario_queue *queue = &loading->scenario->queues[number];
    if (!tree_get(map, "ack-buffer") || queue->ack_buffer.size <= 1 ||
        queue_acknowledges_itself(loading->scenario, number)) {
        queue->ack_buffer = (struct ack_buffer_config){0};
        queue->ack_interval_ns = 0;
    }
    loading->scenario->buffers_acks |= queue->ack_buffer.size > 0 && queue->replication == REPLICATION_NONE;
    if ((queue->syncs_for_confirms || queue->fsync_below_bytes > 0) && queue_skips_fsync(loading, number)) {
        queue->fsync = FSYNC_NEVER;
        queue->fsync_interval_ns = 0;
    }
}

/* ---- clients ---- */

static void producer_read(struct loading *loading, const struct tree_node *map, struct scenario_producer *producer)
{
    struct scenario *scenario = loading->scenario;
    producer->has_ttl = is_limited(map, IN_PRODUCER, "ttl");
    if (!producer->has_ttl || producer->queue >= scenario->queue_count)
        return;
    scenario->queues[producer->queue].rules.message_ttls = true;
    for (uint32_t i = 0; i < producer->further_count; i++)
        scenario->queues[producer->further[i]].rules.message_ttls = true;
}

static void consumer_read(struct loading *loading, const struct tree_node *map, struct scenario_consumer *consumer)
{
    const struct tree_node *node = tree_get(map, "priority");
    const char *text = node ? bind_text(loading, node, "priority") : NULL;
    gint64 priority = 0;
    if (text && !g_ascii_string_to_signed(text, 10, INT16_MIN, INT16_MAX, &priority, NULL))
        problem_add(&loading->problems, node->at, "'priority' must be a whole number from %d to %d", INT16_MIN,
                    INT16_MAX);
    consumer->nacks = consumer->reject_method == REJECT_BY_NACK;
    if (consumer->reject_method == REJECT_BY_CRASH && !consumer->requeue)
        problem_add(&loading->problems, tree_get(tree_get(map, "reject"), "requeue")->at,
                    "the messages of a crashed client always return: remove 'requeue: false'");
    consumer->priority = (int16_t)priority;
    if (priority != 0 && consumer->queue < loading->scenario->queue_count)
        loading->scenario->queues[consumer->queue].rules.consumer_priorities = true;
}

/* ---- alarms ---- */

static void alarms_read(struct loading *loading, const struct tree_node *cluster)
{
    struct scenario *scenario = loading->scenario;
    if (scenario->disk_capacity_bytes > scenario->disk_free_bytes) {
        scenario->alarms.disk_bytes = scenario->disk_capacity_bytes - scenario->disk_free_bytes;
    } else if (scenario->disk_capacity_bytes > 0) {
        g_autofree char *limit = size_text(scenario->disk_free_bytes);
        problem_add(&loading->problems, tree_get(tree_get(cluster, "disk"), "capacity")->at,
                    "even an empty disk raises the alarm: raise 'capacity' above cluster.disk-free-limit (%s)", limit);
    }
    scenario->has_alarms = scenario->alarms.memory_bytes > 0 || scenario->alarms.disk_bytes > 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        scenario->has_alarms |= scenario->faults[i].kind && (scenario->faults[i].kind->effects & FAULT_BLOCKS) != 0;
}

/* load_model.c notes the keys of queues and producers. */
static void alarms_refuse(struct loading *loading, const struct tree_node *root)
{
    if (loading->scenario->has_alarms)
        problem_add(&loading->problems, tree_get(root, "model")->at,
                    "only the broker has alarms: remove cluster.memory, cluster.disk.capacity and the faults 'alarm' "
                    "and 'full-disk'");
}

/* Released scenarios of `profile: kafka` may have such faults, so they get only a note. */
static void kafka_alarms_refuse(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    const char *why =
        "Kafka has no alarms that block publishers, as the faults 'alarm' and 'full-disk' do. For a broker "
        "that cannot write, use 'disk-error'";
    if (!scenario->has_alarms || !scenario->has_logs || tree_get(root, "faults") == NULL)
        return;
    if (scenario->profile == &profile_kafka_4)
        problem_add(&loading->problems, tree_get(root, "faults")->at, "%s", why);
    else if (scenario->profile == &profile_kafka)
        problem_note(&loading->problems, tree_get(root, "faults")->at, true, "%s", why);
}

/* The oracle needs its audit to judge these rules. Without it, they would seem to hold in a model that ignores them. */
static void rules_refuse(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *model = tree_get(root, "model");
    unsigned rules = 0;
    for (uint32_t i = 0; i < loading->scenario->queue_count; i++)
        rules |= rules_of_queue(&loading->scenario->queues[i]);
    if (rules != 0)
        problem_add(&loading->problems, model->at, "the model '%s' has no %s: remove them, or use 'model: broker'",
                    model->text, rule_name(rules));
}

void load_rules(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    alarms_read(loading, tree_get(root, "cluster"));
    if (scenario->model != MODEL_BROKER)
        alarms_refuse(loading, root);
    kafka_alarms_refuse(loading, root);
    if (scenario_tables.models[scenario->model].facts.fixed_queues)
        return;
    bool ranked = false;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        producer_read(loading, producer_settings(scenario, root, i), &scenario->producers[i]);
        ranked |= scenario->producers[i].priority > 0;
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        consumer_read(loading, tree_entry(root, "consumers", i), &scenario->consumers[i]);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct tree_node *map = tree_entry(root, "queues", i);
        queue_read(loading, map, &scenario->queues[i]);
        priorities_read(tree_get(map, "priorities"), ranked, &scenario->queues[i]);
        scenario->has_dead_letters |= scenario->queues[i].rules.dead_letters != DEAD_LETTERS_NONE;
    }
    if (scenario->model != MODEL_BROKER && !scenario_tables.models[scenario->model].facts.audited)
        rules_refuse(loading, root);
    if (scenario->has_dead_letters && !problems_any(&loading->problems))
        dead_letters_trace(loading, root);
    for (uint32_t i = 0; i < scenario->queue_count && !problems_any(&loading->problems); i++)
        storage_read(loading, tree_entry(root, "queues", i), i);
}
