/* Judges whether each process of `crashq test --broker` reconnects and works again after the faults, without
 * decoding its protocol. The ledger is the program's own work log.
 *
 * The ledger shows work directly. Without it, the measure is the rhythm of a process's transfers before the first
 * fault, against which heartbeats are rare. A listener gets bytes that it has not just asked for. Its silence is a
 * finding only while another process still sends, because a sender may have finished. */
#include "real/programs/verdict/blackbox.h"

#define SETTLED_NS (300 * NS_PER_MS) /* the handshake of a connection is over */
#define BEAT_NS (50 * NS_PER_MS)     /* transfers that are closer together count once */
#define STEADY_COUNT 3
#define EXPECTED_MIN 10 /* a rhythm must predict so many transfers, or their absence says nothing */
#define COLLAPSE 8      /* ... and so many times fewer are a silence */

/* The connections of a process at the end of the run. */
struct standing {
    const struct call *lost; /* the last one that it lost, or NULL */
    bool was_back;           /* that one had replaced a lost one */
    bool is_back, is_deaf;   /* a later one gets bytes; an old one is open, and has been silent since the fault */
    bool is_connected;
    uint32_t dials;               /* since the loss, and without success */
    uint64_t nodes;               /* ... their targets */
    int64_t dialled_ns, pause_ns; /* ... the last one, and the longest time between two */
    int64_t back_ns;
    int64_t hit_ns;    /* the last loss of a connection that it had dialled before the faults were over; 0: none */
    uint32_t relapses; /* connections that it dialled after the faults, on which the broker responded, and that ended */
    int64_t relapse_ns; /* ... the last end */
};

struct rhythm {
    uint32_t count;
    int64_t first_ns, last_ns;
};

struct transfers {
    struct rhythm before, after; /* the first fault; the return of the process */
    uint32_t unasked;            /* of those before */
    int64_t from_ns;             /* of `after` */
};

/* Whether it has had no bytes since a fault silenced it or killed its node, and that fault is over. */
static bool call_is_forgotten(const struct blackbox *blackbox, const struct call *call)
{
    for (guint i = 0; i < blackbox->verdict->outages->len; i++) {
        const struct seen_fault *outage = outage_at(blackbox->verdict, i);
        bool killed_node = fault_hits_node(outage, call->node) && outage->flags == AFFECTS_DEAD;
        if ((killed_node || (outage->flags & AFFECTS_SILENT) != 0) && outage->ended_ns != NS_NEVER &&
            outage->began_ns >= call->dialled_ns && call->received_ns <= outage->began_ns + ADJACENT_NS)
            return true;
    }
    return false;
}

static struct standing standing_of(const struct blackbox *blackbox, uint32_t process)
{
    struct standing standing = {0};
    int64_t first_lost_ns = NS_NEVER;
    for (guint i = 0; i < blackbox->calls->len; i++) {
        const struct call *call = call_at(blackbox, i);
        if (call->process != process || !call->lost || call->received_ns == 0)
            continue;
        first_lost_ns = MIN(first_lost_ns, call->ended_ns);
        if (call->dialled_ns <= blackbox->disturbed_ns)
            standing.hit_ns = MAX(standing.hit_ns, call->ended_ns);
        standing.lost = standing.lost == NULL || call->ended_ns >= standing.lost->ended_ns ? call : standing.lost;
    }
    standing.was_back = standing.lost != NULL && standing.lost->dialled_ns >= first_lost_ns;
    for (guint i = 0; i < blackbox->calls->len; i++) {
        const struct call *call = call_at(blackbox, i);
        if (call->process != process)
            continue;
        bool is_open = call->opened_ns != NS_NEVER && call->ended_ns == NS_NEVER;
        bool is_deaf = is_open && call_is_forgotten(blackbox, call);
        bool works = call->received_ns != 0 && !call->lost;
        standing.is_deaf |= is_deaf;
        if (call->dialled_ns > blackbox->disturbed_ns && call->received_ns != 0 && call->ended_ns != NS_NEVER) {
            standing.relapses++;
            standing.relapse_ns = MAX(standing.relapse_ns, call->ended_ns);
        }
        standing.is_connected |= (is_open && !is_deaf) || (works && call->received_ns > blackbox->disturbed_ns);
        if (works && standing.lost != NULL && call->dialled_ns >= first_lost_ns) {
            standing.is_back = true;
            standing.back_ns = is_open ? call->opened_ns : standing.back_ns;
        } else if (standing.lost != NULL && call->dialled_ns >= standing.lost->ended_ns && call != standing.lost) {
            standing.pause_ns =
                standing.dials++ > 0 ? MAX(standing.pause_ns, call->dialled_ns - standing.dialled_ns) : 0;
            standing.dialled_ns = call->dialled_ns;
            standing.nodes |= UINT64_C(1) << call->node;
        }
    }
    return standing;
}

