/* Lists the settings that make the simulated broker behave like Kafka with KRaft (`profile: kafka`). Each row has a
 * scenario key, its value, and its origin. The sources are those of 3.8.0 and 4.1.0; a row of KAFKA_4 cites 4.1.0 only.
 *
 * The controller ignores closed connections. It fences a broker 9 s after its last heartbeat, and only then replaces
 * it as a leader and removes it from the in-sync sets. */
#include "sim/scenario/profiles/profile.h"

#define FENCING "ReplicationControlManager.java: handleBrokerFenced"

enum { KAFKA_3 = 1, KAFKA_4 = 2 };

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
    {FOR_CLUSTER, "fencing", "true", .source = FENCING},
    {FOR_CLUSTER, "serial-requests", "true",
     .source = "SocketServer.scala: processCompletedReceives mutes the connection"},
    {FOR_CLUSTER, "stop-keeps-session", "true", "BrokerHeartbeatTracker.java: hasValidSession", KAFKA_4},
    {FOR_CLUSTER, "session-checks", "8", "QuorumController.java: maybeFenceStaleBrokerPeriodNs", KAFKA_4},
    /* The fetch timeout of 2 s began up to 500 ms before. A split vote adds an election timeout of up to 2 s. */
    {FOR_CLUSTER, "controller-failover", "1500ms..4s",
     .source = "QuorumConfig.java: the fetch and election timeouts; KafkaRaftClient.java: MAX_FETCH_WAIT_MS"},
    {FOR_CLUSTER, "handover-lag", "0s..80ms", .source = "measured on 4.4.0, in the logs of five controlled shutdowns"},
    {FOR_CLUSTER, "tcp", "linux", .source = "Linux 7.3, measured with TCP_INFO"},
    {FOR_PASSIVE, "lag-timeout", "30s", .source = "ReplicationConfigs.java: REPLICA_LAG_TIME_MAX_MS_DEFAULT"},
    {FOR_CLUSTER, "replica-timeout", "30s", .source = "ReplicationConfigs.java: REPLICA_SOCKET_TIMEOUT_MS_DEFAULT"},
    /* Only a cluster that was formatted with 4.1 or later has this feature by itself. */
    {FOR_CLUSTER, "elect-last-fenced", "true",
     .source = "ReplicationControlManager.java: maybeFenceOneStaleBroker; PartitionChangeBuilder.java: build"},
    {FOR_PRODUCERS, "batch.linger", "5ms", "ProducerConfig.java: linger.ms", KAFKA_4},
    {FOR_QUEUES, "kind", "log", .source = "LogSegment.java: read removes nothing"},
    {FOR_QUEUES, "retention.time", "168h", .source = "LogConfig.java: DEFAULT_RETENTION_MS"},
    {FOR_QUEUES, "retention.segment-time", "168h", .source = "LogConfig.java: DEFAULT_SEGMENT_MS"},
    {FOR_QUEUES, "retention.segment-size", "1GiB", .source = "LogConfig.java: DEFAULT_SEGMENT_BYTES"},
    {FOR_QUEUES, "retention.check", "5m", .source = "ServerLogConfigs.java: LOG_CLEANUP_INTERVAL_MS_DEFAULT"},
    {FOR_CLIENT, "client", "kafka", .source = "the client of the same project"},
    {0},
};

static const struct profile_gap gaps[] = {
    {FOR_SINGLE, WHEN_NODE_FAILS | WHEN_PRODUCER_FAILS, .rule = "idempotent producers without replication",
     .figure = "duplicates", .of_idempotence = true},
    {FOR_PASSIVE, WHEN_UNCLEAN, "the KRaft controller of 3.8.0, which ignores unclean.leader.election.enable", KAFKA_3,
     .figure = "lost messages and the outages"},
    {FOR_QUEUES,
     WHEN_NODE_FAILS | WHEN_CONSUMER_FAILS | WHEN_CONSUMER_HOLDS | WHEN_CONSUMER_REJECTS | WHEN_CONSUMERS_SHARE |
         UNLESS_ONLY_LOGS,
     .rule = "consumer groups and offsets", .figure = "duplicates and the delivery outage"},
    {FOR_QUEUES, WHEN_SHARED_LOG_FAILS,
     .rule = "files of their own for each topic, which the fsyncs of another do not save", .figure = "lost messages"},
    {FOR_QUEUES, WHEN_METADATA_WIPED,
     .rule = "the loss of the cluster's metadata, such as its topics, with the disks of most controllers"},
    /* Measured with 4.4.0. The error is raised in rdkafka_request.c: rd_kafka_handle_idempotent_Produce_error. */
    {FOR_PASSIVE, WHEN_SEQUENCE_BREAKS,
     .rule = "the fatal sequence error of an idempotent librdkafka 2.0.2, if the in-sync set regains its minimum "
             "between two requests in flight",
     .figure = "rejected messages and the publishing outage"},
    /* In 3.8.0: LogConfig.java, ProducerConfig.java and GroupCoordinatorConfig.java; in librdkafka: rdkafka_conf.c. */
    {FOR_QUEUES, WHEN_MESSAGES_LARGE,
     .rule = "the refusal of messages above about 1 MB (message.max.bytes, max.request.size)"},
    {FOR_QUEUES, WHEN_PRODUCER_FILLS,
     .rule = "a full buffer in a producer, which blocks or fails further sends (buffer.memory, "
             "queue.buffering.max.messages)",
     .figure = "rejected and missing messages"},
    {FOR_QUEUES, WHEN_PARTITION_FILLS,
     .rule = "one buffer for all partitions of a producer, so that a slow broker also blocks the healthy ones",
     .figure = "the latency of partitions on healthy brokers"},
    {FOR_QUEUES, WHEN_CONSUMER_ABSENT,
     .rule = "a group without members loses its offsets after 7 days (offsets.retention.minutes)",
     .figure = "lost messages and duplicates"},
    {0},
};

#define KAFKA .rows = rows, .patience_s = 300, .gaps = gaps

const struct profile profile_kafka = {"kafka", "Kafka", "3.8.0", KAFKA, .member = KAFKA_3};
const struct profile profile_kafka_4 = {"kafka-4", "Kafka", "4.1.0", KAFKA, .member = KAFKA_4, .from = {4, 0}};
