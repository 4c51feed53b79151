/* A matrix is a sweep over named fault sets: a row for each set, and a column for each variant. This module lists the
 * measures of its cells, and words a cell of result.json in the same way for reports and plots.
 *
 * Every cell shows the same four numbers of its own scorecard. None is relative to another cell, so a cell reads the
 * same as its scenario run alone. */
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

/* The numbers that every cell shows. */
enum { MATRIX_SHOWN = 4 };
extern const enum matrix_measure matrix_shown[MATRIX_SHOWN];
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
const char *matrix_set_name(const struct fault_matrix *matrix, guint set); /* for people */
/* The length of the row's window. NAN: it states none. */
double matrix_window_s(const struct fault_matrix *matrix, guint set);
/* Whether that is more than twice the shortest one, so that the same outage weighs much less in its availability. */
bool matrix_row_is_long(const struct fault_matrix *matrix, guint set);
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
/* Whether any variant has this cost. A real broker has no bytes or fsyncs. */
bool matrix_has_cost(const struct fault_matrix *matrix, enum matrix_measure cost);
/* The simulator's `estimate` for a cell of a real broker, and whether it `agrees`. NULL: there is none. */
struct json_object *matrix_prediction(const struct fault_matrix *matrix, guint set, guint variant,
                                      enum matrix_measure measure);
/* Why a cell could not run, or its faults tested nothing. NULL: it was tested, and may be ranked. */
const char *matrix_untested(const struct fault_matrix *matrix, guint set, guint variant);
/* OUTCOME_SKIPPED: it has held, but was not tested. */
enum outcome_kind matrix_outcome(const struct fault_matrix *matrix, guint set, guint variant);
/* Whether it has expectations, or did not hold. */
bool matrix_has_verdict(const struct fault_matrix *matrix, guint set, guint variant);
/* A failed expectation of its point. NULL: after the last one. */
struct json_object *matrix_failure(const struct fault_matrix *matrix, guint set, guint variant, guint index);

/* ---- matrix_words.c. The caller frees each char*. ---- */

#define MATRIX_JOINT " / " /* between the numbers of a cell, which writers can align */
#define MATRIX_DIFFERS "≠"
#define MATRIX_HEADS "lost / dup / avail / slowest"

/* The colours, from pale to dark. plots/matrix.gp and plots/report/report.css use these numbers. */
enum matrix_shade {
    SHADE_FULL,
    SHADE_UNDER_100,
    SHADE_UNDER_99,
    SHADE_UNDER_90,
    SHADE_UNDER_50,
    SHADE_LOSS,
    SHADE_UNSURE,
    SHADE_PASS,
    SHADE_FAIL,
    SHADES
};
extern const char *const matrix_shade_words[SHADES];
/* By the verdict if there is one. Otherwise by loss, and then by availability. */
enum matrix_shade matrix_cell_shade(const struct fault_matrix *matrix, guint set, guint variant);

/* Its name, and its description on a second line. */
char *matrix_set_words(const struct fault_matrix *matrix, guint set);
/* "no such design in rabbitmq-4.2", or "". */
char *matrix_variant_remark(const struct fault_matrix *matrix, guint variant);
/* "4.1s", "≥10s", "-" for a count of 0, or "?". The value is not rounded across a target of `point`. */
char *matrix_number_words(struct json_object *point, enum measure_unit unit, struct interval value);
/* "PASS", "FAIL max-outage 43s > 15s", "not tested" or "". */
char *matrix_verdict_words(const struct fault_matrix *matrix, guint set, guint variant);
/* Its numbers. A second line has the verdict, and its runs if other cells have more. A cell that was not tested has
 * numbers only if they show an impact. */
char *matrix_cell_words(const struct fault_matrix *matrix, guint set, guint variant);
/* The predicted numbers of a real cell, with MATRIX_DIFFERS before those that disagree. "": it has none. */
char *matrix_prediction_words(const struct fault_matrix *matrix, guint set, guint variant);
/* "4.1 s", "≥ 10 s", or "–" if it was not measured. */
char *matrix_value_words(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure);
/* "10 runs", or "3 to 10 runs". */
char *matrix_runs_words(const struct fault_matrix *matrix);
/* The share of the real cells that the simulator predicts. NULL: there are none. */
char *matrix_agreement_words(const struct fault_matrix *matrix);
/* How to read the cells. */
char *matrix_legend(const struct fault_matrix *matrix);
/* The impacts that no cell shows, where the variants differ. "": there are none. */
char *matrix_further_words(const struct fault_matrix *matrix);

#endif