static const char *dials_words(const struct blackbox *blackbox, const struct standing *standing)
{
    const struct scenario *scenario = blackbox->verdict->scenario;
    bool is_one = scenario->node_count > 1 && (standing->nodes & (standing->nodes - 1)) == 0;
    const char *node = is_one ? scenario->nodes[__builtin_ctzll(standing->nodes)].name : "";
    return verdict_keep(blackbox->verdict, g_strdup_printf("it made %u attempt%s to connect in %.1f s%s%s",
                                                           standing->dials, plural_ending(standing->dials),
                                                           in_seconds(standing->dialled_ns - standing->lost->ended_ns),
                                                           is_one ? ", only to " : "", node));
}

/* Sets the cause of a process that has no working connection. One that still dials may only wait for the broker. */
static void absence_explain(const struct blackbox *blackbox, const struct standing *standing, struct instance *absence)
{
    int64_t end_ns = blackbox->verdict->end->time_ns;
    if (standing->dials == 0) {
        absence->cause = standing->is_deaf ? CAUSE_DEAF : standing->was_back ? CAUSE_SECOND_LOSS : CAUSE_NEVER_DIALS;
        return;
    }
    absence->detail = dials_words(blackbox, standing);
    bool goes_on = end_ns - standing->dialled_ns <= MAX(patience_ns(blackbox->verdict), 3 * standing->pause_ns);
    absence->cause = goes_on ? CAUSE_UNKNOWN : CAUSE_GIVES_UP;
    absence->weight = goes_on ? OUTCOME_UNTESTED : absence->weight;
}

static bool broker_has_responded_again(const struct blackbox *blackbox, uint32_t process)
{
    for (guint i = 0; i < blackbox->calls->len && blackbox->verdict->active == 0; i++) {
        const struct call *call = call_at(blackbox, i);
        if (call->process == process && !call->lost && call->received_ns > blackbox->disturbed_ns + ADJACENT_NS)
            return true;
    }
    return false;
}

/* Reports that an activity of a process has stopped. Its connections tell why. */
static void halt_add(const struct blackbox *blackbox, uint32_t process, bool consumes, enum outcome_kind weight,
                     int64_t time_ns)
{
    const struct served_process *record = process_record(blackbox->verdict, process);
    struct standing standing = standing_of(blackbox, process);
    enum symptom symptom = consumes ? SYMPTOM_CONSUMER_AWAY : SYMPTOM_PUBLISHER_STALLED;
    int64_t lately_ns = MAX(blackbox->due_ns, blackbox->verdict->end->time_ns - patience_ns(blackbox->verdict));
    struct instance halt = instance_of(weight, time_ns, 0, process);
    if (blackbox->is_wiped && broker_has_responded_again(blackbox, process)) {
        halt.cause = CAUSE_NEEDS_SETUP;
        halt.detail = consumes ? "the program accepts jobs, but finishes none" : "the program accepts no more jobs";
        symptom = SYMPTOM_QUEUE_MISSING;
    } else if (record->ended_ns != NS_NEVER) {
        halt.cause = record->status == 0 && !record->dismissed ? CAUSE_QUITS : CAUSE_UNKNOWN;
        halt.detail = standing.dials > 0 ? dials_words(blackbox, &standing) : NULL;
    } else if (standing.relapses >= STEADY_COUNT && standing.relapse_ns > lately_ns && !standing.is_deaf) {
        halt.cause = CAUSE_RECONNECT_LOOP;
    } else if (standing.is_deaf || (!standing.is_connected && standing.lost != NULL)) {
        absence_explain(blackbox, &standing, &halt);
    } else if (record->error != NULL && record->error_ns > MAX(halt.time_ns, lately_ns)) {
        halt.cause = CAUSE_KEEPS_FAILING;
        symptom = consumes ? SYMPTOM_CONSUMER_STALLED : symptom;
    } else if (standing.is_back) {
        halt.cause = !consumes ? CAUSE_WAITS_ON_OLD : CAUSE_BACK_BUT_IDLE;
    } else {
        halt.cause = consumes ? CAUSE_STOPS_WORKING : CAUSE_WAITS_FOR_ANSWER;
        symptom = consumes ? SYMPTOM_CONSUMER_STALLED : symptom;
    }
    symptom_add(blackbox->verdict, symptom, halt);
}

