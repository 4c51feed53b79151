/* The shared state of the symbolic search, which covers every order of events. README.md explains the method.
 *
 * Each level of the diagram holds some parts, and a value lists their contents. The budgets are above the top level.
 * Work is the rest of an action's cascade (sim/world/part.h): a list of tasks that travels between the levels. */
#ifndef CRASHQ_CHECK_SYMBOLIC_H
#define CRASHQ_CHECK_SYMBOLIC_H

#include <setjmp.h>

#include "sim/check/election_bound.h"
#include "sim/check/storage/min_heap.h"
#include "sim/check/symbolic/decision_diagram.h"

#define SYMBOLIC_PARTS_MAX 64
#define LEVEL_TOP 1u /* the budgets have level 0 */
#define WORK_DONE 0u
#define UNSUPPORTED_STEP "a step that the symbolic search does not support"

enum task_kind {
    TASK_STEP,
    TASK_SILENT,       /* a step without effects, which the tasks of other parts may overtake */
    TASK_GUARD,        /* input: enum offer_needs */
    TASK_READ_DISK,    /* attaches the disk to its node's step */
    TASK_CRASH,        /* each crash that the disk offers; input: the exhausted budgets */
    TASK_REFUSE_AGAIN, /* input: the action for slots_refuse_again() */
    TASK_REPORT,       /* input: a memo step that failed or broke a property */
};

struct task {
    uint8_t kind, part;
    uint16_t cut; /* 1 + the node whose step must be cut short by a crash; 0: none */
    uint32_t input, disk;
};

struct tasks {
    const struct task *list;
    uint32_t count;
};

/* A selection of actions, which can take the place of work. */
#define SELECT_EXHAUSTED 0xffffffu /* the bits for the exhausted budgets */
#define SELECT_FREE (4u << 29)     /* allowed at any time and without a budget; every selection has this bit */
#define SELECT_PAID (5u << 29)     /* allowed at any time */
#define SELECT_IDLE (6u << 29)     /* allowed if only timers are pending */
#define SELECT_BUSY (7u << 29)     /* early timeouts */
#define SELECT_FAULTS (1u << 28)   /* a flag: select faults instead of ordinary actions */
#define SELECT_CUTS (1u << 27)     /* a flag: these include crashes in the middle of a step */

/* A level's next move: it runs `now`, and puts the work that comes back between `before` and `after`. */
struct plan {
    enum plan_place { PLAN_HERE, PLAN_BELOW, PLAN_ABOVE } place;
    uint32_t now, before, after, rest; /* rest: `before` and `after` joined */
    bool leaves;                       /* some task belongs to a higher level */
    bool settles;                      /* all tasks are silent, and none leaves */
};

struct move {
    uint32_t work, value, child;
};

struct value_note {
    uint32_t row, rank; /* see saturation.c */
};

struct saturation_row {
    uint32_t value, reached, pending;
};

/* The states with equal budgets and the same number of faults. */
struct phase {
    uint32_t budget, faults;
    uint32_t entries; /* states that another phase leads to, or the first state */
    uint32_t pending, reached, idle;
};

struct symbolic {
    struct diagrams store;
    struct intern values, works, connections;
    struct pairs outcome_of, plan_of, joined;
    struct steady notes, outcomes, plans, moves, rows, queues, phases;
    struct explorer *explorer;
    struct worker *worker;
    struct backtrack *backtrack; /* the counterexample under construction, or NULL */
    struct phase *phase;         /* being explored */
    uint32_t move_count, row_count, queue_count;
    uint32_t level_last;
    uint8_t level_of[SYMBOLIC_PARTS_MAX], place_of[SYMBOLIC_PARTS_MAX], level_size[SYMBOLIC_PARTS_MAX + 1];
    uint8_t parts_at[SYMBOLIC_PARTS_MAX + 1][SYMBOLIC_PARTS_MAX];
    uint32_t kept, counted; /* the heap size after the last collection, and at the last count of states */
    uint64_t states, polls;
    struct property_set exercised;
    bool omits_elections, has_reports; /* ... a TASK_REPORT exists */
    jmp_buf stopped;
};

struct symbolic_state {
    uint32_t tuple[SYMBOLIC_PARTS_MAX + 2 + TUPLE_SUMMANDS]; /* an even length avoids padding in keys */
};

/* symbolic.c. A stop abandons all operations in progress, so no incomplete set is ever used. */
_Noreturn void symbolic_stop(struct symbolic *search, const char *reason);
void symbolic_poll(struct symbolic *search); /* stops at a limit */
void symbolic_count(struct symbolic *search);
/* Finishes work that has left the top level. `faults` is 1 if the action included a fault. */
void symbolic_receive(struct symbolic *search, uint32_t work, uint32_t set, uint32_t faults);

/* symbolic_levels.c */
void levels_arrange(struct symbolic *search);
uint32_t levels_content(struct symbolic *search, uint32_t part, uint32_t content); /* its representative */
uint32_t levels_value(struct symbolic *search, uint32_t level, const uint32_t *contents);
uint32_t levels_set_of(struct symbolic *search, const struct symbolic_state *state);
/* Visits the states of a set until a visit returns true. Returns whether that happened. */
typedef bool (*state_visitor)(struct symbolic *search, const struct symbolic_state *state);
bool levels_visit(struct symbolic *search, const struct phase *phase, uint32_t set, state_visitor visit);

/* symbolic_work.c */
struct tasks work_tasks(const struct symbolic *search, uint32_t work);
uint32_t work_put(struct symbolic *search, struct tasks tasks);
const struct plan *work_plan(struct symbolic *search, uint32_t level, uint32_t work);
uint32_t work_resume(struct symbolic *search, const struct plan *plan, uint32_t returned);

/* symbolic_steps.c: each way in which a level can perform work or start selected actions, up to a value of 0. */
struct level_outcome {
    uint32_t work, value;
};
const struct level_outcome *steps_outcomes(struct symbolic *search, uint32_t level, uint32_t value, uint32_t work);

/* symbolic_slots.c */
bool slots_are_reused(const struct symbolic *search, uint32_t action);
/* The opener's content after the two actions that repeat this refusal; `content` if it cannot be repeated. */
uint32_t slots_refuse_again(struct symbolic *search, uint32_t refusal, uint32_t content, uint32_t ret_actions[2]);

/* symbolic_image.c */
void image_push(struct symbolic *search, struct move move);
/* Pops the moves from `first` on, and pushes an arc (work, set) for each different work. */
void image_group(struct symbolic *search, uint32_t first);
/* Pushes a move for each selected action that starts in the arc, or only those that stay or need a higher level. */
enum wanted { WANT_ALL, WANT_STAYING, WANT_LEAVING };
void image_fire(struct symbolic *search, uint32_t level, struct arc arc, uint32_t selection, enum wanted wanted);
/* A list of arcs (remaining work, set) for the selected actions. Start a new pass unless they are SELECT_FREE. */
uint32_t image_exits(struct symbolic *search, uint32_t level, uint32_t set, uint32_t selection);

/* saturation.c: adds the pending states to the phase, and all states that free actions lead to. */
void saturation_run(struct symbolic *search);
void saturation_publish(struct symbolic *search); /* updates phase->reached while it runs */

/* symbolic_trace.c */
bool trace_is_wanted(const struct symbolic *search, const struct memo_step *step);
/* Reports the counterexample for a step that has led to this set. */
void trace_from_step(struct symbolic *search, const struct memo_step *step, uint32_t set);
bool trace_judge(struct symbolic *search, const struct symbolic_state *state); /* a visitor for quiet states */
void trace_close(struct symbolic *search);

#endif
