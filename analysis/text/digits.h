/* Formats a double as "%.9g" does, but faster, for CSV files. A large result has millions of numbers, and printf()
 * would take most of the time of `crashq merge`. */
#ifndef CRASHQ_DIGITS_H
#define CRASHQ_DIGITS_H

#include <glib.h>

/* Appends the same text as "%.9g". */
void digits_append(GString *text, double value);

#endif
