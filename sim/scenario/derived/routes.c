/* The queues that the messages of a producer enter, found by trying the bindings (AMQP 0-9-1, 3.1.3).
 *
 * The judge and the measures expect the messages in these queues. The broker finds its queues in another way
 * (models/broker/routing/exchange.c), so a mistake in one of the two breaks the property `routing`. */
#include <string.h>

#include "models/contract/contract.h"
#include "sim/scenario/loading.h"

bool topic_matches(const char *pattern, const char *key)
{
    g_auto(GStrv) parts = g_strsplit(pattern, ".", -1), words = g_strsplit(key, ".", -1);
    guint count = g_strv_length(words);
    g_autofree bool *matches = g_new0(bool, count + 1); /* [i]: the parts so far match the first i words */
    matches[0] = true;
    for (guint part = 0; parts[part]; part++) {
        bool many = g_str_equal(parts[part], "#"), any = g_str_equal(parts[part], "*");
        for (guint i = 1; many && i <= count; i++)
            matches[i] = matches[i] || matches[i - 1];
        for (guint i = count; !many && i > 0; i--)
            matches[i] = matches[i - 1] && (any || g_str_equal(parts[part], words[i - 1]));
        matches[0] = matches[0] && many;
    }
    return matches[count];
}

static bool binding_matches(const struct scenario *scenario, const struct scenario_binding *binding, const char *key,
                            const struct scenario_headers *headers)
{
    switch ((enum exchange_type)scenario->exchanges[binding->exchange].type) {
    case EXCHANGE_FANOUT:
        return true;
    case EXCHANGE_TOPIC:
        return topic_matches(binding->routing_key, key);
    case EXCHANGE_HEADERS:
        return headers_satisfy(headers, &binding->arguments);
    default:
        return g_str_equal(binding->routing_key, key);
    }
}

/* Adds the queues and the exchanges that one exchange passes a message to. */
static void exchange_visit(const struct loading *loading, uint32_t exchange, const char *key,
                           const struct scenario_headers *headers, GArray *exchanges, GArray *queues)
{
    g_autoptr(GPtrArray) candidates = binding_index_find(loading->bindings, exchange, key);
    uint32_t alternate = loading->scenario->exchanges[exchange].alternate;
    bool matched = false;
    for (guint i = 0; i < candidates->len; i++) {
        const struct scenario_binding *binding = candidates->pdata[i];
        if (!binding_matches(loading->scenario, binding, key, headers))
            continue;
        matched = true;
        g_array_append_val(binding->to_exchange ? exchanges : queues, binding->to);
    }
    if (!matched && alternate != SCENARIO_NO_EXCHANGE)
        g_array_append_val(exchanges, alternate);
}

int routes_compare(const void *left, const void *right)
{
    uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;
    return (a > b) - (a < b);
}

/* An exchange that routes a message in a cycle receives it only once. */
GArray *routes_queues(struct loading *loading, uint32_t exchange, const char *key,
                      const struct scenario_headers *headers)
{
    GArray *queues = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    if (exchange == SCENARIO_NO_EXCHANGE) {
        uint32_t queue = scenario_queue_find(loading, key);
        return queue == UINT32_MAX ? queues : g_array_append_val(queues, queue);
    }
    if (!loading->bindings)
        loading->bindings = binding_index_new(loading->scenario);
    g_autoptr(GHashTable) visited = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GArray) exchanges = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    g_array_append_val(exchanges, exchange);
    for (guint i = 0; i < exchanges->len; i++) {
        uint32_t next = g_array_index(exchanges, uint32_t, i);
        if (g_hash_table_add(visited, loading->scenario->exchanges[next].name))
            exchange_visit(loading, next, key, headers, exchanges, queues);
    }
    g_array_sort(queues, routes_compare);
    guint count = 0;
    for (guint i = 0; i < queues->len; i++)
        if (count == 0 || g_array_index(queues, uint32_t, i) != g_array_index(queues, uint32_t, count - 1))
            g_array_index(queues, uint32_t, count++) = g_array_index(queues, uint32_t, i);
    return g_array_set_size(queues, count);
}

void routes_find(struct loading *loading, struct scenario_producer *producer)
{
    const char *key = producer->routing_key ? producer->routing_key : "";
    g_autoptr(GArray) queues = routes_queues(loading, producer->exchange, key, &producer->headers);
    producer->queue = queues->len > 0 ? g_array_index(queues, uint32_t, 0) : SCENARIO_UNROUTABLE;
    producer->further = queues->len > 1 ? g_new(uint32_t, queues->len - 1) : NULL;
    for (guint i = 1; i < queues->len; i++)
        producer->further[producer->further_count++] = g_array_index(queues, uint32_t, i);
}
