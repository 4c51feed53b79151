/* See key_examples.h. A nested key's example includes its parent's example if it may need the keys in it. Most values
 * are derived from the key's type and default, and the table lists the exceptions. */
#include "sim/scenario/suggestions/key_examples.h"

#include <string.h>

#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define NODE "node|broker|server|connect-to"
#define NOT_WRITTEN ""
#define SECOND_QUEUE PASTE("under queues", "other: {replication: quorum}")
#define BINDINGS "[{exchange: events, queue: orders}, {exchange: events, queue: other}]"
#define TO_EXCHANGE PASTE("in a producer, instead of 'queue'", "exchange: events")
#define BOUND PASTE("at the top level", "bindings: " BINDINGS) SECOND_QUEUE
#define THREE_ZONES PASTE("under cluster", "zones: [a, b, c]")
#define PASSIVE PASTE("in a queue", "replication: passive")
#define TWO_SITES PASTE("under cluster", "zones: [east, west]") PASSIVE
#define STANDBY PASTE("under cluster", "standby: {zone: west}") TWO_SITES
#define QUORUM PASTE("in a queue", "replication: quorum")
#define KILL ", kill: n1, restart: 5s"

static const struct example {
    enum key_place place;
    const char *key;
    /* YAML: the value, and then further keys of the same mapping. The value ~ removes a key. NULL: as without a row */
    const char *value;
    const char *other_names;
    const char *needs;         /* lines in other places */
    const char *exchange_type; /* replaces the fanout in the lines of its parent */
} examples[] = {
    {IN_SCENARIO, "schema", .value = NOT_WRITTEN},
    {IN_SCENARIO, "generated", .value = NOT_WRITTEN},
    {IN_SCENARIO, "model-settings", .value = NOT_WRITTEN},
    {IN_SCENARIO, "name", .value = "my shop"},
    {IN_SCENARIO, "description", .value = "Do orders survive a crash"},
    {IN_SCENARIO, "profile", .value = "kafka"},
    {IN_SCENARIO, "horizon", .value = "1y, faults: [{failures: {mtbf: 30d, mttr: 1h}}]"},
    {IN_SCENARIO, "model", .value = "broker"},
    {IN_SCENARIO, "scale", "2", .needs = PASTE("in a consumer", "count: 100")},
    {IN_SCENARIO, "drain", .value = "{for: 2m}"},
    {IN_SCENARIO, "measures", .value = "{deadline: 1s}"},
    {IN_SCENARIO, "cluster", .value = "{nodes: 3}"},
    {IN_SCENARIO, "network", .value = "{latency: 1ms}"},
    {IN_SCENARIO, "queues", "{orders: {replication: quorum}}", .other_names = "topics|streams"},
    {IN_SCENARIO, "exchanges", "{events: {type: fanout}}", .needs = BOUND TO_EXCHANGE},
    {IN_SCENARIO, "bindings", BINDINGS, .needs = PASTE_EXCHANGE SECOND_QUEUE TO_EXCHANGE},
    {IN_SCENARIO, "dependencies", "{db: {service: 5ms, concurrency: 10}}",
     .needs = PASTE("in a consumer", "calls: db")},
    {IN_SCENARIO, "producers", "{web: {queue: orders, rate: 50/s}}", .other_names = "publishers"},
    {IN_SCENARIO, "consumers", "{worker: {queue: orders, service: 20ms}}", .other_names = "subscribers|workers"},
    {IN_SCENARIO, "faults", "[{at: 10s" KILL "}]", .other_names = "events|failures|incidents"},
    {IN_SCENARIO, "expect", "{lost: 0}", .other_names = "assert|assertions|expectations|slo"},
    {IN_SCENARIO, "check", .value = "{messages: 2}"},
    {IN_SCENARIO, "broker", .value = "{name: nats}"},
    {IN_SCENARIO, "variants", "{five: {cluster.nodes: 5}}", .other_names = "compare|scenarios|cases|alternatives"},
    {IN_SCENARIO, "vary", "{consumers.worker.count: [2, 4, 8]}", .other_names = "sweep|sweeps|matrix|grid|parameters"},
    {IN_SCENARIO, "keep", .value = "[queues.orders.replicas]"},
    {IN_SCENARIO, "fault-sets", .value = "{crash: [{at: 10s" KILL "}]}"},
    {IN_FIGURES, "title", .value = "Orders after a crash"},
    {IN_FIGURES, "x-label", .value = "Workers"},
    {IN_FIGURES, "y-label", .value = "Losses"},
    {IN_FIGURES, "labels", .value = "{lost: Losses}"},
    {IN_BROKER, "dir", .value = "brokers/nats"},
    {IN_BROKER, "config", .value = "['max_payload: 2MB']"},
    {IN_BROKER, "fault-length", .value = "1m"},
    {IN_BROKER, "workload", .value = "keys"},
    {IN_BROKER, "known", .value = "{purge: [{symptom: lost, log: purge}]}"},
    {IN_PROGRAM, "message-id", .value = "order.number"},
    {IN_PROGRAM, "may-lose", .value = "[metrics]"},
    {IN_PROGRAM, "ledger", .value = "{want: 'sent (.+)', done: 'finished (.+)'}"},
    {IN_PROGRAM, "accept", .value = "[duplicates]"},
    {IN_PROGRAM, "roles", .value = "{mailer: {command: python3 mailer.py}}"},

    {IN_CLUSTER, "nodes", "3", .other_names = "size|servers"},
    {IN_CLUSTER, "zones", "[a, b, c]", .other_names = "multi-az|broker-rack|" ZONE_NAMES},
    {IN_CLUSTER, "standby", "{zone: west, delay: 2s}",
     "disaster-recovery|dr|mirrormaker|mirror-maker|geo-replication|cluster-linking|warm-standby|standby-site",
     .needs = TWO_SITES},
    {IN_STANDBY, "zone", .value = "west"},
    {IN_STANDBY, "delay", "5s", .other_names = "lag|replication-lag"},
    {IN_STANDBY, "offsets", "60s", "sync-group-offsets-interval-seconds|offset-sync",
     .needs = PASTE("in a queue", "kind: log")},
    {IN_STANDBY, "promote-after", "30s", .other_names = "auto-failover|failover-after"},
    {IN_CLUSTER, "detector", "{timeout: 1s, misses: 2}",
     .other_names = "heartbeat|heartbeats|heartbeat-interval|failure-detector"},
    {IN_CLUSTER, "client-detector", .value = "{timeout: 5s}"},
    {IN_CLUSTER, "disk", .value = "{fsync: 2ms}"},
    {IN_CLUSTER, "balancer", "{interval: 2s}", .needs = PASTE("in a producer", "connect: balancer")},
    {IN_CLUSTER, "memory", "2GiB", .other_names = "vm-memory-high-watermark"},
    {IN_CLUSTER, "disk-free-limit", .value = "50MB, disk: {capacity: 10GB}"},
    {IN_CLUSTER, "controllers", .value = "3, fencing: true"},
    {IN_CLUSTER, "partition-handling", .other_names = "cluster-partition-handling"},
    {IN_CLUSTER, "placement", .value = "n2"},
    {IN_SIZES, "step-gap", .value = "1ms"},
    {IN_DETECTOR, "kind", .other_names = "type|algorithm"},
    {IN_CLIENT_DETECTOR, "kind", .other_names = "type|algorithm"},
    {IN_NETWORK, "latency", .value = "uniform(3ms..7ms)"},
    {IN_NETWORK, "between-zones", "15ms",
     "cross-zone|cross-az|cross-region|inter-zone|inter-az|zone-latency|cross-zone-latency|wan|links",
     .needs = THREE_ZONES},
    {IN_NETWORK, "bandwidth", .value = "12MB/s"},
    {IN_NETWORK, "loss", .other_names = "drop|drop-rate"},

    {IN_QUEUE, "partitions", "6", .other_names = "num-partitions"},
    {IN_QUEUE, "retention", .value = "{time: 1h, size: 1GiB}"},
    {IN_QUEUE, "replication", .value = "quorum"},
    {IN_QUEUE, "replicas", "3", .other_names = "replication-factor|num-replicas|x-quorum-initial-group-size|ha-params"},
    {IN_QUEUE, "zone", "a", ZONE_NAMES, .needs = PASTE("under cluster", "zones: {a: [n1, n2], b: [n3]}")},
    {IN_QUEUE, "nodes", .value = "[n2, n3]"},
    {IN_QUEUE, "write-to", .value = "first, replication: active"},
    {IN_QUEUE, "confirm-after", .value = "one, replication: passive"},
    {IN_QUEUE, "ship", .value = "{delay: 200ms}, replication: passive-async"},
    {IN_QUEUE, "election", .value = "{on-disconnect: uniform(100ms..600ms)}"},
    {IN_QUEUE, "recovery", .value = "passive, replication: passive"},
    {IN_QUEUE, "catch-up", .value = "false, replication: passive"},
    {IN_QUEUE, "min-in-sync", "2", .other_names = "min-insync-replicas|min-isr"},
    {IN_QUEUE, "fsync", "{background: 1s}", .other_names = "flush-messages|flush-ms|sync-interval"},
    {IN_QUEUE, "dispatch", "least-loaded", .other_names = "load-balancer|load-balance|balancing|balancer|lb|strategy"},
    {IN_QUEUE, "ttl", "30s", .other_names = "max-age|message-ttl|x-message-ttl"},
    {IN_QUEUE, "max-length", "1000", .other_names = "x-max-length"},
    {IN_QUEUE, "max-bytes", .other_names = "max-length-bytes|x-max-length-bytes"},
    {IN_QUEUE, "overflow", "reject, max-length: 1000", .other_names = "x-overflow"},
    {IN_QUEUE, "dead-letter", "{queue: other}", .needs = SECOND_QUEUE},
    {IN_QUEUE, "consumer-timeout", "30s, on-timeout: redeliver",
     .needs = PASTE("in a consumer", "lost-prefetch: pending")},
    {IN_QUEUE, "on-timeout", .value = "redeliver, consumer-timeout: 30s"},
    {IN_QUEUE, "priorities", "10", "max-priority|x-max-priority", .needs = PASTE("in a producer", "priority: 5")},
    {IN_FSYNC, "group", .value = "1ms, background: ~"},
    {IN_SHIP, "every", .value = "1s"},
    {IN_ELECTION, "eligible", .needs = PASSIVE PASTE("under cluster", "fencing: true")},
    {IN_ELECTION, "timeout", "uniform(4s..9s)", .needs = QUORUM},
    {IN_ELECTION, "on-refusal", .needs = QUORUM},
    {IN_ELECTION, "pre-vote", .needs = QUORUM},
    {IN_ELECTION, "votes", .needs = QUORUM},
    {IN_ELECTION, "repeat", .needs = QUORUM},
    {IN_ELECTION, "consumers", .needs = QUORUM},
    {IN_ELECTION, "kind", .needs = PASSIVE},
    {IN_DEAD_LETTER, "exchange", "events, queue: ~",
     .needs = PASTE_EXCHANGE PASTE("at the top level", "bindings: [{exchange: events, queue: other}]")},
    {IN_DEAD_LETTER, "routing-key", .value = "other, exchange: '', queue: ~"},
    {IN_DEAD_LETTER, "strategy", "at-least-once", .needs = QUORUM},
    {IN_EXCHANGE, "alternate", "unrouted", .needs = PASTE("under exchanges", "unrouted: {type: fanout}")},
    {IN_BINDING, "to-exchange", "more, queue: ~", .needs = PASTE("under exchanges", "more: {type: fanout}")},
    {IN_BINDING, "routing-key", "order.paid", .needs = PASTE("in a producer", "routing-key: order.paid"),
     .exchange_type = "topic"},
    {IN_BINDING, "arguments", "{kind: mail}", .needs = PASTE("in a producer", "headers: {kind: mail}"),
     .exchange_type = "headers"},

    {IN_PRODUCER, "client", .value = "java"},
    {IN_PRODUCER, "queue", "orders", .other_names = "topic|subject"},
    {IN_PRODUCER, "exchange", "events, queue: ~", .needs = PASTE_EXCHANGE BOUND},
    {IN_PRODUCER, "routing-key", .value = "orders, queue: ~"},
    {IN_PRODUCER, "rate", "{0s: 20/s, 20s: 20/s, 21s: 200/s, 30s: 200/s, 31s: 20/s}",
     .other_names = "rps|qps|tps|throughput"},
    {IN_PRODUCER, "rate-unit", .value = "1/min, rate: load.csv"},
    {IN_PRODUCER, "rate-column", .value = "2, rate: load.csv"},
    {IN_PRODUCER, "every", .value = "20ms, rate: ~"},
    {IN_PRODUCER, "arrivals", .value = "arrivals.csv, rate: ~"},
    {IN_PRODUCER, "closed-loop", .value = "{in-flight: 1}, rate: ~"},
    {IN_PRODUCER, "messages", .value = "1000"},
    {IN_PRODUCER, "size", "1MB", .other_names = "payload"},
    {IN_PRODUCER, "priority", "5", .needs = PASTE("in a queue", "priorities: 10")},
    {IN_PRODUCER, "headers", .value = "{kind: mail}"},
    {IN_PRODUCER, "keys", .value = "100"},
    {IN_PRODUCER, "bodies", .value = "bodies.txt"},
    {IN_PRODUCER, "body", .value = "'order {{n}}'"},
    {IN_PRODUCER, "content-type", .value = "application/json"},
    {IN_PRODUCER, "confirms", .other_names = "publisher-confirms|confirm-select"},
    {IN_PRODUCER, "acks", .value = "all"},
    {IN_PRODUCER, "idempotent", .other_names = "enable-idempotence|idempotence"},
    {IN_PRODUCER, "deadline", .other_names = "delivery-timeout-ms"},
    {IN_PRODUCER, "job", .value = "{service: 2s}"},
    {IN_PRODUCER, "retry", .value = "{timeout: 2s, attempts: 5, backoff: 100ms..5s}"},
    {IN_PRODUCER, "connect", "n2", .other_names = NODE},
    {IN_PRODUCER, "zone", "b", ZONE_NAMES, .needs = THREE_ZONES},
    {IN_PRODUCER, "batch", .value = "{linger: 5ms, size: 16KiB}"},
    {IN_JOB, "calls", "db", .needs = PASTE_DATABASE},
    {IN_JOB, "call-time", "50ms, calls: db", .needs = PASTE_DATABASE},

    {IN_CONSUMER, "client", .value = "java"},
    {IN_CONSUMER, "count", "4", .other_names = "concurrency|instances|threads|workers|replicas|pods"},
    {IN_CONSUMER, "queue", "orders", .other_names = "topic|subject"},
    {IN_CONSUMER, "prefetch", "10", .other_names = "prefetch-count|qos|max-ack-pending"},
    {IN_CONSUMER, "service", "exponential(20ms)",
     .other_names = "processing-time|processing|work|service-time|duration|latency"},
    {IN_CONSUMER, "calls", "db", "database|db|dependency|depends-on|downstream",
     .needs = PASTE_DATABASE PASTE("under faults, for an outage", "- {at: 20s, kill: dependency db, restart: 45s}")},
    {IN_CONSUMER, "job-retry", .value = "{attempts: 4, backoff: 1s..1m}"},
    {IN_CONSUMER, "publish-to", "other", "next|then|output|forward|forward-to|publish|produces|sink",
     .needs = SECOND_QUEUE},
    {IN_CONSUMER, "publisher", "{size: 1KiB}, publish-to: other", .needs = SECOND_QUEUE},
    {IN_CONSUMER, "dedupe", .value = "{shared: true}"},
    {IN_CONSUMER, "reject", .value = "{probability: 5%}"},
    {IN_CONSUMER, "autoscale", .value = "{min: 2, max: 10, backlog: 100}"},
    {IN_CONSUMER, "connect", "n2", .other_names = NODE},
    {IN_CONSUMER, "zone", "b", "client-rack|" ZONE_NAMES, .needs = THREE_ZONES},
    {IN_CONSUMER, "lost-prefetch", .needs = PASTE("in a queue", "consumer-timeout: 30s")},
    {IN_CONSUMER, "retry", .value = "{backoff: 100ms..5s}"},
    {IN_CONSUMER, "group", "billing", .other_names = "group-id"},
    {IN_CONSUMER, "commit-interval", .other_names = "auto-commit-interval-ms"},
    {IN_CONSUMER, "poll-timeout", .other_names = "max-poll-interval-ms"},
    {IN_CONSUMER, "poll-records", .other_names = "max-poll-records"},
    {IN_CONSUMER, "offset-reset", .other_names = "auto-offset-reset"},
    {IN_CONSUMER, "assignment", .other_names = "partition-assignment-strategy"},
    {IN_CONSUMER, "weight", .needs = PASTE("in a queue", "dispatch: weighted")},
    {IN_CONSUMER, "priority", .value = "1"},
    {IN_DEDUPE, "claim-timeout", .other_names = "ttl|lease|expiry|timeout|lock-timeout"},
    {IN_REJECT, "poison-every", .value = "100"},
    {IN_AUTOSCALE, "backlog", .other_names = "target|threshold|queue-length|lag"},
    {IN_AUTOSCALE, "start-up", .other_names = "delay|warm-up|boot-time|cold-start"},
    {IN_AUTOSCALE, "grace", .other_names = "timeout|grace-period|termination-grace-period|stop-timeout"},
    {IN_AUTOSCALE, "scale-up", .value = "{workers: 4, factor: 2, period: 15s}"},
    {IN_SCALE_UP, "workers", .other_names = "pods|replicas|count"},
    {IN_JOB_RETRY, "backoff", .other_names = "delay|countdown|interval"},
    {IN_DEPENDENCY, "service", .other_names = "latency|duration|time"},
    {IN_DEPENDENCY, "concurrency", .other_names = "pool|pool-size|connections|max-connections|threads|count"},
    {IN_DEPENDENCY, "burst", .value = "20, rate-limit: 10/s"},

    {IN_FAULT, "name", .value = "crash" KILL},
    {IN_FAULT, "at", "10s" KILL, .other_names = "start|start-at|begin"},
    {IN_FAULT, "every", .value = "exponential(20s), at: ~" KILL},
    {IN_FAULT, "when", .value = "{event: elected, of: n2}, at: ~" KILL},
    {IN_FAULT, "after", .value = "1s, when: {event: elected}, at: ~" KILL},
    {IN_FAULT, "from", .value = "20s, every: 10s, at: ~" KILL},
    {IN_FAULT, "until", .value = "40s, every: 10s, at: ~" KILL},
    {IN_FAULT, "for", .value = "10s, isolate: n1"},
    {IN_FAULT, "restart", .value = "10s, stop: n1"},
    {IN_FAULT, "kill", .value = "leader of orders, restart: 10s"},
    {IN_FAULT, "power-off", .value = "leader of orders, restart: 10s"},
    {IN_FAULT, "stop", .value = "consumer worker, restart: 10s"},
    {IN_FAULT, "rolling-restart", .value = "all, restart: 5s, gap: 10s"},
    {IN_FAULT, "promote", "zone west", "switchover|failover|failback", .needs = STANDBY},
    {IN_FAULT, "force", .value = "true, promote: zone west"},
    {IN_FAULT, "pause", "leader of orders, for: 8s", .other_names = "freeze|hang|gc|gc-pause"},
    {IN_FAULT, "disconnect", .value = "consumer worker"},
    {IN_FAULT, "grace", .value = "30s, stop: program"},
    {IN_FAULT, "overlap", .value = "5s, stop: role worker, restart: ~",
     .needs = PASTE("at the top level", "program: {roles: {worker: {}}}")},
    {IN_FAULT, "seen-by", .value = "program, disconnect: program"},
    {IN_FAULT, "cut", .value = "n1 -> n2, for: 10s"},
    {IN_FAULT, "partition", "[[n1], [n2, n3]], for: 10s",
     .other_names = "split|netsplit|split-brain|network-partition"},
    {IN_FAULT, "isolate", .value = "leader of orders, for: 10s"},
    {IN_FAULT, "degrade", .value = "n1 <-> n2, latency: +40ms, for: 10s"},
    {IN_FAULT, "delay", "200ms, for: 10s", .other_names = "lag|slow-network|network-delay"},
    {IN_FAULT, "of", .value = "n1 <-> n2"},
    {IN_FAULT, "packet-loss", "5%, for: 10s", .other_names = "drop|lossy|packet-drop"},
    {IN_FAULT, "stall", .value = "consumer worker.1, for: 10s"},
    {IN_FAULT, "slow-cpu", .value = "consumer worker.1, factor: 10, for: 10s"},
    {IN_FAULT, "slow-disk", .value = "n1, factor: 100, for: 10s"},
    {IN_FAULT, "clock-jump", .value = "n1, by: +30s, for: 10s"},
    {IN_FAULT, "clock-drift", .value = "n1, factor: 1.1, for: 10s"},
    {IN_FAULT, "alarm", .value = "n1, for: 10s"},
    {IN_FAULT, "full-disk", .value = "n1, for: 10s"},
    {IN_FAULT, "corrupt", "n2", .needs = PASTE("under faults", "- {at: 11s, kill: n2, restart: 5s}")},
    {IN_FAULT, "file", .value = "'*.db'"},
    {IN_FAULT, "disk-error", .value = "n1, for: 10s"},
    {IN_FAULT, "unbind", .value = "program, for: 10s"},
    {IN_FAULT, "overload", .value = "producer web, factor: 20, for: 10s"},
    {IN_FAULT, "failures", .value = "{mtbf: 30s, mttr: 5s}, at: ~"},
    {IN_FAULT, "chaos", .value = "{rate: 2/m}, at: ~"},
    {IN_FAILURES, "of", .value = "[n1, n2]"},
    {IN_CHAOS, "weights", .value = "{kill: 2, pause: 1}"},
    {IN_CHECK, "promotions", "2", .needs = STANDBY},
    {IN_CHECK, "from", .value = "boot"},
    {IN_CHECK, "properties", .value = "all"},
};

