/* `crashq check`, the model checker: it explores the possible orders of events (schedules) of a small scenario, with
 * faults at every moment. sim/check does the search. This folder judges and stores its result. */
#ifndef CRASHQ_LAB_CHECK_H
#define CRASHQ_LAB_CHECK_H

#include <glib.h>

#include "commands/cli/cli.h"
#include "commands/lab/check/sample.h"
#include "sim/check/check.h"

/* A check and its result. */

struct checked {
    const struct scenario *scenario;
    const struct world_shape *shape;
    struct check_result result;
    struct world_snapshot *start;      /* the first state; NULL: a new world */
    struct property_set broken_before; /* of check_start() */
    struct property_set expected;      /* see properties_expected() */
    bool running;                      /* `result` has only the rounds and traces so far */
    struct sample sample;              /* see checked_confirm() */
    bool is_one_queue;                 /* of a scenario with several; see failing_queue_find() */
    gint64 began_us;
    double seconds;
    bool has_memory_budget; /* --memory */
};

/* ---- check_search.c ---- */

#define CHECK_NEEDS_SIMULATOR "'check' works only with the simulator, because it must copy the state of a broker"

struct search_wishes {
    guint jobs;           /* 0: all cores */
    guint64 memory_bytes; /* 0: three quarters of the free memory */
    bool quiet, prints_rounds;
    bool only_rounds;             /* no walks and no symbolic search; the rounds end when they have covered ... */
    uint32_t faults, reorderings; /* ... so many */
};

/* Takes the scenario, and fits its bounds. */
struct checked *checked_new(struct scenario *scenario);
void checked_free(struct checked *checked);
typedef struct checked checked_t;
G_DEFINE_AUTOPTR_CLEANUP_FUNC(checked_t, checked_free)
/* Why it cannot be searched, with a remedy; NULL: it can. Free it with g_free(). */
char *checked_obstacle(const struct checked *checked);
void checked_search(struct checked *checked, const struct search_wishes *wishes);
/* Whether `prints_rounds` has already printed this block of the report. */
struct page_block;
bool block_precedes_verdict(const struct page_block *block);
/* The most faults in a schedule that the search has covered. */
uint32_t checked_faults_covered(const struct checked *checked);

/* single_queues.c: a new check of one queue of the scenario, which fails with one fault. NULL: there is none. */
struct checked *failing_queue_find(const struct checked *whole, const struct search_wishes *wishes);

/* design_table.c: `crashq check --replication`. Returns the exit status. */
int designs_check(const struct request *request, struct search_wishes wishes);

/* ---- check_coverage.c, check_verdict.c, check_json.c, check_files.c ---- */

/* Names a feature of the scenario that a search would ignore; NULL: none. */
const char *check_unsupported(const struct world_shape *shape);
/* Whether a search has no action that stands for this fault. */
bool lacks_stand_in(const struct scenario_fault *fault);
/* A fault that no search tests, so that the check can only fail or be unsure; NULL: none. */
const struct scenario_fault *fault_preventing_pass(const struct world_shape *shape);
/* Whether a fault of the scenario stands for the faults that this key below `check` limits, such as "kills". */
bool bound_is_needed(const struct world_shape *shape, const char *key);
/* Names a fault or a rule that the search has not exercised, with a remedy; NULL: none. Free it with g_free(). */
char *checked_unexercised(const struct checked *checked);
/* Whether a bound of the search is too low for the faults that the scenario lists. */
bool checked_lacks_bounds(const struct checked *checked);
/* Raises the default numbers of messages and clients to those that the rules of the scenario need, if they are small.
 * It also allows graceful stops if the scenario has any. It may replace the scenario. */
void bounds_fit(struct scenario **scenario);
/* If the check would pass, takes the sample runs, so that `check` and `run` do not contradict each other.
 * If its bounds are too low, it only counts the faults of these runs, so that its advice covers them too. */
void checked_confirm(struct checked *checked, uint64_t events_max);
/* A list of struct judgement. */
GArray *checked_judgements(const struct checked *checked);
/* The text of result.json. `wall` adds memory and time, which differ between machines and are therefore not written to
 * files. Free it with g_free(). */
char *checked_json(const struct checked *checked, gboolean wall);
/* Adds the files of its result to a list of result_files_new(), with `prefix` before each name. */
void checked_files_add(GArray *files, const struct checked *checked, const char *prefix);
/* Writes the result folder. False: an error was printed. */
gboolean checked_write(const struct checked *checked, const struct output_options *output, const char *directory);

/* ---- counterexample.c ---- */

struct json;

/* check_json.c: a number, "any" or "in rounds". */
void json_bound(struct json *json, const char *name, uint32_t bound);

/* Repeats the actions from `start` (NULL: a new world), and writes their story as the object `key`. It does not read
 * the fingerprints of the trace. */
void counterexample_json(struct json *json, const char *key, const struct world_shape *shape,
                         const struct world_snapshot *start, const struct check_trace *trace);
/* What the broken property of a trace expected, and what happened. */
struct mismatch counterexample_mismatch(const struct world_shape *shape, const struct world_snapshot *start,
                                        const struct check_trace *trace);
/* For repeating the trace. It borrows all three. */
struct trace_source counterexample_source(struct world_shape *shape, const struct world_snapshot *start,
                                          const struct check_trace *trace);

/* ---- own_faults.c ---- */

/* After a violation, looks for one without faults, or with the scenario's own. It uses the check's `options`. */
void own_faults_prefer(struct checked *checked, struct check_options options);
/* A bit for the kind of fault in this action; 0: it has none. */
unsigned action_faults(const struct world_shape *shape, const struct action *action);
uint32_t trace_fault_count(const struct world_shape *shape, const struct check_trace *trace);
void trace_faults_json(struct json *json, const struct world_shape *shape, const struct check_trace *trace);

/* key_actions.c: writes the member `key_actions` if the violation concerns a message. */
void key_actions_json(struct json *json, const struct checked *checked, const struct check_trace *trace);

#endif
