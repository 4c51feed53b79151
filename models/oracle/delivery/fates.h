/* Follows each message to its fate, with the meaning of the rows of the scorecard: lost, dropped, duplicated or failed.
 * A run counts these in its measures. The model checker has no measures, so it asks whether the oracle can announce
 * such a fate, as the breach of a property such as PROPERTY_NONE_LOST. */
#ifndef CRASHQ_ORACLE_FATES_H
#define CRASHQ_ORACLE_FATES_H

#include "models/base/seqset.h"
#include "models/oracle/oracle.h"

/* With config.fates, it directly precedes the table of the nodes. */
struct fates {
    struct omap open;        /* the messages that are unprocessed or unanswered */
    struct seqset processed; /* only where duplicates are watched */
};

struct fate_context {
    const struct circumstances *circumstances;
    uint16_t origin;  /* the queue that the observed message entered first */
    uint8_t unrouted; /* the watched fates of messages that reach no queue */
    bool announces;   /* otherwise the verdict stays as it is */
    bool has_pipelines;
    bool by_stage;   /* the observer is a consumer that publishes results */
    bool may_repeat; /* ... and no expectation limits its duplicates */
};

struct fates *oracle_fates(const struct oracle *oracle);
/* Follows the other steps of the oracle, and adds to their verdict. False: the block is full. */
bool oracle_step_fates(struct oracle *oracle, const struct fate_context *context, const struct observation *seen,
                       struct verdict *verdict);

#endif
