/* Finds a profile by its name or by a broker's version. A profile is a table of the default settings of a real broker,
 * which a scenario selects with a line such as `profile: kafka` (profile.h). */
#include "sim/scenario/profiles/profile.h"

#include <glib.h>

const struct profile *const broker_profiles[] = {
    &profile_rabbitmq_3_10, &profile_rabbitmq_3_13, &profile_rabbitmq_4_2, &profile_rabbitmq_4_3, &profile_nats_2_9,
    &profile_nats,          &profile_kafka,         &profile_kafka_4,      &profile_lavinmq,      NULL};

const struct profile *profile_find(const struct profile *const *profiles, const char *name)
{
    const struct profile *newest = NULL;
    for (const struct profile *const *profile = profiles; name && *profile; profile++) {
        if (g_str_equal((*profile)->name, name))
            return *profile;
        if (profiles == broker_profiles && g_ascii_strcasecmp((*profile)->title, name) == 0)
            newest = *profile;
    }
    return newest;
}

const struct profile *profile_of_version(const char *title, const char *version)
{
    if (!version || !g_ascii_isdigit(version[0]))
        return NULL;
    char *rest;
    guint64 major = g_ascii_strtoull(version, &rest, 10);
    guint64 minor = *rest == '.' ? g_ascii_strtoull(rest + 1, NULL, 10) : 0;
    const struct profile *nearest = NULL;
    for (size_t i = 0; broker_profiles[i]; i++) {
        const struct profile *profile = broker_profiles[i];
        bool reached = major > profile->from[0] || (major == profile->from[0] && minor >= profile->from[1]);
        if (reached && g_strcmp0(profile->title, title) == 0)
            nearest = profile;
    }
    return nearest;
}

bool profile_has_row(const struct profile *profile, const struct profile_row *row)
{
    return row->only == 0 || (row->only & profile->member) != 0;
}
