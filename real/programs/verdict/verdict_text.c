/* Decides which findings (symptoms) fail the program under test, and writes them as sentences, measures and JSON for
 * the reports of `crashq test` and `crashq serve`. The ledger is the program's own work log.
 *
 * Most symptoms fail the program only if a fault has occurred; symptom_weight() has the exceptions. If the scenario has
 * an expectation about a symptom, that expectation decides instead. */
#include <math.h>
#include <string.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "analysis/story/story.h"
#include "models/base/units.h"
#include "real/programs/verdict/verdict_state.h"
#include "sim/scenario/yaml/text_file.h"

#define MORE_TIME "Give the program more time with duration or drain.for, or end the faults earlier."
#define LONGER_WORK "The command ended too soon after the fault. Let it work for a minute."
#define BEHIND_NS (100 * NS_PER_MS) /* a shorter delay is the jitter of any machine */

static const struct symptom_row {
    const char *key;
    const char *one, *many, *remedy;
} symptom_rows[SYMPTOMS] = {
    [SYMPTOM_NO_CONFIRM] = {"lost_without_confirms", "message was published without confirms and was lost",
                            "messages were published without confirms and were lost", NULL},
    [SYMPTOM_NACKED] = {"nacked_not_sent_again", "message was nacked and never sent again",
                        "messages were nacked and never sent again",
                        "A nack means that the broker has not taken the message: send it again."},
    [SYMPTOM_UNANSWERED] =
        {"unconfirmed_not_sent_again", "message got no confirm, was never sent again and was lost",
         "messages got no confirm, were never sent again and were lost",
         "Its confirm cannot come after its connection or channel has ended. Keep each message until "
         "its confirm, and send it again after each error, without a limit on the attempts."},
    [SYMPTOM_TRANSIENT] = {"lost_transient", "confirmed message was only in memory and was lost",
                           "confirmed messages were only in memory and were lost",
                           "Publish with delivery-mode 2 (persistent), and declare the queue as durable."},
    [SYMPTOM_AUTO_ACK] = {"lost_by_auto_ack", "message was lost on its way to a consumer with auto-ack",
                          "messages were lost on their way to a consumer with auto-ack", NULL},
    [SYMPTOM_RETURNED] =
        {"returned_not_sent_again", "message was returned and never sent again",
         "messages were returned and never sent again",
         "A returned message has reached no queue, although it gets a confirm. Handle basic.return, and "
         "send the message again. If you report it to your caller, write 'refused ID' to the ledger."},
    [SYMPTOM_LETTER_LOST] =
        {"lost_dead_letters", "dead letter was lost", "dead letters were lost",
         "Its queue passes dead letters on without a confirm. Declare it with x-dead-letter-strategy "
         "at-least-once and x-overflow reject-publish."},
    [SYMPTOM_CALL_LOST] = {"lost_calls", "call or reply was lost, and its caller went on",
                           "calls or replies were lost, and their callers went on",
                           "To test that the caller learns of it, write 'want ID' and 'refused ID' to the ledger."},
    [SYMPTOM_SLOWED] = {"slower_after_fault", "consumer stays slower after the fault",
                        "consumers stay slower after the fault", NULL},
    [SYMPTOM_ENDLESS_WAIT] =
        {"endless_waits", "publisher waited for a confirm for minutes, without heartbeats",
         "publishers waited for a confirm for minutes, without heartbeats",
         "TCP does not notice a frozen node. Turn heartbeats on, or limit each wait for a confirm and "
         "then drop the connection."},
    [SYMPTOM_BROKER] =
        {"lost_after_confirm", "message was lost after its confirm", "messages were lost after their confirms",
         "A publisher cannot prevent this. 'expect: {program.lost_after_confirm: 0}' makes it fail the run."},
    [SYMPTOM_UNROUTABLE] = {"unroutable", "message reached no queue, and the broker dropped it silently",
                            "messages reached no queue, and the broker dropped them silently",
                            "With the flag 'mandatory', the broker returns such messages."},
    [SYMPTOM_DISCARDED] = {"discarded", "message was rejected without requeue, and is gone",
                           "messages were rejected without requeue, and are gone",
                           "Requeue a message after a transient error, or give the queue a dead-letter exchange. If "
                           "the message is invalid, write 'refused ID' to the ledger."},
    [SYMPTOM_CONSUMER_AWAY] = {"consumers_never_returned", "consumer was cut off and never returned",
                               "consumers were cut off and never returned", NULL},
    [SYMPTOM_CONNECTION_AWAY] = {"never_reconnected", "connection was lost and never replaced",
                                 "connections were lost and never replaced", NULL},
    [SYMPTOM_PERMITTED] = {"lost_as_permitted", "message was lost without harm", "messages were lost without harm",
                           "The ledger shows that the work was done or never wanted, or may-lose permits the loss."},
    [SYMPTOM_CONSUMER_STALLED] = {"stalled_consumers", "consumer has stopped acknowledging",
                                  "consumers have stopped acknowledging", "It holds deliveries, but finishes none."},
    [SYMPTOM_PUBLISHER_STALLED] = {"stalled_publishers", "publisher stopped with a fault and did not go on",
                                   "publishers stopped with a fault and did not go on", NULL},
    [SYMPTOM_POLLER_STALLED] = {"stalled_pollers", "loop of basic.get stopped with a fault and did not go on",
                                "loops of basic.get stopped with a fault and did not go on",
                                "Open a new connection and channel after an error, and poll again."},
    [SYMPTOM_NOT_ROUTED] = {"no_longer_routed", "queue was removed by a fault, and its messages reach no new one",
                            "queues were removed by a fault, and their messages reach no new ones",
                            "After a reconnection, declare and bind temporary queues again, and use their new names."},
    [SYMPTOM_QUEUE_MISSING] =
        {"queue_not_found", "queue was removed by a fault, and the program gets error 404",
         "queues were removed by a fault, and the program gets error 404",
         "After a reconnection, declare and bind temporary queues again, and use their new names."},
    [SYMPTOM_ARRIVED] = {"unconfirmed_but_arrived", "message arrived without a confirm and was never sent again",
                         "messages arrived without a confirm and were never sent again",
                         "The confirms of a lost connection never come. Send its unconfirmed messages again."},
    [SYMPTOM_REPEATED] =
        {"repeated_after_confirm", "message was sent again and again after its confirm",
         "messages were sent again and again after their confirms",
         "The program misses the confirm or a reply. The tags of confirms start at 1 on each new channel."},
    [SYMPTOM_UNKNOWN_TAG] = {"unknown_delivery_tags", "acknowledgement had an unknown delivery tag",
                             "acknowledgements had unknown delivery tags",
                             "A tag is valid once, and only on its channel. Drop the deliveries of a closed channel."},
    [SYMPTOM_FRAME_ORDER] = {"frames_out_of_order", "frame was malformed or out of order",
                             "frames were malformed or out of order", NULL},
    [SYMPTOM_CLOSED_CHANNEL] = {"closed_channel_writes", "command went to a channel in the wrong state",
                                "commands went to channels in the wrong state",
                                "A closed channel stays closed. Open a new one, and wait until it is open."},
    [SYMPTOM_WANTED] = {"wanted_not_done", "requested job is neither done nor in a queue",
                        "requested jobs are neither done nor in a queue", NULL},
    [SYMPTOM_ACKNOWLEDGED] = {"acknowledged_not_done", "message was acknowledged, but its work was never done",
                              "messages were acknowledged, but their work was never done", NULL},
    [SYMPTOM_LATE] = {"late_jobs", "job waited longer than program.max-delay",
                      "jobs waited longer than program.max-delay", NULL},
    [SYMPTOM_DONE_TWICE] =
        {"done_twice", "job marked 'once' was done twice", "jobs marked 'once' were done twice",
         "A redelivery or a retry of the sender repeats a message. The worker must store the id of each job "
         "together with its effect, and skip known ids."},
    [SYMPTOM_EXHAUSTED] =
        {"removed_by_delivery_limit", "message returned to its queue until the delivery limit removed it",
         "messages returned to their queue until the delivery limit removed them",
         "Each requeue during an outage uses up a delivery. Hold the message until the outage is over, "
         "or give the queue a dead-letter exchange."},
    [SYMPTOM_DIED] = {"process_died", NULL, NULL, NULL},
    [SYMPTOM_QUIT] = {"ended_early", "command gave up, and ended with status 0", NULL,
                      "Go on after an error: connect again in a loop."},
    [SYMPTOM_UNFINISHED] = {"never_ended", "command has still not ended", NULL,
                            "Put a timeout on each wait for a confirm, a reply or a connection, and then try again."},
    [SYMPTOM_LEAKS] = {"leaking_processes", "process leaks connections or subscriptions with each fault",
                       "processes leak connections or subscriptions with each fault",
                       "Start only one recovery for each loss, and close or cancel the old one before you replace it."},
    [SYMPTOM_SETTING_DROPPED] = {"dropped_settings", "setting was not restored after a fault",
                                 "settings were not restored after a fault", NULL},
    [SYMPTOM_UNTOUCHED] =
        {"untouched", NULL, NULL,
         "Aim a fault at it, such as {when: {event: connected, of: program}, after: 2s, kill: node of "
         "program, restart: 2s}."},
    [SYMPTOM_TWICE] = {"delivered_twice", "message was delivered twice", "messages were delivered twice",
                       "Faults cause this in any broker, so the work on a message must be safe to repeat."},
    [SYMPTOM_UNNAMED] = {"without_identity", "message has the body of another one and no message-id",
                         "messages have the body of another one and no message-id",
                         "With a message-id, crashq can tell exactly which ones were sent again."},
};

