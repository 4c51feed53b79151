/* Small helpers that the parts of `crashq import` share. That command turns the configuration files of a broker into
 * a scenario. */
#include "commands/deployment/import/import_state.h"

#include <string.h>

#include "commands/deployment/import/facts.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

void put_count(struct tree_node *map, const char *key, guint64 number)
{
    g_autofree char *text = decimal_text(number, 0);
    put_text(map, key, text);
}

const char *import_set_value(const struct import *import, const char *beginning)
{
    const char *value = NULL;
    for (const char *const *set = import->problems.sets; set != NULL && *set != NULL; set++)
        if (g_str_has_prefix(*set, beginning))
            value = *set + strlen(beginning);
    return value;
}

const struct document *import_document(const struct import *import, const char *name)
{
    const struct document *found = NULL;
    for (guint i = 0; i < import->documents->len; i++) {
        const struct document *document = import->documents->pdata[i];
        g_autofree char *base = g_path_get_basename(document->name);
        if (g_str_equal(base, name) && found != NULL)
            return NULL;
        found = g_str_equal(base, name) ? document : found;
    }
    return found;
}

bool is_temporary(const char *directory)
{
    return text_matches(directory, "(\\A|,) */(tmp|dev/shm|(var/)?run)(/|,|\\z)");
}

struct origin *import_origin_put(struct import *import, const char *name, struct imported_queue queue, struct place at)
{
    struct origin *origin = g_new(struct origin, 1);
    *origin = (struct origin){.queue = queue, .at = at};
    g_hash_table_insert(import->origins, g_strdup(name), origin);
    return origin;
}

guint list_length(const struct tree_node *map, const char *key)
{
    const struct tree_node *list = tree_get(map, key);
    return list != NULL && list->kind == TREE_LIST ? list->items->len : 0;
}

bool is_unset(const struct tree_node *node)
{
    return node->kind == TREE_TEXT ? tree_null(node) || g_str_equal(node->text, "false") : node->items->len == 0;
}

bool number_read(const struct tree_node *node, gint64 *ret_number)
{
    if (node->kind != TREE_TEXT)
        return false;
    if (g_ascii_string_to_signed(node->text, 10, G_MININT64, G_MAXINT64, ret_number, NULL))
        return true;
    char *end;
    double number = g_ascii_strtod(node->text, &end);
    if (end == node->text || *end != '\0' || !(ABS(number) < 0x1p63) || (double)(gint64)number != number)
        return false;
    *ret_number = (gint64)number;
    return true;
}

enum queue_type queue_type_named(const char *name)
{
    static const char *const names[][2] = {
        {"classic", "rabbit_classic_queue"}, {"quorum", "rabbit_quorum_queue"}, {"stream", "rabbit_stream_queue"}};
    for (unsigned i = 0; i < G_N_ELEMENTS(names); i++)
        if (g_str_equal(name, names[i][0]) || g_str_equal(name, names[i][1]))
            return 1u << i;
    return 0;
}

bool can_be_secret(const char *text)
{
    return text_matches(text, "(?i)pass|secret|token|credential|cookie|auth|(api|access|private).?key|://|@");
}

/* With these settings, the broker or a plugin can remove messages that the scenario keeps. It ignores unknown ones. */
static bool can_hide_loss(const char *key, const char *fact)
{
    return text_matches(fact, "is not simulated|are dropped") &&
           text_matches(key, "^(x-)?(auto_delete|exclusive|expires|max-age|max-length-bytes|message-deduplication|"
                             "federation-upstream(-set)?|dead-letter-(exchange|routing-key))$");
}

void import_note_setting(struct import *import, const char *kind, const char *name, const char *key, const char *fact,
                         const struct tree_node *value)
{
    if (is_unset(value))
        return;
    g_autofree char *shown = problem_shown(key), *reason = g_strdup_printf("'%s' %s", shown, fact);
    g_autofree char *text = value->kind == TREE_TEXT ? g_strdup(value->text) : tree_inline(value);
    bool hidden = g_str_equal(text, "true") || can_be_secret(key) || can_be_secret(text);
    notes_add(can_hide_loss(key, fact) ? import->gaps : import->notes, value->at, reason, kind, name,
              hidden ? NULL : text);
}

void import_note_others(struct import *import, const char *kind, const char *name, const struct tree_node *map,
                        const char *known)
{
    g_auto(GStrv) words = g_strsplit(known, "|", -1);
    for (guint i = 0; map != NULL && map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct tree_node *key = g_ptr_array_index(map->items, i), *value = g_ptr_array_index(map->items, i + 1);
        if (!g_strv_contains((const char *const *)words, key->text))
            import_note_setting(import, kind, name, key->text, "is not simulated", value);
    }
}

void import_declare(struct import *import, struct tree_node *section, const char *name, struct tree_node *value,
                    struct place at)
{
    if (tree_get(section, name) != NULL)
        import_unread(import, at, "'%s' is declared again: only the last declaration is imported", name);
    tree_put(section, name, value);
}
