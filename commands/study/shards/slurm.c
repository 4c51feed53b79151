/* Implements `--on slurm`: submits the runs of one command (a study) to the Slurm batch system as a job array, and
 * waits for it. Each task of the array performs one part of the runs, a shard.
 *
 * The result directory gets a folder with a copy of the scenario, the script, and for each task its log and its shard.
 * Slurm only tells whether a task has ended; the shard tells whether it succeeded. So no accounting database is needed.
 * A task passes --resume, and thus continues the runs of the one that it repeats. */
#include "commands/study/shards/shards.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "commands/study/folder/folder.h"
#include "commands/study/shards/slurm_tools.h"
#include "models/base/host/host_system.h"

#define ATTEMPTS_MAX 3u
#define TICK_US (50 * G_TIME_SPAN_MILLISECOND)
#define POLL_US_MIN (200 * G_TIME_SPAN_MILLISECOND)
#define POLL_US_MAX (30 * G_TIME_SPAN_SECOND)
#define SILENCE_US_MAX (30 * G_TIME_SPAN_MINUTE) /* jobs survive a restart of the controller */

struct task {
    gboolean queued, finished;
    guint attempts;
    guint64 lines; /* of its journal, up to `read_bytes` */
    off_t read_bytes;
};

struct array {
    const struct study *study;
    const char *folder; /* absolute */
    const char *name;   /* of the jobs */
    guint count;
    struct task *tasks; /* by number, from 1 */
    GPtrArray *journals;
    struct progress progress;
};

void slurm_forget(const char *directory)
{
    g_autofree char *folder = g_build_filename(directory, RESULT_SLURM_FOLDER, NULL);
    result_remove_tree(folder);
}

/* ---- progress ---- */

static guint64 task_runs_done(const struct array *array, guint number)
{
    struct task *task = &array->tasks[number];
    guint64 all =
        study_runs_until(array->study, number, array->count) - study_runs_until(array->study, number - 1, array->count);
    if (task->finished)
        return all;
    g_autofree char *path = g_strdup_printf("%s/%u/" SEED_JOURNAL_FILE, array->folder, number);
    FILE *from = fopen(path, "re");
    if (from != NULL) {
        fseeko(from, task->read_bytes, SEEK_SET);
        for (int byte; (byte = getc_unlocked(from)) != EOF; task->read_bytes++)
            task->lines += byte == '\n';
        fclose(from);
    }
    return task->lines > 0 ? MIN(task->lines - 1, all) : 0;
}

