/* Builds the report of a parameter sweep, which runs a scenario with each combination (point) of some settings. It has
 * an answer that fits a screen, figures of the main measures, and a table for each measure that the settings change. */
#include "analysis/report/internal.h"
#include "analysis/report/report.h"
#include "analysis/report/sections.h"

enum { FIGURES_MAX = 4, COLUMNS_MAX = 5 };

struct swept_report {
    const struct subject *subject;
    GPtrArray *variants, *parameters, *paths; /* const char* */
    GPtrArray *points;                        /* struct json_object */
    guint settings;                           /* points of each variant */
};

static struct json_object *point_at(const struct swept_report *sweep, guint index)
{
    return field_item(sweep->subject->result, "points", index);
}

static char *point_cell(const struct swept_report *sweep, guint index, const char *path)
{
    return interval_words(path, entry_interval(point_at(sweep, index), path), false);
}

/* The number of values of the last parameter, if they become the columns of the tables; otherwise 1. */
static guint across_count(const struct swept_report *sweep)
{
    if (sweep->variants->len > 1 || sweep->parameters->len < 2)
        return 1;
    const char *last = sweep->parameters->pdata[sweep->parameters->len - 1];
    g_autofree char *first = sweep_setting(point_at(sweep, 0), last);
    guint count = 1;
    for (; count < sweep->settings; count++) {
        g_autofree char *next = sweep_setting(point_at(sweep, count), last);
        if (!g_str_equal(first, next))
            break;
    }
    return count;
}

static const char *value_at(const struct swept_report *sweep, guint point, guint parameter)
{
    return entry_value(point_at(sweep, point), sweep->parameters->pdata[parameter]);
}

static char *measure_heading(const char *path)
{
    char *name = measure_name(path);
    if (!g_str_equal(name, path))
        name[0] = g_ascii_toupper(name[0]);
    return name;
}

/* The columns are the variants, or else the values of the last parameter. */
static void grids_add(const struct swept_report *sweep, const char *path)
{
    guint across = across_count(sweep), keys = sweep->parameters->len - (across > 1);
    guint columns = MAX(across, sweep->variants->len), step = across > 1 ? 1 : sweep->settings;
    guint most = columns > COLUMNS_MAX ? COLUMNS_MAX - 1 : COLUMNS_MAX;
    g_autofree char *name = measure_name(path);
    g_autofree char *title = measure_heading(path);
    g_autofree char *caption =
        across > 1 ? g_strdup_printf("%s" COLUMN_FOR_EACH "%s.", title, (const char *)sweep->parameters->pdata[keys])
                   : g_strconcat(title, ".", NULL);
    for (guint first = 0; first < columns; first += most) {
        struct page_table *table = report_table(sweep->subject->report, caption, "");
        guint end = MIN(first + most, columns);
        for (guint i = 0; i < keys; i++)
            column_add(table, 'k', sweep->parameters->pdata[i]);
        for (guint column = first; column < end; column++)
            column_add(table, 'n',
                       across > 1    ? value_at(sweep, column, keys)
                       : columns > 1 ? sweep->variants->pdata[column]
                                     : name);
        for (guint setting = 0; setting < sweep->settings; setting += across) {
            for (guint i = 0; i < keys; i++)
                cell_add(table, value_at(sweep, setting, i));
            for (guint column = first; column < end; column++)
                cell_take(table, point_cell(sweep, setting + column * step, path));
        }
        if (!sweep->subject->wishes.figures && field_number(sweep->subject->result, "runs") > 1)
            report_add(sweep->subject->report, BLOCK_NOTE,
                       "Means per run (medians for percentiles) with 95 %% intervals.");
    }
}

/* Differences to a first variant that is 0 everywhere would repeat the values. */
static bool base_is_zero(const struct swept_report *sweep, const char *path)
{
    for (guint i = 0; i < sweep->settings; i++)
        if (entry_interval(point_at(sweep, i), path).centre != 0)
            return false;
    return true;
}

static void measure_add(const struct swept_report *sweep, const char *path)
{
    const struct subject *subject = sweep->subject;
    bool wide = sweep->parameters->len + (sweep->variants->len > 1) > 2;
    g_autofree char *name = measure_heading(path);
    g_autofree char *lead = g_strconcat(name, ".", NULL);
    report_add(subject->report, BLOCK_SECTION, "%s", name);
    figure_add(subject, (struct figure_wish){"sweep", lead, path, wide});
    if (field_number(subject->result, "runs") > 1 && !base_is_zero(sweep, path))
        figure_add(subject, (struct figure_wish){"compare", lead, path, wide});
}

