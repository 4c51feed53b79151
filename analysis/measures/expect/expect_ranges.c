/* Keeps an expectation of a scenario from passing only because its measure missed the harm. The expectation is compared
 * with a range: the lowest and highest value that the run leaves possible.
 *
 * A blind spot widens the range. For example, `messages.lost` counts only confirmed messages, so it is 0 if the
 * producer uses no confirms. Harm that another expectation of the scenario covers is left to that expectation. */
#include <math.h>
#include <string.h>

#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/expect/expect.h"
#include "analysis/measures/expect_value.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/series/missed_downtime.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"
#include "analysis/text/severity.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/spellings/formats.h"

/* One expectation, and the run against which it is checked. */
struct expect_query {
    const struct scenario *scenario;
    const struct scenario_expectation *expectation;
    const struct measures *run;
    const char *scope; /* the beginning of its path: "queues.orders.", or "" for the whole run */
    const char *name;  /* the rest of the path */
    GString *advice;   /* a blind spot can say here how to test the expectation */
};

static double scope_value(const void *source, const char *name)
{
    const struct expect_query *query = source;
    g_autofree char *path = g_strconcat(query->scope, name, NULL);
    return measures_get(query->run, path).value;
}

/* The caller frees it. */
static char *queue_scope(const struct scenario *scenario, uint32_t queue)
{
    g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
    return g_strconcat(subject, ".", NULL);
}

static char *path_scope(const char *path)
{
    return g_strndup(path, measures_path_is_of_a_queue(path) ? measures_queue_length(path) + 1 : 0);
}

static bool scope_has(const struct expect_query *query, uint32_t queue)
{
    if (*query->scope == '\0' || queue >= query->scenario->queue_count)
        return *query->scope == '\0';
    g_autofree char *scope = queue_scope(query->scenario, queue);
    return g_str_equal(query->scope, scope);
}

static bool is_expected(const struct expect_query *query, const char *name)
{
    g_autofree char *own = g_strconcat(query->scope, name, NULL);
    for (uint32_t i = 0; i < query->scenario->expectation_count; i++) {
        const char *path = query->scenario->expectations[i].path;
        if (g_str_equal(path, own) || g_str_equal(path, name))
            return true;
    }
    return false;
}

double latency_share_beyond(const char *path)
{
    const char *last = strrchr(path, '.') + 1;
    if (*last == 'p')
        return 1 - g_ascii_strtod(last + 1, NULL) / pow(10, (double)strlen(last + 1));
    return g_str_equal(last, "count") ? 1 : 0;
}

/* ---- what other expectations cover ---- */

/* The sum of a harm over the logs in which no expectation names it. */
static double logs_harm(const struct expect_query *query, const struct harm_kind *kind)
{
    double sum = 0;
    for (uint32_t queue = 0; queue < query->scenario->queue_count; queue++) {
        if (!query->scenario->queues[queue].is_log || !scope_has(query, queue))
            continue;
        g_autofree char *scope = queue_scope(query->scenario, queue);
        const struct expect_query own = {query->scenario, .run = query->run, .scope = scope};
        if (!is_expected(&own, kind->path))
            sum += fmax(0, harm_amount(kind, scope_value, &own));
    }
    return sum;
}

double expectation_log_losses(const struct scenario *scenario, const struct scenario_expectation *expectation,
                              const struct measures *run, GString *words)
{
    static const char *const harms[] = {"erased", "expired", "lost_after_delivery"};
    if (!scenario->has_logs || !measure_is(expectation->path, "messages.lost") || !expectation_accepts(expectation, 0))
        return 0;
    g_autofree char *scope = path_scope(expectation->path);
    const struct expect_query query = {scenario, .run = run, .scope = scope};
    size_t count = scenario->counts_all_losses ? G_N_ELEMENTS(harms) : 1;
    double sum = 0;
    for (size_t i = 0; i < count; i++) {
        const struct harm_kind *kind = harm_kind_named(harms[i]);
        double amount = logs_harm(&query, kind);
        if (amount > 0 && words != NULL && sum == 0)
            g_string_append_printf(words, " = %.0f of 'messages.lost'", scope_value(&query, "messages.lost"));
        if (amount > 0 && words != NULL)
            g_string_append_printf(words, " + %.0f of '%s'", amount, kind->path);
        sum += amount;
    }
    return sum;
}

