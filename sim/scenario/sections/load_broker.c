/* Loads the section `broker` of a scenario, which selects a real broker in place of the simulator: its name, its
 * installation folder and extra lines of configuration. The loader starts no program, so it does not inspect that
 * folder. */
#include "sim/scenario/broker_names.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/real_keys.h"
#include "sim/scenario/yaml/value.h"

bool broker_is_built_in(const char *name)
{
    g_autofree char *problem = value_word(name, "none|" SCENARIO_BROKERS, &(uint8_t){0});
    return problem == NULL;
}

bool broker_is_shipped(const char *name)
{
    return g_strv_contains((const char *const[]){"redis", "valkey", "mosquitto", "artemis", "postgres", NULL}, name);
}

char *scenario_broker_dir(const char *directory, const char *written)
{
    g_autofree char *base = g_canonicalize_filename(directory, NULL);
    g_autofree char *path =
        g_str_has_prefix(written, "~/") ? g_build_filename(g_get_home_dir(), written + 2, NULL) : g_strdup(written);
    return g_canonicalize_filename(path, base);
}

/* A list of lines, or a text of several lines. */
static char **config_read(struct loading *loading, const struct tree_node *config)
{
    g_autoptr(GStrvBuilder) lines = g_strv_builder_new();
    bool listed = config->kind == TREE_LIST;
    for (guint i = 0; i < (listed ? config->items->len : 1); i++) {
        const struct tree_node *item = listed ? config->items->pdata[i] : config;
        if (item->kind != TREE_TEXT) {
            problem_add(&loading->problems, item->at,
                        "'config' takes lines of the broker's own file: put a line with a colon in quotes");
            continue;
        }
        g_auto(GStrv) parts = g_strsplit(item->text, "\n", -1);
        for (char **part = parts; *part != NULL; part++)
            if (**part != '\0')
                g_strv_builder_add(lines, *part);
    }
    return g_strv_builder_end(lines);
}

/* The file of a recipe becomes an absolute path. NULL: none, or a problem. */
static char *name_read(struct loading *loading, const struct tree_node *name)
{
    const char *text = bind_text(loading, name, "name");
    if (text == NULL || g_str_equal(text, "none"))
        return NULL;
    if (broker_is_built_in(text) || broker_is_shipped(text))
        return g_strdup(text);
    if (strpbrk(text, "./") != NULL)
        return scenario_broker_dir(loading->directory, text);
    g_autofree char *shown = problem_shown(text);
    problem_add(&loading->problems, name->at, "'name' takes " BROKER_NAMES_TEXT ", not '%s'", shown);
    return NULL;
}

static void files_check(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *faults = tree_get(root, "faults"), *section = tree_get(root, "broker");
    const struct tree_node *name = section != NULL && section->kind == TREE_MAP ? tree_get(section, "name") : NULL;
    for (guint i = 0; faults != NULL && faults->kind == TREE_LIST && i < faults->items->len; i++) {
        const struct tree_node *fault = faults->items->pdata[i];
        const struct tree_node *file = fault->kind == TREE_MAP ? tree_get(fault, "file") : NULL;
        if (file == NULL || bind_text(loading, file, "file") == NULL)
            continue;
        const struct tree_node *record = tree_get(fault, "record");
        if (record != NULL && g_strcmp0(record->text, "last") == 0)
            problem_add(&loading->problems, record->at, "a fault takes 'file' or 'record: last', not both");
        if (name == NULL || g_strcmp0(name->text, "none") == 0)
            problem_note(&loading->problems, file->at, true,
                         "the simulator ignores 'file', and damages a record: add --broker NAME to run a real broker");
    }
}

/* fault_templates.c applies it. */
static void fault_length_check(struct loading *loading, const struct tree_node *length)
{
    const char *text = length != NULL ? bind_text(loading, length, "fault-length") : NULL;
    int64_t ns = 0;
    g_autofree char *problem = text != NULL ? value_duration(text, &ns) : NULL;
    if (text != NULL && (problem != NULL || ns == 0))
        problem_add(&loading->problems, length->at, "'fault-length' takes a duration above 0, such as 1m");
}

/* The producers of a real run write to their partitions in turn, like those with keys. So must their prediction. */
static void partitions_fix(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].keys == 0)
            scenario->producers[i].keys = scenario->producers[i].lanes;
}

void load_broker(struct loading *loading, const struct tree_node *root)
{
    const struct tree_node *section = tree_get(root, "broker");
    struct scenario_broker *broker = &loading->scenario->broker;
    files_check(loading, root);
    if (section != NULL && section->kind == TREE_TEXT)
        problem_add(&loading->problems, tree_key(root, "broker")->at,
                    "write 'broker: {name: kafka}' to run a real broker, or 'profile: kafka' to simulate one");
    if (section == NULL || section->kind != TREE_MAP)
        return;
    const struct tree_node *name = tree_get(section, "name"), *dir = tree_get(section, "dir");
    const struct tree_node *config = tree_get(section, "config");
    const char *written = dir != NULL ? bind_text(loading, dir, "dir") : NULL;
    if (name != NULL)
        broker->name = name_read(loading, name);
    if (broker->name != NULL)
        partitions_fix(loading->scenario);
    if (written != NULL)
        broker->dir = scenario_broker_dir(loading->directory, written);
    if (config != NULL)
        broker->config = config_read(loading, config);
    fault_length_check(loading, tree_get(section, "fault-length"));
    if (real_keys_check != NULL && !problems_any(&loading->problems))
        real_keys_check(loading->scenario, section, &loading->problems);
    if (dir != NULL && dir->at.source > 0) /* --broker-dir has its own error */
        dir = NULL;
    const char *ignored = dir != NULL ? "dir" : config != NULL ? "config" : "workload";
    if (name == NULL && tree_get(section, ignored) != NULL)
        problem_note(&loading->problems, tree_get(section, ignored)->at, true,
                     "the simulator ignores 'broker.%s': add --broker NAME to run a real broker", ignored);
}
