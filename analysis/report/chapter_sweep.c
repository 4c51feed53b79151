/* The chapter of a sweep: a section for each of the main measures that the parameters change. */
#include <math.h>

#include "analysis/report/conclusion.h"
#include "analysis/report/parts.h"

enum { MAIN_MAX = 4, COLUMNS_MAX = 5 };

struct swept_chapter {
    const struct subject *subject;
    GPtrArray *variants, *parameters, *paths; /* const char* */
    guint settings;                           /* points of each variant */
};

static struct json_object *point_at(const struct swept_chapter *sweep, guint index)
{
    return field_item(sweep->subject->result, "points", index);
}

static char *point_cell(const struct swept_chapter *sweep, guint index, const char *path)
{
    return interval_words(path, field_interval(field(point_at(sweep, index), "measures"), path), false);
}

static bool measure_varies(const struct swept_chapter *sweep, const char *path)
{
    g_autofree char *first = point_cell(sweep, 0, path);
    for (guint i = 1; point_at(sweep, i) != NULL; i++) {
        g_autofree char *other = point_cell(sweep, i, path);
        if (!g_str_equal(first, other))
            return true;
    }
    return false;
}

/* A row for each setting, and a column for each variant from `first` on. */
static void grid_add(const struct swept_chapter *sweep, const char *path, guint first)
{
    g_autofree char *name = measure_name(path), *definition = measure_definition(path);
    g_autofree char *caption = g_strdup_printf("%s: %s.", path, definition);
    struct page_table *table = chapter_table(sweep->subject->chapter, caption, "");
    guint end = MIN(first + COLUMNS_MAX, sweep->variants->len);
    for (guint i = 0; i < sweep->parameters->len; i++)
        column_add(table, 'k', sweep->parameters->pdata[i]);
    for (guint variant = first; variant < end; variant++)
        column_add(table, 'n', sweep->variants->len > 1 ? sweep->variants->pdata[variant] : name);
    for (guint setting = 0; setting < sweep->settings; setting++) {
        for (guint i = 0; i < sweep->parameters->len; i++)
            cell_add(table, field_text(field(point_at(sweep, setting), "values"), sweep->parameters->pdata[i]));
        for (guint variant = first; variant < end; variant++)
            cell_take(table, point_cell(sweep, variant * sweep->settings + setting, path));
    }
}

/* Differences to a first variant that is 0 everywhere would repeat the values. */
static bool base_is_zero(const struct swept_chapter *sweep, const char *path)
{
    for (guint i = 0; i < sweep->settings; i++)
        if (field_interval(field(point_at(sweep, i), "measures"), path).centre != 0)
            return false;
    return true;
}

static void measure_add(const struct swept_chapter *sweep, const char *path)
{
    const struct subject *subject = sweep->subject;
    bool wide = sweep->parameters->len + (sweep->variants->len > 1) > 2;
    g_autofree char *name = measure_name(path);
    if (!g_str_equal(name, path))
        name[0] = g_ascii_toupper(name[0]);
    g_autofree char *lead = g_strconcat(name, ".", NULL);
    chapter_add(subject->chapter, BLOCK_SECTION, "%s", name);
    figure_add(subject, (struct figure_wish){"sweep", lead, path, wide});
    if (field_number(subject->result, "runs") > 1 && !base_is_zero(sweep, path))
        figure_add(subject, (struct figure_wish){"compare", lead, path, wide});
    for (guint first = 0; first < sweep->variants->len; first += COLUMNS_MAX)
        grid_add(sweep, path, first);
}

/* The first measure of result.json is the first one in `expect`. */
static GPtrArray *main_measures(const struct swept_chapter *sweep)
{
    char *usual[] = {sweep->paths->len > 0 ? sweep->paths->pdata[0] : "messages.lost",
                     "messages.lost",
                     "availability.publish.max_outage",
                     "latency.confirm.p50",
                     "latency.completion.p99",
                     "messages.duplicated"};
    GPtrArray *chosen = g_ptr_array_new();
    for (size_t i = 0; i < G_N_ELEMENTS(usual) && chosen->len < MAIN_MAX; i++)
        if (!g_ptr_array_find_with_equal_func(chosen, usual[i], g_str_equal, NULL) && measure_varies(sweep, usual[i]))
            g_ptr_array_add(chosen, usual[i]);
    return chosen;
}

