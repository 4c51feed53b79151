/* See expect_percentages.h. */
#include "analysis/measures/expect/expect_percentages.h"

#include <math.h>

#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/variants/scale.h"

G_STATIC_ASSERT(HARM_NAMES <= 64); /* the bits of scenario_expectation.percentages */

double expectation_messages(const struct scenario_expectation *expectation, const struct measures *run)
{
    int owner = (int)path_owner_length(expectation->path);
    g_autofree char *path = g_strdup_printf("%.*smessages.attempted", owner, expectation->path);
    return measures_get(run, path).value;
}

/* The rounding makes 0.07 % of 10,000 exactly 7. */
static double count_of(double percent, double messages)
{
    return round(percent * messages * 1e4) / 1e6;
}

/* With --scale, a limit on a count is about the full system. */
struct scenario_expectation expectation_in_messages(const struct scenario *scenario,
                                                    const struct scenario_expectation *expectation, double messages,
                                                    double permits[HARM_NAMES])
{
    struct scenario_expectation copy = *expectation;
    if (expectation->percentages == 0)
        return copy;
    messages *= scale_factor(scenario->tree);
    copy.percentages = 0;
    if (expectation->list == EXPECT_HARM) {
        for (size_t name = 0; name < HARM_NAMES; name++) {
            permits[name] = expectation->permits[name];
            if (expectation->percentages >> name & 1)
                permits[name] = count_of(permits[name], messages);
        }
        copy.permits = permits;
        return copy;
    }
    copy.low = count_of(copy.low, messages);
    copy.high = count_of(copy.high, messages);
    if (copy.condition == CONDITION_AT_MOST)
        copy.low = floor(copy.low);
    return copy;
}

void percentage_explain(const struct scenario *scenario, struct expectation_result *result, double messages)
{
    if (!(messages > 0)) {
        g_free(result->gap);
        g_free(result->advice);
        result->verdict = OUTCOME_UNTESTED;
        result->gap = g_strdup("it is a percentage of the attempted messages, and there were none");
        result->advice = g_strdup(". Expect a number of messages instead");
        return;
    }
    if (result->expectation->list == EXPECT_HARM || isnan(result->value) || scale_factor(scenario->tree) > 1)
        return;
    g_autofree char *count = result->actual, *percent = value_words(MEASURE_NUMBER, 100 * result->value / messages);
    if (count[strspn(count, G_CSET_DIGITS)] == '\0')
        result->actual = g_strdup_printf("%s %% (%s of %.0f messages)", percent, count, messages);
    else
        result->actual = g_strdup_printf("%s %% of %.0f messages: %s", percent, messages, count);
}
