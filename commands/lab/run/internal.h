/* Declares the private steps of `crashq run` and `crashq compare`: run a parameter sweep, verify determinism, build
 * result.json, and print (tell) and store the result. */
#ifndef CRASHQ_RUN_INTERNAL_H
#define CRASHQ_RUN_INTERNAL_H

#include "analysis/measures/comparison.h"
#include "commands/cli/cli.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/folder/folder.h"
#include "sim/scenario/load.h"

/* A comparison of variants. */

struct comparing {
    const struct scenario *base; /* the scenario without a variant */
    guint64 seed, typical_seed;
    guint64 seeds, asked;          /* fewer seeds than asked for: interrupted */
    GPtrArray *experiments;        /* struct experiment, one for each variant, all with the same number of runs */
    const struct measures ***runs; /* [variant][seed] */
    char **paths;                  /* compared measures */
    struct comparison *comparison;
    struct deciding *deciding;
};

/* Free it with g_free(). */
char *compare_json(const struct comparing *comparing, const struct request *request, int status);

/* typical_run.c: the first seed if there are few, or if a run cannot be repeated cheaply. */
guint64 typical_seed(const struct comparing *comparing);

/* ---- compared_files.c ---- */

/* Like scenario_load_selected() for all files of the command line. NULL: their problems were printed. */
GPtrArray *compared_files_load(const struct input_options *input, struct scenario_selection selection, int *ret_status);
/* Loads a scenario file or a stored result. Relative names in standard input start from the directory
 * of `other_file`, unless this is NULL. Prints the problems, and with `notes` also those of a valid file. */
GPtrArray *compared_file_load(const char *path, const char *other_file, const char *const *sets, bool notes,
                              int *ret_status);
/* Gives `root` the fault sets of `source` whose names it lacks. */
void fault_sets_join(struct tree_node *root, const struct tree_node *source);
/* Loads the tree of joined files as if it were `file`. NULL: its problems were printed. */
GPtrArray *joined_files_load(const char *file, const struct tree_node *root, const char *const *sets,
                             struct scenario_selection selection, int *ret_status);
/* Also finds the scenario itself, as "base". NULL: there is no such variant. */
struct scenario *variant_find(const GPtrArray *scenarios, const char *name);
/* Writes the member `files`, if the variants are whole files. */
void compared_files_json(struct json *json, const struct scenario *base, const GPtrArray *variants);

/* ---- decisive_settings.c ---- */

/* Makes the trials. */
struct deciding *deciding_new(const GPtrArray *experiments, const struct scenario *base);
void deciding_free(struct deciding *deciding);
/* Writes the members `deciding` and `run_groups` of one experiment. */
void deciding_json(struct json *json, const struct deciding *deciding, guint index);

/* ---- shared_faults.c ---- */

/* Nothing if the variants differ in the actions or targets of their faults. */
void shared_faults_json(struct json *json, const GPtrArray *variants);
void shared_setup_json(struct json *json, const GPtrArray *experiments);

/* ---- determinism.c ----
 * --verify-determinism: runs the same scenario in two processes and compares all events. The processes have different
 * memory addresses, so dependences on addresses are found. */

/* Prints the result. A difference is an internal error (exit status 70). */
int determinism_verify(const struct scenario *scenario, const char *file, const struct input_options *input,
                       guint64 seed);

/* ---- sweep.c: runs each combination of the varied settings ---- */

struct provisional { /* the table that the terminal shows while the runs go on */
    guint lines;
    guint messages; /* of the runner, when it was drawn */
};

struct example_run { /* the run of a table whose jobs the default plot shows */
    const char *fault_set;
    const struct run_result *run; /* of one variant. The others have its seed */
    GString *waits;               /* the text of WAITS_FILE; NULL: there is no example */
};

struct sweep {
    const char *command, *file; /* as on the command line, for commands that repeat a run */
    const struct request *request;
    struct resume *resume;
    const struct scenario *base; /* has the source of the file */
    guint64 seed;
    const GPtrArray *variants; /* struct scenario; all have the same points */
    struct gate *gate;         /* of --baseline (baseline.h); or NULL */

