/* Tells what the runs of a program have left open, for `crashq serve` and `crashq test`. */
#ifndef CRASHQ_PROGRAMS_REPORT_UNDECIDED_H
#define CRASHQ_PROGRAMS_REPORT_UNDECIDED_H

struct subject;

/* Adds a reason for UNSURE, or a note if something else has failed. */
void undecided_add(const struct subject *subject, const char *text);

#endif
