/* The inputs and outputs of a step: the vocabulary that nodes, clients, the judge and every host share.
 *
 * A step is a pure function: a block and one input give the new block and a list of outputs. The host performs the
 * outputs in their order, and the actor can crash after any of them. The only pointers are those of an input,
 * which are valid during the step. No struct has padding, because they are hashed as bytes. */
#ifndef CRASHQ_BROKER_IO_H
#define CRASHQ_BROKER_IO_H

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>

#include "models/base/choice.h"
#include "models/base/limits.h"
#include "models/contract/disk_faults.h"

/* ---- messages ---- */

enum message_flag {
    MESSAGE_PERSISTENT = 1, /* delivery-mode 2 (AMQP 0-9-1 basic, 4.2.6.1) */
    MESSAGE_MANDATORY = 2,  /* returned if no queue accepts it */
    MESSAGE_DEAD_LETTER = 4, /* `deaths` and `trail` take the place of `epoch`, which was 0 */
    /* Only inside and between nodes: a time takes the place of `body` and the higher flags
     * (models/queue/ttl_stamp.h) */
    MESSAGE_STAMPED = 8,
    MESSAGE_NOTE = 16, /* ... it is no message, but an entry of a topic about itself (models/topic/topic.h) */
};

/* A message in frames, records and observations. (producer, epoch, sequence) identifies it; a message that its producer
 * sends again is the same message. The payload is not stored: `body` stands for it. */
struct message {
    uint32_t producer; /* number of the publishing actor */
    union {
        uint32_t epoch; /* number of restarts of the producer */
        struct {
            uint16_t deaths; /* how often it has become a dead letter; 1 follows 65535 */
            uint16_t trail;  /* see struct dead_turn */
        };
    };
    uint64_t sequence; /* from 1 */
    uint32_t body;     /* message_body() of the other members */
    uint32_t size_bytes;
    /* The queues that its exchange and routing key lead to. Below the number of queues: only that queue; otherwise a
     * route of the configuration, or one that leads to no queue. In deliveries, records and observations of nodes: the
     * queue that this copy is in */
    uint16_t route;
    uint8_t flags; /* enum message_flag */
    uint8_t priority;
    union {
        uint32_t references; /* in the memory of a node: how often it is referred to */
        uint32_t failures;   /* elsewhere: how often its delivery has failed */
    };
};
static_assert(sizeof(struct message) == 32, "no padding in stored structs");

/* The digest of the payload of an intact message. */
uint32_t message_body(uint32_t producer, uint32_t epoch, uint64_t sequence, uint32_t size_bytes);

static inline bool message_is_note(const struct message *message)
{
    return (message->flags & (MESSAGE_NOTE | MESSAGE_STAMPED)) == MESSAGE_NOTE;
}

static inline uint16_t message_deaths(const struct message *message)
{
    return message->flags & MESSAGE_DEAD_LETTER ? message->deaths : 0;
}

/* The epoch that identifies a message, and that its body was computed from. */
static inline uint32_t message_epoch(const struct message *message)
{
    return message->flags & MESSAGE_DEAD_LETTER ? 0 : message->epoch;
}

bool message_is_intact(const struct message *message); /* its `body` matches the other members */

/* ---- views: the leader of a replicated queue ---- */

/* The primary of a queue and its in-sync set, as a node has recorded them (the view of Viewstamped Replication, the
 * configuration of PacificA). Views are ordered by (epoch, version). An epoch has one primary, elected by a majority of
 * the nodes, and this primary numbers its in-sync sets. The view also contains the position of the sender's
 * messages: its last operation is number `data_index`, and was made in `data_epoch`. */
struct view {
    uint64_t epoch;   /* from 1; 0: none is recorded, because the disk was lost */
    uint32_t version; /* of the in-sync set, from 0 */
    uint16_t primary; /* node */
    uint16_t in_sync; /* including the primary; see replicas_pack() */
    uint64_t data_epoch; /* from bit 48 on: the eligible replicas, packed alike */
    uint64_t data_index; /* operations count from 1, across all epochs */
};
static_assert(sizeof(struct view) == 32, "no padding in stored structs");

/* ---- frames ---- */

