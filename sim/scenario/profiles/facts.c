/* Flattens one queue of a scenario, with its clients, cluster and faults, into facts: pairs such as
 * "consumers.*.prefetch = 30". recordings.c compares them with the facts of experiments on real brokers, to tell
 * whether a measurement supports a simulated result. */
#include "sim/scenario/profiles/facts.h"

#include <string.h>

#include "models/base/bits.h"
#include "models/base/units.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/profiles/situations.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define FAULTS_NAMED_MAX 6 /* of more faults, only the number is a fact */

/* These keys do not change the behaviour of a broker, or other facts stand for them. */
static const char *const irrelevant[] = {"schema",
                                         "name",
                                         "description",
                                         "figures",
                                         "broker",
                                         "profile",
                                         "seed",
                                         "duration",
                                         "scale",
                                         "warm-up",
                                         "delivery-warm-up",
                                         "load-offset",
                                         "load-ends",
                                         "drain.for",
                                         "measures",
                                         "expect",
                                         "check",
                                         "variants",
                                         "vary",
                                         "queues",
                                         "producers",
                                         "consumers",
                                         "faults",
                                         "cluster.nodes",
                                         "cluster.placement",
                                         "queues.*.replication",
                                         "producers.*.acks",
                                         "producers.*.idempotent",
                                         "producers.*.client",
                                         "producers.*.queue",
                                         "producers.*.connect",
                                         "producers.*.messages",
                                         "consumers.*.client",
                                         "consumers.*.queue",
                                         "consumers.*.connect",
                                         NULL};

/* Their values are the user's names, so only their presence is a fact. */
static const char *const of_names[] = {"queue",       "exchange",  "to-exchange", "alternate",
                                       "routing-key", "arguments", "headers",     NULL};

struct gathering {
    const struct scenario *scenario;
    uint32_t queue;
    struct facts *facts;
    GHashTable *seen; /* "NAME=VALUE" */
    node_set hit;     /* bit per node that a fault hits */
};

static void fact_add(struct gathering *gathering, struct fact fact)
{
    if (!g_hash_table_add(gathering->seen, g_strconcat(fact.name, "=", fact.value, NULL)))
        return;
    fact.name = g_strdup(fact.name);
    fact.value = g_strdup(fact.value);
    fact.usual = g_strdup(fact.usual);
    g_array_append_val(gathering->facts->list, fact);
}

static void number_add(struct gathering *gathering, char *name, double number, enum fact_match match)
{
    g_autofree char *value = g_strdup_printf("%.0f", MIN(number, 1e18));
    fact_add(gathering, (struct fact){name, value, .written = true, .match = match});
}

/* ---- keys ---- */

static const char *key_default(const struct key *key)
{
    return key->real_fallback != NULL ? key->real_fallback : key->fallback;
}

/* The value of the broker's profile, or else the default. Clients mix the rows of two profiles, so only their default
 * counts. A detector of the scenario replaces those of the profile, so its kind is never usual. */
static const char *value_usual(const struct tree_node *node, const struct key *key, const char *name, bool optional)
{
    bool of_client = g_str_has_prefix(name, FACT_OF_PRODUCERS) || g_str_has_prefix(name, FACT_OF_CONSUMERS);
    if (node->row != NULL && (!of_client || g_str_equal(key->name, "lost-prefetch"))) /* a rule of the broker */
        return node->row->value;
    return optional || g_str_equal(name, "cluster.detector.kind") ? NULL : key_default(key);
}

static void map_gather(struct gathering *gathering, const struct tree_node *map, enum key_place place,
                       const char *prefix, bool optional);

