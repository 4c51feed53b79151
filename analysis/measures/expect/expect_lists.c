/* Checks an expectation (an assertion in the scenario) about a list, such as the outages of a run. It reduces the list
 * to one value with bounds, for `all`, `any` or `count`. An entry that only a longer run may have can leave the
 * expectation untested, but never decides it. */
#include <math.h>

#include "analysis/measures/expect/expect.h"

static struct measure entry_at(const struct measure_entries *entries, guint index)
{
    double value = index < entries->values->len ? g_array_index(entries->values, double, index) : NAN;
    return (struct measure){.unit = MEASURE_SECONDS, .value = value, .range = measure_entry_range(entries, index)};
}

/* Counts the entries that have a value. */
static struct measure entries_count(const struct measure_entries *entries)
{
    struct measure count = {.unit = MEASURE_COUNT};
    for (guint i = 0; i < entries->values->len; i++) {
        struct measure entry = entry_at(entries, i);
        count.value += isfinite(entry.value) ? 1 : 0;
        count.range.censored |= entry.range.censored;
        count.range.at_least += isfinite(entry.value) && entry.range.censored == 0;
        count.range.at_most += isfinite(entry.value) || entry.range.censored != 0;
    }
    unsigned further = measure_entry_range(entries, entries->values->len).censored;
    count.range.censored |= further;
    count.range.at_most = further != 0 ? INFINITY : count.range.at_most;
    return count;
}

/* The first entry that settles the result, or else the first that leaves it open, or else the last. */
static struct measure entries_deciding(const struct scenario_expectation *expectation,
                                       const struct measure_entries *entries)
{
    bool any = expectation->list == EXPECT_ANY, open = false;
    struct measure deciding = {.unit = MEASURE_SECONDS, .value = NAN};
    for (guint i = 0; i < entries->values->len; i++) {
        struct measure entry = entry_at(entries, i);
        enum outcome_kind verdict = expectation_verdict(expectation, entry.value, entry.range);
        if (verdict == (any ? OUTCOME_HELD : OUTCOME_FAILED))
            return entry;
        deciding = open ? deciding : entry;
        open = open || verdict == OUTCOME_UNTESTED;
    }
    struct measure further = entry_at(entries, entries->values->len);
    enum outcome_kind verdict = expectation_verdict(expectation, further.range.at_least, further.range);
    if (open || further.range.censored == 0 || verdict == (any ? OUTCOME_FAILED : OUTCOME_HELD))
        return deciding;
    further.range.at_least = any ? -INFINITY : further.range.at_least;
    return further;
}

struct measure expectation_measure(const struct scenario_expectation *expectation, const struct measures *run)
{
    if (expectation->list == EXPECT_VALUE)
        return measures_get(run, expectation->path);
    const struct measure_entries *entries = measures_list(run, expectation->path);
    if (entries == NULL) /* of a real broker, or `harm` */
        return (struct measure){.value = NAN};
    return expectation->list == EXPECT_COUNT ? entries_count(entries) : entries_deciding(expectation, entries);
}
