/* The history of a program beside a real broker. crashq knows no protocol there, so it has only sights: the things that
 * a machine shows about its processes and connections. */
#ifndef CRASHQ_LIVE_SIGHTS_H
#define CRASHQ_LIVE_SIGHTS_H

#include <glib.h>

#include "sim/world/guest.h"

#define SIGHT_NO_NODE UINT32_MAX

enum sight_kind {
    /* `value` is the index in scenario->faults. There is one sight for each target: the actor `node` if `other` is
     * equal to it, and otherwise the link between both. The program is the actor after the last node. */
    SIGHT_FAULT_BEGINS,
    SIGHT_FAULT_ENDS,
    SIGHT_SERVES,  /* `node` accepts connections again, after a restart */
    SIGHT_STARTED, /* the command, at the time 0 and after each fault that has ended it */
    /* Of the program's TCP connections. `value` is the port that it has dialled. */
    SIGHT_DIALLED, /* an attempt begins. With SIGHT_NO_NODE, the address is that of no node, and nothing follows */
    SIGHT_REFUSED,
    SIGHT_CONNECTED,
    SIGHT_SENT, /* `value` bytes have left the program. They can be heartbeats or polls */
    SIGHT_RECEIVED,
    SIGHT_CLOSED, /* the program has ended the connection first, also by its death or after a timeout of TCP */
    SIGHT_LOST,   /* a reset, or the end of the node's bytes, has reached the program */
    /* `text` is a line without its end. */
    SIGHT_OUTPUT,
    SIGHT_LEDGER,
};

struct sight {
    int64_t time_ns;
    enum sight_kind kind;
    uint32_t node, other;
    uint32_t connection; /* from 1; each attempt has its own number */
    uint32_t process;    /* the id of the process that has dialled */
    uint32_t value;
    const char *text;
};

/* One failure. If it shares a boot with earlier ones, its history begins with SIGHT_CONNECTED for each connection that
 * is open, and the ledger can report work that was wanted before. */
struct sights {
    const struct scenario *scenario;
    GArray *list; /* struct sight, in the order of their times */
    struct guest_end end;
};

#endif
