/* The memory of the judge, and the functions of its files. Private to this folder.
 *
 *   struct oracle | state of each node | state of each queue | state of each client | live messages and maps
 *
 * A producer has one state for each queue that its messages enter (struct oracle_client). The others follow those of
 * the clients.
 *
 * A message is live while a node holds a copy of it, or while its producer relies on a confirm and no consumer has
 * settled the message. Afterwards only its sequence number is kept, in sets that store runs of consecutive numbers. So
 * messages that are settled in order need no memory.
 *
 * The judge counts the copies that each node should have, in memory and on its disk. If a power loss can cut off the
 * end of a log, it also records the copies that were added and removed after the last fsync (struct log_event), so that
 * it can undo them. So the judge can compute exactly which copies a node must recover. */
#ifndef CRASHQ_ORACLE_BLOCK_H
#define CRASHQ_ORACLE_BLOCK_H

#include <stddef.h>

#include "models/contract/sites.h"
#include "models/base/node_set.h"
#include "models/base/seqset.h"
#include "models/oracle/oracle.h"

struct live_ref {
    uint32_t at;
};
struct log_event_ref {
    uint32_t at;
};

struct log_entry_ref {
    uint32_t at;
};

enum live_flag {
    LIVE_CONFIRMED = 1, /* its producer has received the confirm */
    LIVE_DONE = 2,      /* a consumer has settled it */
    LIVE_LOST = 4,      /* its loss was reported */
    LIVE_UNEVEN = 8,    /* a missing copy on an in-sync replica was reported */
    LIVE_PLAIN = 16,    /* it was delivered without the redelivered flag */
    LIVE_RESENT = 32,   /* its producer sent it again, and a node accepted it again */
    LIVE_UNSURE = 64,   /* `failures` may be too high, because a node has crashed or a new leader begins */
    LIVE_DEPOSED = 128, /* ... too low, because a deposed leader has counted more and may be elected again */
    LIVE_DOOMED = LIVE_UNEVEN | LIVE_DEPOSED, /* a deposed leader has removed it by a declared rule */
};

struct live_copies {  /* the copies of one message on one node */
    uint16_t written; /* copies with a record in the log */
    uint16_t memory;  /* copies without a record */
    uint16_t absent : 15; /* written copies that the current boot has not recovered yet */
    uint16_t wiped : 1;   /* the node has lost its disk, and received no copy since */
};

struct live {
    uint8_t flags;           /* enum live_flag */
    uint8_t failures;        /* in a queue with a delivery limit: how often its delivery has failed */
    uint16_t in_flight;      /* deliveries on their way to consumers with automatic acknowledgements */
    uint16_t held : 14;      /* at least so many consumers hold it unacknowledged: prefetch_has_holder() */
    uint16_t rejected : 1;   /* it waits for the confirm of its dead letter, because a consumer has rejected it */
    uint16_t died : 1;       /* ... for another reason */
    uint16_t unsettled;      /* 1: its acknowledgement has reached no node yet, see durability_ack_sent() */
    struct live_copies at[]; /* by node */
};

struct log_event {     /* a copy that was added or removed by a record after the node's last fsync */
    uint64_t position; /* end of the record */
    uint64_t sequence;
    uint32_t producer; /* view_number() */
    struct log_event_ref next;
    uint32_t went;
    uint32_t reserved;
};

struct unacked_delivery {  /* a message that a consumer holds, or that is on its way to it */
    uint32_t producer;     /* view_number() */
    uint32_t on_their_way; /* requeued: number of deliveries that may still arrive before this message */
    uint64_t sequence;
};

#define REVIEWS 4 /* in the time that recovery may take */

enum overdue { OVERDUE_LEADER, OVERDUE_ANSWERS, OVERDUE_DELIVERIES, OVERDUE_REPLICAS, OVERDUE_KINDS };
enum progress { PROGRESS_ANSWERS = 1, PROGRESS_DELIVERIES = 2, PROGRESS_REPLICAS = 4, PROGRESS_OPERATIONS = 8 };

