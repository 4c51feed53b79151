/* Starts, watches and stops the processes of a run on a real broker (`crashq live`). Each node and each client is a
 * member of the cluster, with the same number as in the simulator (struct world_shape). */
#ifndef CRASHQ_LIVE_CLUSTER_H
#define CRASHQ_LIVE_CLUSTER_H

#include "models/base/draw.h"
#include "real/brokers/cluster/lan.h"
#include "real/brokers/cluster/services.h"

#define CLUSTER_LOG "node%u.log" /* in the sandbox; nodes count from 1 */
#define CLUSTER_PATIENCE_S 180   /* for each step outside of the scenario's time */

struct member {
    pid_t pid;   /* 0: it has no process */
    bool wanted; /* it gets a new process when the old one has ended */
    bool serves; /* a node accepts connections */
    bool paused;
    bool limited; /* this process has the limits of the scenario, and these alarms */
    uint8_t alarms;
    bool wipes;                              /* its data is deleted when its process has ended */
    int64_t started_ns, probed_ns, ended_ns; /* of live_clock_ns(). ended_ns 0: the process was not told to end */
    int64_t due_ns;                          /* since when its next or present process is wanted; 0: unknown */
    int64_t boots_ns;                        /* in virtual time: when its machine will start the process; 0: never */
    int64_t computed_ns;                     /* host_computed_ns() at the start of the process */
    size_t output_from;                      /* where the output of this process begins in its log */
};

struct member_clock { /* as in host_clock_set() */
    int64_t jump_ns, gain_ppm;
};

struct cluster_quota { /* see cpu_quota.c */
    int64_t tended_ns, events;
    int64_t limits_ns[LIVE_NODES_MAX]; /* of host_computed_ns() */
    uint32_t starts[LIVE_NODES_MAX];
};

struct cluster {
    const struct live_plan *plan;
    const struct scenario *scenario;
    struct live_log *log;
    struct lan lan;
    struct user_program *user_program;    /* from the first start of a real program on; otherwise NULL */
    pid_t workload;                       /* its process; 0: there is none */
    int workload_input;                   /* of a command: the socket behind its standard input */
    struct stream boots;                  /* their lengths */
    int64_t boot_work_ns[LIVE_NODES_MAX]; /* the virtual time that each node has computed in its last boot */
    node_set wiped;                       /* bit per node that has lost its data */
    bool shaken;                          /* a fault has hit a node or a link between nodes */
    uint8_t alarms[LIVE_ACTORS_MAX];      /* that the faults want */
    struct member_clock clocks[LIVE_NODES_MAX];
    struct cluster_quota quota;
    int64_t load_ns; /* the scenario's duration, plus the time spent on silent connections */
    bool has_damage;
    uint32_t met_damage; /* bit per node that has started with damaged files */
    GSList *damages;     /* that no node has met yet: see damage.c */
    struct member members[LIVE_ACTORS_MAX];
};

/* The directory with the data of a node. The caller frees it. */
char *cluster_home(uint32_t node);
/* In virtual time, before the first start. */
void cluster_disks_set(const struct cluster *cluster);
/* Notices processes that have ended or begun to serve, and starts the wanted ones. */
void cluster_tend(struct cluster *cluster);
/* When cluster_tend() has more to do, unless a process ends before. Of live_clock_ns(), or NS_NEVER. */
int64_t cluster_due_ns(const struct cluster *cluster);
/* The member stays down until it is wanted again. */
void cluster_end(struct cluster *cluster, uint32_t actor, int number);
/* The same for its machine, which falls silent. */
void cluster_power_off(struct cluster *cluster, uint32_t node);
void cluster_pause(struct cluster *cluster, uint32_t actor, bool paused);
/* Waits a little, and tends the cluster. False: the run has failed, or CLUSTER_PATIENCE_S have passed since then. */
bool cluster_has_patience(struct cluster *cluster, int64_t since_ns);
/* Whether all wanted nodes serve. */
bool cluster_serves(const struct cluster *cluster);
/* The living node that a majority of the replicas names as the leader, or LIVE_NO_NODE. Of mirrors, only those that
 * run count. Of an active queue, it is the first living replica. Of a recipe, it is the first node that leads. */
uint32_t cluster_leader(const struct cluster *cluster, uint32_t queue);
/* Whether all wanted nodes serve, and all followers of all queues have caught up with their leaders. */
bool cluster_is_in_sync(const struct cluster *cluster);

/* For brokers. */
/* Writes a file with settings of a node. The log keeps the first ones, for a report. */
bool cluster_configure(const struct cluster *cluster, uint32_t node, const char *path, const char *text);
bool cluster_spawn(struct cluster *cluster, uint32_t node, const char *const *argv, char **environment);
void cluster_kept(const struct cluster *cluster, const struct message *message);
/* The queue offers these bytes, which no producer has written. */
void cluster_damaged(const struct cluster *cluster, const void *body, size_t bytes, uint32_t queue);
/* A log still has this message, but its consumers have passed it. */
void cluster_passed(const struct cluster *cluster, const struct message *message);
void cluster_died(const struct cluster *cluster, const struct message *letter, const struct live_death *death);

/* ---- triage.c ---- */

/* Copies a finished run's labels into its result, which must already contain the finding. */
void triage_report(const struct scenario *scenario, const struct workload_history *workload,
                   struct real_history *history);

#endif