/* The sections that the file of `crashq init` has. */
static const char *const sections[KEY_PLACES] = {
    [IN_SCENARIO] = "at the top level", [IN_MEASURES] = "under measures", [IN_CLUSTER] = "under cluster",
    [IN_NETWORK] = "under network",     [IN_QUEUE] = "in a queue",        [IN_PRODUCER] = "in a producer",
    [IN_CONSUMER] = "in a consumer",    [IN_FAULT] = "under faults",
};

static const struct example *example_of(const struct key *key)
{
    static const struct example none;
    for (const struct example *row = examples; row < examples + G_N_ELEMENTS(examples); row++)
        if (row->place == key->place && g_str_equal(row->key, key->name))
            return row;
    return &none;
}

const char *key_other_names(const struct key *key)
{
    return example_of(key)->other_names;
}

const struct key *key_parent(const struct key *key)
{
    for (size_t i = 0; key->place == IN_FAULT && scenario_tables.faults[i]; i++)
        for (const struct key *option = scenario_tables.faults[i]->keys + 1; option->name; option++)
            if (option == key)
                return scenario_tables.faults[i]->keys;
    for (const struct key *parent = keys_of(key->place); !sections[key->place] && parent->name; parent++)
        if (parent->inner == key->place)
            return parent;
    return NULL;
}

