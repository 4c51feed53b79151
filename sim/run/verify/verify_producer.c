/* Checks that a simulated producer sends, retries and gives up its messages as its settings demand, for the setting
 * `cluster.verify`. It compares the producer with an independent model, the shadow (verify_client.h). */
#include "models/base/units.h"
#include "models/contract/observed_clients.h"
#include "sim/run/verify/verify_client.h"

#define FORGOTTEN_AT_ONCE 1024u

enum item_answer { NO_ANSWER, ACCEPTED, REJECTED };

struct item {
    uint64_t tag; /* on the current connection; 0: it is not on its way */
    int64_t due_ns, sent_ns;
    uint32_t size_bytes, attempts;
    uint8_t answer; /* enum item_answer */
    bool returned, finished;
};

static struct item *item_at(const struct shadow *shadow, uint64_t index)
{
    return index < shadow->items.count ? vector_at(&shadow->items, index) : NULL;
}

static uint64_t sequence_of(const struct shadow *shadow, const struct item *item)
{
    return shadow->producer.forgotten + 1 + (uint64_t)(item - item_at(shadow, 0));
}

/* NULL: it is finished. */
static struct item *item_find(const struct shadow *shadow, uint64_t sequence)
{
    struct item *item = item_at(shadow, sequence - 1 - shadow->producer.forgotten);
    return item != NULL && !item->finished ? item : NULL;
}

static bool is_flying(const struct item *item)
{
    return item->tag != 0 && item->answer == NO_ANSWER && !item->finished;
}

/* The next message to send; NULL: there is none. */
static struct item *item_unsent(struct shadow *shadow)
{
    struct item *item;
    while ((item = item_at(shadow, shadow->producer.unsent)) != NULL && (item->finished || item->answer != NO_ANSWER))
        shadow->producer.unsent++;
    return item;
}

/* NULL: no message is on its way. */
static struct item *item_oldest(const struct shadow *shadow)
{
    for (uint64_t i = shadow->first; shadow->producer.flying > 0; i++)
        if (is_flying(item_at(shadow, i)))
            return item_at(shadow, i);
    return NULL;
}

static void item_finish(struct shadow *shadow, struct item *item)
{
    item->finished = true;
    shadow->producer.unfinished--;
    while (shadow->first < shadow->items.count && item_at(shadow, shadow->first)->finished)
        shadow->first++;
    if (shadow->producer.unsent < shadow->first)
        shadow->producer.unsent = shadow->first;
    if (shadow->first < FORGOTTEN_AT_ONCE || shadow->first < shadow->items.count / 2)
        return;
    vector_remove(&shadow->items, 0, shadow->first);
    shadow->producer.forgotten += shadow->first;
    shadow->producer.unsent -= shadow->first;
    shadow->first = 0;
}

static bool is_in_batch(const struct shadow *shadow, const struct item *item)
{
    return shadow->producer.batch_first != 0 && sequence_of(shadow, item) >= shadow->producer.batch_first;
}

static bool may_send(const struct shadow *shadow, const struct item *item)
{
    uint32_t most = shadow->config->in_flight_max;
    return shadow_can_send(shadow->link) && (most == 0 || shadow->producer.flying < most) && !is_in_batch(shadow, item);
}

static bool is_hopeless(const struct shadow *shadow, const struct item *item)
{
    uint32_t most = shadow->config->attempts_max;
    return sequence_of(shadow, item) <= shadow->producer.expired || (most != 0 && item->attempts >= most);
}

static bool retries(const struct shadow *shadow)
{
    return (shadow->config->publish_flags & FRAME_RETRIES) != 0;
}

/* The oldest message that is neither finished nor too old; NULL: there is none. */
static const struct item *item_in_time(const struct shadow *shadow)
{
    const struct item *item;
    for (uint64_t i = shadow->first; (item = item_at(shadow, i)) != NULL; i++)
        if (!item->finished && sequence_of(shadow, item) > shadow->producer.expired)
            break;
    return item;
}

static bool all_are_too_old(const struct shadow *shadow)
{
    if (shadow->links == 1)
        return item_in_time(shadow) == NULL;
    for (uint64_t i = shadow->items.count; i-- > shadow->first;)
        if (!item_at(shadow, i)->finished)
            return shadow->in->now_ns - item_at(shadow, i)->due_ns >= shadow->config->deadline_ns;
    return true;
}

