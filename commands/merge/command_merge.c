/* crashq merge: gives the runs of all shards to the command that they are a part of (commands/shards/shard.h). */
#include "commands/cli/door.h"
#include "commands/shards/door.h"

static int merge_shards(const struct options *given, const GPtrArray *shards)
{
    const struct shard *first = shards->pdata[0];
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(files, g_build_filename(first->directory, "scenario.yaml", NULL));
    struct options options = *given;
    options.files = files;
    options.seed = first->seed;
    options.runs = first->runs;
    options.seed_given = options.runs_given = TRUE;
    options.only = first->only;
    options.merged = shards;
    options.merged_digest = first->digest;
    if (g_str_equal(first->command, "hunt"))
        return command_hunt_with(&options);
    return g_str_equal(first->command, "compare") ? command_compare_with(&options) : command_run_with(&options);
}

int command_merge(int argc, char **argv)
{
    struct options options;
    if (!options_parse(&options, "merge", argc, argv))
        return EXIT_USAGE;
    int status = EXIT_USAGE;
    g_autoptr(GPtrArray) shards = NULL;
    if (options.files->len == 0)
        fprintf(stderr,
                "crashq: merge takes the directories that --shard wrote. Try: crashq merge shards/* --out result\n");
    else
        shards = gather_shards(options.files, &status);
    if (shards != NULL)
        status = merge_shards(&options, shards);
    options_clear(&options);
    return status;
}
