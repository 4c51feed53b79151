/* cluster: reads the nodes, given as a count (n1, n2, ...) or as a list of names, and one or several detectors, whose
 * keys must match their kind. */
#include "sim/scenario/loading.h"
#include "sim/scenario/suggestions/key_advice.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/value.h"

static void node_add(struct loading *loading, const char *name, struct place at)
{
    struct scenario *scenario = loading->scenario;
    bind_actor_name(loading, at, "node", name);
    if (g_str_equal(name, "all") || g_str_equal(name, "random"))
        problem_add(&loading->problems, at, "a node cannot be named '%s', because fault targets reserve that word",
                    name);
    scenario->nodes = g_renew(struct scenario_node, scenario->nodes, scenario->node_count + 1);
    scenario->nodes[scenario->node_count++].name = g_strdup(name);
}

static bool count_check(struct loading *loading, uint64_t count, struct place at)
{
    if (count == 0)
        problem_add(&loading->problems, at, "a cluster needs at least one node");
    else if (count > NODES_MAX)
        problem_add(&loading->problems, at, "a cluster can have at most %d nodes", NODES_MAX);
    return count > 0 && count <= NODES_MAX;
}

static void names_read(struct loading *loading, const struct tree_node *list)
{
    if (!count_check(loading, list->items->len, list->at))
        return;
    for (guint i = 0; i < list->items->len; i++) {
        const struct tree_node *item = g_ptr_array_index(list->items, i);
        const char *name = bind_text(loading, item, "nodes");
        if (name)
            node_add(loading, name, item->at);
    }
}

/* Replaces an invalid count by the nearest valid one, so that references to nodes are not reported as well. */
static void count_read(struct loading *loading, const struct tree_node *node)
{
    const char *text = bind_text(loading, node, "nodes");
    uint64_t count = 1;
    char *problem = text ? value_count(text, &count) : NULL;
    if (problem)
        problem_take(&loading->problems, node->at, problem);
    else if (!count_check(loading, count, node->at))
        count = count == 0 ? 1 : NODES_MAX;
    for (uint64_t i = 1; i <= count; i++) {
        g_autofree char *name = g_strdup_printf("n%" G_GUINT64_FORMAT, i);
        node_add(loading, name, node->at);
    }
}

/* ---- detectors ---- */

bool detector_has_key(const struct key *key, const struct detector_config *detector)
{
    return key->kinds == 0 || (key->kinds >> detector->kind & 1) != 0;
}

/* The kinds that have a key, as text: "phi or freshness". */
static char *kinds_text(const struct key *key, const char *words)
{
    GString *text = g_string_new(NULL);
    for (unsigned kind = 0, left = key->kinds; left != 0; kind++, left >>= 1) {
        g_autofree char *word = word_text(words, (uint8_t)kind);
        if ((left & 1) != 0)
            g_string_append_printf(text, "%s%s", text->len == 0 ? "" : left == 1 ? " or " : ", ", word);
    }
    return g_string_free(text, FALSE);
}

/* Reports keys that belong to another kind and would have no effect. Does nothing after an invalid `kind`, which was
 * already reported. */
static void detector_check(struct loading *loading, enum key_place place, const struct tree_node *map,
                           const struct detector_config *detector)
{
    const char *words = key_find(place, "kind")->words;
    const struct tree_node *kind = map && map->kind == TREE_MAP ? tree_get(map, "kind") : NULL;
    g_autofree char *word = word_text(words, detector->kind);
    if (!map || map->kind != TREE_MAP || (kind && (kind->kind != TREE_TEXT || !g_str_equal(kind->text, word))))
        return;
    if (!kind && bind_has_unknown(place, map)) /* that key may be meant as `kind` */
        return;
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(map->items, i);
        const struct key *key = key_find(place, name->text);
        if (!key || detector_has_key(key, detector))
            continue;
        g_autofree char *kinds = kinds_text(key, words);
        bool paces = detector->kind == DETECTOR_HEARTBEAT && g_str_equal(key->name, "interval");
        if (paces && !tree_get(map, "timeout"))
            problem_add(&loading->problems, name->at,
                        "'interval' has no effect with 'kind: heartbeat': for the time between checks, write "
                        "'timeout'");
        else
            problem_add(&loading->problems, name->at,
                        "'%s' has no effect with 'kind: %s': remove it, or set 'kind' to %s%s", key->name, word, kinds,
                        paces ? ". Here 'timeout' is the time between checks, and a peer has failed after 'misses' "
                                "silent checks (default 2)"
                              : "");
        bool renames = paces && !tree_get(map, "timeout");
        problem_edit(&loading->problems, name->at, renames ? key->name : NULL, renames ? "timeout" : "");
        if (paces && !loading->varies) /* a variant's own timeout would be multiplied */
            misses_edit(&loading->problems, map);
    }
}

