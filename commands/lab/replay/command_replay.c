/* crashq replay: repeats the run or the trace of a reproducer, and reports whether the result is the same. */
#include <stdio.h>

#include "analysis/report/report.h"
#include "analysis/text/real_support.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "commands/lab/replay/replay.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/trace/trace.h"

struct replay_options {
    GPtrArray *files;
    char **command;
    const char **sets;
    bool json, quiet, verbose;
};

/* A reproducer needs no result beside it, so a missing or damaged one is no error. */
static void original_read(struct replay *replay)
{
    g_autofree char *name = g_path_get_basename(replay->recorded->file);
    g_autofree char *directory = g_path_get_dirname(replay->recorded->file);
    g_autoptr(json_object) result = g_str_equal(name, "repro.yaml") ? stored_json_peek(directory, "result.json") : NULL;
    replay->original = field(result, "verdict") != NULL ? result_outcome(result) : OUTCOME_SKIPPED;
    replay->of_several = field_number(result, "runs") > 1;
}

static int replay_file(const char *file, const struct replay_options *options)
{
    struct stored_run run;
    struct replay replay = {0};
    int status = stored_run_change(&run, file, options->sets);
    if (status == EXIT_HELD)
        status = real_readmit(&run.scenario, options->quiet);
    if (status == EXIT_HELD)
        status = replay_run(&replay, run.repro, run.scenario, options->quiet);
    if (status == EXIT_HELD) {
        original_read(&replay);
        status = replay_rank(&replay)->status;
        g_autofree char *json = replay_json(&replay);
        if (!replay_identical(&replay))
            new_run_say(run.repro, !options->json);
        if (options->json)
            cli_print(json);
        else
            report_print(report_of_json(
                json, (struct page_wishes){.verbose = options->verbose,
 .replayer = &replay_replayer, .scenario = run.scenario, .directory = file}));
    }
    replay_clear(&replay);
    stored_run_close(&run);
    return status;
}

static int replay_program(const char *file, const struct replay_options *options)
{
    struct request request = {.input.sets = options->sets,
                              .jobs = 1,
                              .output = {.json = options->json, .quiet = options->quiet, .verbose = options->verbose}};
    return program_replay != NULL ? program_replay(file, options->command, &request)
                                  : real_support_report_missing(file);
}

/* If no result stands before "--", the words after it are results, whose names may begin with a dash. */
static int replay_main(const void *parsed)
{
    const struct replay_options *options = parsed;
    bool has_command = options->command != NULL && *options->command != NULL && options->files->len > 0;
    int status = EXIT_HELD;
    for (char **word = options->command; !has_command && word != NULL && *word != NULL; word++)
        g_ptr_array_add(options->files, *word);
    if (options->files->len == 0) {
        cli_say(stderr, "crashq: replay needs a results directory or its repro.yaml. Try: crashq replay out/latest\n");
        status = EXIT_USAGE;
    }
    for (guint i = 0; i < options->files->len && !cli_interrupted(); i++)
        status = exit_worst(status, (has_command ? replay_program : replay_file)(options->files->pdata[i], options));
    return status;
}

static const char about[] =
    "Reruns the repro.yaml saved by 'crashq run' or 'crashq check', and reports whether the same failure occurs.\n"
    "RESULT is that file or its directory. For a comparison, pass one variant's subdirectory.\n"
    "\n"
    "A result from another release is rerun and judged by the installed release. If the events differ, the first\n"
    "line says so. If a counterexample's actions no longer apply, replay searches again within the same bounds.\n"
    "\n"
    "A result from a real broker starts that broker again. Use --broker or --broker-dir to try the same scenario\n"
    "and seed on another broker or version; only the new run then determines the exit code.\n"
    "\n"
    "With COMMAND, it runs your program again under the faults of a finding from 'crashq test'.\n"
    "Only the new run then determines the exit code.\n"
    "\n"
    "Exits with the original run's code, or with today's verdict if another release stored the result. If the\n"
    "outcome differs, it exits with 1 after a failure, and 3 otherwise.";

#define OPTIONS struct replay_options
static const struct option_row rows[] = {
    {ARGUMENTS("RESULT... [-- COMMAND...]", files)},
    {REST(command)},
    OPTIONS_BROKER(sets),
    OPTION_WORKLOAD(sets),
    {"json", NULL, "print both outcomes as JSON", FLAG(json)},
    {"quiet", NULL, "do not show progress", FLAG(quiet)},
    OPTION_VERBOSE(verbose),
    OPTION_MODEL,
};

const struct command command_replay = {
    .name = "replay",
    .line = "reproduce a saved run or counterexample, and compare the outcome",
    .about = about,
    OPTION_TABLE(rows),
    .run = replay_main,
};
