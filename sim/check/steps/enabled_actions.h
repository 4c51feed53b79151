/* An offer is an action that one part of the system can take in a given state (content): for example, a connection can
 * deliver its next frame. The model checker finds its transitions in sorted lists of offers. Many contents have the
 * same offers, so each list is computed and stored once. All threads share the lists. */
#ifndef CRASHQ_CHECK_ENABLED_ACTIONS_H
#define CRASHQ_CHECK_ENABLED_ACTIONS_H

#include "sim/check/steps/catalogue.h"

struct offer {
    uint32_t action;        /* number in the catalogue */
    uint8_t order;          /* enum action_order */
    uint8_t progress;       /* action_is_progress() */
    uint8_t timeout;        /* 1: it waits until only timers are pending, as a timeout does; 2: an early timeout */
    uint8_t needs;          /* enum offer_needs */
    uint16_t budgets;       /* action_budgets() */
    uint16_t node;          /* action_node(); only if `needs` is set */
    uint16_t frames;        /* of a delivery: the frames on their way to this end */
    uint16_t program_timer; /* enum program_timer */
};
_Static_assert(sizeof(struct offer) == 16, "no padding in stored structs");
enum offer_needs { OFFER_NEEDS_NOTHING, OFFER_NEEDS_UP, OFFER_NEEDS_DOWN };
/* The timers that a program of --model has set itself. Any other offer has 0. */
enum program_timer { TIMER_OF_LEADER = 1, TIMEOUT_OF_FOLLOWER };

/* The offers of a content, and its effect on the offers of other parts. */
struct offers {
    uint32_t count;
    uint32_t unordered;  /* the first offer without a place in the usual order: restarts and ticks, then faults */
    uint32_t faults;     /* the first fault */
    uint16_t exhausted;  /* of the budgets: budgets_exhausted() */
    bool faultless;      /* of the budgets: they allow no further fault */
    bool up;             /* of actors */
    struct offer list[]; /* in the usual order */
};
_Static_assert(sizeof(struct offers) == 16, "no padding in stored structs");

/* The offers of all blocks of a part that begin with the same part_offering_bytes(). */
struct recent_offers {
    uint32_t part;
    uint32_t list; /* 0: the entry is empty */
    uint8_t head[56];
};
#define RECENT_OFFERS 512u

/* The buffers of one thread. */
struct offers_lister {
    struct catalogue *catalogue;
    struct intern *lists; /* struct offers */
    struct action *offered;
    struct offers *sorted;
    uint32_t room;  /* of both */
    uint32_t empty; /* bits of the budgets that are exhausted from the start */

    struct recent_offers recent[RECENT_OFFERS]; /* by hash */
};

void offers_lister_init(struct offers_lister *lister, struct catalogue *catalogue, struct intern *lists);
void offers_lister_clear(struct offers_lister *lister);
/* The id in `lists` of the offers of this block. */
uint32_t offers_put(struct offers_lister *lister, uint32_t part, const void *block);

#endif
