/* Defines the templates (themes) for the random scenarios of `crashq hunt --swarm`, and picks one. Some situations need
 * five or six settings at once, which independent random choices seldom give. So most scenarios have a theme: it
 * replaces the possible values (ranges) of a few keys, and begins the faults with its own repeated ones (storms). All
 * other keys keep the ranges of the table of keys. */
#include "commands/lab/search/swarm/generator.h"

/* Hundreds of elections over slow links and disks. Nodes return before the frames to them have arrived. */
static const struct theme_range elections[] = {
    {IN_SCENARIO, "model", "-|journal"},
    {IN_SCENARIO, "duration", "<15..29>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "producers", "1"},
    {IN_SCENARIO, "consumers", "0|2*1"},
    {IN_CLUSTER, "nodes", "8*3|4|2*5"},
    {IN_CLUSTER, "boot-time", "-"},
    {IN_DISK, "fsync", "3*exponential(<8..40>ms)|<10..50>ms"},
    {IN_NETWORK, "latency", "3*exponential(<15..60>ms)|exponential(<1..15>ms)"},
    {IN_DETECTOR, "timeout", "<300..600>ms"},
    {IN_QUEUE, "replication", "passive|2*quorum"},
    {IN_ELECTION, "on-disconnect", "-|uniform(<30..150>ms..300ms)"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "every", "exponential(<40..1200>ms)"},
    {IN_FAULT, "restart", "3*exponential(<2..30>ms)|exponential(<30..600>ms)"},
    {IN_FAULT, "for", "exponential(<100..1000>ms)"},
    {0},
};

/* Cuts that outlast the detectors, so that leaders are deposed while they work, and histories diverge. */
static const struct theme_range splits[] = {
    {IN_SCENARIO, "duration", "<8..25>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_CLUSTER, "nodes", "4*3|4|5*5"},
    {IN_SIZES, "operations", "2*-|<2..64>"},
    {IN_DETECTOR, "timeout", "<150..400>ms"},
    {IN_NETWORK, "latency", "exponential(<1..8>ms)"},
    {IN_QUEUE, "replication", "passive|quorum"},
    {IN_QUEUE, "replicas", "3*-|<2..3>"},
    {IN_FAULT, "every", "exponential(<400..3000>ms)"},
    {IN_FAULT, "for", "<600..2000>ms|exponential(<500..1500>ms)"},
    {IN_FAULT, "restart", "exponential(<20..1000>ms)"},
    {0},
};

/* Replicas that lead in turn without each other. Nodes without a replica vote, so one replica can be elected alone. No
 * restart hides a history that differs. */
static const struct theme_range rivals[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<6..16>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "faults", "3*1|2"},
    {IN_CLUSTER, "nodes", "4*3|4|5"},
    {IN_DETECTOR, "timeout", "<100..400>ms"},
    {IN_NETWORK, "latency", "-|exponential(<1..8>ms)"},
    {IN_QUEUE, "replication", "passive"},
    {IN_QUEUE, "replicas", "-|4*2|3"},
    {IN_QUEUE, "confirm-after", "-|one|primary"},
    {IN_ELECTION, "kind", "-|2*unclean"},
    {IN_ELECTION, "on-suspect", "uniform(<1..50>ms..<100..300>ms)"},
    {IN_ELECTION, "on-disconnect", "uniform(<1..50>ms..<100..300>ms)"},
    {0},
};

/* The in-sync set changes all the time, faster than the slowest node answers. */
static const struct theme_range flaps[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<4..12>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "consumers", "0|1"},
    {IN_CLUSTER, "nodes", "4*3|4|5"},
    {IN_DETECTOR, "timeout", "<200..600>ms"},
    {IN_NETWORK, "latency", "exponential(<1..40>ms)"},
    {IN_QUEUE, "replication", "5*passive|quorum"},
    {IN_QUEUE, "replicas", "-|2*2|3"},
    {IN_QUEUE, "fall-back-after", "3*-|<1..200>ms"},
    {IN_QUEUE, "ship", "2*-|{}"},
    {IN_ELECTION, "on-disconnect", "-|uniform(<1..50>ms..<100..300>ms)"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "for", "exponential(<100..1000>ms)"},
    {0},
};