/* Why a symptom is undecided, if more time would not help. */
static const char *const undecided_reasons[SYMPTOMS] = {
    [SYMPTOM_BROKER] = "crashq cannot tell whether the program or the broker is at fault",
    [SYMPTOM_ARRIVED] = "its publisher is idle: it may have finished, or may still wait for a confirm",
    [SYMPTOM_REPEATED] = "this went on to the end: other work may wait behind it",
};

const char *symptom_key(enum symptom symptom)
{
    return symptom_rows[symptom].key;
}

/* ---- remarks ---- */

static struct judgement *remark_add(struct program_verdict *verdict, enum outcome_kind weight, char *text)
{
    return judgement_add(verdict->remarks, weight, NULL, text);
}

/* NULL: there is none. */
static const struct scenario_expectation *symptom_expectation(const struct program_verdict *verdict,
                                                              enum symptom symptom)
{
    const struct scenario *scenario = verdict->scenario;
    g_autofree char *path = g_strconcat("program.", symptom_rows[symptom].key, NULL);
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (g_str_equal(scenario->expectations[i].path, path))
            return &scenario->expectations[i];
    return NULL;
}

/* In a service, a consumer that has done nothing for minutes is a finding even without a fault. */
static bool consumer_hangs(const struct program_verdict *verdict, enum symptom symptom)
{
    return (symptom == SYMPTOM_CONSUMER_AWAY || symptom == SYMPTOM_CONSUMER_STALLED) &&
           verdict->scenario->program.min_length_ns > 0 &&
           verdict->end->time_ns - verdict->symptoms[symptom].first.time_ns > STANDSTILL_NS + patience_ns(verdict);
}

