#include "sim/scenario/evidence.h"

#include "sim/scenario/load_profile.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/recorded.h"
#include "sim/scenario/rules_used.h"
#include "sim/scenario/situations.h"

#define OWN_BROKER "describes only crashq's own broker"

static void word_add(GPtrArray *words, const char *word)
{
    if (!g_ptr_array_find_with_equal_func(words, word, g_str_equal, NULL))
        g_ptr_array_add(words, (char *)word);
}

static void words_append(GString *line, const char *label, const GPtrArray *words)
{
    for (guint i = 0; i < words->len; i++)
        g_string_append_printf(line, "%s%s", i == 0 ? label : ", ", (const char *)words->pdata[i]);
}

/* Whether a value differs from that of the profile, or else from the default. */
static bool value_is_own(const struct tree_node *value, const struct key *key)
{
    if (value->row || value->kind == TREE_TEXT) {
        g_autofree char *written = value->text ? g_strdup(value->text) : tree_inline(value);
        return g_strcmp0(written, value->row ? value->row->value : key->fallback) != 0;
    }
    bool own = false, map = value->kind == TREE_MAP;
    for (guint i = 0; !own && i < value->items->len; i += 1 + map) {
        const struct key *inner = map ? key_find(key->inner, ((struct tree_node *)value->items->pdata[i])->text) : key;
        own = !inner || value_is_own(value->items->pdata[i + map], inner);
    }
    return own;
}

/* Adds the keys with which the scenario changes the behaviour of the broker. */
static void changes_add(GPtrArray *changes, const struct tree_node *map, enum key_place place)
{
    static const char *const of_setup[] = {"nodes", "boot-time", "cpu",      "connect",
                                           "disk",  "replicas",  "recovery", NULL};
    static const char *const of_rules[] = {
        "ttl",    "max-length", "max-bytes", "overflow", "dead-letter", "priorities", "single-active-consumer",
        "memory", NULL};
    for (guint i = 0; i < map->items->len; i += 2) {
        const struct tree_node *name = map->items->pdata[i], *value = map->items->pdata[i + 1];
        bool setup = g_strv_contains(of_setup, name->text) || (g_str_equal(name->text, "replication") && !value->row);
        if (!setup && !g_strv_contains(of_rules, name->text) && value_is_own(value, key_find(place, name->text)))
            word_add(changes, name->text);
    }
}

static void clients_add(GPtrArray *clients, const struct tree_node *root, const char *section)
{
    const struct tree_node *group;
    for (guint i = 0; (group = tree_entry(root, section, i)) != NULL; i++) {
        const struct tree_node *client = tree_get(group, "client");
        if (client && !g_str_equal(client->text, PROFILE_NONE) && !g_str_equal(client->text, RECORDED_CLIENT))
            word_add(clients, client->text);
    }
}

static void measured_append(GString *line, const struct scenario *scenario, const struct tree_node *root,
                            const struct recorded_kind *kind, unsigned queues)
{
    unsigned quorum = (queues & FOR_QUORUM) != 0, single = (queues & FOR_SINGLE) != 0;
    unsigned cases = quorum * kind->quorum.cases + single * kind->single.cases;
    unsigned differing = quorum * kind->quorum.differing + single * kind->single.differing;
    g_string_append_printf(
        line, "measured on %s %s for a %u s %s of one node under light load; the prediction %s in %u of %u cases",
        scenario->profile->title, kind->version, kind->length_s, kind->fault, differing > 0 ? "DIFFERS" : "agrees",
        differing > 0 ? differing : cases, cases);
    if (differing > 0)
        g_string_append(line, " (docs/reference/fidelity.md)");
    if ((fault_effects(scenario->faults) & FAULT_LOSES_POWER) != 0)
        g_string_append(line, "; the real disk lost nothing");
    g_autoptr(GPtrArray) clients = g_ptr_array_new();
    clients_add(clients, root, "producers");
    clients_add(clients, root, "consumers");
    words_append(line, "; not measured: client ", clients);
}

