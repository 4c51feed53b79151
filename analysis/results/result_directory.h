/* The directory of a result: its name, and how its files are written and deleted. */
#ifndef CRASHQ_RESULTS_RESULT_DIRECTORY_H
#define CRASHQ_RESULTS_RESULT_DIRECTORY_H

#include "sim/cli/door.h"

#define RESULT_SHARD_FILE "shard.json"      /* a directory with this file is a shard */
#define RESULT_SLURM_FOLDER ".crashq-slurm" /* holds the shards of --on slurm until the result is written */

/* Recorded traffic of a scenario, which a result has a copy of. */
struct recording {
    char *source; /* as the scenario named it */
    char *name;   /* of the copy */
    char *text;
};
/* An empty list of struct recording; free with g_ptr_array_unref. */
GPtrArray *recordings_new(void);
/* Reads the files that a tree of the scenario names, once each, and makes the tree name the copies. */
void recordings_take(GPtrArray *recordings, const struct scenario *scenario, struct tree_node *tree);

struct result_file {
    const char *name;
    const char *text;                             /* NULL: this result does not have the file */
    void (*write)(FILE *to, const void *content); /* writes a long text, instead of `text` */
    const void *content;
};
/* The directory for a result: --out, or out/NAME-SUFFIX with additions for --runs and --set. Free it with
 * g_free(). */
char *result_directory(const struct options *options, const char *scenario, const char *suffix);
/* False: --out exists, and both --force and --resume are missing; an error was printed. */
gboolean result_directory_available(const struct options *options);
/* Called before a run, so that its result cannot be lost. Creates and locks the directory. False: it is not writable,
 * or another process writes into it; an error was printed. */
gboolean result_directory_usable(const char *directory);
/* Writes the files of a result and its recordings. They are all written before the first one takes its place, and
 * result.json is the last of them. Files of an earlier result that the new one does not have are deleted. Links
 * out/latest to the directory unless --out was given. False: an error was printed. */
gboolean result_write(const struct options *options, const char *directory, const struct result_file *files,
                      size_t count, const GPtrArray *recordings);
/* Deletes the files of a result, and its directory if it is empty then. */
void result_remove(const char *directory);
/* Deletes a folder that only crashq writes into, with all its content. */
void result_remove_tree(const char *folder);

#endif
