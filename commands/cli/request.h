/* Declares the command-line options that several commands share, such as --set and --runs (together a request), with
 * their rows for an option table (command.h). Its functions load the scenario, and build the line that repeats a
 * run. */
#ifndef CRASHQ_CLI_REQUEST_H
#define CRASHQ_CLI_REQUEST_H

#include "commands/cli/command.h"
#include "sim/scenario/scenario.h"

#define RUNS_MAX 1000000u
#define SHARDS_MAX 10000u

/* --broker, --broker-dir, --workload and --scale are these values of --set. */
#define SET_BROKER "broker.name="
#define SET_BROKER_DIR "broker.dir="
#define SET_WORKLOAD "broker.workload="
#define SET_SCALE "scale="

struct input_options {
    GPtrArray *files;                 /* char* */
    const char **sets;                /* of --set and --vary, as in sim/scenario/load.h; NULL-terminated */
    const char *only;                 /* the name of a variant; NULL: the scenario itself */
    const char *replication, *faults; /* of `compare`; see struct scenario_selection */
    bool joined;                      /* `compare` has several files, which are its variants */
};

struct seed_options {
    guint64 seed, runs;
    bool seed_given, runs_given;
    double precision; /* the half-width of intervals relative to their centres; 0: not given */
};

struct output_options {
    const char *out;
    const char *measure; /* of `compare` */
    bool force, resume, json, quiet, verbose;
};

struct shard_options {
    guint number, of;          /* --shard NUMBER/OF; 0: not given */
    bool slurm;                /* --on slurm */
    guint tasks;               /* --shards; 0: not given */
    const GPtrArray *merged;   /* each struct shard that `crashq merge` joins; otherwise NULL */
    const char *merged_digest; /* of their scenario */
};

/* A request to simulate a scenario and to store the result. */
struct request {
    struct input_options input;
    struct seed_options seeds;
    guint jobs; /* 0: all cores */
    struct shard_options shards;
    struct output_options output;
};

/* Loads a scenario and prints its problems. NULL: it was not loaded; *ret_status is the exit status. */
struct scenario *cli_load_scalable(const char *file, const struct input_options *input, int *ret_status);
/* The same, but it rejects a scaled scenario. */
struct scenario *cli_load(const char *file, const struct input_options *input, int *ret_status);
#define SCALE_IS_UNSUPPORTED "only 'run' and 'compare' support 'scale'. Remove it, or add --set scale=1"
/* For a command that makes single runs. False: the scenario has a horizon, and an error was printed. */
bool cli_has_runs(const struct scenario *scenario);
/* The same, and it also rejects settings that only the simulator supports. */
bool cli_suits_real_broker(const struct scenario *scenario);
#define HORIZON_HAS_NO_RUNS                                                                                            \
    "a scenario with 'horizon' has no single run. Estimate it with 'crashq run' and use an example from the result, "  \
    "or remove the key"
/* The same for a command without real brokers. If the scenario names one, the error has this `reason`. */
bool cli_simulates(const struct scenario *scenario, const char *reason);
/* Returns --seed, or else the seed of the scenario. */
guint64 request_seed(const struct request *request, const struct scenario *scenario);
/* The command line that repeats a request, quoted for a shell. Free it with g_free(). */
char *request_command_line(const char *command, const struct request *request, const char *file, guint64 seed);
/* The beginning of the command line for one point of a sweep: `crashq run` with the file and each --set. */
char *request_point_line(const struct request *request, const char *file);

/* Explaining a result is optional, and no verdict depends on it. False: the user has turned it off, with this variable
 * or with --rerun-budget 0. The option sets the variable, so that it also reaches the processes that crashq starts. */
bool cli_explains(void);
#define NO_RERUNS_VARIABLE "CRASHQ_NO_RERUNS"

/* ---- rows; the first parameter names the group in OPTIONS ---- */

// clang-format off
// NOLINTBEGIN(bugprone-macro-parentheses): the parameters are members
#define OPTION_SET(input) \
    {"set", "PATH=VALUE", "override a key, as in --set queues.orders.fsync=never; can be repeated", \
     REPEATED(option_append, input.sets)}
