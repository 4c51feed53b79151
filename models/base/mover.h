/* Copies the memory block (arena) of a simulated broker node so that the model checker can compare states as bytes. The
 * mover works object by object, like a copying garbage collector (Cheney 1970). The copy has no free memory, and its
 * objects lie in the order of their first visit. So a fixed order of visits gives a canonical form.
 *
 * A copy begins with the references of the original. The caller passes each of them to this module exactly once. */
#ifndef CRASHQ_BASE_MOVER_H
#define CRASHQ_BASE_MOVER_H

#include "models/base/list.h"
#include "models/base/omap.h"
#include "models/base/ring.h"

struct mover {
    const struct arena *from;
    struct arena *to;
    uint32_t fixed;  /* units before the first object */
    uint32_t *moved; /* by old reference - fixed: the new one; 0: not copied yet */
};

/* Continues with the members of a new copy. */
typedef void (*mover_visitor)(void *context, void *copy);

/* Copies the first `fixed` units into a zeroed block of the same size. Until mover_end(), the end of that block holds
 * 4 bytes for each other unit in use. */
struct mover mover_begin(const struct arena *from, struct arena *to, uint32_t fixed);
void mover_end(struct mover *mover);

/* Updates a reference. Returns the copy at the first visit of its object; NULL: at later ones, or if it is 0. */
void *mover_object(struct mover *mover, uint32_t *ref, uint32_t units);
/* Updates a reference that is 0 or whose object was visited. */
void mover_follow(const struct mover *mover, uint32_t *ref);
/* A map whose keys are lowered by `by`. `units` 0: its values are no references. `visit` may be NULL. */
void mover_map(struct mover *mover, struct omap *map, uint64_t by, uint32_t units, mover_visitor visit, void *context);
/* A list with its links. `visit` may be NULL. */
void mover_list(struct mover *mover, struct list *list, uint32_t units, mover_visitor visit, void *context);
/* A ring in the fixed part. Its first item moves to the start of its memory. */
void mover_ring(struct mover *mover, struct ring *ring);

#endif
