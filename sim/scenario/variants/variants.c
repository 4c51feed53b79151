/* Makes all scenarios of a file from its tree: the scenario itself, each variant, and their combinations of `vary`. */
#include "sim/scenario/designs.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/source.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/variants/candidates.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/variants/file_variant.h"
#include "sim/scenario/variants/resets.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/version.h"

enum {
    VARIANTS_MAX = 32,
    POINT_TREES_MAX = 16,
    VARIANTS_VALUES_MAX = 2000000, /* of all variants together */
};

/* In a sweep over fault sets alone, a set need not suit every variant. If it suits none, fault_sets_check() says so. */
static bool point_skip(struct loading *loading, const struct tree_node *tree, struct scenario *variant)
{
    const char *set = point_fault_set(loading->scenario);
    g_autofree char *problem = NULL;
    if (!set || !tree_get(tree_get(tree, "fault-sets"), set))
        return false;
    struct scenario *valid = scenario_try(loading, tree, &problem);
    g_clear_pointer(&valid, scenario_free);
    if (!problem)
        return false;
    if (!variant->skipped)
        variant->skipped = tree_collection(TREE_MAP, tree->at);
    tree_put(variant->skipped, set, tree_text(problem, tree->at));
    return true;
}

/* Adds a scenario for each combination of `vary`. Nothing prints a point, so it keeps its tree only for a horizon, a
 * scale or a real broker: if it names one, or if it is among the first, for which a result offers one. */
static void points_load(struct loading *loading, const struct tree_node *root, const struct dimensions *dimensions,
                        struct scenario *scenario)
{
    uint32_t count = dimensions ? dimensions_points(dimensions) : 0;
    g_autoptr(GArray) places = g_array_new(FALSE, FALSE, sizeof(struct place));
    scenario->points = g_new0(struct scenario *, count + 1);
    for (uint32_t index = 0; index < count && !problems_full(&loading->problems); index++) {
        scenario_begin(loading, scenario->variant);
        struct tree_node *tree = point_lay(dimensions, index, root, loading->scenario, places, loading);
        loading->problems.point = loading->scenario;
        loading->problems.varied = places;
        guint before = loading->problems.items->len;
        format_translate_changes(tree, &loading->problems);
        bool skipped = (scenario->point_count > 0 || index + 1 < count) && point_skip(loading, tree, scenario);
        if (!skipped)
            scenario_read(loading, tree);
        problems_drop_consequences(&loading->problems, before);
        loading->problems.point = NULL;
        if (!loading->scenario->broker.name && loading->scenario->horizon_ns == 0 &&
            scale_factor(loading->scenario->tree) == 1 && scenario->point_count >= POINT_TREES_MAX)
            g_clear_pointer(&loading->scenario->tree, tree_free);
        scenario_end(loading);
        tree_free(tree);
        if (skipped)
            scenario_free(loading->scenario);
        else
            scenario->points[scenario->point_count++] = loading->scenario;
    }
}

/* Checks a variant and expands the paths among its keys. Returns false if it cannot be merged. */
static bool variant_read(struct loading *loading, const struct tree_node *root, const struct tree_node *name,
                         struct tree_node *overlay)
{
    if (!bind_name_check(loading, name->at, "variant", name->text))
        return false;
    if (g_str_equal(name->text, SCENARIO_BASE)) {
        problem_add(&loading->problems, name->at,
                    "'" SCENARIO_BASE "' is reserved for the scenario without variants: choose another name");
        return false;
    }
    if (overlay->kind != TREE_MAP) {
        problem_add(&loading->problems, overlay->at,
                    "a variant lists the keys that differ, such as {queues: {orders: {replication: active}}}");
        return false;
    }
    loading->problems.variant = name->text;
    overlay_expand(overlay, root, &loading->problems);
    loading->problems.variant = NULL;
    const struct tree_node *own = tree_key(overlay, "variants"), *vary = tree_key(overlay, "vary");
    if (own)
        problem_add(&loading->problems, own->at, "a variant cannot contain variants");
    if (vary)
        problem_add(&loading->problems, vary->at, "a variant cannot contain 'vary': move it to the top level");
    return !own && !vary;
}

