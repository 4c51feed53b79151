/* Computes the measures and the trace of a run on a real broker (`crashq live`), and checks its properties, such as
 * durability, from the clients' event log. The simulator's checker (the oracle) cannot do this, because it needs
 * reports from inside the nodes. These rules need only the clients. Liveness holds if everything was done when the run
 * ended. Otherwise it stays untested, because the scenario does not say how long a real broker may take. */
#include "real/brokers/cluster/internal.h"

#include "analysis/measures/messages/latency_bins.h"
#include "models/contract/observed_clients.h"
#include "models/contract/observed_nodes.h"
#include "sim/run/faults/kinds.h"
#include "sim/world/real_loss.h"

struct link_view {
    GByteArray *answered;             /* by tag - 1, on this connection */
    uint64_t delivered;               /* the last tag on this connection */
    uint64_t acked;                   /* the last tag on this connection; a consumer settles in order */
    uint64_t newest[LIVE_ACTORS_MAX]; /* by producer: the last message that it was the first to receive */
};

/* A broker also counts a delivery that its consumer never read. Such a delivery fails in an incident: a fault, or the
 * loss of a consumer's connection. One incident fails each message once, and only as many as the consumers can hold. */
struct unseen {
    uint64_t incidents;
    uint64_t needed; /* unseen deliveries with which all missing messages would have reached the delivery limit */
};

struct judge {
    const struct world_shape *shape;
    const bool *unpromised;
    struct recorder *recorder;
    struct tally *tally;
    struct link_view *views;       /* by actor, then by link */
    struct unseen *unseen;         /* by queue */
    struct derived_queue *derived; /* by queue */
    bool *exposed;                 /* by queue, see exposure_find() */
    uint64_t gone, seed;           /* as in struct live_log */
    uint32_t last_fault;           /* 1 + the fault whose targets were logged last; 0: a fault has ended since */
    uint64_t answers;
    int64_t now_ns;
    bool ended, by_library, is_virtual, nodes_hit;
    struct live_judgement result;
};

bool live_is_promised(const struct world_shape *shape, const bool *unpromised, uint32_t queue, enum property property)
{
    struct property_set promised = shape->oracle.promised;
    if (queue < shape->scenario->queue_count)
        properties_join(&promised, shape->oracle_queue[queue].promised);
    return properties_has(promised, property) && !unpromised[property];
}

static struct event *judge_report(struct judge *judge, enum event_kind kind, uint32_t actor,
                                  const struct message *message)
{
    struct event event = event_new(kind, actor);
    event.time_ns = judge->now_ns;
    event.lost = kind == EVENT_LOST;
    if (message != NULL && message->route < judge->shape->scenario->queue_count)
        event.queue = message->route;
    if (message != NULL && tally_find(judge->tally, message) != NULL)
        event.message = *message;
    g_array_append_val(judge->result.events, event);
    return &g_array_index(judge->result.events, struct event, judge->result.events->len - 1);
}

static void judge_test(struct judge *judge, enum property property, bool holds, uint32_t actor,
                       const struct message *message)
{
    struct history_totals *totals = &judge->result.totals;
    totals->exercised[property]++;
    if (holds)
        return;
    totals->breaches[property]++;
    struct event *breach =
        judge_report(judge, property == PROPERTY_DURABILITY ? EVENT_LOST : EVENT_BROKEN, actor, message);
    bool gone = message->route < 64 && (judge->gone >> message->route & 1) != 0;
    const struct tally_copy *copy = tally_find(judge->tally, message);
    breach->value = breach->kind == EVENT_BROKEN    ? property
                    : gone                          ? LOST_WITH_QUEUE
                    : copy != NULL && copy->damaged ? LOST_DAMAGED
                                                    : LOST_NOT_OFFERED;
    if (live_is_promised(judge->shape, judge->unpromised, message->route, property) &&
        !(breach->kind == EVENT_LOST && judge->exposed[message->route]))
        properties_add(&totals->violated, property);
}

static void judge_record(const struct judge *judge, struct observation seen)
{
    recorder_sink(judge->recorder, &(struct history_event){.time_ns = judge->now_ns, .observation = &seen});
}

