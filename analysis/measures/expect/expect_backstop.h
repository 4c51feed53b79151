/* Keeps an expectation about time or availability from passing if the run has not shown that the system serves its
 * jobs: because a steady load exceeds its capacity (overload.h), or because doubtful jobs decide it
 * (unserved_jobs.h). */
#ifndef CRASHQ_MEASURES_EXPECT_BACKSTOP_H
#define CRASHQ_MEASURES_EXPECT_BACKSTOP_H

#include "analysis/measures/expect/expect.h"

/* Turns a result that held into an untested one, with its gap and advice. It also gives advice for an untested
 * `jobs.overload`. */
void backstop_judge(const struct scenario *scenario, struct expectation_result *result,
                    const struct measures *const *runs, const uint64_t *seeds, size_t count);

#endif
