/* The shape of a world: its actors, the connections between them, and the position of each part. It is made from a
 * scenario once, never changes, and is shared by all worlds and checkers of that scenario.
 *
 * Actors are numbered: first the nodes, then every producer of every group, then every consumer.
 *
 * Each pair of a client and a node has two connection slots, which are used in turn (`turn` is 0 or 1). The number of a
 * connection is (client * nodes + node) * 2 + turn, with clients counted from 0. Each actor has its own numbers for its
 * slots: for a client, slot node * 2 + turn; for a node, slot client * 2 + turn.
 *
 * If a queue is replicated passively, the nodes also connect to each other, with two slots for each pair. These
 * connections follow those of the clients, in the order (1, 0), (2, 0), (2, 1), (3, 0), ... The node with the higher
 * number opens them. A node's own slot to a peer is peer_slots + peer * 2 + turn; its two slots to itself are unused.
 *
 * The ends of a connection: 0 belongs to the opener (the client, or the node with the higher number), 1 to the
 * acceptor.
 *
 * The parts, in order: one for each actor, one disk for each node, one for each connection, the monitor, the
 * budgets. */
#ifndef CRASHQ_SHAPE_H
#define CRASHQ_SHAPE_H

#include "models/client/client.h"
#include "models/contract/contract.h"
#include "models/oracle/oracle.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/logs.h"
#include "sim/world/models.h"
#include "sim/world/shape/coverage_goals.h"

enum shape_purpose {
    SHAPE_RUN,   /* generous limits; memory is committed when it is first used */
    SHAPE_CHECK, /* small blocks; `check:` bounds messages and faults */
    SHAPE_START, /* a run that leads to the start of a check (check.from: 12s): the parts are as in that check */
};

/* Names up to this length always fit into the text of an action. */
#define SHAPE_NAME_MAX 40

struct shape_actor {
    char *name;          /* "n1"; clients always have a number: "web.1" */
    uint8_t is_node;
    uint8_t kind;        /* enum client_kind */
    uint16_t group;      /* index into scenario->producers or scenario->consumers */
    uint16_t member;     /* number in its group, from 0 */
    uint16_t lane;       /* of a producer: see producer_lanes() */
    uint16_t partition;  /* ... and lane_partition() */
    uint64_t block_bytes;
    uint64_t messages_max; /* messages that its block has room for */
};

struct shape_end {
    uint16_t actor;
    uint16_t slot; /* the actor's number for the connection */
};

#define SHAPE_NO_CONNECTION UINT32_MAX

struct world_shape {
    const struct scenario *scenario; /* borrowed */
    enum shape_purpose purpose;
    const struct model *model; /* the functions of the nodes */
    struct program_setup program; /* if the model is a program; otherwise zero */
    uint32_t node_count, client_count, actor_count, connection_count, part_count;
    uint32_t client_connections; /* connections with this number or a higher one join nodes */
    uint32_t guest;              /* the actor of scenario->guest; 0: none */
    uint32_t wires;              /* slots of each node for its connections, behind those of the clients */
    uint32_t pair_count;         /* pairs of nodes that connect to each other: all or none */
    struct shape_end (*ends)[2]; /* by connection: opener, acceptor */
    uint32_t window_frames;     /* frames on their way in one direction; beyond them the sender is blocked */
    uint32_t window_bytes;      /* ... but only if they have at least this size */
    uint32_t connection_frames; /* room for frames in one direction: the largest window and OUTPUTS_MAX */
    uint64_t disk_bytes;        /* reserved for each log */
    uint64_t oracle_bytes;
    struct shape_actor *actors;
    struct broker_config *broker;   /* for each node */
    struct client_config *client;   /* for each client */
    struct oracle_config oracle;
    struct queue_config *queue;     /* for each queue, the same on all nodes */
    struct oracle_queue *oracle_queue; /* for each queue */
    struct oracle_client *oracle_client; /* for each client, then for each further queue of a producer */
    /* The routes of the broker, and for each group of producers the `route` of its messages (shape_routes.c) */
    struct route_config *route;
    uint16_t *route_queue;
    uint32_t route_count;
    uint16_t *producer_route;
    struct dead_routes dead_routes;
    uint16_t *producer_trail; /* the table of dead_routes, by actor; NULL: there are no dead letters */
    struct routes *routes; /* NULL: the scenario has neither exchanges nor dead letters */
    struct property_set promised; /* for the nodes or for at least one queue */
    int64_t silence_ns;  /* scenario_silence_ns() */
    int64_t drift_tolerance_ppm; /* see shape_clocks.h */
    bool fails_disks;            /* a write or an fsync can fail */
    bool counts_crashes;         /* for INPUT_BOOT: a partition without replication can lose records */
    bool keeps_sessions;         /* the simulator does, for the controllers (sim/run/brokers/sessions.c) */
    int64_t recovery_ns; /* in a run, the time that recovery may take after the last fault; NS_NEVER: unlimited */
    struct goals goals;
};

