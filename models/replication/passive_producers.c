/* Detects the duplicate publishes of Kafka's idempotent producers in a primary-backup (passive) queue.
 *
 * Each replica knows the last message of each producer that has entered the queue, also when that message has left. So
 * any leader recognises a message that an idempotent producer sends again (ProducerStateManager.java, in Kafka 4.1.0).
 *
 * One number is enough, because the messages of such a producer enter in their order: each publish names the unanswered
 * message before it, and is refused until that one has entered. So every message up to the number has entered, or its
 * producer has finished with it and never sends it again.
 *
 * The numbers are part of the replicated state:
 *
 *   an operation   raises the number, and its undo lowers it to just before its message
 *   a copy         sends the numbers after all messages. A number that came earlier could stand for a message that
 *                  never arrives, and a leader with half a copy would confirm that message without storing it
 *   the log        has a PRODUCER record for each change that no MESSAGE record shows. A checkpoint writes all numbers,
 *                  and the queue pins the log from its beginning on
 *
 * A PRODUCER record has `first` and `producer` of struct passive_producer in `index`, and 1 + `sequence` in `place`.
 * The cut of a copy is stored like the number of a producer, so it survives crashes and checkpoints. */
#include "models/replication/passive.h"

#define PRODUCER_END UINT16_MAX /* no actor has this number */
#define PRODUCER_CUT 0          /* this actor is a node, so it publishes nothing */
#define PRODUCER_BITS 16

/* Dead letters, and the entries that nodes make themselves, come in no order. */
static bool is_published(const struct node *node, const struct message *message)
{
    return !(message->flags & MESSAGE_DEAD_LETTER) && message->producer >= node->nodes &&
           message->producer < PRODUCER_END;
}

static uint32_t sequence_of(const struct node *node, uint16_t queue, uint32_t producer)
{
    return omap_get(&node->pool.arena, &extension_at(node, queue)->sequences, producer);
}

static void sequences_set(struct node *node, uint16_t queue, const struct passive_producer *part)
{
    struct omap *sequences = &extension_at(node, queue)->sequences;
    uint64_t producer;
    uint32_t sequence;
    while (omap_ceiling(&node->pool.arena, sequences, part->first, &producer, &sequence) && producer <= part->producer)
        omap_remove(&node->pool.arena, sequences, producer);
    if (part->sequence != 0)
        pool_put(&node->pool, sequences, part->producer, part->sequence);
}

static void sequences_write(struct step *step, uint16_t queue, const struct passive_producer *part)
{
    log_append(step, &(struct record){.kind = RECORD_PRODUCER,
                                      .queue = queue,
                                      .index = (uint32_t)part->first << PRODUCER_BITS | part->producer,
                                      .place = UINT64_C(1) + part->sequence});
}

/* The part that begins with a producer. The last one ends with PRODUCER_END. */
static struct passive_producer sequences_part(const struct node *node, uint16_t queue, uint16_t first)
{
    uint64_t producer;
    uint32_t sequence;
    if (!omap_ceiling(&node->pool.arena, &extension_at(node, queue)->sequences, first, &producer, &sequence))
        return (struct passive_producer){.first = first, .producer = PRODUCER_END};
    return (struct passive_producer){.first = first, .producer = (uint16_t)producer, .sequence = sequence};
}

/* ---- the leader ---- */

enum sequence_order replication_sequence(const struct node *node, uint16_t queue, const struct message *message,
                                         uint32_t gap)
{
    CHECK(gap <= message->sequence);
    uint32_t last = sequence_of(node, queue, message->producer);
    if (message->sequence <= last)
        return SEQUENCE_REPEATED;
    return gap == 0 || message->sequence - gap <= last ? SEQUENCE_NEXT : SEQUENCE_EARLY;
}

/* The place of the first copy is not known, so the confirm waits for all operations. */
struct safety replication_repeat(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    if (replica_at(node, queue)->settings.fall_back_ns != 0)
        fall_back_repeated(step, queue);
    struct safety safety = {.index = replica_at(node, queue)->history.last.index};
    if (!fsync_before_confirm(node->log.policy) || node->log.synced >= node->log.end)
        return safety;
    fsync_want(&node->log);
    safety.record = node->log.end;
    return safety;
}

/* ---- operations ---- */

void producers_entered(struct node *node, uint16_t queue, const struct message *message)
{
    CHECK(message->sequence <= UINT32_MAX || !is_published(node, message));
    if (is_published(node, message) && sequence_of(node, queue, message->producer) < message->sequence)
        pool_put(&node->pool, &extension_at(node, queue)->sequences, message->producer, (uint32_t)message->sequence);
}

bool producers_cover(const struct node *node, uint16_t queue, const struct message *message)
{
    return is_published(node, message) && message->sequence <= sequence_of(node, queue, message->producer);
}

