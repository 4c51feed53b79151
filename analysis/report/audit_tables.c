/* Builds the tables of the `crashq audit` report: coloured grids, the worst values of each group of equal queues (a
 * kind), and the details of each failure. */
#include <math.h>
#include <string.h>

#include "analysis/report/audit_matrix.h"

/* The rows from `first` on, as one. The caller frees its `queues`. */
static struct matrix_row rows_join(const struct matrix *matrix, guint first, guint end)
{
    struct matrix_row joined = *matrix_row(matrix, first);
    joined.queues = g_ptr_array_new();
    for (guint i = first; i < end; i++) {
        const struct matrix_row *row = matrix_row(matrix, i);
        g_ptr_array_extend(joined.queues, row->queues, NULL, NULL);
        for (guint at = 0; at < SIDES * matrix->failures->len * MATRIX_HARMS; at++) {
            guint side = at % SIDES, harm = at / SIDES % MATRIX_HARMS, failure = at / SIDES / MATRIX_HARMS;
            joined.figures[side][failure][harm] =
                figure_worst(joined.figures[side][failure][harm], row->figures[side][failure][harm]);
        }
    }
    return joined;
}

/* The last row of a short table stands for all further kinds. */
static guint row_end(const struct matrix *matrix, guint first, guint most)
{
    return first + 1 < most ? first + 1 : matrix->rows->len;
}

/* `between` comes before the number of further queues. */
static char *row_label(const struct matrix_row *row, guint kinds, const char *between)
{
    if (kinds > 1)
        return g_strdup_printf("%u others%sof %u kinds", row->queues->len, between, kinds);
    if (row->queues->len > 1)
        return g_strdup_printf("%s%sand %u equal", (const char *)row->queues->pdata[0], between, row->queues->len - 1);
    return g_strdup(row->queues->pdata[0]);
}

/* The run without a failure is shown only if it has harm. */
static bool failure_is_shown(const struct matrix *matrix, guint failure)
{
    for (guint i = 0; i < matrix->rows->len * MATRIX_HARMS; i++)
        for (enum matrix_side side = SIDE_NOW; side <= SIDE_PLAN; side++)
            if (matrix_row(matrix, i / MATRIX_HARMS)->figures[side][failure][i % MATRIX_HARMS].value > 0)
                return true;
    return !g_str_equal(matrix->failures->pdata[failure], "none");
}

/* ---- grids ---- */

/* The worst finding, and of these the worst harm. Of two outages, it is the longer one. */
static size_t worst_harm(const struct matrix_figure *figures)
{
    size_t worst = 0;
    for (size_t harm = 1; harm < MATRIX_HARMS; harm++) {
        bool longer = matrix_harms[harm].unit == MEASURE_SECONDS && matrix_harms[worst].unit == MEASURE_SECONDS &&
                      figures[harm].value > figures[worst].value;
        if (figures[harm].finding > figures[worst].finding ||
            (figures[harm].finding == figures[worst].finding && longer))
            worst = harm;
    }
    return worst;
}

/* Duplicates of example consumers would make almost each cell grey. Only a hanging consumer decides a whole cell. */
static void grid_cell_add(struct page_table *table, const struct matrix_figure *figures)
{
    const struct matrix_harm *harm = &matrix_harms[worst_harm(figures)];
    struct matrix_figure figure = figures[harm - matrix_harms];
    g_autofree char *value = figure_words(figure, harm);
    if (isnan(figures[0].value)) {
        cell_add(table, "?\nnot run");
        cell_tone(table, TONE_UNCOUNTED);
    } else if (figure.finding == MATRIX_HARMLESS ||
               (figure.finding == MATRIX_ASSUMED && harm->unit != MEASURE_SECONDS)) {
        cell_add(table, "ok");
        cell_tone(table, TONE_GOOD);
    } else {
        cell_take(table, g_strconcat(value, "\n", harm->brief, NULL));
        cell_tone(table, figure.finding != MATRIX_RISK                  ? TONE_UNCOUNTED
                         : matrix_severity(harm) >= SEVERITY_UNFINISHED ? TONE_LOSS
                                                                        : TONE_RISK);
    }
}

static char *grid_caption(const struct subject *subject, const struct matrix *matrix, enum matrix_side side)
{
    struct json_object *result = subject->result;
    guint losing = matrix_tally(matrix, side, &matrix_harms[0]).queues, mistakes = field_count(result, "mistakes");
    guint steps = field_count(result, "plan.steps");
    double nodes = field_number(result, "plan.nodes") - field_number(result, "nodes");
    GString *text = g_string_new(side == SIDE_NOW ? "Now" : NULL);
    if (side == SIDE_NOW && field_is(result, "imported.version_guessed", "true"))
        g_string_append_printf(text, ", if it is %s", field_text(result, "profile"));
    if (side == SIDE_PLAN)
        g_string_printf(text, "With %u change%s", steps, plural_ending(steps));
    if (side == SIDE_PLAN && nodes > 0)
        g_string_append_printf(text, " and %.0f more node%s", nodes, plural_ending(nodes));
    if (losing > 0)
        g_string_append_printf(text, ": %u of %u queue%s lost messages", losing, matrix->queues,
                               plural_ending(matrix->queues));
    else
        g_string_append(text, field_count(result, "problems") > 0 ? ": some runs have a problem"
                                                                  : ": no queue lost messages");
    if (side == SIDE_NOW && mistakes > 0)
        g_string_append_printf(text, ", and the files have %u misconfiguration%s", mistakes, plural_ending(mistakes));
    return g_string_free(text, FALSE);
}