/* `optional`: other scenarios can lack the mapping of this key. */
static void key_gather(struct gathering *gathering, const struct tree_node *node, const struct key *key, char *name,
                       bool optional)
{
    if (key->shape != KEY_MAP && key->shape != KEY_NAMED && key->shape != KEY_LIST) {
        g_autofree char *text = node->text != NULL ? g_strdup(node->text) : tree_inline(node);
        bool counts = key->shape == KEY_OWN && text[strspn(text, "0123456789")] == '\0';
        const char *supplied = node->row != NULL ? node->row->value : key_default(key);
        fact_add(gathering, (struct fact){name, g_strv_contains(of_names, key->name) ? "..." : text,
                                          (char *)value_usual(node, key, name, optional),
                                          g_strcmp0(text, supplied) != 0, counts ? FACT_EQUAL : FACT_BETWEEN});
        return;
    }
    g_autofree char *prefix = g_strconcat(name, key->shape == KEY_MAP ? "." : ".*.", NULL);
    optional = optional || key->optional || key->shape != KEY_MAP;
    if (key->shape == KEY_MAP && node->kind == TREE_MAP) {
        map_gather(gathering, node, key->inner, prefix, optional);
        return;
    }
    for (guint i = 0; node->items != NULL && i < node->items->len; i++)
        map_gather(gathering, node->items->pdata[i], key->inner, prefix, optional);
}

static void map_gather(struct gathering *gathering, const struct tree_node *map, enum key_place place,
                       const char *prefix, bool optional)
{
    for (guint i = 0; map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct key *key = key_find(place, ((const struct tree_node *)map->items->pdata[i])->text);
        g_autofree char *name = g_strconcat(prefix, key->name, NULL);
        const struct tree_node *window = key->inner == IN_DEDUPE ? tree_get(map->items->pdata[i + 1], "window") : NULL;
        bool is_off = window != NULL && g_strcmp0(window->text, "0") == 0; /* the same as no `dedupe` */
        if (!g_strv_contains(irrelevant, name) && !is_off)
            key_gather(gathering, map->items->pdata[i + 1], key, name, optional);
    }
}

/* ---- faults ---- */

struct targets {
    node_set nodes; /* bits */
    const char *client;
};

/* So many of these nodes, the queue's leader first. 0: all. */
static node_set nodes_some(const struct gathering *gathering, node_set nodes, uint32_t count)
{
    node_set some = nodes & node_bit(gathering->scenario->queues[gathering->queue].first);
    for (uint32_t node = 0; node < NODES_MAX && bits_count(some) < count; node++)
        some |= nodes & node_bit(node);
    return count == 0 ? nodes : some;
}

static node_set nodes_all(const struct scenario *scenario)
{
    return nodes_below(scenario->node_count);
}

static void targets_add(const struct gathering *gathering, const struct scenario_selector *selector,
                        struct targets *targets)
{
    const struct scenario *scenario = gathering->scenario;
    bool of_queue =
        selector->kind == SELECT_PRIMARY || selector->kind == SELECT_BACKUPS || selector->kind == SELECT_REPLICAS;
    const struct scenario_queue *queue = &scenario->queues[of_queue ? selector->queue : gathering->queue];
    node_set leader = node_bit(queue->first);
    if (selector->kind == SELECT_PRODUCER)
        targets->client = scenario_producer_enters(&scenario->producers[selector->client], gathering->queue)
                              ? "a producer"
                              : FACTS_OTHER_CLIENT;
    else if (selector->kind == SELECT_CONSUMER)
        targets->client =
            scenario->consumers[selector->client].queue == gathering->queue ? "a consumer" : FACTS_OTHER_CLIENT;
    else if (selector->kind == SELECT_DEPENDENCY)
        targets->client = FACTS_OTHER_CLIENT;
    else if (selector->kind == SELECT_NODES)
        targets->nodes |= selector->nodes;
    else if (selector->kind == SELECT_PRIMARY)
        targets->nodes |= leader;
    else if (selector->kind == SELECT_PROGRAM_NODE || selector->kind == SELECT_PROGRAM_NODES)
        targets->nodes |= nodes_some(gathering, nodes_all(scenario), 1);
    else if (of_queue)
        targets->nodes |=
            nodes_some(gathering, queue->replicas & ~(selector->kind == SELECT_BACKUPS ? leader : 0), selector->count);
    else
        targets->nodes |= nodes_some(gathering, nodes_all(scenario), selector->count);
}

