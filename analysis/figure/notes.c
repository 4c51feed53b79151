/* The notes below a figure. They are part of the picture, because a caption does not travel with the file. */
#include <math.h>

#include "analysis/figure/figure.h"

void figure_note(struct drawing *drawing, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    script_string(g_string_append(drawing->script, "note = (note eq \"\" ? \"\" : note.\" \")."), text);
}

char *figure_list(const struct drawing *drawing, const GPtrArray *names)
{
    g_autoptr(GPtrArray) shown = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < names->len; i++)
        g_ptr_array_add(shown, figure_phrase(drawing, names->pdata[i]));
    return names_words(shown, 4);
}

static bool variant_lacks(const struct result_variant *variant, const char *const *paths)
{
    while (*paths != NULL && g_hash_table_contains(variant->measures, *paths))
        paths++;
    return *paths != NULL;
}

/* In a sweep: the first parameter whose value in this point has the measures in no combination. -1: there is none. */
static int parameter_lacking(const struct results *results, const struct result_variant *point,
                             const char *const *paths)
{
    for (int parameter = 0; point->texts != NULL && point->texts[parameter] != NULL; parameter++) {
        bool all = true;
        for (guint i = 0; all && i < results->variants->len; i++) {
            const struct result_variant *other = variant_at(results, i);
            all = other->texts == NULL || !g_str_equal(other->texts[parameter], point->texts[parameter]) ||
                  variant_lacks(other, paths);
        }
        if (all)
            return parameter;
    }
    return -1;
}

char *missing_words(const struct drawing *drawing, const struct results *results, const char *const *paths)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    guint lacking = 0;
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *variant = variant_at(results, i);
        if (!variant_lacks(variant, paths))
            continue;
        int parameter = parameter_lacking(results, variant, paths);
        g_autofree char *setting =
            parameter > 0 ? setting_words(drawing, (const char *const *)results->varied, (guint)parameter) : NULL;
        g_autofree char *name = parameter > 0    ? g_strdup_printf("%s = %s", setting, variant->texts[parameter])
                                : parameter == 0 ? g_strdup(variant->texts[0])
                                                 : g_strdup(variant->label);
        text_index(names, name);
        lacking++;
    }
    if (lacking == 0 || lacking == results->variants->len)
        return NULL;
    if (names->len > 3)
        return figure_list(drawing, names);
    GString *text = g_string_new(NULL);
    for (guint i = 0; i < names->len; i++) { /* "and" would read as one combination */
        g_autofree char *name = figure_phrase(drawing, names->pdata[i]);
        g_string_append_printf(text, "%s%s", i > 0 ? " or with " : "", name);
    }
    return g_string_free(text, FALSE);
}

void missing_note(struct drawing *drawing, const struct results *results, const char *path)
{
    g_autofree char *words = measure_words(drawing, path);
    g_autofree char *list = missing_words(drawing, results, (const char *[]){path, NULL});
    if (list != NULL)
        figure_note(drawing, "Not measured with %s: %s.", list, words);
}

double spot_size(struct drawing *drawing, const GArray *spots, guint index)
{
    const struct spot *spot = &g_array_index(spots, struct spot, index);
    guint32 covering = 0; /* bit per series */
    for (guint i = 0; i < spots->len; i++) {
        const struct spot *other = &g_array_index(spots, struct spot, i);
        if (other->series > spot->series && fabs(other->x - spot->x) < 0.012 && fabs(other->y - spot->y) < 0.025)
            covering |= 1U << other->series % 32;
    }
    drawing->nested = drawing->nested || covering != 0;
    return fmin(1 + 0.7 * __builtin_popcount(covering), 3.1);
}