/* Whether expectations count all messages that lack this latency. */
static bool latency_is_covered(const struct expect_query *query)
{
    static const char *const counts[] = {"messages.unanswered", "messages.missing",          "messages.lost",
                                         "messages.kept",       "messages.kept_unconfirmed", "messages.unprocessed"};
    if (measure_has(query->name, TRAIT_PUBLISHING))
        return is_expected(query, "messages.unanswered");
    double covered = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(counts); i++)
        covered += is_expected(query, counts[i]) ? fmax(0, scope_value(query, counts[i])) : 0;
    return covered > 0 && covered >= scope_value(query, "messages.missing") - scope_value(query, "messages.rejected") -
                                         fmax(0, scope_value(query, "messages.expired"));
}

struct value_range expectation_range(const struct scenario *scenario, const struct scenario_expectation *expectation,
                                     const struct measures *run)
{
    struct value_range exact = {0};
    struct value_range range = expectation_measure(expectation, run).range;
    if (range.censored == 0 || (range.censored & (CENSORED_BY_REPAIR | CENSORED_BY_LOAD_END)) != 0)
        return range;
    g_autofree char *scope = path_scope(expectation->path);
    const struct expect_query query = {scenario, expectation, run, scope, .name = expectation->path + strlen(scope)};
    if (range.censored == CENSORED_BY_LOOP)
        return logs_harm(&query, &(struct harm_kind){.path = "looping"}) == 0 ? exact : range;
    return path_matches(query.name, "latency.**") && latency_is_covered(&query) ? exact : range;
}

/* ---- blind spots ----
 *
 * These are no ranges of measures. Each measure here is exact by its definition, and a longer drain leaves it the same.
 * A range would print "at least 0" for a right number; only the conclusion from that number would be wrong.
 *
 * Each function returns the value that the measure could have had in a run, and sets the reason; NAN: it saw all. */

static bool scope_has_producer_without_confirms(const struct expect_query *query)
{
    const struct scenario *scenario = query->scenario;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        for (uint32_t at = 0; !producer->confirms && at <= producer->further_count; at++)
            if (scope_has(query, at == 0 ? producer->queue : producer->further[at - 1]))
                return true;
    }
    return scenario->guest != NULL; /* it chooses for each message */
}

/* The harm to a dead letter counts for the queue to which it was published. */
static double with_dead_letters(const struct expect_query *query, GString *why)
{
    if (!query->expectation->plain || *query->scope == '\0' ||
        !(scope_value(query, "messages.dead_letters_received") > 0) || scope_value(query, "messages.attempted") > 0)
        return NAN;
    g_string_assign(why, "dead letters count for their first queue");
    g_string_assign(query->advice, ". Expect it of that queue, or of the whole run");
    return g_str_equal(query->name, "messages.lost") ? INFINITY : measures_get(query->run, query->name).value;
}

static double without_any_confirm(const struct expect_query *query, GString *why)
{
    if (query->expectation->plain && g_str_equal(query->name, "messages.lost") &&
        scope_has_producer_without_confirms(query) && scope_value(query, "messages.delivered") > 0 &&
        scope_value(query, "messages.lost_total") >= 0)
        return NAN;
    g_string_printf(why, "nothing was %s%s", query->scenario->broker.name != NULL ? "confirmed" : "acknowledged",
                    *query->scope != '\0' ? " in its queue" : "");
    if (scope_has_producer_without_confirms(query))
        g_string_assign(query->advice, ". For messages without confirms, expect 'missing: 0' or 'harm: none' instead");
    return scope_value(query, "messages.acknowledged") == 0 ? INFINITY : NAN;
}

/* Only the whole run tells unanswered publishes from those that asked for no answer, so it bounds the count. */
static double with_unconfirmed(const struct expect_query *query, GString *why)
{
    const struct harm_kind *undelivered = harm_kind_named("undelivered");
    const struct expect_query all = {.run = query->run, .scope = ""};
    if (!scope_has_producer_without_confirms(query) || is_expected(query, "messages.missing"))
        return NAN;
    g_string_assign(why, "messages without confirms were not delivered, and only 'missing' counts them");
    return scope_value(query, query->name) +
           fmin(harm_amount(undelivered, scope_value, query), harm_amount(undelivered, scope_value, &all));
}

