/* The process in its surroundings: signals, closed streams, and the limits that batch systems set. */
#ifndef CRASHQ_PROCESS_H
#define CRASHQ_PROCESS_H

#include <glib.h>

/* Called first. From then on, a closed stream or a file size limit fails a write instead of ending the process, and a
 * lack of memory ends it with a message. A command that `only_prints` still ends when its reader has left. */
void process_prepare(gboolean only_prints);
/* Whether standard output is a pipe that its reader has closed, as `head` does. */
gboolean process_reader_left(void);

/* From now on, SIGINT, SIGTERM and SIGHUP only set cli_interrupted(). A second request ends the process. */
void process_catch_interrupts(void);

#endif
