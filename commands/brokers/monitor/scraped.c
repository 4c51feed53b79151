#include "commands/brokers/monitor/scraped.h"

#include "analysis/result/door.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"

enum { SCRAPES_USUAL_MAX = 3600 };

struct listener {
    struct meter *meter;
    GArray *faults;
};

static void listener_recorded(void *context, const struct history_event *event)
{
    struct listener *listener = context;
    meter_recorded(listener->meter, event);
    if (event->kind != HISTORY_FAULT_BEGINS)
        return;
    const char *name = meter_shape(listener->meter)->scenario->faults[event->fault].name;
    g_array_append_vals(listener->faults, &(struct scraped_fault){g_strdup(name), event->time_ns}, 1);
}

static void fault_clear(void *fault)
{
    g_free(((struct scraped_fault *)fault)->name);
}

static int run_scrape(struct series *series, struct simulator *sim, struct meter *meter, const struct repro *repro)
{
    enum simulator_status status = SIMULATOR_RUNNING;
    int64_t time_ns = 0;
    meter_use_clock(meter, &time_ns, 0);
    for (; status == SIMULATOR_RUNNING; time_ns = ns_later(time_ns, series->every_ns)) {
        status = simulator_run(sim, time_ns, 0);
        if ((status == SIMULATOR_RUNNING || (status == SIMULATOR_DONE && simulator_now(sim) == time_ns)) &&
            !series_scrape(series, meter)) {
            cli_say(stderr, "crashq: the series have more than %u values. Choose a longer time with --every\n",
                    SERIES_VALUES_MAX);
            return EXIT_USAGE;
        }
    }
    if (status != SIMULATOR_DONE) {
        cli_say(stderr, "crashq: the run ends early: %s\n",
                status == SIMULATOR_FULL ? simulator_failure(sim) : simulator_check(sim)->fact);
        return status == SIMULATOR_FULL ? EXIT_VACUOUS : EXIT_INTERNAL;
    }
    char fingerprint[33];
    digest_text(simulator_totals(sim)->fingerprint, fingerprint);
    if (repro->fingerprint != NULL && !g_str_equal(fingerprint, repro->fingerprint))
        cli_say(stderr, "crashq: note: the series are those of a new run with the same scenario and seed. Its events "
                        "differ from the stored run; see 'crashq replay'\n");
    return EXIT_HELD;
}

static int repro_scrape(struct scraped *scraped, const struct repro *repro, int64_t usual_ns)
{
    if (repro->scheduler == REPRO_LISTED) {
        cli_say(stderr, "crashq: a counterexample has no clock, and so no metrics. Use the result of a run\n");
        return EXIT_USAGE;
    }
    struct scenario *scenario = repro_scenario(repro);
    if (scenario == NULL)
        return EXIT_USAGE;
    if (scraped->series.every_ns == 0)
        scraped->series.every_ns =
            usual_ns * (1 + (scenario->duration_ns + scenario->drain_ns) / usual_ns / SCRAPES_USUAL_MAX);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct listener listener = {meter_new(shape), scraped->faults};
    struct simulator_options options = {.seed = repro->seed,
                                        .sink = listener_recorded,
                                        .sink_context = &listener,
                                        .applied = meter_applied,
                                        .applied_context = listener.meter};
    struct simulator *sim = simulator_new(shape, &options);
    int status = run_scrape(&scraped->series, sim, listener.meter, repro);
    simulator_free(sim);
    meter_free(listener.meter);
    shape_free(shape);
    scenario_free(scenario);
    return status;
}

int scraped_begin(struct scraped *scraped, const char *result, int64_t every_ns, int64_t usual_ns,
                  const char *const *labels)
{
    int status = EXIT_USAGE;
    scraped->series = series_begin(every_ns, labels);
    scraped->faults = g_array_new(FALSE, FALSE, sizeof(struct scraped_fault));
    g_array_set_clear_func(scraped->faults, fault_clear);
    if (every_ns % NS_PER_MS != 0) {
        cli_say(stderr, "crashq: --every takes whole milliseconds, such as 500ms or 15s\n");
        return status;
    }
    if (live_result_is(result)) {
        cli_say(stderr, "crashq: a result of 'crashq live' has no metrics. Use the result of a simulated run\n");
        return status;
    }
    struct repro *repro = repro_load(result, &status);
    if (repro == NULL)
        return status;
    status = repro_scrape(scraped, repro, usual_ns);
    repro_free(repro);
    return status;
}

void scraped_end(struct scraped *scraped)
{
    series_end(&scraped->series);
    g_array_unref(scraped->faults);
}
