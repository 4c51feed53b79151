/* Lets `crashq run`, `compare`, `hunt`, `shrink` and `replay` use a real broker in virtual time in place of the
 * simulator. They call it through a table of functions (struct real_engine).
 *
 * evaluate.c checks each run, as for `crashq live`. Because these runs are repeatable, this file adds a fingerprint, a
 * verdict on a cluster that never recovers, and a time for each failure, from which a reduction begins. */
#include "real/brokers/virtual/internal.h"

#include "models/base/digest.h"
#include "sim/world/real_loss.h"

#define FAULT_AT_NS (2 * NS_PER_MS) /* the targets of one fault are logged within this time */

struct real_outcome {
    struct live_outcome live;
};

/* ---- installations ---- */

struct found {
    struct real_broker public;
    const struct live_broker *broker;
    struct installation installation;
};

/* NULL: the file cannot be read. */
static char *file_sha256(const char *path)
{
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);
    g_autoptr(GBytes) bytes = file != NULL ? g_mapped_file_get_bytes(file) : NULL;
    return bytes != NULL ? g_compute_checksum_for_bytes(G_CHECKSUM_SHA256, bytes) : NULL;
}

static struct found *found_new(const struct scenario_broker *wanted)
{
    struct found found = {.broker = live_broker_named(wanted->name)};
    if (!live_installation_find(found.broker, wanted->dir, &found.installation)) {
        installation_clear(&found.installation);
        return NULL;
    }
    found.public = (struct real_broker){.title = found.broker->title,
                                        .version = found.installation.version,
                                        .server = found.installation.server,
                                        .runtime = found.installation.runtime_version,
                                        .node_bytes_max = found.broker == &live_nats ? 100U << 20 : 600U << 20};
    if (found.broker == &live_nats)
        found.public.sha256 = file_sha256(found.installation.server);
    for (enum property property = 0; property < PROPERTY_COUNT; property++)
        if (found.broker->unpromised[property])
            properties_add(&found.public.unpromised, property);
    return g_memdup2(&found, sizeof found);
}

/* A search starts programs, so each is made once. */
static const struct found *found_get(const struct scenario_broker *wanted)
{
    static GMutex mutex;
    static GHashTable *known;
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&mutex);
    g_autofree char *key = g_strconcat(wanted->name, " ", wanted->dir, NULL);
    known = known != NULL ? known : g_hash_table_new(g_str_hash, g_str_equal);
    struct found *found = g_hash_table_lookup(known, key);
    if (found == NULL && (found = found_new(wanted)) != NULL)
        g_hash_table_insert(known, g_steal_pointer(&key), found);
    return found;
}

static const struct real_broker *engine_find(const struct scenario_broker *wanted)
{
    const struct found *found = found_get(wanted);
    return found != NULL ? &found->public : NULL;
}

/* ---- runs ---- */

static struct live_plan plan_of(const struct world_shape *shape, guint64 seed)
{
    const struct found *found = found_get(&shape->scenario->broker);
    return (struct live_plan){shape, found->broker, found->installation, seed, true, true, .is_virtual = true};
}

static GPtrArray *engine_refusals(const struct world_shape *shape, const char *broker, const char *version)
{
    g_autofree char *own = g_strdup(version);
    return live_obstacles(&(struct live_plan){
        shape, live_broker_named(broker), {.version = own}, .delays = true, .resets = true, .is_virtual = true});
}

static GPtrArray *engine_notes(const struct world_shape *shape)
{
    struct live_plan plan = plan_of(shape, 0);
    return live_notes(&plan);
}

static char *engine_probe(const struct world_shape *shape)
{
    struct live_plan plan = plan_of(shape, shape->scenario->seed);
    return live_probe(&plan);
}

struct watch {
    const struct scenario *scenario;
    real_watcher *watcher;
    void *context;
};

static bool run_goes_on(void *context, const struct live_log *log)
{
    const struct watch *watch = context;
    g_autofree char *stage = live_stage_text(watch->scenario, log);
    return watch->watcher(watch->context, stage);
}

