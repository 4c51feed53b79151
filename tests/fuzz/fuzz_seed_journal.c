/* Journals of seeds: any bytes behind an intact record leave it readable, and any text is a record of a run or is
 * refused. */
#include <string.h>
#include <unistd.h>

#include "commands/study/experiment/experiment.h"
#include "commands/study/folder/folder.h"
#include "models/base/check.h"
#include "sim/scenario/load.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void journal_try(const char *text, const uint8_t *data, size_t size)
{
    g_autofree char *directory = g_dir_make_tmp(NULL, NULL);
    g_autofree char *path = g_build_filename(directory, SEED_JOURNAL_FILE, NULL);
    struct output_options options = {.resume = TRUE, .quiet = TRUE};
    int status;
    struct seed_journal *writer = seed_journal_open(directory, "fuzz", &options, &status);
    guint64 seed = digest_bytes(data, size, 0).low; /* so that the input has no record of it */
    seed_journal_add(writer, seed, 0, text);
    FILE *file = fopen(path, "a");
    CHECK(file != NULL && fwrite(data, 1, size, file) == size && fclose(file) == 0);
    struct seed_journal *reader = seed_journal_open(directory, "fuzz", &options, &status);
    g_autofree char *found = seed_journal_find(reader, seed, 0);
    CHECK(g_strcmp0(found, text) == 0);
    seed_journal_close(reader, TRUE);
    seed_journal_close(writer, TRUE);
    rmdir(directory);
}

/* The text replaces the end of a true record, where the lists are. */
static void record_try(const char *text)
{
    static const char scenario[] = "{duration: 4s, measures: {deadline: 200ms},"
                                   " queues: {q: {}}, producers: {p: {queue: q, rate: 20/s}},"
                                   " consumers: {c: {queue: q}}, faults: [{at: 1s, kill: n1, restart: 2s}]}";
    static struct experiment *experiment;
    if (experiment == NULL) {
        g_autoptr(GPtrArray) problems = NULL;
        experiment = experiment_run(scenario_load_bytes("fuzz.yaml", scenario, strlen(scenario), NULL, &problems), 1, 3,
                                    1, TRUE);
    }
    g_autofree char *record = run_record_text(experiment, experiment->results->pdata[2]);
    size_t length = MIN(strlen(text), strlen(record));
    g_strlcpy(record + strlen(record) - length, text, length + 1);
    run_result_free(run_record_read(experiment, 1, record));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree char *text = g_strndup(size > 0 ? (const char *)data : "", size);
    journal_try(text, data, size);
    record_try(text);
    return 0;
}