/* ---- observations of clients ---- */

static const struct scenario_producer *actor_producer(const struct judge *judge, uint32_t actor)
{
    const struct shape_actor *it = &judge->shape->actors[actor];
    return !it->is_node && it->kind == CLIENT_PRODUCER ? &judge->shape->scenario->producers[it->group] : NULL;
}

static struct link_view *view_of(const struct judge *judge, const struct observation *seen)
{
    const struct world_shape *shape = judge->shape;
    uint32_t link = shape_is_node(shape, seen->actor)
                        ? 0
                        : live_link_of(&shape->client[seen->actor - shape->node_count], seen->connection);
    return &judge->views[seen->actor * CLIENT_LINKS_MAX + link];
}

static void observation_report(struct judge *judge, const struct observation *seen, const struct message *message)
{
    static const uint8_t kinds[][2] = {{OBSERVE_SENT, EVENT_PUBLISHED},      {OBSERVE_ANSWERED, EVENT_ANSWERED},
                                       {OBSERVE_ABANDONED, EVENT_ABANDONED}, {OBSERVE_RETURNED, EVENT_RETURNED},
                                       {OBSERVE_DELIVERED, EVENT_DELIVERED}, {OBSERVE_COMPLETED, EVENT_PROCESSED},
                                       {OBSERVE_ACKED, EVENT_ACKNOWLEDGED},  {OBSERVE_OPENED, EVENT_CONNECTED},
                                       {OBSERVE_LOST, EVENT_DISCONNECTED},   {OBSERVE_STARTED, EVENT_RESTARTED}};
    uint32_t node = connected_node(seen);
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        bool of_message = event_rows[kinds[i][1]].about == ABOUT_MESSAGE;
        if (kinds[i][0] != seen->kind || (of_message && tally_find(judge->tally, message) == NULL))
            continue;
        if (seen->kind == OBSERVE_ANSWERED && (seen->flags & FRAME_NEGATIVE) != 0) {
            judge_report(judge, EVENT_REJECTED, node, message);
            continue;
        }
        struct event *event = judge_report(judge, kinds[i][1], seen->actor, of_message ? message : NULL);
        event->value = seen->kind == OBSERVE_SENT ? publish_decode(seen).attempt > 1
                                                  : (seen->flags & (FRAME_NEGATIVE | FRAME_REDELIVERED)) != 0;
        if (strstr(event_rows[event->kind].text, "%p") != NULL)
            event->peer = node;
    }
}

static void order_test(struct judge *judge, struct link_view *view, const struct observation *seen)
{
    const struct message *message = &seen->message;
    judge_test(judge, PROPERTY_FIFO, message->sequence > view->newest[message->producer], seen->actor, message);
    view->newest[message->producer] = MAX(view->newest[message->producer], message->sequence);
}

/* The library hides its publishes, and a log has no flag for a repeated record. */
static void record_test(struct judge *judge, const struct observation *seen)
{
    const struct message *message = &seen->message;
    const struct tally_copy *copy = tally_find(judge->tally, message);
    judge_test(judge, PROPERTY_NO_PHANTOM, copy != NULL, seen->actor, message);
    if (copy != NULL && copy->delivered == 1)
        order_test(judge, view_of(judge, seen), seen);
}

/* Each publish can put a copy into the queue, whose first delivery has no flag. */
static void delivery_test(struct judge *judge, const struct observation *seen)
{
    const struct client_config *config = &judge->shape->client[seen->actor - judge->shape->node_count];
    const struct message *message = &seen->message;
    const struct tally_copy *copy = tally_find(judge->tally, message);
    struct link_view *view = view_of(judge, seen);
    bool fresh = (seen->flags & FRAME_REDELIVERED) == 0;
    judge_test(judge, PROPERTY_NO_PHANTOM, copy != NULL && copy->sent > 0, seen->actor, message);
    if (copy == NULL)
        return;
    fresh = fresh && message_deaths(message) == 0; /* a dead letter is a new message, in a new order */
    judge_test(judge, PROPERTY_REDELIVERED, !fresh || copy->fresh <= copy->sent, seen->actor, message);
    if (config->prefetch > 0 && !config->auto_ack)
        judge_test(judge, PROPERTY_PREFETCH, delivery_tag_decode(seen) - view->acked <= config->prefetch, seen->actor,
                   message);
    if (fresh && copy->delivered <= 1)
        order_test(judge, view, seen);
}

