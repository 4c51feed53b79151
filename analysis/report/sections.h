/* Adds the figures, tables and sentences that several kinds of reports share. A `struct subject` holds the result of a
 * command and the report to fill. An answer is a sentence in the summary at the top of that report. */
#ifndef CRASHQ_REPORT_SECTIONS_H
#define CRASHQ_REPORT_SECTIONS_H

#include "analysis/report/report.h"
#include "analysis/report/result_report.h"
#include "analysis/report/tables/run_tables.h"

/* Specifies a figure for figure_add(). */
struct figure_wish {
    const char *kind;
    const char *lead;    /* begins the caption if the plot has no new finding */
    const char *measure; /* NULL: those that the kind chooses */
    bool wide;
};
/* Draws subject->results. If the kind cannot show them, a note takes the place of the figure. */
void figure_add(const struct subject *subject, struct figure_wish wish);
/* The default plot of a sweep. */
void sweep_figure_add(const struct subject *subject);
/* The value of each seed, unless there are too many for a page. */
void seeds_figure_add(const struct subject *subject);

/* The name of a measure above its path. The caller frees it. */
char *measure_cell(const char *path);
void definitions_add(const struct subject *subject, const GPtrArray *paths);
/* The caption and the note for cells of interval_words(), with intervals such as the members of `measures`. The caller
 * frees the caption. */
char *intervals_caption(const char *title, struct json_object *measures);
void intervals_note_add(const struct subject *subject);

/* States whether --precision was reached, if it was given. */
void precision_answer_add(const struct subject *subject);

/* Of a variant or a point. The caller frees it. */
char *entry_name(struct json_object *entry);

#endif
