/* Finds the failures of a gate's baseline that the current version no longer tests. They still run in this gate, but
 * would be missing from the next baseline. A fault can get another name, or last longer. crashq cannot tell whether any
 * other change makes it milder, so each one counts. Renaming a set or adding faults to it is allowed. */
#include "commands/lab/run/baseline.h"
#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/yaml/value.h"

static bool texts_mean_same(const char *one, const char *other)
{
    int64_t one_ns = 0, other_ns = 0;
    g_autofree char *problem = value_duration(one, &one_ns), *other_problem = value_duration(other, &other_ns);
    return problem == NULL && other_problem == NULL ? one_ns == other_ns : g_str_equal(one, other);
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static gboolean nodes_mean_same(gconstpointer first, gconstpointer second)
{
    const struct tree_node *one = first, *other = second;
    if (one == NULL || other == NULL || one->kind != other->kind)
        return one == other;
    if (one->kind == TREE_TEXT)
        return texts_mean_same(one->text, other->text);
    bool same = one->items->len == other->items->len;
    for (guint i = 0; same && i < tree_count(one); i++)
        same = nodes_mean_same(tree_value_at(one, i), tree_get(other, tree_name_at(one, i)));
    for (guint i = 0; same && one->kind == TREE_LIST && i < one->items->len; i++)
        same = nodes_mean_same(one->items->pdata[i], other->items->pdata[i]);
    return same;
}

static bool lasts_longer(const struct tree_node *now, const struct tree_node *old)
{
    if (now == NULL || old == NULL || now->kind != TREE_TEXT || old->kind != TREE_TEXT)
        return false;
    int64_t now_ns = 0, old_ns = 0;
    g_autofree char *problem = value_duration(now->text, &now_ns), *old_problem = value_duration(old->text, &old_ns);
    return problem == NULL && old_problem == NULL && now_ns > old_ns;
}

/* The times of several faults decide how they overlap, so only a single fault may move. */
static bool fault_covers(const struct tree_node *now, const struct tree_node *old, bool may_move)
{
    bool covers = tree_count(old) > 0;
    for (guint i = 0; i < tree_count(old) + tree_count(now); i++) {
        const char *key = i < tree_count(old) ? tree_name_at(old, i) : tree_name_at(now, i - tree_count(old));
        bool is_length = g_str_equal(key, "for") || g_str_equal(key, "restart");
        covers &= g_str_equal(key, "name") || (may_move && g_str_equal(key, "at")) ||
                  nodes_mean_same(tree_get(now, key), tree_get(old, key)) ||
                  (is_length && lasts_longer(tree_get(now, key), tree_get(old, key)));
    }
    return covers;
}

static bool faults_are_kept(const struct tree_node *old, const struct tree_node *now)
{
    for (guint i = 0; old != NULL && old->kind == TREE_LIST && i < old->items->len; i++) {
        bool is_kept = false;
        for (guint at = 0; now != NULL && now->kind == TREE_LIST && at < now->items->len; at++)
            is_kept |= fault_covers(now->items->pdata[at], old->items->pdata[i], old->items->len == 1);
        if (!is_kept)
            return false;
    }
    return true;
}

/* baseline_expectations.c compares `expect`. */
static bool set_is_kept(const struct tree_node *old, const struct tree_node *now)
{
    static const char *const other_keys[] = {"faults", "description", "expect", NULL};
    bool kept = faults_are_kept(tree_get(old, "faults"), tree_get(now, "faults"));
    for (guint i = 0; i < tree_count(old) + tree_count(now); i++) {
        const char *key = i < tree_count(old) ? tree_name_at(old, i) : tree_name_at(now, i - tree_count(old));
        kept &= g_strv_contains(other_keys, key) || nodes_mean_same(tree_get(old, key), tree_get(now, key));
    }
    return kept;
}

static const struct tree_node *generated_entry(const struct tree_node *tree, const char *section, const char *set)
{
    return tree_get(tree_get(tree_get(tree, "generated"), section), set);
}

/* In a stored baseline, a row that --faults added has no template. Such a row counts as kept. */
static void set_compare(struct gate *gate, const char *name, const struct tree_node *old)
{
    const struct tree_node *baseline = gate->trees[BASELINE], *current = gate->trees[CURRENT];
    const struct tree_node *sets = tree_get(current, "fault-sets"),
                           *written = generated_entry(baseline, "templates", name);
    bool kept =
        g_str_equal(name, FAULT_SET_NONE) || (written == NULL && generated_entry(baseline, "fault-sets", name) != NULL);
    kept |=
        faults_are_kept(tree_get(old, "faults"), tree_get(current, "faults")); /* as in a stored gate's own-faults */
    for (guint i = 0; i < tree_count(sets); i++)
        kept |=
            set_is_kept(old, tree_value_at(sets, i)) ||
            (written != NULL && nodes_mean_same(written, generated_entry(current, "templates", tree_name_at(sets, i))));
    if (!kept)
        finding_add(gate, "test", OUTCOME_FAILED, name,
                    g_strdup_printf("the fault set '%s' was %s", name,
                                    tree_get(sets, name) != NULL ? "changed, and may be milder" : "removed"));
}

void fault_sets_compare(struct gate *gate)
{
    const struct tree_node *baseline = gate->trees[BASELINE], *current = gate->trees[CURRENT];
    const struct tree_node *sets = tree_get(baseline, "fault-sets"), *new_sets = tree_get(current, "fault-sets");
    for (guint i = 0; i < tree_count(sets); i++)
        set_compare(gate, tree_name_at(sets, i), tree_value_at(sets, i));
    bool kept = faults_are_kept(tree_get(baseline, "faults"), tree_get(current, "faults"));
    for (guint i = 0; i < tree_count(new_sets); i++)
        kept |= faults_are_kept(tree_get(baseline, "faults"), tree_get(tree_value_at(new_sets, i), "faults"));
    if (!kept)
        finding_add(gate, "test", OUTCOME_FAILED, "faults", g_strdup("an entry of 'faults' was changed or removed"));
}
