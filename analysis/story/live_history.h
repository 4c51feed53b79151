/* history.csv: the events of a real run. A trace reads them, because it cannot repeat the run. Each run of a live
 * result has a directory seed-N with this file. */
#ifndef CRASHQ_LIVE_HISTORY_H
#define CRASHQ_LIVE_HISTORY_H

#include "analysis/story/story.h"

/* The caller frees the text. */
char *live_history_text(const struct world_shape *shape, const GArray *events);
/* Appends each struct event of the run in this directory. Returns the exit status; an error was printed. */
int live_history_read(const char *directory, const struct world_shape *shape, GArray *events);

#endif