const struct key *key_top(const struct key *key)
{
    while (key_parent(key))
        key = key_parent(key);
    return key;
}

/* A value that has an effect: another word than the default, or a number. The caller frees it. */
static char *value_derive(const struct key *key)
{
    static const char *const samples[] = {[KEY_COUNT] = "3",     [KEY_SHARE] = "5%",     [KEY_SIZE] = "1MiB",
                                          [KEY_DURATION] = "5s", [KEY_RANGE] = "1s..2s", [KEY_DISTRIBUTION] = "10ms",
                                          [KEY_RATE] = "10/s",   [KEY_MAP] = "{}",       [KEY_LIST] = NULL};
    if (key->shape == KEY_BOOL)
        return g_strdup(g_strcmp0(key->fallback, "true") == 0 ? "false" : "true");
    if (key->shape == KEY_WORD) {
        g_auto(GStrv) words = g_strsplit(key->words, "|", -1);
        return g_strdup(words[g_strcmp0(words[0], key->fallback) == 0 && words[1]]);
    }
    bool is_number = key->fallback && g_ascii_digit_value(*key->fallback) > 0 && !g_str_equal(key->fallback, "1");
    return g_strdup(is_number ? key->fallback : samples[key->shape]);
}

static void entries_put(struct tree_node *map, const char *key, const char *value)
{
    g_autofree char *text = g_strdup_printf("{%s: %s}", key, value);
    struct problems problems;
    problems_init(&problems, "");
    struct tree_node *entries = tree_read(text, strlen(text), (struct place){0, 1, 1}, &problems);
    CHECK(entries != NULL);
    for (guint i = 0; i < tree_count(entries); i++)
        if (tree_null(tree_value_at(entries, i)) && tree_get(map, tree_name_at(entries, i)))
            tree_remove(map, tree_name_at(entries, i));
        else
            tree_put(map, tree_name_at(entries, i), tree_copy(tree_value_at(entries, i)));
    tree_free(entries);
    problems_clear(&problems);
}

