/* Keeps the model checker (`crashq check`) from passing an expectation that it has not really tested. A goal is a
 * setting (rule) of the scenario, such as a TTL, that can decide an expectation in a simulation. The checker passes the
 * expectation only if it has seen each goal take effect. It gets further actions to reach them, which a search without
 * expectations does not pay for. */
#ifndef CRASHQ_WORLD_COVERAGE_GOALS_H
#define CRASHQ_WORLD_COVERAGE_GOALS_H

#include "models/contract/contract.h"
#include "sim/scenario/scenario.h"

#define GOALS_MAX 20

/* A goal is reached when a verdict has this bit in `exercised`. The last goals borrow the bits of PROPERTIES_OF_JOBS,
 * which no check tests. */
static inline enum property goal_bit(uint32_t goal)
{
    enum { FREE_BITS = PROPERTY_BITS - PROPERTY_FATES_END };
    static_assert(GOALS_MAX <= FREE_BITS + PROPERTY_JOBS_FINISH + 1 - PROPERTY_RESULT_CONFIRMED, "a bit for each goal");
    return goal < FREE_BITS ? PROPERTY_FATES_END + goal : PROPERTY_RESULT_CONFIRMED + goal - FREE_BITS;
}

struct check_goal {
    enum key_treatment rule;
    uint32_t subject; /* a queue, or a group of producers or consumers */
};

struct goals {
    bool asked;              /* an expectation counts a fate, or the scenario names properties */
    bool too_many;           /* the list is incomplete */
    uint8_t fates, unrouted; /* a fate_bit() for each fate that is watched in some queue; in all messages */
    uint16_t timers;         /* bit per timer of a node that can expire at any moment */
    uint32_t stalls;         /* per schedule: connections on which a consumer stops to take messages */
    uint32_t count;
    struct check_goal list[GOALS_MAX];
};

struct world_shape;

/* Sets shape->goals, before the actors are configured. A run has none. */
void shape_find_goals(struct world_shape *shape);
/* Tells the oracle which fates to watch, and whether liveness is demanded. */
void goals_notify_oracle(struct world_shape *shape);
bool goals_have(const struct world_shape *shape, enum key_treatment rule, uint32_t subject);
/* Whether a check kills this client. */
bool goals_kill(const struct world_shape *shape, uint32_t actor);
/* Whether the consumers of a queue give messages back without a fault. */
bool consumers_requeue(const struct scenario *scenario, uint32_t queue);
/* The messages of each producer that it needs; 0: unknown. */
uint64_t goal_messages(const struct scenario *scenario, struct check_goal goal);
struct property_set goals_reached(const struct world_shape *shape, const struct observation *seen);

const char *goal_subject_name(const struct scenario *scenario, struct check_goal goal);
/* What brings it within the reach of a check, as the beginning of a sentence. */
const char *goal_remedy(struct check_goal goal);

/* The properties that `check.properties` lists by name. */
static inline struct property_set scenario_named_properties(const struct scenario *scenario)
{
    return properties_equal(scenario->check.properties, PROPERTIES_ALL) ? PROPERTIES_NONE : scenario->check.properties;
}

static inline enum fault_treatment fault_treatment(const struct scenario_fault *fault)
{
    return (fault->kind->ways ? fault->kind->ways[fault->how] : fault->kind)->checked;
}

#endif
