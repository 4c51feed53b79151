/* The Kafka side of a simulated node: the leaders of partitions, and the coordinators of consumer groups
 * (models/contract/topics.h). They serve the consumers (members), and do background work (chores) such as retention.
 * Private to this folder.
 *
 *   topics.c       the life of a leader, its chores and its timer
 *   fetch.c      the leader of a partition sends records
 *   group_coordinator.c  the leader of a group answers its members */
#ifndef CRASHQ_BROKER_TOPICS_H
#define CRASHQ_BROKER_TOPICS_H

#include "models/broker/clock.h"
#include "models/broker/connection.h"
#include "models/broker/leader.h"
#include "models/contract/group_frames.h"
#include "models/contract/observed_topics.h"

/* It stands between struct broker and pool.topic_table, and only in a node with topics. */
struct topics {
    struct bell bell;
    struct omap uses; /* slot << 16 | queue: the client has a reader there, or is a member */
    uint32_t timed;   /* see struct topic_config */
    uint32_t crashes; /* see INPUT_BOOT */
};
static_assert(sizeof(struct topics) == 32, "no padding in stored structs");

/* A member that fetches from a partition. topic.readers has them by slot. */
struct reader {
    struct cursor cursor;
    uint32_t round;
    uint32_t credit; /* records that it may get */
    uint64_t flags;  /* enum fetch_flag */
};
static_assert(sizeof(struct reader) == 32, "no padding in stored structs");

static inline struct topics *topics_of(const struct node *node)
{
    return node_table(node, UNITS_OF(struct broker));
}

static inline bool node_has_topics(const struct node *node)
{
    return node->pool.topic_table != 0;
}

/* The wall clock, as notes store it. */
static inline int64_t topic_wall_ms(const struct step *step)
{
    return step->in->wall_ns > 0 ? step_wall_ms(step) : 0;
}

static inline bool topic_is_served(const struct node *node, uint16_t queue)
{
    return leadership_at(node, queue)->stage == LEAD_SERVING && topic_at(&node->pool, queue)->term != 0;
}

/* topics.c */
uint64_t topics_units(const struct broker_config *config); /* for the objects of their leaders */
void topic_init(struct node *node, uint16_t queue, const struct topic_config *config);
void topic_review(struct step *step, uint16_t queue); /* the leadership has changed */
struct safety topic_record(struct step *step, uint16_t queue, const struct queue_effect *effect);
/* Whether a note must enter before this request, and its chore. */
bool topic_precedes(const struct step *step, uint16_t queue, const struct request *next);
void topic_prepare(struct step *step, uint16_t queue, const struct request *next);
bool topic_perform(struct step *step, uint16_t queue, const struct chore *chore, struct safety *ret_safety);
void topic_work(struct step *step, uint16_t queue); /* WORK_DELIVER, as far as the step permits */
void topic_refer(struct step *step, uint16_t slot, uint16_t queue, uint32_t serial); /* MOVED */
void topic_use(struct node *node, uint16_t slot, uint16_t queue, bool uses);
bool topics_receive(struct step *step, uint16_t slot, const struct frame *frame); /* false: it does not fit */
void topics_disconnect(struct step *step, uint16_t slot);
void topics_resume(struct node *node, uint16_t slot); /* its send window has room again */
void topics_timer(struct step *step);
void topics_finish(struct step *step);
void topics_move(struct mover *mover, struct node *node); /* completes a canonical form, after the queues */

/* fetch.c */
void recv_fetch(struct step *step, uint16_t slot, const struct frame *frame);
bool readers_lack_credit(const struct node *node, uint16_t queue); /* whether any one does */
void readers_send(struct step *step, uint16_t queue);
void readers_dismiss(struct step *step, uint16_t queue, bool all); /* otherwise only those that name terms */
void reader_forget(struct node *node, uint16_t queue, uint16_t slot);

/* group_coordinator.c */
bool recv_of_member(struct step *step, uint16_t slot, const struct frame *frame); /* false: it does not fit */
void coordinator_work(struct step *step, uint16_t queue);
void coordinator_replied(struct step *step, const struct reply *reply); /* REPLY_STORED, REPLY_ASSIGNED */
void coordinator_timer(struct step *step, uint16_t queue, int64_t at_ms);
void coordinator_dismiss(struct step *step, uint16_t queue);
void coordinator_disconnect(struct step *step, uint16_t queue, uint16_t slot);

#endif
