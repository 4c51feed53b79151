/* Adds a table below the scorecard for each kind of part, such as producer groups, whose results differ materially. */
#include <math.h>

#include "analysis/report/scorecard_table.h"
#include "analysis/report/sentences/overload_words.h"
#include "analysis/result/result.h"
#include "analysis/result/scorecard/breakdown.h"

#define MATERIAL_FACTOR 2.0
#define MATERIAL_SECONDS 0.02
enum { MATERIAL_MESSAGES = 5, PARTS_SHOWN_MAX = 8, COLUMNS = G_N_ELEMENTS(breakdown_columns) };

struct part {
    const char *name, *variant;
    struct json_object *entry;
    struct interval values[COLUMNS];
    bool of_jobs; /* it has the values of stage_columns */
};

static const struct breakdown_column *column_of(const struct part *part, guint column)
{
    return part->of_jobs && stage_columns[column].key != NULL ? &stage_columns[column] : &breakdown_columns[column];
}

/* A latency, the share of late jobs, or a count as a share of the part's messages. */
static double level(const struct part *part, guint column)
{
    double value = range_low(part->values[column].centre, part->values[column].range);
    if (g_str_equal(breakdown_columns[column].path, ON_TIME_PATH))
        return 1 - part->values[column].centre;
    return breakdown_columns[column].unit == MEASURE_COUNT ? value / part->values[0].centre : value;
}

static bool is_materially_worse(const struct part *part, const struct part *other)
{
    for (guint column = 1; column < COLUMNS; column++) {
        double gap = level(part, column) - level(other, column);
        bool large = breakdown_columns[column].unit == MEASURE_SECONDS
                         ? gap >= MATERIAL_SECONDS
                         : gap * part->values[0].centre >= MATERIAL_MESSAGES;
        if (large && level(part, column) >= MATERIAL_FACTOR * level(other, column))
            return true;
    }
    return false;
}

static int worst_first(const void *left, const void *right)
{
    for (guint column = 1; column < COLUMNS; column++) {
        double a = fmax(0, level(left, column)), b = fmax(0, level(right, column));
        if (a != b)
            return a > b ? -1 : 1;
    }
    return 0;
}

/* Appends the parts of one variant. Of too many, it keeps the worst and the best. Returns whether they differ. */
static bool parts_append(GArray *rows, const struct scorecard_column *variant, const char *key, guint *omitted)
{
    struct json_object *stored = field(field(variant->entry, "breakdown"), key);
    g_autoptr(GArray) parts = g_array_new(FALSE, FALSE, sizeof(struct part));
    bool differ = false;
    for (guint i = 0; i < field_count(stored, ""); i++) {
        struct json_object *item = field_item(stored, "", i);
        struct part part = {.name = field_text(item, "name"), .variant = variant->name, .entry = variant->entry};
        part.of_jobs = field(item, stage_columns[0].key) != NULL;
        for (guint column = 0; column < COLUMNS; column++)
            part.values[column] = field_interval(item, column_of(&part, column)->key);
        for (guint j = 0; j < i && !differ; j++) {
            const struct part *other = &g_array_index(parts, struct part, j);
            differ = is_materially_worse(&part, other) || is_materially_worse(other, &part);
        }
        g_array_append_val(parts, part);
    }
    if (parts->len > PARTS_SHOWN_MAX) {
        *omitted += parts->len - PARTS_SHOWN_MAX;
        g_array_sort(parts, worst_first);
        g_array_remove_range(parts, PARTS_SHOWN_MAX - 1, parts->len - PARTS_SHOWN_MAX);
    }
    g_array_append_vals(rows, parts->data, parts->len);
    return differ;
}

static void table_fill(struct page_table *table, const char *head, const GArray *rows, bool has_variants)
{
    const struct part *parts = &g_array_index(rows, struct part, 0);
    bool shown[COLUMNS] = {false};
    column_add(table, 'k', head);
    for (guint column = 0; column < COLUMNS; column++) {
        for (guint i = 0; i < rows->len; i++)
            shown[column] |=
                parts[i].values[column].centre > (breakdown_columns[column].unit == MEASURE_SHARE ? -1 : 0);
        if (shown[column])
            column_add(table, 'n', column_of(parts, column)->head);
    }
    for (guint i = 0; i < rows->len; i++) {
        cell_take(table, g_strconcat(parts[i].name, has_variants ? " (" : NULL, parts[i].variant, ")", NULL));
        for (guint column = 0; column < COLUMNS; column++)
            if (shown[column])
                cell_take(table,
                          estimate_cell(parts[i].entry, breakdown_columns[column].unit, parts[i].values[column]));
    }
}

char *on_time_owner_add(const char *text, const GPtrArray *entries)
{
    const char *group = NULL;
    bool several = false;
    for (guint i = 0; i < entries->len; i++) {
        g_autoptr(GPtrArray) names = field_texts(entries->pdata[i], "breakdown.on_time_of");
        for (guint at = 0; at < names->len; at++) {
            several |= group != NULL && !g_str_equal(group, names->pdata[at]);
            group = names->pdata[at];
        }
    }
    if (group == NULL)
        return g_strdup(text);
    g_autofree char *owner = several ? g_strdup("the worst producer") : g_strconcat("producer ", group, NULL);
    g_auto(GStrv) around = g_strsplit(text, "jobs on time", 2);
    return around[1] != NULL ? g_strdup_printf("%sjobs from %s on time%s", around[0], owner, around[1])
                             : g_strdup_printf("%s for %s", text, owner);
}

void breakdown_add(struct report *report, const GArray *columns)
{
    for (size_t kind = 0; kind < G_N_ELEMENTS(breakdown_kinds); kind++) {
        g_autoptr(GArray) rows = g_array_new(FALSE, FALSE, sizeof(struct part));
        bool shown = breakdown_kinds[kind].always_shown;
        guint omitted = 0;
        for (guint i = 0; i < columns->len; i++) {
            const struct scorecard_column *column = &g_array_index(columns, struct scorecard_column, i);
            if (kind == BREAKDOWN_AUTOSCALED && entry_worker_groups(column->entry) != NULL)
                continue; /* that list has the same columns */
            shown |= parts_append(rows, column, breakdown_kinds[kind].key, &omitted);
        }
        if (!shown || rows->len == 0)
            continue;
        struct page_table *table = report_table(report, "", "");
        table_fill(table, breakdown_kinds[kind].head, rows, columns->len > 1);
        table_omit(table, omitted);
    }
}
