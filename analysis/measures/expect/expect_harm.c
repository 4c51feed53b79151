/* Checks the scenario's `expect.harm`, which limits all kinds of harm at once, such as losses, duplicates and outages.
 * Each kind has one limit: its own, else that of its severity class, else 0. The limit of a class applies to the sum of
 * its kinds, or to the longest one. */
#include "analysis/measures/expect_harm.h"

#include <math.h>

#include "analysis/measures/expect/expect_percentages.h"
#include "analysis/measures/expect_value.h"
#include "analysis/measures/thresholds.h"
#include "analysis/text/measure_names.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"
#include "sim/world/models.h"

static double run_value(const void *run, const char *path)
{
    return measures_get(run, path).value;
}

double measures_harm(const struct scenario *scenario, const struct measures *run, const struct harm_kind *kind)
{
    if (scenario_model(scenario)->facts.keeps_messages && kind->severity == SEVERITY_UNFINISHED)
        return 0; /* a journal has no consumers */
    if (!scenario->has_logs && g_str_equal(kind->key, "erased"))
        return 0;
    return harm_amount(kind, run_value, run);
}

/* The limit for outages also applies to delays of single messages that have no limit of their own. */
static size_t limit_of(const struct scenario_expectation *expectation, const struct harm_kind *kind)
{
    const size_t own = harm_name_of_kind(kind);
    const size_t names[] = {own, harm_name_of_severity(kind->severity),
                            harm_is_time(kind) ? harm_name_of_severity(SEVERITY_UNAVAILABLE) : own};
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++)
        if (!isnan(expectation->permits[names[i]]))
            return names[i];
    return own;
}

double harm_permitted(const struct scenario_expectation *expectation, const struct harm_kind *kind)
{
    return fmax(0, expectation->permits[limit_of(expectation, kind)]);
}

bool harm_limit_is_percentage(const struct scenario_expectation *expectation, const struct harm_kind *kind)
{
    return (expectation->percentages >> limit_of(expectation, kind) & 1) != 0;
}

/* Counts under the same limit add up, and times do not. */
static size_t tally_of(const struct scenario_expectation *expectation, const struct harm_kind *kind)
{
    return harm_is_time(kind) ? harm_name_of_kind(kind) : limit_of(expectation, kind);
}

struct tally { /* of the kinds under one limit; the amounts are the ends of a range */
    double sum[2], most[2];
    unsigned censored;
};

static bool harm_can_occur(const struct scenario *scenario, const struct measures *run, const struct harm_kind *kind)
{
    bool delivers = scenario->consumer_count > 0 && !scenario_model(scenario)->facts.keeps_messages;
    return delivers || !measure_has(kind->path, TRAIT_DELIVERY) || !isnan(measures_get(run, kind->path).value);
}

/* The longest wait at a frozen or slowed consumer, if it is far beyond its usual work, and neither an outage nor the
 * stuck messages tell it. Otherwise 0. */
static double consumer_delay(const struct scenario *scenario, const struct measures *run)
{
    double wait_s = run_value(run, "outage.consumer_wait"), work_s = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        work_s = fmax(work_s, job_mean_ns(scenario, &scenario->consumers[i]) / NS_PER_S);
    bool told = wait_s <= 2 * run_value(run, "outage.processing") || run_value(run, "messages.stuck") > 0;
    return wait_s > 10 * work_s && !told ? wait_s : 0;
}

/* Widens a kind to what the scorecard shows of it. A dead letter is no first delivery, so it has no delay. */
static struct measure plain_harm(const struct scenario *scenario, const struct measures *run,
                                 const struct harm_kind *kind, struct measure narrow)
{
    struct measure processing = measures_get(run, "outage.processing");
    if (g_str_equal(kind->key, "delivery_outage") && !isnan(processing.value))
        return with_failing_work(run, processing);
    if (g_str_equal(kind->key, "delivery_delay") && !isnan(processing.value))
        narrow.value = fmax(consumer_delay(scenario, run), narrow.value);
    if (g_str_equal(kind->key, "discarded")) {
        double removed = run_value(run, "messages.lost_by_rule") - run_value(run, "messages.expired") -
                         measures_harm(scenario, run, harm_kind_named("undelivered"));
        narrow.value = fmax(narrow.value, run_value(run, "messages.dropped") + fmax(0, removed));
    }
    return narrow;
}

static void tally_add(struct tally *tally, const struct scenario *scenario, const struct measures *run,
                      const struct harm_kind *kind, bool plain)
{
    struct measure harm = measures_get(run, kind->parts[0] == NULL ? kind->path : "");
    harm.value = measures_harm(scenario, run, kind);
    harm = plain ? plain_harm(scenario, run, kind, harm) : harm;
    double amount = harm.value;
    struct value_range range = harm.range;
    if (isnan(amount))
        range = (struct value_range){.censored = harm_can_occur(scenario, run, kind), .at_most = INFINITY};
    const double ends[] = {range_low(fmax(0, amount), range), range_high(fmax(0, amount), range)};
    for (size_t end = 0; end < G_N_ELEMENTS(ends); end++) {
        tally->sum[end] += kind->repeats ? 0 : ends[end];
        tally->most[end] = fmax(tally->most[end], fmax(ends[end], tally->sum[end]));
    }
    tally->censored |= range.censored;
}

struct review {
    enum outcome_kind verdict;
    const struct harm_kind *worst; /* of those with this verdict, unless it is held */
    GString *words;                /* their limits and amounts, or those of the permitted harm */
    guint exceeded;
    unsigned censored;
};