static enum outcome_kind symptom_weight(const struct program_verdict *verdict, enum symptom symptom)
{
    bool needs_fault = (symptom < SYMPTOM_WANTED || symptom > SYMPTOM_UNFINISHED) && symptom != SYMPTOM_DISCARDED;
    if ((!verdict->injected && needs_fault && !consumer_hangs(verdict, symptom)) ||
        symptom_expectation(verdict, symptom) != NULL)
        return OUTCOME_HELD;
    return verdict->symptoms[symptom].first.weight;
}

static bool names_differ(const struct program_verdict *verdict)
{
    for (uint32_t process = 2; process <= verdict->process_table->len; process++)
        if (g_strcmp0(process_record(verdict, process)->name, process_record(verdict, 1)->name) != 0)
            return true;
    return false;
}

static void instance_describe(const struct program_verdict *verdict, const struct instance *instance, GString *text)
{
    const struct scenario *scenario = verdict->scenario;
    const GPtrArray *work = verdict->work;
    const struct message *message = &instance->message;
    g_autofree char *name = message->sequence != 0 ? message_name(verdict->shape, message) : NULL;
    if (instance->work > work->len)
        g_string_append_printf(text, "id number %u of the ledger", instance->work);
    else if (instance->work != 0)
        g_string_append_printf(text, "id '%s'", (const char *)work->pdata[instance->work - 1]);
    if (name != NULL)
        g_string_append_printf(text, "%s%s", instance->work != 0 ? ", " : "", name);
    else if (instance->work == 0)
        g_string_append_printf(text, "at " MOMENT " of " MOMENT, in_seconds(instance->time_ns),
                               in_seconds(verdict->end->time_ns));
    if (message->route < scenario->queue_count)
        g_string_append_printf(text, ", queue %s", scenario->queues[message->route].name);
    const char *process = process_record(verdict, instance->process)->name;
    if (process_role(verdict, instance->process) != NULL)
        g_string_append_printf(text, ", role %s", process_role(verdict, instance->process));
    else if (process != NULL && names_differ(verdict))
        g_string_append_printf(text, ", in '%s'", process);
    else if (process == NULL && instance->process != 0 && verdict->processes > 1)
        g_string_append_printf(text, ", process %u of %" G_GUINT64_FORMAT, instance->process, verdict->processes);
    if (instance->error != 0)
        g_string_append_printf(text, ", last error %u", instance->error);
}

