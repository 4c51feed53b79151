/* The memory of a node, and the rules that hold between two steps. Private to this folder.
 *
 *   struct node | queues | connections | routes | sets of queues | replicas, remotes, peers, rings | objects
 *
 * Objects are allocated and freed while the node runs. References count units of the block:
 *
 *   content    a message, stored once. Entries, operations and routings refer to it
 *   entry      a message in one queue
 *   channel    the part of a connection that numbers publishes and deliveries. It outlives its connection until its
 *              unacknowledged messages are back in their queues
 *   consumer   belongs to a channel and takes messages of one queue
 *   job        a multiple acknowledgement that is still in progress
 *   batch      publishes of a channel that wait for the same confirm, or operations that a replica will acknowledge
 *   routing    a publish that has not entered all of its queues yet
 *   forwarded  a publish to a queue that another node leads
 *   unsent     a frame that waits until the send window has room
 *
 * The messages of a queue are ordered by place. Messages that were never delivered are in a list with rising places.
 * Returned messages are in a map by place, and always precede the list, because only the first message of a queue is
 * delivered. So a message returns exactly to its old place, and queues without returned messages need no map. While a
 * node reads its log, the map contains all messages, because records can be out of order. After an election, it
 * contains all earlier messages, because any of them may have been delivered.
 *
 * A replicated queue has a second map with all its messages, whatever their state. A replica that follows has no other
 * structure, and a primary copies from it.
 *
 * Entries with a record in the log form a list in the order of their records. Its head determines where the log can
 * start.
 *
 * A step never runs out of memory: a publish is refused when `messages` or `answers` reach messages_max, every other
 * object belongs to one of them, and the size of the block takes all of them into account (node.c). */
#ifndef CRASHQ_BROKER_BLOCK_H
#define CRASHQ_BROKER_BLOCK_H

#include <stddef.h>

#include "models/base/arena.h"
#include "models/base/bitset.h"
#include "models/base/marks.h"
#include "models/base/omap.h"
#include "models/base/ring.h"
#include "models/base/seqset.h"
#include "models/broker/broker.h"
#include "models/node/peers.h"
#include "models/node/record.h"

struct content_ref {
    uint32_t at;
};
struct entry_ref {
    uint32_t at;
};
struct channel_ref {
    uint32_t at;
};
struct consumer_ref {
    uint32_t at;
};
struct job_ref {
    uint32_t at;
};
struct batch_ref {
    uint32_t at;
};
struct routing_ref {
    uint32_t at;
};
struct forwarded_ref {
    uint32_t at;
};
struct unsent_ref {
    uint32_t at;
};

#define SLOT_NONE UINT16_MAX
#define QUEUE_NONE UINT16_MAX

/* ---- messages in queues ---- */

enum entry_state {
    ENTRY_FRESH = 1, /* ready, in the list of its queue */
    ENTRY_RETURNED,  /* ready, in the map of its queue */
    ENTRY_UNACKED,   /* delivered, in the map of a channel */
    ENTRY_FOLLOWED,  /* of a queue that another node leads: only in the replica's map */
    /* messages of clients that another node serves (relay.c) */
    ENTRY_ANSWERED, /* the client has settled it, but the history does not contain this yet: in forward.answered */
    ENTRY_GONE,     /* the client has it, but the replica does not: only in the map of a channel, without a content */
};

struct entry {
    uint64_t place : COUNTER_BITS;
    uint64_t queue : 16;
    uint64_t record : COUNTER_BITS; /* the log position at the end of its record; 0: only in memory */
    uint64_t state : 4;             /* enum entry_state */
    uint64_t redelivered : 1;       /* it may have been delivered before */
    uint64_t copied : 1;            /* it belongs to the copy that is being received */
    uint64_t dropped : 1;           /* ANSWERED: it was rejected */
    uint64_t failures : 9;          /* how often its delivery has failed (failures.c) */
    struct content_ref content;
    union {
        struct entry_ref next;        /* FRESH: the next one in the list */
        struct consumer_ref consumer; /* UNACKED: the one that has it */
        /* RETURNED, quorum: the low half of the operation that must be safe before the next delivery; 0: none */
        uint32_t awaited;
    };
    struct entry_ref log_before, log_after;
};

