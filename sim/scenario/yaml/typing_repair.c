/* Reads the YAML of a hand-typed scenario: it accepts comments that are not UTF-8, explains a title line that breaks
 * the syntax, and replaces the full-width punctuation of East Asian keyboards.
 *
 * No encoding is guessed. Only the parser knows which '#' begins a comment, so in a line that is not UTF-8, the
 * non-ASCII bytes after any '#' become a placeholder (mask). A mask that arrives in the parsed tree is an error. */
#include "sim/scenario/yaml/typing_repair.h"

#include <string.h>

#include "sim/scenario/yaml/paste_repair.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define MASK "\ufffd"

/* ---- comments in other encodings ---- */

static GString *comments_masked(const char *text, gsize length)
{
    GString *masked = g_string_sized_new(length);
    for (const char *end = text + length; text < end;) {
        const char *feed = memchr(text, '\n', (size_t)(end - text)), *next = feed ? feed + 1 : end;
        const char *hash = g_utf8_validate(text, next - text, NULL) ? NULL : memchr(text, '#', (size_t)(next - text));
        g_string_append_len(masked, text, (hash ? hash : next) - text);
        for (text = hash ? hash : next; text < next; text++)
            if ((guchar)*text < 0x80)
                g_string_append_c(masked, *text);
            else
                g_string_append(masked, MASK);
    }
    return masked;
}

static void masks_refuse(const struct tree_node *node, struct problems *problems)
{
    if (node->text && strstr(node->text, MASK))
        problem_add(problems, node->at, NOT_UTF8_PROBLEM);
    for (guint i = 0; node->items && i < node->items->len; i++)
        masks_refuse(node->items->pdata[i], problems);
}

/* ---- a title ---- */

/* YAML continues a first line without a key in the second one, and so finds its error only there. */
static void title_blame(const char *text, struct problems *problems)
{
    struct place at = {.line = 1, .column = 1};
    for (text += strspn(text, " \r"); *text == '#' || *text == '\n'; text += strspn(text, " \r"), at.line++) {
        text += strcspn(text, "\n");
        text += *text == '\n';
    }
    g_autofree char *line = g_strndup(text, strcspn(text, "\r\n"));
    if (!g_utf8_validate(line, -1, NULL) || !g_unichar_isalnum(g_utf8_get_char(line)) || strstr(text, "```") ||
        g_regex_match_simple(":(\\s|$)", line, 0, 0))
        return;
    g_autofree char *shown = problem_shown(line);
    problems_forget(problems);
    problem_add(problems, at, "'%s' is not 'key: value': %s", shown,
                strchr(line, ':') || strstr(line, "\uff1a") ? "type a plain colon and a space after the key"
                                                            : "if it is a title, put '#' before it");
}

struct tree_node *typed_read(const char *text, gsize length, struct problems *problems)
{
    g_autoptr(GString) masked = g_utf8_validate_len(text, length, NULL) ? NULL : comments_masked(text, length);
    bool first = !problems_any(problems);
    struct tree_node *root =
        tree_read(masked ? masked->str : text, masked ? masked->len : length, (struct place){0, 1, 1}, problems);
    if (root && masked)
        masks_refuse(root, problems);
    if (!root && first && strlen(text) == length)
        title_blame(text, problems);
    return root;
}

/* ---- full-width signs ---- */

static gunichar narrow_form(gunichar c)
{
    static const gunichar same_key[][2] = {{0x3001, ','}, {0x3002, '.'}, {0x3010, '['}, {0x3011, ']'}};
    for (size_t i = 0; i < G_N_ELEMENTS(same_key); i++)
        if (c == same_key[i][0])
            return same_key[i][1];
    return c >= 0xff01 && c <= 0xff5e ? c - 0xff01 + '!' : c;
}

static bool prose_begins(const char *line)
{
    line += strspn(line, " ");
    return g_ascii_strcasecmp(line, "name:") == 0 || g_ascii_strcasecmp(line, "description:") == 0;
}

/* Comments, titles and texts in double quotes keep their punctuation. NULL: nothing changes. */
static char *narrowed(const char *text, struct place *ret_first)
{
    if (g_str_is_ascii(text))
        return NULL;
    GString *out = g_string_new(NULL);
    struct place at = {.line = 1, .column = 1};
    gsize line = 0;
    bool quoted = false, prose = false, changed = false;
    for (; *text; text = g_utf8_next_char(text)) {
        gunichar typed = g_utf8_get_char(text), c = quoted || prose ? typed : narrow_form(typed);
        if (c != typed && !changed)
            *ret_first = at;
        changed = changed || c != typed;
        g_string_append_unichar(out, c);
        quoted = c != '\n' && quoted != (c == '"');
        prose = c != '\n' && (prose || (c == '#' && !quoted) || (c == ':' && prose_begins(out->str + line)));
        if (c == ':' && c != typed) /* its width includes the space */
            g_string_append_c(out, ' ');
        line = c == '\n' ? out->len : line;
        at.line += c == '\n';
        at.column = c == '\n' ? 1 : at.column + 1;
    }
    return g_string_free(out, !changed);
}

char *typed_repaired(const char *text, gsize length, struct place *ret_first, const char **ret_what)
{
    if (!g_utf8_validate_len(text, length, NULL))
        return NULL;
    g_autofree char *plain = pasted_repaired(text, length, ret_first);
    char *narrow = narrowed(plain ? plain : text, ret_first);
    *ret_what = narrow ? "full-width colons, commas or other signs" : PASTED_CHARACTERS;
    return narrow ? narrow : g_steal_pointer(&plain);
}
