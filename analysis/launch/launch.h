/* The launcher starts other programs, from any thread. A child has only the descriptors that it is given, and lives in
 * the namespaces that the calling thread is in at that moment. */
#ifndef CRASHQ_ANALYSIS_LAUNCH_H
#define CRASHQ_ANALYSIS_LAUNCH_H

#include <glib.h>
#include <stdbool.h>
#include <sys/types.h>

struct launch {
    const char *const *words; /* the command, with NULL at its end */
    const char *file;         /* the program, if it is not the first word. A name without '/' is sought on PATH */
    const char *directory;    /* NULL: ours */
    char **environment;       /* NULL: ours */
    /* Runs in the child before the program starts, and may use only the calls of a signal handler. NULL: nothing. */
    void (*prepare)(void *context);
    void *context;
    /* Only for launch_run(): */
    const char *input; /* NULL: an empty one */
    int patience_ms;   /* it kills a program whose output is still open after this time; 0: never */
};

#define LAUNCH_FILES 4

/* The child gets `files` as its descriptors 0 to 3. With -1, it reads nothing, writes to our own outputs, or lacks the
 * last descriptor. Returns 0 after an error; otherwise the caller must wait for the child. */
pid_t launch_start(const struct launch *launch, const int files[LAUNCH_FILES], GError **error);
/* Returns the status, as waitpid() encodes it. */
int launch_wait(pid_t child);
/* Runs a program to its end. It appends the standard output to `output`, and the standard error to `messages` or, if
 * that is NULL, to `output` too. Returns the status of launch_wait(), or -1 after an error. */
int launch_run(const struct launch *launch, GString *output, GString *messages, GError **error);

#endif
