/* Compares a scenario with the declaration of a model that is another program (models/contract/program.h), and reads
 * the key `model-settings`. A program would ignore the settings that it never hears of, and seem to pass their test. So
 * only the keys listed here may differ from their defaults. */
#include "sim/scenario/sections/load_model_program.h"

#include <math.h>
#include <string.h>

#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/value.h"

#define OF_CLIENTS "count queue connect zone connect-timeout tcp-timeout heartbeat-timers heartbeat-timeout retry "

// NOLINTBEGIN(bugprone-suspicious-missing-comma): each entry is one list of words
static const char *const supported_keys[KEY_PLACES] = {
    [IN_SCENARIO] =
        "schema name description model model-settings seed duration "
        "warm-up delivery-warm-up load-offset load-ends drain measures cluster network queues producers consumers "
        "faults expect check figures variants vary keep fault-sets generated",
    [IN_CLUSTER] = "nodes zones boot-time cpu connect disk detector client-detector balancer tcp-ack-delay tcp verify "
                   "sizes partition-handling",
    /* other variants can need these, so load_model.c only notes that they have no effect */
    [IN_QUEUE] = "replication replicas confirm-after fall-back-after ship election recovery catch-up min-in-sync "
                 "deliver-after failover ring rejoin unavailable durable fsync fsync-for fsync-below ack-buffer",
    [IN_PRODUCER] = OF_CLIENTS "rate rate-unit rate-column every arrivals closed-loop messages size "
                               "max-in-flight deadline socket-buffer batch job persistent",
    [IN_CONSUMER] = OF_CLIENTS "prefetch service dedupe autoscale after-disconnect heartbeats ack-every",
    [IN_CHECK] = "messages clients kills power-offs disk-errors corruptions stops disconnects suspicions restarts "
                 "timeouts faults reorderings for from properties ticks reconnects reduced states elections walks",
};
// NOLINTEND(bugprone-suspicious-missing-comma)

static bool is_default(const struct key *key, const struct tree_node *value)
{
    if (value->kind == TREE_TEXT)
        return tree_null(value) || g_strcmp0(value->text, key->fallback) == 0;
    for (guint i = 0; i < tree_count(value); i++) {
        const struct key *inner = key_find(key->inner, tree_name_at(value, i));
        if (inner == NULL || !is_default(inner, tree_value_at(value, i)))
            return false;
    }
    return value->kind == TREE_MAP ? !key->optional : value->items->len == 0;
}

static void keys_check(struct loading *loading, const struct program *program, enum key_place place,
                       const struct tree_node *map)
{
    g_auto(GStrv) supported = g_strsplit(supported_keys[place], " ", -1);
    for (guint i = 0; i < tree_count(map); i++) {
        const struct key *key = key_find(place, tree_name_at(map, i));
        if (key != NULL && !g_strv_contains((const char *const *)supported, key->name) &&
            !is_default(key, tree_value_at(map, i)))
            problem_add(&loading->problems, tree_value_at(map, i)->at,
                        "the model '%s' is a program, which cannot use '%s': remove the key", program->name, key->name);
    }
}

static void features_check(struct loading *loading, const struct program *program, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    struct place at = tree_get(root, "model")->at;
    if (scenario->queue_count > 1)
        problem_add(&loading->problems, at, "the model '%s' is a program, which has one queue: remove the others",
                    program->name);
    if (scenario->node_count < program->nodes_min || scenario->node_count > program->nodes_max)
        problem_add(&loading->problems, at, "the model '%s' needs at %s %u nodes: set cluster.nodes", program->name,
                    scenario->node_count < program->nodes_min ? "least" : "most",
                    CLAMP(scenario->node_count, program->nodes_min, program->nodes_max));
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        if (scenario->consumers[i].ack_every > 1 && !program->takes_multiple_acks)
            problem_add(&loading->problems, at,
                        "the model '%s' does not declare the feature 'multiple-acks': remove consumers.%s.ack-every",
                        program->name, scenario->consumers[i].name);
}

/* ---- settings ---- */

