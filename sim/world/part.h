/* Parts: all state of a world is stored in parts, and part_step() is the only way to change one. Only the world and the
 * checker include this header.
 *
 * part_step() is a pure function. It takes the block of a part and one input, changes the block in place and returns a
 * list of effects: inputs to other parts, and notes for the scheduler. So the checker can remember the result for each
 * pair of block contents and input.
 *
 * An action starts a cascade of steps, which is the same in a world and in the checker. It begins with the inputs of
 * the action (action_inputs). After each step, the inputs among its effects are processed in their order, each with all
 * its own effects before the next one: depth first. So the first output of a node has reached its disk, connection or
 * monitor, with all consequences, before the second output takes effect. A crash after k outputs is the same cascade
 * with a shorter list (part_context.cut, which applies to the first step of action_actor()). Frames that arrive,
 * notices and completed fsyncs are actions of their own and never happen within the cascade of their cause.
 *
 * An actor never steps while its own outputs are being processed. The only input that outputs cause directly is
 * BLOCKED, so it waits for the end of the list: after its last output, an actor sends PUSHED to every connection that
 * it sent frames on, and a connection whose window is exceeded answers with BLOCKED. A step with a cut sends no PUSHED,
 * because its actor crashes.
 *
 * A step that reaches a limit sets `truncated`; its block and effects are then void. */
#ifndef CRASHQ_PART_H
#define CRASHQ_PART_H

#include "sim/world/world.h"

enum part_input_kind {
    PART_NONE,
    /* to an actor */
    PART_ACTOR_START, /* initialises the block and boots the core, with a view of the disk; also after a crash */
    PART_ACTOR_FRAME,
    PART_ACTOR_OPENED,
    PART_ACTOR_LOST,
    PART_ACTOR_BLOCKED,
    PART_ACTOR_WRITABLE,
    PART_ACTOR_TIMER,
    PART_ACTOR_SYNCED,
    PART_ACTOR_CONTINUE,
    PART_ACTOR_HAND_OVER,
    PART_ACTOR_SUSPECTED,
    PART_ACTOR_TRUSTED,
    PART_ACTOR_DECLARE,     /* see struct guest_step */
    PART_ACTOR_DEAD_LETTER, /* u.frame */
    PART_ACTOR_ALARM,       /* value: bits of enum alarm */
    PART_ACTOR_SESSIONS,    /* see part_context.verdicts */
    PART_ACTOR_PROMOTE,     /* flags, value: as in INPUT_PROMOTE */
    /* clears the block and its timers; effects: the disk crashes (the monitor is told instead if this is a client), and
     * the actor's ends of all connections die */
    PART_ACTOR_CRASH,
    PART_ACTOR_DISK_ERROR, /* the core decides whether it crashes */
    PART_ACTOR_CORRUPT,    /* passed on to the disk */
    PART_ACTOR_WAKE,       /* arms `timer` without a step of the core: see OUTPUT_WAKE */
    /* to a disk */
    PART_DISK_APPEND,
    PART_DISK_FSYNC,
    PART_DISK_TRUNCATE,
    PART_DISK_TRIM,
    PART_DISK_COMPLETE,
    PART_DISK_CRASH,
    PART_DISK_CORRUPT,
    /* to a connection */
    PART_CONNECTION_OPEN,
    PART_CONNECTION_ACCEPT,
    PART_CONNECTION_REFUSE,
    PART_CONNECTION_ESTABLISHED,
    PART_CONNECTION_PUSH,
    PART_CONNECTION_PUSHED,
    PART_CONNECTION_POP,
    PART_CONNECTION_CLOSE,
    PART_CONNECTION_NOTICE,
    PART_CONNECTION_BLOCK,
    PART_CONNECTION_WRITABLE,
    PART_CONNECTION_BREAK,
    PART_CONNECTION_END_DIES,
    PART_CONNECTION_GIVE_UP,
    PART_CONNECTION_BEAT,
    PART_CONNECTION_HEARTBEAT,
    PART_CONNECTION_LOOK,
    /* to a connection between nodes (suspicion.c); after all other inputs of connections */
    PART_SUSPICION_BEGIN,
    PART_SUSPICION_END,
    PART_SUSPICION_HANG_UP,
    /* to the monitor, to the budgets */
    PART_MONITOR_OBSERVE,
    PART_BUDGET_SPEND, /* never in a SHAPE_RUN, which has no budgets */
};

