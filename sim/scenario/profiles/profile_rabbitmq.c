/* Lists the settings that make the simulated broker behave like RabbitMQ (such as `profile: rabbitmq-4.2`). Each row
 * has a scenario key, its value, and its origin. A row without a version was read in each of these:
 *
 *   RabbitMQ  3.10.8  3.13.7  4.2.5   4.3.5
 *   ra        2.2.0   2.13.5  2.17.2  3.1.10
 *   aten      0.5.8   0.6.0   0.6.0   0.6.0 */
#include "sim/scenario/profiles/profile.h"

enum { V3_10 = 1, V3_13 = 2, V4_2 = 4, V4_3 = 8, V3 = V3_10 | V3_13, V4 = V4_2 | V4_3 };

#define TICKS "Erlang's kernel 10.2.7, dist_util.erl: send_tick, 4 times in net_ticktime"

static const struct profile_row rows[] = {
    {FOR_CLUSTER, "routing", "forward", .source = "rabbit_queue_type.erl: deliver"},
    {FOR_CLUSTER, "keep-clients", "true", .source = "rabbit_fifo_client.erl: resend_all_pending"},
    {FOR_OTHER_CLUSTER, "detector.1.kind", "monitor", .source = "aten, aten_detector.erl: poll"},
    {FOR_OTHER_CLUSTER, "detector.1.interval", "100ms", .source = "aten, aten_emitter.erl: INTERVAL"},
    {FOR_OTHER_CLUSTER, "detector.1.poll", "5s", .source = "rabbit_prelaunch_conf.erl: poll_interval"},
    {FOR_OTHER_CLUSTER, "detector.1.action", "suspect", .source = "ra, ra_server_proc.erl: node_event"},
    {FOR_OTHER_CLUSTER, "detector.2.kind", "heartbeat", .source = TICKS},
    {FOR_OTHER_CLUSTER, "detector.2.timeout", "15s", .source = TICKS},
    {FOR_OTHER_CLUSTER, "detector.2.misses", "4", .source = TICKS},
    {FOR_PASSIVE_CLUSTER, "detector.kind", "heartbeat", .source = TICKS},
    {FOR_PASSIVE_CLUSTER, "detector.timeout", "15s", .source = TICKS},
    {FOR_PASSIVE_CLUSTER, "detector.misses", "4", .source = TICKS},
    {FOR_CLUSTER, "client-detector.kind", "heartbeat", .source = "rabbit_heartbeat.erl: two checks with no change"},
    {FOR_CLUSTER, "client-detector.timeout", "60s", .source = "deps/rabbit/Makefile: heartbeat"},
    {FOR_CLUSTER, "partition-handling", "ignore", "deps/rabbit/Makefile: cluster_partition_handling",
     .only = V3 | V4_2},
    {FOR_CLUSTER, "minority", "stop", "rabbit_node_monitor.erl: await_cluster_recovery", .only = V3},
    {FOR_CLUSTER, "first-publish-blocks", "true", .source = "delegate.erl: delegate; rabbit_fifo_client.erl: enqueue"},
    {FOR_CLUSTER, "tcp-ack-delay", "40ms", .source = DELAYED_ACK},
    {FOR_CLUSTER, "tcp", "linux", .source = "Linux 7.3, measured with TCP_INFO"},
    {FOR_SINGLE | FOR_PASSIVE, "fsync", "each", "rabbit_queue_index.erl: sync", .only = V3},
    {FOR_SINGLE, "fsync", "never", "rabbit_classic_queue_index_v2.erl: sync only writes; terminate calls file:sync",
     .only = V4},
    {FOR_SINGLE | FOR_PASSIVE, "fsync-below", "4KiB",
     "deps/rabbit/Makefile: queue_index_embed_msgs_below; rabbit_msg_store.erl: internal_sync only writes",
     .only = V3_13},
    {FOR_SINGLE, "ack-buffer.size", "32768", "deps/rabbit/Makefile: queue_index_max_journal_entries", .only = V3},
    {FOR_SINGLE, "ack-buffer.idle", "200ms", "rabbit_amqqueue_process.erl: SYNC_INTERVAL", .only = V3},
    {FOR_SINGLE, "ack-buffer.when-empty", "false", "rabbit_queue_index.erl: deliver_or_ack", .only = V3},
    {FOR_SINGLE, "ack-buffer.size", "2048", "rabbit_classic_queue_index_v2.erl: maybe_flush_buffer", .only = V4},
    {FOR_SINGLE, "ack-buffer.idle", "1s", "rabbit.hrl: HIBERNATE_AFTER_MIN", .only = V4},
    {FOR_SINGLE, "ack-buffer.when-empty", "true", "rabbit_classic_queue_index_v2.erl: update_ack_state", .only = V4},
    {FOR_SINGLE, "unavailable", "drop", "rabbit_amqqueue.erl: queues_to_delete_when_node_down", .only = V3_10},
    {FOR_SINGLE, "unavailable", "reject", "rabbit_classic_queue.erl: handle_event(down)", .only = V3_13 | V4},
    {FOR_SINGLE, "refuse-when", "down", "rabbit_amqqueue.erl: not_found_or_absent_dirty", .only = V3_10},
    {FOR_SINGLE, "refuse-when", "stopped", "rabbit_amqqueue.erl: with", .only = V3_13 | V4},
    {FOR_PASSIVE, "confirm-after", "all", .source = "rabbit_mirror_queue_slave.erl: confirm_messages"},
    {FOR_PASSIVE, "catch-up", "false", .source = "rabbit_mirror_queue_misc.erl: maybe_auto_sync needs ha-sync-mode"},
    {FOR_PASSIVE, "failover", "continue", "rabbit_channel.erl: queue_down_consumer_action", .only = V3},
    {FOR_PASSIVE, "ring", "true", "gm.erl: broadcast; rabbit_mirror_queue_slave.erl", .only = V3},
    {FOR_PASSIVE, "rejoin", "empty", "rabbit_mirror_queue_slave.erl: update_delta", .only = V3},
    {FOR_PASSIVE, "election.on-disconnect", "100ms", .source = "gm.erl: handle_info sleeps after 'DOWN'"},
    {FOR_PASSIVE, "election.on-suspect", "100ms", .source = "gm.erl: handle_info sleeps after 'DOWN'"},
    {FOR_QUORUM, "fsync", "each", .source = "ra, ra_log_wal.erl: sync_method"},
    {FOR_QUORUM, "election.on-disconnect", "uniform(100ms..600ms)",
     .source = "ra, ra_server_proc.erl: election_timeout_action(short)"},
    {FOR_QUORUM, "election.on-suspect", "uniform(5s..6s)",
     .source = "ra, ra_server_proc.erl: election_timeout_action(long)"},
    {FOR_QUORUM, "election.votes", "by-log", .source = "ra, ra_server.erl: process_pre_vote"},
    {FOR_QUORUM, "election.repeat", "late", .source = "ra, ra_server_proc.erl: pre_vote(enter)"},
    {FOR_QUORUM, "call-timeout", "65s", .source = "rabbit_fifo_client.erl: init, net_ticktime and 5 s"},
    {FOR_QUORUM, "missed-deliveries", "repeat", "rabbit_fifo.erl: send_msg with the option local", .only = V3 | V4_2},
    {FOR_QUORUM, "delivery-limit", "unlimited", "rabbit_quorum_queue.erl: ra_machine_config has no default",
     .only = V3},
    {FOR_QUORUM, "delivery-limit", "20", "rabbit_quorum_queue.erl: DEFAULT_DELIVERY_LIMIT", .only = V4},
    {FOR_QUORUM, "counted-requeues", "reject", "rabbit_channel.erl: basic.nack is not a failed delivery", .only = V4_3},
    {FOR_QUEUES, "consumer-timeout", "30m", "deps/rabbit/Makefile: consumer_timeout", .only = V3 | V4_2},
    {FOR_QUEUES, "timeout-check", "1m", "deps/rabbit/Makefile: channel_tick_interval", .only = V3 | V4_2},
    {FOR_QUORUM, "consumer-timeout", "30m", "rabbit_fifo.erl: evaluate_consumer_timeout", .only = V4_3},
    {FOR_QUORUM, "counted-lost-nodes", "all", "rabbit_fifo.erl: return_all after noconnection", .only = V3 | V4_2},
    {FOR_QUORUM, "counted-timeouts", "none", "rabbit_fifo.erl: evaluate_consumer_timeout", .only = V4_3},
    {FOR_QUORUM, "disconnected-timeout", "60s", "deps/rabbit/Makefile: consumer_disconnected_timeout", .only = V4_3},
    {FOR_QUORUM, "priorities", "fair", "rabbit_fifo.erl: priority_tag; rabbit_fifo_q.erl: WEIGHT", .only = V4_2},
    {FOR_QUORUM, "priorities", "32", "rabbit_fifo.erl: MAX_PRIORITY", .only = V4_3},
    {FOR_CLUSTER, "disk-free-limit", "50MB", .source = "deps/rabbit/Makefile: disk_free_limit"},
    {FOR_PASSIVE_CLUSTER, "sizes.forwarded", "500",
     .source = "deps/rabbit/Makefile: credit_flow_default_credit, 400 for a mirror and up to 200 for the channel"},
    {FOR_OTHER_CLUSTER, "sizes.forwarded", "332",
     .source = "deps/rabbit/Makefile: quorum_commands_soft_limit, and the mean of credit_flow_default_credit"},
    {FOR_PRODUCERS, "retry.timeout", "never", .source = "rabbit_confirms.erl: a confirm has no time limit"},
    {0},
};

