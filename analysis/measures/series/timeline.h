/* The course of a run in windows: rates, latencies of the messages confirmed or processed in the window, queue length
 * at its end, active faults, and marks. An event belongs to the window in which it happened. Latencies are stored only
 * for the open window. */
#ifndef CRASHQ_TIMELINE_H
#define CRASHQ_TIMELINE_H

#include <glib.h>

#include "sim/scenario/scenario.h"

/* A lost or unprocessed message has the time at which it was due to be published. */
enum timeline_mark { MARK_LOST, MARK_UNPROCESSED, MARK_REJECTED, MARK_ELECTION, MARK_LOST_TOTAL, TIMELINE_MARKS };

struct timeline_row {
    uint32_t offered, confirmed, consumed, delivered;
    uint32_t marks[TIMELINE_MARKS];
    int64_t first_mark_ns[TIMELINE_MARKS];  /* valid if there is a mark */
    uint64_t waiting;                       /* in all queues, at the end of the window */
    uint64_t faults;                        /* bit per fault, for the first 64 of the scenario */
    int64_t confirm_p50_ns, confirm_p99_ns; /* -1: nothing was confirmed */
    int64_t completion_p50_ns, completion_p99_ns; /* -1: nothing was processed */
};

struct fault_target { /* an actor, or the link between two */
    uint16_t actor, other; /* equal: an actor */
};

#define SPANS_MAX 10000 /* of a run; later ones are not recorded */
#define SPAN_TARGETS 24 /* all links between two groups of 9 nodes */
struct fault_span {     /* from its begin at the first target to its end at the last one */
    uint32_t fault;
    uint32_t holding; /* bit per queue, modulo 32: it was struck while it had a confirmed, unfinished message */
    int64_t begin_ns, end_ns;
    uint32_t met_job; /* 1: a job was waiting or came due while this was the latest fault, and any was active */
    uint32_t target_count;
    struct fault_target targets[SPAN_TARGETS]; /* the first ones */
};

struct timeline;
struct timeline *timeline_new(const struct scenario *scenario);
void timeline_free(struct timeline *timeline);
void timeline_offered(struct timeline *timeline, int64_t now_ns);
void timeline_confirmed(struct timeline *timeline, int64_t now_ns, int64_t latency_ns);
void timeline_consumed(struct timeline *timeline, int64_t now_ns, int64_t latency_ns);
void timeline_delivered(struct timeline *timeline, int64_t now_ns);
/* The time may lie in a window that is closed, because a loss is known only at the end of the run. */
void timeline_mark(struct timeline *timeline, int64_t time_ns, enum timeline_mark mark);
void timeline_waiting(struct timeline *timeline, int64_t now_ns, uint64_t messages);
void timeline_fault(struct timeline *timeline, int64_t now_ns, uint32_t fault, bool begins);
/* Adds a target to the latest span of a fault, unless the span has it. */
void timeline_target(struct timeline *timeline, uint32_t fault, struct fault_target target);
/* The fault has struck this queue or one of its workers while a confirmed message was unfinished. */
void timeline_holding(struct timeline *timeline, uint32_t fault, uint32_t queue);
/* A job is in the system during a fault. */
void timeline_job_met(struct timeline *timeline);
/* Returns all rows (struct timeline_row), including the open window, and all spans (struct fault_span). Free both with
 * g_array_unref(). */
void timeline_end(struct timeline *timeline, int64_t now_ns, GArray **ret_rows, GArray **ret_spans);

/* The length of a row: one window, or several if there would be more than 10,000 rows. */
int64_t timeline_row_ns(const struct scenario *scenario);

/* The first lines and the rows of timeline.csv and faults.csv. */
#define TIMELINE_CSV_HEAD                                                                                              \
    "variant,time,offered,confirmed,consumed,confirm_p50,confirm_p99,queue_length,faults,delivered,"                   \
    "lost,lost_at,unprocessed,unprocessed_at,rejected,rejected_at,elections,elections_at,"                            \
    "publish_outages,delivery_outages,lost_total,lost_total_at,completion_p50,completion_p99,"                         \
    "publish_stops,delivery_stops,work_outages,work_stops\n"
#define FAULTS_CSV_HEAD "variant,fault,begin,end,targets\n"
/* Stands for a queue in measures_outages() and measures_stops(): the delivery of all queues, with failing work. */
#define OUTAGES_OF_WORK (OUTAGES_OF_ALL - 1)
/* `outages` and `stops` each have a list of struct outage for publishing, delivery and work. A period is in the row in
 * which it begins. */
void timeline_csv(GString *text, const char *variant, const struct scenario *scenario, const GArray *rows,
                  const GArray *const outages[3], const GArray *const stops[3]);
void faults_csv(GString *text, const char *variant, const struct scenario *scenario, const GArray *spans);
/* Appends the nodes and clients that a fault hit, such as "n2, n3", "n1 <-> n2", or "n1 | n2, n3" for a partition. */
void fault_targets_text(GString *text, const struct scenario *scenario, const struct fault_span *span,
                        const char *separator);
/* The first fault that struck only during the warm-up, when outages are not measured; NULL: there is none. */
const struct fault_span *fault_span_in_warm_up(const struct scenario *scenario, const GArray *spans);

#endif
