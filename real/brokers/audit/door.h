/* Runs the standard failures against a scenario, and searches for settings that remove its risks. */
#ifndef CRASHQ_AUDIT_DOOR_H
#define CRASHQ_AUDIT_DOOR_H

#include "real/brokers/audit/audit.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/tree.h"

/* ---- edit.c ---- */

/* The YAML must be valid, so names of users need scenario_quoted(). The caller frees the tree. */
struct tree_node *edit_value(const char *format, ...) G_GNUC_PRINTF(1, 2);
/* The mapping under a key, which is created if it is missing. */
struct tree_node *edit_map(struct tree_node *map, const char *key);
/* `keys` are separated by spaces. */
void edit_remove(struct tree_node *map, const char *keys);

/* ---- failures.c ----
 * The standard failures. */

enum failure_reach {
    REACH_NOTHING,
    REACH_NODE,      /* a case for each node */
    REACH_SPLIT,     /* the same; the node is one side, and all others are the other side */
    REACH_LAST_NODE, /* any node has the same effect */
    REACH_CLUSTER,   /* all nodes at once */
    REACH_IN_TURN,   /* all nodes, each for `length_s` */
    REACH_CONSUMERS, /* the first consumer of each group */
};

/* Bits: they select the remedies that are worth a trial. */
enum failure_nature { NATURE_CRASH = 1, NATURE_SILENCE = 2, NATURE_SPLIT = 4, NATURE_CONSUMER = 8, NATURE_ALARM = 16 };

struct standard_failure {
    const char *name, *description;
    const char *action; /* of its fault */
    const char *keys;   /* the other ones of its fault */
    enum failure_reach reach;
    unsigned nature;
    unsigned length_s;   /* until the fault has ended, without the time to boot */
    unsigned recovery_s; /* of load after that */
};

extern const struct standard_failure standard_failures[]; /* ends with a NULL name */

/* False: the broker of the profile has no such failure. */
bool standard_failure_applies(const struct standard_failure *failure, const struct scenario *scenario);
/* The time for which the failure stops every node of the scenario at once; 0: another node goes on. */
double standard_failure_stops_s(const struct standard_failure *failure, const struct scenario *scenario);
/* Adds the duration and the faults of one case to the tree of `scenario`. */
void standard_failure_put(const struct standard_failure *failure, struct tree_node *tree,
                          const struct scenario *scenario, uint32_t node, bool backlog);

#endif
