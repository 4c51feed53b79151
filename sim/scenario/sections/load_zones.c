/* Reads `cluster.zones`, `network.between-zones`, and the `zone` of each client group. */
#include "sim/scenario/sections/load_zones.h"

#include <string.h>

#include "sim/scenario/yaml/value.h"

#define ZONES_EXAMPLE "{a: [n1], b: [n2], c: [n3]}"

uint32_t zone_find(const struct scenario *scenario, const char *name)
{
    for (uint32_t zone = 0; scenario->zones && zone < scenario->zones->count; zone++)
        if (g_str_equal(scenario->zones->names[zone], name))
            return zone;
    return UINT32_MAX;
}

uint32_t zone_named(struct loading *loading, const char *name, struct place at)
{
    const struct zones *zones = loading->scenario->zones;
    uint32_t found = zone_find(loading->scenario, name);
    if (found != UINT32_MAX)
        return found;
    g_autofree char *shown = problem_shown(name);
    g_autoptr(GString) fix = g_string_new(zones ? "choose from " : "define it in 'cluster.zones'");
    for (uint32_t zone = 0; zones && zone < zones->count; zone++)
        g_string_append_printf(fix, "%s%s", zone > 0 ? ", " : "", zones->names[zone]);
    problem_add(&loading->problems, at, "there is no zone '%s': %s", shown, fix->str);
    return UINT32_MAX;
}

/* Treats a single value as a list with one item. Returns NULL after the last item. */
static const struct tree_node *item_at(const struct tree_node *value, guint index)
{
    if (value->kind != TREE_LIST)
        return index == 0 ? value : NULL;
    return index < value->items->len ? value->items->pdata[index] : NULL;
}

/* Returns 0 after a problem. */
static uint32_t count_read(struct loading *loading, const struct tree_node *value)
{
    uint64_t count = 0;
    if (value->kind == TREE_TEXT)
        g_free(value_count(value->text, &count));
    else
        count = value->kind == TREE_MAP ? value->items->len / 2 : value->items->len;
    if (count >= 1 && count <= ZONES_MAX)
        return (uint32_t)count;
    problem_add(&loading->problems, value->at,
                "'zones' takes 1 to %d zones: write a count, a list of names, or " ZONES_EXAMPLE, ZONES_MAX);
    return 0;
}

static void name_read(struct loading *loading, const struct tree_node *value, uint32_t zone)
{
    const char *name = bind_text(loading, value, "zones");
    if (!name || !bind_name_check(loading, value->at, "zone", name))
        return;
    if (zone_find(loading->scenario, name) != UINT32_MAX)
        problem_add(&loading->problems, value->at, "zone '%s' is listed twice: remove or rename it", name);
    g_strlcpy(loading->scenario->zones->names[zone], name, ZONE_NAME_BYTES);
}

/* Adds the node to the zone and to the bits of `placed`. Returns false after a problem. */
static bool node_read(struct loading *loading, const struct tree_node *item, uint32_t zone, node_set *placed)
{
    const struct scenario *scenario = loading->scenario;
    const char *name = bind_text(loading, item, "zones");
    if (!name)
        return false;
    uint32_t node = scenario_node_find(scenario, name);
    if (node == UINT32_MAX) {
        g_autofree char *shown = problem_shown(name);
        problem_add(&loading->problems, item->at, "there is no node '%s': add it to 'cluster.nodes'", shown);
        return false;
    }
    if (*placed >> node & 1) {
        problem_add(&loading->problems, item->at, "%s is already in zone %s: list each node once", name,
                    scenario->zones->names[scenario->zones->of_node[node]]);
        return false;
    }
    scenario->zones->of_node[node] = (uint8_t)zone;
    *placed |= node_bit(node);
    return true;
}

static void nodes_read(struct loading *loading, const struct tree_node *map)
{
    const struct scenario *scenario = loading->scenario;
    node_set placed = 0;
    bool valid = true;
    for (uint32_t zone = 0; zone < scenario->zones->count; zone++) {
        const struct tree_node *nodes = map->items->pdata[2 * zone + 1];
        for (guint i = 0; item_at(nodes, i); i++)
            valid &= node_read(loading, item_at(nodes, i), zone, &placed);
    }
    for (uint32_t node = 0; valid && node < scenario->node_count; node++)
        if ((placed >> node & 1) == 0)
            problem_add(&loading->problems, map->at,
                        "%s is in no zone: add it to a zone, or write 'zones: %u' to spread all nodes evenly",
                        scenario->nodes[node].name, scenario->zones->count);
}

static void zones_read(struct loading *loading, const struct tree_node *value)
{
    struct scenario *scenario = loading->scenario;
    uint32_t count = count_read(loading, value), brokers = scenario_brokers(scenario);
    if (count == 0)
        return;
    struct zones *zones = scenario->zones = g_new0(struct zones, 1);
    for (; zones->count < count; zones->count++) {
        uint32_t zone = zones->count;
        if (value->kind == TREE_TEXT)
            zones->names[zone][0] = (char)('a' + zone);
        else
            name_read(loading, value->items->pdata[value->kind == TREE_MAP ? 2 * zone : zone], zone);
    }
    for (uint32_t node = 0; node < scenario->node_count; node++)
        zones->of_node[node] = (uint8_t)((node < brokers ? node : node - brokers) % count);
    if (value->kind == TREE_MAP)
        nodes_read(loading, value);
}

