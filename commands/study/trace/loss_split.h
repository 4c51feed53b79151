/* Splits the losses in a trace into lost and forgotten messages, as the scorecard counts them.
 *
 * When the broker forgets a message, it is not yet known whether a worker will finish it. So a run that can forget
 * messages is first repeated with a recorder. */
#ifndef CRASHQ_LOSS_SPLIT_H
#define CRASHQ_LOSS_SPLIT_H

#include "commands/study/trace/trace.h"

struct loss_split {
    void (*listener)(void *context, const struct event *event);
    void *context;
    GArray *forgettings; /* struct forgetting */
    guint next;          /* the earlier ones were passed on */
};

/* `followed` is the message that the trace is about, if any. */
struct loss_split loss_split_new(const struct trace_source *source, const struct message *followed,
                                 void (*listener)(void *context, const struct event *event), void *context);
/* A listener for story_new(), whose context is a struct loss_split. It passes all other events on unchanged. */
void loss_split_event(void *context, const struct event *event);
void loss_split_clear(struct loss_split *split);

#endif
