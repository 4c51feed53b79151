/* Declares the state and the shared functions of the invariant checker, which tests the outputs of simulated nodes
 * against protocol rules such as "a node stores its vote before it sends it". Private to this folder.
 *
 *   invariants.c  the step, and the boot of a node
 *   elections.c     terms, votes, views and elections
 *   log_records.c     acknowledgements, copies, trims and orderly stops
 *   leaders.c     confirms, commit indexes, in-sync sets, hand-overs and dead letters
 *   offsets.c     the leader of a partition: records, seeks and retention
 *   groups.c      the coordinator of a group
 *   offset_commits.c    the members of a group
 *
 * The invariant checker forgets its knowledge of a node at a crash. At the boot, it reads the log of that node.
 *
 * A position is a term (upper half) and an index (lower half). A spot is a place in the log of a node: the end of a
 * record, in units of the shortest one. */
#ifndef CRASHQ_INVARIANTS_INTERNAL_H
#define CRASHQ_INVARIANTS_INTERNAL_H

#include "models/base/node_set.h"
#include "models/base/omap.h"
#include "models/base/units.h"
#include "models/contract/group_frames.h"
#include "models/contract/observed_nodes.h"
#include "models/contract/observed_topics.h"
#include "models/invariants/invariants.h"
#include "models/node/raft_io.h"
#include "models/topic/topic.h"

enum rule {
    /* elections.c */
    RULE_VOTE_ON_DISK,
    RULE_VIEW_ON_DISK,
    RULE_TERM_KEPT,
    RULE_VIEW_KEPT,
    RULE_CANDIDATE_VIEW,
    RULE_CANDIDATE_LOG,
    RULE_ROLL_CALL,
    RULE_VOTES_ELECT,
    RULE_MEMBER_ELECTED,
    RULE_SET_RECORDED,
    /* log_records.c */
    RULE_ACK_ON_DISK,
    RULE_COPY_LOGGED,
    RULE_TRIM_SAFE,
    RULE_CRASH_DOUBTED,
    RULE_DOUBT_ENDS,
    RULE_STOP_WRITES,
    /* leaders.c */
    RULE_ANSWER_ON_DISK,
    RULE_ANSWER_REPLICATED,
    RULE_COMMIT_MAJORITY,
    RULE_COMMIT_OWN_TERM,
    RULE_JOINS_COMPLETE,
    RULE_SUCCESSOR_COMPLETE,
    RULE_LETTERS_RESUMED,
    /* offsets.c */
    RULE_OFFSET_KEPT,
    RULE_WATERMARK,
    RULE_SEEK,
    RULE_RETENTION_TIME,
    RULE_RETENTION_SIZE,
    /* groups.c */
    RULE_COMMIT_CURRENT,
    RULE_GENERATION_STORED,
    RULE_ASSIGNED_COMMIT,
    RULE_ASSIGNED_ONCE,
    RULE_STABLE,
    RULE_WHOLE_SESSION,
    RULE_WHOLE_REBALANCE,
    /* offset_commits.c */
    RULE_COMMITS_PROCESSED,
    RULE_COMMITS_BEFORE_RELEASE,
    /* invariants_omission() */
    RULE_NOTHING_OMITTED,
    /* invariants_divergence(), each in the order of enum state_part */
    RULE_SAME_MESSAGES,
    RULE_SAME_PRODUCERS,
    RULE_SAME_CONSUMERS,
    RULE_MESSAGES_RECOVER,
    RULE_PRODUCERS_RECOVER,
    RULE_CONSUMERS_RECOVER,
    /* invariants_overdue() */
    RULE_JOINER_TIMES_OUT,
    RULE_COUNT,
};

#define ROUNDING_NS (2 * NS_PER_MS) /* a node rounds both ends of a time to milliseconds */

/* An entry that a leader has made. */
struct made {
    uint64_t position; /* 0: its queue is not replicated */
    uint32_t spot;     /* 0: it has no record */
    uint32_t reserved;
};

struct tracked_node {
    struct omap needed;    /* log_records.c: spot << 16 | queue -> the spot that must be safe before it is trimmed */
    struct omap publishes; /* leaders.c: slot << 48 | tag -> the sequence number of an open publish */
    struct omap entered;   /* ... client << 48 | sequence << 16 | queue -> struct made */
    struct omap blocked;   /* slots of clients with a full window */
    uint32_t unwritten;    /* settlements in ack buffers */
    uint32_t awaited;      /* the end of the log when it armed BROKER_TIMER_WRITE_BACK, as a spot */
    uint32_t written_back; /* ... the last one for which that timer has fired */
    uint8_t continues;     /* it has put work off */
    uint8_t drains;        /* frames to clients may still wait for a window that is free again */
    uint8_t stops;
    uint8_t hands_over; /* since its boot: for a stop, or for a switchover */
};

/* The term, vote and view of the last VIEW or RAFT_VOTE record. */
struct ballot {
    struct view view;
    uint64_t term;
    uint32_t vote_spot, view_spot; /* of the first record with this term and vote, and with this view */
    uint32_t last_spot;
    uint16_t voted;
    uint8_t lost;
    uint8_t reserved;
};