struct world_shape *shape_new(const struct scenario *scenario, enum shape_purpose purpose);
void shape_free(struct world_shape *shape);
struct queue_config shape_queue_config(const struct world_shape *shape, const struct scenario_queue *scenario);

/* Whether the world is small enough to be checked: fingerprints have room for a limited number of counters
 * (fingerprint.c). */
bool shape_can_be_checked(const struct world_shape *shape);

/* shape_promises.c: sets the configurations of the oracle and of its queues, `promised` and `recovery_ns` */
void shape_promise(struct world_shape *shape);

/* shape_routes.c: sets the routes. The memory is released with routes_release(). */
void routes_make(struct world_shape *shape);
void routes_release(struct world_shape *shape);
uint16_t route_of(const struct world_shape *shape, uint32_t group); /* of the messages of a group of producers */

/* Numbers of actors, connections and parts. */
static inline bool shape_is_node(const struct world_shape *s, uint32_t actor) { return actor < s->node_count; }
/* Whether the boot of this node waits for the active controller. */
static inline bool shape_needs_controller(const struct world_shape *s, uint32_t actor)
{
    return s->keeps_sessions && actor < scenario_brokers(s->scenario);
}
/* Whether a restarted process serves only after a boot. */
static inline bool shape_boots(const struct world_shape *s, uint32_t actor)
{
    const struct variate *time = &s->scenario->boot_time;
    bool takes_time = time->kind != VARIATE_CONSTANT || time->a > 0;
    return shape_is_node(s, actor) && (takes_time || shape_needs_controller(s, actor));
}
static inline bool shape_joins_nodes(const struct world_shape *s, uint32_t connection)
{
    return connection >= s->client_connections;
}
/* Whether the simulator counts the bytes in the socket of this actor (sim/run/brokers/send_buffer.c). */
static inline bool shape_fills_socket(const struct world_shape *s, uint32_t actor)
{
    return !shape_is_node(s, actor) && s->client[actor - s->node_count].balanced == GUIDE_METADATA &&
           !s->client[actor - s->node_count].confirms;
}
static inline const struct detector_config *shape_detector(const struct world_shape *s, uint32_t connection)
{
    return shape_joins_nodes(s, connection) ? &s->scenario->detector : &s->scenario->client_detector;
}
/* Whether the ends of a connection carry failure detectors that tick: in a check that has a budget for it. */
static inline bool shape_watches(const struct world_shape *s, uint32_t connection)
{
    return s->purpose == SHAPE_CHECK && s->scenario->check.ticks > 0 && shape_joins_nodes(s, connection);
}
static inline uint32_t shape_connection_turn(uint32_t connection) { return connection % 2; }
/* The actor at an end of a connection. */
static inline uint32_t shape_actor_at(const struct world_shape *s, uint32_t connection, unsigned end)
{
    return s->ends[connection][end].actor;
}
/* The end of a connection that belongs to this actor, which must have one of them. */
static inline unsigned shape_end_of(const struct world_shape *s, uint32_t connection, uint32_t actor)
{
    return shape_actor_at(s, connection, 1) == actor;
}

