/* Weighs the deeds of a program, and puts them into words.
 *
 * A deed fails the program only if a fault has struck. If the scenario cut the program off, its last seconds prove
 * nothing: it might still have sent a message again or come back. */
#include <math.h>
#include <string.h>

#include "analysis/result/door.h"
#include "analysis/result/json.h"
#include "analysis/story/door.h"
#include "commands/experiment/conduct.h"
#include "models/base/units.h"

#define PATIENCE_NS (2 * NS_PER_S)
#define BEHIND_NS (100 * NS_PER_MS) /* a shorter delay is the jitter of any machine */

static const struct deed_row {
    const char *key;
    bool blames, can_mend;
    const char *one, *many, *remedy;
} deed_rows[DEEDS] = {
    [DEED_NO_CONFIRM] = {"lost_without_confirms", true, false, "message was published without confirms and was lost",
                         "messages were published without confirms and were lost",
                         "Turn publisher confirms on, and send each message again until it is confirmed."},
    [DEED_NACKED] = {"nacked_not_sent_again", true, true, "message was nacked and never sent again",
                     "messages were nacked and never sent again",
                     "A nack means that the broker has not taken the message: send it again."},
    [DEED_UNANSWERED] = {"unconfirmed_not_sent_again", true, true,
                         "message got no confirm, was never sent again and was lost",
                         "messages got no confirm, were never sent again and were lost",
                         "Wait for each confirm. After a reconnection, send all unconfirmed messages again."},
    [DEED_TRANSIENT] = {"lost_transient", true, false, "confirmed message was only in memory and was lost",
                        "confirmed messages were only in memory and were lost",
                        "Publish with delivery-mode 2 (persistent), and declare the queue as durable."},
    [DEED_AUTO_ACK] = {"lost_by_auto_ack", true, false, "message was lost on its way to a consumer with auto-ack",
                       "messages were lost on their way to a consumer with auto-ack",
                       "Turn automatic acknowledgements off, and acknowledge each message after its work."},
    [DEED_BROKER] = {"lost_after_confirm", false, false, "message was lost after its confirm",
                     "messages were lost after their confirms",
                     "A publisher cannot prevent this. 'expect: {lost: 0}' makes it fail the run."},
    [DEED_UNROUTABLE] = {"unroutable", false, false, "message reached no queue, and the broker dropped it silently",
                         "messages reached no queue, and the broker dropped them silently",
                         "With the flag 'mandatory', the broker returns such messages."},
    [DEED_CONSUMER_AWAY] = {"consumers_never_returned", true, true, "consumer was cut off and never returned",
                            "consumers were cut off and never returned",
                            "Subscribe again after a lost connection, a closed channel and a basic.cancel."},
    [DEED_CONNECTION_AWAY] = {"never_reconnected", true, true, "connection was lost and never replaced",
                              "connections were lost and never replaced",
                              "Reconnect in a loop over AMQP_URLS. Only heartbeats reveal a silent node."},
    [DEED_TWICE] = {"delivered_twice", false, false, "message was delivered twice", "messages were delivered twice",
                    "Faults cause this in any broker, so the work on a message must be safe to repeat."},
    [DEED_UNNAMED] = {"without_identity", false, false, "message has the body of another one and no message-id",
                      "messages have the body of another one and no message-id",
                      "With a message-id, crashq can tell exactly which ones were sent again."},
};

static double seconds(int64_t ns)
{
    return (double)ns / (double)NS_PER_S;
}

/* ---- remarks ---- */

static struct remark *remark_add(struct conduct *conduct, enum remark_weight weight, char *text)
{
    guint at = 0;
    while (at < conduct->remarks->len && g_array_index(conduct->remarks, struct remark, at).weight <= weight)
        at++;
    struct remark remark = {.weight = weight};
    remark.text = text;
    g_array_insert_val(conduct->remarks, at, remark);
    return &g_array_index(conduct->remarks, struct remark, at);
}

static void remark_clear(gpointer remark)
{
    g_free(((struct remark *)remark)->text);
}

