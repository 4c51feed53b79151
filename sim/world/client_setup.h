/* The settings in which real clients differ, as their configuration and as limits of the promises. */
#ifndef CRASHQ_CLIENT_SETUP_H
#define CRASHQ_CLIENT_SETUP_H

#include "sim/world/shape.h"

/* Completes the configuration of a client of this group. `timed`: it behaves as in a run. */
void client_setup(const struct scenario *scenario, uint32_t group, bool timed, struct client_config *config);

const struct scenario_access *client_access(const struct world_shape *shape, uint32_t actor);
/* The detector at both ends of the connections of a client. */
const struct detector_config *client_detector_of(const struct world_shape *shape, uint32_t actor);
/* Among the detectors of all clients, the first and the last one to notice a silence. */
const struct detector_config *clients_fastest_detector(const struct world_shape *shape);
const struct detector_config *clients_slowest_detector(const struct world_shape *shape);

/* Whether a long task or the load balancer can end a connection to a living node. */
bool clients_may_disconnect(const struct world_shape *shape);
/* Withdraws the promises that the consumers of a queue keep it from fulfilling. */
void clients_limit_promises(struct world_shape *shape);

#endif