enum frame_kind {
    FRAME_NONE,
    /* client -> node. tag: number of the publish on its channel, from 1 (confirm mode); 0: no confirm is wanted.
     * hint: 1 + the TTL of the message in ms; 0: it has none */
    FRAME_PUBLISH, /* in the commit of a transaction: MORE, or LAST */
    /* node -> client. tag; FRAME_MULTIPLE: answers all unanswered publishes up to tag; FRAME_NEGATIVE: a nack */
    FRAME_CONFIRM,
    FRAME_RETURN, /* node -> client: a mandatory message that no queue accepts; precedes its confirm */
    /* client -> node. queue; count: prefetch, 0: unlimited; FRAME_AUTO_ACK. hint, depending on the queue's dispatch:
     * weighted: the weight of the consumer, 0: 1; consistent-hash: a number that it keeps when it reconnects, 0: its
     * slot. tag: its priority, an int16_t */
    FRAME_CONSUME,
    /* node -> client. queue; tag: delivery tag on the channel, from 1; FRAME_REDELIVERED. FRAME_LAST: the queue has
     * taken it back already, see queue_config.repeats_missed */
    FRAME_DELIVER,
    FRAME_ACK,     /* client -> node. tag; FRAME_MULTIPLE; FRAME_NEGATIVE: a nack; with it FRAME_REQUEUE */
    /* node -> client, the answer to a PUBLISH (tag) or CONSUME that this node may not accept. queue; hint: 1 + the node
     * that leads it, 0: unknown. The node then closes the connection, and ignores later PUBLISHes on it */
    FRAME_NOT_LEADER,
    /* node -> node. All of them are about `queue`, and contain the sender's epoch in `term` */
    /* the recorded view and the position of the messages: to every peer when a connection opens, and to the primary as
     * a request to follow it. term: the promised epoch; hint: the place of its last message, and the primary that the
     * sender follows (see join_primary()). FRAME_FIRST: its messages correspond to no position;
     * FRAME_NEGATIVE: its disk was lost; FRAME_LAST: the sender hands over its leadership, and the receiver stands for
     * election */
    FRAME_JOIN,
    FRAME_ASK_VOTE, /* a candidate for epoch `term`. view: as in JOIN */
    FRAME_VOTE,     /* the answer, after it was stored: term as asked. FRAME_NEGATIVE: refused; then view: the newer one
                       of the voter, hint: its promised epoch */
    FRAME_RECORD,   /* primary -> all: store this view */
    FRAME_RECORDED, /* the answer, after it was stored. count: the version */
    /* primary -> replica: operation `tag`, made in epoch `term` - `count`. The message enters at a place, or leaves
     * (FRAME_SETTLE), or its delivery has failed (FRAME_REQUEUE). hint: the place.
     * FRAME_FIRST: the epoch of a primary begins */
    FRAME_SHIP,
    FRAME_SHIPPED, /* replica -> primary: all operations up to `tag`, made in epoch `hint`, are as safe here as the
                      queue's fsync demands */
    /* primary -> replica: a copy, one message per frame in the order of places (hint). FRAME_FIRST: it begins;
     * FRAME_LAST, without a message: it is complete and corresponds to operation `tag` */
    FRAME_COPY,
    FRAME_KEEP,   /* primary -> replica, in a copy: all messages from place `hint` to place `tag` still exist */
    FRAME_REWIND, /* primary -> replica: undo the operations behind operation `tag` of epoch `hint` */
    FRAME_FENCED, /* the receiver's epoch is over. hint: the epoch promised here; view: the one recorded here */
    /* node -> node: the messages of the Raft group of `queue`, in the order of enum raft_message_kind
     * (models/raft/raft.h). term: of the sender; tag: index; message: the command of an entry, with FRAME_COMMAND.
     * models/node/raft_io.h describes the other members */
    FRAME_RAFT_TERM,
    FRAME_RAFT_PRE_VOTE,
    FRAME_RAFT_PRE_VOTED,
    FRAME_RAFT_VOTE,
    FRAME_RAFT_VOTED,
    FRAME_RAFT_APPEND,
    FRAME_RAFT_ENTRY,
    FRAME_RAFT_APPENDED,
    FRAME_RAFT_MISMATCH,
    FRAME_RAFT_TAKE_OVER,
    /* The session of a node with the leader of `queue` in `term`. It also uses CONSUME, DELIVER and ACK.
     * models/broker/session_codec.c describes the members */
    FRAME_FORWARD,   /* a client publishes this message */
    FRAME_COMMITTED, /* the answer to publishes */
    FRAME_CANCEL,    /* a consumer is gone. Also node -> client: its queue is gone (AMQP basic.cancel) */
    /* count: 0: send no message for now, 1: continue. Also node -> client (AMQP channel.flow); then hint: the alarms
     * that block the connection (connection.blocked), 0: none do */
    FRAME_FLOW,
    FRAME_HELD,      /* a consumer has a message from an earlier session */
    FRAME_REPORTED,  /* those were all */
    FRAME_CANCELLED, /* the answer to a CANCEL */
    FRAME_RESUME,    /* how many publishes of this node have entered? */
    FRAME_RESUMED,   /* the answer */
    /* The copy of a quorum queue, with COPY, KEEP and SHIP. models/replication/messages.c describes the members */
    FRAME_COPY_OFFERED,
    FRAME_COPY_WANTED,
    FRAME_COPY_CONSUMER,
    FRAME_SUBSCRIBED, /* in a session: the subscription `hint` is committed */
    FRAME_FULL,       /* in a session: count: 1: reject publishes, 0: accept them again */
    FRAME_ALARM,      /* node -> node, about no queue. count: the alarms of the sender */
    /* Requests of clients and their answer: see requests.h. Sessions pass some of them on */
    FRAME_GET,
    FRAME_COUNT,
    FRAME_PURGE,
    FRAME_QOS,
    FRAME_CLOSE, /* also node -> node, about no queue: the sender will stop in good order */
    FRAME_DONE,
    /* node -> node, about a passive queue; models/replication/messages.c describes the members */
    FRAME_SESSIONS,
    FRAME_COPY_PRODUCER,
    FRAME_LOOKUP, /* producer -> node: may it publish to the route `queue` here? The answer is FLOW or NOT_LEADER */
    /* Between a member of a consumer group and a node: see topics.h */
    FRAME_FETCH, FRAME_HEARTBEAT, FRAME_OWNED, FRAME_JOIN_GROUP, FRAME_COMMIT, FRAME_LEAVE_GROUP,
    FRAME_FETCHING, FRAME_FETCHED, FRAME_MOVED, FRAME_GROUP_STATE, FRAME_ASSIGNED, FRAME_STORED,
    FRAME_FILL, /* primary -> replica, in a copy: `count` bytes of folded records */
    FRAME_FIND, FRAME_FOUND, /* a member asks any node for leaders: see topics.h */
};
#define FRAME_KINDS (FRAME_FOUND + 1)
/* A model numbers its own kinds of frames between nodes from here to 255. */
#define FRAME_OWN 128

