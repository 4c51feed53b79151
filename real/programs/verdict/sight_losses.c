/* Finds the jobs that a program lost during `crashq test --broker`, and decides whether the sender, the consumer or the
 * broker is to blame. It does not decode the protocol: it looks in the program's own work log (the ledger) for work
 * with a line `want ID` but no line `done ID`.
 *
 * Such work is lost if the consumer has passed it: it has done later work. Otherwise it waits, and the consumer has
 * stopped or is behind. The faults tell who has lost it. A broker whose nodes have all kept running loses nothing, so
 * the transfers around the line `want` then choose between the sender and the consumer. After the failure of a node, a
 * message that had an answer can also be the broker's loss, so the run is undecided unless the worker was away. */
#include "real/programs/verdict/sight.h"

#define UNDER_WAY_NS (2 * NS_PER_S)   /* younger work is still in progress */
#define AFTERMATH_NS (30 * NS_PER_S)  /* a fault can lose work that is wanted so long after its end */
#define REDELIVERY_NS (60 * NS_PER_S) /* by default, brokers deliver unacknowledged work again within this time */
#define SUBSCRIBING_NS (3 * NS_PER_S) /* a consumer can miss messages for so long after it has connected */

struct blame {
    enum symptom symptom;
    enum symptom_cause cause;
};

/* The course of a message after its line `want`, or just before it. */
struct passage {
    bool sent, answered;
    bool cut; /* its connection was lost within a moment, and before an answer */
};

static guint passage_start(const struct sight *sight, const struct errand *errand)
{
    guint first = errand->line;
    int64_t began_ns = sight->habit == AFTER_ANSWER && errand->answered ? errand->answered_ns : errand->wanted_ns;
    while (first > 0 && sighting_at(sight, first - 1)->time_ns >= began_ns - ADJACENT_NS)
        first--;
    return first;
}

static struct passage passage_of(const struct sight *sight, const struct errand *errand)
{
    struct passage passage = {0};
    for (guint i = passage_start(sight, errand); i < sight->sightings->len && !passage.answered && !passage.cut; i++) {
        const struct sighting *seen = sighting_at(sight, i);
        if (seen->time_ns > errand->wanted_ns + MOMENT_NS)
            break;
        if (seen->process != errand->sender)
            continue;
        passage.answered = passage.sent && seen->kind == SEEN_RECEIVED;
        passage.cut = seen->kind == SEEN_BROKEN || seen->kind == SEEN_CLOSED || seen->kind == SEEN_DIALLED;
        passage.sent |= seen->kind == SEEN_SENT;
    }
    return passage;
}

static bool message_has_arrived(const struct sight *sight, const struct errand *errand, const struct passage *passage)
{
    if (sight->habit == AFTER_ANSWER)
        return errand->answered;
    return sight->habit == BEFORE_ANSWER ? passage->answered : passage->sent && !passage->cut;
}

static bool is_worker(const struct sight *sight, uint32_t process)
{
    return g_strcmp0(process_record(sight->verdict, process)->name,
                     process_record(sight->verdict, sight->worker)->name) == 0;
}

/* A connection can look open long after its node has died. */
static bool call_was_dead(const struct sight *sight, const struct call *call, int64_t time_ns)
{
    for (guint i = 0; i < sight->outages->len; i++) {
        const struct seen_fault *outage = outage_at(sight, i);
        if (fault_hits_node(outage, call->node) && (outage->flags & STRIKES_DEAD) != 0 &&
            call->opened_ns < outage->began_ns && outage->began_ns < time_ns && call->received_ns < time_ns)
            return true;
    }
    return false;
}

/* A frozen worker keeps its connections, but the broker may end its subscription. */
static bool program_was_frozen(const struct sight *sight, int64_t time_ns)
{
    for (guint i = 0; i < sight->outages->len; i++) {
        const struct seen_fault *outage = outage_at(sight, i);
        if (outage->flags == STRIKES_PROGRAM && outage->ended_ns - outage->began_ns >= SUBSCRIBING_NS &&
            outage->began_ns < time_ns && time_ns - SUBSCRIBING_NS < outage->ended_ns)
            return true;
    }
    return false;
}

