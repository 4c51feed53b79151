/* Records which outages and waits a run has cut short. Their measured lengths are only bounds (censored values). A run
 * has a load phase, in which producers publish, and then a drain, in which faults are repaired and queues empty.
 *
 *     load                  | drain                  |
 *              fault--------|                              the drain repairs the fault
 *              outage----------|. . . . . . .>             ... and so ends an outage that would have gone on
 *                 wait-------------------------------|. .> the run ends before the message arrives
 *
 * A length that is cut short is at least what was measured. A latency is a statistic of messages, so its lower end
 * counts each open wait as it stands, and its upper end counts each message that was cut short as infinitely slow.
 *
 * A fault that repeats is active at the end of some runs, however long they are. Its last occurrence cuts nothing short
 * if an earlier one did more harm. The same goes for rejections that come and go, and for a fault that only slows.
 * But a backlog behind such a fault grows for as long as the load lasts, so the fault must not outlast the load. */
#include "analysis/measures/censoring.h"

#include "analysis/jobs/totals.h"
#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/dead_letters.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/messages/pipeline.h"
#include "analysis/measures/outages.h"
#include "models/base/rate_curve.h"

static struct censoring *censoring_of(struct censoring **censoring)
{
    if (*censoring == NULL)
        *censoring = g_new0(struct censoring, 1);
    return *censoring;
}

void censoring_free(struct censoring *censoring)
{
    for (int kind = 0; censoring != NULL && kind < LATENCY_KINDS; kind++) {
        histogram_free(censoring->latency[kind].exact);
        histogram_free(censoring->latency[kind].least);
        histogram_free(censoring->latency[kind].vain);
    }
    for (int side = 0; censoring != NULL && side < 2; side++)
        g_clear_pointer(&censoring->hopes[side], g_array_unref);
    g_free(censoring);
}

static struct histogram *histogram_of(struct histogram **histogram)
{
    if (*histogram == NULL)
        *histogram = histogram_new();
    return *histogram;
}

static void histogram_join(struct histogram **histogram, const struct histogram *other)
{
    if (other != NULL)
        histogram_merge(histogram_of(histogram), other);
}

static bool queue_is_down(const struct recorder *recorder, uint32_t queue)
{
    const struct scenario *scenario = recorder->scenario;
    if (recorder->view != VIEW_ALL || queue == scenario->queue_count || !recorder->watches[queue].has_producers)
        return false;
    for (uint32_t i = 0; i < queue_partitions(&scenario->queues[queue]); i++)
        if (service_is_down(recorder, scenario_partition(scenario, queue, i)))
            return true;
    return false;
}

/* Whether a fault keeps a client from hearing a node that has served it, or the reverse. The client may also not
 * have noticed that the node has crashed. */
static bool client_is_silenced(const struct recorder *recorder, uint32_t client)
{
    uint32_t actor = recorder->nodes + client;
    node_set used = recorder->producers[client].used;
    if (recorder->down[actor] || (used & recorder->producers[client].stale) != 0)
        return !recorder->down[actor];
    for (guint i = 0; used != 0 && i < recorder->active_faults->len; i++) {
        const struct active_fault *active = &g_array_index(recorder->active_faults, struct active_fault, i);
        uint32_t first = MIN(active->actor, active->other), last = MAX(active->actor, active->other);
        bool of_node = first < recorder->nodes && (used >> first & 1) != 0;
        if ((fault_effects(&recorder->scenario->faults[active->fault]) & (FAULT_SILENCES | FAULT_LOSES_POWER)) != 0 &&
            (first == actor || (of_node && (last == first || last == actor))))
            return true;
    }
    return false;
}

static bool damage_awaits_repair(const struct recorder *recorder, uint32_t queue)
{
    const struct queue_traffic *traffic = &recorder->traffic[queue];
    for (uint32_t node = 0; !traffic->reports_loss && node < recorder->nodes; node++)
        if (((traffic->unsound & ~recorder->disks.unread) >> node & 1) != 0 && recorder->disks.found_ns[node] > 0)
            return true;
    return false;
}

