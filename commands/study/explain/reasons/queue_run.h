/* Describes one queue in one run: its measures, the settings of its clients, and the faults that hit its nodes. */
#ifndef CRASHQ_EXPLAIN_QUEUE_RUN_H
#define CRASHQ_EXPLAIN_QUEUE_RUN_H

#include "commands/study/explain/explain.h"

struct queue_run {
    const struct scenario *scenario;
    const struct run_result *run;
    uint32_t queue;
};

struct client_counts { /* the numbers of groups */
    uint32_t unconfirmed, transient, with_acks;
    uint32_t auto_acking, acking_first, acking, deduplicating, rejecting;
    uint32_t private_workers; /* the number of workers that have no shared store */
};

struct injections {
    node_set crashed, powerless, wiped, damaged; /* bit per replica */
    uint32_t count;                              /* of the nodes and links that faults hit */
};

/* `source` is a struct queue_run. NAN: the measure has no value. */
double queue_run_value(const void *source, const char *measure);
/* For a key of harm_kinds. */
double queue_run_harm(const struct queue_run *of, const char *key);
struct client_counts queue_run_clients(const struct queue_run *of);
struct injections queue_run_injections(const struct queue_run *of);
/* A real broker can lose and repeat messages in ways that its scenario does not show. */
bool queue_run_is_simulated(const struct queue_run *of);

#endif
