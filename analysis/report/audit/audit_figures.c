/* See audit_figures.h. */
#include "analysis/report/audit/audit_figures.h"

#include <math.h>

const struct audit_harm audit_harms[AUDIT_HARMS] = {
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

const struct audit_harm *audit_harm_named(const char *key)
{
    for (const struct audit_harm *harm = audit_harms; harm < audit_harms + AUDIT_HARMS; harm++)
        if (g_str_equal(harm->key, key))
            return harm;
    return NULL;
}

enum severity audit_severity(const struct audit_harm *harm)
{
    return harm_kind_named(harm->key)->severity;
}

/* ---- figures ---- */

struct audit_figure figure_read(const struct subject *subject, struct json_object *cell, const struct audit_harm *harm)
{
    static const char *const names[] = {"", "assumed", "fault", "only_node"};
    struct json_object *stored = field(cell, harm->key);
    struct audit_figure figure = {field_number(stored, "value"), field_is(stored, "at_least", "true"), FIGURE_HARMLESS};
    double tolerated = harm->unit == MEASURE_SECONDS ? field_number(subject->result, "tolerated_outage") : 0;
    if (figure.at_least || figure.value > tolerated)
        figure.finding = FIGURE_RISK;
    for (enum figure_finding finding = FIGURE_ASSUMED; finding < FIGURE_RISK; finding++)
        if (field_is(stored, "finding", names[finding]))
            figure.finding = finding;
    return figure;
}

struct audit_figure figure_worst(struct audit_figure one, struct audit_figure other)
{
    return (struct audit_figure){fmax(one.value, other.value), one.at_least || other.at_least,
                                 MAX(one.finding, other.finding)};
}

/* An outage is exact only to the time between two messages. */
char *figure_words(struct audit_figure figure, const struct audit_harm *harm)
{
    double shown = harm->unit != MEASURE_SECONDS ? figure.value
                   : figure.value >= 10          ? round(figure.value)
                                                 : ceil(10 * figure.value) / 10;
    g_autofree char *value = harm->unit == MEASURE_SECONDS && !isnan(shown) ? g_strdup_printf("%.10g s", shown)
                                                                            : value_words(harm->unit, shown);
    return g_strconcat(figure.at_least ? "≥ " : "", value, NULL);
}

char *harm_words(struct audit_figure figure, const struct audit_harm *harm, const char *words)
{
    g_autofree char *value = figure_words(figure, harm);
    const char *noun = harm->unit != MEASURE_COUNT ? "" : figure.value == 1 ? " message" : " messages";
    return g_strdup_printf("%s%s %s", value, noun, words);
}

/* ---- rows ---- */

static void row_clear(void *row)
{
    g_ptr_array_unref(((struct audit_row *)row)->queues);
}

/* `positions`: the name of the first queue of a row -> its index. */
static struct audit_row *row_add(struct audit_figures *audit, GHashTable *positions, const char *queue)
{
    g_hash_table_insert(positions, (char *)queue, g_memdup2(&audit->rows->len, sizeof(guint)));
    g_array_set_size(audit->rows, audit->rows->len + 1);
    struct audit_row *row = &g_array_index(audit->rows, struct audit_row, audit->rows->len - 1);
    row->queues = g_ptr_array_new();
    g_ptr_array_add(row->queues, (char *)queue);
    for (guint i = 0; i < SIDES * AUDIT_FAILURES_MAX * AUDIT_HARMS; i++)
        row->figures[i % SIDES][i / SIDES % AUDIT_FAILURES_MAX][i / SIDES / AUDIT_FAILURES_MAX].value = NAN;
    return row;
}

static void side_read(const struct subject *subject, struct audit_figures *audit, GHashTable *positions,
                      enum audit_side side)
{
    static const char *const lists[SIDES] = {"cells", "plan.cells", "imported.other.cells"};
    struct json_object *cell;
    for (guint i = 0; (cell = field_item(subject->result, lists[side], i)) != NULL; i++) {
        const char *queue = field_text(cell, "queue");
        guint failure;
        if (field(cell, "same_as") != NULL ||
            !g_ptr_array_find_with_equal_func(audit->failures, field_text(cell, "failure"), g_str_equal, &failure))
            continue;
        if (side == SIDE_NOW && !g_hash_table_contains(positions, queue))
            row_add(audit, positions, queue);
        const guint *position = g_hash_table_lookup(positions, queue);
        for (size_t harm = 0; position != NULL && harm < AUDIT_HARMS; harm++) {
            struct audit_figure *worst =
                &g_array_index(audit->rows, struct audit_row, *position).figures[side][failure][harm];
            *worst = figure_worst(*worst, figure_read(subject, cell, &audit_harms[harm]));
        }
        audit->has[side] = true;
    }
}

struct audit_figures audit_figures_read(const struct subject *subject)
{
    struct audit_figures audit = {.rows = g_array_new(FALSE, TRUE, sizeof(struct audit_row)),
                                  .failures = g_ptr_array_new()};
    g_autoptr(GHashTable) positions = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
    struct json_object *item;
    g_array_set_clear_func(audit.rows, row_clear);
    for (guint i = 0; (item = field_item(subject->result, "failures", i)) != NULL; i++)
        if (field_is(item, "simulated", "true") && audit.failures->len < AUDIT_FAILURES_MAX)
            g_ptr_array_add(audit.failures, (char *)field_text(item, "name"));
    for (guint i = 0; (item = field_item(subject->result, "kinds", i)) != NULL; i++) {
        struct audit_row *row = row_add(&audit, positions, field_text(field_item(item, "", 0), ""));
        for (guint member = 1; member < field_count(item, ""); member++)
            g_ptr_array_add(row->queues, (char *)field_text(field_item(item, "", member), ""));
    }
    for (enum audit_side side = 0; side < SIDES; side++)
        side_read(subject, &audit, positions, side);
    for (guint i = 0; i < audit.rows->len; i++)
        audit.queues += audit_row(&audit, i)->queues->len;
    return audit;
}

void audit_figures_clear(struct audit_figures *audit)
{
    g_array_unref(audit->rows);
    g_ptr_array_unref(audit->failures);
}

struct audit_tally audit_tally(const struct audit_figures *audit, enum audit_side side, const struct audit_harm *harm)
{
    struct audit_tally tally = {0};
    for (guint i = 0; i < audit->rows->len; i++) {
        const struct audit_row *row = audit_row(audit, i);
        guint risks = 0;
        for (guint failure = 0; failure < audit->failures->len; failure++) {
            struct audit_figure figure = row->figures[side][failure][harm - audit_harms];
            if (figure.finding != FIGURE_RISK)
                continue;
            if (tally.queue == NULL || figure.value > tally.worst.value) {
                tally.queue = row->queues->pdata[0];
                tally.failure = audit->failures->pdata[failure];
            }
            tally.worst = figure_worst(tally.worst, figure);
            risks++;
        }
        tally.risks += risks * row->queues->len;
        tally.queues += risks > 0 ? row->queues->len : 0;
    }
    return tally;
}

struct audit_figure audit_worst_of(const struct audit_figures *audit, const struct audit_row *row, enum audit_side side,
                                   size_t harm, enum figure_finding finding)
{
    struct audit_figure worst = {.value = NAN};
    for (guint failure = 0; failure < audit->failures->len; failure++)
        if (row->figures[side][failure][harm].finding == finding)
            worst = figure_worst(worst, row->figures[side][failure][harm]);
    return worst;
}

/* A figure that repeats an input of the audit would hide the others. That of an only node explains the plan. */
struct audit_figure audit_worst(const struct audit_figures *audit, const struct audit_row *row, enum audit_side side,
                                size_t harm)
{
    const enum figure_finding order[] = {FIGURE_RISK, FIGURE_ONLY_NODE, FIGURE_ASSUMED};
    for (size_t i = 0; i < G_N_ELEMENTS(order) - (audit_harms[harm].unit == MEASURE_SECONDS); i++) {
        struct audit_figure worst = audit_worst_of(audit, row, side, harm, order[i]);
        if (worst.finding == order[i])
            return worst;
    }
    return audit_worst_of(audit, row, side, harm, FIGURE_HARMLESS);
}