static void observation_test(struct judge *judge, const struct observation *seen, const struct message *message)
{
    struct link_view *view = view_of(judge, seen);
    judge->answers += seen->kind == (judge->by_library ? OBSERVE_ANSWERED : OBSERVE_ANSWER);
    if (seen->kind == OBSERVE_OPENED) {
        g_byte_array_set_size(view->answered, 0);
        view->acked = view->delivered = 0;
    } else if (seen->kind == OBSERVE_SENT && publish_decode(seen).confirm_tag != 0) {
        g_byte_array_append(view->answered, &(guint8){false}, 1);
    } else if (seen->kind == OBSERVE_ANSWER) {
        uint64_t index = publish_decode(seen).confirm_tag - 1;
        bool awaited = index < view->answered->len && !view->answered->data[index];
        judge_test(judge, PROPERTY_ONE_ANSWER, awaited, seen->actor, message);
        if (awaited)
            view->answered->data[index] = true;
    } else if (seen->kind == OBSERVE_LOST && actor_producer(judge, seen->actor) == NULL) {
        judge->unseen[seen->queue].incidents++;
        view->delivered = 0;
    } else if (seen->kind == OBSERVE_ACKED) {
        view->acked = delivery_tag_decode(seen);
    } else if (seen->kind == OBSERVE_DELIVERED) {
        view->delivered = delivery_tag_decode(seen);
        (judge->by_library ? record_test : delivery_test)(judge, seen);
    } else if (seen->kind == OBSERVE_COMPLETED && message_deaths(message) == 0 &&
               judge->shape->oracle_client[seen->actor - judge->shape->node_count].once &&
               judge->shape->oracle_queue[message->route].consumers == 1) {
        const struct tally_copy *copy = tally_find(judge->tally, message);
        judge_test(judge, PROPERTY_NO_DUPLICATE, copy == NULL || copy->processed == 1, seen->actor, message);
    }
}

/* The timeline shows confirmed messages that wait for their delivery as the length of the queues. */
static void length_record(const struct judge *judge, uint16_t queue)
{
    struct observation seen = {.kind = OBSERVE_QUEUE, .queue = queue};
    length_encode(&seen, (struct observed_length){.ready = (uint64_t)judge->tally->queues[queue].waiting});
    judge_record(judge, seen);
}

/* A stream still lists the messages that its consumers have given up. */
static bool copy_is_given_up(const struct judge *judge, const struct message *message)
{
    const struct tally_copy *copy = tally_find(judge->tally, message);
    uint32_t limit = judge->shape->scenario->queues[message->route].delivery_limit;
    return copy != NULL && message_deaths(message) == 0 &&
           (copy->refused || (limit > 0 && copy->requeued == limit + 1));
}

/* Reports a removal that the witness has seen, as a simulated leader would. */
static void death_record(struct judge *judge, struct observation seen)
{
    const struct tally_copy *copy = tally_find(judge->tally, &seen.message);
    if (copy == NULL)
        return;
    enum event_kind kind = seen.reason == REMOVAL_EXPIRED    ? EVENT_EXPIRED
                           : seen.reason == REMOVAL_OVERFLOW ? EVENT_DROPPED
                                                             : EVENT_REMOVED;
    judge_report(judge, kind, UINT32_MAX, &seen.message)->value = 1u + seen.reason;
    seen.kind = seen.reason == REMOVAL_EXHAUSTED ? OBSERVE_EXHAUSTED : OBSERVE_DROPPED;
    judge_record(judge, seen);
    if (!judge->shape->scenario->queues[seen.queue].rules.dead_letters)
        return;
    seen.kind = OBSERVE_DEAD_LETTERED;
    judge_record(judge, seen);
    judge_report(judge, EVENT_DEAD_LETTERED, UINT32_MAX, &seen.message)->value = 1u + seen.reason;
    if (copy->turn == NULL || (copy->turn->target_count > 0 && !copy->turn->cycles))
        return;
    seen.kind = OBSERVE_DEAD_END;
    dead_end_encode(&seen, copy->turn->cycles ? DEAD_END_CYCLE : DEAD_END_NO_ROUTE);
    judge_report(judge, EVENT_DEAD_END, UINT32_MAX, &seen.message)->value = dead_end_decode(&seen);
    judge_record(judge, seen);
}

