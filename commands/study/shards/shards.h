/* Splits the runs of one command (a study) into parts (shards) for several machines, with `--shard I/N` or as Slurm
 * jobs. `crashq merge` joins the parts. Other folders include only this header. */
#ifndef CRASHQ_STUDY_SHARDS_H
#define CRASHQ_STUDY_SHARDS_H

#include "analysis/result/result.h"

/* ---- shard.c ---- */

#define SHARD_RUNS_FILE "shard.runs"

struct shard {
    char *directory;
    char *version, *build; /* of the writer */
    char *scenario;        /* its name */
    char *digest;          /* of scenario.yaml and the recordings */
    char *command, *only;  /* `only` can be NULL */
    char **words;          /* see struct study; can be NULL */
    guint64 seed, runs;    /* of the whole study */
    guint64 number, count; /* --shard NUMBER/COUNT */
};

/* NULL: an error was printed, and *ret_status is the exit status. */
struct shard *shard_read(const char *directory, int *ret_status);
void shard_free(struct shard *shard);

/* The text of shard.json. Free it with g_free(). */
char *shard_json(const struct shard *shard);
/* Why a shard does not belong to the study of `usual`; NULL: it does. Free it with g_free(). */
char *shard_difference(const struct shard *shard, const struct shard *usual);
gboolean shard_is_finished(const char *directory);
gboolean shard_is_of_this_build(const struct shard *shard);
/* Rising numbers (guint) as ranges, such as "1-3,7". Free it with g_free(). */
char *shard_numbers_text(const GArray *numbers);

/* ---- study.c ---- */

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
     * the present directory, with these words for a shell before and after its own options. Other
     * studies can have `options` too, which begin with a space. */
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

/* ---- read_shards.c ---- */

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

/* ---- slurm.c ---- */

/* Waits for all shards, and adds their struct seed_journal to `journals`. The caller has locked the result's
 * `directory`. An interrupt cancels the jobs. Returns the exit status. */
int slurm_run(const struct study *study, const char *directory, GPtrArray *journals);
/* Deletes the shards and logs in the directory of a result. */
void slurm_forget(const char *directory);

#endif