struct queue {
    uint64_t next_place;          /* replicated queues: only of a primary */
    struct entry_ref first, last; /* messages that were never delivered */
    struct omap returned;         /* place -> entry */
    struct omap takers;           /* consumers that can take a message; dispatch.c describes the keys */
    uint32_t fresh;               /* length of the list */
    uint32_t unacked;
    uint64_t turn; /* where the next search for a taker begins, see dispatch.c */
    uint16_t hint; /* queues without a primary: 1 + a node that serves them */
    uint8_t durable;
    uint8_t dispatch;       /* enum dispatch_policy */
    uint8_t replication;    /* enum replication */
    uint8_t leads;          /* its messages come and go on this node */
    uint8_t serves;         /* ... and clients are served */
    uint8_t unavailable;    /* enum unavailable */
    uint32_t failed;        /* messages whose delivery has failed */
    uint16_t awaited;       /* a new primary: nodes that have not reported the messages of their clients yet */
    uint8_t delivery_limit; /* see struct queue_config */
    uint8_t hasty;          /* ... */
};

/* ---- clients ---- */

/* A client that consumes a queue which another node leads (relay.c). */
enum relay {
    RELAY_WANTED = 1,  /* the primary does not know the consumer yet */
    RELAY_OPEN = 2,    /* the primary serves it */
    RELAY_ENDS = 4,    /* the primary still has the consumer of an earlier connection in this slot */
    RELAY_REPORTS = 8, /* OPEN: the primary must learn which messages the client has */
};

struct connection {
    uint8_t open;
    uint8_t blocked; /* its send window is full */
    uint8_t relay;   /* enum relay */
    uint8_t reserved;
    struct channel_ref channels; /* the first */
    struct unsent_ref first_unsent, last_unsent;
    uint32_t unsent;      /* number of frames */
    uint32_t unconfirmed; /* publishes that no frame answers yet */
    uint16_t relayed;     /* OPEN, ENDS: 1 + the queue */
    uint16_t stopped;     /* its client was told to wait with further publishes */
    uint32_t forwarded;   /* publishes that this node forwards and that are not confirmed yet */
    uint64_t reported;    /* REPORTS: messages before this delivery tag were reported */
    uint64_t reserved2;
};

struct channel {
    struct channel_ref next;       /* of the same connection; by number */
    struct consumer_ref consumers; /* the first; by number */
    uint16_t slot;                 /* its connection; SLOT_NONE: it is gone, and all unacknowledged messages return */
    uint16_t number;
    uint32_t uses;       /* batches and routings that refer to it */
    struct omap unacked; /* delivery tag -> entry */
    struct job_ref first_job, last_job;
    struct channel_ref next_settling;         /* in node->first_settling */
    struct batch_ref first_batch, last_batch; /* its unconfirmed publishes, by tag */
    uint8_t settles;                          /* it is in node->first_settling */
    uint8_t excused;    /* the connection to the node of its client is gone, so its deliveries do not count as failed */
    uint16_t published; /* 1 + the queue that its last publish entered; 0: none */
    uint64_t next_tag;  /* of the next delivery */
    uint32_t forwarded; /* publishes that another node has not confirmed yet */
    uint16_t cancels;   /* 1 + the slot of its lost, relayed client, whose CANCEL waits for the jobs; 0: none */
    uint16_t reserved2;
};

struct consumer {
    struct consumer_ref next; /* of the same channel */
    struct channel_ref channel;
    uint16_t queue;
    uint16_t number; /* unique on its connection */
    uint16_t weight; /* DISPATCH_WEIGHTED */
    uint8_t auto_ack : 1;
    uint8_t reports : 1; /* its node has not reported all of its messages yet (relay.c) */
    uint8_t reserved : 6;
    uint8_t takes;     /* it is among the queue's takers */
    uint32_t prefetch; /* 0: unlimited */
    uint32_t unacked;
    uint64_t rank; /* part of its key among the takers, see dispatch.c */
};

struct job {
    struct job_ref next;
    uint8_t flags; /* enum frame_flag of the acknowledgement */
    uint8_t reserved[3];
    uint64_t up_to; /* the last delivery tag that it covers; rises from job to job */
};

