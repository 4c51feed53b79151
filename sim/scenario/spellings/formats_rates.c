/* Opens the stored results of crashq 0.7.0 whose rate files have no clear unit. That release guessed the unit, and
 * later ones reject such a file. The translation states the guess as `rate-unit`, so the load stays the same. */
#include "models/base/rate_curve.h"
#include "models/base/units.h"
#include "sim/scenario/csv/rate_file.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/yaml/value.h"

#define PER "(/ ?|per[ _-]?)"
#define COUNT "NumberOf|^(sum|messages|requests|jobs)$|count$"

/* The first pattern that matched a label gave its unit. */
static const struct {
    const char *pattern, *unit;
} guesses[] = {
    {PER "(m|min|minute)\\b|(\\b|_)[rqtm]pm\\b|rate\\(.*\\* ?60$", "1/min"},
    {PER "(h|hr|hour)\\b", "1/h"},
    {PER "(d|day)\\b", "1/d"},
    {PER "(s|sec|second)\\b|(\\b|_)[rqtm]ps\\b|^[^*]*rate\\(.*\\)$", "1/s"},
};

static bool file_is_of_release(const char *path)
{
    g_autofree char *text = NULL;
    return g_file_test(path, G_FILE_TEST_IS_REGULAR) && g_file_get_contents(path, &text, NULL, NULL) &&
           g_regex_match_simple("^ {0,2}\"?crashq\"?: \"?0\\.7\\.0\\b", text, G_REGEX_MULTILINE | G_REGEX_RAW, 0);
}

/* A reproducer names its release. Any other scenario has the release of the result or the shard next to it. */
static bool units_were_guessed(const struct problems *problems, const char *directory)
{
    g_autofree char *result = g_build_filename(directory, "result.json", NULL);
    g_autofree char *shard = g_build_filename(directory, "shard.json", NULL);
    return problems->guesses_units || file_is_of_release(problems->file) || file_is_of_release(result) ||
           file_is_of_release(shard);
}

/* Returns struct rate_point. NULL: the file cannot be read with this unit, or without one. */
static GArray *points_read(struct rate_file file, const char *unit_text)
{
    struct rate_unit unit;
    g_autoptr(GArray) points = g_array_new(FALSE, FALSE, sizeof(struct rate_point));
    g_autoptr(GPtrArray) notes = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *invalid = unit_text ? rate_unit_parse(unit_text, &unit) : NULL;
    file.unit = unit_text && !invalid ? &unit : NULL;
    g_autofree char *problem = rate_file_read(&file, points, notes);
    return problem ? NULL : g_steal_pointer(&points);
}

/* A count covered the shortest interval between two rows. */
static char *count_unit(struct rate_file file)
{
    g_autoptr(GArray) even = points_read(file, "1/row"), points = points_read(file, "1/s");
    if (even || !points)
        return g_strdup("1/row");
    const struct rate_point *all = (const struct rate_point *)(void *)points->data;
    int64_t step_ns = NS_NEVER;
    for (guint i = 1; i < points->len; i++)
        step_ns = MIN(step_ns, all[i].time_ns - all[i - 1].time_ns);
    g_autofree char *step = duration_text(step_ns);
    return g_strconcat("1/", step, NULL);
}

char *format_rate_unit(const struct tree_node *rate, const struct problems *problems)
{
    if (!rate || rate->kind != TREE_TEXT || rate->at.source != 0 || !rate_names_file(rate->text))
        return NULL;
    g_autofree char *directory = g_path_get_dirname(problems->file);
    const struct rate_file file = {.directory = directory, .name = rate->text};
    g_auto(GStrv) labels = units_were_guessed(problems, directory) ? rate_file_labels(&file) : NULL;
    g_autoptr(GArray) clear = labels ? points_read(file, NULL) : NULL;
    if (!labels || clear)
        return NULL;
    guint count = g_strv_length(labels);
    for (guint label = count; label > 0; label--)
        for (size_t i = 0; i < G_N_ELEMENTS(guesses); i++)
            if (rate_text_matches(guesses[i].pattern, labels[label - 1]))
                return g_strdup(guesses[i].unit);
    return rate_text_matches(COUNT, labels[count - 1]) ? count_unit(file) : g_strdup("1/s");
}

/* With `shields`, a rate without a guessed unit gets `auto`, so that it does not inherit another rate's unit. Returns
 * whether a unit was guessed. */
static bool units_put(struct tree_node *layer, bool shields, struct problems *problems)
{
    bool guessed = false;
    struct tree_node *group;
    for (guint i = 0; (group = tree_entry(layer, "producers", i)) != NULL; i++) {
        const struct tree_node *rate = tree_get(group, "rate");
        if (!rate || tree_get(group, "rate-unit"))
            continue;
        g_autofree char *unit = format_rate_unit(rate, problems);
        if (unit || shields)
            tree_put(group, "rate-unit", tree_text(unit ? unit : "auto", rate->at));
        if (unit)
            problem_note(problems, rate->at, true, "added 'rate-unit: %s', which crashq 0.7.0 had guessed", unit);
        guessed |= unit != NULL;
    }
    return guessed;
}

/* One unit cannot serve a sweep over several files. There, the loader calls format_rate_unit() for each combination. */
void format_translate_rates(struct tree_node *root, struct problems *problems)
{
    const struct tree_node *vary = tree_get(root, "vary");
    for (guint i = 0; i < tree_count(vary); i++)
        if (g_str_has_suffix(tree_name_at(vary, i), ".rate"))
            return;
    bool shields = units_put(root, false, problems);
    for (guint i = 0; i < tree_count(tree_get(root, "variants")); i++)
        units_put(tree_entry(root, "variants", i), shields, problems);
}
