/* The state of the simulator, and the functions of its files. Private to this folder.
 *
 * Everything pending in the world has a token in the event queue. A token is checked when it fires, not when things
 * change: tokens of connections and actors carry a generation and are void if it has changed, because the connection
 * was closed or the node crashed. Tokens of frames are interchangeable: each one delivers the oldest frame of its
 * direction.
 *
 * A token passes up to three stations. ARRIVE: the frame has crossed the network, unless the direction is cut. SERVE:
 * it waits for the CPU of the node. APPLY: its action happens. A paused actor keeps tokens waiting before SERVE and
 * APPLY, and its work is suspended (station.c).
 *
 * Random numbers are keyed by the name of the actor, link or fault that they are for. So a new actor does not change
 * the numbers of the others. */
#ifndef CRASHQ_SIMULATOR_STATE_H
#define CRASHQ_SIMULATOR_STATE_H

#include "models/base/bits.h"
#include "models/base/digest.h"
#include "models/base/draw.h"
#include "models/base/units.h"
#include "models/contract/node_clock.h"
#include "sim/run/brokers/behaviour.h"
#include "sim/run/event_queue/event_queue.h"
#include "sim/run/network/balancer.h"
#include "sim/run/network/lossy_links.h"
#include "sim/run/simulator.h"
#include "sim/world/event.h"
#include "sim/world/parts/watch.h"

enum due_kind {
    DUE_ARRIVE = BEHAVIOUR_COUNT, /* something arrives at an end; argument: enum action_kind */
    DUE_SERVE,             /* ... and was not held up by a cut */
    DUE_APPLY,             /* argument: enum action_kind */
    DUE_WORKED,            /* actor: its current work is done */
    DUE_RETRANSMIT,        /* connection, end: TCP retransmits the packets that a cut held up */
    DUE_HEARTBEAT_SEND,    /* connection, end: that end may have to send a heartbeat; value: when this was due */
    DUE_HEARTBEAT_CHECK,   /* connection, end: its detector checks its peer */
    DUE_HEARTBEAT_ARRIVES, /* connection, end: a heartbeat arrives there; value: its number, or 0 */
    DUE_FAULT,             /* argument: the fault begins (or is due again) */
    DUE_FAULT_AGAIN,       /* argument: the fault; actor: its target, on which it has not begun completely */
    DUE_FAULT_TURN,        /* argument: the fault, which hits its next node */
    DUE_FAULT_OVER, /* argument: the fault; actor: its target; connection: the far end of a link, or the target again */
    DUE_HEALTH_CHECK, /* actor: the node that the load balancer checks */
    DUE_REVIEW,
    DUE_LOAD_ENDS,
    DUE_END,
    DUE_WIRE, /* guest_connections.h */
    DUE_SAMPLE, /* argument: the number of a sample of the limits */
    DUE_PACKETS, /* connection: a packet or a timer of its lossy link */
};

enum orphan { /* a socket that its client has closed with unsent data */
    ORPHAN_NONE,
    ORPHAN_RESUMED, /* its first segment has arrived */
    ORPHAN_RESET,   /* it has answered a packet of the node with a reset, and is gone */
};

