/* Finds settings that have no effect. Most of them hold, and nothing in the scenario triggers them, as with a
 * `boot-time` if no node restarts. They get a note. Others are overridden, as `prefetch` is by `ack: auto`, and are
 * errors (ignored.h). A setting is reported only if neither the scenario nor any variant uses it. Defaults, as
 * `--explain` prints them, are never reported, nor are values that describe the actual behaviour.
 *
 * Consumers that process duplicates of an active queue are noted as well, and crashes that can never hit their work. */
#include "models/base/units.h"
#include "models/contract/contract.h"
#include "sim/scenario/active_rejections.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/keys/ignored.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/validation/usage.h"
#include "sim/scenario/yaml/value.h"

static bool takes_all(const struct usage *usage, uint32_t consumer)
{
    return usage->scenario->consumers[consumer].auto_ack;
}

static bool shares_equally(const struct usage *usage, uint32_t consumer)
{
    return usage->scenario->queues[usage->scenario->consumers[consumer].queue].dispatch != DISPATCH_WEIGHTED;
}

static bool takes_hints(const struct usage *usage, uint32_t producer)
{
    return !scenario_asks_metadata(usage->scenario, &usage->scenario->producers[producer]);
}

static bool awaits_all_acks(const struct usage *usage, uint32_t producer)
{
    return !scenario_limits_acks(usage->scenario, &usage->scenario->producers[producer]);
}

static bool has_no_sessions(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    return !scenario_has_sessions(usage->scenario);
}

static bool never_times_out(const struct usage *usage, uint32_t producer)
{
    return !usage->scenario->producers[producer].confirms && takes_hints(usage, producer);
}

static bool asks_for_no_answer(const struct usage *usage, uint32_t producer)
{
    return !usage->scenario->producers[producer].confirms;
}

static bool keeps_nothing(const struct usage *usage, uint32_t queue)
{
    return !usage->scenario->queues[queue].durable;
}

static bool writes_all(const struct usage *usage, uint32_t producer)
{
    uint32_t queue = usage->scenario->producers[producer].queue;
    return queue < usage->scenario->queue_count && usage->scenario->queues[queue].quorum;
}

static bool returns_nothing(const struct usage *usage, uint32_t queue)
{
    return !usage->acknowledged[queue];
}

/* The default of a quorum queue gets no note, like any other default. */
static bool limits_nothing(const struct usage *usage, uint32_t queue)
{
    const struct scenario_queue *it = &usage->scenario->queues[queue];
    return returns_nothing(usage, queue) && !(it->quorum && it->delivery_limit == QUORUM_DELIVERY_LIMIT);
}

static bool has_consumers(const struct usage *usage, uint32_t queue)
{
    bool has = false;
    for (uint32_t i = 0; i < usage->scenario->consumer_count; i++)
        has |= usage->scenario->consumers[i].queue == queue;
    return has;
}

static bool answers_for_itself(const struct usage *usage, uint32_t queue)
{
    return usage->scenario->node_count == 1 || usage->scenario->queues[queue].replication == REPLICATION_ACTIVE;
}

static bool is_not_forwarded(const struct usage *usage, uint32_t queue)
{
    return !scenario_forwards(usage->scenario, queue);
}

static bool reaches_a_queue(const struct usage *usage, uint32_t producer)
{
    return usage->scenario->producers[producer].queue < usage->scenario->queue_count;
}

/* A fanout exchange can still lead to other exchanges, which need the key. */
static bool publishes_to_all(const struct usage *usage, uint32_t producer)
{
    uint32_t exchange = usage->scenario->producers[producer].exchange;
    return exchange != SCENARIO_NO_EXCHANGE && !usage->needs_key[exchange] && !usage->scenario->has_dead_letters &&
           usage->scenario->exchanges[exchange].type == EXCHANGE_FANOUT;
}

static bool matches_all(const struct usage *usage, uint32_t binding)
{
    return usage->scenario->exchanges[usage->scenario->bindings[binding].exchange].type == EXCHANGE_FANOUT;
}

