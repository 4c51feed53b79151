/* Finds routing errors in a broker's definitions, for `crashq audit`: bindings that cannot match, and dead letters
 * (such as expired or rejected messages) that reach no queue or go round in circles.
 *
 * A dead letter keeps the key with which its message entered the queue, unless the queue replaces it. Definitions do
 * not name these keys, but the bindings of the queue bound them: by one key, by a pattern, or not at all. A dead end is
 * reported only if no key of such a binding can reach a queue. */
#include <string.h>

#include "commands/deployment/audit/internal.h"

enum { WORDS_MAX = 128 }; /* a routing key has at most 255 bytes */

struct key {
    const char *text;
    bool pattern; /* '*' and '#' are wildcards */
};

struct exchange {
    const char *type, *alternate;
    GPtrArray *bindings; /* entries */
    guint visit;
};

struct routes {
    struct inspection *inspection;
    GHashTable *exchanges;           /* by host and name */
    GHashTable *queues;              /* by host and name: the entries of its bindings */
    GHashTable *durable;             /* the hosts and names of such queues */
    GHashTable *client_message_keys; /* that queues give to their dead letters */
    GPtrArray *reached;              /* names of queues, from the last key_follow() */
    GHashTable *looped;              /* the hosts, queues and exchanges that loop_inspect() has seen */
    GHashTable *origins;             /* by host and name: struct imported_queue */
    guint visit;
};

/* ---- keys ---- */

static bool is_wildcard(const char *word)
{
    return g_str_equal(word, "#") || g_str_equal(word, "*");
}

/* The first word that is a wildcard, or that only has one `inside`; NULL: none. The caller frees it. */
static char *wildcard_find(const char *key, bool inside)
{
    if (strpbrk(key, "#*") == NULL)
        return NULL;
    g_auto(GStrv) words = g_strsplit(key, ".", -1);
    for (char **word = words; *word != NULL; word++)
        if (strpbrk(*word, "#*") != NULL && is_wildcard(*word) != inside)
            return g_strdup(*word);
    return NULL;
}

/* Whether some key matches both. */
static bool keys_overlap(struct key one, struct key other)
{
    one.pattern = one.pattern && strpbrk(one.text, "#*") != NULL;
    other.pattern = other.pattern && strpbrk(other.text, "#*") != NULL;
    if (!one.pattern && !other.pattern)
        return g_str_equal(one.text, other.text);
    g_auto(GStrv) a = g_strsplit(one.text, ".", WORDS_MAX), b = g_strsplit(other.text, ".", WORDS_MAX);
    size_t rows = g_strv_length(a) + 1, columns = g_strv_length(b) + 1;
    g_autofree bool *met = g_new0(bool, (rows + 1) * columns + 1); /* [i][j]: the first i and j words can be equal */
    met[0] = true;
    for (size_t at = 0; at < rows * columns; at++) {
        const char *x = a[at / columns], *y = b[at % columns];
        bool many = (one.pattern && g_strcmp0(x, "#") == 0) || (other.pattern && g_strcmp0(y, "#") == 0);
        bool any = (one.pattern && g_strcmp0(x, "*") == 0) || (other.pattern && g_strcmp0(y, "*") == 0);
        if (met[at] && many && x != NULL)
            met[at + columns] = true;
        if (met[at] && many && y != NULL)
            met[at + 1] = true;
        if (met[at] && x != NULL && y != NULL && (any || g_str_equal(x, y)))
            met[at + columns + 1] = true;
    }
    return met[rows * columns - 1];
}

/* ---- the routes of the definitions ---- */

static char *identity_of(const char *host, const char *name)
{
    return g_strconcat(host, "\n", name, NULL);
}

static void exchange_free(void *exchange)
{
    g_ptr_array_unref(((struct exchange *)exchange)->bindings);
    g_free(exchange);
}

