/* Implements `crashq live`, which runs a scenario on a real broker, and prints the simulator's prediction next to the
 * measured results. */
#include "analysis/measures/series/timeline.h"
#include "analysis/report/report.h"
#include "analysis/result/result.h"
#include "commands/cli/cli.h"
#include "commands/study/folder/folder.h"
#include "real/brokers/live/live.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/tree.h"

#define SEEDS_MAX 100000

struct live_options {
    struct request request;
    const char *broker, *broker_dir, *against;
    guint64 seeds;
    bool variants;
};

/* ---- before anything starts ---- */

static const struct live_broker *broker_named(const char *name)
{
    if (live_broker_named(name) != NULL)
        return live_broker_named(name);
    g_autoptr(GString) names = g_string_new(NULL);
    for (size_t i = 0; live_brokers[i] != NULL; i++)
        g_string_append_printf(names, "%s--broker %s", i > 0 ? " or " : "", live_brokers[i]->name);
    cli_say(stderr, "crashq: live needs %s\n", names->str);
    return NULL;
}

/* Otherwise the prediction and the result would be those of a run in virtual time. */
static void engine_forget(const struct scenario *scenario)
{
    g_clear_pointer(&((struct scenario *)scenario)->broker.name, g_free);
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
    const struct scenario_broker *written = &plan->shape->scenario->broker;
    const char *directory = options->broker_dir != NULL ? options->broker_dir : written->dir;
    plan->seed = request_seed(request, plan->shape->scenario);
    plan->broker = broker_named(options->broker != NULL ? options->broker : written->name);
    plan->delays = plan->resets = true; /* first the obstacles that every machine has */
    if (plan->broker == NULL || !plan_is_possible(plan, request->input.files->pdata[0]) ||
        !result_directory_available(request))
        return EXIT_USAGE;
    g_autofree char *passed = options->broker_dir != NULL ? scenario_broker_dir(".", options->broker_dir) : NULL;
    if (passed != NULL)
        real_path_remember(passed);
    int status = passed == NULL ? real_paths_admit(plan->shape->scenario, false) : EXIT_HELD;
    if (status == EXIT_HELD)
        status = real_config_admit(plan->shape->scenario, plan->broker->name, false);
    if (status != EXIT_HELD)
        return status;
    if (!live_installation_find(plan->broker, directory, &plan->installation))
        return EXIT_IO;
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

/* Predicts, and adds the files of the measurement. *ret_json, their result.json, belongs to them. */
static int runs_conclude(struct live_runs *runs, const struct request *request, const char **ret_json)
{
    const struct experiment *experiment = runs->experiment;
    GString *timeline = g_string_new(TIMELINE_CSV_HEAD), *faults = g_string_new(FAULTS_CSV_HEAD);
    char *measurement = measurement_text(&runs->plan, experiment, runs->machines);
    struct prediction prediction;
    g_autofree char *problem = prediction_read(&prediction, experiment->scenario, measurement);
    g_assert(problem == NULL);
    prediction_simulate(&prediction, request);
    char *json = live_json(runs, &prediction);
    *ret_json = json;
    prediction_clear(&prediction);
    result_timeline_csv(timeline, experiment, experiment_telling_run(experiment));
    result_faults_csv(faults, experiment, experiment_telling_run(experiment));
    result_files_add(runs->files, g_strdup("result.json"), json);
    result_files_add(runs->files, g_strdup(MEASURED_FILE), measurement);
    result_files_add(runs->files, g_strdup("timeline.csv"), g_string_free(timeline, FALSE));
    result_files_add(runs->files, g_strdup("faults.csv"), g_string_free(faults, FALSE));
    return experiment_status(experiment);
}

static void runs_csv_write(FILE *to, const void *experiment)
{
    g_autoptr(GPtrArray) experiments = g_ptr_array_new();
    g_ptr_array_add(experiments, (void *)experiment);
    result_runs_csv(to, experiments);
}

/* Measures until a run fails, and completes the files. *ret_json stays NULL if no run has finished. */
static int runs_measure(struct live_runs *runs, const struct request *request, const char **ret_json)
{
    const struct live_plan *plan = &runs->plan;
    const struct scenario *scenario = runs->experiment->scenario;
    runs->notes = live_notes(plan);
    for (guint i = 0; i < runs->notes->len; i++)
        cli_say(stderr, "crashq: note: %s\n", (const char *)runs->notes->pdata[i]);
    if (!request->output.quiet)
        cli_say(stderr, "crashq: starting a private cluster of %s %s (%s)%s%s\n", plan->broker->title,
                plan->installation.version, plan->installation.server, scenario->variant != NULL ? " for " : "",
                scenario->variant != NULL ? scenario->variant : "");
    bool complete = live_runs_perform(runs, request);
    int status = runs->experiment->results->len > 0 ? runs_conclude(runs, request, ret_json) : EXIT_HELD;
    struct result_file table = {.name = g_strdup("runs.csv"),
                                .content = runs->experiment,
                                .write = runs->experiment->results->len > 1 ? runs_csv_write : NULL};
    g_array_append_val(runs->files, table);
    recordings_take(runs->recordings, scenario, scenario->source);
    result_files_add(runs->files, g_strdup("scenario.yaml"), scenario_source(scenario, plan->seed));
    return complete ? status : EXIT_IO;
}

/* A measurement cannot be repeated, so a new one gets a new directory. */
static char *directory_unused(const struct live_plan *plan, const char *name, const struct request *request)
{
    for (guint number = 1;; number++) {
        g_autofree char *suffix = g_strdup_printf("live-%s-%u", plan->broker->name, number);
        g_autofree char *directory = result_directory(request, name, suffix);
        if (request->output.out != NULL || !g_file_test(directory, G_FILE_TEST_EXISTS))
            return g_steal_pointer(&directory);
    }
}

static int live_measure(struct live_runs *runs, const struct request *request)
{
    const char *json = NULL;
    g_autofree char *directory = directory_unused(&runs->plan, runs->experiment->scenario->name, request);
    if (!result_directory_usable(directory))
        return EXIT_IO;
    int status = runs_measure(runs, request, &json);
    if (json == NULL && cli_interrupted())
        return EXIT_INTERRUPTED;
    if (json != NULL && request->output.json)
        cli_print(json);
    else if (json != NULL)
        report_print(
            report_of_json(json, (struct page_wishes){.verbose = request->output.verbose, .directory = directory}));
    if (!result_write(&request->output, directory, &g_array_index(runs->files, struct result_file, 0), runs->files->len,
                      runs->recordings))
        return EXIT_IO;
    if (status == EXIT_IO)
        cli_say(stderr, "crashq: the logs of the nodes are in %s\n", directory);
    if (json != NULL && !request->output.json)
        cli_print_line("written  %s", directory);
    return status;
}

/* Returns the exit status. Call live_runs_clear() in each case. */
static int runs_prepare(struct live_runs *runs, const struct scenario *scenario, const struct live_options *options)
{
    struct scenario *profiled = NULL;
    live_runs_init(runs, scenario);
    int status = plan_complete(&runs->plan, options);
    if (status != EXIT_HELD)
        return status;
    if (!live_profile_choose(scenario, runs->plan.broker->title, runs->plan.installation.version, &profiled))
        return EXIT_USAGE;
    if (profiled != NULL)
        live_runs_use(runs, profiled);
    engine_forget(runs->experiment->scenario);
    return plan_is_possible(&runs->plan, options->request.input.files->pdata[0]) ? EXIT_HELD : EXIT_USAGE;
}

static int live_start(const struct scenario *scenario, const struct live_options *options)
{
    struct live_runs runs;
    int status = runs_prepare(&runs, scenario, options);
    if (status == EXIT_HELD)
        status = live_measure(&runs, &options->request);
    live_runs_clear(&runs);
    return status;
}

/* ---- stored measurements ---- */

/* The measured.json of a result, or this file. Of a variant, also VARIANT.json or the result in its directory. */
static char *measurement_path(const char *against, const struct scenario *scenario)
{
    if (!g_file_test(against, G_FILE_TEST_IS_DIR))
        return g_strdup(against);
    char *const paths[] = {g_build_filename(against, live_variant_name(scenario), MEASURED_FILE, NULL),
                           g_strdup_printf("%s/%s.json", against, live_variant_name(scenario)),
                           g_build_filename(against, MEASURED_FILE, NULL)};
    char *path = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(paths); i++)
        if (path == NULL && (i + 1 == G_N_ELEMENTS(paths) || g_file_test(paths[i], G_FILE_TEST_EXISTS)))
            path = paths[i];
        else
            g_free(paths[i]);
    return path;
}

