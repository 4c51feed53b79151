/* Looks up the varied settings (parameters) of a stored parameter sweep by name. A unique ending is enough, such as
 * "nodes" for "cluster.nodes". A parameter is an index of results->varied, and 0 is the variant. */
#include "analysis/result/result.h"

#include "analysis/text/measure_names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/path.h"

const char *point_label(struct json_object *point, const char *path)
{
    const char *label = field_text_or_null(field(point, "labels"), path);
    return label != NULL ? label : field_text(field(point, "values"), path);
}

static bool path_ends_with(const char *path, const char *end)
{
    return g_str_has_suffix(path, end) && (g_str_equal(path, end) || path[strlen(path) - strlen(end) - 1] == '.');
}

/* An axis that sets several keys answers to each of them. */
static bool axis_ends_with(const char *axis, const char *end)
{
    g_autoptr(GArray) paths = path_list_split(axis);
    for (guint i = 0; i < paths->len; i++)
        if (path_ends_with(path_at(paths, i)->text, end))
            return true;
    return false;
}

static int parameter_matching(const struct results *results, const char *written)
{
    int found = -1, matches = 0;
    for (int i = 0; results->varied[i] != NULL; i++) {
        if (g_str_equal(results->varied[i], written))
            return i;
        if (axis_ends_with(results->varied[i], written) && matches++ == 0)
            found = i;
    }
    return matches == 1 ? found : -1;
}

int parameter_find(const struct results *results, const char *option, const char *written)
{
    int found = parameter_matching(results, written);
    g_autofree char *paths = g_strjoinv(", ", results->varied);
    if (found < 0)
        cli_say(stderr, "crashq: %s: '%s' is not one parameter of the sweep. It has: %s\n", option, written, paths);
    return found;
}

const char *parameter_short(const struct results *results, guint parameter)
{
    const char *path = results->varied[parameter];
    for (const char *at = path + strlen(path); at > path; at--)
        if (at[-1] == '.' && parameter_matching(results, at) == (int)parameter)
            return at;
    return path;
}

GPtrArray *parameter_values(const struct results *results, guint parameter)
{
    GPtrArray *values = g_ptr_array_new();
    g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *point = results->variants->pdata[i];
        if (point->texts != NULL && g_hash_table_add(seen, point->texts[parameter]))
            g_ptr_array_add(values, point->texts[parameter]);
    }
    return values;
}

const char *parameter_value(const struct results *results, const char *option, guint parameter, const char *written)
{
    const char *equal = NULL;
    for (guint i = 0; i < results->variants->len; i++) {
        const struct result_variant *point = results->variants->pdata[i];
        if (g_str_equal(point->texts[parameter], written))
            return point->texts[parameter];
        if (equal == NULL && vary_number_is_of(point->numbers[parameter], written))
            equal = point->texts[parameter];
    }
    g_autoptr(GPtrArray) values = parameter_values(results, parameter);
    g_autofree char *list = list_words(values);
    if (equal == NULL && option != NULL)
        cli_say(stderr, "crashq: %s: %s has no value '%s'. It has %s\n", option, results->varied[parameter], written,
                list);
    return equal;
}

/* Takes the text. */
static void text_append(GStrv *texts, char *text)
{
    guint count = g_strv_length(*texts);
    *texts = g_renew(char *, *texts, count + 2);
    (*texts)[count] = text;
    (*texts)[count + 1] = NULL;
}

/* The last part of its path, unless another result has the same. The caller frees it. */
static char *result_name(const struct results *results, const char *directory)
{
    g_autofree char *name = g_path_get_basename(directory);
    for (guint i = 0; i < results->directories->len; i++) {
        g_autofree char *other = g_path_get_basename(results->directories->pdata[i]);
        if (results->directories->pdata[i] != directory && g_str_equal(name, other))
            return g_strdup(directory);
    }
    return g_steal_pointer(&name);
}

