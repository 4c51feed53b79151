/* The hooks through which another command follows a run of `crashq serve`. With a watcher, the run prints no faults and
 * no notes, makes no second run, and neither prints nor stores its result. */
#ifndef CRASHQ_SERVE_WATCHER_H
#define CRASHQ_SERVE_WATCHER_H

#include "commands/programs/amqp/door.h"
#include "sim/world/history.h"

struct experiment;
struct stage;

struct watcher {
    void (*recorded)(void *context, const struct stage *stage, const struct history_event *event);
    /* The program has published a message, which enters this number of queues. */
    void (*published)(void *context, const struct publication *publication, uint32_t queues);
    void (*missed)(void *context, const char *virtual_host, const char *name, bool is_exchange);
    void (*noted)(void *context, int64_t time_ns, const char *text, bool of_fault);
    /* Between two turns of the program. False: the scenario ends now. */
    bool (*turned)(void *context, const struct stage *stage, struct gateway *gateway);
    /* Returns the exit status. */
    int (*judged)(void *context, const struct experiment *experiment, int status);
    void *context;
};

#endif
