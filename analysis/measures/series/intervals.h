/* A set of sequence numbers, stored as intervals. A replica appends nearly all messages in order, so there are few of
 * them. */
#ifndef CRASHQ_INTERVALS_H
#define CRASHQ_INTERVALS_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

struct intervals {
    GArray *list; /* struct span in ascending order, with gaps between them; NULL: empty */
};
struct span {
    uint64_t first, last;
};

void intervals_add(struct intervals *intervals, uint64_t number);
bool intervals_contain(const struct intervals *intervals, uint64_t number);
void intervals_clear(struct intervals *intervals);
/* The number of sequence numbers that are in at least one of the sets but not in all. */
uint64_t intervals_divergent(const struct intervals *const *sets, uint32_t count);

#endif
