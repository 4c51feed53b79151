/* Checks the offsets and the retention of a Kafka partition. Its leader derives offsets, ages and sizes from a few
 * metadata entries (notes), which must stay right after a failover, a catch-up or a restart. The invariant checker
 * keeps them for each record instead.
 *
 *   term 1   a  b  c        A record is named by its term and offset. A term begins at an offset, behind a record of
 *   term 2         x  y     an earlier term. So the leader of term 3 has a, b, x and z.
 *   term 3            z */
#include "models/contract/sites.h"
#include "models/invariants/internal.h"

#define TERM_SHIFT 40

struct branch {
    uint64_t first;  /* offset */
    uint64_t before; /* the term of the record before it; 0: unknown */
};

struct numbered {
    uint64_t message; /* message_key() */
    uint64_t term;
    uint64_t index; /* of its operation */
    uint64_t bytes; /* of this record and the earlier ones */
    int64_t wall_ns;
};
static_assert(sizeof(struct numbered) <= OBJECT_BYTES, "it is the object of a map");

static struct lineage *lineage_of(const struct step_check *check)
{
    const struct invariants *invariants = check->invariants;
    return (struct lineage *)arena_table(&invariants->arena, invariants->lineage_table) + check->queue;
}

/* Without replication, a trim waits for no fsync, so a power loss can take the notes that offsets depend on. */
static bool lineage_holds(const struct step_check *check)
{
    const struct invariants *invariants = check->invariants;
    return check->replica->span.term != 0 && !lineage_of(check)->broken && !invariants->amnesia &&
           (is_replicated(check) || !invariants->config.power_loss);
}

/* Moves to the earlier term of a branch. */
static const struct branch *branch_before(const struct step_check *check, const struct branch *branch, uint64_t *term)
{
    *term = branch->before < *term ? branch->before : 0;
    return object_find(check, &lineage_of(check)->terms, *term);
}

/* NULL: the log of this leader has never had this offset, or its term is unknown. */
static const struct numbered *record_at(const struct step_check *check, uint64_t offset)
{
    uint64_t term = check->replica->span.term;
    const struct branch *branch = object_find(check, &lineage_of(check)->terms, term);
    while (branch != NULL && offset < branch->first)
        branch = branch_before(check, branch, &term);
    return object_find(check, &lineage_of(check)->records, term << TERM_SHIFT | offset);
}

/* The offset behind the records of this term and of earlier ones. */
static uint64_t term_end(const struct step_check *check, uint64_t last)
{
    uint64_t term = check->replica->span.term, end = check->replica->span.end;
    const struct branch *branch = object_find(check, &lineage_of(check)->terms, term);
    for (; branch != NULL && term > last; branch = branch_before(check, branch, &term))
        end = branch->first;
    return end;
}

/* ---- observations ---- */

static void span_begins(const struct step_check *check, const struct observation *seen)
{
    struct tracked_replica *replica = check->replica;
    struct observed_partition span = partition_decode(seen);
    struct branch *branch = object_make(check, &lineage_of(check)->terms, span.record_term);
    if (branch != NULL)
        *branch = (struct branch){.first = span.end_offset, .before = span.previous_term};
    replica->span.term = span.record_term;
    replica->span.start = span.start_offset;
    replica->span.end = span.end_offset;
}

static void record_numbered(const struct step_check *check, const struct observation *seen)
{
    struct tracked_replica *replica = check->replica;
    uint64_t offset = partition_decode(seen).record_offset;
    const struct numbered *before = offset > 0 ? record_at(check, offset - 1) : NULL;
    struct numbered record = {.message = message_key(&seen->message),
                              .term = replica->span.term,
                              .index = (uint32_t)replica->made,
                              .bytes = (before != NULL ? before->bytes : 0) + seen->message.size_bytes,
                              .wall_ns = check->step->in->wall_ns};
    struct numbered *stored = object_make(check, &lineage_of(check)->records, record.term << TERM_SHIFT | offset);
    if (stored != NULL)
        *stored = record;
    replica->span.end = offset + 1;
}

static void retention_judge(const struct step_check *check, const struct observation *seen)
{
    const struct retention *retention = &check->config->topic.retention;
    uint64_t start_offset = partition_decode(seen).start_offset;
    const struct numbered *removed = record_at(check, start_offset - 1);
    const struct numbered *last = record_at(check, check->replica->span.end - 1);
    if (removed == NULL || last == NULL)
        return;
    int64_t age_ns = check->step->in->wall_ns - removed->wall_ns;
    if (seen->reason != REMOVAL_EXPIRED)
        JUDGE(check, RETENTION_SIZE, last->bytes - removed->bytes >= retention->bytes, retention->bytes,
              last->bytes - removed->bytes, start_offset);
    else if (!check->invariants->config.wrong_clock)
        JUDGE(check, RETENTION_TIME, age_ns + ROUNDING_NS >= retention->time_ns, (uint64_t)retention->time_ns,
              (uint64_t)age_ns, start_offset - 1, removed->message);
}