/* Long names would push the grid below the first screen. The tables have them in full. */
static char *grid_label(const struct matrix_row *row, guint kinds)
{
    enum { END_LETTERS = 9 };
    g_autofree char *whole = row_label(row, kinds, "\n"), *label = g_utf8_make_valid(whole, -1);
    const char *end = label + strcspn(label, "\n");
    if (g_utf8_pointer_to_offset(label, end) <= 2 * END_LETTERS + 1)
        return g_steal_pointer(&label);
    return g_strdup_printf("%.*s…%s", (int)(g_utf8_offset_to_pointer(label, END_LETTERS) - label), label,
                           g_utf8_offset_to_pointer(end, -END_LETTERS));
}

static void grid_add(const struct subject *subject, const struct matrix *matrix, enum matrix_side side)
{
    g_autofree char *caption = grid_caption(subject, matrix, side);
    struct page_table *table = report_table(subject->report, caption, "k:queue");
    bool shown[MATRIX_FAILURES_MAX];
    report_last(subject->report)->page_only = true;
    for (guint failure = 0; failure < matrix->failures->len; failure++) {
        g_autofree char *head = g_strdelimit(g_strdup(matrix->failures->pdata[failure]), "-", ' ');
        shown[failure] = failure_is_shown(matrix, failure);
        if (shown[failure])
            column_add(table, 'n', head);
    }
    for (guint first = 0, end; first < matrix->rows->len; first = end) {
        end = row_end(matrix, first, MATRIX_ROWS_SHOWN);
        struct matrix_row row = rows_join(matrix, first, end);
        cell_take(table, grid_label(&row, end - first));
        for (guint failure = 0; failure < matrix->failures->len; failure++)
            if (shown[failure])
                grid_cell_add(table, row.figures[side][failure]);
        g_ptr_array_unref(row.queues);
    }
}

void audit_grids_add(const struct subject *subject, const struct matrix *matrix)
{
    grid_add(subject, matrix, SIDE_NOW);
    if (matrix->has[SIDE_PLAN])
        grid_add(subject, matrix, SIDE_PLAN);
    g_autofree char *tolerated = value_words(MEASURE_SECONDS, field_number(subject->result, "tolerated_outage"));
    report_add(subject->report, BLOCK_NOTE,
               "Each cell shows a failure's worst impact, in messages or seconds. Red: messages are gone. Yellow: "
               "another risk, such as an outage above %s. Grey: the number only reflects the length of the failure, or "
               "an assumption about consumers. Green: no risk was found.",
               tolerated);
}

/* ---- the worst figures of each kind ---- */

/* In brackets, if it has harm and is no risk. */
static char *marked_words(struct matrix_figure figure, size_t harm)
{
    g_autofree char *words = figure_words(figure, &matrix_harms[harm]);
    bool aside = figure.finding != MATRIX_HARMLESS && figure.finding != MATRIX_RISK;
    return g_strconcat(aside ? "(" : "", words, aside ? ")" : "", NULL);
}

/* The gain of a plan can be an outage of the only node, so that outage is shown together with a shorter one that is a
 * risk. */
static char *now_words(const struct matrix *matrix, const struct matrix_row *row, size_t harm)
{
    struct matrix_figure now = matrix_worst(matrix, row, SIDE_NOW, harm);
    struct matrix_figure alone = matrix_worst_of(matrix, row, SIDE_NOW, harm, MATRIX_ONLY_NODE);
    g_autofree char *own = marked_words(now, harm), *aside = marked_words(alone, harm);
    return g_strconcat(own, matrix->has[SIDE_PLAN] && alone.value > now.value ? " " : NULL, aside, NULL);
}

static bool harm_is_counted(const struct matrix *matrix, size_t harm)
{
    for (guint i = 0; i < matrix->rows->len; i++) {
        for (enum matrix_side side = SIDE_NOW; side <= SIDE_PLAN; side++) {
            struct matrix_figure worst = matrix_worst(matrix, matrix_row(matrix, i), side, harm);
            if (worst.value > 0 && worst.finding != MATRIX_ASSUMED)
                return true;
        }
    }
    return harm == 0;
}

