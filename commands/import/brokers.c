#include "commands/import/brokers.h"

#include <string.h>

#include "commands/import/definitions.h"
#include "models/base/check.h"
#include "models/base/limits.h"
#include "sim/scenario/profile.h"

static const struct broker_row rows[] = {
    {BROKER_RABBITMQ, "RabbitMQ", definitions_convert},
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
        return has_mirroring(import) ? &profile_rabbitmq_3_13 : &profile_rabbitmq_4_2;
    return profile_of_version(title, "999");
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
    import->version = VERSION(profile->from[0], profile->from[1]);
}

void nodes_choose(struct import *import)
{
    guint64 nodes = MAX(import->defaults.nodes_listed, import->defaults.nodes_hinted);
    nodes = MAX(nodes, import->nodes_named);
    const char *given = import_set_value(import, "cluster.nodes=");
    if (given != NULL)
        g_ascii_string_to_unsigned(given, 10, 1, NODES_MAX, &nodes, NULL); /* the loader judges other values */
    import->nodes_known = nodes > 0;
    import->nodes = (uint32_t)MAX(nodes, 1);
}
