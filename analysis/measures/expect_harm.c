/* Checks the scenario's `expect.harm`, which limits all kinds of harm at once, such as losses, duplicates and outages.
 * Each kind has one limit: its own, else that of its severity class, else 0. The limit of a class applies to the sum of
 * its kinds, or to the longest one. */
#include "analysis/measures/expect_harm.h"

#include <math.h>

#include "analysis/text/numbers.h"
#include "analysis/text/words.h"
#include "sim/world/models.h"

struct scope {
    const char *beginning; /* of its paths: "queues.orders.", or "" for the whole run */
    const struct measures *run;
};

static double scope_value(const void *source, const char *name)
{
    const struct scope *scope = source;
    g_autofree char *path = *scope->beginning != '\0' ? g_strconcat(scope->beginning, name, NULL) : NULL;
    return measures_get(scope->run, path != NULL ? path : name).value;
}

double measures_harm(const struct scenario *scenario, const struct measures *run, const struct harm_kind *kind)
{
    if (models[scenario->model].facts.keeps_messages && kind->severity == SEVERITY_UNFINISHED)
        return 0; /* a journal has no consumers */
    if (!scenario->has_logs && g_str_equal(kind->key, "erased"))
        return 0;
    return harm_amount(kind, scope_value, &(struct scope){"", run});
}

/* ---- expect.harm ---- */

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
    bool delivers = scenario->consumer_count > 0 && !models[scenario->model].facts.keeps_messages;
    return !g_str_has_prefix(kind->path, "outage.delivery.") || delivers || !isnan(measures_get(run, kind->path).value);
}

static void tally_add(struct tally *tally, const struct scenario *scenario, const struct measures *run,
                      const struct harm_kind *kind)
{
    double amount = measures_harm(scenario, run, kind);
    struct value_range range = measures_get(run, kind->parts[0] == NULL ? kind->path : "").range;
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
        tally_add(&tallies[limit], scenario, run, kind);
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
    struct review review = run_review(scenario, expectation, run, words);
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
                         : review.verdict == OUTCOME_HELD && count > 1 ? g_strdup("only permitted harm")
                                                                       : g_strdup(words->str);
        result->verdict = review.verdict;
        result->value = review.exceeded;
        result->seed = review.verdict == OUTCOME_HELD ? seeds[0] : seeds[run];
    }
}

/* ---- narrower expectations ---- */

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

static bool is_removal(const struct harm_kind *kind)
{
    return g_str_equal(kind->key, "expired") || g_str_equal(kind->key, "discarded");
}

/* "the 8 messages removed by the delivery limit after a delivery". The caller frees it. */
static char *removed_words(const struct scenario *scenario, const struct scope *scope, const struct harm_kind *kind,
                           double count)
{
    g_autofree char *rules = removers_words(scope_value, scope, scenario->has_logs);
    return g_strdup_printf("the %.0f message%s removed by %s %s", count, plural_ending(count), rules,
                           g_str_equal(kind->key, "expired") ? "without a delivery" : "after a delivery");
}

/* Of the measure at the end of the path; NULL: no harm is of its kind. */
static const char *narrow_name(const char *path)
{
    static const char *const names[] = {"messages.lost", "messages.missing", "outage.publish.", "outage.delivery.",
                                        "availability.publish.max_outage"};
    static const char *const ends[] = {".lost", ".missing", ".longest", ".total", ".count", ".max_outage", NULL};
    const char *last = strrchr(path, '.');
    for (size_t i = 0; last != NULL && g_strv_contains(ends, last) && i < G_N_ELEMENTS(names); i++)
        if (g_strrstr(path, names[i]) != NULL)
            return g_strrstr(path, names[i]);
    return NULL;
}