    GPtrArray *experiments; /* one for each point of the first variant, then of the second one, ... */
    char **paths;           /* measures, those in `expect` first */
    guint expected;
    struct deciding *deciding; /* NULL: it is a matrix */
    struct provisional provisional;
    struct example_run example;
    GPtrArray *predictions; /* of a table on a real broker: the simulated twin of each experiment; otherwise NULL */
};

/* The worst exit status of these variants or points. */
int experiments_status(const GPtrArray *experiments);
/* Runs the sweep, tells its result, and writes it. Returns the exit status. */
int sweep_run(struct sweep *sweep, const char *directory);
char *sweep_json(const struct sweep *sweep, int status); /* free it with g_free() */
/* baseline_json.c: the same for a gate, whose verdict replaces the status. */
char *gate_json(const struct sweep *sweep, int *status);
/* The seed that shows why a point did not hold. */
guint64 point_telling_seed(const struct experiment *experiment);

/* ---- matrix_json.c: a sweep over named fault sets, which reports show as one table ---- */

bool sweep_is_matrix(const struct scenario *base);
/* False: no fault set can run with any of these variants; an error was printed. */
bool matrix_is_possible(const struct scenario *base, const GPtrArray *variants);
void matrix_json(struct json *json, const struct sweep *sweep);
/* Seeks the cause of the longest wait in each row. The experiments must have their trials. */
void matrix_explain(const struct sweep *sweep);
/* The status, or UNSURE if it is PASS although a design or a fault set could not run. */
int status_with_skipped(int status, const struct scenario *base, const GPtrArray *variants);

/* ---- matrix_real.c: a table on a real broker ---- */

/* --replication and --faults depend on the profile, so a real broker needs its own before they apply. `scenarios` were
 * loaded without it. Adds the arguments of --set (char*) with which to load them again. Returns the exit status. */
int real_profiles_choose(const GPtrArray *scenarios, const struct input_options *input, GPtrArray *sets);
/* Skips the cells that the broker cannot run, unless no failure would be left. Returns the exit status. */
int real_cells_skip(const GPtrArray *variants);
/* Prints the expected CPU time of the real cells among `points`, if there are any. */
void real_cost_say(const GPtrArray *points, const struct request *request);
/* Whether no run of these cells has even started its cluster. */
bool real_cells_all_failed(const GPtrArray *experiments);

/* ---- matrix_prediction.c ---- */

/* Sets sweep->predictions if one of `points` is real. False: it was interrupted. */
bool predictions_run(struct sweep *sweep, const GPtrArray *points);

/* ---- matrix_example.c ---- */

/* Reruns one seed of the main failure, and sets sweep->example. A real broker or a single row has none. */
void example_run(struct sweep *sweep);
/* Writes the member `example` of the matrix, if it has one. */
void example_json(struct json *json, const struct sweep *sweep);

/* ---- matrix_provisional.c ---- */

/* For resume_run(). Its function is NULL unless a table is watched. */
struct round_watcher provisional_watcher(struct sweep *sweep);
void provisional_erase(struct sweep *sweep);

/* ---- print_result.c: prints and stores the result ---- */

/* On a terminal, prints the title and the verdict, which need no rerun. Returns whether it did. */
bool run_verdict_print(const struct experiment *experiment, const struct request *request);
/* Each function prints result.json itself if the request has --json. */
void run_result_print(const struct experiment *experiment, const struct request *request, const char *file,
                      const char *directory, bool verdict_shown);
/* Of a comparison or a sweep, unless it has --measure. `command` and `file` are as on the command line. */
void study_result_print(const char *json, const char *command, const struct request *request, const char *file,
                        guint64 seed, const char *directory);
/* Calls result_write(), prints the table of --measure, and names the directory. Returns the exit status. */
int files_store(const struct request *request, const char *directory, const struct result_file *files, size_t count,
                const GPtrArray *recordings);

#endif
