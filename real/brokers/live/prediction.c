/* Simulates the scenario that `crashq live` has measured on a real broker, and compares this prediction with the
 * measurement.
 *
 * A measurement is the text of measured.json: the broker, the machine, and a few measures of each queue in each run.
 * So a fresh and a stored measurement take the same way to their comparison. */

#include <math.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "real/brokers/live/live.h"
#include "sim/scenario/profiles/profile.h"

#define SEEDS 200
#define CALM_SEEDS 5
#define BUSY_SHARE 0.9
#define BUSY_LATE_NS (100 * NS_PER_MS)

/* One for each run. The caller frees them. */
static double *queue_values(const struct experiment *experiment, uint32_t queue, const struct compared_measure *measure)
{
    g_autofree char *subject = measures_subject("queues", experiment->scenario->queues[queue].name);
    g_autofree char *path = g_strconcat(subject, ".", measure->source != NULL ? measure->source : measure->path, NULL);
    double *values = g_new(double, experiment->results->len + 1);
    for (guint run = 0; run < experiment->results->len; run++)
        values[run] = result_value(experiment->results->pdata[run], path);
    return values;
}

/* ---- measured.json ---- */

static void machines_json(struct json *json, const GArray *machines)
{
    double boot_min_ns = NAN, boot_max_ns = NAN, latency_ns = 0, fsync_ns = 0, late_ns = 0, share = 0;
    guint busy = 0;
    for (guint run = 0; run < machines->len; run++) {
        const struct live_machine *machine = &g_array_index(machines, struct live_machine, run);
        if (machine->boot_max_ns > 0) {
            boot_min_ns = fmin(boot_min_ns, (double)machine->boot_min_ns);
            boot_max_ns = fmax(boot_max_ns, (double)machine->boot_max_ns);
        }
        latency_ns += (double)machine->latency_ns / machines->len;
        fsync_ns += (double)machine->fsync_ns / machines->len;
        late_ns = fmax(late_ns, (double)machine->late_max_ns);
        share = fmax(share, machine->busy_share);
        busy += machine->busy_share > BUSY_SHARE || machine->late_max_ns > BUSY_LATE_NS;
    }
    json_open(json, "machine", '{');
    json_unsigned(json, "cores", g_get_num_processors());
    json_number(json, "boot_min", boot_min_ns / 1e9);
    json_number(json, "boot_max", boot_max_ns / 1e9);
    json_number(json, "latency", latency_ns / 1e9);
    json_number(json, "fsync", fsync_ns / 1e9);
    json_number(json, "late_max", late_ns / 1e9);
    json_number(json, "busy_share", share);
    json_unsigned(json, "busy_runs", busy);
    json_close(json, '}');
}

/* Without confirms no message counts as lost, so only the missing ones show a loss. */
static bool is_compared(const struct scenario *scenario, uint32_t queue, size_t measure)
{
    bool compared = measure < COMPARED_MISSING;
    for (uint32_t i = 0; measure == COMPARED_MISSING && i < scenario->producer_count; i++)
        compared |= !scenario->producers[i].confirms && scenario_producer_enters(&scenario->producers[i], queue);
    for (uint32_t i = 0; measure > COMPARED_MISSING && i < scenario->queue_count; i++)
        compared |= rules_are_observed(&scenario->queues[i].rules);
    return compared;
}

char *measurement_text(const struct live_plan *plan, const struct experiment *experiment, const GArray *machines)
{
    struct json json = json_stored(experiment->scenario->name);
    json_string(&json, "broker", plan->broker->title);
    json_string(&json, "version", plan->installation.version);
    json_unsigned(&json, "runs", experiment->results->len);
    machines_json(&json, machines);
    json_open(&json, "queues", '[');
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count; queue++) {
        json_open(&json, NULL, '{');
        json_string(&json, "name", experiment->scenario->queues[queue].name);
        for (size_t i = 0; i < COMPARED_MEASURES; i++) {
            if (!is_compared(experiment->scenario, queue, i))
                continue;
            g_autofree double *values = queue_values(experiment, queue, &compared_measures[i]);
            json_open(&json, compared_measures[i].key, '[');
            json.one_line = TRUE;
            for (guint run = 0; run < experiment->results->len; run++)
                json_number(&json, NULL, round(values[run] * 1e6) / 1e6);
            json_close(&json, ']');
            json.one_line = FALSE;
        }
        json_close(&json, '}');
    }
    json_close(&json, ']');
    return json_finish(&json);
}

static double machine_value(const struct prediction *prediction, const char *key)
{
    return field_number(field(prediction->measured, "machine"), key);
}

static bool machine_has_time(const struct prediction *prediction, const char *key)
{
    return machine_value(prediction, key) >= 0 && machine_value(prediction, key) <= MACHINE_MAX_S;
}

