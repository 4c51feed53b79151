/* Translates scenario files of older releases into the current format, for example the key `crashes` into `kills`.
 *
 * Files of formats 1 and 2 do not state their format, and some defaults differ between them. A key that only format 1
 * had identifies that format. Its defaults are then written into the tree, so the file keeps its meaning. */
#include "sim/scenario/spellings/formats.h"

#include <string.h>

#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/version.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

static const struct renamed_key {
    enum key_place place;
    const char *old, *now;
} renamed_keys[] = {
    {IN_FAULT, "crash", "kill"},    {IN_FAULT, "crash", "power-off"},
    {IN_FAULT, "kind", "kind"}, /* chooses between these two */
    {IN_CHECK, "crashes", "kills"}, {IN_CHECK, "power-losses", "power-offs"},
};

/* A check of format 1 visited every state within its bounds. */
static const struct {
    const char *key, *value;
} check_defaults[] = {
    {"kills", "1"},       {"power-offs", "0"},    {"disconnects", "1"},    {"suspicions", "0"},
    {"from", "boot"},     {"clients", "all"},     {"faults", "unlimited"}, {"reorderings", "unlimited"},
    {"reduced", "false"}, {"states", "10000000"},
};

static const char *const check_keys_since_format_2[] = {"kills",  "power-offs",  "stops", "clients",
                                                        "faults", "reorderings", "for",   "reduced"};

/* The value of a line `schema: N`, or NULL. */
static struct tree_node *schema_search(const char *text)
{
    static const char key[] = "schema: ";
    struct place at = {.line = 1, .column = sizeof key};
    for (; strncmp(text, key, strlen(key)) != 0; text++, at.line++) {
        text = strchr(text, '\n');
        if (!text)
            return NULL;
    }
    text += strlen(key);
    g_autofree char *number = g_strndup(text, strspn(text, G_CSET_DIGITS));
    return *number ? tree_text(number, at) : NULL;
}

/* A result stores some scenarios without `schema`, such as a shrunk one. They have the format of its result.json.
 * 0: the file is not part of a result. */
static guint64 format_of_folder(const char *file)
{
    g_autofree char *name = g_path_get_basename(file), *folder = g_path_get_dirname(file);
    g_autofree char *path = g_build_filename(folder, "result.json", NULL), *text = NULL;
    bool stored = g_str_equal(name, "scenario.yaml") || g_str_equal(name, "fixed.yaml") ||
                  g_pattern_match_simple("seed-*.yaml", name);
    if (!stored || !g_file_test(path, G_FILE_TEST_IS_REGULAR) || !g_file_get_contents(path, &text, NULL, NULL))
        return 0;
    const char *schema = strstr(text, "\"crashq\":") ? strstr(text, "\"schema\":") : NULL;
    guint64 format = schema ? g_ascii_strtoull(strchr(schema, ':') + 1, NULL, 10) : 0;
    return MIN(format, CRASHQ_FORMAT);
}

char *format_stated(const char *text, guint64 format)
{
    struct tree_node *schema = schema_search(text);
    bool lacks = !schema && format > 0 && g_ascii_isalpha(*text);
    tree_free(schema);
    return lacks ? g_strdup_printf("%s\nschema: %" G_GUINT64_FORMAT "\n", text, format) : g_strdup(text);
}

guint64 format_take(struct tree_node *root, const char *text, struct problems *problems)
{
    struct tree_node *schema = root && root->kind == TREE_MAP ? tree_take(root, "schema") : schema_search(text);
    guint64 format = schema ? 0 : format_of_folder(problems->file);
    problems->stored = schema || format > 0;
    if (!schema)
        return format > 0 ? format : CRASHQ_FORMAT;
    if (schema->kind != TREE_TEXT || !g_ascii_string_to_unsigned(schema->text, 10, 1, G_MAXUINT64, &format, NULL))
        problem_add(problems, schema->at, "'schema' is the number of the file's format: write %d", CRASHQ_FORMAT);
    if (format > CRASHQ_FORMAT) {
        problems_forget(problems);
        problem_add(problems, schema->at,
                    "the file has format %" G_GUINT64_FORMAT ", but crashq " CRASHQ_VERSION
                    " reads formats up to %d: install a newer crashq",
                    format, CRASHQ_FORMAT);
    }
    tree_free(schema);
    return format;
}

