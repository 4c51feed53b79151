/* Defines the adapter (live_kafka) through which `crashq live` runs a real Kafka, from the functions in kafka_*.c. It
 * also lists the parts of a scenario that such a run refuses or does not apply. */
#include "real/brokers/adapters/internal.h"

#include <signal.h>

#include "sim/scenario/profiles/profile.h"

#define OF_LIBRARY "librdkafka keeps its own behaviour"

static void settings_check(const char *side, const char *name, char *settings, GPtrArray *lines)
{
    g_autofree char *problem = NULL;
    rd_kafka_conf_t *conf = kafka_conf_new(settings, &problem);
    if (conf != NULL)
        rd_kafka_conf_destroy(conf);
    else
        live_line_add(lines, "%s '%s': librdkafka rejects a setting. %s", side, name, problem);
    g_free(settings);
}

static void producer_check(const struct scenario *scenario, const struct scenario_producer *producer, GPtrArray *lines)
{
    if (producer->queue >= scenario->queue_count && producer->exchange == SCENARIO_NO_EXCHANGE)
        live_line_add(lines, "producer '%s': its topic does not exist. Name a 'queue'", producer->name);
    if (scenario_is_idempotent(scenario, producer) &&
        (scenario_acks(scenario, producer) != ACKS_ALL || producer->attempts_max == 1))
        live_line_add(lines, "producer '%s': 'idempotent' needs 'acks: all' and more than one attempt", producer->name);
    if (producer->deadline_ns > 0 && producer->deadline_ns <= producer->linger_ns)
        live_line_add(lines, "producer '%s': librdkafka needs a 'deadline' above batch.linger", producer->name);
    settings_check("producer", producer->name, kafka_producer_settings(scenario, producer), lines);
}

static void consumer_check(const struct scenario *scenario, const struct scenario_consumer *consumer, GPtrArray *lines)
{
    if (consumer->reject_ppm > 0 || consumer->poison_every > 0 || consumer->dedupe_window > 0 ||
        consumer->ack_again_ppm > 0)
        live_line_add(lines, "consumer '%s': it processes each record. Remove 'reject', 'dedupe' and 'double-ack'",
                      consumer->name);
    if (consumer->member.poll_ns < consumer->member.session_ns)
        live_line_add(lines, "consumer '%s': librdkafka needs a 'poll-timeout' of at least its 'session-timeout'",
                      consumer->name);
    for (const struct scenario_consumer *other = scenario->consumers; other < consumer; other++)
        if (other->queue == consumer->queue && (g_strcmp0(other->member.group, consumer->member.group) != 0 ||
                                                other->member.assignment != consumer->member.assignment))
            live_line_add(lines,
                          "consumers '%s' and '%s': a live run has one group for each topic. Give them the same "
                          "'group' and 'assignment'",
                          other->name, consumer->name);
    settings_check("consumer", consumer->name, kafka_consumer_settings(scenario, consumer), lines);
}

/* The setting of a passive queue that a topic lacks, or NULL. */
static const char *topic_lacks(const struct scenario_queue *queue)
{
    if (queue->confirm_after != CONFIRM_AFTER_ALL && queue->confirm_after != CONFIRM_AFTER_PRIMARY)
        return "confirm-after";
    if (queue->ship_every_ns > 0 || queue->ship_delay_ns > 0)
        return "ship";
    return queue->fall_back_ns > 0 ? "fall-back-after" : NULL;
}