static bool machine_has_boots(const struct prediction *prediction)
{
    return machine_has_time(prediction, "boot_min") && machine_has_time(prediction, "boot_max") &&
           machine_value(prediction, "boot_min") <= machine_value(prediction, "boot_max");
}

static void queue_read(struct prediction *prediction, uint32_t queue, guint runs)
{
    struct json_object *entry = field_item(prediction->measured, "queues", queue);
    g_autofree double *values = g_new(double, runs);
    for (size_t i = 0; i < COMPARED_MEASURES; i++) {
        for (guint run = 0; run < runs; run++)
            values[run] = field_number(field_item(entry, compared_measures[i].key, run), "");
        struct prediction_row row = {queue, &compared_measures[i], spread_of(values, runs, 0), spread_of(NULL, 0, 0),
                                     spread_of(NULL, 0, 0)};
        if (!isnan(row.measured.median))
            g_array_append_val(prediction->rows, row);
    }
}

char *prediction_read(struct prediction *prediction, const struct scenario *scenario, const char *measurement)
{
    char *problem = NULL;
    struct json_object *measured = stored_json_parse(measurement, &problem);
    *prediction = (struct prediction){.scenario = scenario,
                                      .measured = measured,
                                      .asked = SEEDS,
                                      .rows = g_array_new(FALSE, FALSE, sizeof(struct prediction_row))};
    if (measured == NULL || (problem = stored_json_too_new(measured)) != NULL)
        return problem;
    double runs = field_number(measured, "runs");
    const char *name = field_text_or_null(measured, "scenario");
    if (!(runs >= 1 && runs <= (double)strlen(measurement)) || name == NULL || field_is(measured, "broker", "") ||
        field_is(measured, "version", "") || !machine_has_time(prediction, "latency") ||
        !machine_has_time(prediction, "fsync"))
        return g_strdup("it is not a measurement. Give the " MEASURED_FILE " of a result of 'crashq live'");
    if (!g_str_equal(name, scenario->name))
        return g_strdup_printf("it measures '%s', not '%s'. Give that scenario, and its variant with --only", name,
                               scenario->name);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        if (!field_is(field_item(measured, "queues", queue), "name", scenario->queues[queue].name))
            return g_strdup_printf("its queue number %u is not '%s'. Measure the changed scenario again", queue + 1,
                                   scenario->queues[queue].name);
        queue_read(prediction, queue, (guint)runs);
    }
    return NULL;
}

void prediction_clear(struct prediction *prediction)
{
    g_clear_pointer(&prediction->measured, stored_json_free);
    g_clear_pointer(&prediction->rows, g_array_unref);
}

/* ---- the prediction ---- */

static int64_t machine_ns(const struct prediction *prediction, const char *key)
{
    return MAX((int64_t)(machine_value(prediction, key) * 1e9), 1);
}

static struct prediction_row *row_at(const struct prediction *prediction, guint index)
{
    return &g_array_index(prediction->rows, struct prediction_row, index);
}

static void access_use_librabbitmq(struct scenario_access *access)
{
    access->timers = TIMERS_IDLE;
    access->has_detector = false;
    access->tcp_timeout_ns = 0;
    access->jitter_ppm = 0;
}

/* A real fault comes as late as a timer of the machine. A punctual one could always meet the same phase of a periodic
 * producer, such as the moment before a publish, when no consumer has a message to repeat. */
static void faults_delay(struct scenario *scenario, int64_t late_ns)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        struct variate *time = &scenario->faults[i].at;
        if (time->kind == VARIATE_CONSTANT && !scenario->faults[i].recurring)
            *time = (struct variate){.kind = VARIATE_UNIFORM, .a = time->a, .b = ns_later(time->a, late_ns)};
    }
}

/* The real clients behave so, whichever library the scenario names. */
static void clients_use_librabbitmq(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        access_use_librabbitmq(&scenario->producers[i].access);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        access_use_librabbitmq(&scenario->consumers[i].access);
        scenario->consumers[i].after_cancel = AFTER_CANCEL_RECONNECT;
    }
}

static void calm_simulate(struct prediction *prediction, struct scenario calm, const struct request *request)
{
    calm.fault_count = 0;
    struct experiment *experiment =
        cli_interrupted() ? NULL : experiment_run(&calm, 1, CALM_SEEDS, request->jobs, TRUE);
    if (experiment == NULL)
        return;
    for (guint i = 0; i < prediction->rows->len; i++) {
        struct prediction_row *row = row_at(prediction, i);
        g_autofree double *values = queue_values(experiment, row->queue, row->measure);
        row->calm = spread_of(values, experiment->results->len, 0);
    }
    experiment_free(experiment);
}

