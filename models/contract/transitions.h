/* The transitions of a consumer's task that no observation shows, such as the start of the work. The measures need
 * them. They are not outputs, so they change neither a fingerprint nor the points at which a step can crash.
 *
 * A host that wants them sets `transitions` in the step's tape. */
#ifndef CRASHQ_CONTRACT_TRANSITIONS_H
#define CRASHQ_CONTRACT_TRANSITIONS_H

#include "models/contract/broker_io.h"

enum transition_kind {
    TRANSITION_CLAIM, /* the consumer asks its store whether it may work on the message */
    TRANSITION_START, /* the work begins */
    /* The work has failed. It is the first transition of its step, and precedes the step's observations. These can
     * still include OBSERVE_COMPLETED. */
    TRANSITION_FAILURE,
    TRANSITION_DISCARD,      /* the same, but the consumer cannot reject the message, and so discards it */
    TRANSITION_INTERRUPTION, /* the work ends without effect, because the connection is lost */
    TRANSITION_RELEASE,      /* the consumer discards or skips a message that it has not started */
    TRANSITION_POSTPONEMENT, /* the last START was no attempt, because the retry came too early */
    /* These come from the host (sim/run/workers/attempts.c): */
    TRANSITION_CALL,    /* the job waits for its dependency */
    TRANSITION_BACKOFF, /* the attempt has failed, and the consumer keeps the message for another START */
};

struct transition {
    enum transition_kind kind;
    uint32_t actor;
    struct message message;
};

/* In one action, a consumer steps once, and once more for each connection that it fills. */
#define TRANSITIONS_MAX ((1 + NODES_MAX) * (STEP_WORK_MAX + 2))

struct transitions {
    uint32_t count;
    struct transition list[TRANSITIONS_MAX];
};

#endif
