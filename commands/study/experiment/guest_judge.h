/* The judge of a real program that took part in a run (sim/world/guest.h). real/programs provides this row. A
 * build without that folder cannot judge such a run. */
#ifndef CRASHQ_EXPERIMENT_GUEST_JUDGE_H
#define CRASHQ_EXPERIMENT_GUEST_JUDGE_H

#include "analysis/measures/measures.h"

#define CONDUCT_EXPECTATION "the program copes" /* stands for its failures in a reproducer */

struct conduct; /* the state of the judge */
struct json;

struct guest_verdict {
    const GArray *remarks; /* struct judgement, which the conduct owns; NULL: there is no guest */
    bool detailed;         /* false: the inputs are of a release whose replay ignored open findings */
};

struct guest_judge {
    struct conduct *(*begin)(const struct world_shape *shape, struct recorder *recorder);
    void (*recorded)(struct conduct *conduct, const struct history_event *event); /* after the recorder */
    /* Before recorder_measures(). Unless the run is `complete`, nothing counts as lost. */
    struct guest_verdict (*end)(struct conduct *conduct, bool complete);
    GArray *(*measures)(const struct conduct *conduct);             /* for measures.program */
    void (*json)(struct json *json, const struct conduct *conduct); /* writes the member `program` */
    void (*free)(struct conduct *conduct);
};

extern const struct guest_judge guest_judge __attribute__((weak));

#endif
