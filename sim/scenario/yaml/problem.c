/* Collects problems and notes. A large file can have thousands of problems, so only the first PROBLEMS_MAX are
 * kept, followed by a line that reports the omission. Problems at the same place stay in the order in which they
 * were found. */
#include "sim/scenario/yaml/problem.h"

#include <string.h>

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/line_edits.h"
#include "sim/scenario/yaml/text_file.h"

enum { PROBLEMS_MAX = 200, SHOWN_MAX = 40 };

struct found {
    struct place at;
    uint32_t order;
    char *message;
    size_t prefix; /* length of the names of variant and combination at its beginning */
    GPtrArray *also; /* the quoted names of further variants with this problem */
    GArray *edits;   /* struct line_edit */
    char *help;
    bool latest;     /* problem_edit() adds to it */
};

struct note {
    struct place at;
    uint32_t order;
    bool used; /* the setting has an effect in the scenario or in a variant */
    char *message;
};

static void note_free(gpointer data)
{
    struct note *note = data;
    g_free(note->message);
    g_free(note);
}

static void edit_clear(gpointer data)
{
    struct line_edit *edit = data;
    g_free(edit->old);
    g_free(edit->now);
}

static void found_clear(gpointer data)
{
    struct found *found = data;
    g_free(found->message);
    g_free(found->help);
    g_ptr_array_unref(found->also);
    g_array_unref(found->edits);
}

void problems_init(struct problems *problems, const char *file)
{
    *problems = (struct problems){.file = file};
    problems->items = g_array_new(FALSE, FALSE, sizeof(struct found));
    g_array_set_clear_func(problems->items, found_clear);
    problems->notes = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, note_free);
}

void problems_clear(struct problems *problems)
{
    g_array_unref(problems->items);
    problems->items = NULL;
    g_clear_pointer(&problems->notes, g_hash_table_unref);
}

void problems_forget(struct problems *problems)
{
    const char *file = problems->file;
    problems_clear(problems);
    problems_init(problems, file);
}

bool problems_full(const struct problems *problems)
{
    return problems->items->len > PROBLEMS_MAX;
}

static bool places_equal(struct place a, struct place b)
{
    return a.source == b.source && a.line == b.line && a.column == b.column;
}

/* Whether the scenario itself has this problem. For a combination of `vary`: also whether another one has it. */
static bool problem_known(const struct problems *problems, struct place at, const char *message)
{
    for (guint i = 0; i < problems->items->len; i++) {
        const struct found *found = &g_array_index(problems->items, struct found, i);
        if (places_equal(found->at, at) && g_str_equal(found->message + (problems->point ? found->prefix : 0), message))
            return true;
    }
    return false;
}

static bool place_varies(const struct problems *problems, struct place at)
{
    for (guint i = 0; i < problems->varied->len; i++)
        if (places_equal(g_array_index(problems->varied, struct place, i), at))
            return true;
    return false;
}

void problems_drop_consequences(struct problems *problems, guint from)
{
    bool invalid = false;
    for (guint i = 0; i < problems->items->len; i++)
        invalid = invalid || place_varies(problems, g_array_index(problems->items, struct found, i).at);
    for (guint i = problems->items->len; invalid && i-- > from;) {
        struct found *found = &g_array_index(problems->items, struct found, i);
        if (place_varies(problems, found->at))
            continue;
        g_array_remove_index(problems->items, i);
    }
}

/* "variant 'async': with cluster.nodes = 3, network.latency = 1ms: " */
static char *prefix_text(const struct problems *problems, struct place at)
{
    GString *text = g_string_new(NULL);
    if (problems->variant) {
        g_autofree char *shown = problem_shown(problems->variant);
        g_string_append_printf(text, "variant '%s': ", shown);
    }
    bool named = problems->point && !place_varies(problems, at);
    for (uint32_t i = 0; named && i < problems->point->varied_count; i++) {
        const struct scenario_varied *varied = &problems->point->varied[i];
        g_autofree char *value = problem_shown(varied->value);
        g_string_append_printf(text, "%s%s = %s%s", i == 0 ? "with " : ", ", varied->path, value,
                               i + 1 == problems->point->varied_count ? ": " : "");
    }
    return g_string_free(text, FALSE);
}

