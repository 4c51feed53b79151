/* Numbers for CSV files. A large study has millions of them, and printf() would take most of the time of a merge. */
#ifndef CRASHQ_DIGITS_H
#define CRASHQ_DIGITS_H

#include <glib.h>

/* Appends the same text as "%.9g". */
void digits_append(GString *text, double value);

#endif
