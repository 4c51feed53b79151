/* Derives the events in lifecycle.h from a workload's requests and the changes in its model.
 *
 * Several NATS defects occur only when a message file becomes empty. A client cannot see file boundaries, so they are
 * estimated from message sizes, using the constants in server/filestore.go and server/stream.go of NATS 2.15.3. */
#include "real/brokers/workload/internal.h"

#include "sim/scenario/yaml/value.h"

enum {
    SMALL_FILE_BYTES = 32000, /* if max_bytes is below four times this. Other files hold megabytes */
    RECORD_BYTES = 36,        /* at most, in addition to the payload */
    MARKERS_BYTES = 2000,     /* allowance for the delete markers in a file */
};

struct message_lifecycle *lifecycle_message(struct workload_history *history, uint32_t stream, uint64_t sequence)
{
    const struct stream_trail *lifecycle = &history->stream_trails[stream];
    return sequence >= 1 && sequence <= lifecycle->count ? &history->message_trails[lifecycle->first + sequence - 1]
                                                         : NULL;
}

static struct message_lifecycle *message_at(struct workload_history *history, uint64_t sequence)
{
    return lifecycle_message(history, history->streams, sequence);
}

void lifecycle_note(struct workload_history *history, enum lifecycle_event event)
{
    history->stream_trails[event >= LIFECYCLE_CORRUPT ? 0 : history->streams].ticks[event] = ++history->clock;
}

/* ---- requests ---- */

static enum lifecycle_event removal_of(const struct stream_operation *operation)
{
    if (operation->kind == VERB_PURGE)
        return operation->keep != 0 ? LIFECYCLE_TRIMMED : LIFECYCLE_PURGED;
    return operation->kind == VERB_DELETE  ? LIFECYCLE_DELETED
           : operation->kind == VERB_ERASE ? LIFECYCLE_ERASED
                                           : LIFECYCLE_EVICTED;
}

/* 0 replicas stands for all of them, so the comparison lets it wrap around. */
static void update_note(struct workload_history *history, struct stream_limits old, struct stream_limits new)
{
    if (old.messages != new.messages || old.bytes != new.bytes || old.history != new.history)
        lifecycle_note(history, LIFECYCLE_NEW_LIMITS);
    if (old.replicas != new.replicas)
        lifecycle_note(history, new.replicas - 1 > old.replicas - 1 ? LIFECYCLE_SCALE_UP : LIFECYCLE_SCALE_DOWN);
}

void lifecycle_request(struct workload_history *history, const struct stream_operation *operation,
                       const struct stream_model *model)
{
    struct stream_trail *stream = &history->stream_trails[history->streams];
    stream->has_small_files |= operation->limits.bytes != 0 && operation->limits.bytes < 4 * SMALL_FILE_BYTES;
    if (operation_creates(operation)) {
        stream->first = stream[-1].first + stream[-1].count;
        lifecycle_note(history, operation->kind == VERB_CREATE ? LIFECYCLE_CREATE : LIFECYCLE_CREATE_QUEUE);
        return;
    }
    if (operation->kind == VERB_READ || operation->kind == VERB_GET)
        return;
    if (operation->kind == VERB_UPDATE)
        update_note(history, model->limits, operation->limits);
    if (operation->keep != 0)
        lifecycle_note(history, LIFECYCLE_TRIM);
    if (operation->kind == VERB_PURGE && operation->subject == 0 && operation->sequence < model->last &&
        model->count > 0 && model->entries[model->count - 1].sequence <= operation->sequence)
        lifecycle_note(history, LIFECYCLE_PURGE_TO_GAP);
    stream->removal = stream->ticks[LIFECYCLE_CREATE_QUEUE] != 0 ? LIFECYCLE_ACKED : removal_of(operation);
    stream->request_tick = ++history->clock;
}

/* ---- changes in the model ---- */

/* Whether the removed messages around `sequence` can make up a whole file. */
static bool file_may_be_empty(struct workload_history *history, const struct stream_model *model, uint64_t sequence)
{
    uint32_t next = 0;
    while (next < model->count && model->entries[next].sequence < sequence)
        next++;
    if (model->count == 0 || !history->stream_trails[history->streams].has_small_files)
        return model->count == 0;
    if (next < model->count && model->entries[next].sequence == sequence)
        return false;
    /* An inner file was too full for the next message. The last file exists because an earlier file was full. */
    bool is_inner = next < model->count;
    uint64_t after = is_inner && next > 0 ? model->entries[next - 1].sequence : 0, bytes = MARKERS_BYTES;
    for (uint64_t at = is_inner ? model->entries[next].sequence : model->last; at > after; at--)
        if ((bytes += message_at(history, at)->size + RECORD_BYTES) > SMALL_FILE_BYTES)
            return true;
    return false;
}

