/* crashq live: runs a scenario on a real broker, and prints the prediction beside the measurement. */
#include "analysis/measures/timeline.h"
#include "analysis/report/door.h"
#include "analysis/result/door.h"
#include "commands/cli/door.h"
#include "commands/folder/door.h"
#include "commands/live/door.h"
#include "sim/scenario/load.h"
#include "sim/scenario/text_file.h"

#define SEEDS_MAX 100000

struct live_options {
    struct request request;
    const char *broker, *broker_dir, *against;
    guint64 seeds;
};

/* ---- before anything starts ---- */

static const struct live_broker *broker_named(const char *name)
{
    g_autoptr(GString) names = g_string_new(NULL);
    for (size_t i = 0; live_brokers[i] != NULL; i++) {
        if (g_strcmp0(live_brokers[i]->name, name) == 0)
            return live_brokers[i];
        g_string_append_printf(names, "%s--broker %s", i > 0 ? " or " : "", live_brokers[i]->name);
    }
    cli_say(stderr, "crashq: live needs %s\n", names->str);
    return NULL;
}

static bool plan_is_possible(const struct live_plan *plan, const char *file)
{
    g_autoptr(GPtrArray) obstacles = live_obstacles(plan);
    for (guint i = 0; i < obstacles->len; i++)
        cli_say(stderr, "%s: %s\n", file, (const char *)obstacles->pdata[i]);
    return obstacles->len == 0;
}

static int plan_complete(struct live_plan *plan, const struct live_options *options)
{
    const struct request *request = &options->request;
    const char *directory = options->broker_dir;
    plan->seed = request_seed(request, plan->shape->scenario);
    plan->broker = broker_named(options->broker);
    plan->delays = plan->resets = true; /* first the obstacles that every machine has */
    if (plan->broker == NULL || !plan_is_possible(plan, request->input.files->pdata[0]) ||
        !result_directory_available(request))
        return EXIT_USAGE;
    if (!plan->broker->find(directory, &plan->installation)) {
        cli_say(stderr, "crashq: found no %s %s %s. %s\n", plan->broker->title, directory != NULL ? "below" : "on",
                directory != NULL ? directory : "PATH", plan->broker->remedy);
        return EXIT_IO;
    }
    if (!plan_is_possible(plan, request->input.files->pdata[0])) /* those of this version */
        return EXIT_USAGE;
    g_autofree char *problem = live_probe(plan);
    if (problem != NULL) {
        cli_say(stderr, "crashq: %s\n", problem);
        return EXIT_IO;
    }
    return EXIT_HELD;
}

/* ---- the result ---- */

static int runs_report(struct live_runs *runs, const struct request *request, const char *directory)
{
    const struct experiment *experiment = runs->experiment;
    GString *timeline = g_string_new(TIMELINE_CSV_HEAD), *faults = g_string_new(FAULTS_CSV_HEAD);
    char *measurement = measurement_text(&runs->plan, experiment, runs->machines);
    struct prediction prediction;
    g_autofree char *problem = prediction_read(&prediction, experiment->scenario, measurement), *vacuous = NULL;
    g_assert(problem == NULL);
    prediction_simulate(&prediction, request);
    char *json = live_json(runs, &prediction);
    if (request->output.json)
        cli_print(json);
    else
        chapter_print(
            chapter_of_json(json, (struct page_wishes){.verbose = request->output.verbose, .directory = directory}));
    prediction_clear(&prediction);
    result_timeline_csv(timeline, experiment, experiment_telling_run(experiment));
    result_faults_csv(faults, experiment, experiment_telling_run(experiment));
    live_runs_add_file(runs, g_strdup("result.json"), json);
    live_runs_add_file(runs, g_strdup(MEASURED_FILE), measurement);
    live_runs_add_file(runs, g_strdup("timeline.csv"), g_string_free(timeline, FALSE));
    live_runs_add_file(runs, g_strdup("faults.csv"), g_string_free(faults, FALSE));
    return experiment_status(experiment, &vacuous);
}

