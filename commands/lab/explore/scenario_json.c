/* Describes a loaded scenario as JSON for the web page of `crashq explore`: the settings that the user can change
 * (controls), and the faults for the timeline. It also gives the reason (excess) if the page must not run the scenario:
 * it is too large, is a parameter sweep, or starts a real broker. */
#include "commands/lab/explore/internal.h"

#include <math.h>

#include "analysis/text/numbers.h"
#include "models/base/check.h"
#include "models/base/variate.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/profiles/setting_names.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { CLOSED_LOOP_RATE = 1000 }; /* messages per second */
enum { ENTRIES_SHOWN = 3, FAULTS_SHOWN = 40, MESSAGES_MAX = 300000, CLIENTS_RUN_MAX = 500, QUEUES_RUN_MAX = 500 };

/* The table of keys has the help of each control, its words, and the replications that have it. */
static const struct control_row {
    const char *label;
    const char *section; /* it has a control for each entry; NULL: `path` begins at the top */
    const char *path;
    const char *values; /* to offer, for a key without words */
} controls[] = {
    {"Broker profile", NULL, "profile", NULL},
    {"Replication", "queues", "replication", NULL},
    {"Confirm after", "queues", "confirm-after", NULL},
    {"Copy to followers every", "queues", "ship.every", "0s|10ms|100ms|500ms|1s|2s"},
    {"Confirms", "producers", "confirms", "true|false"},
    {"Acks", "producers", "acks", NULL},
    {"Fsync", "queues", "fsync", NULL},
    {"Nodes", NULL, "cluster.nodes", "1|2|3|4|5|7"},
    {"Replicas", "queues", "replicas", "2|3|4|5"},
    {"Heartbeat of nodes", NULL, "cluster.detector.timeout", "100ms|200ms|500ms|1s|2s|5s|15s"},
    {"Heartbeat margin of nodes", NULL, "cluster.detector.alpha", "100ms|500ms|1s|3s|7s|15s"},
    {"Heartbeat of clients", NULL, "cluster.client-detector.timeout", "200ms|500ms|1s|2s|5s|10s|60s"},
    {"In a partition", NULL, "cluster.partition-handling", NULL},
    {"Balancing", "queues", "dispatch", NULL},
    {"Prefetch", "consumers", "prefetch", "1|2|10|100|1000|unlimited"},
    {"Job timeout", "consumers", "job-timeout", "1s|2s|4s|8s|30s"},
    {"Waiting calls", "dependencies", "max-length", "0|10|100|unlimited"},
    {"Rate", "producers", "rate", "1/s|5/s|10/s|20/s|50/s|100/s|200/s|1000/s"},
};

/* A key with its value in the scenario. */
struct setting {
    const struct key *key;
    const struct tree_node *value; /* NULL: the loader computes it */
    bool applies;                  /* to this replication or detector */
};

/* Of a list of detectors, the first one that has the key. */
static const struct tree_node *member_in(const struct tree_node *node, const char *name)
{
    for (guint i = 0; node != NULL && node->kind == TREE_LIST && i < node->items->len; i++)
        if (stored_tree_member(node->items->pdata[i], name) != NULL)
            return stored_tree_member(node->items->pdata[i], name);
    return stored_tree_member(node, name);
}

static struct setting setting_find(enum key_place place, const struct tree_node *map, const char *path)
{
    struct setting setting = {.value = map, .applies = true};
    g_auto(GStrv) names = g_strsplit(path, ".", -1);
    for (char **name = names; *name != NULL; name++) {
        setting.key = key_find(place, *name);
        setting.value = member_in(setting.value, *name);
        if (place == IN_QUEUE && setting.key->with != NULL)
            setting.applies = strstr(setting.key->with, stored_tree_text(map, "replication")) != NULL;
        if (setting.key->kinds != 0)
            setting.applies = setting.value != NULL;
        place = setting.key->inner;
    }
    return setting;
}

