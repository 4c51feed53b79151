/* The measures of one run: a list of paths and values in the order of result.json. The report, the JSON file and the
 * expectations read this list. `crashq list measures` explains the paths. Durations are in seconds, shares are between
 * 0 and 1. */
#ifndef CRASHQ_MEASURES_H
#define CRASHQ_MEASURES_H

#include <glib.h>

#include "analysis/jobs/jobs.h"
#include "analysis/statistics/statistics.h"
#include "sim/scenario/measure.h"
#include "sim/world/history.h"

/* What can cut a measure short: see censoring.c. */
enum censor_reason {
    CENSORED_BY_REPAIR = 1,   /* the drain ended a fault */
    CENSORED_BY_LOAD_END = 2, /* no further message came due to show when the service returns */
    CENSORED_BY_RUN_END = 4,
    CENSORED_BY_LOSS = 8,      /* a message will never arrive */
    CENSORED_BY_DOWNTIME = 16, /* the run ended, and the queue was still down */
    CENSORED_BY_LOOP = 32,     /* ... or a group still repeated the same messages */
    CENSORED_BY_PAUSE = 64,    /* ... or a paused producer had not sent all that was due */
    CENSORED_BY_SCALE = 128,   /* only a part of the system was simulated */
};

struct measure {
    char *path; /* "latency.confirm.p99" */
    enum measure_unit unit;
    enum measure_unit unit_of_row; /* also set if nothing was measured */
    double value;                  /* also set for counts; exact up to 2^53 */
    struct value_range range;      /* only from measures_get() and measures_at() */
};

struct censored_measure {
    guint index; /* for measures_at() */
    struct value_range range;
};

struct measure_entries {
    char *path;     /* "failover.recovery", or "failover" to count the entries */
    GArray *values; /* double; INFINITY: did not happen */
    GArray *censoring;   /* struct censored_measure by entry, and one for an entry of a longer run; NULL: none */
};

struct cause {
    const char *fault; /* its name in the scenario; NULL: none */
    int64_t since_ns;  /* the time at which it began */
};

struct outage {
    int64_t start_ns, end_ns;
    const char *cause;      /* name of a fault in the scenario, or "none" */
    int64_t cause_since_ns; /* the time at which it began */
    uint64_t censored;           /* the bits of enum censor_reason */
};

struct outages {    /* of one side of a queue */
    uint32_t queue; /* the number of queues: messages to no queue; OUTAGES_OF_ALL: all queues together */
    bool delivery;  /* otherwise of publishing */
    GArray *list;   /* struct outage */
};
#define OUTAGES_OF_ALL UINT32_MAX
enum { OUTAGES_LISTED = 1000, OUTAGES_LISTED_OF_MANY_RUNS = 100 }; /* the longest ones of each list */

/* The length below which a wait in this queue is ordinary latency. */
int64_t outage_min_length_ns(const struct scenario *scenario, uint32_t queue);

/* The periods in which a queue with clients could not serve, as far as its outages of publishing do not show them. */
struct downtime {
    uint32_t queue;
    uint32_t has_producers;
    int64_t longest_ns, total_ns;
};

struct lost_message { /* counted in messages.lost */
    int64_t due_ns;
    uint32_t queue; /* the number of queues: no queue */
};

struct failover {      /* NS_NEVER: did not happen */
    const char *fault; /* its name in the scenario */
    int64_t at_ns, detected_ns, elected_ns, first_confirm_ns, recovery_ns;
    guint earlier;  /* index + 1 of the previous failover of its queue; 0: none */
    uint32_t queue; /* or partition */
};

/* Computes the measures from the history of one run. */
struct recorder;
struct recorder *recorder_new(const struct scenario *scenario, uint32_t nodes, uint32_t clients);
void recorder_free(struct recorder *recorder);
/* The history of a real broker has no reports of its nodes. Measures that need them have no value then. */
enum recorder_view {
    VIEW_ALL,
    VIEW_CLIENTS_AND_REST, /* ... except for the messages that the queues hold at the end */
    VIEW_CLIENTS,
};
void recorder_restrict(struct recorder *recorder, enum recorder_view view);
/* A client library keeps its connections to itself. */
void recorder_hide_connections(struct recorder *recorder);
/* No client saw that this queue of a real broker works after the faults. Call it before recorder_measures(). */
void recorder_recovery_unseen(struct recorder *recorder, uint32_t queue);
/* The trail of a dead letter that the scenario does not route is this plus the queue of its first death, or 0. */
#define TRAIL_FROM_QUEUE 0x8000u
/* Instead of recorder_measures(): each struct message of messages.dead_letters_lost. The caller frees the array. */
GArray *recorder_letters_lost(struct recorder *recorder);
/* After the run: each message of this producer that was never delivered, is in no queue, and was not removed by a rule,
 * with any answer or none. `route` is its queue; UINT16_MAX: none. */
void recorder_foreach_gone(struct recorder *recorder, uint32_t actor,
                           void (*visit)(void *context, const struct message *message), void *context);
/* The same for each message of this producer that a queue holds. */
void recorder_foreach_kept(struct recorder *recorder, uint32_t actor,
                           void (*visit)(void *context, const struct message *message), void *context);
/* The simulation goes on after the guest has ended, but this time is no outage. Call it before the first event. */
void recorder_waits_end_at(struct recorder *recorder, int64_t end_ns);
/* A message that is gone has no confirm, and the guest has also sent it under another sequence. It counts as no
 * message. */
