/* Declares the checks with which `crashq test` and `crashq serve` decide whether a real client program coped with the
 * faults of its broker. Their result is the verdict. A symptom is a kind of harm, such as a lost message, and the
 * ledger is the program's own work log.
 *
 * The verdict depends only on the scenario and the history of the run, so each repetition gives the same one. A
 * finding fails the program, is untested because the run ended too soon, or has held and is only a note.
 * docs/real/verdict.md has the rules. */
#ifndef CRASHQ_PROGRAMS_VERDICT_H
#define CRASHQ_PROGRAMS_VERDICT_H

#include "commands/study/experiment/experiment.h"
#include "real/programs/verdict/blackbox_event.h"
#include "real/programs/verdict/causes.h"

#define CODE_NOT_FOUND 404
#define REMARK_OF_STATUS "command_failed"
#define REMARK_OF_PATTERN "ledger_unusable" /* the lines of the output cannot serve as a ledger */

enum symptom {
    /* lost messages, by their last publish */
    SYMPTOM_NO_CONFIRM,
    SYMPTOM_NACKED,
    SYMPTOM_UNANSWERED,
    SYMPTOM_TRANSIENT,
    SYMPTOM_AUTO_ACK,
    SYMPTOM_RETURNED,
    SYMPTOM_LETTER_LOST,
    SYMPTOM_BROKER, /* it was confirmed, and the program has done nothing wrong */
    SYMPTOM_UNROUTABLE,
    SYMPTOM_DISCARDED, /* rejected without requeue, and without a dead letter */
    SYMPTOM_PERMITTED, /* its queue may lose messages, or the ledger does not miss it */
    SYMPTOM_CALL_LOST, /* a call or its reply, and the caller went on */
    /* progress */
    SYMPTOM_CONSUMER_AWAY,
    SYMPTOM_CONNECTION_AWAY,
    SYMPTOM_CONSUMER_STALLED,
    SYMPTOM_PUBLISHER_STALLED,
    SYMPTOM_POLLER_STALLED,
    SYMPTOM_SLOWED,
    SYMPTOM_NOT_ROUTED,
    SYMPTOM_QUEUE_MISSING,
    SYMPTOM_ARRIVED,  /* without a confirm, and was never sent again */
    SYMPTOM_REPEATED, /* after its confirm */
    /* protocol errors */
    SYMPTOM_UNKNOWN_TAG,
    SYMPTOM_FRAME_ORDER,
    SYMPTOM_CLOSED_CHANNEL,
    /* the ledger */
    SYMPTOM_WANTED,
    SYMPTOM_ACKNOWLEDGED,
    SYMPTOM_LATE,
    SYMPTOM_DONE_TWICE,
    /* others */
    SYMPTOM_EXHAUSTED, /* the delivery limit has removed it during a fault */
    SYMPTOM_DIED,
    SYMPTOM_QUIT,
    SYMPTOM_UNFINISHED,
    SYMPTOM_TWICE,
    SYMPTOM_UNNAMED, /* different messages with the same body and no message-id */
    SYMPTOM_ENDLESS_WAIT,
    SYMPTOM_LEAKS, /* connections or subscriptions */
    SYMPTOM_SETTING_DROPPED,
    SYMPTOM_UNTOUCHED,
    SYMPTOMS,
};

/* One case of a symptom. */
struct instance {
    enum outcome_kind weight;
    int64_t time_ns;
    struct message message; /* `route` is its queue; sequence 0: none */
    uint32_t work, process; /* 0: none */
    uint32_t error;         /* the code of the last error that the process got since then; 0: none */
    enum symptom_cause cause;
    const char *detail; /* from verdict_keep(), or NULL */
};

struct symptom_count {
    const char *mistake; /* after verdict_judge() */
    uint64_t count;
    uint64_t gravest;      /* the cases with the weight of `first` */
    struct instance first; /* of the gravest ones */
};

struct absence {
    uint64_t losses, returns;
    int64_t longest_ns; /* from a loss to its return */
};

struct ledger_summary {
    uint64_t lines, wanted, done;
    uint64_t by_word[SIGN_ONCE + 1];
    uint32_t buffered; /* a process whose output has brought its lines late; 0: none */
    uint64_t bad_lines, first_bad_line;
    uint64_t unjudged; /* acknowledged messages of queues whose ids the ledger does not use */
    uint64_t unlisted; /* the same for queues of which it reports too little work to tell */
    bool unmatched;    /* wanted work is not done, and no message has an id of the ledger */
    bool overflows;
};

