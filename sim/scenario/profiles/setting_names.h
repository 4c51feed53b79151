/* Translates a scenario's keys into the settings of real brokers, so that a report can tell an operator which setting
 * to change, or that the broker would refuse a value. The manual lists the names on the page of each broker. */
#ifndef CRASHQ_SCENARIO_SETTING_NAMES_H
#define CRASHQ_SCENARIO_SETTING_NAMES_H

#include "sim/scenario/profiles/profile_limits.h"
#include "sim/scenario/scenario.h"

/* For "cluster.client-detector.timeout" and "10s": "heartbeat = 10 (rabbitmq.conf and the client, seconds)". NULL: the
 * scenario has no profile, or its broker no such setting. The caller frees it.
 *
 * Some settings limit each other, so the scenario must already have all values that change with this one. */
char *profile_setting_text(const struct scenario *scenario, const char *path, const char *value);
/* That text if the value is a number which the real setting cannot have, or a sentence if this version or type of queue
 * lacks the setting; otherwise NULL. */
char *profile_setting_refusal(const struct scenario *scenario, const char *path, const char *value);

enum setting_support {
    SUPPORT_NONE,      /* the broker, its version or this type of queue has no such setting, or no such value */
    SUPPORT_SETTING,   /* it has both, or the scenario has no profile */
    SUPPORT_USERS_OWN, /* the change is one of the user's code or hardware */
};
/* Whether a change can be made in reality, and so may be recommended. */
enum setting_support profile_setting_support(const struct scenario *scenario, const char *path, const char *value);

/* A refusal if librdkafka refuses to start this member; otherwise NULL. */
char *librdkafka_poll_refusal(const struct scenario_member *member);

/* Whether the setting for this path has the flag with any broker. */
bool setting_has_flag(const char *path, enum setting_flag flag);

struct real_setting {
    const char *name, *place;
    char *value;    /* NULL: the broker has no such value. The caller frees it */
    unsigned flags; /* enum setting_flag */
};
/* The same in its parts. False: there is no such setting, or it depends on others, as the timeouts of Kafka do. */
bool profile_setting_find(const struct scenario *scenario, const char *path, const char *value,
                          struct real_setting *ret_setting);

#endif