/* See damage.c. */
struct damage_view {
    node_set unsound; /* bit per node */
    node_set awaited; /* ... that has not reported the repair yet, or the loss if it cannot repair the queue */
    uint8_t overdue;  /* reviews in a row that found a report missing */
    uint8_t several;  /* two nodes were unsound at the same time */
    uint8_t exposed;  /* too many were, so it has lost promises */
    uint8_t must_report : 1; /* ... durability among them */
    uint8_t lost : 1;        /* ... and a confirmed message */
    uint8_t reported : 1;    /* a node has reported a loss */
    uint8_t reserved : 5;
    uint8_t reserved2[4];
};

/* With fencing, an elected leader that has fewer replicas in sync than it needs delivers all that it had at its
 * election. Another replica can lack such a message, and be the next leader. */
enum exposure { EXPOSURE_NONE, EXPOSURE_POSSIBLE, EXPOSURE_OUTLIVED /* there is a later leader */ };

struct queue_state {
    struct oracle_queue config;
    /* PASSIVE: the newest view that a primary has committed */
    uint64_t epoch;          /* 0: none yet */
    uint64_t proposed_epoch; /* of the last proposed in-sync set */
    node_set in_sync;        /* bit per node; before the first view: all replicas */
    node_set timely;         /* bit per node: its last proposal was made before a newer epoch was committed */
    node_set paused;         /* bit per node: it has reported a pause and may continue */
    node_set proposed;       /* bit per node: members of the last proposed in-sync set */
    node_set leading;        /* bit per node: it has reported that it serves as primary */
    /* only in runs */
    uint8_t progress;               /* enum progress, since the last review */
    uint8_t overdue[OVERDUE_KINDS]; /* points of the reviews that found this obligation open, without progress */
    uint8_t waits;                  /* bits of enum wait, only during a review */
    uint8_t calm;                   /* the last review found nothing open; see liveness.c */
    uint8_t stirred;                /* REVIEWS at progress, a backlog or a fault; each other review subtracts 1 */
    uint8_t backing_off;            /* reviews that did not count, because the waiting producers were not connected */
    uint8_t reserved2;
    uint16_t promotion;  /* the newest one that a node has reported, see models/contract/sites.h */
    uint16_t primary;    /* PASSIVE: of `epoch`; also in checks */
    uint16_t exposure;   /* enum exposure, with config.fences */
    node_set idle;       /* only during a review: bit per node at which a consumer has room */
    node_set leaderless; /* only during a review: a group of nodes that could elect a leader, but has none */
    struct damage_view damage;
    /* with config.fences, bit per node */
    node_set eligible, proposed_eligible; /* beside `in_sync` and `proposed` */
    node_set doubted;                     /* it has crashed, and not reported since that it is complete */
    node_set site;     /* the nodes of the site of `epoch`; without a standby, all bits */
    node_set informed; /* the running nodes that know of `promotion` */
};

/* An entry in the logs of a Raft group. Several entries with the same index are ordered by term and digest. */
struct log_entry {
    uint64_t term;
    uint64_t digest;           /* of all entries up to this one */
    node_set nodes;            /* bit per node that has it */
    struct log_entry_ref next; /* with the same index */
    uint8_t applied;           /* at least one node has applied it */
    uint8_t reserved[3];
};

#define LOG_ENTRIES_MAX 1024u /* remembered entries of a group */

struct log_view {            /* the logs of a Raft group, as the nodes have reported them */
    struct omap entries;     /* index -> struct log_entry */
    uint64_t committed;      /* the last entry that a node has applied; 0: none */
    uint64_t committed_term; /* the term of the first node that applied it */
    uint64_t committed_digest;
    uint64_t last[]; /* for each node: the index of its last entry */
};

struct history_view { /* the operations of a replica of a passive queue */
    uint64_t last;    /* the last one, named as in OBSERVE_APPENDED */
    uint64_t digest;  /* the sum of the digests of all operations up to it, if they are known */
    uint64_t known;
};

struct link_view { /* one connection of a client */
    uint8_t open;
    uint8_t held_back; /* reviews: the only connection of a producer that has not sent its newest message yet */
    uint16_t slot;
    uint32_t reserved2;
    struct seqset unanswered; /* publish tags */
    struct seqset unreturned; /* sequence numbers of mandatory messages that no queue accepts */
    struct omap unacked;      /* delivery tag -> struct unacked_delivery */
    struct omap returned;     /* the same for requeued messages that were not delivered again yet, by message */
    struct omap flying;       /* if client_counts_confirms(): unanswered publish tag -> sequence number */
};

