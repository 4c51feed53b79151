/* crashq shrink: reduces a failing run to a short scenario that fails for the same cause. */
#include <stdio.h>
#include <string.h>

#include "analysis/result/result.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "commands/lab/replay/replay.h"
#include "commands/lab/search/search.h"
#include "commands/study/folder/folder.h"
#include "commands/study/trace/trace.h"
#include "sim/scenario/load.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct shrink_options {
    struct request request;
    bool keep_design;
};

char *shrunk_write(struct shrunk *shrunk, const char *file, const struct output_options *output, const char *directory)
{
    g_autofree char *yaml = tree_yaml(shrunk->tree);
    g_autoptr(GPtrArray) problems = NULL, recordings = recordings_new();
    struct scenario *scenario = scenario_load_bytes(file, yaml, strlen(yaml), NULL, &problems);
    struct experiment *experiment = experiment_run(scenario, shrunk->seed, 1, 1, TRUE);
    char *text = NULL;
    if (experiment != NULL) {
        recordings_take(recordings, scenario, scenario->tree);
        recordings_take(recordings, scenario, shrunk->tree);
        text = tree_yaml_short(shrunk->tree);
        experiment_prove(experiment);
        experiment_explain_loss(experiment);
        g_autoptr(GArray) files = result_files_traced(experiment, experiment->results->pdata[0]);
        result_files_add(files, g_strdup("scenario.yaml"), g_strdup(text));
        const struct result_file *first = (const struct result_file *)(void *)files->data;
        if (!result_write(output, directory, first, files->len, recordings))
            g_clear_pointer(&text, g_free);
        experiment_free(experiment);
    }
    scenario_free(scenario);
    return text;
}

static void changes_say(const struct shrunk *shrunk, const struct request *request)
{
    if (shrunk->failure.loss != LOSS_UNKNOWN)
        cli_say(stderr, "As in the original run, a message was lost %s.\n", loss_kinds[shrunk->failure.loss].words);
    if (shrunk->failure.in_storm)
        cli_say(stderr, "Like the original run, it ends in a retry storm.\n");
    if (shrunk->removed->len == 0)
        return;
    g_autofree char *removed = names_words(shrunk->removed, G_MAXUINT);
    g_autoptr(GString) line = g_string_new("crashq shrink");
    command_add(line, "", request->input.files->pdata[0]);
    cli_say(stderr, "removed  %s\n", removed);
    cli_say(stderr, "warning  The design has changed, so do not test fixes on this scenario. Use: %s --keep-design\n",
            line->str);
}

/* After an interrupt, the shortest scenario so far is printed, but not written. */
static int shrink_scenario(const struct scenario *scenario, guint64 seed, const struct shrink_options *options,
                           const char *directory)
{
    const struct request *request = &options->request;
    unsigned flags = SHRINK_FINDINGS | (options->keep_design ? SHRINK_KEEP_DESIGN : 0);
    struct shrunk *shrunk = shrink_run(scenario, seed, flags, request->jobs, request->output.quiet);
    if (shrunk == NULL && !cli_interrupted())
        cli_say(stderr, "crashq: this run breaks neither a property nor an expectation: there is nothing to shrink\n");
    if (shrunk == NULL)
        return EXIT_USAGE;
    g_autofree char *text = cli_interrupted() ? tree_yaml_short(shrunk->tree)
                                              : shrunk_write(shrunk, scenario->file, &request->output, directory);
    if (text != NULL)
        cli_print(text);
    if (text != NULL && !request->output.quiet)
        changes_say(shrunk, request);
    g_autofree char *programs = scenario_tables_model_options();
    if (text != NULL && !cli_interrupted() && !request->output.quiet)
        cli_say(stderr, "written  %s. See also: crashq trace %s%s\n", directory, directory, programs);
    shrunk_free(shrunk);
    return text != NULL ? EXIT_HELD : EXIT_IO;
}

