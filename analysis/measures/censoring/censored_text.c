/* Writes the sentences that explain a censored measure: a value that is only a bound, because the run ended too early.
 * They give the reason, such as "the queue q was still down when the run ended", and the options for a longer run. */
#include "analysis/measures/censoring/censored_text.h"

#include "analysis/measures/expect_harm.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/text/measure_names.h"
#include "analysis/text/measure_traits.h"

enum {
    LONGER = 10,
    LONGER_LEAST_S = 300,
    RECOVERY_S = 60, /* after a timeout: until its next check, an election and a new connection */
    PATIENCE_S = 200 /* no wait of a broker or client that a scenario does not name is longer */
};

struct faults_left faults_left(const struct scenario *scenario, const struct measures *run)
{
    struct faults_left left = {.end_s = seconds(scenario->duration_ns)};
    for (guint i = 0; run->fault_spans != NULL && i < run->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(run->fault_spans, struct fault_span, i);
        const struct scenario_fault *fault = &scenario->faults[span->fault];
        if (span->end_ns < scenario->duration_ns || fault->recurring || fault->kind->ends_with == NULL)
            continue;
        double end_s = fault->ends ? seconds(span->begin_ns) + seconds(variate_at(&fault->length, UINT64_MAX)) : 0;
        if (!fault->ends)
            left = (struct faults_left){left.ending, fault, left.end_s, seconds(span->begin_ns)};
        else if (end_s > left.end_s)
            left = (struct faults_left){fault, left.endless, end_s, left.begin_s};
    }
    return left;
}

bool fault_freezes(const struct scenario_fault *fault)
{
    return fault->kind->scope == FAULT_OF_ACTORS && fault->kind->of_process && fault_effects(fault) == FAULT_SILENCES;
}

/* Of a measure, or of any entry of a list. */
static unsigned path_cut(const struct measures *run, const char *path)
{
    const struct measure_entries *entries = measures_list(run, path);
    unsigned censored = measures_get(run, path).range.censored;
    for (guint i = 0; entries != NULL && entries->censoring != NULL && i < entries->censoring->len; i++)
        censored |= g_array_index(entries->censoring, struct censored_measure, i).range.censored;
    return censored;
}

/* Whether the run ended with unfinished messages that consumers reject each time, and that no rule removes. */
static bool poison_loops(const struct scenario *scenario, const struct measures *run, const char *path)
{
    if (!measure_is(path, "latency.completion.*") ||
        (measures_get(run, path).range.censored & CENSORED_BY_RUN_END) == 0)
        return false;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        const struct scenario_queue *queue = &scenario->queues[consumer->queue];
        if (consumer->poison_every > 0 && consumer->requeue && queue->delivery_limit == 0 && !queue->rules.has_ttl &&
            !queue->rules.message_ttls)
            return measures_harm(scenario, run, harm_kind_named("unfinished")) > 0;
    }
    return false;
}

static double queue_count_of(const struct scenario_queue *queue, const struct measures *run, const char *count)
{
    g_autofree char *subject = measures_subject("queues", queue->name);
    g_autofree char *path = g_strconcat(subject, ".messages.", count, NULL);
    return measures_get(run, path).value;
}

bool redeliveries_sustain_overload(const struct scenario *scenario, const struct measures *run)
{
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        const struct scenario_queue *queue = &scenario->queues[consumer->queue];
        if (queue->rules.consumer_timeout_ns == 0 || !(queue_count_of(queue, run, "timed_out") > 0))
            continue;
        double pending = queue_count_of(queue, run, "pending");
        double buffered = fmin(ceil(pending / consumer->count), consumer->prefetch > 0 ? consumer->prefetch : pending);
        double repeated = fmin(queue_count_of(queue, run, "duplicated"), queue_count_of(queue, run, "timed_out"));
        bool times_out =
            buffered * (job_mean_ns(scenario, consumer) / NS_PER_S) > seconds(queue->rules.consumer_timeout_ns);
        if (times_out && repeated > pending / 2 && repeated > queue_count_of(queue, run, "consumed") / 10)
            return true;
    }
    return false;
}

