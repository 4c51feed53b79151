/* Declares the entry points of `crashq test`, which runs a user's program under failures of its broker. The setup is
 * the setup that all runs share, and a campaign is the whole series of runs. The command observes the program without
 * faults (baseline.c), chooses faults for each run (failures.c, plan_generate.c), runs and shrinks them (attempt.c),
 * and sums up all runs (campaign.c, test_result.c). */
#ifndef CRASHQ_PROGRAMS_TEST_H
#define CRASHQ_PROGRAMS_TEST_H

#include <sched.h>

#include "analysis/result/result.h"
#include "commands/cli/cli.h"
#include "sim/scenario/yaml/tree.h"

/* ---- test_setup.c ---- */

#define TEST_SETUP_PROFILE "rabbitmq-4.2"
#define TEST_SETUP_OLDER_PROFILE "rabbitmq-3.13"
#define TEST_SETUP_PROJECT_FILE "crashq.yaml"
#define TEST_SETUP_DISCARD_WRITES "--discard-writes" /* the default of a test */

struct test_setup {
    const struct request *request;
    char **command;         /* NULL before test_setup_load(): that of the file */
    char **own_command;     /* ... which this member owns */
    bool explains;          /* test_setup_load() only checks the request, and sets the next member */
    char *project;          /* the text of a TEST_SETUP_PROJECT_FILE for it */
    const char *bodies;     /* NULL: there are none */
    const char *queues;     /* the type of the added queues; NULL: both */
    const char *file;       /* the scenario among the files of the request, or NULL */
    GPtrArray *definitions; /* char*: the other files, as options of `serve` */
    GPtrArray *only;        /* char*: the failures that --only has chosen; empty: all */
    char *broker;           /* a real one, such as "NATS 2.10.23"; NULL: crashq's own */
    const char *recipe;     /* the text of that broker's recipe, or NULL */
    GPtrArray *shares;      /* see shared_runs.c; can be NULL */
    GPtrArray *cells;       /* see every_step.c; can be NULL */
    bool is_stored;         /* `file` is complete and comes from a result; set it before test_setup_load() */
    bool guesses_profile;
    GPtrArray *serving;        /* char*: the options that `serve` needs for such a run */
    struct tree_node *tree;    /* the scenario of the file, with the things that the program needs */
    struct scenario *scenario; /* the same without these things */
    uint64_t seed;
    gint status;            /* of the first run that could not be judged; atomic */
    gint reruns, rerunning; /* for the progress line: all that have begun, and those under way; atomic */
    GMutex mutex;           /* protects the next member */
    uint16_t core_runs[CPU_SETSIZE];
};

/* Sets the other members from those up to `queues`, and `serving`. Returns the exit status; an error was printed. */
int test_setup_load(struct test_setup *setup);
void test_setup_clear(struct test_setup *setup);

/* Runs the command in a scenario, and returns the answer. Any thread may call it. NULL: crashq was interrupted, or
 * `status` is set and an error was printed. */
struct json_object *test_setup_run(struct test_setup *setup, const struct tree_node *scenario, bool learns);

/* The same for a run that decides, shrinks or explains an earlier one. */
struct json_object *test_setup_rerun(struct test_setup *setup, const struct tree_node *scenario);

/* Appends the words for a shell, each after a space. */
void words_append(GString *line, char *const *words, size_t count);

/* ---- campaign.c ---- */

/* `budget_ns` counts from now; 0: there is no limit of time. Both return the exit status. */
int campaign_run(struct test_setup *setup, int64_t budget_ns);
int campaign_merge(const struct request *request);

#endif