static void engine_free(struct real_outcome *outcome)
{
    live_outcome_clear(&outcome->live);
    g_free(outcome);
}

static struct real_outcome *engine_perform(const struct world_shape *shape, guint64 seed, real_watcher *watcher,
                                           void *context, char **ret_problem)
{
    struct live_plan plan = plan_of(shape, seed);
    struct real_outcome *outcome = g_new(struct real_outcome, 1);
    outcome->live = live_perform(&plan, run_goes_on, &(struct watch){shape->scenario, watcher, context});
    if (outcome->live.problem == NULL)
        return outcome;
    *ret_problem = g_steal_pointer(&outcome->live.problem);
    engine_free(outcome);
    return NULL;
}

/* ---- the history ---- */

static struct digest record_fold(struct digest running, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    const uint64_t words[] = {(uint64_t)event->time_ns,
                              event->kind,
                              event->fault,
                              event->actor,
                              event->value,
                              seen->kind,
                              seen->actor,
                              seen->connection,
                              seen->flags,
                              seen->tag,
                              seen->message.producer,
                              seen->message.sequence,
                              seen->message.route};
    return digest_fold(running, digest_bytes(words, sizeof words, 0));
}

/* The targets of one injection get one time, as in the simulator. It has whole milliseconds, because a real fault comes
 * a few microseconds late. */
static void injection_add(GArray *injections, struct history_event event)
{
    const struct history_event *last =
        injections->len > 0 ? &g_array_index(injections, struct history_event, injections->len - 1) : NULL;
    if (last != NULL && last->kind == event.kind && last->fault == event.fault &&
        event.time_ns - last->time_ns < FAULT_AT_NS)
        event.time_ns = last->time_ns;
    event.time_ns -= event.time_ns % NS_PER_MS;
    event.observation = NULL;
    g_array_append_val(injections, event);
}

static void history_complete(struct run_result *result, const struct world_shape *shape,
                             const struct live_outcome *live)
{
    struct history_event event;
    for (uint64_t i = 0; i < live_log_count(live->log); i++) {
        if (!live_log_at(live->log, i, &event))
            continue;
        result->totals.fingerprint = record_fold(result->totals.fingerprint, &event);
        if (event.kind != HISTORY_OBSERVED && event.kind != HISTORY_PHASE)
            injection_add(result->history->injections, event);
    }
    for (uint32_t i = 0; i < live->log->workload.count; i++) {
        const struct workload_record *record = &live->log->workload.records[i];
        const uint64_t words[] = {(uint64_t)record->operation.at_ns, record->operation.kind, record->answer,
                                  record->number};
        result->totals.fingerprint = digest_fold(result->totals.fingerprint, digest_bytes(words, sizeof words, 0));
    }
    if (live->of_command != NULL)
        result->totals.fingerprint =
            digest_fold(result->totals.fingerprint, digest_bytes(live->of_command, strlen(live->of_command), 0));
    else if (live->log->has_workload)
        result->history->operations = workload_listed(&live->log->workload);
    result->history->unanswered = workload_unanswered(&live->log->workload, &result->history->first_unanswered);
    for (uint32_t node = 0; node < shape->node_count; node++)
        result->history->was_slowed |= live->log->slowed_ns[node] != 0;
    g_autoptr(GDateTime) second = g_date_time_new_from_unix_utc(live->log->began_date_ns / NS_PER_S);
    g_autofree char *date = g_date_time_format(second, "%F %T");
    int micro = (int)(live->log->began_date_ns % NS_PER_S / NS_PER_US);
    for (uint32_t actor = 0; actor < shape->actor_count; actor++)
        g_ptr_array_add(result->history->logs,
                        live->outputs[actor] != NULL
                            ? g_strdup_printf(REAL_LOG_BEGAN "%s.%06d\n%s", date, micro, live->outputs[actor])
                            : NULL);
    if (live->of_command != NULL)
        g_ptr_array_add(result->history->logs, g_strdup(live->of_command));
}

/* ---- failures ---- */

/* A loss is certain only at the end of a run. But it has happened when a consumer processes a later message of the
 * same producer, and no earlier than the next fault after the publish. */