enum frame_flag {
    FRAME_MULTIPLE = 1,
    FRAME_NEGATIVE = 2,
    FRAME_REQUEUE = 4,
    FRAME_REDELIVERED = 8,
    FRAME_AUTO_ACK = 16,
    FRAME_SETTLE = 32,  /* SHIP */
    FRAME_FIRST = 64,   /* SHIP, COPY, JOIN; in a session: ACK, RESUME */
    FRAME_LAST = 128,   /* COPY, JOIN */
    FRAME_NACK = 32,    /* ACK of a client: a basic.nack of one message */
    FRAME_MORE = 8,     /* a requeue of one message; in a session: CANCEL. It takes effect with the next one */
    FRAME_COMMAND = 16, /* RAFT_ENTRY: the entry is a published message */
    /* PUBLISH, if the node leads its passive queue (models/broker/kafka/retries.c) */
    FRAME_EARLY = 1,      /* its confirm waits for no follower, and it enters even with too few replicas in sync */
    FRAME_IDEMPOTENT = 2, /* `count`: its sequence number less that of the unanswered message before it; 0: none is */
    FRAME_RETRIES = 4,    /* its producer repeats it after an error. In a negative CONFIRM: this is such an error */
    FRAME_BATCHED = 16,   /* it belongs to the same request as the publish before it */
};

struct frame {
    uint8_t kind;  /* enum frame_kind */
    uint8_t flags; /* enum frame_flag */
    uint16_t queue;
    uint32_t count;
    uint64_t tag;
    union {
        struct message message;
        struct view view; /* between nodes, see enum frame_kind */
    };
    union {
        uint64_t term; /* between nodes. On the wire, its upper half is queue_config.generation */
        struct {       /* between a client and a node */
            uint16_t channel;
            uint16_t consumer; /* CONSUME, DELIVER: a number that the client chooses, unique on its connection */
            uint32_t epoch;    /* members (topics.h). PUBLISH to a log: the ms until it times out; 0: never */
        };
    };
    uint64_t hint;
};
static_assert(sizeof(struct frame) == 64, "no padding in stored structs");

/* Whether the frame carries a published message. Replicas are told about removed messages by their place alone. */
static inline bool frame_has_message(const struct frame *frame)
{
    switch ((enum frame_kind)frame->kind) {
    case FRAME_PUBLISH:
    case FRAME_DELIVER:
    case FRAME_RETURN:
    case FRAME_FORWARD:
    case FRAME_FETCHED:
        return true;
    case FRAME_SHIP:
        return (frame->flags & (FRAME_SETTLE | FRAME_REQUEUE | FRAME_FIRST)) == 0 && !message_is_note(&frame->message);
    case FRAME_COPY:
        return (frame->flags & (FRAME_FIRST | FRAME_LAST)) == 0 && !message_is_note(&frame->message);
    case FRAME_RAFT_ENTRY:
        return (frame->flags & FRAME_COMMAND) != 0 && frame->message.sequence != 0;
    default: /* a model's own frame can use the same bytes for a view, so only an intact message counts */
        return frame->kind >= FRAME_OWN && message_is_intact(&frame->message);
    }
}

