/* Evaluates the short names under a scenario's `expect`, such as `lost` or `max-outage`, which cover several measures.
 * The loader maps each name to one measure, and two tables here widen it: `terms` has the measures that must each meet
 * the condition, and `omissions` the messages that the measure leaves out. Harm that another expectation permits is
 * left to that one.
 *
 * Only a limit is widened in full. A condition such as `max-outage: 7s..14s` demands harm, and describes one outage. */
#include "analysis/measures/expect_value.h"

#include <math.h>

#include "analysis/jobs/totals.h"
#include "analysis/measures/expect/expect_scaled.h"
#include "analysis/measures/expect_harm.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/score_rows.h"

#define AVAILABILITY "availability.publish.requests"
#define LETTER_WAIT "outage.dead_letter_wait"
#define MAX_OUTAGE "outage.publish.longest availability.publish.max_outage"
#define MAX_STOP "outage.publish.stopped"
#define DELIVERY_LIMITS                                                                                                \
    "availability.delivery.uptime availability.delivery.requests outage.delivery.longest outage.processing "           \
    "availability.work.uptime outage.work.longest"

/* The first two terms of a name are its rows of the scorecard. */
static const struct term {
    const char *of; /* patterns for the narrow measure */
    const char *path, *words;
    const char *harm;     /* the key of its kind, or NULL */
    const char *named_by; /* patterns for other expectations, besides the measure of that kind */
} terms[] = {
    {AVAILABILITY, "availability.publish.uptime", " for publishing", NULL, ""},
    {AVAILABILITY, "availability.delivery.uptime", " for delivery", NULL, DELIVERY_LIMITS},
    {AVAILABILITY, "availability.publish.requests", " of the publishes confirmed in time", NULL, ""},
    {AVAILABILITY, "availability.delivery.requests", " of the messages delivered in time", NULL, DELIVERY_LIMITS},
    {AVAILABILITY, "availability.work.requests", " of the jobs not given up", "discarded",
     "availability.work.requests messages.dropped messages.dead_lettered"},
    {MAX_OUTAGE, "outage.publish.longest", " for publishing", NULL, ""},
    {MAX_OUTAGE, "outage.processing", " for delivery", "delivery_outage",
     "outage.processing availability.delivery.max_outage outage.work.longest"},
    {MAX_OUTAGE, "outage.publish.longest_delay", " for single confirms", "publish_delay", "latency.confirm.max"},
    {MAX_OUTAGE, "outage.delivery.longest_delay", " for single deliveries", "delivery_delay", "latency.delivery.max"},
    {MAX_OUTAGE, "system.stuck_max", " for stuck messages", "stuck", "system.stuck_max"},
    {MAX_OUTAGE, "outage.consumer_wait", " for messages at a frozen or slowed consumer", "stuck",
     "outage.consumer_wait system.stuck_max outage.delivery.longest outage.processing latency.completion.max"},
    {MAX_OUTAGE, LETTER_WAIT, " for dead letters", NULL, LETTER_WAIT},
    {MAX_STOP, MAX_STOP, " for publishing", NULL, ""},
    {MAX_STOP, "outage.delivery.stopped", " for delivery", NULL, "outage.delivery.stopped outage.work.stopped"},
};
enum { SIDES = 2 };

#define ARRIVALS "latency.delivery.* latency.completion.*"
#define RULES "messages.lost_by_rule messages.exhausted messages.removed.*"

