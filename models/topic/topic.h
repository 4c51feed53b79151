/* Models a Kafka partition and a consumer group as state machines, which the simulated broker drives
 * (models/broker/kafka/topics.h). Like a queue, they have no connection, log or clock.
 *
 * Their replicated state consists of the entries of an indexed queue, so replication needs to know nothing of them.
 * The entries of a partition are its records, and notes about them. Those of a group are only notes. A leader derives
 * the structs below from the entries, and asks for the next chore: to enter a note, or to remove an entry. Its caller
 * performs and replicates the chore. A leader can crash after any chore, and the next one continues.
 *
 * A record stays after it is read, until retention removes it. But a run needs no more than the number and the bytes
 * of records that all groups have committed. So the leader folds them: a note keeps both sums, and the entries leave.
 * A folded record is still there for all purposes. It takes its time in a copy, it counts towards retention, and a
 * member that goes back reads it again, without a name. */
#ifndef CRASHQ_TOPIC_H
#define CRASHQ_TOPIC_H

#include "models/queue/queue.h"

/* ---- notes (metadata.c) ---- */

/* A note replaces an earlier one of the same kind and key. */
enum note_kind {
    NOTE_STALE,      /* only as a key: the note is replaced, and must leave. Key: its place */
    NOTE_FOLDED,     /* the records up to `place` are folded. The next one has `offset`, behind `bytes` */
    NOTE_SEGMENT,    /* one begins at the key `offset`, behind `bytes`. The record before it entered at `wall_ms` */
    NOTE_TERM,       /* the leader of `term` has appended the records from the key `offset` on */
    NOTE_COMMIT,     /* `offset` and `commit_term` for the key `partition` */
    NOTE_MEMBER,     /* the key `id`, with its two timeouts */
    NOTE_GENERATION, /* of the group */
    NOTE_AGE,        /* the newest segment got its first record at `opened_ms`, and none after `wall_ms` */
};

struct note {
    enum note_kind kind;
    union { /* 48 bits */
        uint64_t offset, session_ms, generation, opened_ms;
    };
    union {
        uint64_t bytes, commit_term, id;
    };
    union { /* 48 bits */
        uint64_t place, wall_ms, term, partition, poll_ms;
    };
};

struct message note_message(const struct note *note);
struct note note_read(const struct message *message);

enum chore_kind { CHORE_NONE, CHORE_NOTE, CHORE_REMOVE };

struct chore {
    enum chore_kind kind;
    struct note note;           /* NOTE */
    struct queue_effect effect; /* REMOVE: the entry is still in its queue */
};

/* ---- a partition (partition.c) ---- */

/* A boundary between two records. */
struct extent {
    uint64_t offset, bytes; /* of all records before it */
    uint64_t place;         /* ... which are at this place or a lower one */
};

struct partition {
    struct extent start;  /* the records before it are removed */
    struct extent folded; /* ... removed or folded */
    struct extent end;
    uint64_t swept;         /* the records before this place have left the queue */
    uint64_t term;          /* as in its notes. Without replication, each boot begins one */
    uint64_t term_offset;   /* 1 + the first offset in it; 0: it has no note yet */
    uint64_t segment_bytes; /* 1 + the bytes before the newest segment; 0: there is none */
    int64_t opened_ms;      /* when the first record of that segment entered; -1: it is empty */
    int64_t newest_ms;      /* ... the last record. A new leader takes both from NOTE_AGE */
    int64_t noted_ms;       /* records that enter before this time need no new NOTE_AGE */
    int64_t checked_ms;     /* retention removes the segments that were due at this time; -1: no check is under way */
    uint64_t read[GROUPS_MAX]; /* by group: its commit, as its member reports it */
    uint32_t allowance; /* folded entries that may leave now: two for each new record, so that none come in bursts */
    uint32_t reason;    /* enum removal: why the last segment was removed */
};

/* ---- a group (group.c, assign.c) ---- */

struct group_member {
    uint64_t id;
    int64_t expires_ms; /* its session; 0: never */
    int64_t answer_ms;  /* its oldest request with `in_order` times out; 0: none waits */
    struct omap claims; /* the partitions that it still reads while it joins */
    struct omap owns;   /* ... that it has in the present generation */
    uint32_t session_ms, poll_ms;
    uint32_t serial; /* of its newest frame */
    uint16_t slot;   /* 1 + its connection; 0: none */
    uint8_t joined;  /* it waits for the next generation */
    uint8_t owed;    /* ... for its partitions in the present one */
    uint64_t reserved;
};

struct group {
    struct omap members; /* by id */
    int64_t due_ms;      /* the rebalance ends at this time; 0: there is none */
    int64_t latest_ms;   /* ... and its delay at this one, at the latest; 0: it has no delay */
    uint64_t saving;     /* 1 + the id up to which notes and members agree; 0: all do, and so does the generation */
    uint32_t generation;
    uint16_t joined; /* members */
    uint8_t grown;   /* a member was added during the delay */
    uint8_t reserved;
};

/* ---- the table ---- */

/* All zero behind the configuration, unless this node leads. */
struct topic {
    struct topic_config config;
    struct omap notes;   /* kind and key -> entry */
    struct omap readers; /* for the caller */
    uint64_t term;       /* ... in which it leads */
    union {
        struct partition partition;
        struct group group;
    };
};
static_assert(sizeof(struct partition) == 208 && sizeof(struct group) == 40 && sizeof(struct group_member) == 64 &&
                  sizeof(struct topic) == 304,
              "no padding in stored structs");

