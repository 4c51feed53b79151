/* The models: the protocols that the nodes of a world can run. All parts of crashq around a node are the same for every
 * model: disks, connections, clients, faults, the judge, the checker and the replay.
 *
 * A model is a row of functions over `struct node`, the state of one node, which each model defines for itself.
 * models/README.md explains how to write one. To add it, append its name to enum model_kind (scenario.h) and to the key
 * `model` (keys.c), and its row to models.c. */
#ifndef CRASHQ_MODELS_H
#define CRASHQ_MODELS_H

#include "models/contract/model.h"

extern const struct model models[]; /* by enum model_kind */

#endif