static const struct omission {
    const char *of;   /* patterns for the narrow measure */
    const char *harm; /* the key of a kind, or the path of a measure */
    const char *words, *named_by;
} omissions[] = {
    {"messages.missing", "lost_after_delivery", "lost after a delivery", "messages.lost_total"},
    {"messages.missing", "unfinished", "delivered and never finished", "messages.pending messages.consumed"},
    {"messages.missing latency.completion.*", "discarded", "removed after a delivery", RULES " messages.dropped"},
    {"latency.completion.*", "messages.dropped", "dropped by a consumer", "messages.removed.rejected"},
    {MAX_OUTAGE, "unanswered", "without an answer", "messages.failed messages.missing"},
    {"latency.**", "rejected", "rejected", "messages.failed"},
    {ARRIVALS, "expired", "removed before a delivery", RULES " messages.lost_total"},
    {ARRIVALS, "messages.unroutable", "without a route", "messages.missing messages.lost|lost_total|lost_by_rule"},
    {ARRIVALS, "messages.pending", "in a queue without consumers", "messages.kept|kept_unconfirmed messages.missing"},
    {ARRIVALS, "dead_letters_lost", "lost as dead letters", "messages.lost_total"},
    {"latency.completion.*", "messages.dead_letters_kept", "waiting as dead letters", "messages.dead_lettered"},
};

struct expect_query {
    const struct scenario *scenario;
    const struct scenario_expectation *expectation;
    const struct measures *run;
};

/* The path of this measure for the queue of the expectation, if it has one. The caller frees it. */
static char *sibling_path(const struct scenario_expectation *expectation, const char *name)
{
    int length = path_matches(name, "system.*") ? 0 : (int)(measure_own_name(expectation->path) - expectation->path);
    return g_strdup_printf("%.*s%s", length, expectation->path, name);
}

static struct measure sibling_measure(const struct expect_query *query, const char *name)
{
    g_autofree char *path = sibling_path(query->expectation, name);
    return measures_get(query->run, path);
}

static double sibling_value(const void *query, const char *name)
{
    return sibling_measure(query, name).value;
}

static bool is_about(const struct scenario_expectation *expectation, const char *patterns)
{
    return expectation->plain && path_matches(measure_own_name(expectation->path), patterns);
}

/* Whether a run without harm meets the condition, and one with enough harm does not. */
static bool is_limit(const struct scenario_expectation *expectation)
{
    bool share = g_str_equal(measure_own_name(expectation->path), AVAILABILITY);
    return expectation->over != EXPECT_MEAN && expectation_accepts(expectation, share ? 1 : 0) &&
           !expectation_accepts(expectation, share ? 0 : INFINITY);
}

/* ---- what other expectations permit ---- */

static bool is_named(const struct expect_query *query, const char *patterns)
{
    for (uint32_t i = 0; i < query->scenario->expectation_count; i++) {
        const struct scenario_expectation *other = &query->scenario->expectations[i];
        const char *name = measure_own_name(other->path);
        bool forbids = expectation_accepts(other, 0) && !expectation_accepts(other, DBL_MIN);
        if (other == query->expectation || forbids ||
            strncmp(other->path, query->expectation->path, (size_t)(name - other->path)) != 0)
            continue;
        if (path_matches(is_about(other, "messages.lost") ? "messages.lost_total" : name, patterns))
            return true;
    }
    return false;
}

/* `harm` is the key of a kind, the path of a measure, or NULL. */
static bool is_left(const struct expect_query *query, const char *harm, const char *named_by)
{
    const struct harm_kind *kind = harm != NULL && strchr(harm, '.') == NULL ? harm_kind_named(harm) : NULL;
    for (uint32_t i = 0; kind != NULL && i < query->scenario->expectation_count; i++) {
        const struct scenario_expectation *other = &query->scenario->expectations[i];
        if (other->list == EXPECT_HARM && harm_permitted(other, kind) > 0)
            return true;
    }
    return is_named(query, named_by) || (harm != NULL && is_named(query, kind != NULL ? kind->path : harm));
}

/* The other pending messages make a latency a range, or are dead letters. A single such queue has no latency at all. */
static double pending_without_consumers(const struct expect_query *query)
{
    const struct scenario *scenario = query->scenario;
    if (scenario->guest != NULL || scenario->consumer_count == 0 ||
        measure_own_name(query->expectation->path) != query->expectation->path)
        return 0;
    g_autofree bool *consumed = g_new0(bool, scenario->queue_count);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        consumed[scenario->consumers[i].queue] = true;
    double sum = 0;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        if (consumed[i] || scenario->queues[i].rules.dead_letters)
            continue;
        g_autofree char *queue = measures_subject("queues", scenario->queues[i].name);
        g_autofree char *path = g_strconcat(queue, ".messages.pending", NULL);
        sum += fmax(0, measures_get(query->run, path).value);
    }
    return sum;
}

