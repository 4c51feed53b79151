/* The configuration of optional queue features (rules), such as TTLs, length limits and dead-letter routes, and the
 * limits for memory and disk alarms. All zero: there are none.
 *
 * Rules count whole milliseconds, and round so that nothing happens early. TTLs use the wall clock, and the others the
 * monotonic one. In a check, where no time passes, a timer that fires makes due what it was armed for. */
#ifndef CRASHQ_CONTRACT_RULES_H
#define CRASHQ_CONTRACT_RULES_H

#include "models/contract/broker_io.h"

/* Longer times count as never. */
#define TTL_MS_MAX (INT64_C(365) * 86400000)
#define TIMEOUT_MS_MAX (INT64_C(20) * 86400000)

enum overflow {
    OVERFLOW_DROP_HEAD, /* the messages that would be delivered next are removed */
    /* Publishes are rejected. A quorum queue tells the nodes to do so once it exceeds a limit, until it is at 80 % of
     * both. So it takes one message more, those that were on their way, and dead letters at most once */
    OVERFLOW_REJECT,
    OVERFLOW_REJECT_DEAD_LETTER, /* ... and become dead letters, at most once. In a quorum queue: as REJECT */
};

enum dead_lettering {
    DEAD_LETTERS_NONE,
    DEAD_LETTERS_AT_MOST_ONCE, /* published after its removal */
    /* Removed after all its targets have confirmed it. Without a target, or if one rejects it, it stays, counts towards
     * the length limits and is published again. With OVERFLOW_DROP_HEAD and a limit: as AT_MOST_ONCE */
    DEAD_LETTERS_AT_LEAST_ONCE,
};

/* The requeues of a consumer that count towards the delivery limit. A lost connection always counts. */
enum counted_requeues {
    COUNTS_REJECTS, /* basic.reject, but not basic.nack (FRAME_MULTIPLE or FRAME_NACK) */
    COUNTS_ALL,
    COUNTS_NONE,
};

struct queue_rules {
    /* A message expires so long after it has entered, or after its own TTL if that is shorter, but only while it is
     * ready and the next one. Its age survives requeues, failovers and restarts. 0: unless it is delivered at once */
    int64_t ttl_ns;
    uint64_t max_length, max_bytes; /* of the ready messages */
    int64_t dead_letter_retry_ns;   /* AT_LEAST_ONCE: between two attempts; 0: 3 minutes */
    int64_t consumer_timeout_ns;    /* a delivery without an answer for so long fails its channel; 0: never */
    int64_t consumer_tick_ns;       /* ... noticed at multiples of this time since the consumer began; 0: at once */
    /* Quorum queues: the messages of consumers whose node has lost its connection return after this time, or when that
     * node reports again. A new leader begins the wait anew; 0: at once */
    int64_t disconnected_timeout_ns;
    uint32_t memory_bytes; /* that each message counts towards the memory alarm; 0: its size */
    uint8_t has_ttl, has_max_length, has_max_bytes;
    uint8_t message_ttls; /* messages can have a TTL of their own; otherwise the queue may ignore it */
    uint8_t overflow;     /* enum overflow */
    uint8_t dead_letters; /* enum dead_lettering. Not with REPLICATION_ACTIVE, at either end */
    /* The consumer timeout only returns that message, as a failed delivery. A late acknowledgement still removes it,
     * wherever it is by then (ack_wait of NATS) */
    uint8_t timeout_redelivers;
    uint8_t counted_requeues; /* enum counted_requeues */
    uint8_t max_priority;     /* higher priorities are delivered first, and all from this one on are equal */
    /* Instead: two messages with a priority above 4 for each other one, and returned ones first (quorum queues of
     * RabbitMQ 4.0 to 4.2) */
    uint8_t fair_priorities;
    /* Only the oldest consumer gets messages. In a quorum queue, one with a higher priority replaces it when it has
     * answered all its messages */
    uint8_t single_active;
    uint8_t consumer_priorities; /* among the consumers that can take a message, only the highest priority does */
};
static_assert(sizeof(struct queue_rules) == 72, "no padding in stored structs");

/* Whether the leader of the queue reports its decisions: see enum rule_observation. */
static inline bool rules_are_observed(const struct queue_rules *rules)
{
    return rules->has_ttl || rules->message_ttls || rules->has_max_length || rules->has_max_bytes ||
           rules->dead_letters || rules->max_priority || rules->fair_priorities || rules->single_active ||
           rules->consumer_priorities;
}

/* The queues that a dead letter enters depend on its routing key and headers, which only the host knows, and on its
 * past: it skips the queues in which it has died since a consumer last rejected it. The host numbers each combination
 * of these as a trail, from 1. A message that has no turn is left to the host (INPUT_DEAD_LETTER). */
struct dead_turn {
    uint16_t trail, queue; /* a message of this trail dies in this queue */
    uint8_t rejected;      /* ... 1: by REMOVAL_REJECTED; 0: for another reason */
    uint8_t cycles;        /* a queue was left out of `route` because of a cycle */
    uint16_t route;        /* as in a publish; UINT16_MAX: no queue */
    uint16_t next_trail;
};

struct dead_routes {
    uint32_t turns, producers;
    const struct dead_turn *turn;   /* ascending by trail, queue and `rejected` */
    const uint16_t *producer_trail; /* by message.producer: the trail before the first death; 0: none */
};

/* While a node or one that is connected to it has an alarm, it blocks each connection at its next publish. */
struct alarm_limits {
    uint64_t memory_bytes; /* of the messages of a node, see queue_rules.memory_bytes; 0: unlimited */
    uint64_t disk_bytes;   /* of its persistent messages in durable queues, with their records; 0: unlimited */
    int64_t check_ns;      /* the node compares them at multiples of this time; 0: always */
};

#endif