static void death_describe(const struct program_verdict *verdict, const struct symptom_count *count, GString *text)
{
    const struct served_process *record = process_record(verdict, count->first.process);
    if (verdict->end->status != 0)
        g_string_append_printf(text, "the command ended with status %u: ", verdict->end->status);
    g_string_append_printf(text, "'%s' died at " MOMENT, record->name != NULL ? record->name : "a process",
                           in_seconds(record->ended_ns));
    if (process_role(verdict, count->first.process) != NULL)
        g_string_append_printf(text, " in the role %s", process_role(verdict, count->first.process));
    if (record->status != verdict->end->status)
        g_string_append_printf(text, " with status %u", record->status);
    if (record->error != NULL)
        g_string_append_printf(text, ", after the error '%s'", record->error);
    if (count->gravest > 1)
        g_string_append_printf(text, ", and so did %" G_GUINT64_FORMAT " more", count->gravest - 1);
}

static void symptom_describe(const struct program_verdict *verdict, enum symptom symptom, GString *text)
{
    const struct symptom_count *count = &verdict->symptoms[symptom];
    const struct instance *first = &count->first;
    const struct cause_row *cause = &cause_rows[first->cause];
    const struct served_process *record = process_record(verdict, first->process);
    const char *one = cause->one != NULL ? cause->one : symptom_rows[symptom].one;
    const char *many = cause->many != NULL ? cause->many : symptom_rows[symptom].many;
    if (symptom == SYMPTOM_DIED) {
        death_describe(verdict, count, text);
    } else if (symptom == SYMPTOM_QUIT || symptom == SYMPTOM_UNFINISHED) {
        g_string_printf(text, "the %s after " MOMENT, one, in_seconds(first->time_ns));
    } else {
        g_string_printf(text, "%" G_GUINT64_FORMAT " %s (%s", count->gravest, count->gravest == 1 ? one : many,
                        count->gravest == 1 ? "" : "first: ");
        instance_describe(verdict, first, text);
        g_string_append_c(text, ')');
    }
    if (first->detail != NULL)
        g_string_append_printf(text, "; %s", first->detail);
    bool has_stopped =
        symptom >= SYMPTOM_CONSUMER_AWAY && symptom <= SYMPTOM_POLLER_STALLED && first->weight != OUTCOME_HELD;
    has_stopped |= first->cause == CAUSE_NEEDS_SETUP;
    bool is_stalled = symptom == SYMPTOM_CONSUMER_STALLED && verdict->outages->len > 0; /* since a later delivery */
    if (has_stopped && record->error != NULL &&
        record->error_ns >= (is_stalled ? outage_at(verdict, 0)->began_ns : first->time_ns))
        g_string_append_printf(text, "; its last error was '%s'", record->error);
}

/* A symptom without a process can still have a library, if all processes use the same one. */
static const char *client_of(const struct program_verdict *verdict, uint32_t process)
{
    const char *client = process_record(verdict, MAX(process, 1))->client;
    for (uint32_t other = 2; process == 0 && other <= verdict->process_table->len; other++)
        if (g_strcmp0(process_record(verdict, other)->client, client) != 0)
            return NULL;
    return client;
}

static const char *remedy_find(const struct program_verdict *verdict, enum symptom symptom)
{
    const struct instance *first = &verdict->symptoms[symptom].first;
    const struct cause_row *cause = &cause_rows[first->cause];
    g_autofree char *advice = client_advice(client_of(verdict, first->process), cause->setting);
    const struct scenario_role *role =
        scenario_part_role(&verdict->scenario->program, process_record(verdict, first->process)->part);
    if (advice == NULL && cause->may_return && role != NULL && role->name_per_pod)
        advice =
            g_strdup("This role gets a new host name after SIGTERM, so it must also recover the jobs of old names.");
    if (advice != NULL)
        return verdict_keep(verdict, g_strjoin(" ", cause->remedy, advice, NULL));
    return cause->remedy != NULL ? cause->remedy : symptom_rows[symptom].remedy;
}

