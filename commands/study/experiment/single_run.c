/* Runs or repeats one seed, and collects its measures, its broken properties and the outcome of each fault. */
#include "commands/study/experiment/single_run.h"

#include "analysis/measures/latency_bins.h"
#include "analysis/measures/outages.h"
#include "analysis/measures/recorder_copy.h"
#include "commands/cli/cli.h"
#include "commands/study/experiment/prefault_snapshot.h"
#include "models/base/inlining.h"
#include "models/base/units.h"

struct observer {
    struct recorder *recorder;
    struct run_result *result;
    const struct scenario *scenario;
    node_set *unnoticed; /* by fault of a disk: bit per node that it has hit, and that has not noticed it yet */
};

/* A fault of a disk tests nothing until a node finds the damage or gets an error. So only this counts as an
 * occurrence. */
NOT_INLINED
static void disk_faults_notice(struct observer *observer, const struct observation *seen)
{
    if (seen->kind != OBSERVE_DAMAGE_FOUND && seen->kind != OBSERVE_DISK_FAILED)
        return;
    uint8_t disk = seen->kind == OBSERVE_DAMAGE_FOUND ? FAULT_DAMAGES_DISK : FAULT_FAILS_DISK;
    for (guint fault = 0; fault < observer->scenario->fault_count; fault++)
        if (observer->scenario->faults[fault].kind->disk == disk && (observer->unnoticed[fault] >> seen->actor & 1))
            observer->result->faults[fault].injected = 1;
}

/* False: the event is no begin or end of a fault of a disk. */
static bool disk_fault_note(struct observer *observer, const struct history_event *event)
{
    bool begins = event->kind == HISTORY_FAULT_BEGINS, ends = event->kind == HISTORY_FAULT_ENDS;
    uint8_t disk = begins || ends ? observer->scenario->faults[event->fault].kind->disk : 0;
    struct history_event idle = *event;
    idle.kind = HISTORY_FAULT_SKIPPED;
    idle.value = disk == FAULT_DAMAGES_DISK ? SKIP_UNREAD : SKIP_UNUSED;
    if (disk != 0 && begins) {
        observer->unnoticed[event->fault] |= node_bit(event->actor);
        fault_outcomes_note(observer->result->faults, &idle);
    } else if (disk == FAULT_FAILS_DISK) {
        observer->unnoticed[event->fault] &= ~node_bit(event->actor);
    }
    return disk != 0;
}

NOT_INLINED
static void observer_note(struct observer *observer, const struct history_event *event)
{
    if (!disk_fault_note(observer, event))
        fault_outcomes_note(observer->result->faults, event);
    if (event->kind != HISTORY_BREACH)
        return;
    for (struct property_set left = event->verdict->breached; properties_any(left);) {
        enum property property = properties_take(&left);
        struct breach *first = run_breach_entry(observer->result, property);
        bool violated = properties_has(event->verdict->violated, property);
        if (violated ? first->violations == 0 : first->time_ns == NS_NEVER)
            *first = (struct breach){.time_ns = event->time_ns,
                                     .message = violated ? event->verdict->violation : event->verdict->message,
                                     .mismatch = verdict_mismatch(event->verdict, property, violated)};
        if (violated)
            first->violations += event->verdict->violations;
    }
}

static void observer_sink(void *context, const struct history_event *event)
{
    struct observer *observer = context;
    if (event->kind == HISTORY_OBSERVED && event->observation->kind >= OBSERVE_DAMAGED)
        disk_faults_notice(observer, event->observation);
    else if (event->kind != HISTORY_OBSERVED && event->kind != HISTORY_TRANSITION)
        observer_note(observer, event);
    recorder_sink(observer->recorder, event);
}

static void observer_sink_with_guest(void *context, const struct history_event *event)
{
    observer_sink(context, event);
    guest_judge.recorded(((struct observer *)context)->result->program_verdict, event);
}

/* A run that stopped early has no end event, so this adds one. */
static void run_end_early(struct run_result *result, struct observer *observer, const struct engine_end *end)
{
    observer_sink(observer, &(struct history_event){.time_ns = end->now_ns, .kind = HISTORY_PHASE, .value = PHASE_END});
    result->totals.simulated_ns = end->now_ns;
    result->failure = end->limited ? g_strdup("too many events") : end->failure;
    result->broken = end->broken;
}

void run_result_free(struct run_result *result)
{
    if (result == NULL)
        return;
    measures_free(result->measures);
    if (result->program_verdict != NULL)
        guest_judge.free(result->program_verdict);
    g_free(result->breaches);
    g_free(result->faults);
    g_free(result->busy);
    g_clear_pointer(&result->latencies, g_array_unref);
    real_history_free(result->history);
    prefault_snapshot_free(result->beginning);
    g_free(result->failure);
    g_free(result);
}

