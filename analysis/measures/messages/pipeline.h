/* Measures pipelines from end to end. The other measures treat each result as a new message in its own queue. This
 * module reads the records of the jobs, and corrects the totals of the run:
 *
 * - Only the users' producers count as publishing.
 * - A duplicate is a task that a last stage repeats. A queue's own count has the repeated tasks of its consumers.
 * - The completion latency lasts from the original's publish until a last stage has processed it.
 * - A message is not lost, or pending, if another message with the same id stands for it. */
#ifndef CRASHQ_MEASURES_PIPELINE_H
#define CRASHQ_MEASURES_PIPELINE_H

#include "analysis/measures/recorder.h"

/* NULL: the scenario has no pipeline. */
struct pipeline *pipeline_new(const struct recorder *recorder);
void pipeline_free(struct pipeline *pipeline);

static inline bool record_is_of_stage(const struct producer_record *record)
{
    return record->scenario != NULL && record->scenario->stage != 0;
}

/* Returns the observation for the other measures. They see a skipped message as processed, because it can be a repeated
 * result, which has its own entry in their ledger. Returns NULL if a stage completes a task without publishing a
 * result, so that its input counts as lost. */
const struct observation *pipeline_observed(struct recorder *recorder, const struct history_event *event);
/* A message was delivered late, or never. */
void pipeline_deadline_missed(struct recorder *recorder, const struct producer_record *record, uint64_t sequence);
void pipeline_load_ends(struct pipeline *pipeline);
/* The counts of the stages' publishers, which the totals leave out. */
struct message_counts *pipeline_inner_counts(struct pipeline *pipeline);

/* Whether its stage has given this result up for good. The job was accepted, so it is lost and no failed publish. */
bool pipeline_result_is_dropped(const struct recorder *recorder, const struct producer_record *record,
                                uint64_t sequence);
/* At the end of the run, once for each open message: whether another message counts in its place. */
bool pipeline_covers(struct recorder *recorder, const struct producer_record *record, uint64_t sequence, bool goes_on);
/* Counts a result that is pending, or else lost, for the producer group of its original. */
void pipeline_result_open(struct recorder *recorder, const struct producer_record *record, uint64_t sequence,
                          bool pending);
/* Last, when `all` has the sum over the queues. */
void pipeline_close(struct recorder *recorder, struct queue_traffic *all);
/* After outages_judge(). A stage that stops also stops those before it, although their workers hold messages. */
void pipeline_stops_join(struct stops *all);
/* Afterwards, adds the completion latencies to the bins of latency_bins.c. */
void pipeline_bins_add(const struct pipeline *pipeline, uint64_t *all, uint64_t *exact, uint64_t *arrived);

#endif
