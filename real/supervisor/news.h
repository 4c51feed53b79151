/* News: the events of single processes. The tracer collects them during an order, and the caller hears them after it.
 * A process has the id of the tracer's PID namespace. */
#ifndef CRASHQ_SUPERVISOR_NEWS_H
#define CRASHQ_SUPERVISOR_NEWS_H

#include <stdint.h>

enum news_kind {
    NEWS_FORKED,    /* value: its parent */
    NEWS_EXECUTED,  /* bytes: its first arguments, with a NUL after each */
    NEWS_OUTPUT,    /* bytes for the pipes that the command has inherited; value: 1 or 2. Process 0: an unknown one */
    NEWS_WRITER,    /* another thread of the process than last time writes to a TCP socket; value: its inode */
    NEWS_SIGNALLED, /* it gets SIGTERM, SIGINT or SIGHUP */
    NEWS_ENDED,     /* value: its status, or 128 + the number of a signal */
    NEWS_TRAFFIC,   /* bytes: a struct traffic_news (hosts.h) */
    NEWS_TOLD,      /* bytes: those of host_tell() */
};

struct news {
    int64_t time_ns;
    enum news_kind kind;
    int32_t process, thread;
    uint32_t host, value;
    uint32_t bytes; /* that follow it */
};

typedef void news_listener(void *context, const struct news *news, const char *bytes);

#endif