/* Active replicas that answer differently, because some are full, slow or away. */
static const struct theme_range dissent[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..12>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_CLUSTER, "nodes", "2|4*3|4|2*5"},
    {IN_QUEUE, "replication", "active"},
    {IN_QUEUE, "confirm-after", "all|one|majority"},
    {IN_QUEUE, "max-length", "-|2*<1..30>"},
    {IN_QUEUE, "overflow", "-|4*reject"},
    {IN_PRODUCER, "messages", "<20..200>"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_CONSUMER, "prefetch", "<1..8>"},
    {IN_CONSUMER, "service", "exponential(<5..200>ms)"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..1000>ms)"},
    {0},
};

/* Full windows, and consumers that hold many messages: each fault interrupts some longer work. */
static const struct theme_range congestion[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<2..8>s"},
    {IN_CLUSTER, "sizes", "{}"},
    {IN_SIZES, "window", "<2..12>"},
    {IN_SIZES, "step-work", "<2..3>"},
    {IN_SIZES, "step-gap", "-|3*<1..10>ms"},
    {IN_NETWORK, "latency", "uniform(0s..<2..60>ms)"},
    {IN_QUEUE, "replication", "-|2*passive|6*quorum"},
    {IN_QUEUE, "unavailable", "4*-|reject|2*no-responders"},
    {IN_PRODUCER, "rate", "<40..400>/s"},
    {IN_PRODUCER, "messages", "<80..300>"},
    {IN_CONSUMER, "prefetch", "-|<10..60>"},
    {IN_CONSUMER, "service", "-|2*exponential(<3..60>ms)"},
    {IN_CONSUMER, "ack-every", "-|<3..20>"},
    {IN_FAULT, "every", "exponential(<150..1500>ms)"},
    {IN_FAULT, "restart", "exponential(<5..400>ms)"},
    {0},
};

/* Logs that are trimmed all the time around some old messages, and nodes that lose power meanwhile. */
static const struct theme_range recoveries[] = {
    {IN_SCENARIO, "duration", "<3..8>s"},
    {IN_SCENARIO, "queues", "1|2*2"},
    {IN_SCENARIO, "producers", "2"},
    {IN_SCENARIO, "consumers", "3*1|2"},
    {IN_CLUSTER, "nodes", "3*1|2|3*3"},
    {IN_CLUSTER, "boot-time", "-"},
    {IN_CLUSTER, "sizes", "{}"},
    {IN_SIZES, "log-slack", "<64..500>B"},
    {IN_DISK, "fsync", "exponential(<5..40>ms)|<10..50>ms"},
    {IN_NETWORK, "latency", "-|exponential(<1..5>ms)"},
    {IN_PRODUCER, "messages", "<200..600>"},
    {IN_PRODUCER, "messages", "<1..8>"},
    {IN_PRODUCER, "rate", "<40..200>/s"},
    {IN_PRODUCER, "every", "<5..25>ms"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_CONSUMER, "prefetch", "2*-|<1..8>"},
    {IN_CONSUMER, "ack-every", "-"},
    {IN_CONSUMER, "service", "-|exponential(<1..5>ms)"},
    {IN_CONSUMER, "service", "-|<500..3000>ms"},
    {IN_FAULT, "every", "exponential(<200..1500>ms)"},
    {IN_FAULT, "restart", "<1..30>ms"},
    {0},
};

/* Followers that return to long queues, whose copies take long enough for the next fault. */
static const struct theme_range copies[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<4..12>s"},
    {IN_SCENARIO, "queues", "3*1|2"},
    {IN_CLUSTER, "nodes", "2|6*3|5"},
    {IN_CLUSTER, "sizes", "{}"},
    {IN_SIZES, "operations", "<2..16>"},
    {IN_SIZES, "window", "<2..8>"},
    {IN_DETECTOR, "timeout", "<200..500>ms"},
    {IN_NETWORK, "latency", "uniform(0s..<5..50>ms)"},
    {IN_QUEUE, "replication", "passive|quorum"},
    {IN_QUEUE, "single-active-consumer", "3*-|true"},
    {IN_ELECTION, "kind", "2*-|unclean"},
    {IN_PRODUCER, "messages", "<20..150>"},
    {IN_CONSUMER, "reject", "-|{}"},
    {IN_CONSUMER, "service", "exponential(<30..500>ms)"},
    {IN_FAULT, "every", "exponential(<200..2000>ms)"},
    {IN_FAULT, "restart", "exponential(<50..800>ms)"},
    {0},
};

