/* Writes the judge in canonical form, so that equivalent states are equal bytes: messages are ordered by producer and
 * sequence number, maps by key, no memory is free between them, and tags and positions are relative to the lowest one
 * in use. Sequence numbers identify messages and stay as they are.
 *
 * Each struct is copied whole and then normalized, so a new field is part of the form by default. */
#include <string.h>

#include "models/oracle/delivery/fates.h"
#include "models/oracle/kafka/timing.h"
#include "models/oracle/kafka/topics.h"

static void anchor_lowest(struct anchor *anchor, uint64_t value)
{
    if (anchor->lowest == 0 || value < anchor->lowest)
        anchor->lowest = value;
}

/* Events are ordered by position. */
static void anchor_positions(const struct oracle *oracle, uint32_t node, struct anchor *anchor)
{
    const struct node_view *view = node_view(oracle, node);
    if (view->crashed && view->log_end > 0)
        anchor_lowest(anchor, view->log_end);
    if (view->first_event.at != 0)
        anchor_lowest(anchor, log_event_at(oracle, view->first_event)->position);
}

static int anchor_keep(struct anchor *anchors, int count, struct anchor anchor)
{
    if (anchor.lowest == 0)
        return count;
    CHECK(count < ANCHORS_MAX);
    anchors[count] = anchor;
    return count + 1;
}

static int anchors_of_link(const struct oracle *oracle, uint32_t client, const struct link_view *link,
                           struct anchor *anchors, int count)
{
    struct anchor publish = {
        .space = ANCHOR_PUBLISH_TAG, .connection = link->slot, .actor = (uint16_t)(oracle->config.nodes + client)};
    struct anchor delivery = publish;
    uint32_t value;
    delivery.space = ANCHOR_DELIVERY_TAG;
    omap_ceiling(&oracle->arena, &link->unanswered.runs, 0, &publish.lowest, &value);
    omap_ceiling(&oracle->arena, &link->unacked, 0, &delivery.lowest, &value);
    count = anchor_keep(anchors, count, publish);
    return anchor_keep(anchors, count, delivery);
}

int oracle_anchors(const struct oracle *oracle, struct anchor ret_anchors[ANCHORS_MAX])
{
    int count = 0;
    for (uint32_t node = 0; node < oracle->config.nodes; node++) {
        struct anchor anchor = {.space = ANCHOR_LOG, .actor = (uint16_t)node};
        anchor_positions(oracle, node, &anchor);
        count = anchor_keep(ret_anchors, count, anchor);
    }
    for (uint32_t client = 0; client < oracle->clients; client++)
        for (uint32_t link = 0; link < client_view(oracle, client)->config.links; link++)
            count = anchors_of_link(oracle, client, link_view(oracle, client_view(oracle, client), link), ret_anchors,
                                    count);
    return count;
}

static uint64_t anchor_of(const struct anchor *anchors, int count, enum anchor_space space, uint32_t actor,
                          uint16_t slot)
{
    for (int i = 0; i < count; i++)
        if (anchors[i].space == space && anchors[i].actor == actor && anchors[i].connection == slot)
            return anchors[i].lowest - 1;
    return 0;
}

static void copy_map(const struct oracle *from, const struct omap *map, uint64_t below, struct oracle *to,
                     struct omap *ret_map)
{
    uint64_t key = 0;
    uint32_t value;
    *ret_map = (struct omap){0};
    for (uint32_t left = map->count; left > 0 && omap_ceiling(&from->arena, map, key, &key, &value); left--, key++)
        CHECK(omap_put(&to->arena, ret_map, key - below, value));
}

static void copy_live(const struct oracle *from, const struct client_view *view, struct oracle *to,
                      struct client_view *copy)
{
    uint64_t sequence = 0;
    uint32_t at;
    copy->live = (struct omap){0};
    for (; omap_ceiling(&from->arena, &view->live, sequence, &sequence, &at); sequence++) {
        uint32_t place = live_take(to);
        CHECK(place != 0 && omap_put(&to->arena, &copy->live, sequence, place));
        memcpy(live_at(to, (struct live_ref){place}), live_at(from, (struct live_ref){at}),
               live_units(to) * UNIT_BYTES);
    }
}

