/* Keeps the offsets, segments and leader terms of a Kafka partition. A note is a metadata entry among its records.
 * Records that all groups have committed are folded to save memory: a note keeps only their number and size.
 *
 * An entry has no room for an offset. The records count on from the last boundary that a note describes: the end of the
 * folded ones, or the beginning of the oldest segment.
 *
 * Retention follows Kafka 4.1.0 (UnifiedLog.java: deleteOldSegments; LogSegment.java: shouldRoll). It removes only
 * whole segments, and only at a check. A segment is due when its newest record is older than the retention time, or
 * when the partition keeps its retention size without it. Without retention, a partition needs no segments. */
#include "models/base/units.h"
#include "models/contract/sites.h"
#include "models/topic/internal.h"

#define FOLD_RECORDS_MAX 1024U
#define ALLOWANCE_MAX 64U
#define AGE_STEPS 100 /* in the retention time: a new leader knows the age of the newest record to one of them */

/* The first record from a place on; NULL: none. */
static const struct entry *record_from(const struct pool *pool, const struct queue *queue, uint64_t place,
                                       struct entry_ref *ret_ref)
{
    for (; omap_ceiling(&pool->arena, &queue->index, place, &place, &ret_ref->at); place++)
        if (!message_is_note(content_at(pool, entry_at(pool, *ret_ref)->content)))
            return entry_at(pool, *ret_ref);
    return NULL;
}

/* Passes records until the boundary has reached `offset`, or the next one is hidden. */
static struct extent extent_advance(const struct pool *pool, const struct queue *queue, struct extent extent,
                                    uint64_t offset, uint64_t hidden)
{
    struct entry_ref ref;
    for (const struct entry *entry; extent.offset < offset; extent.offset++) {
        entry = record_from(pool, queue, extent.place + 1, &ref);
        if (entry == NULL || (hidden != 0 && entry->place >= hidden))
            break;
        extent.bytes += content_at(pool, entry->content)->size_bytes;
        extent.place = entry->place;
    }
    return extent;
}

static struct extent extent_of(const struct note *note, uint64_t place)
{
    return (struct extent){
        .offset = note->offset, .bytes = note->bytes, .place = note->kind == NOTE_FOLDED ? note->place : place};
}

static struct extent extent_later(struct extent one, struct extent other)
{
    return other.place > one.place ? other : one;
}

static struct extent segment_extent(const struct pool *pool, const struct filed *segment)
{
    return extent_of(&segment->note, segment->ref.at != 0 ? entry_at(pool, segment->ref)->place : 0);
}

static bool retains(const struct topic *topic)
{
    return topic->config.retention.time_ns != 0 || topic->config.retention.bytes != 0;
}

/* ---- the leader's state ---- */

uint64_t partition_bytes(const struct pool *pool, const struct queue *queue)
{
    struct extent last = {0};
    struct entry_ref ref;
    for (uint64_t place = 0; omap_ceiling(&pool->arena, &queue->index, place, &place, &ref.at); place++) {
        const struct message *message = content_at(pool, entry_at(pool, ref)->content);
        struct note note = note_read(message);
        if (message_is_note(message) && (note.kind == NOTE_FOLDED || note.kind == NOTE_SEGMENT))
            last = extent_later(last, extent_of(&note, place));
    }
    return extent_advance(pool, queue, last, UINT64_MAX, 0).bytes;
}

/* The first note of a kind from a place on, in any role; .ref.at = 0: none. */
static struct filed note_from(const struct pool *pool, const struct queue *queue, enum note_kind kind, uint64_t place)
{
    for (struct entry_ref ref; omap_ceiling(&pool->arena, &queue->index, place, &place, &ref.at); place++) {
        const struct message *message = content_at(pool, entry_at(pool, ref)->content);
        if (message_is_note(message) && note_read(message).kind == kind)
            return (struct filed){.note = note_read(message), .ref = ref};
    }
    return (struct filed){0};
}