/* The failure to reduce is that of today's simulation, which can differ from the stored one. */
static int change_report(const struct repro *repro, const struct scenario *scenario, gboolean quiet)
{
    struct replay replay;
    int status = replay_run(&replay, repro, scenario, quiet);
    if (status == EXIT_HELD)
        replay_change_say(&replay);
    replay_clear(&replay);
    return status;
}

static int shrink_stored(const struct repro *repro, const struct scenario *scenario,
                         const struct shrink_options *options)
{
    const struct request *request = &options->request;
    if (repro->served) {
        cli_say(stderr, "crashq: a result of 'crashq serve' cannot be shrunk, because the program would react "
                        "differently to other faults. 'crashq trace' shows its events\n");
        return EXIT_USAGE;
    }
    if (repro->scheduler != REPRO_TIMED) {
        cli_say(stderr, "crashq: a counterexample of 'crashq check' is already minimal: the check tries schedules with "
                        "fewer faults first\n");
        return EXIT_USAGE;
    }
    g_autofree char *suffix = g_strdup_printf("shrink-%" G_GUINT64_FORMAT, repro->seed);
    g_autofree char *directory = result_directory(request, scenario->name, suffix);
    int status = result_directory_usable(directory) ? EXIT_HELD : EXIT_IO;
    if (status == EXIT_HELD && repro_is_foreign(repro))
        status = change_report(repro, scenario, request->output.quiet);
    if (status == EXIT_HELD)
        status = shrink_scenario(scenario, repro->seed, options, directory);
    return cli_interrupted() ? EXIT_INTERRUPTED : status;
}

static int shrink_main(const void *parsed)
{
    const struct shrink_options *options = parsed;
    const struct request *request = &options->request;
    int status = EXIT_USAGE;
    struct stored_run run = {0};
    if (request->input.files->len != 1)
        cli_say(stderr, "crashq: shrink takes one result. Try: crashq shrink out/latest --keep-design\n");
    else if (result_directory_available(request))
        status = stored_run_change(&run, request->input.files->pdata[0], request->input.sets);
    if (status == EXIT_HELD)
        status = real_readmit(&run.scenario, request->output.quiet);
    if (status == EXIT_HELD)
        status = shrink_stored(run.repro, run.scenario, options);
    stored_run_close(&run);
    return status;
}

static const char about[] =
    "Reruns a saved failure, removing faults, nodes, clients and settings for as long as it still fails in the same\n"
    "way. The same property or expectation must fail, after the same type of fault. A lost message must still be\n"
    "lost through the same kind of event, such as an election. A late job must be late in the same way, and\n"
    "an expectation that holds without the faults must still hold without them. A retry storm stays a storm.\n"
    "\n"
    "To test a fix on the result, use --keep-design. Otherwise the result can be another system, such as one node\n"
    "instead of three replicas. The command then lists the settings that it removed.\n"
    "\n"
    "On a real broker, it reduces only the faults, the times and a workload's operations. The budget is about 40\n"
    "runs without a built-in workload. With such a workload, it is about 60 on a cluster and 300 on a single\n"
    "server.\n"
    "\n"
    "Prints the reduced scenario, and saves the result in out/NAME-shrink-SEED for 'crashq trace' and 'replay'.";

#define OPTIONS struct shrink_options
static const struct option_row rows[] = {
    {ARGUMENTS("RESULT", request.input.files)},
    {"keep-design", NULL, "reduce only the faults, the load and the times, and keep all other settings",
     FLAG(keep_design)},
    OPTIONS_BROKER(request.input.sets),
    OPTION_WORKLOAD(request.input.sets),
    OPTION_JOBS(request.jobs),
    OPTION_NO_RERUNS("skip the search for causes"),
    OPTIONS_FOLDER(request.output),
    {"quiet", NULL, "print only the reduced scenario", FLAG(request.output.quiet)},
    OPTION_MODEL,
};

const struct command command_shrink = {
    .name = "shrink",
    .line = "reduce a failing run to a short scenario that fails in the same way",
    .about = about,
    OPTION_TABLE(rows),
    .run = shrink_main,
};