static void copy_node(const struct oracle *from, uint32_t number, const struct anchor *anchors, int count,
                      struct oracle *to)
{
    const struct node_view *view = node_view(from, number);
    struct node_view *copy = node_view(to, number);
    uint64_t below = anchor_of(anchors, count, ANCHOR_LOG, number, 0);
    *copy = *view;
    copy->first_event.at = copy->last_event.at = 0;
    if (view->crashed && view->log_end > 0)
        copy->log_end -= below;
    for (struct log_event_ref ref = view->first_event; ref.at != 0; ref = log_event_at(from, ref)->next) {
        struct log_event_ref place = {arena_take(&to->arena, sizeof(struct log_event) / UNIT_BYTES)};
        CHECK(place.at != 0);
        *log_event_at(to, place) = *log_event_at(from, ref);
        log_event_at(to, place)->position -= below;
        log_event_at(to, place)->next.at = 0;
        if (copy->first_event.at == 0)
            copy->first_event = place;
        else
            log_event_at(to, copy->last_event)->next = place;
        copy->last_event = place;
    }
}

static void copy_unacked(const struct oracle *from, const struct omap *map, uint64_t below, struct oracle *to,
                         struct omap *ret_map)
{
    uint64_t tag = 0;
    uint32_t at;
    *ret_map = (struct omap){0};
    for (uint32_t left = map->count; left > 0 && omap_ceiling(&from->arena, map, tag, &tag, &at); left--, tag++) {
        uint32_t place = arena_take(&to->arena, 1);
        CHECK(place != 0 && omap_put(&to->arena, ret_map, tag - below, place));
        *(struct unacked_delivery *)arena_at(&to->arena, place) =
            *(const struct unacked_delivery *)arena_at(&from->arena, at);
    }
}

static void copy_link(const struct oracle *from, uint32_t actor, const struct link_view *view,
                      const struct anchor *anchors, int count, struct oracle *to, struct link_view *copy)
{
    *copy = *view;
    copy_map(from, &view->unanswered.runs, anchor_of(anchors, count, ANCHOR_PUBLISH_TAG, actor, view->slot), to,
             &copy->unanswered.runs);
    copy_map(from, &view->unreturned.runs, 0, to, &copy->unreturned.runs);
    copy_map(from, &view->flying, anchor_of(anchors, count, ANCHOR_PUBLISH_TAG, actor, view->slot), to, &copy->flying);
    copy_unacked(from, &view->unacked, anchor_of(anchors, count, ANCHOR_DELIVERY_TAG, actor, view->slot), to,
                 &copy->unacked);
    copy_unacked(from, &view->returned, 0, to, &copy->returned);
}

static void copy_completed(const struct oracle *from, const struct client_view *view, struct oracle *to,
                           struct client_view *copy)
{
    uint64_t producer = 0;
    uint32_t at;
    copy->completed = (struct omap){0};
    for (; omap_ceiling(&from->arena, &view->completed, producer, &producer, &at); producer++) {
        uint32_t place = arena_take(&to->arena, 1);
        CHECK(place != 0 && omap_put(&to->arena, &copy->completed, producer, place));
        const struct seqset *set = arena_at(&from->arena, at);
        copy_map(from, &set->runs, 0, to, &((struct seqset *)arena_at(&to->arena, place))->runs);
    }
}

static void copy_client(const struct oracle *from, uint32_t client, const struct anchor *anchors, int count,
                        struct oracle *to)
{
    const struct client_view *view = client_view(from, client);
    struct client_view *copy = client_view(to, client);
    uint32_t actor = from->config.nodes + client, links = client < from->clients ? view->config.links : 0;
    *copy = *view;
    copy->link_table = 0;
    if (links > 0)
        client_lay_out_links(to, copy);
    copy_map(from, &view->confirms, 0, to, &copy->confirms);
    copy_map(from, &view->delivered.runs, 0, to, &copy->delivered.runs);
    copy_map(from, &view->settled.runs, 0, to, &copy->settled.runs);
    copy_live(from, view, to, copy);
    if (view->config.kind == ORACLE_PRODUCER)
        copy_map(from, &view->sent.runs, 0, to, &copy->sent.runs);
    else
        copy_completed(from, view, to, copy);
    for (uint32_t link = 0; link < links; link++)
        copy_link(from, actor, link_view(from, view, link), anchors, count, to, link_view(to, copy, link));
}

