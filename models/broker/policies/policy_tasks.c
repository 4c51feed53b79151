/* Enforces the rules of a queue, such as its TTL and its length limit. A task is a change that the leader makes without
 * a client's request, for example the removal of an expired message.
 *
 * A task follows from the state of the queue and the time alone, so a new leader or a restarted node continues where
 * the last one stopped. Tasks come before each request and each delivery, which therefore never meet an expired
 * message or a queue beyond its limit.
 *
 * The order is that of RabbitMQ 4.2: a classic queue drops returned messages before it delivers them again
 * (requeue_and_run/3 in rabbit_amqqueue_process.erl), and a quorum queue afterwards (checkout/5 in rabbit_fifo.erl). */
#include "models/broker/policy_state.h"
#include "models/contract/retries.h"

#define ROOM_AGAIN_PERCENT 80 /* LOW_LIMIT in rabbit_fifo.hrl */
#define ABSENT_SHIFT 6

/* ---- times ---- */

static const struct message *head_of(const struct node *node, uint16_t queue)
{
    const struct pool *pool = &node->pool;
    return content_at(pool, entry_at(pool, queue_head(pool, queue_at(node, queue)))->content);
}

/* *ret_ms is a monotonic time. A timer for it does not notice if the wall clock is set later. */
static bool head_expires(const struct step *step, uint16_t queue, int64_t *ret_ms)
{
    const struct message *head = queue_at(step->node, queue)->ready == 0 ? NULL : head_of(step->node, queue);
    if (head == NULL || !message_is_stamped(head))
        return false;
    *ret_ms = step_ms(step) + message_stamp_ms(head, step_wall_ms(step)) - step_wall_ms(step);
    return true;
}

/* 0: no node is absent. */
static uint64_t absent_first(const struct node *node, const struct rule_state *state)
{
    uint64_t key = 0;
    uint32_t present;
    omap_ceiling(&node->pool.arena, &state->absent, 0, &key, &present);
    return key;
}

static bool has_come(const struct step *step, const struct rule_state *state, int64_t at_ms)
{
    return at_ms <= step_ms(step) || at_ms <= state->rung_ms;
}

/* Failed dead letters are published again only when the node has finished its earlier work. Otherwise a round that
 * takes longer than the wait would follow the last one at once, and the node would never replicate or deliver. */
static bool retry_is_due(const struct step *step, const struct rule_state *state)
{
    bool busy = broker_of(step->node)->continues || step->in->kind == INPUT_CONTINUE;
    return state->retry_ms != 0 && has_come(step, state, state->retry_ms) && !busy;
}

/* A leader that cannot act needs no timer: WORK_SERVE tells when it can again. */
void policies_schedule(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct rule_state *state = rule_state_at(node, queue);
    if (state->retry_ms != 0 && state->retry_ms <= step_ms(step))
        state->retry_ms = step_ms(step) + 1;
    state->due_ms = state->rung_ms = 0;
    if (leadership_at(node, queue)->stage == LEAD_SERVING && leadership_at(node, queue)->accepts) {
        head_expires(step, queue, &state->due_ms);
        state->due_ms = ms_earlier(state->due_ms, state->retry_ms);
        state->due_ms = ms_earlier(state->due_ms, queue_retry_due_ms(&node->pool, queue_at(node, queue)));
        if (queue_at(node, queue)->buffers_acks)
            state->due_ms = ms_earlier(state->due_ms, ack_buffer_at(node, queue)->idle_ms);
        state->due_ms = ms_earlier(state->due_ms, (int64_t)(absent_first(node, state) >> ABSENT_SHIFT));
    }
    work_change(node, WORK_TIMED, queue, state->due_ms != 0);
    bell_want(&policy_state_of(node)->task_bell, state->due_ms);
}

void policies_timer(struct step *step)
{
    struct node *node = step->node;
    struct bell *bell = &policy_state_of(node)->task_bell;
    int64_t at_ms = bell_rung(step, bell);
    for (uint16_t queue = 0; (queue = work_next(node, WORK_TIMED, queue)) != QUEUE_NONE; queue++) {
        struct rule_state *state = rule_state_at(node, queue);
        if (state->due_ms > at_ms) {
            bell_want(bell, state->due_ms);
            continue;
        }
        state->rung_ms = at_ms;
        work_add(node, WORK_SERVE, queue);
    }
}

