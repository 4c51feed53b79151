/* Lists the settings that differ between the two versions of a gate (baseline.h). Renames and the changes that the user
 * accepts must not count, so they are applied to the baseline too. All other changes are still tested. */
#include <string.h>

#include "analysis/result/result.h"
#include "commands/lab/run/baseline.h"
#include "commands/lab/run/setting_differences.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/yaml/yaml_tree.h"

static const char *const no_settings[] = {"name", "description", "seed", "figures", "check", "generated", NULL};

static void change_clear(void *data)
{
    struct setting_change *change = data;
    g_free(change->key);
    g_free(change->from);
    g_free(change->to);
}

/* ---- new names ---- */

/* Counts the texts that refer to the name, and replaces it unless `replacement` is NULL. A key refers to it only in a
 * path, because a name can equal a key of the language.
 * NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static guint references_replace(struct tree_node *node, const GRegex *name, const char *replacement)
{
    guint count = 0;
    if (node->kind == TREE_TEXT && g_regex_match(name, node->text, 0, NULL)) {
        g_autofree char *text = replacement != NULL ? node->text : NULL;
        if (replacement != NULL)
            node->text = g_regex_replace_literal(name, text, -1, 0, replacement, 0, NULL);
        return 1;
    }
    for (guint i = 0; node->kind == TREE_LIST && i < node->items->len; i++)
        count += references_replace(node->items->pdata[i], name, replacement);
    for (guint i = 0; i < tree_count(node); i++) {
        const char *key = tree_name_at(node, i);
        if (!g_strv_contains(no_settings, key))
            count += references_replace(tree_value_at(node, i), name, replacement);
        if (replacement != NULL && strchr(key, '.') != NULL && g_regex_match(name, key, 0, NULL)) {
            g_autofree char *old = g_strdup(key),
                            *path = g_regex_replace_literal(name, key, -1, 0, replacement, 0, NULL);
            if (tree_get(node, path) == NULL)
                tree_rename(node, old, path);
        }
    }
    return count;
}

/* Applies renames to the baseline. An entry was renamed if a new name has the position of a name that is gone. If the
 * current version still uses the old name elsewhere, that name is ambiguous, and the baseline keeps it. */
static void renames_follow(struct gate *gate, const char *section)
{
    struct tree_node *old = tree_get(gate->trees[BASELINE], section),
                     *current = tree_get(gate->trees[CURRENT], section);
    for (guint i = 0; i < MIN(tree_count(old), tree_count(current)); i++) {
        g_autofree char *from = g_strdup(tree_name_at(old, i)), *escaped = g_regex_escape_string(from, -1);
        const char *to = tree_name_at(current, i);
        if (tree_get(current, from) != NULL || tree_get(old, to) != NULL)
            continue;
        g_autofree char *pattern = g_strconcat("(?<![\\w-])", escaped, "(?![\\w-])", NULL);
        g_autoptr(GRegex) name = g_regex_new(pattern, 0, 0, NULL);
        if (references_replace(gate->trees[CURRENT], name, NULL) > 0)
            continue;
        references_replace(gate->trees[BASELINE], name, to);
        tree_rename(old, from, to);
        struct setting_change change = {g_strconcat("name in ", section, NULL), g_strdup(from), g_strdup(to),
                                        .accepted = true};
        g_array_append_val(gate->changes, change);
    }
}

/* ---- other changes ---- */

static struct config version_config(const struct gate *gate, enum version_id version)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *filled = scenario_load_filled(gate->file, gate->trees[version], &problems);
    struct config config = {gate->trees[version], filled != NULL ? tree_copy(filled->tree) : NULL};
    g_clear_pointer(&filled, scenario_free);
    return config;
}

static bool path_is_within(const char *key, const char *path)
{
    return g_str_has_prefix(path, key) && (path[strlen(key)] == '\0' || path[strlen(key)] == '.');
}

