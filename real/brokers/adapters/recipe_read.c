/* Parses a recipe, the YAML file that tells how to start a broker, and reports all its errors at once. It starts no
 * program.
 *
 * One function replaces the placeholders, both here and in a run. So a run meets none that the reader has not seen. */
#include "real/brokers/adapters/recipe.h"

#include <signal.h>

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/paste_repair.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define NAME_PATTERN "[A-Za-z][A-Za-z0-9_-]*"
#define PLACEHOLDER "\\{\\{ *(" NAME_PATTERN ") *\\}\\}"

/* ---- placeholders ---- */

struct filling {
    const struct broker_recipe *recipe;
    const struct tree_node *variables; /* of the node; NULL: it has none, or they do not apply here */
    uint32_t node;                     /* LIVE_NO_NODE: the text belongs to no node */
    const char (*addresses)[16];
    const char *data;
    struct problems *problems; /* NULL in a run */
    const struct tree_node *source;
};

static char *text_fill(const struct filling *filling, const char *text);

static bool is_built_in(const char *name)
{
    return g_regex_match_simple("^(node|data|address[0-9]*)$", name, 0, 0);
}

/* NULL: there is none with this name. The caller frees it. */
static char *placeholder_value(const struct filling *filling, const char *name)
{
    guint64 number = 0;
    if (g_str_has_prefix(name, "address") &&
        g_ascii_string_to_unsigned(name + strlen("address"), 10, 1, filling->recipe->node_count, &number, NULL))
        return g_strdup(filling->addresses[number - 1]);
    if (filling->node == LIVE_NO_NODE)
        return NULL;
    if (g_str_equal(name, "address"))
        return g_strdup(filling->addresses[filling->node]);
    if (g_str_equal(name, "node"))
        return g_strdup_printf("%u", filling->node + 1);
    if (g_str_equal(name, "data"))
        return g_strdup(filling->data);
    const struct tree_node *value = filling->variables != NULL ? tree_get(filling->variables, name) : NULL;
    if (value == NULL || value->kind != TREE_TEXT)
        return value != NULL ? g_strdup("") : NULL;
    struct filling inner = *filling;
    inner.variables = NULL;
    inner.source = value;
    return text_fill(&inner, value->text);
}

static void placeholder_refuse(const struct filling *filling, const char *name, int offset)
{
    const struct tree_node *source = filling->source;
    struct place at = source->at;
    for (int i = -1; source->block && i < offset; i++) /* the text begins in the line after the '|' */
        at = i < 0 || source->text[i] == '\n' ? (struct place){0, at.line + 1, 1} : at;
    g_autofree char *shown = problem_shown(name);
    uint32_t count = filling->recipe->node_count;
    if (g_str_has_prefix(name, "address") && is_built_in(name) && !g_str_equal(name, "address"))
        problem_add(filling->problems, at, "{{%s}} names no node: the recipe has %u, and counts from 1", shown, count);
    else if (filling->node == LIVE_NO_NODE)
        problem_add(filling->problems, at, "{{%s}} has no value here, outside of a node: use {{address1}}", shown);
    else if (filling->variables != NULL)
        problem_add(filling->problems, at, "node %u has no variable '%s': add it in 'nodes'", filling->node + 1, shown);
    else
        problem_add(filling->problems, at,
                    "unknown placeholder {{%s}}: use {{node}}, {{data}}, {{address}} or {{address1}}", shown);
}

static gboolean placeholder_append(const GMatchInfo *match, GString *text, gpointer context)
{
    const struct filling *filling = context;
    g_autofree char *name = g_match_info_fetch(match, 1), *value = placeholder_value(filling, name);
    int offset = 0;
    if (value != NULL)
        g_string_append(text, value);
    else if (filling->problems != NULL && g_match_info_fetch_pos(match, 0, &offset, NULL))
        placeholder_refuse(filling, name, offset);
    return filling->problems != NULL && problems_full(filling->problems);
}

static char *text_fill(const struct filling *filling, const char *text)
{
    g_autoptr(GRegex) placeholder = g_regex_new(PLACEHOLDER, G_REGEX_RAW, 0, NULL);
    return g_regex_replace_eval(placeholder, text, -1, 0, 0, placeholder_append, (void *)filling, NULL);
}

static struct filling filling_of(const struct broker_recipe *recipe, uint32_t node)
{
    const struct tree_node *own =
        recipe->nodes != NULL && node != LIVE_NO_NODE ? recipe->nodes->items->pdata[node] : NULL;
    return (struct filling){recipe, own != NULL && own->kind == TREE_MAP ? own : NULL, .node = node};
}