/* Clients on the followers of a queue, with both slow and fast consumers. The load outlasts the faults. */
static const struct theme_range relays[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<40..70>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "consumers", "1|2*2|3"},
    {IN_CLUSTER, "nodes", "4*3|5"},
    {IN_CLUSTER, "routing", "forward"},
    {IN_DISK, "fsync", "-|<1..10>ms"},
    {IN_DETECTOR, "timeout", "<150..400>ms"},
    {IN_NETWORK, "latency", "-|uniform(0s..<2..60>ms)"},
    {IN_QUEUE, "replication", "-|passive|6*quorum"},
    {IN_CONSUMER, "prefetch", "<1..30>"},
    {IN_CONSUMER, "prefetch", "2*1|<2..5>"},
    {IN_CONSUMER, "service", "exponential(<1..100>ms)"},
    {IN_CONSUMER, "service", "<200..2000>ms|2*<2..6>s"},
    {IN_FAULT, "for", "<500..1500>ms"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..1000>ms)"},
    {0},
};

/* Messages that enter more queues than one step serves. */
static const struct theme_range routes[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<2..6>s"},
    {IN_SCENARIO, "queues", "<3..8>"},
    {IN_SCENARIO, "exchanges", "1|<2..3>"},
    {IN_SCENARIO, "bindings", "<6..24>"},
    {IN_CLUSTER, "nodes", "1"},
    {IN_CLUSTER, "sizes", "{}"},
    {IN_SIZES, "step-work", "<2..3>"},
    {IN_DISK, "fsync", "exponential(<3..40>ms)"},
    {IN_EXCHANGE, "type", "-|2*fanout|2*topic"},
    {IN_PRODUCER, "messages", "<20..150>"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "every", "exponential(<200..1000>ms)"},
    {IN_FAULT, "restart", "<1..30>ms"},
    {0},
};

/* Messages that enter queues of all modes, with different leaders. */
static const struct theme_range spreads[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..12>s"},
    {IN_SCENARIO, "queues", "2|3*<3..5>"},
    {IN_SCENARIO, "exchanges", "6*1|2"},
    {IN_SCENARIO, "bindings", "<8..16>"},
    {IN_SCENARIO, "consumers", "<1..5>"},
    {IN_CLUSTER, "nodes", "2|6*3|4|5"},
    {IN_CLUSTER, "routing", "-|forward"},
    {IN_DETECTOR, "timeout", "<200..600>ms"},
    {IN_QUEUE, "replication", "-|passive|2*quorum"},
    {IN_QUEUE, "unavailable", "6*-|5*reject|drop|4*no-responders"},
    {IN_EXCHANGE, "type", "2*fanout|topic"},
    {IN_PRODUCER, "messages", "<20..150>"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "every", "exponential(<300..2500>ms)"},
    {IN_FAULT, "for", "<300..1500>ms"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..1000>ms)"},
    {0},
};