/* A key also covers the keys below it, and those that one of its values implies, as `passive-async` does. */
static bool key_covers(const char *key, const char *path)
{
    const char *dot = strrchr(key, '.');
    bool covers = path_is_within(key, path);
    for (const struct value_spelling *row = value_spellings; dot != NULL && row->key != NULL; row++) {
        if (row->implies.key == NULL || !g_str_equal(row->key, dot + 1))
            continue;
        g_autofree char *sibling = g_strdup_printf("%.*s.%s", (int)(dot - key), key, row->implies.key);
        covers |= path_is_within(sibling, path);
    }
    return covers;
}

static void difference_apply(const struct difference *difference)
{
    const struct tree_node *value = tree_get(difference->better.written, difference->key);
    if (value != NULL)
        tree_put(difference->worse.written, difference->key, tree_copy(value));
    else
        tree_remove(difference->worse.written, difference->key);
}

/* NULL: the value names no file that can be read. */
static GBytes *named_file_read(const struct gate *gate, struct config side, const char *key)
{
    const struct tree_node *value = tree_get(side.written, key);
    g_autofree char *name = value != NULL && value->kind == TREE_TEXT ? recording_named(key, value->text) : NULL;
    g_autofree char *directory = g_path_get_dirname(gate->file);
    g_autofree char *path = name != NULL && !g_path_is_absolute(name) ? g_build_filename(directory, name, NULL) : NULL;
    g_autoptr(GMappedFile) file = name != NULL ? g_mapped_file_new(path != NULL ? path : name, FALSE, NULL) : NULL;
    return file != NULL ? g_mapped_file_get_bytes(file) : NULL;
}

/* Each version has its own copy of a file, so their contents decide. */
static bool names_equal_files(const struct gate *gate, const struct difference *difference)
{
    g_autoptr(GBytes) old = named_file_read(gate, difference->worse, difference->key);
    g_autoptr(GBytes) now = named_file_read(gate, difference->better, difference->key);
    return old != NULL && now != NULL && g_bytes_equal(old, now);
}

/* Whether the user has written `passive-sync` or `passive-async`, which give `confirm-after` their own place. */
static bool confirm_is_implied(struct config side)
{
    const struct tree_node *confirm = tree_get(side.written, "confirm-after"),
                           *design = tree_get(side.written, "replication");
    return confirm != NULL && design != NULL && confirm->at.line == design->at.line &&
           confirm->at.column == design->at.column;
}

/* Lists a switch between these two designs under the key that the user has edited. */
static void design_change_name(struct setting_change *change, const struct difference *difference)
{
    const struct tree_node *filled[] = {tree_get(difference->worse.filled, "replication"),
                                        tree_get(difference->better.filled, "replication")};
    if (!g_str_equal(difference->key, "confirm-after") || !confirm_is_implied(difference->better) ||
        filled[0] == NULL || filled[1] == NULL || !g_str_equal(filled[0]->text, filled[1]->text) ||
        g_strcmp0(change->from, "one") == 0)
        return;
    bool is_async = g_strcmp0(change->to, "primary") == 0;
    int queue_length = (int)(strlen(difference->path) - strlen(difference->key));
    change_clear(change);
    change->key = g_strdup_printf("%.*sreplication", queue_length, difference->path);
    change->from = g_strdup(is_async ? "passive-sync" : "passive-async");
    change->to = g_strdup(is_async ? "passive-async" : "passive-sync");
}

static void change_add(struct gate *gate, const struct difference *difference, char **accepted)
{
    if (names_equal_files(gate, difference)) {
        difference_apply(difference);
        return;
    }
    struct setting_change change = {g_strdup(difference->path), config_text(difference->worse, difference->key),
                                    .to = config_text(difference->better, difference->key)};
    design_change_name(&change, difference);
    for (char **key = accepted; *key != NULL; key++)
        change.accepted |= key_covers(*key, difference->path);
    g_array_append_val(gate->changes, change);
    if (change.accepted) {
        gate->alteration = "the accepted changes";
        difference_apply(difference);
    }
}

