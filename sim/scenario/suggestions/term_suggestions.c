/* Adds advice to the error for a word that a search of the keys (key_search.h) cannot answer: crashq lacks the feature,
 * the value has to change too, or a key with a similar name means something else. */
#include "sim/scenario/suggestions/term_suggestions.h"

#include <glib.h>

#include "sim/scenario/suggestions/key_examples.h"
#include "sim/scenario/suggestions/key_names.h"

static const struct {
    enum key_place place; /* KEY_PLACES: any */
    const char *names, *advice;
} other_keys[] = {
    {KEY_PLACES, "transaction|transactions|transactional|transactional-id|transaction-timeout-ms|isolation-level",
     "transactions are not simulated; 'idempotent: true' and 'dedupe' are"},
    {KEY_PLACES, "cleanup-policy|compact|compaction|min-compaction-lag-ms|delete-retention-ms",
     "compaction is not simulated; a log removes old segments by 'retention'"},
    {KEY_PLACES, "group-protocol|group-instance-id", "only the classic protocol with dynamic members is simulated"},
    {KEY_PLACES, "runs|seeds|repetitions|iterations", "pass --runs on the command line"},
    {IN_CLUSTER, "net-ticktime", "write 'detector: {timeout: 15s}', with a quarter of the tick time"},
    {IN_CLUSTER, "witness|arbiter|tiebreaker", "add a node in a third zone, or 'controllers: 3' for Kafka"},
    {IN_QUEUE, "type|queue-type|x-queue-type|quorum|ha-mode|mirrored",
     "write 'replication: quorum' for a quorum queue, 'none' for a classic queue, or 'passive' for a mirrored queue "
     "or a Kafka partition"},
    {IN_QUEUE, "sync|async|synchronous|mode",
     "choose 'replication: passive-sync' or 'replication: passive-async'; for the disk, see 'fsync'"},
    {IN_QUEUE, "arguments", "write each argument as a key of the queue, such as 'replication: quorum' or 'ttl: 60s'"},
    {IN_QUEUE, "max-deliver|max-receive-count", "'delivery-limit' counts only redeliveries, so subtract 1"},
    {IN_QUEUE, "zones|rack-aware",
     "replicas are spread over 'cluster.zones' automatically; to keep them in one zone, write 'zone: a'"},
    {IN_PRODUCER, "start|start-at|from|until|at|stop|end", "write a curve, such as 'rate: {299s: 0/s, 5m: 50/s}'"},
    {IN_CONSUMER, "start|start-at|from|at",
     "to start it after 5 minutes, add the fault {at: 0s, stop: consumer NAME, restart: 5m}"},
    {IN_FAULT, "zone|zone-outage|outage|down|fail|" ZONE_NAMES,
     "write the kind of failure and its target, such as 'power-off: zone a' or 'isolate: n1'"},
    {IN_FAULT, "type|action|node|target", "write the action as the key of its target, such as {at: 10s, kill: n1}"},
    {IN_FAULT, "duration", "this fault has no single length; in a rolling-restart, 'restart' is the time of each node"},
    {IN_FAULT, "between", "it takes the two ends of a link, such as {delay: 200ms, between: [n1, n2]}"},
};

/* The advice, and the value that it ends with. */
#define IS(subject, value) subject " is '" value "'", .meant = value
static const struct {
    const char *key, *values, *advice, *meant;
} other_values[] = {
    {"replication", "ha|async|sync|isr", .advice = "a leader with followers is 'passive', with 'confirm-after'"},
    {"replication", "stream", IS("replication by a majority", "quorum")},
    {"replication", "1|2|3|4|5|7", .advice = "the number of copies is 'replicas'"},
    {"confirm-after", "sync|async",
     .advice = "synchronous replication is 'all', and asynchronous replication 'primary' with 'ship'"},
    {"confirm-after", "1", IS("in a passive queue, the leader alone", "primary")},
    {"confirm-after", "majority|quorum", .advice = "a majority needs 'replication: quorum'"},
    {"kind", "phi-accrual|accrual", IS("the accrual detector", "phi")},
    {"dispatch", "least-connections|least-busy|shortest-queue", IS("the nearest policy", "least-loaded")},
};

