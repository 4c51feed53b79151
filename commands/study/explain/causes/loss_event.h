/* Finds the event through which a simulated run lost a message. */
#ifndef CRASHQ_LOSS_EVENT_H
#define CRASHQ_LOSS_EVENT_H

#include "analysis/text/loss_kinds.h"
#include "commands/study/runs/runs.h"

struct loss_event {
    enum loss_kind kind;
    int64_t time_ns; /* NS_NEVER: not known */
    struct message message;
};

/* `message` is the run's first lost message, or its first of some kind or queue. This can simulate the run again.
 * Any thread may call it. The kind is unknown for a real broker. */
struct loss_event loss_event_find(const struct world_shape *shape, const struct run_result *run,
                                  const struct message *message);

/* cause_proof.c: adds the event of the first lost message to the proof, if there is one. experiment_prove() does this
 * by itself only if several faults occurred. */
void experiment_explain_loss(struct experiment *experiment);

#endif
