/* Adds the main table to a report, the scorecard: loss, availability and latency, with the same rows in the same order
 * for each kind of result. */
#ifndef CRASHQ_REPORT_SCORECARD_TABLE_H
#define CRASHQ_REPORT_SCORECARD_TABLE_H

#include "analysis/report/page.h"
#include "analysis/result/scorecard/scorecard.h"

struct scorecard_column {
    char *name;
    struct scorecard card, stored; /* for people; for programs */
    struct json_object *entry;     /* borrowed from the result */
    char *unsupported_by;          /* the broker that lacks its design, or "" */
};

/* An empty list of struct scorecard_column, which owns the names. */
GArray *scorecard_columns_new(void);
void scorecard_column_add(GArray *columns, const char *name, struct json_object *entry);
/* Adds a column for each configuration, or the short form for a single one. The block keeps a reference to the list. */
struct page_block *scorecard_add(struct report *report, GArray *columns);
/* Adds the tables of producer groups, partitions and other parts (breakdown_table.c). */
void breakdown_add(struct report *report, const GArray *columns);
/* Adds to a text about the share on time whose jobs it counts in these entries, unless that is all of them:
 * "on time for producer web", or "67 % of the jobs from producer web on time". The caller frees it. */
char *on_time_owner_add(const char *text, const GPtrArray *entries);
/* Whether a table of these columns has the row. */
bool scorecard_shows(const GArray *columns, enum score_id row);
/* Lets the terminal fold the last row of a table, if its cells are equal and it is unimportant. */
void scorecard_row_fold(struct page_table *table, const GArray *columns, enum score_id row);

#endif