static void copy_log(const struct oracle *from, uint16_t queue, struct oracle *to)
{
    const struct log_view *view = log_view(from, queue);
    struct log_view *copy = log_view(to, queue);
    memcpy(copy, view, log_view_bytes(&from->config));
    copy->entries = (struct omap){0};
    uint64_t index = 0;
    struct log_entry_ref at;
    for (; omap_ceiling(&from->arena, &view->entries, index, &index, &at.at); index++) {
        struct log_entry_ref first = {0}, *link = &first;
        for (; at.at != 0; at = log_entry_at(from, at)->next) {
            link->at = arena_take(&to->arena, sizeof(struct log_entry) / UNIT_BYTES);
            CHECK(link->at != 0);
            struct log_entry *entry = log_entry_at(to, *link);
            *entry = *log_entry_at(from, at);
            entry->next.at = 0;
            link = &entry->next;
        }
        CHECK(omap_put(&to->arena, &copy->entries, index, first.at));
    }
}

/* Only the differences between replicas count. A later operation changes them in the same way. */
static void copy_histories(const struct oracle *from, uint16_t queue, struct oracle *to)
{
    const struct history_view *histories = history_views(from, queue), *first = NULL;
    struct history_view *copies = history_views(to, queue);
    for (uint16_t node = 0; node < from->config.nodes; node++) {
        copies[node] = histories[node];
        first = first == NULL && histories[node].known ? &histories[node] : first;
        if (histories[node].known)
            copies[node].digest -= first->digest;
    }
}

void oracle_canonical(const struct oracle *oracle, const struct anchor *anchors, int count, struct oracle *ret_oracle,
                      uint64_t block_bytes)
{
    oracle_lay_out(ret_oracle, &oracle->config, oracle->clients, block_bytes);
    const struct arena arena = ret_oracle->arena;
    *ret_oracle = *oracle;
    ret_oracle->arena = arena;
    ret_oracle->free_lives = 0;
    ret_oracle->calm = PROPERTIES_NONE; /* these two only let a review skip idle queues */
    ret_oracle->reviewed = 0;
    if (oracle->config.audits) /* only in runs, whose states need not be compared */
        memcpy(audit_of(ret_oracle), audit_of(oracle), audit_bytes(&oracle->config));
    if (oracle->config.rules) { /* without the shadow queues, for the same reason */
        rules_state(ret_oracle)->alarmed = rules_state(oracle)->alarmed;
        copy_map(oracle, &rules_state(oracle)->views, 0, ret_oracle, &rules_state(ret_oracle)->views);
    }
    if (oracle->config.fates != 0) {
        *oracle_fates(ret_oracle) = *oracle_fates(oracle);
        copy_map(oracle, &oracle_fates(oracle)->open, 0, ret_oracle, &oracle_fates(ret_oracle)->open);
        copy_map(oracle, &oracle_fates(oracle)->processed.runs, 0, ret_oracle,
                 &oracle_fates(ret_oracle)->processed.runs);
    }
    if (oracle->config.topics != 0)
        memcpy(topic_view(ret_oracle, 0), topic_view(oracle, 0), topics_bytes(&oracle->config));
    if (oracle->config.timing != 0)
        memcpy(timing_of(ret_oracle), timing_of(oracle), timing_bytes(&oracle->config));
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        copy_node(oracle, node, anchors, count, ret_oracle);
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++)
        *queue_state(ret_oracle, queue) = *queue_state(oracle, queue);
    for (uint16_t queue = 0; queue < oracle->config.queues && oracle->log_table != 0; queue++)
        copy_log(oracle, queue, ret_oracle);
    for (uint16_t queue = 0; queue < oracle->config.queues && oracle->history_table != 0; queue++)
        copy_histories(oracle, queue, ret_oracle);
    for (uint32_t client = 0; client < oracle->views; client++)
        copy_client(oracle, client, anchors, count, ret_oracle);
}
