/* The interface of `crashq hunt`, which searches random seeds and scenarios for failing runs, and of `crashq shrink`,
 * which reduces a failing scenario to a small one. */
#ifndef CRASHQ_LAB_SEARCH_H
#define CRASHQ_LAB_SEARCH_H

#include <glib.h>

#include "commands/lab/search/hunt/hunt.h"
#include "commands/lab/search/swarm/swarm.h"
#include "commands/study/experiment/experiment.h"
#include "sim/world/shape/shape.h"

/* ---- explicit_faults.c ---- */

/* Runs this seed again, and returns the faults that began until `until_ns` (struct tree_node), in their order. Targets
 * such as the leader of a queue stay as written. */
GPtrArray *explicit_faults(struct world_shape *shape, guint64 seed, int64_t until_ns);
/* The kind of fault that this list has for a fault of the scenario, which can be a random one. */
const struct fault_kind *explicit_kind(const struct scenario_fault *fault);

/* ---- failure.c ---- */

struct failure {
    const char *property; /* the name of the broken property; NULL: an expectation or a CHECK failed */
    char *expectation;    /* as written, such as "lost = 0" */
    const char *harm;     /* of the expectation `harm`: the name of the worst kind that it forbids; otherwise NULL */
    const char *detail;   /* of the property, as in struct real_finding; or NULL */
    const char *known;    /* as in struct real_history */
    char *check;          /* see run_stopped() */
    gboolean promised;    /* the property was promised; otherwise it is a finding */
    const char *action;   /* such as "power-off"; NULL: no fault began before */
    bool is_late;         /* `action` is left out of the cause, because that fault may be unrelated */
    int64_t broke_ns;
    enum job_fate fate;   /* of `on-time`: that of the first late job */
    enum job_state delay; /* ... and where it spent the most time, unless it failed */
    /* Set only by a reduction, which keeps them: */
    enum loss_kind loss;
    bool needs_faults; /* the expectation does not fail without them */
    bool in_storm;     /* the run of the failed expectation ends in a retry storm */
};

/* A shape for runs whose failures are wanted. Its oracle judges all properties after a violation, so the time of a loss
 * is known even if another property broke before. */
struct world_shape *failure_shape(const struct scenario *scenario);
/* Finds the first cause of a run: a promised property, otherwise a CHECK that ended it, otherwise an expectation,
 * otherwise, with `findings`, any property. False: there is none. */
gboolean failure_find(const struct world_shape *shape, const struct run_result *result, gboolean findings,
                      struct failure *ret);
/* Whether a run failed for the same cause, perhaps among others. A promise must still be one. *ret_broke_ns is the
 * time. */
gboolean failure_repeats(const struct failure *failure, const struct world_shape *shape,
                         const struct run_result *result, int64_t *ret_broke_ns);
/* Whether the failure is that of an expectation, and a simulation of the same seed without faults does not have it. */
bool failure_needs_faults(const struct failure *failure, const struct world_shape *shape,
                          const struct run_result *result);
/* The event that lost the message behind this failure of the run. Its kind is unknown if the failure is no loss. */
struct loss_event failure_loss(const struct failure *failure, const struct world_shape *shape,
                               const struct run_result *result);
/* "lost = 0 failed after power-off"; free it with g_free(). */
char *failure_text(const struct failure *failure);
void failure_clear(struct failure *failure);

/* ---- fault_cycles.c ---- */

/* A scenario without faults, with so many rounds of drawn ones. It has this seed. NULL: it is not valid then. */
struct scenario *rounds_generate(const struct scenario *base, guint64 count, guint64 seed);

/* ---- shrink.c ----
 * Reduces a failing run to a short scenario that fails for the same cause. */

struct shrunk {
    struct tree_node *tree; /* the scenario; names of recorded traffic are relative to the original file */
    guint64 seed;
    struct failure failure;
    guint64 runs;       /* number of simulated runs */
    guint64 events;     /* ... and of events in the candidates' completed runs */
    GPtrArray *removed; /* by shrink_run(): the settings of the design that are gone (char *) */
};

enum shrink_flag {
    SHRINK_FINDINGS = 1,    /* properties that are not promised count as failures */
    SHRINK_KEEP_DESIGN = 2, /* it reduces only the faults, the load and the times */
};

/* NULL: this run does not fail, or it was interrupted. After an interrupt later on, the result is the shortest scenario
 * so far. The result does not depend on `jobs`. */
struct shrunk *shrink_run(const struct scenario *scenario, guint64 seed, unsigned flags, guint jobs, gboolean quiet);
/* The same for a scenario of the swarm or of rounds, with its seed. Its faults overlap, so the last one before the
 * failure is no part of the cause. The `fixed` keys, which can be NULL, stay. The result is also NULL if the run never
 * ends, and no shorter one that ends fails. */
struct shrunk *shrink_drawn(const struct scenario *scenario, const struct tree_node *fixed, guint jobs, gboolean quiet);
/* The same for the scenario of a check (small_check.c). NULL: it has no counterexample, or was interrupted. */
struct tree_node *shrink_checked(const struct scenario *scenario, const struct tree_node *fixed, guint jobs,
                                 gboolean quiet);
/* This cause, such as "durability broken"; free it with g_free(). */
char *shrink_generated_cause(const struct failure *failure);
void shrunk_free(struct shrunk *shrunk);
/* command_shrink.c: runs the short scenario, and writes its results. `file` is the file of the original scenario.
 * Returns its text, which names the copies of recorded traffic; free it with g_free(). NULL: an error was printed, or
 * the run was interrupted. */
char *shrunk_write(struct shrunk *shrunk, const char *file, const struct output_options *output, const char *directory);

#endif