void policies_end(struct node *node, uint16_t queue)
{
    omap_clear(&node->pool.arena, &rule_state_at(node, queue)->absent);
    *rule_state_at(node, queue) = (struct rule_state){.crossings = rule_state_at(node, queue)->crossings};
    work_done(node, WORK_TIMED, queue);
}

/* ---- a full quorum queue ----
 *
 * Its leader cannot reject a publish, because the next session could not tell which ones have entered. */

static enum fullness fullness_of(const struct node *node, uint16_t queue)
{
    if (queue_exceeds(&node->pool, queue_at(node, queue), 100, NULL))
        return FULL_BEYOND;
    if (rule_state_at(node, queue)->full == FULL_NOT ||
        !queue_exceeds(&node->pool, queue_at(node, queue), ROOM_AGAIN_PERCENT, NULL))
        return FULL_NOT;
    return broker_of(node)->channel_errors ? FULL_STILL : FULL_BEYOND;
}

static bool must_signal(const struct node *node, uint16_t queue)
{
    return queue_at(node, queue)->lends && rules_of(&node->pool, queue)->overflow != OVERFLOW_DROP_HEAD &&
           fullness_of(node, queue) != rule_state_at(node, queue)->full;
}

static void signal_to(struct step *step, uint16_t queue, uint16_t to, struct safety safety)
{
    uint8_t fullness = (uint8_t)rule_state_at(step->node, queue)->full;
    reply_in_order(step, to, &(struct reply){.kind = REPLY_FULL, .queue = queue, .full = {fullness}}, safety);
}

static void signal_all(struct step *step, uint16_t queue, struct safety safety)
{
    const struct node *node = step->node;
    rule_state_at(node, queue)->full = fullness_of(node, queue);
    for (uint16_t to = 0; to < node->nodes; to++)
        if (to == node->node || (peer_is_open(node, to) && session_at(node, queue)->forwards))
            signal_to(step, queue, to, safety);
}

/* ---- nodes go and return ---- */

static void absent_remove(struct node *node, struct rule_state *state, uint16_t of)
{
    uint32_t present;
    for (uint64_t key = 0; omap_ceiling(&node->pool.arena, &state->absent, key, &key, &present); key++)
        if (key % NODES_MAX == of)
            omap_remove(&node->pool.arena, &state->absent, key);
}

void policies_reported(struct step *step, uint16_t queue, uint16_t of)
{
    absent_remove(step->node, rule_state_at(step->node, queue), of);
    replication_reported(step->node, queue, of);
    if (rule_state_at(step->node, queue)->full)
        signal_to(step, queue, of, (struct safety){0});
}

static struct observation *consumer_observe(struct step *step, enum rule_observation kind, uint16_t queue,
                                            uint64_t name)
{
    struct observation *seen = step_report(step, (enum observation_kind)kind, queue);
    consumer_encode(seen, (struct observed_consumer){.name = name});
    return seen;
}

static bool node_leaves(const struct node *node, uint16_t of)
{
    return (broker_of(node)->leaving >> of & 1) != 0;
}

/* The disconnected timeout is for a node that may still have its consumers, so the others must know the difference.
 * They also need it for REFUSAL_STOPPED. */
void policies_leave(struct step *step)
{
    struct node *node = step->node;
    bool awaited = false;
    for (uint16_t queue = 0; queue < (uint16_t)node->queues; queue++) {
        awaited |= rules_of(&node->pool, queue)->disconnected_timeout_ns != 0;
        awaited |= session_at(node, queue)->refusal == REFUSAL_STOPPED && session_at(node, queue)->served;
        if (!queue_at(node, queue)->buffers_acks || leadership_at(node, queue)->stage != LEAD_SERVING)
            continue;
        broker_of(node)->leaving |= node_bit(node->node);
        work_add(node, WORK_SERVE, queue);
    }
    for (uint16_t peer = 0; awaited && peer < node->nodes; peer++)
        if (peer_is_open(node, peer))
            connection_send(step, peer_slot(node, peer), &(struct frame){.kind = FRAME_CLOSE});
}

