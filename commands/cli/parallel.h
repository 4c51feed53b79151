/* Runs tasks on several cores. */
#ifndef CRASHQ_PARALLEL_H
#define CRASHQ_PARALLEL_H

#include "commands/cli/cli.h"

struct parallel {
    guint64 tasks;
    guint jobs; /* 0: all cores */
    void (*run)(void *context, guint64 task);
    void *context;
    /* Called on the first thread every 50 ms and after finished tasks; may be NULL. After an interrupt, it is called
     * once more. */
    void (*watch)(void *context, guint64 done, gboolean interrupted);
};

/* Starts the tasks in their order, and returns when all started ones are finished. Returns their number: fewer than all
 * after an interrupt. */
guint64 parallel_run(const struct parallel *parallel);

#endif
