/* Judges the program of `crashq test --broker`, whose protocol crashq does not decode. This file groups the
 * observations (sightings) into faults, connections (calls) and jobs. sight.h lists the files that evaluate them.
 * The ledger is the program's own work log. */
#include "real/programs/verdict/sight.h"

#define BACKOFF_MAX_NS (30 * NS_PER_S)
#define HABIT_PERCENT 80

struct sender {
    int64_t wanted_ns, answered_ns; /* its last line `want`, and the last bytes that followed a request */
};

struct reading {
    struct sight *sight;
    GHashTable *places; /* connection -> 1 + its place in `calls` */
    GArray *senders;    /* by process */
    uint32_t active;
    uint64_t wants, prompt, answered; /* before the first fault: all, those just after an answer, and after any */
};

/* A line in the file names no process. The program usually writes it next to a transfer. */
uint32_t line_writer(const struct sight *sight, guint index)
{
    enum { REACH = 16 };
    const struct sighting *line = sighting_at(sight, index), *nearest = NULL;
    guint end = MIN(index + REACH, sight->sightings->len);
    for (guint i = index - MIN(index, REACH); i < end && line->process == 0; i++) {
        const struct sighting *it = sighting_at(sight, i);
        if (it->kind == (i < index ? SEEN_RECEIVED : SEEN_SENT) &&
            (nearest == NULL || ABS(it->time_ns - line->time_ns) < ABS(nearest->time_ns - line->time_ns)))
            nearest = it;
    }
    return nearest != NULL ? nearest->process : line->process;
}

static struct sender *sender_of(const struct reading *reading, uint32_t process)
{
    if (reading->senders->len <= process)
        g_array_set_size(reading->senders, process + 1);
    return &g_array_index(reading->senders, struct sender, process);
}

static void fault_read(struct reading *reading, const struct sighting *seen)
{
    struct sight *sight = reading->sight;
    sight->verdict->struck = true;
    if ((seen->flags & STRIKES_SLOW) != 0)
        return;
    sight->disturbed_ns = seen->time_ns;
    if (seen->kind == SEEN_FAULT_BEGINS) {
        g_array_append_vals(sight->outages, &(struct seen_fault){seen->time_ns, NS_NEVER, seen->value, seen->flags}, 1);
        sight->struck_ns = MIN(sight->struck_ns, seen->time_ns);
        sight->last_struck_ns = seen->time_ns;
        reading->active++;
        return;
    }
    for (guint i = 0; i < sight->outages->len; i++) {
        struct seen_fault *outage = &g_array_index(sight->outages, struct seen_fault, i);
        if (outage->ended_ns != NS_NEVER || outage->flags != seen->flags ||
            (outage->nodes != seen->value && (outage->nodes & seen->value) == 0))
            continue;
        outage->ended_ns = seen->time_ns;
        reading->active--;
    }
}

static struct call *call_of(const struct reading *reading, const struct sighting *seen)
{
    GArray *calls = reading->sight->calls;
    guint place = GPOINTER_TO_UINT(g_hash_table_lookup(reading->places, GUINT_TO_POINTER(seen->connection)));
    if (place != 0)
        return &g_array_index(calls, struct call, place - 1);
    struct call call = {seen->process, seen->node, seen->time_ns, NS_NEVER, NS_NEVER, 0, 0, 0, false};
    g_array_append_val(calls, call);
    g_hash_table_insert(reading->places, GUINT_TO_POINTER(seen->connection), GUINT_TO_POINTER(calls->len));
    return &g_array_index(calls, struct call, calls->len - 1);
}

