/* A consumer processes one message at a time in the order of arrival, then acks or rejects it. When its connection is
 * lost, the node delivers its messages again, and the old delivery tags are invalid on the next connection (AMQP 0-9-1,
 * 1.8.3.13). So a task that runs on is done twice.
 *
 * With `ack_every` N, one multiple ack covers N processed messages. The last, incomplete batch stays unacknowledged
 * until more messages arrive, as with real client libraries. A message is rejected alone, after an ack of the batch
 * before it. Messages of an incomplete batch are processed again after a lost connection. */
#include "models/base/digest.h"
#include "models/client/client_block.h"
#include "models/contract/observed_clients.h"
#include "models/contract/pipelines.h"
#include "models/contract/retries.h"

void held_put(struct client *client, struct held_list *list, struct held_ref ref)
{
    held_at(client, ref)->after.at = 0;
    if (list->first.at == 0)
        list->first = ref;
    else
        held_at(client, list->last)->after = ref;
    list->last = ref;
}

struct held_ref held_append(struct client *client, struct held_list *list)
{
    struct held_ref ref = {arena_take(&client->arena, UNITS_OF(struct held))};
    if (ref.at != 0)
        held_put(client, list, ref);
    return ref;
}

struct held_ref held_take(struct client *client, struct held_list *list)
{
    struct held_ref ref = list->first;
    list->first = held_at(client, ref)->after;
    if (list->first.at == 0)
        list->last.at = 0;
    return ref;
}

void held_give(struct client *client, struct held_ref ref)
{
    arena_give(&client->arena, ref.at, UNITS_OF(struct held));
}

static void held_discard(struct client *client, struct held_list *list)
{
    if (list->first.at == 0)
        return;
    held_at(client, list->last)->after = client->discard;
    client->discard = list->first;
    list->first.at = list->last.at = 0;
}

/* ---- the dedupe window ----
 *
 * The consumer remembers the last messages that it has processed completely. A message that was delivered but not
 * processed is not remembered, because it must be processed when it comes again. */

uint64_t dedupe_key(const struct message *message)
{
    return digest_u64((uint64_t)message->producer << 32 | message_epoch(message), message->sequence);
}

bool dedupe_knows(const struct client *client, const struct message *message)
{
    return client->config.dedupe_window > 0 && omap_get(&client->arena, &client->known, dedupe_key(message)) != 0;
}

void dedupe_remember(struct client *client, uint64_t key)
{
    struct arena *arena = &client->arena;
    if (client->config.dedupe_window == 0 || omap_get(arena, &client->known, key) != 0)
        return;
    if (client->known.count == client->config.dedupe_window) {
        uint32_t oldest = list_pop(arena, &client->window);
        omap_remove(arena, &client->known, ((const struct known_key *)arena_at(arena, oldest))->key);
        arena_give(arena, oldest, UNITS_OF(struct known_key));
    }
    uint32_t at = arena_take(arena, UNITS_OF(struct known_key));
    CHECK(at != 0 && omap_put(arena, &client->known, key, 1));
    ((struct known_key *)arena_at(arena, at))->key = key;
    list_push(arena, &client->window, at);
}

/* ---- acks ---- */

static void consumer_observe_ack(struct step *step, const struct link *link, const struct message *message,
                                 uint64_t tag, uint8_t flags)
{
    struct observation *seen = client_observe(step, link, OBSERVE_ACKED);
    seen->message = *message;
    seen->tag = tag;
    seen->flags = flags;
}

static bool ack_collects(const struct client *client, const struct link *link)
{
    return link->acks.last.at != 0 && held_at(client, link->acks.last)->times == 0;
}

/* Moves the oldest message of a link, which was processed, to the last ack. Returns the number of messages that the ack
 * covers. */
static uint16_t ack_collect(struct client *client, struct link *link)
{
    struct held_ref ref = held_take(client, &link->held);
    struct held *held = held_at(client, ref);
    held->covered = 1;
    if (!ack_collects(client, link)) {
        held_put(client, &link->acks, ref);
        return 1;
    }
    struct held *last = held_at(client, link->acks.last);
    last->message = held->message;
    last->tag = held->tag;
    held_give(client, ref);
    return ++last->covered;
}