struct lane {            /* one direction of one connection */
    int64_t last_due_ns; /* arrival of the last frame; later frames do not overtake it */
    int64_t free_ns;     /* time at which the link has sent everything that is queued */
    uint64_t identity;   /* digest of sender and receiver: keys the draws, equal for both slots of a pair */
    uint64_t numbered;   /* frames without a message so far, over both slots (stored in the first) */
    uint32_t stalled[4]; /* held up by a cut: openings, frames, notices, heartbeats */
    uint8_t retries;     /* retransmissions since the cut was noticed */
    uint8_t retransmitting;
    uint16_t cuts;           /* active faults that cut this direction */
    uint16_t degraded;       /* 1 + the fault that slows it or makes it lose packets; 0: none */
    struct watch watch;      /* traffic that the detectors at this end have not seen yet (detectors.h) */
    int64_t heard_ns;        /* when something last arrived from the peer, by the clock of this end */
    uint64_t heartbeats;     /* sent so far over both slots of the pair (kept at the first): numbers their draws */
    uint64_t openings;       /* ... and how often its end opened */
    int64_t sent_ns;         /* when the other end last sent something */
    uint32_t forgotten;      /* 1: the node at this end has lost its power, and the peer does not know */
    uint16_t woken;          /* 1: the detectors of this spare connection run (heartbeat.c); kept at end 0 */
    uint16_t ended;          /* 1: the end of the connection has arrived, and may still wait for its actor */
    uint8_t probes;          /* `tcp: linux`: 1: a tail loss probe has preceded the retransmissions */
    bool answered;           /* ... the last frame of this end has followed one from the other end promptly */
    uint8_t orphan;          /* ... enum orphan, of the other end */
    uint8_t crossing;        /* the sender's zone * ZONES_MAX + the receiver's zone; 0: it stays within a zone */
    bool sender_lost_power;  /* nothing retransmits its frames and heartbeats */
    uint16_t impairments;    /* active `delay` and `packet-loss` faults; host_slot.impaired lists them */
};

static inline bool lane_is_slowed(const struct lane *lane)
{
    return (lane->degraded | lane->impairments) != 0;
}

struct work {           /* the CPU of a node, or a consumer */
    struct due result;  /* the token to apply when the work is done */
    event_handle event; /* 0: suspended, or no work */
    int64_t until_ns;   /* end of the work, unless it is suspended */
    int64_t left_ns;    /* suspended work: remaining time */
    bool under_way;     /* true for suspended work too */
};

#define WRITEBACK_S 30 /* Linux writes changed data to disk after this time (vm.dirty_expire_centisecs) */

struct host_slot { /* the simulator's state of one actor */
    struct work work;
    int64_t disk_until_ns; /* when the disk has completed all writes and fsyncs */
    int64_t fsync_due_ns;  /* end of the last fsync */
    event_handle fsync;
    event_handle boot; /* the node serves */
    event_handle stop; /* DUE_FAULT_AGAIN of a graceful shutdown */
    int64_t stops_by_ns;               /* ... its latest end; 0: there is none */
    uint64_t stored_bytes;
    uint32_t written[WRITEBACK_S + 1]; /* records that a node wrote in each of the last seconds, by second */
    int64_t written_s;                 /* the last of these seconds */
    uint64_t identity;             /* digest of its name: keys its draws */
    uint64_t draws[DRAW_PURPOSES]; /* draws so far, for each purpose */
    uint32_t generation;           /* crashes so far */
    uint16_t pauses;               /* active faults that pause it */
    uint16_t stalls;               /* active faults that suspend the work of a consumer */
    uint16_t silent;               /* without power: peers hear nothing until it is back */
    uint16_t unnoticed;            /* killed, and only their detectors tell the other nodes */
    bool halted;                   /* a behaviour has stopped it, and will call fault_end_halt() */
    bool granted;                  /* hooks.leave_ns has let it stop */
    bool restarts;                 /* ... and then restart, because its fault is over */
    bool stopped;                  /* it ends in good order just now */
    int64_t paused_ns;             /* the begin of its last pause */
    uint32_t disk_error;           /* 1 + the active fault that fails its disk; 0: none */
    uint32_t failed_writes;        /* ... since it began */
    event_handle timer[TIMERS_MAX];
    int64_t timer_ns[TIMERS_MAX]; /* when they are due, by its monotonic clock */
    int64_t corrected_ns;         /* the gain of that clock that was taken out of its wall clock */
    struct vector waiting;   /* struct due: tokens that wait for the end of a pause, or of a task */
    struct vector cpu_queue; /* struct due: tokens that wait for the CPU of a node */
    struct vector slowing;   /* uint32_t: the active faults that change its speed, in the order of their begin */
    uint64_t cpu_taken;      /* tokens at the head of cpu_queue that were already taken */
    struct vector impaired;  /* struct fault_target: `delay` and `packet-loss` on its links to lower-numbered actors */
};