/* A producer of Kafka retries a refused publish, and then gives it up without an answer. */
static double with_given_up(const struct expect_query *query, GString *why)
{
    if (is_expected(query, "messages.unanswered") ||
        logs_harm(query, &(struct harm_kind){.path = "retriable_errors"}) == 0)
        return NAN;
    g_string_assign(why, "publishes failed after retriable errors, and only 'messages.unanswered' counts them");
    return scope_value(query, query->name) + scope_value(query, "messages.unanswered");
}

/* The value of a measure of outages if a message had waited for all of these periods. */
static double outage_if_waited(const struct expect_query *query, double longest_s, double total_s)
{
    if (measure_is(query->name, "outage.*.count"))
        return 1;
    if (measure_is(query->name, "availability.*.max_outage"))
        return longest_s - seconds(query->scenario->deadline_ns);
    return measure_is(query->name, "outage.*.total") ? total_s : longest_s;
}

static double with_downtime(const struct expect_query *query, GString *why)
{
    const GArray *downtimes = query->run->downtimes;
    double most = NAN;
    for (guint i = 0; downtimes != NULL && i < downtimes->len; i++) {
        const struct downtime *down = &g_array_index(downtimes, struct downtime, i);
        double value = outage_if_waited(query, seconds(down->longest_ns), seconds(down->total_ns));
        if (!down->has_producers || !scope_has(query, down->queue) || value <= most)
            continue;
        g_autofree char *length = value_words(MEASURE_SECONDS, seconds(down->longest_ns));
        g_autofree char *scope = queue_scope(query->scenario, down->queue);
        const struct expect_query own = {query->scenario, .run = query->run, .scope = scope};
        bool unasked = query->scenario->guest == NULL && scope_has_producer_without_confirms(&own) &&
                       scope_value(&own, "messages.acknowledged") == 0;
        g_string_printf(why, "the queue %s was down for %s, and %s", query->scenario->queues[down->queue].name, length,
                        unasked ? "its producer asks for no confirms" : "no message waited that long");
        most = value;
    }
    return most;
}

/* As long as the fault would have lasted without the drain. */
static double span_length(const struct scenario *scenario, const struct fault_span *span)
{
    const struct scenario_fault *fault = &scenario->faults[span->fault];
    int64_t begin_ns = MAX(span->begin_ns, scenario_publish_warm_up_ns(scenario));
    if (!scenario->heal || span->end_ns != scenario->duration_ns || fault->kind->ends_with == NULL)
        return seconds(span->end_ns - begin_ns);
    return fault->ends ? seconds(span->begin_ns - begin_ns) + seconds(variate_at(&fault->length, UINT64_MAX))
                       : INFINITY;
}

/* This also covers the faults that stop only some clients. */
static double with_unmet_fault(const struct expect_query *query, GString *why)
{
    const GArray *spans = query->run->fault_spans;
    double longest_s = 0;
    if (scope_value(query, "latency.confirm_during_faults.count") != 0 ||
        scope_value(query, "outage.publish.delayed") > 0 ||
        scope_value(query, "messages.acknowledged") != scope_value(query, "messages.attempted"))
        return NAN;
    for (guint i = 0; spans != NULL && i < spans->len; i++)
        longest_s = fmax(longest_s, span_length(query->scenario, &g_array_index(spans, struct fault_span, i)));
    g_string_assign(why, "no message was due during a fault");
    return longest_s < scope_value(query, "outage.min_length") ? 0 : outage_if_waited(query, longest_s, longest_s);
}

/* Such a fault has tested nothing, because times and shares leave out the warm-up. */
static char *warm_up_fault_reason(const struct expect_query *query, const struct measures *const *runs, size_t count)
{
    const struct scenario *scenario = query->scenario;
    const struct fault_span *span = NULL;
    for (size_t run = 0; run < count && expectation_limits_service(query->expectation, runs[0]); run++) {
        span = fault_span_in_warm_up(scenario, runs[run]->fault_spans);
        if (span == NULL || span->end_ns > scenario_publish_warm_up_ns(scenario))
            return NULL;
    }
    if (span == NULL)
        return NULL;
    const struct scenario_fault *fault = &scenario->faults[span->fault];
    double first_s = fault->recurring || fault->when.given ? 0 : floor(seconds(variate_at(&fault->at, 0)));
    g_string_printf(query->advice, ". To measure it, add --set warm-up=%.0fs", first_s);
    return g_strdup_printf("the fault '%s' was over before the warm-up ended", fault->name);
}