/* A node's first slot to other nodes, and the number of slots of an actor. */
static inline uint32_t shape_peer_slots(const struct world_shape *s) { return 2 * s->client_count + s->wires; }
static inline uint32_t shape_slots(const struct world_shape *s, uint32_t actor)
{
    if (!shape_is_node(s, actor))
        return 2 * s->node_count;
    return shape_peer_slots(s) + (s->pair_count > 0 ? 2 * s->node_count : 0);
}
/* The slot number that the actor at this end uses for the connection. */
static inline uint16_t shape_slot_at(const struct world_shape *s, uint32_t connection, unsigned end)
{
    return s->ends[connection][end].slot;
}
/* The connection between two actors, for one of the two turns; SHAPE_NO_CONNECTION: they never connect. */
static inline uint32_t shape_connection_between(const struct world_shape *s, uint32_t a, uint32_t b, uint32_t turn)
{
    uint32_t low = a < b ? a : b, high = a < b ? b : a;
    if (low >= s->node_count || low == high)
        return SHAPE_NO_CONNECTION;
    if (high >= s->node_count)
        return ((high - s->node_count) * s->node_count + low) * 2 + turn;
    return s->pair_count > 0 ? s->client_connections + high * (high - 1) + low * 2 + turn : SHAPE_NO_CONNECTION;
}
/* The connection in a slot of an actor; SHAPE_NO_CONNECTION: a node's slot to itself. */
static inline uint32_t shape_connection_of(const struct world_shape *s, uint32_t actor, uint32_t slot)
{
    uint32_t peer = slot / 2;
    if (shape_is_node(s, actor) && slot - 2 * s->client_count < s->wires)
        return SHAPE_NO_CONNECTION;
    if (shape_is_node(s, actor))
        peer = slot < shape_peer_slots(s) ? s->node_count + peer : (slot - shape_peer_slots(s)) / 2;
    return shape_connection_between(s, actor, peer, slot % 2);
}

/* A timer's name, and whether it is a time-out. A time-out must be armed with OUTPUT_TIMEOUT; in a check it fires only
 * within the budget. */
const char *shape_timer_name(const struct world_shape *shape, uint32_t actor, uint32_t timer);
bool shape_timer_is_timeout(const struct world_shape *shape, uint32_t actor, uint32_t timer);
/* Whether it is a timeout after which a node may try to replace the leader. Any timeout of another model can be. */
bool shape_timer_elects(const struct world_shape *shape, uint32_t actor, uint32_t timer);
/* Whether a node still has work to do while this time-out is pending. The oracle knows which obligations each time-out
 * of the broker excuses, but another protocol may repair anything when one fires. */
bool shape_timeout_prevents_rest(const struct world_shape *shape, uint32_t actor, uint32_t timer);

/* Whether it is the timer of a goal, which a check lets expire at any moment. */
static inline bool shape_timer_has_goal(const struct world_shape *s, uint32_t actor, uint32_t timer)
{
    return shape_is_node(s, actor) && (s->goals.timers >> timer & 1);
}
/* The properties whose breaches a check reports. */
static inline struct property_set shape_checked_properties(const struct world_shape *s)
{
    return properties_or(s->scenario->check.properties, PROPERTIES_OF_FATES);
}

static inline uint32_t shape_part_disk(const struct world_shape *s, uint32_t node) { return s->actor_count + node; }
static inline uint32_t shape_part_connection(const struct world_shape *s, uint32_t connection)
{
    return s->actor_count + s->node_count + connection;
}
static inline uint32_t shape_part_monitor(const struct world_shape *s)
{
    return s->actor_count + s->node_count + s->connection_count;
}
static inline uint32_t shape_part_budget(const struct world_shape *s) { return shape_part_monitor(s) + 1; }

#endif
