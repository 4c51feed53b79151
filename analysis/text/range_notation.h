/* Defines the words before a value that is only a bound, as in "at least 5 s". The code that lays out tables parses
 * their cells with the same constants. */
#ifndef CRASHQ_TEXT_RANGE_NOTATION_H
#define CRASHQ_TEXT_RANGE_NOTATION_H

#define RANGE_AT_LEAST "at least"
#define RANGE_AT_MOST "at most"

#endif