/* A window succeeds if all of its messages went to partitions that work, and so it splits the outage of another one. */
static double with_dead_partition(const struct expect_query *query, GString *why)
{
    const struct scenario *scenario = query->scenario;
    double longest_s = NAN;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        if (!scenario->queues[queue].is_log || scenario->queues[queue].partitions < 2 || !scope_has(query, queue))
            continue;
        g_autofree char *scope = queue_scope(scenario, queue);
        double outage_s =
            scope_value(&(struct expect_query){.run = query->run, .scope = scope}, "outage.publish.longest");
        if (!(outage_s > fmax(longest_s, 0)))
            continue;
        g_autofree char *length = value_words(MEASURE_SECONDS, longest_s = outage_s);
        g_string_printf(why, "the windows of 'measures.deadline' hide an outage of %s in the partitions of %s", length,
                        scenario->queues[queue].name);
    }
    return outage_if_waited(query, longest_s, longest_s);
}

/* The messages that would have been due in the rest of a fault, if that still did harm when the load ended. A fault
 * without an end leaves a percentile to its range. */
static double with_rest_of_fault(const struct expect_query *query, GString *why)
{
    const struct scenario *scenario = query->scenario;
    struct faults_left left = faults_left(scenario, query->run);
    bool share = measure_has(query->name, TRAIT_SUCCESS), latency = measure_has(query->name, TRAIT_LATENCY);
    bool publishing = measure_has(query->name, TRAIT_PUBLISHING);
    g_autofree char *halt =
        g_strconcat(query->scope, "availability.", publishing ? "publish" : "delivery", ".max_outage", NULL);
    if (!publishing && scenario->dependency_count > 0 && measures_get(query->run, halt).range.censored == 0) {
        g_free(halt);
        halt = g_strconcat(query->scope, "outage.work.stopped", NULL);
    }
    const struct scenario_fault *fault = left.ending != NULL || latency ? left.ending : left.endless;
    if (fault == NULL ||
        (measures_get(query->run, halt).range.censored & (CENSORED_BY_REPAIR | CENSORED_BY_LOAD_END)) == 0)
        return NAN;
    g_autofree char *advice =
        fault->ends ? g_strdup_printf(". To cover the whole fault, add --set duration=%.0fs", ceil(left.end_s))
                    : censored_advice(scenario, query->run, halt);
    g_string_assign(query->advice, advice);
    g_string_printf(why, "the load ended while the fault '%s' was still affecting clients", fault->name);
    if (!share || !fault->ends || measure_is(query->name, "availability.*.nines"))
        return share ? 0 : INFINITY;
    double load_s = seconds(scenario->duration_ns - scenario_publish_warm_up_ns(scenario));
    return scope_value(query, query->name) * load_s / (left.end_s - seconds(scenario_publish_warm_up_ns(scenario)));
}

static double with_sparse_load(const struct expect_query *query, GString *why)
{
    if (!measure_is(query->name, "availability.*.uptime"))
        return NAN;
    uint32_t queue = *query->scope == '\0' ? OUTAGES_OF_ALL : 0;
    while (queue < query->scenario->queue_count && !scope_has(query, queue))
        queue++;
    const char *count = measure_has(query->name, TRAIT_PUBLISHING) ? "outage.publish.count" : "outage.delivery.count";
    double unseen = unseen_outage_share(query->scenario, query->run, queue, scope_value(query, count));
    g_string_assign(why, SPARSE_LOAD_REASON);
    g_string_assign(query->advice, SPARSE_LOAD_ADVICE);
    return fmax(0, scope_value(query, query->name) - unseen);
}

/* With `reject.probability`, a message is complete before its rejection, so its latency lacks the way to a retry. */
static double with_retries(const struct expect_query *query, GString *why)
{
    const struct scenario *scenario = query->scenario;
    bool rejects = false;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        rejects |= scenario->consumers[i].reject_ppm > 0 && !scenario->consumers[i].job_retry.given &&
                   scope_has(query, scenario->consumers[i].queue);
    if (!rejects || !query->expectation->plain || !measure_is(query->name, "latency.completion.*") ||
        is_expected(query, "outage.dead_letter_wait") ||
        !(scope_value(query, "messages.dead_lettered") >
          latency_share_beyond(query->name) * scope_value(query, "messages.attempted")))
        return NAN;
    g_string_assign(why, "rejected messages waited for a retry after their first processing");
    g_string_assign(query->advice, ". Limit that wait with 'outage.dead_letter_wait'");
    return measures_get(query->run, query->expectation->path).value + scope_value(query, "outage.dead_letter_wait");
}

