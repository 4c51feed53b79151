/* Runs the trials that explain a result. A trial reruns one seed with arguments of --set, or without some faults. The
 * searches only propose trials and judge their runs; the budget, the forks, the cache and the threads are here.
 *
 * All searches with the same `struct trials` draw on one budget, which is set before the first one. It counts events,
 * not time, and trials are charged in the order in which they were proposed. So a search has the same findings on every
 * machine and with any number of threads. No verdict depends on a trial. */
#ifndef CRASHQ_EXPLAIN_TRIALS_H
#define CRASHQ_EXPLAIN_TRIALS_H

#include "commands/study/explain/trials/forks.h"

#define LONG_RUN_EVENTS 2000000u /* a few seconds */

struct trial_spec {
    const struct run_result *like;   /* the run that it resembles, which gives its seed and its expected cost */
    guint64 later;                   /* it has a seed that is so much higher */
    double length;                   /* its expected cost, as a multiple; 0: 1 */
    char **sets;                     /* see trials_scenario(); or NULL */
    const struct scenario *scenario; /* replaces that of the trials if no key can make the change; or NULL */
    bool required;                   /* its search needs a fixed number of these, so only a strict budget stops it */
    bool detailed;                   /* the run has full measures instead of compact ones, but no oracle */
    /* Only for a detailed trial, which must be alone in its list if it changes nothing else: */
    const GArray *faults;     /* struct occurrence, some omitted. NULL: all, and the next two do not apply */
    int64_t due_ns, until_ns; /* see forks_repeat() */
};

struct trials { /* the caller sets the members up to `left`, and zeroes the others */
    const struct scenario *scenario;
    const struct tree_node *source;  /* of its file. NULL: the `tree` of the scenario stands for it */
    const struct world_shape *shape; /* needed for trials that change nothing but the faults */
    struct runner runner;            /* gives the number of threads, and shows the progress */
    guint64 left;                    /* the budget, in events */

    guint64 multiple; /* of --rerun-budget, which makes the budget strict: no trial exceeds it. 0: the last one may */
    bool cut_short;   /* a trial did not fit */
    guint64 runs, events;
    struct forks forks;
    struct trial_cache *cache;
    GHashTable *charged;         /* the cached runs that were paid for, by trial */
    struct run_result *uncached; /* the last such run */
    const _Atomic bool *stop;    /* only in a search that runs ahead */
};

/* ---- the budget ---- */

/* Sets the usual budget for explaining this experiment. */
void trials_budget(struct trials *trials, const struct experiment *experiment);
/* The same for `crashq run`. `multiple` is that of --rerun-budget, or 0 for the default: 1 after a long run, and
 * otherwise the usual budget. */
void trials_budget_of_run(struct trials *trials, const struct experiment *experiment, guint64 multiple);
/* New trials of the same scenario, for a caller that divides one budget among several scenarios. */
struct trials trials_like(const struct trials *other, guint64 events);
/* Whether a rerun of about so many events may begin. If it does not come from here, its caller charges it. */
bool trials_afford(struct trials *trials, double expected);
void trials_charge(struct trials *trials, guint64 events);
void trials_clear(struct trials *trials);
guint64 experiment_events(const struct experiment *experiment); /* of all runs */
/* How many events of such a run take as long as so many events of a busy one. */
guint64 events_affordable(const struct run_result *run, double events);

/* ---- trials ---- */

/* The scenario as it was written, and with all defaults. These and the next one last until trials_clear(). */
const struct tree_node *trials_written_tree(struct trials *trials);
const struct tree_node *trials_tree(struct trials *trials);
/* The scenario that `crashq run` has with these further arguments of --set ("PATH=VALUE", ending with NULL). So a
 * default that depends on a changed key changes with it. NULL: it is invalid. */
const struct scenario *trials_scenario(struct trials *trials, char **sets);

/* `changed` has the scenario of the trial if that has `sets`, and is NULL if they are invalid. `run` is NULL then, too,
 * or if it became too long. Both last until trials_clear(), except that the run of a trial with its own `scenario`, or
 * with `faults` and no `sets`, lasts only until the next trial. Returns false to end the list. */
typedef bool trial_judge(void *context, guint index, struct experiment *changed, const struct run_result *run);
/* Runs a list of struct trial_spec in parallel, and passes each one to `judge` in their order. Returns true if the
 * judge has accepted all, and false also if the budget or an interrupt ended the list. */
bool trials_judge(struct trials *trials, const GArray *list, trial_judge *judge, void *context);
/* The run of a list with one detailed trial. NULL: it is invalid, does not fit the budget, or did not reach its end. */
const struct run_result *trial_measure(struct trials *trials, struct trial_spec trial);
/* The exit status of runs (struct run_result) that a judge got with the same `changed`. */
int trials_status(const struct experiment *changed, GPtrArray *runs);

/* ---- running ahead ----
 * Most searches need each answer before they propose the next trial. So the other cores run the later searches
 * meanwhile, on copies of the budget, only to fill the cache. In its turn, each search is repeated and charged. */

/* Changes nothing but its trials, and discards its findings. */
typedef void search_ahead(struct trials *trials, const struct experiment *experiment);
/* Starts these searches, which end with NULL, on the spare threads. A strict budget allows none. */
struct lookahead *lookahead_begin(struct trials *trials, const struct experiment *experiment,
                                  search_ahead *const *searches);
/* They begin no further trial. */
void lookahead_stop(struct lookahead *ahead);
void lookahead_free(struct lookahead *ahead);

#endif
