/* Edits the YAML tree of a scenario: parses a value from formatted text, creates a mapping, or removes keys.
 * `crashq audit` uses these helpers to put its traffic and faults into the scenarios that it simulates. */
#include "commands/deployment/audit/audit.h"

#include <string.h>

#include "models/base/check.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct tree_node *edit_value(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    struct problems problems;
    problems_init(&problems, "audit");
    struct tree_node *value = tree_read(text, strlen(text), (struct place){0, 1, 1}, &problems);
    CHECK(!problems_any(&problems));
    problems_clear(&problems);
    return value;
}

struct tree_node *edit_map(struct tree_node *map, const char *key)
{
    if (tree_get(map, key) == NULL || tree_get(map, key)->kind != TREE_MAP)
        tree_put(map, key, tree_collection(TREE_MAP, (struct place){0}));
    return tree_get(map, key);
}

void edit_remove(struct tree_node *map, const char *keys)
{
    g_auto(GStrv) each = g_strsplit(keys, " ", -1);
    for (char **key = each; *key != NULL; key++)
        tree_remove(map, *key);
}
