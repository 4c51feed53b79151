/* See line_edits.h. */
#include "sim/scenario/yaml/line_edits.h"

#include <string.h>

#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum {
    ROUNDS_MAX = 3, /* one correction can lead to the next: `rps: 50`, `rate: 50`, `rate: 50/s` */
    TEXT_MAX_BYTES = 100000,
    LINE_MAX_BYTES = 300,
};

/* ---- editing a line ---- */

void problem_misspelt(struct problems *problems, struct place at, const char *complaint, const char *written,
                      const char *meant)
{
    g_autofree char *shown = problem_shown(written);
    problem_add(problems, at, "%s '%s', did you mean '%s'?", complaint, shown, meant);
    problem_edit(problems, at, written, meant);
}

void problem_rename(struct problems *problems, const struct tree_node *key, const char *complaint, const char *meant)
{
    problem_add(problems, key->at, "'%s' %s write '%s'", key->text, complaint, meant);
    problem_edit(problems, key->at, key->text, meant);
}

/* A mapping without braces begins at its first key, and has a line for each entry. */
void problem_insert(struct problems *problems, const struct tree_node *map, const char *entry)
{
    struct place first = tree_key(map, tree_name_at(map, 0))->at;
    bool has_braces = first.line != map->at.line || first.column != map->at.column;
    g_autofree char *now =
        has_braces ? g_strconcat(entry, ", ", NULL) : g_strdup_printf("%s\n%*s", entry, (int)first.column - 1, "");
    problem_edit(problems, first, "", now);
}

static const char *spaces_skip_back(const char *first, const char *at)
{
    while (at > first && at[-1] == ' ')
        at--;
    return at;
}

static const char *entry_end(const char *start)
{
    const char *at = start;
    for (int depth = 0; *at && !g_str_has_prefix(at, " #") && (depth > 0 || !strchr(",]}", *at)); at++) {
        const char *close = *at == '"' || *at == '\'' ? strchr(at + 1, *at) : NULL;
        depth += (strchr("([{", *at) != NULL) - (strchr(")]}", *at) != NULL);
        at = close ? close : at;
    }
    return spaces_skip_back(start, at);
}

/* Appends the line from `copied` to the end of the edit, and returns the rest of the line. */
static const char *edit_apply(GString *out, const char *line, const char *copied, const struct line_edit *edit)
{
    const char *from = g_utf8_offset_to_pointer(line, MIN(edit->at.column - 1, g_utf8_strlen(line, -1)));
    const char *to = entry_end(from);
    if (edit->old) {
        from = g_strstr_len(from, to - from, edit->old);
        to = from ? from + strlen(edit->old) : NULL;
    }
    if (!from || from < copied)
        return copied;
    const char *before = spaces_skip_back(copied, from);
    if (!*edit->now && before > copied && before[-1] == ',')
        from = before - 1;
    else if (!*edit->now && *to == ',')
        to += 1 + strspn(to + 1, " ");
    g_string_append_len(out, copied, from - copied);
    g_string_append(out, edit->now);
    return to;
}

static int edit_compare(const void *left, const void *right)
{
    const struct line_edit *a = left, *b = right;
    if (a->at.line != b->at.line)
        return (int)a->at.line - (int)b->at.line;
    if (a->at.column != b->at.column)
        return (int)a->at.column - (int)b->at.column;
    return (g_strcmp0(b->old, "") == 0) - (g_strcmp0(a->old, "") == 0); /* an insertion comes first */
}

/* The written line, from 1, that became line `number` of the corrected text. An insertion makes a line several. */
static guint line_written(char **lines, guint number)
{
    guint written = 0;
    for (guint last = 0; lines[written] && last < number; written++, last++)
        for (const char *at = lines[written]; *at; at++)
            last += *at == '\n';
    return written;
}

/* Returns whether a line has changed. Of two edits that overlap, the left one counts. */
static bool lines_edit(char **lines, const GPtrArray *problems)
{
    g_autoptr(GArray) edits = g_array_new(FALSE, FALSE, sizeof(struct line_edit));
    for (guint i = 0; i < problems->len; i++) {
        GArray *own = ((struct listed_problem *)problems->pdata[i])->edits;
        g_array_append_vals(edits, own->data, own->len);
    }
    g_array_sort(edits, edit_compare);
    bool changed = false;
    for (guint written = 0, number = 1, next = 0; lines[written]; written++) {
        g_auto(GStrv) parts = g_strsplit(lines[written], "\n", -1);
        GString *out = g_string_new(NULL);
        for (char **line = parts; *line; line++, number++) {
            const char *rest = *line;
            for (; next < edits->len && g_array_index(edits, struct line_edit, next).at.line == number; next++)
                rest = edit_apply(out, *line, rest, &g_array_index(edits, struct line_edit, next));
            g_string_append_printf(out, "%s%s", rest, line[1] ? "\n" : "");
        }
        number += !*parts; /* an empty line has no parts */
        changed |= !g_str_equal(out->str, lines[written]);
        g_free(lines[written]);
        lines[written] = g_string_free(out, FALSE);
    }
    return changed;
}

