/* Locks a result directory, so that two crashq commands cannot write into it at the same time.
 *
 * The lock is a record lock on a file in the directory, so the system releases it however the process ends. Comparisons
 * and hunts have results in subdirectories: a lock therefore also excludes writers of the parent and of the children.
 * Only the main thread calls these functions. */
#ifndef CRASHQ_DIRECTORY_LOCK_H
#define CRASHQ_DIRECTORY_LOCK_H

#include <glib.h>

#define DIRECTORY_LOCK_FILE ".crashq-lock"

/* Creates the directory if necessary, and locks it until the process ends. Then the created directories are removed if
 * they are still empty. False: an error was printed. */
gboolean directory_lock(const char *directory);
/* Whether this process has the lock. */
gboolean directory_lock_is_ours(const char *directory);
/* Whether another process has the lock; if so, an error was printed. */
gboolean directory_lock_is_taken(const char *directory);

#endif
