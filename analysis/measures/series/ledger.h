/* The state of each message of one producer. Memory is needed only for open messages: the ledger is a window from the
 * oldest open message to the newest one. A message that stays open while thousands of later ones close, such as a lost
 * one, moves to a hash table, so that the window can advance. */
#ifndef CRASHQ_LEDGER_H
#define CRASHQ_LEDGER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "models/base/limits.h"

enum ledger_flag {
    LEDGER_ATTEMPTED = 1,
    LEDGER_ACKNOWLEDGED = 2,
    LEDGER_REJECTED = 4,
    LEDGER_UNSENT = 8, /* its producer crashed, or was down, before it could send it */
    LEDGER_DELIVERED = 16,
    LEDGER_COMPLETED = 32,
    LEDGER_IN_FAULT = 64,        /* attempted while a fault was active */
    LEDGER_NO_CONFIRM = 128,     /* its producer does not use confirms, so none is expected */
    LEDGER_RETURNED = 256,       /* mandatory, but no queue accepted it */
    LEDGER_REMOVED = 512,        /* by a rule of its queue, or because a consumer has rejected it for ever */
    LEDGER_DISCARDED = 1024,     /* by a consumer that cannot reject it. A log still has it */
    LEDGER_DEAD_LETTERED = 2048, /* it has a journey (dead_letters.h) */
    LEDGER_SUPERSEDED = 4096,    /* see recorder_supersede() */
};

#define LEDGER_CAUSE_SHIFT 13 /* the flags from this bit on are the cause of LEDGER_REMOVED */

struct ledger_hold {
    uint64_t position; /* log position after its first record; 0: only in memory */
    uint32_t copies;   /* since the last crash of the node; a message that was sent again is in the queue twice */
    uint32_t branch : 31; /* only in topics.c */
    uint32_t present : 1; /* the node has appended or recovered it since its last boot */
};

struct ledger_entry {
    int64_t intended_ns;
    int64_t waits_since_ns[2]; /* for its confirm, and for its first delivery (outages.h); NS_NEVER: it is over */
    int64_t delivered_ns;      /* to `consumer`; before a delivery, the last crash of a node that had it, or 0; after
                                * the queue has taken it back, delays_orphaned_ns() */
    uint16_t consumer;         /* the actor that has it and has not processed it; 0: none */
    uint16_t flags;            /* enum ledger_flag; 0: no such message */
    bool sent_away;            /* see OBSERVE_SENT_AWAY */
    node_set held_by;          /* bit per node that has it in its queue or on its surviving disk */
    struct ledger_hold hold[]; /* by node */
};

static inline size_t ledger_entry_bytes(uint32_t nodes)
{
    return sizeof(struct ledger_entry) + nodes * sizeof(struct ledger_hold);
}

/* Whether it is a dead letter that no consumer has processed. */
static inline bool ledger_travels(const struct ledger_entry *entry)
{
    return (entry->flags & (LEDGER_DEAD_LETTERED | LEDGER_COMPLETED)) == LEDGER_DEAD_LETTERED;
}

struct ledger;
struct ledger *ledger_new(uint32_t nodes);
/* Without a window, for sequence numbers with gaps and in any order. */
struct ledger *ledger_new_sparse(uint32_t nodes);
void ledger_free(struct ledger *ledger);
/* Adds the next message, with all fields zero. Sequence numbers start at 1 and have no gaps. */
struct ledger_entry *ledger_attempt(struct ledger *ledger, uint64_t sequence);
/* NULL: never attempted, or closed and removed (see ledger_attempted()). Valid until the next call with this ledger. */
struct ledger_entry *ledger_find(struct ledger *ledger, uint64_t sequence);
uint64_t ledger_attempted(const struct ledger *ledger);
/* Removes closed messages, which are answered and completed, from the old end of the window. */
void ledger_sweep(struct ledger *ledger);
/* Calls `visit` for each open message, in the order of sequence numbers. */
void ledger_foreach_open(struct ledger *ledger,
                         void (*visit)(void *context, uint64_t sequence, struct ledger_entry *entry), void *context);

#endif
