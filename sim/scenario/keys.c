/* The table of all keys. Defaults are realistic: network and disk as measured on a RabbitMQ cluster (TCP round trip 47
 * us median and 0.61 ms p99, half of it per direction; append with fdatasync 124 us and 447 us), other settings as in
 * common brokers.
 *
 * Failure detectors are the exception. With RabbitMQ's default timeout of 60 s, no detector would act in a run of a
 * minute. Clients therefore have 5 s, the shortest timeout that the RabbitMQ documentation recommends, because with
 * shorter ones late heartbeats break connections. Nodes share a rack and have 2 s. */
#include "sim/scenario/keys.h"

#include <stddef.h>
#include <string.h>

#include <glib.h>

#include "models/contract/contract.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/tables.h"

#define FIELD(type, field) .offset = offsetof(struct type, field), .bytes = sizeof(((struct type *)0)->field)
#define RULE(field) FIELD(scenario_queue, rules.field)
#define MEMBER(field) FIELD(scenario_consumer, member.field)
#define MS 1000000
#define LIMIT_MAX (UINT64_C(1) << 50)
#define INTERVAL_MAX (UINT64_C(86400000) * MS) /* for detectors: sums over a window fit into 64 bits */
#define NO_EFFECT "it has no effect on the broker"
#define ONLY_MEASURES "it changes only the measures"
#define ONLY_DEFAULTS "it only supplies values of other keys"
#define ONE_SCENARIO "a seed stands for one scenario"

/* clang-format off */
/* Rows that two places share. */
#define DETECTOR(in, timeout, more_words, more_kinds)                                                                  \
    {in, "kind", KEY_WORD, FIELD(detector_config, kind), .words = "heartbeat|phi|freshness|monitor" more_words,        \
     .range = "15*-|phi|freshness|monitor" more_words,                                                                 \
     .fallback = "heartbeat", .line = "how it decides that the other side failed"},                                    \
    {in, "timeout", KEY_DURATION, FIELD(detector_config, timeout_ns), .min = MS, .zero = "never", .fallback = timeout, \
     .range = "-|3*<300..2000>ms",                                                                                     \
     .kinds = 1 << DETECTOR_HEARTBEAT,                                                                                 \
     .line = "heartbeat: time between checks; failed after `misses` in a row without traffic"},                        \
    {in, "misses", KEY_COUNT, FIELD(detector_config, misses), .min = 2, .max = 100, .fallback = "2",                   \
     .range = "8*-|<3..4>", .kinds = 1 << DETECTOR_HEARTBEAT,                                                          \
     .line = "heartbeat: checks in a row without traffic after which the other side has failed"},                      \
    {in, "interval", KEY_DURATION, FIELD(detector_config, interval_ns), .min = MS, .max = INTERVAL_MAX,                \
     .range = "4*<200..600>ms|<1..3>s",                                                                                \
     .fallback = "100ms", .kinds = 1 << DETECTOR_PHI | 1 << DETECTOR_FRESHNESS | 1 << DETECTOR_MONITOR | (more_kinds), \
     .line = "all but heartbeat: time between heartbeats"},                                                            \
    {in, "window", KEY_COUNT, FIELD(detector_config, window), .min = 1, .max = 10000, .fallback = "1000",              \
     .range = "-|4*<2..100>",                                                                                          \
     .kinds = 1 << DETECTOR_PHI | 1 << DETECTOR_FRESHNESS | (more_kinds),                                              \
     .line = "phi, freshness, learned: heartbeats from which the next one is estimated"},                              \
    {in, "threshold", KEY_COUNT, FIELD(detector_config, threshold), .min = 1, .max = 18, .fallback = "8",              \
     .range = "-|<1..12>",                                                                                             \
     .kinds = 1 << DETECTOR_PHI,                                                                                       \
     .line = "phi: failed when a heartbeat would be this late with a probability of 10^-threshold"},                   \
    {in, "min-deviation", KEY_DURATION, FIELD(detector_config, min_deviation_ns), .max = INTERVAL_MAX,                 \
     .range = "<10..200>ms",                                                                                           \
     .fallback = "10ms", .kinds = 1 << DETECTOR_PHI,                                                                   \
     .line = "phi: least standard deviation assumed for the time between heartbeats"},                                 \
    {in, "acceptable-pause", KEY_DURATION, FIELD(detector_config, acceptable_pause_ns), .max = INTERVAL_MAX,           \
     .range = "-|<100..1000>ms",                                                                                       \
     .fallback = "0s", .kinds = 1 << DETECTOR_PHI, .line = "phi: added to the expected time between heartbeats"},      \
    {in, "alpha", KEY_DURATION, FIELD(detector_config, alpha_ns), .max = INTERVAL_MAX, .fallback = "100ms",            \
     .range = "<100..1000>ms",                                                                                         \
     .kinds = 1 << DETECTOR_FRESHNESS,                                                                                 \
     .line = "freshness: failed when a heartbeat is later than expected by more than this"},                           \
    {in, "poll", KEY_DURATION, FIELD(detector_config, poll_ns), .min = MS, .max = INTERVAL_MAX, .fallback = "5s",      \
     .range = "<300..3000>ms",                                                                                         \
     .kinds = 1 << DETECTOR_MONITOR,                                                                                   \
     .line = "monitor: time between polls; failed when the last heartbeat is older than 1.5 intervals"}

#define ACCESS_KEYS(in, group)                                                                                         \
    {in, "connect", KEY_OWN, .range = "4*-|8*<node>|only <node>|2*balancer",                                           \
     .line = "n1: this node first, then the others; only n1, or [n2, n1]: just these; balancer: any healthy node"},    \
    {in, "connect-timeout", KEY_DURATION, FIELD(group, connect_timeout_ns), .min = MS, .max = INTERVAL_MAX,            \
     .fallback = "5s", .range = "6*-|<1000..9000>ms",                                                                  \
     .line = "the client gives up a connection attempt after this time"},                                              \
    {in, "tcp-timeout", KEY_DURATION, FIELD(group, access.tcp_timeout_ns), .min = MS, .max = INT64_C(900000) * MS,     \
     .zero = "never", .fallback = "never", .range = "8*-|<100..3000>ms", .tier = TIER_PROFILED,                        \
     .line = "the client gives up a connection whose packets it has retransmitted for so long (TCP_USER_TIMEOUT)"},    \
    {in, "heartbeat-timers", KEY_WORD, FIELD(group, access.timers), .words = "periodic|idle|pika|java|celery",         \
     .fallback = "periodic", .range = "16*-|2*idle|pika|java|celery",                                                  \
     .line = "when the client sends heartbeats and gives up: as RabbitMQ (periodic), librabbitmq (idle) or the "       \
             "named library", .tier = TIER_PROFILED},                                                                  \
    {in, "heartbeat-timeout", KEY_DURATION, FIELD(group, access.detector.timeout_ns), .min = MS, .zero = "never",      \
     .max = INTERVAL_MAX, .range = "12*-|<300..3000>ms",                                                               \
     .line = "heartbeats with this timeout replace cluster.client-detector for these clients"}

#define BACKOFF_KEYS(in, group, backoff_tier)                                                                          \
    {in, "backoff", KEY_RANGE, .offset = offsetof(struct group, backoff_min_ns), .bytes = 16, .min = 1,                \
     .fallback = "100ms..5s", .line = "wait before reconnecting; doubles from the first value to the second",          \
     .range = "-|2*<5..100>ms..<200..1000>ms", .tier = (backoff_tier)},                                                \
    {in, "jitter", KEY_SHARE, FIELD(group, access.jitter_ppm), .max = 900000, .fallback = "0%", .tier = TIER_PROFILED, \
     .range = "6*-|<5..50>%", .line = "each wait is longer or shorter by a random share up to this one"},              \
    {in, "order", KEY_WORD, FIELD(group, access.order), .words = "next|first|random", .fallback = "next",              \
     .range = "8*-|first|random", .line = "the address with which a round begins, also after a broken connection",     \
     .tier = TIER_PROFILED},                                                                                           \
    {in, "wait", KEY_WORD, FIELD(group, access.wait), .words = "before-attempt|before-round|after-round",              \
     .fallback = "before-attempt", .range = "6*-|before-round|after-round",                                            \
     .line = "when the backoff applies; a round tries each address once, without waiting", .tier = TIER_PROFILED}