/* Adds the key and its parents to their `section`, and their other lines to `needs`. Returns the mapping that has the
 * key, or NULL if there is no example. */
/* NOLINTNEXTLINE(misc-no-recursion): keys are nested three deep */
static struct tree_node *example_put(const struct key *key, struct tree_node *section, GString *needs)
{
    const struct example *row = example_of(key);
    const struct key *parent = key_parent(key);
    struct tree_node *map = parent ? example_put(parent, section, needs) : section;
    if (!map || g_strcmp0(row->value, NOT_WRITTEN) == 0)
        return NULL;
    if (parent && key->place != IN_FAULT) {
        bool needs_no_others = parent->shape == KEY_MAP && !parent->optional;
        if (needs_no_others && !tree_get(tree_get(map, parent->name), key->name))
            entries_put(map, parent->name, "{}");
        map = tree_get(map, parent->name);
        if (row->exchange_type) /* the other bindings of the fanout lack this key */
            g_ptr_array_set_size(map->items, 1);
        if (parent->shape == KEY_LIST)
            map = map->items->pdata[0];
        else if (parent->shape == KEY_NAMED)
            map = tree_value_at(map, 0);
    }
    if (key->kinds && !(key->kinds & 1 << DETECTOR_HEARTBEAT)) {
        g_auto(GStrv) kinds = g_strsplit(key_find(key->place, "kind")->words, "|", -1);
        entries_put(map, "kind", kinds[g_bit_nth_lsf(key->kinds, -1)]);
    }
    g_autofree char *value = row->value ? g_strdup(row->value) : value_derive(key);
    if (value && (row->value || !tree_get(map, key->name)))
        entries_put(map, key->name, value);
    if (g_str_has_prefix(key->line, LOG_LINE))
        g_string_append(needs, PASTE("in a queue", "kind: log"));
    if (row->exchange_type)
        g_string_replace(needs, "fanout", row->exchange_type, 1);
    g_string_append(needs, row->needs ? row->needs : "");
    return tree_get(map, key->name) ? map : NULL;
}

