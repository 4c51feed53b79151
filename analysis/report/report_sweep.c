/* Builds the report of a parameter sweep, which runs a scenario with each combination (point) of some settings. It has
 * an overview that fits a screen, and a section for each main measure that the settings change. */
#include <math.h>

#include "analysis/report/internal.h"
#include "analysis/report/report.h"
#include "analysis/report/sections.h"
#include "analysis/text/range_notation.h"

enum { MAIN_MAX = 4, COLUMNS_MAX = 5, LINES_MAX = 16, VERDICTS_MAX = 3 };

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
    return interval_words(path, field_interval(field(point_at(sweep, index), "measures"), path), false);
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
static void grids_add(const struct swept_report *sweep, const char *path, bool detail)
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
        report_last(sweep->subject->report)->detail = detail;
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
        if (field_interval(field(point_at(sweep, i), "measures"), path).centre != 0)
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

/* One range, even if some of the values are ranges themselves. */
static char *range_cell(const struct swept_report *sweep, guint variant, const struct harm_kind *trait)
{
    double least = NAN, most = NAN;
    bool endless = false;
    for (guint i = 0; i < sweep->settings; i++) {
        struct interval value = trait_value(trait, point_at(sweep, variant * sweep->settings + i));
        struct value_range range =
            value.range.censored ? value.range : (struct value_range){0, value.centre, value.centre};
        least = fmin(least, range.at_least);
        most = fmax(most, isinf(range.at_most) ? range.at_least : range.at_most);
        endless = endless || isinf(range.at_most);
    }
    enum measure_unit unit = measure_unit_at(trait->path);
    g_autofree char *low = value_words(unit, least), *high = value_words(unit, most);
    if (g_str_equal(low, high))
        return range_words(unit, least, (struct value_range){endless, least, INFINITY});
    return g_strdup_printf("%s to %s%s", low, endless ? RANGE_AT_LEAST " " : "", high);
}

static void ranges_add(const struct swept_report *sweep, const GPtrArray *traits, const char *caption, bool detail)
{
    for (guint first = 0; first < sweep->variants->len; first += COLUMNS_MAX) {
        guint end = MIN(first + COLUMNS_MAX, sweep->variants->len);
        struct page_table *table = report_table(sweep->subject->report, caption, "k:measure");
        report_last(sweep->subject->report)->detail = detail;
        for (guint variant = first; variant < end; variant++)
            column_add(table, 'n', sweep->variants->len > 1 ? sweep->variants->pdata[variant] : "range");
        for (guint i = 0; i < traits->len; i++) {
            cell_take(table, trait_name(traits->pdata[i]));
            for (guint variant = first; variant < end; variant++)
                cell_take(table, range_cell(sweep, variant, traits->pdata[i]));
        }
    }
}

/* A row for each point. */
static void points_add(const struct swept_report *sweep, const GPtrArray *traits)
{
    struct page_table *table = report_table(sweep->subject->report,
                                            "The main measures that the settings change. Means per run (medians for "
                                            "percentiles).",
                                            sweep->variants->len > 1 ? "k:variant" : "");
    for (guint i = 0; i < sweep->parameters->len; i++)
        column_add(table, 'k', sweep->parameters->pdata[i]);
    for (guint i = 0; i < traits->len; i++) {
        g_autofree char *name = trait_name(traits->pdata[i]);
        column_add(table, 'n', name);
    }
    for (guint point = 0; point < sweep->points->len && traits->len > 0; point++) {
        if (sweep->variants->len > 1)
            cell_add(table, entry_name(point_at(sweep, point)));
        for (guint i = 0; i < sweep->parameters->len; i++)
            cell_add(table, value_at(sweep, point, i));
        for (guint i = 0; i < traits->len; i++)
            cell_take(table, trait_words(traits->pdata[i], point_at(sweep, point)));
    }
}

/* 0: a measure in `expect`; 1: a harm; 2: a latency that can decide a choice; 3: any other. */
static int trait_rank(const struct swept_report *sweep, const struct harm_kind *trait)
{
    guint place = G_MAXUINT;
    g_ptr_array_find_with_equal_func(sweep->paths, trait->path, g_str_equal, &place);
    if (place < field_number(sweep->subject->result, "measures_expected"))
        return 0;
    if (trait->key != NULL || harm_kind_at(trait->path) != NULL)
        return 1;
    return g_str_equal(trait->path, "latency.confirm.p50") || g_str_equal(trait->path, "latency.completion.p99") ? 2
                                                                                                                 : 3;
}

static gint main_first(gconstpointer a, gconstpointer b, gpointer sweep)
{
    return trait_rank(sweep, a) - trait_rank(sweep, b);
}

static bool points_fit(const struct swept_report *sweep)
{
    return sweep->points->len <= LINES_MAX;
}

static guint grid_lines(const struct swept_report *sweep)
{
    guint across = across_count(sweep), columns = MAX(across, sweep->variants->len);
    return (sweep->settings / across + 2) * (columns > COLUMNS_MAX ? (columns + 2) / (COLUMNS_MAX - 1) : 1);
}

