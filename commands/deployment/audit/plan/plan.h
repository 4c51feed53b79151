/* Builds the plan of `crashq audit`: an ordered list of steps, each with one change of the broker (a remedy), and the
 * files that apply them. The audit then simulates its failures again with all steps, to show the harm that remains.
 *
 * For RabbitMQ or LavinMQ, the plan changes the user's definitions and imports them again. So the simulation shows the
 * effect of the file that the user gets. */
#ifndef CRASHQ_AUDIT_PLAN_H
#define CRASHQ_AUDIT_PLAN_H

#include "commands/deployment/audit/audit_state.h"

/* The benefit of one remedy: the harm that grows most if the plan lacks it. */
struct gain {
    struct audit_row row;
    enum harm harm;
    double without;
    double amount; /* the difference, for all queues of the kind; 0: the remedy only corrects a mistake */
};

/* Negative: the first one is larger. */
static inline int gain_compare(const struct gain *one, const struct gain *other)
{
    if (one->amount != 0 && other->amount != 0 && harm_rank(one->harm) != harm_rank(other->harm))
        return harm_rank(one->harm) < harm_rank(other->harm) ? -1 : 1;
    return (one->amount < other->amount) - (one->amount > other->amount);
}

/* One remedy for all queues that need it. */
struct plan_step {
    unsigned remedy;
    struct gain gain;
    GArray *queues;               /* uint32_t */
    GPtrArray *prices, *settings; /* char*, from plan_describe() */
};

struct plan_file {
    char *name, *text;
};

struct plan {
    struct setup *intended;  /* the whole scenario with the remedies as arguments of --set */
    struct rewrite *rewrite; /* NULL: the input has no definitions */
    struct setup *changed;   /* with `rewrite`: the whole scenario from the changed definitions */
    struct table *table;
    GArray *steps; /* struct plan_step, by their standing, then the largest gain first */
    GArray *files; /* struct plan_file, from plan_describe() */
    guint masked;  /* secrets that its definitions lack */
};

static inline const struct setup *plan_setup(const struct plan *plan)
{
    return plan->changed != NULL ? plan->changed : plan->intended;
}

/* `wanted` is by kind, and `gains` by remedy. The table has not run yet. NULL: no remedy can be applied. */
struct plan *plan_new(const struct audit *audit, const remedy_set *wanted, const struct gain *gains);
void plan_free(struct plan *plan);

/* plan_text.c. After the table has run: adds the prices and settings of the steps, and the files. */
void plan_describe(struct plan *plan, const struct audit *audit);
/* Adds the changes of one remedy of the audit's plan for one queue in the words of its broker, as new texts. */
void plan_settings_add(const struct audit *audit, unsigned remedy, uint32_t queue, GPtrArray *texts);

/* plan_files.c */
void plan_files_add(struct plan *plan, const struct audit *audit);
/* NULL: no file of a broker has this queue. */
const struct imported_queue *plan_origin(const struct audit *audit, uint32_t queue);
bool plan_adds_replicas(const struct plan *plan);
/* The audit has guessed a cluster of RabbitMQ, which the user may not have. */
bool plan_assumes_nodes(const struct audit *audit);

#endif