/* The clients of a real broker cannot always rule out these two kinds. */
static void remedy_append(GString *words, const struct harm_kind *kind)
{
    if (kind == harm_kind_named("downtime") || kind == harm_kind_named("erased"))
        g_string_append_printf(words, " (the clients cannot rule it out; to permit it, add '%s: any' to 'harm')",
                               kind->key);
}

/* `kind` is the worst one under the limit. */
static void review_add(struct review *review, const struct scenario_expectation *expectation,
                       const struct harm_kind *kind, const struct tally *tally)
{
    const struct harm_name *name = &harm_names()[tally_of(expectation, kind)];
    double limit = harm_permitted(expectation, kind);
    enum outcome_kind verdict = tally->most[0] > limit   ? OUTCOME_FAILED
                                : tally->most[1] > limit ? OUTCOME_UNTESTED
                                                         : OUTCOME_HELD;
    if (verdict < review->verdict || (verdict == OUTCOME_HELD && tally->most[0] == 0))
        return;
    if (verdict > review->verdict)
        *review = (struct review){verdict, kind, .words = g_string_truncate(review->words, 0)};
    struct value_range range = {tally->most[1] > tally->most[0] ? tally->censored : 0, tally->most[0], tally->most[1]};
    g_autofree char *amount = range_words(name->unit, tally->most[0], range);
    g_string_append(review->words, review->words->len > 0 ? ", " : "");
    if (tally->most[0] == 0)
        g_string_append_printf(review->words, "no %s as far as measured", kind->noun);
    else
        g_string_append_printf(review->words, "%s: %s", name->name, amount);
    if (tally->most[0] == 0)
        remedy_append(review->words, kind);
    review->exceeded += verdict == OUTCOME_FAILED;
    review->censored |= range.censored;
}

static struct review run_review(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                const struct measures *run, GString *words)
{
    struct tally tallies[HARM_NAMES] = {0};
    const struct harm_kind *worst[HARM_NAMES] = {NULL};
    struct review review = {OUTCOME_HELD, .words = g_string_truncate(words, 0)};
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        size_t limit = tally_of(expectation, kind);
        bool exceeded = tallies[limit].most[0] > harm_permitted(expectation, kind);
        /* A limit for stuck messages permits their wait. */
        bool left = harm_is_time(kind) && harm_permitted(expectation, harm_kind_named("stuck")) > 0 &&
                    !(run_value(run, "outage.work.longest") > run_value(run, "outage.processing"));
        tally_add(&tallies[limit], scenario, run, kind, expectation->plain && !left);
        worst[limit] = exceeded ? worst[limit] : kind;
    }
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        if (worst[tally_of(expectation, kind)] == kind)
            review_add(&review, expectation, kind, &tallies[tally_of(expectation, kind)]);
    return review;
}

const struct harm_kind *harm_forbidden(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                       const struct measures *run)
{
    if (expectation->list != EXPECT_HARM)
        return NULL;
    g_autoptr(GString) words = g_string_new(NULL);
    double permits[HARM_NAMES];
    struct scenario_expectation limits =
        expectation_in_messages(scenario, expectation, expectation_messages(expectation, run), permits);
    struct review review = run_review(scenario, &limits, run, words);
    return review.verdict == OUTCOME_FAILED ? review.worst : NULL;
}

/* The time that a message spends at a working consumer is no harm, however long it is. The caller frees the text. */
static char *harmless_words(const struct scenario *scenario, const struct measures *const *runs, size_t count)
{
    double slowest = 0;
    for (size_t run = 0; run < count; run++)
        slowest = fmax(slowest, measures_get(runs[run], "latency.completion.max").value);
    g_autofree char *time = value_words(MEASURE_SECONDS, slowest);
    return slowest * NS_PER_S > (double)scenario->deadline_ns
               ? g_strdup_printf("no harm, but a completion took %s, which only 'completion.max' limits", time)
               : g_strdup("no harm");
}

void harm_judge(const struct scenario *scenario, struct expectation_result *result, const struct measures *const *runs,
                const uint64_t *seeds, size_t count)
{
    g_autoptr(GString) words = g_string_new(NULL);
    for (size_t run = 0; run < count && result->verdict != OUTCOME_FAILED; run++) {
        struct review review = run_review(scenario, result->expectation, runs[run], words);
        bool first_harm = review.verdict == OUTCOME_HELD && words->len > 0 && result->verdict == OUTCOME_HELD;
        if (review.verdict <= result->verdict && !first_harm)
            continue;
        g_free(result->actual);
        result->actual = words->len == 0                               ? harmless_words(scenario, runs, count)
                         : review.verdict == OUTCOME_HELD && count > 1 ? g_strdup("only the listed harm")
                                                                       : g_strdup(words->str);
        result->verdict = review.verdict;
        result->value = review.exceeded;
        result->seed = review.verdict == OUTCOME_HELD ? seeds[0] : seeds[run];
    }
}

char *removers_words(measure_reader *value, const void *source, bool logs)
{
    const char *const rules[][2] = {
        {"messages.removed.ttl", logs ? "'retention.time' or a TTL" : "a TTL"},
        {"messages.removed.max_length", logs ? "'retention.size' or a length limit" : "a length limit"},
        {"messages.exhausted", "the delivery limit"},
        {"messages.removed.rejected", "a consumer's rejection"},
        {"messages.removed.purged", "a purge"},
        {"messages.removed.cycle", "a cycle of dead letters"}};
    GString *text = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(rules); i++)
        if (value(source, rules[i][0]) > 0)
            g_string_append_printf(text, "%s%s", text->len > 0 ? " or " : "", rules[i][1]);
    return g_string_free(text->len > 0 ? text : g_string_assign(text, "a rule"), FALSE);
}
