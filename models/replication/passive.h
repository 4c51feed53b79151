/* Passive replication: a primary makes operations and ships them to its in-sync set, which a majority of all nodes
 * records (PacificA, Lin et al. 2008). Followers know the messages and their delivery counts, but no consumers. Private
 * to this folder. */
#ifndef CRASHQ_REPLICATION_PASSIVE_H
#define CRASHQ_REPLICATION_PASSIVE_H

#include "models/base/seqset.h"
#include "models/replication/mode.h"

enum operation_kind {
    OPERATION_BEGIN, /* a primary begins its epoch */
    OPERATION_ENTER, /* a message entered the queue */
    OPERATION_LEAVE, /* a message left it */
    OPERATION_FAIL,  /* the delivery of a message has failed */
};

/* The history of a replicated queue consists of operations (passive_history.c). The primary makes them, and the
 * replicas perform them in the same order. */
struct operation {
    uint64_t place : COUNTER_BITS;
    uint64_t kind : 16;         /* enum operation_kind */
    int64_t due_ns;             /* primary: it may be shipped at this time; 0: at once */
    uint32_t epoch;             /* of the primary that made it */
    struct content_ref content; /* of the message, even if it has left: so the operation can be undone */
    uint32_t failures;          /* ... and how often its delivery has failed */
    uint32_t made_us;           /* primary that can fall back: the low half of the time at which it entered */
};

/* Operation number `index`, made in `epoch`. Equal positions mean equal histories. */
struct position {
    uint64_t epoch, index;
};
#define EPOCHS_KNOWN 4

/* The stream from the leader to a remote node. */
enum remote_state {
    REMOTE_WAITS,   /* nothing: it has not asked to follow on this connection */
    REMOTE_FOLLOWS, /* operations in their order */
    REMOTE_COPIES,  /* a copy (passive_copy.c) */
    REMOTE_REWINDS, /* the position that it must go back to, because its history differs */
};
enum remote_flag {
    REMOTE_MET = 1,       /* it has sent a frame about the queue on this connection */
    REMOTE_ACKED = 2,     /* `acked` is known */
    REMOTE_GATES = 4,     /* it has caught up: confirms wait for it, and the next in-sync set contains it */
    REMOTE_BEGUN = 8,     /* COPIES: the first frame was sent */
    REMOTE_LED = 16,      /* it follows a primary */
    REMOTE_SUCCEEDS = 32, /* the next JOIN asks it to stand for election (passive_hand_over.c) */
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
    uint8_t reserved[5];
};

enum candidacy {
    CANDIDACY_NONE,
    CANDIDACY_IN_TURN, /* it stands for election if it is the next in turn */
    CANDIDACY_NOW,     /* it stands if a majority has no primary */
};

/* Work on the messages of a replica that takes several steps. */
enum sweep {
    SWEEP_NONE,
    SWEEP_RECEIVES, /* a copy arrives */
    SWEEP_REMOVES,  /* the copy is complete: messages that it does not contain are removed */
    SWEEP_FORGETS,  /* the copy was interrupted */
    SWEEP_REWINDS,  /* the last operations are undone */
};