/* The queues of a node share a log, which is synced as their strictest `fsync` requires. */
static bool shares_a_log(const struct usage *usage, uint32_t queue)
{
    const struct scenario_queue *it = &usage->scenario->queues[queue];
    for (uint32_t node = 0; node < usage->scenario->node_count; node++)
        if ((it->replicas >> node & 1) != 0 && usage->strictest_fsync[node] < it->fsync)
            return true;
    return false;
}

/* Real nodes always watch each other, and a single broker of Kafka has a session with its own controller. */
static bool has_no_rounds(const struct usage *usage, G_GNUC_UNUSED uint32_t index)
{
    return usage->scenario->check.faults != CHECK_IN_ROUNDS && usage->scenario->check.reorderings != CHECK_IN_ROUNDS;
}

static bool has_no_peers(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    const char *real = usage->scenario->broker.name;
    if (real && (usage->scenario->node_count > 1 || g_str_equal(real, "kafka")))
        return false;
    return !scenario_nodes_talk(usage->scenario);
}

static bool always_needs_a_majority(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    for (uint32_t i = 0; i < usage->scenario->queue_count; i++)
        if (usage->scenario->queues[i].replication == REPLICATION_PASSIVE && !usage->scenario->queues[i].quorum)
            return false;
    return !usage->scenario->stops_minority;
}

static bool never_stops(const struct usage *usage, uint32_t cluster)
{
    return has_no_peers(usage, cluster) || !scenario_stops_minority(usage->scenario);
}

static bool has_replicas(const struct usage *usage, uint32_t queue)
{
    return usage->scenario->queues[queue].replication != REPLICATION_NONE;
}

static bool forwards_nothing(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    return !usage->scenario->forwards;
}

static bool routes_as_without(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    for (uint32_t i = 0; i < usage->scenario->queue_count; i++)
        if (usage->scenario->queues[i].quorum)
            return false;
    return !usage->scenario->forwards;
}

static bool restarts_no_node(const struct usage *usage, uint32_t cluster)
{
    if (!never_stops(usage, cluster))
        return false;
    for (uint32_t i = 0; i < usage->scenario->fault_count; i++) {
        const struct scenario_fault *fault = &usage->scenario->faults[i];
        bool of_node = fault->target.kind < SELECT_PRODUCER && (fault_effects(fault) & FAULT_CRASHES) != 0;
        if (of_node && (fault->ends || usage->scenario->heal))
            return false;
    }
    return true;
}

static bool closes_connections_only(const struct usage *usage, uint32_t queue)
{
    (void)queue;
    return !scenario_uses_on_suspect(usage->scenario);
}

static bool has_election_timeout(const struct usage *usage, uint32_t queue)
{
    return variate_at(&usage->scenario->queues[queue].timeout, 0) > 0;
}

static bool waits_for_silence(const struct usage *usage, uint32_t queue)
{
    return !closes_connections_only(usage, queue) && has_election_timeout(usage, queue);
}

static bool closes_silent_connections(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    return scenario_silence_ns(usage->scenario) > 0;
}

static bool sends_at_once(const struct usage *usage, uint32_t producer)
{
    return usage->scenario->producers[producer].linger_ns == 0;
}

static bool always_sends_again(const struct usage *usage, uint32_t producer)
{
    return usage->scenario->producers[producer].confirms && usage->scenario->producers[producer].attempts_max == 0;
}

static bool balances_nothing(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    bool balanced = false;
    for (uint32_t i = 0; i < usage->scenario->producer_count; i++)
        balanced |= usage->scenario->producers[i].access.balanced;
    for (uint32_t i = 0; i < usage->scenario->consumer_count; i++)
        balanced |= usage->scenario->consumers[i].access.balanced;
    return !balanced;
}

/* ---- rules of queues ---- */

/* RabbitMQ demands an `overflow` beside `at-least-once`. */
static bool has_no_limit(const struct usage *usage, uint32_t queue)
{
    const struct queue_rules *limits = &usage->scenario->queues[queue].rules;
    return !limits->has_max_length && !limits->has_max_bytes && limits->dead_letters != DEAD_LETTERS_AT_LEAST_ONCE;
}