/* A program that ends in good order may have had no need to come back. */
static enum remark_weight deed_weight(const struct conduct *conduct, enum deed deed)
{
    const struct guest_end *end = &conduct->shape->scenario->guest->end;
    bool finished = end->how == GUEST_EXITED || end->how == GUEST_DISMISSED, content = finished && end->status == 0;
    if (!deed_rows[deed].blames || !conduct->struck)
        return REMARK_NOTE;
    if (deed == DEED_CONSUMER_AWAY && content && !conduct->work_left)
        return REMARK_NOTE;
    if (deed == DEED_CONNECTION_AWAY && (content || conduct->connection.returns > 0))
        return REMARK_NOTE;
    bool recent = conduct->deeds[deed].first_ns > end->time_ns - PATIENCE_NS;
    return deed_rows[deed].can_mend && !finished && recent ? REMARK_UNDECIDED : REMARK_FAILED;
}

static void deed_tell(struct conduct *conduct, enum deed deed)
{
    const struct scenario *scenario = conduct->shape->scenario;
    const struct deed_count *count = &conduct->deeds[deed];
    const struct deed_row *row = &deed_rows[deed];
    enum remark_weight weight = deed_weight(conduct, deed);
    GString *text = g_string_new(NULL);
    g_string_printf(text, "%" G_GUINT64_FORMAT " %s (%s", count->count, count->count == 1 ? row->one : row->many,
                    count->count == 1 ? "" : "first: ");
    g_autofree char *example = count->first.sequence != 0 ? message_name(conduct->shape, &count->first) : NULL;
    if (example != NULL)
        g_string_append(text, example);
    else
        g_string_append_printf(text, "at " MOMENT " of " MOMENT, seconds(count->first_ns),
                               seconds(scenario->guest->end.time_ns));
    if (count->first.route < scenario->queue_count)
        g_string_append_printf(text, ", queue %s", scenario->queues[count->first.route].name);
    g_string_append(text, weight == REMARK_UNDECIDED ? "), but the run ended soon after" : ")");
    struct remark *remark = remark_add(conduct, weight, g_string_free(text, FALSE));
    remark->remedy = weight == REMARK_UNDECIDED ? "Give the program more time with drain.for." : row->remedy;
    remark->example = count->first;
}

static void absence_tell(struct conduct *conduct, const struct absence *absence, const char *verb)
{
    g_autofree char *longest = value_words(MEASURE_SECONDS, seconds(absence->longest_ns));
    if (absence->returns == 1)
        remark_add(conduct, REMARK_NOTE, g_strdup_printf("the program %s after %s", verb, longest));
    else if (absence->returns > 1)
        remark_add(conduct, REMARK_NOTE,
                   g_strdup_printf("the program %s %" G_GUINT64_FORMAT " times, after at most %s", verb,
                                   absence->returns, longest));
}

static void end_tell(struct conduct *conduct)
{
    const struct scenario *scenario = conduct->shape->scenario;
    const struct guest_end *end = &scenario->guest->end;
    if (end->status != 0)
        remark_add(conduct, REMARK_FAILED, g_strdup_printf("the command ended with status %u", end->status));
    if (end->how == GUEST_OUTLASTED)
        remark_add(conduct, REMARK_NOTE,
                   g_strdup_printf("the scenario ended the run at " MOMENT, seconds(end->time_ns)));
    if (end->how == GUEST_TOO_LONG)
        remark_add(
            conduct, REMARK_UNDECIDED,
            g_strdup_printf("the run ended early, because its recording reached %u MiB", SERVED_INPUT_BYTES_MAX >> 20));
    if (end->behind_ns >= BEHIND_NS)
        remark_add(conduct, REMARK_NOTE,
                   g_strdup_printf("the simulation fell behind the clock by up to %.3f s", seconds(end->behind_ns)))
            ->remedy = "The program saw longer delays than the measures show. Lower the load, or free a core.";
}

