/* Builds the details that a cell of a table of failures opens in HTML: its intervals, the numbers of its worst seed,
 * and the command that runs this seed. A report is often shared without its result, so the command contains the
 * scenario. */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/matrix/report_matrix.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/yaml_tree.h"

char *matrix_cell_name(const struct fault_matrix *matrix, guint set, guint variant)
{
    g_autofree char *clause = matrix_set_clause(matrix, set);
    return g_strconcat(matrix_variant(matrix, variant), " ", clause, NULL);
}

char *matrix_cell_reason(const struct fault_matrix *matrix, guint set, guint variant)
{
    const char *untested = matrix_untested(matrix, set, variant);
    bool failed = matrix_outcome(matrix, set, variant) == OUTCOME_FAILED;
    return untested != NULL && !failed ? g_strdup(untested) : entry_reason(matrix_point(matrix, set, variant));
}

/* ---- the command ---- */

static void cell_options_add(GString *line, const struct fault_matrix *matrix, guint set, guint variant)
{
    g_autofree char *faults = g_strconcat("faults=", field_text(matrix_set(matrix, set), "name"), NULL);
    if (!g_str_equal(matrix_variant(matrix, variant), "base"))
        command_add(line, "--only", matrix_variant(matrix, variant));
    command_add(line, "--set", faults);
    command_add(line, "--seed", field_text(matrix_cell(matrix, set, variant), "worst_run.seed"));
}

char *matrix_cell_command(const struct subject *subject, const struct fault_matrix *matrix, guint set, guint variant)
{
    GString *line =
        g_string_new(subject->wishes.repeat_one != NULL ? subject->wishes.repeat_one : "crashq run scenario.yaml");
    cell_options_add(line, matrix, set, variant);
    return g_string_free(line, FALSE);
}

static void section_narrow(struct tree_node *root, const char *section, const char *name)
{
    struct tree_node *all = tree_take(root, section);
    if (tree_count(all) > 0 && tree_get(all, name) != NULL)
        tree_put(tree_open(root, section), name, tree_take(all, name));
    g_clear_pointer(&all, tree_free);
}

/* The first file that the scenario refers to and that the result has a copy of, such as recorded traffic; or NULL. */
static const char *file_named_in(const struct subject *subject, const struct tree_node *node)
{
    if (node->kind == TREE_TEXT) {
        g_autofree char *path = g_build_filename(subject->directory, node->text, NULL);
        return g_file_test(path, G_FILE_TEST_IS_REGULAR) ? node->text : NULL;
    }
    const char *file = NULL;
    for (guint i = 0; i < node->items->len && file == NULL; i++)
        file = file_named_in(subject, node->items->pdata[i]);
    return file;
}

static void command_block_add(struct report *details, const struct subject *subject, const struct fault_matrix *matrix,
                              guint set, guint variant)
{
    struct tree_node *own = tree_copy(subject->tree);
    tree_remove(own, "vary");
    section_narrow(own, "variants", matrix_variant(matrix, variant));
    section_narrow(own, "fault-sets", field_text(matrix_set(matrix, set), "name"));
    g_autoptr(GString) line = g_string_new("crashq run -");
    cell_options_add(line, matrix, set, variant);
    g_autofree char *options = scenario_tables_model_options(), *scenario = tree_yaml_short(own);
    const char *file = file_named_in(subject, own);
    if (file != NULL)
        report_add(details, BLOCK_TEXT,
                   "To reproduce its worst seed, run this in a folder with the result's %s:", file);
    else
        report_add(details, BLOCK_TEXT, "To reproduce its worst seed, run this in any folder:");
    report_add(details, BLOCK_CODE, "%s%s <<'END'\n%sEND\n", line->str, options, scenario);
    tree_free(own);
}

/* ---- the numbers ---- */

static void line_add(struct page_table *table, const char *name, char *mean, char *worst)
{
    cell_add(table, name);
    cell_take(table, mean);
    cell_take(table, worst != NULL ? worst : g_strdup(""));
}