/* A replicated queue on this node, as a voter, a follower or the primary. */
struct replica {
    struct view view;                    /* as recorded, and the position of the history here, unless `unplaced` */
    struct view asked;                   /* a candidate whose request waits until this node has no primary */
    uint64_t asked_epoch;                /* ... 0: none */
    uint64_t promised;                   /* the node records and follows nothing of a lower epoch */
    uint64_t seen;                       /* the highest epoch that a frame contained */
    uint64_t view_unsafe;                /* log position that must be safe before promise and view are; 0: they are */
    uint64_t data_unsafe;                /* ... before the messages are */
    struct position older[EPOCHS_KNOWN]; /* last operations of the epochs before the ring, newest first */
    uint64_t known_from;                 /* the epochs of operations behind this one are known */
    uint64_t released;                   /* primary: operations up to this one may be shipped */
    uint64_t writing;                    /* follower: 1 + the last operation that the running fsync covers; 0: none */
    uint64_t shipped;                    /* follower: operations that are safe here */
    uint64_t sweep;                      /* the next place to sweep */
    struct position target; /* REMOVES: of the copy and the operations since; REWINDS: the one to go back to */
    int64_t due_ns;         /* primary: when the first delayed operation may be shipped; 0: none is delayed */
    int64_t ship_every_ns, ship_delay_ns;
    int64_t election_min_ns, election_max_ns;
    int64_t suspicion_min_ns, suspicion_max_ns;
    struct ring ring;     /* the newest operations */
    struct seqset kept;   /* places that a copy contains */
    uint16_t voted;       /* 1 + the node that has the vote for the promised epoch; 0: none */
    uint16_t committed;   /* primary: the in-sync set that a majority has recorded */
    uint16_t recorded;    /* primary, elect: nodes that have recorded view.version */
    uint16_t granted;     /* candidate: nodes that voted for it */
    uint16_t with_data;   /* ... and have a position */
    uint16_t as_complete; /* ... that is not behind its own */
    uint16_t reported;    /* lost: nodes that have reported their epoch since the boot */
    uint16_t asked_node;
    uint16_t absent;   /* primary, elect: nodes whose connection was lost */
    uint16_t replicas; /* bit per node */
    uint16_t first;
    uint8_t role; /* enum broker_role */
    uint8_t booted;
    uint8_t has_primary; /* view.primary leads, and its connection is open */
    uint8_t had_primary; /* since the boot, or it was the primary itself */
    uint8_t joined;      /* JOIN was sent to the primary */
    uint8_t paused;      /* primary: it reaches no majority */
    uint8_t unsure;      /* primary: it has lost a connection since it last reached a majority */
    uint8_t proposes;    /* primary: no majority has recorded view.in_sync yet */
    uint8_t unplaced;  /* the messages correspond to no position, because a copy is incomplete or a restart lost some */
    uint8_t unlogged;  /* some messages are not in the log, so a restart will lose them */
    uint8_t lost;      /* the disk was lost, so the node can neither vote nor be elected yet */
    uint8_t sweeping;  /* enum sweep */
    uint8_t candidacy; /* enum candidacy */
    uint8_t retried;   /* it has repeated its candidacy at once; the next one waits for the timer */
    uint8_t acks;      /* `shipped` is known */
    uint8_t confirm_after; /* enum confirm_after */
    uint8_t catch_up;
    uint8_t min_in_sync; /* see struct queue_config */
    uint8_t suspects;    /* the failure detector gave the last primary up, and the wait for this is not over */
    uint8_t leaves;      /* primary: it hands over its leadership */
    uint8_t owes;        /* follower: an acknowledgement waits for an fsync */
    uint8_t founds;      /* until the first review: the queue is new */
    uint8_t delivers_committed, unclean; /* see struct queue_config */
    uint8_t falls_back;                  /* a struct fall_back follows `remote` */
    uint8_t reserved;
    struct remote remote[]; /* by node */
};

static_assert(sizeof(struct operation) == 32 && sizeof(struct remote) == 48, "no padding in stored structs");
static_assert(sizeof(struct replica) == 368, "no padding in stored structs");

static inline struct replica *replica_at(const struct node *node, uint32_t queue)
{
    return node_table(node, leadership_at(node, queue)->state);
}

static inline struct remote *remote_at(const struct node *node, uint32_t queue, uint16_t peer)
{
    return &replica_at(node, queue)->remote[peer];
}

/* Whether a replica that has lost the primary waits for the election timer. Otherwise, the next member in turn stands
 * for election at once. */
static inline bool replica_waits_to_stand(const struct replica *replica)
{
    return (replica->suspects ? replica->suspicion_max_ns : replica->election_max_ns) > 0;
}

