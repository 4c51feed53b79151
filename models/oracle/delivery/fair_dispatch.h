/* The state of the check that a queue divides its messages fairly among its consumers (fair_dispatch.c). The check
 * compares each chosen consumer with one other, the rival, for a series of deliveries, a duel. Private to this
 * folder. */
#ifndef CRASHQ_ORACLE_FAIR_DISPATCH_H
#define CRASHQ_ORACLE_FAIR_DISPATCH_H

#include "models/contract/observed_nodes.h"
#include "models/oracle/oracle_block.h"

/* Of a queue. */
struct fair_dispatch {
    uint32_t era;    /* begins with each change of the leader; from 1. 0: the queue is not judged */
    uint32_t held;   /* unanswered deliveries of all takers */
    uint32_t agreed; /* how often the leader has reported exactly this number */
    uint32_t duel;   /* its number, from 1 */
    uint32_t rival;  /* client: the consumer that the chosen ones are compared with */
    uint32_t length; /* deliveries in this duel */
    uint32_t consumers;
    uint16_t node;     /* the leader; of an active queue: its first replica */
    uint16_t doubtful; /* the leader may have a consumer that is no taker */
};

/* Of a consumer. It is a taker while it is connected to the leader, since this era, and its window was never full. */
struct taker {
    uint32_t era;                 /* in which it became a taker; 0: it is none */
    uint32_t delivered, answered; /* the low halves of the last delivery tags; 0: it has had no delivery */
    uint32_t certain;             /* `answered` when turns.agreed last rose, if `agreed` is that number */
    uint32_t agreed;
    uint32_t duel, wins; /* its deliveries in this duel */
    uint32_t next;       /* client: the consumers of a queue form a ring */
    uint16_t slot;
    uint16_t number; /* in the ring */
    uint32_t reserved;
};

/* Of a producer in one queue, with `consistent-hash`. */
struct affinity {
    uint64_t beaten; /* bit per taker.number: the consumers that are known to come after `best` */
    uint32_t best;   /* 1 + client; 0: none yet */
    uint32_t reserved;
};

void fair_dispatch_init(struct oracle *oracle);
void fair_dispatch_restart(const struct oracle *oracle, uint16_t queue); /* its leader has changed, paused or crashed */
/* An observation of a node about its end of a client's connection. */
void fair_dispatch_opened(const struct oracle *oracle, const struct observation *seen);
void fair_dispatch_left(const struct oracle *oracle,
                        const struct observation *seen); /* it has ended, or its window is full */
void fair_dispatch_answered(const struct oracle *oracle, const struct observation *seen);
void fair_dispatch_delivered(struct judgement *judgement);

static inline void fair_dispatch_reported(struct fair_dispatch *turns, const struct observation *seen)
{
    turns->agreed += length_decode(seen).unacknowledged == turns->held && seen->actor == turns->node;
}

#endif
