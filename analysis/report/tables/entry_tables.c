/* Adds the scorecard of a comparison or a parameter sweep, with the measures that `expect` names beyond its rows. A few
 * configurations (entries) get a column each. The many of a sweep get the range of each row, and a line each. */
#include <math.h>

#include "analysis/report/notes/scale_note.h"
#include "analysis/report/scorecard_table.h"
#include "analysis/report/sentences/claim_text.h"
#include "sim/scenario/yaml/path_patterns.h"

enum { POINT_COLUMNS_MAX = 4, POINT_LINES_MAX = 16, OVERVIEW_LINES_MAX = 8, POINT_MEASURES_MAX = 2 };

static void path_add(GPtrArray *paths, const char *path)
{
    if (!g_ptr_array_find_with_equal_func(paths, path, g_str_equal, NULL))
        g_ptr_array_add(paths, (char *)path);
}

/* Whether the row of this measure prints the time until success instead. */
static bool is_displaced(const GPtrArray *entries, const char *path)
{
    const struct score_row *row = score_row_at(path);
    g_autofree struct scorecard *cards = entries_cards(entries);
    return row != NULL && !g_str_equal(path, score_path(cards, entries->len, (enum score_id)(row - score_rows)));
}

/* Whether the measure has the values of a row, as `messages.lost` mostly has. */
static bool repeats_a_row(const GPtrArray *entries, const char *path)
{
    bool repeats = g_str_equal(path, "messages.lost");
    for (guint i = 0; i < entries->len && repeats; i++)
        repeats = entry_interval(entries->pdata[i], path).centre ==
                  entry_interval(entries->pdata[i], score_rows[SCORE_LOST].path).centre;
    return repeats || (score_row_at(path) != NULL && !is_displaced(entries, path));
}

/* The expected measures, and the harms that no row counts. A stall orders its stuck messages. */
static GPtrArray *further_paths(const GPtrArray *entries)
{
    GPtrArray *paths = g_ptr_array_new();
    for (guint i = 0; i < entries->len; i++) {
        struct json_object *entry = entries->pdata[i], *expectation;
        for (guint at = 0; (expectation = field_item(entry, "expectations", at)) != NULL; at++)
            if (field_member(field(entry, "measures"), field_text(expectation, "measure")) != NULL)
                path_add(paths, field_text(expectation, "measure"));
        if (field_number(entry, "harm.erased.hits") > 0)
            path_add(paths, harm_kind_named("erased")->path);
        if (field_number(entry, "harm.stuck.hits") > 0 && !entry_has_stall(entry))
            path_add(paths, harm_kind_named("stuck")->path);
    }
    for (guint i = paths->len; i-- > 0;)
        if (repeats_a_row(entries, paths->pdata[i]))
            g_ptr_array_remove_index(paths, i);
    return paths;
}

GPtrArray *entries_main_paths(const GPtrArray *entries)
{
    GPtrArray *paths = g_ptr_array_new();
    g_autofree struct scorecard *cards = entries_cards(entries);
    struct json_object *first = entries->len > 0 ? entries->pdata[0] : NULL;
    enum score_id rows[SCORE_ROWS];
    for (size_t i = 0, count = scores_ranked(cards, entries->len, rows); i < MIN(count, POINT_MEASURES_MAX); i++)
        path_add(paths, score_path(cards, entries->len, rows[i]));
    for (guint i = 0; i < field_count(first, "expectations"); i++) {
        const char *path = field_text(field_item(first, "expectations", i), "measure");
        if (repeats_a_row(entries, path) && score_row_at(path) != NULL &&
            entries_extreme(entries, path, +1) != entries_extreme(entries, path, -1))
            path_add(paths, path);
    }
    g_ptr_array_extend_and_steal(paths, further_paths(entries));
    return paths;
}

static struct unit_scale entries_period(const GPtrArray *entries)
{
    g_autofree struct scorecard *cards = entries_cards(entries);
    return scores_share_period(cards, entries->len);
}

static char *row_name(const GPtrArray *entries, const struct score_row *row)
{
    g_autofree char *name = score_row_name((enum score_id)(row - score_rows), entries_period(entries));
    return row == &score_rows[SCORE_ON_TIME] ? on_time_owner_add(name, entries) : g_steal_pointer(&name);
}

static char *path_name(const GPtrArray *entries, const char *path)
{
    return score_row_at(path) != NULL && !is_displaced(entries, path) ? row_name(entries, score_row_at(path))
                                                                      : measure_name(path);
}

static char *value_cell(struct json_object *entry, const char *path, struct unit_scale period)
{
    struct scorecard card = scorecard_stored(entry);
    card.rate_period_s = period.factor;
    const struct score_row *row = score_row_at(path);
    return row != NULL ? score_cell(&card, (enum score_id)(row - score_rows))
                       : estimate_cell(entry, measure_unit_at(path), entry_interval(entry, path));
}

static bool verdicts_differ(const GPtrArray *entries)
{
    g_autoptr(GPtrArray) alike = entries_with_outcome(entries, result_outcome(entries->pdata[0]));
    return alike->len < entries->len;
}

static void columns_continue(struct page_table *table, const GPtrArray *entries, const GPtrArray *further)
{
    struct unit_scale period = entries_period(entries);
    for (guint at = 0; at < further->len; at++) {
        cell_take(table, measure_name(further->pdata[at]));
        for (guint i = 0; i < entries->len; i++)
            cell_take(table, value_cell(entries->pdata[i], further->pdata[at], period));
    }
}

