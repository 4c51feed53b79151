/* Builds the tables of the `crashq audit` report: coloured grids, the worst values of each group of equal queues (a
 * kind), and the details of each failure. */
#include <math.h>
#include <string.h>

#include "analysis/report/audit/audit_figures.h"

/* The rows from `first` on, as one. The caller frees its `queues`. */
static struct audit_row rows_join(const struct audit_figures *audit, guint first, guint end)
{
    struct audit_row joined = *audit_row(audit, first);
    joined.queues = g_ptr_array_new();
    for (guint i = first; i < end; i++) {
        const struct audit_row *row = audit_row(audit, i);
        g_ptr_array_extend(joined.queues, row->queues, NULL, NULL);
        for (guint at = 0; at < SIDES * audit->failures->len * AUDIT_HARMS; at++) {
            guint side = at % SIDES, harm = at / SIDES % AUDIT_HARMS, failure = at / SIDES / AUDIT_HARMS;
            joined.figures[side][failure][harm] =
                figure_worst(joined.figures[side][failure][harm], row->figures[side][failure][harm]);
        }
    }
    return joined;
}

/* The last row of a short table stands for all further kinds. */
static guint row_end(const struct audit_figures *audit, guint first, guint most)
{
    return first + 1 < most ? first + 1 : audit->rows->len;
}

/* `between` comes before the number of further queues. */
static char *row_label(const struct audit_row *row, guint kinds, const char *between)
{
    if (kinds > 1)
        return g_strdup_printf("%u others%sof %u kinds", row->queues->len, between, kinds);
    if (row->queues->len > 1)
        return g_strdup_printf("%s%sand %u equal", (const char *)row->queues->pdata[0], between, row->queues->len - 1);
    return g_strdup(row->queues->pdata[0]);
}

/* The run without a failure is shown only if it has harm. */
static bool failure_is_shown(const struct audit_figures *audit, guint failure)
{
    for (guint i = 0; i < audit->rows->len * AUDIT_HARMS; i++)
        for (enum audit_side side = SIDE_NOW; side <= SIDE_PLAN; side++)
            if (audit_row(audit, i / AUDIT_HARMS)->figures[side][failure][i % AUDIT_HARMS].value > 0)
                return true;
    return !g_str_equal(audit->failures->pdata[failure], "none");
}

/* ---- grids ---- */

/* The worst finding, and of these the worst harm. Of two outages, it is the longer one. */
static size_t worst_harm(const struct audit_figure *figures)
{
    size_t worst = 0;
    for (size_t harm = 1; harm < AUDIT_HARMS; harm++) {
        bool longer = audit_harms[harm].unit == MEASURE_SECONDS && audit_harms[worst].unit == MEASURE_SECONDS &&
                      figures[harm].value > figures[worst].value;
        if (figures[harm].finding > figures[worst].finding ||
            (figures[harm].finding == figures[worst].finding && longer))
            worst = harm;
    }
    return worst;
}

/* Duplicates of example consumers would make almost each cell grey. Only a hanging consumer decides a whole cell. */
static void grid_cell_add(struct page_table *table, const struct audit_figure *figures)
{
    const struct audit_harm *harm = &audit_harms[worst_harm(figures)];
    struct audit_figure figure = figures[harm - audit_harms];
    g_autofree char *value = figure_words(figure, harm);
    if (isnan(figures[0].value)) {
        cell_add(table, "?\nnot run");
        cell_tone(table, TONE_UNCOUNTED);
    } else if (figure.finding == FIGURE_HARMLESS ||
               (figure.finding == FIGURE_ASSUMED && harm->unit != MEASURE_SECONDS)) {
        cell_add(table, "ok");
        cell_tone(table, TONE_GOOD);
    } else {
        cell_take(table, g_strconcat(value, "\n", harm->brief, NULL));
        cell_tone(table, figure.finding != FIGURE_RISK                 ? TONE_UNCOUNTED
                         : audit_severity(harm) >= SEVERITY_UNFINISHED ? TONE_LOSS
                                                                       : TONE_RISK);
    }
}

static char *grid_caption(const struct subject *subject, const struct audit_figures *audit, enum audit_side side)
{
    struct json_object *result = subject->result;
    guint losing = audit_tally(audit, side, &audit_harms[0]).queues, mistakes = field_count(result, "mistakes");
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
        g_string_append_printf(text, ": %u of %u queue%s lost messages", losing, audit->queues,
                               plural_ending(audit->queues));
    else
        g_string_append(text, field_count(result, "problems") > 0 ? ": some runs have a problem"
                                                                  : ": no queue lost messages");
    if (side == SIDE_NOW && mistakes > 0)
        g_string_append_printf(text, ", and the files have %u misconfiguration%s", mistakes, plural_ending(mistakes));
    return g_string_free(text, FALSE);
}

