/* Counts messages and latencies for each producer group and each log partition.
 *
 * A run has these measures if it has 2 to GROUPS_MEASURED_MAX groups of a kind, which bounds their cost. An expectation
 * on a producer group turns them on for any number of producer groups. */
#ifndef CRASHQ_MEASURES_GROUPS_H
#define CRASHQ_MEASURES_GROUPS_H

#include "analysis/measures/recorder.h"

enum { GROUPS_MEASURED_MAX = 64 };
enum group_count { GROUP_ATTEMPTED, GROUP_LOST, GROUP_DUPLICATED, GROUP_FAILED, GROUP_PENDING, GROUP_COUNTS };
#define GROUP_COUNT_NAMES "attempted|lost_total|duplicated|failed|pending"
#define GROUP_STATISTICS "mean|p50|p90|p99|p999|max"

struct group_latency {          /* a NULL histogram is empty */
    struct histogram *measured; /* messages that arrived */
    struct histogram *waiting;  /* the age of messages that were still on their way when the run ended */
    struct histogram *exact;    /* `measured` at the moment when the drain ended the faults */
    uint64_t gone;              /* messages that will never arrive */
    unsigned censored;          /* CENSORED_BY_REPAIR and CENSORED_BY_PAUSE, from the group's queues */
};

struct group_tally {
    uint32_t queue, partition; /* only for a partition */
    uint64_t counts[GROUP_COUNTS];
    double waits, waited_ns; /* the number of first deliveries and the sum of their latencies */
    struct group_latency latency[LATENCY_COMPLETION + 1];
};

/* recorder->groups, which is NULL if there are no tallies. */
struct groups {
    uint32_t producers, partitions;
    bool detailed;                /* an expectation limits a latency, so all three have histograms */
    struct group_tally tallies[]; /* by producer group, followed by the partitions */
};

void groups_begin(struct recorder *recorder);
struct groups *groups_copy(const struct groups *groups); /* before the end of the load */
size_t groups_bytes(const struct groups *groups);
void groups_free(struct groups *groups);

void groups_count(const struct recorder *recorder, const struct producer_record *record, enum group_count count);
/* An old log record no longer names its producer, so it counts for every group that publishes to its partition. */
void groups_anonymous_duplicate(const struct recorder *recorder, uint32_t partition);
/* In a pipeline, these functions leave a producer group's duplicates and completion latency to pipeline.c. It gets
 * the group's tally here. NULL: there is none. */
struct group_tally *groups_producer_tally(const struct recorder *recorder, uint32_t group);

static inline bool tally_is_end_to_end(const struct recorder *recorder, uint32_t tally)
{
    return recorder->pipeline != NULL && tally < recorder->groups->producers;
}

static inline void groups_sample_add(struct histogram **histogram, int64_t value_ns)
{
    if (*histogram == NULL)
        *histogram = histogram_new();
    histogram_add(*histogram, value_ns);
}

/* Inline, because it runs three times for each message. */
static inline void groups_latency(const struct recorder *recorder, const struct producer_record *record,
                                  enum latency_kind kind, int64_t latency_ns)
{
    struct groups *groups = recorder->groups;
    if (groups == NULL || (kind == LATENCY_CONFIRM && !groups->detailed))
        return;
    for (uint32_t i = 0; i < record->tally_count; i++) {
        struct group_tally *tally = &groups->tallies[record->tallies[i]];
        if (kind == LATENCY_DELIVERY) {
            tally->waits++;
            tally->waited_ns += (double)latency_ns;
        }
        if (kind == LATENCY_COMPLETION ? !tally_is_end_to_end(recorder, record->tallies[i]) : groups->detailed)
            groups_sample_add(&tally->latency[kind].measured, latency_ns);
    }
}

void groups_repair(struct groups *groups); /* the drain ends the faults */
/* For each message that is open at the end of the run. `goes_on`: a queue or a consumer still has it. */
void groups_message_open(const struct recorder *recorder, const struct producer_record *record,
                         const struct ledger_entry *entry, bool goes_on);
void groups_close(const struct recorder *recorder); /* after censoring_close() */

/* Such as "events-0". The caller frees it. */
char *groups_partition_name(const struct recorder *recorder, uint32_t index);
/* The length of "producers.NAME." at the start of a measure's path, or 0. */
size_t group_prefix_length(const char *path);

/* These read run->tally. */
double measured_group_count(const struct measured_run *run);
double measured_group_confirm(const struct measured_run *run);
double measured_group_delivery(const struct measured_run *run);
double measured_group_completion(const struct measured_run *run);
struct value_range group_confirm_range(const struct measured_run *run, double value);
struct value_range group_delivery_range(const struct measured_run *run, double value);
struct value_range group_completion_range(const struct measured_run *run, double value);

#endif
