/* Runs the experiments of `run`, `compare`, `tune` and `audit` so that --resume can continue them.
 *
 * The runner keeps the journals of all scenarios of a command until its last result is written. After that, a stamp in
 * each result names the work, so that --resume replaces no result of another command. */
#ifndef CRASHQ_RESUME_H
#define CRASHQ_RESUME_H

#include "analysis/result/door.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/folder/door.h"

struct resume { /* one for each command; the caller sets the first two members, and zeroes the others */
    const char *command;
    const struct scenario *base; /* has the source of the current file */
    struct runner runner;
    char *stamp;
};

/* Claims the directory, and calls experiments_run_precisely() with the runner. If the scenarios are the points of a
 * sweep, `swept` has its source; otherwise it is NULL. Returns NULL after --shard, or if an error was printed;
 * *ret_status is the exit status. */
GPtrArray *resume_run(struct resume *resume, const GPtrArray *scenarios, const struct scenario *swept, guint64 seed,
                      const struct request *request, const char *directory, int *ret_status);
/* For a command that chooses its runs itself: claims the directory, and gives the runs of a merge to the runner. With
 * --shard, it instead performs that share of the `known` runs. It sets the identity of the study. Returns the exit
 * status. */
int resume_begin(struct resume *resume, const GPtrArray *scenarios, const struct scenario *swept, struct study study,
                 const struct work *known, const char *directory);
/* The stamp of the last of these calls, which belongs into its result. `resume` owns the text. */
struct result_file resume_stamp(const struct resume *resume);
/* Deletes the journals if the exit status of the command shows that all results are complete. */
void resume_end(struct resume *resume, int status);

/* The recordings of a whole file, with the names that they have beside scenario.yaml. */
GPtrArray *resume_recordings(const struct scenario *base);
/* A digest of all settings of a scenario and of its recorded traffic. Free it with g_free(). */
char *resume_scenario_digest(const struct scenario *scenario);

#endif
