#include "commands/study/experiment/resume.h"

#include <string.h>

#include "analysis/result/door.h"
#include "commands/cli/door.h"
#include "commands/study/experiment/earlier.h"
#include "commands/study/experiment/run_record.h"
#include "commands/study/folder/door.h"
#include "commands/study/shards/door.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml_tree.h"

#define STAMP_FILE ".crashq-stamp" /* IDENTITY SEEDS */

static void checksum_add(GChecksum *checksum, const char *text)
{
    g_checksum_update(checksum, (const guchar *)text, (gssize)strlen(text) + 1);
}

GPtrArray *resume_recordings(const struct scenario *base)
{
    GPtrArray *recordings = recordings_new();
    struct tree_node *source = tree_copy(base->source != NULL ? base->source : base->tree);
    recordings_take(recordings, base, source);
    tree_free(source);
    return recordings;
}

static void checksum_add_tree(GChecksum *checksum, const struct scenario *scenario, const struct tree_node *tree)
{
    g_autoptr(GPtrArray) recordings = resume_recordings(scenario);
    struct scenario copy = *scenario;
    copy.tree = tree_copy(tree);
    recordings_take(recordings, scenario, copy.tree);
    g_autofree char *settings = scenario_explain(&copy, 0);
    tree_free(copy.tree);
    checksum_add(checksum, settings);
    for (guint i = 0; i < recordings->len; i++)
        checksum_add(checksum, ((const struct recording *)recordings->pdata[i])->text);
}

char *resume_scenario_digest(const struct scenario *scenario)
{
    g_autoptr(GChecksum) checksum = g_checksum_new(G_CHECKSUM_SHA256);
    checksum_add_tree(checksum, scenario, scenario->tree);
    return g_strdup(g_checksum_get_string(checksum));
}

/* The points of a sweep have no trees: the source, their variants and their values describe them. */
static char *identity_new(const struct resume *resume, const GPtrArray *scenarios, const struct scenario *swept,
                          guint64 seed)
{
    g_autoptr(GChecksum) checksum = g_checksum_new(G_CHECKSUM_SHA256);
    checksum_add(checksum, resume->command);
    if (swept != NULL)
        checksum_add_tree(checksum, swept, swept->source);
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        checksum_add(checksum, scenario_variant(scenario));
        if (swept == NULL)
            checksum_add_tree(checksum, resume->base, scenario->tree);
        for (uint32_t path = 0; path < scenario->varied_count; path++)
            checksum_add(checksum, scenario->varied[path].value);
    }
    return g_strdup_printf("%s %" G_GUINT64_FORMAT " ", g_checksum_get_string(checksum), seed);
}

static gboolean directory_has(const char *directory, const char *name)
{
    g_autofree char *path = g_build_filename(directory, name, NULL);
    return g_file_test(path, G_FILE_TEST_EXISTS);
}

/* Whether the command runs all the seeds of the result in the directory. */
static gboolean stamp_is_covered(const char *directory, const char *identity, guint64 runs)
{
    g_autofree char *path = g_build_filename(directory, STAMP_FILE, NULL), *stamp = NULL;
    return g_file_get_contents(path, &stamp, NULL, NULL) && g_str_has_prefix(stamp, identity) &&
           g_ascii_strtoull(stamp + strlen(identity), NULL, 10) <= runs;
}

/* False: --resume would replace another result, as only --force may; an error was printed. */
static gboolean resume_is_safe(const char *directory, const char *identity, const struct request *request,
                               const GPtrArray *scenarios, const struct scenario *swept, guint64 seed)
{
    if (directory_has(directory, SEED_JOURNAL_FILE) ||
        (request->shards.slurm && directory_has(directory, RESULT_SLURM_FOLDER)) ||
        !directory_has(directory, "result.json"))
        return TRUE;
    if (request->output.out != NULL && !request->output.force &&
        !stamp_is_covered(directory, identity, request->seeds.runs) &&
        (scenarios == NULL || !earlier_is_covered(directory, scenarios, swept, seed, request->seeds.runs))) {
        cli_say(stderr,
                "crashq: cannot resume: %s holds the result of another scenario, other options or another version. "
                "Choose another directory, or add --force to replace it\n",
                directory);
        return FALSE;
    }
    if (!request->output.quiet)
        cli_say(stderr, "crashq: the result in %s is finished, so all seeds run again\n", directory);
    return TRUE;
}