/* A job needs no success in a queue without consumers, so only its other branches decide. */
static double without_consumers(const struct expect_query *query, GString *why)
{
    const struct scenario *scenario = query->scenario;
    if (!measure_is_on_time(query->name) || *query->scope == '\0')
        return NAN;
    uint32_t queue = 0;
    while (!scope_has(query, queue))
        queue++;
    bool is_read = scenario->queues[queue].rules.dead_letters != DEAD_LETTERS_NONE;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        is_read |= scenario->consumers[i].queue == queue;
    g_string_printf(why, "the queue %s has no consumers", scenario->queues[queue].name);
    g_string_assign(query->advice, ". Add a consumer");
    return is_read ? NAN : 0;
}

/* A closed loop sends nothing while it waits for confirms, so it lacks the jobs that an outage would have delayed. */
static double with_closed_loop(const struct expect_query *query, GString *why)
{
    const struct scenario *scenario = query->scenario;
    double uptime = scope_value(query, "availability.publish.uptime");
    double outage_s = scope_value(query, "outage.publish.longest");
    for (uint32_t i = 0; i < scenario->producer_count && uptime < 1; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->arrivals != ARRIVALS_CLOSED_LOOP || producer->stage != 0 || !scope_has(query, producer->queue))
            continue;
        g_autofree char *subject = measures_subject("producers", producer->name);
        double up_s = uptime * seconds(scenario->duration_ns - scenario_publish_warm_up_ns(scenario));
        double rate = producer_attempts(query->run, producer) / producer->count / fmax(1, up_s);
        g_autofree char *length = value_words(MEASURE_SECONDS, outage_s);
        g_string_printf(why, "the closed loop of producer %s sent nothing during a publishing outage of %s",
                        producer->name, length);
        g_string_append_printf(query->advice, "%s --set %s.rate=%.0f/s",
                               query->advice->len == 0 ? ". To count the jobs that it held back, add" : "", subject,
                               fmax(1, floor(rate)));
    }
    if (query->advice->len == 0)
        return NAN;
    if (measure_is_on_time(query->name))
        return outage_s > measures_get(query->run, "jobs.deadline").value ? uptime : NAN;
    if (measure_has(query->name, TRAIT_SUCCESS))
        return measure_has(query->name, TRAIT_AVAILABILITY) ? uptime : NAN;
    return 1 - uptime > latency_share_beyond(query->name) ? outage_s : NAN;
}

static double with_silent_group(const struct expect_query *query, GString *why)
{
    g_autofree char *scope = g_strndup(query->expectation->path, group_prefix_length(query->expectation->path));
    const struct expect_query group = {.run = query->run, .scope = scope};
    g_string_assign(why, "the broker accepted no message from this producer group");
    bool silent = *scope != '\0' && scope_value(&group, "messages.attempted") == scope_value(&group, "messages.failed");
    return silent ? INFINITY : NAN;
}

/* A simulated producer starts again with its oldest message. Kafka's clients retry each request on its own, which
 * changes the order unless the broker checks sequence numbers, or only one request is in flight. */
static double with_separate_retries(const struct expect_query *query, GString *why)
{
    const struct scenario *scenario = query->scenario;
    /* A real client can have a request under way when a connection ends, even if the simulated one had none. */
    bool may_retry =
        scope_value(query, "messages.resent") > 0 || scope_value(query, "availability.publish.connections_lost") > 0;
    for (uint32_t i = 0; i < scenario->producer_count && scenario->has_profile && scenario->broker.name == NULL; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!producer->retries_errors || !producer->confirms || producer->attempts_max == 1 ||
            producer->in_flight_max == 1 || !scope_has(query, producer->queue) ||
            scenario_deduplicates(scenario, producer) || !may_retry)
            continue;
        g_autofree char *subject = measures_subject("producers", producer->name);
        bool can_deduplicate = producer->queue < scenario->queue_count && producer->acks == ACKS_AUTO &&
                               scenario->queues[producer->queue].replication == REPLICATION_PASSIVE &&
                               scenario_acks(scenario, producer) == ACKS_ALL;
        g_string_printf(why, "the real client of producer %s could have reordered the messages that it sent again",
                        producer->name);
        g_string_printf(query->advice, ". To keep their order, add --set %s.%s", subject,
                        can_deduplicate ? "idempotent=true" : "max-in-flight=1");
        return INFINITY;
    }
    return NAN;
}

