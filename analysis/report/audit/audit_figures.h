/* Reads the results of `crashq audit`, and declares the parts of the report that use them. A row is a group of equal
 * queues (a kind). A figure is its worst value of one harm in one failure, with the audit's judgement of it. The cells
 * of analysis/result/comparison/matrix.h are means over seeds instead. Both are shown through the tables of page.h. */
#ifndef CRASHQ_AUDIT_FIGURES_H
#define CRASHQ_AUDIT_FIGURES_H

#include "analysis/report/sections.h"

enum { AUDIT_HARMS = 7, AUDIT_FAILURES_MAX = 16, AUDIT_ROWS_SHOWN = 10 };

/* The columns, the worst first. Each key is that of a harm_kind. */
struct audit_harm {
    const char *key, *head, *words, *brief;
    enum measure_unit unit;
    const char *definition;
};
extern const struct audit_harm audit_harms[AUDIT_HARMS];
/* NULL: there is none. */
const struct audit_harm *audit_harm_named(const char *key);
enum severity audit_severity(const struct audit_harm *harm);

/* The field `finding` of a figure. */
enum figure_finding { FIGURE_HARMLESS, FIGURE_ASSUMED, FIGURE_FAULT, FIGURE_ONLY_NODE, FIGURE_RISK };

struct audit_figure {
    double value;  /* NAN: not measured */
    bool at_least; /* the outage lasted to the end of the load */
    enum figure_finding finding;
};

struct audit_figure figure_read(const struct subject *subject, struct json_object *cell, const struct audit_harm *harm);
/* The larger value, with the worse finding. */
struct audit_figure figure_worst(struct audit_figure one, struct audit_figure other);
/* "≥ 30.1 s". The caller frees this text and the next. */
char *figure_words(struct audit_figure figure, const struct audit_harm *harm);
/* "3 messages " and `words`. */
char *harm_words(struct audit_figure figure, const struct audit_harm *harm, const char *words);

enum audit_side { SIDE_NOW, SIDE_PLAN, SIDE_OTHER /* version */, SIDES };

struct audit_row {
    GPtrArray *queues; /* their names; the first one was simulated */
    struct audit_figure figures[SIDES][AUDIT_FAILURES_MAX][AUDIT_HARMS];
};

struct audit_figures {
    GArray *rows;        /* struct audit_row, the worst first */
    GPtrArray *failures; /* the names of those that were simulated */
    guint queues;
    bool has[SIDES];
};

struct audit_figures audit_figures_read(const struct subject *subject);
void audit_figures_clear(struct audit_figures *audit);

static inline const struct audit_row *audit_row(const struct audit_figures *audit, guint index)
{
    return &g_array_index(audit->rows, struct audit_row, index);
}

/* The worst figure of a row with this finding, in all failures. Its value is NAN if there is none. */
struct audit_figure audit_worst_of(const struct audit_figures *audit, const struct audit_row *row, enum audit_side side,
                                   size_t harm, enum figure_finding finding);
/* The one that the summary shows. */
struct audit_figure audit_worst(const struct audit_figures *audit, const struct audit_row *row, enum audit_side side,
                                size_t harm);

/* The risks of one harm on one side. */
struct audit_tally {
    guint queues, risks;
    struct audit_figure worst;
    const char *queue, *failure; /* of the worst one; NULL: there is none */
};
struct audit_tally audit_tally(const struct audit_figures *audit, enum audit_side side, const struct audit_harm *harm);

/* The parts of the report: audit_tables.c, audit_plan.c and audit_risks.c. */
void audit_grids_add(const struct subject *subject, const struct audit_figures *audit);
void audit_tables_add(const struct subject *subject, const struct audit_figures *audit);
void audit_plan_answer_add(const struct subject *subject, const struct audit_figures *audit);
void audit_withheld_answers_add(const struct subject *subject);
void audit_plan_add(const struct subject *subject, const struct audit_figures *audit);
/* audit_alerts.c. Nothing without --rules. */
void audit_alerts_answer_add(const struct subject *subject);
void audit_alerts_add(const struct subject *subject);
/* Each risk with its run and its remedy. */
void audit_risks_add(const struct subject *subject);

#endif
