/* `vary`: paths and the values that each of them takes. Every combination of the values is a scenario, which is called
 * a point. The values are validated like a variant's settings. Paths joined by `+` form one axis, and take each
 * value together.
 *
 * Results list the values as numbers if all values of a path have the same unit, so that programs can draw them on an
 * axis. */
#include <string.h>

#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/variants/resets.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/value.h"

enum { POINTS_MAX = 1000, AXIS_PATHS_MAX = 64 };

struct dimension {
    char *name;                     /* the paths, joined by `+` */
    struct tree_node *paths;        /* a list */
    const struct tree_node *values; /* owned by the tree of `vary` */
    char **numbers;                 /* one for each value, see struct scenario_varied */
};

struct dimensions {
    GArray *list; /* struct dimension */
    uint32_t points;
};

/* ---- values as numbers. Each function returns NULL if the text has another unit. ---- */

static char *number_of_count(const char *text)
{
    int64_t ppm;
    g_autofree char *problem = value_number(text, &ppm);
    return problem ? NULL : decimal_text((uint64_t)ppm, 6);
}

static char *number_of_duration(const char *text)
{
    int64_t ns;
    g_autofree char *problem = value_duration(text, &ns);
    return problem ? NULL : decimal_text((uint64_t)ns, 9);
}

static char *number_of_share(const char *text)
{
    uint32_t ppm;
    g_autofree char *problem = value_share(text, &ppm);
    return problem ? NULL : decimal_text(ppm, 6);
}

static char *number_of_size(const char *text)
{
    uint64_t bytes;
    g_autofree char *problem = value_size(text, &bytes);
    return problem ? NULL : decimal_text(bytes, 0);
}

static char *number_of_bandwidth(const char *text)
{
    uint64_t bytes_per_s;
    g_autofree char *problem = value_bandwidth(text, &bytes_per_s);
    return problem || bytes_per_s == 0 ? NULL : decimal_text(bytes_per_s, 0);
}

static char *number_of_rate(const char *text)
{
    int64_t interval_ns;
    char digits[G_ASCII_DTOSTR_BUF_SIZE];
    g_autofree char *problem = value_rate(text, &interval_ns);
    return problem ? NULL
                   : g_strdup(g_ascii_formatd(digits, sizeof digits, "%.7g", (double)NS_PER_S / (double)interval_ns));
}

/* All values as numbers, or NULL if one has another unit. */
static char **numbers_by(char *(*convert)(const char *text), const struct tree_node *values)
{
    g_auto(GStrv) numbers = g_new0(char *, values->items->len + 1);
    guint endless = 0;
    for (guint i = 0; i < values->items->len; i++) {
        const struct tree_node *value = g_ptr_array_index(values->items, i);
        if (value->kind != TREE_TEXT)
            return NULL;
        bool limit = !g_str_equal(value->text, "never") && !g_str_equal(value->text, "unlimited");
        endless += !limit;
        numbers[i] = limit ? convert(value->text) : g_strdup("inf");
        if (!numbers[i])
            return NULL;
    }
    return endless == values->items->len ? NULL : g_steal_pointer(&numbers);
}

static char *(*const converters[])(const char *text) = {number_of_count, number_of_duration,  number_of_share,
                                                        number_of_size,  number_of_bandwidth, number_of_rate};

bool vary_number_is_of(const char *number, const char *value)
{
    char *end;
    double stored = g_ascii_strtod(number, &end);
    for (size_t i = 0; i < G_N_ELEMENTS(converters) && end > number && *end == '\0'; i++) {
        g_autofree char *own = converters[i](value);
        if (own && g_ascii_strtod(own, NULL) == stored)
            return true;
    }
    bool endless = g_str_equal(value, "never") || g_str_equal(value, "unlimited");
    return g_str_equal(number, value) || (endless && g_str_equal(number, "inf"));
}

static char **numbers_of(const struct tree_node *values)
{
    char **numbers = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(converters) && !numbers; i++)
        numbers = numbers_by(converters[i], values);
    if (numbers)
        return numbers;
    numbers = g_new0(char *, values->items->len + 1);
    for (guint i = 0; i < values->items->len; i++) {
        const struct tree_node *value = g_ptr_array_index(values->items, i);
        numbers[i] = value->kind == TREE_TEXT ? text_escaped(value->text, "") : tree_inline(value);
    }
    return numbers;
}