/* The command that repeats the seed that shows why a point did not hold. */
static void point_repeat_add(const struct subject *subject, struct json_object *point)
{
    g_autoptr(GPtrArray) paths = field_keys(point, "values");
    g_autoptr(GString) line =
        g_string_new(subject->wishes.repeat_one != NULL ? subject->wishes.repeat_one : "crashq run scenario.yaml");
    command_add(line, "--seed", field_text(point, "seed"));
    if (!field_is(point, "variant", "base"))
        command_add(line, "--only", field_text(point, "variant"));
    for (guint i = 0; i < paths->len; i++) {
        g_autofree char *set =
            g_strconcat(paths->pdata[i], "=", field_text(field(point, "values"), paths->pdata[i]), NULL);
        command_add(line, point_option(point), set);
    }
    command_line_add(subject->report, "next", line->str);
}

static void verdicts_add(const struct swept_report *sweep)
{
    struct report *report = sweep->subject->report;
    g_autoptr(GPtrArray) passed = entries_with_outcome(sweep->points, OUTCOME_HELD);
    if (passed->len < sweep->points->len)
        report_add(report, BLOCK_SECTION, "Verdicts");
    struct page_table *table =
        report_table(report, "Combinations that did not pass.", "t:combination|k:verdict|t:reason");
    for (guint i = 0; i < sweep->points->len; i++) {
        struct json_object *point = point_at(sweep, i);
        g_autofree char *reason = entry_reason(point), *setting = sweep_setting(point, NULL);
        g_autofree char *name = g_strdup_printf("%s: %s", entry_name(point), setting);
        report_case(report, result_outcome(point), reason, "%s", name);
        if (result_outcome(point) == OUTCOME_HELD)
            continue;
        cell_add(table, sweep->variants->len > 1 ? name : setting);
        cell_add(table, outcome_rows[result_outcome(point)].shown);
        cell_add(table, *reason != '\0' ? reason : "not stored");
    }
}

static bool measure_changes(const struct swept_report *sweep, const char *path)
{
    return entries_extreme(sweep->points, path, +1) != entries_extreme(sweep->points, path, -1);
}

static void measures_add(const struct swept_report *sweep)
{
    const struct subject *subject = sweep->subject;
    g_autofree char *legend = intervals_caption("The tables of the measures", field(point_at(sweep, 0), "measures"));
    report_add(subject->report, BLOCK_SECTION, "Measures");
    if (field_number(subject->result, "runs") > 1)
        report_add(subject->report, BLOCK_TEXT, "%s", legend);
    for (guint i = 0; i < sweep->paths->len; i++)
        if (measure_changes(sweep, sweep->paths->pdata[i]))
            grids_add(sweep, sweep->paths->pdata[i]);
    definitions_add(subject, sweep->paths);
    intervals_note_add(subject);
}

static GString *sweep_command(const struct swept_report *sweep)
{
    g_autoptr(GString) names = g_string_new(NULL);
    for (guint i = 0; i < sweep->variants->len; i++)
        g_string_append_printf(names, "%s%s", i > 0 ? "," : "", (const char *)sweep->variants->pdata[i]);
    return command_begin(sweep->subject, sweep->variants->len > 1 ? "compare" : "run", names->str);
}

void report_of_sweep(struct subject *subject)
{
    struct json_object *first = field_item(subject->result, "points", 0);
    g_autoptr(GPtrArray) points = entries_of(field(subject->result, "points")), variants = entries_values(points, NULL);
    g_autoptr(GPtrArray) parameters = field_keys(first, "values"), paths = field_keys(first, "measures");
    struct swept_report sweep = {subject, variants, parameters, paths, points, points->len / MAX(variants->len, 1)};
    origin_add(subject, "%u combination%s", points->len, plural_ending(points->len));
    seeds_origin_add(subject, "seed");
    entries_conclude(subject->report, field(subject->result, "points"));
    entries_notes_add(subject, points);
    entries_scorecard_add(subject, field(subject->result, "points"));
    g_autoptr(GPtrArray) drawn = entries_main_paths(points), failed = entries_with_outcome(points, OUTCOME_FAILED);
    for (guint i = 0; i < MIN(drawn->len, FIGURES_MAX) && subject->wishes.figures; i++)
        measure_add(&sweep, drawn->pdata[i]);
    guint details = subject->report->blocks->len;
    measures_add(&sweep);
    verdicts_add(&sweep);
    report_details_from(subject->report, details);
    if (failed->len > 0 && field(failed->pdata[0], "seed") != NULL)
        point_repeat_add(subject, failed->pdata[0]);
    repeat_add(subject, sweep_command(&sweep));
}