/* Whether --faults added this row to a stored baseline. The current file lacks such a row, but the user did not remove
 * it. */
static bool is_added_row(const struct gate *gate, const struct difference *difference)
{
    const struct tree_node *baseline = gate->trees[BASELINE];
    return difference->worse.written == tree_get(baseline, "fault-sets") &&
           tree_get(difference->better.written, difference->key) == NULL &&
           (tree_get(tree_get(tree_get(baseline, "generated"), "fault-sets"), difference->key) != NULL ||
            g_str_equal(difference->key, FAULT_SET_NONE));
}

static void unchanged_keys_say(const struct gate *gate, char **accepted)
{
    for (char **key = accepted; *key != NULL; key++) {
        bool changed = **key == '\0';
        for (guint i = 0; i < gate->changes->len; i++) {
            const struct setting_change *change = &g_array_index(gate->changes, struct setting_change, i);
            changed |= key_covers(*key, change->key) || (change->accepted && key_covers(change->key, *key));
        }
        if (!changed)
            cli_say(stderr, "crashq: note: --accept %s has no effect, because the output lists no such change\n", *key);
    }
}

void changes_find(struct gate *gate)
{
    static const char *const named_sections[] = {"queues", "exchanges", "producers", "consumers", "dependencies"};
    gate->changes = g_array_new(FALSE, FALSE, sizeof(struct setting_change));
    g_array_set_clear_func(gate->changes, change_clear);
    for (size_t i = 0; i < G_N_ELEMENTS(named_sections); i++)
        renames_follow(gate, named_sections[i]);
    g_auto(GStrv) accepted = g_strsplit(gate->accept != NULL ? gate->accept : "", ",", -1);
    for (char **key = accepted; *key != NULL; key++)
        g_strstrip(*key);
    for (enum version_id version = 0; version < VERSIONS; version++) /* so that each set is a change of its own */
        tree_open(gate->trees[version], "fault-sets");
    struct config baseline = version_config(gate, BASELINE), current = version_config(gate, CURRENT);
    g_autoptr(GArray) differences = differences_find(baseline, current, no_settings);
    for (guint i = 0; i < differences->len; i++)
        if (!is_added_row(gate, &g_array_index(differences, struct difference, i)))
            change_add(gate, &g_array_index(differences, struct difference, i), accepted);
    unchanged_keys_say(gate, accepted);
    g_clear_pointer(&baseline.filled, tree_free);
    g_clear_pointer(&current.filled, tree_free);
}

bool change_is_own(const struct gate *gate, const struct setting_change *change)
{
    bool is_own = !change->accepted;
    for (guint i = 0; i < gate->changes->len; i++) {
        const struct setting_change *other = &g_array_index(gate->changes, struct setting_change, i);
        is_own &= other == change || !key_covers(other->key, change->key);
    }
    return is_own;
}

struct tree_node *baseline_with_changes(const struct gate *gate, const GPtrArray *applied)
{
    struct gate copy = {.file = gate->file,
                        .trees = {tree_copy(gate->written[BASELINE]), tree_copy(gate->written[CURRENT])}};
    struct config baseline = version_config(&copy, BASELINE), current = version_config(&copy, CURRENT);
    g_autoptr(GArray) differences = differences_find(baseline, current, no_settings);
    for (guint i = 0; i < differences->len; i++)
        for (guint at = 0; at < applied->len; at++)
            if (key_covers(applied->pdata[at], g_array_index(differences, struct difference, i).path))
                difference_apply(&g_array_index(differences, struct difference, i));
    g_clear_pointer(&baseline.filled, tree_free);
    g_clear_pointer(&current.filled, tree_free);
    tree_free(copy.trees[CURRENT]);
    return copy.trees[BASELINE];
}
