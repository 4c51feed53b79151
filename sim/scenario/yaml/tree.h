/* A YAML file as a tree of mappings with text keys, lists and texts. Each node has its place in the file. All values
 * are texts, which the loader interprets. So `no`, `010` and `1:30` do not change their meaning with the version of
 * YAML. */
#ifndef CRASHQ_SCENARIO_TREE_H
#define CRASHQ_SCENARIO_TREE_H

#include <glib.h>

#include "sim/scenario/yaml/problem.h"

enum tree_kind { TREE_TEXT, TREE_LIST, TREE_MAP };

struct tree_node {
    enum tree_kind kind;
    bool quoted;    /* TEXT: was in quotes */
    bool block;     /* TEXT: a multi-line text after > or | */
    bool commented; /* TEXT: empty and followed by a comment, which may be an unquoted value */
    struct place at;
    char *text;       /* TEXT */
    GPtrArray *items; /* LIST: nodes. MAP: key, value, key, value, ...; keys are TEXT and differ */
    struct tree_index *index; /* MAP: index of its keys, for long mappings */
    /* The row of a profile that supplied this value, or that this value replaces; or NULL */
    const struct profile *profile;
    const struct profile_row *row;
    bool supplied;
};

void tree_free(struct tree_node *node);

struct tree_node *tree_text(const char *text, struct place at);
struct tree_node *tree_collection(enum tree_kind kind, struct place at);

struct tree_node *tree_copy(const struct tree_node *node);

/* The value under a key of a mapping, or NULL. */
struct tree_node *tree_get(const struct tree_node *map, const char *key);
/* The value at a position of the mapping under `section`, or NULL. */
struct tree_node *tree_entry(const struct tree_node *root, const char *section, guint index);
/* The key that equals `name`, apart from `-` and `_`, as the mapping spells it; NULL if there is none. */
const char *tree_spelled(const struct tree_node *map, const char *name);
/* The node of a key, which has its place; NULL if there is none. */
const struct tree_node *tree_key(const struct tree_node *map, const char *key);
/* Sets the value of a key, replaces an old one, and takes ownership of `value`. */
void tree_put(struct tree_node *map, const char *key, struct tree_node *value);
/* Removes a key and returns its value, which the caller owns; NULL if there is none. */
struct tree_node *tree_take(struct tree_node *map, const char *key);
void tree_remove(struct tree_node *map, const char *key);
/* Renames an existing key, which keeps its position and its place. The mapping must not have the new name. */
void tree_rename(struct tree_node *map, const char *key, const char *name);

/* The mapping under a key. It replaces any other value by an empty mapping. */
struct tree_node *tree_open(struct tree_node *map, const char *key);

/* The entries of a mapping. NULL and other nodes have none. */
static inline guint tree_count(const struct tree_node *map)
{
    return map && map->kind == TREE_MAP ? map->items->len / 2 : 0;
}

static inline const char *tree_name_at(const struct tree_node *map, guint index)
{
    return ((const struct tree_node *)map->items->pdata[2 * (size_t)index])->text;
}

static inline struct tree_node *tree_value_at(const struct tree_node *map, guint index)
{
    return map->items->pdata[2 * (size_t)index + 1];
}

static inline bool tree_null(const struct tree_node *node)
{
    return node->kind == TREE_TEXT && !node->quoted && !node->block &&
           (node->text[0] == '\0' || g_str_equal(node->text, "~") || g_ascii_strcasecmp(node->text, "null") == 0);
}

#endif