/* Whether the worker, or the process that it has replaced, could get a message at this time. */
static bool worker_was_present(const struct sight *sight, int64_t time_ns)
{
    for (guint i = 0; i < sight->calls->len; i++) {
        const struct call *call = call_at(sight, i);
        bool is_settled = call->opened_ns < sight->struck_ns || call->opened_ns <= time_ns - SUBSCRIBING_NS;
        if (is_settled && call->opened_ns <= time_ns && call->ended_ns > time_ns && is_worker(sight, call->process) &&
            !call_was_dead(sight, call, time_ns))
            return !program_was_frozen(sight, time_ns);
    }
    return false;
}

/* The kinds of faults that can have met work of this time. */
enum reach_of_fault { BY_NODE = 1, BY_END = 2, BY_CUT = 4 };

static uint32_t faults_reaching(const struct sight *sight, int64_t time_ns)
{
    uint32_t kinds = 0;
    for (guint i = 0; i < sight->outages->len; i++) {
        const struct seen_fault *outage = &g_array_index(sight->outages, struct seen_fault, i);
        if (time_ns - AFTERMATH_NS <= outage->ended_ns)
            kinds |= (outage->flags & STRIKES_PROGRAM) == 0 ? BY_NODE
                     : (outage->flags & STRIKES_DEAD) != 0  ? BY_END
                                                            : BY_CUT;
    }
    return kinds;
}

/* NATS, Kafka and RabbitMQ keep each message that the program asks them to keep. The broker of a recipe may not. */
static bool broker_is_safe(const struct sight *sight)
{
    g_auto(GStrv) names = g_strsplit(SCENARIO_BROKERS, "|", -1);
    const char *name = sight->verdict->scenario->broker.name;
    return name != NULL && g_strv_contains((const char *const *)names, name);
}

/* No failure of a node can have taken a message that arrived after the end of the last one. */
static bool nodes_had_recovered(const struct sight *sight, int64_t time_ns)
{
    for (guint i = 0; i < sight->outages->len; i++)
        if ((outage_at(sight, i)->flags & STRIKES_PROGRAM) == 0 && outage_at(sight, i)->ended_ns > time_ns)
            return false;
    return true;
}

/* The first bytes that the worker gets after a message was sent count as its delivery. An early acknowledgement needs
 * bytes in the other direction before the kill. */
static enum symptom_cause kill_explain(const struct sight *sight, const struct errand *errand)
{
    enum symptom_cause cause = CAUSE_KILLED_AT_WORK;
    for (guint i = passage_start(sight, errand); i < sight->sightings->len; i++) {
        const struct sighting *seen = sighting_at(sight, i);
        if (seen->kind == SEEN_FAULT_BEGINS && seen->flags == (STRIKES_PROGRAM | STRIKES_DEAD))
            return cause;
        if (seen->process == errand->sender || !is_worker(sight, seen->process))
            continue;
        if (seen->kind == SEEN_RECEIVED && cause == CAUSE_KILLED_AT_WORK)
            cause = CAUSE_NOT_REDELIVERED;
        else if (seen->kind == SEEN_SENT && cause == CAUSE_NOT_REDELIVERED)
            cause = CAUSE_ANSWERED_EARLY;
    }
    return CAUSE_KILLED_AT_WORK;
}

/* Work that was wanted one after the other, and never done. */
struct gap {
    guint last;   /* its number */
    bool is_late; /* several losses begin after the last fault, and last until the worker has long been connected */
};

static struct gap gap_from(const struct sight *sight, guint first)
{
    guint last = first;
    while (last + 1 < sight->errands->len && errand_at(sight, last + 1)->wanted_ns != NS_NEVER &&
           errand_at(sight, last + 1)->done_ns == NS_NEVER)
        last++;
    return (struct gap){last, last > first && errand_at(sight, first)->wanted_ns > sight->disturbed_ns &&
                                  worker_was_present(sight, errand_at(sight, last)->wanted_ns)};
}