static bool storm_censors(const struct scenario *scenario, const struct measures *run, const char *path)
{
    return (path_cut(run, path) & CENSORED_BY_RUN_END) != 0 && !measure_has(path, TRAIT_PUBLISHING) &&
           redeliveries_sustain_overload(scenario, run);
}

/* Whether the only failed publishes are those that match no queue, which no amount of time changes. */
static bool routing_censors(const struct measures *run, const char *path)
{
    double unroutable = measures_get(run, "messages.unroutable").value;
    return path_cut(run, path) == CENSORED_BY_LOAD_END && unroutable > 0 &&
           measures_get(run, "messages.failed").value == unroutable && run->fault_spans->len == 0;
}

/* ---- reasons ---- */

static const char *loss_words(const struct measures *run, const char *path)
{
    if (measure_has(path, TRAIT_PUBLISHING))
        return " were never confirmed";
    bool arrived = (measures_get(run, "latency.delivery.max").range.censored & CENSORED_BY_LOSS) == 0;
    return arrived && measure_is(path, "latency.completion.*") ? " were delivered, but never finished"
                                                               : " never arrived";
}

/* "the queue orders" for the first queue in which this cut the measure short. The caller frees it. */
static char *queue_words(const struct scenario *scenario, const struct measures *run, const char *path,
                         unsigned censored)
{
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
        g_autofree char *scope = g_strconcat(subject, ".", NULL), *own = g_strconcat(scope, path, NULL);
        bool is_its_own = strncmp(path, scope, strlen(scope)) == 0;
        if (is_its_own || (measures_get(run, own).range.censored & censored) != 0)
            return g_strconcat("the queue ", scenario->queues[queue].name, NULL);
    }
    return g_strdup("the cluster");
}

/* The name of the only fault that lasted until the drain. The caller frees it. */
static char *repair_words(const struct scenario *scenario, const GArray *spans)
{
    const char *name = NULL;
    guint count = 0;
    for (guint i = 0; spans != NULL && i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (span->end_ns >= scenario->duration_ns && count++ == 0)
            name = scenario->faults[span->fault].name;
    }
    return count == 1 ? g_strdup_printf("the drain ended the fault '%s' before ", name)
                      : g_strdup("the drain ended the faults before ");
}

/* The event that the measure waits for; NULL: the return of the service. */
static const char *awaited_words(const char *path)
{
    static const char *const rows[][2] = {
        {"messages.stuck system.stuck_max", " had taken its messages back from the hanging consumer"},
        {"detector.detections|detection_time.**", " had detected the fault"},
        {"queues.*.in_sync_min", " had detected the fault"},
        {"detector.**", " had corrected its suspicions"},
        {"availability.*.connections_lost", " had lost or regained its silent connections"},
        {"failover.** longest_failover.*", " had finished its failover"},
        {"elections.*", " had finished its failover"},
        {"queues.*.leader_changes", " had finished its failover"},
        {"two_primaries", " had agreed on one leader"},
        {"outage.drain_time", " had cleared its backlog"},
        {"disks.*", " had repaired its replicas"}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (measure_is(path, rows[i][0]))
            return rows[i][1];
    return NULL;
}

char *cut_reason(const struct scenario *scenario, const struct measures *run, const char *path)
{
    if (routing_censors(run, path))
        return g_strdup("publishes still matched no queue when the load ended");
    if (measure_is_on_time(path) && path_cut(run, path) == CENSORED_BY_RUN_END)
        return g_strdup("the run ended before the deadline of jobs that were still open");
    g_autofree char *repair = repair_words(scenario, run->fault_spans);
    const char *event = awaited_words(path);
    bool grows = ((measures_get(run, "latency.confirm.max").range.censored |
                   measures_get(run, "latency.completion.max").range.censored) &
                  CENSORED_BY_LOAD_END) != 0;
    const struct {
        unsigned censored;
        const char *before, *after;
    } rows[] = {{grows ? CENSORED_BY_LOAD_END : 0, "the load ended while a fault still slowed ", ""},
                {poison_loops(scenario, run, path) ? CENSORED_BY_RUN_END : 0,
                 "consumers reject the poison messages of ", " again and again, so no longer run would finish them"},
                {CENSORED_BY_REPAIR, repair, event != NULL ? event : " had recovered"},
                {CENSORED_BY_PAUSE, "a pause kept a producer from sending to ", " until the run ended"},
                {event != NULL ? CENSORED_BY_RUN_END : 0, "the run ended before ", event},
                {CENSORED_BY_DOWNTIME, "", " was still down when the run ended"},
                {CENSORED_BY_LOOP, "a group was still repeating the same messages of ", " when the run ended"},
                {CENSORED_BY_RUN_END, "the run ended while clients were still waiting for ", ""},
                {measure_is(path, "outage.drain_time") ? CENSORED_BY_LOAD_END : 0, "the load ended before ", event},
                {CENSORED_BY_LOAD_END, "the load ended before a client saw ", " recover"},
                {CENSORED_BY_LOSS, "some messages of ", loss_words(run, path)},
                {CENSORED_BY_SCALE, "only a part of ", " was simulated"}};
    unsigned censored = path_cut(run, path);
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        if ((censored & rows[i].censored) == 0)
            continue;
        g_autofree char *queue = queue_words(scenario, run, path, rows[i].censored);
        return g_strconcat(rows[i].before, queue, rows[i].after, NULL);
    }
    return NULL;
}