static void array_show(struct array *array, const GArray *queue)
{
    guint64 done = 0, all = array->study->seeds * array->study->parts;
    guint pending = 0;
    const char *reason = "";
    for (guint number = 1; number <= array->count && !array->progress.quiet; number++)
        done += task_runs_done(array, number);
    for (guint i = 0; i < queue->len; i++)
        if (g_array_index(queue, struct slurm_task, i).pending && pending++ == 0)
            reason = g_array_index(queue, struct slurm_task, i).reason;
    g_autoptr(GString) text = g_string_new(NULL);
    if (!array->progress.terminal) /* the bar shows it */
        g_string_printf(text, "%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " runs; shards: ", done, all);
    g_string_append_printf(text, "%u done, %u run", array->journals->len, queue->len - pending);
    if (pending > 0)
        g_string_append_printf(text, ", %u wait (%s)", pending, reason);
    progress_show(&array->progress, done, all, text->str);
}

/* The controller serves all users of the cluster, so a long study asks it less often. */
static void array_pause(const struct array *array)
{
    gint64 pause_us = (g_get_monotonic_time() - array->progress.began_us) / 10;
    for (pause_us = CLAMP(pause_us, POLL_US_MIN, POLL_US_MAX); pause_us > 0 && !cli_interrupted(); pause_us -= TICK_US)
        g_usleep(TICK_US);
}

static int array_failed(struct array *array, const GError *error)
{
    progress_end(&array->progress);
    cli_say(stderr, "crashq: %s\n", error->message);
    return EXIT_IO;
}

/* ---- before the first job ---- */

/* The jobs of a killed crashq must end before their folder is deleted. */
static int array_clear(struct array *array, const char *directory)
{
    for (gboolean cancelled = FALSE; !cli_interrupted(); cancelled = TRUE) {
        g_autoptr(GError) error = NULL;
        g_autoptr(GArray) queue = slurm_tasks(array->name, &error);
        if (queue == NULL)
            return array_failed(array, error);
        if (queue->len == 0) {
            slurm_forget(directory);
            return EXIT_HELD;
        }
        if (!cancelled && !slurm_cancel(array->name, &error))
            return array_failed(array, error);
        progress_show(&array->progress, 0, 0, "cancelling the jobs of an earlier command");
        array_pause(array);
    }
    return EXIT_INTERRUPTED;
}

static guint array_cores(const struct array *array)
{
    return MAX(array->study->request->jobs, 1);
}

static int script_write(struct array *array)
{
    const struct study *study = array->study;
    g_autoptr(GError) error = NULL;
    g_autofree char *quoted = g_shell_quote(system_program()), *folder = g_shell_quote(array->folder);
    g_autofree char *only = study->request->input.only != NULL ? g_shell_quote(study->request->input.only) : NULL;
    g_autofree char *path = g_build_filename(array->folder, SLURM_SCRIPT_FILE, NULL);
    g_autofree char *present = g_get_current_dir(), *here = g_shell_quote(present);
    g_autofree char *subject =
        g_strconcat(study->of_program ? "" : "scenario.yaml", study->options != NULL ? study->options : "",
                    only != NULL && !study->of_program ? " --only " : NULL, only, NULL);
    g_autofree char *script = g_strdup_printf(
        "#!/bin/sh\n"
        "cd %s || exit\n"
        "exec %s %s %s --runs %" G_GUINT64_FORMAT " --jobs %u --quiet --resume \\\n"
        "  --shard \"$SLURM_ARRAY_TASK_ID/%u\" --out %s/\"$SLURM_ARRAY_TASK_ID\"%s\n",
        study->of_program ? here : folder, quoted, study->command, subject, study->seeds, array_cores(array),
        array->count, study->of_program ? folder : ".", study->of_program ? study->program : "");
    return g_file_set_contents(path, script, -1, &error) ? EXIT_HELD : array_failed(array, error);
}

static int array_prepare(struct array *array, const char *directory)
{
    const struct request *request = array->study->request;
    gboolean continues = request->output.resume || (!request->output.force && study_is_in(array->study, array->folder));
    int status = continues ? EXIT_HELD : array_clear(array, directory);
    if (status == EXIT_HELD)
        status = study_write(array->study, array->folder);
    return status == EXIT_HELD ? script_write(array) : status;
}

/* ---- the jobs ---- */

static void task_failure_print(struct array *array, guint number, const char *problem)
{
    g_autofree char *path = g_strdup_printf("%s/%u.log", array->folder, number), *log = NULL;
    if (problem == NULL && !g_file_get_contents(path, &log, NULL, NULL))
        problem = "it wrote no log, so it was cancelled or its node does not see this directory";
    if (problem == NULL) {
        const char *last = strrchr(g_strchomp(log), '\n');
        problem = last != NULL ? last + 1 : *log != '\0' ? log : "its log is empty";
    }
    progress_end(&array->progress);
    cli_say(stderr, "crashq: shard %u/%u failed in attempt %u of %u: %s\n", number, array->count,
            array->tasks[number].attempts, ATTEMPTS_MAX, problem);
}

/* Looks at the shard of a task that Slurm does not list. */
static void task_collect(struct array *array, guint number)
{
    struct task *task = &array->tasks[number];
    g_autofree char *directory = g_strdup_printf("%s/%u", array->folder, number), *problem = NULL;
    struct seed_journal *journal =
        shard_is_finished(directory) ? study_shard_runs(array->study, directory, number, array->count, &problem) : NULL;
    task->queued = FALSE;
    task->finished = journal != NULL;
    if (task->finished)
        g_ptr_array_add(array->journals, journal);
    else if (task->attempts > 0)
        task_failure_print(array, number, problem);
}

/* Collects the tasks that have left the queue, and returns the numbers of those to submit. */
static GArray *array_collect(struct array *array, const GArray *queue)
{
    GArray *wanted = g_array_new(FALSE, FALSE, sizeof(guint));
    g_autofree gboolean *listed = g_new0(gboolean, array->count + 1);
    for (guint i = 0; i < queue->len; i++)
        if (g_array_index(queue, struct slurm_task, i).number <= array->count)
            listed[g_array_index(queue, struct slurm_task, i).number] = TRUE;
    for (guint number = 1; number <= array->count; number++) {
        const struct task *task = &array->tasks[number];
        if (listed[number] || task->finished)
            continue;
        if (task->queued || task->attempts == 0)
            task_collect(array, number);
        if (!task->finished && task->attempts < ATTEMPTS_MAX)
            g_array_append_val(wanted, number);
    }
    return wanted;
}

static int array_submit(struct array *array, const GArray *numbers)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *tasks = shard_numbers_text(numbers);
    g_autofree char *job = slurm_submit(array->name, array->folder, tasks, array_cores(array), &error);
    for (guint i = 0; i < numbers->len; i++) {
        struct task *task = &array->tasks[g_array_index(numbers, guint, i)];
        task->attempts++;
        task->queued = job != NULL;
    }
    if (job == NULL)
        return array_failed(array, error);
    progress_end(&array->progress);
    if (!array->progress.quiet)
        cli_say(stderr, "crashq: submitted shard%s %s of %u as Slurm job %s\n", numbers->len > 1 ? "s" : "", tasks,
                array->count, job);
    return EXIT_HELD;
}