/* Of a JOIN: 1 + the node that leads the sender; 0: none. */
uint16_t join_primary(const struct frame *frame);

/* ---- the records of a log, as they are stored (in the byte order of the machine, because a world never leaves it)
 * ----
 */

enum record_kind {
    RECORD_NONE,
    RECORD_MESSAGE, /* a message entered a queue at `place`; 64 bytes */
    RECORD_SETTLE,  /* the message at `place` of `queue` left it; 32 bytes */
    /* of a replicated queue; 64 bytes. place: the promised epoch, from 1; index: 1 + the node that received the vote in
     * it, 0: none; view: the recorded one; flags: enum record_flag */
    RECORD_VIEW,
    /* of the Raft group of `queue`, in the order of enum raft_record_kind. models/node/raft_io.h describes their
     * members. 64 bytes; votes and entries without a command (RECORD_TERM): 32 bytes */
    RECORD_RAFT_VOTE,
    RECORD_RAFT_ENTRY,
    RECORD_RAFT_START,
    RECORD_FAILURE, /* another delivery of the message at `place` has failed. message: as it is now; 64 bytes */
    RECORD_SENDERS, /* of a quorum queue, see models/replication/quorum.h; 64 bytes */
    RECORD_CONSUMER, /* ... */
    RECORD_PRODUCER, /* of a passive queue, see models/replication/passive_producers.c; 32 bytes */
};
enum record_flag {
    /* VIEW: the stored messages correspond to no position, because a copy is incomplete or some messages are not in the
     * log. The view contains the last known position */
    RECORD_COPYING = 1,
    RECORD_LOST = 2,      /* VIEW: written after the disk was lost: the node does not vote yet and cannot be elected */
    RECORD_OPERATION = 4, /* MESSAGE, SETTLE, FAILURE: it is operation `index` of a replicated queue */
    RECORD_FLUSHED = 8,   /* VIEW: the log has all that the node has acknowledged, because it stops in good order */
    RECORD_UNDO = 8,      /* MESSAGE, SETTLE, FAILURE: it takes back entry `index` of a quorum queue */
    RECORD_GONE = 1,      /* MESSAGE: entry `index` of a quorum queue has removed it, and may not be committed */
    RECORD_REPEATED = 2,  /* RAFT_ENTRY, and MESSAGE of a `numbered` queue: an earlier record had it */
    RECORD_COMMAND = 16,  /* RAFT_ENTRY: the entry is a published message */
    RECORD_TERM = 32,     /* RAFT_ENTRY: it is the first one of a leader, and has no command */
    RECORD_DETACHED = 64, /* VIEW: a power loss has taken records before it (OUTPUT_VIEWS), so its position is void */
    RECORD_REPLACED = 128, /* any kind: it is the first record on a disk that was empty after a later boot */
};

/* Every record starts with its length, so that a reader finds the next one. */
struct record {
    uint32_t length;   /* RECORD_SETTLE_BYTES or RECORD_MESSAGE_BYTES */
    uint32_t checksum; /* digest_checksum() of the following bytes of the record; never 0 */
    uint64_t sequence; /* number of the record in this log; consecutive */
    uint8_t kind;      /* enum record_kind */
    uint8_t flags;     /* enum record_flag */
    uint16_t queue;
    /* RECORD_OPERATION: the low half of its number. The last VIEW before it contains its epoch */
    uint32_t index;
    uint64_t place; /* position in the order of the queue, from 1. From bit 48 on: queue_config.generation */
    union {
        struct message message; /* RECORD_MESSAGE, RECORD_FAILURE */
        struct view view;       /* RECORD_VIEW */
    };
};
static_assert(sizeof(struct record) == 64, "no padding in stored structs");

static inline bool record_has_message(const struct record *record)
{
    return (record->kind == RECORD_MESSAGE && !message_is_note(&record->message)) ||
           (record->kind == RECORD_RAFT_ENTRY && (record->flags & RECORD_COMMAND) != 0);
}

#define RECORD_SETTLE_BYTES 32u
#define RECORD_MESSAGE_BYTES 64u

/* A read-only view of a log: the bytes of the positions [start, end). Positions count bytes since the log was created
 * and do not change when the log is trimmed. The record at `start` is complete. */