/* The distance to the unfinished message before this one; 0: there is none. */
static uint64_t item_gap(const struct shadow *shadow, const struct item *item)
{
    for (const struct item *before = item; before != item_at(shadow, shadow->first);)
        if (!(--before)->finished)
            return (uint64_t)(item - before);
    return 0;
}

/* ---- inputs ---- */

static void arrival_note(struct shadow *shadow)
{
    const struct client_config *config = shadow->config;
    uint32_t size_bytes = shadow->in->value != 0 ? (uint32_t)shadow->in->value : config->size_bytes;
    *(struct item *)vector_push(&shadow->items) = (struct item){.due_ns = shadow->in->now_ns, .size_bytes = size_bytes};
    shadow->producer.attempted++;
    shadow->producer.unfinished++;
    if (config->linger_ns == 0 || shadow->producer.closed)
        return;
    shadow->producer.batch_bytes += size_bytes;
    if (shadow->producer.batch_bytes >= config->batch_bytes)
        shadow->producer.batch_first = shadow->producer.batch_bytes = 0;
    else if (shadow->producer.batch_first == 0)
        shadow->producer.batch_first = shadow->producer.attempted;
}

/* When the producer must notice that this publish has no answer. */
static int64_t timeout_due_ns(const struct shadow *shadow, const struct item *item)
{
    const struct client_config *config = shadow->config;
    int64_t waits_ns = config->retry_timeout_ns, left_ns = config->deadline_ns - (item->sent_ns - item->due_ns);
    int64_t check_ns = config->check_ms * NS_PER_MS;
    if (check_ns == 0)
        return ns_later(item->sent_ns, waits_ns);
    if (retries(shadow) && config->deadline_ns != 0 && left_ns < waits_ns)
        waits_ns = left_ns > 0 ? left_ns : 0;
    return ns_later(ns_later(item->sent_ns, waits_ns) / check_ns * check_ns, check_ns);
}

/* The message for which the retry timer runs must be closed, and one that has waited as long may be. */
static void retry_note(struct shadow *shadow)
{
    const struct item *oldest = item_oldest(shadow);
    for (uint32_t index = 0; index < shadow->links; index++)
        shadow->link[index].may_close =
            shadow->links > 1 || (oldest != NULL && timeout_due_ns(shadow, oldest) <= shadow->due_ns[TIMER_RETRY]);
    shadow->link->must_close = oldest != NULL && sequence_of(shadow, oldest) == shadow->producer.timed;
}

static void flying_note(struct shadow *shadow, struct item *item, const struct frame *frame)
{
    bool covers = item->tag == frame->tag || (item->tag < frame->tag && (frame->flags & FRAME_MULTIPLE) != 0);
    uint32_t most = shadow->config->attempts_max;
    if (frame->kind == FRAME_CONFIRM && covers && (frame->flags & FRAME_RETRIES) &&
        (most == 0 || item->attempts < most)) {
        item->tag = 0;
        shadow->link->errored = true;
        shadow->producer.flying--;
        shadow->producer.timed = shadow->producer.timed == sequence_of(shadow, item) ? 0 : shadow->producer.timed;
    } else if (frame->kind == FRAME_CONFIRM && covers) {
        item->answer = item->returned || (frame->flags & FRAME_NEGATIVE) != 0 ? REJECTED : ACCEPTED;
        shadow->producer.flying--;
        shadow->producer.unreported++;
    }
    item->returned |= frame->kind == FRAME_RETURN && frame->message.sequence == sequence_of(shadow, item);
    item->attempts -= frame->kind == FRAME_NOT_LEADER && frame->tag != 0 && item->tag >= frame->tag;
    if (frame->kind == FRAME_FLOW)
        item->sent_ns = shadow->in->now_ns;
}

