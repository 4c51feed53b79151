/* A world of pending actions: frames on their way, armed timers, unfinished disk operations, faults that are still
 * possible. It has no clock and no event queue. world_enabled() lists the actions that can happen next, and
 * world_apply() is the only place where anything happens. A scheduler chooses the action: the timed one by due time,
 * the listed one from a file, and the exhaustive one tries all of them.
 *
 * A world is an array of parts, each one block of bytes, and a part changes only when it steps on an input (part.h). An
 * action is the first input; the outputs of each step become inputs of other parts, in order, until none is left.
 * world_apply() runs this cascade in place. The checker runs the same cascade on shared copies of the parts. */
#ifndef CRASHQ_WORLD_H
#define CRASHQ_WORLD_H

#include "sim/world/action.h"
#include "sim/world/history.h"
#include "sim/world/shape/shape.h"

struct world;

/* The world owns its memory and uses `shape` until it is freed. At first, every actor is down and no connection is
 * open, so the first actions are the BOOTs. */
struct world *world_new(const struct world_shape *shape);
void world_free(struct world *world);
const struct world_shape *world_shape(const struct world *world);

/* ---- actions that can happen ---- */

/* Lists every enabled action within the budgets, in a fixed order and with every value of its parameters: disk images,
 * and the frames that survive a reset. The list contains no actions with a cut or with picks; an action on which a node
 * steps may also be applied with a cut of 1 .. outputs - 1, if the budgets permit the crash. Returns the number of
 * actions, of which it writes at most `room`. */
size_t world_enabled(const struct world *world, struct action *ret_actions, size_t room);
/* Whether one action is enabled, apart from its picks. Fast enough to be called for every event of a run. */
bool world_is_enabled(const struct world *world, const struct action *action);

/* ---- performing an action ---- */

/* New pending actions, for schedulers that assign due times.
 *
 * When an end of a connection disappears, the frames on their way to it, its ESTABLISHED and its WRITABLE become void
 * without a notice here. So a scheduler must call world_is_enabled() before it applies them. A slot is not used again
 * before its CLOSED. */
enum pending_kind {
    PENDING_FRAME,       /* connection, end (the receiver), frame: one more frame on its way */
    PENDING_ACCEPT,      /* connection: a SYN is on its way to a node */
    PENDING_ESTABLISHED, /* connection */
    PENDING_NOTICE,      /* connection, end: arrives after the frames and the ESTABLISHED on their way to that end */
    PENDING_WRITABLE,    /* connection, end */
    PENDING_TIMER,       /* actor, timer, flags (enum output_flag), min_ns, max_ns; replaces an earlier one of the same
                            timer */
    PENDING_CANCEL,      /* actor, timer: the timer is not armed any more */
    PENDING_CONTINUE,    /* actor */
    PENDING_APPEND,      /* actor; value: bytes written, including the body of the message */
    PENDING_SYNCED,      /* actor: an fsync is in flight */
    PENDING_CLOSED,      /* connection: its slot is free again; everything pending on it is void */
    PENDING_DOWN,        /* actor: crashed; all its timers, continues and fsyncs are void */
    PENDING_SERVE,       /* actor: a restarted node, which serves when it has booted */
    /* connection: a node has written a frame for a client that has closed it. Only in runs with `cluster.tcp: linux` */
    PENDING_STRAY = PENDING_SERVE + 2,
    /* connection, end: so many `frames` for that end, with `value` bytes, were dropped before they left their sender */
    PENDING_UNSENT = PENDING_SERVE + 4,
};
/* actor: a node; connection: its slot of a real connection; frame: it sends this; NULL: it closes the connection */
enum { PENDING_GUEST = PENDING_SERVE + 1 };
/* Like PENDING_FRAME, for a delivery to an end that is gone. Only in runs with `lost-prefetch: pending` */
enum { PENDING_UNDELIVERED = PENDING_SERVE + 3 };
struct pending {
    uint8_t kind, end, flags, reserved;
    uint16_t actor, timer;
    uint32_t connection, frames;
    uint64_t value;
    int64_t min_ns, max_ns;
    const struct frame *frame; /* FRAME: valid until the next action */
};

struct world_effects {
    const struct pending *pending;
    uint32_t pending_count;
    const struct observation *observations; /* in order, already judged */
    const struct verdict *verdicts;         /* one for each observation */
    uint32_t observation_count;
    uint32_t outputs;     /* number of outputs of the acting step, so its cut may be 1..outputs-1 */
    struct digest digest; /* of all outputs, in order */
};

/* Applies an action, which must be enabled. `tape` makes the choices inside the step: it draws in a run and reads a
 * list in a replay (NULL: the list is action->picks). *ret_action (may be NULL) receives the action with the choices
 * made. *ret_effects is valid until the next action. Returns false when a limit was reached: a block or a connection is
 * full. Only world_bound_text() and world_restore() may follow; a check reports "truncated", and a run fails. */
bool world_apply(struct world *world, const struct action *action, int64_t now_ns, struct tape *tape,
                 struct action *ret_action, const struct world_effects **ret_effects);

