/* Prints the jobs of a stored result (job_table.h). A result stores no jobs, so each run is simulated again. A row is
 * printed as soon as its job has ended, and memory therefore follows the open jobs. */
#include "commands/lab/replay/job_table.h"

#include "analysis/jobs/jobs.h"
#include "commands/cli/cli.h"
#include "commands/lab/replay/replay.h"
#include "commands/study/experiment/experiment.h"
#include "commands/study/trace/trace.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/text_file.h"

static const char *const fate_names[] = {
    [JOB_OPEN] = "open",         [JOB_SUCCEEDED] = "succeeded", [JOB_LOST] = "lost",
    [JOB_EXPIRED] = "expired",   [JOB_DROPPED] = "dropped",     [JOB_DEAD_LETTERED] = "dead-lettered",
    [JOB_REJECTED] = "rejected", [JOB_ABANDONED] = "abandoned", [JOB_UNROUTABLE] = "unroutable",
};

struct job_table {
    const guint64 *only_seed; /* NULL: all */
    guint64 first_seed, runs; /* of each variant; 0 runs: only the seed of the reproducer */
    bool has_head;
};

/* ---- one run ---- */

struct job_rows {
    const struct world_shape *shape;
    const char *variant;
    guint64 seed;
};

static void text_append(GString *row, const char *text)
{
    g_autofree char *printable = text_escaped(text, "");
    csv_append(row, printable);
}

/* In seconds, without rounding. */
static void time_append(GString *row, int64_t time_ns)
{
    g_string_append_c(row, ',');
    if (time_ns != NS_NEVER)
        g_string_append_printf(row, "%" G_GINT64_FORMAT ".%09" G_GINT64_FORMAT, time_ns / NS_PER_S, time_ns % NS_PER_S);
}

static void job_print(void *context, const struct job_summary *job)
{
    const struct job_rows *rows = context;
    g_autoptr(GString) row = g_string_new(NULL);
    g_autofree char *name = message_name(rows->shape, &job->message);
    text_append(row, rows->variant);
    g_string_append_printf(row, ",%" G_GUINT64_FORMAT ",", rows->seed);
    text_append(row, name);
    time_append(row, job->due_ns);
    time_append(row, job->confirmed_ns);
    time_append(row, job->started_ns);
    time_append(row, job->done_ns);
    g_string_append_printf(row, ",%u,%s", job->attempts, fate_names[job->fate]);
    for (enum job_state state = 0; state < JOB_STATES; state++)
        time_append(row, job->spent_ns[state]);
    cli_print(g_string_append_c(row, '\n')->str);
}

/* `repro` can be NULL. */
static void run_print(struct world_shape *shape, const char *variant, guint64 seed, const struct repro *repro)
{
    struct job_rows rows = {shape, variant, seed};
    struct repetition repetition = {.recorder = recorder_new(shape->scenario, shape->node_count, shape->client_count)};
    recorder_watch_jobs(repetition.recorder, job_print, &rows);
    g_autofree char *failure = repetition_run(&repetition, &(struct trace_source){.shape = shape, .seed = seed});
    if (failure != NULL) {
        cli_say(stderr, "crashq: seed %" G_GUINT64_FORMAT " of %s ends early: %s\n", seed, variant, failure);
        recorder_sink(repetition.recorder,
                      &(struct history_event){.time_ns = repetition.now_ns, .kind = HISTORY_PHASE, .value = PHASE_END});
        repetition.totals.simulated_ns = repetition.now_ns;
    }
    measures_free(recorder_measures(repetition.recorder, &repetition.totals)); /* ends the open and the failed jobs */
    recorder_free(repetition.recorder);
    if (repro != NULL && repro->seed == seed && repro->fingerprint != NULL &&
        !g_str_equal(repro->fingerprint, repetition.fingerprint))
        new_run_say(repro, false);
}

/* ---- all runs ---- */