/* Only the whole run tells unanswered publishes from those that asked for no answer, so it bounds those of a queue. */
static double amount_of(const struct expect_query *query, const char *harm)
{
    if (g_str_equal(harm, "messages.pending"))
        return pending_without_consumers(query);
    if (g_str_equal(harm, "messages.unroutable")) /* a returned message is among the rejected ones */
        return fmax(0, sibling_value(query, harm) - fmax(0, sibling_value(query, "messages.returned")));
    if (g_str_equal(harm, "messages.dropped")) /* those that were never processed are among the discarded ones */
        return fmax(0, sibling_value(query, harm) - amount_of(query, "discarded"));
    if (strchr(harm, '.') != NULL)
        return fmax(0, sibling_value(query, harm));
    const struct harm_kind *kind = harm_kind_named(harm);
    double own = kind->parts[0] == NULL ? sibling_value(query, kind->path) : harm_amount(kind, sibling_value, query);
    if (kind->repeats && is_about(query->expectation, "latency.delivery.*")) /* the others had a delivery */
        own = fmin(own, sibling_value(query, "messages.missing"));
    return own > 0 ? fmin(own, measures_harm(query->scenario, query->run, kind)) : 0;
}

static double amount_left(const struct expect_query *query, const char *const *harms)
{
    double sum = 0;
    for (; *harms != NULL; harms++)
        sum += is_left(query, *harms, "") ? amount_of(query, *harms) : 0;
    return sum;
}

bool expectations_permit(const struct scenario *scenario, uint32_t queue, enum job_fate fate)
{
    static const struct {
        enum job_fate fate;
        const char *harm, *named_by;
    } permits[] = {
        {JOB_LOST, "lost", "messages.lost_total messages.missing messages.unprocessed messages.skipped"},
        {JOB_LOST, "lost_after_delivery", ""},
        {JOB_LOST, "undelivered", ""},
        {JOB_EXPIRED, "expired", RULES " messages.lost_total messages.missing"},
        {JOB_DROPPED, "discarded", RULES " messages.dropped messages.dead_lettered availability.work.requests"},
        {JOB_DEAD_LETTERED, NULL,
         "messages.dead_lettered|dead_letters_kept|dead_letters_lost|dead_letters_received availability.work.requests"},
        {JOB_REJECTED, "rejected", "messages.failed messages.missing"},
        {JOB_ABANDONED, "unanswered", "messages.failed messages.missing"},
        {JOB_UNROUTABLE, "kept",
         "messages.pending messages.kept|kept_unconfirmed messages.missing messages.unroutable"},
    };
    g_autofree char *subject =
        queue < scenario->queue_count ? measures_subject("queues", scenario->queues[queue].name) : NULL;
    g_autofree char *path = g_strconcat(subject != NULL ? subject : "", subject != NULL ? "." : "", AVAILABILITY, NULL);
    const struct expect_query query = {scenario, &(struct scenario_expectation){.path = path}, NULL};
    bool has_no_route = fate == JOB_UNROUTABLE && subject == NULL; /* the scorecard calls it lost */
    for (size_t i = 0; i < G_N_ELEMENTS(permits); i++)
        if ((permits[i].fate == fate || (permits[i].fate == JOB_LOST && has_no_route)) &&
            is_left(&query, permits[i].harm, permits[i].named_by))
            return true;
    return false;
}

bool expectations_permit_harm(const struct scenario *scenario, uint32_t queue, const char *harm)
{
    g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
    g_autofree char *path = g_strconcat(subject, "." AVAILABILITY, NULL);
    return is_left(&(struct expect_query){scenario, &(struct scenario_expectation){.path = path}, NULL}, harm, "");
}

