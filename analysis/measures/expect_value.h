/* Finds the measured value with which an expectation (an assertion under the scenario's `expect`) is compared. A full
 * name, such as `outage.publish.longest`, is one measure. A short name, such as `max-outage`, can cover several. */
#ifndef CRASHQ_EXPECT_VALUE_H
#define CRASHQ_EXPECT_VALUE_H

#include "analysis/measures/expect/expect.h"

/* The deciding measure of a run, with the value and the range that count for the expectation. Its path lives as long as
 * the run. `words`, which can be NULL, gets what follows the value in a report, such as " for delivery". */
struct measure expectation_deciding(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                    const struct measures *run, GString *words);
/* The paths of the measures that must each meet the condition. */
GPtrArray *expectation_paths(const struct scenario *scenario, const struct scenario_expectation *expectation);
/* One of them, for a short name that has several. *ret_words is as `words` above. */
struct measure expectation_term(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                const struct measures *run, const char *path, const char **ret_words);
/* Whether it is a least `availability` below 100 %. */
bool expectation_permits_downtime(const struct scenario_expectation *expectation);
/* Whether it is `lost`, and another expectation permits a kind of loss, which it then does not count. */
bool expectation_leaves_losses(const struct scenario *scenario, const struct scenario_expectation *expectation);
/* Where measures_witness() has an example of the failure. The caller frees it. */
char *expectation_witness_path(const struct scenario *scenario, const struct scenario_expectation *expectation,
                               const struct measures *run);
/* The measure that a short name with this narrow path means where one measure is needed, as in --measure and tune. The
 * caller frees the path. */
char *plain_row_path(const char *written, const char *narrow);
/* Whether an expectation about this queue, or about the whole run, permits some jobs to end this way. */
bool expectations_permit(const struct scenario *scenario, uint32_t queue, enum job_fate fate);
/* The same for the key of a kind of harm, and for a queue only. */
bool expectations_permit_harm(const struct scenario *scenario, uint32_t queue, const char *harm);
/* The measure that also counts failing work, if that makes a difference. Otherwise `narrow`. */
struct measure with_failing_work(const struct measures *run, struct measure narrow);

/* expect_ranges.c: as expectation_blind_spot(), but only for forgotten messages. */
char *expectation_forgotten(const struct scenario *scenario, const struct scenario_expectation *expectation,
                            const struct measures *const *runs, const uint64_t *seeds, size_t count, char **ret_advice);

#endif