static void mark_once(struct message_lifecycle *message, enum lifecycle_event event, uint32_t tick, bool applies)
{
    if (applies && message->ticks[event] == 0)
        message->ticks[event] = tick;
}

static void marks_update(struct workload_history *history, const struct stream_model *model, uint32_t tick)
{
    const struct stream_limits *limits = &model->limits;
    uint64_t messages = 0, bytes = 0, markerless = 0;
    for (uint64_t sequence = model->last; sequence > 0; sequence--) {
        struct message_lifecycle *message = message_at(history, sequence);
        bool is_removed = message->removed_at != 0;
        if (is_removed && message->ticks[LIFECYCLE_FILE_EMPTIED] == 0)
            mark_once(message, LIFECYCLE_FILE_EMPTIED, tick,
                      message->returned_to_empty_file || file_may_be_empty(history, model, sequence));
        if ((model->count == 0 || sequence < model->entries[0].sequence) &&
            message->ticks[LIFECYCLE_MARKER_DROPPED] == 0)
            mark_once(message, LIFECYCLE_MARKER_DROPPED, tick, file_may_be_empty(history, model, message->removed_at));
        if (is_removed && message->ticks[LIFECYCLE_EVICTED] == 0)
            continue;
        markerless += is_removed;
        messages++;
        bytes += message->size + RECORD_BYTES;
        bool exceeds =
            (limits->messages != 0 && messages > limits->messages) || (limits->bytes != 0 && bytes > limits->bytes);
        mark_once(message, LIFECYCLE_CROWDED_OUT, tick, !is_removed && markerless > 0 && exceeds);
    }
}

void lifecycle_follow(struct workload_history *history, const struct stream_model *model)
{
    struct stream_trail *stream = &history->stream_trails[history->streams];
    const struct model_entry *entry = model->entries;
    if (stream->first + model->last > WORKLOAD_RECORDS_MAX)
        return;
    stream->count = (uint32_t)model->last;
    for (uint64_t sequence = 1; sequence <= model->last; sequence++) {
        struct message_lifecycle *message = message_at(history, sequence);
        bool is_stored = entry < model->entries + model->count && entry->sequence == sequence;
        if (is_stored && (message->id != entry->id || message->removed_at != 0)) {
            bool was_emptied = message->id == entry->id && message->ticks[LIFECYCLE_FILE_EMPTIED] != 0;
            *message = (struct message_lifecycle){entry->id, entry->size, entry->subject,
                                                  .ticks[LIFECYCLE_PUBLISHED] = stream->request_tick};
            message->returned_to_empty_file = was_emptied;
        }
        if (!is_stored && message->removed_at == 0) {
            message->removed_at = stream->count;
            message->ticks[stream->removal] = stream->request_tick;
        }
        entry += is_stored;
    }
    marks_update(history, model, stream->request_tick);
}

/* ---- text ---- */

char *lifecycle_text(const struct workload_history *history, uint32_t stream, const struct message_lifecycle *message)
{
    uint32_t ticks[LIFECYCLE_EVENTS];
    for (enum lifecycle_event event = 0; event < LIFECYCLE_EVENTS; event++)
        ticks[event] = history->stream_trails[event >= LIFECYCLE_CORRUPT ? 0 : stream].ticks[event];
    if (message != NULL)
        memcpy(ticks, message->ticks, sizeof message->ticks);
    uint32_t since =
        message != NULL ? ticks[LIFECYCLE_PUBLISHED] : MAX(ticks[LIFECYCLE_CREATE], ticks[LIFECYCLE_CREATE_QUEUE]);
    GString *text = g_string_new(NULL);
    for (;;) {
        enum lifecycle_event next = LIFECYCLE_EVENTS;
        for (enum lifecycle_event event = 0; event < LIFECYCLE_EVENTS; event++)
            if (ticks[event] >= MAX(since, 1) && (next == LIFECYCLE_EVENTS || ticks[event] < ticks[next]))
                next = event;
        if (next == LIFECYCLE_EVENTS)
            return g_string_free(text, FALSE);
        g_autofree char *name = word_text(LIFECYCLE_NAMES, (uint8_t)next);
        g_string_append_printf(text, "%s%s", text->len > 0 ? " " : "", name);
        ticks[next] = 0;
    }
}
