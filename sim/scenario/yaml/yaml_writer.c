/* Writes trees as YAML, for `--explain` and the files of a result.
 *
 * A text is quoted if a parser of YAML 1.1 or 1.2 could read it as another type, such as `on`, `1:30` or `010`.
 * Mappings and lists of mappings are written as blocks, other lists in brackets. */
#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

static bool word_is_retyped(const char *text)
{
    static const char *const words[] = {"y", "n", "yes", "no", "on", "off", "null"};
    if (strlen(text) > strlen("null"))
        return false;
    for (size_t i = 0; i < G_N_ELEMENTS(words); i++)
        if (g_ascii_strcasecmp(text, words[i]) == 0)
            return true;
    return false;
}

/* Some parsers read 010, 0x1f, 1e3, 1_000, 2026-01-01 and 5. as numbers or dates, but not 10, 0.1% and 10ms. */
static bool number_is_retyped(const char *text)
{
    const char *end = text + strspn(text, G_CSET_DIGITS ".");
    if (end == text)
        return false;
    bool padded = text[0] == '0' && text[1] != '\0' && strchr(G_CSET_DIGITS "xob", text[1]);
    bool exponent = (*end == 'e' || *end == 'E') && (end[1] == '\0' || strchr(G_CSET_DIGITS "+-", end[1]));
    return padded || exponent || *end == '_' || *end == '-' || end[-1] == '.';
}

static bool text_is_plain(const char *text)
{
    size_t length = 0;
    while (g_ascii_isalnum(text[length]) || (text[length] != '\0' && strchr("_-. +%/()<>", text[length])))
        length++;
    return length > 0 && text[length] == '\0' && text[length - 1] != ' ' &&
           (g_ascii_isalnum(text[0]) || text[0] == '+') && !word_is_retyped(text) && !number_is_retyped(text);
}

char *scenario_quoted(const char *text)
{
    bool bare = g_ascii_isalpha(text[0]) && text[strspn(text, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-")] == '\0';
    if (bare && !word_is_retyped(text) && g_ascii_strcasecmp(text, "true") != 0 &&
        g_ascii_strcasecmp(text, "false") != 0)
        return g_strdup(text);
    GString *out = g_string_new("\"");
    for (const char *at = text; *at; at = g_utf8_next_char(at)) {
        gunichar c = g_utf8_get_char(at);
        if (c == '"' || c == '\\')
            g_string_append_printf(out, "\\%c", (char)c);
        else if (c < 0x20 || (c >= 0x7f && c < 0xa0) || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069) ||
                 c == 0xfeff || c == 0xfffe || c == 0xffff)
            g_string_append_printf(out, "\\u%04X", c);
        else
            g_string_append_unichar(out, c);
    }
    g_string_append_c(out, '"');
    return g_string_free(out, FALSE);
}

static void text_write(GString *out, const struct tree_node *node)
{
    g_autofree char *quoted = node->quoted || !text_is_plain(node->text) ? scenario_quoted(node->text) : NULL;
    g_string_append(out, quoted ? quoted : node->text);
}

static void inline_write(GString *out, const struct tree_node *node)
{
    if (node->kind == TREE_TEXT) {
        text_write(out, node);
        return;
    }
    bool map = node->kind == TREE_MAP;
    g_string_append_c(out, map ? '{' : '[');
    for (guint i = 0; i < node->items->len; i++) {
        g_string_append(out, i == 0 ? "" : map && i % 2 == 1 ? ": " : ", ");
        inline_write(out, g_ptr_array_index(node->items, i));
    }
    g_string_append_c(out, map ? '}' : ']');
}

char *tree_inline(const struct tree_node *node)
{
    GString *out = g_string_new(NULL);
    inline_write(out, node);
    return g_string_free(out, FALSE);
}

static bool is_block(const struct tree_node *node)
{
    if (node->kind == TREE_TEXT || node->items->len == 0)
        return false;
    return node->kind == TREE_MAP || ((const struct tree_node *)g_ptr_array_index(node->items, 0))->kind == TREE_MAP;
}

enum { SHORT_COLUMNS = 110, COMMENT_COLUMN = 40 };

/* Whether this mapping or list is written as a block. In the short form, only lists of mappings and long mappings
 * are. */
static bool is_written_as_block(const struct tree_node *node, bool brief, int indent)
{
    if (!brief || !is_block(node) || node->kind == TREE_LIST)
        return is_block(node);
    g_autoptr(GString) line = g_string_new(NULL);
    inline_write(line, node);
    return line->len + (gsize)indent > SHORT_COLUMNS;
}

/* `begun`: the first line follows the dash of a list and needs no indent. */
static void map_write(GString *out, const struct tree_node *map, int indent, bool begun, bool brief,
                      char *(*comment)(const struct tree_node *value))
{
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(map->items, i), *value = g_ptr_array_index(map->items, i + 1);
        bool block = is_written_as_block(value, brief, indent + (int)strlen(name->text));
        for (int left = i == 0 && begun ? 0 : indent; left > 0; left--)
            g_string_append_c(out, ' ');
        text_write(out, name);
        g_string_append(out, block ? ":\n" : ": ");
        if (!block) {
            gsize before = out->len;
            inline_write(out, value);
            int width = indent + (int)(strlen(name->text) + out->len - before);
            g_autofree char *text = comment ? comment(value) : NULL;
            if (text)
                g_string_append_printf(out, "%*s # %s", MAX(COMMENT_COLUMN - width, 0), "", text);
            g_string_append_c(out, '\n');
        } else if (value->kind == TREE_MAP) {
            map_write(out, value, indent + 2, false, brief, comment);
        }
        for (guint item = 0; block && value->kind == TREE_LIST && item < value->items->len; item++) {
            const struct tree_node *entry = g_ptr_array_index(value->items, item);
            g_string_append_printf(out, "%*s- ", indent + 2, "");
            if (is_written_as_block(entry, brief, indent + 4) && entry->kind == TREE_MAP) {
                map_write(out, entry, indent + 4, true, brief, comment);
            } else {
                inline_write(out, entry);
                g_string_append_c(out, '\n');
            }
        }
    }
}

char *tree_yaml(const struct tree_node *map)
{
    return tree_yaml_commented(map, NULL);
}

char *tree_yaml_commented(const struct tree_node *map, char *(*comment)(const struct tree_node *value))
{
    GString *out = g_string_new(NULL);
    map_write(out, map, 0, false, false, comment);
    return g_string_free(out, FALSE);
}

char *tree_yaml_short(const struct tree_node *map)
{
    GString *out = g_string_new(NULL);
    map_write(out, map, 0, false, true, NULL);
    return g_string_free(out, FALSE);
}