static void learned_read(struct loading *loading, const struct tree_node *map, struct detector_config *detector)
{
    const struct tree_node *action = tree_get(map, "action"), *rate = tree_get(map, "mistake-rate");
    if (action && action->kind == TREE_TEXT && g_str_equal(action->text, "close"))
        problem_add(&loading->problems, action->at,
                    "'kind: learned' needs the late heartbeats of an open connection: remove 'action', and list a "
                    "second detector that closes");
    if (detector->mistake_every_ns / 10 < detector->interval_ns)
        problem_add(
            &loading->problems, (rate ? rate : map)->at,
            "'mistake-rate' allows more than one false suspicion in 10 heartbeats: lower it, or shorten 'interval'");
    detector->only_suspects = true;
}

static void node_detector_read(struct loading *loading, const struct tree_node *map, struct detector_config *detector)
{
    detector_check(loading, IN_DETECTOR, map, detector);
    if (detector->kind == DETECTOR_LEARNED)
        learned_read(loading, map, detector);
    if (detector->only_suspects && map)
        problem_note(&loading->problems, map->at,
                     !scenario_tables.models[loading->scenario->model].facts.takes_suspicions,
                     "this detector changes only the measures: the model acts only when a connection closes");
}

static void detector_list_read(struct loading *loading, const struct tree_node *list)
{
    struct scenario *scenario = loading->scenario;
    if (list->items->len == 0 || list->items->len > DETECTORS_MAX) {
        problem_add(&loading->problems, list->at, "list 1 to %d detectors, or write {timeout: never} for none",
                    DETECTORS_MAX);
        return;
    }
    scenario->further_detector_count = list->items->len - 1;
    for (guint i = 0; i < list->items->len; i++) {
        const struct tree_node *map = g_ptr_array_index(list->items, i);
        struct detector_config *detector = i == 0 ? &scenario->detector : &scenario->further_detectors[i - 1];
        bind_fields(loading, IN_DETECTOR, map, detector);
        if (bind_is_map(loading, map, "detector"))
            node_detector_read(loading, map, detector);
    }
}

static void placement_read(struct loading *loading, const struct tree_node *node)
{
    const char *text = node ? bind_text(loading, node, "placement") : NULL;
    if (!text || g_str_equal(text, "balanced"))
        return;
    uint32_t first = scenario_node_find(loading->scenario, text);
    if (first != UINT32_MAX)
        loading->scenario->placement = 1 + first;
    else if (g_ascii_strcasecmp(text, "balanced") != 0)
        problem_add(&loading->problems, node->at, "'placement' takes balanced or the name of a node, such as %s",
                    loading->scenario->nodes[0].name);
}

static void controllers_add(struct loading *loading, const struct tree_node *node)
{
    struct scenario *scenario = loading->scenario;
    if (scenario->node_count + scenario->controllers > NODES_MAX) {
        problem_add(&loading->problems, node->at, "a cluster can have at most %d nodes, including its controllers",
                    NODES_MAX);
        scenario->controllers = 0;
    }
    for (uint32_t i = 1; i <= scenario->controllers; i++) {
        g_autofree char *name = g_strdup_printf("c%u", i);
        node_add(loading, name, node->at);
    }
}

void load_cluster(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *cluster = tree_get(root, "cluster");
    const struct tree_node *nodes = cluster ? tree_get(cluster, "nodes") : NULL;
    if (nodes && nodes->kind == TREE_LIST)
        names_read(loading, nodes);
    else if (nodes)
        count_read(loading, nodes);
    if (loading->scenario->node_count == 0)
        node_add(loading, "n1", (struct place){0});
    if (!cluster || cluster->kind != TREE_MAP)
        return;
    placement_read(loading, tree_get(cluster, "placement"));
    controllers_add(loading, tree_get(cluster, "controllers"));
    const struct tree_node *detector = tree_get(cluster, "detector");
    if (detector && detector->kind == TREE_LIST)
        detector_list_read(loading, detector);
    else
        node_detector_read(loading, detector, &loading->scenario->detector);
    detector_check(loading, IN_CLIENT_DETECTOR, tree_get(cluster, "client-detector"),
                   &loading->scenario->client_detector);
}

uint32_t scenario_node_find(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->node_count; i++)
        if (g_str_equal(scenario->nodes[i].name, name))
            return i;
    return UINT32_MAX;
}
