/* A mapping is a list of keys and values. This keeps the order of the file for `--explain`, and is fast for short
 * mappings. Thousands of --set can make a mapping long, so after a few searches in a long one, an index is built. Each
 * search first adds new keys to the index. Removing a key discards it. */
#include "sim/scenario/yaml/tree.h"

#include "sim/scenario/yaml/path.h"

enum { SHORT_MAX = 64, SEARCHES_MAX = 16 };

struct tree_index {
    GHashTable *places; /* a key with `_` for each `-` -> 1 + the position of the first such key */
    guint known;        /* number of indexed items */
    guint searches;     /* searches in a long mapping since the last removal of a key */
};

static void index_forget(struct tree_index *index)
{
    g_clear_pointer(&index->places, g_hash_table_unref);
    index->known = index->searches = 0;
}

/* 1 + the position of the first key that equals `name`, apart from `-` and `_`; 0: none. */
static guint index_find(struct tree_index *index, const GPtrArray *items, const char *name)
{
    if (index->known > items->len)
        index_forget(index);
    if (!index->places)
        index->places = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (; index->known < items->len; index->known += 2) {
        const struct tree_node *key = g_ptr_array_index(items, index->known);
        char *loose = g_strdelimit(g_strdup(key->text), "-", '_');
        if (g_hash_table_contains(index->places, loose))
            g_free(loose);
        else
            g_hash_table_insert(index->places, loose, GUINT_TO_POINTER(index->known + 1));
    }
    g_autofree char *loose = g_strdelimit(g_strdup(name), "-", '_');
    return GPOINTER_TO_UINT(g_hash_table_lookup(index->places, loose));
}

struct tree_node *tree_text(const char *text, struct place at)
{
    struct tree_node *node = g_new0(struct tree_node, 1);
    node->kind = TREE_TEXT;
    node->at = at;
    node->text = g_strdup(text);
    return node;
}

static void node_free(void *data)
{
    tree_free(data);
}

struct tree_node *tree_collection(enum tree_kind kind, struct place at)
{
    struct tree_node *node = g_new0(struct tree_node, 1);
    node->kind = kind;
    node->at = at;
    node->items = g_ptr_array_new_with_free_func(node_free);
    if (kind == TREE_MAP)
        node->index = g_new0(struct tree_index, 1);
    return node;
}

void tree_free(struct tree_node *node)
{
    if (!node)
        return;
    g_free(node->text);
    if (node->items)
        g_ptr_array_unref(node->items);
    if (node->index)
        index_forget(node->index);
    g_free(node->index);
    g_free(node);
}

struct tree_node *tree_copy(const struct tree_node *node)
{
    struct tree_node *copy = g_new0(struct tree_node, 1);
    *copy = *node;
    copy->text = g_strdup(node->text);
    copy->items = node->items ? g_ptr_array_new_with_free_func(node_free) : NULL;
    copy->index = node->index ? g_new0(struct tree_index, 1) : NULL;
    for (guint i = 0; node->items && i < node->items->len; i++)
        g_ptr_array_add(copy->items, tree_copy(g_ptr_array_index(node->items, i)));
    return copy;
}

static const char *key_at(const struct tree_node *map, guint i)
{
    return ((const struct tree_node *)g_ptr_array_index(map->items, i))->text;
}

/* The position from which to search for a key. */
static guint map_begin(const struct tree_node *map, const char *key)
{
    static GMutex indexing; /* threads may search the same tree, and a search can change its index */
    if (map->items->len <= SHORT_MAX)
        return 0;
    g_mutex_lock(&indexing);
    guint found = ++map->index->searches <= SEARCHES_MAX ? 1 : index_find(map->index, map->items, key);
    g_mutex_unlock(&indexing);
    return found == 0 ? map->items->len : found - 1;
}

static guint map_find(const struct tree_node *map, const char *key)
{
    guint i = map_begin(map, key);
    while (i < map->items->len && (*key_at(map, i) != *key || !g_str_equal(key_at(map, i), key)))
        i += 2;
    return i;
}

const char *tree_spelled(const struct tree_node *map, const char *name)
{
    const char *loosely = NULL;
    for (guint i = map_begin(map, name); i < map->items->len; i += 2) {
        if (g_str_equal(key_at(map, i), name))
            return key_at(map, i);
        if (path_names_equal(key_at(map, i), name))
            loosely = key_at(map, i);
    }
    return loosely;
}

struct tree_node *tree_get(const struct tree_node *map, const char *key)
{
    if (!map || map->kind != TREE_MAP)
        return NULL;
    guint i = map_find(map, key);
    return i < map->items->len ? g_ptr_array_index(map->items, i + 1) : NULL;
}

struct tree_node *tree_entry(const struct tree_node *root, const char *section, guint index)
{
    const struct tree_node *map = tree_get(root, section);
    return map && map->kind == TREE_MAP && index < map->items->len / 2 ? map->items->pdata[2 * index + 1] : NULL;
}

const struct tree_node *tree_key(const struct tree_node *map, const char *key)
{
    guint i = map_find(map, key);
    return i < map->items->len ? g_ptr_array_index(map->items, i) : NULL;
}

void tree_put(struct tree_node *map, const char *key, struct tree_node *value)
{
    guint i = map_find(map, key);
    if (i < map->items->len) {
        tree_free(g_ptr_array_index(map->items, i + 1));
        g_ptr_array_index(map->items, i + 1) = value;
        return;
    }
    g_ptr_array_add(map->items, tree_text(key, value->at));
    g_ptr_array_add(map->items, value);
}

struct tree_node *tree_take(struct tree_node *map, const char *key)
{
    guint i = map_find(map, key);
    if (i >= map->items->len)
        return NULL;
    index_forget(map->index);
    tree_free(g_ptr_array_steal_index(map->items, i));
    return g_ptr_array_steal_index(map->items, i);
}

void tree_remove(struct tree_node *map, const char *key)
{
    tree_free(tree_take(map, key));
}

void tree_rename(struct tree_node *map, const char *key, const char *name)
{
    struct tree_node *node = g_ptr_array_index(map->items, map_find(map, key));
    g_free(node->text);
    node->text = g_strdup(name);
    index_forget(map->index);
}

struct tree_node *tree_open(struct tree_node *map, const char *key)
{
    struct tree_node *inner = tree_get(map, key);
    if (!inner || inner->kind != TREE_MAP)
        tree_put(map, key, inner = tree_collection(TREE_MAP, map->at));
    return inner;
}
