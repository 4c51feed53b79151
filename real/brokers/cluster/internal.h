/* Private functions for running a scenario on a real broker. */
#ifndef CRASHQ_CLUSTER_INTERNAL_H
#define CRASHQ_CLUSTER_INTERNAL_H

#include <glib.h>
#include <stdbool.h>
#include <sys/types.h>

#include "analysis/measures/measures.h"
#include "models/base/draw.h"
#include "real/brokers/cluster/broker.h"
#include "real/brokers/cluster/cluster.h"
#include "real/brokers/cluster/dead_letter_witness.h"
#include "real/brokers/cluster/lan.h"
#include "real/brokers/cluster/log.h"
#include "real/brokers/cluster/run.h"
#include "sim/scenario/logs.h"
#include "sim/world/event.h"
#include "sim/world/shape/shape.h"

/* ---- user_program.c: runs the user's program alongside the broker, for `crashq test --broker` ---- */

/* Whether a fault can wait for this enum event_kind. */
bool user_program_sees(uint32_t event);

/* It lives as long as its process. */
struct user_program *user_program_new(struct cluster *cluster);
/* Around each scenario. */
int64_t user_program_begin(struct user_program *user); /* returns the time of live_clock_ns() that it reports */
void user_program_finish(struct user_program *user);
/* Around the faults of each tick. The second one returns when the next tick is due, of live_clock_ns(). */
void user_program_look(struct user_program *user);
int64_t user_program_release(struct user_program *user);

bool user_program_start(struct user_program *user);
void user_program_end(struct user_program *user, const struct scenario_fault *fault);
bool user_program_has_exited(const struct user_program *user);
/* Whether the program still holds a connection that has gone silent. */
bool user_program_is_silenced(const struct user_program *user);

/* As triggers_await() and triggers_read(). */
void user_program_await(struct user_program *user, uint64_t events);
void user_program_happenings_take(struct user_program *user, GArray *happenings);
/* Bit per node to which the program has a connection. Unless `all`, only the one that it has used last. */
node_set user_program_nodes(const struct user_program *user, bool all);
uint32_t user_program_leader(const struct user_program *user);

void user_program_fault_notify(struct user_program *user, const struct history_event *event);
void user_program_serves_notify(uint32_t node);

/* ---- client.c: a client process ---- */

/* Runs until the process is killed. */
_Noreturn void live_client_run(const struct cluster *cluster, uint32_t actor);

/* ---- cluster.c ---- */

/* Applies a `disconnect` fault. Returns whether the actor had any connections. */
bool cluster_disconnect(struct cluster *cluster, uint32_t actor, const struct scenario_fault *fault);

/* ---- connecting.c: connects in a thread ---- */

/* Writes to the eventfd `wake` when the attempt has ended. `timeout_ns` 0: none. */
struct connecting *connecting_begin(const struct live_broker *broker, const struct session *wanted, uint32_t node,
                                    int64_t timeout_ns, int wake);
bool connecting_has_ended(const struct connecting *connecting);
/* Frees an attempt that has ended, and returns its session. NULL: it has failed. */
struct session *connecting_take(struct connecting *connecting);
/* Frees an attempt and closes its session, now or when it ends. */
void connecting_release(struct connecting *connecting);

/* ---- damage.c: corrupts files ---- */

/* Draws the place of the damage with `key`. False: the node has no message in its files. */
bool damage_hide(struct cluster *cluster, uint32_t node, const struct scenario_fault *fault, uint64_t key);
/* Before each start of the node. */
void damage_expose(struct cluster *cluster, uint32_t node);
/* At the end. Damage that no node has met tests nothing. */
void damage_note_untested(const struct cluster *cluster);

/* ---- inspect.c: judges each node and each replica, in virtual time ---- */

