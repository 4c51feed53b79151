/* See designs.h. The keys that a word such as `passive-async` stands for are in spellings_values.c. */
#include "sim/scenario/designs.h"

#include "sim/scenario/keys/ignored.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/variants/resets.h"
#include "sim/scenario/yaml/stored_tree.h"

const char *const design_names[DESIGNS] = {"active", "passive-async", "passive-sync", "quorum", "none", "fallback"};

static bool has_text(const struct tree_node *map, const char *key, const char *text)
{
    return g_str_equal(stored_tree_text(map, key), text);
}

/* ---- which design ---- */

/* The mappings of the producers and stages that can publish to the queue. Free only the list. */
static GPtrArray *publishers_of(const struct tree_node *root, const char *queue)
{
    const struct tree_node *queues = tree_get(root, "queues");
    GPtrArray *publishers = g_ptr_array_new();
    struct tree_node *group;
    for (guint i = 0; (group = tree_entry(root, "producers", i)) != NULL; i++)
        if (has_text(group, "queue", queue) || tree_get(group, "queue") == NULL)
            g_ptr_array_add(publishers, group);
    for (guint i = 0; (group = tree_entry(root, "consumers", i)) != NULL; i++) {
        const char *target = stored_tree_text(group, "publish-to");
        bool through_exchange = tree_get(queues, target) == NULL;
        if (tree_get(group, "publisher") != NULL && (through_exchange || g_str_equal(target, queue)))
            g_ptr_array_add(publishers, tree_get(group, "publisher"));
    }
    return publishers;
}

static bool has_leader_acks(const struct tree_node *root, const char *queue)
{
    g_autoptr(GPtrArray) publishers = publishers_of(root, queue);
    for (guint i = 0; i < publishers->len; i++)
        if (has_text(publishers->pdata[i], "acks", "1"))
            return true;
    return false;
}

/* `queue` has standard values, and its `replication`. */
static enum design design_of_keys(const struct tree_node *queue)
{
    if (has_text(queue, "replication", "passive"))
        return has_text(queue, "confirm-after", "primary") ? DESIGN_PASSIVE_ASYNC : DESIGN_PASSIVE_SYNC;
    if (has_text(queue, "replication", "active") && has_text(queue, "write-to", "first"))
        return DESIGN_FALLBACK;
    enum design design = 0;
    while (design < DESIGNS && !has_text(queue, "replication", design_names[design]))
        design++;
    return design;
}

/* A copy of the queue's mapping in the form that design_of_keys() needs. */
static struct tree_node *queue_resolved(const struct tree_node *root, const char *name)
{
    const struct tree_node *written = tree_get(tree_get(root, "queues"), name);
    struct tree_node *queue = tree_count(written) > 0 ? tree_copy(written) : tree_collection(TREE_MAP, root->at);
    if (tree_get(queue, "replication") == NULL)
        tree_put(queue, "replication", tree_text(profile_default_replication(root), queue->at));
    spelled_map_resolve(IN_QUEUE, queue);
    return queue;
}

enum design design_of_queue(const struct tree_node *root, const char *queue)
{
    struct tree_node *resolved = queue_resolved(root, queue);
    enum design design = design_of_keys(resolved);
    tree_free(resolved);
    return design == DESIGN_PASSIVE_SYNC && has_leader_acks(root, queue) ? DESIGN_PASSIVE_ASYNC : design;
}

/* The keys that the word stands for. */
static struct tree_node *word_resolved(const struct tree_node *word)
{
    struct tree_node *keys_meant = tree_collection(TREE_MAP, word->at);
    tree_put(keys_meant, "replication", tree_copy(word));
    spelled_map_resolve(IN_QUEUE, keys_meant);
    return keys_meant;
}

/* Plain `passive` leaves open when a message is confirmed. */
static bool names_passive_design(const struct tree_node *keys_meant)
{
    return tree_get(keys_meant, "confirm-after") != NULL;
}

static bool is_plain_passive(const struct tree_node *keys_meant)
{
    return has_text(keys_meant, "replication", "passive") && !names_passive_design(keys_meant);
}

/* ---- switching ---- */

static bool key_contradicts(enum design design, const char *key, const struct tree_node *value)
{
    bool confirms = g_str_equal(key, "confirm-after");
    bool confirms_early = confirms && (g_strcmp0(value->text, "primary") == 0 || g_strcmp0(value->text, "leader") == 0);
    bool falls_back = g_str_equal(key, "fall-back-after"); /* it switches between the two passive designs */
    if (g_str_equal(key, "write-to"))
        return (design == DESIGN_FALLBACK) != (g_strcmp0(value->text, "first") == 0);
    if (design == DESIGN_PASSIVE_ASYNC)
        return falls_back || (confirms && !confirms_early);
    return design == DESIGN_PASSIVE_SYNC && (falls_back || confirms_early || g_str_equal(key, "ship"));
}

struct design_change {
    enum design before, design;
    const struct tree_node *meant; /* see word_resolved() */
    const char *word;
    struct problems *problems;
};

static void drop_note(const struct design_change *change, const char *key, const struct tree_node *value)
{
    g_autofree char *shown = tree_inline(value);
    problem_note(change->problems, value->at, true, "changing to 'replication: %s' drops '%s: %s'", change->word, key,
                 shown);
}