struct disk_view {
    const uint8_t *bytes;
    uint64_t start, end;
    /* Kept outside of the log, where no fault damages them (disk_faults.h): */
    uint64_t synced; /* the whole records up to here were safely on the disk */
    bool discarded;  /* an earlier log on this disk was damaged */
};

/* ---- observations: reports for the judge and the measures. No decision of an actor may depend on them ---- */

enum placed_by {                      /* value of OBSERVE_PLACED */
                 PLACED_BY_EPOCH = 1, /* the first operation of a new epoch */
                 PLACED_BY_COPY,      /* a copy or an undo */
                 PLACED_BY_ENTRY,     /* an entry of a quorum queue that neither adds nor removes a message */
};

enum observation_kind {
    OBSERVE_NONE,
    /* by a node; `queue` is the queue that the message is in, and `value` its place. If the queue is replicated
     * passively, `tag` of APPENDED, SETTLED and DROPPED names the operation: its epoch (upper half) and its number
     * (lower half). 0: it belongs to a copy or undoes an operation */
    OBSERVE_APPENDED, /* the message entered the queue; position: the log position at the end of its record, 0: only in
                         memory. Follows its OUTPUT_APPEND directly */
    OBSERVE_DISPATCHED, /* the message was sent on `connection` with delivery tag `tag`, to a consumer with automatic
                           acknowledgements. Its SETTLED follows */
    OBSERVE_SETTLED,    /* the message left the queue, because a consumer acknowledged it. position: the log position at
                        the end of the record of this; 0: the message had no record */
    OBSERVE_DROPPED,    /* the message left the queue by a declared rule, or was rejected without requeue; `reason`;
                        otherwise as SETTLED. Only by a leader; its followers report SETTLED */
    OBSERVE_REQUEUED,   /* the message is ready again. FRAME_NEGATIVE: because its delivery has failed, which counts
                          ; tag as in SETTLED */
    OBSERVE_RECOVERED,  /* the message is in the queue again after a boot; position as in APPENDED */
    OBSERVE_RECOVERY_DONE, /* the boot is complete. position: the end of the accepted log; value: enum refuse_reason;
                              tag, set by the host: 1: the log on the disk ends elsewhere */
    OBSERVE_MOVED,         /* the record of a waiting message was written again at the end of the log (position) */
    OBSERVE_QUEUE,         /* the length of the queue changed. value: ready, tag: unacknowledged */
    OBSERVE_ROLE,   /* replicated queues. value: the new enum broker_role; tag: epoch; position: the in-sync set (bits),
                     of a primary the committed one. Also when the in-sync set of a primary changes, and when it pauses
                     without a majority (SEEKING) or continues (PRIMARY). connection: its eligible replicas, packed */
    OBSERVE_PLACED, /* the replica of a passive queue has exactly the messages of this position. tag: its last
                       operation, as in APPENDED; value: enum placed_by */
    OBSERVE_PROPOSED,  /* replicated queues: a primary proposes an in-sync set. tag: epoch; position: the set;
                          connection: the eligible replicas, packed (replicas_pack()) */
    OBSERVE_DISCARDED, /* the message left this replica, because the copy of the primary does not contain it; otherwise
                          as SETTLED. FRAME_MORE: a quorum replica that lost its disk gets a copy before its repair */
    /* by a producer; `queue` is the one that it publishes to */
    OBSERVE_ATTEMPTED, /* the message came due: once for each message */
    OBSERVE_SENT,      /* the message was sent on `connection` as publish number `tag`; value: the attempt, from 1 */
    OBSERVE_ANSWER,    /* a confirm arrived on `connection`; tag and flags as in the frame */
    OBSERVE_ANSWERED,  /* the first answer to a message; FRAME_NEGATIVE: it was rejected; tag: the answered attempt */
    OBSERVE_ABANDONED, /* the producer gives the message up without an answer; value: 0 or ABANDONED_BY_CRASH */
    OBSERVE_RETURNED,  /* the message came back, because no queue accepts it */
    /* by a consumer */
    OBSERVE_DELIVERED, /* the message arrived on `connection` with delivery tag `tag`; FRAME_REDELIVERED; value: 1 if it
                          is in the dedupe window */
    OBSERVE_COMPLETED, /* the consumer has processed the message */
    /* the consumer sent an ack (`tag`); flags as in the frame. With FRAME_MULTIPLE it covers every message that the
     * consumer holds on `connection` up to `tag`, and `message` is the last one. Follows DELIVERED if acknowledgements
     * are automatic */
    OBSERVE_ACKED,
    /* by a client */
    OBSERVE_OPENED, /* `connection` is established */
    OBSERVE_LOST,   /* the client noticed the end of `connection`, or closed it */
    /* by the host */
    OBSERVE_CRASHED, /* `actor` stopped. A node: value: 0: its process, 1: its machine; position: the end of the last
                        complete record that survives, 0: none does; tag: enum crash_flag */
    OBSERVE_STARTED, /* `actor` was started again */
    /* the failure detector of `actor` on `connection` sends a heartbeat if value is 1; tag: 1: nothing was sent since
     * its last decision */
    OBSERVE_HEARTBEAT,
    /* ... checks the traffic; value: 1: it gives the connection up; tag: number of checks since the last byte arrived,
     * including this one. With other `flags` than 0, see enum check_subject (oracle.h) */
    OBSERVE_CHECK,
    OBSERVE_SYNCED, /* everything before `position` is safe on the disk of `actor` */
    OBSERVE_LOG,    /* value: size of the log of `actor` on its disk; tag: 1: the node is working; position:
                       the sum of queue_view.pending */
    OBSERVE_REVIEW, /* a quarter of the time that recovery may take has passed; flags: enum review_flag; position: bit
                       per node that works and reaches the others of the set */
    OBSERVE_QUIET,  /* only faults and time-outs can still happen; value: 1: a time-out of a node is pending */
    /* by a node, about the log of a Raft group. position: a digest of all entries up to `value` */
    OBSERVE_LOGGED,  /* entries were added or replaced. value: the last one; tag: its term */
    OBSERVE_APPLIED, /* entries were applied. value: the last one of them; tag: the term of the node */
    /* by a node, about a message; otherwise as SETTLED */
    OBSERVE_EXHAUSTED, /* it left the queue, because its delivery has failed too often */
    OBSERVE_FAILED,    /* a replica has counted a failed delivery */
    OBSERVE_WIRE,      /* by the host of a run, about a connection of a node. value: enum wire_event (oracle.h) */
    OBSERVE_DECLARED,  /* by a node: the answer to INPUT_DECLARE. value: enum declared */
};