/* ---- excerpts ---- */

static bool line_has_problem(const GPtrArray *problems, guint line, const char *message)
{
    for (guint i = 0; i < problems->len; i++) {
        const struct scenario_problem *problem = problems->pdata[i];
        if (problem->line == line && g_str_equal(problem->message, message))
            return true;
    }
    return false;
}

static bool line_has_new_problem(char **lines, guint line, const GPtrArray *before, const GPtrArray *after)
{
    for (guint i = 0; after && i < after->len; i++) {
        const struct scenario_problem *problem = after->pdata[i];
        if (line_written(lines, problem->line) == line && !line_has_problem(before, line, problem->message))
            return true;
    }
    return false;
}

/* The last problem that edits this line. A line of a later round belongs to the nearest edit above it. */
static struct listed_problem *line_owner(const GPtrArray *problems, guint line)
{
    struct listed_problem *owner = problems->pdata[0];
    for (guint i = 0, nearest = 0; i < problems->len; i++) {
        struct listed_problem *problem = problems->pdata[i];
        for (guint at = 0; at < problem->edits->len; at++) {
            guint edited = g_array_index(problem->edits, struct line_edit, at).at.line;
            if (edited >= nearest && edited <= line) {
                nearest = edited;
                owner = problem;
            }
        }
    }
    return owner;
}

static void excerpt_append(GString *excerpt, guint number, const char *written, const char *corrected)
{
    g_autofree char *before = g_strchomp(text_escaped(written, "\r"));
    g_autofree char *after = g_strchomp(text_escaped(corrected, "\r\n"));
    g_auto(GStrv) parts = g_strsplit(*after ? after : "(remove this line)", "\n", -1);
    g_autofree char *tried = g_strjoinv("\n      | ", parts);
    g_string_append_printf(excerpt, "%5u | %s\n  try | %s\n", number, before, tried);
}

/* A problem that the corrections remove needs no other help. */
static void help_remove(GPtrArray *problems, guint line, const GPtrArray *remaining)
{
    for (guint i = 0; i < problems->len; i++) {
        struct listed_problem *listed = problems->pdata[i];
        if (listed->problem.line == line && !(remaining && line_has_problem(remaining, line, listed->problem.message)))
            g_string_truncate(listed->excerpt, 0);
    }
}

static guint yaml_problem_count(const char *text)
{
    struct problems problems;
    problems_init(&problems, "");
    tree_free(tree_read(text, strlen(text), (struct place){.line = 1, .column = 1}, &problems));
    guint count = problems.items->len;
    problems_clear(&problems);
    return count;
}

void excerpts_add(GPtrArray *problems, const char *text, text_problems *load, void *context)
{
    if (strlen(text) > TEXT_MAX_BYTES || !g_utf8_validate(text, -1, NULL))
        return;
    g_auto(GStrv) written = g_strsplit(text, "\n", -1);
    g_auto(GStrv) lines = g_strdupv(written);
    g_autoptr(GPtrArray) remaining = g_ptr_array_ref(problems);
    for (int round = 0; round < ROUNDS_MAX && remaining && lines_edit(lines, remaining); round++) {
        g_autofree char *corrected = g_strjoinv("\n", lines);
        if (yaml_problem_count(corrected) > yaml_problem_count(text))
            return; /* such as a key that is now there twice, which another line would report */
        g_ptr_array_unref(remaining);
        remaining = load(context, corrected);
    }
    g_autoptr(GArray) shown = g_array_new(FALSE, FALSE, sizeof(guint));
    for (guint i = 0; lines[i]; i++)
        if (!g_str_equal(lines[i], written[i]) && strlen(written[i]) <= LINE_MAX_BYTES &&
            !line_has_new_problem(lines, i + 1, problems, remaining)) {
            help_remove(problems, i + 1, remaining);
            g_array_append_val(shown, i);
        }
    for (guint at = 0; at < shown->len; at++) {
        guint i = g_array_index(shown, guint, at);
        excerpt_append(line_owner(problems, i + 1)->excerpt, i + 1, written[i], lines[i]);
    }
}
