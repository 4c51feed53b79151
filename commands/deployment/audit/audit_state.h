/* The state of `crashq audit`, which simulates standard failures against the configuration of a broker. audit.h
 * explains its terms. Private to commands/deployment/audit. */
#ifndef CRASHQ_AUDIT_AUDIT_STATE_H
#define CRASHQ_AUDIT_AUDIT_STATE_H

#include "commands/deployment/audit/audit.h"
#include "commands/deployment/audit/risks/findings.h"
#include "commands/deployment/audit/trials/table.h"

/* A queue in a failure. */
struct audit_row {
    uint32_t queue;
    guint failure; /* its trial in a table */
};

struct audit {
    struct audit_input input;
    const struct request *request;
    struct batches *batches; /* of audit_begin() */
    guint64 seed;
    struct judge judge;
    GPtrArray *mistakes; /* struct mistake */
    remedy_set *barred;  /* by queue: remedies that the files of its broker cannot give it */
    GPtrArray *unknown;  /* by queue: NULL, or in words a thing that touches it and that no plan understands */
    GPtrArray *withheld; /* char *: remedies that the plan leaves out, each with its queues and the reason */
    struct table *table;
    GArray *rows; /* struct audit_row: the worst model first, and within it the worst failure */

    struct imported *other; /* NULL, or the files read as another version, because they name none */
    struct table *other_table;

    struct plan *plan;        /* NULL: there is none */
    struct plan *unsound;     /* NULL, or a plan that has problems */
    GPtrArray *setups;        /* struct setup: of the probes */
    GPtrArray *probes;        /* struct trial: single cases that the search for the plan has run */
    GArray *remains;          /* see remaining_outages.c; NULL: they were not examined */
    bool searched;            /* the search has ended by itself */
    struct gate_result *gate; /* NULL: there is no gate */
    GPtrArray *notes;         /* char * */
};

static inline enum finding audit_finding(const struct audit *audit, const struct table *table, struct audit_row row,
                                         enum harm harm)
{
    return finding_of(&audit->judge, table_trial(table, row.failure), table_cell(table, row.failure, row.queue),
                      row.queue, harm);
}

static inline const struct audit_figure *audit_figure(const struct table *table, struct audit_row row, enum harm harm)
{
    return &table_cell(table, row.failure, row.queue)->figures[harm];
}

static inline const char *audit_queue_name(const struct audit *audit, uint32_t queue)
{
    return audit->input.scenario->queues[queue].name;
}

/* The table of a changed scenario with the same queues, whose kinds are those of the audit or finer ones. NULL: it is
 * no valid scenario. */
struct table *audit_table_new(const struct audit *audit, const struct setup *whole);
/* Imports the files of the broker again, with further arguments of --set, and with other `definitions` unless these
 * are NULL. Sets *ret_whole to the loaded scenario. NULL: the import has a problem, or other queues. */
struct imported *audit_import(const struct audit *audit, const struct tree_node *definitions, const char *const *sets,
                              const char *label, struct setup **ret_whole);
/* The cases (struct audit_case) of the tables, and all others with a problem. The caller frees it. */
GPtrArray *audit_cases(const struct audit *audit);

#endif