struct process { /* the arrivals of a producer */
    struct stream stream;
    int64_t next_ns;
    int64_t due_ns; /* due time of the next message, or of the last one that was attempted */
    uint64_t index; /* position in the trace */
};

struct fault_state {
    struct stream schedule; /* random numbers for its times */
    uint64_t identity;      /* digest of its name: keys its other random numbers */
    uint64_t struck;        /* occurrences so far: numbers these */
    uint64_t events;        /* `when`: events so far, until the last one that it waits for */
    uint32_t active;        /* number of its active targets */
    node_set nodes;         /* `when`: the bit of the node at which the last event of a guest happened; or 0 */
    uint64_t waiting;       /* in_turn: nodes that it will still hit */
    uint64_t awaited_entry; /* ... 1 + the entry that the replicas of `awaited_queue` must have first; 0: none yet */
    uint32_t awaited_queue; /* ... the Raft groups before this one have caught up */
    int64_t quiet_until_ns; /* chaos: end of the last occurrence, and `quiet` */
    int64_t ended_ns;       /* in a repetition: when its current occurrence ended in the earlier run; otherwise 0 */
};

/* A target of an active fault: an actor (both numbers are equal), or the direction from `actor` to `other`. */
struct fault_target {
    uint32_t fault;
    uint16_t actor, other;
    int64_t ends_ns; /* at the latest; NS_NEVER: it has no end */
};

struct watcher_layout { /* of simulator.arrivals */
    uint64_t client_bytes, node_bytes; /* of the watchers at one end of a client's connection, and between nodes */
    uint64_t offsets[DETECTORS_MAX];   /* of each detector within them */
};

#define BEHAVIOUR_STATE(name, state, kind) struct state *name;

struct simulator {
    const struct world_shape *shape;
    const struct scenario *scenario;
    struct simulator_options options;
    uint64_t keys[DRAW_PURPOSES]; /* draw_key() of the seed */
    struct world *world;
    struct event_queue queue;
    struct history_totals totals;
    int64_t now_ns;
    enum simulator_status status;
    char failure[WORLD_BOUND_TEXT];
    struct host_failure check; /* BROKEN */
    struct run_branch branch;      /* without one, it has no faults and the scenario's duration */
    event_handle load_ends, run_ends;
    int64_t arrivals_end_ns; /* of the load phase, unless recovery.c has ended the arrivals earlier */
    int64_t calm_ns; /* see simulator_calm_ns() */
    bool load_over;
    bool clocked;   /* the world reads `clocks` */
    bool half_open; /* a lane was `forgotten` */
    bool calm_links; /* see shape_hears_clients_in_time() */
    bool drifted;   /* the monotonic clock of some node may differ from the true time */
    bool disturbed;        /* a fault began or ended since the last review */
    node_set excused;      /* the nodes outside the largest group of the last review */
    uint32_t armed;        /* number of faults that exist by now; a guest injects further ones */
    uint64_t awaited;      /* bit per enum event_kind that a fault waits for */
    struct vector targets; /* struct fault_target, of every fault, in the order in which they were hit */
    struct balancer balancer;
    struct node_clock clocks[NODES_MAX];
    struct verifier *verifier; /* NULL without scenario->verifies */
    struct wires *wires; /* of scenario->guest; NULL: none */
    /* arrays in the same allocation, after this struct */
    struct host_slot *host_slots; /* by actor */
    struct lane *lanes;           /* connection * 2 + end */
    struct lossy_link *lossy_links; /* by connection; NULL: the scenario cannot lose packets */
    uint32_t *generations;        /* by connection */
    struct process *processes;    /* by client */
    struct fault_state *faults;   /* by fault */
    struct role_seen *roles;      /* by role_index(), if a fault waits for an event */
    unsigned char *arrivals;      /* the state of the failure detectors (detectors.h) */
    BEHAVIOURS(BEHAVIOUR_STATE)   /* NULL: it is not active */
    struct watcher_layout watchers;
    uint64_t range_bytes;         /* of this struct and the arrays */
    uint64_t own_bytes;           /* ... without the states of the behaviours, which come last */
    struct simulator_tables *tables; /* no state of the run */
    struct hooks hooks[BEHAVIOUR_COUNT + 1]; /* see FOR_HOOKS() */
};

