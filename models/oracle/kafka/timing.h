/* The state of the checks that Kafka's time-outs expire neither too early nor too late. They run after the oracle's
 * other checks of an event, and only in scenarios with such time-outs. Private to this folder.
 *
 *   timing.c       the step, and the marks of producers, in-sync sets and topics
 *   retries.c      one-answer: a producer repeats a publish until its deadline
 *   follower_lag.c     lag-timeout: a follower leaves the in-sync set after the lag time-out, and not before
 *   fencing.c       fencing: a broker is fenced after its session, and not before
 *   fetches.c      fetching: a follower gets only the operations that it fetches, and it always fetches
 *   controllers.c  hand-over: a stop, and the restart of the active controller, wait for no time-out
 *   socket_timeout.c      socket-timeout: a producer without confirms leaves a full socket after its time-out
 *   broker_restarts.c        recovery: a restarted broker needs the controllers before it follows a leader
 *
 * A check has no clock, so it has only the judgement of boots, and those of retries that need none. */
#ifndef CRASHQ_ORACLE_TIMING_H
#define CRASHQ_ORACLE_TIMING_H

#include "models/oracle/rules.h"

/* With TIMING_RETRIES, a retry_view for each client follows it. With TIMING_SETS, the sets and their followers do. */
struct timing {
    struct marks marks;
    /* since the cluster was last calm for a recovery time: */
    int64_t fault_ns;   /* the fault after which a session can end first */
    int64_t spared_ns;  /* ... at this time; 0: there was none */
    node_set restarted; /* bit per node */
    node_set fenced;    /* ... see WIRE_FENCED */
    uint8_t calm;       /* reviews in a row */
    uint8_t reserved[7];
    struct control control; /* of the next review */
    /* by node: bit per node that has run since its restart; 0: it is down, or enough controllers have run */
    node_set met[NODES_MAX];
};

/* The judge follows one message of a producer at a time, so its memory does not grow. */
struct retry_view {
    uint64_t sequence;  /* 0: there is none */
    int64_t due_ns;     /* in socket_timeout.c: the time of the last publish */
    int64_t late_ns;    /* it was first sent after its deadline; 0: it was not */
    int64_t arrived_ns; /* the producer's newest message came due */
    uint32_t chances;   /* at least as many as its attempts: each publish, and each lost connection */
    uint32_t errored;   /* the producer's last answer was a retriable error, and it has sent nothing since */
    /* with `keeps_batches`, the lower halves of sequences; 0: none */
    uint32_t batch_head; /* the first message of the newest batch, until it is finished */
    uint32_t repeated;   /* the last publish, if it was a repetition and nothing has been answered since */
};

/* The in-sync set of the newest leader. */
struct set_view {
    uint64_t operation; /* its last one */
    uint32_t term;      /* 0: none has led yet */
    uint16_t leader;
    uint16_t reserved;
    node_set members; /* as it has last proposed them */
};

struct follower_view {
    int64_t caught_ns;                 /* it has acknowledged all operations that the leader made before this time */
    int64_t owed_ns;                   /* ... but not `owed`, which the leader had at this time */
    uint32_t owed;                     /* an index; 0: it has acknowledged all */
    uint8_t lag_reviews, lost_reviews; /* see rules_overdue() */
    uint8_t unknown; /* it may lag for longer: the leader has ignored acknowledgements during a copy, or led before */
    /* fetches.c */
    uint8_t fetches;   /* it has acknowledged an answer since it joined, so it gets no copy */
    uint32_t shipped;  /* the index of the last operation that was sent to it; 0: none */
    uint32_t answered; /* ... that the leader had when its answer began; 0: the follower waits for one */
};
static_assert(sizeof(struct timing) == sizeof(struct marks) + 584 && sizeof(struct retry_view) == 48 &&
                  sizeof(struct set_view) == 24 && sizeof(struct follower_view) == 32,
              "no padding in stored structs");

static inline uint64_t retries_bytes(const struct oracle_config *config)
{
    return config->timing & TIMING_RETRIES ? ((uint64_t)config->actors - config->nodes) * sizeof(struct retry_view) : 0;
}