/* Nearly idle queues on slow disks. In a busy queue, the next message repairs a missing fsync or wake-up. */
static const struct theme_range trickles[] = {
    {IN_SCENARIO, "duration", "<10..29>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "producers", "1"},
    {IN_SCENARIO, "consumers", "0|1"},
    {IN_CLUSTER, "nodes", "1|2*2|6*3"},
    {IN_CLUSTER, "boot-time", "-"},
    {IN_DISK, "fsync", "<20..80>ms|exponential(<20..80>ms)"},
    {IN_NETWORK, "latency", "-|<1..10>ms"},
    {IN_PRODUCER, "rate", "<1..3>/s"},
    {IN_PRODUCER, "every", "<300..2000>ms"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "every", "exponential(<150..1500>ms)"},
    {IN_FAULT, "restart", "<1..10>ms"},
    {0},
};

/* Messages that die for all reasons, and travel between queues with different leaders. */
static const struct theme_range deaths[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..15>s"},
    {IN_SCENARIO, "queues", "3*2|3"},
    {IN_SCENARIO, "consumers", "0|2*1|2*2"},
    {IN_CLUSTER, "nodes", "1|2|4*3"},
    {IN_DETECTOR, "timeout", "<200..600>ms"},
    {IN_QUEUE, "replication", "-|passive|2*quorum"},
    {IN_QUEUE, "ttl", "-|2*<20..2000>ms"},
    {IN_QUEUE, "max-length", "2*-|<1..30>"},
    {IN_QUEUE, "overflow", "2*-|reject|2*reject-dead-letter"},
    {IN_QUEUE, "dead-letter", "{}"},
    {IN_QUEUE, "dead-letter", "-|{}"},
    {IN_PRODUCER, "messages", "<10..150>"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_CONSUMER, "prefetch", "<1..8>"},
    {IN_CONSUMER, "service", "exponential(<5..500>ms)"},
    {IN_CONSUMER, "reject", "-|2*{}"},
    {IN_REJECT, "requeue", "-|false"},
    {IN_FAULT, "every", "exponential(<300..2500>ms)"},
    {IN_FAULT, "for", "<300..1500>ms"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..1000>ms)"},
    {0},
};

/* Leaders are deposed without a restart, and return while their publishes and dead letters have no answer. The other
 * ranges come from `deaths`. */
static const struct theme_range comebacks[] = {
    {IN_SCENARIO, "faults", "2*0|1"},
    {IN_CLUSTER, "nodes", "3"},
    {IN_CLUSTER, "routing", "-|forward"},
    {IN_NETWORK, "latency", "exponential(<2..20>ms)"},
    {IN_QUEUE, "replication", "passive|4*quorum"},
    {IN_QUEUE, "unavailable", "2*-|reject|2*no-responders"},
    {IN_DEAD_LETTER, "strategy", "-|4*at-least-once"},
    {IN_PRODUCER, "messages", "<100..300>"},
    {IN_FAULT, "every", "exponential(<300..1200>ms)"},
    {0},
};

/* A backlog, for which priorities, a single active consumer, timeouts and alarms decide who comes next. */
static const struct theme_range precedence[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..15>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "producers", "2|3"},
    {IN_SCENARIO, "consumers", "2|3"},
    {IN_CLUSTER, "nodes", "1|4*3"},
    {IN_CLUSTER, "memory", "3*-|<2..20>KiB"},
    {IN_DETECTOR, "timeout", "<200..600>ms"},
    {IN_QUEUE, "replication", "-|passive|3*quorum"},
    {IN_QUEUE, "priorities", "-|<2..10>|fair"},
    {IN_QUEUE, "single-active-consumer", "-|true"},
    {IN_QUEUE, "consumer-timeout", "2*-|<300..3000>ms"},
    {IN_PRODUCER, "messages", "<20..100>"},
    {IN_CONSUMER, "prefetch", "<1..5>"},
    {IN_CONSUMER, "service", "exponential(<20..400>ms)"},
    {IN_CONSUMER, "priority", "3*-|<1..3>"},
    {IN_FAULT, "every", "exponential(<500..4000>ms)"},
    {IN_FAULT, "for", "<300..1500>ms"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..1000>ms)"},
    {0},
};

/* Deadlines of all kinds, at nodes whose clocks differ and who take over from each other. */
static const struct theme_range deadlines[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..15>s"},
    {IN_SCENARIO, "queues", "2*1|2"},
    {IN_SCENARIO, "consumers", "0|2*1|2"},
    {IN_CLUSTER, "nodes", "1|2|4*3"},
    {IN_QUEUE, "replication", "-|active|3*passive|3*quorum"},
    {IN_QUEUE, "ttl", "-|3*<50..4000>ms"},
    {IN_QUEUE, "consumer-timeout", "-|<100..3000>ms"},
    {IN_PRODUCER, "messages", "<10..100>"},
    {IN_CONSUMER, "prefetch", "<1..5>"},
    {IN_CONSUMER, "service", "exponential(<50..1000>ms)"},
    {IN_FAULT, "every", "exponential(<500..4000>ms)"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..1000>ms)"},
    {0},
};