struct node_view {
    uint64_t log_end; /* end of the whole records that the next boot will find */
    uint64_t written; /* number of copies with a record in its log */
    struct log_event_ref first_event, last_event;
    uint8_t down, refused, crashed;
    uint8_t blank; /* a crash has destroyed its whole log */
    /* only in runs, see bounded_disk_log() */
    uint32_t peak : 28;   /* the highest `written` since its log was last seen within its bound */
    uint32_t swollen : 4; /* reviews since then without an excuse */
};

#define ONE_DEATH (UINT64_C(1) << 32) /* in the sequence number of a dead letter, see rules.h */
/* Ranges of client_view.sent */
#define SENT_AND_REJECTED (UINT64_C(1) << 57) /* it had live.rejected when its last copy was lost */
#define SENT_AND_DIED (UINT64_C(1) << 58)     /* ... live.died */
#define SENT_AND_DOOMED (UINT64_C(1) << 59) /* an idempotent one that was LIVE_DOOMED */
#define SENT_IN_VAIN (UINT64_C(1) << 60)  /* a full queue has refused it */
#define SENT_AND_OWED (UINT64_C(1) << 61) /* a dead letter that has not arrived yet */
#define SENT_AGAIN (UINT64_C(1) << 62)

struct client_view {
    struct oracle_client config;
    uint32_t link_table;
    /* producer, if client_counts_confirms() */
    uint16_t owed, owed_reviews; /* the low bits of a message that it has not finished in so many reviews */
    uint64_t sent_max;           /* highest sequence number */
    struct omap confirms;        /* sequence -> bit per replica that has confirmed this unfinished message */
    /* producer */
    uint64_t attempted;     /* highest sequence number */
    uint64_t forgotten;     /* highest sequence number of a message that was lost, but can return */
    uint64_t delivered_max; /* highest sequence number that was delivered */
    struct seqset delivered, settled;
    struct omap live; /* sequence -> struct live */
    union {
        struct omap completed; /* consumer, `once`: producer (client + 1) -> struct seqset of the messages that it has
                                  processed */
        struct seqset sent;    /* producer, `bound`: messages that it has sent, and those that it has sent again, whose
                                  numbers are raised by SENT_AGAIN. The audit adds the latter for all producers */
    };
};

struct oracle {
    struct arena arena;
    struct oracle_config config;
    struct property_set calm; /* tested on calm queues */
    node_set reviewed;        /* the working nodes of the last review; 0: the next one must look at calm queues, too */
    node_set worked;          /* bit per node that has added or removed a message since the last review */
    node_set damaged;         /* bit per node that has not found the damage of its log yet */
    uint32_t node_table, client_table, queue_table;
    uint8_t frozen;         /* 1 + the first promised property that was broken; 0: none */
    uint8_t full;           /* there was no memory left */
    uint16_t excuses;       /* enum review_flag: for the next review */
    uint32_t views;         /* of clients, one for each further queue of a producer, and the spare ones in use */
    uint32_t log_table;     /* 0: no queue has a Raft group */
    uint32_t history_table; /* 0: no queue is replicated passively */
    uint32_t audit_table;   /* 0: there is no audit (audit.h) */
    uint32_t rules_table;   /* 0: there are neither rules nor a guest (rules.h) */
    uint16_t clients;
    uint8_t monitor_state[6]; /* see oracle_monitor_state() */
    uint32_t timing_table; /* 0: config.timing is 0 (timing.h) */
    uint32_t topics_table; /* 0: there is no topic (topics.h) */
    uint32_t free_lives; /* the first freed struct live, if that is too large for the free lists of the arena */
};

static_assert(sizeof(struct live) == 8 && sizeof(struct live_copies) == 6, "no padding in stored structs");
static_assert(sizeof(struct log_event) == 32 && sizeof(struct unacked_delivery) == 16, "no padding in stored structs");
static_assert(sizeof(struct queue_state) == sizeof(struct property_set) + 176, "no padding in stored structs");
static_assert(sizeof(struct node_view) == 32 && sizeof(struct link_view) == 48, "no padding in stored structs");
static_assert(sizeof(struct log_entry) == 32 && sizeof(struct log_view) == 32, "no padding in stored structs");
static_assert(sizeof(struct oracle_client) == 16 && sizeof(struct client_view) == 96, "no padding in stored structs");
static_assert(QUEUES_MAX < 1 << 14, "further_count counts queues");
static_assert(sizeof(struct oracle) == 2 * sizeof(struct property_set) + 176, "no padding in stored structs");

