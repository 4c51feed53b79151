/* Lists the brokers that `crashq import` knows, and chooses the number of nodes and the profile of an imported
 * scenario. A profile holds the simulator's settings for one version of a broker. */
#include "commands/deployment/import/internal.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/limits.h"
#include "sim/scenario/load_limits.h"
#include "sim/scenario/profiles/profile.h"

static const struct broker_row rows[] = {
    {BROKER_RABBITMQ, "RabbitMQ", definitions_convert},
    {BROKER_LAVINMQ, "LavinMQ", definitions_convert},
    {BROKER_NATS, "NATS", nats_convert},
    {BROKER_KAFKA, "Kafka", kafka_convert},
};

const struct broker_row *broker_row_of(unsigned brokers)
{
    const struct broker_row *row = rows;
    CHECK((brokers & BROKERS_ALL) != 0);
    while ((row->broker & brokers) == 0)
        row++;
    return row;
}

char *brokers_named(unsigned brokers)
{
    GString *names = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if ((rows[i].broker & brokers) != 0)
            g_string_append_printf(names, "%s%s", names->len > 0 ? " and " : "", rows[i].title);
    return g_string_free(names, FALSE);
}

unsigned broker_wanted(const struct import *import)
{
    const struct profile *profile = profile_find(broker_profiles, import_set_value(import, "profile="));
    for (size_t i = 0; profile != NULL && i < G_N_ELEMENTS(rows); i++)
        if (g_str_equal(rows[i].title, profile->title))
            return rows[i].broker;
    return 0;
}

static bool has_mirroring(const struct import *import)
{
    const struct tree_node *policy;
    for (guint i = 0; (policy = item_at(list_at(import->root, "policies"), i)) != NULL; i++)
        if (text_at(policy, "definition.ha-mode", NULL) != NULL)
            return true;
    return false;
}

static const struct profile *profile_guessed(const struct import *import, const char *title)
{
    if (import->broker == BROKER_RABBITMQ)
        return import->looks_old || has_mirroring(import) ? &profile_rabbitmq_3_13 : &profile_rabbitmq_4_2;
    bool is_old = import->looks_old || tree_get(import->settings, "zookeeper.connect") != NULL;
    return profile_of_version(title, is_old ? "3" : "999");
}

static bool is_same_release(const char *version, const char *other)
{
    size_t major = strcspn(other, "."),
           length = major + (other[major] != '\0' ? 1 + strcspn(other + major + 1, ".") : 0);
    return strncmp(version, other, length) == 0 && !g_ascii_isdigit(version[length]);
}

void profile_choose(struct import *import)
{
    const char *title = broker_row_of(import->broker)->title;
    const char *version = import->named_version != NULL ? import->named_version : "";
    const struct profile *profile = profile_find(broker_profiles, import_set_value(import, "profile="));
    bool chosen = profile != NULL && g_str_equal(profile->title, title);
    g_autofree char *newest = g_strconcat(version, ".999", NULL), *shown = problem_shown(version);
    if (!chosen)
        profile = profile_of_version(title, newest);
    bool floats = !chosen && strchr(version, '.') == NULL && profile == profile_of_version(title, "999");
    import->version_guessed = profile == NULL || floats;
    if (profile == NULL) {
        profile = profile_guessed(import, title);
        problem_note(&import->problems, NOWHERE, true,
                     "the file names no version, so it is read as %s: choose another with --set profile=NAME",
                     profile->name);
    } else if (!chosen && !is_same_release(version, profile->version)) {
        problem_note(&import->problems, NOWHERE, true, "the nearest profile for version %s is %s", shown,
                     profile->name);
    }
    import->profile = profile->name;
    import->version = import->broker == BROKER_LAVINMQ ? VERSION(4, 2) : VERSION(profile->from[0], profile->from[1]);
}

void nodes_choose(struct import *import)
{
    guint64 nodes = MAX(import->defaults.nodes_listed, import->defaults.nodes_hinted);
    nodes = import->nodes_named > 0 ? import->nodes_named : nodes;
    nodes = MAX(nodes, import->nodes_seen);
    const char *given = import_set_value(import, "cluster.nodes=");
    if (given != NULL)
        g_ascii_string_to_unsigned(given, 10, 1, NODES_MAX, &nodes, NULL); /* the loader judges other values */
    import->nodes_known = nodes > 0;
    import->nodes = (uint32_t)MAX(nodes, 1);
}

uint32_t replicas_fit(struct import *import, gint64 wanted, const char *kind, const char *name)
{
    uint32_t replicas = (uint32_t)MIN(wanted, import->nodes_known ? MIN(import->nodes, REPLICAS_MAX) : REPLICAS_MAX);
    if (replicas < wanted)
        notes_add(import->gaps, NOWHERE, "the cluster has too few nodes for all replicas", kind, name, NULL);
    import->nodes = MAX(import->nodes, replicas);
    return replicas;
}

static bool has_peer_discovery(const struct import *import)
{
    for (guint i = 0; item_at(import->settings, i) != NULL; i += 2)
        if (text_matches(item_at(import->settings, i)->text, "^cluster_formation\\.(peer_discovery_backend|classic)"))
            return true;
    return false;
}

/* RabbitMQ gives a quorum queue one replica on a single node, but Kafka and NATS refuse replicas that have no node. */
void nodes_note(struct import *import)
{
    const struct tree_node *containers = node_at(import->deployment, "containers");
    bool is_named = import->nodes_named > 0 || import->defaults.nodes_listed > 0 || import->defaults.nodes_hinted > 0;
    const char *reason = import->nodes_seen > 0 ? "the files show only the least number of nodes"
                         : import->has_export   ? "definitions name no nodes"
                                                : "the files name no nodes";
    g_autofree char *note =
        g_strdup_printf("%s, so the scenario has %u: change it with --set cluster.nodes=N", reason, import->nodes);
    if (import_set_value(import, "cluster.nodes=") != NULL)
        return;
    if (containers != NULL && !has_any(import->deployment, "joined") && !has_peer_discovery(import))
        import_unread(import, containers->at,
                      "no file joins the %s containers, but they are taken as one cluster: name its size with --set "
                      "cluster.nodes=N",
                      containers->text);
    if (!import->nodes_known && import->nodes > 1 && (import->broker & BROKERS_OF_AMQP) != 0)
        import_unread(import, NOWHERE, "%s", note);
    else if (!is_named && (import->served_hosts == NULL || import->nodes > 1))
        problem_note(&import->problems, NOWHERE, true, "%s", note);
}

bool queues_fit(struct import *import, guint count, const char *kinds)
{
    if (count > MIN(QUEUES_MAX, CLIENTS_MAX / 2))
        problem_add(&import->problems, NOWHERE,
                    "the files have %u %s, but a scenario with their clients can have at most %d: "
                    "remove some",
                    count, kinds, MIN(QUEUES_MAX, CLIENTS_MAX / 2));
    return !problems_any(&import->problems);
}
