/* Defines the interface of behaviours: plug-ins of the simulator that imitate the timing of a real broker or client,
 * such as Kafka's session timeout. Each is a file of this folder, with a struct (row) of callbacks (hooks). The
 * scheduler includes only this header, and calls only the rows that are active in the scenario.
 *
 * The model checker has no clock, so it uses none of them. */
#ifndef CRASHQ_BEHAVIOUR_H
#define CRASHQ_BEHAVIOUR_H

#include "sim/run/event_queue/event_queue.h"
#include "sim/run/simulator.h"
#include "sim/run/snapshot.h"

/* The name of the file, of behaviour_NAME and of sim->NAME; the struct of its state; the kind of its events. Hooks are
 * called in this order, so the fingerprints depend on it. */
#define BEHAVIOURS(ROW)                                                                                                \
    ROW(worker_check, worker_check, DUE_WORKER_CHECK)                                                                  \
    ROW(controller, active_controller, DUE_RETURNED)                                                                   \
    ROW(empty_fetches, fetcher, DUE_EMPTY_FETCH)                                                                       \
    ROW(sessions, sessions, DUE_SESSIONS)                                                                              \
    ROW(metadata, lookup, DUE_METADATA)                                                                                \
    ROW(send_buffer, send_buffer, DUE_SEND_BUFFER)                                                                     \
    ROW(ring, ring_wait, DUE_RING)                                                                                     \
    ROW(ack_wait, ack_waits, DUE_ACK_WAIT)                                                                             \
    ROW(election_timers, refusals, DUE_ELECTION_TIMERS)                                                                \
    ROW(consumer_election, consumer_group, DUE_CONSUMER_GROUP)                                                         \
    ROW(minority, peers_seen, DUE_MINORITY)                                                                            \
    ROW(autoscaler, autoscaler, DUE_AUTOSCALER)                                                                        \
    ROW(dedupe_store, dedupe_stores, DUE_DEDUPE_STORE)                                                                 \
    ROW(leader_call, leader_call, DUE_LEADER_CALL)                                                                     \
    ROW(attempts, attempts, DUE_TIME_LIMIT)                                                                            \
    ROW(dependencies, dependencies, DUE_CALL)                                                                          \
    ROW(recovery, recovery, DUE_RECOVERY)                                                                              \
    ROW(silent_workers, silent_workers, DUE_SILENT_WORKERS)                                                            \
    ROW(sites, sites, DUE_SITES)

#define BEHAVIOUR_KIND(name, state, kind) kind,
enum { BEHAVIOURS(BEHAVIOUR_KIND) BEHAVIOUR_COUNT }; /* the first kinds of struct due */

struct fault_target;

/* Each hook may be NULL. */
struct hooks {
    void (*stepping)(struct simulator *sim, const struct action *action); /* before it is applied */
    void (*observed)(struct simulator *sim, const struct observation *seen);
    /* `actor` has stepped, and all that it made pending has its due time. */
    void (*stepped)(struct simulator *sim, uint32_t actor, const struct action *action,
                    const struct world_effects *effects);
    void (*connected)(struct simulator *sim, uint32_t connection); /* a node has accepted it */
    void (*crashed)(struct simulator *sim, uint32_t node);         /* within that step */
    void (*woken)(struct simulator *sim, uint32_t node);           /* one of its pauses has ended */
    void (*fault)(struct simulator *sim, const struct fault_target *target, bool begins);
    void (*disturbed)(struct simulator *sim); /* a fault has begun or ended, or a node has stopped or booted */
    /* A heartbeat of `peer` has arrived, and the first detector of `node` has a new deadline. */
    void (*heard)(struct simulator *sim, uint32_t node, uint32_t peer, int64_t deadline_ns);
    void (*stop_forced)(struct simulator *sim, uint32_t fault, uint32_t node); /* `leave_ns` has kept it too long */
    /* Whether it takes a token that has reached its running actor (DUE_SERVE), or a notice that has overtaken frames
     * (DUE_APPLY). */
    bool (*holds)(struct simulator *sim, const struct due *due);
    /* Completes or changes the action of a token. False: it is not applied. Frames may pass without this call. */
    bool (*permits)(struct simulator *sim, const struct due *due, struct action *action);
    /* Whether it keeps an actor waiting. The run is then not quiet, and the oracle excuses such a client. */
    bool (*delays)(const struct simulator *sim, uint32_t actor);

    /* Only one active row may have each of the following ones. */

    /* The length of a node's timer that has a range; 0: it is drawn as usual. */
    int64_t (*timer_ns)(const struct simulator *sim, const struct pending *timer);
    /* How much longer than its first detector says a node keeps a silent connection to a peer; it then asks again. */
    int64_t (*patience_ns)(const struct simulator *sim, uint32_t connection, int64_t overdue_ns);
    /* A node asks to stop. Returns the time for which it lives on, or NS_NEVER if it must ask again. */
    int64_t (*leave_ns)(struct simulator *sim, uint32_t node);
    /* The longest time by which it puts off a client's attempt to connect. */
    int64_t (*slowest_ns)(const struct simulator *sim, uint32_t actor);
    /* Whether a node notices that a peer was killed, although the scenario `ignores_kills`. */
    bool (*notices_kill)(const struct simulator *sim, uint32_t node);
};

struct behaviour {
    uint64_t (*bytes)(const struct world_shape *shape); /* of its state, which begins as zeros; 0: it is not active */
    void (*begin)(struct simulator *sim);               /* may be NULL */
    void (*due)(struct simulator *sim, const struct due *due); /* an event of its kind */
    bool progresses;                                           /* a run is not quiet while such an event is pending */
    void (*pass)(struct simulator *sim, struct state_pass *pass); /* over its state; NULL: all its bytes are copied */
    struct hooks on;
};

extern const struct behaviour *const behaviours[BEHAVIOUR_COUNT]; /* by the kind of their events */

/* The states of all active rows. */
uint64_t behaviours_bytes(const struct world_shape *shape);
/* Sets sim->NAME and sim->hooks. `states` has behaviours_bytes() of zeros, and is aligned to 16 bytes. */
void behaviours_begin(struct simulator *sim, char *states);
void behaviours_pass(struct simulator *sim, struct state_pass *pass); /* over the states of the active rows */
bool behaviours_delay(const struct simulator *sim, uint32_t actor);   /* see hooks.delays */
/* With shape.keeps_sessions: the active controller in the site of this node; NODES_MAX: none is now. */
uint32_t controller_active(const struct simulator *sim, uint32_t node);

/* Each column of sim->hooks lists the active rows that have this hook, and then NULL. So a hook that no active row has
 * costs one test. */
#define FOR_HOOKS(sim, hook) for (const struct hooks *on = (sim)->hooks; on->hook != NULL; on++)

#endif