static struct exchange *exchange_put(struct routes *routes, const char *host, const char *name, const char *type)
{
    struct exchange *exchange = g_new(struct exchange, 1);
    *exchange = (struct exchange){.type = type, .bindings = g_ptr_array_new()};
    g_hash_table_insert(routes->exchanges, identity_of(host, name), exchange);
    return exchange;
}

/* An export does not declare amq.direct and its like. */
static struct exchange *exchange_find(struct routes *routes, const char *host, const char *name)
{
    g_autofree char *identity = identity_of(host, name);
    struct exchange *exchange = g_hash_table_lookup(routes->exchanges, identity);
    if (exchange == NULL && g_str_has_prefix(name, "amq."))
        return exchange_put(routes, host, name, name + strlen("amq."));
    return exchange;
}

static GPtrArray *queue_find(const struct routes *routes, const char *host, const char *name)
{
    g_autofree char *identity = identity_of(host, name);
    return g_hash_table_lookup(routes->queues, identity);
}

static bool ends_in_queue(const struct tree_node *binding)
{
    return g_str_equal(text_of(binding, "destination_type", "queue"), "queue");
}

static bool is_durable(const struct tree_node *entry)
{
    return g_ascii_strcasecmp(text_of(entry, "durable", ""), "false") != 0;
}

static void routes_read(struct routes *routes)
{
    const struct tree_node *definitions = routes->inspection->imported->definitions, *entry;
    struct rulebook *book = routes->inspection->book;
    for (guint i = 0; (entry = entry_at(definitions, "exchanges", i)) != NULL; i++) {
        const struct tree_node *arguments = entry_member(entry, "arguments");
        const struct tree_node *policy = entry_member(rulebook_policy(book, entry, "exchange"), "definition");
        const char *type = text_of(entry, "type", "direct");
        type = g_str_equal(type, "x-delayed-message") ? text_of(arguments, "x-delayed-type", type) : type;
        exchange_put(routes, rulebook_host(book, entry), text_of(entry, "name", ""), type)->alternate =
            text_of(arguments, "alternate-exchange", text_of(policy, "alternate-exchange", NULL));
    }
    for (guint i = 0; (entry = entry_at(definitions, "queues", i)) != NULL; i++) {
        char *identity = identity_of(rulebook_host(book, entry), text_of(entry, "name", ""));
        if (is_durable(entry))
            g_hash_table_add(routes->durable, g_strdup(identity));
        g_hash_table_insert(routes->queues, identity, g_ptr_array_new());
    }
    for (uint32_t i = 0; i < routes->inspection->scenario->queue_count; i++) {
        const struct imported_queue *queue =
            imported_queue(routes->inspection->imported, routes->inspection->scenario->queues[i].name);
        if (queue != NULL)
            g_hash_table_insert(routes->origins, identity_of(queue->host, queue->name), (void *)queue);
    }
    for (guint i = 0; (entry = entry_at(definitions, "bindings", i)) != NULL; i++) {
        const char *host = rulebook_host(book, entry), *source = text_of(entry, "source", "");
        struct exchange *exchange = *source != '\0' ? exchange_find(routes, host, source) : NULL;
        GPtrArray *queue = ends_in_queue(entry) ? queue_find(routes, host, text_of(entry, "destination", "")) : NULL;
        if (exchange != NULL)
            g_ptr_array_add(exchange->bindings, (void *)entry);
        if (exchange != NULL && queue != NULL)
            g_ptr_array_add(queue, (void *)entry);
    }
}

/* The keys that a binding lets through. */
static struct key key_of(const struct exchange *exchange, const struct tree_node *binding)
{
    bool topic = g_str_equal(exchange->type, "topic");
    if (topic || g_str_equal(exchange->type, "direct"))
        return (struct key){text_of(binding, "routing_key", ""), topic};
    return (struct key){"#", true};
}

/* A wildcard in a binding of a direct exchange is a plain character, which no producer means to send. */
static bool binding_takes(const struct exchange *exchange, const struct tree_node *binding, struct key key)
{
    struct key bound = key_of(exchange, binding);
    g_autofree char *wildcard = key.pattern && !bound.pattern ? wildcard_find(bound.text, false) : NULL;
    return wildcard == NULL && keys_overlap(bound, key);
}

