/* Some measures are blind to a harm: only a confirmed message counts as lost, and only a waiting message makes an
 * outage. If such a harm occurred, or could not have shown, a good value of the measure proves nothing. */
#include <math.h>
#include <string.h>

#include "analysis/measures/expect.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/text/numbers.h"
#include "analysis/text/severity.h"

struct question {
    const struct scenario *scenario;
    const struct scenario_expectation *expectation;
    char *scope;      /* the beginning of its path: "queues.orders.", or "" for the whole run */
    const char *name; /* the rest of the path */
    const struct measures *const *runs;
    const uint64_t *seeds;
    size_t count;
};

struct reading {
    const char *scope;
    const struct measures *run;
};

static double reading_value(const void *source, const char *name)
{
    const struct reading *reading = source;
    g_autofree char *path = g_strconcat(reading->scope, name, NULL);
    return measures_get(reading->run, path).value;
}

static double scope_value(const struct question *question, size_t run, const char *name)
{
    return reading_value(&(struct reading){question->scope, question->runs[run]}, name);
}

static bool scope_has(const struct question *question, uint32_t queue)
{
    if (*question->scope == '\0' || queue >= question->scenario->queue_count)
        return *question->scope == '\0';
    g_autofree char *subject = measures_subject("queues", question->scenario->queues[queue].name);
    return g_str_has_prefix(question->scope, subject) && g_str_equal(question->scope + strlen(subject), ".");
}

/* Whether the condition would fail if the measure had at least this value. One run does not decide a mean. */
static bool would_fail(const struct question *question, size_t run, double value)
{
    return question->expectation->over != EXPECT_MEAN && value > scope_value(question, run, question->name) &&
           !expectation_accepts(question->expectation, value);
}

static char *seed_words(const struct question *question, size_t run)
{
    return question->count > 1 ? g_strdup_printf(" in seed %" G_GUINT64_FORMAT, question->seeds[run]) : g_strdup("");
}

/* ---- messages without confirms ---- */

static char *no_confirm_gap(const struct question *question)
{
    for (size_t run = 0; run < question->count; run++)
        if (scope_value(question, run, "messages.acknowledged") != 0)
            return NULL;
    return g_strdup(*question->scope != '\0' ? "nothing was acknowledged in its queue" : "nothing was acknowledged");
}

static bool scope_has_producer_without_confirms(const struct question *question)
{
    const struct scenario *scenario = question->scenario;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        for (uint32_t at = 0; !producer->confirms && at <= producer->further_count; at++)
            if (scope_has(question, at == 0 ? producer->queue : producer->further[at - 1]))
                return true;
    }
    return scenario->guest != NULL; /* it chooses for each message */
}

static bool is_expected(const struct question *question, const char *scope, const char *name)
{
    g_autofree char *own = g_strconcat(scope, name, NULL);
    for (uint32_t i = 0; i < question->scenario->expectation_count; i++) {
        const char *path = question->scenario->expectations[i].path;
        if (g_str_equal(path, own) || g_str_equal(path, name))
            return true;
    }
    return false;
}

/* Only the whole run tells unanswered publishes from those that asked for no answer, so it bounds the count. */
static char *loss_gap(const struct question *question)
{
    const struct harm_kind *undelivered = harm_kind_named("undelivered");
    char *reason = no_confirm_gap(question);
    if (reason != NULL || !scope_has_producer_without_confirms(question) ||
        is_expected(question, question->scope, "messages.missing"))
        return reason;
    for (size_t run = 0; run < question->count; run++) {
        const struct reading own = {question->scope, question->runs[run]}, all = {"", question->runs[run]};
        double gone =
            fmin(harm_amount(undelivered, reading_value, &own), harm_amount(undelivered, reading_value, &all));
        if (!would_fail(question, run, scope_value(question, run, question->name) + gone))
            continue;
        g_autofree char *seed = seed_words(question, run);
        return g_strdup_printf("messages without confirms were not delivered%s, and only 'missing' counts them", seed);
    }
    return NULL;
}

/* ---- messages that leave a log ---- */

