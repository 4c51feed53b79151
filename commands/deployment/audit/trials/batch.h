/* Runs a list of scenarios (cases) for `crashq audit`, with one progress display for the whole command.
 *
 * A run is known by the digest of its scenario, without name and description. So --resume and a merge find each
 * finished run, in whichever order the audit asks for them. Cases that are equal with all defaults run once. */
#ifndef CRASHQ_AUDIT_BATCH_H
#define CRASHQ_AUDIT_BATCH_H

#include "commands/study/experiment/experiment.h"

struct batch {
    const char *title; /* for the progress */
    const char *file;  /* of the scenarios */
    guint cases;       /* each runs with --runs seeds, from that of its scenario */
    void *context;
    /* The scenario of a case, which the caller frees. Any thread may call it. */
    struct tree_node *(*tree)(void *context, guint index);
    /* One of these is called for each run, by one thread at a time. The measures are compact. */
    void (*read)(void *context, guint index, const struct experiment *experiment, const struct run_result *run);
    void (*refuse)(void *context, guint index, const char *problem); /* the scenario is invalid */
};

struct batches *batches_new(const struct request *request);
/* See resume_begin(). Shards divide the `known` batch, and store the `words` for their merge. */
int batches_begin(struct batches *batches, const struct scenario *scenario, const struct batch *known, char **words,
                  const char *directory);
/* The file that lets --resume recognise the result. Its text is NULL without batches_begin(). */
struct result_file batches_stamp(const struct batches *batches);
/* Deletes the journal if the exit status of the command shows that the result is complete. */
void batches_free(struct batches *batches, int status);

/* For the estimate: about so many cases will run from now on, in any number of batches. */
void batches_expect(struct batches *batches, guint cases);
/* False: interrupted. */
bool batches_run(struct batches *batches, const struct batch *batch);
/* The number of runs that were simulated, and not remembered. */
guint64 batches_simulated(const struct batches *batches);

#endif