/* 96 bytes without padding, because the checker hashes them. Unused fields are 0. The meaning of the fields:
 *
 *   START              flags: 1: a restart (reported to the monitor), 0: the first boot. A node that needs time to
 *                      boot gets a second one when it serves
 *   FRAME, POP, PUSH   u.frame (not POP)
 *   OPENED, LOST       flags: enum input_flag; OPENED by a node: value: its number
 *   SUSPECTED, TRUSTED value: the number of the peer
 *   ACTOR_TIMER        timer; value: size of the arriving message
 *   ACTOR_SYNCED       value: position
 *   ACTOR_CRASH        flags: power; torn; value: whole records kept; argument: enum action_in_flight
 *                      end: 1: the node has exited
 *   DISK_CRASH         flags, torn, value, end as above
 *   DISK_ERROR         torn, value as above
 *   *_CORRUPT          argument: enum damage_kind; keep[0]: records behind it; value: bit. DISK: flags: the node runs
 *   APPEND             u.record
 *   TRUNCATE, TRIM     value: position; TRUNCATE: flags: the log is discarded
 *   CONNECTION_*       end: the end that acts (PUSH, PUSHED, CLOSE, END_DIES, GIVE_UP, BEAT, LOOK) or receives (POP,
 *                      NOTICE, WRITABLE, HEARTBEAT)
 *   SUSPICION_*        end: the end that acts
 *   BREAK              keep
 *   END_DIES           argument: enum action_in_flight
 *   OBSERVE            u.observation
 *   SPEND              argument: bits of enum budget_item */
struct part_input {
    uint32_t part;
    uint8_t kind;  /* enum part_input_kind */
    uint8_t end;
    uint8_t flags;
    uint8_t torn;
    uint16_t connection; /* an actor's own slot */
    uint16_t timer;
    uint32_t argument;
    uint64_t value;
    uint32_t keep[2];
    union {
        struct frame frame;
        struct record record;
        struct observation observation;
    } u;
};
_Static_assert(sizeof(struct part_input) == 96, "no padding in stored structs");

/* The effects of one step, in order. The caller provides the arrays (part_effects_new), whose size follows from the
 * shape. */
struct part_effects {
    struct part_input *inputs; /* to other parts or the part itself, to be processed depth first in this order */
    struct pending *pendings;  /* notes for a scheduler; `frame` points into `inputs` */
    uint32_t input_count, pending_count;
    uint32_t input_room, pending_room;
    uint32_t outputs; /* actors: number of outputs of the step, before any cut */
    uint32_t truncated; /* enum part_bound: the limit that was reached; 0: none */
    struct verdict verdict; /* the monitor's */
    struct digest digest;   /* actor parts: of the outputs performed */
};
/* Only the checker reports BOUND_ELECTIONS (sim/check/election_bound.h). */
enum part_bound { BOUND_NONE, BOUND_BLOCK, BOUND_CONNECTION, BOUND_DISK, BOUND_MONITOR, BOUND_ELECTIONS };
struct part_effects *part_effects_new(const struct world_shape *shape);
void part_effects_free(struct part_effects *effects);

/* Bytes to reserve for a part's block. A block that is all zero is a part in its first state. */
uint64_t part_block_bytes(const struct world_shape *shape, uint32_t part);
/* Bytes in use: [0, used) is the whole state, and the rest is zero. */
uint64_t part_used_bytes(const struct world_shape *shape, uint32_t part, const void *block);

