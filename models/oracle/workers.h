/* Checks the workers of a run that publish results, use a deduplication store or acknowledge first. workers.c lists the
 * conditions. The host describes each step of a worker or its publishers, and reports a mismatch to the oracle.
 *
 * The state is a block of its own, so the states of the model checker do not contain it. */
#ifndef CRASHQ_ORACLE_WORKERS_H
#define CRASHQ_ORACLE_WORKERS_H

#include "models/oracle/oracle.h"

/* What a stage must wait for before it finishes a job. */
enum result_wait { AWAITS_NO_RESULT, AWAITS_ATTEMPT, AWAITS_BATCH, AWAITS_SEND, AWAITS_CONFIRM };

struct worker_config {
    uint32_t queue, group;
    uint32_t store;  /* the first worker that uses the same store; 0: it has none */
    uint32_t window; /* of that store */
    int64_t claim_ns;
    enum result_wait awaits;
    bool shares_store;
    bool keeps_order; /* a member of a group, which takes no other message while it waits for a claim */
    bool may_fail;
    bool acks_each; /* it sends one acknowledgement or rejection for each delivery */
    bool acks_first;
    bool drops_results; /* it may finish a job whose result was rejected or given up */
    bool remembers;     /* it has a dedupe window of its own, and acknowledges duplicates without a job */
};

enum worker_cause { WORKER_OTHER_CAUSE, WORKER_CLAIM_ANSWERED, WORKER_WORK_ENDED, WORKER_MARK_ANSWERED };

struct worker_step {
    uint32_t worker;
    int64_t now_ns;
    enum worker_cause cause;
    struct message job; /* of the cause */
    bool loses_ack;     /* the host keeps the worker from answering this job */
    const struct observation *observations;
    uint32_t observation_count;
    const struct message *begun; /* the job whose work begins; NULL: none */
    bool publishes;              /* a publisher is asked for an attempt */
    bool opens_batch;            /* a publisher starts to collect a batch */
    bool marks;                  /* afterwards, the worker waits for its store to mark a job as done */
    bool awake;                  /* ... it will take another step without any input from a node */
};

struct worker_verdict {
    struct property_set exercised;
    struct marks marks;
    struct mismatch mismatch; /* the first one; MISMATCH_NONE: the step was correct */
};

struct workers; /* begins with a struct arena */

uint64_t workers_block_bytes(uint32_t actors);
void workers_init(struct workers *workers, uint32_t actors);
void workers_add(struct workers *workers, uint32_t actor, const struct worker_config *config);
void workers_step(struct workers *workers, const struct worker_step *step, struct worker_verdict *ret_verdict);

#endif