static struct run_result *run_simulated(const struct world_shape *shape, guint64 seed, gboolean may_cut,
                                        guint64 events_max, struct run_detail detail, gint64 *ret_cut_ns)
{
    const struct measure_names *names = detail.names;
    struct run_result *result = g_new0(struct run_result, 1);
    gint64 began_us = g_get_monotonic_time();
    result->seed = seed;
    result->faults = g_new0(struct fault_outcome, shape->scenario->fault_count);
    g_autofree node_set *unnoticed = g_new0(node_set, shape->scenario->fault_count);
    struct observer observer = {.recorder = recorder_new(shape->scenario, shape->node_count, shape->client_count),
                                .result = result,
                                .scenario = shape->scenario,
                                .unnoticed = unnoticed};
    result->busy = names == NULL ? g_new0(struct busy_times, shape->scenario->consumer_count) : NULL;
    struct simulator_options options = {
        .seed = seed, .sink = observer_sink, .sink_context = &observer, .busy = result->busy, .sorts = detail.sorts};
    options.applied = detail.applied;
    options.applied_context = detail.context;
    if (shape->guest != 0) {
        CHECK(&guest_judge != NULL);
        result->program_verdict = guest_judge.begin(shape, observer.recorder);
        options.sink = observer_sink_with_guest;
    }
    const struct engine_limits limits = {events_max, NS_NEVER, may_cut, detail.idle_ends, detail.underway};
    struct engine_end end = detail.beginning
                                ? prefault_snapshot_take(shape, &options, limits, observer.recorder, &result->beginning)
                                : engine_simulate(shape, &options, limits);
    result->totals = end.totals;
    if (end.failure != NULL || (end.limited && !may_cut))
        run_end_early(result, &observer, &end);
    if (end.limited && may_cut) {
        *ret_cut_ns = end.now_ns;
        g_clear_pointer(&result, run_result_free);
    } else {
        if (result->program_verdict != NULL)
            result->guest = guest_judge.end(result->program_verdict, result->failure == NULL);
        result->measures = names != NULL ? recorder_measures_compact(observer.recorder, &result->totals, names)
                                         : recorder_measures(observer.recorder, &result->totals);
        if (result->program_verdict != NULL)
            result->measures->program = guest_judge.measures(result->program_verdict);
        result->latencies = detail.latencies ? latency_bins_of(observer.recorder) : NULL;
        result->wall_us = g_get_monotonic_time() - began_us;
    }
    recorder_free(observer.recorder);
    return result;
}

struct run_result *run_within(const struct world_shape *shape, guint64 seed, gboolean may_cut, guint64 events_max,
                              struct run_detail detail, gint64 *ret_cut_ns)
{
    if (!scenario_is_real(shape->scenario))
        return run_simulated(shape, seed, may_cut, events_max, detail, ret_cut_ns);
    struct run_result *result =
        events_max == 0 ? real_engine.judge(shape, seed, NULL) : real_run(shape, seed, may_cut ? REAL_MAY_CUT : 0);
    if (result != NULL && !detail.latencies)
        g_clear_pointer(&result->latencies, g_array_unref);
    return result;
}

struct run_result *run_one(const struct world_shape *shape, guint64 seed, gboolean may_cut, gint64 *ret_cut_ns)
{
    return run_within(shape, seed, may_cut, G_MAXUINT64, (struct run_detail){0}, ret_cut_ns);
}

struct run_result *run_one_short(const struct world_shape *shape, guint64 seed, guint64 events_max)
{
    gint64 cut_ns;
    if (scenario_is_real(shape->scenario))
        return real_run(shape, seed, REAL_MAY_CUT | REAL_TENTATIVE);
    return run_within(shape, seed, TRUE, events_max, (struct run_detail){0}, &cut_ns);
}

struct run_result *run_one_bounded(const struct world_shape *shape, guint64 seed, guint64 events_max)
{
    return run_one_watched(shape, seed, events_max, NULL, NULL);
}

struct run_result *run_one_watched(const struct world_shape *shape, guint64 seed, guint64 events_max,
                                   action_watcher *applied, void *context)
{
    const struct run_detail detail = {.applied = applied, .context = context};
    return run_within(shape, seed, FALSE, events_max, detail, &(gint64){0});
}

struct run_result *run_one_searched(const struct world_shape *shape, guint64 seed, guint64 events_max, bool idle_ends,
                                    struct step_sorts *sorts)
{
    gint64 cut_ns;
    return run_within(shape, seed, FALSE, events_max, (struct run_detail){.idle_ends = idle_ends, .sorts = sorts},
                      &cut_ns);
}