/* One queue on one node. */
struct tracked_replica {
    /* elections.c */
    struct ballot ballot;
    uint64_t votes_term;
    node_set votes, recorded; /* bit per node that has granted its vote in `votes_term`, or recorded ballot.view */
    node_set heard;           /* ... that has told its term since the boot */
    node_set in_sync;         /* the committed set, while it `leads` */
    uint8_t forgot;           /* the node has booted without its ballot */
    /* log_records.c */
    uint8_t copying, flushed; /* as the log says */
    uint8_t was_flushed;      /* ... at the boot */
    uint8_t doubted;
    uint8_t leads; /* leaders.c: it serves now */
    uint16_t reserved;
    struct omap places; /* place -> spot of its message */
    struct omap unsafe; /* index -> spot that must be safe before this and later indexes are acknowledged */
    uint64_t last;      /* position of the last Raft entry, or of the last VIEW record; 0: unknown */
    uint64_t reached;   /* it has performed no operation with a higher index */
    uint64_t complete;  /* the position of its leader when they met */
    /* leaders.c; all but the first are positions */
    uint64_t term; /* in which it has last served */
    uint64_t made, confirmed;
    uint64_t first_entry; /* of the term of its last Raft entry */
    uint64_t told;        /* the highest commit index that it has sent */
    struct omap letters;  /* place of a dead message -> the term in which it has last published its dead letter */
    union {
        struct {                 /* offsets.c */
            uint64_t term;       /* of its records; 0: it has not begun to lead */
            uint64_t start, end; /* offsets */
        } span;
        struct {                 /* groups.c */
            struct omap notes;   /* place -> struct stored_note */
            struct omap members; /* id -> struct known_member */
            struct omap commits; /* partition << 48 | offset -> struct made */
            struct omap owners;  /* partition -> generation << 16 | actor */
            int64_t begun_ns;    /* no rebalance has begun earlier; 0: none is under way */
            uint32_t inherited;  /* the generation at the beginning of its term */
            uint32_t rebalances; /* 1: one is under way for certain */
        } group;
    };
};

/* The last request for a vote and the last acknowledgement that a replica has received from another node. */
struct tracked_peer {
    struct view asked; /* its last request for a vote in a passive queue */
    uint64_t asked_term;
    uint64_t acked; /* a position with the term of the acknowledgement */
};

/* The records of a partition under all its leaders (offsets.c). */
struct lineage {
    struct omap terms, records;
    uint64_t broken; /* 1: a leader may lack records between others, so offsets can shift */
    uint64_t reserved;
};

struct tracked_member {
    int64_t session_ns, poll_ns;
    struct omap readings; /* queue -> struct reading */
    uint16_t first, further;
    uint16_t auto_ack;
    uint16_t reserved;
};

struct invariants {
    struct arena arena;
    struct invariants_config config;
    uint32_t node_table, replica_table, peer_table, lineage_table, member_table;
    uint32_t reserved2;
    node_set amnesia; /* bit per node that has lost its log. A term can then have two leaders */
    uint8_t full;
    uint8_t reserved[7];
};

/* The step that is being judged. The last four members follow its input and outputs. */
struct step_check {
    struct invariants *invariants;
    const struct observed_step *step;
    struct mismatch *mismatch;
    struct tracked_node *node; /* NULL: a member */
    uint16_t actor;
    bool replays; /* the records are those of the disk */
    bool behind;  /* the outputs may be those of work that an earlier step has put off */
    bool prompt;  /* not `behind`, and no frame to a client has waited for its window */
    uint16_t queue;
    const struct queue_config *config;
    struct tracked_replica *replica;
    uint64_t subject; /* message_key(); 0: none */
};

