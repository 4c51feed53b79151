/* The coordinator of a group. Its answers must agree with the notes in its log, and with the frames of its members.
 *
 * The inspector cannot see whether the coordinator has taken a frame while it was behind with its work. It then makes
 * the assumptions that raise no alarm: a removed member is still a member, and a late frame has renewed no session. */
#include "models/inspector/inside.h"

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
static const struct stored_note *note_find(const struct inspection *inspection, enum note_kind kind, uint64_t key)
{
    static const struct stored_note none;
    const struct arena *arena = &inspection->inspector->arena;
    uint32_t at;
    for (uint64_t place = UINT64_MAX; omap_floor(arena, &inspection->replica->group.notes, place - 1, &place, &at);) {
        const struct stored_note *stored = arena_at(arena, at);
        uint64_t own = kind == NOTE_COMMIT ? stored->note.partition : member_actor(stored->note.id);
        if (stored->note.kind == kind && (kind == NOTE_GENERATION || own == key))
            return stored;
    }
    return &none;
}

static uint64_t stored_generation(const struct inspection *inspection)
{
    return note_find(inspection, NOTE_GENERATION, 0)->note.generation;
}

/* During an orderly stop, a coordinator can reload the stored members without an observation. */
static bool is_current(const struct inspection *inspection, const struct frame *request)
{
    bool known = object_find(inspection, &inspection->replica->group.members, request->hint) != NULL;
    return (known || inspection->node->stops) && request->count >= stored_generation(inspection);
}

static void commit_written(const struct inspection *inspection, const struct stored_note *stored)
{
    const struct frame *request = &inspection->step->in->frame;
    JUDGE(inspection, COMMIT_CURRENT, is_current(inspection, request), member_actor(request->hint),
          stored_generation(inspection), request->count, stored->note.offset);
    uint64_t key = stored->note.partition << PARTITION_SHIFT | stored->note.offset;
    struct made *first = object_make(inspection, &inspection->replica->group.commits, key);
    if (first != NULL && first->spot == 0)
        *first = stored->made;
}

void groups_written(const struct inspection *inspection, const struct record *record, uint32_t spot)
{
    struct inspected_replica *replica = inspection->replica;
    if (record->kind == RECORD_SETTLE)
        object_remove(inspection, &replica->group.notes, record->place);
    if (record->kind != RECORD_MESSAGE || object_find(inspection, &replica->group.notes, record->place) != NULL)
        return;
    struct stored_note added = {.note = note_read(&record->message),
                                .made = {.position = position_of(replica->term, record->index), .spot = spot}};
    if (replica->leads && added.note.kind == NOTE_COMMIT)
        commit_written(inspection, &added);
    if (replica->leads && added.note.kind == NOTE_GENERATION &&
        added.note.generation != stored_generation(inspection)) {
        replica->group.begun_ns = inspection->behind ? BEGUN_UNKNOWN : 0;
        replica->group.rebalances = 0;
    }
    struct stored_note *stored = object_make(inspection, &replica->group.notes, record->place);
    if (stored != NULL)
        *stored = added;
}

/* ---- members ---- */

static struct known_member *member_add(const struct inspection *inspection, uint64_t id)
{
    struct omap *members = &inspection->replica->group.members;
    struct known_member *member = object_find(inspection, members, id);
    if (member == NULL && (member = object_make(inspection, members, id)) != NULL)
        member->heard_ns = member->since_ns = inspection->step->in->now_ns;
    return member;
}

static void term_forget(const struct inspection *inspection)
{
    struct inspected_replica *replica = inspection->replica;
    objects_clear(inspection, &replica->group.members);
    objects_clear(inspection, &replica->group.commits);
    omap_clear(&inspection->inspector->arena, &replica->group.owners);
    replica->group.begun_ns = 0;
}

void groups_forget(const struct inspection *inspection)
{
    term_forget(inspection);
    objects_clear(inspection, &inspection->replica->group.notes);
}

/* After a pause, the coordinator may begin again with the stored members. */
void groups_role(const struct inspection *inspection, bool begins)
{
    struct inspected_replica *replica = inspection->replica;
    const struct stored_note *stored;
    if (begins) {
        term_forget(inspection);
        replica->group.inherited = (uint32_t)stored_generation(inspection);
    }
    replica->group.rebalances = 0;
    for (uint64_t place = 0; (stored = object_next(inspection, &replica->group.notes, &place)) != NULL; place++)
        if (stored->note.kind == NOTE_MEMBER)
            member_add(inspection, stored->note.id);
}

static void rebalance_begins(const struct inspection *inspection, bool certain)
{
    struct inspected_replica *replica = inspection->replica;
    if (replica->group.begun_ns == 0)
        replica->group.begun_ns = inspection->behind ? BEGUN_UNKNOWN : inspection->step->in->now_ns;
    replica->group.rebalances |= certain;
}

/* False: the step refuses the frame of this slot, or may do so later. */
static bool is_taken(const struct inspection *inspection, uint16_t slot)
{
    const struct inspected_step *step = inspection->step;
    for (const struct broker_output *output = step->outputs; output < step->outputs + step->count; output++) {
        const struct frame *frame = &output->u.frame;
        bool answers = output->kind == OUTPUT_SEND && output->connection == slot;
        if (output->kind == OUTPUT_CONTINUE || output->kind == OUTPUT_CLOSE ||
            (answers &&
             (frame->kind == FRAME_MOVED || (frame->kind == FRAME_GROUP_STATE && frame->consumer == GROUP_REFUSES))))
            return false;
    }
    return inspection->prompt;
}

