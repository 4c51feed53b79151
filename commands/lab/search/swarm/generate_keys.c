/* Draws the settings of a random scenario of `crashq hunt --swarm`. Walks through the table of keys, and draws each key
 * that the scenario does not have yet. The order of the table matters: clients can name only the nodes and queues
 * before them. */
#include <string.h>

#include "commands/lab/search/swarm/generator.h"

/* Queues are named q1, q2, ..., producers p1, p2, ... If there are controllers c1, c2, ..., consumers are w1, w2,
 * ... */
static struct tree_node *entries_new(const struct generator *generator, const struct key *key, uint32_t count,
                                     struct place at)
{
    bool clashes = key->inner == IN_CONSUMER && setting(setting(generator->root, "cluster"), "controllers") != NULL;
    struct tree_node *entries = tree_collection(key->shape == KEY_NAMED ? TREE_MAP : TREE_LIST, at);
    for (uint32_t i = 0; i < count; i++) {
        g_autofree char *name = g_strdup_printf("%c%u", clashes ? 'w' : key->name[0], i + 1);
        if (key->shape == KEY_NAMED)
            tree_put(entries, name, tree_collection(TREE_MAP, at));
        else
            g_ptr_array_add(entries->items, tree_collection(TREE_MAP, at));
    }
    return entries;
}

static void entries_generate(struct generator *generator, const struct key *key, struct tree_node *entries,
                             uint64_t path)
{
    guint step = entries->kind == TREE_MAP ? 2 : 1;
    for (guint i = 0; i < entries->items->len / step; i++) {
        struct tree_node *entry = entries->items->pdata[i * step + step - 1];
        generator->entry = i;
        if (entry->kind == TREE_MAP)
            keys_generate(generator, key->inner, entry, path_below(path, "entry", i));
    }
    generator->entry = 0;
}

static void inside_generate(struct generator *generator, const struct key *key, struct tree_node *value, uint64_t path)
{
    if (key->shape == KEY_NAMED || key->shape == KEY_LIST)
        entries_generate(generator, key, value, path);
    else if (key->inner != IN_SCENARIO && key->inner != IN_PRODUCER) /* `publisher` takes only some producer keys */
        keys_generate(generator, key->inner, value, path);
}

/* "{}", or "{kind: a, zone: b}". The last value can be a mapping too. */
static struct tree_node *mapping_new(const char *text, struct place at)
{
    struct tree_node *map = tree_collection(TREE_MAP, at);
    g_autofree char *inside = g_strndup(text + 1, strlen(text) - 2);
    char *last = g_str_has_suffix(inside, "}") ? strstr(inside, ": {") : NULL;
    if (last != NULL)
        last[1] = '\0';
    g_auto(GStrv) words = g_strsplit_set(inside, ":,", -1);
    for (guint i = 0; i + 1 < g_strv_length(words); i += 2) {
        bool nested = last != NULL && words[i + 2] == NULL;
        tree_put(map, g_strstrip(words[i]),
                 nested ? mapping_new(last + 2, at) : tree_text(g_strstrip(words[i + 1]), at));
    }
    return map;
}

/* NULL: the key is left out. */
static struct tree_node *value_generate(struct generator *generator, const struct key *key, const char *range,
                                        uint64_t path)
{
    struct stream rng = generator_rng(generator, path);
    struct place at = generator_place(path);
    if (key->shape == KEY_NAMED || key->shape == KEY_LIST) {
        uint32_t count = generator_count(generator, range, &rng);
        if (key->inner != IN_FAULT)
            return entries_new(generator, key, count, at);
        struct tree_node *list = tree_collection(TREE_LIST, at);
        faults_generate(generator, list, count, path);
        return list;
    }
    g_autofree char *text = generator_text(generator, range, &rng);
    return text == NULL ? NULL : text[0] == '{' ? mapping_new(text, at) : tree_text(text, at);
}

/* A detector that only suspects gets a slower one that closes, because only that bounds the time of recovery. So does
 * every third other one, which then mostly only suspects. */
static void second_detector_generate(struct generator *generator, struct tree_node *cluster, uint64_t path)
{
    struct stream rng = generator_rng(generator, path);
    struct place at = generator_place(path);
    struct tree_node *first = tree_get(cluster, "detector");
    bool suspects = tree_get(first, "action") != NULL || tree_get(first, "margin") != NULL;
    g_autofree char *action = generator_text(generator, suspects ? "suspect" : "12*-|5*suspect|close", &rng);
    g_autofree char *timeout = generator_text(generator, "<1000..4000>ms", &rng);
    if (action == NULL || generator_gave_up(generator, path))
        return;
    struct tree_node *list = tree_collection(TREE_LIST, at), *second = tree_collection(TREE_MAP, at);
    tree_put(first, "action", tree_text(action, at));
    tree_put(second, "timeout", tree_text(timeout, at));
    g_ptr_array_add(list->items, tree_take(cluster, "detector"));
    g_ptr_array_add(list->items, second);
    tree_put(cluster, "detector", list);
}

/* Occasionally turns a constant rate into the peak of a curve. A separate generator leaves all other scenarios
 * unchanged. */
static void curve_generate(struct generator *generator, struct tree_node *producer, uint64_t path)
{
    struct stream rng = generator_rng(generator, path);
    g_autofree char *range = g_strdup_printf("30*-|{0s: 0/s, <time>: %s}|{0s: 1/s, <time>: %s, <time>: 0/s}",
                                             setting_text(producer, "rate"), setting_text(producer, "rate"));
    g_autofree char *text = generator_text(generator, range, &rng);
    if (text != NULL && !generator->check && !generator_gave_up(generator, path))
        tree_put(producer, "rate", mapping_new(text, generator_place(path)));
}

void key_draw(struct generator *generator, const struct key *key, struct tree_node *map, uint64_t path)
{
    uint64_t own = path_below(path, key->name, 0);
    struct tree_node *value = tree_get(map, key->name);
    if (value != NULL) {
        if (value->kind == TREE_MAP && key->shape != KEY_LIST && key->not_drawn == NULL)
            inside_generate(generator, key, value, own);
        return;
    }
    g_autofree char *range = generator_gave_up(generator, own) ? NULL : rules_range(generator, key, map, path);
    value = range != NULL ? value_generate(generator, key, range, own) : NULL;
    if (value == NULL)
        return;
    tree_put(map, key->name, value);
    if (value->kind != TREE_TEXT && key->inner != IN_FAULT)
        inside_generate(generator, key, value, own);
    if (value->kind == TREE_MAP && key->inner == IN_DETECTOR)
        second_detector_generate(generator, map, path_below(own, "entry", 1));
    if (value->kind != TREE_TEXT && value->items->len == 0 && !key->optional)
        tree_remove(map, key->name);
    if (key->place == IN_PRODUCER && g_str_equal(key->name, "rate"))
        curve_generate(generator, map, path_below(own, "curve", 0));
}

void keys_generate(struct generator *generator, enum key_place place, struct tree_node *map, uint64_t path)
{
    const struct key *queues = NULL; /* they follow the exchanges, to which they can send dead letters */
    for (const struct key *key = keys_of(place); key->name != NULL; key++) {
        if (key->place != place)
            continue;
        if (key->inner == IN_QUEUE)
            queues = key;
        else
            key_draw(generator, key, map, path);
        if (key->inner == IN_EXCHANGE && queues != NULL)
            key_draw(generator, queues, map, path);
    }
}