/* ---- lost ---- */

static const char *const fault_losses[] = {"lost_after_delivery", "undelivered", "dead_letters_lost", NULL};
static const char *const rule_losses[] = {"expired",
                                          "discarded",
                                          "messages.lost_by_rule",
                                          "messages.exhausted",
                                          "messages.removed.ttl",
                                          "messages.removed.max_length",
                                          "messages.removed.purged",
                                          "messages.removed.cycle",
                                          NULL};

bool expectation_leaves_losses(const struct scenario *scenario, const struct scenario_expectation *expectation)
{
    const struct expect_query query = {scenario, expectation, NULL};
    bool leaves = false;
    for (const char *const *harm = fault_losses; *harm != NULL; harm++)
        leaves |= is_left(&query, *harm, "");
    for (const char *const *harm = rule_losses; *harm != NULL; harm++)
        leaves |= is_left(&query, *harm, "");
    return leaves && is_about(expectation, "messages.lost");
}

/* `narrow` includes what logs have lost. Of that, the row lacks the records that were processed. */
static struct measure lost_read(const struct expect_query *query, struct measure narrow, GString *words)
{
    struct measure row = sibling_measure(query, "messages.lost_total");
    if (isnan(row.value) || isnan(narrow.value))
        return narrow;
    double total = row.value, confirmed = sibling_value(query, "messages.lost");
    double erased = fmin(narrow.value - confirmed, amount_of(query, "messages.erased"));
    if (total > confirmed)
        row.value -= amount_left(query, fault_losses) +
                     fmin(amount_left(query, rule_losses), sibling_value(query, "messages.lost_by_rule"));
    row.value = fmax(row.value + erased, narrow.value);
    g_string_truncate(words, 0);
    if (erased > 0)
        g_string_append_printf(words, ", including %.0f that a log erased after their processing", erased);
    if (row.value < total + erased)
        g_string_append_printf(words, ", apart from %.0f left to other expectations", total + erased - row.value);
    return row;
}

/* ---- duplicated ---- */

/* The measure of a whole pipeline counts only its last stages, but the work of each stage has effects. So the worst
 * stage decides, unless it has an expectation of its own. */
static struct measure duplicated_read(const struct expect_query *query, struct measure last, GString *words)
{
    const struct scenario *scenario = query->scenario;
    struct measure worst = last;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
        g_autofree char *path = g_strconcat(subject, ".messages.duplicated", NULL);
        struct measure stage = measures_get(query->run, path);
        bool has_own = false;
        for (uint32_t i = 0; i < scenario->expectation_count; i++)
            has_own |= g_str_equal(scenario->expectations[i].path, path);
        if (has_own || !(stage.value > worst.value))
            continue;
        worst = stage;
        g_string_printf(words, " in stage %s", scenario->queues[queue].name);
    }
    return worst;
}

/* ---- availability and max-outage ---- */

static const struct term *first_term(const struct scenario_expectation *expectation)
{
    for (const struct term *term = terms; expectation->plain && term < terms + G_N_ELEMENTS(terms); term++)
        if (path_matches(measure_own_name(expectation->path), term->of))
            return term;
    return NULL;
}

/* A queue that passes expired messages on delays them on purpose. */
static bool letters_should_flow(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        if (scenario->queues[i].rules.dead_letters && scenario_queue_expires(&scenario->queues[i]))
            return false;
    return scenario->has_dead_letters;
}

static bool term_counts(const struct expect_query *query, const struct term *first, const struct term *term)
{
    if (g_str_equal(term->path, LETTER_WAIT) && !letters_should_flow(query->scenario))
        return false;
    return g_str_equal(term->of, first->of) && (term < first + SIDES || is_limit(query->expectation)) &&
           !is_left(query, term->harm, term->named_by);
}

