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
    {"wait", "longest wait", "system.longest_wait", MEASURE_SECONDS, 0.1},
    {"stop", "longest stop", "system.longest_stop", MEASURE_SECONDS, 1},
};

const enum matrix_measure matrix_scores[MATRIX_SCORES] = {MATRIX_LOST, MATRIX_DUPLICATED, MATRIX_AVAILABILITY,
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

double matrix_main_rank(const char *set_name, double stop_s)
{
    return fmax(stop_s, 0) + (g_str_equal(set_name, "machine-dies") ? 1e9 : 0);
}

guint matrix_main_set(const struct fault_matrix *matrix)
{
    guint chosen = matrix->sets;
    double chosen_rank = -1;
    for (guint set = 0; set < matrix->sets; set++)
        for (guint variant = 0; set != matrix->calm && variant < matrix->variants; variant++) {
            double stop_s = matrix_estimate(matrix, set, variant, MATRIX_ANY_STOP).centre;
            double rank = matrix_main_rank(matrix_set_name(matrix, set), stop_s);
            if (matrix_untested(matrix, set, variant) == NULL && rank > chosen_rank) {
                chosen = set;
                chosen_rank = rank;
            }
        }
    return chosen;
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

bool matrix_has_waits(const struct fault_matrix *matrix)
{
    return field_is(matrix->result, "matrix.has_waits", "true");
}

/* NOLINTNEXTLINE(misc-no-recursion): a wait uses the stop, which uses only stored values */
static struct interval stored_estimate(const struct fault_matrix *matrix, guint set, guint variant,
                                       enum matrix_measure measure)
{
    if (measure >= MATRIX_WAIT && !matrix_has_waits(matrix)) {
        bool is_wait = measure == MATRIX_WAIT;
        struct interval one = stored_estimate(matrix, set, variant, is_wait ? MATRIX_SLOWEST : MATRIX_STOP);
        struct interval other = stored_estimate(matrix, set, variant, is_wait ? MATRIX_ANY_STOP : MATRIX_DELIVERY_STOP);
        return isnan(one.centre) || other.centre > one.centre ? other : one;
    }
    if (matrix_score_row(&(struct scorecard){0}, measure) == SCORE_ROWS)
        return field_interval(matrix_value(matrix, set, variant, measure), "estimate");
    struct scorecard card = scorecard_stored(matrix_point(matrix, set, variant));
    scorecard_until_success(&card);
    return card.scores[matrix_score_row(&card, measure)].value;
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

struct interval matrix_measured(const struct fault_matrix *matrix, const struct results *results, guint set,
                                guint variant, const char *path)
{
    struct json_object *point = matrix_point(matrix, set, variant);
    for (guint i = 0; point != NULL && i < results->variants->len; i++)
        if (variant_at(results, i)->point == point)
            return result_interval(variant_at(results, i), path);
    return (struct interval){.centre = NAN, .low = NAN, .high = NAN};
}

/* Poison messages are dropped in every row, and would hide all waits. */
bool matrix_has_harm(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure harm)
{
    if (!(matrix_estimate(matrix, set, variant, harm).centre > 0))
        return false;
    return measure_is_loss(harm) ||
           (set != matrix->calm && field_number(matrix_value(matrix, set, variant, harm), "blamed") > 0);
}

static bool exceeds_calm(const struct fault_matrix *matrix, guint set, guint variant, enum matrix_measure measure)
{
    double value = matrix_estimate(matrix, set, variant, measure).centre;
    double usual = fmax(matrix_estimate(matrix, matrix->calm, variant, measure).centre, 0);
    return value > MATRIX_MATERIAL * usual && value >= matrix_rows[measure].minor;
}

/* A lost, dropped or rejected message does not wait. And with long jobs, the normal queueing can hide a stop. */
struct cell_reading matrix_reading(const struct fault_matrix *matrix, guint set, guint variant)
{
    static const enum matrix_measure harms[] = {MATRIX_LOST,    MATRIX_ERASED, MATRIX_FORGOTTEN,
                                                MATRIX_DROPPED, MATRIX_FAILED, MATRIX_UNFINISHED};
    for (size_t i = 0; i < G_N_ELEMENTS(harms); i++) {
        if (!matrix_has_harm(matrix, set, variant, harms[i]))
            continue;
        double runs = matrix_runs(matrix, set, variant);
        double hits = fmin(field_number(matrix_value(matrix, set, variant, harms[i]), "hits"), runs);
        double count = matrix_estimate(matrix, set, variant, harms[i]).centre * runs / fmax(hits, 1);
        return (struct cell_reading){harms[i], {.centre = round(count)}, true};
    }
    bool waits_longer = exceeds_calm(matrix, set, variant, MATRIX_WAIT);
    bool hides_stop = !waits_longer && exceeds_calm(matrix, set, variant, MATRIX_ANY_STOP);
    enum matrix_measure measure = hides_stop ? MATRIX_ANY_STOP : MATRIX_WAIT;
    return (struct cell_reading){measure, matrix_estimate(matrix, set, variant, measure), waits_longer || hides_stop};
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

bool matrix_has_expectations(const struct fault_matrix *matrix)
{
    struct json_object *point;
    for (guint i = 0; (point = field_item(matrix->result, "points", i)) != NULL; i++)
        if (field_count(point, "expectations") > 0)
            return true;
    return false;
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
