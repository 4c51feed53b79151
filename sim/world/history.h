/* The history of a run, as a stream: nothing is stored. A sink receives every observation and every fault when it
 * happens. The fingerprint folds the time, the action and the outputs of every step. This is the only header of
 * sim/world that the analysis may include. */
#ifndef CRASHQ_HISTORY_H
#define CRASHQ_HISTORY_H

#include "models/base/digest.h"
#include "models/contract/contract.h"
#include "models/contract/reroute.h"
#include "models/contract/transitions.h"
#include "models/oracle/oracle.h"
#include "sim/scenario/scenario.h"
#include "sim/world/action.h"

enum history_kind {
    HISTORY_OBSERVED, /* observation */
    HISTORY_BREACH,   /* verdict: the observation just streamed breaks at least one property */
    /* fault: index in scenario->faults. Dependencies are numbered behind the clients. One event for each target: an
     * actor (`actor` and `value` are equal), or the link from `actor` to `value`; a fault that is not one_way hits both
     * directions. */
    HISTORY_FAULT_BEGINS,
    HISTORY_FAULT_ENDS,
    HISTORY_FAULT_SKIPPED,   /* due again while still active, or no target was found */
    HISTORY_FAULT_TRIGGERED, /* the event happened that the fault waited for (`when`) */
    HISTORY_PHASE,           /* value: enum history_phase */
    HISTORY_GAVE_UP,         /* a failure detector: actor, a node, gives up its connection to the node `value` */
    HISTORY_CONNECTED,       /* ... has a new connection to the node `value`, and trusts it */
    HISTORY_SUSPECTED, /* ... suspects it, and keeps the connection. If that is closed later, no GAVE_UP follows */
    HISTORY_TRUSTED,   /* ... trusts it again */
    /* The guest could not publish to the queue `value` for the last `late_ns`: it was blocked, or had lost its
     * connection. `fault` is 1 if the limit of the memory of crashq blocked it */
    HISTORY_GUEST_WAITED,
    HISTORY_GUEST_LEFT, /* observation: the guest has closed the channel of this message before its answer */
    /* told: the guest has SUBSCRIBED or RECONNECTED, or is CANCELLED. After a `kill` or `stop` of it has begun: KILLED,
     * if its processes needed SIGKILL; RESTARTED, when its command starts again */
    HISTORY_GUEST_EVENT,
    HISTORY_GUEST_INPUT, /* the input at the offset `value` of the guest's inputs is performed now */
    /* A frame of the channel `actor` reaches the guest on the wire `value`. `fault` is 1 if the end of the wire does */
    HISTORY_GUEST_HEARD,
    HISTORY_CONTROLLED, /* told: an event of the active controller, which the host simulates */
    HISTORY_UNREAD,     /* observation: its message was sent to its actor, a consumer that is paused */
    HISTORY_TRANSITION, /* transition */
    HISTORY_ATTEMPT,    /* attempt: one of the worker `actor` has ended. Only with scenario.has_job_settings */
    HISTORY_CALL,       /* call: of the worker `actor`; or a fault has hit all calls */
};
/* PHASE_SAMPLE: the system has recovered. Messages come due only for another `late_ns`, and stand for the rest of the
 * load phase. */
enum history_phase { PHASE_WARM_UP, PHASE_LOAD, PHASE_DRAIN, PHASE_END, PHASE_SAMPLE };

/* Without `job-retry`, a worker can still reject a message after ATTEMPT_SUCCEEDED. */
enum attempt_outcome { ATTEMPT_SUCCEEDED, ATTEMPT_TIMED_OUT, ATTEMPT_CALL_FAILED, ATTEMPT_REJECTED };

struct attempt_report {
    enum attempt_outcome outcome;
    uint32_t number; /* from 1. Only `job-retry` counts them */
    bool is_retried; /* by `job-retry` */
    struct message message;
};

enum call_change {
    CALL_ACCEPTED,
    CALL_FOUND_FULL,
    CALL_FOUND_DOWN,
    CALL_ANSWERED,
    CALL_WASTED, /* it was served, but its worker had given up */
    CALL_WAITED_TOO_LONG,
    CALLS_KILLED,
    CALLS_PAUSE_CHANGED,
};

struct call_report {
    enum call_change change;
    uint32_t dependency;
    uint32_t running, waiting; /* its calls after the change. None runs during a pause */
};

struct history_event {
    int64_t time_ns; /* since the start of the run, which is also the start of the load phase */
    int64_t late_ns; /* OBSERVED with ATTEMPTED: delay since the message came due, because its producer was paused */
    enum history_kind kind;
    uint32_t fault;
    uint32_t actor;
    uint32_t value;
    const struct observation *observation; /* OBSERVED, BREACH */
    const struct verdict *verdict;         /* BREACH */
    union {
        const struct event *told;            /* GUEST_EVENT, CONTROLLED; sim/world/event.h */
        const struct transition *transition; /* TRANSITION */
        const struct attempt_report *attempt;
        const struct call_report *call;
    };
};

typedef void (*history_sink)(void *context, const struct history_event *event);

#define LIMITS 8 /* the rows of sim/run/limits.c */

struct history_totals { /* kept by the scheduler */
    uint64_t events; /* actions applied */
    uint64_t frames, frame_bytes, fsyncs, stored_bytes; /* heartbeats included */
    uint64_t heartbeats;
    uint64_t forced_stops;
    uint64_t busiest_disk_bytes;                /* the most of `stored_bytes` that one node wrote */
    uint64_t limited_calls, limited_dependency; /* the most calls that one rate limit rejected, and its dependency */
    int64_t held_ns[LIMITS]; /* the time for which each limit held work back, estimated from samples */
    uint64_t exercised[PROPERTY_COUNT], breaches[PROPERTY_COUNT];
    struct property_set violated; /* broken where they are promised */
    struct property_set pending;  /* obligations still open at the end of the run, too recent to judge */
    int64_t disturbed_ns; /* time at which the last fault began or ended */
    struct mark_set marks; /* rare situations that the run reached */
    struct digest fingerprint;
    int64_t simulated_ns;
    uint64_t cross_zone_bytes; /* frames and heartbeats sent from one zone to another */
};

const struct reroutes *guest_reroutes(const struct guest *guest); /* guest.c */
/* The queues of a message of a simulated producer; NULL: there is no guest, or they are always those of the file. */
static inline const struct reroute *guest_route(const struct scenario *scenario, const struct message *message)
{
    if (scenario->guest == NULL)
        return NULL;
    return reroutes_find(guest_reroutes(scenario->guest), message->producer, message->sequence);
}

/* The digest of a step's outputs in their order, and the run's fingerprint after that step. */
struct digest history_outputs(const struct broker_output *outputs, uint32_t count);
struct digest history_fold(struct digest running, int64_t time_ns, const struct action *action, struct digest outputs);

#endif
