/* Chooses the run that a figure of events, such as a timeline, shows. A result has one run for each random seed and
 * each variant (a named configuration), but such a figure shows only one run of each variant. */
#include <math.h>

#include "analysis/figure/main_measures.h"

struct shown_run shown_run_stored(const struct result_variant *variant)
{
    struct shown_run run = {.directory = variant->directory, .format = stored_json_format(variant->result)};
    field_whole(variant->result, "seed", 0, G_MAXUINT64, &run.seed);
    return run;
}

/* The trees of the variants follow that of their comparison. NULL: the variant is not part of one. */
static struct json_object *comparison_of(const struct results *results, const struct result_variant *variant)
{
    struct json_object *comparison = NULL;
    for (guint i = 0; i < results->trees->len && results->trees->pdata[i] != variant->result; i++)
        if (g_ptr_array_find(results->comparisons, results->trees->pdata[i], NULL))
            comparison = results->trees->pdata[i];
    bool given = g_ptr_array_find_with_equal_func(results->directories, variant->directory, g_str_equal, NULL);
    return given ? NULL : comparison;
}

struct shown_run shown_run_of(const struct results *results, const struct result_variant *variant)
{
    struct shown_run run = shown_run_stored(variant);
    struct json_object *comparison = comparison_of(results, variant), *entry;
    guint64 first = run.seed;
    if (!field_whole(comparison, "seed", 0, G_MAXUINT64, &first) || first == run.seed)
        return run;
    for (guint i = 0; (entry = field_item(comparison, "variants", i)) != NULL; i++)
        if (field_is(entry, "name", variant->name))
            break;
    for (guint i = 0; i < results->directories->len; i++) {
        g_autofree char *own = g_build_filename(results->directories->pdata[i], variant->name, NULL);
        if (g_str_equal(own, variant->directory))
            return (struct shown_run){first, entry, results->directories->pdata[i], stored_json_format(comparison),
                                      false};
    }
    return run;
}

struct shown_run shown_run_typical(const struct results *results, const struct result_variant *variant)
{
    struct shown_run run = shown_run_of(results, variant);
    run.typical = field_whole(comparison_of(results, variant), "typical_seed", 0, G_MAXUINT64, &run.seed);
    return run;
}

/* One run can mislead, so the figure says how many runs of a variant lost messages, unless all or none did. */
static void standing_report(struct drawing *drawing, const struct result_variant *variant, guint64 seed, bool named)
{
    const char *path = score_rows[SCORE_LOST].path;
    struct score lost = variant_score(variant, path);
    if (lost.hits == 0 || lost.hits == (double)lost.value.count)
        return;
    g_autofree char *of = g_strconcat(named ? " of " : "", named ? figure_label(drawing, variant->label) : "", NULL);
    figure_note(drawing, "Messages were lost in %.0f of the %zu runs%s, %s this one.", lost.hits, lost.value.count, of,
                run_measure(variant, path, seed) > 0 ? "including" : "but not in");
}

void shown_runs_report(struct drawing *drawing, const struct results *results, const struct shown_run *runs)
{
    g_autoptr(GPtrArray) each = g_ptr_array_new_with_free_func(g_free);
    bool differ = false;
    if (results->variants->len == 0)
        return;
    for (guint i = 0; i < results->variants->len; i++) {
        const char *name = figure_label(drawing, variant_at(results, i)->label);
        g_ptr_array_add(each, g_strdup_printf("%" G_GUINT64_FORMAT " for %s", runs[i].seed, name));
        differ = differ || runs[i].seed != runs[0].seed;
    }
    g_autofree char *list = list_words(each);
    const char *whose = each->len > 1                    ? "each variant"
                        : results->comparisons->len == 0 ? NULL
                                                         : figure_label(drawing, variant_at(results, 0)->label);
    g_autofree char *of = g_strconcat(whose != NULL ? " of " : "", whose, NULL);
    if (differ)
        figure_note(drawing, "Not comparable, because the seeds differ: %s.", list);
    else
        figure_method(drawing, "One run%s, with seed %" G_GUINT64_FORMAT "%s.", of, runs->seed,
                      runs->typical ? " as the most typical" : "");
    g_autoptr(GPtrArray) unconfirmed = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++) {
        standing_report(drawing, variant_at(results, i), runs[i].seed, each->len > 1);
        if (run_lacks_confirms(variant_at(results, i), runs[i].seed))
            g_ptr_array_add(unconfirmed, variant_at(results, i)->label);
    }
    g_autofree char *names = figure_list(drawing, unconfirmed);
    if (unconfirmed->len > 0)
        figure_note(drawing, "Publishes ask for no confirms%s%s.", each->len > 1 ? " with " : "",
                    each->len > 1 ? names : "");
}

double run_measure(const struct result_variant *variant, const char *path, guint64 seed)
{
    const GArray *values = g_hash_table_lookup(variant->measures, path);
    for (guint i = 0; values != NULL && i < values->len; i++)
        if (g_array_index(values, struct run_value, i).seed == seed)
            return g_array_index(values, struct run_value, i).value;
    return NAN;
}

/* The error rate covers only the publishes that asked for a confirm. */
bool run_lacks_confirms(const struct result_variant *variant, guint64 seed)
{
    return run_measure(variant, "messages.attempted", seed) > 0 &&
           run_measure(variant, "messages.acknowledged", seed) == 0 &&
           isnan(run_measure(variant, "error_rate.publish", seed)) &&
           result_range(variant, "error_rate.publish", seed).censored == 0;
}

bool run_is_cut(const struct result_variant *variant, const char *path, guint64 seed)
{
    struct value_range range = result_range(variant, path, seed);
    return range.censored != 0 && isinf(range.at_most);
}
