/* Formats RabbitMQ's definitions (queues, exchanges and policies) as JSON with one entry on each line and masked
 * secrets, and computes the unified diff of two such texts. `crashq audit` shows its proposed changes this way
 * (plan_files.c). */
#include "commands/deployment/audit/internal.h"

#include <string.h>

#include "commands/deployment/import/import.h"

/* ---- JSON ---- */

struct export {
    GString *text;
    GRegex *literal, *password, *secret_key;
    guint masked;
};

static void string_write(struct export *export, const char *text)
{
    g_autofree char *hidden = NULL;
    if (strstr(text, "://") != NULL && g_regex_match(export->password, text, 0, NULL)) {
        text = hidden = g_regex_replace(export->password, text, -1, 0, "\\1" EXPORT_MASK, 0, NULL);
        export->masked++;
    }
    g_string_append_c(export->text, '"');
    for (const char *at = text; *at != '\0'; at++) {
        bool zero = g_str_has_prefix(at, JSON_TREE_ZERO);
        if (zero || (guchar)*at < ' ' || *at == 0x7f)
            g_string_append_printf(export->text, "\\u%04x", zero ? 0 : (guchar)*at);
        else
            g_string_append_c(strchr("\"\\", *at) != NULL ? g_string_append_c(export->text, '\\') : export->text, *at);
        at += zero;
    }
    g_string_append_c(export->text, '"');
}

static void value_write(struct export *export, const struct tree_node *node)
{
    if (node->kind == TREE_TEXT) {
        if (tree_null(node) || (!node->quoted && g_regex_match(export->literal, node->text, 0, NULL)))
            g_string_append(export->text, tree_null(node) ? "null" : node->text);
        else
            string_write(export, node->text);
        return;
    }
    bool map = node->kind == TREE_MAP;
    g_string_append_c(export->text, map ? '{' : '[');
    for (guint i = 0; i < node->items->len; i++) {
        const char *key = map ? ((const struct tree_node *)node->items->pdata[i])->text : NULL;
        g_string_append(export->text, i > 0 ? ", " : "");
        if (map) {
            string_write(export, key);
            g_string_append(export->text, ": ");
            i++;
        }
        bool secret = map && g_regex_match(export->secret_key, key, 0, NULL);
        export->masked += secret;
        if (secret)
            string_write(export, EXPORT_MASK);
        else
            value_write(export, node->items->pdata[i]);
    }
    g_string_append_c(export->text, map ? '}' : ']');
}

char *export_text(const struct tree_node *definitions, guint *ret_masked)
{
    GRegexCompileFlags flags = G_REGEX_RAW | G_REGEX_DOLLAR_ENDONLY;
    g_autoptr(GRegex) literal = g_regex_new("^(true|false|-?(0|[1-9]\\d*)(\\.\\d+)?([eE][-+]?\\d+)?)$", flags, 0, NULL);
    g_autoptr(GRegex) password =
        g_regex_new("(://[^/:@\\s]*:)\\S*(?=@)|(?<=[?&])(?:password|token|secret)=\\K[^&\\s]*", flags, 0, NULL);
    g_autoptr(GRegex) secret_key =
        g_regex_new("password|passwd|secret|token|api[-_]?key", flags | G_REGEX_CASELESS, 0, NULL);
    struct export export = {g_string_new("{"), literal, password, secret_key, 0};
    const char *key;
    for (guint i = 0; (key = entry_key(definitions, i)) != NULL; i++) {
        g_string_append(export.text, i > 0 ? ",\n  " : "\n  ");
        string_write(&export, key);
        g_string_append(export.text, ": ");
        const struct tree_node *entry;
        guint count = 0;
        for (; (entry = entry_at(definitions, key, count)) != NULL; count++) {
            g_string_append(export.text, count > 0 ? ",\n    " : "[\n    ");
            value_write(&export, entry);
        }
        if (count > 0)
            g_string_append(export.text, "\n  ]");
        else
            value_write(&export, tree_get(definitions, key));
    }
    *ret_masked = export.masked;
    return g_string_free(g_string_append(export.text, "\n}\n"), FALSE);
}

/* ---- the diff ---- */

enum { CONTEXT_LINES = 1 };

struct diff_line {
    char sign;
    const char *text;
    guint before, after; /* the lines of both texts that come before it */
};

/* Almost all lines differ from each other, so a line that the rest of the other text lacks is a change. */
static GArray *lines_align(char **before, char **after)
{
    GArray *lines = g_array_new(FALSE, FALSE, sizeof(struct diff_line));
    g_autoptr(GHashTable) last_before = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) last_after = g_hash_table_new(g_str_hash, g_str_equal);
    for (char **line = before; line[1] != NULL; line++)
        g_hash_table_insert(last_before, *line, line);
    for (char **line = after; line[1] != NULL; line++)
        g_hash_table_insert(last_after, *line, line);
    for (char **old = before, **new = after; old[1] != NULL || new[1] != NULL;) {
        struct diff_line line = {' ', *old, (guint)(old - before), (guint)(new - after)};
        char **old_later = g_hash_table_lookup(last_after, *old), **new_later = g_hash_table_lookup(last_before, *new);
        bool old_stays = old_later != NULL && old_later >= new, new_was = new_later != NULL && new_later >= old;
        if (old[1] == NULL || new[1] == NULL || !g_str_equal(*old, *new))
            line.sign = new[1] == NULL || (old[1] != NULL && (!old_stays || new_was)) ? '-' : '+';
        line.text = line.sign == '+' ? *new : *old;
        old += line.sign != '+';
        new += line.sign != '-';
        g_array_append_val(lines, line);
    }
    return lines;
}

static bool line_is_shown(const GArray *lines, guint index)
{
    for (guint i = index - MIN(index, CONTEXT_LINES); i <= index + CONTEXT_LINES && i < lines->len; i++)
        if (g_array_index(lines, struct diff_line, i).sign != ' ')
            return true;
    return false;
}

static void hunk_write(GString *diff, const struct diff_line *first, const struct diff_line *last)
{
    guint before = last->before + (last->sign != '+') - first->before;
    guint after = last->after + (last->sign != '-') - first->after;
    g_string_append_printf(diff, "@@ -%u,%u +%u,%u @@\n", first->before + (before > 0), before,
                           first->after + (after > 0), after);
    for (const struct diff_line *line = first; line <= last; line++)
        g_string_append_printf(diff, "%c%s\n", line->sign, line->text);
}

char *export_diff(const char *before, const char *before_name, const char *after, const char *after_name)
{
    g_auto(GStrv) old = g_strsplit(before, "\n", -1), new = g_strsplit(after, "\n", -1);
    g_autoptr(GArray) lines = lines_align(old, new);
    GString *diff = g_string_new(NULL);
    for (guint first = 0; first < lines->len; first++) {
        if (!line_is_shown(lines, first))
            continue;
        guint last = first;
        while (last + 1 < lines->len && line_is_shown(lines, last + 1))
            last++;
        if (diff->len == 0)
            g_string_printf(diff, "--- %s\n+++ %s\n", before_name, after_name);
        hunk_write(diff, &g_array_index(lines, struct diff_line, first), &g_array_index(lines, struct diff_line, last));
        first = last;
    }
    return g_string_free(diff, FALSE);
}
