/* Judges an expected minimum `availability` by the mean of all runs, not run by run, if the scenario has random
 * `failures`. */
#ifndef CRASHQ_EXPECT_POOLED_H
#define CRASHQ_EXPECT_POOLED_H

#include "analysis/measures/expect/expect.h"

bool expectation_is_pooled(const struct scenario *scenario, const struct scenario_expectation *expectation,
                           const struct measures *const *runs, size_t count);
/* `result` has its expectation, and no texts yet. */
void pooled_judge(const struct scenario *scenario, struct expectation_result *result,
                  const struct measures *const *runs, const uint64_t *seeds, size_t count);

#endif
