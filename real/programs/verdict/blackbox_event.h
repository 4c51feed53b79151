/* A sighting is one observation of the program of `crashq test --broker`: a fault, a change of a connection, the
 * size of a transfer, or a line of its work log (the ledger). The verdict uses them because crashq does not decode
 * the protocol of a real broker. */
#ifndef CRASHQ_VERDICT_BLACKBOX_EVENT_H
#define CRASHQ_VERDICT_BLACKBOX_EVENT_H

#include "analysis/result/result.h"

enum blackbox_event_kind {
    SEEN_FAULT_BEGINS, /* value: the nodes that it hits, as bits; flags: enum blackbox_event_flag */
    SEEN_FAULT_ENDS,   /* with the same value and flags; its nodes or the program start again */
    SEEN_SERVES,       /* `node` accepts connections again */
    SEEN_DIALLED,      /* `process` calls connect() for `connection` to `node` */
    SEEN_REFUSED,      /* ... which fails */
    SEEN_OPENED,       /* ... or succeeds */
    SEEN_CLOSED,       /* by the program, or by the end of its process */
    SEEN_BROKEN,       /* a reset, an end of file or a timeout has reached the program */
    SEEN_SENT,         /* value: bytes. The order of these two and of the lines tells whether a request had an answer */
    SEEN_RECEIVED,
    SEEN_LINE, /* of the ledger. flags: enum guest_sign; value: the number that its ledger_sink got; process 0: unknown
                */
};

enum blackbox_event_flag {
    AFFECTS_PROGRAM = 1, /* its processes, its connections or its links, and no node */
    AFFECTS_DEAD = 2,    /* processes end: by kill, stop, power-off or a rolling restart */
    AFFECTS_SLOW = 4,    /* it only delays */
    AFFECTS_COPY = 8,    /* one copy of a role */
    AFFECTS_SILENT = 16, /* its open connections never respond again */
};

struct blackbox_event {
    int64_t time_ns;
    enum blackbox_event_kind kind;
    uint32_t process;    /* a number of the process table, from 1 */
    uint32_t connection; /* the same number for all events of a connection, and for no other */
    uint32_t node;       /* an index of the scenario's nodes */
    uint32_t flags;
    uint64_t value;
    uint32_t spared; /* of a fault: the parts of the program that go on (real/supervisor/sandbox/process_set.h) */
};

/* The verdict borrows all but the sightings. */
struct blackbox_run {
    const struct scenario *scenario; /* it needs no guest */
    const GArray *sightings;         /* in the order of time, up to the end */
    const GArray *processes;         /* struct served_process, from process 1 on */
    const GPtrArray *work;           /* the escaped ids of the ledger, from work 1 on */
    const struct guest_end *end;
};

#endif
