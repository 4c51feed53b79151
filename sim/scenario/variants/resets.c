/* See resets.h. */
#include "sim/scenario/variants/resets.h"

#include "sim/scenario/keys/detector_list.h"
#include "sim/scenario/variants/file_variant.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"

struct reset { /* of one queue or detector */
    struct loading *loading;
    const struct tree_node *keep;
    enum key_place place;
    const char *path;
    struct tree_node *after;
};

bool replication_accepts(const struct tree_node *queue, const char *key, const char *inner,
                         const struct tree_node *value)
{
    const struct key *row = key_find(IN_QUEUE, key);
    const char *replication = stored_tree_text(queue, "replication"),
               *text = value->kind == TREE_TEXT ? value->text : "";
    bool passive = g_str_equal(replication, "passive");
    if (!row || !key_belongs(row, queue))
        return false;
    if (g_str_equal(key, "confirm-after")) {
        g_autofree char *problem =
            value_word(text, passive ? confirm_after_passive : confirm_after_active, &(uint8_t){0});
        return !problem;
    }
    if (g_str_equal(key, "election") && inner) /* only the followers of a passive queue can stand at once */
        return passive ? !g_strv_contains(election_keys_of_quorum, inner)
                       : !g_str_equal(text, "unclean") && !(g_str_has_prefix(inner, "on-") && g_str_equal(text, "0s"));
    return !g_str_equal(key, "recovery") || g_str_equal(text, replication);
}

static bool is_listed(const struct tree_node *paths, const char *path)
{
    for (guint i = 0; paths && paths->kind == TREE_LIST && i < paths->items->len; i++) {
        const struct tree_node *listed = paths->items->pdata[i];
        if (listed->kind == TREE_TEXT && paths_equal(listed->text, path))
            return true;
    }
    return false;
}

static void value_review(const struct reset *reset, const char *key, const char *inner, const struct tree_node *value)
{
    struct loading *loading = reset->loading;
    const struct key *row = key_find(reset->place, key);
    const struct tree_node *present = tree_get(reset->after, key);
    if (!row || (present && (!inner || present->kind != TREE_MAP || tree_get(present, inner))))
        return;
    g_autofree char *path = g_strjoin(".", reset->path, key, inner, NULL),
                    *whole = g_strjoin(".", reset->path, key, NULL);
    bool listed = is_listed(reset->keep, path) || is_listed(reset->keep, whole),
         wanted = listed || value->at.source > 0;
    bool accepted = reset->place == IN_QUEUE ? replication_accepts(reset->after, key, inner, value)
                                             : detector_map_has_key(row, reset->after);
    if (accepted && wanted) {
        tree_put(inner ? tree_open(reset->after, key) : reset->after, inner ? inner : key, tree_copy(value));
        if (!listed && loading->kept && !is_listed(loading->kept, path))
            g_ptr_array_add(loading->kept->items, tree_text(path, value->at));
        return;
    }
    const char *cause = reset->place == IN_QUEUE ? "replication" : "kind",
               *kind = stored_tree_text(reset->after, cause);
    g_autofree char *shown = tree_inline(value);
    loading->resets = true;
    if (loading->unselected)
        return;
    if (accepted)
        problem_note(&loading->problems, value->at, true,
                     "changing to '%s: %s' drops '%s: %s'. To keep it, add 'keep: [%s]', or give it with --set", cause,
                     kind, inner ? inner : key, shown, path);
    else if (wanted)
        problem_note(&loading->problems, value->at, true, "'%s: %s' does not apply to '%s: %s', and is dropped there",
                     inner ? inner : key, shown, cause, kind);
}

static void map_review(const struct reset *reset, const struct tree_node *before)
{
    const char *cause = reset->place == IN_QUEUE ? "replication" : "kind";
    if (!before || before->kind != TREE_MAP || !tree_get(reset->after, cause) ||
        g_str_equal(stored_tree_text(before, cause), stored_tree_text(reset->after, cause)))
        return;
    for (guint i = 0; i < tree_count(before); i++) {
        const char *key = tree_name_at(before, i);
        const struct tree_node *value = tree_value_at(before, i);
        const struct key *row = key_find(reset->place, key);
        if (reset->place == IN_QUEUE && (!row || !row->with))
            continue;
        if (value->kind != TREE_MAP)
            value_review(reset, key, NULL, value);
        for (guint at = 0; at < tree_count(value); at++)
            value_review(reset, key, tree_name_at(value, at), tree_value_at(value, at));
    }
}

/* A list in an overlay replaces all detectors on purpose, so only a mapping resets any. */
static void detectors_review(struct reset reset, const struct tree_node *before)
{
    const struct tree_node *after = reset.after;
    if (!before || before->kind != TREE_LIST || after->kind != TREE_LIST) {
        map_review(&reset, before);
        return;
    }
    for (guint i = 0; i < MIN(before->items->len, after->items->len); i++) {
        g_autofree char *path = g_strdup_printf("%s.%u", reset.path, i + 1);
        map_review(&(struct reset){reset.loading, reset.keep, reset.place, path, after->items->pdata[i]},
                   before->items->pdata[i]);
    }
}

struct tree_node *overlay_apply(struct loading *loading, const struct tree_node *base, const struct tree_node *overlay)
{
    if (file_variant_file(overlay))
        return file_variant_tree(base, overlay);
    struct tree_node *merged = overlay_laid(base, overlay);
    const struct tree_node *queues = tree_get(overlay, "queues"), *keep = tree_get(merged, "keep");
    for (guint i = 0; i < tree_count(queues); i++) {
        const char *name = tree_name_at(queues, i);
        g_autofree char *path = g_strdup_printf(path_name_is_plain(name) ? "queues.%s" : "queues.\"%s\"", name);
        const struct reset reset = {loading, keep, IN_QUEUE, path, tree_get(tree_get(merged, "queues"), name)};
        map_review(&reset, tree_get(tree_get(base, "queues"), name));
    }
    for (const char *const *name = (const char *[]){"detector", "client-detector", NULL}; *name; name++) {
        if (tree_count(tree_get(tree_get(overlay, "cluster"), *name)) == 0)
            continue;
        g_autofree char *path = g_strconcat("cluster.", *name, NULL);
        const struct reset reset = {loading, keep, key_find(IN_CLUSTER, *name)->inner, path,
                                    tree_get(tree_get(merged, "cluster"), *name)};
        detectors_review(reset, tree_get(tree_get(base, "cluster"), *name));
    }
    return merged;
}

void kept_store(const struct loading *loading, struct tree_node *root)
{
    for (guint i = 0; i < loading->kept->items->len; i++) {
        if (!tree_get(root, "keep"))
            tree_put(root, "keep", tree_collection(TREE_LIST, root->at));
        g_ptr_array_add(tree_get(root, "keep")->items, tree_copy(loading->kept->items->pdata[i]));
    }
}

void keep_check(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *keep = tree_get(root, "keep");
    for (guint i = 0; keep && i < (keep->kind == TREE_LIST ? keep->items->len : 1); i++) {
        const struct tree_node *path = keep->kind == TREE_LIST ? keep->items->pdata[i] : keep;
        if (path != keep && path->kind == TREE_TEXT && strchr(path->text, '.'))
            path_check(loading, root, path, path);
        else
            problem_add(&loading->problems, path->at,
                        "'keep' is a list of paths, such as [queues.orders.confirm-after]");
    }
}