#define OPTIONS_INPUT(input) OPTION_SET(input), {"only", "NAME", "use this variant of the scenario", STRING(input.only)}
#define OPTIONS_BROKER(sets) \
    {"broker", "NAME", "run on real nats, kafka or rabbitmq servers in virtual time; 'none' uses the simulator", \
     REPEATED(option_broker, sets)}, \
    {"broker-dir", "DIR", "the real broker's installation directory (default: search PATH)", \
     REPEATED(option_broker_dir, sets)}
#define OPTION_WORKLOAD(sets) \
    {"workload", "COMMAND", "a shell command that must exit with 0, or a built-in workload such as 'keys'", \
     REPEATED(option_workload, sets)}
#define OPTIONS_NO_BROKER(sets) \
    {"broker", "NAME", "must be 'none': this command does not support real brokers", REPEATED(option_broker, sets)}
#define OPTION_VARY(input, verb) \
    {"vary", "PATH=A,B,...", verb " each of these values; repeat --vary to get every combination", \
     REPEATED(option_vary, input.sets)}
#define OPTION_SCALE(input) \
    {"scale", "K", "simulate one K-th of a large system: fewer partitions, queues and workers, each as busy", \
     REPEATED(option_scale, input.sets)}
#define OPTION_SEED(seeds) \
    {"seed", "N", "the random seed: a number, or a commit hash of 7 to 40 hexadecimal digits", \
     PARSED(option_seed, struct seed_options, seeds), .finish = seed_options_finish}
#define OPTIONS_SEEDS(seeds, help_of_runs) \
    OPTION_SEED(seeds), {"runs", "N", help_of_runs, PARSED(option_runs, struct seed_options, seeds)}
#define OPTION_PRECISION(seeds) \
    {"precision", "SHARE", \
     "add seeds until the measures in 'expect' are this precise, such as 5%; at most --runs (1000)", \
     PARSED(option_precision, double, seeds.precision)}
#define OPTION_JOBS(jobs) \
    {"jobs", "N", "use N cores (default: all); the results do not depend on it", PARSED(option_jobs, guint, jobs)}
#define OPTION_NO_RERUNS(help) \
    {"rerun-budget", "0", help ", as " NO_RERUNS_VARIABLE "=1 does", .parse = option_no_reruns}
#define OPTION_SHARD(shards) \
    {"shard", "I/N", "run only shard I of N, counting from 1; 'crashq merge' combines the shards", \
     PARSED(option_shard, struct shard_options, shards), .finish = shard_options_finish}
#define OPTIONS_SHARDS(shards) \
    OPTION_SHARD(shards), \
    {"on", "slurm", "run the shards as a Slurm job array, each on --jobs cores (default: 1), and merge them", \
     PARSED(option_scheduler, bool, shards.slurm)}, \
    {"shards", "N", "with --on: divide the runs into N shards", PARSED(option_tasks, guint, shards.tasks)}
#define OPTION_RESUME(output) \
    {"resume", NULL, "continue an interrupted command, reusing its finished seeds; --runs is the total", \
     FLAG(output.resume)}
#define OPTIONS_FOLDER(output) \
    {"out", "DIR", "write the results to DIR, which must not exist unless --force is given", STRING(output.out)}, \
    {"force", NULL, "replace the results in an existing directory", FLAG(output.force)}
#define OPTION_VERBOSE(verbose) \
    {"verbose", NULL, "print more detail, including all tables and the checked properties", FLAG(verbose)}
#define OPTIONS_OUTPUT(output) \
    OPTIONS_FOLDER(output), \
    {"json", NULL, "print the result as JSON instead of the table", FLAG(output.json)}, \
    {"quiet", NULL, "do not show progress", FLAG(output.quiet)}, \
    OPTION_VERBOSE(output.verbose)
// NOLINTEND(bugprone-macro-parentheses)
// clang-format on

option_parser option_vary, option_seed, option_runs, option_precision, option_jobs, option_shard, option_scheduler,
    option_tasks, option_broker, option_broker_dir, option_workload, option_scale, option_rerun_budget,
    option_no_reruns;
/* Sets the default of --runs, unless the command has its own, and checks that the last seed exists. */
bool seed_options_finish(void *member);
bool shard_options_finish(void *member); /* rejects shards together with --model */

#endif
