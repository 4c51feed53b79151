/* Runs a scenario with one or more seeds in parallel, and judges the results. Results do not depend on the number of
 * jobs. */
#ifndef CRASHQ_STUDY_RUNS_H
#define CRASHQ_STUDY_RUNS_H

#include "analysis/jobs/jobs.h"
#include "analysis/measures/expect/expect.h"
#include "analysis/measures/measures.h"
#include "analysis/result/result.h"
#include "analysis/statistics/statistics.h"
#include "analysis/text/severity.h"
#include "commands/cli/cli.h"
#include "commands/study/runner/runner.h"
#include "commands/study/runs/loss_evidence.h"
#include "commands/study/runs/prefault_snapshot.h"
#include "commands/study/runs/program_checks.h"
#include "commands/study/runs/real.h"

struct explanation;
struct real_history;

struct breach {      /* the first violation of a property; without one, its first breach */
    int64_t time_ns; /* NS_NEVER: no breach */
    struct message message;
    guint64 violations; /* of this property in the whole run */
    struct mismatch mismatch;
};

/* Extends enum fault_skip: a fault of a disk has begun, and its node has not noticed it. */
enum { SKIP_UNREAD = SKIP_NO_DATA + 1, SKIP_UNUSED };

struct fault_outcome { /* in one run */
    uint16_t injected; /* 1: at least once */
    uint16_t reason;   /* enum fault_skip of the first occurrence without effect; 0: none */
    uint32_t actor;    /* ... and its target and time */
    int64_t time_ns;
};

/* Notes an event in the outcome of its fault. `outcomes` is by fault. */
void fault_outcomes_note(struct fault_outcome *outcomes, const struct history_event *event);

struct run_result { /* run_record.c stores its members for --resume */
    guint64 seed;
    struct measures *measures;
    struct history_totals totals;
    struct property_set breached;
    struct breach *breaches;                 /* one for each of them; see run_breach() */
    struct fault_outcome *faults;            /* by fault */
    char *failure;                           /* why the run stopped early, see run_stopped(); NULL: it did not */
    gboolean broken;                         /* ... because a CHECK failed */
    gint64 wall_us;                          /* duration of this run; 0: it comes from a journal */
    struct program_verdict *program_verdict; /* of a guest, whose runs are never resumed; otherwise NULL */
    const GArray *guest_remarks;             /* ... and the struct judgement that it owns */
    struct busy_times *busy;                 /* by group of consumers; NULL without full measures */
    struct measures *details;                /* the full form of compact measures; NULL: it was not kept */
    GArray *latencies;                       /* struct latency_bin; NULL: histograms.csv does not count this run */
    struct real_history *history;            /* of a real broker, unless the measures are compact; otherwise NULL */
    struct prefault_snapshot *beginning;     /* for the proof of a single run; NULL: it was not saved */
};

/* Gives a view of a run with its full measures, which is valid as long as the run. False: only a rerun has them. */
bool run_detailed(const struct run_result *run, struct run_result *ret_view);
/* The value of a measure in one run; NAN: not measured. */
double result_value(const struct run_result *result, const char *path);
/* The amount of harm_kinds[kind] in a run, or NAN. */
double run_harm(const struct scenario *scenario, const struct run_result *run, size_t kind);
/* Such as "queues.orders.messages.lost". Free it with g_free(). */
char *queue_measure_path(const struct scenario *scenario, uint32_t queue, const char *measure);
const struct breach *run_breach(const struct run_result *result, uint32_t property);
/* The same for a change; adds the entry if it is missing. It is valid until the next call. */
struct breach *run_breach_entry(struct run_result *result, uint32_t property);

struct experiment {
    const struct scenario *scenario;
    struct world_shape *shape;
    GPtrArray *results;          /* struct run_result in the order of seeds; fewer than `asked` if interrupted */
    GArray *expectations;        /* struct expectation_result */
    struct measure_names *names; /* of compact measures; NULL: there are none */
    guint64 asked;               /* number of runs; larger than the number of results if interrupted */
    double precision;            /* that the result must report on; 0: none */
    gint64 wall_us;
    bool is_probed;                  /* see capacity_probe.h */
    struct run_result *probe;        /* NULL: there is none */
    struct explanation *explanation; /* see explain.h; NULL: none was sought */
    void (*explanation_free)(struct explanation *explanation);
};

/* Runs one seed. With `may_cut`, an interrupt stops the run at *ret_cut_ns, and the result is NULL. */
struct run_result *run_one(const struct world_shape *shape, guint64 seed, gboolean may_cut, gint64 *ret_cut_ns);
/* The same, with may_cut. The result is also NULL if the run has not ended after about this many events. */
struct run_result *run_one_short(const struct world_shape *shape, guint64 seed, guint64 events_max);
/* Whether the settings let the broker forget a confirmed message of this queue, given the faults of the scenario. */
bool queue_may_forget(const struct world_shape *shape, uint32_t queue);
/* The same as run_one_short() in less time, but the properties and the fingerprint of the result mean nothing. */
struct run_result *run_for_measures(const struct world_shape *shape, guint64 seed, gboolean may_cut,
                                    guint64 events_max);
