/* Judges the expectations of a scaled scenario (sim/scenario/variants/scale.h), which describe the full system. */
#ifndef CRASHQ_EXPECT_SCALED_H
#define CRASHQ_EXPECT_SCALED_H

#include "analysis/measures/expect/expect.h"

/* The range of a measure in the full system. Without a scale, it is the measure's own range. */
struct value_range full_size_range(const struct scenario *scenario, const struct measures *run, struct measure measure);
/* Corrects a result that was judged at face value. Without a scale, it stays. */
void scaled_judge(const struct scenario *scenario, struct expectation_result *result,
                  const struct measures *const *runs, const uint64_t *seeds, size_t count);

#endif
