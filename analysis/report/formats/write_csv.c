/* Writes the scorecards of reports (page.h) as CSV, with a line for each row of each configuration. The numbers are not
 * rounded for people. A value that the runs cut short has only its bounds, so no spreadsheet takes it for exact. */
#include <math.h>

#include "analysis/report/scorecard_table.h"
#include "analysis/report/tables/period_tables.h"
#include "analysis/result/comparison/matrix.h"
#include "analysis/text/csv.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/yaml/text_file.h"

static void text_write(GString *out, const char *text)
{
    g_autofree char *printable = text_escaped(text, "");
    csv_append(out, printable);
    g_string_append_c(out, ',');
}

/* An unknown or infinite number leaves its field empty. */
static void number_write(GString *out, double number)
{
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_string_append_c(out, ',');
    if (isfinite(number))
        g_string_append(out, g_ascii_formatd(digits, sizeof digits, "%.10g", number));
}

static const char *plain_unit_name(enum measure_unit unit)
{
    return unit == MEASURE_SECONDS ? "s" : unit == MEASURE_SHARE ? "share" : "messages";
}

static const char *unit_name(enum score_id row)
{
    if (row == SCORE_CROSS_ZONE || row == SCORE_BYTES)
        return "bytes";
    if (row == SCORE_JOBS)
        return "jobs";
    if (score_rows[row].unit == MEASURE_NUMBER)
        return row == SCORE_FRAMES ? "frames" : "messages/s";
    return plain_unit_name(score_rows[row].unit);
}

static void interval_write(GString *out, double runs, struct interval value)
{
    bool exact = value.range.censored == 0 || value.range.at_least == value.range.at_most;
    g_string_append(out, value.of_median ? "median" : "mean");
    number_write(out, runs);
    number_write(out, exact ? value.centre : NAN);
    number_write(out, value.low);
    number_write(out, value.high);
    number_write(out, exact ? NAN : value.range.at_least);
    number_write(out, exact ? NAN : value.range.at_most);
    g_string_append_c(out, '\n');
}

static void row_write(GString *out, const char *title, const struct scorecard_column *column, enum score_id row)
{
    struct interval value = interval_possible(score_rows[row].unit, column->stored.scores[row].value);
    if (row >= SCORE_CROSS_ZONE && isnan(value.centre))
        return;
    text_write(out, title);
    text_write(out, column->name != NULL ? column->name : "");
    g_string_append_printf(out, "%s,%s,", score_rows[row].key, unit_name(row));
    interval_write(out, column->card.runs, value);
}

/* If the profile's broker lacks the design, the row `unsupported_by` names it in the column `statistic`. */
static void column_write(GString *out, const char *title, const struct scorecard_column *column)
{
    for (enum score_id row = 0; row < SCORE_ROWS; row++)
        row_write(out, title, column, row);
    if (*column->unsupported_by == '\0')
        return;
    text_write(out, title);
    text_write(out, column->name != NULL ? column->name : "");
    g_string_append(out, "unsupported_by,,");
    text_write(out, column->unsupported_by);
    g_string_append(out, ",,,,,\n");
}

/* A row that neither an episode nor exposure showed has only its interval. Two rows are optional. */
static void estimate_write(GString *out, const char *title, struct json_object *estimate)
{
    for (enum period_id row = 0; row < PERIOD_ROWS; row++) {
        double value = period_number(estimate, row, "value");
        bool known = period_number(estimate, row, "hits") > 0 || (row < PERIOD_COSTS && value > 0);
        if ((row == PERIOD_OPERATOR || row == PERIOD_ON_TIME) && isnan(value))
            continue;
        text_write(out, title);
        text_write(out, field_text(estimate, "name"));
        g_string_append_printf(out, "%s,%s,mean", period_rows[row].key, plain_unit_name(period_rows[row].unit));
        number_write(out, field_number(estimate, "episodes"));
        number_write(out, known ? value : NAN);
        number_write(out, period_number(estimate, row, "low"));
        number_write(out, period_number(estimate, row, "high"));
        g_string_append(out, ",,\n");
    }
}

/* A row whose value is a word, which goes into the column `statistic`. */
static void word_write(GString *out, const char *start, const char *row, const char *word)
{
    g_string_append_printf(out, "%s%s,,", start, row);
    text_write(out, word);
    g_string_append(out, ",,,,,\n");
}

