/* Shards: any files are refused, or are a complete study. The input has two shard.json and the end of a shard.runs,
 * separated by form feeds. It also serves as the output of squeue. fuzz_seed_journal.c covers the records of runs. */
#include <string.h>

#include "commands/study/folder/folder.h"
#include "commands/study/shards/shards.h"
#include "commands/study/shards/slurm_tools.h"
#include "models/base/check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void file_append(const char *path, const char *text)
{
    FILE *file = fopen(path, "a");
    CHECK(file != NULL && fputs(text, file) >= 0 && fclose(file) == 0);
}

static char *shard_make(const char *json, const char *end)
{
    char *directory = g_dir_make_tmp(NULL, NULL);
    g_autofree char *description = g_build_filename(directory, RESULT_SHARD_FILE, NULL);
    g_autofree char *seeds = g_build_filename(directory, SEED_JOURNAL_FILE, NULL);
    g_autofree char *runs = g_build_filename(directory, SHARD_RUNS_FILE, NULL);
    int status;
    struct seed_journal *journal =
        seed_journal_open(directory, "fuzz", &(struct output_options){.quiet = TRUE}, &status);
    seed_journal_add(journal, 1, 0, "first");
    CHECK(rename(seeds, runs) == 0);
    seed_journal_close(journal, TRUE);
    file_append(description, json);
    file_append(runs, end);
    return directory;
}

static void runs_try(const struct shard *shard)
{
    const struct study study = {.identity = "fuzz", .seed = shard->seed, .seeds = shard->runs, .parts = 1};
    g_autofree char *problem = NULL;
    struct seed_journal *runs = study_shard_runs(&study, shard->directory, shard->number, shard->count, &problem);
    CHECK((runs == NULL) == (problem != NULL));
    if (runs != NULL)
        seed_journal_close(runs, TRUE);
    CHECK(shard_is_finished(shard->directory));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *text = g_strndup(size > 0 ? (const char *)data : "", size);
    g_auto(GStrv) files = g_strsplit(text, "\f", 3);
    g_autoptr(GPtrArray) directories = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < 2 && files[i] != NULL; i++)
        g_ptr_array_add(directories, shard_make(files[i], g_strv_length(files) == 3 ? files[2] : ""));
    int status;
    g_autoptr(GPtrArray) shards = gather_shards(directories, &status);
    CHECK((shards != NULL) == (status == EXIT_HELD));
    for (guint i = 0; shards != NULL && i < shards->len; i++) {
        const struct shard *shard = shards->pdata[i];
        CHECK(shard->number == i + 1);
        CHECK(shard->count == directories->len);
        runs_try(shard);
    }
    for (guint i = 0; i < directories->len; i++)
        result_remove_tree(directories->pdata[i]);
    g_array_unref(slurm_tasks_parse(text));
    return 0;
}
