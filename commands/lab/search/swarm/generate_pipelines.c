/* The swarm's themes for pipelines, shared deduplication stores and full queues. Consumer k reads queue k, and
 * publishes to the next one. */
#include "commands/lab/search/swarm/generator.h"

const struct theme_range pipelines[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..10>s"},
    {IN_SCENARIO, "queues", "2|3"},
    {IN_SCENARIO, "producers", "3*1|2"},
    {IN_SCENARIO, "consumers", "2|3"},
    {IN_PRODUCER, "messages", "<20..200>"},
    {IN_CONSUMER, "count", "-|<2..3>"},
    {IN_CONSUMER, "ack", "6*-|2*first|auto"},
    {IN_CONSUMER, "publish-to", "<next-queue>"},
    {IN_CONSUMER, "publish-to", "-|<next-queue>"},
    {IN_CONSUMER, "publish-to", "-"},
    {IN_CONSUMER, "publisher", "4*-|{confirms: false}|{deadline: <50..900>ms}|{idempotent: auto}|{size: <1..8000>B}"},
    {IN_CONSUMER, "dedupe", "-|{}"},
    {IN_DEDUPE, "shared", "-|3*true"},
    {0},
};

/* Workers that get the same job at once: from several replicas, after a timeout, or while a job outlives its
 * connection. Claims are about as long as jobs, and some stores are small enough to evict them. */
const struct theme_range contested_claims[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<3..8>s"},
    {IN_SCENARIO, "queues", "1|2"},
    {IN_SCENARIO, "exchanges", "0"},
    {IN_SCENARIO, "producers", "1"},
    {IN_SCENARIO, "consumers", "1|2*2|3"},
    {IN_SCENARIO, "faults", "3*0|1"},
    {IN_CLUSTER, "nodes", "2*1|2|2*3"},
    {IN_QUEUE, "replication", "2*-|3*active|passive|quorum"},
    {IN_QUEUE, "consumer-timeout", "-|<50..600>ms"},
    {IN_QUEUE, "on-timeout", "-|2*redeliver"},
    {IN_QUEUE, "delivery-limit", "-|<2..6>"},
    {IN_PRODUCER, "messages", "<30..120>"},
    {IN_PRODUCER, "rate", "<10..40>/s"},
    {IN_PRODUCER, "every", "<25..100>ms"},
    {IN_CONSUMER, "count", "<2..4>"},
    {IN_CONSUMER, "prefetch", "1|<2..6>"},
    {IN_CONSUMER, "service", "exponential(<20..300>ms)"},
    {IN_CONSUMER, "ack", "8*-|first|auto"},
    {IN_CONSUMER, "ack-every", "-"},
    {IN_CONSUMER, "publish-to", "-|<next-queue>"},
    {IN_CONSUMER, "publish-to", "-"},
    {IN_CONSUMER, "dedupe", "{}"},
    {IN_CONSUMER, "reject", "-|2*{}"},
    {IN_REJECT, "probability", "<10..50>%"},
    {IN_RECONNECT, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_DEDUPE, "shared", "true"},
    {IN_DEDUPE, "shared", "-|3*true"},
    {IN_DEDUPE, "window", "2*-|<1..12>"},
    {IN_DEDUPE, "latency", "-|2*exponential(<2..80>ms)"},
    {IN_DEDUPE, "claim-timeout", "<20..300>ms|<300..2000>ms"},
    {IN_FAULT, "every", "exponential(<150..1000>ms)"},
    {IN_FAULT, "for", "<100..1500>ms"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..500>ms)"},
    {0},
};

/* In a log, two members get the same job only in a rebalance, so a claim must outlast a session. The other ranges are
 * the same as in `contested_claims`. */
const struct theme_range log_claims[] = {
    {IN_CLUSTER, "partition-handling", "-"},           {IN_QUEUE, "kind", "log"},
    {IN_QUEUE, "replication", "2*-|passive"},          {IN_CONSUMER, "ack", "8*-|auto"},
    {IN_CONSUMER, "session-timeout", "<400..900>ms"},  {IN_CONSUMER, "heartbeat-interval", "<50..150>ms"},
    {IN_CONSUMER, "poll-timeout", "-|<300..1500>ms"},  {IN_DEDUPE, "claim-timeout", "<100..1000>ms|2*<1..4>s"},
    {IN_FAULT, "every", "exponential(<600..2000>ms)"}, {0},
};

/* Stages whose results are rejected, expire or wait for long, because the next queue is full, slow or away. The other
 * ranges come from `pipelines`. */
const struct theme_range backpressure[] = {
    {IN_SCENARIO, "faults", "2*0|1"},
    {IN_DISK, "fsync", "-|2*exponential(<5..60>ms)"},
    {IN_QUEUE, "max-length", "3*-|<5..30>"},
    {IN_QUEUE, "max-length", "-|3*<1..5>"},
    {IN_QUEUE, "overflow", "-|6*reject"},
    {IN_QUEUE, "unavailable", "2*-|reject"},
    {IN_PRODUCER, "messages", "<20..80>"},
    {IN_PRODUCER, "rate", "<10..40>/s"},
    {IN_PRODUCER, "every", "<25..100>ms"},
    {IN_CONSUMER, "prefetch", "<1..5>"},
    {IN_CONSUMER, "service", "exponential(<1..30>ms)"},
    {IN_CONSUMER, "service", "exponential(<20..200>ms)"},
    {IN_CONSUMER, "publisher",
     "2*-|{confirms: false}|3*{deadline: <10..300>ms}|{mandatory: true}|{confirms: false, batch: {linger: <1..80>ms}}"},
    {IN_RECONNECT, "backoff", "<5..20>ms..<50..200>ms"},
    {IN_FAULT, "every", "exponential(<200..1500>ms)"},
    {IN_FAULT, "for", "<100..1500>ms"},
    {IN_FAULT, "restart", "<1..20>ms|exponential(<20..1000>ms)"},
    {0},
};

/* Nodes return to a queue that stays full. The load outlasts the faults, and shows a node that ignores the limit. */
const struct theme_range full_queues[] = {
    {IN_SCENARIO, "model", "-"},
    {IN_SCENARIO, "duration", "<40..60>s"},
    {IN_SCENARIO, "queues", "1"},
    {IN_SCENARIO, "exchanges", "0"},
    {IN_SCENARIO, "producers", "2|3"},
    {IN_SCENARIO, "consumers", "2*0|1"},
    {IN_SCENARIO, "faults", "3*0|1"},
    {IN_CLUSTER, "nodes", "3"},
    {IN_CLUSTER, "routing", "-|3*forward"},
    {IN_DISK, "fsync", "-|<1..10>ms"},
    {IN_DETECTOR, "timeout", "<150..400>ms"},
    {IN_NETWORK, "latency", "-|<1..10>ms"},
    {IN_QUEUE, "replication", "passive|4*quorum"},
    {IN_QUEUE, "max-length", "<1..10>"},
    {IN_QUEUE, "overflow", "reject"},
    {IN_QUEUE, "ttl", "-"},
    {IN_PRODUCER, "connect", "<node>|3*only <node>"},
    {IN_PRODUCER, "rate", "<2..5>/s"},
    {IN_PRODUCER, "every", "<200..500>ms"},
    {IN_CONSUMER, "prefetch", "<1..3>"},
    {IN_CONSUMER, "service", "<3..20>s"},
    {IN_FAULT, "every", "exponential(<1000..4000>ms)"},
    {IN_FAULT, "for", "<500..1500>ms"},
    {IN_FAULT, "restart", "exponential(<20..1000>ms)"},
    {0},
};
