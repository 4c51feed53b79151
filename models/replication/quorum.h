/* Declares the state and the functions with which the simulated broker replicates a quorum queue through Raft
 * (models/raft). Private to this folder.
 *
 * The leader applies a command to its queue, and appends the effect to Raft's log as an entry (union quorum_entry). The
 * replicated state consists of the messages, their delivery counts, the node whose consumer holds each message, the
 * number of publishes of each node, and the consumers (quorum_consumer_list.h). The place of a message is the index of
 * the entry that added it.
 *
 * Unlike in the Raft paper, a replica performs an entry when it writes it, and does not wait for the commit. Only
 * confirms and deliveries wait. So a replica must be able to undo each uncommitted entry, and it keeps a removed
 * message as GONE until the removal is committed.
 *
 * In this example, 1.3 stands for entry 3 of term 1, and (a) for a message that is GONE. n1 leads term 1, and n3
 * behaves like n2.
 *
 *                                                         log of n1     messages   log of n2     messages
 *   a is published: 1.1 is ENTER a                        1.1           a
 *   n2 writes 1.1. It is committed, and a is confirmed    1.1           a          1.1           a
 *   a is delivered: 1.2 is STATUS of place 1              1.1 1.2       a          1.1 1.2       a
 *   n1 loses its connections to n2 and n3, and
 *   the consumer acknowledges a: 1.3 is LEAVE place 1     1.1 1.2 1.3   (a)        1.1 1.2       a
 *   n2 is elected, and begins term 2 with 2.3             1.1 1.2 1.3   (a)        1.1 1.2 2.3   a
 *   n1 connects again, and undoes 1.3                     1.1 1.2       a          1.1 1.2 2.3   a
 *   n1 writes 2.3                                         1.1 1.2 2.3   a          1.1 1.2 2.3   a
 *
 * The removal was never committed, so the message a is still in the queue.
 *
 * The snapshot is not a file. It consists of the records of the node's log that are still needed:
 *
 *   RAFT_ENTRY                an entry. If it adds a message, it is also the record of that message
 *   MESSAGE, FAILURE, SETTLE  a moved message, a part of a copy, or an undo (RECORD_UNDO); see models/store/log.h
 *   RAFT_VOTE                 term and vote
 *   SENDERS, RAFT_START       Raft's log begins behind this entry, with these numbers of publishes
 *
 * Each record sets a message to a state, so a recovery can repeat the records from any point of the log. Before the
 * node trims its log, the queue writes a checkpoint: it repeats VOTE, SENDERS, START, its uncommitted entries
 * (RECORD_REPEATED) and its consumer list.
 *
 *   quorum.c            roles, events and messages
 *   quorum_entries.c    entries are proposed, performed, committed and undone
 *   quorum_disk.c       checkpoints and recovery
 *   quorum_damage.c     a replica whose log was damaged reports its repair, or the loss of the queue
 *   quorum_snapshot.c       a follower that has missed too many entries gets a copy of the snapshot
 *   quorum_consumer_list.c     the replicated consumers; quorum_consumers.c is the leader's side */
#ifndef CRASHQ_REPLICATION_QUORUM_H
#define CRASHQ_REPLICATION_QUORUM_H

#include <string.h>

#include "models/base/seqset.h"
#include "models/contract/quorum_entry.h"
#include "models/replication/mode.h"

enum copy_phase {
    COPY_NONE,
    COPY_OFFERED, /* follower: it must answer */
    COPY_WANTED,  /* QUORUM_COPY_BEGIN is next */
    COPY_FLOWS,
    COPY_SWEEPS, /* follower: it removes the messages that the copy does not contain */
};

struct outgoing_copy {
    uint64_t next;   /* the next entry whose change the follower may need */
    uint64_t copied; /* places up to this one were sent */
    uint64_t known;  /* it has the messages up to this place, and perhaps some that have left */
    uint64_t phase;  /* enum copy_phase */
};

struct incoming_copy {
    struct seqset kept; /* the places that the copy contains */
    uint64_t known;
    uint64_t sweep; /* the next place to look at */
    uint64_t index; /* SWEEPS: the last entry that the copy contains */
    uint32_t term;  /* ... */
    uint32_t phase; /* enum copy_phase */
};

struct sender_page {
    struct senders committed;
    struct senders entered; /* leader: with the uncommitted ones. In a recovery: of the last SENDERS */
};

