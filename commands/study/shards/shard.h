/* A shard is a directory with a part of the runs of a study (study.h):
 *
 *     shard.json      the study, and the number of this shard; the members of struct shard
 *     scenario.yaml   the scenario with every --set and --vary, beside copies of its recordings
 *     shard.runs      a journal of seeds (seed_journal.h). It comes last, so a shard without it is unfinished
 *
 * A merge is the study's own command, whose journal knows all runs already. Its files therefore equal those of one
 * process. Every later release reads the first two files. The third one serves only the build that wrote it: a result
 * also has runs that the merge repeats for their details, and it must not mix two simulators. */
#ifndef CRASHQ_SHARDS_SHARD_H
#define CRASHQ_SHARDS_SHARD_H

#include "analysis/result/door.h"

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

#endif
