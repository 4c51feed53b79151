/* `crashq merge` of 100,000 runs of the README's comparison, in 20 shards. Their simulation would take an hour, so the
 * shards repeat the records of a sample under other seeds, and the sample gives the time of the simulation.
 *
 * Usage: bench_merge [RUNS]. It needs ./crashq, and 2 GB in the directory for temporary files. */
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "commands/study/folder/folder.h"
#include "commands/study/shards/shards.h"
#include "models/base/check.h"
#include "models/base/digest.h"

enum { VARIANTS = 4, SAMPLE_SEEDS = 25, SHARDS = 20 };

static double children_seconds(struct rusage *ret_usage)
{
    getrusage(RUSAGE_CHILDREN, ret_usage);
    return (double)(ret_usage->ru_utime.tv_sec + ret_usage->ru_stime.tv_sec) +
           (double)(ret_usage->ru_utime.tv_usec + ret_usage->ru_stime.tv_usec) / 1e6;
}

/* Returns the processor time. The command finds the directory in $0. */
static double shell(const char *command, const char *directory)
{
    const char *words[] = {"/bin/sh", "-c", command, directory, NULL};
    struct rusage usage;
    double before = children_seconds(&usage);
    int status;
    CHECK(g_spawn_sync(NULL, (char **)words, NULL, G_SPAWN_STDOUT_TO_DEV_NULL, NULL, NULL, NULL, NULL, &status, NULL));
    CHECK(status == 0);
    return children_seconds(&usage) - before;
}

/* `lines` are those of the sample's journal, in the order of their runs. */
static void shard_write(const char *directory, const struct shard *shard, char **lines)
{
    g_autofree char *own = g_strdup_printf("%s/shard-%u", directory, (guint)shard->number), *json = shard_json(shard);
    g_autofree char *description = g_build_filename(own, RESULT_SHARD_FILE, NULL),
                    *runs = g_build_filename(own, SHARD_RUNS_FILE, NULL);
    shell("cp -r \"${0%/*}/sample\" \"$0\"", own);
    CHECK(g_file_set_contents(description, json, -1, NULL));
    FILE *to = fopen(runs, "w");
    CHECK(to != NULL);
    fprintf(to, "%s\n", lines[0]);
    const struct study study = {.seeds = shard->runs, .parts = VARIANTS};
    for (guint64 run = study_runs_until(&study, shard->number - 1, SHARDS);
         run < study_runs_until(&study, shard->number, SHARDS); run++) {
        g_auto(GStrv) words = g_strsplit(lines[1 + run % (SAMPLE_SEEDS * VARIANTS)], " ", 3);
        g_autofree char *body = g_strdup_printf("%" G_GUINT64_FORMAT " %s", shard->seed + run / VARIANTS, words[2]);
        fprintf(to, "%016" G_GINT64_MODIFIER "x %s\n", digest_bytes(body, strlen(body), 0).low, body);
    }
    CHECK(fclose(to) == 0);
}

int main(int argc, char **argv)
{
    guint64 runs = argc > 1 ? strtoull(argv[1], NULL, 10) : 100000;
    g_autofree char *directory = g_dir_make_tmp(NULL, NULL), *sample = g_build_filename(directory, "sample", NULL);
    g_autofree char *path = g_build_filename(sample, SHARD_RUNS_FILE, NULL), *journal = NULL;
    g_autofree char *simulate = g_strdup_printf("./crashq compare scenarios/start-here/primary-crash.yaml --runs %d "
                                                "--jobs 1 --shard 1/1 --quiet --out \"$0\"",
                                                SAMPLE_SEEDS);
    double simulation_s = shell(simulate, sample) * (double)runs / (SAMPLE_SEEDS * VARIANTS);
    int status;
    struct shard *shard = shard_read(sample, &status);
    CHECK(shard != NULL && g_file_get_contents(path, &journal, NULL, NULL));
    g_auto(GStrv) lines = g_strsplit(journal, "\n", -1);
    CHECK(g_strv_length(lines) == 2 + SAMPLE_SEEDS * VARIANTS);
    shard->runs = runs / VARIANTS;
    shard->count = SHARDS;
    for (shard->number = 1; shard->number <= SHARDS; shard->number++)
        shard_write(directory, shard, lines);
    double merge_s = shell("./crashq merge \"$0\"/shard-* --quiet --out \"$0/result\"", directory);
    struct rusage usage;
    children_seconds(&usage);
    printf("merging %" G_GUINT64_FORMAT " runs of the README's comparison, made from a sample of %d\n", runs,
           SAMPLE_SEEDS * VARIANTS);
    printf("  %.1f s of processor time, %.2f %% of their simulation (goal: below 1); %.0f MB (goal: below 500)\n",
           merge_s, 100 * merge_s / simulation_s, (double)usage.ru_maxrss * 1024 / 1e6);
    result_remove_tree(directory);
    shard_free(shard);
    return 0;
}
