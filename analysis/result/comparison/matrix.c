/* See matrix.h. */
#include "analysis/result/comparison/matrix.h"

#include <math.h>

#include "sim/scenario/variants/fault_sets.h"

const struct matrix_measure_row matrix_rows[MATRIX_MEASURES] = {
    {"lost", "lost", "messages.lost_total", MEASURE_COUNT, 0},
    {"failed_publishes", "failed publishes", "messages.failed", MEASURE_COUNT, 0},
    {"dropped", "dropped", "messages.dropped", MEASURE_COUNT, 0},
    {"unfinished", "unfinished", "messages.pending", MEASURE_COUNT, 0},
    {"duplicated", "duplicated", "messages.duplicated", MEASURE_COUNT, 1},
    {"reordered", "reordered", "messages.reordered", MEASURE_COUNT, 1},
    {"publish_stop", "longest stop, publishing", "outage.publish.stopped", MEASURE_SECONDS, 1},
    {"delivery_stop", "longest stop, delivery", "outage.delivery.stopped", MEASURE_SECONDS, 1},
    {"late", "late", "jobs.on_time", MEASURE_SHARE, 0.01},
    {"confirm_median", "confirm, median", "latency.confirm.p50", MEASURE_SECONDS, 0},
    {"end_to_end_median", "end to end, median", "latency.completion.p50", MEASURE_SECONDS, 0},
    {"bytes_per_message", "bytes per message", "cost.bytes_per_message", MEASURE_NUMBER, 0},
    {"fsyncs_per_message", "fsyncs per message", "cost.fsyncs", MEASURE_NUMBER, 0},
    {"divergent", "missing from a replica", "system.divergent_messages", MEASURE_COUNT, 1},
    {"availability", "availability", "availability.publish.uptime", MEASURE_SHARE, 0.01},
    {"slowest", "slowest job", "jobs.time_to_success.max", MEASURE_SECONDS, 1},
    {"forgotten", "forgotten", "messages.forgotten", MEASURE_COUNT, 0},
    {"erased", "erased after processing", "messages.erased", MEASURE_COUNT, 0},
};

const enum matrix_measure matrix_shown[MATRIX_SHOWN] = {MATRIX_LOST, MATRIX_DUPLICATED, MATRIX_AVAILABILITY,
                                                        MATRIX_SLOWEST};

static enum score_id worse_availability(const struct scorecard *card)
{
    double publishing = card->scores[SCORE_PUBLISH_AVAILABILITY].value.centre;
    double delivery = card->scores[SCORE_DELIVERY_AVAILABILITY].value.centre;
    return isnan(publishing) || delivery < publishing ? SCORE_DELIVERY_AVAILABILITY : SCORE_PUBLISH_AVAILABILITY;
}

enum score_id matrix_score_row(const struct scorecard *card, enum matrix_measure measure)
{
    switch (measure) {
    case MATRIX_LOST:
        return SCORE_LOST;
    case MATRIX_DUPLICATED:
        return SCORE_DUPLICATED;
    case MATRIX_AVAILABILITY:
        return worse_availability(card);
    case MATRIX_SLOWEST:
        return SCORE_SLOWEST;
    default:
        return SCORE_ROWS;
    }
}

struct fault_matrix fault_matrix_read(struct json_object *result)
{
    struct fault_matrix matrix = {result, field_count(result, "matrix.fault_sets"),
                                  field_count(result, "matrix.variants"), 0};
    while (matrix.calm < matrix.sets && !field_is(matrix_set(&matrix, matrix.calm), "name", FAULT_SET_NONE))
        matrix.calm++;
    return matrix;
}

struct json_object *matrix_set(const struct fault_matrix *matrix, guint set)
{
    return field_item(matrix->result, "matrix.fault_sets", set);
}

const char *matrix_set_name(const struct fault_matrix *matrix, guint set)
{
    return set == matrix->calm ? "no fault" : field_text(matrix_set(matrix, set), "name");
}

double matrix_window_s(const struct fault_matrix *matrix, guint set)
{
    struct json_object *window = field(matrix_set(matrix, set), "window");
    return field_number(window, "until") - field_number(window, "from");
}

bool matrix_row_is_long(const struct fault_matrix *matrix, guint set)
{
    for (guint other = 0; other < matrix->sets; other++)
        if (matrix_window_s(matrix, set) > 2 * matrix_window_s(matrix, other))
            return true;
    return false;
}

