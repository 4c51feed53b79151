/* The report of a sweep over named fault sets (analysis/result/comparison/matrix.h). */
#ifndef CRASHQ_REPORT_REPORT_MATRIX_H
#define CRASHQ_REPORT_REPORT_MATRIX_H

#include "analysis/report/result_report.h"
#include "analysis/result/comparison/matrix.h"

void report_of_matrix(struct subject *subject);
/* States the choices of --replication and --faults, for any kind of result. */
void generated_notes_add(const struct subject *subject);
/* Warns if any of these failed variants, given by name, met longer failures than it would alone. */
void lengthening_say(const struct subject *subject, const GPtrArray *failed);
/* After all notes are added: leaves all but the first two to --verbose. */
void matrix_footer_fit(struct report *report);

/* ---- matrix_table.c ---- */

/* Adds an empty table with these leading columns, and then a column for each variant. */
struct page_table *matrix_table_add(struct report *report, const struct fault_matrix *matrix, const char *caption,
                                    const char *const *heads);
/* Adds the table of the cells, and its note. */
void matrix_cells_add(const struct subject *subject, const struct fault_matrix *matrix);

/* matrix_decision.c: at most three sentences on which variant to use. */
void matrix_decision_add(struct report *report, const struct fault_matrix *matrix);
/* matrix_overview.c: the table of each variant's loss, availability, latency and cost. */
void matrix_overview_add(struct report *report, const struct fault_matrix *matrix);

/* ---- matrix_reasons.c. The caller frees the results. ---- */

/* Why the worst cell of a row is as it is; "": no reason was measured. */
char *matrix_row_reason(const struct fault_matrix *matrix, guint set);
/* The measures in which the real cells of a row differ from their predictions. */
char *matrix_prediction_reason(const struct fault_matrix *matrix, guint set);
/* A line for the worst loss of each variant, and one for its failed expectations. */
char *matrix_harm_lines(const struct fault_matrix *matrix);
/* Names the timeouts that decide the wait in the main failure. */
void matrix_timeouts_say(struct report *report, const struct fault_matrix *matrix);

/* baseline_summary.c: the verdict, the conclusion and the test cases of a result with the member `baseline`. */
void baseline_summary_add(const struct subject *subject, const struct fault_matrix *matrix);
/* The row of a gate's gravest finding about a cell of the current version; `matrix->sets` if there is none. */
guint baseline_worst_row(const struct fault_matrix *matrix);
/* Adds the options of a gate to the command line that has just made it. */
void baseline_repeat_complete(const struct subject *subject);

/* ---- matrix_details.c. The caller frees the results. ---- */

char *matrix_cell_name(const struct fault_matrix *matrix, guint set, guint variant); /* "quorum without a failure" */
char *matrix_cell_reason(const struct fault_matrix *matrix, guint set, guint variant);
/* The command that runs a cell's worst seed. */
char *matrix_cell_command(const struct subject *subject, const struct fault_matrix *matrix, guint set, guint variant);
/* What a cell opens in a page. */
struct report *matrix_cell_details(const struct subject *subject, const struct fault_matrix *matrix, guint set,
                                   guint variant);

#endif