/* Long names would push the grid below the first screen. The tables have them in full. */
static char *grid_label(const struct audit_row *row, guint kinds)
{
    enum { END_LETTERS = 9 };
    g_autofree char *whole = row_label(row, kinds, "\n"), *label = g_utf8_make_valid(whole, -1);
    const char *end = label + strcspn(label, "\n");
    if (g_utf8_pointer_to_offset(label, end) <= 2 * END_LETTERS + 1)
        return g_steal_pointer(&label);
    return g_strdup_printf("%.*s…%s", (int)(g_utf8_offset_to_pointer(label, END_LETTERS) - label), label,
                           g_utf8_offset_to_pointer(end, -END_LETTERS));
}

static void grid_add(const struct subject *subject, const struct audit_figures *audit, enum audit_side side)
{
    g_autofree char *caption = grid_caption(subject, audit, side);
    struct page_table *table = report_table(subject->report, caption, "k:queue");
    bool shown[AUDIT_FAILURES_MAX];
    report_last(subject->report)->page_only = true;
    for (guint failure = 0; failure < audit->failures->len; failure++) {
        g_autofree char *head = g_strdelimit(g_strdup(audit->failures->pdata[failure]), "-", ' ');
        shown[failure] = failure_is_shown(audit, failure);
        if (shown[failure])
            column_add(table, 'n', head);
    }
    for (guint first = 0, end; first < audit->rows->len; first = end) {
        end = row_end(audit, first, AUDIT_ROWS_SHOWN);
        struct audit_row row = rows_join(audit, first, end);
        cell_take(table, grid_label(&row, end - first));
        for (guint failure = 0; failure < audit->failures->len; failure++)
            if (shown[failure])
                grid_cell_add(table, row.figures[side][failure]);
        g_ptr_array_unref(row.queues);
    }
}

void audit_grids_add(const struct subject *subject, const struct audit_figures *audit)
{
    grid_add(subject, audit, SIDE_NOW);
    if (audit->has[SIDE_PLAN])
        grid_add(subject, audit, SIDE_PLAN);
    g_autofree char *tolerated = value_words(MEASURE_SECONDS, field_number(subject->result, "tolerated_outage"));
    report_add(subject->report, BLOCK_NOTE,
               "Each cell shows a failure's worst impact, in messages or seconds. Red: messages are gone. Yellow: "
               "another risk, such as an outage above %s. Grey: the number only reflects the length of the failure, or "
               "an assumption about consumers. Green: no risk was found.",
               tolerated);
}

/* ---- the worst figures of each kind ---- */

/* In brackets, if it has harm and is no risk. */
static char *marked_words(struct audit_figure figure, size_t harm)
{
    g_autofree char *words = figure_words(figure, &audit_harms[harm]);
    bool aside = figure.finding != FIGURE_HARMLESS && figure.finding != FIGURE_RISK;
    return g_strconcat(aside ? "(" : "", words, aside ? ")" : "", NULL);
}

/* The gain of a plan can be an outage of the only node, so that outage is shown together with a shorter one that is a
 * risk. */
static char *now_words(const struct audit_figures *audit, const struct audit_row *row, size_t harm)
{
    struct audit_figure now = audit_worst(audit, row, SIDE_NOW, harm);
    struct audit_figure alone = audit_worst_of(audit, row, SIDE_NOW, harm, FIGURE_ONLY_NODE);
    g_autofree char *own = marked_words(now, harm), *aside = marked_words(alone, harm);
    return g_strconcat(own, audit->has[SIDE_PLAN] && alone.value > now.value ? " " : NULL, aside, NULL);
}

static bool harm_is_counted(const struct audit_figures *audit, size_t harm)
{
    for (guint i = 0; i < audit->rows->len; i++) {
        for (enum audit_side side = SIDE_NOW; side <= SIDE_PLAN; side++) {
            struct audit_figure worst = audit_worst(audit, audit_row(audit, i), side, harm);
            if (worst.value > 0 && worst.finding != FIGURE_ASSUMED)
                return true;
        }
    }
    return harm == 0;
}

