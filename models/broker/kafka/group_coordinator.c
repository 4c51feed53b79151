/* Simulates Kafka's group coordinator: it answers the joins, heartbeats and offset commits of the consumers (members)
 * of a group. It stores each commit and each result of a rebalance (generation) as a replicated entry, a note, and
 * answers only when that note is safe.
 *
 * In a run, a member learns of a rebalance from the answer to its next heartbeat. A check has no heartbeats, so there
 * the coordinator tells it at once.
 *
 * Kafka 4 also holds the answer to a heartbeat until all earlier notes are safe (GroupCoordinatorService.java:
 * heartbeat; CoordinatorRuntime.java; at commit 1eb76443). So while a dead follower holds up a commit, no heartbeat
 * succeeds. Only a member that ends its own session notices this, so only it asks for `in_order`. */
#include "models/broker/kafka/topics.h"

#define ANSWER_TIMEOUT_MS 5000  /* offsets.commit.timeout.ms */
#define OF_HEARTBEAT UINT64_MAX /* the partition of a REPLY_STORED whose `offset` is an enum group_answer */

static struct topic *group_at(const struct step *step, uint16_t queue)
{
    return topic_at(&step->node->pool, queue);
}

static void reply_send(struct step *step, uint16_t slot, struct group_reply reply)
{
    struct frame frame = group_reply_encode(reply);
    connection_send(step, slot, &frame);
}

static void member_send(struct step *step, uint16_t queue, const struct group_member *member, struct group_reply reply)
{
    reply.queue = queue;
    reply.serial = member->serial;
    if (member->slot != 0)
        reply_send(step, (uint16_t)(member->slot - 1), reply);
}

/* The member must look for its coordinator again. */
static void member_time_out(struct step *step, uint16_t queue, const struct group_member *member)
{
    struct frame frame = moved_reply_encode((struct moved_reply){.queue = queue, .serial = member->serial});
    if (member->slot != 0)
        connection_send(step, (uint16_t)(member->slot - 1), &frame);
}

static void member_notify(struct step *step, uint16_t queue, const struct group_member *member,
                          enum group_answer answer)
{
    uint32_t generation = group_at(step, queue)->group.generation;
    member_send(step, queue, member,
                (struct group_reply){.kind = FRAME_GROUP_STATE, .generation = generation, .answer = answer});
}

static void group_observe(struct step *step, uint16_t queue, enum topic_observation kind,
                          struct observed_membership membership)
{
    struct observation seen = {.kind = (uint8_t)kind, .queue = queue};
    generation_encode(&seen, group_at(step, queue)->group.generation);
    membership_encode(&seen, membership);
    observe_or_defer(step, &seen);
}

/* ---- rebalances ---- */

static void rebalance_announce(struct step *step, uint16_t queue)
{
    const struct pool *pool = &step->node->pool;
    const struct topic *topic = group_at(step, queue);
    const struct group_member *member = topic->config.timed ? NULL : group_next(pool, topic, 0);
    for (; member != NULL; member = group_next(pool, topic, member->id + 1))
        if (!member->joined && !member->owed)
            member_notify(step, queue, member, GROUP_REBALANCES);
}

static void rebalance_review(struct step *step, uint16_t queue, int64_t at_ms)
{
    struct topic *topic = group_at(step, queue);
    if (group_settle(&step->node->pool, topic, step_ms(step), at_ms))
        work_add(step->node, WORK_DELIVER, queue);
    bell_want(&topics_of(step->node)->bell, topic->group.due_ms);
}

static bool commit_is_held(const struct node *node, uint16_t queue, const struct group_member *member)
{
    for (uint32_t at = leader_at(node, queue)->outbox.first; at != 0;) {
        const struct buffered *item = object_at(node, at);
        if (item->reply.kind == REPLY_STORED && item->reply.consumer == member->id &&
            item->reply.stored.partition != OF_HEARTBEAT)
            return true;
        at = item->next;
    }
    return false;
}

