/* See candidates.h. */
#include "sim/scenario/variants/candidates.h"

#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { NAME_BYTES_MAX = 40 };

/* The last path changes fastest, as in point_overlay(). */
static struct tree_node *point_values(const struct tree_node *vary, const char *variant, uint32_t index,
                                      uint32_t points)
{
    struct tree_node *values = tree_collection(TREE_MAP, vary->at);
    if (variant != NULL)
        tree_put(values, CANDIDATE_VARIANT, tree_text(variant, vary->at));
    for (guint i = 0; i < tree_count(vary); i++) {
        const GPtrArray *listed = tree_value_at(vary, i)->items;
        points /= listed->len;
        g_autofree char *text = tree_inline(listed->pdata[index / points % listed->len]);
        tree_put(values, tree_name_at(vary, i), tree_text(text, vary->at));
    }
    return values;
}

/* Such as "nodes-3_timeout-2s". */
static char *candidate_name(const struct tree_node *values, const struct tree_node *others)
{
    g_autoptr(GString) name = g_string_new(NULL);
    for (guint i = 0; i < tree_count(values); i++) {
        const char *path = tree_name_at(values, i), *dot = strrchr(path, '.');
        g_string_append(name, i > 0 ? "_" : "");
        if (!g_str_equal(path, CANDIDATE_VARIANT))
            g_string_append_printf(name, "%s-", dot != NULL ? dot + 1 : path);
        g_string_append(name, tree_value_at(values, i)->text);
    }
    g_strcanon(name->str, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-", '-');
    bool is_usable = name->len <= NAME_BYTES_MAX && g_ascii_isalpha(*name->str) && tree_get(others, name->str) == NULL;
    return is_usable ? g_strdup(name->str) : g_strdup_printf("candidate-%u", tree_count(others) + 1);
}

/* `variant` is a name and `overlay` its keys; both are NULL for the scenario itself. */
static void points_add(struct loading *loading, struct tree_node *root, const struct tree_node *vary,
                       const struct dimensions *dimensions, const char *variant, struct tree_node *overlay)
{
    struct tree_node *variants = tree_open(root, "variants"),
                     *listed = tree_open(tree_open(root, "generated"), "candidates");
    for (uint32_t i = 0, points = dimensions_points(dimensions); i < points; i++) {
        struct tree_node *point = point_overlay(dimensions, i, root, &loading->problems);
        struct tree_node *values = point_values(vary, variant, i, points);
        g_autofree char *name = candidate_name(values, listed);
        tree_put(variants, name, overlay != NULL ? overlay_laid(overlay, point) : tree_copy(point));
        tree_put(listed, name, values);
        tree_free(point);
    }
}

static void variants_cross(struct loading *loading, struct tree_node *root, const struct tree_node *vary,
                           const struct dimensions *dimensions, const struct tree_node *variants)
{
    g_auto(GStrv) only = loading->only != NULL ? g_strsplit_set(loading->only, ", ", -1) : NULL;
    if (only == NULL && tree_count(variants) == 0)
        points_add(loading, root, vary, dimensions, NULL, NULL);
    for (guint i = 0; only != NULL ? only[i] != NULL : i < tree_count(variants); i++) {
        const char *name = only != NULL ? only[i] : tree_name_at(variants, i);
        struct tree_node *overlay = tree_get(variants, name);
        if (g_str_equal(name, SCENARIO_BASE))
            points_add(loading, root, vary, dimensions, NULL, NULL);
        else if (overlay != NULL && overlay->kind == TREE_MAP)
            points_add(loading, root, vary, dimensions, name, overlay);
        else if (*name != '\0')
            problem_add(&loading->problems, overlay != NULL ? overlay->at : (struct place){0},
                        "there is no variant '%s' that lists keys", name);
    }
}

static void sets_lay(struct loading *loading, const struct tree_node *root, const struct tree_node *variants,
                     const char *const *sets)
{
    for (guint i = 0; i < tree_count(variants); i++) {
        struct tree_node *overlay = tree_value_at(variants, i);
        if (overlay->kind != TREE_MAP)
            continue;
        overlay_expand(overlay, root, &loading->problems);
        for (uint32_t set = 0; sets != NULL && sets[set] != NULL; set++)
            if (*sets[set] != '\0' && !g_str_has_prefix(sets[set], SCENARIO_VARY))
                set_lay_over(overlay, sets[set], set + 1);
    }
}

bool candidates_generate(struct loading *loading, struct tree_node *root, const char *const *sets)
{
    if (tree_count(tree_get(root, "vary")) == 0)
        return false;
    struct tree_node *vary = tree_take(root, "vary"), *variants = tree_take(root, "variants");
    struct dimensions *dimensions = dimensions_read(loading, root, vary);
    tree_remove(tree_open(root, "generated"), "candidates");
    sets_lay(loading, root, variants, sets);
    if (dimensions != NULL)
        variants_cross(loading, root, vary, dimensions, variants);
    if (tree_count(candidates_listed(root)) > CANDIDATES_MAX)
        problem_add(&loading->problems, vary->at, "--faults takes at most %d combinations of values: use fewer",
                    CANDIDATES_MAX);
    loading->only = NULL;
    dimensions_free(dimensions);
    tree_free(variants);
    tree_free(vary);
    return true;
}
