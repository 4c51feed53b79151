/* Writes the sentences that explain a censored measure: a value that is only a bound, because the run ended too early.
 * They give the reason and a remedy, for result.json and for undecided expectations. The caller frees each text. */
#ifndef CRASHQ_MEASURES_CENSORED_TEXT_H
#define CRASHQ_MEASURES_CENSORED_TEXT_H

#include "analysis/measures/measures.h"

#define CENSORED_IN_SEED " in seed " /* between a stored reason and its seed */

/* The faults that occurred once, and were still active when the load ended. */
struct faults_left {
    const struct scenario_fault *ending, *endless; /* the last to end, and the last to begin; NULL: none */
    double end_s, begin_s;                         /* of these two */
};
struct faults_left faults_left(const struct scenario *scenario, const struct measures *run);

/* Whether the run ended in a redelivery storm: messages time out in the consumers' buffers, and processing them again
 * keeps those buffers full. */
bool redeliveries_sustain_overload(const struct scenario *scenario, const struct measures *run);

/* Such as "the queue q was still down when the run ended". NULL: the measure is exact. */
char *cut_reason(const struct scenario *scenario, const struct measures *run, const char *path);
/* The reason, with the seed if there are several runs. */
char *reason_of_run(const char *reason, uint64_t seed, size_t runs);
/* The options with which it is measured for longer. NULL: none would help. */
char *censored_remedy(const struct scenario *scenario, const struct measures *run, const char *path);
/* What follows the reason: ". To measure for longer, ..." with the remedy, or what to do instead, or "". */
char *censored_advice(const struct scenario *scenario, const struct measures *run, const char *path);

/* Whether it stops a process that stays alive. */
bool fault_freezes(const struct scenario_fault *fault);
/* expect_ranges.c: the least that an expected share could be without its blind spots; NAN: it has none. */
double expectation_least_share(const struct scenario *scenario, const struct scenario_expectation *expectation,
                               const struct measures *run);

#endif
