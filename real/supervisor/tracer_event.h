/* Defines the events by which crashq follows traced processes, such as fork, output and exit. The tracer (the ptrace
 * process) collects them while the program runs, and then sends them to its parent. Process ids are those of the
 * tracer's PID namespace. */
#ifndef CRASHQ_SUPERVISOR_TRACER_EVENT_H
#define CRASHQ_SUPERVISOR_TRACER_EVENT_H

#include <stdbool.h>
#include <stdint.h>

enum tracer_event_kind {
    TRACER_EVENT_FORKED,    /* value: its parent */
    TRACER_EVENT_EXECUTED,  /* bytes: its first arguments, with a NUL after each */
    TRACER_EVENT_OUTPUT,    /* bytes for inherited pipes; value: 1 (stdout) or 2 (stderr). Process 0: unknown */
    TRACER_EVENT_WRITER,    /* another thread of the process than last time writes to a TCP socket; value: its inode */
    TRACER_EVENT_SIGNALLED, /* it gets SIGTERM, SIGINT or SIGHUP */
    TRACER_EVENT_ENDED,     /* value: its status, or 128 + the number of a signal */
    TRACER_EVENT_TRAFFIC,   /* bytes: a struct traffic_event (hosts.h) */
    TRACER_EVENT_TOLD,      /* bytes: those of host_report() */
    /* Excerpts, if the options name a ledger. bytes: the first ones of a call that begins now; value: its descriptor */
    TRACER_EVENT_SENT, /* to a TCP socket */
    TRACER_EVENT_READ,
    TRACER_EVENT_LOGGED, /* to the ledger file */
};

struct tracer_event {
    int64_t time_ns;
    enum tracer_event_kind kind;
    int32_t process, thread;
    uint32_t host, value;
    uint16_t part; /* of a process set, or 0 */
    bool is_main;
    uint32_t bytes; /* that follow it */
};

typedef void tracer_event_listener(void *context, const struct tracer_event *event, const char *bytes);

#endif
