/* Tells the events of a world (sim/world/event.h) in words, for `crashq trace`, counterexamples and replays.
 *
 * A story follows a world from its first action. It keeps only what it needs to name the messages of an event: the
 * publishes that wait for a confirm, and the records that wait for an fsync. It also finds the fault that caused a
 * crash, and tells the faults and the broken properties. */
#ifndef CRASHQ_STORY_H
#define CRASHQ_STORY_H

#include <glib.h>

#include "sim/world/event.h"
#include "sim/world/history.h"
#include "sim/world/world.h"

struct story;
typedef void (*story_listener)(void *context, const struct event *event);
struct story *story_new(const struct world_shape *shape, story_listener listener, void *context);
void story_free(struct story *story);
/* From now on, also the events from which a reader can compute the outages. */
void story_tell_waits(struct story *story);
/* From now on, the story also has the steps of replication (protocol.h). */
void story_tell_protocol(struct story *story);
/* From now on, this listener gets the mismatch of each broken property, before its event. */
typedef void (*mismatch_listener)(void *context, const struct mismatch *mismatch);
void story_tell_mismatches(struct story *story, mismatch_listener listener, void *context);
/* After each action of the world. */
void story_applied(struct story *story, int64_t time_ns, const struct action *action, const struct world *world,
                   const struct world_effects *effects);
/* The history of a run: its faults, and the properties that the simulator finds broken between two actions. */
void story_recorded(struct story *story, const struct history_event *event);

/* "published web.1/1988 to n1"; the name of the actor comes before it. Free it with g_free(). */
char *event_text(const struct world_shape *shape, const struct event *event);
/* The message that a frame carries; NULL: none. */
const struct message *frame_message(const struct frame *frame);
/* The content of a frame in words, such as "asks for a vote". Free it with g_free(). */
char *frame_text(const struct world_shape *shape, const struct frame *frame);
/* "web.1/1988", the 1988th message of this producer; "web.1+2/7" after it was restarted twice. */
char *message_name(const struct world_shape *shape, const struct message *message);
/* "n1, n3" for bits of nodes, and "entry 7 of term 2" for a position (protocol.h). Free them with g_free(). */
char *nodes_text(const struct world_shape *shape, uint64_t nodes);
char *position_text(uint64_t position);
/* False: the text is not the name of a message. */
gboolean message_parse(const struct world_shape *shape, const char *name, struct message *ret_message);
static inline gboolean message_same(const struct message *a, const struct message *b)
{
    return a->producer == b->producer && message_epoch(a) == message_epoch(b) && a->sequence == b->sequence;
}

#endif