/* The retry timeout begins anew when an alarm begins or ends. */
static void frame_note(struct shadow *shadow, struct shadow_link *link, const struct frame *frame)
{
    bool continues_row = frame->tag == link->answered + 1 || (frame->flags & FRAME_MULTIPLE) != 0;
    if (frame->kind == FRAME_CONFIRM && frame->tag > link->answered && continues_row)
        link->answered = frame->tag;
    if (frame->kind == FRAME_FLOW && link->alarmed == (frame->count == 0 && frame->hint != 0))
        return;
    if (frame->kind == FRAME_FLOW) {
        link->alarmed = !link->alarmed;
        shadow->producer.timed = 0;
    }
    for (uint64_t i = shadow->first; i < shadow->producer.unsent; i++) {
        struct item *item = item_at(shadow, i);
        if (!is_flying(item)) /* a finished message can have the tag of an earlier connection */
            continue;
        if (frame->kind == FRAME_CONFIRM && item->tag > frame->tag)
            break;
        flying_note(shadow, item, frame);
    }
}

static void back_off_end(struct shadow *shadow)
{
    shadow->link->errored = false;
    shadow->producer.unsent = shadow->first;
}

static void producer_input(struct shadow *shadow, struct shadow_link *link)
{
    shadow->producer.closed |= shadow->in->kind == INPUT_HAND_OVER;
    if (shadow->in->kind == INPUT_FRAME)
        frame_note(shadow, link, &shadow->in->frame);
    else if (shadow_timer_fires(shadow, TIMER_ARRIVAL))
        arrival_note(shadow);
    else if (shadow_timer_fires(shadow, TIMER_RETRY))
        retry_note(shadow);
    else if (shadow_timer_fires(shadow, TIMER_RECONNECT) && shadow->link->errored)
        back_off_end(shadow);
    else if (shadow_timer_fires(shadow, TIMER_DEADLINE))
        shadow->producer.expired = shadow->producer.marked;
    else if (shadow_timer_fires(shadow, TIMER_BATCH) || shadow->in->kind == INPUT_HAND_OVER)
        shadow->producer.batch_first = shadow->producer.batch_bytes = 0;
}

/* The messages in the batch and in the socket have used an attempt. */
static void buffers_note(struct shadow *shadow, const struct shadow_link *link)
{
    const struct client_config *config = shadow->config;
    uint64_t room_bytes =
        shadow->producer.batch_bytes + (link->window_full || link->stopped ? config->socket_bytes : 0);
    uint64_t flying = shadow->producer.flying, most = config->confirms ? config->in_flight_max : 0;
    for (uint64_t i = shadow->producer.unsent; i < shadow->items.count && (most == 0 || flying < most); i++) {
        struct item *item = item_at(shadow, i);
        if (item->finished)
            continue;
        if (item->size_bytes > room_bytes)
            return;
        room_bytes -= item->size_bytes;
        item->attempts++;
        flying++;
    }
}

static void producer_lost(struct shadow *shadow, struct shadow_link *link, bool broke)
{
    if (broke && shadow->config->attempts_max != 0)
        buffers_note(shadow, link);
    for (uint64_t i = shadow->first; i < shadow->producer.unsent; i++)
        item_at(shadow, i)->tag = 0;
    shadow->producer.unsent = shadow->first;
    shadow->producer.flying = shadow->producer.timed = 0;
}

/* ---- outputs ---- */

/* Whether the producer turns to a later message than the next one to send, which is then omitted. */
static bool passes_over(struct shadow *shadow, uint64_t sequence)
{
    const struct item *next = item_unsent(shadow);
    if (next != NULL && sequence_of(shadow, next) < sequence)
        shadow->producer.omitted = sequence_of(shadow, next);
    return shadow->producer.omitted != 0;
}

static void publish_verify(struct shadow *shadow, struct shadow_link *link, const struct frame *frame)
{
    const struct client_config *config = shadow->config;
    const struct message *message = &frame->message;
    DEMAND(frame->kind == FRAME_PUBLISH && frame->queue == config->queue && frame->hint == config->ttl_hint &&
               message->flags == config->message_flags && message->priority == config->priority &&
               frame->epoch == config->ack_timeout_ms &&
               (frame->flags | (config->publish_flags & FRAME_BATCHED) |
                (client_renews_epoch(config) ? FRAME_IDEMPOTENT : 0)) == config->publish_flags,
           "a publish has the settings of its producer");
    DEMAND(frame->tag == (config->confirms ? ++link->tags : 0), "publishes with confirms are numbered from 1");
    DEMAND(shadow_can_send(link), "a producer sends nothing while it is blocked");
    if (shadow->links > 1 || passes_over(shadow, message->sequence))
        return;
    struct item *item = item_unsent(shadow);
    DEMAND(item != NULL && message->sequence == sequence_of(shadow, item) && message->size_bytes == item->size_bytes,
           "a producer sends its oldest message that is neither answered nor on its way");
    DEMAND(may_send(shadow, item), "a producer respects max-in-flight and its batch");
    DEMAND(!is_hopeless(shadow, item), "a producer sends nothing beyond its deadline or its attempts");
    DEMAND(frame->count == (config->publish_flags & FRAME_IDEMPOTENT ? item_gap(shadow, item) : 0),
           "an idempotent producer names the unfinished message before each one");
    *item = (struct item){.tag = frame->tag,
                          .due_ns = item->due_ns,
                          .sent_ns = shadow->in->now_ns,
                          .size_bytes = item->size_bytes,
                          .attempts = item->attempts + 1};
    shadow->producer.unsent++;
    shadow->producer.flying += config->confirms;
    if (!config->confirms)
        item_finish(shadow, item);
}