/* A commit that waits in the outbox gets no answer after this, so it times out now. A member that has ended its own
 * session sends no heartbeats, and would wait for ever. */
static void member_expel(struct step *step, uint16_t queue, struct group_member *member, enum expulsion why)
{
    struct topic *topic = group_at(step, queue);
    group_observe(step, queue, OBSERVE_EXPELLED,
                  (struct observed_membership){.member_id = member->id, .expulsion = why});
    if (why != EXPELLED_LEFT && (member->owed || !topic->config.timed))
        member_notify(step, queue, member, member->owed ? GROUP_REFUSES : GROUP_FENCES);
    if (why != EXPELLED_LEFT && commit_is_held(step->node, queue, member))
        member_time_out(step, queue, member);
    if (group_remove(&step->node->pool, topic, member, step_ms(step)))
        rebalance_announce(step, queue);
}

void coordinator_timer(struct step *step, uint16_t queue, int64_t at_ms)
{
    struct topic *topic = group_at(step, queue);
    enum expulsion why = EXPELLED_SILENT;
    for (struct group_member *expired; (expired = group_expired(&step->node->pool, topic, at_ms, &why)) != NULL;)
        member_expel(step, queue, expired, why);
    struct group_member *member = group_next(&step->node->pool, topic, 0);
    for (; member != NULL; member = group_next(&step->node->pool, topic, member->id + 1))
        if (member->answer_ms != 0 && member->answer_ms <= at_ms) {
            member->answer_ms = 0;
            member_time_out(step, queue, member);
        }
    rebalance_review(step, queue, at_ms);
}

/* The last note of a generation makes all of them safe. */
void coordinator_work(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct topic *topic = group_at(step, queue);
    while (leadership_at(node, queue)->accepts && step_afford(step, COMMAND_OUTPUTS)) {
        bool saves = topic->group.saving != 0;
        struct chore chore = group_chore(&node->pool, topic);
        struct safety safety = {0};
        if (saves && chore.kind == CHORE_NONE)
            chore = (struct chore){.kind = CHORE_NOTE,
                                   .note = {.kind = NOTE_GENERATION, .generation = topic->group.generation}};
        if (chore.kind == CHORE_NONE || !topic_perform(step, queue, &chore, &safety)) {
            step->work++;
            return;
        }
        if (saves && topic->group.saving == 0)
            reply_later(node, node->node,
                        &(struct reply){
                            .kind = REPLY_ASSIGNED, .queue = queue, .stored = {.generation = topic->group.generation}},
                        safety);
    }
}

static void assignment_send(struct step *step, uint16_t queue, struct group_member *member)
{
    const struct pool *pool = &step->node->pool;
    const struct topic *topic = group_at(step, queue);
    struct group_reply reply = {.kind = FRAME_ASSIGNED, .generation = topic->group.generation};
    uint32_t owned;
    for (uint64_t partition = 0; omap_ceiling(&pool->arena, &member->owns, partition, &partition, &owned);
         partition++) {
        struct note commit = group_commit(pool, topic, (uint32_t)partition);
        reply.partition = (uint16_t)partition;
        reply.offset = commit.offset;
        reply.term = (uint32_t)commit.commit_term;
        member_send(step, queue, member, reply);
    }
    member_send(step, queue, member,
                (struct group_reply){.kind = FRAME_ASSIGNED, .ends_assignment = true, .generation = reply.generation});
    group_served(topic, member, step_ms(step));
    bell_want(&topics_of(step->node)->bell, member->expires_ms);
    if (!topic->config.timed && topic->group.due_ms != 0)
        member_notify(step, queue, member, GROUP_REBALANCES);
}