/* Whether a reader of the expectation would take it to cover this kind. The word max-outage names no side. */
static bool is_of_its_kind(const struct scenario_expectation *expectation, const char *name,
                           const struct harm_kind *kind)
{
    bool delivery = strstr(name, ".delivery.") != NULL;
    if (g_str_equal(name, "messages.lost")) /* users also count removed messages as lost */
        return (kind->severity == SEVERITY_LOST && !kind->repeats) || is_removal(kind);
    if (g_str_equal(name, "messages.missing")) /* it ends with the first delivery */
        return kind == harm_kind_named("lost_after_delivery") || kind == harm_kind_named("discarded") ||
               kind == harm_kind_named("unfinished");
    if (strstr(expectation->text, "availability.") != NULL)
        return false;
    if (g_str_equal(kind->key, "unanswered"))
        return !delivery;
    if (strstr(expectation->text, "outage.") == NULL)
        return harm_is_time(kind);
    return kind == harm_kind_named(delivery ? "delivery_delay" : "publish_delay");
}

static bool is_expected(const struct scenario *scenario, const char *beginning, const struct harm_kind *kind)
{
    g_autofree char *own = g_strconcat(beginning, kind->path, NULL);
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *other = &scenario->expectations[i];
        if (other->list == EXPECT_HARM || g_str_equal(other->path, own) || g_str_equal(other->path, kind->path))
            return true;
    }
    return false;
}

/* Only the whole run tells unanswered publishes from those that asked for no answer, so it bounds those of a queue. */
static double scope_harm(const struct scenario *scenario, const struct scope *scope, const struct harm_kind *kind)
{
    double own =
        kind->parts[0] == NULL ? scope_value(scope, kind->path) : harm_amount(kind, scope_value, (const void *)scope);
    return own > 0 ? fmin(own, measures_harm(scenario, scope->run, kind)) : 0;
}

/* "at least 15 s". The caller frees it. */
static char *scope_harm_words(const struct scope *scope, const struct harm_kind *kind, double amount)
{
    g_autofree char *path = g_strconcat(scope->beginning, kind->path, NULL), *words = harm_amount_words(kind, amount);
    return g_strconcat(harm_is_time(kind) && measures_get(scope->run, path).range.censored != 0 ? "at least " : "",
                       words, NULL);
}

/* The kinds that no expectation names, if they fail this one. A publish without an answer waits for ever. */
static void uncovered_add(GPtrArray *phrases, const struct scenario *scenario,
                          const struct scenario_expectation *expectation, const struct scope *scope)
{
    const char *name = expectation->path + strlen(scope->beginning);
    bool adds = !g_str_has_suffix(name, ".longest") && !g_str_has_suffix(name, ".max_outage");
    bool starved =
        g_str_has_prefix(name, "outage.delivery.") && /* a failed publish ends the wait for its delivery */
        scope_value(scope, "messages.rejected") + scope_harm(scenario, scope, harm_kind_named("unanswered")) > 0;
    double measured = scope_value(scope, name), sum = measured;
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        bool of_publishing = kind == harm_kind_named("publish_outage");
        if (!(is_of_its_kind(expectation, name, kind) || (starved && of_publishing)) ||
            is_expected(scenario, scope->beginning, kind))
            continue;
        double amount = scope_harm(scenario, scope, kind);
        double more = kind->severity == SEVERITY_REJECTED ? INFINITY : g_str_has_suffix(name, ".count") ? 1 : amount;
        if (!(amount > 0) || (!adds && (more <= measured || expectation_accepts(expectation, more))))
            continue;
        g_autofree char *words = scope_harm_words(scope, kind, amount);
        const char *why = !of_publishing ? ""
                          : starved      ? ", in which publishes failed"
                                         : " that 'measures.deadline' hides";
        g_ptr_array_add(phrases, is_removal(kind) ? removed_words(scenario, scope, kind, amount)
                                                  : g_strdup_printf("the %s (%s)%s", kind->noun, words, why));
        sum = adds ? sum + more : more;
    }
    if (!expectation_accepts(expectation, measured) || expectation_accepts(expectation, sum))
        g_ptr_array_set_size(phrases, 0);
}

