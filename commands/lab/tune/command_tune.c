/* crashq tune: finds the best combination of the settings that a scenario lists under `vary`, among those that meet its
 * assertions under `expect`. This file handles the options and writes the result; tune.c runs the candidates. */
#include "analysis/measures/expect_value.h"
#include "analysis/report/report.h"
#include "analysis/text/data_files.h"
#include "commands/cli/cli.h"
#include "commands/lab/tune/choice.h"
#include "commands/lab/tune/surveys.h"
#include "commands/lab/tune/tune.h"
#include "commands/study/folder/folder.h"
#include "commands/study/horizon/horizon.h"
#include "sim/scenario/load.h"
#include "sim/scenario/variants/candidates.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/yaml/path_patterns.h"

#define RUNS_USUAL 30u
#define RUNS_OF_TABLE 10u /* as in `compare` */
#define RUNS_MIN 6u       /* for the interval of a median */

#define SIMULATOR_ONLY "'tune' works only with the simulator, because it needs hundreds of runs"

struct tune_options {
    struct request request;
    const char *minimize, *maximize;
};

/* The command that runs the winner on its fresh seeds. --vary with one value changes the scenario exactly as in the
 * search, and --set does not always. */
static char *winner_command(const struct tune *tune, const char *file)
{
    const struct scenario *point = tune->confirmed->scenario;
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free);
    for (const char **set = tune->request->input.sets; *set != NULL; set++)
        if (!g_str_has_prefix(*set, SCENARIO_VARY))
            g_ptr_array_add(sets, g_strdup(*set));
    for (uint32_t i = 0; i < point->varied_count; i++)
        g_ptr_array_add(sets, g_strdup_printf(SCENARIO_VARY "%s=%s", point->varied[i].path, point->varied[i].value));
    g_ptr_array_add(sets, NULL);
    struct request request = {.input = {.sets = (const char **)sets->pdata, .only = tune->request->input.only},
                              .seeds.runs = tune->seeds};
    return request_command_line("run", &request, file, tune->seed + tune->seeds);
}

/* `directory` NULL: nothing was written. */
static void tune_print(const struct tune *tune, const char *json, const char *directory)
{
    const char *file = tune->request->input.files->pdata[0];
    g_autofree char *line = request_command_line("tune", tune->request, file, tune->seed);
    g_autofree char *winner = tune->winner != NULL ? winner_command(tune, file) : NULL;
    g_autoptr(GString) repeat = g_string_new(line);
    command_add(repeat, tune->maximize ? "--maximize" : "--minimize", tune->path);
    struct report *report = report_of_json(
        json,
        (struct page_wishes){.verbose = tune->request->output.verbose, .repeat = repeat->str, .directory = directory});
    if (winner != NULL)
        report_labelled(report, BLOCK_CODE, "winner", "%s", winner);
    if (directory != NULL)
        report_labelled(report, BLOCK_CODE, "written", "%s", directory);
    report_print(report);
}

static int tune_write(const struct tune *tune, const struct resume *resume, const char *directory)
{
    const struct request *request = tune->request;
    g_autofree char *json = tune_json(tune);
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, tune->scenario, tune->scenario->source);
    g_autofree char *source = scenario_source(tune->scenario, tune->seed);
    const struct result_file files[] = {{.name = "result.json", .text = json},
                                        {.name = "scenario.yaml", .text = source},
                                        resume_stamp(resume),
                                        {.name = "runs.csv", .write = result_runs_csv, .content = tune->experiments}};
    bool written = result_write(&request->output, directory, files, G_N_ELEMENTS(files), recordings);
    if (request->output.json)
        cli_print(json);
    else
        tune_print(tune, json, written ? directory : NULL);
    return written ? EXIT_HELD : EXIT_IO;
}

/* Only the first round of the race is certain. Each shard performs as many runs as this round has, so the shards also
 * cover later rounds, until all candidates have all seeds. */