/* ---- reading ---- */

/* Keys that are not properties of the simulated system. */
static bool path_is_fixed(struct problems *problems, const struct tree_node *path)
{
    static const char *const fixed[] = {"name", "description", "expect", "variants", "vary", "check", "figures", NULL};
    g_auto(GStrv) parts = g_strsplit(path->text, ".", 2);
    const char *first = parts[0] ? parts[0] : "";
    bool seed = g_str_equal(first, "seed"), other = g_strv_contains(fixed, first);
    if (seed)
        problem_add(problems, path->at, "'seed' cannot be varied: --runs N runs each combination with N seeds");
    if (other)
        problem_add(problems, path->at, "'%s' cannot be varied: use settings of the system, such as cluster.nodes",
                    first);
    return seed || other;
}

void path_check(struct loading *loading, const struct tree_node *root, const struct tree_node *path,
                const struct tree_node *value)
{
    struct tree_node *overlay = tree_collection(TREE_MAP, path->at);
    g_ptr_array_add(overlay->items, tree_copy(path));
    g_ptr_array_add(overlay->items, tree_copy(value));
    overlay_expand(overlay, root, &loading->problems);
    tree_free(overlay);
}

static bool path_is_listed(const GArray *list, const char *path)
{
    for (guint i = 0; i < list->len; i++) {
        const GPtrArray *paths = g_array_index(list, struct dimension, i).paths->items;
        for (guint at = 0; at < paths->len; at++)
            if (paths_equal(((const struct tree_node *)paths->pdata[at])->text, path))
                return true;
    }
    return false;
}

/* Gives the last dimension of the list its name and its paths. */
static void paths_read(struct loading *loading, const struct tree_node *root, const struct tree_node *key, GArray *list)
{
    struct problems *problems = &loading->problems;
    struct dimension *dimension = &g_array_index(list, struct dimension, list->len - 1);
    g_autoptr(GArray) written = path_list_split(key->text);
    dimension->name = path_list_join(written);
    dimension->paths = tree_collection(TREE_LIST, key->at);
    if (written->len > AXIS_PATHS_MAX) {
        problem_add(problems, key->at, "one axis can set at most %d keys", AXIS_PATHS_MAX);
        return;
    }
    for (guint i = 0; i < written->len; i++) {
        struct tree_node *path = tree_copy(key);
        g_free(path->text);
        path->text = g_strdup(path_at(written, i)->text);
        path->at.column += path_at(written, i)->offset;
        if (*path->text == '\0' && written->len > 1)
            problem_add(problems, path->at, "expected a path on each side of '+'");
        else if (path_is_listed(list, path->text))
            problem_add(problems, path->at, "this path is listed twice");
        else if (!path_is_fixed(problems, path))
            path_check(loading, root, path, g_ptr_array_index(dimension->values->items, 0));
        g_ptr_array_add(dimension->paths->items, path);
    }
}

static void dimension_read(struct loading *loading, const struct tree_node *root, const struct tree_node *key,
                           const struct tree_node *values, GArray *list)
{
    struct problems *problems = &loading->problems;
    if (values->kind != TREE_LIST || values->items->len == 0) {
        problem_add(problems, values->at, "a list of values is needed, such as [3, 5]");
        return;
    }
    struct dimension dimension = {.values = values, .numbers = numbers_of(values)};
    g_array_append_val(list, dimension);
    paths_read(loading, root, key, list);
    for (guint i = 1; i < MIN(values->items->len, POINTS_MAX); i++) /* a longer list is refused anyway */
        for (guint before = 0; before < i; before++)
            if (g_str_equal(dimension.numbers[before], dimension.numbers[i]))
                problem_add(problems, ((const struct tree_node *)g_ptr_array_index(values->items, i))->at,
                            "this value is listed twice");
}

static void dimension_clear(void *data)
{
    struct dimension *dimension = data;
    g_free(dimension->name);
    tree_free(dimension->paths);
    g_strfreev(dimension->numbers);
}

