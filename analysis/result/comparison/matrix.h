/* A matrix is a sweep over named fault sets: a row for each set, and a column for each variant. This module lists the
 * measures of its cells, and words a cell of result.json in the same way for reports and plots.
 *
 * A cell shows one number: its longest wait, or a harm that involves no wait. It is a measure of the cell's own runs,
 * so a cell reads the same as its scenario run alone. */
#ifndef CRASHQ_RESULT_MATRIX_H
#define CRASHQ_RESULT_MATRIX_H

#include "analysis/result/result.h"
#include "analysis/result/scorecard/scorecard.h"

/* The impacts of a fault, and then the costs. CSV files list them in this order, so later ones are appended. */
enum matrix_measure {
    MATRIX_LOST,
    MATRIX_FAILED,
    MATRIX_DROPPED,
    MATRIX_UNFINISHED,
    MATRIX_DUPLICATED,
    MATRIX_REORDERED,
    MATRIX_STOP,
    MATRIX_DELIVERY_STOP,
    MATRIX_LATE,
    MATRIX_IMPACTS,
    MATRIX_CONFIRM = MATRIX_IMPACTS,
    MATRIX_END_TO_END,
    MATRIX_BYTES,
    MATRIX_FSYNCS,
    MATRIX_COSTS_END,
    MATRIX_DIVERGENT = MATRIX_COSTS_END,
    MATRIX_AVAILABILITY,
    MATRIX_SLOWEST,
    MATRIX_FORGOTTEN,
    MATRIX_ERASED,
    MATRIX_WAIT,
    MATRIX_ANY_STOP,
    MATRIX_MEASURES
};

struct matrix_measure_row {
    const char *key, *words;
    const char *path; /* of the measure that it comes from */
    enum measure_unit unit;
    double minor; /* a smaller impact makes no variant worse than another */
};
extern const struct matrix_measure_row matrix_rows[MATRIX_MEASURES];

#define MATRIX_MATERIAL 1.25 /* a variant is worse than another only by at least this factor */

/* The rows of the scorecard that describe a run, and in which a real cell is compared with its prediction. */
enum { MATRIX_SCORES = 4 };
extern const enum matrix_measure matrix_scores[MATRIX_SCORES];
/* The scorecard's row for one of them. Availability is the worse of publishing and delivery. Otherwise SCORE_ROWS. */
enum score_id matrix_score_row(const struct scorecard *card, enum matrix_measure measure);

struct fault_matrix {
    struct json_object *result;
    guint sets, variants;
    guint calm; /* the set without faults; `sets`: there is none */
};

/* Without the member `matrix`, it has no sets. */
struct fault_matrix fault_matrix_read(struct json_object *result);
struct json_object *matrix_set(const struct fault_matrix *matrix, guint set);
const char *matrix_set_name(const struct fault_matrix *matrix, guint set); /* as in test cases */
/* The main failure is the one by which a summary states how long the service stops. It has the highest rank. */
double matrix_main_rank(const char *set_name, double stop_s);
guint matrix_main_set(const struct fault_matrix *matrix); /* `sets`: no failure was tested */
const char *matrix_variant(const struct fault_matrix *matrix, guint variant);
/* The profile whose broker lacks this design, or NULL. */
const char *matrix_unsupported_by(const struct fault_matrix *matrix, guint variant);
struct json_object *matrix_cell(const struct fault_matrix *matrix, guint set, guint variant);
double matrix_runs(const struct fault_matrix *matrix, guint set, guint variant);
/* NULL: the cell could not run. */
struct json_object *matrix_point(const struct fault_matrix *matrix, guint set, guint variant);
struct json_object *matrix_value(const struct fault_matrix *matrix, guint set, guint variant,
                                 enum matrix_measure measure);
/* The centre is NAN if it was not measured. An untested cell of a real broker has only its counts above 0. */
struct interval matrix_estimate(const struct fault_matrix *matrix, guint set, guint variant,
                                enum matrix_measure measure);
/* The same for any measure of runs.csv. */
struct interval matrix_measured(const struct fault_matrix *matrix, const struct results *results, guint set,
                                guint variant, const char *path);
/* Whether the cells have their waits and risks. Otherwise the slowest job stands for the longest wait. */
bool matrix_has_waits(const struct fault_matrix *matrix);
/* Whether the cell has lost such messages, or its faults have added such a harm. */
bool matrix_has_harm(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure harm);

