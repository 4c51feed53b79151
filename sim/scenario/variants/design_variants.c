/* Makes the variants of `compare --replication`. Each is the scenario as a --set of every queue's `replication` would
 * leave it, so nothing else differs between them. */
#include "sim/scenario/designs.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/profiles/profile_limits.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/yaml/stored_tree.h"

struct generator {
    struct loading *loading;
    struct tree_node *written;     /* the scenario without faults and expectations */
    struct tree_node *calm;        /* ... and without the keys that the variants replace */
    const struct profile *profile; /* NULL: none */
    bool with_faults;
};

static void text_put(struct tree_node *map, const char *key, const char *text)
{
    tree_put(map, key, tree_text(text, map->at));
}

/* A copy of the scenario in which each queue has this `replication`. Notes about dropped keys are discarded, because
 * unused_settings_note() reports these keys. */
static struct tree_node *scenario_switched(const struct generator *generator, const char *word)
{
    struct tree_node *switched = tree_copy(generator->written);
    const struct tree_node *queues = tree_get(generator->written, "queues");
    struct problems ignored;
    problems_init(&ignored, "");
    for (guint i = 0; i < tree_count(queues); i++)
        design_switch(switched, tree_name_at(queues, i), tree_text(word, (struct place){0}), &ignored);
    problems_clear(&ignored);
    return switched;
}

/* ---- the list ---- */

static void design_add(GArray *chosen, enum design design)
{
    for (guint i = 0; i < chosen->len; i++)
        if (g_array_index(chosen, enum design, i) == design)
            return;
    g_array_append_val(chosen, design);
}

/* A table can have a single column, but a plain comparison needs a second variant. */
static void all_add(const struct generator *generator, GArray *chosen)
{
    g_autoptr(GString) lacked = g_string_new(NULL);
    for (enum design design = 0; design < DESIGN_NONE; design++)
        if (profile_has_design(generator->profile, design))
            design_add(chosen, design);
        else
            g_string_append_printf(lacked, "%s%s", lacked->len > 0 ? ", " : "", design_names[design]);
    if (chosen->len == 1 && !generator->with_faults)
        design_add(chosen, DESIGN_NONE);
    if (lacked->len == 0)
        return;
    g_autofree char *release = profile_release(generator->profile);
    problem_note(&generator->loading->problems, tree_get(generator->written, "profile")->at, true,
                 "'--replication all' leaves out the designs that %s lacks: %s", release, lacked->str);
}

/* As in --set, plain `passive` leaves alone a queue that says so itself, and is synchronous otherwise. */
static enum design plain_passive(const struct generator *generator)
{
    struct tree_node *switched = scenario_switched(generator, "passive");
    const struct tree_node *queues = tree_get(switched, "queues");
    bool is_async = true;
    for (guint i = 0; i < tree_count(queues); i++)
        is_async &= design_of_queue(switched, tree_name_at(queues, i)) == DESIGN_PASSIVE_ASYNC;
    tree_free(switched);
    return is_async ? DESIGN_PASSIVE_ASYNC : DESIGN_PASSIVE_SYNC;
}

static enum design design_named(const char *name)
{
    enum design design = 0;
    while (design < DESIGNS && !g_str_equal(name, design_names[design]))
        design++;
    return design;
}

static GArray *designs_parse(const struct generator *generator, const char *list)
{
    GArray *chosen = g_array_new(FALSE, FALSE, sizeof(enum design));
    g_autofree char *lower = g_ascii_strdown(*list ? list : " ", -1);
    g_auto(GStrv) words = g_strsplit(lower, ",", -1);
    for (char **word = words; *word; word++)
        g_strstrip(*word);
    bool names_async = g_strv_contains((const char **)words, design_names[DESIGN_PASSIVE_ASYNC]);
    for (char **word = words; *word; word++) {
        g_autofree char *shown = problem_shown(*word);
        if (g_str_equal(*word, "all"))
            all_add(generator, chosen);
        else if (g_str_equal(*word, "passive"))
            design_add(chosen, names_async ? DESIGN_PASSIVE_SYNC : plain_passive(generator));
        else if (design_named(*word) < DESIGNS)
            design_add(chosen, design_named(*word));
        else
            problem_add(&generator->loading->problems, (struct place){0},
                        "--replication: there is no design '%s': write all, or some of active, passive-async, "
                        "passive-sync, quorum, fallback and none",
                        shown);
    }
    return chosen;
}