uint64_t partition_folded_place(const struct pool *pool, const struct queue *queue)
{
    struct filed note = note_from(pool, queue, NOTE_SEGMENT, 0);
    uint64_t folded = segment_extent(pool, &note).place;
    for (uint64_t place = 0; (note = note_from(pool, queue, NOTE_FOLDED, place)).ref.at != 0;) {
        folded = note.note.place > folded ? note.note.place : folded;
        place = entry_at(pool, note.ref)->place + UINT64_C(1);
    }
    return folded;
}

struct note partition_start_note(const struct pool *pool, const struct queue *queue, const struct message *copied,
                                 uint64_t place)
{
    const struct note none = {.kind = NOTE_STALE};
    if (!message_is_note(copied) || note_read(copied).kind != NOTE_SEGMENT)
        return none;
    struct filed oldest = note_from(pool, queue, NOTE_SEGMENT, 0);
    struct extent start = segment_extent(pool, &oldest);
    if (start.place <= place)
        return none;
    for (struct filed folded; (folded = note_from(pool, queue, NOTE_FOLDED, place + 1)).ref.at != 0;) {
        if (folded.note.place >= start.place)
            return none;
        place = entry_at(pool, folded.ref)->place;
    }
    return (struct note){.kind = NOTE_FOLDED, .offset = start.offset, .bytes = start.bytes, .place = start.place};
}

/* Only a note of partition_start_note() names the place of a segment. The segments before that one were removed, and a
 * copy has brought back only a part of them. */
static void removed_segments_outdate(struct pool *pool, struct topic *topic)
{
    const struct extent *folded = &topic->partition.folded;
    struct filed start = notes_from(pool, topic, NOTE_SEGMENT, folded->offset);
    if (segment_extent(pool, &start).place != folded->place)
        return;
    for (struct filed oldest; (oldest = notes_from(pool, topic, NOTE_SEGMENT, 0)).ref.at != start.ref.at;)
        notes_outdate(pool, topic, oldest.ref);
}

void partition_trimmed(struct pool *pool, struct topic *topic)
{
    struct partition *partition = &topic->partition;
    struct filed oldest = notes_from(pool, topic, NOTE_SEGMENT, 0);
    partition->start = segment_extent(pool, &oldest);
    partition->folded = extent_later(partition->folded, partition->start);
    struct filed needed = notes_up_to(pool, topic, NOTE_TERM, partition->start.offset);
    for (struct filed term; (term = notes_from(pool, topic, NOTE_TERM, 0)).note.offset < needed.note.offset;)
        notes_outdate(pool, topic, term.ref);
}

/* A replica that crashed during a copy can lack records between its notes, and lead if all better ones are lost. Its
 * records close up, so the notes behind a gap are wrong. */
static void misplaced_notes_outdate(struct pool *pool, const struct queue *queue, struct topic *topic)
{
    struct extent extent = topic->partition.folded;
    struct entry_ref ref;
    while (omap_ceiling(&pool->arena, &queue->index, extent.place + 1, &extent.place, &ref.at)) {
        const struct message *message = content_at(pool, entry_at(pool, ref)->content);
        struct note note = note_read(message);
        if (!message_is_note(message))
            extent.offset++;
        else if (note.kind != NOTE_FOLDED && note.kind != NOTE_AGE && note.offset != extent.offset &&
                 notes_from(pool, topic, note.kind, note.offset).ref.at == ref.at)
            notes_outdate(pool, topic, ref);
    }
}