static void stored_send(struct step *step, uint16_t queue, struct group_member *member,
                        const struct reply_stored *stored)
{
    struct group_reply reply = {
        .kind = FRAME_STORED, .partition = (uint16_t)stored->partition, .offset = stored->offset};
    if (stored->partition == OF_HEARTBEAT)
        reply = (struct group_reply){.kind = FRAME_GROUP_STATE, .answer = (enum group_answer)stored->offset};
    reply.generation = stored->generation;
    member->answer_ms = 0;
    member_send(step, queue, member, reply);
}

void coordinator_replied(struct step *step, const struct reply *reply)
{
    const struct pool *pool = &step->node->pool;
    const struct topic *topic = group_at(step, reply->queue);
    const struct reply_stored *stored = &reply->stored;
    if (!topic_is_served(step->node, reply->queue))
        return;
    if (reply->kind == REPLY_STORED) {
        struct group_member *member = group_find(pool, topic, reply->consumer);
        if (member != NULL && member->serial == stored->serial)
            stored_send(step, reply->queue, member, stored);
        return;
    }
    if (stored->generation != topic->group.generation)
        return;
    group_observe(step, reply->queue, OBSERVE_REBALANCED,
                  (struct observed_membership){.member_count = topic->group.members.count});
    struct group_member *member = group_next(pool, topic, 0);
    for (; member != NULL; member = group_next(pool, topic, member->id + 1))
        if (member->owed)
            assignment_send(step, reply->queue, member);
}

/* ---- requests ---- */

static void request_answer(struct step *step, uint16_t slot, const struct group_request *request,
                           enum group_answer answer)
{
    reply_send(step, slot,
               (struct group_reply){.kind = FRAME_GROUP_STATE,
                                    .answer = answer,
                                    .queue = request->queue,
                                    .serial = request->serial,
                                    .generation = request->generation});
}

/* A member that was removed must give up its partitions before it joins again. False: the memory is full. */
static bool recv_join(struct step *step, uint16_t slot, const struct group_request *request,
                      struct group_member *member)
{
    struct node *node = step->node;
    struct topic *topic = group_at(step, request->queue);
    if (member == NULL && request->generation != 0) {
        request_answer(step, slot, request, GROUP_REFUSES);
        return true;
    }
    if (member == NULL &&
        (topic->group.members.count >= node->pool.messages_max || topic->group.joined == UINT16_MAX)) {
        node->full = 1;
        return false;
    }
    if (member == NULL) {
        member = group_add(&node->pool, topic, request->member_id, request->session_ms, request->poll_ms);
        group_hear(&node->pool, topic, member, slot, request->serial, step_ms(step));
        topic_use(node, slot, request->queue, true);
    }
    if (group_join(&node->pool, topic, member, step_ms(step)))
        rebalance_announce(step, request->queue);
    rebalance_review(step, request->queue, step_ms(step));
    return true;
}

static void request_hold(struct step *step, const struct group_request *request, struct reply_stored stored,
                         struct safety safety)
{
    struct group_member *member = group_find(&step->node->pool, group_at(step, request->queue), request->member_id);
    stored.generation = request->generation;
    stored.serial = request->serial;
    reply_later(step->node, step->node->node,
                &(struct reply){
                    .kind = REPLY_STORED, .queue = request->queue, .consumer = request->member_id, .stored = stored},
                safety);
    if (request->in_order && member->answer_ms == 0) {
        member->answer_ms = step_ms(step) + ANSWER_TIMEOUT_MS;
        bell_want(&topics_of(step->node)->bell, member->answer_ms);
    }
}

static void recv_heartbeat(struct step *step, uint16_t slot, const struct group_request *request, bool current)
{
    enum group_answer answer = !current                                            ? GROUP_FENCES
                               : group_at(step, request->queue)->group.due_ms != 0 ? GROUP_REBALANCES
                                                                                   : GROUP_STABLE;
    if (current && request->in_order && leader_at(step->node, request->queue)->outbox.first != 0)
        request_hold(step, request, (struct reply_stored){.offset = answer, .partition = OF_HEARTBEAT},
                     (struct safety){0});
    else
        request_answer(step, slot, request, answer);
}