/* The things that this run has not shown. With simulated producers, it may be a test of the monitoring. */
static void gaps_tell(struct conduct *conduct)
{
    const struct scenario *scenario = conduct->shape->scenario;
    if (conduct->struck && conduct->without_confirms > 0 && conduct->deeds[DEED_NO_CONFIRM].count == 0)
        remark_add(conduct, REMARK_NOTE,
                   g_strdup("the program publishes without confirms, so a fault at another moment can lose messages"));
    if (conduct->struck && conduct->connections > 0 && conduct->connection.losses == 0)
        remark_add(conduct, REMARK_NOTE, g_strdup("the program lost no connection, so reconnecting was not tested"));
    if (conduct->connections == 0 && scenario->producer_count == 1)
        remark_add(conduct, scenario->guest->own_faults > 0 ? REMARK_UNDECIDED : REMARK_NOTE,
                   g_strdup("no program logged in"));
}

void conduct_judge(struct conduct *conduct)
{
    conduct->remarks = g_array_new(FALSE, FALSE, sizeof(struct remark));
    g_array_set_clear_func(conduct->remarks, remark_clear);
    for (enum deed deed = 0; deed < DEEDS; deed++)
        if (conduct->deeds[deed].count > 0 && (deed != DEED_UNNAMED || conduct->connection.losses > 0))
            deed_tell(conduct, deed);
    absence_tell(conduct, &conduct->connection, "reconnected");
    absence_tell(conduct, &conduct->consumer, "subscribed again");
    gaps_tell(conduct);
    end_tell(conduct);
}

const struct remark *conduct_remark(const struct conduct *conduct, enum remark_weight weight)
{
    for (guint i = 0; conduct != NULL && i < conduct->remarks->len; i++)
        if (g_array_index(conduct->remarks, struct remark, i).weight == weight)
            return &g_array_index(conduct->remarks, struct remark, i);
    return NULL;
}

/* ---- JSON ---- */

static void absence_json(struct json *json, const char *key, const struct absence *absence)
{
    json_open(json, key, '{');
    json_unsigned(json, "lost", absence->losses);
    json_unsigned(json, "returned", absence->returns);
    json_number(json, "max", absence->returns > 0 ? seconds(absence->longest_ns) : NAN);
    json_close(json, '}');
}

static void remarks_json(struct json *json, const char *key, const struct conduct *conduct, enum remark_weight weight)
{
    json_open(json, key, '[');
    for (guint i = 0; i < conduct->remarks->len; i++) {
        const struct remark *remark = &g_array_index(conduct->remarks, struct remark, i);
        g_autofree char *text = g_strjoin(". ", remark->text, remark->remedy, NULL);
        if (remark->weight == weight)
            json_string(json, NULL, text);
    }
    json_close(json, ']');
}

void conduct_json(struct json *json, const struct conduct *conduct)
{
    if (conduct == NULL)
        return;
    const struct guest_end *end = &conduct->shape->scenario->guest->end;
    const struct remark *failure = conduct_remark(conduct, REMARK_FAILED);
    g_autofree char *example =
        failure != NULL && failure->example.sequence != 0 ? message_name(conduct->shape, &failure->example) : NULL;
    json_open(json, "program", '{');
    remarks_json(json, "failures", conduct, REMARK_FAILED);
    remarks_json(json, "undecided", conduct, REMARK_UNDECIDED);
    remarks_json(json, "notes", conduct, REMARK_NOTE);
    json_string(json, "first_lost", example);
    json_string(json, "ended_by", served_endings[end->how]);
    json_number(json, "ended_at", seconds(end->time_ns));
    json_number(json, "status", end->how == GUEST_EXITED ? (double)end->status : NAN);
    json_bool(json, "fell_behind", end->behind_ns >= BEHIND_NS);
    json_number(json, "behind", seconds(end->behind_ns));
    json_unsigned(json, "connections", conduct->connections);
    json_unsigned(json, "messages", conduct->messages);
    json_unsigned(json, "sent_again", conduct->sent_again);
    json_unsigned(json, "nacks", conduct->nacks);
    json_unsigned(json, "without_confirms", conduct->without_confirms);
    json_unsigned(json, "deliveries", conduct->deliveries);
    for (enum deed deed = 0; deed < DEEDS; deed++)
        json_unsigned(json, deed_rows[deed].key, conduct->deeds[deed].count);
    absence_json(json, "reconnect", &conduct->connection);
    absence_json(json, "resubscribe", &conduct->consumer);
    json_close(json, '}');
}
