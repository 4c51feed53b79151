/* The interface that each mode of replication implements as a table of functions: a single node, primary-backup
 * (passive), or Raft (quorum). Private to this folder. */
#ifndef CRASHQ_REPLICATION_MODE_H
#define CRASHQ_REPLICATION_MODE_H

#include "models/replication/messages.h"
#include "models/replication/replication.h"

/* The model interface (enum broker_role) has other names for these two roles. */
#define ROLE_FOLLOWER ROLE_BACKUP
#define ROLE_LEADER ROLE_PRIMARY

/* With operations_grow, a follower that lacks more operations than this gets a snapshot. */
#define LACKED_OPERATIONS_MAX (1U << 21)
#define REVIEW_OUTPUTS 12
#define CHECKPOINT_OUTPUTS 6
/* See replication_widening_units(). */
enum { WIDENED_REPLICA_UNITS = 5, WIDENED_EXTENSION_UNITS = 61, WIDENED_QUORUM_UNITS = 31 };

struct wait {
    int64_t min_ns, max_ns;
};

/* An election needs a round trip, and a timer that fires earlier only starts the next one. Raft assumes that the
 * timeout is far longer (Ongaro 2014, 3.9). Here the wait doubles after each failed election, as in PBFT, until it
 * outlasts the round trip of any link that can open (models/node/peers.c). */
#define ELECTION_DOUBLINGS_MAX 3

enum damage_stage {
    DAMAGE_NONE,
    DAMAGE_REPAIRS, /* a log of this node was damaged, and this boot has not reported the repair of the queue */
    DAMAGE_SYNCS,   /* passive: ... only an fsync is missing */
};

/* A replica after a damaged log. It repairs itself like one that lost its disk, and counts the replicas that share its
 * fate. All zero at other times. */
struct damage {
    node_set forgot;    /* bit per other node that has said that it has forgotten its votes */
    node_set blank;     /* passive: ... that it has no history */
    node_set discarded; /* fencing, also at a sound node: bit per connected node with `discarded` in its SESSIONS */
    uint8_t stage;      /* enum damage_stage */
    uint8_t reported;   /* a loss, since the boot */
    uint8_t reserved[6];
};

static inline void damage_report_loss(struct step *step, uint16_t queue, struct damage *damage)
{
    if (!damage->reported)
        step_report(step, (enum observation_kind)OBSERVE_LOSS, queue);
    damage->reported = 1;
}

static inline void damage_report_repair(struct step *step, uint16_t queue, struct damage *damage)
{
    step_report(step, (enum observation_kind)OBSERVE_REPAIRED, queue);
    *damage = (struct damage){.discarded = damage->discarded};
}

/* Without an fsync before its acknowledgement, a replica can lose operations that it had. They are among those whose
 * records this node has not trimmed yet, so this is an upper bound of their number. */
static inline uint64_t operations_at_risk(const struct log *log)
{
    bool at_risk = log->trim_wait == TRIM_AFTER_WRITE_BACK && !fsync_before_confirm(log->policy);
    return at_risk ? (log->end - log->start) / RECORD_SETTLE_BYTES : 0;
}

/* Most functions correspond to those of replication.h. */
struct mode {
    uint64_t (*units)(const struct broker_config *config);
    void (*init)(struct node *node, uint16_t queue, const struct broker_config *config,
                 const struct queue_config *settings);
    enum refuse_reason (*recover)(struct node *node, const struct record *record);
    void (*recovered)(struct node *node, uint16_t queue, bool first);
    void (*discard)(struct step *step, uint16_t queue);
    struct safety (*record)(struct step *step, uint16_t queue, const struct queue_effect *effect, uint16_t sender);
    void (*peer)(struct node *node, uint16_t queue, uint16_t peer, enum peer_event event);
    void (*view)(const struct node *node, uint16_t queue, struct queue_view *view);
    /* NULL if the mode has no followers: */
    void (*repair)(struct node *node, uint16_t queue);
    bool (*receive)(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame);
    void (*review)(struct step *step, uint16_t queue);
    bool (*send)(struct step *step, uint16_t queue, uint16_t peer); /* one message. False: nothing is left */
    void (*syncing)(struct node *node, uint16_t queue);             /* WORK_SYNC: an fsync begins */
    void (*synced)(struct node *node, uint16_t queue);
    struct wait (*wait)(const struct node *node, uint16_t queue); /* WORK_SEEK, WORK_SUSPECT */
    void (*timeout)(struct node *node, uint16_t queue);
    void (*hand_over)(struct node *node, uint16_t queue);
    void (*checkpoint)(struct step *step, uint16_t queue); /* the next records that move its pin */
    void (*end)(struct node *node, uint16_t queue);        /* frees its objects */
    void (*move)(struct mover *mover, struct node *node, uint16_t queue, uint64_t by);
    void (*verify)(const struct node *node, uint16_t queue);
};

enum { MODE_SINGLE = 1, MODE_PASSIVE, MODE_QUORUM };
extern const struct mode single_mode, passive_mode, quorum_mode;
uint64_t passive_extension_units(const struct queue_config *settings); /* in addition to the units of its mode */

/* The only function that changes these members. A queue whose node stops leading loses its consumers. */
void leadership_set(struct node *node, uint16_t queue, enum lead_stage stage, uint16_t leader, uint64_t term);

/* Writes the record of an effect, if its message needs one, as operation `index` (0: none). */
void effect_log(struct step *step, const struct queue_effect *effect, uint64_t index);
/* `operation`: see OBSERVE_APPENDED. */
void effect_observe(struct step *step, const struct queue_effect *effect, uint64_t operation);

/* Adds an output to a connected node, and returns its frame for an encoder of messages.h. */
static inline struct frame *frame_for_peer(struct step *step, uint16_t peer)
{
    struct broker_output *output = step_output(step, OUTPUT_SEND);
    output->connection = peer_slot(step->node, peer);
    return &output->u.frame;
}

/* There may be frames for these nodes. A small cluster visits all: a futile visit can end a step, which fingerprints
 * cover. */
static inline void peers_send(struct node *node, uint16_t queue, node_set peers)
{
    for (node_set open = node->open & (node->nodes > REPLICAS_MAX ? peers : UINT64_MAX); open != 0; open &= open - 1)
        work_add(node, WORK_SEND + nodes_first(open), queue);
}

#endif
