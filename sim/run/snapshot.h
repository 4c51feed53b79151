/* Lets each module of the simulator include its memory in a snapshot (snapshot.c). A pass is one traversal of that
 * memory, which measures, saves or restores it. Private to this folder. */
#ifndef CRASHQ_SNAPSHOT_H
#define CRASHQ_SNAPSHOT_H

#include "models/base/arena.h"
#include "sim/run/event_queue/vector.h"

struct state_pass;

void pass_bytes(struct state_pass *pass, void *state, uint64_t bytes);
/* The items of a vector. The struct itself must lie in bytes that were passed before. */
void pass_vector(struct state_pass *pass, struct vector *vector);
void pass_arena(struct state_pass *pass, struct arena *arena); /* only its used bytes */

#endif
