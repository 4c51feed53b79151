#include "commands/brokers/audit/runner.h"

#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/yaml_tree.h"

#define REMEMBERED_BYTES_MAX (UINT64_C(64) << 20) /* later runs are only in the journal */

struct runner {
    const struct request *request;
    struct resume resume;
    struct seed_journal *journal; /* NULL: no claim */
    struct progress progress;
    bool has_progress;
    const struct batch *batch; /* during runner_run() */
    GMutex mutex;              /* protects the following members, and the callbacks of the batch */
    GHashTable *records;       /* key of a run -> its run_record_text() */
    guint64 record_bytes;
    guint64 simulated, finished; /* runs; the latter includes remembered ones */
    guint64 expected;            /* the value of `finished` at the end of the command */
};

struct runner *runner_new(const struct request *request)
{
    struct runner *runner = g_new(struct runner, 1);
    *runner = (struct runner){.request = request,
                              .resume.command = "audit",
                              .records = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free)};
    g_mutex_init(&runner->mutex);
    return runner;
}

int runner_claim(struct runner *runner, const struct scenario *scenario, const char *directory)
{
    int status = EXIT_HELD;
    g_autoptr(GPtrArray) scenarios = g_ptr_array_new();
    g_ptr_array_add(scenarios, (struct scenario *)(guintptr)scenario);
    runner->resume.base = scenario;
    runner->journal = resume_claim(&runner->resume, scenarios, NULL, request_seed(runner->request, scenario),
                                   runner->request, directory, &status);
    return status;
}

struct result_file runner_stamp(const struct runner *runner)
{
    return resume_stamp(&runner->resume);
}

void runner_free(struct runner *runner, int status)
{
    if (status == EXIT_INTERRUPTED && runner_simulated(runner) > 0 && !runner->request->output.quiet)
        cli_say(stderr, "crashq: to continue, repeat the command with --resume\n");
    resume_end(&runner->resume, status);
    g_hash_table_unref(runner->records);
    g_mutex_clear(&runner->mutex);
    g_free(runner);
}

guint64 runner_simulated(const struct runner *runner)
{
    return runner->simulated;
}

/* ---- finished runs ---- */

/* "DIGEST SEED ". The caller frees it. */
static char *key_new(struct tree_node *tree, guint64 seed)
{
    tree_remove(tree, "name");
    tree_remove(tree, "description");
    g_autofree char *text = tree_yaml(tree);
    g_autofree char *digest = g_compute_checksum_for_string(G_CHECKSUM_SHA256, text, -1);
    return g_strdup_printf("%s %" G_GUINT64_FORMAT " ", digest, seed);
}

/* The journal numbers the runs of a seed. Two keys can get one number, so each text begins with its key. */
static guint key_part(const char *key)
{
    g_autofree char *digits = g_strndup(key, 8);
    return (guint)g_ascii_strtoull(digits, NULL, 16);
}

/* NULL: it has not run yet. */
static struct run_result *run_recall(struct runner *runner, struct experiment *experiment, guint64 seed,
                                     const char *key)
{
    g_mutex_lock(&runner->mutex);
    const char *record = g_hash_table_lookup(runner->records, key);
    g_mutex_unlock(&runner->mutex);
    if (record != NULL)
        return run_record_read(experiment, seed, record);
    g_autofree char *line = runner->journal != NULL ? seed_journal_find(runner->journal, seed, key_part(key)) : NULL;
    return line != NULL && g_str_has_prefix(line, key) ? run_record_read(experiment, seed, line + strlen(key)) : NULL;
}

/* NULL: interrupted. */
static struct run_result *run_simulate(struct runner *runner, struct experiment *experiment, guint64 seed,
                                       const char *key)
{
    gint64 cut_ns;
    struct run_result *run = run_one(experiment->shape, seed, TRUE, &cut_ns);
    if (run == NULL)
        return NULL;
    if (experiment->names == NULL)
        experiment->names = measure_names_new(run->measures);
    run->measures = measures_compact(run->measures, experiment->names, experiment->scenario);
    g_autofree char *record = run_record_text(experiment, run), *line = g_strconcat(key, record, NULL);
    if (runner->journal != NULL)
        seed_journal_add(runner->journal, seed, key_part(key), line);
    g_mutex_lock(&runner->mutex);
    runner->simulated++;
    runner->record_bytes += strlen(record);
    if (runner->record_bytes <= REMEMBERED_BYTES_MAX && !g_hash_table_contains(runner->records, key))
        g_hash_table_insert(runner->records, g_strdup(key), g_strdup(record));
    g_mutex_unlock(&runner->mutex);
    return run;
}

/* ---- a batch ---- */

static void task_run(void *context, guint64 task)
{
    struct runner *runner = context;
    const struct batch *batch = runner->batch;
    guint index = (guint)(task / runner->request->seeds.runs);
    g_autoptr(GPtrArray) problems = NULL;
    struct tree_node *tree = batch->tree(batch->context, index);
    struct scenario *scenario = scenario_load_tree(batch->file, tree, NULL, &problems);
    struct experiment *experiment = NULL;
    struct run_result *run = NULL;
    if (scenario != NULL) {
        guint64 seed = scenario->seed + task % runner->request->seeds.runs;
        g_autofree char *key = key_new(tree, seed);
        experiment = experiment_new(scenario);
        run = run_recall(runner, experiment, seed, key);
        run = run != NULL ? run : run_simulate(runner, experiment, seed, key);
    }
    g_mutex_lock(&runner->mutex);
    runner->finished += scenario == NULL || run != NULL;
    if (scenario == NULL)
        batch->refuse(batch->context, index, ((const struct scenario_problem *)problems->pdata[0])->message);
    else if (run != NULL)
        batch->read(batch->context, index, experiment, run);
    g_mutex_unlock(&runner->mutex);
    run_result_free(run);
    experiment_free(experiment);
    scenario_free(scenario);
    tree_free(tree);
}

/* Remembered runs take no time, so only the simulated ones give the pace. */
static void progress_renew(void *context, G_GNUC_UNUSED guint64 done, G_GNUC_UNUSED gboolean interrupted)
{
    struct runner *runner = context;
    g_mutex_lock(&runner->mutex);
    guint64 simulated = runner->simulated, finished = runner->finished, left = runner->expected - finished;
    g_mutex_unlock(&runner->mutex);
    g_autofree char *text = g_strdup_printf("%s: %" G_GUINT64_FORMAT " of about %" G_GUINT64_FORMAT " runs",
                                            runner->batch->title, finished, runner->expected);
    progress_show(&runner->progress, simulated, simulated > 0 ? simulated + left : 0, text);
}

void runner_expect(struct runner *runner, guint cases)
{
    runner->expected = runner->finished + cases * runner->request->seeds.runs;
}

bool runner_run(struct runner *runner, const struct batch *batch)
{
    guint64 tasks = batch->cases * runner->request->seeds.runs;
    if (!runner->has_progress)
        progress_begin(&runner->progress, runner->request->output.quiet);
    runner->has_progress = true;
    runner->batch = batch;
    runner->expected = MAX(runner->expected, runner->finished + tasks);
    parallel_run(&(struct parallel){
        .tasks = tasks, .jobs = runner->request->jobs, .run = task_run, .context = runner, .watch = progress_renew});
    runner->batch = NULL;
    progress_end(&runner->progress);
    return !cli_interrupted();
}
