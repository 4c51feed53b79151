/* See path_patterns.h. */
#include "sim/scenario/yaml/path_patterns.h"

#include <string.h>

#include "sim/scenario/yaml/path.h"

/* A name cannot contain quotes, but it can contain dots if it is quoted. */
static const char *part_end(const char *part)
{
    const char *closing = *part == '"' ? strchr(part + 1, '"') : NULL;
    const char *end = closing != NULL ? closing : part;
    while (*end != '\0' && *end != '.')
        end++;
    return end;
}

/* The name of the owner, with the rest of the path. NULL: the path has no owner. */
static const char *owner_name(const char *path)
{
    static const char *const sections[] = {"queues.",     "producers.", "consumers.", "dependencies.",
                                           "partitions.", "exchanges.", "faults."};
    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++)
        if (*path == *sections[i] && strncmp(path, sections[i], strlen(sections[i])) == 0)
            return path + strlen(sections[i]);
    return NULL;
}

size_t path_owner_length(const char *path)
{
    const char *name = owner_name(path);
    if (name == NULL)
        return 0;
    const char *end = part_end(name);
    return *end == '.' ? (size_t)(end + 1 - path) : 0;
}

char *path_without_name(const char *path)
{
    const char *name = owner_name(path);
    return name != NULL ? g_strdup_printf("%.*sNAME%s", (int)(name - path), path, part_end(name)) : g_strdup(path);
}

static bool ends_pattern(char c)
{
    return c == '\0' || c == ' ';
}

static bool ends_part(char c)
{
    return c == '.' || ends_pattern(c);
}

static bool letters_equal(char a, char b)
{
    return a == b || (a == '-' && b == '_') || (a == '_' && b == '-');
}

/* The end of the part if it is one of the alternatives at the start of `words`, and otherwise NULL. */
static const char *part_among(const char *part, const char *words)
{
    for (;;) {
        const char *at = part;
        for (; *at != '.' && !ends_pattern(*at) && letters_equal(*at, *words); at++)
            words++;
        if ((*at == '.' || *at == '\0') && (*words == '|' || ends_part(*words)))
            return at;
        words += strcspn(words, "|. ");
        if (*words++ != '|')
            return NULL;
    }
}

static bool pattern_matches(const char *path, const char *pattern)
{
    const char *part = path;
    for (unsigned position = 0;; position++) {
        if (pattern[0] == '*' && pattern[1] == '*')
            return true;
        const char *end = *pattern == '*' ? part_end(part) : part_among(part, pattern);
        if (end == NULL || (position == 1 && *pattern != '*' && owner_name(path) != NULL))
            return false;
        pattern += strcspn(pattern, ". ");
        if (ends_pattern(*pattern))
            return *end == '\0';
        pattern++;
        if (*end == '\0')
            return pattern[0] == '*' && pattern[1] == '*';
        part = end + 1;
    }
}

bool path_matches(const char *path, const char *patterns)
{
    while (!pattern_matches(path, patterns)) {
        const char *space = strchr(patterns, ' ');
        if (space == NULL)
            return false;
        patterns = space + 1;
    }
    return true;
}

bool path_is_list(const char *text)
{
    g_autoptr(GArray) paths = path_list_split(text);
    return paths->len > 1;
}

bool path_list_matches(const char *list, const char *patterns)
{
    g_autoptr(GArray) paths = path_list_split(list);
    for (guint i = 0; i < paths->len; i++)
        if (path_matches(path_at(paths, i)->text, patterns))
            return true;
    return false;
}