struct batch {
    struct batch_ref next; /* in the list of its queue, or of all queues without replicas */
    struct batch_ref next_of_channel;
    struct channel_ref channel; /* 0: it is gone */
    uint16_t queue;             /* of a replicated queue; otherwise QUEUE_NONE */
    uint8_t acks;               /* 1: not publishes, but operations up to `last` that this replica will acknowledge */
    uint8_t reserved;
    uint32_t count;   /* publishes */
    uint32_t lineage; /* `acks`: void if the replica follows another primary or connection by then */
    uint64_t last;    /* tag of the last publish; their tags are consecutive */
    uint64_t record;  /* the end of the last record; 0: no fsync is needed */
    uint64_t index;   /* the replicas must have this operation; 0: none */
};

struct batch_list {
    struct batch_ref first, last;
};

struct routing {
    struct routing_ref next;
    struct channel_ref channel; /* 0: it is gone */
    struct content_ref content;
    uint32_t reached; /* number of queues that it has entered */
    uint64_t tag;
    uint64_t record; /* the end of its last record */
};

struct forwarded {
    struct forwarded_ref next;
    struct channel_ref channel;
    struct content_ref content;
    uint8_t sent; /* at least once, to any primary */
    uint8_t reserved[3];
    uint64_t tag;
    uint64_t index; /* its operation in the history of this node; 0: there is none */
};

struct unsent {
    struct frame frame;
    struct unsent_ref next;
    uint32_t reserved[3];
};

/* ---- replicated queues ---- */

enum operation_kind {
    OPERATION_BEGIN, /* a primary begins its epoch */
    OPERATION_ENTER, /* a message entered the queue */
    OPERATION_LEAVE, /* a message left it */
    OPERATION_FAIL,  /* the delivery of a message has failed */
};

/* The history of a replicated queue consists of operations (history.c). The primary makes them, and the replicas
 * perform them in the same order. */
struct operation {
    uint64_t place : COUNTER_BITS;
    uint64_t kind : 8;          /* enum operation_kind */
    uint64_t sender : 8;        /* ENTER: 1 + the node that forwarded the message; 0: a client of the primary */
    int64_t due_ns;             /* primary: it may be shipped at this time; 0: at once */
    uint32_t epoch;             /* of the primary that made it */
    struct content_ref content; /* of the message, even if it has left: so the operation can be undone */
    uint32_t failures;          /* ... and how often its delivery has failed */
    uint32_t reserved;
};

/* Operation number `index`, made in `epoch`. Equal positions mean equal histories. */
struct position {
    uint64_t epoch, index;
};
#define EPOCHS_KNOWN 4

/* What a remote node gets from the primary. */
enum remote_state {
    REMOTE_WAITS,   /* nothing: it has not asked to follow on this connection */
    REMOTE_FOLLOWS, /* operations in their order */
    REMOTE_COPIES,  /* a copy (copy.c) */
    REMOTE_REWINDS, /* the position that it must go back to, because its history differs */
};
enum remote_flag {
    REMOTE_MET = 1,       /* it has sent a frame about the queue on this connection */
    REMOTE_ACKED = 2,     /* `acked` is known */
    REMOTE_GATES = 4,     /* it has caught up: confirms wait for it, and the next in-sync set contains it */
    REMOTE_BEGUN = 8,     /* COPIES: the first frame was sent */
    REMOTE_LED = 16,      /* it follows a primary */
    REMOTE_SUCCEEDS = 32, /* the next JOIN asks it to stand for election (hand_over.c) */
};

/* The news of the primary for a node that forwards publishes (forward.c). */
enum remote_forward {
    REMOTE_ASKS = 1,     /* the answer to its JOIN is due (FRAME_COMMITTED) */
    REMOTE_FORWARDS = 2, /* it does not know yet that all publishes of its clients are confirmed */
    REMOTE_NEWS = 4,     /* ... and more operations are confirmed than it knows */
};

/* Frames to another node. Each is composed when it is sent, from the state at that time, so a slow connection costs no
 * memory, and no node receives outdated information. */
