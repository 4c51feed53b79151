/* The canonical form of a node, so that the checker visits equivalent states only once.
 *
 * Two states of a node are equivalent if they differ only in the places of their objects and in the start of the
 * publish tags of a connection. Positions and numbers of records stay as they are, because the log is never trimmed. */
#include <string.h>

#include "models/journal/journal_block.h"

/* ---- publish tags ---- */

static void tag_see(uint64_t *lowest, uint64_t tag)
{
    if (tag != 0 && (*lowest == 0 || tag < *lowest))
        *lowest = tag;
}

static uint64_t lowest_in(const struct node *node, const struct line_list *lines, uint16_t slot, uint64_t lowest)
{
    for (struct line_ref at = lines->first; at.at != 0; at = line_at(node, at)->next)
        if (line_at(node, at)->client == 1 + slot)
            tag_see(&lowest, line_at(node, at)->tag);
    return lowest;
}

int journal_anchors(const struct node *node, struct anchor ret_anchors[ANCHORS_MAX])
{
    int count = 0;
    for (uint16_t slot = 0; slot < node->connections; slot++) {
        const struct connection *client = connection_at(node, slot);
        if (client->queue == 0)
            continue;
        const struct group *group = group_at(node, client->queue - 1u);
        uint64_t lowest = client->confirm;
        lowest = lowest_in(node, &group->coming, slot, lowest);
        lowest = lowest_in(node, &group->waiting, slot, lowest);
        if (lowest == 0)
            continue;
        CHECK(count < ANCHORS_MAX);
        ret_anchors[count++] = (struct anchor){.space = ANCHOR_PUBLISH_TAG, .connection = slot, .lowest = lowest};
    }
    return count;
}

/* ---- copies ---- */

struct copying {
    const struct node *from;
    struct node *to;
    const struct anchor *anchors;
    int count;
};

static uint64_t tag_lowered(const struct copying *copying, uint16_t slot, uint64_t tag)
{
    for (int i = 0; i < copying->count && tag != 0; i++)
        if (copying->anchors[i].space == ANCHOR_PUBLISH_TAG && copying->anchors[i].connection == slot)
            return tag - copying->anchors[i].lowest + 1;
    return tag;
}

static void copy_lines(const struct copying *copying, const struct line_list *from, struct line_list *to)
{
    *to = (struct line_list){0};
    for (struct line_ref at = from->first; at.at != 0; at = line_at(copying->from, at)->next) {
        struct line *line = journal_line_add(copying->to, to);
        *line = *line_at(copying->from, at);
        line->next.at = 0;
        if (line->client == 0)
            line->tag = 0;
        else
            line->tag = tag_lowered(copying, (uint16_t)(line->client - 1), line->tag);
    }
}

static void copy_group(const struct copying *copying, uint16_t queue)
{
    const struct group *from = group_at(copying->from, queue);
    struct group *group = group_at(copying->to, queue);
    uint32_t raft = group->raft;
    *group = *from;
    group->raft = raft;
    raft_canonical(group_raft(copying->from, from), &copying->from->arena, group_raft(copying->to, group),
                   &copying->to->arena);
    copy_lines(copying, &from->coming, &group->coming);
    copy_lines(copying, &from->waiting, &group->waiting);
    copy_lines(copying, &from->removed, &group->removed);
}

void journal_canonical(const struct node *node, const struct anchor *anchors, int count, struct node *ret_node,
                       uint64_t block_bytes)
{
    struct copying copying = {.from = node, .to = ret_node, .anchors = anchors, .count = count};
    journal_lay_out(ret_node, node, 0, block_bytes); /* raft_canonical() copies the window */
    struct arena arena = ret_node->arena;
    *ret_node = *node;
    ret_node->arena = arena;
    for (uint16_t slot = 0; slot < node->connections; slot++) {
        struct connection *connection = connection_at(ret_node, slot);
        *connection = *connection_at(node, slot);
        connection->confirm = tag_lowered(&copying, slot, connection->confirm);
    }
    memcpy(peers_at(ret_node), peers_at(node), peers_bytes(node->nodes));
    for (uint16_t queue = 0; queue < node->queues; queue++)
        copy_group(&copying, queue);
}
