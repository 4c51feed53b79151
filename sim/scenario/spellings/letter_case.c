/* Converts the keys and keywords of a scenario to lower case, so that `Ack: Auto` means `ack: auto`. The table of keys
 * tells where a text is a keyword, and where it is a user's name, which keeps its case. An unknown key stays as it was
 * typed, with all below it. Values that mix both, such as `leader of Orders`, are left to their readers. */
#include "sim/scenario/spellings/letter_case.h"

#include <string.h>

#include "sim/scenario/csv/rate_file.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/path.h"

enum { SYMBOL_LETTERS_MAX = 3 };

/* What a node of the tree, or the rest of a path, contains. */
struct content {
    enum { HAS_ANYTHING, HAS_KEYS, HAS_MEASURES, HAS_LEDGER } kind;
    enum key_place place; /* of HAS_KEYS */
    bool named;           /* a name comes first */
    bool listed;          /* a name comes first only in a path */
    bool words;           /* a text in its place has no names */
    bool or_file;         /* unless it is the path of a file */
};

static const struct content scenario_content = {.kind = HAS_KEYS, .place = IN_SCENARIO};

static void case_fold(char *text, size_t length)
{
    for (size_t i = 0; i < length; i++)
        text[i] = g_ascii_tolower(text[i]);
}

/* The symbol of a unit stays, because 1Mb is not 1MB, and 1MBps not 1Mbps. So does the file in empirical(FILE). */
static void words_fold(char *text)
{
    bool after_number = false;
    while (*text) {
        size_t length = strspn(text, G_CSET_A_2_Z G_CSET_a_2_z);
        bool is_symbol = length <= SYMBOL_LETTERS_MAX || g_ascii_strncasecmp(text + 1, "bps", 3) == 0;
        if (!after_number || !is_symbol)
            case_fold(text, length);
        if (g_str_has_prefix(text, "empirical"))
            return;
        after_number = *text == ' ' ? after_number : g_ascii_isdigit(*text);
        text += MAX(length, 1);
    }
}

static bool key_takes_words(const struct key *key)
{
    static const char *const own[] = {"profile", "client",  "confirm-after", "recovery",   "rate",
                                      "every",   "at",      "after",         "from",       "until",
                                      "for",     "restart", "event",         "properties", NULL};
    if (key->shape == KEY_OWN)
        return key->words || g_strv_contains(own, key->name);
    return key->shape != KEY_TEXT && key->shape != KEY_BOOL; /* value_bool() ignores the case */
}

static struct content content_of(const struct key *key)
{
    if (key->inner == IN_EXPECT)
        return (struct content){.kind = HAS_MEASURES, .words = true};
    if (key->place == IN_SCENARIO && g_str_equal(key->name, "vary"))
        return scenario_content;
    if (key->place == IN_BROKER && g_str_equal(key->name, "name"))
        return (struct content){.words = true, .or_file = true};
    if (key->place == IN_PROGRAM && g_str_equal(key->name, "ledger"))
        return (struct content){.kind = HAS_LEDGER};
    return (struct content){.kind = key->inner != IN_SCENARIO || key->shape == KEY_NAMED ? HAS_KEYS : HAS_ANYTHING,
                            .place = key->inner,
                            .named = key->shape == KEY_NAMED,
                            .listed = key->shape == KEY_LIST,
                            .words = key_takes_words(key)};
}

/* Folds one key, or one part of a path. Returns the content below it. */
static struct content part_fold(struct content here, char *part, size_t length)
{
    if (here.named || here.listed || here.kind == HAS_ANYTHING)
        return (struct content){.kind = here.kind, .place = here.place, .words = here.kind == HAS_MEASURES};
    if (here.place == IN_DETECTOR && g_ascii_isdigit(*part)) /* a position in their list */
        return here;
    g_autofree char *lower = g_ascii_strdown(part, (gssize)length);
    const struct key *key = here.kind == HAS_KEYS ? key_find_loosely(here.place, lower) : NULL;
    if (key || here.kind != HAS_KEYS)
        case_fold(part, length);
    if (here.kind != HAS_MEASURES)
        return key ? content_of(key) : (struct content){.kind = HAS_ANYTHING};
    here.named = g_str_has_suffix(lower, "queues") || g_str_has_suffix(lower, "consumers") ||
                 g_str_has_suffix(lower, "producers"); /* "all queues.Q.X" */
    return here;
}

static struct content path_fold(struct content here, char *path)
{
    uint32_t offset;
    g_autofree char *problem = NULL;
    g_autoptr(GArray) parts = here.named || !strchr(path, '.') ? NULL : path_split(path, &offset, &problem);
    if (problem)
        return (struct content){.kind = HAS_ANYTHING};
    if (!parts)
        return part_fold(here, path, strlen(path));
    for (guint i = 0; i < parts->len; i++) {
        const struct path_part *part = path_at(parts, i);
        here = part_fold(here, g_utf8_offset_to_pointer(path, part->offset) + part->quoted, strlen(part->text));
    }
    return here;
}

static struct content path_list_fold(struct content here, char *list)
{
    if (here.named || !strchr(list, '+'))
        return path_fold(here, list);
    g_autoptr(GArray) paths = path_list_split(list);
    struct content below = here;
    for (guint i = 0; i < paths->len; i++) {
        const struct path_part *path = path_at(paths, i);
        below = path_fold(here, path->text);
        memcpy(g_utf8_offset_to_pointer(list, path->offset), path->text, strlen(path->text));
    }
    return below;
}

static void node_fold(struct content here, struct tree_node *node, struct problems *problems);

static void map_fold(struct content here, struct tree_node *map, struct problems *problems)
{
    for (guint i = 0; i < map->items->len && !problems_full(problems);) {
        const struct tree_node *key = map->items->pdata[i];
        g_autofree char *folded = g_strdup(key->text);
        node_fold(path_list_fold(here, folded), map->items->pdata[i + 1], problems);
        const struct tree_node *other = g_str_equal(folded, key->text) ? key : tree_key(map, folded);
        if (other && other != key) {
            g_autofree char *shown = problem_shown(key->text);
            problem_add(problems, key->at, "duplicate key '%s': the other one is in line %u", shown, other->at.line);
            tree_remove(map, key->text);
            continue;
        }
        if (!other)
            tree_rename(map, key->text, folded);
        i += 2;
    }
}

static void node_fold(struct content here, struct tree_node *node, struct problems *problems)
{
    here.listed = false;
    if (node->kind == TREE_TEXT && here.words && !(here.or_file && strpbrk(node->text, "./")) &&
        !rate_names_file(node->text))
        words_fold(node->text);
    if (node->kind == TREE_MAP && here.kind != HAS_ANYTHING)
        map_fold(here, node, problems);
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++)
        node_fold(here, node->items->pdata[i], problems);
}

void case_fold_scenario(struct tree_node *root, struct problems *problems)
{
    node_fold(scenario_content, root, problems);
}

void case_fold_setting(char *path, struct tree_node *value, struct problems *problems)
{
    struct content below = path_list_fold(scenario_content, path);
    if (value)
        node_fold(below, value, problems);
}