const struct key keys[] = {
    {IN_SCENARIO, "schema", KEY_OWN, .line = "format of the file; an older crashq refuses a newer format by its number",
     .not_drawn = NO_EFFECT},
    {IN_SCENARIO, "name", KEY_OWN, .line = "title in reports (default: the name of the file)", .not_drawn = NO_EFFECT,
     .tier = TIER_BASIC},
    {IN_SCENARIO, "description", KEY_TEXT, FIELD(scenario, description),
     .line = "purpose of the scenario; can span lines after > or |", .not_drawn = NO_EFFECT, .tier = TIER_BASIC},
    {IN_SCENARIO, "profile", KEY_OWN, .line = "defaults of a real broker, from 'crashq list profiles'; or none",
     .not_drawn = ONLY_DEFAULTS, .tier = TIER_BASIC},
    {IN_SCENARIO, "profile-revision", KEY_OWN,
     .line = "keeps profiles and clients as they were in this revision; results name it (default: the newest)",
     .not_drawn = ONLY_DEFAULTS},
    {IN_SCENARIO, "model", KEY_WORD, FIELD(scenario, model), .words = scenario_tables.model_words, .fallback = "broker",
     .line = "protocol of the nodes: a message broker, a replicated journal, or your own (models/README.md)",
     .range = "9*-|journal"},
    {IN_SCENARIO, "seed", KEY_COUNT, FIELD(scenario, seed), .fallback = "1",
     .line = "seed of all random values; --seed overrides it", .not_drawn = "it is the seed of the hunt"},
    {IN_SCENARIO, "duration", KEY_DURATION, FIELD(scenario, duration_ns), .min = 1, .fallback = "60s",
     .line = "length of the load phase, in which producers publish", .range = "4*<2..20>s|<30..60>s",
     .tier = TIER_BASIC},
    {IN_SCENARIO, "warm-up", KEY_DURATION, FIELD(scenario, warm_up_ns), .fallback = "0s",
     .line = "first part of the load phase, which is not measured", .not_drawn = ONLY_MEASURES},
    {IN_SCENARIO, "drain", KEY_MAP, .inner = IN_DRAIN, .line = "time after the load phase", .tier = TIER_BASIC},
    {IN_SCENARIO, "measures", KEY_MAP, .inner = IN_MEASURES, .line = "how availability is measured",
     .not_drawn = ONLY_MEASURES, .tier = TIER_BASIC},
    {IN_SCENARIO, "cluster", KEY_MAP, .inner = IN_CLUSTER, .line = "nodes, their disks and failure detectors",
     .tier = TIER_BASIC},
    {IN_SCENARIO, "network", KEY_MAP, .inner = IN_NETWORK, .line = "latency, bandwidth and loss of all links",
     .tier = TIER_BASIC},
    {IN_SCENARIO, "queues", KEY_NAMED, .inner = IN_QUEUE, .line = "queues by name", .range = "24*1|10*2|4*3|<4..24>",
     .tier = TIER_BASIC},
    {IN_SCENARIO, "exchanges", KEY_NAMED, .inner = IN_EXCHANGE, .line = "exchanges by name", .range = "8*0|1|<2..4>"},
    {IN_SCENARIO, "bindings", KEY_LIST, .inner = IN_BINDING,
     .line = "list of bindings, such as {exchange: events, queue: orders, routing-key: order.*}", .range = "<1..12>"},
    {IN_SCENARIO, "producers", KEY_NAMED, .inner = IN_PRODUCER, .line = "groups of publishing clients by name",
     .range = "3*1|3*2|3", .tier = TIER_BASIC},
    {IN_SCENARIO, "consumers", KEY_NAMED, .inner = IN_CONSUMER, .line = "groups of consuming clients by name",
     .range = "0|9*1|7*2|3*3", .tier = TIER_BASIC},
    {IN_SCENARIO, "faults", KEY_LIST, .inner = IN_FAULT, .line = "list of faults", .range = "3*1|4*2|3*3|<4..6>",
     .tier = TIER_BASIC},
    {IN_SCENARIO, "expect", KEY_NAMED, .inner = IN_EXPECT, .line = "conditions on measures, such as {lost: 0}",
     .not_drawn = "the promised properties judge a drawn scenario", .tier = TIER_BASIC},
    {IN_SCENARIO, "check", KEY_MAP, FIELD(scenario, check), .inner = IN_CHECK, .optional = true,
     .line = "bounds of 'crashq check'", .range = "-" /* see commands/lab/search/draw_checks.c */},
    {IN_SCENARIO, "program", KEY_MAP, .inner = IN_PROGRAM, .optional = true,
     .line = "how 'crashq serve' judges the real program", .not_drawn = "a hunt has no real program"},
    {IN_SCENARIO, "figures", KEY_MAP, .inner = IN_FIGURES, .optional = true,
     .line = "texts of the figures that 'crashq plot' draws", .not_drawn = NO_EFFECT},
    {IN_SCENARIO, "variants", KEY_NAMED, .inner = IN_SCENARIO,
     .line = "variants by name; each lists the keys that differ from the scenario, also as paths",
     .not_drawn = ONE_SCENARIO, .tier = TIER_BASIC},
    {IN_SCENARIO, "vary", KEY_OWN,
     .line = "runs all combinations of these values: {cluster.nodes: [3, 5], network.latency: [1ms, 20ms]}",
     .not_drawn = ONE_SCENARIO},

    {IN_DRAIN, "for", KEY_DURATION, FIELD(scenario, drain_ns), .fallback = "30s", .tier = TIER_BASIC,
     .line = "time to deliver the remaining messages; undelivered ones then count as missing", .range = "<15..30>s"},
    {IN_DRAIN, "heal", KEY_WORD, FIELD(scenario, heal), .words = "none|all", .fallback = "all",
     .line = "all: faults end and nodes restart after the load phase; none: they stay", .range = "7*-|none"},

    {IN_FIGURES, "title", KEY_OWN, .line = "title above a figure"},
    {IN_FIGURES, "x-label", KEY_OWN, .line = "label of the horizontal axis; the unit is added"},
    {IN_FIGURES, "y-label", KEY_OWN, .line = "label of the vertical axis; the unit is added"},
    {IN_FIGURES, "labels", KEY_OWN,
     .line = "texts to show for variants, faults, measures and varied keys: {async: Asynchronous, lost: Losses}"},

    {IN_PROGRAM, "patience", KEY_DURATION, FIELD(scenario, program.patience_ns), .min = MS, .fallback = "10s",
     .line = "time that the program may take to resume its work after the last fault"},
    {IN_PROGRAM, "message-id", KEY_TEXT, FIELD(scenario, program.message_id),
     .line = "header or field of a JSON body with the id of a message, such as order.number"},
    {IN_PROGRAM, "may-lose", KEY_OWN, .line = "list of queues that may lose messages; * stands for any text"},
    {IN_PROGRAM, "must-end", KEY_BOOL, FIELD(scenario, program.must_end),
     .line = "true: the command fails unless it ends by itself before the scenario does"},
    {IN_PROGRAM, "min-length", KEY_DURATION, FIELD(scenario, program.min_length_ns),
     .line = "the command fails if it ends earlier and in the load phase, even with status 0"},

    {IN_MEASURES, "window", KEY_DURATION, FIELD(scenario, window_ns), .min = MS, .fallback = "1s",
     .line = "availability is measured in windows of this length", .tier = TIER_BASIC},
    {IN_MEASURES, "threshold", KEY_SHARE, FIELD(scenario, threshold_ppm), .min = 1, .fallback = "99%",
     .line = "a window counts as available if this share of its requests succeeded"},
    {IN_MEASURES, "deadline", KEY_DURATION, FIELD(scenario, deadline_ns), .min = 1, .zero = "auto", .fallback = "auto",
     .line = "later answers and deliveries count as failures; auto: 5s. With a time, max-outage counts windows",
     .tier = TIER_BASIC},
    {IN_MEASURES, "min-outage", KEY_DURATION, FIELD(scenario, min_outage_ns), .min = 1, .zero = "auto",
     .fallback = "auto", .line = "shorter waits are no outage; auto: 25ms, or more if the cluster is slow"},

    {IN_CLUSTER, "nodes", KEY_OWN, .fallback = "1", .line = "a count, or a list of names",
     .range = "10*1|6*2|40*3|8*4|14*5|2*<6..7>|<8..16>", .tier = TIER_BASIC},
    {IN_CLUSTER, "boot-time", KEY_DISTRIBUTION, FIELD(scenario, boot_time), .fallback = "0s",
     .line = "from the restart of a node's process until the node serves; RabbitMQ: uniform(4s..11s)",
     .range = "5*-|exponential(<1..500>ms)"},
    {IN_CLUSTER, "cpu", KEY_DISTRIBUTION, FIELD(scenario, cpu), .fallback = "10us",
     .line = "CPU time per message at a node", .range = "5*-|exponential(<20..2000>us)"},
    {IN_CLUSTER, "connect", KEY_DURATION, FIELD(scenario, connect_ns), .max = INTERVAL_MAX, .fallback = "0s",
     .line = "CPU time of a node to accept a connection; with TLS about 1ms", .range = "8*-|<1..10>ms"},
    {IN_CLUSTER, "disk", KEY_MAP, .inner = IN_DISK, .line = "disk of each node"},
    {IN_CLUSTER, "detector", KEY_MAP, .offset = offsetof(struct scenario, detector), .inner = IN_DETECTOR,
     .line = "how a node detects that another node failed; or a list of up to 4 detectors"},
    {IN_CLUSTER, "client-detector", KEY_MAP, .offset = offsetof(struct scenario, client_detector),
     .inner = IN_CLIENT_DETECTOR, .line = "how clients and nodes detect that the other side failed"},
    {IN_CLUSTER, "balancer", KEY_MAP, .offset = offsetof(struct scenario, balancer), .inner = IN_BALANCER,
     .range = "-|{}", .line = "health check of the load balancer, for clients with 'connect: balancer'"},
    {IN_CLUSTER, "memory", KEY_SIZE, FIELD(scenario, alarms.memory_bytes), .min = 1, .max = LIMIT_MAX,
     .zero = "unlimited", .fallback = "unlimited", .range = "25*-|<2..200>KiB",
     .line = "all publishers are blocked while the messages of one node take more memory"},
    {IN_CLUSTER, "disk-free-limit", KEY_SIZE, FIELD(scenario, disk_free_bytes), .max = LIMIT_MAX, .fallback = "0B",
     .range = "8*-|<1..2>KiB", .line = "they are also blocked while less of its disk.capacity is free"},
    {IN_CLUSTER, "alarm-check", KEY_DURATION, FIELD(scenario, alarms.check_ns), .max = INTERVAL_MAX,
     .fallback = "1s", .range = "2*-|0s|<10..500>ms", .line = "time between two checks of these limits"},
    {IN_CLUSTER, "fencing", KEY_BOOL, FIELD(scenario, fencing), .fallback = "false", .range = "4*-|true",
     .line = "passive queues follow Kafka's controllers: these decide who is gone, a leader never pauses, and a "
             "crashed node waits for the end of its session", .tier = TIER_PROFILED},
    {IN_CLUSTER, "controllers", KEY_COUNT, FIELD(scenario, controllers), .min = 1, .max = NODES_MAX - 1,
     .zero = "brokers", .fallback = "brokers", .range = "3*-|1|3",
     .line = "fencing: so many further nodes c1, c2, ... are the controllers; brokers: all nodes are"},
    {IN_CLUSTER, "replica-timeout", KEY_DURATION, FIELD(scenario, replica_timeout_ns), .min = MS, .tier = TIER_PROFILED,
     .max = INTERVAL_MAX, .zero = "auto", .fallback = "auto", .range = "-|<500..3000>ms",
     .line = "fencing: a longer alpha of the detector, except for connections to the active controller"},
    {IN_CLUSTER, "stop-keeps-session", KEY_BOOL, FIELD(scenario, stop_keeps_session), .fallback = "false",
     .range = "-|true", .tier = TIER_PROFILED,
     .line = "fencing: a node waits for the end of its session also after a graceful stop, as in Kafka 4"},
    {IN_CLUSTER, "session-checks", KEY_COUNT, FIELD(scenario, session_checks), .min = 1, .max = 1000,
     .zero = "exact", .fallback = "exact", .range = "-|<1..8>", .tier = TIER_PROFILED,
     .line = "fencing: the controllers look for ended sessions so many times in the length of a session"},
    {IN_CLUSTER, "controller-failover", KEY_RANGE, FIELD(scenario, controller_failover_ns), .fallback = "0s",
     .range = "-|<100..500>ms..<500..2000>ms", .tier = TIER_PROFILED,
     .line = "fencing: a lost active controller is replaced after this time, and all sessions begin anew"},
    {IN_CLUSTER, "handover-lag", KEY_RANGE, FIELD(scenario, handover_lag_ns), .fallback = "0s", .tier = TIER_PROFILED,
     .range = "-|<1..20>ms..<20..200>ms",
     .line = "fencing: a leader that stops learns of its successor so much later than the others, and serves on"},
    {IN_CLUSTER, "serial-requests", KEY_BOOL, FIELD(scenario, serial_requests), .fallback = "false",
     .range = "7*-|true", .tier = TIER_PROFILED,
     .line = "a node reads the next publishes of a connection only when it has answered the last ones, as in Kafka"},
    {IN_CLUSTER, "partition-handling", KEY_WORD, FIELD(scenario, partition_handling),
     .words = "pause-minority|ignore", .fallback = "pause-minority",
     .line = "a node that reaches no majority stops serving (pause-minority) or continues (ignore)",
     .range = "15*-|ignore"},
    {IN_CLUSTER, "minority", KEY_WORD, FIELD(scenario, stops_minority), .words = "pause|stop", .fallback = "pause",
     .line = "with pause-minority: such a node pauses its passive queues, or it stops, and boots again when it reaches "
             "a majority", .range = "12*-|stop", .tier = TIER_PROFILED},
    {IN_CLUSTER, "routing", KEY_WORD, FIELD(scenario, routing), .words = "auto|forward|redirect", .fallback = "auto",
     .line = "clients use a queue through any node (forward), or only through its leader (redirect). auto: forward "
             "for quorum queues and for messages that enter queues on several nodes",
     .range = "3*-|3*forward|redirect", .tier = TIER_PROFILED},
    {IN_CLUSTER, "keep-clients", KEY_BOOL, FIELD(scenario, keeps_clients), .fallback = "false",
     .line = "a leader that forwards keeps its clients when it loses its leadership or its majority, and they wait; "
             "false: it disconnects them. Followers always keep theirs", .range = "-|true", .tier = TIER_PROFILED},
    {IN_CLUSTER, "first-publish-blocks", KEY_BOOL, FIELD(scenario, first_publish_blocks), .fallback = "false",
     .line = "a node that forwards the first publish of a connection holds back the next ones until it has the answer",
     .range = "7*-|true", .tier = TIER_PROFILED},
    {IN_CLUSTER, "tcp-ack-delay", KEY_DURATION, FIELD(scenario, ack_delay_ns), .fallback = "0s", .range = "5*-|40ms",
     .line = "a node's TCP acknowledges a packet so late, unless it answers. A client then retransmits its last one "
             "after a power-off, and so notices the restart", .tier = TIER_PROFILED},
    {IN_CLUSTER, "tcp", KEY_WORD, FIELD(scenario, linux_tcp), .words = "simple|linux", .fallback = "simple",
     .line = "linux: retransmissions have the timers of Linux, nodes notice a rebooted machine only through them, and "
             "a socket that a client closes behind a cut can lose its data", .range = "3*-|linux",
     .tier = TIER_PROFILED},
    {IN_CLUSTER, "notice-kills", KEY_WORD, FIELD(scenario, ignores_kills), .words = "at-once|by-detector",
     .fallback = "at-once",
     .line = "when nodes react to a killed peer; by-detector: after its silence or its restart, as in Kafka",
     .not_drawn = "peers see the same after a power-off", .tier = TIER_PROFILED},
    {IN_CLUSTER, "placement", KEY_OWN, .fallback = "balanced",
     .line = "the first leaders of the queues are spread over the nodes in their order; a node's name: all are there",
     .not_drawn = "a scenario with one queue has the same"},
    {IN_CLUSTER, "verify", KEY_BOOL, FIELD(scenario, verifies), .fallback = "false", .range = "-|7*true",
     .line = "a slower run, which also tests the counters and memory of nodes, and that clients follow their settings"},
    {IN_CLUSTER, "sizes", KEY_MAP, .inner = IN_SIZES, .optional = true,
     .line = "internal sizes of the nodes; small ones make rare situations common", .range = "-|5*{}"},

    /* The defaults are those of HAProxy 2.6. */
    {IN_BALANCER, "probe", KEY_WORD, FIELD(scenario_balancer, needs_answer), .words = "tcp|answer",
     .fallback = "tcp",
     .line = "tcp: the port must be open, as it is in a paused process; answer: the node must answer"},
    {IN_BALANCER, "interval", KEY_DURATION, FIELD(scenario_balancer, interval_ns), .min = MS, .max = INTERVAL_MAX,
     .fallback = "2s", .range = "-|3*<100..1000>ms", .line = "time between two checks of a node, and their timeout"},
    {IN_BALANCER, "fall", KEY_COUNT, FIELD(scenario_balancer, fall), .min = 1, .max = 1000, .fallback = "3",
     .range = "-|<1..3>", .line = "a node gets no new connections after so many failed checks in a row"},
    {IN_BALANCER, "rise", KEY_COUNT, FIELD(scenario_balancer, rise), .min = 1, .max = 1000, .fallback = "2",
     .range = "-|<1..3>", .line = "it gets them again after so many successful checks in a row"},
    {IN_BALANCER, "on-down", KEY_WORD, FIELD(scenario_balancer, closes), .words = "keep|close", .fallback = "keep",
     .line = "whether the balancer closes the existing connections of a node that has failed its checks"},

    {IN_SIZES, "operations", KEY_COUNT, FIELD(scenario, sizes.operations), .min = 1, .max = 65536,
     .line = "operations that a replica remembers; a follower that missed more receives a copy (default: 4096)",
     .range = "-|2*<1..64>"},
    {IN_SIZES, "window", KEY_COUNT, FIELD(scenario, sizes.window_frames), .min = 2, .max = 4096,
     .line = "frames in flight on a connection; further ones wait in the sender (default: 256)", .range = "-|<2..32>"},
    {IN_SIZES, "log-slack", KEY_SIZE, FIELD(scenario, sizes.log_slack_bytes), .min = 64, .max = 1 << 24,
     .line = "obsolete bytes that a log keeps before it is trimmed (default: 64KiB, more with many queues or "
             "if Kafka can lose power)",
     .range = "-|2*<64..4000>B"},
    {IN_SIZES, "step-work", KEY_COUNT, FIELD(scenario, sizes.step_work), .min = 2, .max = STEP_WORK_MAX,
     .line = "messages that a node moves in one step (default: 16)", .range = "-|<2..6>"},
    {IN_SIZES, "step-gap", KEY_DURATION, FIELD(scenario, step_gap_ns), .max = 10 * MS,
     .line = "time between two steps of longer work, in which other inputs and faults can come (default: 0s)",
     .range = "-|<100..5000>us"},
    {IN_SIZES, "forwarded", KEY_COUNT, FIELD(scenario, sizes.forwarded), .min = 1, .max = 65535,
     .line = "a producer waits while so many of its forwarded messages are unconfirmed (default: 32)",
     .range = "-|<1..8>", .tier = TIER_PROFILED},
    {IN_SIZES, "raft-window", KEY_COUNT, FIELD(scenario, sizes.raft_window), .min = 1, .max = 65535,
     .line = "journal: unacknowledged entries on their way to a follower (default: 64)", .range = "-|<1..8>"},

    {IN_DISK, "capacity", KEY_SIZE, FIELD(scenario, disk_capacity_bytes), .min = 1, .max = LIMIT_MAX,
     .zero = "unlimited", .fallback = "unlimited", .range = "40*-|<4..200>KiB",
     .line = "room for persistent messages; see cluster.disk-free-limit"},
    {IN_DISK, "append", KEY_DISTRIBUTION, FIELD(scenario, disk_append), .fallback = "5us",
     .line = "latency of a write to the operating system", .range = "5*-|exponential(<10..500>us)"},
    {IN_DISK, "fsync", KEY_DISTRIBUTION, FIELD(scenario, disk_fsync), .fallback = "lognormal(median 124us p99 447us)",
     .line = "latency of an fsync",
     .range = "3*-|2*<1..20>ms|3*exponential(<1..40>ms)|4*uniform(0s..<2..40>ms)|uniform(0s..<40..300>ms)"},
    {IN_DISK, "bandwidth", KEY_BANDWIDTH, FIELD(scenario, disk_bandwidth), .fallback = "500MB/s",
     .line = "bytes per second", .range = "8*-|<1..50>MB/s"},

    DETECTOR(IN_DETECTOR, "2s", "|learned", 1 << DETECTOR_LEARNED),
    {IN_DETECTOR, "mistake-rate", KEY_RATE, FIELD(detector_config, mistake_every_ns), .fallback = "1/h",
     .kinds = 1 << DETECTOR_LEARNED, .range = "-|<1..10>/m",
     .line = "learned: wrong suspicions that it aims at, of one node about one other"},
    {IN_DETECTOR, "margin", KEY_RANGE, FIELD(detector_config, margin_ns), .min = 1, .fallback = "10ms..10s",
     .kinds = 1 << DETECTOR_LEARNED, .range = "<50..300>ms..<1..3>s",
     .line = "learned: limits of the time by which a heartbeat may be late"},
    {IN_DETECTOR, "action", KEY_WORD, FIELD(detector_config, only_suspects), .words = "close|suspect",
     .fallback = "close", .range = "12*-|suspect",
     .line = "close the connection to a failed node, or only suspect it until it is heard again (learned: always)"},

    DETECTOR(IN_CLIENT_DETECTOR, "5s", "", 0),

    {IN_NETWORK, "latency", KEY_DISTRIBUTION, FIELD(scenario, latency), .fallback = "lognormal(median 25us p99 300us)",
     .line = "one-way latency of each frame",
     .range = "2*-|2*<1..30>ms|3*exponential(<1..50>ms)|4*uniform(0s..<2..100>ms)", .tier = TIER_BASIC},
    {IN_NETWORK, "bandwidth", KEY_BANDWIDTH, FIELD(scenario, bandwidth), .fallback = "1250MB/s",
     .line = "bandwidth of each link, per direction", .range = "8*-|<1..50>MB/s"},
    {IN_NETWORK, "loss", KEY_SHARE, FIELD(scenario, loss_ppm), .max = 990000, .fallback = "0%",
     .line = "share of lost packets; TCP repairs a loss after the next packet, or after 200 ms",
     .range = "15*-|0.<1..9>%"},

    {IN_QUEUE, "kind", KEY_WORD, FIELD(scenario_queue, is_log), .words = "queue|log", .fallback = "queue",
     .range = "60*-|log", .line = "a queue removes acknowledged messages; a log keeps them, as in Kafka"},
    {IN_QUEUE, "partitions", KEY_COUNT, FIELD(scenario_queue, partitions), .min = 1, .max = 10000, .fallback = "1",
     .range = "-|2|3|5", .line = LOG_LINE "number of partitions; each has its own leader and its own order"},
    {IN_QUEUE, "retention", KEY_MAP, .inner = IN_RETENTION,
     .line = LOG_LINE "when a partition removes its oldest segments, read or not"},
    {IN_QUEUE, "replication", KEY_WORD, FIELD(scenario_queue, replication),
     .words = "none|active|passive|quorum", .fallback = "none",
     .line = "quorum: a majority of the replicas stores each message and elects the leader (Raft); passive: a leader "
             "(primary) copies to followers (backups); active: clients use all replicas",
     .range = "2*-|3*active|7*passive|7*quorum", .tier = TIER_BASIC},
    {IN_QUEUE, "replicas", KEY_OWN, .with = "active|passive|quorum",
     .line = "number of nodes that hold a replicated queue (default: all nodes)", .range = "4*-|<2..5>"},
    {IN_QUEUE, "confirm-after", KEY_OWN, .with = "active|passive", .fallback = "all",
     .line = "replicas that store a message before its confirm. passive: primary (the leader), one (follower), "
             "all (in sync); active: one, majority, all (that the producer reaches)",
     .range = "4*-|3*one|primary|majority", .tier = TIER_BASIC},
    {IN_QUEUE, "fall-back-after", KEY_DURATION, FIELD(scenario_queue, fall_back_ns), .min = 1000,
     .max = UINT64_C(1800000) * MS, .zero = "never", .fallback = "never", .with = "passive", .range = "8*-|<1..2000>ms",
     .line = "passive: when a confirm has waited this long for followers, none waits until they catch up"},
    {IN_QUEUE, "ship", KEY_MAP, .inner = IN_SHIP, .with = "passive",
     .line = "passive: when followers get messages (default: at once)", .range = "4*-|{}", .tier = TIER_BASIC},
    {IN_QUEUE, "election", KEY_MAP, .inner = IN_ELECTION, .with = "passive|quorum",
     .line = "when followers replace a lost leader"},
    {IN_QUEUE, "recovery", KEY_OWN, .with = "active|passive",
     .line = "which side delivers unacknowledged messages again after a failure: the new leader (passive) or the "
             "other replicas, to clients that remove duplicates (active)",
     .not_drawn = "it follows from the replication"},
    {IN_QUEUE, "catch-up", KEY_OWN, .with = "active|passive",
     .line = "returning replicas receive the messages that they missed (default: true if passive, false if active)",
     .range = "12*-|true|false"},
    {IN_QUEUE, "min-in-sync", KEY_COUNT, FIELD(scenario_queue, min_in_sync), .min = 1, .with = "passive",
     .fallback = "1", .line = "passive: with fewer replicas in sync (counting the leader), publishes are rejected",
     .range = "3*-|<2..3>"},
    {IN_QUEUE, "deliver-after", KEY_WORD, FIELD(scenario_queue, delivers_committed), .words = "primary|all",
     .with = "passive", .fallback = "primary", .range = "5*-|all", .tier = TIER_PROFILED,
     .line = "passive: consumers get a message when the leader has it, or all replicas in sync (as in Kafka)"},
    {IN_QUEUE, "failover", KEY_WORD, FIELD(scenario_queue, continues), .words = "cancel|continue", .with = "passive",
     .fallback = "cancel", .range = "5*-|continue",
     .line = "passive: a node that loses the leader cancels its consumers and gives up its publishes, or continues "
             "both with the next leader", .tier = TIER_PROFILED},
    {IN_QUEUE, "ring", KEY_BOOL, FIELD(scenario_queue, ring), .with = "passive", .fallback = "false",
     .range = "5*-|true", .tier = TIER_PROFILED,
     .line = "passive: data passes from follower to follower, so confirms also need the links between them"},
    {IN_QUEUE, "rejoin", KEY_WORD, FIELD(scenario_queue, rejoins), .words = "never|empty", .with = "passive",
     .fallback = "never", .range = "2*-|empty", .tier = TIER_PROFILED,
     .line = "passive, no catch-up; empty: a returning replica is in sync when the messages that it lacks have left"},
    {IN_QUEUE, "unavailable", KEY_WORD, FIELD(scenario_queue, unavailable), .fallback = "buffer",
     .words = "buffer|reject|drop|no-responders",
     .line = "without a leader, or if the only node is down: publishes wait in the client (buffer), are rejected, or "
             "are confirmed and lost (drop). no-responders: rejected, but those to a silent or lost leader get no "
             "answer", .range = "20*-|4*reject|drop|no-responders", .tier = TIER_PROFILED},
    {IN_QUEUE, "refuse-when", KEY_WORD, FIELD(scenario_queue, refuses), .words = "never|stopped|down",
     .fallback = "never", .range = "10*-|stopped|down", .tier = TIER_PROFILED,
     .line = "without replication: other nodes refuse new consumers after a graceful stop of its node (stopped), or "
             "whenever it is down. down also rejects the publishes that were on their way to it"},
    {IN_QUEUE, "call-timeout", KEY_DURATION, FIELD(scenario_queue, call_timeout_ns), .with = "quorum",
     .max = INT64_C(3600000) * MS, .fallback = "0s", .range = "5*-|<1..20>s",
     .line = "quorum: the first request of a connection waits at most so long for a silent leader, even after the "
             "election of another one", .tier = TIER_PROFILED},
    {IN_QUEUE, "durable", KEY_BOOL, FIELD(scenario_queue, durable), .fallback = "true",
     .line = "the queue and its persistent messages survive a restart", .range = "24*-|false"},
    {IN_QUEUE, "fsync", KEY_OWN, .inner = IN_FSYNC, .words = "each|group|background|never",
     .fallback = "each",
     .line = "before a confirm: an fsync for each message, or one for many ({group: 1ms}). Otherwise an fsync follows "
             "later ({background: 2m}) or never", .range = "18*-|8*{}|never", .tier = TIER_BASIC},
    {IN_QUEUE, "fsync-for", KEY_WORD, FIELD(scenario_queue, syncs_for_confirms), .words = "all|confirms",
     .fallback = "all", .range = "15*-|confirms", .tier = TIER_PROFILED,
     .line = "confirms: the queue has 'fsync: never' if none of its producers asks for confirms"},
    {IN_QUEUE, "fsync-below", KEY_SIZE, FIELD(scenario_queue, fsync_below_bytes), .min = 1, .max = 1 << 30,
     .zero = "unlimited", .fallback = "unlimited", .range = "40*-|<1..4>KiB",
     .line = "the queue has 'fsync: never' if it receives messages of at least this size", .tier = TIER_PROFILED},
    {IN_QUEUE, "ack-buffer", KEY_MAP, .inner = IN_ACK_BUFFER, .optional = true, .range = "3*-|{}",
     .line = "without replication: acknowledgements stay in the process until the next persistent message enters, so a "
             "crash repeats their messages (default: they are written at once)", .tier = TIER_PROFILED},
    {IN_QUEUE, "missed-deliveries", KEY_WORD, FIELD(scenario_queue, repeats_missed), .words = "skip|repeat",
     .with = "quorum", .fallback = "skip", .range = "7*-|repeat",
     .line = "quorum: a replica that reconnects and catches up also sends its consumers the deliveries that they "
             "missed, although the queue delivers them again (repeat)", .tier = TIER_PROFILED},
    {IN_QUEUE, "dispatch", KEY_WORD, FIELD(scenario_queue, dispatch),
     .words = "round-robin|random|least-loaded|two-choices|weighted|consistent-hash", .fallback = "round-robin",
     .line = "which consumer receives the next message; consistent-hash: by producer",
     .range = "4*-|random|least-loaded|two-choices|weighted|consistent-hash"},
    {IN_QUEUE, "delivery-limit", KEY_COUNT, FIELD(scenario_queue, delivery_limit), .min = 1, .max = DELIVERY_LIMIT_MAX,
     .zero = "unlimited", .fallback = "unlimited",
     .line = "a message that consumers reject, or lose with their connection, more often than this is removed "
             "(quorum: 20)", .range = "4*-|3*<1..5>|unlimited"},
    {IN_QUEUE, "lag-timeout", KEY_DURATION, FIELD(scenario_queue, lag_timeout_ns), .min = MS, .max = INTERVAL_MAX,
     .zero = "never", .fallback = "never", .with = "passive", .range = "5*-|<100..3000>ms",
     .line = "passive: a follower that has not caught up for so long leaves the in-sync set"},
    {IN_QUEUE, "counted-requeues", KEY_WORD, RULE(counted_requeues), .words = "reject|all", .fallback = "all",
     .range = "5*-|reject", .line = "requeues that count for the delivery limit: all, or only those by basic.reject",
     .tier = TIER_PROFILED},
    {IN_QUEUE, "ttl", KEY_DURATION, RULE(ttl_ns), .max = TTL_MS_MAX * MS, .zero = "never", .fallback = "never",
     .range = "70*-|9*<5..5000>ms|0s", .line = "a message expires when it is this old and the next to be delivered"},
    {IN_QUEUE, "max-length", KEY_COUNT, RULE(max_length), .max = LIMIT_MAX, .zero = "unlimited",
     .fallback = "unlimited", .range = "80*-|9*<1..100>|0", .line = "limit of messages that wait for a consumer"},
    {IN_QUEUE, "max-bytes", KEY_SIZE, RULE(max_bytes), .max = LIMIT_MAX, .zero = "unlimited",
     .fallback = "unlimited", .range = "25*-|<1..64>KiB", .line = "limit of their total size"},
    {IN_QUEUE, "overflow", KEY_WORD, RULE(overflow), .words = "drop-head|reject|reject-dead-letter",
     .fallback = "drop-head", .range = "4*-|3*reject|reject-dead-letter",
     .line = "a full queue drops its next message, rejects the new one, or also makes that a dead letter"},
    {IN_QUEUE, "dead-letter", KEY_MAP, .inner = IN_DEAD_LETTER, .optional = true, .range = "5*-|{}",
     .line = "where messages go that expire, overflow, reach the delivery limit or are rejected without requeue"},
    {IN_QUEUE, "consumer-timeout", KEY_DURATION, RULE(consumer_timeout_ns), .min = MS, .max = TIMEOUT_MS_MAX * MS,
     .zero = "never", .fallback = "never", .range = "12*-|<200..8000>ms",
     .line = "a message that stays unacknowledged for this long is taken back and delivered again"},
    {IN_QUEUE, "on-timeout", KEY_WORD, RULE(timeout_redelivers), .words = "close|redeliver", .fallback = "close",
     .range = "2*-|redeliver", .tier = TIER_PROFILED,
     .line = "close: the consumer loses its connection and all its messages; redeliver: only that message returns"},
    {IN_QUEUE, "timeout-check", KEY_DURATION, RULE(consumer_tick_ns), .max = INTERVAL_MAX, .fallback = "0s",
     .range = "3*-|<50..1000>ms", .line = "time between two checks of the consumer timeout; 0s: it acts at once",
     .tier = TIER_PROFILED},
    {IN_QUEUE, "counted-timeouts", KEY_WORD, FIELD(scenario_queue, spares_timeouts), .words = "all|none",
     .fallback = "all", .range = "2*-|none", .line = "consumer timeouts that count for the delivery limit",
     .tier = TIER_PROFILED},
    {IN_QUEUE, "counted-lost-nodes", KEY_WORD, FIELD(scenario_queue, counts_lost_nodes), .words = "none|all",
     .with = "quorum", .fallback = "none", .range = "5*-|all", .tier = TIER_PROFILED,
     .line = "quorum: all: messages that return at once after the loss of a node count for the delivery limit"},
    {IN_QUEUE, "disconnected-timeout", KEY_DURATION, RULE(disconnected_timeout_ns), .max = TIMEOUT_MS_MAX * MS,
     .with = "quorum", .fallback = "0s", .range = "10*-|<100..3000>ms",
     .line = "quorum: the consumers of a lost node keep their messages for this long", .tier = TIER_PROFILED},
    {IN_QUEUE, "priorities", KEY_COUNT, FIELD(scenario_queue, priorities), .min = 1, .max = 256, .words = "fair",
     .fallback = "1", .range = "16*-|2*<2..10>|fair",
     .line = "number of priorities, from 0; the highest comes first. fair: two above 4 for each other message"},
    {IN_QUEUE, "single-active-consumer", KEY_BOOL, RULE(single_active), .fallback = "false", .range = "10*-|true",
     .line = "only one consumer gets messages, and the next one takes over when it is gone"},
    {IN_QUEUE, "memory-per-message", KEY_SIZE, RULE(memory_bytes), .min = 1, .max = 1 << 30, .zero = "size",
     .fallback = "size", .range = "8*-|<32..1000>B", .line = "what each message counts towards cluster.memory"},

    {IN_RETENTION, "time", KEY_DURATION, FIELD(scenario_queue, retention_ns), .min = MS, .zero = "unlimited",
     .fallback = "unlimited", .range = "3*-|<50..4000>ms",
     .line = "a segment is removed when its newest message is this old"},
    {IN_RETENTION, "size", KEY_SIZE, FIELD(scenario_queue, retention_bytes), .min = 1, .max = LIMIT_MAX,
     .zero = "unlimited", .fallback = "unlimited", .range = "3*-|<1..30>KiB",
     .line = "a segment is removed when its partition has so many bytes without it"},
    {IN_RETENTION, "segment-time", KEY_DURATION, FIELD(scenario_queue, segment_ns), .min = MS, .zero = "auto",
     .fallback = "auto", .range = "2*-|<10..1000>ms",
     .line = "a new segment begins after so long; auto: a tenth of 'time'"},
    {IN_RETENTION, "segment-size", KEY_SIZE, FIELD(scenario_queue, segment_bytes), .min = 1, .max = LIMIT_MAX,
     .zero = "auto", .fallback = "auto", .range = "2*-|<1..8>KiB",
     .line = "most bytes of a segment; auto: a tenth of 'size'"},
    {IN_RETENTION, "check", KEY_DURATION, FIELD(scenario_queue, retention_check_ns), .min = MS, .max = INTERVAL_MAX,
     .fallback = "1s", .range = "-|<20..500>ms", .line = "time between two searches for segments to remove"},

    {IN_FSYNC, "group", KEY_DURATION, FIELD(scenario_queue, fsync_interval_ns), .min = 1,
     .line = "one fsync covers all messages of this interval", .range = "<1..100>ms"},
    {IN_FSYNC, "background", KEY_DURATION, FIELD(scenario_queue, fsync_interval_ns), .min = 1,
     .line = "confirms do not wait, and an fsync follows within this time, as in NATS", .range = "<5..2000>ms"},

    {IN_ACK_BUFFER, "size", KEY_COUNT, FIELD(scenario_queue, ack_buffer.size), .min = 1, .max = 65536,
     .fallback = "2048", .range = "-|<2..50>", .line = "they are also written when there are so many; 1: at once",
     .tier = TIER_PROFILED},
    {IN_ACK_BUFFER, "idle", KEY_DURATION, FIELD(scenario_queue, ack_buffer.idle_ns), .min = MS, .max = INTERVAL_MAX,
     .fallback = "1s", .range = "-|<5..500>ms", .line = "they are also written when the queue has been idle so long",
     .tier = TIER_PROFILED},
    {IN_ACK_BUFFER, "when-empty", KEY_BOOL, FIELD(scenario_queue, ack_buffer.when_empty), .fallback = "true",
     .range = "-|false", .line = "they are also written when the queue becomes empty", .tier = TIER_PROFILED},
    {IN_ACK_BUFFER, "interval", KEY_DURATION, FIELD(scenario_queue, ack_interval_ns), .min = MS, .max = 60000LL * MS,
     .zero = "never", .fallback = "never", .range = "2*-|<5..200>ms", .tier = TIER_PROFILED,
     .line = "they are written when the last write is this old, instead of with the next message"},

    {IN_SHIP, "every", KEY_DURATION, FIELD(scenario_queue, ship_every_ns), .fallback = "0s",
     .line = "copies messages in batches, once per interval", .range = "<1..300>ms", .tier = TIER_BASIC},
    {IN_SHIP, "delay", KEY_DURATION, FIELD(scenario_queue, ship_delay_ns), .fallback = "0s",
     .line = "copies each message after this delay", .range = "<1..300>ms"},

    {IN_ELECTION, "eligible", KEY_BOOL, FIELD(scenario_queue, elects_eligible), .fallback = "false",
     .range = "-|true", .tier = TIER_PROFILED,
     .line = "fencing: replicas that leave an in-sync set of fewer than min-in-sync can still be elected"},
    {IN_ELECTION, "on-suspect", KEY_DISTRIBUTION, FIELD(scenario_queue, on_suspect), .fallback = "uniform(5s..6s)",
     .line = "a follower stands for election so long after a detector suspected the leader, except for a heartbeat "
             "detector that closes (passive: as on-disconnect): a constant or uniform(MIN..MAX)",
     .range = "-|3*uniform(<1..50>ms..<100..900>ms)", .tier = TIER_PROFILED},
    {IN_ELECTION, "on-disconnect", KEY_DISTRIBUTION, FIELD(scenario_queue, on_disconnect),
     .fallback = "uniform(100ms..600ms)",
     .line = "the same after this connection has closed for another reason (passive: at once)",
     .range = "6*-|3*uniform(<1..100>ms..<300..2000>ms)|uniform(<1..20>ms..<40..400>ms)", .tier = TIER_PROFILED},
    {IN_ELECTION, "timeout", KEY_DISTRIBUTION, FIELD(scenario_queue, timeout), .zero = "never", .fallback = "never",
     .line = "quorum: the same after the last message from the leader, as in Raft. The first cluster.detector then "
             "acts when a node is silent for the shortest timeout of all queues, regardless of its kind",
     .range = "8*-|uniform(<400..1000>ms..<1200..2500>ms)", .tier = TIER_PROFILED},
    {IN_ELECTION, "on-refusal", KEY_DISTRIBUTION, FIELD(scenario_queue, on_refusal), .zero = "never",
     .fallback = "never", .range = "8*-|uniform(<20..100>ms..<200..900>ms)",
     .line = "quorum: the same after it has refused its vote to a candidate with a shorter log; never: its earlier "
             "wait goes on", .tier = TIER_PROFILED},
    {IN_ELECTION, "kind", KEY_WORD, FIELD(scenario_queue, unclean), .words = "clean|unclean", .fallback = "clean",
     .line = "passive: unclean elects a replica that is not in sync if no other one is left, and can lose confirmed "
             "messages", .range = "7*-|unclean"},
    {IN_ELECTION, "pre-vote", KEY_BOOL, FIELD(scenario_queue, pre_vote), .fallback = "true",
     .line = "quorum: a follower stands only if a majority has no leader; false: it raises the term at once, and can "
             "depose a working leader", .range = "2*-|false", .tier = TIER_PROFILED},
    {IN_ELECTION, "votes", KEY_WORD, FIELD(scenario_queue, votes_by_log), .words = "without-leader|by-log",
     .fallback = "without-leader", .range = "4*-|by-log",
     .line = "quorum: a follower votes only if it has no leader, or for any node whose log is complete. Then one cut "
             "link can move the leadership", .tier = TIER_PROFILED},
    {IN_ELECTION, "repeat", KEY_WORD, FIELD(scenario_queue, patient), .words = "soon|late", .fallback = "soon",
     .range = "5*-|late",
     .line = "quorum: a pre-vote without a majority is repeated after on-disconnect and on each new connection (soon), "
             "or only after on-suspect (late)", .tier = TIER_PROFILED},
    {IN_ELECTION, "consumers", KEY_WORD, FIELD(scenario_queue, consumers_elect), .words = "shared|separate",
     .fallback = "shared", .range = "9*-|separate",
     .line = "quorum: separate: deliveries need a second leader, which has its own elections. With on-timeout: "
             "redeliver, acknowledgements that do not reach it are lost", .tier = TIER_PROFILED},

    {IN_DEAD_LETTER, "queue", KEY_OWN, .range = "<queue>", .line = "queue that receives them"},
    {IN_DEAD_LETTER, "exchange", KEY_OWN, .range = "<exchange>",
     .line = "instead of 'queue': exchange that routes them; \"\" is the default exchange"},
    {IN_DEAD_LETTER, "routing-key", KEY_TEXT, FIELD(scenario_queue, dead_letter_key), .range = "-|<key>",
     .line = "replaces the routing key of the message (default: it keeps its key)"},
    {IN_DEAD_LETTER, "strategy", KEY_OWN, .words = "at-most-once|at-least-once", .fallback = "at-most-once",
     .range = "-|at-least-once", .line = "at-least-once: a message stays until its targets have confirmed it"},
    {IN_DEAD_LETTER, "resend-after", KEY_DURATION, RULE(dead_letter_retry_ns), .min = MS, .max = INTERVAL_MAX,
     .fallback = "3m", .range = "<200..3000>ms", .line = "at-least-once: time between two attempts"},

    {IN_EXCHANGE, "type", KEY_WORD, FIELD(scenario_exchange, type), .words = "direct|fanout|topic|headers",
     .fallback = "direct",
     .line = "bindings match the same key (direct), every key (fanout), patterns such as order.* (topic), or headers",
     .range = "-|fanout|2*topic|headers"},
    {IN_EXCHANGE, "alternate", KEY_OWN, .line = "exchange that receives the messages that no binding matches",
     .range = "-|<exchange>"},

    {IN_BINDING, "exchange", KEY_OWN, .line = "exchange from which messages come", .range = "<exchange>"},
    {IN_BINDING, "queue", KEY_OWN, .line = "queue that they enter", .range = "<queue>"},
    {IN_BINDING, "to-exchange", KEY_OWN, .line = "instead of 'queue': another exchange, which routes them further",
     .range = "<exchange>"},
    {IN_BINDING, "routing-key", KEY_TEXT, FIELD(scenario_binding, routing_key),
     .line = "key that a message needs; topic: '*' stands for one word, '#' for any number of words, even none",
     .range = "<pattern>"},
    {IN_BINDING, "arguments", KEY_OWN,
     .line = "headers exchange: headers that a message needs, {kind: mail}; with 'x-match: any', one of them",
     .range = "-|2*{kind: <word>}|{x-match: any, kind: <word>, x-zone: a}|{x-match: all-with-x, x-zone: <word>}"},

    {IN_PRODUCER, "client", KEY_OWN, .line = "defaults of a real client library, from 'crashq list profiles'; or none",
     .not_drawn = ONLY_DEFAULTS},
    {IN_PRODUCER, "count", KEY_COUNT, FIELD(scenario_producer, count), .min = 1, .max = 10000, .fallback = "1",
     .line = "number of clients in the group", .range = "6*-|<2..4>"},
    {IN_PRODUCER, "queue", KEY_OWN, .line = "queue that they publish to", .range = "<queue>", .tier = TIER_BASIC},
    {IN_PRODUCER, "exchange", KEY_OWN, .line = "instead of 'queue': exchange that they publish to",
     .range = "<exchange>"},
    {IN_PRODUCER, "routing-key", KEY_TEXT, FIELD(scenario_producer, routing_key),
     .line = "with 'exchange': the key of all messages; otherwise a queue's name, which does not have to exist",
     .range = "<key>"},
    {IN_PRODUCER, "rate", KEY_OWN, .line = "random arrivals (Poisson process) at this rate, for each client",
     .range = "<rate>", .tier = TIER_BASIC},
    {IN_PRODUCER, "every", KEY_OWN, .line = "one message per interval, which can be random",
     .range = "<interval>|2*<bursts>"},
    {IN_PRODUCER, "arrivals", KEY_OWN, .line = "a CSV file with the times of messages, and optionally their sizes",
     .not_drawn = "it needs a file", .tier = TIER_BASIC},
    {IN_PRODUCER, "closed-loop", KEY_OWN, .inner = IN_CLOSED_LOOP, .line = "a new message as soon as one is answered",
     .range = "{}"},
    {IN_PRODUCER, "messages", KEY_COUNT, FIELD(scenario_producer, messages), .min = 1, .zero = "unlimited",
     .fallback = "unlimited", .line = "each client stops after this number of messages",
     .range = "5*<400..800>|<messages>"},
    {IN_PRODUCER, "size", KEY_SIZE, FIELD(scenario_producer, size_bytes), .min = 1, .max = 1 << 27, .fallback = "256B",
     .line = "size of a message", .range = "3*-|<1..8000>B"},
    {IN_PRODUCER, "priority", KEY_COUNT, FIELD(scenario_producer, priority), .max = 255, .fallback = "0",
     .range = "-|<1..4>|<5..9>", .line = "priority of the messages in a queue with 'priorities'"},
    {IN_PRODUCER, "ttl", KEY_DURATION, FIELD(scenario_producer, ttl_ns), .max = TTL_MS_MAX * MS, .zero = "never",
     .fallback = "never", .range = "20*-|<5..5000>ms", .line = "the messages expire after this time in a queue"},
    {IN_PRODUCER, "headers", KEY_OWN, .range = "2*-|{kind: <word>}|{kind: <word>, x-zone: <word>}",
     .line = "headers of the messages, for a headers exchange: {kind: mail}"},
    {IN_PRODUCER, "keys", KEY_COUNT, FIELD(scenario_producer, keys), .min = 1, .max = 1000000, .zero = "none",
     .fallback = "none", .range = "2*-|1|2|10",
     .line = LOG_LINE "number of different keys; messages with the same key enter the same partition"},
    {IN_PRODUCER, "bodies", KEY_TEXT, FIELD(scenario_producer, bodies), .not_drawn = "it needs a file",
     .line = "crashq serve: a file with a body on each line; {{id}} becomes the message's id, and {{n}} its number"},
    {IN_PRODUCER, "body", KEY_TEXT, FIELD(scenario_producer, body), .not_drawn = NO_EFFECT,
     .line = "crashq serve: instead of 'bodies', one such line"},
    {IN_PRODUCER, "content-type", KEY_TEXT, FIELD(scenario_producer, content_type), .not_drawn = NO_EFFECT,
     .line = "crashq serve: this property of its messages, such as application/json"},
    {IN_PRODUCER, "confirms", KEY_BOOL, FIELD(scenario_producer, confirms), .fallback = "true",
     .line = "the broker confirms each message", .range = "20*-|false"},
    {IN_PRODUCER, "acks", KEY_WORD, FIELD(scenario_producer, acks), .words = "auto|0|1|all", .fallback = "auto",
     .range = "12*-|0|2*1|2*all",
     .line = "no confirm (0), or one after the leader (1) or all replicas in sync; auto: as confirm-after says"},
    {IN_PRODUCER, "idempotent", KEY_WORD, FIELD(scenario_producer, idempotence), .words = "false|true|auto",
     .fallback = "false", .range = "4*-|true|auto",
     .line = "the queue stores a repeated publish only once; auto: with acks all, where the queue can do it"},
    {IN_PRODUCER, "mandatory", KEY_BOOL, FIELD(scenario_producer, mandatory), .fallback = "false",
     .line = "the broker returns messages that reach no queue; they count as rejected"},
    {IN_PRODUCER, "persistent", KEY_BOOL, FIELD(scenario_producer, persistent), .fallback = "true",
     .line = "durable queues write the messages to disk", .range = "20*-|false"},
    {IN_PRODUCER, "max-in-flight", KEY_COUNT, FIELD(scenario_producer, in_flight_max), .min = 1, .max = 100000,
     .zero = "unlimited", .with = "rate|every|arrivals", .fallback = "1000",
     .line = "limit of unanswered messages; others wait in the client", .range = "3*-|<1..60>"},
    {IN_PRODUCER, "deadline", KEY_DURATION, FIELD(scenario_producer, deadline_ns), .min = 1, .zero = "never",
     .fallback = "never", .line = "messages that the client cannot send within this time are given up",
     .range = "10*-|<50..3000>ms"},
    {IN_PRODUCER, "retry", KEY_MAP, .inner = IN_RETRY, .line = "when and how often messages are sent again",
     .tier = TIER_BASIC},
    ACCESS_KEYS(IN_PRODUCER, scenario_producer),
    {IN_PRODUCER, "socket-buffer", KEY_SIZE, FIELD(scenario_producer, socket_bytes), .min = 1, .max = 1 << 30,
     .zero = "none", .fallback = "4MiB", .range = "2*-|none|<1..64>KiB", .tier = TIER_PROFILED,
     .line = "publishes that the socket takes while the node reads none; a broken connection loses them"},
    {IN_PRODUCER, "batch", KEY_MAP, .inner = IN_BATCH, .range = "8*-|{}",
     .line = "the client collects messages before it sends them"},

    {IN_CLOSED_LOOP, "in-flight", KEY_COUNT, FIELD(scenario_producer, in_flight_max), .min = 1, .max = 100000,
     .line = "number of unanswered messages at any time", .range = "<1..100>"},

    {IN_RETRY, "check", KEY_DURATION, FIELD(scenario_producer, retry_check_ns), .min = MS, .max = INT64_C(10000) * MS,
     .zero = "exact", .fallback = "exact", .range = "8*-|<10..500>ms",
     .line = "as in librdkafka: the producer looks for timeouts at this interval, and with retriable errors a "
             "publish also times out at its deadline", .tier = TIER_PROFILED},
    {IN_RETRY, "ack-timeout", KEY_DURATION, FIELD(scenario_producer, ack_timeout_ns), .min = MS,
     .max = INT64_C(900000) * MS, .zero = "never", .fallback = "never", .range = "3*-|<200..3000>ms",
     .line = "as in librdkafka: the leader of a log keeps a publish for which it has awaited its followers so long, "
             "and answers with a retriable error", .tier = TIER_PROFILED},
    {IN_RETRY, "lookup", KEY_WORD, FIELD(scenario_producer, asks_metadata), .words = "hints|metadata",
     .fallback = "hints", .range = "5*-|metadata",
     .line = "how it finds the leader: it tries nodes and follows their hints, or it asks one that it reaches, as "
             "in Kafka", .tier = TIER_PROFILED},
    {IN_RETRY, "reconnect", KEY_RANGE, FIELD(scenario_producer, reconnect_ns), .fallback = "0s", .tier = TIER_PROFILED,
     .range = "3*-|<5..50>ms..<100..2000>ms",
     .line = "lookup metadata: the wait between two connections to the same node, which grows as in librdkafka"},
    {IN_RETRY, "errors", KEY_WORD, FIELD(scenario_producer, retries_errors), .words = "none|retriable",
     .fallback = "none", .range = "3*-|retriable", .tier = TIER_PROFILED,
     .line = "retriable: a publish that found too few replicas in sync is sent again, until the deadline"},
    {IN_RETRY, "timeout", KEY_DURATION, FIELD(scenario_producer, retry_timeout_ns), .min = MS, .zero = "never",
     .fallback = "10s", .line = "without an answer for this long, the client reconnects and sends again",
     .range = "-|4*never|<500..5000>ms"},
    {IN_RETRY, "attempts", KEY_COUNT, FIELD(scenario_producer, attempts_max), .min = 1, .zero = "unlimited",
     .fallback = "unlimited", .line = "limit of sends per message; 1: it is never sent again", .range = "8*-|<1..3>"},
    BACKOFF_KEYS(IN_RETRY, scenario_producer, TIER_BASIC),

    {IN_BATCH, "linger", KEY_DURATION, FIELD(scenario_producer, linger_ns), .max = INTERVAL_MAX, .fallback = "0s",
     .range = "<1..200>ms", .line = "longest time that a message waits for others; 0s: no batches"},
    {IN_BATCH, "size", KEY_SIZE, FIELD(scenario_producer, batch_bytes), .min = 1, .max = 1 << 30,
     .fallback = "16KiB", .range = "-|<1..64>KiB", .line = "a batch of this size is sent at once"},

    {IN_CONSUMER, "client", KEY_OWN, .line = "defaults of a real client library, from 'crashq list profiles'; or none",
     .not_drawn = ONLY_DEFAULTS},
    {IN_CONSUMER, "count", KEY_COUNT, FIELD(scenario_consumer, count), .min = 1, .max = 10000, .fallback = "1",
     .line = "number of clients in the group", .range = "20*-|6*<2..3>|<4..20>", .tier = TIER_BASIC},
    {IN_CONSUMER, "queue", KEY_OWN, .line = "queue that they consume", .range = "<queue>", .tier = TIER_BASIC},
    {IN_CONSUMER, "prefetch", KEY_COUNT, FIELD(scenario_consumer, prefetch), .min = 1, .max = 65535,
     .zero = "unlimited",
     .fallback = "100", .line = "limit of unacknowledged messages, for each client",
     .range = "2*-|5*<1..40>|unlimited", .tier = TIER_BASIC},
    {IN_CONSUMER, "service", KEY_DISTRIBUTION, FIELD(scenario_consumer, service), .fallback = "500us",
     .line = "time to process a message", .range = "2*-|<1..30>ms|2*exponential(<1..200>ms)|2*exponential(<interval>)"},
    {IN_CONSUMER, "ack", KEY_WORD, FIELD(scenario_consumer, auto_ack), .words = "manual|auto", .fallback = "manual",
     .line = "manual: acknowledge after processing; auto: messages count as acknowledged when sent",
     .range = "15*-|auto"},
    {IN_CONSUMER, "ack-every", KEY_COUNT, FIELD(scenario_consumer, ack_every), .min = 1, .max = 65535, .fallback = "1",
     .line = "one acknowledgement covers this number of messages", .range = "3*-|<2..30>"},
    {IN_CONSUMER, "dedupe", KEY_MAP, .inner = IN_DEDUPE, .optional = true,
     .line = "how clients recognise duplicates", .range = "3*-|{}", .tier = TIER_BASIC},
    {IN_CONSUMER, "reject", KEY_MAP, .inner = IN_REJECT, .line = "how clients reject messages after processing",
     .range = "3*-|2*{}"},
    {IN_CONSUMER, "double-ack", KEY_SHARE, FIELD(scenario_consumer, ack_again_ppm), .fallback = "0%",
     .line = "share of acknowledgements sent twice by mistake; the broker then closes the connection",
     .range = "12*-|<1..10>%"},
    ACCESS_KEYS(IN_CONSUMER, scenario_consumer),
    {IN_CONSUMER, "after-disconnect", KEY_WORD, FIELD(scenario_consumer, after_disconnect),
     .words = "interrupt|abandon|continue|give-up", .fallback = "abandon",
     .range = "20*-|6*interrupt|6*continue|give-up",
     .line = "the client still processes the running task (abandon), also prefetched messages (continue) or "
             "nothing (interrupt). give-up: as abandon, and it never consumes again", .tier = TIER_PROFILED},
    {IN_CONSUMER, "after-cancel", KEY_WORD, FIELD(scenario_consumer, after_cancel),
     .words = "resubscribe|reconnect|ignore", .fallback = "resubscribe", .range = "12*-|4*reconnect|ignore",
     .line = "when the broker cancels it, the client subscribes again on the same connection, on a new one, or "
             "only after its connection has broken (ignore)", .tier = TIER_PROFILED},
    {IN_CONSUMER, "lost-prefetch", KEY_WORD, FIELD(scenario_consumer, stays_pending), .words = "freed|pending",
     .fallback = "freed", .range = "5*-|pending",
     .line = "pending: the messages of a lost connection return only after their consumer-timeout, and count "
             "against the prefetch until then", .tier = TIER_PROFILED},
    {IN_CONSUMER, "heartbeats", KEY_WORD, FIELD(scenario_consumer, shares_thread), .words = "separate|shared",
     .fallback = "separate", .range = "8*-|shared", .tier = TIER_PROFILED,
     .line = "shared: the client sends no heartbeats during a task, so a long one breaks the connection"},
    {IN_CONSUMER, "retry", KEY_MAP, .inner = IN_RECONNECT, .range = "-|{}",
     .line = "when the client connects or subscribes again"},
    {IN_CONSUMER, "group", KEY_TEXT, MEMBER(group), .range = "2*-|a|b",
     .line = LOG_LINE "consumers of one group share the partitions; each group reads all messages (default: one)"},
    {IN_CONSUMER, "commit", KEY_WORD, MEMBER(commits_manually), .words = "auto|manual", .fallback = "auto",
     .range = "-|manual",
     .line = LOG_LINE "offsets are committed once per commit-interval, or after the messages of each poll"},
    {IN_CONSUMER, "commit-interval", KEY_DURATION, MEMBER(commit_ns), .min = MS, .max = INTERVAL_MAX,
     .fallback = "5s", .range = "-|3*<10..1000>ms", .line = LOG_LINE "time between two automatic commits"},
    {IN_CONSUMER, "commit-by", KEY_WORD, MEMBER(commits_by_timer), .words = "poll|timer", .fallback = "poll",
     .range = "-|timer", .tier = TIER_PROFILED,
     .line = LOG_LINE "an automatic commit waits for the next poll, or a timer commits the processed messages"},
    {IN_CONSUMER, "session-timeout", KEY_DURATION, MEMBER(session_ns), .min = MS, .max = INTERVAL_MAX,
     .fallback = "45s", .range = "<500..4000>ms",
     .line = LOG_LINE "the group removes a member that is silent for so long"},
    {IN_CONSUMER, "heartbeat-interval", KEY_DURATION, MEMBER(heartbeat_ns), .min = MS, .max = INTERVAL_MAX,
     .fallback = "3s", .range = "<50..400>ms",
     .line = LOG_LINE "time between two heartbeats of a member; their answers announce a rebalance"},
    {IN_CONSUMER, "poll-timeout", KEY_DURATION, MEMBER(poll_ns), .min = MS, .max = INTERVAL_MAX, .fallback = "5m",
     .range = "-|<500..4000>ms", .line = LOG_LINE "a member leaves its group if the messages of one poll take longer"},
    {IN_CONSUMER, "poll-records", KEY_COUNT, MEMBER(poll_records), .min = 1, .max = 65535, .fallback = "500",
     .range = "-|1|<2..50>", .line = LOG_LINE "most messages that one poll returns; 'prefetch' is its default"},
    {IN_CONSUMER, "offset-reset", KEY_WORD, MEMBER(resets_to_latest), .words = "earliest|latest",
     .fallback = "earliest", .range = "2*-|latest",
     .line = LOG_LINE "where a member continues if the partition does not have its offset"},
    {IN_CONSUMER, "new-group", KEY_BOOL, MEMBER(new_group), .fallback = "false", .range = "-|true",
     .line = LOG_LINE "its group has no offsets yet, so 'offset-reset' also applies until its first commit"},
    {IN_CONSUMER, "truncation", KEY_WORD, MEMBER(ignores_truncation), .words = "detect|ignore", .fallback = "detect",
     .range = "2*-|ignore", .tier = TIER_PROFILED,
     .line = LOG_LINE "whether a member notices that a new leader has other messages before its offset"},
    {IN_CONSUMER, "recovery", KEY_WORD, MEMBER(surveys), .words = "kafka|librdkafka", .fallback = "kafka",
     .range = "-|librdkafka", .tier = TIER_PROFILED,
     .line = LOG_LINE "the client whose rules a member follows when it loses a leader or its coordinator"},
    {IN_CONSUMER, "assignment", KEY_WORD, MEMBER(assignment), .words = "range|round-robin|cooperative-sticky",
     .fallback = "range", .range = "-|round-robin|2*cooperative-sticky",
     .line = LOG_LINE "how a group divides the partitions; cooperative-sticky: members keep theirs in a rebalance"},
    {IN_CONSUMER, "weight", KEY_COUNT, FIELD(scenario_consumer, weight), .min = 1, .max = CONSUMER_WEIGHT_MAX,
     .fallback = "1", .line = "dispatch: weighted: share of the queue's messages, relative to the other consumers",
     .range = "-|<1..10>"},
    {IN_CONSUMER, "priority", KEY_OWN, .fallback = "0", .range = "15*-|<1..3>",
     .line = "consumers with a lower priority get messages only while these can take none"},

    BACKOFF_KEYS(IN_RECONNECT, scenario_consumer, TIER_ADVANCED),

    {IN_DEDUPE, "window", KEY_COUNT, FIELD(scenario_consumer, dedupe_window), .max = 10000000, .fallback = "100000",
     .line = "number of messages that a client remembers; 0: it does not recognise duplicates",
     .range = "3*-|<1..500>", .tier = TIER_BASIC},

    {IN_REJECT, "probability", KEY_SHARE, FIELD(scenario_consumer, reject_ppm), .fallback = "0%",
     .line = "share of rejected messages", .range = "-|4*<2..60>%"},
    {IN_REJECT, "requeue", KEY_BOOL, FIELD(scenario_consumer, requeue), .fallback = "true",
     .line = "rejected messages return to the queue (true) or are dropped or dead-lettered (false)",
     .range = "3*-|false"},
    {IN_REJECT, "method", KEY_WORD, FIELD(scenario_consumer, reject_method), .words = "reject|nack|crash",
     .fallback = "reject", .range = "12*-|3*nack|crash",
     .line = "basic.reject, basic.nack, or crash: the client drops its connection and messages, and connects again"},
    {IN_REJECT, "poison-every", KEY_COUNT, FIELD(scenario_consumer, poison_every), .min = 1, .max = UINT32_MAX,
     .zero = "never", .fallback = "never",
     .line = "every so many messages of a producer, one cannot be processed: it is rejected whenever it is delivered",
     .range = "3*-|<2..40>"},

    {IN_FAULT, "name", KEY_OWN, .line = "name in reports and paths; its action and position", .not_drawn = NO_EFFECT,
     .tier = TIER_BASIC},
    {IN_FAULT, "at", KEY_OWN, .line = "time since the load phase began", .range = "<time>", .tier = TIER_BASIC},
    {IN_FAULT, "every", KEY_OWN, .line = "again and again, after each interval", .range = "exponential(<100..3000>ms)"},
    {IN_FAULT, "when", KEY_MAP, .offset = offsetof(struct scenario_fault, when), .inner = IN_WHEN, .optional = true,
     .line = "once, when an event happens: {event: elected, of: n2}"},
    {IN_FAULT, "after", KEY_OWN, .with = "when", .fallback = "0s", .line = "when: time from the event to the fault",
     .range = "2*-|exponential(<100..99000>us)"},
    {IN_FAULT, "from", KEY_OWN, .line = "every, failures, chaos: not before (0s)", .range = "4*-|<time>"},
    {IN_FAULT, "until", KEY_OWN, .line = "every, failures, chaos: not after (the end of the load phase)",
     .range = "3*-|<time>"},
    {IN_FAULT, "for", KEY_OWN, .line = "how long the fault lasts", .range = "<20..6000>ms|exponential(<50..3000>ms)",
     .tier = TIER_BASIC},
    {IN_FAULT, "restart", KEY_OWN, .line = "time until the processes start again",
     .range = "<1..5000>ms|exponential(<5..2000>ms)", .tier = TIER_BASIC},

    {IN_WHEN, "event", KEY_OWN, .line = "a name from 'crashq list events'"},
    {IN_WHEN, "of", KEY_OWN,
     .line = "the nodes or clients (S) that it happens to, or its queue: queue Q (default any)"},
    {IN_WHEN, "nth", KEY_COUNT, FIELD(scenario_trigger, nth), .min = 1, .fallback = "1",
     .line = "which of these events, counted since the cluster started (0 s)", .range = "2*1|<1..6>"},
    {IN_WHEN, "times", KEY_COUNT, FIELD(scenario_trigger, times), .min = 1, .max = 1000000,
     .line = "crashq serve: the fault strikes at every nth event, this often (once)",
     .not_drawn = "it needs a real program"},

    {IN_JUDGE, "every-run", KEY_OWN, .line = "condition that each run must meet; {lost: 0} is short for it"},
    {IN_JUDGE, "mean", KEY_OWN, .line = "expected mean over the runs, with its tolerance: 2s +- 1%"},

    {IN_CHECK, "messages", KEY_COUNT, FIELD(scenario_check, messages), .max = 1000, .fallback = "2",
     .line = "messages per producer; 0: only nodes, without clients", .range = "0|4*1|3*-|3"},
    {IN_CHECK, "clients", KEY_COUNT, FIELD(scenario_check, clients), .min = 1, .words = "all", .fallback = "1",
     .line = "clients per group of producers or consumers", .range = "4*-|2"},
    {IN_CHECK, "kills", KEY_COUNT, FIELD(scenario_check, kills), .max = 100, .words = "any", .fallback = "any",
     .line = "processes of nodes that are killed, per schedule", .range = "-|2*0"},
    {IN_CHECK, "power-offs", KEY_COUNT, FIELD(scenario_check, power_offs), .max = 100, .words = "any",
     .fallback = "any", .line = "nodes that lose power, per schedule", .range = "-|2*0"},
    {IN_CHECK, "disk-errors", KEY_COUNT, FIELD(scenario_check, disk_errors), .max = 100, .words = "any",
     .range = "6*-|1|any",
     .line = "writes or fsyncs that fail, per schedule (default: 1 if the scenario has a 'disk-error', else 0)"},
    {IN_CHECK, "corruptions", KEY_COUNT, FIELD(scenario_check, corruptions), .max = 100, .words = "any",
     .range = "4*-|1|any",
     .line = "logs that are damaged while their node is down, per schedule; 'faults' does not count them (default: "
             "1 if the scenario has a 'corrupt', else 0)"},
    {IN_CHECK, "stops", KEY_COUNT, FIELD(scenario_check, stops), .max = 100, .words = "any", .fallback = "0",
     .line = "nodes that hand over their leadership, as before a graceful shutdown, per schedule", .range = "3*-|any"},
    {IN_CHECK, "disconnects", KEY_COUNT, FIELD(scenario_check, disconnects), .max = 100, .words = "any",
     .fallback = "any", .line = "connections that break, per schedule", .range = "-|0"},
    {IN_CHECK, "suspicions", KEY_COUNT, FIELD(scenario_check, suspicions), .max = 100, .words = "any",
     .fallback = "any", .line = "times that a node wrongly considers another one failed, per schedule",
     .range = "-|2*0"},
    {IN_CHECK, "restarts", KEY_COUNT, FIELD(scenario_check, restarts), .max = 100, .words = "any", .fallback = "any",
     .line = "nodes that start again after a fault, per schedule", .range = "3*-|0|1"},
    {IN_CHECK, "timeouts", KEY_COUNT, FIELD(scenario_check, timeouts), .max = 100, .words = "any", .fallback = "0",
     .line = "timeouts that expire while other actions are pending, per schedule", .range = "2*-|1|2"},
    {IN_CHECK, "faults", KEY_COUNT, FIELD(scenario_check, faults), .max = 100, .words = "unlimited|in rounds",
     .fallback = "in rounds", .line = "faults of all kinds per schedule; in rounds: first 1, then 2, and so on",
     .range = "6*-|2|3"},
    {IN_CHECK, "reorderings", KEY_COUNT, FIELD(scenario_check, reorderings), .max = 100, .words = "unlimited|in rounds",
     .fallback = "in rounds",
     .line = "actions out of their usual order per schedule; in rounds: first 0, then 1, and so on",
     .range = "2*-|3*0|1"},
    {IN_CHECK, "for", KEY_DURATION, FIELD(scenario_check, for_ns), .min = 1, .fallback = "60s",
     .line = "time for the rounds; a search with fixed bounds has no time limit",
     .not_drawn = "a drawn check ends after a number of states"},
    {IN_CHECK, "from", KEY_OWN, .fallback = "settled",
     .line = "start with all nodes connected and in sync; boot: with their first start; 12s: with a run after 12 s",
     .range = "8*-|boot"},
    {IN_CHECK, "properties", KEY_OWN, .fallback = "all", .line = "properties to check: all, or a list",
     .not_drawn = "a drawn check tests all of them"},
    {IN_CHECK, "ticks", KEY_COUNT, FIELD(scenario_check, ticks), .max = 100, .fallback = "0",
     .line = "heartbeats and checks by the failure detectors between nodes, per schedule", .range = "12*-|<3..6>"},
    {IN_CHECK, "reconnects", KEY_COUNT, FIELD(scenario_check, reconnects), .max = 100, .words = "any",
     .fallback = "any", .line = "times that nodes reconnect after a broken connection, per schedule",
     .range = "4*-|0|1"},
    {IN_CHECK, "reduced", KEY_BOOL, FIELD(scenario_check, reduced), .fallback = "true",
     .line = "after the last fault of a schedule, only actions of the same node or client change their order",
     .range = "8*-|false"},
    {IN_CHECK, "states", KEY_COUNT, FIELD(scenario_check, states_max), .min = 1, .words = "unlimited",
     .fallback = "unlimited", .line = "stop after this number of states", .range = "3*<5000..50000>|<50000..500000>"},
    {.name = NULL},
};
/* clang-format on */
