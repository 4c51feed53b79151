/* Proves the causes of the harms of one run, by repeating the run without some of its faults.
 *
 * A harm is one outage, or the messages that one queue lost at about the same time. A repetition is asked only how much
 * of this harm remains, in this queue and at this time. Other harm in the repetition does not count. Each further kind
 * of harm to messages, such as duplicates, is one harm for the whole run. So is the largest group of the jobs that
 * failed an `on-time`. */
#ifndef CRASHQ_CAUSE_PROOF_H
#define CRASHQ_CAUSE_PROOF_H

#include "commands/study/explain/causes/loss_event.h"
#include "commands/study/runs/runs.h"

#define AMOUNT_UNKNOWN (-1)

enum harm_scope { HARM_LOSS, HARM_MESSAGES, HARM_PUBLISH, HARM_DELIVERY, HARM_LATE };

enum finding {
    FINDING_UNPROVED, /* the bound on repetitions was reached */
    FINDING_NO_FAULT, /* more than half of the harm remains without any fault */
    FINDING_NEEDED,   /* it goes away without any one of the faults */
    FINDING_EACH,     /* it goes away only without all of the faults, and each of them is enough */
    FINDING_HELPED,   /* ... but that was shown only in the presence of other faults */
    FINDING_PARTS,    /* ... and some of them cause only a part */
    FINDING_OBSERVED, /* the run itself shows the cause, so `remaining` is unknown */
};

enum resource { RESOURCE_CONSUMERS, RESOURCE_CPU, RESOURCE_DISK, RESOURCE_NETWORK, RESOURCES };

struct harm {
    enum harm_scope kind;
    uint32_t queue;           /* not for MESSAGES and LATE */
    size_t row;               /* MESSAGES: in harm_kinds; LATE: enum lateness */
    const char *path;         /* LATE: of the expectation; MESSAGES: of a count that has it as a part, or NULL */
    uint32_t source;          /* LATE: their producer group */
    double share;             /* LATE: of its jobs that were on time */
    double whole;             /* LATE: all late jobs; MESSAGES: that count */
    int64_t start_ns, end_ns; /* of a loss: when its first and its last message were due; MESSAGES: of the first one */
    int64_t amount;           /* messages, or nanoseconds */
    guint suspects;           /* the first occurrences, which began before it was over */
    enum finding finding;
    int64_t remaining;  /* the most that remains without the faults of the finding; for NO_FAULT, without any fault */
    GArray *faults;     /* guint: indexes of occurrences, ascending */
    guint aggravating;  /* 1 + an occurrence that is not among the causes, but at least doubles the harm; 0: none */
    int64_t milder;     /* ... what remains without it */
    uint32_t resources; /* NO_FAULT: bits of enum resource; see resource_is_too_slow() */
    double busy;        /* ... or else the share of the outage in which the consumers worked; NAN: not the reason */
    const char *limit;  /* NO_FAULT: the key of a limit without which the harm goes away; NULL: none */
};

static inline bool harm_is_period(const struct harm *harm)
{
    return harm->kind == HARM_PUBLISH || harm->kind == HARM_DELIVERY;
}

struct proof {
    const struct run_result *run;
    GArray *occurrences; /* struct occurrence */
    GArray *harms;       /* struct harm: the late jobs, the largest of each kind, then the others by kind and size */
    guint repetitions;
    guint64 events;                /* of all repetitions */
    bool cut_short;                /* a strict budget has prevented a trial */
    struct timeout_proof *timeout; /* or NULL */
    struct loss_event loss;        /* of the first lost message; see experiment_explain_loss() */
};

void proof_free(struct proof *proof);

/* observed_causes.c: whether the only suspect is the cause of this harm, by the measures of the run alone. */
bool harm_cause_is_observed(const struct harm *harm, const struct scenario *scenario, const struct proof *proof);

/* ---- harms.c ---- */

/* The faults of a run (struct occurrence), none of them omitted. */
GArray *occurrences_of(const struct scenario *scenario, const struct measures *measures);
/* The harms of a run (struct harm) without findings. Messages to no queue, and the delivery of a queue without
 * consumers, need no proof and are left out, and so is HARM_MESSAGES in a run without faults. */
GArray *harms_of(const struct scenario *scenario, const struct run_result *run);
/* Puts the late jobs of the first `on-time` that fails in this run before the other harms, if there is one. */
void late_harm_add(GArray *harms, const struct scenario *scenario, const struct run_result *run);
/* How much of a harm another run has, at most its amount. AMOUNT_UNKNOWN: not all its outages are listed, or its
 * start-up hides the outage. */
int64_t harm_amount_in(const struct harm *harm, const struct scenario *scenario, const struct run_result *run);
/* How far an outage gets in a run. */
struct reach {
    int64_t end_ns; /* of the last outage that overlaps it; 0: none does */
    bool endless;   /* this outage lasted as long as the run */
    double served;  /* messages that its side of its queue served in the whole run */
};
struct reach harm_reach_in(const struct harm *harm, const struct scenario *scenario, const struct run_result *run);
/* The time after which nothing can change this amount; NS_NEVER: the end of the run. */
int64_t harm_settled_ns(const struct harm *harm, const struct scenario *scenario);
/* The share of an outage in which the consumers of its queue worked; NAN: it is too short to tell. */
double harm_busy_share(const struct harm *harm, const struct scenario *scenario, const struct busy_times *busy);

#endif