/* Busy nodes stop in good order, while they have messages and acknowledgements that are not on their disks. */
static const struct theme_range maintenance[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<2..6>s"},
    {IN_SCENARIO, "queues", "1|2"},
    {IN_SCENARIO, "exchanges", "0"},
    {IN_SCENARIO, "faults", "2*0|1"},
    {IN_CLUSTER, "nodes", "1|2|4*3"},
    {IN_CLUSTER, "fencing", "-|true"},
    {IN_CLUSTER, "verify", "true"},
    {IN_NETWORK, "latency", "exponential(<1..10>ms)"},
    {IN_DISK, "fsync", "-|exponential(<1..10>ms)"},
    {IN_QUEUE, "replication", "2*-|3*passive|quorum"},
    {IN_QUEUE, "confirm-after", "-"},
    {IN_QUEUE, "fsync", "-|{}|2*never"},
    {IN_QUEUE, "ack-buffer", "-|3*{}"},
    {IN_PRODUCER, "rate", "<50..300>/s"},
    {IN_PRODUCER, "every", "<3..20>ms"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "every", "exponential(<300..1500>ms)"},
    {IN_FAULT, "restart", "exponential(<10..500>ms)"},
    {0},
};

/* A minority leaves for good, and the load goes on for long enough to show a client that hangs. */
static const struct theme_range farewells[] = {
    {IN_SCENARIO, "duration", "<40..80>s"},
    {IN_SCENARIO, "faults", "0|1"},
    {IN_DRAIN, "heal", "none"},
    {IN_CLUSTER, "nodes", "3*3|4|5"},
    {IN_QUEUE, "replication", "active|4*passive|3*quorum"},
    {IN_DISK, "fsync", "-|<1..10>ms"},
    {IN_NETWORK, "latency", "-|<1..10>ms"},
    {0},
};

/* A round trip outlasts the first wait for an election. */
static const struct theme_range long_distances[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "faults", "0"},
    {IN_CLUSTER, "nodes", "3*3|4"},
    {IN_CLUSTER, "fencing", "-"},
    {IN_DETECTOR, "timeout", "<2000..3000>ms"},
    {IN_NETWORK, "latency", "<150..240>ms"},
    {IN_QUEUE, "replication", "passive"},
    {IN_QUEUE, "election", "3*-|{}"},
    {0},
};

/* Without faults a queue promises most: order, and no loss even with automatic acknowledgements. */
static const struct theme_range fair_weather[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "faults", "0"},
    {IN_SCENARIO, "consumers", "2*1|<2..3>"},
    {IN_DRAIN, "heal", "-"},
    {IN_CLUSTER, "nodes", "2*1|2*3|<2..5>"},
    {IN_CLUSTER, "client-detector", "-"},
    {IN_QUEUE, "durable", "3*-|false"},
    {IN_PRODUCER, "persistent", "3*-|false"},
    {IN_CONSUMER, "ack", "2*-|auto"},
    {0},
};

/* With five nodes and no repairs, a leader can be left with a single follower (partial_cut_generate()). */
static const struct theme_range partial_cuts[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "faults", "3*0|1"},
    {IN_SCENARIO, "queues", "1"},
    {IN_CLUSTER, "nodes", "5"},
    {IN_DETECTOR, "timeout", "<200..600>ms"},
    {IN_RETRY, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_QUEUE, "replication", "passive|2*quorum"},
    {IN_QUEUE, "replicas", "-"},
    {0},
};

/* A plain and nearly idle cluster behind a lasting cut. A run is cheap, and long enough to show a queue that waits for
 * a leader for ever. */