static void judge_observed(struct judge *judge, struct history_event event)
{
    const struct scenario *scenario = judge->shape->scenario;
    struct observation seen = *event.observation;
    const struct scenario_producer *producer = actor_producer(judge, seen.actor);
    struct message message = seen.message;
    if (producer != NULL)
        message.route = producer_queue_at(scenario, producer, 0);
    if (seen.kind == OBSERVE_RECOVERED && copy_is_given_up(judge, &message))
        return;
    tally_add(judge->tally, &seen);
    bool damaged = seen.kind == OBSERVE_RECOVERED && (seen.flags & FRAME_NEGATIVE) != 0;
    if (seen.kind == OBSERVE_SETTLED || damaged) /* the log may have another copy */
        return;
    if (seen.kind == OBSERVE_DIED) {
        death_record(judge, seen);
        return;
    }
    if (tally_find(judge->tally, &message) == NULL)
        seen.message = (struct message){.route = message.route};
    event.observation = &seen;
    recorder_sink(judge->recorder, &event);
    if (judge->ended)
        return;
    observation_report(judge, &seen, &message);
    observation_test(judge, &seen, &message);
    derived_observe(judge->derived, scenario, &seen);
    if (seen.kind == OBSERVE_DELIVERED)
        length_record(judge, live_origin(&message));
    for (uint32_t i = 0; seen.kind == OBSERVE_ANSWERED && producer != NULL && i <= producer->further_count; i++)
        length_record(judge, producer_queue_at(scenario, producer, i));
}

/* ---- faults, and the end ---- */

/* In real time, a power-off is told as a kill, because the data survives it. */
static void judge_fault(struct judge *judge, const struct history_event *change)
{
    const struct scenario_fault *fault = &judge->shape->scenario->faults[change->fault];
    bool begins = change->kind == HISTORY_FAULT_BEGINS;
    bool kills = fault_applied(fault) == &fault_kill || fault_applied(fault) == &fault_power_off;
    judge->result.totals.disturbed_ns = judge->now_ns;
    for (uint32_t queue = 0; queue < judge->shape->scenario->queue_count; queue++)
        judge->unseen[queue].incidents += begins && judge->last_fault != 1 + change->fault;
    judge->last_fault = begins ? 1 + change->fault : 0;
    judge->nodes_hit |= MIN(change->actor, change->value) < judge->shape->node_count;
    if (begins && (fault_effects(fault) & FAULT_CRASHES) != 0 && !shape_is_node(judge->shape, change->actor))
        judge_record(judge, (struct observation){.kind = OBSERVE_CRASHED, .actor = (uint16_t)change->actor});
    if (kills && !begins)
        return;
    struct event *event = judge_report(judge,
                                       fault_applied(fault) == &fault_power_off && judge->is_virtual ? EVENT_LOST_POWER
                                       : kills                                                       ? EVENT_KILLED
                                       : begins ? EVENT_FAULT_BEGAN
                                                : EVENT_FAULT_ENDED,
                                       change->actor, NULL);
    event->fault = change->fault;
    event->peer = change->value == change->actor ? UINT32_MAX : change->value;
    event->value = fault_wipes(fault, judge->seed, change->time_ns);
}

/* The deliveries that a message lacks to pass the limit. If the first one that was seen had the flag `redelivered`, an
 * unseen one preceded it. */
static uint64_t copy_lacks(const struct judge *judge, const struct message *message, const struct tally_copy *copy)
{
    uint64_t limit = judge->shape->scenario->queues[message->route].delivery_limit;
    uint64_t known = copy->delivered + (copy->delivered > 0 && copy->fresh == 0);
    return limit == 0 ? UINT64_MAX : limit + 1 - MIN(known, limit + 1);
}