static char *range_cell(const struct swept_chapter *sweep, guint variant, const char *path)
{
    double least = NAN, most = NAN;
    for (guint i = 0; i < sweep->settings; i++) {
        double value = field_interval(field(point_at(sweep, variant * sweep->settings + i), "measures"), path).centre;
        least = fmin(least, value);
        most = fmax(most, value);
    }
    g_autofree char *low = value_words(measure_unit_at(path), least), *high = value_words(measure_unit_at(path), most);
    return g_str_equal(low, high) ? g_strdup(low) : g_strdup_printf("%s to %s", low, high);
}

static void ranges_add(const struct swept_chapter *sweep, guint first)
{
    guint end = MIN(first + COLUMNS_MAX, sweep->variants->len);
    struct page_table *table =
        chapter_table(sweep->subject->chapter,
                      "The lowest and the highest value of all settings. result.json has each value.", "k:measure");
    for (guint variant = first; variant < end; variant++)
        column_add(table, 'n', sweep->variants->len > 1 ? sweep->variants->pdata[variant] : "range");
    for (guint i = 0; i < sweep->paths->len; i++) {
        cell_take(table, measure_name(sweep->paths->pdata[i]));
        for (guint variant = first; variant < end; variant++)
            cell_take(table, range_cell(sweep, variant, sweep->paths->pdata[i]));
    }
}

static void verdicts_add(const struct swept_chapter *sweep)
{
    struct chapter *chapter = sweep->subject->chapter;
    struct page_table *table =
        chapter_table(chapter, "Combinations that did not hold.", "t:combination|k:verdict|t:reason");
    struct json_object *point;
    for (guint i = 0; (point = point_at(sweep, i)) != NULL; i++) {
        const char *verdict = field_text(point, "verdict");
        const char *reason = field_text(point, field(point, "failure") != NULL ? "failure" : "vacuous");
        g_autofree char *setting = sweep_setting(point, NULL);
        g_autofree char *name = g_strdup_printf("%s: %s", field_text(point, "variant"), setting);
        chapter_case(chapter, verdict_outcome(verdict), *reason != '\0' ? reason : verdict, "%s", name);
        if (verdict_outcome(verdict) == CASE_PASSED)
            continue;
        cell_add(table, sweep->variants->len > 1 ? name : setting);
        cell_add(table, verdict);
        cell_add(table, *reason != '\0' ? reason : "not stored");
    }
}

static GString *sweep_command(const struct swept_chapter *sweep)
{
    g_autoptr(GString) names = g_string_new(NULL);
    for (guint i = 0; i < sweep->variants->len; i++)
        g_string_append_printf(names, "%s%s", i > 0 ? "," : "", (const char *)sweep->variants->pdata[i]);
    return command_begin(sweep->subject, sweep->variants->len > 1 ? "compare" : "run", names->str);
}

void chapter_of_sweep(struct subject *subject)
{
    struct json_object *first = field_item(subject->result, "points", 0);
    g_autoptr(GPtrArray) sentences = conclusion_of_sweep(subject->result);
    g_autoptr(GPtrArray) variants = sweep_variant_names(subject->result);
    g_autoptr(GPtrArray) parameters = field_keys(first, "values"), paths = field_keys(first, "measures");
    struct swept_chapter sweep = {subject, variants, parameters, paths,
                                  field_count(subject->result, "points") / MAX(variants->len, 1)};
    g_autoptr(GPtrArray) chosen = main_measures(&sweep);
    for (guint i = 0; i < sentences->len; i++)
        chapter_add(subject->chapter, BLOCK_ANSWER, "%s", (const char *)sentences->pdata[i]);
    idle_answer_add(subject);
    evidence_answers_add(subject, "points");
    chapter_add(subject->chapter, BLOCK_SECTION, "Overview");
    for (guint variant = 0; variant < variants->len; variant += COLUMNS_MAX)
        ranges_add(&sweep, variant);
    verdicts_add(&sweep);
    for (guint i = 0; i < chosen->len; i++)
        measure_add(&sweep, chosen->pdata[i]);
    chapter_add(subject->chapter, BLOCK_SECTION, "Definitions");
    definitions_add(subject, paths);
    intervals_note_add(subject, field(first, "measures"));
    chapter_add(subject->chapter, BLOCK_NOTE,
                "A variant is clearly lowest in a setting if its interval lies below those of all other variants, "
                "and their values are over 2 %% higher.");
    repeat_add(subject, sweep_command(&sweep));
}
