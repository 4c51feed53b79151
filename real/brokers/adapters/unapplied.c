/* Finds the settings of a scenario that crashq cannot apply to a real broker in virtual time. Such a run would hold
 * for another system than the scenario describes, so it must not begin.
 *
 * A stored scenario has all its defaults written. So a key counts only if its value differs from the one that the
 * scenario would have without it. */
#include "real/brokers/adapters/internal.h"

#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* The keys of nodes, links and queues that reach each broker, unless support.c refuses their values. */
static const char *const common[] = {"cluster.nodes",
                                     "cluster.controllers",
                                     "cluster.placement",
                                     "cluster.boot-time",
                                     "cluster.client-detector.kind",
                                     "cluster.client-detector.timeout",
                                     "cluster.disk",
                                     "cluster.memory",
                                     "cluster.disk-free-limit",
                                     "cluster.verify",
                                     "network.latency",
                                     "network.loss",
                                     "queues.*.kind",
                                     "queues.*.partitions",
                                     "queues.*.replication",
                                     "queues.*.replicas",
                                     "queues.*.recovery",
                                     "queues.*.confirm-after",
                                     "queues.*.fall-back-after",
                                     "queues.*.ship",
                                     "queues.*.min-in-sync",
                                     "queues.*.lag-timeout",
                                     "queues.*.delivery-limit",
                                     "queues.*.ttl",
                                     "queues.*.max-length",
                                     "queues.*.max-bytes",
                                     "queues.*.overflow",
                                     "queues.*.dead-letter",
                                     "queues.*.consumer-timeout",
                                     "queues.*.priorities",
                                     "queues.*.durable",
                                     "queues.*.single-active-consumer",
                                     "queues.*.fsync",
                                     NULL};

struct setting {
    GStrv names; /* of the keys from the root to it */
    char *pattern;
    const struct tree_node *value;
};

/* Whether `key` is `inner` or a key above it. */
static bool key_covers(const char *key, const char *inner)
{
    return g_str_has_prefix(inner, key) && (inner[strlen(key)] == '\0' || inner[strlen(key)] == '.');
}

static bool list_covers(const char *const *keys, const char *pattern)
{
    for (; keys != NULL && *keys != NULL; keys++)
        if (key_covers(*keys, pattern))
            return true;
    return false;
}

static bool is_of_clients(const char *pattern)
{
    return key_covers("producers", pattern) || key_covers("consumers", pattern);
}

bool live_setting_is_applied(const struct live_broker *broker, const char *pattern)
{
    if (list_covers(broker->settings, pattern) || list_covers(broker->applied, pattern))
        return true;
    return is_of_clients(pattern) ? live_applies(broker->title, pattern) : list_covers(common, pattern);
}

static void setting_clear(void *element)
{
    struct setting *setting = element;
    g_strfreev(setting->names);
    g_free(setting->pattern);
}

/* `names` leads to `node`. The second name below queues and clients is that of the user. */
static void settings_collect(const struct live_broker *broker, const struct tree_node *node, GPtrArray *names,
                             GArray *settings)
{
    for (guint i = 0; node->kind == TREE_MAP && i < node->items->len; i += 2) {
        g_ptr_array_add(names, ((const struct tree_node *)node->items->pdata[i])->text);
        settings_collect(broker, node->items->pdata[i + 1], names, settings);
        g_ptr_array_set_size(names, (gint)names->len - 1);
    }
    if (node->kind == TREE_MAP || names->len < 2)
        return;
    bool named = !g_str_equal(names->pdata[0], "cluster") && !g_str_equal(names->pdata[0], "network");
    g_autoptr(GStrvBuilder) path = g_strv_builder_new();
    g_autoptr(GString) pattern = g_string_new(NULL);
    for (guint i = 0; i < names->len; i++) {
        g_strv_builder_add(path, names->pdata[i]);
        g_string_append_printf(pattern, "%s%s", i > 0 ? "." : "", named && i == 1 ? "*" : (char *)names->pdata[i]);
    }
    if (!live_setting_is_applied(broker, pattern->str))
        g_array_append_vals(settings, &(struct setting){g_strv_builder_end(path), g_strdup(pattern->str), node}, 1);
}

/* The mapping that has the last name, or NULL. */
static const struct tree_node *parent_find(const struct tree_node *node, char *const *names)
{
    for (; names[1] != NULL && node != NULL && node->kind == TREE_MAP; names++)
        node = tree_get(node, *names);
    return node != NULL && node->kind == TREE_MAP ? node : NULL;
}