/* This node, and those that are connected and not suspected. */
static inline uint16_t nodes_present(const struct node *node)
{
    return (uint16_t)((node->open & ~(uint32_t)node->suspected) | 1U << node->node);
}

/* A node that suspects its primary still follows it, until it stands for election or votes. */
static inline bool replica_is_led(const struct node *node, const struct replica *replica)
{
    return replica->has_primary && !(node->suspected >> replica->view.primary & 1);
}

#define JOIN_PLACE_SHIFT 16 /* see FRAME_JOIN */

/* passive.c: decisions about one queue */
void replica_boot(struct step *step, uint16_t queue);                 /* unless it was done */
uint64_t replica_last_place(const struct node *node, uint16_t queue); /* of its messages */
void replica_changed(struct node *node, uint16_t queue);              /* it must be reviewed */
void remote_notify(struct node *node, uint16_t queue, uint16_t peer, enum notice notice);
void remotes_notify(struct node *node, uint16_t queue, enum notice notice);

/* passive_peers.c, passive_receive.c */
void passive_peer(struct node *node, uint16_t queue, uint16_t peer, enum peer_event event);
bool passive_send(struct step *step, uint16_t queue, uint16_t peer);
bool passive_receive(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame);

/* passive_role.c */
void role_take(struct step *step, uint16_t queue, enum broker_role role); /* the only function that changes a role */
void role_observe(struct step *step, uint16_t queue);
void role_propose(struct step *step, uint16_t queue); /* reports a proposed in-sync set */
bool role_leads(const struct replica *replica);       /* PRIMARY or ELECT */
void role_step_down(struct step *step, uint16_t queue);
void role_serve(struct node *node, uint16_t queue); /* the role, the primary, `paused` or `leaves` has changed */

/* passive_view.c: promises, views, in-sync sets */
bool view_older(const struct view *a, const struct view *b);
bool position_behind(const struct view *a, const struct view *b);
/* Whether these nodes are a majority of all nodes. */
bool voters_suffice(const struct node *node, uint32_t mask);
void view_initial(struct node *node, uint16_t queue); /* as configured */
void view_append(struct step *step, uint16_t queue);
void view_omit_message(struct step *step, uint16_t queue);      /* one has entered without a record */
void view_store(struct step *step, uint16_t queue);             /* the promise or view has changed */
bool view_is_recorded(const struct node *node, uint16_t queue); /* by a majority */
void view_promise(struct node *node, uint16_t queue, uint64_t epoch, uint16_t voted);
void view_learn(struct step *step, uint16_t queue, const struct view *view); /* another node has recorded it */
/* After a lost disk: a node reported its epochs and its position. */
void view_reported(struct step *step, uint16_t queue, uint16_t peer, const struct view *view);
void view_received(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame); /* RECORD */
void view_recorded(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame); /* RECORDED */
void view_settle(struct step *step, uint16_t queue);         /* a primary: commits or proposes an in-sync set */
bool view_suffices(const struct node *node, uint16_t queue); /* ... enough replicas are in sync for publishes */
void view_replicated(struct node *node, uint16_t queue);     /* ... computes the operations that confirms can rely on */

/* passive_elect.c */
bool elect_is_possible(const struct node *node, uint16_t queue); /* this node can become the primary */
void elect_stand(struct step *step, uint16_t queue);             /* becomes a candidate if it may */
void elect_asked(struct step *step, uint16_t queue, uint16_t peer, uint64_t epoch, const struct view *view);
void elect_answered(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame);
void elect_count(struct step *step, uint16_t queue);  /* a candidate: asks for votes, or wins */
void elect_finish(struct step *step, uint16_t queue); /* an elected node: becomes the primary when all is ready */

/* passive_hand_over.c */
void passive_hand_over(struct node *node, uint16_t queue);
void hand_over(struct step *step, uint16_t queue); /* a primary that leaves: if a replica can take over */

