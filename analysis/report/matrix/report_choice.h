/* Reports the member `choice` of --faults with --vary: each candidate over all failures, and the best one. */
#ifndef CRASHQ_REPORT_REPORT_CHOICE_H
#define CRASHQ_REPORT_REPORT_CHOICE_H

#include "analysis/report/result_report.h"

/* The conclusion and the table of candidates, which a table of failures also has. */
void choice_add(const struct subject *subject);
void report_of_choice(struct subject *subject); /* of `crashq tune` */

#endif