/* ---- the overlay of a design ---- */

static bool key_moves(const char *name)
{
    const struct key *key = key_find(IN_QUEUE, name);
    return g_str_equal(name, "replication") || (key && key->with);
}

/* Adds the `acks` of the groups in which the design has changed it. `inner` is the mapping below a group, or NULL. */
static void acks_copy(struct tree_node *overlay, const struct tree_node *written, const struct tree_node *switched,
                      const char *section, const char *inner)
{
    for (guint i = 0; i < tree_count(tree_get(switched, section)); i++) {
        const struct tree_node *before = tree_entry(written, section, i), *after = tree_entry(switched, section, i);
        const char *acks = stored_tree_text(inner ? tree_get(after, inner) : after, "acks");
        if (g_str_equal(acks, stored_tree_text(inner ? tree_get(before, inner) : before, "acks")))
            continue;
        struct tree_node *group = tree_open(tree_open(overlay, section), tree_name_at(tree_get(switched, section), i));
        text_put(inner ? tree_open(group, inner) : group, "acks", acks);
    }
}

static struct tree_node *design_overlay(const struct generator *generator, enum design design)
{
    struct tree_node *switched = scenario_switched(generator, design_names[design]);
    struct tree_node *overlay = tree_collection(TREE_MAP, (struct place){0});
    const struct tree_node *queues = tree_get(switched, "queues");
    for (guint i = 0; i < tree_count(queues); i++) {
        struct tree_node *queue = tree_value_at(queues, i);
        struct tree_node *own = tree_open(tree_open(overlay, "queues"), tree_name_at(queues, i));
        spelled_map_resolve(IN_QUEUE, queue);
        tree_put(own, "replication", tree_take(queue, "replication")); /* it comes first in the description */
        for (guint at = 0; at < tree_count(queue); at++)
            if (key_moves(tree_name_at(queue, at)))
                tree_put(own, tree_name_at(queue, at), tree_copy(tree_value_at(queue, at)));
    }
    acks_copy(overlay, generator->written, switched, "producers", NULL);
    acks_copy(overlay, generator->written, switched, "consumers", "publisher");
    tree_free(switched);
    return overlay;
}

/* ---- their description ---- */

static void settings_collect(GPtrArray *settings, const struct tree_node *map)
{
    for (guint i = 0; i < tree_count(map); i++) {
        g_autofree char *value = tree_inline(tree_value_at(map, i));
        g_autofree char *text = g_strconcat(tree_name_at(map, i), ": ", value, NULL);
        if (!g_ptr_array_find_with_equal_func(settings, text, g_str_equal, NULL))
            g_ptr_array_add(settings, g_steal_pointer(&text));
    }
}

/* Lists each setting once, however many queues or clients have it. */
static char *overlay_text(const struct tree_node *overlay)
{
    g_autoptr(GPtrArray) settings = g_ptr_array_new_with_free_func(g_free);
    for (guint i = 0; i < tree_count(overlay); i++) {
        const struct key *key = key_find(IN_SCENARIO, tree_name_at(overlay, i));
        const struct tree_node *section = tree_value_at(overlay, i);
        bool named = key && key->shape == KEY_NAMED;
        if (section->kind == TREE_TEXT)
            g_ptr_array_add(settings, g_strconcat(tree_name_at(overlay, i), ": ", section->text, NULL));
        for (guint at = 0; at < (named ? tree_count(section) : 1); at++)
            settings_collect(settings, named ? tree_value_at(section, at) : section);
    }
    g_ptr_array_add(settings, NULL);
    return g_strjoinv(", ", (char **)settings->pdata);
}