/* A noisy detector has a few mistakes that are open at any moment. */
static bool mistakes_go_on(const struct recorder *recorder)
{
    uint64_t open = 0;
    for (uint32_t watcher = 0; watcher < recorder->nodes; watcher++)
        for (uint32_t peer = 0; peer < recorder->nodes; peer++)
            open += (recorder->mistaken[watcher] >> peer & 1) != 0 && silence_cause(recorder, peer, watcher) == NULL;
    return 4 * open > recorder->mistakes;
}

static void clients_note(const struct recorder *recorder, int64_t now_ns, enum censor_reason censored)
{
    for (uint32_t i = 0; i < recorder->records; i++) {
        const struct producer_record *record = &recorder->producers[i];
        bool produces = record->scenario != NULL;
        if (recorder->view == VIEW_ALL && client_is_silenced(recorder, produces ? record->client : i))
            censoring_of(&record->traffic->censoring)->lasting[produces ? LASTING_SILENCE : LASTING_DEAFNESS] |=
                censored;
        if (letters_wait(recorder, record, now_ns))
            censoring_of(&record->traffic->censoring)->lasting[LASTING_LETTER] |= censored;
    }
}

/* Notes the states that go on at this moment, and whose length is a measure. */
static void lasting_note(struct recorder *recorder, int64_t now_ns, enum censor_reason censored)
{
    for (uint32_t client = recorder->producing; client < recorder->clients; client++) {
        const struct producer_record *consumer = &recorder->producers[client];
        if (consumer->hangs == 0 || consumer->traffic->counts.delivered == consumer->traffic->counts.consumed)
            continue;
        unsigned *lasting = censoring_of(&consumer->traffic->censoring)->lasting;
        lasting[LASTING_STUCK] |= censored;
        lasting[LASTING_HANG] |= now_ns - consumer->hung_ns <= recorder->scenario->deadline_ns ? censored : 0;
    }
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        unsigned *lasting = censoring_of(&recorder->traffic[queue].censoring)->lasting;
        lasting[LASTING_STUCK] |= recorder->traffic[queue].claim_goes_on ? censored : 0;
        lasting[LASTING_HANG] |= recorder->traffic[queue].claim_goes_on ? censored : 0;
        lasting[LASTING_RISK] |= recorder->traffic[queue].risk.holders > 0 ? censored : 0;
        lasting[LASTING_DAMAGE] |= damage_awaits_repair(recorder, queue) ? censored : 0;
    }
    clients_note(recorder, now_ns, censored);
    if (mistakes_go_on(recorder))
        censoring_of(&recorder->censoring)->lasting[LASTING_MISTAKE] |= censored;
    if (recorder->alarmed.holders > 0)
        censoring_of(&recorder->censoring)->lasting[LASTING_ALARM] |= censored;
    if (recorder->two_primaries)
        censoring_of(&recorder->censoring)->lasting[LASTING_TWO_PRIMARIES] |= censored;
}

/* ---- the repair ---- */

static void availability_keep(struct availability_report reports[2], const struct queue_traffic *first, uint32_t count)
{
    g_autofree const struct availability **queues = g_new(const struct availability *, count);
    for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++) {
        for (uint32_t i = 0; i < count; i++)
            queues[i] = side == SIDE_PUBLISH ? first[i].publish : first[i].delivery;
        availability_judge(queues, count, &reports[side]);
        g_clear_pointer(&reports[side].outages, g_array_unref);
    }
}

