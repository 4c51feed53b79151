/* See fault_sets.h. */
#include "sim/scenario/variants/fault_sets.h"

#include <string.h>

#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/variants/fault_templates.h"
#include "sim/scenario/variants/resets.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/stored_tree.h"

static const char *const own_keys[] = {"faults", "description", "prepare", "needs-detector", NULL};
/* The keys of a scenario that a set can override while it is selected. */
static const char *const overriding_keys[] = {"expect", "warm-up",     "delivery-warm-up", "duration",
                                              "drain",  "load-offset", "load-ends",        NULL};

const char *point_fault_set(const struct scenario *point)
{
    bool named = point->varied_count == 1 && g_str_equal(point->varied->path, "faults") && *point->varied->value != '[';
    return named ? point->varied->number : NULL;
}

void fault_sets_normalize(struct tree_node *root)
{
    struct tree_node *sets = tree_get(root, "fault-sets");
    for (guint i = 0; i < tree_count(sets); i++) {
        if (tree_value_at(sets, i)->kind != TREE_LIST)
            continue;
        struct tree_node *faults = tree_copy(tree_value_at(sets, i));
        tree_put(tree_open(sets, tree_name_at(sets, i)), "faults", faults);
    }
}

void fault_sets_override(struct tree_node *fault_sets, const char *const *sets)
{
    for (uint32_t i = 0; sets && sets[i]; i++) {
        g_autofree char *key = g_strndup(sets[i], strcspn(sets[i], ".="));
        for (guint at = 0; at < tree_count(fault_sets) && g_strv_contains(overriding_keys, key); at++)
            set_lay_over(tree_value_at(fault_sets, at), sets[i], i + 1);
    }
}

static void names_append(GString *text, const struct tree_node *sets)
{
    for (guint i = 0; i < tree_count(sets); i++)
        g_string_append_printf(text, ", %s", tree_name_at(sets, i));
}

static void unknown_set_report(struct loading *loading, const struct tree_node *name, const struct tree_node *sets,
                               const struct tree_node *standard)
{
    g_autoptr(GString) names = g_string_new(standard ? FAULT_SETS_STANDARD : FAULT_SET_NONE);
    g_autofree char *shown = problem_shown(name->text);
    names_append(names, sets);
    names_append(names, standard);
    problem_add(&loading->problems, name->at,
                "there is no fault set '%s': add it under 'fault-sets', or choose from %s", shown, names->str);
}

/* ---- one set ---- */

/* The preparation comes first. A value that is no list stays as it is, for the loader to report. `own` has the lists
 * in which the variant's targets differ from those of the set, or is NULL. */
static struct tree_node *set_faults(const struct tree_node *set, const struct tree_node *own)
{
    const struct tree_node *faults = tree_get(tree_get(own, "faults") ? own : set, "faults"),
                           *preparation = tree_get(tree_get(own, "prepare") ? own : set, "prepare");
    if (!preparation || faults->kind != TREE_LIST)
        return tree_copy(faults);
    struct tree_node *all = tree_copy(preparation);
    for (guint i = 0; all->kind == TREE_LIST && i < faults->items->len; i++)
        g_ptr_array_add(all->items, tree_copy(faults->items->pdata[i]));
    return all;
}

bool fault_set_is_selected(const struct tree_node *root)
{
    return tree_get(tree_get(root, "fault-sets"), stored_tree_text(root, "faults")) != NULL;
}

struct tree_node *fault_set_apply(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *sets = tree_get(root, "fault-sets"), *name = tree_get(root, "faults");
    bool none = g_str_equal(stored_tree_text(root, "faults"), FAULT_SET_NONE);
    if (!sets && !none && !tree_get(root, "keep") && !tree_get(root, "generated"))
        return NULL;
    bool selects = none || (sets && name && name->kind == TREE_TEXT && !tree_null(name));
    const struct tree_node *set = selects ? tree_get(sets, name->text) : NULL;
    struct tree_node *overlay = tree_collection(TREE_MAP, root->at);
    if (selects && !set && !none)
        unknown_set_report(loading, name, sets, NULL);
    for (const char *const *key = overriding_keys; *key; key++)
        if (tree_get(set, *key))
            tree_put(overlay, *key, tree_copy(tree_get(set, *key)));
    struct tree_node *plain = overlay_laid(root, overlay);
    tree_free(overlay);
    if (tree_get(set, "faults"))
        tree_put(plain, "faults",
                 set_faults(set, tree_get(tree_get(tree_get(root, "generated"), "own-targets"), name->text)));
    else if (selects)
        tree_remove(plain, "faults");
    tree_remove(plain, "fault-sets");
    tree_remove(plain, "keep");
    tree_remove(plain, "generated");
    format_translate_changes(plain, &loading->problems);
    return plain;
}

static bool set_is_well_formed(struct loading *loading, const struct tree_node *name, const struct tree_node *set)
{
    guint known = 0;
    for (const char *const *key = own_keys; *key; key++)
        known += tree_get(set, *key) != NULL;
    const struct tree_node *needs = tree_get(set, "needs-detector");
    for (const char *const *key = overriding_keys; *key; key++)
        known += tree_get(set, *key) != NULL;
    bool none = g_str_equal(name->text, FAULT_SET_NONE);
    if (g_str_equal(name->text, FAULT_SETS_STANDARD) || (none && (tree_get(set, "faults") || tree_get(set, "prepare"))))
        problem_add(&loading->problems, name->at, "the name '%s' is reserved: choose another one", name->text);
    else if (!g_ascii_isalpha(*name->text))
        problem_add(&loading->problems, name->at, "the name of a fault set must begin with a letter");
    else if (needs &&
             !g_strv_contains((const char *[]){"true", "false", NULL}, stored_tree_text(set, "needs-detector")))
        problem_add(&loading->problems, needs->at, "'needs-detector' is true or false");
    else if (known < tree_count(set) || known == 0 || (!none && !tree_get(set, "faults")))
        problem_add(&loading->problems, set->at,
                    "a fault set is a list of faults, or a mapping with 'faults' and optionally 'description', "
                    "'prepare', 'needs-detector', 'expect', 'duration', 'warm-up', 'delivery-warm-up', 'drain', "
                    "'load-offset' and 'load-ends'");
    else
        return bind_name_check(loading, name->at, "fault set", name->text);
    return false;
}