/* passive_history.c: the operations of a replicated queue */
const struct operation *operation_at(const struct node *node, uint16_t queue, uint64_t index); /* in the ring */
uint64_t history_first(const struct node *node, uint16_t queue); /* the oldest operation in the ring */
void history_append(struct node *node, uint16_t queue, const struct operation *operation);
struct operation history_remove_last(struct node *node, uint16_t queue); /* with its reference to the content */
void history_reset(struct node *node, uint16_t queue, uint64_t epoch, uint64_t index); /* only this position is known */
uint64_t history_epoch(const struct node *node, uint16_t queue, uint64_t index);       /* of an operation; 0: unknown */
/* The last position that a history with an operation (epoch, index) at its end can share with this one. epoch 0: none
 * is known. */
struct position history_common(const struct node *node, uint16_t queue, uint64_t epoch, uint64_t index);
/* The name of an operation in observations, see OBSERVE_APPENDED. 0: `index` is 0. */
uint64_t operation_name(const struct node *node, uint16_t queue, uint64_t index);
void history_observe(struct step *step, uint16_t queue, enum placed_by why); /* the position of the messages now */

/* passive_primary.c: the primary makes operations and ships them */
struct safety passive_record(struct step *step, uint16_t queue, const struct queue_effect *effect, uint16_t sender);
void primary_begin(struct step *step, uint16_t queue); /* its epoch */
void primary_joined(struct node *node, uint16_t queue, uint16_t peer, const struct frame *frame);
void primary_acknowledged(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame);
void primary_gate(struct node *node, uint16_t queue, uint16_t peer);        /* REMOTE_GATES, if it has caught up */
bool primary_sends(const struct node *node, uint16_t queue, uint16_t peer); /* there is data for this node */
void primary_send(struct step *step, uint16_t queue, uint16_t peer, uint16_t slot);
struct frame operation_frame(const struct node *node, uint16_t queue, uint64_t index);
void primary_timer(struct step *step);
void primary_arm(struct step *step);

/* passive_follow.c: a replica follows the primary. False: the frame does not fit. */
void follow_begin(struct step *step, uint16_t queue);    /* it has a primary */
void follow_lost(struct node *node, uint16_t queue);     /* it has none any more */
void follow_withdraw(struct node *node, uint16_t queue); /* its acknowledgements are void */
void follow_joined(struct step *step, uint16_t queue);   /* JOIN was sent to the primary */
bool follow_shipped(struct step *step, uint16_t queue, const struct frame *frame);
bool follow_rewind(struct step *step, uint16_t queue, const struct frame *frame);
/* Takes over the reference to the content. `index`: the number of the operation; 0: it is none. */
bool follow_enter(struct step *step, uint16_t queue, struct content_ref content, uint64_t place, uint64_t index);
/* ... a message that was in a queue before */
bool follow_again(struct step *step, uint16_t queue, struct content_ref content, uint64_t place, uint32_t failures);
void follow_leave(struct step *step, uint16_t queue, struct entry_ref ref, uint64_t index, enum observation_kind why);
void follow_failures(struct step *step, uint16_t queue, uint64_t place, uint32_t failures, uint64_t index);
void follow_synced(struct node *node, uint16_t queue);
void follow_sweep(struct step *step, uint16_t queue); /* as far as the step permits */

/* passive_copy.c */
/* This operation leaves the memory. Copies that do not need it go on; the others will begin again. */
void copies_pass(struct node *node, uint16_t queue, uint64_t index);
/* The next frame of a copy. False: nothing to send now. */
bool copy_next(const struct node *node, uint16_t queue, struct remote *remote, struct frame *ret_frame);
bool copy_received(struct step *step, uint16_t queue, const struct frame *frame); /* false: the frame does not fit */
bool copy_keep(struct node *node, uint16_t queue, uint64_t first, uint64_t last); /* these places exist */
bool copy_sweep(struct step *step, uint16_t queue);                               /* false: this step can do no more */

#endif