static void queue_check(const struct scenario *scenario, const struct scenario_queue *queue, GPtrArray *lines)
{
    bool passive = queue->replication == REPLICATION_PASSIVE && !queue->quorum;
    if (queue->replication != REPLICATION_NONE && !passive)
        live_line_add(lines, "queue '%s': Kafka replicates passively. Use 'replication: passive'", queue->name);
    if (passive && topic_lacks(queue) != NULL)
        live_line_add(lines, "queue '%s': a Kafka topic has no such setting. Remove '%s'", queue->name,
                      topic_lacks(queue));
    if (rules_are_observed(&queue->rules) || queue->rules.consumer_timeout_ns > 0 || queue->delivery_limit > 0)
        live_line_add(lines, "queue '%s': a Kafka topic does not support queue policies. Remove them", queue->name);
    if (!queue->is_log && scenario->profile != NULL && g_strcmp0(scenario->profile->title, live_kafka.title) == 0)
        live_line_add(lines, "queue '%s': a Kafka topic is a log. Write 'kind: log'", queue->name);
    bool expires =
        queue->retention_ns > 0 && queue->retention_ns <= ns_later(scenario->duration_ns, scenario->drain_ns);
    if (expires || queue->retention_bytes > 0)
        live_line_add(lines, "queue '%s': a live run cannot tell a removed record from a lost one. Remove 'retention'",
                      queue->name);
    for (const struct scenario_queue *other = scenario->queues; passive && other < queue; other++)
        if (other->replication == REPLICATION_PASSIVE &&
            (other->lag_timeout_ns != queue->lag_timeout_ns || other->elects_eligible != queue->elects_eligible)) {
            live_line_add(lines,
                          "queues '%s' and '%s': give them the same 'lag-timeout' and election.eligible, because "
                          "Kafka has one value for all topics",
                          other->name, queue->name);
            return;
        }
}

static void kafka_check(const struct live_plan *plan, GPtrArray *lines)
{
    const struct scenario *scenario = plan->shape->scenario;
    const char *version = plan->installation.version;
    if (plan->is_virtual && scenario->client_detector.kind != DETECTOR_HEARTBEAT &&
        scenario->client_detector.kind != DETECTOR_FRESHNESS)
        live_line_add(lines,
                      "librdkafka has a fixed timeout. Set cluster.client-detector.kind to heartbeat or freshness");
    if (installation_is_before(&plan->installation, 3, 3))
        live_line_add(lines, "a run needs KRaft, and so Kafka 3.3 or later, not %s", version);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        queue_check(scenario, &scenario->queues[i], lines);
        if (scenario->queues[i].elects_eligible && installation_is_before(&plan->installation, 4, 0))
            live_line_add(
                lines,
                "queue '%s': Kafka %s has no eligible leader replicas. Remove 'election.eligible', or use Kafka 4",
                scenario->queues[i].name, version);
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        producer_check(scenario, &scenario->producers[i], lines);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        consumer_check(scenario, &scenario->consumers[i], lines);
}

static char **kafka_variables(const struct cluster *cluster)
{
    return broker_url_variables(cluster, NULL, "KAFKA_BOOTSTRAP_SERVERS", "", "");
}

