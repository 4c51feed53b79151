/* The command that `crashq serve` runs. It has a process group of its own, so that its children end with it. On a
 * terminal it stays in the group of crashq, so that it can read the keyboard. */
#ifndef CRASHQ_SERVE_CHILD_H
#define CRASHQ_SERVE_CHILD_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

struct child {
    GPid id; /* 0: there is none */
    bool grouped;
    bool ended;      /* GLib's default main context sets it, and `status` */
    uint32_t status; /* after a signal, 128 + its number */
};

/* `aside`: its standard output goes to standard error. */
bool child_start(struct child *child, char **command, char **environment, bool aside, GError **error);
/* Sends SIGTERM to the group. */
void child_dismiss(const struct child *child);
/* Waits five seconds for the command, and kills the rest of the group. */
void child_finish(struct child *child);

#endif