/* Reads `a <-> b: 15ms` or `a -> b: 15ms`. */
static void pair_read(struct loading *loading, const struct tree_node *key, const struct tree_node *value)
{
    bool both_ways = strstr(key->text, "<->") != NULL;
    g_auto(GStrv) ends = g_strsplit(key->text, both_ways ? "<->" : "->", -1);
    if (g_strv_length(ends) != 2) {
        g_autofree char *shown = problem_shown(key->text);
        problem_add(&loading->problems, key->at,
                    "'%s' is not a pair of zones: write 'a <-> b', 'a -> b' or '" ZONES_DEFAULT_KEY "'", shown);
        return;
    }
    uint32_t from = zone_named(loading, g_strstrip(ends[0]), key->at);
    uint32_t to = zone_named(loading, g_strstrip(ends[1]), key->at);
    struct variate latency;
    if (!bind_distribution(loading, value, key->text, &latency) || from == UINT32_MAX || to == UINT32_MAX)
        return;
    if (from == to)
        problem_add(&loading->problems, key->at, "both ends are the same zone: set 'network.latency' instead");
    loading->scenario->zones->latency[from][to] = latency;
    if (both_ways)
        loading->scenario->zones->latency[to][from] = latency;
}

static void latencies_read(struct loading *loading, const struct tree_node *value)
{
    const struct scenario *scenario = loading->scenario;
    bool has_pairs = value && value->kind == TREE_MAP;
    const struct tree_node *fallback = has_pairs ? tree_get(value, ZONES_DEFAULT_KEY) : value;
    struct variate latency;
    if (!fallback || !bind_distribution(loading, fallback, "between-zones", &latency))
        latency = scenario->latency;
    for (uint32_t from = 0; from < scenario->zones->count; from++)
        for (uint32_t to = 0; to < scenario->zones->count; to++)
            scenario->zones->latency[from][to] = from == to ? scenario->latency : latency;
    for (guint i = 0; has_pairs && i < value->items->len; i += 2)
        if (value->items->pdata[i + 1] != fallback)
            pair_read(loading, value->items->pdata[i], value->items->pdata[i + 1]);
}

void load_zones(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *zones = tree_get(tree_get(root, "cluster"), "zones");
    const struct tree_node *between = tree_get(tree_get(root, "network"), "between-zones");
    if (zones)
        zones_read(loading, zones);
    else if (between)
        problem_add(&loading->problems, between->at, "'between-zones' needs zones: add 'zones: 3' to 'cluster'");
    if (loading->scenario->zones)
        latencies_read(loading, between);
}

/* Returns the zones that the group lists, or else those with a bit in `otherwise`. */
static struct zone_list group_read(struct loading *loading, const struct tree_node *group, uint32_t otherwise)
{
    const struct tree_node *value = tree_get(group, "zone");
    GByteArray *list = g_byte_array_new();
    if (value && !item_at(value, 0))
        problem_add(&loading->problems, value->at, "'zone' is empty: name a zone, or remove the key");
    for (guint i = 0; value && item_at(value, i); i++) {
        const char *name = bind_text(loading, item_at(value, i), "zone");
        uint32_t zone = name ? zone_named(loading, name, item_at(value, i)->at) : UINT32_MAX;
        if (zone != UINT32_MAX)
            g_byte_array_append(list, &(uint8_t){(uint8_t)zone}, 1);
    }
    for (uint32_t left = list->len > 0 ? 0 : otherwise; left != 0; left &= left - 1)
        g_byte_array_append(list, &(uint8_t){(uint8_t)__builtin_ctz(left)}, 1);
    uint32_t count = list->len;
    return (struct zone_list){count, g_byte_array_free(list, FALSE)};
}

void load_client_zones(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    struct zones *zones = scenario->zones;
    uint32_t with_brokers = 0;
    for (uint32_t node = 0; zones && node < scenario_brokers(scenario); node++)
        with_brokers |= 1U << zones->of_node[node];
    struct zone_list *consumers = g_new0(struct zone_list, scenario->consumer_count);
    struct zone_list *producers = g_new(struct zone_list, scenario->producer_count);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        consumers[i] = group_read(loading, tree_entry(root, "consumers", i), with_brokers);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        uint32_t stage = scenario->producers[i].stage; /* a stage's publishers run inside its workers */
        const struct zone_list *workers = stage ? &consumers[stage - 1] : NULL;
        producers[i] = workers ? (struct zone_list){workers->count, g_memdup2(workers->zones, workers->count)}
                               : group_read(loading, tree_entry(root, "producers", i), with_brokers);
    }
    if (zones) {
        zones->of_consumers = consumers;
        zones->of_producers = producers;
    } else {
        zone_lists_free(consumers, scenario->consumer_count);
        zone_lists_free(producers, scenario->producer_count);
    }
}

void zone_lists_free(struct zone_list *lists, uint32_t count)
{
    for (uint32_t i = 0; lists && i < count; i++)
        g_free(lists[i].zones);
    g_free(lists);
}

static void default_note(struct loading *loading, const struct tree_node *root, bool producer, uint32_t group)
{
    const struct scenario *scenario = loading->scenario;
    const struct tree_node *written = tree_entry(root, producer ? "producers" : "consumers", group);
    bool hit = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        hit |= scenario->faults[i].target.zone && fault_hits_group(scenario, &scenario->faults[i], producer, group);
    if (hit && !tree_get(written, "zone"))
        problem_note(&loading->problems, written->at, true,
                     "'%s' is a single client and defaults to zone %s, which a fault hits: set its 'zone' or 'count'",
                     producer ? scenario->producers[group].name : scenario->consumers[group].name,
                     scenario->zones->names[zone_of_client(scenario, producer, group, 0)]);
}

void zone_defaults_note(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    if (!scenario->zones || scenario->fault_count == 0 || problems_any(&loading->problems))
        return;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].count == 1 && scenario->producers[i].stage == 0)
            default_note(loading, root, true, i);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].count == 1)
            default_note(loading, root, false, i);
}
