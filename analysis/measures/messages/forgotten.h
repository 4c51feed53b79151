/* Counts the confirmed messages that the broker forgot, but that are not lost, because a worker happened to have them.
 *
 * The oracle says when the broker forgets messages, and how many. Only the end of the run shows which of them are lost.
 * For a quorum queue, it says so once a majority lacks them, although a replica that has them can still be elected.
 * A log keeps its records after their processing, so it has `messages.erased` instead. */
#ifndef CRASHQ_MEASURES_FORGOTTEN_H
#define CRASHQ_MEASURES_FORGOTTEN_H

#include "analysis/measures/measures.h"

enum forgetting_end {
    FORGETTING_LOST,      /* they count in `messages.lost_total` */
    FORGETTING_PROCESSED, /* they count in `messages.forgotten` */
    FORGETTING_RESTORED,  /* a majority or a promoted site has them after all, so they count in neither */
};

/* The messages of one queue that one event took from the broker, and that had the same end. */
struct forgetting {
    int64_t time_ns;
    struct message cause;   /* the message that the oracle named for the event */
    struct message example; /* `route` is the queue */
    uint32_t count;
    enum forgetting_end end;
};

/* After recorder_measures(): each struct forgetting, in the order of time. `preferred` is the example of the one that
 * contains it. The caller frees the array. */
GArray *recorder_forgettings(const struct recorder *recorder, const struct message *preferred);

/* For the recorder. */
struct forgotten;
struct ledger_entry;
struct measured_run;
void forgotten_breach(struct recorder *recorder, const struct history_event *event);
/* After a breach, a node has received a copy of this message. */
void forgotten_copy_added(struct recorder *recorder, const struct message *message, const struct ledger_entry *entry);
void forgotten_copies_lost(struct recorder *recorder); /* after a crash or a recovery */
/* A promoted site has this message. The oracle counts only the copies in the site that serves. */
void forgotten_mark_restored(struct forgotten *forgotten, const struct message *message);
/* The run is over, and this message counts as lost. `route` is its queue. */
void forgotten_mark_lost(struct forgotten *forgotten, const struct message *message);
void forgotten_close(struct recorder *recorder); /* after all lost messages are marked */
void forgotten_free(struct forgotten *forgotten);
double measured_forgotten(const struct measured_run *run);

#endif
