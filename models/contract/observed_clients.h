/* Decodes and encodes the observations of producers and consumers; see observed_nodes.h. A guest is a real client
 * program, whose observations are made by sim/run/guest/guest_observations.c. */
#ifndef CRASHQ_CONTRACT_OBSERVED_CLIENTS_H
#define CRASHQ_CONTRACT_OBSERVED_CLIENTS_H

#include "models/base/check.h"
#include "models/contract/pipelines.h"

/* ---- producers ---- */

/* A guest has a new message. All fields are 0 for a simulated producer. */
struct observed_attempt {
    bool wants_confirm;
    uint32_t traits; /* enum publish_trait */
    uint64_t alike;  /* the first publish with this address and message-id or body; 0: this is the first */
};

static inline struct observed_attempt attempt_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_ATTEMPTED);
    return (struct observed_attempt){
        .wants_confirm = seen->tag != 0, .traits = (uint32_t)seen->value, .alike = seen->position};
}

static inline void attempt_encode(struct observation *seen, struct observed_attempt attempt)
{
    CHECK(seen->kind == OBSERVE_ATTEMPTED);
    seen->tag = attempt.wants_confirm;
    seen->value = attempt.traits;
    seen->position = attempt.alike;
}

struct observed_publish {
    uint64_t confirm_tag; /* its number on the channel, from 1; 0: no confirm is wanted */
    uint64_t attempt;     /* from 1; not in OBSERVE_ANSWER */
};

static inline struct observed_publish publish_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_SENT || seen->kind == OBSERVE_ANSWER);
    return (struct observed_publish){.confirm_tag = seen->tag, .attempt = seen->value};
}

static inline void publish_encode(struct observation *seen, struct observed_publish publish)
{
    CHECK(seen->kind == OBSERVE_SENT);
    seen->tag = publish.confirm_tag;
    seen->value = publish.attempt;
}

static inline uint64_t answered_attempt_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_ANSWERED);
    return seen->tag;
}

static inline void answered_attempt_encode(struct observation *seen, uint64_t attempt)
{
    CHECK(seen->kind == OBSERVE_ANSWERED || seen->kind == OBSERVE_ABANDONED);
    seen->tag = attempt;
}

static inline bool abandoned_by_crash_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_ABANDONED);
    return seen->value == ABANDONED_BY_CRASH;
}

static inline void abandoned_by_crash_encode(struct observation *seen, bool by_crash)
{
    CHECK(seen->kind == OBSERVE_ABANDONED);
    seen->value = by_crash ? ABANDONED_BY_CRASH : 0;
}

/* ---- consumers ---- */

/* Only the COMPLETED of a guest has a delivery tag. For the members of a group, see record_offset_decode(). */
static inline uint64_t delivery_tag_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_DELIVERED || seen->kind == OBSERVE_COMPLETED || seen->kind == OBSERVE_ACKED);
    return seen->tag;
}

/* With automatic acknowledgements: whether earlier deliveries on this connection can still arrive. */
static inline bool delivery_overtakes_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_DELIVERED);
    return seen->position != 0;
}

static inline void delivery_overtakes_encode(struct observation *seen, bool overtakes)
{
    CHECK(seen->kind == OBSERVE_DELIVERED);
    seen->position = overtakes;
}

/* The delivery tag or the confirm tag of a frame that a real client has sent or received. */
static inline void frame_tag_encode(struct observation *seen, uint64_t tag)
{
    CHECK(seen->kind >= OBSERVE_ATTEMPTED && seen->kind <= OBSERVE_LOST);
    seen->tag = tag;
}

/* The actor that publishes the result of a task. */
static inline uint32_t result_publisher_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_PRODUCED);
    return (uint32_t)seen->position;
}

static inline void result_publisher_encode(struct observation *seen, uint32_t actor)
{
    CHECK(seen->kind == OBSERVE_PRODUCED);
    seen->position = actor;
}

/* ---- connections ---- */

/* The node at the other end of a client's connection. A client has two connection slots for each node. */
static inline uint32_t connected_node(const struct observation *seen)
{
    return seen->connection / 2U;
}

struct observed_link {
    bool is_of_subscription; /* a consumer of `queue` begins or ends, and the connection stays */
    int64_t broken_ns;       /* lost by a guest: since when it has not worked */
};

static inline struct observed_link link_decode(const struct observation *seen)
{
    CHECK(seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST);
    return (struct observed_link){.is_of_subscription = seen->value != 0, .broken_ns = (int64_t)seen->position};
}

static inline void link_encode(struct observation *seen, struct observed_link link)
{
    CHECK(seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST);
    seen->value = link.is_of_subscription;
    seen->position = (uint64_t)link.broken_ns;
}

#endif