static void gaps_append(GString *line, const struct scenario *scenario, unsigned queues)
{
    g_autoptr(GPtrArray) rules = g_ptr_array_new();
    unsigned situations = situations_of(scenario);
    if ((situations & WHEN_DISK_DAMAGED) != 0) /* measured on no broker */
        word_add(rules, "its reaction to a damaged disk");
    if ((situations & WHEN_DISK_FAILS) != 0)
        word_add(rules, "its reaction to a disk error");
    for (const struct profile_gap *gap = scenario->profile->gaps; gap->rule; gap++)
        if ((gap->scope & queues) != 0 && (gap->when & situations) != 0 &&
            (gap->only == 0 || (gap->only & scenario->profile->member) != 0))
            word_add(rules, gap->rule);
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (scenario->faults[i].kind->unmodelled)
            word_add(rules, scenario->faults[i].kind->unmodelled);
    words_append(line, "; not modelled: ", rules);
}

/* NULL: the broker has all rules of the scenario, which are then in *ret_rules. */
static char *rules_refusal(const struct scenario *scenario, unsigned *ret_rules)
{
    const struct profile *profile = scenario->profile;
    unsigned of_cluster = rules_of_cluster(scenario), all = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        unsigned used = of_cluster | rules_of_queue(&scenario->queues[i]);
        unsigned foreign = used & ~(scenario->queues[i].quorum ? profile->quorum_rules : profile->rules);
        if (foreign != 0)
            return g_strdup_printf(OWN_BROKER ", because such a queue of %s %s does not have crashq's %s",
                                   profile->title, profile->version, rule_name(foreign));
        all |= used;
    }
    *ret_rules = all;
    return NULL;
}

static void rules_append(GString *line, const char *label, unsigned rules)
{
    for (unsigned rest = rules; rest != 0; rest &= rest - 1)
        g_string_append_printf(line, "%s%s", rest == rules ? label : ", ", rule_name(rest));
}

char *evidence_find(const struct scenario *scenario, const struct tree_node *root)
{
    const struct profile *profile = scenario->profile;
    const struct tree_node *queue;
    g_autoptr(GPtrArray) changes = g_ptr_array_new();
    unsigned queues = 0;
    if (scenario->exchange_count > 0 && !profile->exchanges)
        return g_strdup_printf(OWN_BROKER ", because %s has no exchanges", profile->title);
    changes_add(changes, tree_get(root, "cluster"), IN_CLUSTER);
    for (guint i = 0; (queue = tree_entry(root, "queues", i)) != NULL; i++) {
        if ((profile_queue_scope(queue) & profile->queues) == 0)
            return g_strdup_printf(OWN_BROKER ", because %s %s has no 'replication: %s'", profile->title,
                                   profile->version, tree_get(queue, "replication")->text);
        queues |= profile_queue_scope(queue);
        changes_add(changes, queue, IN_QUEUE);
    }
    if (!g_str_equal(tree_get(root, "profile-revision")->text, G_STRINGIFY(PROFILE_REVISION)))
        word_add(changes, "profile-revision");
    unsigned rules = 0;
    char *refusal = rules_refusal(scenario, &rules);
    if (refusal)
        return refusal;
    const struct recorded_kind *kind = changes->len == 0 && rules == 0 ? recorded_kind_of(scenario) : NULL;
    GString *line = g_string_new(NULL);
    if (kind)
        measured_append(line, scenario, root, kind, queues);
    else
        g_string_printf(line, "read in the source of %s %s (settings only), not measured", profile->title,
                        profile->version);
    rules_append(line, "; modelled on RabbitMQ 4.2: ", rules);
    words_append(line, "; the scenario changes ", changes);
    gaps_append(line, scenario, queues);
    return g_string_free(line, FALSE);
}

char *evidence_text(const struct scenario *scenario)
{
    if (scenario->model != MODEL_BROKER)
        return g_strdup("describes only this model");
    return g_strdup(scenario->evidence ? scenario->evidence : OWN_BROKER "; 'profile:' chooses a real one");
}