enum notice {
    NOTICE_JOIN = 1,
    NOTICE_FENCED = 2,
    NOTICE_ASK = 4,  /* for a vote, when the candidacy is safe */
    NOTICE_VOTE = 8, /* when the vote is safe */
    NOTICE_REFUSAL = 16,
    NOTICE_RECORD = 32,
    NOTICE_RECORDED = 64, /* when the view is safe */
    NOTICE_SHIPPED = 128,
};

/* Another node, as seen by one replicated queue of this node. */
struct remote {
    uint64_t acked;  /* operations that are safe there */
    uint64_t target; /* it has caught up when this operation is acked */
    uint64_t next;   /* the next operation to send; REWINDS: the operation to go back to */
    uint64_t copied; /* COPIES: places up to this one were sent; REWINDS: the epoch to go back to */
    uint64_t known;  /* COPIES: it has the messages up to this place, except those that left since */
    uint8_t notices; /* bits of enum notice: to be sent */
    uint8_t state;   /* enum remote_state */
    uint8_t flags;   /* enum remote_flag */
    uint8_t tells;   /* enum remote_forward */
    uint8_t reserved[4];
};

enum candidacy {
    CANDIDACY_NONE,
    CANDIDACY_IN_TURN, /* it stands for election if it is the next in turn */
    CANDIDACY_NOW,     /* it stands if a majority has no primary */
};

/* Why a node that lost its disk does not vote yet. */
enum lost {
    LOST_NOTHING,
    LOST_EPOCHS,   /* it has forgotten its promises */
    LOST_MESSAGES, /* quorum: it may lack messages that it acknowledged before, so it cannot be elected */
};

/* Work on the messages of a replica that takes several steps. */
enum sweep {
    SWEEP_NONE,
    SWEEP_RECEIVES, /* a copy arrives */
    SWEEP_REMOVES,  /* the copy is complete: messages that it does not contain are removed */
    SWEEP_FORGETS,  /* the copy was interrupted */
    SWEEP_REWINDS,  /* the last operations are undone */
    SWEEP_MERGES,   /* messages that an interrupted copy has left twice are removed (merge.c) */
};