struct tree_node *variant_merge(struct loading *loading, const struct tree_node *root, const struct tree_node *name,
                                struct tree_node *overlay, const char *const *sets)
{
    if (!variant_read(loading, root, name, overlay))
        return NULL;
    format_variant_expect(overlay, root);
    for (uint32_t set = 0; sets && sets[set]; set++) {
        if (!*sets[set] || g_str_has_prefix(sets[set], SCENARIO_VARY))
            continue;
        if (file_variant_file(overlay) && !g_str_has_prefix(sets[set], SET_OF_VARIANT)) /* it inherits no change */
            set_lay(overlay, sets[set], set + 1, &loading->problems);
        else
            set_lay_over(overlay, sets[set], set + 1);
    }
    source_escape(overlay);
    struct tree_node *merged = overlay_apply(loading, root, overlay);
    format_translate_changes(merged, &loading->problems);
    return merged;
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static guint values_count(const struct tree_node *node)
{
    guint count = 1;
    for (guint i = 0; node->items && i < node->items->len; i++)
        count += values_count(g_ptr_array_index(node->items, i));
    return count;
}

static void variants_load(struct loading *loading, const struct tree_node *root, const struct tree_node *variants,
                          const struct dimensions *dimensions, const char *const *sets, GPtrArray *scenarios)
{
    uint32_t points = dimensions ? dimensions_points(dimensions) : 0;
    int most = candidates_listed(root) ? CANDIDATES_MAX : VARIANTS_MAX;
    if (variants->items->len / 2 > (guint)most) {
        problem_add(&loading->problems, variants->at, "a scenario has at most %d %s", most,
                    candidates_listed(root) ? "candidates" : "variants");
        return;
    }
    if ((guint64)values_count(root) * (variants->items->len / 2) * (1 + points) > VARIANTS_VALUES_MAX) {
        problem_add(&loading->problems, variants->at, "the variants of this scenario need too much memory: use fewer%s",
                    points > 0 ? ", or fewer values under 'vary'" : "");
        return;
    }
    g_auto(GStrv) selected = loading->only ? g_strsplit_set(loading->only, ", ", -1) : NULL;
    for (guint i = 0; i < variants->items->len && !problems_full(&loading->problems); i += 2) {
        const struct tree_node *name = g_ptr_array_index(variants->items, i);
        loading->unselected = selected && !g_strv_contains((const char **)selected, name->text);
        struct tree_node *overlay = g_ptr_array_index(variants->items, i + 1);
        struct tree_node *merged = variant_merge(loading, root, name, overlay, sets);
        if (!merged)
            continue;
        struct scenario *scenario = scenario_bind(loading, merged, name->text);
        points_load(loading, merged, dimensions, scenario);
        g_ptr_array_add(scenarios, scenario);
        tree_free(merged);
    }
}

/* The tree of the file, with every --set. A missing name is filled in, because it would otherwise depend on the name of
 * the file. */
static struct tree_node *source_tree(const struct scenario *scenario, const struct tree_node *root,
                                     const struct tree_node *variants, const struct tree_node *vary)
{
    struct tree_node *source = tree_collection(TREE_MAP, root->at);
    tree_put(source, "schema", tree_text(G_STRINGIFY(CRASHQ_FORMAT), root->at));
    tree_put(source, "name", tree_text(scenario->name, root->at));
    tree_put(source, "seed", tree_text("1", root->at)); /* replaced by the seed of the run */
    for (guint i = 0; i < root->items->len; i += 2) {
        const struct tree_node *key = g_ptr_array_index(root->items, i);
        tree_put(source, key->text, tree_copy(g_ptr_array_index(root->items, i + 1)));
    }
    if (variants)
        tree_put(source, "variants", tree_copy(variants));
    if (vary && vary->items->len > 0)
        tree_put(source, "vary", tree_copy(vary));
    return source;
}

/* Returns NULL after a problem, or if nothing is varied. */
static struct dimensions *vary_read(struct loading *loading, const struct tree_node *root, const struct tree_node *vary)
{
    struct dimensions *dimensions = vary ? dimensions_read(loading, root, vary) : NULL;
    if (!dimensions || (guint64)values_count(root) * dimensions_points(dimensions) <= VARIANTS_VALUES_MAX)
        return dimensions;
    problem_add(&loading->problems, vary->at, "the combinations of values need too much memory: use fewer values");
    dimensions_free(dimensions);
    return NULL;
}

static void scenario_release(void *scenario)
{
    scenario_free(scenario);
}

GPtrArray *scenarios_bind(struct loading *loading, struct tree_node *root, const char *const *sets)
{
    GPtrArray *scenarios = g_ptr_array_new_with_free_func(scenario_release);
    loading->kept = tree_collection(TREE_LIST, root->at);
    keep_check(loading, root);
    struct tree_node *vary = root->kind == TREE_MAP ? tree_take(root, "vary") : NULL;
    struct dimensions *dimensions = vary_read(loading, root, vary);
    struct tree_node *variants = tree_get(root, "variants");
    variants =
        variants && variants->kind == TREE_MAP ? tree_take(root, "variants") : NULL; /* bind.c reports the type */
    loading->varies = variants || vary;
    struct scenario *base = scenario_bind(loading, root, NULL);
    points_load(loading, root, dimensions, base);
    g_ptr_array_add(scenarios, base);
    if (variants)
        variants_load(loading, root, variants, dimensions, sets, scenarios);
    if (!problems_any(&loading->problems))
        fault_sets_check(loading, root, variants);
    if (problems_any(&loading->problems)) {
        g_clear_pointer(&scenarios, g_ptr_array_unref);
    } else {
        base->any_has_profile = loading->profiled;
        kept_store(loading, root);
        base->source = source_tree(base, root, variants, vary);
    }
    g_clear_pointer(&loading->kept, tree_free);
    dimensions_free(dimensions);
    tree_free(vary);
    tree_free(variants);
    return scenarios;
}