/* Only the end of the run shows whether the repair has ended an outage, so this keeps what was measured until now. */
static void censoring_repair(struct recorder *recorder, int64_t now_ns)
{
    enum repair most = REPAIR_NONE;
    recorder->repair_ns = now_ns;
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        struct queue_traffic *traffic = &recorder->traffic[queue];
        enum repair repair = faults_repair(recorder, traffic, SIDE_DELIVERY, now_ns);
        if (repair == REPAIR_NONE)
            continue;
        struct censoring *censoring = censoring_of(&traffic->censoring);
        most = MAX(most, repair);
        censoring->repair[SIDE_DELIVERY] = repair;
        censoring->repair[SIDE_PUBLISH] = faults_repair(recorder, traffic, SIDE_PUBLISH, now_ns);
        censoring->length = recorder->queues[queue];
        bool down = censoring->was_down[SIDE_DELIVERY] = queue_is_down(recorder, queue);
        censoring->was_down[SIDE_PUBLISH] =
            down && (recorder->scenario->queues[queue].is_log || !service_confirms_anyway(recorder, queue));
        availability_keep(censoring->before, traffic, 1);
        for (int kind = 0; kind < LATENCY_KINDS; kind++)
            histogram_join(&censoring->latency[kind].exact, traffic->latency[kind]);
    }
    if (most == REPAIR_NONE)
        return;
    availability_keep(censoring_of(&recorder->censoring)->before, recorder->traffic,
                      recorder->scenario->queue_count + 1);
    groups_repair(recorder->groups);
    censoring_cluster_repair(recorder, recorder->censoring, most);
    censoring_unsent(recorder, CENSORED_BY_REPAIR);
    if (most == REPAIR_OF_ONE)
        lasting_note(recorder, now_ns, CENSORED_BY_REPAIR);
}

void censoring_load_ends(struct recorder *recorder, int64_t now_ns)
{
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        struct queue_traffic *traffic = &recorder->traffic[queue];
        for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++)
            censoring_of(&traffic->censoring)->stretch[side] = faults_stretch(recorder, traffic, side, now_ns);
    }
    if (recorder->pipeline != NULL)
        pipeline_load_ends(recorder->pipeline);
    if (recorder->scenario->heal)
        censoring_repair(recorder, now_ns);
}

/* ---- the end of the run ---- */

static int64_t waits_end_ns(const struct recorder *recorder)
{
    return recorder->waits_end_ns > 0 ? MIN(recorder->waits_end_ns, recorder->end_ns) : recorder->end_ns;
}

static void latency_open(struct censoring *censoring, enum latency_kind kind, bool goes_on, int64_t waited_ns)
{
    if (goes_on)
        histogram_add(histogram_of(&censoring->latency[kind].least), waited_ns);
    else if (kind == LATENCY_DELIVERY || kind == LATENCY_COMPLETION)
        censoring->latency[kind].gone++;
    else
        histogram_add(histogram_of(&censoring->latency[kind].vain), waited_ns);
}

static void request_open(const struct recorder *recorder, struct censoring *censoring, enum side side, int64_t due_ns)
{
    if (waits_end_ns(recorder) - due_ns > recorder->scenario->deadline_ns)
        return;
    if (censoring->hopes[side] == NULL)
        censoring->hopes[side] = g_array_new(FALSE, FALSE, sizeof due_ns);
    g_array_append_val(censoring->hopes[side], due_ns);
}

/* A rejection and a rule end the way of a message, so it lacks no latency. A real program leaves when it likes. */
void censoring_message_open(const struct recorder *recorder, const struct producer_record *producer, uint64_t sequence,
                            const struct ledger_entry *entry, enum open_fate fate)
{
    struct queue_traffic *traffic = producer->traffic;
    if (!recorder_counts_publish(recorder, entry->intended_ns) || (entry->flags & LEDGER_REJECTED) != 0)
        return;
    bool unconfirmed = (entry->flags & (LEDGER_ACKNOWLEDGED | LEDGER_NO_CONFIRM)) == 0;
    if (unconfirmed && record_is_of_stage(producer)) /* the stage's input stands for it */
        return;
    struct censoring *censoring = censoring_of(&traffic->censoring);
    int64_t waited_ns = MAX(waits_end_ns(recorder) - entry->intended_ns, 0);
    bool pending = entry->waits_since_ns[SIDE_PUBLISH] != NS_NEVER && sequence >= producer->served_max[SIDE_PUBLISH];
    if (unconfirmed && (pending || producer->client != recorder->guest)) {
        latency_open(censoring, LATENCY_CONFIRM, pending, waited_ns);
        latency_open(censoring, (entry->flags & LEDGER_IN_FAULT) != 0 ? LATENCY_FAULTS : LATENCY_OTHERWISE, pending,
                     waited_ns);
        if (pending)
            request_open(recorder, censoring, SIDE_PUBLISH, entry->intended_ns);
    }
    if (!delivery_is_measured(recorder, traffic) || traffic->serving.subscribed_ns > 0 || fate == OPEN_REMOVED ||
        (entry->flags & (LEDGER_COMPLETED | LEDGER_DEAD_LETTERED)) != 0 ||
        !recorder_counts(recorder, entry->intended_ns))
        return;
    bool goes_on = fate == OPEN_GOES_ON || pending || waited_ns < traffic->serving.thresholds.min_length_ns;
    latency_open(censoring, LATENCY_COMPLETION, goes_on, waited_ns);
    if ((entry->flags & LEDGER_DELIVERED) == 0)
        latency_open(censoring, LATENCY_DELIVERY, goes_on, waited_ns);
    const struct serving *serving = &traffic->serving;
    bool queues_normally = serving->thresholds.deadline_ns > recorder->scenario->deadline_ns && serving->working > 0;
    if ((entry->flags & LEDGER_DELIVERED) == 0 && goes_on && queues_normally) /* long jobs outlast the drain */
        availability_answer(traffic->delivery, entry->intended_ns, waited_ns);
    else if ((entry->flags & LEDGER_DELIVERED) == 0 && goes_on)
        request_open(recorder, censoring, SIDE_DELIVERY, entry->intended_ns);
    if (!goes_on && sequence > producer->served_max[SIDE_DELIVERY] && entry->delivered_ns == 0) /* not in a crash */
        censoring->vanished_ns = MAX(censoring->vanished_ns, entry->intended_ns);
}