static void set_check(struct loading *loading, const struct tree_node *root, const struct tree_node *variants,
                      const struct tree_node *name)
{
    struct scenario *loaded = NULL;
    for (guint i = 0; i <= tree_count(variants) && !loaded; i++) {
        struct tree_node *tree = i > 0 ? overlay_apply(loading, root, tree_value_at(variants, i - 1)) : tree_copy(root);
        tree_put(tree, "faults", tree_copy(name));
        loaded = scenario_try(loading, tree, NULL);
        if (!loaded && i == tree_count(variants))
            loaded = scenario_bind(loading, tree, NULL); /* reports the problems */
        tree_free(tree);
    }
    scenario_free(loaded);
}

/* The user cannot correct a generated set, so its cells say why they cannot run. */
void fault_sets_check(struct loading *loading, const struct tree_node *root, const struct tree_node *variants)
{
    const struct tree_node *sets = tree_get(root, "fault-sets");
    if (!sets || !bind_is_map(loading, sets, "fault-sets"))
        return;
    for (guint i = 0; i < tree_count(sets) && !problems_full(&loading->problems); i++) {
        const struct tree_node *name = tree_key(sets, tree_name_at(sets, i));
        if (set_is_well_formed(loading, name, tree_value_at(sets, i)) &&
            !tree_get(tree_get(tree_get(root, "generated"), "fault-sets"), name->text))
            set_check(loading, root, variants, name);
    }
}

/* ---- --faults ---- */

static void fault_keys_remove(struct tree_node *map)
{
    for (guint i = tree_count(map); i-- > 0;) {
        g_autofree char *key = g_strdup(tree_name_at(map, i));
        if (path_matches(key, "faults.**"))
            tree_remove(map, key);
    }
}

void faults_remove(struct tree_node *root)
{
    const struct tree_node *variants = tree_get(root, "variants");
    fault_keys_remove(root);
    fault_keys_remove(tree_get(root, "vary"));
    for (guint i = 0; i < tree_count(variants); i++)
        fault_keys_remove(tree_value_at(variants, i));
}

/* The places of a set from another file would point into the wrong one.
 * NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static struct tree_node *without_places(struct tree_node *node)
{
    node->at = (struct place){0};
    for (guint i = 0; node->kind != TREE_TEXT && i < node->items->len; i++)
        without_places(node->items->pdata[i]);
    return node;
}

/* Copies the set into the scenario, so that nothing later depends on where it was defined. If two sets have the same
 * name, the scenario's own wins, and then the earlier one. */
static void row_add(struct tree_node *root, struct tree_node *rows, const char *name, const char *origin,
                    const struct tree_node *templates)
{
    bool is_known = g_str_equal(name, FAULT_SET_NONE) || tree_get(tree_get(root, "fault-sets"), name);
    if (!is_known)
        tree_put(tree_open(root, "fault-sets"), name, without_places(tree_copy(tree_get(templates, name))));
    if (!tree_get(rows, name) || !g_str_equal(origin, FAULT_ROW_OF_FILE))
        tree_put(rows, name, tree_text(is_known ? "" : origin, rows->at));
}

static void word_choose(struct loading *loading, struct tree_node *root, struct tree_node *rows, char *word,
                        const char *standard)
{
    bool is_file = strchr(word, '.') != NULL, whole = is_file || g_str_equal(word, FAULT_SETS_STANDARD);
    struct tree_node *templates = fault_templates_read(loading, is_file ? word : standard);
    const struct tree_node *own = tree_get(root, "fault-sets");
    fault_sets_override(templates, loading->problems.sets);
    for (guint i = 0; whole && i < tree_count(templates); i++)
        row_add(root, rows, tree_name_at(templates, i), FAULT_ROW_OF_FILE, templates);
    if (!whole && (tree_get(own, word) || tree_get(templates, word) || tree_get(rows, word)))
        row_add(root, rows, word, "", templates);
    else if (!whole)
        unknown_set_report(loading, &(struct tree_node){.text = word}, own, templates);
    tree_free(templates);
}

void fault_sets_select(struct loading *loading, struct tree_node *root, const struct scenario_selection *selection,
                       const char *const *sets)
{
    const struct tree_node *horizon = tree_get(root, "horizon");
    if (horizon)
        problem_add(&loading->problems, horizon->at, "--faults compares ordinary runs: remove 'horizon'");
    struct tree_node *chosen = tree_collection(TREE_MAP, (struct place){0});
    g_auto(GStrv) words = g_strsplit(*selection->faults ? selection->faults : " ", ",", -1);
    row_add(root, chosen, FAULT_SET_NONE, "", NULL);
    for (char **word = words; *word; word++)
        word_choose(loading, root, chosen, g_strstrip(*word), selection->standard);
    if (!problems_any(&loading->problems) && fault_templates_fit(loading, root, chosen, sets)) {
        struct tree_node *axis = tree_collection(TREE_LIST, chosen->at);
        for (guint i = 0; i < tree_count(chosen); i++)
            g_ptr_array_add(axis->items, tree_text(tree_name_at(chosen, i), chosen->at));
        tree_put(tree_open(root, "vary"), "faults", axis);
    }
    tree_free(chosen);
}
