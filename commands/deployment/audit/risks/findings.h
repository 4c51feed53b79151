/* Decides which results (figures) of `crashq audit` are risks. A figure is no risk if it only repeats an input, such
 * as the length of a fault that stops all nodes. */
#ifndef CRASHQ_AUDIT_FINDINGS_H
#define CRASHQ_AUDIT_FINDINGS_H

#include "commands/deployment/audit/trials/trial.h"
#include "commands/deployment/import/import.h"

enum finding {
    FINDING_NONE,      /* no harm, or a tolerated outage */
    FINDING_ASSUMED,   /* it follows from clients that crashq has assumed */
    FINDING_FAULT,     /* the outage is about as long as a fault that stops all nodes */
    FINDING_ONLY_NODE, /* the same for the fault of the only node; further nodes could shorten it */
    FINDING_RISK,
};

/* In result.json; NULL for FINDING_NONE. */
const char *finding_name(enum finding finding);

/* Whether a change of the broker or of its clients could remove the harm. */
static inline bool finding_is_avoidable(enum finding finding)
{
    return finding >= FINDING_ONLY_NODE;
}

struct judge {
    double tolerated_s; /* a longer outage is a risk */
    unsigned *assumed;  /* by queue: bits of enum harm that depend on assumed clients */
};

/* `imported` is NULL for a scenario of the user. */
struct judge judge_new(const struct scenario *scenario, const struct tree_node *tree, const struct imported *imported);
void judge_clear(struct judge *judge);

/* `cell` belongs to `trial`. `queue` is its position in the scenario of judge_new(). */
enum finding finding_of(const struct judge *judge, const struct trial *trial, const struct cell *cell, uint32_t queue,
                        enum harm harm);

#endif
