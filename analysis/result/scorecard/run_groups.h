/* Detects runs that fall into two separate groups, in which case their mean describes none of them. */
#ifndef CRASHQ_RUN_GROUPS_H
#define CRASHQ_RUN_GROUPS_H

#include "analysis/result/scorecard/scorecard.h"

struct run_group {
    double runs, mean;
};

/* Sorts the values. Returns whether they form two groups, of which the lower one comes first. */
bool run_groups_find(double *values, size_t count, struct run_group ret[2]);
/* Reads one row of an entry's member `run_groups`. */
bool run_groups_read(struct json_object *entry, enum score_id row, struct run_group ret[2]);

#endif
