/* The state of the correctness checks for Kafka's partitions and consumer groups (models/contract/topics.h). They wrap
 * the oracle's ordinary checks, so scenarios without topics do not pay for them. Private to this folder.
 *
 *   topics.c       the step, the offsets of partitions, and retention: ttl and max-length
 *   consumer_groups.c      single-active-consumer, redelivery-cause, delivered, prefetch and consumer-timeout
 *   removed_members.c   consumer-timeout: a removed member stays removed
 *   truncations.c  log-matching
 *
 * To the other properties, a record is a message that is settled when all groups have processed it. */
#ifndef CRASHQ_ORACLE_TOPICS_H
#define CRASHQ_ORACLE_TOPICS_H

#include "models/contract/observed_topics.h"
#include "models/oracle/rules.h"

/* The judge follows one record of a partition at a time through retention, so its memory does not grow. */
struct probe {
    uint64_t offset; /* 1 + that of the record; 0: there is none */
    uint64_t bytes;  /* of this record and all later ones */
    int64_t entered_ns;
    int64_t due_ns; /* a review has found since then that retention must remove it; 0: none has */
};

struct topic_view {
    uint64_t term;       /* of the newest leader */
    uint64_t start, end; /* the highest first offset so far; the next one of that leader */
    struct probe probe;
    int64_t reviewed_ns; /* group: the last review */
    uint32_t largest_bytes;
    uint8_t skips; /* partition: a member has gone to the latest offset, past records that were still there */
    /* group, only in runs and since the last review */
    uint8_t waits;         /* a member was removed, or is still in the same poll, so a rebalance may be under way */
    uint8_t busy;          /* a member is still in the same poll */
    uint8_t alive;         /* only during a review: a member is not down */
    uint64_t record_term;  /* truncations.c: the highest term that a leader has given its records */
    uint64_t first_offset; /* ... and the offset of the first one */
    uint64_t unpolled;     /* ... bit per group that has polled none of them */
};

/* A partition as one group reads it. */
struct share_view {
    uint64_t position;   /* the next record of its owner */
    uint64_t reached;    /* no later record was processed, or passed for a reason */
    uint64_t committed;  /* as its owners have heard */
    uint32_t generation; /* in which `owner` took it */
    uint32_t owner;      /* an actor; 0: none */
    /* only in runs */
    int64_t idle_ns; /* reviews have found since then that the group leaves records unread; 0: none has */
    uint16_t moved;  /* a member has polled or processed a record since the last review */
    uint16_t jumped; /* it may have skipped records, which shows when it has come to the end */
    /* also in checks */
    uint32_t unplaced; /* its owner found no commit, and must go to the end */
};

/* Only in runs: the last removal of a member that has not asked to join since. */
struct departure {
    uint64_t id;          /* 0: none */
    uint32_t generation;  /* from which it was removed; once `stored`, the first one without it */
    uint32_t moment : 31; /* of the removal (audit.h) */
    uint32_t stored : 1;
};

struct member_view {
    uint64_t id;                 /* of which `heard_by` has heard at `heard_ns` */
    int64_t heard_ns, polled_ns; /* only in runs */
    int64_t renewed_ns;          /* ... it has heard its coordinator */
    uint32_t generation;         /* in which it last took a partition, or got an answer */
    uint32_t expelled;           /* 1 + the newest generation from which it was removed */
    uint32_t batch;              /* records that it has polled and not processed */
    uint16_t heard_by;
    uint8_t busy; /* only in runs: a poll since the last review was full, so its records may wait for each other */
    uint8_t down : 1;
    uint8_t left : 1;    /* only in runs: it has ended its session since its last poll began */
    uint8_t commits : 6; /* only in runs: it commits its poll before it processes a record, and has not begun */
    struct departure departure;
};
static_assert(sizeof(struct topic_view) == 96 && sizeof(struct share_view) == 48 && sizeof(struct member_view) == 64,
              "no padding in stored structs");

static inline uint64_t topics_bytes(const struct oracle_config *config)
{
    uint64_t queue = sizeof(struct topic_view) + (config->topics - UINT64_C(1)) * sizeof(struct share_view);
    uint64_t clients = (uint64_t)config->actors - config->nodes;
    return config->topics == 0 ? 0 : config->queues * queue + clients * sizeof(struct member_view);
}

static inline struct topic_view *topic_view(const struct oracle *oracle, uint32_t queue)
{
    return (struct topic_view *)arena_at(&oracle->arena, oracle->topics_table) + queue;
}

static inline struct member_view *member_view(const struct oracle *oracle, uint32_t actor)
{
    CHECK(actor >= oracle->config.nodes && actor <= oracle->config.actors);
    return (struct member_view *)topic_view(oracle, oracle->config.queues) + (actor - oracle->config.nodes);
}

static inline struct share_view *share_view(const struct oracle *oracle, uint32_t queue, uint32_t group)
{
    CHECK(queue < oracle->config.queues && group + 1 < oracle->config.topics);
    return (struct share_view *)member_view(oracle, oracle->config.actors) +
           (size_t)queue * (oracle->config.topics - 1U) + group;
}

static inline const struct topic_config *judged_topic(const struct judgement *judgement, uint32_t queue)
{
    CHECK(queue < judgement->oracle->config.queues);
    return &judgement->circumstances->broker->queue[queue].topic;
}

static inline bool topic_promises(const struct judgement *judgement, uint32_t queue, enum property property)
{
    return properties_has(queue_state(judgement->oracle, (uint16_t)queue)->config.promised, property);
}

/* Tests a property where the queue promises it. The subject is the observed record, or else the client `actor`. */
void topic_judge(struct judgement *judgement, uint32_t queue, uint32_t actor, enum property property, bool holds,
                 const struct mismatch *mismatch);
/* Whether a review or a quiet state finds a leader of the queue that can pass records on. */
bool topic_is_led(const struct judgement *judgement, uint32_t queue);

/* Reports the confirmed records that a group lacks, although it has come to the end of this partition. */
void partition_find_skipped(struct judgement *judgement, uint16_t queue);

void truncation_led(struct judgement *judgement);         /* OBSERVE_SPANS of the newest leader */
void truncation_polled(struct judgement *judgement);      /* OBSERVE_DELIVERED */
void truncation_reset(const struct judgement *judgement); /* OBSERVE_SOUGHT, not as asked */

void removed_members_observed(struct judgement *judgement); /* by a node */

void members_observed(struct judgement *judgement); /* by a member, or by a coordinator about one */
void members_review(struct judgement *judgement);   /* REVIEW and QUIET */

#endif
