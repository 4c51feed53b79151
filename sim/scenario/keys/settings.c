/* See settings.h. */
#include "sim/scenario/keys/settings.h"

#include <math.h>

#include "models/base/units.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

static void setting_clear(void *setting)
{
    g_free(((struct setting *)setting)->path);
}

/* `above` is the setting whose value has the keys of `place`. */
/* NOLINTNEXTLINE(misc-no-recursion): the table of keys limits the depth */
static void settings_add(GArray *all, struct setting above, enum key_place place, bool with_missing)
{
    const struct tree_node *map = above.node;
    if (map != NULL && map->kind == TREE_LIST) {
        for (guint i = 0; i < map->items->len; i++) {
            g_autofree char *path = g_strdup_printf("%s.%u", above.path, i + 1);
            settings_add(all, (struct setting){NULL, path, above.section, above.entry, map, map->items->pdata[i]},
                         place, false);
        }
        return;
    }
    for (const struct key *key = keys; key->name != NULL; key++) {
        if (key->place != place)
            continue;
        const struct tree_node *node = tree_count(map) > 0 ? tree_get(map, key->name) : NULL;
        bool of_stage = key->inner == IN_PRODUCER && tree_count(map) > 0 && tree_get(map, "publish-to") != NULL;
        bool implied = of_stage || key->inner == IN_DEDUPE || (with_missing && key->shape == KEY_MAP && !key->optional);
        if (node == NULL && !implied && !(with_missing && key->fallback != NULL))
            continue;
        struct setting one = {key, g_strconcat(above.path, ".", key->name, NULL), above.section, above.entry, map,
                              node};
        g_array_append_val(all, one);
        if (key->shape == KEY_MAP || implied || key->inner == IN_AUTOSCALE)
            settings_add(all, one, key->inner, implied);
    }
}

GArray *settings_of(const struct tree_node *tree)
{
    static const char *const sections[] = {"queues", "producers", "consumers", "dependencies"};
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct setting));
    g_array_set_clear_func(all, setting_clear);
    settings_add(all, (struct setting){NULL, "cluster", "cluster", "", tree, tree_get(tree, "cluster")}, IN_CLUSTER,
                 false);
    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        const struct tree_node *entries = tree_get(tree, sections[i]);
        for (guint at = 0; at < tree_count(entries); at++) {
            const char *name = tree_name_at(entries, at);
            g_autofree char *path =
                g_strdup_printf(path_name_is_plain(name) ? "%s.%s" : "%s.\"%s\"", sections[i], name);
            settings_add(all, (struct setting){NULL, path, sections[i], name, entries, tree_value_at(entries, at)},
                         key_find(IN_SCENARIO, sections[i])->inner, false);
        }
    }
    return all;
}

char *setting_value(const struct setting *setting)
{
    if (setting->node == NULL)
        return g_strdup(setting->key->fallback);
    return setting->node->kind == TREE_TEXT ? g_strdup(setting->node->text) : tree_inline(setting->node);
}

char *durations_scaled(const char *text, double factor, int64_t *ret_longest_ns)
{
    GString *scaled = g_string_new(NULL);
    *ret_longest_ns = 0;
    for (size_t length; *text != '\0'; text += length) {
        const char *range = strstr(text, "..");
        length =
            range == text ? 2 : MAX(MIN(strcspn(text, "(), "), range != NULL ? (size_t)(range - text) : SIZE_MAX), 1);
        g_autofree char *word = g_strndup(text, length);
        int64_t ns = 0;
        g_free(value_duration(word, &ns));
        *ret_longest_ns = MAX(*ret_longest_ns, ns);
        int64_t unit_ns = ns >= NS_PER_MS ? NS_PER_MS : 1;
        double units = fmin((double)ns * factor, (double)DURATION_MAX_NS) / (double)unit_ns;
        int64_t scaled_ns = MAX(llround(units), 1) * unit_ns, minute_ns = 60 * NS_PER_S;
        g_autofree char *changed = ns == 0 ? NULL
                                   : factor > 1 && scaled_ns % minute_ns == 0
                                       ? g_strdup_printf("%" G_GINT64_FORMAT "m", scaled_ns / minute_ns)
                                       : duration_text(scaled_ns);
        g_string_append(scaled, changed != NULL ? changed : word);
    }
    return g_string_free(scaled, FALSE);
}

int64_t durations_longest_ns(const char *text)
{
    int64_t longest_ns;
    g_free(durations_scaled(text, 1, &longest_ns));
    return longest_ns;
}

bool key_is_timeout(const struct key *key)
{
    static const char *const waits[] = {
        "alpha",   "acceptable-pause",    "poll",         "on-suspect",      "on-disconnect",
        "backoff", "controller-failover", "resend-after", "fall-back-after", NULL};
    return g_str_has_suffix(key->name, "timeout") || g_strv_contains(waits, key->name);
}
