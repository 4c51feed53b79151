/* Lists the settings of a scenario's cluster, queues, clients and dependencies, for searches that change them. */
#ifndef CRASHQ_SCENARIO_SETTINGS_H
#define CRASHQ_SCENARIO_SETTINGS_H

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/tree.h"

struct setting {
    const struct key *key;
    char *path;                   /* as for --set */
    const char *section, *entry;  /* such as "queues" and "orders"; "cluster" and "" */
    const struct tree_node *map;  /* that has the key; NULL: it is missing, too */
    const struct tree_node *node; /* NULL: the key has no value */
};

/* A struct setting for each key with a value in `tree`, in the order of the key table. The keys of `dedupe` and of a
 * stage's `publisher` have defaults that the tree lacks, so they are listed without a value. The tree must outlive the
 * list. Free it with g_array_unref(). */
GArray *settings_of(const struct tree_node *tree);
/* The value as --set takes it, without quotes, or else the default. Free it with g_free(). */
char *setting_value(const struct setting *setting);
/* Multiplies each duration in a text such as "uniform(5s..6s)", and rounds it to whole milliseconds unless it is
 * shorter. *ret_longest_ns is the longest one before that; 0: there is none. Free it with g_free(). */
char *durations_scaled(const char *text, double factor, int64_t *ret_longest_ns);
int64_t durations_longest_ns(const char *text);
/* Whether the key sets how long a node or a client waits before it acts. */
bool key_is_timeout(const struct key *key);

#endif
