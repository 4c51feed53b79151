/* Keeps one record for each open job, from the events of a run. It knows nothing about the other measures.
 *
 *     job ── part ── task ── delivery        a copy of the message at a consumer
 *             │       └── part ── task ...   the result of a stage
 *             └── message                    several, if a stage publishes its result again
 *
 * A part is the original or one result. It has a task for each branch of its route. A record is freed when its job has
 * succeeded and no consumer has anything left to do for it, so a message without a record is a duplicate.
 *
 * In a backlog, most jobs have only been published. Such a job is parked: three times replace its record, until the
 * next lookup rebuilds it. */
#ifndef CRASHQ_JOBS_RECORDS_H
#define CRASHQ_JOBS_RECORDS_H

#include <glib.h>

#include "analysis/jobs/jobs.h"
#include "analysis/jobs/routes.h"
#include "sim/world/history.h"

struct job_delivery {
    GList link;                /* in the list of its consumer */
    struct job_delivery *next; /* of the same task */
    struct job_task *task;
    struct message message;
    int64_t received_ns;
    uint32_t actor;
    enum job_state state; /* from BUFFERED to RETRYING, and then PUBLISHING at a stage */
    bool unread;          /* it is in the socket of a paused consumer */
    bool revoked;         /* the broker has taken the message back or delivered it again */
};

struct job_task {
    struct job_part *part;
    const struct job_branch *branch;
    struct job_delivery *deliveries; /* the newest first */
    int64_t since_ns;                /* `spent_ns` covers the time from when the job was due until then */
    int64_t spent_ns[JOB_STATES];
    int64_t started_ns; /* of its first attempt since the reader reset it; NS_NEVER: none */
    int64_t worked_ns;  /* the end of its first successful work; NS_NEVER: none */
    uint32_t attempts;
    uint8_t state;      /* enum job_state: the state of its furthest delivery, or else `resting` */
    uint8_t resting;    /* enum job_state */
    uint8_t removal;    /* enum job_fate: how its queue has removed the message; OPEN: it has not */
    bool entered : 1;   /* the message was published to its queue, or arrived there as a dead letter */
    bool worked : 1;    /* a consumer has done the work, even if it then rejected the message */
    bool processed : 1; /* ... and a stage has also published the result */
    bool discarded : 1; /* a consumer that cannot reject it has given it up */
    bool done : 1;      /* it has succeeded; at a stage, all branches of the result have */
    /* These belong to the reader: */
    bool stuck : 1, counted : 1;
    bool thwarted : 1;                /* a fault or a saturated dependency made its latest attempt fail */
    int64_t buffered_ns, deferred_ns; /* NS_NEVER at first */
};

struct job_message {
    uint64_t id;           /* message_own_id() */
    struct job_part *part; /* NULL: its job is parked. No lookup returns such a message */
    struct job_message *next_in_bucket;
    union {
        struct {
            struct job_message *next;
            enum job_fate fate; /* OPEN while its producer has it; afterwards, its fate if no queue has it */
            bool crashed;       /* its worker died before the answer */
        };
        struct {
            int64_t due_ns, queued_ns, previous_due_ns;
        } parked;
    };
};

struct job_part {
    struct job_record *job;
    struct job_task *parent; /* NULL: it is the original */
    struct job_part *next;
    const struct job_route *route;
    int64_t due_ns;
    uint32_t remaining;          /* required tasks that are not done */
    struct job_message messages; /* the first one */
    struct job_task tasks[];
};

struct job_record {
    struct job_part *parts;      /* the original, and then the results */
    const struct job_task *last; /* its success completed the job; NULL: the job is not done */
    int64_t confirmed_ns, started_ns;
    int64_t previous_due_ns; /* of the job that its group made before it; 0: none */
    uint32_t source;         /* the producer group */
    uint32_t attempts, failed_attempts;
    uint32_t awaited; /* the answer to the original, and the tasks that retain the record */
    bool missed;      /* belongs to the reader */
};

enum delivery_change {
    DELIVERY_RECEIVED, /* the task still has its earlier state */
    DELIVERY_BEGUN,    /* the consumer claims the message, or starts the work: see its `state` */
    DELIVERY_DEFERRED, /* another worker has the claim */
    DELIVERY_REVOKED,  /* also just before it ends, unless it was revoked earlier */
    DELIVERY_ENDED,    /* before its task has succeeded */
};

enum job_holding { HELD_NOWHERE, HELD_IN_QUEUE, HELD_PERHAPS }; /* the last one: as a dead letter, or it is unknown */

struct job_reader {
    void (*changed)(void *context, struct job_delivery *delivery, enum delivery_change change, int64_t now_ns);
    /* Only at the end of the run, about a message in the queue `route`. */
    enum job_holding (*holding)(void *context, const struct message *message);
    void (*unfinished)(void *context, struct job_task *task); /* only at the end of the run */
    void (*closed)(void *context, const struct job_record *record, const struct job_summary *job); /* once per job */
    void *context;
};

struct job_records;
struct job_records *job_records_new(const struct scenario *scenario, uint32_t nodes, uint32_t clients,
                                    struct job_reader reader);
/* The scenario must have no pipeline and no real program. `context` replaces the reader's context. */
struct job_records *job_records_copy(const struct job_records *records, void *context);
size_t job_records_bytes(const struct job_records *records);
void job_records_free(struct job_records *records);
/* The clients of a real broker report only failures. So assume that each consumer works without a break, in the order
 * of its deliveries. */
void job_records_infer_work(struct job_records *records);

void job_records_observed(struct job_records *records, const struct history_event *event);
void job_records_unread(struct job_records *records, const struct history_event *event);
void job_records_transition(struct job_records *records, const struct history_event *event);
/* Closes the remaining jobs in the order in which they were due. The records stay readable. */
void job_records_end(struct job_records *records, int64_t end_ns);

/* These return NULL if there is none. */
struct job_message *job_message_find(struct job_records *records, const struct message *message);
struct job_task *job_task_find(struct job_records *records, const struct message *message, uint32_t queue,
                               uint32_t group);
struct job_part *job_result_next(const struct job_task *task, const struct job_part *after); /* NULL: the first */

/* fates.c: the summary of a job at this time. */
struct job_summary job_summarize(const struct job_record *record, const struct scenario *scenario,
                                 const struct job_reader *reader, int64_t now_ns);

#endif