static inline uint64_t set_bytes(const struct oracle_config *config)
{
    return config->timing & TIMING_SETS ? sizeof(struct set_view) + config->nodes * sizeof(struct follower_view) : 0;
}

static inline uint64_t timing_bytes(const struct oracle_config *config)
{
    return config->timing == 0 ? 0 : sizeof(struct timing) + retries_bytes(config) + config->queues * set_bytes(config);
}

static inline struct timing *timing_of(const struct oracle *oracle)
{
    return arena_at(&oracle->arena, oracle->timing_table);
}

static inline struct retry_view *retry_view(const struct oracle *oracle, uint32_t actor)
{
    CHECK(actor >= oracle->config.nodes && actor < oracle->config.actors);
    return (struct retry_view *)(timing_of(oracle) + 1) + (actor - oracle->config.nodes);
}

static inline struct set_view *set_view(const struct oracle *oracle, uint32_t queue)
{
    CHECK(queue < oracle->config.queues);
    return (struct set_view *)((char *)(timing_of(oracle) + 1) + retries_bytes(&oracle->config) +
                               queue * set_bytes(&oracle->config));
}

static inline struct follower_view *follower_view(const struct oracle *oracle, uint32_t queue, uint32_t node)
{
    CHECK(node < oracle->config.nodes);
    return (struct follower_view *)(set_view(oracle, queue) + 1) + node;
}

static inline int64_t judged_lag_ns(const struct judgement *judgement, uint32_t queue)
{
    return judgement->circumstances->broker->queue[queue].lag_ns;
}

static inline void timing_mark(const struct judgement *judgement, enum mark mark, bool reached)
{
    mark_if(&timing_of(judgement->oracle)->marks, mark, reached && judgement->oracle->config.reviews);
}

/* Tests one of PROPERTIES_OF_TIMING in a queue. The test also counts for `detection`, which covers them. */
void timing_judge(struct judgement *judgement, enum property property, uint16_t queue, bool holds,
                  const struct mismatch *mismatch);
/* Whether this review may demand that the queue changes its in-sync set or its leader. */
bool set_must_change(const struct judgement *judgement, uint16_t queue);

void broker_restarts_observed(struct judgement *judgement); /* by a node, with TIMING_BOOTS */
void retries_observed(struct judgement *judgement);         /* by a producer with circumstances->retries */
void sockets_observed(struct judgement *judgement);         /* ... with circumstances->socket_ns */

void controllers_stop_forced(struct judgement *judgement); /* WIRE_STOP_FORCED */
void controllers_returned(struct judgement *judgement);    /* WIRE_RETURNED */

/* The observer leads in a new term. `doubtful`: after a loss of logs, so it may also go on with its old one. */
void follower_lag_begins(const struct judgement *judgement, bool doubtful);
void follower_lag_performed(const struct judgement *judgement); /* the leader may have made an operation */
void follower_lag_heard(const struct judgement *judgement);     /* WIRE_ACKNOWLEDGED and WIRE_JOINED */
void follower_lag_copied(const struct judgement *judgement);    /* WIRE_COPY */
void follower_lag_reported(struct judgement *judgement);        /* OBSERVE_LAGGING */
void follower_lag_review(struct judgement *judgement, uint16_t queue);
/* Whether a follower of the observing leader may lag for longer than the time-out. */
bool lag_is_over(const struct judgement *judgement, uint32_t follower);

void fetches_shipped(struct judgement *judgement);            /* WIRE_SHIPPED */
void fetches_acknowledged(const struct judgement *judgement); /* WIRE_ACKNOWLEDGED and WIRE_JOINED */
void fetches_healed(struct judgement *judgement);             /* WIRE_HEALED */

void fences_fault(const struct judgement *judgement);                 /* WIRE_FAULT */
void fences_removed(struct judgement *judgement, node_set followers); /* the leader proposes a set without them */
void fences_contested(struct judgement *judgement);                   /* the observer is a candidate */
void fences_elected(struct judgement *judgement);                     /* ... and has won */
void fences_review(struct judgement *judgement, uint16_t queue);
void fences_reviewed(const struct judgement *judgement);

#endif
