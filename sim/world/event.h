/* The events of a world in the words of its users: published, confirmed, killed, elected. This is the only list.
 * `crashq trace`, counterexamples and replays tell these events (analysis/story/story.c), and the key `when` of a fault
 * waits for one of them (sim/run/triggers.c).
 *
 * An event follows from an action, from an observation or from something that an action made pending. The three
 * functions below derive it. Only its text needs more, such as the messages that one confirm covers, and a story adds
 * that. */
#ifndef CRASHQ_EVENT_H
#define CRASHQ_EVENT_H

#include "models/contract/contract.h"
#include "sim/scenario/event_row.h"
#include "sim/scenario/logs.h"

enum event_kind {
    /* messages */
    EVENT_PUBLISHED,
    EVENT_APPENDED,
    EVENT_REPLICATED,
    EVENT_WRITTEN,
    EVENT_CONFIRMED,
    EVENT_REJECTED,
    EVENT_RETURNED,
    EVENT_ANSWERED,
    EVENT_ABANDONED,
    EVENT_DELIVERED,
    EVENT_PROCESSED,
    EVENT_ACKNOWLEDGED,
    EVENT_REMOVED,
    EVENT_REQUEUED,
    EVENT_RECOVERED,
    EVENT_DISCARDED,
    EVENT_LOST,
    /* nodes, clients and connections */
    EVENT_FSYNC_STARTED,
    EVENT_KILLED,
    EVENT_LOST_POWER,
    EVENT_RESTARTED,
    EVENT_CONNECTED,
    EVENT_DISCONNECTED,
    EVENT_SUSPECTED,
    EVENT_TRUSTED,
    /* replicated queues */
    EVENT_CANDIDATE,
    EVENT_ELECTED,
    EVENT_FOLLOWS,
    EVENT_CATCH_UP_STARTED,
    EVENT_LEADERLESS,
    EVENT_IN_SYNC,
    /* faults and properties */
    EVENT_FAULT_BEGAN,
    EVENT_FAULT_ENDED,
    EVENT_BROKEN,
    /* rules of queues, and alarms */
    EVENT_EXPIRED,
    EVENT_DROPPED,
    EVENT_REFUSED,
    EVENT_DEAD_LETTERED,
    EVENT_DEAD_END,
    EVENT_TIMED_OUT,
    EVENT_ACTIVATED,
    EVENT_CANCELLED,
    EVENT_FALL_BACK,
    EVENT_CAUGHT_UP,
    EVENT_ALARM,
    EVENT_ALARM_CLEARED,
    /* Kafka's producers and in-sync sets */
    EVENT_RETRIED,
    EVENT_DEDUPLICATED,
    EVENT_LAGGING,
    EVENT_DOUBTED,
    EVENT_COMPLETE,
    EVENT_CONTROLS, /* these four only as HISTORY_CONTROLLED */
    EVENT_FENCED,
    EVENT_ADMITTED,
    EVENT_BOOT_WAITS,
    EVENT_SOCKET_FULL,
    /* partitions and consumer groups */
    EVENT_TRIMMED,
    EVENT_EXPELLED,
    EVENT_REBALANCED,
    EVENT_ASSIGNED,
    EVENT_OFFSET_RESET,
    EVENT_REVOKED,
    EVENT_COMMITTED,
    EVENT_POLL_TIMEOUT,
    EVENT_SESSION_TIMEOUT,
    /* damaged logs */
    EVENT_CORRUPTED,
    EVENT_DAMAGE_FOUND,
    EVENT_LOSS_REPORTED,
    EVENT_REPAIRED,
    /* the waits of clients; told only after story_tell_waits() */
    EVENT_DUE,
    EVENT_DECLINED,
    EVENT_UNSUBSCRIBED,
    EVENT_PROTOCOL, /* analysis/story/protocol.c */
    /* only of a guest (HISTORY_GUEST_EVENT) */
    EVENT_SUBSCRIBED,
    EVENT_RECONNECTED,
    /* pipelines and deduplication stores */
    EVENT_PRODUCED,
    EVENT_SKIPPED,
    EVENT_DEFERRED,
    /* attempts at jobs; only the story of a run has them */
    EVENT_CALLED,
    EVENT_ATTEMPT_FAILED,
    EVENT_RETRY_WAITS,
    EVENT_RETRY_DUE,
    /* two sites */
    EVENT_PROMOTED,
    EVENT_SWITCHOVER,
    EVENT_FAILOVER_DUE, /* these two only as HISTORY_CONTROLLED */
    EVENT_MOVED,
    EVENT_KINDS,
};

extern const struct event_row event_rows[EVENT_KINDS];

#define EVENT_NO_QUEUE UINT16_MAX

/* With fencing, and in a log: why a replica could be elected. */
enum leader_claim { CLAIM_IN_SYNC, CLAIM_ELIGIBLE, CLAIM_UNCLEAN, CLAIM_PROMOTED };