static const struct theme_range lasting_cuts[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<60..100>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "exchanges", "0"},
    {IN_SCENARIO, "faults", "0"},
    {IN_SCENARIO, "producers", "1"},
    {IN_SCENARIO, "consumers", "2*0|1"},
    {IN_CLUSTER, "nodes", "2*3|4|2*5"},
    {IN_CLUSTER, "fencing", "-|3*true"},
    {IN_CLUSTER, "controllers", "2*-|1|2*3"},
    {IN_CLUSTER, "detector", "{}"},
    {IN_CLUSTER, "*", "-"},
    {IN_DETECTOR, "kind", "-|3*freshness"},
    {IN_DETECTOR, "alpha", "<500..2000>ms"},
    {IN_DETECTOR, "*", "-"},
    {IN_NETWORK, "*", "-"},
    {IN_QUEUE, "replication", "4*passive|quorum"},
    {IN_QUEUE, "replicas", "3*-|3"},
    {IN_QUEUE, "min-in-sync", "2*-|2"},
    {IN_QUEUE, "election", "2*-|{}"},
    {IN_QUEUE, "*", "-"},
    {IN_PRODUCER, "rate", "<1..2>/s"},
    {IN_PRODUCER, "every", "<500..2000>ms"},
    {IN_FAULT, "restart", "exponential(<300..3000>ms)"},
    {0},
};

#define DEPENDENCY_STORM "2*kill|pause|slow-cpu|-", "dependency <dependency>"
#define LEADER_STORM "2*kill|power-off|stop|disconnect", "2*leader of <queue>|random"

/* Two groups of a log publish their results to one queue, whose consumer must not take them for duplicates. The other
 * ranges come from `plain_log`. */
static const struct theme_range merging_groups[] = {
    {IN_SCENARIO, "duration", "<3..6>s"},
    {IN_SCENARIO, "queues", "2"},
    {IN_SCENARIO, "consumers", "3"},
    {IN_QUEUE, "replication", "2*-|passive"},
    {IN_PRODUCER, "queue", "<first-queue>"},
    {IN_PRODUCER, "messages", "<20..80>"},
    {IN_CONSUMER, "queue", "<first-queue>"},
    {IN_CONSUMER, "queue", "<first-queue>"},
    {IN_CONSUMER, "queue", "<second-queue>"},
    {IN_CONSUMER, "group", "a"},
    {IN_CONSUMER, "group", "b"},
    {IN_CONSUMER, "publish-to", "<second-queue>"},
    {IN_CONSUMER, "publish-to", "<second-queue>"},
    {IN_CONSUMER, "publish-to", "-"},
    {IN_CONSUMER, "dedupe", "-|3*{}"},
    {0},
};

/* A single stage gets a copy of each job from every replica, and has only its own window to recognise them. The other
 * ranges come from `contested_claims`. */
static const struct theme_range lone_stages[] = {
    {IN_SCENARIO, "queues", "2"},
    {IN_SCENARIO, "consumers", "2"},
    {IN_CLUSTER, "nodes", "2|3"},
    {IN_QUEUE, "replication", "active"},
    {IN_QUEUE, "replication", "-"},
    {IN_CONSUMER, "count", "1"},
    {IN_CONSUMER, "publish-to", "<next-queue>"},
    {IN_CONSUMER, "publish-to", "-"},
    {IN_REJECT, "requeue", "-|2*false"},
    {IN_DEDUPE, "shared", "-"},
    {IN_DEDUPE, "latency", "-"},
    {IN_DEDUPE, "claim-timeout", "-"},
    {0},
};

