/* Brings the shards of a study together. */
#ifndef CRASHQ_SHARDS_GATHER_H
#define CRASHQ_SHARDS_GATHER_H

#include "commands/study/shards/study.h"

/* Reads directories (char*), which must be all shards of one study. Returns each struct shard in their order; free it
 * with g_ptr_array_unref(). NULL: each missing, repeated, foreign and unfinished shard was named, and *ret_status is
 * the exit status. */
GPtrArray *gather_shards(const GPtrArray *directories, int *ret_status);

/* Lets the journal of a command find the runs of other machines: those of `crashq merge`, or with --on slurm those of
 * new jobs. Does nothing for other commands. `directory` is that of the result. Returns the exit status. */
int gather_runs(const struct study *study, const char *directory, struct seed_journal *journal);

/* The `merge` of a command whose shards have words, and whose options begin with a struct request. It performs the
 * command with these words. Unless they begin with a file, it reads the scenario of the shards. */
int gather_repeat(const struct request *request);

#endif