static void shown_lines_add(struct page_table *table, const struct fault_matrix *matrix, guint set, guint variant)
{
    struct json_object *point = matrix_point(matrix, set, variant);
    struct json_object *worst = field(matrix_cell(matrix, set, variant), "worst_run");
    for (enum matrix_measure id = MATRIX_WAIT; id < MATRIX_MEASURES && matrix_has_waits(matrix); id++)
        line_add(table, matrix_rows[id].words,
                 estimate_cell(point, MEASURE_SECONDS, matrix_estimate(matrix, set, variant, id)), NULL);
    for (size_t i = 0; i < MATRIX_SCORES; i++) {
        const struct matrix_measure_row *row = &matrix_rows[matrix_scores[i]];
        line_add(
            table, row->words, estimate_cell(point, row->unit, matrix_estimate(matrix, set, variant, matrix_scores[i])),
            field(worst, row->key) != NULL ? estimate_cell(point, row->unit, field_interval(worst, row->key)) : NULL);
    }
    double hits = field_number(matrix_value(matrix, set, variant, MATRIX_LOST), "hits");
    if (hits > 0)
        line_add(table, "runs with a loss", g_strdup_printf("%.0f of %.0f", hits, matrix_runs(matrix, set, variant)),
                 NULL);
}

static void further_lines_add(struct page_table *table, const struct fault_matrix *matrix, guint set, guint variant)
{
    static const enum score_id scores[] = {SCORE_PUBLISH_AVAILABILITY,
                                           SCORE_DELIVERY_AVAILABILITY,
                                           SCORE_PUBLISH_OUTAGE,
                                           SCORE_DELIVERY_OUTAGE,
                                           SCORE_ON_TIME,
                                           SCORE_CONFIRM_P99,
                                           SCORE_END_TO_END_P99,
                                           SCORE_BACKLOG};
    struct scorecard card = scorecard_read(matrix_point(matrix, set, variant));
    for (enum score_id row = 0; row < SCORE_ROWS; row++) {
        bool is_optional = score_rows[row].shown == SHOWN_IF_ANY || score_rows[row].shown == SHOWN_IF_DIFFERENT;
        if (is_optional && score_rows[row].unit == MEASURE_COUNT && card.scores[row].hits > 0)
            line_add(table, score_rows[row].name, score_cell(&card, row), NULL);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(scores); i++)
        if (!isnan(card.scores[scores[i]].value.centre))
            line_add(table, score_rows[scores[i]].name, score_cell(&card, scores[i]), NULL);
}

static void window_add(struct report *details, struct json_object *window)
{
    g_autofree char *from = value_words(MEASURE_SECONDS, field_number(window, "from"));
    g_autofree char *until = value_words(MEASURE_SECONDS, field_number(window, "until"));
    if (window != NULL)
        report_add(details, BLOCK_TEXT, "Measured from %s to %s.", from, until);
}

struct report *matrix_cell_details(const struct subject *subject, const struct fault_matrix *matrix, guint set,
                                   guint variant)
{
    struct report *details = report_new();
    g_autofree char *reason = matrix_cell_reason(matrix, set, variant);
    bool is_untested = matrix_outcome(matrix, set, variant) == OUTCOME_SKIPPED;
    details->title = matrix_cell_name(matrix, set, variant);
    if (*reason != '\0')
        report_add(details, BLOCK_TEXT, "%s: %s",
                   is_untested ? "Not tested" : outcome_rows[matrix_outcome(matrix, set, variant)].shown, reason);
    if (matrix_point(matrix, set, variant) == NULL)
        return details;
    g_autofree char *seed = g_strconcat("seed ", field_text(matrix_cell(matrix, set, variant), "worst_run.seed"), NULL);
    struct page_table *table = report_table(details, "", "k:measure|n:per run (95 % interval)");
    column_add(table, 'n', seed);
    shown_lines_add(table, matrix, set, variant);
    further_lines_add(table, matrix, set, variant);
    window_add(details, field(matrix_set(matrix, set), "window"));
    if (subject->tree != NULL)
        command_block_add(details, subject, matrix, set, variant);
    return details;
}
