/* Builds the report of `crashq tune` without candidates: a table of the changes that matter (`survey` in
 * result.json). */
#ifndef CRASHQ_REPORT_SURVEY_H
#define CRASHQ_REPORT_SURVEY_H

#include "analysis/report/result_report.h"

void report_of_survey(struct subject *subject);

#endif
