/* Keeps the trace excerpts of a run's report in the file excerpts.json. Another release may simulate the seed
 * differently, so it could not produce them again. The file has only text: markup from a result that someone has sent
 * must never reach a page. */
#ifndef CRASHQ_REPORT_STORED_EXCERPTS_H
#define CRASHQ_REPORT_STORED_EXCERPTS_H

#include "analysis/report/result_report.h"

#define EXCERPTS_FILE "excerpts.json"
#define EXCERPT_COLUMNS "n:time|k:who|t:event"

/* The file for a report that has only excerpts: a heading each, some sentences, and a table with EXCERPT_COLUMNS.
 * NULL: it has none. The caller frees the text. */
char *stored_excerpts_json(const struct report *report);
/* Adds the excerpts of the subject's folder. `of` continues their headings. False: it has no such file. */
bool stored_excerpts_add(const struct subject *subject, const char *of);

#endif
