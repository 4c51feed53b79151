/* The active one of Kafka's controllers, which decides when sessions end. Private to this folder. */
#ifndef CRASHQ_RUN_CONTROLLER_H
#define CRASHQ_RUN_CONTROLLER_H

#include "sim/run/simulator_state.h"

uint32_t controllers_all(const struct simulator *sim);
/* Whether both nodes run, and packets pass between them. */
bool processes_talk(const struct simulator *sim, uint32_t one, uint32_t other);
bool nodes_talk(const struct simulator *sim, uint32_t one, uint32_t other); /* ... and both have recovered */
uint64_t controller_draw(struct simulator *sim, uint64_t below);
int64_t controller_draw_ns(struct simulator *sim, const int64_t range_ns[2]);

void controller_init(struct simulator *sim);
void controller_review(struct simulator *sim); /* a fault has begun or ended, or a node has booted */
void controller_crashed(struct simulator *sim, uint32_t node, bool resigns); /* any node, which is `absent` by now */
void controller_booted(struct simulator *sim, uint32_t node);                /* any node */
uint32_t controller_active(const struct simulator *sim);                     /* NODES_MAX: none is now */

#endif