/* Sets *ret_json, which the caller frees, unless an error was printed. */
static int stored_predict(const struct scenario *scenario, const struct live_options *options, char **ret_json)
{
    const struct request *request = &options->request;
    int status = EXIT_HELD;
    g_autofree char *file = measurement_path(options->against, scenario);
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
        engine_forget(prediction.scenario);
        prediction.asked = options->seeds > 0 ? (guint)options->seeds : prediction.asked;
        prediction_simulate(&prediction, request);
        *ret_json = prediction_json(&prediction, NULL);
    }
    prediction_clear(&prediction);
    scenario_free(profiled);
    return status;
}

static int live_compare(const struct scenario *scenario, const struct live_options *options)
{
    g_autofree char *json = NULL;
    int status = stored_predict(scenario, options, &json);
    if (json != NULL && options->request.output.json)
        cli_print(json);
    else if (json != NULL)
        report_print(report_of_prediction(json));
    return status;
}

/* ---- variants ---- */

/* A variant whose cluster fails does not stop the others. */
static int variants_measure(struct live_variants *variants, struct live_runs *runs, const struct request *request)
{
    const struct scenario *base = variants->loaded->pdata[0];
    g_autofree char *directory = directory_unused(&runs[0].plan, base->name, request);
    int status = EXIT_HELD;
    g_autoptr(GArray) judged = judgements_new();
    if (!result_directory_usable(directory))
        return EXIT_IO;
    for (guint i = 0; i < variants->chosen->len; i++) {
        const char *json = NULL;
        int own = cli_interrupted() ? EXIT_INTERRUPTED : runs_measure(&runs[i], request, &json);
        live_variants_add_files(variants, variants->chosen->pdata[i], runs[i].files, runs[i].recordings);
        if (json != NULL)
            live_variants_add(variants, json);
        if (own == EXIT_IO)
            cli_say(stderr, "crashq: the logs of the nodes are in %s/%s\n", directory,
                    live_variant_name(variants->chosen->pdata[i]));
        status = exit_worst(status, own);
        bool ended = own != EXIT_IO && own != EXIT_INTERRUPTED;
        judgement_add(judged, ended ? verdict_outcome(status_verdict(own)) : OUTCOME_UNTESTED, NULL, NULL);
    }
    return live_variants_report(variants, request, judgements_rank(judged)->verdict, directory) ? status : EXIT_IO;
}

