/* Runs the cases of an audit on all cores, with one progress for the whole command.
 *
 * A run is known by the digest of its scenario, without name and description. So equal cases are simulated once, and
 * --resume finds each finished run in the journal, in whichever order the audit asks for them. */
#ifndef CRASHQ_AUDIT_RUNNER_H
#define CRASHQ_AUDIT_RUNNER_H

#include "commands/study/experiment/door.h"

struct batch {
    const char *title; /* for the progress */
    const char *file;  /* of the scenarios */
    guint cases;       /* each runs with --runs seeds, from that of its scenario */
    void *context;
    /* The scenario of a case, which the runner frees. Any thread may call it. */
    struct tree_node *(*tree)(void *context, guint index);
    /* One of these is called for each run, by one thread at a time and in any order. The measures are compact. */
    void (*read)(void *context, guint index, const struct experiment *experiment, const struct run_result *run);
    void (*refuse)(void *context, guint index, const char *problem); /* the scenario is invalid */
};

struct runner *runner_new(const struct request *request);
/* Locks the directory of the result, and keeps a journal in it. Returns the exit status, after it has printed an
 * error. */
int runner_claim(struct runner *runner, const struct scenario *scenario, const char *directory);
/* The file that lets --resume recognise the result. Its text is NULL without a claim. */
struct result_file runner_stamp(const struct runner *runner);
/* Deletes the journal if the exit status of the command shows that the result is complete. */
void runner_free(struct runner *runner, int status);

/* For the estimate: about so many cases will run from now on, in any number of batches. */
void runner_expect(struct runner *runner, guint cases);
/* False: interrupted. */
bool runner_run(struct runner *runner, const struct batch *batch);
/* The number of runs that were simulated, and not remembered. */
guint64 runner_simulated(const struct runner *runner);

#endif
