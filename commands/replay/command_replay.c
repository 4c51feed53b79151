/* crashq replay: repeats the run or the trace of a reproducer, and reports whether the result is the same. */
#include <stdio.h>

#include "analysis/result/json.h"
#include "commands/cli/door.h"
#include "commands/replay/door.h"
#include "sim/scenario/load.h"

struct replay_options {
    GPtrArray *files;
    bool json, quiet;
};

static int replay_status(const struct replay *replay)
{
    if (replay->violated)
        return EXIT_VIOLATED;
    return replay_same(replay) && (replay_identical(replay) || replay_changed(replay)) ? EXIT_HELD : EXIT_VACUOUS;
}

static void replay_print(const struct replay *replay)
{
    const struct repro *recorded = replay->recorded;
    g_autofree char *before = violation_text(recorded->property, recorded->expectation);
    g_autofree char *now = violation_text(replay->property, replay->expectation);
    for (guint i = 0; recorded->scheduler == REPRO_LISTED && i < replay->steps; i++)
        printf("  %3u  %s%s%s\n", i + 1, (const char *)replay->texts->pdata[i],
               replay->broke[i] != NULL ? "   <- breaks " : "", replay->broke[i] != NULL ? replay->broke[i] : "");
    if (recorded->scheduler == REPRO_TIMED)
        printf("seed %" G_GUINT64_FORMAT ", %" G_GUINT64_FORMAT " events (recorded: %" G_GUINT64_FORMAT ")\n%s",
               recorded->seed, replay->steps, recorded->step, replay->first);
    if (replay_changed(replay))
        replay_print_change(replay, stdout, "");
    else if (replay->stopped != NULL)
        printf("NOT reproduced: before: %s; now: %s\n", before, replay->stopped);
    else if (!replay_same(replay))
        printf("NOT reproduced: before: %s; now: %s\n", before, now);
    else if (!replay_identical(replay))
        printf("%s again, but the events differ: fingerprint %s before, %s now (edited file, or another build?)\n",
               now, recorded->fingerprint, replay->fingerprint);
    else
        printf("reproduced: %s%s, with identical events (fingerprint %s)\n", now,
               replay->property != NULL && !replay->violated ? " (a finding, because it is not promised)" : "",
               replay->fingerprint);
}

static void json_outcome(struct json *json, const char *key, const char *property, const char *expectation,
                         const char *fingerprint, guint64 steps)
{
    json_open(json, key, '{');
    json_string(json, "property", property);
    json_string(json, "expectation", expectation);
    json_string(json, "fingerprint", fingerprint);
    json_unsigned(json, "steps", steps);
    json_close(json, '}');
}

static void json_search(struct json *json, const struct replay *replay)
{
    if (replay->outdated == NULL) {
        json_string(json, "search", NULL);
        return;
    }
    json_open(json, "search", '{');
    json_string(json, "reason", replay->outdated);
    json_unsigned(json, "states", replay->search.states);
    json_string(json, "stopped_by", replay->search.stopped_by);
    json_open(json, "actions", '[');
    for (guint i = 0; i < replay->steps; i++)
        json_string(json, NULL, replay->texts->pdata[i]);
    json_close(json, ']');
    json_close(json, '}');
}

static void replay_json(const struct replay *replay)
{
    const struct repro *recorded = replay->recorded;
    struct json json = {.text = g_string_new(NULL)};
    json_open(&json, NULL, '{');
    json_unsigned(&json, "schema", CRASHQ_FORMAT);
    json_string(&json, "crashq", CRASHQ_VERSION);
    json_string(&json, "reproducer", recorded->file);
    json_string(&json, "scheduler", recorded->scheduler == REPRO_TIMED ? "timed" : "listed");
    json_bool(&json, "reproduced", replay_same(replay));
    json_bool(&json, "identical", replay_identical(replay));
    json_bool(&json, "violated", replay->violated);
    json_outcome(&json, "recorded", recorded->property, recorded->expectation, recorded->fingerprint, recorded->step);
    json_outcome(&json, "replayed", replay->property, replay->expectation, replay->fingerprint, replay->steps);
    json_string(&json, "stopped", replay->stopped);
    json_open(&json, "written_by", '{');
    json_string(&json, "version", recorded->version);
    json_unsigned(&json, "format", recorded->format);
    json_close(&json, '}');
    json_search(&json, replay);
    json_close(&json, '}');
    fputs(json.text->str, stdout);
    g_string_free(json.text, TRUE);
}

static int replay_file(const char *file, const struct replay_options *options)
{
    int status;
    struct repro *repro = repro_load(file, &status);
    if (repro == NULL)
        return status;
    struct replay replay = {.recorded = repro};
    struct scenario *scenario = repro_scenario(repro);
    status = scenario == NULL ? EXIT_USAGE : replay_run(&replay, repro, scenario, options->quiet);
    if (status == EXIT_HELD) {
        status = replay_status(&replay);
        if (options->json)
            replay_json(&replay);
        else
            replay_print(&replay);
    }
    replay_clear(&replay);
    if (scenario != NULL)
        scenario_free(scenario);
    repro_free(repro);
    return status;
}

static int replay_main(const void *parsed)
{
    const struct replay_options *options = parsed;
    int status = EXIT_HELD;
    if (options->files->len == 0) {
        fprintf(stderr, "crashq: replay needs a results directory or its repro.yaml. Try: crashq replay out/latest\n");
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