void groups_received(const struct inspection *inspection, uint16_t slot, const struct frame *frame)
{
    bool joins = frame->kind == FRAME_JOIN_GROUP, is_new = joins && frame->count == 0;
    struct known_member *member = is_new ? member_add(inspection, frame->hint)
                                         : object_find(inspection, &inspection->replica->group.members, frame->hint);
    bool taken = member != NULL && frame->epoch >= member->serial && is_taken(inspection, slot);
    if (joins)
        rebalance_begins(inspection, taken);
    if (member == NULL)
        return;
    member->serial = frame->epoch > member->serial ? frame->epoch : member->serial;
    member->heard_ns = taken ? inspection->step->in->now_ns : member->heard_ns;
    member->since_ns = is_new ? inspection->step->in->now_ns : member->since_ns;
}

static void expulsion_judge(const struct inspection *inspection, const struct observation *seen,
                            const struct known_member *member)
{
    const struct inspected_member *config = member_of(inspection->inspector, seen->connection);
    int64_t now_ns = inspection->step->in->now_ns, begun_ns = inspection->replica->group.begun_ns;
    if (seen->value == EXPELLED_SILENT)
        JUDGE(inspection, WHOLE_SESSION, now_ns - member->heard_ns + ROUNDING_NS >= config->session_ns,
              (uint64_t)config->session_ns, (uint64_t)(now_ns - member->heard_ns), seen->connection);
    else if (seen->value == EXPELLED_OVERDUE && member->since_ns <= begun_ns)
        JUDGE(inspection, WHOLE_REBALANCE, now_ns - begun_ns + ROUNDING_NS >= config->poll_ns,
              (uint64_t)config->poll_ns, (uint64_t)(now_ns - begun_ns), seen->connection);
}

/* A deferred observation can name a member that has joined again since. */
void groups_expelled(const struct inspection *inspection, const struct observation *seen)
{
    struct omap *members = &inspection->replica->group.members;
    const struct known_member *member = object_find(inspection, members, seen->position);
    if (member != NULL && !inspection->behind) {
        if (!inspection->inspector->config.wrong_clock)
            expulsion_judge(inspection, seen, member);
        object_remove(inspection, members, seen->position);
    }
    rebalance_begins(inspection, !inspection->behind);
}

/* ---- answers ---- */

static void generation_judge(const struct inspection *inspection, uint32_t actor, const struct frame *frame)
{
    const struct stored_note *stored = note_find(inspection, NOTE_GENERATION, 0);
    uint32_t inherited = inspection->replica->group.inherited;
    bool listed = note_find(inspection, NOTE_MEMBER, actor)->note.kind == NOTE_MEMBER;
    JUDGE(inspection, GENERATION_STORED, frame->count == stored->note.generation && frame->count > inherited && listed,
          actor, frame->count, stored->note.generation, inherited);
    answer_judge(inspection, &stored->made);
}

static void partition_judge(const struct inspection *inspection, uint32_t actor, const struct frame *frame)
{
    const struct topic_config *topic = &inspection->config->topic;
    const struct note *commit = &note_find(inspection, NOTE_COMMIT, frame->consumer)->note;
    struct omap *owners = &inspection->replica->group.owners;
    uint32_t own = frame->count << ACTOR_BITS | actor;
    uint32_t owner = omap_get(&inspection->inspector->arena, owners, frame->consumer);
    uint16_t queue = topic_partition_queue(topic->first, topic->further, frame->consumer);
    JUDGE(inspection, ASSIGNED_COMMIT, frame->tag == commit->offset && frame->message.epoch == commit->commit_term,
          actor, queue, commit->offset, frame->tag);
    JUDGE(inspection, ASSIGNED_ONCE, owner == 0 || owner == own || (owner ^ own) >> ACTOR_BITS != 0, actor, queue,
          frame->count, (uint16_t)owner);
    map_put(inspection, owners, frame->consumer, own);
}

/* The answer to a heartbeat with GROUP_IN_ORDER can be older than the step. */
static void stable_judge(const struct inspection *inspection, uint16_t slot)
{
    const struct broker_input *in = inspection->step->in;
    if (in->kind != INPUT_FRAME || in->connection != slot || in->frame.kind != FRAME_HEARTBEAT ||
        (in->frame.flags & GROUP_IN_ORDER) || inspection->node->stops)
        return;
    JUDGE(inspection, STABLE, is_current(inspection, &in->frame) && !inspection->replica->group.rebalances,
          slot_actor(inspection, slot), in->frame.count);
}

void groups_sent(const struct inspection *inspection, uint16_t slot, const struct frame *frame)
{
    if (frame->kind == FRAME_ASSIGNED) {
        (frame->flags & FRAME_LAST ? generation_judge : partition_judge)(inspection, slot_actor(inspection, slot),
                                                                         frame);
    } else if (frame->kind == FRAME_GROUP_STATE && frame->consumer == GROUP_STABLE) {
        stable_judge(inspection, slot);
    } else if (frame->kind == FRAME_STORED && !(frame->flags & FRAME_NEGATIVE)) {
        uint64_t key = (uint64_t)frame->consumer << PARTITION_SHIFT | frame->tag;
        const struct made *made = object_find(inspection, &inspection->replica->group.commits, key);
        if (made != NULL)
            answer_judge(inspection, made);
    }
}
