/* Adds producers and consumers to the scenario that `crashq import` builds from a broker's files. Most files describe
 * no traffic, so most clients are examples.
 *
 * Each binding gets a producer whose key matches it, queues that receive no message then get a producer of their own,
 * and each queue with messages gets a consumer, as long as the scenario has room for clients. To find the queues
 * of each producer, the scenario is loaded once.
 *
 * A dead-letter queue gets no producer, because only the broker sends to it.
 *
 * If a file has the rate of a queue, only its own producer feeds it, and it has the consumers of the file. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "sim/scenario/load_limits.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct clients {
    struct import *import;
    bool *reached;       /* [queue] */
    bool *only_letters;  /* [queue]: it is a dead-letter queue */
    GPtrArray *unwanted; /* their producers, which are removed at the end so that the others keep their numbers */
    guint count;         /* producers, and a consumer for each reached queue */
    bool full;           /* a client had no room */
};

static const char *queue_name(const struct import *import, guint queue)
{
    return ((const struct tree_node *)import->queues->items->pdata[2 * (size_t)queue])->text;
}

/* The state of the running queue, or NULL. */
static const struct tree_node *queue_statistics(const struct import *import, guint queue)
{
    const struct origin *origin = g_hash_table_lookup(import->origins, queue_name(import, queue));
    return origin != NULL ? origin->observed : NULL;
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

/* ---- dead-letter queues ---- */

/* Where a queue sends its dead letters. */
struct letter_route {
    const char *exchange; /* "": the default exchange */
    const char *key;      /* NULL: a message keeps its key */
    bool may_delay;       /* the queue has a TTL, so its dead letters can be ordinary jobs that had to wait */
};

static GArray *letter_routes_new(const struct import *import)
{
    GArray *routes = g_array_new(FALSE, FALSE, sizeof(struct letter_route));
    const struct tree_node *queue;
    for (guint i = 1; (queue = item_at(import->queues, i)) != NULL; i += 2) {
        const struct tree_node *letters = map_at(queue, "dead-letter");
        struct letter_route route = {text_of(letters, "exchange", ""),
                                     text_of(letters, "routing-key", text_of(letters, "queue", NULL)),
                                     has_any(queue, "ttl")};
        if (letters != NULL && (*route.exchange != '\0' || route.key != NULL))
            g_array_append_val(routes, route);
    }
    return routes;
}

static bool is_named_for_letters(const char *queue)
{
    return text_matches(queue, "(?i)dead(?!line)|dl[qx]");
}

/* Whether the broker sends failed messages through this binding. */
static bool takes_letters(const struct import *import, const GArray *routes, const char *exchange, const char *pattern,
                          const char *queue)
{
    const char *type = text_of(tree_get(import->exchanges, exchange), "type", "direct");
    for (guint i = 0; i < routes->len; i++) {
        const struct letter_route *route = &g_array_index(routes, struct letter_route, i);
        if (!g_str_equal(route->exchange, exchange))
            continue;
        bool matches = route->key == NULL || pattern == NULL || g_str_equal(route->key, pattern) ||
                       (g_str_equal(type, "topic") && topic_matches(pattern, route->key));
        if (matches && (!route->may_delay || is_named_for_letters(queue)))
            return true;
    }
    return false;
}

/* A dead-letter queue gets failed messages, and has no binding for others. Clients also publish to the queues of a
 * retry loop, which pass their own dead letters on. In doubt a queue keeps its producer, so that an audit misses no
 * risk. */
static void letter_queues_find(const struct import *import, bool *ret_only_letters)
{
    g_autoptr(GArray) routes = letter_routes_new(import);
    g_autoptr(GHashTable) with_letters = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) with_others = g_hash_table_new(g_str_hash, g_str_equal);
    const struct tree_node *binding;
    for (guint i = 0; (binding = item_at(import->bindings, i)) != NULL; i++) {
        const char *queue = text_of(binding, "queue", ""), *exchange = text_of(binding, "exchange", "");
        bool takes = takes_letters(import, routes, exchange, text_of(binding, "routing-key", NULL), queue);
        g_hash_table_add(takes ? with_letters : with_others, (char *)queue);
    }
    for (guint queue = 0; queue < import->queues->items->len / 2; queue++) {
        const char *name = queue_name(import, queue);
        bool gets_letters = g_hash_table_contains(with_letters, name) || takes_letters(import, routes, "", name, name);
        bool may_retry = has_any(item_at(import->queues, 2 * queue + 1), "dead-letter") && !is_named_for_letters(name);
        ret_only_letters[queue] = gets_letters && !g_hash_table_contains(with_others, name) && !may_retry &&
                                  !has_any(queue_statistics(import, queue), "rate");
    }
}

