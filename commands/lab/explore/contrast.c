/* Finds the two variants of a scenario that differ most, which the page of `crashq explore` then shows side by side. It
 * simulates each variant once, with the scenario's seed. Lost messages decide first, and then all other harm. */
#include "commands/lab/explore/internal.h"

#include <math.h>

#include "analysis/text/score_rows.h"
#include "commands/study/trace/trace.h"
#include "models/base/units.h"

/* Counts are shares of the messages, and times are shares of the duration, so they can be added. */
static const enum score_id other_harms[] = {SCORE_DROPPED,     SCORE_DUPLICATED,     SCORE_FAILED,
                                            SCORE_UNFINISHED,  SCORE_PUBLISH_OUTAGE, SCORE_DELIVERY_OUTAGE,
                                            SCORE_CONFIRM_P99, SCORE_END_TO_END_P99};

struct harm {
    double lost, others[G_N_ELEMENTS(other_harms)];
};

static struct harm harm_measure(const struct scenario *variant)
{
    struct trace_source source = {.shape = shape_new(variant, SHAPE_RUN), .seed = variant->seed};
    struct repetition run = {.recorder = recorder_new(variant, source.shape->node_count, source.shape->client_count)};
    g_free(repetition_run(&run, &source));
    if (run.status != SIMULATOR_DONE) {
        run.totals.simulated_ns = run.now_ns;
        recorder_sink(run.recorder,
                      &(struct history_event){.time_ns = run.now_ns, .kind = HISTORY_PHASE, .value = PHASE_END});
    }
    struct measures *measures = recorder_measures(run.recorder, &run.totals);
    double messages = fmax(1, measures_get(measures, score_rows[SCORE_MESSAGES].path).value);
    struct harm harm = {.lost = fmax(0, measures_get(measures, score_rows[SCORE_LOST].path).value)};
    for (size_t i = 0; i < G_N_ELEMENTS(other_harms); i++) {
        const struct score_row *row = &score_rows[other_harms[i]];
        harm.others[i] = measures_get(measures, row->path).value /
                         (row->unit == MEASURE_COUNT ? messages : in_seconds(variant->duration_ns));
    }
    measures_free(measures);
    recorder_free(run.recorder);
    shape_free(source.shape);
    return harm;
}

/* A measure that one of them lacks makes no difference. */
static double others_distance(const struct harm *one, const struct harm *other)
{
    double sum = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(other_harms); i++)
        sum += fmax(0, fabs(one->others[i] - other->others[i]));
    return sum;
}

void task_contrast(struct page_work *work)
{
    const struct scenario *const *variants = (const struct scenario *const *)work->scenarios->pdata + 1;
    guint count = work->scenarios->len - 1, best[SIDES_MAX] = {0, 1};
    g_autofree struct harm *harms = g_new(struct harm, count);
    for (guint i = 0; i < count; i++) {
        g_autofree char *excess = scenario_excess(variants[i]);
        if (excess != NULL) {
            failure_send("The page cannot run %s: %s.", side_name(variants[i]), excess);
            return;
        }
        harms[i] = harm_measure(variants[i]);
    }
    double most_lost = 0, most_others = 0;
    for (guint one = 0; one < count; one++)
        for (guint other = one + 1; other < count; other++) {
            double lost = fabs(harms[one].lost - harms[other].lost),
                   others = others_distance(&harms[one], &harms[other]);
            if (lost < most_lost || (lost == most_lost && others <= most_others))
                continue;
            most_lost = lost;
            most_others = others;
            best[0] = one;
            best[1] = other;
        }
    struct json json = line_begin("contrast");
    json_open(&json, "sides", '[');
    for (guint side = 0; side < MIN(count, SIDES_MAX); side++)
        json_string(&json, NULL, side_name(variants[best[side]]));
    json_close(&json, ']');
    line_send(&json);
}