/* Permits ACTION_GUEST, which then performs the present content of `step` (part.h). It is borrowed. */
struct guest_step;
void world_offer(struct world *world, const struct guest_step *step);
const struct guest_step *world_guest_step(const struct world *world);

/* From now on, the nodes and the oracle read these clocks, one for each node. They are borrowed, and are no part of the
 * state. */
struct node_clock;
void world_use_clocks(struct world *world, const struct node_clock *clocks);
/* The payload of the next ACTION_SESSIONS. It is borrowed. */
void world_use_verdicts(struct world *world, const struct session_verdicts *verdicts);
/* The same for a watcher of the steps (part.h). */
struct step_watcher;
void world_use_watcher(struct world *world, struct step_watcher *watcher);

/* Writes the limit that made world_apply() fail, and a remedy for the user. */
#define WORLD_BOUND_TEXT 240
void world_bound_text(const struct world *world, char ret_text[WORLD_BOUND_TEXT]);

/* Judges observations that only a scheduler can make: about failure detectors and about time. */
void world_judge(struct world *world, const struct observation *seen, uint32_t count,
                 const struct world_effects **ret_effects);
/* Judges a state in which only faults and time-outs can still happen. */
void world_judge_quiet(struct world *world, const struct world_effects **ret_effects);

/* Adds a pending time-out of a node to the OBSERVE_QUIET of such a state. */
static inline void quiet_note_timeout(struct observation *quiet, const struct world_shape *shape, uint32_t node,
                                      uint32_t timer)
{
    quiet->value = 1;
    if (shape_timeout_prevents_rest(shape, node, timer))
        quiet->tag = QUIET_BEFORE_TIMEOUT;
}

/* ---- states ---- */

/* A copy of the used bytes of all parts. The caller owns it. */
struct world_snapshot;
struct world_snapshot *world_snapshot(const struct world *world);
void world_restore(struct world *world, const struct world_snapshot *snapshot);
void world_snapshot_free(struct world_snapshot *snapshot);

/* The fingerprint of the canonical form of this state. States that differ only in the layout of their blocks or in the
 * start of their counters have equal fingerprints. The checker computes the same number from its own copies. */
struct digest world_fingerprint(const struct world *world);

/* The used bytes of a part, for tests and the checker. */
const void *world_part(const struct world *world, uint32_t part, uint64_t *ret_bytes);

/* Size on the wire, approximately that of AMQP: 8 bytes of framing and a method; with a message also its header (14
 * bytes and properties) and its body. */
static inline uint64_t network_frame_bytes(const struct frame *frame)
{
    if (frame->kind == FRAME_FILL)
        return 21 + (uint64_t)frame->count;
    return 21 + (frame_has_message(frame) ? 44 + (uint64_t)frame->message.size_bytes : 0);
}

/* ---- questions about the state, for schedulers ---- */
bool world_actor_up(const struct world *world, uint32_t actor);
/* Whether one of these timers is armed (a bit for each), or the actor has asked to continue. */
bool world_actor_wakes(const struct world *world, uint32_t actor, unsigned timers);
bool world_end_is_open(const struct world *world, uint32_t connection, unsigned end);
/* Whether the connection is gone, and this end has not noticed it yet. */
bool world_end_is_disconnected(const struct world *world, uint32_t connection, unsigned end);
bool world_window_is_full(const struct world *world, uint32_t connection, unsigned end); /* that end waits for it */
uint32_t world_frames_under_way(const struct world *world, uint32_t connection, unsigned end);
/* The next frame that arrives at this end; NULL: none is on its way. Valid until the next action. */
const struct frame *world_next_frame(const struct world *world, uint32_t connection, unsigned end);
bool world_connection_open(const struct world *world, uint32_t connection); /* at least one end is open or opening */
uint64_t world_log_bytes(const struct world *world, uint32_t node); /* size of its log on disk */
struct observation world_log(const struct world *world, uint32_t node); /* ... for the oracle; the node is up */
uint32_t world_unsynced_records(const struct world *world, uint32_t node);
uint32_t world_sound_records(const struct world *world, uint32_t node); /* synced ones that can be damaged */
struct queue_view world_queue(const struct world *world, uint32_t node, uint16_t queue); /* all 0: the node is down */
struct node_usage world_usage(const struct world *world, uint32_t node); /* it is up, and its model has `usage` */
uint64_t world_program_state(const struct world *world, uint32_t node); /* with a program of --model; 0: it is down */
unsigned world_queue_limits(const struct world *world, uint32_t node, uint16_t queue); /* enum queue_limit */
const struct client *world_client(const struct world *world, uint32_t actor); /* it is up */
bool world_client_stays(const struct world *world, uint32_t actor); /* see member_stays(), producer_flushes() */
/* The node that serves a queue: up, with role PRIMARY or ALONE, in the highest epoch; among several the one with the
 * lowest number. UINT32_MAX: none. */
uint32_t world_primary(const struct world *world, uint16_t queue);

/* Whether a node suspects a peer to which it is still connected. Such a world is not quiet. */
bool world_has_suspicion(const struct world *world);

/* Steps then have no verdicts, and their digests are incomplete. */
void world_skip_oracle(struct world *world, bool skips);

#endif