/* A replicated queue on this node, as a voter, a follower or the primary. */
struct replica {
    struct view view;                    /* as recorded, and the position of the history here, unless `unplaced` */
    struct view asked;                   /* a candidate whose request waits until this node has no primary */
    uint64_t asked_epoch;                /* ... 0: none */
    uint64_t promised;                   /* the node records and follows nothing of a lower epoch */
    uint64_t seen;                       /* the highest epoch that a frame contained */
    uint64_t view_end;                   /* end of the newest view record in the log; 0: none */
    uint64_t view_unsafe;                /* log position that must be safe before promise and view are; 0: they are */
    uint64_t data_unsafe;                /* ... before the messages are */
    struct position older[EPOCHS_KNOWN]; /* last operations of the epochs before the ring, newest first */
    struct position reached; /* LOST_MESSAGES: the newest position that another node has reported since the boot */
    uint64_t known_from;     /* the epochs of operations behind this one are known */
    uint64_t released;       /* primary: operations up to this one may be shipped */
    uint64_t replicated;     /* primary: confirms can rely on operations up to this one */
    uint64_t confirmed;      /* primary: ... and did */
    uint64_t begun;          /* primary: the first operation of its epoch */
    uint64_t written;        /* quorum, primary: operations that are safe here */
    uint64_t writing;        /* ... when the running fsync is complete */
    uint64_t shipped;        /* follower: operations that are safe here */
    uint64_t sweep;          /* the next place to sweep; ELECT: to put into the queue's list */
    struct position target;  /* REMOVES: of the copy and the operations since; REWINDS: the one to go back to */
    int64_t due_ns;          /* primary: when the first delayed operation may be shipped; 0: none is delayed */
    int64_t ship_every_ns, ship_delay_ns;
    int64_t election_min_ns, election_max_ns;
    int64_t suspicion_min_ns, suspicion_max_ns;
    struct ring ring;   /* the newest operations */
    struct omap index;  /* place -> entry: all messages */
    struct seqset kept; /* places that a copy contains */
    struct batch_list batches;
    struct batch_ref acking; /* the newest acknowledgement */
    uint32_t lineage;        /* number of connections that this replica has followed a primary on */
    uint16_t voted;          /* 1 + the node that has the vote for the promised epoch; 0: none */
    uint16_t committed;      /* primary: the in-sync set that a majority has recorded */
    uint16_t recorded;       /* primary, elect: nodes that have recorded view.version */
    uint16_t granted;        /* candidate: nodes that voted for it */
    uint16_t with_data;      /* ... and have a position */
    uint16_t as_complete;    /* ... that is not behind its own */
    uint16_t reported;       /* lost: nodes that have reported their epoch since the boot */
    uint16_t asked_node;
    uint16_t absent;   /* primary, elect: nodes whose connection was lost */
    uint16_t replicas; /* bit per node */
    uint16_t first;
    uint16_t older_view, newer_view; /* 1 + the queue with the next view record in the log; 0: none */
    uint8_t role;                    /* enum broker_role */
    uint8_t booted;
    uint8_t has_primary; /* view.primary leads, and its connection is open */
    uint8_t had_primary; /* since the boot, or it was the primary itself */
    uint8_t joined;      /* JOIN was sent to the primary */
    uint8_t paused;      /* primary: it reaches no majority */
    uint8_t unsure;      /* primary: it has lost a connection since it last reached a majority */
    uint8_t withdraws;   /* no longer primary: its messages return to the map alone */
    uint8_t prepared;    /* elect: all messages are in the queue's list */
    uint8_t proposes;    /* primary: no majority has recorded view.in_sync yet */
    uint8_t unplaced;  /* the messages correspond to no position, because a copy is incomplete or a restart lost some */
    uint8_t unlogged;  /* some messages are not in the log, so a restart will lose them */
    uint8_t lost;      /* enum lost: the disk was lost, so the node cannot be elected, nor vote at first */
    uint8_t sweeping;  /* enum sweep */
    uint8_t candidacy; /* enum candidacy */
    uint8_t retried;   /* it has repeated its candidacy at once; the next one waits for the timer */
    uint8_t acks;      /* `shipped` is known */
    uint8_t confirm_after; /* enum confirm_after */
    uint8_t catch_up;
    uint8_t min_in_sync; /* see struct queue_config */
    uint8_t suspects;    /* the failure detector gave the last primary up, and the wait for this is not over */
    uint8_t leaves;      /* primary: it hands over its leadership */
};

/* Publishes that this node forwards to the primary of a queue (forward.c). */
enum forward_state {
    FORWARD_WAITS,   /* for the answer to its JOIN */
    FORWARD_REACHES, /* until its history has reached `target` */
    FORWARD_OPEN,    /* the primary accepts publishes */
};
struct forward {
    struct forwarded_ref first, last; /* not confirmed yet, in their order */
    struct forwarded_ref entered;     /* the last one that is in the history of this node; 0: none is */
    struct forwarded_ref sent;        /* the last one that need not be sent (again); 0: there is none */
    uint64_t target;
    uint64_t committed;    /* operations up to this one are confirmed */
    struct position since; /* own publishes are behind this position; epoch 0: none was sent */
    uint8_t state;         /* enum forward_state */
    uint8_t skipped;       /* it is not known which publishes are in the history */
    uint8_t accepts;       /* the primary accepts frames about consumers (relay.c) */
    uint8_t merged;        /* no copy has begun since the last SWEEP_MERGES */
    uint8_t reserved[4];
    /* consumers (relay.c) */
    uint32_t relays; /* those that the primary serves or must forget */
    uint32_t reserved2;
    struct omap answered; /* place -> entry: see ENTRY_ANSWERED */
    uint64_t reported;    /* the primary knows those before this place */
};

/* ---- the node ---- */

