/* Builds the result table of `crashq audit` by simulating all standard failures against one scenario. Equal queues form
 * a kind, and only one of them (the model) is simulated. A queue is always named by its position in the whole
 * scenario. */
#ifndef CRASHQ_AUDIT_TABLE_H
#define CRASHQ_AUDIT_TABLE_H

#include "commands/deployment/audit/trials/queue_kinds.h"
#include "commands/deployment/audit/trials/trial.h"

struct table_wishes {
    const guint64 *marks; /* see kinds_new() */
    bool examples;
    guint64 seed;
    const char *label; /* in the names of its files */
    GPtrArray *notes;  /* char*: receives the changes of the load; or NULL */
};

struct table {
    struct kinds *kinds;
    struct setup *setup; /* reduced, and with the steady load */
    uint32_t *place;     /* by kind: its model in `setup` */
    uint32_t *kind_at;   /* by queue of `setup` */
    GPtrArray *trials;   /* struct trial: one for each failure that the broker can have */
};

/* `tree` is that of `scenario`. NULL: *ret_problems is as for scenario_load_tree(). */
struct table *table_new(const struct scenario *scenario, const struct tree_node *tree,
                        const struct table_wishes *wishes, GPtrArray **ret_problems);
void table_free(struct table *table);
guint table_cases(const struct table *table);
/* Whether no case has a problem. */
bool table_is_sound(const struct table *table);

static inline const struct trial *table_trial(const struct table *table, guint failure)
{
    return table->trials->pdata[failure];
}

static inline const struct cell *table_cell(const struct table *table, guint failure, uint32_t queue)
{
    return &table_trial(table, failure)->cells[table->place[table->kinds->of[queue]]];
}

#endif
