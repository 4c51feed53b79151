/* The cells of a table of failures, with their values by seed. All cells ran with the same seeds, so they
 * are compared seed by seed: with the same variant without faults, and with the others in their row. */
#ifndef CRASHQ_RUN_MATRIX_CELLS_H
#define CRASHQ_RUN_MATRIX_CELLS_H

#include "analysis/result/comparison/matrix.h"
#include "commands/lab/run/internal.h"

struct cell {
    const char *variant;
    const struct experiment *experiment; /* NULL: it could not run */
    guint point;
    char *untested;                  /* why it must not be ranked; NULL: it may */
    GArray *values[MATRIX_MEASURES]; /* struct measure, by seed. More is worse, so availability is the downtime */
    struct scorecard card;           /* as people see it */
};

struct cells {
    const struct tree_node *source;
    guint sets, variants, calm;
    struct cell *all;
    double *p_values[MATRIX_MEASURES]; /* by cell and other variant: of the claim that the cell is worse; or NAN */
};

void cell_fill(struct cell *cell, const struct experiment *experiment);
void cell_clear(struct cell *cell);
/* Of the judged experiments of the sweep. */
struct cells cells_of(const struct sweep *sweep);
void cells_clear(struct cells *cells);
struct cell *cell_at(const struct cells *cells, guint set, guint variant);
const char *set_name(const struct cells *cells, guint set);
/* Maps each design of --replication that cannot run to the reason. */
const struct tree_node *unsupported_designs(const struct tree_node *source);

/* One run's value in a row of the cell's scorecard. */
struct measure run_score(const struct cell *cell, const struct run_result *run, enum score_id row);
/* Of the cell's values, or with `other`, of their differences. Seeds without a value are left out. */
struct interval cell_interval(const struct cell *cell, const struct cell *other, enum matrix_measure id,
                              double *ret_p_value);
/* The run whose value is nearest to the mean. */
const struct run_result *cell_typical_run(const struct cell *cell, enum matrix_measure id);
/* The mean of a variant without faults; 0: it has none. */
double calm_amount(const struct cells *cells, guint variant, enum matrix_measure id);
/* The impact that the faults have added. Every loss counts, and a longer stop counts with its whole length. */
double blamed_amount(const struct cells *cells, guint set, guint variant, enum matrix_measure id);
/* `other` is a variant in the cell's row. */
bool is_significantly_worse(const struct cells *cells, const struct cell *cell, guint other, enum matrix_measure id);

/* ---- matrix_prediction.c ---- */

struct agreement {
    guint compared, agreeing; /* cells */
};

/* Writes the member `prediction` of a real cell, and counts the cell. */
void cell_prediction_json(struct json *json, const struct sweep *sweep, const struct cell *cell,
                          struct agreement *agreement);
/* Writes the member `agreement` of a table that has predictions. */
void agreement_json(struct json *json, const struct sweep *sweep, struct agreement agreement);

#endif
