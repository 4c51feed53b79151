/* The thread pool that performs the tasks of a command, usually one simulation each. A record is the result of a task.
 * A journal on disk keeps the records for --resume.
 *
 * Threads take the tasks in their order. A record waits until those before it are accepted, and the thread that
 * finishes the oldest task hands over all that have waited for it. The calling thread only shows the progress. */
#include "commands/study/runner/runner.h"

#include <math.h>

#include "analysis/text/amounts.h"
#include "commands/study/folder/folder.h"
#include "models/base/host.h"
#include "models/base/host/host_system.h"
#include "models/base/host/host_thread.h"

#define WATCH_EVERY_US 50000 /* how often progress is shown and interrupts are noticed */

struct pool {
    struct runner *runner;
    const struct work *work;
    struct seed_journal *journal; /* NULL: none */
    GMutex mutex;                 /* protects the following members, and the counts of the runner */
    GCond left;                   /* signalled when a thread has ended */
    guint threads;
    guint64 accepted, next, end; /* tasks: the oldest open one, the next to begin, and the first that does not count */
    GHashTable *waiting;         /* the number of a task -> its record */
};

void (*runner_observer)(guint64 done, guint64 expected);

static struct task task_at(const struct work *work, guint64 number)
{
    guint parts = MAX(work->parts, 1);
    struct task task = {.number = number, .seed = work->seed + number / parts, .part = (guint)(number % parts)};
    if (work->locate != NULL)
        work->locate(work->context, &task);
    return task;
}

/* A stored record takes no time. */
static bool task_is_late(const struct pool *pool, const struct task *task)
{
    const struct runner *runner = pool->runner;
    gint64 usual_us = pool->work->punctual ? 2 * runner->spent_us / (gint64)MAX(runner->performed, 1) : 0;
    return runner->deadline_us != 0 && task->number >= pool->work->certain &&
           g_get_monotonic_time() + usual_us >= runner->deadline_us &&
           !(runner->resumes && seed_journal_has(pool->journal, task->seed, task->part));
}

/* Called with the mutex. False: no further task begins. */
static bool task_take(struct pool *pool, struct task *ret_task)
{
    if (pool->next >= pool->end)
        return false;
    *ret_task = task_at(pool->work, pool->next);
    if (cli_interrupted() || task_is_late(pool, ret_task)) {
        pool->end = pool->next;
        return false;
    }
    pool->next++;
    return true;
}

static void *record_recall(const struct pool *pool, const struct task *task)
{
    g_autofree char *text = pool->journal != NULL ? seed_journal_find(pool->journal, task->seed, task->part) : NULL;
    void *record = text != NULL ? pool->work->read(pool->work->context, task, text) : NULL;
    if (record != NULL)
        seed_journal_use(pool->journal, task->seed, task->part);
    return record;
}

static void *record_make(const struct pool *pool, const struct task *task)
{
    const struct work *work = pool->work;
    void *record = work->perform(work->context, task);
    g_autofree char *text = record != NULL && pool->journal != NULL ? work->write(work->context, task, record) : NULL;
    if (text != NULL)
        seed_journal_add(pool->journal, task->seed, task->part, text);
    return record;
}

/* Called with the mutex. */
static void record_place(struct pool *pool, guint64 number, void *record)
{
    const struct work *work = pool->work;
    pool->runner->done += record != NULL;
    if (record == NULL)
        pool->end = MIN(pool->end, number);
    else if (work->accept != NULL)
        g_hash_table_insert(pool->waiting, GSIZE_TO_POINTER(number), record);
    else if (work->free != NULL)
        work->free(record);
    while (work->accept != NULL && pool->accepted < pool->end &&
           g_hash_table_steal_extended(pool->waiting, GSIZE_TO_POINTER(pool->accepted), NULL, &record)) {
        struct task task = task_at(work, pool->accepted++);
        if (!work->accept(work->context, &task, record))
            pool->end = pool->accepted;
    }
}

static gpointer pool_thread(gpointer data)
{
    struct pool *pool = data;
    g_mutex_lock(&pool->mutex);
    for (struct task task; task_take(pool, &task);) {
        g_mutex_unlock(&pool->mutex);
        gint64 began_us = g_get_monotonic_time();
        void *stored = record_recall(pool, &task), *record = stored != NULL ? stored : record_make(pool, &task);
        g_mutex_lock(&pool->mutex);
        if (stored == NULL) {
            pool->runner->performed++;
            pool->runner->spent_us += g_get_monotonic_time() - began_us;
        }
        record_place(pool, task.number, record);
        if (runner_observer != NULL)
            runner_observer(pool->runner->done, pool->runner->expected);
    }
    pool->threads--;
    g_cond_signal(&pool->left);
    g_mutex_unlock(&pool->mutex);
    return NULL;
}