GPtrArray *expectation_paths(const struct scenario *scenario, const struct scenario_expectation *expectation)
{
    const struct expect_query query = {scenario, expectation, NULL};
    const struct term *first = first_term(expectation);
    GPtrArray *paths = g_ptr_array_new_with_free_func(g_free);
    g_ptr_array_add(paths, first != NULL ? sibling_path(expectation, first->path) : g_strdup(expectation->path));
    if (first == NULL || !is_limit(expectation))
        return paths;
    for (const struct term *term = first + 1; term < terms + G_N_ELEMENTS(terms); term++)
        if (term_counts(&query, first, term) &&
            (scenario->dependency_count > 0 || !measure_has(term->path, TRAIT_WORK)))
            g_ptr_array_add(paths, sibling_path(expectation, term->path));
    return paths;
}

static enum outcome_kind verdict_of(const struct expect_query *query, struct measure measure)
{
    return expectation_verdict(query->expectation, measure.value,
                               full_size_range(query->scenario, query->run, measure));
}

/* The worse side decides, unless another term has a worse verdict. */
static bool term_outweighs(const struct expect_query *query, struct measure next, struct measure so_far, bool is_side)
{
    bool worse = is_side && (next.unit == MEASURE_SHARE ? next.value < so_far.value : next.value > so_far.value);
    enum outcome_kind verdict = verdict_of(query, next), before = verdict_of(query, so_far);
    bool far_worse = verdict == OUTCOME_FAILED && next.unit == MEASURE_SHARE && 1 - next.value > 2 * (1 - so_far.value);
    if (is_limit(query->expectation))
        return verdict > before || (verdict == before && (worse || far_worse));
    return worse && before != OUTCOME_HELD && query->expectation->over != EXPECT_MEAN;
}

struct measure with_failing_work(const struct measures *run, struct measure narrow)
{
    const struct score_row *row = narrow.path != NULL ? score_row_at(measure_own_name(narrow.path)) : NULL;
    if (row == NULL)
        return narrow;
    const char *name = score_rows[score_with_failures((enum score_id)(row - score_rows))].path;
    g_autofree char *path =
        g_strdup_printf("%.*s%s", (int)(measure_own_name(narrow.path) - narrow.path), narrow.path, name);
    struct measure wide = measures_get(run, path);
    bool differs = wide.value != narrow.value || wide.range.censored != narrow.range.censored;
    return differs && !isnan(wide.value) ? wide : narrow;
}

/* A queue without consumers owes no delivery. If it has messages, the worst other queue stands for the run. */
static struct measure term_measure(const struct expect_query *query, const struct term *term)
{
    struct measure all = sibling_measure(query, term->path), worst = {.value = NAN};
    if (!g_str_equal(term->path, "availability.delivery.requests"))
        return with_failing_work(query->run, all);
    if (isnan(sibling_value(query, "outage.delivery.longest")))
        return worst;
    bool unread = false;
    for (uint32_t i = 0; i < query->scenario->queue_count; i++) {
        g_autofree char *queue = measures_subject("queues", query->scenario->queues[i].name);
        g_autofree char *path = g_strconcat(queue, ".", term->path, NULL);
        g_autofree char *outage = g_strconcat(queue, ".outage.delivery.longest", NULL);
        struct measure own = measures_get(query->run, path);
        if (isnan(measures_get(query->run, outage).value))
            unread |= !isnan(own.value);
        else if (isnan(worst.value) || own.value < worst.value)
            worst = own;
    }
    all = unread && !measures_path_is_of_a_queue(query->expectation->path) ? worst : all;
    double unstuck = 1 - amount_of(query, "stuck") / sibling_value(query, "messages.attempted");
    if (unstuck < all.value && all.range.censored == 0 && !is_left(query, "stuck", "system.stuck_max"))
        all.value = unstuck; /* a stuck message has missed its deadline, too */
    return all;
}

