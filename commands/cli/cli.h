/* Declarations that the files of the program share. Results are written to standard output, progress and diagnostics to
 * standard error. */
#ifndef CRASHQ_CLI_H
#define CRASHQ_CLI_H

#include <glib.h>
#include <stdio.h>

#include "analysis/text/say.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/version.h"

/* Prints a text that has its own format, such as JSON or YAML, to standard output. Text for people is a chapter. */
void cli_print(const char *text);
/* The same for one line that may quote the user. It escapes control characters, and adds the newline. */
void cli_print_line(const char *format, ...) G_GNUC_PRINTF(1, 2);

/* Returns the exit status of the program: `status`, or EXIT_IO if standard output could not be written. A reader
 * that has left is no failure. */
int cli_finish(int status);

/* Progress on standard error: a bar on a terminal, otherwise a line every ten seconds. Nothing with --quiet. */
struct progress {
    gboolean quiet, terminal;
    gint64 began_us, last_us;
};
void progress_begin(struct progress *progress, gboolean quiet);
/* `whole` is 0 if it is unknown. `text` shows the current counts. */
void progress_show(struct progress *progress, guint64 done, guint64 whole, const char *text);
void progress_end(struct progress *progress);

/* True after the first SIGINT, SIGTERM or SIGHUP: finish the current work and stop. */
gboolean cli_interrupted(void);

#endif