/* A partition hits all groups but the largest. Returns the nodes of all groups. */
static node_set groups_add(const struct gathering *gathering, const struct scenario_fault *fault,
                           struct targets *targets)
{
    node_set grouped = 0, largest = 0;
    for (uint32_t i = 0; i < fault->group_count; i++) {
        targets->nodes = 0;
        for (uint32_t member = 0; member < fault->groups[i].count; member++)
            targets_add(gathering, &fault->groups[i].members[member], targets);
        if (bits_count(targets->nodes & ~grouped) >= bits_count(largest))
            largest = targets->nodes & ~grouped;
        grouped |= targets->nodes;
    }
    targets->nodes = grouped & ~largest;
    return grouped;
}

static void nodes_append(const struct gathering *gathering, GString *words, node_set nodes)
{
    const struct scenario_queue *queue = &gathering->scenario->queues[gathering->queue];
    const char *leader = queue->replication == REPLICATION_NONE ? "the queue's node" : "the leader";
    bool leads = (nodes >> queue->first & 1) != 0;
    if (queue->replication == REPLICATION_ACTIVE)
        g_string_append_printf(words, "%u of %u replicas", bits_count(nodes & queue->replicas),
                               bits_count(queue->replicas));
    else if (bits_count(nodes) == 1)
        g_string_append(words, leads ? leader : (nodes & queue->replicas) != 0 ? "a follower" : "another node");
    else if (nodes == nodes_all(gathering->scenario))
        g_string_append(words, "all nodes");
    else
        g_string_append_printf(words, "%u nodes %s %s", bits_count(nodes), leads ? "with" : "without", leader);
}

static char *fault_words(struct gathering *gathering, const struct scenario_fault *fault, const char *action)
{
    if (fault->random != NULL)
        return g_strconcat(action, " of random nodes", NULL);
    const struct fault_kind *kind = fault->kind;
    struct targets targets = {0};
    node_set grouped = groups_add(gathering, fault, &targets);
    if (kind->scope != FAULT_OF_GROUPS)
        targets_add(gathering, &fault->target, &targets);
    if (kind->scope == FAULT_OF_LINK && !fault->any_peer)
        targets_add(gathering, &fault->other, &targets);
    gathering->hit |= targets.nodes;
    GString *words = g_string_new(action);
    g_string_append(words, FACTS_TARGET);
    if (targets.nodes != 0 || targets.client == NULL)
        nodes_append(gathering, words, targets.nodes);
    if (targets.client != NULL)
        g_string_append_printf(words, "%s%s", targets.nodes != 0 ? " and " : "", targets.client);
    if (fault->group_count > 2)
        g_string_append_printf(words, " in %u groups", fault->group_count);
    if (fault->group_count > 0 && grouped != nodes_all(gathering->scenario))
        g_string_append(words, " from a part of the cluster");
    if (fault->one_way)
        g_string_append(words, " in one direction");
    if (kind->ends_with != NULL && !fault->ends)
        g_string_append(words, " without an end");
    return g_string_free(words, FALSE);
}

static void fault_gather(struct gathering *gathering, const struct scenario_fault *fault, const struct tree_node *map)
{
    const struct fault_kind *kind = fault->random != NULL ? fault->random : fault->kind;
    const char *action = kind->keys[0].name;
    struct fact_fault named = {action, fault_words(gathering, fault, action), NULL, fault->entry};
    if (kind->scope == FAULT_OF_BORDER)
        named.akin = g_strconcat("partition", named.words + strlen(action), NULL);
    g_array_append_val(gathering->facts->each_fault, named);
    for (guint i = 0; i < map->items->len; i += 2) {
        const char *word = ((const struct tree_node *)map->items->pdata[i])->text;
        const struct key *key = kind->keys;
        while (key->name != NULL && (key->place != IN_FAULT || !g_str_equal(key->name, word)))
            key++;
        if ((key == kind->keys && key->shape != KEY_MAP) || g_str_equal(word, "name") || g_str_equal(word, "at"))
            continue;
        g_autofree char *name = g_strconcat(FACT_OF_FAULTS, action, key == kind->keys ? NULL : ".", word, NULL);
        key_gather(gathering, map->items->pdata[i + 1], key->name != NULL ? key : key_find(IN_FAULT, word), name,
                   false);
    }
}