/* Whether a node of the queue syncs its log more often than the queue asks, for the sake of another queue. */
static bool is_synced_by_another(const struct scenario *scenario, const struct scenario_queue *queue)
{
    for (uint32_t i = 0; i < scenario->queue_count && queue->durable && !fsync_before_confirm(queue->fsync); i++) {
        const struct scenario_queue *other = &scenario->queues[i];
        if (other->durable && other->fsync < queue->fsync && (other->replicas & queue->replicas) != 0)
            return true;
    }
    return false;
}

/* A simulated node has one log. Real brokers keep such queues in separate files, so they would lose more. */
static double with_shared_log(const struct expect_query *query, GString *why)
{
    const struct scenario *scenario = query->scenario;
    const GArray *spans = query->run->fault_spans;
    bool powerless = false;
    for (guint i = 0; i < spans->len && scenario->broker.name == NULL && scenario->guest == NULL; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        powerless |= (fault_effects(&scenario->faults[span->fault]) & FAULT_LOSES_POWER) != 0 &&
                     span->targets[0].actor < scenario->node_count;
    }
    for (uint32_t i = 0; powerless && i < scenario->queue_count; i++)
        if (scope_has(query, i) && is_synced_by_another(scenario, &scenario->queues[i])) {
            g_string_printf(why, "the fsyncs of another queue also saved the messages of '%s' from the power loss",
                            scenario->queues[i].name);
            g_string_assign(query->advice, ". A simulated node has one log, so simulate this queue on its own");
            return INFINITY;
        }
    return NAN;
}

/* The forgotten messages that can have come from the subject of the expectation. */
static double forgotten_in_scope(const struct expect_query *query)
{
    const struct scenario *scenario = query->scenario;
    g_autofree char *group = g_strndup(query->expectation->path, group_prefix_length(query->expectation->path));
    for (uint32_t i = 0; *group != '\0' && !scenario->has_pipelines && i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        g_autofree char *subject = measures_subject("producers", producer->name);
        g_autofree char *own = g_strconcat(subject, ".", NULL);
        if (!g_str_equal(own, group) || producer->further_count > 0 || producer->queue >= scenario->queue_count)
            continue;
        g_autofree char *scope = queue_scope(scenario, producer->queue);
        return scope_value(&(struct expect_query){.run = query->run, .scope = scope}, "messages.forgotten");
    }
    double count = scope_value(query, "messages.forgotten");
    for (uint32_t queue = 0; *query->scope == '\0' && count > 0 && queue < scenario->queue_count; queue++) {
        g_autofree char *scope = queue_scope(scenario, queue);
        const struct expect_query own = {scenario, .run = query->run, .scope = scope};
        count -= is_expected(&own, "messages.forgotten") ? scope_value(&own, "messages.forgotten") : 0;
    }
    return count;
}

/* With slower workers, these messages would have been lost. A condition that demands losses is no limit for them. */
static double with_forgotten(const struct expect_query *query, GString *why)
{
    const struct scenario_expectation *expectation = query->expectation;
    if (!expectation->plain || !expectation_accepts(expectation, 0) || is_expected(query, "messages.forgotten"))
        return NAN;
    double count = forgotten_in_scope(query);
    if (!(count > 0))
        return NAN;
    g_string_printf(why, "only lucky timing saved %.0f confirmed message%s that the broker forgot", count,
                    count == 1 ? "" : "s");
    g_string_assign(query->advice, ". To count that as a failure, add --set expect.messages.forgotten=0");
    return expectation_deciding(query->scenario, expectation, query->run, NULL).value + count;
}

double expectation_least_share(const struct scenario *scenario, const struct scenario_expectation *expectation,
                               const struct measures *run)
{
    g_autofree char *scope = path_scope(expectation->path);
    g_autoptr(GString) unused = g_string_new(NULL);
    const struct expect_query query = {scenario, expectation, run, scope, expectation->path + strlen(scope), unused};
    if (!measure_has(query.name, TRAIT_SUCCESS))
        return NAN;
    return with_rest_of_fault(&query, unused);
}

#define OF_PUBLISHING                                                                                                  \
    " outage.publish.longest outage.publish.total outage.publish.count outage.publish.stopped max-outage "