/* The same without may_cut. After about this many events, the run ends early as at a limit of the simulator. */
struct run_result *run_one_bounded(const struct world_shape *shape, guint64 seed, guint64 events_max);
/* The same for a search. It finds the `sorts` of the run (may be NULL), and with `idle_ends` omits an idle drain. */
struct run_result *run_one_searched(const struct world_shape *shape, guint64 seed, guint64 events_max, bool idle_ends,
                                    struct step_sorts *sorts);
typedef void action_watcher(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                            const struct world_effects *effects);
/* Like run_one_bounded(), and calls `applied` after each action. */
struct run_result *run_one_watched(const struct world_shape *shape, guint64 seed, guint64 events_max,
                                   action_watcher *applied, void *context);
/* Runs a seed only to call `job_ended` for each of its jobs. */
void run_visit_jobs(const struct world_shape *shape, guint64 seed, job_visitor *job_ended, void *context);
/* Drops the details that only a few runs need, or moves them to `details`. */
void run_compact(struct experiment *experiment, struct run_result *result, bool keeps_details);
void run_result_free(struct run_result *result);

/* NULL: interrupted before the first run was finished; an error was printed. After an interrupt, several runs finish
 * those in progress; a single run is stopped. */
struct experiment *experiment_run(const struct scenario *scenario, guint64 seed, guint64 runs, guint jobs,
                                  gboolean quiet);
/* Runs each scenario with the same seeds. After an interrupt, all experiments have the same number of results: the
 * seeds that are finished for every scenario. Free it with g_ptr_array_unref(). */
GPtrArray *experiments_run(const GPtrArray *scenarios, guint64 seed, guint64 runs, guint jobs, gboolean quiet);
/* The same with the runner and the --runs of a command. With --precision, it adds seeds until the intervals of the
 * measures in `expect` are narrow enough in all scenarios, or --runs is reached. */
GPtrArray *experiments_run_precisely(const GPtrArray *scenarios, guint64 seed, const struct seed_options *options,
                                     struct runner *runner);
/* For a command that shows provisional results. `show` gets the judged experiments after each round but the last. */
struct round_watcher {
    void (*show)(void *context, GPtrArray *experiments);
    void *context;
};
/* The same as experiments_run_precisely() with `runs` seeds, in rounds. */
GPtrArray *experiments_run_watched(const GPtrArray *scenarios, guint64 seed, guint64 runs, struct round_watcher watcher,
                                   struct runner *runner);
/* The number of results that each one has. */
guint64 experiments_seeds(const GPtrArray *experiments);
/* Runs and writes only the shard that --shard names. Returns the exit status. */
int experiments_shard(const GPtrArray *scenarios, const struct study *study, const char *directory);
void experiment_free(struct experiment *experiment);

/* For callers that choose the runs themselves: an experiment without results. */
struct experiment *experiment_new(const struct scenario *scenario);
/* Sets `names`, unless it is set. Any thread may call it. */
void experiment_name_measures(struct experiment *experiment);
/* Runs one seed, and returns it with compact measures. Any thread may call it. */
struct run_result *experiment_run_compact(struct experiment *experiment, guint64 seed);
/* Sets `expectations` from the results so far. */
void experiment_judge(struct experiment *experiment);
/* The mean seconds for which a row of limit_rows held work back. */
double experiment_held_s(const struct experiment *experiment, guint limit);

#define JUDGED_PROMISES "promises" /* the key of the judgement on the promised properties of all runs */
/* A list of struct judgement. If something was not tested, it has the reason even if there is a failure. */
GArray *experiment_judgements(const struct experiment *experiment);
/* The exit status for that list. */
int experiment_status(const struct experiment *experiment);
/* Why this run alone does not test a promise or an expectation, whatever its faults did; NULL: it tests all. */
char *run_untested(const struct experiment *experiment, const struct run_result *result);
/* The properties that are broken although promised, or (run_findings) broken but not promised. */
struct property_set run_violated(const struct experiment *experiment, const struct run_result *result);
struct property_set run_findings(const struct experiment *experiment, const struct run_result *result);
/* Whether the analysis found lost messages in a queue that promises durability. */
gboolean run_lost_promised(const struct experiment *experiment, const struct run_result *result);
/* The outcome that a reproducer of this run must show again: the first broken property, promised ones first, and the
 * first expectation that fails for this run alone. NULL: none. */
