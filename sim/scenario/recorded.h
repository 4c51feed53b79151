/* The kinds of cases in scenarios/data/recorded: one fault of one node of three, with a light load. */
#ifndef CRASHQ_SCENARIO_RECORDED_H
#define CRASHQ_SCENARIO_RECORDED_H

#include "sim/scenario/scenario.h"

#define RECORDED_CLIENT "librabbitmq"

struct recorded_kind {
    const char *profile, *version, *fault;
    unsigned length_s;
    struct {
        unsigned cases, differing;
    } quorum, single;
};

/* NULL: no recording has the profile, cluster, fault and kind of clients of this scenario. */
const struct recorded_kind *recorded_kind_of(const struct scenario *scenario);

#endif