static void points_count(struct loading *loading, const struct tree_node *vary, struct dimensions *dimensions)
{
    guint64 points = 1;
    for (guint i = 0; i < dimensions->list->len && points <= POINTS_MAX; i++)
        points *= g_array_index(dimensions->list, struct dimension, i).values->items->len;
    if (points > POINTS_MAX)
        problem_add(&loading->problems, vary->at, "more than %d combinations of values: use fewer", POINTS_MAX);
    dimensions->points = dimensions->list->len > 0 ? (uint32_t)points : 0;
}

struct dimensions *dimensions_read(struct loading *loading, const struct tree_node *root, const struct tree_node *vary)
{
    if (vary->kind != TREE_MAP) {
        problem_add(&loading->problems, vary->at,
                    "'vary' lists paths with their values, such as {cluster.nodes: [3, 5]}");
        return NULL;
    }
    struct dimensions *dimensions = g_new0(struct dimensions, 1);
    dimensions->list = g_array_new(FALSE, FALSE, sizeof(struct dimension));
    g_array_set_clear_func(dimensions->list, dimension_clear);
    guint before = loading->problems.items->len;
    for (guint i = 0; i < vary->items->len && !problems_full(&loading->problems); i += 2)
        dimension_read(loading, root, vary->items->pdata[i], vary->items->pdata[i + 1], dimensions->list);
    points_count(loading, vary, dimensions);
    if (loading->problems.items->len > before)
        g_clear_pointer(&dimensions, dimensions_free);
    return dimensions;
}

void dimensions_free(struct dimensions *dimensions)
{
    if (!dimensions)
        return;
    g_array_unref(dimensions->list);
    g_free(dimensions);
}

uint32_t dimensions_points(const struct dimensions *dimensions)
{
    return dimensions->points;
}

/* ---- points ---- */

struct tree_node *point_overlay(const struct dimensions *dimensions, uint32_t index, const struct tree_node *root,
                                struct problems *problems)
{
    struct tree_node *overlay = tree_collection(TREE_MAP, root->at);
    for (guint i = dimensions->list->len; i-- > 0;) {
        const struct dimension *dimension = &g_array_index(dimensions->list, struct dimension, i);
        const GPtrArray *values = dimension->values->items;
        for (guint at = 0; at < dimension->paths->items->len; at++) {
            g_ptr_array_add(overlay->items, tree_copy(dimension->paths->items->pdata[at]));
            g_ptr_array_add(overlay->items, tree_copy(values->pdata[index % values->len]));
        }
        index /= values->len;
    }
    overlay_expand(overlay, root, problems);
    return overlay;
}

struct tree_node *point_lay(const struct dimensions *dimensions, uint32_t index, const struct tree_node *root,
                            struct scenario *point, GArray *ret_places, struct loading *loading)
{
    struct tree_node *overlay = point_overlay(dimensions, index, root, &loading->problems);
    point->point_index = index;
    point->varied_count = dimensions->list->len;
    point->varied = g_new0(struct scenario_varied, point->varied_count);
    g_array_set_size(ret_places, 0);
    for (uint32_t i = point->varied_count; i-- > 0;) {
        const struct dimension *dimension = &g_array_index(dimensions->list, struct dimension, i);
        uint32_t which = index % dimension->values->items->len;
        const struct tree_node *value = g_ptr_array_index(dimension->values->items, which);
        index /= dimension->values->items->len;
        point->varied[i] = (struct scenario_varied){.path = text_escaped(dimension->name, ""),
                                                    .value = tree_inline(value),
                                                    .number = g_strdup(dimension->numbers[which])};
        g_array_append_val(ret_places, value->at);
        for (guint at = 0; at < dimension->paths->items->len; at++) {
            const struct tree_node *path = g_ptr_array_index(dimension->paths->items, at);
            g_array_append_val(ret_places, path->at);
        }
    }
    loading->resets = false;
    struct tree_node *tree = overlay_apply(loading, root, overlay);
    point->resets = loading->resets;
    tree_free(overlay);
    return tree;
}