char *broker_recipe_fill(const struct broker_recipe *recipe, const char *text, uint32_t node,
                         const char (*addresses)[16], const char *data)
{
    struct filling filling = filling_of(recipe, node);
    filling.addresses = addresses;
    filling.data = data;
    return text_fill(&filling, text);
}

/* ---- values ---- */

struct reading {
    struct broker_recipe *recipe;
    struct problems problems;
};

enum scope { OF_NOTHING, OF_CLUSTER, OF_NODE }; /* of the placeholders in a text */

static void placeholders_check(struct reading *reading, const struct tree_node *value, enum scope scope)
{
    static const char addresses[LIVE_NODES_MAX][16];
    uint32_t count = scope == OF_NODE && reading->recipe->nodes != NULL ? reading->recipe->node_count : 1;
    guint known = reading->problems.items->len; /* the other nodes would repeat a problem */
    for (uint32_t node = 0; scope != OF_NOTHING && node < count && reading->problems.items->len == known; node++) {
        struct filling filling = filling_of(reading->recipe, scope == OF_NODE ? node : LIVE_NO_NODE);
        filling.addresses = addresses;
        filling.data = "";
        filling.problems = &reading->problems;
        filling.source = value;
        g_free(text_fill(&filling, value->text));
    }
}

/* NULL: the value is missing, or it is no text. */
static const char *text_read(struct reading *reading, const struct tree_node *value, const char *key, enum scope scope)
{
    if (value == NULL)
        return NULL;
    g_autofree char *shown = problem_shown(key);
    if (value->kind != TREE_TEXT) {
        problem_add(&reading->problems, value->at,
                    "'%s' takes a text: put it in quotes if it begins with '{' or '[', or contains ': '", shown);
        return NULL;
    }
    placeholders_check(reading, value, scope);
    return value->text;
}

/* The same for a text that must not be empty. */
static const char *words_read(struct reading *reading, const struct tree_node *value, const char *key, enum scope scope)
{
    const char *text = text_read(reading, value, key, scope);
    if (text == NULL || (!tree_null(value) && text[strspn(text, " \t\n")] != '\0'))
        return text;
    problem_add(&reading->problems, value->at, "'%s' has no value", key);
    return NULL;
}

/* Reads a mapping of texts whose keys match `pattern`, which `rule` explains. NULL: there is none. */
static const struct tree_node *texts_read(struct reading *reading, const struct tree_node *map, const char *pattern,
                                          const char *rule, enum scope scope)
{
    if (map != NULL && map->kind != TREE_MAP)
        problem_add(&reading->problems, map->at, "write lines of the form 'NAME: TEXT' here. %s", rule);
    if (map == NULL || map->kind != TREE_MAP)
        return NULL;
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *key = map->items->pdata[i];
        g_autofree char *shown = problem_shown(key->text);
        if (!g_regex_match_simple(pattern, key->text, G_REGEX_RAW | G_REGEX_DOLLAR_ENDONLY, 0))
            problem_add(&reading->problems, key->at, "'%s' is not a valid name. %s", shown, rule);
        text_read(reading, map->items->pdata[i + 1], key->text, scope);
    }
    return map;
}

/* 0: it is no such number. */
static uint32_t number_of(const struct tree_node *value, uint32_t max)
{
    guint64 number = 0;
    return value->kind == TREE_TEXT && g_ascii_string_to_unsigned(value->text, 10, 1, max, &number, NULL)
               ? (uint32_t)number
               : 0;
}

/* A single value counts as a list of one. NULL: there is no such item. */
static const struct tree_node *item_at(const struct tree_node *value, guint index)
{
    if (value != NULL && value->kind == TREE_LIST)
        return index < value->items->len ? value->items->pdata[index] : NULL;
    return index == 0 ? value : NULL;
}

/* ---- keys ---- */

static void nodes_read(struct reading *reading, const struct tree_node *nodes)
{
    struct broker_recipe *recipe = reading->recipe;
    recipe->node_count = nodes == NULL              ? 1
                         : nodes->kind == TREE_LIST ? nodes->items->len
                                                    : number_of(nodes, LIVE_NODES_MAX);
    if (recipe->node_count == 0 || recipe->node_count > LIVE_NODES_MAX) {
        problem_add(&reading->problems, nodes->at,
                    "'nodes' takes a number from 1 to %d, or a list with the variables of each node", LIVE_NODES_MAX);
        recipe->node_count = LIVE_NODES_MAX;
    } else if (nodes != NULL && nodes->kind == TREE_LIST) {
        recipe->nodes = nodes;
    }
    for (guint node = 0; recipe->nodes != NULL && node < recipe->node_count; node++)
        texts_read(reading, recipe->nodes->items->pdata[node], "^(?!(node|data|address[0-9]*)$)" NAME_PATTERN "$",
                   "A variable is a word, such as 'role', but not node, data or address", OF_NOTHING);
}

