/* Declares the helpers of `crashq report`. A simulated result stores only excerpts of its events, so the report
 * simulates it again for its diagrams and its animation. A tape records such events. */
#ifndef CRASHQ_LAB_REPORT_H
#define CRASHQ_LAB_REPORT_H

#include "analysis/report/report.h"
#include "commands/study/trace/trace.h"

/* ---- measure_table.c ---- */

/* Replaces all but the conclusion by one table of these measures. Returns the exit status. */
int report_keep_measures(struct report *report, const char *directory, const char *written);

/* ---- replay_run.c ---- */

extern const struct replayer replayer;

/* False: there is none that this release loads. The stored numbers still make a report. `run` needs
 * stored_run_close() in any case. */
bool reproducer_open(struct stored_run *run, const struct subject *subject, enum repro_scheduler scheduler);
/* States the cause of the largest loss of this run. */
void report_replay_loss_cause(const struct subject *subject, const struct scenario *scenario, guint64 seed);
char *report_replay_actions(const struct subject *subject, struct json_object *trace);
void report_replay_diagram(const struct subject *subject, struct json_object *trace, struct page_table *table);

struct animation;
/* The events and frames of a repetition, kept for the logs of its animation. A long run does not fit, and is
 * repeated. */
struct animation_tape {
    GArray *events;          /* struct event; NULL: the tape is not whole */
    GArray *transfers;       /* struct transfer: votes, and the frames of `followed` */
    struct message followed; /* the first lost message according to the stored result */
};

struct animation_tape tape_new(const struct subject *subject, const struct world_shape *shape);
void tape_event(struct animation_tape *tape, const struct event *event);
void tape_transfer(struct animation_tape *tape, const struct transfer *transfer);
void tape_clear(struct animation_tape *tape);
/* `animation`, `tape` and `recorder` have seen the whole run. `lost` is its first lost message, or has the sequence
 * 0. */
void logs_replay(struct animation *animation, const struct animation_tape *tape, const struct trace_source *source,
                 struct recorder *recorder, const struct message *lost);

#endif
