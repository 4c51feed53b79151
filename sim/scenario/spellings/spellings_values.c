/* Resolves guessed values, such as `replication: raft` or `dedupe: true`: a part of the second step of spellings.h. */
#include <string.h>

#include "sim/scenario/spellings/spellings.h"

#define NAME "[A-Za-z][A-Za-z0-9_-]*"
#define NUMBER "[0-9]+(\\.[0-9]+)?"
#define PER_SECOND "([a-z <=>]*" NUMBER ")/s"

/* The rows of `passive-sync`, `passive-async` and `fallback` define these designs, also for --replication. */
const struct value_spelling value_spellings[] = {
    {IN_CLUSTER, "partition-handling", "pause_minority", .standard = "pause-minority"},
    {IN_QUEUE, "replication", "raft", .standard = "quorum"},
    {IN_QUEUE, "replication", "classic", .standard = "none"},
    {IN_QUEUE, "replication", "passive-sync|mirrored", "passive", .implies = {"confirm-after", "all"}},
    {IN_QUEUE, "replication", "passive-async", "passive", .implies = {"confirm-after", "primary"}},
    {IN_QUEUE, "replication", "fallback", "active", .implies = {"write-to", "first"}},
    {IN_QUEUE, "confirm-after", "leader", .standard = "primary"},
    {IN_QUEUE, "dispatch", "round_robin", .standard = "round-robin"},
    {IN_QUEUE, "dispatch", "least_loaded", .standard = "least-loaded"},
    {IN_QUEUE, "overflow", "reject-publish", .standard = "reject"},
    {IN_QUEUE, "overflow", "reject-publish-dlx", .standard = "reject-dead-letter"},
    {IN_QUEUE, "dead-letter", NAME, "\\0", .inner = "queue"},
    {IN_QUEUE, "retention", NUMBER "(ms|s|m|min|h|d)", "\\0", .inner = "time"},
    {IN_PRODUCER, "acks", "-1", .standard = "all"},
    {IN_PRODUCER, "rate", "poisson\\((" NUMBER "/[a-z]+)\\)", .standard = "\\1"},
    {IN_CONSUMER, "dedupe", "true", .standard = NULL},
    {IN_CONSUMER, "dedupe", "false", "0", .inner = "window"},
    {IN_CONSUMER, "reject", NUMBER " ?%", "\\0", .inner = "probability"},
    {IN_EXPECT, "throughput.confirmed", PER_SECOND, .standard = "\\1"},
    {IN_EXPECT, "throughput.consumed", PER_SECOND, .standard = "\\1"},
    {IN_EXPECT, "throughput.offered", PER_SECOND, .standard = "\\1"},
    {.key = NULL},
};

static struct tree_node *value_new(const char *text, const char *inner, struct place at)
{
    if (text && !inner)
        return tree_text(text, at);
    struct tree_node *map = tree_collection(TREE_MAP, at);
    if (text)
        tree_put(map, inner, tree_text(text, at));
    return map;
}

/* Compiling a pattern costs more than loading a small file, so the usual values must not need one. */
static bool may_be_guess(const struct value_spelling *row, const struct tree_node *value)
{
    if (!value || value->kind != TREE_TEXT || tree_null(value))
        return false;
    if (!strpbrk(row->guess, "[("))
        return strstr(row->guess, value->text) != NULL;
    return row->inner || strchr(value->text, row->place == IN_EXPECT ? '/' : '(');
}

/* Returns whether the mapping has this guess. A key that the user wrote takes precedence over an implied one. */
static bool row_resolve(const struct value_spelling *row, struct tree_node *map, bool changes)
{
    const struct tree_node *value = tree_get(map, row->key);
    if (!may_be_guess(row, value))
        return false;
    g_autofree char *pattern = g_strconcat("^(?:", row->guess, ")$", NULL);
    g_autoptr(GRegex) guess = g_regex_new(pattern, G_REGEX_RAW, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    if (!g_regex_match(guess, value->text, 0, &match))
        return false;
    if (!changes)
        return true;
    struct place at = value->at;
    g_autofree char *standard = row->standard ? g_match_info_expand_references(match, row->standard, NULL) : NULL;
    tree_put(map, row->key, value_new(standard, row->inner, at));
    if (row->implies.key && !tree_get(map, row->implies.key))
        tree_put(map, row->implies.key, tree_text(row->implies.value, at));
    return true;
}

void spelled_map_resolve(enum key_place place, struct tree_node *map)
{
    for (const struct value_spelling *row = value_spellings; row->key; row++)
        if (row->place == place)
            row_resolve(row, map, true);
}

static bool rows_resolve(const struct tree_node *root, bool changes)
{
    bool found = false;
    for (const struct value_spelling *row = value_spellings; row->key; row++) {
        g_autoptr(GPtrArray) maps = spelled_maps(root, row->place);
        for (guint i = 0; i < maps->len; i++)
            found |= row_resolve(row, maps->pdata[i], changes);
    }
    return found;
}

struct tree_node *spelled_values_resolve(const struct tree_node *root)
{
    if (!rows_resolve(root, false))
        return NULL;
    struct tree_node *resolved = tree_copy(root);
    rows_resolve(resolved, true);
    return resolved;
}