static struct study tune_study(const struct tune *tune, char **words)
{
    const struct request *request = tune->request;
    guint64 shards = request->shards.merged != NULL ? request->shards.merged->len : request->shards.of;
    return (struct study){.command = "tune",
                          .request = request,
                          .base = tune->scenario,
                          .seed = tune->seed,
                          .seeds = MIN(shards * race_first_seeds(tune->race), tune->seeds),
                          .parts = tune->race->count,
                          .runs = tune->seeds,
                          .words = words};
}

static int tune_finish(struct tune *tune, struct resume *resume, const char *directory)
{
    if (tune_search(tune, &resume->runner))
        return exit_worst(judgements_rank(tune->judgements)->status, tune_write(tune, resume, directory));
    cli_say(stderr, "crashq: interrupted before a winner was confirmed: there is no result\n");
    return EXIT_INTERRUPTED;
}

static int tune_in_directory(struct tune *tune)
{
    const struct scenario *scenario = tune->scenario;
    g_autofree char *aim = g_strdup_printf("tune-%s-%s", tune->maximize ? "max" : "min", tune->path);
    g_autofree char *suffix = g_strdup_printf("%.80s-%" G_GUINT64_FORMAT, aim, tune->seed);
    g_strcanon(suffix, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS, '-');
    g_autofree char *directory = result_directory(tune->request, scenario->name, suffix);
    g_autoptr(GPtrArray) points = g_ptr_array_new();
    for (uint32_t i = 0; i < scenario->point_count; i++)
        g_ptr_array_add(points, scenario->points[i]);
    struct resume resume = {.command = aim, .base = scenario};
    g_autofree char *goal = g_strconcat(tune->maximize ? "--maximize=" : "--minimize=", tune->path, NULL);
    tune_begin(tune);
    struct work known = tune_work(tune);
    int status = resume_begin(&resume, points, scenario, tune_study(tune, (char *[]){goal, NULL}), &known, directory);
    if (status == EXIT_HELD && tune->request->shards.number == 0)
        status = tune_finish(tune, &resume, directory);
    tune_clear(tune);
    resume_end(&resume, status);
    return status;
}

static int survey_write(const struct scenario *scenario, const struct request *request, const char *json,
                        struct survey_goal goal)
{
    guint64 seed = request_seed(request, scenario);
    const char *faults = request->input.faults;
    g_autofree char *suffix =
        g_strdup_printf("tune-%.80s-%.60s%s%" G_GUINT64_FORMAT, goal.path != NULL ? goal.path : "expect",
                        faults != NULL ? faults : "", faults != NULL ? "-" : "", seed);
    g_strcanon(suffix, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS, '-');
    g_autofree char *directory = result_directory(request, scenario->name, suffix),
                    *source = scenario_source(scenario, seed);
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, scenario, scenario->source);
    const struct result_file files[] = {{.name = "result.json", .text = json},
                                        {.name = "scenario.yaml", .text = source}};
    bool written = result_write(&request->output, directory, files, G_N_ELEMENTS(files), recordings);
    if (request->output.json) {
        cli_print(json);
        return written ? EXIT_HELD : EXIT_IO;
    }
    struct report *report = report_of_json(
        json, (struct page_wishes){.verbose = request->output.verbose, .directory = written ? directory : NULL});
    if (written)
        report_labelled(report, BLOCK_CODE, "written", "%s", directory);
    report_print(report);
    return written ? EXIT_HELD : EXIT_IO;
}

/* Chooses among the `candidates` of --faults with --vary. If they are NULL, it surveys the settings instead. */
static int tune_at_once(const struct scenario *scenario, const GPtrArray *candidates, const struct request *asked,
                        struct survey_goal goal)
{
    struct request request = *asked;
    if (!asked->seeds.runs_given)
        request.seeds.runs = candidates != NULL ? RUNS_OF_TABLE : RUNS_MIN;
    if (asked->shards.number > 0 || asked->output.resume) {
        cli_say(stderr,
                asked->input.faults != NULL || candidates != NULL
                    ? "crashq: 'tune --faults' cannot --shard or --resume: use 'compare' with the same options\n"
                    : "crashq: --shard and --resume need candidates: add --vary, or remove them\n");
        return EXIT_USAGE;
    }
    int status;
    g_autofree char *json = candidates != NULL ? choice_run(scenario, candidates, &request, goal, &status)
                                               : surveys_run(scenario, &request, goal, &status);
    if (json == NULL)
        cli_say(stderr, "crashq: interrupted before all settings were tried: there is no result\n");
    return json != NULL ? exit_worst(status, survey_write(scenario, asked, json, goal)) : status;
}