static int scenario_print(struct job_table *table, const struct scenario *scenario, const char *variant,
                          const struct repro *repro)
{
    if (scenario_is_real(scenario) || scenario->guest != NULL || (repro != NULL && repro->scheduler != REPRO_TIMED)) {
        cli_say(stderr, "crashq: --as csv needs a simulated run, not a check, a real broker or a real program\n");
        return EXIT_USAGE;
    }
    guint64 first = table->runs > 0 || repro == NULL ? table->first_seed : repro->seed, runs = MAX(table->runs, 1);
    if (table->only_seed != NULL && *table->only_seed - first >= runs) {
        cli_say(stderr,
                "crashq: --seed: the result has only the seeds from %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT "\n",
                first, first + runs - 1);
        return EXIT_USAGE;
    }
    g_autofree char *states = g_strdelimit(g_strdup(JOB_STATE_NAMES), "|", ',');
    if (!table->has_head)
        cli_print_line("variant,seed,job,due,confirmed,started,done,attempts,fate,%s", states);
    table->has_head = true;
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    for (guint64 i = 0; i < runs; i++)
        if (table->only_seed == NULL || *table->only_seed == first + i)
            run_print(shape, variant, first + i, repro);
    shape_free(shape);
    return EXIT_HELD;
}

static const char *variant_note(void *ret_variant, const struct csv_row *row)
{
    if (*(char **)ret_variant == NULL)
        *(char **)ret_variant = g_strdup(row->texts[TIMELINE_VARIANT]);
    return NULL;
}

/* Of the files in the folder of a run, only the CSV files name its variant. */
static int folder_print(struct job_table *table, const char *folder)
{
    struct stored_run run;
    g_autofree char *variant = NULL;
    int status = stored_run_open(&run, folder);
    if (status == EXIT_HELD && directory_has(folder, timeline_layout.file))
        status = stored_csv_read(folder, run.repro->format, &timeline_layout, variant_note, &variant);
    if (status == EXIT_HELD)
        status = scenario_print(table, run.scenario, variant != NULL ? variant : SCENARIO_BASE, run.repro);
    stored_run_close(&run);
    return status;
}

static int comparison_print(struct job_table *table, const char *directory, struct json_object *result)
{
    int status = EXIT_HELD;
    for (guint i = 0; status == EXIT_HELD && i < field_count(result, "variants"); i++) {
        g_autofree char *folder =
            g_build_filename(directory, field_text(field_item(result, "variants", i), "name"), NULL);
        status = folder_print(table, folder);
    }
    return status;
}

/* "sync cluster.nodes=3". NULL: the sweep did not run this variant. */
static char *point_name(const struct scenario *point, struct json_object *result)
{
    bool ran = false;
    for (guint i = 0; i < field_count(result, "points"); i++)
        ran |= field_is(field_item(result, "points", i), "variant", scenario_variant(point));
    GString *name = g_string_new(scenario_variant(point));
    for (uint32_t i = 0; i < point->varied_count; i++)
        g_string_append_printf(name, " %s=%s", point->varied[i].path, point->varied[i].value);
    return g_string_free(name, !ran);
}

/* A sweep has no reproducers. */
static int sweep_print(struct job_table *table, const char *directory, struct json_object *result)
{
    g_autofree char *file = g_build_filename(directory, "scenario.yaml", NULL);
    g_autoptr(GPtrArray) problems = NULL;
    g_autoptr(GPtrArray) scenarios = scenario_load_all(file, NULL, &problems, &(bool){false});
    if (scenarios == NULL)
        return stored_refuse(file, "%s", ((const struct scenario_problem *)problems->pdata[0])->message);
    int status = EXIT_HELD;
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *scenario = scenarios->pdata[i];
        for (uint32_t point = 0; status == EXIT_HELD && point < scenario->point_count; point++) {
            g_autofree char *name = point_name(scenario->points[point], result);
            status = name != NULL ? scenario_print(table, scenario->points[point], name, NULL) : EXIT_HELD;
        }
    }
    return status;
}

int job_table_print(const char *path, const guint64 *seed)
{
    struct job_table table = {.only_seed = seed};
    int status = EXIT_HELD;
    g_autoptr(json_object) result = directory_has(path, "result.json") ? stored_json_tree(path, &status) : NULL;
    if (status != EXIT_HELD)
        return status;
    enum result_kind kind = result_kind(result);
    if (field_whole(result, kind == RESULT_RUN ? "summary.first_seed" : "seed", 0, G_MAXUINT64, &table.first_seed))
        field_whole(result, "runs", 1, G_MAXUINT32, &table.runs);
    if (kind == RESULT_COMPARISON)
        return comparison_print(&table, path, result);
    return kind == RESULT_SWEEP ? sweep_print(&table, path, result) : folder_print(&table, path);
}