static bool runs_write(struct live_runs *runs, const struct request *request, const char *directory)
{
    const struct scenario *scenario = runs->experiment->scenario;
    g_autoptr(GPtrArray) recordings = recordings_new(), experiments = g_ptr_array_new();
    struct result_file table = {.name = g_strdup("runs.csv"),
                                .content = experiments,
                                .write = runs->experiment->results->len > 1 ? result_runs_csv : NULL};
    g_ptr_array_add(experiments, runs->experiment);
    g_array_append_val(runs->files, table);
    recordings_take(recordings, scenario, scenario->source);
    live_runs_add_file(runs, g_strdup("scenario.yaml"), scenario_source(scenario, runs->plan.seed));
    return result_write(&request->output, directory, &g_array_index(runs->files, struct result_file, 0),
                        runs->files->len, recordings);
}

/* A measurement cannot be repeated, so a new one gets a new directory. */
static char *directory_unused(const struct live_plan *plan, const struct request *request)
{
    for (guint number = 1;; number++) {
        g_autofree char *suffix = g_strdup_printf("live-%s-%u", plan->broker->name, number);
        g_autofree char *directory = result_directory(request, plan->shape->scenario->name, suffix);
        if (request->output.out != NULL || !g_file_test(directory, G_FILE_TEST_EXISTS))
            return g_steal_pointer(&directory);
    }
}

static int live_measure(struct live_runs *runs, const struct request *request)
{
    const struct live_plan *plan = &runs->plan;
    int status = EXIT_HELD;
    g_autofree char *directory = directory_unused(plan, request);
    if (!result_directory_usable(directory))
        return EXIT_IO;
    runs->notes = live_notes(plan);
    for (guint i = 0; i < runs->notes->len; i++)
        cli_say(stderr, "crashq: note: %s\n", (const char *)runs->notes->pdata[i]);
    if (!request->output.quiet)
        cli_say(stderr, "crashq: starting a private cluster of %s %s (%s)\n", plan->broker->title,
                plan->installation.version, plan->installation.server);
    bool complete = live_runs_perform(runs, request), measured = runs->experiment->results->len > 0;
    if (!measured && cli_interrupted())
        return EXIT_INTERRUPTED;
    if (measured)
        status = runs_report(runs, request, directory);
    if (!runs_write(runs, request, directory))
        return EXIT_IO;
    if (!complete)
        cli_say(stderr, "crashq: the logs of the nodes are in %s\n", directory);
    if (measured && !request->output.json)
        cli_print_line("written  %s", directory);
    return complete ? status : EXIT_IO;
}

static int live_start(const struct scenario *scenario, const struct live_options *options)
{
    const struct request *request = &options->request;
    struct live_runs runs;
    struct scenario *profiled = NULL;
    live_runs_init(&runs, scenario);
    int status = plan_complete(&runs.plan, options);
    if (status == EXIT_HELD &&
        !live_profile_choose(scenario, runs.plan.broker->title, runs.plan.installation.version, &profiled))
        status = EXIT_USAGE;
    if (profiled != NULL)
        live_runs_use(&runs, profiled);
    if (status == EXIT_HELD)
        status =
            plan_is_possible(&runs.plan, request->input.files->pdata[0]) ? live_measure(&runs, request) : EXIT_USAGE;
    live_runs_clear(&runs);
    scenario_free(profiled);
    return status;
}