struct quorum {
    struct wait election, suspicion;
    struct incoming_copy incoming;
    uint64_t awaited;       /* leader: the last entry that all replicas sync without a further one */
    uint64_t repeat;        /* a checkpoint is in progress, and repeats this entry next; 0: none is */
    uint64_t checkpoint_at; /* ... 1 + the position of its first record */
    uint32_t raft;
    uint32_t term; /* of `role` */
    node_set replicas;
    node_set copies; /* leader: bit per follower with an outgoing copy */
    uint16_t founder;
    uint8_t role;     /* enum broker_role, as last observed */
    uint8_t stride;   /* removals get no fsync of their own, unless their index is a multiple of this power of two */
    uint8_t found;    /* a recovery has read a vote */
    uint8_t booted;   /* the first review is over */
    uint8_t suspects; /* a failure detector took its leader, and the wait for this is not over */
    uint8_t lost_connection;   /* leader: since it last reached a majority */
    uint8_t hands_over;        /* leader: it will hand over as soon as it can */
    uint8_t has_consumer_list; /* a struct consumer_list follows the sender pages */
    uint8_t silent;            /* 1 + its leader, if a suspicion began while it followed this one */
    uint8_t forgetful : 1;     /* it commits entries before their fsync, so a new leader can lack them */
    uint8_t patient : 7;       /* see struct queue_config */
    uint8_t backs_off;         /* see struct queue_config */
    uint8_t doublings;         /* ... its elections that timed out although it reached a majority */
    uint8_t stood;             /* ... its timer has expired since it last had a leader */
    uint8_t reserved;
    struct damage damage;
    struct outgoing_copy outgoing[]; /* by node. The sender pages follow */
};
static_assert(sizeof(struct quorum) == 168, "no padding in stored structs");

static inline struct quorum *quorum_at(const struct node *node, uint16_t queue)
{
    return node_table(node, leadership_at(node, queue)->state);
}

static inline uint32_t sender_pages(uint32_t nodes)
{
    return (nodes + PAGE_NODES - 1) / PAGE_NODES;
}

static inline struct sender_page *sender_page_at(const struct node *node, uint16_t queue, uint32_t page)
{
    return (struct sender_page *)&quorum_at(node, queue)->outgoing[node->nodes] + page;
}

static inline struct raft *quorum_raft(const struct node *node, const struct quorum *quorum)
{
    return node_table(node, quorum->raft);
}

/* Entries of Raft itself change nothing. */
static inline union quorum_entry quorum_entry_of(const struct raft_entry *entry)
{
    union quorum_entry result = {.change.kind = QUORUM_NOTHING};
    if (entry->kind == RAFT_ENTRY_COMMAND)
        memcpy(&result, entry->command, sizeof result);
    return result;
}

/* quorum_entries.c */
struct safety quorum_record(struct step *step, uint16_t queue, const struct queue_effect *effect, uint16_t sender);
uint64_t quorum_propose(struct step *step, uint16_t queue, const union quorum_entry *entry); /* about no message */
void quorum_propose_nothing(struct step *step, uint16_t queue);
/* The last record of the log is this entry. Returns the message that it has changed; .at = 0: none. */
struct entry_ref quorum_perform(struct node *node, uint16_t queue, uint64_t index, const union quorum_entry *entry);
void quorum_write(struct step *step, uint16_t queue);  /* all new records of Raft */
void quorum_commit(struct step *step, uint16_t queue); /* ... and its newly committed entries */
void quorum_forget_entered(struct node *node, uint16_t queue);
void quorum_undo(struct step *step, uint16_t queue); /* the last entry */
void quorum_discard(struct step *step, struct entry_ref ref, uint8_t flags, uint64_t index);
void quorum_observe_place(struct step *step, uint16_t queue, enum placed_by why, uint64_t term, uint64_t index);

/* quorum_disk.c */
void quorum_append(struct step *step, uint16_t queue, const struct raft_record *record, uint8_t flags);
void quorum_want_sync(struct node *node, uint16_t queue);        /* for all entries so far */
uint32_t quorum_pinned(const struct node *node, uint16_t queue); /* the records of a checkpoint */
void quorum_checkpoint(struct step *step, uint16_t queue);
enum refuse_reason quorum_recover(struct node *node, const struct record *record);
void quorum_recovered(struct node *node, uint16_t queue, bool first);

/* quorum_damage.c. The last three need a damage.stage, and the message is a RAFT_TERM */
void quorum_damaged(struct step *step, uint16_t queue);
void quorum_repair(struct node *node, uint16_t queue);
void quorum_damage_report(const struct node *node, uint16_t queue, struct raft_message *message); /* before it leaves */
void quorum_damage_hear(struct step *step, uint16_t queue, uint16_t peer, const struct raft_message *message);
void quorum_damage_review(struct step *step, uint16_t queue);

/* quorum_snapshot.c */
void quorum_copies_pass(struct quorum *quorum, uint64_t index, const union quorum_entry *entry); /* it is committed */
bool quorum_copy_send(struct step *step, uint16_t queue, uint16_t peer);
void quorum_copy_receive(struct step *step, uint16_t queue, uint16_t peer, const struct quorum_message *message);
void quorum_copy_review(struct step *step, uint16_t queue);

#endif