/* Completes the last ack, which is sent as soon as the send window has room. */
static void ack_complete(struct step *step, const struct link *link, uint8_t flags, uint8_t times)
{
    struct held *held = held_at(step->client, link->acks.last);
    held->flags = flags;
    held->times = times;
    for (uint8_t i = 0; i < times; i++)
        consumer_observe_ack(step, link, &held->message, held->tag, flags);
}

static void consumer_ack(struct step *step, struct link *link, uint32_t again_ppm)
{
    uint16_t every = step->client->config.ack_every;
    if (ack_collect(step->client, link) >= every)
        ack_complete(step, link, every > 1 ? FRAME_MULTIPLE : 0,
                     choice_happens(step->in->tape, again_ppm, CHOICE_ACK_AGAIN) ? 2 : 1);
}

static void consumer_reject(struct step *step, struct link *link, bool postpones)
{
    struct client *client = step->client;
    if (client->config.crashes) {
        held_discard(client, &link->held);
        connect_abandon(step, (uint32_t)(link - link_at(client, 0)));
        return;
    }
    if (ack_collects(client, link))
        ack_complete(step, link, FRAME_MULTIPLE, 1);
    ack_collect(client, link);
    int flags = FRAME_NEGATIVE | (client->config.requeue ? FRAME_REQUEUE : 0) | (client->config.nacks ? FRAME_NACK : 0);
    ack_complete(step, link, (uint8_t)(postpones ? flags | FRAME_REQUEUE | FRAME_DELAYED : flags), 1);
    if (postpones)
        held_at(client, link->acks.last)->message.failures = (uint32_t)(step->in->value >> SERVICE_WAIT_SHIFT);
}

static bool link_may_ack(const struct client *client, const struct link *link)
{
    return link->state == LINK_OPEN && !link->blocked && link->acks.first.at != 0 &&
           held_at(client, link->acks.first)->times > 0;
}

static void link_send_acks(struct step *step, struct link *link)
{
    struct client *client = step->client;
    while (link_may_ack(client, link) && step->work > 0) {
        struct held_ref ref = held_take(client, &link->acks);
        const struct held *held = held_at(client, ref);
        struct frame ack = {.kind = FRAME_ACK, .flags = held->flags, .tag = held->tag};
        if (held->flags & FRAME_DELAYED)
            ack.count = held->message.failures;
        for (uint8_t i = 0; i < held->times; i++)
            client_send(step, link, &ack);
        held_give(client, ref);
        step->work--;
    }
}

/* ---- the connection ---- */

void consumer_opened(struct step *step, uint32_t link)
{
    const struct client_config *config = &step->client->config;
    uint8_t flags = config->auto_ack ? FRAME_AUTO_ACK : 0;
    client_send(step, link_at(step->client, link),
                &(struct frame){.kind = FRAME_CONSUME,
                                .flags = flags,
                                .queue = config->queue,
                                .count = config->prefetch,
                                .tag = (uint16_t)config->priority,
                                .hint = config->dispatch_hint});
}

/* Moves all messages of a list to the end of another one. */
static void held_join(struct client *client, struct held_list *to, struct held_list *from)
{
    if (from->first.at == 0)
        return;
    if (to->first.at == 0)
        to->first = from->first;
    else
        held_at(client, to->last)->after = from->first;
    to->last = from->last;
    *from = (struct held_list){0};
}

/* The running task becomes the first orphan. */
static void consumer_orphan_task(struct client *client, struct link *link)
{
    struct held_list orphans = {0};
    held_put(client, &orphans, held_take(client, &link->held));
    held_join(client, &orphans, &client->orphans);
    client->orphans = orphans;
    client->serving = SERVING_ORPHAN;
}

void consumer_lost(struct step *step, uint32_t index)
{
    struct client *client = step->client;
    struct link *link = link_at(client, index);
    held_join(client, &link->held, &link->deferred);
    if (client->serving == index + 1 && client->config.after_disconnect == AFTER_DISCONNECT_INTERRUPT &&
        client->phase == TASK_WORKS) {
        client_transition(step, TRANSITION_INTERRUPTION, task_message(client));
        client->serving = 0;
        client_cancel(step, TIMER_SERVICE);
    } else if (client->serving == index + 1) {
        consumer_orphan_task(client, link);
    }
    if (client->config.after_disconnect == AFTER_DISCONNECT_CONTINUE)
        held_join(client, &client->orphans, &link->held);
    held_discard(client, &link->held);
    held_discard(client, &link->acks);
    held_discard(client, &link->withheld);
}