static bool has_failure_rows(const struct scenario *scenario)
{
    return scenario->point_count > 0 && point_fault_set(scenario->points[0]) != NULL;
}

static gboolean scenario_has_measure(const struct scenario *scenario, const char *path)
{
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct run_result *empty = run_one_bounded(shape, scenario->seed, 0);
    gboolean has = measures_get(empty->measures, path).path != NULL;
    run_result_free(empty);
    shape_free(shape);
    return has;
}

static int tune_scenario(const struct scenario *scenario, const GPtrArray *candidates,
                         const struct tune_options *options)
{
    const struct request *request = &options->request;
    if (options->minimize == NULL && options->maximize == NULL)
        return tune_at_once(scenario, candidates, request, (struct survey_goal){0});
    gboolean maximize = options->maximize != NULL;
    const char *option = maximize ? "--maximize" : "--minimize",
               *written = maximize ? options->maximize : options->minimize;
    guint64 seed = request_seed(request, scenario);
    const struct measure_row *row = NULL;
    g_autofree char *problem = NULL, *found = measure_find(written, &row, &problem);
    g_autofree char *of_short = found != NULL ? measure_spelled_out(written, false) : NULL;
    g_autofree char *path = of_short != NULL ? plain_row_path(written, found) : g_strdup(found);
    if (path == NULL)
        cli_say(stderr, "crashq: %s: %s\n", option, problem);
    else if (measure_list(row) != MEASURE_ONE)
        cli_say(stderr,
                "crashq: %s: '%s' is a list: choose a measure with one value for each run, such as max-outage\n",
                option, written);
    else if (!scenario_has_measure(scenario->point_count > 0 ? scenario->points[0] : scenario, path))
        cli_say(stderr, "crashq: %s: the scenario has no measure '%s': correct the name of the queue or consumer\n",
                option, path);
    else if (seed > G_MAXUINT64 - (2 * request->seeds.runs - 1))
        cli_say(stderr,
                "crashq: tune uses twice --runs seeds, which exceeds the largest seed: choose a lower --seed\n");
    else if (scenario->point_count == 0 || has_failure_rows(scenario))
        return tune_at_once(scenario, candidates, request, (struct survey_goal){path, maximize});
    else
        return tune_in_directory(&(struct tune){.scenario = scenario,
                                                .request = request,
                                                .path = path,
                                                .unit = row->unit,
                                                .maximize = maximize,
                                                .seed = seed,
                                                .seeds = (guint)request->seeds.runs});
    return EXIT_USAGE;
}

static int tune_horizon(struct scenario *scenario, const struct tune_options *options)
{
    const struct request *request = &options->request;
    g_autoptr(GPtrArray) variants = g_ptr_array_new(), refusals = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(variants, scenario);
    for (uint32_t i = 0; i < scenario->point_count; i++)
        g_ptr_array_add(refusals, tune_refusal(&(struct tune){.scenario = scenario}, scenario->points[i]));
    bool maximize = options->maximize != NULL;
    struct horizon_goal goal = {maximize ? options->maximize : options->minimize, maximize, (char **)refusals->pdata};
    g_autofree char *suffix = g_strdup_printf("tune-%" G_GUINT64_FORMAT, request_seed(request, scenario));
    g_autofree char *directory = result_directory(request, scenario->name, suffix);
    struct resume resume = {.base = scenario};
    int status = horizon_run(&(struct horizon_study){"tune", request, &resume, variants, &goal}, directory);
    resume_end(&resume, status);
    return status;
}

/* The user chooses how fast a node is repaired or restarted, but not which failures happen. */
static bool varies_only_settings(const struct scenario *scenario)
{
    for (uint32_t i = 0; scenario->point_count > 0 && i < scenario->points[0]->varied_count; i++) {
        const char *path = scenario->points[0]->varied[i].path;
        if (!path_list_matches(path, "faults.**") ||
            path_list_matches(path, "faults.*.restart faults.*.gap faults.*.wait"))
            continue;
        cli_say(stderr,
                "crashq: tune would recommend the mildest fault, so it cannot vary '%s'. To meet several "
                "failures, list them under 'fault-sets' and name them with --faults\n",
                path);
        return false;
    }
    return true;
}

