/* Names varied settings within a sentence, with the words that a plot has on its axes. */
#include "analysis/figure/figure.h"
#include "analysis/report/sentences/claim_text.h"

char *setting_name(const struct drawing *drawing, struct json_object *entry, const char *path)
{
    const struct drawing unlabelled = {0};
    g_autoptr(GPtrArray) paths = field_keys(entry, "values"), names = g_ptr_array_new_with_free_func(g_free);
    guint index;
    if (!g_ptr_array_find_with_equal_func(paths, path, g_str_equal, &index))
        return g_strdup(path);
    g_ptr_array_add(paths, NULL);
    for (guint i = 0; i + 1 < paths->len; i++)
        g_ptr_array_add(names, setting_words(drawing != NULL ? drawing : &unlabelled, (const char **)paths->pdata, i));
    g_autofree char *name = g_ptr_array_steal_index(names, index);
    if (g_ptr_array_find_with_equal_func(names, name, g_str_equal, NULL) ||
        g_regex_match_simple("\\b(after|before|every|for|at|on|to)$", name, G_REGEX_RAW, 0))
        return g_strdup(path);
    bool both = g_regex_match_simple("^((client )?detector timeout( and |$)){2}$", name, G_REGEX_RAW, 0);
    return g_strdup(both ? "both detector timeouts" : name);
}

bool setting_takes_adjectives(const char *name, const char *values)
{
    return (g_str_equal(name, "dispatch") || g_str_equal(name, "replication")) && strstr(values, "none") == NULL;
}

char *setting_phrase(const char *name, const char *values)
{
    if (setting_takes_adjectives(name, values))
        return g_strconcat(values, " ", name, NULL);
    if (g_str_equal(name, "faults")) /* its values are the names of fault sets */
        return g_strconcat("fault set ", values, NULL);
    return g_strconcat(name, g_str_has_prefix(name, "both ") ? " at " : " = ", values, NULL);
}