/* simulator.c: applies an action now, and assigns due times to everything that it made pending */
void simulator_apply(struct simulator *sim, struct action *action);
bool simulator_try(struct simulator *sim, struct action action); /* false: it is not possible now */
void simulator_judge(struct simulator *sim, const struct observation *seen); /* made outside the world */
void simulator_record(struct simulator *sim, struct history_event *event);
bool simulator_is_whole(const struct simulator *sim); /* all actors run, and reach and trust each other */
void simulator_plan_end(struct simulator *sim); /* of the load phase and of the run */
void simulator_use_tables(struct simulator *sim, struct simulator_tables *tables);

/* snapshot.c: whether the scenario of the present branch lacks this occurrence of a fault */
bool branch_lacks(const struct simulator *sim, uint32_t fault);

/* pending.c */
void processes_init(struct simulator *sim); /* the arrivals of all producers */
void arrivals_end(struct simulator *sim, int64_t end_ns); /* no message comes due after this time */
void pending_timer_again(struct simulator *sim, uint32_t actor, uint16_t timer, int64_t after_ns); /* it is armed */
void pending_schedule(struct simulator *sim, const struct world_effects *effects);
/* The disk of a node continues at another speed: the rest of its work takes factor / per times as long. */
uint64_t pending_young_records(struct simulator *sim, uint32_t node); /* the operating system may not have written
                                                                         them to the disk yet */
void pending_disk_speed(struct simulator *sim, uint32_t node, int64_t factor, int64_t per);

/* network.c */
void network_send(struct simulator *sim, uint32_t connection, unsigned end, enum action_kind kind,
                  const struct frame *frame);
/* Sends a notice that does not wait for earlier frames: over the network, or (`local`) from the TCP stack of that
 * end. */
void network_notice_at(struct simulator *sim, uint32_t connection, unsigned end, int64_t time_ns, bool local);
int64_t network_gives_up_ns(void); /* from the first lost packet to the end of the connection */
void network_init(struct simulator *sim);
void network_arrive(struct simulator *sim, const struct due *due);
bool network_holds_up(struct simulator *sim, const struct due *due); /* whether a cut or lost power holds this up */
void network_retransmit(struct simulator *sim, const struct due *due);
/* Sends a packet for each frame that a client wrote to a forgotten connection, which the world drops. */
void network_send_dropped(struct simulator *sim, const struct world_effects *effects);
/* The node has lost its power. If its TCP had delayed the acknowledgement of the client's last packet, the client sends
 * that packet again. */
void network_send_unacknowledged(struct simulator *sim, uint32_t connection);
/* Frames that are sent to this end from now on arrive no sooner than after this time. */
void network_delay(struct simulator *sim, uint32_t connection, unsigned end, int64_t ns);
/* The node at this end has lost its power, and its peer is a node. */
void network_peer_forgets(struct simulator *sim, uint32_t connection, unsigned end);
void network_power_lost(struct simulator *sim, uint32_t actor); /* after its process has died */
/* The last `count` frames on their way to this end will never arrive, because their sender has lost its power. */
void network_drop_frames(struct simulator *sim, uint32_t connection, unsigned end, uint32_t count);
void network_booted(struct simulator *sim, uint32_t node);           /* it connects to its peers */
void network_send_stray(struct simulator *sim, uint32_t connection); /* PENDING_STRAY */
void network_closed(struct simulator *sim, uint32_t connection);

/* Sends something now, and schedules `token` for its arrival. `identity` and `index` key its draws. */
void network_transmit(struct simulator *sim, const struct due *token, uint64_t identity, uint64_t index,
                      uint64_t bytes);