/* ---- work ---- */

/* The next link to serve: the first one with a message after the link that was served last. UINT32_MAX: none. */
static uint32_t consumer_turn(const struct client *client)
{
    for (uint32_t i = 1; i <= client->links; i++) {
        uint32_t index = (client->served + i) % client->links;
        if (link_at(client, index)->held.first.at != 0)
            return index;
    }
    return UINT32_MAX;
}

/* Starts to process the next message, unless the consumer is busy. Messages in the dedupe window are acked without
 * processing. */
static void consumer_serve(struct step *step)
{
    struct client *client = step->client;
    for (; client->orphans.first.at != 0 && !client->serving && step->work > 0; step->work--) {
        if (dedupe_knows(client, &held_at(client, client->orphans.first)->message)) {
            client_transition(step, TRANSITION_RELEASE, &held_at(client, client->orphans.first)->message);
            held_give(client, held_take(client, &client->orphans));
        } else {
            client->serving = SERVING_ORPHAN;
            task_begin(step);
        }
    }
    for (uint32_t index; !client->serving && step->work > 0 && (index = consumer_turn(client)) != UINT32_MAX;) {
        struct link *link = link_at(client, index);
        client->served = (uint8_t)index;
        step->work--;
        if (!dedupe_knows(client, &held_at(client, link->held.first)->message)) {
            client->serving = (uint8_t)(index + 1);
            task_begin(step);
            continue;
        }
        client_transition(step, TRANSITION_RELEASE, &held_at(client, link->held.first)->message);
        if (client->config.auto_ack)
            held_give(client, held_take(client, &link->held));
        else
            consumer_ack(step, link, 0);
    }
}

/* The task goes on as an orphan, because it no longer depends on its connection. */
void consumer_ack_first(struct step *step)
{
    struct client *client = step->client;
    struct link *link = link_at(client, client->serving - 1U);
    struct held_list orphans = {0};
    held_at(client, held_append(client, &orphans))->message = *task_message(client);
    held_join(client, &orphans, &client->orphans);
    client->orphans = orphans;
    client->serving = SERVING_ORPHAN;
    uint32_t first = step->count;
    consumer_ack(step, link, client->config.ack_again_ppm);
    for (uint32_t i = first; i < step->count; i++)
        step->outputs[i].u.observation.position = ACKED_BEFORE_WORK;
}

void consumer_recheck(struct client *client)
{
    for (uint32_t index = 0; index < client->links; index++)
        held_join(client, &link_at(client, index)->held, &link_at(client, index)->deferred);
}

/* ---- deliveries ---- */

static struct observation *delivery_observe(struct step *step, const struct link *link, const struct message *message,
                                            uint64_t tag, uint8_t flags)
{
    struct observation *seen = client_observe(step, link, OBSERVE_DELIVERED);
    seen->message = *message;
    seen->tag = tag;
    seen->flags = flags & FRAME_REDELIVERED;
    seen->value = dedupe_knows(step->client, message);
    return seen;
}

void consumer_deliver(struct step *step, uint32_t index, const struct frame *frame)
{
    struct client *client = step->client;
    struct link *link = link_at(client, index);
    CHECK(client->config.kind == CLIENT_CONSUMER);
    if (!client->config.withholds)
        delivery_observe(step, link, &frame->message, frame->tag, frame->flags);
    struct held_ref ref = held_append(client, client->config.withholds ? &link->withheld : &link->held);
    if (ref.at == 0) { /* no memory: the node will deliver it again */
        connect_abandon(step, index);
        return;
    }
    held_at(client, ref)->message = frame->message;
    held_at(client, ref)->tag = frame->tag;
    if (client->config.withholds) {
        held_at(client, ref)->flags = frame->flags & FRAME_REDELIVERED;
        client_arm(step, TIMER_RELEASE, 0, 0);
    } else if (client->config.auto_ack) {
        consumer_observe_ack(step, link, &frame->message, frame->tag, 0);
    }
}

