/* The audit is the group of correctness checks that need the history of each connection, delivery and replica. Only
 * simulated runs have it, because this history would multiply the states of the model checker. Private to this folder.
 *
 *   audit.c         the reports of the host on the connections of nodes (enum wire_event), terms and votes
 *   redeliveries.c  each further delivery of a message has a permitted cause
 *   publishes.c     each publish enters its queue once and in order
 *   replica_contents.c      replicas with the same last operation hold the same messages
 *   fair_dispatch.c         each delivery goes to a consumer that the dispatch policy permits
 *   starvation.c    liveness of each consumer, producer and replica
 *
 * The audit judges a property only in queues that promise it, so it has no findings.
 *
 * It orders events by moments. A rare event, such as a crash, begins the next moment, and a delivery notes the present
 * one. So one comparison tells whether the event came after the delivery, and no event has to visit the messages. */
#ifndef CRASHQ_AUDIT_H
#define CRASHQ_AUDIT_H

#include "models/contract/observed_clients.h"
#include "models/contract/observed_host.h"
#include "models/oracle/delivery/fair_dispatch.h"
#include "models/oracle/observed_wire.h"

/* The last delivery of a message. It fills the last unit of the message's struct live. */
struct claim {
    uint32_t moment; /* 0: the message was not delivered */
    uint32_t tag;    /* the low half */
    uint16_t node, slot;
    uint8_t failures;      /* as the delivery says */
    uint8_t requeued;      /* by its consumer: the cause that this gives (redeliveries.c) */
    uint8_t fragile : 1;   /* the next leader may not learn its acknowledgement */
    uint8_t inherited : 1; /* an earlier leader made it, and its node did not know the present one yet */
    uint8_t buffered : 1;  /* it has left its queue, but the record of that is not written yet */
    uint8_t reserved : 5;
    uint8_t shared; /* several consumers may hold the message, so it is not judged any more */
};
static_assert(sizeof(struct claim) == UNIT_BYTES, "no padding in stored structs");

enum end_state { END_IS_LOST, END_IS_CLOSED, END_IS_OPEN };

/* A node's end of the newest connection in the slot of a client. */
struct audit_end {
    uint32_t opened;    /* moment */
    uint32_t blocked;   /* the moment at which its window was full for the first time; 0: never */
    uint32_t delivered; /* the low half of the last delivery tag */
    uint32_t answered;  /* ... whose answer has arrived. Consumers answer in order, unless `skipped` */
    uint16_t state;     /* enum end_state */
    uint16_t skipped;   /* 1: an answer has overtaken an earlier delivery */
    uint32_t shaken;    /* consumer: session_may_end() when it opened */
};

struct audit_replica {
    uint64_t operation; /* the last one that it has performed, named as in OBSERVE_APPENDED */
    uint64_t contents;  /* the sum of the digests of its messages */
    uint64_t placed;    /* ... after that operation */
    uint64_t copied;    /* the highest place that a copy has reached since the faults have changed */
    uint32_t term;      /* the highest one that it is known to have entered */
    uint32_t vote_term; /* of the last vote that it has sent */
    uint32_t apart;     /* the last moment at which it had no connection to the leader */
    uint8_t vote;       /* node */
    uint8_t moved;      /* since the last review */
    uint8_t overdue;    /* reviews in a row that found it stuck */
    uint8_t role;       /* enum broker_role */
    uint32_t followed;  /* the last term in which it has led, or has known the leader */
    uint32_t rewound;   /* the last moment at which it lost power or began to follow, which can undo operations */
};

#define SUMS_KEPT 128 /* for each queue, if any is replicated passively */

struct audit_sum {
    uint64_t operation, contents; /* as in struct audit_replica */
};

enum found {
    FOUND_SERVED = 1,  /* one leader can serve the queue, and nothing excuses it */
    FOUND_IDLE = 2,    /* a consumer has room and got nothing */
    FOUND_HOLDER = 4,  /* a consumer has not answered all deliveries */
    FOUND_KEPT = 8,    /* messages may be kept for a slow consumer, or for the single active one */
    FOUND_WAITING = 16 /* a message has waited for a consumer since the last review */
};

