/* Lists how the model checker (`crashq check`), which has no clock, can represent a scenario's key or a kind of fault.
 * For example, it follows a setting as a simulation does, or tries all orders of events instead of a delay. Each key
 * and each kind of fault declares its treatment in its own table. */
#ifndef CRASHQ_SCENARIO_CHECK_TREATMENT_H
#define CRASHQ_SCENARIO_CHECK_TREATMENT_H

enum key_treatment {
    CHECKED_AS_ABOVE, /* only in a section in which no key is AS_RUN */
    CHECKED_AS_RUN,   /* the search follows it, or the sample runs measure its effect (commands/lab/check/sample.c) */
    CHECKED_APART,    /* it is no setting of the simulated system */
    CHECKED_BY_KIND,  /* see enum fault_treatment */
    /* Rules: a check passes only if it has seen them act (sim/world/shape/coverage_goals.c) */
    GOAL_TTL,
    GOAL_MAX_LENGTH,
    GOAL_MAX_BYTES,
    GOAL_RETENTION,
    GOAL_DELIVERY_LIMIT,
    GOAL_CONSUMER_TIMEOUT,
    GOAL_FALL_BACK,
    GOAL_LAG,
    GOAL_MEMORY,
    GOAL_DISK_CAPACITY,
    GOAL_NO_HEALING,
    GOAL_DEADLINE,
    GOAL_ATTEMPTS,
    GOAL_POISON,
    GOAL_DEDUPE_WINDOW,
    GOAL_POLL_TIMEOUT,
    GOAL_CONSUMER_COUNT,
    KEY_TREATMENTS,
};

/* The action of the search that stands for a fault. */
enum fault_treatment {
    STANDS_UNDECLARED,
    STANDS_NOTHING, /* so a check cannot pass an expectation */
    STANDS_PARTS,   /* it consists of faults of other kinds */
    STANDS_KILL,
    STANDS_POWER_OFF,
    STANDS_DISK_ERROR,
    STANDS_CORRUPTION,
    STANDS_DISCONNECT,
    STANDS_SILENCE, /* suspicions between nodes, and disconnects of clients */
    STANDS_STALL,
    STANDS_PROMOTION,
    STANDS_TIMERS, /* each rule with a time can act, however long that is */
};

#endif