/* ---- producers ---- */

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
static bool clients_reserve(struct clients *clients, const struct scenario_producer *producer)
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

static bool feeds_measured_queue(const struct import *import, const struct scenario_producer *producer)
{
    bool feeds = producer->queue != SCENARIO_UNROUTABLE && has_any(queue_statistics(import, producer->queue), "rate");
    for (uint32_t i = 0; i < producer->further_count; i++)
        feeds = feeds || has_any(queue_statistics(import, producer->further[i]), "rate");
    return feeds;
}

static bool feeds_only_letters(const struct clients *clients, const struct scenario_producer *producer)
{
    bool only = producer->queue != SCENARIO_UNROUTABLE && clients->only_letters[producer->queue];
    for (uint32_t i = 0; i < producer->further_count; i++)
        only = only && clients->only_letters[producer->further[i]];
    return only;
}

static void exchange_producers_add(struct clients *clients)
{
    struct import *import = clients->import;
    struct tree_node *candidates = candidates_new(import);
    struct scenario *scenario = candidates->items->len > 0 ? routes_load(import, candidates) : NULL;
    for (uint32_t i = 0; scenario != NULL && i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (feeds_measured_queue(import, producer) || !clients_reserve(clients, producer))
            continue;
        tree_put(import->producers, producer->name, tree_copy(tree_get(candidates, producer->name)));
        if (feeds_only_letters(clients, producer))
            g_ptr_array_add(clients->unwanted, g_strdup(producer->name));
    }
    scenario_free(scenario);
    tree_free(candidates);
}

static void producer_fill(struct import *import, struct tree_node *producer, guint queue)
{
    const struct tree_node *observed = queue_statistics(import, queue);
    g_autofree char *rate = g_strconcat(text_at(observed, "rate", "10"), "/s", NULL);
    put_text(producer, "queue", queue_name(import, queue));
    put_text(producer, "rate", rate);
    if (has_any(observed, "size"))
        import_amount_put(import, producer, key_find(IN_PRODUCER, "size"),
                          (struct amount){(guint64)import_number(import, observed, "size", 1), "queue",
                                          queue_name(import, queue), observed->at});
    import->has_traffic |= has_any(observed, "rate");
}

/* ---- consumers ---- */

static void group_fill(struct import *import, struct tree_node *group, const struct tree_node *seen)
{
    gint64 prefetch = import_number(import, seen, "prefetch", -1);
    if (has_any(seen, "ack"))
        put_from(group, "ack", seen, "ack");
    else if (prefetch == 0 || prefetch > G_MAXUINT16)
        put_text(group, "prefetch", "unlimited");
    else if (prefetch > 0)
        put_count(group, "prefetch", (guint64)prefetch);
}

/* Adds a group for each kind of consumer. Those that the file counts but does not list join the first one.
 *
 * The file has no service times. With the usual one, the consumers of a busy queue could not keep up. */
