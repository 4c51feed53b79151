/* Starts and stops the leader of a Kafka partition or consumer group, and runs its chores. A chore is background work,
 * such as the removal of records after their retention time. All leaders on a node share one timer. */
#include "models/broker/kafka/topics.h"

#define USE_SHIFT 16
#define MAP_UNITS 2                /* for each key */
#define ENDLESS_MS (INT64_MAX / 2) /* in a check, the time at which all records are old */

uint64_t topics_units(const struct broker_config *config)
{
    uint64_t units = 0;
    for (uint32_t queue = 0; queue < config->queues; queue++) {
        const struct topic_config *topic = &config->queue[queue].topic;
        if (topic->role == TOPIC_PARTITION) /* a reader in each slot */
            units += UINT64_C(2) * topic->members * (UNITS_OF(struct reader) + 2 * MAP_UNITS);
        else if (topic->role == TOPIC_GROUP) /* an owner, a claim and a place in the assignor for each partition */
            units += (UINT64_C(3) * topic->partitions + UINT64_C(2) * topic->members) * MAP_UNITS;
    }
    return units;
}

void topic_init(struct node *node, uint16_t queue, const struct topic_config *config)
{
    queue_at(node, queue)->keeps = 1;
    topic_at(&node->pool, queue)->config = *config;
    topics_of(node)->timed = config->timed;
}

/* ---- the timer ---- */

static void topic_want_timer(const struct step *step, uint16_t queue)
{
    const struct pool *pool = &step->node->pool;
    const struct topic *topic = topic_at(pool, queue);
    struct bell *bell = &topics_of(step->node)->bell;
    int64_t check_ms = ms_rounded_up(topic->config.retention.check_ns);
    bell_want(bell, publishes_time_out(step, queue, step_ms(step)));
    if (topic->config.role == TOPIC_GROUP)
        bell_want(bell, topic_is_served(step->node, queue) ? group_due_ms(pool, topic) : 0);
    else if (check_ms != 0 && topic->config.timed)
        bell_want(bell, (step_ms(step) / check_ms + 1) * check_ms);
    else if (check_ms != 0 && topic->partition.checked_ms < 0 && partition_is_due(pool, topic, ENDLESS_MS))
        bell_want(bell, check_ms);
}

void topics_timer(struct step *step)
{
    struct node *node = step->node;
    int64_t armed_ms = topics_of(node)->bell.armed_ms, at_ms = bell_rung(step, &topics_of(node)->bell);
    for (uint16_t queue = 0; queue < (uint16_t)node->queues; queue++) {
        struct topic *topic = topic_at(&node->pool, queue);
        int64_t check_ms = ms_rounded_up(topic->config.retention.check_ns);
        if (topic->term == 0)
            continue;
        publishes_time_out(step, queue, at_ms);
        if (topic->config.role == TOPIC_GROUP && topic_is_served(node, queue)) {
            coordinator_timer(step, queue, at_ms);
        } else if (check_ms != 0 && (armed_ms - 1) / check_ms != at_ms / check_ms) {
            topic->partition.checked_ms = topic->config.timed ? topic_wall_ms(step) : ENDLESS_MS;
            work_add(node, WORK_DELIVER, queue);
        }
        topic_want_timer(step, queue);
    }
}

/* In a run, the timer may fire in vain. In a check, it is armed only while something waits for it. */
void topics_finish(struct step *step)
{
    struct topics *topics = topics_of(step->node);
    if (!topics->timed)
        topics->bell.wanted_ms = 0;
    for (uint16_t queue = 0; !topics->timed && queue < (uint16_t)step->node->queues; queue++)
        if (topic_at(&step->node->pool, queue)->term != 0)
            topic_want_timer(step, queue);
    bell_arm(step, &topics->bell, BROKER_TIMER_TOPICS);
}

/* ---- the life of a leader ---- */

/* A leader without a majority keeps its records, but forgets its members, who will come again. A check needs
 * no readers that stay at a former leader, because it delays each MOVED by itself. */