/* Whether the value stays. `inner` is the key below `key`, or NULL. The file's values were chosen for its own design,
 * unless that has no replicas, and those of the command line for the new one. */
static bool value_survives(const struct design_change *change, const char *key, const char *inner,
                           const struct tree_node *value)
{
    bool accepted = replication_accepts(change->meant, key, inner, value);
    bool for_new_design = value->at.source > 0 || change->before == DESIGN_NONE;
    bool contradicts = key_contradicts(change->design, key, value);
    bool stays = for_new_design ? !(contradicts && names_passive_design(change->meant))
                                : !contradicts && !g_str_equal(key, "confirm-after");
    if (accepted && stays)
        return true;
    bool implied_again = value->text != NULL && has_text(change->meant, key, value->text);
    if ((accepted || value->at.source > 0) && !implied_again) {
        g_autofree char *path = g_strjoin(".", key, inner, NULL);
        drop_note(change, path, value);
    }
    return false;
}

static bool key_survives(const struct design_change *change, const char *key, struct tree_node *value)
{
    const struct key *row = key_find(IN_QUEUE, key);
    if (row == NULL || row->with == NULL)
        return true;
    if (value->kind != TREE_MAP)
        return value_survives(change, key, NULL, value);
    for (guint i = tree_count(value); i-- > 0;) {
        g_autofree char *inner = g_strdup(tree_name_at(value, i));
        if (!value_survives(change, key, inner, tree_value_at(value, i)))
            tree_remove(value, inner);
    }
    return tree_count(value) > 0;
}

/* A producer's `acks` takes precedence over the queue's `confirm-after`, so it would keep the old design. */
static void acks_reset(const struct design_change *change, struct tree_node *root, const char *queue)
{
    g_autoptr(GPtrArray) publishers = publishers_of(root, queue);
    for (guint i = 0; i < publishers->len; i++) {
        struct tree_node *publisher = publishers->pdata[i];
        bool of_leader = has_text(publisher, "acks", "1");
        if (!of_leader && !has_text(publisher, "acks", "all") && !has_text(publisher, "acks", "-1"))
            continue;
        if (tree_get(publisher, "acks")->at.source > 0 && is_plain_passive(change->meant))
            continue;
        if (of_leader || change->design == DESIGN_PASSIVE_ASYNC)
            drop_note(change, "acks", tree_get(publisher, "acks"));
        tree_put(publisher, "acks", tree_text("auto", tree_get(publisher, "acks")->at));
    }
}

void design_switch(struct tree_node *root, const char *queue, struct tree_node *word, struct problems *problems)
{
    struct tree_node *map = tree_open(tree_open(root, "queues"), queue), *meant = word_resolved(word);
    const struct design_change change = {design_of_queue(root, queue), design_of_keys(meant), meant, word->text,
                                         problems};
    const char *written =
        tree_get(map, "replication") != NULL ? stored_tree_text(map, "replication") : profile_default_replication(root);
    bool stays_passive = is_plain_passive(meant) && g_str_equal(written, "passive");
    if (change.design == DESIGNS || stays_passive) { /* the loader reports an invalid word */
        tree_put(map, "replication", word);
        tree_free(meant);
        return;
    }
    if (change.before == change.design) {
        spelled_map_resolve(IN_QUEUE, map);
        tree_put(map, "replication", tree_take(meant, "replication"));
    } else {
        for (guint i = tree_count(map); i-- > 0;) {
            g_autofree char *key = g_strdup(tree_name_at(map, i));
            if (!key_survives(&change, key, tree_value_at(map, i)))
                tree_remove(map, key);
        }
        acks_reset(&change, root, queue);
        tree_put(map, "replication", tree_copy(word));
    }
    tree_free(meant);
    tree_free(word);
}

void design_impose(struct tree_node *queue, const struct tree_node *word)
{
    struct tree_node *meant = word_resolved(word);
    for (guint i = tree_count(queue); names_passive_design(meant) && i-- > 0;) {
        g_autofree char *key = g_strdup(tree_name_at(queue, i));
        if (key_contradicts(design_of_keys(meant), key, tree_value_at(queue, i)))
            tree_remove(queue, key);
    }
    tree_free(meant);
}

void design_conflicts_report(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *queues = tree_get(root, "queues");
    for (guint i = 0; i < tree_count(queues); i++) {
        const struct tree_node *queue = tree_value_at(queues, i);
        bool says_sync = has_text(queue, "replication", design_names[DESIGN_PASSIVE_SYNC]);
        if (!says_sync && !has_text(queue, "replication", design_names[DESIGN_PASSIVE_ASYNC]))
            continue;
        enum design actual = design_of_queue(root, tree_name_at(queues, i));
        if (has_text(queue, "replication", design_names[actual]))
            continue;
        struct place at = tree_get(queue, "replication")->at;
        g_autofree char *message =
            g_strdup_printf("this queue is %s, because of %s", design_names[actual],
                            tree_get(queue, "confirm-after") ? "its 'confirm-after'" : "'acks: 1'");
        if (loading->problems.variant != NULL || loading->problems.point != NULL) /* it may change just that key */
            problem_note(&loading->problems, at, true, "%s", message);
        else if (ignored_report(loading, at, true, "%s", message))
            ignored_correct(loading, queue, "replication", "passive");
    }
}
