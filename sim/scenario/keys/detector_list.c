/* Applies an override, such as `--set cluster.detector.timeout=5s`, to the right entry if a scenario's YAML lists
 * several failure detectors. The trees are not checked yet, so entries can be anything; load_cluster.c reports that. */
#include "sim/scenario/keys/detector_list.h"

#include "sim/scenario/yaml/value.h"

static enum detector_kind map_kind(const struct tree_node *map)
{
    const struct tree_node *word = map && map->kind == TREE_MAP ? tree_get(map, "kind") : NULL;
    uint8_t kind = DETECTOR_HEARTBEAT;
    if (word && word->kind == TREE_TEXT)
        g_free(value_word(word->text, key_find(IN_DETECTOR, "kind")->words, &kind));
    return (enum detector_kind)kind;
}

bool detector_map_has_key(const struct key *key, const struct tree_node *map)
{
    return key->kinds == 0 || (key->kinds >> map_kind(map) & 1) != 0;
}

const char *detector_map_default(const struct key *key, const struct tree_node *map)
{
    return map_kind(map) == DETECTOR_LEARNED && g_str_equal(key->name, "action") ? "suspect" : key->fallback;
}

guint detector_list_position(const char *part)
{
    guint64 position = 0;
    return g_ascii_string_to_unsigned(part, 10, 1, G_MAXUINT, &position, NULL) ? (guint)position : 0;
}

static struct tree_node *entry_at(const struct tree_node *list, guint index)
{
    struct tree_node *entry = index < list->items->len ? g_ptr_array_index(list->items, index) : NULL;
    return entry && entry->kind == TREE_MAP ? entry : NULL;
}

struct tree_node *detector_list_entry(const struct tree_node *list, const char *part)
{
    const struct key *key = key_find_loosely(IN_DETECTOR, part);
    guint position = detector_list_position(part);
    for (guint i = 0; key && i < list->items->len; i++)
        if (entry_at(list, i) && detector_map_has_key(key, entry_at(list, i)))
            return entry_at(list, i);
    return entry_at(list, position > 0 ? position - 1 : 0);
}

/* The key keeps its place, so that a problem points to it. */
static void entry_put(struct tree_node *entry, const struct tree_node *name, const struct tree_node *value)
{
    tree_remove(entry, name->text);
    g_ptr_array_add(entry->items, tree_copy(name));
    g_ptr_array_add(entry->items, tree_copy(value));
}

/* A new kind removes the other keys. */
static void entry_merge(struct tree_node *entry, const struct tree_node *map)
{
    if (tree_get(map, "kind") && map_kind(map) != map_kind(entry))
        g_ptr_array_set_size(entry->items, 0);
    for (guint i = 0; i < map->items->len; i += 2)
        entry_put(entry, g_ptr_array_index(map->items, i), g_ptr_array_index(map->items, i + 1));
}

bool detector_list_merge(struct tree_node *list, const struct tree_node *map)
{
    if (!list || list->kind != TREE_LIST || !entry_at(list, 0) || map->kind != TREE_MAP || tree_get(map, "kind"))
        return false;
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(map->items, i), *value = g_ptr_array_index(map->items, i + 1);
        struct tree_node *entry = detector_list_entry(list, name->text);
        if (entry && detector_list_position(name->text) > 0 && value->kind == TREE_MAP)
            entry_merge(entry, value);
        else /* a position without an entry becomes an unknown key */
            entry_put(entry ? entry : entry_at(list, 0), name, value);
    }
    return true;
}
