/* Compares the measures of one or more runs with `expect:`. */
#ifndef CRASHQ_EXPECT_H
#define CRASHQ_EXPECT_H

#include "analysis/measures/measures.h"
#include "analysis/text/judgement.h"

struct expectation_result {
    const struct scenario_expectation *expectation; /* owned by the scenario */
    enum outcome_kind verdict;                      /* untested: not measured, too few runs, or see `gap` */
    char *actual;             /* text for the report: "14", "99.88 %", "2.010 +- 0.012 s" */
    double value, half_width; /* the compared value, and for a mean the half-width of its interval; NAN: none */
    struct value_range range; /* of `value` */
    double low, high;         /* as in the expectation, but in messages where that has a percentage */
    uint64_t seed;            /* with EVERY_RUN: the worst failed run, else the first undecided one, else the first */
    uint64_t failed_runs;     /* with EVERY_RUN */
    uint64_t evidence_runs;   /* a pass without a guarantee rests on so many runs, see loss_evidence.h; 0: it has one */
    bool pooled;              /* ... but it was judged over all runs, and `seed` is the worst one */
    bool by_luck;             /* it would fail if the forgotten messages had been lost */
    char *gap;                /* why its value does not decide it; NULL: no such reason */
    char *advice;             /* for the gap or the failure, as from censored_advice(); NULL: none */
    char *measure;            /* the full path of the measure that decided */
    double min_length_s, deadline_s; /* the outage thresholds on which the verdict depends; 0: it does not */
};

/* `runs` and `seeds` have the same order. Each path must be one that recorder_measures() produces. Returns a GArray of
 * struct expectation_result; free it with g_array_unref(). */
GArray *expect_judge(const struct scenario *scenario, const struct measures *const *runs, const uint64_t *seeds,
                     size_t count);
bool expectation_accepts(const struct scenario_expectation *expectation, double value);
/* Held if each value of the range meets the condition, failed if none does, and otherwise untested. */
enum outcome_kind expectation_verdict(const struct scenario_expectation *expectation, double value,
                                      struct value_range range);

/* expect_backstop.c: whether the expectation limits a time or an availability. */
bool expectation_limits_service(const struct scenario_expectation *expectation, const struct measures *run);

/* The messages that a producer group has attempted. */
double producer_attempts(const struct measures *run, const struct scenario_producer *producer);

/* expect_thresholds.c: sets the thresholds of a result from its deciding run. */
void expectation_thresholds_find(struct expectation_result *result, const struct scenario *scenario,
                                 const struct measures *run);
/* expect_lists.c: the expected measure; of a list, the deciding entry or the count. The value NAN: not measured. */
struct measure expectation_measure(const struct scenario_expectation *expectation, const struct measures *run);
/* expect_ranges.c: the share of the messages that a latency ignores: 1 % for p99, and none for a mean or a maximum. */
double latency_share_beyond(const char *path);
/* The range of the measure, unless other expectations cover all that it lacks. */
struct value_range expectation_range(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                     const struct measures *run);
/* Why a harm that the measure cannot see could break an expectation that it meets, such as "nothing was acknowledged".
 * NULL: none could. `ret_advice`, which can be NULL, gets what tests the expectation. The caller frees the texts. */
char *expectation_blind_spot(const struct scenario *scenario, const struct scenario_expectation *expectation,
                             const struct measures *const *runs, const uint64_t *seeds, size_t count,
                             char **ret_advice);
/* The confirmed messages that logs have lost in ways that `lost` does not measure. An upper limit of `lost` counts
 * them, too, unless another expectation names them. Appends the terms of the sum to `words`, or NULL. */
double expectation_log_losses(const struct scenario *scenario, const struct scenario_expectation *expectation,
                              const struct measures *run, GString *words);

#endif