static const char *text_under(const struct tree_node *map, const char *key)
{
    const struct tree_node *node = tree_get(map, key);
    return node && node->kind == TREE_TEXT ? node->text : "";
}

static void text_replace(struct tree_node *node, const char *text)
{
    g_free(node->text);
    node->text = g_strdup(text);
}

static void default_put(struct tree_node *map, const char *key, const char *value)
{
    if (!tree_get(map, key))
        tree_put(map, key, tree_text(value, (struct place){0}));
}

/* A reproducer lists every value. Before 0.10.0, a missing `dedupe` or `shared` meant none, even on an active queue. */
char *format_reproducer_translate(const char *text, const char *release)
{
    bool is_older = release == NULL || g_pattern_match_simple("0.?.*", release);
    struct tree_node *root = is_older ? stored_tree_parse(text) : NULL, *consumer;
    bool changed = false;
    for (guint i = 0; (consumer = tree_entry(root, "consumers", i)) != NULL; i++) {
        const struct tree_node *queue = tree_get(tree_get(root, "queues"), text_under(consumer, "queue"));
        if (!g_str_equal(text_under(queue, "replication"), "active"))
            continue;
        if (tree_get(consumer, "dedupe"))
            default_put(tree_open(consumer, "dedupe"), "shared", "false");
        else
            default_put(tree_open(consumer, "dedupe"), "window", "0");
        changed = true;
    }
    char *translated = changed ? tree_yaml(root) : g_strdup(text);
    tree_free(root);
    return translated;
}

void format_rename(struct tree_node *map, const char *old, const char *now, struct problems *problems)
{
    if (g_str_equal(old, now) || !tree_get(map, old))
        return;
    if (!tree_get(map, now)) {
        tree_rename(map, old, now);
        return;
    }
    problem_add(problems, tree_key(map, old)->at, "'%s' stands for '%s' here: remove one of them", old, now);
    tree_remove(map, old);
}

/* The key with the target of a crash, in any spelling. NULL for other faults. */
static const char *crash_key(const struct tree_node *fault)
{
    static const char *const actions[] = {"crash", "kill", "power-off"};
    for (size_t i = 0; i < G_N_ELEMENTS(actions); i++)
        if (tree_get(fault, actions[i]))
            return actions[i];
    return NULL;
}

static void crash_translate(struct tree_node *fault, guint number, struct problems *problems)
{
    const char *action = crash_key(fault), *target = text_under(fault, action);
    const struct tree_node *kind = tree_get(fault, "kind");
    uint8_t power = 0;
    char *problem = kind ? value_word(text_under(fault, "kind"), "process|power", &power) : NULL;
    if (problem)
        problem_take(problems, kind->at, problem);
    tree_remove(fault, "kind");
    bool of_client = g_str_has_prefix(target, "producer ") || g_str_has_prefix(target, "consumer ");
    if (of_client && g_str_equal(text_under(fault, "disk"), "keep"))
        tree_remove(fault, "disk");
    g_autofree char *name = g_strdup_printf("%s%u", action, number); /* paths and results refer to it */
    if (!tree_get(fault, "name"))
        tree_put(fault, "name", tree_text(name, fault->at));
    format_rename(fault, action, power ? "power-off" : "kill", problems);
}

/* Returns whether there was an old spelling. `changed`: a `kind` can also belong to a crash that is translated. */
static bool faults_translate(struct tree_node *faults, bool changed, struct problems *problems)
{
    bool found = false;
    for (guint i = 0, number = 0; faults && faults->kind == TREE_LIST && i < faults->items->len; i++) {
        struct tree_node *fault = faults->items->pdata[i];
        number += !fault_is_ending(fault);
        if (tree_get(fault, "crash") || (changed && crash_key(fault) && tree_get(fault, "kind"))) {
            crash_translate(fault, number, problems);
            found = true;
        }
    }
    return found;
}