/* The sum of a harm over the logs in which no expectation names it. */
static double logs_harm(const struct question *question, const struct measures *run, const struct harm_kind *kind)
{
    double sum = 0;
    for (uint32_t queue = 0; queue < question->scenario->queue_count; queue++) {
        if (!question->scenario->queues[queue].is_log || !scope_has(question, queue))
            continue;
        g_autofree char *subject = measures_subject("queues", question->scenario->queues[queue].name);
        g_autofree char *scope = g_strconcat(subject, ".", NULL);
        if (!is_expected(question, scope, kind->path))
            sum += fmax(0, harm_amount(kind, reading_value, &(struct reading){scope, run}));
    }
    return sum;
}

double expectation_log_losses(const struct scenario *scenario, const struct scenario_expectation *expectation,
                              const struct measures *run, GString *words)
{
    static const char lost[] = "messages.lost";
    static const char *const harms[] = {"erased", "expired", "lost_after_delivery"};
    if (!scenario->has_logs || !g_str_has_suffix(expectation->path, lost) || !expectation_accepts(expectation, 0))
        return 0;
    g_autofree char *scope = g_strndup(expectation->path, strlen(expectation->path) - strlen(lost));
    const struct question question = {.scenario = scenario, .scope = scope};
    size_t count = scenario->counts_all_losses ? G_N_ELEMENTS(harms) : 1;
    double sum = 0;
    for (size_t i = 0; i < count; i++) {
        const struct harm_kind *kind = harm_kind_named(harms[i]);
        double amount = logs_harm(&question, run, kind);
        if (amount > 0 && words != NULL)
            g_string_append_printf(words, "%s %.0f of '%s'", sum > 0 ? " and" : ", with", amount, kind->path);
        sum += amount;
    }
    return sum;
}

/* A producer of Kafka retries a refused publish, and then gives it up without an answer. */
static char *rejection_gap(const struct question *question)
{
    const struct harm_kind errors = {.path = "retriable_errors"};
    for (size_t run = 0; run < question->count && !is_expected(question, question->scope, "messages.unanswered");
         run++) {
        double failed = scope_value(question, run, question->name) + scope_value(question, run, "messages.unanswered");
        if (logs_harm(question, question->runs[run], &errors) == 0 || !would_fail(question, run, failed))
            continue;
        g_autofree char *seed = seed_words(question, run);
        return g_strdup_printf("publishes failed after retriable errors%s, and only 'messages.unanswered' counts them",
                               seed);
    }
    return NULL;
}

/* ---- latencies ---- */

/* In the queues that have consumers. */
static double kept_count(const struct question *question, size_t run)
{
    const struct scenario *scenario = question->scenario;
    g_autofree bool *counted = g_new0(bool, scenario->queue_count);
    double sum = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        uint32_t queue = scenario->consumers[i].queue;
        if (queue >= scenario->queue_count || counted[queue] || !scope_has(question, queue))
            continue;
        counted[queue] = true;
        g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
        const struct reading own = {subject, question->runs[run]};
        sum +=
            fmax(0, reading_value(&own, ".messages.kept")) + fmax(0, reading_value(&own, ".messages.kept_unconfirmed"));
    }
    return sum;
}

/* The value of a latency if it also counted so many messages with this wait; 0: they are too few for its percentile. */
static double latency_with(const struct question *question, size_t run, double open, double wait_s)
{
    const char *statistic = strrchr(question->name, '.') + 1;
    g_autofree char *count = g_strdup_printf("%.*scount", (int)(statistic - question->name), question->name);
    g_autofree char *quantile = g_strconcat("0.", statistic + 1, NULL);
    double share = open / (open + scope_value(question, run, count));
    if (g_str_equal(statistic, "mean"))
        return share * wait_s + (1 - share) * scope_value(question, run, question->name);
    return share > (*statistic == 'p' ? 1 - g_ascii_strtod(quantile, NULL) : 0) ? wait_s : 0;
}