static void values_write(struct json *json, const struct control_row *control, const struct key *key,
                         const struct tree_node *map)
{
    bool active = g_str_equal(stored_tree_text(map, "replication"), "active");
    const char *words = control->values != NULL ? control->values
                        : g_str_equal(key->name, "confirm-after")
                            ? (active ? confirm_after_active : confirm_after_passive)
                        : key->words != NULL ? key->words
                                             : "none";
    g_auto(GStrv) values = g_strsplit(words, "|", -1);
    json_open(json, "values", '[');
    for (char **value = values; *value != NULL; value++)
        json_string(json, NULL, *value);
    for (size_t i = 0; g_str_equal(key->name, "profile") && broker_profiles[i] != NULL; i++)
        json_string(json, NULL, broker_profiles[i]->name);
    json_close(json, ']');
}

/* A producer's `acks` overrides its queue's `confirm-after`, which otherwise stands for the broker's setting. */
static bool producers_set_acks(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].acks != ACKS_AUTO)
            return true;
    return false;
}

/* `entry` is the name of `map` in the section of the control, or NULL. */
static void control_write(struct json *json, const struct scenario *scenario, const struct control_row *control,
                          const char *entry, const struct tree_node *map)
{
    enum key_place place = entry != NULL ? key_find(IN_SCENARIO, control->section)->inner : IN_SCENARIO;
    struct setting setting = setting_find(place, map, control->path);
    CHECK(setting.key != NULL);
    g_autofree char *path =
        entry != NULL ? setting_path(control->section, entry, control->path) : g_strdup(control->path);
    const char *unset = g_str_equal(path, "profile") ? "none" : setting.key->fallback;
    g_autofree char *value = setting.value == NULL                ? g_strdup(unset != NULL ? unset : "")
                             : setting.value->kind == TREE_TEXT   ? g_strdup(setting.value->text)
                             : g_str_equal(path, "cluster.nodes") ? g_strdup_printf("%u", setting.value->items->len)
                                                                  : tree_inline(setting.value);
    struct real_setting real = {0};
    if (g_str_equal(control->path, "acks"))
        setting.applies = producers_set_acks(scenario);
    if (!g_str_equal(control->path, "confirm-after") || !producers_set_acks(scenario))
        profile_setting_find(scenario, path, value, &real);
    g_autofree char *theirs = real.value;
    g_autofree char *named = real.name == NULL ? NULL : g_strconcat(real.name, theirs ? " = " : NULL, theirs, NULL);
    json_open(json, NULL, '{');
    json_string(json, "label", control->label);
    json_string(json, "entry",
                entry != NULL && tree_get(scenario->tree, control->section)->items->len > 2 ? entry : NULL);
    json_string(json, "path", path);
    json_string(json, "help", setting.key->line);
    json_string(json, "value", setting.applies ? value : NULL);
    json_string(json, "real", setting.applies ? named : NULL);
    values_write(json, control, setting.key, map);
    json_close(json, '}');
}

static void controls_write(struct json *json, const struct scenario *scenario)
{
    json_open(json, "controls", '[');
    for (const struct control_row *control = controls; control < controls + G_N_ELEMENTS(controls); control++) {
        const struct tree_node *section = control->section != NULL ? tree_get(scenario->tree, control->section) : NULL;
        if (control->section == NULL)
            control_write(json, scenario, control, NULL, scenario->tree);
        for (guint i = 0;
             section != NULL && section->kind == TREE_MAP && i < MIN(section->items->len, 2 * ENTRIES_SHOWN); i += 2)
            control_write(json, scenario, control, ((const struct tree_node *)section->items->pdata[i])->text,
                          section->items->pdata[i + 1]);
    }
    json_close(json, ']');
}

static double constant_seconds(const struct variate *variate)
{
    return variate->kind == VARIATE_CONSTANT ? in_seconds(variate->a) : NAN;
}

static char *unquoted_text(const struct tree_node *value)
{
    return value->kind == TREE_TEXT ? g_strdup(value->text) : tree_inline(value);
}

