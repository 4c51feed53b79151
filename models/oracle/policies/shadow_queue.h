/* A shadow queue is the test oracle's own copy of one replica of a queue: its messages, their states, and its
 * consumers. It serves to check the queue's rules, such as a TTL or a length limit. Each decision of a leader is
 * compared with the rules before the shadow queue follows it. Only runs have shadow queues. Private to this folder.
 *
 *   shadow_queue.c  the messages, and that each death has its dead letter
 *   expiry.c        ttl
 *   max_length.c       max-length
 *   priorities.c         priority, of messages
 *   consumer_choice.c   single-active-consumer; priority, of consumers */
#ifndef CRASHQ_ORACLE_SHADOW_QUEUE_H
#define CRASHQ_ORACLE_SHADOW_QUEUE_H

#include "models/oracle/rules.h"

enum item_state {
    ITEM_READY,
    ITEM_HELD,
    ITEM_POSTPONED,
    ITEM_DEAD,   /* it waits for the confirm of its dead letter */
    ITEM_UNSURE, /* an earlier leader of a quorum queue has changed it, and this replica may or may not know */
    ITEM_STATES,
};

struct item {
    uint64_t sequence, place;
    uint64_t holder; /* ITEM_HELD: the name of the consumer */
    int64_t ttl_ns;  /* NS_NEVER: none */
    uint32_t view, size_bytes;
    union {
        uint32_t since; /* of the holder */
        uint32_t turn;  /* ITEM_READY again in a quorum queue: its position among the returned messages */
    };
    uint8_t state; /* enum item_state */
    uint8_t priority;
    uint8_t returned;  /* it may have been delivered */
    uint8_t inherited; /* it entered at another leader, or before a restart */
};

/* What all copies of a message have in common. It follows the message's struct live. */
struct age {
    int64_t first_ns;  /* when it entered, by the wall clock of that leader; of several copies, the lowest reading */
    uint32_t later_ms; /* ... and how much later its last copy did, if it was published again */
    uint8_t known;     /* the judge has followed it from its first entry on */
    uint8_t touched;   /* a leader has delivered it, or it has died */
    uint8_t lettered;  /* its dead letter was published */
    uint8_t reserved;
};

enum chore { CHORE_EXPIRE, CHORE_DROP, CHORE_PASS, CHORES };

struct shadow_queue {
    struct omap items;       /* by place */
    struct omap ready;       /* by rank_key() */
    struct omap subscribers; /* by name */
    uint64_t count[ITEM_STATES], bytes[ITEM_STATES];
    uint64_t term;
    int64_t lettered_ns; /* of its last dead letter, or the last review that excused it */
    int64_t advanced_ns; /* node_advanced_ns() at its last delivery or expiry, after which it has set its timer */
    uint64_t reserved;
    uint64_t leftover;   /* dead letters of earlier terms that its node may still publish */
    uint32_t unlettered; /* removals whose dead letter is not published yet */
    uint32_t subscribed; /* consumers so far */
    uint8_t overdue[CHORES];
    uint8_t closed;     /* quorum: reviews until its nodes must accept publishes again */
    uint8_t favoured;   /* fair priorities: high ones that have overtaken in a row */
    uint8_t owed;       /* ... that must come before the next normal one */
    uint8_t overfilled; /* quorum: it was full and took a publish, since the last review */
    uint8_t rested;     /* calm reviews in a row, in this term */
};
static_assert(sizeof(struct item) == 48 && sizeof(struct age) == UNIT_BYTES && sizeof(struct shadow_queue) == 160,
              "no padding in stored structs");

static inline struct shadow_queue *shadow_at(const struct oracle *oracle, uint32_t queue, uint32_t node)
{
    return (struct shadow_queue *)rules_claim(oracle, oracle->config.queues) + (size_t)queue * oracle->config.nodes +
           node;
}

static inline struct age *live_age(const struct oracle *oracle, struct live *live)
{
    return (struct age *)live + live_units(oracle) - 1 - oracle->config.audits;
}

/* A judgement about one shadow queue. */
struct hearing {
    struct judgement *judgement;
    struct oracle *oracle;
    const struct observation *seen;
    const struct queue_rules *rules;
    struct shadow_queue *shadow;
    uint16_t queue, node;
    bool quorum;
};

void shadows_step(struct judgement *judgement); /* before the ordinary step */
/* After the ordinary step for an APPENDED or RECOVERED. `is_new`: the message was not live before. */
void shadows_add(struct judgement *judgement, bool is_new);
struct age *item_age(const struct oracle *oracle, const struct item *item);
/* The first ready message with this key or a higher one; NULL: none. */
const struct item *shadow_next(const struct hearing *hearing, uint64_t key);
/* Counts a review that finds the chore undone or not. `item` can be NULL. */
void chore_review(const struct hearing *hearing, enum chore chore, enum property property, bool open,
                  const struct item *item, const struct mismatch *mismatch);
/* The message_key() of the first ready message; 0: none. */
uint64_t shadow_head_key(const struct hearing *hearing);

int64_t expiry_ttl_ns(const struct hearing *hearing); /* of the observed message */
void expiry_expired(const struct hearing *hearing, const struct item *item);
void expiry_assigned(const struct hearing *hearing, const struct item *item);
void expiry_review(const struct hearing *hearing, bool serves);

void max_length_published(const struct hearing *hearing); /* before the message is in the shadow queue */
void max_length_changed(const struct hearing *hearing);
void max_length_dropped(const struct hearing *hearing, const struct item *item);
void max_length_refused(const struct hearing *hearing);
void max_length_node_returns(const struct hearing *hearing); /* for each shadow queue */
void max_length_review(const struct hearing *hearing, bool serves);

uint64_t rank_key(const struct hearing *hearing, const struct item *item);
uint32_t rank_last_turn(const struct hearing *hearing); /* 0: no returned message is ready */
/* Whether the queue may take this message now, for a consumer or for a rule. */
bool rank_is_next(const struct hearing *hearing, const struct item *item);
void priorities_assigned(const struct hearing *hearing, const struct item *item);

void subscribers_add(const struct hearing *hearing);
void subscribers_remove(const struct hearing *hearing, uint64_t first, uint64_t last); /* names */
void subscribers_assigned(const struct hearing *hearing, struct item *item);
void subscribers_released(const struct hearing *hearing, const struct item *item);
void subscribers_delivered(const struct hearing *hearing); /* WIRE_DELIVERY */

#endif
