/* Runs the scenarios (cases) of `crashq audit` in parallel. It stores each finished run in a journal, so that
 * --resume and a merge of shards do not repeat it. */
#include "commands/deployment/audit/trials/batch.h"

#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define REMEMBERED_BYTES_MAX (UINT64_C(64) << 20) /* later runs are only in the journal */

struct batches {
    const struct request *request;
    struct resume resume;
    guint64 seed;              /* the first one in the journal */
    const struct batch *batch; /* the current one */
    char **digests;            /* ... by case */
    guint *parts;              /* ... in the journal. Two digests can get one part, so each text begins with its key */
    GMutex mutex;              /* protects the following members */
    GHashTable *texts;         /* run_identity() -> the line of that run in the journal */
    guint64 text_bytes, simulated;
};

/* ---- one run ---- */

/* Frees the tree. */
static char *digest_new(struct tree_node *tree)
{
    tree_remove(tree, "name");
    tree_remove(tree, "description");
    g_autofree char *text = tree_yaml(tree);
    tree_free(tree);
    return g_compute_checksum_for_string(G_CHECKSUM_SHA256, text, -1);
}

struct case_run {
    struct tree_node *tree;
    struct scenario *scenario; /* NULL: see `problems` */
    GPtrArray *problems;
    struct experiment *experiment;
    guint64 seed;
    char *key; /* "DIGEST SEED " */
    struct run_result *run;
    char *line; /* the key and the run_record_text(); NULL: the journal has it already */
};

static struct case_run *record_new(const struct batches *batches, const struct task *task)
{
    const struct batch *batch = batches->batch;
    guint index = (guint)(task->number % batch->cases);
    struct case_run *record = g_new0(struct case_run, 1);
    record->tree = batch->tree(batch->context, index);
    record->scenario = scenario_load_filled(batch->file, record->tree, &record->problems);
    if (record->scenario == NULL)
        return record;
    record->experiment = experiment_new(record->scenario);
    record->seed = record->scenario->seed + task->number / batch->cases;
    record->key = g_strdup_printf("%s %" G_GUINT64_FORMAT " ", batches->digests[index], record->seed);
    return record;
}

static void record_free(void *data)
{
    struct case_run *record = data;
    g_free(record->line);
    run_result_free(record->run);
    g_free(record->key);
    experiment_free(record->experiment);
    g_clear_pointer(&record->problems, g_ptr_array_unref);
    scenario_free(record->scenario);
    tree_free(record->tree);
    g_free(record);
}

/* Frees a record that lacks its run, and then returns NULL. */
static struct case_run *record_finished(struct case_run *record)
{
    if (record->scenario != NULL && record->run == NULL)
        g_clear_pointer(&record, record_free);
    return record;
}

/* A plan comes from rewritten files, so it spells the settings of its probes in another way. With all defaults, their
 * scenarios are equal. */
static char *run_identity(const struct case_run *record)
{
    g_autofree char *digest = digest_new(tree_copy(record->scenario->tree));
    return g_strdup_printf("%s %" G_GUINT64_FORMAT, digest, record->seed);
}

static void record_simulate(struct batches *batches, struct case_run *record, const char *identity)
{
    struct experiment *experiment = record->experiment;
    gint64 cut_ns;
    record->run = run_one(experiment->shape, record->seed, TRUE, &cut_ns);
    if (record->run == NULL)
        return;
    if (experiment->names == NULL)
        experiment->names = measure_names_new(record->run->measures);
    record->run->measures = measures_compact(record->run->measures, experiment->names, experiment->scenario);
    g_autofree char *text = run_record_text(experiment, record->run);
    record->line = g_strconcat(record->key, text, NULL);
    g_mutex_lock(&batches->mutex);
    batches->simulated++;
    batches->text_bytes += strlen(record->line);
    if (batches->text_bytes <= REMEMBERED_BYTES_MAX && !g_hash_table_contains(batches->texts, identity))
        g_hash_table_insert(batches->texts, g_strdup(identity), g_strdup(record->line));
    g_mutex_unlock(&batches->mutex);
}

/* The keys of equal runs have the same length. */
static void record_remember(struct case_run *record, const char *line)
{
    const char *text = line + strlen(record->key);
    record->run = run_record_read(record->experiment, record->seed, text);
    if (record->run != NULL && !g_str_has_prefix(line, record->key))
        record->line = g_strconcat(record->key, text, NULL);
}

static void *record_perform(void *context, const struct task *task)
{
    struct batches *batches = context;
    struct case_run *record = record_new(batches, task);
    if (record->scenario == NULL)
        return record;
    g_autofree char *identity = run_identity(record);
    g_mutex_lock(&batches->mutex);
    const char *line = g_hash_table_lookup(batches->texts, identity);
    g_mutex_unlock(&batches->mutex);
    if (line != NULL)
        record_remember(record, line);
    if (record->run == NULL)
        record_simulate(batches, record, identity);
    return record_finished(record);
}