static void call_read(const struct reading *reading, const struct sighting *seen)
{
    const struct sight *sight = reading->sight;
    struct call *call = call_of(reading, seen);
    if (seen->kind == SEEN_OPENED) {
        call->opened_ns = seen->time_ns;
        sight->verdict->connections++;
    } else if (seen->kind == SEEN_SENT) {
        call->sent_ns = MAX(seen->time_ns, 1);
        sight->verdict->messages++;
    } else if (seen->kind == SEEN_RECEIVED) {
        if (call->sent_ns != 0 && call->sent_ns >= call->received_ns)
            sender_of(reading, call->process)->answered_ns = seen->time_ns;
        call->received_ns = MAX(seen->time_ns, 1);
        call->greeted_ns = call->greeted_ns != 0 ? call->greeted_ns : call->received_ns;
        sight->verdict->deliveries++;
    } else if (seen->kind != SEEN_DIALLED && call->ended_ns == NS_NEVER) {
        bool disturbed = reading->active > 0 || (sight->outages->len > 0 && call->received_ns <= sight->disturbed_ns &&
                                                 call->dialled_ns <= sight->disturbed_ns);
        call->ended_ns = seen->time_ns;
        call->lost = call->opened_ns != NS_NEVER && sight->outages->len > 0 && (seen->kind == SEEN_BROKEN || disturbed);
    }
}

static void want_read(struct reading *reading, struct errand *errand, guint index)
{
    int64_t now_ns = sighting_at(reading->sight, index)->time_ns;
    errand->sender = line_writer(reading->sight, index);
    struct sender *sender = sender_of(reading, errand->sender);
    /* Some clients poll for their answers, so the line can come late. */
    int64_t soon_ns = MAX(ADJACENT_NS, sender->wanted_ns != 0 ? (now_ns - sender->wanted_ns) / 4 : 0);
    bool prompt = sender->answered_ns != 0 && now_ns - sender->answered_ns <= soon_ns;
    errand->answered_ns = sender->answered_ns;
    errand->wanted_ns = now_ns;
    errand->line = index;
    errand->answered = prompt || sender->answered_ns > sender->wanted_ns;
    if (reading->sight->outages->len == 0 && sender->wanted_ns != 0) { /* the first one follows the handshake */
        reading->wants++;
        reading->prompt += prompt;
        reading->answered += errand->answered;
    }
    sender->wanted_ns = MAX(now_ns, 1);
}

static void line_read(struct reading *reading, guint index)
{
    struct sight *sight = reading->sight;
    const struct sighting *line = sighting_at(sight, index);
    if (!ledger_count(&sight->verdict->ledger, line->flags, line->value))
        return;
    while (sight->errands->len <= line->value)
        g_array_append_vals(sight->errands, &(struct errand){.wanted_ns = NS_NEVER, .done_ns = NS_NEVER}, 1);
    struct errand *errand = errand_at(sight, (guint)line->value);
    if (line->flags == SIGN_WANT) {
        want_read(reading, errand, index);
    } else if (line->flags == SIGN_REFUSED) {
        errand->wanted_ns = NS_NEVER;
    } else {
        bool breaks = line->flags == SIGN_ONCE && ++errand->once == 2;
        struct instance again = {.weight = breaks ? OUTCOME_FAILED : OUTCOME_HELD,
                                 .time_ns = line->time_ns,
                                 .message.route = UINT16_MAX,
                                 .work = (uint32_t)line->value};
        if (errand->done_ns != NS_NEVER)
            symptom_add(sight->verdict, breaks ? SYMPTOM_DONE_TWICE : SYMPTOM_TWICE, again);
        errand->done_ns = MIN(errand->done_ns, line->time_ns);
        sight->worker = line_writer(sight, index);
        sight->worked_ns = MAX(line->time_ns, 1);
    }
}

/* A backoff grows with the outage, as in verdict_patience.c. */
static void sight_read(struct sight *sight)
{
    g_autoptr(GHashTable) places = g_hash_table_new(NULL, NULL);
    g_autoptr(GArray) senders = g_array_new(FALSE, TRUE, sizeof(struct sender));
    struct reading reading = {.sight = sight, .places = places, .senders = senders};
    for (guint i = 0; i < sight->sightings->len; i++) {
        const struct sighting *seen = sighting_at(sight, i);
        if (seen->kind == SEEN_FAULT_BEGINS || seen->kind == SEEN_FAULT_ENDS)
            fault_read(&reading, seen);
        else if (seen->kind == SEEN_LINE)
            line_read(&reading, i);
        else
            call_read(&reading, seen);
    }
    sight->habit = reading.wants == 0                                        ? BEFORE_ANSWER
                   : 100 * reading.prompt >= HABIT_PERCENT * reading.wants   ? AFTER_ANSWER
                   : 100 * reading.answered >= HABIT_PERCENT * reading.wants ? BEFORE_ANSWER
                                                                             : WITHOUT_ANSWER;
    int64_t outage_ns = sight->outages->len > 0 ? MIN(sight->disturbed_ns - sight->struck_ns, BACKOFF_MAX_NS) : 0;
    sight->due_ns = reading.active > 0 ? NS_NEVER : sight->disturbed_ns + MAX(patience_ns(sight->verdict), outage_ns);
}