struct cell_reading {            /* what a cell shows */
    enum matrix_measure measure; /* MATRIX_WAIT, MATRIX_ANY_STOP or a count of messages */
    struct interval value;       /* a count is the mean of the runs that had this harm */
    bool is_worse;               /* than without faults */
};
struct cell_reading matrix_reading(const struct fault_matrix *matrix, guint set, guint variant);
static inline bool reading_is_time(struct cell_reading reading)
{
    return reading.measure >= MATRIX_WAIT;
}
static inline bool measure_is_loss(enum matrix_measure measure)
{
    return measure == MATRIX_LOST || measure == MATRIX_ERASED || measure == MATRIX_FORGOTTEN;
}
/* The simulator's `estimate` for a cell of a real broker, and whether it `agrees`. NULL: there is none. */
struct json_object *matrix_prediction(const struct fault_matrix *matrix, guint set, guint variant,
                                      enum matrix_measure measure);
/* Why a cell could not run, or its faults tested nothing. NULL: it was tested, and may be ranked. */
const char *matrix_untested(const struct fault_matrix *matrix, guint set, guint variant);
/* OUTCOME_SKIPPED: it has held, but was not tested. */
enum outcome_kind matrix_outcome(const struct fault_matrix *matrix, guint set, guint variant);
bool matrix_has_expectations(const struct fault_matrix *matrix); /* in any cell */
/* Whether it has expectations, or did not hold. */
bool matrix_has_verdict(const struct fault_matrix *matrix, guint set, guint variant);
/* A failed expectation of its point. NULL: after the last one. */
struct json_object *matrix_failure(const struct fault_matrix *matrix, guint set, guint variant, guint index);

/* ---- matrix_words.c. The caller frees each char*. ---- */

#define MATRIX_DIFFERS "≠"

/* The colours, from pale to dark. plots/matrix.gp and plots/report/report.css use these numbers. */
enum matrix_shade {
    SHADE_NORMAL,
    SHADE_UNDER_1S,
    SHADE_UNDER_10S,
    SHADE_UNDER_1MIN,
    SHADE_LONGER,
    SHADE_HARM,
    SHADE_UNSURE,
    SHADE_PASS,
    SHADE_FAIL,
    SHADES
};
extern const char *const matrix_shade_words[SHADES];
/* By the verdict if there is one, and otherwise by its reading. */
enum matrix_shade matrix_cell_shade(const struct fault_matrix *matrix, guint set, guint variant);

/* The name of a row for people, such as "leader's machine dies". It belongs to the result. */
const char *matrix_set_title(const struct fault_matrix *matrix, guint set);
/* The same for a sentence: "when the leader's machine dies", "with own-faults" or "without a failure". */
char *matrix_set_clause(const struct fault_matrix *matrix, guint set);
/* Its title, and on a second line its name in --faults, or its description. */
char *matrix_set_words(const struct fault_matrix *matrix, guint set);
/* "not in rabbitmq-4.2", or "". */
char *matrix_variant_remark(const struct fault_matrix *matrix, guint variant);
/* "active does not exist in rabbitmq-4.2". NULL: the broker has all designs. */
char *matrix_lacking_words(const struct fault_matrix *matrix);
/* "4.1 s", "≥ 10 s" or "?". The value is not rounded across a target of `point`. */
char *matrix_number_words(struct json_object *point, enum measure_unit unit, struct interval value);
/* Without the unit, and with one decimal below ten: "0.3", "2.8" or "11". */
char *matrix_seconds_words(double seconds);
/* "2.8", "≥ 40", "stop 3.0" or "lost 69". */
char *matrix_reading_words(struct cell_reading reading);
/* "PASS", "FAIL max-outage 43 s > 15 s", "not tested" or "". */
char *matrix_verdict_words(const struct fault_matrix *matrix, guint set, guint variant);
/* Its reading, and the verdict on a second line. A cell that was not tested has a reading only if that is worse. */
char *matrix_cell_words(const struct fault_matrix *matrix, guint set, guint variant);
/* The predicted reading of a real cell, after MATRIX_DIFFERS if they disagree. "": it has none. */
char *matrix_prediction_words(const struct fault_matrix *matrix, guint set, guint variant);
/* "4.1 s", "≥ 10 s", or "–" if it was not measured. */
char *matrix_value_words(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure);
/* "10 runs", or "3 to 10 runs". */
char *matrix_runs_words(const struct fault_matrix *matrix);
/* The share of the real cells that the simulator predicts. NULL: there are none. */
char *matrix_agreement_words(const struct fault_matrix *matrix);
/* "Longest wait: stop and backlog", unless the table has no waits. */
const char *matrix_wait_title(const struct fault_matrix *matrix);
/* Explains the words and signs that the cells use, a line for each. "": they need no explanation. */
char *matrix_legend(const struct fault_matrix *matrix);
/* What each design of --replication is. "": the variants are no designs. */
char *matrix_designs_words(const struct fault_matrix *matrix);

#endif