static void ports_read(struct reading *reading, const struct tree_node *ports)
{
    uint16_t *read = reading->recipe->ports;
    const struct tree_node *item;
    for (guint i = 0; (item = item_at(ports, i)) != NULL; i++) {
        if (i == RECIPE_PORTS_MAX) {
            problem_add(&reading->problems, item->at, "a recipe has at most %d ports", RECIPE_PORTS_MAX);
            return;
        }
        read[i] = (uint16_t)number_of(item, UINT16_MAX);
        if (read[i] == 0)
            problem_add(&reading->problems, item->at,
                        "a port is a number from 1 to 65535, as in 'ports: [1883, 8080]'");
        for (guint earlier = 0; read[i] != 0 && earlier < i; earlier++)
            if (read[earlier] == read[i])
                problem_add(&reading->problems, item->at, "the port %u is listed twice", read[i]);
    }
}

static void start_read(struct reading *reading, const struct tree_node *start)
{
    const struct tree_node *item;
    for (guint i = 0; (item = item_at(start, i)) != NULL; i++) {
        const char *command = words_read(reading, item, "start", OF_NODE);
        g_ptr_array_add(reading->recipe->start, (char *)command);
        if (command != NULL && *command == '-')
            problem_add(&reading->problems, item->at,
                        "each item of 'start' is a whole command: write a program and its options as one text");
    }
}

static void signal_read(struct reading *reading, const struct tree_node *value)
{
    static const char *const names[] = {"TERM", "INT", "QUIT", "HUP", "USR2"};
    static const int numbers[] = {SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR2};
    const char *text = value != NULL ? words_read(reading, value, "stop-signal", OF_NOTHING) : names[0];
    for (size_t i = 0; i < G_N_ELEMENTS(names) && text != NULL; i++)
        if (g_ascii_strcasecmp(text + (g_ascii_strncasecmp(text, "SIG", 3) == 0 ? 3 : 0), names[i]) == 0)
            reading->recipe->stop_signal = numbers[i];
    if (text != NULL && reading->recipe->stop_signal == 0)
        problem_add(&reading->problems, value->at, "'stop-signal' takes SIGTERM, SIGINT, SIGQUIT, SIGHUP or SIGUSR2");
}

static void keys_check(struct reading *reading, const struct tree_node *root)
{
    static const char *const names[] = {"name",  "install", "version", "nodes",       "ports",       "files",
                                        "start", "ready",   "leader",  "environment", "stop-signal", NULL};
    static const char *const needed[][2] = {{"start", "the command that runs a node"},
                                            {"ports", "the ports of a node, such as [1883]"},
                                            {"version", "a command that prints the version of the broker"}};
    g_autofree char *all = g_strjoinv(", ", (char **)names);
    g_autoptr(GPtrArray) meant = g_ptr_array_new();
    for (guint i = 0; i < root->items->len; i += 2) {
        const struct tree_node *key = root->items->pdata[i];
        if (g_strv_contains(names, key->text))
            continue;
        struct nearest nearest = {.text = key->text};
        for (const char *const *known = names; *known != NULL; known++)
            nearest_offer(&nearest, *known);
        g_autofree char *shown = problem_shown(key->text);
        if (nearest.best == NULL) {
            problem_add(&reading->problems, key->at, "unknown key '%s'; a recipe has %s", shown, all);
            continue;
        }
        problem_add(&reading->problems, key->at, "unknown key '%s', did you mean '%s'?", shown, nearest.best);
        g_ptr_array_add(meant, (char *)nearest.best);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(needed); i++) {
        const struct tree_node *value = tree_get(root, needed[i][0]);
        if (item_at(value, 0) == NULL && !g_ptr_array_find_with_equal_func(meant, needed[i][0], g_str_equal, NULL))
            problem_add(&reading->problems, (value != NULL ? value : root)->at, "a recipe needs '%s': %s", needed[i][0],
                        needed[i][1]);
    }
}

