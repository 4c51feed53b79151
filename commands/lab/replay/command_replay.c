/* crashq replay: repeats the run or the trace of a reproducer, and reports whether the result is the same. */
#include <stdio.h>

#include "analysis/report/door.h"
#include "commands/cli/door.h"
#include "commands/lab/replay/door.h"
#include "commands/study/trace/door.h"

struct replay_options {
    GPtrArray *files;
    bool json, quiet;
};

static int replay_file(const char *file, const struct replay_options *options)
{
    struct stored_run run;
    struct replay replay = {0};
    int status = stored_run_open(&run, file);
    if (status == EXIT_HELD)
        status = replay_run(&replay, run.repro, run.scenario, options->quiet);
    if (status == EXIT_HELD) {
        status = replay_rank(&replay)->status;
        g_autofree char *json = replay_json(&replay);
        if (options->json)
            cli_print(json);
        else
            chapter_print(chapter_of_json(
                json, (struct page_wishes){.retell = &replay_reteller, .scenario = run.scenario, .directory = file}));
    }
    replay_clear(&replay);
    stored_run_close(&run);
    return status;
}

static int replay_main(const void *parsed)
{
    const struct replay_options *options = parsed;
    int status = EXIT_HELD;
    if (options->files->len == 0) {
        cli_say(stderr, "crashq: replay needs a results directory or its repro.yaml. Try: crashq replay out/latest\n");
        status = EXIT_USAGE;
    }
    for (guint i = 0; i < options->files->len && !cli_interrupted(); i++)
        status = exit_worst(status, replay_file(options->files->pdata[i], options));
    return status;
}

static const char about[] =
    "Repeats the repro.yaml that 'crashq run' or 'crashq check' wrote, and reports whether the same violation "
    "occurs.\n"
    "RESULT is that file or its directory. Of a comparison, give the directory of one variant.\n"
    "A reproducer of another release is repeated with today's simulation. If its actions no longer apply, replay\n"
    "searches again within its bounds.\n"
    "\n"
    "Exit status: 1 if a violation occurred, 0 if the outcome is the same and no violation, 3 if the outcome differs\n"
    "and is no violation.";

#define OPTIONS struct replay_options
static const struct option_row rows[] = {
    {ARGUMENTS("RESULT...", files)},
    {"json", NULL, "print both outcomes as JSON", FLAG(json)},
    {"quiet", NULL, "print no progress", FLAG(quiet)},
};

const struct command command_replay = {
    .name = "replay",
    .line = "repeat a run or a counterexample, and compare the outcome",
    .about = about,
    OPTION_TABLE(rows),
    .run = replay_main,
};