/* Keeps the first finding of the run, unless only a later one is a violation. */
void inspect_found(struct live_log *log, const struct real_finding *finding);
/* Whether the settings of this queue and the faults so far demand that it keeps all its messages. */
bool inspect_is_demanded(const struct cluster *cluster, uint32_t queue);
/* A node has ended by itself with this status of wait(), as `text` says. That is a finding or a doubt. */
void inspect_end(const struct cluster *cluster, uint32_t node, int status, const char *text);
/* Whether a node has ended by itself, or has refused its damaged files. The run has a finding or a doubt then. */
bool inspect_lacks_node(const struct cluster *cluster);
/* Some nodes have not booted in their time. Gives them up; false: that is no finding. */
bool inspect_boots(struct cluster *cluster);
/* After all faults and clients have ended. */
void inspect_replicas(struct cluster *cluster);
/* Whether the output of a process says in words that damage has stopped it or a part of it, and shows no crash. */
bool output_refuses_damage(const char *output, bool has_ended);
/* The first difference of two lists of struct live_copy, in words; NULL: there is none. The caller frees it. */
char *replicas_difference(const struct world_shape *shape, const GArray *const copies[2], const uint32_t nodes[2]);

/* ---- evaluate.c: checks properties ----
 * Turns the log of a real run into measures, verdicts about properties, and the events of its trace. */

struct live_judgement { /* the caller frees `measures`, `latencies` and `events` */
    struct measures *measures;
    GArray *latencies;            /* struct latency_bin */
    struct history_totals totals; /* a property that was not exercised is not tested */
    GArray *events;               /* struct event, with one EVENT_BROKEN or EVENT_LOST for each breach */
    uint64_t undecided;           /* missing messages that may have reached a delivery limit; they count as exhausted */
};

/* `unpromised`: bits of the properties that the broker does not promise, whatever the shape says. */
struct live_judgement live_judge(const struct world_shape *shape, const struct live_log *log, const bool *unpromised);

/* ---- damaged_queues.c: queues with too many damaged disks ---- */

/* By queue: it had too many damaged disks to promise durability. The caller frees it. */
bool *exposure_find(const struct world_shape *shape, const struct live_log *log);

/* ---- calibrate.c: measures this machine ---- */

struct processor_time { /* of the processors that this process may use, in ticks */
    double busy, all;
};
struct processor_time machine_processor_time(void);

/* Medians: half of a round trip to a host, and a small write with fdatasync(). */
int64_t machine_latency_ns(const struct lan *lan);
int64_t machine_fsync_ns(void);

/* The median time of one trip between two processes, with their waking and their work. It follows from the confirms
 * before the first fault for which a producer has waited alone, or from the deliveries of a log without confirms.
 * 0: there is none. */
int64_t machine_trip_ns(const struct live_log *log, const struct world_shape *shape);

/* ---- workload_process.c: runs a workload alongside the clients ---- */

/* These do nothing if there is no workload. It begins together with the load. */
void workload_begin(struct cluster *cluster);
/* Tells it when a fault will next begin or end, and takes over its finding. */
void workload_tend(struct cluster *cluster, int64_t fault_ns);
void workload_node_starts(const struct cluster *cluster, uint32_t node);
/* After the last fault: waits for its last tests. */
void workload_finish(struct cluster *cluster, bool nodes_serve);

/* ---- workload_command.c: a command of the user as the workload ---- */

#define WORKLOAD_OUTPUT "workload.log" /* in the sandbox */

void workload_command_start(struct cluster *cluster, const char *line);
/* Judges its status of wait(). */
void workload_command_ended(struct cluster *cluster, int wait_status);
/* As workload_finish(). */
void workload_command_finish(struct cluster *cluster, bool nodes_serve);

/* ---- cpu_quota.c: slows nodes in busy loops ---- */

void quota_tend(struct cluster *cluster);
/* As cluster_due_ns(). */
int64_t quota_due_ns(const struct cluster *cluster);

/* ---- triggers.c: events that start faults ---- */

struct happening {
    uint32_t event, actor, queue; /* enum event_kind; the queue can be EVENT_NO_QUEUE */
};

struct triggers {
    const struct cluster *cluster;
    uint64_t read;    /* events of the log */
    GArray *watchers; /* pid_t */
    int elections;    /* a pipe of struct happening from them */
    bool of_fsyncs;
};

/* They live as long as their process. */
void triggers_init(struct triggers *triggers, const struct cluster *cluster);
/* From now on, only these events wake the driver: a bit for each enum event_kind. */
void triggers_await(struct triggers *triggers, uint64_t events);
/* Appends each struct happening since the last call. */
void triggers_read(struct triggers *triggers, GArray *happenings);