/* A message has a latency only when its wait has ended. */
static char *latency_gap(const struct question *question)
{
    bool confirms = g_str_has_prefix(question->name, "latency.confirm");
    if (g_str_has_suffix(question->name, ".count") || !expectation_accepts(question->expectation, 0) ||
        is_expected(question, question->scope, confirms ? "messages.unanswered" : "messages.kept"))
        return NULL;
    for (size_t run = 0; run < question->count; run++) {
        double open = confirms ? scope_value(question, run, "messages.unanswered") : kept_count(question, run);
        double wait_s = confirms ? scope_value(question, run, "outage.publish.longest")
                                 : fmax(scope_value(question, run, "outage.delivery.longest"),
                                        seconds(question->scenario->drain_ns));
        if (!would_fail(question, run, latency_with(question, run, open, wait_s)))
            continue;
        g_autofree char *seed = seed_words(question, run);
        return g_strdup_printf("the latency leaves out %.0f %s message%s%s", open,
                               confirms ? "unanswered" : "undelivered", open == 1 ? "" : "s", seed);
    }
    return NULL;
}

/* ---- outages ---- */

/* The least value of the measure if a message had waited for all of these periods. */
static double outage_if_waited(const struct question *question, int64_t longest_ns, int64_t total_ns)
{
    if (g_str_has_suffix(question->name, ".count"))
        return 1;
    if (g_str_has_suffix(question->name, ".max_outage"))
        return seconds(longest_ns - question->scenario->deadline_ns);
    return seconds(g_str_has_suffix(question->name, ".total") ? total_ns : longest_ns);
}

static char *downtime_gap(const struct question *question, size_t run)
{
    const GArray *downtimes = question->runs[run]->downtimes;
    for (guint i = 0; downtimes != NULL && i < downtimes->len; i++) {
        const struct downtime *down = &g_array_index(downtimes, struct downtime, i);
        if (!down->has_producers || down->lasts || !scope_has(question, down->queue) ||
            !would_fail(question, run, outage_if_waited(question, down->longest_ns, down->total_ns)))
            continue;
        g_autofree char *length = value_words(MEASURE_SECONDS, seconds(down->longest_ns));
        g_autofree char *seed = seed_words(question, run);
        return g_strdup_printf("the queue %s was down for %s%s, but no message waited that long",
                               question->scenario->queues[down->queue].name, length, seed);
    }
    return NULL;
}

/* The longest fault of a run in which all messages were confirmed, and none was due during a fault; otherwise -1. */
static int64_t unmet_fault_ns(const struct question *question, size_t run)
{
    const GArray *spans = question->runs[run]->fault_spans;
    int64_t longest_ns = 0;
    if (scope_value(question, run, "latency.confirm_during_faults.count") != 0 ||
        scope_value(question, run, "messages.acknowledged") != scope_value(question, run, "messages.attempted"))
        return -1;
    for (guint i = 0; spans != NULL && i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        longest_ns = MAX(longest_ns, span->end_ns - MAX(span->begin_ns, question->scenario->warm_up_ns));
    }
    return longest_ns;
}

/* This also covers the faults that stop only some clients. */
static char *no_message_gap(const struct question *question)
{
    bool hidden = false;
    for (size_t run = 0; run < question->count; run++) {
        int64_t fault_ns = unmet_fault_ns(question, run);
        if (fault_ns < 0)
            return NULL;
        hidden = hidden || (seconds(fault_ns) >= scope_value(question, run, "outage.min_length") &&
                            would_fail(question, run, outage_if_waited(question, fault_ns, fault_ns)));
    }
    return hidden ? g_strdup("no message was due during a fault") : NULL;
}

/* The measures end with the load, so they say nothing about the length of an outage that has no end. */
static char *open_end_gap(const struct question *question)
{
    bool limits =
        question->expectation->condition == CONDITION_LESS || question->expectation->condition == CONDITION_AT_MOST;
    for (size_t run = 0; limits && !g_str_has_suffix(question->name, ".count") && run < question->count; run++) {
        const GArray *downtimes = question->runs[run]->downtimes;
        for (guint i = 0; downtimes != NULL && i < downtimes->len; i++) {
            const struct downtime *down = &g_array_index(downtimes, struct downtime, i);
            if (!down->lasts || !scope_has(question, down->queue))
                continue;
            g_autofree char *seed = seed_words(question, run);
            const char *name = question->scenario->queues[down->queue].name;
            return down->lasts == DOWNTIME_LASTS
                       ? g_strdup_printf("the queue %s was still down when the run ended%s", name, seed)
                       : g_strdup_printf("no client saw that the queue %s works after the faults%s", name, seed);
        }
    }
    return NULL;
}

