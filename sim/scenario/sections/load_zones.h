/* The loader's functions for zones and replica placement. Private to sim/scenario. */
#ifndef CRASHQ_SCENARIO_LOAD_ZONES_H
#define CRASHQ_SCENARIO_LOAD_ZONES_H

#include "sim/scenario/loading.h"
#include "sim/scenario/zones.h"

#define ZONES_DEFAULT_KEY "default" /* in the mapping `network.between-zones` */

void load_zones(struct loading *loading, const struct tree_node *root);        /* after the nodes */
void load_client_zones(struct loading *loading, const struct tree_node *root); /* after the clients */
void zone_lists_free(struct zone_list *lists, uint32_t count);
/* Warns if a zone fault hits the only client of a group, and the user did not choose its zone. */
void zone_defaults_note(struct loading *loading, const struct tree_node *root);

/* Both return UINT32_MAX for an unknown zone, and the second also reports it. */
uint32_t zone_find(const struct scenario *scenario, const char *name);
uint32_t zone_named(struct loading *loading, const char *name, struct place at);

/* load_sites.c */
void load_standby(struct loading *loading, const struct tree_node *root); /* after the zones */
void sites_check(struct loading *loading, const struct tree_node *root);  /* after the faults */

/* placement.c: sets `hosts`. Returns the first node that `nodes` lists; UINT32_MAX: none. */
uint32_t queue_hosts_read(struct loading *loading, const struct tree_node *map, struct scenario_queue *queue);
/* placement.c: puts the queue's first leader `steps` brokers after the node `from`, and chooses its replicas. */
void queue_place(const struct scenario *scenario, struct scenario_queue *queue, uint32_t from, uint32_t steps,
                 uint32_t replicas);

#endif
