/* crashq check: explores schedules with faults at every moment. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/report/report.h"
#include "analysis/result/result.h"
#include "commands/lab/check/check.h"
#include "commands/cli/cli.h"
#include "commands/lab/protocol/protocol.h"
#include "commands/study/folder/folder.h"
#include "commands/lab/replay/replay.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/value.h"

struct check_command_options {
    struct request request;
    guint64 memory_bytes; /* 0: three quarters of the free memory */
};

static int check_status(const struct checked *checked)
{
    const struct check_result *result = &checked->result;
    g_autoptr(GArray) judged = checked_judgements(checked);
    return cli_interrupted() && result->verdict != CHECK_VIOLATION ? EXIT_INTERRUPTED : judgements_rank(judged)->status;
}

/* Whether a power loss took a message that crashq's own broker had confirmed before its fsync. With several nodes or
 * queues, the cause can be another one. */
static bool lacks_fsync(const struct checked *checked, const struct check_trace *trace)
{
    const struct scenario *scenario = checked->scenario;
    if (trace->property != PROPERTY_DURABILITY || scenario->profile != NULL || checked->shape->node_count != 1 ||
        scenario->queue_count != 1 || !scenario->queues[0].durable || fsync_before_confirm(scenario->queues[0].fsync))
        return false;
    for (uint32_t i = 0; i < trace->length; i++)
        if (trace->actions[i].power)
            return trace->actions[i].torn != TORN_WIPED;
    return false;
}

/* Prints the report without the lines that the search has printed. `directory` is NULL if it was not written. */
static void check_print(const struct checked *checked, const char *json, const char *directory, bool verbose)
{
    const struct check_result *result = &checked->result;
    g_autoptr(GString) replay = g_string_new("crashq replay");
    bool replays = directory != NULL && (result->trace_count > 0 || checked->sample.failed != NULL);
    if (replays)
        command_add(replay, "", directory);
    struct report *report = report_of_json(
        json, (struct page_wishes){.verbose = verbose, .repeat = replays ? replay->str : NULL, .directory = directory});
    report->continues = verbose && (result->round_count > 0 || (result->trace_count > 0 && !result->traces[0].stops));
    for (guint i = 0; verbose && i < report->blocks->len; i++) {
        struct page_block *block = report->blocks->pdata[i];
        block->page_only |= block_precedes_verdict(block);
    }
    for (uint32_t i = 0; i < result->trace_count; i++)
        if (lacks_fsync(checked, &result->traces[i]))
            report_labelled(report, BLOCK_TEXT, "remedy",
                            "The queue confirms a message before it is on disk. Set 'fsync: each'.");
    report_labelled(report, BLOCK_TEXT, "speed", "%.2f million transitions per second, in %.1f MB",
                     (double)result->transitions / checked->seconds / 1e6, (double)result->bytes / 1e6)
        ->detail = true;
    if (directory != NULL)
        report_labelled(report, BLOCK_CODE, "written", "%s", directory);
    report_print(report);
}

static int check_scenario(struct checked *checked, const struct request *request, const struct search_wishes *wishes)
{
    g_autofree char *directory = result_directory(request, checked->scenario->name, "check");
    if (!result_directory_usable(directory))
        return EXIT_IO;
    if (!check_start(checked->scenario, &checked->start, &checked->broken_before))
        return EXIT_VACUOUS;
    if (properties_any(checked->broken_before)) /* a counterexample would not show the cause */
        properties_drop(&checked->expected, PROPERTIES_OF_FATES);
    const struct scenario_fault *untested = fault_preventing_pass(checked->shape);
    if (untested != NULL && !request->output.quiet)
        cli_say(stderr, "crashq: this check cannot pass, because it cannot test the fault '%s'. It still looks for a "
                        "failure\n",
                untested->name);
    g_autoptr(checked_t) alone = failing_queue_find(checked, wishes);
    checked = alone != NULL ? alone : checked;
    checked_search(checked, wishes);
    checked_confirm(checked, SAMPLE_EVENTS);
    int stored = checked_write(checked, &request->output, directory) ? EXIT_HELD : EXIT_IO;
    g_autofree char *json = checked_json(checked, TRUE);
    if (request->output.json)
        cli_print(json);
    else
        check_print(checked, json, stored == EXIT_HELD ? directory : NULL, request->output.verbose);
    return exit_worst(check_status(checked), stored);
}