struct unsent {
    uint64_t most;  /* a generous estimate of their number */
    int64_t due_ns; /* one of them was certainly due by then; NS_NEVER: there may be none */
};

/* A paused producer draws no arrivals, so only its settings tell what has come due. */
static struct unsent unsent_since(const struct recorder *recorder, const struct producer_record *record,
                                  int64_t since_ns)
{
    const struct scenario_producer *producer = record->scenario;
    int64_t load_ns = MIN(recorder->scenario->duration_ns, MAX(recorder->end_ns, recorder->repair_ns));
    int64_t lanes = MAX(producer->lanes, 1);
    struct unsent unsent = {.due_ns = NS_NEVER};
    uint64_t served = MAX(record->served_max[SIDE_PUBLISH], record->served_max[SIDE_DELIVERY]);
    if (since_ns >= load_ns || (producer->messages > 0 && served * (uint64_t)lanes >= producer->messages))
        return unsent;
    for (uint64_t i = 0; i < producer->trace_count; i++)
        unsent.most += producer->trace_ns[i] > since_ns && producer->trace_ns[i] < load_ns;
    if (producer->trace_count > 0)
        return unsent;
    if (producer->curve != NULL) {
        unsent.most = (uint64_t)ceil(2 * rate_curve_messages(producer->curve, since_ns, load_ns));
        return unsent;
    }
    int64_t longest_ns = variate_at(&producer->interval, UINT64_MAX);
    unsent.most = 1 + 2 * (uint64_t)((load_ns - since_ns) / MAX(variate_mean(&producer->interval), 1));
    if (producer->messages == 0 && longest_ns < (load_ns - since_ns) / lanes)
        unsent.due_ns = since_ns + longest_ns * lanes;
    return unsent;
}

/* The messages that a producer sends after its pause can still cause an outage. */
static void pause_note(const struct recorder *recorder, const struct producer_record *record, uint64_t unsent,
                       unsigned censored)
{
    struct censoring *censoring = censoring_of(&record->traffic->censoring);
    censoring->pause |= censored;
    censoring->unsent += unsent;
    censoring->outage[SIDE_PUBLISH] |= censored;
    censoring->outage[SIDE_DELIVERY] |= delivery_is_measured(recorder, record->traffic) ? censored : 0;
}