static int tune_loaded(struct scenario *scenario, const GPtrArray *candidates, const struct tune_options *options)
{
    int goals = (options->minimize != NULL) + (options->maximize != NULL);
    bool estimates = horizon_is_asked(scenario), is_table = options->request.input.faults != NULL || candidates != NULL;
    bool runs_at_once = is_table || (scenario->point_count == 0 && !estimates);
    if (!estimates && !is_table && !varies_only_settings(scenario))
        return EXIT_USAGE;
    if (goals > 1 || (goals == 0 && !estimates && !runs_at_once))
        cli_say(stderr, "crashq: tune needs one goal, such as --minimize max-outage or --maximize availability. Limits "
                        "for other measures belong in 'expect'\n");
    else if (!estimates && !cli_simulates(scenario, SIMULATOR_ONLY))
        return EXIT_USAGE;
    else if (runs_at_once)
        return tune_scenario(scenario, candidates, options);
    else if (scenario->point_count == 0)
        cli_say(stderr, "crashq: tune needs candidates: add for example --vary cluster.detector.timeout=1s,2s,5s\n");
    else if (goals == 0 && scenario->points[0]->expectation_count == 0)
        cli_say(stderr, "crashq: tune needs a target: add for example --set expect.availability=99.95%%\n");
    else
        return estimates ? tune_horizon(scenario, options) : tune_scenario(scenario, NULL, options);
    return EXIT_USAGE;
}

static gboolean tune_arguments_valid(const struct tune_options *options)
{
    const struct request *request = &options->request;
    bool varies_faults = false;
    for (const char **set = request->input.sets; *set != NULL; set++)
        varies_faults |= g_str_has_prefix(*set, SCENARIO_VARY "faults");
    if (varies_faults && request->input.faults != NULL)
        cli_say(stderr,
                "crashq: --faults replaces the scenario's faults, so they cannot be varied: remove that --vary\n");
    else if (request->input.files->len != 1)
        cli_say(stderr, "crashq: tune takes one scenario; see 'crashq tune --help'\n");
    else if (request->seeds.runs < RUNS_MIN)
        cli_say(stderr, "crashq: tune needs at least %u runs to confirm a winner: raise --runs\n", RUNS_MIN);
    else
        return result_directory_available(request);
    return FALSE;
}

/* The stored scenario of a table has its candidates and failures, and so needs no --faults. */
static GPtrArray *table_load(const struct input_options *input, const struct scenario *stored, int *ret_status)
{
    g_autofree char *standard = shipped_path(SHIPPED_FAULTS),
                    *text = stored != NULL ? scenario_source(stored, stored->seed) : NULL;
    *ret_status = EXIT_IO;
    if (standard == NULL)
        return NULL;
    const struct scenario_selection selection = {.variants = input->only != NULL,
                                                 .only = input->only != NULL ? input->only : SCENARIO_BASE,
                                                 .faults = input->faults,
                                                 .standard = standard};
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    GPtrArray *scenarios =
        stored != NULL ? scenario_load_selected_text(stored->file, text, NULL, selection, &problems)
                       : scenario_load_selected(input->files->pdata[0], input->sets, selection, &problems, &io_error);
    cli_problems_print(problems);
    *ret_status = io_error ? EXIT_IO : EXIT_USAGE;
    return scenarios;
}

