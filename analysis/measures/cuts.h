/* What cut the measures of a run short, and the ranges that follow. Private to the recorder. */
#ifndef CRASHQ_CUTS_H
#define CRASHQ_CUTS_H

#include "analysis/measures/recorder.h"

enum lasting {
    LASTING_STUCK,
    LASTING_HANG, /* of a consumer whose messages do not count as stuck yet */
    LASTING_ALARM,
    LASTING_TWO_PRIMARIES,
    LASTING_RISK,
    LASTING_DOWNTIME,
    LASTINGS
};

struct latency_cut {
    unsigned cut;
    struct histogram *exact; /* the latencies that nothing has cut short */
    struct histogram *least; /* the open waits; after cuts_close(), with all measured latencies */
    uint64_t gone;           /* messages that will never arrive */
};

struct cuts { /* of a queue, or of all of them. Each `unsigned` has the bits of enum cut */
    unsigned outage[2], delay[2], lasting[LASTINGS];
    unsigned halt[2]; /* as `outage`, unless the service was only slow */
    struct latency_cut latency[LATENCY_KINDS];
    struct availability_report before[2]; /* at the repair, with all open requests as failures */
    enum repair repair[2];
    bool was_down[2];
    double stretch[2];   /* from faults_stretch() at the end of the load */
    unsigned growth[2];  /* the waits might have grown under more load */
    int64_t vanished_ns; /* the last time at which a message came due that is gone, and that none has overtaken */
};

/* The load has ended, and the drain may be about to end the active faults. */
void cuts_load_ends(struct recorder *recorder, int64_t now_ns);
/* faults.c: how many times as long as until now a fault that slows one side of a queue is meant to last; 0: there is
 * none, or it repeats. */
double faults_stretch(const struct recorder *recorder, const struct queue_traffic *traffic, enum side side,
                      int64_t now_ns);

enum open_fate { OPEN_GOES_ON, OPEN_REMOVED, OPEN_GONE }; /* a queue or a consumer has it; by a rule; neither */
/* At the end of the run: for each open message before its waits are ended, and once before outages_judge(). */
void cuts_message_open(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                       const struct ledger_entry *entry, enum open_fate fate);
/* Before delays_settle(): the publishes that are due at producers that are still paused. */
void cuts_unsent(const struct recorder *recorder);
void cuts_close(struct recorder *recorder, struct queue_traffic *all);
void cuts_free(struct cuts *cuts);

/* cut_ranges.c: the range of a measure with this value. */
typedef struct value_range range_getter(const struct measured_run *run, double value);
/* For a pattern of the table of measures with one name in its last part. NULL: nothing cuts this measure short. */
range_getter *cuts_range_getter(const char *pattern);

#endif
