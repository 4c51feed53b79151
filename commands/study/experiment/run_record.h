/* A finished run as one line of text, for the journal of seeds. It holds all that reports read of a compact run, to the
 * last bit. Only the build that wrote a record can read it. */
#ifndef CRASHQ_RUN_RECORD_H
#define CRASHQ_RUN_RECORD_H

#include "commands/study/experiment/experiment.h"

/* The measures of the run must be compact. Free the text with g_free(). */
char *run_record_text(const struct experiment *experiment, const struct run_result *result);
/* Sets the experiment's names of measures if it has none yet. NULL: the text is no record of this scenario. */
struct run_result *run_record_read(struct experiment *experiment, guint64 seed, const char *text);

#endif