static const char *mistake_name(const struct program_verdict *verdict, enum symptom symptom)
{
    const struct instance *first = &verdict->symptoms[symptom].first;
    const char *mistake = cause_rows[first->cause].mistake;
    if (symptom == SYMPTOM_DIED)
        return verdict_keep(verdict, g_strconcat("death of ", process_record(verdict, first->process)->name, NULL));
    bool gives_up = symptom == SYMPTOM_NACKED || symptom == SYMPTOM_UNANSWERED ||
                    (symptom == SYMPTOM_WANTED && verdict->shape != NULL);
    return mistake != NULL ? mistake : gives_up ? "gives up a message" : symptom_rows[symptom].key;
}

/* The death that ends the command is the failure of that command. */
static void symptom_report(struct program_verdict *verdict, enum symptom symptom)
{
    const struct symptom_count *count = &verdict->symptoms[symptom];
    const struct symptom_row *row = &symptom_rows[symptom];
    enum outcome_kind weight = symptom_weight(verdict, symptom);
    if (symptom == SYMPTOM_UNTOUCHED) {
        judgement_add(verdict->remarks, weight, row->key, g_strdup("no fault touched the program"))->remedy =
            row->remedy;
        return;
    }
    bool open = (count->first.weight == OUTCOME_UNTESTED && verdict->injected) || weight == OUTCOME_UNTESTED;
    const char *remedy = remedy_find(verdict, symptom);
    const char *key = symptom == SYMPTOM_DIED && verdict->end->status != 0 ? REMARK_OF_STATUS : row->key;
    GString *text = g_string_new(NULL);
    symptom_describe(verdict, symptom, text);
    verdict->symptoms[symptom].mistake = mistake_name(verdict, symptom);
    if (open && undecided_reasons[symptom] != NULL) {
        g_string_append_printf(text, ", and %s", undecided_reasons[symptom]);
    } else if (open && count->first.cause != CAUSE_UNREPORTED) {
        g_string_append(text, ", but the run cannot show that this is final");
        remedy = verdict->end->how == GUEST_EXITED ? LONGER_WORK : MORE_TIME;
    } else if (symptom == SYMPTOM_WANTED && verdict->symptoms[SYMPTOM_REPEATED].count > 0) {
        g_string_append(text, ", while the program repeats a confirmed message");
        remedy = symptom_rows[SYMPTOM_REPEATED].remedy;
    }
    if (weight == OUTCOME_FAILED && verdict->example.sequence == 0)
        verdict->example = count->first.message;
    struct judgement *remark = judgement_add(verdict->remarks, weight, key, g_string_free(text, FALSE));
    remark->too_soon = open && undecided_reasons[symptom] == NULL && count->first.cause != CAUSE_UNREPORTED;
    remark->remedy = remedy;
}

static void ledger_report(struct program_verdict *verdict)
{
    const struct ledger_summary *ledger = &verdict->ledger;
    const char *name_id = "Use the message-id as the id, or name its header or JSON field with program.message-id.";
    if (ledger->bad_lines > 0)
        remark_add(verdict, OUTCOME_UNTESTED,
                   g_strdup_printf("line %" G_GUINT64_FORMAT " of the ledger is invalid", ledger->first_bad_line))
            ->remedy = "A line has want, refused, done or once, a space, and an id of at most 255 bytes.";
    if (ledger->overflows)
        remark_add(verdict, OUTCOME_UNTESTED, g_strdup("there was no room for all lines of the ledger and all ids"))
            ->remedy = "Shorten the run, or lower the load.";
    if (ledger->unmatched && verdict->shape == NULL)
        judgement_add(verdict->remarks, OUTCOME_UNTESTED, REMARK_OF_PATTERN,
                      g_strdup("no id of the ledger has both a line 'want' and a line 'done'"))
            ->remedy = "Let the sender and the consumer write the same id.";
    else if (ledger->unmatched)
        remark_add(verdict, symptom_expectation(verdict, SYMPTOM_WANTED) != NULL ? OUTCOME_HELD : OUTCOME_UNTESTED,
                   g_strdup("no message has an id of the ledger, so crashq cannot tell which work the queues hold"))
            ->remedy = name_id;
    else if (ledger->unjudged > 0 && ledger->done > 0 && ledger->wanted == 0)
        remark_add(verdict, OUTCOME_HELD,
                   g_strdup_printf("the ledger has no ids of %" G_GUINT64_FORMAT
                                   " acknowledged messages, so their work "
                                   "was not checked",
                                   ledger->unjudged))
            ->remedy = name_id;
    if (ledger->unlisted > 0)
        remark_add(verdict,
                   symptom_expectation(verdict, SYMPTOM_ACKNOWLEDGED) != NULL ? OUTCOME_HELD : OUTCOME_UNTESTED,
                   g_strdup_printf("the ledger reports only a part of the work of a queue, and has no line about "
                                   "%" G_GUINT64_FORMAT " acknowledged messages",
                                   ledger->unlisted))
            ->remedy = "Write done or refused for each message, or name the queue in program.may-lose.";
    if (verdict->shape == NULL && (ledger->wanted == 0 || ledger->done == 0))
        remark_add(verdict, OUTCOME_HELD,
                   g_strdup("losses were not tested, because the ledger lacks 'want' or 'done'"));
    else if (verdict->injected && ledger->lines == 0 && verdict->messages + verdict->deliveries > 0)
        remark_add(verdict, OUTCOME_HELD,
                   g_strdup("without a ledger, crashq cannot see work that was never published, acknowledged too "
                            "early, or done twice"))
            ->remedy = "Append 'want ID' and 'done ID' to the file $CRASHQ_LEDGER.";
}

