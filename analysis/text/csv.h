/* Quotes the fields of the CSV files that crashq writes (RFC 4180), and guards them against evaluation as formulas.
 *
 * A spreadsheet evaluates a field that begins with =, +, - or @, even in quotes. Such a field gets an apostrophe in
 * front, unless it is a number. So does a field that already looks guarded, which makes the guard reversible. */
#ifndef CRASHQ_CSV_H
#define CRASHQ_CSV_H

#include <glib.h>

/* Appends one field, without a separator. */
void csv_append(GString *text, const char *field);
/* Skips the apostrophe that csv_append() has added. The result points into `field`, which has no quotes around it. */
const char *csv_unguarded(const char *field);

#endif
