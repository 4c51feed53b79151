/* Defines the settings and terms that simulated brokers and consumers share for Kafka-style logs and consumer groups.
 * Among the broker models, only models/broker supports them. "Log" also means the disk of a node, so the code calls a
 * queue of `kind: log` a topic.
 *
 * Each partition of a topic is a queue of its own, and so is each group: its leader is the coordinator, and its entries
 * are the commits and the members. A consumer of a topic is a member. It has a connection to each node that it needs.
 *
 * group_frames.h has their frames, and observed_topics.h the fields of their observations. */
#ifndef CRASHQ_CONTRACT_TOPICS_H
#define CRASHQ_CONTRACT_TOPICS_H

#include "models/contract/broker_io.h"

#define GROUPS_MAX 8 /* of a topic */

enum topic_role { TOPIC_NONE, TOPIC_PARTITION, TOPIC_GROUP };

enum assignment { ASSIGNMENT_RANGE, ASSIGNMENT_ROUND_ROBIN, ASSIGNMENT_COOPERATIVE };

/* 0 stands for no limit. */
struct retention {
    int64_t time_ns, segment_ns;
    uint64_t bytes, segment_bytes;
    int64_t check_ns; /* the leader looks for segments to remove at multiples of this time */
};

struct topic_config {
    struct retention retention;
    int64_t patience_ns; /* for the oracle: how long records may stay unread, or a due segment, without a fault */
    uint16_t first;      /* the queue of partition 0 */
    uint16_t further;    /* ... of partition 1; the other partitions follow it, and then the groups */
    uint16_t partitions;
    uint16_t number;  /* of this partition or group */
    uint16_t members; /* partition: of all groups; group: its own */
    uint8_t groups;
    uint8_t role;       /* enum topic_role */
    uint8_t assignment; /* group: enum assignment */
    uint8_t folds;      /* partition: see models/topic/topic.h */
    uint8_t timed;      /* 0: in a check, where time stands still and members send no heartbeats */
    uint8_t mirrored;   /* there is a standby site, see sites.h */
    uint8_t reserved[8];
};
static_assert(sizeof(struct topic_config) == 72, "no padding in stored structs");

static inline uint16_t topic_partition_queue(uint16_t first, uint16_t further, uint32_t partition)
{
    return partition == 0 ? first : (uint16_t)(further + partition - 1);
}

static inline uint16_t topic_group_queue(const struct topic_config *topic, uint32_t group)
{
    return (uint16_t)(topic->further + topic->partitions - 1U + group);
}

struct member_config {
    int64_t session_ns, heartbeat_ns, commit_ns, poll_ns;
    uint16_t partitions; /* 0: the client is no member */
    uint16_t further;    /* see struct topic_config */
    uint16_t group;      /* its number in the topic */
    uint16_t poll_records;
    uint16_t window; /* records of one partition that it fetches in advance */
    uint8_t brokers; /* the first nodes, which can lead */
    uint8_t first_leader, first_coordinator;
    uint8_t cooperative : 1, commits_manually : 1, resets_to_latest : 1, detects_truncation : 1, timed : 1;
    uint8_t watches_polls : 1; /* it has a timer for `poll_ns` */
    uint8_t commits_by_timer : 1;
    uint8_t surveys : 1;       /* `recovery: librdkafka`, in a run (models/client/member_discovery.h) */
    uint8_t abandons;          /* ... in a check with time-outs: it may end its session while it lacks a coordinator */
    uint8_t is_new : 1;        /* its group is, so its first commit comes after a whole interval */
    uint8_t is_mirrored : 1;   /* a failover can give it a group that begins again with the first generation */
    uint8_t begins_at_end : 6; /* of a partition without a commit. In the first generation, that is offset 0 */
};
static_assert(sizeof(struct member_config) == 48, "no padding in stored structs");

/* ---- frames ---- */

#define FILL_BYTES_MAX 40960U

/* A FETCH without BEGINS or ENDS only adds credit, which counts records, and tells the group's commit. */
enum fetch_flag {
    FETCH_BEGINS = FRAME_FIRST, /* at `offset` */
    FETCH_ENDS = FRAME_LAST,
    FETCH_LATEST = FRAME_NEGATIVE, /* with BEGINS: see `resets_to_latest` */
    FETCH_DETECTS = FRAME_REQUEUE, /* ... `detects_truncation` */
};

enum find_kind {
    FIND_NOTHING, /* whether the node answers */
    FIND_LEADERS,
    FIND_COORDINATOR,
};

/* Why a member reads from an offset. */
enum seek_cause {
    SEEK_AS_ASKED,  /* in an observation: it takes the partition over, at the group's commit */
    SEEK_REMOVED,   /* its offset is below the first one of the partition */
    SEEK_BEYOND,    /* ... above its end, or see `begins_at_end` */
    SEEK_TRUNCATED, /* the partition has other records before its offset */
};

enum group_answer {
    GROUP_STABLE,
    GROUP_REBALANCES, /* the member must join again */
    GROUP_FENCES,     /* it is no member of the present generation, so it has lost its partitions */
    GROUP_REFUSES,    /* the same as the answer to a JOIN_GROUP */
};

/* A member has a new id after each restart. */
#define MEMBER_ID_SHIFT 45
static inline uint64_t member_id(uint16_t actor, int64_t boot_ns)
{
    return (uint64_t)actor << MEMBER_ID_SHIFT | ((uint64_t)boot_ns & ((UINT64_C(1) << MEMBER_ID_SHIFT) - 1));
}

static inline uint16_t member_actor(uint64_t id)
{
    return (uint16_t)(id >> MEMBER_ID_SHIFT);
}

/* ---- observations ----
 *
 * A member also reports DELIVERED, at its poll, and COMPLETED. Their `queue` is the partition. A folded record has no
 * producer and no sequence. */

enum expulsion {
    EXPELLED_LEFT,    /* by itself: it stops, or its poll timeout is over */
    EXPELLED_SILENT,  /* for its session timeout */
    EXPELLED_OVERDUE, /* it has not joined a rebalance in time */
};

enum topic_observation {
    /* by the leader of a partition */
    OBSERVE_NUMBERED = 112, /* after APPENDED: the record gets its offset */
    OBSERVE_SPANS,          /* it begins to lead */
    OBSERVE_TRIMMED,        /* retention has removed the first records; `reason` */
    /* by a coordinator */
    OBSERVE_HEARD,      /* from a member */
    OBSERVE_EXPELLED,   /* a member is removed */
    OBSERVE_REBALANCED, /* the generation is stored */
    /* by a member, about a partition */
    OBSERVE_SOUGHT,    /* it reads from a new offset */
    OBSERVE_RELEASED,  /* it gives the partition up */
    OBSERVE_COMMITTED, /* the coordinator has stored its offset */
    OBSERVE_IGNORED,   /* instead of COMPLETED: the record is in its dedupe window. FRAME_NEGATIVE: it has failed */
    /* by a member, about its group */
    OBSERVE_OVERDUE,  /* it leaves, because the records of a poll take too long */
    OBSERVE_ABANDONS, /* it gives up its partitions and its id, because no heartbeat has succeeded for a session */
    OBSERVE_RENEWED,  /* with `surveys`: its coordinator has answered a heartbeat or a join */
    /* With `surveys`: a packet leaves on `connection`. Credit is none, nor is a fetch that has arrived long ago */
    OBSERVE_REQUESTED,
};

#endif
