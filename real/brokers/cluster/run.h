/* Plans, performs and evaluates one run on a real broker, in real or virtual time. Start reading at driver.c. */
#ifndef CRASHQ_CLUSTER_RUN_H
#define CRASHQ_CLUSTER_RUN_H

#include <sys/types.h>

#include "analysis/result/result.h"
#include "commands/study/experiment/experiment.h"
#include "real/brokers/cluster/broker.h"

/* ---- sandbox.c ---- */

/* Where the files of the sandbox are inside it. This hides the sockets of the host's services, too. */
#define SANDBOX_HOME "/run"
#define SANDBOX_SCRATCH SANDBOX_HOME "/tmp" /* all nodes can write here */
#define LIVE_DISK_GIB 2 /* in virtual time: the files and the output of all nodes, which are in memory */

struct sandbox {
    char *directory; /* its files, from outside */
    pid_t reaper;
    int line;       /* a socket to the reaper */
    bool in_memory; /* its files end with the reaper */
};

/* The caller has no other running thread. Failures, also later ones, go to the log. After a success, call
 * sandbox_close(). */
bool sandbox_open(struct sandbox *sandbox, struct live_log *log, void (*run)(void *context), void *context);
/* The same in virtual time, from any thread, which must also close it. `file` holds the log. */
bool sandbox_launch(struct sandbox *sandbox, struct live_log *log, int file);
/* Whether all processes inside have ended within this time; -1: no limit. */
bool sandbox_wait(const struct sandbox *sandbox, int timeout_ms);
/* Ends all processes, and deletes the files. */
void sandbox_close(struct sandbox *sandbox);

/* For a reaper. The first one enters a user namespace and `others`; the second one fails with errno and a remedy. */
bool sandbox_own(struct live_log *log, int others);
bool sandbox_forbidden(struct live_log *log, const char *step);
/* Tells crashq that the run has ended, and waits until crashq has read the files. */
void sandbox_linger(int line);

/* Inside: writes a file that only its owner can read. */
bool sandbox_write(struct live_log *log, const char *path, const char *text);

/* ---- launch_run.c ----
 * Runs a scenario on processes of a real broker, in real time or under the supervisor in virtual time.
 *
 * A run takes place in a sandbox (sandbox.c) with a network of its own (lan.h). Its first process, the driver
 * (driver.c), starts the nodes and clients (cluster.h) and applies the faults (schedule.c). All of them write one
 * history (log.h), from which the caller computes measures and verdicts (evaluate.c). */

#define LIVE_LEDGER SANDBOX_HOME "/ledger"
#define LIVE_LEDGER_VARIABLE "CRASHQ_LEDGER"

/* A real program in place of the clients, in virtual time. It starts once, and lives through each scenario in turn. */
struct live_program {
    char **command, **environment;
    char **scenarios; /* their texts, after served_prepare(). They differ only in their faults and lengths */
    bool discards_writes;
    char *directory; /* only inside the run */
};

enum live_note_kind {
    NOTE_BEGINS, /* the next scenario */
    NOTE_ENDS,   /* with a `census` */
    NOTE_FAULT,  /* the members of a struct history_event */
    NOTE_SERVES, /* the node `actor` has restarted */
    NOTE_KILLED, /* the command has outlasted its grace */
    NOTE_EXITED, /* ... has ended by itself, with the status `value` */
    NOTE_LEDGER, /* `text` has `value` bytes of it, which the process `actor` has written */
};

struct live_note { /* the bytes of TRACER_EVENT_TOLD, without the unused part of `text` */
    enum live_note_kind kind;
    enum history_kind history;
    uint32_t fault, actor, value;
    struct live_census census;
    char text[1024];
};

struct live_plan {
    const struct world_shape *shape;
    const struct live_broker *broker;
    struct installation installation;
    uint64_t seed;
    bool delays, resets;                /* abilities of the kernel */
    bool is_virtual;                    /* it runs in virtual time, so a seed repeats it */
    const struct live_program *program; /* or NULL. `shape` is that of its first scenario */
};

/* Tries a sandbox without a broker, and sets the abilities. Returns NULL, or a problem that the caller frees. */
char *live_probe(struct live_plan *plan);

struct live_outcome {
    struct live_log *log;
    char *outputs[LIVE_ACTORS_MAX]; /* of each node, and of the clients of a library, as UTF-8; otherwise NULL */
    char *of_command;               /* the output of a workload that is a command; or NULL */
    /* These two can continue with the last lines of a node. */
    char *problem; /* why the run has no result; NULL: it has one */
    char *death;   /* a node has ended by itself during the run; NULL: none has */
};

/* Makes one run, and asks `goes_on` (or NULL) ten times a second. In real time, no other thread may run. */
struct live_outcome live_perform(const struct live_plan *plan,
                                 bool (*goes_on)(void *context, const struct live_log *log), void *context);
void live_outcome_clear(struct live_outcome *outcome);

/* ---- driver.c ---- */

/* The driver: it runs inside the sandbox. The run has succeeded if it ends at STAGE_DONE. */
void live_run(const struct live_plan *plan, struct live_log *log);
/* The delay that is added to each packet; 0: the run has the latency of the machine. */
int64_t live_delay_ns(const struct live_plan *plan);

/* ---- user_program.c ---- */

/* The caller frees the text. The results of the next two live as long as the driver. */
char *live_program_text(const struct live_program *program);
struct live_program live_program_read(const char *text);
const struct world_shape *live_program_shape(const char *file, const char *text);

/* ---- result.c ---- */

/* Judges a complete log. The `history` of the result has only its events. */
struct run_result *live_result(const struct live_plan *plan, const struct live_log *log);
/* Such as "load and faults, 12 of 60 s". The caller frees it. */
char *live_stage_text(const struct scenario *scenario, const struct live_log *log);

/* ---- evaluate.c ---- */

/* Whether a breach in this queue breaks a promise. */
bool live_is_promised(const struct world_shape *shape, const bool *unpromised, uint32_t queue, enum property property);

#endif