const char *matrix_variant(const struct fault_matrix *matrix, guint variant)
{
    return field_text(field_item(matrix->result, "matrix.variants", variant), "");
}

const char *matrix_unsupported_by(const struct fault_matrix *matrix, guint variant)
{
    struct json_object *designs = field(matrix->result, "generated.unsupported_by");
    return field_text_or_null(field_member(designs, matrix_variant(matrix, variant)), "");
}

struct json_object *matrix_cell(const struct fault_matrix *matrix, guint set, guint variant)
{
    return field_item(matrix_set(matrix, set), "cells", variant);
}

double matrix_runs(const struct fault_matrix *matrix, guint set, guint variant)
{
    return fmin(field_number(matrix_cell(matrix, set, variant), "runs"), field_number(matrix->result, "runs"));
}

struct json_object *matrix_point(const struct fault_matrix *matrix, guint set, guint variant)
{
    guint64 point;
    bool ran = field_whole(matrix_cell(matrix, set, variant), "point", 0, G_MAXINT, &point);
    return ran ? field_item(matrix->result, "points", (guint)point) : NULL;
}

struct json_object *matrix_value(const struct fault_matrix *matrix, guint set, guint variant,
                                 enum matrix_measure measure)
{
    return field(matrix_cell(matrix, set, variant), matrix_rows[measure].key);
}

static struct interval stored_estimate(const struct fault_matrix *matrix, guint set, guint variant,
                                       enum matrix_measure measure)
{
    struct scorecard card = scorecard_stored(matrix_point(matrix, set, variant));
    scorecard_until_success(&card);
    enum score_id row = matrix_score_row(&card, measure);
    if (row == SCORE_ROWS)
        return field_interval(matrix_value(matrix, set, variant, measure), "estimate");
    return card.scores[row].value;
}

/* A run without its fault, or one that did not finish, makes a mean look better than it is. */
struct interval matrix_estimate(const struct fault_matrix *matrix, guint set, guint variant,
                                enum matrix_measure measure)
{
    struct interval estimate = stored_estimate(matrix, set, variant, measure);
    bool is_real = field(matrix_point(matrix, set, variant), "real") != NULL;
    bool shows_impact = matrix_rows[measure].unit == MEASURE_COUNT && estimate.centre > 0;
    if (is_real && matrix_untested(matrix, set, variant) != NULL && !shows_impact)
        return (struct interval){.centre = NAN, .low = NAN, .high = NAN};
    return estimate;
}

bool matrix_has_cost(const struct fault_matrix *matrix, enum matrix_measure cost)
{
    for (guint variant = 0; variant < matrix->variants; variant++)
        if (!isnan(matrix_estimate(matrix, matrix->calm, variant, cost).centre))
            return true;
    return false;
}

struct json_object *matrix_prediction(const struct fault_matrix *matrix, guint set, guint variant,
                                      enum matrix_measure measure)
{
    return field(field(matrix_cell(matrix, set, variant), "prediction"), matrix_rows[measure].key);
}

const char *matrix_untested(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct json_object *cell = matrix_cell(matrix, set, variant);
    if (field(cell, "untested") == NULL && field_is(cell, "tested", "false"))
        return "its faults met no job";
    return field_text_or_null(cell, "untested");
}

enum outcome_kind matrix_outcome(const struct fault_matrix *matrix, guint set, guint variant)
{
    struct json_object *point = matrix_point(matrix, set, variant);
    if (point == NULL)
        return OUTCOME_UNTESTED;
    bool holds_untested = result_outcome(point) == OUTCOME_HELD && matrix_untested(matrix, set, variant) != NULL;
    return holds_untested ? OUTCOME_SKIPPED : result_outcome(point);
}

bool matrix_has_verdict(const struct fault_matrix *matrix, guint set, guint variant)
{
    return field_count(matrix_point(matrix, set, variant), "expectations") > 0 ||
           matrix_outcome(matrix, set, variant) > OUTCOME_HELD;
}

struct json_object *matrix_failure(const struct fault_matrix *matrix, guint set, guint variant, guint index)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(matrix_point(matrix, set, variant), "expectations", i)) != NULL; i++)
        if (field_is(item, "tested", "true") && !field_is(item, "held", "true") && index-- == 0)
            return item;
    return NULL;
}