/* Returns when no task is left, or with the status of a printed error. A refused job does not stop those that run. */
static int array_watch(struct array *array)
{
    for (gint64 answered_us = 0; !cli_interrupted(); array_pause(array)) {
        g_autoptr(GError) error = NULL;
        g_autoptr(GArray) queue = slurm_tasks(array->name, &error);
        if (queue == NULL && (answered_us == 0 || g_get_monotonic_time() - answered_us > SILENCE_US_MAX))
            return array_failed(array, error);
        if (queue == NULL) {
            progress_show(&array->progress, 0, 0, "squeue fails; waiting for Slurm");
            continue;
        }
        answered_us = g_get_monotonic_time();
        g_autoptr(GArray) wanted = array_collect(array, queue);
        if (wanted->len == 0 && queue->len == 0)
            return EXIT_HELD;
        if (wanted->len == 0)
            array_show(array, queue);
        else if (array_submit(array, wanted) != EXIT_HELD && queue->len == 0)
            return EXIT_IO;
    }
    return EXIT_INTERRUPTED;
}

static int array_finish(struct array *array)
{
    int status = array_watch(array);
    g_autoptr(GError) error = NULL;
    gboolean cancelled = status == EXIT_HELD || slurm_cancel(array->name, &error);
    progress_end(&array->progress);
    if (!cancelled)
        cli_say(stderr, "crashq: %s. To end the jobs: scancel --name=%s\n", error->message, array->name);
    else if (status == EXIT_INTERRUPTED && !array->progress.quiet)
        cli_say(stderr, "crashq: interrupted: the jobs are cancelled. To continue, repeat the command with --resume\n");
    if (status != EXIT_HELD || array->journals->len == array->count)
        return status;
    cli_say(
        stderr,
        "crashq: %u of %u shards failed; their logs are in %s. To try these again, repeat the command with --resume\n",
        array->count - array->journals->len, array->count, array->folder);
    return EXIT_IO;
}

int slurm_run(const struct study *study, const char *directory, GPtrArray *journals)
{
    const char *missing = slurm_tool_missing();
    if (missing != NULL) {
        cli_say(stderr,
                "crashq: --on slurm needs %s on PATH: run crashq on a login node of the cluster, or use --shard\n",
                missing);
        return EXIT_IO;
    }
    g_autofree char *absolute = realpath(directory, NULL);
    if (absolute == NULL) {
        cli_say(stderr, "crashq: cannot find %s: %s\n", directory, g_strerror(errno));
        return EXIT_IO;
    }
    if (strchr(absolute, '\\') != NULL) { /* see "filename pattern" in sbatch(1) */
        cli_say(stderr, "crashq: Slurm cannot write logs into %s: choose a directory without a backslash\n", absolute);
        return EXIT_USAGE;
    }
    g_autofree char *folder = g_build_filename(absolute, RESULT_SLURM_FOLDER, NULL);
    g_autofree char *digest = g_compute_checksum_for_string(G_CHECKSUM_SHA256, folder, -1);
    g_autofree char *name = g_strdup_printf("crashq-%.16s", digest);
    g_autofree struct task *tasks = g_new0(struct task, study->request->shards.tasks + 1);
    struct array array = {.study = study,
                          .folder = folder,
                          .name = name,
                          .count = study->request->shards.tasks,
                          .tasks = tasks,
                          .journals = journals};
    progress_begin(&array.progress, study->request->output.quiet);
    int status = array_prepare(&array, directory);
    return status == EXIT_HELD ? array_finish(&array) : status;
}
