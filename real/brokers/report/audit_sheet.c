/* Reads the result.json of `crashq audit` into a table (the sheet) for its report. A figure is one value, such as
 * the messages that a queue lost in one failure. */
#include "real/brokers/report/audit_sheet.h"

#include <math.h>

const struct sheet_harm sheet_harms[SHEET_HARMS] = {
    {"lost", "lost", "lost", "lost", MEASURE_COUNT,
     "confirmed messages that are gone and were never processed; without confirms, all such messages"},
    {"expired", "expired", "expired", "expired", MEASURE_COUNT, "messages that a queue policy removed permanently"},
    {"rejected", "rejected", "rejected", "rejected", MEASURE_COUNT, "publishes that were rejected or never answered"},
    {"publish_outage", "publish outage", "without publishing", "outage", MEASURE_SECONDS,
     "the longest time in which publishes failed or waited for a confirm"},
    {"delivery_outage", "delivery outage", "without delivery", "outage", MEASURE_SECONDS, "the same for deliveries"},
    {"duplicated", "duplicated", "processed twice", "twice", MEASURE_COUNT, "messages that were processed again"},
    {"stuck", "stuck", "stuck", "stuck", MEASURE_COUNT, "messages that the hanging consumer held"},
};

const struct sheet_harm *sheet_harm_named(const char *key)
{
    for (const struct sheet_harm *harm = sheet_harms; harm < sheet_harms + SHEET_HARMS; harm++)
        if (g_str_equal(harm->key, key))
            return harm;
    return NULL;
}

enum severity sheet_severity(const struct sheet_harm *harm)
{
    return harm_kind_named(harm->key)->severity;
}

/* ---- figures ---- */

struct sheet_figure figure_read(const struct subject *subject, struct json_object *cell, const struct sheet_harm *harm)
{
    static const char *const names[] = {"", "assumed", "fault", "only_node"};
    struct json_object *stored = field(cell, harm->key);
    struct sheet_figure figure = {field_number(stored, "value"), field_is(stored, "at_least", "true"), SHEET_HARMLESS};
    double tolerated = harm->unit == MEASURE_SECONDS ? field_number(subject->result, "tolerated_outage") : 0;
    if (figure.at_least || figure.value > tolerated)
        figure.finding = SHEET_RISK;
    for (enum sheet_finding finding = SHEET_ASSUMED; finding < SHEET_RISK; finding++)
        if (field_is(stored, "finding", names[finding]))
            figure.finding = finding;
    return figure;
}

struct sheet_figure figure_worst(struct sheet_figure one, struct sheet_figure other)
{
    return (struct sheet_figure){fmax(one.value, other.value), one.at_least || other.at_least,
                                 MAX(one.finding, other.finding)};
}

/* An outage is exact only to the time between two messages. */
char *figure_words(struct sheet_figure figure, const struct sheet_harm *harm)
{
    double shown = harm->unit != MEASURE_SECONDS ? figure.value
                   : figure.value >= 10          ? round(figure.value)
                                                 : ceil(10 * figure.value) / 10;
    g_autofree char *value = harm->unit == MEASURE_SECONDS && !isnan(shown) ? g_strdup_printf("%.10g s", shown)
                                                                            : value_words(harm->unit, shown);
    return g_strconcat(figure.at_least ? "≥ " : "", value, NULL);
}

char *harm_words(struct sheet_figure figure, const struct sheet_harm *harm, const char *words)
{
    g_autofree char *value = figure_words(figure, harm);
    const char *noun = harm->unit != MEASURE_COUNT ? "" : figure.value == 1 ? " message" : " messages";
    return g_strdup_printf("%s%s %s", value, noun, words);
}

/* ---- rows ---- */

static void row_clear(void *row)
{
    g_ptr_array_unref(((struct sheet_row *)row)->queues);
}

/* `positions`: the name of the first queue of a row -> its index. */
static struct sheet_row *row_add(struct sheet *sheet, GHashTable *positions, const char *queue)
{
    g_hash_table_insert(positions, (char *)queue, g_memdup2(&sheet->rows->len, sizeof(guint)));
    g_array_set_size(sheet->rows, sheet->rows->len + 1);
    struct sheet_row *row = &g_array_index(sheet->rows, struct sheet_row, sheet->rows->len - 1);
    row->queues = g_ptr_array_new();
    g_ptr_array_add(row->queues, (char *)queue);
    for (guint i = 0; i < SIDES * SHEET_FAILURES_MAX * SHEET_HARMS; i++)
        row->figures[i % SIDES][i / SIDES % SHEET_FAILURES_MAX][i / SIDES / SHEET_FAILURES_MAX].value = NAN;
    return row;
}