static void unsent_note(const struct recorder *recorder, const struct producer_record *record, struct unsent unsent)
{
    struct censoring *censoring = censoring_of(&record->traffic->censoring);
    censoring->delay[SIDE_PUBLISH] |= CENSORED_BY_RUN_END;
    pause_note(recorder, record, unsent.most, CENSORED_BY_RUN_END | CENSORED_BY_PAUSE);
    if (unsent.due_ns != NS_NEVER)
        delays_sent_late(recorder, record, UINT32_MAX, unsent.due_ns, waits_end_ns(recorder));
    for (enum latency_kind kind = 0; kind < LATENCY_KINDS; kind++) {
        bool delivery = kind == LATENCY_DELIVERY || kind == LATENCY_COMPLETION;
        if (delivery ? !delivery_is_measured(recorder, record->traffic)
                     : record->without_confirms || kind == LATENCY_OTHERWISE)
            continue;
        censoring->latency[kind].gone += unsent.most;
        if (unsent.due_ns == NS_NEVER)
            continue;
        int64_t waited_ns = MAX(waits_end_ns(recorder) - unsent.due_ns, 0);
        latency_open(censoring, kind, true, waited_ns);
        if (waited_ns > record->traffic->slowest_ns[kind]) /* the slowest message has no story */
            record->traffic->witness[WITNESS_SLOWEST + kind] = (struct witness){.time_ns = NS_NEVER};
    }
}

void censoring_unsent(const struct recorder *recorder, enum censor_reason censored)
{
    for (guint i = 0; recorder->view == VIEW_ALL && i < recorder->active_faults->len; i++) {
        const struct active_fault *active = &g_array_index(recorder->active_faults, struct active_fault, i);
        uint32_t client = active->actor - recorder->nodes;
        if (client >= recorder->producing || client == recorder->guest ||
            !fault_freezes(&recorder->scenario->faults[active->fault]))
            continue;
        const struct producer_record *first = &recorder->producers[client];
        struct unsent unsent = unsent_since(recorder, first, MAX(active->since_ns, recorder->scenario->warm_up_ns));
        if (censored == CENSORED_BY_RUN_END)
            recorder->job_totals->unsent[first->scenario - recorder->scenario->producers] += unsent.most;
        for (uint32_t at = 0; unsent.most > 0 && at <= first->scenario->further_count; at++) {
            const struct producer_record *record = at == 0 ? first : &recorder->producers[first->further + at - 1];
            if (censored == CENSORED_BY_RUN_END)
                unsent_note(recorder, record, unsent);
            else if (fault_repair(recorder, active, recorder->repair_ns) == REPAIR_OF_ONE)
                pause_note(recorder, record, unsent.most, censored);
        }
    }
}

/* Marks the outage that goes on at this moment, or that would begin with it if `down`. With `repeats`, it must be the
 * longest one. Returns `cut`, or 0 if there is none. */
static unsigned outage_censoring(GArray *outages, int64_t at_ns, bool down, bool repeats, enum censor_reason censored)
{
    struct outage unseen = {0}, *own = down ? &unseen : NULL;
    int64_t longest_ns = 0;
    for (guint i = 0; outages != NULL && i < outages->len; i++) {
        struct outage *outage = &g_array_index(outages, struct outage, i);
        own = outage->start_ns <= at_ns && at_ns <= outage->end_ns ? outage : own;
        longest_ns = MAX(longest_ns, outage->end_ns - outage->start_ns);
    }
    if (own == NULL || (repeats && own->end_ns - own->start_ns < longest_ns))
        return 0;
    own->censored |= censored;
    return censored;
}

/* Whether an overtaken message, or one that must be redelivered, waits at this moment. `repeats` is as above. */
static bool delay_goes_on(const struct queue_traffic *traffic, enum side side, int64_t at_ns, bool repeats)
{
    const GArray *waits = traffic->serving.aside[side];
    for (guint i = 0; waits != NULL && i < waits->len; i++) {
        const struct aside_wait *wait = &g_array_index(waits, struct aside_wait, i);
        if (wait->kind != ASIDE_IN_VAIN && wait->served_ns <= at_ns && at_ns <= wait->until_ns &&
            (!repeats || wait->until_ns - wait->since_ns >= traffic->outage[side].longest_delay_ns))
            return true;
    }
    return false;
}

