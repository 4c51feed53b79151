/* See forks.h. */
#include "commands/study/explain/trials/forks.h"

#include "analysis/measures/outages.h"
#include "analysis/measures/recorder_copy.h"
#include "models/base/units.h"

enum { OCCURRENCES_LEAST = 3 }; /* with fewer, too few reruns share their first faults */

struct fork {
    struct prefault_snapshot *snapshot;
    guint64 bytes;
    bool omitted[]; /* by occurrence, in the rerun that saved it */
};

struct rerun {
    const struct world_shape *shape;
    struct simulator_options options;
    struct recorder *recorder;
    struct simulator *sim;
    bool owns_sim;
};

/* ---- forks ---- */

static void forks_drop(struct forks *forks, GList *link)
{
    struct fork *fork = link->data;
    forks->bytes -= fork->bytes;
    forks->saved = g_list_delete_link(forks->saved, link);
    prefault_snapshot_discard(fork->snapshot);
    g_free(fork);
}

void forks_clear(struct forks *forks)
{
    while (forks->saved != NULL)
        forks_drop(forks, forks->saved);
    g_clear_pointer(&forks->start, prefault_snapshot_free);
}

/* A fault that waits for an event can begin earlier than it did in the first run. */
static bool fork_has_faults_of(const struct fork *fork, const struct rerun *rerun)
{
    for (uint32_t i = 0; i < rerun->options.occurrence_count; i++) {
        const struct occurrence *one = &rerun->options.occurrences[i];
        bool may_have_begun =
            one->begin_ns <= fork->snapshot->until_ns || rerun->shape->scenario->faults[one->fault].when.given;
        if (may_have_begun && one->omitted != fork->omitted[i])
            return false;
    }
    return true;
}

/* The latest fork within the limits from which the rerun can resume, or else `first`. */
static const struct prefault_snapshot *forks_choose(const struct forks *forks, const struct rerun *rerun,
                                                    struct engine_limits limits, const struct prefault_snapshot *first)
{
    for (const GList *link = forks->saved; link != NULL; link = link->next) {
        const struct fork *fork = link->data;
        if (fork_has_faults_of(fork, rerun) && prefault_snapshot_serves(fork->snapshot, limits.last_ns, limits.events))
            return fork->snapshot;
    }
    return first;
}

/* The next rerun usually resembles this one, so the forks of others go. The latest go first, as they fit the fewest. */
static bool forks_make_room(struct forks *forks, const struct rerun *rerun, guint64 bytes)
{
    for (GList *link = forks->saved, *next; link != NULL && forks->bytes + bytes > forks->limits.bytes; link = next) {
        next = link->next;
        if (!fork_has_faults_of(link->data, rerun))
            forks_drop(forks, link);
    }
    return forks->bytes + bytes <= forks->limits.bytes;
}

static gint latest_first(gconstpointer a, gconstpointer b)
{
    const struct fork *one = a, *other = b;
    return one->snapshot->until_ns > other->snapshot->until_ns ? -1 : 1;
}

static guint64 rerun_bytes(const struct rerun *rerun)
{
    return simulator_state_bytes(rerun->sim) + recorder_bytes(rerun->recorder) +
           rerun->shape->scenario->consumer_count * sizeof *rerun->options.busy;
}

static void forks_add(struct forks *forks, const struct rerun *rerun, int64_t now_ns)
{
    guint64 bytes = rerun_bytes(rerun);
    if (bytes > forks->limits.bytes / 2 || !forks_make_room(forks, rerun, bytes))
        return;
    struct prefault_snapshot *snapshot = prefault_snapshot_new(rerun->sim, &rerun->options, rerun->recorder, now_ns);
    if (snapshot == NULL)
        return;
    struct fork *fork = g_malloc(sizeof *fork + rerun->options.occurrence_count * sizeof(bool));
    fork->snapshot = snapshot;
    fork->bytes = bytes;
    for (uint32_t i = 0; i < rerun->options.occurrence_count; i++)
        fork->omitted[i] = rerun->options.occurrences[i].omitted;
    forks->bytes += bytes;
    forks->saved = g_list_insert_sorted(forks->saved, fork, latest_first);
}

/* A snapshot fits only its own simulator. So the first rerun saves its start, and the others share its simulator. */
static void forks_adopt(struct forks *forks, struct rerun *rerun)
{
    guint64 bytes = rerun_bytes(rerun);
    if (bytes <= forks->limits.bytes / 2)
        forks->start = prefault_snapshot_new(rerun->sim, &rerun->options, rerun->recorder, -1);
    if (forks->start == NULL)
        return;
    forks->bytes += bytes;
    rerun->owns_sim = false;
}

/* Simulates up to the last fault within the limits. It pauses at whole seconds, as the engine does anyway, so a limit
 * of events stops the rerun at the same event. */
