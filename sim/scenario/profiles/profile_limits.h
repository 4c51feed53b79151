/* Declares the one list of what a real broker has: its designs, the rules of each type of queue, and its settings with
 * their ranges. Whatever offers a design or a change to the user asks this list. setting_names.h does so for a key and
 * its value. */
#ifndef CRASHQ_SCENARIO_PROFILE_LIMITS_H
#define CRASHQ_SCENARIO_PROFILE_LIMITS_H

#include "sim/scenario/designs.h"
#include "sim/scenario/profiles/profile.h"

/* ---- designs and rules ---- */

/* Bits: the rules of queues that a scenario can ask for. */
enum profile_rule {
    RULE_TTL = 1 << 0,
    RULE_LENGTH = 1 << 1,
    RULE_DEAD_LETTERS = 1 << 2,
    RULE_AT_LEAST_ONCE = 1 << 3,
    RULE_PRIORITIES = 1 << 4,
    RULE_FAIR_PRIORITIES = 1 << 5,
    RULE_SINGLE_ACTIVE = 1 << 6,
    RULE_CONSUMER_PRIORITIES = 1 << 7,
    RULE_HEADERS = 1 << 8,
    RULE_ALARMS = 1 << 9,
    RULE_EXCHANGES = 1 << 10,
    RULE_IN_MEMORY = 1 << 11, /* replicas with `durable: false` */
    RULES_OF_AMQP = RULE_EXCHANGES | RULE_TTL | RULE_LENGTH | RULE_DEAD_LETTERS | RULE_SINGLE_ACTIVE |
                    RULE_CONSUMER_PRIORITIES | RULE_HEADERS,
};

/* crashq's own broker, which has no profile (NULL), has every design. */
bool profile_has_design(const struct profile *profile, enum design design);
/* The bits of enum profile_rule that such a queue has. A design that the broker lacks counts as unreplicated. */
unsigned profile_rules(const struct profile *profile, enum design design);
/* The bits of enum profile_scope for the kinds of queue that it has. */
unsigned profile_queue_scopes(const struct profile *profile);
/* "RabbitMQ 4.2.5". The caller frees it. */
char *profile_release(const struct profile *profile);

/* ---- settings ---- */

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
struct broker_setting {
    const char *profiles, *path; /* patterns */
    const char *name, *place;
    const char *words;    /* "ours=theirs ours=theirs" */
    int64_t step_ns;      /* durations: the value of ours for which theirs is 1 */
    int more;             /* theirs is higher by this */
    uint64_t least, most; /* of their number; 0: no limit */
    unsigned flags;       /* enum setting_flag */
    unsigned except;      /* a bit for each enum design whose queues lack it */
    const char *unset;    /* our value for such a queue, or NULL */
};
/* Ends with a NULL path. Of the rows for a profile and a path, the first one that the queue has applies. */
extern const struct broker_setting broker_settings[];

/* The ranges of a Kafka producer's timeouts, which also limit each other (setting_names.c). */
enum { KAFKA_DEADLINE, KAFKA_REQUEST, KAFKA_LINGER, KAFKA_TIMEOUTS };
struct timeout_range {
    const char *name;
    int64_t least_ms, most_ms;
};
extern const struct timeout_range java_timeouts[KAFKA_TIMEOUTS], librdkafka_timeouts[KAFKA_TIMEOUTS];

#endif
