/* Builds the list of settings that a real broker rejects or ignores. */
#include "real/brokers/cluster/internal.h"
#include "sim/scenario/yaml/text_file.h"

void live_line_add(GPtrArray *lines, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *line = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_autofree char *shown = text_escaped(line, "");
    if (!g_ptr_array_find_with_equal_func(lines, shown, g_str_equal, NULL))
        g_ptr_array_add(lines, g_steal_pointer(&shown));
}

const struct tree_node *live_user_value(const struct tree_node *node)
{
    if (node->kind == TREE_TEXT)
        return node->at.line > 0 && !node->supplied ? node : NULL;
    const struct tree_node *found = NULL;
    guint step = node->kind == TREE_MAP ? 2 : 1;
    for (guint i = step - 1; found == NULL && i < node->items->len; i += step)
        found = live_user_value(node->items->pdata[i]);
    return found;
}

char *live_line_place(const struct scenario *scenario, const struct tree_node *value)
{
    const struct tree_node *node = value != NULL ? live_user_value(value) : NULL;
    if (node == NULL)
        return g_strdup("");
    return node->at.source > 0 ? g_strdup("--set: ")
                               : g_strdup_printf("%s:%u:%u: ", scenario->file, node->at.line, node->at.column);
}