/* The advice, and the measure that it ends with, which takes the same condition. */
#define WRITE(before, measure) before "write '" measure "'", .meant = measure
static const struct {
    const char *names, *advice, *meant;
} other_measures[] = {
    {"outage|outages|downtime|unavailability|failover|failover-time", WRITE("for the longest outage, ", "max-outage")},
    {"latency|max-latency|latency-mean|latency-max|p50|p90|p95|p99|p999|latency-p50|latency-p90|latency-p95|latency-"
     "p99|latency-p999",
     .advice =
         "name the latency and its percentile, such as 'confirm.p99' (until the confirm), 'delivery.p99' (until a "
         "consumer has the message) or 'completion.p99' (until it is processed)"},
    {"throughput", WRITE("for publishing, use 'throughput.confirmed'; for processing, ", "throughput.consumed")},
    {"confirmed", WRITE("", "messages.acknowledged")},
    {"lag|consumer-lag", .advice = "write 'queues.NAME.lag_max' for a log, or 'queues.NAME.length_max'"},
    {"max-backlog|depth|queue-depth|queue-length",
     WRITE("to leave out consumers' buffers, use 'queues.NAME.length_max'; otherwise ", "backlog")},
    {"stop|stopped|max-stopped|stall", WRITE("", "max-stop")},
    {"data-loss|message-loss|lost-messages", WRITE("", "lost")},
    {"cross-zone|cross-zone-traffic|cross-az|egress", WRITE("", "cost.cross_zone_bytes_per_message")},
    {"failovers|leader-changes|elections",
     WRITE("for one queue, use 'queues.NAME.leader_changes'; for all queues, ", "elections.held")},
    {"recovery-point", WRITE("", "rpo")},
    {"recovery-time", WRITE("", "rto")},
    {"two-leaders", WRITE("", "split-brain")},
    {"retries", WRITE("for failed jobs, use 'jobs.failed_attempts'; for retried publishes, ", "resent")},
    {"detection|detection-time", WRITE("", "detector.detection_time.max")},
    {"uptime", WRITE("", "availability")},
};

static bool is_among(const char *written, const char *names)
{
    g_autofree char *name = g_strdelimit(g_ascii_strdown(written, -1), "_.", '-');
    g_auto(GStrv) all = g_strsplit(names, "|", -1);
    return g_strv_contains((const char *const *)all, name);
}

const char *other_key_advice(enum key_place place, const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(other_keys); i++)
        if ((other_keys[i].place == place || other_keys[i].place == KEY_PLACES) && is_among(name, other_keys[i].names))
            return other_keys[i].advice;
    return NULL;
}

const struct key *other_key_renamed(enum key_place place, const char *name)
{
    g_autoptr(GPtrArray) here = keys_at(place);
    for (guint i = 0; i < here->len; i++)
        if (key_other_names(here->pdata[i]) && is_among(name, key_other_names(here->pdata[i])))
            return here->pdata[i];
    return NULL;
}

char *other_value_advise(char *problem, const char *key, const char *value)
{
    for (size_t i = 0; problem && i < G_N_ELEMENTS(other_values); i++)
        if (g_str_equal(other_values[i].key, key) && is_among(value, other_values[i].values)) {
            g_autofree char *bare = problem;
            return g_strconcat(bare, "; ", other_values[i].advice, NULL);
        }
    return problem;
}

const char *other_value_renamed(const char *key, const char *value)
{
    for (size_t i = 0; i < G_N_ELEMENTS(other_values); i++)
        if (g_str_equal(other_values[i].key, key) && is_among(value, other_values[i].values))
            return other_values[i].meant;
    return NULL;
}

const char *other_measure_advice(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(other_measures); i++)
        if (is_among(name, other_measures[i].names))
            return other_measures[i].advice;
    return NULL;
}

const char *other_measure_renamed(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(other_measures); i++)
        if (is_among(name, other_measures[i].names))
            return other_measures[i].meant;
    return NULL;
}

const char *measure_other_names(const char *measure)
{
    for (size_t i = 0; i < G_N_ELEMENTS(other_measures); i++)
        if (g_strcmp0(other_measures[i].meant, measure) == 0)
            return other_measures[i].names;
    return NULL;
}