static void side_read(const struct subject *subject, struct sheet *sheet, GHashTable *positions, enum sheet_side side)
{
    static const char *const lists[SIDES] = {"cells", "plan.cells", "imported.other.cells"};
    struct json_object *cell;
    for (guint i = 0; (cell = field_item(subject->result, lists[side], i)) != NULL; i++) {
        const char *queue = field_text(cell, "queue");
        guint failure;
        if (field(cell, "same_as") != NULL ||
            !g_ptr_array_find_with_equal_func(sheet->failures, field_text(cell, "failure"), g_str_equal, &failure))
            continue;
        if (side == SIDE_NOW && !g_hash_table_contains(positions, queue))
            row_add(sheet, positions, queue);
        const guint *position = g_hash_table_lookup(positions, queue);
        for (size_t harm = 0; position != NULL && harm < SHEET_HARMS; harm++) {
            struct sheet_figure *worst =
                &g_array_index(sheet->rows, struct sheet_row, *position).figures[side][failure][harm];
            *worst = figure_worst(*worst, figure_read(subject, cell, &sheet_harms[harm]));
        }
        sheet->has[side] = true;
    }
}

struct sheet sheet_read(const struct subject *subject)
{
    struct sheet sheet = {.rows = g_array_new(FALSE, TRUE, sizeof(struct sheet_row)), .failures = g_ptr_array_new()};
    g_autoptr(GHashTable) positions = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    struct json_object *item;
    g_array_set_clear_func(sheet.rows, row_clear);
    for (guint i = 0; (item = field_item(subject->result, "failures", i)) != NULL; i++)
        if (field_is(item, "simulated", "true") && sheet.failures->len < SHEET_FAILURES_MAX)
            g_ptr_array_add(sheet.failures, (char *)field_text(item, "name"));
    for (guint i = 0; (item = field_item(subject->result, "kinds", i)) != NULL; i++) {
        struct sheet_row *row = row_add(&sheet, positions, field_text(field_item(item, "", 0), ""));
        for (guint member = 1; member < field_count(item, ""); member++)
            g_ptr_array_add(row->queues, (char *)field_text(field_item(item, "", member), ""));
    }
    for (enum sheet_side side = 0; side < SIDES; side++)
        side_read(subject, &sheet, positions, side);
    for (guint i = 0; i < sheet.rows->len; i++)
        sheet.queues += sheet_row(&sheet, i)->queues->len;
    return sheet;
}

void sheet_clear(struct sheet *sheet)
{
    g_array_unref(sheet->rows);
    g_ptr_array_unref(sheet->failures);
}

struct sheet_tally sheet_tally(const struct sheet *sheet, enum sheet_side side, const struct sheet_harm *harm)
{
    struct sheet_tally tally = {0};
    for (guint i = 0; i < sheet->rows->len; i++) {
        const struct sheet_row *row = sheet_row(sheet, i);
        guint risks = 0;
        for (guint failure = 0; failure < sheet->failures->len; failure++) {
            struct sheet_figure figure = row->figures[side][failure][harm - sheet_harms];
            if (figure.finding != SHEET_RISK)
                continue;
            if (tally.queue == NULL || figure.value > tally.worst.value) {
                tally.queue = row->queues->pdata[0];
                tally.failure = sheet->failures->pdata[failure];
            }
            tally.worst = figure_worst(tally.worst, figure);
            risks++;
        }
        tally.risks += risks * row->queues->len;
        tally.queues += risks > 0 ? row->queues->len : 0;
    }
    return tally;
}

struct sheet_figure sheet_worst_of(const struct sheet *sheet, const struct sheet_row *row, enum sheet_side side,
                                   size_t harm, enum sheet_finding finding)
{
    struct sheet_figure worst = {.value = NAN};
    for (guint failure = 0; failure < sheet->failures->len; failure++)
        if (row->figures[side][failure][harm].finding == finding)
            worst = figure_worst(worst, row->figures[side][failure][harm]);
    return worst;
}

/* A figure that repeats an input of the audit would hide the others. That of an only node explains the plan. */
struct sheet_figure sheet_worst(const struct sheet *sheet, const struct sheet_row *row, enum sheet_side side,
                                size_t harm)
{
    const enum sheet_finding order[] = {SHEET_RISK, SHEET_ONLY_NODE, SHEET_ASSUMED};
    for (size_t i = 0; i < G_N_ELEMENTS(order) - (sheet_harms[harm].unit == MEASURE_SECONDS); i++) {
        struct sheet_figure worst = sheet_worst_of(sheet, row, side, harm, order[i]);
        if (worst.finding == order[i])
            return worst;
    }
    return sheet_worst_of(sheet, row, side, harm, SHEET_HARMLESS);
}