static bool has_no_timeout(const struct usage *usage, uint32_t queue)
{
    return usage->scenario->queues[queue].rules.consumer_timeout_ns == 0;
}

static bool has_no_delivery_limit(const struct usage *usage, uint32_t queue)
{
    return usage->scenario->queues[queue].delivery_limit == 0;
}

static bool removes_nothing(const struct usage *usage, uint32_t queue)
{
    return !scenario_queue_expires(&usage->scenario->queues[queue]) && !usage->refused[queue] &&
           has_no_delivery_limit(usage, queue);
}

static bool sends_letters_once(const struct usage *usage, uint32_t queue)
{
    return usage->scenario->queues[queue].rules.dead_letters != DEAD_LETTERS_AT_LEAST_ONCE;
}

static bool consumes_alone(const struct usage *usage, uint32_t consumer)
{
    return !usage->shared[usage->scenario->consumers[consumer].queue];
}

static bool ranks_no_message(const struct usage *usage, uint32_t queue)
{
    (void)queue;
    return !usage->ranked;
}

static bool meets_no_priorities(const struct usage *usage, uint32_t producer)
{
    const struct scenario_producer *it = &usage->scenario->producers[producer];
    bool meets = reaches_a_queue(usage, producer) && usage->scenario->queues[it->queue].priorities > 1;
    for (uint32_t i = 0; i < it->further_count; i++)
        meets |= usage->scenario->queues[it->further[i]].priorities > 1;
    return !meets && !usage->letters_ranked;
}

static bool meets_no_headers_exchange(const struct usage *usage, uint32_t producer)
{
    return !usage->reads_headers || (usage->scenario->producers[producer].exchange == SCENARIO_NO_EXCHANGE &&
                                     !usage->scenario->has_dead_letters);
}

static bool matches_headers(const struct usage *usage, uint32_t binding)
{
    return usage->scenario->exchanges[usage->scenario->bindings[binding].exchange].type == EXCHANGE_HEADERS;
}

static bool ignores_headers(const struct usage *usage, uint32_t binding)
{
    return !matches_headers(usage, binding);
}

static bool has_endless_memory(const struct usage *usage, uint32_t any)
{
    (void)any;
    return usage->scenario->alarms.memory_bytes == 0;
}

static bool has_endless_disks(const struct usage *usage, uint32_t cluster)
{
    (void)cluster;
    return usage->scenario->alarms.disk_bytes == 0;
}

static bool never_fills(const struct usage *usage, uint32_t cluster)
{
    return has_endless_memory(usage, cluster) && has_endless_disks(usage, cluster);
}

/* ---- the notes ---- */

static const char no_sessions[] = "it needs 'fencing: true' and the detector 'freshness'";
static const char no_balancer[] = "no client has 'connect: balancer'";
static const char no_peers[] = "nodes exchange messages only if a queue has 'replication: passive' or 'quorum'";

