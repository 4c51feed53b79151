/* Describes a scenario as pairs of name and value, to compare it with experiments that were recorded on real brokers.
 *
 * A case is one queue of a scenario, with its clients, the cluster and the faults. Its facts are the values by which it
 * is compared with recorded cases: every key, unless facts.c lists it as irrelevant. So a new key needs no code here.
 *
 *     replication   quorum
 *     faults        disconnect of a consumer, then kill of the leader
 *     list          faults.kill.restart = 4s, consumers.*.prefetch = 30, queues = 5, ... */
#ifndef CRASHQ_SCENARIO_FACTS_H
#define CRASHQ_SCENARIO_FACTS_H

#include <glib.h>

#include "sim/scenario/scenario.h"

#define FACT_OF_FAULTS "faults."
#define FACT_OF_PRODUCERS "producers.*."
#define FACT_OF_CONSUMERS "consumers.*."
#define FACT_PRODUCER_COUNT "producers per queue"
#define FACT_CONSUMER_COUNT "consumers per queue"
#define FACT_BACKLOG "backlog" /* that slow consumers leave without any fault */
#define FACTS_NO_FAULT "no fault"
/* Parts of the identifiers that recorded_cases.inc stores. */
#define FACTS_OTHER_CLIENT "another client" /* as a target: one of another queue */
#define FACTS_TARGET " of "                 /* between an action and its targets */
#define FACTS_MORE " more"                  /* follows the number of faults that are only counted */
#define FACTS_NODE "a node"                 /* begins the value of `connect` if a client chooses a node */

enum fact_match {
    FACT_BETWEEN, /* a quantity is covered by a lower and a higher one; a word only by itself */
    FACT_EQUAL,   /* 3 and 5 nodes say nothing about 4 */
    FACT_AT_MOST, /* an amount is covered by a higher one */
};

struct fact {
    char *name, *value;
    char *usual;  /* the value of a case that does not list this name; NULL: such a case has no value */
    bool written; /* by the scenario, and not by a default, a profile or a client */
    enum fact_match match;
};

struct fact_fault {
    const char *action;
    char *words;    /* "kill of the leader", by the first places of the replicas */
    char *akin;     /* the words of another fault that the other nodes cannot tell from it; NULL: there is none */
    uint32_t entry; /* in the list of the scenario */
};

struct facts {
    const char *replication; /* belongs to the tree */
    char *faults;
    GArray *each_fault; /* struct fact_fault, in the order of time */
    GArray *list;       /* struct fact. A name can have several values */
};

/* `tree` is that of the scenario, with every default. */
void facts_init(struct facts *facts, const struct scenario *scenario, const struct tree_node *tree, uint32_t queue);
void facts_clear(struct facts *facts);

#endif