static void summary_add(const struct subject *subject, const struct matrix *matrix)
{
    bool planned = matrix->has[SIDE_PLAN], shown[MATRIX_HARMS];
    struct page_table *table =
        report_table(subject->report,
                     planned ? "The worst of all failures, now → with the plan. A number in brackets is not a risk. "
                               "'crashq audit --all' prints each failure."
                             : "The worst of all failures. A number in brackets is not a risk. "
                               "'crashq audit --all' prints each failure.",
                     "k:queue");
    for (size_t harm = 0; harm < MATRIX_HARMS; harm++) {
        shown[harm] = harm_is_counted(matrix, harm);
        if (shown[harm])
            column_add(table, 'n', matrix_harms[harm].head);
    }
    for (guint first = 0, end; first < matrix->rows->len; first = end) {
        end = row_end(matrix, first, subject->wishes.all ? TABLE_ROWS_MAX : MATRIX_ROWS_SHOWN);
        struct matrix_row row = rows_join(matrix, first, end);
        bool risky = false;
        cell_take(table, row_label(&row, end - first, " "));
        for (size_t harm = 0; harm < MATRIX_HARMS; harm++) {
            struct matrix_figure now = matrix_worst(matrix, &row, SIDE_NOW, harm);
            g_autofree char *before = now_words(matrix, &row, harm);
            g_autofree char *after = marked_words(matrix_worst(matrix, &row, SIDE_PLAN, harm), harm);
            if (shown[harm])
                cell_take(table,
                          g_strconcat(before, planned && !g_str_equal(before, after) ? " → " : NULL, after, NULL));
            risky |= now.finding == MATRIX_RISK;
        }
        row_mark(table, risky);
        g_ptr_array_unref(row.queues);
    }
}

/* ---- each failure ---- */

static void failure_row_add(struct page_table *table, const char *queue, const char *failure,
                            const struct matrix_figure *figures)
{
    bool risky = false;
    cell_add(table, queue);
    cell_add(table, failure);
    for (size_t harm = 0; harm < MATRIX_HARMS; harm++) {
        cell_take(table, marked_words(figures[harm], harm));
        risky |= figures[harm].finding == MATRIX_RISK;
    }
    row_mark(table, risky);
}

/* With `all`, each queue has its rows, and a long table continues in further ones. */
static void failures_add(const struct subject *subject, const struct matrix *matrix, enum matrix_side side)
{
    const char *caption = side == SIDE_NOW ? "The worst of all nodes and seeds." : "The same with the plan.";
    struct page_table *table = NULL;
    bool all = subject->wishes.all, shown[MATRIX_FAILURES_MAX];
    for (guint failure = 0; failure < matrix->failures->len; failure++)
        shown[failure] = failure_is_shown(matrix, failure);
    for (guint i = 0; i < matrix->rows->len; i++) {
        const struct matrix_row *row = matrix_row(matrix, i);
        g_autofree char *label = row_label(row, 1, " ");
        for (guint at = 0; at < (all ? row->queues->len : 1) * matrix->failures->len; at++) {
            guint failure = at % matrix->failures->len;
            if (table == NULL || (all && page_table_rows(table) > TABLE_ROWS_MAX)) {
                table = report_table(subject->report, table == NULL ? caption : "", "k:queue|k:failure");
                for (size_t harm = 0; harm < MATRIX_HARMS; harm++)
                    column_add(table, 'n', matrix_harms[harm].head);
            }
            if (shown[failure])
                failure_row_add(table, all ? row->queues->pdata[at / matrix->failures->len] : label,
                                matrix->failures->pdata[failure], row->figures[side][failure]);
        }
    }
}

static void kinds_add(const struct subject *subject, const struct matrix *matrix)
{
    struct page_table *table = report_table(subject->report, "Equal queues.", "k:simulated|t:stands for");
    report_last(subject->report)->page_only = true;
    for (guint i = 0; i < matrix->rows->len; i++) {
        const GPtrArray *queues = matrix_row(matrix, i)->queues;
        if (queues->len == 1)
            continue;
        cell_add(table, queues->pdata[0]);
        cell_take(table, names_words(queues, TABLE_ROWS_MAX));
    }
}

void audit_tables_add(const struct subject *subject, const struct matrix *matrix)
{
    struct report *report = subject->report;
    report_add(report, BLOCK_SECTION, "The figures");
    summary_add(subject, matrix);
    report_add(report, BLOCK_NOTE, "The values are message counts and outage lengths. ≥ marks a lower bound.");
    report_last(report)->explains_bounds = true;
    report_add(report, subject->wishes.all ? BLOCK_SECTION : BLOCK_FOLDED, "Each queue in each failure");
    failures_add(subject, matrix, SIDE_NOW);
    if (matrix->has[SIDE_PLAN])
        failures_add(subject, matrix, SIDE_PLAN);
    kinds_add(subject, matrix);
    struct page_table *table = report_table(report, "Definitions of the columns.", "k:column|d:definition");
    report_last(report)->page_only = true;
    for (size_t i = 0; i < MATRIX_HARMS; i++) {
        cell_add(table, matrix_harms[i].head);
        cell_add(table, matrix_harms[i].definition);
    }
}
