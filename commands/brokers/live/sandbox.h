/* Runs a function as process 1 of new user, network, PID, mount, UTS and IPC namespaces.
 *
 * The network has no device of the host, so nothing inside reaches anything outside. When process 1 ends, the kernel
 * kills all others. A keeper between crashq and process 1 ends it and deletes the files, also if crashq was killed.
 * If the keeper is killed, process 1 dies with it. */
#ifndef CRASHQ_LIVE_SANDBOX_H
#define CRASHQ_LIVE_SANDBOX_H

#include <sys/types.h>

#include "commands/brokers/live/log.h"

/* Where the files of the sandbox are inside it. This hides the sockets of the host's services, too. */
#define SANDBOX_HOME "/run"

struct sandbox {
    char *directory; /* its files, from outside */
    pid_t keeper;
    int line; /* a socket to the keeper */
};

/* The caller has no other running thread. Failures, also later ones, go to the log. After a success, call
 * sandbox_close(). */
bool sandbox_open(struct sandbox *sandbox, struct live_log *log, void (*run)(void *context), void *context);
/* Whether all processes inside have ended within this time; -1: no limit. */
bool sandbox_wait(const struct sandbox *sandbox, int timeout_ms);
/* Ends all processes, and deletes the files. */
void sandbox_close(struct sandbox *sandbox);

/* Inside: writes a file that only its owner can read. */
bool sandbox_write(struct live_log *log, const char *path, const char *text);

#endif