static void groups_add(struct clients *clients, guint queue, gint64 wanted, double rate, guint *number)
{
    enum { USUAL_SERVICE_US = 500 };
    struct import *import = clients->import;
    const struct tree_node *observed = queue_statistics(import, queue), *groups = map_at(observed, "groups");
    gint64 unlisted = wanted;
    for (guint i = 1; item_at(groups, i) != NULL; i += 2)
        unlisted -= import_number(import, item_at(groups, i), "count", 0);
    double all = (double)CLAMP(wanted, 1, CLIENTS_MAX - clients->count + 1);
    clients->count--; /* clients_reserve() has counted one */
    for (guint i = 1; i == 1 || item_at(groups, i) != NULL; i += 2) {
        const struct tree_node *seen = item_at(groups, i);
        gint64 own = MAX(import_number(import, seen, "count", 0) + (i == 1 ? MAX(unlisted, 0) : 0), 1);
        guint count = (guint)MIN(own, CLIENTS_MAX - clients->count);
        if (observed != NULL && count < own)
            notes_add(count == 0 ? import->gaps : import->notes, observed->at,
                      "the scenario has no room for all its consumers", "queue", queue_name(import, queue), NULL);
        if (count == 0)
            return;
        clients->count += count;
        struct tree_node *group = group_add(import->consumers, "consumer", number);
        put_text(group, "queue", queue_name(import, queue));
        if (count > 1)
            put_count(group, "count", count);
        if (2 * rate * USUAL_SERVICE_US > 1e6 * all) {
            g_autofree char *service = g_strdup_printf("%uus", (guint)(1e6 * all / (2 * rate)));
            put_text(group, "service", service);
        }
        group_fill(import, group, seen);
    }
}

static void consumers_add(struct clients *clients, guint queue, guint *number)
{
    struct import *import = clients->import;
    const struct tree_node *observed = queue_statistics(import, queue);
    const char *name = queue_name(import, queue);
    gint64 wanted = import_number(import, observed, "consumers", 1);
    double rate = g_ascii_strtod(text_at(observed, "rate", "0"), NULL);
    if (observed != NULL && rate == 0 && !clients->only_letters[queue])
        notes_add(import->notes, observed->at, "the file has no rate above 0, so an example feeds it", "queue", name,
                  NULL);
    if (observed != NULL && wanted == 0)
        notes_add(import->notes, observed->at,
                  rate > 0 ? "it has no consumer, so its messages stay" : "it has no consumer, and gets an example",
                  "queue", name, NULL);
    if (wanted > 0 || rate == 0)
        groups_add(clients, queue, wanted, rate, number);
}

struct tree_node *example_pair_add(struct import *import, const char *queue)
{
    guint producers = import->producers->items->len / 2, consumers = producers;
    struct tree_node *producer = group_add(import->producers, "producer", &producers);
    struct tree_node *consumer = group_add(import->consumers, "consumer", &consumers);
    put_text(producer, "queue", queue);
    put_text(producer, "rate", "10/s");
    put_text(consumer, "queue", queue);
    return consumer;
}

void example_clients_add(struct import *import)
{
    guint queues = import->queues->items->len / 2;
    g_autofree bool *reached = g_new0(bool, queues + 1), *only_letters = g_new0(bool, queues + 1);
    g_autoptr(GPtrArray) unwanted = g_ptr_array_new_with_free_func(g_free);
    struct clients clients = {.import = import, .reached = reached, .only_letters = only_letters, .unwanted = unwanted};
    letter_queues_find(import, only_letters);
    exchange_producers_add(&clients);
    guint producers = import->producers->items->len / 2, consumers = 0;
    for (guint queue = 0; queue < queues; queue++) {
        if (reached[queue] || !clients_reserve(&clients, &(struct scenario_producer){.queue = queue}))
            continue;
        producer_fill(import, group_add(import->producers, "producer", &producers), queue);
        if (only_letters[queue])
            g_ptr_array_add(unwanted, g_strdup_printf("producer%u", producers));
    }
    for (guint i = 0; i < unwanted->len; i++)
        tree_remove(import->producers, unwanted->pdata[i]);
    for (guint queue = 0; queue < queues; queue++)
        if (reached[queue])
            consumers_add(&clients, queue, &consumers);
    if (clients.full)
        import_unread(import, NOWHERE,
                      "a scenario can have at most %d clients: the examples use %u of the %u queues, and not every "
                      "binding",
                      CLIENTS_MAX, consumers, queues);
}
