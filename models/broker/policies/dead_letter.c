/* Publishes dead letters: messages that a queue passes on to other queues, for example because they expired or were
 * rejected. The leader of the queue publishes them like a client of its own node, but without a channel. Alarms do not
 * stop them.
 *
 * At most once, nothing waits for the pending confirm, so a crash or a rejection loses the message. At least once, the
 * pending confirm names the place of the dead message, and its answer becomes a request to the same leader. After a
 * change of the leader that request is void, and the next one publishes the message again. */
#include "models/broker/amqp/declare.h"
#include "models/broker/policy_state.h"

#define GENERATION_SHIFT 32

struct reply dead_letter_of(const struct node *node, uint16_t queue, struct message message, uint8_t reason)
{
    CHECK(reason < REMOVAL_PURGED);
    uint32_t generation = (uint32_t)generation_of(&node->pool, queue);
    message_unstamp(&message);
    message.route = queue;
    return (struct reply){.kind = REPLY_DEAD_LETTER,
                          .queue = queue,
                          .dead = {.message = message, .generation = generation, .reason = reason}};
}

/* ---- routing ---- */

static uint64_t turn_key(const struct dead_turn *turn)
{
    return (uint64_t)turn->trail << 32 | (uint64_t)turn->queue << 16 | turn->rejected;
}

/* NULL: the host must route it. */
static const struct dead_turn *turn_find(const struct node *node, const struct reply *letter)
{
    const struct policy_state *book = policy_state_of(node);
    const struct dead_turn *turns = node_table(node, book->turn_table);
    struct dead_turn wanted = {.queue = letter->queue, .rejected = letter->dead.reason == REMOVAL_REJECTED};
    if (letter->dead.message.flags & MESSAGE_DEAD_LETTER)
        wanted.trail = letter->dead.message.trail;
    else if (letter->dead.message.producer < book->producers)
        wanted.trail = ((const uint16_t *)node_table(node, book->trail_table))[letter->dead.message.producer];
    for (uint32_t low = 0, high = letter->dead.generation == 0 ? book->turns : 0; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (turn_key(&turns[middle]) == turn_key(&wanted))
            return &turns[middle];
        if (turn_key(&turns[middle]) < turn_key(&wanted))
            low = middle + 1;
        else
            high = middle;
    }
    return NULL;
}

static struct observation letter_observation(const struct reply *letter, enum rule_observation kind)
{
    struct observation seen = {
        .kind = (uint8_t)kind, .reason = letter->dead.reason, .queue = letter->queue, .message = letter->dead.message};
    seen.message.route = letter->queue;
    return seen;
}

static void dead_end_observe(struct step *step, const struct reply *letter, enum dead_end cause)
{
    struct observation seen = letter_observation(letter, OBSERVE_DEAD_END);
    entry_encode(&seen, (struct observed_entry){.place = letter->dead.place});
    dead_end_encode(&seen, cause);
    observe_or_defer(step, &seen);
}

static uint32_t letter_pending_confirm(struct node *node, const struct reply *letter)
{
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct pending_confirm));
    struct pending_confirm *pending = pending_at(node, at);
    broker_of(node)->pending_confirms++;
    pending->waits = 1;
    if (letter->dead.place != 0) {
        pending->source = (uint16_t)(1 + letter->queue);
        pending->tag = letter->dead.place;
        pending->term = letter->term;
        pending->generation = letter->dead.generation;
    }
    return at;
}

static void letter_send(struct step *step, const struct reply *letter, const struct message *message,
                        const uint16_t *queues, uint32_t count)
{
    uint32_t pending = letter_pending_confirm(step->node, letter);
    bool reaches = publish_for(step, pending, message, queues, count);
    if (!reaches)
        dead_end_observe(step, letter, DEAD_END_UNAVAILABLE);
    pending_confirm_answer(step->node, pending, !reaches || count == 0);
}

void dead_letter_publish(struct step *step, const struct reply *letter)
{
    CHECK(letter->kind == REPLY_DEAD_LETTER);
    const struct dead_turn *turn = turn_find(step->node, letter);
    uint64_t request = turn == NULL ? (uint64_t)letter->dead.generation << GENERATION_SHIFT | letter->term : 0;
    struct observation seen = letter_observation(letter, OBSERVE_DEAD_LETTERED);
    dead_letter_encode(&seen,
                       (struct observed_dead_letter){.kept_place = letter->dead.place, .route_request = request});
    observe_or_defer(step, &seen);
    if (turn == NULL)
        return;
    struct message next = letter->dead.message;
    next.deaths = (uint16_t)(message_deaths(&next) % UINT16_MAX + 1);
    next.trail = turn->next_trail;
    next.route = turn->route;
    next.flags = (next.flags & MESSAGE_PERSISTENT) | MESSAGE_DEAD_LETTER;
    const uint16_t *queues;
    uint32_t count = route_queues(step->node, &next.route, &queues);
    if (turn->cycles || count == 0)
        dead_end_observe(step, letter, turn->cycles ? DEAD_END_CYCLE : DEAD_END_NO_ROUTE);
    letter_send(step, letter, &next, queues, count);
}

/* Not inlined, so that other inputs do not pay for the list of queues on the stack. */
__attribute__((noinline)) void recv_dead_letter(struct step *step, const struct frame *frame)
{
    uint16_t routed[QUEUES_MAX];
    const uint16_t *queues = routed;
    CHECK(broker_of(step->node)->phase == PHASE_SERVING && frame->queue < step->node->queues);
    struct reply letter = {.kind = REPLY_DEAD_LETTER,
                           .queue = frame->queue,
                           .term = (uint32_t)frame->term,
                           .dead = {.message = frame->message,
                                    .place = frame->tag,
                                    .generation = (uint32_t)(frame->term >> GENERATION_SHIFT),
                                    .reason = (uint8_t)frame->count}};
    uint32_t count = step->in->flags & INPUT_ADDRESSED ? address_queues(step->node, step->in->address, routed)
                                                       : route_queues(step->node, &frame->message.route, &queues);
    bool cycles = (frame->flags & FRAME_NEGATIVE) != 0;
    if (cycles || count == 0)
        dead_end_observe(step, &letter, cycles ? DEAD_END_CYCLE : DEAD_END_NO_ROUTE);
    letter_send(step, &letter, &frame->message, queues, count);
}

void dead_letter_answered(struct step *step, const struct pending_confirm *pending)
{
    CHECK(pending->source != 0 && pending->waits == 0);
    struct request request = {.kind = REQUEST_PASSED,
                              .queue = (uint16_t)(pending->source - 1),
                              .term = pending->term,
                              .passed = {.place = pending->tag, .rejected = pending->rejected}};
    if (generation_of(&step->node->pool, request.queue) == pending->generation)
        leader_receive(step, step->node->node, &request);
}