void partition_begin(struct pool *pool, const struct queue *queue, uint64_t term, int64_t wall_ms)
{
    struct topic *topic = topic_at(pool, queue->number);
    struct partition *partition = &topic->partition;
    struct filed folded = notes_from(pool, topic, NOTE_FOLDED, 0);
    uint64_t last_term = notes_up_to(pool, topic, NOTE_TERM, NOTE_KEY_MAX).note.term;
    partition->folded = extent_of(&folded.note, 0);
    removed_segments_outdate(pool, topic);
    partition_trimmed(pool, topic);
    misplaced_notes_outdate(pool, queue, topic);
    struct filed newest = notes_up_to(pool, topic, NOTE_SEGMENT, NOTE_KEY_MAX);
    partition->end = extent_advance(pool, queue, partition->folded, UINT64_MAX, 0);
    partition->term = term > last_term ? term : last_term + 1;
    partition->segment_bytes = newest.ref.at != 0 ? 1 + newest.note.bytes : 0;
    struct filed age = notes_from(pool, topic, NOTE_AGE, 0);
    int64_t opened_ms = age.ref.at != 0 ? (int64_t)age.note.opened_ms : wall_ms;
    int64_t newest_ms = age.ref.at != 0 && (int64_t)age.note.wall_ms < wall_ms ? (int64_t)age.note.wall_ms : wall_ms;
    partition->opened_ms = newest.note.offset < partition->end.offset && retains(topic) ? opened_ms : -1;
    partition->newest_ms = retains(topic) ? newest_ms : 0;
    partition->checked_ms = -1;
    partition->reason = topic->config.retention.time_ns != 0 ? REMOVAL_EXPIRED : REMOVAL_OVERFLOW;
}

void partition_outrank(struct topic *topic, uint64_t crashes)
{
    if (topic->partition.term <= crashes)
        topic->partition.term = crashes + 1;
}

void partition_entered(struct topic *topic, const struct message *message, uint64_t place, int64_t wall_ms)
{
    struct partition *partition = &topic->partition;
    if (!message_is_note(message)) {
        partition->end = (struct extent){partition->end.offset + 1, partition->end.bytes + message->size_bytes, place};
        if (partition->swept <= partition->folded.place && partition->allowance < ALLOWANCE_MAX)
            partition->allowance += 2;
        if (partition->segment_bytes != 0 && partition->opened_ms < 0)
            partition->opened_ms = wall_ms;
        if (partition->segment_bytes != 0)
            partition->newest_ms = wall_ms;
        return;
    }
    struct note note = note_read(message);
    if (note.kind == NOTE_FOLDED) {
        partition->folded = extent_of(&note, 0);
    } else if (note.kind == NOTE_TERM) {
        partition->term_offset = 1 + note.offset;
    } else if (note.kind == NOTE_AGE) {
        partition->noted_ms = (int64_t)note.wall_ms;
    } else {
        partition->segment_bytes = 1 + note.bytes;
        partition->opened_ms = -1;
        partition->noted_ms = 0;
    }
}

/* ---- segments ---- */

static bool is_older(int64_t ms, int64_t at_ms, int64_t age_ns)
{
    return age_ns != 0 && at_ms - ms > age_ns / NS_PER_MS;
}

static struct note segment_note(const struct partition *partition)
{
    return (struct note){.kind = NOTE_SEGMENT,
                         .offset = partition->end.offset,
                         .bytes = partition->end.bytes,
                         .wall_ms = (uint64_t)partition->newest_ms};
}

static bool segment_is_full(const struct topic *topic, uint32_t size_bytes, int64_t wall_ms)
{
    const struct partition *partition = &topic->partition;
    const struct retention *retention = &topic->config.retention;
    uint64_t bytes = partition->end.bytes - (partition->segment_bytes - 1) + size_bytes;
    return partition->opened_ms >= 0 && ((retention->segment_bytes != 0 && bytes > retention->segment_bytes) ||
                                         is_older(partition->opened_ms, wall_ms, retention->segment_ns));
}

/* An entry has no room for a time either. A note covers the records of a short time in advance. */
static struct note age_note(const struct topic *topic, int64_t wall_ms)
{
    const struct retention *retention = &topic->config.retention;
    int64_t step_ms = retention->time_ns != 0 ? retention->time_ns / NS_PER_MS / AGE_STEPS + 1 : INT32_MAX;
    int64_t opened_ms = topic->partition.opened_ms >= 0 ? topic->partition.opened_ms : wall_ms;
    return (struct note){.kind = NOTE_AGE, .opened_ms = (uint64_t)opened_ms, .wall_ms = (uint64_t)(wall_ms + step_ms)};
}