/* The observation that is being judged. */
struct judgement {
    struct oracle *oracle;
    const struct observation *seen;
    struct verdict *verdict;
    const struct circumstances *circumstances; /* only for rules.h */
    bool permitted;                            /* see judge_finding() */
};

static inline uint32_t views_max(const struct oracle_config *config)
{
    return (uint32_t)config->actors - config->nodes + config->further + config->spare;
}

void oracle_lay_out(struct oracle *oracle, const struct oracle_config *config, uint32_t clients, uint64_t block_bytes);
void client_lay_out_links(struct oracle *oracle, struct client_view *client); /* its configuration must be set */
uint32_t live_units(const struct oracle *oracle);
uint32_t live_take(struct oracle *oracle); /* a zeroed struct live; 0: the block is full */

/* oracle_step.c */
void judge_observation(struct judgement *judgement);

/* verdicts.c */
void judge_exercise(struct judgement *judgement, enum property property);
/* `message` selects the queue whose promise counts. A queue number beyond all queues selects the promises of the
 * nodes. */
void judge_breach(struct judgement *judgement, enum property property, const struct message *message,
                  const struct mismatch *mismatch);
/* The same for a breach that the queue permits, although it may promise the property in other cases. */
void judge_finding(struct judgement *judgement, enum property property, const struct message *message,
                   const struct mismatch *mismatch);

static inline struct node_view *node_view(const struct oracle *oracle, uint32_t node)
{
    CHECK(node < oracle->config.nodes);
    return (struct node_view *)arena_table(&oracle->arena, oracle->node_table) + node;
}

static inline struct client_view *client_view(const struct oracle *oracle, uint32_t client)
{
    CHECK(client < oracle->views);
    return (struct client_view *)arena_table(&oracle->arena, oracle->client_table) + client;
}

static inline struct queue_state *queue_state(const struct oracle *oracle, uint16_t queue)
{
    CHECK(queue < oracle->config.queues);
    return (struct queue_state *)arena_table(&oracle->arena, oracle->queue_table) + queue;
}

/* False: there is no such queue, or the guest has deleted it. */
static inline bool queue_is_there(const struct oracle *oracle, uint16_t queue)
{
    return queue < oracle->config.queues && queue_state(oracle, queue)->config.replicas != 0;
}

static inline bool queue_is_quorum(const struct queue_state *state)
{
    return state->config.replication == REPLICATION_PASSIVE && state->config.confirm_after == CONFIRM_AFTER_MAJORITY;
}

/* A bit for each node that is responsible for the queue now. */
static inline node_set queue_servers(const struct queue_state *state)
{
    return state->config.replication == REPLICATION_PASSIVE ? state->leading : state->config.replicas;
}

/* The replicas that can enter the in-sync set. Those of the other site only mirror the queue. */
static inline node_set queue_members(const struct queue_state *state)
{
    return state->config.replicas & state->site;
}

/* Whether a site was promoted, and has had no leader since. */
static inline bool queue_awaits_site(const struct queue_state *state)
{
    return state->promotion > promotion_of_term(state->epoch);
}

/* Whether the site that should lead has lost all its data. The oracle then demands no leader, because an empty leader
 * would erase the other site's copy. */
static inline bool queue_site_is_empty(const struct oracle *oracle, const struct queue_state *state)
{
    node_set site = site_nodes(oracle->config.standby, site_of_promotion(state->promotion));
    for (node_set left = state->config.replicas & site & ~state->damage.unsound; left != 0; left &= left - 1)
        if (!node_view(oracle, nodes_first(left))->blank)
            return false;
    return oracle->config.standby != 0;
}

/* The nodes that store the views of passive queues. */
static inline node_set nodes_controllers(const struct oracle *oracle)
{
    node_set all = nodes_below(oracle->config.nodes);
    return oracle->config.controllers == 0 ? all : all & ~(all >> oracle->config.controllers);
}

/* Whether these nodes are a majority of the controllers of a site. */
static inline bool controllers_agree(const struct oracle *oracle, node_set site, node_set nodes)
{
    node_set controllers = nodes_controllers(oracle) & site;
    return 2 * bits_count(nodes & controllers) > bits_count(controllers);
}