uint32_t process_successor(const struct blackbox *blackbox, uint32_t process)
{
    const struct served_process *record = process_record(blackbox->verdict, process);
    for (guint i = 0; i < blackbox->calls->len; i++) {
        const struct served_process *other = process_record(blackbox->verdict, call_at(blackbox, i)->process);
        if (other->part == record->part && g_strcmp0(other->name, record->name) == 0)
            process = call_at(blackbox, i)->process;
    }
    return process;
}

/* After a restart, the successor of the worker is to blame. The worker of a pool has no connection of its own. */
void progress_worker_stopped(const struct blackbox *blackbox, enum outcome_kind weight)
{
    halt_add(blackbox, process_successor(blackbox, blackbox->worker), true, weight, blackbox->worked_ns);
}

void progress_sender_stopped(const struct blackbox *blackbox, const struct tracked_job *last, enum outcome_kind weight)
{
    halt_add(blackbox, process_successor(blackbox, last->sender), false, weight, last->job.wanted_ns);
}

/* ---- rhythms ---- */

static bool rhythm_add(struct rhythm *rhythm, int64_t now_ns)
{
    if (rhythm->count > 0 && now_ns - rhythm->last_ns < BEAT_NS)
        return false;
    rhythm->first_ns = rhythm->count++ == 0 ? now_ns : rhythm->first_ns;
    rhythm->last_ns = now_ns;
    return true;
}

static int64_t rhythm_gap_ns(const struct rhythm *rhythm)
{
    return (rhythm->last_ns - rhythm->first_ns) / MAX(rhythm->count - 1, 1);
}

/* Whether it went on until this time. */
static bool rhythm_reaches(const struct rhythm *rhythm, int64_t time_ns)
{
    return rhythm->count >= STEADY_COUNT && rhythm->last_ns + 3 * rhythm_gap_ns(rhythm) >= time_ns;
}

static struct transfers traffic_of(const struct blackbox *blackbox, uint32_t process, enum blackbox_event_kind kind,
                                   int64_t back_ns)
{
    struct transfers traffic = {.from_ns = MAX(blackbox->disturbed_ns, back_ns) + SETTLED_NS};
    int64_t opened_ns = NS_NEVER, sent_ns = 0;
    for (guint i = 0; i < blackbox->sightings->len; i++) {
        const struct blackbox_event *seen = blackbox_event_at(blackbox, i);
        if (seen->process != process || seen->kind == SEEN_LINE)
            continue;
        opened_ns = seen->kind == SEEN_OPENED ? MIN(opened_ns, seen->time_ns) : opened_ns;
        if (seen->kind == kind && seen->time_ns >= traffic.from_ns)
            rhythm_add(&traffic.after, seen->time_ns);
        else if (seen->kind == kind && seen->time_ns <= blackbox->injected_ns &&
                 seen->time_ns - SETTLED_NS >= opened_ns && rhythm_add(&traffic.before, seen->time_ns))
            traffic.unasked += seen->time_ns - sent_ns > ADJACENT_NS;
        sent_ns = seen->kind == SEEN_SENT ? seen->time_ns : sent_ns;
    }
    return traffic;
}

static bool traffic_has_collapsed(const struct blackbox *blackbox, const struct transfers *traffic)
{
    if (!rhythm_reaches(&traffic->before, blackbox->injected_ns))
        return false;
    int64_t expected = (blackbox->verdict->end->time_ns - traffic->from_ns) / rhythm_gap_ns(&traffic->before);
    return expected >= EXPECTED_MIN && traffic->after.count < expected / COLLAPSE;
}