static void node_part(struct step *step, uint16_t queue, struct rule_state *state)
{
    struct node *node = step->node;
    const struct queue_policy *policy = policy_at(&node->pool, queue);
    int64_t wait_ns = policy->rules.disconnected_timeout_ns;
    uint16_t of = nodes_first(state->gone);
    state->gone &= state->gone - 1;
    replication_reported(node, queue, of);
    if (policy->observed)
        consumer_observe(step, OBSERVE_UNSUBSCRIBED, queue, consumer_name(of, 0, 0, 0))->flags = FRAME_MULTIPLE;
    absent_remove(node, state, of);
    if (wait_ns == 0 || ms_rounded_up(wait_ns) > TIMEOUT_MS_MAX || queue_at(node, queue)->lent == 0)
        return;
    int64_t due_ms = node_leaves(node, of) ? step_ms(step) : step_ms_after(step, wait_ns);
    pool_put(&node->pool, &state->absent, (uint64_t)due_ms << ABSENT_SHIFT | of, 1);
}

static void node_reclaim(struct step *step, uint16_t queue, struct rule_state *state)
{
    uint16_t of = (uint16_t)(absent_first(step->node, state) % NODES_MAX);
    absent_remove(step->node, state, of);
    leader_perform(step, queue, &(struct queue_command){.kind = QUEUE_RECLAIM, .node = of});
    replication_reported(step->node, queue, of);
}

/* ---- the next task ---- */

static bool must_announce(const struct node *node, uint16_t queue)
{
    const struct queue_policy *policy = policy_at(&node->pool, queue);
    return policy->heir != rule_state_at(node, queue)->announced &&
           (policy->heir == 0 || (policy->active && leadership_at(node, queue)->hidden != 1));
}

static bool must_flush(const struct step *step, uint16_t queue)
{
    const struct node *node = step->node;
    const struct ack_buffer *buffer = ack_buffer_at(node, queue);
    return buffer->unwritten.count > 0 &&
           (buffer->flushes || node_leaves(node, node->node) ||
            (buffer->idle_ms != 0 && has_come(step, rule_state_at(node, queue), buffer->idle_ms)));
}

static bool meets_ready_messages(const struct request *request)
{
    return request != NULL && (request->kind == REQUEST_FORWARD || request_is_sync(request));
}

static enum policy_task task_of_length(const struct node *node, uint16_t queue, const struct request *next)
{
    const struct queue *messages = queue_at(node, queue);
    bool exceeds = queue_exceeds(&node->pool, messages, 100, NULL);
    bool drops = exceeds && rules_of(&node->pool, queue)->overflow == OVERFLOW_DROP_HEAD;
    if (drops && !messages->lends)
        return TASK_SHORTEN;
    if ((drops || must_signal(node, queue) || meets_ready_messages(next)) && leader_can_deliver(node, queue))
        return TASK_DELIVER;
    if (drops)
        return TASK_SHORTEN;
    return must_signal(node, queue) ? TASK_SIGNAL : TASK_NONE;
}

static enum policy_task task_of_postponed(const struct step *step, uint16_t queue)
{
    const struct node *node = step->node;
    int64_t due_ms = queue_retry_due_ms(&node->pool, queue_at(node, queue));
    if (due_ms != 0 && has_come(step, rule_state_at(node, queue), due_ms))
        return TASK_LINE_UP;
    return queue_retry_is_next(&node->pool, queue_at(node, queue)) ? TASK_REQUEUE : TASK_NONE;
}

enum policy_task policy_task_next(const struct step *step, uint16_t queue, const struct request *next)
{
    const struct node *node = step->node;
    const struct rule_state *state = rule_state_at(node, queue);
    int64_t expiry_ms;
    if (state->gone != 0)
        return TASK_PART;
    if (leadership_at(node, queue)->stage != LEAD_SERVING || !leadership_at(node, queue)->accepts ||
        queue_must_return(queue_at(node, queue)))
        return TASK_NONE;
    if (state->absent.count > 0 && has_come(step, state, (int64_t)(absent_first(node, state) >> ABSENT_SHIFT)))
        return TASK_RECLAIM;
    if (queue_at(node, queue)->buffers_acks && must_flush(step, queue))
        return TASK_FLUSH;
    if (must_announce(node, queue))
        return TASK_ANNOUNCE;
    if (head_expires(step, queue, &expiry_ms) && has_come(step, state, expiry_ms))
        return TASK_EXPIRE;
    enum policy_task task = queue_delays_retries(&node->pool, queue) ? task_of_postponed(step, queue) : TASK_NONE;
    if (task != TASK_NONE)
        return task;
    if (retry_is_due(step, state))
        return TASK_RETRY;
    return policy_can_pass(policy_at(&node->pool, queue)) ? TASK_PASS : task_of_length(node, queue, next);
}