static const struct {
    enum key_place place;
    const char *inner, *key; /* inner: the mapping within the place that contains the key, or NULL */
    const char *truth;       /* a value that describes the actual behaviour, or NULL */
    bool (*idle)(const struct usage *usage, uint32_t index);
    const char *why;
} rules[] = {
    {IN_CONSUMER, NULL, "prefetch", "unlimited", takes_all,
     "with 'ack: auto', the broker sends messages without limit"},
    {IN_CONSUMER, NULL, "ack-every", NULL, takes_all, "with 'ack: auto', the consumer sends no acknowledgements"},
    {IN_CONSUMER, NULL, "weight", NULL, shares_equally, "only a queue with 'dispatch: weighted' uses weights"},
    {IN_PRODUCER, "retry", "timeout", "never", never_times_out,
     "with 'confirms: false', the client expects no response"},
    {IN_PRODUCER, "retry", "lookup", NULL, takes_hints, "it needs one queue whose clients are redirected"},
    {IN_PRODUCER, "retry", "reconnect", NULL, takes_hints, "it needs 'retry.lookup: metadata'"},
    {IN_PRODUCER, "retry", "ack-timeout", "never", awaits_all_acks,
     "it needs a log with 'replication: passive', 'acks: all' and 'retry.errors: retriable'"},
    {IN_PRODUCER, "retry", "attempts", "1", asks_for_no_answer,
     "with 'confirms: false', the client sends each message once"},
    {IN_PRODUCER, NULL, "max-in-flight", "unlimited", asks_for_no_answer,
     "with 'confirms: false', no message waits for a confirm"},
    {IN_PRODUCER, NULL, "persistent", NULL, writes_all, "a quorum queue writes all messages to disk"},
    {IN_PRODUCER, NULL, "mandatory", NULL, reaches_a_queue, "the queue exists, so no message is returned"},
    {IN_PRODUCER, NULL, "routing-key", NULL, publishes_to_all, "a fanout exchange ignores keys"},
    {IN_PRODUCER, "batch", "size", NULL, sends_at_once, "without 'batch.linger', each message is sent at once"},
    {IN_PRODUCER, NULL, "socket-buffer", NULL, always_sends_again, "the client sends all unconfirmed messages again"},
    {IN_CLUSTER, "balancer", "probe", NULL, balances_nothing, no_balancer},
    {IN_CLUSTER, "balancer", "interval", NULL, balances_nothing, no_balancer},
    {IN_CLUSTER, "balancer", "fall", NULL, balances_nothing, no_balancer},
    {IN_CLUSTER, "balancer", "rise", NULL, balances_nothing, no_balancer},
    {IN_CLUSTER, "balancer", "on-down", NULL, balances_nothing, no_balancer},
    {IN_BINDING, NULL, "routing-key", NULL, matches_all, "a fanout exchange ignores keys"},
    {IN_QUEUE, NULL, "fsync", "never", keeps_nothing, "with 'durable: false', nothing is written to disk"},
    {IN_QUEUE, NULL, "fsync", NULL, shares_a_log,
     "all queues of a node share a log, and another one has a stricter 'fsync'"},
    {IN_QUEUE, NULL, "unavailable", NULL, answers_for_itself,
     "it applies only to forwarding nodes, and not to active queues"},
    {IN_QUEUE, NULL, "refuse-when", NULL, has_replicas, "it applies only to unreplicated queues"},
    {IN_QUEUE, NULL, "refuse-when", NULL, is_not_forwarded, "no node forwards to this queue; see 'cluster.routing'"},
    {IN_QUEUE, NULL, "call-timeout", NULL, is_not_forwarded, "no node forwards to this queue; see 'cluster.routing'"},
    {IN_QUEUE, NULL, "failover", NULL, is_not_forwarded, "no node forwards to this queue; see 'cluster.routing'"},
    {IN_QUEUE, NULL, "delivery-limit", "unlimited", limits_nothing,
     "only consumers with 'ack: manual' return messages, and the queue has none"},
    {IN_QUEUE, NULL, "counted-requeues", NULL, has_no_delivery_limit, "the queue has no 'delivery-limit'"},
    {IN_QUEUE, NULL, "counted-lost-nodes", NULL, has_no_delivery_limit, "the queue has no 'delivery-limit'"},
    {IN_QUEUE, NULL, "overflow", NULL, has_no_limit, "the queue has neither 'max-length' nor 'max-bytes'"},
    {IN_QUEUE, NULL, "dead-letter", NULL, removes_nothing,
     "the queue has no TTL or limit, and no consumer has 'reject' with 'requeue: false'"},
    {IN_QUEUE, "dead-letter", "resend-after", NULL, sends_letters_once, "it needs 'strategy: at-least-once'"},
    {IN_QUEUE, NULL, "consumer-timeout", NULL, returns_nothing, "the queue has no consumer with 'ack: manual'"},
    {IN_QUEUE, NULL, "on-timeout", NULL, has_no_timeout, "the queue has no 'consumer-timeout'"},
    {IN_QUEUE, NULL, "counted-timeouts", NULL, has_no_timeout, "the queue has no 'consumer-timeout'"},
    {IN_QUEUE, NULL, "ack-buffer", NULL, has_replicas, "it applies only to unreplicated queues"},
    {IN_QUEUE, NULL, "timeout-check", NULL, has_no_timeout, "the queue has no 'consumer-timeout'"},
    {IN_QUEUE, NULL, "priorities", NULL, ranks_no_message, "no producer has a 'priority'"},
    {IN_QUEUE, NULL, "memory-per-message", NULL, has_endless_memory, "it needs 'cluster.memory'"},
    {IN_CONSUMER, NULL, "priority", NULL, consumes_alone, "the queue has no second consumer"},
    {IN_PRODUCER, NULL, "priority", NULL, meets_no_priorities, "its queue has no 'priorities'"},
    {IN_PRODUCER, NULL, "headers", NULL, meets_no_headers_exchange, "only a headers exchange reads them"},
    {IN_BINDING, NULL, "arguments", NULL, ignores_headers, "only a headers exchange reads them"},
    {IN_BINDING, NULL, "routing-key", "", matches_headers, "a headers exchange ignores keys"},
    {IN_CLUSTER, NULL, "disk-free-limit", NULL, has_endless_disks, "it needs 'cluster.disk.capacity'"},
    {IN_CLUSTER, NULL, "alarm-check", NULL, never_fills, "it needs 'cluster.memory' or 'cluster.disk.capacity'"},
    {IN_QUEUE, "election", "on-suspect", "0s", closes_connections_only,
     "with 'cluster.detector: {kind: heartbeat}', 'on-disconnect' applies"},
    {IN_QUEUE, "election", "on-suspect", NULL, waits_for_silence, "'election.timeout' applies"},
    {IN_QUEUE, "election", "on-disconnect", NULL, has_election_timeout, "'election.timeout' applies"},
    {IN_CLUSTER, "detector", "kind", NULL, closes_silent_connections,
     "with 'election.timeout' of a queue, nodes close connections after that time"},
    {IN_CLUSTER, "detector", "timeout", "never", has_no_peers, no_peers},
    {IN_CLUSTER, "detector", "kind", NULL, has_no_peers, no_peers},
    {IN_CLUSTER, "detector", "action", NULL, has_no_peers, no_peers},
    {IN_CLUSTER, NULL, "partition-handling", NULL, always_needs_a_majority,
     "only queues with 'replication: passive' use it"},
    {IN_CLUSTER, NULL, "minority", NULL, never_stops,
     "it needs 'partition-handling: pause-minority', and nodes that exchange messages"},
    {IN_CLUSTER, NULL, "first-publish-blocks", NULL, forwards_nothing, "no node forwards; see 'cluster.routing'"},
    {IN_CLUSTER, NULL, "routing", NULL, routes_as_without, "no node forwards messages either way"},
    {IN_CLUSTER, NULL, "keep-clients", "false", forwards_nothing, "no node forwards; see 'cluster.routing'"},
    {IN_CLUSTER, NULL, "replica-timeout", NULL, has_no_sessions, no_sessions},
    {IN_CLUSTER, NULL, "stop-keeps-session", NULL, has_no_sessions, no_sessions},
    {IN_CLUSTER, NULL, "elect-last-fenced", NULL, has_no_sessions, no_sessions},
    {IN_CLUSTER, NULL, "session-checks", NULL, has_no_sessions, no_sessions},
    {IN_CLUSTER, NULL, "controller-failover", NULL, has_no_sessions, no_sessions},
    {IN_CLUSTER, NULL, "handover-lag", NULL, has_no_sessions, no_sessions},
    {IN_CLUSTER, NULL, "boot-time", NULL, restarts_no_node, "no fault restarts a node"},
    {IN_CHECK, NULL, "for", NULL, has_no_rounds, "a search with fixed faults and reorderings has no rounds to end"},
    {IN_CHECK, NULL, "stops", "0", has_no_peers, no_peers},
    {IN_CHECK, NULL, "suspicions", "0", has_no_peers, no_peers},
    {IN_CHECK, NULL, "reconnects", "0", has_no_peers, no_peers},
};