/* A null value marks a key in the user's file that the preceding line replaces. */
static void section_write(GString *lines, const char *where, const struct tree_node *section)
{
    for (guint i = 0; i < tree_count(section); i++) {
        if (tree_null(tree_value_at(section, i)))
            continue;
        bool replaces = i + 1 < tree_count(section) && tree_null(tree_value_at(section, i + 1));
        g_autofree char *instead = replaces ? g_strdup_printf(", instead of '%s'", tree_name_at(section, i + 1)) : NULL;
        g_autofree char *value = tree_inline(tree_value_at(section, i));
        g_string_append_printf(lines, PASTE("%s%s", "%s: %s"), where, replaces ? instead : "", tree_name_at(section, i),
                               value);
    }
}

char *key_example(const struct key *key)
{
    const struct key *top = key_top(key);
    if (!sections[top->place])
        return NULL;
    struct tree_node *section = tree_collection(TREE_MAP, (struct place){0});
    g_autoptr(GString) needs = g_string_new(NULL), lines = g_string_new(NULL);
    if (top->place == IN_FAULT)
        entries_put(section, "at", "10s");
    bool found = example_put(key, section, needs);
    bool of_design = top->place == IN_QUEUE && top->with && !tree_get(section, "replication");
    g_auto(GStrv) designs = g_strsplit(of_design ? top->with : "", "|", -1);
    g_autofree char *fault = tree_inline(section), *either = g_strjoinv(" or ", designs);
    g_autofree char *where = g_strconcat(sections[top->place], of_design ? " that is " : "", either, NULL);
    if (found && top->place == IN_FAULT)
        g_string_printf(lines, PASTE("%s", "- %s"), where, fault);
    else if (found)
        section_write(lines, where, section);
    tree_free(section);
    return found ? g_strconcat(lines->str, needs->str, NULL) : NULL;
}