static int live_compare(const struct scenario *scenario, const struct live_options *options)
{
    const struct request *request = &options->request;
    int status = EXIT_HELD;
    bool of_result = g_file_test(options->against, G_FILE_TEST_IS_DIR);
    g_autofree char *file = g_build_filename(options->against, of_result ? MEASURED_FILE : NULL, NULL);
    g_autofree char *measurement = stored_read(file, &status);
    if (measurement == NULL)
        return status;
    struct prediction prediction;
    g_autofree char *problem = prediction_read(&prediction, scenario, measurement);
    struct scenario *profiled = NULL;
    status = EXIT_USAGE;
    if (problem != NULL) {
        g_autofree char *shown = text_escaped(problem, "");
        cli_say(stderr, "crashq: %s: %s\n", file, shown);
    } else if (live_profile_choose(scenario, field_text(prediction.measured, "broker"),
                                   field_text(prediction.measured, "version"), &profiled)) {
        status = EXIT_HELD;
        prediction.scenario = profiled != NULL ? profiled : scenario;
        prediction.asked = options->seeds > 0 ? (guint)options->seeds : prediction.asked;
        prediction_simulate(&prediction, request);
        g_autofree char *json = prediction_json(&prediction, NULL);
        if (request->output.json)
            cli_print(json);
        else
            chapter_print(chapter_of_prediction(json));
    }
    prediction_clear(&prediction);
    scenario_free(profiled);
    return status;
}

static bool live_words_good(const struct live_options *options)
{
    const struct request *request = &options->request;
    if (request->input.files->len != 1)
        fprintf(
            stderr,
            "crashq: live takes one scenario. Try: crashq example leader-killed | crashq live - --broker rabbitmq\n");
    else if (options->against != NULL &&
             (options->broker != NULL || options->broker_dir != NULL || request->output.out != NULL ||
              request->seeds.runs_given || request->seeds.seed_given))
        cli_say(stderr, "crashq: --against starts no broker and writes no result; remove --broker, --broker-dir, "
                        "--runs, --seed and --out\n");
    else if (options->against == NULL && options->seeds > 0)
        cli_say(stderr, "crashq: --seeds needs --against. For the number of real runs, use --runs\n");
    else
        return true;
    return false;
}

static int live_main(const void *parsed)
{
    const struct live_options *options = parsed;
    const struct request *request = &options->request;
    int status = EXIT_USAGE;
    struct scenario *scenario =
        live_words_good(options) ? cli_load(request->input.files->pdata[0], &request->input, &status) : NULL;
    if (scenario != NULL && options->against != NULL) {
        status = live_compare(scenario, options);
    } else if (scenario != NULL) {
        status = live_start(scenario, options);
    }
    if (scenario != NULL)
        scenario_free(scenario);
    return cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static const char about[] =
    "Starts a private cluster of RabbitMQ or NATS, declares the scenario's queues, runs its clients and faults in\n"
    "real time, and stops everything. It needs no root, and touches no other broker and no network of the host. Then\n"
    "it simulates 200 seeds, and prints for each queue whether prediction and measurement agree.\n"
    "\n"
    "  crashq example leader-killed | crashq live - --broker rabbitmq\n"
    "\n"
    "The results are written to out/NAME-live-BROKER-NUMBER, with the logs of the nodes. 'crashq plot' and 'trace'\n"
    "read them. The exit status judges the measurement by 'expect:' and the properties, not by the prediction.";

static bool option_seeds(const char *name, const char *text, void *member)
{
    return option_number(name, text, SEEDS_MAX, member);
}

#define OPTIONS struct live_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE", request.input.files)},
    {"broker", "NAME", "rabbitmq or nats", STRING(broker)},
    {"broker-dir", "DIR", "the broker is installed below DIR (default: on PATH)", STRING(broker_dir)},
    {"against", "RESULT", "start no broker, and compare with an earlier result or its measured.json", STRING(against)},
    {"seeds", "N", "with --against: simulate N seeds (default: 200)", PARSED(option_seeds, guint64, seeds)},
    OPTIONS_SEEDS(request.seeds, "measure N times, each with a new cluster and the next seed"),
    OPTIONS_INPUT(request.input),
    {"jobs", "N", "use N cores for the prediction (default: all)", PARSED(option_jobs, guint, request.jobs)},
    OPTIONS_OUTPUT(request.output),
};

const struct command command_live = {
    .name = "live",
    .line = "run a scenario on a real broker, and print the prediction beside the measurement",
    .about = about,
    OPTION_TABLE(rows),
    .run = live_main,
};