/* Whether the drain found only as many messages on their way, and as slow ones, as there are at any time. */
static bool flow_was_steady(const struct recorder *recorder, const struct queue_traffic *traffic, enum side side)
{
    enum latency_kind kind = side == SIDE_PUBLISH ? LATENCY_CONFIRM : LATENCY_DELIVERY;
    const struct histogram *before = traffic->censoring->latency[kind].exact;
    if (traffic->censoring->repair[side] != REPAIR_OF_SLOWNESS || before == NULL)
        return false;
    return traffic->slowest_ns[kind] <= MIN(2 * histogram_max_ns(before), recorder->scenario->deadline_ns) &&
           20 * (histogram_count(traffic->latency[kind]) - histogram_count(before)) <= histogram_count(before);
}

/* Whether the slowest wait would be an outage if it grew in proportion until the end of a slowdown. */
static bool waits_could_grow(const struct queue_traffic *traffic, enum side side)
{
    int64_t slowest_ns = traffic->slowest_ns[side == SIDE_PUBLISH ? LATENCY_CONFIRM : LATENCY_COMPLETION];
    return traffic->censoring->stretch[side] * (double)slowest_ns > (double)traffic->serving.thresholds.min_length_ns;
}

static bool outages_have_cut(const GArray *outages)
{
    for (guint i = 0; outages != NULL && i < outages->len; i++)
        if (g_array_index(outages, struct outage, i).censored != 0)
            return true;
    return false;
}

/* `failed_ns`: a moment at which messages failed, and after which none succeeded; 0: there is none. */
static void side_close(const struct recorder *recorder, struct queue_traffic *traffic, enum side side,
                       int64_t failed_ns)
{
    struct censoring *censoring = traffic->censoring;
    GArray *outages = traffic->serving.outages[side];
    bool repaired = censoring->repair[side] != REPAIR_NONE, repeats = censoring->repair[side] != REPAIR_OF_ONE;
    if (repaired)
        censoring->outage[side] |=
            outage_censoring(outages, recorder->repair_ns, censoring->was_down[side], repeats, CENSORED_BY_REPAIR);
    if (failed_ns > 0)
        censoring->outage[side] |=
            outage_censoring(outages, failed_ns, false, repeats, repaired ? CENSORED_BY_REPAIR : CENSORED_BY_LOAD_END);
    censoring->growth[side] = waits_could_grow(traffic, side) ? CENSORED_BY_LOAD_END : 0;
    censoring->outage[side] |= censoring->growth[side];
    censoring->outage[side] |= outage_censoring(outages, waits_end_ns(recorder), false, false, CENSORED_BY_RUN_END);
    if (repaired && delay_goes_on(traffic, side, recorder->repair_ns, repeats))
        censoring->delay[side] |= CENSORED_BY_REPAIR;
    if (delay_goes_on(traffic, side, waits_end_ns(recorder), false))
        censoring->delay[side] |= CENSORED_BY_RUN_END;
}

/* Each run with a short drain ends with messages on their way. They are few, and waited no longer than others. */
static bool waits_are_ordinary(const struct recorder *recorder, const struct queue_traffic *traffic,
                               enum latency_kind kind)
{
    const struct histogram *open = traffic->censoring->latency[kind].least;
    if (open == NULL || histogram_max_ns(open) < traffic->serving.thresholds.min_length_ns)
        return true;
    return (kind == LATENCY_DELIVERY || kind == LATENCY_COMPLETION) &&
           histogram_max_ns(open) <= MIN(traffic->slowest_ns[kind], recorder->scenario->deadline_ns) &&
           100 * histogram_count(open) <= histogram_count(traffic->latency[kind]);
}

/* Whether messages had piled up behind a fault, if only for too short a time to be an outage. */
static bool repair_relieved(const struct queue_traffic *traffic, enum side side, enum latency_kind kind)
{
    const struct histogram *before = traffic->censoring->latency[kind].exact, *all = traffic->latency[kind];
    enum repair repair = traffic->censoring->repair[side];
    if (repair == REPAIR_NONE || repair == REPAIR_OF_REPEATING || before == NULL)
        return false;
    return traffic->censoring->growth[side] != 0 ||
           traffic->slowest_ns[kind] >= MAX(2 * histogram_max_ns(before), traffic->serving.thresholds.min_length_ns) ||
           (histogram_max_ns(all) > MAX(histogram_max_ns(before), traffic->serving.thresholds.min_length_ns) &&
            20 * (histogram_count(all) - histogram_count(before)) > histogram_count(before));
}

