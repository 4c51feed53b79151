/* The verdict on a real program (sim/world/guest.h): how it dealt with the faults of its broker.
 *
 * A message that the program sends again is still one message, and it is lost
 * only if all its publishes are. */
#ifndef CRASHQ_EXPERIMENT_CONDUCT_H
#define CRASHQ_EXPERIMENT_CONDUCT_H

#include "analysis/measures/measures.h"

struct json;

#define CONDUCT_EXPECTATION "the program copes" /* stands for its failures in a reproducer */

enum deed {
    /* lost messages, by their last publish */
    DEED_NO_CONFIRM,
    DEED_NACKED,
    DEED_UNANSWERED,
    DEED_TRANSIENT,
    DEED_AUTO_ACK,
    DEED_BROKER, /* it was confirmed, and the program has done nothing wrong */
    DEED_UNROUTABLE,
    /* others */
    DEED_CONSUMER_AWAY,
    DEED_CONNECTION_AWAY,
    DEED_TWICE,
    DEED_UNNAMED, /* different messages with the same body and no message-id */
    DEEDS,
};

struct deed_count {
    uint64_t count;
    int64_t first_ns;
    struct message first; /* `route` is its queue; sequence 0: none */
};

struct absence {
    uint64_t losses, returns;
    int64_t longest_ns; /* from a loss to its return */
};

enum remark_weight { REMARK_FAILED, REMARK_UNDECIDED, REMARK_NOTE };

struct remark {
    enum remark_weight weight;
    char *text;
    const char *remedy; /* or NULL */
    struct message example;
};

struct conduct {
    const struct world_shape *shape;
    uint64_t connections, messages, sent_again, nacks, without_confirms, deliveries;
    struct deed_count deeds[DEEDS];
    struct absence connection, consumer;
    bool struck;           /* a fault has begun */
    bool work_left;        /* messages waited for a consumer that never returned */
    GArray *remarks;       /* struct remark, by weight; after conduct_end() */
    struct follow *follow; /* until conduct_end() */
};

/* The recorder gets each event first. */
struct conduct *conduct_new(const struct world_shape *shape, struct recorder *recorder);
void conduct_recorded(struct conduct *conduct, const struct history_event *event);
/* Before recorder_measures(). Unless the run is `complete`, nothing counts as lost. */
void conduct_end(struct conduct *conduct, bool complete);
void conduct_free(struct conduct *conduct);

/* ---- conduct_text.c ---- */

void conduct_judge(struct conduct *conduct);
/* The first remark of this weight; NULL: there is none, or no conduct. */
const struct remark *conduct_remark(const struct conduct *conduct, enum remark_weight weight);
/* Writes the member `program`, unless there is no conduct. */
void conduct_json(struct json *json, const struct conduct *conduct);

#endif
