/* Divides the runs of a command among machines for `--shard I/N`, and writes the directory of each part (shard).
 *
 * A study is all runs of one `run`, `compare`, `hunt` or `test`: seed by seed, and for each seed its parts, such as
 * variants. Shard i of N has the i-th of N equal stretches of this list, so each shard has its share of the slow
 * variants.
 *
 * `tune` and `audit` choose later runs from earlier ones. Their study has only runs that are known in advance, and the
 * merge performs the others. */
#include "commands/study/shards/shards.h"

#include <errno.h>
#include <string.h>

#include "analysis/report/report.h"
#include "commands/study/folder/folder.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

gboolean study_options_valid(const struct request *request, const char *conflict)
{
    const struct {
        gboolean given;
        const char *problem;
    } conflicts[] = {
        {request->seeds.precision > 0, "needs a fixed number of seeds: replace --precision with --runs"},
        {conflict != NULL, conflict},
        {request->input.files->len > 1, "works with one scenario only; run the others separately"},
        {request->shards.number > 0 && (request->shards.slurm || request->shards.tasks > 0),
         "runs one shard here: remove it, or --on and --shards"},
        {request->shards.slurm && request->shards.tasks == 0, "needs the number of tasks: add for example --shards 20"},
        {!request->shards.slurm && request->shards.tasks > 0,
         "needs --on slurm. To run one shard here, write for example --shard 1/4"},
    };
    const char *option = request->shards.number > 0  ? "--shard"
                         : request->shards.slurm     ? "--on slurm"
                         : request->shards.tasks > 0 ? "--shards"
                                                     : NULL;
    for (size_t i = 0; option != NULL && i < G_N_ELEMENTS(conflicts); i++) {
        if (conflicts[i].given) {
            cli_say(stderr, "crashq: %s %s\n", option, conflicts[i].problem);
            return FALSE;
        }
    }
    return TRUE;
}

guint64 study_runs_until(const struct study *study, guint64 number, guint64 count)
{
    return study->seeds * study->parts * number / count;
}

struct seed_journal *study_shard_runs(const struct study *study, const char *directory, guint64 number, guint64 count,
                                      char **ret_problem)
{
    g_autofree char *path = g_build_filename(directory, SHARD_RUNS_FILE, NULL);
    struct seed_journal *journal = seed_journal_load(path, study->identity, study->of_program, ret_problem);
    if (journal == NULL)
        return NULL;
    guint64 first = study_runs_until(study, number - 1, count), end = study_runs_until(study, number, count), found = 0;
    for (guint64 run = first; run < end; run++) {
        guint part =
            study->part_numbers != NULL ? study->part_numbers[run % study->parts] : (guint)(run % study->parts);
        found += seed_journal_has(journal, study->seed + run / study->parts, part) ? 1 : 0;
    }
    if (found == end - first)
        return journal;
    *ret_problem =
        g_strdup_printf("only %" G_GUINT64_FORMAT " of its %" G_GUINT64_FORMAT " runs are intact", found, end - first);
    seed_journal_close(journal, FALSE);
    return NULL;
}

/* ---- the files that describe a shard ---- */

struct description {
    char *json, *source;
    GPtrArray *recordings;
};

static char *description_digest(const struct description *description)
{
    g_autoptr(GChecksum) checksum = g_checksum_new(G_CHECKSUM_SHA256);
    g_checksum_update(checksum, (const guchar *)description->source, -1);
    for (guint i = 0; i < description->recordings->len; i++) {
        const struct recording *recording = description->recordings->pdata[i];
        g_checksum_update(checksum, (const guchar *)recording->text, (gssize)strlen(recording->text) + 1);
    }
    return g_strdup(g_checksum_get_string(checksum));
}

static struct description description_new(const struct study *study, guint number)
{
    const struct request *request = study->request;
    struct description description = {.recordings = recordings_new()};
    struct scenario copy = *study->base;
    copy.source = tree_copy(copy.source != NULL ? copy.source : copy.tree);
    recordings_take(description.recordings, &copy, copy.source);
    description.source = scenario_source(&copy, study->seed);
    tree_free(copy.source);
    g_autofree char *build = build_id(), *digest = description_digest(&description),
                    *command = g_strdup(study->command);
    g_autofree char *only = g_strdup(request->input.only);
    description.json =
        shard_json(&(struct shard){.version = CRASHQ_VERSION,
                                   .build = build,
                                   .scenario = copy.name,
                                   .digest = digest,
                                   .command = command,
                                   .only = only,
                                   .seed = study->seed,
                                   .words = study->words,
                                   .runs = study->runs != 0 ? study->runs : study->seeds,
                                   .number = number,
                                   .count = request->shards.slurm ? request->shards.tasks : request->shards.of});
    return description;
}

static void description_clear(struct description *description)
{
    g_free(description->json);
    g_free(description->source);
    g_ptr_array_unref(description->recordings);
}