/* A dead letter lacks its completion, and also its delivery unless a consumer has rejected it. */
static unsigned letters_censoring(const struct queue_traffic *traffic, enum latency_kind kind)
{
    bool undelivered = traffic->counts.removed[REMOVED_TTL] + traffic->counts.removed[REMOVED_MAX_LENGTH] > 0;
    return kind == LATENCY_COMPLETION || (kind == LATENCY_DELIVERY && undelivered)
               ? traffic->censoring->lasting[LASTING_LETTER]
               : 0;
}

static void latency_close(const struct recorder *recorder, struct queue_traffic *traffic, enum latency_kind kind)
{
    struct censoring *censoring = traffic->censoring;
    struct latency_censoring *latency = &censoring->latency[kind];
    enum side side = kind == LATENCY_DELIVERY || kind == LATENCY_COMPLETION ? SIDE_DELIVERY : SIDE_PUBLISH;
    unsigned held_up = censoring->halt[side] | censoring->delay[side] |
                       (kind == LATENCY_COMPLETION ? censoring->lasting[LASTING_STUCK] : 0);
    held_up |= repair_relieved(traffic, side, kind) ? CENSORED_BY_REPAIR : 0;
    if (waits_are_ordinary(recorder, traffic, kind))
        g_clear_pointer(&latency->least, histogram_free);
    latency->censored = (held_up & CENSORED_BY_REPAIR) |
                        (latency->gone > 0 || latency->vain != NULL ? CENSORED_BY_LOSS : 0) |
                        (latency->least != NULL ? CENSORED_BY_RUN_END | (held_up & CENSORED_BY_DOWNTIME) : 0);
    latency->censored |= letters_censoring(traffic, kind);
    latency->gone +=
        (letters_censoring(traffic, kind) & CENSORED_BY_RUN_END) != 0 ? traffic->counts.dead_letters_kept : 0;
    histogram_join(&latency->least, latency->vain);
    if (latency->censored != 0)
        histogram_join(&latency->least, traffic->latency[kind]);
    if ((latency->censored & CENSORED_BY_REPAIR) != 0)
        return;
    g_clear_pointer(&latency->exact, histogram_free);
    if (latency->censored != 0)
        histogram_join(&latency->exact, traffic->latency[kind]);
}

static void queue_close(struct recorder *recorder, uint32_t queue, int64_t failing_ns)
{
    struct queue_traffic *traffic = &recorder->traffic[queue];
    struct censoring *censoring = censoring_of(&traffic->censoring);
    side_close(recorder, traffic, SIDE_PUBLISH, failing_ns);
    side_close(recorder, traffic, SIDE_DELIVERY, censoring->vanished_ns);
    if (!recorder->scenario->heal && queue_is_down(recorder, queue) &&
        faults_repair(recorder, traffic, SIDE_PUBLISH, recorder->end_ns) != REPAIR_OF_REPEATING) {
        censoring->outage[SIDE_PUBLISH] |= CENSORED_BY_DOWNTIME;
        censoring->outage[SIDE_DELIVERY] |= CENSORED_BY_DOWNTIME;
    }
    if (traffic->counts.looping > 0) {
        censoring->outage[SIDE_DELIVERY] |=
            CENSORED_BY_LOOP; /* its messages were delivered, but the group gets nowhere */
        censoring->lasting[LASTING_STUCK] |= CENSORED_BY_LOOP;
    }
    for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++) {
        censoring->halt[side] =
            censoring->outage[side] & (flow_was_steady(recorder, traffic, side) ? ~(unsigned)CENSORED_BY_REPAIR : ~0U);
        censoring->further[side] =
            outages_have_cut(traffic->serving.outages[side]) ? censoring->pause : censoring->outage[side];
    }
    censoring->lasting[LASTING_DOWNTIME] =
        censoring->outage[SIDE_PUBLISH] &
        (censoring->was_down[SIDE_PUBLISH] ? CENSORED_BY_REPAIR : CENSORED_BY_DOWNTIME);
    for (enum latency_kind kind = 0; kind < LATENCY_KINDS; kind++)
        latency_close(recorder, traffic, kind);
}