/* Sets of queues with work of one kind. So a step looks only at queues that have work. */
enum work {
    WORK_DELIVER, /* a message is ready, a consumer can take it, and this node serves the queue */
    /* the other sets contain only replicated queues */
    WORK_CONFIRM, /* publishes can be confirmed, or operations acknowledged */
    WORK_REVIEW,  /* something has changed: replica_review() decides about the consequences */
    WORK_ROLE,    /* messages must be moved after a change of role */
    WORK_SWEEP,   /* messages must be removed after a copy, or operations undone */
    WORK_SEEK,    /* no primary leads the queue, and this node could */
    WORK_SUSPECT, /* the same, but the failure detector gave the last primary up (replica.suspects) */
    WORK_SYNC,    /* something waits for an fsync */
    WORK_DELAY,   /* operations wait until they may be shipped */
    WORK_REPORT,  /* a new primary must learn which messages clients of this node have (relay.c) */
    WORK_SEND,    /* + peer: there may be something to send to that node */
};

/* Whether records behind log.asked need an fsync. */
enum log_wait {
    LOG_WAIT_NOT,
    LOG_WAIT_WANTED,
    LOG_WAIT_TIMED, /* the timer of the interval is armed */
    LOG_WAIT_DUE,   /* the next fsync starts when the running one is complete */
};

struct log {
    uint64_t start, end; /* positions of the first byte and behind the last one */
    uint64_t asked;      /* `end` when the last fsync was requested */
    uint64_t synced;     /* everything before this position is safe */
    uint64_t moved;      /* end of the last record that was written again and is not safe yet; 0: none */
    uint64_t trim_to;    /* replicated queues: the log will start here once `trim_after` is safe; 0: no trim is planned
                            */
    uint64_t trim_after; /* 0: it is safe */
    uint64_t next_sequence;
    int64_t interval_ns;          /* GROUP, BACKGROUND: from the first record that needs an fsync to its start;
                                     otherwise 0 */
    struct entry_ref first, last; /* messages with a record, in the order of their records */
    uint32_t live;                /* number of these messages */
    uint32_t slack_bytes;         /* dead bytes that are not worth a trim */
    uint8_t policy;               /* enum fsync_policy */
    uint8_t in_flight;            /* an fsync is running */
    uint8_t wait;                 /* enum log_wait */
    uint8_t reserved;
    uint16_t first_view, last_view; /* 1 + the queues with the oldest and the newest view record; 0: none */
    uint32_t views;                 /* number of replicated queues with a view record */
    uint32_t reserved2;
};

enum node_phase {
    PHASE_DOWN,    /* initialised; the first input must be BOOT */
    PHASE_SCAN,    /* reads its log */
    PHASE_SEARCH,  /* found a damaged record, and searches for valid ones behind it */
    PHASE_REBUILD, /* brings the messages into the order of their queues */
    PHASE_SERVING,
    PHASE_REFUSED, /* its log is damaged, so it accepts no connection any more */
};

struct node {
    struct arena arena;
    uint32_t queues, routes;
    uint16_t connections;
    uint8_t phase;     /* enum node_phase */
    uint8_t continues; /* an OUTPUT_CONTINUE is pending */
    uint8_t full;      /* a publish was refused because the memory was full */
    uint8_t clustered; /* the nodes are connected: a queue is replicated by them, or they answer for each other */
    uint16_t turn;     /* the queue that delivers next */
    uint32_t unconfirmed_max;
    uint32_t messages_max;
    uint32_t messages; /* entries */
    uint32_t contents;
    uint32_t answers;             /* batches, routings and unsent frames, including those of lost connections */
    uint32_t channels, consumers; /* including those of lost connections */
    uint32_t queue_table, connection_table, route_table, work_table, flush_table, ring_table;
    struct channel_ref first_settling, last_settling; /* channels with acknowledgements in progress */
    struct batch_list batches;                        /* of queues that are not replicated, in the order of the log */
    struct routing_ref first_routing, last_routing;
    struct unsent_ref first_discarded, last_discarded; /* frames of lost connections, whose memory is freed in steps */
    uint32_t forward_table;                            /* 0: none */
    struct log log;
    uint64_t search; /* SEARCH: the next position; REBUILD: the next queue */
    /* the cluster */
    int64_t ship_armed_ns;                            /* the time for which BROKER_TIMER_SHIP is armed; 0: not armed */
    uint32_t replica_table, remote_table, peer_table; /* 0: none */
    uint32_t operations_max;
    uint16_t node, nodes, peer_slots;
    uint16_t evicted; /* `evicting`: the next slot */
    uint8_t ignores;  /* PARTITION_IGNORE */
    uint8_t first_boot;
    uint8_t evicting; /* clients of queues that this node does not serve any more are still connected */
    uint8_t election; /* BROKER_TIMER_ELECTION is armed */
    uint8_t election_anew;
    uint8_t suspicion; /* BROKER_TIMER_SUSPICION is armed */
    uint8_t forwards;  /* clients can publish to queues that other nodes lead */
    uint8_t reserved2;
    uint16_t work_words;                         /* size of a set of queues, in words of 64 bits */
    uint16_t work_counts[WORK_SEND + NODES_MAX]; /* number of queues in each set */
    uint16_t met;                                /* bit per peer that was connected since the boot */
    uint16_t reserved4[2];
    uint32_t step_work, forwarded_many; /* see struct core_sizes */
    uint64_t marks;                     /* of the running step; 0 between steps */
};

