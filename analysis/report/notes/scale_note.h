/* Shows the member `scale` of a result: what was changed, and the counts at full size. */
#ifndef CRASHQ_REPORT_SCALE_NOTE_H
#define CRASHQ_REPORT_SCALE_NOTE_H

#include "analysis/report/result_report.h"

void scale_note_add(const struct subject *subject);
/* Continues a scorecard of these struct scorecard_column, also one that has only their extremes. */
void full_size_rows_add(struct page_table *table, const GArray *columns);

#endif