/* Short delays that follow each other, and long waits that ended in a rejection or a removal. */
static char *waiting_uncovered(const struct scenario *scenario, const struct scenario_expectation *expectation,
                               const struct scope *scope, const char *name)
{
    bool delivery = g_str_has_prefix(name, "outage.delivery.");
    double measured = scope_value(scope, name);
    double beyond = scope_value(scope, delivery ? "outage.delivery.waiting" : "outage.publish.waiting") -
                    scope_value(scope, delivery ? "outage.delivery.total" : "outage.publish.total");
    if (!g_str_has_prefix(name, "outage.") || !(beyond > 0) || !expectation_accepts(expectation, measured) ||
        expectation_accepts(expectation, measured + (g_str_has_suffix(name, ".count") ? 1 : beyond)) ||
        is_expected(scenario, scope->beginning, harm_kind_named(delivery ? "delivery_delay" : "publish_delay")) ||
        is_expected(scenario, scope->beginning, harm_kind_named("unanswered")))
        return NULL;
    g_autofree char *time = value_words(MEASURE_SECONDS, beyond);
    return g_strdup_printf("the waits of single messages beyond the outages (%s in all)", time);
}

/* A message at a hanging consumer counts as delivered, so it makes no outage. */
static void hang_uncovered_add(GPtrArray *phrases, const struct scenario *scenario,
                               const struct scenario_expectation *expectation, const struct scope *scope)
{
    const struct harm_kind *stuck = harm_kind_named("stuck");
    g_autofree char *own = g_strconcat(scope->beginning, stuck->path, NULL);
    struct measure count = measures_get(scope->run, own), wait = measures_get(scope->run, "system.stuck_max");
    if (is_of_its_kind(expectation, expectation->path, harm_kind_named("delivery_delay")) &&
        (count.value > 0 || count.range.censored != 0) && !is_expected(scenario, scope->beginning, stuck) &&
        !expectation_accepts(expectation, range_high(wait.value, wait.range)))
        g_ptr_array_add(phrases, g_strdup("the wait of stuck messages at their consumer"));
}

/* The word availability names no side. */
static char *deliveries_uncovered(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                  const struct measures *run)
{
    const struct harm_kind deliveries = {.path = "availability.delivery.requests"};
    struct measure share = measures_get(run, deliveries.path);
    if (isnan(share.value) || !expectation_accepts(expectation, 1) || is_expected(scenario, "", &deliveries) ||
        expectation_accepts(expectation, range_low(share.value, share.range)))
        return NULL;
    g_autofree char *words = range_words(MEASURE_SHARE, share.value, share.range);
    return g_strdup_printf("the availability of delivery (%s)", words);
}

/* A request that succeeds within the deadline counts as available, even if it has waited through an outage. */
static char *outage_uncovered(const struct scenario *scenario, const struct scenario_expectation *expectation,
                              const struct scope *scope, bool delivery)
{
    const struct harm_kind *kind = harm_kind_named(delivery ? "delivery_outage" : "publish_outage");
    double total_s = scope_value(scope, delivery ? "outage.delivery.total" : "outage.publish.total");
    double share = 1 - total_s * NS_PER_S / (double)(scenario->duration_ns - scenario->warm_up_ns);
    if (!(total_s > 0) || !expectation_accepts(expectation, 1) || expectation_accepts(expectation, fmax(share, 0)) ||
        is_expected(scenario, scope->beginning, kind))
        return NULL;
    g_autofree char *words = scope_harm_words(scope, kind, scope_value(scope, kind->path));
    return g_strdup_printf("the %s (%s) that 'measures.deadline' hides", kind->noun, words);
}

static char *share_uncovered(const struct scenario *scenario, const struct scenario_expectation *expectation,
                             const struct scope *scope, const char *name)
{
    bool delivery = strstr(name, ".delivery.") != NULL;
    char *words = outage_uncovered(scenario, expectation, scope, delivery);
    if (words != NULL || !g_str_equal(expectation->path, "availability.publish.requests") ||
        strstr(expectation->text, "publish") != NULL)
        return words;
    words = deliveries_uncovered(scenario, expectation, scope->run);
    return words != NULL || is_expected(scenario, "", &(struct harm_kind){.path = "availability.delivery.requests"})
               ? words
               : outage_uncovered(scenario, expectation, scope, true);
}