/* False: the memory is full. */
static bool recv_commit(struct step *step, uint16_t slot, const struct group_request *request, bool current)
{
    struct chore chore = {.kind = CHORE_NOTE,
                          .note = {.kind = NOTE_COMMIT,
                                   .offset = request->offset & PLACE_MASK,
                                   .commit_term = request->term,
                                   .partition = request->partition}};
    struct safety safety = {0};
    if (!current) {
        reply_send(step, slot,
                   (struct group_reply){.kind = FRAME_STORED,
                                        .rejected = true,
                                        .queue = request->queue,
                                        .partition = request->partition,
                                        .serial = request->serial,
                                        .generation = request->generation,
                                        .offset = request->offset});
        return true;
    }
    if (!topic_perform(step, request->queue, &chore, &safety))
        return false;
    request_hold(step, request, (struct reply_stored){.offset = request->offset, .partition = request->partition},
                 safety);
    return true;
}

bool recv_of_member(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct group_request request = group_request_decode(frame);
    struct node *node = step->node;
    struct topic *topic = group_at(step, request.queue);
    if (request.partition >= topic->config.partitions || request.member_id >> MEMBER_ID_SHIFT > UINT16_MAX)
        return false;
    if (!topic_is_served(node, request.queue) || !leadership_at(node, request.queue)->accepts) {
        topic_refer(step, slot, request.queue, request.serial);
        return true;
    }
    struct group_member *member = group_find(&node->pool, topic, request.member_id);
    if (member != NULL && !group_hear(&node->pool, topic, member, slot, request.serial, step_ms(step))) {
        /* Without a clock, a restarted member has its old id, so its first request can look stale. It must retry. */
        if (!topic->config.timed && request.kind == FRAME_HEARTBEAT && request.generation == 0)
            topic_refer(step, slot, request.queue, request.serial);
        return true;
    }
    if (member != NULL) {
        topic_use(node, slot, request.queue, true);
        bell_want(&topics_of(node)->bell, member->expires_ms);
    }
    bool current = member != NULL && request.generation == topic->group.generation;
    if (request.kind == FRAME_JOIN_GROUP)
        return recv_join(step, slot, &request, member);
    if (request.kind == FRAME_COMMIT)
        return recv_commit(step, slot, &request, current);
    if (request.kind == FRAME_HEARTBEAT) {
        if (member != NULL && topic->config.timed)
            group_observe(step, request.queue, OBSERVE_HEARD,
                          (struct observed_membership){.member_id = request.member_id});
        recv_heartbeat(step, slot, &request, current);
    } else if (request.kind == FRAME_OWNED && member != NULL) {
        group_claim(&node->pool, member, request.partition);
    } else if (request.kind == FRAME_LEAVE_GROUP && member != NULL) {
        member_expel(step, request.queue, member, EXPELLED_LEFT);
        rebalance_review(step, request.queue, step_ms(step));
    }
    return request.kind == FRAME_HEARTBEAT || request.kind == FRAME_OWNED || request.kind == FRAME_LEAVE_GROUP;
}

/* ---- connections ---- */

void coordinator_dismiss(struct step *step, uint16_t queue)
{
    const struct topic *topic = group_at(step, queue);
    const struct group_member *member = group_next(&step->node->pool, topic, 0);
    for (; member != NULL; member = group_next(&step->node->pool, topic, member->id + 1))
        if (member->slot != 0)
            topic_refer(step, (uint16_t)(member->slot - 1), queue, member->serial);
}

void coordinator_disconnect(struct step *step, uint16_t queue, uint16_t slot)
{
    const struct topic *topic = group_at(step, queue);
    struct group_member *member = group_next(&step->node->pool, topic, 0);
    for (; member != NULL; member = group_next(&step->node->pool, topic, member->id + 1))
        if (member->slot == 1 + slot)
            group_disconnect(topic, member, step_ms(step));
}