static const struct blind_spot {
    const char *names; /* between spaces; "diluted": see TRAIT_DILUTED */
    double (*most)(const struct expect_query *query, GString *why);
    bool of_all_runs; /* one run without it tests the expectation */
} blind_spots[] = {
    {" messages.lost messages.missing messages.duplicated messages.redelivered ", with_dead_letters, false},
    {" messages.lost messages.expired messages.kept messages.split_brain ", without_any_confirm, true},
    {" messages.lost ", with_unconfirmed, false},
    {" messages.lost_total messages.duplicated ", with_silent_group, true},
    {" messages.lost messages.lost_total messages.missing ", with_shared_log, false},
    {" messages.reordered messages.reordered_completion ", with_separate_retries, false},
    {" messages.rejected ", with_given_up, false},
    {" max-outage ", with_dead_partition, false},
    {" diluted ", without_consumers, true},
    {" diluted ", with_rest_of_fault, false},
    {" diluted ", with_sparse_load, false},
    {" diluted ", with_closed_loop, false},
    {" diluted latency.completion.max ", with_retries, false},
    {OF_PUBLISHING, with_downtime, false},
    {OF_PUBLISHING "outage.processing outage.delivery.longest outage.delivery.total outage.delivery.count "
                   "outage.delivery.stopped ",
     with_unmet_fault, true},
};

/* One run does not decide a mean. */
static char *spot_reason(const struct blind_spot *spot, struct expect_query query, const struct measures *const *runs,
                         const uint64_t *seeds, size_t count)
{
    g_autoptr(GString) why = g_string_new(NULL);
    g_autofree char *reason = NULL;
    for (size_t run = 0; run < count; run++) {
        query.run = runs[run];
        g_string_truncate(query.advice, 0);
        double value = measures_get(runs[run], query.expectation->path).value, most = spot->most(&query, why);
        if (isnan(most) && spot->of_all_runs)
            return NULL;
        bool worse = measure_has(query.name, TRAIT_SUCCESS) ? most < value : most > value;
        struct value_range range = {true, fmin(value, most), fmax(value, most)};
        if (reason != NULL || !worse || (query.expectation->over == EXPECT_MEAN && isfinite(most)) ||
            expectation_verdict(query.expectation, value, range) == OUTCOME_HELD)
            continue;
        reason = reason_of_run(why->str, seeds[run], spot->of_all_runs ? 1 : count);
        if (!spot->of_all_runs)
            break;
    }
    return g_steal_pointer(&reason);
}

char *expectation_forgotten(const struct scenario *scenario, const struct scenario_expectation *expectation,
                            const struct measures *const *runs, const uint64_t *seeds, size_t count, char **ret_advice)
{
    g_autofree char *scope = path_scope(expectation->path);
    g_autoptr(GString) advice = g_string_new(NULL);
    const char *own = expectation->path + strlen(scope) + group_prefix_length(expectation->path);
    const struct expect_query query = {scenario, expectation, NULL, scope, own, advice};
    if (!g_str_equal(own, "messages.lost") && !g_str_equal(own, "messages.lost_total"))
        return NULL;
    char *reason = spot_reason(&(struct blind_spot){.most = with_forgotten}, query, runs, seeds, count);
    if (reason != NULL)
        *ret_advice = g_strdup(advice->str);
    return reason;
}

/* The failed windows stand for the time without service only as the max-outage of an earlier format. */
char *expectation_blind_spot(const struct scenario *scenario, const struct scenario_expectation *expectation,
                             const struct measures *const *runs, const uint64_t *seeds, size_t count, char **ret_advice)
{
    g_autofree char *scope = path_scope(expectation->path);
    g_autoptr(GString) advice = g_string_new(NULL);
    const char *own = measure_own_name(expectation->path);
    const struct expect_query query = {scenario, expectation, NULL, scope, own, advice};
    bool windows = g_str_has_prefix(measure_own_name(expectation->text), FORMAT_WINDOWED_OUTAGE);
    const char *listed = windows ? "max-outage" : measure_has(query.name, TRAIT_DILUTED) ? "diluted" : query.name;
    g_autofree char *name = g_strconcat(" ", listed, " ", NULL);
    char *reason = warm_up_fault_reason(&query, runs, count);
    for (size_t i = 0; i < G_N_ELEMENTS(blind_spots) && reason == NULL; i++)
        if (strstr(blind_spots[i].names, name) != NULL)
            reason = spot_reason(&blind_spots[i], query, runs, seeds, count);
    if (reason != NULL && ret_advice != NULL)
        *ret_advice = g_strdup(advice->str);
    return reason;
}