/* Schedules `token` for this time, or behind the earlier frames of its lane. */
void network_schedule_arrival(struct simulator *sim, const struct due *token, int64_t due_ns);
/* The present packet loss and median latency on the way to this end. */
/* The longest latency of this direction with its faults. NS_NEVER: they lose packets, or add a random time. */
int64_t network_steady_latency_ns(const struct simulator *sim, const struct lane *lane);
uint32_t network_loss_ppm(const struct simulator *sim, uint32_t connection, unsigned end);
int64_t network_median_ns(const struct simulator *sim, uint32_t connection, unsigned end);

/* Whether both nodes run, and the frames of each reach the other now. A node reaches itself. */
bool network_joins(const struct simulator *sim, uint32_t node, uint32_t other);
uint32_t network_connection(const struct simulator *sim, uint32_t actor, uint32_t other); /* open at `actor`, or none */

/* heartbeat.c */
void heartbeat_opened(struct simulator *sim, uint32_t connection, unsigned end); /* that end is open from now on */
void heartbeat_wake(struct simulator *sim, const struct fault_target *target); /* a fault has hit it */
void heartbeat_send(struct simulator *sim, const struct due *due);
void heartbeat_check(struct simulator *sim, const struct due *due);
void heartbeat_arrive(struct simulator *sim, const struct due *due);
void heartbeat_move(struct simulator *sim, const struct due *due, event_handle event); /* its clock has a new rate */
void heartbeat_released(struct simulator *sim, uint32_t connection, unsigned end); /* a cut no longer holds them up */

/* station.c */
void station_serve(struct simulator *sim, const struct due *due); /* waits for the CPU, then applies */
void station_admit(struct simulator *sim, const struct due *due); /* the same for a token that is not void */
void station_apply(struct simulator *sim, const struct due *due);
void station_worked(struct simulator *sim, uint32_t actor);      /* its current work is done */
void station_wait(struct simulator *sim, const struct due *due); /* waits for the end of the actor's pause */
void station_resume(struct simulator *sim, uint32_t actor);      /* a pause or a stall is over */
void station_heartbeat(struct simulator *sim, const struct due *due); /* DUE_HEARTBEAT_SEND or _CHECK */
void station_crashed(struct simulator *sim, uint32_t actor);
bool due_of_connection(const struct due *due);
bool due_is_void(const struct simulator *sim, const struct due *due);
void work_begin(struct simulator *sim, const struct due *result, int64_t length_ns);
void work_continue(struct simulator *sim, uint32_t actor, int64_t length_ns); /* replaces the time that is left */
void work_suspend(struct simulator *sim, uint32_t actor);
void work_end(struct simulator *sim, uint32_t actor); /* done or cancelled */

/* reviews.c: reports the passage of time to the judge of liveness */
void reviews_init(struct simulator *sim);
void reviews_disturbed(struct simulator *sim); /* a fault begins or ends */
void reviews_fault(struct simulator *sim, const struct fault_target *target); /* it has begun */
void reviews_restart(struct simulator *sim, uint32_t actor);
void reviews_due(struct simulator *sim);
void reviews_end(struct simulator *sim); /* the run is over, but actions are still pending */

/* limits.c */
void limits_init(struct simulator *sim);
void limits_sample(struct simulator *sim, const struct due *due);

/* alarms.c */
bool alarm_begin(struct simulator *sim, uint32_t fault, uint32_t node); /* of the kinds of faults with an `alarm` */
void alarm_end(struct simulator *sim, uint32_t fault, uint32_t node);
void alarms_recovered(struct simulator *sim, uint32_t node);
bool alarms_due(const struct simulator *sim, struct action *action); /* completes it. False: the node cannot take it */

/* triggers.c: the events that faults wait for */
void triggers_update(struct simulator *sim); /* finds them again, after a fault began or stopped to wait */
void triggers_happened(struct simulator *sim, const struct event *event);
void triggers_applied(struct simulator *sim, const struct action *action, const struct world_effects *effects);

