/* Warns about the settings in a broker's files that `crashq import` skips. A table (known_keys.c) lists the keys of a
 * format that are imported or irrelevant, so each other key gets a warning (note). A block without any known key is
 * named as a whole, and one note holds all names with the same reason. */
#include "commands/deployment/import/internal.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct skipped {
    char *path;
    struct place at;
};

static void skipped_clear(void *skipped)
{
    g_free(((struct skipped *)skipped)->path);
}

static bool matches(struct import *import, const char *pattern, const char *text)
{
    if (!g_hash_table_contains(import->patterns, pattern))
        g_hash_table_insert(import->patterns, (char *)pattern, g_regex_new(pattern, G_REGEX_RAW, 0, NULL));
    return g_regex_match(g_hash_table_lookup(import->patterns, pattern), text, 0, NULL);
}

const struct key_rule *key_rule_find(struct import *import, const struct key_rule *rule, const char *path,
                                     const struct tree_node *value)
{
    for (; rule->paths != NULL; rule++)
        if (matches(import, rule->paths, path) &&
            (rule->values == NULL || (value->kind == TREE_TEXT && matches(import, rule->values, value->text))))
            break;
    return rule;
}

void key_note(struct import *import, const struct key_rule *rule, const char *kind, const char *path, struct place at)
{
    if (rule->reason == NULL)
        return;
    g_autofree char *name = g_strdelimit(g_strdup(rule->secret ? "..." : path), "/", '.');
    notes_add(rule->harmless ? import->notes : import->gaps, at, rule->reason, kind, name, NULL);
}

static bool is_empty(const struct tree_node *node)
{
    return node->kind == TREE_TEXT ? tree_null(node) || *node->text == '\0' : node->items->len == 0;
}

/* Kubernetes lists variables as {name, value}. Some charts use a mapping instead. */
static bool only_sets_locale(struct import *import, const struct tree_node *node, const char *path)
{
    if (node->kind == TREE_TEXT || !matches(import, "(^|/)(env|extraEnv(Vars|s)?)$", path))
        return false;
    bool is_map = node->kind == TREE_MAP;
    for (guint i = 0; item_at(node, i) != NULL; i += is_map ? 2 : 1)
        if (!matches(import, "\\A(" LOCALE_VARIABLES ")\\z", text_at(item_at(node, i), is_map ? "" : "name", "")))
            return false;
    return true;
}

/* Which machines run the nodes is irrelevant, unless several nodes can fail together. The note has no place, so that it
 * comes before those about single settings. */
static void zones_note(struct import *import, const struct tree_node *node, const char *path)
{
    bool is_rack = matches(import, "(^|[/.])(rack|brokerRackAssignment)$", path);
    bool places = matches(import, "(?i)(affinity|topology|selector|placement|_tag)\\w*$", path);
    g_autofree char *value = places ? tree_inline(node) : NULL;
    bool names_zones = is_rack || (places && matches(import, "(?i)zone|region|\\b(rack|az)\\b", value));
    if (!names_zones || has_any(import->deployment, "zones"))
        return;
    put_text(import->deployment, "zones", "true");
    problem_note(&import->problems, NOWHERE, true,
                 "the zones of the nodes are not imported, and an audit does not test the loss of one: to simulate it, "
                 "import with --set cluster.zones=N, and add the fault 'power-off: zone a'");
}

/* Adds the values that only the last rule matches to `unknown`. Returns whether the node has any other. */
static bool node_walk(struct import *import, const struct key_rule *rules, const char *kind,
                      const struct tree_node *node, const char *path, GArray *unknown)
{
    enum { PATH_MAX_BYTES = 200 };
    const struct key_rule *rule = key_rule_find(import, rules, path, node);
    if ((is_empty(node) && !rule->secret) || only_sets_locale(import, node, path))
        return false;
    zones_note(import, node, path);
    if (*path != '\0' && rule->paths != NULL) {
        key_note(import, rule, kind, path, node->at);
        return true;
    }
    bool any_known = *path == '\0', is_map = node->kind == TREE_MAP;
    guint before = unknown->len;
    for (guint i = 0; item_at(node, i) != NULL; i += is_map ? 2 : 1) {
        g_autofree char *inner = g_strdup_printf("%.*s%s%s", PATH_MAX_BYTES, path, is_map && *path != '\0' ? "/" : "",
                                                 is_map ? item_at(node, i)->text : "");
        any_known |= node_walk(import, rules, kind, item_at(node, i + is_map), inner, unknown);
    }
    if (node->kind == TREE_TEXT || (!any_known && unknown->len > before + 1)) {
        struct skipped skipped = {g_strdup(path), node->at};
        g_array_append_val(g_array_set_size(unknown, before), skipped);
    }
    return any_known;
}

void keys_note(struct import *import, const struct key_rule *rules, const char *kind, const struct tree_node *map)
{
    if (item_at(map, 0) == NULL)
        return;
    g_autoptr(GArray) unknown = g_array_new(FALSE, FALSE, sizeof(struct skipped));
    g_array_set_clear_func(unknown, skipped_clear);
    node_walk(import, rules, kind, map, "", unknown);
    while (rules->paths != NULL)
        rules++;
    for (guint i = 0; i < unknown->len; i++) {
        const struct skipped *skipped = &g_array_index(unknown, struct skipped, i);
        key_note(import, rules, kind, skipped->path, skipped->at);
    }
}
