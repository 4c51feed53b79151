/* Checks the scenario's `expect.harm`, which limits all kinds of harm at once, such as losses and outages. */
#ifndef CRASHQ_EXPECT_HARM_H
#define CRASHQ_EXPECT_HARM_H

#include "analysis/measures/expect/expect.h"
#include "analysis/text/severity.h"

/* NAN: not measured. */
double measures_harm(const struct scenario *scenario, const struct measures *run, const struct harm_kind *kind);
/* The most of this kind that an expectation with EXPECT_HARM permits; INFINITY: any. */
double harm_permitted(const struct scenario_expectation *expectation, const struct harm_kind *kind);
bool harm_limit_is_percentage(const struct scenario_expectation *expectation, const struct harm_kind *kind);
/* The worst kind of which the run has more than the expectation permits; NULL: none, or it is a measure. */
const struct harm_kind *harm_forbidden(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                       const struct measures *run);
/* Completes the result of an expectation with EXPECT_HARM. Its value is the number of limits that a run exceeded. */
void harm_judge(const struct scenario *scenario, struct expectation_result *result, const struct measures *const *runs,
                const uint64_t *seeds, size_t count);

/* The rules that removed messages, such as "a TTL or the delivery limit". The caller frees the text. */
char *removers_words(measure_reader *value, const void *source, bool logs);

#endif
