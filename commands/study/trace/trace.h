/* Repeats a run or a counterexample, selects events, and passes them on while it runs. So a trace needs little memory,
 * however long the run is. */
#ifndef CRASHQ_TRACE_H
#define CRASHQ_TRACE_H

#include "commands/study/trace/repetition.h"

enum trace_scope {
    TRACE_CLUSTER, /* faults, elections, lost messages and broken properties */
    TRACE_MESSAGE, /* the story of `message`: its events, and what happened to the nodes meanwhile */
    TRACE_PERIOD,  /* everything from from_ns to to_ns */
    TRACE_SETTLED, /* everything from the first published message: of a counterexample */
    TRACE_ALL,
};

/* If a trace does not start at the beginning, its first events are `earlier`: leaders, nodes that are down, and faults
 * that have not ended. */
struct trace_filter {
    enum trace_scope scope;
    /* Sequence 0: none. In a PERIOD, events of other messages are left out. In every scope, the event of its loss names
     * the nodes that had it */
    struct message message;
    uint32_t queue; /* 1 + the only queue whose events are selected; 0: all */
    int64_t from_ns, to_ns;
    char **only; /* names of nodes and clients, or of groups of clients; NULL: all. Failures are always selected */
    bool waits;  /* see story_tell_waits() */
    bool protocol; /* with the steps of replication, and all transfers */
};

struct trace_listener {
    void (*event)(void *context, const struct event *event);
    void (*transfer)(void *context, const struct transfer *transfer); /* NULL: only events are needed */
    void *context;
    mismatch_listener mismatch; /* NULL: not needed */
};

/* Returns the reason why the repetition stopped early, or NULL. Free it with g_free(). */
char *trace_play(const struct trace_source *source, const struct trace_filter *filter,
                 const struct trace_listener *listener);

#endif