static struct seed_journal *identity_claim(struct resume *resume, const char *identity, const struct request *request,
                                           const char *directory, const GPtrArray *scenarios,
                                           const struct scenario *swept, guint64 seed, int *ret_status)
{
    struct seed_journal *journal = NULL;
    if (!result_directory_usable(directory))
        *ret_status = EXIT_IO;
    else if (request->output.resume && !resume_is_safe(directory, identity, request, scenarios, swept, seed))
        *ret_status = EXIT_USAGE;
    else
        journal = seed_journal_open(directory, identity, &request->output, ret_status);
    if (journal == NULL)
        return NULL;
    resume->journals = g_slist_prepend(resume->journals, journal);
    g_free(resume->stamp);
    resume->stamp = g_strdup_printf("%s%" G_GUINT64_FORMAT "\n", identity, request->seeds.runs);
    return journal;
}

struct seed_journal *resume_claim(struct resume *resume, const GPtrArray *scenarios, const struct scenario *swept,
                                  guint64 seed, const struct request *request, const char *directory, int *ret_status)
{
    g_autofree char *identity = identity_new(resume, scenarios, swept, seed);
    return identity_claim(resume, identity, request, directory, NULL, NULL, seed, ret_status);
}

static char *shard_simulate(void *experiments, guint64 seed, guint part)
{
    struct experiment *experiment = ((GPtrArray *)experiments)->pdata[part];
    struct run_result *result = experiment_run_compact(experiment, seed);
    char *record = run_record_text(experiment, result);
    run_result_free(result);
    return record;
}

GPtrArray *resume_run(struct resume *resume, const GPtrArray *scenarios, const struct scenario *swept, guint64 seed,
                      const struct request *request, const char *directory, int *ret_status)
{
    g_autofree char *identity = identity_new(resume, scenarios, swept, seed);
    const struct study study = {.command = resume->command,
                                .request = request,
                                .base = resume->base,
                                .identity = identity,
                                .seed = seed,
                                .seeds = request->seeds.runs,
                                .parts = scenarios->len};
    if (request->shards.number > 0) {
        g_autoptr(GPtrArray) parts = experiments_new(scenarios);
        *ret_status = study_run_shard(&study, directory, shard_simulate, parts);
        return NULL;
    }
    struct seed_journal *journal =
        identity_claim(resume, identity, request, directory, scenarios, swept, seed, ret_status);
    if (journal != NULL)
        *ret_status = gather_runs(&study, directory, journal);
    if (*ret_status != EXIT_HELD)
        return NULL;
    if (request->shards.slurm)
        resume->slurm_directory = g_strdup(directory);
    GPtrArray *experiments = experiments_run_precisely(scenarios, seed, request, journal);
    if (cli_interrupted() && !request->output.quiet && (request->seeds.runs > 1 || scenarios->len > 1))
        cli_say(stderr, "crashq: to continue, repeat the command with --resume\n");
    if (experiments == NULL) {
        *ret_status = EXIT_INTERRUPTED;
        return NULL;
    }
    const struct experiment *first = experiments->pdata[0];
    g_free(resume->stamp);
    resume->stamp = g_strdup_printf("%s%u\n", identity, first->results->len);
    return experiments;
}

struct result_file resume_stamp(const struct resume *resume)
{
    return (struct result_file){.name = STAMP_FILE, .text = resume->stamp};
}

void resume_end(struct resume *resume, int status)
{
    gboolean complete = status == EXIT_HELD || status == EXIT_VACUOUS || status == EXIT_VIOLATED;
    for (GSList *at = resume->journals; at != NULL; at = at->next)
        seed_journal_close(at->data, complete);
    g_slist_free(resume->journals);
    if (complete && resume->slurm_directory != NULL)
        slurm_forget(resume->slurm_directory);
    g_free(resume->slurm_directory);
    g_free(resume->stamp);
    *resume = (struct resume){0};
}
