/* Proposes changes of the keys that users can choose (sim/scenario/keys/choices.h). A move takes one key in one
 * direction, in all queues or groups that have it. It never uses a setting that the profile's broker lacks. */
#ifndef CRASHQ_EXPLAIN_MOVES_H
#define CRASHQ_EXPLAIN_MOVES_H

#include "commands/study/runs/runs.h"
#include "sim/scenario/keys/choices.h"

struct change {
    char *path, *from, *to;
    char *tighter; /* an argument of --set that uses up some of its margin; NULL: it is no quantity */
    const struct choice *choice;
    const struct choice_direction *direction;
};

/* A plan is a GPtrArray of struct change, and a move is a plan that owns its changes. */
static inline const struct change *change_at(const GPtrArray *plan, guint index)
{
    return plan->pdata[index];
}

static inline bool change_weakens(const struct change *change)
{
    return change->choice->role == CHOICE_GUARANTEE && change->direction == &change->choice->down;
}

/* All moves of a scenario with a `tree`, in the order of the table. Smaller steps come first. */
GPtrArray *moves_of(const struct scenario *scenario);

/* Appends the other changes. False: the plans share a key, and nothing was added. */
bool plan_add(GPtrArray *plan, const GPtrArray *other);
/* A new plan with the changes of both, or NULL if they share a key. `other` can be NULL. */
GPtrArray *plan_join(const GPtrArray *plan, const GPtrArray *other);
/* Its arguments of --set. With `tight`, they leave less margin. Free them with g_strfreev(). */
char **plan_sets(const GPtrArray *plan, bool tight);
/* Whether the profile's broker accepts `changed`, which is `scenario` with this plan. */
bool plan_is_real(const GPtrArray *plan, const struct scenario *scenario, const struct scenario *changed);
/* The plan's changes as settings of the real broker (char*). Changes to the user's code or hardware have none. */
GPtrArray *plan_real_settings(const GPtrArray *plan, const struct scenario *changed);
/* Writes the member `changes`. */
void plan_json(struct json *json, const GPtrArray *plan);

#endif