/* A quorum queue publishes a dead letter only when the death is committed. */
static void dead_letter_post(struct step *step, struct reply *letter, struct safety safety)
{
    reply_in_order(step, step->node->node, letter, safety);
}

static void dead_pass(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    const struct entry *entry = entry_at(&node->pool, queue_pass_next(&node->pool, queue_at(node, queue)));
    struct reply letter = dead_letter_of(node, queue, entry_copy(&node->pool, entry), entry->holder);
    struct safety safety = {0};
    uint16_t count;
    if (queue_at(node, queue)->lends)
        safety = replication_count(step, queue, node->node, false, &count);
    letter.dead.place = entry->place;
    dead_letter_post(step, &letter, safety);
}

void policy_task_perform(struct step *step, uint16_t queue, enum policy_task task)
{
    struct node *node = step->node;
    struct rule_state *state = rule_state_at(node, queue);
    CHECK(queue_at(node, queue)->ruled);
    switch (task) {
    case TASK_PART:
        node_part(step, queue, state);
        return;
    case TASK_RECLAIM:
        node_reclaim(step, queue, state);
        return;
    case TASK_FLUSH:
        ack_buffer_write(step, queue);
        return;
    case TASK_ANNOUNCE:
        state->announced = policy_at(&node->pool, queue)->heir;
        if (state->announced != 0)
            consumer_observe(step, OBSERVE_ACTIVATED, queue, state->announced - 1);
        return;
    case TASK_EXPIRE:
        leader_perform(step, queue, &(struct queue_command){.kind = QUEUE_DISCARD, .reason = REMOVAL_EXPIRED});
        return;
    case TASK_LINE_UP:
        leader_perform(step, queue,
                       &(struct queue_command){.kind = QUEUE_LINE_UP, .place = leadership_at(node, queue)->next_place});
        return;
    case TASK_REQUEUE:
        leader_perform(step, queue, &(struct queue_command){.kind = QUEUE_RETRY});
        return;
    case TASK_SHORTEN:
        leader_perform(step, queue, &(struct queue_command){.kind = QUEUE_DISCARD, .reason = REMOVAL_OVERFLOW});
        return;
    case TASK_SIGNAL:
        signal_all(step, queue, (struct safety){0});
        return;
    case TASK_RETRY:
        state->retry_ms = state->rung_ms = 0;
        queue_pass_again(&node->pool, queue_at(node, queue), PASSING_FAILED);
        return;
    case TASK_PASS:
        dead_pass(step, queue);
        return;
    case TASK_DELIVER:
    case TASK_NONE:
        break;
    }
    check_failed(__FILE__, __LINE__, "a task of this file");
}

/* ---- messages enter ---- */

/* Other queues may share the content, so the expiry goes into a new one. */
static void expiry_stamp(struct step *step, const struct queue_rules *rules, struct content_ref *content)
{
    struct pool *pool = &step->node->pool;
    struct message message = content_message(pool, *content);
    int64_t ttl_ns = rules->has_ttl ? rules->ttl_ns : NS_NEVER;
    if (message_is_stamped(&message) && message_stamp_ms(&message, 0) * NS_PER_MS < ttl_ns)
        ttl_ns = message_stamp_ms(&message, 0) * NS_PER_MS;
    if (ms_rounded_up(ttl_ns) > TTL_MS_MAX)
        return;
    message_stamp(&message, ttl_ns == 0 ? step_wall_ms(step) : ms_rounded_up(step->in->wall_ns + ttl_ns));
    content_release(pool, *content);
    *content = content_new(pool, &message);
}

bool policies_admit(struct step *step, uint16_t queue, struct content_ref *content)
{
    const struct node *node = step->node;
    const struct queue_rules *rules = rules_of(&node->pool, queue);
    struct message message = content_message(&node->pool, *content);
    if (rules->overflow == OVERFLOW_DROP_HEAD || queue_at(node, queue)->lends ||
        !queue_exceeds(&node->pool, queue_at(node, queue), 100, &message)) {
        expiry_stamp(step, rules, content);
        return true;
    }
    refusal_observe(step, queue, message);
    if (rules->overflow == OVERFLOW_REJECT_DEAD_LETTER && rules->dead_letters != DEAD_LETTERS_NONE) {
        struct reply letter = dead_letter_of(node, queue, message, REMOVAL_OVERFLOW);
        dead_letter_post(step, &letter, (struct safety){0});
    }
    return false;
}

