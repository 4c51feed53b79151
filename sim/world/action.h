/* Everything that can happen in a world is an action with a stable name. A history, a counterexample and a reproducer
 * are lists of actions. */
#ifndef CRASHQ_ACTION_H
#define CRASHQ_ACTION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "models/base/limits.h"

/* action_kinds.c has a row for each kind. New kinds come last, because fingerprints of runs contain these numbers. */
enum action_kind {
    ACTION_NONE,
    ACTION_BOOT,        /* actor: a client or node starts for the first time */
    ACTION_DELIVER,     /* connection, end: the oldest frame on its way to that end arrives */
    ACTION_ACCEPT,      /* connection: the accepting node receives the request to open it */
    ACTION_REFUSE,      /* connection: the accepting node is down or has not registered, and the attempt fails */
    ACTION_ESTABLISHED, /* connection: the opener receives the answer: it is open */
    ACTION_NOTICE,      /* connection, end: the notice that the connection is gone arrives, after the last frame */
    ACTION_WRITABLE,    /* connection, end: a full window has drained */
    ACTION_TIMER,       /* actor, argument: timer; value: size of the arriving message */
    ACTION_CONTINUE,    /* actor */
    ACTION_SYNCED,      /* node: the fsync in flight completes */
    ACTION_BREAK,       /* connection: reset; keep[e]: number of frames on their way to end e that still arrive */
    ACTION_CRASH,       /* actor; of a node: the disk image (below); argument: enum action_in_flight */
    ACTION_RESTART,     /* actor */
    /* connection, end: its failure detector closes the connection after too long a silence. In a check only between
     * nodes */
    ACTION_GIVE_UP,
    /* connection, end: its failure detector sends a heartbeat if the connection was idle. This action and the next two
     * exist only in a check with a budget of `ticks`; in a run the scheduler carries heartbeats. */
    ACTION_BEAT,
    ACTION_HEARTBEAT, /* connection, end: a heartbeat arrives */
    /* connection, end: its failure detector checks whether anything arrived, and may give up */
    ACTION_LOOK,
    ACTION_SERVE,     /* node: its restarted process has booted (cluster.boot-time) */
    ACTION_HAND_OVER, /* it will stop: a node hands over its queues, a member leaves, and a producer flushes */
    /* connection, end: further actions of the failure detectors between nodes (suspicion.h) */
    ACTION_SUSPECT,
    ACTION_TRUST,
    ACTION_HANG_UP,
    ACTION_GUEST, /* actor: a step that the real program of `crashq serve` causes, see world_offer() */
    ACTION_ALARM, /* node; argument: bits of enum alarm that a fault raises from now on. Never in a check */
    /* node; argument: enum damage_kind; kept: synced records behind the one that it hits; value: the bit in it.
     * In a check only while the node is down, because a node reads its log only when it starts */
    ACTION_CORRUPT,
    ACTION_DISK_ERROR, /* node: a write or an fsync fails. kept, torn: the disk, if the node stops */
    ACTION_SESSIONS,   /* node; see world_use_verdicts(). Only if shape.keeps_sessions */
    ACTION_BLOCK,      /* connection, end: the socket of a producer is full, see shape_fills_socket() */
    /* Only in a check: */
    ACTION_STALL,  /* connection, end: the consumer at the other end takes no further messages (coverage_goals.h) */
    ACTION_RESUME, /* connection, end: it takes them again */
    ACTION_REPEAT, /* the last `argument` actions repeat for ever. It ends a counterexample, and no part offers it */
    /* Never in a check, where a crash decides this at once: */
    ACTION_DROP, /* connection: one end is gone, and its last frames are lost; keep: as in BREAK */
    ACTION_PROMOTE, /* node, also in a check; argument: enum promote_command; value: a forced promotion, or 0 */
    ACTION_KINDS,
};

enum action_in_flight { ACTION_IN_FLIGHT_DELIVERED, ACTION_IN_FLIGHT_LOST };

/* The disk after a crash. A process crash keeps every byte that was written. A power loss keeps the synced part and
 * `kept` whole records after it; `torn` describes the record that follows them. */
enum torn_kind {
    TORN_NOTHING, /* the record is missing: the log ends with a whole record */
    TORN_SHORT,   /* the first half of the record */
    TORN_ZEROED,  /* the full length, but the second half is zero: the length reached the disk, the data did not */
    TORN_WIPED,   /* the disk is lost, with or without power, and replaced by an empty one. Never in a check */
};

enum damage_kind {
    DAMAGE_BIT,   /* one bit is flipped */
    DAMAGE_BLOCK, /* a block of the disk is zero, from the record on */
    DAMAGE_END,   /* the record and all later ones are gone */
};

/* Unused fields are 0, so equal actions are equal bytes. */
struct action {
    uint8_t kind;        /* enum action_kind */
    uint8_t end;         /* 0: the opener's, 1: the acceptor's */
    uint8_t power;       /* CRASH */
    uint8_t torn;        /* CRASH: enum torn_kind */
    uint16_t actor;
    /* 0: the step runs to its end. Otherwise the acting node crashes after the first `cut` outputs of the step: only
     * its process, or its machine with `power` and the disk image below. */
    uint16_t cut;
    uint32_t connection; /* its number in the world */
    uint32_t argument;
    uint64_t value;
    uint32_t keep[2];    /* BREAK, DROP */
    uint32_t kept;       /* CRASH or cut with power: whole records after the synced part that survive */
    uint32_t pick_count;
    uint16_t picks[PICKS_MAX]; /* choices made inside the step */
    /* TIMER of a timeout, only in a check: it expires while other actions are pending, which `check.timeouts` limits.
     * Otherwise the checker lets it expire only when nothing else is pending. */
    uint8_t early;
    uint8_t reserved[7];
};
_Static_assert(sizeof(struct action) == 64, "no padding in stored structs");

struct world_shape;
#define ACTION_TEXT_MAX 192
/* Writes the action's name, such as "deliver web.1 -> n1" or "crash n1 power kept 2 torn short"; NUL-terminated. */
void action_text(const struct world_shape *shape, const struct action *action, char ret_text[ACTION_TEXT_MAX]);
/* Parses a name. Returns false when the text is not one; *ret_at is then the offset of the first byte that does not
 * fit. */
bool action_parse(const struct world_shape *shape, const char *text, struct action *ret_action, size_t *ret_at);

#endif
