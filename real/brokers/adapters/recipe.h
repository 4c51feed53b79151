/* Declares recipes: short YAML files that tell `crashq test --broker` how to run a broker whose protocol crashq does
 * not know. docs/real/test-real-brokers.md describes its keys. recipe_read.c reads it, and recipe_broker.c runs its
 * commands. */
#ifndef CRASHQ_LIVE_RECIPE_H
#define CRASHQ_LIVE_RECIPE_H

#include "real/brokers/cluster/cluster.h"
#include "sim/scenario/yaml/tree.h"

#define RECIPE_PORTS_MAX 16

struct broker_recipe {
    char *text; /* of the file, in UTF-8 */
    struct tree_node *tree;
    uint32_t node_count;
    uint16_t ports[RECIPE_PORTS_MAX + 1]; /* ends with 0 */
    int stop_signal;
    GPtrArray *start; /* char*: the commands of a node */
    /* These point into the tree. A key that the file lacks is NULL. */
    const char *name, *install, *version, *ready, *leader;
    const struct tree_node *nodes, *files, *environment;
};

/* NULL: it has problems. *ret_problems (struct scenario_problem) is always set, and the caller frees it. */
struct broker_recipe *broker_recipe_read(const char *file, const char *text, gsize length, GPtrArray **ret_problems);
void broker_recipe_free(struct broker_recipe *recipe);

/* Replaces the placeholders in a text of the recipe. `addresses` has one for each node. The caller frees the result. */
char *broker_recipe_fill(const struct broker_recipe *recipe, const char *text, uint32_t node,
                         const char (*addresses)[16], const char *data);

/* The broker of a recipe, which it takes over. `name` is the value of broker.name. It lives as long as the process. */
const struct live_broker *broker_of_recipe(struct broker_recipe *recipe, const char *name);
/* As `find` of struct live_broker. `server` becomes the directory or "on PATH", and `runtime` the PATH of the nodes. */
bool broker_recipe_find(const struct live_broker *broker, const char *directory, struct installation *installation);

#endif
