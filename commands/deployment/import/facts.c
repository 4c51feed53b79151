/* Helpers with which the file readers of `crashq import` record facts about a broker, such as its version or number
 * of nodes. They warn if two files disagree. */
#include "commands/deployment/import/facts.h"

#include <string.h>

#include "models/base/limits.h"
#include "sim/scenario/yaml/value.h"

/* Whether 3.13.7 is a release of 3.13. */
static bool version_is_within(const char *version, const char *series)
{
    return g_str_has_prefix(version, series) && !g_ascii_isdigit(version[strlen(series)]);
}

void import_version_put(struct import *import, const char *text, struct place at)
{
    enum { VERSION_MAX_BYTES = 20 };
    text += strspn(text, "v ");
    size_t length = MIN(strspn(text, G_CSET_DIGITS "."), VERSION_MAX_BYTES);
    while (length > 0 && text[length - 1] == '.')
        length--;
    g_autofree char *version = g_strndup(text, length);
    const char *known = import->named_version;
    if (!g_ascii_isdigit(*version) || (known != NULL && version_is_within(known, version)))
        return;
    if (known != NULL && !version_is_within(version, known))
        problem_note(&import->problems, at, true, "the files name the versions %s and %s: the import follows %s", known,
                     version, version);
    g_free(import->named_version);
    import->named_version = g_steal_pointer(&version);
}

void import_nodes_put(struct import *import, gint64 nodes, struct place at)
{
    uint32_t possible = (uint32_t)CLAMP(nodes, 1, NODES_MAX);
    if (possible != nodes)
        problem_note(&import->problems, at, true,
                     "the file names %" G_GINT64_FORMAT " nodes, but a scenario has 1 to %d: the import follows %u",
                     nodes, NODES_MAX, possible);
    else if (import->nodes_named != 0 && import->nodes_named != possible)
        problem_note(&import->problems, at, true, "the files name %u and %u nodes: the import follows %u",
                     import->nodes_named, possible, possible);
    import->nodes_named = possible;
}

void import_unread(struct import *import, struct place at, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (g_ptr_array_find_with_equal_func(import->unread, message, g_str_equal, NULL))
        return;
    problem_note(&import->problems, at, true, "%s", message);
    g_ptr_array_add(import->unread, g_steal_pointer(&message));
}

void import_notes_finish(struct import *import)
{
    struct problems gaps;
    problems_init(&gaps, import->problems.file);
    notes_finish(g_steal_pointer(&import->gaps), &gaps);
    g_autoptr(GPtrArray) list = problems_notes(&gaps);
    for (guint i = 0; i < list->len; i++) {
        const struct scenario_problem *gap = list->pdata[i];
        import_unread(import, (struct place){.line = gap->line, .column = gap->column}, "%s", gap->message);
    }
    problems_clear(&gaps);
    notes_finish(g_steal_pointer(&import->notes), &import->problems);
}

static void value_refuse(struct import *import, const struct tree_node *value, const char *path, const char *expected)
{
    bool is_variable = value->kind != TREE_TEXT || strpbrk(value->text, "${<") != NULL;
    problem_add(&import->problems, value->at, "'%s' must be %s%s", path, expected,
                is_variable ? ": replace the variable by its value" : "");
}

gint64 import_number(struct import *import, const struct tree_node *node, const char *path, gint64 otherwise)
{
    const struct tree_node *value = node_at(node, path);
    if (value != NULL && !number_read(value, &otherwise))
        value_refuse(import, value, path, "a whole number");
    return otherwise;
}

bool import_flag(struct import *import, const struct tree_node *node, const char *path, bool otherwise)
{
    const struct tree_node *value = node_at(node, path);
    const char *text = text_at(node, path, "");
    if (value != NULL && !text_matches(text, "(?i)\\A(true|yes|on|false|no|off)\\z"))
        value_refuse(import, value, path, "true or false");
    return value != NULL ? text_matches(text, "(?i)\\A(true|yes|on)") : otherwise;
}

struct tree_node *collection_in(struct tree_node *map, const char *key, enum tree_kind kind)
{
    const struct tree_node *known = tree_get(map, key);
    if (known == NULL || known->kind != kind)
        tree_put(map, key, tree_collection(kind, NOWHERE));
    return tree_get(map, key);
}

struct tree_node *import_entry_add(struct import *import, const char *section, struct place at)
{
    struct tree_node *entry = tree_collection(TREE_MAP, at);
    g_ptr_array_add(collection_in(import->root, section, TREE_LIST)->items, entry);
    return entry;
}

void put_from(struct tree_node *map, const char *key, const struct tree_node *node, const char *path)
{
    const struct tree_node *value = node_at(node, path);
    if (value != NULL)
        tree_put(map, key, tree_copy(value));
}

void put_text_at(struct tree_node *map, const char *key, const char *text, struct place at)
{
    struct tree_node *node = tree_text(text, at);
    node->quoted = !g_str_equal(text, "true") && !g_str_equal(text, "false");
    tree_put(map, key, node);
}

void import_amount_put(struct import *import, struct tree_node *map, const struct key *key, struct amount amount)
{
    guint64 most = key->max > 0 ? key->max : key->shape == KEY_DURATION ? (guint64)DURATION_MAX_NS : G_MAXUINT32;
    guint64 possible = CLAMP(amount.value, key->min, most);
    g_autofree char *text = key->shape == KEY_DURATION ? duration_text((int64_t)possible)
                            : key->shape == KEY_SIZE   ? size_text(possible)
                                                       : decimal_text(possible, 0);
    put_text(map, key->name, text);
    g_autofree char *reason = g_strdup_printf("the nearest '%s' that crashq simulates is %s", key->name, text);
    if (possible != amount.value) /* a higher limit can keep messages that the broker drops */
        notes_add(possible > amount.value ? import->gaps : import->notes, amount.at, reason, amount.kind, amount.name,
                  NULL);
}

guint64 product_of(guint64 count, guint64 unit)
{
    return count > G_MAXINT64 / unit ? G_MAXINT64 : count * unit;
}
