/* crashq tune: finds the best values of `vary` that meet `expect` (commands/tune/tune.h), and writes the result. */
#include "commands/cli/door.h"
#include "commands/folder/door.h"
#include "commands/terminal/door.h"
#include "commands/tune/door.h"
#include "sim/scenario/load.h"

#define RUNS_USUAL 30u
#define RUNS_MIN 6u /* for the interval of a median */

static int tune_write(const struct tune *tune, const struct resume *resume, const char *directory)
{
    const struct options *options = tune->options;
    g_autofree char *json = tune_json(tune);
    if (options->json) {
        fputs(json, stdout);
    } else {
        tune_print_answer(tune);
        if (tune->winner != NULL)
            at_risk_print(tune->confirmed);
        tune_print_details(tune, options->files->pdata[0]);
    }
    g_autoptr(GPtrArray) recordings = recordings_new();
    recordings_take(recordings, tune->scenario, tune->scenario->source);
    g_autofree char *source = scenario_source(tune->scenario, tune->seed);
    const struct result_file files[] = {{.name = "result.json", .text = json},
                                        {.name = "scenario.yaml", .text = source},
                                        resume_stamp(resume),
                                        {.name = "runs.csv", .write = result_runs_csv, .content = tune->experiments}};
    if (!result_write(options, directory, files, G_N_ELEMENTS(files), recordings))
        return EXIT_IO;
    if (!options->json)
        cli_say(stdout, "written  %s\n", directory);
    return EXIT_HELD;
}

static int tune_in_directory(struct tune *tune)
{
    const struct scenario *scenario = tune->scenario;
    g_autofree char *aim = g_strdup_printf("tune-%s-%s", tune->maximize ? "max" : "min", tune->path);
    g_autofree char *suffix = g_strdup_printf("%.80s-%" G_GUINT64_FORMAT, aim, tune->seed);
    g_strcanon(suffix, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS, '-');
    g_autofree char *directory = result_directory(tune->options, scenario->name, suffix);
    g_autoptr(GPtrArray) points = g_ptr_array_new();
    for (uint32_t i = 0; i < scenario->point_count; i++)
        g_ptr_array_add(points, scenario->points[i]);
    struct resume resume = {.command = aim, .base = scenario};
    int status;
    tune->journal = resume_claim(&resume, points, scenario, tune->seed, tune->options, directory, &status);
    if (tune->journal == NULL)
        return status;
    if (tune_search(tune)) {
        status = exit_worst(tune->status, tune_write(tune, &resume, directory));
    } else {
        fprintf(stderr,
                "crashq: interrupted before a winner was confirmed. To continue, repeat the command with --resume\n");
        status = EXIT_INTERRUPTED;
    }
    tune_clear(tune);
    resume_end(&resume, status);
    return status;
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

static int tune_scenario(const struct scenario *scenario, const struct options *options)
{
    gboolean maximize = options->maximize != NULL;
    const char *option = maximize ? "--maximize" : "--minimize",
               *written = maximize ? options->maximize : options->minimize;
    guint64 seed = options->seed_given ? options->seed : scenario->seed;
    const struct measure_row *row = NULL;
    g_autofree char *problem = NULL, *path = measure_find(written, &row, &problem);
    if (scenario->point_count == 0)
        fprintf(stderr, "crashq: tune needs candidates: add for example --vary cluster.detector.timeout=1s,2s,5s\n");
    else if (path == NULL)
        cli_say(stderr, "crashq: %s: %s\n", option, problem);
    else if (measure_list(row) != MEASURE_ONE)
        cli_say(stderr,
                "crashq: %s: '%s' is a list: choose a measure with one value for each run, such as max-outage\n",
                option, written);
    else if (!scenario_has_measure(scenario->points[0], path))
        cli_say(stderr, "crashq: %s: the scenario has no measure '%s': correct the name of the queue or consumer\n",
                option, path);
    else if (seed > G_MAXUINT64 - (2 * options->runs - 1))
        fprintf(stderr,
                "crashq: tune uses twice --runs seeds, which exceeds the largest seed: choose a lower --seed\n");
    else
        return tune_in_directory(&(struct tune){.scenario = scenario,
                                                .options = options,
                                                .path = path,
                                                .unit = row->unit,
                                                .maximize = maximize,
                                                .seed = seed,
                                                .seeds = (guint)options->runs});
    return EXIT_USAGE;
}

static gboolean tune_arguments_valid(const struct options *options)
{
    if (options->files->len != 1)
        fprintf(stderr, "crashq: tune takes one scenario; see 'crashq tune --help'\n");
    else if ((options->minimize == NULL) == (options->maximize == NULL))
        fprintf(stderr, "crashq: tune needs one goal, such as --minimize max-outage or --maximize availability. Limits "
                        "for other measures belong in 'expect'\n");
    else if (options->runs < RUNS_MIN)
        fprintf(stderr, "crashq: tune needs at least %u runs to confirm a winner: raise --runs\n", RUNS_MIN);
    else
        return result_directory_available(options);
    return FALSE;
}

int command_tune(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "tune", argc, argv))
        return EXIT_USAGE;
    if (!options.runs_given)
        options.runs = RUNS_USUAL;
    int status = EXIT_USAGE;
    struct scenario *scenario =
        tune_arguments_valid(&options) ? cli_load(options.files->pdata[0], &options, &status) : NULL;
    if (scenario != NULL)
        status = tune_scenario(scenario, &options);
    scenario_free(scenario);
    options_clear(&options);
    return status;
}