/* Whether each member of the in-sync set must have each confirmed message. */
static inline bool queue_confirms_everywhere(const struct queue_state *state)
{
    return state->epoch != 0 && state->config.confirm_after == CONFIRM_AFTER_ALL && !state->config.auto_ack &&
           !state->config.falls_back;
}

static inline uint64_t log_view_bytes(const struct oracle_config *config)
{
    return sizeof(struct log_view) + config->nodes * sizeof(uint64_t);
}

static inline struct log_view *log_view(const struct oracle *oracle, uint16_t queue)
{
    CHECK(queue < oracle->config.queues);
    return (struct log_view *)((char *)arena_table(&oracle->arena, oracle->log_table) +
                               queue * log_view_bytes(&oracle->config));
}

/* For each node. */
static inline struct history_view *history_views(const struct oracle *oracle, uint16_t queue)
{
    CHECK(queue < oracle->config.queues);
    return (struct history_view *)arena_at(&oracle->arena, oracle->history_table) +
           (size_t)queue * oracle->config.nodes;
}

static inline struct log_entry *log_entry_at(const struct oracle *oracle, struct log_entry_ref ref)
{
    return arena_at(&oracle->arena, ref.at);
}

static inline struct link_view *link_view(const struct oracle *oracle, const struct client_view *client, uint32_t link)
{
    CHECK(link < client->config.links);
    return (struct link_view *)arena_table(&oracle->arena, client->link_table) + link;
}

/* Whether it is a producer that needs the confirms of several replicas of an active queue. */
static inline bool client_counts_confirms(const struct client_view *client)
{
    return client->config.links > 1 && client->config.kind == ORACLE_PRODUCER && client->config.confirms;
}

/* The view of the observing client. */
static inline struct client_view *observer_view(const struct judgement *judgement)
{
    CHECK(judgement->seen->actor >= judgement->oracle->config.nodes);
    return client_view(judgement->oracle, judgement->seen->actor - judgement->oracle->config.nodes);
}

/* The client's connection that the observation is about. */
static inline struct link_view *observer_link(const struct judgement *judgement)
{
    const struct client_view *client = observer_view(judgement);
    uint32_t link = client->config.links == 1 ? 0 : judgement->seen->connection / 2u;
    return link_view(judgement->oracle, client, link);
}

static inline struct live *live_at(const struct oracle *oracle, struct live_ref ref)
{
    return arena_at(&oracle->arena, ref.at);
}

static inline struct log_event *log_event_at(const struct oracle *oracle, struct log_event_ref ref)
{
    return arena_at(&oracle->arena, ref.at);
}

/* NULL: the message is not live. */
static inline struct live *producer_live(const struct oracle *oracle, const struct client_view *producer,
                                         uint64_t sequence)
{
    struct live_ref ref = {omap_get(&oracle->arena, &producer->live, sequence)};
    return ref.at == 0 ? NULL : live_at(oracle, ref);
}

static inline bool live_is_dying(const struct live *live)
{
    return live->rejected || live->died;
}

/* Whether a consumer must get the message. */
static inline bool live_is_owed(const struct live *live)
{
    return (live->flags & (LIVE_CONFIRMED | LIVE_DONE | LIVE_LOST)) == LIVE_CONFIRMED && !live_is_dying(live);
}

/* Whether a node holds a message, in memory or on its disk. */
static inline bool live_held_by(const struct live *live, uint32_t node)
{
    return live->at[node].written + live->at[node].memory > 0;
}

static inline node_set live_holders(const struct oracle *oracle, const struct live *live)
{
    node_set holders = 0;
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        holders |= (node_set)live_held_by(live, node) << node;
    return holders;
}

/* Whether a node that may serve this message holds it: a member of the newest in-sync set if the queue is replicated
 * passively, any node otherwise. In a Raft group, the replicas without it must also be too few to elect a leader. A
 * replica that lost its disk does not vote for them, because the others tell it how much it had. */
bool live_held_by_nodes(const struct oracle *oracle, const struct live *live, uint16_t queue);

/* The producer of a message, as seen from the queue that the message is in; NULL: no such producer, or its messages
 * must not enter this queue. */
struct client_view *message_producer(const struct oracle *oracle, const struct message *message);

/* The view of the guest's messages in a queue, or of a producer's dead letters; NULL: none has entered it. */
struct client_view *spare_view(const struct oracle *oracle, const struct message *message);