static const struct theme themes[] = {
    {.weight = 14},
    {6, elections,
     .storms = {{"3*power-off|kill", "2*leader of <queue>|random"}, {"3*disconnect|power-off", "random"}}},
    {3, splits,
     .storms = {{"cut",
                 "2*leader of <queue> <-> all|2*leader of <queue> -> all|all -> leader of <queue>|random <-> all"},
                {"2*cut|partition|2*kill|power-off|-", NULL}}},
    {2, congestion,
     .storms = {{"kill|stop|2*disconnect", "2*leader of <queue>|random"},
                {"disconnect|kill|-", "consumer <consumer> 1"}}},
    {4, recoveries,
     .storms = {{"power-off", "2*all|random|followers of <queue>"}, {"kill|-", "all|random|followers of <queue>"}}},
    {3, splits, .storms = {{"partition", NULL}, {"kill|power-off|disconnect|2*-", NULL}}},
    {3, copies,
     .storms = {{"2*kill|power-off", "1 random followers of <queue>|random"},
                {"kill|power-off|isolate|disconnect|chase", NULL}}},
    {2, relays, .storms = {{"cut", "leader of <queue> <-> random"}, {"kill|stop|disconnect|2*-", NULL}}},
    {2, relays,
     .storms = {{"2*kill|disconnect", "consumer <consumer>"}, {"kill|stop|disconnect|2*-", "leader of <queue>"}}},
    {2, routes, .storms = {{"3*power-off|kill|disconnect", "all"}}},
    {11, spreads, .storms = {{"2*kill|power-off|stop|disconnect", "random"}, {"cut|partition|pause|3*-", NULL}}},
    {2, trickles,
     .storms = {{"kill", "followers of <queue>|random"}, {"power-off", "followers of <queue>|random|all"}}},
    {4, deaths, .storms = {{"2*kill|2*power-off|disconnect|-", "random"}, {"cut|partition|pause|4*-", NULL}}},
    {3, comebacks, .storms = {{"disconnect", "leader of <queue>"}, {"cut|2*-", "leader of <queue> <-> all"}},
     .common = deaths},
    {3, precedence,
     .storms = {{"2*kill|stop|disconnect|-", "leader of <queue>|random"}, {"cut|kill|stall|alarm|3*-", NULL}}},
    {2, deadlines,
     .storms = {{"clock-jump|clock-drift", NULL}, {"kill|stop|clock-jump|clock-drift", "leader of <queue>"}}},
    {3, maintenance, .storms = {{"stop", "2*random|leader of <queue>"}, {"power-off|2*-", "random"}}},
    {4, rivals, .storms = {{"rotation", NULL}}},
    {5, flaps, .storms = {{"flapping", NULL}, {"2*chase|flapping", NULL}}},
    {6, dissent, .storms = {{"rotation|kill|power-off|disconnect", "random"}, {"flapping|2*-", NULL}}},
    {4, kafka_fences,
     .storms = {{"2*kill|2*power-off|stop|disconnect", "leader of <queue>|random"}, {"cut|isolate|rotation|-", NULL}}},
    {2, kafka_fences, .storms = {{"isolate|pause|cut|flapping", NULL}}},
    {7, kafka_groups,
     .storms = {{"2*kill|3*stop|2*pause|stall|disconnect|isolate", "3*consumer <member>|consumer <consumer>"},
                {"3*unrest|2*kill|stop|isolate|pause|2*-", "leader of <group>"}},
     .common = plain_log},
    {2, kafka_groups, .storms = {{"2*kill|stop|isolate|pause|disconnect", "leader of <queue>"}, {"unrest", NULL}},
     .common = plain_log},
    {4, kafka_retention,
     .storms = {{"3*kill|2*stop|isolate", "3*leader of <queue>|random"},
                {"kill|pause|stall|2*-", "consumer <consumer>"}},
     .common = plain_log},
    {2, kafka_truncations, .storms = {{"rotation", NULL}, {"2*pause|isolate|kill|-", "consumer <consumer>"}},
     .common = plain_log},
    {2, kafka_truncations,
     .storms = {{"power-off", "all|leader of <queue>|replicas of <queue>"},
                {"2*pause|isolate|kill|-", "consumer <consumer>"}},
     .common = plain_log},
    {3, kafka_logs,
     .storms = {{"2*kill|power-off|stop|isolate", "leader of <queue>|random"}, {"kill|rotation|partition|2*-", NULL}}},
    {4, kafka_sessions, .storms = {{"2*stop|kill|power-off|pause|isolate|2*-", "leader of <queue>|random"}}},
    {2, kafka_failovers, .storms = {{"kill", "2 random|3 random|leader of <queue>"}, {"kill", "random"}}},
    {1, kafka_failovers, .storms = {{"pause", "leader of <queue>|random"}, {"stop", "leader of <queue>|random"}}},
    {1, kafka_failovers, .storms = {{"power-off|isolate|pause|cut", NULL}}},
    {3, kafka_shortages,
     .storms = {{"isolate|stop|kill", "followers of <queue>|random"}, {"power-off", "leader of <queue>|random"}}},
    {2, brief_shortages, .storms = {{"disconnect", "followers of <queue>"}, {"disconnect|-", "producer <producer>"}},
     .common = kafka_shortages},
    {1, kafka_absences, .storms = {{"cut", "leader of <queue> <-> random"}}},
    {1, kafka_absences, .storms = {{"kill|power-off", "random"}}},
    {.weight = 2, .ranges = farewells},
    {.weight = 1, .ranges = fair_weather},
    {4, pipelines,
     .storms = {{"3*kill|pause|disconnect|isolate", "consumer <consumer>|consumer <consumer> 1"},
                {"kill|power-off|stop|-", "leader of <queue>|random"}}},
    {2, pipelines, .storms = {{"3*kill|stop|pause", "consumer <consumer>"}, {"kill|isolate|-", "leader of <queue>"}},
     .common = kafka_logs},
    {.weight = 2, .ranges = partial_cuts, .common = farewells},
    {7, contested_claims,
     .storms = {{"3*disconnect|2*kill|pause|stall", "3*consumer <member>|consumer <consumer>"},
                {"kill|disconnect|2*-", "consumer <member>|leader of <queue>"}}},
    {2, log_claims, .storms = {{"kill|pause|stall", "consumer <member>"}, {"kill|isolate|-", "consumer <member>"}},
     .common = contested_claims},
    {5, backpressure,
     .storms = {{"2*kill|disconnect|-", "consumer <member>"}, {"kill|pause|isolate|disconnect|-", "random"}},
     .common = pipelines},
    {2, full_queues, .storms = {{"2*kill|stop|disconnect|isolate", "2*1 random followers of <queue>|random"}}},
    {3, failing_jobs, .storms = {{DEPENDENCY_STORM}, {"kill|stall|pause|disconnect|-", "consumer <member>"}}},
    {3, failing_jobs, .storms = {{LEADER_STORM}, {DEPENDENCY_STORM}}, .common = deaths},
    {2, failing_jobs, .storms = {{LEADER_STORM}}, .common = precedence},
    {1, failing_jobs, .storms = {{"cut", "leader of <queue> <-> all"}}, .common = splits},
    {3, failing_jobs, .storms = {{LEADER_STORM}, {"clock-drift|cut|2*-", NULL}}, .common = spreads},
    {2, failing_jobs, .storms = {{DEPENDENCY_STORM}, {"kill|-", "consumer <member>"}}, .common = contested_claims},
    {1, failing_jobs, .storms = {{DEPENDENCY_STORM}, {"kill|-", "consumer <member>"}}, .common = pipelines},
    {2, failing_jobs, .storms = {{DEPENDENCY_STORM}, {"kill|stop|-", "consumer <member>"}}, .common = plain_log},
    {1, merging_groups, .storms = {{"kill|pause|-", "consumer <member>"}}, .common = plain_log},
    {2, lone_stages, .storms = {{"3*disconnect|kill", "consumer <consumer>"}}, .common = contested_claims},
    {5, lasting_cuts, .storms = {{"bursts", NULL}}},
    {.weight = 2, .ranges = long_distances, .common = farewells},
    {0},
};

