#include "commands/serve/definitions.h"

#include "commands/management/door.h"
#include "sim/scenario/text_file.h"

/* A scenario in JSON has its queues and exchanges in objects. */
bool definitions_are_in(const char *path)
{
    static const char object[] =
        "\\A(?:\\s++|(?:#|//|```).*+|/[*](?s:.*?)[*]/)*+[{]"; /* behind comments, or a code fence */
    static const char signs[] =
        "\"rabbit(mq)?_version\"\\s*:\\s*\"|\"(users|vhosts|permissions|policies)\"\\s*:\\s*\\[|"
        "\"(queues|exchanges)\"\\s*:\\s*\\[\\s*[{]";
    g_autofree char *text = g_file_test(path, G_FILE_TEST_IS_REGULAR) ? text_file_read(path, NULL, NULL) : NULL;
    return text != NULL && g_regex_match_simple(object, text, G_REGEX_RAW, 0) &&
           g_regex_match_simple(signs, text, G_REGEX_RAW, 0);
}

struct definitions *definitions_open(const char *path, int *ret_status)
{
    struct definitions *definitions = g_new0(struct definitions, 1);
    if (imported_read(path, &definitions->file, ret_status) == NULL) {
        g_free(definitions);
        return NULL;
    }
    struct problems problems;
    problems_init(&problems, definitions->file.name);
    definitions->root = definitions_parse(definitions->file.bytes, definitions->file.length, &problems);
    if (definitions->root == NULL || problems_any(&problems)) {
        g_autoptr(GPtrArray) list = problems_list(&problems);
        cli_problems_print(list);
        g_clear_pointer(&definitions, definitions_close);
        *ret_status = EXIT_USAGE;
    }
    problems_clear(&problems);
    return definitions;
}

void definitions_close(struct definitions *definitions)
{
    tree_free(definitions->root);
    g_free((char *)definitions->file.bytes);
    g_free(definitions);
}

static void tree_fill(struct tree_node *own, const struct tree_node *imported)
{
    for (guint i = 0; own->kind == TREE_LIST && imported->kind == TREE_LIST && i < imported->items->len; i++)
        g_ptr_array_add(own->items, tree_copy(imported->items->pdata[i]));
    for (guint i = 0; own->kind == TREE_MAP && imported->kind == TREE_MAP && i < imported->items->len; i += 2) {
        const char *key = ((const struct tree_node *)imported->items->pdata[i])->text;
        struct tree_node *value = tree_get(own, key);
        if (value == NULL || tree_null(value))
            tree_put(own, key, tree_copy(imported->items->pdata[i + 1]));
        else
            tree_fill(value, imported->items->pdata[i + 1]);
    }
}

/* The profile and the number of nodes decide how policies apply. */
bool definitions_merge(const struct definitions *definitions, struct tree_node *scenario, const char *const *hosts,
                       bool quiet)
{
    const char *profile = entry_text(scenario, "profile", NULL),
               *nodes = entry_text(tree_get(scenario, "cluster"), "nodes", NULL);
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func(g_free), notes = NULL;
    if (profile != NULL)
        g_ptr_array_add(sets, g_strconcat("profile=", profile, NULL));
    if (nodes != NULL)
        g_ptr_array_add(sets, g_strconcat("cluster.nodes=", nodes, NULL));
    g_ptr_array_add(sets, NULL);
    struct import_request request = {
        .definitions = definitions->file, .sets = (const char *const *)sets->pdata, .hosts = hosts};
    struct tree_node *imported = definitions_convert(&request, &notes);
    if (imported == NULL || !quiet)
        cli_problems_print(notes);
    if (imported == NULL)
        return false;
    tree_remove(imported, "name");
    tree_fill(scenario, imported);
    tree_free(imported);
    return true;
}