/* If the scenario or an earlier variant has the same problem, adds the name of this variant to it. */
static bool problem_joins(struct problems *problems, const char *prefix, const char *message)
{
    for (guint i = 0; problems->variant && !problems->point && i < problems->items->len; i++) {
        struct found *found = &g_array_index(problems->items, struct found, i);
        if (g_str_has_prefix(found->message, prefix) || !g_str_equal(found->message + found->prefix, message))
            continue;
        g_autofree char *shown = problem_shown(problems->variant), *name = g_strdup_printf("'%s'", shown);
        if (!g_ptr_array_find_with_equal_func(found->also, name, g_str_equal, NULL))
            g_ptr_array_add(found->also, g_steal_pointer(&name));
        found->latest = true;
        return true;
    }
    return false;
}

/* NULL: the latest problem was dropped. */
static struct found *found_latest(const struct problems *problems)
{
    for (guint i = 0; i < problems->items->len; i++)
        if (g_array_index(problems->items, struct found, i).latest)
            return &g_array_index(problems->items, struct found, i);
    return NULL;
}

void problem_help(struct problems *problems, char *lines)
{
    struct found *found = found_latest(problems);
    if (found && !found->help)
        found->help = lines;
    else
        g_free(lines);
}

/* Only the file has lines to show. */
void problem_edit(struct problems *problems, struct place at, const char *old, const char *now)
{
    if (at.source != 0 || at.line == 0 || !found_latest(problems))
        return;
    struct line_edit edit = {at, g_strdup(old), g_strdup(now)};
    g_array_append_val(found_latest(problems)->edits, edit);
}

void problem_take(struct problems *problems, struct place at, char *message)
{
    for (guint i = 0; i < problems->items->len; i++)
        g_array_index(problems->items, struct found, i).latest = false;
    bool repeats = problems->variant || problems->point;
    if (problems_full(problems) || (repeats && problem_known(problems, at, message))) {
        g_free(message);
        return;
    }
    g_autofree char *prefix = prefix_text(problems, at), *alone = message;
    if (problem_joins(problems, prefix, alone))
        return;
    message = g_strconcat(prefix, alone, NULL);
    if (problems->items->len == PROBLEMS_MAX) {
        g_free(message);
        message = g_strdup("too many problems; the others are not shown");
        at = (struct place){.source = UINT32_MAX};
    }
    struct found found = {
        .at = at, .order = problems->items->len, .message = message, .prefix = MIN(strlen(prefix), strlen(message))};
    found.also = g_ptr_array_new_with_free_func(g_free);
    found.edits = g_array_new(FALSE, FALSE, sizeof(struct line_edit));
    found.latest = true;
    g_array_set_clear_func(found.edits, edit_clear);
    g_array_append_val(problems->items, found);
}

void problem_add(struct problems *problems, struct place at, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    problem_take(problems, at, g_strdup_vprintf(format, arguments));
    va_end(arguments);
}

/* The scenario and its variants share one note per place and message. */
void problem_note(struct problems *problems, struct place at, bool idle, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_autofree char *name = g_strdup_printf("%u:%u:%u:%s", at.source, at.line, at.column, message);
    struct note *note = g_hash_table_lookup(problems->notes, name);
    if (!note) {
        note = g_new0(struct note, 1);
        *note = (struct note){.at = at, .order = g_hash_table_size(problems->notes), .message = g_strdup(message)};
        g_hash_table_insert(problems->notes, g_steal_pointer(&name), note);
    }
    note->used |= !idle;
}

