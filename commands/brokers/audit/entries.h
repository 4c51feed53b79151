/* Reads the entries of RabbitMQ's definitions. Each function accepts NULL, and values of another type. */
#ifndef CRASHQ_AUDIT_ENTRIES_H
#define CRASHQ_AUDIT_ENTRIES_H

#include "sim/scenario/tree.h"

static inline struct tree_node *entry_member(const struct tree_node *map, const char *key)
{
    struct tree_node *node = map != NULL ? tree_get(map, key) : NULL;
    return node != NULL && !tree_null(node) ? node : NULL;
}

static inline const char *entry_text(const struct tree_node *map, const char *key, const char *otherwise)
{
    const struct tree_node *node = entry_member(map, key);
    return node != NULL && node->kind == TREE_TEXT ? node->text : otherwise;
}

/* An entry of a section such as `queues`; NULL after the last one. */
static inline struct tree_node *entry_at(const struct tree_node *root, const char *section, guint index)
{
    const struct tree_node *list = entry_member(root, section);
    return list != NULL && list->kind == TREE_LIST && index < list->items->len ? list->items->pdata[index] : NULL;
}

/* A key of a mapping; NULL after the last one. */
static inline const char *entry_key(const struct tree_node *map, guint index)
{
    bool exists = map != NULL && map->kind == TREE_MAP && index < map->items->len / 2;
    return exists ? ((const struct tree_node *)map->items->pdata[2 * (size_t)index])->text : NULL;
}

#endif