static void default_exchange_follow(const struct routes *routes, const char *host, struct key key)
{
    const struct tree_node *entry;
    for (guint i = 0; key.pattern && (entry = entry_at(routes->inspection->imported->definitions, "queues", i)); i++)
        if (keys_overlap(key, (struct key){text_of(entry, "name", ""), false}))
            g_ptr_array_add(routes->reached, (char *)text_of(entry, "name", ""));
    if (queue_find(routes, host, key.text) != NULL)
        g_ptr_array_add(routes->reached, (char *)key.text);
}

/* Finds the queues that a message with one of these keys can reach from an exchange. */
static void key_follow(struct routes *routes, const char *host, const char *name, struct key key)
{
    g_ptr_array_set_size(routes->reached, 0);
    if (*name == '\0') {
        default_exchange_follow(routes, host, key);
        return;
    }
    g_autoptr(GPtrArray) pending = g_ptr_array_new();
    g_ptr_array_add(pending, (char *)name);
    routes->visit++;
    for (guint at = 0; at < pending->len; at++) {
        struct exchange *exchange = exchange_find(routes, host, pending->pdata[at]);
        if (exchange == NULL || exchange->visit == routes->visit)
            continue;
        exchange->visit = routes->visit;
        bool matched = false;
        for (guint i = 0; i < exchange->bindings->len; i++) {
            const struct tree_node *binding = exchange->bindings->pdata[i];
            const char *destination = text_of(binding, "destination", "");
            if (!binding_takes(exchange, binding, key))
                continue;
            matched = true;
            if (!ends_in_queue(binding))
                g_ptr_array_add(pending, (char *)destination);
            else if (queue_find(routes, host, destination) != NULL)
                g_ptr_array_add(routes->reached, (char *)destination);
        }
        if (exchange->alternate != NULL && (!matched || key.pattern))
            g_ptr_array_add(pending, (char *)exchange->alternate);
    }
}

/* ---- dead letters ---- */

/* The caller frees the reason and *ret_remedy. */
static char *dead_end_reason(struct routes *routes, const char *host, const char *name, struct key key,
                             char **ret_remedy)
{
    const struct exchange *exchange = *name != '\0' ? exchange_find(routes, host, name) : NULL;
    if (*name == '\0') {
        *ret_remedy = g_strdup("set 'dead-letter-routing-key' to the name of a queue");
        return g_strdup_printf("the default exchange has no queue '%s'", key.text);
    }
    if (exchange == NULL || exchange->bindings->len == 0) {
        *ret_remedy = g_strdup(exchange == NULL ? "declare it, and bind a queue to it" : "bind a queue to it");
        return g_strdup_printf(exchange == NULL ? "there is no exchange '%s'" : "the exchange '%s' has no binding",
                               name);
    }
    g_autofree char *wildcard = NULL;
    for (guint i = 0; wildcard == NULL && g_str_equal(exchange->type, "direct") && i < exchange->bindings->len; i++)
        wildcard = wildcard_find(key_of(exchange, exchange->bindings->pdata[i]).text, false);
    *ret_remedy = g_strdup(wildcard != NULL ? "make it a topic exchange, or bind a queue with the key of the messages"
                                            : "bind a queue with this key, or set 'dead-letter-routing-key'");
    if (wildcard != NULL)
        return g_strdup_printf("'%s' is not a pattern in the direct exchange '%s'", wildcard, name);
    return g_strdup_printf("no binding of the exchange '%s' leads the key '%s' to a queue", name, key.text);
}

