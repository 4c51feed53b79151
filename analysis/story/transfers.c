/* The frames of a world on their way: when each was sent, and when it arrived or was lost. `crashq trace` draws them as
 * arrows. */
#include "analysis/story/story.h"

/* The answer to a frame with the followed message does not name the message, only a tag. */
struct answer {
    uint32_t connection;
    uint16_t queue;
    uint8_t kind;
    uint64_t tag;
};

struct transfers {
    const struct world_shape *shape;
    struct message followed;
    GArray *answers;   /* struct answer: expected */
    GHashTable *lanes; /* 2 * connection + end -> GQueue of struct transfer, oldest first */
    transfer_listener listener;
    void *context;
};

static void lane_free(gpointer lane)
{
    g_queue_free_full(lane, g_free);
}

static GQueue *lane_of(struct transfers *transfers, uint32_t connection, unsigned end)
{
    gpointer key = GUINT_TO_POINTER(2 * connection + end);
    GQueue *lane = g_hash_table_lookup(transfers->lanes, key);
    if (lane == NULL) {
        lane = g_queue_new();
        g_hash_table_insert(transfers->lanes, key, lane);
    }
    return lane;
}

struct transfers *transfers_new(const struct world *world, const struct message *followed, transfer_listener listener,
                                void *context)
{
    struct transfers *transfers = g_new0(struct transfers, 1);
    transfers->shape = world_shape(world);
    transfers->followed = *followed;
    transfers->answers = g_array_new(FALSE, FALSE, sizeof(struct answer));
    transfers->lanes = g_hash_table_new_full(NULL, NULL, NULL, lane_free);
    transfers->listener = listener;
    transfers->context = context;
    for (uint32_t connection = 0; connection < transfers->shape->connection_count; connection++)
        for (unsigned end = 0; end < 2; end++)
            for (uint32_t frame = 0; frame < world_frames_under_way(world, connection, end); frame++)
                g_queue_push_tail(lane_of(transfers, connection, end), g_new0(struct transfer, 1));
    return transfers;
}

static void transfer_end(struct transfers *transfers, struct transfer *transfer, int64_t time_ns, enum transfer_end end)
{
    transfer->ended_ns = time_ns;
    transfer->end = end;
    if (transfer->frame.kind != FRAME_NONE) /* otherwise it was sent before the beginning */
        transfers->listener(transfers->context, transfer);
    g_free(transfer);
}

/* ---- the followed message ---- */

/* Whether the frame is an expected answer. */
static bool answer_take(struct transfers *transfers, uint32_t connection, const struct frame *frame)
{
    bool of_replica = frame->kind == FRAME_SHIPPED || frame->kind == FRAME_RAFT_APPENDED;
    bool covers_earlier = of_replica || (frame->flags & FRAME_MULTIPLE) != 0;
    for (guint i = 0; i < transfers->answers->len; i++) {
        const struct answer *answer = &g_array_index(transfers->answers, struct answer, i);
        if (answer->connection != connection || answer->kind != frame->kind ||
            (of_replica && answer->queue != frame->queue) ||
            (answer->tag != frame->tag && !(covers_earlier && answer->tag < frame->tag)))
            continue;
        g_array_remove_index_fast(transfers->answers, i);
        return true;
    }
    return false;
}

static void answers_forget(struct transfers *transfers, uint32_t connection)
{
    for (guint i = transfers->answers->len; i > 0; i--)
        if (g_array_index(transfers->answers, struct answer, i - 1).connection == connection)
            g_array_remove_index_fast(transfers->answers, i - 1);
}

static bool frame_is_followed(struct transfers *transfers, uint32_t connection, const struct frame *frame)
{
    static const uint8_t answers[FRAME_KINDS] = {
        [FRAME_PUBLISH] = FRAME_CONFIRM,
        [FRAME_DELIVER] = FRAME_ACK,
        [FRAME_SHIP] = FRAME_SHIPPED,
        [FRAME_RAFT_ENTRY] = FRAME_RAFT_APPENDED,
    };
    if (transfers->followed.sequence == 0)
        return false;
    const struct message *message = frame_message(frame);
    if (message == NULL || !message_same(message, &transfers->followed))
        return answer_take(transfers, connection, frame);
    struct answer answer = {
        .connection = connection, .queue = frame->queue, .kind = answers[frame->kind], .tag = frame->tag};
    if (answer.kind != FRAME_NONE && answer.tag > 0)
        g_array_append_val(transfers->answers, answer);
    return true;
}

/* ---- sending and receiving ---- */

static void transfer_begin(struct transfers *transfers, int64_t time_ns, const struct pending *pending)
{
    struct transfer *transfer = g_new(struct transfer, 1);
    *transfer = (struct transfer){
        .sent_ns = time_ns,
        .from = shape_actor_at(transfers->shape, pending->connection, 1u - pending->end),
        .to = shape_actor_at(transfers->shape, pending->connection, pending->end),
        .followed = frame_is_followed(transfers, pending->connection, pending->frame),
        .frame = *pending->frame,
    };
    g_queue_push_tail(lane_of(transfers, pending->connection, pending->end), transfer);
}

/* A disconnected end never receives the frames on their way to it; a reset drops the last ones. */
static void transfers_drop(struct transfers *transfers, int64_t time_ns, const struct world *world)
{
    GHashTableIter lanes;
    gpointer key, lane;
    g_hash_table_iter_init(&lanes, transfers->lanes);
    while (g_hash_table_iter_next(&lanes, &key, &lane)) {
        guint number = GPOINTER_TO_UINT(key);
        while (g_queue_get_length(lane) > world_frames_under_way(world, number / 2, number % 2))
            transfer_end(transfers, g_queue_pop_tail(lane), time_ns, TRANSFER_LOST);
        if (g_queue_is_empty(lane))
            g_hash_table_iter_remove(&lanes);
    }
}

void transfers_applied(struct transfers *transfers, int64_t time_ns, const struct action *action,
                       const struct world *world, const struct world_effects *effects)
{
    bool drops = action->kind == ACTION_BREAK || action->kind == ACTION_CRASH || action->kind == ACTION_GIVE_UP ||
                 action->kind == ACTION_HANG_UP || action->kind == ACTION_NOTICE ||
                 action->kind == ACTION_DISK_ERROR || action->kind == ACTION_DROP;
    if (action->kind == ACTION_DELIVER) {
        GQueue *lane = lane_of(transfers, action->connection, action->end);
        transfer_end(transfers, g_queue_pop_head(lane), time_ns, TRANSFER_ARRIVED);
    }
    for (uint32_t i = 0; i < effects->pending_count; i++) {
        const struct pending *pending = &effects->pending[i];
        if (pending->kind == PENDING_FRAME)
            transfer_begin(transfers, time_ns, pending);
        if (pending->kind == PENDING_CLOSED)
            answers_forget(transfers, pending->connection);
        drops |= pending->kind == PENDING_NOTICE || pending->kind == PENDING_CLOSED || pending->kind == PENDING_DOWN;
    }
    if (drops)
        transfers_drop(transfers, time_ns, world);
}

void transfers_end(struct transfers *transfers, int64_t time_ns)
{
    GHashTableIter lanes;
    gpointer lane;
    g_hash_table_iter_init(&lanes, transfers->lanes);
    while (g_hash_table_iter_next(&lanes, NULL, &lane))
        while (!g_queue_is_empty(lane))
            transfer_end(transfers, g_queue_pop_head(lane), time_ns, TRANSFER_UNDER_WAY);
    g_hash_table_unref(transfers->lanes);
    g_array_unref(transfers->answers);
    g_free(transfers);
}