/* Takes the name. */
static void range_add(struct page_table *table, const GPtrArray *entries, char *name, const char *path)
{
    struct unit_scale period = entries_period(entries);
    cell_take(table, name);
    cell_take(table, value_cell(entries_extreme(entries, path, -1), path, period));
    cell_take(table, value_cell(entries_extreme(entries, path, +1), path, period));
}

static struct page_block *ranges_add(struct report *report, const GPtrArray *entries, GArray *columns,
                                     const GPtrArray *further)
{
    struct page_table *table = report_table(report, "", "k:of all combinations|n:lowest|n:highest");
    table->scorecards = g_array_ref(columns);
    table->extremes = true;
    g_autofree struct scorecard *cards = entries_cards(entries);
    for (size_t position = 0; position < SCORE_ROWS; position++) {
        enum score_id row = score_printed_at(position);
        if (!scorecard_shows(columns, row))
            continue;
        range_add(table, entries, row_name(entries, &score_rows[row]), score_path(cards, entries->len, row));
        scorecard_row_fold(table, columns, row);
    }
    for (guint i = 0; i < further->len; i++)
        range_add(table, entries, path_name(entries, further->pdata[i]), further->pdata[i]);
    full_size_rows_add(table, columns);
    return report_last(report);
}

/* `axes` are the parameters, and NULL for the variant. */
static void lines_add(struct report *report, const GPtrArray *points, const GPtrArray *axes)
{
    g_autoptr(GPtrArray) paths = entries_main_paths(points);
    if (entry_interval(entries_extreme(points, "detector.mistakes", +1), "detector.mistakes").centre > 0)
        path_add(paths, "detector.mistakes");
    struct page_table *table = report_table(report, "The main measures of each combination.", "");
    bool verdicts = verdicts_differ(points);
    struct unit_scale period = entries_period(points);
    report_last(report)->detail = points->len > POINT_LINES_MAX;
    table->overview = points->len <= OVERVIEW_LINES_MAX;
    for (guint i = 0; i < axes->len; i++) {
        const char *path = axes->pdata[i] != NULL ? axes->pdata[i] : "variant";
        g_autofree char *name = setting_name(NULL, points->pdata[0], path);
        column_add(table, 'k', path_is_list(path) ? name : path); /* joined paths are too wide */
    }
    if (verdicts)
        column_add(table, 'k', "verdict");
    for (guint i = 0; i < paths->len; i++) {
        g_autofree char *name = path_name(points, paths->pdata[i]);
        column_add(table, 'n', name);
    }
    for (guint at = 0; at < points->len && (verdicts || paths->len > 0); at++) {
        for (guint i = 0; i < axes->len; i++)
            cell_add(table, entry_value(points->pdata[at], axes->pdata[i]));
        if (verdicts)
            cell_add(table, outcome_rows[result_outcome(points->pdata[at])].shown);
        for (guint i = 0; i < paths->len; i++)
            cell_take(table, value_cell(points->pdata[at], paths->pdata[i], period));
    }
}

/* "sync, cluster.nodes = 3", or "sync, 3" */
static char *axes_words(const GPtrArray *axes, struct json_object *entry, bool with_paths)
{
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < axes->len; i++) {
        const char *path = with_paths ? axes->pdata[i] : NULL;
        g_string_append_printf(text, "%s%s%s%s", i > 0 ? ", " : "", path != NULL ? path : "", path != NULL ? " = " : "",
                               entry_value(entry, axes->pdata[i]));
    }
    return g_string_free(text, FALSE);
}

/* Whole paths would make the columns too wide, so the caption has them. */
static void heads_shorten(struct page_table *table, const GPtrArray *entries, const GPtrArray *axes, GString *caption)
{
    g_autoptr(GPtrArray) parameters = entries_parameters(entries);
    g_autofree char *list = list_words(parameters);
    g_string_append_printf(caption, "%sColumns: %s.", caption->len > 0 ? " " : "", list);
    for (guint i = 0; i < entries->len; i++) {
        g_free(table->cells->pdata[i + 1]);
        table->cells->pdata[i + 1] = axes_words(axes, entries->pdata[i], false);
    }
}

static bool varies_dispatch(const GPtrArray *axes)
{
    bool varies = false;
    for (guint i = 0; i < axes->len; i++)
        varies |= axes->pdata[i] != NULL && path_list_matches(axes->pdata[i], "queues.*.dispatch");
    return varies;
}

void entries_scorecard_add(const struct subject *subject, struct json_object *list)
{
    g_autoptr(GPtrArray) entries = entries_of(list);
    g_autoptr(GPtrArray) axes = entries_parameters(entries), variants = entries_values(entries, NULL);
    g_autoptr(GPtrArray) further = further_paths(entries);
    g_autoptr(GArray) columns = scorecard_columns_new();
    bool swept = axes->len > 0, many = swept && entries->len > POINT_COLUMNS_MAX;
    if (variants->len > 1 || !swept)
        g_ptr_array_insert(axes, 0, NULL);
    for (guint i = 0; i < entries->len; i++) {
        g_autofree char *name = axes_words(axes, entries->pdata[i], true);
        scorecard_column_add(columns, name, entries->pdata[i]);
    }
    g_autofree char *faults = shared_setup_words(subject->result);
    GString *caption = g_string_new(faults);
    struct page_block *block =
        many ? ranges_add(subject->report, entries, columns, further) : scorecard_add(subject->report, columns);
    if (many)
        lines_add(subject->report, entries, axes);
    else
        columns_continue(&block->table, entries, further);
    if (swept && !many && entries->len > 1)
        heads_shorten(&block->table, entries, axes, caption);
    g_free(block->text);
    block->text = g_string_free(caption, FALSE);
    if (!many || (entries->len <= OVERVIEW_LINES_MAX && varies_dispatch(axes)))
        breakdown_add(subject->report, columns);
}