/* A witness would have seen its removal. */
static bool copy_may_be_exhausted(const struct judge *judge, const struct message *message,
                                  const struct tally_copy *copy)
{
    uint64_t lacks = copy_lacks(judge, message, copy);
    return copy->confirmed && copy->processed == 0 && !copy->kept && !copy->refused && lacks > 0 &&
           lacks <= judge->unseen[message->route].incidents &&
           !live_is_witnessed(&judge->shape->scenario->queues[message->route]);
}

/* The end of a run kills the consumers one by one. The messages of each go to the others, which read nothing more. */
static void last_incidents_count(struct judge *judge, uint32_t queue)
{
    const struct world_shape *shape = judge->shape;
    uint32_t consumers = 0;
    bool held = false;
    for (uint32_t actor = shape->node_count; actor < shape->actor_count; actor++) {
        const struct link_view *view = &judge->views[(size_t)actor * CLIENT_LINKS_MAX];
        if (actor_producer(judge, actor) != NULL || shape->client[actor - shape->node_count].queue != queue)
            continue;
        consumers++;
        held |= view->delivered > view->acked;
    }
    judge->unseen[queue].incidents += held ? consumers : 0;
}

static void copy_explain(struct judge *judge, const struct message *message, const struct tally_copy *copy)
{
    if (copy_may_be_exhausted(judge, message, copy))
        judge->unseen[message->route].needed += copy_lacks(judge, message, copy);
}

static bool unseen_suffice(const struct judge *judge, uint32_t queue)
{
    const struct scenario *scenario = judge->shape->scenario;
    uint64_t held = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue == queue && consumer->prefetch == 0)
            return true;
        held += consumer->queue == queue ? (uint64_t)consumer->prefetch * consumer->count : 0;
    }
    return judge->unseen[queue].needed <= judge->unseen[queue].incidents * held;
}

static void removal_record(const struct judge *judge, const struct message *message, enum removal reason)
{
    judge_record(judge, (struct observation){.kind = reason == REMOVAL_EXHAUSTED ? OBSERVE_EXHAUSTED : OBSERVE_DROPPED,
                                             .reason = (uint8_t)reason,
                                             .queue = message->route,
                                             .message = *message});
}

/* A consumer can process a message and then reject it. The ack of the last permitted delivery counts only if it has
 * reached the broker in time, which is certain only without an incident and without a timeout. */
static void processed_close(struct judge *judge, const struct message *message, const struct tally_copy *copy)
{
    const struct scenario_queue *queue = &judge->shape->scenario->queues[message->route];
    struct derived_queue *derived = &judge->derived[message->route];
    uint64_t lacks = copy_lacks(judge, message, copy), incidents = judge->unseen[message->route].incidents;
    bool exhausted = lacks == 0 && copy->requeued > queue->delivery_limit && !copy->acked;
    if (queue->rules.dead_letters) { /* a fault may have destroyed the copy for the witness */
        derived->rejections_unknown |= copy->refused;
        derived->exhaustion_unknown |= lacks <= incidents && !copy->acked && !copy->refused;
    } else if (copy->refused || exhausted) {
        removal_record(judge, message, copy->refused ? REMOVAL_REJECTED : REMOVAL_EXHAUSTED);
    } else if (copy->acked) {
        derived->exhaustion_unknown |= lacks == 0 && (incidents > 0 || copy->requeued < queue->delivery_limit);
    } else {
        derived->exhaustion_unknown |= lacks <= incidents;
    }
}