/* Why a message leaves a queue without an acknowledgement. */
enum removal {
    REMOVAL_REJECTED, /* by a consumer */
    REMOVAL_EXPIRED,
    REMOVAL_OVERFLOW,
    REMOVAL_EXHAUSTED, /* see OBSERVE_EXHAUSTED; never the reason of a DROPPED */
    REMOVAL_PURGED,    /* no dead letter follows */
    REMOVAL_PASSED_ON, /* it has DIED before, and the targets of its dead letter have confirmed it */
};

enum dead_end {
    DEAD_END_NO_ROUTE,
    DEAD_END_CYCLE,       /* also if other queues get it */
    DEAD_END_UNAVAILABLE, /* a target has no leader, or the node has no memory */
};

enum alarm { ALARM_MEMORY = 1, ALARM_DISK = 2 };

/* Further kinds, about rules (rules.h). `message` and `value` are as in SETTLED, unless they are named. */
enum rule_observation {
    /* by a leader, if rules_are_observed(). tag: the consumer (node << 48 | slot << 32 | number << 16 | a counter) */
    OBSERVE_ASSIGNED = OBSERVE_DECLARED + 1, /* it gets the message. FRAME_FIRST: it had it before; FRAME_LAST: a GET */
    OBSERVE_SUBSCRIBED,                      /* value: its priority, an int16_t */
    /* it takes no more messages. FRAME_MULTIPLE: nor do the others of its node. This one comes at the end of the step
     * or before the next report about the queue. A leader that resigns reports none */
    OBSERVE_UNSUBSCRIBED,
    OBSERVE_ACTIVATED, /* it has become the single active consumer. Before its first ASSIGNED */
    /* by a leader */
    OBSERVE_DIED, /* instead of DROPPED or EXHAUSTED: it stays until its dead letter is confirmed; `reason` */
    /* The dead letter of the message is published, perhaps again; `reason`. tag: 0, or the host must route it, and
     * answer with INPUT_DEAD_LETTER. value: 0 unless the message stays until it is confirmed */
    OBSERVE_DEAD_LETTERED,
    OBSERVE_DEAD_END, /* ... and misses a queue. tag: enum dead_end. A target that is full reports REFUSED instead */
    /* value 1: it has fallen back, and confirms without its followers; 2: confirms wait again; 0: the followers also
     * have all that it confirmed, or it leads no more */
    OBSERVE_AT_RISK,
    /* by any node */
    OBSERVE_REFUSED,   /* the message does not enter `queue`, which is full; value: 0 */
    OBSERVE_TIMED_OUT, /* delivery `tag` on `connection` is overdue. No message; value: its place; position 1: late */
    OBSERVE_ALARM,     /* value: its own alarms; tag: those of the cluster, as it knows them. A boot begins with none */
    OBSERVE_DELETED,   /* `queue` is gone from this node, with all its messages */
    OBSERVE_CANCELLED, /* by a consumer: the node on `connection` has cancelled it */
    /* by a node with an ack buffer: the record of an earlier SETTLED, whose position was 0, ends at `position` */
    OBSERVE_FLUSHED,
    /* by a node, about a passive queue */
    OBSERVE_REPEATED, /* the leader has stored this message of an idempotent producer before, and only confirms it */
    OBSERVE_LAGGING,  /* the leader finds that the nodes `value` lag for longer than they may */
    /* With fencing. value 1: it may have lost messages in its crash; 0: it has not, or has them again (tag 1) */
    OBSERVE_DOUBTED,
};