static void observation_verify(struct shadow *shadow, const struct observation *seen)
{
    bool answers = seen->kind == OBSERVE_ANSWERED && shadow->config->confirms;
    bool untold = shadow->links > 1 && !shadow->config->confirms; /* when such a message is finished */
    if (seen->kind == OBSERVE_ATTEMPTED)
        DEMAND(seen->message.sequence == shadow->producer.attempted, "each arrival is one new message");
    if ((!answers && seen->kind != OBSERVE_ABANDONED) || untold)
        return;
    struct item *item = item_find(shadow, seen->message.sequence);
    DEMAND(item != NULL, "a message is answered or given up only once");
    if (shadow->links == 1 && answers) {
        DEMAND(item->answer == ((seen->flags & FRAME_NEGATIVE) != 0 ? REJECTED : ACCEPTED),
               "a message counts as confirmed or rejected as its node has said");
        shadow->producer.unreported--;
    } else if (!answers && abandoned_by_crash_decode(seen)) {
        bool is_new = shadow_timer_fires(shadow, TIMER_ARRIVAL) && seen->message.sequence == shadow->producer.attempted;
        DEMAND(shadow->producer.down || (shadow->producer.closed && is_new), "a shutdown fails only new messages");
    } else if (shadow->links == 1) {
        bool lacks_memory = arena_room(shadow->memory, ARENA_SIZES) == 0;
        DEMAND(lacks_memory || passes_over(shadow, seen->message.sequence) ||
                   (item == item_unsent(shadow) && is_hopeless(shadow, item)),
               "a producer gives a message up only after its deadline or its attempts");
    }
    item_finish(shadow, item);
}

static void timer_verify(struct shadow *shadow, const struct broker_output *arm)
{
    const struct client_config *config = shadow->config;
    const struct item *oldest = arm->timer == TIMER_RETRY ? item_oldest(shadow) : NULL;
    if (arm->timer == TIMER_RETRY && shadow->links == 1) {
        DEMAND(oldest != NULL && shadow->due_ns[TIMER_RETRY] == timeout_due_ns(shadow, oldest),
               "the retry timeout counts from the oldest unanswered publish");
        shadow->producer.timed = sequence_of(shadow, oldest);
    } else if (arm->timer == TIMER_DEADLINE && config->exact_deadline && shadow->links > 1) {
        /* The shadow does not know which finished messages the producer keeps for other replicas. */
        DEMAND(arm->u.arm.min_ns <= config->deadline_ns, "no message has more time left than the deadline");
    } else if (arm->timer == TIMER_DEADLINE && client_times_messages(config)) {
        const struct item *next = item_in_time(shadow);
        DEMAND(next != NULL && shadow->due_ns[TIMER_DEADLINE] == next->due_ns + config->deadline_ns,
               "an exact deadline counts from the arrival of the oldest message");
        shadow->producer.marked = sequence_of(shadow, next);
    } else if (arm->timer == TIMER_DEADLINE) {
        DEMAND(arm->u.arm.min_ns == config->deadline_ns && config->deadline_ns > 0, "a deadline has its length");
        shadow->producer.marked = shadow->producer.attempted;
    } else if (arm->timer == TIMER_BATCH) {
        DEMAND(arm->u.arm.min_ns == config->linger_ns && shadow->producer.batch_first == shadow->producer.attempted,
               "a batch lingers from its first message on");
    }
}

