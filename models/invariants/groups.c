/* Checks the coordinator of a Kafka consumer group. Its answers must agree with the requests of the consumers
 * (members), and with the notes in its log: the stored offset commits, members and generations.
 *
 * The invariant checker cannot see whether the coordinator has taken a frame while it was behind with its work. It then
 * makes the assumptions that raise no alarm: a removed member is still a member, and a late frame has renewed no
 * session. */
#include "models/invariants/internal.h"

#define PARTITION_SHIFT 48
#define ACTOR_BITS 16
#define BEGUN_UNKNOWN 1 /* group.begun_ns */

struct stored_note {
    struct note note;
    struct made made;
};
static_assert(sizeof(struct stored_note) <= OBJECT_BYTES, "it is the object of a map");

struct known_member {
    int64_t heard_ns, since_ns;
    uint32_t serial;
};

/* ---- notes ---- */

/* The newest note of a kind, for this partition or actor; all 0: none. */
static const struct stored_note *note_find(const struct step_check *check, enum note_kind kind, uint64_t key)
{
    static const struct stored_note none;
    const struct arena *arena = &check->invariants->arena;
    uint32_t at;
    for (uint64_t place = UINT64_MAX; omap_floor(arena, &check->replica->group.notes, place - 1, &place, &at);) {
        const struct stored_note *stored = arena_at(arena, at);
        uint64_t own = kind == NOTE_COMMIT ? stored->note.partition : member_actor(stored->note.id);
        if (stored->note.kind == kind && (kind == NOTE_GENERATION || own == key))
            return stored;
    }
    return &none;
}

static uint64_t stored_generation(const struct step_check *check)
{
    return note_find(check, NOTE_GENERATION, 0)->note.generation;
}

/* While it hands over, a coordinator can reload the stored members without an observation. */
static bool is_current(const struct step_check *check, struct group_request request)
{
    bool known = object_find(check, &check->replica->group.members, request.member_id) != NULL;
    return (known || check->node->hands_over) && request.generation >= stored_generation(check);
}

static void commit_written(const struct step_check *check, const struct stored_note *stored)
{
    const struct frame *frame = &check->step->in->frame;
    struct group_request request =
        frame_is_group_request(frame) ? group_request_decode(frame) : (struct group_request){0};
    JUDGE(check, COMMIT_CURRENT, is_current(check, request), member_actor(request.member_id), stored_generation(check),
          request.generation, stored->note.offset);
    uint64_t key = stored->note.partition << PARTITION_SHIFT | stored->note.offset;
    struct made *first = object_make(check, &check->replica->group.commits, key);
    if (first != NULL && first->spot == 0)
        *first = stored->made;
}

void groups_written(const struct step_check *check, const struct record *record, uint32_t spot)
{
    struct tracked_replica *replica = check->replica;
    if (record->kind == RECORD_SETTLE)
        object_remove(check, &replica->group.notes, record->place);
    if (record->kind != RECORD_MESSAGE || object_find(check, &replica->group.notes, record->place) != NULL)
        return;
    struct stored_note added = {.note = note_read(&record->message),
                                .made = {.position = position_of(replica->term, record->index), .spot = spot}};
    if (replica->leads && added.note.kind == NOTE_COMMIT)
        commit_written(check, &added);
    if (replica->leads && added.note.kind == NOTE_GENERATION && added.note.generation != stored_generation(check)) {
        replica->group.begun_ns = check->behind ? BEGUN_UNKNOWN : 0;
        replica->group.rebalances = 0;
    }
    struct stored_note *stored = object_make(check, &replica->group.notes, record->place);
    if (stored != NULL)
        *stored = added;
}

/* ---- members ---- */

static struct known_member *member_add(const struct step_check *check, uint64_t id)
{
    struct omap *members = &check->replica->group.members;
    struct known_member *member = object_find(check, members, id);
    if (member == NULL && (member = object_make(check, members, id)) != NULL)
        member->heard_ns = member->since_ns = check->step->in->now_ns;
    return member;
}

static void term_forget(const struct step_check *check)
{
    struct tracked_replica *replica = check->replica;
    objects_clear(check, &replica->group.members);
    objects_clear(check, &replica->group.commits);
    omap_clear(&check->invariants->arena, &replica->group.owners);
    replica->group.begun_ns = 0;
}

void groups_forget(const struct step_check *check)
{
    term_forget(check);
    objects_clear(check, &check->replica->group.notes);
}

/* After a pause, the coordinator may begin again with the stored members. */
void groups_role(const struct step_check *check, bool begins)
{
    struct tracked_replica *replica = check->replica;
    const struct stored_note *stored;
    if (begins) {
        term_forget(check);
        replica->group.inherited = (uint32_t)stored_generation(check);
    }
    replica->group.rebalances = 0;
    for (uint64_t place = 0; (stored = object_next(check, &replica->group.notes, &place)) != NULL; place++)
        if (stored->note.kind == NOTE_MEMBER)
            member_add(check, stored->note.id);
}

static void rebalance_begins(const struct step_check *check, bool certain)
{
    struct tracked_replica *replica = check->replica;
    if (replica->group.begun_ns == 0)
        replica->group.begun_ns = check->behind ? BEGUN_UNKNOWN : check->step->in->now_ns;
    replica->group.rebalances |= certain;
}

