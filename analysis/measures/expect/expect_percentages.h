/* A limit on a count of messages can be a percentage. Each run turns it into a number of messages, so that everything
 * else compares counts. */
#ifndef CRASHQ_EXPECT_PERCENTAGES_H
#define CRASHQ_EXPECT_PERCENTAGES_H

#include "analysis/measures/expect/expect.h"
#include "analysis/text/severity.h"

/* The messages that are 100 %: those attempted in the whole run, or for the expectation's queue or producer group. */
double expectation_messages(const struct scenario_expectation *expectation, const struct measures *run);
/* A copy without percentages. It shares the texts of the original, and keeps the limits of `harm` in `permits`. */
struct scenario_expectation expectation_in_messages(const struct scenario *scenario,
                                                    const struct scenario_expectation *expectation, double messages,
                                                    double permits[HARM_NAMES]);
/* Adds the percentage to the words of a result that was judged with such a copy. */
void percentage_explain(const struct scenario *scenario, struct expectation_result *result, double messages);

#endif