/* Relatives keep the theme, because another one would change most settings. */
const struct theme *theme_generate(const struct generator *generator)
{
    struct stream rng;
    stream_seed(&rng, generator->recipe->seeds[0], DRAW_PICK, path_below(0, "theme", generator->attempt));
    const struct theme *all = generator->check ? check_themes : themes, *chosen = all;
    for (uint32_t i = 0, sum = 0; all[i].weight > 0; i++) {
        sum += all[i].weight;
        if (rng_below(&rng, sum) < all[i].weight)
            chosen = &all[i];
    }
    return chosen;
}

/* If a key has several rows, the first group of clients gets the first row, the second group the second, and so on. */
static const char *range_find(const struct generator *generator, const struct theme_range *rows, const struct key *key)
{
    const char *range = NULL;
    uint32_t found = 0;
    for (const struct theme_range *row = rows; row != NULL && row->key != NULL; row++)
        if (row->place == key->place &&
            (g_str_equal(row->key, key->name) ? found++ <= generator->entry : found == 0 && g_str_equal(row->key, "*")))
            range = row->range;
    return range;
}

char *theme_range(const struct generator *generator, const struct key *key)
{
    const char *range = range_find(generator, generator->theme->ranges, key);
    if (range == NULL)
        range = range_find(generator, generator->theme->common, key);
    return g_strdup(range == NULL && generator->check ? range_find(generator, check_ranges, key) : range);
}