/* "kill n1", "delay 200ms of n3" or "chaos". The caller frees it. */
static char *fault_label(const struct tree_node *entry, const char *action)
{
    const struct tree_node *value = tree_get(entry, action), *of = tree_get(entry, "of");
    if (value->kind == TREE_MAP)
        return g_strdup(action);
    g_autofree char *text = unquoted_text(value), *links = of != NULL ? unquoted_text(of) : NULL;
    return g_strjoin(" ", action, text, links != NULL ? "of" : NULL, links, NULL);
}

/* A time is null if the run decides it. The animation then has it. */
static void fault_write(struct json *json, const struct tree_node *entry, const struct scenario_fault *fault)
{
    const struct fault_kind *kind = fault_entry_kind(entry);
    g_autofree char *name = fault_entry_name(entry, fault->entry);
    g_autofree char *label = fault_label(entry, kind->keys[0].name);
    bool moves = tree_get(entry, "at") != NULL && fault->random == NULL;
    json_open(json, NULL, '{');
    json_string(json, "name", name);
    json_string(json, "label", label);
    json_bool(json, "moves", moves);
    json_bool(json, "stretches", moves && kind->ends_with != NULL);
    json_number(json, "at", moves ? constant_seconds(&fault->at) : NAN);
    json_number(json, "length", fault->ends ? constant_seconds(&fault->length) : kind->ends_with == NULL ? 0 : NAN);
    json_close(json, '}');
}

void outline_write(struct json *json, const struct scenario *scenario)
{
    controls_write(json, scenario);
    json_open(json, "faults", '[');
    for (uint32_t i = 0; i < scenario->fault_count && scenario->faults[i].entry < FAULTS_SHOWN; i++)
        if (i == 0 || scenario->faults[i].entry != scenario->faults[i - 1].entry)
            fault_write(json, tree_get(scenario->tree, "faults")->items->pdata[scenario->faults[i].entry],
                        &scenario->faults[i]);
    json_close(json, ']');
    guint entries = scenario->fault_count > 0 ? scenario->faults[scenario->fault_count - 1].entry + 1 : 0;
    json_unsigned(json, "more_faults", entries - MIN(entries, FAULTS_SHOWN));
}

/* A closed loop has no rate, so it counts with a usual one. The patience of a task ends a misjudged run. */
static double messages_expected(const struct scenario *scenario, const struct scenario_producer *producer)
{
    double each = producer->arrivals == ARRIVALS_TRACE ? (double)producer->trace_count
                  : producer->arrivals == ARRIVALS_CLOSED_LOOP
                      ? in_seconds(scenario->duration_ns) * CLOSED_LOOP_RATE
                      : (double)scenario->duration_ns / fmax(1, (double)variate_mean(&producer->interval));
    return producer->count * (producer->messages > 0 ? fmin(each, (double)producer->messages) : each);
}

char *scenario_excess(const struct scenario *scenario)
{
    double messages = 0, clients = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        messages += messages_expected(scenario, &scenario->producers[i]);
        clients += scenario->producers[i].count;
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        clients += scenario->consumers[i].count;
    if (scenario->broker.name != NULL) /* also a guard: `broker.dir` names programs to start */
        return g_strdup("it starts a real broker");
    if (stored_tree_member(stored_tree_member(scenario->tree, "broker"), "workload") != NULL)
        return g_strdup("its workload needs a real broker, which you choose by adding --broker NAME");
    if (scenario->horizon_ns > 0)
        return g_strdup("with 'horizon', there is no single run to show");
    if (scenario->point_count > 0)
        return g_strdup_printf("'vary' makes it a sweep of %u combination%s", scenario->point_count,
                               scenario->point_count == 1 ? "" : "s");
    if (messages > MESSAGES_MAX)
        return g_strdup_printf("it has about %.0f messages, and the page runs at most %d", messages, MESSAGES_MAX);
    if (clients > CLIENTS_RUN_MAX || scenario_queue_total(scenario) > QUEUES_RUN_MAX)
        return g_strdup_printf("the page runs at most %d clients and %d queues", CLIENTS_RUN_MAX, QUEUES_RUN_MAX);
    return NULL;
}