/* REVIEW: circumstances that excuse a queue without progress. */
enum review_flag {
    REVIEW_DISTURBED = 1, /* a fault began or ended since the last review, or other nodes work */
    REVIEW_BUSY = 2,      /* a processor, disk or link has more work waiting than it can do until the next review */
    REVIEW_PRODUCERS = 4, /* a fault hits a producer or its connections */
    REVIEW_CONSUMERS = 8, /* ... a consumer */
    REVIEW_LAST = 16,     /* the run ends here, before the interval is over */
    REVIEW_PARTIAL = 32,  /* a node outside the set still reaches one inside: it is slow, or only some links are cut */
    REVIEW_MEMBERS = 64,  /* with CONSUMERS: a fault hits a member of a group that is not down */
    REVIEW_RECENT = 128,  /* replaces DISTURBED in the last review, which still reports the open obligations */
};

/* The role of a node in a queue. */
enum broker_role {
    ROLE_NONE,      /* it has no replica, but votes and records views */
    ROLE_ALONE,     /* it serves the queue, and no node replicates for it (none, active) */
    ROLE_SEEKING,   /* a replica that knows no living primary */
    ROLE_BACKUP,    /* it follows a primary */
    ROLE_CANDIDATE, /* it asks for votes */
    ROLE_ELECT,     /* it was elected, and a majority has not recorded its view yet */
    ROLE_PRIMARY,   /* it serves the queue */
};

enum refuse_reason {
    REFUSE_NOTHING,
    REFUSE_CORRUPT = 1, /* the node cannot use a record before the end of the log */
    REFUSE_FULL = 2,    /* the log exceeds the limits of the node */
};

#define ABANDONED_BY_CRASH 1 /* the process of the producer has died, or shuts down */

struct observation {
    uint8_t kind;        /* enum observation_kind */
    union {
        uint8_t flags;  /* enum frame_flag */
        uint8_t reason; /* enum removal */
    };
    uint16_t actor;      /* set by the host: nodes first, then clients */
    uint16_t connection; /* the observer's own slot */
    uint16_t queue;
    uint64_t tag;
    uint64_t position;
    uint64_t value;
    struct message message;
};
static_assert(sizeof(struct observation) == 64, "no padding in stored structs");

/* ---- inputs ---- */

enum input_kind {
    INPUT_NONE,
    INPUT_BOOT,   /* the first input after init. A node also gets `disk`; value: its crashes, if a log needs them */
    INPUT_FRAME,  /* a frame arrived on `connection` */
    INPUT_OPENED, /* `connection` is open: accepted by a node, or established for a client. flags & INPUT_PEER_NODE: the
                     peer is node number `value` */
    INPUT_LOST,   /* `connection` is gone: broken, refused, or closed by the peer. Its slot is free again */
    /* The send window of `connection` is full: send nothing until WRITABLE. It follows the step that filled the window,
     * before any other input and with the same tape, so its step makes no choice. The window always has room for the
     * frames of one more step */
    INPUT_BLOCKED,
    INPUT_WRITABLE,
    INPUT_TIMER,     /* the timer fired and is not armed any more. value: the result of a process of the host (arrivals:
                       size in bytes) */
    INPUT_SYNCED,    /* the running fsync is complete: everything before position `value` is safe */
    INPUT_CONTINUE,  /* requested by the previous step. A booting node also gets `disk` */
    INPUT_HAND_OVER, /* the node will stop: another one takes over the queues that it leads. Only after its recovery */
};
/* Further kinds. They stand apart, so that the switch of a model without them still covers enum input_kind. */
enum optional_input_kind {
    /* A failure detector suspects node `value` at the other end of `connection`, which stays open and can still deliver
     * frames. Only for models with the fact `takes_suspicions` */
    INPUT_SUSPECTED = INPUT_HAND_OVER + 1,
    INPUT_TRUSTED, /* no detector suspects it any more. LOST and OUTPUT_CLOSE end a suspicion without this input */
};
/* `declaration`, after the recovery. No member of enum input_kind, which a model can switch over completely. */
enum { INPUT_DECLARE = 64 };
/* Only for the broker, after its recovery. */
enum {
    INPUT_ALARM = INPUT_DECLARE + 1, /* value: the alarms that hold even without a backlog, until a crash */
    /* The answer to OBSERVE_DEAD_LETTERED, unless the node has crashed since. frame: queue; term: its tag; tag: its
     * value; message: the dead letter, which can be any message. It goes to message.route, or INPUT_ADDRESSED.
     * FRAME_NEGATIVE: a queue was left out because of a cycle */
    INPUT_DEAD_LETTER,
    INPUT_SESSIONS, /* `verdicts`, to a controller, with broker_config.gets_sessions */
    INPUT_PROMOTE,  /* with broker_config.standby, see enum promote_command in sites.h */
};
enum input_flag {
    INPUT_PEER_NODE = 1,
    INPUT_SILENT = 2,     /* LOST: the failure detector gave it up; otherwise it was closed or reset */
    INPUT_FIRST_BOOT = 4, /* BOOT: the first one of this node. Later, an empty disk is a lost one */
    INPUT_ADDRESSED = 128, /* FRAME: a publish that goes to `address`, instead of message.route */
};

