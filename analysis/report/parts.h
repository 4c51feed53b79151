/* Figures, tables and statements that several kinds of chapters have. */
#ifndef CRASHQ_PAGE_PARTS_H
#define CRASHQ_PAGE_PARTS_H

#include "analysis/report/chapters.h"

struct figure_wish {
    const char *kind;
    const char *lead;    /* the beginning of the caption */
    const char *measure; /* NULL: those that the kind chooses */
    bool wide;
};
/* Draws subject->results. If the kind cannot show them, a note takes the place of the figure. */
void figure_add(const struct subject *subject, struct figure_wish wish);
/* The value of each seed, unless there are too many for a page. */
void seeds_figure_add(const struct subject *subject);

/* The name of a measure above its path. The caller frees it. */
char *measure_cell(const char *path);
void definitions_add(const struct subject *subject, const GPtrArray *paths);
/* Explains the cells of interval_words(), for intervals such as the members of `measures`. */
void intervals_note_add(const struct subject *subject, struct json_object *measures);

#define OUTAGE_COLUMNS "k:queue|k:of|n:from|n:length|k:cause"
void outages_note_add(const struct subject *subject);
/* Adds the outages of a run, each after the cell `first` unless it is NULL. */
void outages_fill(struct page_table *table, struct json_object *run, const char *first);

/* The failed expectations and broken promises of a run in words; "" if there are none. The caller frees it. */
char *run_failures(struct json_object *run);
/* Tables and test cases; the properties are those of a run or a check. */
void expectations_add(const struct subject *subject);
void properties_add(const struct subject *subject);
/* Warns if the faults of runs without a loss met no waiting message. */
void idle_answer_add(const struct subject *subject);
/* One statement for each different `evidence` in a list of variants or points. */
void evidence_answers_add(const struct subject *subject, const char *list);

#endif
