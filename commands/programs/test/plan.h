/* The plan of one run: its faults, and the setting in which they strike. A plan becomes an ordinary scenario of
 * `crashq serve`. Its faults wait for events of the program, so they hit the same step of a changed program. */
#ifndef CRASHQ_TEST_PLAN_H
#define CRASHQ_TEST_PLAN_H

#include "commands/programs/test/traits.h"

#define PLAN_FAULTS_MAX 3

enum aim {
    AIM_PROGRAM,
    AIM_NODE,  /* of the program */
    AIM_HOME,  /* of its queues, with `apart` */
    AIM_SPLIT, /* the first node of the program is one side, and all others are the other side */
    AIM_ALL,
};

struct planned_fault {
    const char *action;
    enum aim aim;
    int64_t length_ns; /* until it has ended; 0: it has no length */
    const char *keys;  /* that give this length; NULL: `restart` or `for` */
    struct moment moment;
};

struct plan {
    const char *name, *description; /* of a standard failure; otherwise NULL */
    uint64_t seed;
    bool of_file; /* it has the faults and the length of the file */
    bool quorum;  /* the type of the added queues, if both are tried */
    bool apart;   /* the queues are not on the node of the program */
    bool fast;    /* the feeds */
    bool patient; /* the run goes on for minutes after the faults */
    uint32_t count;
    struct planned_fault faults[PLAN_FAULTS_MAX];
};

bool fault_ends_program(const struct planned_fault *fault);

/* Whether each failure is tried with both types of queues. */
bool plans_vary_queues(const struct rig *rig, const struct traits *traits);
/* The standard failures (struct plan), the simplest first. The caller frees the array. */
GArray *plans_standard(const struct rig *rig, const struct traits *traits);
/* The plan of the search with this seed. */
struct plan plan_draw(const struct rig *rig, const struct traits *traits, uint64_t seed);
/* Simplification number `step` of a plan. False: there are no more steps. The result can equal the plan. */
bool plan_simplify(const struct traits *traits, const struct plan *plan, guint step, struct plan *ret_plan);
bool plan_equal(const struct plan *one, const struct plan *other);

/* The caller frees the tree. */
struct tree_node *plan_scenario(const struct rig *rig, const struct traits *traits, const struct plan *plan);

#endif