/* A mapping goes with its last key. */
static void setting_remove(struct tree_node *map, char *const *names)
{
    struct tree_node *inner = tree_get(map, *names);
    if (names[1] != NULL)
        setting_remove(inner, names + 1);
    if (names[1] == NULL || inner->items->len == 0)
        tree_remove(map, *names);
}

/* The scenario without these settings. NULL: it is not valid without them. */
static struct scenario *plain_load(const struct scenario *scenario, const GArray *settings)
{
    struct tree_node *root = tree_copy(scenario->tree);
    g_autoptr(GPtrArray) problems = NULL;
    for (guint i = 0; i < settings->len; i++)
        setting_remove(root, g_array_index(settings, struct setting, i).names);
    struct scenario *plain = scenario_load_tree(scenario->file, root, NULL, &problems);
    tree_free(root);
    return plain;
}

static bool setting_differs(const struct setting *setting, const struct scenario *plain)
{
    if (plain == NULL)
        return true;
    const struct tree_node *parent = parent_find(plain->tree, setting->names);
    const char *name = setting->names[g_strv_length(setting->names) - 1];
    const struct tree_node *usual = parent != NULL ? tree_get(parent, name) : NULL;
    g_autofree char *ours = tree_inline(setting->value), *theirs = usual != NULL ? tree_inline(usual) : NULL;
    return g_strcmp0(ours, theirs) != 0;
}

static void setting_refuse(const struct live_plan *plan, const struct setting *setting, GPtrArray *lines)
{
    g_autofree char *path = g_strjoinv(".", setting->names);
    g_autofree char *place = live_line_place(plan->shape->scenario, setting->value);
    live_line_add(lines, "%sa run on %s cannot apply '%s'. Remove it%s", place, plan->broker->title, path,
                  is_of_clients(setting->pattern) || key_covers("network", setting->pattern)
                      ? ", or use the simulator"
                      : ", or write the broker's own setting into broker.config");
}

/* A default that differs follows from a written setting, so only those are named. */
void live_unapplied_check(const struct live_plan *plan, GPtrArray *lines)
{
    static const char *const sections[] = {"cluster", "network", "queues", "producers", "consumers"};
    const struct scenario *scenario = plan->shape->scenario;
    g_autoptr(GArray) settings = g_array_new(FALSE, FALSE, sizeof(struct setting));
    g_array_set_clear_func(settings, setting_clear);
    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++) {
        g_autoptr(GPtrArray) names = g_ptr_array_new();
        g_ptr_array_add(names, (char *)sections[i]);
        if (tree_get(scenario->tree, sections[i]) != NULL)
            settings_collect(plan->broker, tree_get(scenario->tree, sections[i]), names, settings);
    }
    struct scenario *plain = plain_load(scenario, settings);
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *setting = &g_array_index(settings, struct setting, i);
        if (live_user_value(setting->value) != NULL && setting_differs(setting, plain))
            setting_refuse(plan, setting, lines);
    }
    scenario_free(plain);
}

static bool line_sets(const char *line, const char *names)
{
    g_autofree char *pattern = g_strdup_printf("^([^#]*[{,;])?\\s*[\"']?(%s)\\b", names);
    return g_regex_match_simple(pattern, line, G_REGEX_CASELESS, 0);
}

bool live_config_sets(const struct scenario *scenario, const char *names)
{
    for (char *const *line = scenario->broker.config; line != NULL && *line != NULL; line++)
        if (line_sets(*line, names))
            return true;
    return false;
}

static void line_check(const char *line, const char *const *reserved, GPtrArray *lines)
{
    for (; reserved != NULL && *reserved != NULL; reserved += 2)
        if (line_sets(line, reserved[0]))
            live_line_add(lines, "broker.config: crashq sets '%s' itself. Remove the line%s%s", line,
                          reserved[1] != NULL ? ", and use " : "", reserved[1] != NULL ? reserved[1] : "");
}

/* A line of the user must not undo what the run depends on, or be undone by it. */
void live_config_check(const struct live_plan *plan, GPtrArray *lines)
{
    for (char *const *config = plan->shape->scenario->broker.config; config != NULL && *config != NULL; config++) {
        line_check(*config, plan->broker->reserved, lines);
        if (plan->is_virtual)
            line_check(*config, plan->broker->reserved_virtual, lines);
    }
}
