/* A workload draws operations on streams, sends them to a real broker, and tests each answer against a model.
 *
 * As in Jepsen, it has a generator (generator.c), a client (struct workload_target) and a checker (checker.c). One
 * client sends one operation at a time, and stops at the first answer that the model cannot explain. The streams are
 * those of NATS JetStream, in three uses: a log with purges and limits, keys with compare-and-set, and a work queue.
 * Kafka has a workload of its own (transactions.c), with the same kind of client and history. */
#ifndef CRASHQ_BROKERS_WORKLOAD_H
#define CRASHQ_BROKERS_WORKLOAD_H

#include <glib.h>

#include "real/brokers/workload/lifecycle.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/world/real_finding.h"

#define WORKLOAD_RECORDS_MAX 50000 /* of one history, and the highest id of a message in an operation */
#define WORKLOAD_MESSAGES_MAX 100  /* that the model of one stream holds */
#define WORKLOAD_STREAMS_MAX 2000
#define WORKLOAD_SIZE_MIN 16 /* bytes that name a message */
#define WORKLOAD_PATIENCE_S 180
#define KNOWN_DEFECTS_MAX 64
#define WORKLOAD_DAMAGED UINT32_MAX /* the id of a body that no operation has sent */

enum workload_kind {
    WORKLOAD_NONE,
    WORKLOAD_ANY,
    WORKLOAD_STREAM,
    WORKLOAD_KEYS,
    WORKLOAD_QUEUE,
    WORKLOAD_TRANSACTIONS,
    WORKLOAD_LISTED,
};

enum stream_verb {
    VERB_CREATE, /* a new stream, which replaces the one before */
    VERB_CREATE_QUEUE,
    VERB_UPDATE,
    VERB_PUBLISH,
    VERB_SET, /* a publish that needs the message `after` to be the last one of its subject */
    VERB_DELETE,
    VERB_ERASE, /* a delete that overwrites the stored bytes */
    VERB_PURGE, /* up to the message `id`, or all but `keep` messages */
    VERB_GET,   /* the last message of a subject */
    VERB_FETCH,
    VERB_ACK,
    VERB_NAK,
    VERB_READ, /* which messages the stream has */
    VERBS,
    /* Those of transactions, which a list cannot have. `stream` is the transaction, and `subject` the topic. */
    VERB_SEND = VERBS, /* begins a transaction unless one is open. The `number` of its answer is the offset */
    VERB_COMMIT,
    VERB_ABORT,
    VERB_REWIND, /* the reader begins again */
    VERB_POLL,   /* its next record, if one waits. The `number` of the answer is the topic */
};

struct stream_limits { /* 0: none, or all replicas. Beyond a limit, the oldest messages go */
    uint32_t messages, bytes, history /* of each subject */, replicas;
};

struct stream_operation { /* a member that is 0 is not given */
    int64_t at_ns;
    enum stream_verb kind;
    uint32_t id, subject, size, after, keep;
    struct stream_limits limits;
    /* The run sets the rest. */
    uint32_t stream;   /* from 1 */
    uint64_t sequence; /* of the stored message that `id` or `after` names */
    bool thorough;     /* a read fetches each message, and does not trust the broker's summary */
};

enum answer_kind {
    ANSWER_UNKNOWN, /* it may have happened, or may still happen */
    ANSWER_UNSENT,  /* it has reached no stream */
    ANSWER_REFUSED, /* for a reason that the model knows, such as a message that does not exist */
    ANSWER_DONE,
};

struct stored_message {
    uint64_t sequence;
    uint32_t id; /* 0: its body was not read */
};

struct workload_answer {
    enum answer_kind kind;
    uint64_t number; /* the sequence of a publish, the count of a purge, or the last sequence of a read */
    uint32_t count;
    struct stored_message messages[WORKLOAD_MESSAGES_MAX + 1]; /* by rising sequence; further ones are left out */
    char problem[120];
};

struct workload_record {
    struct stream_operation operation;
    enum answer_kind answer;
    uint64_t number;  /* as in the answer; of a get or a fetch, the id of its message */
    bool is_own;      /* the run has added it, to learn the state */
    bool is_wrong;    /* the answer was wrong, and the next read gave the finding */
    char problem[80]; /* as in the answer */
};

struct known_defects {
    const struct tree_node *list; /* see known_defects.c; NULL: there is none */
    bool is_accepted;             /* false: the list only labels findings */
};

struct known_label {
    struct real_finding finding;
    uint64_t defects; /* bit per list entry that explains the finding; 0: it is new */
    char draft[2000]; /* a list entry for a new finding */
};

struct workload_history { /* it has no pointers, so processes can share it */
    /* The owner sets these. */
    _Atomic int64_t fault_ns; /* when a fault will next begin or end; NS_NEVER: none will */
    _Atomic uint32_t starts;  /* of the processes of all nodes */
    _Atomic bool closes;      /* the last fault has ended, and the nodes run */
    /* The run sets the rest. */
    _Atomic bool is_over;
    struct real_finding finding;
    struct workload_answer expected; /* ... instead of the last answer */
    char inconclusive[200];          /* why it has stopped without a verdict */
    uint32_t streams;
    bool needs_all_nodes;                    /* its finding is about a new stream */
    bool is_whole[WORKLOAD_STREAMS_MAX + 1]; /* by stream: it surely has all replicas */
    uint32_t count;
    struct workload_record records[WORKLOAD_RECORDS_MAX];
    /* Both the owner and the run update these, through lifecycle.c and known_defects.c. */
    _Atomic uint32_t clock;
    struct stream_trail stream_trails[WORKLOAD_STREAMS_MAX + 1]; /* entry 0 holds the faults */
    struct message_lifecycle message_trails[WORKLOAD_RECORDS_MAX];
    _Atomic uint64_t excused; /* bit per known defect that occurred without ending the run */
    struct known_label label; /* for the last finding that was not excused */
};

