#include "sim/scenario/yaml/path.h"

#include <string.h>

#define PLAIN G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-"

static void part_clear(void *data)
{
    g_free(((struct path_part *)data)->text);
}

/* Reads a plain or quoted part and moves *at past it. Returns NULL, or the problem. */
static char *part_take(const char **at, struct path_part *ret)
{
    const char *start = *at;
    ret->quoted = *start == '"';
    if (ret->quoted) {
        const char *close = strchr(++start, '"');
        if (!close)
            return g_strdup("a closing double quote is missing");
        ret->text = g_strndup(start, (size_t)(close - start));
        *at = close + 1;
        return NULL;
    }
    size_t length = strspn(start, PLAIN);
    while (length > 0 && start[length] == ' ' && strspn(start + length + 1, PLAIN) > 0) /* queues.my orders.fsync */
        length += 1 + strspn(start + length + 1, PLAIN);
    if (length == 0)
        return g_strdup(*start ? "expected a name; put names with characters other than letters, digits, '_' and '-' "
                                 "in double quotes"
                               : "expected a name");
    ret->text = g_strndup(start, length);
    *at = start + length;
    return NULL;
}

GArray *path_split(const char *path, uint32_t *ret_offset, char **ret_problem)
{
    g_autoptr(GArray) parts = g_array_new(FALSE, FALSE, sizeof(struct path_part));
    g_array_set_clear_func(parts, part_clear);
    const char *at = path;
    for (;;) {
        struct path_part part = {.offset = (uint32_t)g_utf8_pointer_to_offset(path, at)};
        *ret_offset = part.offset;
        *ret_problem = part_take(&at, &part);
        if (*ret_problem)
            return NULL;
        g_array_append_val(parts, part);
        *ret_offset = (uint32_t)g_utf8_pointer_to_offset(path, at);
        if (*at == '\0')
            return g_steal_pointer(&parts);
        if (*at++ != '.') {
            *ret_problem = g_strdup("expected a dot; put names with characters other than letters, digits, '_' and '-' "
                                    "in double quotes");
            return NULL;
        }
    }
}

/* The next '+' outside quotes, or the end of the text. */
static const char *plus_find(const char *text)
{
    for (bool quoted = false; *text != '\0' && (quoted || *text != '+'); text++)
        quoted ^= *text == '"';
    return text;
}

GArray *path_list_split(const char *list)
{
    GArray *paths = g_array_new(FALSE, FALSE, sizeof(struct path_part));
    g_array_set_clear_func(paths, part_clear);
    uint32_t offset = 0;
    for (const char *start = list;;) {
        const char *end = plus_find(start);
        struct path_part path = {.text = g_strndup(start, (size_t)(end - start)), .offset = offset};
        g_array_append_val(paths, path);
        if (*end == '\0')
            return paths;
        g_strchomp(path.text);
        const char *next = end + 1 + strspn(end + 1, " \t");
        offset += (uint32_t)g_utf8_strlen(start, next - start);
        start = next;
    }
}

char *path_list_join(const GArray *paths)
{
    GString *list = g_string_new(NULL);
    for (guint i = 0; i < paths->len; i++)
        g_string_append_printf(list, "%s%s", i > 0 ? "+" : "", path_at(paths, i)->text);
    return g_string_free(list, FALSE);
}

bool path_name_is_plain(const char *name)
{
    return name[0] != '\0' && name[strspn(name, PLAIN)] == '\0';
}

bool path_names_equal(const char *a, const char *b)
{
    for (; *a && *b; a++, b++)
        if (*a != *b && !(strchr("-_", *a) && strchr("-_", *b)))
            return false;
    return *a == *b;
}