static const struct profile_gap gaps[] = {
    {FOR_SINGLE, WHEN_DISK_WIPED,
     "a bug: in 1 of 7 runs of 4.2.5, a classic queue on a healthy node lost confirmed messages after a wipe", V4,
     .figure = "lost messages"},
    {FOR_QUORUM, WHEN_CONSUMER_HOLDS, "a consumer timeout that keeps the channel open", .only = V4_3,
     .figure = "lost connections and duplicates"},
    {FOR_SINGLE, WHEN_SHARED_LOG_FAILS, .rule = "the loss of unsynced classic queues beside synced queues",
     .figure = "lost messages"},
    {FOR_SINGLE, WHEN_UNCONFIRMED_DIE, .rule = "messages without a confirm that are still in the process",
     .figure = "missing messages and duplicates"},
    {FOR_QUEUES, WHEN_BACKLOG_GROWS, .rule = "alarms, without cluster.memory or cluster.disk.capacity",
     .figure = "the publishing outage"},
    {FOR_QUEUES, WHEN_MEMORY_FILLS, .rule = "the real use of memory and disk, and so the time of an alarm",
     .figure = "the publishing outage"},
    {FOR_QUORUM, WHEN_TTL_STALLS, .rule = "a TTL that runs while a publish waits for a majority",
     .figure = "expired and lost messages"},
    {FOR_QUORUM, WHEN_RANKED, "priority 4 for a message without one", .only = V4_3,
     .figure = "the order of deliveries"},
    {FOR_QUORUM, WHEN_CONSUMER_REJECTS, "requeue at the back without a delivery limit", .only = V3,
     .figure = "the order of deliveries"},
    {FOR_PASSIVE, WHEN_QUORUM_SUSPECTS, .rule = "the wait of mirrors for net_ticktime beside quorum queues",
     .figure = "the outages of mirrored queues"},
    {FOR_PASSIVE, WHEN_NODES_FAIL_AGAIN, .rule = "promotion of unsynchronised mirrors"},
    {0},
};

#define RABBITMQ .title = "RabbitMQ", .rows = rows, .gaps = gaps

const struct profile profile_rabbitmq_3_10 = {"rabbitmq-3.10", RABBITMQ, .version = "3.10.8", .member = V3_10};
const struct profile profile_rabbitmq_3_13 = {"rabbitmq-3.13", RABBITMQ, .version = "3.13.7", .member = V3_13,
                                              .from = {3, 11}};
const struct profile profile_rabbitmq_4_2 = {"rabbitmq-4.2", RABBITMQ, .version = "4.2.5", .member = V4_2,
                                             .from = {4, 0}};
const struct profile profile_rabbitmq_4_3 = {"rabbitmq-4.3", RABBITMQ, .version = "4.3.5", .member = V4_3,
                                             .from = {4, 3}};
