/* A study is all runs of one `run`, `compare`, `hunt` or `test`: seed by seed, and for each seed its parts, such as
 * variants. Shard i of N has the i-th of N equal stretches of this list, so each shard has its share of the slow
 * variants.
 *
 * `tune` and `audit` choose later runs from earlier ones. Their study has only runs that are known in advance, and the
 * merge performs the others. */
#ifndef CRASHQ_SHARDS_STUDY_H
#define CRASHQ_SHARDS_STUDY_H

#include "commands/study/shards/shard.h"

struct study {
    const char *command;
    const struct request *request;
    const struct scenario *base; /* has the source of the file */
    const char *identity;        /* for the journals of its shards */
    guint64 seed, seeds;
    guint parts;
    const guint *part_numbers; /* in the journal, by part; NULL: they count from 0 */
    guint64 runs;              /* --runs of the merge; 0: `seeds` */
    char **words;              /* NULL, or the further words of the command line that gather_repeat() needs */
    /* A merge cannot repeat the runs of a real program, so it takes the records of any build. A job of Slurm runs in
     * the present directory, with these words for a shell before and after its own options. */
    bool of_program;
    const char *options, *program;
};

/* Whether --shard, --on and --shards suit the other options. `conflict`: why one of the command's own options excludes
 * them, or NULL. False: an error was printed. */
gboolean study_options_valid(const struct request *request, const char *conflict);

/* The files of the shard that --shard names, for runner_shard(). The first two return the exit status.
 * With --resume, a finished shard becomes unfinished again, so that its damaged runs are repeated. */
int study_shard_reopen(const struct study *study, const char *directory);
/* A `finished` shard gets a copy of the journal in the directory. */
int study_shard_write(const struct study *study, const char *directory, bool finished);
void study_shard_print(const struct study *study, const char *directory);

/* Writes the first shard without its runs. With --resume, it refuses to replace that of another study.
 * Returns the exit status. */
int study_write(const struct study *study, const char *directory);
/* Whether study_write() has written this study into the directory. */
gboolean study_is_in(const struct study *study, const char *directory);
/* The number of runs in the first `number` of `count` shards. */
guint64 study_runs_until(const struct study *study, guint64 number, guint64 count);
/* The journal of a finished shard. NULL: it lacks one of its runs, and the caller frees *ret_problem. */
struct seed_journal *study_shard_runs(const struct study *study, const char *directory, guint64 number, guint64 count,
                                      char **ret_problem);

#endif
