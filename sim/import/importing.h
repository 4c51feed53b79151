/* State and functions that the files of an import share. Private to sim/import. */
#ifndef CRASHQ_IMPORT_IMPORTING_H
#define CRASHQ_IMPORT_IMPORTING_H

#include "sim/import/names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/tree.h"

struct import {
    const struct tree_node *root; /* of the definitions */
    struct problems problems;
    const char *first_host; /* of the queues and exchanges, or else of the policies */
    bool several_hosts;
    struct names *queue_names, *exchange_names;
    GHashTable *policies; /* virtual host -> GArray, see policies.c */
    uint32_t nodes;
    struct tree_node *queues, *exchanges, *bindings, *producers, *consumers; /* of the scenario */
};

#define NOWHERE ((struct place){0})

/* The text of a value; `otherwise`: there is none. `map` can be NULL. */
static inline const char *text_of(const struct tree_node *map, const char *key, const char *otherwise)
{
    const struct tree_node *node = map != NULL ? tree_get(map, key) : NULL;
    return node != NULL && node->kind == TREE_TEXT && !tree_null(node) ? node->text : otherwise;
}

/* The export of a single virtual host does not name it in its entries. */
static inline const char *host_of(const struct import *import, const struct tree_node *entry)
{
    return text_of(entry, "vhost", import->first_host && !import->several_hosts ? import->first_host : "/");
}

/* Also a text that YAML could read as no value, such as an empty routing key. */
static inline void put_text(struct tree_node *map, const char *key, const char *text)
{
    struct tree_node *node = tree_text(text, NOWHERE);
    node->quoted = tree_null(node);
    tree_put(map, key, node);
}

/* Loads a scenario of the import. Its problems are those of the definitions, such as a cycle of alternate exchanges.
 * Returns NULL after a problem. */
static inline struct scenario *import_load(struct import *import, const struct tree_node *tree)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_tree("imported", tree, NULL, &problems);
    for (guint i = 0; scenario == NULL && i < problems->len; i++)
        problem_add(&import->problems, NOWHERE, "%s", ((const struct scenario_problem *)problems->pdata[i])->message);
    return scenario;
}

#endif