const struct live_broker live_kafka = {
    .name = "kafka",
    .title = "Kafka",
    .remedy = "It also needs Java 17 or later, on PATH or below JAVA_HOME.\n"
              "Unpack a binary distribution of Apache Kafka, and add --broker-dir with the directory that has libs/.\n"
              "Or, in the sources of crashq, get it from Maven:\n  --broker-dir \"$(tests/brokers kafka)\"",
    .notes = (const char *const[]){"producers.*.max-in-flight", "it counts requests, and at most 5 with idempotence",
                                   "producers.*.client", "its settings are given to librdkafka", "consumers.*.client",
                                   "its settings are given to librdkafka", NULL},
    .ignored = (const char *const[]){"cluster.detector",
                                     LIVE_OF_BROKER,
                                     "cluster.partition-handling",
                                     LIVE_OF_BROKER,
                                     "cluster.notice-kills",
                                     LIVE_OF_BROKER,
                                     "queues.*.deliver-after",
                                     LIVE_OF_BROKER,
                                     "queues.*.catch-up",
                                     LIVE_OF_BROKER,
                                     "queues.*.failover",
                                     LIVE_OF_BROKER,
                                     "queues.*.ring",
                                     LIVE_OF_BROKER,
                                     "queues.*.rejoin",
                                     LIVE_OF_BROKER,
                                     "producers.*.connect",
                                     OF_LIBRARY,
                                     "producers.*.retry.backoff",
                                     OF_LIBRARY,
                                     "producers.*.retry.errors",
                                     OF_LIBRARY,
                                     "producers.*.retry.order",
                                     OF_LIBRARY,
                                     "producers.*.retry.wait",
                                     OF_LIBRARY,
                                     "producers.*.persistent",
                                     OF_LIBRARY,
                                     "producers.*.mandatory",
                                     OF_LIBRARY,
                                     "consumers.*.connect",
                                     OF_LIBRARY,
                                     "consumers.*.prefetch",
                                     OF_LIBRARY,
                                     "consumers.*.ack-every",
                                     OF_LIBRARY,
                                     "consumers.*.reject",
                                     OF_LIBRARY,
                                     "consumers.*.retry",
                                     OF_LIBRARY,
                                     "consumers.*.after-disconnect",
                                     OF_LIBRARY,
                                     "consumers.*.commit-by",
                                     OF_LIBRARY,
                                     "consumers.*.truncation",
                                     OF_LIBRARY,
                                     "consumers.*.recovery",
                                     OF_LIBRARY,
                                     "consumers.*.heartbeats",
                                     OF_LIBRARY,
                                     NULL},
    .applied = (const char *const[]){"queues.*.election.kind", "queues.*.election.eligible",
                                     "consumers.*.heartbeat-timeout", "producers.*.retry.ack-timeout", NULL},
    .settings =
        (const char *const[]){"cluster.detector.interval", "cluster.detector.alpha", "cluster.replica-timeout",
                              "cluster.offset-replicas", "cluster.offset-min-in-sync", "cluster.client-detector.alpha",
                              "queues.*.retention.time", "queues.*.retention.size", NULL},
    .reserved =
        (const char *const[]){"(advertised\\.)?listeners|(node|broker)\\.id|(metadata\\.)?log\\.dirs?|process\\.roles",
                              NULL, "controller\\.quorum\\.voters|log\\.retention", NULL, "min\\.insync\\.replicas",
                              "'min-in-sync' of the queue", "unclean\\.leader\\.election\\.enable",
                              "'election.kind' of the queue", "default\\.replication\\.factor",
                              "'replicas' of the queue", "num\\.partitions", "'partitions' of the queue",
                              "offsets\\.topic\\.replication\\.factor", "cluster.offset-replicas",
                              "replica\\.lag\\.time\\.max", "'lag-timeout' of the queue", NULL},
    .reserved_virtual = (const char *const[]){"log\\.flush\\.(scheduler\\.)?interval", "'fsync' of the queue",
                                              "broker\\.(heartbeat\\.interval|session\\.timeout)", "cluster.detector",
                                              "replica\\.socket\\.timeout", "cluster.replica-timeout", NULL},
    .ports = (const uint16_t[]){KAFKA_PORT, 0},
    .port = KAFKA_PORT,
    .stop_signal = SIGTERM,
    .movable = true,
    .size_max_bytes = 999000,
    .unpromised = {[PROPERTY_PREFETCH] = true, [PROPERTY_REDELIVERED] = true, [PROPERTY_ONE_ANSWER] = true},
    .has_transactions = true,
    .latency_from_confirms = true,
    .find = kafka_find,
    .check = kafka_check,
    .start = kafka_start,
    .waited_ns = kafka_waited_ns,
    .variables = kafka_variables,
    .census = kafka_census,
    .declare = kafka_declare,
    .list = kafka_list,
    .replica_read = kafka_replica_read,
    .absent = KAFKA_ABSENT,
    .leader = kafka_leader,
    .in_sync = kafka_in_sync,
    .redelivers = kafka_redelivers,
    .client_run = kafka_client_run,
    .workload_run = kafka_workload_run,
};
