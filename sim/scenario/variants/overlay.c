/* Merges the overlay of a variant, or of a point of a sweep, into the tree of the file.
 *
 * Mappings of an overlay are merged key by key; texts and lists are replaced. Values keep the place where they were
 * written, so problems point to the variant that contains them.
 *
 * Some keys depend on others. A new `kind` of a detector removes its other keys. A new `replication` removes the keys
 * that belong to replication, but not `fsync` or `dispatch`, so that the comparison stays fair. Of alternative keys,
 * such as `rate` and `every`, the one in the overlay replaces the one in the file. An expectation is replaced as a
 * whole, and `off` removes it. */
#include "sim/scenario/keys/detector_list.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/spellings/formats.h"

/* Alternative keys, of which a mapping can have only one. */
static const struct {
    uint8_t place; /* enum key_place */
    const char *keys[5];
} exclusive[] = {
    {IN_PRODUCER, {"queue", "routing-key", NULL}}, {IN_PRODUCER, {"rate", "every", "arrivals", "closed-loop", NULL}},
    {IN_DEAD_LETTER, {"queue", "exchange", NULL}}, {IN_DEAD_LETTER, {"queue", "routing-key", NULL}},
    {IN_SHIP, {"every", "delay", NULL}},           {IN_FSYNC, {"group", "background", NULL}},
};

/* Whether the overlay changes the value of `key`, or its default. */
static bool is_new(enum key_place place, const struct tree_node *base, const struct tree_node *overlay, const char *key)
{
    const struct tree_node *given = tree_get(overlay, key), *before = tree_get(base, key);
    const struct key *row = key_find(place, key);
    const char *old = !before ? row->fallback : before->kind == TREE_TEXT ? before->text : NULL;
    return given && given->kind == TREE_TEXT && g_strcmp0(given->text, old) != 0;
}

static void replication_reset(struct tree_node *base, const struct tree_node *overlay)
{
    bool none = g_str_equal(tree_get(overlay, "replication")->text, "none");
    for (const struct key *key = keys; key->name; key++)
        if (key->place == IN_QUEUE && key->with && (none || !g_str_equal(key->name, "replicas")))
            tree_remove(base, key->name);
}

static bool overlay_has_one(const struct tree_node *overlay, const char *const *names)
{
    for (; *names; names++)
        if (tree_get(overlay, *names))
            return true;
    return false;
}

void alternatives_remove(enum key_place place, struct tree_node *map, const char *chosen)
{
    for (size_t i = 0; i < G_N_ELEMENTS(exclusive); i++) {
        if (place != exclusive[i].place || !g_strv_contains(exclusive[i].keys, chosen))
            continue;
        for (const char *const *key = exclusive[i].keys; *key; key++)
            if (!g_str_equal(*key, chosen) && tree_get(map, *key) && tree_get(map, *key)->at.source == 0)
                tree_remove(map, *key);
    }
}

static void give_way(enum key_place place, struct tree_node *base, const struct tree_node *overlay)
{
    bool detector = place == IN_DETECTOR || place == IN_CLIENT_DETECTOR;
    if (detector && is_new(place, base, overlay, "kind"))
        g_ptr_array_set_size(base->items, 0);
    if (place == IN_QUEUE && is_new(place, base, overlay, "replication"))
        replication_reset(base, overlay);
    for (size_t i = 0; i < G_N_ELEMENTS(exclusive); i++)
        if (place == exclusive[i].place && overlay_has_one(overlay, exclusive[i].keys))
            for (const char *const *key = exclusive[i].keys; *key; key++)
                tree_remove(base, *key);
}

/* The value of a key: a mapping of `place`, or, if `named`, a mapping from names to such mappings. An overlay is merged
 * into it if `merges`, and replaces it otherwise. */
struct below {
    enum key_place place;
    bool named, merges;
};

static struct below below(struct below here, const char *name)
{
    if (here.named)
        return (struct below){.place = here.place, .merges = true};
    if (here.place == IN_SCENARIO && g_str_equal(name, "model-settings"))
        return (struct below){.place = KEY_PLACES, .merges = true};
    const struct key *key = key_find(here.place, name);
    return (struct below){.place = key ? key->inner : KEY_PLACES,
                          .named = key && key->shape == KEY_NAMED,
                          .merges = key && key->inner != IN_SCENARIO};
}

static void expect_merge(struct tree_node *shared, const struct tree_node *own)
{
    for (guint i = 0; i < own->items->len; i += 2) {
        const struct tree_node *name = own->items->pdata[i], *condition = own->items->pdata[i + 1];
        g_autofree char *old = g_strdup(tree_spelled(shared, name->text));
        if (old)
            tree_remove(shared, old);
        if (old && condition->kind == TREE_TEXT && g_str_equal(condition->text, EXPECT_OFF))
            continue;
        g_ptr_array_add(shared->items, tree_copy(name));
        g_ptr_array_add(shared->items, tree_copy(condition));
    }
}

/* NOLINTNEXTLINE(misc-no-recursion): the table of keys limits the depth */
static void overlay_merge(struct tree_node *base, const struct tree_node *overlay, struct below here)
{
    if (!here.named)
        give_way(here.place, base, overlay);
    for (guint i = 0; i < overlay->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(overlay->items, i),
                               *value = g_ptr_array_index(overlay->items, i + 1);
        bool zone_pairs = value->kind == TREE_MAP && zone_latencies_open(here.place, name->text, base);
        struct tree_node *old = tree_get(base, name->text);
        struct below under = below(here, name->text);
        if (old && old->kind == TREE_MAP && value->kind == TREE_MAP && (under.merges || zone_pairs)) {
            if (under.place == IN_EXPECT)
                expect_merge(old, value);
            else
                overlay_merge(old, value, under);
            continue;
        }
        if (under.place == IN_DETECTOR && detector_list_merge(old, value))
            continue;
        const char *renamed = here.named ? NULL : format_key(here.place, base, name->text);
        if (renamed && !old && tree_get(base, renamed) && !tree_get(overlay, renamed)) {
            tree_put(base, renamed, tree_copy(value));
            continue;
        }
        tree_remove(base, name->text);
        g_ptr_array_add(base->items, tree_copy(name));
        g_ptr_array_add(base->items, tree_copy(value));
    }
}

struct tree_node *overlay_laid(const struct tree_node *base, const struct tree_node *overlay)
{
    struct tree_node *merged = tree_copy(base);
    overlay_merge(merged, overlay, (struct below){.place = IN_SCENARIO});
    return merged;
}