static void loss_date(struct run_result *result)
{
    const GArray *events = result->history->events, *injections = result->history->injections;
    if (!properties_has(result->breached, PROPERTY_DURABILITY))
        return;
    struct breach *breach = run_breach_entry(result, PROPERTY_DURABILITY);
    int64_t published_ns = NS_NEVER, injected_ns = NS_NEVER;
    for (guint i = 0; i < events->len && published_ns == NS_NEVER; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        if (event->kind == EVENT_PUBLISHED && message_same(&event->message, &breach->message))
            published_ns = event->time_ns;
    }
    for (guint i = 0; i < injections->len && injected_ns == NS_NEVER; i++) {
        const struct history_event *injection = &g_array_index(injections, struct history_event, i);
        if (injection->kind == HISTORY_FAULT_BEGINS && injection->time_ns >= published_ns)
            injected_ns = injection->time_ns;
    }
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        if (event->kind == EVENT_PROCESSED && event->time_ns >= injected_ns && event->queue == breach->message.route &&
            event->message.producer == breach->message.producer && event->message.sequence > breach->message.sequence)
            breach->time_ns = MIN(breach->time_ns, event->time_ns);
    }
}

/* Whether the cluster has had its time after the last fault, and this queue has made no progress in it. */
static bool queue_is_stuck(const struct live_plan *plan, const struct run_result *result, uint32_t queue)
{
    const struct scenario *scenario = plan->shape->scenario;
    const GArray *events = result->history->events;
    int64_t patience_ns = MAX(plan->shape->recovery_ns, REAL_PATIENCE_NS), stirred_ns = result->totals.disturbed_ns;
    if (plan->broker->redelivers != NULL)
        patience_ns = ns_later(patience_ns, scenario->queues[queue].rules.consumer_timeout_ns);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) /* it can be busy with one message */
        if (scenario->consumers[i].queue == queue)
            patience_ns = ns_later(patience_ns, variate_at(&scenario->consumers[i].service, UINT64_MAX));
    for (guint i = 0; i < events->len; i++) {
        const struct event *event = &g_array_index(events, struct event, i);
        if (event->queue == queue &&
            (event->kind == EVENT_ANSWERED || event->kind == EVENT_DELIVERED || event->kind == EVENT_PROCESSED))
            stirred_ns = MAX(stirred_ns, event->time_ns);
    }
    return scenario->heal && result->totals.simulated_ns - stirred_ns >= patience_ns;
}

/* The messages of `measure` still wait at the end. This breaks the promise if the queue is stuck, and otherwise leaves
 * it pending. Returns whether there are any. */
static bool waiting_judge(const struct live_plan *plan, struct run_result *result, uint32_t queue,
                          enum property property, const char *measure)
{
    g_autofree char *path = queue_measure_path(plan->shape->scenario, queue, measure);
    const struct witness *witness = measures_witness(result->measures, path);
    if (!(result_value(result, path) > 0))
        return false;
    if (!live_is_promised(plan->shape, plan->broker->unpromised, queue, property) ||
        properties_has(result->totals.violated, property))
        return true;
    if (witness == NULL || !queue_is_stuck(plan, result, queue)) {
        properties_add(&result->totals.pending, property);
        return true;
    }
    struct event event = event_new(EVENT_BROKEN, witness->message.producer);
    event.time_ns = result->totals.simulated_ns;
    event.message = witness->message;
    event.queue = event.message.route = (uint16_t)queue;
    event.value = property;
    g_array_append_val(result->history->events, event);
    int64_t overdue_ns = MIN(event.time_ns, witness->time_ns + REAL_PATIENCE_NS); /* later faults are no cause */
    *run_breach_entry(result, property) = (struct breach){overdue_ns, event.message, .violations = 1};
    properties_add(&result->totals.violated, property);
    result->totals.exercised[property] = result->totals.breaches[property] = 1;
    return true;
}