/* faults.c */
void faults_init(struct simulator *sim);
void fault_triggered(struct simulator *sim, uint32_t fault); /* the event has happened that the fault waited for */
void fault_begin(struct simulator *sim, uint32_t fault);
void fault_again(struct simulator *sim, const struct due *due);
void fault_turn(struct simulator *sim, uint32_t fault);
void fault_over(struct simulator *sim, const struct due *due);
void faults_heal(struct simulator *sim);
/* A duration at an actor, changed by the faults that slow (or speed up) this now. */
int64_t faults_slow(const struct simulator *sim, uint32_t actor, enum fault_slows slows, int64_t length_ns);
/* Is an actor slow by a fault? */
bool faults_slow_any(const struct simulator *sim, uint32_t actor);

/* The actors, and behind them the dependencies. */
static inline uint32_t host_slot_count(const struct world_shape *shape)
{
    return shape->actor_count + shape->scenario->dependency_count;
}

/* The actor's next draw for this purpose. */
static inline uint64_t host_slot_draw(struct simulator *sim, uint32_t actor, enum draw_purpose purpose)
{
    struct host_slot *host = &sim->host_slots[actor];
    return draw_with_key(sim->keys[purpose], host->identity, host->draws[purpose]++);
}

/* The actor's next value of a variate. It must be the only one with this purpose, because a constant takes no draw. */
static inline int64_t host_slot_value(struct simulator *sim, uint32_t actor, enum draw_purpose purpose,
                                      const struct variate *variate)
{
    return variate->kind == VARIATE_CONSTANT ? variate->a : variate_at(variate, host_slot_draw(sim, actor, purpose));
}

static inline struct lane *lane_of(const struct simulator *sim, uint32_t connection, unsigned end)
{
    return &sim->lanes[2 * (uint64_t)connection + end];
}

/* Whether no fault cuts either direction. */
static inline bool link_is_whole(const struct simulator *sim, uint32_t connection)
{
    return lane_of(sim, connection, 0)->cuts == 0 && lane_of(sim, connection, 1)->cuts == 0;
}

/* One node of a set that is not empty, chosen by random bits. */
static inline uint32_t node_pick(node_set nodes, uint64_t bits)
{
    for (uint64_t skipped = draw_below(bits, bits_count(nodes)); skipped > 0; skipped--)
        nodes &= nodes - 1;
    return nodes_first(nodes);
}

/* The tokens of an end of a connection, of an actor's current process, and of its timer. */
static inline struct due token_of(const struct simulator *sim, uint32_t connection, unsigned end, unsigned station,
                                  uint32_t argument)
{
    return (struct due){.kind = (uint8_t)station,
                        .argument = argument,
                        .connection = connection,
                        .end = (uint8_t)end,
                        .actor = (uint16_t)shape_actor_at(sim->shape, connection, end),
                        .generation = sim->generations[connection]};
}

static inline struct due token_of_actor(const struct simulator *sim, uint32_t actor, enum action_kind kind)
{
    return (struct due){
        .kind = DUE_APPLY, .argument = kind, .actor = (uint16_t)actor, .generation = sim->host_slots[actor].generation};
}

static inline struct due token_of_timer(const struct simulator *sim, uint32_t actor, uint32_t timer)
{
    struct due due = token_of_actor(sim, actor, ACTION_TIMER);
    due.connection = timer;
    return due;
}

static inline event_handle apply_at(struct simulator *sim, int64_t time_ns, uint32_t actor, enum action_kind kind)
{
    struct due due = token_of_actor(sim, actor, kind);
    return event_queue_push(&sim->queue, time_ns, &due);
}

static inline bool any_client(const struct world_shape *shape, bool (*is)(const struct world_shape *, uint32_t actor))
{
    for (uint32_t actor = shape->node_count; actor < shape->actor_count; actor++)
        if (is(shape, actor))
            return true;
    return false;
}

static inline bool any_queue(const struct world_shape *shape, bool (*is)(const struct scenario_queue *))
{
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++)
        if (is(&shape->scenario->queues[queue]))
            return true;
    return false;
}

/* faults/disk_error.c. The first one needs host_slot.disk_error. */
void disk_error_written(struct simulator *sim, uint32_t node);
bool disk_error_applies(struct simulator *sim, uint32_t node); /* a write or fsync ends. True: the node stops */

#endif
