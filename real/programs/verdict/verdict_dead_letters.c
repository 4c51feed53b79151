/* Decides whether the program under test is to blame for lost dead letters: rejected or expired messages that a
 * queue forwards. The program has chosen their way, so it fails if a safer declaration would have kept them.
 *
 * A letter that never had a route is no finding by itself: its exchange may belong to an operator, and exist in
 * production. A classic queue cannot pass a letter on safely, so that loss is the broker's. */
#include "analysis/measures/messages/dead_letters.h"
#include "real/programs/verdict/verdict_state.h"

#define NO_QUEUE UINT16_MAX

/* The last step of a message. */
struct letter {
    int64_t time_ns;
    uint16_t from, to;
    bool persistent;
};

struct letters_seen {
    GHashTable *steps;  /* message -> struct letter */
    GHashTable *routed; /* 1 + each queue whose letters have had a route */
};

void letters_begin(struct follow *follow)
{
    struct letters_seen *letters = follow->letters = follow_new(follow, struct letters_seen, 1);
    letters->steps =
        follow_own(follow, g_hash_table_new_full(NULL, NULL, NULL, g_free), (GDestroyNotify)g_hash_table_unref);
    letters->routed = follow_table(follow);
}

void letters_input(struct program_verdict *verdict, int64_t now_ns)
{
    const struct guest_input *input = &verdict->follow->input;
    const struct letters_seen *letters = verdict->follow->letters;
    const struct message *message = &input->frame.message;
    if (input->kind != GUEST_DEAD_LETTER)
        return;
    struct letter letter = {.time_ns = now_ns,
                            .from = input->frame.queue,
                            .to = input->queue_count > 0 ? (uint16_t)input->queues[0] : NO_QUEUE,
                            .persistent = (message->flags & MESSAGE_PERSISTENT) != 0};
    g_hash_table_insert(letters->steps, key_of(message->producer, message->sequence),
                        g_memdup2(&letter, sizeof letter));
    if (letter.to != NO_QUEUE)
        g_hash_table_add(letters->routed, GUINT_TO_POINTER(1U + letter.from));
}

static bool loss_was_avoidable(const struct program_verdict *verdict, const struct letter *letter, bool entered)
{
    const struct scenario_queue *queues = verdict->shape->scenario->queues;
    if (letter->to == NO_QUEUE)
        return g_hash_table_contains(verdict->follow->letters->routed, GUINT_TO_POINTER(1U + letter->from));
    if (!queues[letter->to].quorum && !(queues[letter->to].durable && letter->persistent))
        return true;
    return !entered && queues[letter->from].quorum;
}

/* A route that has vanished led to a queue that was not durable. */
static enum symptom_cause letter_explain(const struct program_verdict *verdict, const struct letter *letter)
{
    if (letter->to == NO_QUEUE)
        return loss_was_avoidable(verdict, letter, false) ? CAUSE_NOT_DURABLE : CAUSE_LETTER_UNROUTED;
    const struct scenario_queue *queue = &verdict->scenario->queues[letter->to];
    if (queue->quorum || (queue->durable && letter->persistent))
        return CAUSE_UNKNOWN;
    return queue->durable ? CAUSE_NOT_PERSISTENT : CAUSE_NOT_DURABLE;
}

static void letter_is_lost(void *context, const struct message *message, bool entered)
{
    struct program_verdict *verdict = context;
    const struct scenario *scenario = verdict->shape->scenario;
    const struct letter *letter =
        g_hash_table_lookup(verdict->follow->letters->steps, key_of(message->producer, message->sequence));
    if (letter == NULL || queue_may_lose(scenario, letter->from) || queue_may_lose(scenario, letter->to) ||
        work_is_settled(verdict, message))
        return;
    if (!loss_was_avoidable(verdict, letter, entered) &&
        !(letter->to == NO_QUEUE && work_is_reported(verdict, letter->from)))
        return;
    struct instance loss = {.weight = OUTCOME_FAILED,
                            .time_ns = letter->time_ns,
                            .message = *message,
                            .cause = letter_explain(verdict, letter)};
    loss.message.route = entered && letter->to != NO_QUEUE ? letter->to : letter->from;
    symptom_add(verdict, SYMPTOM_LETTER_LOST, loss);
}

void letters_end(struct program_verdict *verdict)
{
    letters_foreach_lost(verdict->follow->recorder, letter_is_lost, verdict);
}