struct workload_plan {
    enum workload_kind kind;
    GArray *operations; /* struct stream_operation, of WORKLOAD_LISTED; otherwise NULL */
    uint64_t seed;
    int64_t duration_ns; /* of drawn operations */
    uint32_t replicas;
    bool keeps_replicas; /* fewer would not survive the faults */
    struct known_defects known;
    char *(*log_read)(void); /* returns the output of all servers, which the caller frees; can be NULL */
};

struct workload_target {
    void *context;
    /* The answer is zeroed. It need not judge anything. */
    void (*ask)(void *context, const struct stream_operation *operation, struct workload_answer *answer);
    /* Returns the time after the wait. */
    int64_t (*wait)(void *context, int64_t length_ns);
};

/* ---- operations.c ---- */

/* Reads a value of broker.workload, which can be NULL, into `kind` and `operations`. Returns NULL, or a problem that
 * the caller frees, with its place in *ret_at. Call workload_plan_clear() in both cases. */
char *workload_plan_read(struct workload_plan *plan, const struct tree_node *value, const struct tree_node **ret_at);
void workload_plan_clear(struct workload_plan *plan);
/* The operations of a history. Those of streams are a value of broker.workload that repeats them. The caller frees
 * it. */
struct tree_node *workload_listed(const struct workload_history *history);
/* How many of them have no answer. The caller frees the words for the first one, which are NULL without one. */
uint32_t workload_unanswered(const struct workload_history *history, char **ret_first);
/* Such as "publish message 3 with 200 bytes to subject 1: sequence 2". The caller frees it. */
char *workload_record_text(const struct workload_record *record);
/* The payload of a publish, which the caller frees, and the id in a payload. */
char *workload_body(uint32_t id, uint32_t size);
uint32_t workload_body_id(const void *body, size_t bytes);

/* ---- run.c ---- */

/* Returns after a finding, or after the last tests, which wait for `closes`. */
void workload_run(const struct workload_plan *plan, const struct workload_target *target,
                  struct workload_history *history);

/* ---- known_defects.c: see docs/real/workloads.md ---- */

#define KNOWN_SHIPPED "nats-2.15.3"
#define KNOWN_LOST "lost"
#define KNOWN_RETURNED "returned"

struct known_symptom {
    const char *name;  /* KNOWN_LOST, KNOWN_RETURNED, or the name of the violated property */
    uint64_t sequence; /* of the affected message; 0: there is none */
};

struct known_evidence {
    const struct real_finding *finding;
    const GArray
        *symptoms; /* struct known_symptom. If it is NULL or empty, the finding's property is the only symptom */
    uint32_t nodes;
    uint32_t stream; /* 0: the finding is not about a workload's stream */
    const char *log; /* server output; NULL: there is none */
};

/* Reads a file, or the list named KNOWN_SHIPPED. The caller frees the tree. NULL: `problems` says why. */
struct tree_node *known_load(const char *source, struct problems *problems);
/* Adds each error in the list to `problems`. Only a list without errors may be matched. */
void known_check(const struct tree_node *list, struct problems *problems);
const char *known_name(const struct tree_node *list, uint32_t index);
/* Sets the history's label. Returns whether the run may ignore the finding, and if so counts its defects. */
bool known_excuses(const struct known_defects *known, const struct known_evidence *evidence,
                   struct workload_history *history);

/* ---- lifecycle.c ---- */

/* Records a fault, or an event in the current stream. */
void lifecycle_note(struct workload_history *history, enum lifecycle_event event);
/* NULL: the model never had this sequence. */
struct message_lifecycle *lifecycle_message(struct workload_history *history, uint32_t stream, uint64_t sequence);

/* ---- transactions.c ---- */

#define TRANSACTION_TOPICS 2
#define TRANSACTION_TOPIC "w%u" /* from 1; each has one partition */

/* As workload_run(). After an answer other than ANSWER_DONE, the client must not continue that transaction. */
void transactions_run(const struct workload_plan *plan, const struct workload_target *target,
                      struct workload_history *history);

/* ---- jetstream.c ---- */

#define JETSTREAM_NAME "w%u" /* of a stream */
#define JETSTREAM_CONSUMER "worker"
#define JETSTREAM_AFTER "Nats-Expected-Last-Subject-Sequence" /* the header of a set, with its `sequence` */

struct jetstream_request {
    char subject[80];
    char body[400]; /* of a publish: empty */
};

struct jetstream_stream {
    bool is_queue;
    uint32_t replicas;
    const char *tag; /* of its servers; NULL: there is only one */
};

/* An ack or a nak has no subject: that comes with the delivery. */
struct jetstream_request jetstream_request_of(const struct stream_operation *operation,
                                              const struct jetstream_stream *stream);
/* Follows the creation of a work queue. */
struct jetstream_request jetstream_consumer_request(uint32_t stream);

/* ---- script.c ---- */

struct script_restart {
    int64_t at_ns;
    bool is_kill; /* otherwise an orderly stop */
};

/* A program in Python that shows the finding of one server without crashq; NULL: there is none. `restarts` has all
 * faults of the server, and `config` its configuration. The caller frees the text. */
char *workload_script(const struct workload_history *history, const GArray *restarts, const char *config);

#endif
