/* The scorecard of one configuration: loss, availability, latency and cost over its runs. It is the member `scorecard`
 * of a run, a replay, a variant and a point of a sweep. A tuning has one next to each member `harm`. */
#ifndef CRASHQ_SCORECARD_H
#define CRASHQ_SCORECARD_H

#include "analysis/statistics/statistics.h"
#include "analysis/text/amounts.h"
#include "analysis/text/score_rows.h"

struct json;
struct json_object;

struct score {
    struct interval value; /* the mean, or the median of percentiles. The centre NAN: not measured */
    double hits;           /* runs with a value above 0 */
    double worst;          /* of a single run */
};

struct scorecard {
    double runs;
    struct score scores[SCORE_ROWS];
    /* Only in a card for people: */
    bool until_success;                    /* its end-to-end rows differ from latency.completion */
    bool has_failing_work;                 /* its delivery rows differ from the stored ones */
    bool tests_availability, tests_outage; /* an expectation needs these rows of delivery */
    struct json_object *entry;             /* borrowed, for the targets of its expectations; can be NULL */
    double rate_period_s;                  /* its rates are written per this time; 0: per second */
};

/* From the runs that have measured the row. */
struct score score_of_runs(enum score_id row, const double *values, const struct value_range *ranges, size_t count);
void scorecard_json(struct json *json, const struct scorecard *card);
char *scorecard_text(const struct scorecard *card); /* an object with that member. The caller frees it */
/* `entry` has the member `scorecard`. Without it, no row is measured. */
struct scorecard scorecard_stored(struct json_object *entry);
/* The same for people, after scorecard_until_success() and scorecard_expect(). */
struct scorecard scorecard_read(struct json_object *entry);

/* ---- printed_rows.c ---- */

/* Makes the end-to-end rows run until success, if the jobs were followed, and the delivery rows count failing work. */
void scorecard_until_success(struct scorecard *card);
/* Notes the deciding measure of an expectation, or those of all expectations of an entry. */
void scorecard_expect(struct scorecard *card, const char *measure);
void scorecard_expect_all(struct scorecard *card, struct json_object *entry);
/* The row of the time until success for an end-to-end row, and otherwise the row itself. */
enum score_id score_until_success(enum score_id row);
/* The measure whose values these cards show in a row. */
const char *score_path(const struct scorecard *cards, size_t count, enum score_id row);
/* Whether the share on time takes the place of this row. */
bool score_is_replaced(const struct scorecard *card, enum score_id row);
/* Whether the card prints a row that another automatic deadline could change. */
bool scorecard_guesses_deadline(const struct scorecard *card);
/* Whether a row may rank two cards. Of the delivery outage and the delivery stop, exactly one may. */
bool score_is_comparable(const struct scorecard *one, const struct scorecard *other, enum score_id row);
/* Whether different automatic deadlines can decide which card is better in this measure, which need not be a row. */
bool deadlines_distort(const struct scorecard *one, const struct scorecard *other, const char *path);

/* ---- score_format.c. The caller frees these texts, which never round across a target of the entry ---- */

/* For a sentence: "3.9 s", "at least 10 s", "not measured". */
char *score_words(const struct scorecard *card, enum score_id row);
/* For a table: also "3.9 ± 0.6 s", and "none" for an outage. */
char *score_cell(const struct scorecard *card, enum score_id row);
/* For an outage row: whether work was running late, and not stopped, for more than a tenth of it. */
bool score_ran_late(const struct scorecard *card, enum score_id row);
/* score_cell(), with the parts of such an outage: "239 s (180 s stopped, 59 s catching up)". */
char *score_cell_with_parts(const struct scorecard *card, enum score_id row);
/* For any measure of an entry, which can be NULL. */
char *estimate_cell(struct json_object *entry, enum measure_unit unit, struct interval value);
char *entry_amount_words(struct json_object *entry, enum measure_unit unit, double value);
/* Makes all cards write their rates per the period that suits the fastest one, and returns that period. */
struct unit_scale scores_share_period(struct scorecard *cards, size_t count);
char *score_row_name(enum score_id row, struct unit_scale period); /* "throughput, messages/h" */

#endif