void topic_review(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct topic *topic = topic_at(&node->pool, queue);
    const struct leadership *leadership = leadership_at(node, queue);
    bool partition = topic->config.role == TOPIC_PARTITION;
    uint64_t term = leadership->stage >= (partition ? LEAD_ACTIVE : LEAD_SERVING) ? leadership->term : 0;
    bool ends = topic->term != 0 && (topic->term != term || leadership->stage != LEAD_SERVING);
    bool begins = term != 0 && topic->term != term;
    if (partition && (ends || begins))
        readers_dismiss(step, queue, begins || !topic->config.timed || !replication_may_follow(node, queue));
    else if (ends)
        coordinator_dismiss(step, queue);
    if (topic->term != 0 && topic->term != term)
        topic_end(&node->pool, queue_at(node, queue));
    if (topic->term == term)
        return;
    topic_begin(&node->pool, queue_at(node, queue), term, step_ms(step), topic_wall_ms(step));
    if (!partition && replication_has_failed_over(node, queue)) /* its members restart, so none of them will return */
        group_end(&node->pool, topic_at(&node->pool, queue));
    topic_want_timer(step, queue);
    work_add(node, WORK_DELIVER, queue);
    if (!partition)
        return;
    if (replication_view(node, queue).role == ROLE_ALONE)
        partition_outrank(topic, topics_of(node)->crashes);
    uint64_t last_term = partition_term_before(&node->pool, topic, topic->partition.end.offset);
    struct observation seen = {.kind = OBSERVE_SPANS, .queue = queue};
    partition_encode(&seen, (struct observed_partition){.term = term,
                                                        .start_offset = topic->partition.start.offset,
                                                        .end_offset = topic->partition.end.offset,
                                                        .previous_term = (uint32_t)last_term,
                                                        .record_term = (uint32_t)topic->partition.term});
    observe_or_defer(step, &seen);
}

/* ---- chores ---- */

struct safety topic_record(struct step *step, uint16_t queue, const struct queue_effect *effect)
{
    struct node *node = step->node;
    const struct topic *topic = topic_at(&node->pool, queue);
    const struct entry *entry = entry_at(&node->pool, effect->entry);
    if (effect->change == CHANGE_NONE)
        return (struct safety){0};
    CHECK(effect->change == CHANGE_ENTERED && topic->term != 0);
    struct safety safety = replication_record(step, queue, effect, node->node);
    topic_entered(&node->pool, queue_at(node, queue), effect->entry, topic_wall_ms(step));
    work_add(node, WORK_DELIVER, queue);
    if (message_is_note(content_at(&node->pool, entry->content)))
        return safety;
    struct observation *seen = step_report(step, (enum observation_kind)OBSERVE_NUMBERED, queue);
    partition_encode(
        seen, (struct observed_partition){.term = topic->term, .record_offset = topic->partition.end.offset - 1});
    seen->message = entry_copy(&node->pool, entry);
    return safety;
}

static void entry_remove(struct step *step, uint16_t queue, const struct queue_effect *effect)
{
    struct node *node = step->node;
    const struct topic *topic = topic_at(&node->pool, queue);
    bool partition = topic->config.role == TOPIC_PARTITION;
    uint64_t start = partition ? topic->partition.start.offset : 0;
    topic_removed(&node->pool, queue_at(node, queue), effect->entry);
    queue_remove(&node->pool, queue_at(node, queue), effect->entry);
    replication_record(step, queue, effect, node->node);
    if (!partition || topic->partition.start.offset == start)
        return;
    struct observation *seen = step_report(step, (enum observation_kind)OBSERVE_TRIMMED, queue);
    seen->reason = (uint8_t)topic->partition.reason;
    partition_encode(seen,
                     (struct observed_partition){.term = topic->term, .start_offset = topic->partition.start.offset});
}

/* Needs COMMAND_OUTPUTS. False: the memory is full. *ret_safety changes only for a note. */
bool topic_perform(struct step *step, uint16_t queue, const struct chore *chore, struct safety *ret_safety)
{
    struct node *node = step->node;
    if (chore->kind == CHORE_REMOVE) {
        entry_remove(step, queue, &chore->effect);
        return true;
    }
    node->full |= pool_is_full(&node->pool);
    if (pool_is_full(&node->pool))
        return false;
    struct message message = note_message(&chore->note);
    *ret_safety = leader_perform(step, queue,
                                 &(struct queue_command){.kind = QUEUE_ENQUEUE,
                                                         .content = content_new(&node->pool, &message),
                                                         .place = leadership_at(node, queue)->next_place});
    return true;
}

static struct chore chore_before(const struct step *step, uint16_t queue, const struct request *next)
{
    const struct pool *pool = &step->node->pool;
    return (struct chore){.kind = CHORE_NOTE,
                          .note = partition_precedes(topic_at(pool, queue),
                                                     content_at(pool, next->forward.content)->size_bytes,
                                                     topic_wall_ms(step))};
}

bool topic_precedes(const struct step *step, uint16_t queue, const struct request *next)
{
    return next->kind == REQUEST_FORWARD && !pool_is_full(&step->node->pool) &&
           chore_before(step, queue, next).note.kind != NOTE_STALE;
}

void topic_prepare(struct step *step, uint16_t queue, const struct request *next)
{
    struct chore chore = chore_before(step, queue, next);
    if (step_afford(step, COMMAND_OUTPUTS))
        topic_perform(step, queue, &chore, &(struct safety){0});
}

/* Asking for a chore can use up an allowance, so the room comes first. */
static void partition_work(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    const struct leadership *leadership = leadership_at(node, queue);
    readers_send(step, queue);
    while (leadership->accepts && step_afford(step, COMMAND_OUTPUTS)) {
        struct chore chore = partition_chore(&node->pool, queue_at(node, queue), leadership->hidden, node->step_work);
        if (chore.kind == CHORE_NONE || !topic_perform(step, queue, &chore, &(struct safety){0})) {
            step->work++;
            return;
        }
    }
}