/* A shard needs a line for an invalid case, too. */
static char *record_write(G_GNUC_UNUSED void *batches, G_GNUC_UNUSED const struct task *task, const void *data)
{
    const struct case_run *record = data;
    return g_strdup(record->scenario == NULL ? "" : record->line);
}

static void *record_read(void *batches, const struct task *task, const char *text)
{
    struct case_run *record = record_new(batches, task);
    if (record->scenario != NULL && g_str_has_prefix(text, record->key))
        record->run = run_record_read(record->experiment, record->seed, text + strlen(record->key));
    return record_finished(record);
}

static bool record_accept(void *batches, const struct task *task, void *data)
{
    const struct batch *batch = ((struct batches *)batches)->batch;
    struct case_run *record = data;
    guint index = (guint)(task->number % batch->cases);
    if (record->scenario == NULL)
        batch->refuse(batch->context, index, ((const struct scenario_problem *)record->problems->pdata[0])->message);
    else
        batch->read(batch->context, index, record->experiment, record->run);
    record_free(record);
    return true;
}

/* ---- a batch ---- */

static void task_locate(void *batches, struct task *task)
{
    task->part = ((struct batches *)batches)->parts[task->part];
}

static char *batch_progress(void *batches, guint64 done, guint64 whole)
{
    return g_strdup_printf("%s: %" G_GUINT64_FORMAT " of about %" G_GUINT64_FORMAT " runs",
                           ((struct batches *)batches)->batch->title, done, whole);
}

static struct work batch_begin(struct batches *batches, const struct batch *batch)
{
    g_strfreev(batches->digests);
    batches->batch = batch;
    batches->digests = g_new0(char *, batch->cases + 1);
    batches->parts = g_renew(guint, batches->parts, batch->cases);
    for (guint i = 0; i < batch->cases; i++) {
        batches->digests[i] = digest_new(batch->tree(batch->context, i));
        g_autofree char *digits = g_strndup(batches->digests[i], 8);
        batches->parts[i] = (guint)g_ascii_strtoull(digits, NULL, 16);
    }
    return (struct work){.context = batches,
                         .tasks = batch->cases * batches->request->seeds.runs,
                         .seed = batches->seed,
                         .parts = batch->cases,
                         .locate = task_locate,
                         .perform = record_perform,
                         .write = record_write,
                         .read = record_read,
                         .accept = record_accept,
                         .progress = batch_progress,
                         .free = record_free,
                         .cuts = true};
}

bool batches_run(struct batches *batches, const struct batch *batch)
{
    struct work work = batch_begin(batches, batch);
    runner_run(&batches->resume.runner, &work);
    progress_end(&batches->resume.runner.progress);
    return !cli_interrupted();
}

/* ---- all batches ---- */

struct batches *batches_new(const struct request *request)
{
    struct batches *batches = g_new(struct batches, 1);
    *batches =
        (struct batches){.request = request,
                         .resume = {.command = "audit", .runner = runner_new(request->jobs, request->output.quiet)},
                         .texts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free)};
    g_mutex_init(&batches->mutex);
    return batches;
}

int batches_begin(struct batches *batches, const struct scenario *scenario, const struct batch *known, char **words,
                  const char *directory)
{
    g_autoptr(GPtrArray) scenarios = g_ptr_array_new();
    g_ptr_array_add(scenarios, (struct scenario *)(guintptr)scenario);
    batches->resume.base = scenario;
    batches->seed = request_seed(batches->request, scenario);
    struct work work = batch_begin(batches, known);
    const struct study study = {.command = "audit",
                                .request = batches->request,
                                .base = scenario,
                                .seed = batches->seed,
                                .seeds = batches->request->seeds.runs,
                                .parts = known->cases,
                                .part_numbers = batches->parts,
                                .words = words};
    return resume_begin(&batches->resume, scenarios, NULL, study, &work, directory);
}

struct result_file batches_stamp(const struct batches *batches)
{
    return resume_stamp(&batches->resume);
}

void batches_free(struct batches *batches, int status)
{
    resume_end(&batches->resume, status);
    g_strfreev(batches->digests);
    g_free(batches->parts);
    g_hash_table_unref(batches->texts);
    g_mutex_clear(&batches->mutex);
    g_free(batches);
}

void batches_expect(struct batches *batches, guint cases)
{
    batches->resume.runner.expected = batches->resume.runner.done + cases * batches->request->seeds.runs;
}

guint64 batches_simulated(const struct batches *batches)
{
    return batches->simulated;
}