bool consumer_next_withheld(const struct client *client, struct withheld *withheld)
{
    struct held_ref ref = {withheld->at};
    ref = ref.at == 0 ? link_at(client, 0)->withheld.first : held_at(client, ref)->after;
    while (ref.at == 0 && ++withheld->link < client->links)
        ref = link_at(client, withheld->link)->withheld.first;
    if (ref.at == 0)
        return false;
    withheld->message = held_at(client, ref)->message;
    withheld->redelivered = held_at(client, ref)->flags != 0;
    withheld->node = link_at(client, withheld->link)->node;
    withheld->at = ref.at;
    return true;
}

/* `before`: the message in front of it; 0: it is the first one. */
static void withheld_remove(struct client *client, struct held_list *list, struct held_ref before, struct held_ref ref)
{
    *(before.at == 0 ? &list->first : &held_at(client, before)->after) = held_at(client, ref)->after;
    if (list->last.at == ref.at)
        list->last = before;
}

/* The connection may have taken all messages with it since the timer was armed. */
void consumer_release(struct step *step)
{
    struct client *client = step->client;
    struct withheld found = {0}, before = {0};
    for (uint64_t position = 0; position <= step->in->value / 2; position++) {
        before = found;
        if (!consumer_next_withheld(client, &found))
            return;
    }
    struct link *link = link_at(client, found.link);
    struct held_ref ref = {found.at};
    struct held *held = held_at(client, ref);
    withheld_remove(client, &link->withheld, (struct held_ref){before.link == found.link ? before.at : 0}, ref);
    if (consumer_next_withheld(client, &(struct withheld){0}))
        client_arm(step, TIMER_RELEASE, 0, 0);
    if (step->in->value & RELEASE_DISCARDS) {
        held_give(client, ref);
        return;
    }
    bool overtakes = client->config.auto_ack && before.at != 0 && before.link == found.link;
    delivery_overtakes_encode(delivery_observe(step, link, &held->message, held->tag, held->flags), overtakes);
    held->flags = 0;
    held_put(client, &link->held, ref);
    if (client->config.auto_ack)
        consumer_observe_ack(step, link, &held->message, held->tag, 0);
}

/* ---- the end of a task ---- */

void consumer_task_end(struct step *step, enum task_outcome outcome)
{
    struct client *client = step->client;
    struct link *link = client->serving == SERVING_ORPHAN ? NULL : link_at(client, client->serving - 1U);
    client->serving = 0;
    if (link == NULL)
        held_give(client, held_take(client, &client->orphans));
    else if (outcome == TASK_DEFERRED)
        held_put(client, &link->deferred, held_take(client, &link->held));
    else if (client->config.auto_ack)
        held_give(client, held_take(client, &link->held));
    else if (outcome == TASK_FAILED || outcome == TASK_POSTPONED)
        consumer_reject(step, link, outcome == TASK_POSTPONED);
    else
        consumer_ack(step, link, outcome == TASK_DONE ? client->config.ack_again_ppm : 0);
    if (client->postponed != 0)
        connect_postponed(step);
}

void consumer_served(struct step *step)
{
    struct client *client = step->client;
    CHECK(client->serving != 0);
    if (client->serving != SERVING_ORPHAN && (step->in->value & SERVICE_LOSES_ACK))
        consumer_orphan_task(client, link_at(client, client->serving - 1u));
    task_worked(step);
}

bool consumer_has_backlog(const struct client *client)
{
    for (uint32_t link = 0; link < client->links; link++)
        if (link_may_ack(client, link_at(client, link)))
            return true;
    return (!client->serving && (client->orphans.first.at != 0 || consumer_turn(client) != UINT32_MAX)) ||
           client->discard.at != 0;
}

void consumer_pump(struct step *step)
{
    struct client *client = step->client;
    consumer_serve(step);
    for (uint32_t link = 0; link < client->links; link++)
        link_send_acks(step, link_at(client, link));
    while (client->discard.at != 0 && step->work > 0) {
        struct held_ref ref = client->discard;
        client->discard = held_at(client, ref)->after;
        client_transition(step, TRANSITION_RELEASE, &held_at(client, ref)->message);
        held_give(client, ref);
        step->work--;
    }
}