/* JUDGE(inspection, VOTE_ON_DISK, holds, values of its mismatch) */
#define JUDGE(check, rule, holds, ...)                                                                                 \
    ((holds) ? (void)0 : check_fail(check, RULE_##rule, (const uint64_t[MISMATCH_VALUES]){__VA_ARGS__}))
void check_fail(const struct step_check *check, enum rule rule, const uint64_t values[MISMATCH_VALUES]);

/* invariants.c */
void check_select(struct step_check *check, uint16_t queue);
void map_put(const struct step_check *check, struct omap *map, uint64_t key, uint32_t value);
/* Maps of objects of OBJECT_BYTES. The first returns NULL if the key is absent; the second adds a zeroed object then,
 * and returns NULL if the block is full. */
#define OBJECT_BYTES (3 * UNIT_BYTES)
void *object_find(const struct step_check *check, const struct omap *map, uint64_t key);
void *object_make(const struct step_check *check, struct omap *map, uint64_t key);
void object_remove(const struct step_check *check, struct omap *map, uint64_t key);
void objects_clear(const struct step_check *check, struct omap *map);
/* The first object from *key on, which becomes its key; NULL: none. */
void *object_next(const struct step_check *check, const struct omap *map, uint64_t *key);

static inline uint64_t position_of(uint64_t term, uint64_t index)
{
    return term << 32 | (uint32_t)index;
}

static inline uint32_t spot_of(uint64_t log_position)
{
    return (uint32_t)(log_position / RECORD_SETTLE_BYTES);
}

static inline bool spot_is_safe(const struct step_check *check, uint32_t spot)
{
    return spot <= spot_of(check->step->synced);
}

static inline bool view_spot_is_safe(const struct step_check *check, uint32_t spot)
{
    return spot_is_safe(check, spot) || spot <= spot_of(check->step->views_synced);
}

static inline bool is_replicated(const struct step_check *check)
{
    return check->invariants->config.only_raft || check->config->replication == REPLICATION_PASSIVE;
}

static inline bool is_raft(const struct step_check *check)
{
    return check->invariants->config.only_raft ||
           (is_replicated(check) && check->config->confirm_after == CONFIRM_AFTER_MAJORITY);
}

static inline bool answers_after_fsync(const struct step_check *check)
{
    return check->invariants->config.only_raft ||
           (check->config->durable && fsync_before_confirm(check->config->fsync));
}

static inline node_set all_nodes(const struct step_check *check)
{
    return nodes_below(check->invariants->config.nodes);
}

static inline node_set replicas_of(const struct step_check *check)
{
    return check->invariants->config.only_raft ? all_nodes(check) : check->config->replicas;
}

static inline node_set view_members(const struct step_check *check, const struct view *view)
{
    return replicas_unpack(replicas_of(check), view->in_sync);
}

static inline bool is_majority_of(node_set nodes, node_set voters)
{
    return 2 * bits_count(nodes & voters) > bits_count(voters);
}

/* A Raft group can remove a node that has lost its log from its members for a while. */
static inline bool is_raft_majority(const struct step_check *check, node_set nodes)
{
    return is_majority_of(nodes, replicas_of(check) & (nodes | ~check->invariants->amnesia));
}

static inline struct tracked_peer *peer_of(const struct step_check *check, uint32_t peer)
{
    const struct invariants *invariants = check->invariants;
    size_t replica = (size_t)check->actor * invariants->config.queues + check->queue;
    return (struct tracked_peer *)arena_table(&invariants->arena, invariants->peer_table) +
           replica * invariants->config.nodes + peer;
}

static inline struct tracked_member *member_of(const struct invariants *invariants, uint32_t actor)
{
    CHECK(actor >= invariants->config.nodes && actor - invariants->config.nodes < invariants->config.clients);
    return (struct tracked_member *)arena_table(&invariants->arena, invariants->member_table) +
           (actor - invariants->config.nodes);
}

/* The client at a slot of a node. */
static inline uint32_t slot_actor(const struct step_check *check, uint16_t slot)
{
    return check->invariants->config.nodes + slot / 2U;
}

/* Each file sees the frames of the selected queue that arrive from a peer or leave for one, its records with their
 * spot, and its observations. */
void elections_received(const struct step_check *check, uint16_t peer, const struct frame *frame);
void elections_sent(const struct step_check *check, uint16_t peer, const struct frame *frame);
void elections_written(const struct step_check *check, const struct record *record, uint32_t spot);
void elections_role(const struct step_check *check, const struct observation *seen);

void records_received(const struct step_check *check, const struct frame *frame);
void records_sent(const struct step_check *check, uint16_t peer, const struct frame *frame);
/* Must be called before the other functions that see the record. */
void records_written(const struct step_check *check, const struct record *record, uint32_t spot);
void records_observed(const struct step_check *check, const struct observation *seen);
void records_trimmed(struct step_check *check, uint32_t spot);
void records_stepped(const struct step_check *check);
bool index_is_safe(const struct step_check *check, uint64_t index); /* by the fsync policy */

void leaders_received(const struct step_check *check, uint16_t peer, const struct frame *frame);
void leaders_sent(const struct step_check *check, uint16_t peer, const struct frame *frame);
void leaders_observed(struct step_check *check, const struct observation *seen);
void leaders_published(const struct step_check *check, uint16_t slot, const struct frame *frame);
void leaders_confirmed(struct step_check *check, uint16_t slot, const struct frame *frame);
void leaders_forget(const struct step_check *check); /* all publishes of the node */
void leaders_slot_opened(const struct step_check *check, uint16_t slot);
/* A client learns that this entry is safe. */
void answer_judge(const struct step_check *check, const struct made *made);
node_set followers_with(const struct step_check *check, uint64_t position); /* that have acknowledged it */

void offsets_sent(const struct step_check *check, uint16_t slot, const struct frame *frame);
void offsets_observed(const struct step_check *check, const struct observation *seen);

void groups_received(const struct step_check *check, uint16_t slot, const struct frame *frame);
void groups_sent(const struct step_check *check, uint16_t slot, const struct frame *frame);
void groups_written(const struct step_check *check, const struct record *record, uint32_t spot);
void groups_role(const struct step_check *check, bool begins); /* `begins`: it serves in a new term */
void groups_expelled(const struct step_check *check, const struct observation *seen);
void groups_forget(const struct step_check *check);

void offset_commits_step(struct step_check *check);

#endif