char *reason_of_run(const char *reason, uint64_t seed, size_t runs)
{
    return runs > 1 ? g_strdup_printf("%s" CENSORED_IN_SEED "%" G_GUINT64_FORMAT, reason, seed) : g_strdup(reason);
}

/* ---- remedies ---- */

static bool all_faults_repeat(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (!scenario->faults[i].recurring)
            return false;
    return true;
}

static bool load_follows_duration(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].messages == 0)
            return true;
    return false;
}

/* Whether wipes have deleted a queue from real nodes. No client declares it again. */
static bool queues_are_gone(const struct scenario *scenario, const struct measures *run)
{
    node_set wiped = 0;
    for (guint i = 0; scenario->broker.name != NULL && run->fault_spans != NULL && i < run->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(run->fault_spans, struct fault_span, i);
        bool surely = scenario->faults[span->fault].wipe && scenario->faults[span->fault].wipe_ppm == 0;
        for (uint32_t at = 0; surely && at < MIN(span->target_count, SPAN_TARGETS); at++)
            wiped |= span->targets[at].actor < scenario->node_count ? node_bit(span->targets[at].actor) : 0;
    }
    for (uint32_t i = 0; wiped != 0 && i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        if (queue->replication == REPLICATION_ACTIVE
                ? g_str_equal(scenario->broker.name, "nats") && (queue->replicas & wiped) != 0
                : wiped == nodes_below(scenario->node_count))
            return true;
    }
    return false;
}

/* Whether a real cluster has had more time after its last fault than any of its waits needs. */
static bool recovery_is_overdue(const struct scenario *scenario, const struct measures *run)
{
    int64_t calm_ns = 0;
    for (guint i = 0; run->fault_spans != NULL && i < run->fault_spans->len; i++)
        calm_ns = MAX(calm_ns, g_array_index(run->fault_spans, struct fault_span, i).end_ns);
    return scenario->broker.name != NULL && calm_ns > 0 &&
           seconds(scenario->duration_ns - calm_ns) >
               fmax(scenario_timeout_longest_s(scenario, false) + RECOVERY_S, PATIENCE_S);
}

struct remedy {
    const char *key;                      /* to raise; NULL: none */
    double length_s;                      /* its new value */
    bool keeps_faults;                    /* the drain must repair nothing */
    const struct scenario_fault *endless; /* it lasted until the cut, and has no end; NULL: none */
};

/* The key is raised beyond the end of each fault. After a fault without one, it is raised until all timeouts have run
 * out, and no further. */