static bool process_listens(const struct blackbox *blackbox, uint32_t process)
{
    struct transfers received = traffic_of(blackbox, process, SEEN_RECEIVED, 0);
    return received.before.count >= STEADY_COUNT && 2 * received.unasked > received.before.count;
}

static bool another_sends(const struct blackbox *blackbox, uint32_t listener)
{
    for (uint32_t process = 1; process <= blackbox->verdict->process_table->len; process++) {
        if (process == listener || process_record(blackbox->verdict, process)->ended_ns != NS_NEVER)
            continue;
        struct transfers sent = traffic_of(blackbox, process, SEEN_SENT, 0);
        if (sent.before.count >= STEADY_COUNT && sent.after.count >= EXPECTED_MIN &&
            !traffic_has_collapsed(blackbox, &sent) && rhythm_reaches(&sent.after, blackbox->verdict->end->time_ns) &&
            !process_listens(blackbox, process))
            return true;
    }
    return false;
}

/* ---- processes ---- */

/* The patience counts from the end of the faults, or from the later time at which the process has noticed a loss. */
static enum outcome_kind stop_weight(const struct blackbox *blackbox, int64_t noticed_ns)
{
    int64_t due_ns = MAX(blackbox->due_ns, noticed_ns + patience_ns(blackbox->verdict));
    return due_ns <= blackbox->verdict->end->time_ns ? OUTCOME_FAILED : OUTCOME_UNTESTED;
}

/* A sender may have finished just before the fault. It had not if it then sent a message without a line, if its last
 * work is still open, or if it still refuses work. Only an accepted job is a recovery, so neither new connections nor
 * refusals win it more time. Returns whether it has lines. */
static bool wants_judge(const struct blackbox *blackbox, uint32_t process, const struct standing *standing)
{
    enum outcome_kind weight = stop_weight(blackbox, standing->hit_ns);
    struct rhythm wants = {0}, accepted = {0};
    bool is_open = false, was_busy = false;
    for (guint i = 0; i < blackbox->sightings->len; i++) {
        const struct blackbox_event *seen = blackbox_event_at(blackbox, i);
        if (seen->kind == SEEN_SENT && seen->process == process && wants.count > 1) {
            int64_t since_ns = seen->time_ns - wants.last_ns, gap_ns = rhythm_gap_ns(&wants);
            was_busy |= since_ns > gap_ns / 2 && since_ns <= 2 * gap_ns;
        } else if (seen->kind == SEEN_LINE && (seen->flags == SIGN_WANT || seen->flags == SIGN_REFUSED) &&
                   seen->process == process) {
            rhythm_add(&wants, seen->time_ns);
            if (job_at(blackbox->verdict, seen->value)->is_wanted)
                rhythm_add(&accepted, seen->time_ns);
            is_open = blackbox->worked_ns != 0 && job_at(blackbox->verdict, seen->value)->done == 0;
            was_busy = false;
        }
    }
    if (wants.last_ns > MAX(accepted.last_ns, blackbox->verdict->end->time_ns - patience_ns(blackbox->verdict))) {
        wants = accepted;
        was_busy = true;
    }
    bool with_fault = rhythm_reaches(&wants, blackbox->injected_ns) &&
                      wants.last_ns <= blackbox->last_injected_ns + rhythm_gap_ns(&wants) + ADJACENT_NS;
    bool complains = process_record(blackbox->verdict, process)->error_ns >= wants.last_ns && !standing->is_connected;
    if (with_fault && (was_busy || is_open || complains || !standing->is_connected))
        halt_add(blackbox, process, false, was_busy || is_open || complains ? weight : OUTCOME_UNTESTED, wants.last_ns);
    return wants.count > 0 || was_busy;
}

