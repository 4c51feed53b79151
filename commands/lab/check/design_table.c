/* Judges and stores the table of `crashq check --replication`; see design_table.h. */
#include "commands/lab/check/design_table.h"

#include "analysis/report/report.h"
#include "analysis/result/json.h"
#include "commands/lab/replay/replay.h"
#include "commands/study/experiment/experiment.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

/* NULL: the search has found no counterexample. */
static const struct check_trace *cell_trace(const struct design_cell *cell)
{
    return cell->failed != NULL ? &cell->failed->result.traces[cell->failed->result.trace_count - 1] : NULL;
}

/* Whether its counterexample shows the harm of its row, and not some other bug that ended the search first. */
static bool trace_shows_harm(const struct design_cell *cell, const struct check_trace *trace)
{
    return properties_any(properties_and(trace->broken, cell->failed->expected));
}

/* ---- the verdict ---- */

static void expectation_judge(GArray *judged, const struct design_column *column, enum property broken)
{
    if (!properties_has(properties_expected(column->scenario), broken))
        return;
    const char *expectation = expectation_failed_by(column->scenario, broken);
    judgement_add(judged, OUTCOME_FAILED, NULL,
                  g_strdup_printf("in %s, %s can break", column->scenario->variant,
                                  expectation != NULL ? expectation : property_name(broken)));
}

/* A harm is a result, unless the design's guarantees or the file's expectations exclude it. */
static void cell_judge(GArray *judged, const struct design_column *column, guint row)
{
    const struct design_cell *cell = &column->cells[row];
    const struct check_trace *trace = cell_trace(cell);
    const char *design = column->scenario->variant;
    if (cell->simulated != NULL)
        expectation_judge(judged, column, harm_rows[row].property);
    else if (cell->untested != NULL)
        judgement_add(judged, OUTCOME_UNTESTED, NULL, g_strdup_printf("in %s, %s", design, cell->untested));
    if (trace == NULL)
        return;
    if (trace->property == PROPERTY_COUNT) {
        judgement_add(judged, trace->of_model ? OUTCOME_FAILED : OUTCOME_BUG, NULL,
                      g_strdup_printf("in %s, the assertion '%s' can fail", design, trace->fact));
    } else if (!trace_shows_harm(cell, trace) || counterexample_mismatch(cell->failed->shape, NULL, trace).violated) {
        judgement_add(judged, OUTCOME_FAILED, NULL,
                      g_strdup_printf("in %s, %s can break, although the configuration guarantees it", design,
                                      trace_name(trace)));
    } else if (row != ROW_WITHOUT_DEDUPE) {
        expectation_judge(judged, column, trace->property);
    }
}

static GArray *table_judgements(const struct design_table *table)
{
    bool asks = false;
    GArray *judged = judgements_begin(NULL);
    for (const struct design_column *column = table->columns; column < table->columns + table->column_count; column++) {
        for (guint row = 0; row < HARM_ROWS; row++)
            cell_judge(judged, column, row);
        asks |= column->scenario->expectation_count > 0 || properties_any(scenario_named_properties(column->scenario));
    }
    if (asks)
        judgement_add(judged, OUTCOME_UNTESTED, NULL,
                      g_strdup("this table can fail an expectation, but not pass it. Check one design without "
                               "--replication, or add --set 'expect={}'"));
    if (tree_count(tree_get(tree_get(table->base->source, "generated"), "unsupported")) > 0)
        judgement_add(judged, OUTCOME_UNTESTED, NULL, g_strdup("a design cannot run"));
    return judged;
}

/* ---- the result ---- */

