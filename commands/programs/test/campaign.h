/* All runs of `crashq test`. Run i has the seed `seed + i`: the standard failures come first, and the search follows.
 * A record depends only on its number, so --jobs, --resume and shards do not change a result. */
#ifndef CRASHQ_TEST_CAMPAIGN_H
#define CRASHQ_TEST_CAMPAIGN_H

#include "commands/programs/test/rig.h"

/* `budget_ns` counts from now; 0: there is no limit of time. Both return the exit status. */
int campaign_run(struct rig *rig, int64_t budget_ns);
int campaign_merge(const struct request *request);

#endif
