/* The directory of a result: its name, and how its files are written and deleted. */
#ifndef CRASHQ_RESULTS_RESULT_DIRECTORY_H
#define CRASHQ_RESULTS_RESULT_DIRECTORY_H

#include "analysis/result/door.h"
#include "commands/cli/door.h"

struct result_file {
    const char *name;
    const char *text;                             /* NULL: this result does not have the file */
    void (*write)(FILE *to, const void *content); /* writes a long text, instead of `text` */
    const void *content;
};
/* The directory for a result: --out, or out/NAME-SUFFIX with additions for --runs and --set. Free it with
 * g_free(). */
char *result_directory(const struct request *request, const char *scenario, const char *suffix);
/* False: --out exists, and both --force and --resume are missing; an error was printed. */
gboolean result_directory_available(const struct request *request);
/* Called before a run, so that its result cannot be lost. Creates and locks the directory. False: it is not writable,
 * or another process writes into it; an error was printed. */
gboolean result_directory_usable(const char *directory);
/* Writes the files of a result and its recordings. They are all written before the first one takes its place, and
 * result.json is the last of them. Files of an earlier result that the new one does not have are deleted. Links
 * out/latest to the directory unless --out was given. False: an error was printed. */
gboolean result_write(const struct output_options *output, const char *directory, const struct result_file *files,
                      size_t count, const GPtrArray *recordings);
/* Deletes the files of a result, and its directory if it is empty then. */
void result_remove(const char *directory);
/* Deletes a folder that only crashq writes into, with all its content. */
void result_remove_tree(const char *folder);

#endif