/* Nothing starts unless all variants can run. */
static int variants_start(struct live_variants *variants, const struct live_options *options)
{
    g_autofree struct live_runs *runs = g_new(struct live_runs, variants->chosen->len);
    int status = EXIT_HELD;
    guint prepared = 0;
    for (; status == EXIT_HELD && prepared < variants->chosen->len; prepared++)
        status = runs_prepare(&runs[prepared], variants->chosen->pdata[prepared], options);
    if (status == EXIT_HELD)
        status = variants_measure(variants, runs, &options->request);
    else
        cli_say(stderr, "crashq: the variant '%s' cannot run, so none was started. --only chooses others\n",
                live_variant_name(variants->chosen->pdata[prepared - 1]));
    for (guint i = 0; i < prepared; i++)
        live_runs_clear(&runs[i]);
    return status;
}

static int variants_compare(struct live_variants *variants, const struct live_options *options)
{
    const struct request *request = &options->request;
    g_autofree char *directory = request->output.out != NULL ? result_directory(request, "", "") : NULL;
    if (!result_directory_available(request))
        return EXIT_USAGE;
    for (guint i = 0; i < variants->chosen->len; i++) {
        g_autofree char *json = NULL;
        int status = stored_predict(variants->chosen->pdata[i], options, &json);
        if (json == NULL || cli_interrupted())
            return status;
        live_variants_add(variants, json);
    }
    return live_variants_report(variants, request, NULL, directory) ? EXIT_HELD : EXIT_IO;
}

static int live_of_variants(const struct live_options *options)
{
    struct live_variants variants;
    int status = live_variants_load(&variants, &options->request.input);
    if (status == EXIT_HELD)
        status = (options->against != NULL ? variants_compare : variants_start)(&variants, options);
    live_variants_clear(&variants);
    return status;
}

/* ---- the command ---- */

static bool live_has_variants(const struct live_options *options)
{
    const char *only = options->request.input.only;
    return options->variants || (only != NULL && strchr(only, ',') != NULL);
}