struct event {
    int64_t time_ns; /* set by the story */
    enum event_kind kind;
    uint32_t actor;         /* UINT32_MAX: none */
    uint32_t peer;          /* UINT32_MAX: none */
    struct message message; /* sequence 0: none */
    uint16_t queue;         /* EVENT_NO_QUEUE: none */
    uint32_t fault;         /* set by the story: index in scenario->faults; UINT32_MAX: none */
    /* Term, bits of nodes, or property; PUBLISHED, DELIVERED: 1: again; APPENDED: 1: in memory only; ACKNOWLEDGED: 1: a
     * rejection; REMOVED, EXPIRED, DROPPED, DEAD_LETTERED: 1 + enum removal, or 0, with REMOVED_STAYS; DEAD_END: enum
     * dead_end; ALARM: enum alarm; KILLED, LOST_POWER: enum crash_flag; CORRUPTED: enum damage_kind;
     * LOST: LOST_DEAD_LETTER, LOST_SKIPPED, LOST_ERASED, LOST_UNPROCESSED, LOST_MEMORY, LOST_REMOVED,
     * LOST_NEVER_STORED, or 0;
     * SUSPECTED: 1: the connection stays open; CALLED: the calls in line; ATTEMPT_FAILED: the number of the attempt;
     * RETRY_WAITS: the wait in ms */
    uint64_t value;
    node_set holders; /* LOST: the nodes that had the message, if they are known */
    uint32_t lost; /* LOST: number of messages; `message` is the first */
    bool earlier;  /* it happened before the beginning of the trace, and still has an effect */
    uint8_t claim; /* ELECTED: enum leader_claim */
    struct {
        uint64_t term, position, before;
    } details;       /* PROTOCOL. An event that ends a long attempt to connect has its nanoseconds in `before` */
    uint8_t outcome; /* ATTEMPT_FAILED: enum attempt_outcome */
    bool is_retried; /* ... by `job-retry` */
};
#define LOST_MEMORY (UINT64_C(1) << 32)  /* each of them had it only in memory */
#define LOST_REMOVED (UINT64_C(1) << 33) /* they had removed it before a consumer received it */
#define LOST_NEVER_STORED (UINT64_C(1) << 34)
#define LOST_DEAD_LETTER (UINT64_C(1) << 35) /* told at the end of the run */
#define LOST_SKIPPED (UINT64_C(1) << 36)     /* by a group, although its log had it */
#define LOST_ERASED (UINT64_C(1) << 37)      /* this and the next: see commands/study/trace/record_fate.h */
#define LOST_UNPROCESSED (UINT64_C(1) << 38)
#define LOST_FORGOTTEN (UINT64_C(1) << 42) /* it does not count as lost: see analysis/measures/messages/forgotten.h */
#define REMOVED_STAYS (UINT64_C(1) << 8)     /* until its dead letter is confirmed */

/* Whether the node no longer has the message in that queue. */
static inline bool event_removes(const struct event *event)
{
    return (event->kind == EVENT_REMOVED || event->kind == EVENT_EXPIRED || event->kind == EVENT_DROPPED) &&
           (event->value & REMOVED_STAYS) == 0;
}

struct action;
struct pending;
struct world;
struct world_shape;

/* An event without queue, peer, message and fault. */
static inline struct event event_new(enum event_kind kind, uint32_t actor)
{
    return (struct event){
        .kind = kind, .actor = actor, .peer = UINT32_MAX, .queue = EVENT_NO_QUEUE, .fault = UINT32_MAX};
}

/* Whether this action is an event, which *ret receives. */
bool event_of_action(const struct world_shape *shape, const struct action *action, struct event *ret);

/* Whether something that became pending is an event. CONFIRMED and REJECTED have no message here: one frame can answer
 * several publishes. */
bool event_of_pending(const struct world *world, const struct pending *pending, struct event *ret);

/* The last known role of a node in a queue. An observation of a role is an event only if something changed. */
struct role_seen {
    uint8_t role; /* enum broker_role */
    uint8_t alarms; /* of the node; only in the first queue */
    node_set in_sync;
    bool damaged; /* it has found damage, and not repaired the queue yet */
    uint8_t claim; /* enum leader_claim, of its last candidacy */
};
static inline uint32_t role_index(const struct scenario *scenario, uint32_t node, uint32_t queue)
{
    return queue * scenario->node_count + node;
}

/* The event that such an observation is, before the details below. EVENT_KINDS: none. */
enum event_kind event_kind_of_observation(const struct observation *seen);

/* The events of an observation. `roles` is updated; see role_index(). Returns their number. */
#define EVENTS_OF_OBSERVATION 2
uint32_t events_of_observation(const struct world *world, struct role_seen *roles, const struct observation *seen,
                               struct event ret[EVENTS_OF_OBSERVATION]);

#endif
