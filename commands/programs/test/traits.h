/* The traits of a program, from runs without faults.
 *
 * Each such run shows things that the program lacks: queues, exchanges, bindings for its messages, and messages for its
 * consumers. They are added to the scenario of the rig, until a run needs nothing more. That run gives the moments at
 * which faults can strike. */
#ifndef CRASHQ_TEST_TRAITS_H
#define CRASHQ_TEST_TRAITS_H

#include "commands/programs/test/rig.h"

#define FEED_CALM "uniform(100ms..900ms)"
#define FEED_FAST "uniform(1ms..99ms)"
#define FEED_FAST_FACTOR 10

/* The `nth` event of a kind, or some time after it. */
struct moment {
    const char *event;
    uint32_t nth;
    int64_t after_ns;
    int64_t time_ns; /* of the event, in the last run without faults */
};

struct traits {
    GPtrArray *queues, *exchanges, *feeds; /* char*: the names that were added; the last ones are producers */
    GPtrArray *fed, *unfed;                /* char*: the queues of these producers; others that got no message */
    struct json_object *answer;            /* of the last run */
    bool halts;                            /* that run has a problem, which would hide all others */
    bool rejects_feed;                     /* ... because the program cannot use the messages of the feeds */
    bool is_old;                           /* it needs RIG_OLDER_PROFILE */
    uint32_t node, subscriptions;
    int64_t heartbeat_ns;
    int64_t length_ns; /* after which it ends by itself; 0: it does not */
    int64_t seen_ns;   /* the length of the last run */
    double rate;       /* events per second */
    bool is_real;      /* the clock had the real pace */
    /* After its start-up, in which a program may well refuse to run without its broker. Never empty. */
    GArray *moments;
    struct moment usual, answered;       /* with a message on its way; soon after a confirm */
    struct moment working, acknowledged; /* in the middle of a piece of work; after it */
    bool works, wants, discards; /* it has such a middle; its ledger has lines `want`; it rejects messages for good */
};

void traits_init(struct traits *traits);
/* False: see rig_run(). */
bool traits_learn(struct traits *traits, struct rig *rig);
void traits_clear(struct traits *traits);
/* One such run; see rig_run(). */
struct json_object *traits_survey(struct rig *rig);
/* Sets the members from `node` on from `answer`. */
void traits_measure(struct traits *traits);

#endif