struct note partition_precedes(const struct topic *topic, uint32_t size_bytes, int64_t wall_ms)
{
    const struct partition *partition = &topic->partition;
    if (retains(topic) && (partition->segment_bytes == 0 || segment_is_full(topic, size_bytes, wall_ms)))
        return segment_note(partition);
    if (partition->term_offset == 0)
        return (struct note){.kind = NOTE_TERM, .offset = partition->end.offset, .term = partition->term};
    if (retains(topic) && topic->config.timed && wall_ms >= partition->noted_ms)
        return age_note(topic, wall_ms);
    return (struct note){.kind = NOTE_STALE};
}

/* The note behind the oldest segment; .ref.at = 0: that is also the newest one. */
static struct filed second_segment(const struct pool *pool, const struct topic *topic)
{
    return notes_from(pool, topic, NOTE_SEGMENT, topic->partition.start.offset + 1);
}

static bool segment_has_expired(const struct topic *topic, const struct filed *next, int64_t wall_ms)
{
    const struct partition *partition = &topic->partition;
    if (next->ref.at == 0)
        return partition->opened_ms >= 0 && is_older(partition->newest_ms, wall_ms, topic->config.retention.time_ns);
    return is_older((int64_t)next->note.wall_ms, wall_ms, topic->config.retention.time_ns);
}

bool partition_is_due(const struct pool *pool, const struct topic *topic, int64_t wall_ms)
{
    struct filed next = second_segment(pool, topic);
    uint64_t most = topic->config.retention.bytes;
    return segment_has_expired(topic, &next, wall_ms) ||
           (most != 0 && next.ref.at != 0 && topic->partition.end.bytes - next.note.bytes >= most);
}

/* The newest segment can only leave behind a new one. */
static struct chore retention_chore(const struct pool *pool, struct topic *topic, uint64_t hidden)
{
    struct partition *partition = &topic->partition;
    struct filed next = second_segment(pool, topic);
    if (!partition_is_due(pool, topic, partition->checked_ms)) {
        partition->checked_ms = -1;
        return (struct chore){0};
    }
    if (next.ref.at == 0)
        return chore_to_note(segment_note(partition));
    if (hidden != 0 && entry_at(pool, next.ref)->place > hidden)
        return (struct chore){0};
    partition->reason = segment_has_expired(topic, &next, partition->checked_ms) ? REMOVAL_EXPIRED : REMOVAL_OVERFLOW;
    return chore_to_remove(notes_from(pool, topic, NOTE_SEGMENT, 0).ref);
}

/* ---- entries leave ---- */

static struct chore sweep_chore(const struct pool *pool, const struct queue *queue, struct partition *partition)
{
    struct entry_ref ref;
    const struct entry *entry = record_from(pool, queue, partition->swept, &ref);
    if (entry == NULL || entry->place > partition->folded.place) {
        partition->swept = partition->folded.place + 1;
        partition->allowance = 0;
        return (struct chore){0};
    }
    struct chore chore = chore_to_remove(ref);
    partition->swept = entry->place;
    if (entry->place < partition->start.place) {
        chore.effect.change = CHANGE_DROPPED;
        chore.effect.reason = partition->reason & 7U;
        return chore;
    }
    if (partition->allowance == 0)
        return (struct chore){0};
    partition->allowance--;
    return chore;
}

static struct chore fold_chore(const struct pool *pool, const struct queue *queue, uint64_t hidden, uint32_t batch)
{
    const struct topic *topic = topic_at(pool, queue->number);
    const struct partition *partition = &topic->partition;
    uint64_t read = partition->folded.offset + FOLD_RECORDS_MAX;
    for (uint32_t group = 0; group < topic->config.groups; group++)
        read = partition->read[group] < read ? partition->read[group] : read;
    if (read < partition->folded.offset + batch)
        return (struct chore){0};
    struct extent folded = extent_advance(pool, queue, partition->folded, read, hidden);
    if (folded.offset < partition->folded.offset + batch)
        return (struct chore){0};
    return chore_to_note(
        (struct note){.kind = NOTE_FOLDED, .offset = folded.offset, .bytes = folded.bytes, .place = folded.place});
}

