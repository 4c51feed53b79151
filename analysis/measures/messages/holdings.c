/* Which nodes hold each message, and how long the queues are.
 *
 * A node holds a message if it is in memory, or in the part of the log that survived a crash. A message is `kept` at
 * the end of the run if a node holds it that may still serve it. For a passive queue, that is a member of the newest
 * in-sync set. */
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/dead_letters.h"
#include "analysis/measures/messages/drain_time.h"
#include "analysis/measures/messages/forgotten.h"
#include "models/contract/observed_host.h"

/* A follower that is down still has the messages that its leader has removed since. */
bool holdings_keep(const struct recorder *recorder, uint32_t queue, const struct ledger_entry *entry)
{
    bool passive = queue < scenario_queue_total(recorder->scenario) &&
                   recorder->scenario->queues[queue].replication == REPLICATION_PASSIVE;
    if (entry->sent_away)
        return false;
    if (!passive || recorder->watches[queue].epoch == 0)
        return entry->held_by != 0;
    const struct queue_watch *watch = &recorder->watches[queue];
    bool left = (entry->flags & (LEDGER_REMOVED | LEDGER_COMPLETED)) != 0;
    return (entry->held_by & (left ? node_bit(watch->primary) : watch->in_sync)) != 0;
}

struct ledger_entry *holdings_entry(struct recorder *recorder, const struct message *message)
{
    if (message_deaths(message) > 0)
        return letter_stay(recorder, message);
    const struct producer_record *producer = recorder_record(recorder, message);
    return producer == NULL || producer->ledger == NULL ? NULL : ledger_find(producer->ledger, message->sequence);
}

void holdings_add(struct recorder *recorder, const struct observation *seen)
{
    struct ledger_entry *entry = holdings_entry(recorder, &seen->message);
    node_set node = node_bit(seen->actor);
    if (entry == NULL)
        return;
    if (seen->kind == OBSERVE_SENT_AWAY) {
        entry->sent_away = true;
        return;
    }
    struct ledger_hold *hold = &entry->hold[seen->actor];
    if ((entry->held_by & node) == 0 || hold->position == 0 || (seen->position != 0 && seen->position < hold->position))
        hold->position = seen->position;
    if (seen->kind != OBSERVE_MOVED)
        hold->copies++;
    entry->held_by |= node;
    hold->present = 1;
    if (recorder->forgotten != NULL)
        forgotten_copy_added(recorder, &seen->message, entry);
}

void holdings_remove(struct recorder *recorder, const struct observation *seen)
{
    struct ledger_entry *entry = holdings_entry(recorder, &seen->message);
    if (entry == NULL)
        return;
    struct ledger_hold *hold = &entry->hold[seen->actor];
    if (hold->copies > 0)
        hold->copies--;
    if (hold->copies == 0)
        entry->held_by &= ~node_bit(seen->actor);
}

static void holdings_each(struct recorder *recorder, void *context,
                          void (*visit)(void *context, uint64_t sequence, struct ledger_entry *entry))
{
    for (uint32_t record = 0; record < recorder->records; record++) {
        if (recorder->producers[record].ledger != NULL)
            ledger_foreach_open(recorder->producers[record].ledger, visit, context);
        letters_foreach(&recorder->producers[record], visit, context);
    }
}

struct crash {
    uint32_t actor;
    uint64_t position;
    int64_t time_ns;
};

static void crash_message(void *context, uint64_t sequence, struct ledger_entry *entry)
{
    (void)sequence;
    const struct crash *crash = context;
    node_set node = node_bit(crash->actor);
    uint64_t position = entry->hold[crash->actor].position;
    if (entry->hold[crash->actor].copies > 0 && (entry->flags & LEDGER_DELIVERED) == 0)
        entry->delivered_ns = crash->time_ns;
    entry->hold[crash->actor].copies = 0;
    entry->hold[crash->actor].present = 0;
    if (position == 0 || position > crash->position)
        entry->held_by &= ~node;
}

/* After a crash, the node no longer holds messages that were only in memory or beyond the end of the surviving log. */
void holdings_crashed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    if (seen->actor < recorder->nodes)
        holdings_each(recorder, &(struct crash){seen->actor, seen->position, now_ns}, crash_message);
    forgotten_copies_lost(recorder);
}

static void forget_message(void *context, uint64_t sequence, struct ledger_entry *entry)
{
    (void)sequence;
    uint16_t node = *(const uint16_t *)context;
    if (!entry->hold[node].present)
        entry->held_by &= ~node_bit(node);
}

/* The node has lost the messages that were in its log but were not recovered. */
void holdings_recovered(struct recorder *recorder, const struct observation *seen)
{
    if (seen->value == REFUSE_NOTHING)
        holdings_each(recorder, &(uint16_t){seen->actor}, forget_message);
    forgotten_copies_lost(recorder);
}

/* ---- queue lengths ---- */

