/* crashq merge: joins shards into one result. A shard is a directory with a part of a command's runs, made with
 * --shard. The merge calls the original command with these finished runs (commands/study/shards/shard.c). */
#include "commands/cli/cli.h"
#include "commands/study/shards/shards.h"

static int merge_shards(const struct request *given, const GPtrArray *shards)
{
    const struct shard *first = shards->pdata[0];
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(files, g_build_filename(first->directory, "scenario.yaml", NULL));
    struct request request = {
        .input = {.files = files, .sets = given->input.sets, .only = first->only},
        .seeds = {.seed = first->seed, .runs = first->runs, .seed_given = true, .runs_given = true},
        .jobs = given->jobs,
        .shards = {.merged = shards, .merged_digest = first->digest},
        .output = given->output,
    };
    const struct command *command = command_find(first->command);
    if (command != NULL && command->merge != NULL)
        return command->merge(&request);
    cli_say(stderr, "crashq: this program cannot merge the shards of '%s'. Use the one that wrote %s\n", first->command,
            first->directory);
    return EXIT_USAGE;
}

static int merge_main(const void *parsed)
{
    const struct request *request = parsed;
    int status = EXIT_USAGE;
    g_autoptr(GPtrArray) shards = NULL;
    if (request->input.files->len == 0)
        cli_say(stderr,
                "crashq: merge takes the directories that --shard wrote. Try: crashq merge shards/* --out result\n");
    else
        shards = gather_shards(request->input.files, &status);
    if (shards != NULL)
        status = merge_shards(request, shards);
    return status;
}

static const char about[] =
    "Combines the directories that 'run', 'compare', 'hunt', 'test', 'tune' or 'audit' wrote with --shard. The\n"
    "files and exit code are the same as without --shard. Shards that are missing, duplicated, incomplete or from\n"
    "another study are reported as errors.\n"
    "\n"
    "Some 'tune' and 'audit' runs depend on earlier results, so they happen during the merge. An audit also rereads\n"
    "its input files, from the same paths that the shards used.\n"
    "\n"
    "  crashq compare mine.yaml --runs 1000 --shard 1/2 --out shards/1\n"
    "  crashq compare mine.yaml --runs 1000 --shard 2/2 --out shards/2\n"
    "  crashq merge shards/* --out result";

#define OPTIONS struct request
static const struct option_row rows[] = {
    {ARGUMENTS("DIR...", input.files)},
    OPTION_WORKLOAD(input.sets),
    OPTION_JOBS(jobs),
    OPTION_NO_RERUNS("skip the search for causes and fixes"),
    {"resume", NULL, "continue an interrupted merge", FLAG(output.resume)},
    OPTIONS_OUTPUT(output),
};

const struct command command_merge = {
    .name = "merge",
    .line = "combine a study's shards into one result",
    .about = about,
    OPTION_TABLE(rows),
    .run = merge_main,
};