static void check_values_translate(struct tree_node *check)
{
    if (g_str_equal(text_under(check, "reconnects"), "unlimited"))
        text_replace(tree_get(check, "reconnects"), "any");
    const char *states = text_under(check, "states");
    size_t digits = strspn(states, G_CSET_DIGITS);
    if (digits > 0 && g_str_equal(states + digits, "M")) {
        g_autofree char *count = g_strdup_printf("%.*s000000", (int)digits, states);
        text_replace(tree_get(check, "states"), count);
    }
}

/* `old`: the file is known to have format 1. */
static void check_translate(struct tree_node *check, bool old, struct problems *problems)
{
    if (!check || check->kind != TREE_MAP)
        return;
    bool newer = false;
    for (size_t i = 0; i < G_N_ELEMENTS(check_keys_since_format_2); i++)
        newer = newer || tree_get(check, check_keys_since_format_2[i]);
    for (size_t i = 0; i < G_N_ELEMENTS(renamed_keys); i++)
        if (renamed_keys[i].place == IN_CHECK && tree_get(check, renamed_keys[i].old)) {
            format_rename(check, renamed_keys[i].old, renamed_keys[i].now, problems);
            old = true;
        }
    check_values_translate(check);
    for (size_t i = 0; old && !newer && i < G_N_ELEMENTS(check_defaults); i++)
        default_put(check, check_defaults[i].key, check_defaults[i].value);
}

/* RabbitMQ's two types of queues have an exact translation. For other values, an error gives advice. */
static void queue_types_translate(struct tree_node *queues)
{
    for (guint i = 1; queues && queues->kind == TREE_MAP && i < queues->items->len; i += 2) {
        struct tree_node *queue = queues->items->pdata[i];
        const char *key = tree_get(queue, "type") ? "type" : "x-queue-type";
        bool classic = g_str_equal(text_under(queue, key), "classic");
        if (tree_get(queue, "replication") || (!classic && !g_str_equal(text_under(queue, key), "quorum")))
            continue;
        text_replace(tree_get(queue, key), classic ? "none" : "quorum");
        tree_rename(queue, key, "replication");
    }
}

const char *const format_dropped_keys[] = {"simulator-revision", "profile-revision", NULL};

static void revisions_drop(struct tree_node *root, struct problems *problems)
{
    problems->guesses_units |= g_str_equal(text_under(root, "simulator-revision"), "1");
    for (const char *const *key = format_dropped_keys; *key; key++) {
        if (tree_get(root, *key))
            problem_note(problems, tree_get(root, *key)->at, true, FORMAT_DROPPED_NOTE, *key);
        tree_remove(root, *key);
    }
}

void format_translate_file(struct tree_node *root, struct problems *problems)
{
    revisions_drop(root, problems);
    queue_types_translate(tree_get(root, "queues"));
    bool old = faults_translate(tree_get(root, "faults"), false, problems);
    check_translate(tree_get(root, "check"), old, problems);
    spellings_rename(root, problems);
}

void format_translate_changes(struct tree_node *root, struct problems *problems)
{
    revisions_drop(root, problems);
    queue_types_translate(tree_get(root, "queues"));
    faults_translate(tree_get(root, "faults"), true, problems);
    check_translate(tree_get(root, "check"), false, problems);
    spellings_rename(root, problems);
}

const char *format_key(enum key_place place, const struct tree_node *map, const char *name)
{
    const char *absent = NULL;
    for (const char *const *key = format_dropped_keys; place == IN_SCENARIO && *key; key++)
        if (path_names_equal(name, *key))
            return *key;
    for (size_t i = 0; i < G_N_ELEMENTS(renamed_keys); i++) {
        const struct renamed_key *key = &renamed_keys[i];
        bool old = path_names_equal(name, key->old);
        if (key->place != place || (!old && !path_names_equal(name, key->now)))
            continue;
        if (tree_get(map, key->now))
            return key->now;
        if (tree_get(map, key->old))
            return key->old;
        absent = old ? key->old : key->now;
    }
    return absent;
}

bool format_fault_is(const struct tree_node *fault, guint number, const char *name)
{
    g_autofree char *old = g_strdup_printf("crash%u", number);
    return crash_key(fault) && g_str_equal(name, old);
}