/* Only for a queue that `keeps`. */
static inline struct topic *topic_at(const struct pool *pool, uint32_t queue)
{
    return (struct topic *)arena_table((const void *)pool, pool->topic_table) + queue;
}

void topic_begin(struct pool *pool, const struct queue *queue, uint64_t term, int64_t now_ms, int64_t wall_ms);
void topic_end(struct pool *pool, const struct queue *queue);
void group_end(struct pool *pool, struct topic *topic); /* a coordinator forgets all members */
/* Each entry that the leader adds, and each one that it removes, before queue_forget(). */
void topic_entered(struct pool *pool, const struct queue *queue, struct entry_ref ref, int64_t wall_ms);
void topic_removed(struct pool *pool, const struct queue *queue, struct entry_ref ref);
void topic_move(struct mover *mover, struct topic *topic); /* completes a canonical form, after queue_move() */

/* ---- the leader of a partition. Members must not see the places from `hidden` on; 0: they see all ---- */

/* The note that must precede a record of this size; kind NOTE_STALE: none. */
struct note partition_precedes(const struct topic *topic, uint32_t size_bytes, int64_t wall_ms);
/* `batch`: the fewest records that are worth a note to fold them. */
struct chore partition_chore(struct pool *pool, const struct queue *queue, uint64_t hidden, uint32_t batch);
/* After topic_begin(), without replication. Kafka's controller raises the leader epoch even if the broker has lost its
 * last terms with its disk, so that a member detects the truncation. Here the host counts the crashes for that. */
void partition_outrank(struct topic *topic, uint64_t crashes);
/* Whether retention would remove a segment at this time. */
bool partition_is_due(const struct pool *pool, const struct topic *topic, int64_t wall_ms);

/* The position of a member in a partition. */
struct cursor {
    uint64_t offset;
    uint64_t place; /* unless the record is folded: it is the first one from this place on */
};

struct seek {
    struct cursor cursor;
    enum seek_cause cause;
};

/* Where a member continues that asks for an offset. `flags`: enum fetch_flag. */
struct seek partition_seek(const struct pool *pool, const struct queue *queue, uint64_t offset, uint64_t term,
                           uint8_t flags, uint64_t hidden);
/* Reads the record at a cursor that is not before the start, and advances it. False: there is none yet. */
bool partition_read(const struct pool *pool, const struct queue *queue, struct cursor *cursor, uint64_t hidden,
                    struct message *ret_message);
uint64_t partition_term_before(const struct pool *pool, const struct topic *topic, uint64_t offset); /* 0: unknown */
/* In any role, and in a time that grows with the entries: the bytes that the replica has ever appended. */
uint64_t partition_bytes(const struct pool *pool, const struct queue *queue);
/* The same for the place up to which its records are removed or folded. */
uint64_t partition_folded_place(const struct pool *pool, const struct queue *queue);
/* At a follower, before it adds an entry of a copy. A leader can still have a segment that the follower has removed.
 * The note of that segment returns before its records, so the later records would count on from the wrong offset. The
 * result prevents this if it enters behind all entries; kind NOTE_STALE: none is needed. */
struct note partition_start_note(const struct pool *pool, const struct queue *queue, const struct message *copied,
                                 uint64_t place);

/* ---- the leader of a group. Its times are monotonic ---- */

static inline struct group_member *group_member_at(const struct pool *pool, uint32_t at)
{
    return arena_at(&pool->arena, at);
}

struct group_member *group_find(const struct pool *pool, const struct topic *topic, uint64_t id); /* NULL: none */
/* The first member from this id on; NULL: none. */
struct group_member *group_next(const struct pool *pool, const struct topic *topic, uint64_t id);
struct group_member *group_add(struct pool *pool, struct topic *topic, uint64_t id, uint32_t session_ms,
                               uint32_t poll_ms);
/* A frame of the member has arrived. False: it is older than another one. */
bool group_hear(struct pool *pool, struct topic *topic, struct group_member *member, uint16_t slot, uint32_t serial,
                int64_t now_ms);
void group_disconnect(const struct topic *topic, struct group_member *member, int64_t now_ms);
void group_claim(struct pool *pool, struct group_member *member, uint32_t partition);
/* Both begin a rebalance, and return false if one is under way already. */
bool group_join(struct pool *pool, struct topic *topic, struct group_member *member, int64_t now_ms);
bool group_remove(struct pool *pool, struct topic *topic, struct group_member *member, int64_t now_ms);
/* A member that must be removed at this time; NULL: none. */
struct group_member *group_expired(const struct pool *pool, const struct topic *topic, int64_t at_ms,
                                   enum expulsion *ret_why);
/* Ends the rebalance with the next generation if it can, and returns whether it has. `at_ms`: see group_expired(). */
bool group_settle(struct pool *pool, struct topic *topic, int64_t now_ms, int64_t at_ms);
/* The member has got its partitions, so its session begins anew. */
void group_served(const struct topic *topic, struct group_member *member, int64_t now_ms);
int64_t group_due_ms(const struct pool *pool, const struct topic *topic); /* of the next time-out; 0: none */
struct chore group_chore(struct pool *pool, struct topic *topic);
struct note group_commit(const struct pool *pool, const struct topic *topic, uint32_t partition); /* all 0: none */

#endif