struct score { /* of the jobs in the ledger */
    bool is_known;
    uint64_t lost, duplicated, unfinished;
    uint64_t before_start; /* never done, but wanted before the first finished job, and perhaps before a subscription */
    uint32_t first_lost;   /* its number; 0: none */
    int64_t first_lost_ns; /* when it was wanted */
    int64_t delay_ns, wait_ns; /* the longest time from `want` to `done`; its longest part while the broker serves */
    int64_t pause_ns;          /* the longest time in which jobs wait and none is done */
};

/* The name of the fault in the standard failure broker-empty. Only a run with this fault permits wiped jobs. */
#define EMPTY_BROKER_FAULT "broker-empty"

struct program_verdict {
    const struct world_shape *shape; /* NULL: the broker is a real one, and the numbers of messages count transfers */
    const struct scenario *scenario;
    const struct guest_end *end;
    const GPtrArray *work;       /* the ids of the ledger */
    const GArray *process_table; /* struct served_process */
    GPtrArray *texts;            /* that the remarks and instances borrow */
    uint64_t connections, processes, messages, sent_again, nacks, without_confirms, deliveries;
    uint64_t refusals; /* commands that got an error from 400 to 499 */
    uint32_t refusal;  /* the code of the last one */
    struct symptom_count symptoms[SYMPTOMS];
    struct absence connection, consumer;
    struct ledger_summary ledger;
    GArray *jobs, *outages; /* see verdict_state.h */
    uint32_t active;        /* outages that have not ended */
    struct score score;
    uint32_t workers, senders; /* the parts of the program that finish work, and those that send it */
    bool injected;             /* a fault has begun */
    bool left_down;            /* ... has ended the program, and it has not been started again */
    bool had_no_time;          /* the command has succeeded during a fault, or a moment after the last one */
    bool is_exit_permitted;    /* an error status of the command is no finding */
    const char *skip_reason;   /* why the run shows neither a recovery nor a bug, however long it lasts; or NULL */
    GArray *remarks;        /* struct judgement, after verdict_end(). A key is that of a symptom, or REMARK_OF_STATUS */
    struct message example; /* of the first remark that has failed; sequence 0: none */
    struct follow *follow;  /* until verdict_end() */
};

/* The recorder gets each event first. */
struct program_verdict *verdict_new(const struct world_shape *shape, struct recorder *recorder);
void verdict_recorded(struct program_verdict *verdict, const struct history_event *event);
/* Before recorder_measures(). Unless the run is `complete`, nothing counts as lost. */
void verdict_end(struct program_verdict *verdict, bool complete);
/* The whole verdict with a real broker. */
struct program_verdict *verdict_of_blackbox_events(const struct blackbox_run *run);
void verdict_free(struct program_verdict *verdict);

/* ---- blackbox_losses.c ---- */

/* Writes the member `overdue` (real/programs/test_run/test_run.h). Only for a verdict with a real broker. */
void losses_overdue_json(struct json *json, const struct program_verdict *verdict);

/* ---- verdict_processes.c ---- */

/* Whether this process of a worker got SIGKILL in a run whose faults end the program only with SIGTERM. */
bool process_outlasted_sigterm(const struct program_verdict *verdict, uint32_t process);

/* ---- verdict_severity.c ---- */

struct mistake {
    const char *name; /* the same in all runs that show this mistake */
    uint32_t rank;    /* the gravest one has the lowest */
    const char *role; /* that has made it; NULL: unknown, or the program has only one */
    bool follows;     /* a graver failure of this run explains it */
};

/* The mistake behind the remark with this key. Any other key is a mistake of its own. */
struct mistake verdict_mistake(const struct program_verdict *verdict, const char *key);

/* ---- verdict_text.c ---- */

void verdict_judge(struct program_verdict *verdict);
/* Whether a longer run could end this finding, because the program may only be slow. */
bool verdict_may_mend(const char *key);
/* For measures.program. */
GArray *verdict_measures(const struct program_verdict *verdict);
/* Writes the member `program`. */
void verdict_json(struct json *json, const struct program_verdict *verdict);

#endif
