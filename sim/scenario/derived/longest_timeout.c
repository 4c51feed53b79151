/* Finds the longest timeout in a scenario, so that a report can suggest a longer run if one has ended too early. It
 * recognises timeouts by the names of their YAML keys, so a new one counts without a change here. */
#include "models/base/units.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/scenario/yaml/value.h"

static double wait_s(const struct tree_node *map, const char *key, const struct tree_node *value, bool hangs)
{
    bool of_hang = g_str_equal(key, "consumer-timeout") || g_str_equal(key, "poll-timeout");
    int64_t wait_ns = 0;
    if ((g_str_has_suffix(key, "timeout") || g_str_has_suffix(key, "-after")) && (hangs || !of_hang))
        g_free(value_duration(value->text, &wait_ns));
    const struct tree_node *misses = tree_get(map, "misses");
    double times = misses != NULL && misses->kind == TREE_TEXT ? 1 + g_ascii_strtod(misses->text, NULL) : 1;
    return wait_ns != NS_NEVER ? times * (double)wait_ns / (double)NS_PER_S : 0;
}

static double longest_below_s(const struct tree_node *map, bool hangs)
{
    double longest_s = 0;
    for (guint i = 0; map != NULL && map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct tree_node *key = map->items->pdata[i], *value = map->items->pdata[i + 1];
        double own_s = value->kind == TREE_TEXT ? wait_s(map, key->text, value, hangs) : longest_below_s(value, hangs);
        longest_s = MAX(longest_s, own_s);
    }
    return longest_s;
}

double scenario_timeout_longest_s(const struct scenario *scenario, bool hangs)
{
    return longest_below_s(scenario->tree, hangs);
}
