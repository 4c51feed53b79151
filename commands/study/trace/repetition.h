/* A result stores no events, only a reproducer. So traces, stories, films and metrics repeat the run, and listen. */
#ifndef CRASHQ_REPETITION_H
#define CRASHQ_REPETITION_H

#include "analysis/measures/measures.h"
#include "analysis/result/door.h"
#include "analysis/story/door.h"
#include "sim/run/simulator.h"

/* A run, or a counterexample of a check, in which the time is the number of the action, from 1. */
struct trace_source {
    struct world_shape *shape; /* trace_play() makes its oracle follow the message */
    guint64 seed;
    const struct action *actions; /* NULL: a run */
    guint action_count;
    const char *property;               /* that the counterexample breaks; NULL: any */
    const struct world_snapshot *start; /* of the counterexample; NULL: a new world */
    const GArray *recorded;             /* struct event of a real run, which cannot be repeated; NULL: none */
};

struct stored_run {
    struct repro *repro;
    struct scenario *scenario;
    struct world_shape *shape; /* NULL until stored_run_source() */
};

/* Loads a reproducer, or that of a directory, with its scenario. Unless it returns EXIT_HELD, an error was printed.
 * `run` needs stored_run_close() in any case. */
int stored_run_open(struct stored_run *run, const char *path);
/* The shape and the seed. For a counterexample, the caller adds the actions and the start. */
struct trace_source stored_run_source(struct stored_run *run);
void stored_run_close(struct stored_run *run);

struct repetition {
    /* The listeners, in the order in which they hear an event. Each can be NULL. A counterexample has no history. */
    struct recorder *recorder;
    transfer_listener transfer;
    struct story *story;
    history_sink recorded;
    void (*applied)(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                    const struct world_effects *effects);
    void *context;                  /* of all callbacks */
    const struct message *followed; /* by `transfer` */

    /* With this callback, a run pauses at `until_ns`, after each `events_max` events (0: never), and at its end. It can
     * change both, and returns whether an unfinished run goes on. */
    bool (*paused)(void *context, struct repetition *repetition);
    int64_t until_ns;
    uint64_t events_max;

    /* The state of a run at a pause, and at the end. */
    enum simulator_status status;
    int64_t now_ns;
    struct history_totals totals;
    char fingerprint[33]; /* at the end. Of a counterexample: the state after all its actions, or "" */

    struct transfers *transfers; /* private */
};

/* Returns the reason why the run or the counterexample cannot continue, or NULL. Free it with g_free(). */
char *repetition_run(struct repetition *repetition, const struct trace_source *source);

#endif