/* ---- effects ---- */

static void decision_observe(struct step *step, uint16_t queue, const struct queue_command *command,
                             const struct queue_effect *effect)
{
    bool claims = command->kind == QUEUE_CLAIM && effect->entry.at != 0;
    if (effect->delivers || claims) {
        struct observation *seen =
            step_observe(step, (enum observation_kind)OBSERVE_ASSIGNED, entry_at(&step->node->pool, effect->entry));
        consumer_encode(seen, (struct observed_consumer){.name = effect->consumer});
        seen->flags = (claims ? ASSIGNED_AGAIN : 0) | (command->kind == QUEUE_GET ? ASSIGNED_BY_GET : 0);
    } else if (effect->retires) {
        consumer_observe(step, OBSERVE_UNSUBSCRIBED, queue, command->consumer);
    } else if (command->kind == QUEUE_SUBSCRIBE && !(command->pauses & PAUSED_FOR_GOOD)) {
        consumer_encode(step_report(step, (enum observation_kind)OBSERVE_SUBSCRIBED, queue),
                        (struct observed_consumer){.name = command->consumer, .priority = command->priority});
    }
}

static struct safety change_record(struct step *step, uint16_t queue, uint16_t sender,
                                   const struct queue_effect *effect)
{
    const struct node *node = step->node;
    struct message message = entry_copy(&node->pool, entry_at(&node->pool, effect->entry));
    step_touch(step, queue);
    if (queue_at(node, queue)->buffers_acks && ack_buffer_add(step, queue, effect))
        return (struct safety){0};
    struct safety safety = replication_record(step, queue, effect, sender);
    if (effect->change > CHANGE_SETTLED && effect->reason < REMOVAL_PURGED &&
        rules_of(&node->pool, queue)->dead_letters != DEAD_LETTERS_NONE) {
        struct reply letter = dead_letter_of(node, queue, message, effect->reason);
        dead_letter_post(step, &letter, safety);
    }
    if (effect->change == CHANGE_ENTERED && must_signal(node, queue))
        signal_all(step, queue, safety); /* before the confirm, which the next publish may follow at once */
    return safety;
}

static void retry_plan(const struct step *step, uint16_t queue)
{
    int64_t retry_ns = rules_of(&step->node->pool, queue)->dead_letter_retry_ns;
    struct rule_state *state = rule_state_at(step->node, queue);
    if (state->retry_ms == 0 && ms_rounded_up(retry_ns) <= TIMEOUT_MS_MAX)
        state->retry_ms = step_ms_after(step, retry_ns != 0 ? retry_ns : 180 * NS_PER_S);
}

static void wait_observe(struct step *step, uint16_t queue, const struct queue_command *command, struct entry_ref ref)
{
    const struct entry *entry = entry_at(&step->node->pool, ref);
    if (command->kind == QUEUE_LINE_UP) {
        step_observe(step, (enum observation_kind)OBSERVE_WAITED, entry);
        step_touch(step, queue);
    } else if (command->answer == QUEUE_POSTPONED) {
        postponed_ms_encode(step_observe(step, (enum observation_kind)OBSERVE_POSTPONED, entry),
                            command->due_ms - (uint64_t)step_ms(step));
    }
}

struct safety policies_record(struct step *step, uint16_t queue, const struct queue_command *command,
                              const struct queue_effect *effect)
{
    struct safety safety = {0};
    work_add(step->node, WORK_SERVE, queue);
    if (effect->change != CHANGE_NONE)
        safety = change_record(step, queue, command->node, effect);
    else if (effect->entry.at != 0)
        wait_observe(step, queue, command, effect->entry);
    if (queue_at(step->node, queue)->buffers_acks)
        ack_buffer_review(step, queue, effect);
    if (effect->retires)
        replication_cancel(step->node, queue, command->consumer);
    if (command->kind == QUEUE_PASSED && command->answer == QUEUE_REJECTED)
        retry_plan(step, queue);
    if (policy_at(&step->node->pool, queue)->observed)
        decision_observe(step, queue, command, effect);
    return safety;
}