/* The terminal shows each point if they fit, or else the grids that fit, or else the ranges. */
static void overview_add(const struct swept_report *sweep, GArray *traits)
{
    g_autoptr(GPtrArray) mains = g_ptr_array_new(), others = g_ptr_array_new();
    for (guint i = 0; i < traits->len; i++) {
        struct harm_kind *trait = &g_array_index(traits, struct harm_kind, i);
        bool shown = mains->len < MAIN_MAX && trait_rank(sweep, trait) < 3 && trait_differs(trait, sweep->points);
        g_ptr_array_add(shown ? mains : others, trait);
    }
    report_add(sweep->subject->report, BLOCK_SECTION, "Overview");
    if (points_fit(sweep))
        points_add(sweep, mains);
    else
        ranges_add(sweep, mains, "The lowest and the highest value of the main measures that the settings change.",
                   grid_lines(sweep) <= LINES_MAX);
    ranges_add(sweep, others, "The lowest and the highest value of the other measures.", true);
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
        command_add(line, "--set", set);
    }
    report_add(subject->report, BLOCK_CODE, "%s", line->str);
}

static void verdicts_add(const struct swept_report *sweep)
{
    static const char columns[] = "t:combination|k:verdict|t:reason";
    const struct subject *subject = sweep->subject;
    g_autoptr(GPtrArray) failed = g_ptr_array_new();
    guint count = field_count(subject->result, "points");
    for (guint i = 0; i < count; i++)
        if (result_outcome(point_at(sweep, i)) != OUTCOME_HELD)
            g_ptr_array_add(failed, point_at(sweep, i));
    report_add(subject->report, BLOCK_SECTION, "Verdicts");
    report_add(subject->report, BLOCK_TEXT, "%u of %u combinations held.%s", count - failed->len, count,
               failed->len > VERDICTS_MAX ? " --verbose lists all others." : "");
    struct page_table *table = report_table(subject->report, "Combinations that did not hold.", columns);
    for (guint i = 0, listed = 0; i < count; i++) {
        struct json_object *point = point_at(sweep, i);
        const char *verdict = field_text(point, "verdict");
        const char *reason = field_text(point, field(point, "failure") != NULL ? "failure" : "vacuous");
        g_autofree char *setting = sweep_setting(point, NULL);
        g_autofree char *name = g_strdup_printf("%s: %s", field_text(point, "variant"), setting);
        report_case(subject->report, verdict_outcome(verdict), *reason != '\0' ? reason : verdict, "%s", name);
        if (verdict_outcome(verdict) == OUTCOME_HELD)
            continue;
        if (listed++ == VERDICTS_MAX) {
            table = report_table(subject->report, "The other combinations that did not hold.", columns);
            report_last(subject->report)->detail = true;
        }
        cell_add(table, sweep->variants->len > 1 ? name : setting);
        cell_add(table, verdict);
        cell_add(table, *reason != '\0' ? reason : "not stored");
    }
    for (guint i = 0; i < MIN(failed->len, VERDICTS_MAX) && field(failed->pdata[i], "seed") != NULL; i++) {
        if (i == 0)
            report_add(subject->report, BLOCK_TEXT, "To repeat the run that decided each of them:");
        point_repeat_add(subject, failed->pdata[i]);
    }
}

/* A grid for each stored measure that the settings change, and figures for the first ones. */
static void measures_add(const struct swept_report *sweep, const GArray *traits)
{
    const struct subject *subject = sweep->subject;
    guint shown = points_fit(sweep) ? 0 : LINES_MAX / grid_lines(sweep), grids = 0, figures = 0;
    g_autofree char *legend = intervals_caption("The tables of the measures", field(point_at(sweep, 0), "measures"));
    if (field_number(subject->result, "runs") > 1)
        report_add(subject->report, BLOCK_TEXT, "%s", legend)->detail = shown == 0;
    for (guint i = 0; i < traits->len; i++) {
        const struct harm_kind *trait = &g_array_index(traits, struct harm_kind, i);
        if (trait->key != NULL || !trait_differs(trait, sweep->points))
            continue;
        if (figures < MAIN_MAX && trait_rank(sweep, trait) < 3) {
            measure_add(sweep, trait->path);
            figures++;
        } else if (grids == figures) {
            report_add(subject->report, BLOCK_SECTION, "Other measures")->detail = grids >= shown;
        }
        grids_add(sweep, trait->path, grids++ >= shown);
    }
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
    origin_add(subject, "%u combinations", field_count(subject->result, "points"));
    seeds_origin_add(subject, "seed");
    entries_conclude(subject->report, field(subject->result, "points"));
    later_losses_answer_add(subject);
    idle_answer_add(subject);
    precision_answer_add(subject);
    evidence_answers_add(subject, "points");
    g_autoptr(GArray) traits = traits_of(points);
    g_array_sort_with_data(traits, main_first, &sweep);
    overview_add(&sweep, traits);
    measures_add(&sweep, traits);
    verdicts_add(&sweep);
    report_add(subject->report, BLOCK_SECTION, "Definitions");
    definitions_add(subject, paths);
    intervals_note_add(subject);
    repeat_add(subject, sweep_command(&sweep));
}
