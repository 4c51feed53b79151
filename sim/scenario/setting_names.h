/* Translates a scenario's keys into the settings of real brokers, so that a report can tell an operator which setting
 * to change, or that the broker would refuse a value. The manual lists the names on the page of each broker. */
#ifndef CRASHQ_SCENARIO_SETTING_NAMES_H
#define CRASHQ_SCENARIO_SETTING_NAMES_H

#include "sim/scenario/scenario.h"

/* For "cluster.client-detector.timeout" and "10s": "heartbeat = 10 (rabbitmq.conf and the client, seconds)". NULL: the
 * scenario has no profile, or its broker no such setting. The caller frees it.
 *
 * Some settings limit each other, so the scenario must already have all values that change with this one. */
char *profile_setting_text(const struct scenario *scenario, const char *path, const char *value);
/* That text if the value is a number which the real setting cannot have; otherwise NULL. */
char *profile_setting_refusal(const struct scenario *scenario, const char *path, const char *value);
/* Such a text if librdkafka refuses to start this member; otherwise NULL. */
char *librdkafka_poll_refusal(const struct scenario_member *member);

/* Where and how an operator changes a real setting. */
enum setting_flag {
    SETTING_OF_TOPIC = 1 << 0,  /* any value can be given to an existing topic */
    SETTING_OF_STREAM = 1 << 1, /* the same for a stream */
    SETTING_OF_PRODUCER = 1 << 2,
    SETTING_OF_CONSUMER = 1 << 3,
    SETTING_OF_CLIENT = 1 << 4, /* of producers and consumers alike */
    SETTING_IN_RABBITMQ_CONF = 1 << 5,
    SETTING_IN_LAVINMQ_AMQP = 1 << 6, /* a section of lavinmq.ini */
    SETTING_IN_LAVINMQ_CLUSTERING = 1 << 7,
    SETTING_NEEDS_NEW_QUEUE = 1 << 8,
    SETTING_LIMITED_BY_BROKER = 1 << 9, /* a client sets it, and the broker can refuse the value */
};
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