static void root_read(struct reading *reading, const struct tree_node *root)
{
    struct broker_recipe *recipe = reading->recipe;
    if (tree_get(root, "start") == NULL && (tree_get(root, "queues") != NULL || tree_get(root, "faults") != NULL)) {
        problem_add(&reading->problems, root->at, "this is a scenario, not a recipe: give it without --broker");
        return;
    }
    keys_check(reading, root);
    nodes_read(reading, tree_get(root, "nodes"));
    ports_read(reading, tree_get(root, "ports"));
    start_read(reading, tree_get(root, "start"));
    signal_read(reading, tree_get(root, "stop-signal"));
    recipe->name = words_read(reading, tree_get(root, "name"), "name", OF_NOTHING);
    recipe->install = words_read(reading, tree_get(root, "install"), "install", OF_NOTHING);
    recipe->version = words_read(reading, tree_get(root, "version"), "version", OF_NOTHING);
    if (recipe->version != NULL && g_regex_match_simple(PLACEHOLDER, recipe->version, G_REGEX_RAW, 0))
        problem_add(&reading->problems, tree_get(root, "version")->at,
                    "'version' runs before the nodes exist, so it has no placeholders");
    recipe->ready = words_read(reading, tree_get(root, "ready"), "ready", OF_NODE);
    recipe->leader = words_read(reading, tree_get(root, "leader"), "leader", OF_NODE);
    recipe->files = texts_read(reading, tree_get(root, "files"), "^(?!(.*/)?\\.\\.?(/|$))[^/\\n]+(/[^/\\n]+)*$",
                               "A file has a path inside the data folder, such as etc/broker.conf", OF_NODE);
    recipe->environment = texts_read(reading, tree_get(root, "environment"), "^[A-Za-z_][A-Za-z0-9_]*$",
                                     "A variable has letters, digits and '_', such as MQTT_URL", OF_CLUSTER);
}

/* The errors of YAML do not name these two causes. */
static void causes_add(struct reading *reading, const char *text)
{
    struct place at = {0, 1, 1};
    g_autofree char *repaired = pasted_repaired(text, strlen(text), &at);
    if (repaired != NULL)
        problem_add(&reading->problems, at, "the file has " PASTED_CHARACTERS ": replace them with plain ones");
    g_autoptr(GRegex) unquoted = g_regex_new("(: +|^ *- +)\\K" PLACEHOLDER, G_REGEX_RAW, 0, NULL);
    g_autoptr(GMatchInfo) match = NULL;
    g_autoptr(GPtrArray) problems = problems_list(&reading->problems);
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    uint32_t line = ((const struct scenario_problem *)problems->pdata[0])->line;
    int offset = 0;
    if (reading->recipe->tree == NULL && line >= 1 && line <= g_strv_length(lines) &&
        g_regex_match(unquoted, lines[line - 1], 0, &match) && g_match_info_fetch_pos(match, 0, &offset, NULL))
        problem_add(&reading->problems, (struct place){0, line, (uint32_t)offset + 1},
                    "put a value in quotes if it begins with a placeholder");
}

struct broker_recipe *broker_recipe_read(const char *file, const char *text, gsize length, GPtrArray **ret_problems)
{
    struct place first = {0, 1, 1};
    struct broker_recipe *recipe = g_new0(struct broker_recipe, 1);
    struct reading reading = {.recipe = recipe};
    problems_init(&reading.problems, file);
    recipe->start = g_ptr_array_new();
    recipe->text = memcpy(g_malloc0(length + 1), text, length);
    pasted_fence_blank(recipe->text);
    if (length >= LIVE_RECIPE_BYTES)
        problem_add(&reading.problems, first, "a recipe has less than %d KiB: let 'start' copy large files",
                    LIVE_RECIPE_BYTES >> 10);
    else
        recipe->tree = tree_read(recipe->text, length, first, &reading.problems);
    if (recipe->tree != NULL && recipe->tree->kind == TREE_MAP)
        root_read(&reading, recipe->tree);
    else if (!problems_any(&reading.problems))
        problem_add(&reading.problems, first,
                    "a recipe has the keys 'start', 'ports' and 'version'; 'crashq example mosquitto' prints one");
    if (problems_any(&reading.problems)) {
        causes_add(&reading, recipe->text);
        g_clear_pointer(&recipe, broker_recipe_free);
    }
    *ret_problems = problems_list(&reading.problems);
    problems_clear(&reading.problems);
    return recipe;
}

void broker_recipe_free(struct broker_recipe *recipe)
{
    g_clear_pointer(&recipe->tree, tree_free);
    g_ptr_array_unref(recipe->start);
    g_free(recipe->text);
    g_free(recipe);
}
