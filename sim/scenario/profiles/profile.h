/* Declares profiles: tables with the default settings of real brokers (`profile:`) and client libraries (`client:`).
 * load_profile.c fills them into a scenario as values of ordinary keys. What a broker has at all is in
 * profile_limits.c. */
#ifndef CRASHQ_SCENARIO_PROFILE_H
#define CRASHQ_SCENARIO_PROFILE_H

#include <stdbool.h>
#include <stdint.h>

#define PROFILE_NONE "none"

/* Bits: the mappings that receive a value. */
enum profile_scope {
    FOR_CLUSTER = 1 << 0,
    FOR_SINGLE = 1 << 1, /* queues, by their replication */
    FOR_PASSIVE = 1 << 2,
    FOR_QUORUM = 1 << 3,
    FOR_PRODUCERS = 1 << 4,
    FOR_CONSUMERS = 1 << 5,
    /* These two come first, because their values choose other rows. */
    FOR_REPLICATION = 1 << 6, /* queues, if there are several nodes */
    FOR_CLIENT = 1 << 7,      /* groups of clients */
    /* The cluster again: if all its replicated queues are passive, and otherwise. */
    FOR_PASSIVE_CLUSTER = 1 << 8,
    FOR_OTHER_CLUSTER = 1 << 9,
    FOR_AUTO_COMMIT = 1 << 10, /* consumers without `commit: manual` */
    FOR_QUEUES = FOR_SINGLE | FOR_PASSIVE | FOR_QUORUM,
};

struct profile_row {
    unsigned scope;
    const char *path;   /* below the mapping. A digit is a position in a list: "detector.1.kind" */
    const char *value;  /* YAML */
    const char *source; /* the file and the name in it; also the version, unless it is that of the profile */
    unsigned only;      /* the `member` bits of the profiles that have this row; 0: all that share the table */
};

/* Bits: what can happen in a scenario. */
enum profile_situation {
    WHEN_NODE_DIES = 1 << 0,
    WHEN_NODE_SILENT = 1 << 1,
    WHEN_NODES_SPLIT = 1 << 2,
    WHEN_POWER_FAILS = 1 << 3,
    WHEN_PRODUCER_FAILS = 1 << 4,
    WHEN_CONSUMER_FAILS = 1 << 5,
    WHEN_CONSUMER_HOLDS = 1 << 6, /* a message beyond its consumer timeout, or the profile's `patience_s` */
    WHEN_CONSUMER_REJECTS = 1 << 7,
    WHEN_CONSUMERS_SHARE = 1 << 8,
    WHEN_BACKLOG_GROWS = 1 << 9,
    WHEN_SHARED_LOG_FAILS = 1 << 10, /* power fails, and the fsyncs of one queue also save another */
    WHEN_QUORUM_SUSPECTS = 1 << 11,  /* a node is silent, and some queue is a quorum queue */
    WHEN_MEMORY_FILLS = 1 << 12,     /* or the disk: the scenario has a limit */
    WHEN_RANKED = 1 << 13,           /* some messages have a priority, and others have none */
    WHEN_UNCONFIRMED_DIE = 1 << 14,  /* a node dies, and a producer asks for no confirms */
    WHEN_CONFIRMS_MIX = 1 << 15,     /* power fails, and only some producers ask for confirms */
    WHEN_DISK_DAMAGED = 1 << 16,
    WHEN_DISK_FAILS = 1 << 17,
    WHEN_NODES_FAIL_AGAIN = 1 << 18, /* a node can fail after one has returned */
    WHEN_METADATA_WIPED = 1 << 19,   /* most controllers can lose their disks */
    WHEN_SEQUENCE_BREAKS = 1 << 20,  /* a node fails, and see producer_risks_sequence() */
    WHEN_PARTITION_FILLS = 1 << 21,  /* a node fails, and a producer with several partitions fills its buffer */
    WHEN_DISK_WIPED = 1 << 24,
    WHEN_UNCLEAN = 1 << 25,         /* a node fails, and a queue permits unclean elections */
    WHEN_TTL_STALLS = 1 << 26,      /* a quorum queue with a TTL can lose its majority */
    WHEN_MESSAGES_LARGE = 1 << 27,  /* about 1 MB, or more */
    WHEN_PRODUCER_FILLS = 1 << 28,  /* see producers_fill() */
    WHEN_CONSUMER_ABSENT = 1 << 29, /* it returns after a week */
    UNLESS_ONLY_LOGS = 1 << 30,     /* no situation: the gap is closed if all consumers read logs */
    WHEN_NODE_FAILS = WHEN_NODE_DIES | WHEN_NODE_SILENT | WHEN_NODES_SPLIT,
};

/* A rule of the real broker that crashq lacks. It matters for these queues in any of these situations. */
struct profile_gap {
    unsigned scope, when;
    const char *rule;
    unsigned only;
    const char *figure;  /* that it makes doubtful, such as "lost messages"; NULL: all */
    bool of_idempotence; /* it matters only with an idempotent producer */
};

struct profile {
    const char *name;
    const char *title, *version;    /* of the source that was read */
    const struct profile_row *rows; /* ends with a NULL path */
    unsigned member;

    /* Only brokers: */
    unsigned from[2];               /* it is the nearest profile from this major and minor version on */
    unsigned patience_s;            /* then it takes messages away from a consumer; 0: never */
    const struct profile_gap *gaps; /* ends with a NULL rule. A library can have them, too: for its consumers */
};

#define DELAYED_ACK "Linux at commit 003e07a1, include/net/tcp.h: TCP_DELACK_MIN"

/* Both end with NULL. The versions of a broker ascend. */
extern const struct profile *const broker_profiles[], *const client_profiles[];
extern const struct profile profile_rabbitmq_3_10, profile_rabbitmq_3_13, profile_rabbitmq_4_2, profile_rabbitmq_4_3,
    profile_nats_2_9, profile_nats, profile_kafka, profile_kafka_4, profile_lavinmq;

const struct profile *profile_find(const struct profile *const *profiles, const char *name);
/* The nearest profile of ("RabbitMQ", "3.12.1"). NULL: an unknown broker, or the version begins with no number. */
const struct profile *profile_of_version(const char *title, const char *version);
bool profile_has_row(const struct profile *profile, const struct profile_row *row);

#endif
