/* Declares the event log of a run on a real broker (`crashq live`). All processes of the run append to it in shared
 * memory, and evaluate.c computes the results from it.
 *
 * A client logs an action before it performs it, and an input after it has arrived. So causes precede their effects
 * in the log, and a killed client has done nothing that the log lacks. */
#ifndef CRASHQ_LIVE_LOG_H
#define CRASHQ_LIVE_LOG_H

#include <glib.h>
#include <limits.h>
#include <signal.h>

#include "models/base/units.h"
#include "real/brokers/workload/workload.h"
#include "sim/world/history.h"
#include "sim/world/real_finding.h"

#define LIVE_NODES_MAX 16
#define LIVE_CLIENTS_MAX 100
#define LIVE_ACTORS_MAX (LIVE_NODES_MAX + LIVE_CLIENTS_MAX)
#define LIVE_RECIPE_BYTES (64 << 10)
#define LIVE_TRACER_EVENT_BYTES (256U << 20)
#define LIVE_PPM 1000000
#define LIVE_WAKE_SIGNAL SIGUSR1 /* to the driver: an event has happened for which a fault waits */

enum live_stage { STAGE_BOOT, STAGE_DECLARE, STAGE_LOAD, STAGE_DRAIN, STAGE_COUNT_REST, STAGE_DONE };

struct live_record { /* as struct history_event */
    int64_t time_ns, late_ns;
    uint32_t fault, actor, value;
    uint8_t kind;
    _Atomic bool written;
    struct observation seen;
};

struct live_order {                  /* of the faults to a client */
    _Atomic bool stalled;            /* it finishes no work */
    _Atomic int64_t stalls_until_ns; /* unless the drain heals it; 0: unknown */
    _Atomic int64_t factor_ppm;      /* of its rate or its service times; 0: none */
};

struct live_machine {
    int64_t boot_min_ns, boot_max_ns; /* of restarted nodes; 0: none has restarted */
    int64_t latency_ns, fsync_ns;     /* medians, without load */
    int64_t late_max_ns;              /* the longest time that a short sleep took too long */
    double busy_share;                /* of all processors, in the load phase */
    double clients_cpu_s;
};

struct live_run_spec { /* of a run in virtual time: its plan, for the processes of command_cluster.c */
    uint64_t seed;
    bool probes;                       /* only try whether this machine permits a run */
    bool has_program, discards_writes; /* see struct live_program, whose text replaces that of the scenario */
    uint32_t program_host;
    uint64_t host_tmp_device; /* the caller's /tmp is on this device */
    char file[PATH_MAX], broker[PATH_MAX], server[PATH_MAX], runtime[PATH_MAX], version[64];
    bool has_command; /* the workload is one, and gets the caller's working directory, PATH and HOME */
    char directory[PATH_MAX], path[8 * PATH_MAX], home[PATH_MAX];
    char recipe[LIVE_RECIPE_BYTES]; /* its text; empty: the broker is built in */
};

struct live_death_note { /* of the first node that ended by itself after the load had begun */
    uint32_t node;       /* from 1; 0: there is none */
    int64_t time_ns;
    char text[200];
};

/* Counts the tests of inspect.c that passed after the last fault. */
struct live_inspected {
    uint64_t nodes;    /* restarted nodes that accept connections */
    uint64_t queues;   /* queues and streams whose replicas have all caught up */
    uint64_t messages; /* messages that are equal on all replicas */
};

struct live_log {
    _Atomic int stage; /* enum live_stage */
    _Atomic int64_t began_ns;
    int64_t began_date_ns;      /* the same moment on the wall clock, which the lines of the nodes show */
    _Atomic int64_t reached_ns; /* see live_progress_ns() */
    _Atomic uint64_t count;
    uint64_t capacity;
    uint64_t seed;
    size_t bytes;           /* of its mapping */
    char failure[600];      /* why the run has no result */
    uint32_t culprit;       /* the node that `failure` is about, from 1; 0: none */
    char inconclusive[600]; /* why the result is incomplete */
    char limit[200];        /* the first limit of the supervisor that the run met. It also sets `inconclusive` */
    int64_t slowed_ns[LIVE_NODES_MAX]; /* when each node first exceeded its quota; 0: never */
    bool refuses_damage;               /* a node has refused its damaged files. It also sets `inconclusive` */
    struct live_death_note death;      /* also a doubt or a finding */
    struct real_finding finding;
    struct live_inspected inspected;
    struct live_run_spec spec;
    uint64_t gone;       /* bit for each of the first 64 queues that no longer existed at the end */
    bool uncounted;      /* the messages that the queues have kept are unknown */
    bool delays, resets; /* the kernel can delay packets; it can reset connections */
    bool is_virtual;     /* its times are those of the supervisor */
    bool by_library;     /* the clients report no connections and no single publishes */
    pid_t driver;
    _Atomic uint64_t awaited;                /* bit per enum observation_kind that wakes the driver */
    _Atomic uint32_t starts[LIVE_NODES_MAX]; /* of processes */
    struct live_machine machine;
    struct live_order orders[LIVE_ACTORS_MAX];
    _Atomic bool attempts[LIVE_ACTORS_MAX]; /* it will still publish, process or subscribe */
    _Atomic bool ready[LIVE_ACTORS_MAX];    /* by_library: the load can begin */
    char config[16384];                     /* the file of the first node */
    char damages[4096];                     /* a line for each damaged file */
    bool has_workload;
    struct workload_history workload;
    /* Of a run with a program. */
    bool unstarted;     /* `failure` says that its command cannot start */
    bool keeps_writes;  /* `discards_writes` has not worked */
    char temporary[64]; /* the program's TMPDIR */
    _Atomic size_t event_bytes;
    _Atomic bool event_overflow;
    char tracer_events[LIVE_TRACER_EVENT_BYTES]; /* about the program: each struct, and then its bytes */
    struct live_record records[];
};

struct live_log *live_log_new(void);
/* A file in memory with an empty log and the text of a scenario, for another program. -1: see errno. */
int live_log_create(const char *scenario);
/* The log in such a file, and its text. NULL: see errno. */
struct live_log *live_log_map(int file);
const char *live_log_scenario(const struct live_log *log);
void live_log_free(struct live_log *log);

int64_t live_clock_ns(void);
/* Since the load phase began. */
int64_t live_now_ns(const struct live_log *log);

/* About the same, for a process outside of the run. */
int64_t live_progress_ns(const struct live_log *log);

/* A full log drops the event. */
void live_log_add(struct live_log *log, const struct history_event *event);
void live_log_observe(struct live_log *log, const struct observation *seen);
uint64_t live_log_count(const struct live_log *log);
/* False: the writer of this event has not finished it, or was killed. The event points into the log. */
bool live_log_at(const struct live_log *log, uint64_t index, struct history_event *ret_event);

/* Gets memory for the next events, so that no client waits for it. */
void live_log_prepare(const struct live_log *log);

/* Both keep the first text, and return false. */
bool live_fail(struct live_log *log, const char *format, ...) G_GNUC_PRINTF(2, 3);
bool live_inconclusive(struct live_log *log, const char *format, ...) G_GNUC_PRINTF(2, 3);

#endif