static void process_judge(const struct blackbox *blackbox, uint32_t process)
{
    struct program_verdict *verdict = blackbox->verdict;
    struct standing standing = standing_of(blackbox, process);
    enum outcome_kind weight = stop_weight(blackbox, standing.lost != NULL ? standing.lost->ended_ns : 0);
    if (wants_judge(blackbox, process, &standing) || (process == blackbox->worker && verdict->ledger.wanted > 0))
        return;
    bool has_jobs = verdict->ledger.wanted > 0 && verdict->ledger.done > 0; /* then only another copy can be missing */
    bool listens = process_listens(blackbox, process) || process == blackbox->worker;
    struct transfers traffic = traffic_of(blackbox, process, listens ? SEEN_RECEIVED : SEEN_SENT, standing.back_ns);
    bool is_away = !standing.is_connected && (standing.lost != NULL || standing.is_deaf);
    bool is_silent = !has_jobs && !is_away && traffic_has_collapsed(blackbox, &traffic);
    bool was_busy = has_jobs ? (verdict->workers & process_part(verdict, process)) != 0 && listens
                             : listens || rhythm_reaches(&traffic.before, blackbox->injected_ns);
    if ((is_away && was_busy) || (is_silent && listens && another_sends(blackbox, process)))
        halt_add(blackbox, process, listens, weight, blackbox->last_injected_ns);
    else if (is_silent && !listens && traffic.after.count < STEADY_COUNT)
        halt_add(blackbox, process, false, OUTCOME_UNTESTED, blackbox->last_injected_ns);
}

/* A process that has dialled in vain for a while before its end has given up. If the broker was responding again, the
 * error may be about a wrong response. */
static void end_explain(const struct blackbox *blackbox, struct instance *end, uint32_t process)
{
    struct standing standing = standing_of(blackbox, process);
    if (end->cause == CAUSE_UNCAUGHT && broker_has_responded_again(blackbox, process))
        end->cause = CAUSE_UNEXPLAINED_EXIT;
    if (standing.dials < 2 || standing.is_back || end->cause == CAUSE_FATAL)
        return;
    end->cause = CAUSE_DIES_OF_OUTAGE;
    end->detail = dials_words(blackbox, &standing);
}

/* Work has waited without a break since the oldest unfinished job was wanted. */
static void lines_pace_judge(const struct blackbox *blackbox)
{
    struct program_verdict *verdict = blackbox->verdict;
    g_autoptr(GArray) finished_ns = g_array_new(FALSE, FALSE, sizeof(int64_t));
    int64_t from_ns = NS_NEVER;
    for (guint i = 0; i < blackbox->sightings->len; i++) {
        const struct blackbox_event *seen = blackbox_event_at(blackbox, i);
        if (seen->kind == SEEN_LINE && (seen->flags == SIGN_DONE || seen->flags == SIGN_ONCE))
            g_array_append_val(finished_ns, seen->time_ns);
        else if (seen->kind == SEEN_LINE && seen->flags == SIGN_WANT && job_at(verdict, seen->value)->waits &&
                 seen->time_ns > blackbox->disturbed_ns)
            from_ns = MIN(from_ns, seen->time_ns);
    }
    if (from_ns != NS_NEVER && blackbox->due_ns != NS_NEVER && verdict->symptoms[SYMPTOM_CONSUMER_AWAY].count == 0)
        pace_judge(verdict, finished_ns, MAX(from_ns, blackbox->disturbed_ns + patience_short_ns(verdict)),
                   instance_of(OUTCOME_FAILED, blackbox->injected_ns, 0, blackbox->worker));
}

void progress_judge(const struct blackbox *blackbox)
{
    struct program_verdict *verdict = blackbox->verdict;
    for (uint32_t process = 1; process <= verdict->process_table->len; process++) {
        if (blackbox->worker == 0 && process_listens(blackbox, process))
            verdict->workers |= process_part(verdict, process);
        if (verdict->outages->len > 0 && process_record(verdict, process)->ended_ns == NS_NEVER)
            process_judge(blackbox, process);
    }
    lines_pace_judge(blackbox);
    end_explain(blackbox, &verdict->symptoms[SYMPTOM_DIED].first, verdict->symptoms[SYMPTOM_DIED].first.process);
    if (blackbox->calls->len > 0)
        end_explain(blackbox, &verdict->symptoms[SYMPTOM_QUIT].first,
                    call_at(blackbox, blackbox->calls->len - 1)->process);
}
