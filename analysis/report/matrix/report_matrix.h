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
/* After all notes are added: leaves those beyond the footer's four lines to --verbose. */
void matrix_footer_fit(struct report *report);

/* matrix_summary.c: a sentence on what each variant gains and costs. */
void matrix_summary_add(struct report *report, const struct fault_matrix *matrix);

/* baseline_summary.c: the verdict, the conclusion and the test cases of a result with the member `baseline`. */
void baseline_summary_add(const struct subject *subject, const struct fault_matrix *matrix);
/* The row of a gate's gravest finding about a cell of the current version; `matrix->sets` if there is none. */
guint baseline_worst_row(const struct fault_matrix *matrix);
/* Adds the options of a gate to the command line that has just made it. */
void baseline_repeat_complete(const struct subject *subject);

/* ---- matrix_details.c. The caller frees the results. ---- */

char *matrix_cell_name(const struct fault_matrix *matrix, guint set, guint variant); /* "quorum with no fault" */
char *matrix_cell_reason(const struct fault_matrix *matrix, guint set, guint variant);
/* The command that runs a cell's worst seed. */
char *matrix_cell_command(const struct subject *subject, const struct fault_matrix *matrix, guint set, guint variant);
/* What a cell opens in a page. */
struct report *matrix_cell_details(const struct subject *subject, const struct fault_matrix *matrix, guint set,
                                   guint variant);

#endif
