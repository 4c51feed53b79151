/* Checks that a simulated consumer processes and acknowledges its deliveries (tasks) as its settings demand, for the
 * setting `cluster.verify`. It compares the consumer with an independent model, the shadow (verify_client.h). */
#include "models/base/digest.h"
#include "models/contract/observed_clients.h"
#include "models/contract/retries.h"
#include "sim/run/verify/verify_client.h"

#define FORGOTTEN_AT_ONCE 1024u
#define MESSAGE_UNITS 3

struct task {
    struct message message;
    uint64_t tag; /* 0: its connection or subscription is gone */
};

enum owed { OWES_COMPLETION = 1, OWES_DECISION = 2, OWES_SUBSCRIPTION = 4 };

/* NULL: there is none. */
static struct task *task_first(const struct shadow *shadow)
{
    return shadow->first < shadow->items.count ? vector_at(&shadow->items, shadow->first) : NULL;
}

static void task_drop(struct shadow *shadow)
{
    if (++shadow->first < shadow->items.count && shadow->first < FORGOTTEN_AT_ONCE + shadow->items.count / 2)
        return;
    vector_remove(&shadow->items, 0, shadow->first);
    shadow->first = 0;
}

static uint64_t key_of(const struct message *message)
{
    return digest_u64(digest_u64(message->producer, message_epoch(message)), message->sequence);
}

static bool is_duplicate(const struct shadow *shadow, const struct message *message)
{
    const struct vector *processed = &shadow->consumer.processed;
    uint64_t key = key_of(message);
    for (uint64_t age = 1; age <= shadow->config->dedupe_window && age <= processed->count; age++)
        if (*(const uint64_t *)vector_at(processed, processed->count - age) == key)
            return true;
    return false;
}

static void duplicates_drop(struct shadow *shadow)
{
    while (task_first(shadow) != NULL && is_duplicate(shadow, &task_first(shadow)->message))
        task_drop(shadow);
}

static bool is_poison(const struct shadow *shadow, const struct message *message)
{
    return shadow->config->poison_every != 0 && message->sequence % shadow->config->poison_every == 0;
}

/* ---- inputs ---- */

/* Nothing shows whether a task without a connection has drawn a rejection, and so stays out of the dedupe window. */
static void service_note(struct shadow *shadow)
{
    const struct client_config *config = shadow->config;
    for (uint32_t index = 0; index < shadow->links; index++)
        shadow->link[index].may_close = config->crashes;
    if (!shadow->consumer.follows)
        return;
    struct task *task = task_first(shadow);
    task->tag = shadow->in->value & SERVICE_LOSES_ACK ? 0 : task->tag;
    bool poison = is_poison(shadow, &task->message) || (shadow->in->value & (SERVICE_FAILS | SERVICE_POSTPONES)) != 0;
    shadow->consumer.failed = poison;
    shadow->consumer.done = task->message;
    shadow->consumer.done_tag = task->tag;
    shadow->consumer.owed |= (poison ? 0 : OWES_COMPLETION) | OWES_DECISION;
    shadow->consumer.follows = task->tag != 0 || config->reject_ppm == 0 || config->dedupe_window == 0;
    shadow->link->may_close &= task->tag != 0 && (poison || config->reject_ppm != 0);
    task_drop(shadow);
}

static void release_note(struct shadow *shadow)
{
    struct vector *withheld = &shadow->consumer.withheld;
    uint64_t position = shadow->in->value / 2;
    if (position >= withheld->count)
        return;
    if ((shadow->in->value & RELEASE_DISCARDS) == 0)
        *(struct task *)vector_push(&shadow->items) = *(const struct task *)vector_at(withheld, position);
    vector_remove(withheld, position, 1);
}

static void consumer_input(struct shadow *shadow, struct shadow_link *link)
{
    const struct broker_input *in = shadow->in;
    shadow->consumer.follows |= in->kind == INPUT_BOOT && shadow->links == 1;
    if (in->kind == INPUT_OPENED)
        shadow->consumer.owed |= OWES_SUBSCRIPTION;
    if (link != NULL && link->cancelled && !link->window_full &&
        shadow_timer_fires(shadow, TIMER_RECONNECT + (uint32_t)(link - shadow->link))) {
        link->cancelled = false;
        shadow->consumer.owed |= OWES_SUBSCRIPTION;
    }
    if (in->kind == INPUT_FRAME && in->frame.kind == FRAME_DELIVER && shadow->consumer.follows)
        *(struct task *)vector_push(shadow->config->withholds ? &shadow->consumer.withheld : &shadow->items) =
            (struct task){.message = in->frame.message, .tag = in->frame.tag};
    if (shadow_timer_fires(shadow, TIMER_RELEASE) && shadow->consumer.follows)
        release_note(shadow);
    if (shadow_timer_fires(shadow, TIMER_SERVICE))
        service_note(shadow);
}

