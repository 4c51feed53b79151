/* Lists the settings that make the simulated broker behave like NATS JetStream (`profile: nats`). Each row has a
 * scenario key, its value, and its origin. A queue is a stream in files with one durable consumer. A row without a
 * version was read in 2.9.10 and 2.15.3. */
#include "sim/scenario/profiles/profile.h"

enum { V2_9 = 1, CURRENT = 2 };

#define ELECTION "raft.go: minElectionTimeoutDefault, maxElectionTimeoutDefault"

static const struct profile_row rows[] = {
    {FOR_CLUSTER, "routing", "forward", .source = "route.go: processInboundRoutedMsg"},
    {FOR_CLUSTER, "keep-clients", "true", .source = "jetstream_cluster.go: processStreamLeaderChange"},
    {FOR_CLUSTER, "detector.1.kind", "heartbeat", .source = "raft.go: sendHeartbeat"},
    {FOR_CLUSTER, "detector.1.timeout", "2s", .source = "raft.go: twice hbIntervalDefault"},
    {FOR_CLUSTER, "detector.1.action", "suspect", .source = "raft.go: switchToCandidate closes no route"},
    {FOR_CLUSTER, "detector.2.kind", "heartbeat", .source = "const.go: DEFAULT_PING_MAX_OUT"},
    {FOR_CLUSTER, "detector.2.timeout", "30s", "route.go: defaultRouteMaxPingInterval", .only = CURRENT},
    {FOR_CLUSTER, "detector.2.timeout", "2m", "const.go: DEFAULT_PING_INTERVAL", .only = V2_9},
    {FOR_CLUSTER, "client-detector.kind", "heartbeat", .source = "const.go: DEFAULT_PING_MAX_OUT"},
    {FOR_CLUSTER, "client-detector.timeout", "2m", .source = "const.go: DEFAULT_PING_INTERVAL"},
    {FOR_CLUSTER, "tcp-ack-delay", "40ms", .source = DELAYED_ACK},
    {FOR_CLUSTER, "tcp", "linux", .source = "Linux 7.3, measured with TCP_INFO"},
    {FOR_QUEUES, "fsync", "{background: 2m}", "filestore.go: defaultSyncInterval", .only = CURRENT},
    {FOR_QUEUES, "fsync", "{background: 1m}", "filestore.go: defaultSyncInterval", .only = V2_9},
    {FOR_SINGLE, "ack-buffer.interval", "100ms", .source = "filestore.go: flushLoop of a consumer, minTime"},
    {FOR_SINGLE, "ack-buffer.size", "65536", .source = "filestore.go: flushLoop of a consumer counts nothing"},
    {FOR_SINGLE, "ack-buffer.when-empty", "false", .source = "filestore.go: UpdateAcks only calls kickFlusher"},
    {FOR_QUEUES, "unavailable", "no-responders", .source = "client.go: status 503, if no node has subscribed"},
    {FOR_CLUSTER, "sizes.forwarded", "65535", .source = "client.go: processInboundClientMsg waits for no answer"},
    {FOR_QUEUES, "delivery-limit", "unlimited", .source = "consumer.go: setConsumerConfigDefaults, MaxDeliver"},
    {FOR_QUEUES, "consumer-timeout", "30s", .source = "consumer.go: JsAckWaitDefault"},
    {FOR_QUEUES, "on-timeout", "redeliver", .source = "consumer.go: checkPending"},
    {FOR_QUORUM, "election.timeout", "uniform(4s..9s)", .source = ELECTION},
    {FOR_QUORUM, "election.on-disconnect", "uniform(4s..9s)", .source = ELECTION},
    {FOR_QUORUM, "election.on-refusal", "uniform(4s..9s)", "raft.go: processVoteRequest, resetElectionTimeout",
     .only = V2_9},
    {FOR_QUORUM, "election.on-refusal", "uniform(100ms..800ms)", "raft.go: processVoteRequest, randCampaignTimeout",
     .only = CURRENT},
    {FOR_QUORUM, "election.votes", "by-log", .source = "raft.go: processVoteRequest asks for no leader"},
    {FOR_QUORUM, "election.pre-vote", "false", .source = "raft.go: switchToCandidate raises the term"},
    {FOR_QUORUM, "election.consumers", "separate", .source = "jetstream_cluster.go: processClusterCreateConsumer"},
    {FOR_CONSUMERS, "prefetch", "1000", .source = "consumer.go: JsDefaultMaxAckPending"},
    {FOR_CONSUMERS, "lost-prefetch", "pending", .source = "consumer.go: getNextMsg, errMaxAckPending"},
    {FOR_CLIENT, "client", "nats", .source = "the client of the same project"},
    {0},
};

static const struct profile_gap gaps[] = {
    {FOR_QUORUM, WHEN_NODES_SPLIT, "a leader that rejects publishes after 10 to 20 s without a majority",
     .figure = "the numbers of rejected and of unanswered publishes"},
    {0},
};

#define NATS .title = "NATS", .rows = rows, .gaps = gaps

const struct profile profile_nats_2_9 = {"nats-2.9", NATS, .version = "2.9.10", .member = V2_9};
const struct profile profile_nats = {"nats-jetstream", NATS, .version = "2.15.3", .member = CURRENT, .from = {2, 10}};