struct audit_queue {
    uint64_t deliveries; /* by the nodes that are together: another leader may serve the others */
    uint64_t operation;  /* the leader's last one at the last review */
    node_set apart;      /* bit per node without a connection to the leader */
    node_set forsaken;   /* `apart`, while it was last led */
    uint32_t changed;    /* the last moment at which a leader began, paused or ended */
    uint32_t found;      /* enum found, of the last review (starvation.c) */
    uint8_t led;         /* the leader of the newest term has neither crashed nor taken another role */
    uint8_t cancelled;   /* a follower has lost the connection of a consumer */
    uint8_t uneven;      /* different contents were reported */
    uint8_t active;      /* a replica has moved since the last review, or was behind in it */
    uint32_t deserted;   /* the last moment at which the leader lost the connection of a consumer */
    struct fair_dispatch turns;
};

struct audit_producer { /* sequence numbers, for one queue */
    uint64_t sent;      /* the highest one */
    uint64_t first;     /* the first one that was new on its connection; 0: none yet */
    uint64_t awaited;   /* the oldest one since then that has not entered the queue; beyond `sent`: none */
    uint64_t entered;   /* the last one that has entered */
    uint64_t term;      /* ... in this term */
    uint64_t waiting;   /* a message that waited for a consumer at the last review; 0: none */
    uint64_t oldest;    /* the oldest unanswered publish tag at the last review; 0: none */
    uint64_t left;      /* idempotent: the highest one that has left the queue at any replica */
    uint32_t left_when; /* moment */
    uint32_t reserved;
    node_set left_at; /* bit per node that has removed it */
};

struct audit_client {
    union {
        struct audit_producer producer;
        uint64_t deliveries; /* consumer: those of its queue when it began to wait */
    };
    uint32_t openings; /* of connections, since it began to wait */
    uint8_t served;    /* since the last review */
    uint8_t reopened;  /* ... */
    uint8_t overdue;   /* reviews in a row that found it waiting */
    uint8_t steady;    /* ... on the same connection */
    uint8_t stuck;     /* reviews in a row with the same `oldest`, or with a message that waits for a consumer */
    uint8_t tried;     /* producer: it has sent a publish since the last review */
    uint16_t offline;  /* producer: reviews in a row with messages to send, and without any connection */
    uint8_t reserved[4];
    union {
        struct taker taker;       /* consumer */
        struct affinity affinity; /* producer */
    };
};

/* The queues, replicas, clients, ends and sums follow it. */
struct audit {
    uint32_t moment;
    uint32_t reviewed;            /* moment */
    node_set together;            /* the nodes that worked and reached each other in the last review */
    uint32_t crashed[NODES_MAX];  /* moment */
    node_set peers[NODES_MAX][2]; /* by node and turn: its end of the connection to these is open */
};

static inline struct audit *audit_of(const struct oracle *oracle)
{
    return arena_at(&oracle->arena, oracle->audit_table);
}

static inline struct audit_queue *audit_queue(const struct oracle *oracle, uint32_t queue)
{
    return (struct audit_queue *)(audit_of(oracle) + 1) + queue;
}

static inline struct audit_replica *audit_replica(const struct oracle *oracle, uint32_t queue, uint32_t node)
{
    struct audit_replica *first = (struct audit_replica *)audit_queue(oracle, oracle->config.queues);
    return first + (size_t)queue * oracle->config.nodes + node;
}

static inline struct audit_client *audit_client(const struct oracle *oracle, uint32_t view)
{
    return (struct audit_client *)audit_replica(oracle, oracle->config.queues, 0) + view;
}

static inline struct audit_end *audit_end(const struct oracle *oracle, uint32_t node, uint32_t slot)
{
    return (struct audit_end *)audit_client(oracle, views_max(&oracle->config)) + (size_t)slot * oracle->config.nodes +
           node;
}