/* `option` is NULL if it would not help. */
static void cost_say(const struct pool *pool, const char *cost, double seconds, const char *option)
{
    const struct work *work = pool->work;
    g_autofree char *shortcut = work->shortcut != NULL ? work->shortcut(work->context, seconds) : NULL;
    g_autofree char *both = option != NULL && shortcut != NULL ? g_strconcat(option, ", or ", shortcut, NULL) : NULL;
    const char *advice = both != NULL ? both : option != NULL ? option : shortcut;
    progress_end(&pool->runner->progress);
    pool->runner->messages++;
    cli_say(stderr, "crashq: %s%s%s\n", cost, advice != NULL ? ". To make it cheaper, " : "",
            advice != NULL ? advice : "");
}

/* Called with the mutex. Returns the share of the command's time that has passed, or 0 if that is unknown. */
static double cost_report(const struct pool *pool, guint64 steps, guint64 all_steps)
{
    struct runner *runner = pool->runner;
    struct cost_sample sample = {.elapsed_s =
                                     (double)(g_get_monotonic_time() - runner->progress.began_us) / G_USEC_PER_SEC,
                                 .done = (double)steps / TASK_STEPS,
                                 .whole = (double)all_steps / TASK_STEPS,
                                 .peak_at = runner->performed == 0 ? pool->threads : 0,
                                 .bytes = (double)system_resident_bytes()};
    sample.seconds_least = pool->work->seconds_least * sample.whole / MAX(pool->threads, 1);
    if (runner->forecast.machine_bytes == 0)
        runner->forecast.machine_bytes = (double)system_available_bytes() + sample.bytes;
    struct cost cost = forecast_add(&runner->forecast, sample);
    if (cost.seconds > 0 || cost.seconds_least > 0) {
        g_autofree char *time = rounded_words(MEASURE_SECONDS, MAX(cost.seconds, cost.seconds_least));
        g_autofree char *text = g_strconcat(cost.seconds > 0 ? "the simulation will take about "
                                                             : "the simulation is starting up, and will take at least ",
                                            time, NULL);
        cost_say(pool, text, cost.seconds > 0 ? cost.seconds : INFINITY,
                 runner->expected > MAX(pool->work->parts, 1) ? "lower --runs" : NULL);
    }
    if (cost.bytes > 0) {
        g_autofree char *text =
            g_strdup_printf("%s %.1f GB of memory, and %.1f GB are available",
                            steps > 0 ? "at this rate, the simulation will need up to" : "the start-up already needs",
                            cost.bytes / 1e9, runner->forecast.machine_bytes / 1e9);
        cost_say(pool, text, INFINITY, pool->threads > 1 ? "lower --jobs" : NULL);
    }
    return forecast_share(&runner->forecast, sample);
}