struct measure expectation_term(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                const struct measures *run, const char *path, const char **ret_words)
{
    const struct term *term = terms;
    while (!g_str_equal(term->path, measure_own_name(path)))
        term++;
    *ret_words = term->words;
    return term_measure(&(struct expect_query){scenario, expectation, run}, term);
}

bool expectation_permits_downtime(const struct scenario_expectation *expectation)
{
    return is_about(expectation, AVAILABILITY) && expectation->low > 0 && expectation->low < 1 &&
           (expectation->condition == CONDITION_AT_LEAST || expectation->condition == CONDITION_MORE);
}

static struct measure terms_read(const struct expect_query *query, const struct term *first, GString *words)
{
    struct measure deciding = sibling_measure(query, first->path);
    const struct term *chosen = first;
    for (const struct term *term = first + 1; term < terms + G_N_ELEMENTS(terms); term++) {
        if (!term_counts(query, first, term))
            continue;
        struct measure next = term_measure(query, term);
        bool elsewhere =
            g_str_equal(term->path, "system.stuck_max") && next.value > 0 && amount_of(query, "stuck") == 0;
        if (!isnan(next.value) && !elsewhere && term_outweighs(query, next, deciding, term < first + SIDES)) {
            deciding = next;
            chosen = term;
        }
    }
    if (deciding.range.censored != 0 || (deciding.unit == MEASURE_SHARE ? deciding.value < 1 : deciding.value > 0))
        g_string_assign(words, chosen->words);
    return deciding;
}

/* ---- messages that a measure leaves out ---- */

/* They add to a count, and make a time endless. Returns the first that counts, or NULL. */
static const struct omission *omissions_add(const struct expect_query *query, struct measure *measure, GString *words)
{
    const struct omission *first = NULL;
    g_autoptr(GString) list = g_string_new(NULL);
    double sum = 0;
    for (const struct omission *row = omissions; row < omissions + G_N_ELEMENTS(omissions); row++) {
        double amount = is_about(query->expectation, row->of) ? amount_of(query, row->harm) : 0;
        if (amount == 0 || is_left(query, row->harm, row->named_by))
            continue;
        g_string_append_printf(list, "%s%.0f message%s %s", first != NULL ? " and " : "", amount,
                               amount == 1 ? "" : "s", row->words);
        first = first != NULL ? first : row;
        sum += amount;
    }
    if (sum == 0 || sum <= latency_share_beyond(query->expectation->path) * sibling_value(query, "messages.attempted"))
        return NULL;
    if (is_about(query->expectation, "messages.**")) {
        measure->value += sum;
        measure->range.at_least += sum;
        measure->range.at_most += sum;
        g_string_printf(words, ", including %s", list->str);
    } else if (verdict_of(query, *measure) != OUTCOME_FAILED) {
        *measure = (struct measure){.path = measure->path, .unit = MEASURE_SECONDS, .value = INFINITY};
        g_string_printf(words, " for %s", list->str);
    } else {
        return NULL;
    }
    return first;
}

/* Messages that are gone for good make a latency a range. No longer run would bring them, so its upper end holds. */
static bool latency_is_endless(const struct expect_query *query, struct measure measure)
{
    return is_about(query->expectation, "latency.**") && is_limit(query->expectation) &&
           measure.range.censored == CENSORED_BY_LOSS && isinf(measure.range.at_most) &&
           !is_named(query, "messages.failed messages.lost_total messages.missing");
}

/* ---- on-time ---- */

static void worst_group_name(const struct expect_query *query, double share, GString *words)
{
    for (uint32_t group = 0; group < query->scenario->producer_count && words->len == 0 && share < 1; group++) {
        const char *name = query->scenario->producers[group].name;
        g_autofree char *subject = measures_subject("producers", name);
        g_autofree char *path = g_strconcat(subject, "." ON_TIME_PATH, NULL);
        if (job_group_is_covered(query->scenario, group) && measures_get(query->run, path).value == share)
            g_string_printf(words, " for producer %s", name);
    }
}

/* ---- all names ---- */