static int earlier_first(const void *left, const void *right)
{
    int64_t left_ns = variate_typical_ns(&(*(const struct scenario_fault *const *)left)->at);
    int64_t right_ns = variate_typical_ns(&(*(const struct scenario_fault *const *)right)->at);
    return (left_ns > right_ns) - (left_ns < right_ns);
}

static void faults_gather(struct gathering *gathering, const struct tree_node *list)
{
    const struct scenario *scenario = gathering->scenario;
    g_autoptr(GPtrArray) faults = g_ptr_array_new();
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (i == 0 || scenario->faults[i].entry != scenario->faults[i - 1].entry)
            g_ptr_array_add(faults, &scenario->faults[i]);
    g_ptr_array_sort(faults, earlier_first);
    GString *words = g_string_new(faults->len == 0 ? FACTS_NO_FAULT : NULL);
    int64_t began_ns = 0, ends_ns = 0;
    for (guint i = 0; i < MIN(faults->len, FAULTS_NAMED_MAX); i++) {
        const struct scenario_fault *fault = faults->pdata[i];
        int64_t at_ns = variate_typical_ns(&fault->at);
        fault_gather(gathering, fault, list->items->pdata[fault->entry]);
        if (i > 0) {
            g_autofree char *distance = duration_text(at_ns - began_ns);
            fact_add(gathering, (struct fact){FACT_OF_FAULTS "distance", distance, .written = true});
            g_string_append(words, at_ns < ends_ns ? ", meanwhile " : ", then ");
        }
        g_string_append(words, g_array_index(gathering->facts->each_fault, struct fact_fault, i).words);
        int64_t length_ns = fault->ends ? variate_typical_ns(&fault->length) : 0;
        began_ns = at_ns;
        ends_ns = MAX(ends_ns, fault->kind->ends_with != NULL && !fault->ends ? INT64_MAX : at_ns + length_ns);
    }
    if (faults->len > FAULTS_NAMED_MAX)
        g_string_append_printf(words, ", then %u" FACTS_MORE, faults->len - FAULTS_NAMED_MAX);
    gathering->facts->faults = g_string_free(words, FALSE);
}

/* ---- clients ---- */

static void group_gather(struct gathering *gathering, const struct tree_node *map, enum key_place place,
                         const struct scenario_access *access, uint32_t first_node)
{
    const char *prefix = place == IN_PRODUCER ? FACT_OF_PRODUCERS : FACT_OF_CONSUMERS;
    const struct tree_node *library = tree_get(map, "client");
    g_autofree char *client = g_strconcat(prefix, "client", NULL), *connect = g_strconcat(prefix, "connect", NULL);
    fact_add(gathering, (struct fact){client, library != NULL ? library->text : PROFILE_NONE, .usual = PROFILE_NONE});
    bool written = access->balanced || first_node != SCENARIO_ANY_NODE;
    node_set first = first_node == SCENARIO_ANY_NODE ? nodes_all(gathering->scenario) : node_bit(first_node);
    if (access->balanced)
        fact_add(gathering, (struct fact){connect, "balancer", .written = true});
    else if (access->address_count > 0 && access->address_count < gathering->scenario->node_count)
        fact_add(gathering, (struct fact){connect, "only some nodes", .written = true});
    if (!access->balanced && (first & gathering->hit) != 0)
        fact_add(gathering, (struct fact){connect, FACTS_NODE " with a fault", .written = written});
    if (!access->balanced && (first & ~gathering->hit) != 0)
        fact_add(gathering, (struct fact){connect, FACTS_NODE " without a fault", .written = written});
    map_gather(gathering, map, place, prefix, false);
}

