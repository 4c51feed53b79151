/* A scenario without a file, from which tests of worlds and schedulers start.
 *
 * It has one node n1, one durable queue "orders" (fsync each), one producer web.1 (confirms, persistent), one consumer
 * worker.1 (prefetch 2, manual acks) and no faults. `check:` allows two messages and no faults. The arrays have space
 * for more: a test sets the members that it needs, and the counts in `scenario`. */
#ifndef CRASHQ_TESTS_SMALL_SCENARIO_H
#define CRASHQ_TESTS_SMALL_SCENARIO_H

#include "models/base/units.h"
#include "models/broker/broker.h"
#include "models/oracle/oracle.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/scenario.h"

struct small_scenario {
    struct scenario scenario; /* its arrays are the ones below, so do not call scenario_free() and do not copy it */
    struct scenario_node nodes[NODES_MAX];
    struct scenario_queue queues[4];
    struct scenario_producer producers[4];
    struct scenario_consumer consumers[4];
    struct scenario_fault faults[8];
};

void small_scenario_init(struct small_scenario *small);

/* Sets the limits of a check. Fields that are 0 and must not be 0 in a complete search become unlimited: clients,
 * faults in total, reorderings and reconnects. */
void small_scenario_bound(struct small_scenario *small, struct scenario_check bounds);

/* Creates this many nodes, all of which replicate "orders" passively. n1 is the first primary, confirms wait for the
 * whole in-sync set, and restarted nodes are brought up to date. */
void small_scenario_cluster(struct small_scenario *small, uint32_t nodes);
/* The same with a replicated journal instead of a broker. It has no consumers. */
void small_scenario_journal(struct small_scenario *small, uint32_t nodes);

/* Adds a fault of all nodes at `at_ns`, which lasts for `for_ns` (0: without end). Returns it, so that a test can
 * change it. */
struct scenario_fault *small_scenario_fault(struct small_scenario *small, const struct fault_kind *kind, int64_t at_ns,
                                            int64_t for_ns);

#endif