static struct blame blame_find(const struct sight *sight, const struct errand *errand, struct gap gap)
{
    uint32_t faults = faults_reaching(sight, errand->wanted_ns);
    struct passage passage = passage_of(sight, errand);
    bool arrived = message_has_arrived(sight, errand, &passage);
    bool is_late =
        arrived && sight->habit != WITHOUT_ANSWER && ((faults & BY_NODE) == 0 || broker_is_safe(sight)) && gap.is_late;
    bool was_ended = sight->habit == BEFORE_ANSWER ? (faults & BY_END) != 0 : faults == BY_END && !passage.sent;
    if (faults == 0)
        return (struct blame){SYMPTOM_WANTED, CAUSE_DROPPED};
    if (!arrived && sight->habit == AFTER_ANSWER)
        return (struct blame){SYMPTOM_UNANSWERED, CAUSE_ERROR_IGNORED};
    if (is_late)
        return (faults & BY_END) != 0 ? (struct blame){SYMPTOM_WANTED, CAUSE_IDS_BEGIN_AGAIN}
                                      : (struct blame){SYMPTOM_TRANSIENT, CAUSE_RESUMES_LATE};
    if (arrived && nodes_had_recovered(sight, errand->wanted_ns) && !worker_was_present(sight, errand->wanted_ns) &&
        ((faults & BY_NODE) == 0 || sight->habit != WITHOUT_ANSWER))
        return (struct blame){SYMPTOM_TRANSIENT, CAUSE_SUBSCRIBER_AWAY};
    if ((faults & BY_NODE) != 0 && sight->habit != WITHOUT_ANSWER && !broker_is_safe(sight))
        return (struct blame){SYMPTOM_BROKER, arrived ? CAUSE_BROKER : CAUSE_EITHER};
    if (!arrived || ((faults & BY_NODE) != 0 && sight->habit == WITHOUT_ANSWER))
        return (struct blame){SYMPTOM_NO_CONFIRM, was_ended ? CAUSE_KEPT_IN_MEMORY : CAUSE_NO_ANSWER_AWAITED};
    if ((faults & BY_NODE) != 0)
        return (struct blame){SYMPTOM_TRANSIENT, CAUSE_NOT_STORED};
    if (!worker_was_present(sight, errand->wanted_ns))
        return (struct blame){SYMPTOM_TRANSIENT, CAUSE_SUBSCRIBER_AWAY};
    if ((faults & BY_END) != 0)
        return (struct blame){SYMPTOM_ACKNOWLEDGED, kill_explain(sight, errand)};
    return (struct blame){SYMPTOM_AUTO_ACK, CAUSE_ON_ITS_WAY};
}

/* The times at which the finished work was wanted. */
struct frontier {
    int64_t first_ns, last_ns;
    int64_t oldest_ns; /* of the work that was done lately; NS_NEVER: none was */
};

static struct frontier frontier_find(const struct sight *sight)
{
    struct frontier frontier = {NS_NEVER, 0, NS_NEVER};
    int64_t lately_ns = sight->verdict->end->time_ns - patience_short_ns(sight->verdict);
    for (guint number = 1; number < sight->errands->len; number++) {
        const struct errand *errand = errand_at(sight, number);
        sight->verdict->ledger.wanted += errand->wanted_ns != NS_NEVER;
        sight->verdict->ledger.done += errand->done_ns != NS_NEVER;
        if (errand->wanted_ns == NS_NEVER || errand->done_ns == NS_NEVER)
            continue;
        frontier.first_ns = MIN(frontier.first_ns, errand->wanted_ns);
        frontier.last_ns = MAX(frontier.last_ns, errand->wanted_ns);
        if (errand->done_ns > lately_ns)
            frontier.oldest_ns = MIN(frontier.oldest_ns, errand->wanted_ns);
    }
    return frontier;
}