/* When a lost connection stopped working. The program notices a silent loss much later. */
static int64_t call_failed_ns(const struct sight *sight, const struct call *lost)
{
    for (guint i = sight->outages->len; i-- > 0;) {
        const struct seen_fault *outage = outage_at(sight, i);
        if (outage->began_ns > lost->ended_ns || outage->ended_ns < lost->opened_ns)
            continue;
        if ((outage->flags & STRIKES_PROGRAM) != 0)
            return MAX(outage->began_ns, lost->opened_ns);
        if (fault_hits_node(outage, lost->node))
            return MAX(outage->began_ns, lost->received_ns);
    }
    return lost->ended_ns;
}

/* Each lost connection of a process is replaced by its next one that gets bytes, or by that of a later process. */
static void returns_count(const struct sight *sight)
{
    struct absence *absence = &sight->verdict->connection;
    for (guint i = 0; i < sight->calls->len; i++) {
        const struct call *lost = call_at(sight, i);
        absence->losses += lost->lost;
        for (guint later = i + 1; lost->lost && later < sight->calls->len; later++) {
            const struct call *call = call_at(sight, later);
            if (call->received_ns == 0 || call->opened_ns < lost->ended_ns || call->opened_ns == NS_NEVER ||
                (call->process != lost->process &&
                 process_record(sight->verdict, call->process)->started_ns < lost->ended_ns))
                continue;
            absence->returns++;
            absence->longest_ns = MAX(absence->longest_ns, call->greeted_ns - call_failed_ns(sight, lost));
            break;
        }
    }
}

static void ending_judge(const struct sight *sight)
{
    struct program_verdict *verdict = sight->verdict;
    const struct guest_end *end = verdict->end;
    for (guint i = 0; i < sight->outages->len; i++) {
        const struct seen_fault *outage = &g_array_index(sight->outages, struct seen_fault, i);
        verdict->left_down |= outage->flags == (STRIKES_PROGRAM | STRIKES_DEAD) && outage->ended_ns == NS_NEVER;
    }
    verdict->had_no_time = verdict->struck && end->how == GUEST_EXITED && end->status == 0 &&
                           (sight->due_ns == NS_NEVER || end->time_ns - sight->disturbed_ns <= MOMENT_NS);
    verdict_end_judge(verdict, sight->due_ns <= end->time_ns);
}

struct program_verdict *verdict_of_sightings(const struct sighted_run *run)
{
    struct program_verdict *verdict = g_new(struct program_verdict, 1);
    *verdict = (struct program_verdict){.scenario = run->scenario,
                                        .end = run->end,
                                        .work = run->work,
                                        .roster = run->processes,
                                        .texts = g_ptr_array_new_with_free_func(g_free),
                                        .processes = run->processes->len,
                                        .detailed = true};
    g_autoptr(GArray) outages = g_array_new(FALSE, FALSE, sizeof(struct seen_fault));
    g_autoptr(GArray) calls = g_array_new(FALSE, FALSE, sizeof(struct call));
    g_autoptr(GArray) errands = g_array_new(FALSE, FALSE, sizeof(struct errand));
    struct sight sight = {verdict, run->sightings, outages, calls, errands, NS_NEVER, NS_NEVER, .habit = BEFORE_ANSWER};
    sight_read(&sight);
    returns_count(&sight);
    processes_judge(verdict);
    losses_judge(&sight);
    ending_judge(&sight);
    if (outages->len > 0)
        progress_judge(&sight);
    verdict_judge(verdict);
    return verdict;
}