/* A failure can explain why a pattern has matched nothing. */
static void patterns_report(struct program_verdict *verdict)
{
    const struct ledger_summary *ledger = &verdict->ledger;
    const char *flush = "Let it flush each line: start it with 'stdbuf -oL' for C, or set $stdout.sync in Ruby.";
    if (ledger->buffered != 0) {
        const char *name = process_record(verdict, ledger->buffered)->name;
        judgement_add(verdict->remarks, OUTCOME_UNTESTED, REMARK_OF_PATTERN,
                      g_strdup_printf("'%s' buffers its output, so its lines come late, and a kill loses them",
                                      name != NULL ? name : "a process"))
            ->remedy = flush;
        return;
    }
    for (enum guest_sign sign = SIGN_WANT; sign <= SIGN_ONCE; sign++) {
        const char *pattern = served_ledger_pattern(verdict->scenario, sign);
        if (pattern == NULL || sign == SIGN_REFUSED || ledger->by_word[sign] > 0 ||
            (sign == SIGN_DONE && ledger->by_word[SIGN_ONCE] > 0) ||
            (verdict->injected && judgements_first(verdict->remarks, OUTCOME_FAILED) != NULL))
            continue;
        g_autofree char *shown = text_escaped(pattern, "");
        judgement_add(verdict->remarks, OUTCOME_UNTESTED, REMARK_OF_PATTERN,
                      g_strdup_printf("no line of the output matches '%s', the pattern of '%s'", shown,
                                      served_ledger_words[sign]))
            ->remedy = verdict_keep(
            verdict,
            g_strconcat("Compare it with the output. If such lines are missing there, the program may buffer them. ",
                        flush, NULL));
    }
}

static void absence_report(struct program_verdict *verdict, const struct absence *absence, const char *verb)
{
    g_autofree char *longest = value_words(MEASURE_SECONDS, in_seconds(absence->longest_ns));
    if (absence->returns == 1)
        remark_add(verdict, OUTCOME_HELD, g_strdup_printf("the program %s after %s", verb, longest));
    else if (absence->returns > 1)
        remark_add(verdict, OUTCOME_HELD,
                   g_strdup_printf("the program %s %" G_GUINT64_FORMAT " times, after at most %s", verb,
                                   absence->returns, longest));
}

static void ending_report(struct program_verdict *verdict)
{
    const struct guest_end *end = verdict->end;
    if (end->how == GUEST_OUTLASTED)
        remark_add(verdict, OUTCOME_HELD,
                   g_strdup_printf("the scenario ended the run at " MOMENT, in_seconds(end->time_ns)));
    if (end->how == GUEST_TOO_LONG)
        remark_add(
            verdict, OUTCOME_UNTESTED,
            g_strdup_printf("the run ended early, because its recording reached %u MiB", SERVED_INPUT_BYTES_MAX >> 20));
    if (end->behind_ns >= BEHIND_NS)
        remark_add(verdict, OUTCOME_HELD,
                   g_strdup_printf("the simulation fell behind the clock by up to %.3f s", in_seconds(end->behind_ns)))
            ->remedy = "The program saw longer delays than the measures show. Lower the load, or free a core.";
}