/* Only the whole run has messages without a queue. One that was returned is among the rejected publishes. */
static void unrouted_add(GPtrArray *phrases, const struct scenario *scenario, const struct scope *scope)
{
    const struct harm_kind unrouted = {.path = "messages.unroutable"}, missing = {.path = "messages.missing"};
    double count = scope_value(scope, unrouted.path) - fmax(0, scope_value(scope, "messages.returned"));
    bool counted = scope_value(scope, "messages.lost") >= count && is_expected(scenario, "", harm_kind_named("lost"));
    if (count > 0 && !counted && !is_expected(scenario, "", &unrouted) && !is_expected(scenario, "", &missing))
        g_ptr_array_add(phrases, g_strdup_printf("the %.0f message%s without a route", count, plural_ending(count)));
}

/* A message has no latency if its way ends early. One that is lost or still waits makes the latency a range. */
static char *latency_uncovered(const struct scenario *scenario, const struct scope *scope, const char *name)
{
    static const char *const harms[] = {"rejected", "expired", "discarded"}; /* in the order of that way */
    size_t count = g_str_has_prefix(name, "latency.confirm") ? 1 : g_str_has_prefix(name, "latency.delivery.") ? 2 : 3;
    g_autoptr(GPtrArray) phrases = g_ptr_array_new_with_free_func(g_free);
    for (size_t i = 0; i < count; i++) {
        const struct harm_kind *kind = harm_kind_named(harms[i]);
        double amount = scope_harm(scenario, scope, kind);
        if (amount > 0 && !is_expected(scenario, scope->beginning, kind))
            g_ptr_array_add(phrases, is_removal(kind) ? removed_words(scenario, scope, kind, amount)
                                                      : g_strdup_printf("the %.0f rejected publish%s", amount,
                                                                        amount == 1 ? "" : "es"));
    }
    if (count > 1)
        unrouted_add(phrases, scenario, scope);
    const struct harm_kind *dropped = harm_kind_named("dead_letters_lost");
    double gone = count > 1 ? scope_harm(scenario, scope, dropped) : 0;
    if (count < G_N_ELEMENTS(harms)) /* the others had a delivery before their death */
        gone = fmin(gone, scope_value(scope, "messages.missing"));
    if (gone > 0 && !is_expected(scenario, scope->beginning, dropped))
        g_ptr_array_add(phrases, g_strdup_printf("the %.0f lost dead letter%s", gone, plural_ending(gone)));
    const struct harm_kind letters = {.path = "messages.dead_letters_kept"};
    double kept = count == G_N_ELEMENTS(harms) ? scope_value(scope, letters.path) : 0;
    if (kept > 0 && !is_expected(scenario, scope->beginning, &letters))
        g_ptr_array_add(phrases, g_strdup_printf("the %.0f waiting dead letter%s", kept, plural_ending(kept)));
    return phrases->len > 0 ? list_words(phrases) : NULL;
}

char *harm_not_covered(const struct scenario *scenario, const struct scenario_expectation *expectation,
                       const struct measures *run)
{
    const char *path = expectation->path;
    if (expectation->list != EXPECT_VALUE)
        return NULL;
    size_t length = measures_path_is_of_a_queue(path) ? measures_queue_length(path) + 1 : 0;
    g_autofree char *beginning = g_strndup(path, length);
    const struct scope scope = {beginning, run};
    bool meets = expectation->over == EXPECT_MEAN || expectation_accepts(expectation, measures_get(run, path).value);
    if (meets && g_str_has_prefix(path + length, "latency.") && !g_str_has_suffix(path, ".count"))
        return expectation_accepts(expectation, INFINITY) ? NULL : latency_uncovered(scenario, &scope, path + length);
    if (meets && g_str_has_prefix(path + length, "availability.") &&
        (g_str_has_suffix(path, ".requests") || g_str_has_suffix(path, ".time")))
        return share_uncovered(scenario, expectation, &scope, path + length);
    const char *name = narrow_name(path + length);
    if (name != path + length || expectation->over == EXPECT_MEAN || !expectation_accepts(expectation, 0))
        return NULL;
    g_autoptr(GPtrArray) phrases = g_ptr_array_new_with_free_func(g_free);
    uncovered_add(phrases, scenario, expectation, &scope);
    if (meets)
        hang_uncovered_add(phrases, scenario, expectation, &scope);
    return phrases->len > 0 ? list_words(phrases) : waiting_uncovered(scenario, expectation, &scope, name);
}