static void copy_close(struct judge *judge, const struct message *message, const struct tally_copy *copy)
{
    bool undecided = copy_may_be_exhausted(judge, message, copy) && unseen_suffice(judge, message->route);
    bool gone = copy->processed == 0 && !copy->kept, exhausted = undecided || copy_lacks(judge, message, copy) == 0;
    judge->result.undecided += undecided;
    if (gone && copy->deaths == 0 && (exhausted || copy->refused))
        removal_record(judge, message, copy->refused ? REMOVAL_REJECTED : REMOVAL_EXHAUSTED);
    if (judge->shape->scenario->queues[message->route].is_log)
        derived_record_close(&judge->derived[message->route], copy);
    else if (copy->processed > 0 && !copy->kept && copy->deaths == 0)
        processed_close(judge, message, copy);
    if (gone && copy->passed)
        judge_record(judge,
                     (struct observation){.kind = OBSERVE_SETTLED, .queue = message->route, .message = *message});
    bool settled = copy->passed || copy->deaths > 0 || exhausted || copy->refused ||
                   (copy->delivered > 0 && judge->shape->oracle_queue[message->route].auto_ack);
    if (copy->turn != NULL &&
        judge->shape->scenario->queues[copy->turn->queue].rules.dead_letters == DEAD_LETTERS_AT_LEAST_ONCE)
        settled = copy->letter_delivered == copy->deaths;
    if (copy->confirmed && !undecided)
        judge_test(judge, PROPERTY_DURABILITY, !gone || settled, UINT32_MAX, message);
}

static void copies_visit(struct judge *judge,
                         void (*visit)(struct judge *, const struct message *, const struct tally_copy *))
{
    for (uint32_t actor = 0; actor < judge->shape->actor_count; actor++) {
        const struct scenario_producer *producer = actor_producer(judge, actor);
        for (uint32_t i = 0; producer != NULL && producer->queue != SCENARIO_UNROUTABLE && i <= producer->further_count;
             i++) {
            struct message message = {
                .producer = actor, .sequence = 1, .route = producer_queue_at(judge->shape->scenario, producer, i)};
            for (const struct tally_copy *copy; (copy = tally_find(judge->tally, &message)) != NULL; message.sequence++)
                visit(judge, &message, copy);
        }
    }
}

static void judge_event(struct judge *judge, struct history_event event)
{
    int64_t intended_ns = event.time_ns - event.late_ns;
    if (!judge->ended) /* a process can lose its core between reading the clock and writing the log */
        judge->now_ns = MAX(judge->now_ns, event.time_ns);
    event.time_ns = judge->now_ns;
    event.late_ns = judge->now_ns - intended_ns;
    if (event.kind == HISTORY_OBSERVED)
        judge_observed(judge, event);
    if (event.kind == HISTORY_OBSERVED || judge->ended)
        return;
    recorder_sink(judge->recorder, &event);
    if (event.kind == HISTORY_FAULT_BEGINS || event.kind == HISTORY_FAULT_ENDS)
        judge_fault(judge, &event);
    judge->ended = event.kind == HISTORY_PHASE && event.value == PHASE_END;
}

/* Judges the removals before this delivery, and marks their records. A message that a consumer has had may have left
 * later. */
static void removals_judge(struct judge *judge, const struct live_log *log, struct removals *removals,
                           const struct history_event *delivery, bool *judged)
{
    struct history_event death;
    for (uint64_t index = 0; removals_next(removals, &delivery->observation->message, &index);) {
        if (judged[index] || !live_log_at(log, index, &death))
            continue;
        const struct tally_copy *copy = tally_find(judge->tally, &death.observation->message);
        if (copy == NULL || copy->sent == 0 || copy->delivered > 0)
            continue;
        judged[index] = true;
        death.time_ns = delivery->time_ns;
        judge_event(judge, death);
    }
}

/* A consumer reports a message as processed even if it then rejects it, or crashes instead, in the same step. */
static bool attempt_has_failed(const struct judge *judge, const struct live_log *log, uint64_t index,
                               const struct history_event *completion)
{
    const struct observation *done = completion->observation;
    const struct client_config *config = &judge->shape->client[done->actor - judge->shape->node_count];
    struct history_event event;
    while (config->reject_ppm > 0 && ++index < live_log_count(log)) {
        if (!live_log_at(log, index, &event) || event.kind != HISTORY_OBSERVED ||
            event.observation->actor != done->actor)
            continue;
        const struct observation *seen = event.observation;
        if (event.time_ns != completion->time_ns || seen->kind == OBSERVE_COMPLETED)
            return false;
        if (config->crashes ? seen->kind == OBSERVE_LOST
                            : seen->kind == OBSERVE_ACKED && (seen->flags & FRAME_NEGATIVE))
            return true;
    }
    return false;
}