/* A leader that has half a copy, or has lost transient records, gives new offsets to the records behind a gap.
 * OBSERVE_SPANS can be deferred until a later term. */
void offsets_observed(const struct step_check *check, const struct observation *seen)
{
    struct tracked_replica *replica = check->replica;
    bool elected = seen->kind == OBSERVE_ROLE && role_decode(seen).role == ROLE_ELECT;
    bool changes = seen->kind == OBSERVE_NUMBERED || seen->kind == OBSERVE_TRIMMED;
    lineage_of(check)->broken |= (elected && replica->copying) || (changes && replica->span.term == 0) ||
                                 (seen->kind == OBSERVE_APPENDED && entry_decode(seen).record_end == 0);
    if (elected)
        replica->span.term = 0;
    else if (seen->kind == OBSERVE_SPANS && (!is_replicated(check) || partition_decode(seen).term == replica->term))
        span_begins(check, seen);
    if (!changes || !lineage_holds(check))
        return;
    if (seen->kind == OBSERVE_NUMBERED) {
        record_numbered(check, seen);
    } else {
        retention_judge(check, seen);
        replica->span.start = partition_decode(seen).start_offset;
    }
}

/* ---- frames ---- */

/* With too few replicas in sync, the watermark stands where an earlier set has left it. */
static void watermark_judge(const struct step_check *check, const struct numbered *record)
{
    const struct tracked_replica *replica = check->replica;
    uint32_t least = check->config->min_in_sync;
    node_set members = replica->in_sync | view_members(check, &replica->ballot.view);
    if (!is_replicated(check) || !check->config->delivers_committed || !replica->leads ||
        bits_count(replica->in_sync) < least || bits_count(view_members(check, &replica->ballot.view)) < least)
        return;
    uint64_t position = position_of(replica->term, record->index);
    node_set holders = followers_with(check, position) | node_bit(check->actor);
    JUDGE(check, WATERMARK, (members & ~holders) == 0, position_of(record->term, record->index), members, holders);
}

/* The frame of a folded record has no producer and sequence number, so only its term is compared. */
static void record_judge(const struct step_check *check, uint16_t slot, struct fetch_reply reply)
{
    static const struct numbered none;
    const struct numbered *record = record_at(check, reply.offset);
    record = record != NULL ? record : &none;
    bool named = reply.record.sequence != 0;
    JUDGE(check, OFFSET_KEPT, reply.term == record->term && (!named || check->subject == record->message), reply.offset,
          record->message, record->term, slot_actor(check, slot));
    if (named)
        watermark_judge(check, record);
}

/* The leader forgets the terms before its first record, so a truncation there can also end at that record. The latest
 * offset is the watermark, which the invariant checker does not know. */
static void seek_judge(const struct step_check *check, uint16_t slot, struct fetch_request request,
                       struct fetch_reply answer)
{
    uint64_t start = check->replica->span.start, end = check->replica->span.end, offset = request.offset;
    bool is_foreign = check->config->topic.mirrored && /* a mirror translates an offset of the other site */
                      promotion_of_term(request.term) < promotion_of_term(check->replica->term);
    if (((request.flags & FETCH_DETECTS) || is_foreign) && request.term != 0) {
        uint64_t truncated = term_end(check, request.term);
        offset = truncated < offset ? truncated : offset;
    }
    bool outside = offset < start || offset > end;
    bool latest = outside && (request.flags & FETCH_LATEST) && answer.offset >= start && answer.offset <= end;
    offset = outside ? start : offset;
    JUDGE(check, SEEK,
          (latest || answer.offset == offset) && (answer.cause != SEEK_AS_ASKED || answer.offset == request.offset),
          slot_actor(check, slot), request.offset, offset, answer.offset);
}

void offsets_sent(const struct step_check *check, uint16_t slot, const struct frame *frame)
{
    const struct broker_input *in = check->step->in;
    if (!lineage_holds(check))
        return;
    bool answers = in->kind == INPUT_FRAME && in->connection == slot && in->frame.kind == FRAME_FETCH &&
                   (fetch_request_decode(&in->frame).flags & FETCH_BEGINS) && in->frame.queue == frame->queue;
    if (frame->kind == FRAME_FETCHED)
        record_judge(check, slot, fetch_reply_decode(frame));
    else if (frame->kind == FRAME_FETCHING && answers && frame == &check->step->outputs[0].u.frame)
        seek_judge(check, slot, fetch_request_decode(&in->frame), fetch_reply_decode(frame));
}
