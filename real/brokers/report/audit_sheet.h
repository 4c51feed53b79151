/* Reads the results of `crashq audit` into a table (the sheet), and declares the parts of the report that use it. A row
 * is a group of equal queues (a kind), and a figure is one value, such as lost messages. Results of crashq 0.4.0 have
 * no kinds, findings or plan, so there each queue is a row. */
#ifndef CRASHQ_AUDIT_SHEET_H
#define CRASHQ_AUDIT_SHEET_H

#include "analysis/report/sections.h"

enum { SHEET_HARMS = 7, SHEET_FAILURES_MAX = 16, SHEET_ROWS_SHOWN = 10 };

/* The columns, the worst first. Each key is that of a harm_kind. */
struct sheet_harm {
    const char *key, *head, *words, *brief;
    enum measure_unit unit;
    const char *definition;
};
extern const struct sheet_harm sheet_harms[SHEET_HARMS];
/* NULL: there is none. */
const struct sheet_harm *sheet_harm_named(const char *key);
enum severity sheet_severity(const struct sheet_harm *harm);

/* The field `finding` of a figure. */
enum sheet_finding { SHEET_HARMLESS, SHEET_ASSUMED, SHEET_FAULT, SHEET_ONLY_NODE, SHEET_RISK };

struct sheet_figure {
    double value;  /* NAN: not measured */
    bool at_least; /* the outage lasted to the end of the load */
    enum sheet_finding finding;
};

struct sheet_figure figure_read(const struct subject *subject, struct json_object *cell, const struct sheet_harm *harm);
/* The larger value, with the worse finding. */
struct sheet_figure figure_worst(struct sheet_figure one, struct sheet_figure other);
/* "≥ 30.1 s". The caller frees this text and the next. */
char *figure_words(struct sheet_figure figure, const struct sheet_harm *harm);
/* "3 messages " and `words`. */
char *harm_words(struct sheet_figure figure, const struct sheet_harm *harm, const char *words);

enum sheet_side { SIDE_NOW, SIDE_PLAN, SIDE_OTHER /* version */, SIDES };

struct sheet_row {
    GPtrArray *queues; /* their names; the first one was simulated */
    struct sheet_figure figures[SIDES][SHEET_FAILURES_MAX][SHEET_HARMS];
};

struct sheet {
    GArray *rows;        /* struct sheet_row, the worst first */
    GPtrArray *failures; /* the names of those that were simulated */
    guint queues;
    bool has[SIDES];
};

struct sheet sheet_read(const struct subject *subject);
void sheet_clear(struct sheet *sheet);

static inline const struct sheet_row *sheet_row(const struct sheet *sheet, guint index)
{
    return &g_array_index(sheet->rows, struct sheet_row, index);
}

/* The worst figure of a row with this finding, in all failures. Its value is NAN if there is none. */
struct sheet_figure sheet_worst_of(const struct sheet *sheet, const struct sheet_row *row, enum sheet_side side,
                                   size_t harm, enum sheet_finding finding);
/* The one that the summary shows. */
struct sheet_figure sheet_worst(const struct sheet *sheet, const struct sheet_row *row, enum sheet_side side,
                                size_t harm);

/* The risks of one harm on one side. */
struct sheet_tally {
    guint queues, risks;
    struct sheet_figure worst;
    const char *queue, *failure; /* of the worst one; NULL: there is none */
};
struct sheet_tally sheet_tally(const struct sheet *sheet, enum sheet_side side, const struct sheet_harm *harm);

/* The parts of the report: audit_tables.c, audit_plan.c and audit_risks.c. */
void audit_grids_add(const struct subject *subject, const struct sheet *sheet);
void audit_tables_add(const struct subject *subject, const struct sheet *sheet);
void audit_plan_answer_add(const struct subject *subject, const struct sheet *sheet);
void audit_withheld_answers_add(const struct subject *subject);
void audit_plan_add(const struct subject *subject, const struct sheet *sheet);
/* audit_alerts.c. Nothing without --rules. */
void audit_alerts_answer_add(const struct subject *subject);
void audit_alerts_add(const struct subject *subject);
/* Each risk with its run, and for an audit without the field `planned` also the remedies. */
void audit_risks_add(const struct subject *subject);

#endif