static inline struct audit_sum *audit_sum(const struct oracle *oracle, uint32_t queue, uint64_t index)
{
    return (struct audit_sum *)audit_end(oracle, 0, 2 * oracle->clients) + index * oracle->config.queues + queue;
}

static inline struct claim *live_claim(const struct oracle *oracle, struct live *live)
{
    return (struct claim *)live + live_units(oracle) - 1;
}

/* Whether the audit judges this property in this queue. The clients of an active queue replicate it themselves. */
static inline bool audit_judges(const struct oracle *oracle, uint16_t queue, enum property property)
{
    return queue < oracle->config.queues && queue_state(oracle, queue)->config.replication != REPLICATION_ACTIVE &&
           properties_has(queue_state(oracle, queue)->config.promised, property);
}

/* Whether a replica of a passive queue that forwards follows no leader. It can have entered the term of a leader that
 * it suspects, while its session with the previous one goes on. */
static inline bool node_seeks_leader(const struct oracle *oracle, uint16_t queue, uint32_t node)
{
    const struct queue_state *state = queue_state(oracle, queue);
    uint8_t role = audit_replica(oracle, queue, node)->role;
    return (role == ROLE_SEEKING || role == ROLE_CANDIDATE) && node != state->primary && state->config.forwards &&
           !queue_is_quorum(state);
}

/* Whether a node has no connection to the leader, seeks one, or is in an older term. A leader that has given the node
 * up can have ended since, while its last deliveries are still on their way. */
static inline bool node_is_apart(const struct oracle *oracle, uint16_t queue, uint32_t node)
{
    return (audit_queue(oracle, queue)->forsaken >> node & 1) != 0 || node_seeks_leader(oracle, queue, node) ||
           audit_replica(oracle, queue, node)->term < queue_state(oracle, queue)->epoch;
}

/* ... or the queue has no leader, or an election has begun. */
static inline bool session_may_end(const struct oracle *oracle, uint16_t queue, uint32_t node)
{
    const struct queue_state *state = queue_state(oracle, queue);
    for (uint32_t other = 0; other < oracle->config.nodes && state->epoch != 0; other++)
        if (audit_replica(oracle, queue, other)->term > state->epoch)
            return true;
    return node_is_apart(oracle, queue, node) ||
           (state->config.replication == REPLICATION_PASSIVE && state->leading != node_bit(state->primary));
}

uint64_t audit_bytes(const struct oracle_config *config);
uint32_t audit_next_moment(const struct oracle *oracle);
/* Follows the other judgements of an observation. */
void audit_step(struct judgement *judgement);

void redeliveries_delivered(struct judgement *judgement);                            /* WIRE_DELIVERY */
void redeliveries_requeued(struct judgement *judgement);                             /* by a consumer */
void redeliveries_cancelled(struct judgement *judgement);                            /* WIRE_CANCEL */
struct claim claim_new(const struct oracle *oracle, const struct observation *seen); /* of a WIRE_DELIVERY */
/* Whether the consumer of the last delivery is still there, and no leader can have thought otherwise. */
bool claim_holder_stays(const struct oracle *oracle, uint16_t queue, const struct claim *last,
                        const struct claim *next);
/* Whether the node of the consumer still waits for the answer to this delivery. */
bool claim_is_open(const struct oracle *oracle, const struct claim *claim);
bool claim_may_be_overtaken(const struct oracle *oracle, const struct claim *claim);

void publishes_sent(struct judgement *judgement);
void publishes_entered(struct judgement *judgement);
void publishes_left(const struct judgement *judgement);
/* Whether its producer has sent this message more than once. */
bool publishes_repeated(const struct oracle *oracle, const struct message *message);

void contents_changed(const struct judgement *judgement, bool added);
void contents_compare(struct judgement *judgement, uint64_t operation); /* the replica says that this is its last one */

/* `nodes` work and reach each other. */
void starvation_review(struct judgement *judgement, node_set nodes);

#endif