static void censoring_merge(struct censoring *all, const struct censoring *own)
{
    for (int side = 0; side < 2; side++) {
        all->outage[side] |= own->outage[side];
        all->halt[side] |= own->halt[side];
        all->delay[side] |= own->delay[side];
        all->growth[side] |= own->growth[side];
        all->further[side] |= own->further[side];
    }
    all->pause |= own->pause;
    all->unsent += own->unsent;
    for (int state = 0; state < LASTINGS; state++)
        all->lasting[state] |= own->lasting[state];
    for (int kind = 0; kind < LATENCY_KINDS; kind++) {
        all->latency[kind].censored |= own->latency[kind].censored;
        all->latency[kind].gone += own->latency[kind].gone;
    }
}

static void latencies_merge(const struct recorder *recorder, struct latency_censoring *all, enum latency_kind kind)
{
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++) {
        const struct queue_traffic *traffic = &recorder->traffic[queue];
        const struct latency_censoring *own = &traffic->censoring->latency[kind];
        histogram_join(&all->exact, own->censored != 0 ? own->exact : traffic->latency[kind]);
        histogram_join(&all->least, own->censored != 0 ? own->least : traffic->latency[kind]);
    }
}

void censoring_close(struct recorder *recorder, struct queue_traffic *all)
{
    uint32_t count = recorder->scenario->queue_count + 1;
    g_autofree int64_t *failing_ns = g_new0(int64_t, count);
    for (uint32_t i = 0; i < recorder->records; i++) {
        const struct producer_record *producer = &recorder->producers[i];
        int64_t *since_ns = &failing_ns[producer->traffic - recorder->traffic];
        *since_ns = producer->failing ? MAX(*since_ns, MAX(producer->failing_since_ns, 1)) : *since_ns;
    }
    lasting_note(recorder, recorder->end_ns, CENSORED_BY_RUN_END);
    all->censoring = censoring_of(&recorder->censoring);
    recorder->censoring = NULL;
    for (uint32_t queue = 0; queue < count; queue++)
        queue_close(recorder, queue, failing_ns[queue]);
    censoring_cluster_close(recorder, all->censoring);
    for (uint32_t queue = 0; queue < count; queue++)
        censoring_merge(all->censoring, recorder->traffic[queue].censoring);
    for (enum latency_kind kind = 0; kind < LATENCY_KINDS; kind++)
        if (all->censoring->latency[kind].censored != 0)
            latencies_merge(recorder, &all->censoring->latency[kind], kind);
}

void censoring_hope(struct recorder *recorder, struct censoring *all)
{
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++) {
        struct queue_traffic *traffic = &recorder->traffic[queue];
        struct censoring *censoring = traffic->censoring;
        for (enum side side = SIDE_PUBLISH; side <= SIDE_DELIVERY; side++) {
            const GArray *hopes = censoring->hopes[side];
            unsigned open = censoring->latency[side == SIDE_PUBLISH ? LATENCY_CONFIRM : LATENCY_DELIVERY].censored;
            censoring->hope[side] = hopes != NULL ? open & CENSORED_BY_RUN_END : 0;
            all->hope[side] |= censoring->hope[side];
            for (guint i = 0; censoring->hope[side] != 0 && i < hopes->len; i++)
                availability_answer(side == SIDE_PUBLISH ? traffic->publish : traffic->delivery,
                                    g_array_index(hopes, int64_t, i), 0);
        }
        if ((censoring->hope[SIDE_PUBLISH] | censoring->hope[SIDE_DELIVERY]) != 0)
            availability_keep(censoring->best, traffic, 1);
    }
    if ((all->hope[SIDE_PUBLISH] | all->hope[SIDE_DELIVERY]) != 0)
        availability_keep(all->best, recorder->traffic, recorder->scenario->queue_count + 1);
}

void recorder_recovery_unseen(struct recorder *recorder, uint32_t queue)
{
    struct censoring *censoring = censoring_of(&recorder->traffic[queue].censoring);
    censoring->outage[SIDE_PUBLISH] |= CENSORED_BY_LOAD_END;
    censoring->outage[SIDE_DELIVERY] |= CENSORED_BY_LOAD_END;
}
