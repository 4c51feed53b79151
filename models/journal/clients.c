/* Producers: their publishes, confirms and redirects.
 *
 * A connection publishes to one queue, so its publishes are committed in their order, and one confirm can answer
 * several of them. If the send window is full, the newest confirm waits and replaces the earlier ones. */
#include "models/journal/journal_block.h"

void journal_client_close(struct step *step, uint16_t slot)
{
    journal_client_forget(step->node, slot);
    outputs_add(&step->out, OUTPUT_CLOSE)->connection = slot;
}

static void client_redirect(struct step *step, uint16_t slot, uint16_t queue, uint64_t tag)
{
    struct frame frame = {.kind = FRAME_NOT_LEADER, .queue = queue, .tag = tag};
    frame.hint = raft_view(group_raft(step->node, group_at(step->node, queue)), &step->node->arena).leader;
    outputs_send(&step->out, slot, &frame);
    journal_client_close(step, slot);
}

void journal_client_frame(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct connection *client = connection_at(step->node, slot);
    uint16_t queue = frame->message.route;
    if (frame->kind != FRAME_PUBLISH || queue >= step->node->queues ||
        (client->queue != 0 && client->queue != 1 + queue)) {
        journal_client_close(step, slot);
        return;
    }
    client->queue = (uint16_t)(1 + queue);
    if (group_at(step->node, queue)->role != ROLE_PRIMARY)
        client_redirect(step, slot, queue, frame->tag);
    else if (!journal_group_publish(step, slot, frame))
        journal_client_close(step, slot);
}

void journal_client_confirm(struct step *step, uint16_t slot, uint64_t tag)
{
    struct connection *client = connection_at(step->node, slot);
    CHECK(client->open && tag > client->confirm);
    mark_if(&step->marks, MARK_JOURNAL_CONFIRM_WAITS, client->blocked);
    if (client->blocked)
        client->confirm = tag;
    else
        outputs_send(&step->out, slot, &(struct frame){.kind = FRAME_CONFIRM, .tag = tag});
}

void journal_client_writable(struct step *step, uint16_t slot)
{
    struct connection *client = connection_at(step->node, slot);
    client->blocked = 0;
    if (client->confirm == 0)
        return;
    outputs_send(&step->out, slot,
                 &(struct frame){.kind = FRAME_CONFIRM, .flags = FRAME_MULTIPLE, .tag = client->confirm});
    client->confirm = 0;
}

static void lines_forget_client(struct node *node, const struct line_list *lines, uint16_t slot)
{
    for (struct line_ref at = lines->first; at.at != 0; at = line_at(node, at)->next)
        if (line_at(node, at)->client == 1 + slot)
            line_at(node, at)->client = 0;
}

void journal_client_forget(struct node *node, uint16_t slot)
{
    struct connection *client = connection_at(node, slot);
    if (client->queue != 0) {
        const struct group *group = group_at(node, client->queue - 1u);
        lines_forget_client(node, &group->coming, slot);
        lines_forget_client(node, &group->waiting, slot);
    }
    *client = (struct connection){0};
}
