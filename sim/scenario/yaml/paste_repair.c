/* Repairs YAML that was pasted from a web page or a chat. It blanks out a Markdown fence, and replaces typographic
 * quotes, spaces and dashes with ASCII. */
#include "sim/scenario/yaml/paste_repair.h"

#include <string.h>

#define BLANKS " \t\r\n"

void pasted_fence_blank(char *text)
{
    char *open = text + strspn(text, BLANKS);
    const char *sign = *open == '~' ? "~" : "`";
    if (strspn(open, sign) < 3)
        return;
    char *language = open + strspn(open, sign);
    char *body = language + strspn(language, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS " ");
    char *end = body + strlen(body);
    while (end > body && strchr(BLANKS, end[-1]))
        end--;
    char *close = end;
    while (close > body && close[-1] == *sign)
        close--;
    if (end - close < 3 || (*body != '\n' && *body != '\r'))
        return;
    memset(open, ' ', (size_t)(body - open));
    memset(close, ' ', (size_t)(end - close));
}

/* NULL: the character stays. */
static const char *plain_form(gunichar c)
{
    static const struct {
        gunichar first, last;
        const char *plain;
    } forms[] = {
        {0x00a0, 0x00a0, " "}, {0x00ad, 0x00ad, ""},  {0x2000, 0x200a, " "}, {0x200b, 0x200b, ""},
        {0x200e, 0x200f, ""},  {0x2010, 0x2014, "-"}, {0x2018, 0x201a, "'"}, {0x201c, 0x201e, "\""},
        {0x202f, 0x202f, " "}, {0x2060, 0x2060, ""},  {0x2212, 0x2212, "-"}, {0x3000, 0x3000, " "},
        {0xfeff, 0xfeff, ""},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(forms) && c >= forms[i].first; i++)
        if (c <= forms[i].last)
            return forms[i].plain;
    return NULL;
}

bool pasted_is_typographic(gunichar c)
{
    return plain_form(c) != NULL;
}

char *pasted_repaired(const char *text, gsize length, struct place *ret_first)
{
    if (g_str_is_ascii(text) || !g_utf8_validate_len(text, length, NULL))
        return NULL;
    GString *repaired = g_string_sized_new(length);
    struct place at = {.line = 1, .column = 1};
    bool quoted = false, escaped = false, changed = false;
    for (; *text; text = g_utf8_next_char(text)) {
        gunichar c = g_utf8_get_char(text);
        const char *plain = quoted ? NULL : plain_form(c);
        if (plain && !changed)
            *ret_first = at;
        changed = changed || plain;
        if (plain)
            g_string_append(repaired, plain);
        else
            g_string_append_unichar(repaired, c);
        quoted = c != '\n' && quoted != (c == '"' && !escaped);
        escaped = c == '\\' && !escaped;
        at.line += c == '\n';
        at.column = c == '\n' ? 1 : at.column + 1;
    }
    return g_string_free(repaired, !changed);
}
