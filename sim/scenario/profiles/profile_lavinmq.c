/* Lists the settings that make the simulated broker behave like LavinMQ (`profile: lavinmq`). Each row has a scenario
 * key, its value, and its origin; a gap is a behaviour that crashq does not simulate. A cluster replicates all queues.
 * Its leader holds a lease of etcd for 10 s, and renews it after a third. */
#include "sim/scenario/profiles/profile.h"

#define LEASE "etcd.cr: lease_grant; etcd/lease.cr: keepalive_loop"

static const struct profile_row rows[] = {
    {FOR_CLUSTER, "routing", "redirect", .source = "clustering/proxy.cr: a connection ends with its leader"},
    {FOR_CLUSTER, "detector.kind", "freshness", .source = "clustering/follower.cr: ACK_TIMEOUT"},
    {FOR_CLUSTER, "detector.alpha", "3s", .source = "clustering/follower.cr: ACK_TIMEOUT"},
    {FOR_CLUSTER, "client-detector.kind", "heartbeat", .source = "amqp/client.cr: heartbeat_timeout"},
    {FOR_CLUSTER, "client-detector.timeout", "300s", .source = "config/options.cr: heartbeat"},
    {FOR_REPLICATION, "replication", "passive", .source = "clustering/server.cr: followers receive all files"},
    {FOR_QUEUES, "fsync", "each", .source = "persister.cr: syncfs before each confirm"},
    {FOR_QUEUES, "fsync-for", "confirms", .source = "persister.cr: publish_confirm_loop"},
    {FOR_QUEUES, "timeout-check", "1m", .source = "config/options.cr: consumer_timeout_loop_interval"},
    {FOR_PASSIVE, "confirm-after", "all", .source = "persister.cr: wait_for_followers"},
    {FOR_PASSIVE, "catch-up", "true", .source = "clustering/follower.cr: full_sync"},
    {FOR_PASSIVE, "election.on-disconnect", "uniform(6667ms..10s)", .source = LEASE},
    {FOR_PASSIVE, "election.on-suspect", "uniform(3667ms..7s)", .source = LEASE "; less the detector's 3 s"},
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "persister.cr: a confirm has no time limit"},
    {0},
};

static const struct profile_gap gaps[] = {
    {FOR_PASSIVE, WHEN_NODE_FAILS, .rule = "etcd, one leader for all queues, and its time to load them",
     .figure = "outages"},
    {FOR_QUEUES, WHEN_CONSUMER_FAILS, .rule = "closing a silent client after one heartbeat timeout",
     .figure = "the delivery outage"},
    {FOR_QUEUES, WHEN_CONFIRMS_MIX, .rule = "the loss of messages without confirms beside confirmed ones",
     .figure = "missing messages"},
    {FOR_QUEUES, WHEN_BACKLOG_GROWS, .rule = "the limit of free disk space", .figure = "the publishing outage"},
    {0},
};

const struct profile profile_lavinmq = {"lavinmq", "LavinMQ", "2.9.1", rows, .gaps = gaps};
