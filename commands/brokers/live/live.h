/* Runs a scenario on processes of a real broker.
 *
 * A run takes place in a sandbox (sandbox.h) with a network of its own (lan.h). Its first process starts the nodes and
 * clients (cluster.h) and applies the faults (schedule.h). All of them write one history (log.h), from which the
 * caller computes measures and verdicts (judge.h). */
#ifndef CRASHQ_LIVE_H
#define CRASHQ_LIVE_H

#include "commands/brokers/live/broker.h"
#include "commands/brokers/live/sandbox.h"

struct live_plan {
    const struct world_shape *shape;
    const struct live_broker *broker;
    struct installation installation;
    uint64_t seed;
    bool delays, resets; /* abilities of the kernel */
};

/* Tries a sandbox without a broker, and sets the abilities. Returns NULL, or a problem that the caller frees. */
char *live_probe(struct live_plan *plan);
/* The delay that is added to each packet; 0: the run has the latency of the machine. */
int64_t live_delay_ns(const struct live_plan *plan);

/* Begins a run; see sandbox_open(). It has succeeded if it ends at STAGE_DONE. */
bool live_begin(const struct live_plan *plan, struct live_log *log, struct sandbox *sandbox);
/* The output of a node or a client so far, as UTF-8. The caller frees it. */
char *live_node_output(const struct sandbox *sandbox, uint32_t node);

#endif