static void refusals_report(struct program_verdict *verdict)
{
    bool idle = verdict->injected && verdict->messages + verdict->deliveries == 0;
    if (verdict->refusals > 0)
        remark_add(verdict, idle ? OUTCOME_UNTESTED : OUTCOME_HELD,
                   g_strdup_printf("the broker refused %" G_GUINT64_FORMAT " command%s, the last with error %u%s",
                                   verdict->refusals, verdict->refusals == 1 ? "" : "s", verdict->refusal,
                                   idle ? ", and the program has neither published nor received a message" : ""))
            ->remedy = idle ? "Check its permissions, and the names of its queues and exchanges." : NULL;
}

/* The things that this run has not shown. With simulated producers, it may be a test of the monitoring. */
static void gaps_report(struct program_verdict *verdict)
{
    const struct scenario *scenario = verdict->scenario;
    if (verdict->injected && verdict->without_confirms > 0 && verdict->symptoms[SYMPTOM_NO_CONFIRM].count == 0 &&
        verdict->ledger.wanted == 0 && scenario->program.may_lose == NULL)
        remark_add(verdict, OUTCOME_HELD,
                   g_strdup("the program publishes without confirms, so a fault at another moment can lose messages"));
    if (verdict->injected && verdict->connections > 0 && verdict->connection.losses == 0 &&
        verdict->symptoms[SYMPTOM_UNTOUCHED].count == 0)
        remark_add(verdict, OUTCOME_HELD, g_strdup("the program lost no connection, so reconnecting was not tested"));
    if (verdict->left_down)
        remark_add(verdict, OUTCOME_UNTESTED,
                   g_strdup("a fault ended the program, and it was not started again, so its recovery was not tested"))
            ->remedy = "Give the fault a 'restart' that comes before the end of the run.";
    if (verdict->shape != NULL && verdict->connections == 0 &&
        (scenario->producer_count == 1 || scenario->consumer_count == 0))
        remark_add(verdict, scenario->guest->own_faults > 0 ? OUTCOME_UNTESTED : OUTCOME_HELD,
                   g_strdup("no program logged in"));
}

void verdict_judge(struct program_verdict *verdict)
{
    const struct instance *stall = &verdict->symptoms[SYMPTOM_PUBLISHER_STALLED].first;
    if (stall->weight == OUTCOME_FAILED) /* its next job has been due since then */
        verdict->score.delay_ns = MAX(verdict->score.delay_ns, verdict->end->time_ns - stall->time_ns);
    verdict->remarks = judgements_new();
    enum symptom order[SYMPTOMS];
    symptoms_order(order);
    if (verdict->end->status != 0 && !verdict->is_exit_permitted &&
        (verdict->symptoms[SYMPTOM_DIED].count == 0 || symptom_weight(verdict, SYMPTOM_DIED) != OUTCOME_FAILED))
        judgement_add(verdict->remarks, OUTCOME_FAILED, REMARK_OF_STATUS,
                      g_strdup_printf("the command ended with status %u", verdict->end->status))
            ->remedy = cause_rows[exit_cause(verdict)].remedy;
    for (const enum symptom *symptom = order; symptom < order + SYMPTOMS; symptom++)
        if (verdict->symptoms[*symptom].count > 0 && (*symptom != SYMPTOM_UNNAMED || verdict->connection.losses > 0))
            symptom_report(verdict, *symptom);
    absence_report(verdict, &verdict->connection, "reconnected");
    absence_report(verdict, &verdict->consumer, "subscribed again");
    patterns_report(verdict);
    ledger_report(verdict);
    refusals_report(verdict);
    gaps_report(verdict);
    ending_report(verdict);
}

bool verdict_may_mend(const char *key)
{
    for (enum symptom symptom = 0; symptom < SYMPTOMS; symptom++)
        if (g_str_equal(key, symptom_rows[symptom].key))
            return (symptom >= SYMPTOM_CONSUMER_AWAY && symptom <= SYMPTOM_REPEATED) || symptom == SYMPTOM_NACKED ||
                   symptom == SYMPTOM_UNANSWERED || symptom == SYMPTOM_RETURNED || symptom == SYMPTOM_WANTED ||
                   symptom == SYMPTOM_ACKNOWLEDGED || symptom == SYMPTOM_UNFINISHED;
    return false;
}

/* ---- measures ---- */

static void measure_clear(gpointer measure)
{
    g_free(((struct measure *)measure)->path);
}

static void measure_add(GArray *measures, const char *name, enum measure_unit unit, double value)
{
    struct measure measure = {g_strconcat("program.", name, NULL), isnan(value) ? MEASURE_NULL : unit, unit,
                              .value = value};
    g_array_append_val(measures, measure);
}

static double absence_longest(const struct absence *absence)
{
    return absence->returns > 0 ? in_seconds(absence->longest_ns) : NAN;
}

