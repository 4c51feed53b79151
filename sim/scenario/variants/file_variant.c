/* See file_variant.h. */
#include "sim/scenario/variants/file_variant.h"

static const char *const shared_keys[] = {"schema", "name", "seed", "fault-sets", NULL};

struct tree_node *file_variant_make(struct tree_node *tree, const char *file)
{
    for (const char *const *key = shared_keys; *key; key++)
        tree_remove(tree, *key);
    tree_remove(tree, "generated");
    tree_put(tree_open(tree, "generated"), "file", tree_text(file, tree->at));
    return tree;
}

const char *file_variant_file(const struct tree_node *variant)
{
    const struct tree_node *file = tree_get(tree_get(variant, "generated"), "file");
    return file && file->kind == TREE_TEXT ? file->text : NULL;
}

struct tree_node *file_variant_tree(const struct tree_node *root, const struct tree_node *variant)
{
    struct tree_node *tree = tree_copy(variant);
    for (const char *const *key = shared_keys; *key; key++)
        if (tree_get(root, *key))
            tree_put(tree, *key, tree_copy(tree_get(root, *key)));
    return tree;
}
