/* Writes the settings that tell a variant from the others into result.json, and the faults that all share. All variants
 * run with the same seeds, so these settings are the reason for each difference between their results. */
#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "commands/lab/run/internal.h"
#include "sim/scenario/keys.h"
#include "sim/scenario/path.h"
#include "sim/scenario/stored_tree.h"
#include "sim/scenario/yaml_tree.h"

struct settings {
    GPtrArray *written; /* char*: the paths that the user has written for some variant, and that differ */
    GPtrArray *values;  /* GHashTable for each variant: path -> YAML, also of defaults */
};

static bool is_written(const struct tree_node *node)
{
    return node->at.line != 0 && !node->supplied;
}

/* Returns whether the user has written the node, or a part of it. */
static bool node_note(GPtrArray *written, GHashTable *values, const char *path, const struct tree_node *node)
{
    static const char *const no_settings[] = {"name", "description", "expect", "vary", "check", NULL};
    bool named = node->kind == TREE_LIST && g_str_equal(path, "faults"), has_parts = false;
    for (guint i = 0; (named || node->kind == TREE_MAP) && i < node->items->len; i += named ? 1 : 2) {
        const struct tree_node *item = node->items->pdata[i];
        const char *key = named ? stored_tree_text(item, "name") : item->text;
        const char *quote = path_name_is_plain(key) ? "" : "\"";
        g_autofree char *below = g_strconcat(path, *path != '\0' ? "." : "", quote, key, quote, NULL);
        if (!g_strv_contains(no_settings, below))
            has_parts |= node_note(written, values, below, named ? item : node->items->pdata[i + 1]);
    }
    g_hash_table_insert(values, g_strdup(path), tree_inline(node));
    if (!has_parts && is_written(node))
        g_ptr_array_add(written, g_strdup(path));
    return has_parts || is_written(node);
}

static bool setting_differs(const struct settings *settings, const char *path)
{
    for (guint i = 1; i < settings->values->len; i++)
        if (g_strcmp0(g_hash_table_lookup(settings->values->pdata[0], path),
                      g_hash_table_lookup(settings->values->pdata[i], path)) != 0)
            return true;
    return false;
}

/* `orders: {}` differs from `orders: {ttl: 1s}` only by the part, which has its own path. */
static bool setting_is_covered(const struct settings *settings, const char *path)
{
    g_autofree char *prefix = g_strconcat(path, ".", NULL);
    bool covered = false;
    for (guint i = 0; i < settings->written->len; i++)
        covered |= g_str_has_prefix(settings->written->pdata[i], prefix);
    return covered;
}

struct settings *settings_new(const GPtrArray *variants, const struct scenario *base)
{
    struct settings *settings = g_new(struct settings, 1);
    g_autoptr(GPtrArray) written = g_ptr_array_new_with_free_func(g_free), recordings = resume_recordings(base);
    settings->written = g_ptr_array_new_with_free_func(g_free);
    settings->values = g_ptr_array_new_with_free_func((GDestroyNotify)g_hash_table_unref);
    for (guint i = 0; i < variants->len; i++) {
        struct tree_node *tree = tree_copy(((const struct scenario *)variants->pdata[i])->tree);
        recordings_take(recordings, variants->pdata[i], tree); /* so the stored scenario gives the same result */
        g_ptr_array_add(settings->values, g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free));
        node_note(written, settings->values->pdata[i], "", tree);
        tree_free(tree);
    }
    for (guint i = 0; i < written->len; i++)
        if (setting_differs(settings, written->pdata[i]) &&
            !g_ptr_array_find_with_equal_func(settings->written, written->pdata[i], g_str_equal, NULL))
            g_ptr_array_add(settings->written, g_strdup(written->pdata[i]));
    return settings;
}

void settings_free(struct settings *settings)
{
    g_ptr_array_unref(settings->written);
    g_ptr_array_unref(settings->values);
    g_free(settings);
}

void settings_json(struct json *json, const struct settings *settings, guint variant)
{
    json_open(json, "settings", '{');
    for (guint i = 0; i < settings->written->len; i++) {
        const char *path = settings->written->pdata[i];
        const char *value = g_hash_table_lookup(settings->values->pdata[variant], path);
        if (value != NULL && !(strchr("{[", *value) != NULL && setting_is_covered(settings, path)))
            json_string(json, path, value);
    }
    json_close(json, '}');
}

/* "kill leader" for each fault. */
static GStrv faults_words(const struct scenario *scenario)
{
    const struct tree_node *faults = tree_get(scenario->tree, "faults");
    GStrv words = g_new0(char *, scenario->fault_count + 1);
    for (guint i = 0; faults != NULL && faults->kind == TREE_LIST && i < MIN(faults->items->len, scenario->fault_count);
         i++) {
        const char *action = scenario->faults[i].kind->keys[0].name;
        const struct tree_node *target = stored_tree_member(faults->items->pdata[i], action);
        g_autofree char *text = target != NULL ? tree_inline(target) : NULL;
        words[i] = g_strjoin(" ", action, text, NULL);
    }
    return words;
}

void shared_faults_json(struct json *json, const GPtrArray *variants)
{
    g_auto(GStrv) first = faults_words(variants->pdata[0]);
    for (guint i = 1; i < variants->len; i++) {
        g_auto(GStrv) own = faults_words(variants->pdata[i]);
        if (!g_strv_equal((const char *const *)first, (const char *const *)own))
            return;
    }
    json_open(json, "shared_faults", '[');
    for (char **fault = first; *fault != NULL; fault++)
        json_string(json, NULL, *fault);
    json_close(json, ']');
}