static_assert(sizeof(struct entry) == 32, "no padding in stored structs");
static_assert(sizeof(struct queue) == 64, "no padding in stored structs");
static_assert(sizeof(struct connection) == 48, "no padding in stored structs");
static_assert(sizeof(struct channel) == 64, "no padding in stored structs");
static_assert(sizeof(struct consumer) == 32, "no padding in stored structs");
static_assert(sizeof(struct job) == 16, "no padding in stored structs");
static_assert(sizeof(struct batch) == 48, "no padding in stored structs");
static_assert(sizeof(struct routing) == 32, "no padding in stored structs");
static_assert(sizeof(struct forwarded) == 32, "no padding in stored structs");
static_assert(sizeof(struct forward) == 80, "no padding in stored structs");
static_assert(sizeof(struct unsent) == 80, "no padding in stored structs");
static_assert(sizeof(struct operation) == 32, "no padding in stored structs");
static_assert(sizeof(struct remote) == 48, "no padding in stored structs");
static_assert(sizeof(struct replica) == 448, "no padding in stored structs");
static_assert(sizeof(struct log) == 104, "no padding in stored structs");
static_assert(sizeof(struct node) % UNIT_BYTES == 0, "the tables begin at a unit");
static_assert(offsetof(struct node, arena) == 0, "a block begins with its arena");
static_assert(QUEUES_MAX < QUEUE_NONE, "queues have 16-bit numbers");

#define UNITS_OF(type) ((uint32_t)(sizeof(type) / UNIT_BYTES))

/* ---- the objects of references ---- */