/* Adds the values that the loader has chosen because a queue is active. `laid` is the tree of `scenario`. */
static void defaults_add(const struct generator *generator, struct tree_node *shown, const struct tree_node *laid,
                         const struct scenario *scenario)
{
    const struct tree_node *queues = tree_get(laid, "queues");
    for (guint i = 0; i < tree_count(queues); i++) {
        if (scenario->queues[i].replication != REPLICATION_ACTIVE)
            continue;
        struct tree_node *queue = tree_open(tree_open(shown, "queues"), tree_name_at(queues, i));
        uint32_t replicas = bits_count(scenario->queues[i].replicas);
        g_autofree char *count = g_strdup_printf("%u", replicas);
        if (!tree_get(queue, "confirm-after") && !scenario->queues[i].writes_one)
            text_put(queue, "confirm-after", active_confirm_after(&scenario->queues[i]));
        if (replicas < scenario_brokers(scenario))
            text_put(queue, "replicas", count);
    }
    struct tree_node *filled = design_defaults_fill(generator->loading, laid);
    const struct tree_node *consumers = tree_get(filled, "consumers");
    for (guint i = 0; i < tree_count(consumers); i++) {
        const struct tree_node *before = tree_get(tree_entry(laid, "consumers", i), "dedupe");
        const struct tree_node *after = tree_get(tree_value_at(consumers, i), "dedupe");
        if (after && (!before || tree_count(before) < tree_count(after)))
            tree_put(tree_open(tree_open(shown, "consumers"), tree_name_at(consumers, i)), "dedupe", tree_copy(after));
    }
    tree_free(filled);
}

/* The settings of a variant as a text. NULL: it is invalid, and the caller frees the problem. */
static char *variant_text(const struct generator *generator, const struct tree_node *overlay, char **ret_problem)
{
    struct tree_node *laid = overlay_laid(generator->calm, overlay), *shown = tree_copy(overlay);
    struct scenario *scenario = scenario_try(generator->loading, laid, ret_problem);
    if (scenario)
        defaults_add(generator, shown, laid, scenario);
    char *text = scenario ? overlay_text(shown) : NULL;
    g_clear_pointer(&scenario, scenario_free);
    tree_free(shown);
    tree_free(laid);
    return text;
}

/* ---- the variants ---- */

static void variants_describe(const struct generator *generator, struct tree_node *root)
{
    struct tree_node *variants = tree_get(root, "variants"), *generated = tree_open(root, "generated");
    tree_remove(generated, "designs");
    tree_remove(generated, "unsupported");
    tree_remove(generated, "unsupported-by");
    for (guint i = 0; i < tree_count(variants);) {
        g_autofree char *name = g_strdup(tree_name_at(variants, i)), *problem = NULL;
        g_autofree char *settings = variant_text(generator, tree_open(variants, name), &problem);
        text_put(tree_open(generated, settings ? "designs" : "unsupported"), name, settings ? settings : problem);
        if (design_named(name) < DESIGNS && !profile_has_design(generator->profile, design_named(name))) {
            g_autofree char *release = profile_release(generator->profile);
            text_put(tree_open(generated, "unsupported-by"), name, release);
        }
        if (settings)
            i++;
        else
            tree_remove(variants, name);
    }
    const struct tree_node *unsupported = tree_get(generated, "unsupported");
    if (tree_count(variants) == 0 && tree_count(unsupported) > 0)
        problem_add(&generator->loading->problems, tree_get(generator->written, "queues")->at,
                    "--replication: no design can run. For %s, %s", tree_name_at(unsupported, 0),
                    tree_value_at(unsupported, 0)->text);
}

static bool value_is_carried(const struct tree_node *variants, const char *queue, const char *key,
                             const struct tree_node *value)
{
    for (guint i = 0; i < tree_count(variants); i++) {
        const struct tree_node *own = tree_get(tree_get(tree_get(tree_value_at(variants, i), "queues"), queue), key);
        if (own && g_strcmp0(own->text, value->text) == 0)
            return true;
    }
    return false;
}

