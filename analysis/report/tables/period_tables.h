/* Formats an estimate of long-term availability (the scenario key `horizon`) as tables and numbers for its report. It
 * reads `estimates` in result.json. The caller frees each char*. */
#ifndef CRASHQ_PERIOD_TABLES_H
#define CRASHQ_PERIOD_TABLES_H

#include "analysis/report/result_report.h"
#include "analysis/text/period_rows.h"

/* `part` is "value", "low", "high" or "hits". */
double period_number(struct json_object *estimate, enum period_id row, const char *part);
char *period_number_words(enum period_id row, double number); /* "3.8 min", "99.9993 %", "1 in 14 million" */
/* The same as a limit for `expect`, in which a tiny number is rounded up. */
char *period_limit_words(enum period_id row, double number);
char *odds_words(double chance); /* "1 in 290 billion" */
/* "3.8 min (3.1 to 4.6)", "below 0.8 %" or "none seen" */
char *period_cell(struct json_object *estimate, enum period_id row);
/* The setting that permits a loss, if its chance has no useful bound. Otherwise NULL. */
const char *period_unknown_loss_key(struct json_object *estimate);
char *horizon_words(struct json_object *estimate); /* "a year", "30 days" */
void period_tables_add(const struct subject *subject);

#endif