static void failure_judge(struct judge *judge, const struct history_event *completion)
{
    struct transition failure = {TRANSITION_FAILURE, completion->observation->actor, completion->observation->message};
    judge_event(judge, (struct history_event){
                           .time_ns = completion->time_ns, .kind = HISTORY_TRANSITION, .transition = &failure});
}

static void log_judge(struct judge *judge, const struct live_log *log)
{
    struct removals *removals = removals_new(log);
    g_autofree bool *judged = g_new0(bool, live_log_count(log) + 1);
    struct history_event event;
    for (int rest = 0; rest <= 1; rest++) /* a kept dead letter follows its removals, which were read later */
        for (uint64_t i = 0; i < live_log_count(log); i++) {
            if (judged[i] || !live_log_at(log, i, &event) || (event.observation->kind == OBSERVE_RECOVERED) != rest)
                continue;
            if (event.kind == HISTORY_OBSERVED && event.observation->kind == OBSERVE_DELIVERED)
                removals_judge(judge, log, removals, &event, judged);
            if (event.kind == HISTORY_OBSERVED && event.observation->kind == OBSERVE_COMPLETED &&
                attempt_has_failed(judge, log, i, &event))
                failure_judge(judge, &event);
            judged[i] = true;
            judge_event(judge, event);
        }
    removals_free(removals);
}

struct live_judgement live_judge(const struct world_shape *shape, const struct live_log *log, const bool *unpromised)
{
    uint32_t views = shape->actor_count * CLIENT_LINKS_MAX;
    struct judge judge = {.shape = shape,
                          .unpromised = unpromised,
                          .by_library = log->by_library,
                          .is_virtual = log->is_virtual,
                          .exposed = exposure_find(shape, log),
                          .gone = log->gone,
                          .seed = log->seed,
                          .tally = tally_new(shape),
                          .recorder = recorder_new(shape->scenario, shape->node_count, shape->client_count),
                          .views = g_new0(struct link_view, views),
                          .unseen = g_new0(struct unseen, shape->scenario->queue_count),
                          .derived = g_new0(struct derived_queue, shape->scenario->queue_count),
                          .result.events = g_array_new(FALSE, FALSE, sizeof(struct event))};
    struct history_totals *totals = &judge.result.totals;
    recorder_restrict(judge.recorder, log->uncounted ? VIEW_CLIENTS : VIEW_CLIENTS_AND_REST);
    if (log->by_library)
        recorder_hide_connections(judge.recorder);
    for (uint32_t i = 0; i < views; i++)
        judge.views[i].answered = g_byte_array_new();
    log_judge(&judge, log);
    if (!log->uncounted) {
        for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++)
            last_incidents_count(&judge, queue);
        copies_visit(&judge, copy_explain);
        copies_visit(&judge, copy_close);
    }
    totals->exercised[PROPERTY_ANSWERED] = judge.answers > 0 && judge.tally->unanswered == 0;
    totals->exercised[PROPERTY_DELIVERED] = totals->exercised[PROPERTY_NO_PHANTOM] > 0 && tally_is_done(judge.tally);
    totals->simulated_ns = judge.now_ns;
    totals->events = live_log_count(log);
    recovery_judge(log, judge.tally, judge.recorder);
    judge.result.measures = recorder_measures(judge.recorder, totals);
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++)
        if (judge.exposed[queue]) /* this count decides about the promise; the measures keep the loss */
            judge.result.measures->lost_from[queue] = 0;
    derived_put(judge.result.measures, shape->scenario, log, judge.derived, judge.nodes_hit);
    judge.result.latencies = latency_bins_of(judge.recorder);
    for (uint32_t i = 0; i < views; i++)
        g_byte_array_unref(judge.views[i].answered);
    g_free(judge.views);
    g_free(judge.exposed);
    g_free(judge.unseen);
    g_free(judge.derived);
    tally_free(judge.tally);
    recorder_free(judge.recorder);
    return judge.result;
}