/* The caller reads the copy back, and so finds a failure. */
static void file_copy(FILE *to, const void *path)
{
    FILE *from = fopen(path, "re");
    if (from == NULL)
        return;
    char bytes[BUFSIZ];
    for (size_t count; (count = fread(bytes, 1, sizeof bytes, from)) > 0;)
        fwrite(bytes, 1, count, to);
    fclose(from);
}

static int description_write(const struct description *description, const char *directory, gboolean finished)
{
    g_autofree char *journal = g_build_filename(directory, SEED_JOURNAL_FILE, NULL);
    const struct result_file files[] = {
        {.name = "scenario.yaml", .text = description->source},
        {.name = RESULT_SHARD_FILE, .text = description->json},
        {.name = SHARD_RUNS_FILE, .write = finished ? file_copy : NULL, .content = journal}};
    struct output_options unlinked = {.out = directory}; /* out/latest is for results */
    return result_write(&unlinked, directory, files, G_N_ELEMENTS(files), description->recordings) ? EXIT_HELD
                                                                                                   : EXIT_IO;
}

/* False: --resume would replace other work; an error was printed. */
static gboolean description_continues(const struct description *description, const char *directory)
{
    g_autofree char *path = g_build_filename(directory, RESULT_SHARD_FILE, NULL), *stored = NULL;
    g_autofree char *result = g_build_filename(directory, "result.json", NULL);
    if (g_file_get_contents(path, &stored, NULL, NULL) ? g_str_equal(stored, description->json)
                                                       : !g_file_test(result, G_FILE_TEST_EXISTS))
        return TRUE;
    if (stored_json_blocks_resume(directory, stored != NULL ? RESULT_SHARD_FILE : "result.json"))
        return FALSE;
    cli_say(stderr,
            "crashq: cannot resume: %s belongs to another scenario, other options or another build of crashq. "
            "Repeat the first command, or start again with --force instead of --resume\n",
            directory);
    return FALSE;
}

gboolean study_is_in(const struct study *study, const char *directory)
{
    struct description description = description_new(study, 1);
    g_autofree char *path = g_build_filename(directory, RESULT_SHARD_FILE, NULL), *stored = NULL;
    gboolean same = g_file_get_contents(path, &stored, NULL, NULL) && g_str_equal(stored, description.json);
    description_clear(&description);
    return same;
}

int study_write(const struct study *study, const char *directory)
{
    struct description description = description_new(study, 1);
    gboolean refused = study->request->output.resume && !description_continues(&description, directory);
    int status = refused ? EXIT_USAGE : description_write(&description, directory, FALSE);
    description_clear(&description);
    return status;
}

/* ---- one shard ---- */

int study_shard_reopen(const struct study *study, const char *directory)
{
    if (!result_directory_usable(directory))
        return EXIT_IO;
    if (!study->request->output.resume)
        return EXIT_HELD;
    struct description description = description_new(study, study->request->shards.number);
    gboolean continues = description_continues(&description, directory);
    description_clear(&description);
    if (!continues)
        return EXIT_USAGE;
    g_autofree char *runs = g_build_filename(directory, SHARD_RUNS_FILE, NULL);
    g_autofree char *journal = g_build_filename(directory, SEED_JOURNAL_FILE, NULL);
    if (g_file_test(journal, G_FILE_TEST_EXISTS) || rename(runs, journal) == 0 || errno == ENOENT)
        return EXIT_HELD;
    cli_say(stderr, "crashq: cannot rename %s: %s\n", runs, g_strerror(errno));
    return EXIT_IO;
}

int study_shard_write(const struct study *study, const char *directory, bool finished)
{
    const struct shard_options *shards = &study->request->shards;
    struct description description = description_new(study, shards->number);
    int status = description_write(&description, directory, finished);
    description_clear(&description);
    if (status != EXIT_HELD || !finished)
        return status;
    g_autofree char *problem = NULL;
    struct seed_journal *written = study_shard_runs(study, directory, shards->number, shards->of, &problem);
    if (written == NULL) {
        cli_say(stderr, "crashq: cannot write %s: %s. Repeat the command with --resume\n", directory, problem);
        return EXIT_IO;
    }
    seed_journal_close(written, FALSE);
    return EXIT_HELD;
}

void study_shard_print(const struct study *study, const char *directory)
{
    const struct shard_options *shards = &study->request->shards;
    if (study->request->output.json) {
        struct description description = description_new(study, shards->number);
        cli_print(description.json);
        description_clear(&description);
        return;
    }
    guint64 runs =
        study_runs_until(study, shards->number, shards->of) - study_runs_until(study, shards->number - 1, shards->of);
    struct report *report =
        report_of_shard(study->base->name, shards->number, shards->of, runs, study->seeds * study->parts);
    report_labelled(report, BLOCK_CODE, "written", "%s", directory);
    report_print(report);
}