void topic_work(struct step *step, uint16_t queue)
{
    const struct topic *topic = topic_at(&step->node->pool, queue);
    if (topic->term != 0)
        (topic->config.role == TOPIC_PARTITION ? partition_work : coordinator_work)(step, queue);
    else if (topic->readers.count > 0 && replication_is_current(step->node, queue))
        readers_dismiss(step, queue, true);
    if (!step->exhausted)
        work_done(step->node, WORK_DELIVER, queue);
}

/* ---- the connections of members ---- */

void topic_refer(struct step *step, uint16_t slot, uint16_t queue, uint32_t serial)
{
    struct frame frame = moved_reply_encode(
        (struct moved_reply){.queue = queue, .leader = replication_hint(step->node, queue), .serial = serial});
    connection_send(step, slot, &frame);
}

void topic_use(struct node *node, uint16_t slot, uint16_t queue, bool uses)
{
    uint64_t key = (uint64_t)slot << USE_SHIFT | queue;
    if (uses)
        pool_put(&node->pool, &topics_of(node)->uses, key, 1);
    else
        omap_remove(&node->pool.arena, &topics_of(node)->uses, key);
}

/* The first queue from `from` on that the slot uses; QUEUE_NONE: there is none. */
static uint16_t use_next(const struct node *node, uint16_t slot, uint16_t from)
{
    uint64_t key;
    uint32_t present;
    bool found =
        omap_ceiling(&node->pool.arena, &topics_of(node)->uses, (uint64_t)slot << USE_SHIFT | from, &key, &present);
    return found && key >> USE_SHIFT == slot ? (uint16_t)key : QUEUE_NONE;
}

static void found_send(struct step *step, uint16_t slot, struct leader_lookup found)
{
    struct frame frame = leader_lookup_encode(FRAME_FOUND, found);
    connection_send(step, slot, &frame);
}

/* Any node answers, with what it knows. So a deposed leader names itself. */
static void recv_find(struct step *step, uint16_t slot, struct leader_lookup request, const struct topic_config *topic)
{
    struct leader_lookup found = request;
    if (request.wanted == FIND_COORDINATOR)
        found.leaders[0] = (uint8_t)replication_named_leader(step->node, request.queue, request.queue);
    for (uint32_t partition = 0; request.wanted == FIND_LEADERS && partition < topic->partitions; partition++) {
        if (partition - found.first_partition == FOUND_LEADERS) {
            found_send(step, slot, found);
            found = request;
            found.first_partition = partition;
        }
        uint16_t queue = topic_partition_queue(topic->first, topic->further, partition);
        found.leaders[partition % FOUND_LEADERS] = (uint8_t)replication_named_leader(step->node, queue, request.queue);
    }
    found_send(step, slot, found);
}

bool topics_receive(struct step *step, uint16_t slot, const struct frame *frame)
{
    const struct node *node = step->node;
    if (!queue_exists(node, frame->queue) || !queue_at(node, frame->queue)->keeps)
        return false;
    const struct topic_config *config = &topic_at(&node->pool, frame->queue)->config;
    if (config->role == TOPIC_GROUP && frame->kind == FRAME_FIND) {
        recv_find(step, slot, leader_lookup_decode(frame), config);
        return true;
    }
    if (config->role == TOPIC_GROUP)
        return frame_is_group_request(frame) && recv_of_member(step, slot, frame);
    if (frame->kind != FRAME_FETCH || fetch_request_decode(frame).group >= config->groups)
        return false;
    recv_fetch(step, slot, frame);
    return true;
}

void topics_disconnect(struct step *step, uint16_t slot)
{
    struct node *node = step->node;
    for (uint16_t queue; (queue = use_next(node, slot, 0)) != QUEUE_NONE;) {
        if (topic_at(&node->pool, queue)->config.role == TOPIC_PARTITION)
            reader_forget(node, queue, slot);
        else
            coordinator_disconnect(step, queue, slot);
        topic_use(node, slot, queue, false);
    }
}

void topics_resume(struct node *node, uint16_t slot)
{
    for (uint16_t queue = 0; (queue = use_next(node, slot, queue)) != QUEUE_NONE; queue++)
        work_add(node, WORK_DELIVER, queue);
}

void topics_move(struct mover *mover, struct node *node)
{
    mover_map(mover, &topics_of(node)->uses, 0, 0, NULL, NULL);
    for (uint16_t queue = 0; queue < (uint16_t)node->queues; queue++) {
        struct topic *topic = topic_at(&node->pool, queue);
        topic_move(mover, topic);
        mover_map(mover, &topic->readers, 0, UNITS_OF(struct reader), NULL, NULL);
    }
}