/* The value as the program gets it: the text itself, or a JSON literal. NULL: it has another type. */
static char *setting_value(const struct program_setting *setting, const char *text)
{
    bool truth;
    gint64 integer;
    g_autofree char *no_truth = value_bool(text, &truth);
    switch (setting->type) {
    case SETTING_BOOLEAN:
        return no_truth == NULL ? g_strdup(truth ? "true" : "false") : NULL;
    case SETTING_INTEGER:
        return g_ascii_string_to_signed(text, 10, G_MININT64, G_MAXINT64, &integer, NULL)
                   ? g_strdup_printf("%" G_GINT64_FORMAT, integer)
                   : NULL;
    case SETTING_NUMBER:
        return g_regex_match_simple("^-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]+)?\\z", text, G_REGEX_RAW, 0) &&
                       isfinite(g_ascii_strtod(text, NULL))
                   ? g_strdup(text)
                   : NULL;
    default:
        return g_strdup(text);
    }
}

static void setting_read(struct loading *loading, const struct program *program, const struct tree_node *name,
                         const struct tree_node *value)
{
    static const char *const types[] = {"a text", "true or false", "a whole number", "a number such as 0.5"};
    g_autoptr(GString) names = g_string_new(NULL);
    for (uint32_t i = 0; i < program->setting_count; i++) {
        const struct program_setting *setting = &program->settings[i];
        g_string_append_printf(names, "%s%s", i > 0 ? ", " : "choose from ", setting->name);
        if (!g_str_equal(setting->name, name->text))
            continue;
        char *text = value->kind == TREE_TEXT ? setting_value(setting, value->text) : NULL;
        if (text == NULL) {
            problem_add(&loading->problems, value->at, "'%s' must be %s", setting->name, types[setting->type]);
            return;
        }
        g_free(loading->scenario->model_settings[i]);
        loading->scenario->model_settings[i] = text;
        return;
    }
    g_autofree char *shown = problem_shown(name->text);
    problem_add(&loading->problems, value->at, "the model '%s' has no setting '%s': %s", program->name, shown,
                names->len > 0 ? names->str : "remove it, or declare it in the program");
}

static void settings_read(struct loading *loading, const struct program *program, const struct tree_node *given)
{
    char **values = loading->scenario->model_settings = g_new0(char *, program->setting_count + 1);
    for (uint32_t i = 0; i < program->setting_count; i++)
        values[i] = g_strdup(program->settings[i].fallback);
    if (given != NULL && given->kind != TREE_MAP && !tree_null(given))
        problem_add(&loading->problems, given->at, "'model-settings' needs names and values, such as {batch: 10}");
    for (guint i = 0; i < tree_count(given); i++)
        setting_read(loading, program, given->items->pdata[2 * (size_t)i], tree_value_at(given, i));
}

void load_model_program(struct loading *loading, const struct tree_node *root)
{
    struct scenario *scenario = loading->scenario;
    const struct model *model = &scenario_tables.models[scenario->model];
    const struct tree_node *settings = tree_get(root, "model-settings"), *group;
    if (settings != NULL)
        problem_note(&loading->problems, settings->at, model->program == NULL,
                     "'model-settings' has no effect: only a program of --model has such settings");
    if (model->program == NULL)
        return;
    scenario->added_model = model;
    settings_read(loading, model->program, settings);
    features_check(loading, model->program, root);
    keys_check(loading, model->program, IN_SCENARIO, root);
    keys_check(loading, model->program, IN_CLUSTER, tree_get(root, "cluster"));
    keys_check(loading, model->program, IN_CHECK, tree_get(root, "check"));
    keys_check(loading, model->program, IN_QUEUE, tree_entry(root, "queues", 0));
    for (guint i = 0; (group = tree_entry(root, "producers", i)) != NULL; i++)
        keys_check(loading, model->program, IN_PRODUCER, group);
    for (guint i = 0; (group = tree_entry(root, "consumers", i)) != NULL; i++)
        keys_check(loading, model->program, IN_CONSUMER, group);
}

char *model_advise(char *problem, const char *name)
{
    g_autofree char *bare = problem, *shown = problem_shown(name);
    return g_strdup_printf("%s%s For your own protocol, add --model '%s=COMMAND' if this command has that option", bare,
                           g_str_has_suffix(bare, "?") ? "" : ".", shown);
}
