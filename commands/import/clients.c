/* Each binding gets a producer whose key matches it, queues that receive no message then get a producer of their own,
 * and each queue with messages gets a consumer, as long as the scenario has room for clients. To find the queues
 * of each producer, the scenario is loaded once. */
#include "commands/import/clients.h"

#include <string.h>

#include "sim/scenario/load_limits.h"
#include "sim/scenario/yaml_tree.h"

struct clients {
    struct import *import;
    bool *reached; /* [queue] */
    guint count;   /* producers, and a consumer for each reached queue */
    bool full;     /* a client had no room */
};

static const char *queue_name(const struct import *import, guint queue)
{
    return ((const struct tree_node *)import->queues->items->pdata[2 * (size_t)queue])->text;
}

/* Adds a group under the next free name, such as producer3. `number` is that of the previous one. */
static struct tree_node *group_add(struct tree_node *groups, const char *kind, guint *number)
{
    char name[32];
    do
        g_snprintf(name, sizeof name, "%s%u", kind, ++*number);
    while (tree_get(groups, name) != NULL);
    struct tree_node *group = tree_collection(TREE_MAP, NOWHERE);
    tree_put(groups, name, group);
    return group;
}

/* A key that matches the pattern of a binding. If it is too long, the pattern serves: it matches itself. */
static char *key_for(const char *pattern)
{
    g_auto(GStrv) words = g_strsplit(pattern, ".", -1);
    for (guint i = 0; words[i] != NULL; i++)
        if (g_str_equal(words[i], "*") || g_str_equal(words[i], "#")) {
            g_free(words[i]);
            words[i] = g_strdup("any");
        }
    g_autofree char *key = g_strjoinv(".", words);
    return g_strdup(strlen(key) <= BROKER_NAME_MAX_BYTES ? key : pattern);
}

/* The exchanges whose messages come from another exchange. Clients seldom publish to them. */
static GHashTable *fed_exchanges(const struct import *import)
{
    GHashTable *fed = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < import->bindings->items->len; i++)
        g_hash_table_add(fed, g_strdup(text_of(import->bindings->items->pdata[i], "to-exchange", "")));
    for (guint i = 1; i < import->exchanges->items->len; i += 2)
        g_hash_table_add(fed, g_strdup(text_of(import->exchanges->items->pdata[i], "alternate", "")));
    return fed;
}

/* Headers that match the arguments of a binding. */
static struct tree_node *headers_for(const struct tree_node *arguments)
{
    struct tree_node *headers = tree_collection(TREE_MAP, NOWHERE);
    for (guint i = 0; i < arguments->items->len; i += 2) {
        const char *name = ((const struct tree_node *)arguments->items->pdata[i])->text;
        if (!g_str_equal(name, "x-match"))
            put_text(headers, name, text_of(arguments, name, "any"));
    }
    return headers;
}

/* One producer for each exchange and key, or set of headers. */
static struct tree_node *candidates_new(const struct import *import)
{
    struct tree_node *producers = tree_collection(TREE_MAP, NOWHERE);
    g_autoptr(GHashTable) fed = fed_exchanges(import);
    g_autoptr(GHashTable) done = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0, number = 0; i < import->bindings->items->len && number < CLIENTS_MAX; i++) {
        const struct tree_node *binding = import->bindings->items->pdata[i];
        const char *exchange = text_of(binding, "exchange", ""), *pattern = text_of(binding, "routing-key", "");
        const char *type = text_of(tree_get(import->exchanges, exchange), "type", "");
        const struct tree_node *arguments = tree_get(binding, "arguments");
        g_autofree char *key = arguments != NULL            ? tree_inline(arguments)
                               : g_str_equal(type, "topic") ? key_for(pattern)
                                                            : g_strdup(pattern);
        if (g_hash_table_contains(fed, exchange) || !g_hash_table_add(done, g_strconcat(exchange, "\n", key, NULL)))
            continue;
        struct tree_node *producer = group_add(producers, "producer", &number);
        put_text(producer, "exchange", exchange);
        if (arguments != NULL)
            tree_put(producer, "headers", headers_for(arguments));
        if (tree_get(binding, "routing-key") != NULL)
            put_text(producer, "routing-key", key);
        put_text(producer, "rate", "10/s");
    }
    return producers;
}

/* The scenario with these producers, one node, and queues without settings. NULL after a problem. */
static struct scenario *routes_load(struct import *import, const struct tree_node *producers)
{
    struct tree_node *tree = tree_collection(TREE_MAP, NOWHERE), *queues = tree_collection(TREE_MAP, NOWHERE);
    for (guint queue = 0; queue < import->queues->items->len / 2; queue++)
        tree_put(queues, queue_name(import, queue), tree_collection(TREE_MAP, NOWHERE));
    tree_put(tree, "queues", queues);
    tree_put(tree, "exchanges", tree_copy(import->exchanges));
    tree_put(tree, "bindings", tree_copy(import->bindings));
    tree_put(tree, "producers", tree_copy(producers));
    struct scenario *scenario = import_load(import, tree);
    tree_free(tree);
    return scenario;
}

/* Takes room for a producer and for the consumers of its queues. Returns false if there is too little. */
static bool room_take(struct clients *clients, const struct scenario_producer *producer)
{
    bool routed = producer->queue != SCENARIO_UNROUTABLE;
    guint needed = routed && !clients->reached[producer->queue] ? 2 : 1;
    for (uint32_t i = 0; i < producer->further_count; i++)
        needed += !clients->reached[producer->further[i]];
    if (clients->count + needed > CLIENTS_MAX) {
        clients->full = true;
        return false;
    }
    clients->count += needed;
    if (routed)
        clients->reached[producer->queue] = true;
    for (uint32_t i = 0; i < producer->further_count; i++)
        clients->reached[producer->further[i]] = true;
    return true;
}

static void exchange_producers_add(struct clients *clients)
{
    struct import *import = clients->import;
    struct tree_node *candidates = candidates_new(import);
    struct scenario *scenario = candidates->items->len > 0 ? routes_load(import, candidates) : NULL;
    for (uint32_t i = 0; scenario != NULL && i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (room_take(clients, producer))
            tree_put(import->producers, producer->name, tree_copy(tree_get(candidates, producer->name)));
    }
    scenario_free(scenario);
    tree_free(candidates);
}

void example_clients_add(struct import *import)
{
    guint queues = import->queues->items->len / 2;
    g_autofree bool *reached = g_new0(bool, queues + 1);
    struct clients clients = {.import = import, .reached = reached};
    exchange_producers_add(&clients);
    guint producers = import->producers->items->len / 2, consumers = 0;
    for (guint queue = 0; queue < queues; queue++) {
        if (!reached[queue] && room_take(&clients, &(struct scenario_producer){.queue = queue})) {
            struct tree_node *producer = group_add(import->producers, "producer", &producers);
            put_text(producer, "queue", queue_name(import, queue));
            put_text(producer, "rate", "10/s");
        }
        if (reached[queue])
            put_text(group_add(import->consumers, "consumer", &consumers), "queue", queue_name(import, queue));
    }
    if (clients.full)
        problem_note(&import->problems, NOWHERE, true,
                     "a scenario can have at most %d clients: the examples use %u of the %u queues, and not every "
                     "binding",
                     CLIENTS_MAX, consumers, queues);
}