/* An undecided symptom has no value, unless its expectation accepts any. */
GArray *verdict_measures(const struct program_verdict *verdict)
{
    GArray *measures = g_array_new(FALSE, FALSE, sizeof(struct measure));
    g_array_set_clear_func(measures, measure_clear);
    for (enum symptom symptom = 0; symptom < SYMPTOMS; symptom++) {
        const struct symptom_count *count = &verdict->symptoms[symptom];
        const struct scenario_expectation *expectation = symptom_expectation(verdict, symptom);
        bool waived = expectation != NULL && expectation->condition == CONDITION_AT_LEAST && expectation->low == 0;
        bool is_certain = symptom == SYMPTOM_UNTOUCHED || undecided_reasons[symptom] != NULL;
        bool open = (count->count > 0 && count->first.weight == OUTCOME_UNTESTED && !is_certain) ||
                    (symptom == SYMPTOM_WANTED && verdict->ledger.unmatched && count->count == 0) ||
                    (symptom == SYMPTOM_ACKNOWLEDGED && verdict->ledger.unlisted > 0 && count->count == 0) ||
                    (symptom >= SYMPTOM_WANTED && symptom <= SYMPTOM_DONE_TWICE && verdict->ledger.lines == 0);
        measure_add(measures, symptom_rows[symptom].key, MEASURE_COUNT, open && !waived ? NAN : (double)count->count);
    }
    measure_add(measures, "reconnect.max", MEASURE_SECONDS, absence_longest(&verdict->connection));
    measure_add(measures, "resubscribe.max", MEASURE_SECONDS, absence_longest(&verdict->consumer));
    return measures;
}

/* ---- JSON ---- */

static void absence_json(struct json *json, const char *key, const struct absence *absence)
{
    json_open(json, key, '{');
    json_unsigned(json, "lost", absence->losses);
    json_unsigned(json, "returned", absence->returns);
    json_number(json, "max", absence_longest(absence));
    json_close(json, '}');
}

static void remarks_json(struct json *json, const char *key, const struct program_verdict *verdict,
                         enum outcome_kind weight)
{
    json_open(json, key, '[');
    for (guint i = 0; i < verdict->remarks->len; i++) {
        const struct judgement *remark = &g_array_index(verdict->remarks, struct judgement, i);
        g_autofree char *text = g_strjoin(". ", remark->text, remark->remedy, NULL);
        if (remark->outcome == weight)
            json_string(json, NULL, text);
    }
    json_close(json, ']');
}

void verdict_json(struct json *json, const struct program_verdict *verdict)
{
    const struct guest_end *end = verdict->end;
    g_autofree char *example = verdict->example.sequence != 0 ? message_name(verdict->shape, &verdict->example) : NULL;
    json_open(json, "program", '{');
    remarks_json(json, "failures", verdict, OUTCOME_FAILED);
    remarks_json(json, "undecided", verdict, OUTCOME_UNTESTED);
    remarks_json(json, "notes", verdict, OUTCOME_HELD);
    json_string(json, "first_lost", example);
    json_string(json, "ended_by", served_endings[end->how]);
    json_number(json, "ended_at", in_seconds(end->time_ns));
    json_number(json, "status", end->how == GUEST_EXITED ? (double)end->status : NAN);
    json_bool(json, "fell_behind", end->behind_ns >= BEHIND_NS);
    json_number(json, "behind", in_seconds(end->behind_ns));
    json_unsigned(json, "connections", verdict->connections);
    json_unsigned(json, "messages", verdict->messages);
    json_unsigned(json, "sent_again", verdict->sent_again);
    json_unsigned(json, "nacks", verdict->nacks);
    json_unsigned(json, "without_confirms", verdict->without_confirms);
    json_unsigned(json, "deliveries", verdict->deliveries);
    for (enum symptom symptom = 0; symptom < SYMPTOMS; symptom++)
        json_unsigned(json, symptom_rows[symptom].key, verdict->symptoms[symptom].count);
    absence_json(json, "reconnect", &verdict->connection);
    absence_json(json, "resubscribe", &verdict->consumer);
    json_unsigned(json, "processes", verdict->processes);
    json_open(json, "ledger", '{');
    json_unsigned(json, "lines", verdict->ledger.lines);
    json_unsigned(json, "wanted", verdict->ledger.wanted);
    json_unsigned(json, "done", verdict->ledger.done);
    json_close(json, '}');
    served_virtual_time_json(json, verdict->scenario);
    json_close(json, '}');
}
