/* Reads single values from the scenario file in a result folder. It parses the YAML without validating it, so it also
 * reads the scenarios of other releases. */
#include "sim/scenario/yaml/stored_tree.h"

#include <string.h>

#include "sim/scenario/yaml/yaml_tree.h"

struct tree_node *stored_tree_parse(const char *text)
{
    struct problems problems;
    problems_init(&problems, "");
    struct tree_node *tree = tree_read(text, strlen(text), (struct place){0, 1, 1}, &problems);
    problems_clear(&problems);
    if (tree != NULL && tree->kind != TREE_MAP)
        g_clear_pointer(&tree, tree_free);
    return tree;
}

struct tree_node *stored_tree_load(const char *directory, const char *name)
{
    g_autofree char *path = g_build_filename(directory, name, NULL), *text = NULL;
    if (!g_file_test(path, G_FILE_TEST_IS_REGULAR) || !g_file_get_contents(path, &text, NULL, NULL))
        return NULL;
    struct tree_node *tree = stored_tree_parse(text);
    if (stored_tree_member(tree, "scenario") == NULL)
        return tree;
    struct tree_node *scenario = stored_tree_parse(stored_tree_text(tree, "scenario"));
    tree_free(tree);
    return scenario;
}

const struct tree_node *stored_tree_member(const struct tree_node *map, const char *key)
{
    return map != NULL && map->kind == TREE_MAP ? tree_get(map, key) : NULL;
}

const char *stored_tree_text(const struct tree_node *map, const char *key)
{
    const struct tree_node *node = stored_tree_member(map, key);
    return node != NULL && node->kind == TREE_TEXT ? node->text : "";
}