const char *run_broken_property(const struct experiment *experiment, const struct run_result *result);
const char *run_failed_expectation(const struct experiment *experiment, const struct run_result *result);
/* Whether each expectation about every run held or failed in this one. */
bool run_decides_expectations(const struct scenario *scenario, const struct run_result *result);
/* The most interesting run for the report: the first with a violation, otherwise the first real one with a `failure`,
 * otherwise the first with a finding, otherwise the first. */
const struct run_result *experiment_telling_run(const struct experiment *experiment);

/* The name of the variant, or "base" for the scenario itself. */
const char *scenario_variant(const struct scenario *scenario);
const char *experiment_variant(const struct experiment *experiment);

/* ---- estimate.c ---- */

struct json; /* analysis/result/json.h is not included, because its names collide with json-c's */

/* The measures that reports show (char*, ends with NULL): first those in `expect`, which are *ret_expected, then the
 * usual ones. Lists such as failover.recovery are omitted. Free it with g_strfreev(). */
char **estimate_paths(const GPtrArray *experiments, guint *ret_expected);
struct interval estimate_interval(const struct experiment *experiment, const char *path);
void estimate_json(struct json *json, const char *key, const struct interval *interval);
struct scorecard experiment_scorecard(const struct experiment *experiment);
void experiment_scorecard_json(struct json *json, const struct experiment *experiment);
/* The intervals of one experiment with several runs. Nothing for a single run. */
void estimate_json_all(struct json *json, const struct experiment *experiment);

/* Whether --precision applies to one of the scenarios. False: an error was printed. */
gboolean estimate_possible(const GPtrArray *scenarios);
struct estimate_widest {
    char *path; /* NULL: `expect` has no measure with a value. Free it with g_free() */
    const struct experiment *experiment;
    double share; /* the half-width relative to the mean or median; INFINITY: there is none */
};
/* The widest interval of the measures in `expect`. */
struct estimate_widest estimate_widest(const GPtrArray *experiments);
/* Writes the member `precision`, unless `wanted` is 0. */
void precision_json(struct json *json, const GPtrArray *experiments, double wanted);

/* ---- run_record.c ----
 * A finished run as one line of text, for the journal of seeds. It holds all that reports read of a compact run, to the
 * last bit. Only the build that wrote a record can read it. */

/* The measures of the run must be compact. Free the text with g_free(). */
char *run_record_text(const struct experiment *experiment, const struct run_result *result);
/* Sets the experiment's names of measures if it has none yet. NULL: the text is no record of this scenario. */
struct run_result *run_record_read(struct experiment *experiment, guint64 seed, const char *text);

/* ---- injected_faults.c ---- */

struct json_object;

struct injected_faults {
    guint64 runs, any, counted; /* all; those in which a fault struck; those that count */
    GArray *by_fault;           /* guint64: the runs in which each listed fault struck; may end early, or be NULL */
};

void injected_clear(struct injected_faults *injected);

bool run_counts(const struct scenario *scenario, const struct run_result *result);
/* One run as a word, which a journal can hold: a digit for each listed fault, 1 if it struck. Free it with g_free(). */
char *injected_word(const struct scenario *scenario, const struct run_result *result);
void injected_add(struct injected_faults *injected, const char *word, bool counts);
struct injected_faults injected_of(const struct experiment *experiment);
/* The position of the first fault that struck in no run; -1: there is none. */
int injected_never(const struct scenario *scenario, const struct injected_faults *injected);
int experiment_missed_fault(const struct experiment *experiment); /* likewise */
/* Whether the faults of a named set found the system idle in every run. Other faults may be meant to. */
bool experiment_met_no_job(const struct experiment *experiment);

/* Writes the member `struck`. Without a scenario, each run had its own faults. */
void injected_json(struct json *json, const struct scenario *scenario, const struct injected_faults *injected);
void experiment_injected_json(struct json *json, const struct experiment *experiment);
/* Reads that member. False: it is damaged. */
bool injected_read(struct json_object *result, const struct scenario *scenario, struct injected_faults *ret);

/* ---- violation.c ---- */

/* The first violation of a property in a run; without one, its first breach. A loss that only the analysis found has
 * no time. */
struct breach violation_first(const struct experiment *experiment, const struct run_result *result,
                              enum property property);
/* Such as "message web.1/7, queue orders" or "consumer worker.2, queue orders"; "" for a property of a node. Free it
 * with g_free(). */
char *violation_subject(const struct world_shape *shape, const struct message *subject);
/* A message or a time that shows why the expectation failed; NULL: there is none. */
const struct witness *report_witness(const struct experiment *experiment, const struct expectation_result *result);
/* Such as "web.1/2013"; NULL: no message. Free it with g_free(). */
char *report_message(const struct experiment *experiment, const struct message *message);

#endif
