/* The callbacks that decide whether a user's real client program (the guest) coped with the faults of a run, as in
 * `crashq serve`. real/programs implements them. The symbol is weak, and a build without that folder cannot judge such
 * a run. */
#ifndef CRASHQ_EXPERIMENT_PROGRAM_CHECKS_H
#define CRASHQ_EXPERIMENT_PROGRAM_CHECKS_H

#include "analysis/measures/measures.h"

#define PROGRAM_EXPECTATION "the program copes" /* stands for its failures in a reproducer */

struct program_verdict; /* the state of the judge */
struct json;

struct guest_judge {
    struct program_verdict *(*begin)(const struct world_shape *shape, struct recorder *recorder);
    void (*recorded)(struct program_verdict *program_verdict,
                     const struct history_event *event); /* after the recorder */
    /* Before recorder_measures(). Unless the run is `complete`, nothing counts as lost. Returns the remarks (struct
     * judgement), which the verdict owns. */
    const GArray *(*end)(struct program_verdict *program_verdict, bool complete);
    GArray *(*measures)(const struct program_verdict *program_verdict);             /* for measures.program */
    void (*json)(struct json *json, const struct program_verdict *program_verdict); /* writes the member `program` */
    void (*free)(struct program_verdict *program_verdict);
};

extern const struct guest_judge guest_judge __attribute__((weak));

#endif
