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

void missing_note(struct drawing *drawing, const struct results *results, const char *path)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();
    for (guint i = 0; i < results->variants->len; i++)
        if (!g_hash_table_contains(variant_at(results, i)->measures, path))
            g_ptr_array_add(names, variant_at(results, i)->label);
    g_autofree char *words = measure_words(drawing, path), *list = figure_list(drawing, names);
    if (names->len > 0 && names->len < results->variants->len)
        figure_note(drawing, "Not measured with %s: %s.", list, words);
}

void seeds_caption_append(GString *caption, const struct results *results)
{
    g_autoptr(GPtrArray) seeds = g_ptr_array_new_with_free_func(g_free), each = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < results->variants->len; i++) {
        const char *seed = field_text(variant_at(results, i)->result, "seed");
        text_index(seeds, seed);
        g_ptr_array_add(each, g_strdup_printf("%s for %s", seed, variant_at(results, i)->label));
    }
    g_autofree char *list = list_words(seeds->len > 1 ? each : seeds);
    g_string_append_printf(caption, " One run%s, with seed %s.", each->len > 1 ? " of each variant" : "", list);
}

bool run_is_cut(const struct result_variant *variant, const char *path, struct json_object *run)
{
    guint64 seed = 0;
    field_whole(run, "seed", 0, G_MAXUINT64, &seed);
    struct value_range range = result_range(variant, path, seed);
    return range.cut != 0 && isinf(range.at_most);
}
