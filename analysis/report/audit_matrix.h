/* Reads the results of `crashq audit` into a table (the matrix), and declares the parts of the report that use it. A
 * row is a group of equal queues (a kind), and a figure is one value, such as lost messages. */
#ifndef CRASHQ_AUDIT_MATRIX_H
#define CRASHQ_AUDIT_MATRIX_H

#include "analysis/report/sections.h"

enum { MATRIX_HARMS = 7, MATRIX_FAILURES_MAX = 16, MATRIX_ROWS_SHOWN = 10 };

/* The columns, the worst first. Each key is that of a harm_kind. */
struct matrix_harm {
    const char *key, *head, *words, *brief;
    enum measure_unit unit;
    const char *definition;
};
extern const struct matrix_harm matrix_harms[MATRIX_HARMS];
/* NULL: there is none. */
const struct matrix_harm *matrix_harm_named(const char *key);
enum severity matrix_severity(const struct matrix_harm *harm);

/* The field `finding` of a figure. */
enum matrix_finding { MATRIX_HARMLESS, MATRIX_ASSUMED, MATRIX_FAULT, MATRIX_ONLY_NODE, MATRIX_RISK };

struct matrix_figure {
    double value;  /* NAN: not measured */
    bool at_least; /* the outage lasted to the end of the load */
    enum matrix_finding finding;
};

struct matrix_figure figure_read(const struct subject *subject, struct json_object *cell,
                                 const struct matrix_harm *harm);
/* The larger value, with the worse finding. */
struct matrix_figure figure_worst(struct matrix_figure one, struct matrix_figure other);
/* "≥ 30.1 s". The caller frees this text and the next. */
char *figure_words(struct matrix_figure figure, const struct matrix_harm *harm);
/* "3 messages " and `words`. */
char *harm_words(struct matrix_figure figure, const struct matrix_harm *harm, const char *words);

enum matrix_side { SIDE_NOW, SIDE_PLAN, SIDE_OTHER /* version */, SIDES };

struct matrix_row {
    GPtrArray *queues; /* their names; the first one was simulated */
    struct matrix_figure figures[SIDES][MATRIX_FAILURES_MAX][MATRIX_HARMS];
};

struct matrix {
    GArray *rows;        /* struct matrix_row, the worst first */
    GPtrArray *failures; /* the names of those that were simulated */
    guint queues;
    bool has[SIDES];
};

struct matrix matrix_read(const struct subject *subject);
void matrix_clear(struct matrix *matrix);

static inline const struct matrix_row *matrix_row(const struct matrix *matrix, guint index)
{
    return &g_array_index(matrix->rows, struct matrix_row, index);
}

/* The worst figure of a row with this finding, in all failures. Its value is NAN if there is none. */
struct matrix_figure matrix_worst_of(const struct matrix *matrix, const struct matrix_row *row, enum matrix_side side,
                                     size_t harm, enum matrix_finding finding);
/* The one that the summary shows. */
struct matrix_figure matrix_worst(const struct matrix *matrix, const struct matrix_row *row, enum matrix_side side,
                                  size_t harm);

/* The risks of one harm on one side. */
struct matrix_tally {
    guint queues, risks;
    struct matrix_figure worst;
    const char *queue, *failure; /* of the worst one; NULL: there is none */
};
struct matrix_tally matrix_tally(const struct matrix *matrix, enum matrix_side side, const struct matrix_harm *harm);

/* The parts of the report: audit_tables.c, audit_plan.c and audit_risks.c. */
void audit_grids_add(const struct subject *subject, const struct matrix *matrix);
void audit_tables_add(const struct subject *subject, const struct matrix *matrix);
void audit_plan_answer_add(const struct subject *subject, const struct matrix *matrix);
void audit_withheld_answers_add(const struct subject *subject);
void audit_plan_add(const struct subject *subject, const struct matrix *matrix);
/* audit_alerts.c. Nothing without --rules. */
void audit_alerts_answer_add(const struct subject *subject);
void audit_alerts_add(const struct subject *subject);
/* Each risk with its run and its remedy. */
void audit_risks_add(const struct subject *subject);

#endif