/* Each message of a looping group was delivered once, so it ends an outage although the group gets nowhere. */
static char *loop_gap(const struct question *question)
{
    const struct harm_kind looping = {.path = "looping"};
    for (size_t run = 0; run < question->count; run++) {
        if (!expectation_accepts(question->expectation, 0) || logs_harm(question, question->runs[run], &looping) == 0)
            continue;
        g_autofree char *seed = seed_words(question, run);
        return g_strdup_printf("a group was still repeating the same messages when the run ended%s", seed);
    }
    return NULL;
}

static char *delivery_gap(const struct question *question)
{
    char *reason = open_end_gap(question);
    reason = reason != NULL ? reason : loop_gap(question);
    return reason != NULL ? reason : no_message_gap(question);
}

static char *publish_gap(const struct question *question)
{
    char *reason = open_end_gap(question);
    for (size_t run = 0; run < question->count && reason == NULL; run++)
        reason = downtime_gap(question, run);
    return reason != NULL ? reason : no_message_gap(question);
}

/* A window succeeds if all of its messages went to partitions that work, and so it splits the outage of another one. */
static char *partition_gap(const struct question *question)
{
    const struct scenario *scenario = question->scenario;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        if (!scenario->queues[queue].is_log || scenario->queues[queue].partitions < 2 || !scope_has(question, queue))
            continue;
        g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
        for (size_t run = 0; run < question->count; run++) {
            double outage_s = reading_value(&(struct reading){subject, question->runs[run]}, ".outage.publish.longest");
            if (!would_fail(question, run, outage_s - seconds(scenario->deadline_ns)))
                continue;
            g_autofree char *length = value_words(MEASURE_SECONDS, outage_s), *seed = seed_words(question, run);
            return g_strdup_printf("the windows of 'measures.deadline' hide an outage of %s in the partitions of %s%s",
                                   length, scenario->queues[queue].name, seed);
        }
    }
    return NULL;
}

/* The measure counts failed requests. Only as max-outage does it stand for the time without service. */
static char *windows_gap(const struct question *question)
{
    if (strstr(question->expectation->text, "availability.") != NULL)
        return NULL;
    char *reason = partition_gap(question);
    return reason != NULL ? reason : publish_gap(question);
}

/* The end of the path from this name on; NULL: it has another one. A name with a final dot is followed by one word. */
static const char *name_find(const char *path, const char *name)
{
    const char *found = g_strrstr(path, name), *rest = found != NULL ? found + strlen(name) : ".";
    return (g_str_has_suffix(name, ".") ? strchr(rest, '.') == NULL : *rest == '\0') ? found : NULL;
}

char *expectation_gap(const struct scenario *scenario, const struct scenario_expectation *expectation,
                      const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    static const struct {
        const char *name;
        char *(*gap)(const struct question *question);
    } rows[] = {{"messages.lost", loss_gap},
                {"messages.expired", no_confirm_gap},
                {"messages.kept", no_confirm_gap},
                {"messages.rejected", rejection_gap},
                {"latency.confirm.", latency_gap},
                {"latency.confirm_during_faults.", latency_gap},
                {"latency.delivery.", latency_gap},
                {"latency.completion.", latency_gap},
                {"outage.publish.longest", publish_gap},
                {"outage.publish.total", publish_gap},
                {"outage.publish.count", publish_gap},
                {"availability.publish.max_outage", windows_gap},
                {"availability.publish.max_gap", open_end_gap},
                {"availability.delivery.max_gap", open_end_gap},
                {"outage.delivery.longest", delivery_gap},
                {"outage.delivery.total", delivery_gap},
                {"outage.delivery.count", no_message_gap}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        const char *name = name_find(expectation->path, rows[i].name);
        if (name == NULL)
            continue;
        g_autofree char *scope = g_strndup(expectation->path, (size_t)(name - expectation->path));
        return rows[i].gap(&(struct question){scenario, expectation, scope, name, runs, seeds, count});
    }
    return NULL;
}