void recorder_supersede(struct recorder *recorder, const struct message *message);
/* A consumer has processed this message before, under another sequence number. */
void recorder_duplicate(struct recorder *recorder, int64_t now_ns, const struct message *message);
/* Calls `visit` once for each job, also of the warm-up: soon after it succeeds, or else in recorder_measures(). A run
 * with a real program has no jobs. */
void recorder_watch_jobs(struct recorder *recorder, job_visitor *visit, void *context);
/* A history_sink. `recorder` is its context. */
void recorder_sink(void *recorder, const struct history_event *event);

/* An example for a measure: the first lost message, the slowest message, or the start of the longest outage, which is
 * only a time. */
struct witness {
    int64_t time_ns;        /* the message's intended time, or the time of the event */
    struct message message; /* sequence 0: none */
};

struct measures {
    GArray *list;           /* struct measure */
    GStringChunk *paths;    /* the text of all paths in `list` */
    GArray *lists;          /* struct measure_entries */
    GHashTable *witnesses;  /* path or beginning of a path -> struct witness */
    GArray *outages;        /* struct outages that are not empty, by queue; OUTAGES_OF_ALL is the last one */
    GArray *stops;          /* the same for the parts of outages in which nothing moved */
    GArray *failed_windows; /* the same for the series of failed windows of `availability` */
    GArray *downtimes;      /* struct downtime, of the queues that had any; NULL: none */
    GArray *censoring;           /* struct censored_measure, in ascending order; NULL: all measures are exact */
    GArray *lost;           /* struct lost_message, in no order */
    GArray *failovers;      /* struct failover */
    GArray *timeline;       /* struct timeline_row */
    GArray *fault_spans;    /* struct fault_span */
    GHashTable *by_path;    /* path -> index + 1, except for the measures of queues */
    GHashTable *of_queues;  /* an index of these; NULL until measures_find() needs one */
    /* Acknowledged messages that each queue lost before a consumer had processed them: messages.lost, and with manual
     * acknowledgements also messages.unprocessed. Unroutable messages have no queue. */
    uint64_t *lost_from; /* by queue */
    GArray *program;     /* struct measure that owns its path: the findings about a real program; or NULL */
    /* After measures_compact(), only these members, `lists`, `lost_from`, `outages`, `downtimes`, `censoring` and
     * `fault_spans` are set. */
    const struct measure_names *names;
    double *values; /* NAN: not measured; NULL: not compact */
};
/* Once for each recorder, after the end of the run. */
struct measures *recorder_measures(struct recorder *recorder, const struct history_totals *totals);
void measures_free(struct measures *measures);
/* For a value that another run had to measure. */
void measures_replace(struct measures *measures, const char *path, double value);
/* Empty arrays for `lists` and for `outages`, which own their entries. */
GArray *measure_lists_new(void);
GArray *outage_lists_new(void);

/* These functions also work for compact measures, and so does measures_outages() for a queue. A measure without a
 * value has the unit MEASURE_NULL and the value NAN. If there is no such path, the path is NULL. */
struct measure measures_get(const struct measures *measures, const char *path);
struct measure measures_at(const struct measures *measures, guint index);
guint measures_count(const struct measures *measures);

/* The beginning of the paths of a queue or a group, such as queues.orders or queues."mail.eu". The caller frees it. */
char *measures_subject(const char *kind, const char *name);

/* The paths that runs of the same scenario share. */
struct measure_names *measure_names_new(const struct measures *measures);
void measure_names_free(struct measure_names *names);
/* Replaces the measures of a run by their values, which take 8 bytes each. `names` must exist as long as the result.
 * Of the lists, only those in the scenario's expectations are kept. */
struct measures *measures_compact(struct measures *measures, const struct measure_names *names,
                                  const struct scenario *scenario);
/* The same, but `measures` stay. */
struct measures *measures_compact_copy(const struct measures *measures, const struct measure_names *names,
                                       const struct scenario *scenario);
/* About the memory of measures that are not compact. */
size_t measures_bytes(const struct measures *measures);
bool scenario_expects_lists(const struct scenario *scenario);
/* The same as measures_compact() of recorder_measures(), with less work. */
struct measures *recorder_measures_compact(struct recorder *recorder, const struct history_totals *totals,
                                           const struct measure_names *names);

bool measures_path_is_of_a_queue(const char *path);
/* The length of "queues.NAME" in such a path. */
size_t measures_queue_length(const char *path);
/* NULL: there is no such path. */
const struct measure *measures_find(const struct measures *measures, const char *path);
/* A list, such as failover.recovery or availability.publish.outages.start. NULL: there is no such list. */
const struct measure_entries *measures_list(const struct measures *measures, const char *path);
struct value_range measure_entry_range(const struct measure_entries *entries, guint index);
/* Each struct outage of one side of a queue, or of all queues together (OUTAGES_OF_ALL): of very many, the longest
 * ones. Never NULL. */
const GArray *measures_outages(const struct measures *measures, uint32_t queue, bool delivery);
/* The same for outage.SIDE.stops and availability.SIDE.outages. Not for compact measures. */
const GArray *measures_stops(const struct measures *measures, uint32_t queue, bool delivery);
const GArray *measures_failed_windows(const struct measures *measures, uint32_t queue, bool delivery);
/* NULL: there is no example. */
const struct witness *measures_witness(const struct measures *measures, const char *path);

#endif