/* ---- message_states.c: the state of each message ---- */

struct tally_copy {
    uint32_t sent, fresh; /* publishes; deliveries without the flag `redelivered` */
    uint32_t delivered, processed, requeued;
    bool answered; /* or given up, or sent without confirms */
    bool confirmed, kept;
    bool damaged;                     /* the final reading may have had it with other bytes */
    bool passed;                      /* a log has it before the position of its group */
    bool refused;                     /* by a consumer, without requeue */
    bool acked;                       /* a consumer has sent a positive ack */
    uint16_t deaths;                  /* that the witness has seen */
    uint16_t letter_delivered;        /* the deaths of the last delivery */
    const struct scenario_turn *turn; /* of the last death; NULL: its queue has no dead letters */
    bool puzzling;                    /* the witness has missed a death */
};

struct tally_queue {
    int64_t open;    /* confirmed, sent without confirms or delivered, and not processed */
    int64_t waiting; /* confirmed and not delivered */
};

struct tally {
    const struct world_shape *shape;
    GArray **copies;            /* by actor: struct tally_copy, by sequence and then by queue */
    struct tally_queue *queues; /* the last one: no queue */
    int64_t unanswered;
};

struct tally *tally_new(const struct world_shape *shape);
void tally_free(struct tally *tally);
void tally_add(struct tally *tally, const struct observation *seen);
/* The copy in the queue live_origin(message), until the next tally_add(). NULL: it was not meant for this queue. */
struct tally_copy *tally_find(const struct tally *tally, const struct message *message);
/* Whether no producer waits for an answer, and no consumer for a message. */
bool tally_is_done(const struct tally *tally);

/* Whether a missing message may have left by a rule that the witness has not seen. `shaken`: see cluster.h. */
bool tally_is_doubtful(const struct tally *tally, bool shaken);

/* Each queue of a producer, for `position` 0 to further_count. The number of queues stands for no queue. */
static inline uint16_t producer_queue_at(const struct scenario *scenario, const struct scenario_producer *producer,
                                         uint32_t position)
{
    return (uint16_t)(position == 0 ? MIN(producer->queue, scenario->queue_count) : producer->further[position - 1]);
}

/* ---- derived_measures.c: inferred measures ---- */

struct derived_queue {
    uint64_t absent; /* confirmed and processed records that were not found in the log */
    bool was_read;
    bool may_loop; /* a group may repeat its records without a commit */
    bool rejections_unknown, exhaustion_unknown;
};

/* `queues` has an entry for each queue. */
void derived_observe(struct derived_queue *queues, const struct scenario *scenario, const struct observation *seen);
void derived_record_close(struct derived_queue *queue, const struct tally_copy *copy);
/* `nodes_hit`: a fault has hit a node or one of its links. */
void derived_put(struct measures *measures, const struct scenario *scenario, const struct live_log *log,
                 const struct derived_queue *queues, bool nodes_hit);

/* ---- recovery.c: queues that stay down ---- */

/* Adds a struct downtime that lasts for each such queue. The tally has the whole log. */
void recovery_judge(const struct live_log *log, const struct tally *tally, struct recorder *recorder);

/* ---- removals.c: expired and dropped messages ----
 * The witness reports expired and dropped messages only at the end of a run, so they would seem to wait until then.
 * But a queue keeps the order of each producer. When it delivers a message, it has removed the earlier ones that it
 * has skipped. */

struct removals;

struct removals *removals_new(const struct live_log *log);
void removals_free(struct removals *removals);
/* Sets the index in the log of the next removal that this delivery has passed. It names each one once. False: none. */
bool removals_next(struct removals *removals, const struct message *delivered, uint64_t *ret_index);

/* ---- schedule.c: applies faults ---- */

/* It lives as long as its process. */
struct schedule *schedule_new(struct cluster *cluster);
/* Begins and ends the faults that are due. */
void schedule_advance(struct schedule *schedule);
/* Ends all faults for ever. */
void schedule_heal(struct schedule *schedule);
/* When the next fault will begin or end, since the load phase began; NS_NEVER: none will. */
int64_t schedule_due_ns(const struct schedule *schedule);

#endif
