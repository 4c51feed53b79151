/* What a number in a rate file means: from the name of its column, or from the key `rate-unit`. */
#ifndef CRASHQ_SCENARIO_RATE_UNIT_H
#define CRASHQ_SCENARIO_RATE_UNIT_H

#include <stdbool.h>
#include <stdint.h>

enum unit_kind {
    UNIT_UNKNOWN, /* a unit in the cells or `rate-unit` must decide */
    UNIT_SCALED,  /* the numbers were multiplied, so only `rate-unit` can decide */
    UNIT_ASSUMED, /* a bare name or a well-known count, which needs a note */
    UNIT_STATED,
};

/* The number 1 means `messages` in each period. */
struct rate_unit {
    enum unit_kind kind;
    double messages;
    int64_t period_ns;  /* 0: the interval between rows */
    const char *reason; /* UNKNOWN, SCALED: the reason, such as "contains arithmetic" */
};

struct rate_unit rate_unit_of_name(const char *name);
/* Whether free text, such as a title, mentions a period, a multiplier or a count. */
bool rate_unit_is_mentioned(const char *text);
/* Reads a value of `rate-unit`. Returns NULL, or the problem, which the caller frees. */
char *rate_unit_parse(const char *text, struct rate_unit *ret);
/* Matches a regular expression against bytes, ignoring case. */
bool rate_text_matches(const char *pattern, const char *text);
/* The same for a column name without its labels. */
bool rate_name_matches(const char *pattern, const char *name);

#endif
