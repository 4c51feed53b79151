/* Parses the `key = value` lines of rabbitmq.conf into a mapping, for `crashq import`. config.c interprets them. */
#include "commands/deployment/import/internal.h"

#include <string.h>

#include "sim/scenario/yaml/paste_repair.h"

#define BLANKS " \t"
#define KEY_CHARACTERS G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-.\\"

/* A value ends at a comment, unless it is in quotes. */
static char *value_new(const char *text)
{
    const char *closing = *text == '\'' || *text == '"' ? strchr(text + 1, *text) : NULL;
    if (closing != NULL && strchr("#", closing[1 + strspn(closing + 1, BLANKS)]) != NULL)
        return g_strndup(text + 1, (gsize)(closing - text - 1));
    return g_strchomp(g_strndup(text, strcspn(text, "#")));
}

static void line_read(struct tree_node *map, const char *line, uint32_t number, struct problems *problems)
{
    const char *start = line + strspn(line, BLANKS), *end = start + strspn(start, KEY_CHARACTERS);
    const char *sign = end + strspn(end, BLANKS);
    struct place at = {.line = number, .column = (uint32_t)(start - line) + 1};
    g_autofree char *key = g_ascii_strdown(start, end - start);
    if (*start == '\0' || *start == '#')
        return;
    if (g_str_equal(key, "include") && *sign != '=') {
        tree_put(map, "include", tree_text("", at));
    } else if (strchr("[{%", *start) != NULL) {
        problem_add(problems, at,
                    "expected 'key = value' as in rabbitmq.conf: sections, JSON and Erlang terms are not read");
    } else if (end == start || *sign != '=') {
        problem_add(problems, at, "expected 'key = value', or a comment after '#'");
    } else {
        const char *text = sign + 1 + strspn(sign + 1, BLANKS);
        g_autofree char *value = value_new(text), *shown = problem_shown(key);
        if (tree_get(map, key) != NULL)
            problem_note(problems, at, true, "'%s' is set again: the last value counts", shown);
        at.column = (uint32_t)(text - line) + 1;
        tree_put(map, key, tree_text(value, at));
    }
}

void conf_tree_read(struct tree_node *map, const char *text, struct place origin, bool spans, struct problems *problems)
{
    g_autofree char *repaired = pasted_repaired(text, strlen(text), &(struct place){0});
    const char *rest = repaired != NULL ? repaired : text;
    for (uint32_t number = origin.line; *rest != '\0' && !problems_any(problems); number += spans) {
        g_autofree char *line = g_strndup(rest, strcspn(rest, "\r\n"));
        line_read(map, line, number, problems);
        rest += strlen(line);
        rest += *rest == '\r';
        rest += *rest == '\n';
    }
}
