/* See ignored.h. */
#include "sim/scenario/keys/ignored.h"

char *ignored_key(uint32_t line, uint32_t column, const char *message)
{
    return g_strdup_printf("%u:%u:%s", line, column, message);
}

bool place_is_users(const struct loading *loading, struct place at)
{
    return loading->ignored != NULL && (!loading->problems.stored || at.source != 0);
}

bool ignored_report(struct loading *loading, struct place at, bool is_ignored, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    problem_note(&loading->problems, at, is_ignored, "%s", message);
    if (!is_ignored || !place_is_users(loading, at))
        return false;
    g_autofree char *key = ignored_key(at.line, at.column, message);
    if (!loading->ignored->reports) {
        g_hash_table_insert(loading->ignored->sources, g_steal_pointer(&key), GUINT_TO_POINTER(1 + at.source));
        return false;
    }
    if (!g_hash_table_contains(loading->ignored->sources, key))
        return false;
    problem_add(&loading->problems, at, "%s", message);
    return true;
}

uint32_t entry_queue(const struct scenario *scenario, enum key_place place, uint32_t index)
{
    if (place == IN_PRODUCER)
        return scenario->producers[index].queue;
    return place == IN_CONSUMER ? scenario->consumers[index].queue : index;
}

void problem_remove_key(struct problems *problems, const struct tree_node *map, const char *key)
{
    if (tree_get(map, key)->at.line == tree_key(map, key)->at.line) /* an edit covers one line */
        problem_edit(problems, tree_key(map, key)->at, NULL, "");
}

void ignored_correct(struct loading *loading, const struct tree_node *map, const char *key, const char *value)
{
    struct problems *problems = &loading->problems;
    if (map == NULL || !g_hash_table_add(loading->ignored->edits, ignored_key(map->at.line, map->at.column, key)))
        return;
    const struct tree_node *old = tree_get(map, key);
    g_autofree char *entry = g_strdup_printf("%s: %s", key, value);
    g_autofree char *alone = g_strdup_printf("{%s}", entry);
    if (old != NULL && !old->supplied)
        problem_edit(problems, old->at, old->text, value);
    else if (tree_count(map) > 0 && !tree_value_at(map, 0)->supplied)
        problem_insert(problems, map, entry);
    else
        problem_edit(problems, map->at, "{}", alone);
}
