/* The kinds of actions, one row for each. Texts, offers, checks and the execution read this table. Private to this
 * folder. */
#ifndef CRASHQ_WORLD_ACTION_KINDS_H
#define CRASHQ_WORLD_ACTION_KINDS_H

#include "sim/world/blocks.h"

/* The actor or connection of an action, as its text names it after the first word. It also determines the part that
 * offers the action. */
enum action_names {
    NAMES_ACTOR,    /* n1 */
    NAMES_DISK,     /* n1, for the disk of this node */
    NAMES_COUNT,    /* 3: its argument. It concerns the monitor */
    NAMES_OPENING,  /* web.1 -> n1: a connection, from its opener to its acceptor */
    NAMES_BOTH,     /* web.1 - n1: a connection, with its opener first */
    NAMES_TO_END,   /* web.1 -> n1: one end, behind the arrow */
    NAMES_FROM_END, /* n1 -> web.1: one end, before the arrow */
};

/* Further fields of the action. They determine the end of its text, the values that are offered, and the fields of the
 * first input. */
enum action_values {
    VALUES_NONE,
    VALUES_TIMER, /* argument, value */
    VALUES_KEEP,  /* keep */
    VALUES_SITE,  /* argument, value */
    VALUES_CRASH, /* power, torn, kept, argument */
    VALUES_IMAGE,  /* torn, kept */
    VALUES_DAMAGE, /* argument, kept, value */
};

/* The actor whose step the action causes. It can crash in the middle of this step. */
enum action_steps { STEPS_NONE, STEPS_ACTOR, STEPS_END, STEPS_OPENER, STEPS_ACCEPTOR };

/* The state of the node that the action needs: of the acceptor, or of the actor that crashes. */
enum action_needs { NEEDS_NONE, NEEDS_UP, NEEDS_DOWN, NEEDS_OFF /* down, but only in a check */ };

struct action_row {
    const char *word; /* the first word of its text */
    uint8_t names;    /* enum action_names */
    uint8_t values;   /* enum action_values */
    uint8_t steps;    /* enum action_steps */
    uint8_t needs;    /* enum action_needs */
    uint8_t input;    /* enum part_input_kind: the input that executes it */
    uint8_t budget;   /* enum budget_item: the budget that limits it in a check */
    uint8_t order;    /* enum action_order; MESSAGE stands for PEER_MESSAGE, too */
};

extern const struct action_row action_rows[ACTION_KINDS]; /* by enum action_kind */
/* All ACTION_KINDS - 1 kinds, in the order in which a part offers them. */
extern const uint8_t action_listing[];

/* Whether the action concerns a connection, and not an actor or its disk. */
static inline bool action_has_connection(const struct action *action)
{
    return action_rows[action->kind].names >= NAMES_OPENING;
}

#endif