/* The client that has published a message, which message_producer() has found. For a dead letter: its view. */
static inline struct client_view *message_sender(const struct oracle *oracle, const struct message *message)
{
    if (message->sequence >= ONE_DEATH)
        return message_producer(oracle, message);
    return client_view(oracle, message->producer - oracle->config.nodes);
}

/* Stored messages name their producer by the number of this view, so that they need no queue. */
static inline uint32_t view_number(const struct oracle *oracle, const struct client_view *view)
{
    return (uint32_t)(view - client_view(oracle, 0));
}

/* The client that a view belongs to. */
static inline uint32_t view_client(const struct oracle *oracle, uint32_t view)
{
    return view < oracle->clients ? view : client_view(oracle, view)->config.further;
}

/* The view of a client for its queue number `nth`, from 0 to further_count. */
static inline uint32_t view_of_queue(const struct oracle *oracle, const struct client_view *client, uint32_t nth)
{
    return nth == 0 ? view_number(oracle, client) : client->config.further + nth - 1;
}

/* A message with only its producer, sequence number and queue. */
static inline struct message view_message(const struct oracle *oracle, uint32_t view, uint64_t sequence)
{
    return (struct message){.producer = oracle->config.nodes + view_client(oracle, view),
                            .sequence = sequence,
                            .route = client_view(oracle, view)->config.queue};
}

static inline uint64_t view_message_key(const struct oracle *oracle, uint32_t view, uint64_t sequence)
{
    struct message message = view_message(oracle, view, sequence);
    return message_key(&message);
}

/* The client at a slot of a node. */
static inline uint32_t slot_client(const struct oracle *oracle, uint16_t slot)
{
    return oracle->config.nodes + slot / 2U;
}

struct live *message_live(const struct oracle *oracle, const struct message *message); /* NULL: not live */

/* Returns the live message, and creates it if necessary; NULL: its producer is unknown, or there is no memory. */
struct live *live_make(struct oracle *oracle, const struct message *message);

/* Visits every live message, ordered by producer and sequence number. `message` has only the producer, sequence number
 * and queue. The visitor may end the life of the message that it visits. */
typedef void (*live_visitor)(struct judgement *judgement, struct live *live, const struct message *message);
void live_foreach(struct judgement *judgement, live_visitor visit);
void live_foreach_in(struct judgement *judgement, uint16_t queue, live_visitor visit); /* only those of one queue */
void live_end(struct oracle *oracle, struct client_view *producer, uint64_t sequence);

/* one file for each family of properties */
void durability_appended(struct judgement *judgement);
void durability_answered(struct judgement *judgement);
void durability_delivered(struct judgement *judgement);
void durability_ack_sent(struct judgement *judgement); /* before durability_acked() */
void durability_acked(struct judgement *judgement);
void durability_exhausted(struct judgement *judgement); /* a rule removes the message */
void durability_repeated(struct judgement *judgement);  /* OBSERVE_REPEATED */
void durability_removed(struct judgement *judgement);   /* a copy was settled, dropped or discarded */
void durability_dispatched(struct judgement *judgement);
void durability_arrived(struct judgement *judgement, const struct unacked_delivery *unacked, bool delivered);
void histories_performed(struct judgement *judgement); /* an operation of a passive queue */
void histories_crashed(struct judgement *judgement);
void durability_synced(struct judgement *judgement);
/* The newest view of a queue has changed. `inherits`: its leader may lack operations of the last one. */
void durability_view(struct judgement *judgement, bool inherits);
void durability_crashed(struct judgement *judgement);
void durability_recovered(struct judgement *judgement);
void durability_recovery_done(struct judgement *judgement);
void replicas_agree_answered(struct judgement *judgement, struct live *live, const struct message *message);
void replicas_agree_delivered(struct judgement *judgement);
void replicas_agree_at_rest(struct judgement *judgement, struct live *live, const struct message *message,
                            node_set nodes);