static void simulated_json(struct json *json, const struct design_cell *cell)
{
    json_open(json, "simulated", '[');
    for (guint i = 0; cell->simulated != NULL && i < cell->simulated->len; i++) {
        const struct simulated_harm *harm = &g_array_index(cell->simulated, struct simulated_harm, i);
        json_open(json, NULL, '{');
        json_string(json, "failure", harm->failure);
        json_unsigned(json, "seed", harm->seed);
        json_unsigned(json, "faults", harm->faults);
        json_bool(json, "beyond_checker", harm->beyond_checker);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void cleared_json(struct json *json, const struct design_cell *cell)
{
    json_open(json, "covered", '[');
    for (const struct cleared_bounds *bounds = cell->cleared; bounds < cell->cleared + cell->cleared_count; bounds++) {
        json_open(json, NULL, '{');
        json_unsigned(json, "faults", bounds->faults);
        json_unsigned(json, "messages", bounds->messages);
        json_bound(json, "reorderings", bounds->reorderings);
        json_close(json, '}');
    }
    json_close(json, ']');
    json_unsigned(json, "walks", cell->walks);
}

/* A cell with a counterexample gets the folder of an ordinary check. */
static void cell_store(struct json *json, GArray *files, const struct design_column *column, guint row)
{
    const struct design_cell *cell = &column->cells[row];
    const struct check_trace *trace = cell_trace(cell);
    json_open(json, harm_rows[row].name, '{');
    cleared_json(json, cell);
    if (trace != NULL) {
        g_autofree char *folder = g_strdup_printf("%s-%s", column->scenario->variant, harm_rows[row].name);
        g_autofree char *prefix = g_strconcat(folder, "/", NULL);
        checked_files_add(files, cell->failed, prefix);
        json_string(json, "outcome", trace_shows_harm(cell, trace) ? "found" : "bug");
        json_string(json, "counterexample", folder);
        json_bool(json, "by_walk", trace->walk != 0);
        json_unsigned(json, "early_timeouts", trace->early_timeouts);
        trace_faults_json(json, cell->failed->shape, trace);
    } else if (cell_has_none(cell)) {
        json_string(json, "outcome", "none");
        simulated_json(json, cell);
    } else {
        json_string(json, "outcome", "untested");
        json_string(json, "reason", cell->untested);
        simulated_json(json, cell);
    }
    json_close(json, '}');
}

/* Also adds the folders of the cells to `files`. Free the text with g_free(). */
static char *table_json(const struct design_table *table, const GArray *judged, GArray *files)
{
    const struct outcome_row *rank = judgements_rank(judged);
    struct json json = json_result(RESULT_CHECK_TABLE, table->base->name);
    json_string(&json, "verdict", rank->verdict);
    json_open(&json, "reasons", '[');
    for (guint i = 0; i < judged->len; i++) {
        const struct judgement *judgement = &g_array_index(judged, struct judgement, i);
        if (judgement->outcome == rank->outcome && judgement->text != NULL)
            json_string(&json, NULL, judgement->text);
    }
    json_close(&json, ']');
    json_unsigned(&json, "seeds", table->seeds);
    generated_json(&json, table->base);
    json_open(&json, "designs", '[');
    for (const struct design_column *column = table->columns; column < table->columns + table->column_count; column++) {
        json_open(&json, NULL, '{');
        json_string(&json, "name", column->scenario->variant);
        for (guint row = 0; row < HARM_ROWS; row++)
            if (column->cells[row].exists)
                cell_store(&json, files, column, row);
        json_close(&json, '}');
    }
    json_close(&json, ']');
    return json_finish(&json);
}

static int table_report(const struct design_table *table, const struct request *request, const char *directory)
{
    g_autoptr(GArray) judged = table_judgements(table), files = result_files_new();
    g_autoptr(GPtrArray) recordings = recordings_new();
    char *json = table_json(table, judged, files);
    result_files_add(files, g_strdup("result.json"), json);
    recordings_take(recordings, table->base, table->base->source);
    result_files_add(files, g_strdup("scenario.yaml"), scenario_source(table->base, table->base->seed));
    bool stored = result_write(&request->output, directory, (const struct result_file *)(void *)files->data, files->len,
                               recordings);
    const struct page_wishes wishes = {.verbose = request->output.verbose, .directory = stored ? directory : NULL};
    if (request->output.json) {
        cli_print(json);
    } else {
        struct report *report = report_of_json(json, wishes);
        if (stored)
            report_labelled(report, BLOCK_CODE, "written", "%s", directory);
        report_print(report);
    }
    return exit_worst(cli_interrupted() ? EXIT_INTERRUPTED : judgements_rank(judged)->status,
                      stored ? EXIT_HELD : EXIT_IO);
}

/* ---- the command ---- */

static void table_clear(struct design_table *table)
{
    for (struct design_column *column = table->columns; column < table->columns + table->column_count; column++)
        for (struct design_cell *cell = column->cells; cell < column->cells + HARM_ROWS; cell++) {
            checked_free(cell->failed);
            g_free(cell->untested);
            g_clear_pointer(&cell->simulated, g_array_unref);
        }
    g_free(table->columns);
}

static bool table_is_possible(const struct request *request, const struct scenario *base)
{
    if (request->input.only != NULL)
        cli_say(stderr, "crashq: --replication replaces the variants, so remove --only. To choose designs, list them, "
                        "as in --replication active,quorum\n");
    else if (base->point_count > 0)
        cli_say(stderr, "%s: --replication checks one system, so remove 'vary'\n", base->file);
    else
        return cli_simulates(base, CHECK_NEEDS_SIMULATOR) && cli_has_runs(base);
    return false;
}

int designs_check(const struct request *request, struct search_wishes wishes)
{
    const struct input_options *input = &request->input;
    const struct scenario_selection selection = {.variants = true, .replication = input->replication};
    g_autoptr(GPtrArray) problems = NULL;
    bool io_error = false;
    g_autoptr(GPtrArray) scenarios =
        scenario_load_selected(input->files->pdata[0], input->sets, selection, &problems, &io_error);
    cli_problems_print(problems);
    if (scenarios == NULL || !table_is_possible(request, scenarios->pdata[0]))
        return io_error ? EXIT_IO : EXIT_USAGE;
    struct design_table table = {.base = scenarios->pdata[0], .column_count = scenarios->len - 1};
    g_autofree char *directory = result_directory(request, table.base->name, "check-designs");
    if (!result_directory_usable(directory))
        return EXIT_IO;
    table.columns = g_new0(struct design_column, table.column_count);
    for (guint i = 0; i < table.column_count; i++) {
        table.columns[i].scenario = scenarios->pdata[i + 1];
        column_search(&table.columns[i], table.base, wishes);
    }
    designs_simulate(&table, &wishes);
    int status = table_report(&table, request, directory);
    table_clear(&table);
    return status;
}