enum correction_place { REMOVE_IT, AT_SETTING, AT_QUEUE, AT_CLIENTS };

/* The rules above that are errors, and the keys that correct them. */
static const struct correction {
    bool (*idle)(const struct usage *usage, uint32_t index);
    bool as_in_real_brokers; /* they ignore it too, so with a profile the scenario is right about them */
    enum correction_place place;
    const char *key, *value;
} corrections[] = {
    {takes_all, true, .place = REMOVE_IT},
    {shares_equally, false, AT_QUEUE, "dispatch", "weighted"},
    {never_times_out, true, .place = REMOVE_IT},
    {asks_for_no_answer, true, .place = REMOVE_IT},
    {writes_all, true, .place = REMOVE_IT},
    {keeps_nothing, true, .place = REMOVE_IT},
    {sends_at_once, true, AT_SETTING, "linger", "5ms"},
    {balances_nothing, false, AT_CLIENTS, "connect", "balancer"},
    {matches_all, true, .place = REMOVE_IT},
    {matches_headers, true, .place = REMOVE_IT},
    {ignores_headers, true, .place = REMOVE_IT},
    {returns_nothing, true, .place = REMOVE_IT},
    {limits_nothing, true, .place = REMOVE_IT},
    {meets_no_priorities, true, AT_QUEUE, "priorities", "10"},
};

