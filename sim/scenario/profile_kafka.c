/* Kafka with KRaft. A queue is a topic with one partition.
 *
 * The controller ignores closed connections. It fences a broker 9 s after its last heartbeat, and only then replaces
 * it as a leader and removes it from the in-sync sets. Here the nodes do this for each other. */
#include "sim/scenario/profile.h"

#define FENCING "ReplicationControlManager.java: handleBrokerFenced"

static const struct profile_row rows[] = {
    {FOR_CLUSTER, "routing", "redirect", .source = "Partition.scala: NotLeaderOrFollowerException"},
    {FOR_CLUSTER, "notice-kills", "by-detector", .source = "ReplicationControlManager.java: maybeFenceOneStaleBroker"},
    {FOR_CLUSTER, "detector.kind", "freshness", .source = "BrokerHeartbeatManager.java: hasValidSession"},
    {FOR_CLUSTER, "detector.window", "1", .source = "BrokerHeartbeatManager.java: hasValidSession"},
    {FOR_CLUSTER, "detector.interval", "2s", .source = "KRaftConfigs.java: BROKER_HEARTBEAT_INTERVAL_MS_DEFAULT"},
    {FOR_CLUSTER, "detector.alpha", "7s",
     .source = "KRaftConfigs.java: BROKER_SESSION_TIMEOUT_MS_DEFAULT less one interval"},
    {FOR_CLUSTER, "client-detector.kind", "freshness", .source = "NetworkClient.java: handleTimedOutRequests"},
    {FOR_CLUSTER, "client-detector.interval", "500ms", .source = "ConsumerConfig.java: DEFAULT_FETCH_MAX_WAIT_MS"},
    {FOR_CLUSTER, "client-detector.alpha", "30s", .source = "ConsumerConfig.java: request.timeout.ms"},
    {FOR_QUEUES, "fsync", "never", .source = "ServerLogConfigs.java: LOG_FLUSH_INTERVAL_MESSAGES_DEFAULT"},
    {FOR_PASSIVE, "confirm-after", "all", .source = "ProducerConfig.java: acks"},
    {FOR_PASSIVE, "min-in-sync", "1", .source = "ServerLogConfigs.java: MIN_IN_SYNC_REPLICAS_DEFAULT"},
    {FOR_PASSIVE, "deliver-after", "all", .source = "FetchIsolation.java: HIGH_WATERMARK"},
    {FOR_PASSIVE, "election.kind", "clean", .source = "LogConfig.java: DEFAULT_UNCLEAN_LEADER_ELECTION_ENABLE"},
    {FOR_PASSIVE, "catch-up", "true", .source = "Partition.scala: maybeExpandIsr"},
    {FOR_PASSIVE, "election.on-disconnect", "0s", .source = FENCING},
    {FOR_PASSIVE, "election.on-suspect", "0s", .source = FENCING},
    {FOR_CLIENT, "client", "kafka", .source = "the client of the same project"},
    {0},
};

static const struct profile_gap gaps[] = {
    {FOR_QUEUES, WHEN_NODE_FAILS | WHEN_PRODUCER_FAILS, .rule = "idempotent producers", .figure = "duplicates"},
    {FOR_QUEUES,
     WHEN_NODE_FAILS | WHEN_CONSUMER_FAILS | WHEN_CONSUMER_HOLDS | WHEN_CONSUMER_REJECTS | WHEN_CONSUMERS_SHARE,
     .rule = "consumer groups and offsets", .figure = "duplicates and the outage of delivery"},
    {FOR_PASSIVE, WHEN_NODE_FAILS, .rule = "separate controllers", .figure = "outages"},
    {FOR_PASSIVE, WHEN_NODES_SPLIT | WHEN_NODE_SILENT, .rule = "replica.lag.time.max.ms", .figure = "outages"},
    {0},
};

const struct profile profile_kafka = {"kafka",           "Kafka",     "3.8.0", rows, .queues = FOR_SINGLE | FOR_PASSIVE,
                                      .patience_s = 300, .gaps = gaps};
const struct profile profile_kafka_4 = {
    "kafka-4",         "Kafka",     "4.4.0", rows, .from = {4, 0}, .queues = FOR_SINGLE | FOR_PASSIVE,
    .patience_s = 300, .gaps = gaps};
