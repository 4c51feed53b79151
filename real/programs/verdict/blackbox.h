/* Declares the state shared by the files that decide whether a program passes `crashq test --broker`. They work from
 * observations (sightings, see blackbox_event.h) of its connections and its work log:
 *
 *   blackbox.c           reads the sightings into faults, connections and work
 *   blackbox_progress.c  whether each process is back and at work, and why not
 *   blackbox_losses.c    which wanted work is lost, and who has lost it
 *   blackbox_quiet.c     whether a job returns while no other jobs arrive
 *   blackbox_wipe.c      whether the work goes on after the broker has lost all its data */
#ifndef CRASHQ_VERDICT_BLACKBOX_H
#define CRASHQ_VERDICT_BLACKBOX_H

#include "real/programs/verdict/verdict_state.h"

#define ADJACENT_NS (20 * NS_PER_MS) /* a line and a transfer so close to each other belong together */

/* An attempt to connect, and the connection that it has led to. NS_NEVER: it has not happened. */
struct call {
    uint32_t process, node;
    int64_t dialled_ns, opened_ns, ended_ns;
    int64_t sent_ns, received_ns; /* the last times; 0: never */
    int64_t greeted_ns;           /* its first bytes came; 0: none have */
    bool broke;                   /* the program did not close it */
    bool lost;                    /* it broke, or the program closed it during a fault */
};

struct tracked_job { /* an element of verdict->jobs */
    struct job job;
    guint line; /* the index of its last line `want` among the sightings */
    uint32_t sender;
    bool answered;           /* the broker answered its sender between the previous `want` and this one */
    const char *overdue_key; /* of the finding that misses it, if a timer could still bring it back; or NULL */
};

/* The time at which a sender writes `want`, as the work before the first fault shows it, or else the later work. */
enum habit_of_sender {
    AFTER_ANSWER,
    BEFORE_ANSWER, /* the broker answers later */
    WITHOUT_ANSWER,
};

struct blackbox {
    struct program_verdict *verdict;
    const GArray *sightings;
    GArray *calls;
    int64_t injected_ns, last_injected_ns; /* the first and the last fault began; NS_NEVER: none has */
    int64_t disturbed_ns, due_ns;          /* the last one began or ended; the program must be at work again */
    int64_t answered_ns;                   /* the last answer of the broker to a sender */
    enum habit_of_sender habit;
    uint32_t worker;   /* the process of the last line `done` */
    int64_t worked_ns; /* ... and its time; 0: there is none */
    bool is_wiped;     /* the only fault has deleted the data of all nodes */
};

static inline const struct blackbox_event *blackbox_event_at(const struct blackbox *blackbox, guint index)
{
    return &g_array_index(blackbox->sightings, struct blackbox_event, index);
}

static inline const struct call *call_at(const struct blackbox *blackbox, guint index)
{
    return &g_array_index(blackbox->calls, struct call, index);
}

static inline struct tracked_job *tracked_job_at(const struct blackbox *blackbox, guint number)
{
    return (struct tracked_job *)job_at(blackbox->verdict, number);
}

static inline bool fault_hits_node(const struct seen_fault *fault, uint32_t node)
{
    return (fault->flags & AFFECTS_PROGRAM) == 0 && (fault->nodes >> node & 1) != 0;
}

/* blackbox_progress.c */
void progress_judge(const struct blackbox *blackbox);
/* Reports that the worker has done nothing since its last line, although work is waiting. */
void progress_worker_stopped(const struct blackbox *blackbox, enum outcome_kind weight);
/* Reports that the sender of this job has accepted none since. */
void progress_sender_stopped(const struct blackbox *blackbox, const struct tracked_job *last, enum outcome_kind weight);
/* The process with the same role and name that has dialled last, or else this one. */
uint32_t process_successor(const struct blackbox *blackbox, uint32_t process);

/* blackbox_quiet.c */
void quiet_period_judge(const struct blackbox *blackbox);

/* blackbox_wipe.c */
/* False for a wipe in the user's own scenario, whose losses count, and without a ledger. */
bool wipe_is_only_fault(const struct program_verdict *verdict);
/* Takes the place of all other checks. */
void wipe_judge(const struct blackbox *blackbox);

/* blackbox_losses.c */
void losses_judge(const struct blackbox *blackbox);

#endif