static void summary_add(const struct subject *subject, const struct audit_figures *audit)
{
    bool planned = audit->has[SIDE_PLAN], shown[AUDIT_HARMS];
    struct page_table *table =
        report_table(subject->report,
                     planned ? "The worst of all failures, now → with the plan. A number in brackets is not a risk. "
                               "'crashq audit --all' prints each failure."
                             : "The worst of all failures. A number in brackets is not a risk. "
                               "'crashq audit --all' prints each failure.",
                     "k:queue");
    for (size_t harm = 0; harm < AUDIT_HARMS; harm++) {
        shown[harm] = harm_is_counted(audit, harm);
        if (shown[harm])
            column_add(table, 'n', audit_harms[harm].head);
    }
    for (guint first = 0, end; first < audit->rows->len; first = end) {
        end = row_end(audit, first, subject->wishes.all ? TABLE_ROWS_MAX : AUDIT_ROWS_SHOWN);
        struct audit_row row = rows_join(audit, first, end);
        bool risky = false;
        cell_take(table, row_label(&row, end - first, " "));
        for (size_t harm = 0; harm < AUDIT_HARMS; harm++) {
            struct audit_figure now = audit_worst(audit, &row, SIDE_NOW, harm);
            g_autofree char *before = now_words(audit, &row, harm);
            g_autofree char *after = marked_words(audit_worst(audit, &row, SIDE_PLAN, harm), harm);
            if (shown[harm])
                cell_take(table,
                          g_strconcat(before, planned && !g_str_equal(before, after) ? " → " : NULL, after, NULL));
            risky |= now.finding == FIGURE_RISK;
        }
        row_mark(table, risky);
        g_ptr_array_unref(row.queues);
    }
}

/* ---- each failure ---- */

static void failure_row_add(struct page_table *table, const char *queue, const char *failure,
                            const struct audit_figure *figures)
{
    bool risky = false;
    cell_add(table, queue);
    cell_add(table, failure);
    for (size_t harm = 0; harm < AUDIT_HARMS; harm++) {
        cell_take(table, marked_words(figures[harm], harm));
        risky |= figures[harm].finding == FIGURE_RISK;
    }
    row_mark(table, risky);
}

/* With `all`, each queue has its rows, and a long table continues in further ones. */
static void failures_add(const struct subject *subject, const struct audit_figures *audit, enum audit_side side)
{
    const char *caption = side == SIDE_NOW ? "The worst of all nodes and seeds." : "The same with the plan.";
    struct page_table *table = NULL;
    bool all = subject->wishes.all, shown[AUDIT_FAILURES_MAX];
    for (guint failure = 0; failure < audit->failures->len; failure++)
        shown[failure] = failure_is_shown(audit, failure);
    for (guint i = 0; i < audit->rows->len; i++) {
        const struct audit_row *row = audit_row(audit, i);
        g_autofree char *label = row_label(row, 1, " ");
        for (guint at = 0; at < (all ? row->queues->len : 1) * audit->failures->len; at++) {
            guint failure = at % audit->failures->len;
            if (table == NULL || (all && page_table_rows(table) > TABLE_ROWS_MAX)) {
                table = report_table(subject->report, table == NULL ? caption : "", "k:queue|k:failure");
                for (size_t harm = 0; harm < AUDIT_HARMS; harm++)
                    column_add(table, 'n', audit_harms[harm].head);
            }
            if (shown[failure])
                failure_row_add(table, all ? row->queues->pdata[at / audit->failures->len] : label,
                                audit->failures->pdata[failure], row->figures[side][failure]);
        }
    }
}

static void kinds_add(const struct subject *subject, const struct audit_figures *audit)
{
    struct page_table *table = report_table(subject->report, "Equal queues.", "k:simulated|t:stands for");
    report_last(subject->report)->page_only = true;
    for (guint i = 0; i < audit->rows->len; i++) {
        const GPtrArray *queues = audit_row(audit, i)->queues;
        if (queues->len == 1)
            continue;
        cell_add(table, queues->pdata[0]);
        cell_take(table, names_words(queues, TABLE_ROWS_MAX));
    }
}

void audit_tables_add(const struct subject *subject, const struct audit_figures *audit)
{
    struct report *report = subject->report;
    report_add(report, BLOCK_SECTION, "The figures");
    summary_add(subject, audit);
    report_add(report, BLOCK_NOTE, "The values are message counts and outage lengths. ≥ marks a lower bound.");
    report_last(report)->explains_bounds = true;
    report_add(report, subject->wishes.all ? BLOCK_SECTION : BLOCK_FOLDED, "Each queue in each failure");
    failures_add(subject, audit, SIDE_NOW);
    if (audit->has[SIDE_PLAN])
        failures_add(subject, audit, SIDE_PLAN);
    kinds_add(subject, audit);
    struct page_table *table = report_table(report, "Definitions of the columns.", "k:column|d:definition");
    report_last(report)->page_only = true;
    for (size_t i = 0; i < AUDIT_HARMS; i++) {
        cell_add(table, audit_harms[i].head);
        cell_add(table, audit_harms[i].definition);
    }
}