void prediction_simulate(struct prediction *prediction, const struct request *request)
{
    struct scenario here = *prediction->scenario;
    g_autofree void *producers = g_memdup2(here.producers, here.producer_count * sizeof *here.producers);
    g_autofree void *consumers = g_memdup2(here.consumers, here.consumer_count * sizeof *here.consumers);
    g_autofree void *faults = g_memdup2(here.faults, here.fault_count * sizeof *here.faults);
    here.faults = faults;
    for (uint32_t i = 0; i < here.fault_count; i++)
        here.faults[i].keeps_written = true;
    if (machine_has_time(prediction, "late_max"))
        faults_delay(&here, machine_ns(prediction, "late_max"));
    here.started_together = true;
    here.producers = producers;
    here.consumers = consumers;
    if (g_str_equal(field_text(prediction->measured, "broker"), live_rabbitmq.title))
        clients_use_librabbitmq(&here);
    here.latency = variate_constant(machine_ns(prediction, "latency"));
    here.disk_fsync = variate_constant(machine_ns(prediction, "fsync"));
    if (machine_has_boots(prediction))
        here.boot_time = (struct variate){
            .kind = VARIATE_UNIFORM, .a = machine_ns(prediction, "boot_min"), .b = machine_ns(prediction, "boot_max")};
    struct experiment *experiment =
        cli_interrupted() ? NULL : experiment_run(&here, 1, prediction->asked, request->jobs, request->output.quiet);
    if (experiment == NULL)
        return;
    prediction->seeds = experiment->results->len;
    for (guint i = 0; i < prediction->seeds; i++)
        prediction->stopped += ((const struct run_result *)experiment->results->pdata[i])->failure != NULL;
    for (guint i = 0; i < prediction->rows->len; i++) {
        struct prediction_row *row = row_at(prediction, i);
        g_autofree double *values = queue_values(experiment, row->queue, row->measure);
        row->predicted = spread_of(values, prediction->seeds, PREDICTION_TAIL);
    }
    experiment_free(experiment);
    if (here.fault_count > 0)
        calm_simulate(prediction, here, request);
}

static const char *row_verdict(const struct prediction_row *row)
{
    return isnan(row->predicted.median)                                                 ? "not predicted"
           : agreement_holds(row->measure->unit, &row->predicted, row->measured.median) ? "agrees"
                                                                                        : "differs";
}

static const char *profile_name(const struct prediction *prediction)
{
    return prediction->scenario->profile != NULL ? prediction->scenario->profile->name : PROFILE_NONE;
}

/* ---- JSON ---- */

static void spread_json(struct json *json, const char *key, const struct spread *spread)
{
    json_open(json, key, '{');
    json_number(json, "median", spread->median);
    json_number(json, "low", spread->low);
    json_number(json, "high", spread->high);
    json_close(json, '}');
}

static void comparison_json(const struct prediction *prediction, struct json *json)
{
    static const char *const machine[] = {"cores", "boot_min", "boot_max",   "latency",
                                          "fsync", "late_max", "busy_share", "busy_runs"};
    json_string(json, "broker", field_text(prediction->measured, "broker"));
    json_string(json, "version", field_text(prediction->measured, "version"));
    json_number(json, "runs", field_number(prediction->measured, "runs"));
    json_string(json, "profile", profile_name(prediction));
    json_unsigned(json, "seeds", prediction->seeds);
    json_unsigned(json, "seeds_stopped", prediction->stopped);
    json_bool(json, "replayable", FALSE);
    json_open(json, "machine", '{');
    for (size_t i = 0; i < G_N_ELEMENTS(machine); i++)
        json_number(json, machine[i], machine_value(prediction, machine[i]));
    json_close(json, '}');
    json_open(json, "comparison", '[');
    for (guint i = 0; i < prediction->rows->len; i++) {
        const struct prediction_row *row = row_at(prediction, i);
        json_open(json, NULL, '{');
        json_string(json, "queue", prediction->scenario->queues[row->queue].name);
        json_string(json, "measure", row->measure->path);
        spread_json(json, "predicted", &row->predicted);
        spread_json(json, "measured", &row->measured);
        json_string(json, "verdict", row_verdict(row));
        json_number(json, "factor", agreement_factor(row->measure->unit, &row->predicted, row->measured.median));
        json_close(json, '}');
    }
    json_close(json, ']');
    cases_json(json, prediction);
}

char *prediction_json(const struct prediction *prediction, const GPtrArray *notes)
{
    struct json json = json_result(RESULT_PREDICTION, prediction->scenario->name);
    json_open(&json, "live", '{');
    json_string(&json, "variant", prediction->scenario->variant);
    comparison_json(prediction, &json);
    json_texts(&json, "notes", notes);
    json_close(&json, '}');
    return json_finish(&json);
}