/* A queue that is meant to get its own dead letters has no other queue that sends it some by the same policy. */
static void loop_inspect(struct routes *routes, const struct imported_queue *source, const char *name,
                         const char *exchange)
{
    struct rulebook *book = routes->inspection->book;
    g_autofree char *identity = identity_of(source->host, name);
    const struct imported_queue *target = g_hash_table_lookup(routes->origins, identity);
    if (target == NULL || target == source || !g_hash_table_add(routes->looped, identity_of(identity, exchange)))
        return;
    const struct tree_node *policy = rulebook_policy(book, target->entry, target->type);
    const char *key = rulebook_value(book, target->entry, target->type, "dead-letter-routing-key");
    const char *sent = rulebook_value(book, source->entry, source->type, "dead-letter-routing-key");
    if (entry_member(entry_member(target->entry, "arguments"), "x-dead-letter-exchange") != NULL ||
        g_strcmp0(text_of(entry_member(policy, "definition"), "dead-letter-exchange", NULL), exchange) != 0 ||
        (key != NULL && g_strcmp0(key, sent) != 0))
        return;
    mistake_add(routes->inspection, MISTAKE_LOOP, policy, name, "",
                g_strdup_printf("The policy '%s' also matches its dead-letter queue '%s', which so sends its own dead "
                                "letters to itself. The broker drops them, or repeats rejected ones for ever",
                                text_of(policy, "name", ""), name),
                g_strdup_printf("narrow the pattern '%s', or give '%s' a policy of its own with a higher priority",
                                text_of(policy, "pattern", ""), name));
}

static void key_inspect(struct routes *routes, uint32_t index, const struct imported_queue *queue, const char *exchange,
                        struct key key)
{
    key_follow(routes, queue->host, exchange, key);
    for (guint i = 0; i < routes->reached->len; i++)
        loop_inspect(routes, queue, routes->reached->pdata[i], exchange);
    if (routes->reached->len > 0)
        return;
    char *remedy;
    g_autofree char *reason = dead_end_reason(routes, queue->host, exchange, key, &remedy);
    char *text = g_strdup_printf("Dead letters of %s reach no queue: %s",
                                 routes->inspection->scenario->queues[index].name, reason);
    struct mistake *mistake =
        mistake_add(routes->inspection, MISTAKE_DEAD_END, queue->entry, queue->name, "", text, remedy);
    if (mistake != NULL)
        mistake->queue = index;
}

static void letters_inspect(struct routes *routes, uint32_t index, const struct imported_queue *queue)
{
    struct rulebook *book = routes->inspection->book;
    const char *exchange = rulebook_value(book, queue->entry, queue->type, "dead-letter-exchange");
    const char *own = rulebook_value(book, queue->entry, queue->type, "dead-letter-routing-key");
    const GPtrArray *bindings = queue_find(routes, queue->host, queue->name);
    if (exchange == NULL || bindings == NULL || g_str_equal(queue->type, "stream"))
        return;
    if (own != NULL)
        g_hash_table_add(routes->client_message_keys, (char *)own);
    if (own != NULL || bindings->len == 0)
        key_inspect(routes, index, queue, exchange, (struct key){own != NULL ? own : queue->name, false});
    for (guint i = 0; own == NULL && i < bindings->len; i++) {
        const struct exchange *source = exchange_find(routes, queue->host, text_of(bindings->pdata[i], "source", ""));
        key_inspect(routes, index, queue, exchange, key_of(source, bindings->pdata[i]));
    }
}

/* ---- bindings ---- */

