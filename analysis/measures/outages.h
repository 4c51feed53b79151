/* Outages: the periods in which clients were not served. docs/reference/measures.md has the definition.
 *
 * Each message has two waits, which begin when it comes due: for its confirm and for its first delivery. The outages of
 * a queue are the union of the waits that last at least a minimum length. A wait is judged when it ends, so the waits
 * arrive in the order of their ends, and a new one can only join the last outages of the list:
 *
 *     message 1   |--|                                  too short
 *     message 2        |----------------|
 *     message 3              |-----------|
 *     message 4                        |--|             too short
 *     outage           |-----------------|
 *
 * A message costs a subtraction and a comparison for each wait. Only an outage needs memory. */
#ifndef CRASHQ_OUTAGES_H
#define CRASHQ_OUTAGES_H

#include "analysis/measures/recorder.h"

/* Returns whether the wait counts. */
bool outages_wait_was_long(const struct recorder *recorder, struct queue_traffic *traffic, enum side side,
                           int64_t since_ns, int64_t now_ns);

/* The message has come due. */
static inline void outages_waits_begin(const struct recorder *recorder, struct queue_traffic *traffic,
                                       struct ledger_entry *entry, int64_t now_ns)
{
    entry->waits_since_ns[SIDE_PUBLISH] = entry->waits_since_ns[SIDE_DELIVERY] =
        MAX(now_ns, recorder->scenario->warm_up_ns);
    traffic->serving.asked |= now_ns >= recorder->scenario->warm_up_ns;
}

/* Returns whether the wait counts. Has no effect if it has already ended. */
static inline bool outages_wait_ends(const struct recorder *recorder, struct queue_traffic *traffic,
                                     struct ledger_entry *entry, enum side side, int64_t now_ns)
{
    int64_t since_ns = entry->waits_since_ns[side];
    entry->waits_since_ns[side] = NS_NEVER;
    return now_ns - since_ns >= traffic->serving.min_length_ns &&
           outages_wait_was_long(recorder, traffic, side, since_ns, now_ns);
}

/* The producer has received the confirm, or has sent a message that needs none. */
static inline void outages_published(const struct recorder *recorder, struct producer_record *producer,
                                     struct ledger_entry *entry, int64_t now_ns)
{
    producer->failing = false;
    outages_wait_ends(recorder, producer->traffic, entry, SIDE_PUBLISH, now_ns);
}

/* The wait for the delivery of this message counts. The earlier ones that it overtakes have waited until now, too, even
 * if they are lost. */
void outages_overtaken(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                       int64_t now_ns);

/* A member polls a message of a log as the first of its group. Other partitions and groups go on while one stands
 * still, so the wait also counts if this member alone had time for the message. */
void outages_polled(const struct recorder *recorder, struct producer_record *member, const struct ledger_entry *entry,
                    int64_t now_ns);

/* The wait for the delivery ends without one. */
void outages_undelivered(const struct recorder *recorder, struct queue_traffic *traffic, struct ledger_entry *entry,
                         int64_t now_ns);

/* The broker has rejected the message, or its producer has given it up. */
void outages_failed(const struct recorder *recorder, struct producer_record *producer, struct ledger_entry *entry,
                    int64_t now_ns);

/* The producer has sent a message that needs no confirm (OBSERVE_SENT), has given it up (OBSERVE_ABANDONED), or has
 * chosen not to wait for its answer (OBSERVE_NONE). */
void outages_let_go(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
void outages_guest_waited(struct recorder *recorder, const struct history_event *event);

/* An observation by a client, or its crash, which can begin or end the work of a consumer. */
void outages_consumer(struct recorder *recorder, int64_t now_ns, const struct observation *seen);
/* The member `hangs` of this consumer has changed. */
void outages_consumer_hangs(struct producer_record *consumer, int64_t now_ns);

/* Lost messages of one producer with consecutive numbers. They form one wait for delivery, which ends when the last one
 * came due, or later with the last crash of a node that had one of them. */
struct lost_series {
    uint64_t last; /* its sequence number; 0: the series is empty */
    int64_t since_ns, until_ns;
};

/* At the end of the run: for each open message of a producer, of which `held` says whether a queue still has it; then
 * once for the producer; then once, which sets `outage` of each queue and of `all`. */
void outages_message_open(const struct recorder *recorder, struct queue_traffic *traffic, uint64_t sequence,
                          struct ledger_entry *entry, bool held, struct lost_series *series);
void outages_series_end(const struct recorder *recorder, struct queue_traffic *traffic, struct lost_series *series);
void outages_judge(const struct recorder *recorder, struct queue_traffic *all, guint listed_max);

#endif
