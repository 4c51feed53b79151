/* Assigns every client of a run to a box in the player's picture of the cluster, so that the picture stays small and
 * complete. A box holds one process if there are few, or else the members of a group that share a zone. If there
 * are too many groups, it holds all producers or all consumers of a zone. */
#ifndef CRASHQ_REPORT_ANIMATION_CLIENTS_H
#define CRASHQ_REPORT_ANIMATION_CLIENTS_H

#include "analysis/result/json.h"
#include "sim/world/shape/shape.h"

enum { CLIENT_SLOTS = 2 * NODES_MAX }; /* two connections to each node */

struct client_boxes;

struct client_boxes *client_boxes_new(const struct world_shape *shape);
void client_boxes_free(struct client_boxes *boxes);
/* The first actor in this actor's box, which stands for the box. 0: it is a node, a dependency, the program under test,
 * or the publishing half of a worker. `boxes` can be NULL. */
uint32_t client_box_of(const struct client_boxes *boxes, uint32_t actor);
/* Notes a connection of a client in a box. Returns whether it is the box's first or last one in this slot. */
bool client_box_connect(struct client_boxes *boxes, uint32_t actor, uint32_t slot, bool open);
/* The member `clients`: [{actor, name, group, consumes, count, actors}]. `name` is the first of the `count` processes.
 * `group` is null for several groups. `boxes` can be NULL. */
void client_boxes_write(const struct client_boxes *boxes, struct json *json);

#endif