/* The effects of two keys, since 'auto' stands for any of their values. */
static void confirms_gather(struct gathering *gathering, const struct scenario_producer *producer)
{
    static char *const acks[] = {[ACKS_NONE] = "0", [ACKS_LEADER] = "1", [ACKS_ALL] = "all"};
    const struct scenario *scenario = gathering->scenario;
    fact_add(gathering, (struct fact){FACT_OF_PRODUCERS "acks", acks[scenario_acks(scenario, producer)], "all",
                                      producer->acks != ACKS_AUTO, FACT_EQUAL});
    fact_add(gathering, (struct fact){FACT_OF_PRODUCERS "idempotent",
                                      scenario_is_idempotent(scenario, producer) ? "true" : "false", "false",
                                      producer->idempotence == IDEMPOTENCE_ON, FACT_EQUAL});
}

/* Also the amounts that no single key shows. The backlog is that which slow consumers leave without any fault. */
static void clients_gather(struct gathering *gathering, const struct tree_node *tree)
{
    const struct scenario *scenario = gathering->scenario;
    double producers = 0, consumers = 0, all_messages = 0, backlog = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        all_messages += producer_messages_planned(scenario, producer);
        if (!scenario_producer_enters(producer, gathering->queue) && producer->queue != SCENARIO_UNROUTABLE)
            continue;
        producers += producer->count;
        backlog += producer_messages_planned(scenario, producer);
        if (producer->stage != 0)
            continue;
        group_gather(gathering, tree_entry(tree, "producers", i), IN_PRODUCER, &producer->access, producer->first_node);
        confirms_gather(gathering, producer);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue != gathering->queue)
            continue;
        consumers += consumer->count;
        backlog -= consumer->count * (double)scenario->duration_ns / (double)MAX(variate_mean(&consumer->service), 1);
        group_gather(gathering, tree_entry(tree, "consumers", i), IN_CONSUMER, &consumer->access, consumer->first_node);
    }
    number_add(gathering, FACT_PRODUCER_COUNT, producers, FACT_BETWEEN);
    number_add(gathering, FACT_CONSUMER_COUNT, consumers, FACT_BETWEEN);
    number_add(gathering, "messages per second", all_messages * NS_PER_S / (double)scenario->duration_ns, FACT_AT_MOST);
    number_add(gathering, FACT_BACKLOG, MAX(backlog, 0), FACT_AT_MOST);
}

/* ---- the case ---- */

void facts_init(struct facts *facts, const struct scenario *scenario, const struct tree_node *tree, uint32_t queue)
{
    const struct tree_node *of_queue = tree_entry(tree, "queues", queue);
    const struct tree_node *replication = tree_get(of_queue, "replication");
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    *facts = (struct facts){.replication = replication != NULL ? replication->text : "none",
                            .each_fault = g_array_new(FALSE, FALSE, sizeof(struct fact_fault)),
                            .list = g_array_new(FALSE, FALSE, sizeof(struct fact))};
    struct gathering gathering = {.scenario = scenario, .queue = queue, .facts = facts, .seen = seen};
    faults_gather(&gathering, tree_get(tree, "faults"));
    number_add(&gathering, "cluster.nodes", scenario_brokers(scenario), FACT_EQUAL);
    number_add(&gathering, "queues", scenario->queue_count, FACT_AT_MOST);
    map_gather(&gathering, tree, IN_SCENARIO, "", false);
    map_gather(&gathering, of_queue, IN_QUEUE, "queues.*.", false);
    clients_gather(&gathering, tree);
}

void facts_clear(struct facts *facts)
{
    for (guint i = 0; i < facts->list->len; i++) {
        struct fact *fact = &g_array_index(facts->list, struct fact, i);
        g_free(fact->name);
        g_free(fact->value);
        g_free(fact->usual);
    }
    for (guint i = 0; i < facts->each_fault->len; i++) {
        g_free(g_array_index(facts->each_fault, struct fact_fault, i).words);
        g_free(g_array_index(facts->each_fault, struct fact_fault, i).akin);
    }
    g_array_unref(facts->list);
    g_array_unref(facts->each_fault);
    g_free(facts->faults);
}
