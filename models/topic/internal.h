/* Declares the functions that the state machines of Kafka partitions and consumer groups share (topic.h). A note is a
 * replicated metadata entry, and a chore asks the leader to add a note or to remove an entry. Private to this
 * folder. */
#ifndef CRASHQ_TOPIC_INTERNAL_H
#define CRASHQ_TOPIC_INTERNAL_H

#include <stddef.h>

#include "models/topic/topic.h"

#define NOTE_KEY_MAX ((UINT64_C(1) << 61) - 1)

/* A note in its queue. */
struct filed {
    struct note note;
    struct entry_ref ref; /* .at = 0: there is none, and the note is all 0 */
};

/* metadata.c */
struct filed notes_from(const struct pool *pool, const struct topic *topic, enum note_kind kind, uint64_t key);
struct filed notes_up_to(const struct pool *pool, const struct topic *topic, enum note_kind kind, uint64_t key);
void notes_outdate(struct pool *pool, struct topic *topic, struct entry_ref ref); /* it becomes stale */
struct chore notes_chore(const struct pool *pool, const struct topic *topic);     /* removes a stale one */

static inline struct chore chore_to_note(struct note note)
{
    return (struct chore){.kind = CHORE_NOTE, .note = note};
}

static inline struct chore chore_to_remove(struct entry_ref ref)
{
    return (struct chore){.kind = CHORE_REMOVE, .effect = {.entry = ref, .change = CHANGE_SETTLED}};
}

/* partition.c */
void partition_begin(struct pool *pool, const struct queue *queue, uint64_t term, int64_t wall_ms);
void partition_entered(struct topic *topic, const struct message *message, uint64_t place, int64_t wall_ms);
void partition_trimmed(struct pool *pool, struct topic *topic); /* its oldest segment has left */

/* group.c */
void group_begin(struct pool *pool, struct topic *topic, int64_t now_ms);

/* assign.c. Turns the claims of the members into their partitions. */
void group_assign(struct pool *pool, struct topic *topic);

#endif