static void producer_output(struct shadow *shadow, struct shadow_link *link, const struct broker_output *output)
{
    if (output->kind == OUTPUT_SEND && output->u.frame.kind == FRAME_LOOKUP)
        link->looks_up = true;
    else if (output->kind == OUTPUT_SEND)
        publish_verify(shadow, link, &output->u.frame);
    else if (output->kind == OUTPUT_OBSERVE)
        observation_verify(shadow, &output->u.observation);
    else if (output->kind == OUTPUT_ARM)
        timer_verify(shadow, output);
}

/* ---- the end of a step ---- */

static void rest_verify(struct shadow *shadow)
{
    const struct item *unsent = item_unsent(shadow);
    bool times = shadow->config->retry_timeout_ns > 0 && shadow->producer.flying > 0 && !shadow->link->alarmed;
    DEMAND(shadow->producer.unreported == 0, "a producer notices each answer");
    if (unsent != NULL && (may_send(shadow, unsent) || sequence_of(shadow, unsent) <= shadow->producer.expired))
        shadow->producer.omitted = sequence_of(shadow, unsent);
    DEMAND(!times || shadow_is_armed(shadow, TIMER_RETRY), "the retry timeout runs while a publish has no answer");
}

/* Whether the producer could send to each of its nodes, and waits for none of them. */
static bool is_drained(const struct shadow *shadow)
{
    for (const struct shadow_link *link = shadow->link; link < shadow->link + shadow->links; link++)
        if (!shadow_can_send(link) || link->answered != link->tags)
            return false;
    return !shadow->continues && shadow->producer.batch_first == 0;
}

static void producer_end(struct shadow *shadow)
{
    const struct client_config *config = shadow->config;
    bool more = config->messages_max == 0 || shadow->producer.attempted < config->messages_max;
    bool counts = shadow->links == 1 || config->confirms;
    bool has_room = shadow->producer.unfinished < config->in_flight_max && !shadow->producer.closed;
    DEMAND(shadow_is_armed(shadow, TIMER_ARRIVAL) == (more && (!config->closed_loop || has_room)),
           "messages arrive up to their number, and in a closed loop when others are finished");
    DEMAND(shadow_is_armed(shadow, TIMER_BATCH) == (shadow->producer.batch_first != 0), "an open batch has a timer");
    DEMAND(!counts || shadow->producer.unfinished == 0 || config->deadline_ns == 0 ||
               shadow_is_armed(shadow, TIMER_DEADLINE) || (client_times_messages(config) && all_are_too_old(shadow)),
           "the deadline runs while a message is not finished");
    DEMAND(shadow->in->kind != INPUT_OPENED || shadow->link->looks_up == config->looks_up,
           "a producer asks for the leader first, if it is set to");
    if (shadow->links == 1 && !shadow->continues)
        rest_verify(shadow);
    bool finished = counts && shadow->producer.unfinished == 0;
    DEMAND(!is_drained(shadow) || finished || !counts,
           "a producer finishes a message that all its nodes have answered");
    if (is_drained(shadow) || (finished && (shadow->links == 1 || !config->catch_up)))
        DEMAND(shadow_units(shadow) == 0, "a producer frees its finished messages");
}

void shadow_step_down(struct shadow *shadow, const struct broker_input *in, const struct broker_output *outputs,
                      uint32_t count)
{
    if (shadow->producer.omitted != 0)
        return;
    bool settles = shadow->links == 1 || shadow->config->confirms;
    shadow->in = in;
    shadow->producer.closed = shadow->producer.down = true;
    if (in->kind == INPUT_TIMER) {
        shadow->armed = 0;
        arrival_note(shadow);
    }
    for (const struct broker_output *output = outputs; output < outputs + count; output++) {
        DEMAND(output->kind != OUTPUT_SEND && output->kind != OUTPUT_OPEN, "a producer that is down is silent");
        if (output->kind == OUTPUT_OBSERVE)
            observation_verify(shadow, &output->u.observation);
        shadow->armed |= output->kind == OUTPUT_ARM ? 1U << output->timer : 0;
        settles &= output->kind != OUTPUT_CONTINUE;
    }
    DEMAND(!settles || shadow->producer.unfinished == 0, "all messages of a producer that is down fail");
}

const struct shadow_role shadow_producer = {sizeof(struct item), producer_input, producer_output, producer_lost,
                                            producer_end};