static inline struct message *content_at(const struct node *node, struct content_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct entry *entry_at(const struct node *node, struct entry_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct channel *channel_at(const struct node *node, struct channel_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct consumer *consumer_at(const struct node *node, struct consumer_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct job *job_at(const struct node *node, struct job_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct batch *batch_at(const struct node *node, struct batch_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct routing *routing_at(const struct node *node, struct routing_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct forwarded *forwarded_at(const struct node *node, struct forwarded_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline struct unsent *unsent_at(const struct node *node, struct unsent_ref ref)
{
    return arena_at(&node->arena, ref.at);
}

static inline const struct message *entry_message(const struct node *node, const struct entry *entry)
{
    return content_at(node, entry->content);
}

/* ---- tables ---- */

static inline struct queue *queue_at(const struct node *node, uint32_t queue)
{
    CHECK(queue < node->queues);
    return (struct queue *)arena_table(&node->arena, node->queue_table) + queue;
}

static inline struct connection *connection_at(const struct node *node, uint16_t slot)
{
    CHECK(slot < node->connections);
    return (struct connection *)arena_table(&node->arena, node->connection_table) + slot;
}

/* Whether another node serves the consumer of this connection, or will do so. */
static inline bool connection_is_relayed(const struct connection *connection)
{
    return (connection->relay & ~RELAY_ENDS) != 0;
}

static inline bool queue_is_passive(const struct node *node, uint32_t queue)
{
    return queue_at(node, queue)->replication == REPLICATION_PASSIVE;
}

static inline struct replica *replica_at(const struct node *node, uint32_t queue)
{
    CHECK(queue_is_passive(node, queue));
    return (struct replica *)arena_table(&node->arena, node->replica_table) + queue;
}

/* Whether a majority of the replicas decides about the queue (`replication: quorum`): all of them always count as in
 * sync, and the other nodes have no vote. */
static inline bool replica_is_quorum(const struct replica *replica)
{
    return replica->confirm_after == CONFIRM_AFTER_MAJORITY;
}

/* Whether a replica that has lost the primary waits for the election timer. Otherwise, the next member in turn stands
 * for election at once. */
static inline bool replica_waits_to_stand(const struct replica *replica)
{
    int64_t max_ns = replica->suspects ? replica->suspicion_max_ns : replica->election_max_ns;
    return replica_is_quorum(replica) || max_ns > 0;
}

static inline struct remote *remote_at(const struct node *node, uint32_t queue, uint16_t peer)
{
    CHECK(queue < node->queues && peer < node->nodes);
    return (struct remote *)arena_table(&node->arena, node->remote_table) + queue * node->nodes + peer;
}

static inline struct forward *forward_at(const struct node *node, uint32_t queue)
{
    CHECK(node->forwards && queue < node->queues);
    return (struct forward *)arena_table(&node->arena, node->forward_table) + queue;
}

static inline struct peers *peers_at(const struct node *node)
{
    return arena_table(&node->arena, node->peer_table);
}

static inline struct peer *peer_at(const struct node *node, uint16_t peer)
{
    CHECK(peer < node->nodes);
    return &peers_at(node)->peer[peer];
}

/* The batches of a replicated queue, or of all other queues (QUEUE_NONE). */
static inline struct batch_list *batches_at(struct node *node, uint16_t queue)
{
    return queue == QUEUE_NONE ? &node->batches : &replica_at(node, queue)->batches;
}

/* ---- sets of queues ---- */

static inline uint64_t *work_set(const struct node *node, uint32_t work)
{
    return (uint64_t *)arena_table(&node->arena, node->work_table) + work * node->work_words;
}

static inline bool work_exists(const struct node *node, uint32_t work)
{
    return node->work_counts[work] != 0;
}

static inline void work_change(struct node *node, uint32_t work, uint32_t queue, bool present)
{
    if (bitset_change(work_set(node, work), node->queues, queue, present))
        node->work_counts[work] = (uint16_t)(node->work_counts[work] + (present ? 1 : -1));
}

static inline void work_add(struct node *node, uint32_t work, uint32_t queue)
{
    work_change(node, work, queue, true);
}

static inline void work_done(struct node *node, uint32_t work, uint32_t queue)
{
    work_change(node, work, queue, false);
}

/* The first queue from `from` on; BITSET_NONE: there is none. */
static inline uint32_t work_next(const struct node *node, uint32_t work, uint32_t from)
{
    return work_exists(node, work) ? bitset_next(work_set(node, work), node->queues, from) : BITSET_NONE;
}

/* The same, but starts again at queue 0 behind the last one. */
static inline uint32_t work_next_in_turn(const struct node *node, uint32_t work, uint32_t from)
{
    return work_exists(node, work) ? bitset_next_in_turn(work_set(node, work), node->queues, from) : BITSET_NONE;
}

/* ---- memory ---- */

/* Allocates an object that the counts above have reserved memory for. */
static inline uint32_t node_take(struct node *node, uint32_t units)
{
    uint32_t at = arena_take(&node->arena, units);
    CHECK(at != 0);
    return at;
}

static inline uint64_t queue_ready(const struct queue *queue)
{
    return (uint64_t)queue->fresh + queue->returned.count;
}

static inline bool node_has_room(const struct node *node)
{
    return node->messages < node->messages_max && node->answers < node->messages_max;
}

/* The configuration that determines the tables of a node. */
struct layout {
    uint32_t queues, routes, route_queues;
    uint16_t connections, nodes;
    uint32_t operations_max;
    uint32_t passive; /* number of replicated queues */
    bool clustered, forwards;
};

/* Lays out the header and the tables in a zeroed block; broker_init() and broker_canonical() fill them. */
void node_lay_out(struct node *node, const struct layout *layout, uint64_t block_bytes);

#endif