static void unused_settings_note(const struct generator *generator, const struct tree_node *variants)
{
    const struct tree_node *queues = tree_get(generator->written, "queues");
    for (guint i = 0; i < tree_count(queues); i++) {
        struct tree_node *queue = tree_copy(tree_value_at(queues, i));
        if (tree_get(queue, "replication"))
            tree_remove(queue, "replication");
        spelled_map_resolve(IN_QUEUE, queue);
        for (guint at = 0; at < tree_count(queue); at++) {
            const char *key = tree_name_at(queue, at);
            const struct tree_node *value = tree_value_at(queue, at);
            g_autofree char *shown = tree_inline(value);
            if (key_moves(key) && !value_is_carried(variants, tree_name_at(queues, i), key, value))
                problem_note(&generator->loading->problems, value->at, true,
                             "no design of --replication uses '%s: %s'. To give it to one, add --set "
                             "variants.DESIGN.queues.%s.%s=VALUE",
                             key, shown, tree_name_at(queues, i), key);
        }
        tree_free(queue);
    }
}

static void variants_make(const struct generator *generator, struct tree_node *root, const GArray *chosen)
{
    struct problems *problems = &generator->loading->problems;
    for (guint i = 0; i < chosen->len; i++) {
        enum design design = g_array_index(chosen, enum design, i);
        tree_put(tree_open(root, "variants"), design_names[design], design_overlay(generator, design));
    }
    for (uint32_t i = 0; problems->sets && problems->sets[i]; i++)
        if (g_str_has_prefix(problems->sets[i], SET_OF_VARIANT))
            set_lay(root, problems->sets[i], i + 1, problems);
    variants_describe(generator, root);
    unused_settings_note(generator, tree_get(root, "variants"));
}

/* Removes the keys of the queue's design, because each variant sets its own. `replication` stays, because the clients'
 * keys can depend on it. */
static void queue_strip(struct tree_node *queue)
{
    const char *replication = stored_tree_text(queue, "replication");
    bool replicated = *replication != '\0' && !g_str_equal(replication, "none");
    for (guint i = tree_count(queue); i-- > 0;) {
        g_autofree char *key = g_strdup(tree_name_at(queue, i));
        bool stays = g_str_equal(key, "replication") || (replicated && g_str_equal(key, "replicas"));
        if (key_moves(key) && !stays)
            tree_remove(queue, key);
    }
}

/* The designs are settings of the built-in broker, so any other model becomes a further variant. */
static void own_model_move(struct tree_node *root, struct tree_node *variants)
{
    const char *model = stored_tree_text(root, "model");
    if (*model == '\0' || g_str_equal(model, "broker"))
        return;
    g_autofree char *name = g_strconcat(design_named(model) < DESIGNS ? "own-" : "", model, NULL);
    for (const char *const *key = (const char *[]){"model", "model-settings", NULL}; *key; key++)
        if (tree_get(root, *key))
            tree_put(tree_open(variants, name), *key, tree_take(root, *key));
}

static struct tree_node *calm_copy(const struct tree_node *root)
{
    struct tree_node *calm = tree_copy(root);
    tree_remove(calm, "variants");
    tree_remove(calm, "faults");
    tree_remove(calm, "expect");
    return calm;
}

void designs_generate(struct loading *loading, struct tree_node *root, const char *list, bool with_faults)
{
    const struct tree_node *queues = tree_get(root, "queues");
    if (tree_key(root, "variants"))
        problem_note(&loading->problems, tree_key(root, "variants")->at, true, "--replication replaces these variants");
    tree_remove(root, "variants");
    own_model_move(root, tree_open(root, "variants"));
    struct generator generator = {.loading = loading,
                                  .written = calm_copy(root),
                                  .profile = profile_find(broker_profiles, stored_tree_text(root, "profile")),
                                  .with_faults = with_faults};
    g_autoptr(GArray) chosen = designs_parse(&generator, list);
    for (guint i = 0; i < tree_count(queues); i++)
        queue_strip(tree_value_at(queues, i));
    generator.calm = calm_copy(root);
    struct scenario *base = problems_any(&loading->problems) ? NULL : scenario_try(loading, generator.calm, NULL);
    if (base) /* otherwise, the loader reports why not */
        variants_make(&generator, root, chosen);
    g_clear_pointer(&base, scenario_free);
    tree_free(generator.calm);
    tree_free(generator.written);
}