static struct remedy remedy_raising(const struct scenario *scenario, const struct measures *run, unsigned censored,
                                    bool load)
{
    struct faults_left left = faults_left(scenario, run);
    double present_s = seconds(load ? scenario->duration_ns : scenario->drain_ns);
    struct remedy remedy = {load ? "duration" : "drain.for", .length_s = fmax(LONGER * present_s, LONGER_LEAST_S)};
    bool repaired = (censored & CENSORED_BY_REPAIR) != 0;
    double watched_s = seconds(scenario->duration_ns) + (load || scenario->heal ? 0 : present_s);
    remedy.keeps_faults = repaired && !load;
    if (left.ending != NULL)
        remedy.length_s = fmax(remedy.length_s, left.end_s + RECOVERY_S);
    if (left.endless == NULL || left.end_s > watched_s ||
        (!repaired && (scenario->heal || fault_effects(left.endless) == FAULT_DELAYS)))
        return remedy;
    bool hangs = measures_get(run, "system.stuck_max").range.censored != 0;
    double wait_s = scenario_timeout_longest_s(scenario, hangs) + RECOVERY_S;
    remedy.endless = left.endless;
    remedy.length_s = fmax(remedy.length_s, 100 * floor(((load ? left.begin_s : 0) + wait_s) / 100 + 1));
    remedy.key = watched_s - left.begin_s > fmax(wait_s, PATIENCE_S) ? NULL : remedy.key;
    return remedy;
}

/* A measure that more load would dilute keeps its messages, so that the exact value lies in its range. */
static struct remedy remedy_find(const struct scenario *scenario, const struct measures *run, const char *path)
{
    unsigned censored = path_cut(run, path);
    bool repaired = (censored & CENSORED_BY_REPAIR) != 0;
    if (scenario->guest != NULL || (censored & CENSORED_BY_LOOP) != 0 || poison_loops(scenario, run, path) ||
        queues_are_gone(scenario, run) || ((censored & CENSORED_BY_RUN_END) == 0 && recovery_is_overdue(scenario, run)))
        return (struct remedy){0};
    if (storm_censors(scenario, run, path) || routing_censors(run, path))
        return (struct remedy){0};
    if (repaired && all_faults_repeat(scenario))
        return (struct remedy){.keeps_faults = true};
    if (repaired || ((censored & CENSORED_BY_LOAD_END) != 0 && load_follows_duration(scenario)) ||
        censored == CENSORED_BY_DOWNTIME)
        return remedy_raising(scenario, run, censored, !measure_has(path, TRAIT_DILUTED));
    return (censored & CENSORED_BY_RUN_END) != 0 ? remedy_raising(scenario, run, censored, false) : (struct remedy){0};
}

char *censored_remedy(const struct scenario *scenario, const struct measures *run, const char *path)
{
    struct remedy remedy = remedy_find(scenario, run, path);
    if (remedy.key == NULL)
        return remedy.keeps_faults && remedy.endless == NULL ? g_strdup("--set drain.heal=none") : NULL;
    return g_strdup_printf("%s--set %s=%.0fs", remedy.keeps_faults ? "--set drain.heal=none " : "", remedy.key,
                           ceil(remedy.length_s));
}

char *censored_advice(const struct scenario *scenario, const struct measures *run, const char *path)
{
    const struct scenario_fault *endless = remedy_find(scenario, run, path).endless;
    g_autofree char *options = censored_remedy(scenario, run, path);
    if (queues_are_gone(scenario, run))
        return g_strdup(". The wipe has deleted the queues, so a longer run would not help");
    if (storm_censors(scenario, run, path))
        return g_strdup(". To end the redeliveries, raise 'consumer-timeout' or lower 'prefetch'");
    if (endless == NULL)
        return longer_run_words(options);
    if (options != NULL)
        return g_strdup_printf(
            ". The fault '%s' has no end. To see whether the service returns without a repair, add %s", endless->name,
            options);
    return g_strdup_printf(". The fault '%s' has no end and all timeouts have run out, so the wait may have no end "
                           "either. To end the fault, give it a length, such as '%s: 30s'",
                           endless->name, endless->kind->ends_with);
}