/* Gives the values of a combination the spelling of the first sweep that has them: 1s for 1000ms. */
static void spellings_unify(const struct results *results, struct result_variant *point)
{
    for (guint parameter = 1; point->texts[parameter] != NULL; parameter++)
        for (guint i = 0; variant_at(results, i)->sweep != point->sweep; i++) {
            const struct result_variant *other = variant_at(results, i);
            if (other->sweep != NULL && g_str_equal(other->numbers[parameter], point->numbers[parameter])) {
                g_free(point->texts[parameter]);
                point->texts[parameter] = g_strdup(other->texts[parameter]);
            }
        }
}

void sweeps_join(struct results *results)
{
    g_autoptr(GHashTable) sweeps = g_hash_table_new(NULL, NULL);
    for (guint i = 0; i < results->variants->len; i++)
        if (variant_at(results, i)->sweep != NULL)
            g_hash_table_add(sweeps, variant_at(results, i)->result);
    if (g_hash_table_size(sweeps) < 2)
        return;
    text_append(&results->varied, g_strdup("result"));
    for (guint i = 0; i < results->variants->len; i++) {
        struct result_variant *point = results->variants->pdata[i];
        if (point->sweep == NULL)
            continue;
        g_autofree char *name = result_name(results, point->sweep), *own_name = point->name;
        spellings_unify(results, point);
        point->name = g_strconcat(name, ": ", own_name, NULL);
        text_append(&point->texts, g_strdup(name));
        text_append(&point->numbers, g_strdup(name));
    }
}

bool results_keep_where(struct results *results, const char *condition)
{
    g_auto(GStrv) sides = g_strsplit(condition, "=", 2);
    if (g_strv_length(sides) < 2 || *sides[1] == '\0') {
        cli_say(stderr, "crashq: --where takes PATH=VALUE, such as cluster.nodes=3, not '%s'\n", condition);
        return false;
    }
    int parameter = parameter_find(results, "--where", sides[0]);
    if (parameter < 0)
        return false;
    bool whole = parameter_value(results, NULL, (guint)parameter, sides[1]) != NULL; /* a value can contain commas */
    g_auto(GStrv) written = g_strsplit(sides[1], ",", whole ? 1 : -1);
    g_autoptr(GHashTable) kept = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; written[i] != NULL; i++) {
        const char *value = parameter_value(results, "--where", (guint)parameter, written[i]);
        if (value == NULL)
            return false;
        g_hash_table_add(kept, g_strdup(value));
    }
    for (guint i = results->variants->len; i-- > 0;)
        if (!g_hash_table_contains(kept,
                                   ((const struct result_variant *)results->variants->pdata[i])->texts[parameter]))
            g_ptr_array_remove_index(results->variants, i);
    results_label(results);
    return true;
}

/* Variants of several results can have the same name. A legend then shows their directories. */
static void namesakes_label(struct results *results)
{
    for (guint i = 0; i < results->variants->len && results->varied == NULL; i++) {
        struct result_variant *variant = results->variants->pdata[i];
        for (guint other = 0; other < results->variants->len; other++)
            if (other != i && g_str_equal(variant_at(results, other)->name, variant->name)) {
                g_free(variant->label);
                variant->label = g_strdup(variant->directory);
            }
    }
}

void results_label(struct results *results)
{
    namesakes_label(results);
    bool first = true;
    for (guint parameter = 0; results->varied != NULL && results->varied[parameter] != NULL; parameter++) {
        g_autoptr(GPtrArray) values = parameter_values(results, parameter);
        g_autofree char *name =
            parameter > 0 ? g_strconcat(parameter_short(results, parameter), " = ", NULL) : g_strdup("");
        for (guint i = 0; i < results->variants->len && values->len > 1; i++) {
            struct result_variant *point = results->variants->pdata[i];
            if (point->texts == NULL)
                continue;
            g_autofree char *before = point->label;
            point->label = g_strconcat(first ? "" : before, first ? "" : ", ", name, point->texts[parameter], NULL);
        }
        first = first && values->len < 2;
    }
}
