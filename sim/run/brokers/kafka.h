/* Declares the state and functions shared by the files that simulate Kafka's timing: the active controller, and the
 * heartbeat sessions by which it excludes (fences) silent brokers. Private to this folder. */
#ifndef CRASHQ_RUN_KAFKA_H
#define CRASHQ_RUN_KAFKA_H

#include "models/contract/sessions.h"
#include "sim/run/sites/sites.h"

struct active_controller { /* by site */
    int64_t since_ns;      /* it takes over at this time, which can lie ahead, or before the run */
    int64_t earlier_ns;    /* ... and `former` did at this one */
    uint32_t draws;        /* only in the first site */
    uint16_t node;         /* NODES_MAX: no controller reaches a majority */
    uint16_t former;       /* it stays active if it returns before `since_ns`; NODES_MAX: it has crashed */
};

struct session_slot {  /* of a broker */
    int64_t ends_ns;   /* unless a heartbeat comes before */
    int64_t asks_ns;   /* its next attempt to register */
    int64_t booted_ns; /* 0: before the run */
    int64_t beats_ns;  /* its first heartbeat after a cut; 0: it is sent */
    /* by node: 1 + the time since which their link is cut; 0: it is not */
    int64_t cut_ns[NODES_MAX];
    int64_t wakes_ns[2]; /* it hears clients and other nodes from these times on */
};

struct sessions {
    struct session_slot of[NODES_MAX];
    int64_t since_ns[SITES]; /* `keeper` has had them since this time */
    uint8_t rank[NODES_MAX]; /* see struct session_verdicts */
    bool overlapped;         /* two brokers have been away at once, so the order can decide an election */
    event_handle review;
    node_set told_fenced, told_unregistered; /* to the controllers */
    struct session_verdicts given;           /* with the present ACTION_SESSIONS */
    uint16_t keeper[SITES];                  /* the controller that is active, or was the last to be */
    /* a bit per node */
    node_set absent;  /* its process is down, or has not recovered yet */
    node_set booting; /* ... but it runs, so it takes part in the election of the active controller */
    node_set fenced, unregistered;
    node_set leaving; /* it is fenced, because it will stop */
};

/* controller.c */
/* Whether both nodes run, and packets pass between them. */
bool processes_talk(const struct simulator *sim, uint32_t one, uint32_t other);
bool nodes_talk(const struct simulator *sim, uint32_t one, uint32_t other); /* ... and both have recovered */
uint64_t controller_draw(struct simulator *sim, uint64_t below);
int64_t controller_draw_ns(struct simulator *sim, const int64_t range_ns[2]);
void controller_review(struct simulator *sim); /* a fault has begun or ended, or a node has booted */
void controller_crashed(struct simulator *sim, uint32_t node, bool resigns); /* any node, which is `absent` by now */
void controller_booted(struct simulator *sim, uint32_t node);                /* any node */

/* The number of sites. Each has its own controllers, which know only its brokers. */
static inline uint32_t site_count(const struct scenario *scenario)
{
    return scenario_has_standby(scenario) ? SITES : 1;
}

static inline struct active_controller *controller_of(const struct simulator *sim, uint32_t node)
{
    return &sim->controller[scenario_site_of(sim->scenario, node)];
}

static inline uint16_t keeper_of(const struct simulator *sim, uint32_t node)
{
    return sim->sessions->keeper[scenario_site_of(sim->scenario, node)];
}

/* sessions.c: whether a fault cuts the link between two nodes, and `cut_ns` follows it. */
bool sessions_see_cut(const struct simulator *sim, const struct fault_target *target);

/* A broker opens its port for clients only when it has registered (BrokerServer.scala: startup). */
static inline bool sessions_refuse(const struct simulator *sim, uint32_t node)
{
    return sim->sessions != NULL && (sim->sessions->unregistered >> node & 1) != 0;
}

/* metadata.c: see `retry.check` */
int64_t metadata_next_check_ns(const struct simulator *sim, uint32_t actor, int64_t after_ns);

static inline const struct scenario_producer *producer_of(const struct simulator *sim, uint32_t actor)
{
    return &sim->scenario->producers[sim->shape->actors[actor].group];
}

#endif