/* NULL: it can match. Otherwise the caller frees the reason. */
static char *binding_fault(struct routes *routes, const struct tree_node *binding, const char **ret_remedy)
{
    const char *host = rulebook_host(routes->inspection->book, binding), *source = text_of(binding, "source", "");
    const char *destination = text_of(binding, "destination", ""), *key = text_of(binding, "routing_key", "");
    const struct exchange *exchange = exchange_find(routes, host, source);
    *ret_remedy = "declare it, or remove the binding";
    if (exchange == NULL || (!ends_in_queue(binding) && exchange_find(routes, host, destination) == NULL))
        return g_strdup_printf("there is no exchange '%s'", exchange == NULL ? source : destination);
    if (ends_in_queue(binding) && queue_find(routes, host, destination) == NULL)
        return g_strdup_printf("there is no queue '%s'", destination);
    bool direct = g_str_equal(exchange->type, "direct");
    g_autofree char *word = direct || g_str_equal(exchange->type, "topic") ? wildcard_find(key, !direct) : NULL;
    if (word != NULL && !g_hash_table_contains(routes->client_message_keys, key)) {
        *ret_remedy = direct ? "make it a topic exchange, or bind each key" : "separate the wildcard with a dot";
        return g_strdup_printf(direct ? "'%s' is not a pattern in a direct exchange"
                                      : "'%s' is not a pattern, because a wildcard must be a whole word",
                               word);
    }
    const struct tree_node *arguments = entry_member(binding, "arguments");
    *ret_remedy = "name a header";
    if (g_str_equal(exchange->type, "headers") && g_str_has_prefix(text_of(arguments, "x-match", ""), "any") &&
        entry_key(arguments, 1) == NULL)
        return g_strdup("it demands any one of no headers");
    return NULL;
}

static void binding_inspect(struct routes *routes, const struct tree_node *binding)
{
    const char *source = text_of(binding, "source", ""), *destination = text_of(binding, "destination", "");
    const char *remedy;
    g_autofree char *reason = *source != '\0' ? binding_fault(routes, binding, &remedy) : NULL;
    g_autofree char *subject = identity_of(source, destination);
    if (reason != NULL)
        mistake_add(routes->inspection, MISTAKE_BINDING, binding, subject, text_of(binding, "routing_key", ""),
                    g_strdup_printf("The binding from '%s' to '%s' does not work: %s", source, destination, reason),
                    g_strdup(remedy));
}

/* A temporary queue is bound anew by its client. */
static bool feeds_durable(const struct routes *routes, const char *host, const struct exchange *exchange)
{
    for (guint i = 0; i < exchange->bindings->len; i++) {
        const struct tree_node *binding = exchange->bindings->pdata[i];
        g_autofree char *identity = identity_of(host, text_of(binding, "destination", ""));
        if (!ends_in_queue(binding) || g_hash_table_contains(routes->durable, identity))
            return true;
    }
    return false;
}

static void exchange_inspect(struct routes *routes, const struct tree_node *entry)
{
    const char *host = rulebook_host(routes->inspection->book, entry), *name = text_of(entry, "name", "");
    if (is_durable(entry) || !feeds_durable(routes, host, exchange_find(routes, host, name)))
        return;
    mistake_add(routes->inspection, MISTAKE_BINDING, entry, name, "durable",
                g_strdup_printf("The exchange '%s' is not durable: it and its bindings can vanish when all nodes "
                                "restart, and its queues then get no message",
                                name),
                g_strdup("recreate it as durable"));
}

void routes_inspect(struct inspection *inspection)
{
    g_autoptr(GHashTable) exchanges = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, exchange_free);
    g_autoptr(GHashTable) queues =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) client_message_keys = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) durable = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) looped = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) origins = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) reached = g_ptr_array_new();
    struct routes routes = {inspection, exchanges, queues, durable, client_message_keys, reached, looped, origins, 0};
    routes_read(&routes);
    for (uint32_t i = 0; i < inspection->scenario->queue_count; i++) {
        const struct imported_queue *queue = imported_queue(inspection->imported, inspection->scenario->queues[i].name);
        /* The list of running queues has no exchanges. */
        if (queue != NULL && (!queue->measured || entry_at(inspection->imported->definitions, "exchanges", 0) != NULL))
            letters_inspect(&routes, i, queue);
    }
    const struct tree_node *binding, *exchange;
    for (guint i = 0; (exchange = entry_at(inspection->imported->definitions, "exchanges", i)) != NULL; i++)
        exchange_inspect(&routes, exchange);
    for (guint i = 0; (binding = entry_at(inspection->imported->definitions, "bindings", i)) != NULL; i++)
        binding_inspect(&routes, binding);
}
