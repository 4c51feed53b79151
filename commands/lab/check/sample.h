/* Runs a scenario with several seeds before the model checker reports a PASS. The search has no clock and only a few
 * messages, so these runs measure which faults and queue policies the scenario's timing and load can trigger. */
#ifndef CRASHQ_LAB_CHECK_SAMPLE_H
#define CRASHQ_LAB_CHECK_SAMPLE_H

#include "sim/world/world.h"

#define SAMPLE_EVENTS 2000000  /* for all seeds together, unless the first run needs more */
enum { PROGRAM_DIVISOR = 20 }; /* a program of --model is far slower, so it gets fewer runs */

enum sampled_kind {
    SAMPLED_KILLS,
    SAMPLED_POWER_OFFS,
    SAMPLED_STOPS,
    SAMPLED_DISK_ERRORS,
    SAMPLED_DISCONNECTS,
    SAMPLED_SUSPICIONS,
    SAMPLED_PROMOTIONS, /* only those that the scenario lists count, because a run sends each command to many nodes */
    SAMPLED_FAULTS,     /* the sum of the kinds above */
    SAMPLED_RESTARTS,
    SAMPLED_CORRUPTIONS,
    SAMPLED_KINDS,
};

struct sample {
    bool taken;
    uint32_t runs;                /* that finished or failed */
    uint32_t most[SAMPLED_KINDS]; /* the highest count in one run */
    struct property_set goals;    /* see goals_reached() */
    /* The first failing run: */
    const char *failed; /* its expectation or property; NULL: no run failed */
    bool is_bug;        /* it failed an assertion */
    uint64_t seed;
    char *repro; /* free it with g_free() */
};

/* Makes one run, and adds its faults and the `goals` that it reaches to the sample. The caller frees the result. */
struct run_result *sample_run(struct sample *sample, const struct world_shape *of_run, struct goals goals,
                              uint64_t seed, uint64_t events_max);
/* `shape` is the model checker's shape. Ctrl-C is ignored, because the result would otherwise be saved as a PASS. */
struct sample sample_take(const struct world_shape *shape, uint64_t events_max);

#endif
