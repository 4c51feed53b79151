/* NATS JetStream. A queue is a stream in files with one durable consumer. */
#include "sim/scenario/profile.h"

#define ELECTION "raft.go: minElectionTimeoutDefault, maxElectionTimeoutDefault"

static const struct profile_row rows[] = {
    {FOR_CLUSTER, "routing", "forward", .source = "route.go: processInboundRoutedMsg"},
    {FOR_CLUSTER, "keep-clients", "true", .source = "jetstream_cluster.go: processStreamLeaderChange"},
    {FOR_CLUSTER, "detector.1.kind", "heartbeat", .source = "raft.go: sendHeartbeat"},
    {FOR_CLUSTER, "detector.1.timeout", "2s", .source = "raft.go: twice hbIntervalDefault"},
    {FOR_CLUSTER, "detector.1.action", "suspect", .source = "raft.go: switchToCandidate closes no route"},
    {FOR_CLUSTER, "detector.2.kind", "heartbeat", .source = "const.go: DEFAULT_PING_MAX_OUT"},
    {FOR_CLUSTER, "detector.2.timeout", "30s", .source = "route.go: defaultRouteMaxPingInterval"},
    {FOR_CLUSTER, "client-detector.kind", "heartbeat", .source = "const.go: DEFAULT_PING_MAX_OUT"},
    {FOR_CLUSTER, "client-detector.timeout", "2m", .source = "const.go: DEFAULT_PING_INTERVAL"},
    {FOR_QUEUES, "fsync", "{background: 2m}", .source = "filestore.go: defaultSyncInterval"},
    {FOR_QUEUES, "unavailable", "reject", .source = "client.go: status 503, no responders"},
    {FOR_QUEUES, "delivery-limit", "unlimited", .source = "consumer.go: setConsumerConfigDefaults, MaxDeliver"},
    {FOR_QUEUES, "consumer-timeout", "30s", .source = "consumer.go: JsAckWaitDefault"},
    {FOR_QUEUES, "on-timeout", "redeliver", .source = "consumer.go: checkPending"},
    {FOR_QUORUM, "election.timeout", "uniform(4s..9s)", .source = ELECTION},
    {FOR_QUORUM, "election.on-disconnect", "uniform(4s..9s)", .source = ELECTION},
    {FOR_QUORUM, "election.pre-vote", "false", .source = "raft.go: switchToCandidate raises the term"},
    {FOR_CONSUMERS, "prefetch", "1000", .source = "consumer.go: JsDefaultMaxAckPending"},
    {FOR_CONSUMERS, "lost-prefetch", "pending", "consumer.go: getNextMsg, errMaxAckPending", .since = 2},
    {FOR_CLIENT, "client", "nats", .source = "the client of the same project"},
    {0},
};

static const struct profile_gap gaps[] = {
    {FOR_QUEUES, WHEN_CONSUMER_FAILS | WHEN_NODE_FAILS, .rule = "ack_wait for the messages of a lost connection",
     .figure = "the outage of delivery"},
    {FOR_QUORUM, WHEN_NODE_FAILS, .rule = "the consumer's own election", .figure = "the outage of delivery"},
    {FOR_QUORUM, WHEN_NODE_SILENT | WHEN_NODES_SPLIT, .rule = "publishes that a silent leader never answers",
     .figure = "unanswered publishes"},
    {FOR_QUEUES, WHEN_CONSUMERS_SHARE, .rule = "one max_ack_pending for all consumers",
     .figure = "the latency of deliveries"},
    {0},
};

const struct profile profile_nats = {"nats-jetstream", "NATS", "2.14.5", rows, .queues = FOR_SINGLE | FOR_QUORUM,
                                     .gaps = gaps};