static struct measure query_read(const struct expect_query *query, GString *words, const struct omission **ret_omission)
{
    const struct scenario_expectation *expectation = query->expectation;
    struct measure measure = expectation_measure(expectation, query->run);
    measure.path = expectation->path;
    measure.value += expectation_log_losses(query->scenario, expectation, query->run, words);
    measure.range = expectation_range(query->scenario, expectation, query->run);
    if (g_str_equal(expectation->path, ON_TIME_PATH))
        worst_group_name(query, measure.value, words);
    if (is_about(expectation, "messages.lost"))
        return lost_read(query, measure, words);
    if (query->scenario->has_pipelines && expectation->plain && g_str_equal(expectation->path, "messages.duplicated") &&
        is_limit(expectation))
        return duplicated_read(query, measure, words);
    bool described = is_about(expectation, MAX_OUTAGE) && !expectation_accepts(expectation, 0) &&
                     (expectation->over == EXPECT_MEAN || verdict_of(query, measure) == OUTCOME_HELD);
    if (first_term(expectation) != NULL && !described)
        measure = terms_read(query, first_term(expectation), words);
    if (latency_is_endless(query, measure)) {
        g_string_assign(words,
                        is_about(expectation, ARRIVALS) ? " for lost or failed messages" : " for failed publishes");
        return (struct measure){.path = measure.path, .unit = MEASURE_SECONDS, .value = INFINITY};
    }
    /* If the run ended in an outage, the missing answers may still come in time. */
    bool cut_short = is_about(expectation, MAX_OUTAGE) && verdict_of(query, measure) == OUTCOME_UNTESTED;
    if (expectation->plain && is_limit(expectation) && !cut_short)
        *ret_omission = omissions_add(query, &measure, words);
    return measure;
}

struct measure expectation_deciding(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                    const struct measures *run, GString *words)
{
    g_autoptr(GString) unused = words == NULL ? g_string_new(NULL) : NULL;
    const struct omission *omission = NULL;
    return query_read(&(struct expect_query){scenario, expectation, run}, words != NULL ? words : unused, &omission);
}

char *expectation_witness_path(const struct scenario *scenario, const struct scenario_expectation *expectation,
                               const struct measures *run)
{
    const struct harm_kind *harm = harm_forbidden(scenario, expectation, run);
    if (harm != NULL)
        return harm_witness_path(harm);
    if (is_about(expectation, "messages.**") && measures_get(run, expectation->path).value > 0)
        return g_strdup(expectation->path);
    g_autoptr(GString) words = g_string_new(NULL);
    const struct omission *omission = NULL;
    const char *path = query_read(&(struct expect_query){scenario, expectation, run}, words, &omission).path;
    if (omission != NULL) {
        g_autofree char *name = g_strconcat(strchr(omission->harm, '.') ? "" : "messages.", omission->harm, NULL);
        return sibling_path(expectation, name);
    }
    if (measure_is(path, "availability.*.uptime outage.processing outage.work.*"))
        return sibling_path(expectation, measure_has(path, TRAIT_PUBLISHING) ? "outage.publish" : "outage.delivery");
    return g_str_equal(path, "system.stuck_max") ? sibling_path(expectation, "messages.stuck") : g_strdup(path);
}

char *plain_row_path(const char *written, const char *narrow)
{
    g_autofree char *path = g_strdup(narrow);
    if (path_matches(written, PUBLISH_OUTAGE_KEY " queues.*." PUBLISH_OUTAGE_KEY))
        return g_steal_pointer(&path);
    const struct scenario_expectation expectation = {.path = path, .plain = true};
    if (is_about(&expectation, "messages.lost"))
        return sibling_path(&expectation, "messages.lost_total");
    const struct term *first = first_term(&expectation);
    if (first == NULL)
        return g_steal_pointer(&path);
    g_autoptr(GString) overall = g_string_new(first->path);
    g_string_replace(overall, ".publish.", ".overall.", 1);
    return sibling_path(&expectation, overall->str);
}