static int check_file(const char *file, const struct request *request, const struct search_wishes *wishes)
{
    int status;
    struct scenario *scenario = cli_load(file, &request->input, &status);
    if (scenario == NULL)
        return status;
    g_autoptr(checked_t) checked = checked_new(scenario);
    if (!cli_simulates(checked->scenario, CHECK_NEEDS_SIMULATOR))
        return EXIT_USAGE;
    g_autofree char *obstacle = checked_obstacle(checked);
    if (obstacle == NULL)
        return check_scenario(checked, request, wishes);
    cli_say(stderr, "%s: %s\n", file, obstacle);
    return EXIT_USAGE;
}

static int check_main(const void *parsed)
{
    const struct check_command_options *options = parsed;
    const struct request *request = &options->request;
    const struct search_wishes wishes = {.jobs = request->jobs,
                                         .memory_bytes = options->memory_bytes,
                                         .quiet = request->output.quiet,
                                         .prints_rounds = request->output.verbose && !request->output.json};
    if (request->input.files->len != 1) {
        cli_say(stderr, "crashq: check takes one scenario. Try: crashq check scenarios/check/no-fsync.yaml\n");
        return EXIT_USAGE;
    }
    if (!result_directory_available(request))
        return EXIT_USAGE;
    if (request->input.replication != NULL)
        return designs_check(request, wishes);
    return check_file(request->input.files->pdata[0], request, &wishes);
}

static bool memory_parse(const char *name, const char *text, void *member)
{
    guint64 *bytes = member;
    g_autofree char *problem = value_size(text, bytes);
    if (problem == NULL && *bytes > 0)
        return true;
    cli_say(stderr, "crashq: --%s takes a size above 0, such as 500MB or 4GB, not '%s'\n", name, text);
    return false;
}

static bool states_parse(const char *name, const char *text, void *member)
{
    g_autofree char *set = g_strconcat("check.states=", text, NULL);
    return option_number(name, text, G_MAXUINT64, &(guint64){0}) && option_append(name, set, member);
}

static bool for_parse(const char *name, const char *text, void *member)
{
    g_autofree char *set = g_strconcat("check.for=", text, NULL);
    return option_append(name, set, member);
}

static const char about[] =
    "Tries faults at every possible moment, instead of at the times listed under 'faults:'. The search starts with\n"
    "one fault and the usual order of events. It then allows one reordering, then two faults, and so on, for 60\n"
    "seconds. Half of that time goes to random walks with many faults, which can find deeper bugs but prove nothing.\n"
    "The last stage tries to cover every order, which works for small scenarios. Set other bounds under 'check:' in\n"
    "the scenario; see 'crashq list keys --all'.\n"
    "\n"
    "Prints what the search covered, and a counterexample for each property that can be violated. A failure is shown\n"
    "without faults, or with the scenario's own kinds, if a short search finds that. --verbose shows all its steps.\n"
    "Results are saved in out/NAME-check: result.json and, after a violation, repro.yaml for 'crashq replay'.\n"
    "\n"
    "A check can test expectations that forbid lost, dropped or duplicated messages, or failed publishes. These\n"
    "pass only if the search exercised every fault and queue policy in the scenario. Other expectations are UNSURE.\n"
    "Before they pass, the scenario is also run with up to 100 seeds. A failing seed fails the check.\n"
    "\n"
    "With --replication, it says whether each design can lose, duplicate or reorder a message, and with which fault.";

#define OPTIONS struct check_command_options
static const struct option_row rows[] = {
    {ARGUMENTS("FILE", request.input.files)},
    OPTIONS_INPUT(request.input),
    {"replication", "LIST", "say whether these designs, such as all, can lose, duplicate or reorder a message",
     STRING(request.input.replication)},
    OPTION_MODEL,
    OPTIONS_NO_BROKER(request.input.sets),
    {"states", "N", "stop after N states; the same as --set check.states=N",
     REPEATED(states_parse, request.input.sets)},
    {"for", "TIME", "search for this long, such as 10s; the same as --set check.for=TIME",
     REPEATED(for_parse, request.input.sets)},
    {"memory", "SIZE", "use at most this much memory, such as 4GB (default: three quarters of the free memory)",
     PARSED(memory_parse, guint64, memory_bytes)},
    OPTION_JOBS(request.jobs),
    OPTIONS_OUTPUT(request.output),
};

const struct command command_check = {
    .name = "check",
    .line = "model-check a scenario by trying faults at every moment",
    .about = about,
    OPTION_TABLE(rows),
    .run = check_main,
};