struct broker_input {
    uint8_t kind; /* enum input_kind */
    uint8_t flags;
    uint16_t connection; /* the actor's own slot */
    uint16_t timer;
    uint16_t reserved;
    uint64_t value;
    int64_t now_ns;  /* monotonic; 0 in a check */
    int64_t wall_ns; /* changed by clock jumps */
    struct frame frame;
    union { /* NULL in other inputs */
        const struct disk_view *disk;          /* BOOT, and CONTINUE of a booting node */
        const struct declaration *declaration; /* DECLARE; see declaration.h */
        const struct address *address;         /* INPUT_ADDRESSED */
        const struct session_verdicts *verdicts; /* INPUT_SESSIONS; see sessions.h */
    };
    struct tape *tape;
    /* NULL, or queues that replace message.route; see reroute.h. A publish can wait, so each input has them */
    const struct reroutes *reroutes;
};

/* ---- outputs ---- */

enum output_kind {
    OUTPUT_NONE,
    OUTPUT_SEND,  /* a frame on `connection`. It is dropped if the connection is not open any more, as on a socket */
    OUTPUT_OPEN,  /* opens `connection`, a free slot of the actor that determines the node. The answer is OPENED or
                    LOST */
    OUTPUT_CLOSE, /* closes `connection`. Frames that were sent before still arrive. The slot is free at once, without a
                     LOST */
    /* arms `timer`, again if it is armed already. The host draws its time from [min_ns, max_ns]. A time below 0 has
     * passed already, and the timer fires at once */
    OUTPUT_ARM,
    OUTPUT_CANCEL,   /* disarms `timer`, if it is armed */
    OUTPUT_APPEND,   /* writes u.record.length bytes at the end of the log */
    OUTPUT_FSYNC,    /* makes everything written so far safe; ends with SYNCED. At most one is running */
    OUTPUT_TRUNCATE, /* the log ends at `position`: recovery removes a torn record */
    OUTPUT_TRIM,     /* the log starts at `position`: earlier records are not needed any more */
    OUTPUT_CONTINUE, /* work remains: step again with INPUT_CONTINUE */
    OUTPUT_OBSERVE,
};
enum output_flag {
    /* ARM: the timer is a time-out, which fires only if an event is late. In a check, the budget `timeouts` limits it
     * */
    OUTPUT_TIMEOUT = 1,
    OUTPUT_PROCESS = 2, /* ARM: a process of the host, such as arrivals, determines the time */
    /* FSYNC: only the VIEW records become safe, as if they were in a file of their own. A power loss can take the other
     * records, and then moves these views up, with RECORD_DETACHED */
    OUTPUT_VIEWS = 4,
};

/* Unused members are 0, because outputs are compared as bytes. */
struct broker_output {
    uint8_t kind;  /* enum output_kind */
    uint8_t flags; /* enum output_flag */
    uint16_t connection;
    uint16_t timer;
    uint16_t reserved;
    uint64_t position;
    union {
        struct frame frame;
        struct record record;
        struct observation observation;
        struct {
            int64_t min_ns, max_ns;
        } arm;
    } u;
};
static_assert(sizeof(struct broker_output) == 80, "no padding in stored structs");

#endif
