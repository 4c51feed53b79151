/* Helpers for broker adapters: starting programs, pacing clients, and reporting unsupported settings. */
#ifndef CRASHQ_CLUSTER_SERVICES_H
#define CRASHQ_CLUSTER_SERVICES_H

#include "models/base/draw.h"
#include "real/brokers/cluster/run.h"
#include "sim/scenario/yaml/tree.h"

/* ---- unsupported_settings.c ---- */

/* The first scalar in this value that comes from neither a profile nor a default, or NULL. */
const struct tree_node *live_user_value(const struct tree_node *node);
/* "FILE:7:3: ", "--set: ", or "" for NULL or a default. The caller frees it. */
char *live_line_place(const struct scenario *scenario, const struct tree_node *value);
/* Adds a line to the obstacles or notes, unless they have it. */
void live_line_add(GPtrArray *lines, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* ---- user_program.c ---- */

/* For struct live_broker: `one` (or NULL) has the URL of the first node, and `all` has those of all nodes. A
 * workload gets their own addresses, because the hub forwards no ports. */
char **broker_url_variables(const struct cluster *cluster, const char *one, const char *all, const char *scheme,
                            const char *path);

/* ---- workload_process.c ---- */

/* Adds the obstacles of broker.workload. */
void workload_check(const struct live_plan *plan, GPtrArray *lines);
bool workload_has_transactions(const struct live_plan *plan);
/* For its client: see struct workload_target. */
int64_t workload_wait(const struct cluster *cluster, int64_t length_ns);

/* ---- client_timing.c: client timing ---- */

struct pace {
    const struct live_order *order;
    int64_t duration_ns;
    int64_t arrival_ns; /* the last one that was drawn */
    uint64_t arrivals;
    struct stream times;
};

struct pace pace_of(const struct cluster *cluster, uint32_t actor);
/* The time of the next message, or NS_NEVER if it would come after the load phase. */
int64_t pace_arrival_ns(struct pace *pace, const struct scenario_producer *producer, int64_t now_ns);
/* The time after which a stalled consumer looks again whether it can go on. */
int64_t pace_stall_ns(const struct pace *pace, int64_t now_ns);
int64_t pace_service_ns(struct pace *pace, const struct scenario_consumer *consumer);

/* ---- external_programs.c: starts other programs ---- */

/* The absolute path of a program in `directory` or in a bin or sbin below it. Without a directory: on PATH, or in the
 * sbin of the system. NULL: there is none. The caller frees it. */
char *program_find(const char *directory, const char *name);
/* The path `relative` to the directory that really contains the program, behind all links. The caller frees it. */
char *program_relative_path(const char *program, const char *relative);

/* For a new process: the driver blocks the signals for which it waits. The second one also restores their actions. */
void program_signals_unblock(void);
void program_signals_reset(void *context);
/* ... and makes it the leader of a process group. */
void program_group_found(void *context);

struct confinement;
/* Starts it confined, and appends all output to the file `log`. Returns 0 after an error. */
pid_t program_start(const char *const *argv, char **environment, struct confinement *confinement, const char *log,
                    GError **error);
/* Runs a program to its end, or kills it after `patience_ms`. Returns whether it succeeded. *ret_output is always set,
 * and the caller frees it. */
bool program_run(const char *const *argv, const char *input, int patience_ms, char **ret_output);
/* The same for a program of the broker's installation. `confinement` is as for confinement_enter(). */
bool program_run_confined(const char *const *argv, struct confinement *confinement, const char *input, int patience_ms,
                          char **ret_output);

/* ---- confine.c: limits where a broker can write ---- */

struct confinement {
    const struct cluster *cluster;
    const char *directory; /* it stays writable, and must exist */
    bool leads_group;      /* the process starts a new process group */
};

bool confinement_is_available(void);
/* The `prepare` function of a struct launch, with a struct confinement as its context. With NULL, the process is in
 * no cluster, and can write nowhere. It also resets the signals. If confinement is available but fails, it exits. */
void confinement_enter(void *context);

/* ---- triggers.c ---- */

/* Why a fault cannot wait for this event, or NULL. The caller frees it. */
char *trigger_obstacle(const struct live_plan *plan, const struct scenario_trigger *when);

/* The kind that hits each target: that of the fault, or the way of a rolling restart. */
static inline const struct fault_kind *fault_applied(const struct scenario_fault *fault)
{
    return fault->kind->ways != NULL ? fault->kind->ways[fault->how] : fault->kind;
}

#endif