/* NULL: the rule only gives a note. Nothing overrides the rules for the consumers of a queue that has none. */
static const struct correction *correction_of(const struct loading *loading, size_t rule, uint32_t index)
{
    if ((rules[rule].idle == returns_nothing || rules[rule].idle == limits_nothing) &&
        !has_consumers(loading->usage, index))
        return NULL;
    for (const struct correction *it = corrections; it < corrections + G_N_ELEMENTS(corrections); it++)
        if (it->idle == rules[rule].idle)
            return it->as_in_real_brokers && loading->scenario->profile != NULL ? NULL : it;
    return NULL;
}

static void clients_correct(struct loading *loading, const char *section, const struct correction *correction)
{
    const struct tree_node *group;
    for (guint i = 0; (group = tree_entry(loading->usage->root, section, i)) != NULL; i++)
        ignored_correct(loading, group, correction->key, correction->value);
}

static void correction_add(struct loading *loading, size_t rule, const struct tree_node *map, uint32_t index)
{
    const struct correction *correction = correction_of(loading, rule, index);
    if (correction->place == REMOVE_IT) {
        problem_remove_key(&loading->problems, map, rules[rule].key);
    } else if (correction->place == AT_CLIENTS) {
        clients_correct(loading, "producers", correction);
        clients_correct(loading, "consumers", correction);
    } else {
        if (correction->place == AT_QUEUE)
            map = tree_entry(loading->usage->root, "queues", entry_queue(loading->scenario, rules[rule].place, index));
        ignored_correct(loading, map, correction->key, correction->value);
    }
}

static bool text_is(const struct tree_node *node, const char *word)
{
    return word && node->kind == TREE_TEXT && g_str_equal(node->text, word);
}

/* The place of the key of a rule in the table of keys. */
static enum key_place rule_place(size_t rule)
{
    const char *inner = rules[rule].inner;
    return inner ? key_find(rules[rule].place, inner)->inner : rules[rule].place;
}