/* The content of an ACTION_GUEST: one input of a node, or observations of the guest. */
#define GUEST_STEP_INPUTS 16
struct guest_step {
    struct part_input input[GUEST_STEP_INPUTS];
    uint32_t count;
    const struct declaration *declaration; /* PART_ACTOR_DECLARE */
    const struct address *address;         /* an input with the flag INPUT_ADDRESSED */
};

/* It sees each step of a node or client, before the host performs the outputs. */
struct step_watcher {
    void (*stepped)(struct step_watcher *watcher, uint32_t actor, const void *core, const struct broker_input *in,
                    const struct broker_output *outputs, uint32_t count);
};

struct part_context {
    const struct world_shape *shape;
    const struct disk_view *disk; /* the acting node's disk, for START and CONTINUE; NULL: none */
    struct tape *tape;            /* actors */
    int64_t now_ns;
    const struct node_clock *clocks; /* by node; NULL: all show now_ns */
    struct step_watcher *watcher;    /* NULL: none */
    uint32_t cut; /* actors: 0: all outputs are performed; otherwise only the first `cut` */
    const struct guest_step *guest_step; /* of ACTION_GUEST */
    const struct session_verdicts *verdicts; /* of ACTION_SESSIONS */
};
/* Replaces the true time in an input by the readings of the actor's clocks. The context has clocks. */
void actor_read_clocks(const struct part_context *context, uint32_t actor, struct broker_input *input);
/* Steps the part in->part, whose block is `block`. Changes nothing but `block`, ret_effects and the tape. */
void part_step(const struct part_context *context, void *block, const struct part_input *in,
               struct part_effects *ret_effects);

/* Whether a step on this input reads the actor's disk, so that its result depends on the disk too. */
bool part_reads_disk(const struct world_shape *shape, const void *block, const struct part_input *in);
/* The view of a disk part. */
void part_disk_view(const void *disk_block, struct disk_view *ret_view);

/* The first inputs of an action, in order. They depend only on the shape and the action. For an action with a cut, the
 * caller continues with action_crash_of_cut() when their cascade is over. Returns the number of inputs, which always
 * fit into a struct part_effects. */
uint32_t action_inputs(const struct world_shape *shape, const struct action *action, struct part_input *ret_inputs);
/* The crash that follows an action with a cut. Frames in flight are delivered. If the disk has fewer records than
 * `kept`, or no record to tear, the surplus is ignored. */
struct action action_crash_of_cut(const struct world_shape *shape, const struct action *action);
/* The actor that steps on this action; `cut` counts the outputs of that step. UINT32_MAX for BREAK and CRASH. */
uint32_t action_actor(const struct world_shape *shape, const struct action *action);

/* The actions that the state of this part permits, in a fixed order, with every value of their parameters. An opening
 * connection offers both ACCEPT and REFUSE, and a disk offers CRASH; action_allowed() then checks the rest of the
 * world. Returns the number of actions, of which it writes at most `room`. */
uint32_t part_offers(const struct world_shape *shape, uint32_t part, const void *block, struct action *ret_actions,
                     uint32_t room);
/* The number of bytes at the beginning of the block on which its offers and all facts about them depend. */
uint64_t part_offering_bytes(const struct world_shape *shape, uint32_t part);
/* Whether an offered action may happen, given the block of the budgets. `node_up`: whether action_node() is up. */
bool action_allowed(const struct world_shape *shape, const struct action *action, const void *budget_block,
                    bool node_up);
/* The same decision in pieces, which depend on the action alone or on the budgets alone: the action may happen if none
 * of its budgets is exhausted (both as bits), and if action_node() is up, or down for REFUSE. */
