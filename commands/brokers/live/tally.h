/* The state of each message in each of its queues, as far as the clients have seen it. */
#ifndef CRASHQ_LIVE_TALLY_H
#define CRASHQ_LIVE_TALLY_H

#include <glib.h>

#include "commands/brokers/live/witness.h"
#include "sim/world/shape.h"

struct tally_copy {
    uint32_t sent, fresh; /* publishes; deliveries without the flag `redelivered` */
    uint32_t delivered, processed, requeued;
    bool answered; /* or given up, or sent without confirms */
    bool confirmed, kept;
    bool passed;                      /* a log has it before the position of its group */
    bool refused;                     /* by a consumer, without requeue */
    uint16_t deaths;                  /* that the witness has seen */
    uint16_t letter_delivered;        /* the deaths of the last delivery */
    const struct scenario_turn *turn; /* of the last death; NULL: its queue has no dead letters */
    bool puzzling;                    /* the witness has missed a death */
};

struct tally_queue {
    int64_t open;    /* confirmed, sent without confirms or delivered, and not processed */
    int64_t waiting; /* confirmed and not delivered */
};

struct tally {
    const struct world_shape *shape;
    GArray **copies;            /* by actor: struct tally_copy, by sequence and then by queue */
    struct tally_queue *queues; /* the last one: no queue */
    int64_t unanswered;
};

struct tally *tally_new(const struct world_shape *shape);
void tally_free(struct tally *tally);
void tally_add(struct tally *tally, const struct observation *seen);
/* The copy in the queue live_origin(message), until the next tally_add(). NULL: it was not meant for this queue. */
struct tally_copy *tally_find(const struct tally *tally, const struct message *message);
/* Whether no producer waits for an answer, and no consumer for a message. */
bool tally_is_done(const struct tally *tally);

/* Whether a missing message may have left by a rule that the witness has not seen. `shaken`: see cluster.h. */
bool tally_is_doubtful(const struct tally *tally, bool shaken);

/* Each queue of a producer, for `position` 0 to further_count. The number of queues stands for no queue. */
static inline uint16_t producer_queue_at(const struct scenario *scenario, const struct scenario_producer *producer,
                                         uint32_t position)
{
    return (uint16_t)(position == 0 ? MIN(producer->queue, scenario->queue_count) : producer->further[position - 1]);
}

#endif
