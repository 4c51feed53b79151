/* --on slurm: runs the shards of a study as a job array.
 *
 * The result directory gets a folder with a copy of the scenario, the script, and for each task its log and its shard.
 * Slurm only tells whether a task has ended; the shard tells whether it succeeded. So no accounting database is needed.
 * A task passes --resume, and thus continues the runs of the one that it repeats. */
#ifndef CRASHQ_SHARDS_SLURM_H
#define CRASHQ_SHARDS_SLURM_H

#include "commands/study/shards/study.h"

/* Waits for all shards, and adds their struct seed_journal to `journals`. The caller has locked the result's
 * `directory`. An interrupt cancels the jobs. Returns the exit status. */
int slurm_run(const struct study *study, const char *directory, GPtrArray *journals);
/* Deletes the shards and logs in the directory of a result. */
void slurm_forget(const char *directory);

#endif
