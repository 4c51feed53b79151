/* Adds the tables of outages, faults and measures to the report of a run. With several seeds, a value is their mean. */
#ifndef CRASHQ_RUN_TABLES_H
#define CRASHQ_RUN_TABLES_H

#include "analysis/report/result_report.h"

/* Each function adds a section. */
void outage_tables_add(const struct subject *subject);
void measure_tables_add(const struct subject *subject);

#define OUTAGE_COLUMNS "k:of|k:queue|n:seed|n:start|n:length|t:cause"
/* Adds the outages that a result lists, each after the cell `first` unless it is NULL. */
void outages_fill(struct page_table *table, struct json_object *result, const char *first);
void outages_note_add(const struct subject *subject);

#endif