struct chore partition_chore(struct pool *pool, const struct queue *queue, uint64_t hidden, uint32_t batch)
{
    struct topic *topic = topic_at(pool, queue->number);
    struct partition *partition = &topic->partition;
    struct chore chore = notes_chore(pool, topic);
    bool may_sweep = partition->allowance > 0 || partition->swept <= partition->start.place;
    if (chore.kind == CHORE_NONE && may_sweep && partition->swept <= partition->folded.place)
        chore = sweep_chore(pool, queue, partition);
    if (chore.kind == CHORE_NONE && partition->checked_ms >= 0)
        chore = retention_chore(pool, topic, hidden);
    if (chore.kind == CHORE_NONE && topic->config.folds && partition->swept > partition->folded.place)
        chore = fold_chore(pool, queue, hidden, batch);
    return chore;
}

/* ---- reading ---- */

uint64_t partition_term_before(const struct pool *pool, const struct topic *topic, uint64_t offset)
{
    if (topic->partition.term_offset != 0 && offset >= topic->partition.term_offset)
        return topic->partition.term;
    return offset == 0 ? 0 : notes_up_to(pool, topic, NOTE_TERM, offset - 1).note.term;
}

/* The offset behind the records of this term and of earlier ones (LeaderEpochFileCache.java: endOffsetFor, 4.1.0). */
static uint64_t term_end(const struct pool *pool, const struct topic *topic, uint64_t term)
{
    uint64_t end = topic->partition.end.offset;
    struct filed later = notes_up_to(pool, topic, NOTE_TERM, NOTE_KEY_MAX);
    while (later.note.term > term && (end = later.note.offset) > 0)
        later = notes_up_to(pool, topic, NOTE_TERM, end - 1);
    return end;
}

struct seek partition_seek(const struct pool *pool, const struct queue *queue, uint64_t offset, uint64_t term,
                           uint8_t flags, uint64_t hidden)
{
    const struct topic *topic = topic_at(pool, queue->number);
    const struct partition *partition = &topic->partition;
    enum seek_cause cause = SEEK_AS_ASKED;
    /* A mirror translates an offset of the other site, and rounds down. So it skips none of the later records. */
    bool is_foreign = topic->config.mirrored && promotion_of_term(term) < promotion_of_term(topic->term);
    if (((flags & FETCH_DETECTS) || is_foreign) && term != 0 && term_end(pool, topic, term) < offset) {
        offset = term_end(pool, topic, term);
        cause = SEEK_TRUNCATED;
    }
    if (offset < partition->start.offset || offset > partition->end.offset) {
        cause = offset < partition->start.offset ? SEEK_REMOVED : SEEK_BEYOND;
        offset = partition->start.offset;
        if (flags & FETCH_LATEST)
            offset = extent_advance(pool, queue, partition->folded, UINT64_MAX, hidden).offset;
    }
    struct extent before = extent_advance(pool, queue, partition->folded, offset, 0);
    return (struct seek){.cursor = {.offset = offset, .place = before.place + 1}, .cause = cause};
}

bool partition_read(const struct pool *pool, const struct queue *queue, struct cursor *cursor, uint64_t hidden,
                    struct message *ret_message)
{
    const struct partition *partition = &topic_at(pool, queue->number)->partition;
    struct entry_ref ref;
    CHECK(cursor->offset >= partition->start.offset);
    if (cursor->offset < partition->folded.offset) {
        uint64_t bytes = partition->folded.bytes - partition->start.bytes;
        *ret_message =
            (struct message){.size_bytes = (uint32_t)(bytes / (partition->folded.offset - partition->start.offset)),
                             .route = queue->number};
        cursor->offset++;
        return true;
    }
    if (cursor->offset == partition->end.offset)
        return false;
    if (cursor->offset == partition->folded.offset)
        cursor->place = partition->folded.place + 1;
    const struct entry *entry = record_from(pool, queue, cursor->place, &ref);
    CHECK(entry != NULL);
    if (hidden != 0 && entry->place >= hidden)
        return false;
    *ret_message = entry_copy(pool, entry);
    *cursor = (struct cursor){.offset = cursor->offset + 1, .place = (uint64_t)entry->place + 1};
    return true;
}