struct run_result *run_repeat(const struct world_shape *shape, guint64 seed, const GArray *occurrences,
                              int64_t until_ns, guint64 events_max)
{
    return run_repeat_from(shape, &(struct run_result){.seed = seed}, occurrences, NS_NEVER, until_ns, events_max);
}

/* A repetition that has failed leaves its simulator in the middle of a step. */
static bool beginning_serves(const struct prefault_snapshot *beginning, int64_t until_ns, guint64 events_max)
{
    return beginning != NULL && beginning->until_ns < until_ns && beginning->events < events_max &&
           simulator_can_save(beginning->sim);
}

guint64 run_saved_events(const struct run_result *run, int64_t until_ns)
{
    return beginning_serves(run->beginning, until_ns, G_MAXUINT64) ? run->beginning->events : 0;
}

/* Stops at a whole second after `due_ns` if all messages until then were served in time, and lowers the limit to it. */
static struct engine_end repetition_continue(struct simulator *sim, struct recorder *recorder, int64_t due_ns,
                                             struct engine_limits *limits)
{
    struct engine_limits early = *limits;
    early.last_ns = ns_later(due_ns, NS_PER_S + NS_PER_S / 10) / NS_PER_S * NS_PER_S;
    if (due_ns == NS_NEVER || early.last_ns >= limits->last_ns)
        return engine_continue(sim, *limits);
    struct engine_end ended = engine_continue(sim, early);
    if (!ended.limited || ended.failure != NULL || recorder_served_in_time(recorder, due_ns)) {
        *limits = early;
        return ended;
    }
    return engine_continue(sim, *limits);
}

struct run_result *run_repeat_from(const struct world_shape *shape, const struct run_result *run,
                                   const GArray *occurrences, int64_t due_ns, int64_t until_ns, guint64 events_max)
{
    const struct prefault_snapshot *from =
        beginning_serves(run->beginning, until_ns, events_max) ? run->beginning : NULL;
    const struct scenario *scenario = shape->scenario;
    static const struct occurrence none;
    struct run_result *result = g_new0(struct run_result, 1);
    struct recorder *recorder =
        from != NULL ? recorder_copy(from->recorder) : recorder_new(scenario, shape->node_count, shape->client_count);
    result->seed = run->seed;
    result->busy = from != NULL ? g_memdup2(from->busy, scenario->consumer_count * sizeof *from->busy)
                                : g_new0(struct busy_times, scenario->consumer_count);
    struct simulator_options options = {
        .seed = run->seed,
        .sink = recorder_sink,
        .sink_context = recorder,
        .occurrences = occurrences->len > 0 ? &g_array_index(occurrences, struct occurrence, 0) : &none,
        .occurrence_count = occurrences->len,
        .busy = result->busy};
    struct engine_limits limits = {.events = events_max, .last_ns = until_ns, .may_cut = true};
    if (from != NULL)
        engine_restore(from->sim, from->saved, &options);
    struct simulator *sim = from != NULL ? from->sim : engine_begin(shape, &options);
    struct engine_end ended = repetition_continue(sim, recorder, due_ns, &limits);
    if (from == NULL)
        simulator_free(sim);
    until_ns = limits.last_ns;
    result->totals = ended.totals;
    gboolean in_time = ended.limited && result->totals.events < events_max && !cli_interrupted();
    if (in_time) {
        result->totals.simulated_ns = until_ns;
        struct history_event end = {.time_ns = until_ns, .kind = HISTORY_PHASE, .value = PHASE_END};
        recorder_sink(recorder, &end);
    }
    if (in_time || (!ended.limited && ended.failure == NULL))
        result->measures = recorder_measures(recorder, &result->totals);
    g_free(ended.failure);
    recorder_free(recorder);
    return result;
}

/* All runs of a scenario have the same measures, even one without events. */
void experiment_name_measures(struct experiment *experiment)
{
    if (!g_once_init_enter(&experiment->names))
        return;
    struct run_result *empty = run_one_bounded(experiment->shape, experiment->scenario->seed, 0);
    g_once_init_leave(&experiment->names, measure_names_new(empty->measures));
    run_result_free(empty);
}

/* Reports need all details of only a few runs. runs_restore() repeats these. */
void run_compact(struct experiment *experiment, struct run_result *result)
{
    if (result->measures->values != NULL)
        return;
    if (g_once_init_enter(&experiment->names))
        g_once_init_leave(&experiment->names, measure_names_new(result->measures));
    g_clear_pointer(&result->busy, g_free);
    g_clear_pointer(&result->history, real_history_free);
    result->measures = measures_compact(result->measures, experiment->names, experiment->scenario);
}

struct run_result *experiment_run_compact(struct experiment *experiment, guint64 seed)
{
    struct run_result *result = run_one_bounded(experiment->shape, seed, G_MAXUINT64);
    run_compact(experiment, result);
    return result;
}
