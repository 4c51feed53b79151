/* exchanges.NAME and bindings. */
#include <assert.h>
#include <string.h>

#include "models/contract/contract.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/line_edits.h"

static_assert(SCENARIO_NO_EXCHANGE == UINT32_MAX, "a missing name gives 0 - 1");

uint32_t scenario_exchange_named(struct loading *loading, const char *name, struct place at)
{
    const struct scenario *scenario = loading->scenario;
    uint32_t exchange = GPOINTER_TO_UINT(g_hash_table_lookup(loading->exchanges, name)) - 1;
    if (exchange != SCENARIO_NO_EXCHANGE || problems_full(&loading->problems))
        return exchange;
    struct nearest nearest = {.text = name};
    for (uint32_t i = 0; i < scenario->exchange_count; i++)
        nearest_offer(&nearest, scenario->exchanges[i].name);
    g_autofree char *shown = problem_shown(name);
    if (nearest.best)
        problem_misspelt(&loading->problems, at, "there is no exchange", name, nearest.best);
    else
        problem_add(&loading->problems, at, "there is no exchange '%s': declare it under 'exchanges'", shown);
    return SCENARIO_NO_EXCHANGE;
}

/* ---- exchanges ---- */

static void exchange_add(struct loading *loading, const struct tree_node *name, const struct tree_node *node)
{
    struct scenario *scenario = loading->scenario;
    bind_broker_name(loading, name, "an exchange");
    struct scenario_exchange *exchange = &scenario->exchanges[scenario->exchange_count++];
    *exchange = (struct scenario_exchange){.name = g_strdup(name->text), .alternate = SCENARIO_NO_EXCHANGE};
    g_hash_table_insert(loading->exchanges, exchange->name, GUINT_TO_POINTER(scenario->exchange_count));
    bind_is_map(loading, node, name->text);
    bind_fields(loading, IN_EXCHANGE, node, exchange);
}

/* Whether the alternate exchanges lead from the exchange back to it, and to none that is declared before it. So each
 * cycle is reported once. */
static bool begins_cycle(const struct scenario *scenario, uint32_t exchange)
{
    uint32_t next = scenario->exchanges[exchange].alternate;
    for (uint32_t steps = 0; next != SCENARIO_NO_EXCHANGE && next > exchange && steps < scenario->exchange_count;
         steps++)
        next = scenario->exchanges[next].alternate;
    return next == exchange;
}

/* An alternate exchange can be declared after the exchange that uses it. */
static void alternates_read(struct loading *loading, const struct tree_node *exchanges)
{
    struct scenario *scenario = loading->scenario;
    for (uint32_t i = 0; i < scenario->exchange_count; i++) {
        const struct tree_node *map = g_ptr_array_index(exchanges->items, 2 * i + 1);
        const struct tree_node *node = map->kind == TREE_MAP ? tree_get(map, "alternate") : NULL;
        const char *name = node ? bind_text(loading, node, "alternate") : NULL;
        if (name)
            scenario->exchanges[i].alternate = scenario_exchange_named(loading, name, node->at);
    }
    for (uint32_t i = 0; i < scenario->exchange_count; i++) {
        const struct tree_node *map = g_ptr_array_index(exchanges->items, 2 * i + 1);
        g_autofree char *shown = problem_shown(scenario->exchanges[i].name);
        if (begins_cycle(scenario, i))
            problem_add(&loading->problems, tree_get(map, "alternate")->at,
                        "the alternate exchanges form a cycle that leads back to '%s'", shown);
    }
}

/* ---- bindings ---- */

/* The exchange or queue under a key of a binding; UINT32_MAX after a problem. */
static uint32_t end_read(struct loading *loading, const struct tree_node *map, const char *key,
                         uint32_t (*find)(struct loading *loading, const char *name, struct place at))
{
    const struct tree_node *node = tree_get(map, key);
    const char *name = node ? bind_text(loading, node, key) : NULL;
    return name ? find(loading, name, node->at) : UINT32_MAX;
}

static void ends_check(struct loading *loading, const struct tree_node *map)
{
    const struct tree_node *to = tree_key(map, "to-exchange");
    if (bind_has_unknown(IN_BINDING, map))
        return;
    if (!tree_get(map, "exchange"))
        problem_add(&loading->problems, map->at, "the binding has no exchange: add 'exchange: NAME'");
    if (!to && !tree_get(map, "queue"))
        problem_add(&loading->problems, map->at, "the binding leads nowhere: add 'queue: NAME' or 'to-exchange: NAME'");
    if (to && tree_get(map, "queue"))
        problem_add(&loading->problems, to->at,
                    "a binding leads to a queue or to an exchange: remove 'queue' or 'to-exchange'");
}

static void binding_read(struct loading *loading, const struct tree_node *map)
{
    struct scenario *scenario = loading->scenario;
    if (map->kind != TREE_MAP) {
        problem_add(&loading->problems, map->at,
                    "a binding is a mapping, such as {exchange: events, queue: orders, routing-key: order.*}");
        return;
    }
    struct scenario_binding binding = {.to_exchange = tree_get(map, "to-exchange") != NULL};
    bind_fields(loading, IN_BINDING, map, &binding);
    ends_check(loading, map);
    binding.exchange = end_read(loading, map, "exchange", scenario_exchange_named);
    binding.to = binding.to_exchange ? end_read(loading, map, "to-exchange", scenario_exchange_named)
                                     : end_read(loading, map, "queue", scenario_queue_named);
    if (binding.routing_key && strlen(binding.routing_key) > BROKER_NAME_MAX_BYTES)
        problem_add(&loading->problems, tree_get(map, "routing-key")->at, "a routing key can have at most %d bytes",
                    BROKER_NAME_MAX_BYTES);
    bool known = binding.exchange != UINT32_MAX && binding.to != UINT32_MAX;
    if (known && !binding.routing_key && exchange_reads_keys(scenario->exchanges[binding.exchange].type))
        problem_add(&loading->problems, map->at,
                    "the binding needs a 'routing-key', because '%s' is not a fanout exchange",
                    scenario->exchanges[binding.exchange].name);
    if (!known) {
        g_free(binding.routing_key);
        return;
    }
    if (!binding.routing_key)
        binding.routing_key = g_strdup("");
    headers_read(loading, tree_get(map, "arguments"), true, &binding.arguments);
    scenario->bindings[scenario->binding_count++] = binding;
}

void load_exchanges(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *exchanges = tree_get(root, "exchanges"), *bindings = tree_get(root, "bindings");
    struct scenario *scenario = loading->scenario;
    if (exchanges && exchanges->kind == TREE_MAP) {
        guint count = exchanges->items->len / 2;
        scenario->exchanges = g_new0(struct scenario_exchange, count + 1);
        for (guint i = 0; i < count; i++)
            exchange_add(loading, g_ptr_array_index(exchanges->items, 2 * i),
                         g_ptr_array_index(exchanges->items, 2 * i + 1));
        alternates_read(loading, exchanges);
    }
    if (!bindings)
        return;
    if (bindings->kind != TREE_LIST) {
        problem_add(&loading->problems, bindings->at, "'bindings' is a list: start each binding with '- '");
        return;
    }
    scenario->bindings = g_new0(struct scenario_binding, bindings->items->len + 1);
    for (guint i = 0; i < bindings->items->len && !problems_full(&loading->problems); i++)
        binding_read(loading, g_ptr_array_index(bindings->items, i));
}