/* The length of a passive queue is that of the newest primary. For an active queue, all replicas serve consumers and
 * hold nearly the same messages, so the longest replica counts. After a restart, a replica also holds messages that
 * other replicas delivered in the meantime. They count as waiting until they are acknowledged there. */

void backlog_buffer(struct recorder *recorder, struct producer_record *consumer)
{
    struct queue_length *queue = &recorder->queues[consumer->consumes->queue];
    consumer->buffered++;
    queue->buffered++;
    queue->backlog_max = MAX(queue->backlog_max, queue->buffered);
}

void backlog_release(struct recorder *recorder, struct producer_record *consumer, uint64_t count)
{
    consumer->buffered -= count;
    recorder->queues[consumer->consumes->queue].buffered -= count;
}

double measured_backlog(const struct measured_run *run)
{
    return (double)run->traffic->backlog_max;
}

/* The backlog of a delivery warm-up is intended, so the statistics of the length begin anew after it. */
static void queue_length_forget(struct queue_length *queue, int64_t until_ns)
{
    queue->ready_integral = queue->held_integral = 0;
    queue->since_ns = until_ns;
    queue->backlog_max = queue->unacked_max = 0;
    queue->held_max = queue->held;
    queue->ready_max = queue->ready;
}

void queue_length_set(struct recorder *recorder, struct queue_length *queue, int64_t now_ns, uint64_t ready,
                      uint64_t unacked, uint64_t held)
{
    const struct scenario *scenario = recorder->scenario;
    if (scenario->delivery_warm_up_ns > 0 && queue->since_ns < scenario->warm_up_ns)
        queue_length_forget(queue, MIN(now_ns, scenario->warm_up_ns));
    queue->ready_integral += (int128)queue->ready * (now_ns - queue->since_ns);
    queue->held_integral += (int128)queue->held * (now_ns - queue->since_ns);
    queue->since_ns = now_ns;
    recorder->waiting += ready - queue->ready;
    if (queue->ready == 0)
        queue->filled_ns = now_ns;
    if (ready > 0 && ready >= queue->ready_max) {
        queue->backlog_since_ns = queue->filled_ns;
        queue->backlog_gone_ns = NS_NEVER;
    } else if (ready == 0 && queue->backlog_gone_ns == NS_NEVER) {
        queue->backlog_gone_ns = now_ns;
    }
    queue->ready = ready;
    queue->held = held;
    queue->backlog_max = MAX(queue->backlog_max, queue_backlog_now(queue));
    queue->held_max = MAX(queue->held_max, held);
    queue->ready_max = MAX(queue->ready_max, ready);
    queue->unacked_max = MAX(queue->unacked_max, unacked);
    timeline_waiting(recorder->timeline, now_ns, recorder->waiting);
    drain_time_update(recorder, (uint32_t)(queue - recorder->queues), now_ns);
}

static void queue_length_of_replicas(struct recorder *recorder, struct queue_length *queue, int64_t now_ns)
{
    bool adds = recorder->scenario->queues[queue - recorder->queues].writes_one; /* each has other messages */
    uint64_t ready = 0, unacked = 0, held = 0;
    for (uint32_t node = 0; node < recorder->nodes; node++) {
        ready = adds ? ready + queue->ready_at[node] : MAX(ready, queue->ready_at[node]);
        unacked = adds ? unacked + queue->unacked_at[node] : MAX(unacked, queue->unacked_at[node]);
        held = adds ? ready + unacked : MAX(held, queue->ready_at[node] + queue->unacked_at[node]);
    }
    queue_length_set(recorder, queue, now_ns, ready, unacked, held);
}

void queue_length_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    if (seen->queue >= recorder->scenario->queue_count || seen->actor >= recorder->nodes)
        return;
    struct queue_length *queue = &recorder->queues[seen->queue];
    queue->reported = true;
    const struct queue_watch *watch = &recorder->watches[seen->queue];
    uint8_t replication = recorder->scenario->queues[seen->queue].replication;
    if (replication == REPLICATION_ACTIVE) {
        queue->ready_at[seen->actor] = seen->value;
        queue->unacked_at[seen->actor] = seen->tag;
        queue_length_of_replicas(recorder, queue, now_ns);
    } else if (replication == REPLICATION_NONE || watch->epoch == 0 || watch->primary == seen->actor) {
        uint64_t due_retries = seen->position; /* they wait for their turn, like ready messages */
        queue_length_set(recorder, queue, now_ns, seen->value + due_retries, seen->tag - due_retries,
                         seen->value + seen->tag);
    }
}

void queue_length_crashed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count && seen->actor < recorder->nodes; queue++) {
        struct queue_length *length = &recorder->queues[queue];
        length->ready_at[seen->actor] = length->unacked_at[seen->actor] = 0;
        if (recorder->scenario->queues[queue].replication == REPLICATION_ACTIVE)
            queue_length_of_replicas(recorder, length, now_ns);
    }
}
