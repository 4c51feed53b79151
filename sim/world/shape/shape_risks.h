/* Tells which failures can happen in a scenario, and how long a recovery may take. These answers decide which
 * guarantees the test oracle demands. A simulation (a run) has the faults of its scenario, and the model checker (a
 * check) has those that `check:` permits. */
#ifndef CRASHQ_WORLD_SHAPE_RISKS_H
#define CRASHQ_WORLD_SHAPE_RISKS_H

#include "models/base/units.h"
#include "sim/world/shape/shape.h"

#define SLOW_LINK_MAX_NS (250 * NS_PER_MS) /* a connection then opens well within its attempt (models/node/peers.c) */

/* A check that starts with the state of a run has the faults of both. */
bool shape_checks(const struct world_shape *shape);
bool shape_runs(const struct world_shape *shape);
bool shape_may_crash(const struct world_shape *shape, bool power);
bool shape_may_have_disk_fault(const struct world_shape *shape, enum fault_disk what);
/* The most disks that a run can lose. */
uint32_t shape_disks_lost(const struct world_shape *shape);
uint32_t shape_crashes(const struct world_shape *shape); /* the most of nodes; NODES_MAX: so many or more */
/* Whether a follower can leave the in-sync set without a fault. */
bool shape_may_lag(const struct world_shape *shape, const struct scenario_queue *queue);
bool shape_may_promote(const struct world_shape *shape);   /* a site */
bool shape_may_fail_over(const struct world_shape *shape); /* ... by force */
bool shape_may_restart(const struct world_shape *shape);
bool shape_may_crash_clients(const struct world_shape *shape, bool producers); /* or else consumers */
/* The longest delay of a frame on a link without faults: a slow frame behind a full window of the largest messages. */
int64_t shape_slowest_ns(const struct world_shape *shape);
/* Whether one end of a connection can lose it while the other end still considers it open. The causes are resets and
 * long silences: a cut, a pause, retransmissions, or a network that is too slow for the failure detector. A stalled
 * consumer is not silent. */
bool shape_may_disconnect(const struct world_shape *shape);
/* Whether only a fault that hits a client, its node or their link can make the detectors of that link act. */
bool shape_hears_clients_in_time(const struct world_shape *shape);
bool shape_may_suspect(const struct world_shape *shape);
/* With fencing: the least time from a silent fault to the end of a session. 0: one can end without a fault. */
int64_t shape_session_end_min_ns(const struct world_shape *shape);
/* Only detectors notice silent faults. */
int64_t shape_recovery_ns(const struct world_shape *shape);

#endif
