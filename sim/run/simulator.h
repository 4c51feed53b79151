/* The simulator. It gives each pending action of a world a due time and applies the actions in that order. Latency,
 * bandwidth, CPU, disk, clocks, pauses and cuts affect a run only through due times. */
#ifndef CRASHQ_SIMULATOR_H
#define CRASHQ_SIMULATOR_H

#include "models/base/host.h"
#include "models/base/quantiles.h"
#include "sim/world/history.h"
#include "sim/world/world.h"

struct simulator;

/* All zero at first. The tables only save time: a run with filled ones has the same result. */
struct simulator_tables {
    struct quantiles latencies, fsyncs;
};

/* One occurrence of a fault in an earlier run with the same seed. */
struct occurrence {
    uint32_t fault;
    bool omitted;
    int64_t begin_ns, end_ns;
};

/* The time for which a group of consumers has worked, in equal periods that cover twice the load phase. */
#define BUSY_PERIODS 128
struct busy_times {
    int64_t ns[BUSY_PERIODS];
    int64_t off_ns[BUSY_PERIODS]; /* the time for which the autoscaler kept workers off */
};
static inline int64_t busy_period_ns(const struct scenario *scenario)
{
    return scenario->duration_ns / (BUSY_PERIODS / 2) + 1;
}

/* Steps of the same sort do the same things (step_classes.c). A sort with few steps leads to a rare state. */
#define STEP_SORTS 512
struct step_sort {
    uint64_t digest;
    int64_t time_ns; /* of one of its steps, chosen at random */
    uint32_t steps;  /* 0: the place is free */
    uint16_t actor;  /* of that step */
    bool marked;     /* its steps reach a mark */
};
struct step_sorts {
    struct step_sort all[STEP_SORTS];
};

struct simulator_options {
    uint64_t seed;
    history_sink sink; /* may be NULL */
    void *sink_context;
    /* Called after each action, with the choices made in it; may be NULL. For reproducers and tests. */
    void (*applied)(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                    const struct world_effects *effects);
    void *applied_context;
    /* now_ns is 0 in every step, as in a check, so that a test can compare the states of both */
    bool untimed_inputs;
    /* Saves time by skipping the oracle and the fingerprint, so their totals mean nothing. A run with `cluster.verify`,
     * a worker check or a guest keeps them. */
    bool only_measures;
    struct simulator_tables *tables; /* borrowed, for one run at a time; NULL: it has its own */
    /* Repeats a run without some of its faults: all occurrences of that run, in their order. Only those that are not
     * omitted can begin. They keep their times and their draws. NULL: this is no repetition. */
    const struct occurrence *occurrences;
    uint32_t occurrence_count;
    struct busy_times *busy; /* by group of consumers, all zero at first; may be NULL */
    struct step_sorts *sorts; /* of the load phase, all zero at first; may be NULL */
    uint32_t branch_faults;  /* so many faults at the end of the scenario's list strike only in a branch */
};

/* Why an occurrence of a fault had no effect: the `value` of HISTORY_FAULT_SKIPPED. */
enum fault_skip {
    SKIP_ACTIVE = 1,   /* the previous occurrence was not over */
    SKIP_DOWN,         /* the target, `actor`, was down */
    SKIP_DISCONNECTED, /* the target, `actor`, had no connections */
    SKIP_NO_LEADER,    /* the queue had no leader */
    SKIP_NO_LINK,      /* the targets had no connections to each other */
    SKIP_ONE_SITE,     /* a promotion found no standby */
    SKIP_SERVES,       /* ... that its site was promoted already */
    SKIP_NO_DATA,      /* the target, `actor`, had no synced record, or only a damaged log */
};

/* `shape` is borrowed. */
struct simulator *simulator_new(const struct world_shape *shape, const struct simulator_options *options);
void simulator_free(struct simulator *sim);

enum simulator_status {
    SIMULATOR_RUNNING,
    SIMULATOR_DONE,   /* the end of the run, after liveness was judged */
    SIMULATOR_FULL,   /* a part reached its limit: see simulator_failure() */
    SIMULATOR_BROKEN, /* a CHECK failed: see simulator_check(). the run cannot continue */
};
/* Runs until virtual time `until_ns` (NS_NEVER: to the end), but at most `events_max` more events (0: no limit). */
enum simulator_status simulator_run(struct simulator *sim, int64_t until_ns, uint64_t events_max);
int64_t simulator_now(const struct simulator *sim);
const struct history_totals *simulator_totals(const struct simulator *sim);
const struct world *simulator_world(const struct simulator *sim);
const char *simulator_failure(const struct simulator *sim);              /* the limit that was reached; NULL: none */
const struct host_failure *simulator_check(const struct simulator *sim); /* the CHECK that failed; NULL: none */
/* Ends a run in its drain if only timeouts can still happen, and the oracle finds nothing broken or open. */
enum simulator_status simulator_end_if_idle(struct simulator *sim);
/* Of a new run: no fault begins before this time. */
int64_t simulator_calm_ns(const struct simulator *sim);

/* ---- snapshot.c ---- */

#define SAVED_BYTES_MAX (UINT64_C(64) << 20)

/* The memory that a snapshot would need. */
uint64_t simulator_state_bytes(struct simulator *sim);
/* False: the run has a guest, has failed, or its state is larger than SAVED_BYTES_MAX. */
bool simulator_can_save(struct simulator *sim);
/* The whole state of a run, but not that of its sink, `busy` and `sorts`. NULL: it cannot be saved. */
struct saved_run *simulator_save(struct simulator *sim);
/* Puts a run that has not failed back to a state that it has saved. It goes on with these options, which have the same
 * seed. */
void simulator_restore(struct simulator *sim, const struct saved_run *saved, const struct simulator_options *options);
void saved_run_free(struct saved_run *saved); /* NULL: no effect */

/* One future of a run. It has the events of an ordinary scenario: `load_ns` is its duration and limits each `until`.
 * It lacks the other `branch_faults`, and each fault for which fault_is_after() is true. */
struct run_branch {
    uint32_t first, count; /* of the `branch_faults`, those that strike; none is due yet */
    int64_t load_ns;
};
void simulator_branch(struct simulator *sim, struct run_branch branch);

/* Whether a fault cannot begin in a load phase of this length. */
static inline bool fault_is_after(const struct scenario_fault *fault, int64_t load_ns)
{
    return (fault->recurring ? fault->from_ns : variate_at(&fault->at, 0)) >= load_ns;
}

#endif
