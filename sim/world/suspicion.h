/* Tells the simulator and the model checker how a node's failure detector reacts to a silent peer, and how long it
 * takes. The possible actions are:
 *
 *   SUSPECT, TRUST   the node is told, and the connection stays open. They alternate at each end, however many
 *                    detectors watch the peer. A suspicion also ends with its end of the connection.
 *   GIVE_UP          closes the connection, and the node learns that the peer was silent.
 *   HANG_UP          closes it like any other error. A detector of the kind `heartbeat` does this along with one that
 *                    starts the wait `election.on-suspect`, because `on-disconnect` must follow it. */
#ifndef CRASHQ_WORLD_SUSPICION_H
#define CRASHQ_WORLD_SUSPICION_H

#include "sim/world/action.h"
#include "sim/world/shape/shape.h"

/* SUSPECT, GIVE_UP or HANG_UP: the action of this detector of the scenario when its peer is silent. */
enum action_kind suspicion_action(const struct world_shape *shape, uint32_t detector);
/* Whether some detector has this action. */
bool suspicion_can(const struct world_shape *shape, enum action_kind kind);
/* Whether a detector of the nodes or clients acts early enough for the property `detection`. Without `any_kind`, only
 * the kind `heartbeat` counts. */
bool detectors_are_judged(const struct world_shape *shape, bool any_kind);

/* A heartbeat that is less late than this alarms no detector. NS_NEVER: there is none. */
int64_t suspicion_tolerance_ns(const struct scenario *scenario);
/* The longest time until the connection to a silent node is closed, or it is heard and trusted again. NS_NEVER: no
 * detector closes connections. */
int64_t suspicion_settled_ns(const struct scenario *scenario);
/* With fencing: from the last heartbeat of a node to the end of its session. Above 0. */
int64_t suspicion_session_ns(const struct scenario *scenario);
int64_t suspicion_check_ns(const struct scenario *scenario); /* between two checks of the sessions; 0: they are exact */
/* Whether a fault of the scenario can make an actor silent. */
bool shape_falls_silent(const struct world_shape *shape);

#endif
