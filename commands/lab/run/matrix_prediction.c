/* Simulates each cell of a table that runs on a real broker, and compares their loss, duplicates, availability and
 * latency. The simulator gets the cell's own scenario, so --broker none reproduces the prediction. */
#include <math.h>

#include "analysis/measures/prediction_agreement.h"
#include "analysis/result/json.h"
#include "commands/lab/run/matrix_cells.h"

enum { PREDICTION_RUNS = 20 };

/* ---- the simulations ---- */

static void prediction_free(gpointer data)
{
    struct experiment *experiment = data;
    struct scenario *twin = (struct scenario *)experiment->scenario;
    experiment_free(experiment);
    g_free(twin);
}

/* A run without its faults, or one that stopped early, predicts nothing. */
static void incomplete_runs_remove(struct experiment *experiment)
{
    for (guint i = experiment->results->len; i-- > 0;)
        if (!run_counts(experiment->scenario, experiment->results->pdata[i]))
            g_ptr_array_remove_index(experiment->results, i);
}

bool predictions_run(struct sweep *sweep, const GPtrArray *points)
{
    g_autoptr(GPtrArray) twins = g_ptr_array_new_with_free_func(g_free);
    bool any_is_real = false;
    for (guint i = 0; i < points->len; i++) {
        struct scenario *twin = g_memdup2(points->pdata[i], sizeof *twin);
        any_is_real |= scenario_is_real(twin);
        twin->broker.name = NULL;
        g_ptr_array_add(twins, twin);
    }
    if (!any_is_real)
        return true;
    sweep->predictions = experiments_run(twins, sweep->seed, PREDICTION_RUNS, sweep->request->jobs, TRUE);
    if (sweep->predictions == NULL)
        return false;
    g_ptr_array_set_free_func(twins, NULL);
    g_ptr_array_set_free_func(sweep->predictions, prediction_free);
    for (guint i = 0; i < sweep->predictions->len; i++)
        incomplete_runs_remove(sweep->predictions->pdata[i]);
    return true;
}

/* ---- the comparison ---- */

struct impact { /* of a cell in one measure; more is worse */
    struct spread spread;
    double median_at_most; /* above the median if the end of the runs has cut the values short */
    bool occurs;           /* in any run */
};

static double window_seconds(const struct cell *cell)
{
    const struct scenario *scenario = cell->experiment->scenario;
    return in_seconds(scenario->duration_ns - scenario_publish_warm_up_ns(scenario));
}

/* Availability is compared as seconds of downtime. As a share, 60 % would be within a factor of 2 of 100 %. */
static struct impact impact_of(const struct cell *cell, enum matrix_measure id, double tail)
{
    double factor = id == MATRIX_AVAILABILITY ? window_seconds(cell) : 1;
    guint runs = cell->values[id]->len;
    g_autofree double *values = g_new(double, runs), *highs = g_new(double, runs);
    bool occurs = false;
    for (guint i = 0; i < runs; i++) {
        struct measure measure = g_array_index(cell->values[id], struct measure, i);
        values[i] = factor * measure.value;
        highs[i] = fmin(factor * range_high(measure.value, measure.range), G_MAXFLOAT);
        occurs |= measure.value > 0;
    }
    return (struct impact){spread_of(values, runs, tail), spread_of(highs, runs, 0).median, occurs};
}

/* The downtimes of 50 % and 10 % availability are within a factor of 2. */
static bool uptime_differs(double window_s, struct spread predicted_down, double measured_down)
{
    struct spread up = {window_s - predicted_down.median, window_s - predicted_down.high,
                        window_s - predicted_down.low};
    return prediction_clearly_differs(MEASURE_SECONDS, &up, window_s - measured_down);
}

/* Writes the member `agrees`, unless a side has no value. Returns false only if the two disagree. */
static bool measure_compare(struct json *json, const struct cell *real, const struct cell *simulated,
                            enum matrix_measure id)
{
    struct impact measured = impact_of(real, id, 0), predicted = impact_of(simulated, id, PREDICTION_TAIL);
    if (isnan(measured.spread.median) || isnan(predicted.spread.median))
        return true;
    enum measure_unit unit = id == MATRIX_AVAILABILITY ? MEASURE_SECONDS : matrix_rows[id].unit;
    bool bounds_overlap =
        measured.median_at_most >= predicted.spread.median && predicted.median_at_most >= measured.spread.median;
    bool misses_loss = id == MATRIX_LOST && measured.occurs && !predicted.occurs; /* a median can hide it */
    bool differs = prediction_clearly_differs(unit, &predicted.spread, measured.spread.median);
    if (id == MATRIX_AVAILABILITY)
        differs |= uptime_differs(window_seconds(real), predicted.spread, measured.spread.median);
    bool agrees = !misses_loss && (bounds_overlap || !differs);
    json_bool(json, "agrees", agrees);
    return agrees;
}

static void prediction_json(struct json *json, const struct cell *real, const struct cell *simulated,
                            struct agreement *agreement)
{
    bool is_compared = real->untested == NULL, agrees = true;
    json_open(json, "prediction", '{');
    json_unsigned(json, "runs", simulated->experiment->results->len);
    for (size_t i = 0; i < MATRIX_SCORES; i++) {
        enum matrix_measure id = matrix_scores[i];
        json_open(json, matrix_rows[id].key, '{');
        estimate_json(json, "estimate", &simulated->card.scores[matrix_score_row(&simulated->card, id)].value);
        if (is_compared)
            agrees &= measure_compare(json, real, simulated, id);
        json_close(json, '}');
    }
    struct interval wait = cell_interval(simulated, NULL, MATRIX_WAIT, NULL);
    json_open(json, matrix_rows[MATRIX_WAIT].key, '{');
    estimate_json(json, "estimate", &wait);
    json_close(json, '}');
    if (is_compared)
        json_bool(json, "agrees", agrees);
    json_close(json, '}');
    agreement->compared += is_compared;
    agreement->agreeing += is_compared && agrees;
}

void cell_prediction_json(struct json *json, const struct sweep *sweep, const struct cell *cell,
                          struct agreement *agreement)
{
    if (sweep->predictions == NULL || cell->experiment == NULL || !scenario_is_real(cell->experiment->scenario))
        return;
    const struct experiment *prediction = sweep->predictions->pdata[cell->point];
    if (prediction->results->len == 0)
        return;
    struct cell simulated = {0};
    cell_fill(&simulated, prediction);
    prediction_json(json, cell, &simulated, agreement);
    cell_clear(&simulated);
}

void agreement_json(struct json *json, const struct sweep *sweep, struct agreement agreement)
{
    if (sweep->predictions == NULL)
        return;
    json_open(json, "agreement", '{');
    json_unsigned(json, "compared", agreement.compared);
    json_unsigned(json, "agreeing", agreement.agreeing);
    json_number(json, "share", agreement.compared > 0 ? (double)agreement.agreeing / agreement.compared : NAN);
    json_close(json, '}');
}
