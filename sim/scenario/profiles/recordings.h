/* Declares the table of experiments on real brokers (recordings), and tests how far they cover a scenario, so that a
 * report can say how reliable its prediction is. A case is one queue with its clients, cluster and faults (facts.h). A
 * doubt arises where a similar recording differs from crashq's prediction.
 *
 * `make fidelity` derives the table from scenarios/data/recorded. No rule here names a broker, a fault or a value. */
#ifndef CRASHQ_SCENARIO_RECORDINGS_H
#define CRASHQ_SCENARIO_RECORDINGS_H

#include "sim/scenario/profiles/facts.h"

#define RECORDED_DIFFERENCES_MAX 10

struct recorded_difference {
    const char *figure; /* "duplicates" */
    const char *predicted, *measured;
    double factor; /* between them */
    bool is_delivery_outage;
};

struct recorded_case {
    const char *profile, *version;
    const char *recording, *queue; /* "rabbitmq-4.2/kill", and the name of a queue in it */
    const char *replication, *faults;
    const char *facts; /* "\nNAME=VALUE" for each value of the names that have an unusual one */
    struct recorded_difference differences[RECORDED_DIFFERENCES_MAX + 1]; /* ends with a NULL figure */
};

/* Ends with a NULL profile. */
extern const struct recorded_case recorded_cases[];

struct recorded_caveat {
    const struct recorded_case *recorded;
    const struct recorded_difference *difference;
    uint32_t queue;
    uint32_t entry; /* of the scenario's fault that the recorded case has, too; UINT32_MAX: it has no fault */
};

struct coverage {
    GPtrArray *alike;   /* struct recorded_case with the same replication and faults */
    GPtrArray *outside; /* char*: faults and written values that no recording covers */
    GPtrArray *unset;   /* char*: the same for defaults */
    GArray *caveats;    /* struct recorded_caveat */
};

void coverage_init(struct coverage *coverage);
/* Adds one queue. `cases` are those of the scenario's profile. */
void coverage_add(struct coverage *coverage, const GPtrArray *cases, const struct facts *facts, uint32_t queue);
void coverage_clear(struct coverage *coverage);

#endif