uint32_t action_budgets(const struct world_shape *shape, const struct action *action);
uint32_t budgets_exhausted(const struct world_shape *shape, const void *budget_block);
/* Whether the budgets allow another fault. */
bool budgets_allow_fault(const struct world_shape *shape, const void *budget_block);
/* The node that must be up (ACCEPT, CRASH, actions with a cut) or down (REFUSE); UINT32_MAX: none. */
uint32_t action_node(const struct world_shape *shape, const struct action *action);
bool part_actor_up(const void *actor_block);
/* Whether the part is a node whose protocol is a program of --model. The next two take the block of such a node. */
bool part_is_program(const struct world_shape *shape, uint32_t part);
bool program_part_leads(const void *actor_block);
uint32_t program_part_timeouts(const void *actor_block); /* see program_timeouts() */
/* The number of frames on their way to this end of a connection. */
uint32_t part_frames(const void *connection_block, unsigned end);
/* Whether this action happens by itself sooner or later. That excludes faults, restarts of nodes, time-outs and the
 * actions of failure detectors, except for TRUST. A world without such an action is quiet. */
bool action_is_progress(const struct world_shape *shape, const struct action *action, const void *actor_block);

/* The place of an action in the usual order of a check. Actions of the lowest class happen first. */
enum action_order {
    ORDER_OWN_WORK,
    ORDER_DISK,
    ORDER_MESSAGE,      /* between a client and a node */
    ORDER_PEER_MESSAGE, /* between nodes */
    ORDER_DELAY,        /* timers of nodes that only delay an fsync or a copy of messages */
    ORDER_TIMER,
    ORDER_ANY_TIME, /* restarts and the ends of suspicions: at any moment */
    ORDER_NEVER,    /* only out of order */
    ORDER_FAULT,    /* at any moment, but counted */
};
enum action_order action_order(const struct world_shape *shape, const struct action *action);

/* The lowest value of a counter in one part. `space` is the number of the counter, the same for all parts that use it.
 * */
struct part_anchor {
    uint64_t lowest;
    uint32_t space; /* below shape_space_count() */
    uint32_t reserved;
};
uint32_t shape_space_count(const struct world_shape *shape);
int part_anchors(const struct world_shape *shape, uint32_t part, const void *block,
                 struct part_anchor ret_anchors[ANCHORS_MAX]);
/* The digest of the part's canonical form, with each counter relative to the part's own anchors. `scratch`:
 * part_block_bytes() of zeroed memory, which is zeroed again on return. */
struct digest part_canonical_digest(const struct world_shape *shape, uint32_t part, const void *block, void *scratch);
/* Rewrites an actor or the monitor in a fixed order without changing counters. The result has the same future and the
 * same canonical digest, but its layout no longer depends on its past. */
void part_compact(const struct world_shape *shape, uint32_t part, void *block, void *scratch);

/* A snapshot in which all parts are rewritten so. It lacks the times of a run, which no check can use. */
struct world_snapshot *world_snapshot_compact(const struct world *world);

/* The contribution of a part to the fingerprint of its world. It depends only on the part and its contents, so it
 * can be stored with them. The fingerprint is the 128-bit sum of the digests of all parts. For each counter space
 * that several parts use, it also contains the distance of each part's lowest value from the lowest one of all. The
 * world and the checker both call world_fingerprint_of(), which is the only definition. */
struct part_fingerprint {
    struct digest digest; /* digest_at(canonical digest, part) */
    int anchor_count;
    const struct part_anchor *anchors;
};
/* `lowest` is a buffer for one number for each counter space. */
struct digest world_fingerprint_of(const struct part_fingerprint *const *parts, uint32_t count, uint64_t *lowest);
/* The second summand of the fingerprint: the distances. The first one is the sum of the digests of the parts. */
struct digest world_distances_of(const struct part_fingerprint *const *parts, uint32_t count, uint64_t *lowest);

/* The step of the monitor, whose only effect is a verdict. False: BOUND_MONITOR. */
bool monitor_observe(const struct part_context *context, struct oracle *oracle, const struct observation *seen,
                     struct verdict *ret_verdict);

#endif
