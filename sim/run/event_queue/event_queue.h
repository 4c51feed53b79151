/* The queue of future events, ordered by time. Events of the same time leave in the order in which they were added.
 *
 * The events themselves are stored in slots. A queue entry names its slot and is stale if the slot no longer holds the
 * key of the entry. So an event is cancelled by freeing its slot, and the queue is not searched.
 *
 * The next events are kept sorted in a short array, and all later ones in a radix heap, which refills the array when it
 * is empty (Cherkassky, Goldberg and Silverstein 1999 call this a hot queue, with a heap instead of the array). A queue
 * of a few events uses only the array. */
#ifndef CRASHQ_EVENT_QUEUE_H
#define CRASHQ_EVENT_QUEUE_H

#include "sim/run/event_queue/radix_heap.h"

/* A future event. The queue does not interpret the fields. */
struct due {
    uint8_t kind;
    uint8_t end;
    uint16_t actor;
    uint32_t connection;
    uint32_t argument;
    uint32_t generation;
    uint64_t value;
};
_Static_assert(sizeof(struct due) == 24, "no padding in stored structs");

/* Identifies a pending event, to cancel it. 0: none. */
typedef uint64_t event_handle;

#define EVENT_QUEUE_NEAR 32u
_Static_assert(EVENT_QUEUE_NEAR >= RADIX_RUN, "what the heap hands over has room");

struct event_queue {
    uint64_t sequence; /* of the event pushed last */
    uint64_t live;     /* pending events: neither popped nor cancelled */
    uint32_t free_slot; /* first free slot + 1; 0: none */
    uint32_t near_count;
    /* No event may be added before this time. It is at least the time of the last entry popped, including cancelled
     * ones. */
    int64_t now_ns;
    /* Entries at this time or later are in the heap, and earlier ones in the array. */
    int64_t beyond_ns;
    struct due_entry near[EVENT_QUEUE_NEAR]; /* in descending order of (time, key), so the next event is the last */
    struct vector slots; /* struct event_slot */
    struct radix_heap far;
};

void event_queue_init(struct event_queue *queue);
void event_queue_free(struct event_queue *queue);
event_handle event_queue_push(struct event_queue *queue, int64_t time_ns, const struct due *due);
/* Returns whether the event was still pending. */
bool event_queue_cancel(struct event_queue *queue, event_handle handle);
/* Returns the next event at or before `until_ns`. False: there is none, and no event before `until_ns` may be added any
 * more (the search may have passed cancelled events up to that time). */
bool event_queue_pop(struct event_queue *queue, int64_t until_ns, int64_t *ret_time_ns, struct due *ret_due);
/* A guess at the next event, which may have been cancelled; NULL: finding it would take time. */
const struct due *event_queue_peek(const struct event_queue *queue);
/* No event is earlier than this; INT64_MAX if none is left. After a pop without an event, it is after `until_ns`. */
int64_t event_queue_next_ns(const struct event_queue *queue);
/* The pending event in one of `slots.count` slots; 0: it is free. */
event_handle event_queue_look(const struct event_queue *queue, uint64_t slot, struct due *ret_due);
/* Calls `visit` for every pending event, in no particular order. */
void event_queue_foreach(const struct event_queue *queue, void (*visit)(void *context, const struct due *due),
                         void *context);

#endif