void no_phantom_delivered(struct judgement *judgement);
void fifo_delivered(struct judgement *judgement);
void fifo_exhausted(struct judgement *judgement);
void redelivered_delivered(struct judgement *judgement);
void one_answer_sent(struct judgement *judgement);
void one_answer_answer(struct judgement *judgement);
void one_answer_forget(struct judgement *judgement);
/* Only if client_counts_confirms(). */
void confirms_sent(struct judgement *judgement, struct client_view *producer, struct link_view *link);
void confirms_answering(struct judgement *judgement, struct link_view *link, uint64_t tag); /* by one replica */
void confirms_answered(struct judgement *judgement);
void confirms_abandoned(struct judgement *judgement);
void confirms_review(struct judgement *judgement); /* REVIEW and QUIET, for all producers */
void routing_sent(struct judgement *judgement);
void routing_appended(struct judgement *judgement);
void routing_returned(struct judgement *judgement);
bool routing_answered(struct judgement *judgement); /* false: the message never entered its queue */
void no_duplicate_completed(struct judgement *judgement);
void no_duplicate_acked(struct judgement *judgement);
void no_duplicate_forget(struct judgement *judgement);
void single_leader_role(struct judgement *judgement);
void single_leader_proposed(struct judgement *judgement);
void single_leader_crashed(struct judgement *judgement);
void single_leader_doubted(struct judgement *judgement);
void idempotence_entered(struct judgement *judgement); /* after durability_appended() */
void consensus_logged(struct judgement *judgement);
void consensus_applied(struct judgement *judgement);
void consensus_led(struct judgement *judgement); /* the queue has a new leader */
void delivery_limit_delivered(struct judgement *judgement);
void delivery_limit_failed(struct judgement *judgement); /* the message returns, or is removed */
void prefetch_delivered(struct judgement *judgement);
void prefetch_acked(struct judgement *judgement);
/* The first message that the observing consumer holds with a tag up to that of its ack. Only its producer, sequence
 * number and queue are set. False: none. */
bool prefetch_held(const struct judgement *judgement, uint64_t *ret_tag, struct message *ret_message);
/* Whether a consumer holds this message unacknowledged. It searches, so ask `live->held` first. */
bool prefetch_has_holder(const struct oracle *oracle, const struct client_view *producer, uint64_t sequence);
void prefetch_forget(struct judgement *judgement, struct link_view *link);
void recovery_crashed(struct judgement *judgement);
void recovery_started(struct judgement *judgement);
void recovery_recovered(struct judgement *judgement);
void recovery_done(struct judgement *judgement);
void bounded_disk_removing(struct judgement *judgement); /* before a copy leaves the log of a node */
void bounded_disk_log(struct judgement *judgement);
void damage_crashed(struct judgement *judgement); /* before the other judgements of a crash */
void damage_role(struct judgement *judgement);    /* ... of a role */
void damage_overdue(struct judgement *judgement); /* ... of a review, or of a quiet state */
void damage_recovery_done(struct judgement *judgement);
void damage_lost(struct judgement *judgement, const struct live *live, uint16_t queue);
void damage_observed(struct judgement *judgement); /* enum disk_observation; others have no effect */
void detection_heartbeat(struct judgement *judgement);
void detection_check(struct judgement *judgement);
/* Whether a consumer that was the single active one may hold up its successor, because it keeps a message. */
bool successor_may_wait(const struct oracle *oracle, uint16_t queue);
bool alarms_block(const struct oracle *oracle);
node_set nodes_with_a_log(const struct oracle *oracle, node_set nodes);
void liveness_progress(struct judgement *judgement, uint16_t queue, enum progress progress);
void liveness_copied(struct judgement *judgement); /* a copy was added or removed */
void liveness_led(struct judgement *judgement);    /* the leader or in-sync set of a queue may have changed */
/* The only one of these nodes that serves the queue, if they suffice to follow it; otherwise NODES_MAX. */
uint32_t liveness_leader(const struct oracle *oracle, uint16_t queue, node_set nodes);
bool liveness_confirms(const struct oracle *oracle, uint16_t queue, node_set nodes); /* they suffice for a confirm */
bool liveness_delivers(const struct oracle *oracle, uint16_t queue, node_set nodes); /* ... for a delivery */
/* Whether a client is connected to a node that is cut off from these nodes and keeps it waiting. */
bool liveness_parked(const struct oracle *oracle, uint16_t queue, const struct link_view *link, node_set nodes);
void liveness_backlog(struct judgement *judgement); /* WIRE_BACKLOG */
void liveness_group(struct judgement *judgement);   /* WIRE_GROUP */
void liveness_review(struct judgement *judgement);
void liveness_quiet(struct judgement *judgement);

#endif