/* False: the step refuses the frame of this slot, or may do so later. */
static bool is_taken(const struct step_check *check, uint16_t slot)
{
    const struct observed_step *step = check->step;
    for (const struct broker_output *output = step->outputs; output < step->outputs + step->count; output++) {
        const struct frame *frame = &output->u.frame;
        bool answers = output->kind == OUTPUT_SEND && output->connection == slot;
        if (output->kind == OUTPUT_CONTINUE || output->kind == OUTPUT_CLOSE ||
            (answers && (frame->kind == FRAME_MOVED ||
                         (frame->kind == FRAME_GROUP_STATE && group_reply_decode(frame).answer == GROUP_REFUSES))))
            return false;
    }
    return check->prompt;
}

void groups_received(const struct step_check *check, uint16_t slot, const struct frame *frame)
{
    struct group_request request = group_request_decode(frame);
    bool joins = request.kind == FRAME_JOIN_GROUP, is_new = joins && request.generation == 0;
    struct known_member *member = is_new ? member_add(check, request.member_id)
                                         : object_find(check, &check->replica->group.members, request.member_id);
    bool taken = member != NULL && request.serial >= member->serial && is_taken(check, slot);
    if (joins)
        rebalance_begins(check, taken);
    if (member == NULL)
        return;
    member->serial = request.serial > member->serial ? request.serial : member->serial;
    member->heard_ns = taken ? check->step->in->now_ns : member->heard_ns;
    member->since_ns = is_new ? check->step->in->now_ns : member->since_ns;
}

static void expulsion_judge(const struct step_check *check, const struct observation *seen,
                            const struct known_member *member)
{
    const struct tracked_member *config = member_of(check->invariants, seen->connection);
    enum expulsion expulsion = membership_decode(seen).expulsion;
    int64_t now_ns = check->step->in->now_ns, begun_ns = check->replica->group.begun_ns;
    if (expulsion == EXPELLED_SILENT)
        JUDGE(check, WHOLE_SESSION, now_ns - member->heard_ns + ROUNDING_NS >= config->session_ns,
              (uint64_t)config->session_ns, (uint64_t)(now_ns - member->heard_ns), seen->connection);
    else if (expulsion == EXPELLED_OVERDUE && member->since_ns <= begun_ns)
        JUDGE(check, WHOLE_REBALANCE, now_ns - begun_ns + ROUNDING_NS >= config->poll_ns, (uint64_t)config->poll_ns,
              (uint64_t)(now_ns - begun_ns), seen->connection);
}

/* A deferred observation can name a member that has joined again since. */
void groups_expelled(const struct step_check *check, const struct observation *seen)
{
    struct omap *members = &check->replica->group.members;
    uint64_t id = membership_decode(seen).member_id;
    const struct known_member *member = object_find(check, members, id);
    if (member != NULL && !check->behind) {
        if (!check->invariants->config.wrong_clock)
            expulsion_judge(check, seen, member);
        object_remove(check, members, id);
    }
    rebalance_begins(check, !check->behind);
}

/* ---- answers ---- */

static void generation_judge(const struct step_check *check, uint32_t actor, struct group_reply reply)
{
    const struct stored_note *stored = note_find(check, NOTE_GENERATION, 0);
    uint32_t inherited = check->replica->group.inherited;
    bool listed = note_find(check, NOTE_MEMBER, actor)->note.kind == NOTE_MEMBER;
    JUDGE(check, GENERATION_STORED,
          reply.generation == stored->note.generation && reply.generation > inherited && listed, actor,
          reply.generation, stored->note.generation, inherited);
    answer_judge(check, &stored->made);
}

static void partition_judge(const struct step_check *check, uint32_t actor, struct group_reply reply)
{
    const struct topic_config *topic = &check->config->topic;
    const struct note *commit = &note_find(check, NOTE_COMMIT, reply.partition)->note;
    struct omap *owners = &check->replica->group.owners;
    uint32_t own = reply.generation << ACTOR_BITS | actor;
    uint32_t owner = omap_get(&check->invariants->arena, owners, reply.partition);
    uint16_t queue = topic_partition_queue(topic->first, topic->further, reply.partition);
    JUDGE(check, ASSIGNED_COMMIT, reply.offset == commit->offset && reply.term == commit->commit_term, actor, queue,
          commit->offset, reply.offset);
    JUDGE(check, ASSIGNED_ONCE, owner == 0 || owner == own || (owner ^ own) >> ACTOR_BITS != 0, actor, queue,
          reply.generation, (uint16_t)owner);
    map_put(check, owners, reply.partition, own);
}

/* The answer to a heartbeat with `in_order` can be older than the step. */
static void stable_judge(const struct step_check *check, uint16_t slot)
{
    const struct broker_input *in = check->step->in;
    if (in->kind != INPUT_FRAME || in->connection != slot || in->frame.kind != FRAME_HEARTBEAT ||
        group_request_decode(&in->frame).in_order || check->node->hands_over)
        return;
    struct group_request heartbeat = group_request_decode(&in->frame);
    JUDGE(check, STABLE, is_current(check, heartbeat) && !check->replica->group.rebalances, slot_actor(check, slot),
          heartbeat.generation);
}

void groups_sent(const struct step_check *check, uint16_t slot, const struct frame *frame)
{
    if (!frame_is_group_reply(frame))
        return;
    struct group_reply reply = group_reply_decode(frame);
    if (reply.kind == FRAME_ASSIGNED) {
        (reply.ends_assignment ? generation_judge : partition_judge)(check, slot_actor(check, slot), reply);
    } else if (reply.kind == FRAME_GROUP_STATE && reply.answer == GROUP_STABLE) {
        stable_judge(check, slot);
    } else if (reply.kind == FRAME_STORED && !reply.rejected) {
        uint64_t key = (uint64_t)reply.partition << PARTITION_SHIFT | reply.offset;
        const struct made *made = object_find(check, &check->replica->group.commits, key);
        if (made != NULL)
            answer_judge(check, made);
    }
}
