/* Runs the commands of a user's program as a process manager would: it starts them, signals some of them for a fault,
 * and restarts those whose role asks for that.
 *
 * Each copy of each role is a part, numbered from 1. Its main process is the one that the process set has started, and
 * the tracer counts all descendants of that process to the same part. Sets of parts are bits. The process set only
 * decides. Its owner performs the starts and signals, through supervisor.h or through hosts.h.
 *
 * During a rollout, a part has two pods. The fault signals the old one, and the manager looks after the new one. */
#ifndef CRASHQ_SUPERVISOR_PROCESS_SET_H
#define CRASHQ_SUPERVISOR_PROCESS_SET_H

#include <stdbool.h>
#include <stdint.h>

#include "real/supervisor/sandbox/service_manager.h"

#define PROCESS_SET_SEPARATOR "\037" /* this word stands between the commands of the parts */
#define PROCESS_SET_ALL UINT32_MAX
#define PROCESS_SET_PARTS_MAX 31

struct scenario;
struct scenario_fault;
struct scenario_program;

struct process_set_state {
    uint32_t running, populated; /* the parts that have their main process; any process */
    uint32_t old_pods;           /* ... a process of an old pod, which the other members ignore */
    uint8_t statuses[PROCESS_SET_PARTS_MAX + 1];
    bool signalled[PROCESS_SET_PARTS_MAX + 1]; /* the status comes from a signal, not from exit() */
};

struct process_set_signal {
    uint32_t parts;
    int number; /* 0: none. After SIGSTOP, the parts continue with any other one */
    bool main_only;
    uint32_t old_pods; /* in these parts, it goes to the old pod instead of the current one */
    bool makes_old;    /* the current pods of the parts become old ones */
};

struct process_set_owner {
    int (*start)(void *context, uint32_t part, uint32_t pod); /* returns an errno, or 0 */
    struct process_set_state (*signal)(void *context, struct process_set_signal signal);
    void *context;
};

struct process_set_part {
    int64_t started_ns, due_ns; /* due_ns: of its restart after an end by itself; NS_NEVER: none */
    int64_t burst_ns;           /* the first one of its latest starts */
    int64_t kill_ns;            /* see process_set_end() */
    uint32_t starts, pauses;
    uint32_t pod; /* from 0. A pod that gets SIGTERM is replaced. A crash only restarts its container */
};

struct process_set {
    const struct scenario_program *program;
    struct process_set_owner owner;
    uint32_t count;
    uint32_t running;   /* as far as it has seen */
    uint32_t down;      /* a fault has ended them, or they have never run */
    uint32_t replaced;  /* ... but only their old pods, because a rollout has started new ones */
    int64_t sigterm_ns; /* when these old pods get SIGTERM; NS_NEVER: they have got it */
    bool is_gone;       /* nothing that is down has a process left */
    bool has_ended;     /* all parts have ended by themselves, and for good */
    uint32_t status;    /* ... the last one that is not 0 */
    struct process_set_part parts[PROCESS_SET_PARTS_MAX + 1];
};

/* The words of one part. The caller frees them with g_free(), and they borrow their texts. Part 0 is the first one. */
char **process_set_words(char *const *command, uint32_t part);

/* NULL if `program` is NULL or has no role for this part. */
const struct scenario_role *process_set_role(const struct scenario_program *program, uint32_t part);

/* The first time after `after_ns` at which the scenario has a fault of the program, or NS_NEVER. Owners hold the parts
 * from that time until the fault has begun, so it hits exactly between two system calls. */
int64_t process_set_fault_ns(const struct scenario *scenario, int64_t after_ns);

/* It borrows `program`. */
void process_set_init(struct process_set *process_set, char *const *command, const struct scenario_program *program,
                      struct process_set_owner owner);
/* Starts the ended parts. Returns an errno, or 0. */
int process_set_start(struct process_set *process_set, int64_t now_ns);
/* Sends SIGTERM as each role asks, or SIGKILL. The parts stay down until process_set_start(). */
void process_set_inject(struct process_set *process_set, uint32_t parts, int number);
/* Begins a `kill` or `stop` fault, and returns when the owner must send SIGKILL to the parts that are down, or
 * NS_NEVER. With `grace: manager`, each part gets its own grace period, and process_set_tend() enforces all but the
 * longest. */
int64_t process_set_end(struct process_set *process_set, const struct scenario_fault *fault, int64_t now_ns);
void process_set_pause(struct process_set *process_set, uint32_t parts, bool begins);
/* Follows the ends of processes, and restarts parts. Returns when it is due again. */
int64_t process_set_tend(struct process_set *process_set, int64_t now_ns);

#endif
