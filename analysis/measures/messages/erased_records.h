/* Counts, for topics.c, the records that a Kafka-style partition has lost (erased) after all consumer groups had
 * processed them. No consumer misses such a record yet, but a log is kept so that it can be read again.
 *
 * The records that one leader appends are a branch. It grows from the branch of the last record that this leader had.
 * At the end, the partition consists of the newest branch and the beginnings of its ancestors, and all else is erased.
 * So records count neither before they are gone for good, nor twice. */
#ifndef CRASHQ_MEASURES_ERASED_RECORDS_H
#define CRASHQ_MEASURES_ERASED_RECORDS_H

#include "analysis/measures/series/intervals.h"

struct erasures {
    GArray *branches; /* NULL: the partition had no leader yet */
};

/* A leader begins at offset `end`, behind a record of the term `last_term`; 0: of the newest branch that has one. */
void erasures_branch(struct erasures *erasures, uint64_t term, uint64_t last_term, uint64_t end);
uint32_t erasures_newest(const struct erasures *erasures);     /* 1 + the number of the branch; 0: there is none */
void erasures_trim(struct erasures *erasures, uint64_t start); /* retention has removed the offsets below */
uint32_t erasures_owner(const struct erasures *erasures, uint64_t offset); /* the branch that has it now */
/* A record is confirmed and processed. `branch` is an earlier result of erasures_newest(). */
void erasures_finish(struct erasures *erasures, uint32_t branch, uint64_t offset);
uint64_t erasures_count(const struct erasures *erasures);
void erasures_clear(struct erasures *erasures);

#endif
