/* Selects the few events that explain a broken property.
 *
 * An explanation collects the events of a run, with the steps of replication, until the property breaks. The mismatch
 * then names the messages, nodes, terms and entries that matter. If it names no message although clients wait, the
 * message that has waited longest takes its place. The story begins with the first event of these things, and with the
 * leader and the faults of that moment. */
#ifndef CRASHQ_STORY_EXPLANATION_H
#define CRASHQ_STORY_EXPLANATION_H

#include "analysis/story/transfers.h"

enum { EXPLANATION_EVENTS = 28 };

struct explanation;
/* Of the first breach of `property` from `from_ns` on. `message` is its subject, if that is known; sequence 0: none. */
struct explanation *explanation_new(const struct world_shape *shape, enum property property, int64_t from_ns,
                                    const struct message *message);
void explanation_event(void *context, const struct event *event);
void explanation_mismatch(void *context, const struct mismatch *mismatch);
/* Frees it, and returns at most EXPLANATION_EVENTS struct event, with the breach last. NULL: there was none. */
GArray *explanation_end(struct explanation *explanation);
/* Whether one of these events sends or receives the frame. */
bool explanation_has_transfer(const GArray *events, const struct transfer *transfer);

/* Whether the event has a lasting effect, such as a crash, and whether `event` ends that of an earlier one. */
bool event_lasts(const struct event *event);
bool event_ends(const struct event *event, const struct event *earlier);

#endif