void producers_undo(struct step *step, uint16_t queue, const struct message *message)
{
    if (!producers_cover(step->node, queue, message))
        return;
    uint16_t producer = (uint16_t)message->producer;
    producers_copied(step, queue, &(struct passive_producer){producer, producer, (uint32_t)message->sequence - 1});
}

/* ---- copies ---- */

/* A follower that gets a copy never sees a message that leaves before its turn, so it needs the number again. */
void producers_left(struct node *node, uint16_t queue, uint64_t place, const struct message *message)
{
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        struct remote *remote = remote_at(node, queue, peer);
        if (remote->state == REMOTE_COPIES && place > remote->copied && is_published(node, message) &&
            message->producer < remote->producer)
            remote->producer = (uint16_t)message->producer;
    }
}

bool producers_copy(const struct node *node, uint16_t queue, struct remote *remote, struct passive_producer *ret_part)
{
    if (remote->producer == PRODUCER_END)
        return false;
    *ret_part = sequences_part(node, queue, remote->producer);
    remote->producer = (uint16_t)(ret_part->producer + (ret_part->producer != PRODUCER_END));
    return true;
}

void producers_copied(struct step *step, uint16_t queue, const struct passive_producer *part)
{
    struct passive_producer own = *part;
    if (own.first == PRODUCER_CUT && producers_cut(step->node, queue) != 0)
        own.first++;
    sequences_set(step->node, queue, &own);
    sequences_write(step, queue, &own);
}

/* A message that enters the leader during a copy can follow its producer's number. If the follower has this message
 * from an earlier term, nothing enters there that would raise the number. */
void producers_kept(struct step *step, uint16_t queue, const struct message *message)
{
    if (!is_published(step->node, message) || producers_cover(step->node, queue, message))
        return;
    uint16_t producer = (uint16_t)message->producer;
    producers_copied(step, queue, &(struct passive_producer){producer, producer, (uint32_t)message->sequence});
}

uint64_t producers_cut(const struct node *node, uint16_t queue)
{
    return replica_at(node, queue)->settings.remembers ? sequence_of(node, queue, PRODUCER_CUT) : 0;
}

void producers_set_cut(struct step *step, uint16_t queue, uint64_t place)
{
    CHECK(place <= UINT32_MAX);
    struct passive_producer cut = {.first = PRODUCER_CUT, .producer = PRODUCER_CUT, .sequence = (uint32_t)place};
    sequences_set(step->node, queue, &cut);
    sequences_write(step, queue, &cut);
}

/* A copy that was interrupted may have lowered the numbers, but has not removed the messages that they stood for. The
 * messages behind a cut do not count, because an earlier one may have been replaced. */
void producers_resume(struct node *node, uint16_t queue)
{
    const struct omap *index = &queue_at(node, queue)->index;
    uint64_t last = producers_cut(node, queue) - 1;
    struct entry_ref ref;
    for (uint64_t place = 0; omap_ceiling(&node->pool.arena, index, place, &place, &ref.at) && place <= last; place++)
        producers_entered(node, queue, content_at(&node->pool, entry_at(&node->pool, ref)->content));
}

/* ---- the log ---- */

void producers_pin(struct node *node, uint16_t queue)
{
    if (!log_has_pin(node, queue))
        log_pin(node, queue, node->log.start);
}

/* A record that a compaction has moved raises no number, because a copy may have lowered that number since. */
void producers_recover(struct node *node, const struct record *record)
{
    producers_pin(node, record->queue);
    if (record->kind == RECORD_MESSAGE && !(record->flags & RECORD_REPEATED))
        producers_entered(node, record->queue, &record->message);
    if (record->kind == RECORD_PRODUCER)
        sequences_set(node, record->queue,
                      &(struct passive_producer){.first = (uint16_t)(record->index >> PRODUCER_BITS),
                                                 .producer = (uint16_t)record->index,
                                                 .sequence = (uint32_t)(record->place - 1)});
}

/* A number that changes meanwhile has a later record, so a checkpoint can take many steps. */
void producers_checkpoint(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct extension *extension = extension_at(node, queue);
    if (extension->written_from == 0)
        extension->written_from = 1 + node->log.end;
    for (uint32_t records = 1; records < CHECKPOINT_OUTPUTS - 1; records++) {
        struct passive_producer part = sequences_part(node, queue, extension->next_written);
        if (part.producer == PRODUCER_END) {
            view_append(step, queue);
            log_pin(node, queue, extension->written_from - 1);
            extension->written_from = extension->next_written = 0;
            return;
        }
        sequences_write(step, queue, &part);
        extension->next_written = (uint16_t)(part.producer + 1);
    }
}

void producers_clear(struct node *node, uint16_t queue)
{
    omap_clear(&node->pool.arena, &extension_at(node, queue)->sequences);
}
