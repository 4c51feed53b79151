#include "commands/monitor/tap.h"

#include "models/base/units.h"

struct open {
    uint64_t tag;
    int64_t since_ns;
    uint16_t channel;
    bool quorum;
};

static gint open_compare(gconstpointer a, gconstpointer b, void *unused)
{
    const struct open *one = a, *other = b;
    (void)unused;
    return one->channel != other->channel ? one->channel - other->channel
                                          : (one->tag > other->tag) - (one->tag < other->tag);
}

static void open_add(GTree *tree, struct open open)
{
    g_tree_replace(tree, g_memdup2(&open, sizeof open), NULL);
}

/* Removes one of the messages that an answer covers. False: none is left. */
static bool open_take(GTree *tree, const struct frame *answer, struct open *ret_open)
{
    bool multiple = (answer->flags & FRAME_MULTIPLE) != 0, all = multiple && answer->tag == 0;
    GTreeNode *node =
        g_tree_lower_bound(tree, &(struct open){.channel = answer->channel, .tag = multiple ? 0 : answer->tag});
    const struct open *open = node != NULL ? g_tree_node_key(node) : NULL;
    if (open == NULL || open->channel != answer->channel || (open->tag > answer->tag && !all))
        return false;
    *ret_open = *open;
    g_tree_remove(tree, ret_open);
    return true;
}

struct tap *tap_new(void)
{
    struct tap *tap = g_new0(struct tap, 1);
    tap->publishes = g_tree_new_full(open_compare, NULL, g_free, NULL);
    tap->deliveries = g_tree_new_full(open_compare, NULL, g_free, NULL);
    tap->automatic = g_hash_table_new(NULL, NULL);
    tap->unread = g_array_new(FALSE, FALSE, sizeof(struct frame));
    return tap;
}

void tap_free(struct tap *tap)
{
    g_tree_unref(tap->publishes);
    g_tree_unref(tap->deliveries);
    g_hash_table_unref(tap->automatic);
    g_array_unref(tap->unread);
    g_free(tap);
}

/* The GETs of a channel count as one more consumer. */
static void *consumer_key(const struct frame *frame)
{
    bool get = frame->kind == FRAME_GET || (frame->kind == FRAME_DELIVER && (frame->flags & FRAME_FIRST) != 0);
    return GUINT_TO_POINTER(get ? UINT16_MAX + 1u + frame->channel : frame->consumer);
}

void tap_received(struct tap *tap, struct counters *counters, int64_t now_ns, const struct frame *frame)
{
    struct open open;
    if (frame->kind == FRAME_PUBLISH) {
        counters->of[METRIC_RECEIVED][0][0]++;
        counters->of[METRIC_RECEIVED_CONFIRM][0][0] += frame->tag != 0;
        if (frame->tag != 0)
            open_add(tap->publishes, (struct open){.channel = frame->channel, .tag = frame->tag, .since_ns = now_ns});
    } else if (frame->kind == FRAME_ACK) {
        while (open_take(tap->deliveries, frame, &open))
            counters->of[METRIC_ACKNOWLEDGED][open.quorum][0] += (frame->flags & FRAME_NEGATIVE) == 0;
    } else if (frame->kind == FRAME_CONSUME || frame->kind == FRAME_GET) {
        g_hash_table_remove(tap->automatic, consumer_key(frame));
        if ((frame->flags & FRAME_AUTO_ACK) != 0)
            g_hash_table_add(tap->automatic, consumer_key(frame));
    }
}

void tap_unblock(struct tap *tap, struct counters *counters, int64_t now_ns)
{
    for (guint i = 0; i < tap->unread->len; i++)
        tap_received(tap, counters, now_ns, &g_array_index(tap->unread, struct frame, i));
    g_array_set_size(tap->unread, 0);
}

void tap_sent(struct tap *tap, struct counters *counters, const struct scenario *scenario, int64_t now_ns,
              const struct frame *frame)
{
    struct open open;
    if (frame->kind == FRAME_CONFIRM) {
        bool nack = (frame->flags & FRAME_NEGATIVE) != 0;
        while (open_take(tap->publishes, frame, &open)) {
            counters->of[nack ? METRIC_NACKED : METRIC_CONFIRMED][0][0]++;
            if (!nack)
                metric_observe(counters->latency, (double)(now_ns - open.since_ns) / (double)NS_PER_S);
        }
    } else if (frame->kind == FRAME_RETURN) {
        counters->of[METRIC_RETURNED][0][0]++;
    } else if (frame->kind == FRAME_DELIVER) {
        bool quorum = frame->queue < scenario->queue_count && scenario->queues[frame->queue].quorum;
        counters->of[METRIC_DELIVERED][quorum][0]++;
        counters->of[METRIC_REDELIVERED][quorum][0] += (frame->flags & FRAME_REDELIVERED) != 0;
        if (!g_hash_table_contains(tap->automatic, consumer_key(frame)))
            open_add(tap->deliveries, (struct open){.channel = frame->channel, .tag = frame->tag, .quorum = quorum});
    } else if (frame->kind == FRAME_CLOSE || (frame->kind == FRAME_DONE && frame->hint == FRAME_CLOSE)) {
        struct frame all = {.channel = frame->channel, .flags = FRAME_MULTIPLE};
        while (open_take(tap->publishes, &all, &open) || open_take(tap->deliveries, &all, &open))
            ;
    }
}