static void rule_apply(struct loading *loading, size_t rule, const struct tree_node *map, uint32_t index)
{
    const char *inner = rules[rule].inner;
    if (inner && map && map->kind == TREE_MAP)
        map = tree_get(map, inner);
    if (map && map->kind == TREE_LIST && map->items->len > 0) /* the first of several detectors */
        map = g_ptr_array_index(map->items, 0);
    if (!map || map->kind != TREE_MAP)
        return;
    const struct tree_node *value = tree_get(map, rules[rule].key);
    const char *fallback = key_find(rule_place(rule), rules[rule].key)->fallback;
    if (!value || value->supplied || (value->row && text_is(value, value->row->value)))
        return;
    const struct tree_node *scale = tree_get(loading->usage->root, "scale"); /* its values have its place */
    bool scaled = scale && memcmp(&scale->at, &value->at, sizeof value->at) == 0;
    if (scaled || text_is(value, fallback) || text_is(value, rules[rule].truth))
        return;
    bool idle = rules[rule].idle(loading->usage, index);
    g_autofree char *message = g_strdup_printf("'%s%s%s' has no effect: %s", inner ? inner : "", inner ? "." : "",
                                               rules[rule].key, rules[rule].why);
    if (correction_of(loading, rule, index) == NULL)
        problem_note(&loading->problems, value->at, idle, "%s", message);
    else if (ignored_report(loading, value->at, idle, "%s", message))
        correction_add(loading, rule, map, index);
}

static void rules_apply(struct loading *loading, enum key_place place, const struct tree_node *map, uint32_t index)
{
    for (size_t rule = 0; rule < G_N_ELEMENTS(rules); rule++)
        if (rules[rule].place == place)
            rule_apply(loading, rule, map, index);
}

static void named_apply(struct loading *loading, enum key_place place, const struct tree_node *named)
{
    for (guint i = 0; named && named->kind == TREE_MAP && i < named->items->len; i += 2)
        rules_apply(loading, place, g_ptr_array_index(named->items, i + 1), i / 2);
}

static void first_producer_redirect(struct loading *loading, const char *exchange)
{
    const struct tree_node *queue = tree_key(tree_entry(loading->usage->root, "producers", 0), "queue");
    g_autofree char *entry = g_strconcat("exchange: ", exchange, NULL);
    if (queue != NULL && loading->scenario->exchanges[0].type == EXCHANGE_FANOUT) /* the others need a routing key */
        problem_edit(&loading->problems, queue->at, NULL, entry);
}

static void exchanges_note(struct loading *loading, const struct tree_node *exchanges)
{
    for (uint32_t i = 0; i < loading->scenario->exchange_count; i++) {
        const struct tree_node *name = g_ptr_array_index(exchanges->items, 2 * i);
        g_autofree char *shown = problem_shown(name->text);
        g_autofree char *message =
            g_strdup_printf("the exchange '%s' has no effect: no producer publishes to it", shown);
        if (loading->scenario->profile != NULL || loading->scenario->exchange_count > 1) /* a part of a topology */
            problem_note(&loading->problems, name->at, !loading->usage->fed[i], "%s", message);
        else if (ignored_report(loading, name->at, !loading->usage->fed[i], "%s", message))
            first_producer_redirect(loading, name->text);
    }
}

/* Each replica of an active queue delivers every message. */
static void duplicates_note(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *queues = tree_get(root, "queues");
    const struct scenario *scenario = loading->scenario;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        const struct scenario_queue *queue = &scenario->queues[consumer->queue];
        if (queue->replication != REPLICATION_ACTIVE)
            continue;
        const struct tree_node *map = g_ptr_array_index(queues->items, 2 * consumer->queue + 1);
        const struct tree_node *shared = tree_get(tree_get(tree_entry(root, "consumers", i), "dedupe"), "shared");
        if (shared != NULL && shared->at.line == 0 && !consumer->store.shared) /* see design_defaults.c */
            problem_note(&loading->problems, tree_get(map, "replication")->at, true,
                         "several workers of '%s' can process the same message, because they cannot share a 'dedupe' "
                         "store %s", consumer->name, consumer->ack_every > 1 ? "with 'ack-every'" : "in a real run");
        if (consumer_rejects_copies(scenario, consumer) && !active_queue_drops(scenario, consumer->queue))
            problem_note(&loading->problems, tree_get(map, "replication")->at, true,
                         "consumer '%s' rejects only one replica's copy, so no message counts as dropped: that needs "
                         "a single consumer with its own 'dedupe' and no 'publish-to', or another 'replication'",
                         consumer->name);
    }
}

