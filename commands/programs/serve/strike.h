/* Tells the user the faults of a running cluster, performs those of the program's processes, and takes the requests of
 * `crashq fault`. */
#ifndef CRASHQ_SERVE_STRIKE_H
#define CRASHQ_SERVE_STRIKE_H

#include "commands/programs/serve/child.h"
#include "commands/programs/serve/stage.h"

/* The targets of a fault that begins or ends are collected into one line. */
struct strikes {
    struct stage *stage;
    bool quiet;
    GString *line; /* empty: there is none */
    struct history_event first;
    uint32_t targets;
    GString *answer; /* about the fault that is being injected */
    bool hit;
    struct child *child;
    uint32_t pauses; /* of the program */
    bool ending;     /* a fault waits for the end of its processes */
    int64_t kill_ns; /* ... and sends SIGKILL then; NS_NEVER: it has */
};

void strikes_recorded(struct strikes *strikes, const struct history_event *event);
/* Between two advances of the stage: follows the end of the program's processes. Returns when it is due again. */
int64_t strikes_follow(struct strikes *strikes);
void strikes_print(struct strikes *strikes);
/* Performs a fault, or `heal`, at the time of the stage. See control_answer. */
int strikes_inject(struct strikes *strikes, const char *request, GString *ret_line);

#endif
