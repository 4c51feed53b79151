/* The steps of replication as events of the kind EVENT_PROTOCOL: votes, entries, snapshots, repairs of logs, and the
 * sessions between nodes. They follow from the frames that nodes send, and from their reports about their logs.
 *
 * A position is a term (upper half) and an index (lower half). The operations of a passive queue count as entries. */
#ifndef CRASHQ_STORY_PROTOCOL_H
#define CRASHQ_STORY_PROTOCOL_H

#include <glib.h>

#include "sim/world/event.h"
#include "sim/world/world.h"

/* The `value` of the event. The comments name its `details`, which are otherwise `term` and the end of the log. */
enum protocol_step {
    /* rare */
    STEP_ASKS,
    STEP_VOTES,
    STEP_KNOWS_TERM,      /* after a restart */
    STEP_HAS_LOG,         /* after a restart; before: the end before the crash, if it was another */
    STEP_REPLACES,        /* before: the end until now */
    STEP_REJECTS,         /* position: the last entry that can be equal */
    STEP_UNDO,            /* position: the last entry that stays */
    STEP_SNAPSHOT_BEGINS, /* no details */
    STEP_SNAPSHOT_ENDS,   /* position: its last entry; before: the number of messages in it */
    STEP_INSTALLED,
    STEP_RESUMED, /* before: the number of publishes */
    /* for each message or entry */
    STEP_SENDS,   /* position: the entry; before: the one before it, if the frame names it */
    STEP_STORES,  /* before: the end until now */
    STEP_ACKS,    /* position: an index */
    STEP_COMMITS, /* position and before: indexes */
    STEP_COPIES,
    STEP_FORWARDS,
    STEP_RELAYS,
    STEP_HELD,
};

static inline bool event_is_step(const struct event *event, enum protocol_step step)
{
    return event->kind == EVENT_PROTOCOL && event->value == step;
}

struct protocol;
struct protocol *protocol_new(const struct world_shape *shape);
void protocol_free(struct protocol *protocol);
/* Both return whether there is an event. They need all observations and frames, in their order. */
bool protocol_observed(struct protocol *protocol, const struct observation *seen, struct event *ret);
bool protocol_sent(struct protocol *protocol, const struct pending *pending, struct event *ret);

void protocol_put(GString *text, const struct world_shape *shape, const struct event *event);

#endif