static int tune_table(const struct tune_options *options, const struct scenario *stored)
{
    const struct input_options *input = &options->request.input;
    int status;
    g_autoptr(GPtrArray) scenarios = table_load(input, stored, &status);
    if (scenarios == NULL)
        return status;
    struct scenario *base = scenarios->pdata[0];
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        if (!cli_simulates(scenario, SIMULATOR_ONLY))
            return EXIT_USAGE;
        if (scale_factor(scenario->tree) > 1) {
            cli_say(stderr, "crashq: " SCALE_IS_UNSUPPORTED "\n");
            return EXIT_USAGE;
        }
    }
    if (candidates_listed(base->source) != NULL)
        return tune_loaded(base, &(GPtrArray){scenarios->pdata + 1, scenarios->len - 1}, options);
    for (guint i = 0; i < scenarios->len; i++) {
        struct scenario *scenario = scenarios->pdata[i];
        if (!g_str_equal(scenario_variant(scenario), input->only != NULL ? input->only : SCENARIO_BASE))
            continue;
        struct tree_node *source = g_steal_pointer(&base->source);
        scenario->source = source;
        return tune_loaded(scenario, NULL, options);
    }
    cli_say(stderr, "crashq: --only: there is no variant '%s'\n", input->only);
    return EXIT_USAGE;
}

static int tune_main(const void *parsed)
{
    const struct tune_options *options = parsed;
    const struct request *request = &options->request;
    if (!tune_arguments_valid(options))
        return EXIT_USAGE;
    if (request->input.faults != NULL)
        return tune_table(options, NULL);
    int status;
    struct scenario *scenario = cli_load(request->input.files->pdata[0], &request->input, &status);
    if (scenario != NULL && has_failure_rows(scenario) && candidates_listed(scenario->source) != NULL)
        status = tune_table(options, scenario);
    else if (scenario != NULL)
        status = tune_loaded(scenario, NULL, options);
    scenario_free(scenario);
    return status;
}

static const char about[] =
    "Searches the --vary combinations for the settings that optimize one measure while meeting 'expect:'. Poor\n"
    "candidates are dropped after a few seeds, and the winner is retested on fresh seeds. Prints the lines to\n"
    "change, with the real broker's setting names if the scenario has a profile.\n"
    "\n"
    "  crashq tune mine.yaml --vary cluster.detector.timeout=500ms,1s,2s,5s --minimize max-outage\n"
    "\n"
    "Without --vary or 'vary:', it tries each setting that you can choose, alone and in pairs, on 6 seeds. It lists\n"
    "the changes that matter, with their effect and cost. Without a goal, it uses the expectations, or else\n"
    "availability, loss and latency.\n"
    "\n"
    "  crashq tune mine.yaml\n"
    "\n"
    "With --faults, each candidate must pass 10 seeds of every failure. The best one is chosen by the goal under its\n"
    "worst failure, or else by the fewest nodes and workers. Without --vary, it tries settings under the worst "
    "failure.\n"
    "\n"
    "  crashq tune mine.yaml --faults standard --vary cluster.nodes=3,5 --vary cluster.detector.timeout=1s,3s\n"
    "\n"
    "With 'horizon:' in the scenario, each candidate is estimated over that period. The goal can then be a varied\n"
    "key, and defaults to the fewest nodes.\n"
    "\n"
    "Exits with 1 if no candidate qualifies, or with 3 if none could be tested.";

#define OPTIONS struct tune_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE", request.input.files)},
    {"minimize", "MEASURE", "find the lowest value of this measure; 'crashq list measures' lists them",
     STRING(minimize)},
    {"maximize", "MEASURE", "find the highest value of this measure", STRING(maximize)},
    OPTION_VARY(request.input, "try"),
    {"faults", "LIST", "meet each of these: standard, names of fault sets, or files that have some",
     STRING(request.input.faults)},
    OPTIONS_SEEDS(request.seeds, "give the best candidates N seeds, and the winner N fresh ones (default: 30)"),
    OPTIONS_INPUT(request.input),
    OPTIONS_NO_BROKER(request.input.sets),
    OPTION_JOBS(request.jobs),
    OPTION_NO_RERUNS("skip the search for causes"),
    OPTION_SHARD(request.shards),
    OPTION_RESUME(request.output),
    OPTIONS_OUTPUT(request.output),
};

const struct command command_tune = {
    .name = "tune",
    .line = "find the best settings that meet the expectations",
    .about = about,
    OPTION_TABLE(rows),
    .defaults = &(const OPTIONS){.request.seeds.runs = RUNS_USUAL},
    .run = tune_main,
    .merge = gather_repeat,
};
