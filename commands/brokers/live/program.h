/* Finds and starts other programs. A child lives in the network namespace that its parent is in at that moment. */
#ifndef CRASHQ_LIVE_PROGRAM_H
#define CRASHQ_LIVE_PROGRAM_H

#include <glib.h>
#include <stdbool.h>
#include <sys/types.h>

/* The absolute path of a program in `directory` or in a bin or sbin below it. Without a directory: on PATH, or in the
 * sbin of the system. NULL: there is none. The caller frees it. */
char *program_find(const char *directory, const char *name);
/* The path `relative` to the directory that really contains the program, behind all links. The caller frees it. */
char *program_beside(const char *program, const char *relative);

/* Appends all output to the file `log`. Returns 0 after an error. */
pid_t program_start(const char *const *argv, char **environment, const char *log, GError **error);
/* Runs a program to its end, or kills it after `patience_ms`. Returns whether it succeeded. *ret_output is always set,
 * and the caller frees it. */
bool program_run(const char *const *argv, const char *input, int patience_ms, char **ret_output);

#endif