bool problems_any(const struct problems *problems)
{
    return problems->items->len > 0;
}

static int found_compare(const void *left, const void *right)
{
    const struct found *a = left, *b = right;
    const uint32_t ranks[][2] = {
        {a->at.source, b->at.source}, {a->at.line, b->at.line}, {a->at.column, b->at.column}, {a->order, b->order}};
    for (size_t i = 0; i < G_N_ELEMENTS(ranks); i++)
        if (ranks[i][0] != ranks[i][1])
            return ranks[i][0] < ranks[i][1] ? -1 : 1;
    return 0;
}

static void scenario_problem_free(void *data)
{
    struct listed_problem *listed = data;
    g_free(listed->problem.file);
    g_free(listed->problem.message);
    g_array_unref(listed->edits);
    g_string_free(listed->excerpt, TRUE);
    g_free(listed);
}

static char *message_text(const struct found *found)
{
    g_autoptr(GString) text = g_string_new(found->message);
    guint count = found->also ? found->also->len : 0;
    for (guint i = 0; i < count; i++)
        g_string_append_printf(text, "%s%s%s", i > 0 ? ", " : count > 1 ? " (also in variants " : " (also in variant ",
                               (const char *)found->also->pdata[i], i + 1 == count ? ")" : "");
    return text_escaped(text->str, "");
}

static const char *source_name(const struct problems *problems, uint32_t source)
{
    if (source == 0 || source == UINT32_MAX)
        return problems->file;
    return problems->sets && g_str_has_prefix(problems->sets[source - 1], SCENARIO_VARY) ? "--vary" : "--set";
}

static GPtrArray *list_of(const struct problems *problems, GArray *found, bool are_notes)
{
    g_array_sort(found, found_compare);
    GPtrArray *list = g_ptr_array_new_with_free_func(scenario_problem_free);
    for (guint i = 0; i < found->len; i++) {
        const struct found *it = &g_array_index(found, struct found, i);
        struct listed_problem *listed = g_new0(struct listed_problem, 1);
        struct scenario_problem *problem = &listed->problem;
        listed->edits = it->edits ? g_array_ref(it->edits) : g_array_new(FALSE, FALSE, sizeof(struct line_edit));
        listed->excerpt = g_string_new(it->help);
        *problem = (struct scenario_problem){.file = text_escaped(source_name(problems, it->at.source), ""),
                                         .line = it->at.line,
                                         .column = it->at.column,
                                         .message = message_text(it),
                                         .is_note = are_notes};
        g_ptr_array_add(list, problem);
    }
    return list;
}

GPtrArray *problems_list(struct problems *problems)
{
    return list_of(problems, problems->items, false);
}

GPtrArray *problems_notes(const struct problems *problems)
{
    g_autoptr(GArray) idle = g_array_new(FALSE, FALSE, sizeof(struct found));
    GHashTableIter each;
    gpointer name, value;
    g_hash_table_iter_init(&each, problems->notes);
    while (g_hash_table_iter_next(&each, &name, &value)) {
        const struct note *note = value;
        struct found found = {.at = note->at, .order = note->order, .message = note->message};
        if (!note->used)
            g_array_append_val(idle, found);
    }
    return list_of(problems, idle, true);
}

char *problem_shown(const char *text)
{
    GString *shown = g_string_new(NULL);
    unsigned count = 0;
    g_autofree char *valid = g_utf8_make_valid(text, -1);
    for (const char *at = valid; *at; at = g_utf8_next_char(at), count++) {
        if (count == SHOWN_MAX) {
            g_string_append(shown, "...");
            break;
        }
        gunichar c = g_utf8_get_char(at);
        if (g_unichar_isprint(c) && (c == ' ' || !g_unichar_isspace(c)))
            g_string_append_unichar(shown, c);
        else
            g_string_append_printf(shown, "\\u%04X", c);
    }
    return g_string_free(shown, FALSE);
}
