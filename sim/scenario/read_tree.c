/* Reads a file into a tree without checking its values. Commands such as `crashq test` complete that tree, and then
 * load it as a scenario. */
#include "sim/scenario/load.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/variants/fault_sets.h"

#include <string.h>

#include "sim/scenario/loading.h"
#include "sim/scenario/source.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/variants/resets.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/typing_repair.h"

/* Replaces `root` by the tree of one variant. Returns NULL after a problem. */
static struct tree_node *variant_tree(struct loading *loading, struct tree_node *root, const char *variant)
{
    struct tree_node *variants = tree_take(root, "variants"), *merged = NULL;
    struct tree_node *overlay = variants && variant ? tree_get(variants, variant) : NULL;
    tree_remove(root, "vary");
    if (!variant || g_str_equal(variant, SCENARIO_BASE))
        merged = g_steal_pointer(&root);
    else if (overlay)
        merged = variant_merge(loading, root, tree_key(variants, variant), overlay, loading->problems.sets);
    else
        problem_add(&loading->problems, (struct place){0}, "there is no variant '%s'", variant);
    tree_free(variants);
    tree_free(root);
    return merged;
}

static struct tree_node *tree_replace(struct tree_node *root, struct tree_node *changed)
{
    if (changed)
        tree_free(root);
    return changed ? changed : root;
}

/* Replaces the tree, which may be NULL. */
static struct tree_node *fault_set_choose(struct loading *loading, struct tree_node *root)
{
    root = tree_replace(root, fault_set_apply(loading, root));
    return tree_replace(root, spellings_resolve(loading, root));
}

static struct tree_node *variant_choose(struct loading *loading, struct tree_node *root, const char *variant)
{
    return fault_set_choose(loading, variant_tree(loading, root, variant));
}

struct tree_node *scenario_written_tree(const struct tree_node *source, const struct scenario *scenario)
{
    struct loading loading = {0};
    problems_init(&loading.problems, "");
    struct tree_node *root = variant_tree(&loading, tree_copy(source), scenario->variant);
    tree_remove(root, "schema");
    if (scenario->varied_count > 0) {
        struct dimensions *dimensions = dimensions_read(&loading, source, tree_get(source, "vary"));
        struct tree_node *variant = root,
                         *overlay = point_overlay(dimensions, scenario->point_index, variant, &loading.problems);
        root = overlay_apply(&loading, variant, overlay);
        format_translate_changes(root, &loading.problems);
        tree_free(overlay);
        tree_free(variant);
        dimensions_free(dimensions);
    }
    root = fault_set_choose(&loading, root);
    problems_clear(&loading.problems);
    return root;
}

static guint errors_count(const char *file, const char *text)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_served_bytes(file, text, &problems);
    guint count = scenario ? 0 : problems->len;
    g_clear_pointer(&scenario, scenario_free);
    return count;
}

/* A part of a scenario can be invalid on its own, so its characters are repaired if that removes an error. */
static void bytes_repair(const char *file, char **bytes, gsize *length, struct problems *problems)
{
    struct place first;
    const char *what;
    gsize size;
    g_autofree char *text = text_decode(*bytes, *length, &size, NULL);
    g_autofree char *repaired = text ? typed_repaired(text, size, &first, &what) : NULL;
    if (!repaired || errors_count(file, repaired) >= errors_count(file, text))
        return;
    problem_note(problems, first, true, TYPED_NOTE, what);
    *length = strlen(repaired);
    g_free(*bytes);
    *bytes = g_steal_pointer(&repaired);
}

struct tree_node *scenario_read_tree(const char *file, const char *variant, const char *const *sets,
                                     GPtrArray **ret_problems, bool *ret_io_error)
{
    gsize length = strlen("{}");
    g_autoptr(GError) error = NULL;
    g_autofree char *bytes = file ? text_file_read(file, &length, &error) : g_strdup("{}");
    *ret_io_error = g_error_matches(error, TEXT_FILE_ERROR, TEXT_FILE_UNREADABLE);
    struct loading loading = {0};
    problems_init(&loading.problems, !file ? "crashq" : g_str_equal(file, "-") ? "stdin" : file);
    loading.problems.sets = sets;
    if (error)
        problem_add(&loading.problems, (struct place){0}, "%s", error->message);
    else if (file)
        bytes_repair(file, &bytes, &length, &loading.problems);
    struct tree_node *root = bytes ? source_read(bytes, length, sets, &loading.problems) : NULL;
    if (root && bind_is_map(&loading, root, "scenario"))
        root = variant_choose(&loading, root, variant);
    if (problems_any(&loading.problems))
        g_clear_pointer(&root, tree_free);
    *ret_problems = root ? problems_notes(&loading.problems) : problems_list(&loading.problems);
    problems_clear(&loading.problems);
    return root;
}

static void tree_release(void *root)
{
    tree_free(root);
}

GPtrArray *scenario_read_trees(const char *bytes, gsize length, const char *const *sets)
{
    GPtrArray *trees = g_ptr_array_new_with_free_func(tree_release);
    struct loading loading = {0};
    problems_init(&loading.problems, "");
    loading.problems.sets = sets;
    struct tree_node *root = source_read(bytes, length, sets, &loading.problems);
    if (root && bind_is_map(&loading, root, "scenario")) {
        const struct tree_node *variants = tree_get(root, "variants");
        g_ptr_array_add(trees, variant_choose(&loading, tree_copy(root), NULL));
        for (guint i = 0; variants && bind_is_map(&loading, variants, "variants") && i < variants->items->len; i += 2) {
            const struct tree_node *name = variants->items->pdata[i];
            g_ptr_array_add(trees, variant_choose(&loading, tree_copy(root), name->text));
        }
    }
    if (problems_any(&loading.problems) || trees->len == 0 || g_ptr_array_find(trees, NULL, NULL))
        g_clear_pointer(&trees, g_ptr_array_unref);
    tree_free(root);
    problems_clear(&loading.problems);
    return trees;
}