/* A task that ends with a crash is no longer running, and takes the others with it. */
static void consumer_lost(struct shadow *shadow, struct shadow_link *link, bool broke)
{
    (void)broke;
    uint8_t after = shadow->config->after_disconnect;
    bool crashes = shadow_timer_fires(shadow, TIMER_SERVICE);
    bool runs_on = shadow_is_armed(shadow, TIMER_SERVICE) && after != AFTER_DISCONNECT_INTERRUPT;
    uint64_t end = shadow->first;
    shadow->consumer.withheld.count = 0;
    for (; end < shadow->items.count; end++) {
        struct task *task = vector_at(&shadow->items, end);
        if (task->tag != 0 && (crashes || after != AFTER_DISCONNECT_CONTINUE) && !(runs_on && end == shadow->first))
            break;
        task->tag = 0;
    }
    shadow->items.count = end;
    shadow->consumer.owed &= (uint8_t)~OWES_DECISION;
    shadow->consumer.uncovered = 0;
    link->acks_due = 0;
}

/* ---- outputs ---- */

static uint64_t ack_digest(uint16_t slot, uint64_t tag, uint8_t flags)
{
    return digest_u64(tag, (uint64_t)slot << 8 | flags);
}

static void frame_verify(struct shadow *shadow, struct shadow_link *link, const struct frame *frame)
{
    const struct client_config *config = shadow->config;
    if (frame->kind == FRAME_ACK) {
        DEMAND(shadow_can_send(link) && !config->auto_ack, "a consumer acknowledges only where it may");
        link->acks_due -= ack_digest(link->slot, frame->tag, frame->flags);
        return;
    }
    DEMAND((shadow->consumer.owed & OWES_SUBSCRIPTION) != 0, "a consumer subscribes only if it has no subscription");
    DEMAND(frame->kind == FRAME_CONSUME && frame->queue == config->queue && frame->count == config->prefetch &&
               (frame->flags == FRAME_AUTO_ACK) == (config->auto_ack != 0) &&
               frame->tag == (uint16_t)config->priority && frame->hint == config->dispatch_hint,
           "a subscription has the settings of its consumer");
    shadow->consumer.owed &= (uint8_t)~OWES_SUBSCRIPTION;
}

/* The task that has ended was not rejected. */
static void task_accept(struct shadow *shadow)
{
    const struct message *done = &shadow->consumer.done;
    bool poison = shadow->consumer.failed;
    DEMAND(!poison || shadow->consumer.done_tag == 0 || shadow->config->auto_ack,
           "a consumer rejects a poison message");
    if (!poison && shadow->config->dedupe_window != 0 && !is_duplicate(shadow, done))
        *(uint64_t *)vector_push(&shadow->consumer.processed) = key_of(done);
    shadow->consumer.owed &= (uint8_t)~OWES_DECISION;
    shadow->consumer.uncovered += shadow->consumer.done_tag != 0;
}

static void ack_verify(struct shadow *shadow, const struct observation *seen)
{
    const struct client_config *config = shadow->config;
    uint64_t delivery_tag = delivery_tag_decode(seen);
    bool rejects = (seen->flags & FRAME_NEGATIVE) != 0,
         decides = delivery_tag == shadow->consumer.done_tag && (shadow->consumer.owed & OWES_DECISION) != 0;
    int flags = FRAME_NEGATIVE | (config->requeue ? FRAME_REQUEUE : 0) | (config->nacks ? FRAME_NACK : 0);
    if (shadow_timer_fires(shadow, TIMER_SERVICE) && (shadow->in->value & SERVICE_POSTPONES))
        flags |= FRAME_REQUEUE | FRAME_DELAYED;
    DEMAND(seen->flags == (rejects                 ? flags
                           : config->ack_every > 1 ? FRAME_MULTIPLE
                                                   : 0),
           "an ack or a rejection has the settings of its consumer");
    for (struct shadow_link *link = shadow->link; link < shadow->link + shadow->links; link++)
        if (link->state == SHADOW_OPEN && link->slot == seen->connection)
            link->acks_due += ack_digest(link->slot, delivery_tag, seen->flags);
    if (!shadow->consumer.follows)
        return;
    DEMAND(!rejects || (decides && !config->crashes && (config->reject_ppm != 0 || shadow->consumer.failed)),
           "a consumer rejects only a task that has failed");
    DEMAND(!rejects || shadow->consumer.uncovered == 0 || config->dedupe_window != 0,
           "a consumer acknowledges its batch before a rejection");
    if (!rejects && (shadow->consumer.owed & OWES_DECISION) != 0 && delivery_tag >= shadow->consumer.done_tag) {
        task_accept(shadow); /* a later tag is that of a duplicate */
        DEMAND(shadow->consumer.uncovered >= config->ack_every || config->dedupe_window != 0,
               "one ack covers ack-every messages");
    }
    shadow->consumer.owed &= (uint8_t)~(decides ? OWES_DECISION : 0);
    shadow->consumer.uncovered = 0;
}

