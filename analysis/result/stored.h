/* Rules for all files that crashq reads back: their version, and their text. */
#ifndef CRASHQ_STORED_H
#define CRASHQ_STORED_H

#include <glib.h>

/* No measure is that large, and the arithmetic of figures would overflow far above it. */
#define STORED_NUMBER_MAX 1e30

/* The whole file as UTF-8. NULL: an error was printed, and *ret_status is the exit status. Free it with g_free(). */
char *stored_read(const char *path, int *ret_status);
/* Prints why a file cannot be understood, and returns the exit status. */
int stored_refuse(const char *path, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* The caller frees the results of these functions. `version` can be NULL. */

/* Such as "crashq 0.1.0 (commit 0d22f1b, format 1)". */
char *stored_writer(const char *version, guint64 format);
/* The message that refuses a file of a newer format. NULL: this program reads the format. */
char *stored_too_new(const char *version, guint64 format);

#endif
