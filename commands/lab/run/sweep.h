/* A sweep: runs every combination of `vary`, of one or more variants, with the same seeds. */
#ifndef CRASHQ_SWEEP_H
#define CRASHQ_SWEEP_H

#include "commands/study/experiment/door.h"

struct sweep {
    const char *command, *file; /* as on the command line, for commands that repeat a run */
    const struct request *request;
    struct resume *resume;
    const struct scenario *base; /* has the source of the file */
    guint64 seed;
    const GPtrArray *variants;                  /* struct scenario; all have the same points */
    int (*judge)(const GPtrArray *experiments); /* returns the exit status */

    GPtrArray *experiments; /* one for each point of the first variant, then of the second one, ... */
    char **paths;           /* measures, those in `expect` first */
    guint expected;
};

/* Runs the sweep, tells its result, and writes it. Returns the exit status. */
int sweep_run(struct sweep *sweep, const char *directory);
char *sweep_json(const struct sweep *sweep, int status); /* free it with g_free() */

#endif