/* Each failed expectation has a row with the value that failed, and one with its limit. */
static void verdict_write(GString *out, const char *start, const struct fault_matrix *matrix, guint set, guint variant)
{
    if (matrix_unsupported_by(matrix, variant) != NULL)
        word_write(out, start, "unsupported_by", matrix_unsupported_by(matrix, variant));
    if (matrix_has_verdict(matrix, set, variant))
        word_write(out, start, "verdict", outcome_rows[matrix_outcome(matrix, set, variant)].shown);
    struct json_object *failure;
    for (guint i = 0; (failure = matrix_failure(matrix, set, variant, i)) != NULL; i++)
        for (const char *const *key = (const char *const[]){"actual", "limit", NULL}; *key != NULL; key++) {
            struct value_range range = field_range(g_str_equal(*key, "actual") ? field(failure, "bounds") : NULL);
            g_autofree char *row = g_strconcat("failed:", field_text(failure, "measure"), NULL);
            enum measure_unit unit = measure_unit_at(field_text(failure, "measure"));
            text_write(g_string_append(out, start), row);
            g_string_append_printf(out, "%s,%s,", unit == MEASURE_NUMBER ? "" : plain_unit_name(unit), *key);
            number_write(out, range.censored == 0 ? field_number(failure, *key) : NAN);
            g_string_append(out, ",,");
            number_write(out, range.censored != 0 ? range.at_least : NAN);
            number_write(out, range.censored != 0 ? range.at_most : NAN);
            g_string_append_c(out, '\n');
        }
}

static const char *matrix_unit_name(enum matrix_measure id)
{
    if (id == MATRIX_BYTES)
        return "bytes";
    return id == MATRIX_FSYNCS ? "fsyncs" : plain_unit_name(matrix_rows[id].unit);
}

static void measures_write(GString *out, const char *start, const struct fault_matrix *matrix, guint set, guint variant)
{
    for (enum matrix_measure id = 0; id < MATRIX_MEASURES; id++) {
        struct json_object *value = matrix_value(matrix, set, variant, id);
        struct interval estimate = matrix_estimate(matrix, set, variant, id);
        if (id >= MATRIX_WAIT && !matrix_has_waits(matrix))
            continue;
        double runs = value != NULL ? field_number(value, "estimate.count") : matrix_runs(matrix, set, variant);
        if (isnan(estimate.centre))
            continue;
        g_string_append_printf(out, "%s%s,%s,", start, matrix_rows[id].key, matrix_unit_name(id));
        interval_write(out, runs, interval_possible(matrix_rows[id].unit, estimate));
        if (id == MATRIX_LOST)
            g_string_append_printf(out, "%sruns_with_loss,runs,count,%.0f,%.0f,,,,\n", start, runs,
                                   field_number(value, "hits"));
    }
}

static void prediction_write(GString *out, const char *start, const struct fault_matrix *matrix, guint set,
                             guint variant)
{
    struct json_object *prediction = field(matrix_cell(matrix, set, variant), "prediction");
    for (size_t i = 0; i < MATRIX_SCORES && prediction != NULL; i++) {
        enum matrix_measure id = matrix_scores[i];
        struct interval estimate = field_interval(matrix_prediction(matrix, set, variant, id), "estimate");
        g_string_append_printf(out, "%ssimulated:%s,%s,", start, matrix_rows[id].key, matrix_unit_name(id));
        interval_write(out, field_number(prediction, "runs"), interval_possible(matrix_rows[id].unit, estimate));
    }
    if (field(prediction, "agrees") != NULL)
        word_write(out, start, "simulator", field_is(prediction, "agrees", "true") ? "agrees" : "differs");
}

/* A cell that must not be ranked has the row `untested` in place of its measures. */
static void cell_write(GString *out, const char *title, const struct fault_matrix *matrix, guint set, guint variant)
{
    g_autofree char *name =
        g_strconcat(matrix_variant(matrix, variant), ", faults = ", field_text(matrix_set(matrix, set), "name"), NULL);
    g_autoptr(GString) start = g_string_new(NULL);
    text_write(start, title);
    text_write(start, name);
    if (matrix_untested(matrix, set, variant) != NULL)
        g_string_append_printf(out, "%suntested,,,,,,,,\n", start->str);
    else
        measures_write(out, start->str, matrix, set, variant);
    verdict_write(out, start->str, matrix, set, variant);
    prediction_write(out, start->str, matrix, set, variant);
}

bool page_csv(GString *out, const GPtrArray *reports)
{
    g_string_append(out, "scenario,configuration,row,unit,statistic,runs,value,low,high,at_least,at_most\n");
    for (guint i = 0; i < reports->len; i++) {
        const struct report *report = reports->pdata[i];
        const GArray *columns = report_scorecards(report);
        const struct fault_matrix matrix = fault_matrix_read(report->matrix);
        for (guint cell = 0; cell < matrix.sets * matrix.variants; cell++)
            cell_write(out, report->title, &matrix, cell / matrix.variants, cell % matrix.variants);
        for (guint entry = 0; entry < field_count(report->estimates, ""); entry++)
            estimate_write(out, report->title, field_item(report->estimates, "", entry));
        for (guint column = 0; columns != NULL && column < columns->len; column++)
            column_write(out, report->title, &g_array_index(columns, struct scorecard_column, column));
    }
    return true;
}