/* The judge leaves liveness untested while any message is open, also a lost one. */
static void liveness_judge(const struct live_plan *plan, const struct live_log *log, struct run_result *result)
{
    const struct scenario *scenario = plan->shape->scenario;
    uint64_t *tests = result->totals.exercised;
    bool answered = tests[PROPERTY_ANSWERED] > 0, delivered = tests[PROPERTY_DELIVERED] > 0, waits = false;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        if (!answered)
            waiting_judge(plan, result, queue, PROPERTY_ANSWERED, "messages.unanswered");
        if (delivered || !queue_has_consumers(scenario, queue))
            continue;
        waits |= waiting_judge(plan, result, queue, PROPERTY_DELIVERED,
                               log->uncounted ? "messages.missing" : "messages.kept");
    }
    if (!waits && !log->uncounted && tests[PROPERTY_NO_PHANTOM] > 0)
        tests[PROPERTY_DELIVERED] = 1;
}

/* A breach of the same property that the clients saw keeps its message. */
static void finding_judge(const struct live_log *log, struct run_result *result)
{
    const struct real_finding *found = &log->finding;
    result->totals.exercised[PROPERTY_RECOVERY] += log->inspected.nodes;
    result->totals.exercised[PROPERTY_REDUNDANCY_RETURNS] += log->inspected.queues;
    result->totals.exercised[PROPERTY_REPLICAS_AGREE] += log->inspected.messages;
    if (found->seen[0] == '\0' || properties_has(result->totals.violated, found->property))
        return;
    result->history->finding = *found;
    result->totals.exercised[found->property]++;
    result->totals.breaches[found->property]++;
    *run_breach_entry(result, found->property) =
        (struct breach){found->time_ns, {.route = EVENT_NO_QUEUE}, .violations = found->violated};
    if (found->violated)
        properties_add(&result->totals.violated, found->property);
}

/* Only the story of a message tells why it is lost, unless the verdict has words for it. */
static void damage_report(const struct world_shape *shape, struct run_result *result)
{
    const struct breach *first = run_breach(result, PROPERTY_DURABILITY);
    struct real_finding *found = &result->history->finding;
    for (guint i = 0; i < result->history->events->len && found->seen[0] == '\0'; i++) {
        const struct event *event = &g_array_index(result->history->events, struct event, i);
        if (event->kind != EVENT_LOST || event->value != LOST_DAMAGED ||
            !message_same(&event->message, &first->message))
            continue;
        g_autofree char *name = message_name(shape, &event->message);
        *found = (struct real_finding){.property = PROPERTY_DURABILITY,
                                       .violated = first->violations > 0,
                                       .time_ns = first->time_ns,
                                       .seen = "the queue offered it only with a damaged body"};
        g_snprintf(found->expected, sizeof found->expected, "the confirmed message %s keeps its bytes", name);
    }
}

static struct run_result *engine_judge(const struct world_shape *shape, guint64 seed,
                                       const struct real_outcome *outcome)
{
    struct live_plan plan = plan_of(shape, seed);
    if (outcome == NULL) {
        struct live_log *log = live_log_new();
        live_log_add(log, &(struct history_event){.kind = HISTORY_PHASE, .value = PHASE_END});
        struct run_result *empty = live_result(&plan, log);
        live_log_free(log);
        return empty;
    }
    struct run_result *result = live_result(&plan, outcome->live.log);
    history_complete(result, shape, &outcome->live);
    result->history->refuses_damage = outcome->live.log->refuses_damage;
    result->history->death = g_strdup(outcome->live.death);
    loss_date(result);
    liveness_judge(&plan, outcome->live.log, result);
    finding_judge(outcome->live.log, result);
    damage_report(shape, result);
    triage_report(shape->scenario, &outcome->live.log->workload, result->history);
    finding_report_add(&plan, &outcome->live, result);
    return result;
}

const struct real_engine real_engine = {.find = engine_find,
                                        .refusals = engine_refusals,
                                        .notes = engine_notes,
                                        .probe = engine_probe,
                                        .perform = engine_perform,
                                        .judge = engine_judge,
                                        .free = engine_free,
                                        .confines = confinement_is_available,
                                        .known_load = known_load};