/* The result would replace the measurements. */
static bool out_is_against(const struct live_options *options)
{
    g_autofree char *out = options->request.output.out != NULL ? realpath(options->request.output.out, NULL) : NULL;
    g_autofree char *against = realpath(options->against, NULL);
    size_t length = out != NULL ? strlen(out) : 0;
    return out != NULL && against != NULL && g_str_has_prefix(against, out) &&
           (against[length] == '\0' || against[length] == '/');
}

static bool live_words_good(const struct live_options *options)
{
    const struct request *request = &options->request;
    if (request->input.files->len != 1)
        fprintf(
            stderr,
            "crashq: live takes one scenario. Try: crashq example leader-killed | crashq live - --broker rabbitmq\n");
    else if (options->against != NULL && (options->broker != NULL || options->broker_dir != NULL ||
                                          (request->output.out != NULL && !live_has_variants(options)) ||
                                          request->seeds.runs_given || request->seeds.seed_given))
        cli_say(stderr, "crashq: --against starts no broker and writes no result; remove --broker, --broker-dir, "
                        "--runs, --seed and --out\n");
    else if (options->against == NULL && options->seeds > 0)
        cli_say(stderr, "crashq: --seeds needs --against. For the number of real runs, use --runs\n");
    else if (options->against != NULL && out_is_against(options))
        cli_say(stderr, "crashq: --out would replace the measurements of --against. Choose another directory\n");
    else
        return true;
    return false;
}

static int live_of_one(const struct live_options *options)
{
    const struct input_options *input = &options->request.input;
    int status = EXIT_USAGE;
    struct scenario *scenario = cli_load(input->files->pdata[0], input, &status);
    if (scenario == NULL)
        return status;
    if (input->only == NULL && tree_get(scenario->source, "variants") != NULL)
        cli_say(stderr, "crashq: note: this is the scenario without its variants. --variants runs each of them\n");
    status = !cli_suits_real_broker(scenario)
                 ? EXIT_USAGE
                 : (options->against != NULL ? live_compare : live_start)(scenario, options);
    scenario_free(scenario);
    return status;
}

static int live_main(const void *parsed)
{
    const struct live_options *options = parsed;
    if (!live_words_good(options))
        return EXIT_USAGE;
    int status = (live_has_variants(options) ? live_of_variants : live_of_one)(options);
    return cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static const char about[] =
    "Starts a private RabbitMQ, NATS or Kafka cluster, runs the scenario on it in real time, and shuts it down. It\n"
    "then simulates 200 seeds, and reports whether the prediction matches the measurement for each queue. It does\n"
    "not need root, and does not touch other brokers or the host's network.\n"
    "\n"
    "  crashq example leader-killed | crashq live - --broker rabbitmq\n"
    "\n"
    "With --variants, it measures each variant of the scenario, such as active, passive and quorum replication.\n"
    "\n"
    "Results and node logs are saved in out/NAME-live-BROKER-NUMBER, for 'crashq plot' and 'trace'. The exit code\n"
    "depends on whether the real broker met 'expect:' and the properties, not on the prediction.";

static bool option_seeds(const char *name, const char *text, void *member)
{
    return option_number(name, text, SEEDS_MAX, member);
}

#define OPTIONS struct live_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE", request.input.files)},
    {"broker", "NAME", "rabbitmq, nats or kafka", STRING(broker)},
    {"broker-dir", "DIR", "the broker is installed below DIR (default: on PATH)", STRING(broker_dir)},
    {"against", "RESULT", "compare with a saved result or its measured.json, without starting a broker",
     STRING(against)},
    {"seeds", "N", "with --against: simulate N seeds (default: 200)", PARSED(option_seeds, guint64, seeds)},
    OPTIONS_SEEDS(request.seeds, "measure N times, each with a new cluster and the next seed"),
    OPTION_SET(request.input),
    {"variants", NULL, "run each variant of the scenario, and show them side by side", FLAG(variants)},
    {"only", "NAME,NAME,...", "use these variants; 'base' is the scenario without a variant",
     STRING(request.input.only)},
    {"jobs", "N", "use N cores for the prediction (default: all)", PARSED(option_jobs, guint, request.jobs)},
    OPTIONS_OUTPUT(request.output),
};

const struct command command_live = {
    .name = "live",
    .line = "run a scenario on a real broker, and compare it with the simulation",
    .about = about,
    OPTION_TABLE(rows),
    .run = live_main,
};
