/* Decodes and encodes the observations that the host makes about crashes and progress; see observed_nodes.h. */
#ifndef CRASHQ_CONTRACT_OBSERVED_HOST_H
#define CRASHQ_CONTRACT_OBSERVED_HOST_H

#include "models/base/check.h"
#include "models/contract/broker_io.h"

/* The leader `actor` has sent the message to a worker with automatic acknowledgements behind a silent node, so `queue`
 * no longer has it, whatever the nodes report. Only for the measures (sim/run/brokers/silent_workers.c). */
enum { OBSERVE_SENT_AWAY = 90 };

/* All fields are 0 for a client. */
struct observed_crash {
    bool power_lost;             /* its machine has stopped, and not only its process */
    bool wiped, damaged, exited; /* see enum crash_flag */
    uint64_t log_end;            /* of the last complete record that survives; 0: none does */
    uint64_t detached_views;     /* that follow this record */
};

static inline struct observed_crash crash_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_CRASHED);
    return (struct observed_crash){.power_lost = seen->value != 0,
                                   .wiped = (seen->tag & CRASH_WIPED) != 0,
                                   .damaged = (seen->tag & CRASH_DAMAGED) != 0,
                                   .exited = (seen->tag & CRASH_EXITED) != 0,
                                   .log_end = seen->position,
                                   .detached_views = seen->tag >> CRASH_DETACHED_SHIFT};
}

static inline void crash_encode(struct observation *seen, struct observed_crash crash)
{
    CHECK(seen->kind == OBSERVE_CRASHED);
    seen->value = crash.power_lost;
    seen->tag = (crash.wiped ? CRASH_WIPED : 0U) | (crash.damaged ? CRASH_DAMAGED : 0U) |
                (crash.exited ? CRASH_EXITED : 0U) | crash.detached_views << CRASH_DETACHED_SHIFT;
    seen->position = crash.log_end;
}

/* Whether the node goes on after INPUT_DISK_FAILED. */
static inline bool disk_error_ignored_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_DISK_FAILED);
    return seen->value != 0;
}

/* `bytes` are on the disk, and `pending` is the sum of queue_view.pending. */
static inline struct observation log_size_encode(uint32_t node, uint64_t bytes, uint64_t pending)
{
    return (struct observation){.kind = OBSERVE_LOG, .actor = (uint16_t)node, .value = bytes, .position = pending};
}

/* A run asks the oracle at regular intervals whether the queues make progress. */
struct observed_review {
    node_set working;         /* the nodes that work and reach each other */
    uint64_t backoff_reviews; /* how many reviews a client can back off before it has tried each silent node */
    int64_t now_ns;
};

static inline struct observed_review review_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_REVIEW);
    return (struct observed_review){
        .working = seen->position, .backoff_reviews = seen->tag, .now_ns = (int64_t)seen->value};
}

#endif
