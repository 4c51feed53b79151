/* Writes durations, rates, shares and counts for summaries and scorecards, in everyday units. An amount has two
 * significant digits, but whole counts are exact, and a share below 1 never becomes 100 %.
 *
 * The law of targets: the written amount compares with each target as the exact value does. It gets more digits until
 * that is true, so 98.6 % does not become 99 % if the target is 99 %. The caller frees each text. */
#ifndef CRASHQ_TEXT_AMOUNTS_H
#define CRASHQ_TEXT_AMOUNTS_H

#include "analysis/text/numbers.h"

struct amount_style {
    enum measure_unit unit;
    double period_s;     /* a rate is written per this time, without a unit. 0: it is no rate */
    double below, above; /* the nearest target on each side of the value. 0: there is none */
};
/* Keeps the target if it is nearer to the value than the one that the style has on that side. */
void amount_style_target(struct amount_style *style, double value, double target);

/* Milliseconds below 0.1 s, and then the longest of s, min, h and d that fits twice. */
struct unit_scale duration_scale(double seconds);
/* The shortest of these periods with at least half an event. Its factor is its length in seconds. */
struct unit_scale rate_period(double per_second);

/* "3.9 s", "0.22 ms", "84 min", "99.95 %", "261" or "not measured" */
char *amount_text(struct amount_style style, double value);
char *rounded_words(enum measure_unit unit, double value); /* without targets */
/* "0.33 of 2.0 messages/h", or "2.0 messages/h" if `part` is NAN. Both rates are per second. */
char *rate_words(double part, double whole, const char *noun);

/* Whether the range of a censored value is wide enough to be written in its place. */
bool estimate_is_bound(struct interval value);
/* Whether its bounds allow every value. */
bool estimate_is_unknown(enum measure_unit unit, struct interval value);
/* "at least 10 s", "2 ms to 3 ms" or "unknown" */
char *amount_bounds_text(struct amount_style style, struct value_range range);
/* An amount or its bounds, with no more digits than its confidence interval supports: "3.9 ± 0.6 s". */
char *estimate_text(struct amount_style style, struct interval value, bool with_interval);

#endif