/* The broker may still deliver a message again that has reached it, if the run has ended soon after the fault. */
static void loss_add(const struct sight *sight, guint number, struct gap gap, bool is_passed)
{
    struct program_verdict *verdict = sight->verdict;
    const struct errand *errand = errand_at(sight, number);
    struct blame blame = blame_find(sight, errand, gap);
    bool of_sender = blame.symptom == SYMPTOM_NO_CONFIRM || blame.symptom == SYMPTOM_UNANSWERED;
    bool exited = verdict->end->how == GUEST_EXITED;
    int64_t waited_ns = verdict->end->time_ns - sight->disturbed_ns;
    bool is_final = sight->outages->len == 0 || (exited && of_sender && is_passed && sight->habit != BEFORE_ANSWER) ||
                    (sight->due_ns <= verdict->end->time_ns && waited_ns >= REDELIVERY_NS);
    if (!is_passed && !of_sender)
        return;
    bool is_certain = blame.symptom != SYMPTOM_BROKER && is_final && ledger_is_sound(&verdict->ledger);
    const char *const *may_lose = (const char *const *)verdict->scenario->program.may_lose;
    bool is_permitted = blame.symptom == SYMPTOM_BROKER && may_lose != NULL && g_strv_contains(may_lose, "*");
    const char *detail = NULL;
    if (blame.symptom == SYMPTOM_ACKNOWLEDGED || blame.symptom == SYMPTOM_AUTO_ACK)
        detail = verdict_keep(verdict, g_strdup_printf("crashq waited %.0f s for a redelivery", in_seconds(waited_ns)));
    symptom_add(
        verdict, blame.symptom,
        (struct instance){.weight = is_permitted ? OUTCOME_HELD
                                    : is_certain ? OUTCOME_FAILED
                                                 : OUTCOME_UNTESTED,
                          .time_ns = errand->wanted_ns,
                          .message.route = UINT16_MAX,
                          .work = number,
                          .process = of_sender || blame.cause == CAUSE_IDS_BEGIN_AGAIN ? errand->sender : sight->worker,
                          .cause = blame.cause,
                          .detail = detail});
}

/* Work that was wanted before the first finished one may have preceded the subscription. */
void losses_judge(const struct sight *sight)
{
    struct program_verdict *verdict = sight->verdict;
    struct frontier frontier = frontier_find(sight);
    int64_t end_ns = verdict->end->time_ns, waits_ns = NS_NEVER;
    bool exited = verdict->end->how == GUEST_EXITED, is_busy = !exited && frontier.oldest_ns != NS_NEVER;
    verdict->ledger.unmatched = verdict->ledger.wanted > 0 && verdict->ledger.done > 0 && frontier.first_ns == NS_NEVER;
    struct gap gap = {0};
    for (guint number = 1; number < sight->errands->len && frontier.first_ns != NS_NEVER; number++) {
        const struct errand *errand = errand_at(sight, number);
        if (errand->wanted_ns == NS_NEVER || errand->done_ns != NS_NEVER || errand->wanted_ns < frontier.first_ns ||
            (is_busy && errand->wanted_ns >= frontier.oldest_ns - UNDER_WAY_NS) ||
            (!exited && errand->wanted_ns > end_ns - UNDER_WAY_NS))
            continue;
        bool is_passed = errand->wanted_ns <= frontier.last_ns;
        struct passage passage = passage_of(sight, errand);
        if (!is_passed && message_has_arrived(sight, errand, &passage))
            waits_ns = MIN(waits_ns, errand->wanted_ns);
        gap = number > gap.last ? gap_from(sight, number) : gap;
        loss_add(sight, number, gap, is_passed);
    }
    if (waits_ns == NS_NEVER || sight->outages->len == 0)
        return;
    bool overdue = MAX(sight->due_ns, waits_ns + patience_ns(verdict)) <= end_ns;
    progress_worker_stopped(sight, overdue && !exited && ledger_is_sound(&verdict->ledger) ? OUTCOME_FAILED
                                                                                           : OUTCOME_UNTESTED);
}