static void task_begin(struct shadow *shadow)
{
    if ((shadow->consumer.owed & OWES_DECISION) != 0)
        task_accept(shadow);
    duplicates_drop(shadow);
    DEMAND(task_first(shadow) != NULL, "a consumer processes only what its after-disconnect and dedupe leave");
}

static void consumer_output(struct shadow *shadow, struct shadow_link *link, const struct broker_output *output)
{
    const struct observation *seen = output->kind == OUTPUT_OBSERVE ? &output->u.observation : NULL;
    if (output->kind == OUTPUT_SEND)
        frame_verify(shadow, link, &output->u.frame);
    if (seen != NULL && seen->kind == OBSERVE_ACKED && !shadow->config->auto_ack)
        ack_verify(shadow, seen);
    if (!shadow->consumer.follows)
        return;
    if (output->kind == OUTPUT_ARM && output->timer == TIMER_SERVICE)
        task_begin(shadow);
    if (seen != NULL && seen->kind == OBSERVE_COMPLETED) {
        DEMAND((shadow->consumer.owed & OWES_COMPLETION) != 0 &&
                   key_of(&seen->message) == key_of(&shadow->consumer.done),
               "a consumer processes its messages in their order");
        shadow->consumer.owed &= (uint8_t)~OWES_COMPLETION;
    }
}

/* ---- the end of a step ---- */

/* Each entry of its dedupe window has an item in a list, and a leaf and a branch in a map. */
static void idleness_verify(struct shadow *shadow)
{
    uint64_t known = shadow->consumer.processed.count;
    known = known < shadow->config->dedupe_window ? known : shadow->config->dedupe_window;
    duplicates_drop(shadow);
    DEMAND(task_first(shadow) == NULL, "a consumer is not idle while it has a message");
    if (shadow->link->acks_due == 0 && (shadow->config->ack_every <= 1 || shadow->link->state != SHADOW_OPEN))
        DEMAND(shadow_units(shadow) == 3 * known - (known > 0) + MESSAGE_UNITS * shadow->consumer.withheld.count,
               "a consumer frees its finished messages");
}

static void consumer_end(struct shadow *shadow)
{
    const struct client_config *config = shadow->config;
    bool busy = shadow_is_armed(shadow, TIMER_SERVICE);
    DEMAND((shadow->consumer.owed & OWES_SUBSCRIPTION) == 0, "a consumer subscribes as soon as it can");
    for (const struct shadow_link *link = shadow->link; link < shadow->link + shadow->links; link++)
        DEMAND(link->acks_due == 0 || !shadow_can_send(link) || shadow->continues, "a consumer sends each of its acks");
    if (!shadow->consumer.follows)
        return;
    DEMAND(shadow->consumer.withheld.count == 0 || shadow_is_armed(shadow, TIMER_RELEASE),
           "a consumer asks for its withheld messages");
    DEMAND((shadow->consumer.owed & OWES_COMPLETION) == 0, "a task that has had its service time is complete");
    if ((shadow->consumer.owed & OWES_DECISION) != 0)
        task_accept(shadow);
    DEMAND(config->auto_ack || shadow->consumer.uncovered == 0 || shadow->consumer.uncovered < config->ack_every,
           "a consumer acknowledges after ack-every messages");
    DEMAND(!busy || task_first(shadow) != NULL, "an interrupted task ends");
    if (!busy && !shadow->continues)
        idleness_verify(shadow);
}

const struct shadow_role shadow_consumer = {sizeof(struct task), consumer_input, consumer_output, consumer_lost,
                                            consumer_end};