static void forks_save_along(struct forks *forks, const struct rerun *rerun, struct engine_limits limits)
{
    int64_t end_ns = MIN(limits.last_ns, rerun->shape->scenario->duration_ns);
    guint64 saved_events = simulator_totals(rerun->sim)->events;
    for (uint32_t i = 0; i < rerun->options.occurrence_count; i++) {
        limits.last_ns = (rerun->options.occurrences[i].begin_ns - 1) / NS_PER_S * NS_PER_S;
        if (limits.last_ns <= simulator_now(rerun->sim) || limits.last_ns >= end_ns)
            continue;
        struct engine_end end = engine_continue(rerun->sim, limits);
        g_free(end.failure);
        if (!end.limited || end.totals.events >= limits.events || cli_interrupted())
            return;
        if (end.totals.events - saved_events < forks->limits.events_between)
            continue;
        saved_events = end.totals.events;
        forks_add(forks, rerun, limits.last_ns);
    }
}

/* ---- reruns ---- */

static struct rerun rerun_of(const struct world_shape *shape, guint64 seed, const GArray *occurrences)
{
    static const struct occurrence none;
    const struct simulator_options options = {
        .seed = seed,
        .only_measures = true, /* so `messages.forgotten` stays 0, and no cause is sought for it */
        .sink = recorder_sink,
        .occurrences = occurrences->len > 0 ? &g_array_index(occurrences, struct occurrence, 0) : &none,
        .occurrence_count = occurrences->len};
    return (struct rerun){.shape = shape, .options = options};
}

static void rerun_begin(struct rerun *rerun)
{
    const struct world_shape *shape = rerun->shape;
    rerun->options.sink_context = rerun->recorder =
        recorder_new(shape->scenario, shape->node_count, shape->client_count);
    rerun->options.busy = g_new0(struct busy_times, shape->scenario->consumer_count);
    rerun->sim = engine_begin(shape, &rerun->options);
    rerun->owns_sim = true;
}

static void rerun_resume(struct rerun *rerun, const struct prefault_snapshot *from)
{
    rerun->options.sink_context = rerun->recorder = recorder_copy(from->recorder);
    rerun->options.busy = g_memdup2(from->busy, rerun->shape->scenario->consumer_count * sizeof *from->busy);
    rerun->sim = from->sim;
    engine_restore(rerun->sim, from->saved, &rerun->options);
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

static struct run_result *rerun_finish(const struct rerun *rerun, int64_t due_ns, int64_t until_ns, guint64 events_max)
{
    struct engine_limits limits = {.events = events_max, .last_ns = until_ns, .may_cut = true};
    struct engine_end ended = repetition_continue(rerun->sim, rerun->recorder, due_ns, &limits);
    if (rerun->owns_sim)
        simulator_free(rerun->sim);
    struct run_result result = {.seed = rerun->options.seed, .totals = ended.totals, .busy = rerun->options.busy};
    bool in_time = ended.limited && ended.totals.events < events_max && !cli_interrupted();
    if (in_time) {
        result.totals.simulated_ns = limits.last_ns;
        struct history_event end = {.time_ns = limits.last_ns, .kind = HISTORY_PHASE, .value = PHASE_END};
        recorder_sink(rerun->recorder, &end);
    }
    if (in_time || (!ended.limited && ended.failure == NULL))
        result.measures = recorder_measures(rerun->recorder, &result.totals);
    g_free(ended.failure);
    recorder_free(rerun->recorder);
    return g_memdup2(&result, sizeof result);
}

struct run_result *run_repeat(const struct world_shape *shape, guint64 seed, const GArray *occurrences,
                              int64_t until_ns, guint64 events_max)
{
    struct rerun rerun = rerun_of(shape, seed, occurrences);
    rerun_begin(&rerun);
    return rerun_finish(&rerun, NS_NEVER, until_ns, events_max);
}

struct run_result *forks_repeat(struct forks *forks, const struct world_shape *shape, const GArray *occurrences,
                                int64_t due_ns, int64_t until_ns, guint64 events_max)
{
    struct rerun rerun = rerun_of(shape, forks->run->seed, occurrences);
    const struct engine_limits shared = {.events = events_max, .last_ns = MIN(due_ns, until_ns), .may_cut = true};
    const struct prefault_snapshot *first = forks->run->beginning != NULL ? forks->run->beginning : forks->start;
    if (prefault_snapshot_serves(first, until_ns, events_max))
        rerun_resume(&rerun, forks_choose(forks, &rerun, shared, first));
    else
        rerun_begin(&rerun);
    forks->skipped_events += simulator_totals(rerun.sim)->events;
    bool pays = occurrences->len >= OCCURRENCES_LEAST;
    if (pays && first == NULL)
        forks_adopt(forks, &rerun);
    if (pays && !rerun.owns_sim)
        forks_save_along(forks, &rerun, shared);
    return rerun_finish(&rerun, due_ns, until_ns, events_max);
}

guint64 run_saved_events(const struct run_result *run, int64_t until_ns)
{
    return prefault_snapshot_serves(run->beginning, until_ns, G_MAXUINT64) ? run->beginning->events : 0;
}
