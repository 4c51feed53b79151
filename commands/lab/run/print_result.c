/* Prints the result of `crashq run` or `crashq compare` as a terminal report or as JSON, and stores its files.
 * A study is a comparison of configurations or a parameter sweep. */
#include "commands/lab/run/internal.h"

#include "analysis/report/report.h"
#include "commands/lab/report/report.h"
#include "commands/study/trace/trace.h"
#include "models/base/units.h"

/* The command that repeats the first failing run, or else all runs. */
static char *run_repeat_line(const struct experiment *experiment, const struct request *request, const char *file)
{
    struct request again = *request;
    const struct run_result *chosen = experiment_telling_run(experiment);
    bool fails = properties_any(run_violated(experiment, chosen)) || run_failed_expectation(experiment, chosen) != NULL;
    for (guint i = 0; i < experiment->results->len && !fails; i++) {
        chosen = experiment->results->pdata[i];
        fails = chosen->failure != NULL;
    }
    if (fails) {
        again.seeds.runs = 1;
        again.seeds.precision = 0;
    } else {
        chosen = experiment->results->pdata[0];
    }
    return request_command_line("run", &again, file, chosen->seed);
}

/* The drain is left out of the simulated time, because hardly anything happens in most of it. */
static void speed_add(struct report *report, const struct experiment *experiment)
{
    double events = 0, messages = 0, load_s = 0, wall_s = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (result->wall_us == 0)
            continue;
        events += (double)result->totals.events;
        messages += result_value(result, "messages.attempted");
        load_s += (double)MIN(result->totals.simulated_ns, experiment->scenario->duration_ns) / (double)NS_PER_S;
        wall_s += (double)result->wall_us / 1e6;
    }
    report_labelled(report, BLOCK_CODE, "speed",
                    "%.2f million events/s per core, %.1f events per message, load phase %.0f times real time; "
                    "%.2f s in all",
                    events / wall_s / 1e6, messages > 0 ? events / messages : 0, load_s / wall_s,
                    (double)experiment->wall_us / 1e6)
        ->detail = true;
}

bool run_verdict_print(const struct experiment *experiment, const struct request *request)
{
    if (request->output.json || !report_has_terminal() || scenario_is_real(experiment->scenario))
        return false;
    g_autofree char *json = report_json(experiment, experiment_telling_run(experiment), FALSE);
    report_print_verdict(report_of_json(
        json, (struct page_wishes){.verbose = request->output.verbose, .scenario = experiment->scenario}));
    return true;
}

void run_result_print(const struct experiment *experiment, const struct request *request, const char *file,
                      const char *directory, bool verdict_shown)
{
    g_autofree char *json = report_json(experiment, experiment_telling_run(experiment), request->output.json);
    if (request->output.json) {
        cli_print(json);
        return;
    }
    g_autofree char *repeat = run_repeat_line(experiment, request, file);
    /* Each trace takes a rerun, and only --verbose prints it. */
    const struct replayer *tracer = request->output.verbose ? &failure_replayer : NULL;
    struct report *report = report_of_json(json, (struct page_wishes){.verbose = request->output.verbose,
                                                                      .replayer = tracer,
                                                                      .scenario = experiment->scenario,
                                                                      .repeat = repeat,
                                                                      .directory = directory});
    if (!scenario_is_real(experiment->scenario))
        speed_add(report, experiment);
    report->continues = report->verdict_shown = verdict_shown;
    report_print(report);
}

void study_result_print(const char *json, const char *command, const struct request *request, const char *file,
                        guint64 seed, const char *directory)
{
    if (request->output.json) {
        cli_print(json);
        return;
    }
    if (request->output.measure != NULL) /* see files_store() */
        return;
    g_autofree char *repeat = request_command_line(command, request, file, seed);
    g_autofree char *stored = g_build_filename(directory, "scenario.yaml", NULL);
    const struct input_options *input = &request->input;
    bool generated = input->replication != NULL || input->faults != NULL || input->joined; /* only that file has them */
    const struct request plain = {.input.sets = (const char *[]){NULL}};
    g_autofree char *one = generated ? request_point_line(&plain, stored) : request_point_line(request, file);
    struct page_wishes wishes = {
        .verbose = request->output.verbose, .repeat = repeat, .repeat_one = one, .directory = directory};
    report_print(report_of_json(json, wishes));
}

/* The measures outside the scorecard are only in runs.csv, so this table comes from the stored result. */
static int measures_print(const struct request *request, const char *directory)
{
    int status;
    struct report *report = report_read(directory, (struct page_wishes){.verbose = request->output.verbose}, &status);
    if (report != NULL && (status = report_keep_measures(report, directory, request->output.measure)) == EXIT_HELD)
        report_print(g_steal_pointer(&report));
    g_clear_pointer(&report, report_free);
    return status;
}

int files_store(const struct request *request, const char *directory, const struct result_file *files, size_t count,
                const GPtrArray *recordings)
{
    if (!result_write(&request->output, directory, files, count, recordings))
        return EXIT_IO;
    if (request->output.json)
        return EXIT_HELD;
    int status = request->output.measure != NULL ? measures_print(request, directory) : EXIT_HELD;
    cli_print_line("written  %s", directory);
    return status;
}
