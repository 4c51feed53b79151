/* `crashq audit` simulates standard failures against the configuration of a broker, and proposes remedies.
 *
 * It begins with the mistakes in the files of the broker (config_errors.c). Equal queues then form kinds
 * (queue_kinds.h). A setup is the scenario with one queue of each kind and a light, steady load (load.c). A trial runs
 * one failure (failures.c) against one setup. It has a case for each node that the failure can hit, with and without a
 * backlog, and each case is an ordinary scenario. Its result is a cell for each queue, with the worst figures of all
 * cases and seeds. The trials of all failures form a table (table.h), whose harmful figures can be risks (findings.h).
 *
 * A search (search.c) chooses remedies (remedies.h) for these risks. The plan (plan.h) applies them to the user's own
 * files, and has a table of its own. A gate (ci_gate.c) turns the risks into an exit status. */
#ifndef CRASHQ_DEPLOYMENT_AUDIT_H
#define CRASHQ_DEPLOYMENT_AUDIT_H

#include "commands/deployment/audit/trials/batch.h"
#include "commands/deployment/import/import.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

struct gate;
struct notices;

/* All members must outlive the audit. */
struct audit_input {
    const struct scenario *scenario;
    const struct tree_node *tree; /* of `scenario` */
    /* The files of a broker, from which the scenario comes; or both NULL. */
    const struct import_request *files;
    const struct imported *imported;
    const struct gate *gate; /* or NULL */
    struct notices *notices; /* or NULL */
    bool no_plan;
};

/* Returns NULL after it has printed a problem. */
struct audit *audit_new(const struct audit_input *input, const struct request *request);
void audit_free(struct audit *audit);

/* Calls batches_begin() with the cases of the tables. The runs for the plan depend on their results. */
int audit_begin(struct audit *audit, struct batches *batches, char **words, const char *directory);
/* False: it was interrupted before the table was complete. */
bool audit_run(struct audit *audit);
/* The exit status. Risks change it only through a gate. */
int audit_status(const struct audit *audit);

/* The text of result.json, which the caller frees. Without `twins`, it lacks the cells and risks of the queues that
 * another one stands for, which a report does not read. */
char *audit_json(const struct audit *audit, bool twins);
/* False: an error was printed. */
bool audit_write(const struct audit *audit, const char *json, const char *directory);

/* ---- edit.c ---- */

/* The YAML must be valid, so names of users need scenario_quoted(). The caller frees the tree. */
struct tree_node *edit_value(const char *format, ...) G_GNUC_PRINTF(1, 2);
/* The mapping under a key, which is created if it is missing. */
struct tree_node *edit_map(struct tree_node *map, const char *key);
/* `keys` are separated by spaces. */
void edit_remove(struct tree_node *map, const char *keys);

/* ---- failures.c ----
 * The failures of an audit. */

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

struct audit_failure {
    const char *name, *description;
    const char *action; /* of its fault */
    const char *keys;   /* the other ones of its fault */
    enum failure_reach reach;
    unsigned nature;
    unsigned length_s;   /* until the fault has ended, without the time to boot */
    unsigned recovery_s; /* of load after that */
};

extern const struct audit_failure audit_failures[]; /* ends with a NULL name */

/* False: the broker of the profile has no such failure. */
bool audit_failure_applies(const struct audit_failure *failure, const struct scenario *scenario);
/* The time for which the failure stops every node of the scenario at once; 0: another node goes on. */
double audit_failure_stops_s(const struct audit_failure *failure, const struct scenario *scenario);
/* Adds the duration and the faults of one case to the tree of `scenario`. */
void audit_failure_put(const struct audit_failure *failure, struct tree_node *tree, const struct scenario *scenario,
                       uint32_t node, bool backlog);

#endif
