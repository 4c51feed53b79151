/* Turns the risks of an audit into an exit status, for CI. A gate passes only if the audit could have failed it. */
#ifndef CRASHQ_AUDIT_GATE_H
#define CRASHQ_AUDIT_GATE_H

#include "commands/brokers/audit/audit.h"
#include "commands/brokers/audit/harm.h"

struct gate_options {
    unsigned harms;       /* of --fail-on; see option_harms() */
    const char *baseline; /* NULL: each risk is new */
};

struct gate_result {
    enum outcome_kind outcome;
    GPtrArray *harms;     /* char*: the names of those that it judges */
    bool compares;        /* with a baseline */
    GArray *failed;       /* struct gate_failure */
    guint known;          /* risks and mistakes that would fail it, but that the baseline has */
    GPtrArray *undecided; /* char*: why it cannot pass */
};

struct gate_failure {
    const char *queue, *failure, *harm; /* NULL for a mistake */
    double value;
    bool grown;          /* the baseline has it, but clearly smaller */
    const char *mistake; /* its text */
};

option_parser option_harms;
/* Adds the options that give these harms, as words that the array owns. */
void option_harms_add(GPtrArray *words, unsigned harms);

/* *ret_gate is NULL without an option. False: a problem was printed, and *ret_status is the exit status. */
bool gate_open(const struct gate_options *options, struct gate **ret_gate, int *ret_status);
void gate_free(struct gate *gate);

/* Whether a risk of the baseline counts as new. */
bool gate_risk_has_grown(enum harm harm, double before, double now);

/* The audit has its table, and must outlive the result. */
struct gate_result *gate_judge(const struct gate *gate, const struct audit *audit);
void gate_result_free(struct gate_result *result);

#endif
