/* The work that follows from the state of a Raft group, in the order that raft.h demands: write records, report them,
 * apply committed entries, send messages.
 *
 * Each function continues where the last step ended, so it does not matter which input caused the work. */
#include <string.h>

#include "models/journal/journal_block.h"

bool journal_group_publish(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct group *group = group_at(node, frame->message.route);
    struct raft *raft = group_raft(node, group);
    uint64_t command[4];
    memcpy(command, &frame->message, sizeof command);
    if (raft_wants_room(raft)) {
        node->full = 1;
        return false;
    }
    uint64_t index = raft_propose(raft, &node->arena, command);
    if (index == 0)
        return false;
    struct line *line = journal_line_add(node, &group->coming);
    line->message = frame->message;
    line->index = index;
    line->tag = frame->tag;
    line->client = frame->tag == 0 ? 0 : (uint16_t)(1 + slot);
    return true;
}

/* ---- records ---- */

/* The line of an entry that is written now. It is known if this node has proposed it. Proposals that Raft has replaced
 * before they were written are forgotten. */
static void group_line(struct node *node, struct group *group, const struct raft_record *record)
{
    struct line_list *coming = &group->coming;
    while (coming->first.at != 0 && line_at(node, coming->first)->index <= record->index) {
        const struct line *line = line_at(node, coming->first);
        if (line->index == record->index && memcmp(&line->message, record->entry.command, sizeof line->message) == 0) {
            journal_line_move(node, coming, &group->waiting);
            return;
        }
        journal_line_free(node, coming);
    }
    struct line *line = journal_line_add(node, &group->waiting);
    line->index = record->index;
    if (record->entry.kind == RAFT_ENTRY_COMMAND)
        memcpy(&line->message, record->entry.command, sizeof line->message);
}

static void group_observe(struct step *step, enum observation_kind kind, const struct line *line)
{
    if (line->message.sequence == 0)
        return;
    struct observation *seen = journal_observe(step, kind, line->message.route);
    seen->position = step->node->log_end;
    seen->value = line->index;
    seen->message = line->message;
}

void journal_group_report(struct step *step, uint16_t queue)
{
    const struct node *node = step->node;
    struct raft_view view = raft_view(group_raft(node, group_at(node, queue)), &node->arena);
    struct observation *seen = journal_observe(step, OBSERVE_LOGGED, queue);
    seen->value = view.last;
    seen->tag = view.last_term;
    seen->position = view.log_digest;
}

static void group_write_record(struct step *step, uint16_t queue, const struct raft_record *raft_record)
{
    struct node *node = step->node;
    struct group *group = group_at(node, queue);
    struct record record;
    raft_record_write(raft_record, queue, &record);
    record.sequence = ++node->records;
    origin_write(&node->origin, &record);
    record_seal(&record);
    node->log_end += record.length;
    outputs_add(&step->out, OUTPUT_APPEND)->u.record = record;
    if (raft_record->kind != RAFT_RECORD_ENTRY)
        return;
    journal_lines_cut(node, &group->waiting, raft_record->index, &group->removed);
    group_line(node, group, raft_record);
    group_observe(step, OBSERVE_APPENDED, line_at(node, group->waiting.last));
    if (raft_view(group_raft(node, group), &node->arena).last == raft_record->index)
        journal_group_report(step, queue);
}

static bool group_report_removed(struct step *step, struct group *group)
{
    while (group->removed.first.at != 0 && journal_has_room(step, 1)) {
        group_observe(step, OBSERVE_DISCARDED, line_at(step->node, group->removed.first));
        journal_line_free(step->node, &group->removed);
    }
    return group->removed.first.at == 0;
}

/* False: this step has no room for all records. */
static bool group_write(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct group *group = group_at(node, queue);
    struct raft_record record;
    while (group_report_removed(step, group) && journal_has_room(step, 3)) {
        if (!raft_next_record(group_raft(node, group), &node->arena, &record))
            return true;
        group_write_record(step, queue, &record);
    }
    return false;
}

/* ---- roles ---- */

static enum broker_role group_role(const struct raft_view *view)
{
    if (view->role == RAFT_LEADER)
        return ROLE_PRIMARY;
    if (view->role == RAFT_CANDIDATE)
        return ROLE_CANDIDATE;
    return view->leader != 0 ? ROLE_BACKUP : ROLE_SEEKING;
}

/* Producers wait for confirms that only the leader can send. False: some of them are still connected. */
static bool group_leave_clients(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    for (uint16_t slot = 0; slot < peers_at(node)->first_slot; slot++) {
        if (connection_at(node, slot)->queue != 1 + queue)
            continue;
        if (!journal_has_room(step, 1))
            return false;
        journal_client_close(step, slot);
    }
    return true;
}

/* A leader also reports each change of the voters, because the judge needs to know the majorities. */
static bool group_role_is_known(const struct group *group, enum broker_role role, uint16_t voters)
{
    return role == group->role && (role != ROLE_PRIMARY || voters == group->voters);
}

static void group_review_role(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct group *group = group_at(node, queue);
    struct raft_view view = raft_view(group_raft(node, group), &node->arena);
    enum broker_role role = group_role(&view);
    bool deposed = group->role == ROLE_PRIMARY && role != ROLE_PRIMARY;
    if (group_role_is_known(group, role, view.voters) || (deposed && !group_leave_clients(step, queue)) ||
        !journal_has_room(step, 1))
        return;
    group->role = (uint8_t)role;
    group->voters = role == ROLE_PRIMARY ? view.voters : 0;
    struct observation *seen = journal_observe(step, OBSERVE_ROLE, queue);
    seen->value = role;
    seen->tag = view.term;
    seen->position = view.voters;
}

/* ---- committed entries ---- */

static void group_apply(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct group *group = group_at(node, queue);
    struct raft *raft = group_raft(node, group);
    struct raft_entry entry;
    uint64_t index = 0;
    while (journal_has_room(step, 2) && raft_next_applied(raft, &node->arena, &index, &entry)) {
        const struct line *line = line_at(node, group->waiting.first);
        CHECK(line->index == index);
        group->lines += entry.kind == RAFT_ENTRY_COMMAND;
        if (line->client != 0)
            journal_client_confirm(step, (uint16_t)(line->client - 1), line->tag);
        journal_line_free(node, &group->waiting);
    }
    if (index == 0)
        return;
    struct raft_view view = raft_view(raft, &node->arena);
    struct observation *seen = journal_observe(step, OBSERVE_APPLIED, queue);
    seen->value = view.applied;
    seen->tag = view.term;
    seen->position = view.applied_digest;
}

/* ---- messages ---- */

static void group_send(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct raft *raft = group_raft(node, group_at(node, queue));
    const struct peers *peers = peers_at(node);
    struct raft_message message;
    for (uint16_t peer = 0; peer < peers->nodes; peer++) {
        if (peers->peer[peer].open == 0)
            continue;
        uint16_t slot = (uint16_t)(peers->peer[peer].open - 1);
        while (!connection_at(node, slot)->blocked && journal_has_room(step, 1) &&
               raft_next_message(raft, &node->arena, peer, &message)) {
            struct frame frame;
            raft_frame_write(&message, queue, &frame);
            outputs_send(&step->out, slot, &frame);
        }
    }
}

void journal_group_work(struct step *step, uint16_t queue)
{
    if (!group_write(step, queue))
        return;
    group_review_role(step, queue);
    group_apply(step, queue);
    group_send(step, queue);
}
