/* One run with real clients, from the options to the result. After the run, crashq repeats it from the recorded inputs
 * with oracle and measures, as `crashq run` would, and prints and writes that result. */
#ifndef CRASHQ_SERVE_SERVING_H
#define CRASHQ_SERVE_SERVING_H

#include "commands/programs/serve/server.h"
#include "commands/programs/serve/virtual_run.h"
#include "commands/study/folder/door.h"

struct serve_options {
    struct request request;
    struct server_options server;
    struct login_options logins;
    struct virtual_run virtual_run;
    const struct tree_node *tree; /* NULL, or the scenario. The file then only gives the folder of its paths */
};

/* Returns the exit status. */
int serve_perform(const struct serve_options *options);
/* The scenario that it would run. NULL: an error was printed, and *ret_status is the exit status. */
struct scenario *serve_inspect(const struct serve_options *options, int *ret_status);

typedef bool serve_store(const void *context, const struct result_file *files, size_t count,
                         const GPtrArray *recordings);
/* Gives the files of the result to `store`, and returns its answer. Adds to `recordings`. */
bool serve_files_give(const struct experiment *experiment, GPtrArray *recordings, serve_store *store,
                      const void *context);

#endif