static bool confirms_without_fsync(const struct usage *usage)
{
    for (uint32_t node = 0; node < usage->scenario->node_count; node++)
        if (fsync_before_confirm(usage->strictest_fsync[node]))
            return false;
    return usage->scenario->model == MODEL_BROKER && usage->scenario->broker.name == NULL;
}

static void disk_faults_note(struct loading *loading)
{
    for (uint32_t i = 0; i < loading->scenario->fault_count; i++) {
        const struct scenario_fault *fault = &loading->scenario->faults[i];
        struct place at = {.line = fault->place.line, .column = fault->place.column};
        if (fault->kind->slows == FAULT_SLOWS_DISK)
            problem_note(&loading->problems, at, confirms_without_fsync(loading->usage),
                         "confirms do not wait for this disk, because no queue needs an fsync for them: to make them "
                         "wait, set 'fsync: each'");
        if (fault->kind->disk == FAULT_DAMAGES_DISK)
            problem_note(&loading->problems, at, restarts_no_node(loading->usage, 0),
                         "no node finds this damage, because a node reads its log only when it starts: add a 'kill' "
                         "with a 'restart'");
    }
}

/* A consumer that works for at least a tenth of the time, but has always finished when the next message of this
 * producer comes; NULL: there is none. */
static const struct scenario_consumer *consumer_in_step(const struct scenario *scenario,
                                                        const struct scenario_producer *producer)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (scenario_producer_enters(producer, consumer->queue) && !consumer->auto_ack &&
            consumer->service.kind == VARIATE_CONSTANT && consumer->service.a >= producer->interval.a / 10 &&
            consumer->service.a < producer->interval.a / producer->count)
            return consumer;
    }
    return NULL;
}

/* With a profile, the absence of duplicates would seem to be a fact about the real broker. */
static void coincidence_note(struct loading *loading, const struct scenario_fault *fault)
{
    const struct scenario *scenario = loading->scenario;
    if (scenario->profile == NULL || (fault_effects(fault) & FAULT_CRASHES) == 0 || fault->recurring ||
        fault->when.given || fault->at.kind != VARIATE_CONSTANT)
        return;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        int64_t every_ns = producer->interval.a;
        if (producer->arrivals != ARRIVALS_PERIODIC || producer->interval.kind != VARIATE_CONSTANT || every_ns <= 0 ||
            producer->messages != 0 || fault->at.a % every_ns != 0 || consumer_in_step(scenario, producer) == NULL)
            continue;
        g_autofree char *from = duration_text(fault->at.a), *to = duration_text(ns_later(fault->at.a, every_ns));
        problem_note(&loading->problems, (struct place){.line = fault->place.line, .column = fault->place.column}, true,
                     "this fault comes just before a publish of '%s', when '%s' is always idle. A real fault can also "
                     "repeat a task: write 'at: uniform(%s..%s)'",
                     producer->name, consumer_in_step(scenario, producer)->name, from, to);
        return;
    }
}

void load_unused(struct loading *loading, const struct tree_node *root)
{
    if (problems_any(&loading->problems))
        return; /* notes are not shown after a problem, and the scenario may be incomplete */
    loading->usage = usage_new(loading->scenario);
    loading->usage->root = root;
    rules_apply(loading, IN_CLUSTER, tree_get(root, "cluster"), 0);
    rules_apply(loading, IN_CHECK, tree_get(root, "check"), 0);
    named_apply(loading, IN_QUEUE, tree_get(root, "queues"));
    const struct tree_node *bindings = tree_get(root, "bindings");
    for (guint i = 0; bindings && i < bindings->items->len; i++)
        rules_apply(loading, IN_BINDING, g_ptr_array_index(bindings->items, i), i);
    exchanges_note(loading, tree_get(root, "exchanges"));
    named_apply(loading, IN_PRODUCER, tree_get(root, "producers"));
    named_apply(loading, IN_CONSUMER, tree_get(root, "consumers"));
    duplicates_note(loading, root);
    disk_faults_note(loading);
    for (uint32_t i = 0; i < loading->scenario->fault_count; i++)
        coincidence_note(loading, &loading->scenario->faults[i]);
    g_clear_pointer(&loading->usage, usage_free);
}