static char *runs_text(guint64 done, guint64 whole)
{
    if (whole == RUNNER_ENDLESS)
        return g_strdup_printf("%" G_GUINT64_FORMAT " runs", done);
    return g_strdup_printf("%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " runs", done, whole);
}

/* Called with the mutex. Stored records take no time, so only the performed tasks give the pace. */
static void pool_show(const struct pool *pool)
{
    struct runner *runner = pool->runner;
    const struct work *work = pool->work;
    guint64 done = runner->done, whole = runner->expected;
    g_autofree char *text =
        work->progress != NULL ? work->progress(work->context, done, whole) : runs_text(done, whole);
    guint64 steps = runner->performed * TASK_STEPS + (guint64)runner->underway, all_steps;
    if (whole == RUNNER_ENDLESS || !g_uint64_checked_mul(&all_steps, runner->performed + whole - done, TASK_STEPS))
        all_steps = 0;
    if (all_steps > 0 && runner->deadline_us == 0 && !runner->progress.quiet) { /* a deadline states the cost */
        steps = (guint64)(TASK_STEPS * cost_report(pool, steps, all_steps));
        all_steps = steps > 0 ? TASK_STEPS : 0;
    }
    progress_show(&runner->progress, steps, all_steps, text);
    if (!cli_interrupted() || work->cuts || runner->progress.quiet || runner->told)
        return;
    runner->told = true;
    runner->messages++;
    progress_end(&runner->progress);
    cli_say(stderr, "crashq: interrupted: finishing the current runs; press Ctrl-C again to stop at once\n");
}

/* A limit of memory or processes can leave fewer threads, or none. The results are the same. */
static void pool_finish(struct pool *pool, guint64 threads_max)
{
    g_autoptr(GArray) threads = g_array_new(FALSE, FALSE, sizeof(pthread_t));
    g_mutex_lock(&pool->mutex);
    for (pthread_t thread; threads->len < threads_max && host_thread_start(&thread, pool_thread, pool);)
        g_array_append_val(threads, thread);
    for (pool->threads = threads->len; pool->threads > 0; pool_show(pool))
        g_cond_wait_until(&pool->left, &pool->mutex, g_get_monotonic_time() + WATCH_EVERY_US);
    g_mutex_unlock(&pool->mutex);
    for (guint i = 0; i < threads->len; i++)
        pthread_join(g_array_index(threads, pthread_t, i), NULL);
    if (threads->len == 0) {
        pool->threads = 1;
        pool_thread(pool);
    }
}

/* Performs the tasks from `first` on, and returns the number of the first one that was not accepted. */
static guint64 pool_run(struct runner *runner, const struct work *work, guint64 first)
{
    struct pool pool = {.runner = runner,
                        .work = work,
                        .journal = runner->journals != NULL ? runner->journals->data : NULL,
                        .accepted = first,
                        .next = first,
                        .end = work->tasks,
                        .waiting = g_hash_table_new_full(NULL, NULL, NULL, work->free)};
    guint64 tasks = work->tasks - first;
    guint jobs = host_threads(runner->jobs != 0 ? runner->jobs : g_get_num_processors());
    engine_show_reruns(NULL);
    runner->asked += tasks;
    runner->expected = MAX(runner->expected, runner->done + tasks);
    g_mutex_init(&pool.mutex);
    g_cond_init(&pool.left);
    pool_finish(&pool, MIN(jobs, tasks));
    g_cond_clear(&pool.left);
    g_mutex_clear(&pool.mutex);
    g_hash_table_unref(pool.waiting);
    return pool.accepted;
}

/* ---- a command ---- */

struct runner runner_new(guint jobs, bool quiet)
{
    struct runner runner = {.jobs = jobs};
    progress_begin(&runner.progress, quiet);
    return runner;
}

int runner_open(struct runner *runner, const char *directory, const char *identity, const struct output_options *output)
{
    int status = EXIT_IO;
    bool usable = result_directory_usable(directory);
    if (usable && runner->keeps_records && output->resume)
        seed_journal_revive(directory, identity);
    struct seed_journal *journal = usable ? seed_journal_open(directory, identity, output, &status) : NULL;
    if (journal != NULL)
        runner->journals = g_slist_prepend(runner->journals, journal);
    runner->resumes = journal != NULL && output->resume;
    runner->expected = runner->done = runner->performed = runner->asked = 0;
    runner->forecast = (struct forecast){0};
    return status;
}

int runner_gather(struct runner *runner, const struct study *study, const char *directory)
{
    int status = gather_runs(study, directory, runner->journals->data);
    if (status == EXIT_HELD && study->request->shards.slurm)
        runner->slurm_directories = g_slist_prepend(runner->slurm_directories, g_strdup(directory));
    progress_begin(&runner->progress, runner->progress.quiet);
    return status;
}

guint64 runner_run(struct runner *runner, const struct work *work)
{
    return pool_run(runner, work, 0);
}

void runner_close(struct runner *runner, bool complete)
{
    if (cli_interrupted() && !complete && runner->journals != NULL && runner->asked > 1 && !runner->progress.quiet)
        cli_say(stderr, "crashq: to continue, repeat the command with --resume\n");
    for (GSList *at = runner->journals; at != NULL; at = at->next) {
        if (complete)
            seed_journal_retire(at->data, runner->keeps_records);
        seed_journal_close(at->data, complete);
    }
    for (GSList *at = runner->slurm_directories; complete && at != NULL; at = at->next)
        slurm_forget(at->data);
    g_slist_free(g_steal_pointer(&runner->journals));
    g_slist_free_full(g_steal_pointer(&runner->slurm_directories), g_free);
}

/* ---- a shard ---- */

int runner_shard(const struct study *study, const char *directory, guint jobs, struct work work)
{
    const struct request *request = study->request;
    struct runner runner = runner_new(jobs, request->output.quiet);
    work.seed = study->seed;
    work.parts = study->parts;
    work.tasks = study_runs_until(study, request->shards.number, request->shards.of);
    work.accept = NULL;
    work.progress = NULL;
    int status = study_shard_reopen(study, directory);
    if (status == EXIT_HELD)
        status = runner_open(&runner, directory, study->identity, &request->output);
    if (status == EXIT_HELD)
        status = study_shard_write(study, directory, false);
    if (status == EXIT_HELD) {
        pool_run(&runner, &work, study_runs_until(study, request->shards.number - 1, request->shards.of));
        progress_end(&runner.progress);
        status = cli_interrupted() ? EXIT_INTERRUPTED : study_shard_write(study, directory, true);
    }
    runner_close(&runner, status == EXIT_HELD);
    if (status == EXIT_HELD)
        study_shard_print(study, directory);
    return status;
}
